//! What the engine loses when its agent stops, its daemon dies or its host loses power.

use super::{ContainerState, Engine, EngineContext, EngineOutbox};
use crate::engine::{Duration, Time};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::provision::Provision;

impl Engine {
    /// Drops the operations of an agent that has stopped. Health checks, restart policies, stops in progress and client
    /// requests are unaffected.
    pub(crate) fn forget_agent(&mut self) {
        self.provision.forget_agent();
        self.preparing.clear();
        self.pulls.retain(|reference, _| self.client_pulls.values().any(|pull| pull.reference == *reference));
        self.registry_calls.clear();
        self.pull_errors.clear();
        self.starting.clear();
        self.waiting.clear();
        self.stopping.clear();
        self.close_logs();
    }

    /// Discards the daemon's in-memory state when it dies: pending operations, preparations and health probes.
    /// Containers keep running, including those that it was about to kill.
    pub fn forget_daemon(&mut self) {
        self.creating.clear();
        self.client_pulls.clear();
        self.pending_removal.clear();
        self.reattaching.clear();
        self.forget_agent();
        for container in self.containers.values_mut() {
            if let Some(standalone) = container.standalone_mut() {
                standalone.again = None;
            }
            container.unhealthy = false;
            container.health_generation += 1;
            match &mut container.health {
                Some(health) if self.rules.health_outlives_daemon => health.suspend(),
                Some(health) => health.unwatch(),
                None => {}
            }
        }
    }

    /// Takes the pending client requests. The caller must respond to them.
    pub fn take_clients(&mut self) -> Vec<(ClientId, u64)> {
        let standalone = self.take_container_clients();
        let pulls = std::mem::take(&mut self.client_pulls).into_values().map(|pull| (pull.client, pull.number));
        let waiting = std::mem::take(&mut self.clients).into_values().flatten();
        pulls.chain(waiting.map(|waiting| (waiting.client, waiting.number))).chain(standalone).collect()
    }

    /// The time that a starting daemon needs to stop the containers left running by its predecessor.
    pub fn stop_leftovers(&self) -> Duration {
        let grace = Duration::from_secs(10);
        let running = self.containers.values().filter(|container| container.runs());
        running.map(|container| container.leftover_exit(grace).0).max().unwrap_or(Duration::ZERO)
    }

    /// Ends the containers left running by the previous daemon, by their stop signal or else by SIGKILL.
    pub fn end_leftovers(&mut self, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let grace = Duration::from_secs(10);
        let running: Vec<_> = self
            .containers
            .values()
            .filter(|container| matches!(container.state, ContainerState::Running { .. } | ContainerState::Starting))
            .map(|container| (container.id, container.leftover_exit(grace).1))
            .collect();
        for (id, code) in running {
            self.end(id, code, cx, out);
        }
        self.delete_condemned(cx, out);
    }

    /// Handles a power cut: all containers end immediately without events. Docker later shows exit code 255 for them.
    pub fn power_cut(&mut self, now: Time) {
        self.forget_daemon();
        self.provision = Provision::default();
        self.executing.retain(|_, exec| exec.client.is_some());
        let host_time = now + self.ahead;
        for container in self.containers.values_mut() {
            if matches!(container.state, ContainerState::Running { .. } | ContainerState::Starting) {
                (container.state, container.state_stamp) = (ContainerState::Exited { code: 255, at: now }, host_time);
                container.generation += 1;
                (container.paused, container.scheduled_exit, container.natural_exit) = (None, None, None);
                container.close_runtime(now);
                if let Some(health) = &mut container.health {
                    health.unwatch();
                }
            }
        }
        self.bridges.release_all();
        self.data_folders.release_all();
    }
}
