//! The way of a request, from outside and from inside: who answers whom in which order, what a student of the introductory lab
//! sees, and what clients notice of orders. What they notice of faults: `network_faults`.
//!
//! Orders, kinds and counts are those measured on a real swarm (networking.md §4.2, §8.1, §11; recordings dataplane/01, 02, 03
//! and 06).

use crate::support::lab::Lab;
use crate::support::settings;
use std::fmt::Write;
use swarmlab::engine::Duration;

/// Who answered, in order: what stands in brackets behind each page, up to the host's name.
fn answerers(printed: &str) -> Vec<String> {
    let whose = |line: &str| line.rsplit_once('(').and_then(|(_, rest)| Some(rest.split_once(',')?.0.to_owned()));
    printed.lines().filter_map(whose).collect()
}

fn seconds(seconds: i64) -> Duration {
    Duration::from_secs(seconds)
}

/// Steps 22 to 32 of the lab "Docker Swarm": three services on one network, names, and a published page.
#[test]
fn the_three_services_of_the_introductory_lab() {
    let mut lab = Lab::swarm(8, 1, 2);
    let mut told = String::new();
    let mut run = |lab: &mut Lab, line: &str| {
        let ran = lab.run("m1", line);
        let _ = writeln!(told, "$ {line}\n{}{}", ran.out, ran.err);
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
    settings().bind(|| insta::assert_snapshot!("network_introductory_lab", told));
}

/// The same lab goes on: whoever opens the page while a node dies meets a gap of a few seconds, until gossip has missed it; a node
/// that is drained costs nobody anything.
#[test]
fn a_killed_node_leaves_a_gap_and_a_drained_one_none() {
    let mut lab = Lab::swarm(1, 1, 3);
    lab.run("m1", "docker network create -d overlay iotd-net");
    for (name, replicas, more) in [("iotd", 3, ""), ("accesslog", 2, ""), ("image-gallery", 2, "--publish 8010:80")] {
        let image = if name == "iotd" { "image-of-the-day" } else { name }.replace("accesslog", "access-log");
        let order = format!("--replicas {replicas} --network iotd-net {more} --name {name} diamol/ch09-{image}");
        lab.run("m1", &format!("docker service create -d {order}"));
    }
    lab.pass(seconds(30));
    let load = "load http://m1:8010/ rate=5/s for=30s";
    lab.begin("m1", load);
    lab.pass(seconds(5));
    lab.direct("kill w1");
    let told = lab.end("m1", Duration::from_minutes(5)).expect("the last client has gone").out;
    let gap = told.lines().find_map(|line| line.strip_prefix("Failures:")).expect("some requests fail");
    let times: Vec<f64> = gap
        .split_whitespace()
        .filter_map(|word| word.trim_end_matches("s:").trim_end_matches('s').parse().ok())
        .collect();
    assert!(times[1] - times[0] < 7.0, "{told}");
    lab.pass(seconds(30));
    lab.begin("m1", load);
    lab.pass(seconds(5));
    lab.direct("docker node update --availability drain w2");
    let told = lab.end("m1", Duration::from_minutes(5)).expect("the last client has gone").out;
    assert!(told.contains("150 requests, 150 succeeded, 0 failed"), "{told}");
}

/// Twelve connections are four for each of three tasks on every node. Where all start at about the same time, a node learns of
/// its own task first as a rule, and so asks it last.
#[test]
fn every_entry_node_has_a_round_of_its_own() {
    let (mut last, mut own_tasks) = (0, 0);
    for seed in 0..5 {
        let mut lab = Lab::swarm(seed, 1, 3);
        lab.direct("image nginx start=1ms");
        lab.run("m1", "docker service create --detach --name web --replicas 3 --publish 8010:80 nginx");
        lab.pass(seconds(20));
        for host in ["m1", "w1", "w2", "w3"] {
            let ran = lab.direct(&format!("open http://{host}:8010/ --times 12"));
            assert_eq!((ran.status, &*ran.err), (0, ""), "{}", ran.out);
            let order = answerers(&ran.out);
            assert_eq!(order.len(), 12, "{}", ran.out);
            assert!(order.iter().all(|who| order.iter().filter(|other| *other == who).count() == 4), "{order:?}");
            assert!((3..12).all(|turn| order[turn] == order[turn - 3]), "{order:?}");
            if let Some(own) = order[..3].iter().position(|who| who.ends_with(&format!("on {host}"))) {
                own_tasks += 1;
                last += u32::from(own == 2);
            }
        }
    }
    assert!(own_tasks == 15 && last >= 12, "{last} of {own_tasks} were asked last");
}

/// A client's connections to a service's virtual address take turns, too; the server sees the node's balancer (case 33, 34).
#[test]
fn inside_names_and_turns_are_those_of_the_clients_node() {
    let mut lab = Lab::swarm(1, 1, 2);
    lab.run("m1", "docker network create -d overlay app");
    lab.run("m1", "docker service create --detach --name web --mode global --network name=app,alias=www nginx:alpine");
    lab.run("m1", "docker service create --detach --name cli --mode global --network app nginx:alpine");
    lab.run(
        "m1",
        "docker service create --detach --name rr --replicas 2 --endpoint-mode dnsrr --network app nginx:alpine",
    );
    lab.run("m1", "docker service create --detach --name lonely --publish 8040:80 nginx:alpine");
    lab.pass(seconds(20));
    let mut told = String::new();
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
            let ran = lab.run(host, &format!("{cli} {line}"));
            let _ = writeln!(told, "{host} $ {line}\n{}{}", ran.out, ran.err);
        }
    }
    settings().bind(|| insta::assert_snapshot!("network_inside", told));
}

