//! How subjects, commands and faults are named.

use super::harness::*;
use super::pattern::*;
use crate::support::run_program;

#[test]
fn one_command_of_a_line_is_blamed() {
    snapshot("one_command", 1,
        1,
        "docker service create -d --name web nginx; wait 10s; N=2; docker service scale -d web=$N && docker node ls -q > nodes.txt; wait 10s
         docker service update -d --limit-cpu 1 $(docker service ls -q) | cat; wait 20s",
        &[
            ("web.2 --at 19s", &[because(command("m1", "docker service scale -d web=$N")).at("10.014s")]),
            ("web --at 19s", &[because(command("m1", "docker service scale -d web=$N"))]),
            ("web", &[because(command("m1", "docker service update -d --limit-cpu 1 $(docker service ls -q)"))]),
        ],
    );
}

#[test]
fn fault_names_the_host_it_was_typed_on() {
    snapshot(
        "faults",
        1,
        2,
        "on w1; kill w2; wait 20s; on m1; boot w2; link m1 w1 flap=15s; wait 60s",
        &[
            ("w2 --at 19s", &[because(fault("kill w2").typed_on("w1"))]),
            ("w2 --at 40s", &[because(repair("boot w2").typed_on("m1"))]),
            (
                "w1 --at 64s",
                &[
                    because(fact!(flap, a = "m1", b = "w1")).and(!fact!(typed_on)),
                    because(fault("link m1 w1 flap=15s").typed_on("m1")),
                ],
            ),
        ],
    );
}

#[test]
#[ignore = "slow"]
fn verb_and_subcommand_print_the_same() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let recording = folder.path().join("why.rec").display().to_string();
    let script = "docker service create -d --name web --replicas 4 nginx > /dev/null; wait 20s
        docker node update --availability drain w1 > /dev/null; wait 10s";
    assert_eq!(run_program(&["shell", "--record", &recording, "-c", script]).status, Some(0));
    for subject in ["web", "web.2", "w1", "leader"] {
        let output = run_program(&["why", &recording, subject]);
        assert_eq!(output.status, Some(0), "{}", output.stderr);
        assert_eq!(run_program(&["shell", "-c", &format!("{script}; why {subject}")]).stdout, output.stdout);
    }
    let early = run_program(&["why", &recording, "w1", "--at", "10s"]).stdout;
    assert_eq!(early, run_program(&["shell", "-c", "wait 10s; why w1"]).stdout);
}

#[test]
fn unsupported_subject_is_named_by_kind() {
    check(
        "docker network create -d overlay back; echo a | docker secret create pw -; docker volume create data
         docker run -d --name plain nginx; image app:9 missing
         why back; why pw; why data; why plain; why app:9; why nobody",
        &[
            fact!(unsupported_subject, name = "back").of(fact!(kind_object, kind = "network")),
            fact!(unsupported_subject, name = "pw").of(fact!(kind_object, kind = "secret")),
            fact!(unsupported_subject, name = "data").of(fact!(kind_volume)),
            fact!(unsupported_subject, name = "plain").of(fact!(kind_container)),
            fact!(unsupported_subject, name = "app:9").of(fact!(kind_image)),
            fact!(unknown_subject, name = "nobody"),
        ],
    );
}

#[test]
fn similar_events_and_names_are_distinguished() {
    let create = "docker service create -d --name web --constraint node.hostname==w1 nginx:1.25; wait 20s";
    check(
        &format!("{create}; docker service update -d --constraint-rm node.hostname==w1 web; wait 20s; why web"),
        &[fact!(service_settings_updated, service = "web").of(fact!(changed_placement))],
    );
    check(
        &format!(
            "{create}; docker service update -d --image httpd web; wait 30s; docker service rollback -d web; wait 40s; why web.1"
        ),
        &[
            fact!(task_created_by, task = "web.1").of(fact!(by_rollback)),
            fact!(rollback_started).of(fact!(event_spec_replicated, replicas = "1", image = "nginx:1.25")),
        ],
    );
    check(
        "pause w1; wait 40s; kill w1; wait 10s; boot w1; wait 30s; why w1",
        &[fact!(cleared_fault, command = "kill w1")],
    );
    check(
        "block w1 7946; wait 30s; why w1",
        &[fact!(node_port_blocked, port = "7946", node = "w1").of(fact!(port_gossip)), fault("block w1 7946")],
    );
    check("docker service create -d --name w1 nginx; wait 10s; why w1", &[fact!(name_also_service, name = "w1")]);
}

