//! Finds the recordings among the files that a class has handed in, and says why each other file is skipped.

use crate::encoding;
use crate::lesson::grade::{Origin, Skipped};
use crate::session::RECORDING_HEAD;
use std::io::Read;
use std::path::{Component, Path, PathBuf};

/// Maximum depth of subfolders that are searched for recordings.
const MAX_DEPTH: usize = 4;

const ARCHIVES: [&str; 8] = ["zip", "tar", "gz", "tgz", "bz2", "xz", "7z", "rar"];
const UNPACK: &str = "an archive; unpack it, and grade again";

/// The files below the arguments of `grade`, in name order.
#[derive(Default)]
pub struct Files {
    pub recordings: Vec<(PathBuf, Origin)>,
    pub skipped: Vec<Skipped>,
}

impl Files {
    /// Adds a file, or the files in a folder. A sole folder is the class's, but each of several may be a student's.
    pub fn add(&mut self, path: &Path, is_sole: bool) {
        let names = path.components().filter(|part| matches!(part, Component::Normal(_)));
        let mut folders: Vec<String> = names.map(|part| part.as_os_str().to_string_lossy().into_owned()).collect();
        if !path.is_dir() {
            folders.pop();
        }
        // The folder of `gh classroom clone` gives the prefix of the students' folders.
        let named =
            folders.iter().rposition(|name| name.ends_with("-submissions") || name.contains("_assignsubmission_"));
        folders.drain(..named.unwrap_or(folders.len().saturating_sub(usize::from(!is_sole))));
        if path.is_dir() {
            self.add_folder(path, &folders, 0);
        } else {
            if is_archive(path) {
                errln!("{}: {UNPACK}", path.display());
            }
            self.recordings.push((path.to_owned(), origin(path, &folders)));
        }
    }

    fn add_folder(&mut self, folder: &Path, folders: &[String], depth: usize) {
        let mut paths: Vec<PathBuf> = match std::fs::read_dir(folder) {
            Ok(entries) => entries.flatten().map(|entry| entry.path()).collect(),
            Err(error) => return self.skip(folder, folders, format!("the folder cannot be read: {error}")),
        };
        paths.sort();
        for path in paths {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            match reason_to_skip(&path, &name, depth) {
                Some(reason) => self.skip(&path, folders, reason),
                None if path.is_dir() => self.add_folder(&path, &[folders, &[name]].concat(), depth + 1),
                None => self.recordings.push((path.clone(), origin(&path, folders))),
            }
        }
    }

    fn skip(&mut self, path: &Path, folders: &[String], reason: String) {
        errln!("{}: skipped: {reason}", path.display());
        self.skipped.push(Skipped { origin: origin(path, folders), reason });
    }
}

fn origin(path: &Path, folders: &[String]) -> Origin {
    let stem = Path::new(path.file_stem().unwrap_or_default());
    // An editor or a mail program may have added its own extension.
    let stem = if has_extension(stem, "rec") { stem.file_stem().unwrap_or_default() } else { stem.as_os_str() };
    Origin { path: path.display().to_string(), folders: folders.to_vec(), stem: stem.to_string_lossy().into_owned() }
}

fn is_archive(path: &Path) -> bool {
    ARCHIVES.iter().any(|archive| has_extension(path, archive))
}

fn has_extension(path: &Path, wanted: &str) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case(wanted))
}

/// Why a file or folder is not graded. A recording is recognised by its extension or else by its first line.
fn reason_to_skip(path: &Path, name: &str, depth: usize) -> Option<String> {
    let reason = match name {
        ".git" | ".github" => "a folder of Git or GitHub",
        _ if name == "__MACOSX" || name == ".DS_Store" || name.starts_with("._") => "metadata that macOS added",
        _ if path.is_dir() => return (depth >= MAX_DEPTH).then(|| format!("more than {MAX_DEPTH} folders deep")),
        _ if !path.is_file() => "a broken link or a special file",
        _ if has_extension(path, "rec") => return None,
        _ if crate::session::folder::kinds::original_of(name) != name => {
            "a backup of an earlier attempt; to grade it, name it on the command line"
        }
        _ if is_archive(path) => UNPACK,
        _ => {
            let mut head = Vec::new();
            if let Err(error) = std::fs::File::open(path).and_then(|file| file.take(64).read_to_end(&mut head)) {
                return Some(format!("the file cannot be read: {error}"));
            }
            match &*encoding::decode_lossy(&head) {
                "" => "an empty file",
                head if head.starts_with(RECORDING_HEAD) => return None,
                _ => "not a recording: it is not a .rec file, and does not start like one",
            }
        }
    };
    Some(reason.to_owned())
}
