//! The agent: a node's side of the dispatcher session, and the execution of its tasks.
//!
//! It picks a manager, registers, sends heartbeats, receives assignments, advances each task towards its desired state
//! and reports status. It makes no orchestration decisions: it never restarts a failed container, and keeps tasks
//! running when it loses all managers. Container operations are sent to the host's engine (`swarm::daemon`) as
//! [`Action`]s.
//!
//! Source: control-plane.md §2.4, §7.7; raft-and-security.md §8.

mod remotes;
mod task;

pub use remotes::Remotes;
pub(crate) use task::gossip_pause;
pub use task::{Action, AgentTask, Outcome};

use super::dispatcher::protocol::SubscriptionChange;
use super::dispatcher::{AttachmentRequest, DispatcherError, Report, ToAgent, ToDispatcher};
use super::object::{Id, NodeDescription, NodeKey, Role, Task, TaskKey};
use super::rules::Rules;
use crate::engine::{Duration, Stream, Time};
use crate::net::HostId;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Timeout for a call to a manager, including heartbeats and registration.
pub const CALL_TIMEOUT: Duration = Duration::from_secs(5);
/// After each failed session, the reconnect backoff doubles and grows by this much.
const BACKOFF_STEP: Duration = Duration::from_millis(100);
/// Upper bound of the reconnect backoff.
const BACKOFF_MAX: Duration = Duration::from_secs(8);

/// An agent timer. The number identifies its generation, so that stale timers are ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum AgentTimer {
    /// Open a session.
    Connect(u32) = 0,
    /// The registration timed out.
    RegisterTimeout(u32) = 1,
    /// Send a heartbeat.
    Heartbeat(u32) = 2,
    /// A heartbeat timed out.
    CallTimeout(u32) = 3,
    /// Retry a task's step.
    Task(TaskKey, u32) = 4,
}

/// The agent's outputs.
#[derive(Clone, Debug, Default)]
pub struct AgentOutbox {
    /// Messages to send, each with the host of its manager.
    pub sends: Vec<(HostId, ToDispatcher)>,
    /// Timers to set.
    pub timers: Vec<(Time, AgentTimer)>,
    /// Operations for the engine.
    pub actions: Vec<Action>,
    /// The managers changed (the daemon shows them in `docker info`).
    pub managers_changed: bool,
    /// The node's desired role, set on each new session and on each change.
    pub desired_role: Option<Role>,
    /// Log subscriptions to start or end.
    pub logs: Vec<SubscriptionChange>,
}

/// A node's agent. It runs as long as the daemon does.
#[derive(Clone, Debug)]
pub struct Agent {
    /// The node's key.
    pub node: NodeKey,
    id: Id,
    addr: Ipv4Addr,
    description: Arc<NodeDescription>,
    /// The known managers. An agent on a manager node uses only the local one.
    pub remotes: Remotes,
    local_manager: Option<HostId>,
    rng: Stream,
    /// The rules of the run. The host sets them before each call.
    pub(crate) rules: Rules,
    session: Session,
    /// Why a session has just failed. The host takes it for its journal.
    pub(crate) failure: Option<SessionFailure>,
    /// Whether it has opened a session since the daemon started.
    registered: bool,
    backoff: Duration,
    /// When the next session's connection was dialled. SwarmKit dials before it waits out the backoff.
    dialled: Time,
    /// The length of that backoff, during which the handshakes proceed.
    pub(crate) head_start: Duration,
    /// Whether that connection was to the local manager, which has stopped since.
    dialled_closed: bool,
    /// When a manager last responded. The node's network keys are current as of this time.
    pub heard: Time,
    /// Incremented for each connection attempt, session and heartbeat, to detect stale timers.
    generation: u32,
    /// The currently assigned tasks.
    pub tasks: BTreeMap<TaskKey, AgentTask>,
    pending_reports: BTreeMap<TaskKey, Report>,
    reports_in_flight: Option<(u64, Vec<(TaskKey, Report)>)>,
    report_number: u64,
    /// The log subscriptions already received. A repeated one is ignored, even if its first stream broke.
    subscriptions: BTreeSet<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Session {
    Waiting,
    Registering { manager: HostId },
    Open { manager: HostId, id: u64, sequence: u64, heartbeat_in_flight: bool },
}

/// Why a session ended, or could not be opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SessionFailure {
    RegistrationTimeout,
    HeartbeatTimeout,
    /// The connection failed, or the manager refused or closed the session.
    Disconnected,
}

