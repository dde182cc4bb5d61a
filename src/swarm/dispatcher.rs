//! The dispatcher: the leader's side of every agent's session.
//!
//! Node liveness depends only on heartbeats, not on the connection. Task and node status updates are written in batches
//! every 100 ms and the last update wins, so intermediate states are often never stored. Sessions are lost on a leader
//! change: the new leader marks every node that is not down as UNKNOWN until it registers again.
//!
//! The agent's side is in `swarm::agent`, and message transport in `swarm::world`.
//!
//! Source: control-plane.md §7.1-§7.6.

mod attachments;
mod dependencies;
mod heartbeat;
mod outgoing;
pub(crate) mod protocol;
#[cfg(test)]
mod tests;

pub(crate) use heartbeat::Periods;
pub use protocol::{AttachmentRequest, CertificateUpdate, DispatcherError, Report, Route, ToAgent, ToDispatcher};

use super::ca::{IssuanceState, RootCa, RootId};
use super::component::{LeaderTimer, Outbox, Writer};
use super::object::{FileKey, Node, NodeDescription, NodeKey, NodeState, Role, Task, TaskKey, TaskState};
use super::store::{ChangeReason, Event, State, Transaction};
use crate::engine::{Duration, Seed, Time};
use crate::net::HostId;
use crate::swarm::object::StatusReason;
use dependencies::Dependencies;
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Interval between batches of status updates.
const BATCH_INTERVAL: Duration = Duration::from_millis(100);
/// Debounce delay from a node's latest task change until its assignments are sent.
const ASSIGNMENT_WAIT: Duration = Duration::from_millis(100);
/// Number of heartbeat periods without a heartbeat after which a node is down.
const GRACE_PERIODS: i64 = 3;
/// The same after a leader change, until the node has registered.
const UNKNOWN_GRACE_PERIODS: i64 = 6;
/// How long a node must be down before its tasks are orphaned.
const ORPHAN_AFTER: Duration = Duration::from_hours(24);
/// Maximum number of re-registrations of a node without a pause of [`RATE_PAUSE`].
const RATE_LIMIT: u32 = 3;
const RATE_PAUSE: Duration = Duration::from_secs(8);

/// The leader's dispatcher.
#[derive(Clone, Debug)]
pub struct Dispatcher {
    seed: Seed,
    term: u64,
    period: Duration,
    /// When this leader started. Batches are flushed at multiples of [`BATCH_INTERVAL`] from then.
    started_at: Time,
    flush_scheduled: bool,
    next_session: u64,
    removed_nodes: u64,
    /// Boxed, so that a search among a thousand nodes touches few cache lines.
    sessions: BTreeMap<NodeKey, Box<Session>>,
    /// The next write must mark the nodes UNKNOWN.
    mark_unknown: bool,
    node_updates: BTreeMap<NodeKey, NodeUpdate>,
    /// Status updates in arrival order. The last one for each task wins.
    task_updates: Vec<(TaskKey, Report)>,
    /// Registrations waiting for the next batch.
    registering: Vec<NodeKey>,
    /// Registrations whose batch is being committed.
    registered: Vec<NodeKey>,
    orphaned: Vec<NodeKey>,
    /// Attach and detach requests for standalone containers, in arrival order.
    attachment_requests: Vec<(NodeKey, AttachmentRequest)>,
    /// When each node went down, or when this leader first saw it down.
    down_since: BTreeMap<NodeKey, Time>,
    /// The currently trusted root CA.
    root: RootCa,
    /// Messages to send.
    pub outgoing: Vec<(Route, ToAgent)>,
}

#[derive(Clone, Debug)]
struct Session {
    /// 0 until the node registers with this leader.
    id: u64,
    route: Route,
    /// The node is marked down if no heartbeat arrives by then.
    deadline: Time,
    periods: Periods,
    registrations: u32,
    last_registration: Time,
    /// Assignment changes not yet sent. `None` removes the task.
    pending: BTreeMap<TaskKey, Option<Arc<Task>>>,
    /// The secrets and configs that the agent holds.
    dependencies: Dependencies,
    /// Secrets and configs that the agent must drop.
    released_files: Vec<FileKey>,
    assignments_due: Time,
    assignments_scheduled: bool,
    sequence: u64,
}

