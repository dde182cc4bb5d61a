//! What the swarm has given a host for its tasks: its places on networks, the networks that are set up here, secrets and
//! configs.
//!
//! A network of the swarm exists on a host only while a task uses it here. A task that comes before the node has its
//! places on all of the task's overlay networks waits, and is given up after half a minute.
//!
//! Source: networking.md §1.5; moby `daemon/cluster/executor/container` (`waitNodeAttachments`, `Configure`).

mod templates;

use crate::engine::{Duration, Time};
use crate::swarm::api::FileTarget;
use crate::swarm::object::{
    Attachment, ContainerId, FileKey, FileKind, Guest, Network, NetworkKey, StoredFile, Subnet, Task, TaskKey,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A task waits so long for its node's places.
pub(super) const ATTACHMENT_TIMEOUT: Duration = Duration::from_secs(30);
/// Meanwhile it looks again so often.
const POLL: Duration = Duration::from_millis(100);
/// What is then said of it.
pub(super) const NO_ATTACHMENT: &str = "node is missing network attachments, ip addresses may be exhausted";

/// A network of the swarm that is set up on a host.
#[derive(Clone, Debug)]
pub struct Instance {
    /// The network.
    pub network: Arc<Network>,
    /// Since when.
    pub created_at: Time,
    /// Tasks whose containers are on it.
    users: BTreeSet<TaskKey>,
}

/// A secret or a config in a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MountedFile {
    /// Where: `/run/secrets/NAME`.
    pub path: String,
    /// Permissions.
    pub mode: u32,
    /// Its user and its group, by their numbers.
    pub owner: (u32, u32),
    /// What it says.
    pub content: Arc<[u8]>,
}

/// What the swarm has given a host.
#[derive(Clone, Debug, Default)]
pub struct Provision {
    /// The node's places on networks, as the manager said last.
    attachments: Arc<[Attachment]>,
    /// The places of containers here that no service owns, as the manager said last.
    guests: Arc<[Guest]>,
    instances: BTreeMap<NetworkKey, Instance>,
    /// The subnets of the host's bridges, which share one address space with its overlay networks.
    pub(super) bridge_subnets: Vec<Subnet>,
    /// Networks that were set up (true) or taken down, and nobody was told.
    news: Vec<(bool, Arc<Network>)>,
    /// The kernel's keys for encrypted networks are of that time, if its daemon is gone.
    pub keys_of: Time,
    files: BTreeMap<FileKey, Arc<StoredFile>>,
    expansions: BTreeMap<TaskKey, templates::Expansion>,
    /// Tasks that wait for the node's places: since when, which operation, and who.
    waiting: BTreeMap<TaskKey, (Time, u32, Arc<Task>)>,
}

fn overlaps(network: &Network, subnet: Subnet) -> bool {
    network.allocated.iter().flat_map(|state| &state.pools).any(|pool| pool.subnet.overlaps(subnet))
}

impl Provision {
    /// The node's places on networks.
    pub fn attachments(&self) -> &[Attachment] {
        &self.attachments
    }

    /// The networks of the swarm that are set up here.
    pub fn instances(&self) -> impl Iterator<Item = &Instance> {
        self.instances.values()
    }

    /// The places that a container has which no service owns. It can use them: its networks are set up.
    pub fn guest(&self, container: ContainerId) -> impl Iterator<Item = &Attachment> {
        let own = self.guests.iter().filter(move |guest| guest.container == container && guest.place.address.is_some());
        own.map(|guest| &guest.place).filter(|place| self.instances.contains_key(&place.network.key))
    }

    /// The same, for the network of this name or id.
    pub fn guest_on(&self, container: ContainerId, network: &str) -> Option<&Attachment> {
        self.guest(container).find(|place| place.network.is_called(network))
    }

    /// Containers that have places without being a service's.
    pub(super) fn guests(&self) -> impl Iterator<Item = ContainerId> {
        self.guests.iter().map(|guest| guest.container)
    }

    /// A container gives its places back, or one of them.
    pub(super) fn forget_guest(&mut self, container: ContainerId, network: Option<NetworkKey>) {
        let gone =
            |guest: &Guest| guest.container == container && network.is_none_or(|key| guest.place.network.key == key);
        self.guests = self.guests.iter().filter(|guest| !gone(guest)).cloned().collect();
    }

