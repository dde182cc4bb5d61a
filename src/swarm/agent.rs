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
pub use task::{Action, AgentTask, Outcome};

use super::dispatcher::protocol::LogOrder;
use super::dispatcher::{GuestOrder, Refusal, Report, ToAgent, ToDispatcher};
use super::object::{Id, NodeDescription, NodeKey, Role, Task, TaskKey};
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
pub enum AgentAlarm {
    /// Open a session.
    Connect(u32),
    /// The registration timed out.
    RegisterTimeout(u32),
    /// Send a heartbeat.
    Heartbeat(u32),
    /// A heartbeat timed out.
    CallTimeout(u32),
    /// Retry a task's step.
    Task(TaskKey, u32),
}

/// The agent's outputs.
#[derive(Clone, Debug, Default)]
pub struct AgentOutbox {
    /// Messages to send, each with the host of its manager.
    pub sends: Vec<(HostId, ToDispatcher)>,
    /// Timers to set.
    pub alarms: Vec<(Time, AgentAlarm)>,
    /// Operations for the engine.
    pub actions: Vec<Action>,
    /// The managers changed (the daemon shows them in `docker info`).
    pub managers_changed: bool,
    /// The node's desired role, set on each new session and on each change.
    pub desired_role: Option<Role>,
    /// Log subscriptions to start or end.
    pub logs: Vec<LogOrder>,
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
    own_manager: Option<HostId>,
    stream: Stream,
    session: Session,
    /// Whether it has opened a session since the daemon started.
    registered: bool,
    backoff: Duration,
    /// When a manager last responded. The node's network keys are current as of this time.
    pub heard: Time,
    /// Incremented for each connection attempt, session and heartbeat, to detect stale timers.
    stamp: u32,
    /// The currently assigned tasks.
    pub tasks: BTreeMap<TaskKey, AgentTask>,
    news: BTreeMap<TaskKey, Report>,
    reporting: Option<(u64, Vec<(TaskKey, Report)>)>,
    report_number: u64,
    /// The log subscriptions already received. A repeated one is ignored, even if its first stream broke.
    subscriptions: BTreeSet<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Session {
    Waiting,
    Registering { manager: HostId },
    Open { manager: HostId, id: u64, sequence: u64, beating: bool },
}

impl Agent {
    /// Replaces the random number stream.
    #[cfg(any(test, feature = "mutants"))]
    pub fn redraw(&mut self, stream: Stream) {
        self.stream = stream;
    }

    /// Starts the agent with the tasks restored from disk.
    #[allow(clippy::too_many_arguments, reason = "all of them are facts of the node")]
    pub fn start(
        node: NodeKey,
        id: Id,
        addr: Ipv4Addr,
        description: Arc<NodeDescription>,
        remotes: Remotes,
        own_manager: Option<HostId>,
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
            own_manager,
            stream,
            session: Session::Waiting,
            registered: false,
            backoff: Duration::ZERO,
            heard: Time::ZERO,
            stamp: 0,
            tasks,
            news: BTreeMap::new(),
            reporting: None,
            report_number: 0,
            subscriptions: BTreeSet::new(),
        };
        out.alarms.push((now, AgentAlarm::Connect(0)));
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
    pub fn set_own_manager(&mut self, own: Option<HostId>, now: Time, out: &mut AgentOutbox) {
        let before = std::mem::replace(&mut self.own_manager, own);
        if let (Some(before), None) = (before, own)
            && self.speaks_with(before)
        {
            self.end_session(before, now, out);
        }
    }

    /// The node's description has changed. As in SwarmKit, the agent reports it by opening a new session.
    pub(crate) fn describe(&mut self, description: Arc<NodeDescription>, now: Time, out: &mut AgentOutbox) {
        self.description = description;
        if let Session::Registering { manager } | Session::Open { manager, .. } = self.session {
            self.end_session(manager, now, out);
        }
    }

    /// Picks the next manager to try: the local one, or else a known one by weight.
    pub fn choose_manager(&mut self) -> Option<HostId> {
        self.own_manager.or_else(|| self.remotes.choose(&mut self.stream))
    }

    /// Whether the timer is stale. Every acknowledged heartbeat leaves a stale timeout.
    pub(crate) fn ignores(&self, alarm: AgentAlarm) -> bool {
        use AgentAlarm::{CallTimeout, Connect, Heartbeat, RegisterTimeout};
        matches!(alarm, Connect(stamp) | RegisterTimeout(stamp) | Heartbeat(stamp) | CallTimeout(stamp) if stamp != self.stamp)
    }

