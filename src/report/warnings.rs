//! The warnings of many runs, grouped by kind and line, as every report shows them.

use super::hints;
use super::summary::version_line;
use super::summary::{CheckResult, command};
use super::text::hanging_indent;
use crate::engine::Time;
use crate::markup::junit::Status;
use crate::scenario::Warning;
use crate::scenario::sweep::Origin;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Maximum number of groups in a text report, and of policies in a group.
const LISTED: usize = 20;
/// A command and its error.
const BRIEF_LINES: usize = 2;

/// The warnings of a sweep, a comparison or a single run.
pub(super) struct WarningReport<'a> {
    groups: Vec<Group<'a>>,
    file: &'a str,
    /// The `--set` options that all runs share. `None` in a comparison, whose runs differ.
    overrides: Option<&'a [String]>,
    origin: Option<&'a Origin>,
    /// The number of runs, with or without warnings.
    runs: usize,
    strict: bool,
}

/// One kind of warning at one line.
struct Group<'a> {
    first: &'a Warning,
    seed: u64,
    count: u64,
    runs: usize,
    /// In a comparison, the policies that it affects.
    policies: Vec<&'a str>,
}

impl<'a> WarningReport<'a> {
    /// `warnings` are in the order of their seeds, each with its policy in a comparison.
    pub(super) fn new(
        warnings: impl Iterator<Item = (u64, Option<&'a str>, &'a Warning)>,
        file: &'a str,
        runs: usize,
        strict: bool,
    ) -> Self {
        let mut groups = BTreeMap::new();
        for (seed, policy, first) in warnings {
            let group = groups.entry((first.line, first.kind, first.input()));
            let group = group.or_insert(Group { first, seed, count: 0, runs: 0, policies: Vec::new() });
            group.count = group.count.saturating_add(first.count);
            group.runs += 1;
            group.policies.extend(policy.filter(|policy| !group.policies.contains(policy)));
        }
        Self { groups: groups.into_values().collect(), file, overrides: None, origin: None, runs, strict }
    }

    pub(super) fn with_replay(self, overrides: &'a [String], origin: Option<&'a Origin>) -> Self {
        Self { overrides: Some(overrides), origin, ..self }
    }

    pub(super) fn len(&self) -> usize {
        self.groups.len()
    }

    /// One result per group: skipped, or failed in strict mode.
    pub(super) fn checks(&self) -> Vec<CheckResult> {
        let check = |Group { first, seed, count, runs, policies }: &Group| {
            let mut message = if *count == 1 { "once".to_owned() } else { format!("{count} times") };
            if self.runs > 1 {
                message += &format!(" in {runs} of {} runs", self.runs);
            }
            if !policies.is_empty() {
                let more = if policies.len() > LISTED { ", ..." } else { "" };
                message += &format!(" ({}{more})", policies[..policies.len().min(LISTED)].join(", "));
            }
            let first_of = if *count == 1 { "" } else { "first " };
            message += &format!(", {first_of}with seed {seed} at {}", Time::from_nanos(first.at));
            let line = first.line.map(|line| format!(":{line}")).unwrap_or_default();
            let error = match self.overrides {
                Some(set) => {
                    hints::adapt(&first.error, &command("why", self.file, *seed, set), Time::from_nanos(first.at))
                }
                None => first.error.to_string(),
            };
            let depends_on_seed = *runs < self.runs || !first.faults.is_empty();
            let replay = self.overrides.filter(|_| depends_on_seed).map(|set| command("run", self.file, *seed, set));
            let replay =
                replay.map(|replay| format!("{}replay:  {replay}\n", version_line(self.origin))).unwrap_or_default();
            CheckResult {
                name: first.kind.title().to_owned()
                    + &first.line.map(|line| format!(" (line {line})")).unwrap_or_default(),
                line: first.line,
                status: if self.strict { Status::Failure } else { Status::Skipped },
                is_warning: true,
                message,
                details: format!(
                    "{error}\n{}source:  {}{line}\n{replay}help:    {}",
                    first.faults,
                    self.file,
                    first.help()
                ),
            }
        };
        self.groups.iter().map(check).collect()
    }

    /// For each group, its title and the start of its first error.
    pub(super) fn to_brief_text(&self) -> String {
        let mut out = String::new();
        for Group { first, runs, .. } in self.groups.iter().take(LISTED) {
            out += &format!("Warning: {} in {runs} of {} runs:\n", first.kind.title(), self.runs);
            out.extend(first.error.lines().take(BRIEF_LINES).map(|line| format!("  {line}\n")));
        }
        if self.len() > LISTED {
            out += &format!("... and {} more warnings\n", self.len() - LISTED);
        }
        out
    }

    /// A section of a text report; empty if there are no warnings.
    pub(super) fn to_text(&self) -> String {
        if self.groups.is_empty() {
            return String::new();
        }
        let effect = if self.strict { "they fail the run" } else { "--strict makes them failures" };
        let mut out = format!("\nWarnings ({effect}):\n");
        out.extend(self.checks().iter().take(LISTED).map(CheckResult::to_text));
        if self.len() > LISTED {
            out += &hanging_indent("  ", &format!("... and {} more; --json lists them all", self.len() - LISTED));
        }
        out
    }

    pub(super) fn to_json(&self) -> Value {
        let group = |Group { first, seed, count, runs, policies }: &Group| {
            let mut json = json!({
                "kind": first.kind, "line": first.line, "count": count, "runs": runs,
                "seed": seed, "at": first.at, "error": first.error,
            });
            if !policies.is_empty() {
                json["policies"] = policies.clone().into();
            }
            json
        };
        self.groups.iter().map(group).collect()
    }
}
