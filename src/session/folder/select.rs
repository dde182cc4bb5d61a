//! Decides what is copied: walks the folder, adds what the project refers to, and reads the files by importance.

use super::kinds::{self, Role};
use super::manifest::Outcome;
use super::references::{self, Need, Reference};
use super::resolve::Resolver;
use super::{
    Budget, FOLDER_BYTES, IGNORE_FILE, IgnoreRules, Item, REPOSITORY_IGNORE_FILE, Root, Selection, Source, split,
};
use crate::engine::limits::SCENARIO_FILE_BYTES;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Maximum number of files in a copy.
const MAX_FILES: usize = 10_000;
/// This much of a file shows whether it is a script or a recording, and usually whether it is binary.
const HEAD_BYTES: u64 = 512;

/// Selects what the lab gets of a source, and subtracts its size from the budget. No folder is refused.
pub(crate) fn select(source: &mut dyn Source, root: Root<'_>, budget: &mut Budget) -> Selection {
    let (mount, rules, has_named_items) = match root {
        Root::Folder { mount, inherited } => (mount, inherited, false),
        Root::Items => (None, IgnoreRules::default(), true),
    };
    let resolver = Resolver::new(source, mount);
    let mut selector =
        Selector { resolver, rules, has_named_items, files: BTreeMap::new(), selection: Selection::default() };
    selector.walk();
    selector.resolver.reset_limits();
    selector.follow_references();
    selector.read_files(budget);
    selector.selection
}

/// A file that will be copied, unless its content or its size speaks against it.
#[derive(Default)]
struct Candidate {
    size: u64,
    need: Need,
    role: Option<Role>,
    /// The target of a symbolic link.
    target: Option<String>,
}

impl Candidate {
    /// Whether a stand-in would change what the project does.
    fn is_essential(&self) -> bool {
        self.role.is_some() || self.need >= Need::Exact
    }
}

struct Selector<'a> {
    resolver: Resolver<'a>,
    rules: IgnoreRules,
    /// See [`Root::Items`].
    has_named_items: bool,
    files: BTreeMap<String, Candidate>,
    selection: Selection,
}

