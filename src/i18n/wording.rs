//! The wordings of earlier releases, which are kept in `locales/earlier/`.
//!
//! They render only the messages that were really printed. Nothing computes what an earlier release would have answered.

use super::Locale;

/// Newest first.
const EARLIER: [Locale; 6] = [
    Locale::LAST_RELEASE,
    Locale::BEFORE_LAST_RELEASE,
    Locale::of_release("en-2a8c478"),
    Locale::of_release("en-f45fd38"),
    Locale::of_release("en-dde44de"),
    Locale::LEGACY,
];

/// The wordings that the checks and filters of a file may match.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Wording {
    /// The file has `wording = "current"`.
    Current,
    /// The file may have been written for any release.
    #[default]
    Any,
}

impl Wording {
    /// The catalogues to try if the printed text does not match.
    pub(crate) fn fallbacks(self) -> &'static [Locale] {
        match self {
            Self::Current => &[],
            Self::Any => &EARLIER,
        }
    }
}
