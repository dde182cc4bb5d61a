//! Scheduler benchmarks: `cargo bench --bench scheduler`. The cost per task must not grow with the number of tasks.

use divan::Bencher;
use divan::counter::ItemsCount;
use std::net::Ipv4Addr;
use std::sync::Arc;
use swarmlab::internals::engine::{Duration, Seed, Time};
use swarmlab::internals::net::HostId;
use swarmlab::internals::swarm::api;
use swarmlab::internals::swarm::component::Outbox;
use swarmlab::internals::swarm::object::*;
use swarmlab::internals::swarm::scheduler::{Constraint, Scheduler, Ties};
use swarmlab::internals::swarm::store::{Change, Event, State, Transaction};

fn main() {
    divan::main();
}

/// The size of a cluster. Its tasks are pending and divided evenly among the services.
#[derive(Clone, Copy)]
struct ClusterSize {
    nodes: u32,
    services: u32,
    tasks: u32,
    /// Whether services have two levels of spread preferences.
    spread: bool,
}

impl ClusterSize {
    fn with_tasks(tasks: u32) -> ClusterSize {
        ClusterSize { nodes: 1_000, services: 100, tasks, spread: false }
    }
}

fn cluster(size: ClusterSize) -> State {
    let ClusterSize { nodes, services, tasks, spread } = size;
    let mut state = State::default();
    for i in 0..nodes {
        let labels = [("zone", i % 3), ("rack", i % 30)].map(|(key, value)| (key.to_owned(), value.to_string()));
        state.apply(&Change::Node(Arc::new(Node {
            key: NodeKey(i),
            id: Id(u128::from(i)),
            meta: Meta::default(),
            spec: NodeSpec {
                name: "".into(),
                labels: Arc::new(labels.into_iter().collect()),
                role: Role::Worker,
                availability: Availability::Active,
            },
            role: Role::Worker,
            description: Arc::new(NodeDescription {
                hostname: format!("w{}", i + 1).into(),
                nano_cpus: 1_000_000_000_000,
                memory_bytes: 1 << 50,
                ..NodeDescription::default()
            }),
            certificate: Default::default(),
            attachments: Default::default(),
            container_attachments: Default::default(),
            status: NodeStatus { state: NodeState::Ready, reason: StatusReason::None, addr: Ipv4Addr::LOCALHOST },
            host: HostId(1),
        })));
    }
    for i in 0..services {
        let task = Arc::new(TaskSpec {
            api: Arc::new(api::TaskSpec::default()),
            image: "app".into(),
            constraints: vec![Constraint::parse("node.role==worker").unwrap()],
            preferences: if spread { vec!["node.labels.zone".into(), "node.labels.rack".into()] } else { Vec::new() },
            max_replicas: 0,
            reserved: Resources { nano_cpus: 1_000_000, memory_bytes: 1 << 20 },
            generic: Vec::new(),
            platforms: Vec::new(),
            plugins: Vec::new(),
            uses: Arc::default(),
            restart: RestartPolicy::default(),
            stop_grace_period: Duration::from_secs(10),
            ports: [].into(),
            dnsrr: false,
        });
        state.apply(&Change::Service(Arc::new(Service {
            key: ServiceKey(i),
            id: Id(u128::from(i)),
            meta: Meta::default(),
            spec: Arc::new(ServiceSpec {
                api: Arc::new(api::ServiceSpec::default()),
                name: format!("s{i}").into(),
                task,
                mode: Mode::Replicated { replicas: tasks / services },
                update: UpdateConfig::default(),
                rollback: UpdateConfig::default(),
            }),
            spec_version: 0,
            previous_spec: None,
            previous_spec_version: 0,
            endpoint: Endpoint::default(),
            update_status: None,
            job_status: None,
        })));
    }
    for i in 0..tasks {
        state.apply(&Change::Task(Arc::new(pending_task(&state, services, i))));
    }
    state
}

/// Creates a pending task. Tasks are assigned to services round-robin by `key`.
fn pending_task(state: &State, services: u32, key: u32) -> Task {
    let service = state.services.get(ServiceKey(key % services)).unwrap();
    Task {
        key: TaskKey(key),
        id: Id(u128::from(key)),
        meta: Meta::default(),
        service: service.key,
        service_id: service.id,
        service_name: service.spec.name.clone(),
        slot: key / services + 1,
        node: None,
        node_id: None,
        job_iteration: None,
        spec: service.spec.task.clone(),
        spec_version: 0,
        ports: [].into(),
        assigned_generic: [].into(),
        log_driver: None,
        networks: [].into(),
        vips: [].into(),
        status: TaskStatus {
            state: TaskState::Pending,
            timestamp: Time::ZERO,
            applied_at: Time::ZERO,
            message: "pending task scheduling",
            err: None,
            container: None,
            exit_code: 0,
            chosen_ports: None,
        },
        desired: TaskState::Running,
    }
}

