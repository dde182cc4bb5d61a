//! The allocator assigns subnets to networks, ports and VIPs to services, and IP addresses to nodes and tasks. It moves
//! new tasks to PENDING for the scheduler.
//!
//! Networks, nodes and services are allocated in event order, one per transaction; consecutive nodes share one. New
//! tasks follow once that queue is empty. A failed allocation reports no error to the user, and is retried when a
//! resource is freed or after five minutes.
//!
//! SwarmKit iterates over new tasks in Go map order. Here they are allocated in key order, which is slot order.
//!
//! Source: control-plane.md §9, networking.md §1.2-§1.4.

mod ipam;
mod network;
mod node;
mod port;
mod service;

#[cfg(test)]
mod tests;

use super::component::{Outbox, Writer};
use super::object::{
    Attachment, ContainerAttachment, Network, NetworkKey, Node, NodeKey, PortConfig, Service, ServiceKey, TaskKey,
    TaskState,
};
use super::store::{ChangeReason, Event, State, Transaction};
use crate::engine::{Duration, Time};
use network::Networks;
use node::NodeNetworkUsage;
use port::Ports;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// Interval between retries of failed allocations, if nothing is freed earlier.
const RETRY_INTERVAL: Duration = Duration::from_minutes(5);
/// Maximum number of changes per transaction, as in SwarmKit's batches.
const MAX_CHANGES: usize = 200;
const MESSAGE_PENDING: &str = "pending task scheduling";

/// The leader's allocator.
#[derive(Clone, Debug)]
pub struct Allocator {
    ports: Ports,
    networks: Networks,
    node_usage: NodeNetworkUsage,
    /// The ingress network of the routing mesh.
    ingress: Option<NetworkKey>,
    /// Objects to allocate, in event order. `queued` holds the same entries, for deduplication.
    work: VecDeque<Work>,
    queued: BTreeSet<Work>,
    /// Networks whose allocation failed.
    unallocated_networks: BTreeSet<NetworkKey>,
    /// Services whose allocation failed.
    unallocated_services: BTreeSet<ServiceKey>,
    /// New tasks to allocate.
    tasks: BTreeSet<TaskKey>,
    /// Blocked tasks, grouped by cause. If the first of a group is still blocked, so are the rest.
    blocked_tasks: BTreeMap<Blocker, BTreeSet<TaskKey>>,
    /// The cause of each blocked task.
    task_blockers: BTreeMap<TaskKey, Blocker>,
    /// A resource was freed since the last retry.
    freed: bool,
    last_retry: Time,
}

/// An object to allocate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Work {
    Network(NetworkKey),
    Node(NodeKey),
    Service(ServiceKey),
}

/// Why a task cannot be allocated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Blocker {
    /// Its service is not allocated.
    Service(ServiceKey),
    /// One of its networks is unallocated or has no free address.
    Network(NetworkKey),
}

impl Allocator {
    /// Starts the allocator on a new leader: restores existing allocations and queues the missing ones.
    pub fn start(state: &State, now: Time, out: &mut Outbox) -> Self {
        let mut allocator = Self {
            ports: Ports::default(),
            networks: Networks::default(),
            node_usage: NodeNetworkUsage::default(),
            ingress: state.ingress().map(|network| network.key),
            work: VecDeque::new(),
            queued: BTreeSet::new(),
            unallocated_networks: BTreeSet::new(),
            unallocated_services: BTreeSet::new(),
            tasks: BTreeSet::new(),
            blocked_tasks: BTreeMap::new(),
            task_blockers: BTreeMap::new(),
            freed: false,
            last_retry: now,
        };
        allocator.restore(state);
        // Allocate the ingress network first.
        let mut networks: Vec<&Arc<Network>> =
            state.networks.values().filter(|network| network.allocated.is_none()).collect();
        networks.sort_by_key(|network| !network.spec.ingress);
        for network in networks {
            allocator.push(Work::Network(network.key));
        }
        for node in state.nodes.values() {
            if !allocator.node_usage.is_allocated(node, allocator.ingress) {
                allocator.push(Work::Node(node.key));
            }
        }
        for service in state.services.values() {
            if !service::is_allocated(service, allocator.ingress) {
                allocator.push(Work::Service(service.key));
            }
        }
        // Scan all tasks only at startup; events report later ones.
        allocator.tasks =
            state.tasks.values().filter(|task| task.status.state == TaskState::New).map(|task| task.key).collect();
        allocator.request_turn(out);
        allocator
    }

