//! Tests of jobs: ports of `jobs/replicated/reconciler_test.go` and `jobs/global/reconciler_test.go`
//! (control-plane.md §13), and the quirks of §4.3.

use super::{Image, World, spec};
use crate::swarm::object::{Availability, Mode, NodeKey, NodeState, RestartCondition, Task, TaskState};
use crate::swarm::store::ChangeReason;
use std::sync::Arc;

const JOB: &str = "job";

fn replicated(max_concurrent: u32, total: u32) -> super::specs::Spec {
    spec(JOB, 0, "job:v1").mode(Mode::ReplicatedJob { max_concurrent, total }).condition(RestartCondition::OnFailure)
}

fn global() -> super::specs::Spec {
    spec(JOB, 0, "job:v1").mode(Mode::GlobalJob).condition(RestartCondition::OnFailure)
}

fn tasks(world: &World) -> Vec<&Arc<Task>> {
    world.state.tasks_of_service(world.service(JOB).key).collect()
}

fn in_state(world: &World, state: TaskState) -> usize {
    tasks(world).iter().filter(|task| task.status.state == state).count()
}

/// Upstream: `jobs/replicated/reconciler_test.go`.
#[test]
fn replicated_reconciler_starts_up_to_max_concurrent_tasks() {
    for (max_concurrent, total, expected_count) in [(2, 5, 2), (7, 3, 3), (4, 4, 4), (3, 0, 0)] {
        let mut world = World::new(3);
        world.create(&replicated(max_concurrent, total));
        world.until(700);
        let slots: Vec<_> = tasks(&world).iter().map(|task| task.slot).collect();
        assert_eq!(slots, (0..expected_count).collect::<Vec<_>>());
        assert!(tasks(&world).iter().all(|task| task.desired == TaskState::Complete && task.job_iteration == Some(0)));
        assert_eq!(in_state(&world, TaskState::Running), expected_count as usize);
    }
}

/// Upstream: `jobs/replicated/reconciler_test.go`. The restart supervisor replaces a failed task in its slot. The
/// reconciler adds no task for it and gives new tasks other slots.
#[test]
fn replicated_reconciler_leaves_failed_tasks_to_the_restart_supervisor() {
    let mut world = World::new(2).image("job:v1", Image::exits(300, 1).first(1).slots(&[0]));
    world.create(&replicated(2, 2));
    world.until(1100);
    assert_eq!(world.task("job.0#1").map(|task| task.status.state), Some(TaskState::Failed));
    let second = world.task("job.0#2").expect("it is replaced");
    assert_eq!((second.desired, second.status.state), (TaskState::Ready, TaskState::Ready), "it waits out its delay");
    assert_eq!(tasks(&world).len(), 3);
    world.until(3000);
    assert_eq!(world.task("job.0#2").map(|task| task.desired), Some(TaskState::Complete));
    assert_eq!(in_state(&world, TaskState::Running), 2);

    let mut world = World::new(2).image("job:v1", Image::exits(300, 1).first(1).slots(&[0]));
    world.create(&replicated(2, 3));
    world.until(1100);
    assert!(world.exit(JOB, 1, 0), "while slot 0 waits to be restarted, slot 1 completes");
    world.until(1500);
    let mut slots: Vec<_> = tasks(&world).iter().map(|task| task.slot).collect();
    slots.sort_unstable();
    assert_eq!(slots, [0, 0, 1, 2], "slot 0 is not used again for what is begun next");
}

/// Upstream: `jobs/replicated/reconciler_test.go`.
#[test]
fn replicated_reconciler_never_exceeds_remaining_completions() {
    let mut world = World::new(3).image("job:v1", Image::exits(200, 0));
    world.create(&replicated(4, 6));
    for at in (50..20_000).step_by(50) {
        world.until(at);
        let complete = in_state(&world, TaskState::Complete);
        let live = tasks(&world).len() - complete;
        assert!(live <= 4 && live <= 6 - complete, "{live} live and {complete} complete after {at} ms");
    }
    assert_eq!((tasks(&world).len(), in_state(&world, TaskState::Complete)), (6, 6));
    let mut slots: Vec<_> = tasks(&world).iter().map(|task| task.slot).collect();
    slots.sort_unstable();
    assert_eq!(slots, [0, 1, 2, 3, 4, 5]);
}

/// Upstream: `jobs/replicated/reconciler_test.go`.
#[test]
fn replicated_reconciler_removes_running_tasks_of_the_old_iteration() {
    let mut world = World::new(2);
    let job = replicated(2, 4);
    world.create(&job);
    world.until(1000);
    let old: Vec<_> = tasks(&world).iter().map(|task| task.key).collect();
    world.update(&job.image("job:v2"));
    let desired: Vec<_> = old.iter().filter_map(|key| Some(world.state.tasks.get(*key)?.desired)).collect();
    assert_eq!(desired, [TaskState::Remove; 2]);
    world.until(6000);
    assert_eq!(tasks(&world).len(), 2, "the old ones are gone");
    assert!(tasks(&world).iter().all(|task| task.job_iteration == Some(1) && &*task.spec.image == "job:v2"));
}

