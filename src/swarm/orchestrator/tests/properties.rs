//! Property tests with random services, user actions and failures. The harness checks the invariants of
//! control-plane.md §12 at every commit; this file checks those that hold at quiescence.

use super::specs::Spec;
use super::{Image, World, spec};
use crate::engine::Duration;
use crate::swarm::component::{OrchestratorKind, Outbox, Writer};
use crate::swarm::object::{
    Availability, FailureAction, Mode, NodeKey, RestartCondition, ServiceKey, Task, TaskState, UpdateOrder, UpdateState,
};
use crate::swarm::store::{Event, Transaction};
use proptest::prelude::*;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Two replicated services, a global one, and both kinds of jobs.
const NAMES: [&str; 5] = ["a", "b", "global", "job", "globaljob"];
const IMAGES: [&str; 4] = ["app:v1", "app:v2", "app:crash", "app:nopull"];

#[derive(Clone, Debug)]
enum RandomAction {
    Replicas(usize, u32),
    Image(usize, usize),
    Policy(usize, RestartCondition, u64),
    Config(usize, u64, UpdateOrder, FailureAction),
    Force(usize),
    Rollback(usize),
    Remove(usize),
    Exit(usize, u32, i32),
    Down(u32),
    Up(u32),
    Availability(u32, Availability),
    RemoveNode(u32),
    AddNode,
    Failover,
}

fn random_action() -> impl Strategy<Value = RandomAction> {
    let service = 0..NAMES.len();
    let order = prop::sample::select(vec![UpdateOrder::StopFirst, UpdateOrder::StartFirst]);
    let action = prop::sample::select(vec![FailureAction::Pause, FailureAction::Continue, FailureAction::Rollback]);
    let condition =
        prop::sample::select(vec![RestartCondition::None, RestartCondition::OnFailure, RestartCondition::Any]);
    let availability = prop::sample::select(vec![Availability::Active, Availability::Pause, Availability::Drain]);
    prop_oneof![
        4 => (service.clone(), 0u32..7).prop_map(|(s, n)| RandomAction::Replicas(s, n)),
        6 => (service.clone(), 0..IMAGES.len()).prop_map(|(s, i)| RandomAction::Image(s, i)),
        2 => (service.clone(), condition, 0u64..4).prop_map(|(s, c, n)| RandomAction::Policy(s, c, n)),
        2 => (service.clone(), 0u64..4, order, action).prop_map(|(s, p, o, a)| RandomAction::Config(s, p, o, a)),
        1 => service.clone().prop_map(RandomAction::Force),
        2 => service.clone().prop_map(RandomAction::Rollback),
        1 => service.clone().prop_map(RandomAction::Remove),
        4 => (service, 1u32..7, 0i32..2).prop_map(|(s, slot, code)| RandomAction::Exit(s, slot, code)),
        2 => (0u32..4).prop_map(RandomAction::Down),
        2 => (0u32..4).prop_map(RandomAction::Up),
        2 => (0u32..4, availability).prop_map(|(n, a)| RandomAction::Availability(n, a)),
        1 => (0u32..4).prop_map(RandomAction::RemoveNode),
        1 => Just(RandomAction::AddNode),
        1 => Just(RandomAction::Failover),
    ]
}

/// A simulation driven by generated actions.
struct RandomRun {
    world: World,
    specs: BTreeMap<usize, Spec>,
}

impl RandomRun {
    fn new(latency: i64) -> Self {
        let world = World::new(4)
            .image("app:crash", Image::exits(300, 1))
            .image("app:nopull", Image::rejected("No such image: app:nopull"));
        let mut run = Self { world, specs: BTreeMap::new() };
        run.world.latency = Duration::from_millis(latency);
        run
    }

    /// The service's initial spec.
    fn initial_spec(service_index: usize) -> Spec {
        let spec = spec(NAMES[service_index], 2, "app:v1");
        match service_index {
            2 => spec.mode(Mode::Global),
            3 => spec.mode(Mode::ReplicatedJob { max_concurrent: 2, total: 2 }),
            4 => spec.mode(Mode::GlobalJob),
            _ => spec,
        }
    }

