//! Tests of restarts: upstream tests (control-plane.md §13), recordings 40, 41, 45 and 56, and the rules of §5 that no
//! recording covers.

use super::{Image, World, spec};
use crate::engine::{Duration, Time};
use crate::swarm::component::{LeaderTimer, Outbox};
use crate::swarm::object::{Availability, NodeKey, RestartCondition, TaskState};
use crate::swarm::orchestrator::{Mutant, Orchestrators};
use crate::swarm::store::ChangeReason;

const FAILED: &str = "task: non-zero exit (1)";

/// Upstream: TestOrchestratorRestartOnAny, OnFailure and OnNone; recording 40.
#[test]
fn test_orchestrator_restart_on_any() {
    let mut world = World::new(1).image("app:exit0", Image::exits(500, 0)).image("app:exit1", Image::exits(500, 1));
    let cases = [
        ("none-exit0", RestartCondition::None, "app:exit0", false),
        ("none-exit1", RestartCondition::None, "app:exit1", false),
        ("on-failure-exit0", RestartCondition::OnFailure, "app:exit0", false),
        ("on-failure-exit1", RestartCondition::OnFailure, "app:exit1", true),
        ("any-exit0", RestartCondition::Any, "app:exit0", true),
        ("any-exit1", RestartCondition::Any, "app:exit1", true),
    ];
    for (name, condition, image, _) in cases {
        world.create(&spec(name, 1, image).condition(condition));
    }
    world.until(6000);
    for (name, _, image, restarted) in cases {
        let end = if image == "app:exit0" {
            "shutdown/complete app:exit0 v1".to_owned()
        } else {
            format!("shutdown/failed app:exit1 v1 {FAILED}")
        };
        if restarted {
            assert_eq!(world.made(name), 5, "{name}");
            assert_eq!(world.counts(name), [format!("1 x ready/ready {image} v1"), format!("4 x {end}")], "{name}");
        } else {
            assert_eq!(world.counts(name), [format!("1 x {end}")], "{name}");
        }
    }
    // The replacement is created immediately with desired state READY, and moves to RUNNING later.
    let transitions: Vec<_> =
        world.log.iter().filter(|line| line.name == "any-exit1.1#2").map(|line| line.text.as_str()).collect();
    assert_eq!(
        transitions[..11],
        [
            "ready new",
            "ready pending",
            "ready assigned",
            "ready accepted",
            "ready preparing",
            "ready ready",
            "running ready",
            "running starting",
            "running running",
            "running failed",
            "shutdown failed"
        ]
    );
}

/// Upstream: TestOrchestratorRestartDelay.
#[test]
fn test_orchestrator_restart_delay() {
    let mut world = World::new(1);
    world.create(&spec("web", 1, "app:v1").restart_delay(700));
    world.until(1000);
    assert!(world.exit("web", 1, 1));
    world.until(5000);
    assert_eq!(world.when("web.1#1", "shutdown failed"), Some(1000));
    assert_eq!(world.when("web.1#2", "ready new"), Some(1000));
    assert_eq!(world.when("web.1#2", "running ready"), Some(1700));
    // An explicit zero delay is honoured.
    let mut world = World::new(1);
    world.create(&spec("web", 1, "app:v1").restart_delay(0));
    world.until(1000);
    assert!(world.exit("web", 1, 1));
    assert_eq!(world.when("web.1#2", "running new"), Some(1000));
}

/// Upstream: TestOrchestratorRestartMaxAttempts. Attempts are counted per slot and reset by a new spec.
#[test]
fn test_orchestrator_restart_max_attempts() {
    let mut world = World::new(2);
    let service = spec("web", 2, "app:v1").attempts(1, 0).restart_delay(300);
    world.create(&service);
    world.until(1000);
    for (slot, time) in [(1, 2000), (2, 3000)] {
        assert!(world.exit("web", slot, 1));
        world.until(time);
    }
    assert_eq!(world.made("web"), 4);
    assert!(world.exit("web", 1, 1) && world.exit("web", 2, 1));
    world.until(5000);
    assert_eq!((world.made("web"), world.running("web")), (4, 0), "the second failure is the last");
    world.update(&service.image("app:v2").parallelism(0));
    world.until(8000);
    assert_eq!((world.made("web"), world.running("web")), (6, 2));
    assert!(world.exit("web", 1, 1) && world.exit("web", 2, 1));
    world.until(10_000);
    assert_eq!((world.made("web"), world.running("web")), (8, 2), "one more restart a slot");
    assert!(world.exit("web", 1, 1) && world.exit("web", 2, 1));
    world.until(12_000);
    assert_eq!((world.made("web"), world.running("web")), (8, 0));
}

