//! The `swarmlab` executable: subcommands, exit codes, reports, stored files and invalid input.

mod attempts;
mod ci_reports;
mod commands;
mod defaults;
mod discovery;
mod drill;
mod fuzz_readers;
mod install;
mod nesting;
mod passwords;
mod second_day;
mod serve;
mod storage;
mod verdicts;
mod windows;
