//! Dispatcher tests: ports of SwarmKit's tests (control-plane.md §13), and further rules of §7.

use super::*;
use crate::swarm::object::testing::{plain_node, plain_service, plain_task, plain_task_spec};
use crate::swarm::object::{Id, NodeStatus, Service, ServiceKey, StatusReason};
use crate::swarm::store::Change;

/// A dispatcher over a store with two nodes and one task on the first.
struct Bench {
    state: State,
    dispatcher: Dispatcher,
    now: Time,
    out: Outbox,
}

const NODE: NodeKey = NodeKey(0);
const TASK: TaskKey = TaskKey(0);

fn node(key: NodeKey) -> Node {
    let mut node = plain_node(key, "");
    node.description = Arc::default();
    node.status = NodeStatus { state: NodeState::Down, reason: StatusReason::None, addr: Ipv4Addr::LOCALHOST };
    node
}

fn task(state: TaskState) -> Task {
    let service = Service { id: Id(50), ..plain_service(ServiceKey(0), "web", plain_task_spec()) };
    let mut task = Task { id: Id(100), node: Some(NODE), node_id: Some(Id(1)), ..plain_task(TASK, &service, 1) };
    (task.status.state, task.status.message) = (state, "");
    task
}

fn route(node: NodeKey) -> Route {
    Route { host: HostId(u16::try_from(node.0).expect("few")), via: None }
}

impl Bench {
    fn new() -> Self {
        let mut state = State::default();
        for key in [NodeKey(0), NodeKey(1)] {
            state.apply(&Change::Node(Arc::new(node(key))));
        }
        state.apply(&Change::Task(Arc::new(task(TaskState::Running))));
        let mut out = Outbox::default();
        let dispatcher = Dispatcher::start(Seed(1), 1, &state, Time::ZERO, &mut out);
        Self { state, dispatcher, now: Time::ZERO, out }
    }

    fn send(&mut self, from: NodeKey, message: &ToDispatcher) -> Vec<ToAgent> {
        self.dispatcher.receive(message, route(from), &self.state, self.now, &mut self.out);
        self.take_outgoing()
    }

    fn take_outgoing(&mut self) -> Vec<ToAgent> {
        self.dispatcher.outgoing.drain(..).map(|(_, message)| message).collect()
    }

    fn register(&mut self, from: NodeKey) -> Vec<ToAgent> {
        let id = self.state.nodes.get(from).expect("it is there").id;
        let register = ToDispatcher::Register {
            node: from,
            id,
            addr: Ipv4Addr::LOCALHOST,
            description: Arc::default(),
            presented: None,
        };
        self.send(from, &register)
    }

    /// Advances time, firing timers and committing writes. Returns the messages sent to agents.
    fn wait(&mut self, time: Duration) -> Vec<ToAgent> {
        let end = self.now + time;
        let mut messages = Vec::new();
        loop {
            for _ in std::mem::take(&mut self.out.turns) {
                let mut tx = Transaction::new(&self.state, self.now);
                self.dispatcher.write(&mut tx);
                let changes = tx.into_changes();
                self.state.index += 1;
                let events: Vec<_> = changes.iter().map(|(change, _)| self.state.apply(change)).collect();
                for event in events.iter().chain([&Event::Commit]) {
                    self.dispatcher.watch(event, self.now, &mut self.out);
                }
                self.dispatcher.written(&self.state, self.now, &mut self.out);
            }
            messages.append(&mut self.take_outgoing());
            let Some(next) = (0..self.out.timers.len()).min_by_key(|&at| self.out.timers[at].0) else { break };
            if self.out.timers[next].0 > end {
                break;
            }
            let (at, timer) = self.out.timers.remove(next);
            self.now = self.now.max(at);
            self.dispatcher.on_timer(timer, &self.state, self.now, &mut self.out);
        }
        self.now = end;
        messages
    }

