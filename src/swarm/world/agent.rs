//! Connects a host to its agent: delivers packets and timers, and carries out the agent's outputs.

use super::event::{Body, Event};
use super::record::TraceEvent;
use super::{Env, Host};
use crate::engine::Time;
use crate::net::{Boot, HostId};
use crate::swarm::agent::{Agent, AgentOutbox, AgentTimer, SessionFailure};
use crate::swarm::dispatcher::{Route, ToAgent, ToDispatcher};
use crate::swarm::manager::context::no_leader;
use std::collections::VecDeque;
use std::sync::Arc;

/// The latest failures of a host's sessions, for its journal. They are not events, because an agent without a manager
/// fails every few seconds for as long as a run lasts.
#[derive(Clone, Debug, Default)]
pub(crate) struct SessionFailures(Arc<VecDeque<(Time, SessionFailure)>>);

impl SessionFailures {
    const LIMIT: usize = 100;

    #[cold]
    fn push(&mut self, at: Time, failure: SessionFailure) {
        // A ready-made swarm starts all its agents before it has a leader, which a real one never does.
        if at < Time::ZERO {
            return;
        }
        let failures = Arc::make_mut(&mut self.0);
        if failures.len() == Self::LIMIT {
            failures.pop_front();
        }
        failures.push_back((at, failure));
    }

    /// Oldest first.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (Time, SessionFailure)> {
        self.0.iter().copied()
    }
}

impl Host {
    /// Notifies an agent that this manager has no leader to relay to.
    pub fn refuse_agent(&mut self, agent: HostId, env: &mut Env) {
        env.send(self.id, self.boot, agent, None, no_leader(agent));
    }

    pub(super) fn relay_to_agent(&mut self, from: HostId, route: Route, message: &ToAgent, env: &mut Env) {
        if route.host != self.id {
            env.send(self.id, self.boot, route.host, None, Body::ToAgent { route, message: message.clone() });
            return;
        }
        // Ignore late messages from a manager that the agent is no longer connected to.
        let manager = route.via.unwrap_or(from);
        if self.agent.as_ref().is_some_and(|agent| agent.speaks_with(manager) || from == manager) {
            self.agent_do(env, |agent, now, out| agent.receive(message, now, out));
            match message {
                ToAgent::Registered { certificate, .. } => {
                    self.update_certificate(certificate, env);
                    let first = std::mem::take(&mut self.restore_pending);
                    self.restore_attachments(first, env);
                }
                ToAgent::Certificate { certificate, .. } => self.update_certificate(certificate, env),
                ToAgent::Attachments { .. } => self.attachments_changed(false, env),
                ToAgent::NotAttached { container, network, error, .. } => {
                    self.attachment_refused(*container, network, error, env);
                }
                _ => {}
            }
        }
    }

    pub(super) fn on_agent_timer(&mut self, boot: Boot, timer: AgentTimer, env: &mut Env) {
        if self.is_paused() {
            self.defer(Event::Agent(self.id, boot, timer));
        } else if self.is_current_boot(boot) {
            self.agent_do(env, |agent, now, out| agent.on_timer(timer, now, out));
        }
    }

    /// Runs `act` on the agent and carries out its outputs.
    pub fn agent_do(&mut self, env: &mut Env, act: impl FnOnce(&mut Agent, Time, &mut AgentOutbox)) {
        let Some(agent) = &mut self.agent else { return };
        agent.rules = env.rules;
        let session = agent.session();
        let had_session = session.is_some();
        let mut out = env.agent_outbox.take().unwrap_or_default();
        act(agent, env.kernel.now(), &mut out);
        if let Some(failure) = agent.failure.take() {
            self.session_failures.push(env.kernel.now(), failure);
        }
        let registered = !had_session && agent.session().is_some();
        if had_session && agent.session() != session {
            self.engine.close_logs();
        }
        self.apply_agent_outputs(&mut out, env);
        env.agent_outbox = Some(out);
        if registered {
            self.node_is_in(env);
        }
    }

    /// Carries out the agent's outputs.
    pub fn agent_drain(&mut self, mut out: AgentOutbox, env: &mut Env) {
        self.apply_agent_outputs(&mut out, env);
    }

    /// Empties the outbox, which keeps its capacity for the next event.
    fn apply_agent_outputs(&mut self, out: &mut AgentOutbox, env: &mut Env) {
        let now = env.kernel.now();
        for &(at, timer) in &out.timers {
            env.schedule_ranked(now.max(now + self.clock.timer(at - now)), Event::Agent(self.id, self.boot, timer));
        }
        out.timers.clear();
        for (manager, mut message) in out.sends.drain(..) {
            if let ToDispatcher::Register { presented, .. } = &mut message {
                *presented = self.disk.credentials.as_ref().map(|credentials| credentials.certificate);
                let no_route = |dialled| env.no_route_at(self.id, manager, dialled);
                if let Some((at, timer)) = self.agent.as_ref().and_then(|agent| agent.registration_failure(no_route)) {
                    env.kernel.schedule(at, Event::Agent(self.id, self.boot, timer));
                    env.record(TraceEvent::Dropped { from: self.id, to: manager });
                    continue;
                }
            }
            if let (ToDispatcher::Reports { reports, .. }, false) = (&mut message, self.clock.is_right()) {
                for (_, report) in reports {
                    report.timestamp = self.clock.wall(report.timestamp);
                }
            }
            let route = Route { host: self.id, via: None };
            env.send(self.id, self.boot, manager, None, Body::ToDispatcher { route, message });
        }
        if out.managers_changed || out.desired_role.is_some() || !out.actions.is_empty() || !out.logs.is_empty() {
            self.apply_local_actions(out, env);
        }
    }

    /// Carries out the agent's requests to the local daemon.
    #[inline(never)]
    fn apply_local_actions(&mut self, out: &mut AgentOutbox, env: &mut Env) {
        let AgentOutbox { actions, managers_changed, desired_role, logs, .. } = out;
        if std::mem::take(managers_changed)
            && let (Some(agent), Some(node)) = (&self.agent, &mut self.disk.node)
        {
            node.managers = agent.remotes.managers().collect();
        }
        for action in actions.drain(..) {
            if let crate::swarm::agent::Action::Start { task, .. } = &action {
                env.check_start(self.id, task);
            }
            self.engine_do(env, |engine, cx, out| engine.act(action, cx, out));
        }
        for request in logs.drain(..) {
            self.engine_do(env, |engine, cx, out| engine.log_order(&request, cx, out));
        }
        if let Some(role) = desired_role.take() {
            self.role_wanted(role, env);
        }
    }
}
