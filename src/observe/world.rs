//! The [`View`] of a [`World`]: its reported and its actual state.
//!
//! The reported state is the store of the leader with the highest term, whether or not it is reachable. The actual
//! state is read from every host. If there are several swarms, the one with the most nodes is shown. Each list is built
//! on demand.

use super::reach;
use super::{Container, Host, Member, Network, Node, ObjectRef, Port, Raft, Root, Service, Task, Text, Update, View};
use crate::engine::Time;
use crate::engine::work;
use crate::net::HostId;
use crate::raft::Role;
use crate::swarm::controlapi;
use crate::swarm::daemon::ContainerState;
use crate::swarm::daemon::engine;
use crate::swarm::daemon::official::DEFAULT_PAGE_MARKER;
use crate::swarm::daemon::tree::normalize_path;
use crate::swarm::manager::Manager;
use crate::swarm::object::{self, Attachment, Mode};
use crate::swarm::store::State;
use crate::swarm::world::load::RequestStats;
use crate::swarm::world::{self, ChangeCounters, DaemonState, World};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A read-only view of a world.
#[derive(Clone, Copy)]
pub struct WorldView<'a>(pub &'a World);

impl<'a> WorldView<'a> {
    /// The established leader with the highest term, if any.
    pub fn leader(self) -> Option<(HostId, &'a Manager)> {
        self.0.swarm_leader()
    }

    /// Increases whenever anything that a condition can read may have changed, apart from the time.
    pub(crate) fn revision(self) -> u64 {
        let (ChangeCounters { reported, raft, hosts, containers, network }, requests) =
            (self.0.env.changes, self.0.requests());
        reported
            + raft
            + hosts
            + containers
            + network
            + requests.total
            + requests.retries
            + self.0.env.requests().servers.revision()
    }

