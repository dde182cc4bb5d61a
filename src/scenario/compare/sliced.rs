//! A comparison that runs a few events at a time, for a front end that has one thread and must stay responsive.
//!
//! A run borrows its plan, so one struct cannot hold both between slices. An `async` function can. It serves only as a
//! coroutine: there is no executor, and it waits for nothing.

use super::{Candidate, Comparison, Experiment};
use crate::scenario::sweep::Seeds;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::task::{Context, Poll, Waker};

/// The events of one slice, which take about a millisecond in an optimised build.
pub(super) const SLICE_EVENTS: u64 = 200;

pub(crate) struct SlicedComparison {
    /// The mutex is never contended. It keeps the owner `Sync` and unwind-safe.
    work: Mutex<Pin<Box<dyn Future<Output = Comparison> + Send>>>,
    finished_seeds: Arc<AtomicU64>,
}

impl SlicedComparison {
    /// Prepares what `swarmlab compare` runs for these candidates.
    pub(crate) fn new(experiment: Experiment, policies: Vec<Candidate>, seeds: Seeds) -> Self {
        let finished_seeds = Arc::<AtomicU64>::default();
        let work = compare(experiment, policies, seeds, finished_seeds.clone());
        Self { work: Mutex::new(Box::pin(work)), finished_seeds }
    }

    pub(crate) fn finished_seeds(&self) -> u64 {
        self.finished_seeds.load(Ordering::Relaxed)
    }

    /// Runs one slice. It must not be called again once it is ready.
    pub(crate) fn advance(&mut self) -> Poll<Comparison> {
        let work = self.work.get_mut().unwrap_or_else(PoisonError::into_inner);
        work.as_mut().poll(&mut Context::from_waker(Waker::noop()))
    }
}

async fn compare(
    experiment: Experiment,
    policies: Vec<Candidate>,
    seeds: Seeds,
    finished: Arc<AtomicU64>,
) -> Comparison {
    let mut comparison = experiment.comparison(&policies, seeds, None);
    for seed in seeds.first..=seeds.last {
        let mut samples = Vec::new();
        for policy in &policies {
            samples.push(experiment.measure_in_slices(policy, seed, |_| {}).await);
        }
        comparison.add(seed, samples.into_iter().collect());
        finished.fetch_add(1, Ordering::Relaxed);
    }
    comparison
}

/// Runs all slices of a coroutine.
pub(super) fn run_to_end<T>(work: impl Future<Output = T>) -> T {
    let mut work = std::pin::pin!(work);
    loop {
        if let Poll::Ready(result) = work.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return result;
        }
    }
}

/// Returns to the caller of [`SlicedComparison::advance`] once.
pub(super) async fn end_slice() {
    let mut has_returned = false;
    std::future::poll_fn(|_| if std::mem::replace(&mut has_returned, true) { Poll::Ready(()) } else { Poll::Pending })
        .await;
}
