//! The deprecated batch interface for seed sweeps. It runs one seed at a time.

use crate::scenario::Plan;
use crate::scenario::sweep::Trial;

/// Runs several seeds of a plan.
#[deprecated(note = "call `Trial::run` for each seed")]
#[derive(Debug)]
#[non_exhaustive]
pub struct BatchRunner<'a> {
    plan: &'a Plan,
}

impl<'a> BatchRunner<'a> {
    /// A runner for the seeds of `plan`.
    pub fn new(plan: &'a Plan) -> Self {
        Self { plan }
    }

    /// How many seeds to pass to [`Self::run`].
    pub fn batch_size(&self) -> usize {
        1
    }

    /// The result of [`Trial::run`] for each seed.
    pub fn run(&self, seeds: &[u64]) -> Vec<Trial> {
        seeds.iter().map(|seed| Trial::run(self.plan, *seed)).collect()
    }
}
