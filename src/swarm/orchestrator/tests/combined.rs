//! Property tests of all orchestrators together: random clusters, services of all four modes with random placement
//! requirements, and random user actions, faults and leader changes.
//!
//! The invariants of control-plane.md §12 must hold after every commit. Once the actions end and containers stop
//! crashing, each service must converge to its spec, unless the `oracle` finds a reason why it cannot; pending tasks
//! must then report the right error. Nodes stay down, drained, paused or too small, missing images stay missing, and
//! paused updates stay paused.

use super::harness::{Line, LoggedChange};
use super::oracle::{self, MISSING, NO_SUCH_IMAGE, ServiceHistory};
use super::specs::Spec;
use super::{Image, World, spec};
use crate::engine::{Duration, Seed};
use crate::swarm::object::{
    Availability, FailureAction, Generic, Id, Mode, Network, NetworkKey, NetworkSpec, Node, NodeKey, RestartCondition,
    UpdateConfig, UpdateOrder,
};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::check;
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

const NAMES: [&str; 4] = ["a", "b", "c", "d"];
const IMAGES: [&str; 7] = ["app:v1", "app:v1", "app:v2", "app:crash", "app:flaky", "app:ends", MISSING];
const JOB_IMAGES: [&str; 4] = ["job:done", "job:fails", "app:v1", MISSING];
const CONSTRAINTS: [&str; 5] = [
    "node.labels.zone==a",
    "node.labels.zone!=b",
    "node.labels.rack==1",
    "node.platform.arch==x86_64",
    "node.labels.none!=x",
];
const CPU: i64 = 1_000_000_000;
const GIB: i64 = 1 << 30;
/// Number of log lines printed from each end of the log on failure.
const LOG_EXCERPT_LINES: usize = 60;

/// The generated properties of a node.
#[derive(Clone, Debug)]
struct Machine {
    cpus: i64,
    memory: i64,
    gpus: usize,
    zone: usize,
    rack: usize,
    arm: bool,
}

fn machine() -> impl Strategy<Value = Machine> {
    (1i64..5, 1i64..5, 0usize..3, 0usize..3, 0usize..3, prop::bool::weighted(0.2))
        .prop_map(|(cpus, memory, gpus, zone, rack, arm)| Machine { cpus, memory, gpus, zone, rack, arm })
}

impl Machine {
    fn apply_to(&self, node: &mut Node) {
        let description = Arc::make_mut(&mut node.description);
        description.nano_cpus = self.cpus * CPU;
        description.memory_bytes = self.memory * GIB;
        description.architecture = if self.arm { "aarch64" } else { "x86_64" }.into();
        let named = |number: usize| Generic::Named { kind: "GPU".into(), name: number.to_string().into() };
        description.generic = (0..self.gpus).map(named).collect();
        label(node, "zone", ["", "a", "b"][self.zone]);
        label(node, "rack", ["", "1", "2"][self.rack]);
    }
}

/// Sets a node label. An empty value removes it.
fn label(node: &mut Node, key: &str, value: &str) {
    let labels = Arc::make_mut(&mut node.spec.labels);
    match value {
        "" => labels.remove(key),
        value => labels.insert(key.to_owned(), value.to_owned()),
    };
}

/// A service's placement requirements.
#[derive(Clone, Debug)]
struct PlacementNeeds {
    constraint: Option<usize>,
    preferences: usize,
    half_cpus: i64,
    half_gib: i64,
    gpus: i64,
    port: Option<u16>,
    max_replicas: u32,
    built_for: Option<bool>,
    networked: bool,
}

fn placement_needs() -> impl Strategy<Value = PlacementNeeds> {
    let rarely = |values: std::ops::Range<i64>| prop_oneof![3 => Just(0i64), 2 => values];
    (
        prop::option::weighted(0.3, 0..CONSTRAINTS.len()),
        0usize..3,
        rarely(1..5),
        rarely(1..4),
        prop_oneof![5 => Just(0i64), 1 => 1i64..3],
        prop::option::weighted(0.15, 8080u16..8082),
        prop_oneof![4 => Just(0u32), 1 => 1u32..3],
        prop::option::weighted(0.15, any::<bool>()),
        prop::bool::weighted(0.3),
    )
        .prop_map(
            |(constraint, preferences, half_cpus, half_gib, gpus, port, max_replicas, built_for, networked)| {
                PlacementNeeds {
                    constraint,
                    preferences,
                    half_cpus,
                    half_gib,
                    gpus,
                    port,
                    max_replicas,
                    built_for,
                    networked,
                }
            },
        )
}

