//! The entry that one window saves to, and the rule that a save never replaces work that it does not continue.

use super::autosave::Version;
use super::history::{continues, is_same_exercise};
use super::{Backend, Entry, Group, Summary};
use crate::i18n::Text;
use crate::scenario::sweep::digest;
use std::collections::BTreeSet;
use std::rc::Rc;

pub(super) struct Slot {
    pub backend: Rc<dyn Backend>,
    pub group: Group,
    pub name: String,
    /// The digests of what this window has opened or written. Anything else is the work of another window.
    own: BTreeSet<String>,
    /// The digest of what the group's latest name held when this window opened. The first save moves that aside.
    previous: Option<String>,
    last: Option<Version>,
    /// The newest time stamp that this window has seen. Its own stay above it, even if the clock is set back.
    stamp: u64,
    /// Other entries may hold earlier states of what this window saves next.
    has_moved: bool,
    /// The entries in which this window has kept earlier versions of the same work.
    pub kept: Vec<String>,
    /// Another window has changed the entry, so this one has moved to a new entry.
    pub has_split: bool,
    /// Another window has saved the same exercise since, and this one has nothing to add.
    pub is_superseded: bool,
}

impl Slot {
    /// `origin` is the entry that the window was opened from.
    pub fn new(backend: Rc<dyn Backend>, group: Group, origin: Option<&Entry>) -> Self {
        let latest = backend.latest_name(&group);
        let previous = latest.as_ref().and_then(|name| backend.read(name).ok()?);
        let name = latest.or_else(|| Some(origin?.name.clone())).unwrap_or_else(|| backend.free_name(&group));
        Self {
            own: origin.map(|entry| digest(&[&entry.text])).into_iter().collect(),
            stamp: previous.iter().chain(origin).map(|entry| entry.summary.saved_at).max().unwrap_or(0),
            previous: previous.map(|entry| digest(&[&entry.text])),
            last: None,
            has_moved: true,
            kept: Vec::new(),
            has_split: false,
            is_superseded: false,
            backend,
            group,
            name,
        }
    }

    /// Stores a version. Unless `is_new`, only time has passed since the last one, which is not worth a second entry.
    pub fn save(&mut self, version: &Version, summary: &Summary, is_new: bool) -> Result<(), Text> {
        match self.backend.read(&self.name) {
            Ok(Some(old)) if !self.is_continued(&old, version) => {
                if !self.make_room(old, version, is_new)? {
                    return Ok(());
                }
                self.has_moved = true;
            }
            Ok(_) => {}
            // What cannot be read cannot be copied either.
            Err(_) => self.name = self.backend.free_name(&self.group),
        }
        self.stamp = self.backend.now().max(self.stamp.saturating_add(1));
        let (name, group, text) = (self.name.clone(), self.group.clone(), version.text.to_string());
        self.backend.write(&Entry {
            name,
            group,
            summary: Summary { saved_at: self.stamp, ..summary.clone() },
            text,
        })?;
        self.own.insert(digest(&[&version.text]));
        (self.last, self.previous, self.is_superseded) = (Some(version.clone()), None, false);
        if std::mem::take(&mut self.has_moved) {
            self.remove_earlier_states(version);
        }
        Ok(())
    }

    fn is_continued(&self, old: &Entry, version: &Version) -> bool {
        match self.last.as_ref().filter(|last| *last.text == old.text) {
            Some(last) => continues(&version.recording, &last.recording),
            None => old.recording().is_some_and(|old| continues(&version.recording, &old)),
        }
    }

    /// Keeps `old` by copying it, or by moving this window to another entry. Returns false if there is nothing to write.
    fn make_room(&mut self, old: Entry, version: &Version, is_new: bool) -> Result<bool, Text> {
        let (old_digest, others) = (digest(&[&old.text]), self.backend.entries(Some(&self.group)));
        let is_own = self.own.contains(&old_digest);
        let is_latest = self.backend.latest_name(&self.group).as_ref() == Some(&self.name);
        let is_related = old.recording().is_some_and(|old| is_same_exercise(&old, &version.recording));
        if !is_own && self.previous != Some(old_digest) {
            let mut recordings = others.iter().filter_map(Entry::recording);
            if !is_new || recordings.any(|other| continues(&other, &version.recording)) {
                self.is_superseded = is_related;
                return Ok(false);
            }
            // Unrelated windows take turns at the latest name, which needs no notice.
            self.has_split |= is_related || !is_latest;
            self.name = self.backend.free_name(&self.group);
        } else if is_latest {
            let name = match others.into_iter().find(|other| other.name != old.name && other.text == old.text) {
                Some(copy) => copy.name,
                None => {
                    let copy = Entry { name: self.backend.free_name(&self.group), ..old };
                    self.backend.write(&copy)?;
                    copy.name
                }
            };
            let is_news = (is_own || is_related) && !self.kept.contains(&name);
            self.kept.extend(is_news.then_some(name));
        } else {
            self.kept.push(std::mem::replace(&mut self.name, self.backend.free_name(&self.group)));
        }
        Ok(true)
    }

    /// Removes this window's other entries that `version` continues, as after a return to a branch.
    fn remove_earlier_states(&mut self, version: &Version) {
        for entry in self.backend.entries(Some(&self.group)) {
            if entry.name != self.name
                && self.own.contains(&digest(&[&entry.text]))
                && self.is_continued(&entry, version)
            {
                self.backend.remove(&entry.name);
                self.kept.retain(|name| *name != entry.name);
            }
        }
    }
}