    /// Applies `change` to the service's spec and updates the service, or creates it.
    fn change(&mut self, service_index: usize, change: impl FnOnce(&mut Spec)) {
        let current = self.specs.get(&service_index).cloned();
        let mut next = current.clone().unwrap_or_else(|| Self::initial_spec(service_index));
        change(&mut next);
        match current {
            Some(_) => self.world.update(&next),
            None => {
                self.world.create(&next);
            }
        }
        self.specs.insert(service_index, next);
    }

    fn node(&self, number: u32) -> Option<NodeKey> {
        self.world.state.nodes.get(NodeKey(number)).map(|node| node.key)
    }

    fn act(&mut self, random_action: &RandomAction) {
        match *random_action {
            RandomAction::Replicas(s, replicas) => self.change(s, |spec| {
                spec.replicas = replicas;
                if let Some(Mode::ReplicatedJob { total, .. }) = &mut spec.mode {
                    *total = replicas;
                }
            }),
            RandomAction::Image(s, image) => self.change(s, |spec| spec.image = IMAGES[image]),
            RandomAction::Policy(s, condition, attempts) => self.change(s, |spec| {
                spec.restart.condition = condition;
                spec.restart.max_attempts = attempts;
            }),
            RandomAction::Config(s, parallelism, order, action) => self.change(s, |spec| {
                spec.update.parallelism = parallelism;
                spec.update.order = order;
                spec.update.failure_action = action;
                spec.rollback.order = order;
            }),
            RandomAction::Force(s) => self.change(s, |spec| spec.force += 1),
            RandomAction::Rollback(s) => {
                if self.specs.contains_key(&s) {
                    self.world.rollback(NAMES[s]);
                }
            }
            RandomAction::Remove(s) => {
                if self.specs.remove(&s).is_some() {
                    self.world.remove(NAMES[s]);
                }
            }
            RandomAction::Exit(s, slot, code) => {
                if self.specs.contains_key(&s) {
                    self.world.exit_where(NAMES[s], code, |task| {
                        task.slot == slot || (task.slot == 0 && task.node == Some(NodeKey(slot)))
                    });
                }
            }
            RandomAction::Down(n) => {
                if let Some(node) = self.node(n) {
                    self.world.node_down(node);
                }
            }
            RandomAction::Up(n) => {
                if let Some(node) = self.node(n) {
                    self.world.node_up(node);
                }
            }
            RandomAction::Availability(n, availability) => {
                if let Some(node) = self.node(n) {
                    self.world.availability(node, availability);
                }
            }
            RandomAction::RemoveNode(n) => {
                if let Some(node) = self.node(n) {
                    self.world.remove_node(node);
                }
            }
            RandomAction::AddNode => {
                self.world.add_node();
            }
            RandomAction::Failover => self.world.failover(),
        }
    }

    /// Restores all nodes, gives every service a healthy spec and lets the cluster converge.
    fn settle(&mut self) {
        for node in self.world.state.nodes.values().map(|node| node.key).collect::<Vec<_>>() {
            self.world.node_up(node);
            self.world.availability(node, Availability::Active);
        }
        self.world.add_node();
        for s in self.specs.keys().copied().collect::<Vec<_>>() {
            self.change(s, |spec| spec.image = "app:v1");
            self.change(s, |spec| {
                spec.image = "app:v2";
                spec.restart.condition = RestartCondition::Any;
                spec.restart.max_attempts = 0;
                spec.update.failure_action = FailureAction::Continue;
                spec.update.parallelism = 0;
                // Force new tasks: the scheduler does not retry a pending task with an outdated spec.
                spec.force += 1;
            });
        }
        self.world.pass(300_000);
    }

