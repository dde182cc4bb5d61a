//! Knows the confidential values of a run, and removes them from what is written for others.
//!
//! A distinctive value is replaced wherever it stands, in any of its [`spellings`]. A common one, such as `1` or
//! `postgres`, is replaced only where it stands as a [credential](credentials). See docs/reference/passwords.md.

pub(crate) mod credentials;
mod settings;
mod spellings;
#[cfg(test)]
mod tests;

use aho_corasick::{AhoCorasick, MatchKind};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::sync::OnceLock;

/// What a report shows in place of a value.
const MASK: &str = "***";
/// Any shorter value is common.
const MIN_DISTINCTIVE_CHARS: usize = 6;
/// A number or a plain word of up to this length is common too.
const MAX_PLAIN_CHARS: usize = 8;
/// How much of a value is looked for before an ellipsis, in bytes.
const TRUNCATED_BYTES: Range<usize> = 4..200;

/// Whether a value could be in a report for another reason.
pub(crate) fn is_common(value: &str) -> bool {
    let length = value.chars().count();
    let is_number = value.chars().all(|c| c.is_ascii_digit());
    let is_word = value.chars().all(char::is_alphabetic) && !value.chars().skip(1).any(char::is_uppercase);
    length < MIN_DISTINCTIVE_CHARS || (length <= MAX_PLAIN_CHARS && (is_number || is_word))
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

/// Whether a value is confidential for certain, or only because of the file that it is in.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    File,
    Credential,
}

#[derive(Clone)]
struct Known {
    placeholder: String,
    evidence: Evidence,
    is_common: bool,
}

/// A place in a text, and the known value that stands there.
type Occurrence<'a> = (Range<usize>, &'a Known);

#[derive(Clone)]
struct Searcher {
    automaton: AhoCorasick,
    /// The value of each pattern.
    values: Vec<String>,
}

#[derive(Clone, Default)]
pub struct ConfidentialValues {
    known: BTreeMap<String, Known>,
    /// The number of each value of each name, from 1.
    numbers: BTreeMap<String, BTreeMap<String, usize>>,
    /// Finds the distinctive values. It is built at the first search after a change.
    searcher: OnceLock<Searcher>,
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

    /// Adds the value of a variable, if its name or the value itself shows a credential.
    pub(crate) fn add_variable(&mut self, name: &str, value: &str) {
        if settings::is_credential(name, value) {
            self.add(name, value, Evidence::Credential);
        }
        self.add_credentials(value);
    }

    /// Adds the credentials in a command, a script or a configuration.
    pub(crate) fn add_credentials(&mut self, text: &str) {
        for credential in credentials::find(text) {
            self.add(credential.name, &text[credential.value], Evidence::Credential);
        }
    }

    /// Adds all values of an env file, a secret or a key, except those that describe a deployment, such as a tag.
    pub(crate) fn add_file(&mut self, name: &str, text: &str) {
        for setting in settings::find(text) {
            self.add(setting.name.unwrap_or(name), &text[setting.value], setting.evidence);
        }
        self.add_credentials(text);
    }

    /// Like [`Self::add_file`], for a file that may hold nothing confidential.
    pub(crate) fn add_doubtful_file(&mut self, name: &str, text: &str) {
        for setting in settings::find(text) {
            self.add(setting.name.unwrap_or(name), &text[setting.value], Evidence::File);
        }
    }

    fn add(&mut self, name: &str, value: &str, evidence: Evidence) {
        let is_common = is_common(value);
        if value.is_empty() || has_placeholder(value) || (is_common && evidence == Evidence::File) {
            return;
        }
        if let Some(known) = self.known.get_mut(value) {
            known.evidence = known.evidence.max(evidence);
            return;
        }
        let name = name.replace(|c: char| !c.is_ascii_alphanumeric() && c != '_', "-");
        let placeholder = self.placeholder(name.trim_matches('-'), value);
        self.known.insert(value.to_owned(), Known { placeholder, evidence, is_common });
        self.searcher.take();
    }

    pub(crate) fn without_common(mut self) -> Self {
        self.known.retain(|_, known| !known.is_common);
        self
    }

    pub(crate) fn extend(&mut self, other: &Self) {
        for (value, known) in &other.known {
            if !self.known.contains_key(value) {
                self.known.insert(value.clone(), known.clone());
                self.searcher.take();
            }
        }
    }

