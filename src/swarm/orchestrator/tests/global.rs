//! Tests of global services: ports of the upstream tests in control-plane.md §13, and nodes that join, leave or change.

use super::{Image, World, global_spec};
use crate::swarm::object::{Availability, NodeKey, RestartCondition, Task, TaskState};
use crate::swarm::store::ChangeReason;
use std::sync::Arc;

const AGENT: &str = "agent";

fn tasks(world: &World, node: u32) -> Vec<&Arc<Task>> {
    let service = world.service(AGENT).key;
    world.state.tasks_of_service(service).filter(|task| task.node == Some(NodeKey(node))).collect()
}

/// The node's task counts: (desired to run, total).
fn counts(world: &World, node: u32) -> (usize, usize) {
    let tasks = tasks(world, node);
    (tasks.iter().filter(|task| task.desired <= TaskState::Running).count(), tasks.len())
}

/// Upstream: TestAddNode, TestDeleteNode.
#[test]
fn test_add_node_test_delete_node() {
    let mut world = World::new(1);
    world.create(&global_spec(AGENT, "app:v1"));
    world.until(1000);
    assert_eq!(world.running(AGENT), 1);
    let added = world.add_node();
    world.until(2000);
    assert_eq!((world.running(AGENT), counts(&world, 1)), (2, (1, 1)));
    world.remove_node(added);
    world.until(3000);
    assert_eq!((world.running(AGENT), counts(&world, 1)), (1, (0, 0)), "its task is deleted, not kept as an orphan");
}

/// Upstream: TestNodeAvailability.
#[test]
fn test_node_availability() {
    let mut world = World::new(1);
    let service = global_spec(AGENT, "app:v1");
    world.create(&service);
    world.until(1000);
    // Drain.
    world.availability(NodeKey(0), Availability::Drain);
    assert_eq!(counts(&world, 0), (0, 1));
    world.until(4000);
    assert_eq!(tasks(&world, 0)[0].status.state, TaskState::Shutdown);
    world.update(&service.clone().image("app:v2"));
    world.until(5000);
    assert_eq!(counts(&world, 0), (0, 1), "nothing comes while it is drained");
    world.availability(NodeKey(0), Availability::Active);
    world.until(6000);
    assert_eq!((counts(&world, 0), world.running(AGENT)), ((1, 2), 1));
    // Pause.
    world.availability(NodeKey(0), Availability::Pause);
    world.until(7000);
    assert_eq!(world.running(AGENT), 1, "a paused node keeps its task");
    assert!(world.exit_where(AGENT, 1, |_| true));
    world.until(9000);
    assert_eq!(counts(&world, 0), (0, 2), "and does not replace it");
    world.update(&service.image("app:v3"));
    world.until(10_000);
    assert_eq!(counts(&world, 0), (0, 2));
}

/// Upstream: TestNodeState.
#[test]
fn test_node_state() {
    let mut world = World::new(2);
    world.create(&global_spec(AGENT, "app:v1"));
    world.until(1000);
    world.node_down(NodeKey(1));
    world.until(3000);
    let lost = tasks(&world, 1)[0];
    assert_eq!((lost.desired, lost.status.state), (TaskState::Shutdown, TaskState::Running), "it runs on, unseen");
    assert_eq!(world.made(AGENT), 2, "no other node takes it over");
    world.node_up(NodeKey(1));
    world.until(6000);
    assert_eq!((counts(&world, 1), world.running(AGENT)), ((1, 2), 2));
}

/// Upstream: TestTaskFailure.
#[test]
fn test_task_failure() {
    let mut world = World::new(1).image("app:v1", Image::exits(200, 0));
    let service = global_spec(AGENT, "app:v1").condition(RestartCondition::None);
    world.create(&service);
    world.until(2000);
    assert_eq!(counts(&world, 0), (0, 1), "it has ended for good");
    let service_key = world.service(AGENT).key;
    world.write_now(|tx| {
        let service = (**tx.state().services.get(service_key).expect("it is there")).clone();
        tx.put_service(service, ChangeReason::Request);
    });
    world.until(3000);
    assert_eq!(counts(&world, 0), (0, 1), "a service written unchanged revives nothing");
    world.update(&service.image("app:v2"));
    world.until(5000);
    assert_eq!((counts(&world, 0), world.running(AGENT)), ((1, 2), 1), "another spec does");
}

/// Upstream: TestInitializationExtraTask.
#[test]
fn test_initialization_extra_task() {
    let mut world = World::new(2);
    world.create(&global_spec(AGENT, "app:v1"));
    world.until(1000);
    let duplicate = Task::clone(tasks(&world, 0)[0]);
    world.write_without_events(|tx| {
        let key = tx.state().tasks.next_key();
        tx.put_task(Task { key, id: crate::swarm::object::Id(77), ..duplicate }, ChangeReason::Request);
    });
    world.failover();
    world.until(4000);
    assert_eq!((counts(&world, 0).0, counts(&world, 1).0), (1, 1), "exactly one survives");
}

/// Upstream: TestInitializationTaskOnDrainedNode, TestInitializationTaskOnNonexistentNode.
#[test]
fn test_initialization_task_on_drained_and_nonexistent_node() {
    let mut world = World::new(3);
    world.create(&global_spec(AGENT, "app:v1"));
    world.until(1000);
    let (drained, gone) = (tasks(&world, 0)[0].key, tasks(&world, 1)[0].key);
    world.write_without_events(|tx| {
        let mut node = (**tx.state().nodes.get(NodeKey(0)).expect("there")).clone();
        node.spec.availability = Availability::Drain;
        tx.put_node(node, ChangeReason::Request);
        tx.remove_node(NodeKey(1), ChangeReason::Request);
    });
    world.failover();
    world.until(4000);
    let desired = |key| world.state.tasks.get(key).map(|task| task.desired);
    assert_eq!((desired(drained), desired(gone)), (Some(TaskState::Shutdown), Some(TaskState::Shutdown)));
    assert_eq!(world.running(AGENT), 1, "the third node's");
}

