//! World construction: the hosts, the network and an optional pre-formed swarm.

use super::check::Checks;
use super::disk::{Disk, NodeIdentity};
use super::gossip::NetworkPlane;
use super::host::Host;
use super::record::TraceEvent;
use super::{Env, World};
use crate::engine::{Duration, Kernel, Limits, QueueKind, Seed, Time, Trace};
use crate::net::{HostId, Interface, LinkSpec, Net};
use crate::raft::Stored;
use crate::swarm::ca::Credentials;
use crate::swarm::component::Ids;
use crate::swarm::controlapi::{Setup, new_cluster, new_node};
use crate::swarm::daemon::image::{Catalogue, Hosts};
use crate::swarm::manager::{Input, RaftDisk, member_context};
use crate::swarm::object::{Availability, Generic, Labels, NodeDescription, NodeKey, Plugin, Role};
use crate::swarm::rules::{Model, Rules};
use crate::swarm::settings::Settings;
use crate::swarm::store::{Lineage, LineageId};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The last octet of the first address for a manager, a worker and a standalone host.
pub(super) const FIRST_OCTETS: [u8; 3] = [11, 101, 31];

/// The configuration of one host.
#[derive(Clone, Debug, PartialEq)]
pub struct HostSpec {
    /// The hostname.
    pub name: String,
    /// The host's first role in the swarm, or `None` if it is not a member.
    pub role: Option<Role>,
    /// Node labels.
    pub labels: Labels,
    /// Engine labels.
    pub engine_labels: Labels,
    /// Generic resources from the daemon's configuration.
    pub generic: Vec<Generic>,
    /// CPU capacity, in billionths of a CPU.
    pub nano_cpus: i64,
    /// Memory capacity, in bytes.
    pub memory_bytes: i64,
    /// The operating system, such as `linux`.
    pub os: String,
    /// The CPU architecture, such as `x86_64`.
    pub arch: String,
    /// The IP address. `None` takes the next free address in the role's range of 10.90.0.0/24.
    pub address: Option<Ipv4Addr>,
    /// The node's initial availability.
    pub availability: Availability,
}

impl HostSpec {
    /// Creates a Linux x86-64 host with 4 CPUs and 8 GB of memory.
    pub fn new(name: impl Into<String>, role: Option<Role>) -> Self {
        Self {
            name: name.into(),
            role,
            labels: Labels::new(),
            engine_labels: Labels::new(),
            generic: Vec::new(),
            nano_cpus: 4_000_000_000,
            memory_bytes: 8_331_333_632,
            os: "linux".into(),
            arch: "x86_64".into(),
            address: None,
            availability: Availability::Active,
        }
    }

    /// An index into [`FIRST_OCTETS`].
    pub(super) fn address_range(&self) -> usize {
        match self.role {
            Some(Role::Manager) => 0,
            Some(Role::Worker) => 1,
            None => 2,
        }
    }

    /// Builds the host outside any swarm, and gives it its interface. `net` must have room for `id`.
    pub(super) fn attach(&self, id: HostId, addr: Ipv4Addr, net: &mut Net, settings: &Settings) -> Host {
        net.set_interface(id, Interface { configured: self.address.is_some(), ..Interface::default() });
        net.set_address(id, addr);
        let description = NodeDescription {
            hostname: self.name.as_str().into(),
            os: self.os.as_str().into(),
            architecture: self.arch.as_str().into(),
            nano_cpus: self.nano_cpus,
            memory_bytes: self.memory_bytes,
            engine_version: "29.7.2".into(),
            engine_labels: self.engine_labels.clone(),
            generic: self.generic.clone(),
            plugins: Some(Plugin::of_every_engine()),
        };
        Host::new(id, self.name.as_str().into(), addr, Arc::new(description), settings.disk_latency)
    }
}

pub(crate) const HOST_NAME_RULE: &str = "use up to 63 letters, digits and `-`";

/// Whether `name` is a host name, with an optional domain. It must not read like an address or like the task `web.1`.
pub(crate) fn is_host_name(name: &str) -> bool {
    let plain = |c: char| c.is_ascii_alphanumeric() || c == '-';
    let is_label = |label: &str| !label.is_empty() && label.chars().all(plain) && !label.starts_with('-');
    let ends_in_number = name.rsplit_once('.').is_some_and(|(_, last)| last.bytes().all(|byte| byte.is_ascii_digit()));
    name.len() <= 63 && name.split('.').all(is_label) && !ends_in_number
}

/// Whether a host's interface can have this address.
pub(crate) fn is_host_address(ip: Ipv4Addr) -> bool {
    !(ip.is_unspecified() || ip.is_loopback() || ip.is_multicast() || ip.is_broadcast())
}

