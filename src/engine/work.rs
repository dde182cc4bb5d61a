//! Counts simulated work, so that a limit on it is the same on any computer and in any build.
//!
//! Events alone miss what a script, a condition or a copy of the world costs. Copies are made and dropped in many places,
//! so the meter belongs to the thread. The model only adds to it, and no result depends on it.
//!
//! A unit is roughly a thousand instructions of an optimised build. The prices are low estimates.

use std::cell::Cell;
use std::sync::atomic::{AtomicU64, Ordering};

/// Any event.
pub(crate) const EVENT: u64 = 2;
/// In addition, an event other than a packet, a tick or an agent's timer.
pub(crate) const COMPLEX_EVENT: u64 = 4;
/// An object that is converted for a condition.
pub(crate) const OBSERVED_OBJECT: u64 = 2;
/// An object in a response of the Engine API.
pub(crate) const API_OBJECT: u64 = 10;
/// A step of a command at a terminal.
pub(crate) const COMMAND_STEP: u64 = 10;
/// A request that is simulated on a copy of the world.
pub(crate) const PROBE: u64 = 60;
/// A diagnosis, without its probes and trials.
pub(crate) const DIAGNOSIS: u64 = 200;
/// So many steps of a condition make one unit.
pub(crate) const CONDITION_STEPS_PER_UNIT: u64 = 4;
/// So much of a shell's fuel makes one unit.
pub(crate) const SHELL_FUEL_PER_UNIT: u64 = 512;

/// A thread reports its total only this often, so that the threads of a sweep do not contend.
const REPORT_INTERVAL: u64 = 1 << 16;

static HIGHEST: AtomicU64 = AtomicU64::new(0);

thread_local! {
    static SPENT: Cell<u64> = const { Cell::new(0) };
}

#[inline]
pub(crate) fn charge(units: u64) {
    let before = SPENT.get();
    let after = before + units;
    SPENT.set(after);
    if after / REPORT_INTERVAL != before / REPORT_INTERVAL {
        HIGHEST.fetch_max(after, Ordering::Relaxed);
    }
}

/// Runs something that only explains a result, without adding to this thread's total.
pub(crate) fn uncounted<T>(run: impl FnOnce() -> T) -> T {
    let before = SPENT.replace(0);
    let result = run();
    SPENT.set(before);
    result
}

/// The work of this thread so far.
#[inline]
pub(crate) fn spent() -> u64 {
    SPENT.get()
}

/// A close lower bound on the work of the busiest thread.
#[cfg(feature = "native")]
pub(crate) fn highest() -> u64 {
    HIGHEST.load(Ordering::Relaxed)
}