/// A service's restart and update policy.
#[derive(Clone, Debug)]
struct Policy {
    condition: RestartCondition,
    attempts: u64,
    window: i64,
    delay: i64,
    parallelism: u64,
    order: UpdateOrder,
    action: FailureAction,
    update_delay: i64,
}

fn policy() -> impl Strategy<Value = Policy> {
    let condition = prop_oneof![
        4 => Just(RestartCondition::Any),
        1 => Just(RestartCondition::OnFailure),
        1 => Just(RestartCondition::None),
    ];
    let order = prop::sample::select(vec![UpdateOrder::StopFirst, UpdateOrder::StopFirst, UpdateOrder::StartFirst]);
    let action = prop::sample::select(vec![FailureAction::Pause, FailureAction::Continue, FailureAction::Rollback]);
    (
        condition,
        prop_oneof![4 => Just(0u64), 1 => 1u64..4],
        prop::sample::select(vec![0i64, 0, 3000]),
        prop::sample::select(vec![1000i64, 5000, 5000]),
        0u64..4,
        order,
        action,
        prop::sample::select(vec![0i64, 0, 300, 1200]),
    )
        .prop_map(|(condition, attempts, window, delay, parallelism, order, action, update_delay)| Policy {
            condition,
            attempts,
            window,
            delay,
            parallelism,
            order,
            action,
            update_delay,
        })
}

#[derive(Clone, Debug)]
enum FuzzAction {
    /// Creates the service in a generated mode, or replaces its whole spec.
    Spec(usize, usize, usize, u32, PlacementNeeds, Policy),
    PlacementNeeds(usize, PlacementNeeds),
    Policy(usize, Policy),
    Image(usize, usize),
    Replicas(usize, u32),
    Force(usize),
    Rollback(usize),
    Remove(usize),
    Exit(usize, u32, i32),
    Down(u32),
    Up(u32),
    Availability(u32, Availability),
    Reshape(u32, Machine),
    RemoveNode(u32),
    AddNode(Machine),
    Failover,
}

fn service() -> impl Strategy<Value = FuzzAction> {
    (0..NAMES.len(), 0usize..6, 0usize..7, 0u32..7, placement_needs(), policy()).prop_map(
        |(service_index, mode, image, replicas, needs, policy)| {
            FuzzAction::Spec(service_index, mode, image, replicas, needs, policy)
        },
    )
}

fn action() -> impl Strategy<Value = FuzzAction> {
    let service_index = 0..NAMES.len();
    let node = 0u32..6;
    let availability = prop::sample::select(vec![
        Availability::Active,
        Availability::Active,
        Availability::Pause,
        Availability::Drain,
    ]);
    prop_oneof![
        4 => service(),
        2 => (service_index.clone(), placement_needs()).prop_map(|(s, d)| FuzzAction::PlacementNeeds(s, d)),
        2 => (service_index.clone(), policy()).prop_map(|(s, p)| FuzzAction::Policy(s, p)),
        5 => (service_index.clone(), 0usize..7).prop_map(|(s, i)| FuzzAction::Image(s, i)),
        4 => (service_index.clone(), 0u32..7).prop_map(|(s, n)| FuzzAction::Replicas(s, n)),
        1 => service_index.clone().prop_map(FuzzAction::Force),
        2 => service_index.clone().prop_map(FuzzAction::Rollback),
        1 => service_index.clone().prop_map(FuzzAction::Remove),
        4 => (service_index, 0u32..7, 0i32..2).prop_map(|(s, slot, code)| FuzzAction::Exit(s, slot, code)),
        2 => node.clone().prop_map(FuzzAction::Down),
        3 => node.clone().prop_map(FuzzAction::Up),
        3 => (node.clone(), availability).prop_map(|(n, a)| FuzzAction::Availability(n, a)),
        2 => (node.clone(), machine()).prop_map(|(n, m)| FuzzAction::Reshape(n, m)),
        1 => node.prop_map(FuzzAction::RemoveNode),
        1 => machine().prop_map(FuzzAction::AddNode),
        2 => Just(FuzzAction::Failover),
    ]
}

