//! A class of waiting tasks: those whose requirements differ only in the amounts of CPU and memory.

use super::filter::{Filter, Pipeline, no_suitable_node};
use super::mirror::Mirror;
use super::size_index::{Coverage, Size, SizeIndex};
use crate::swarm::object::{NodeKey, Resources, TaskError};
use crate::swarm::store::Key;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The outcome of a node that passes all filters. The others are the indexes of [`Filter`].
const PASSES: usize = Filter::ALL.len();

/// The number of nodes with each outcome, or the change in that number.
pub(super) type Tally = [i32; PASSES + 1];

pub(super) fn as_size(resources: Resources) -> Size {
    [resources.nano_cpus, resources.memory_bytes]
}

/// How the filters treat the tasks of a class on one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Offer {
    /// The resource filter rejects a larger task. `None` if size makes no difference.
    pub(super) free: Option<Size>,
    /// The filter that rejects the other tasks.
    pub(super) failing: Option<Filter>,
}

impl Offer {
    fn outcome(&self, size: Size) -> usize {
        if self.free.is_some_and(|free| size[0] > free[0] || size[1] > free[1]) {
            return Filter::Resource as usize;
        }
        self.failing.map_or(PASSES, |filter| filter as usize)
    }
}

/// Non-zero numbers of nodes by offer.
#[derive(Clone, Debug, Default)]
struct OfferCounts(BTreeMap<Offer, i32>);

impl OfferCounts {
    fn add(&mut self, offer: Option<Offer>, nodes: i32) {
        let Some(offer) = offer else { return };
        let count = self.0.entry(offer).or_default();
        *count += nodes;
        if *count == 0 {
            self.0.remove(&offer);
        }
    }

    fn tally(&self, size: Size) -> Tally {
        let mut tally = Tally::default();
        for (offer, nodes) in &self.0 {
            tally[offer.outcome(size)] += nodes;
        }
        tally
    }
}

/// Invariant: with the offers at the end of the last tick, no parked group fits, and each has the right error message.
#[derive(Clone, Debug)]
pub(super) struct Class {
    pub(super) pipeline: Pipeline,
    /// Indexed by node key. `None` where there is no node.
    offers: Arc<Vec<Option<Offer>>>,
    counts: OfferCounts,
    /// The change in `counts` since the end of the last tick.
    changes: OfferCounts,
    /// The latest error message, which tasks share.
    error: Option<(Tally, TaskError)>,
    pub(super) parked: SizeIndex,
    /// Whether a group has been rejected with this class in the current tick.
    is_used: bool,
}

impl Class {
    pub(super) fn new(pipeline: Pipeline, mirror: &Mirror) -> Self {
        let mut class = Self {
            pipeline,
            offers: Arc::default(),
            counts: OfferCounts::default(),
            changes: OfferCounts::default(),
            error: None,
            parked: SizeIndex::default(),
            is_used: false,
        };
        mirror.order.iter().for_each(|node| class.recheck(*node, mirror));
        class
    }

    pub(super) fn recheck(&mut self, node: NodeKey, mirror: &Mirror) {
        let of_service = mirror.load(self.pipeline.service(), node).of_service;
        let new = mirror.nodes.get(node).map(|info| self.pipeline.offer(info, of_service));
        let old = self.offers.get(node.index()).copied().flatten();
        if old == new {
            return;
        }
        let offers = Arc::make_mut(&mut self.offers);
        offers.resize(offers.len().max(node.index() + 1), None);
        offers[node.index()] = new;
        for counts in [&mut self.counts, &mut self.changes] {
            counts.add(old, -1);
            counts.add(new, 1);
        }
    }

    pub(super) fn tally(&self, size: Size) -> Tally {
        self.counts.tally(size)
    }

    /// The error for a tally, or `None` if a node passes.
    pub(super) fn reject(&mut self, tally: Tally) -> Option<TaskError> {
        let [rejections @ .., 0] = tally else { return None };
        self.is_used = true;
        if self.error.as_ref().is_none_or(|(cached, _)| *cached != tally) {
            self.error = Some((tally, no_suitable_node(rejections.map(i32::unsigned_abs))));
        }
        self.error.as_ref().map(|(_, error)| error.clone())
    }

    /// Which parked groups between two sizes would now get a node or another error message.
    pub(super) fn needs_visit(&self, min: Size, max: Size) -> Coverage {
        let change = self.changes.tally(max);
        if change[PASSES] > 0 {
            Coverage::All
        } else if self.changes.0.keys().any(|offer| offer.outcome(min) != offer.outcome(max)) {
            Coverage::Unknown
        } else if change == Tally::default() {
            Coverage::Nothing
        } else {
            Coverage::All
        }
    }

    /// Call when no parked group needs a visit. Returns whether the class still has tasks.
    pub(super) fn end_tick(&mut self) -> bool {
        self.changes.0.clear();
        std::mem::take(&mut self.is_used) || !self.parked.is_empty()
    }
}
