//! The data of the graphical cluster diagram, with its text in one locale. It has no positions or colours.
//!
//! `web/src/diagram/types.ts` has the same types. Everything is derived from the state at one moment, so the diagram
//! also works after a rewind.

mod hosts;
mod raft;
mod tasks;
mod traffic;

use super::look::quality_text;
use super::topology::{Topology, side_name};
use super::{Text as Name, WorldView};
use crate::engine::Time;
use crate::i18n::{Locale, Text, t};
use crate::net::HostId;
use crate::swarm::store::State;
use crate::swarm::world::World;
use crate::swarm::world::quorum::RaftMember;
use serde::Serialize;
use std::collections::BTreeMap;

pub(crate) use hosts::{SLOW_DISK, capitalised, is_removed};
pub(crate) use raft::VOTES_SHOWN;
pub(crate) use tasks::tag;

/// Maximum number of faulty links in a diagram.
const MAX_LINKS: usize = 24;

/// What a diagram needs to know besides the world.
#[derive(Clone, Copy)]
pub(crate) struct Options<'a> {
    pub locale: Locale,
    /// The colour number of each service.
    pub colours: &'a BTreeMap<Name, usize>,
    /// The winner and the time of the latest election.
    pub election: Option<(HostId, Time)>,
}

/// A cluster at one moment.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Diagram {
    /// `None` without a swarm.
    quorum: Option<raft::QuorumStatus>,
    /// Empty without a partition.
    sides: Vec<Side>,
    hosts: Vec<hosts::HostCard>,
    services: Vec<tasks::ServiceSummary>,
    raft_links: Vec<raft::RaftLink>,
    faulty_links: Vec<FaultyLink>,
    traffic: Option<traffic::Traffic>,
}

/// One side of a partition.
#[derive(Serialize)]
struct Side {
    name: String,
    /// The running managers on this side.
    managers: usize,
    majority: bool,
}

/// A link that is cut or degraded.
#[derive(Serialize)]
struct FaultyLink {
    from: Name,
    to: Name,
    fault: LinkFault,
    label: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum LinkFault {
    Down,
    OneWay,
    Degraded,
}

/// The state that the parts of a diagram share.
struct Builder<'a> {
    world: &'a World,
    options: Options<'a>,
    /// The leader's store.
    reported: Option<&'a State>,
    members: Vec<RaftMember<'a>>,
    topology: Topology,
}

impl Diagram {
    pub fn of(world: &World, options: Options<'_>) -> Self {
        let world = &*world.awake();
        let reported = WorldView(world).leader().map(|(_, leader)| &*leader.state);
        let builder =
            Builder { world, options, reported, members: world.raft_members(), topology: Topology::of(world) };
        let (tasks, services) = builder.tasks();
        Self {
            quorum: builder.quorum(),
            sides: builder.sides(),
            hosts: builder.hosts(tasks),
            services,
            raft_links: builder.raft_links(),
            faulty_links: builder.faulty_links(),
            traffic: builder.traffic(),
        }
    }
}

impl Builder<'_> {
    fn render(&self, text: &Text) -> String {
        text.render(self.options.locale)
    }

    fn name(&self, host: HostId) -> Name {
        self.world.env.name(host).clone()
    }

    fn sides(&self) -> Vec<Side> {
        let side = |number: usize| {
            let is_here = |member: &&RaftMember<'_>| self.topology.side_of(member.host.id) == Some(number);
            let here: Vec<_> = self.members.iter().filter(is_here).filter(|member| member.is_up()).copied().collect();
            let majority = self.world.quorum_of(&here).reachable > self.members.len() / 2;
            Side { name: side_name(number), managers: here.len(), majority }
        };
        (0..self.topology.sides.len()).map(side).collect()
    }

    fn faulty_links(&self) -> Vec<FaultyLink> {
        let (net, cuts) = (&self.world.env.net, &self.topology.cuts);
        let cut = cuts.iter().filter_map(|&(from, to)| match cuts.binary_search(&(to, from)) {
            Ok(_) => (from < to).then(|| (from, to, LinkFault::Down, t!(diagram_link_down))),
            Err(_) => Some((from, to, LinkFault::OneWay, t!(diagram_link_one_way))),
        });
        let degraded =
            net.own_links().filter(|(a, b, spec)| a < b && !net.is_cut(*a, *b) && *spec != net.default_link());
        let degraded = degraded.map(|(a, b, spec)| (a, b, LinkFault::Degraded, quality_text(&spec)));
        let link = |(from, to, fault, label)| FaultyLink {
            from: self.name(from),
            to: self.name(to),
            fault,
            label: self.render(&label),
        };
        cut.chain(degraded).take(MAX_LINKS).map(link).collect()
    }
}