/// A simulation driven by generated actions.
struct FuzzRun {
    world: World,
    network: NetworkKey,
    specs: BTreeMap<usize, Spec>,
    /// Per service: whether any node has changed since the service was last written.
    nodes_changed: BTreeMap<&'static str, bool>,
}

impl FuzzRun {
    fn new(rng_seed: Option<u64>, latency: i64, machines: &[Machine]) -> Self {
        let mut world = World::new(0)
            .record_violations()
            .image("app:crash", Image::exits(300, 1))
            .image("app:flaky", Image::exits(300, 1).first(2))
            .image("app:ends", Image::exits(600, 0))
            .image("job:done", Image::exits(400, 0))
            .image("job:fails", Image::exits(400, 1))
            .image(MISSING, Image::rejected(NO_SUCH_IMAGE));
        if let Some(seed) = rng_seed {
            world = world.with_seed(Seed(seed));
        }
        world.strict = true;
        let network = world.state.networks.next_key();
        let overlay = NetworkSpec { name: "net".into(), driver: "overlay".into(), ..NetworkSpec::default() };
        world.write_now(|tx| {
            let object = Network {
                key: network,
                id: Id(77),
                meta: Default::default(),
                spec: Arc::new(overlay),
                allocated: None,
            };
            tx.put_network(object, ChangeReason::Request);
        });
        world.latency = Duration::from_millis(latency);
        let mut run = Self { world, network, specs: BTreeMap::new(), nodes_changed: BTreeMap::new() };
        for machine in machines {
            run.add_node(machine);
        }
        run
    }

    fn add_node(&mut self, machine: &Machine) {
        self.world.add_node_with(|node| machine.apply_to(node));
    }

    fn write(&mut self, service_index: usize, next: Spec) {
        match self.specs.contains_key(&service_index) {
            true => self.world.update(&next),
            false => {
                self.world.create(&next);
            }
        }
        self.nodes_changed.insert(NAMES[service_index], false);
        self.specs.insert(service_index, next);
    }

    fn change(&mut self, service_index: usize, change: impl FnOnce(&mut Spec)) {
        if let Some(mut next) = self.specs.get(&service_index).cloned() {
            change(&mut next);
            self.write(service_index, next);
        }
    }

    fn node(&mut self, number: u32) -> Option<NodeKey> {
        let key = self.world.state.nodes.get(NodeKey(number)).map(|node| node.key)?;
        self.nodes_changed.values_mut().for_each(|changed| *changed = true);
        Some(key)
    }

    fn apply(&mut self, action: &FuzzAction) {
        match action {
            FuzzAction::Spec(s, mode, image, replicas, needs, policy) => {
                let current_mode = self.specs.get(s).and_then(|spec| spec.mode);
                let generated_mode = match mode {
                    0..=2 => None,
                    3 => Some(Mode::Global),
                    4 => Some(Mode::ReplicatedJob { max_concurrent: 1 + *replicas / 2, total: *replicas }),
                    _ => Some(Mode::GlobalJob),
                };
                let mut next = spec(NAMES[*s], *replicas, "app:v1");
                // A service's mode cannot change.
                next.mode = if self.specs.contains_key(s) { current_mode } else { generated_mode };
                self.set_image(&mut next, *image);
                self.set_placement(&mut next, needs);
                set_policy(&mut next, policy);
                self.write(*s, next);
            }
            FuzzAction::PlacementNeeds(s, needs) => {
                if let Some(mut next) = self.specs.get(s).cloned() {
                    self.set_placement(&mut next, needs);
                    self.write(*s, next);
                }
            }
            FuzzAction::Policy(s, policy) => self.change(*s, |spec| set_policy(spec, policy)),
            FuzzAction::Image(s, image) => {
                if let Some(mut next) = self.specs.get(s).cloned() {
                    self.set_image(&mut next, *image);
                    self.write(*s, next);
                }
            }
            FuzzAction::Replicas(s, replicas) => self.change(*s, |spec| {
                spec.replicas = *replicas;
                if let Some(Mode::ReplicatedJob { total, .. }) = &mut spec.mode {
                    *total = *replicas;
                }
            }),
            FuzzAction::Force(s) => self.change(*s, |spec| spec.force += 1),
            FuzzAction::Rollback(s) => {
                if self.specs.contains_key(s) && self.world.rollback(NAMES[*s]) {
                    self.nodes_changed.insert(NAMES[*s], false);
                }
            }
            FuzzAction::Remove(s) => {
                if self.specs.remove(s).is_some() {
                    self.world.remove(NAMES[*s]);
                }
            }
            FuzzAction::Exit(s, slot, code) => {
                if self.specs.contains_key(s) {
                    self.world.exit_where(NAMES[*s], *code, |task| {
                        task.slot == *slot || (task.slot == 0 && task.node == Some(NodeKey(*slot)))
                    });
                }
            }
            FuzzAction::Down(n) => {
                if let Some(node) = self.node(*n) {
                    self.world.node_down(node);
                }
            }
            FuzzAction::Up(n) => {
                if let Some(node) = self.node(*n) {
                    self.world.node_up(node);
                }
            }
            FuzzAction::Availability(n, availability) => {
                if let Some(node) = self.node(*n) {
                    self.world.availability(node, *availability);
                }
            }
            FuzzAction::Reshape(n, machine) => {
                if let Some(node) = self.node(*n) {
                    self.world.change_node(node, |node| machine.apply_to(node));
                }
            }
            FuzzAction::RemoveNode(n) => {
                if let Some(node) = self.node(*n) {
                    self.world.remove_node(node);
                }
            }
            FuzzAction::AddNode(machine) => {
                self.nodes_changed.values_mut().for_each(|changed| *changed = true);
                self.add_node(machine);
            }
            FuzzAction::Failover => self.world.failover(),
        }
    }

