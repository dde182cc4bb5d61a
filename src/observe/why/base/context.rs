//! What rules can examine, and how they address a command to the right host.

use super::finding::Finding;
use super::focus::Focus;
use super::history::History;
use super::partition::Partition;
use super::question::{Question, Sandbox};
use crate::docker::Awaited;
use crate::engine::Time;
use crate::net::HostId;
use crate::observe::faults::{self, ActiveFault, PoorLinks};
use crate::observe::needs::{self, Directory, Need};
use crate::observe::release::{Progress, Release, Rollout};
use crate::observe::serving;
use crate::shell::quote;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::health::Health;
use crate::swarm::network::record::Endpoint;
use crate::swarm::object::{Network, NetworkKey, Node, Service, ServiceKey, Task, TaskState};
use crate::swarm::store::{ChangeReason, State};
use crate::swarm::world::event::RequestId;
use crate::swarm::world::quorum::{Quorum, RaftMember};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::swarms::Swarm;
use crate::swarm::world::{DaemonState, Host, RequestTrace, World};
use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeMap;
use std::sync::Arc;

/// How many services deep a cause is followed. Services may depend on each other in a cycle.
const MAX_DEPTH: u8 = 2;

/// A completed command.
pub(crate) struct Command<'a> {
    pub(crate) host: HostId,
    /// The working directory.
    pub(crate) dir: &'a str,
    pub(crate) words: &'a [String],
    /// The Docker command, such as `service ls`. Empty for other programs.
    pub(crate) docker: &'static str,
    pub(crate) failed: bool,
    pub(crate) status: i32,
    pub(crate) output: &'a str,
    /// Whether a daemon made a change for it.
    pub(crate) changed: bool,
    pub(crate) started: Time,
    /// What it still waited for when it was interrupted, in order.
    pub(crate) awaited: &'a [Awaited],
    /// Its last request for a change, unless it has learnt that this succeeded.
    pub(crate) unconfirmed_write: Option<RequestId>,
}

impl<'a> Command<'a> {
    pub(in crate::observe::why) fn program(&self) -> &'a str {
        self.words.first().map_or("", String::as_str)
    }

    /// The program with its Docker command, such as `docker service ls`.
    pub(in crate::observe::why) fn title(&self) -> String {
        format!("{} {}", self.program(), self.docker).trim_end().to_owned()
    }

    pub(in crate::observe::why) fn stopped_waiting(&self) -> bool {
        !self.awaited.is_empty()
    }

    pub(in crate::observe::why) fn last_word(&self) -> &'a str {
        self.words.last().map_or("", String::as_str)
    }

    /// The command as it could be typed again.
    pub(in crate::observe::why) fn line(&self) -> String {
        self.words.iter().map(|word| quote(word)).collect::<Vec<_>>().join(" ")
    }

    /// Whether a word, or one side of `KEY=VALUE`, is this name.
    pub(in crate::observe::why) fn mentions(&self, name: &str) -> bool {
        self.names().any(|part| part == name)
    }

    /// The arguments, with each side of `KEY=VALUE` on its own.
    pub(in crate::observe::why) fn names(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.words.iter().skip(1).flat_map(|word| word.split(['=', ',']))
    }

    /// The values of a flag with these spellings.
    pub(in crate::observe::why) fn values(&self, flags: &[&str]) -> Vec<&'a str> {
        let value = |(index, word): (usize, &'a String)| match word.split_once('=') {
            Some((flag, value)) if flags.contains(&flag) => Some(value),
            _ => self.words.get(index + 1).filter(|_| flags.contains(&word.as_str())).map(String::as_str),
        };
        self.words.iter().enumerate().filter_map(value).collect()
    }
}

/// Results that many rules need, computed once for each key.
pub(in crate::observe::why) struct Cache<K, V>(RefCell<BTreeMap<K, V>>);

impl<K: Ord, V: Clone> Cache<K, V> {
    fn new() -> Self {
        Self(RefCell::default())
    }

    pub(in crate::observe::why) fn get(&self, key: K, compute: impl FnOnce() -> V) -> V {
        if let Some(value) = self.0.borrow().get(&key) {
            return value.clone();
        }
        let value = compute();
        self.0.borrow_mut().insert(key, value.clone());
        value
    }
}

/// When the tasks of a service ended, by their slot, and by their node if the service is global.
type Ends = BTreeMap<(u32, Option<Arc<str>>), Vec<Time>>;

