//! Tests of rolling updates: upstream tests (control-plane.md §13) and the rules of §6 that no recording covers.

use super::{Image, World, global_spec, spec};
use crate::engine::{Duration, Seed};
use crate::swarm::api::Driver;
use crate::swarm::object::{Availability, Cluster, FailureAction, Mode, NodeKey, Task, TaskState};
use crate::swarm::orchestrator::Mutant;
use crate::swarm::store::ChangeReason;
use std::sync::Arc;

const COMPLETED: &str = "completed (update completed)";

/// Sets the cluster's default log driver.
fn set_default_log_driver(world: &mut World, name: &str) {
    let mut cluster = Cluster::clone(world.state.cluster.as_ref().expect("made"));
    cluster.task_log_driver = Some(Arc::new(Driver { name: name.to_owned(), ..Driver::default() }));
    world.write_now(|tx| tx.put_cluster(cluster, ChangeReason::Request));
}

/// Upstream: TestUpdater, log driver part. A service's driver overrides the cluster default. Changing the default
/// replaces no task and applies to new ones.
#[test]
fn test_updater_log_driver() {
    let mut world = World::new(3);
    let live = |world: &World| -> Vec<(String, String)> {
        let tasks = world.state.tasks.values().filter(|task| task.desired <= TaskState::Running);
        let driver = |task: &Task| task.log_driver.as_ref().map(|driver| driver.name.clone()).unwrap_or_default();
        tasks.map(|task| (task.spec.image.to_string(), driver(task))).collect()
    };
    let all = |image: &str, driver: &str| vec![(image.to_owned(), driver.to_owned()); 3];
    let mut service = spec("web", 3, "app:v1");
    world.create(&service);
    world.until(1000);
    assert_eq!(live(&world), all("app:v1", ""), "left alone");
    service = service.image("app:v2");
    service.log_driver = "tasklogdriver";
    world.update(&service);
    world.pass(20_000);
    assert_eq!(live(&world), all("app:v2", "tasklogdriver"));
    set_default_log_driver(&mut world, "clusterlogdriver");
    service = service.image("app:v3").parallelism(1);
    world.update(&service);
    world.pass(20_000);
    assert_eq!(live(&world), all("app:v3", "tasklogdriver"), "still its own");
    service = service.image("app:v4").delay(10);
    service.log_driver = "";
    world.update(&service);
    world.pass(20_000);
    assert_eq!(live(&world), all("app:v4", "clusterlogdriver"));
    service = service.image("app:v5").start_first();
    world.update(&service);
    world.pass(20_000);
    assert_eq!(live(&world), all("app:v5", "clusterlogdriver"));
    let created = world.made("web");
    set_default_log_driver(&mut world, "another");
    world.pass(20_000);
    assert_eq!((live(&world), world.made("web")), (all("app:v5", "clusterlogdriver"), created), "nothing is replaced");
    assert!(world.exit("web", 2, 1));
    world.pass(5000);
    let mut drivers: Vec<_> = live(&world).into_iter().map(|(_, driver)| driver).collect();
    drivers.sort();
    assert_eq!(drivers, ["another", "clusterlogdriver", "clusterlogdriver"], "a restarted task has the new one");
    // The default also applies to global services and jobs.
    world.create(&global_spec("agent", "app:v1"));
    world.create(&spec("job", 0, "app:v1").mode(Mode::ReplicatedJob { max_concurrent: 2, total: 2 }));
    world.pass(5000);
    for name in ["agent", "job"] {
        let tasks = world.state.tasks_of_service(world.service(name).key);
        let drivers: Vec<_> = tasks.map(|task| task.log_driver.as_ref().map(|driver| driver.name.clone())).collect();
        assert!(drivers.len() >= 2 && drivers.iter().all(|driver| driver.as_deref() == Some("another")), "{drivers:?}");
    }
}

/// Upstream: TestUpdater. All tasks are replaced at any parallelism.
#[test]
fn test_updater() {
    let mut world = World::new(3);
    let mut service = spec("web", 5, "app:v1");
    world.create(&service);
    world.until(1000);
    for (parallelism, image, env) in [(1, "app:v2", ""), (5, "app:v3", ""), (0, "app:v4", ""), (2, "app:v4", "A=1")] {
        service = service.parallelism(parallelism).image(image);
        service.env = env;
        world.update(&service);
        world.pass(20_000);
        assert_eq!(world.status("web"), "completed");
        let live: Vec<_> = world.state.tasks.values().filter(|task| task.desired <= TaskState::Running).collect();
        assert_eq!(live.len(), 5);
        assert!(live.iter().all(|task| task.spec.api == world.service("web").spec.task.api));
    }
}