    fn set_image(&self, spec: &mut Spec, image: usize) {
        let job = spec.mode.is_some_and(Mode::is_job);
        spec.image = if job { JOB_IMAGES[image % JOB_IMAGES.len()] } else { IMAGES[image] };
    }

    fn set_placement(&self, spec: &mut Spec, needs: &PlacementNeeds) {
        spec.constraints = needs.constraint.map(|at| CONSTRAINTS[at]).into_iter().collect();
        spec.preferences = ["node.labels.zone", "node.labels.rack"][..needs.preferences].to_vec();
        spec.nano_cpus = needs.half_cpus * CPU / 2;
        spec.memory_bytes = needs.half_gib * GIB / 2;
        spec.gpus = needs.gpus;
        spec.ports = needs.port.map(|port| (port, false)).into_iter().collect();
        spec.max_replicas = needs.max_replicas;
        spec.architecture = needs.built_for.map(|arm| if arm { "arm64" } else { "amd64" });
        spec.networks = needs.networked.then_some(self.network).into_iter().collect();
    }

    /// Stops containers from crashing and lets the cluster converge.
    fn settle(&mut self) {
        for image in ["app:crash", "app:flaky", "app:ends", "job:fails"] {
            self.world.images.remove(image);
        }
        self.world.images.insert("job:fails".to_owned(), vec![Image::exits(400, 0)]);
        self.world.pass(90_000);
        // A node update makes the scheduler retry pending tasks (§3.1), which refreshes their errors.
        for node in self.world.state.nodes.values().map(|node| node.key).collect::<Vec<_>>() {
            self.world.change_node(node, |_| {});
        }
        self.world.pass(150_000);
    }

    /// The log up to the first violation, abridged.
    fn log_excerpt(&self) -> String {
        let log = match &self.world.broken {
            Some(_) => &self.world.log[..self.world.violation_at],
            None => &self.world.log[..],
        };
        let format_line = |line: &Line| {
            let err = match &line.what {
                LoggedChange::Task { task, .. } => task.status.err.as_deref().unwrap_or(""),
                LoggedChange::ServiceCreated | LoggedChange::Service { .. } => "",
            };
            format!("\n{:>7} {} {} {err}", line.at, line.name, line.text)
        };
        let (head, tail) = if log.len() > 2 * LOG_EXCERPT_LINES {
            (LOG_EXCERPT_LINES, log.len() - LOG_EXCERPT_LINES)
        } else {
            (log.len(), log.len())
        };
        log[..head].iter().chain(&log[tail..]).map(format_line).collect()
    }

