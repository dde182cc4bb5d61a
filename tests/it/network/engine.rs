//! Networking on one engine: `inspect` output, address validation, bridge reachability, resolver files and access logs.
//!
//! Sources: networking.md §3 to §7; recordings docker-29/01 and 12; moby `daemon/container_operations.go`,
//! `daemon/server/router/network` and `daemon/libnetwork`.

use crate::support::TIMECHECK;
use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;

fn seconds(seconds: i64) -> Duration {
    Duration::from_secs(seconds)
}

/// Runs a line and returns its stdout followed by its stderr.
fn output_of(lab: &mut TestCluster, host: &str, line: &str) -> String {
    let result = lab.run(host, line);
    result.stdout + &result.stderr
}

#[track_caller]
fn assert_prints(lab: &mut TestCluster, host: &str, line: &str, expected: &[&str]) {
    let text = output_of(lab, host, line);
    for expected in expected {
        assert!(text.contains(expected), "{line}\n{expected:?} is not in\n{text}");
    }
}

const PEERS: &str = "--format '{{range .Peers}}{{.IP}} {{end}}'";

#[test]
fn inspect_lists_the_gossip_peers() {
    let mut lab = TestCluster::swarm(1, 3, 1);
    lab.pass(seconds(5));
    let all = "10.90.0.11 10.90.0.12 10.90.0.13 10.90.0.101 \n";
    for host in ["m1", "w1"] {
        assert_eq!(output_of(&mut lab, host, &format!("docker network inspect ingress {PEERS}")), all);
    }
    // A dead peer is dropped after about six seconds, and one that leaves is dropped at once.
    lab.control("kill m2");
    lab.pass(seconds(2));
    assert_eq!(output_of(&mut lab, "m1", &format!("docker network inspect ingress {PEERS}")), all);
    lab.pass(seconds(6));
    let rest = "10.90.0.11 10.90.0.13 10.90.0.101 \n";
    assert_eq!(output_of(&mut lab, "m1", &format!("docker network inspect ingress {PEERS}")), rest);
    lab.ok("w1", "docker swarm leave");
    lab.pass(seconds(1));
    assert_eq!(
        output_of(&mut lab, "m1", &format!("docker network inspect ingress {PEERS}")),
        "10.90.0.11 10.90.0.13 \n"
    );
}

#[test]
fn inspect_shows_what_is_on_a_bridge() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.pass(seconds(5));
    let inspect = "docker network inspect docker_gwbridge";
    assert_prints(&mut lab, "m1", inspect, &["\"ingress-sbox\": {", "\"gateway_ingress-sbox\"", "172.18.0.2/16"]);
    assert_prints(&mut lab, "m1", inspect, &["\"IPsInUse\": 4", "\"DynamicIPsAvailable\": 65532"]);
    lab.ok("m1", "docker network create br1");
    assert_prints(
        &mut lab,
        "m1",
        "docker network inspect br1",
        &["\"Options\": {},\n            \"Config\"", "\"IPsInUse\": 3"],
    );
    assert_prints(
        &mut lab,
        "m1",
        "docker network inspect bridge",
        &["\"Options\": null,\n            \"Config\"", "\"IPsInUse\": 3"],
    );
    assert_prints(&mut lab, "m1", "docker network inspect none", &["\"Status\": {\n            \"IPAM\": {}"]);
    // Every command reports the same MAC address for an endpoint.
    lab.run("m1", "docker run -d --name c1 alpine sleep 1d");
    let mac = lab.ok("m1", "docker network inspect bridge --format '{{range .Containers}}{{.MacAddress}}{{end}}'");
    assert_prints(&mut lab, "m1", "docker exec c1 ip addr", &[mac.trim()]);
    assert_prints(&mut lab, "m1", "docker inspect c1", &[mac.trim()]);
}

