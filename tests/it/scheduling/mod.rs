//! Scheduling policies and their comparison.

mod compare;
mod policies;
