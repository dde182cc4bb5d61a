//! A manager that leaves without being demoted stays a Raft member, whatever its host does afterwards.

use swarmlab::Lab;

/// Three managers, of which m3 has left by force and joined again in `role`.
fn rejoined(role: &str) -> Lab {
    let mut lab = Lab::new(3, 0);
    let join = format!("ssh m3 docker swarm join --token $(docker swarm join-token -q {role}) m1:2377");
    lab.run(&format!("ssh m3 docker swarm leave --force; wait 30s; {join}; wait 30s")).unwrap();
    lab
}

/// The output of a lab command, without its line wrapping.
fn run_unwrapped(lab: &mut Lab, command: &str) -> String {
    lab.run(command).unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_stale_member_is_down_and_counts_towards_the_quorum() {
    for (role, total, needed) in [("manager", 4, 3), ("worker", 3, 2)] {
        let mut lab = rejoined(role);
        lab.check(&format!("raft.quorum && raft.members.size() == {total}")).unwrap();
        lab.check(r#"raft.members.filter(m, !m.up && m.role == "down").map(m, m.name) == ["m3"]"#).unwrap();
        lab.run("kill m2").unwrap();
        lab.check("!raft.quorum").unwrap();
        lab.run("wait 1m").unwrap();
        lab.check(r#"raft.leader == """#).unwrap();

        let why = run_unwrapped(&mut lab, "why leader --events");
        assert!(why.contains(&format!("requires {needed} of the {total} managers")), "{why}");
        assert!(why.contains("m3 left without being demoted") && why.contains("kill m2"), "{why}");
        assert!(!why.contains("is available"), "{why}");
        let look = run_unwrapped(&mut lab, "look raft");
        assert!(look.contains("quorum: lost") && look.contains("m3 down (stale)"), "{look}");

        lab.run("boot m2").unwrap();
        lab.eventually(r#"raft.quorum && raft.leader != """#, "3m").unwrap();
    }
}

#[test]
fn the_advice_of_why_removes_a_stale_member() {
    let mut lab = rejoined("manager");
    for verb in ["demote", "rm"] {
        let why = run_unwrapped(&mut lab, "why m3");
        let advice = crate::support::compiled(&format!("docker node {verb} [a-z0-9]{{25}}"));
        let command = advice.find(&why).unwrap_or_else(|| panic!("{why}")).as_str();
        lab.run(&format!("{command} && wait 1s")).unwrap();
    }
    lab.check("nodes.size() == 3 && raft.members.size() == 3 && raft.members.all(m, m.up)").unwrap();

    lab.run("kill m1; kill m2; wait 1m").unwrap();
    let why = run_unwrapped(&mut lab, "why leader --events");
    assert!(why.contains("requires 2 of the 3 managers") && !why.contains("without being demoted"), "{why}");
}

#[test]
fn stale_members_are_listed_while_no_manager_runs() {
    let mut lab = rejoined("manager");
    lab.run("kill m1; kill m2; kill m3").unwrap();
    lab.check("!raft.quorum && raft.members.size() == 4").unwrap();
}

#[test]
fn a_member_that_restarts_with_an_empty_log_cannot_vote() {
    let mut lab = Lab::new(2, 1);
    lab.run("disk w1 slow=1m; docker node promote w1; wait 5s; kill w1; disk w1 ok; boot w1; wait 10s").unwrap();
    lab.check("raft.quorum && raft.members.size() == 3 && raft.members.all(m, m.up)").unwrap();
    lab.run("kill m2; wait 2m").unwrap();
    lab.check(r#"!raft.quorum && raft.leader == """#).unwrap();
    let why = run_unwrapped(&mut lab, "why leader --events");
    assert!(why.contains("requires 2 of the 3 managers") && why.contains("w1 restarted before"), "{why}");
}

#[test]
fn a_follower_catches_up_with_a_leader_that_joined_while_it_was_paused() {
    let mut lab = Lab::new(3, 2);
    lab.run("pause m3; docker node promote w1; wait 10s; docker node promote w2; wait 10s").unwrap();
    // m2 misses an entry, so only a new member can succeed m1.
    lab.run("kill m2; docker node update --label-add a=b w1; kill m1; boot m2").unwrap();
    lab.eventually(r#"raft.leader.startsWith("w")"#, "3m").unwrap();
    lab.run("boot m1; wait 20s; resume m3").unwrap();
    lab.eventually(r#"raft.members["m3"].commit == raft.commit"#, "1m").unwrap();
}
