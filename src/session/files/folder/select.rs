//! Decides what is copied and what is withheld: walks the folder, and reads the files by importance.

use super::confidential::{ConfidentialFiles, looks_confidential};
use super::kinds::{self, Role};
use super::manifest::{MANIFEST_FILE, Outcome};
use super::pack::{Form, Withheld};
use super::{Allowance, Budget, FOLDER_BYTES, IGNORE_FILE, IgnoreRules, Item, Listing, Root, Selection, Source, split};
use crate::engine::limits::SCENARIO_FILE_BYTES;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Maximum number of files in a copy, besides the private ones.
const MAX_FILES: usize = 10_000;
/// Maximum number of private files. Every recording holds their names.
const MAX_PRIVATE_FILES: usize = 5_000;
/// Limits on what is looked at, so that sharing a home folder by mistake takes only moments.
const MAX_FOLDERS: usize = 5_000;
const MAX_ITEMS: usize = 200_000;
/// This much of a file shows whether it is a script or a recording, and usually whether it is binary.
const HEAD_BYTES: u64 = 512;

/// Selects what the lab gets of a source, and subtracts its size from the budget. No folder is refused.
pub(crate) fn select(source: &mut dyn Source, root: Root, budget: &mut Budget) -> Selection {
    let has_named_items = matches!(root, Root::Items);
    let rules = match root {
        Root::Folder(inherited) => inherited,
        Root::Items => IgnoreRules::default(),
    };
    let mut selector = Selector {
        source,
        rules,
        has_named_items,
        listed_folders: 0,
        listed_items: 0,
        files: BTreeMap::new(),
        selection: Selection::default(),
    };
    selector.walk();
    selector.follow_links();
    let links = selector.links();
    let files = std::mem::take(&mut selector.files);
    let (private, public) = files.into_iter().partition(|(path, _)| selector.privacy(path).is_some());
    selector.read_files(public, MAX_FILES, &mut budget.public);
    selector.read_files(private, MAX_PRIVATE_FILES, &mut budget.private);
    selector.withhold_confidential(&links);
    selector.selection
}

/// A file that will be copied, unless its content or its size speaks against it.
struct Candidate {
    size: u64,
    /// The user has named it or the lab executes it, so no stand-in can replace it.
    is_essential: bool,
    /// The target of a symbolic link.
    target: Option<String>,
}

struct Selector<'a> {
    source: &'a mut dyn Source,
    rules: IgnoreRules,
    /// See [`Root::Items`].
    has_named_items: bool,
    listed_folders: usize,
    listed_items: usize,
    files: BTreeMap<String, Candidate>,
    selection: Selection,
}

/// Subtracts `size` from what is `left`, if it fits.
fn spend(left: &mut u64, size: u64) -> bool {
    let fits = size <= *left;
    if fits {
        *left -= size;
    }
    fits
}

