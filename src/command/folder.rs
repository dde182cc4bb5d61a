//! Real folders as sources of imports. Errors are worded to follow the folder's name.

mod git;

use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::i18n::{Text, t};
use crate::real_files::{self, relative};
use crate::session::folder::{Budget, IGNORE_FILE, IgnoreRules, Listing, Repository, Root, Source, select};
use std::io::Read as _;
use std::path::{Path, PathBuf};

/// A folder, by its canonical path.
struct RealFolder(PathBuf);

impl RealFolder {
    fn open(path: &Path) -> Result<Self, String> {
        real_files::open(path).map(Self)
    }

    fn inherited_rules(&self) -> IgnoreRules {
        let (mut rules, top) = rules_above(&self.0);
        rules.enter(&relative(top, &self.0));
        rules
    }
}

/// The user's own ignore rules and those of the folders above a canonical path. Also returns the folder to which they
/// are relative, which is the top of the repository if there is one.
fn rules_above(path: &Path) -> (IgnoreRules, &Path) {
    let mut folders: Vec<&Path> = path.ancestors().collect();
    if let Some(repository) = folders.iter().position(|folder| folder.join(".git").exists()) {
        folders.truncate(repository + 1);
    }
    let top = folders[folders.len() - 1];
    let mut rules = IgnoreRules::default();
    rules.add_repository("", &git::repository(top));
    for folder in folders[1..].iter().rev() {
        let content = read_start(&folder.join(IGNORE_FILE), SCENARIO_FILE_BYTES);
        rules.add(&relative(top, folder), &content.unwrap_or_default());
    }
    (rules, top)
}

/// Whether Git ignores the file `name` in a folder that the user has named, or others may read the folder but not the file.
pub fn is_hidden(folder: &Path, name: &str) -> bool {
    let Ok(folder) = Path::new(".").join(folder).canonicalize() else { return false };
    let Ok(file) = folder.join(name).canonicalize() else { return false };
    #[cfg(unix)]
    if is_for_owner(&file) && !is_for_owner(&folder) {
        return true;
    }
    let (mut rules, mut root) = rules_above(&file);
    if folder.starts_with(root) {
        rules.enter(&relative(root, &folder));
        root = &folder;
    }
    rules.ignored_part(relative(root, &file).trim_end_matches('/')).is_some()
}

#[cfg(unix)]
fn is_for_owner(path: &Path) -> bool {
    path.metadata().is_ok_and(|it| std::os::unix::fs::MetadataExt::mode(&it) & 0o044 == 0)
}

impl Source for RealFolder {
    fn list(&mut self, folder: &str) -> Option<Listing> {
        real_files::list(&self.0, folder)
    }

    fn read(&mut self, path: &str, limit: u64) -> Option<Vec<u8>> {
        read_start(&self.0.join(path), limit)
    }

    fn repository(&mut self, folder: &str) -> Option<Repository> {
        let top = self.0.join(folder);
        top.join(".git").exists().then(|| git::repository(&top))
    }

    #[cfg(unix)]
    fn is_not_executable(&self, path: &str) -> bool {
        use std::os::unix::fs::PermissionsExt as _;
        self.0.join(path).metadata().is_ok_and(|file| file.permissions().mode() & 0o111 == 0)
    }
}

fn read_start(path: &Path, limit: u64) -> Option<Vec<u8>> {
    // Opening a pipe would block.
    if !path.is_file() {
        return None;
    }
    let mut content = Vec::new();
    std::fs::File::open(path).ok()?.take(limit).read_to_end(&mut content).ok()?;
    Some(content)
}

/// Packs what a lab gets of a folder, with notes for the user. `mount` is its path on the hosts, if that is known.
pub fn import(path: &Path, mount: Option<&str>, budget: &mut Budget) -> Result<(Vec<u8>, Vec<Text>), String> {
    let mut folder = RealFolder::open(path)?;
    let root = Root::Folder(folder.inherited_rules());
    let selection = select(&mut folder, root, budget);
    let notes = selection.notes(mount.unwrap_or(&path.to_string_lossy()));
    Ok((selection.pack(), notes.into_iter().map(|message| t!(assume_notice, message)).collect()))
}
