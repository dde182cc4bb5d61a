//! The user's own files on the real machine: settings, prompt history, lesson progress and the last session.
//!
//! This is the only module in `session` that does file I/O, and nothing in it affects a simulation. If there is no
//! writable home folder, nothing is saved, and a warning says why.

mod retry;

pub(crate) use retry::retry_rename;

use crate::i18n::{Text, t};
use crate::session::typing::history;
use etcetera::BaseStrategy;
use std::fs::OpenOptions;
use std::io::Write;
use std::path::{Path, PathBuf};

/// Creates the user's data folder. It is private because recordings contain the files that `put` has read.
fn data_folder() -> Result<PathBuf, Text> {
    let folders = etcetera::base_strategy::choose_native_strategy().map_err(|_| t!(session_no_home_folder))?;
    private_folder(folders.data_dir().join("swarmlab"))
}

fn private_folder(folder: PathBuf) -> Result<PathBuf, Text> {
    let mut builder = std::fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    match builder.recursive(true).create(&folder) {
        Ok(()) => Ok(folder),
        Err(error) => Err(t!(session_no_data_folder, folder = folder.display().to_string(), error = error.to_string())),
    }
}

pub(crate) fn create_lessons_folder() -> Result<PathBuf, Text> {
    private_folder(data_folder()?.join("lessons"))
}

/// The path of the user's settings file, which may not exist.
pub fn config_file() -> Option<PathBuf> {
    Some(etcetera::base_strategy::choose_native_strategy().ok()?.config_dir().join("swarmlab").join("config.toml"))
}

/// The file that holds the last copied text, for terminals without clipboard support.
pub fn last_copy() -> Option<PathBuf> {
    let folder = data_folder().ok()?;
    Some(folder.join("last-copy.txt"))
}

/// The folder in which the progress of lessons is kept.
pub fn lessons_folder() -> Option<PathBuf> {
    create_lessons_folder().ok()
}

/// Who may read a file that is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// Only its owner.
    Private,
    /// An existing file keeps its permissions; a new one follows the umask.
    Default,
}

/// Atomically replaces a file with one that only its owner may read.
///
/// # Errors
/// As [`write_atomically`].
pub fn replace(path: &Path, text: &str) -> std::io::Result<()> {
    write_atomically(path, text.as_bytes(), Access::Private)
}

/// Whether a path is a device, a pipe or an open descriptor, which can only be written in place.
pub fn is_stream(path: &Path) -> bool {
    ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"].iter().any(|name| path.starts_with(name))
        || path.metadata().is_ok_and(|file| !file.is_file() && !file.is_dir())
}

/// Writes a temporary file beside `path` and renames it. A symbolic link keeps pointing at the file.
///
/// # Errors
/// When the file cannot be written. The old content is then untouched.
pub fn write_atomically(path: &Path, content: &[u8], access: Access) -> std::io::Result<()> {
    if is_stream(path) {
        return OpenOptions::new().append(true).open(path)?.write_all(content);
    }
    let path = path.canonicalize().or_else(|_| std::path::absolute(path))?;
    let old = path.metadata().ok().map(|file| file.permissions());
    if old.as_ref().is_some_and(std::fs::Permissions::readonly) {
        return Err(std::io::ErrorKind::PermissionDenied.into());
    }
    let mut options = OpenOptions::new();
    options.write(true).create_new(true);
    if access == Access::Private {
        private(&mut options);
    }
    let folder = path.parent().unwrap_or(&path);
    let mut new = tempfile::Builder::new().prefix(".swarmlab-").make_in(folder, |name| options.open(name))?;
    if let (Some(old), Access::Default) = (old, access) {
        // Some file systems have no permissions to set.
        let _ = new.as_file().set_permissions(old);
    }
    new.as_file_mut().write_all(content)?;
    new.as_file().sync_all()?;
    let mut temporary = new.into_temp_path();
    retry_rename(|| std::fs::rename(&temporary, &path))?;
    temporary.disable_cleanup(true);
    Ok(())
}

/// Restricts an existing file to its owner. A stream stays as it is.
pub fn make_private(path: &Path) -> std::io::Result<()> {
    if is_stream(path) { Ok(()) } else { write_atomically(path, &std::fs::read(path)?, Access::Private) }
}

/// The prompt's history file.
#[derive(Debug)]
pub struct HistoryFile {
    path: Option<PathBuf>,
}

impl HistoryFile {
    /// Opens the history file with this name in the data folder, and returns it with its entries, oldest first.
    pub fn open(name: &str) -> (Self, Vec<String>) {
        let path = data_folder().ok().map(|folder| folder.join(name));
        let file = Self { path };
        let entries = file.read();
        (file, entries)
    }

    fn read(&self) -> Vec<String> {
        let bytes = self.path.as_ref().and_then(|path| std::fs::read(path).ok()).unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        let entries = history::read(&text);
        if text.lines().count() > 2 * history::MAX_ENTRIES {
            self.rewrite(&entries);
        }
        entries
    }

    /// Appends an entry in a single write, so that concurrent processes do not interleave lines.
    pub fn add(&self, entry: &str) {
        if let (true, Some(path)) = (history::is_kept(entry), &self.path)
            && let Ok(mut file) = private(OpenOptions::new().create(true).append(true)).open(path)
        {
            // A write error only loses this entry.
            let _ = file.write_all(history::to_line(entry).as_bytes());
        }
    }

    /// Atomically replaces the file with the given entries.
    fn rewrite(&self, entries: &[String]) {
        let Some(path) = &self.path else { return };
        let text: String = entries.iter().map(|entry| history::to_line(entry)).collect();
        // On a write error, the old file remains.
        let _ = replace(path, &text);
    }
}

/// Restricts a new file to its owner.
fn private(options: &mut OpenOptions) -> &mut OpenOptions {
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(options, 0o600);
    options
}
