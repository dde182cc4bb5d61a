//! Recognises swarmlab's own wording, which includes Docker's. It is public, and masking it would garble a report.
//!
//! `build.rs` collects the words and the pairs of words in every message, template and string literal, so a new text needs
//! no care.

mod phrases;

pub(super) use phrases::words;

/// The sorted hashes of those phrases.
static PHRASES: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/phrases"));

/// How many bytes of punctuation may surround a phrase. More could be a password with a letter in it.
const MAX_PUNCTUATION: usize = 2;

/// Whether a text is one of our words, or each of its words follows the previous one somewhere in our wording.
pub(super) fn is_own(text: &str) -> bool {
    let mut words = words(text);
    let Some(first) = words.next() else { return false };
    let mut last = first.clone();
    for word in words {
        if !phrases::pair(text, &last, &word).is_some_and(is_known) {
            return false;
        }
        last = word;
    }
    first.start + (text.len() - last.end) <= MAX_PUNCTUATION && (first != last || is_known(&text[first]))
}

fn is_known(phrase: &str) -> bool {
    PHRASES.as_chunks().0.binary_search_by_key(&phrases::hash(phrase), |bytes| u64::from_le_bytes(*bytes)).is_ok()
}
