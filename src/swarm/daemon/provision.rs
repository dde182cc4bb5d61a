//! The swarm resources provisioned on a host for its tasks: network attachments, instantiated networks, secrets and
//! configs.
//!
//! A swarm network exists on a host only while a task there uses it. A task waits until the node is attached to all of
//! its overlay networks, and is rejected after 30 seconds.
//!
//! Source: networking.md §1.5; moby `daemon/cluster/executor/container` (`waitNodeAttachments`, `Configure`).

mod templates;

use crate::engine::{Duration, Seed, Time};
use crate::swarm::api::{ApiError, ErrorCause, FileFailure, FileTarget};
use crate::swarm::object::{
    Attachment, ContainerAttachment, ContainerId, FileKey, FileKind, Id, Network, NetworkKey, StoredFile, Subnet, Task,
    TaskKey,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How long a task waits for its node's network attachments.
pub(super) const ATTACHMENT_TIMEOUT: Duration = Duration::from_secs(30);
/// Interval at which a waiting task rechecks them.
const ATTACHMENT_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The least time from a container's exit until its sandbox is deleted, which frees the subnets of its networks. The
/// most is twice this.
const SANDBOX_TEARDOWN: Duration = Duration::from_millis(250);
/// The range of times for which the removal and the rebuilding of an overlay network delay a start on the same node.
/// Fitted to recorded events, see networking.md §1.5.
const OVERLAY_REBUILD: [Duration; 2] = [Duration::from_millis(800), Duration::from_millis(1000)];
/// The error of a task whose node's attachments have not arrived in time.
pub(super) const NO_ATTACHMENT: &str = "node is missing network attachments, ip addresses may be exhausted";

/// A swarm network instantiated on a host.
#[derive(Clone, Debug)]
pub struct NetworkInstance {
    /// The network.
    pub network: Arc<Network>,
    /// When it was instantiated.
    pub created_at: Time,
    /// Tasks whose containers are attached.
    users: BTreeSet<TaskKey>,
}

/// A secret or a config in a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MountedFile {
    /// The path in the container, such as `/run/secrets/NAME`.
    pub path: String,
    /// Permissions.
    pub mode: u32,
    /// Owner UID and GID.
    pub owner: (u32, u32),
    /// File content.
    pub content: Arc<[u8]>,
}

/// The swarm resources on one host.
#[derive(Clone, Debug, Default)]
pub struct Provision {
    /// The node's network attachments, as last sent by the manager.
    attachments: Arc<[Attachment]>,
    /// Attachments of local standalone containers, as last sent by the manager.
    container_attachments: Arc<[ContainerAttachment]>,
    instances: BTreeMap<NetworkKey, NetworkInstance>,
    /// Networks whose last container has just stopped, and the time until which they keep their subnets.
    draining: Vec<(Arc<Network>, Time)>,
    /// Overlay networks that have lost their last running container, and when the next one can start on them.
    rebuilt_at: BTreeMap<NetworkKey, Time>,
    /// The subnets of the host's bridges, which share one address space with its overlay networks.
    pub(super) bridge_subnets: Vec<Subnet>,
    /// Networks created (`true`) or removed whose events have not been emitted yet.
    pending_events: Vec<(bool, Arc<Network>)>,
    /// When a stopped agent last had contact with a manager. The kernel keeps the overlay encryption keys of that time.
    pub keys_of: Time,
    files: BTreeMap<FileKey, Arc<StoredFile>>,
    file_keys: BTreeMap<Id, FileKey>,
    expansions: BTreeMap<TaskKey, templates::Expansion>,
    /// Tasks waiting for attachments: start of the wait, operation number and task.
    waiting: BTreeMap<TaskKey, (Time, u32, Arc<Task>)>,
}

fn overlaps(network: &Network, subnet: Subnet) -> bool {
    network.allocated.iter().flat_map(|state| &state.pools).any(|pool| pool.subnet.overlaps(subnet))
}

fn store_error(failure: FileFailure, reason: &str) -> ApiError {
    let noun = failure.kind.noun();
    ApiError::new(500, format!("unable to get {noun} from {noun} store: {reason}"))
        .because(ErrorCause::File(failure.into()))
}

impl Provision {
    /// The node's network attachments.
    pub fn attachments(&self) -> &[Attachment] {
        &self.attachments
    }

