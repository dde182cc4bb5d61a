//! Unit tests of the log broker. The error messages are taken from user reports.

use super::*;
use crate::swarm::api::LogOptions;
use crate::swarm::object::testing::{plain_node, plain_service, plain_task, plain_task_spec};
use crate::swarm::object::{Service, ServiceKey};
use crate::swarm::store::Change;

const WEB: ServiceKey = ServiceKey(0);
const SUBSCRIBER: Subscriber = Subscriber { host: HostId(9), stream: 5 };

/// A service with a running task on each of three nodes, and one pending task.
struct Bench {
    state: State,
    broker: LogBroker,
    out: Outbox,
}

fn service() -> Service {
    plain_service(WEB, "web", plain_task_spec())
}

fn task(key: u32, node: Option<u32>, state: TaskState) -> Task {
    let mut task = plain_task(TaskKey(key), &service(), key + 1);
    task.node = node.map(NodeKey);
    task.status.state = state;
    task
}

fn route(node: u32) -> Route {
    Route { host: HostId(u16::try_from(node).expect("few")), via: None }
}

fn lines(text: &str) -> Arc<Vec<LogLine>> {
    Arc::new(vec![LogLine { text: text.into(), ..LogLine::default() }])
}

impl Bench {
    fn new() -> Self {
        let mut state = State::default();
        for node in 0..3 {
            state.apply(&Change::Node(Arc::new(plain_node(NodeKey(node), "n"))));
        }
        state.apply(&Change::Service(Arc::new(service())));
        for node in 0..3 {
            state.apply(&Change::Task(Arc::new(task(node, Some(node), TaskState::Running))));
        }
        state.apply(&Change::Task(Arc::new(task(3, None, TaskState::Pending))));
        let mut bench = Self { state, broker: LogBroker::default(), out: Outbox::default() };
        (0..3).for_each(|node| bench.broker.connect(NodeKey(node), u64::from(node) + 1, route(node)));
        bench
    }

    fn subscribe(&mut self, id: Id, task: bool, follow: bool) -> Result<(), ApiError> {
        let options = LogOptions { follow, ..LogOptions::default() };
        let request = Request::ServiceLogs { id: id.text(), task, options };
        self.broker.subscribe(&request, SUBSCRIBER, &self.state, Time::ZERO, &mut self.out)
    }

    fn subscribe_web(&mut self, follow: bool) {
        self.subscribe(service().id, false, follow).expect("the service is there");
    }

    /// Drains the messages to agents, as (host, kind).
    fn sent_to_agents(&mut self) -> Vec<(u16, &'static str)> {
        let kind = |message: ToAgent| match message {
            ToAgent::Logs { order: SubscriptionChange::Subscribe(_), .. } => "subscribe",
            ToAgent::Logs { order: SubscriptionChange::Close(_), .. } => "close",
            _ => "else",
        };
        self.broker.outgoing.drain(..).map(|(route, message)| (route.host.0, kind(message))).collect()
    }

    fn publish_last(&mut self, node: u32, text: &str) {
        self.broker.publish(NodeKey(node), u64::from(node) + 1, 1, &lines(text), true);
    }

    /// Drains the subscriber's data: the lines, and the result once the stream has ended.
    fn received(&mut self) -> Vec<(String, Option<Result<(), String>>)> {
        let text = |part: &LogPart| part.lines.iter().map(|line| line.text.clone()).collect::<Vec<_>>().join(",");
        self.broker
            .parts
            .drain(..)
            .map(|(_, part)| (text(&part), part.ended.map(|end| end.map_err(|error| error.message))))
            .collect()
    }
}

fn incomplete(reasons: &str) -> Option<Result<(), String>> {
    let text = "rpc error: code = Unknown desc = warning: incomplete log stream. some logs could not be retrieved for \
                the following reasons: ";
    Some(Err(format!("{text}{reasons}")))
}

