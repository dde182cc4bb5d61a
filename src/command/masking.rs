//! Keeps the confidential values of this command's inputs out of its log and its reports.
//!
//! Everything that is printed or written as a report passes through [`mask`], so a new output needs no further care.

use crate::confidential::ConfidentialValues;
use crate::session::Usage;
use std::borrow::Cow;
use std::sync::{LazyLock, PoisonError, RwLock};

static VALUES: LazyLock<RwLock<ConfidentialValues>> = LazyLock::new(RwLock::default);

pub fn add(values: &ConfidentialValues) {
    VALUES.write().unwrap_or_else(PoisonError::into_inner).extend(values);
}

/// Adds what the commands of a run have used. Only one thread may do so, or a report would depend on their timing.
pub fn add_usage(usage: &Usage) {
    usage.add_to(&mut VALUES.write().unwrap_or_else(PoisonError::into_inner));
}

pub fn mask(text: &str) -> Cow<'_, str> {
    VALUES.read().unwrap_or_else(PoisonError::into_inner).mask_output(text)
}

/// Like [`mask`], also for what one run alone has used.
pub fn mask_with<'a>(usage: &Usage, text: &'a str) -> Cow<'a, str> {
    if !usage.has_confidential() {
        return mask(text);
    }
    let mut values = VALUES.read().unwrap_or_else(PoisonError::into_inner).clone();
    usage.add_to(&mut values);
    values.mask_output(text)
}
