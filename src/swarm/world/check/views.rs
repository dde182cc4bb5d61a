//! Invariants of the nodes' network views.
//!
//! Backend lists are derived when they are read, so they are checked against the records at each new connection.
//! Convergence is checked once after each period of change.
//!
//! Source: networking.md §10 (8, 9, 11).

use super::super::{Host, World};
use crate::engine::Duration;
use crate::net::{HostId, Quality};
use crate::swarm::network::GOSSIP_PORT;
use crate::swarm::network::path::IpvsEntry;
use crate::swarm::network::view::NetworkView;
use crate::swarm::object::NetworkKey;
use crate::swarm::world::DaemonState;
use std::collections::BTreeMap;

const CONVERGES: &str = "gossip converges on all nodes of a network";

/// Quiet period after which all nodes must have converged: long enough for a suspicion timeout and a bulk sync.
const QUIET_PERIOD: Duration = Duration::from_minutes(2);

impl World {
    /// Invariants 8 and 9: checks the backend that a load balancer chose for a new connection.
    pub(in crate::swarm::world) fn check_backend_choice(&mut self, entry: &IpvsEntry) {
        let view = self.hosts[entry.host.index()].network.network(entry.network);
        if let Some(detail) = view.and_then(|view| view.broken(entry.backend)) {
            let detail = format!("{}: {detail}", self.env.name(entry.host));
            self.env.violate("a node's load balancers match its gossip records", detail);
        }
        if view.is_none_or(|view| !view.takes_new(entry.backend)) {
            let detail = format!("{} sends {:?} a new connection", self.env.name(entry.host), entry.backend);
            self.env.violate("a stopping task receives no new connections", detail);
        }
    }

    /// Invariant 11: after a quiet period, the healthy nodes that reach each other agree on each other's records.
    pub(in crate::swarm::world) fn check_views(&mut self) {
        let Some(since) = self.env.gossip.last_change else { return };
        if self.now() - since < QUIET_PERIOD {
            return;
        }
        self.env.gossip.last_change = None;
        let cores = self.gossip_cores();
        let is_whole = cores.iter().all(|core| core.is_some() && *core == cores[0]);
        let Some(detail) = self.view_mismatch(&cores, is_whole) else { return };
        if is_whole || self.env.gossip.has_diverged {
            return self.env.violate(CONVERGES, detail);
        }
        // A node tries its lost peers in random order, so beside a dead host, two others may have only just met again.
        self.env.gossip.has_diverged = true;
        self.env.gossip.last_change = Some(self.now());
    }

    /// The core of each host, or `None` if it is not healthy. The hosts of one core run, and have sound links.
    fn gossip_cores(&self) -> Vec<Option<usize>> {
        let net = &self.env.net;
        let mut cores = Vec::new();
        for (host, side) in self.hosts.iter().zip(net.sides()) {
            let runs = host.daemon == DaemonState::Running && !host.is_paused() && !net.interface(host.id).is_offline();
            cores.push(runs.then_some(side));
        }
        let impaired = self.impaired_hosts(&cores);
        // With real packets, a node that reaches only some peers, or only at times, spreads false suspicions among all.
        if self.env.settings.gossip.is_some() && (!impaired.is_empty() || self.has_partial_cut(&cores)) {
            cores.fill(None);
        }
        for host in impaired {
            cores[host.index()] = None;
        }
        cores
    }

    /// The running hosts whose gossip a firewall, an address or a link disturbs. One end stands for each link.
    fn impaired_hosts(&self, cores: &[Option<usize>]) -> Vec<HostId> {
        let net = &self.env.net;
        let is_poor_everywhere = net.default_link().quality() != Quality::Sound;
        let mut found = Vec::from_iter(self.hosts.iter().map(|host| host.id));
        found.retain(|host| is_poor_everywhere || net.interface(*host).is_faulty());
        let blocked = net.blocked().chain(net.blocked_out()).filter(|(_, port)| *port == GOSSIP_PORT);
        found.extend(blocked.map(|(host, _)| host));
        for (a, b, link) in net.own_links() {
            let is_poor = !matches!(link.quality(), Quality::Sound | Quality::Dead);
            if a < b && is_poor && cores[a.index()].is_some() {
                found.push(b);
            }
        }
        found.retain(|host| cores[host.index()].is_some());
        found
    }

