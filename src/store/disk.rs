//! The real file system and clock.
#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "saves are ordered by the real clock")]

use super::files::{Disk, Revision};
use crate::session::path::{Access, is_stream, write_atomically};
use crate::session::{MAX_RECORDING_BYTES, RecordingError};
use std::any::Any;
use std::fs::{File, TryLockError};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// How long a save waits for that of another window. That process may have been suspended.
const LOCK_TIMEOUT: Duration = Duration::from_secs(3);
const LOCK_POLL: Duration = Duration::from_millis(5);

pub(crate) struct RealDisk;

fn milliseconds(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis() as u64)
}

impl Disk for RealDisk {
    fn read(&self, path: &Path) -> io::Result<Vec<u8>> {
        let mut content = Vec::new();
        if path.is_file() && !is_stream(path) {
            File::open(path)?.take(MAX_RECORDING_BYTES as u64 + 1).read_to_end(&mut content)?;
        }
        if content.len() > MAX_RECORDING_BYTES { Err(io::ErrorKind::FileTooLarge.into()) } else { Ok(content) }
    }

    fn write(&self, path: &Path, content: &[u8], private: bool) -> io::Result<()> {
        if content.len() > MAX_RECORDING_BYTES {
            let problem = RecordingError::TooLarge(content.len());
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, problem));
        }
        write_atomically(path, content, if private { Access::Private } else { Access::Default })
    }

    fn remove(&self, path: &Path) {
        let _ = std::fs::remove_file(path);
    }

    fn exists(&self, path: &Path) -> bool {
        path.symlink_metadata().is_ok()
    }

    fn list(&self, folder: &Path) -> Vec<String> {
        let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
        entries.filter_map(|entry| entry.file_name().into_string().ok()).collect()
    }

    fn modified(&self, path: &Path) -> u64 {
        path.metadata().and_then(|file| file.modified()).map_or(0, milliseconds)
    }

    fn revision(&self, path: &Path) -> Option<Revision> {
        let file = path.metadata().ok()?;
        Some((file.len(), file.modified().ok()?.duration_since(UNIX_EPOCH).ok()?.as_nanos()))
    }

    fn now(&self) -> u64 {
        milliseconds(SystemTime::now())
    }

    fn working_folder(&self) -> PathBuf {
        std::env::current_dir().unwrap_or_default()
    }

    /// Some network file systems have no locks. A save then goes ahead without one, as it does after the timeout.
    fn lock(&self, path: &Path) -> Option<Box<dyn Any>> {
        let file = File::options().append(true).read(true).create(true).open(path).ok()?;
        for _ in 0..LOCK_TIMEOUT.as_millis() / LOCK_POLL.as_millis() {
            match file.try_lock() {
                Ok(()) => return Some(Box::new(file)),
                Err(TryLockError::WouldBlock) => std::thread::sleep(LOCK_POLL),
                Err(TryLockError::Error(_)) => break,
            }
        }
        None
    }
}