    fn state(self) -> Option<&'a State> {
        self.leader().map(|(_, manager)| &*manager.state)
    }

    fn name(self, host: HostId) -> Text {
        self.0.env.name(host).clone()
    }

    /// Looks up a service or node by name, without building the whole list.
    pub(crate) fn named(self, list: Root, name: &str) -> Option<ObjectRef> {
        let (_, manager) = self.leader()?;
        let state = &manager.state;
        match list {
            Root::Services => {
                let service = state.service_named(name)?;
                Some(ObjectRef::Service(Arc::new(vec![Self::service(service, state)]), 0))
            }
            Root::Nodes => {
                let host = self.0.env.names.iter().position(|host| &**host == name)?;
                let newest = state.nodes.values().filter(|node| node.host.index() == host).last()?;
                Some(ObjectRef::Node(Arc::new(vec![self.node(newest, manager)]), 0))
            }
            _ => None,
        }
    }

    /// The services of a store, sorted by name.
    pub(super) fn services_of(state: &State) -> Arc<Vec<Service>> {
        let mut services: Vec<_> = state.services.values().map(|service| Self::service(service, state)).collect();
        services.sort_by(|a, b| a.name.cmp(&b.name));
        Arc::new(services)
    }

    fn service(service: &object::Service, state: &State) -> Service {
        work::charge(work::OBSERVED_OBJECT);
        let counts = controlapi::counts(service, state);
        Service {
            name: service.name().clone(),
            id: text(service.id.text()),
            image: service.spec.task.image.clone(),
            mode: text(service.spec.mode.as_str()),
            replicas: match service.spec.mode {
                Mode::Replicated { replicas } => u64::from(replicas),
                Mode::ReplicatedJob { total, .. } => u64::from(total),
                Mode::Global | Mode::GlobalJob => counts.desired_tasks,
            },
            running: counts.running_tasks,
            desired: counts.desired_tasks,
            constraints: text(
                service.spec.task.constraints.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "),
            ),
            update: service.update_status.as_ref().map_or_else(Update::default, |status| Update {
                state: text(status.state.as_str()),
                message: status.message.clone(),
            }),
            ports: service
                .endpoint
                .ports
                .iter()
                .flat_map(|ports| ports.iter())
                .map(|port| Port {
                    published: port.published,
                    target: port.target,
                    protocol: text(port.protocol.as_str()),
                })
                .collect(),
            vip: service
                .endpoint
                .vips
                .iter()
                .find(|vip| !vip.network.spec.ingress)
                .and_then(|vip| vip.address)
                .map_or_else(Text::default, |address| text(address.to_string())),
            vips: addresses(&service.endpoint.vips),
        }
    }

    pub(super) fn node(self, node: &object::Node, manager: &Manager) -> Node {
        work::charge(work::OBSERVED_OBJECT);
        let member = manager.state.member_of_node(node.key);
        let leader = member.is_some_and(|member| member.raft == manager.member);
        let active = leader || member.is_some_and(|m| manager.peers.get(m.raft).is_some_and(|peer| peer.active));
        Node {
            name: self.name(node.host),
            id: text(node.id.text()),
            role: text(node.role.as_str()),
            status: text(node.status.state.as_str()),
            availability: text(node.spec.availability.as_str()),
            leader,
            reachability: text(match member {
                None => "",
                Some(_) if active => "reachable",
                Some(_) => "unreachable",
            }),
            labels: Arc::new(node.spec.labels.iter().map(|(k, v)| (text(k.as_str()), text(v.as_str()))).collect()),
            address: text(node.status.addr.to_string()),
        }
    }

    pub(super) fn task(self, task: &object::Task, state: &State) -> Task {
        work::charge(work::OBSERVED_OBJECT);
        Task {
            id: text(task.id.text()),
            name: text(task.name()),
            addresses: addresses(&task.networks),
            ..self.brief_task(task, state)
        }
    }

    /// A task whose [costly fields](super::feed::Feed::costly_fields) are empty.
    pub(super) fn brief_task(self, task: &object::Task, state: &State) -> Task {
        Task {
            id: Text::default(),
            service: task.service_name.clone(),
            slot: u64::from(task.slot),
            name: Text::default(),
            node: task
                .node
                .and_then(|node| state.nodes.get(node))
                .map_or_else(Text::default, |node| self.name(node.host)),
            desired: text(task.desired.as_str()),
            state: text(task.status.state.as_str()),
            message: text(task.status.message),
            error: task.status.err.as_ref().map(|error| error.text().clone()).unwrap_or_default(),
            cause: task.error_cause().cloned().unwrap_or_default(),
            image: task.spec.image.clone(),
            version: task.spec_version,
            addresses: Arc::default(),
        }
    }
}

fn text(value: impl Into<Text>) -> Text {
    value.into()
}

/// The addresses of some attachments, by network name.
fn addresses(attachments: &[Attachment]) -> Arc<BTreeMap<Text, Text>> {
    if attachments.is_empty() {
        return Arc::default();
    }
    let by_network = attachments
        .iter()
        .filter_map(|attachment| Some((attachment.network.name().clone(), text(attachment.address?.to_string()))));
    Arc::new(by_network.collect())
}

