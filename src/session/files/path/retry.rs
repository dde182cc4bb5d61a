//! On Windows, a rename fails while another program, such as a virus scanner, has one of its files open.

use std::io;
use std::time::Duration;

/// The pauses between tries, in milliseconds. They add up to one second.
const PAUSES: [u64; 7] = [10, 20, 40, 80, 150, 300, 400];

/// `ERROR_ACCESS_DENIED`, `ERROR_SHARING_VIOLATION` and `ERROR_LOCK_VIOLATION`.
const WINDOWS_FILE_IN_USE: &[i32] = &[5, 32, 33];

/// Runs `rename`, and on Windows repeats it for up to a second while a file is in use.
#[allow(clippy::disallowed_methods, reason = "waits for another real process")]
pub(crate) fn retry_rename(rename: impl FnMut() -> io::Result<()>) -> io::Result<()> {
    let transient = if cfg!(windows) { WINDOWS_FILE_IN_USE } else { &[] };
    retry(rename, transient, std::thread::sleep)
}

fn retry(
    mut rename: impl FnMut() -> io::Result<()>,
    transient: &[i32],
    mut sleep: impl FnMut(Duration),
) -> io::Result<()> {
    for pause in PAUSES {
        match rename() {
            Err(error) if error.raw_os_error().is_some_and(|code| transient.contains(&code)) => {
                sleep(Duration::from_millis(pause));
            }
            result => return result,
        }
    }
    rename()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The final error and the milliseconds waited on Windows, if the first tries fail with these codes.
    fn outcome(failures: &[i32]) -> (Option<i32>, u128) {
        let mut failures = failures.iter();
        let mut waited = Duration::ZERO;
        let rename = || failures.next().map_or(Ok(()), |code| Err(io::Error::from_raw_os_error(*code)));
        let result = retry(rename, WINDOWS_FILE_IN_USE, |pause| waited += pause);
        (result.err().and_then(|error| error.raw_os_error()), waited.as_millis())
    }

    #[test]
    fn a_rename_waits_up_to_a_second_for_a_file_in_use() {
        assert_eq!(outcome(&[]), (None, 0));
        assert_eq!(outcome(&[5, 32, 33]), (None, 70));
        assert_eq!(outcome(&[32; 7]), (None, 1_000));
        assert_eq!(outcome(&[32; 100]), (Some(32), 1_000));
    }

    #[test]
    fn any_other_failure_of_a_rename_is_reported_at_once() {
        assert_eq!(outcome(&[2]), (Some(2), 0));
    }
}
