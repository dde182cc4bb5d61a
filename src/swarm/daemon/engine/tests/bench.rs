//! A test harness for one engine with a single image, a timer queue and a virtual clock.

use super::*;
use crate::swarm::controlapi::service_spec;
use crate::swarm::object::{Meta, ServiceKey, TaskState, TaskStatus};
use crate::swarm::world::event::ClientId;

pub(super) struct Bench {
    engine: Engine,
    catalogue: Catalogue,
    registry: Registry,
    description: NodeDescription,
    ids: Ids,
    now: Time,
    timers: Vec<(Time, usize, EngineTimer)>,
    outcomes: Vec<(Time, Outcome)>,
    reply_count: usize,
    health_timers: usize,
    task: Option<Arc<Task>>,
    current_task: u32,
    operation: u32,
    timer_sequence: usize,
}

impl Bench {
    pub fn new(image: ImageBehaviour) -> Self {
        let mut catalogue = Catalogue::default();
        catalogue.add("app:1", image);
        let mut engine = Engine::default();
        engine.preload(catalogue.preloaded("h1"));
        Self {
            engine,
            catalogue,
            registry: Registry::default(),
            description: NodeDescription {
                hostname: "h1".into(),
                nano_cpus: 4_000_000_000,
                memory_bytes: 8 << 30,
                ..NodeDescription::default()
            },
            ids: Ids::new(Seed(1)),
            now: Time::ZERO,
            timers: Vec::new(),
            outcomes: Vec::new(),
            reply_count: 0,
            health_timers: 0,
            task: None,
            current_task: 1,
            operation: 0,
            timer_sequence: 0,
        }
    }

    /// Creates a harness with a running container that the agent is waiting on.
    pub fn running(image: ImageBehaviour, spec: TaskSpec) -> Self {
        let mut bench = Self::new(image);
        bench.prepare(spec);
        bench.next_outcome();
        assert_eq!(bench.start().1, Outcome::Started);
        bench.wait();
        bench
    }

    pub fn now(&self) -> Time {
        self.now
    }

    pub fn another_task(&mut self) {
        self.current_task += 1;
    }

    pub fn first_task(&mut self) {
        self.current_task = 1;
    }

    fn task(&self, spec: TaskSpec) -> Arc<Task> {
        let mut spec = crate::swarm::api::ServiceSpec {
            name: "web".into(),
            task_template: Arc::new(spec),
            ..crate::swarm::api::ServiceSpec::default()
        };
        spec.task_template_mut().container_spec.image = "app:1".into();
        let spec = service_spec(spec).expect("a test writes specs well");
        Arc::new(Task {
            key: TaskKey(self.current_task),
            id: Id(u128::from(self.current_task)),
            meta: Meta { version: 1, created_at: Time::ZERO, updated_at: Time::ZERO },
            service: ServiceKey(0),
            service_id: Id(7),
            service_name: "web".into(),
            slot: self.current_task,
            node: None,
            spec: spec.task,
            spec_version: 1,
            vips: Arc::default(),
            ports: Arc::new([]),
            networks: Arc::default(),
            status: TaskStatus {
                state: TaskState::Assigned,
                timestamp: Time::ZERO,
                applied_at: Time::ZERO,
                message: "",
                err: None,
                container: None,
                exit_code: 0,
                chosen_ports: None,
            },
            node_id: None,
            job_iteration: None,
            assigned_generic: Arc::default(),
            log_driver: None,
            desired: TaskState::Running,
        })
    }