    /// The swarm networks instantiated on this host.
    pub fn instances(&self) -> impl Iterator<Item = &NetworkInstance> {
        self.instances.values()
    }

    /// A standalone container's usable attachments: those with an address, on an instantiated network.
    pub fn guest(&self, container: ContainerId) -> impl Iterator<Item = &Attachment> {
        let matching = self
            .container_attachments
            .iter()
            .filter(move |entry| entry.container == container && entry.place.address.is_some());
        matching.map(|entry| &entry.place).filter(|attachment| self.instances.contains_key(&attachment.network.key))
    }

    /// A standalone container's attachment to the network with this name or ID.
    pub fn guest_on(&self, container: ContainerId, network: &str) -> Option<&Attachment> {
        self.guest(container).find(|attachment| attachment.network.is_called(network))
    }

    /// Standalone containers that have attachments.
    pub(in crate::swarm) fn container_attachments(&self) -> impl Iterator<Item = ContainerId> {
        self.container_attachments.iter().map(|entry| entry.container)
    }

    /// Releases a standalone container's attachment to `network`, or all of them if `None`.
    pub(in crate::swarm) fn release_attachments(&mut self, container: ContainerId, network: Option<NetworkKey>) {
        let is_released = |entry: &ContainerAttachment| {
            entry.container == container && network.is_none_or(|key| entry.place.network.key == key)
        };
        self.container_attachments =
            self.container_attachments.iter().filter(|entry| !is_released(entry)).cloned().collect();
    }

    fn has_attachments(&self, task: &Task) -> bool {
        let is_attached = |key: NetworkKey| self.attachments.iter().any(|attachment| attachment.network.key == key);
        task.networks
            .iter()
            .filter(|attachment| !attachment.network.is_node_local())
            .all(|attachment| is_attached(attachment.network.key))
    }

    /// Returns the task if the node is attached to all of its networks. Otherwise queues it to wait.
    pub(super) fn admit(&mut self, task: Arc<Task>, operation: u32, now: Time) -> Option<Arc<Task>> {
        if self.has_attachments(&task) {
            self.join(&task, now);
            return Some(task);
        }
        self.waiting.insert(task.key, (now, operation, task));
        None
    }

    /// Rechecks a waiting task. Returns it with `true` if it is ready, or `false` if it has timed out.
    pub(super) fn poll_waiting(&mut self, task: TaskKey, operation: u32, now: Time) -> Option<(Arc<Task>, bool)> {
        let (since, waiting_operation, waiting) = self.waiting.get(&task)?;
        let ready = self.has_attachments(waiting);
        if *waiting_operation != operation || !(ready || now >= *since + ATTACHMENT_TIMEOUT) {
            return None;
        }
        let (_, _, task) = self.waiting.remove(&task)?;
        if ready {
            self.join(&task, now);
        }
        Some((task, ready))
    }

    /// Stops waiting for a task's attachments.
    pub(super) fn cancel(&mut self, task: TaskKey) {
        self.waiting.remove(&task);
    }

