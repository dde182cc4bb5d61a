//! Keeps the confidential values of this command's inputs out of its log and its reports.
//!
//! Everything that is printed or written as a report passes through [`mask`], so a new output needs no further care.

use crate::confidential::ConfidentialValues;
use std::borrow::Cow;
use std::sync::{LazyLock, PoisonError, RwLock};

static VALUES: LazyLock<RwLock<ConfidentialValues>> = LazyLock::new(RwLock::default);

pub fn add(values: &ConfidentialValues) {
    VALUES.write().unwrap_or_else(PoisonError::into_inner).extend(values);
}

pub fn mask(text: &str) -> Cow<'_, str> {
    VALUES.read().unwrap_or_else(PoisonError::into_inner).mask(text)
}