    /// Whether some packets pass between two cores, as they do not between the sides of a partition.
    fn has_partial_cut(&self, cores: &[Option<usize>]) -> bool {
        let members = cores.iter().zip(&self.hosts).filter_map(|(core, host)| Some(((*core)?, host.id)));
        let samples = BTreeMap::from_iter(members);
        samples.values().any(|a| samples.values().any(|b| a != b && !self.env.net.is_severed(*a, *b)))
    }

    /// Describes two nodes of one core that disagree.
    fn view_mismatch(&self, cores: &[Option<usize>], is_whole: bool) -> Option<String> {
        let mut first: BTreeMap<_, (&Host, &NetworkView)> = BTreeMap::new();
        for (host, core) in self.hosts.iter().zip(cores).filter(|(_, core)| core.is_some()) {
            for view in host.network.networks() {
                let network = view.network.key;
                let (other, other_view) = *first.entry((core, host.cluster_id(), network)).or_insert((host, view));
                if !other.understands(host) {
                    continue;
                }
                let disputed = other_view.disputed_owners(view).into_iter();
                let mut owners = disputed.filter(|owner| cores[owner.index()] == *core).map(|owner| self.host(owner));
                if owners.any(|owner| [host, other].iter().all(|node| self.must_know(node, owner, network, is_whole))) {
                    let name = view.network.name();
                    return Some(format!("{} and {} have different gossip records for {name}", other.name, host.name));
                }
            }
        }
        None
    }

    /// Whether a node must have the records of another in its core.
    fn must_know(&self, node: &Host, owner: &Host, network: NetworkKey, is_whole: bool) -> bool {
        // With real packets, nodes meet through the managers, which may be among the missing hosts.
        let may_be_strangers = !is_whole && self.env.settings.gossip.is_some() && node.id != owner.id;
        if may_be_strangers && !self.env.gossip.peers(node.id, network, self.now()).contains(&owner.id) {
            return false;
        }
        node.understands(owner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Time;
    use crate::session::Session;
    use crate::swarm::networkdb::gossip::plane::Fidelity;
    use crate::swarm::world::WorldConfig;

    /// The invariant that breaks after `fault` and a scale-up. The bug is that w1 misses the new tasks' records.
    fn violated(gossip: Option<Fidelity>, fault: &str, has_bug: bool) -> Option<&'static str> {
        let mut config = WorldConfig::swarm(1, 1, 2);
        config.settings.gossip = gossip;
        let mut session = Session::new(&config);
        let terminal = session.open(HostId(0), None);
        let create = "docker service create -d --name web -p 80:80 --constraint node.role==manager nginx";
        let script = format!("{create}; wait 10s; {fault}; wait 1m; docker service scale -d web=3");
        session.type_lines(terminal, &script).unwrap();
        session.run(Time::ZERO + Duration::from_secs(60), |_| true);
        let victim = session.world().host_named("w1").unwrap();
        let stale = session.world().host(victim).network.clone();
        session.run(Time::ZERO + Duration::from_secs(100), |_| true);
        let mut world = session.world().clone();
        if has_bug {
            world.host_mut(victim).0.network = stale;
        }
        world.skip_idle_rounds(false);
        world.run_until(world.now() + Duration::from_minutes(9));
        world.violation().map(|violation| violation.invariant)
    }

    #[test]
    fn a_missed_update_breaks_the_invariant_whatever_happens_to_another_host() {
        for fault in ["true", "kill w2", "pause w2", "partition w2", "block w2 7946", "link m1 w2 loss=30%"] {
            assert_eq!(violated(None, fault, true), Some(CONVERGES), "{fault}");
            assert_eq!(violated(None, fault, false), None, "{fault}");
        }
    }

    #[test]
    #[ignore = "slow"]
    fn a_missed_packet_breaks_the_invariant_beside_a_dead_host_and_after_a_repair() {
        for fault in ["kill w2", "partition w2", "link m1 w1 loss=90%; wait 5s; link m1 w1 loss=0%"] {
            assert_eq!(violated(Some(Fidelity::Packets), fault, true), Some(CONVERGES), "{fault}");
            assert_eq!(violated(Some(Fidelity::Packets), fault, false), None, "{fault}");
        }
    }
}
