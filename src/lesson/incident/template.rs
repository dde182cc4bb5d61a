//! Placeholders such as `%api%` in the commands, conditions and texts of an incident's definitions.

use crate::i18n::{Locale, Text};
use crate::lesson::translations::{Translations, closest};
use std::collections::BTreeMap;
use std::ops::Range;

/// Values by placeholder name.
pub(super) type Variables = BTreeMap<String, String>;

/// The placeholders that every incident defines.
pub(super) const CLUSTER_VARIABLES: [&str; 7] =
    ["hosts", "managers", "other_managers", "majority", "workers", "db_node", "node"];

/// Those that list several hosts.
const HOST_LISTS: [&str; 5] = ["hosts", "managers", "other_managers", "majority", "workers"];

/// The name and the range of each placeholder. A name has at least two characters, so `%s%N` is none.
pub(super) fn placeholders(text: &str) -> Vec<(&str, Range<usize>)> {
    let (mut found, mut at) = (Vec::new(), 0);
    while let Some(start) = text[at..].find('%').map(|offset| at + offset) {
        let rest = &text[start + 1..];
        let length = rest.find(|c: char| !c.is_ascii_lowercase() && c != '_').unwrap_or(rest.len());
        at = start + 1;
        if length >= 2 && rest[length..].starts_with('%') {
            at += length + 1;
            found.push((&rest[..length], start..at));
        }
    }
    found
}

/// Replaces every placeholder with `value(name)`, or keeps it if that is `None`.
pub(super) fn replace<'v>(text: &str, value: impl Fn(&str) -> Option<&'v str>) -> String {
    let (mut filled, mut at) = (String::new(), 0);
    for (name, range) in placeholders(text) {
        if let Some(value) = value(name) {
            filled.extend([&text[at..range.start], value]);
            at = range.end;
        }
    }
    filled + &text[at..]
}

pub(super) fn fill(text: &str, variables: &Variables) -> String {
    replace(text, |name| variables.get(name).map(String::as_str))
}

pub(super) fn fill_all(lines: &[String], variables: &Variables) -> Vec<String> {
    lines.iter().map(|line| fill(line, variables)).collect()
}

/// Fills a sentence. Outside backticks, hosts are listed as "m2 and m3".
fn fill_prose(text: &str, variables: &Variables, locale: Locale) -> String {
    let mut prose = variables.clone();
    for (_, hosts) in prose.iter_mut().filter(|(name, _)| HOST_LISTS.contains(&name.as_str())) {
        *hosts = Text::list(&hosts.split(' ').collect::<Vec<_>>()).render(locale);
    }
    let parts = text.split('`').zip([&prose, variables].into_iter().cycle());
    parts.map(|(part, variables)| fill(part, variables)).collect::<Vec<_>>().join("`")
}

/// A text in one or more languages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Phrase(pub(super) Translations<String>);

impl Phrase {
    /// The text in this language, or else in the closest one.
    pub(crate) fn get(&self, locale: Locale) -> &str {
        closest(&self.0, locale).map_or("", String::as_str)
    }

    pub(super) fn filled(&self, variables: &Variables) -> Self {
        Self(self.0.iter().map(|(locale, text)| (*locale, fill_prose(text, variables, *locale))).collect())
    }
}