    fn has_places(&self, task: &Task) -> bool {
        let there = |key: NetworkKey| self.attachments.iter().any(|place| place.network.key == key);
        task.networks.iter().filter(|place| !place.network.is_node_local()).all(|place| there(place.network.key))
    }

    /// A task is to be prepared. Gives it back if the node has its places on all of the task's networks; else it waits.
    pub(super) fn admit(&mut self, task: Arc<Task>, operation: u32, now: Time) -> Option<Arc<Task>> {
        if self.has_places(&task) {
            self.join(&task, now);
            return Some(task);
        }
        self.waiting.insert(task.key, (now, operation, task));
        None
    }

    /// A task that waited looks again, or for the last time. Gives it with what came of that.
    pub(super) fn look(&mut self, task: TaskKey, operation: u32, now: Time) -> Option<(Arc<Task>, bool)> {
        let (since, known, waiting) = self.waiting.get(&task)?;
        let ready = self.has_places(waiting);
        if *known != operation || !(ready || now >= *since + ATTACHMENT_TIMEOUT) {
            return None;
        }
        let (_, _, task) = self.waiting.remove(&task)?;
        if ready {
            self.join(&task, now);
        }
        Some((task, ready))
    }

    /// A task is not to be prepared any more.
    pub(super) fn cancel(&mut self, task: TaskKey) {
        self.waiting.remove(&task);
    }

