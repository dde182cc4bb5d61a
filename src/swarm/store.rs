//! The replicated store: the state that a manager has applied from the Raft log.
//!
//! A [`State`] is cheap to clone (a few pointers per hundred objects). Managers that have applied the same log share
//! one (`lineage`), and transactions and checkpoints hold their own copies. The leader turns a [`Transaction`] into a
//! Raft proposal, and followers apply the same changes.
//!
//! Source: control-plane.md §11.

mod index;
mod lineage;
mod lookup;
mod releases;
mod services;
mod state;
mod table;
mod transaction;

pub use lineage::{Lineage, LineageId};
pub(crate) use releases::{ReleaseRecord, Releases};
pub(crate) use services::ServiceTotals;
pub use state::{Change, Event, State};
pub use table::{Key, Table};
pub(crate) use transaction::Staged;
pub use transaction::{ChangeReason, Decision, Proposal, ProposalKind, Transaction};
