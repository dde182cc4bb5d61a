//! The global orchestrator keeps one task of each global service on every eligible node.
//!
//! It caches the valid nodes (neither drained nor down) and handles events one at a time, each in its own transaction,
//! without waiting for commit events. After each event it restarts terminated tasks. The cache can lag behind the
//! store, so the loop may replace a task on a deleted node; it deletes both tasks when it reaches the node's removal
//! event.
//!
//! See `restart` for task replacement and `update` for rolling updates. When a node stops satisfying the constraints,
//! `constraintenforcer` rejects its tasks and this loop declines to restart them.
//!
//! Source: control-plane.md §4.2, §4.6; `manager/orchestrator/global/global.go`.

use super::dirty::{DirtyTest, node_matches};
use super::plan::{Plan, Step, remove_tasks};
use super::replacement::Replacement;
use super::restart::Supervisor;
use super::slot::{Slot, SlotId, is_rolling_back, updatable_tasks};
use super::taskinit;
use crate::engine::Time;
use crate::swarm::component::{Ids, OrchestratorKind, Outbox, Writer};
use crate::swarm::object::{Availability, Mode, Node, NodeKey, Service, ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::{ChangeReason, Event, State, Table, Transaction};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// The leader's global orchestrator, with its restart supervisor and updaters.
#[derive(Clone, Debug)]
pub struct Global {
    pub(super) replacement: Replacement,
    /// Nodes that are neither drained nor down, as of the last handled event.
    nodes: Table<NodeKey, Arc<Node>>,
    /// The global services as of the last event handled.
    services: BTreeMap<ServiceKey, Arc<Service>>,
    /// Events waiting to be handled.
    events: VecDeque<GlobalEvent>,
    /// Tasks to restart after the current event.
    restarts: BTreeSet<TaskKey>,
    /// Steps of the last event that are not written yet.
    plan: Plan,
}

/// A store event that may require reconciliation.
#[derive(Clone, Debug)]
enum GlobalEvent {
    /// A service was created or updated, or existed at startup.
    Service(Arc<Service>),
    ServiceRemoved(ServiceKey),
    /// A node was created or updated.
    Node(Arc<Node>),
    NodeRemoved(NodeKey),
    /// A task reached a terminal state.
    TaskEnded(TaskKey, ServiceKey),
    /// The tasks that existed when this manager became leader.
    InitialTasks(Vec<Arc<Task>>),
}

fn is_global(service: &Service) -> bool {
    service.spec.mode == Mode::Global
}

impl Global {
    /// Starts the orchestrator on a new leader.
    pub fn start(state: &State, now: Time, wall: Time, out: &mut Outbox) -> Self {
        let mut supervisor = Supervisor::new(OrchestratorKind::Global);
        taskinit::check_tasks(state, OrchestratorKind::Global, &mut supervisor, now, wall, out);
        let mut global = Self {
            replacement: Replacement::new(supervisor),
            nodes: Table::default(),
            services: BTreeMap::new(),
            events: VecDeque::new(),
            restarts: BTreeSet::new(),
            plan: Plan::default(),
        };
        for node in state.nodes.values() {
            global.cache_node(node);
        }
        let services: Vec<_> = state.services.values().filter(|service| is_global(service)).cloned().collect();
        global.services = services.iter().map(|service| (service.key, service.clone())).collect();
        let is_global_task = |task: &&Arc<Task>| global.services.contains_key(&task.service);
        let tasks: Vec<_> = state.tasks.values().filter(is_global_task).cloned().collect();
        if !tasks.is_empty() {
            global.events.push_back(GlobalEvent::InitialTasks(tasks));
        }
        global.events.extend(services.into_iter().map(GlobalEvent::Service));
        global.request_turn(out);
        global
    }

    fn request_turn(&self, out: &mut Outbox) {
        if !self.plan.is_empty() || !self.events.is_empty() || !self.restarts.is_empty() {
            out.turn(Writer::Orchestrator(OrchestratorKind::Global));
        }
    }

    /// Handles a store event.
    pub fn watch(&mut self, event: &Event, state: &State, now: Time, out: &mut Outbox) {
        self.replacement.supervisor.watch(event, now, out);
        let queued_event = match event {
            Event::Service { old: Some(old), new: None } if is_global(old) => GlobalEvent::ServiceRemoved(old.key),
            Event::Service { new: Some(new), .. } if is_global(new) => GlobalEvent::Service(new.clone()),
            Event::Node { new: Some(new), .. } => GlobalEvent::Node(new.clone()),
            Event::Node { old: Some(old), new: None } => GlobalEvent::NodeRemoved(old.key),
            Event::Task { old: Some(_), new: Some(new) } => {
                self.replacement.updaters.task_written(new, now, out);
                let ended = new.desired <= TaskState::Running && new.status.state.is_terminal();
                if !ended || !state.services.get(new.service).is_some_and(|service| is_global(service)) {
                    return;
                }
                GlobalEvent::TaskEnded(new.key, new.service)
            }
            Event::Commit => {
                self.request_turn(out);
                self.replacement.updaters.committed(out);
                return;
            }
            _ => return,
        };
        self.events.push_back(queued_event);
    }

    /// Handles queued events until one produces changes. Each event must see the previous one's changes, so they do not
    /// share a transaction.
    pub fn write(&mut self, tx: &mut Transaction, ids: &mut Ids, out: &mut Outbox) {
        while tx.is_empty() {
            if !self.plan.is_empty() {
                self.plan.apply(tx, ids, &mut self.replacement.supervisor, out);
            } else if !self.restarts.is_empty() {
                self.restart(tx.state());
            } else if let Some(queued_event) = self.events.pop_front() {
                self.handle(queued_event, tx, out);
            } else {
                return;
            }
        }
        self.request_turn(out);
    }

    fn handle(&mut self, queued_event: GlobalEvent, tx: &mut Transaction, out: &mut Outbox) {
        match queued_event {
            GlobalEvent::Service(service) => {
                self.services.insert(service.key, service.clone());
                self.reconcile(&service, tx.state(), out);
            }
            GlobalEvent::ServiceRemoved(key) => {
                self.services.remove(&key);
                self.replacement.remove_service(key);
                if remove_tasks(key, tx) {
                    self.events.push_front(GlobalEvent::ServiceRemoved(key));
                }
            }
            GlobalEvent::Node(node) => {
                self.cache_node(&node);
                self.reconcile_node(&node, tx.state());
            }
            GlobalEvent::NodeRemoved(key) => {
                self.nodes.remove(key);
                self.plan_for_node(key, tx.state(), |task| Some(Step::Delete(task.key, ChangeReason::NodeUnfit)));
            }
            GlobalEvent::TaskEnded(task, service) => {
                if self.services.contains_key(&service) {
                    self.restarts.insert(task);
                }
            }
            GlobalEvent::InitialTasks(tasks) => self.fix_tasks(&tasks),
        }
    }

    /// Updates the cached copy of a node.
    fn cache_node(&mut self, node: &Arc<Node>) {
        if node.is_invalid() {
            self.nodes.remove(node.key);
        } else {
            self.nodes.put(node.key, node.clone());
        }
    }

    /// Startup check: shuts down tasks on invalid nodes and restarts terminated tasks.
    fn fix_tasks(&mut self, tasks: &[Arc<Task>]) {
        for task in tasks.iter().filter(|task| task.desired <= TaskState::Running) {
            let Some(service) = self.services.get(&task.service) else { continue };
            if task.node.is_none_or(|node| self.nodes.get(node).is_none()) {
                let step = Step::SetDesired(task.key, TaskState::Shutdown, ChangeReason::NodeUnfit);
                self.plan.extend(service, [step]);
            } else if task.status.state.is_terminal() {
                self.restarts.insert(task.key);
            }
        }
    }

    /// Plans `step` for each global-service task on the node.
    fn plan_for_node(&mut self, node: NodeKey, state: &State, step: impl Fn(&Task) -> Option<Step>) {
        for task in state.tasks_of_node(node) {
            if let (Some(service), Some(step)) = (self.services.get(&task.service), step(task)) {
                self.plan.extend(service, [step]);
            }
        }
    }

    /// Replaces the queued terminated tasks, unless their node is paused or fails the service's constraints.
    fn restart(&mut self, state: &State) {
        for key in std::mem::take(&mut self.restarts) {
            let Some(task) = state.tasks.get(key).filter(|task| task.desired <= TaskState::Running) else { continue };
            let (Some(service), Some(node)) =
                (self.services.get(&task.service), task.node.and_then(|node| self.nodes.get(node)))
            else {
                continue;
            };
            let unfit =
                node.spec.availability == Availability::Pause || !node_matches(&service.spec.task.constraints, node);
            let step = if unfit {
                Step::SetDesired(key, TaskState::Shutdown, ChangeReason::NodeUnfit)
            } else {
                Step::Restart(key)
            };
            self.plan.extend(service, [step]);
        }
    }

    /// Reconciles a service against all nodes. Nodes that already have a task become the slots of the update.
    fn reconcile(&mut self, service: &Arc<Service>, state: &State, out: &mut Outbox) {
        let mut by_node: BTreeMap<Option<NodeKey>, Slot> = BTreeMap::new();
        for task in state.tasks_of_service(service.key) {
            by_node.entry(task.node).or_default().push(task.clone());
        }
        let rolling_back = is_rolling_back(service);
        for tasks in by_node.values_mut() {
            *tasks = updatable_tasks(tasks, rolling_back, &mut self.replacement.supervisor);
        }
        let mut steps = Vec::new();
        let mut slots = Vec::new();
        let stop = |reason: ChangeReason| {
            move |task: &Arc<Task>| Step::SetDesired(task.key, TaskState::Shutdown, reason.clone())
        };
        for node in self.nodes.values() {
            let tasks = by_node.remove(&Some(node.key)).unwrap_or_default();
            if !node_matches(&service.spec.task.constraints, node) {
                steps.extend(tasks.iter().map(stop(ChangeReason::NodeUnfit)));
            } else if node.spec.availability == Availability::Pause {
                // A paused node gets no new tasks and no updates.
            } else if tasks.is_empty() {
                steps.push(create(node.key));
            } else {
                slots.push(tasks);
            }
        }
        // The remaining tasks are on invalid nodes.
        steps.extend(by_node.values().flatten().map(stop(ChangeReason::NodeUnfit)));
        self.plan.extend(service, steps);
        // SwarmKit does not call the updater without slots, so a running update continues.
        if !slots.is_empty() {
            let slots = self.replacement.updaters.in_order(service, slots);
            self.replacement.updaters.start(service, slots, state, out);
        }
    }

    /// Reconciles a node against all services. This bypasses the rolling update: an outdated task is replaced
    /// immediately, ignoring parallelism, and no update status is written.
    fn reconcile_node(&mut self, node: &Arc<Node>, state: &State) {
        if node.is_invalid() {
            let stop = |task: &Task| Some(Step::SetDesired(task.key, TaskState::Shutdown, ChangeReason::NodeUnfit));
            return self.plan_for_node(node.key, state, stop);
        }
        if node.spec.availability == Availability::Pause || self.services.is_empty() {
            return;
        }
        let mut by_service: BTreeMap<ServiceKey, Slot> = BTreeMap::new();
        for task in state.tasks_of_node(node.key).filter(|task| self.services.contains_key(&task.service)) {
            by_service.entry(task.service).or_default().push(task.clone());
        }
        for service in self.services.values() {
            if !node_matches(&service.spec.task.constraints, node) {
                // The constraint enforcer handles this case.
                continue;
            }
            let tasks = by_service.get(&service.key).map_or(&[][..], |tasks| tasks);
            let tasks = updatable_tasks(tasks, is_rolling_back(service), &mut self.replacement.supervisor);
            let mut test = DirtyTest::new(service, state);
            let (mut surplus, clean): (Slot, Slot) = tasks.into_iter().partition(|task| test.is_task_dirty(task));
            if clean.is_empty() {
                self.plan.extend(service, [create(node.key)]);
            }
            surplus.extend(clean.into_iter().skip(1));
            let stop =
                surplus.iter().map(|task| Step::SetDesired(task.key, TaskState::Shutdown, ChangeReason::Surplus));
            self.plan.extend(service, stop);
        }
    }

    /// Whether no work is queued and no delayed start or update is in progress.
    pub(super) fn is_idle(&self) -> bool {
        let queued = !(self.plan.is_empty() && self.events.is_empty() && self.restarts.is_empty());
        !queued && self.replacement.is_idle()
    }
}

fn create(node: NodeKey) -> Step {
    Step::Create { slot: SlotId::on(node), desired: TaskState::Running, why: ChangeReason::FillNode }
}