impl Agent {
    /// Replaces the random number stream.
    #[cfg(feature = "internals")]
    pub fn reseed(&mut self, stream: Stream) {
        self.rng = stream;
    }

    /// Starts the agent with the tasks restored from disk.
    #[allow(clippy::too_many_arguments, reason = "all of them are facts of the node")]
    pub fn start(
        node: NodeKey,
        id: Id,
        addr: Ipv4Addr,
        description: Arc<NodeDescription>,
        remotes: Remotes,
        local_manager: Option<HostId>,
        stream: Stream,
        tasks: BTreeMap<TaskKey, AgentTask>,
        now: Time,
        out: &mut AgentOutbox,
    ) -> Self {
        let mut agent = Self {
            node,
            id,
            addr,
            description,
            remotes,
            local_manager,
            rng: stream,
            rules: Rules::CURRENT,
            session: Session::Waiting,
            registered: false,
            backoff: Duration::ZERO,
            dialled: now,
            head_start: Duration::ZERO,
            failure: None,
            dialled_closed: false,
            heard: Time::ZERO,
            generation: 0,
            tasks,
            pending_reports: BTreeMap::new(),
            reports_in_flight: None,
            report_number: 0,
            subscriptions: BTreeSet::new(),
        };
        out.timers.push((now, AgentTimer::Connect(0)));
        let keys: Vec<_> = agent.tasks.keys().copied().collect();
        for key in keys {
            agent.step_task(key, now, out);
        }
        agent
    }

    /// Whether the agent has opened a session since the daemon started. The node is not ready before that, and stays
    /// ready even if later registrations fail.
    pub fn has_registered(&self) -> bool {
        self.registered
    }

    /// The manager and ID of the open session.
    pub fn session(&self) -> Option<(HostId, u64)> {
        match self.session {
            Session::Open { manager, id, .. } => Some((manager, id)),
            _ => None,
        }
    }

    /// The manager of the open session.
    pub fn manager(&self) -> Option<HostId> {
        self.session().map(|(manager, _)| manager)
    }

    /// Whether the open or pending session uses the manager on `host`.
    pub fn speaks_with(&self, host: HostId) -> bool {
        matches!(self.session, Session::Registering { manager } | Session::Open { manager, .. } if manager == host)
    }

    /// Sets or clears the local manager, which the agent always prefers. Clearing it ends a session that uses it.
    pub fn set_own_manager(&mut self, local: Option<HostId>, now: Time, out: &mut AgentOutbox) {
        let before = std::mem::replace(&mut self.local_manager, local);
        if let (Some(before), None) = (before, local)
            && self.speaks_with(before)
        {
            self.end_session(before, now, out);
        }
    }

    /// Notes that the local manager has stopped. An attempt that is waiting out its backoff has already chosen it, and
    /// will fail.
    pub(crate) fn close_local_connection(&mut self) {
        self.dialled_closed |= self.local_manager.is_some() && self.session == Session::Waiting;
    }

    /// The node's description has changed. As in SwarmKit, the agent reports it by opening a new session.
    pub(crate) fn set_description(&mut self, description: Arc<NodeDescription>, now: Time, out: &mut AgentOutbox) {
        self.description = description;
        if let Session::Registering { manager } | Session::Open { manager, .. } = self.session {
            self.end_session(manager, now, out);
        }
    }

    /// Picks the next manager to try: the local one, or else a known one by weight.
    pub fn choose_manager(&mut self) -> Option<HostId> {
        self.local_manager.or_else(|| self.remotes.choose(&mut self.rng))
    }

    /// Picks a known manager other than `own` by weight.
    pub(crate) fn choose_other_manager(&mut self, own: HostId) -> Option<HostId> {
        self.remotes.without(own).choose(&mut self.rng)
    }

    /// The timer that ends the pending registration early, at the time that `fails_at` derives from its dial.
    pub(crate) fn registration_failure(
        &self,
        fails_at: impl FnOnce(Time) -> Option<Time>,
    ) -> Option<(Time, AgentTimer)> {
        Some((fails_at(self.dialled)?, AgentTimer::RegisterTimeout(self.generation)))
    }