/// Upstream: TestInitializationTaskWithoutService.
#[test]
fn test_initialization_task_without_service() {
    let mut world = World::new(2);
    let key = world.create(&global_spec(AGENT, "app:v1"));
    world.until(1000);
    world.write_without_events(|tx| tx.remove_service(key, ChangeReason::Request));
    world.failover();
    world.until(2000);
    assert!(world.state.tasks.is_empty());
}

/// Upstream: TestInitializationRestartHistory. A new leader counts only restarts of the current spec version within the
/// window. Two of them count here, which leaves one of the three attempts.
#[test]
fn test_initialization_restart_history() {
    let mut world = World::new(2);
    let service = global_spec(AGENT, "app:v0").restart_delay(300).attempts(3, 20_000);
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v1"));
    world.until(5000);
    let old =
        Task::clone(tasks(&world, 0).into_iter().min_by_key(|task| task.spec_version).expect("the old version's"));
    assert_eq!((&*old.spec.image, old.desired), ("app:v0", TaskState::Shutdown));
    let on_first = |task: &Task| task.node == Some(NodeKey(0));
    for until in [30_000, 32_000, 34_000] {
        assert!(world.exit_where(AGENT, 1, on_first));
        world.until(until);
    }
    assert_eq!(counts(&world, 0), (1, 4), "the first, a restart outside of the window, two inside");
    // The reaper keeps only `max_attempts + 1` tasks, so restore the old version's task directly.
    world.write_without_events(|tx| {
        let key = tx.state().tasks.next_key();
        tx.put_task(Task { key, ..old }, ChangeReason::Request);
    });
    world.failover();
    let created = world.made(AGENT);
    assert!(world.exit_where(AGENT, 1, on_first));
    world.pass(1000);
    assert_eq!((counts(&world, 0).0, world.made(AGENT)), (1, created + 1), "one more restart");
    assert!(world.exit_where(AGENT, 1, on_first));
    world.pass(5000);
    assert_eq!((counts(&world, 0).0, world.made(AGENT)), (0, created + 1), "and no other");
    assert_eq!(counts(&world, 1), (1, 2), "the other node is not concerned");
}

/// §4.2: a node that becomes active after an update gets the new version immediately, and the update status does not
/// change.
#[test]
fn a_node_paused_during_an_update_is_updated_on_activation() {
    let mut world = World::new(3);
    let service = global_spec(AGENT, "app:v1");
    world.create(&service);
    world.until(1000);
    world.availability(NodeKey(2), Availability::Pause);
    world.update(&service.image("app:v2"));
    world.until(12_000);
    assert_eq!(world.status(AGENT), "completed");
    assert_eq!(&*tasks(&world, 2)[0].spec.image, "app:v1");
    let lines = world.story(AGENT).len();
    world.availability(NodeKey(2), Availability::Active);
    world.until(15_000);
    assert_eq!(world.story(AGENT).len(), lines, "nobody calls it an update");
    let live: Vec<_> = tasks(&world, 2).into_iter().filter(|task| task.desired <= TaskState::Running).collect();
    assert_eq!((live.len(), &*live[0].spec.image), (1, "app:v2"));
}

/// §4.2: a task is created even for a node without enough resources. It stays pending and reports the reason.
#[test]
fn a_task_stays_pending_on_a_node_without_resources() {
    let mut world = World::new(1);
    let mut service = global_spec(AGENT, "app:v1");
    service.nano_cpus = 5_000_000_000;
    world.create(&service);
    world.until(1000);
    let task = tasks(&world, 0)[0];
    assert_eq!(task.status.state, TaskState::Pending);
    assert_eq!(task.status.err.as_deref(), Some("insufficient resources on 1 node"), "without the usual wrapper");
    world.change_node(NodeKey(0), |node| Arc::make_mut(&mut node.description).nano_cpus = 6_000_000_000);
    world.until(2000);
    assert_eq!(world.running(AGENT), 1);
    assert_eq!(tasks(&world, 0)[0].status.message, "started");
}

/// §4.5: a global service's task history limit applies per node.
#[test]
fn history_is_trimmed_by_node() {
    let mut world = World::new(2).image("app:v1", Image::exits(100, 1));
    world.create(&global_spec(AGENT, "app:v1").restart_delay(0));
    world.until(20_000);
    assert!(world.made(AGENT) > 12);
    for node in 0..2 {
        assert!((5..=6).contains(&counts(&world, node).1), "{:?}", counts(&world, node));
    }
}

/// A new constraint shuts down tasks only on the nodes that fail it (§4.2, §6.5).
#[test]
fn a_new_constraint_stops_tasks_on_failing_nodes() {
    let mut world = World::new(2);
    world.change_node(NodeKey(1), |node| {
        Arc::make_mut(&mut node.spec.labels).insert("disk".to_owned(), "ssd".to_owned());
    });
    let service = global_spec(AGENT, "app:v1");
    world.create(&service);
    world.until(1000);
    world.update(&service.constraint("node.labels.disk==ssd"));
    world.until(4000);
    assert_eq!((counts(&world, 0), counts(&world, 1)), ((0, 1), (1, 1)));
    // Without the label, the enforcer rejects the other task and the orchestrator does not restart it.
    world.change_node(NodeKey(1), |node| Arc::make_mut(&mut node.spec.labels).clear());
    world.until(8000);
    assert_eq!(counts(&world, 1), (0, 1));
    assert_eq!(tasks(&world, 1)[0].status.state, TaskState::Rejected);
}
