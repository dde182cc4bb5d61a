//! The log broker: the leader's side of `docker service logs`.
//!
//! A client's subscription is sent to every node with a matching task, over the stream that its agent keeps open, and
//! the nodes' lines are forwarded as they arrive. It ends when all nodes are done; unavailable nodes and unscheduled
//! tasks are then reported as an error. A subscription with `--follow` never ends, and picks up new tasks from store
//! events.
//!
//! A node's stream lives as long as its TCP connection, not its session: an unresponsive node stays connected until the
//! TCP user timeout expires.
//!
//! Source: moby/swarmkit `manager/logbroker` (broker.go, subscription.go), `agent/worker.go`; grpc-go's server
//! transport, which sets a TCP user timeout of 20 s.

use super::api::{ApiError, Code, LogLine, LogPart, Request};
use super::component::{LeaderTimer, Outbox};
use super::controlapi::{find_service, find_task};
pub use super::dispatcher::protocol::{LogSelector, SubscriptionChange, SubscriptionMessage};
use super::dispatcher::{Route, ToAgent};
use super::object::{Id, NodeKey, Task, TaskKey, TaskState};
use super::store::{Event, State};
use crate::engine::{Duration, Time};
use crate::net::HostId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The TCP user timeout: how long sent data may remain unacknowledged.
const USER_TIMEOUT: Duration = Duration::from_secs(20);

/// A client's log stream on a manager's daemon.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Subscriber {
    /// The manager's host.
    pub host: HostId,
    /// The stream ID on that host.
    pub stream: u64,
}

/// The leader's log broker.
#[derive(Clone, Debug, Default)]
pub struct LogBroker {
    /// Nodes whose agents have an open stream.
    listening: BTreeMap<NodeKey, Listener>,
    subscriptions: BTreeMap<u64, Subscription>,
    last_id: u64,
    /// Messages to send to agents.
    pub outgoing: Vec<(Route, ToAgent)>,
    /// Log data to send to subscribers.
    pub parts: Vec<(Subscriber, LogPart)>,
}

/// An agent's open stream.
#[derive(Clone, Copy, Debug)]
struct Listener {
    session: u64,
    route: Route,
    /// Since when data sent to it may be unacknowledged.
    unacked_since: Option<Time>,
}

impl Listener {
    fn next_hop(self) -> HostId {
        self.route.via.unwrap_or(self.route.host)
    }
}

#[derive(Clone, Debug)]
struct Subscription {
    message: Arc<SubscriptionMessage>,
    subscriber: Subscriber,
    /// Nodes that are not done yet. With `follow`, all nodes seen so far.
    nodes: BTreeMap<NodeKey, Id>,
    errors: Vec<String>,
    /// Tasks that are not scheduled yet.
    pending: BTreeMap<TaskKey, Id>,
}

impl Subscription {
    fn follows(&self) -> bool {
        self.message.options.follow
    }

    /// Adds a task. Returns its node if that is new to the subscription.
    fn add(&mut self, task: &Task, state: &State) -> Option<NodeKey> {
        let Some(node) = task.node else {
            self.pending.insert(task.key, task.id);
            return None;
        };
        self.pending.remove(&task.key);
        // `node_id` also resolves removed nodes.
        let id = state.node_id(node).unwrap_or_default();
        self.nodes.insert(node, id).is_none().then_some(node)
    }

    fn fail(&mut self, node: NodeKey, problem: &str) {
        let id = self.nodes.get(&node).copied().unwrap_or_default();
        self.errors.push(format!("node {} {problem}", id.text()));
        if !self.follows() {
            self.nodes.remove(&node);
        }
    }

    fn outcome(&self) -> Result<(), ApiError> {
        let pending = self.pending.values().map(|task| format!("task {} has not been scheduled", task.text()));
        let reasons: Vec<String> = self.errors.iter().cloned().chain(pending).collect();
        if reasons.is_empty() {
            return Ok(());
        }
        let text = "warning: incomplete log stream. some logs could not be retrieved for the following reasons";
        Err(ApiError::grpc(Code::Unknown, format!("{text}: {}", reasons.join(", "))))
    }
}