    fn act<T>(&mut self, act: impl FnOnce(&mut Engine, &mut EngineContext<'_>, &mut EngineOutbox) -> T) -> T {
        let mut out = EngineOutbox::default();
        let mut cx = EngineContext {
            now: self.now,
            seed: Seed(1),
            ids: &mut self.ids,
            catalogue: &self.catalogue,
            registry: &self.registry,
            host: HostId(0),
            description: &self.description,
            node_id: Id(9),
            mesh: None,
            disk_full: false,
            daemon: true,
            asked: None,
        };
        let result = act(&mut self.engine, &mut cx, &mut out);
        for (at, timer) in out.timers {
            self.timer_sequence += 1;
            self.timers.push((at, self.timer_sequence, timer));
        }
        self.outcomes.extend(out.outcomes.into_iter().map(|(_, _, outcome)| (self.now, outcome)));
        self.reply_count += out.answers.len();
        result
    }

    /// Fires the next timer that is due by `until`. Returns whether there was one.
    fn fire_next_timer(&mut self, until: Time) -> bool {
        let Some(next) = (0..self.timers.len()).min_by_key(|index| (self.timers[*index].0, self.timers[*index].1))
        else {
            return false;
        };
        if self.timers[next].0 > until {
            return false;
        }
        let (at, _, timer) = self.timers.remove(next);
        assert!(at >= self.now, "an alarm was set for the past: {timer:?}");
        self.now = at;
        if let EngineTimer::Health(id, generation) = timer {
            self.health_timers +=
                usize::from(self.engine.containers.get(&id).is_some_and(|c| c.health_generation == generation));
        }
        self.act(|engine, cx, out| engine.on_timer(timer, cx, out));
        true
    }

    pub fn advance(&mut self, millis: i64) {
        let until = self.now + Duration::from_millis(millis);
        while self.fire_next_timer(until) {}
        self.now = until;
    }

    /// Runs until the next outcome. Returns it with the elapsed milliseconds.
    pub fn next_outcome(&mut self) -> (i64, Outcome) {
        let from = self.now;
        while self.outcomes.is_empty() {
            assert!(self.fire_next_timer(Time::MAX), "nothing happens any more");
        }
        let (at, outcome) = self.outcomes.remove(0);
        ((at - from).as_millis(), outcome)
    }

    pub fn no_outcome(&self) -> bool {
        self.outcomes.is_empty()
    }

    pub fn drop_outcomes(&mut self) {
        self.outcomes.clear();
    }

    pub fn reply_count(&self) -> usize {
        self.reply_count
    }

    pub fn health_timers(&self) -> usize {
        self.health_timers
    }

    fn prepared_task(&self) -> Arc<Task> {
        self.task.clone().expect("a task was prepared")
    }

    pub fn prepare(&mut self, spec: TaskSpec) {
        let task = self.task(spec);
        self.task = Some(task.clone());
        self.operation += 1;
        let operation = self.operation;
        self.act(|engine, cx, out| engine.act(Action::Prepare { task, operation }, cx, out));
    }

    pub fn start(&mut self) -> (i64, Outcome) {
        let (task, operation) = (self.prepared_task(), self.operation);
        self.act(|engine, cx, out| engine.act(Action::Start { task, operation }, cx, out));
        self.next_outcome()
    }

    pub fn wait(&mut self) {
        let (task, operation) = (self.prepared_task().key, self.operation);
        self.act(|engine, cx, out| engine.act(Action::Wait { task, operation }, cx, out));
    }

    pub fn begin_stop(&mut self) {
        let (task, operation) = (self.prepared_task(), self.operation);
        self.act(|engine, cx, out| engine.act(Action::Stop { task, operation }, cx, out));
    }

    pub fn stop(&mut self) -> (i64, Outcome) {
        self.begin_stop();
        self.next_outcome()
    }

    pub fn cancel(&mut self) {
        let task = self.prepared_task().key;
        self.act(|engine, cx, out| engine.act(Action::Cancel { task }, cx, out));
    }

    pub fn remove_task(&mut self) {
        let task = self.prepared_task();
        self.act(|engine, cx, out| engine.act(Action::Remove { task }, cx, out));
    }

    pub fn registry(&mut self, change: RegistryChange) {
        self.registry.change(change, &[]);
    }

    pub fn container(&self) -> &Container {
        self.engine.container_of(self.prepared_task().key).expect("the task has a container")
    }

    pub fn only_container(&self) -> &Container {
        self.engine.containers.values().next().expect("there is one")
    }

    fn id(&self) -> ContainerId {
        self.container().id
    }

    pub fn freeze(&mut self) {
        let id = self.id();
        self.act(|engine, cx, out| engine.freeze(id, cx, out));
    }

    pub fn unfreeze(&mut self) {
        let id = self.id();
        self.act(|engine, cx, out| engine.unfreeze(id, cx, out));
    }

    pub fn kill(&mut self, signal: i32) {
        let id = self.id();
        self.act(|engine, cx, out| engine.signal(id, signal, cx, out));
    }

    pub fn restart(&mut self, grace: i64) {
        let (id, grace) = (self.id(), Duration::from_millis(grace));
        let waiting = WaitingClient { client: ClientId(1), number: 1, restart: true };
        self.act(|engine, cx, out| engine.stop_for(id, grace, None, waiting, cx, out));
    }

    pub fn rename(&mut self, name: &str) {
        let id = self.id();
        self.act(|engine, cx, out| engine.rename(id, "old", name, cx, out));
    }

    pub fn make_unhealthy(&mut self) {
        let id = self.id();
        assert!(self.act(|engine, cx, out| engine.make_unhealthy(id, cx, out)));
    }

    pub fn kill_daemon(&mut self) {
        self.act(|engine, _, out| engine.spare_condemned(out));
        self.engine.forget_daemon();
    }

    /// Milliseconds since the container started.
    pub fn uptime_millis(&self) -> i64 {
        (self.now - self.container().started_at.expect("it was started")).as_millis()
    }

    pub fn run_time_millis(&self) -> i64 {
        match self.container().state {
            ContainerState::Exited { at, .. } => {
                (at - self.container().started_at.expect("it was started")).as_millis()
            }
            other => panic!("it has not ended: {other:?}"),
        }
    }
}
