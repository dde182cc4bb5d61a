//! Tells a lesson's own swarms from those that the student has started by mistake.
//!
//! Conditions normally read the largest swarm. A lesson must keep reading its own after a stray `docker swarm init`.

use super::keep::Inventory;
use super::{Lesson, seat};
use crate::engine::Time;
use crate::net::HostId;
use crate::observe::{self, Container, Network, Node, Raft, Root, Service, Task, Text, Usage, View, WorldView};
use crate::swarm::object::Id;
use crate::swarm::world::load::RequestStats;
use crate::swarm::world::swarms::Swarm;
use crate::swarm::world::{Host, World};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The hosts on which the current step may start a swarm.
#[derive(Clone, Debug)]
pub(super) enum Founders {
    Hosts(Vec<String>),
    Any,
}

/// The swarms that a lesson is about.
#[derive(Clone, Debug)]
pub(super) struct OwnSwarms {
    /// The cluster IDs of the swarms that the setup or a completed step created.
    clusters: BTreeSet<Id>,
    /// Their hosts when the last step was completed.
    members: BTreeSet<HostId>,
    founders: Founders,
}

fn cluster_of(host: &Host) -> Option<Id> {
    host.disk.node.as_ref()?;
    Some(host.disk.credentials.as_ref()?.certificate.organization)
}

impl OwnSwarms {
    /// Accepts every swarm.
    pub(super) const ALL: Self = Self { clusters: BTreeSet::new(), members: BTreeSet::new(), founders: Founders::Any };

    /// Adopts the swarms that the current step was meant to start, and allows no others.
    pub(super) fn settled(&self, world: &World) -> Self {
        let strays = self.strays(world);
        let is_founding = !matches!(&self.founders, Founders::Hosts(hosts) if hosts.is_empty());
        let hosts = world.hosts().iter().filter(|host| !strays.contains(&host.id));
        let hosts = hosts.filter_map(|host| Some((host.id, cluster_of(host)?)));
        let (members, mut clusters): (BTreeSet<_>, BTreeSet<_>) =
            hosts.filter(|_| is_founding || !self.clusters.is_empty()).unzip();
        clusters.extend(&self.clusters);
        Self { clusters, members, founders: Founders::Hosts(Vec::new()) }
    }

    /// Also accepts the swarms that the solution or the fault of this step starts.
    pub(super) fn during(&self, lesson: &Lesson, step: usize) -> Self {
        Self { founders: seat::founders(lesson, step), ..self.clone() }
    }

    /// The managers of the swarms that the lesson neither has nor asks for.
    fn unexpected_managers<'w>(&self, world: &'w World) -> Vec<&'w Host> {
        let Founders::Hosts(founders) = &self.founders else { return Vec::new() };
        let is_new = |host: &&Host| cluster_of(host).is_some_and(|cluster| !self.clusters.contains(&cluster));
        let mut managers: Vec<&Host> = world.manager_hosts().filter(is_new).collect();
        let founded = managers.iter().filter(|host| founders.iter().any(|name| **name == *host.name));
        let founded: Vec<_> = founded.map(|host| cluster_of(host)).collect();
        managers.retain(|host| !founded.contains(&cluster_of(host)));
        managers
    }

    /// The managers of the stray swarms. If none of the lesson's own has a running manager, then a swarm is not stray if it
    /// replaces that one, or if the lesson has none yet or is starting one.
    pub(super) fn stray_managers<'w>(&self, world: &'w World) -> Vec<&'w Host> {
        let mut managers = self.unexpected_managers(world);
        let is_expected = |host: &Host| managers.iter().all(|other| cluster_of(other) != cluster_of(host));
        if !managers.is_empty() && !world.manager_hosts().any(|host| host.manager.is_some() && is_expected(host)) {
            let is_open = self.clusters.is_empty() || self.founder().is_some();
            managers.retain(|host| !is_open && !self.members.contains(&host.id));
        }
        managers
    }

    /// The first host on which the current step's solution starts a swarm.
    fn founder(&self) -> Option<&str> {
        match &self.founders {
            Founders::Hosts(hosts) => hosts.first().map(String::as_str),
            Founders::Any => None,
        }
    }

    /// A host that has started the swarm of the current step, and the host that the solution uses instead.
    pub(super) fn wrong_founder<'a>(&'a self, world: &'a World) -> Option<(&'a str, &'a str)> {
        Some((&self.unexpected_managers(world).first()?.name, self.founder()?))
    }

    /// The hosts of the stray swarms.
    pub(super) fn strays(&self, world: &World) -> Vec<HostId> {
        let clusters: Vec<_> = self.stray_managers(world).into_iter().map(cluster_of).collect();
        if clusters.is_empty() {
            return Vec::new();
        }
        world.hosts().iter().filter(|host| clusters.contains(&cluster_of(host))).map(|host| host.id).collect()
    }

    /// The world as if the stray swarms had no managers. It is for reading only.
    pub(super) fn world<'w>(&self, world: &'w World) -> Cow<'w, World> {
        let strays = self.strays(world);
        let is_shown = || world.swarm_managers().any(|(host, _)| strays.contains(&host));
        if strays.is_empty() || !is_shown() {
            return Cow::Borrowed(world);
        }
        let hosts = world.hosts().iter().map(|host| host.id).filter(|host| !strays.contains(host));
        world.only(&Swarm { hosts: hosts.collect() })
    }
}

