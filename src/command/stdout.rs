//! Standard output. A failed write is reported once and makes the exit status 2, but lets the command save its work.
//!
//! A closed pipe is not a failure: the reader, such as `head`, has all that it wants.

use std::io::{ErrorKind, Write as _};
use std::sync::atomic::{AtomicBool, Ordering};

static HAS_FAILED: AtomicBool = AtomicBool::new(false);

pub fn write(bytes: &[u8]) {
    check(std::io::stdout().write_all(bytes));
}

pub fn flush() {
    check(std::io::stdout().flush());
}

/// Takes note of the result of a write to standard output.
pub fn check(result: std::io::Result<()>) {
    if let Err(error) = result
        && error.kind() != ErrorKind::BrokenPipe
        && !HAS_FAILED.swap(true, Ordering::Relaxed)
    {
        errln!("swarmlab: cannot write the output: {error}");
    }
}

/// Writes an unfinished last line, and returns the exit status.
pub fn finish(status: u8) -> u8 {
    flush();
    if HAS_FAILED.load(Ordering::Relaxed) { 2 } else { status }
}