/// What clients notice while somebody works on the service: nothing, unless its last task goes.
#[test]
fn orders_are_not_noticed_but_for_the_last_task() {
    let mut told = String::new();
    for (replicas, order) in [
        (3, "docker node update --availability drain w1"),
        (3, "docker service update --detach --image httpd web"),
        (3, "docker service update --detach --image httpd --update-order start-first web"),
        (1, "docker service update --detach --image httpd --update-order start-first web"),
        (1, "docker service update --detach --image httpd web"),
        (1, "docker service scale --detach web=0"),
    ] {
        let mut lab = Lab::swarm(2, 1, 3);
        lab.run("m1", &format!("docker service create --detach --name web --replicas {replicas} -p 8010:80 nginx"));
        lab.pass(seconds(20));
        lab.begin("w2", "load http://m1:8010/ rate=5/s for=40s");
        lab.pass(seconds(2));
        lab.run("m1", order);
        let ran = lab.end("w2", Duration::from_minutes(5)).expect("the last client has gone");
        let kept = |line: &&str| !line.starts_with("Latency:") && !line.starts_with("Backends:");
        let _ = writeln!(told, "{replicas} of {replicas} run, {order}:");
        ran.out.lines().filter(kept).for_each(|line| told += &format!("  {line}\n"));
    }
    settings().bind(|| insta::assert_snapshot!("network_orders", told));
}

/// Cases 36, 37, 40 and 45, and the names of a node whose daemon is killed.
#[test]
fn what_is_cut_off_from_what() {
    let mut lab = Lab::swarm(4, 3, 1);
    lab.run("m1", "docker network create -d overlay one");
    lab.run("m1", "docker network create -d overlay other");
    let here = "--constraint node.hostname!=m2 --constraint node.hostname!=m3";
    lab.run(
        "m1",
        &format!("docker service create --detach --name web --replicas 2 {here} --network one -p 8010:80 nginx:alpine"),
    );
    lab.run("m1", &format!("docker service create --detach --name cli {here} --network other nginx:alpine"));
    lab.pass(seconds(20));
    // A service of another network has no name here, and its tasks' addresses lead nowhere.
    let on = ["m1", "w1"].into_iter().find(|host| lab.run(host, "docker ps -q --filter name=cli").out.len() > 1);
    let on = on.expect("the client runs on one of them");
    let inside = "docker exec $(docker ps -q --filter name=cli)";
    assert!(lab.run(on, &format!("{inside} nslookup web")).out.contains("can't find web: NXDOMAIN"));
    assert_eq!(lab.run(on, &format!("{inside} wget -T 5 -qO- 10.0.1.3")).err, "wget: download timed out\n");
    // Every second connection is another node's, and lost.
    lab.direct("block w1 4789");
    let words = |printed: &str| -> Vec<bool> { printed.lines().map(|line| line.starts_with("nginx from ")).collect() };
    let turns = words(&lab.direct("open http://m1:8010/ --times 4").out);
    assert!(turns == [true, false, true, false] || turns == [false, true, false, true], "{turns:?}");
    lab.direct("unblock w1 4789");
    // Without a quorum the pages go on.
    lab.direct("kill m2");
    lab.direct("kill m3");
    lab.pass(seconds(30));
    assert_eq!(words(&lab.direct("open http://m1:8010/ --times 4").out), [true; 4]);
    // A dead daemon leaves its rules behind, and takes the names with it.
    lab.direct(&format!("kill {on} daemon"));
    assert_eq!(words(&lab.direct(&format!("open http://{on}:8010/ --times 2")).out), [true; 2]);
    let known = swarmlab::observe::reach::resolve(lab.session.world(), "cli.1", "cli");
    assert_eq!(known.as_deref(), Ok("SERVFAIL"));
}
