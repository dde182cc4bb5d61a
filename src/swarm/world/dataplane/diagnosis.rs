//! Explains dropped packets and missing backends from the actual state of the world, which the packet's path alone does
//! not show.
//!
//! Source: networking.md §8.

use super::{DropCause, PacketWalk, container_name};
use crate::i18n::{Text, t};
use crate::net::{HostId, HostState};
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::record::Endpoint;
use crate::swarm::network::{ESP_PROTOCOL, GOSSIP_PORT};
use crate::swarm::world::{DaemonState, Host};

impl PacketWalk<'_> {
    /// The reason why traffic from one host to a port of another is blocked, if it is.
    pub(super) fn blocked_reason(&self, from: HostId, to: HostId, port: u16) -> Option<Text> {
        let net = &self.env.net;
        if net.passable(from, to, port) {
            return None;
        }
        let (sender, receiver) = (&self.host(from).name, &self.host(to).name);
        let traffic = match port {
            ESP_PROTOCOL => t!(why_traffic_esp),
            port => t!(why_traffic_port, port),
        };
        if let Some(offline) = [to, from].into_iter().find(|host| net.interface(*host).is_offline()) {
            return Some(t!(why_interface_offline, node = self.host(offline).name));
        }
        if let Some(address) = net.interface(to).unreachable_address().filter(|_| port == GOSSIP_PORT) {
            return Some(t!(why_address_unreachable, node = receiver, address));
        }
        Some(match () {
            () if net.host(to) == HostState::Off => t!(why_powered_off, node = receiver),
            () if net.host(from) == HostState::Off => t!(why_powered_off, node = sender),
            () if net.is_cut(from, to) => t!(why_link_down, from = sender, to = receiver),
            () if net.is_severed(from, to) => {
                t!(why_link_dead, from = sender, to = receiver, loss = t!(why_packet_loss, percent = "100"))
            }
            () if net.blocked().any(|rule| rule == (to, port)) => {
                t!(why_inbound_blocked, traffic, node = receiver)
            }
            () => t!(why_outbound_blocked, node = sender, traffic),
        })
    }

    /// Whether the task's service still exists according to the leader. A partitioned node, or one whose daemon is
    /// down, keeps running removed tasks.
    fn service_exists(&self, container: &Container) -> bool {
        let mut leaders = self.hosts.iter().filter_map(|host| host.manager.as_ref()).filter(|manager| manager.leads());
        let Some(task) = container.task() else { return false };
        leaders.next().is_none_or(|leader| leader.state.services.get(task.service).is_some())
    }

    /// Explains why a node knows no backend for a published port although one is running. Also returns what blocks the
    /// gossip, if anything.
    pub(super) fn missing_backend_reason(&self, node: &Host, port: u16) -> Option<(Text, Option<DropCause>)> {
        let publishes = |container: &Container| {
            let mut ports = container.task().into_iter().flat_map(|task| task.ports.iter());
            container.runs()
                && ports.any(|config| config.ingress && config.published == port && config.protocol == self.protocol)
                && self.service_exists(container)
        };
        let mut containers = self.hosts.iter().flat_map(|host| host.engine.containers.values().map(move |c| (host, c)));
        let (backend_host, container) = containers.find(|(_, container)| publishes(container))?;
        let task_name = t!(why_located, name = container_name(container), node = backend_host.name);
        if !backend_host.network.is_served(Endpoint::new(backend_host.id, container.id)) {
            return Some((t!(why_backend_not_ready, task = task_name), None));
        }
        if !self.env.settings.ipvs {
            return Some((t!(why_backend_no_ipvs, task = task_name), None));
        }
        let directions = [(backend_host.id, node.id), (node.id, backend_host.id)];
        let blocked =
            |(from, to)| Some((self.blocked_reason(from, to, GOSSIP_PORT)?, DropCause::Lost(from, to, GOSSIP_PORT)));
        let gossip_block = directions.into_iter().find_map(blocked);
        let cause = gossip_block.as_ref().map(|(_, cause)| *cause);
        let reason = match gossip_block {
            Some((reason, _)) => reason,
            None if node.daemon != DaemonState::Running => t!(why_daemon_down, node = node.name),
            None if backend_host.daemon != DaemonState::Running => t!(why_daemon_down, node = backend_host.name),
            None if node.is_paused() || backend_host.is_paused() => {
                let frozen = if node.is_paused() { &node.name } else { &backend_host.name };
                t!(why_daemon_frozen, node = frozen)
            }
            None if node.agent.is_none() => t!(why_gossip_swarm_stopped, node = node.name),
            None if node.agent.as_ref().is_some_and(|agent| !agent.has_registered()) => {
                t!(why_gossip_unregistered, node = node.name)
            }
            None if !node.understands(backend_host) => t!(why_gossip_keys),
            None => t!(why_gossip_delay),
        };
        let text = t!(why_backend_unknown, task = task_name, node = node.name, reason);
        Some((text, cause))
    }
}
