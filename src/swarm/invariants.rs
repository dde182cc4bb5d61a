//! Invariants that can be checked from one store and one leader's history. Cross-host invariants are in `world::check`.
//!
//! Source: control-plane.md §12.

mod addresses;
mod leader;
mod objects;
mod rest;

pub use leader::LeaderChecks;
pub(super) use objects::{check_change, check_store};
pub(super) use rest::{QUIET_PERIOD, check_steady_state};