#[derive(Clone, Debug)]
struct NodeUpdate {
    state: NodeState,
    reason: StatusReason,
    registration: Option<(Ipv4Addr, Arc<NodeDescription>, Option<RootId>)>,
}

impl Session {
    /// Sets the node's heartbeat deadline to `grace` from now.
    fn reset_deadline(&mut self, node: NodeKey, now: Time, grace: Duration, out: &mut Outbox) {
        self.deadline = now + grace;
        out.set_timer(self.deadline, LeaderTimer::Heartbeat(node));
    }
}

impl Dispatcher {
    /// Starts the dispatcher on the new leader of `term`.
    pub fn start(seed: Seed, term: u64, state: &State, now: Time, out: &mut Outbox) -> Self {
        let mut dispatcher = Self {
            seed,
            term,
            period: state.cluster.as_ref().map_or(Duration::from_secs(5), |cluster| cluster.heartbeat_period),
            started_at: now,
            flush_scheduled: false,
            next_session: 1,
            removed_nodes: 0,
            sessions: BTreeMap::new(),
            mark_unknown: false,
            node_updates: BTreeMap::new(),
            task_updates: Vec::new(),
            registering: Vec::new(),
            registered: Vec::new(),
            orphaned: Vec::new(),
            attachment_requests: Vec::new(),
            down_since: BTreeMap::new(),
            root: state.cluster.as_ref().map(|cluster| cluster.root).unwrap_or_default(),
            outgoing: Vec::new(),
        };
        for node in state.nodes.values() {
            if node.status.state == NodeState::Down {
                dispatcher.down_since.insert(node.key, now);
                out.set_timer(now + ORPHAN_AFTER, LeaderTimer::Orphan(node.key));
            } else {
                dispatcher.mark_unknown = true;
                dispatcher.expect_heartbeat(node, now, UNKNOWN_GRACE_PERIODS, out);
            }
        }
        if dispatcher.mark_unknown {
            out.turn(Writer::Dispatcher);
        }
        dispatcher
    }

    /// Creates the node's session entry if needed, and sets its deadline to `grace` heartbeat periods.
    fn expect_heartbeat(&mut self, node: &Node, now: Time, grace: i64, out: &mut Outbox) {
        let jitter_key = self.seed.key("dispatcher.heartbeat", &(node.host.0, self.term));
        let session = self.sessions.entry(node.key).or_insert_with(|| {
            Box::new(Session {
                id: 0,
                route: Route { host: node.host, via: None },
                deadline: now,
                periods: Periods::new(jitter_key),
                registrations: 0,
                last_registration: Time::MIN,
                pending: BTreeMap::new(),
                dependencies: Dependencies::default(),
                released_files: Vec::new(),
                assignments_due: now,
                assignments_scheduled: false,
                sequence: 0,
            })
        });
        let period = session.periods.draw(self.period);
        session.reset_deadline(node.key, now, period * grace, out);
    }

    fn schedule_flush(&mut self, now: Time, out: &mut Outbox) {
        if !self.flush_scheduled {
            self.flush_scheduled = true;
            let batches = (now - self.started_at).as_nanos() / BATCH_INTERVAL.as_nanos() + 1;
            out.set_timer(self.started_at + BATCH_INTERVAL * batches, LeaderTimer::DispatcherFlush);
        }
    }

