//! The entry that one window saves to, and the rule that a save never replaces work that it does not continue.

use super::autosave::Version;
use super::decision::{Change, EntryAction, Occupant};
use super::history::{LastInput, continues, is_same_exercise};
use super::{Backend, Entry, Group, Notice, Summary};
use crate::engine::Fingerprint;
use crate::i18n::Text;
use crate::lesson::grade::Length;
use std::collections::BTreeMap;
use std::rc::Rc;

/// How this window stands to the entries of its group.
enum Standing {
    /// It has not written under its present name. Other entries may hold earlier states of what it saves next.
    Unwritten,
    /// It has written this version.
    Written(Version),
    /// Another window has saved the same exercise since, and this one has nothing to add.
    Superseded,
}

pub(super) struct Slot {
    pub backend: Rc<dyn Backend>,
    pub group: Group,
    pub name: String,
    /// The digests of what this window has opened or written. Anything else is the work of another window.
    own: BTreeMap<u64, Option<LastInput>>,
    /// The digest of what the group's latest name held when this window opened. The first save moves that aside.
    previous: Option<u64>,
    standing: Standing,
    /// The newest time stamp that this window has seen. Its own stay above it, even if the clock is set back.
    stamp: u64,
    /// The entries in which this window has kept earlier versions of the same work.
    pub kept: Vec<String>,
}

impl Slot {
    /// `origin` is the entry that the window was opened from.
    pub fn new(backend: Rc<dyn Backend>, group: Group, origin: Option<&Entry>) -> Self {
        let latest = backend.latest_name(&group);
        let previous = latest.as_ref().and_then(|name| backend.read(name).ok()?);
        let name = latest.or_else(|| Some(origin?.name.clone())).unwrap_or_else(|| backend.free_name(&group));
        Self {
            own: origin.map(|entry| (digest(&entry.text), None)).into_iter().collect(),
            stamp: previous.iter().chain(origin).map(|entry| entry.summary.saved_at).max().unwrap_or(0),
            previous: previous.map(|entry| digest(&entry.text)),
            standing: Standing::Unwritten,
            kept: Vec::new(),
            backend,
            group,
            name,
        }
    }

    pub fn is_superseded(&self) -> bool {
        matches!(self.standing, Standing::Superseded)
    }

    /// Stores a version, and adds to `notices` if another window has changed the same work.
    pub fn save(
        &mut self,
        version: &Version,
        summary: &Summary,
        change: Change,
        notices: &mut Vec<Notice>,
    ) -> Result<(), Text> {
        let old = self.backend.read(&self.name);
        let occupant = match &old {
            Ok(Some(old)) => self.classify(old, version),
            Ok(None) => Occupant::Earlier,
            Err(_) => Occupant::Unreadable,
        };
        let old = old.ok().flatten();
        let is_related = || {
            let recording = old.as_ref().and_then(Entry::recording);
            recording.is_some_and(|old| is_same_exercise(&old, &version.recording))
        };
        let has_latest_name = self.backend.latest_name(&self.group).as_ref() == Some(&self.name);
        match (occupant.decide(change, has_latest_name), &old) {
            (EntryAction::Skip, _) => {
                self.standing = if is_related() { Standing::Superseded } else { Standing::Unwritten };
                return Ok(());
            }
            (EntryAction::CopyAside, Some(old)) => {
                let name = self.copy(old)?;
                if (self.own.contains_key(&digest(&old.text)) || is_related()) && !self.kept.contains(&name) {
                    self.kept.push(name);
                }
                self.standing = Standing::Unwritten;
            }
            (EntryAction::UseOtherName, _) => {
                let left = std::mem::replace(&mut self.name, self.backend.free_name(&self.group));
                match occupant {
                    Occupant::Known => self.kept.push(left),
                    // Unrelated windows take turns at the latest name, which needs no notice.
                    Occupant::OtherWindow if is_related() || !has_latest_name => notices.push(Notice::OtherWindow),
                    _ => {}
                }
                self.standing = Standing::Unwritten;
            }
            (EntryAction::Write | EntryAction::CopyAside, _) => {}
        }
        self.write(version, summary)
    }

    fn classify(&self, old: &Entry, version: &Version) -> Occupant {
        if self.is_continued(old, version) {
            return Occupant::Earlier;
        }
        let old_digest = digest(&old.text);
        if self.own.contains_key(&old_digest) || self.previous == Some(old_digest) || old.intact_recording().is_none() {
            return Occupant::Known;
        }
        let entries = self.backend.entries(Some(&self.group));
        if entries.iter().filter_map(Entry::intact_recording).any(|other| continues(&other, &version.recording)) {
            return Occupant::OtherWindowAhead;
        }
        Occupant::OtherWindow
    }

    fn is_continued(&self, old: &Entry, version: &Version) -> bool {
        match &self.standing {
            Standing::Written(last) if *last.text == old.text => {
                (version.length != Length::Excessive || last.length == Length::Excessive)
                    && continues(&version.recording, &last.recording)
            }
            // What can still be graded is kept beside what cannot.
            _ if version.length == Length::Excessive && old.summary.score.is_some() => false,
            _ => old.recording().is_some_and(|old| continues(&version.recording, &old)),
        }
    }

    /// Returns the name of another entry with the same recording, which is created if there is none.
    fn copy(&self, old: &Entry) -> Result<String, Text> {
        let entries = self.backend.entries(Some(&self.group));
        if let Some(copy) = entries.into_iter().find(|other| other.name != old.name && other.text == old.text) {
            return Ok(copy.name);
        }
        let copy = Entry { name: self.backend.free_name(&self.group), ..old.clone() };
        self.backend.write(&copy)?;
        Ok(copy.name)
    }

    fn write(&mut self, version: &Version, summary: &Summary) -> Result<(), Text> {
        self.stamp = self.backend.now().max(self.stamp.saturating_add(1));
        self.backend.write(&Entry {
            name: self.name.clone(),
            group: self.group.clone(),
            summary: Summary { saved_at: self.stamp, bytes: Some(version.text.len()), ..summary.clone() },
            text: version.text.to_string(),
        })?;
        self.own.insert(digest(&version.text), LastInput::of(&version.recording));
        self.previous = None;
        let before = std::mem::replace(&mut self.standing, Standing::Written(version.clone()));
        if !matches!(before, Standing::Written(_)) {
            self.remove_earlier_states(version);
        }
        Ok(())
    }

    /// Removes this window's other entries that `version` continues, as after a return to a branch.
    fn remove_earlier_states(&mut self, version: &Version) {
        for entry in self.backend.entries(Some(&self.group)) {
            // There is an entry for each undo, and parsing them all would make the next one slower still.
            if entry.name != self.name
                && let Some(last_input) = self.own.get(&digest(&entry.text))
                && last_input.as_ref().is_none_or(|input| input.is_in(&version.recording))
                && self.is_continued(&entry, version)
            {
                self.backend.remove(&entry.name);
                self.kept.retain(|name| *name != entry.name);
            }
        }
    }
}

fn digest(text: &str) -> u64 {
    let mut digest = Fingerprint::new();
    digest.fold_hash(text);
    digest.as_u64()
}