/// A view of a world without the state and the task containers of its stray swarms.
#[derive(Clone, Copy)]
pub(super) struct OwnView<'a> {
    world: &'a World,
    own: &'a OwnSwarms,
}

impl<'a> OwnView<'a> {
    pub(super) fn new(world: &'a World, own: &'a OwnSwarms) -> Self {
        Self { world, own }
    }

    pub(super) fn inventory(self) -> Inventory {
        Inventory::of_own(self.world, self.own)
    }

    fn reported<T>(self, read: impl FnOnce(WorldView) -> T) -> T {
        read(WorldView(&self.own.world(self.world)))
    }
}

impl View for OwnView<'_> {
    fn now(&self) -> Time {
        self.world.now()
    }
    fn services(&self) -> Option<Arc<Vec<Service>>> {
        self.reported(|view| view.services())
    }
    fn nodes(&self) -> Option<Arc<Vec<Node>>> {
        self.reported(|view| view.nodes())
    }
    fn tasks(&self) -> Option<Arc<Vec<Task>>> {
        self.reported(|view| view.tasks())
    }
    fn networks(&self) -> Option<Arc<Vec<Network>>> {
        self.reported(|view| view.networks())
    }
    fn raft(&self) -> Arc<Raft> {
        self.reported(|view| view.raft())
    }
    fn hosts(&self) -> Arc<Vec<observe::Host>> {
        WorldView(self.world).hosts()
    }
    fn containers(&self) -> Arc<Vec<Container>> {
        let mut containers = WorldView(self.world).containers();
        for host in self.own.strays(self.world) {
            let name = &self.world.host(host).name;
            Arc::make_mut(&mut containers).retain(|container| container.service.is_empty() || container.node != *name);
        }
        containers
    }
    fn answer(&self, host: &str, port: u16, path: Option<&str>) -> Result<Text, String> {
        WorldView(self.world).answer(host, port, path)
    }
    fn resolve(&self, client: &str, name: &str) -> Result<Text, String> {
        WorldView(self.world).resolve(client, name)
    }
    fn requests(&self, step: Option<&str>) -> Option<&RequestStats> {
        step.map_or(Some(self.world.requests()), |step| self.world.env.requests().traffic.of_step(step))
    }
    fn usage(&self, name: &str) -> Result<Usage, String> {
        WorldView(self.world).usage(name)
    }
    fn as_world(&self) -> Option<&World> {
        self.own.strays(self.world).is_empty().then_some(self.world)
    }
    fn file_content(&self, stored: Arc<str>) -> Result<Arc<str>, String> {
        WorldView(self.world).file_content(stored)
    }
    fn reported_world(&self) -> Option<Cow<'_, World>> {
        Some(self.own.world(self.world))
    }
    fn stamp(&self, root: Root) -> u64 {
        WorldView(self.world).stamp(root)
    }
}