    fn check(&self) -> Result<(), TestCaseError> {
        if let Some((invariant, detail)) = &self.world.broken {
            return Err(TestCaseError::fail(format!("{invariant}: {detail}{}", self.log_excerpt())));
        }
        if let Some(violation) = check::store_violation(&self.world.state) {
            return Err(TestCaseError::fail(format!("{violation}{}", self.log_excerpt())));
        }
        let history = |service: &crate::swarm::object::Service| ServiceHistory {
            nodes_changed: self.nodes_changed.get(&**service.name()).copied().unwrap_or(true),
        };
        if let Err(mismatch) = oracle::check(&self.world, history) {
            return Err(TestCaseError::fail(format!("{mismatch}{}", self.log_excerpt())));
        }
        Ok(())
    }
}

/// Prints the log when one of the harness's invariants panics.
impl Drop for FuzzRun {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.log_excerpt());
        }
    }
}

fn set_policy(spec: &mut Spec, policy: &Policy) {
    spec.restart.condition = policy.condition;
    spec.restart.max_attempts = policy.attempts;
    spec.restart.window = Duration::from_millis(policy.window);
    spec.restart.delay = Duration::from_millis(policy.delay);
    let config = UpdateConfig {
        parallelism: policy.parallelism,
        order: policy.order,
        delay: Duration::from_millis(policy.update_delay),
        monitor: Duration::from_secs(1),
        ..UpdateConfig::default()
    };
    spec.update = UpdateConfig { failure_action: policy.action, ..config };
    spec.rollback = config;
}

fn pause() -> impl Strategy<Value = i64> {
    prop::sample::select(vec![0i64, 0, 5, 150, 700, 1300, 4000, 9000])
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(12))]

    #[test]
    fn services_converge_or_report_the_reason(
        seed in prop::option::of(any::<u64>()),
        latency in prop::sample::select(vec![0i64, 0, 3]),
        machines in prop::collection::vec(machine(), 0..6),
        services in prop::collection::vec(service(), 1..4),
        actions in prop::collection::vec((action(), pause()), 0..18),
    ) {
        let mut run = FuzzRun::new(seed, latency, &machines);
        for service in &services {
            run.apply(service);
        }
        for (action, pause) in &actions {
            run.world.pass(*pause);
            run.apply(action);
        }
        run.settle();
        run.check()?;
    }

    /// An unconstrained service spreads evenly over the values of each preferred label (a missing label counts as a
    /// value), then over nodes.
    #[test]
    fn tasks_are_spread_over_branches_and_then_over_nodes(
        seed in prop::option::of(any::<u64>()),
        machines in prop::collection::vec(machine(), 1..8),
        preferences in 0usize..3,
        replicas in 0u32..25,
    ) {
        let mut run = FuzzRun::new(seed, 0, &machines);
        let mut web = spec("a", replicas, "app:v1");
        web.preferences = ["node.labels.zone", "node.labels.rack"][..preferences].to_vec();
        run.world.create(&web);
        run.world.pass(3000);
        prop_assert_eq!(run.world.running("a"), replicas as usize);
        // A node's path in the preference tree: its label values, then its key.
        let path = |node: &Node| -> Vec<String> {
            let value = |key: &&str| node.spec.labels.get(*key).cloned().unwrap_or_default();
            let values = ["zone", "rack"][..preferences].iter().map(value);
            values.chain([node.key.0.to_string()]).collect()
        };
        let paths: BTreeSet<Vec<String>> = run.world.state.nodes.values().map(|node| path(node)).collect();
        let mut counts: BTreeMap<Vec<String>, usize> = BTreeMap::new();
        for task in run.world.state.tasks.values() {
            let node = run.world.state.nodes.get(task.node.expect("it runs")).expect("it is there");
            let path = path(node);
            (0..=path.len()).for_each(|depth| *counts.entry(path[..depth].to_vec()).or_default() += 1);
        }
        for depth in 0..=preferences {
            let parents: BTreeSet<_> = paths.iter().map(|path| path[..depth].to_vec()).collect();
            for parent in parents {
                let children: BTreeSet<_> =
                    paths.iter().filter(|path| path[..depth] == parent[..]).map(|path| path[..=depth].to_vec()).collect();
                let count = |child: &Vec<String>| counts.get(child).copied().unwrap_or(0);
                let (most, least) = (children.iter().map(count).max(), children.iter().map(count).min());
                prop_assert!(most <= least.map(|least| least + 1), "below {parent:?}: {counts:?}");
            }
        }
    }
}
