//! The output that `run`, `sweep` and `merge` share: text, report files, GitHub Actions and the exit status.

use super::github;
use super::output;
use crate::args::TestArgs;
use crate::report::{Summary, ci, html};
use crate::scenario::Scenario;
use std::path::{Path, PathBuf};

/// Where the results go.
pub struct Destinations<'a> {
    pub json: &'a Option<PathBuf>,
    pub junit: &'a Option<PathBuf>,
    pub report: &'a Option<PathBuf>,
    pub quiet: bool,
}

impl<'a> From<&'a TestArgs> for Destinations<'a> {
    fn from(args: &'a TestArgs) -> Self {
        Self { json: &args.json, junit: &args.junit, report: &args.report, quiet: args.quiet }
    }
}

pub fn is_stdout(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// Checks the paths of outputs before any work is done. Prints the problem if there is one.
pub fn check_outputs(outputs: &[&Option<PathBuf>], inputs: &[PathBuf]) -> bool {
    if outputs.iter().copied().flatten().filter(|path| is_stdout(path)).count() > 1 {
        errln!("only one report can go to stdout (`-`); give the others a file name");
        return false;
    }
    output::check_reports(outputs, inputs)
}

/// Renders and writes a report, if it was requested. Returns false if it cannot be written.
pub fn write_output(path: &Option<PathBuf>, text: &dyn Fn() -> String) -> bool {
    match path {
        Some(path) if is_stdout(path) => {
            out_styled!("{}", text());
            true
        }
        Some(path) => output::write(path, &text()),
        None => true,
    }
}

impl Destinations<'_> {
    pub fn paths(&self) -> impl Iterator<Item = &Path> {
        [self.json, self.junit, self.report].into_iter().flatten().map(PathBuf::as_path)
    }

    /// Checks the report paths and `other` outputs before any work is done. Prints the problem if there is one.
    pub fn check(&self, other: &[&Option<PathBuf>], inputs: &[PathBuf]) -> Option<()> {
        let other = other.iter().copied().filter(|path| !path.as_ref().is_some_and(|path| is_stdout(path)));
        check_outputs(&Vec::from_iter([self.json, self.junit, self.report].into_iter().chain(other)), inputs)
            .then_some(())
    }

    /// Prints one scenario's results. `text` makes the full report, with its control characters already escaped.
    pub fn print(&self, summary: &Summary, is_first: bool, text: &dyn Fn() -> String) {
        let stdout_is_taken = self.paths().any(is_stdout);
        if !is_first && !stdout_is_taken && !self.quiet {
            outln!();
        }
        github::annotate(&|checkout| ci::github_annotations(summary, checkout), stdout_is_taken);
        if stdout_is_taken {
            return;
        }
        if self.quiet {
            out!("{}", summary.to_quiet_text());
        } else {
            out_styled!("{}", text());
        }
    }

    /// Ends the text of a whole folder, or of several scenarios of which one did not pass. That is easy to miss.
    pub fn print_totals(&self, arguments: &[PathBuf], summaries: &[Summary]) {
        let has_folder = arguments.iter().any(|path| super::scenarios::is_folder(path));
        let hides_failure = summaries.len() > 1 && summaries.iter().any(|summary| summary.exit_status() != 0);
        if self.quiet || self.paths().any(is_stdout) || !(has_folder || hides_failure) {
            return;
        }
        let names = |status| {
            summaries.iter().filter(|summary| summary.exit_status() == status).map(Summary::name).collect::<Vec<_>>()
        };
        outln!("\nScenarios passed: {} of {}", names(0).len(), summaries.len());
        let warned = summaries.iter().filter(|summary| summary.has_warnings()).map(Summary::name).collect();
        for (label, names) in [("Failed", names(1)), ("Inconclusive", names(3)), ("With warnings", warned)] {
            if !names.is_empty() {
                outln!("{label}: {}", names.join(", "));
            }
        }
    }

    /// Renders and writes the requested reports. Returns whether all of them were written.
    pub fn write(&self, json: &dyn Fn() -> String, junit: &dyn Fn() -> String, html: &dyn Fn() -> String) -> bool {
        write_output(self.json, json) & write_output(self.junit, junit) & write_output(self.report, html)
    }

    /// Writes the reports. Returns the worst exit status of the scenarios, or `None` if a report cannot be written.
    pub fn finish(&self, summaries: &[Summary], plans: &[Scenario], json: &dyn Fn() -> String) -> Option<u8> {
        let written = self.write(json, &|| ci::junit(summaries), &|| html(summaries, plans));
        github::summarise(&|| ci::github_summary(summaries));
        let statuses = summaries.iter().map(Summary::exit_status);
        // A failure (1) outranks an inconclusive result (3).
        written.then(|| statuses.filter(|status| *status != 0).min().unwrap_or(0))
    }
}

/// One scenario's JSON, or an array for several.
pub fn json_document(reports: &[String]) -> String {
    match reports {
        [only] => format!("{only}\n"),
        several => format!("[{}]\n", several.join(",\n")),
    }
}

pub fn sweep_json(summaries: &[Summary]) -> String {
    json_document(&summaries.iter().map(|summary| summary.to_json().to_string()).collect::<Vec<_>>())
}
