//! Byte-exact tests of the client against a stub daemon: the examples of cli.md §12, usage errors (§3.2), progress
//! output (§6) and random command lines.

mod errors;
mod examples;
mod objects;
mod passthrough;
mod pretty;
mod progress;
mod random;
mod specs;
mod stack;
mod swarm;
