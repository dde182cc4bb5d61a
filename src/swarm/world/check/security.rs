//! Invariants for certificates, join tokens and autolock (raft-and-security.md §10, 20 to 25).
//!
//! Invariants 20 and 25 are checked when a session is admitted (the handshake itself is in `world::tls`), 21 when a
//! certificate is signed, 22 when a node joins, 23 when the cluster object changes, and 24 when a packet arrives.

use super::Env;
use crate::net::HostId;
use crate::swarm::ca::Certificate;
use crate::swarm::object::{Cluster, Id, Role};
use crate::swarm::store::State;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The state of the security checks.
#[derive(Clone, Debug, Default)]
pub(super) struct SecurityChecks {
    /// The host that holds each node's key: the one that received its first certificate.
    holders: BTreeMap<Id, HostId>,
    /// The last observed cluster object of each cluster.
    clusters: BTreeMap<Id, Arc<Cluster>>,
}

impl Env {
    /// Checks that a session is admitted only with this cluster's certificate, for a node that has not been removed,
    /// and from that node's host.
    pub fn check_registration(
        &mut self,
        presented: &Certificate,
        id: Id,
        node: Option<(Id, HostId)>,
        from: HostId,
        cluster: &Cluster,
    ) {
        if presented.organization != cluster.id || cluster.blacklist.holds(id) {
            let detail = format!("{} was admitted with the certificate of {id}", self.name(from));
            self.violate("only valid certificates are accepted", detail);
        }
        if let Some((registered, host)) = node
            && (registered != id || host != from)
        {
            let detail = format!("{} registers as {registered}, which is another host's node", self.name(from));
            self.violate("One session a node", detail);
        }
    }

    /// Checks that a certificate carries the node's role and goes to the host that holds the node's key.
    pub fn check_signed(&mut self, certificate: &Certificate, role: Option<Role>, host: HostId) {
        if role.is_some_and(|role| role != certificate.role) {
            let detail = format!("{} got a certificate as {:?}", certificate.node, certificate.role);
            self.violate("a certificate matches the node's role", detail);
        }
        let checks = Arc::make_mut(&mut self.checks);
        let holder = *checks.security.holders.entry(certificate.node).or_insert(host);
        if holder != host {
            let detail = format!("{} of {} was reissued to {}", certificate.node, self.name(holder), self.name(host));
            self.violate("a node's key belongs to one host", detail);
        }
    }

    /// Checks that a joining node presented the current token for its role.
    pub fn check_token(&mut self, token: &str, role: Role, cluster: &Cluster) {
        if token != cluster.token(role == Role::Manager) {
            self.violate("only current join tokens are accepted", format!("a {} joined with {token}", role.as_str()));
        }
    }

    /// Checks that a root CA rotation completes only once every node has the new issuer, and that it changes both join
    /// tokens.
    pub fn check_root(&mut self, cluster: &Arc<Cluster>, state: &State) {
        let checks = Arc::make_mut(&mut self.checks);
        let Some(before) = checks.security.clusters.insert(cluster.id, cluster.clone()) else { return };
        let root = cluster.root;
        // A force-new-cluster can bring back an older root, which is not a completed rotation.
        if before.root == root || before.root_rotation.is_none_or(|rotation| rotation.next != root) {
            return;
        }
        if before.worker_secret == cluster.worker_secret || before.manager_secret == cluster.manager_secret {
            self.violate("root CA rotation changes the join tokens", format!("cluster {}", cluster.id));
        }
        if let Some(node) = state.nodes.values().find(|node| node.certificate.issuer != Some(root.id)) {
            let detail = format!("{} still has another issuer", node.display_name());
            self.violate("root CA rotation waits for every node", detail);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::world::{World, WorldConfig};

    /// The invariant that is violated after `tamper` modifies a new world.
    fn violated_invariant(tamper: impl FnOnce(&mut World, Cluster)) -> &'static str {
        let mut world = World::new(&WorldConfig::swarm(1, 1, 1));
        world.run_until(crate::engine::Time::ZERO);
        let manager = world.hosts()[0].manager.as_ref().expect("it is a manager");
        let cluster = manager.state.cluster.as_deref().expect("it is made").clone();
        assert_eq!(world.violation(), None);
        tamper(&mut world, cluster);
        world.violation().expect("something is broken").invariant
    }

    fn certificate(world: &World, host: usize) -> Certificate {
        world.hosts()[host].disk.credentials.expect("it has one").certificate
    }

    #[test]
    fn each_check_detects_its_violation() {
        let token = violated_invariant(|world, cluster| world.env.check_token("SWMTKN-1-x-y", Role::Worker, &cluster));
        assert_eq!(token, "only current join tokens are accepted");
        let role = violated_invariant(|world, _| {
            let presented = certificate(world, 1);
            world.env.check_signed(&presented, Some(Role::Manager), HostId(1));
        });
        assert_eq!(role, "a certificate matches the node's role");
        let holder = violated_invariant(|world, _| {
            let presented = certificate(world, 1);
            world.env.check_signed(&presented, Some(Role::Worker), HostId(1));
            world.env.check_signed(&presented, Some(Role::Worker), HostId(0));
        });
        assert_eq!(holder, "a node's key belongs to one host");
        let removed = violated_invariant(|world, mut cluster| {
            let presented = certificate(world, 1);
            let wall = world.now();
            Arc::make_mut(&mut cluster.blacklist).add(presented.node, cluster.node_cert_expiry, wall);
            world.env.check_registration(&presented, presented.node, None, HostId(1), &cluster);
        });
        assert_eq!(removed, "only valid certificates are accepted");
        let twice = violated_invariant(|world, cluster| {
            let presented = certificate(world, 1);
            world.env.check_registration(
                &presented,
                presented.node,
                Some((presented.node, HostId(1))),
                HostId(0),
                &cluster,
            );
        });
        assert_eq!(twice, "One session a node");
    }

    #[test]
    fn premature_root_rotation_is_detected() {
        let early = violated_invariant(|world, cluster| {
            let state = world.hosts()[0].manager.as_ref().expect("it is a manager").state.clone();
            let next = crate::swarm::ca::RootCa { id: crate::swarm::ca::RootId(7), ..cluster.root };
            let mut rotating = cluster.clone();
            rotating.root_rotation = Some(crate::swarm::ca::RootRotation { next });
            let secrets = (Id(1), Id(2));
            let done = Cluster { root: next, worker_secret: secrets.0, manager_secret: secrets.1, ..cluster.clone() };
            world.env.check_root(&Arc::new(rotating), &state);
            world.env.check_root(&Arc::new(done), &state);
        });
        assert_eq!(early, "root CA rotation waits for every node");
    }
}