    /// The node's places are these. Networks that it has no place on any more are taken down unless containers hold them.
    /// Gives the tasks that can go on, each with the moment at which it looks again.
    pub(super) fn attach(
        &mut self,
        attachments: Arc<[Attachment]>,
        guests: Arc<[Guest]>,
        now: Time,
    ) -> Vec<(Time, TaskKey, u32)> {
        (self.attachments, self.guests) = (attachments, guests);
        let visited = |place: &Attachment| {
            self.guests
                .iter()
                .any(|guest| guest.place.address.is_some() && guest.place.network.key == place.network.key)
        };
        let places = self.attachments.clone();
        let wanted: Vec<_> = places.iter().filter(|place| place.network.spec.ingress || visited(place)).collect();
        for place in wanted {
            if !(place.network.spec.ingress && self.overlaps_bridge(&place.network)) {
                self.set_up(&place.network, now);
            }
        }
        let kept = |key: NetworkKey| places.iter().any(|place| place.network.key == key);
        let gone = self.instances.iter().filter(|(key, instance)| instance.users.is_empty() && !kept(**key));
        for key in gone.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.drop_network(key);
        }
        let ready = self.waiting.iter().filter(|(_, (_, _, task))| self.has_places(task));
        let ready = ready.map(|(key, (since, operation, _))| {
            let polls = (now - *since).as_nanos().div_euclid(POLL.as_nanos()) + 1;
            (*since + POLL * polls, *key, *operation)
        });
        ready.collect()
    }

    fn overlaps_bridge(&self, network: &Network) -> bool {
        self.bridge_subnets.iter().any(|subnet| overlaps(network, *subnet))
    }

    /// Whether a subnet overlaps an overlay network that is set up on this host.
    pub(super) fn uses_subnet(&self, subnet: Subnet) -> bool {
        self.instances().any(|instance| overlaps(&instance.network, subnet))
    }

    fn set_up(&mut self, network: &Arc<Network>, now: Time) -> &mut Instance {
        self.instances.entry(network.key).or_insert_with(|| {
            self.news.push((true, network.clone()));
            Instance { network: network.clone(), created_at: now, users: BTreeSet::new() }
        })
    }

    fn drop_network(&mut self, key: NetworkKey) {
        self.news.extend(self.instances.remove(&key).map(|instance| (false, instance.network)));
    }

    /// The host is in no swarm any more.
    pub(super) fn leave_swarm(&mut self) {
        let gone = std::mem::take(self);
        self.news = gone.instances.into_values().map(|instance| (false, instance.network)).collect();
    }

    /// Networks that were set up (true) or taken down since somebody asked.
    pub(super) fn take_news(&mut self) -> Vec<(bool, Arc<Network>)> {
        std::mem::take(&mut self.news)
    }

    /// Sets up the networks of a task, but for those whose addresses another one has here: the swarm may have removed that
    /// one and given its subnet away while containers were still on it.
    pub(super) fn join(&mut self, task: &Task, now: Time) {
        for place in task.networks.iter().filter(|place| !place.network.is_node_local()) {
            if self.overlaps_bridge(&place.network)
                || self.instances.values().any(|other| other.network.overlaps(&place.network))
            {
                continue;
            }
            self.set_up(&place.network, now).users.insert(task.key);
        }
    }

    /// Are all networks of a task set up?
    pub(super) fn has_joined(&self, task: &Task) -> bool {
        let here = |place: &Attachment| {
            self.instances.get(&place.network.key).is_some_and(|instance| instance.network.id == place.network.id)
        };
        task.networks.iter().filter(|place| !place.network.is_node_local()).all(here)
    }

    /// A task's container has ended: it is on no network any more.
    pub(super) fn leave(&mut self, task: &Task) {
        self.expansions.remove(&task.key);
        for place in task.networks.iter() {
            if let Some(instance) = self.instances.get_mut(&place.network.key) {
                instance.users.remove(&task.key);
            }
        }
    }

    /// A task was stopped or removed in order: the agent takes its networks down where nobody else is on them.
    pub(super) fn take_down(&mut self, task: &Task) {
        self.leave(task);
        for place in task.networks.iter().filter(|place| !place.network.spec.ingress) {
            let key = place.network.key;
            let visited = self.guests.iter().any(|guest| guest.place.network.key == key);
            if !visited && self.instances.get(&key).is_some_and(|instance| instance.users.is_empty()) {
                self.drop_network(key);
            }
        }
    }

    /// Keeps secrets and configs for tasks that come, and forgets others.
    pub(super) fn provide(&mut self, complete: bool, files: Vec<Arc<StoredFile>>, gone: &[FileKey]) {
        if complete {
            self.files.clear();
        }
        for key in gone {
            self.files.remove(key);
        }
        self.files.extend(files.into_iter().map(|file| (file.key, file)));
    }

    fn file(&self, kind: FileKind, id: &str) -> Option<&Arc<StoredFile>> {
        self.files.values().find(|file| file.kind == kind && file.id.text() == id)
    }

    /// The secrets and configs that a task's container finds.
    pub(super) fn mounted(&self, task: &Task) -> Arc<[MountedFile]> {
        let container = &task.spec.api.container_spec;
        let expanded = self.expansions.get(&task.key).map_or(&[][..], |expansion| &expansion.files[..]);
        let absolute = |target: &str, folder: &str| match target.starts_with('/') {
            true => target.to_owned(),
            false => format!("{folder}{target}"),
        };
        let mounted = |kind, id: &str, path: String, target: &FileTarget| {
            let owner = (target.uid.parse().unwrap_or(0), target.gid.parse().unwrap_or(0));
            let file = self.file(kind, id)?;
            let content =
                expanded.iter().find(|(key, _)| *key == file.key).map_or(&file.spec.data, |(_, content)| content);
            Some(MountedFile { path, mode: target.mode, owner, content: content.clone() })
        };
        let secrets = container.secrets.iter().filter_map(|secret| {
            mounted(FileKind::Secret, &secret.id, absolute(&secret.file.name, "/run/secrets/"), &secret.file)
        });
        let configs = container
            .configs
            .iter()
            .filter_map(|config| mounted(FileKind::Config, &config.id, absolute(&config.file.name, "/"), &config.file));
        if container.secrets.is_empty() && container.configs.is_empty() {
            return Arc::default();
        }
        secrets.chain(configs).collect()
    }

    /// Why a task's container cannot have its secrets and configs: one was removed while nothing used it, and a rollback has
    /// brought back a specification that names it.
    pub(super) fn lacks(&self, task: &Task) -> Option<String> {
        let container = &task.spec.api.container_spec;
        let has = |kind: FileKind, id: &str| self.file(kind, id).is_some();
        let secret = container.secrets.iter().find(|secret| !has(FileKind::Secret, &secret.id));
        let config = || container.configs.iter().find(|config| !has(FileKind::Config, &config.id));
        let missing = |kind: &str, id: &str| format!("unable to get {kind} from {kind} store: {kind} {id} not found");
        secret
            .map(|secret| missing("secret", &secret.id))
            .or_else(|| config().map(|config| missing("config", &config.id)))
            .or_else(|| self.expansions.get(&task.key)?.error.clone())
    }

    /// Forgets what the managers told an agent that has stopped. Networks that are set up stay.
    pub(super) fn forget_agent(&mut self) {
        self.waiting.clear();
        self.attachments = Arc::default();
    }
}