/// Upstream: TestUpdaterFailureAction. An update stays paused until its status is cleared.
#[test]
fn test_updater_failure_action() {
    let mut world = World::new(3).image("app:bad", Image::rejected("no"));
    let service = spec("web", 3, "app:v1");
    world.create(&service);
    world.until(1000);
    world.update(&service.clone().image("app:bad"));
    world.until(10_000);
    assert_eq!((world.status("web"), world.slots_with("web", "app:v1")), ("paused".to_owned(), vec![2, 3]));
    // A new leader does not resume it.
    world.failover();
    world.until(20_000);
    assert_eq!((world.status("web"), world.slots_with("web", "app:v1")), ("paused".to_owned(), vec![2, 3]));
    world.update(&service.image("app:bad").action(FailureAction::Continue));
    world.until(60_000);
    assert_eq!((world.status("web"), world.slots_with("web", "app:bad")), ("completed".to_owned(), vec![1, 2, 3]));
}

/// Upstream: TestUpdaterTaskTimeout. The updater waits one minute for an old task to stop.
#[test]
fn test_updater_task_timeout() {
    let mut world = World::new(3).image("app:v1", Image::default().stop(1_000_000));
    let service = spec("web", 2, "app:v1").parallelism(0);
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v2"));
    world.until(120_000);
    assert_eq!(world.when("web.1#2", "running ready"), Some(61_000));
    assert_eq!(world.status("web"), "completed");
    assert_eq!(world.counts("web"), ["2 x running/running app:v2 v2", "2 x shutdown/running app:v1 v1"]);
}

/// Upstream: TestUpdaterOrder. With start-first, new tasks start before the old ones stop.
#[test]
fn test_updater_order() {
    let mut world = World::new(3).image("app:v1", Image::default().stop(30_000));
    let service = spec("web", 3, "app:v1").start_first().parallelism(0);
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v2"));
    world.until(5000);
    assert_eq!(world.counts("web"), ["3 x running/running app:v2 v2", "3 x shutdown/running app:v1 v1"]);
}

/// Upstream: TestUpdaterRollback. A rollback either completes or pauses.
#[test]
fn test_updater_rollback() {
    // Every other new task fails before it runs.
    let failing = || Image::rejected("no").slots(&[1, 3]);
    let service =
        spec("web", 4, "app:v1").ratio(0.4).action(FailureAction::Rollback).monitor(500).restart_delay(10_000);
    let run = |rollback_fails: bool| {
        let mut world = World::new(3).image("app:v2", failing());
        if rollback_fails {
            world = world.image("app:v1", Image::rejected("no").after(1));
        }
        world.create(&service);
        world.until(1000);
        world.update(&service.clone().image("app:v2"));
        world.until(9000);
        world
    };
    let world = run(false);
    let states: Vec<_> = world.story("web").into_iter().map(|(_, text)| text).collect();
    assert!(states[2].starts_with("rollback_started (update rolled back due to failure"), "{states:?}");
    assert_eq!(states[3..], ["rollback_completed (rollback completed)"]);
    let new = |world: &World| {
        let mut names: Vec<_> = world.names.values().filter(|name| name.ends_with("#2")).cloned().collect();
        names.sort();
        names
    };
    assert_eq!(new(&world), ["web.1#2", "web.2#2", "web.3#2"], "the second failure exceeds 0.4");
    assert_eq!(world.slots_with("web", "app:v2"), [] as [u32; 0]);
    let world = run(true);
    let last = world.story("web").pop().expect("a story");
    assert!(last.1.starts_with("rollback_paused (update paused due to failure"), "{last:?}");
}

/// [quirk] §6.3: a rollback whose failure action is rollback pauses, then completes after the monitor period.
#[test]
fn a_rollback_with_rollback_action_pauses_then_completes() {
    let mut world = World::new(3).image("app:v2", Image::exits(100, 1)).image("app:v1", Image::exits(100, 1).after(1));
    let service = spec("web", 2, "app:v1").action(FailureAction::Rollback).rollback_action(FailureAction::Rollback);
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v2"));
    world.until(60_000);
    let states: Vec<_> = world.story("web").into_iter().map(|(_, text)| text).collect();
    assert!(states[3].starts_with("rollback_paused (rollback paused due to failure or early termination of task web."));
    assert_eq!(states[4], COMPLETED, "{states:?}");
}

