//! The discrete-event engine: virtual time, the event queue, keyed random streams, the causal trace, checkpoints and
//! limits.
//!
//! It is the lowest layer and has no knowledge of hosts, links or services. It uses no callbacks: the world owns a
//! `Kernel`, pops one event at a time and handles it.
//!
//! The other layers rely on these guarantees:
//!
//! - **Integers only.** Time is an `i64` of nanoseconds ([`Time`], [`Duration`]), and probabilities are ratios. No
//!   decision depends on floating point, so results are the same on every machine.
//! - **A total order.** Events are handled by (time, sequence number). The sequence number is given when an event is
//!   scheduled and is its `EventId`. Both queues, `Heap` and `Wheel`, give exactly this order.
//! - **Causes.** An event scheduled while another is being handled records that event as its cause.
//! - **Keyed randomness.** A `Stream` or a `Key` is derived from (seed, purpose, owner), never from creation order,
//!   so adding a draw in one place does not affect any other.
//! - **A fingerprint.** Every handled event is hashed into one number, which identifies the run.
//! - **Cheap copies.** All state is plain data and `Clone`, so a clone is a checkpoint.
//!
//! ```
//! use swarmlab::engine::{Duration, Kernel, Limits, QueueKind, Time};
//!
//! let mut kernel = Kernel::new(Time::ZERO, QueueKind::default(), Limits::default());
//! kernel.schedule_in(Duration::from_secs(2), "second");
//! let first = kernel.schedule_in(Duration::from_secs(1), "first");
//!
//! let happening = kernel.pop().unwrap();
//! assert_eq!((happening.id, happening.event), (first, "first"));
//! kernel.schedule_in(Duration::from_secs(5), "caused by the first");
//! assert_eq!(kernel.pop().unwrap().event, "second");
//! assert_eq!(kernel.pop().unwrap().cause, first);
//! assert_eq!(kernel.now(), Time::ZERO + Duration::from_secs(6));
//! ```

mod checkpoint;
mod distribution;
mod fingerprint;
mod heap;
mod kernel;
#[cfg_attr(doc, doc(hidden))]
pub mod limits;
mod queue;
mod random;
mod time;
mod trace;
mod wheel;
pub(crate) mod work;

#[doc(hidden)]
pub use checkpoint::{Checkpoints, Replay};
pub(crate) use distribution::Distribution;
#[doc(hidden)]
pub use fingerprint::{Fingerprint, ParseFingerprintError};
#[doc(hidden)]
pub use heap::Heap;
#[doc(hidden)]
pub use kernel::{EventId, FiredEvent, Kernel, Origin};
#[doc(hidden)]
pub use limits::{LimitReached, Limits};
pub use queue::QueueKind;
#[doc(hidden)]
pub use queue::{Entry, EventQueue, Queue};
#[doc(hidden)]
pub use random::{Key, Seed, Stream};
pub use time::{Duration, ParseDurationError, Time};
#[doc(hidden)]
pub use trace::{Mark, Record, Trace};
#[doc(hidden)]
pub use wheel::Wheel;

crate::i18n::verbatim!(Duration, Time);
