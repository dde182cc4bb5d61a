//! The queue against the plain scheduler, which filters every pending task against every node in each tick.

use super::super::queue::LARGE_GROUP;
use super::super::ties::GROUP;
use super::super::{Policy, Scheduler, Ties};
use super::lab::*;
use super::properties::{Step, apply_step, step};
use crate::engine::Seed;
use crate::swarm::object::*;
use crate::swarm::rules::Rules;
use crate::swarm::store::ChangeReason;
use proptest::prelude::*;
use std::sync::Arc;

fn shuffled(seed: u64) -> Ties {
    Ties::Shuffled(Seed(seed).stream("scheduler", &()))
}

#[derive(Clone, Debug)]
enum Action {
    Step(Step),
    /// A new service with one task.
    Job {
        cpus: i64,
        memory: i64,
        zone: Option<u8>,
    },
    /// One of the tasks that have a node completes.
    Finish(usize),
    Update(usize),
    Remove(usize),
}

fn action() -> impl Strategy<Value = Action> {
    let job = (1..3i64, 0..2i64, prop::option::weighted(0.3, 0..3u8));
    prop_oneof![
        10 => step().prop_map(Action::Step),
        6 => job.prop_map(|(cpus, memory, zone)| Action::Job { cpus, memory, zone }),
        4 => any::<usize>().prop_map(Action::Finish),
        1 => any::<usize>().prop_map(Action::Update),
        1 => any::<usize>().prop_map(Action::Remove),
    ]
}

fn apply(lab: &mut SchedulerFixture, action: &Action) {
    let services: Vec<_> = lab.state.services.values().cloned().collect();
    let service = |index: usize| services.get(index.checked_rem(services.len())?);
    match *action {
        Action::Step(ref step) => apply_step(lab, step),
        Action::Job { cpus, memory, zone } => {
            // Names and ages give different orders.
            let service = lab.service(&format!("j{}", services.len() * 7 % 11), |spec| {
                spec.reserved = Resources { nano_cpus: cpus * CPU, memory_bytes: memory * GIB };
                spec.constraints = zone.map_or(Vec::new(), |zone| constraint(&format!("node.labels.zone == {zone}")));
            });
            lab.add(service, 1);
        }
        Action::Finish(index) => {
            let placed = assigned(lab);
            if let Some(index) = index.checked_rem(placed.len()) {
                lab.report(&[placed[index]], TaskState::Complete);
            }
        }
        Action::Update(index) => {
            if let Some(service) = service(index) {
                let updated = Service { spec_version: service.spec_version + 1, ..Service::clone(service) };
                lab.commit(|tx| tx.put_service(updated, ChangeReason::Request));
            }
        }
        Action::Remove(index) => {
            if let Some(service) = service(index) {
                lab.commit(|tx| tx.remove_service(service.key, ChangeReason::Request));
            }
        }
    }
}

fn assigned(lab: &SchedulerFixture) -> Vec<TaskKey> {
    lab.state.tasks.values().filter(|task| task.status.state == TaskState::Assigned).map(|task| task.key).collect()
}

/// Everything that a scheduler has written, and the tasks that it will try again.
fn results(lab: &SchedulerFixture) -> (usize, Vec<(String, bool)>) {
    let looks_at = |scheduler: &Scheduler, task: &Task| task.node.is_none() && scheduler.looks_at(task.key);
    (
        lab.writes,
        lab.state
            .tasks
            .values()
            .map(|task| (format!("{:?} {:?}", task.node, task.status), looks_at(&lab.scheduler, task)))
            .collect(),
    )
}

/// A scheduler with the queue, and the plain scheduler with the same random streams.
fn schedulers(seed: Option<u64>, policy: usize) -> [SchedulerFixture; 2] {
    [false, true].map(|is_plain| {
        let mut lab = SchedulerFixture::new(seed.map_or(Ties::Natural, shuffled));
        lab.scheduler.queue.is_disabled = is_plain;
        lab.scheduler.set_policy(Policy::built_in().nth(policy).unwrap());
        lab.scheduler.set_draws(Seed(1).stream("policy", &()));
        lab
    })
}

/// Sorts the unassigned tasks if the next tick shuffles them uniformly, which leaves every outcome as likely as before.
///
/// The queue requeues rejected groups when a tick ends, and the plain scheduler as it visits them. Equal draws give
/// equal results only from the same starting order.
fn align_shuffle(scheduler: &mut Scheduler) {
    if scheduler.unassigned_map_grown {
        scheduler.unassigned.sort_unstable();
    }
}

