//! The answer that the user reads: which findings it shows, in which form, and how its lines are rendered. An answer
//! that has the right cause but is too long, repeats itself or is badly wrapped is corrected here.
//!
//! `diagnosis` is the entry point.

mod arrangement;
pub(crate) mod diagnosis;
mod focused;
mod group;
pub(super) mod layout;
mod overview;
mod query;
mod release;
mod step;