    /// Invariants 6, 8, 21, 27 and 28.
    fn check_quiescence(&mut self) -> Result<(), TestCaseError> {
        let state = &self.world.state;
        for task in state.tasks.values() {
            let service = state.services.get(task.service);
            prop_assert!(service.is_some(), "6: {task:?}");
            // A job's replacement can stay READY if it was rejected during its delay, before a leader change and a job
            // update. The new leader resumes only tasks that have not terminated (§4.6), and a job ignores terminated
            // tasks of earlier iterations (§4.3).
            let iteration = service.and_then(|service| service.job_status).map(|status| status.iteration);
            let abandoned = task.status.state.is_terminal() && task.job_iteration != iteration;
            prop_assert!(task.desired != TaskState::Ready || abandoned, "8: {task:?}");
            let stopping = task.desired >= TaskState::Shutdown
                && (TaskState::Assigned..=TaskState::Running).contains(&task.status.state);
            prop_assert!(!stopping, "27: {task:?}");
        }
        for service in state.services.values() {
            let mode = service.spec.mode;
            let mut slots: BTreeMap<(u32, Option<NodeKey>), Vec<&Arc<Task>>> = BTreeMap::new();
            for task in state.tasks_of_service(service.key) {
                slots.entry((task.slot, task.node.filter(|_| mode.is_by_node()))).or_default().push(task);
            }
            let wanted = match mode {
                Mode::Replicated { replicas } => replicas as usize,
                Mode::ReplicatedJob { max_concurrent, total } => max_concurrent.min(total) as usize,
                Mode::Global | Mode::GlobalJob => state.nodes.len(),
            };
            for (slot, tasks) in &slots {
                let live: Vec<_> = tasks.iter().filter(|task| task.desired <= TaskState::Running).collect();
                prop_assert!(live.len() <= 1, "8: slot {slot:?}: {:?}", self.world.slots(service.name()));
                prop_assert!(tasks.len() <= 5 || mode.is_job(), "21: {:?}", self.world.slots(service.name()));
            }
            let running = self.world.running(service.name());
            prop_assert_eq!(running, wanted, "27: {:?}", self.world.slots(service.name()));
            let status = service.update_status.as_ref().map(|status| status.state);
            let ended = matches!(status, None | Some(UpdateState::Completed | UpdateState::RollbackCompleted));
            prop_assert!(ended, "27: {status:?}");
            prop_assert!(!self.world.loops.orchestrators.is_updating(service.key));
        }
        self.check_idempotence()
    }

    /// Triggers a reconciliation of every service.
    fn reconcile_all(&mut self) {
        let mut out = Outbox::default();
        for service in self.world.state.services.values() {
            let event = Event::Service { old: Some(service.clone()), new: Some(service.clone()) };
            self.world.loops.orchestrators.watch(&event, &self.world.state, self.world.now, &mut out);
        }
        self.world.loops.orchestrators.watch(&Event::Commit, &self.world.state, self.world.now, &mut out);
        self.world.turns.extend(out.turns);
        self.world.pass(1000);
    }

