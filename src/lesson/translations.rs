//! A text of a course in each of its languages.

use crate::i18n::Locale;
use std::collections::BTreeMap;

pub type Translations<T> = BTreeMap<Locale, T>;

/// Falls back to English, then to any language that exists.
pub(super) fn closest<T>(translations: &Translations<T>, locale: Locale) -> Option<&T> {
    translations.get(&locale).or_else(|| translations.get(&Locale::ENGLISH)).or_else(|| translations.values().next())
}
