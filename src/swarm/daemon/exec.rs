//! Runs commands in a container: `docker exec`, the container's own command and its health check.
//!
//! All three are a `Process`: the lab's shell, connected to the container's files and to the simulated network. This module
//! adds the programs that the shell cannot provide, such as `ip` and `ps`. Network clients come from `requests`.
//! See docs/reference/images.md.

mod add_account;
pub(crate) mod archive;
mod context;
mod cycle;
pub(super) mod envsubst;
mod files;
mod ip;
mod jobs;
mod machine;
mod nginx;
mod process;
pub(super) mod programs;
mod ps;
mod stand_in;
mod start;

pub use crate::swarm::requests::CommandOutput;
use crate::swarm::requests::NOTICE;
pub(crate) use context::ExecContext;
pub(crate) use files::{BIND_MOUNTED_FILES, FileChanges};
pub(crate) use process::{Process, Progress, Role};
pub use programs::{is_shell, is_standard_utility, not_modelled};
pub(super) use start::{RUNTIME_ERROR, environment, search_path};