impl View for WorldView<'_> {
    fn now(&self) -> Time {
        self.0.now()
    }

    fn services(&self) -> Option<Arc<Vec<Service>>> {
        self.state().map(Self::services_of)
    }

    fn nodes(&self) -> Option<Arc<Vec<Node>>> {
        let (_, manager) = self.leader()?;
        let mut nodes: Vec<_> = manager.state.nodes.values().map(|node| self.node(node, manager)).collect();
        // A host that left and rejoined has two nodes. Put the newer one first, so that lookups by name find it.
        nodes.reverse();
        nodes.sort_by(|a, b| a.name.cmp(&b.name));
        Some(Arc::new(nodes))
    }

    fn tasks(&self) -> Option<Arc<Vec<Task>>> {
        let state = self.state()?;
        let mut tasks: Vec<_> = state.tasks.values().collect();
        tasks.sort_by(|a, b| (&a.service_name, a.slot, a.key).cmp(&(&b.service_name, b.slot, b.key)));
        let tasks = tasks.into_iter().map(|task| self.task(task, state)).collect();
        Some(Arc::new(tasks))
    }

    fn networks(&self) -> Option<Arc<Vec<Network>>> {
        let state = self.state()?;
        let mut networks: Vec<_> = state
            .networks
            .values()
            .filter(|network| !network.is_predefined())
            .map(|network| {
                let allocation = network.allocated.as_deref();
                let pool = allocation.and_then(|allocation| allocation.pools.first());
                let balancers = state.nodes.values().filter_map(|node| {
                    let attachment =
                        node.attachments.iter().find(|attachment| attachment.network.key == network.key)?;
                    Some((self.name(node.host), text(attachment.address?.to_string())))
                });
                Network {
                    name: network.name().clone(),
                    id: text(network.id.text()),
                    driver: allocation.map_or_else(Text::default, |allocation| allocation.driver.clone()),
                    subnet: pool.map_or_else(Text::default, |pool| text(pool.subnet.to_string())),
                    gateway: pool.map_or_else(Text::default, |pool| text(pool.gateway.to_string())),
                    vxlan: allocation
                        .and_then(|allocation| allocation.vxlan_ids.first())
                        .map_or(0, |id| u64::from(*id)),
                    ingress: network.spec.ingress,
                    balancers: Arc::new(balancers.collect()),
                }
            })
            .collect();
        networks.sort_by(|a, b| a.name.cmp(&b.name));
        Some(Arc::new(networks))
    }

    fn raft(&self) -> Arc<Raft> {
        let voters = self.0.raft_members();
        let mut members = Vec::with_capacity(voters.len());
        for voter in &voters {
            let member = voter.manager();
            let chosen = member.and_then(|member| voters.iter().find(|other| other.id == member.raft.vote()));
            members.push(Member {
                name: voter.host.name.clone(),
                role: text(match member.map(|member| member.raft.role()) {
                    None => "down",
                    Some(Role::Leader) => "leader",
                    Some(Role::Candidate) => "candidate",
                    Some(_) => "follower",
                }),
                term: member.map_or(0, |member| member.raft.term()),
                commit: member.map_or(0, |member| member.raft.commit()),
                applied: member.map_or(0, |member| member.raft.applied()),
                last_index: member.map_or(0, |member| member.raft.last_index()),
                vote: chosen.map_or_else(Text::default, |chosen| chosen.host.name.clone()),
                up: voter.is_up(),
            });
        }
        Arc::new(Raft {
            leader: self.leader().map_or_else(Text::default, |(host, _)| self.name(host)),
            term: members.iter().map(|member| member.term).max().unwrap_or(0),
            quorum: self.0.quorum_of(&voters).is_available(),
            commit: members.iter().map(|member| member.commit).max().unwrap_or(0),
            members,
        })
    }

    fn hosts(&self) -> Arc<Vec<Host>> {
        let mut hosts: Vec<_> = self
            .0
            .hosts()
            .iter()
            .map(|host| Host {
                name: host.name.clone(),
                up: host.daemon != DaemonState::Off,
                daemon: host.daemon == DaemonState::Running,
                paused: host.is_paused(),
                manager: host.manager.is_some(),
            })
            .collect();
        hosts.sort_by(|a, b| a.name.cmp(&b.name));
        Arc::new(hosts)
    }

    fn containers(&self) -> Arc<Vec<Container>> {
        let mut hosts: Vec<_> = self.0.hosts().iter().collect();
        hosts.sort_by(|a, b| a.name.cmp(&b.name));
        let mut containers = Vec::new();
        for host in hosts {
            let mut local: Vec<_> = host.engine.containers.values().collect();
            local.sort_by(|a, b| (a.created_at, &a.name).cmp(&(b.created_at, &b.name)));
            containers.extend(local.into_iter().map(|local| container(self.0, host, local, true)));
        }
        work::charge(work::OBSERVED_OBJECT * containers.len() as u64);
        Arc::new(containers)
    }

    fn answer(&self, host: &str, port: u16, path: Option<&str>) -> Result<Text, String> {
        reach::answer(self.0, host, port, path)
    }

    fn resolve(&self, client: &str, name: &str) -> Result<Text, String> {
        reach::resolve(self.0, client, name)
    }

    fn requests(&self, step: Option<&str>) -> Option<&RequestStats> {
        step.map_or(Some(self.0.requests()), |step| self.0.env.requests().traffic.of_step(step))
    }

    fn as_world(&self) -> Option<&World> {
        Some(self.0)
    }

    fn stamp(&self, root: Root) -> u64 {
        let changes = &self.0.env.changes;
        match root {
            Root::Services | Root::Nodes | Root::Tasks | Root::Networks => changes.reported,
            Root::Raft => changes.raft,
            Root::Hosts => changes.hosts,
            Root::Containers => changes.containers,
            Root::Time => self.0.now().nanos() as u64,
            // Each counter only grows, so the sum changes whenever one does.
            Root::Reach => changes.network + changes.hosts + changes.containers,
            Root::Typed => 0,
        }
    }
}