#[test]
fn a_daemon_restart_recreates_the_default_bridge() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    lab.ok("w1", "docker network create br1");
    let ids = |lab: &mut TestCluster| {
        ["bridge", "host", "docker_gwbridge", "br1"]
            .map(|name| lab.ok("w1", &format!("docker network inspect {name} --format '{{{{.Id}}}}'")))
    };
    let before = ids(&mut lab);
    lab.control("stop w1 daemon; boot w1 daemon; wait 15s");
    let after = ids(&mut lab);
    assert_ne!(before[0], after[0]);
    assert_eq!(before[1..], after[1..]);
}

#[test]
fn a_host_reaches_containers_on_its_bridges() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    lab.ok("m1", "docker network create -d overlay --attachable app");
    let options = "--constraint node.hostname==m1";
    lab.ok("m1", &format!("docker service create -d --name web --network app -p 8080:80 {options} nginx:alpine"));
    lab.run("m1", "docker run -d --name cc nginx:alpine");
    lab.run("m1", "docker run -d --name c1 --network app alpine sleep 1d");
    lab.pass(seconds(20));
    // In order: the task, the ingress sandbox, the mesh through both bridge addresses, and a container on the default
    // bridge.
    for url in ["172.18.0.3", "172.18.0.2:8080", "172.18.0.1:8080", "172.17.0.1:8080", "172.17.0.2"] {
        assert_prints(&mut lab, "m1", &format!("curl -m 5 http://{url}/"), &["nginx from "]);
    }
    for address in ["172.18.0.2", "172.18.0.3", "172.17.0.2"] {
        assert_prints(&mut lab, "m1", &format!("ping -c 1 {address}"), &[" 0% packet loss"]);
    }
    assert_eq!(lab.run("m1", "curl -m 5 http://172.18.0.2:81/").status, 7);
    assert!(lab.run("m1", "curl http://172.17.0.99/").took < seconds(4), "an unused address fails quickly");
    // Containers also reach the mesh through their host's addresses, but cannot reach each other across bridges.
    for url in ["172.18.0.2:8080", "172.17.0.1:8080"] {
        assert_prints(&mut lab, "m1", &format!("docker exec c1 wget -T 5 -qO- http://{url}/"), &["nginx from "]);
    }
    for url in ["172.18.0.3", "172.17.0.2"] {
        assert_prints(&mut lab, "m1", &format!("docker exec c1 wget -T 5 -qO- http://{url}/"), &["timed out"]);
    }
    // Other hosts cannot reach bridge addresses.
    assert_prints(&mut lab, "w1", "curl -m 5 http://172.17.0.2/", &["curl: (7)"]);
}

#[test]
fn a_local_request_to_a_host_port_comes_from_the_bridge_gateway() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --network app --publish mode=host,target=80,published=8081 nginx:alpine");
    lab.pass(seconds(15));
    lab.run("m1", "curl -s http://10.90.0.11:8081/");
    assert!(lab.control("why request").stdout.contains("source IP is 172.18.0.1"));
}

#[test]
fn a_static_address_requires_a_user_defined_subnet() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker network create br1; docker network create --subnet 10.5.0.0/24 br2");
    let invalid = |network: &str, reason: &str| {
        format!(
            "docker: Error response from daemon: invalid config for network {network}: invalid endpoint settings:\n{reason}\n"
        )
    };
    let run = |lab: &mut TestCluster, options: &str| lab.run("m1", &format!("docker run --rm {options} alpine true"));
    let needs_subnet =
        "user specified IP address is supported only when connecting to networks with user configured subnets";
    let result = run(&mut lab, "--network br1 --ip 172.19.0.50");
    assert!(result.status == 125 && result.stderr.contains(&invalid("br1", needs_subnet)), "{}", result.stderr);
    let outside = "no configured subnet or ip-range contain the IP address 10.9.9.9";
    assert!(run(&mut lab, "--network br2 --ip 10.9.9.9").stderr.contains(&invalid("br2", outside)));
    let builtin = "user specified IP address is supported on user defined networks only";
    assert!(run(&mut lab, "--ip 172.17.0.9").stderr.contains(&invalid("bridge", builtin)));
    assert_eq!(run(&mut lab, "--network br2 --ip 10.5.0.9").status, 0);
    // A rejected connection leaves no endpoint behind.
    lab.run(
        "m1",
        "docker run -d --name aa --network br2 --ip 10.5.0.9 alpine sleep 1d; docker run -d --name bb alpine sleep 1d",
    );
    assert_prints(&mut lab, "m1", "docker network connect --ip 10.5.0.9 br2 bb", &["Address already in use"]);
    assert_prints(
        &mut lab,
        "m1",
        "docker network connect --ip 10.9.9.9 br2 bb",
        &["invalid endpoint settings:\n", outside],
    );
    assert_eq!(output_of(&mut lab, "m1", "docker network connect br2 bb"), "");
}