    /// Registers the node and returns its session ID.
    fn session(&mut self, from: NodeKey) -> u64 {
        self.register(from);
        let messages = self.wait(Duration::from_millis(150));
        let session = messages.iter().find_map(|message| match message {
            ToAgent::Registered { session, .. } => Some(*session),
            _ => None,
        });
        session.expect("it is registered with the next batch")
    }

    fn node_state(&self, node: NodeKey) -> (NodeState, &'static str) {
        let status = &self.state.nodes.get(node).expect("it is there").status;
        (status.state, status.reason.message())
    }

    fn report(&mut self, from: NodeKey, session: u64, state: TaskState) -> Vec<ToAgent> {
        let report = Report {
            id: Id(100),
            state,
            message: "x",
            err: None,
            timestamp: self.now,
            container: None,
            exit_code: 0,
            chosen_ports: None,
        };
        let mut messages =
            self.send(from, &ToDispatcher::Reports { node: from, session, number: 1, reports: vec![(TASK, report)] });
        messages.append(&mut self.wait(Duration::from_millis(150)));
        messages
    }

    fn stored(&self) -> TaskState {
        self.state.tasks.get(TASK).expect("it is there").status.state
    }
}

fn refused(messages: &[ToAgent]) -> Option<DispatcherError> {
    messages.iter().find_map(|message| match message {
        ToAgent::Refused { refusal, .. } => Some(*refusal),
        _ => None,
    })
}

/// Upstream: TestRegisterExceedRateLimit. A registered node may re-register three times, then must pause for 8 s.
#[test]
fn test_register_exceed_rate_limit() {
    let mut bench = Bench::new();
    // The first registration does not count.
    assert_eq!(refused(&bench.register(NODE)), None);
    for _ in 0..3 {
        assert_eq!(refused(&bench.register(NODE)), None);
    }
    assert_eq!(refused(&bench.register(NODE)), Some(DispatcherError::RateLimit));
    assert_eq!(refused(&bench.register(NodeKey(1))), None, "another node is not concerned");
    bench.wait(Duration::from_millis(8001));
    assert_eq!(refused(&bench.register(NODE)), None);
}

/// Upstream: TestHeartbeatTimeout.
#[test]
fn test_heartbeat_timeout() {
    let mut bench = Bench::new();
    let session = bench.session(NODE);
    assert_eq!(bench.node_state(NODE), (NodeState::Ready, ""));
    for _ in 0..4 {
        bench.wait(Duration::from_secs(5));
        assert_eq!(refused(&bench.send(NODE, &ToDispatcher::Heartbeat { node: NODE, session })), None);
    }
    // The grace period is three heartbeat periods of 4.5 s to 5.5 s.
    bench.wait(Duration::from_millis(13_400));
    assert_eq!(bench.node_state(NODE).0, NodeState::Ready);
    bench.wait(Duration::from_millis(3_300));
    assert_eq!(bench.node_state(NODE), (NodeState::Down, "heartbeat failure"));
    let response = bench.send(NODE, &ToDispatcher::Heartbeat { node: NODE, session });
    assert_eq!(refused(&response), Some(DispatcherError::NotRegistered));
    bench.session(NODE);
    assert_eq!(bench.node_state(NODE).0, NodeState::Ready, "it registers anew");
}

