//! Request routing for external and internal clients: round robin order, DNS, and the effect of service updates.
//! `faults` covers failures.
//!
//! The expected order, errors and counts were measured on a real swarm (networking.md §4.2, §8.1, §11).

use crate::support::cluster::TestCluster;
use crate::support::snapshot_settings;
use std::fmt::Write;
use swarmlab::internals::engine::Duration;

/// The task that served each request, from the parentheses in the output of `open`.
fn responders(printed: &str) -> Vec<String> {
    let responder = |line: &str| line.rsplit_once('(').and_then(|(_, rest)| Some(rest.split_once(',')?.0.to_owned()));
    printed.lines().filter_map(responder).collect()
}

fn seconds(seconds: i64) -> Duration {
    Duration::from_secs(seconds)
}

/// Steps 22 to 32 of the introductory lab: three services on one network, DNS and a published port.
#[test]
fn the_three_services_of_the_introductory_lab() {
    let mut lab = TestCluster::swarm(8, 1, 2);
    let mut output = String::new();
    let mut run = |lab: &mut TestCluster, line: &str| {
        let result = lab.run("m1", line);
        let _ = writeln!(output, "$ {line}\n{}{}", result.stdout, result.stderr);
    };
    run(&mut lab, "docker network create --driver overlay iotd-net");
    run(
        &mut lab,
        "docker service create --detach --replicas 3 --network iotd-net --name iotd diamol/ch09-image-of-the-day",
    );
    run(
        &mut lab,
        "docker service create --detach --replicas 2 --network iotd-net --name accesslog diamol/ch09-access-log",
    );
    lab.pass(seconds(30));
    run(&mut lab, "docker service ls");
    run(&mut lab, "docker exec $(docker ps --last 1 -q) nslookup iotd");
    run(
        &mut lab,
        "docker service create --detach --replicas 2 --network iotd-net --publish 8010:80 --name image-gallery diamol/ch09-image-gallery",
    );
    lab.pass(seconds(20));
    run(&mut lab, "docker service ls");
    for host in ["m1", "w1", "w2"] {
        run(&mut lab, &format!("open http://{host}:8010/ --times 3"));
    }
    run(&mut lab, "why request");
    run(&mut lab, "look net");
    snapshot_settings().bind(|| insta::assert_snapshot!("network_introductory_lab", output));
}

/// When a node dies, requests fail for a few seconds until gossip detects it. Draining a node fails none.
#[test]
fn killing_a_node_fails_requests_but_draining_does_not() {
    let mut lab = TestCluster::swarm(1, 1, 3);
    lab.run("m1", "docker network create -d overlay iotd-net");
    for (name, replicas, flags) in [("iotd", 3, ""), ("accesslog", 2, ""), ("image-gallery", 2, "--publish 8010:80")] {
        let image = if name == "iotd" { "image-of-the-day" } else { name }.replace("accesslog", "access-log");
        let args = format!("--replicas {replicas} --network iotd-net {flags} --name {name} diamol/ch09-{image}");
        lab.run("m1", &format!("docker service create -d {args}"));
    }
    lab.pass(seconds(30));
    let load = "load http://m1:8010/ rate=5/s for=30s";
    lab.begin("m1", load);
    lab.pass(seconds(5));
    lab.control("kill w1");
    let output = lab.wait_for_exit("m1", Duration::from_minutes(5)).expect("the load finishes").stdout;
    let gap = output.lines().find_map(|line| line.strip_prefix("Failures:")).expect("some requests fail");
    let times: Vec<f64> = gap
        .split_whitespace()
        .filter_map(|word| word.trim_end_matches("s:").trim_end_matches('s').parse().ok())
        .collect();
    assert!(times[1] - times[0] < 7.0, "{output}");
    lab.pass(seconds(30));
    lab.begin("m1", load);
    lab.pass(seconds(5));
    lab.control("docker node update --availability drain w2");
    let output = lab.wait_for_exit("m1", Duration::from_minutes(5)).expect("the load finishes").stdout;
    assert!(output.contains("150 requests, 150 succeeded, 0 failed"), "{output}");
}

/// Each entry node sends twelve connections evenly to three tasks. When tasks start together, a node usually learns of
/// its local task first, and so selects it last.
#[test]
#[ignore = "slow"]
fn each_entry_node_has_its_own_round_robin() {
    let (mut selected_last, mut local_tasks) = (0, 0);
    for seed in 0..30 {
        let mut lab = TestCluster::swarm(seed, 1, 3);
        lab.control("image nginx start=1ms");
        lab.run("m1", "docker service create --detach --name web --replicas 3 --publish 8010:80 nginx");
        lab.pass(seconds(20));
        for host in ["m1", "w1", "w2", "w3"] {
            let result = lab.control(&format!("open http://{host}:8010/ --times 12"));
            assert_eq!((result.status, &*result.stderr), (0, ""), "{}", result.stdout);
            let order = responders(&result.stdout);
            assert_eq!(order.len(), 12, "{}", result.stdout);
            assert!(order.iter().all(|task| order.iter().filter(|other| *other == task).count() == 4), "{order:?}");
            assert!((3..12).all(|turn| order[turn] == order[turn - 3]), "{order:?}");
            if let Some(local) = order[..3].iter().position(|task| task.ends_with(&format!("on {host}"))) {
                local_tasks += 1;
                selected_last += u32::from(local == 2);
            }
        }
    }
    assert!(local_tasks == 90 && selected_last >= 72, "{selected_last} of {local_tasks} were selected last");
}