/// The values that a stack file gives for a service, before interpolation, each with the keys that lead to it.
pub(in crate::observe::why) type Settings = Vec<(Vec<String>, String)>;
/// Those of each service in a file.
pub(in crate::observe::why) type StackSettings = BTreeMap<String, Settings>;

/// One swarm, as its rules see it.
pub(in crate::observe::why) struct Context<'a> {
    /// The world, [restricted](World::only) to the swarm.
    pub(in crate::observe::why) world: &'a World,
    pub(in crate::observe::why) swarm: &'a Swarm,
    pub(in crate::observe::why) focus: &'a Focus,
    pub(in crate::observe::why) history: History<'a>,
    /// The leader's store. Without a leader, rules about its objects stay quiet.
    pub(in crate::observe::why) state: Option<&'a State>,
    /// The leader, unless it has lost its majority and not noticed yet.
    pub(in crate::observe::why) leader: Option<HostId>,
    pub(in crate::observe::why) raft_members: Vec<RaftMember<'a>>,
    /// The members that work with the leader.
    pub(in crate::observe::why) followers: Vec<RaftMember<'a>>,
    /// Counts the leader and its followers or, without one, the largest group that could elect it.
    pub(in crate::observe::why) quorum: Quorum,
    pub(in crate::observe::why) commands: &'a [Command<'a>],
    pub(in crate::observe::why) ufw: &'a [(HostId, u16, String)],
    pub(in crate::observe::why) here: HostId,
    pub(in crate::observe::why) lab: Option<&'a dyn Sandbox>,
    pub(in crate::observe::why) contact: Cache<HostId, Option<Finding>>,
    pub(in crate::observe::why) network_findings: Cache<NetworkKey, Vec<Finding>>,
    /// The first service that runs Traefik.
    pub(in crate::observe::why) traefik: OnceCell<Option<ServiceKey>>,
    /// The index of the last failed Docker command, for each word of its line and of its output.
    pub(in crate::observe::why) last_refusals: OnceCell<BTreeMap<String, usize>>,
    pub(in crate::observe::why) recent_requests: OnceCell<Vec<Arc<RequestTrace>>>,
    /// The index of the command that last deployed each stack.
    pub(in crate::observe::why) last_deploys: Cache<String, Option<usize>>,
    /// By the file's host and path. `None` unless the file is valid.
    pub(in crate::observe::why) stack_files: Cache<(HostId, String), Option<Arc<StackSettings>>>,
    running: Cache<ServiceKey, Vec<Endpoint>>,
    newest_nodes: BTreeMap<HostId, &'a Node>,
    ends: OnceCell<BTreeMap<Arc<str>, Ends>>,
    directory: OnceCell<Option<Directory>>,
    partition: OnceCell<Option<Partition>>,
    poor_links: OnceCell<Vec<PoorLinks>>,
    faults: OnceCell<Vec<ActiveFault>>,
    depth: Cell<u8>,
    /// How many more pending tasks may be checked against every node.
    pub(in crate::observe::why) placements_left: Cell<usize>,
    /// The [work](Self::work) of its probes.
    pub(in crate::observe::why) probing: Cell<u64>,
}

impl<'a> Context<'a> {
    pub(in crate::observe::why) fn new(question: &Question<'a>, world: &'a World, swarm: &'a Swarm) -> Self {
        Self::of_state(question, world, swarm, world.swarm_leader().map(|(_, manager)| &*manager.state))
    }

    /// Examines the leader's store or, without a leader, the one that the next leader will find.
    pub(in crate::observe::why) fn with_known_state<T>(&self, look: impl FnOnce(&Self) -> T) -> T {
        if self.state.is_some() {
            return look(self);
        }
        let Self { focus, world, swarm, here, commands, ufw, lab, .. } = *self;
        let question = Question { focus, world, here, commands, ufw, lab };
        look(&Self::of_state(&question, world, swarm, serving::known_state(world, swarm)))
    }

