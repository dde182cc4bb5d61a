//! Scheduling policies and their comparison.

mod autoscaler;
mod compare;
mod equal_scores;
mod policies;
mod queue;
