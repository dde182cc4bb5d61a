//! The life of a swarm node within its daemon: when it is ready, and whether it is restarted after a failure.
//!
//! Source: raft-and-security.md §3.7; moby `daemon/cluster/noderunner.go`.

use super::call::CallKind;
use super::{MANAGER_NOT_READY, NotStarted, StartBlocker};
use crate::net::HostId;
use crate::swarm::api::{ApiError, Request};
use crate::swarm::client::RequestId;
use crate::swarm::manager::SwarmFailure;
use crate::swarm::world::event::Event;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Env, Host};
use std::sync::Arc;

/// What the daemon knows about its swarm node. Starting the daemon, `init`, `join` and `unlock` begin it afresh.
#[derive(Clone, Debug, Default)]
pub(crate) struct NodeRun {
    /// Whether the agent has registered and, on a manager, the manager has started.
    pub(super) ready: bool,
    /// Whether the node has been restarted after a failure.
    pub(super) restarted: bool,
    /// Whether the daemon has discarded the node after a failed `--force-new-cluster`. It then acts as if it were in no
    /// swarm, although the state is still on disk.
    pub(crate) discarded: bool,
    /// The manager named in `swarm join`. A promotion asks it too, until the node restarts.
    pub(crate) joined_through: Option<HostId>,
    /// Requests that wait for a `swarm unlock`, which holds the daemon's control mutex until the node is ready.
    pub(super) blocked: Vec<(RequestId, Arc<Request>)>,
}

impl Host {
    /// Notes that the node is ready, if it is. It then stays ready, whatever happens to its session.
    pub(super) fn update_readiness(&mut self) {
        self.run.ready |= self.agent.as_ref().is_some_and(|agent| agent.has_registered()) && !self.role.is_joining();
    }

    /// Whether a `swarm unlock` has started the node and is waiting for it to be ready.
    pub(crate) fn is_unlocking(&self) -> bool {
        self.calls.values().any(|call| matches!(call.kind, CallKind::Unlock))
    }

    /// Serves the requests that waited for a `swarm unlock`.
    pub(super) fn resume_blocked(&mut self, env: &mut Env) {
        for (request_id, request) in std::mem::take(&mut self.run.blocked) {
            self.dispatch(request_id, &request, false, env);
        }
    }

    /// Stops the swarm node after a fatal error of its manager. Containers keep running. The daemon restarts the node,
    /// unless this was its first run and it never became ready.
    pub(in crate::swarm::world) fn on_swarm_failure(&mut self, error: Arc<str>, env: &mut Env) {
        let is_init = self.initialises();
        let api_error = match () {
            () if is_init => ApiError::new(500, &*error),
            () if self.is_unlocking() => ApiError::new(500, format!("swarm component could not be started: {error}")),
            () => ApiError::not_a_manager(503, MANAGER_NOT_READY),
        };
        let blocked = std::mem::take(&mut self.run.blocked);
        self.stop_swarm_node(&api_error, env);
        for peer in env.net.process_died(self.id) {
            env.reset_by(self.id, peer);
        }
        env.record(TraceEvent::SwarmStopped { host: self.id, error: error.clone() });
        env.changes.all();
        if is_init {
            // If the first start fails, no state is kept.
            return self.forget_swarm(env);
        }
        // A manager whose log has run out returns once space is freed. The model lets its daemon start meanwhile.
        let awaits_space = self.is_log_full(&env.rules) && self.disk.raft.is_some();
        if self.run.ready || awaits_space || self.run.restarted || !env.rules.failures_persist {
            let failure = SwarmFailure::after(self.broken.as_ref(), error);
            env.kernel.schedule_in(self.clock.timer(failure.restart_delay()), Event::SwarmUp(self.id, self.boot));
            self.broken = Some(failure);
            self.run = NodeRun { restarted: true, ..NodeRun::default() };
        } else {
            self.not_started = Some(NotStarted::Failed(error, StartBlocker::Manager));
        }
        // A daemon that is starting stops waiting for its swarm node.
        self.serve(env);
        self.run.blocked = blocked;
        self.resume_blocked(env);
    }

    /// Restarts the swarm node after its backoff delay.
    pub(crate) fn restart_swarm(&mut self, env: &mut Env) {
        if let Some(failure) = self.broken.as_mut().filter(|failure| failure.waits) {
            failure.waits = false;
            env.changes.all();
            self.start_swarm(env);
        }
    }
}