#[test]
fn subscription_reaches_all_nodes_and_ends_when_they_are_done() {
    let mut bench = Bench::new();
    bench.subscribe_web(false);
    assert_eq!(bench.sent_to_agents(), [(0, "subscribe"), (1, "subscribe"), (2, "subscribe")]);
    bench.publish_last(1, "one");
    bench.publish_last(0, "zero");
    assert_eq!(bench.received(), [("one".into(), None), ("zero".into(), None)]);
    bench.publish_last(2, "two");
    // A pending task is not an error in a service's log.
    assert_eq!(bench.received(), [("two".into(), None), (String::new(), Some(Ok(())))]);
    bench.publish_last(2, "too late");
    assert_eq!((bench.received(), bench.sent_to_agents()), (vec![], vec![]));
}

#[test]
fn unavailable_nodes_are_reported_at_the_end() {
    let mut bench = Bench::new();
    bench.broker.reset(HostId(1));
    bench.subscribe_web(false);
    assert_eq!(bench.sent_to_agents(), [(0, "subscribe"), (2, "subscribe")]);
    bench.publish_last(0, "zero");
    bench.broker.given_up(NodeKey(2));
    let (one, two) = (bench.state.node_id(NodeKey(1)).unwrap(), bench.state.node_id(NodeKey(2)).unwrap());
    let reasons = format!("node {} is not available, node {} disconnected unexpectedly", one.text(), two.text());
    assert_eq!(bench.received(), [("zero".into(), None), (String::new(), incomplete(&reasons))]);
}

#[test]
fn an_unscheduled_task_has_no_log() {
    let mut bench = Bench::new();
    let waiting = task(3, None, TaskState::Pending).id;
    bench.subscribe(waiting, true, false).expect("the task is there");
    assert_eq!(
        bench.received(),
        [(String::new(), incomplete(&format!("task {} has not been scheduled", waiting.text())))]
    );
    assert_eq!(bench.subscribe(Id(5), true, false).map_err(|error| error.status), Err(404));
}

#[test]
fn follow_picks_up_new_tasks_and_ends_with_the_client() {
    let mut bench = Bench::new();
    bench.broker.reset(HostId(2));
    bench.subscribe_web(true);
    assert_eq!(bench.sent_to_agents(), [(0, "subscribe"), (1, "subscribe")]);
    bench.publish_last(0, "zero");
    bench.publish_last(1, "one");
    assert_eq!(bench.received(), [("zero".into(), None), ("one".into(), None)]);
    // The subscription reaches a node that reconnects, and one that gets its first task.
    bench.broker.connect(NodeKey(2), 7, route(2));
    assert_eq!(bench.sent_to_agents(), [(2, "subscribe")]);
    bench.state.apply(&Change::Node(Arc::new(plain_node(NodeKey(3), "n"))));
    bench.broker.connect(NodeKey(3), 8, route(3));
    let placed = Event::Task { old: None, new: Some(Arc::new(task(3, Some(3), TaskState::Assigned))) };
    bench.broker.watch(&placed, &bench.state);
    bench.broker.watch(&placed, &bench.state);
    assert_eq!(bench.sent_to_agents(), [(3, "subscribe")]);
    bench.broker.leave(SUBSCRIBER);
    assert_eq!(bench.sent_to_agents(), [(0, "close"), (1, "close"), (2, "close"), (3, "close")]);
    bench.publish_last(0, "nobody reads");
    assert_eq!(bench.received(), []);
}

#[test]
fn losing_leadership_cancels_all_subscriptions() {
    let mut bench = Bench::new();
    bench.subscribe_web(true);
    bench.broker.stop();
    let canceled = "rpc error: code = Canceled desc = context canceled".to_owned();
    assert_eq!(bench.received(), [(String::new(), Some(Err(canceled)))]);
}

#[test]
fn lines_from_a_stale_session_are_dropped() {
    let mut bench = Bench::new();
    bench.subscribe_web(false);
    bench.broker.publish(NodeKey(0), 99, 1, &lines("old"), true);
    assert_eq!(bench.received(), []);
    // `doubted` matches only the current session.
    assert_eq!(bench.broker.doubted(NodeKey(0), 1), Some(HostId(0)));
    bench.broker.connect(NodeKey(0), 9, route(0));
    assert_eq!(bench.broker.doubted(NodeKey(0), 1), None);
    assert_eq!(bench.out.timers.len(), 3);
}
