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
//! lab.eventually("truth.containers.filter(c, c.running).size() == 5", "1m")?;
//! lab.check("nodes['w1'].status == 'down' && requests.longest_outage < 30")?;
//! # Ok::<(), swarmlab::LabError>(())
//! ```
//!
//! `examples/leader_failover.rs` repeats a test over many seeds. To run a TOML scenario, use [`scenario::Plan`].
//!
//! # Design
//!
//! A [`World`](swarm::world::World) is a simulated data centre: hosts that each run a Docker Engine, the network between
//! them, a virtual clock and a seed. It does no real I/O and can be cloned. A [`Session`](session::Session) adds
//! terminals. It changes only through inputs applied at virtual times, so the seed and the inputs reproduce every event.
//!
//! Use [`session`] to drive a swarm with commands, [`scenario`] to run TOML scenarios, and [`observe`] or [`predicate`]
//! to inspect the result. The design and the layers of modules are described in docs/architecture.md (`swarmlab docs architecture`).

mod compat;
pub mod docker;
pub mod drill;
pub mod engine;
pub mod i18n;
mod lab;
pub mod lesson;
mod markup;
mod memo;
pub mod net;
pub mod observe;
pub mod predicate;
pub mod raft;
pub mod report;
pub mod scenario;
pub mod session;
mod shell;
pub mod swarm;
pub mod tui;

pub use lab::{Lab, LabError};