    /// Replaces the attachments, and removes unused networks to which the node is no longer attached. Returns the
    /// waiting tasks that are now ready, each with its next poll time.
    pub(super) fn attach(
        &mut self,
        attachments: Arc<[Attachment]>,
        container_attachments: Arc<[ContainerAttachment]>,
        now: Time,
    ) -> Vec<(Time, TaskKey, u32)> {
        (self.attachments, self.container_attachments) = (attachments, container_attachments);
        let has_container = |attachment: &Attachment| {
            self.container_attachments
                .iter()
                .any(|entry| entry.place.address.is_some() && entry.place.network.key == attachment.network.key)
        };
        let node_attachments = self.attachments.clone();
        let needed: Vec<_> = node_attachments
            .iter()
            .filter(|attachment| attachment.network.spec.ingress || has_container(attachment))
            .collect();
        for attachment in needed {
            if !(attachment.network.spec.ingress && self.overlaps_bridge(&attachment.network)) {
                self.instantiate(&attachment.network, now);
            }
        }
        let kept = |key: NetworkKey| node_attachments.iter().any(|attachment| attachment.network.key == key);
        let unused = self.instances.iter().filter(|(key, instance)| instance.users.is_empty() && !kept(**key));
        for key in unused.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.drop_network(key);
        }
        let ready = self.waiting.iter().filter(|(_, (_, _, task))| self.has_attachments(task));
        let ready = ready.map(|(key, (since, operation, _))| {
            let polls = (now - *since).as_nanos().div_euclid(ATTACHMENT_POLL_INTERVAL.as_nanos()) + 1;
            (*since + ATTACHMENT_POLL_INTERVAL * polls, *key, *operation)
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

    fn instantiate(&mut self, network: &Arc<Network>, now: Time) -> &mut NetworkInstance {
        self.instances.entry(network.key).or_insert_with(|| {
            self.pending_events.push((true, network.clone()));
            NetworkInstance { network: network.clone(), created_at: now, users: BTreeSet::new() }
        })
    }

    fn drop_network(&mut self, key: NetworkKey) {
        self.pending_events.extend(self.instances.remove(&key).map(|instance| (false, instance.network)));
    }

    /// Drops all state when the host leaves the swarm.
    pub(super) fn leave_swarm(&mut self) {
        let previous = std::mem::take(self);
        self.pending_events = previous.instances.into_values().map(|instance| (false, instance.network)).collect();
    }

    /// Takes the networks created (`true`) or removed since the last call.
    pub(super) fn take_network_events(&mut self) -> Vec<(bool, Arc<Network>)> {
        std::mem::take(&mut self.pending_events)
    }

    /// Instantiates a task's networks, skipping any whose subnet is in use on this host. That can happen if the swarm
    /// removed a network and reallocated its subnet while containers were still attached.
    pub(super) fn join(&mut self, task: &Task, now: Time) {
        for attachment in task.networks.iter().filter(|attachment| !attachment.network.is_node_local()) {
            let is_held = |(other, until): &(Arc<Network>, Time)| {
                now < *until && other.id != attachment.network.id && other.overlaps(&attachment.network)
            };
            if self.overlaps_bridge(&attachment.network)
                || self.draining.iter().any(is_held)
                || self.instances.values().any(|other| other.network.overlaps(&attachment.network))
            {
                continue;
            }
            self.instantiate(&attachment.network, now).users.insert(task.key);
        }
    }

    /// Whether all of a task's networks are instantiated.
    pub(super) fn has_joined(&self, task: &Task) -> bool {
        let is_instantiated = |attachment: &Attachment| {
            self.instances
                .get(&attachment.network.key)
                .is_some_and(|instance| instance.network.id == attachment.network.id)
        };
        task.networks.iter().filter(|attachment| !attachment.network.is_node_local()).all(is_instantiated)
    }

    /// Detaches a task from its networks when its container exits.
    pub(super) fn leave(&mut self, task: &Task) {
        self.release(task.key);
    }

    /// Detaches a task from its networks, which remain until the node's attachments or a task's removal drop them.
    pub(in crate::swarm) fn release(&mut self, task: TaskKey) {
        self.expansions.remove(&task);
        for instance in self.instances.values_mut() {
            instance.users.remove(&task);
        }
    }

    /// Drops the networks of the previous daemon. They are created again once the node has a session.
    pub(in crate::swarm) fn discard_networks(&mut self) {
        self.instances.clear();
    }

    /// Detaches a task that the agent stopped or removed, and removes its networks if they are now unused.
    pub(super) fn take_down(&mut self, task: &Task) {
        self.leave(task);
        for attachment in task.networks.iter().filter(|attachment| !attachment.network.spec.ingress) {
            let key = attachment.network.key;
            let has_container = self.container_attachments.iter().any(|entry| entry.place.network.key == key);
            if !has_container && self.instances.get(&key).is_some_and(|instance| instance.users.is_empty()) {
                self.drop_network(key);
            }
        }
    }

    /// Takes down the networks of a task whose container has just exited.
    pub(super) fn take_down_after_exit(&mut self, task: &Task, now: Time, seed: Seed) {
        self.take_down(task);
        let jitter = seed.key("sandbox.teardown", &task.id.0).below(0, SANDBOX_TEARDOWN.as_nanos() as u64);
        let until = now + SANDBOX_TEARDOWN + Duration::from_nanos(jitter as i64);
        self.draining.retain(|(_, until)| now < *until);
        let networks = task.networks.iter().map(|attachment| &attachment.network);
        let dropped = networks.filter(|network| !network.is_node_local() && !self.instances.contains_key(&network.key));
        self.draining.extend(dropped.map(|network| (network.clone(), until)));
    }

    /// Records that the agent has shut a task down, which removes each overlay network on which nothing `runs`. A task
    /// that is only prepared has no endpoint yet, so it does not keep a network.
    pub(super) fn begin_rebuild(&mut self, task: &Task, runs: impl Fn(&TaskKey) -> bool, now: Time, seed: Seed) {
        self.rebuilt_at.retain(|_, at| now < *at);
        for Attachment { network, .. } in task.networks.iter() {
            let is_kept = network.is_node_local()
                || network.spec.ingress
                || self.container_attachments.iter().any(|entry| entry.place.network.key == network.key)
                || self.instances.get(&network.key).is_some_and(|instance| instance.users.iter().any(&runs));
            if !is_kept {
                let [shortest, longest] = OVERLAY_REBUILD;
                let delay = seed.stream("overlay.rebuild", &task.id.0).between(shortest, longest);
                self.rebuilt_at.insert(network.key, now + delay);
            }
        }
    }

    /// The first time from `now` on at which all of a task's networks can take a container.
    pub(super) fn networks_ready_at(&self, task: &Task, now: Time) -> Time {
        let times = task.networks.iter().filter_map(|attachment| self.rebuilt_at.get(&attachment.network.key));
        times.copied().fold(now, Time::max)
    }

    /// Applies a complete or incremental update of the secrets and configs.
    pub(super) fn provide(&mut self, complete: bool, files: Vec<Arc<StoredFile>>, removed: &[FileKey]) {
        if complete {
            (self.files, self.file_keys) = Default::default();
        }
        for file in removed.iter().filter_map(|key| self.files.remove(key)) {
            self.file_keys.remove(&file.id);
        }
        self.file_keys.extend(files.iter().map(|file| (file.id, file.key)));
        self.files.extend(files.into_iter().map(|file| (file.key, file)));
    }

    fn file(&self, kind: FileKind, id: &str) -> Option<&Arc<StoredFile>> {
        self.files.get(self.file_keys.get(&Id::parse(id)?)?).filter(|file| file.kind == kind)
    }

    /// The secret and config files to mount in a task's container.
    pub(super) fn mounted(&self, task: &Task) -> Arc<[MountedFile]> {
        let container = &task.spec.api.container_spec;
        let expanded = self.expansions.get(&task.key).map_or(&[][..], |expansion| &expansion.files[..]);
        let absolute = |target: &str, folder: &str| match target.starts_with('/') {
            true => target.to_owned(),
            false => format!("{folder}{target}"),
        };
        let mounted = |kind, id: &str, path: String, target: &FileTarget| {
            // A secret is one file on the host, however often it is mounted, so its last mode and owner apply.
            let last = templates::references(container)
                .filter(|(other, other_id, _)| (*other, *other_id) == (kind, id))
                .last();
            let target = last.map_or(target, |(_, _, last)| last);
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

    /// The error if a task's secrets or configs are unavailable, or have an owner that is not a number. A rollback can
    /// restore a reference to one that has since been removed.
    pub(super) fn files_error(&self, task: &Task) -> Option<ApiError> {
        let container = &task.spec.api.container_spec;
        let secrets = container.secrets.iter().map(|secret| (FileKind::Secret, &secret.id, &secret.name));
        let mut files =
            secrets.chain(container.configs.iter().map(|config| (FileKind::Config, &config.id, &config.name)));
        if let Some((kind, id, name)) = files.find(|(kind, id, _)| self.file(*kind, id).is_none()) {
            let failure = FileFailure { kind, removed: Some(name.clone()) };
            return Some(store_error(failure, &format!("{} {id} not found", kind.noun())));
        }
        self.expansions.get(&task.key).and_then(|expansion| expansion.error.clone()).or_else(|| {
            let mut ids = templates::references(container).flat_map(|(_, _, target)| [&target.uid, &target.gid]);
            ids.find_map(|id| super::validate::parse_int(id).err()).map(|error| ApiError::new(500, error))
        })
    }

    /// Drops the attachments and waiting tasks of an agent that has stopped. Instantiated networks remain.
    pub(super) fn forget_agent(&mut self) {
        self.waiting.clear();
        self.attachments = Arc::default();
    }
}