    /// Handles a message from an agent.
    pub fn receive(&mut self, message: &ToDispatcher, route: Route, state: &State, now: Time, out: &mut Outbox) {
        match message {
            ToDispatcher::Register { node, id, addr, description, presented: certificate } => {
                if state.nodes.get(*node).is_some_and(|entry| entry.id == *id) {
                    let issuer = certificate.map(|certificate| certificate.issuer);
                    self.register(*node, *addr, description, issuer, route, state, now, out);
                } else {
                    self.refuse(route, 0, DispatcherError::UnknownNode);
                }
            }
            ToDispatcher::Heartbeat { node, session } => match self.sessions.get_mut(node) {
                Some(entry) if entry.id == *session && *session != 0 => {
                    entry.route = route;
                    let period = entry.periods.draw(self.period);
                    entry.reset_deadline(*node, now, period * GRACE_PERIODS, out);
                    self.outgoing.push((route, ToAgent::HeartbeatDone { session: *session, period }));
                }
                Some(_) => self.refuse(route, *session, DispatcherError::SessionInvalid),
                None => self.refuse(route, *session, DispatcherError::NotRegistered),
            },
            ToDispatcher::Reports { node, session, number, reports } => {
                if !self.sessions.get(node).is_some_and(|entry| entry.id == *session && *session != 0) {
                    self.refuse(route, *session, DispatcherError::NotRegistered);
                    return;
                }
                // Unknown tasks are skipped. A task of another node invalidates the whole message.
                let before = self.task_updates.len();
                for (task, report) in reports {
                    let Some(stored) = state.tasks.get(*task).filter(|stored| stored.id == report.id) else { continue };
                    if stored.node != Some(*node) {
                        self.task_updates.truncate(before);
                        return self.refuse(route, *session, DispatcherError::OtherNodesTask);
                    }
                    self.task_updates.push((*task, report.clone()));
                }
                self.schedule_flush(now, out);
                self.outgoing.push((route, ToAgent::ReportsDone { session: *session, number: *number }));
            }
            ToDispatcher::Attach { node, session, order: request } => {
                self.on_attachment_request(*node, *session, request, route, state, out);
            }
            // Handled by the log broker.
            ToDispatcher::Logs { .. } => {}
        }
    }

    fn refuse(&mut self, route: Route, session: u64, refusal: DispatcherError) {
        self.outgoing.push((route, ToAgent::Refused { session, refusal }));
    }

    #[allow(clippy::too_many_arguments, reason = "a registration is what it is")]
    #[inline(never)]
    fn register(
        &mut self,
        key: NodeKey,
        addr: Ipv4Addr,
        description: &Arc<NodeDescription>,
        issuer: Option<RootId>,
        route: Route,
        state: &State,
        now: Time,
        out: &mut Outbox,
    ) {
        let Some(node) = state.nodes.get(key).cloned() else {
            return self.refuse(route, 0, DispatcherError::UnknownNode);
        };
        let has_session = self.sessions.get(&key).is_some_and(|session| session.id != 0);
        if has_session {
            let session = self.sessions.get_mut(&key).expect("looked up just now");
            if now - session.last_registration > RATE_PAUSE {
                session.registrations = 0;
            }
            session.registrations += 1;
            if session.registrations > RATE_LIMIT {
                return self.refuse(route, 0, DispatcherError::RateLimit);
            }
        }
        self.down_since.remove(&key);
        self.expect_heartbeat(&node, now, GRACE_PERIODS, out);
        let id = self.next_session;
        self.next_session += 1;
        let session = self.sessions.get_mut(&key).expect("expected just now");
        session.id = id;
        session.route = route;
        session.last_registration = now;
        session.pending.clear();
        session.released_files.clear();
        session.dependencies.clear();
        session.sequence = 0;
        self.node_updates.insert(
            key,
            NodeUpdate {
                state: NodeState::Ready,
                reason: StatusReason::None,
                registration: Some((addr, description.clone(), issuer)),
            },
        );
        if !self.registering.contains(&key) {
            self.registering.push(key);
        }
        self.schedule_flush(now, out);
    }

    /// Handles a timer.
    pub(crate) fn on_timer(&mut self, timer: LeaderTimer, state: &State, now: Time, out: &mut Outbox) {
        match timer {
            LeaderTimer::DispatcherFlush => {
                self.flush_scheduled = false;
                if !self.node_updates.is_empty() || !self.task_updates.is_empty() {
                    out.turn(Writer::Dispatcher);
                }
            }
            LeaderTimer::Heartbeat(node) => self.heartbeat_due(node, state, now, out),
            LeaderTimer::Assignments(node) => self.assignments_due(node, state, now, out),
            // Ignore timers from an earlier outage of the node.
            LeaderTimer::Orphan(node)
                if state.nodes.get(node).is_some_and(|node| node.status.state == NodeState::Down)
                    && self.down_since.get(&node).is_some_and(|since| now - *since >= ORPHAN_AFTER) =>
            {
                self.orphaned.push(node);
                out.turn(Writer::Dispatcher);
            }
            _ => {}
        }
    }

