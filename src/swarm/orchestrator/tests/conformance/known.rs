//! Accepted differences between replays and recordings. Each is a random outcome that happened to be equal in all ten
//! recorded runs. The test fails if one occurs with too many seeds for that to be plausible, or no longer occurs. The
//! list may only shrink.

use std::collections::BTreeSet;

/// An accepted difference.
#[derive(Debug)]
pub struct KnownDifference {
    /// The recording's file stem.
    recording: &'static str,
    /// A substring of the difference's description.
    contains: &'static str,
    /// Why the difference can be attributed to randomness.
    #[allow(dead_code, reason = "for those who read the list")]
    evidence: &'static str,
}

/// Maximum number of the 16 seeds that may show a known difference. Ten runs would miss a more frequent outcome with a
/// probability below 1 %.
pub const MAX_OCCURRENCES: u64 = 5;

const KNOWN: &[KnownDifference] = &[
    KnownDifference {
        recording: "30-update-fails-rollback",
        contains: "mid: state_multiset",
        evidence: "Two independent chances, each recorded on both sides: the rollback takes the slot in hand first (8 of \
                   10) or the one that has failed (2); the checkpoint, 56 ms after the failure, comes 1 to 5 ms after the \
                   placement (8) or before it (2). Both rarer ones together were met in none of the ten.",
    },
    KnownDifference {
        recording: "33-max-failure-ratio",
        contains: " e",
        evidence: "Service e fails in slot 1 only, one of four. In none of the ten runs was that slot the first that the \
                   update took, which has a chance of 0.75^10 = 6 %; where it is, the update pauses one slot earlier.",
    },
    KnownDifference {
        recording: "42-task-history",
        contains: "placement",
        evidence: "After five failures on each of its two nodes they tie at every other placement. A Go map of two entries \
                   begins with the first of them seven times in eight (`Ties`), at 3 s 9 of 10; at 6 s and 9 s all ten runs \
                   began so, which has a chance of 0.875^10 = 26 % each.",
    },
];

/// The index of the entry that matches a difference.
pub fn find(recording: &str, difference: &str) -> Option<usize> {
    KNOWN.iter().position(|known| known.recording == recording && difference.contains(known.contains))
}

/// The entries that matched no difference.
pub fn unmatched(matched: &BTreeSet<usize>) -> impl Iterator<Item = &'static KnownDifference> {
    KNOWN.iter().enumerate().filter(|(index, _)| !matched.contains(index)).map(|(_, known)| known)
}