    /// Marks everything that is allocated in the store as in use.
    fn restore(&mut self, state: &State) {
        for network in state.networks.values() {
            self.networks.restore(network);
        }
        for node in state.nodes.values() {
            let containers = node.container_attachments.iter().map(|container| &container.place);
            node.attachments.iter().chain(containers).for_each(|attachment| self.networks.restore_address(attachment));
            self.node_usage.containers(node);
        }
        for service in state.services.values() {
            service.endpoint.vips.iter().for_each(|vip| self.networks.restore_address(vip));
            for port in service.endpoint.ports.iter().flat_map(|ports| ports.iter()) {
                self.ports.take(port);
            }
        }
        for task in state.tasks.values().filter(|task| task.status.state <= TaskState::Running) {
            task.networks.iter().for_each(|attachment| self.networks.restore_address(attachment));
            self.node_usage.on_task_change(None, Some(task));
        }
    }

    fn push(&mut self, work: Work) {
        if self.queued.insert(work) {
            self.work.push_back(work);
        }
    }

    fn drop_work(&mut self, work: Work) {
        if self.queued.remove(&work) {
            self.work.retain(|queued| *queued != work);
        }
    }

    fn request_turn(&self, out: &mut Outbox) {
        if !self.work.is_empty() || !self.tasks.is_empty() {
            out.turn(Writer::Allocator);
        }
    }

    /// Handles a store event.
    pub fn watch(&mut self, event: &Event, state: &State, now: Time, out: &mut Outbox) {
        match event {
            Event::Network { old, new } => self.watch_network(old.as_deref(), new.as_ref(), state),
            Event::Node { old, new: Some(node) } => {
                if let Some(old) =
                    old.as_ref().filter(|old| !Arc::ptr_eq(&old.container_attachments, &node.container_attachments))
                {
                    let stays = |container: &ContainerAttachment| {
                        node.container_attachments.iter().any(|new| new.is_same(container))
                    };
                    for container in old.container_attachments.iter().filter(|container| !stays(container)) {
                        self.freed |= self.networks.detach(&container.place);
                    }
                }
                self.node_usage.containers(node);
                if !self.node_usage.is_allocated(node, self.ingress) {
                    self.push(Work::Node(node.key));
                }
            }
            Event::Node { old: Some(old), new: None } => {
                self.drop_work(Work::Node(old.key));
                self.node_usage.remove_node(old.key);
                self.detach(&old.attachments);
                for container in old.container_attachments.iter() {
                    self.freed |= self.networks.detach(&container.place);
                }
            }
            Event::Service { old: Some(old), new: None } => {
                self.drop_work(Work::Service(old.key));
                self.unallocated_services.remove(&old.key);
                for port in old.endpoint.ports.iter().flat_map(|ports| ports.iter()) {
                    self.freed |= self.ports.free(port);
                }
                self.detach(&old.endpoint.vips);
            }
            Event::Service { new: Some(service), .. } if !service::is_allocated(service, self.ingress) => {
                self.push(Work::Service(service.key));
            }
            Event::Task { old, new } => {
                if let Some(node) = self.node_usage.on_task_change(old.as_deref(), new.as_deref()) {
                    self.push(Work::Node(node));
                }
                let live = |state: TaskState| state <= TaskState::Running;
                if let Some(old) = old.as_ref().filter(|old| live(old.status.state))
                    && new.as_ref().is_none_or(|new| !live(new.status.state))
                {
                    self.detach(&old.networks);
                    self.tasks.remove(&old.key);
                    self.unblock(old.key);
                }
                match new {
                    Some(new) if old.is_none() && new.status.state == TaskState::New => {
                        self.tasks.insert(new.key);
                    }
                    _ => {}
                }
            }
            Event::Commit => {
                if self.freed || now - self.last_retry > RETRY_INTERVAL {
                    self.last_retry = now;
                    self.freed = false;
                    self.retry();
                }
                self.request_turn(out);
            }
            _ => {}
        }
    }