#[test]
fn network_connect_reports_why_it_failed() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker network create -d overlay --attachable app");
    lab.run("m1", "docker run -d --name bb alpine sleep 1d; docker run -d --name cc --network app alpine sleep 1d");
    for (line, reason) in [
        (
            "none bb",
            "container cannot be connected to multiple networks with one of the networks in private (none) mode",
        ),
        ("host bb", "cannot connect container to host network - container must be created in host network mode"),
        ("app cc", "cc is already attached to network app"),
        ("bridge bb", "endpoint with name bb already exists in network bridge"),
    ] {
        let output = output_of(&mut lab, "m1", &format!("docker network connect {line}"));
        assert_eq!(output, format!("Error response from daemon: {reason}\n"));
    }
}

#[test]
fn an_interface_keeps_its_number() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker network create -d overlay --attachable app; docker network create br1");
    lab.run("m1", "docker run -d --name s1 alpine sleep 1d");
    let interfaces = |lab: &mut TestCluster| {
        let output = lab.ok("m1", "docker exec s1 ip -o addr");
        let interfaces = output.lines().skip(1).filter_map(|line| {
            let words: Vec<&str> = line.split_whitespace().collect();
            Some(format!("{} {}", words.get(1)?, words.get(3)?))
        });
        interfaces.collect::<Vec<String>>()
    };
    lab.ok("m1", "docker network connect app s1");
    assert_eq!(interfaces(&mut lab), ["eth0 172.17.0.2/16", "eth1 10.0.1.2/24"]);
    lab.ok("m1", "docker network connect br1 s1; docker network disconnect app s1");
    assert_eq!(interfaces(&mut lab), ["eth0 172.17.0.2/16", "eth2 172.19.0.2/16"]);
    lab.ok("m1", "docker network connect app s1; docker network disconnect br1 s1");
    assert_eq!(interfaces(&mut lab)[0], "eth0 172.17.0.2/16");
    assert!(interfaces(&mut lab)[1].starts_with("eth1 10.0.1."), "the lowest free number: {:?}", interfaces(&mut lab));
    // With only overlay networks left, the container gets an interface on docker_gwbridge.
    lab.ok("m1", "docker network disconnect bridge s1");
    assert_eq!(interfaces(&mut lab)[0], "eth0 172.18.0.3/16");
}

#[test]
fn a_network_name_can_be_reused_immediately() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    let create = "docker service create -d --name w2 --replicas 3 --network app nginx:alpine";
    lab.ok("m1", &format!("docker network create -d overlay app; {create}; sleep 10"));
    lab.ok("m1", "docker service rm w2; docker network rm app");
    let new = lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", create);
    let network_id =
        lab.ok("m1", "docker service inspect w2 --format '{{(index .Spec.TaskTemplate.Networks 0).Target}}'");
    assert_eq!(network_id, new);
    let ambiguous = "Error response from daemon: 2 matches found based on name: network app is ambiguous";
    assert_prints(&mut lab, "m1", "docker network inspect app", &[ambiguous]);
    assert_prints(
        &mut lab,
        "m1",
        "docker network rm app",
        &["network app is ambiguous (2 matches found based on name)"],
    );
    lab.pass(seconds(30));
    assert_eq!(lab.ok("m1", "docker network inspect app --format '{{.Id}}'"), new);
}

