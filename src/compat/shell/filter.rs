//! The shell's text filters as pure functions from arguments and input to output and status.

use super::detached::Detached;
use crate::i18n::t;
use crate::session::notice;
pub use crate::session::shell::FILTERS;
use crate::shell::{Effect, Environment, Flavor, Shell, Stream};

/// What a filter leaves behind.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// What it writes to its output.
    pub stdout: String,
    /// What it writes to the errors.
    pub stderr: String,
    /// Its exit status.
    pub status: i32,
    /// Files that it writes: their names, whether that is added to them, and what.
    pub files: Vec<(String, bool, String)>,
}

/// Reads a file of the host; none if there is no such file.
pub type ReadFile<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Runs a filter; none if `argv` does not name one.
///
/// ```
/// use swarmlab::session::shell::filter;
///
/// let argv = ["grep", "-c", "Running"].map(String::from);
/// let outcome = filter::run(&argv, "web.1 Running\nweb.2 Shutdown\n", &|_| None).unwrap();
/// assert_eq!((outcome.stdout.as_str(), outcome.status), ("1\n", 0));
/// ```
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
