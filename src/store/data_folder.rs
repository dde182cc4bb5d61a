//! The file back end. Each entry is a recording that every release can read, with its summary in a comment.
//!
//! | Name | Content |
//! | --- | --- |
//! | `lessons/ID.rec`, `last.rec` | The latest attempt at a lesson, and the latest lab |
//! | The same with `~`, `~2` and so on | The other attempts and labs |
//! | `lessons/progress.toml` | The progress in the course |

use super::files::{Disk, Revision, backups};
use super::{Backend, Entry, FORMAT, Group, Summary};
use crate::i18n::{Text, t};
use crate::lesson::Flow;
use crate::lesson::progress::Progress;
use crate::session::Recording;
use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

const LESSONS: &str = "lessons";
const LAST_LAB: &str = "last.rec";
const PROGRESS: &str = "lessons/progress.toml";

/// Starts the second line of an entry, which holds its summary as JSON.
const SUMMARY_PREFIX: &str = "# Summary: ";

pub(crate) struct DataFolder {
    disk: Rc<dyn Disk>,
    root: PathBuf,
    /// The entries as they were last listed. Every save lists them, and each undo adds one.
    listed: RefCell<BTreeMap<String, (Revision, Entry)>>,
}

/// The group of an entry's name, or `None` for any other file.
fn group_of(name: &str) -> Option<Group> {
    let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let latest = name.rsplit_once('~').filter(|(_, number)| is_number(number)).map_or(name, |(latest, _)| latest);
    let lesson = || latest.strip_prefix(LESSONS)?.strip_prefix('/')?.strip_suffix(".rec");
    if latest == LAST_LAB { Some(Group::Labs) } else { lesson().map(|id| Group::Attempts(id.to_owned())) }
}

fn latest_name(group: &Group) -> String {
    match group {
        Group::Labs => LAST_LAB.to_owned(),
        Group::Attempts(id) => format!("{LESSONS}/{id}.rec"),
    }
}

/// Separates the summary from the recording. A summary of an unknown format stays in the text.
fn split(content: &str) -> Option<(Summary, String)> {
    let (head, rest) = content.split_once('\n')?;
    let (json, rest) = rest.strip_prefix(SUMMARY_PREFIX)?.split_once('\n')?;
    let summary = serde_json::from_str(json).ok().filter(|summary: &Summary| summary.format == FORMAT)?;
    Some((summary, format!("{head}\n{rest}")))
}

impl DataFolder {
    pub(crate) fn new(disk: Rc<dyn Disk>, root: PathBuf) -> Self {
        Self { disk, root, listed: RefCell::default() }
    }

    /// The progress in the course. A file that cannot be parsed is an error, so that it is never overwritten.
    pub(crate) fn progress(&self) -> Result<Progress, Text> {
        let text = self.read_text(PROGRESS).and_then(|text| Progress::parse(&text));
        text.map_err(|problem| t!(store_bad_progress, file = self.location(PROGRESS), problem))
    }

    fn names(&self, group: Option<&Group>) -> Vec<String> {
        let lessons = self.disk.list(&self.root.join(LESSONS)).into_iter().map(|name| format!("{LESSONS}/{name}"));
        let mut names: Vec<String> = lessons.chain(self.disk.list(&self.root)).collect();
        names.retain(|name| group_of(name).is_some_and(|found| group.is_none_or(|group| *group == found)));
        // The latest name of each group sorts before the others.
        names.sort();
        names
    }

    /// Reads an entry only if its file has changed. The latest of a group can change more often than its revision shows.
    fn read_listed(&self, name: &str) -> Option<Entry> {
        let revision = self.disk.revision(&self.root.join(name))?;
        if let Some((listed, entry)) = self.listed.borrow().get(name)
            && *listed == revision
            && name != latest_name(&entry.group)
        {
            return Some(entry.clone());
        }
        let entry = self.read(name).ok()??;
        self.listed.borrow_mut().insert(name.to_owned(), (revision, entry.clone()));
        Some(entry)
    }

