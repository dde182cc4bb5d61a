//! Injected scheduler bugs for mutation testing. Not part of release builds.

use super::Scheduler;

/// A bug to inject into the scheduler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutant {
    /// The ready filter accepts nodes that are down.
    IgnoresDown,
}

impl Scheduler {
    /// Injects a bug, or clears it with `None`.
    pub fn set_mutant(&mut self, mutant: Option<Mutant>) {
        self.mutant = mutant;
    }
}
