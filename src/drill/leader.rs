//! Deploys the stack so that the loss of the leader hits every service that may run there.
//!
//! That loss takes the longest to notice. Left to the seed, a task would be on the leader less often as the cluster grows.
//!
//! The deployment therefore prefers the leader with a score, and Swarm's own policy returns before the fault. A
//! placement preference can still keep a service away, unless it spreads by a node label that no constraint uses.

use super::baseline::{Baseline, Profile};
use super::cluster::Cluster;
use super::fix::is_eligible;
use super::service::Service;
use crate::report::shell_word;
use std::collections::BTreeSet;

/// The commands around one deployment, which leave the cluster as it was.
#[derive(Default)]
pub(super) struct Staging {
    pub before: Vec<String>,
    pub after: Vec<String>,
}

/// A staging for each group of services that fit on the leader together. There is at least one.
pub(super) fn stagings(cluster: &Cluster, baseline: &Baseline) -> Vec<Staging> {
    let Some(leader) = cluster.hosts.iter().find(|host| host.name == baseline.leader) else {
        return vec![Staging::default()];
    };
    let eligible = baseline.profiles.iter().filter(|profile| is_eligible(leader, &profile.service));
    let (residents, guests): (Vec<&Profile>, Vec<_>) = eligible.partition(|profile| {
        profile.tasks >= cluster.hosts.iter().filter(|host| is_eligible(host, &profile.service)).count()
    });
    let residents = Vec::from_iter(residents.iter().map(|profile| &profile.service));
    let mut groups: Vec<Vec<&Service>> = vec![Vec::new()];
    for guest in guests.iter().map(|profile| &profile.service) {
        let fits = |group: &[&Service]| fit(baseline.leader_capacity, &[&residents[..], group].concat(), guest);
        if let Some(group) = groups.iter_mut().find(|group| fits(group)) {
            group.push(guest);
        } else if fits(&[]) {
            groups.push(vec![guest]);
        }
    }
    groups.iter().map(|group| staging(cluster, baseline, group)).collect()
}

/// The CPUs and the memory that each task of a service reserves, and whether it reserves any generic resource.
fn reserved(service: &Service) -> ([i64; 2], bool) {
    let resources = service.spec.task_template.resources.as_ref().and_then(|it| it.reservations.as_ref());
    resources.map_or(([0; 2], false), |it| ([it.nano_cpus, it.memory_bytes], !it.generic_resources.is_empty()))
}

/// Whether a node has room for a task of `guest` beside one of each of the others.
fn fit(capacity: [i64; 2], others: &[&Service], guest: &Service) -> bool {
    let (wanted, wants_generic) = reserved(guest);
    let has_room = (0..2).all(|kind| {
        let taken = others.iter().fold(wanted[kind], |sum, other| sum.saturating_add(reserved(other).0[kind]));
        wanted[kind] == 0 || taken <= capacity[kind]
    });
    let is_rival = |other: &&Service| {
        (wants_generic && reserved(other).1) || other.host_ports().any(|port| guest.host_ports().any(|own| own == port))
    };
    has_room && !others.iter().any(is_rival)
}

/// The score spreads the replicas of a service as Swarm does. It only decides between the nodes that Swarm may choose
/// for a first task, whatever else they run.
fn staging(cluster: &Cluster, baseline: &Baseline, group: &[&Service]) -> Staging {
    if group.is_empty() {
        return Staging::default();
    }
    let names = Vec::from_iter(group.iter().map(|service| format!("{:?}", service.spec.name))).join(", ");
    let preference = format!("node.name != {:?} ? 0 : task.service in [{names}] ? 1 : -1", baseline.leader);
    let mut staging = Staging {
        before: vec![format!("policy leader-first = [-node.replicas, {preference}, -node.tasks]")],
        after: vec!["policy swarm".to_owned()],
    };
    for label in spreading_labels(cluster, baseline, group) {
        for host in &cluster.hosts {
            let Some(value) = host.labels.get(&label) else { continue };
            let pair = format!("{label}={value}");
            staging.before.push(format!("docker node update --label-rm {} {}", shell_word(&label), host.name));
            staging.after.push(format!("docker node update --label-add {} {}", shell_word(&pair), host.name));
        }
    }
    staging
}

/// The node labels by which a placement preference could keep a service off the leader, because it has fewer tasks than
/// the label has values. A label that a constraint uses must stay.
fn spreading_labels(cluster: &Cluster, baseline: &Baseline, group: &[&Service]) -> BTreeSet<String> {
    let mut labels = BTreeSet::new();
    for service in group {
        for preference in service.placement().preferences {
            let Some(label) = preference.spread.spread_descriptor.strip_prefix("node.labels.") else { continue };
            let values = BTreeSet::from_iter(cluster.hosts.iter().map(|host| host.labels.get(label)));
            let mut constraints = baseline.profiles.iter().flat_map(|profile| profile.service.placement().constraints);
            let is_constrained =
                constraints.any(|constraint| constraint.contains(&preference.spread.spread_descriptor));
            if service.replicas().is_some_and(|replicas| replicas < values.len()) && !is_constrained {
                labels.insert(label.to_owned());
            }
        }
    }
    labels
}
