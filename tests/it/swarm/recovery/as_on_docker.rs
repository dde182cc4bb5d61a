//! What follows the loss of managers. The expected results were recorded on Docker 29.7.2.

use crate::support::{full_run, parse_scenario, run_failures};
use std::sync::Arc;
use swarmlab::Lab;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::{Input, Session};

const STATE: &str = "docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}'";

fn after(managers: usize, workers: usize, seed: u64, script: &str) -> Lab {
    let mut lab = Lab::with_seed(managers, workers, seed);
    lab.run(script).unwrap();
    lab
}

fn error_of(lab: &mut Lab, line: &str) -> String {
    lab.run(line).unwrap_err().message
}

#[test]
fn forcing_a_new_cluster_replaces_the_tasks_of_the_survivor() {
    let mut lab = after(3, 1, 1, "docker service create --name web --mode global nginx; kill m2; kill m3; wait 1m");
    let containers = |lab: &mut Lab| ["m1", "w1"].map(|host| lab.run(&format!("ssh {host} docker ps -q")).unwrap());
    let before = containers(&mut lab);
    lab.run("docker swarm init --force-new-cluster; wait 20s").unwrap();
    let now = containers(&mut lab);
    assert!(!now[0].is_empty() && now[0] != before[0], "m1 runs a new container");
    assert_eq!(now[1], before[1]);
    lab.check(r#"tasks.exists(t, t.node == "m1" && t.state == "failed" && t.error.startsWith("No such container"))"#)
        .unwrap();
}

#[test]
fn a_task_that_ignores_its_stop_signal_fails_after_the_new_cluster_has_started() {
    let mut lab = after(1, 0, 1, "docker service create --name slow busybox sleep 1d");
    let start = lab.now();
    lab.run("docker swarm init --force-new-cluster").unwrap();
    assert!(lab.now().since(start) < Duration::from_secs(3));
    let failed = lab.eventually(r#"tasks.exists(t, t.error == "task: non-zero exit (137)")"#, "20s").unwrap();
    assert!(failed > Duration::from_secs(7), "the grace period is 10 s, not {failed}");
}

#[test]
fn a_forced_cluster_with_a_long_log_waits_for_its_election_timeout() {
    for (replicas, seconds) in [(1, 0..3), (40, 10..30)] {
        let create = format!("docker service create --name web --replicas {replicas} nginx");
        let mut lab = after(3, 1, 1, &format!("{create}; kill m2; kill m3; wait 1m"));
        let start = lab.now();
        lab.run("docker swarm init --force-new-cluster").unwrap();
        assert!(seconds.contains(&lab.now().since(start).as_secs()), "{replicas} replicas: {}", lab.now().since(start));
    }
}

#[test]
fn a_manager_that_was_added_late_in_a_long_log_elects_itself_at_once() {
    let script = "docker service create --name web --replicas 30 nginx; docker node promote w1; wait 20s
        kill m1; kill m2; wait 1m; on w1";
    let mut lab = after(3, 1, 1, script);
    let start = lab.now();
    lab.run("docker swarm init --force-new-cluster").unwrap();
    assert!(lab.now().since(start) < Duration::from_secs(3));
}

#[test]
#[ignore = "slow"]
fn a_raft_join_that_cannot_connect_fails_with_the_reason() {
    for (fault, reason) in [("pause m1", "authentication handshake failed"), ("cut w1 -> m1", "2377: i/o timeout")] {
        let mut lab = after(3, 1, 2, &format!("{fault}; wait 70s; on m2; docker node promote w1; on w1"));
        let poll = "for i in $(seq 300); do sleep 0.1; docker info --format '{{.Swarm.Error}}'; done";
        let errors = lab.run(poll).unwrap();
        assert!(errors.contains(reason), "{fault}: {errors}");
    }
}

#[test]
fn a_cut_towards_a_manager_ends_the_connection_so_that_the_leader_dials_again() {
    let mut lab = after(3, 0, 1, "wait 20s; cut m1 -> m2; wait 62s; heal");
    lab.eventually(r#"nodes["m2"].reachability == "reachable""#, "5s").unwrap();
}

#[test]
fn a_manager_that_was_shut_down_rejoins_without_an_election() {
    for seed in 1..=4 {
        let mut lab = after(3, 0, seed, "stop m3; wait 1m");
        lab.run("boot m3; wait 1m").unwrap();
        lab.check(r#"raft.leader == "m1" && raft.term == 2 && nodes["m3"].reachability == "reachable""#).unwrap();
    }
}

#[test]
fn info_executes_its_template_when_it_is_terminated() {
    let mut lab = after(1, 0, 1, "pause m1");
    let info = "docker info --format '{{.Name}}:{{.Swarm.Nodes}}:{{.Swarm.ControlAvailable}}'";
    assert_eq!(lab.run(&format!("timeout 2 {info} > out; echo $?; cat out")).unwrap(), "124\n:0:false\n");
    assert_eq!(lab.run(&format!("timeout -s KILL 2 {info} > out; wc -c < out")).unwrap().lines().last(), Some("0"));
}

#[test]
fn an_interrupted_info_does_not_delay_a_new_cluster() {
    let mut lab = after(3, 0, 1, "kill m2; kill m3");
    lab.eventually(r#"raft.leader == """#, "30s").unwrap();
    assert_eq!(lab.run("timeout 2 docker info > /dev/null; echo $?").unwrap(), "124\n");
    let start = lab.now();
    lab.run("docker swarm init --force-new-cluster").unwrap();
    assert!(lab.now().since(start) < Duration::from_secs(3));
}

#[test]
fn a_sole_manager_is_its_own_leader_as_soon_as_it_restarts() {
    let mut lab = after(1, 0, 1, "stop m1 daemon; boot m1");
    lab.eventually(r#"raft.leader == "m1""#, "3s").unwrap();
}

#[test]
fn a_task_that_was_replaced_while_its_daemon_was_stopped_ends_as_shutdown() {
    let script = "docker service create --name web --mode global nginx; stop w1 daemon; wait 1m; boot w1; wait 20s";
    let lab = after(1, 1, 1, script);
    lab.check(r#"tasks.exists(t, t.node == "w1" && t.state == "shutdown") && tasks.all(t, t.error == "")"#).unwrap();
}

#[test]
fn managers_reconnect_at_the_next_retransmission_after_a_partition() {
    for (partition, earliest, latest) in [(20, 4, 9), (70, 32, 42), (130, 76, 92)] {
        let mut lab = after(3, 0, 1, &format!("wait 20s; partition m3 | m1 m2; wait {partition}s; heal"));
        let waited = lab.eventually(r#"nodes["m3"].reachability == "reachable""#, "3m").unwrap().as_secs();
        // An election may follow the first contact.
        assert!((earliest..=latest + 30).contains(&waited), "{waited} s after a partition of {partition} s");
    }
}

#[test]
fn a_heartbeat_that_waits_for_a_retransmission_still_prevents_an_election() {
    // With these seeds, the only retransmission of a period in which the link is up follows its last heartbeat.
    for seed in [11, 19, 54] {
        let lab = after(3, 1, seed, "wait 20s; link m1 m2 flap=4s; wait 1m");
        lab.check(r#"raft.leader == "m1" && raft.term == 2"#).unwrap();
    }
}

#[test]
fn why_says_how_long_the_managers_wait_for_tcp() {
    let mut lab = after(3, 0, 1, "wait 20s; partition m3 | m1 m2; wait 130s; heal; wait 50s");
    lab.check(r#"nodes["m3"].status == "down" && nodes["m3"].reachability == "unreachable""#).unwrap();
    for question in ["why", "why m3", "why quorum"] {
        assert!(lab.run(question).unwrap().replace("\n ", "").contains("TCP retransmission"), "{question}");
    }
    let answer = lab.run("why m3").unwrap();
    let advice = answer.lines().map(str::trim).find_map(|line| line.find("wait ").map(|at| &line[at..])).unwrap();
    lab.run(advice).unwrap();
    assert!(!lab.run("why m3").unwrap().contains("TCP"), "{answer}");
    lab.eventually(r#"nodes["m3"].status == "ready" && nodes["m3"].reachability == "reachable""#, "1m").unwrap();
}

#[test]
fn why_does_not_blame_an_election_while_no_majority_is_connected() {
    let mut lab = after(3, 0, 1, "wait 20s; partition m1 | m2 | m3; wait 140s; heal; wait 20s");
    assert!(error_of(&mut lab, "docker node ls").contains("does not have a leader"));
    assert!(lab.run("why").unwrap().contains("TCP retransmission"));
    lab.eventually(r#"raft.leader != """#, "3m").unwrap();
}

#[test]
fn a_manager_that_starts_during_a_partition_dials_at_once() {
    let mut lab = after(3, 0, 1, "kill m3 daemon; wait 10s; partition m3 | m1 m2; boot m3; wait 130s; heal");
    lab.eventually(r#"nodes["m3"].reachability == "reachable""#, "45s").unwrap();
}

#[test]
#[ignore = "slow"]
fn demoted_managers_that_return_without_a_leader_stop_and_cost_no_quorum() {
    let script = "wait 20s; kill m4; kill m5; wait 40s; docker node demote m4 m5; wait 15s
        kill m3; wait 40s; kill m2; wait 50s; boot m4; boot m5; wait 90s; boot m3; wait 10m";
    for seed in crate::support::sample(1..=4, 4) {
        let mut lab = after(5, 1, seed, script);
        lab.check(r#"raft.leader != "" && raft.members.size() == 3 && nodes["m4"].status == "down""#).unwrap();
        let info = lab.run("ssh m4 \"docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.Error}}'\"").unwrap();
        assert!(info.starts_with("error manager stopped: can't initialize raft node"), "{info}");
        assert!(lab.run("why m4").unwrap().contains("ssh m4 sudo systemctl restart docker"));
    }
}

#[test]
fn a_promotion_through_a_dead_manager_succeeds_after_a_restart_that_info_never_forgets() {
    let mut lab = after(3, 1, 1, "kill m1; wait 70s; on m2; docker node promote w1; wait 1m; on w1");
    lab.check(r#"nodes["w1"].reachability == "reachable""#).unwrap();
    assert_eq!(lab.run(STATE).unwrap(), "error true\n");
}

#[test]
fn a_manager_that_was_removed_while_it_was_away_never_learns_of_it() {
    let script = "wait 20s; kill m3; wait 1m; docker node demote m3; wait 10s; docker node rm m3; boot m3; wait 3m";
    for seed in 1..=3 {
        let mut lab = after(3, 0, seed, &format!("{script}; on m3"));
        assert_eq!(lab.run(STATE).unwrap(), "pending true\n");
        assert!(error_of(&mut lab, "docker node ls").contains("The swarm does not have a leader"));
        assert!(error_of(&mut lab, "docker swarm leave").contains("participating as a manager"));
        lab.run("docker swarm leave --force").unwrap();
    }
}

#[test]
fn unlock_blocks_until_there_is_a_leader_and_holds_up_a_forced_cluster() {
    let script = "docker swarm update --autolock=true; key=$(docker swarm unlock-key -q); wait 20s
        stop m2 daemon; kill m3; stop m1 daemon; wait 15s; boot m1; wait 30s";
    let mut lab = after(3, 0, 1, script);
    for line in ["echo $key | timeout 45 docker swarm unlock", "timeout 30 docker swarm init --force-new-cluster"] {
        assert_eq!(lab.run(line).unwrap_err().status, Some(124), "{line}");
    }
    assert_eq!(lab.run(STATE).unwrap(), "pending true\n");
    assert!(lab.run("why quorum").unwrap().contains("docker swarm unlock"));
}

const AUTOLOCK: &str =
    "docker service create --name web --mode global nginx; token=$(docker swarm join-token -q worker)
    docker swarm update --autolock=true; key=$(docker swarm unlock-key -q); wait 20s";
const FORCE: &str = "docker swarm init --force-new-cluster";

/// Recordings 3016 and 3027. What follows the restart is from moby's source.
#[test]
fn forcing_a_new_cluster_with_autolock_fails_and_leaves_the_state_on_disk() {
    let mut lab = after(3, 1, 1, AUTOLOCK);
    for _ in 0..2 {
        assert!(error_of(&mut lab, FORCE).contains("Swarm is encrypted"));
    }
    lab.run("wait 90s").unwrap();
    assert_eq!(lab.run(STATE).unwrap(), "inactive false\n");
    assert_eq!(lab.run("docker ps -q").unwrap(), "");
    assert_eq!(lab.run("docker network ls -f scope=swarm --format '{{.Name}}'").unwrap(), "ingress\n");
    for line in ["docker node ls", "echo $key | docker swarm unlock", "docker swarm leave --force"] {
        let error = error_of(&mut lab, line);
        assert!(error.contains("not a swarm manager") || error.contains("not part of a swarm"), "{line}: {error}");
    }
    let row = "ssh m2 docker node ls -f name=m1 --format '{{.Status}}/{{.ManagerStatus}}'";
    assert_eq!(lab.run(row).unwrap(), "Down/Unreachable\n");
    lab.run("stop m1 daemon; boot m1; wait 10s").unwrap();
    assert_eq!(lab.run(STATE).unwrap(), "locked false\n");
    lab.run("echo $key | docker swarm unlock; wait 1m").unwrap();
    assert_eq!(lab.run(row).unwrap(), "Ready/Reachable\n");
    lab.run(&format!("docker swarm update --autolock=false; wait 5s; {FORCE}")).unwrap();
}

#[test]
fn init_or_join_erases_the_state_that_a_failed_forced_cluster_has_left() {
    for line in ["docker swarm init", "docker swarm join --token $token m2:2377"] {
        let mut lab = after(3, 0, 1, AUTOLOCK);
        lab.run(FORCE).unwrap_err();
        assert!(error_of(&mut lab, line).contains("Swarm is encrypted"), "{line}");
        lab.run("stop m1 daemon; boot m1; wait 1m").unwrap();
        assert_eq!(lab.run(STATE).unwrap(), "inactive false\n");
        lab.run(line).unwrap();
    }
}

#[test]
fn why_warns_against_forcing_a_new_cluster_with_autolock() {
    let mut lab = after(3, 0, 1, &format!("{AUTOLOCK}; kill m2; kill m3; wait 1m"));
    let answer = lab.run("why").unwrap();
    assert!(answer.contains("autolock") && !answer.contains(FORCE), "{answer}");
}

#[test]
fn earlier_models_force_a_new_cluster_with_autolock() {
    let note = "note lesson: legacy-recovery";
    let mut recording = Session::recording(after(3, 0, 1, note).session());
    // A typed note is recorded with a marker that disables it.
    let entry = Arc::make_mut(&mut recording.inputs).last_mut().unwrap();
    let Input::Typed { terminal, text } = &mut entry.input else { panic!("the note is the last input") };
    (*text, recording.fingerprint) = (note.into(), None);
    let terminal = *terminal;
    let mut session = Session::replay(&recording).unwrap().session;
    let script = format!("docker swarm update --autolock=true; kill m2; kill m3; wait 1m; {FORCE} && {STATE}");
    session.type_lines(terminal, &script).unwrap();
    session.run_terminal(terminal, session.world().now() + Duration::from_minutes(5));
    let output: String = session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect();
    assert!(output.ends_with("active true\n"), "{output}");
}

#[test]
fn the_second_unlock_restores_the_quorum_and_returns() {
    let script = "docker swarm update --autolock=true; key=$(docker swarm unlock-key -q); wait 20s
        kill m3; stop m1 daemon; stop m2 daemon; wait 5s; boot m1; boot m2; wait 10s";
    let mut lab = after(3, 0, 1, script);
    lab.run("echo $key | timeout 10 docker swarm unlock").unwrap_err();
    lab.run("echo $key | ssh m2 timeout 2m docker swarm unlock; wait 20s").unwrap();
    assert_eq!(lab.run(STATE).unwrap(), "active true\n");
}

#[test]
fn the_stale_member_of_a_host_that_has_rejoined_is_reachable() {
    let script = "token=$(docker swarm join-token -q manager); ssh m3 docker swarm leave --force; wait 30s
        ssh m3 docker swarm join --token $token m1:2377; wait 30s";
    let mut lab = after(3, 0, 1, script);
    let rows = lab.run("docker node ls -f name=m3 --format '{{.Status}} {{.ManagerStatus}}' | sort").unwrap();
    assert_eq!(rows, "Down Reachable\nReady Reachable\n");
}

#[test]
fn the_swarm_directory_is_listed_but_cannot_be_copied_or_removed() {
    let mut lab = after(1, 1, 1, "sudo systemctl stop docker");
    let listing = lab.run("sudo ls /var/lib/docker/swarm").unwrap();
    assert_eq!(listing, "certificates\ndocker-state.json\nraft\nstate.json\nworker\n");
    for line in ["cp -a /var/lib/docker/swarm saved", "rm -rf /var/lib/docker/swarm", "tar -czf s.tgz /var/lib/docker"]
    {
        assert!(error_of(&mut lab, &format!("sudo {line}")).contains("backup HOST as NAME"), "{line}");
    }
    assert!(!lab.run("ssh w1 ls /var/lib/docker/swarm").unwrap().contains("raft"));
    assert_eq!(lab.run("ssh w1 docker swarm leave > /dev/null; ssh w1 ls /var/lib/docker/swarm").unwrap(), "");
}

#[test]
fn a_daemon_that_restarts_without_a_quorum_has_no_ingress_network() {
    let mut lab = after(3, 1, 1, "kill m2; kill m3; wait 1m; stop w1 daemon; boot w1; wait 1m; on w1");
    let list = "docker network ls --filter driver=overlay --format '{{.Name}}'";
    assert_eq!(lab.run(list).unwrap(), "");
    lab.run("boot m2; wait 3m").unwrap();
    assert_eq!(lab.run(list).unwrap(), "ingress\n");
}

#[test]
fn an_attachment_without_a_quorum_times_out() {
    let mut lab = after(3, 1, 1, "docker network create -d overlay --attachable shared; kill m2; kill m3; wait 1m");
    let error = error_of(&mut lab, "ssh w1 docker run --rm --network shared busybox true");
    assert!(error.contains("Could not attach to network shared: context deadline exceeded"), "{error}");
}

#[test]
#[ignore = "slow"]
fn two_managers_can_join_at_the_same_moment() {
    let scenario = parse_scenario(include_str!("../../../chaos/two-managers-join.toml"));
    for seed in 1..=if full_run() { 1000 } else { 20 } {
        let run = scenario.run(&RunOptions { seed: Some(seed), trace: false, ..RunOptions::default() });
        assert_eq!(run_failures(&scenario, &run), Vec::<String>::new(), "seed {seed}");
    }
}

#[test]
fn a_task_that_lacks_its_image_leaves_no_network_behind() {
    let script = "echo 'FROM nginx' | docker build -q -t cart:1 -
        docker network create -d overlay old
        docker service create -d --name cart --mode global --network old cart:1
        wait 20s; docker service rm cart; docker network rm old; wait 1m";
    let mut lab = after(1, 1, 1, script);
    assert_eq!(lab.run("ssh w1 \"docker network ls -f driver=overlay --format '{{.Name}}'\"").unwrap(), "ingress\n");
    lab.run("docker network create -d overlay new").unwrap();
    lab.run("docker service create -d --name web --mode global --network new nginx; wait 20s").unwrap();
    lab.check(r#"services["web"].running == 2 && tasks.all(t, t.error == "")"#).unwrap();
}

#[test]
fn workers_find_a_forced_cluster_soon_because_dead_managers_have_no_route() {
    let mut ready = 0;
    for seed in 1..=5 {
        let script = "kill m2; kill m3; wait 70s; docker swarm init --force-new-cluster; wait 45s";
        let states = after(3, 10, seed, script).run("docker node ls -f role=worker --format '{{.Status}}'").unwrap();
        ready += states.matches("Ready").count();
    }
    assert!(ready >= 48, "{ready} of 50 workers are Ready");
}

#[test]
fn only_a_replay_can_select_the_recovery_rules_of_earlier_models() {
    let mut lab = after(3, 0, 1, "note lesson: legacy-recovery");
    lab.run("partition m3 | m1 m2; wait 130s; heal; wait 50s").unwrap();
    let replayed = Session::replay(&Session::recording(lab.session())).unwrap().session;
    assert_eq!(replayed.fingerprint(), lab.session().fingerprint());
    lab.check(r#"nodes["m3"].reachability == "unreachable""#).unwrap();
}