/// Upstream: TestOrchestratorRestartWindow. Attempts outside the window do not count.
#[test]
fn test_orchestrator_restart_window() {
    let mut world = World::new(1);
    world.create(&spec("web", 1, "app:v1").attempts(1, 1500).restart_delay(300));
    world.until(1000);
    assert!(world.exit("web", 1, 1));
    world.until(4000);
    assert!(world.exit("web", 1, 1), "outside: restarted again");
    world.until(5000);
    assert_eq!((world.made("web"), world.running("web")), (3, 1));
    assert!(world.exit("web", 1, 1), "inside: no more");
    world.until(9000);
    assert_eq!((world.made("web"), world.running("web")), (3, 0));
}

/// Upstream: TestInitializationDelayStart. A new leader resumes a restart delay.
#[test]
fn test_initialization_delay_start() {
    let mut world = World::new(1);
    world.create(&spec("web", 1, "app:v1").restart_delay(3000));
    world.until(1000);
    assert!(world.exit("web", 1, 1));
    world.until(2000);
    world.failover();
    world.until(6000);
    let ready = world.when("web.1#2", "ready ready").expect("prepared during the delay");
    // The delay now counts from the replacement's last status.
    assert_eq!(world.when("web.1#2", "running ready"), Some(ready + 3000));
    assert!((1150..1200).contains(&ready));

    // If the delay has already elapsed, the task starts immediately.
    let mut world = World::new(1);
    world.create(&spec("web", 1, "app:v1").restart_delay(3000));
    world.until(1000);
    assert!(world.exit("web", 1, 1));
    world.until(2000);
    world.turns.clear();
    let mut without_timers = world.clone();
    without_timers.queue.retain(|_, event| !matches!(event, super::harness::HarnessEvent::Timer(_)));
    without_timers.until(20_000);
    without_timers.failover();
    assert_eq!(without_timers.when("web.1#2", "running ready"), Some(20_000));
}

/// Upstream: TestInitializationRestartHistory, for a replicated service. A new leader counts the attempts still in the
/// store.
#[test]
fn test_initialization_restart_history() {
    let mut world = World::new(1);
    let service = spec("web", 1, "app:v0").restart_delay(300).attempts(3, 20_000);
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v1"));
    world.until(5000);
    // One restart outside the window and one inside.
    for (at, until) in [(5000, 30_000), (30_000, 32_000)] {
        assert_eq!(world.millis(), at);
        assert!(world.exit("web", 1, 1));
        world.until(until);
    }
    assert_eq!(world.made("web"), 4);
    world.failover();
    for created in [5, 6] {
        assert!(world.exit("web", 1, 1));
        world.pass(1000);
        assert_eq!(world.made("web"), created);
    }
    assert!(world.exit("web", 1, 1));
    world.pass(1000);
    assert_eq!((world.made("web"), world.running("web")), (6, 0), "three restarts in 20 s");
}

#[test]
fn recording_41_max_attempts() {
    let mut world = World::new(2).image("app:exit1", Image::exits(300, 1));
    world.create(&spec("a", 1, "app:exit1").restart_delay(200).attempts(3, 0));
    world.create(&spec("b", 1, "app:exit1").restart_delay(200).attempts(3, 3000));
    world.create(&spec("c", 1, "app:exit1").restart_delay(500).attempts(3, 1500));
    let d = spec("d", 2, "app:exit1").restart_delay(200).attempts(2, 0).condition(RestartCondition::OnFailure);
    world.create(&d);
    world.until(12_000);
    let failed = format!("shutdown/failed app:exit1 v1 {FAILED}");
    assert_eq!(world.counts("a"), [format!("4 x {failed}")]);
    assert_eq!(world.counts("b"), [format!("4 x {failed}")]);
    assert_eq!(world.counts("c").last(), Some(&format!("3 x {failed}")), "it goes on for ever");
    assert!(world.made("c") > 10, "{}", world.made("c"));
    assert_eq!(world.counts("d"), [format!("6 x {failed}")]);
    assert_eq!(world.story("a"), [(0, "none".to_owned())]);
    // An update with a new spec revives an exhausted slot.
    world.until(12_100);
    world.update(&spec("a", 1, "app:v2").restart_delay(200).attempts(3, 0));
    world.until(16_000);
    assert_eq!(world.counts("a"), ["1 x running/running app:v2 v2".to_owned(), format!("3 x {failed}")]);
    let completed = world.when("a", "completed (update completed)").expect("the update ends");
    assert!((13_370..13_400).contains(&completed), "{completed}");
    // Scaling up does not revive slots 1 and 2.
    world.until(16_100);
    world.update(&d.replicas(3));
    world.until(20_000);
    assert_eq!(world.slots("d")[..2], [1, 2].map(|slot| format!("{slot}: {failed}, {failed}, {failed}")));
    assert_eq!(world.slots("d").len(), 3);
    assert_eq!(world.status("d"), "none");
}

