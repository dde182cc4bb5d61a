//! What rules and trials need to write a command: how to reverse a change, how to keep a service with its data, and the
//! warning about what a command can destroy. Nothing here finds a cause.

pub(crate) mod caution;
pub(crate) mod change;
pub(crate) mod data;
mod displacement;
pub(crate) mod effects;
mod flags;
mod replacement;
