//! Output on GitHub Actions, whose runner executes the workflow commands that it finds in a job's log.
//!
//! It accepts `::` at the start of a line, after any spaces, and `##[` anywhere. See `TryParseV2` and `TryParse` in
//! `src/Runner.Common/ActionCommand.cs` of <https://github.com/actions/runner>.

use super::masking::mask;
use super::output::portable;
use crate::report::ci::Checkout;
use crate::scenario::sweep::digest;
use std::borrow::Cow;
use std::io::Write as _;

pub fn is_active() -> bool {
    std::env::var_os("GITHUB_ACTIONS").is_some_and(|value| value == "true")
}

/// The working directory, and the folder of the checked-out repository when running in GitHub Actions.
pub fn checkout() -> Result<Checkout, String> {
    let directory = std::env::current_dir().map_err(|error| format!("cannot find the working directory: {error}"))?;
    let directory = portable(&directory.display().to_string());
    let workspace = std::env::var_os("GITHUB_WORKSPACE").filter(|path| is_active() && !path.is_empty());
    Ok(Checkout {
        root: workspace.map_or_else(|| directory.clone(), |path| portable(&path.to_string_lossy())),
        directory,
    })
}

/// Prints our own workflow commands, if there is a runner to read them.
pub fn annotate(commands: &dyn Fn(&Checkout) -> String, on_stderr: bool) {
    if !is_active() {
        return;
    }
    match checkout() {
        Ok(checkout) if on_stderr => drop(std::io::stderr().write_all(mask(&commands(&checkout)).as_bytes())),
        Ok(checkout) => super::stdout::write(mask(&commands(&checkout)).as_bytes()),
        Err(problem) => errln!("warning: there are no annotations: {problem}"),
    }
}

/// Appends Markdown to the summary of the job, if there is one.
pub fn summarise(markdown: &dyn Fn() -> String) {
    let Some(path) = std::env::var_os("GITHUB_STEP_SUMMARY").filter(|path| is_active() && !path.is_empty()) else {
        return;
    };
    let file = std::fs::File::options().create(true).append(true).open(&path);
    if let Err(error) = file.and_then(|mut file| file.write_all(mask(&markdown()).as_bytes())) {
        errln!("warning: the step summary {} {}", path.display(), super::output::write_error(error));
    }
}

/// Keeps the runner from executing anything in `text`, which may quote a user's file.
pub fn escape_workflow_commands(text: &str) -> Cow<'_, str> {
    let starts_command = |line: &str| line.trim_start().starts_with("::");
    if !(text.contains("##[") || text.lines().any(starts_command)) || !is_active() {
        return text.into();
    }
    // A machine-readable report may be redirected to a file, so it must stay valid.
    if serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok() {
        return text.replace("##[", "#\\u0023[").into();
    }
    if text.starts_with("<?xml") || text.get(..9).is_some_and(|start| start.eq_ignore_ascii_case("<!doctype")) {
        let line =
            |line: &str| line.replacen(':', "&#58;", usize::from(starts_command(line))).replace("##[", "##&#91;");
        return text.split_inclusive('\n').map(line).collect::<String>().into();
    }
    // A text cannot contain its own hash, so it cannot resume the commands.
    let (token, newline) = (digest(&[text]) + &digest(&[text, text]), if text.ends_with('\n') { "" } else { "\n" });
    format!("::stop-commands::{token}\n{text}{newline}::{token}::\n").into()
}
