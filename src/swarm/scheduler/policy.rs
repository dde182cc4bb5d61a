//! The scheduling policies: those of Swarm mode and Classic Swarm, further built-in ones, and user-defined scores.
//!
//! Only `swarm` exists in Swarm mode. docs/reference/experiments.md gives the formula and source of each.

use super::NodeTasks;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::swarm::object::{Generic, Node, Resources, Service, Task};
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

/// How the scheduler chooses among the nodes that pass its filters.
#[derive(Clone, Debug, Default)]
#[cfg_attr(feature = "internals", expect(private_interfaces, reason = "tests name only the built-in policies"))]
pub enum Policy {
    /// Swarm mode: fewest tasks of the service, then fewest tasks. Nodes with repeated failures rank last.
    #[default]
    Swarm,
    /// Classic Swarm's default: smallest share of resources reserved, then fewest tasks. It ignores services, so
    /// replicas may share a node.
    Spread,
    /// Classic Swarm: largest share of resources reserved among the nodes that fit, then most tasks.
    Binpack,
    /// Classic Swarm: any node that passes the filters.
    Random,
    LeastAllocated,
    MostAllocated,
    Balanced,
    PowerOfTwo,
    ZoneAware,
    Custom {
        name: Arc<str>,
        scorer: Arc<dyn Scorer>,
        /// What each host uses, if the score reads it.
        usage: Arc<BTreeMap<HostId, Resources>>,
        /// Whether the node with the fewest tasks wins among equal scores.
        spreads_ties: bool,
    },
}

/// One of the numbers that a policy compares.
#[derive(Clone, Debug)]
pub(crate) struct ScorePart {
    pub(crate) name: Text,
    /// Which value wins, such as "fewest tasks".
    pub(crate) rule: Text,
}

impl ScorePart {
    fn highest(name: Text) -> Self {
        Self { rule: t!(score_highest, name), name }
    }

    fn lowest(name: Text) -> Self {
        Self { rule: t!(score_lowest, name), name }
    }
}

/// A user-defined score. The trait keeps the expression language out of the scheduler.
pub(crate) trait Scorer: Debug + Send + Sync + RefUnwindSafe {
    /// The expression as the user wrote it.
    fn source(&self) -> &str;

    /// Whether placing a task can change the score of the other nodes in its zone.
    fn reads_zone_replicas(&self) -> bool;

    /// The source of each of its numbers.
    fn terms(&self) -> &[String];

    /// Whether it may read the CPU or the memory that a node uses.
    fn reads_usage(&self) -> bool;

    /// Whether it may read the other services on a node.
    fn reads_neighbours(&self) -> bool;

    /// The kinds of generic resource that it reads.
    fn generic_kinds(&self) -> &[Arc<str>];

    /// Returns at least one finite number. They are compared in order, and the highest wins.
    fn score(&self, input: &ScoreInput<'_>) -> Result<[Option<f64>; MAX_SCORE_TERMS], String>;
}

/// Maximum length of a score, including its tie-breakers.
pub(crate) const MAX_SCORE_TERMS: usize = 3;

/// What a score can read. Counts and reservations exclude the task that is being placed.
pub(crate) struct ScoreInput<'a> {
    pub(crate) task: &'a Task,
    /// The task's service, unless it has been removed.
    pub(crate) service: Option<&'a Service>,
    pub(crate) node: &'a Node,
    /// `None` unless the score reads them.
    pub(crate) neighbours: Option<NodeTasks<'a>>,
    pub(crate) reserved: Resources,
    pub(crate) generic_reserved: &'a [Generic],
    /// The CPU that was used during the last whole second, and the memory that was in use at its end.
    pub(crate) used: Resources,
    pub(crate) tasks: u32,
    pub(crate) replicas: u32,
    pub(crate) zone_replicas: u32,
    pub(crate) failures: u32,
}

impl ScoreInput<'_> {
    pub(crate) fn zone(&self) -> &str {
        super::ranking::zone(self.node)
    }
}

/// How a group of tasks is assigned to ranked nodes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Selection {
    /// SwarmKit's algorithm: level the load, starting with the least loaded node, then assign round-robin.
    Level,
    /// Sample random nodes for each task.
    Random,
    /// Assign each task to the currently best node.
    Greedy,
}

impl Policy {
    /// The built-in policies, the default first.
    pub fn built_in() -> impl Iterator<Item = Self> {
        let additional = [Self::LeastAllocated, Self::MostAllocated, Self::Balanced, Self::PowerOfTwo, Self::ZoneAware];
        [Self::Swarm, Self::Spread, Self::Binpack, Self::Random].into_iter().chain(additional)
    }

    pub fn built_in_names() -> Vec<String> {
        Self::built_in().map(|policy| policy.name().to_owned()).collect()
    }

    /// Whether Swarm mode or Classic Swarm has it.
    pub(crate) fn is_from_docker(&self) -> bool {
        matches!(self, Self::Swarm | Self::Spread | Self::Binpack | Self::Random)
    }

