//! A comparison that runs a few events at a time, for a front end that has one thread and must stay responsive.
//!
//! A run borrows its plan, so one struct cannot hold both between slices. An `async` function can. It serves only as a
//! coroutine: there is no executor, and it waits for nothing.

use super::sample::Sampler;
use super::{Candidate, Comparison, Sample, Settings};
use crate::scenario::Plan;
use crate::scenario::run::{Execution, Options};
use crate::scenario::sweep::Seeds;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::task::{Context, Poll, Waker};

/// The events of one slice, which take about a millisecond in an optimised build.
const SLICE_EVENTS: u64 = 200;

/// Fails with the name of a policy that a command of the scenario has overridden.
type Ending = Result<Comparison, String>;

pub(crate) struct SlicedComparison {
    /// The mutex is never contended. It keeps the owner `Sync` and unwind-safe.
    work: Mutex<Pin<Box<dyn Future<Output = Ending> + Send>>>,
    finished_seeds: Arc<AtomicU64>,
}

impl SlicedComparison {
    /// Prepares what `swarmlab compare` runs for these candidates. Each comes with the settings that it should give.
    pub(crate) fn new(plan: Plan, policies: Vec<(Candidate, Settings)>, seeds: Seeds) -> Self {
        let finished_seeds = Arc::<AtomicU64>::default();
        let work = compare(plan, policies, seeds, finished_seeds.clone());
        Self { work: Mutex::new(Box::pin(work)), finished_seeds }
    }

    pub(crate) fn finished_seeds(&self) -> u64 {
        self.finished_seeds.load(Ordering::Relaxed)
    }

    /// Runs one slice. It must not be called again once it is ready.
    pub(crate) fn advance(&mut self) -> Poll<Ending> {
        let work = self.work.get_mut().unwrap_or_else(PoisonError::into_inner);
        work.as_mut().poll(&mut Context::from_waker(Waker::noop()))
    }
}

async fn compare(plan: Plan, policies: Vec<(Candidate, Settings)>, seeds: Seeds, finished: Arc<AtomicU64>) -> Ending {
    let candidates: Vec<Candidate> = policies.iter().map(|(candidate, _)| candidate.clone()).collect();
    let mut comparison = Comparison::new(&plan, &candidates, seeds, None);
    for seed in seeds.first..=seeds.last {
        let mut samples = Vec::new();
        for (candidate, expected) in &policies {
            let (sample, settings) = measure(&candidate.applied_to(&plan), seed).await;
            if settings != *expected {
                return Err(candidate.name.clone());
            }
            samples.push(sample.map_err(|reason| candidate.failure(&reason)));
        }
        comparison.add(seed, samples.into_iter().collect());
        finished.fetch_add(1, Ordering::Relaxed);
    }
    Ok(comparison)
}

/// [`Sample::take`] in slices. Also returns the settings with which the run ended.
async fn measure(plan: &Plan, seed: u64) -> (Result<Sample, String>, Settings) {
    let mut sampler = Sampler::new(plan, seed);
    let mut execution = Execution::new(plan, &Options::of_sweep(seed));
    while !execution.run_slice(SLICE_EVENTS, &mut |session| sampler.observe(session.world())) {
        end_slice().await;
    }
    let run = execution.outcome();
    let measured = (sampler.finish(plan, &run), Settings::of(run.session.world()));
    end_slice().await;
    measured
}

/// Returns to the caller of [`SlicedComparison::advance`] once.
async fn end_slice() {
    let mut has_returned = false;
    std::future::poll_fn(|_| if std::mem::replace(&mut has_returned, true) { Poll::Ready(()) } else { Poll::Pending })
        .await;
}
