//! The shell that hosts and containers share: a parser, a resumable interpreter and the common text and file tools.
//!
//! It knows nothing about Swarm. An owner implements [`System`], calls [`Shell::run`] and carries out each [`Effect`].
//! A command gives bash's result or a notice that it is not modelled. See docs/reference/shell.md.

pub(crate) mod arithmetic;
mod braces;
pub(crate) mod condition;
mod environment;
mod error;
pub(crate) mod expand;
mod interpreter;
pub(crate) mod limits;
mod parser;
mod pattern;
pub(crate) mod socket;
pub mod syntax;
mod system;
mod text;
mod tools;

pub(crate) use environment::Environment;
pub(crate) use error::LocatedError;
pub use error::{ShellError, Span, line_and_column};
pub(crate) use interpreter::{DEFAULT_PATH, Shell, commands, provides, signal_number, sleep_duration};
pub(crate) use parser::{Grammar, RawExtent, parse, substitution_length};
pub(crate) use system::{
    Account, Disposition, Effect, Exec, Failure, Flavor, Lookup, Metadata, NOT_FOUND, Pid, Stream, System,
};
pub(crate) use text::{absolute, lossy, quote};
pub(crate) use tools::{GrepSearch, changed_mode};