/// Upstream: TestTaskUpdate. An update for another node's task is rejected, and one that moves backwards is ignored.
#[test]
fn test_task_update() {
    let mut bench = Bench::new();
    let mut other_task = task(TaskState::Running);
    (other_task.key, other_task.id, other_task.node) = (TaskKey(1), Id(101), Some(NodeKey(1)));
    bench.state.apply(&Change::Task(Arc::new(other_task)));
    let (session, other) = (bench.session(NODE), bench.session(NodeKey(1)));
    assert_eq!(refused(&bench.report(NodeKey(1), other, TaskState::Failed)), Some(DispatcherError::OtherNodesTask));
    assert_eq!(bench.stored(), TaskState::Running);
    // One update for another node's task invalidates the whole message.
    let report = Report {
        id: Id(100),
        state: TaskState::Failed,
        message: "x",
        err: None,
        timestamp: bench.now,
        container: None,
        exit_code: 0,
        chosen_ports: None,
    };
    let own_task = Report { id: Id(101), ..report.clone() };
    let reports = vec![(TaskKey(1), own_task.clone()), (TASK, report.clone())];
    let message = ToDispatcher::Reports { node: NodeKey(1), session: other, number: 2, reports };
    assert_eq!(refused(&bench.send(NodeKey(1), &message)), Some(DispatcherError::OtherNodesTask));
    bench.wait(Duration::from_millis(150));
    let state = |bench: &Bench, key| bench.state.tasks.get(key).expect("it is there").status.state;
    assert_eq!([TASK, TaskKey(1)].map(|key| state(&bench, key)), [TaskState::Running; 2]);
    // Updates for deleted tasks are skipped, even if another node's task now has the key. The rest are accepted.
    let stale = Report { id: Id(7), ..report };
    let reports = vec![(TaskKey(7), stale.clone()), (TASK, stale), (TaskKey(1), own_task)];
    let message = ToDispatcher::Reports { node: NodeKey(1), session: other, number: 3, reports };
    assert_eq!(refused(&bench.send(NodeKey(1), &message)), None);
    bench.wait(Duration::from_millis(150));
    assert_eq!(state(&bench, TaskKey(1)), TaskState::Failed);
    assert_eq!(refused(&bench.report(NODE, session, TaskState::Starting)), None);
    assert_eq!(bench.stored(), TaskState::Running, "states only go forward");
    bench.report(NODE, session, TaskState::Failed);
    assert_eq!(bench.stored(), TaskState::Failed);
    let applied = bench.state.tasks.get(TASK).expect("it is there").status.applied_at;
    assert!(applied > Time::ZERO, "with the leader's time");
}

/// §7.4: the tasks of a node that has been down for 24 hours are orphaned.
#[test]
fn after_a_day_the_tasks_of_a_node_are_orphans() {
    let mut bench = Bench::new();
    let session = bench.session(NODE);
    assert_eq!(refused(&bench.send(NODE, &ToDispatcher::Heartbeat { node: NODE, session })), None);
    bench.wait(Duration::from_minutes(24 * 60));
    assert_eq!((bench.node_state(NODE).0, bench.stored()), (NodeState::Down, TaskState::Running));
    bench.wait(Duration::from_minutes(1));
    assert_eq!(bench.stored(), TaskState::Orphaned);
}

/// Quirk 14 (control-plane.md §14): only the last update within a 100 ms batch is stored.
#[test]
fn quirk_14_intermediate_states_are_not_stored() {
    let mut bench = Bench::new();
    bench.state.apply(&Change::Task(Arc::new(task(TaskState::Assigned))));
    let session = bench.session(NODE);
    // Start just after a flush, so that all updates fall into one batch.
    bench.wait(Duration::from_millis(100));
    let before = bench.state.index;
    use TaskState::{Accepted, Preparing, Ready, Running, Starting};
    for state in [Accepted, Preparing, Ready, Starting, Running] {
        let (id, timestamp) = (Id(100), bench.now);
        let report =
            Report { id, state, message: "x", err: None, timestamp, container: None, exit_code: 0, chosen_ports: None };
        bench.send(NODE, &ToDispatcher::Reports { node: NODE, session, number: 1, reports: vec![(TASK, report)] });
        assert_eq!(bench.stored(), TaskState::Assigned, "it waits for the batch");
        bench.wait(Duration::from_millis(5));
    }
    bench.wait(Duration::from_millis(150));
    assert_eq!((bench.stored(), bench.state.index - before), (Running, 1), "one write for five reports");
}