/// An exhausted slot counts as occupied, so a scale-down can remove it.
#[test]
fn an_exhausted_slot_can_be_scaled_away() {
    let mut world = World::new(3);
    let service = spec("web", 3, "app:v1").condition(RestartCondition::None);
    world.create(&service);
    world.until(1000);
    assert!(world.exit("web", 2, 0));
    world.until(2000);
    assert_eq!(world.slots("web")[1], "2: shutdown/complete app:v1 v1");
    world.update(&service.replicas(2));
    world.until(4000);
    assert_eq!(world.slots("web"), ["1: running/running app:v1 v1", "3: running/running app:v1 v1"]);
}

#[test]
fn recording_02_replacement_on_node_loss_waits_only_for_the_delay() {
    let mut world = World::new(4);
    world.create(&spec("web", 4, "app:v1"));
    world.until(2000);
    let lost = world.task("web.1#1").and_then(|task| task.node).expect("placed");
    world.node_down(lost);
    assert_eq!(world.when("web.1#2", "ready new"), Some(2000), "made at once");
    world.until(2900);
    assert_eq!(world.slots("web")[0], "1: shutdown/running app:v1 v1, ready/ready app:v1 v1");
    world.until(5000);
    assert_eq!(world.when("web.1#2", "running ready"), Some(3000), "its old task is not waited for");
    assert_eq!(world.slots("web")[0], "1: shutdown/running app:v1 v1, running/running app:v1 v1");
    world.node_up(lost);
    world.until(8000);
    assert_eq!(world.slots("web")[0], "1: shutdown/shutdown app:v1 v1, running/running app:v1 v1");
    assert_eq!(world.state.tasks_of_node(lost).filter(|task| task.desired <= TaskState::Running).count(), 0);
}

#[test]
fn recording_09_drain_skips_the_delay_but_waits_for_the_old_task() {
    let mut world = World::new(2);
    world.create(&spec("web", 2, "app:v1").restart_delay(8000));
    world.until(2000);
    let node = world.task("web.1#1").and_then(|task| task.node).expect("placed");
    world.availability(node, Availability::Drain);
    world.until(6000);
    assert_eq!(world.when("web.1#2", "ready new"), Some(2000));
    let stopped = world.when("web.1#1", "shutdown shutdown").expect("it stops");
    assert_eq!(stopped, 3120, "20 ms until its agent knows, a second's pause, 100 ms to stop");
    assert_eq!(world.when("web.1#2", "running ready"), Some(stopped));
    world.availability(node, Availability::Active);
    world.until(10_000);
    assert_eq!(world.state.tasks_of_node(node).filter(|task| task.desired <= TaskState::Running).count(), 0, "stays");
}

/// §5: the replacement waits at most one minute for the old task, counted from the start of the delay.
#[test]
fn waiting_for_the_old_task_times_out_after_a_minute() {
    for (delay, released) in [(8000, 62_000), (90_000, 92_000)] {
        let slow_to_stop = Image::default().stop(1_000_000);
        // The mutant restarts a running task on a healthy node, the only way to get both a delay and a wait.
        let mut world = World::new(1).image("app:v1", slow_to_stop).mutant(Mutant::Rebalances);
        world.create(&spec("web", 1, "app:v1").restart_delay(delay));
        world.until(2000);
        world.add_node();
        world.until(100_000);
        assert_eq!(world.when("web.1#2", "running ready"), Some(released));
    }
    let mut world = World::new(2).image("app:v1", Image::default().stop(1_000_000));
    world.create(&spec("web", 1, "app:v1").restart_delay(8000));
    world.until(2000);
    let node = world.task("web.1#1").and_then(|task| task.node).expect("placed");
    world.availability(node, Availability::Drain);
    world.until(63_000);
    assert_eq!(world.when("web.1#2", "running ready"), Some(62_000));
}

/// §5: the wait also ends when the old task's node goes down or is deleted.
#[test]
fn a_predecessor_whose_node_is_lost_is_not_waited_for() {
    for removed in [false, true] {
        let mut world = World::new(2).image("app:v1", Image::default().stop(1_000_000));
        world.create(&spec("web", 1, "app:v1"));
        world.until(2000);
        let node = world.task("web.1#1").and_then(|task| task.node).expect("placed");
        world.availability(node, Availability::Drain);
        world.until(5000);
        assert_eq!(world.slots("web"), ["1: shutdown/running app:v1 v1, ready/ready app:v1 v1"]);
        if removed {
            world.remove_node(node);
        } else {
            world.node_down(node);
        }
        assert_eq!(world.when("web.1#2", "running ready"), Some(5000), "removed: {removed}");
    }
}

