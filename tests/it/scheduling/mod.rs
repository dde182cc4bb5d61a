//! Scheduling policies and their comparison.

mod autoscaler;
mod compare;
mod policies;
mod queue;