impl Selector<'_> {
    fn note(&mut self, path: &str, outcome: Outcome) {
        self.selection.manifest.0.insert(path.to_owned(), outcome);
    }

    /// Why a path is private, if it is.
    fn privacy(&self, path: &str) -> Option<Outcome> {
        self.selection.private.outcome(path)
    }

    fn make_private(&mut self, path: &str, reason: Outcome) {
        if self.privacy(path).is_none() {
            self.selection.private.0.insert(path.to_owned(), reason);
        }
    }

    fn is_named(&self, path: &str) -> bool {
        path.is_empty() || (self.has_named_items && split(path).0.is_empty())
    }

    /// Whether a folder is all that the user has named.
    fn is_only_choice(&self, folder: &str) -> bool {
        folder.is_empty() || (self.is_named(folder) && self.listed_items == 1)
    }

    /// Visits the folders breadth first and the private ones last, so that a limit cuts off what matters least. One that
    /// is left out appears empty.
    fn walk(&mut self) {
        let mut public = VecDeque::from([String::new()]);
        let mut private = VecDeque::new();
        while let Some(folder) = public.pop_front().or_else(|| private.pop_front()) {
            match self.visit(&folder) {
                Ok(subfolders) => {
                    for subfolder in subfolders {
                        let queue = if self.privacy(&subfolder).is_some() { &mut private } else { &mut public };
                        queue.push_back(subfolder);
                    }
                }
                Err(outcome) => {
                    self.selection.private.0.remove(&folder);
                    self.note(&folder, outcome);
                }
            }
            if !folder.is_empty() && self.selection.entries.len() < MAX_FILES {
                self.selection.entries.insert(folder, Vec::new());
            }
        }
    }

    /// Each symbolic link with its target.
    fn links(&self) -> Vec<(String, String)> {
        self.files.iter().filter_map(|(path, file)| Some((path.clone(), file.target.clone()?))).collect()
    }

    /// Withholds the copied files that look confidential, which may show only in a stack file or in a link to them.
    fn withhold_confidential(&mut self, links: &[(String, String)]) {
        let entries = self.selection.entries.iter().map(|(path, content)| (path.as_str(), content.as_slice()));
        let files = Vec::from_iter(entries.filter(|(_, content)| !content.is_empty() && !kinds::is_stand_in(content)));
        let confidential = ConfidentialFiles::among(&files);
        let mut paths = BTreeSet::new();
        for (link, target) in
            links.iter().filter(|(link, target)| confidential.contains(link) || confidential.contains(target))
        {
            paths.extend([link.as_str(), target.as_str()]);
        }
        let is_new = |(path, content): &&(&str, &[u8])| {
            (confidential.contains(path) || paths.contains(path))
                && self.privacy(path).is_none()
                && Role::of(path, content).is_none()
        };
        let found =
            Vec::from_iter(files.iter().filter(is_new).map(|(path, content)| ((*path).to_owned(), content.to_vec())));
        for (path, content) in found {
            self.make_private(&path, Outcome::Confidential);
            match self.selection.withheld.get_mut(&path) {
                Some(withheld) => withheld.reason = Outcome::Confidential,
                None => self.classify(&path, &content, None),
            }
        }
    }

    /// Lets each link share the fate of its target.
    fn follow_links(&mut self) {
        for (link, target) in self.links() {
            if !self.files.contains_key(&target) {
                self.files.remove(&link);
                self.note(&link, Outcome::Unreadable);
            } else if let Some(reason) = self.privacy(&target) {
                self.make_private(&link, reason);
            }
        }
    }

    fn list(&mut self, folder: &str) -> Result<Listing, Outcome> {
        if self.listed_folders >= MAX_FOLDERS || self.listed_items >= MAX_ITEMS {
            return Err(Outcome::OverLimit);
        }
        self.listed_folders += 1;
        let mut listing = self.source.list(folder).ok_or(Outcome::Unreadable)?;
        listing.retain(|name, _| name != ".git" && name != MANIFEST_FILE);
        self.listed_items += listing.len();
        Ok(listing)
    }

    /// Collects the files of a folder. Returns its subfolders, or why it is left out.
    fn visit(&mut self, folder: &str) -> Result<Vec<String>, Outcome> {
        let is_only_choice = self.is_only_choice(folder);
        if !is_only_choice && kinds::is_dependency_folder(folder) {
            return Err(Outcome::Dependencies);
        }
        let listing = self.list(folder)?;
        if !is_only_choice && kinds::holds_dependencies(folder, &listing) {
            return Err(Outcome::Dependencies);
        }
        if self.privacy(folder).is_none() {
            if let Some(repository) = self.source.repository(folder) {
                self.rules.add_repository(folder, &repository);
            }
            if let Some(content) = self.source.read(&format!("{folder}{IGNORE_FILE}"), SCENARIO_FILE_BYTES) {
                self.rules.add(folder, &content);
            }
        }
        let mut subfolders = Vec::new();
        for (name, item) in listing {
            let mut path = format!("{folder}{name}");
            let is_key = match item {
                Item::Unsupported(_) => {
                    self.note(&path, Outcome::Unreadable);
                    continue;
                }
                Item::Folder => {
                    path.push('/');
                    subfolders.push(path.clone());
                    kinds::is_key_folder(&path) && !self.is_only_choice(&path)
                }
                Item::File { size, target } => {
                    let is_essential = self.is_named(&path) && size <= SCENARIO_FILE_BYTES;
                    self.files.insert(path.clone(), Candidate { size, is_essential, target });
                    !is_essential && kinds::holds_private_key(&path, &[])
                }
            };
            if is_key {
                self.make_private(&path, Outcome::Confidential);
            } else if self.privacy(folder).is_none() && self.rules.ignores(&path) {
                self.make_private(&path, Outcome::Ignored);
            }
        }
        Ok(subfolders)
    }

    fn role(&mut self, path: &str) -> Option<Role> {
        let head = if kinds::is_yaml(path) {
            self.source.read(path, SCENARIO_FILE_BYTES)?
        } else if kinds::extension(path).is_none() || Role::of(path, &[]).is_some() {
            self.source.read(path, HEAD_BYTES)?
        } else {
            return None;
        };
        Role::of(path, &head)
    }

    /// Reads the most important files first, so that the limits affect what matters least.
    fn read_files(&mut self, mut files: Vec<(String, Candidate)>, limit: usize, allowance: &mut Allowance) {
        for (path, file) in &mut files {
            file.is_essential |= self.role(path).is_some();
        }
        files.sort_by_cached_key(|(path, file)| {
            let is_setting = kinds::is_configuration(path) || looks_confidential(path, &[]);
            (Reverse((file.is_essential, is_setting)), path.matches('/').count(), file.size)
        });
        for (index, (path, file)) in files.into_iter().enumerate() {
            let read = if index < limit { self.read_file(&path, &file, allowance) } else { Err(Outcome::OverLimit) };
            match read {
                Ok(content) => drop(self.selection.entries.insert(path, content)),
                Err(outcome) => self.note(&path, outcome),
            }
        }
    }

    /// The content or the stand-in of a file, or why it is left out.
    fn read_file(&mut self, path: &str, file: &Candidate, allowance: &mut Allowance) -> Result<Vec<u8>, Outcome> {
        let head = self.source.read(path, HEAD_BYTES).ok_or(Outcome::Unreadable)?;
        if kinds::is_recording(&head) {
            return Err(Outcome::Recording);
        }
        let is_small = file.size <= SCENARIO_FILE_BYTES;
        let mut replacement = None;
        if file.is_essential {
            allowance.essential = allowance.essential.checked_sub(file.size).ok_or(Outcome::OverLimit)?;
        } else if kinds::is_binary(&head) {
            replacement = Some(Outcome::Binary);
        } else if !is_small || !spend(&mut allowance.ordinary, file.size) {
            replacement = Some(Outcome::Large);
        }
        if let Some(outcome) = replacement
            && (!is_small || kinds::is_program(&head) || !spend(&mut allowance.behind_stand_ins, file.size))
        {
            self.note(path, outcome);
            return Ok(kinds::stand_in(&head, file.size));
        }
        let content = self.source.read(path, FOLDER_BYTES).ok_or(Outcome::Unreadable)?;
        if !file.is_essential && kinds::is_binary(&content) {
            replacement = Some(Outcome::Binary);
        }
        self.classify(path, &content, replacement);
        Ok(content)
    }

    /// Withholds a file if it is private, or if there is a reason for its `replacement` by a stand-in.
    fn classify(&mut self, path: &str, content: &[u8], replacement: Option<Outcome>) {
        let form = if let Some(outcome) = replacement {
            self.note(path, outcome);
            Form::StandIn
        } else if !content.starts_with(b"#!") {
            Form::Text
        } else if self.source.is_not_executable(path) {
            self.note(path, Outcome::NotExecutable);
            Form::Script
        } else {
            Form::Executable
        };
        if let Some(reason) = self.privacy(path).or(replacement)
            && !content.is_empty()
        {
            self.selection.withheld.insert(path.to_owned(), Withheld { size: content.len() as u64, reason, form });
        }
    }
}
