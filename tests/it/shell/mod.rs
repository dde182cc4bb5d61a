//! The lab's shell: the language, its output and the interactive prompt.

mod bash;
mod faults;
mod output;
#[cfg(unix)]
mod pasting;
mod prompt;
mod random_lines;
mod repairs;
mod tools;
mod transcripts;
