//! Which hosts can reach each other: the sides of a partition, and the links that are cut within a side.

use crate::net::{HostId, Net};
use crate::swarm::world::World;
use crate::swarm::world::quorum::{Quorum, RaftMember};
use std::collections::BTreeMap;

/// The cuts in force.
pub(crate) struct Topology {
    /// The groups of hosts that cannot reach each other at all, each sorted. Empty without a partition.
    pub sides: Vec<Vec<HostId>>,
    /// The links that are cut within a side, as (from, to), sorted.
    pub cuts: Vec<(HostId, HostId)>,
}

impl Topology {
    pub fn of(world: &World) -> Self {
        Self::of_net(&world.env.net)
    }

    pub fn of_net(net: &Net) -> Self {
        // Hosts of one class are cut from the same hosts, so one of them can stand for all.
        let mut classes: BTreeMap<(usize, Option<HostId>), Vec<HostId>> = BTreeMap::new();
        for (host, class) in (0..).map(HostId).zip(net.sides()) {
            classes.entry((class, net.interface(host).unplugged.then_some(host))).or_default().push(host);
        }
        let classes: Vec<Vec<HostId>> = classes.into_values().collect();
        let linked = |a: usize, b: usize| {
            !net.is_severed(classes[a][0], classes[b][0]) || !net.is_severed(classes[b][0], classes[a][0])
        };
        let mut groups: Vec<Vec<usize>> = Vec::new();
        for class in 0..classes.len() {
            let touching = groups.extract_if(.., |group| group.iter().any(|other| linked(class, *other)));
            let joined = touching.flatten().chain([class]).collect();
            groups.push(joined);
        }
        let mut cuts = Vec::new();
        for group in &groups {
            for (a, b) in group.iter().flat_map(|a| group.iter().map(|b| (&classes[*a], &classes[*b]))) {
                if net.is_severed(a[0], b[0]) {
                    cuts.extend(a.iter().flat_map(|from| b.iter().map(|to| (*from, *to))));
                }
            }
        }
        cuts.sort();
        let hosts = |group: &Vec<usize>| group.iter().flat_map(|class| classes[*class].iter().copied()).collect();
        let mut sides: Vec<Vec<HostId>> = groups.iter().map(hosts).collect();
        sides.iter_mut().for_each(|side| side.sort());
        sides.sort();
        if sides.len() == 1 {
            sides.clear();
        }
        Self { sides, cuts }
    }

    /// How many of a swarm's `members` run on a side, and whether they form a quorum.
    pub fn managers_on(&self, world: &World, side: usize, members: &[RaftMember<'_>]) -> (usize, bool) {
        let mut here = members.to_vec();
        here.retain(|member| member.is_up() && self.side_of(member.host.id).unwrap_or(0) == side);
        (here.len(), world.quorum_of(&here).reachable >= Quorum::majority_of(members.len()))
    }

    /// The index of a host's side, if the network is partitioned.
    pub fn side_of(&self, host: HostId) -> Option<usize> {
        self.sides.iter().position(|side| side.binary_search(&host).is_ok())
    }
}

/// `A`, `B` and so on, then numbers.
pub(crate) fn side_name(number: usize) -> String {
    ('A'..='Z').nth(number).map_or_else(|| (number + 1).to_string(), String::from)
}