    /// Handles a timer.
    pub fn alarm(&mut self, alarm: AgentAlarm, now: Time, out: &mut AgentOutbox) {
        match alarm {
            _ if self.ignores(alarm) => {}
            AgentAlarm::Connect(_) if self.session == Session::Waiting => self.connect(now, out),
            AgentAlarm::RegisterTimeout(_) => {
                if let Session::Registering { manager } = self.session {
                    self.end_session(manager, now, out);
                }
            }
            AgentAlarm::Heartbeat(_) => self.beat(now, out),
            AgentAlarm::CallTimeout(_) => {
                if let Session::Open { manager, beating: true, .. } = self.session {
                    self.end_session(manager, now, out);
                }
            }
            AgentAlarm::Task(key, stamp) if self.tasks.get_mut(&key).is_some_and(|task| task.wake(stamp)) => {
                self.step_task(key, now, out);
            }
            _ => {}
        }
    }

    fn connect(&mut self, now: Time, out: &mut AgentOutbox) {
        let Some(manager) = self.choose_manager() else {
            return self.retry(now, out);
        };
        self.stamp += 1;
        self.session = Session::Registering { manager };
        out.alarms.push((now + CALL_TIMEOUT, AgentAlarm::RegisterTimeout(self.stamp)));
        out.sends.push((
            manager,
            ToDispatcher::Register {
                node: self.node,
                id: self.id,
                addr: self.addr,
                description: self.description.clone(),
                shown: None,
            },
        ));
    }

    fn retry(&mut self, now: Time, out: &mut AgentOutbox) {
        self.stamp += 1;
        self.session = Session::Waiting;
        self.backoff = (BACKOFF_STEP + self.backoff * 2).min(BACKOFF_MAX);
        let wait = self.stream.between(Duration::ZERO, self.backoff);
        out.alarms.push((now + wait, AgentAlarm::Connect(self.stamp)));
    }

    fn end_session(&mut self, manager: HostId, now: Time, out: &mut AgentOutbox) {
        self.remotes.observe(manager, false);
        // Requeue unacknowledged status updates, unless a newer one is already queued.
        if let Some((_, reports)) = self.reporting.take() {
            for (key, report) in reports {
                self.news.entry(key).or_insert(report);
            }
        }
        self.retry(now, out);
    }

    fn beat(&mut self, now: Time, out: &mut AgentOutbox) {
        if let Session::Open { manager, id, ref mut beating, .. } = self.session {
            *beating = true;
            out.sends.push((manager, ToDispatcher::Heartbeat { node: self.node, session: id }));
            out.alarms.push((now + CALL_TIMEOUT, AgentAlarm::CallTimeout(self.stamp)));
        }
    }

    /// Sends an attachment request for a standalone container. It is dropped if there is no session.
    pub fn guest(&self, order: GuestOrder, out: &mut AgentOutbox) {
        if let Session::Open { manager, id, .. } = self.session {
            out.sends.push((manager, ToDispatcher::Guest { node: self.node, session: id, order }));
        }
    }

    /// Handles a reset or refused connection to a manager.
    pub fn reset(&mut self, host: HostId, now: Time, out: &mut AgentOutbox) {
        match self.session {
            Session::Registering { manager } | Session::Open { manager, .. } if manager == host => {
                self.end_session(manager, now, out);
            }
            _ => {}
        }
    }

