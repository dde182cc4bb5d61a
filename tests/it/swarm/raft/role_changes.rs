//! Promotions and demotions that a fault interrupts.

use swarmlab::Lab;

#[test]
fn a_manager_demoted_while_offline_stops_when_it_gets_a_worker_certificate() {
    let mut lab = Lab::new(3, 0);
    lab.run("kill m3; wait 30s; docker node demote m3; wait 5s; boot m3; wait 5s").unwrap();
    lab.check(r#"!truth.hosts["m3"].manager && nodes["m3"].status == "ready""#).unwrap();

    // The timers of the demotion must not disturb the new manager.
    lab.run("docker node promote m3; wait 2m").unwrap();
    lab.check("raft.members.size() == 3 && raft.members.all(m, m.commit == raft.commit)").unwrap();
}

#[test]
fn a_node_promoted_with_a_full_disk_joins_when_space_is_freed() {
    let mut lab = Lab::new(3, 1);
    lab.run("disk w1 full; docker node promote w1; wait 10s; disk w1 ok").unwrap();
    lab.eventually("raft.members.size() == 4 && raft.members.all(m, m.commit == raft.commit)", "1m").unwrap();
}
