//! A manager that is still joining does not break `raft.quorum`, unless it fails before it has joined.

use crate::support::sandbox::Sandbox;
use crate::support::{cases, root};
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use swarmlab::Lab;

/// Promotes w1, and stops when the leader has added it but w1 does not know yet.
fn admit_w1(lab: &mut Lab, managers: usize) {
    lab.run("docker node promote w1").unwrap();
    lab.eventually(&format!("raft.members.size() == {}", managers + 1), "1m").unwrap();
    lab.check("raft.members.exists(m, m.name == 'w1' && !m.up)").unwrap();
}

fn assert_not_said_to_have_left(lab: &mut Lab) {
    for question in ["why", "why leader", "why w1", "look raft"] {
        let answer = lab.run(question).unwrap();
        assert!(!answer.contains("left without") && !answer.contains("stale"), "{answer}");
    }
}

fn accepts_write(lab: &mut Lab) -> bool {
    lab.run("timeout 20 docker node update --label-add probe=1 m1").is_ok()
}

#[test]
#[ignore = "slow"]
fn replacing_a_dead_manager_keeps_the_quorum() {
    let sandbox = Sandbox::empty("joining-promote");
    sandbox.copy_in(&root().join("tests/cases/joining/promote.toml"), "promote.toml");
    sandbox.ok("sweep promote.toml --seeds 1..20", "");
}

#[test]
fn a_manager_that_is_joining_counts_and_is_not_said_to_have_left() {
    let mut lab = Lab::new(1, 1);
    admit_w1(&mut lab, 1);
    lab.check("raft.quorum").unwrap();
    assert!(lab.run("why").unwrap().contains("Control plane: available"));
    assert_not_said_to_have_left(&mut lab);
}

#[test]
#[ignore = "slow"]
fn a_manager_that_fails_before_it_has_joined_costs_the_quorum() {
    for fault in ["kill w1", "kill w1 daemon", "pause w1", "partition w1", "disk w1 full"] {
        let mut lab = Lab::new(1, 1);
        admit_w1(&mut lab, 1);
        lab.run(fault).unwrap();
        lab.check("!raft.quorum").unwrap();
        assert_not_said_to_have_left(&mut lab);
        assert!(lab.eventually("raft.quorum", "2m").is_err(), "{fault}");
        lab.check("raft.leader == ''").unwrap();
        assert!(!accepts_write(&mut lab), "{fault}");
        assert_not_said_to_have_left(&mut lab);
    }
}

#[test]
#[ignore = "slow"]
fn why_names_a_repair_that_works_after_a_failed_join() {
    let mut lab = Lab::new(1, 1);
    admit_w1(&mut lab, 1);
    let answer = lab.run("kill w1; wait 1m; why").unwrap();
    assert!(answer.contains("--force-new-cluster") && !answer.contains("boot w1"), "{answer}");
    lab.run("boot w1; wait 2m").unwrap();
    lab.check("!raft.quorum").unwrap();
    lab.run("docker swarm init --force-new-cluster").unwrap();
    lab.eventually("raft.quorum", "1m").unwrap();
}

#[test]
#[ignore = "slow"]
fn a_host_that_joins_again_does_not_stand_in_for_its_old_member() {
    let mut lab = Lab::new(2, 0);
    lab.run("token=$(docker swarm join-token -q manager); ssh m2 docker swarm leave --force").unwrap();
    lab.spawn("ssh m2 docker swarm join --token $token m1:2377").unwrap();
    assert!(lab.eventually("raft.quorum", "2m").is_err());
}

