//! A snapshot of the reported and actual cluster state, shared by all views.

use crate::engine::Time;
use crate::observe::{Container, Host, Node, Raft, Root, Service, Task, Text, View, WorldView};
use crate::session::{AssessmentCache, Session};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The cluster's state at one instant.
#[derive(Clone, Debug)]
pub struct ClusterSnapshot {
    /// The snapshot's time.
    pub at: Time,
    /// Number of events handled.
    pub event: u64,
    /// The nodes that the leader reports; `None` without a leader.
    pub nodes: Option<Arc<Vec<Node>>>,
    /// The services that the leader reports; `None` without a leader.
    pub services: Option<Arc<Vec<Service>>>,
    /// The tasks that the leader reports; `None` without a leader.
    pub tasks: Option<Arc<Vec<Task>>>,
    /// The actual state of the hosts.
    pub hosts: Arc<Vec<Host>>,
    /// The actual state of the containers.
    pub containers: Arc<Vec<Container>>,
    /// The actual Raft state.
    pub raft: Arc<Raft>,
    /// For each of [`hosts`](Self::hosts), the indices of the [`tasks`](Self::tasks) assigned to it.
    pub placed: Arc<Vec<Vec<usize>>>,
    /// Number of containers actually running, by service.
    pub truly: Arc<BTreeMap<Text, u64>>,
    stamps: [u64; 4],
    pub(super) assessments: AssessmentCache,
}

/// Groups task indices by host.
fn tasks_by_host(hosts: &[Host], tasks: Option<&[Task]>) -> Arc<Vec<Vec<usize>>> {
    let mut by_host = vec![Vec::new(); hosts.len()];
    for (number, task) in tasks.unwrap_or_default().iter().enumerate() {
        if let Ok(host) = hosts.binary_search_by(|host| host.name.cmp(&task.node)) {
            by_host[host].push(number);
        }
    }
    Arc::new(by_host)
}

fn running_by_service(containers: &[Container]) -> Arc<BTreeMap<Text, u64>> {
    let mut counts = BTreeMap::new();
    for container in containers.iter().filter(|container| container.running) {
        *counts.entry(container.service.clone()).or_insert(0) += 1;
    }
    Arc::new(counts)
}

/// Change counters of the store, Raft, the hosts and the containers.
fn stamps(view: &WorldView<'_>) -> [u64; 4] {
    [Root::Tasks, Root::Raft, Root::Hosts, Root::Containers].map(|root| view.stamp(root))
}

impl ClusterSnapshot {
    /// Takes a snapshot of a session.
    pub fn of(session: &Session) -> Self {
        let view = WorldView(session.world());
        let (now, hosts, tasks, containers) = (session.moment(), view.hosts(), view.tasks(), view.containers());
        Self {
            at: now.at,
            event: now.event,
            nodes: view.nodes(),
            services: view.services(),
            raft: view.raft(),
            placed: tasks_by_host(&hosts, tasks.as_deref().map(Vec::as_slice)),
            truly: running_by_service(&containers),
            hosts,
            tasks,
            containers,
            stamps: stamps(&view),
            assessments: AssessmentCache::default(),
        }
    }

    /// Returns whether this copy of `other` is still current, and if so updates its time.
    pub fn is_still_of(&mut self, other: &Self) -> bool {
        let same = self.stamps == other.stamps;
        if same {
            (self.at, self.event) = (other.at, other.event);
        }
        same
    }

    /// Keeps only the matching hosts and their containers.
    pub fn retain_hosts(&mut self, keep: impl Fn(&Host) -> bool) {
        Arc::make_mut(&mut self.hosts).retain(keep);
        let hosts = self.hosts.clone();
        let is_kept = |name: &Text| hosts.binary_search_by(|host| host.name.cmp(name)).is_ok();
        Arc::make_mut(&mut self.containers).retain(|container| is_kept(&container.node));
        self.placed = tasks_by_host(&self.hosts, self.tasks.as_deref().map(Vec::as_slice));
    }

    /// Keeps only the matching tasks and their containers.
    pub fn retain_tasks(&mut self, keep: impl Fn(&Task) -> bool) {
        let Some(tasks) = &mut self.tasks else { return };
        Arc::make_mut(tasks).retain(keep);
        let kept: BTreeSet<(Text, Text)> = tasks.iter().map(|task| (task.node.clone(), task.name.clone())).collect();
        let is_kept = |container: &Container| kept.contains(&(container.node.clone(), container.task.clone()));
        Arc::make_mut(&mut self.containers).retain(is_kept);
        self.placed = tasks_by_host(&self.hosts, self.tasks.as_deref().map(Vec::as_slice));
    }

    /// Keeps only the matching services.
    pub fn retain_services(&mut self, keep: impl Fn(&Service) -> bool) {
        if let Some(services) = &mut self.services {
            Arc::make_mut(services).retain(keep);
        }
    }

    /// Updates the snapshot from a later state of the same session, rereading only the parts that changed.
    pub(crate) fn update(&mut self, session: &Session) {
        let (view, now) = (WorldView(session.world()), session.moment());
        (self.at, self.event) = (now.at, now.event);
        let stamps = stamps(&view);
        let [store, raft, hosts, containers] = std::array::from_fn(|part| stamps[part] != self.stamps[part]);
        self.stamps = stamps;
        // The reported state comes from the leader's store, so it also changes with the leader.
        if store || raft {
            (self.nodes, self.services, self.tasks) = (view.nodes(), view.services(), view.tasks());
        }
        if raft || hosts {
            (self.raft, self.hosts) = (view.raft(), view.hosts());
        }
        if store || raft || hosts {
            self.placed = tasks_by_host(&self.hosts, self.tasks.as_deref().map(Vec::as_slice));
        }
        if containers {
            self.containers = view.containers();
            self.truly = running_by_service(&self.containers);
        }
    }
}
