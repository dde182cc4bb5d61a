//! The objects in the store: cluster, nodes, services, tasks, networks, secrets and configs. These are plain data
//! types.
//!
//! A user-specified object keeps both the original request (`api`, for `inspect`) and its parsed form with defaults
//! applied. Immutable parts are behind `Arc`, because simulations are cloned often.
//!
//! Source: control-plane.md §1, §2.

mod cluster;
pub(crate) mod constraint;
mod file;
mod id;
pub(crate) mod key;
mod network;
mod node;
pub(crate) mod pki;
mod resource;
mod service;
mod spec;
mod task;
mod task_error;
#[cfg(test)]
pub(crate) mod testing;

pub use cluster::*;
pub use file::*;
pub use id::*;
pub use network::*;
pub use node::*;
pub use pki::token::token_digest;
pub use resource::*;
pub use service::*;
pub use spec::*;
pub use task::*;
pub use task_error::TaskError;

use crate::engine::Time;

/// Metadata common to all objects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct Meta {
    /// The Raft index at which the last transaction to write the object was opened.
    pub version: u64,
    /// When the object was created.
    pub created_at: Time,
    /// When the object was last written.
    pub updated_at: Time,
}