impl LogBroker {
    /// Registers an agent's stream for a new session, and sends it the subscriptions that involve its node.
    pub fn connect(&mut self, node: NodeKey, session: u64, route: Route) {
        self.disconnect(node);
        self.listening.insert(node, Listener { session, route, unacked_since: None });
        let relevant = self.subscriptions.values().filter(|subscription| subscription.nodes.contains_key(&node));
        let changes: Vec<_> =
            relevant.map(|subscription| SubscriptionChange::Subscribe(subscription.message.clone())).collect();
        changes.into_iter().for_each(|change| self.send(node, change));
    }

    /// Handles a broken stream.
    fn disconnect(&mut self, node: NodeKey) {
        if self.listening.remove(&node).is_none() {
            return;
        }
        for subscription in self.subscriptions.values_mut().filter(|entry| entry.nodes.contains_key(&node)) {
            subscription.fail(node, "disconnected unexpectedly");
        }
        self.complete();
    }

    /// Breaks all streams that use the connection to `host`.
    pub fn reset(&mut self, host: HostId) {
        let broken = self.listening.iter().filter(|(_, listener)| listener.next_hop() == host);
        let broken: Vec<_> = broken.map(|(node, _)| *node).collect();
        broken.into_iter().for_each(|node| self.disconnect(node));
    }

    /// Starts the TCP user timeout after a session close was sent to a node that may be unreachable.
    pub fn doubt(&mut self, node: NodeKey, now: Time) {
        if let Some(listener) = self.listening.get_mut(&node) {
            listener.unacked_since.get_or_insert(now);
        }
    }

    /// The nodes whose TCP user timeout has elapsed, each with its next hop.
    pub fn overdue(&self, now: Time) -> Vec<(NodeKey, HostId)> {
        let overdue = |listener: &Listener| listener.unacked_since.is_some_and(|since| now - since >= USER_TIMEOUT);
        let all = self.listening.iter().filter(|(_, listener)| overdue(listener));
        all.map(|(node, listener)| (*node, listener.next_hop())).collect()
    }

    /// The next hop to the node, if its stream still belongs to `session`.
    pub fn doubted(&self, node: NodeKey, session: u64) -> Option<HostId> {
        self.listening.get(&node).filter(|listener| listener.session == session).map(|listener| listener.next_hop())
    }

    /// Breaks the node's stream after a TCP timeout.
    pub fn given_up(&mut self, node: NodeKey) {
        self.disconnect(node);
    }

    fn send(&mut self, node: NodeKey, change: SubscriptionChange) {
        if let Some(Listener { session, route, .. }) = self.listening.get(&node) {
            self.outgoing.push((*route, ToAgent::Logs { session: *session, order: change }));
        }
    }

    /// Starts a subscription for a client.
    pub fn subscribe(
        &mut self,
        request: &Request,
        subscriber: Subscriber,
        state: &State,
        now: Time,
        out: &mut Outbox,
    ) -> Result<(), ApiError> {
        let Request::ServiceLogs { id, task, options } = request else {
            return Err(ApiError::new(400, "not a request for a log"));
        };
        let selector = match task {
            true => LogSelector::Task(find_task(state, id)?.id),
            false => LogSelector::Service(find_service(state, id)?.id),
        };
        self.last_id += 1;
        let message = Arc::new(SubscriptionMessage { id: self.last_id, selector, options: options.clone() });
        let mut subscription = Subscription {
            message: message.clone(),
            subscriber,
            nodes: BTreeMap::new(),
            errors: Vec::new(),
            pending: BTreeMap::new(),
        };
        let of_service = matches!(selector, LogSelector::Service(_));
        for task in state.tasks.values().filter(|task| selector.selects(task)) {
            // For a service, skip tasks that have not started: they have no logs yet.
            if options.follow || !of_service || task.status.state >= TaskState::Running {
                subscription.add(task, state);
            }
        }
        let nodes: Vec<_> = subscription.nodes.keys().copied().collect();
        for node in nodes {
            if let Some(listener) = self.listening.get(&node) {
                let deadline = listener.unacked_since.unwrap_or(now) + USER_TIMEOUT;
                out.set_timer(deadline.max(now), LeaderTimer::LogStream(node, listener.session));
                self.send(node, SubscriptionChange::Subscribe(message.clone()));
            } else {
                subscription.fail(node, "is not available");
            }
        }
        self.subscriptions.insert(message.id, subscription);
        self.complete();
        Ok(())
    }

