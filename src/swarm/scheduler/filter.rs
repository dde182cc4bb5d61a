//! The scheduler's filters, which decide whether a node is eligible for a task, and their error messages.
//!
//! Filters run in the order of [`Filter`], and the first failure increments that filter's count. A passing node
//! **resets all counts**, so after a partial success the error covers only the nodes checked since. A node that has
//! reported no plugins passes the plugin filter.
//!
//! Source: control-plane.md §3.4; SwarmKit's `filter.go`, `pipeline.go`.

use super::class::{Offer, as_size};
use super::node_info::{NodeInfo, host_ports};
use crate::swarm::api::ErrorCause;
pub use crate::swarm::api::cause::Filter;
use crate::swarm::object::{Availability, NodeState, Resources, ServiceKey, Task, TaskError};
use std::fmt::Write as _;
use std::sync::Arc;

impl Filter {
    /// All filters, in evaluation order.
    pub const ALL: [Filter; 7] = [
        Filter::Ready,
        Filter::Resource,
        Filter::Plugin,
        Filter::Constraint,
        Filter::Platform,
        Filter::HostPort,
        Filter::MaxReplicas,
    ];

    /// The filter's display name.
    pub fn name(self) -> &'static str {
        match self {
            Filter::Ready => "ready",
            Filter::Resource => "resource",
            Filter::Plugin => "plugin",
            Filter::Constraint => "constraint",
            Filter::Platform => "platform",
            Filter::HostPort => "host port",
            Filter::MaxReplicas => "max replicas",
        }
    }

    /// SwarmKit's message for `nodes` nodes rejected by this filter.
    pub fn explain(self, nodes: u32) -> String {
        let (singular, plural) = match self {
            Filter::Ready => ("1 node not available for new tasks", " nodes not available for new tasks"),
            Filter::Resource => ("insufficient resources on 1 node", "insufficient resources on "),
            Filter::Plugin => ("missing plugin on 1 node", "missing plugin on "),
            Filter::Constraint => {
                ("scheduling constraints not satisfied on 1 node", "scheduling constraints not satisfied on ")
            }
            Filter::Platform => ("unsupported platform on 1 node", "unsupported platform on "),
            Filter::HostPort => ("host-mode port already in use on 1 node", "host-mode port already in use on "),
            // SwarmKit's exact wording, which has no count.
            Filter::MaxReplicas => return "max replicas per node limit exceed".to_owned(),
        };
        match (self, nodes) {
            (_, 1) => singular.to_owned(),
            (Filter::Ready, _) => format!("{nodes}{plural}"),
            _ => format!("{plural}{nodes} nodes"),
        }
    }
}

/// The filters enabled for a task, with the number of nodes that each has rejected.
#[derive(Clone, Debug)]
pub(super) struct Pipeline {
    task: Arc<Task>,
    /// Indexed by [`Filter`].
    enabled: [bool; 7],
    /// Rejections per filter since a node last passed.
    rejections: [u32; 7],
    /// Total rejections per filter, recorded with the scheduling decision.
    total_rejections: [u16; 7],
    /// Injected bug: down nodes count as ready.
    #[cfg(any(test, feature = "mutants"))]
    pub(super) ignores_down: bool,
}

impl Pipeline {
    /// Enables the filters that apply to `task`.
    pub(super) fn new(task: Arc<Task>) -> Self {
        let spec = &task.spec;
        let enabled = Filter::ALL.map(|filter| match filter {
            Filter::Ready => true,
            Filter::Resource => {
                spec.reserved.nano_cpus != 0 || spec.reserved.memory_bytes != 0 || !spec.generic.is_empty()
            }
            Filter::Plugin => !spec.plugins.is_empty(),
            Filter::Platform => !spec.platforms.is_empty(),
            Filter::Constraint => !spec.constraints.is_empty(),
            Filter::HostPort => host_ports(&task.ports).next().is_some(),
            Filter::MaxReplicas => spec.max_replicas > 0,
        });
        Self {
            task,
            enabled,
            rejections: [0; 7],
            total_rejections: [0; 7],
            #[cfg(any(test, feature = "mutants"))]
            ignores_down: false,
        }
    }

