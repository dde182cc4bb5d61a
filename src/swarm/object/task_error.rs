//! The error in a task's status.

use crate::i18n::verbatim;
use crate::swarm::api::{ApiError, ErrorCause};
use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

/// Docker's message for a task's error, to which it dereferences, and its cause.
///
/// Errors with the same message are equal. SwarmKit has only the message, and compares it to decide whether a status is new.
#[derive(Clone)]
pub struct TaskError(Arc<Details>);

struct Details {
    text: Arc<str>,
    cause: ErrorCause,
}

impl TaskError {
    pub(crate) fn new(text: impl Into<Arc<str>>, cause: ErrorCause) -> Self {
        Self(Arc::new(Details { text: text.into(), cause }))
    }

    pub(crate) fn text(&self) -> &Arc<str> {
        &self.0.text
    }

    pub(crate) fn cause(&self) -> &ErrorCause {
        &self.0.cause
    }
}

#[cfg(test)]
impl<T: Into<Arc<str>>> From<T> for TaskError {
    fn from(text: T) -> Self {
        Self::new(text, ErrorCause::Other)
    }
}

impl From<ApiError> for TaskError {
    fn from(error: ApiError) -> Self {
        Self::new(error.message, error.cause)
    }
}

impl Deref for TaskError {
    type Target = str;

    fn deref(&self) -> &str {
        self.text()
    }
}

impl PartialEq for TaskError {
    fn eq(&self, other: &Self) -> bool {
        self.text() == other.text()
    }
}

impl Eq for TaskError {}

verbatim!(TaskError);

impl fmt::Debug for TaskError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.text(), f)
    }
}

impl fmt::Display for TaskError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self.text(), f)
    }
}
