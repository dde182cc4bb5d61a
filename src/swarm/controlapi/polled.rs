//! Caches the service and the lists that an attached client polls five times a second.
//!
//! Each list keeps the parts of the store that it was built from, and compares them by address. They are copied on write, so
//! a hit cannot change an answer, even after time travel or in another world. The caches belong to the thread and not to a
//! manager, because checkpoints would otherwise keep every old list alive.

use super::{ReadContext, present};
use crate::swarm::api::{self, Filters};
use crate::swarm::object::{Cluster, Node, NodeKey, Service, Task, TaskKey};
use crate::swarm::store::{State, Table};
use std::cell::RefCell;
use std::sync::Arc;

/// The number of task lists that are kept, for clients that poll at the same time.
const MAX_TASK_LISTS: usize = 4;
/// Each insertion or removal moves the rest of a list, so it is rebuilt if more tasks than this have changed.
const MAX_EDITS: usize = 100;

thread_local! {
    /// The most recently used list comes first.
    static TASK_LISTS: RefCell<Vec<TaskList>> = const { RefCell::new(Vec::new()) };
    static NODE_LIST: RefCell<Option<NodeList>> = const { RefCell::new(None) };
    static INSPECTED: RefCell<Option<Inspected>> = const { RefCell::new(None) };
}

struct Inspected {
    service: Arc<Service>,
    has_defaults: bool,
    document: Arc<api::Service>,
}

/// The same as [`present::service`].
pub(super) fn service(service: Arc<Service>, insert_defaults: bool) -> Arc<api::Service> {
    INSPECTED.with_borrow_mut(|cached| {
        cached.take_if(|old| !Arc::ptr_eq(&old.service, &service) || old.has_defaults != insert_defaults);
        let inspected = cached.get_or_insert_with(|| {
            let document = Arc::new(present::service(&service, insert_defaults));
            Inspected { service, has_defaults: insert_defaults, document }
        });
        inspected.document.clone()
    })
}

struct TaskList {
    filters: Filters,
    service: Arc<Service>,
    state: State,
    /// The key of each row, in ascending order.
    keys: Vec<TaskKey>,
    rows: Arc<Vec<api::Task>>,
}

impl TaskList {
    /// The service's tasks that differ in `state`, or `None` if the list must be rebuilt.
    fn changed_tasks(&self, service: &Arc<Service>, state: &State) -> Option<Vec<TaskKey>> {
        if !Arc::ptr_eq(&self.service, service)
            || !Arc::ptr_eq(&self.state.gone_nodes, &state.gone_nodes)
            || !self.state.nodes.is_shared_with(&state.nodes)
        {
            return None;
        }
        let mut changed = Vec::new();
        state.tasks.diff(&self.state.tasks, &mut |key| {
            let versions = [state.tasks.get(key), self.state.tasks.get(key)];
            if versions.into_iter().flatten().any(|task| task.service == service.key) {
                changed.push(key);
            }
        });
        (changed.len() <= MAX_EDITS).then_some(changed)
    }

    /// Inserts, replaces or removes a row.
    fn set(&mut self, key: TaskKey, row: Option<api::Task>) {
        match (self.keys.binary_search(&key), row) {
            (Ok(at), Some(row)) => Arc::make_mut(&mut self.rows)[at] = row,
            (Ok(at), None) => {
                self.keys.remove(at);
                Arc::make_mut(&mut self.rows).remove(at);
            }
            (Err(at), Some(row)) => {
                self.keys.insert(at, key);
                Arc::make_mut(&mut self.rows).insert(at, row);
            }
            (Err(_), None) => {}
        }
    }
}

/// The tasks of `service` that match, oldest first. `matches` may depend only on the task, `filters`, the service and the nodes.
pub(super) fn tasks(
    filters: &Filters,
    service: &Arc<Service>,
    state: &State,
    matches: &mut dyn FnMut(&Task) -> bool,
) -> Arc<Vec<api::Task>> {
    TASK_LISTS.with_borrow_mut(|lists| {
        let cached = lists.iter().position(|list| list.filters.0 == filters.0).map(|at| lists.remove(at));
        let reusable = cached.and_then(|list| Some((list.changed_tasks(service, state)?, list)));
        let (changed, mut list) = reusable.unwrap_or_else(|| {
            let empty = TaskList {
                filters: filters.clone(),
                service: service.clone(),
                state: state.clone(),
                keys: Vec::new(),
                rows: Arc::default(),
            };
            (state.tasks_of_service(service.key).map(|task| task.key).collect(), empty)
        });
        for key in changed {
            let task = state.tasks.get(key).filter(|task| task.service == service.key && matches(task));
            list.set(key, task.map(|task| present::task(task, state)));
        }
        list.state = state.clone();
        let rows = list.rows.clone();
        lists.insert(0, list);
        lists.truncate(MAX_TASK_LISTS);
        rows
    })
}

struct NodeList {
    nodes: Table<NodeKey, Arc<Node>>,
    cluster: Option<Arc<Cluster>>,
    managers: Vec<(NodeKey, api::ManagerStatus)>,
    rows: Arc<Vec<api::Node>>,
}

/// The list of all nodes. `build` is called only if it may have changed.
pub(super) fn nodes(view: &ReadContext<'_>, build: impl FnOnce() -> Vec<api::Node>) -> Arc<Vec<api::Node>> {
    let State { nodes, cluster, members, .. } = view.state;
    let managers: Vec<_> = members.iter().map(|member| (member.node, present::manager_status(member, view))).collect();
    NODE_LIST.with_borrow_mut(|cached| {
        if let Some(list) = cached
            && list.nodes.is_shared_with(nodes)
            && list.cluster.as_ref().map(Arc::as_ptr) == cluster.as_ref().map(Arc::as_ptr)
            && list.managers == managers
        {
            return list.rows.clone();
        }
        let rows = Arc::new(build());
        *cached = Some(NodeList { nodes: nodes.clone(), cluster: cluster.clone(), managers, rows: rows.clone() });
        rows
    })
}
