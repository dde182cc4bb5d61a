//! Ordinary stories in which the model once took a promise for broken that nobody had given, or did not see one that was.

use crate::support::lab::Lab;

#[test]
fn a_task_that_waits_for_room_has_been_promised_none() {
    let mut lab = Lab::swarm(0, 3, 3);
    lab.run("m1", "docker service create -d --name g --mode global --reserve-cpu 3 nginx; wait 20s");
    lab.run("m1", "docker service create -d --name h --mode global --reserve-cpu 2 nginx; wait 10s");
    let ran = lab
        .run("m1", "docker service update -d --reserve-cpu 1 g; wait 1m; docker service ls --format '{{.Replicas}}'");
    assert!(ran.out.ends_with("6/6\n6/6\n"), "{}", ran.out);
}

#[test]
fn who_counts_after_a_demotion_may_have_been_silent_before_it() {
    let mut lab = Lab::swarm(0, 3, 0);
    lab.run("m1", "block m2 2377 out; wait 20s; docker node demote m3; wait 30s");
    // Two count now, and one of them cannot be heard: nobody leads any more.
    let ran = lab.run("m1", "docker node ls");
    assert!(ran.err.contains("does not have a leader"), "{}{}", ran.out, ran.err);
}

#[test]
fn a_node_that_hears_nobody_is_down_soon() {
    let mut lab = Lab::swarm(0, 3, 1);
    let ran = lab.run(
        "m1",
        "cut m1 -> w1; cut m2 -> w1; cut m3 -> w1; wait 1m; docker node ls --filter name=w1 --format '{{.Status}}'; heal; wait 30s; \
         docker node ls --filter name=w1 --format '{{.Status}}'",
    );
    assert_eq!(ran.out, "Down\nReady\n");
}