    /// Handles a message from the dispatcher.
    pub fn receive(&mut self, message: &ToAgent, now: Time, out: &mut AgentOutbox) {
        match message {
            ToAgent::Registered { session, managers, role, attachments, guests, .. } => {
                let Session::Registering { manager } = self.session else { return };
                self.stamp += 1;
                (self.backoff, self.heard) = (Duration::ZERO, now);
                self.session = Session::Open { manager, id: *session, sequence: 0, beating: false };
                self.registered = true;
                self.remotes.replace(managers);
                out.managers_changed = true;
                out.desired_role = Some(*role);
                out.actions.push(Action::Attach(attachments.clone(), guests.clone()));
                // A new session reports the status of every task.
                for (&key, task) in &self.tasks {
                    self.news.insert(key, task.report());
                }
                self.beat(now, out);
                self.report(out);
            }
            ToAgent::HeartbeatDone { session, period } => {
                if let Session::Open { id, ref mut beating, .. } = self.session
                    && id == *session
                {
                    *beating = false;
                    self.heard = now;
                    self.stamp += 1;
                    out.alarms.push((now + *period, AgentAlarm::Heartbeat(self.stamp)));
                }
            }
            ToAgent::ReportsDone { session, number } => {
                if matches!(self.session, Session::Open { id, .. } if id == *session)
                    && self.reporting.as_ref().is_some_and(|(current, _)| current == number)
                {
                    self.reporting = None;
                    self.report(out);
                }
            }
            // Handled by the host.
            ToAgent::NotAttached { .. } => {}
            ToAgent::Attachments { session, attachments, guests } => {
                if matches!(self.session, Session::Open { id, .. } if id == *session) {
                    out.actions.push(Action::Attach(attachments.clone(), guests.clone()));
                }
            }
            ToAgent::Assignments { session, sequence, complete, tasks, removed, files, gone } => {
                let Session::Open { manager, id, sequence: ref mut last, .. } = self.session else { return };
                if id != *session {
                    return;
                }
                if *sequence != *last + 1 {
                    return self.end_session(manager, now, out);
                }
                *last = *sequence;
                // Provide secrets and configs before the tasks that need them.
                if *complete || !files.is_empty() || !gone.is_empty() {
                    let (complete, files, gone) = (*complete, files.clone(), gone.clone());
                    out.actions.push(Action::Provide { complete, files, gone });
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
            ToAgent::Logs { session, order } => {
                let known = match order {
                    LogOrder::Subscribe(message) => !self.subscriptions.insert(message.id),
                    LogOrder::Close(id) => !self.subscriptions.remove(id),
                };
                if !known && self.session().is_some_and(|(_, id)| id == *session) {
                    out.logs.push(order.clone());
                }
            }
            ToAgent::Refused { session, refusal } => self.refused(*session, *refusal, now, out),
            ToAgent::Closed { session } => {
                if let Session::Open { manager, id, .. } = self.session
                    && id == *session
                {
                    self.end_session(manager, now, out);
                }
            }
        }
    }

    /// Reopens the session immediately, to send information that only a registration carries.
    pub fn register_again(&mut self, now: Time, out: &mut AgentOutbox) {
        if let Session::Open { .. } = self.session {
            if let Some((_, reports)) = self.reporting.take() {
                for (key, report) in reports {
                    self.news.entry(key).or_insert(report);
                }
            }
            self.stamp += 1;
            self.session = Session::Waiting;
            out.alarms.push((now, AgentAlarm::Connect(self.stamp)));
        }
    }

    fn refused(&mut self, session: u64, refusal: Refusal, now: Time, out: &mut AgentOutbox) {
        match self.session {
            Session::Registering { manager } if session == 0 => self.end_session(manager, now, out),
            Session::Open { manager, id, .. } if session == id || refusal == Refusal::NoLeader => {
                self.end_session(manager, now, out);
            }
            _ => {}
        }
    }

    #[inline(never)]
    fn assign(&mut self, complete: bool, tasks: &[Arc<Task>], removed: &[TaskKey], now: Time, out: &mut AgentOutbox) {
        for task in tasks {
            // After force-new-cluster, the key may belong to a different task.
            if self.tasks.get(&task.key).is_some_and(|known| known.task().id != task.id)
                && let Some(known) = self.tasks.remove(&task.key)
            {
                self.news.remove(&task.key);
                known.forget(out);
            }
            match self.tasks.get_mut(&task.key) {
                Some(known) => {
                    if known.update(task, now, out) {
                        self.step_task(task.key, now, out);
                    }
                }
                // Ignore a task that terminated before this agent received it.
                None if task.status.state.is_terminal() => {}
                None => {
                    self.tasks.insert(task.key, AgentTask::new(task.clone(), now));
                    self.news_of(task.key);
                    self.step_task(task.key, now, out);
                }
            }
        }
        let gone: Vec<TaskKey> = if complete {
            self.tasks.keys().filter(|key| !tasks.iter().any(|task| task.key == **key)).copied().collect()
        } else {
            removed.to_vec()
        };
        for key in gone {
            if let Some(task) = self.tasks.remove(&key) {
                self.news.remove(&key);
                task.forget(out);
            }
        }
        self.report(out);
    }

    /// Handles the result of a container operation, or the container's exit.
    pub fn outcome(&mut self, key: TaskKey, operation: u32, outcome: Outcome, now: Time, out: &mut AgentOutbox) {
        let Some(task) = self.tasks.get_mut(&key) else { return };
        if task.outcome(operation, outcome, now, out) {
            self.step_task(key, now, out);
        }
        self.news_of(key);
        self.report(out);
    }

    fn step_task(&mut self, key: TaskKey, now: Time, out: &mut AgentOutbox) {
        if let Some(task) = self.tasks.get_mut(&key)
            && task.step(now, out)
        {
            self.news_of(key);
        }
        self.report(out);
    }

    fn news_of(&mut self, key: TaskKey) {
        if let Some(task) = self.tasks.get_mut(&key)
            && task.take_news()
        {
            self.news.insert(key, task.report());
        }
    }

    fn report(&mut self, out: &mut AgentOutbox) {
        let Session::Open { manager, id, .. } = self.session else { return };
        if self.reporting.is_some() || self.news.is_empty() {
            return;
        }
        let reports: Vec<_> = std::mem::take(&mut self.news).into_iter().collect();
        self.report_number += 1;
        self.reporting = Some((self.report_number, reports.clone()));
        out.sends.push((
            manager,
            ToDispatcher::Reports { node: self.node, session: id, number: self.report_number, reports },
        ));
    }
}