proptest! {
    // CI raises this with `PROPTEST_CASES`.
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    #[ignore = "slow"]
    fn property_placements_and_messages_equal_the_plain_scheduler(
        seed in prop::option::of(any::<u64>()),
        policy in 0..9usize,
        actions in prop::collection::vec((action(), 0..5usize), 1..150),
    ) {
        let mut labs = schedulers(seed, policy);
        let mut has_parked = false;
        for (action, steps) in &actions {
            for lab in &mut labs {
                apply(lab, action);
                has_parked |= lab.scheduler.queue.has_parked();
                for _ in 0..*steps {
                    align_shuffle(&mut lab.scheduler);
                    lab.step();
                    has_parked |= lab.scheduler.queue.has_parked();
                }
            }
            // Parked groups are shuffled with other draws. `a_long_shuffled_queue_is_served_in_uniform_order` covers them.
            if seed.is_some() && has_parked {
                break;
            }
            prop_assert_eq!(results(&labs[0]), results(&labs[1]));
        }
    }

    #[test]
    fn property_the_stores_reservations_equal_a_sum_over_its_tasks(actions in prop::collection::vec(action(), 1..80)) {
        let mut lab = SchedulerFixture::new(Ties::Natural);
        for action in &actions {
            apply(&mut lab, action);
            lab.run();
            for node in lab.state.nodes.values() {
                let holds = |task: &&Arc<Task>| (TaskState::Assigned..=TaskState::Running).contains(&task.status.state);
                let held = lab.state.tasks_of_node(node.key).filter(holds).map(|task| task.spec.reserved);
                let sum = held.fold((0, 0), |sum, it| (sum.0 + it.nano_cpus, sum.1 + it.memory_bytes));
                prop_assert_eq!(lab.state.reserved_on(node.key), Resources { nano_cpus: sum.0, memory_bytes: sum.1 });
            }
        }
    }
}

/// If the last group of a tick fills the node, the messages of all the others are outdated, so none of them is parked.
#[test]
fn a_shuffled_tick_that_parks_nothing_requeues_the_same_tasks() {
    let mut reordered = 0;
    for seed in 0..100 {
        let mut labs = schedulers(Some(seed), 0);
        for lab in &mut labs {
            lab.node("n1", |node| capacity(node, CPU, GIB));
            for _ in 0..GROUP {
                apply(lab, &Action::Job { cpus: 1, memory: 0, zone: Some(1) });
            }
            let service = lab.service("web", |spec| spec.reserved.nano_cpus = CPU);
            lab.add(service, 2);
            while lab.writes == 0 {
                assert!(lab.step());
            }
        }
        assert_eq!(results(&labs[0]), results(&labs[1]), "seed {seed}");
        if labs[0].scheduler.queue.has_parked() {
            continue;
        }
        reordered += usize::from(labs[0].scheduler.unassigned != labs[1].scheduler.unassigned);
        for lab in &mut labs {
            lab.node("n2", |node| label(node, "zone", "1"));
            align_shuffle(&mut lab.scheduler);
            lab.run();
        }
        assert_eq!(results(&labs[0]), results(&labs[1]), "seed {seed}");
    }
    assert!(reordered > 0, "no seed reached the case");
}

/// One node of one CPU, and `count` jobs that each need it.
fn backlog(ties: Ties, count: usize) -> SchedulerFixture {
    let mut lab = SchedulerFixture::new(ties);
    lab.node("n1", |node| capacity(node, CPU, GIB));
    for number in 0..count {
        let service = lab.service(&format!("j{number}"), |spec| spec.reserved.nano_cpus = CPU);
        lab.add(service, 1);
    }
    lab.run();
    lab
}

#[test]
fn a_tick_passes_over_the_tasks_that_still_fit_nowhere() {
    let mut lab = backlog(Ties::Natural, 50);
    for next in 1..50 {
        assert_eq!(lab.scheduler.unassigned, []);
        lab.report(&assigned(&lab), TaskState::Complete);
        lab.run();
        assert_eq!(assigned(&lab), [TaskKey(next)]);
    }
    assert!(!lab.scheduler.queue.has_parked());
}