#[test]
fn templates_are_expanded_on_the_node() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    lab.ok("m1", "docker network create -d overlay app");
    let options = "--hostname '{{.Node.Hostname}}-{{ .Service.Name }}' --env 'SLOT={{.Task.Slot}}'";
    let mount = "--mount type=volume,source='data-{{.Node.Hostname}}',target=/data";
    let constraint = "--constraint node.hostname==w1";
    lab.ok(
        "m1",
        &format!("docker service create -d --name g --network app {options} {mount} {constraint} nginx:alpine"),
    );
    lab.ok("m1", "docker service create -d --name asks --network app --constraint node.hostname==m1 alpine sleep 1d");
    lab.pass(seconds(20));
    assert_eq!(lab.ok("w1", "docker exec $(docker ps -q) hostname"), "w1-g\n");
    assert_eq!(lab.ok("w1", "docker exec $(docker ps -q) sh -c 'echo $SLOT'"), "1\n");
    assert_prints(&mut lab, "w1", "docker volume ls -q", &["data-w1\n"]);
    assert_prints(&mut lab, "m1", "docker exec $(docker ps -q) nslookup w1-g", &["Address: 10.0.1."]);
    assert_prints(&mut lab, "m1", "docker exec $(docker ps -q) wget -qO- http://g/", &["nginx from w1-g"]);
}

#[test]
fn dns_options_and_extra_hosts_reach_the_container() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker network create -d overlay --attachable app");
    let options = "--dns 9.9.9.9 --dns-search example.com --dns-option timeout:3 --host extra:1.2.3.4";
    lab.ok("m1", &format!("docker service create -d --name g --network app {options} nginx:alpine"));
    lab.pass(seconds(15));
    let resolver = lab.ok("m1", "docker exec $(docker ps -q) cat /etc/resolv.conf");
    let lines = "nameserver 127.0.0.11\nsearch example.com\noptions timeout:3 ndots:0\n\n";
    assert!(resolver.contains(lines), "{resolver}");
    let comments =
        "# ExtServers: [9.9.9.9]\n# Overrides: [nameservers search options]\n# Option ndots from: internal\n";
    assert!(resolver.ends_with(comments), "{resolver}");
    assert_prints(&mut lab, "m1", "docker exec $(docker ps -q) cat /etc/hosts", &["1.2.3.4\textra\n"]);
    assert_prints(
        &mut lab,
        "m1",
        "docker exec $(docker ps -q) ping -c 1 extra",
        &["PING extra (1.2.3.4): 56 data bytes"],
    );
    // `ping` reads /etc/hosts, but the DNS server does not.
    lab.run("m1", "docker run -d --name r1 --network app --add-host extra:1.2.3.4 alpine sleep 1d");
    assert_prints(&mut lab, "m1", "docker exec r1 ping -c 1 extra", &["PING extra (1.2.3.4)"]);
    assert_prints(&mut lab, "m1", "docker exec r1 nslookup extra", &["can't find extra: NXDOMAIN"]);
}

#[test]
fn nslookup_honours_the_query_type_and_server() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok(
        "m1",
        "docker network create -d overlay --attachable app; docker service create -d --name db --network app nginx",
    );
    lab.run("m1", "docker run -d --name c1 --network app alpine sleep 1d");
    lab.pass(seconds(15));
    let mut lookup = |args: &str| output_of(&mut lab, "m1", &format!("docker exec c1 nslookup {args}"));
    let header = "Server:\t\t127.0.0.11\nAddress:\t127.0.0.11:53\n\n";
    assert_eq!(lookup("-type=a db"), format!("{header}Non-authoritative answer:\nName:\tdb\nAddress: 10.0.1.2\n\n"));
    // A known name without a record of this type gets an empty answer.
    for kind in ["mx", "aaaa"] {
        assert_eq!(lookup(&format!("-type={kind} db")), format!("{header}Non-authoritative answer:\n\n"));
    }
    assert!(lookup("-type=ptr 3.1.0.10.in-addr.arpa").contains("3.1.0.10.in-addr.arpa\tname = db.1."));
    assert!(lookup("-type=x db").contains("invalid query type"));
    let external = lookup("db 8.8.8.8");
    assert!(external.starts_with("Server:\t\t8.8.8.8\n") && external.contains("can't find db: NXDOMAIN"), "{external}");
}