    /// Whether the timer is stale. Every acknowledged heartbeat leaves a stale timeout.
    pub(crate) fn is_stale(&self, timer: AgentTimer) -> bool {
        use AgentTimer::{CallTimeout, Connect, Heartbeat, RegisterTimeout};
        matches!(timer, Connect(generation) | RegisterTimeout(generation) | Heartbeat(generation) | CallTimeout(generation) if generation != self.generation)
    }

    /// Handles a timer.
    pub(crate) fn on_timer(&mut self, timer: AgentTimer, now: Time, out: &mut AgentOutbox) {
        match timer {
            _ if self.is_stale(timer) => {}
            AgentTimer::Connect(_) if self.session == Session::Waiting => self.connect(now, out),
            AgentTimer::RegisterTimeout(_) => {
                if let Session::Registering { manager } = self.session {
                    // The same timer fires early if there is no route to the manager.
                    let timed_out = now >= self.dialled + self.head_start + CALL_TIMEOUT;
                    let failure =
                        if timed_out { SessionFailure::RegistrationTimeout } else { SessionFailure::Disconnected };
                    self.fail_session(manager, failure, now, out);
                }
            }
            AgentTimer::Heartbeat(_) => self.send_heartbeat(now, out),
            AgentTimer::CallTimeout(_) => {
                if let Session::Open { manager, heartbeat_in_flight: true, .. } = self.session {
                    self.fail_session(manager, SessionFailure::HeartbeatTimeout, now, out);
                }
            }
            AgentTimer::Task(key, generation) if self.tasks.get_mut(&key).is_some_and(|task| task.wake(generation)) => {
                self.step_task(key, now, out);
            }
            _ => {}
        }
    }

    fn connect(&mut self, now: Time, out: &mut AgentOutbox) {
        if std::mem::take(&mut self.dialled_closed) {
            return self.retry(now, out);
        }
        let Some(manager) = self.choose_manager() else {
            return self.retry(now, out);
        };
        self.generation += 1;
        self.session = Session::Registering { manager };
        out.timers.push((now + CALL_TIMEOUT, AgentTimer::RegisterTimeout(self.generation)));
        out.sends.push((
            manager,
            ToDispatcher::Register {
                node: self.node,
                id: self.id,
                addr: self.addr,
                description: self.description.clone(),
                presented: None,
            },
        ));
    }

    fn retry(&mut self, now: Time, out: &mut AgentOutbox) {
        self.generation += 1;
        self.session = Session::Waiting;
        self.dialled = now;
        self.backoff = (BACKOFF_STEP + self.backoff * 2).min(BACKOFF_MAX);
        self.head_start = self.rng.between(Duration::ZERO, self.backoff);
        out.timers.push((now + self.head_start, AgentTimer::Connect(self.generation)));
    }

    fn fail_session(&mut self, manager: HostId, failure: SessionFailure, now: Time, out: &mut AgentOutbox) {
        self.failure = Some(failure);
        self.end_session(manager, now, out);
    }

    fn end_session(&mut self, manager: HostId, now: Time, out: &mut AgentOutbox) {
        self.remotes.observe(manager, false);
        // Requeue unacknowledged status updates, unless a newer one is already queued.
        if let Some((_, reports)) = self.reports_in_flight.take() {
            for (key, report) in reports {
                self.pending_reports.entry(key).or_insert(report);
            }
        }
        self.retry(now, out);
    }

    fn send_heartbeat(&mut self, now: Time, out: &mut AgentOutbox) {
        if let Session::Open { manager, id, ref mut heartbeat_in_flight, .. } = self.session {
            *heartbeat_in_flight = true;
            out.sends.push((manager, ToDispatcher::Heartbeat { node: self.node, session: id }));
            out.timers.push((now + CALL_TIMEOUT, AgentTimer::CallTimeout(self.generation)));
        }
    }

    /// Accounts for skipped heartbeats: the last response came at `answered`, and the next heartbeat was or will be
    /// `sent`. Returns the timer that is pending at `now`.
    pub(crate) fn catch_up(&mut self, answered: Option<Time>, sent: Time, now: Time) -> (Time, AgentTimer) {
        self.heard = answered.unwrap_or(self.heard);
        match &mut self.session {
            Session::Open { heartbeat_in_flight, .. } if sent <= now => {
                *heartbeat_in_flight = true;
                (sent + CALL_TIMEOUT, AgentTimer::CallTimeout(self.generation))
            }
            _ => (sent, AgentTimer::Heartbeat(self.generation)),
        }
    }

