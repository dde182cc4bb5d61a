//! Reports for CI servers: JUnit XML, and the annotations and step summary of GitHub Actions.

use super::escaped;
use super::summary::{CheckResult, Summary, label};
use crate::docker::compose::absolute;
use crate::markup::junit::{self, Case, Status};

/// Failures that a step summary shows in detail. GitHub rejects a summary of more than 1 MiB.
const SUMMARY_FAILURES: usize = 50;

/// Where a command ran, and the folder to which the paths in a code review are relative.
pub struct Checkout {
    pub directory: String,
    pub root: String,
}

impl Checkout {
    /// A path below the root as a relative one, and any other as an absolute one.
    pub(crate) fn path(&self, file: &str) -> String {
        let file = &file.replace(std::path::MAIN_SEPARATOR, "/");
        let has_drive = file.get(1..3) == Some(":/");
        let path = if has_drive { absolute("/", file) } else { absolute(&absolute("/", &self.directory), file) };
        let inside = path.strip_prefix(&format!("{}/", absolute("/", &self.root).trim_end_matches('/')));
        inside.unwrap_or(&path).to_owned()
    }
}

/// One test suite per scenario, with one test case per check.
pub fn junit(summaries: &[Summary]) -> String {
    let suite = |summary: &Summary| {
        let case = |check: CheckResult| Case {
            location: check.line.map(|line| (summary.subject.file.clone(), line)),
            details: check.details.clone(),
            ..Case::new(
                &if check.is_warning { format!("warning: {}", check.name) } else { check.name },
                check.status,
                &check.message,
            )
        };
        let mut cases: Vec<Case> = summary.checks().into_iter().map(case).collect();
        summary.attach_notes(&mut cases);
        (summary.name().to_owned(), cases)
    };
    junit::document("swarmlab", &summaries.iter().map(suite).collect::<Vec<_>>())
}

/// One workflow command per warning, and per failed or inconclusive check.
pub fn github_annotations(summary: &Summary, checkout: &Checkout) -> String {
    annotations(summary.name(), &checkout.path(&summary.subject.file), summary.checks())
}

pub(super) fn annotations(scenario: &str, file: &str, checks: Vec<CheckResult>) -> String {
    let annotate = |check: CheckResult| {
        let level = if check.status == Status::Failure { "error" } else { "warning" };
        let (title, message) = (format!("{scenario}: {}", check.name), format!("{}\n{}", check.message, check.details));
        annotation(level, file, check.line.unwrap_or(1), &title, &message)
    };
    checks.into_iter().filter(CheckResult::is_problem).map(annotate).collect()
}

/// The workflow command that shows a message at a line.
pub(crate) fn annotation(level: &str, file: &str, line: usize, title: &str, message: &str) -> String {
    let data = |text: &str| escaped(text).replace('%', "%25").replace('\n', "%0A");
    let property = |text: &str| data(text).replace(':', "%3A").replace(',', "%2C");
    let file = property(file);
    let title = property(title);
    format!("::{level} file={file},line={line},title={title}::{}\n", data(message))
}

/// A Markdown table of the scenarios, followed by their failures and warnings.
pub fn github_summary(summaries: &[Summary]) -> String {
    let mut out = String::from("\n## swarmlab\n\n| Scenario | Result | Seeds | Runs |\n| --- | --- | --- | --- |\n");
    let mut problems = Vec::new();
    for summary in summaries {
        let name = markdown(summary.name());
        out += &format!("| {name} | {} | {} | {} |\n", label(summary.status()), summary.scope(), summary.totals());
        for check in summary.checks().into_iter().filter(CheckResult::is_problem) {
            let code = escaped(&format!("{}\n{}", check.message, check.details)).replace('\n', "\n    ");
            problems.push(format!("\n### {name}: {}\n\n    {code}\n", markdown(&check.name)));
        }
    }
    if problems.len() > SUMMARY_FAILURES {
        out += &format!("\nThe first {SUMMARY_FAILURES} of {} problems follow.\n", problems.len());
    }
    out.extend(problems.into_iter().take(SUMMARY_FAILURES));
    for summary in summaries {
        out += &list_section(summary, "notes", &summary.notes());
        out += &list_section(summary, "assumptions", &summary.assumptions());
    }
    out
}

/// A Markdown list with its heading; empty if there are no items.
fn list_section(summary: &Summary, title: &str, items: &[impl AsRef<str>]) -> String {
    let items: String = items.iter().map(|text| format!("- {}\n", markdown(text.as_ref()))).collect();
    if items.is_empty() { items } else { format!("\n### {}: {title}\n\n{items}", markdown(summary.name())) }
}

/// Escapes text for one line of Markdown.
pub(crate) fn markdown(text: &str) -> String {
    crate::markup::escape_markdown(&escaped(text).replace('\n', " "))
}