    fn of_state(question: &Question<'a>, world: &'a World, swarm: &'a Swarm, state: Option<&'a State>) -> Self {
        let Question { focus, here, commands, ufw, lab, .. } = *question;
        let (leader, raft_members) = (world.swarm_leader(), world.raft_members());
        let followers = world.followers(&raft_members);
        let quorum = match followers.len() {
            0 => world.quorum_of(&raft_members),
            reachable => Quorum { reachable, total: raft_members.len() },
        };
        Self {
            world,
            swarm,
            focus,
            history: History::of(world),
            state,
            leader: leader.map(|(host, _)| host).filter(|_| !followers.is_empty()),
            raft_members,
            followers,
            quorum,
            commands,
            ufw,
            here,
            lab,
            partition: OnceCell::new(),
            poor_links: OnceCell::new(),
            faults: OnceCell::new(),
            contact: Cache::new(),
            network_findings: Cache::new(),
            running: Cache::new(),
            newest_nodes: state
                .iter()
                .flat_map(|state| state.nodes.values())
                .map(|node| (node.host, &**node))
                .collect(),
            ends: OnceCell::new(),
            directory: OnceCell::new(),
            traefik: OnceCell::new(),
            last_refusals: OnceCell::new(),
            recent_requests: OnceCell::new(),
            last_deploys: Cache::new(),
            stack_files: Cache::new(),
            depth: Cell::new(0),
            placements_left: Cell::new(usize::MAX),
            probing: Cell::new(0),
        }
    }

    /// Estimates the work of building and examining it so far, in events.
    pub(in crate::observe::why) fn work(&self) -> u64 {
        let tasks = self.state.map_or(0, |state| state.tasks.len());
        self.probing.get() + (self.history.records.len() / 50 + tasks / 2) as u64
    }

    /// The hosts of the swarm.
    pub(in crate::observe::why) fn members(&self) -> impl Iterator<Item = &'a Host> + Clone + use<'a> {
        let world = self.world;
        self.swarm.hosts.iter().map(move |host| world.host(*host))
    }

    /// The hosts of the swarm that are managers, even if they are off.
    pub(in crate::observe::why) fn managers(&self) -> impl Iterator<Item = &'a Host> + use<'a> {
        self.world.manager_hosts().filter(|host| host.manages())
    }

    /// Whether a host has a vote in Raft.
    pub(in crate::observe::why) fn votes(&self, host: &Host) -> bool {
        self.raft_members.iter().any(|member| member.host.id == host.id)
    }

    /// When the earlier tasks of a task's slot ended by themselves, since its service last got a new spec.
    pub(in crate::observe::why) fn ends_of(&self, task: &Task) -> &[Time] {
        let ends = self.ends.get_or_init(|| {
            let mut ends: BTreeMap<Arc<str>, Ends> = BTreeMap::new();
            for record in self.history.records.iter().copied() {
                match &record.what {
                    TraceEvent::Service { name, created, tasks_changed, .. } if *created || *tasks_changed => {
                        ends.remove(&**name);
                    }
                    TraceEvent::Task {
                        service,
                        slot,
                        by_node,
                        node,
                        from: Some((TaskState::Running, TaskState::Running)),
                        state: TaskState::Failed | TaskState::Complete,
                        why: ChangeReason::Reported,
                        ..
                    } => {
                        let place = (*slot, if *by_node { node.clone() } else { None });
                        ends.entry(service.clone()).or_default().entry(place).or_default().push(record.at);
                    }
                    _ => {}
                }
            }
            ends
        });
        let node = self.host_of(task).filter(|_| task.slot == 0).map(|host| host.name.clone());
        ends.get(&*task.service_name).and_then(|ends| ends.get(&(task.slot, node))).map_or(&[], Vec::as_slice)
    }

    /// Follows a cause into another object, unless that goes too deep.
    pub(in crate::observe::why) fn nested<T>(&self, follow: impl FnOnce() -> Option<T>) -> Option<T> {
        let depth = self.depth.replace(self.depth.get() + 1);
        let result = if depth < MAX_DEPTH { follow() } else { None };
        self.depth.set(depth);
        result
    }

    pub(in crate::observe::why) fn hosts(&self) -> impl Iterator<Item = &'a Host> + Clone + use<'a> {
        self.world.hosts().iter().map(|host| &**host)
    }

    pub(in crate::observe::why) fn services(&self) -> impl Iterator<Item = &'a Service> + use<'a> {
        self.state.into_iter().flat_map(|state| state.services.values()).map(|service| &**service)
    }

