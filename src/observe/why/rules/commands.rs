//! Rules about a command that the user typed, for `why last`: Docker refused it, it failed, or it was interrupted.

pub(crate) mod command;
mod member_refusal;
pub(crate) mod ping;
mod refusal;
mod waiting;
mod write;