impl Selector<'_> {
    fn note(&mut self, path: &str, outcome: Outcome) {
        self.selection.manifest.0.insert(path.to_owned(), outcome);
    }

    fn is_named(&self, path: &str) -> bool {
        path.is_empty() || (self.has_named_items && split(path).0.is_empty())
    }

    /// Visits the folders breadth first, so that a limit cuts off the deepest. One that is left out appears empty.
    fn walk(&mut self) {
        let mut pending = VecDeque::from([String::new()]);
        while let Some(folder) = pending.pop_front() {
            match self.visit(&folder) {
                Ok(subfolders) => pending.extend(subfolders),
                Err(outcome) => self.note(&folder, outcome),
            }
            if !folder.is_empty() && self.selection.entries.len() < MAX_FILES {
                self.selection.entries.insert(folder, Vec::new());
            }
        }
        // A link shares the fate of its target.
        let targets = self.files.iter().filter_map(|(path, file)| Some((path.clone(), file.target.clone()?)));
        for (link, target) in targets.collect::<Vec<_>>() {
            if !self.files.contains_key(&target) || kinds::holds_private_key(&target, &[]) {
                self.files.remove(&link);
                self.note(&link, Outcome::Unreadable);
            }
        }
    }

    /// Collects the files of a folder. Returns its subfolders, or why it is left out.
    fn visit(&mut self, folder: &str) -> Result<Vec<String>, Outcome> {
        let is_only_choice = folder.is_empty() || (self.is_named(folder) && self.resolver.list("")?.len() == 1);
        if !is_only_choice && let Some(outcome) = self.exclusion(folder) {
            return Err(outcome);
        }
        let listing = self.resolver.list(folder)?;
        if !is_only_choice && kinds::holds_dependencies(folder, &listing) {
            return Err(Outcome::Dependencies);
        }
        for name in [REPOSITORY_IGNORE_FILE, IGNORE_FILE] {
            if let Some(content) = self.resolver.source.read(&format!("{folder}{name}"), SCENARIO_FILE_BYTES) {
                self.rules.add(folder, &content);
            }
        }
        let mut subfolders = Vec::new();
        for (name, item) in listing.iter() {
            let path = format!("{folder}{name}");
            match item.clone() {
                Item::Folder => subfolders.push(path + "/"),
                _ if self.rules.ignores(&path) => self.note(&path, Outcome::Ignored),
                Item::Unsupported(_) => self.note(&path, Outcome::Unreadable),
                Item::File { size, target } => {
                    let is_named = self.is_named(&path) && size <= SCENARIO_FILE_BYTES;
                    let need = if is_named { Need::Exact } else { Need::Nothing };
                    self.files.insert(path, Candidate { size, need, role: None, target });
                }
            }
        }
        Ok(subfolders)
    }

    /// Why a folder is left out, if its path shows that.
    fn exclusion(&self, folder: &str) -> Option<Outcome> {
        if kinds::is_key_folder(folder) {
            Some(Outcome::Key)
        } else if kinds::is_dependency_folder(folder) {
            Some(Outcome::Dependencies)
        } else {
            self.rules.ignores(folder).then_some(Outcome::Ignored)
        }
    }

    /// Adds the files that the stack files, scripts and Dockerfiles need, and those that these need in turn.
    fn follow_references(&mut self) {
        let mut pending: Vec<String> = self.files.keys().cloned().collect();
        let mut examined = BTreeSet::new();
        let mut outputs = BTreeSet::new();
        let mut deployed = BTreeSet::new();
        while let Some(referrer) = pending.pop() {
            if !examined.insert(referrer.clone()) {
                continue;
            }
            for reference in self.examine(&referrer).unwrap_or_default() {
                for (path, size) in self.resolver.resolve(&referrer, &reference, &self.selection.manifest) {
                    if reference.need == Need::Output {
                        outputs.insert(path);
                        continue;
                    }
                    if reference.need >= Need::Exact || self.files[&referrer].role != Some(Role::Script) {
                        deployed.insert(path.clone());
                    }
                    let file = self.files.entry(path.clone()).or_insert(Candidate { size, ..Candidate::default() });
                    file.need = file.need.max(reference.need);
                    if file.need > Need::Presence {
                        pending.push(path);
                    }
                }
            }
        }
        // What scripts pass to each other, such as a join token, is left over from a real cluster and will be made again.
        for path in outputs.difference(&deployed).filter(|path| self.selection.manifest.outcome(path).is_some()) {
            self.files.remove(path);
        }
    }

    /// Determines the role of a file. Returns its references if it has one.
    fn examine(&mut self, path: &str) -> Option<Vec<Reference>> {
        let source = &mut *self.resolver.source;
        let file = self.files.get_mut(path)?;
        let head = if kinds::is_yaml(path) {
            source.read(path, SCENARIO_FILE_BYTES)?
        } else if kinds::extension(path).is_none() || Role::of(path, &[]).is_some() {
            source.read(path, HEAD_BYTES)?
        } else {
            return None;
        };
        let role = Role::of(path, &head)?;
        file.role = Some(role);
        let content = source.read(path, SCENARIO_FILE_BYTES)?;
        Some(match role {
            Role::Script => references::of_script(&kinds::decode(&content)),
            Role::Dockerfile => references::of_dockerfile(&kinds::decode(&content)),
            Role::Stack => {
                let dotenv = source.read(&format!("{}.env", split(path).0), SCENARIO_FILE_BYTES).unwrap_or_default();
                references::of_stack(path, &content, &kinds::decode(&dotenv))
            }
        })
    }

    /// Reads the most important files first, so that the limits affect what matters least.
    fn read_files(&mut self, budget: &mut Budget) {
        let mut files = Vec::from_iter(std::mem::take(&mut self.files));
        files.sort_by_cached_key(|(path, file)| {
            let importance = (file.is_essential(), file.need, kinds::is_configuration(path));
            (Reverse(importance), path.matches('/').count(), file.size)
        });
        for (index, (path, file)) in files.into_iter().enumerate() {
            let read = if index < MAX_FILES { self.read_file(&path, &file, budget) } else { Err(Outcome::OverLimit) };
            match read {
                Ok(content) => drop(self.selection.entries.insert(path, content)),
                Err(outcome) => self.note(&path, outcome),
            }
        }
    }

    /// The content or the stand-in of a file, or why it is left out.
    fn read_file(&mut self, path: &str, file: &Candidate, budget: &mut Budget) -> Result<Vec<u8>, Outcome> {
        let head = self.resolver.source.read(path, HEAD_BYTES).ok_or(Outcome::Unreadable)?;
        if kinds::is_recording(&head) {
            return Err(Outcome::Recording);
        }
        match self.read_content(path, file, &head, budget) {
            Err(outcome) if outcome.is_stand_in() => {
                self.note(path, outcome);
                Ok(kinds::stand_in(&head, file.size))
            }
            result => result,
        }
    }

    fn read_content(
        &mut self,
        path: &str,
        file: &Candidate,
        head: &[u8],
        budget: &mut Budget,
    ) -> Result<Vec<u8>, Outcome> {
        let is_excluded = self.selection.manifest.outcome(path).is_some();
        if is_excluded && file.need == Need::Presence {
            return Err(Outcome::Withheld);
        }
        if kinds::is_binary(head) && file.need < Need::Exact {
            return Err(Outcome::Binary);
        }
        if file.is_essential() {
            budget.essential = budget.essential.checked_sub(file.size).ok_or(Outcome::OverLimit)?;
        } else if file.size <= SCENARIO_FILE_BYTES.min(budget.ordinary) {
            budget.ordinary -= file.size;
        } else {
            return Err(Outcome::Large);
        }
        let content = self.resolver.source.read(path, FOLDER_BYTES).ok_or(Outcome::Unreadable)?;
        let has_key = file.role.is_none() && kinds::holds_private_key(path, &content);
        match file.need {
            _ if file.is_essential() => {}
            Need::Nothing if has_key => return Err(Outcome::Key),
            Need::Presence if has_key => return Err(Outcome::Withheld),
            _ if has_key && kinds::is_bare_key(path, &content) => return Err(Outcome::Withheld),
            _ if kinds::is_binary(&content) => return Err(Outcome::Binary),
            _ => {}
        }
        if is_excluded || (has_key && !self.is_named(path)) {
            self.note(path, Outcome::Needed);
        } else if content.starts_with(b"#!") && self.resolver.source.is_not_executable(path) {
            self.note(path, Outcome::NotExecutable);
        }
        Ok(content)
    }
}
