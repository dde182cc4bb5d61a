//! Knows the confidential values of a run, and removes them from what is written for others.
//!
//! Every value of an env file or a secret is confidential, whatever its name, until something shows that it is public: it
//! is [common](is_common), it is our own [`wording`], a public file spells it out, or the deployment
//! [uses](ConfidentialValues::add_use) it. A [credential](credentials) outranks all that, but a common one, such as `1` or
//! `postgres`, is replaced only where it stands as a credential.
//!
//! What is replaced does not depend on the order in which values and public texts were added. See
//! docs/reference/passwords.md.

pub(crate) mod credentials;
mod json;
mod key_set;
mod patterns;
mod public;
mod search;
mod settings;
mod spellings;
#[cfg(test)]
mod tests;
mod wording;

use search::{Occurrence, Searcher};
use settings::Sentences;
pub(crate) use settings::is_env_file;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

/// What a report shows in place of a value.
const MASK: &str = "***";
/// Any shorter value is common.
const MIN_DISTINCTIVE_CHARS: usize = 6;
/// A number or a plain word of up to this length is common too.
const MAX_PLAIN_CHARS: usize = 8;

/// Whether a value could be in a report for another reason.
pub(crate) fn is_common(value: &str) -> bool {
    let length = value.chars().take(MAX_PLAIN_CHARS + 1).count();
    if length > MAX_PLAIN_CHARS {
        return false;
    }
    let is_word = value.chars().all(char::is_alphabetic) && !value.chars().skip(1).any(char::is_uppercase);
    length < MIN_DISTINCTIVE_CHARS || is_word || is_number(value)
}

/// Whether a value is like `1234`, `1024MB`, `1m30s`, `8080:80` or `v1.4.2`.
fn is_number(value: &str) -> bool {
    let units = ["GB", "GiB", "KB", "MB", "MiB", "G", "K", "M", "gb", "kb", "mb", "ms", "g", "h", "k", "m", "s"];
    let number = units.iter().find_map(|unit| value.strip_suffix(unit)).unwrap_or(value);
    let mut parts = number.trim_start_matches('v').split(['.', ':', 'h', 'm']);
    parts.all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Whether a value is public without any further evidence.
fn is_public(value: &str) -> bool {
    is_common(value) || wording::is_own(value)
}

/// Whether a text has a value that [`ConfidentialValues::placeholder`] has returned.
pub(crate) fn has_placeholder(text: &str) -> bool {
    text.contains("value-") && text.contains("-of-")
}

/// Whether a text is one such value, and nothing else.
pub(crate) fn is_placeholder(text: &str) -> bool {
    let Some((number, name)) = text.strip_prefix("value-").and_then(|rest| rest.split_once("-of-")) else {
        return false;
    };
    number.parse::<usize>().is_ok() && name.chars().all(|c| c.is_ascii_alphanumeric() || "_.-".contains(c))
}

/// Why a value is confidential, the weakest reason first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    /// It is a line of a file that may hold nothing but data. It is found only as a whole, because its pieces would be
    /// ordinary dates and numbers.
    Line,
    /// It is in a confidential file.
    File,
    Credential,
}

#[derive(Clone)]
struct Known {
    /// Its variable or its file.
    name: Arc<str>,
    placeholder: Arc<str>,
    evidence: Evidence,
    is_common: bool,
}

#[derive(Clone, Default)]
pub struct ConfidentialValues {
    known: BTreeMap<Arc<str>, Known>,
    /// The number of each value of each name, from 1.
    numbers: BTreeMap<String, BTreeMap<String, usize>>,
    public_files: BTreeSet<Arc<str>>,
    /// A run may use a file as a secret although it has looked public.
    confidential_files: BTreeSet<Arc<str>>,
    uses: BTreeSet<Arc<str>>,
    /// The variables that `--set` may assign, each as `NAME=` and its value.
    assignments: BTreeSet<(String, String)>,
    /// Built at the first search after a change.
    searcher: OnceLock<Arc<Searcher>>,
}

/// Shows no value.
impl fmt::Debug for ConfidentialValues {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} confidential values", self.known.len())
    }
}

impl ConfidentialValues {
    /// A harmless text for a value. The values of one name get distinct ones, so a changed value still restarts a service.
    pub(crate) fn placeholder(&mut self, name: &str, value: &str) -> String {
        let numbers = self.numbers.entry(name.to_owned()).or_default();
        let next = numbers.len() + 1;
        let number = numbers.entry(value.to_owned()).or_insert(next);
        format!("value-{number}-of-{name}")
    }

