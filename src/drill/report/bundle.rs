//! The reports of several stacks as one document of each format, with the files that were invalid or skipped.

use super::Report;
use super::github;
use super::patch::patch;
use crate::i18n::Locale;
use crate::markup::junit::{self, Case, Status};
use crate::markup::page;
use crate::report::ci::Checkout;
use serde_json::{Value, json};

/// The results so far. It keeps nothing of a drill but its rendered parts.
pub(crate) struct Bundle<'a> {
    checkout: &'a Checkout,
    stacks: Vec<Value>,
    outlines: Vec<Value>,
    suites: Vec<(String, Vec<Case>)>,
    results: Vec<Value>,
    diff: String,
    instructions: String,
    has_prerequisites: bool,
}

impl<'a> Bundle<'a> {
    pub(crate) fn new(checkout: &'a Checkout) -> Self {
        let (stacks, outlines, suites, results, diff, instructions) = Default::default();
        Self { checkout, stacks, outlines, suites, results, diff, instructions, has_prerequisites: false }
    }

    /// `name` is that of [`Report::to_patch`].
    pub(crate) fn add(&mut self, file: &str, report: &Report, name: &dyn Fn(&str) -> String) {
        let [mut json, mut outline] = [report.to_json(), report.to_outline()];
        (json["file"], outline["file"]) = (file.into(), file.into());
        self.stacks.push(json);
        self.outlines.push(outline);
        self.suites.push((format!("drill {file}"), report.test_cases()));
        self.results.extend(report.sarif_results(self.checkout));
        let diff = report.diff(name);
        if !diff.is_empty() {
            self.instructions += &format!("\nFor {}:\n{}", file.escape_debug(), report.patch_instructions());
        }
        self.diff += &diff;
        self.has_prerequisites |= !report.patch_prerequisites().is_empty();
    }

    /// Adds a stack that could not be drilled. Returns its annotation for GitHub Actions.
    pub(crate) fn add_invalid(&mut self, file: &str, line: usize, message: &str) -> String {
        self.add_undrilled(json!({ "file": file, "passed": false, "error": message }), file, Status::Error, message);
        self.results.push(github::invalid_result(self.checkout, file, line, message));
        github::invalid_annotation(self.checkout, file, line, message)
    }

    pub(crate) fn add_skipped(&mut self, file: &str, reason: &str) {
        self.add_undrilled(json!({ "file": file, "passed": true, "skipped": reason }), file, Status::Skipped, reason);
    }

    fn add_undrilled(&mut self, entry: Value, file: &str, status: Status, message: &str) {
        self.outlines.push(entry.clone());
        self.stacks.push(entry);
        self.suites.push((format!("drill {file}"), vec![Case::new("input", status, message)]));
    }

    pub(crate) fn to_json(&self) -> Value {
        json!({ "stacks": self.stacks, "passed": self.stacks.iter().all(|stack| stack["passed"] == true) })
    }

    pub(crate) fn to_junit(&self) -> String {
        junit::document("swarmlab", &self.suites)
    }

    pub(crate) fn to_html(&self) -> String {
        page("Drills", Locale::ENGLISH, include_str!("page.html"), &json!({ "reports": self.outlines }))
    }

    /// One run, because code scanning accepts only one for each tool.
    pub(crate) fn to_sarif(&self) -> Value {
        github::log(self.results.clone())
    }

    pub(crate) fn to_patch(&self) -> String {
        patch(&self.diff, &self.instructions)
    }

    pub(crate) fn has_prerequisites(&self) -> bool {
        self.has_prerequisites
    }
}
