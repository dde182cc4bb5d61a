//! Finds whole values in a text, with time and memory in proportion to their length.

use super::key_set::KeySet;

/// A shorter pattern is never found.
const HEAD_BYTES: usize = 4;

/// Texts, each with the index of the value that it spells.
#[derive(Default)]
pub(super) struct Patterns {
    sorted: Vec<(Box<str>, usize)>,
    heads: KeySet<HEAD_BYTES>,
}

impl Patterns {
    pub fn new(mut patterns: Vec<(Box<str>, usize)>) -> Self {
        patterns.sort_unstable();
        let heads = patterns.iter().filter_map(|(text, _)| text.as_bytes().first_chunk()).collect();
        Self { sorted: patterns, heads }
    }

    pub fn into_vec(self) -> Vec<(Box<str>, usize)> {
        self.sorted
    }

    /// The length and the value of each pattern with which `text` starts, the longest first.
    pub fn prefixes_of<'a>(&'a self, mut text: &'a [u8]) -> impl Iterator<Item = (usize, usize)> {
        let is_possible = text.first_chunk().is_some_and(|head| self.heads.contains(head));
        let mut candidates = if is_possible { &self.sorted[..] } else { &[] };
        std::iter::from_fn(move || {
            loop {
                // A prefix of the text sorts before it, and is also a prefix of whatever sorts between the two.
                let count = candidates.partition_point(|(pattern, _)| pattern.as_bytes() <= text);
                let ((pattern, value), earlier) = candidates[..count].split_last()?;
                candidates = earlier;
                let shared = pattern.bytes().zip(text).take_while(|(own, other)| own == *other).count();
                text = &text[..shared];
                if shared == pattern.len() {
                    return Some((shared, *value));
                }
            }
        })
    }

    /// Whether a pattern starts with `text`.
    pub fn has_start(&self, text: &str) -> bool {
        let next = self.sorted.partition_point(|(pattern, _)| **pattern < *text);
        self.sorted.get(next).is_some_and(|(pattern, _)| pattern.starts_with(text))
    }
}