/// Measures one scheduler tick that places all tasks.
fn place(bencher: Bencher, size: ClusterSize, ties: &Ties) {
    let tasks = size.tasks;
    let state = cluster(size);
    let scheduler = Scheduler::start(ties.clone(), &state, Time::ZERO, &mut Outbox::default());
    bencher
        .counter(ItemsCount::new(tasks))
        .with_inputs(|| (scheduler.clone(), Transaction::new(&state, Time::ZERO)))
        .bench_local_values(|(mut scheduler, mut tx)| {
            scheduler.write(&mut tx);
            assert_eq!(tx.len(), tasks as usize);
            (scheduler, tx)
        });
}

#[divan::bench(args = [1_000, 10_000, 100_000], sample_count = 10)]
fn plain(bencher: Bencher, tasks: u32) {
    place(bencher, ClusterSize::with_tasks(tasks), &Ties::Natural);
}

#[divan::bench(args = [10_000, 100_000], sample_count = 10)]
fn shuffled(bencher: Bencher, tasks: u32) {
    place(bencher, ClusterSize::with_tasks(tasks), &Ties::Shuffled(Seed(1).stream("scheduler", &())));
}

#[divan::bench(args = [10_000, 100_000], sample_count = 10)]
fn two_preferences(bencher: Bencher, tasks: u32) {
    place(bencher, ClusterSize { spread: true, ..ClusterSize::with_tasks(tasks) }, &Ties::Natural);
}

#[divan::bench(args = [10_000, 100_000], sample_count = 10)]
fn five_thousand_nodes(bencher: Bencher, tasks: u32) {
    place(bencher, ClusterSize { nodes: 5_000, ..ClusterSize::with_tasks(tasks) }, &Ties::Natural);
}

/// Each task belongs to its own service, so nodes are filtered and ranked once per task.
#[divan::bench(args = [10_000, 100_000], sample_count = 10)]
fn each_its_own_group(bencher: Bencher, tasks: u32) {
    place(bencher, ClusterSize { services: tasks, ..ClusterSize::with_tasks(tasks) }, &Ties::Natural);
}

/// Schedules one more task, including the watch event and debounce, with 100,000 tasks already placed on 1,000 nodes.
#[divan::bench(sample_count = 100)]
fn one_more(bencher: Bencher) {
    let mut state = cluster(ClusterSize::with_tasks(100_000));
    let mut scheduler = Scheduler::start(Ties::Natural, &state, Time::ZERO, &mut Outbox::default());
    let mut tx = Transaction::new(&state, Time::ZERO);
    scheduler.write(&mut tx);
    for (change, _) in tx.into_changes() {
        let event = state.apply(&change);
        scheduler.watch(&event, &state, Time::ZERO, &mut Outbox::default());
    }
    let task = Arc::new(pending_task(&state, 100, 100_000));
    let event = state.apply(&Change::Task(task));
    let now = Time::ZERO + Duration::from_millis(50);
    bencher.with_inputs(|| (scheduler.clone(), Transaction::new(&state, now))).bench_local_values(
        |(mut scheduler, mut tx)| {
            let mut out = Outbox::default();
            scheduler.watch(&event, &state, Time::ZERO, &mut out);
            scheduler.watch(&Event::Commit, &state, Time::ZERO, &mut out);
            scheduler.on_timer(&state, now, &mut out);
            scheduler.write(&mut tx);
            assert_eq!(tx.len(), 1);
            (scheduler, tx)
        },
    );
}

/// The scheduler's share of the cost of a checkpoint.
#[divan::bench]
fn clone(bencher: Bencher) {
    let state = cluster(ClusterSize::with_tasks(10_000));
    let mut scheduler = Scheduler::start(Ties::Natural, &state, Time::ZERO, &mut Outbox::default());
    scheduler.write(&mut Transaction::new(&state, Time::ZERO));
    bencher.bench_local(|| scheduler.clone());
}