    /// Sends an attachment request for a standalone container. It is dropped if there is no session.
    pub fn guest(&self, request: AttachmentRequest, out: &mut AgentOutbox) {
        if let Session::Open { manager, id, .. } = self.session {
            out.sends.push((manager, ToDispatcher::Attach { node: self.node, session: id, order: request }));
        }
    }

    /// Handles a reset or refused connection to a manager.
    pub fn reset(&mut self, host: HostId, now: Time, out: &mut AgentOutbox) {
        match self.session {
            Session::Registering { manager } | Session::Open { manager, .. } if manager == host => {
                self.fail_session(manager, SessionFailure::Disconnected, now, out);
            }
            _ => {}
        }
    }

    /// Handles a message from the dispatcher.
    pub fn receive(&mut self, message: &ToAgent, now: Time, out: &mut AgentOutbox) {
        match message {
            ToAgent::Registered { session, managers, role, attachments, container_attachments, .. } => {
                let Session::Registering { manager } = self.session else { return };
                self.generation += 1;
                (self.backoff, self.heard) = (Duration::ZERO, now);
                self.session = Session::Open { manager, id: *session, sequence: 0, heartbeat_in_flight: false };
                self.registered = true;
                self.remotes.replace(managers);
                out.managers_changed = true;
                out.desired_role = Some(*role);
                out.actions.push(Action::Attach(attachments.clone(), container_attachments.clone()));
                // A new session reports the status of every task.
                for (&key, task) in &self.tasks {
                    self.pending_reports.insert(key, task.report());
                }
                self.send_heartbeat(now, out);
                self.send_reports(out);
            }
            ToAgent::HeartbeatDone { session, period } => {
                if let Session::Open { id, ref mut heartbeat_in_flight, .. } = self.session
                    && id == *session
                {
                    *heartbeat_in_flight = false;
                    self.heard = now;
                    self.generation += 1;
                    out.timers.push((now + *period, AgentTimer::Heartbeat(self.generation)));
                }
            }
            ToAgent::ReportsDone { session, number } => {
                if matches!(self.session, Session::Open { id, .. } if id == *session)
                    && self.reports_in_flight.as_ref().is_some_and(|(current, _)| current == number)
                {
                    self.reports_in_flight = None;
                    self.send_reports(out);
                }
            }
            // Handled by the host.
            ToAgent::NotAttached { .. } => {}
            ToAgent::Attachments { session, attachments, container_attachments } => {
                if matches!(self.session, Session::Open { id, .. } if id == *session) {
                    out.actions.push(Action::Attach(attachments.clone(), container_attachments.clone()));
                }
            }
            ToAgent::Assignments { session, sequence, complete, tasks, removed, files, gone: removed_files } => {
                let Session::Open { manager, id, sequence: ref mut last, .. } = self.session else { return };
                if id != *session {
                    return;
                }
                if *sequence != *last + 1 {
                    return self.end_session(manager, now, out);
                }
                *last = *sequence;
                // Provide secrets and configs before the tasks that need them.
                if *complete || !files.is_empty() || !removed_files.is_empty() {
                    let (complete, files, removed_files) = (*complete, files.clone(), removed_files.clone());
                    out.actions.push(Action::Provide { complete, files, gone: removed_files });
                }
                self.assign(*complete, tasks, removed, now, out);
            }
            // Handled by the host, which owns the certificate.
            ToAgent::Certificate { .. } => {}
            ToAgent::DesiredRole { session, role } => {
                if matches!(self.session, Session::Open { id, .. } if id == *session) {
                    out.desired_role = Some(*role);
                }
            }
            ToAgent::Managers { session, managers } => {
                if matches!(self.session, Session::Open { id, .. } if id == *session) {
                    self.remotes.replace(managers);
                    out.managers_changed = true;
                }
            }
            ToAgent::Logs { session, order: change } => {
                let is_duplicate = match change {
                    SubscriptionChange::Subscribe(message) => !self.subscriptions.insert(message.id),
                    SubscriptionChange::Close(id) => !self.subscriptions.remove(id),
                };
                if !is_duplicate && self.session().is_some_and(|(_, id)| id == *session) {
                    out.logs.push(change.clone());
                }
            }
            ToAgent::Refused { session, refusal } => self.on_refused(*session, *refusal, now, out),
            ToAgent::Closed { session } => {
                if let Session::Open { manager, id, .. } = self.session
                    && id == *session
                {
                    self.fail_session(manager, SessionFailure::Disconnected, now, out);
                }
            }
        }
    }

