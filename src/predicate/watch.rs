//! Re-evaluates a condition only when its inputs may have changed.
//!
//! It relies on the view's change counters, so a watcher must follow a single run forwards in time.

use super::comparison::{Comparison, record_skipped};
use super::dependency::Dependency;
use super::evaluate::Evaluator;
use super::groups::Index;
use super::lack::without_parts;
use super::syntax::{Kind, Node};
use super::vacuity::Vacuity;
use super::{BlindSpot, BlindSpotKind, Claim, Condition, ConditionError, Verdict, check, claims, value};
use crate::observe::live::LiveCounts;
use crate::observe::serving::AnswerCache;
use crate::observe::{Root, View};
use crate::swarm::world::World;
use std::borrow::Cow;

/// A condition with its cached verdict.
#[derive(Clone, Debug)]
pub struct Watcher {
    condition: Condition,
    dependencies: Vec<Dependency>,
    /// The roots that the last evaluation has read as a whole, as it does to find out why a result is unknown.
    scanned: Vec<Root>,
    /// See [`Self::traffic_stamp`]. `None` before the first evaluation.
    requests: Option<u64>,
    index: Index,
    answers: AnswerCache,
    /// `None` once something that it reads has changed.
    last: Option<Verdict>,
}

impl Watcher {
    /// Creates a watcher without evaluating the condition.
    pub fn new(condition: Condition) -> Self {
        let Condition { tree, aggregates, roots, .. } = &condition;
        Self {
            dependencies: roots.iter().map(|root| Dependency::new(*root, tree, aggregates)).collect(),
            scanned: Vec::new(),
            requests: None,
            index: Index::new(tree, aggregates),
            answers: AnswerCache::default(),
            last: None,
            condition,
        }
    }

    /// The condition.
    pub fn condition(&self) -> &Condition {
        &self.condition
    }

    /// Returns the current verdict, and whether the world has [changed](Self::changed).
    pub fn judge(&mut self, view: &dyn View) -> (&Verdict, bool) {
        let changed = self.changed(view);
        if self.last.is_none() {
            let (mut evaluator, tree) = self.evaluator(view);
            let verdict = evaluator.verdict(tree);
            self.scanned = evaluator.scanned_roots();
            self.last = Some(verdict);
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

    /// The verdict as of the last call of [`Self::changed`]. `comparisons` must be the same each time, and get their operands.
    pub(crate) fn evaluate(&mut self, view: &dyn View, comparisons: &mut [Comparison]) -> Verdict {
        if let Some(verdict) = &self.last {
            return verdict.clone();
        }
        comparisons.iter_mut().for_each(|comparison| comparison.operands = None);
        let (mut evaluator, tree) = self.evaluator(view);
        evaluator.comparisons = comparisons;
        let verdict = evaluator.verdict(tree);
        if verdict == Verdict::False {
            record_skipped(&mut evaluator, tree);
        }
        self.scanned = evaluator.scanned_roots();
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
        let is_same = |it: &Dependency| it.root == Root::Time || view.stamp(it.root) == it.stamp;
        self.requests == Some(self.traffic_stamp(view)) && self.dependencies.iter().all(is_same)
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

    /// Whether a root that the condition reads has changed since the last call.
    ///
    /// The verdict is dropped only if the change concerns it. Callers hear of the other changes too, because their doubts
    /// about a verdict depend on more of the world than the verdict does.
    pub(crate) fn changed(&mut self, view: &dyn View) -> bool {
        let requests = self.traffic_stamp(view);
        let mut is_stale = self.requests.replace(requests) != Some(requests);
        let mut changed = false;
        for dependency in &mut self.dependencies {
            let stamp = view.stamp(dependency.root);
            if std::mem::replace(&mut dependency.stamp, stamp) == stamp {
                continue;
            }
            if dependency.root == Root::Reach {
                is_stale = is_stale || whole_world(view).is_none_or(|world| self.answers.has_changed(world));
            } else {
                is_stale |= dependency.has_changed(view, &mut self.index) || self.scanned.contains(&dependency.root);
                changed |= !dependency.is_only_counted;
            }
        }
        if is_stale {
            self.last = None;
        }
        changed || is_stale
    }
}

/// The world behind a view, unless the view hides a part of it.
fn whole_world(view: &dyn View) -> Option<&World> {
    match view.reported_world()? {
        Cow::Borrowed(world) => Some(world),
        Cow::Owned(_) => None,
    }
}

/// A watched condition of which only the truth matters.
///
/// Every health check and request changes the containers or the network, and the managers' store changes far less often.
/// So the clauses that read only the store have a watcher of their own.
#[derive(Clone, Debug)]
pub(crate) struct ClauseWatcher {
    condition: Condition,
    of_store: Watcher,
    others: Watcher,
}

impl ClauseWatcher {
    pub(crate) fn new(condition: Condition) -> Self {
        let part = |tree: Node| Condition::new(&condition.source, tree);
        let reads_only_store = |clause: &Node| {
            let clause = part(clause.clone());
            let is_stored = |root: &Root| matches!(root, Root::Services | Root::Tasks | Root::Nodes | Root::Networks);
            clause.roots.iter().all(is_stored) && !clause.reads_requests && !clause.reads_usage
        };
        let of_store = Watcher::new(part(without_parts(&condition.tree, &|clause| !reads_only_store(clause))));
        let others = Watcher::new(part(without_parts(&condition.tree, &reads_only_store)));
        Self { condition, of_store, others }
    }

    pub(crate) fn condition(&self) -> &Condition {
        &self.condition
    }

    pub(crate) fn holds(&mut self, view: &dyn View) -> bool {
        *self.of_store.judge(view).0 == Verdict::True && *self.others.judge(view).0 == Verdict::True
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