    /// Closes the subscriptions of a disconnected client.
    pub fn leave(&mut self, subscriber: Subscriber) {
        let is_match = |(_, entry): &(&u64, &Subscription)| entry.subscriber == subscriber;
        let ids: Vec<u64> = self.subscriptions.iter().filter(is_match).map(|(id, _)| *id).collect();
        for id in ids {
            self.close(id);
        }
    }

    fn close(&mut self, id: u64) -> Option<Subscription> {
        let subscription = self.subscriptions.remove(&id)?;
        let nodes: Vec<_> = subscription.nodes.keys().copied().collect();
        nodes.into_iter().for_each(|node| self.send(node, SubscriptionChange::Close(id)));
        Some(subscription)
    }

    /// Ends the subscriptions for which all nodes are done.
    fn complete(&mut self) {
        let done = |(_, entry): &(&u64, &Subscription)| !entry.follows() && entry.nodes.is_empty();
        let done: Vec<u64> = self.subscriptions.iter().filter(done).map(|(id, _)| *id).collect();
        for id in done {
            if let Some(subscription) = self.close(id) {
                let ended = Some(subscription.outcome());
                let part = LogPart { stream: subscription.subscriber.stream, ended, ..LogPart::default() };
                self.parts.push((subscription.subscriber, part));
            }
        }
    }

    /// Forwards a node's log lines to the subscriber.
    pub fn publish(&mut self, node: NodeKey, session: u64, id: u64, lines: &Arc<Vec<LogLine>>, done: bool) {
        if self.doubted(node, session).is_none() {
            return;
        }
        let Some(subscription) = self.subscriptions.get_mut(&id) else { return };
        if !lines.is_empty() {
            let stream = subscription.subscriber.stream;
            let part = LogPart { stream, lines: lines.clone(), ended: None };
            self.parts.push((subscription.subscriber, part));
        }
        if done && !subscription.follows() {
            subscription.nodes.remove(&node);
            self.complete();
        }
    }

    /// Handles a store event: extends `follow` subscriptions to the nodes of new tasks.
    pub fn watch(&mut self, event: &Event, state: &State) {
        let Event::Task { new: Some(task), .. } = event else { return };
        let mut changes = Vec::new();
        for subscription in self.subscriptions.values_mut() {
            if subscription.follows()
                && subscription.message.selector.selects(task)
                && let Some(node) = subscription.add(task, state)
            {
                changes.push((node, SubscriptionChange::Subscribe(subscription.message.clone())));
            }
        }
        changes.into_iter().for_each(|(node, change)| self.send(node, change));
    }

    /// Cancels all subscriptions when leadership is lost.
    pub fn stop(&mut self) {
        for (_, subscription) in std::mem::take(&mut self.subscriptions) {
            let ended = Some(Err(ApiError::canceled("rpc error: code = Canceled desc = context canceled")));
            let part = LogPart { stream: subscription.subscriber.stream, ended, ..LogPart::default() };
            self.parts.push((subscription.subscriber, part));
        }
        self.listening.clear();
        self.outgoing.clear();
    }
}

#[cfg(test)]
mod tests;
