//! Invariants of the nodes' network views.
//!
//! Backend lists are derived when they are read, so they are checked against the records at each new connection.
//! Convergence is checked once after each period of change.
//!
//! Source: networking.md §10 (8, 9, 11).

use super::super::{Host, World};
use crate::engine::Duration;
use crate::swarm::network::path::Entry;
use crate::swarm::network::view::Known;
use crate::swarm::object::NetworkKey;
use crate::swarm::world::DaemonState;
use std::collections::BTreeMap;

/// Quiet period after which all nodes must have converged: long enough for a suspicion timeout and a bulk sync.
const CALM: Duration = Duration::from_minutes(2);

impl World {
    /// Invariants 8 and 9: checks the backend that a load balancer chose for a new connection.
    pub(in crate::swarm::world) fn check_turn(&mut self, entry: &Entry) {
        let known = self.hosts[entry.host.index()].network.network(entry.network);
        if let Some(detail) = known.and_then(|known| known.broken(entry.backend)) {
            let detail = format!("{}: {detail}", self.env.name(entry.host));
            self.env.violate("a node's load balancers match its gossip records", detail);
        }
        if known.is_none_or(|known| !known.takes_new(entry.backend)) {
            let detail = format!("{} sends {:?} a new connection", self.env.name(entry.host), entry.backend);
            self.env.violate("a stopping task receives no new connections", detail);
        }
    }

    /// Invariant 11: after a quiet period without faults, all nodes on a network have the same view of it.
    pub(in crate::swarm::world) fn check_views(&mut self) {
        let Some(since) = self.env.gossip.last_change else { return };
        if self.env.kernel.now() - since < CALM {
            return;
        }
        self.env.gossip.last_change = None;
        let sound = |host: &Host| host.daemon == DaemonState::Running && !host.is_paused();
        let net = &self.env.net;
        let whole = net.cuts().is_empty() && net.blocked().next().is_none() && net.blocked_out().next().is_none();
        let lossy =
            net.default_link().loss_per_million > 0 || net.own_links().any(|(.., link)| link.loss_per_million > 0);
        if !whole || lossy || net.has_faulty_interface() || !self.hosts.iter().all(|host| sound(host)) {
            return;
        }
        let mut first: BTreeMap<NetworkKey, (&Host, &Known)> = BTreeMap::new();
        let mut broken = None;
        for host in &self.hosts {
            for known in host.network.networks() {
                let (other, theirs) = *first.entry(known.network.key).or_insert((host, known));
                if !other.understands(host) {
                    return;
                }
                if !theirs.agrees_with(known) {
                    let name = known.network.name();
                    broken = Some(format!("{} and {} have different gossip records for {name}", other.name, host.name));
                }
            }
        }
        if let Some(detail) = broken {
            self.env.violate("gossip converges on all nodes of a network", detail);
        }
    }
}