    fn watch_network(&mut self, old: Option<&Network>, new: Option<&Arc<Network>>, state: &State) {
        match (old, new) {
            (Some(old), None) => {
                self.drop_work(Work::Network(old.key));
                self.unallocated_networks.remove(&old.key);
                if self.ingress == Some(old.key) {
                    self.ingress = None;
                }
                self.networks.remove(old);
                self.node_usage.remove_network(old.key);
                self.freed = true;
                // Scanning all nodes is acceptable: networks are removed only by user request.
                let is_attached =
                    |node: &&Arc<Node>| node.attachments.iter().any(|attachment| attachment.network.key == old.key);
                let nodes: Vec<NodeKey> = state.nodes.values().filter(is_attached).map(|node| node.key).collect();
                for node in nodes {
                    self.push(Work::Node(node));
                }
            }
            (_, Some(new)) if new.allocated.is_none() => self.push(Work::Network(new.key)),
            (_, Some(new)) => {
                self.networks.on_allocated(new);
                if new.spec.ingress && self.ingress != Some(new.key) {
                    self.ingress = Some(new.key);
                }
                // Attach every node to a newly allocated ingress network.
                if new.spec.ingress && old.is_some_and(|old| old.allocated.is_none()) {
                    let nodes: Vec<NodeKey> = state.nodes.values().map(|node| node.key).collect();
                    for node in nodes {
                        self.push(Work::Node(node));
                    }
                }
            }
            (None, None) => {}
        }
    }

    /// Requeues the failed allocations.
    fn retry(&mut self) {
        for network in std::mem::take(&mut self.unallocated_networks) {
            self.push(Work::Network(network));
        }
        for service in std::mem::take(&mut self.unallocated_services) {
            self.push(Work::Service(service));
        }
        for node in self.node_usage.take_unallocated_containers() {
            self.push(Work::Node(node));
        }
        // Retry only the first task of each group; its success queues the next.
        for tasks in self.blocked_tasks.values() {
            self.tasks.extend(tasks.first());
        }
    }

    fn detach(&mut self, attached: &[Attachment]) {
        for attachment in attached {
            self.freed |= self.networks.detach(attachment);
        }
    }

    /// Removes a task from the blocked set. Returns the next task with the same cause.
    fn unblock(&mut self, task: TaskKey) -> Option<TaskKey> {
        let blocker = self.task_blockers.remove(&task)?;
        let tasks = self.blocked_tasks.get_mut(&blocker)?;
        tasks.remove(&task);
        let next = tasks.first().copied();
        if next.is_none() {
            self.blocked_tasks.remove(&blocker);
        }
        next
    }

    fn block(&mut self, task: TaskKey, blocker: Blocker) {
        if let Some(previous) = self.task_blockers.insert(task, blocker)
            && previous != blocker
            && let Some(tasks) = self.blocked_tasks.get_mut(&previous)
        {
            tasks.remove(&task);
            // The cause may have cleared for the other tasks of its old group too.
            self.tasks.extend(tasks.first());
            if tasks.is_empty() {
                self.blocked_tasks.remove(&previous);
            }
        }
        self.blocked_tasks.entry(blocker).or_default().insert(task);
    }

    /// Allocates one object or a run of nodes into `tx`, or else a batch of tasks.
    pub fn write(&mut self, tx: &mut Transaction) {
        let mut nodes_only = true;
        while let Some(&work) = self.work.front() {
            nodes_only &= tx.is_empty() || matches!(work, Work::Node(_));
            let fits = tx.is_empty() || (nodes_only && tx.len() < MAX_CHANGES);
            if !fits {
                break;
            }
            nodes_only = matches!(work, Work::Node(_));
            self.work.pop_front();
            self.queued.remove(&work);
            match work {
                Work::Network(key) => self.allocate_network(key, tx),
                Work::Node(key) => self.allocate_node(key, tx),
                Work::Service(key) => self.allocate_service(key, tx),
            }
        }
        if self.work.is_empty() && tx.is_empty() {
            while tx.len() < MAX_CHANGES
                && let Some(task) = self.tasks.pop_first()
            {
                self.allocate_task(task, tx);
            }
        }
        // If work remains, this transaction is not empty, and its commit event requests another turn.
    }

