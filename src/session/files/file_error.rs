//! Translates why `put` or `save` failed. Front ends give the reason in English, because a recording stores it.

use crate::i18n::{Text, t};

/// The message for a reason. Text of the operating system, and a reason that is not known here, stay as they are.
pub(crate) fn file_error(reason: &str) -> Text {
    if let Some(error) = reason.strip_prefix("read failed: ") {
        return t!(file_read_failed, error);
    }
    if let Some(error) = reason.strip_prefix("write failed: ") {
        return t!(store_write_failed, error);
    }
    let known = [t!(folder_put_not_typed), t!(file_not_dropped), t!(file_not_found)];
    known.into_iter().find(|text| text.to_string() == reason).unwrap_or_else(|| reason.into())
}
