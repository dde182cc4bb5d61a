//! Writes reports, recordings and saved scenarios without losing what the file held before.
//!
//! A file is replaced silently only by a newer version of itself. Otherwise the write is refused, or the old content is
//! kept as `NAME~`, `NAME~2` and so on. Errors are worded to follow the file name.

use super::input::real_path;
use super::saving;
use crate::encoding;
use crate::i18n::{Text, t};
use crate::real_files::read;
use crate::scenario;
use crate::session::folder::{NAMED_FILES, confidential, name_list, recorded};
use crate::session::path::{Access, is_stream, write_atomically};
use crate::session::{Export, RECORDING_HEAD, Recording};
use crate::store::{self, RealDisk};
use std::io::Read as _;
use std::path::{Component, Path, PathBuf};

pub use crate::report::shell_word;
pub(crate) use crate::store::backups;

/// Bytes of an existing file that are read to recognise its kind.
const HEAD_BYTES: u64 = 4096;

pub fn write_error(error: std::io::Error) -> String {
    format!("write failed: {error}")
}

/// Replaces a file atomically, whatever it holds.
pub fn replace(path: &Path, text: &str) -> Result<(), String> {
    replace_guarded(path, text, false)
}

/// Like [`replace`], but only its owner may read a file that `is_confidential`.
pub fn replace_guarded(path: &Path, text: &str, is_confidential: bool) -> Result<(), String> {
    let access = if is_confidential { Access::Private } else { Access::Default };
    write_atomically(path, text.as_bytes(), access).map_err(write_error)
}

/// Names the confidential files and commands that have been written to `path`, if there are any.
pub fn warn_of_confidential(path: &Path, files: &[String]) {
    if let Some(warning) = recorded::warning(&path.display().to_string(), files) {
        errln!("swarmlab: {}", warning.render(super::locale(None)));
    }
}

pub fn create_parent(path: &Path) -> Result<(), String> {
    path.parent().map_or(Ok(()), std::fs::create_dir_all).map_err(write_error)
}

/// The start of an existing regular file; `None` if there is no content to lose.
fn head(path: &Path) -> Option<String> {
    if is_stream(path) || !path.metadata().is_ok_and(|file| file.is_file() && file.len() > 0) {
        return None;
    }
    let mut bytes = Vec::new();
    // An unreadable file has an empty head, which matches no kind of ours.
    let _ = std::fs::File::open(path).and_then(|file| file.take(HEAD_BYTES).read_to_end(&mut bytes));
    Some(encoding::decode_lossy(&bytes).into_owned())
}

/// Copies a file to the first backup name that is free or holds nothing more than the file does.
pub fn back_up(path: &Path) -> Result<PathBuf, String> {
    store::back_up(&RealDisk, path).map_err(|error| format!("cannot be backed up: {error}"))
}

/// The file that a path will lead to once its missing folders have been created.
fn resolve(path: &Path) -> Option<PathBuf> {
    let mut resolved = PathBuf::new();
    for part in std::path::absolute(path).ok()?.components() {
        match part {
            Component::ParentDir => _ = resolved.pop(),
            Component::Normal(name) => {
                resolved.push(name);
                resolved = resolved.canonicalize().unwrap_or(resolved);
            }
            _ => resolved.push(part),
        }
    }
    Some(resolved)
}

/// Checks report paths and creates their folders before any work is done. Prints the problem if there is one.
pub fn check_reports(outputs: &[&Option<PathBuf>], inputs: &[PathBuf]) -> bool {
    let mut used: Vec<_> = inputs.iter().filter(|path| path.exists()).map(|path| resolve(path)).collect();
    let files =
        outputs.iter().copied().flatten().filter(|path| path.as_os_str() != "-" && (path.is_dir() || !is_stream(path)));
    for path in files.clone() {
        let is_work = |head: String| head.starts_with(RECORDING_HEAD) || is_toml(path);
        let problem = if used.contains(&resolve(path)) {
            "is already an input or another output of this command"
        } else if path.is_dir() || path.to_string_lossy().ends_with(std::path::is_separator) {
            "is a folder"
        } else if head(path).is_some_and(is_work) {
            "is a recording or a scenario and will not be overwritten"
        } else {
            used.push(resolve(path));
            continue;
        };
        errln!("swarmlab: {}: {problem}; choose another output file", path.display());
        return false;
    }
    files.into_iter().all(|path| announce(path, prepare_folder(path).map(|()| None)))
}

/// Creates the folder of a file, and checks that files can be created in it.
fn prepare_folder(path: &Path) -> Result<(), String> {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let probe = std::fs::create_dir_all(folder).and_then(|()| tempfile::tempfile_in(folder));
    probe.map(drop).map_err(|error| format!("cannot write to its folder: {error}; choose another output file"))
}

/// Identifies the kind of a report by how it starts: the first JSON key, or the first letters of any other format.
fn signature(text: &str) -> String {
    let start = if text.starts_with(['{', '[']) { text.split(':').next().unwrap_or(text) } else { text };
    start.chars().filter(|c| c.is_alphabetic()).take(48).collect()
}

