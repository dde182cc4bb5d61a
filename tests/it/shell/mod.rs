//! The lab's shell: the language, its output and the interactive prompt.

mod bash;
mod faults;
mod output;
mod prompt;
mod random_lines;
mod tools;
mod transcripts;
