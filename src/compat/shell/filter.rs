//! The shell's text filters as pure functions from arguments and input to output and status.

use super::detached::Detached;
use crate::i18n::t;
use crate::session::notice;
pub use crate::session::shell::FILTERS;
use crate::shell::{Effect, Environment, Flavor, Shell, Stream};

/// The result of running a filter.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
    /// The exit status.
    pub status: i32,
    /// The files written, as (name, append, content).
    pub files: Vec<(String, bool, String)>,
}

/// Reads a file on the host. Returns `None` if it does not exist.
pub type ReadFile<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Runs a filter. Returns `None` if `argv` does not name one.
///
/// ```
/// # #![allow(deprecated)]
/// use swarmlab::session::shell::filter;
///
/// let argv = ["grep", "-c", "Running"].map(String::from);
/// let outcome = filter::run(&argv, "web.1 Running\nweb.2 Shutdown\n", &|_| None).unwrap();
/// assert_eq!((outcome.stdout.as_str(), outcome.status), ("1\n", 0));
/// ```
#[deprecated(note = "run the command in a `Lab` or `Session`")]
pub fn run(argv: &[String], stdin: &str, files: ReadFile) -> Option<Outcome> {
    let (_, arguments) = argv.split_first().filter(|(name, _)| FILTERS.contains(&name.as_str()))?;
    let mut system = Detached { arguments, files, written: Vec::new() };
    let mut shell = Shell::new(Flavor::Bash, Environment::new("/", []));
    shell.set_stdin(stdin.as_bytes());
    shell.start_command(argv);
    let (mut stdout, mut stderr) = (String::new(), String::new());
    let status = loop {
        match shell.run(&mut system) {
            Effect::Output { stream: Stream::Out, text, .. } => stdout += &text,
            Effect::Output { text, .. } => stderr += &text,
            Effect::Notice(message) => stderr += &notice(message).to_string(),
            Effect::Done(status) => break status,
            _ => {
                stderr += &notice(t!(shell_work_limit)).to_string();
                break 1;
            }
        }
    };
    Some(Outcome { stdout, stderr, status, files: system.written })
}

#[cfg(test)]
mod tests;
