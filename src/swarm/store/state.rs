//! The store's contents at one Raft index, with indexes of objects by name and of tasks by service and by node.

use super::index::{ServiceTasks, TaskCounts};
use super::lookup::Lookup;
use super::releases::Releases;
use super::services::{ServiceIndex, ServiceTotals};
use super::table::Table;
use crate::raft::{ConfChangeKind, MemberId};
use crate::swarm::object::{
    Cluster, FileKey, FileKind, Id, Member, Network, NetworkKey, Node, NodeKey, Resources, Service, ServiceKey,
    StoredFile, Task, TaskKey, TaskState,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// All objects as of one applied index.
#[derive(Clone, Debug, Default)]
pub struct State {
    /// The last Raft index that was applied.
    pub index: u64,
    /// The cluster object, which the first leader creates.
    pub cluster: Option<Arc<Cluster>>,
    /// Nodes, in order of joining.
    pub nodes: Table<NodeKey, Arc<Node>>,
    /// Services, in order of creation.
    pub services: Table<ServiceKey, Arc<Service>>,
    /// Tasks, in order of creation.
    pub tasks: Table<TaskKey, Arc<Task>>,
    /// Networks, in order of creation.
    pub networks: Table<NetworkKey, Arc<Network>>,
    /// Secrets and configs, in order of creation.
    pub files: Table<FileKey, Arc<StoredFile>>,
    /// Raft members, by Raft id.
    pub members: Arc<Vec<Member>>,
    /// Raft ids of removed members, which can never rejoin.
    pub removed_members: Arc<BTreeSet<MemberId>>,
    /// Ids of removed nodes, which task listings still show.
    pub gone_nodes: Arc<Vec<(NodeKey, Id)>>,
    service_index: ServiceIndex,
    pub(super) releases: Releases,
    /// Behind one pointer, because each commit copies the state and few change these.
    names: Arc<(Lookup<NetworkKey>, Lookup<FileKey>)>,
    tasks_of_service: Table<ServiceKey, Arc<ServiceTasks>>,
    tasks_of_node: Table<NodeKey, Arc<Vec<TaskKey>>>,
    reserved_on_node: Table<NodeKey, Resources>,
}

/// A change to one object. A new object takes its key from [`Table::next_key`].
#[derive(Clone, Debug)]
pub enum Change {
    /// Creates or replaces the cluster object.
    Cluster(Arc<Cluster>),
    /// Creates or replaces a node.
    Node(Arc<Node>),
    /// Deletes a node.
    RemoveNode(NodeKey),
    /// Creates or replaces a service.
    Service(Arc<Service>),
    /// Deletes a service.
    RemoveService(ServiceKey),
    /// Creates or replaces a task.
    Task(Arc<Task>),
    /// Deletes a task.
    RemoveTask(TaskKey),
    /// Creates or replaces a network.
    Network(Arc<Network>),
    /// Deletes a network.
    RemoveNetwork(NetworkKey),
    /// Creates or replaces a secret or a config.
    File(Arc<StoredFile>),
    /// Deletes a secret or a config.
    RemoveFile(FileKey),
}

/// A watch event, emitted after a commit. `old` is `None` for a creation, and `new` is `None` for a deletion.
#[derive(Clone, Debug)]
pub enum Event {
    /// The cluster object was written.
    Cluster(Arc<Cluster>),
    /// A node was created, updated or deleted.
    Node {
        /// The node before the change.
        old: Option<Arc<Node>>,
        /// The node after the change.
        new: Option<Arc<Node>>,
    },
    /// A service was created, updated or deleted.
    Service {
        /// The service before the change.
        old: Option<Arc<Service>>,
        /// The service after the change.
        new: Option<Arc<Service>>,
    },
    /// A task was created, updated or deleted.
    Task {
        /// The task before the change.
        old: Option<Arc<Task>>,
        /// The task after the change.
        new: Option<Arc<Task>>,
    },
    /// A network was created, updated or deleted.
    Network {
        /// The network before the change.
        old: Option<Arc<Network>>,
        /// The network after the change.
        new: Option<Arc<Network>>,
    },
    /// A secret or config was created, updated or deleted.
    File {
        /// The object before the change.
        old: Option<Arc<StoredFile>>,
        /// The object after the change.
        new: Option<Arc<StoredFile>>,
    },
    /// Marks the end of a transaction's events.
    Commit,
}

impl State {
    /// The services that may have this id, or this name in any case.
    pub(crate) fn services_called(&self, text: &str) -> impl Iterator<Item = &Arc<Service>> {
        self.service_index.names.called(text).filter_map(|key| self.services.get(key))
    }

    /// The service with exactly this name.
    pub(crate) fn service_named(&self, name: &str) -> Option<&Arc<Service>> {
        self.services_called(name).find(|service| **service.name() == *name)
    }

    /// The services that request or hold a published port, oldest first.
    pub(crate) fn services_publishing(&self, port: u16) -> impl Iterator<Item = &Arc<Service>> {
        self.service_index.ports.get(port.into()).filter_map(|key| self.services.get(key))
    }

    /// The networks that may have this id, or this name in any case.
    pub(crate) fn networks_called(&self, text: &str) -> impl Iterator<Item = &Arc<Network>> + use<'_> {
        self.names.0.called(text).filter_map(|key| self.networks.get(key))
    }

    /// The secrets or configs that may have this id, or this name in any case.
    pub(crate) fn files_called(&self, kind: FileKind, text: &str) -> impl Iterator<Item = &Arc<StoredFile>> {
        self.names.1.called(text).filter_map(|key| self.files.get(key)).filter(move |file| file.kind == kind)
    }

    /// The keys of a service's tasks from `first` on, oldest first.
    pub(crate) fn task_keys_from(&self, service: ServiceKey, first: TaskKey) -> impl Iterator<Item = TaskKey> {
        self.tasks_of_service.get(service).into_iter().flat_map(move |index| index.keys_from(first))
    }

    pub(crate) fn service_totals(&self) -> ServiceTotals {
        self.service_index.totals
    }

    /// Tasks of a service, oldest first.
    pub fn tasks_of_service(&self, service: ServiceKey) -> impl DoubleEndedIterator<Item = &Arc<Task>> {
        self.tasks_of_service
            .get(service)
            .into_iter()
            .flat_map(|keys| keys.iter())
            .filter_map(|&(key, _)| self.tasks.get(key))
    }

    /// Tasks of a service whose slot number is in the sorted list `slots`, oldest first.
    pub(crate) fn tasks_in_slots(&self, service: ServiceKey, slots: &[u32]) -> Vec<&Arc<Task>> {
        let keys = self.tasks_of_service.get(service).map(|index| index.in_slots(slots)).unwrap_or_default();
        keys.iter().filter_map(|&key| self.tasks.get(key)).collect()
    }

    /// Counts the tasks of a service in constant time.
    pub(crate) fn task_counts(&self, service: ServiceKey) -> TaskCounts {
        self.tasks_of_service.get(service).map(|index| index.counts).unwrap_or_default()
    }

    fn index_by_service(&mut self, old: Option<&Task>, new: Option<&Task>) {
        let Some(task) = old.or(new) else { return };
        self.service_index.count_completion(old, new);
        let (before, after) = (TaskCounts::of(old), TaskCounts::of(new));
        let slot = new.map(|task| task.slot);
        let moved = slot != old.map(|task| task.slot);
        if !moved && before == after {
            return;
        }
        if self.tasks_of_service.get(task.service).is_none() {
            self.tasks_of_service.put(task.service, Arc::default());
        }
        let empty = self.tasks_of_service.update(task.service, |index| {
            let index = Arc::make_mut(index);
            index.recount(before, after);
            if moved {
                index.set(task.key, slot);
            }
            index.is_empty()
        });
        if empty == Some(true) {
            self.tasks_of_service.remove(task.service);
        }
    }

    fn index_reservation(&mut self, old: Option<&Task>, new: Option<&Task>) {
        let held = |task: Option<&Task>| {
            // A pending task holds no reservation, even if it has a node.
            let task = task.filter(|task| (TaskState::Assigned..=TaskState::Running).contains(&task.status.state))?;
            Some((task.node?, task.spec.reserved)).filter(|(_, reserved)| *reserved != Resources::default())
        };
        let (old, new) = (held(old), held(new));
        if old == new {
            return;
        }
        for (sign, held) in [(-1, old), (1, new)] {
            let Some((node, reserved)) = held else { continue };
            let mut sum = self.reserved_on(node);
            sum.nano_cpus += sign * reserved.nano_cpus;
            sum.memory_bytes += sign * reserved.memory_bytes;
            self.reserved_on_node.put(node, sum);
        }
    }

    /// The sum of the reservations that tasks hold on a node.
    pub(crate) fn reserved_on(&self, node: NodeKey) -> Resources {
        self.reserved_on_node.get(node).copied().unwrap_or_default()
    }

    /// Tasks of a node, oldest first.
    pub fn tasks_of_node(&self, node: NodeKey) -> impl Iterator<Item = &Arc<Task>> {
        self.tasks_of_node.get(node).into_iter().flat_map(|keys| keys.iter()).filter_map(|&key| self.tasks.get(key))
    }

    /// Returns a node's id, even if the node has been removed.
    pub fn node_id(&self, node: NodeKey) -> Option<Id> {
        let current = self.nodes.get(node).map(|node| node.id);
        current.or_else(|| self.gone_nodes.iter().find(|(key, _)| *key == node).map(|(_, id)| *id))
    }

    /// Returns a node's Raft member.
    pub fn member_of_node(&self, node: NodeKey) -> Option<&Member> {
        self.members.iter().find(|member| member.node == node)
    }

    /// The ingress network of the routing mesh.
    pub fn ingress(&self) -> Option<&Arc<Network>> {
        self.networks.values().find(|network| network.spec.ingress)
    }

    /// Finds a network by id.
    pub fn network_by_id(&self, id: &str) -> Option<&Arc<Network>> {
        self.networks_called(id).find(|network| network.id.has_text(id))
    }

    /// All secrets or all configs.
    pub fn files_of(&self, kind: FileKind) -> impl Iterator<Item = &Arc<StoredFile>> {
        self.files.values().filter(move |file| file.kind == kind)
    }

    /// Applies a committed Raft membership change.
    pub fn apply_member(&mut self, kind: ConfChangeKind, member: Member) {
        let members = Arc::make_mut(&mut self.members);
        members.retain(|existing| existing.raft != member.raft);
        if kind == ConfChangeKind::RemoveMember {
            Arc::make_mut(&mut self.removed_members).insert(member.raft);
        } else {
            members.push(member);
            members.sort_by_key(|member| member.raft);
        }
    }

    /// Applies one change and returns its watch event.
    pub fn apply(&mut self, change: &Change) -> Event {
        match change {
            Change::Cluster(cluster) => {
                self.cluster = Some(cluster.clone());
                Event::Cluster(cluster.clone())
            }
            Change::Node(node) => {
                let old = self.nodes.get(node.key).cloned();
                self.nodes.put(node.key, node.clone());
                Event::Node { old, new: Some(node.clone()) }
            }
            Change::RemoveNode(key) => {
                let old = self.nodes.remove(*key);
                if let Some(node) = &old {
                    Arc::make_mut(&mut self.gone_nodes).push((*key, node.id));
                }
                Event::Node { old, new: None }
            }
            Change::Service(service) => {
                let old = self.services.get(service.key).cloned();
                self.services.put(service.key, service.clone());
                self.service_index.replace(old.as_deref(), Some(service));
                self.track_release(old.as_deref(), service);
                Event::Service { old, new: Some(service.clone()) }
            }
            Change::RemoveService(key) => {
                let old = self.services.remove(*key);
                self.service_index.replace(old.as_deref(), None);
                self.forget_release(*key);
                Event::Service { old, new: None }
            }
            Change::Task(task) => {
                let old = self.tasks.get(task.key).cloned();
                self.index_by_service(old.as_deref(), Some(task));
                self.index_reservation(old.as_deref(), Some(task));
                if let Some(node) = task.node
                    && old.as_ref().is_none_or(|old| old.node != task.node)
                {
                    index_insert(&mut self.tasks_of_node, node, task.key);
                }
                self.tasks.put(task.key, task.clone());
                if task.status.state == TaskState::Running {
                    self.track_convergence(task.service);
                }
                Event::Task { old, new: Some(task.clone()) }
            }
            Change::RemoveTask(key) => {
                let old = self.tasks.remove(*key);
                if let Some(task) = &old {
                    self.index_by_service(Some(task), None);
                    self.index_reservation(Some(task), None);
                    if let Some(node) = task.node {
                        index_remove(&mut self.tasks_of_node, node, *key);
                    }
                }
                Event::Task { old, new: None }
            }
            Change::Network(network) => self.replace_network(network.key, Some(network)),
            Change::RemoveNetwork(key) => self.replace_network(*key, None),
            Change::File(file) => self.replace_file(file.key, Some(file)),
            Change::RemoveFile(key) => self.replace_file(*key, None),
        }
    }

    fn replace_network(&mut self, key: NetworkKey, new: Option<&Arc<Network>>) -> Event {
        let old = self.networks.replace(key, new.cloned());
        let names = [old.as_ref(), new].map(|network| network.map(|it| (it.id, &**it.name())));
        Arc::make_mut(&mut self.names).0.rename(key, names);
        Event::Network { old, new: new.cloned() }
    }

    fn replace_file(&mut self, key: FileKey, new: Option<&Arc<StoredFile>>) -> Event {
        let old = self.files.replace(key, new.cloned());
        let names = [old.as_ref(), new].map(|file| file.map(|it| (it.id, &**it.name())));
        Arc::make_mut(&mut self.names).1.rename(key, names);
        Event::File { old, new: new.cloned() }
    }
}

fn index_insert(index: &mut Table<NodeKey, Arc<Vec<TaskKey>>>, owner: NodeKey, task: TaskKey) {
    let inserted = index.update(owner, |keys| {
        let keys = Arc::make_mut(keys);
        // The task is almost always the newest, so this usually appends.
        let position = keys.partition_point(|&key| key < task);
        keys.insert(position, task);
    });
    if inserted.is_none() {
        index.put(owner, Arc::new(vec![task]));
    }
}

fn index_remove(index: &mut Table<NodeKey, Arc<Vec<TaskKey>>>, owner: NodeKey, task: TaskKey) {
    let empty = index.update(owner, |keys| {
        let keys = Arc::make_mut(keys);
        if let Ok(position) = keys.binary_search(&task) {
            keys.remove(position);
        }
        keys.is_empty()
    });
    if empty == Some(true) {
        index.remove(owner);
    }
}