/// The fields of a [`Container`] that change as it runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ContainerStatus {
    running: bool,
    exit_code: Option<i64>,
    pub(super) state: &'static str,
    pub(super) health: &'static str,
    oom_killed: bool,
}

impl ContainerStatus {
    pub(super) fn of(container: &engine::Container) -> Self {
        Self {
            running: container.runs(),
            exit_code: match container.state {
                ContainerState::Exited { code, .. } => Some(i64::from(code)),
                _ => None,
            },
            state: match container.state {
                ContainerState::Created | ContainerState::Starting => "created",
                ContainerState::Running { .. } if container.paused.is_some() => "paused",
                ContainerState::Running { .. } => "running",
                ContainerState::Exited { .. } => "exited",
            },
            health: container.health.as_ref().map_or("", |health| health.status().as_str()),
            oom_killed: container.oom_killed,
        }
    }
}

pub(super) fn container(
    world: &World,
    host: &world::Host,
    container: &engine::Container,
    with_files: bool,
) -> Container {
    let ContainerStatus { running, exit_code, state, health, oom_killed } = ContainerStatus::of(container);
    Container {
        id: text(container.id.text()),
        service: container.task().map_or_else(|| "".into(), |task| task.service_name.clone()),
        task: text(container.task().map_or_else(|| container.name.to_string(), |task| task.name())),
        node: host.name.clone(),
        image: container.image.clone(),
        running,
        exit_code,
        state: text(state),
        health: text(health),
        oom_killed,
        files: if with_files { Arc::new(files(world, host, container)) } else { Arc::default() },
    }
}

/// See [`View::file_content`].
pub(super) fn file_content(world: &World, stored: Text) -> Result<Text, String> {
    if !world.env.rules.conditions_read_withheld_files {
        return Ok(stored);
    }
    match world.hosts().first().and_then(|host| host.engine.paths.withheld().check(stored.as_bytes())) {
        Some(Ok(content)) => Ok(text(String::from_utf8_lossy(&content))),
        Some(Err(reason)) => Err(format!("the file cannot be read: {reason}")),
        None => Ok(stored),
    }
}

/// The files written in a container and its mounts, and its secrets and configs.
fn files(world: &World, host: &world::Host, container: &engine::Container) -> BTreeMap<Text, Text> {
    let found = container.written(&host.engine.paths);
    let contents = found.map(|(path, file)| (path, String::from_utf8_lossy(&file.content)));
    let mounted = container.files.iter().filter(|_| world.env.rules.files_include_secrets);
    let mounted = mounted.map(|file| (normalize_path(&file.path), String::from_utf8_lossy(&file.content)));
    // Exclude the image's own files.
    contents
        .filter(|(_, contents)| !contents.contains(DEFAULT_PAGE_MARKER))
        .chain(mounted)
        .map(|(path, contents)| (text(path), text(contents)))
        .collect()
}
