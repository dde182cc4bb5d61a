//! `why request`.

use super::harness::*;
use super::pattern::*;

#[test]
fn closed_port_names_the_command() {
    let create = "docker service create -d --name web --publish 8080:80 nginx; wait 20s";
    let request = "wait 15s; open http://w3:8080; why request";
    for (line, reason) in [
        ("docker service scale -d web=0", fact!(port_scaled_to_zero, port = "8080", service = "web")),
        ("docker service rm web", fact!(port_service_removed, port = "8080", service = "web")),
        ("docker service update -d --publish-rm 8080:80 web", fact!(port_unpublished, port = "8080", service = "web")),
    ] {
        check(
            &format!("{create}; {line}; {request}"),
            &[fact!(hop_port_closed, port = "8080"), reason, command("m1", &format!("{line}*"))],
        );
    }
    let on_nodes = "docker service create -d --name web --publish mode=host,published=8080,target=80 nginx";
    check(
        &format!("{on_nodes}; {request}"),
        &[fact!(port_host_mode, service = "web", node = "w3"), command("m1", on_nodes)],
    );
    check(request, &[fact!(port_never_published, port = "8080")]);
}

#[test]
fn dropped_packet_names_the_fault() {
    let create = "docker service create -d --name web --constraint node.hostname==w1 --publish 8080:80 nginx; wait 20s";
    let request = "open http://w3:8080; why request";
    for injected in ["block w3 4789", "block w3 8080", "partition w3 | m1 m2 m3 w1 w2", "cut w1 -> w3"] {
        check(&format!("{create}; {injected}; {request}"), &[fact!(cause_heading), fault(injected)]);
    }
    check(&format!("{create}; kill w3; {request}"), &[fact!(hop_host_off), fault("kill w3")]);
    check(
        &format!("{create}; ssh w1 docker pause $(ssh w1 docker ps -q); {request}"),
        &[fact!(hop_paused), fact!(cause_heading), command("w1", "docker pause*")],
    );
}

#[test]
fn failed_lookup_names_the_command() {
    let setup = "docker network create -d overlay app
                 docker service create -d --name db --network app nginx
                 docker service create -d --name cli --network app --constraint node.role==manager alpine sleep 1d; wait 10s";
    let request = "docker exec $(docker ps -q --filter name=cli) wget -qO- http://db/; why request";
    for (line, reason) in [
        ("docker service scale -d db=0", fact!(name_scaled_to_zero, service = "db")),
        ("docker service rm db", fact!(name_service_removed, service = "db")),
    ] {
        check_in(
            1,
            1,
            &format!("{setup}; {line}; wait 15s; {request}"),
            &[reason, because(command("m1", &format!("{line}*")))],
        );
    }
    check_in(
        1,
        1,
        &format!(
            "{setup}; docker service update -d --image nosuch/thing:9 db; image nosuch/thing:9 missing; wait 20s; {request}"
        ),
        &[fact!(dns_no_tasks, name = "db")],
    );
}

#[test]
fn degraded_link_appears_on_the_path() {
    let create = "docker service create -d --name web --publish 8080:80 --constraint node.hostname==w1 nginx; wait 5s";
    for (injected, hop) in [
        (
            "link m1 w1 latency=4s",
            fact!(hop_overlay, network = "ingress", from = "m1", to = "w1")
                .and(fact!(hop_forwarded))
                .and(fact!(hop_latency, latency = "4s")),
        ),
        ("link m1 w1 loss=100%", fact!(packet_loss, percent = "100")),
    ] {
        check_in(
            1,
            1,
            &format!("{create}; {injected}; open http://m1:8080; why request"),
            &[hop, fact!(cause_heading).then(fault(injected).at("5.014s"))],
        );
    }
    check_in(
        1,
        1,
        &format!("{create}; link m1 w1 latency=1s; ssh m1 curl -s http://w1:8080; why request"),
        &[
            fact!(hop_link, from = "m1", to = "w1").and(fact!(hop_latency, latency = "1s")),
            fault("link m1 w1 latency=1s"),
        ],
    );
}

#[test]
fn refusal_during_an_update_names_the_update() {
    check_in(
        1,
        1,
        "docker service create -d --name web --publish 8080:80 nginx; wait 5s
         docker service update -d --force web; wait 3s; open http://m1:8080; why request",
        &[
            fact!(hop_backend_stopping, service = "web"),
            fact!(cause_heading).then(
                fact!(task_shutdown_requested)
                    .of(fact!(task_on, name = "web.1", node = "m1"))
                    .and(fact!(event_reason_update))
                    .at("5.031s"),
            ),
            because(command("m1", "docker service update -d --force web*")),
        ],
    );
}

#[test]
fn daemon_fault_is_not_blamed_for_packet_loss() {
    let create = "docker service create -d --name web --replicas 3 --publish 8080:80 nginx; wait 10s";
    let request = "open http://w2:8080; why request";
    for older in ["kill w2 daemon", "pause w2"] {
        check_in(
            1,
            2,
            &format!("{create}; {older}; wait 5s; block w2 8080; {request}"),
            &[fact!(firewall_blocks, port = "8080"), fault("block w2 8080"), !fault(older)],
        );
        check_in(
            1,
            2,
            &format!("{older}; wait 20s; kill w2; {request}"),
            &[fact!(row, cell = "w2").of(fact!(hop_host_off)), fault("kill w2"), !fault(older)],
        );
    }
}

#[test]
fn removed_service_is_not_blamed_on_gossip() {
    check(
        "docker service create -d --name web --publish 8080:80 --constraint node.hostname==w2 nginx; wait 10s
         kill w2 daemon; wait 30s
         docker service rm web
         partition w3 | m1 m2 m3 w1 w2; wait 5s
         open http://w3:8080; why request",
        &[
            fact!(port_service_removed, port = "8080", service = "web"),
            command("m1", "docker service rm web"),
            !fact!(backend_unknown),
            !fault("*"),
        ],
    );
}

#[test]
fn crashed_backend_names_the_fault() {
    check_in(
        1,
        1,
        "docker service create -d --name web --replicas 2 --publish 8080:80 nginx; wait 10s
         crash web.1; open http://w1:8080; why request",
        &[fact!(hop_stale_exited), because(fault("crash web.1"))],
    );
}

#[test]
fn failed_lookup_names_the_stopped_daemon() {
    check_in(
        1,
        1,
        "docker network create -d overlay net
         docker service create -d --name db --network net --constraint node.hostname==w1 redis
         docker service create -d --name web --network net --constraint node.hostname==m1 nginx; wait 10s
         kill w1 daemon; wait 60s
         docker exec $(docker ps -q) curl -s http://db:6379; why request",
        &[fact!(dns_not_propagated, node = "m1").of(fact!(dns_peer_daemon_down, node = "w1"))],
    );
}

#[test]
fn host_mode_port_names_the_publishing_command() {
    for later in ["--env-add A=1", "--force", "--publish-add 9090:80"] {
        check(
            &format!(
                "docker service create -d --name web --publish mode=host,target=80,published=8080 \
                   --constraint node.role==worker nginx; wait 10s
                 docker service update -d {later} web; wait 30s
                 open http://m1:8080; why request"
            ),
            &[
                fact!(port_host_mode, service = "web"),
                command("m1", "docker service create*"),
                !command("m1", "docker service update*"),
            ],
        );
    }
}
