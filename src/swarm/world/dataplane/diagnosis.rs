//! Explains dropped packets and missing backends from the actual state of the world, which the packet's path alone does
//! not show.
//!
//! Source: networking.md §8.

use super::{Trouble, Walk, self_called};
use crate::i18n::{Text, t};
use crate::net::{HostId, HostState};
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::record::Endpoint;
use crate::swarm::network::{ESP_PROTOCOL, GOSSIP_PORT};
use crate::swarm::world::{DaemonState, Host};

impl Walk<'_> {
    /// The reason why traffic from one host to a port of another is blocked, if it is.
    pub(super) fn barrier(&self, from: HostId, to: HostId, port: u16) -> Option<Text> {
        let net = &self.env.net;
        if net.passable(from, to, port) {
            return None;
        }
        let (sender, receiver) = (&self.host(from).name, &self.host(to).name);
        let what = match port {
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
            () if net.blocked().any(|rule| rule == (to, port)) => {
                t!(why_inbound_blocked, traffic = what, node = receiver)
            }
            () => t!(why_outbound_blocked, node = sender, traffic = what),
        })
    }

    /// Whether the task's service still exists according to the leader. A partitioned node, or one whose daemon is
    /// down, keeps running removed tasks.
    fn is_wanted(&self, container: &Container) -> bool {
        let mut leaders = self.hosts.iter().filter_map(|host| host.manager.as_ref()).filter(|own| own.leads());
        let Some(task) = container.task() else { return false };
        leaders.next().is_none_or(|leader| leader.state.services.get(task.service).is_some())
    }

    /// Explains why a node knows no backend for a published port although one is running. Also returns what blocks the
    /// gossip, if anything.
    pub(super) fn unheard(&self, here: &Host, port: u16) -> Option<(Text, Option<Trouble>)> {
        let publishes = |container: &Container| {
            let mut ports = container.task().into_iter().flat_map(|task| task.ports.iter());
            container.runs()
                && ports.any(|own| own.ingress && own.published == port && own.protocol == self.protocol)
                && self.is_wanted(container)
        };
        let mut behind = self.hosts.iter().flat_map(|host| host.engine.containers.values().map(move |c| (host, c)));
        let (there, container) = behind.find(|(_, container)| publishes(container))?;
        let whose = t!(why_located, name = self_called(container), node = there.name);
        if !there.network.is_served(Endpoint::new(there.id, container.id)) {
            return Some((t!(why_backend_not_ready, task = whose), None));
        }
        if !self.env.settings.ipvs {
            return Some((t!(why_backend_no_ipvs, task = whose), None));
        }
        let ways = [(there.id, here.id), (here.id, there.id)];
        let barrier = |(from, to)| Some((self.barrier(from, to, GOSSIP_PORT)?, Trouble::Lost(from, to, GOSSIP_PORT)));
        let news = ways.into_iter().find_map(barrier);
        let trouble = news.as_ref().map(|(_, trouble)| *trouble);
        let why = match news {
            Some((why, _)) => why,
            None if here.daemon != DaemonState::Running => t!(why_daemon_down, node = here.name),
            None if there.daemon != DaemonState::Running => t!(why_daemon_down, node = there.name),
            None if here.is_paused() || there.is_paused() => {
                let frozen = if here.is_paused() { &here.name } else { &there.name };
                t!(why_daemon_frozen, node = frozen)
            }
            None if !here.understands(there) => t!(why_gossip_keys),
            None => t!(why_gossip_delay),
        };
        let text = t!(why_backend_unknown, task = whose, node = here.name, reason = why);
        Some((text, trouble))
    }
}
