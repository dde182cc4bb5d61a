//! Orchestrator tests on a harness without Raft, networking or daemons: one store, the leader's loops, and fake nodes
//! that run the real agent state machine.
//!
//! Ports of SwarmKit's tests are named after the originals. This table maps their numbers in control-plane.md §13 to
//! files:
//!
//! | Cases | Where |
//! |---|---|
//! | 1-12, 14, 15, 17-23 | `scheduler/tests/acceptance.rs` |
//! | 13, 16 | `scheduler/tests/filters.rs` |
//! | 24-26 | `scheduler/constraint.rs` |
//! | 27-31, 57, 58, 74 | `services` |
//! | 32-39 | `restarts` (39 for global services, too: `global`) |
//! | 40-46 | `global` |
//! | 47-54 | `updates` |
//! | 55, 56, 59 | `reaper` |
//! | 60-62 | `enforcer` |
//! | 63-68 | `jobs` |
//! | 69-71 | `dispatcher/tests.rs` |
//! | 72 | `allocator/tests.rs` |
//! | 73 | `manager/roles.rs` (in a whole swarm: `tests/it/swarm/raft/membership.rs`) |

mod actions;
mod agents;
mod combined;
mod conformance;
mod enforcer;
mod global;
mod harness;
mod invariant_checks;
mod invariants;
mod jobs;
mod oracle;
mod properties;
mod queries;
mod quirks;
mod reaper;
mod restarts;
mod services;
mod specs;
mod updates;

use harness::World;
use specs::{Image, global as global_spec, spec};
