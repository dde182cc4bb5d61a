//! Re-evaluates a condition only when its inputs may have changed.
//!
//! It relies on the view's change counters, so a watcher must follow a single run forwards in time.

use super::comparison::{Comparison, record_skipped};
use super::evaluate::Evaluator;
use super::groups::{Index, contains};
use super::syntax::{Function, Kind, Node};
use super::vacuity::Vacuity;
use super::{BlindSpot, BlindSpotKind, Claim, Condition, ConditionError, Verdict, check, claims, value};
use crate::observe::live::LiveCounts;
use crate::observe::serving::AnswerCache;
use crate::observe::{Root, View, WorldView};
use crate::swarm::world::World;
use std::borrow::Cow;

/// A condition with its cached verdict.
#[derive(Clone, Debug)]
pub struct Watcher {
    condition: Condition,
    stamps: Vec<(Root, u64)>,
    /// See [`Self::traffic_stamp`]. `None` before the first evaluation.
    requests: Option<u64>,
    index: Index,
    answers: AnswerCache,
    /// Whether it reads more of the containers than the `live` counts.
    reads_containers: bool,
    /// The revision of the `live` counts at the last change of the containers.
    live_revision: Option<u64>,
    last: Option<Verdict>,
}

impl Watcher {
    /// Creates a watcher without evaluating the condition.
    pub fn new(condition: Condition) -> Self {
        let stamps = condition.roots.iter().map(|&root| (root, 0)).collect();
        let index = Index::new(&condition.tree, &condition.aggregates);
        let reads_containers = contains(&condition.tree, &|kind| {
            matches!(
                kind,
                Kind::Root(Root::Containers) | Kind::Call(Function::Usage | Function::Kept | Function::Query(_), _)
            )
        });
        let answers = AnswerCache::default();
        Self { condition, stamps, requests: None, index, answers, reads_containers, live_revision: None, last: None }
    }

    /// The condition.
    pub fn condition(&self) -> &Condition {
        &self.condition
    }

    /// Returns the current verdict, and whether the condition was re-evaluated.
    pub fn judge(&mut self, view: &dyn View) -> (&Verdict, bool) {
        let changed = self.changed(view);
        if changed || self.last.is_none() {
            let (mut evaluator, tree) = self.evaluator(view);
            self.last = Some(evaluator.verdict(tree));
        }
        (self.last.as_ref().expect("it has been evaluated"), changed)
    }

