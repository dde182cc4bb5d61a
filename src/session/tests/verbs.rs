//! Tests of the lab's verbs.

use super::*;

#[test]
fn look_prints_tables() {
    let mut lab = TestShell::of(&WorldConfig::swarm(7, 3, 1));
    lab.run("partition m1 m2 w1 | m3; block w1 7946; link m1 m2 latency=20ms loss=1%; wait 30s");
    let raft = lab.out("look raft");
    assert!(raft.starts_with("leader: m1   term: "), "{raft}");
    assert!(raft.contains("MEMBER") && raft.contains("FOLLOWER") && raft.contains("candidate"), "{raft}");
    let net = lab.out("look net");
    for line in ["Link m1 - m2: latency 20ms", "loss 1%", "m1 | m3   both ways", "w1 7946 (gossip)"] {
        assert!(net.contains(line), "{line}\n{net}");
    }
    let time = lab.out("look time");
    assert!(time.starts_with("Time: 30.") && time.contains("ELECTION TIMER"), "{time}");
    let all = lab.out("look");
    assert!(all.contains("raft      leader m1, term") && all.contains("1 port blocked"), "{all}");
    assert!(TestShell::of(&WorldConfig::machines(1, 1)).out("look raft").contains("No Raft members"));
}

#[test]
fn put_requests_the_file_from_the_front_end() {
    let mut lab = TestShell::new();
    lab.session.type_lines(lab.terminal, "put a.txt as b.txt; cat b.txt; put c as d\nfalse $? || echo failed").unwrap();
    let until = lab.session.world().now() + Duration::from_hours(1);
    assert_eq!(lab.session.run_terminal(lab.terminal, until), Stop::NeedsFile);
    assert_eq!(lab.session.file_requests(), [FileRequest { terminal: lab.terminal, local: "a.txt".into() }]);
    lab.session.supply_input(lab.terminal, Ok(b"inside\n".as_slice().into()));
    assert_eq!(lab.session.file_requests()[0].local, "c");
    lab.session.refuse_file_requests("there is no such file");
    let (out, err, status) = lab.finish(lab.terminal);
    assert_eq!((out.as_str(), err.as_str(), status), ("inside\nfailed\n", "swarmlab: c: there is no such file\n", 0));
}

#[test]
fn save_is_delegated_and_marks_are_recorded() {
    let mut lab = TestShell::new();
    lab.run("mark one; wait 3s; save lab.rec; mark two");
    assert_eq!(lab.session.take_saves(), ["lab.rec"]);
    assert_eq!(lab.session.take_saves(), [""; 0]);
    let names: Vec<_> = lab.session.marks().iter().map(|mark| (&*mark.name, mark.at.at.nanos())).collect();
    assert_eq!(names, [("one", 0), ("two", 3_000_000_000)]);
    let (_, err, _) = lab.run("true; undo");
    assert!(err.contains("`undo` must be typed on a line of its own"), "{err}");
}

#[test]
fn invalid_verbs_fail_and_no_ops_are_reported() {
    let mut lab = TestShell::new();
    lab.run("mark one; block w2 7946; pause w1; wait 10s");
    for (line, text) in [
        ("pause w1", "w1 is already paused; run `resume w1` to resume it"),
        ("mark one", "mark one already exists at 0.000s; choose another name"),
        ("mark now", "invalid mark name: `seek now` would read it as a time"),
        ("mark 5s", "invalid mark name: `seek 5s` would read it as a time"),
        ("unblock w1", "no ports are blocked on w1"),
        ("unblock w1 7946", "no ports are blocked on w1"),
        ("unblock w2 80", "port 80 is not blocked on w2; blocked ports: 7946"),
        ("boot w2 daemon", "w2 is already running"),
    ] {
        assert_eq!(lab.run(line), (String::new(), format!("swarmlab: {text}\n"), 1), "{line}");
    }
    assert_eq!(lab.session.marks().len(), 1);
    assert_eq!(lab.out("unblock w2; resume w1"), "");
    for (line, text) in [
        ("unblock", "Nothing to unblock: no ports are blocked.\n"),
        ("heal", "Nothing to heal: all links are up.\n"),
        ("cut m1 -> w2; heal w1", "Nothing to heal: all links to and from w1 are up.\n"),
        ("heal w2 w1", ""),
        ("wait until time > 3.0", "That time has already passed: it is now 10.000s.\n"),
        ("wait until raft.quorum", ""),
    ] {
        assert_eq!(lab.out(line), text, "{line}");
    }
    assert_eq!(lab.session.world().env.net.cuts(), []);
}

#[test]
fn heal_names_the_repair_of_a_link_that_loses_every_packet() {
    let mut lab = TestShell::new();
    let sound = lab.out("heal");
    let advice = lab.out("link w1 m1 loss=100%; heal");
    assert!(!lab.out("heal w2").contains('`'));
    lab.out(advice.trim_end().rsplit("   ").next().unwrap());
    assert_eq!(lab.out("heal"), sound);
}