    /// What is written in place of a config that the model never reads, and whose passwords it thus cannot know. The size stays,
    /// because the time that a manager takes to restart depends on it.
    pub(crate) fn unread_config(&mut self, text: &str) -> String {
        let placeholder = self.placeholder("config", text);
        let padding = " ".repeat(text.len().saturating_sub(placeholder.len() + 1));
        if text.is_empty() { String::new() } else { format!("{placeholder}{padding}\n") }
    }

    fn is_empty(&self) -> bool {
        self.known.is_empty()
    }

    /// Adds the value of a variable, if its name or the value itself shows a credential.
    pub(crate) fn add_variable(&mut self, name: &str, value: &str) {
        credentials::in_variable(name, value).for_each(|(name, value)| self.add_credential(name, value));
    }

    /// Like [`Self::add_variable`], for one that reports quote as `NAME=VALUE`. If a command turns out to use its value as a
    /// credential, that is such a place too.
    pub(crate) fn add_assignment(&mut self, name: &str, value: &str) {
        self.add_variable(name, value);
        self.assignments.insert((format!("{name}="), value.to_owned()));
    }

    pub(crate) fn add_credential(&mut self, name: &str, value: &str) {
        self.add(name, value, Evidence::Credential);
    }

    /// Adds the credentials in a command, a script or a configuration.
    pub(crate) fn add_credentials(&mut self, text: &str) {
        for credential in credentials::find(text) {
            self.add_credential(credential.name, &text[credential.value]);
        }
    }

    /// Adds all values of a secret or an env file.
    pub(crate) fn add_secret(&mut self, name: &str, text: &str) {
        self.add_settings(name, text, Sentences::Values);
    }

    /// Like [`Self::add_secret`], for a file that only looks like one, and may be a server's configuration.
    pub(crate) fn add_file(&mut self, name: &str, text: &str) {
        self.add_settings(name, text, Sentences::Comments);
    }

    fn add_settings(&mut self, name: &str, text: &str, sentences: Sentences) {
        self.confidential_files.insert(text.into());
        for setting in settings::find(text, sentences) {
            self.add(setting.name.unwrap_or(name), setting.value, setting.evidence);
        }
        self.add_credentials(text);
        self.searcher.take();
    }

    /// Like [`Self::add_file`], for a file that may hold nothing confidential.
    pub(crate) fn add_doubtful_file(&mut self, name: &str, text: &str) {
        let name = Arc::<str>::from(placeholder_name(name));
        let placeholder = self.placeholder(&name, text).into();
        let line = Known { name: name.clone(), placeholder, evidence: Evidence::Line, is_common: false };
        for setting in settings::find(text, Sentences::Comments) {
            if setting.name.is_some() || setting.evidence == Evidence::Credential {
                self.add(setting.name.unwrap_or(&name), setting.value, Evidence::File);
            } else if !is_public(setting.value) {
                self.known.entry(setting.value.into()).or_insert_with(|| line.clone());
            }
        }
        self.searcher.take();
    }

    fn add(&mut self, name: &str, value: &str, evidence: Evidence) {
        let is_common = is_public(value);
        if value.is_empty() || has_placeholder(value) || (is_common && evidence != Evidence::Credential) {
            return;
        }
        match self.known.get_mut(value) {
            Some(known) if known.evidence >= evidence => return,
            Some(known) if known.evidence != Evidence::Line => known.evidence = evidence,
            _ => {
                let name = placeholder_name(name);
                let placeholder = self.placeholder(&name, value).into();
                self.known.insert(value.into(), Known { name: name.into(), placeholder, evidence, is_common });
            }
        }
        self.searcher.take();
    }

    /// Adds a text that others may read. Whatever it spells out is public, except where it stands as a credential.
    pub(crate) fn add_public(&mut self, text: &str) {
        if self.public_files.insert(text.into()) {
            self.searcher.take();
        }
    }

    /// Adds what describes a deployment: an image, a name, a host, a label, a constraint or a path.
    pub(crate) fn add_use(&mut self, text: &Arc<str>) {
        if self.uses.insert(text.clone()) {
            self.searcher.take();
        }
    }

    pub(crate) fn without_common(mut self) -> Self {
        self.known.retain(|_, known| !known.is_common);
        self.searcher.take();
        self
    }

    pub(crate) fn extend(&mut self, other: &Self) {
        for (value, known) in &other.known {
            if known.evidence == Evidence::Line {
                self.known.entry(value.clone()).or_insert_with(|| known.clone());
            } else {
                self.add(&known.name, value, known.evidence);
            }
        }
        self.public_files.extend(other.public_files.iter().cloned());
        self.confidential_files.extend(other.confidential_files.iter().cloned());
        self.uses.extend(other.uses.iter().cloned());
        self.assignments.extend(other.assignments.iter().cloned());
        self.searcher.take();
    }

