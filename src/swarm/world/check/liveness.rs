//! Liveness invariants: work that a healthy swarm has accepted gets done.
//!
//! Faults may delay anything, so each condition is a violation only if it persists while nothing disturbs the swarm.
//!
//! Source: raft-and-security.md §10 (27, 28) and networking.md §10 (18).

use crate::engine::{Duration, Time};
use crate::net::{HostId, Path, Quality};
use crate::raft::Term;
use crate::swarm::manager::Manager;
use crate::swarm::object::{Network, Node, NodeState, Role};
use crate::swarm::world::{DaemonState, Host, World};
use std::collections::BTreeMap;
use std::sync::Arc;

const CHANGE_COMPLETES: &str = "under a healthy leader, no membership change stays in flight";
const ROLE_REACHED: &str = "under a healthy leader, every requested role is reached";
const NETWORK_USED: &str = "no node keeps a network without a user";

/// Longer than every timeout and backoff that these conditions wait for, TCP's included.
const LIMIT: Duration = Duration::from_minutes(4);

/// A host's unmet obligation. A new term, or a new version of its node, makes it another one.
type Obligation = (&'static str, HostId, Term, u64);

/// When each obligation that was unmet at the last check was first seen.
pub(super) type Unmet = BTreeMap<Obligation, Time>;

impl World {
    pub(in crate::swarm::world) fn check_liveness(&mut self) {
        let found = self.unmet_obligations();
        if found.is_empty() && self.env.checks.unmet.is_empty() {
            return;
        }
        let now = self.now();
        let mut unmet = Unmet::new();
        for (obligation, detail) in found {
            let since = self.env.checks.unmet.get(&obligation).copied().unwrap_or(now);
            if now - since >= LIMIT {
                self.env.violate(obligation.0, format!("{detail} for more than {LIMIT}"));
            }
            unmet.insert(obligation, since);
        }
        Arc::make_mut(&mut self.env.checks).unmet = unmet;
    }

    fn unmet_obligations(&self) -> Vec<(Obligation, String)> {
        let mut found = Vec::new();
        let Some((id, leader)) = self.swarm_leader().filter(|(id, _)| self.is_healthy(self.host(*id))) else {
            return found;
        };
        let term = leader.raft.term();
        let is_committing = leader.raft.commit() == leader.raft.last_index();
        if let Some(since) = leader.oldest_member_change().filter(|_| is_committing) {
            let detail = format!("{} has had a change in flight", self.env.name(id));
            found.push(((CHANGE_COMPLETES, id, term, since.nanos() as u64), detail));
        }
        for node in leader.state.nodes.values() {
            if let Some(detail) = self.missed_role(node, id, leader).filter(|_| is_committing) {
                found.push(((ROLE_REACHED, node.host, term, node.meta.version), detail));
            }
            let host = self.host(node.host);
            if let Some(network) = unused_network(host).filter(|_| self.takes_part(node, id)) {
                let detail = format!("{} has kept {}", host.name, network.name());
                found.push(((NETWORK_USED, host.id, term, network.meta.version), detail));
            }
        }
        found
    }

    fn is_healthy(&self, host: &Host) -> bool {
        let runs = host.daemon == DaemonState::Running && !host.is_paused() && host.not_started.is_none();
        runs && self.writes_log_promptly(host) && host.clock.is_right()
    }

    pub(super) fn writes_log_promptly(&self, host: &Host) -> bool {
        !host.is_log_full(&self.env.rules) && host.disk.latency <= self.env.settings.tick / 10
    }

    /// Whether the node is Ready, and nothing is wrong with its host or with the links to the leader.
    fn takes_part(&self, node: &Node, leader: HostId) -> bool {
        let (host, net) = (self.host(node.host), &self.env.net);
        let is_open = |from, to| net.path(from, to, self.env.swarm_port(to)) == Path::Open;
        node.status.state == NodeState::Ready
            && host.disk.node.as_ref().is_some_and(|own| own.id == node.id)
            && self.is_healthy(host)
            && is_open(host.id, leader)
            && is_open(leader, host.id)
            && self.has_sound_link(host.id, leader)
    }

    /// Whether a link is fast and reliable enough for progress to be required.
    pub(super) fn has_sound_link(&self, a: HostId, b: HostId) -> bool {
        let net = &self.env.net;
        // A long link works off the messages of an earlier fault one round trip at a time, as it does on Docker.
        let is_draining = net.delays_replies(a, b) && self.has_raft_backlog(a, b);
        net.quality(a, b) == Quality::Sound
            && net.link(a, b).longest_delay() <= self.env.settings.tick / 10
            && !is_draining
    }

    /// Describes how a node falls short of its desired role, unless it has a reason to.
    fn missed_role(&self, node: &Node, leader_host: HostId, leader: &Manager) -> Option<String> {
        let (host, wanted) = (self.host(node.host), node.spec.role);
        let is_member = leader.state.member_of_node(node.key).is_some();
        if node.role != wanted {
            let is_possible = wanted == Role::Manager || leader.can_demote(node.key);
            return is_possible.then(|| format!("{} has not been given the role {}", host.name, wanted.as_str()));
        }
        let is_reached = match wanted {
            Role::Manager => is_member && host.manager.is_some(),
            Role::Worker => host.manager.is_none(),
        };
        // A failed renewal is retried after up to an hour, and a failed join through any manager, dead ones included.
        let is_retrying = host.broken.is_some() || host.renewer.as_ref().is_some_and(|renewer| renewer.failures() > 0);
        (!is_reached && !is_retrying && self.takes_part(node, leader_host))
            .then(|| format!("{} has not become a {}", host.name, wanted.as_str()))
    }
}

/// A swarm network on this host to which neither the node nor any container is attached.
fn unused_network(host: &Host) -> Option<&Network> {
    let engine = &host.engine;
    let is_used = |network: &Network| {
        let containers = engine.containers.values().flat_map(|container| engine.places(container));
        engine.provision.attachments().iter().chain(containers).any(|attachment| attachment.network.id == network.id)
    };
    engine.provision.instances().map(|instance| &*instance.network).find(|network| !is_used(network))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::agent::Action;
    use crate::swarm::world::Env;

    /// The invariant that breaks within half an hour after `script`, if `bug` is applied to `victim` every second.
    fn violated(script: &str, victim: &str, bug: impl Fn(&mut Host, &mut Env)) -> Option<&'static str> {
        let mut lab = crate::Lab::new(1, 1);
        lab.run(script).unwrap();
        let mut world = lab.session().world().clone();
        let victim = world.host_named(victim).unwrap();
        for _ in 0..1800 {
            let (host, env) = world.host_mut(victim);
            bug(host, env);
            let next = world.now() + Duration::from_secs(1);
            while !world.run_until(next) && world.violation().is_none() {
                world.take_client_events();
            }
        }
        world.violation().map(|violation| violation.invariant)
    }

    #[test]
    fn a_promotion_that_the_node_forgets_breaks_the_invariant() {
        let script = "docker node promote w1";
        assert_eq!(violated(script, "w1", |host, _| host.renewer = None), Some(ROLE_REACHED));
        assert_eq!(violated(script, "w1", |_, _| {}), None);
    }

    #[test]
    fn a_network_that_outlives_its_task_breaks_the_invariant() {
        let mut lab = crate::Lab::new(1, 1);
        lab.run("docker network create -d overlay old").unwrap();
        lab.run("docker service create --name web --constraint node.role==worker --network old nginx").unwrap();
        let world = lab.session().world();
        let engine = &world.host(world.host_named("w1").unwrap()).engine;
        let (provision, attachments) = (engine.provision.clone(), Arc::<[_]>::from([]));
        let leak = |host: &mut Host, env: &mut Env| {
            host.engine.provision = provision.clone();
            host.engine_do(env, |engine, cx, out| engine.act(Action::Attach(attachments.clone(), [].into()), cx, out));
        };
        assert_eq!(violated("wait 1s", "w1", leak), Some(NETWORK_USED));
    }
}