#[test]
fn heal_names_a_lossy_link_while_it_restores_a_cut_one() {
    let mut lab = TestShell::new();
    lab.out("link w1 m1 loss=80%; partition w2");
    let (output, _, status) = lab.run("heal");
    assert!(output.contains("link m1 w1 ok"), "{output}");
    assert_eq!(status, 0);
    assert_eq!(lab.session.world().env.net.cuts(), []);
}

#[test]
fn a_stopped_daemon_has_removed_the_anonymous_volumes_of_its_tasks() {
    for (fault, expected) in [("stop", "kept"), ("kill", "kept lost")] {
        let mut lab = TestShell::new();
        lab.out("docker service create -q --name web --mode global --mount dst=/a --mount src=data,dst=/b nginx");
        lab.out("docker exec $(docker ps -q) touch /a/lost /b/kept");
        lab.out(&format!("{fault} m1 daemon; wait 30s"));
        let listing = lab.out("sudo ls /var/lib/docker/volumes/*/_data");
        let found: Vec<_> = ["kept", "lost"].into_iter().filter(|name| listing.contains(name)).collect();
        assert_eq!(found.join(" "), expected, "{fault}");
    }
}

#[test]
fn boot_daemon_requires_a_powered_host() {
    let mut lab = TestShell::new();
    lab.out("kill w1 daemon; boot w1 daemon; wait 5s; stop w1 daemon; boot w1; wait 5s; kill w1");
    let (_, err, status) = lab.run("boot w1 daemon");
    let text = "w1 is powered off; `boot w1` starts both the host and its Docker daemon";
    assert_eq!((err, status), (format!("swarmlab: {text}\n"), 1));
    lab.out("boot w1; wait 15s");
    assert_eq!(lab.out("docker node ls --format '{{.Status}}' | sort -u"), "Ready\n");
}

#[test]
fn unhealthy_needs_a_health_check_and_is_the_reason() {
    let mut lab = TestShell::new();
    lab.run("docker service create -d --name web --replicas 2 nginx; wait 20s");
    let (_, stderr, _) = lab.run("unhealthy web.1");
    assert!(stderr.contains("has no health check"), "{stderr}");
    let check = "--health-cmd 'curl http://localhost/' --health-interval 2s --health-retries 2";
    lab.run(&format!("docker service create -d --name sick {check} nginx; wait 20s"));
    lab.out("unhealthy sick.1; wait 6s");
    let table = lab.out("docker service ps -f desired-state=shutdown sick");
    // nginx handles the stop signal and exits with 0. The task is Complete rather than Failed, but is still replaced.
    assert!(table.contains("Complete "), "{table}");
    let why = lab.out("why sick.1 --events");
    assert!(why.contains("unhealthy sick.1"), "{why}");
}

#[test]
fn registry_can_be_down_for_some_hosts() {
    let mut lab = TestShell::new();
    lab.out("registry down for w1 w2");
    assert!(lab.out("look").contains("registry  up, unreachable from w1, w2\n"));
    lab.run("docker service create -d --name web --replicas 1 --constraint node.hostname==w1 nginx; wait 10s");
    let table = lab.out("docker service ps --no-trunc web");
    assert!(table.contains("Preparing") && table.contains("network is unreachable"), "{table}");
    lab.out("registry up for w1");
    assert!(lab.out("look").contains("registry  up, unreachable from w2\n"));
}

#[test]
fn image_changes_affect_only_new_containers() {
    let mut lab = TestShell::new();
    lab.run("docker service create -d --name web --restart-condition none nginx; wait 10s");
    lab.out("image nginx exits=3 after=1s missing");
    lab.run("wait 5s; docker service create -d --name other --restart-condition none nginx; wait 10s");
    let states = lab.out("docker service ps --format '{{.Name}} {{.CurrentState}} {{.Error}}' web other");
    assert!(states.contains("web.1 Running"), "{states}");
    assert!(states.contains("other.1 Rejected") || states.contains("non-zero exit (3)"), "{states}");
    lab.out("image nginx ok");
    lab.run("docker service create -d --name third nginx; wait 10s");
    assert!(lab.out("docker service ps third").contains(" Running "), "it is well again");
    assert!(lab.run("image nginx preloaded=w9").1.contains("no such host: w9"));
    let images = lab.out("image built/here:1 preloaded=w2 missing\non w2\ndocker images");
    assert!(images.contains("built/here:1 "), "{images}");
}

#[test]
fn lab_messages_are_distinguished_from_docker_output() {
    let mut lab = TestShell::new();
    lab.session.type_lines(lab.terminal, "kill nobody; docker service ps nothing").unwrap();
    lab.session.run_terminal(lab.terminal, lab.session.world().now() + Duration::from_secs(9));
    let chunks = lab.session.take_output(lab.terminal);
    let lines: Vec<(&str, bool)> = chunks.iter().flat_map(Chunk::lines).collect();
    assert!(lines[0].0.starts_with("swarmlab: no running task named nobody") && lines[0].1, "{lines:?}");
    assert_eq!(lines[1..], [("no such service: nothing\n", false)]);
}