    /// The first filter that rejects the node. `of_service` is the service's number of active tasks on it.
    #[inline]
    pub(super) fn first_failing(&self, node: &NodeInfo, of_service: u32) -> Option<Filter> {
        let passes = |filter| match filter {
            Filter::Ready => self.is_ready(node),
            Filter::Resource => node.has_free(&self.task.spec),
            Filter::Plugin => node
                .node
                .description
                .plugins
                .as_ref()
                .is_none_or(|installed| self.task.spec.plugins.iter().all(|needed| needed.is_met_by(installed))),
            Filter::Platform => self
                .task
                .spec
                .platforms
                .iter()
                .any(|platform| platform.runs_on(&node.node.description.os, &node.node.description.architecture)),
            Filter::Constraint => self.task.spec.constraints.iter().all(|constraint| constraint.matches(&node.node)),
            Filter::HostPort => !node.holds_any(&self.task.ports),
            Filter::MaxReplicas => of_service < self.task.spec.max_replicas,
        };
        Filter::ALL.into_iter().find(|&filter| self.enabled[filter as usize] && !passes(filter))
    }

    /// Like [`Self::first_failing`], for any amounts of CPU and memory.
    pub(super) fn offer(&self, node: &NodeInfo, of_service: u32) -> Offer {
        if !self.is_ready(node) {
            return Offer { free: None, failing: Some(Filter::Ready) };
        }
        if !self.task.spec.generic.is_empty() && !node.has_generic(&self.task.spec) {
            return Offer { free: None, failing: Some(Filter::Resource) };
        }
        let mut others = self.clone();
        let reserves = std::mem::take(&mut others.enabled[Filter::Resource as usize]);
        Offer { free: reserves.then(|| as_size(node.free())), failing: others.first_failing(node, of_service) }
    }

    fn is_ready(&self, node: &NodeInfo) -> bool {
        #[cfg(any(test, feature = "mutants"))]
        if self.ignores_down && node.node.status.state == NodeState::Down {
            return node.node.spec.availability == Availability::Active;
        }
        node.node.status.state == NodeState::Ready && node.node.spec.availability == Availability::Active
    }

    /// Returns whether the node passes all filters, and updates the counts.
    #[inline]
    pub(super) fn process(&mut self, node: &NodeInfo, of_service: u32) -> bool {
        let failing = self.first_failing(node, of_service);
        match failing {
            Some(filter) => {
                self.rejections[filter as usize] += 1;
                let total = &mut self.total_rejections[filter as usize];
                *total = total.saturating_add(1);
            }
            None => self.rejections = [0; 7],
        }
        failing.is_none()
    }

    /// Total rejections per filter, in evaluation order.
    pub(super) fn total_rejections(&self) -> [u16; 7] {
        self.total_rejections
    }

    /// Rejections per filter since a node last passed.
    pub(super) fn rejections(&self) -> [u32; 7] {
        self.rejections
    }

    /// The error of a task that is bound to its node. It lists the filters that rejected nodes, highest count first.
    pub(super) fn error(&self) -> TaskError {
        error_of(explain(self.rejections), self.rejections)
    }

    pub(super) fn service(&self) -> ServiceKey {
        self.task.service
    }

    /// Whether every [`Self::offer`] holds for `other` too.
    pub(super) fn applies_to(&self, other: &Task) -> bool {
        let (a, b) = (&self.task.spec, &other.spec);
        (a.reserved == Resources::default()) == (b.reserved == Resources::default())
            && a.max_replicas == b.max_replicas
            && (a.max_replicas == 0 || self.task.service == other.service)
            && (&a.generic, &a.constraints) == (&b.generic, &b.constraints)
            && (&a.plugins, &a.platforms) == (&b.plugins, &b.platforms)
            && host_ports(&self.task.ports).eq(host_ports(&other.ports))
    }
}

fn explain(rejections: [u32; 7]) -> String {
    let mut counts = Filter::ALL.map(|filter| (filter, rejections[filter as usize]));
    // The sort is stable, so ties stay in evaluation order.
    counts.sort_by_key(|&(_, count)| std::cmp::Reverse(count));
    let mut text = String::new();
    for (filter, count) in counts.into_iter().filter(|&(_, count)| count > 0) {
        let separator = if text.is_empty() { "" } else { "; " };
        let _ = write!(text, "{separator}{}", filter.explain(count));
    }
    text
}

/// An error whose cause names the filters that have rejected a node.
fn error_of(text: String, rejections: [u32; 7]) -> TaskError {
    let filters = Filter::ALL.into_iter().filter(|filter| rejections[*filter as usize] > 0);
    TaskError::new(text, ErrorCause::Unschedulable(filters.collect()))
}

/// The error of an unassigned task, given the rejections per filter.
pub(super) fn no_suitable_node(rejections: [u32; 7]) -> TaskError {
    let text = match explain(rejections) {
        explanation if explanation.is_empty() => "no suitable node".into(),
        explanation => format!("no suitable node ({explanation})"),
    };
    error_of(text, rejections)
}