    fn heartbeat_due(&mut self, node: NodeKey, state: &State, now: Time, out: &mut Outbox) {
        let Some(session) = self.sessions.get(&node).filter(|session| session.deadline <= now) else { return };
        let reason = if session.id == 0 { StatusReason::NotRegistered } else { StatusReason::MissedHeartbeats };
        self.sessions.remove(&node);
        self.registering.retain(|&key| key != node);
        if state.nodes.get(node).is_some() {
            self.node_updates.insert(node, NodeUpdate { state: NodeState::Down, reason, registration: None });
            self.schedule_flush(now, out);
            self.down_since.insert(node, now);
            out.set_timer(now + ORPHAN_AFTER, LeaderTimer::Orphan(node));
        }
    }

    /// Handles a store event.
    pub fn watch(&mut self, event: &Event, now: Time, out: &mut Outbox) {
        match event {
            Event::Cluster(cluster) => {
                self.period = cluster.heartbeat_period;
                let changed = std::mem::replace(&mut self.root, cluster.root) != cluster.root;
                for session in self.sessions.values().filter(|session| changed && session.id != 0) {
                    let update = CertificateUpdate { rotate: false, root: cluster.root };
                    self.outgoing
                        .push((session.route, ToAgent::Certificate { session: session.id, certificate: update }));
                }
            }
            Event::Node { old: Some(old), new: Some(new) }
                if old.role != new.role || old.certificate.state != new.certificate.state =>
            {
                self.send_certificate_update(new);
            }
            Event::Node { old: Some(old), new: None } => {
                self.sessions.remove(&old.key);
                self.removed_nodes += 1;
                self.down_since.remove(&old.key);
                self.registering.retain(|&key| key != old.key);
                self.node_updates.remove(&old.key);
            }
            Event::Node { old: Some(old), new: Some(new) } if old.spec.role != new.spec.role => {
                if let Some(session) = self.sessions.get(&new.key).filter(|session| session.id != 0) {
                    let message = ToAgent::DesiredRole { session: session.id, role: new.spec.role };
                    self.outgoing.push((session.route, message));
                }
            }
            // A node that joins but never registers goes down after the usual grace period.
            Event::Node { old: None, new: Some(node) }
                if node.status.state != NodeState::Down && !self.sessions.contains_key(&node.key) =>
            {
                self.expect_heartbeat(node, now, GRACE_PERIODS, out);
            }
            Event::Node { old: Some(old), new: Some(new) }
                if !Arc::ptr_eq(&old.attachments, &new.attachments)
                    || !Arc::ptr_eq(&old.container_attachments, &new.container_attachments) =>
            {
                if let Some(session) = self.sessions.get(&new.key).filter(|session| session.id != 0) {
                    let (attachments, container_attachments) =
                        (new.attachments.clone(), new.container_attachments.clone());
                    let message = ToAgent::Attachments { session: session.id, attachments, container_attachments };
                    self.outgoing.push((session.route, message));
                }
            }
            Event::Task { old, new } => {
                self.release(old.as_deref(), new.as_deref(), now, out);
                let relevant = match (old, new) {
                    (_, Some(new)) => new.node.filter(|_| {
                        new.status.state >= TaskState::Assigned
                            && old.as_ref().is_none_or(|old| {
                                old.node != new.node
                                    || old.desired != new.desired
                                    || new.status.state <= TaskState::Assigned
                                    || !Arc::ptr_eq(&old.spec, &new.spec)
                            })
                    }),
                    (Some(old), None) => old.node,
                    (None, None) => None,
                };
                if let Some(node) = relevant {
                    let key = old.as_ref().or(new.as_ref()).expect("a task event has a task").key;
                    self.assign(node, key, new.clone(), now, out);
                }
            }
            _ => {}
        }
    }

