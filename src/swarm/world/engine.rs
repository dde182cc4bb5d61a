//! Connects a host to its container engine, and executes the outputs of each engine step.

use super::event::Event;
use super::record::TraceEvent;
use super::{Env, Host};
use crate::swarm::agent::Outcome;
use crate::swarm::daemon::{ContainerEvent, Engine, EngineContext, EngineOutbox};
use std::sync::Arc;

impl Host {
    /// Runs one step of the engine and executes its outputs.
    pub fn engine_do(
        &mut self,
        env: &mut Env,
        step: impl FnOnce(&mut Engine, &mut EngineContext<'_>, &mut EngineOutbox),
    ) {
        let mut out = env.engine_outbox.take().unwrap_or_default();
        self.with_daemon(env, |daemon| daemon.step_engine(&mut out, step));
        self.engine_outputs(out, env);
    }

    /// Executes the outputs in the outbox, and keeps its allocation for reuse.
    pub(super) fn engine_outputs(&mut self, mut out: Box<EngineOutbox>, env: &mut Env) {
        self.engine.assumptions.drain(..).for_each(|message| env.assume(message));
        self.engine.tell_provision(env.kernel.now(), &mut out);
        for (at, timer) in out.timers.drain(..) {
            // Timers that expired while the daemon was paused fire now.
            let at = at.max(env.kernel.now());
            env.kernel.schedule(at, Event::Engine(self.id, timer));
        }
        for event in out.container_events.drain(..) {
            env.record(match event {
                ContainerEvent::Started(name, ports) => TraceEvent::ContainerStarted { host: self.id, name, ports },
                ContainerEvent::Ended { name, code, oom, asked: requested } => {
                    TraceEvent::ContainerEnded { host: self.id, name, code, oom, asked: requested }
                }
                ContainerEvent::Health(name, healthy) => TraceEvent::ContainerHealth { host: self.id, name, healthy },
            });
        }
        while let Some((task, database)) = self.engine.opened.pop() {
            Arc::make_mut(&mut env.databases).record(self, task, database, env.kernel.now());
        }
        for (client, number, response) in out.answers.drain(..) {
            env.answer(client, number, response.map_err(Into::into));
        }
        for (subscription, lines, done) in std::mem::take(&mut out.published) {
            self.publish_logs(subscription, lines, done, env);
        }
        self.follow_networks(env);
        for (container, step) in out.sandboxes.drain(..) {
            self.on_sandbox_event(container, step, env);
        }
        let events = std::mem::take(&mut out.events);
        if !events.is_empty() {
            env.sync_cpu(self);
        }
        self.events_happened(events, env);
        for (task, operation, outcome) in out.outcomes.drain(..) {
            if matches!(outcome, Outcome::Refused(_) | Outcome::StartFailed(_)) {
                self.engine.provision.release(task);
            }
            self.agent_do(env, |agent, now, out| agent.outcome(task, operation, outcome, now, out));
        }
        env.engine_outbox = Some(out);
    }
}