#[test]
fn the_endpoint_spec_remains_after_the_vip_is_released() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker network create -d overlay app");
    for (name, mode) in [("solo", "vip"), ("born", "dnsrr")] {
        lab.ok("m1", &format!("docker service create -d --name {name} --network app --endpoint-mode {mode} nginx"));
    }
    lab.ok("m1", "sleep 10; docker service update -d --endpoint-mode dnsrr solo; sleep 10");
    let mut endpoint =
        |name: &str| lab.ok("m1", &format!("docker service inspect {name} --format '{{{{json .Endpoint}}}}'"));
    assert_eq!(endpoint("solo"), "{\"Spec\":{\"Mode\":\"dnsrr\"}}\n");
    assert_eq!(endpoint("born"), "{\"Spec\":{}}\n");
}

/// The task is removed from the load balancers first, and gets its stop signal two seconds later.
#[test]
fn the_kill_event_follows_the_drain_delay() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok(
        "m1",
        "docker network create -d overlay app; docker service create -d --name web --network app nginx:alpine",
    );
    lab.pass(seconds(15));
    let format = "--format '{{.TimeNano}} {{.Action}}'";
    lab.begin("m1", &format!("docker events --filter event=kill --filter event=die {format}"));
    lab.pass(seconds(1));
    let scaled_at = lab.session.world().now();
    lab.control("docker service scale -d web=0");
    lab.pass(seconds(6));
    let terminal = lab.terminal("m1");
    let output: String = lab.session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect();
    let lines: Vec<(i64, &str)> = output
        .lines()
        .filter_map(|line| line.split_once(' '))
        .map(|(at, action)| (at.parse().expect("nanoseconds"), action))
        .collect();
    assert_eq!(lines.iter().map(|(_, action)| *action).collect::<Vec<_>>(), ["kill", "die"], "{output}");
    let after = Duration::from_nanos(lines[0].0 - scaled_at.nanos());
    assert!(after >= seconds(2) && lines[1].0 - lines[0].0 < 500_000_000, "{after}: {output}");
}

#[test]
fn a_killed_daemon_interrupts_the_mesh_only_when_it_restarts() {
    let mut lab = TestCluster::swarm(1, 1, 2);
    lab.ok("m1", "docker service create -d --name web --replicas 3 -p 8080:80 nginx:alpine");
    lab.pass(seconds(20));
    lab.control("kill w2 daemon");
    let without_daemon = lab.control("load http://w2:8080/ rate=50/s for=20s").stdout;
    assert!(without_daemon.contains("1000 requests, 1000 succeeded"), "the kernel keeps forwarding: {without_daemon}");
    lab.control("boot w2 daemon");
    let output = lab.control("load http://w2:8080/ rate=50/s for=5s").stdout;
    assert!(output.contains(" refused"), "{output}");
    assert!(lab.control("load http://w2:8080/ rate=50/s for=5s").stdout.contains("250 requests, 250 succeeded"));
}

#[test]
fn a_manually_restarted_task_container_gets_no_traffic() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker network create -d overlay --attachable app");
    lab.ok("m1", "docker service create -d --name web --replicas 2 --network app -p 8080:80 nginx:alpine");
    lab.run("m1", "docker run -d --name c1 --network app alpine sleep 1d");
    lab.pass(seconds(15));
    lab.ok("m1", "docker restart $(docker ps -q -f name=web.1)");
    lab.pass(seconds(15));
    assert_eq!(
        lab.ok("m1", "docker ps -q -f name=web").lines().count(),
        3,
        "the container runs beside its replacement"
    );
    let found = lab.ok("m1", "docker exec c1 nslookup -type=a tasks.web");
    assert_eq!(found.matches("Address: 10.0.1.").count(), 2, "{found}");
    let report = lab.control("load http://m1:8080/ rate=10/s for=4s").stdout;
    assert_eq!(report.matches(" on m1: ").count(), 2, "{report}");
}