    /// Takes note of texts that are not confidential. A value that they use too, such as the name of a stack, would garble
    /// a report, and hiding it would gain nothing. A credential stays confidential, but is common if it is also a name.
    pub(crate) fn allow_values_in<'a>(&mut self, texts: impl IntoIterator<Item = &'a str>) {
        let mut used = Vec::new();
        for text in texts {
            let found = self.distinctive_in(text);
            let credentials = if found.is_empty() { Vec::new() } else { credentials::find(text) };
            for (range, _) in found {
                if credentials.iter().all(|credential| !credential.value.contains(&range.start)) {
                    used.push((&text[range.clone()], is_name(text, range)));
                }
            }
        }
        for (value, is_name) in used {
            match self.known.get_mut(value) {
                Some(known) if known.evidence == Evidence::Credential => known.is_common |= is_name,
                _ => drop(self.known.remove(value)),
            }
        }
        self.searcher.take();
    }

    /// The text with `***` for each value. JSON, XML, HTML and CSV stay valid.
    pub(crate) fn mask<'a>(&self, text: &'a str) -> Cow<'a, str> {
        replace(text, self.masked_ranges(text).into_iter().map(|range| (range, MASK)))
    }

    /// What [`Self::mask`] replaces, in no particular order.
    pub(crate) fn masked_ranges(&self, text: &str) -> Vec<Range<usize>> {
        let whole = self.occurrences(text).into_iter().map(|(range, _)| range);
        whole.chain(self.truncated_in(text)).collect()
    }

    /// The text with a placeholder for each value. Equal values get the same one, so a client still matches its server.
    pub(crate) fn with_placeholders<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let mut found = self.occurrences(text);
        // A secret may consist of a common value alone.
        let start = text.len() - text.trim_start().len();
        found.extend(self.known.get(text.trim()).map(|known| (start..text.trim_end().len(), known)));
        replace(text, found.into_iter().map(|(range, known)| (range, known.placeholder.as_str())))
    }

    /// Whether `text` has a value that `other` lacks.
    pub(crate) fn has_more_than(&self, text: &str, other: &str) -> bool {
        let others = self.occurrences(other);
        self.occurrences(text).iter().any(|(_, known)| others.iter().all(|(_, it)| it.placeholder != known.placeholder))
    }

    fn occurrences(&self, text: &str) -> Vec<Occurrence<'_>> {
        let mut found = self.distinctive_in(text);
        let common = Vec::from_iter(self.known.iter().filter(|(_, known)| known.is_common));
        if common.is_empty() {
            return found;
        }
        for Range { start, end } in credentials::find(text).into_iter().map(|credential| credential.value) {
            // In a report, markup or an escape may follow the value.
            let is_here = |value: &str| {
                text[start..end]
                    .strip_prefix(value)
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with(['<', '\\', '&', '%', ',']))
            };
            let value = common.iter().find(|(value, _)| is_here(value));
            found.extend(value.map(|(value, known)| (start..start + value.len(), *known)));
        }
        found
    }

    fn distinctive_in(&self, text: &str) -> Vec<Occurrence<'_>> {
        if self.known.is_empty() {
            return Vec::new();
        }
        let Searcher { automaton, values } = self.searcher.get_or_init(|| self.build_searcher());
        let matches = automaton.find_iter(text).filter(|found| !is_own_number(text, found.range()));
        matches.map(|found| (found.range(), &self.known[&values[found.pattern()]])).collect()
    }

    fn build_searcher(&self) -> Searcher {
        let mut patterns = Vec::new();
        let mut values = Vec::new();
        for (value, _) in self.known.iter().filter(|(_, known)| !known.is_common) {
            for spelling in spellings::of(value) {
                patterns.push(spelling);
                values.push(value.clone());
            }
        }
        let automaton = AhoCorasick::builder().match_kind(MatchKind::LeftmostLongest).build(patterns);
        Searcher { automaton: automaton.expect("the limits of files are far below those of the automaton"), values }
    }

    /// The beginnings of values that a table or a message has cut short.
    fn truncated_in(&self, text: &str) -> Vec<Range<usize>> {
        if self.known.is_empty() {
            return Vec::new();
        }
        let begins_value = |part: &str| {
            let next = self.known.range::<str, _>((std::ops::Bound::Included(part), std::ops::Bound::Unbounded)).next();
            next.is_some_and(|(value, known)| !known.is_common && value.starts_with(part))
        };
        let longest_before = |(end, _): (usize, &str)| {
            let mut ranges = TRUNCATED_BYTES.rev().filter_map(|length| Some(end.checked_sub(length)?..end));
            ranges.find(|range| text.get(range.clone()).is_some_and(begins_value))
        };
        text.match_indices('…').chain(text.match_indices("...")).filter_map(longest_before).collect()
    }
}

/// Whether a match is a word that names an image or an object, as in `wordpress:6`, `shop_wordpress` or `wordpress.1`.
fn is_name(text: &str, range: Range<usize>) -> bool {
    let is_introduced = ["_", "/", "image: ", "--name "].iter().any(|start| text[..range.start].ends_with(start));
    let is_continued = text[range.end..].starts_with([':', '_', '.', '/']);
    text[range].chars().all(|c| c.is_lowercase() || c == '_') && (is_introduced || is_continued)
}

/// Whether a match of digits is part of a longer number, or a number of a JSON report.
fn is_own_number(text: &str, range: Range<usize>) -> bool {
    let before = &text[..range.start];
    let is_digit = |c: char| c.is_ascii_digit();
    text[range.clone()].chars().all(is_digit)
        && (before.ends_with(is_digit) || before.trim_end().ends_with("\":") || text[range.end..].starts_with(is_digit))
}

/// Ranges that overlap get the replacement of the first, or of the longer.
fn replace<'a, 'b>(text: &'a str, replacements: impl Iterator<Item = (Range<usize>, &'b str)>) -> Cow<'a, str> {
    let mut replacements = Vec::from_iter(replacements);
    if replacements.is_empty() {
        return text.into();
    }
    replacements.sort_by_key(|(range, _)| (range.start, std::cmp::Reverse(range.end)));
    let mut replaced = String::new();
    let mut done = 0;
    for (range, replacement) in replacements {
        if range.start >= done {
            replaced += &text[done..range.start];
            replaced += replacement;
        }
        done = done.max(range.end);
    }
    replaced += &text[done..];
    replaced.into()
}