/// §6.1: a request with the same spec is ignored. A different spec cancels the running update without waiting for its
/// current slot.
#[test]
fn a_second_request_during_an_update() {
    let mut world = World::new(3).image("app:v1", Image::default().stop(5000));
    let mut service = spec("web", 3, "app:v1");
    world.create(&service);
    world.until(1000);
    world.update(&service.clone().image("app:v2"));
    world.until(1500);
    // With an equal spec the updater continues, but the status that the request cleared stays empty.
    world.update(&service.clone().image("app:v2"));
    world.until(2000);
    assert_eq!((world.status("web"), world.made("web")), ("none".to_owned(), 4));
    service = service.image("app:v3");
    world.update(&service);
    assert_eq!(world.status("web"), "updating");
    world.until(2500);
    // Slot 1's new task is shut down. Its successor does not wait for the original task, which is still stopping.
    assert_eq!(world.made("web"), 5);
    world.until(40_000);
    assert_eq!((world.status("web"), world.slots_with("web", "app:v3")), ("completed".to_owned(), vec![1, 2, 3]));
}

/// §6.1, §6.2: a request that supersedes a running update starts another slot immediately.
#[test]
fn a_superseded_update_leaves_two_slots_in_progress() {
    let mut world = World::new(3).image("app:v1", Image::default().stop(5000));
    let service = spec("web", 3, "app:v1");
    world.create(&service);
    world.until(1000);
    world.update(&service.clone().image("app:v2"));
    world.until(1500);
    // Only the replica count differs, so the task in flight is not dirty.
    world.update(&service.image("app:v2").replicas(4));
    assert_eq!(world.when("web.2#2", "ready new"), Some(1500));
    assert_eq!(world.when("web.1#2", "running ready"), None, "the first is still waiting for its old task");
    world.until(60_000);
    assert_eq!((world.status("web"), world.slots_with("web", "app:v2")), ("completed".to_owned(), vec![1, 2, 3, 4]));
    assert_eq!(world.made("web"), 7);
}

/// §6.4: changing the image of a service with no replicas writes no update status.
#[test]
fn nothing_to_update_shows_no_status() {
    let mut world = World::new(1);
    let service = spec("web", 0, "app:v1");
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v2"));
    world.until(5000);
    assert_eq!(world.status("web"), "none");
}

/// §4.1: a scale-up with a new image creates the new slots immediately, regardless of parallelism. A scale-down removes
/// surplus tasks immediately and leaves no history.
#[test]
fn scaling_with_a_new_image() {
    let mut world = World::new(3);
    let service = spec("web", 3, "app:v1");
    world.create(&service);
    world.until(1000);
    world.update(&service.clone().image("app:v2").replicas(5));
    assert_eq!(world.slots_with("web", "app:v2"), [1, 4, 5]);
    world.until(20_000);
    world.update(&service.image("app:v3").replicas(1));
    world.until(20_050);
    assert!(!world.counts("web").iter().any(|text| text.contains("remove")), "{:?}", world.counts("web"));
    world.until(30_000);
    assert_eq!(world.slots_with("web", "app:v3"), [1]);
    assert_eq!(world.status("web"), "completed");
}

/// §6.5: a port change makes tasks dirty. [quirk] A simultaneous placement change that is still satisfied hides it.
#[test]
fn a_port_change_makes_tasks_dirty() {
    let mut world = World::new(2);
    let mut service = spec("web", 2, "app:v1").parallelism(0);
    world.create(&service);
    world.until(1000);
    service.ports = vec![(8080, true)];
    world.update(&service);
    world.until(10_000);
    assert_eq!((world.status("web"), world.made("web")), ("completed".to_owned(), 4));
    let live = world.state.tasks.values().filter(|task| task.desired == TaskState::Running);
    assert!(live.into_iter().all(|task| task.ports.first().is_some_and(|port| port.published == 8080)));
    service.ports = vec![(8081, true)];
    service.constraints = vec!["node.role==worker"];
    world.update(&service);
    world.until(20_000);
    assert_eq!(world.made("web"), 4);
}