#[test]
#[ignore = "slow"]
fn a_long_shuffled_queue_is_served_in_uniform_order() {
    let count = 1_500;
    let mut lab = backlog(shuffled(3), count);
    let mut quarters = [0; 4];
    for _ in 0..400 {
        assert!(lab.scheduler.queue.has_parked());
        let running = assigned(&lab);
        assert_eq!(running.len(), 1);
        quarters[running[0].0 as usize * 4 / count] += 1;
        lab.report(&running, TaskState::Complete);
        lab.run();
    }
    assert!(quarters.iter().all(|served| (70..130).contains(served)), "{quarters:?}");
    lab.node("n2", |node| capacity(node, CPU, GIB));
    lab.run();
    assert_eq!(assigned(&lab).len(), 2);
    for task in lab.state.tasks.values().filter(|task| task.node.is_none()) {
        assert_eq!(lab.err(task.key), "no suitable node (insufficient resources on 2 nodes)");
    }
}

/// A large service whose tasks need two CPUs each, or one CPU in a zone.
fn add_large_group(lab: &mut SchedulerFixture, zone: Option<&str>) -> Vec<TaskKey> {
    let service = lab.service("big", |spec| {
        spec.reserved.nano_cpus = if zone.is_some() { CPU } else { 2 * CPU };
        spec.constraints = zone.map_or(Vec::new(), |zone| constraint(&format!("node.labels.zone == {zone}")));
    });
    let tasks = lab.add(service, LARGE_GROUP);
    lab.run();
    tasks
}

#[test]
fn a_large_group_stays_parked_among_a_few_others_until_it_fits() {
    let mut lab = SchedulerFixture::new(shuffled(1));
    lab.node("n1", |node| capacity(node, CPU, GIB));
    let tasks = add_large_group(&mut lab, None);
    for _ in 0..3 {
        apply(&mut lab, &Action::Job { cpus: 1, memory: 0, zone: None });
        lab.run();
        assert_eq!(assigned(&lab).len(), 1);
        apply(&mut lab, &Action::Finish(0));
        lab.run();
        assert_eq!(lab.scheduler.unassigned, []);
        assert_eq!(lab.scheduler.queue.parked_tasks().count(), LARGE_GROUP);
    }
    lab.node("n2", |node| capacity(node, 6 * CPU, GIB));
    lab.run();
    assert_eq!(tasks.iter().filter(|task| lab.node_of(**task).is_some()).count(), 3);
}

/// The job fills the node, so that the resource filter rejects the large group before its constraint does.
#[test]
fn a_parked_large_group_gets_the_messages_of_the_plain_scheduler() {
    for seed in 0..10 {
        let messages = schedulers(Some(seed), 0).map(|mut lab| {
            let node = lab.node("n1", |node| capacity(node, CPU, GIB));
            let tasks = add_large_group(&mut lab, Some("1"));
            let mut messages = vec![lab.err(tasks[0]).to_owned()];
            for action in [Action::Job { cpus: 1, memory: 0, zone: None }, Action::Finish(0)] {
                apply(&mut lab, &action);
                lab.run();
                // A tick may visit the group before the job, so the message is certain only after another.
                lab.change_node(node, |node| label(node, "tick", &messages.len().to_string()));
                lab.run();
                assert!(tasks.iter().all(|task| lab.err(*task) == lab.err(tasks[0])));
                messages.push(lab.err(tasks[0]).to_owned());
            }
            messages
        });
        assert_eq!(messages[0], messages[1], "seed {seed}");
        assert_ne!(messages[0][0], messages[0][1]);
    }
}

/// It nearly always enters the map first, and the first of two entries comes first seven times in eight.
#[test]
fn a_parked_large_group_keeps_its_chance_of_a_new_node() {
    let wins = (0..200).filter(|seed| {
        let mut lab = SchedulerFixture::new(shuffled(*seed));
        lab.node("n1", |node| capacity(node, CPU, GIB));
        let tasks = add_large_group(&mut lab, None);
        apply(&mut lab, &Action::Job { cpus: 2, memory: 0, zone: None });
        lab.run();
        assert!(lab.scheduler.queue.has_parked());
        lab.node("n2", |node| capacity(node, 2 * CPU, GIB));
        lab.run();
        tasks.iter().any(|task| lab.node_of(*task).is_some())
    });
    let wins = wins.count();
    assert!((158..=189).contains(&wins), "{wins} of 200");
}

#[test]
fn an_earlier_model_draws_as_the_plain_scheduler_for_a_large_group() {
    let results = schedulers(Some(1), 0).map(|mut lab| {
        lab.scheduler.set_rules(&Rules::of_model("1.12"));
        lab.node("n1", |node| capacity(node, CPU, GIB));
        add_large_group(&mut lab, None);
        apply(&mut lab, &Action::Job { cpus: 1, memory: 0, zone: None });
        lab.run();
        lab.node("n2", |node| capacity(node, 20 * CPU, GIB));
        lab.run();
        results(&lab)
    });
    assert_eq!(results[0], results[1]);
}