/// The initial configuration of a world.
#[derive(Clone, Debug)]
pub struct WorldConfig {
    /// The seed for all randomness.
    pub seed: Seed,
    /// The hosts, indexed by `HostId`.
    pub hosts: Vec<HostSpec>,
    /// The default link between any two hosts.
    pub link: LinkSpec,
    /// Timeouts and feature switches.
    pub settings: Settings,
    /// The images and their simulated behaviour.
    pub catalogue: Catalogue,
    /// The event queue implementation, which does not affect results.
    pub queue: QueueKind,
    /// How many of the latest records the trace keeps in full.
    pub trace_window: usize,
    /// The limits at which the run is stopped.
    pub limits: Limits,
}

impl WorldConfig {
    /// A swarm with managers m1, m2, ... and workers w1, w2, ...
    pub fn swarm(seed: u64, managers: usize, workers: usize) -> Self {
        let named = |letter: char, count: usize, role: Role| {
            (1..=count).map(move |number| HostSpec::new(format!("{letter}{number}"), Some(role)))
        };
        Self::of(seed, named('m', managers, Role::Manager).chain(named('w', workers, Role::Worker)).collect())
    }

    /// Standalone hosts h1, h2, ... with no swarm.
    pub fn machines(seed: u64, hosts: usize) -> Self {
        Self::of(seed, (1..=hosts).map(|number| HostSpec::new(format!("h{number}"), None)).collect())
    }

    /// The given hosts, with default links and settings.
    pub fn of(seed: u64, hosts: Vec<HostSpec>) -> Self {
        Self {
            seed: Seed(seed),
            hosts,
            link: LinkSpec {
                latency: Duration::from_micros(500),
                jitter: Duration::from_micros(200),
                loss_per_million: 0,
                duplicate_per_million: 0,
                mtu: 0,
            },
            settings: Settings::default(),
            catalogue: Catalogue::default(),
            queue: QueueKind::default(),
            trace_window: 1 << 16,
            limits: Limits::default(),
        }
    }
}

/// How long before time zero the hosts boot, so that the swarm is ready when the scenario starts.
const BOOT_LEAD_TIME: Duration = Duration::from_secs(30);

impl World {
    /// Boots the hosts and runs the simulation up to time zero.
    #[cfg(feature = "internals")]
    pub fn new(spec: &WorldConfig) -> Self {
        Self::with_trace(spec, true)
    }

    /// Like [`Self::new`], but keeps a trace only if `trace` is set.
    pub(crate) fn with_trace(spec: &WorldConfig, trace: bool) -> Self {
        let mut world = Self::at_boot(spec);
        world.env.trace.switch(trace);
        while world.next_time().is_some_and(|next| next <= Time::ZERO) {
            world.step();
            if world.is_broken() {
                return world;
            }
        }
        world.env.kernel.advance_to(Time::ZERO);
        world.set_rules(Rules::CURRENT);
        world
    }

    /// Builds the world as it is at boot time.
    fn at_boot(spec: &WorldConfig) -> Self {
        let mut net = Net::new(spec.seed, spec.hosts.len(), spec.link);
        let mut hosts = Vec::with_capacity(spec.hosts.len());
        let reserved: Vec<Ipv4Addr> = spec.hosts.iter().filter_map(|host| host.address).collect();
        let preloads = spec.catalogue.entries().any(|(_, image)| image.preloaded != Hosts::None);
        let mut next_octets = FIRST_OCTETS;
        for (index, host) in spec.hosts.iter().enumerate() {
            let id = HostId(u16::try_from(index).expect("hosts are limited"));
            let addr = host.address.unwrap_or_else(|| {
                let mut addr = next_address(&mut next_octets[host.address_range()], index);
                while net.host_at(addr).is_some() || reserved.contains(&addr) {
                    addr = Ipv4Addr::from(u32::from(addr) + 1);
                }
                addr
            });
            let mut new_host = host.attach(id, addr, &mut net, &spec.settings);
            if preloads {
                new_host.engine.preload(spec.catalogue.preloaded(&host.name));
            }
            hosts.push(Arc::new(new_host));
        }
        let names = hosts.iter().map(|host| host.name.clone()).collect();
        let env = Env {
            ports: Default::default(),
            kernel: Kernel::new(Time::ZERO - BOOT_LEAD_TIME, spec.queue, spec.limits),
            net,
            trace: Trace::new(spec.trace_window, TraceEvent::is_notable),
            seed: spec.seed,
            ids: Ids::new(spec.seed),
            lineages: vec![Lineage::default()],
            settings: Arc::new(spec.settings.clone()),
            catalogue: Arc::new(spec.catalogue.clone()),
            policy: spec.settings.policy.clone(),
            scheduling: Default::default(),
            registry: Default::default(),
            stalled: Default::default(),
            flaps: Default::default(),
            gossip: NetworkPlane::new(&spec.settings),
            requests: Default::default(),
            forwards: Default::default(),
            backups: Default::default(),
            boots: vec![1; hosts.len()],
            names,
            client_events: Vec::new(),
            changes: super::ChangeCounters::default(),
            outbox: Default::default(),
            packets: Default::default(),
            manager_outputs: Default::default(),
            agent_outbox: Default::default(),
            engine_outbox: Default::default(),
            checks: Arc::new(Checks::default()),
            activity: Default::default(),
            idle: Default::default(),
            check_schedule: Default::default(),
            proposals: 0,
            calls: 0,
            request_cause: None,
            databases: Arc::default(),
            injections: Arc::default(),
            edits: Arc::default(),
            client_writes: Arc::default(),
            latest_raft_step: Default::default(),
            rules: Rules::CURRENT,
            assumptions: Arc::default(),
        };
        let mut world = Self { env, hosts: Vec::new() };
        world.bootstrap_swarm(spec, &mut hosts);
        world.hosts = hosts;
        if world.env.net.depends_on_model() {
            // The swarm counts as established, and stored labs begin with it, so a bad network must not jam its formation.
            world.set_rules(Rules { links_follow_tcp: false, ..Rules::of(Model::V1_10) });
        }
        world.start();
        world
    }