/// An update also revives a slot whose restart attempts are exhausted.
#[test]
fn an_update_revives_an_exhausted_slot() {
    let mut world = World::new(2);
    let service = spec("web", 2, "app:v1").attempts(1, 0).restart_delay(300);
    world.create(&service);
    world.until(1000);
    for _ in 0..2 {
        assert!(world.exit("web", 2, 1));
        world.pass(3000);
    }
    assert_eq!(world.running("web"), 1);
    world.update(&service.image("app:v2"));
    world.pass(20_000);
    assert_eq!((world.status("web"), world.slots_with("web", "app:v2")), ("completed".to_owned(), vec![1, 2]));
}

/// Quirk 22 (control-plane.md §14): with shuffling enabled, the slot order is random but determined by the seed.
#[test]
fn slot_order_depends_on_the_seed() {
    let order = |seed: Option<u64>| {
        let mut world = World::new(3);
        if let Some(seed) = seed {
            world.loops.orchestrators.shuffle_slots(Seed(seed));
        }
        let service = spec("web", 6, "app:v1").monitor(0);
        world.create(&service);
        world.until(1000);
        world.update(&service.image("app:v2"));
        world.until(30_000);
        let mut slots: Vec<_> = (1..=6).map(|slot| (world.when(&format!("web.{slot}#2"), "ready new"), slot)).collect();
        slots.sort_unstable();
        slots.into_iter().map(|(_, slot)| slot).collect::<Vec<u32>>()
    };
    assert_eq!(order(None), [1, 2, 3, 4, 5, 6]);
    assert_eq!(order(Some(1)), order(Some(1)));
    assert!((0..5).any(|seed| order(Some(seed)) != [1, 2, 3, 4, 5, 6]));
}

/// Write latency does not change the outcome.
#[test]
fn an_update_with_slow_commits() {
    let mut world = World::new(3);
    world.latency = Duration::from_millis(7);
    let service = spec("web", 4, "app:v1").parallelism(2);
    world.create(&service);
    world.until(3000);
    assert_eq!(world.running("web"), 4);
    world.update(&service.image("app:v2"));
    world.until(20_000);
    assert_eq!(world.counts("web"), ["4 x running/running app:v2 v2", "4 x shutdown/shutdown app:v1 v1"]);
    assert_eq!(world.status("web"), "completed");
    let completed = world.when("web", COMPLETED).expect("it ends");
    assert!((6000..7000).contains(&completed), "{completed}");
    world.node_down(NodeKey(0));
    world.until(30_000);
    assert_eq!(world.slots_with("web", "app:v2"), [1, 2, 3, 4]);
}

/// Task status reports must not trigger a service reconciliation.
#[test]
fn task_reports_trigger_no_reconciliation() {
    let mut world = World::new(2);
    world.create(&spec("web", 4, "app:v1"));
    world.until(1000);
    let proposals = world.proposals;
    let reports = world.log.len();
    assert!(world.exit("web", 1, 1));
    world.until(1001);
    // Three proposals: the report, the restart, and the move to PENDING.
    assert_eq!((world.proposals - proposals, world.log.len() - reports), (3, 4));
}

/// Upstream: TestUpdaterPlacement, TestIsTaskDirty. A placement change replaces only the tasks that violate it.
#[test]
fn test_updater_placement() {
    let mut world = World::new(3);
    for node in 0..3 {
        let mut labels = vec![("all".to_owned(), "1".to_owned())];
        if node < 2 {
            labels.push(("x".to_owned(), "y".to_owned()));
        }
        world.change_node(NodeKey(node), |node| node.spec.labels = Arc::new(labels.into_iter().collect()));
    }
    let mut services = [("a", 3), ("b", 3), ("c", 3), ("d", 6)].map(|(name, replicas)| spec(name, replicas, "app:v1"));
    for service in &services {
        world.create(service);
        world.pass(100);
    }
    world.until(2000);
    services[0].constraints = vec!["node.labels.all==1"];
    services[1].constraints = vec!["node.labels.x==y"];
    services[2].preferences = vec!["node.labels.x"];
    services[3].max_replicas = 1;
    for service in &services {
        world.update(service);
    }
    world.until(7000);
    assert_eq!(world.counts("a"), ["3 x running/running app:v1 v1"]);
    assert_eq!(
        world.counts("b"),
        ["2 x running/running app:v1 v1", "1 x running/running app:v1 v2", "1 x shutdown/shutdown app:v1 v1"]
    );
    assert_eq!(world.counts("c"), ["3 x running/running app:v1 v1"]);
    assert_eq!(world.counts("d"), ["6 x running/running app:v1 v1"]);
    assert_eq!(["a", "b", "c", "d"].map(|name| world.status(name)), ["none", "completed", "none", "none"]);
}