    /// Invariant 28: neither another reconciliation nor a new leader writes anything. Leftover tasks of scaled-down
    /// slots may be deleted first (§4.1); without restarts, that takes one reconciliation per old task.
    fn check_idempotence(&mut self) -> Result<(), TestCaseError> {
        for _ in 0..6 {
            let lines = self.world.log.len();
            self.reconcile_all();
            let written = &self.world.log[lines..];
            let only_removals = written.iter().all(|line| line.text == "deleted" || line.text.starts_with("remove "));
            prop_assert!(only_removals, "28: {written:?}");
        }
        let before = self.world.proposals;
        self.reconcile_all();
        self.world.failover();
        self.world.pass(1000);
        prop_assert_eq!(self.world.proposals, before, "28");
        Ok(())
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    #[ignore = "slow"]
    fn services_converge_after_random_actions(
        latency in prop::sample::select(vec![0i64, 0, 3]),
        steps in prop::collection::vec((random_action(), prop::sample::select(vec![0i64, 5, 150, 700, 1300, 4000])), 1..25),
    ) {
        let mut run = RandomRun::new(latency);
        for (random_action, pause) in &steps {
            run.act(random_action);
            run.world.pass(*pause);
        }
        run.settle();
        run.check_quiescence()?;
    }

    /// Invariants 19 and 20.
    #[test]
    #[ignore = "slow"]
    fn an_undisturbed_update_keeps_its_parallelism_and_order(
        replicas in 1u32..9,
        parallelism in 0u64..5,
        delay in prop::sample::select(vec![0i64, 300, 1500]),
        start_first: bool,
        start in prop::sample::select(vec![0i64, 100, 700]),
        stop in prop::sample::select(vec![0i64, 100, 2500]),
    ) {
        let mut world = World::new(3)
            .image("app:v1", Image::default().stop(stop))
            .image("app:v2", Image::default().start(start));
        let mut service = spec("web", replicas, "app:v1").parallelism(parallelism).delay(delay);
        if start_first {
            service = service.start_first();
        }
        world.create(&service);
        world.until(2000);
        world.update(&service.image("app:v2"));
        let limit = if parallelism == 0 { replicas as usize } else { parallelism as usize };
        while world.status("web") == "updating" && world.millis() < 200_000 {
            world.pass(10);
            let mut slots: BTreeMap<u32, Vec<&Arc<Task>>> = BTreeMap::new();
            for task in world.state.tasks_of_service(world.service("web").key) {
                slots.entry(task.slot).or_default().push(task);
            }
            let is_new = |task: &&&Arc<Task>| &*task.spec.image == "app:v2";
            let runs = |task: &&Arc<Task>| task.status.state == TaskState::Running;
            let mut in_transition = 0;
            for tasks in slots.values() {
                let (new, old): (Vec<_>, Vec<_>) = tasks.iter().partition(is_new);
                let new_runs = new.iter().any(&runs);
                in_transition += usize::from(!new.is_empty() && !new_runs);
                if start_first {
                    prop_assert!(new_runs || old.iter().all(|task| task.desired <= TaskState::Running), "20");
                } else {
                    prop_assert!(!new_runs || !old.iter().any(&runs), "20");
                }
            }
            prop_assert!(in_transition <= limit, "19: {in_transition} of {limit}");
        }
        prop_assert_eq!(world.status("web"), "completed");
        prop_assert_eq!(world.slots_with("web", "app:v2").len(), replicas as usize);
    }
}

/// The simulation is deterministic, even when cloned mid-run.
#[test]
fn a_clone_behaves_like_the_original() {
    let mut world = World::new(3).image("app:v2", Image::exits(900, 1));
    let service = spec("web", 6, "app:v1").parallelism(2);
    world.create(&service);
    world.until(2000);
    world.update(&service.image("app:v2"));
    world.until(3050);
    let mut copy = world.clone();
    let show = |world: &World| format!("{:?} {:?}", world.log, world.proposals);
    world.until(30_000);
    copy.until(17_000).until(30_000);
    assert_eq!(show(&world), show(&copy));
}

/// A write turn with no pending work writes nothing.
#[test]
fn a_spurious_write_turn_is_harmless() {
    let mut world = World::new(1);
    world.create(&spec("web", 2, "app:v1"));
    world.until(2000);
    let before = world.proposals;
    for writer in [
        Writer::Orchestrator(OrchestratorKind::Replicated),
        Writer::Orchestrator(OrchestratorKind::Jobs),
        Writer::Orchestrator(OrchestratorKind::Global),
        Writer::Restart(OrchestratorKind::Replicated),
        Writer::Restart(OrchestratorKind::Jobs),
        Writer::Restart(OrchestratorKind::Global),
        Writer::Enforcer,
        Writer::Update(ServiceKey(0)),
        Writer::Update(ServiceKey(9)),
    ] {
        let mut tx = Transaction::new(&world.state, world.now);
        let mut out = Outbox::default();
        world.loops.orchestrators.write(writer, &mut tx, &mut world.ids, &mut out);
        world.loops.orchestrators.written(writer, world.now, &mut out);
        assert!(tx.is_empty() && out.turns.is_empty() && out.timers.is_empty());
    }
    world.until(4000);
    assert_eq!(world.proposals, before);
}
