//! What every part of `why` shares: the question, the context that rules examine, the finding that they report, its
//! advice, the trace's records, and the explanation as data. Nothing here looks for a cause.

pub(super) mod advice;
pub(super) mod context;
pub(crate) mod explanation;
pub(super) mod finding;
pub(crate) mod focus;
pub(super) mod history;
pub(super) mod partition;
pub(super) mod question;
pub(super) mod scheduling;
