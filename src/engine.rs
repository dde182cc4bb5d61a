//! Virtual time: [`Time`] is an instant of a run, and [`Duration`] a length of time.

// The discrete-event engine: virtual time, the event queue, keyed random streams, the causal trace, checkpoints and
// limits.
//
// It is the lowest layer and has no knowledge of hosts, links or services. It uses no callbacks: the world owns a
// `Kernel`, pops one event at a time and handles it.
//
// The other layers rely on these guarantees:
//
// - **Integers only.** Time is an `i64` of nanoseconds ([`Time`], [`Duration`]), and probabilities are ratios. No
//   decision depends on floating point, so results are the same on every machine.
// - **A total order.** Events are handled by (time, sequence number). The sequence number is given when an event is
//   scheduled and is its `EventId`. Both queues, `Heap` and `Wheel`, give exactly this order.
// - **Causes.** An event scheduled while another is being handled records that event as its cause.
// - **Keyed randomness.** A `Stream` or a `Key` is derived from (seed, purpose, owner), never from creation order,
//   so adding a draw in one place does not affect any other.
// - **A fingerprint.** Every handled event is hashed into one number, which identifies the run.
// - **Cheap copies.** All state is plain data and `Clone`, so a clone is a checkpoint.

pub(crate) mod checkpoint;
mod distribution;
pub(crate) mod fingerprint;
pub(crate) mod heap;
pub(crate) mod kernel;
pub(crate) mod limits;
pub(crate) mod queue;
pub(crate) mod random;
mod time;
pub(crate) mod trace;
pub(crate) mod wheel;
pub(crate) mod work;

pub(crate) use checkpoint::{Checkpoints, Replay};
pub(crate) use distribution::Distribution;
pub(crate) use fingerprint::Fingerprint;
pub(crate) use kernel::{EventId, Kernel, Origin};
pub(crate) use limits::{LimitReached, Limits};
pub(crate) use queue::QueueKind;
pub(crate) use random::{Key, Seed, Stream};
pub use time::{Duration, ParseDurationError, Time};
pub(crate) use trace::{Mark, Record, Trace};

crate::i18n::verbatim!(Duration, Time);