    pub(in crate::observe::why) fn service(&self, name: &str) -> Option<&'a Service> {
        self.state?.service_named(name).map(|service| &**service)
    }

    /// The services by their DNS names, in the leader's store or else in the one that the next leader will find.
    pub(in crate::observe::why) fn directory(&self) -> Option<&Directory> {
        let build = || Some(Directory::new(serving::known_state(self.world, self.swarm)?));
        self.directory.get_or_init(build).as_ref()
    }

    /// What the variables of a service ask for.
    pub(in crate::observe::why) fn needs<'s>(&'s self, service: &'s Service) -> Vec<Need<'s>> {
        if needs::names_no_host(service) {
            return Vec::new();
        }
        self.directory().map_or_else(Vec::new, |directory| directory.needs_of(self.world, service))
    }

    /// Whether a service that is meant to keep running is set up to use this one.
    pub(in crate::observe::why) fn has_client(&self, service: &Service) -> bool {
        self.directory().is_some_and(|directory| directory.has_client(self.world, service))
    }

    /// What became of a service's last spec. `None` without a leader.
    pub(in crate::observe::why) fn release<'s>(&self, service: &'s Service) -> Option<Release<'s>>
    where
        'a: 's,
    {
        Some(Release::of(self.state?, service))
    }

    /// A service's last update or rollback.
    pub(in crate::observe::why) fn rollout(&self, service: &Service) -> Option<Rollout> {
        self.release(service).map(Release::rollout)
    }

    pub(in crate::observe::why) fn is_paused(&self, service: &Service) -> bool {
        self.rollout(service).is_some_and(|rollout| rollout.progress == Progress::Paused)
    }

    pub(in crate::observe::why) fn is_stalled(&self, service: &Service) -> bool {
        self.release(service).is_some_and(|release| release.stall(self.world).is_some())
    }

    pub(in crate::observe::why) fn is_rolling_out(&self, service: &Service) -> bool {
        self.rollout(service).is_some_and(Rollout::is_running)
    }

    pub(in crate::observe::why) fn tasks(&self, service: &Service) -> impl Iterator<Item = &'a Task> + use<'a> {
        let key = service.key;
        self.state.into_iter().flat_map(move |state| state.tasks_of_service(key)).map(|task| &**task)
    }

    pub(in crate::observe::why) fn nodes(&self) -> impl Iterator<Item = &'a Node> + use<'a> {
        self.state.into_iter().flat_map(|state| state.nodes.values()).map(|node| &**node)
    }

    /// The newest node of a host.
    pub(in crate::observe::why) fn node_of(&self, host: &Host) -> Option<&'a Node> {
        self.newest_nodes.get(&host.id).copied()
    }

    /// The newest node of each host.
    pub(in crate::observe::why) fn present_nodes(&self) -> impl Iterator<Item = &'a Node> {
        self.newest_nodes.values().copied()
    }

    /// Whether a host has more than one node.
    pub(in crate::observe::why) fn has_old_nodes(&self) -> bool {
        self.state.is_some_and(|state| state.nodes.len() > self.newest_nodes.len())
    }

    pub(in crate::observe::why) fn networks(&self) -> impl Iterator<Item = &'a Network> + use<'a> {
        let all = self.state.into_iter().flat_map(|state| state.networks.values());
        all.map(|network| &**network).filter(|network| !network.is_predefined())
    }

    /// The networks in a service's spec.
    pub(in crate::observe::why) fn networks_of(&self, service: &Service) -> Vec<&'a Network> {
        let network = |key| Some(&**self.state?.networks.get(key)?);
        service.spec.task.uses.networks.iter().copied().filter_map(network).collect()
    }

    pub(in crate::observe::why) fn name(&self, host: HostId) -> &'a str {
        self.world.env.name(host)
    }

    pub(in crate::observe::why) fn host_of(&self, task: &Task) -> Option<&'a Host> {
        Some(self.world.host(self.state?.nodes.get(task.node?)?.host))
    }

    pub(in crate::observe::why) fn container_of(&self, task: &Task) -> Option<&'a Container> {
        let containers = &self.host_of(task)?.engine.containers;
        let is_owned = |container: &&Container| container.task().is_some_and(|owner| owner.id == task.id);
        task.status.container.and_then(|id| containers.get(&id)).or_else(|| containers.values().find(is_owned))
    }

    /// The containers of a service that run and are meant to.
    pub(in crate::observe::why) fn running(&self, service: &Service) -> Vec<(&'a Host, &'a Container)> {
        let Some(current) = self.state.and_then(|state| state.services.get(service.key)) else { return Vec::new() };
        let endpoints = self.running.get(service.key, || self.find_running(current));
        endpoints.into_iter().filter_map(|at| self.container_at(at)).collect()
    }

    pub(in crate::observe::why) fn container_at(&self, at: Endpoint) -> Option<(&'a Host, &'a Container)> {
        let host = self.world.host(at.host);
        Some((host, host.engine.containers.get(&at.container)?))
    }

    fn find_running(&self, service: &Service) -> Vec<Endpoint> {
        let tasks = self.tasks(service);
        let tasks = tasks.filter(|task| task.status.state == TaskState::Running && task.desired <= TaskState::Complete);
        let containers = tasks.filter_map(|task| Some((self.host_of(task)?, self.container_of(task)?)));
        let running = containers.filter(|(_, container)| container.runs());
        running.map(|(host, container)| Endpoint::new(host.id, container.id)).collect()
    }

    /// A container's health now. The stored state lags, because probes that change nothing are applied lazily.
    pub(in crate::observe::why) fn health(&self, container: &Container) -> Option<Health> {
        let mut health = Health::clone(container.health.as_ref()?);
        health.advance(self.world.now());
        Some(health)
    }

    /// Whether a container of a service runs, but has not passed its health check yet.
    pub(in crate::observe::why) fn awaits_health(&self, service: &Service) -> bool {
        let starting = self.tasks(service).filter(|task| task.status.state == TaskState::Starting);
        starting.filter_map(|task| self.container_of(task)).any(|each| each.runs() && each.health.is_some())
    }

    /// The service that a container belongs to.
    pub(in crate::observe::why) fn owner(&self, container: &Container) -> Option<&'a Service> {
        let task = container.task()?;
        self.service(&task.service_name).filter(|service| service.id == task.service_id)
    }

    /// The line that runs `command` on a host, if the host is up.
    pub(in crate::observe::why) fn on(&self, host: &Host, command: &str) -> Option<String> {
        let is_plain = command.split(' ').all(|word| quote(word) == word);
        match host.daemon {
            DaemonState::Off => None,
            _ if host.id == self.here => Some(command.to_owned()),
            _ if is_plain => Some(format!("ssh {} {command}", host.name)),
            _ => Some(format!("ssh {} {}", host.name, quote(command))),
        }
    }

    /// Like [`Self::on`], for a command that needs the host's daemon.
    pub(in crate::observe::why) fn docker_on(&self, host: &Host, command: &str) -> Option<String> {
        self.on(host, command).filter(|_| host.daemon == DaemonState::Running && !host.is_paused())
    }

    pub(in crate::observe::why) fn partition(&self) -> Option<&Partition> {
        self.partition.get_or_init(|| Partition::of(self)).as_ref()
    }

    pub(in crate::observe::why) fn poor_links(&self) -> &[PoorLinks] {
        self.poor_links.get_or_init(|| PoorLinks::all(self.world))
    }

    pub(in crate::observe::why) fn faults(&self) -> &[ActiveFault] {
        self.faults.get_or_init(|| faults::in_force(self.world))
    }

    /// Whether a host can change the swarm.
    pub(in crate::observe::why) fn is_working_manager(&self, host: &Host) -> bool {
        self.followers.iter().any(|member| member.host.id == host.id)
    }

    /// The line that runs `command` on a manager, preferably here.
    pub(in crate::observe::why) fn manager(&self, command: &str) -> Option<String> {
        let mut hosts = std::iter::once(self.world.host(self.here)).chain(self.hosts());
        self.on(hosts.find(|host| self.is_working_manager(host))?, command)
    }

    /// The line that updates a service without waiting for the result.
    pub(in crate::observe::why) fn update(&self, service: &Service, flags: &str) -> Option<String> {
        self.manager(&format!("docker service update -d {flags} {}", service.name()))
    }

    /// The line that lists a service's tasks with their errors.
    pub(in crate::observe::why) fn list_tasks(&self, service: &Service) -> Option<String> {
        self.manager(&format!("docker service ps --no-trunc {}", service.name()))
    }

    /// The line that prints a service's spec.
    pub(in crate::observe::why) fn inspect(&self, service: &Service) -> Option<String> {
        self.manager(&format!("docker service inspect --pretty {}", service.name()))
    }
}
