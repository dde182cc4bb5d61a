//! Cuts a text into the phrases by which swarmlab's own wording is recognised. `build.rs` includes this file too.

use std::ops::Range;

/// Two words with more bytes between them are no phrase.
const MAX_GAP: usize = 3;

/// The runs of letters and digits.
pub(crate) fn words(text: &str) -> impl Iterator<Item = Range<usize>> {
    let start_of = |word: &str| word.as_ptr().addr() - text.as_ptr().addr();
    let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    words.map(move |word| start_of(word)..start_of(word) + word.len())
}

/// Two successive words with what separates them, if they are close enough.
pub(crate) fn pair<'a>(text: &'a str, first: &Range<usize>, second: &Range<usize>) -> Option<&'a str> {
    (second.start - first.end <= MAX_GAP).then(|| &text[first.start..second.end])
}

/// FNV-1a, which is the same in the build script and on every target. With 32 bits, one value in 50,000 would pass for a phrase.
pub(crate) fn hash(phrase: &str) -> u64 {
    phrase.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
}
