//! Limits on the memory and the work of one shell. Exceeding one is always reported.

/// Bytes in a script.
pub(crate) const SCRIPT_BYTES: usize = 1 << 20;
/// Nesting of compound commands, substitutions and expressions in the source.
pub(crate) const SYNTAX_DEPTH: usize = 32;
/// Bytes in the subscript of an assignment. The parser looks this far ahead for each `[`.
pub(crate) const SUBSCRIPT_BYTES: usize = 512;
/// Nesting of function calls, `eval` and `source`.
pub(crate) const CALL_DEPTH: usize = 100;
/// Processes that are alive at once.
pub(crate) const PROCESSES: usize = 100;
/// Bytes in one expanded command, as for `execve` on Linux.
pub(crate) const EXPANDED_BYTES: usize = 2 << 20;
/// Bytes in all variables and functions of a process.
pub(crate) const VARIABLE_BYTES: usize = 16 << 20;
/// Bytes that a tool reads or writes at once.
pub(crate) const TOOL_BYTES: usize = 16 << 20;
/// Unread bytes in all pipes and substitutions.
pub(crate) const BUFFER_BYTES: usize = 32 << 20;
/// Bytes in a path, as on Linux.
pub(crate) const PATH_BYTES: usize = 4096;
/// Loop iterations and calls while no virtual time passes.
pub(crate) const ITERATIONS: u32 = 20_000;
/// Work while no virtual time passes. One unit is roughly the cost of copying a byte.
pub(crate) const WORK: usize = 256 << 20;