    fn allocate_network(&mut self, key: NetworkKey, tx: &mut Transaction) {
        let Some(network) = tx.state().networks.get(key).filter(|network| network.allocated.is_none()) else { return };
        let network = network.clone();
        // A second ingress network is never allocated.
        if network.spec.ingress && self.ingress.is_some_and(|ingress| ingress != key) {
            return;
        }
        match self.networks.allocate(&network, tx.state().cluster.as_deref()) {
            Ok(state) => {
                tx.put_network(
                    Network { allocated: Some(Arc::new(state)), ..Network::clone(&network) },
                    ChangeReason::Allocated,
                );
            }
            Err(_) => {
                self.unallocated_networks.insert(key);
            }
        }
    }

    fn allocate_node(&mut self, key: NodeKey, tx: &mut Transaction) {
        let Some(node) = tx.state().nodes.get(key).cloned() else { return };
        let (attached, freed) = self.node_usage.allocate(&node, self.ingress, &mut self.networks);
        self.freed |= freed;
        let containers = self.node_usage.allocate_containers(&node, &mut self.networks);
        if attached.is_some() || containers.is_some() {
            let attachments = attached.unwrap_or_else(|| node.attachments.clone());
            let containers = containers.unwrap_or_else(|| node.container_attachments.clone());
            tx.put_node(
                Node { attachments, container_attachments: containers, ..Node::clone(&node) },
                ChangeReason::Allocated,
            );
        }
    }

    fn allocate_service(&mut self, key: ServiceKey, tx: &mut Transaction) {
        let Some(service) = tx.state().services.get(key) else { return };
        if service::is_allocated(service, self.ingress) {
            return;
        }
        let mut service = Service::clone(service);
        let wanted = port::reconcile(&service);
        // Free the old ports first, because the service may request them again.
        let old_ports = service.endpoint.ports.clone();
        let mut freed = false;
        for port in old_ports.iter().flat_map(|ports| ports.iter()) {
            freed |= self.ports.free(port);
        }
        let allocation = self.ports.take_all(wanted).ok().and_then(|ports| {
            match service::allocate_vips(&service, self.ingress, &mut self.networks) {
                Ok(vips) => Some((ports, vips)),
                Err(()) => {
                    for port in ports.iter() {
                        self.ports.free(port);
                    }
                    None
                }
            }
        });
        match allocation {
            Some((ports, (vips, released))) => {
                self.freed |= freed;
                self.detach(&released);
                service.endpoint.ports = Some(ports);
                service.endpoint.freed |= service.is_dnsrr() && !service.endpoint.vips.is_empty();
                service.endpoint.vips = vips;
                tx.put_service(service, ChangeReason::Allocated);
            }
            // SwarmKit logs the error and leaves the stored service unchanged. Its old ports stay reserved here;
            // SwarmKit frees them although the store still lists them.
            None => {
                for port in old_ports.iter().flat_map(|ports| ports.iter()) {
                    self.ports.take(port);
                }
                self.unallocated_services.insert(key);
            }
        }
    }

    fn allocate_task(&mut self, key: TaskKey, tx: &mut Transaction) {
        let Some(task) = tx.state().tasks.get(key).filter(|task| task.status.state == TaskState::New) else { return };
        let Some(service) = tx.state().services.get(task.service) else { return };
        if !service::is_allocated(service, self.ingress) {
            return self.block(key, Blocker::Service(service.key));
        }
        let requested = &task.spec.uses.networks;
        let networks = if !service.needs_ingress() && requested.is_empty() {
            task.networks.clone()
        } else {
            let ingress = self.ingress.filter(|_| service.needs_ingress());
            let existing = requested.iter().copied().filter(|key| tx.state().networks.get(*key).is_some());
            let wanted: Vec<NetworkKey> = ingress.into_iter().chain(existing).collect();
            match self.networks.attach_all(&wanted) {
                Ok(attached) => attached.into(),
                Err(blocking_network) => return self.block(key, Blocker::Network(blocking_network)),
            }
        };
        let ports: Arc<[PortConfig]> = service.endpoint.ports.clone().unwrap_or_default();
        let vips = service.endpoint.vips.clone();
        let mut task = task.with_state(TaskState::Pending, MESSAGE_PENDING, tx.now());
        task.ports = ports;
        task.vips = vips;
        task.networks = networks;
        tx.put_task(task, ChangeReason::Allocated);
        let next = self.unblock(key);
        self.tasks.extend(next);
    }
}
