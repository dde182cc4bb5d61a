//! A partition of a swarm: its sides, the one with the quorum, and where commands still work.

use super::context::Context;
use super::finding::{Finding, some_of};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::topology::{Topology, side_name};
use crate::observe::why::base::advice::Advice;

/// Maximum number of sides that are described.
const MAX_SIDES: usize = 4;

pub(in crate::observe::why) struct Partition {
    topology: Topology,
    /// The side whose managers form a quorum.
    majority: Option<usize>,
    /// A sentence for each side.
    pub(in crate::observe::why) sides: Text,
    cause: Text,
}

impl Partition {
    /// `None` unless the swarm's nodes are on several sides. Between two nodes, that is only a cut link.
    pub(super) fn of(cx: &Context<'_>) -> Option<Self> {
        let mut topology = Topology::of(cx.world);
        topology.sides.iter_mut().for_each(|side| side.retain(|host| cx.swarm.contains(*host)));
        let mut used = Vec::from_iter((0..topology.sides.len()).filter(|side| !topology.sides[*side].is_empty()));
        if used.len() < 2 || cx.swarm.hosts.len() <= 2 {
            return None;
        }
        let majority = used.iter().copied().find(|side| topology.managers_on(cx.world, *side, &cx.raft_members).1);
        let count = used.len();
        used.sort_by_key(|side| Some(*side) != majority && Some(*side) != topology.side_of(cx.here));
        used.truncate(MAX_SIDES);
        used.sort_unstable();
        let mut sentences = Vec::new();
        for side in used {
            let (managers, quorum) = topology.managers_on(cx.world, side, &cx.raft_members);
            let hosts = some_of(topology.sides[side].iter().map(|host| cx.name(*host)));
            let total = cx.raft_members.len();
            let members = cx.raft_members.iter().filter(|member| topology.side_of(member.host.id) == Some(side));
            let stopped = members.count() > managers;
            sentences.push(t!(partition_side, side = side_name(side), hosts, managers, total, stopped, quorum));
            if !quorum && managers >= cx.quorum.needed() {
                sentences.push(t!(partition_side_disconnected));
            }
        }
        if majority.is_none() {
            sentences.push(t!(partition_no_majority));
        }
        let sides = Text::join(sentences, " ");
        let cause = t!(cause_partition, count, sides);
        Some(Self { topology, majority, sides, cause })
    }

    /// The finding for two hosts on different sides.
    pub(in crate::observe::why) fn between(&self, a: HostId, b: HostId) -> Option<Finding> {
        if self.topology.side_of(a)? == self.topology.side_of(b)? {
            return None;
        }
        Some(Finding::error(self.cause.clone()).advise(Advice::command(t!(next_heal_partition))))
    }

    /// The name of the side with the quorum, if another side has a manager too.
    pub(in crate::observe::why) fn managing_side(&self, cx: &Context<'_>) -> Option<String> {
        let majority = self.majority?;
        let mut running = cx.raft_members.iter().filter(|member| member.is_up());
        running.any(|member| self.topology.side_of(member.host.id) != Some(majority)).then(|| side_name(majority))
    }

    /// One short sentence, for a banner.
    pub(in crate::observe::why) fn headline(&self, cx: &Context<'_>) -> Text {
        let Some(side) = self.majority else { return t!(partition_headline_none) };
        let hosts = some_of(self.topology.sides[side].iter().map(|host| cx.name(*host)));
        t!(partition_headline, side = side_name(side), hosts)
    }
}

/// Where to type instead, if the network keeps the prompt's host from a leader that other managers reach.
pub(in crate::observe::why) fn prompt_advice(cx: &Context<'_>) -> Option<Text> {
    // A report has no prompt.
    cx.lab?;
    let here = cx.world.host(cx.here);
    if cx.is_working_manager(here) || !cx.swarm.contains(here.id) {
        return None;
    }
    let node = &here.name;
    let Some(partition) = cx.partition() else {
        let is_running = cx.raft_members.iter().any(|member| member.host.id == here.id && member.is_up());
        return is_running.then_some(t!(prompt_cut_off, node, manager = cx.name(cx.leader?)));
    };
    let majority = partition.majority?;
    let running = cx.raft_members.iter().filter(|member| member.is_up()).map(|member| member.host.id);
    let mut managers = cx.leader.into_iter().chain(running);
    let manager = cx.name(managers.find(|host| partition.topology.side_of(*host) == Some(majority))?);
    let side = partition.topology.side_of(here.id)?;
    if !here.manages() {
        Some(t!(prompt_on_worker, node, side = side_name(side), manager))
    } else if side != majority {
        Some(t!(prompt_on_minority, node, side = side_name(side), manager))
    } else {
        cx.leader.map(|_| t!(prompt_cut_off, node, manager))
    }
}
