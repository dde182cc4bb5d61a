//! Decides which of the known values are public after all, and finds the others in a text.
//!
//! A value is found whole, in any of its [`spellings`] or in Base64. So are its words and any [`FRAGMENT_BYTES`] of it,
//! because a script may cut it apart, and a table or a tool may shorten or wrap it.

use super::key_set::KeySet;
use super::patterns::Patterns;
use super::public::PublicText;
use super::{ConfidentialValues, Evidence, Known, credentials, is_common, spellings, wording};
use base64::alphabet;
use base64::engine::{Engine as _, GeneralPurpose, general_purpose};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

const FRAGMENT_BYTES: usize = 8;
/// How much of a value is looked for before an ellipsis, in bytes.
const TRUNCATED_BYTES: Range<usize> = 4..200;
/// The Base64 of the shortest value that is not common.
const MIN_BASE64_BYTES: usize = 8;
/// Decodes a piece of a longer text too.
const BASE64: GeneralPurpose =
    GeneralPurpose::new(&alphabet::STANDARD, general_purpose::NO_PAD.with_decode_allow_trailing_bits(true));
/// Takes the place of a piece of a value.
const PART_PLACEHOLDER: &str = "value-0-of-part";

/// A place in a text, and the placeholder of what stands there.
pub(super) type Occurrence<'a> = (Range<usize>, &'a str);

/// Where a value is replaced.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    Everywhere,
    /// Only where it stands as a credential, because it could be in a report for another reason.
    InPlace,
    Nowhere,
}

/// A known value, or a word of one.
struct Value {
    text: Arc<str>,
    placeholder: Arc<str>,
    evidence: Evidence,
    scope: Scope,
}

pub(super) struct Searcher {
    values: Vec<Value>,
    /// The indices of those that are replaced in place, by their texts.
    in_place: BTreeMap<Arc<str>, usize>,
    patterns: Patterns,
    /// Those of credentials, and those of other values.
    fragments: [KeySet<FRAGMENT_BYTES>; 2],
}

impl Searcher {
    pub fn new(source: &ConfidentialValues) -> Self {
        let mut values = values_and_words(&source.known);
        let files = source.public_files.difference(&source.confidential_files);
        let files = Vec::from_iter(files.map(|text| PublicText::new(text)));
        let uses = Vec::from_iter(source.uses.iter().map(|text| PublicText::new(text)));
        let mut patterns = Vec::new();
        for (index, value) in values.iter().enumerate().filter(|(_, value)| value.scope == Scope::Everywhere) {
            if value.evidence == Evidence::Line {
                patterns.push(((*value.text).into(), index));
            } else {
                patterns.extend(spellings::of(&value.text).into_iter().map(|text| (text.into(), index)));
            }
        }
        let patterns = Patterns::new(patterns);
        for text in files.iter().chain(&uses) {
            publish(text, &patterns, &mut values);
        }
        let mut patterns = patterns.into_vec();
        patterns.retain(|(_, index)| values[*index].scope == Scope::Everywhere);

        let fragments = [Evidence::Credential, Evidence::File].map(|evidence| {
            let spellings = patterns.iter().filter(|(_, index)| values[*index].evidence == evidence);
            let mut set = KeySet::from_iter(spellings.flat_map(|(text, _)| text.as_bytes().array_windows()));
            let texts = files.iter().chain(uses.iter().filter(|_| evidence != Evidence::Credential));
            let public = texts.flat_map(|text| text.keys_of(&set));
            let common = common_words(&values).filter_map(|word| word.as_bytes().try_into().ok());
            set.remove(&public.chain(common).collect());
            set
        });
        let in_place = values.iter().enumerate().filter(|(_, value)| value.scope == Scope::InPlace);
        let in_place = in_place.map(|(index, value)| (value.text.clone(), index)).collect();
        Self { values, in_place, patterns: Patterns::new(patterns), fragments }
    }

