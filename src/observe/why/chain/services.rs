//! The steps of a chain of events that concern a whole service: its replica count, updates, scale-downs and removal.

mod missing;
mod removed;
pub(super) mod replicas;
pub(crate) mod rollout;
mod scale_down;
mod update;
