//! The browser back end: a copy of the page's local storage, which a worker cannot reach.
//!
//! The page applies each [`Write`] only if the key still has the old value. Otherwise it sends a fresh copy, and the save
//! is repeated. No name holds the latest entry, so each write either continues an entry or creates one.

use super::{Backend, Entry, Group, Summary};
use crate::i18n::Text;
use crate::lesson::Flow;
use crate::lesson::progress::State;
use serde::{Deserialize, Serialize};
use std::cell::RefCell;
use std::collections::BTreeMap;

const LAB_PREFIX: &str = "lab:";

/// A key, its old value and its new one.
pub(crate) type Write = (String, Option<String>, Option<String>);

/// The value of a `lab:ID` key. `SavedLab` in `web/src/storage.ts` is the same type.
#[derive(Serialize, Deserialize)]
struct SavedLab {
    id: String,
    recording: String,
    #[serde(flatten)]
    summary: Summary,
}

pub(crate) struct LocalStorage {
    items: RefCell<BTreeMap<String, String>>,
    writes: RefCell<Vec<Write>>,
    /// Starts the ids of this tab's new entries.
    random: String,
    now: fn() -> f64,
}

impl LocalStorage {
    /// `items` are the labs and the progress by key. `now` gives milliseconds since the Unix epoch.
    pub(crate) fn new(items: BTreeMap<String, String>, random: String, now: fn() -> f64) -> Self {
        Self { items: items.into(), writes: RefCell::default(), random, now }
    }

    pub(crate) fn refresh(&self, items: BTreeMap<String, String>) {
        self.items.replace(items);
    }

    /// The command history that the page keeps under this key.
    pub(crate) fn history(&self, key: &str) -> Vec<String> {
        self.items.borrow().get(key).and_then(|json| serde_json::from_str(json).ok()).unwrap_or_default()
    }

    /// The writes that the page must apply, in order.
    pub(crate) fn take_writes(&self) -> Vec<Write> {
        self.writes.take()
    }

    fn set(&self, key: String, value: Option<String>) {
        let mut items = self.items.borrow_mut();
        let old = match &value {
            Some(value) => items.insert(key.clone(), value.clone()),
            None => items.remove(&key),
        };
        self.writes.borrow_mut().push((key, old, value));
    }
}

impl Backend for LocalStorage {
    fn entries(&self, group: Option<&Group>) -> Vec<Entry> {
        let items = self.items.borrow();
        let entries = items.keys().filter_map(|key| self.read(key.strip_prefix(LAB_PREFIX)?).ok()?);
        entries.filter(|entry| group.is_none_or(|group| *group == entry.group)).collect()
    }

    /// Invalid JSON does not tell its lesson, so it counts as a lab.
    fn unreadable(&self, group: Option<&Group>) -> Vec<Entry> {
        if matches!(group, Some(Group::Attempts(_))) {
            return Vec::new();
        }
        let remnant = |(key, json): (&String, &String)| {
            let name = key.strip_prefix(LAB_PREFIX)?;
            self.read(name).err()?;
            Some(Entry { name: name.to_owned(), group: Group::Labs, summary: Summary::default(), text: json.clone() })
        };
        self.items.borrow().iter().filter_map(remnant).collect()
    }

    fn read(&self, name: &str) -> Result<Option<Entry>, Text> {
        let items = self.items.borrow();
        let Some(json) = items.get(&format!("{LAB_PREFIX}{name}")) else { return Ok(None) };
        let SavedLab { recording, summary, .. } =
            serde_json::from_str(json).map_err(|error| Text::Verbatim(error.to_string()))?;
        let group = summary.lesson.clone().map_or(Group::Labs, Group::Attempts);
        Ok(Some(Entry { name: name.to_owned(), group, summary, text: recording }))
    }

    fn write(&self, entry: &Entry) -> Result<(), Text> {
        let lab = SavedLab { id: entry.name.clone(), recording: entry.text.clone(), summary: entry.summary.clone() };
        let json = serde_json::to_string(&lab).map_err(|error| Text::Verbatim(error.to_string()))?;
        self.set(format!("{LAB_PREFIX}{}", entry.name), Some(json));
        Ok(())
    }

    fn remove(&self, name: &str) {
        self.set(format!("{LAB_PREFIX}{name}"), None);
    }

    fn latest_name(&self, _: &Group) -> Option<String> {
        None
    }

    fn free_name(&self, _: &Group) -> String {
        let items = self.items.borrow();
        let mut names = (1_u32..).map(|number| format!("{}{number}", self.random));
        names.find(|name| !items.contains_key(&format!("{LAB_PREFIX}{name}"))).expect("the sequence is endless")
    }

    fn save_progress(&self, flow: &Flow, summary: &Summary) -> Result<(), Text> {
        let key = format!("progress:{}:{}", flow.lesson.id, summary.student);
        let stored = self.items.borrow().get(&key).and_then(|word| serde_json::from_value(word.as_str().into()).ok());
        if summary.progress > stored.or(Some(State::New)) {
            self.set(key, serde_json::json!(summary.progress).as_str().map(str::to_owned));
        }
        Ok(())
    }

    fn now(&self) -> u64 {
        (self.now)() as u64
    }
}