    /// The places of the values in a text, in no particular order. They may overlap.
    pub fn find(&self, text: &str) -> Vec<Occurrence<'_>> {
        let mut found = self.whole_values(text.as_bytes());
        found.retain(|(range, _)| !is_own_number(text, range));
        for range in self.fragment_runs(text.as_bytes()) {
            let range = within_markup(text, range);
            if !range.is_empty() && !is_own_number(text, &range) && !is_own_wording(text, &range) {
                found.push((range, PART_PLACEHOLDER));
            }
        }
        self.add_encoded(text, &mut found);
        self.add_in_place(text, &mut found);
        found
    }

    /// The placeholder of a common credential.
    pub fn in_place(&self, value: &str) -> Option<&str> {
        Some(&self.values[*self.in_place.get(value)?].placeholder)
    }

    /// The beginnings of values that a table or a message has cut short.
    pub fn truncated_in(&self, text: &str) -> Vec<Range<usize>> {
        let longest_before = |(end, _): (usize, &str)| {
            let mut ranges = TRUNCATED_BYTES.rev().filter_map(|length| Some(end.checked_sub(length)?..end));
            let range = ranges.find(|range| text.get(range.clone()).is_some_and(|it| self.patterns.has_start(it)))?;
            Some(range).filter(|range| !is_own_wording(text, range))
        };
        text.match_indices('…').chain(text.match_indices("...")).filter_map(longest_before).collect()
    }

    fn whole_values(&self, text: &[u8]) -> Vec<Occurrence<'_>> {
        let mut found = Vec::new();
        let mut at = 0;
        while at < text.len() {
            let Some((length, value)) = self.patterns.prefixes_of(&text[at..]).next() else {
                at += 1;
                continue;
            };
            found.push((at..at + length, &*self.values[value].placeholder));
            at += length;
        }
        found
    }

    /// The stretches that overlapping fragments cover.
    fn fragment_runs(&self, text: &[u8]) -> Vec<Range<usize>> {
        let mut runs: Vec<Range<usize>> = Vec::new();
        for (at, window) in text.array_windows().enumerate() {
            if !self.fragments.iter().any(|set| set.contains(window)) {
                continue;
            }
            match runs.last_mut() {
                Some(last) if at < last.end => last.end = at + FRAGMENT_BYTES,
                _ => runs.push(at..at + FRAGMENT_BYTES),
            }
        }
        runs
    }

    /// Decodes whatever may be Base64, from each of the four places at which a group may start.
    fn add_encoded<'a>(&'a self, text: &str, found: &mut Vec<Occurrence<'a>>) {
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '+' && c != '/');
        for word in words.filter(|word| word.len() >= MIN_BASE64_BYTES) {
            for encoded in (0..4).map(|skipped| &word[skipped..]) {
                let start = encoded.as_ptr().addr() - text.as_ptr().addr();
                let decodable = encoded.len() - usize::from(encoded.len() % 4 == 1);
                let bytes = BASE64.decode(&encoded[..decodable]).unwrap_or_default();
                let fragments = self.fragment_runs(&bytes).into_iter().map(|range| (range, PART_PLACEHOLDER));
                for (range, placeholder) in self.whole_values(&bytes).into_iter().chain(fragments) {
                    found.push((start + range.start * 4 / 3..start + (range.end * 4).div_ceil(3), placeholder));
                }
            }
        }
    }

    fn add_in_place<'a>(&'a self, text: &str, found: &mut Vec<Occurrence<'a>>) {
        if self.in_place.is_empty() {
            return;
        }
        for Range { start, end } in credentials::find(text).into_iter().map(|credential| credential.value) {
            // In a report, markup or an escape may follow the value.
            let word = &text[start..end];
            let ends = word.match_indices(['<', '\\', '&', '%', ',']).map(|(at, _)| at).chain([word.len()]);
            found.extend(ends.rev().find_map(|length| Some((start..start + length, self.in_place(&word[..length])?))));
        }
    }
}

/// The known values, and their words that are neither common nor long enough to be a fragment.
fn values_and_words(known: &BTreeMap<Arc<str>, Known>) -> Vec<Value> {
    let mut values = Vec::new();
    for (text, Known { placeholder, evidence, is_common, .. }) in known {
        let scope = if *is_common { Scope::InPlace } else { Scope::Everywhere };
        values.push(Value { text: text.clone(), placeholder: placeholder.clone(), evidence: *evidence, scope });
        if *is_common || *evidence == Evidence::Line {
            continue;
        }
        for word in wording::words(text).map(|word| &text[word]) {
            if word.len() < FRAGMENT_BYTES && !super::is_public(word) && !known.contains_key(word) {
                let placeholder = PART_PLACEHOLDER.into();
                values.push(Value { text: word.into(), placeholder, evidence: Evidence::File, scope });
            }
        }
    }
    values
}

fn common_words(values: &[Value]) -> impl Iterator<Item = &str> {
    let texts = values.iter().filter(|value| value.evidence != Evidence::Line).map(|value| &*value.text);
    texts.flat_map(|text| wording::words(text).map(|word| &text[word])).filter(|word| is_common(word))
}

/// Stops hiding the values that a public text has. A credential stays hidden, but only in place if it is a name too.
fn publish(public: &PublicText<'_>, patterns: &Patterns, values: &mut [Value]) {
    for at in 0..public.text.len() {
        for (length, index) in patterns.prefixes_of(&public.text.as_bytes()[at..]) {
            let (value, place) = (&mut values[index], at..at + length);
            if !public.publishes(&place) {
                continue;
            }
            if value.evidence != Evidence::Credential {
                value.scope = Scope::Nowhere;
            } else if public.is_name(&place) {
                value.scope = Scope::InPlace;
            }
        }
    }
}

/// Whether a match of digits is part of a longer number.
fn is_own_number(text: &str, range: &Range<usize>) -> bool {
    let is_digit = |c: char| c.is_ascii_digit();
    text[range.clone()].chars().all(is_digit)
        && (text[..range.start].ends_with(is_digit) || text[range.end..].starts_with(is_digit))
}

/// Whether a match is our own wording, by itself or with the rest of its first and last word.
fn is_own_wording(text: &str, range: &Range<usize>) -> bool {
    let start = text[..range.start].trim_end_matches(char::is_alphanumeric).len();
    let end = text.len() - text[range.end..].trim_start_matches(char::is_alphanumeric).len();
    wording::is_own(&text[range.clone()]) || wording::is_own(&text[start..end])
}

/// Adjusts a run of fragments so that replacing it splits no character or entity, and removes no quote or bracket of a format.
fn within_markup(text: &str, run: Range<usize>) -> Range<usize> {
    let start = text.floor_char_boundary(run.start);
    let run = text[start..text.ceil_char_boundary(run.end)].trim_end_matches(['"', '<', '&', '\\', '/']);
    let end = start + run.len();
    let start = end - run.trim_start_matches(['"', '>']).len();
    let before_name = text[..start].trim_end_matches(|c: char| c.is_ascii_lowercase());
    let is_in_entity = text[start..].trim_start_matches(|c: char| c.is_ascii_lowercase()).starts_with(';');
    before_name.strip_suffix('&').filter(|_| is_in_entity).map_or(start, str::len)..end
}