#[test]
fn missing_task_names_the_failed_command() {
    check_in(
        2,
        1,
        "docker service create -d --name web --replicas 3 nginx; kill m2; wait 20s
         docker service scale web=5; why web.4",
        &[fact!(no_such_slot, task = "web.4", replicas = "3").then(fact!(
            scale_failed,
            command = "docker service scale web=5",
            time = "20.016s"
        ))],
    );
    let create = "docker service create -d --name c --network nope nginx";
    check(&format!("{create}; why c.1"), &[fact!(create_failed, name = "c.1", command = create, time = "0.000s")]);
}

#[test]
fn old_task_is_found_by_id() {
    check(
        "docker service create --name web --replicas 3 --detach nginx; wait 20s
         crash web.1 exit 7; wait 20s
         why idt2v9ppfaa9",
        &[
            fact!(old_task_status, state = "Failed", error = "*task: non-zero exit (7)")
                .of(fact!(on_node, node = "m1")),
            fact!(replaced_by),
            because(fault("crash web.1 exit 7")),
        ],
    );
}

#[test]
fn subject_is_expanded_by_the_shell() {
    let printed = |script: &str| {
        WhyHarness::swarm(0, 3, 3).run(&format!("docker service create --name web -d nginx; wait 20s; {script}"))
    };
    assert_eq!(printed("why $(docker service ps -q web) --events"), printed("why web.1 --events"));
    assert_eq!(printed("X=w1; why $X; why \"$(echo leader)\""), printed("why w1; why leader"));
}

#[test]
fn task_without_a_slot_is_found_by_node_name_or_id() {
    let mut lab = WhyHarness::swarm(7, 3, 3);
    lab.run("docker service create -d --name agent --mode global nginx");
    lab.run("docker service create -d --name rj --mode replicated-job --replicas 2 nginx");
    lab.run("docker service create -d --name gj --mode global-job nginx; wait 20s");
    for (service, other) in [("agent", "agent.w1"), ("gj", "gj.w1"), ("rj", "rj.0")] {
        let listed = lab.run(&format!("docker service ps {service} --no-trunc --format '{{{{.Name}}}} {{{{.Node}}}}'"));
        let slot = |line: &&str| if service == "rj" { !line.starts_with("rj.1 ") } else { line.ends_with(" w1") };
        let line = listed.lines().find(slot).unwrap_or_else(|| panic!("{listed}"));
        let (name, node) = line.split_once(' ').expect("a name and a node");
        let output = lab.explain(&format!("why {name}"));
        output.assert(&[
            fact!(task_status).of(fact!(task_named_by_node, task = name, node = node)),
            command("m1", &format!("docker service create -d --name {service} *")),
        ]);
        assert_eq!(lab.explain(&format!("why {other}")).facts, output.facts);
    }
}

#[test]
fn missing_service_names_the_failed_command() {
    let create = "docker service create -d --name sec --secret nosuch nginx";
    let script = format!("{create}; why sec");
    check(&script, &[fact!(create_failed, name = "sec", command = create)]);
    assert_eq!(run_program(&["shell", "-c", &script]).status, Some(1));
}

#[test]
fn only_a_scaling_of_the_same_service_is_said_to_have_had_no_effect() {
    let mut lab = WhyHarness::swarm(0, 1, 0);
    lab.run("docker service create -d --name web nginx; docker service create -d --name web-admin nginx; wait 10s");
    let harmless = "docker service scale -d web-admin=2; docker service update -d --replicas 3 --hostname web web-admin
                    docker service scale -d web=1; why web.2";
    lab.explain(harmless).assert(&[!fact!(scale_failed)]);
    for command in ["docker service scale -d web-admin=2 web=2", "docker service update -d --replicas=3 web"] {
        let mut lab = lab.clone();
        let script = format!("kill m1 daemon; {command}; why web.2");
        lab.explain(&script).assert(&[fact!(scale_failed, command = command)]);
    }
}

#[test]
fn a_removed_container_is_no_service_whose_creation_failed() {
    let script = "docker container create --name my-service nginx; docker rm my-service; why my-service";
    check_in(1, 0, script, &[fact!(unknown_subject), !fact!(create_failed)]);
}