    /// Reopens the session immediately, to send information that only a registration carries.
    pub fn register_again(&mut self, now: Time, out: &mut AgentOutbox) {
        if let Session::Open { .. } = self.session {
            if let Some((_, reports)) = self.reports_in_flight.take() {
                for (key, report) in reports {
                    self.pending_reports.entry(key).or_insert(report);
                }
            }
            self.generation += 1;
            self.session = Session::Waiting;
            self.head_start = Duration::ZERO;
            out.timers.push((now, AgentTimer::Connect(self.generation)));
        }
    }

    fn on_refused(&mut self, session: u64, error: DispatcherError, now: Time, out: &mut AgentOutbox) {
        match self.session {
            Session::Registering { manager } if session == 0 => {
                self.fail_session(manager, SessionFailure::Disconnected, now, out)
            }
            Session::Open { manager, id, .. } if session == id || error == DispatcherError::NoLeader => {
                self.fail_session(manager, SessionFailure::Disconnected, now, out);
            }
            _ => {}
        }
    }

    #[inline(never)]
    fn assign(&mut self, complete: bool, tasks: &[Arc<Task>], removed: &[TaskKey], now: Time, out: &mut AgentOutbox) {
        for task in tasks {
            // After force-new-cluster, the key may belong to a different task.
            if self.tasks.get(&task.key).is_some_and(|existing| existing.task().id != task.id)
                && let Some(existing) = self.tasks.remove(&task.key)
            {
                self.pending_reports.remove(&task.key);
                existing.forget(out);
            }
            match self.tasks.get_mut(&task.key) {
                Some(existing) => {
                    if existing.update(task, now, out) {
                        self.step_task(task.key, now, out);
                    }
                }
                // Ignore a task that terminated before this agent received it.
                None if task.status.state.is_terminal() => {}
                None => {
                    self.tasks.insert(task.key, AgentTask::new(task.clone(), now));
                    self.queue_report(task.key);
                    self.step_task(task.key, now, out);
                }
            }
        }
        let unassigned: Vec<TaskKey> = if complete {
            self.tasks.keys().filter(|key| !tasks.iter().any(|task| task.key == **key)).copied().collect()
        } else {
            removed.to_vec()
        };
        for key in unassigned {
            if let Some(task) = self.tasks.remove(&key) {
                self.pending_reports.remove(&key);
                task.forget(out);
            }
        }
        self.send_reports(out);
    }

    /// Handles the result of a container operation, or the container's exit.
    pub fn outcome(&mut self, key: TaskKey, operation: u32, outcome: Outcome, now: Time, out: &mut AgentOutbox) {
        let Some(task) = self.tasks.get_mut(&key) else { return };
        if task.outcome(operation, outcome, now, out) {
            self.step_task(key, now, out);
        }
        self.queue_report(key);
        self.send_reports(out);
    }

    fn step_task(&mut self, key: TaskKey, now: Time, out: &mut AgentOutbox) {
        if let Some(task) = self.tasks.get_mut(&key) {
            if self.rules.unstarted_tasks_pause {
                task.pause_if_unstarted(now, out);
            }
            if task.step(now, out) {
                self.queue_report(key);
            }
        }
        self.send_reports(out);
    }

    fn queue_report(&mut self, key: TaskKey) {
        if let Some(task) = self.tasks.get_mut(&key)
            && task.take_status_changed()
        {
            self.pending_reports.insert(key, task.report());
        }
    }

    fn send_reports(&mut self, out: &mut AgentOutbox) {
        let Session::Open { manager, id, .. } = self.session else { return };
        if self.reports_in_flight.is_some() || self.pending_reports.is_empty() {
            return;
        }
        let reports: Vec<_> = std::mem::take(&mut self.pending_reports).into_iter().collect();
        self.report_number += 1;
        self.reports_in_flight = Some((self.report_number, reports.clone()));
        out.sends.push((
            manager,
            ToDispatcher::Reports { node: self.node, session: id, number: self.report_number, reports },
        ));
    }
}