    /// Writes the batched node and task updates to `tx`.
    pub fn write(&mut self, tx: &mut Transaction) {
        if std::mem::take(&mut self.mark_unknown) {
            let nodes: Vec<_> =
                tx.state().nodes.values().filter(|n| n.status.state != NodeState::Down).cloned().collect();
            for node in nodes {
                let mut node = (*node).clone();
                node.status.state = NodeState::Unknown;
                node.status.reason = StatusReason::LeaderChanged;
                tx.put_node(node, ChangeReason::Heartbeats);
            }
        }
        for (key, update) in std::mem::take(&mut self.node_updates) {
            let Some(node) = tx.state().nodes.get(key) else { continue };
            let mut node = (**node).clone();
            node.status.state = update.state;
            node.status.reason = update.reason;
            if let Some((addr, description, issuer)) = update.registration {
                node.certificate.issuer = issuer.or(node.certificate.issuer);
                node.status.addr = addr;
                node.description = description;
            }
            tx.put_node(node, ChangeReason::Heartbeats);
        }
        let now = tx.now();
        let updates = std::mem::take(&mut self.task_updates);
        let latest: BTreeMap<TaskKey, &Report> = updates.iter().map(|(key, report)| (*key, report)).collect();
        for (key, report) in latest {
            let Some(task) = tx.state().tasks.get(key).filter(|task| task.id == report.id) else { continue };
            // Skip updates that move backwards or change nothing. The same state with other details is accepted.
            if report.state < task.status.state || report.same_as(&task.status) {
                continue;
            }
            let mut task = (**task).clone();
            report.apply_to(&mut task.status);
            task.status.applied_at = now;
            tx.put_task(task, ChangeReason::Reported);
        }
        for node in std::mem::take(&mut self.orphaned) {
            let tasks: Vec<_> = tx.state().tasks_of_node(node).cloned().collect();
            for task in tasks {
                if (TaskState::Assigned..=TaskState::Running).contains(&task.status.state) {
                    let mut orphan = (*task).clone();
                    orphan.status.state = TaskState::Orphaned;
                    orphan.status.timestamp = now;
                    orphan.status.applied_at = now;
                    tx.put_task(orphan, ChangeReason::Orphaned);
                }
            }
        }
        self.write_attachment_requests(tx);
        self.registered.append(&mut self.registering);
    }

    /// Called when the transaction has committed or was empty. Completes the pending registrations.
    pub fn written(&mut self, state: &State, now: Time, out: &mut Outbox) {
        for key in std::mem::take(&mut self.registered) {
            let Some(session) = self.sessions.get_mut(&key).filter(|_| !self.registering.contains(&key)) else {
                continue;
            };
            let period = session.periods.draw(self.period);
            let managers = managers(state);
            let role = state.nodes.get(key).map_or(Role::Worker, |node| node.spec.role);
            let tasks: Vec<_> =
                state.tasks_of_node(key).filter(|task| task.status.state >= TaskState::Assigned).cloned().collect();
            session.sequence = 1;
            let (route, id) = (session.route, session.id);
            let rotate = state.nodes.get(key).is_some_and(|node| node.certificate.state == IssuanceState::Rotate);
            let update = CertificateUpdate { rotate, root: self.root };
            let node_attachments =
                state.nodes.get(key).map(|node| (node.attachments.clone(), node.container_attachments.clone()));
            let (attachments, container_attachments) = node_attachments.unwrap_or_default();
            let registered = ToAgent::Registered {
                session: id,
                period,
                managers,
                role,
                certificate: update,
                attachments,
                container_attachments,
            };
            let mut files = Vec::new();
            session.dependencies.clear();
            tasks.iter().for_each(|task| session.dependencies.add(task, state, &mut files));
            self.outgoing.push((route, registered));
            let (removed, removed_files) = (Vec::new(), Vec::new());
            let assignments = ToAgent::Assignments {
                session: id,
                sequence: 1,
                complete: true,
                tasks,
                removed,
                files,
                gone: removed_files,
            };
            self.outgoing.push((route, assignments));
        }
        if !self.node_updates.is_empty() || !self.task_updates.is_empty() {
            self.schedule_flush(now, out);
        }
    }

    /// Reseeds the heartbeat jitter.
    #[cfg(feature = "internals")]
    pub fn reseed(&mut self, seed: Seed) {
        self.seed = seed;
        let term = self.term;
        for session in self.sessions.values_mut() {
            session.periods.key = seed.key("dispatcher.heartbeat", &(session.route.host.0, term));
        }
    }

    /// Returns the messages that close all sessions when leadership is lost.
    pub fn close(&mut self) -> Vec<(Route, ToAgent)> {
        let mut closing = Vec::new();
        for session in self.sessions.values() {
            if session.id != 0 {
                closing.push((session.route, ToAgent::Closed { session: session.id }));
            }
        }
        closing
    }
}

/// The manager list sent to agents.
fn managers(state: &State) -> Vec<(NodeKey, HostId)> {
    state.members.iter().filter(|member| state.nodes.get(member.node).is_some()).map(|m| (m.node, m.host)).collect()
}