    fn read_text(&self, name: &str) -> Result<String, String> {
        let content = self.disk.read(&self.root.join(name)).map_err(|error| error.to_string())?;
        String::from_utf8(content).map_err(|error| error.to_string())
    }

    fn write_text(&self, name: &str, text: &str) -> Result<(), Text> {
        self.listed.borrow_mut().remove(name);
        let written = self.disk.write(&self.root.join(name), text.as_bytes(), true);
        written.map_err(|error| t!(store_cannot_write, error = error.to_string(), file = self.location(name)))
    }
}

impl Backend for DataFolder {
    fn entries(&self, group: Option<&Group>) -> Vec<Entry> {
        let mut entries: Vec<Entry> = Vec::new();
        for mut entry in self.names(group).iter().filter_map(|name| self.read_listed(name)) {
            // Without a summary the time is that of the file, which copying changes.
            if entry.summary.format == 0
                && let Some(latest) = entries.iter().find(|other| other.name == latest_name(&entry.group))
            {
                entry.summary.saved_at = entry.summary.saved_at.min(latest.summary.saved_at);
            }
            entries.push(entry);
        }
        entries
    }

    fn unreadable(&self, group: Option<&Group>) -> Vec<Entry> {
        let mut names = self.names(group);
        names.retain(|name| self.read_text(name).unwrap_or_default().is_empty());
        let remnant = |name: String| {
            let content = self.disk.read(&self.root.join(&name)).unwrap_or_default();
            let (summary, text) = split(&String::from_utf8_lossy(&content)).unwrap_or_default();
            Some(Entry { group: group_of(&name)?, name, summary, text })
        };
        names.into_iter().filter_map(remnant).collect()
    }

    fn read(&self, name: &str) -> Result<Option<Entry>, Text> {
        let content = self.read_text(name).map_err(Text::Verbatim)?;
        let Some(group) = group_of(name).filter(|_| !content.is_empty()) else { return Ok(None) };
        let (summary, text) = split(&content).unwrap_or_else(|| {
            let summary = Recording::parse(&content).as_ref().map(Summary::of).unwrap_or_default();
            (Summary { saved_at: self.disk.modified(&self.root.join(name)), ..summary }, content)
        });
        Ok(Some(Entry { name: name.to_owned(), group, summary, text }))
    }

    fn write(&self, entry: &Entry) -> Result<(), Text> {
        match entry.text.split_once('\n').filter(|_| entry.summary.format == FORMAT) {
            Some((head, rest)) => {
                let json = serde_json::to_string(&entry.summary).map_err(|error| Text::Verbatim(error.to_string()))?;
                // A TOML comment may not hold DEL, which JSON does not escape.
                let json = json.replace('\x7f', "\\u007f");
                self.write_text(&entry.name, &format!("{head}\n{SUMMARY_PREFIX}{json}\n{rest}"))
            }
            None => self.write_text(&entry.name, &entry.text),
        }
    }

    fn remove(&self, name: &str) {
        self.disk.remove(&self.root.join(name));
    }

    fn latest_name(&self, group: &Group) -> Option<String> {
        Some(latest_name(group))
    }

    fn free_name(&self, group: &Group) -> String {
        let latest = latest_name(group);
        let free = backups(Path::new(&latest)).find(|name| !self.disk.exists(&self.root.join(name)));
        free.expect("the sequence is endless").display().to_string()
    }

    /// Reads the file again each time, because other windows may be working on other lessons.
    fn save_progress(&self, flow: &Flow, _: &Summary) -> Result<(), Text> {
        let mut progress = self.progress()?;
        progress.note(flow);
        self.write_text(PROGRESS, &progress.to_text())
    }

    fn now(&self) -> u64 {
        self.disk.now()
    }

    fn location(&self, name: &str) -> String {
        self.root.join(name).display().to_string()
    }

    fn lock(&self) -> Option<Box<dyn Any>> {
        self.disk.lock(&self.root.join("lock"))
    }
}
