//! The rules, which find causes in the present state. A cause that `why` misses or states wrongly is corrected here, and
//! so is the command that comes with it.
//!
//! A rule is a function that returns a `Finding` if its cause is present, and nothing otherwise. Each file has the rules
//! for one subject, and its table lists the more specific ones first. A cause may lie in another subject, so rules call
//! each other across these folders. A rule only proposes a command: it neither tries it nor renders an answer.
//!
//! The rules run for every service, so a rule must not search all other services, the commands or the trace. `Context`
//! computes what they share once.
//!
//! A suggested command has no placeholders. It is one that works on a real host, such as `ufw` or `systemctl`, unless
//! only a lab command can undo the fault. Where the fix is the user's decision, such as a new image name, the command
//! only shows what to change. A deliberate setting is no fault, so a rule does not suggest undoing it unless it causes
//! one.

pub(super) mod advice;
pub(super) mod cluster;
pub(super) mod commands;
pub(super) mod networking;
pub(super) mod requests;
pub(super) mod services;
pub(super) mod tasks;
