//! Carries out the autoscalers' requests and timers, and reads the CPU use of tasks for them.

use super::event::ClientId;
use super::{ClientEvent, DaemonState, World};
use crate::net::{EPHEMERAL, HostId};
use crate::swarm::api::Request;
use crate::swarm::autoscaler::{Action, Autoscaler, CpuTimes, SYNC_PERIOD};
use crate::swarm::network::record::Endpoint;

/// An autoscaler with its connection to a manager.
#[derive(Clone, Debug)]
pub(super) struct AutoscalerClient {
    autoscaler: Autoscaler,
    manager: HostId,
    /// The number of the last request. Responses to earlier ones are ignored.
    request: u64,
    /// How many other managers the current sync has tried.
    retries: usize,
}

impl World {
    pub(crate) fn autoscalers(&self) -> impl Iterator<Item = &Autoscaler> {
        self.env.scheduling.autoscalers.values().map(|client| &client.autoscaler)
    }

    /// Starts an autoscaler, which replaces any other for its service. It uses `manager` for as long as that responds.
    pub(crate) fn start_autoscaler(&mut self, id: ClientId, autoscaler: Autoscaler, manager: HostId) {
        self.stop_autoscaler(&autoscaler.service);
        self.env.scheduling.autoscalers.insert(id, AutoscalerClient { autoscaler, manager, request: 0, retries: 0 });
        self.on_autoscaler_event(id, &ClientEvent::Timer { client: id, number: 0 });
    }

    pub(crate) fn stop_autoscaler(&mut self, service: &str) {
        self.env.scheduling.autoscalers.retain(|_, client| &*client.autoscaler.service != service);
    }

    /// Handles a timer or a response. It does nothing unless the client is a running autoscaler.
    pub(crate) fn on_autoscaler_event(&mut self, id: ClientId, event: &ClientEvent) {
        let Some(mut client) = self.env.scheduling.autoscalers.remove(&id) else { return };
        let request = match event {
            ClientEvent::Timer { .. } => {
                self.client_timer(id, 0, SYNC_PERIOD);
                if client.autoscaler.time_out() {
                    client.manager = self.next_manager(client.manager);
                }
                client.retries = 0;
                Some(client.autoscaler.sync(self.now()))
            }
            ClientEvent::Answer { number, answer, .. } if *number == client.request => {
                let manager = client.manager;
                let action = client.autoscaler.on_answer(self.now(), answer, |id| self.cpu_times(id, manager));
                self.next_request(&mut client, action)
            }
            _ => None,
        };
        if let Some(request) = request {
            client.request += 1;
            self.request(id, client.request, client.manager, request);
        }
        self.env.scheduling.autoscalers.insert(id, client);
    }

    fn next_request(&mut self, client: &mut AutoscalerClient, action: Action) -> Option<Request> {
        match action {
            Action::Send(request) => Some(request),
            Action::Scale(request, line) => {
                self.env.remark_command(self.env.kernel.current(), client.manager, line.into());
                self.env.kernel.mark_notable();
                Some(request)
            }
            Action::Failed if client.retries < self.manager_hosts().filter(|host| host.manages()).count() => {
                client.retries += 1;
                client.manager = self.next_manager(client.manager);
                Some(client.autoscaler.sync(self.now()))
            }
            Action::Failed | Action::Wait => None,
        }
    }

    /// The running manager that follows a host, in a cycle.
    fn next_manager(&self, after: HostId) -> HostId {
        let managers = self.manager_hosts().filter(|host| host.manages()).map(|host| host.id);
        managers.min_by_key(|id| (*id <= after, *id)).unwrap_or(after)
    }

    /// Reads the containers of a service on the hosts whose daemon responds and which `manager` can reach.
    fn cpu_times(&self, service_id: &str, manager: HostId) -> CpuTimes {
        let mut times = CpuTimes::new();
        for host in self.hosts().iter().filter(|host| host.daemon == DaemonState::Running && !host.is_paused()) {
            let passes = |from, to| from == to || self.env.net.passable(from, to, EPHEMERAL);
            if !passes(manager, host.id) || !passes(host.id, manager) {
                continue;
            }
            for container in host.engine.containers.values().filter(|container| container.runs()) {
                if let Some(task) = container.task().filter(|task| task.service_id.text() == service_id) {
                    times.insert(task.id.text(), self.cpu_usage(Endpoint::new(host.id, container.id)).time);
                }
            }
        }
        times
    }
}
