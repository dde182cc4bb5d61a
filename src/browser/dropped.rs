//! Files that were dropped on the page, as a source of an import.
//!
//! A page reads files asynchronously, so it repeats its request with what the last reply wanted, until nothing is
//! missing. It thereby never opens a folder of dependencies.

use crate::encoding;
use crate::i18n::Locale;
use crate::session::folder::git_config::CONFIG_FILE;
use crate::session::folder::kinds::{self, Role};
use crate::session::folder::pack::pack;
use crate::session::folder::{
    Budget, IGNORE_FILE, Item, Listing, REPOSITORY_IGNORE_FILE, Root, Selection, Source, select, split,
};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What the page has read so far. `None` stands for something that it cannot read.
#[derive(Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Dropped {
    /// The names and sizes in each folder. The path and the name of a folder end in `/`, and the drop's own path is empty.
    folders: BTreeMap<String, Option<Vec<(String, u64)>>>,
    /// The start of each file, in Base64.
    files: BTreeMap<String, Option<String>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub enum DropReply {
    /// The folders to list and the files to read, each with the number of bytes.
    Wanted(Vec<(String, u64)>),
    Selected(Upload),
}

/// What a lab or a drill gets of a drop.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Upload {
    /// Contents in Base64, by path.
    files: BTreeMap<String, String>,
    /// The files that must not be stored unless they are read, in the same form. A lab gets them through `extras`.
    withheld: BTreeMap<String, String>,
    /// What only a lab needs, in the same form: the manifests, the empty folders and the packed withheld files.
    extras: BTreeMap<String, String>,
    /// The path and the text of each stack file, the likeliest first.
    stacks: Vec<(String, String)>,
    notes: Vec<String>,
}

struct PartialSource {
    folders: BTreeMap<String, Option<Listing>>,
    files: BTreeMap<String, Option<Vec<u8>>>,
    wanted: BTreeMap<String, u64>,
}

impl PartialSource {
    fn item(&mut self, path: &str) -> Option<Item> {
        let (folder, name) = split(path);
        self.listing(folder)?.get(name).cloned()
    }

    fn listing(&mut self, folder: &str) -> Option<&Listing> {
        if !self.folders.contains_key(folder) && (folder.is_empty() || matches!(self.item(folder)?, Item::Folder)) {
            self.wanted.insert(folder.to_owned(), 0);
        }
        self.folders.get(folder)?.as_ref()
    }
}

impl Source for PartialSource {
    fn list(&mut self, folder: &str) -> Option<Listing> {
        self.listing(folder).cloned()
    }

    fn read(&mut self, path: &str, limit: u64) -> Option<Vec<u8>> {
        let Item::File { size, .. } = self.item(path)? else { return None };
        let length = size.min(limit);
        if let Some(known) = self.files.get(path)
            && let Some(start) = known.as_ref()?.get(..length as usize)
        {
            return Some(start.to_vec());
        }
        let wanted = self.wanted.entry(path.to_owned()).or_default();
        *wanted = length.max(*wanted);
        None
    }
}

fn listed((name, size): (String, u64)) -> (String, Item) {
    match name.strip_suffix('/') {
        _ if name.contains('\n') => (name, Item::Unsupported("has a line break in its name")),
        Some(folder) => (folder.to_owned(), Item::Folder),
        None => (name, Item::File { size, target: None }),
    }
}

/// The order in which things are read: ignore rules decide which folders are listed, and those decide which files are read.
fn stage(path: &str) -> u8 {
    if [IGNORE_FILE, REPOSITORY_IGNORE_FILE, CONFIG_FILE, ".git/", ".git/info/"].iter().any(|end| path.ends_with(end)) {
        0
    } else if path.ends_with('/') {
        1
    } else {
        2
    }
}

pub fn examine(dropped: Dropped, locale: Locale) -> DropReply {
    let folders =
        dropped.folders.into_iter().map(|(path, items)| (path, items.map(|it| it.into_iter().map(listed).collect())));
    let files =
        dropped.files.into_iter().map(|(path, text)| (path, text.and_then(|it| BASE64_STANDARD.decode(it).ok())));
    let mut source = PartialSource { folders: folders.collect(), files: files.collect(), wanted: BTreeMap::new() };
    let selection = select(&mut source, Root::Items, &mut Budget::default());
    match source.wanted.keys().map(|path| stage(path)).min() {
        Some(first) => DropReply::Wanted(source.wanted.into_iter().filter(|(path, _)| stage(path) == first).collect()),
        None => DropReply::Selected(Upload::new(&selection, locale)),
    }
}

impl Upload {
    fn new(selection: &Selection, locale: Locale) -> Self {
        let notes = selection.notes("~").iter().map(|note| note.render(locale)).collect();
        let mut upload = Self {
            files: BTreeMap::new(),
            withheld: BTreeMap::new(),
            extras: BTreeMap::new(),
            stacks: stacks(selection),
            notes,
        };
        let mut entries = selection.entries.iter().peekable();
        while let Some((path, content)) = entries.next() {
            if selection.withheld.contains_key(path) {
                upload.withheld.insert(path.clone(), BASE64_STANDARD.encode(content));
            } else if !path.ends_with('/') {
                upload.files.insert(path.clone(), BASE64_STANDARD.encode(content));
            } else if entries.peek().is_none_or(|(next, _)| !next.starts_with(path)) {
                upload.extras.insert(path.clone(), String::new());
            }
        }
        let mut withheld = selection.members();
        withheld.retain(|member| member.withheld.is_some());
        if !withheld.is_empty() {
            upload.extras.insert(".".into(), BASE64_STANDARD.encode(pack(&withheld)));
        }
        // The manifest of a single folder goes inside it, where the next drop does not replace it.
        let first = selection.entries.keys().next().filter(|first| first.ends_with('/'));
        let folder = first.filter(|first| selection.manifest.0.keys().all(|it| split(it).0.starts_with(*first)));
        let manifest = selection.manifest.to_file(folder.map_or("", String::as_str));
        upload.extras.extend(manifest.map(|(path, content)| (path, BASE64_STANDARD.encode(content))));
        upload
    }
}

/// A drop's only YAML file counts as a stack file, so that its mistakes are reported.
fn stacks(selection: &Selection) -> Vec<(String, String)> {
    let mut files: Vec<_> =
        selection.entries.iter().filter(|(path, _)| kinds::is_yaml(path) && !path.ends_with('/')).collect();
    files.retain(|(path, _)| !selection.withheld.contains_key(*path));
    if files.len() > 1 {
        files.retain(|(path, content)| Role::of(path, content).is_some());
    }
    files.sort_by_key(|(path, _)| (!split(path).1.contains("stack"), path.matches('/').count(), path.len()));
    files.into_iter().map(|(path, content)| (path.clone(), encoding::decode_lossy(content).into_owned())).collect()
}