/// §5, step 1: a missing image does not cause a tight restart loop.
#[test]
fn a_task_that_fails_during_its_delay_is_replaced_after_it() {
    let mut world = World::new(1).image("app:nopull", Image::rejected("No such image: app:nopull"));
    world.create(&spec("web", 1, "app:nopull").restart_delay(5000));
    world.until(11_000);
    let rejected = |name| world.when(name, "ready rejected").or_else(|| world.when(name, "running rejected"));
    // The first two tasks are rejected immediately, then one every 5 s.
    let times: Vec<_> = ["web.1#1", "web.1#2", "web.1#3", "web.1#4"].iter().filter_map(|name| rejected(name)).collect();
    assert_eq!(times.len(), 4, "{times:?}");
    let first = times[0];
    assert!(first < 200 && times[1] < first + 200, "{times:?}");
    assert!((5000..5400).contains(&(times[2] - first)) && (10_000..10_600).contains(&(times[3] - first)), "{times:?}");
    world.until(10_000);
    let mut world = World::new(1).image("app:nopull", Image::rejected("No such image: app:nopull"));
    world.create(&spec("web", 1, "app:nopull").restart_delay(5000));
    world.until(3000);
    let error = "No such image: app:nopull";
    let expected = format!("1: shutdown/rejected app:nopull v1 {error}, ready/rejected app:nopull v1 {error}");
    assert_eq!(world.slots("web"), [expected]);
}

/// §5: a replacement uses the service's current spec, not its predecessor's.
#[test]
fn a_replacement_has_the_current_spec() {
    let mut world = World::new(1);
    let mut service = spec("web", 2, "app:v1").restart_delay(0);
    world.create(&service);
    world.until(1000);
    service.label = "b";
    world.update(&service);
    assert!(world.exit("web", 2, 1));
    world.until(3000);
    assert_eq!(world.slots("web")[0], "1: running/running app:v1 v1", "a label replaces nothing");
    assert!(world.slots("web")[1].ends_with("running/running app:v1 v2"));
}

#[test]
fn tasks_whose_service_vanished_while_no_leader_ran_are_deleted() {
    let mut world = World::new(1);
    let key = world.create(&spec("web", 2, "app:v1"));
    world.until(1000);
    world.write_without_events(|tx| tx.remove_service(key, ChangeReason::Request));
    world.failover();
    world.until(1001);
    assert_eq!(world.state.tasks.len(), 0);
}

/// §4.6: the remaining restart delay is the difference between the task's timestamp and the leader's wall clock, which
/// may be skewed.
#[test]
fn a_new_leader_computes_the_remaining_delay_from_its_wall_clock() {
    let mut world = World::new(1);
    world.create(&spec("web", 1, "app:v1").restart_delay(5000));
    world.until(1000);
    assert!(world.exit("web", 1, 1));
    world.until(2000);
    let stamp = world.task("web.1#2").expect("a replacement waits").age_stamp();
    let hour = Duration::from_minutes(60);
    let timer_deadline = |wall: Time| {
        let mut out = Outbox::default();
        Orchestrators::start(&world.state, Time::ZERO, wall, &mut out);
        out.timers
            .iter()
            .find(|(_, timer_deadline)| matches!(timer_deadline, LeaderTimer::RestartDelay(_)))
            .map(|(at, _)| *at)
    };
    let two_seconds_later = stamp + Duration::from_secs(2);
    assert_eq!(timer_deadline(two_seconds_later), Some(Time::ZERO + Duration::from_secs(3)));
    assert_eq!(timer_deadline(two_seconds_later + hour), None, "long over");
    assert_eq!(timer_deadline(stamp - hour), Some(Time::ZERO + Duration::from_secs(5)), "never more than the delay");
}

/// Recording 45: the replacement goes to the node with the fewest tasks of the service. In a balanced cluster, that is
/// the crashed task's node.
#[test]
fn recording_45_a_crashed_task_comes_back_on_its_own_node_when_all_are_equal() {
    let mut world = World::new(3);
    world.create(&spec("web", 6, "app:v1"));
    world.until(2000);
    let node = world.task("web.4#1").and_then(|task| task.node);
    assert!(world.exit("web", 4, 1));
    world.until(5000);
    assert_eq!(world.task("web.4#2").and_then(|task| task.node), node);
    assert!(node.is_some_and(|node| node != NodeKey(u32::MAX)));
}

/// §4.7: Swarm does not rebalance. The mutant confirms that the test would detect it.
#[test]
fn tasks_do_not_move_to_a_new_node() {
    let moved = |mutant: Option<Mutant>| {
        let mut world = World::new(2);
        if let Some(mutant) = mutant {
            world = world.mutant(mutant);
        }
        world.create(&spec("web", 6, "app:v1"));
        world.until(1000);
        world.add_node();
        world.until(5000);
        world.made("web") - 6
    };
    assert_eq!(moved(None), 0);
    assert_eq!(moved(Some(Mutant::Rebalances)), 1);
}