    /// Writes the on-disk state of an established swarm to each member: identity, certificate and Raft log.
    fn bootstrap_swarm(&mut self, spec: &WorldConfig, hosts: &mut [Arc<Host>]) {
        let env = &mut self.env;
        let members: Vec<_> = spec.hosts.iter().zip(hosts.iter()).filter(|(spec, _)| spec.role.is_some()).collect();
        let Some((_, first)) = members.iter().find(|(spec, _)| spec.role == Some(Role::Manager)) else { return };
        let mut nodes = Vec::new();
        let mut managers = Vec::new();
        let mut raft = Vec::new();
        let empty_description = Arc::new(NodeDescription::default());
        let cluster = new_cluster(&mut env.ids, &first.name, &env.settings, first.wall(env.kernel.now()));
        for (index, (spec, host)) in members.iter().enumerate() {
            let key = NodeKey(u32::try_from(index).expect("hosts are limited"));
            let role = spec.role.expect("members have a role");
            let id = env.ids.node(&host.name);
            nodes.push(new_node(
                key,
                id,
                host.id,
                role,
                spec.availability,
                spec.labels.clone(),
                host.addr,
                empty_description.clone(),
            ));
            if role == Role::Manager {
                managers.push((key, host.id));
                raft.push((env.ids.member(&host.name), member_context(key, host.id)));
            }
        }
        let setup = Arc::new(Setup { cluster, nodes: nodes.clone() });
        let stored = Stored::bootstrap(&raft);
        let now = env.kernel.now();
        for node in &nodes {
            let host = Arc::make_mut(&mut hosts[node.host.index()]);
            let member = managers.iter().position(|(key, _)| *key == node.key).map(|index| raft[index].0);
            host.disk = Disk {
                node: Some(NodeIdentity {
                    node: node.key,
                    id: node.id,
                    role: node.role,
                    lineage: LineageId(0),
                    managers: managers.clone(),
                }),
                credentials: Some(Credentials::issue(&setup.cluster, node.id, node.role, host.wall(now), 0)),
                raft: member.map(|member| RaftDisk { member, lineage: LineageId(0), stored: stored.clone() }),
                ..host.disk.clone()
            };
            // The swarm is taken to have been formed by joining its first manager.
            host.run.joined_through = managers.first().map(|(_, first)| *first).filter(|first| *first != host.id);
            if member.is_some() {
                host.setup = Some(setup.clone());
            }
        }
    }

    fn start(&mut self) {
        let mut first = true;
        for host in 0..self.hosts.len() {
            let id = HostId(u16::try_from(host).expect("hosts are limited"));
            let (host, env) = self.host_mut(id);
            host.start_swarm(env);
            if host.manager.as_ref().is_some_and(|manager| manager.raft.voters().len() > 1)
                && std::mem::take(&mut first)
            {
                // Make the first manager the initial leader.
                host.manager_input(Input::Campaign, env);
            }
        }
    }
}

fn next_address(next_octet: &mut u8, host: usize) -> Ipv4Addr {
    let octet = *next_octet;
    // Once a role's range is used up, addresses come from 10.90.1.0 onwards, by host index.
    *next_octet = next_octet.wrapping_add(1);
    if octet < 201 && host < 200 {
        Ipv4Addr::new(10, 90, 0, octet)
    } else {
        let host = u16::try_from(host).expect("hosts are limited");
        Ipv4Addr::new(10, 90, 1 + (host >> 8) as u8, (host & 0xff) as u8)
    }
}