/// A path with `/` as its separator, on any system.
pub fn portable(path: &str) -> String {
    path.replace(std::path::MAIN_SEPARATOR, "/")
}

/// Whether a text starts like one of the reports of `run`, `sweep` or `compare`.
pub fn is_report(text: &str) -> bool {
    const STARTS: [&str; 5] = [
        r#"{"format":1,"#,
        r#"[{"format":1,"#,
        r#"<?xmlversion="1.0"encoding="UTF-8"?><testsuitesname="swarmlab""#,
        r#"<!doctypehtml><htmllang="en"><head><metacharset="utf-8"><title>"#,
        "seed,",
    ];
    let start: String = text.chars().filter(|c| !c.is_whitespace()).take(80).collect();
    STARTS.iter().any(|own| start.starts_with(own))
}

/// Writes a report. Returns the backup, if the file held anything other than an earlier report.
pub fn write_report(path: &Path, text: &str) -> Result<Option<PathBuf>, String> {
    write_guarded_report(path, text, false)
}

/// Writes a picture of a lab's screen, which may show any file that the lab has read. Returns the backup and the warning.
pub fn write_picture(
    path: &Path,
    text: &str,
    confidential: &[String],
) -> Result<(Option<PathBuf>, Option<Text>), String> {
    let backup = write_guarded_report(path, text, !confidential.is_empty())?;
    let files = name_list(confidential, NAMED_FILES);
    Ok((backup, files.map(|files| t!(folder_may_show, file = path.display().to_string(), files))))
}

fn write_guarded_report(path: &Path, text: &str, is_confidential: bool) -> Result<Option<PathBuf>, String> {
    let text = &*super::masking::mask(text);
    let foreign = head(path).is_some_and(|head| signature(&head) != signature(text));
    let backup = foreign.then(|| back_up(path)).transpose()?;
    replace_guarded(path, text, is_confidential).map(|()| backup)
}

/// Writes a report, or prints why it cannot.
pub fn write(path: &Path, text: &str) -> bool {
    let written = write_report(path, text).map_err(|problem| errln!("{}: {problem}", path.display()));
    written.is_ok_and(|backup| announce(path, Ok(backup)))
}

/// Prints the error or the backup of a write. Returns whether the write succeeded.
pub fn announce(path: &Path, written: Result<Option<PathBuf>, String>) -> bool {
    match &written {
        Ok(None) => {}
        Ok(Some(backup)) => {
            errln!("swarmlab: {}: previous content saved as {}", path.display(), backup.display())
        }
        Err(problem) => errln!("swarmlab: {}: {problem}", path.display()),
    }
    written.is_ok()
}

pub fn is_toml(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "toml")
}

/// Refuses an existing file that is neither a recording nor a saved scenario.
pub fn check_lab_file(path: &Path) -> Result<(), String> {
    match head(path) {
        Some(head)
            if !head.starts_with(RECORDING_HEAD)
                && !head.lines().take(4).any(|line| line == scenario::write::ABOUT) =>
        {
            Err("already exists and is not a saved lab; choose another name".into())
        }
        _ => Ok(()),
    }
}

/// Saves a lab: as a scenario if the name ends in `.toml`, otherwise as a recording. Returns the backup, if one was made.
pub fn save(path: &Path, recording: &Recording) -> Result<Option<PathBuf>, String> {
    check_lab_file(path)?;
    let text = match is_toml(path) {
        true => scenario::write::scenario(recording, &path.file_stem().unwrap_or_default().to_string_lossy())?,
        false => recording.to_text(),
    };
    // Saving a scenario again only appends steps and extends the duration. Any other difference is the user's edit.
    let steps = |text: &str| text.lines().filter(|line| !line.starts_with("duration = ")).collect::<String>();
    if is_toml(path) && std::fs::read_to_string(path).is_ok_and(|old| steps(&text).starts_with(&steps(&old))) {
        return replace_guarded(path, &text, !recording.confidential_parts().is_empty()).map(|()| None);
    }
    saving::files(None).save(path, recording, &text).map_err(|problem| problem.to_string())
}

/// Writes a file of a host. Returns the backup, if the real file had other content.
pub(super) fn export(Export { local, content }: &Export) -> Result<Option<PathBuf>, String> {
    let path = &real_path(local);
    if path.is_dir() {
        return Err("is a folder; add a file name".into());
    }
    let backup = match head(path) {
        Some(head) if head.starts_with(RECORDING_HEAD) => {
            return Err("is a recording and will not be overwritten; choose another name".into());
        }
        Some(_) if read(path, content.len() as u64).is_ok_and(|old| old == **content) => return Ok(None),
        Some(_) => Some(back_up(path)?),
        None => None,
    };
    let access = if confidential::looks_confidential(local, content) { Access::Private } else { Access::Default };
    write_atomically(path, content, access).map_err(write_error)?;
    Ok(backup)
}
