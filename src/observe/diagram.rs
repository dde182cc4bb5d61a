//! What the pictures of a cluster show, with its text in one locale. It has no positions or colours.
//!
//! The terminal UI reads an [`Inventory`]. The web page gets all of it as a [`Diagram`], from which its
//! TypeScript types are generated. Everything is derived from the state at one moment, so it also works after a rewind.

mod cpu;
mod failures;
mod hosts;
pub(crate) mod mesh;
mod overlays;
mod raft;
pub(crate) mod request;
mod rollout;
mod services;
mod swarms;
mod tasks;
mod traffic;
mod volumes;

use super::Text as Name;
use super::assessment::Assessment;
use super::look::quality_text;
use super::topology::{Topology, side_name};
use crate::engine::Time;
use crate::i18n::{Locale, Text, t};
use crate::net::HostId;
use crate::swarm::world::World;
use serde::Serialize;
use std::collections::BTreeMap;

pub(crate) use failures::{failed_tasks, shown_failures};
pub(crate) use hosts::{Role, capitalised};
pub(crate) use overlays::{Discovery, OverlayDetail, OverlayMember, Overlays};
pub(crate) use raft::VOTES_SHOWN;
pub(crate) use rollout::tag;
pub(crate) use services::{ProblemKind, ServiceSummary};
pub(crate) use tasks::{TaskChip, TaskStatus};
pub(crate) use volumes::{VolumeState, VolumeTag};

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
    /// One for each swarm.
    pub assessments: &'a [Assessment],
}

/// A cluster at one moment.
#[derive(Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Diagram {
    /// That of the first swarm. `None` without a swarm.
    quorum: Option<raft::QuorumStatus>,
    swarms: Vec<swarms::SwarmSummary>,
    /// From left to right.
    groups: Vec<swarms::Group>,
    /// Empty without a partition.
    sides: Vec<Side>,
    hosts: Vec<hosts::HostCard>,
    services: Vec<ServiceSummary>,
    raft_links: Vec<raft::RaftLink>,
    faulty_links: Vec<FaultyLink>,
    traffic: Option<traffic::Traffic>,
}

/// One side of a partition.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct Side {
    name: String,
    /// The running managers on this side.
    managers: usize,
    /// Whether they are a majority of some swarm.
    majority: bool,
}

/// A link that is cut or degraded.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct FaultyLink {
    from: Name,
    to: Name,
    fault: LinkFault,
    label: String,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum LinkFault {
    Down,
    OneWay,
    Degraded,
}

/// The swarms, hosts, tasks, services and volumes of a world. A host's details are computed on demand.
pub(crate) struct Inventory<'a> {
    world: &'a World,
    options: Options<'a>,
    /// Oldest first.
    pub swarms: Vec<swarms::SwarmView<'a>>,
    pub topology: Topology,
    volumes: volumes::Volumes,
}

impl Diagram {
    pub(crate) fn service_names(&self) -> impl Iterator<Item = &str> {
        self.services.iter().map(|service| &*service.name)
    }

    /// Leaves only the verdicts in each banner.
    pub(crate) fn hide_causes(&mut self) {
        self.swarms.iter_mut().for_each(|swarm| swarm.cause = None);
    }

    pub fn of(world: &World, options: Options<'_>) -> Self {
        let world = &*world.awake();
        let inventory = Inventory::of(world, options);
        let groups = inventory.groups();
        Self {
            quorum: options.assessments.first().and_then(|first| inventory.quorum(first)),
            swarms: inventory.swarm_summaries(),
            sides: inventory.sides(&groups),
            hosts: inventory.hosts(&groups),
            groups,
            services: inventory.services(),
            raft_links: inventory.swarms.iter().flat_map(|swarm| inventory.raft_links(swarm)).collect(),
            faulty_links: inventory.faulty_links(),
            traffic: inventory.traffic(),
        }
    }
}

impl<'a> Inventory<'a> {
    pub fn of(world: &'a World, options: Options<'a>) -> Self {
        let swarms: Vec<_> = options.assessments.iter().map(|each| swarms::SwarmView::of(world, each)).collect();
        let volumes = volumes::Volumes::of(world, &swarms);
        Self { world, options, swarms, topology: Topology::of(world), volumes }
    }

    fn render(&self, text: &Text) -> String {
        text.render(self.options.locale)
    }

    fn name(&self, host: HostId) -> Name {
        self.world.env.name(host).clone()
    }

    fn sides(&self, groups: &[swarms::Group]) -> Vec<Side> {
        let side = |number: usize| {
            let here = || groups.iter().filter(|group| group.side == number);
            let managers = here().map(|group| group.managers).sum();
            Side { name: side_name(number), managers, majority: here().any(|group| group.majority) }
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
            net.own_links().filter(|(a, b, spec)| a < b && !net.is_severed(*a, *b) && *spec != net.default_link());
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