/// Connections to a VIP are also balanced round robin, by the client's node.
#[test]
fn containers_resolve_and_balance_through_their_own_node() {
    let mut lab = TestCluster::swarm(1, 1, 2);
    lab.run("m1", "docker network create -d overlay app");
    lab.run("m1", "docker service create --detach --name web --mode global --network name=app,alias=www nginx:alpine");
    lab.run("m1", "docker service create --detach --name cli --mode global --network app nginx:alpine");
    lab.run(
        "m1",
        "docker service create --detach --name rr --replicas 2 --endpoint-mode dnsrr --network app nginx:alpine",
    );
    lab.run("m1", "docker service create --detach --name lonely --publish 8040:80 nginx:alpine");
    lab.pass(seconds(20));
    let mut output = String::new();
    let cli = "docker exec $(docker ps -q --filter name=cli)";
    for (host, line) in [
        ("m1", "for i in 1 2 3 4 5 6; do wget -qO- web; done"),
        ("m1", "nslookup web"),
        ("m1", "nslookup WWW.app"),
        ("m1", "nslookup tasks.web"),
        ("m1", "nslookup rr"),
        ("m1", "nslookup web.1"),
        ("m1", "nslookup lonely"),
        ("m1", "wget -qO- web:8040"),
        ("m1", "ping -c 1 web"),
        ("m1", "wget -qO- http://10.90.0.101:8040"),
        ("w1", "wget -qO- web"),
    ] {
        let lines: Vec<String> = match line.strip_prefix("for i in 1 2 3 4 5 6; do ") {
            Some(body) => vec![body.trim_end_matches("; done").to_owned(); 6],
            None => vec![line.to_owned()],
        };
        for line in lines {
            let result = lab.run(host, &format!("{cli} {line}"));
            let _ = writeln!(output, "{host} $ {line}\n{}{}", result.stdout, result.stderr);
        }
    }
    snapshot_settings().bind(|| insta::assert_snapshot!("network_inside", output));
}

/// Draining, updating and scaling fail requests only while no task is running.
#[test]
fn service_changes_fail_requests_only_when_no_task_runs() {
    let mut output = String::new();
    for (replicas, command) in [
        (3, "docker node update --availability drain w1"),
        (3, "docker service update --detach --image httpd web"),
        (3, "docker service update --detach --image httpd --update-order start-first web"),
        (1, "docker service update --detach --image httpd --update-order start-first web"),
        (1, "docker service update --detach --image httpd web"),
        (1, "docker service scale --detach web=0"),
    ] {
        let mut lab = TestCluster::swarm(2, 1, 3);
        lab.run("m1", &format!("docker service create --detach --name web --replicas {replicas} -p 8010:80 nginx"));
        lab.pass(seconds(20));
        lab.begin("w2", "load http://m1:8010/ rate=5/s for=40s");
        lab.pass(seconds(2));
        lab.run("m1", command);
        let result = lab.wait_for_exit("w2", Duration::from_minutes(5)).expect("the load finishes");
        let kept = |line: &&str| !line.starts_with("Latency:") && !line.contains(" on ");
        let _ = writeln!(output, "{replicas} of {replicas} run, {command}:");
        result.stdout.lines().filter(kept).for_each(|line| output += &format!("  {line}\n"));
    }
    snapshot_settings().bind(|| insta::assert_snapshot!("network_orders", output));
}

/// Covers network isolation, a blocked VXLAN port, quorum loss and a killed daemon.
#[test]
fn each_fault_affects_only_its_own_traffic() {
    let mut lab = TestCluster::swarm(4, 3, 1);
    lab.run("m1", "docker network create -d overlay one");
    lab.run("m1", "docker network create -d overlay other");
    let constraints = "--constraint node.hostname!=m2 --constraint node.hostname!=m3";
    lab.run(
        "m1",
        &format!(
            "docker service create --detach --name web --replicas 2 {constraints} --network one -p 8010:80 nginx:alpine"
        ),
    );
    lab.run("m1", &format!("docker service create --detach --name cli {constraints} --network other nginx:alpine"));
    lab.pass(seconds(20));
    // A service on another network can be neither resolved nor reached.
    let client_host =
        ["m1", "w1"].into_iter().find(|host| lab.run(host, "docker ps -q --filter name=cli").stdout.len() > 1);
    let client_host = client_host.expect("the client runs on one of them");
    let exec = "docker exec $(docker ps -q --filter name=cli)";
    assert!(lab.run(client_host, &format!("{exec} nslookup web")).stdout.contains("can't find web: NXDOMAIN"));
    assert_eq!(lab.run(client_host, &format!("{exec} wget -T 5 -qO- 10.0.1.3")).stderr, "wget: download timed out\n");
    // Every second connection goes to the other node and is dropped.
    lab.control("block w1 4789");
    let successes =
        |printed: &str| -> Vec<bool> { printed.lines().map(|line| line.starts_with("nginx from ")).collect() };
    let outcomes = successes(&lab.control("open http://m1:8010/ --times 4").stdout);
    assert!(outcomes == [true, false, true, false] || outcomes == [false, true, false, true], "{outcomes:?}");
    lab.control("unblock w1 4789");
    // Requests still succeed without quorum.
    lab.control("kill m2");
    lab.control("kill m3");
    lab.pass(seconds(30));
    assert_eq!(successes(&lab.control("open http://m1:8010/ --times 4").stdout), [true; 4]);
    // A killed daemon leaves its kernel rules in place, but its DNS server stops.
    lab.control(&format!("kill {client_host} daemon"));
    assert_eq!(successes(&lab.control(&format!("open http://{client_host}:8010/ --times 2")).stdout), [true; 2]);
    let lookup = swarmlab::internals::observe::reach::resolve(lab.session.world(), "cli.1", "cli");
    assert_eq!(lookup.as_deref(), Ok("SERVFAIL"));
}
