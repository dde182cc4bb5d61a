//! Tests the invariant checks (`world/check/leader`, `rest` and the agent checks): each test violates one invariant
//! directly and expects it to be reported by name. The reaper's invariant is tested with a mutant in `reaper`.

use super::{Image, World, spec};
use crate::net::HostId;
use crate::swarm::invariants::check_steady_state;
use crate::swarm::object::{Availability, Id, Network, NetworkSpec, Task, TaskState};
use crate::swarm::store::{Change, ChangeReason, State};
use crate::swarm::world::{World as WholeWorld, WorldConfig};
use std::sync::Arc;

fn task(world: &World, name: &str) -> Task {
    Task::clone(world.task(name).expect("it was made"))
}

/// Writes `task` to the store and returns the name of the violated invariant, if any.
fn violation_after(mut world: World, task: Task, reason: ChangeReason) -> Option<&'static str> {
    assert_eq!(world.broken, None, "before");
    world.write_now(|tx| tx.put_task(task, reason));
    world.broken.map(|violation| violation.0)
}

/// A copy of `task` with a new identity, in state NEW.
fn new_task_like(world: &World, task: &Task, slot: u32, desired: TaskState) -> Task {
    let key = world.state.tasks.next_key();
    let mut new = Task { key, id: Id(4711), slot, desired, node: None, node_id: None, ..task.clone() };
    new.status.state = TaskState::New;
    new
}

#[test]
fn an_early_delayed_start_is_detected() {
    let mut world = World::new(1).skip_invariants();
    world.create(&spec("web", 1, "app:v1").restart_delay(5000));
    world.until(1000);
    assert!(world.exit("web", 1, 1));
    world.until(3000);
    let early = task(&world, "web.1#2").with_desired(TaskState::Running);
    assert_eq!(violation_after(world, early, ChangeReason::DelayOver), Some("a replacement waits out its delay"));

    let mut world = World::new(2).skip_invariants().image("app:v1", Image::default().stop(30_000));
    world.create(&spec("web", 1, "app:v1"));
    world.until(1000);
    let node = world.task("web.1#1").and_then(|task| task.node).expect("placed");
    world.availability(node, Availability::Drain);
    world.until(3000);
    let early = task(&world, "web.1#2").with_desired(TaskState::Running);
    assert_eq!(violation_after(world, early, ChangeReason::DelayOver), Some("a replacement waits for its predecessor"));
}

#[test]
fn an_update_out_of_order_is_detected() {
    let mut world = World::new(2).skip_invariants().image("app:v1", Image::default().stop(30_000));
    let service = spec("web", 1, "app:v1");
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v2"));
    world.until(3000);
    let early = task(&world, "web.1#2").with_desired(TaskState::Running);
    assert_eq!(
        violation_after(world, early, ChangeReason::DelayOver),
        Some("stop-first: the new task waits for the old one")
    );

    let mut world = World::new(2).skip_invariants().image("app:v2", Image::default().start(30_000));
    let service = spec("web", 1, "app:v1").start_first();
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v2"));
    world.until(3000);
    let early = task(&world, "web.1#1").with_desired(TaskState::Shutdown);
    assert_eq!(
        violation_after(world, early, ChangeReason::Update),
        Some("start-first: the old task runs until the new one does")
    );
}

#[test]
fn exceeding_update_parallelism_is_detected() {
    let mut world = World::new(2).skip_invariants().image("app:v2", Image::default().start(30_000));
    let service = spec("web", 3, "app:v1");
    world.create(&service);
    world.until(1000);
    world.update(&service.image("app:v2"));
    world.until(5000);
    let second = new_task_like(&world, &task(&world, "web.1#2"), 2, TaskState::Running);
    assert_eq!(violation_after(world, second, ChangeReason::Update), Some("an update keeps its parallelism"));
}

#[test]
fn exceeding_max_attempts_is_detected() {
    for (window, detected) in [(0, true), (60_000, true), (200, false)] {
        let mut world = World::new(1).skip_invariants();
        world.create(&spec("web", 1, "app:v1").attempts(1, window).restart_delay(300));
        world.until(1000);
        assert!(world.exit("web", 1, 1));
        world.until(2500);
        let first = task(&world, "web.1#2");
        if detected {
            assert!(world.exit("web", 1, 1));
            assert_eq!(world.running("web"), 0, "it has given up");
        }
        let third = new_task_like(&world, &first, 1, TaskState::Running);
        let invariant = "a slot is restarted no more often than its policy allows";
        world.until(6000);
        assert_eq!(
            violation_after(world, third, ChangeReason::Restart(first.key)),
            detected.then_some(invariant),
            "window {window}"
        );
    }
}

