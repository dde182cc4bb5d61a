//! Where the parts of a scenario stand in its file.

use super::read::{File, Table};
use std::collections::BTreeMap;

/// One-based line numbers, parallel to the scenario's lists of the same names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceLines {
    /// The line of each `[[step]]`.
    pub steps: Vec<usize>,
    /// The line of each `[[expect]]` without `sometimes`.
    pub expectations: Vec<usize>,
    /// The line of each `[[output]]`.
    pub outputs: Vec<usize>,
    /// The line of each `[[expect]]` with `sometimes`.
    pub sometimes: Vec<usize>,
    /// For each step, the file line number of each line of its `run`.
    commands: Vec<Vec<usize>>,
    /// The line of `[policy]`, if it has a score.
    pub(super) policy: Option<usize>,
    pub(super) chaos: Option<usize>,
    /// The line of each `[[measure]]` and each `[images]` table, by name.
    pub(super) measures: BTreeMap<String, usize>,
    pub(super) images: BTreeMap<String, usize>,
    /// The byte range of each value in `[files]`, by the path on the hosts.
    pub(super) files: BTreeMap<String, (usize, usize)>,
}

impl SourceLines {
    /// `end` is the length of the file without its overrides.
    pub(super) fn read(file: &File, top: &Table, end: usize) -> Self {
        let lines = |tables: Vec<Table>| tables.iter().map(Table::line).collect();
        let (sometimes, expectations) = top.tables("expect").into_iter().partition(|table| table.has("sometimes"));
        let commands = |step: &Table| {
            let Some(run) = step.text("run").filter(|run| run.span.0 < end) else { return Vec::new() };
            let starts = [0].into_iter().chain(run.text.match_indices('\n').map(|(at, _)| at + 1));
            starts.map(|start| file.line_at(run.range(start, start).0)).collect()
        };
        Self {
            steps: lines(top.tables("step")),
            expectations: lines(expectations),
            outputs: lines(top.tables("output")),
            sometimes: lines(sometimes),
            chaos: top.table("chaos").filter(|table| table.span.0 < end).map(|table| table.line()),
            measures: top.tables("measure").iter().filter_map(|it| Some((it.text("name")?.text, it.line()))).collect(),
            images: (top.entries("images").into_iter().filter(|(_, at, _)| at.0 < end))
                .map(|(name, at, _)| (name, file.line_at(at.0)))
                .collect(),
            files: top.texts("files").into_iter().map(|(name, local)| (name, local.span)).collect(),
            commands: top.tables("step").iter().map(commands).collect(),
            policy: top
                .table("policy")
                .filter(|table| table.has("score") && table.span.0 < end)
                .map(|table| table.line()),
        }
    }

    /// The line of the command at `offset` in the `run` of a step.
    pub(super) fn of_command(&self, step: usize, run: &str, offset: usize) -> Option<usize> {
        let index = run.bytes().take(offset).filter(|byte| *byte == b'\n').count();
        self.commands.get(step)?.get(index).or(self.steps.get(step)).copied()
    }
}
