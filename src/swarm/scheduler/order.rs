//! Queue orders, which decide which waiting task is tried first. Swarm has none.
//!
//! A task that fits nowhere holds up those behind it only if the order is blocking. No task is pre-empted.
//! See docs/reference/experiments.md.

use super::queue::GroupKey;
use super::ranking::format_term;
use super::{LIVE_STATES, MAX_SCORE_TERMS, Scheduler, ScoreErrors};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::swarm::object::{Service, ServiceKey, Task};
use crate::swarm::store::State;
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

/// The expression of a queue order. The trait keeps the expression language out of the scheduler.
pub(crate) trait SortKey: Debug + Send + Sync + RefUnwindSafe {
    /// The expression as the user wrote it.
    fn source(&self) -> &str;

    /// Returns numbers that are not NaN. They are compared in order, and the lowest goes first.
    fn evaluate(&self, task: &Task, service: &Service) -> Result<[f64; MAX_SCORE_TERMS], String>;
}

#[derive(Clone, Debug, Default)]
pub(crate) enum QueueOrder {
    /// As in Swarm, the order is left to [`super::Ties`].
    #[default]
    Off,
    By {
        name: Arc<str>,
        key: Arc<dyn SortKey>,
        /// No task is tried while an earlier one has no node.
        is_blocking: bool,
    },
}

/// A task's place in an ordered queue. The fields are in order of significance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct QueueRank {
    terms: [i64; MAX_SCORE_TERMS],
    arrival: Time,
    service: ServiceKey,
}

/// Maps numbers to integers of the same order. Infinity stays below `i64::MAX`.
fn sortable(number: f64) -> i64 {
    let magnitude = number.abs().to_bits() as i64;
    if number < 0.0 { -magnitude } else { magnitude }
}

impl QueueOrder {
    /// The names and expressions of the built-in orders.
    pub(crate) const BUILT_IN: [(&'static str, &'static str); 3] =
        [("first-come", "task.arrival"), ("shortest-first", "task.lifetime"), ("priority", "-task.priority")];

    /// The word that follows the name of a blocking order.
    pub(crate) const BLOCKING: &'static str = "blocking";

    /// The words that select an order, the default first.
    pub(crate) fn names() -> impl Iterator<Item = &'static str> {
        std::iter::once("off").chain(Self::BUILT_IN.map(|(name, _)| name))
    }

    pub(crate) fn is_on(&self) -> bool {
        matches!(self, Self::By { .. })
    }

    pub(crate) fn is_blocking(&self) -> bool {
        matches!(self, Self::By { is_blocking: true, .. })
    }

    /// The same order, but blocking. `None` if there is no order.
    pub(crate) fn blocking(self) -> Option<Self> {
        let Self::By { name, key, .. } = self else { return None };
        Some(Self::By { name, key, is_blocking: true })
    }

    pub(crate) fn is_built_in(&self) -> bool {
        Self::names().any(|name| name == self.name())
    }

    /// Its name, and [`Self::BLOCKING`] if that applies.
    pub(crate) fn words(&self) -> Vec<&str> {
        if self.is_blocking() { vec![self.name(), Self::BLOCKING] } else { vec![self.name()] }
    }

    pub(crate) fn name(&self) -> &str {
        match self {
            Self::Off => "off",
            Self::By { name, .. } => name,
        }
    }

    pub(crate) fn source(&self) -> &str {
        match self {
            Self::Off => "",
            Self::By { key, .. } => key.source(),
        }
    }

    /// The `queue` command that selects it.
    pub(crate) fn command(&self) -> String {
        let words = self.words().join(" ");
        if self.is_built_in() { format!("queue {words}") } else { format!("queue {words} = {}", self.source()) }
    }

    pub(crate) fn description(&self) -> Text {
        match self {
            Self::Off => t!(queue_off),
            Self::By { name, key, is_blocking: false } => t!(queue_on, name, key = key.source()),
            Self::By { name, key, is_blocking: true } => t!(queue_on_blocking, name, key = key.source()),
        }
    }

    /// The rank of a task, if the order is on. If the expression fails, the task ranks last and `on_error` is called.
    pub(super) fn rank(&self, task: &Task, state: &State, on_error: impl FnOnce(String)) -> Option<QueueRank> {
        let Self::By { key, .. } = self else { return None };
        let mut rank =
            QueueRank { terms: [i64::MAX; MAX_SCORE_TERMS], arrival: task.meta.created_at, service: task.service };
        if let Some(service) = state.services.get(task.service) {
            match key.evaluate(task, service) {
                Ok(terms) => rank.terms = terms.map(sortable),
                Err(error) => on_error(error),
            }
        }
        Some(rank)
    }

    /// A task's sort key for display, or why the expression fails. `None` if the order is off.
    pub(crate) fn key_text(&self, task: &Task, state: &State) -> Option<Result<String, String>> {
        let Self::By { key, .. } = self else { return None };
        Some(key.evaluate(task, state.services.get(task.service)?).map(|terms| {
            // A shorter key is padded with zeros.
            let last = terms.iter().rposition(|term| *term != 0.0).unwrap_or(0);
            terms.map(format_term)[..=last].join("/")
        }))
    }
}

impl PartialEq for QueueOrder {
    fn eq(&self, other: &Self) -> bool {
        self.name() == other.name() && self.is_blocking() == other.is_blocking() && self.source() == other.source()
    }
}

impl Scheduler {
    /// Sets the order for the next tick, also of the tasks that already wait.
    pub(crate) fn set_queue_order(&mut self, order: &QueueOrder) {
        if self.order != *order {
            self.order = order.clone();
            self.queue.unpark_all(&mut self.unassigned);
            if order.is_blocking() {
                self.queue.forget_classes();
            }
        }
    }

    /// Whether groups are visited in the order of their keys, rather than in that of a Go map.
    pub(super) fn is_sorted(&self) -> bool {
        self.order.is_on() || self.ties.are_natural()
    }

    /// Like [`QueueOrder::rank`], and counts an error.
    pub(super) fn queue_rank(&mut self, task: &Task, state: &State, now: Time) -> Option<QueueRank> {
        self.order.rank(task, state, |error| {
            let first = format!("queue order `{}` failed for {}: {error}", self.order.name(), task.service_name);
            self.score_errors.get_or_insert(ScoreErrors { count: 0, first, at: now }).count += 1;
        })
    }

    /// The waiting tasks as a tick with `order` would try them, or the oldest first if that is random.
    pub(crate) fn waiting<'s>(&self, order: &QueueOrder, state: &'s State) -> Vec<&'s Arc<Task>> {
        let keys: BTreeSet<_> = self.queue.parked_tasks().chain(self.unassigned.iter().copied()).collect();
        let mut tasks: Vec<_> = keys.into_iter().filter_map(|key| state.tasks.get(key)).collect();
        tasks.retain(|task| task.node.is_none() && LIVE_STATES.contains(&task.status.state));
        if order.is_on() || self.ties.are_natural() {
            tasks.sort_by_cached_key(|task| (GroupKey::new(task, order.rank(task, state, drop)), task.slot));
        }
        tasks
    }
}