    /// The text with `***` for each value. XML, HTML and CSV stay valid.
    pub(crate) fn mask<'a>(&self, text: &'a str) -> Cow<'a, str> {
        replace(text, self.masked_ranges(text).into_iter().map(|range| (range, MASK)))
    }

    /// Like [`Self::mask`], for a whole output of swarmlab. If it is JSON, its keys and numbers are ours.
    pub(crate) fn mask_output<'a>(&self, text: &'a str) -> Cow<'a, str> {
        if self.is_empty() || !json::is_json(text) {
            return self.mask(text);
        }
        let changes = json::rewritten(text, |string| self.mask(string));
        replace(text, changes.iter().map(|(range, literal)| (range.clone(), literal.as_str())))
    }

    /// Like [`Self::mask`], with a `*` for each character, so that a table or a screen keeps its layout.
    pub(crate) fn blank_out<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let blank = |range: Range<usize>| text[range].chars().map(|c| if c.is_control() { c } else { '*' }).collect();
        let ranges = merged(self.masked_ranges(text).into_iter().map(|range| (range, "")));
        let blanks: Vec<(Range<usize>, String)> =
            ranges.into_iter().map(|(range, _)| (range.clone(), blank(range))).collect();
        replace(text, blanks.iter().map(|(range, blank)| (range.clone(), blank.as_str())))
    }

    /// What [`Self::mask`] replaces, in no particular order.
    pub(crate) fn masked_ranges(&self, text: &str) -> Vec<Range<usize>> {
        let Some(searcher) = self.searcher() else { return Vec::new() };
        let mut ranges = Vec::from_iter(searcher.find(text).into_iter().map(|(range, _)| range));
        ranges.extend(searcher.truncated_in(text));
        for (start, value) in self.assignments.iter().filter(|(_, value)| searcher.in_place(value).is_some()) {
            let starts = text.match_indices(start).map(|(at, _)| at + start.len());
            ranges.extend(starts.filter(|at| text[*at..].starts_with(value)).map(|at| at..at + value.len()));
        }
        ranges
    }

    /// The text with a placeholder for each value. Equal values get the same one, so a client still matches its server.
    pub(crate) fn with_placeholders<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let Some(searcher) = self.searcher() else { return text.into() };
        let mut found = searcher.find(text);
        // A secret may consist of a common value alone.
        let start = text.len() - text.trim_start().len();
        found.extend(searcher.in_place(text.trim()).map(|placeholder| (start..text.trim_end().len(), placeholder)));
        replace(text, found.into_iter())
    }

    /// Whether `text` has a value that `other` lacks.
    pub(crate) fn has_more_than(&self, text: &str, other: &str) -> bool {
        let Some(searcher) = self.searcher() else { return false };
        searcher.find(text).into_iter().any(|(range, _)| !other.contains(&text[range]))
    }

    /// `None` if there is nothing to search for.
    fn searcher(&self) -> Option<&Searcher> {
        (!self.is_empty()).then(|| &**self.searcher.get_or_init(|| Searcher::new(self).into()))
    }
}

fn placeholder_name(name: &str) -> String {
    name.replace(|c: char| !c.is_ascii_alphanumeric() && c != '_', "-").trim_matches('-').to_owned()
}

/// Sorts places and joins those that overlap. They get the replacement of the first, or of the longer.
fn merged<'a>(places: impl Iterator<Item = Occurrence<'a>>) -> Vec<Occurrence<'a>> {
    let mut places = Vec::from_iter(places);
    places.sort_by_key(|(range, _)| (range.start, std::cmp::Reverse(range.end)));
    places.dedup_by(|(next, _), (kept, _)| {
        let overlaps = next.start < kept.end;
        if overlaps {
            kept.end = kept.end.max(next.end);
        }
        overlaps
    });
    places
}

fn replace<'a, 'b>(text: &'a str, replacements: impl Iterator<Item = Occurrence<'b>>) -> Cow<'a, str> {
    let replacements = merged(replacements);
    if replacements.is_empty() {
        return text.into();
    }
    let mut replaced = String::new();
    let mut done = 0;
    for (range, replacement) in replacements {
        replaced += &text[done..range.start];
        replaced += replacement;
        done = range.end;
    }
    replaced += &text[done..];
    replaced.into()
}