    /// An evaluator that uses the caches, and the tree that they are for.
    fn evaluator<'a>(&'a mut self, view: &'a dyn View) -> (Evaluator<'a>, &'a Node) {
        let mut evaluator = Evaluator::indexed(view, &mut self.index);
        if self.condition.roots.contains(&Root::Reach)
            && let Some(world) = whole_world(view)
        {
            self.answers.begin(world);
            evaluator.answers = Some((&mut self.answers, world));
        }
        (evaluator, &self.condition.tree)
    }

    /// Evaluates the condition even if nothing has changed, and records the operands of its `comparisons`.
    pub(crate) fn evaluate(&mut self, view: &dyn View, comparisons: &mut [Comparison]) -> Verdict {
        comparisons.iter_mut().for_each(|comparison| comparison.operands = None);
        let (mut evaluator, tree) = self.evaluator(view);
        evaluator.comparisons = comparisons;
        let verdict = evaluator.verdict(tree);
        if verdict == Verdict::False {
            record_skipped(&mut evaluator, tree);
        }
        self.last = Some(verdict.clone());
        verdict
    }

    /// Describes the missing data if the condition, which must currently be true, holds only vacuously.
    ///
    /// With `absence`, a claim that nothing in the cluster matches also counts when the cluster has nothing to match.
    pub(crate) fn missing_data(&mut self, view: &dyn View, absence: bool) -> Option<String> {
        let Condition { tree, source, .. } = &self.condition;
        let evaluator = Evaluator::indexed(view, &mut self.index);
        Vacuity { evaluator, source, flags_absence: absence }.reason(tree, true)
    }

    /// Whether the condition, which must currently be true, is false once its calls look into a blind spot.
    pub(crate) fn overlooks(&mut self, spot: &BlindSpot, view: &dyn View) -> bool {
        let mut evaluator = Evaluator::indexed(view, &mut self.index);
        let counts = evaluator.index.and_then(|index| index.live.as_ref());
        if spot.kind != BlindSpotKind::OtherBackend && !counts.is_some_and(LiveCounts::has_surplus) {
            return false;
        }
        // This continues the last evaluation, so the cache must not forget which answers that has read.
        evaluator.answers = whole_world(view).map(|world| (&mut self.answers, world));
        evaluator.thorough_calls = &spot.calls;
        evaluator.verdict(&self.condition.tree) == Verdict::False
    }

    /// Whether nothing but `time` has changed since the last evaluation.
    pub(crate) fn only_time_passed(&self, view: &dyn View) -> bool {
        let is_same = |&(root, seen): &(Root, u64)| root == Root::Time || view.stamp(root) == seen;
        self.requests == Some(self.traffic_stamp(view)) && self.stamps.iter().all(is_same)
    }

    pub(crate) fn reads_time(&self) -> bool {
        self.condition.roots.contains(&Root::Time)
    }

    /// A change counter for the request statistics and the servers' queues, as far as the condition reads them.
    fn traffic_stamp(&self, view: &dyn View) -> u64 {
        let stats = view.requests(None).filter(|_| self.condition.reads_requests);
        let world = view.as_world().filter(|_| self.condition.reads_usage);
        stats.map_or(0, |stats| stats.total + stats.retries)
            + world.map_or(0, |world| world.env.requests().servers.revision())
    }

    /// Whether an input has changed since the last call. If so, the cached verdict is stale until [`Self::evaluate`].
    pub(crate) fn changed(&mut self, view: &dyn View) -> bool {
        let requests = self.traffic_stamp(view);
        let mut changed = self.requests.replace(requests) != Some(requests);
        for index in 0..self.stamps.len() {
            let (root, seen) = self.stamps[index];
            let stamp = view.stamp(root);
            if stamp != seen {
                self.stamps[index].1 = stamp;
                changed |= match root {
                    Root::Containers => self.reads_containers || self.live_changed(view),
                    Root::Reach => changed || whole_world(view).is_none_or(|world| self.answers.has_changed(world)),
                    _ => true,
                };
            }
        }
        changed
    }

    /// Whether a `live` count may have changed since the last call. Most events of containers change none.
    fn live_changed(&mut self, view: &dyn View) -> bool {
        let seen = self.live_revision.take();
        let (Some(counts), Some(world)) = (&mut self.index.live, view.as_world()) else { return true };
        counts.update(WorldView(world));
        self.live_revision = Some(counts.revision());
        self.live_revision != seen
    }
}

/// The world behind a view, unless the view hides a part of it.
fn whole_world(view: &dyn View) -> Option<&World> {
    match view.reported_world()? {
        Cow::Borrowed(world) => Some(world),
        Cow::Owned(_) => None,
    }
}

/// A watched numeric expression.
#[derive(Clone, Debug)]
pub(crate) struct Quantity(Watcher);

impl Quantity {
    pub(crate) fn parse(source: &str) -> Result<Self, ConditionError> {
        Ok(Self(Watcher::new(Condition::new(source, check::check_measure(source)?))))
    }

    /// The expression, for the lints of conditions. It has no verdict.
    pub(crate) fn expression(&self) -> &Condition {
        &self.0.condition
    }

    /// Whether it reads one field, without arithmetic.
    pub(crate) fn is_field(&self) -> bool {
        matches!(self.0.condition.tree.kind, Kind::Field(..))
    }

    /// What a bound from below, or else from above, claims about the health of the application.
    pub(crate) fn claim(&self, from_below: bool) -> Option<Claim> {
        claims::of_bound(&self.0.condition.tree, from_below)
    }

    pub(crate) fn reads_requests(&self) -> bool {
        self.0.condition.reads_requests
    }

    pub(crate) fn reads_time(&self) -> bool {
        self.0.reads_time()
    }

    /// Whether the value may have changed since the last call. True on the first call.
    pub(crate) fn changed(&mut self, view: &dyn View) -> bool {
        self.0.changed(view)
    }

    /// The current value, unless it is unknown or not a finite number.
    pub(crate) fn value(&mut self, view: &dyn View) -> Option<f64> {
        let (mut evaluator, tree) = self.0.evaluator(view);
        let number = value::double(&evaluator.value(tree).ok()?);
        number.is_finite().then_some(number)
    }
}
