//! What the documented dependency must not reach. Each block fails because of the name that it uses.
//!
//! ```compile_fail,E0432
//! use swarmlab::internals;
//! ```
//!
//! ```compile_fail,E0603
//! use swarmlab::swarm::world::World;
//! ```
//!
//! ```compile_fail,E0603
//! use swarmlab::session::Session;
//! ```
//!
//! ```compile_fail,E0603
//! use swarmlab::engine::Kernel;
//! ```
//!
//! ```compile_fail,E0603
//! use swarmlab::scenario::Scenario;
//! ```
//!
//! ```compile_fail,E0603
//! use swarmlab::scenario::run::Run;
//! ```
//!
//! ```compile_fail,E0599
//! swarmlab::Lab::new(1, 0).session().world();
//! ```