#[test]
#[ignore = "slow"]
fn generated_promotions_keep_the_quorum_while_a_minority_fails() {
    let sandbox = Sandbox::empty("joining-minority");
    for seed in 0..u64::from(cases(24)) {
        let mut random = rand_chacha::ChaCha8Rng::seed_from_u64(seed);
        let managers = random.random_range(1..=5);
        // With m1 and the new members, the rest remain a majority at every step.
        let lost = random.random_range(0..=(managers - 1) / 2);
        let mut lines = vec!["docker service create -q --name web --replicas 4 nginx:1.25".to_owned()];
        for manager in managers - lost + 1..=managers {
            let fault = ["kill", "pause", "stop"].choose(&mut random).unwrap();
            lines.push(format!("{fault} m{manager}"));
        }
        if lost == 0 && managers > 2 {
            lines.push(format!("partition m{managers}"));
        }
        if random.random_bool(0.5) {
            lines.push(format!("disk m1 slow={}ms", random.random_range(1..50)));
        }
        if random.random_bool(0.5) {
            lines.push(format!("link w1 latency={}ms", random.random_range(1..200)));
        }
        lines.push(format!("wait {}s", random.random_range(30..60)));
        lines.push("docker service update -d --image nginx:1.26 web".to_owned());
        let promoted = random.random_range(1..=3);
        for worker in 1..=promoted {
            lines.push(format!("wait {}ms; docker node promote w{worker}", random.random_range(0..3000)));
        }
        let (script, members) = (lines.join("; "), managers + promoted);
        let scenario = format!(
            r#"
format = 1
name = "promotions"
duration = "4m"
cluster = {{ managers = {managers}, workers = 3 }}
step = [{{ at = "5s", run = "{script}" }}]
expect = [{{ from = "1s", always = "raft.quorum" }}, {{ at = "4m", check = "raft.members.size() == {members}" }}]
"#
        );
        sandbox.write("promotions.toml", &scenario);
        sandbox.ok(&format!("run promotions.toml --seed {seed}"), "");
    }
}

/// Faults strike while w1 is joining. Whether a write is committed then tells whether there is a quorum.
#[test]
#[ignore = "slow"]
fn generated_faults_during_a_join_leave_the_quorum_true_only_if_writes_succeed() {
    let mut seen = [0, 0];
    for seed in 0..u64::from(cases(60)) {
        let mut random = rand_chacha::ChaCha8Rng::seed_from_u64(seed);
        let managers = random.random_range(1..=4);
        let mut lab = Lab::with_seed(managers, 2, seed);
        lab.run("docker service create -q --name web --replicas 3 nginx:1.25").unwrap();
        lab.run("docker service update -d --image nginx:1.26 web").unwrap();
        admit_w1(&mut lab, managers);
        let mut hosts: Vec<String> = (2..=managers).map(|number| format!("m{number}")).collect();
        hosts.extend(["w1", "w2"].map(String::from));
        let count = random.random_range(1..=2);
        let victims: Vec<String> = hosts.sample(&mut random, count).cloned().collect();
        let faults = match *["kill", "pause", "partition"].choose(&mut random).unwrap() {
            "partition" => format!("partition {}", victims.join(" ")),
            fault => Vec::from_iter(victims.iter().map(|host| format!("{fault} {host}"))).join("; "),
        };
        lab.run(&faults).unwrap();

        let context = format!("seed {seed}, {managers} managers: {faults}");
        let has_quorum = lab.check("raft.quorum").is_ok();
        let opposite = if has_quorum { "!raft.quorum" } else { "raft.quorum" };
        assert!(lab.eventually(opposite, "90s").is_err(), "{context}");
        let survivors = hosts.iter().filter(|host| *host != "w2" && !victims.contains(host)).count() + 1;
        assert_eq!(has_quorum, 2 * survivors > managers + 1, "{context}");
        assert_eq!(accepts_write(&mut lab), has_quorum, "{context}");
        seen[usize::from(has_quorum)] += 1;
    }
    assert!(seen.iter().all(|count| *count > 0), "{seen:?}");
}

#[test]
#[ignore = "slow"]
fn a_joining_manager_does_not_count_if_the_response_of_its_leader_is_lost() {
    let mut lost = 0;
    for seed in 0..u64::from(cases(6)) {
        for fault in ["kill", "pause", "partition"] {
            let mut lab = Lab::with_seed(3, 1, seed);
            // w1 asks m1, which is then a follower, and so outlives the leader.
            lab.run("on m2; pause m1; wait 1m; resume m1; wait 1m; on m1").unwrap();
            admit_w1(&mut lab, 3);
            lab.run(&format!("{fault} leader")).unwrap();
            // w1 has not given up by then. A write must not have to wait for an election, which a split vote prolongs.
            lab.run("wait 21s").unwrap();
            if lab.check("raft.members.exists(m, m.up && m.role == 'leader')").is_err() {
                continue;
            }
            let has_quorum = lab.check("raft.quorum").is_ok();
            let is_written = lab.run("timeout 3 docker node update --label-add probe=1 m1").is_ok();
            assert_eq!(is_written, has_quorum, "seed {seed}: {fault}");
            lost += usize::from(!has_quorum);
        }
    }
    assert!(lost > 0);
}