/// §6.2: the updater waits without a timeout.
#[test]
fn a_start_first_update_without_capacity_blocks_and_keeps_old_tasks() {
    let mut world = World::new(2);
    let mut service = spec("web", 2, "app:v1").start_first();
    service.nano_cpus = 3_000_000_000;
    world.create(&service);
    world.until(2000);
    world.update(&service.clone().image("app:v2"));
    world.until(100_000);
    assert_eq!(world.status("web"), "updating");
    assert_eq!(
        world.counts("web"),
        [
            "2 x running/running app:v1 v1",
            "1 x running/pending app:v2 v2 no suitable node (insufficient resources on 2 nodes)"
        ]
        .map(String::from)
        .into_iter()
        .rev()
        .collect::<Vec<_>>()
    );
    // A new update unblocks the service.
    world.update(&service.image("app:v1"));
    world.until(110_000);
    assert_eq!(world.running("web"), 2);
    assert_eq!(world.slots_with("web", "app:v2"), [] as [u32; 0]);
}

/// Draining a new task's node during the monitor period counts as an update failure.
#[test]
fn a_drain_during_an_update_counts_as_a_failure() {
    for (action, status) in [(FailureAction::Continue, "completed"), (FailureAction::Pause, "paused")] {
        let mut world = World::new(3);
        let service = spec("web", 6, "app:v1").action(action).monitor(5000);
        world.create(&service);
        world.until(2000);
        world.update(&service.image("app:v2"));
        world.until(3500);
        let node = world.task("web.1#2").and_then(|task| task.node).expect("it runs");
        world.availability(node, Availability::Drain);
        world.until(60_000);
        assert_eq!(world.status("web"), status);
        assert_eq!(world.running("web"), 6);
    }
}

/// [quirk] §6.1: a paused updater keeps running until its current slots and their delay finish. Resubmitting the same
/// spec in that period clears the status and is otherwise ignored; resubmitting it later works. A different spec is
/// always accepted.
#[test]
fn resubmitting_the_same_spec_right_after_a_pause_is_ignored() {
    let service = spec("web", 4, "app:v1");
    let crash = |delay| service.clone().image("app:crash").delay(delay);
    let paused = |delay| {
        let mut world = World::new(3).image("app:crash", Image::exits(200, 1));
        world.create(&service);
        world.until(2000);
        world.update(&crash(delay));
        world.until(3600);
        assert_eq!(world.status("web"), "paused");
        world
    };
    // The first slot has failed and the second is in progress.
    let mut world = paused(0);
    world.update(&crash(0));
    world.until(60_000);
    assert_eq!((world.status("web"), world.slots_with("web", "app:v1")), ("none".to_owned(), vec![3, 4]));
    world.update(&crash(0).action(FailureAction::Continue));
    world.until(90_000);
    assert_eq!((world.status("web"), world.slots_with("web", "app:v1")), ("completed".to_owned(), vec![]));
    // The first slot has failed and its update delay is running.
    for (at, status) in [(13_000, "none"), (13_500, "updating")] {
        let mut world = paused(10_000);
        world.until(at);
        world.update(&crash(10_000));
        world.pass(1000);
        assert_eq!(
            (world.status("web"), world.slots_with("web", "app:v1").len()),
            (status.to_owned(), if at == 13_000 { 3 } else { 2 })
        );
    }
    // A different spec.
    for image in ["app:v1", "app:v3"] {
        let mut world = paused(10_000);
        world.update(&service.clone().image(image));
        world.pass(1);
        assert_eq!(world.status("web"), "updating");
        world.until(60_000);
        assert_eq!((world.status("web"), world.slots_with("web", image)), ("completed".to_owned(), vec![1, 2, 3, 4]));
    }
}

#[test]
fn the_ignore_failures_mutant_completes_a_failing_update() {
    let mut world = World::new(3).image("app:crash", Image::exits(200, 1)).mutant(Mutant::UpdaterIgnoresFailures);
    let service = spec("web", 4, "app:v1");
    world.create(&service);
    world.until(2000);
    world.update(&service.image("app:crash"));
    world.until(20_000);
    assert_eq!(world.status("web"), "completed");
}