/// Connections from one client share an ARP request, and fail together when it times out.
#[test]
fn clients_of_a_dead_host_get_no_route_to_host() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    lab.ok("m1", "docker service create -d --name web -p 8080:80 nginx:alpine");
    lab.pass(seconds(15));
    lab.control("kill w1; wait 62s");
    let output = lab.control("load http://w1:8080/ rate=3/s for=12s").stdout;
    let count = |kind: &str| {
        let before = output.split(&format!(" {kind}")).next().filter(|before| before.len() < output.len());
        before.and_then(|before| before.rsplit(' ').next()?.parse::<u32>().ok()).unwrap_or(0)
    };
    assert!(count("no route") > count("timeout") && count("timeout") > 0, "{output}");
}

#[test]
fn a_web_server_writes_an_access_log() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    lab.ok("m1", "docker service create -d --name web -p 8080:80 --constraint node.hostname==w1 nginx:alpine");
    lab.pass(seconds(15));
    lab.control("open http://m1:8080/ --times 2");
    lab.run("m1", "curl -s http://w1:8080/shop");
    let log = lab.ok("m1", "docker service logs --raw web");
    let lines: Vec<&str> = log.lines().filter(|line| line.contains("HTTP/1.1")).collect();
    assert_eq!(lines.len(), 3, "{log}");
    // Through the routing mesh, the client address is that of the entry node.
    assert!(lines[0].starts_with("10.0.0.2 - - [") && lines[0].contains("] \"GET / HTTP/1.1\" 200 "), "{log}");
    assert!(lines[2].starts_with("10.0.0.3 - - [") && lines[2].ends_with(" \"-\" \"curl/8.14.1\" \"-\""), "{log}");
    assert!(lines[2].contains("\"GET /shop HTTP/1.1\""), "{log}");
    // Only the last 1,000 entries are kept.
    lab.control("load http://m1:8080/ rate=500/s for=5s");
    let log = lab.ok("w1", "docker logs $(docker ps -q)");
    assert_eq!(log.lines().filter(|line| line.contains("HTTP/1.1")).count(), 1_000);
}

/// Recording docker-29/01.
#[test]
fn verbose_inspect_lists_the_services() {
    let mut lab = TestCluster::swarm(31, 1, 1);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --replicas 2 --network app -p 8080:80 nginx; wait 15s");
    let format = "{{range $name, $s := .Services}}{{$name}} {{$s.VIP}} {{len $s.Tasks}} {{json $s.Ports}}{{end}}";
    assert_eq!(lab.ok("m1", &format!("docker network inspect -v -f '{format}' app")), "web 10.0.1.2 2 []\n");
    assert_eq!(
        lab.ok("m1", &format!("docker network inspect --verbose -f '{format}' ingress")),
        "web 10.0.0.4 2 [\"Target: 80, Publish: 8080\"]\n"
    );
    assert!(!lab.ok("m1", "docker network inspect app").contains("Services"));
    let host = "{{range .Services}}{{range .Tasks}}{{index .Info \"Host IP\"}} {{end}}{{end}}";
    let hosts = lab.ok("m1", &format!("docker network inspect -v -f '{host}' app"));
    assert!(hosts.contains("10.90.0.11 ") && hosts.contains("10.90.0.101 "), "{hosts}");
}

/// A new network gets the subnet of a removed one whose containers are still stopping. Observed on Docker 29.7.2.
#[test]
fn a_reallocated_subnet_is_rejected_while_the_node_still_uses_it() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok(
        "m1",
        &format!("docker network create -d overlay n1; docker service create -q --name old --network n1 {TIMECHECK}"),
    );
    lab.ok("m1", "docker service rm old; docker network rm n1; docker network create -d overlay n2");
    let result = lab.run("m1", &format!("docker service create -q --name new --network n2 {TIMECHECK}"));
    assert!(result.status == 0 && result.took > Duration::from_secs(12), "{result:?}");
    let errors = lab.ok("m1", "docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}' new");
    let text = "\"invalid pool request: Pool overlaps with other one on this address space\"";
    assert!(errors.lines().any(|line| line.starts_with("Rejected ") && line.ends_with(text)), "{errors}");
}
