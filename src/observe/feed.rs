//! Change feeds: the tasks, nodes or containers that differ from the last time a world was polled.

use super::world::{ContainerStatus, container};
use super::{ObjectRef, Root, Text, WorldView};
use crate::net::HostId;
use crate::swarm::object::{ContainerId, NodeKey, TaskKey};
use crate::swarm::store::State;
use std::sync::Arc;

/// Identifies an element within its feed. The host is set only for containers.
pub(crate) type ElementId = (HostId, u128);

/// Receives an element's new value, or `None` if it was removed. Unchanged elements may be reported too.
type Sink<'a> = &'a mut dyn FnMut(ElementId, Option<ObjectRef>);

/// A tracked list, with its contents at the last poll.
#[derive(Clone, Debug)]
pub(crate) enum Feed {
    Tasks { seen: Arc<State>, is_detailed: bool },
    Nodes(Arc<State>),
    Containers(Containers),
}

impl Feed {
    /// The lists that have a feed: those that grow with the cluster and change often.
    pub(crate) const ROOTS: [Root; 3] = [Root::Tasks, Root::Nodes, Root::Containers];

    /// The fields of a list's elements that take most of the time to fill in.
    pub(crate) fn costly_fields(root: Root) -> &'static [&'static str] {
        match root {
            Root::Tasks => &["id", "name", "addresses"],
            Root::Containers => &["files"],
            _ => &[],
        }
    }

    /// The feed of one of [`Self::ROOTS`]. Unless it is detailed, the costly fields are left empty.
    pub(crate) fn new(root: Root, is_detailed: bool) -> Self {
        match root {
            Root::Tasks => Self::Tasks { seen: Arc::default(), is_detailed },
            Root::Nodes => Self::Nodes(Arc::default()),
            _ => Self::Containers(Containers { files: is_detailed, cursor: None, hosts: Vec::new() }),
        }
    }

    /// Reports the changes since the last successful poll. Returns false if the list is unknown for lack of a leader.
    pub(crate) fn poll(&mut self, view: WorldView<'_>, sink: Sink<'_>) -> bool {
        match (self, view.leader()) {
            (Self::Containers(seen), _) => seen.poll(view, sink),
            (_, None) => return false,
            (Self::Tasks { seen, is_detailed }, Some((_, leader))) => {
                let convert = if *is_detailed { WorldView::task } else { WorldView::brief_task };
                let state = &leader.state;
                let mut report = |key: TaskKey| {
                    let task =
                        state.tasks.get(key).map(|task| ObjectRef::Task(Arc::new(vec![convert(view, task, state)]), 0));
                    sink((HostId(0), key.0.into()), task);
                };
                state.tasks.diff(&seen.tasks, &mut report);
                // A task shows the name of its node only while that node exists.
                state.nodes.diff(&seen.nodes, &mut |key| {
                    if seen.nodes.get(key).is_none() && seen.tasks_of_node(key).next().is_none() {
                        return;
                    }
                    if state.nodes.get(key).map(|node| node.host) != seen.nodes.get(key).map(|node| node.host) {
                        state.tasks_of_node(key).for_each(|task| report(task.key));
                    }
                });
                *seen = state.clone();
            }
            (Self::Nodes(seen), Some((_, leader))) => {
                let state = &leader.state;
                let mut report = |key: NodeKey| {
                    let node =
                        state.nodes.get(key).map(|node| ObjectRef::Node(Arc::new(vec![view.node(node, leader)]), 0));
                    sink((HostId(0), key.0.into()), node);
                };
                state.nodes.diff(&seen.nodes, &mut report);
                // Leadership and reachability are not in the store.
                let former = seen.members.iter().filter(|member| state.member_of_node(member.node).is_none());
                state.members.iter().chain(former).for_each(|member| report(member.node));
                *seen = state.clone();
            }
        }
        true
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Containers {
    files: bool,
    cursor: Option<u64>,
    /// The name and status of each container, by host and sorted by id. Only these and the files can change.
    hosts: Vec<Vec<(ContainerId, Text, ContainerStatus)>>,
}

impl Containers {
    fn poll(&mut self, view: WorldView<'_>, sink: Sink<'_>) {
        self.hosts.resize_with(view.0.hosts().len(), Vec::new);
        for id in view.0.changed_hosts(&mut self.cursor) {
            let (host, seen) = (view.0.host(id), &mut self.hosts[id.index()]);
            for (at, current) in host.engine.containers.values().enumerate() {
                let key = current.id;
                while seen.get(at).is_some_and(|old| old.0 < key) {
                    sink((id, seen.remove(at).0.0), None);
                }
                let status = ContainerStatus::of(current);
                match seen.get_mut(at).filter(|old| old.0 == key) {
                    Some(old) if !self.files && Arc::ptr_eq(&old.1, &current.name) && old.2 == status => continue,
                    Some(old) => *old = (key, current.name.clone(), status),
                    None => seen.insert(at, (key, current.name.clone(), status)),
                }
                sink(
                    (id, key.0),
                    Some(ObjectRef::Container(Arc::new(vec![container(view.0, host, current, self.files)]), 0)),
                );
            }
            for (key, ..) in seen.drain(host.engine.containers.len()..) {
                sink((id, key.0), None);
            }
        }
    }
}