/// Upstream: `jobs/replicated/reconciler_test.go`. With more running tasks than the total, the unsigned counts wrap
/// around and nothing is done.
#[test]
fn replicated_reconciler_leaves_a_job_with_too_many_tasks_alone() {
    let mut world = World::new(1);
    world.create(&replicated(10, 20));
    world.until(500);
    let template = Task::clone(tasks(&world)[0]);
    world.write_without_events(|tx| {
        for number in 0..20u32 {
            let key = tx.state().tasks.next_key();
            let id = crate::swarm::object::Id(1_000 + u128::from(number));
            tx.put_task(Task { key, id, ..template.clone() }, ChangeReason::Request);
        }
    });
    assert_eq!(tasks(&world).len(), 30);
    world.failover();
    world.until(700);
    assert_eq!(tasks(&world).len(), 30, "nothing is made, nothing removed");
}

/// Upstream: `jobs/global/reconciler_test.go`.
#[test]
fn global_reconciler_uses_only_ready_active_nodes() {
    let mut world = World::new(5);
    world.availability(NodeKey(1), Availability::Drain);
    world.availability(NodeKey(2), Availability::Pause);
    world.change_node(NodeKey(3), |node| node.status.state = NodeState::Unknown);
    let job = global();
    world.create(&job);
    world.until(1000);
    let nodes: Vec<_> = tasks(&world).iter().filter_map(|task| task.node).collect();
    assert_eq!(nodes, [NodeKey(0), NodeKey(4)]);
    // A node drained later keeps its task until the next reconciliation.
    world.availability(NodeKey(0), Availability::Drain);
    world.until(2000);
    assert_eq!(in_state(&world, TaskState::Running), 2);
    assert!(world.exit_where(JOB, 1, |task| task.node == Some(NodeKey(4))));
    let drained = tasks(&world).into_iter().find(|task| task.node == Some(NodeKey(0))).expect("it has one");
    assert_eq!(drained.desired, TaskState::Shutdown);
}

/// §4.3, quirk 12 (control-plane.md §14): the jobs orchestrator ignores node events, and slots start at 0.
#[test]
fn a_drained_node_keeps_its_replicated_job_tasks() {
    let mut world = World::new(2);
    world.create(&replicated(2, 2));
    world.until(1000);
    world.availability(NodeKey(0), Availability::Drain);
    world.node_down(NodeKey(1));
    world.until(30_000);
    assert_eq!((tasks(&world).len(), in_state(&world, TaskState::Running)), (2, 2), "nothing is moved");
    assert_eq!(tasks(&world).iter().map(|task| task.slot).collect::<Vec<_>>(), [0, 1]);
}

/// §4.3 [quirk], recording 47.
#[test]
fn a_node_that_joins_gets_no_task_of_a_global_job() {
    let mut world = World::new(2).image("job:v1", Image::exits(200, 0));
    let job = global();
    world.create(&job);
    world.until(2000);
    assert_eq!(in_state(&world, TaskState::Complete), 2);
    world.add_node();
    world.until(5000);
    assert_eq!(tasks(&world).len(), 2);
    world.update(&job.image("job:v2"));
    world.until(7000);
    let newest = tasks(&world).iter().filter(|task| task.job_iteration == Some(1)).count();
    assert_eq!(newest, 3, "the next execution reaches it");
}

/// §4.3, quirk 12 (control-plane.md §14): a slot that cannot be restarted blocks the whole job.
#[test]
fn a_slot_out_of_attempts_blocks_the_job() {
    let mut world = World::new(2).image("job:v1", Image::exits(200, 1));
    world.create(&replicated(1, 3).attempts(1, 0));
    world.until(30_000);
    let slots: Vec<_> = tasks(&world).iter().map(|task| task.slot).collect();
    assert_eq!(slots, [0, 0], "slot 1 never begins");
    assert!(tasks(&world).iter().all(|task| task.desired == TaskState::Shutdown));
}

/// §4.3, "only another task's end would trigger the refill": each task that terminates in a batch triggers a
/// reconciliation, and the second finds both slots free.
#[test]
fn slots_that_fail_together_are_refilled_forever() {
    let mut world = World::new(2).image("job:v1", Image::exits(200, 1));
    world.create(&replicated(2, 2).condition(RestartCondition::None));
    world.until(10_000);
    assert!(world.made(JOB) > 6, "{}", world.made(JOB));
}

/// §5 [quirk]: a global job's restart history is recorded and looked up under different keys.
#[test]
fn a_global_job_ignores_max_attempts() {
    let mut world = World::new(1).image("job:v1", Image::exits(200, 1));
    world.create(&global().attempts(1, 0).restart_delay(0));
    world.until(9000);
    assert!((14..=24).contains(&world.made(JOB)), "{} tasks, 16 to 18 were measured", world.made(JOB));
}

/// §4.3: a completed job task is never restarted, whatever the restart condition, and never reaped as history.
#[test]
fn completed_job_tasks_are_kept() {
    let mut world = World::new(1).image("job:v1", Image::exits(200, 0));
    world.create(&replicated(3, 9).condition(RestartCondition::Any));
    world.until(20_000);
    assert_eq!((tasks(&world).len(), in_state(&world, TaskState::Complete)), (9, 9));
}