    pub(crate) fn named(name: &str) -> Option<Self> {
        Self::built_in().find(|policy| policy.name() == name)
    }

    pub(crate) fn name(&self) -> &str {
        match self {
            Self::Swarm => "swarm",
            Self::Spread => "spread",
            Self::Binpack => "binpack",
            Self::Random => "random",
            Self::LeastAllocated => "least-allocated",
            Self::MostAllocated => "most-allocated",
            Self::Balanced => "balanced",
            Self::PowerOfTwo => "power-of-two",
            Self::ZoneAware => "zone-aware",
            Self::Custom { name, .. } => name,
        }
    }

    /// The arguments of the `policy` command that selects it.
    pub(crate) fn definition(&self) -> String {
        match self {
            Self::Custom { name, scorer, .. } => format!("{name} = {}", scorer.source()),
            _ => self.name().to_owned(),
        }
    }

    /// The name and ranking rule, and whether Swarm mode has it.
    pub(crate) fn description(&self) -> Text {
        match self {
            Self::Swarm => t!(policy_swarm),
            Self::Spread => t!(policy_spread),
            Self::Binpack => t!(policy_binpack),
            Self::Random => t!(policy_random),
            Self::LeastAllocated => t!(policy_least_allocated),
            Self::MostAllocated => t!(policy_most_allocated),
            Self::Balanced => t!(policy_balanced),
            Self::PowerOfTwo => t!(policy_power_of_two),
            Self::ZoneAware => t!(policy_zone_aware),
            Self::Custom { name, scorer, .. } => t!(policy_custom, name, score = scorer.source()),
        }
    }

    /// The [description](Self::description) of the policy with this [definition](Self::definition).
    pub(crate) fn describe(definition: &str) -> Text {
        match definition.split_once(" = ") {
            Some((name, score)) => t!(policy_custom, name, score),
            None => Self::named(definition).unwrap_or_default().description(),
        }
    }

    /// Whether it scores a node's resources as they would be with the task.
    pub(crate) fn scores_with_task(&self) -> bool {
        matches!(self, Self::Spread | Self::Binpack | Self::LeastAllocated | Self::MostAllocated | Self::Balanced)
    }

    /// The numbers that it compares, most significant first.
    pub(crate) fn score_parts(&self) -> Vec<ScorePart> {
        let replicas = ScorePart { name: t!(score_replicas), rule: t!(score_fewest_replicas) };
        let tasks = ScorePart { name: t!(score_tasks), rule: t!(score_fewest_tasks) };
        match self {
            Self::Swarm => {
                vec![ScorePart { name: t!(score_failures), rule: t!(score_fewest_failures) }, replicas, tasks]
            }
            Self::Spread => vec![ScorePart::lowest(t!(score_reserved)), tasks],
            Self::Binpack => {
                vec![ScorePart::highest(t!(score_reserved)), ScorePart { rule: t!(score_most_tasks), ..tasks }]
            }
            Self::Random => Vec::new(),
            Self::LeastAllocated => vec![ScorePart::highest(t!(score_free)), tasks],
            Self::MostAllocated => vec![ScorePart::highest(t!(score_allocated)), tasks],
            Self::Balanced => vec![ScorePart::highest(t!(score_balance)), tasks],
            Self::PowerOfTwo => vec![tasks],
            Self::ZoneAware => {
                vec![ScorePart { name: t!(score_zone_replicas), rule: t!(score_fewest_zone_replicas) }, replicas, tasks]
            }
            Self::Custom { scorer, .. } => {
                scorer.terms().iter().map(|term| ScorePart::highest(term.as_str().into())).collect()
            }
        }
    }

    /// The values of [`Self::score_parts`] as `why` prints them. Kubernetes' own score has only the first.
    pub(crate) fn score_text(&self, values: &[String]) -> String {
        match (self, values) {
            (Self::LeastAllocated | Self::MostAllocated | Self::Balanced, [score, ..]) => score.clone(),
            _ => values.join("/"),
        }
    }

    /// Whether it draws nodes at random instead of taking the best one.
    pub(crate) fn draws_nodes(&self) -> bool {
        self.selection() == Selection::Random
    }

    pub(super) fn selection(&self) -> Selection {
        match self {
            Self::Swarm => Selection::Level,
            Self::Random | Self::PowerOfTwo => Selection::Random,
            _ => Selection::Greedy,
        }
    }

    pub(super) fn reads_zone_replicas(&self) -> bool {
        match self {
            Self::ZoneAware => true,
            Self::Custom { scorer, .. } => scorer.reads_zone_replicas(),
            _ => false,
        }
    }
}

impl PartialEq for Policy {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Custom { .. }, Self::Custom { .. }) => self.definition() == other.definition(),
            _ => self.name() == other.name(),
        }
    }
}