#[test]
fn a_ready_task_without_delayed_start_is_detected() {
    let mut world = World::new(1).skip_invariants();
    world.create(&spec("web", 1, "app:v1"));
    world.until(1000);
    let stuck = new_task_like(&world, &task(&world, "web.1#1"), 2, TaskState::Ready);
    assert_eq!(violation_after(world, stuck, ChangeReason::FillSlot), Some("every delayed task has a pending start"));
}

#[test]
fn invalid_address_allocations_are_detected() {
    let networked = || {
        let mut world = World::new(2).skip_invariants();
        let key = world.state.networks.next_key();
        let overlay = NetworkSpec { name: "net".into(), driver: "overlay".into(), ..NetworkSpec::default() };
        let (id, meta) = (Id(77), Default::default());
        world.write_now(|tx| {
            let network = Network { key, id, meta, spec: Arc::new(overlay), allocated: None };
            tx.put_network(network, ChangeReason::Request);
        });
        let mut service = spec("web", 2, "app:v1");
        service.networks = vec![key];
        world.create(&service);
        world.until(1000);
        assert_eq!((world.running("web"), task(&world, "web.1#1").networks.len()), (2, 1));
        world
    };
    let world = networked();
    let duplicate = Task { networks: task(&world, "web.2#1").networks, ..task(&world, "web.1#1") };
    assert_eq!(
        violation_after(world.clone(), duplicate.clone(), ChangeReason::Allocated),
        Some("an IP address is allocated only once")
    );
    let mut state = world.state.clone();
    state.apply(&Change::Task(Arc::new(duplicate)));
    let violation_text =
        crate::swarm::world::check::store_violation(&state).expect("the look at the whole sees it too");
    assert!(violation_text.starts_with("an IP address is allocated only once: "), "{violation_text}");
    let mut invalid = task(&world, "web.1#1");
    let mut attachment = invalid.networks[0].clone();
    attachment.address = attachment.network.allocated.as_ref().map(|allocated| allocated.pools[0].gateway);
    invalid.networks = [attachment].into();
    assert_eq!(
        violation_after(world, invalid, ChangeReason::Allocated),
        Some("allocated addresses are in the subnet and exclude the gateway")
    );
}

#[test]
fn starting_a_task_against_its_desired_state_is_detected() {
    let mut world = World::new(1);
    world.create(&spec("web", 1, "app:v1"));
    world.until(1000);
    for (desired, detected) in [
        (TaskState::Ready, true),
        (TaskState::Running, false),
        (TaskState::Complete, false),
        (TaskState::Shutdown, true),
        (TaskState::Remove, true),
    ] {
        let mut simulation = WholeWorld::new(&WorldConfig::swarm(1, 1, 0));
        simulation.env.check_start(HostId(0), &task(&world, "web.1#1").with_desired(desired));
        assert_eq!(simulation.violation().is_some(), detected, "{desired:?}");
    }
}

#[test]
fn steady_state_violations_are_detected() {
    let mut world = World::new(2);
    let service = spec("web", 3, "app:v1");
    world.create(&service);
    world.until(60_000);
    let check = |world: &World, state: &State| {
        let changed = world.checks.last_proposal();
        check_steady_state(state, &world.loops.orchestrators, &world.ids, changed, world.now)
            .map(|violation| violation.0)
    };
    let first = task(&world, "web.1#1");
    let mut without = world.state.clone();
    without.apply(&Change::RemoveTask(first.key));
    assert_eq!(check(&world, &without), None, "it is not quiet for long enough");
    world.until(600_000);
    assert_eq!(check(&world, &world.state), None);
    assert_eq!(check(&world, &without), Some("in a steady state, a service has its desired number of slots"));
    let mut silent = world.state.clone();
    let mut pending = Task { node: None, ..first };
    pending.status.state = TaskState::Pending;
    silent.apply(&Change::Task(Arc::new(pending)));
    assert_eq!(check(&world, &silent), Some("in a steady state, a task is running or reports an error"));
    let mut outdated = world.state.clone();
    let mut service = crate::swarm::object::Service::clone(world.service("web"));
    service.spec = Arc::new(spec("web", 3, "app:v2").build());
    service.spec_version += 1;
    outdated.apply(&Change::Service(Arc::new(service)));
    assert_eq!(check(&world, &outdated), Some("in a steady state, reconciliation changes nothing"));
}
