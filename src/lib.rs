//! swarmlab: a deterministic cluster simulator and teaching lab for Docker Swarm.
//!
//! [`Lab`] lets a Rust test build a swarm, run commands, inject faults and check conditions, without Docker and in
//! virtual time:
//!
//! ```
//! use swarmlab::Lab;
//!
//! let mut lab = Lab::new(3, 2); // managers m1, m2, m3 and workers w1, w2
//! lab.run("docker service create --name web --replicas 5 --publish 8080:80 nginx")?;
//! lab.spawn("load http://m1:8080/ rate=10/s for=2m")?;
//!
//! lab.run("kill w1")?;
//! let replaced = "tasks.filter(t, t.service == 'web' && t.state == 'running' && t.node != 'w1').size() == 5";
//! lab.eventually(replaced, "1m")?;
//! lab.run("wait 1m")?;
//! lab.check("requests.success_rate > 0.8")?;
//! assert_eq!(lab.warnings(), [""; 0]); // no check passed by mistake
//! # Ok::<(), swarmlab::LabError>(())
//! ```
//!
//! # Where to start
//!
//! | To | Use |
//! | --- | --- |
//! | Write a failure test in Rust | [`Lab`]. `examples/leader_failover.rs` repeats a test over many seeds. |
//! | Run a TOML scenario | [`Plan`](scenario::Plan) |
//!
//! `swarmlab docs rust-tests` is the guide to both. This documentation shows them and the types that they use. The
//! simulator's internals are hidden from it. They are kept public for compatibility with programs written against
//! earlier releases, and gain no new items. `swarmlab docs architecture` describes them.

#![allow(missing_docs)]
#![cfg_attr(not(feature = "native"), allow(dead_code, reason = "some items serve only the command line"))]

// Modules are hidden only from rustdoc, because a plain `#[doc(hidden)]` would turn `missing_docs` off in them.
#[cfg(feature = "native")]
mod args;
mod browser;
#[cfg(feature = "native")]
mod command;
#[cfg_attr(doc, doc(hidden))]
pub mod docker;
#[cfg_attr(doc, doc(hidden))]
pub mod drill;
mod embedded;
pub mod engine;
#[cfg_attr(doc, doc(hidden))]
pub mod i18n;
mod lab;
#[cfg_attr(doc, doc(hidden))]
pub mod lesson;
mod markup;
mod memo;
#[cfg_attr(doc, doc(hidden))]
pub mod net;
#[cfg_attr(doc, doc(hidden))]
pub mod observe;
#[cfg_attr(doc, doc(hidden))]
pub mod predicate;
#[cfg_attr(doc, doc(hidden))]
pub mod raft;
#[cfg_attr(doc, doc(hidden))]
pub mod report;
pub mod scenario;
pub mod session;
pub mod shell;
mod store;
#[cfg_attr(doc, doc(hidden))]
pub mod swarm;
#[cfg_attr(doc, doc(hidden))]
pub mod tui;
mod wrap;

#[doc(hidden)]
pub use browser::Browser;
#[cfg(feature = "native")]
#[doc(hidden)]
pub use command::command_line;
pub use lab::{Lab, LabError};
