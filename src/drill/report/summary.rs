//! The last screen of a report: the results in plain words, the verdict, and the next step.

use super::results::{Effect, GridCell, GridTone, Outcome, length};
use super::text::{COLUMNS, some_of, wrapped};
use super::{Report, counted};
use crate::drill::experiment::Kind;
use crate::drill::findings::Impact;
use crate::drill::measure::Harm;
use crate::report::ci::markdown;
use crate::wrap::fill;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// A terminal of 24 lines also shows the next prompt.
const SCREEN_LINES: usize = 23;
/// What the command prints after the report if it writes a patch.
const PATCH_LINES: usize = 2;
const CONDITION_COLUMNS: usize = 26;
const MAX_NAME_CHARS: usize = 20;

/// How much a row says, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    Exact,
    /// Outages that end share their longest time.
    MergedTimes,
    FewNames,
    /// Only as many of the most harmful clauses as fit in this many lines.
    Cut(usize),
}

const DETAILS: [Detail; 5] = [Detail::Exact, Detail::MergedTimes, Detail::FewNames, Detail::Cut(2), Detail::Cut(1)];

fn list(names: &BTreeSet<&str>, detail: Detail) -> String {
    let names = Vec::from_iter(names.iter().copied());
    match &names[..] {
        [""] => "the stack".into(),
        [_, _, ..] if detail >= Detail::FewNames && names.join(", ").len() > MAX_NAME_CHARS => {
            if detail == Detail::FewNames { some_of(&names, MAX_NAME_CHARS) } else { counted(names.len(), "service") }
        }
        [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
        _ => names.concat(),
    }
}

/// The predicate for one service, and for several.
fn predicates(outcome: &Outcome) -> [&'static str; 2] {
    // A proxy may serve its other routes meanwhile, so it is not called down.
    let is_induced = outcome.cause.is_some();
    match outcome.effect {
        Effect::LacksReplicas => ["stays short of replicas", "stay short of replicas"],
        Effect::Clients(Harm::SomeFail) => ["fails some requests", "fail some requests"],
        Effect::Clients(Harm::Down(_)) if is_induced => ["fails", "fail"],
        Effect::Clients(Harm::Down(_)) => ["is down", "are down"],
        Effect::Clients(Harm::StaysDown) if is_induced => ["keeps failing", "keep failing"],
        Effect::Clients(Harm::StaysDown) => ["stays down", "stay down"],
        Effect::Misconfigured => ["is misconfigured", "are misconfigured"],
        Effect::KeepsFailing => ["keeps failing requests", "keep failing requests"],
        Effect::DoesNotStart => ["does not start", "do not start"],
        Effect::Rejected => ["is rejected", "are rejected"],
        Effect::DataOpenTwice => ["has two servers on its data", "have two servers on their data"],
        Effect::DataSplit => ["has separate copies of its data", "have separate copies of their data"],
        Effect::DataLeftBehind => ["starts without its data", "start without their data"],
        Effect::DataLost => ["loses its data", "lose their data"],
    }
}

/// `group` has one predicate, and its worst outcome comes first.
fn clause(group: &[&Outcome], detail: Detail) -> String {
    let names: BTreeSet<&str> = group.iter().map(|it| it.service.as_str()).collect();
    let mut text = format!("{} {}", list(&names, detail), predicates(group[0])[usize::from(names.len() > 1)]);
    if let Some(longest) = group[0].effect.outage().map(length) {
        let is_exact = group.iter().all(|it| it.effect.outage().map(length).as_ref() == Some(&longest));
        // The space in a time must not break a line.
        text += &format!(" for {}{}", if is_exact { "" } else { "up to " }, longest.replace(' ', "\u{a0}"));
    }
    let causes: BTreeSet<&str> = group.iter().filter_map(|it| it.cause.as_deref()).collect();
    if !causes.is_empty() {
        text += &format!(" due to {}", list(&causes, detail));
    }
    text
}

fn share_clause(first: &Outcome, other: &Outcome, detail: Detail) -> bool {
    let is_equal = first.cause == other.cause && first.effect.outage().map(length) == other.effect.outage().map(length);
    predicates(first) == predicates(other) && (is_equal || detail > Detail::Exact)
}

fn row_lines(outcomes: &[Outcome], detail: Detail) -> Vec<String> {
    let mut groups: Vec<Vec<&Outcome>> = Vec::new();
    for outcome in outcomes {
        match groups.iter_mut().find(|group| share_clause(group[0], outcome, detail)) {
            Some(group) => group.push(outcome),
            None => groups.push(vec![outcome]),
        }
    }
    let mut clauses: Vec<String> = groups.iter().map(|group| clause(group, detail)).collect();
    loop {
        let ending = if clauses.len() < groups.len() { "; and more" } else { "" };
        let lines = fill(&(clauses.join("; ") + ending), COLUMNS - CONDITION_COLUMNS, 0);
        if clauses.len() <= 1 || !matches!(detail, Detail::Cut(max) if lines.len() > max) {
            return lines.iter().map(|line| line.replace('\u{a0}', " ")).collect();
        }
        clauses.pop();
    }
}

/// The lines of each row, with less detail in the longest and least harmful ones until they fit.
fn fitted(rows: &[(&Kind, &Vec<Outcome>)], max_lines: usize) -> Vec<Vec<String>> {
    let mut lines: Vec<_> = rows.iter().map(|(_, row)| row_lines(row, Detail::Exact)).collect();
    for detail in DETAILS {
        let mut order = Vec::from_iter(0..rows.len());
        order.sort_by_key(|index| {
            let (kind, outcomes) = rows[*index];
            // Operators ask about these two first.
            let is_main = matches!(kind, Kind::NodeLoss | Kind::BrokenUpdate);
            (is_main, Reverse(lines[*index].len()), outcomes.first().map(|it| it.effect))
        });
        for index in order {
            let shorter = row_lines(rows[index].1, detail);
            if lines.iter().map(Vec::len).sum::<usize>() > max_lines && shorter.len() < lines[index].len() {
                lines[index] = shorter;
            }
        }
    }
    lines
}

fn markdown_cell(cell: &GridCell) -> String {
    let mark = match cell.tone {
        GridTone::Good => '🟢',
        GridTone::Warn => '🟡',
        GridTone::Bad => '🔴',
        GridTone::Muted => '⚪',
    };
    format!("{mark} {}", markdown(&cell.lines.join("; ")))
}

impl Report<'_> {
    /// The table and the verdict, in one screen if `is_brief`.
    pub(super) fn summary_lines(&self, is_brief: bool) -> Vec<String> {
        let closing = wrapped([self.verdict()].into_iter().chain(self.meaning()).chain([self.next_step(is_brief)]));
        if self.results.0.is_empty() {
            return closing;
        }
        // The table has a header, and an empty line below it.
        let used = closing.len() + 2 + if self.is_patch_requested { PATCH_LINES } else { 0 };
        let space = if is_brief { SCREEN_LINES.saturating_sub(used) } else { usize::MAX };
        let unharmed = if self.results.0.contains_key(&Kind::Deploy) { "no further harm" } else { "no outage" };
        let mut lines = vec![format!("{:CONDITION_COLUMNS$}Worst result for each service", "If")];
        for (kind, row) in self.results.0.keys().zip(fitted(&Vec::from_iter(&self.results.0), space)) {
            let mut condition = self.condition(*kind);
            for line in &row {
                let text = if line.is_empty() { unharmed } else { line };
                lines.push(format!("{:CONDITION_COLUMNS$}{text}", std::mem::take(&mut condition)));
            }
        }
        [lines, vec![String::new()], closing].concat()
    }

    /// What a pass says about the stack. `None` after a failure.
    pub(super) fn meaning(&self) -> Option<String> {
        if !self.passed() {
            return None;
        }
        let impacts: Vec<&str> = self.fail_on.iter().map(|impact| impact.name()).collect();
        let excluded = match &impacts[..] {
            _ if self.strict => "no finding".to_owned(),
            [] => "no error".to_owned(),
            _ => format!("no error and no {} finding", impacts.join(" or ")),
        };
        let allowed = match (self.max_outage, self.strict || self.fail_on.contains(&Impact::Data)) {
            (Some(limit), true) => format!("outages of up to {limit}, and longer ones when the quorum is lost"),
            (Some(limit), false) => {
                format!("lost data, outages of up to {limit}, and longer ones when the quorum is lost")
            }
            (None, true) => "some outages".into(),
            (None, false) => "outages and lost data".into(),
        };
        let example =
            if impacts.is_empty() && !self.strict && self.max_outage.is_none() { " at deployment" } else { "" };
        Some(format!("\"Passed\" means {excluded}{example}. It allows {allowed}."))
    }

    fn next_step(&self, is_brief: bool) -> String {
        let ranked = self.ranked();
        let failing = ranked.iter().find(|it| self.fails(it));
        let urgent = failing.or(ranked.iter().find(|it| it.impact() != Impact::Hardening));
        let by_hand = urgent.filter(|entry| entry.patched_fix().is_none());
        let step = if by_hand.is_none() && !self.patched().is_empty() {
            if self.is_patch_requested {
                "review the patch, apply it, and run the drill again".into()
            } else {
                format!("add --patch FILE to get the verified fixes for {}", counted(self.patched().len(), "finding"))
            }
        } else if let Some(entry) = by_hand.or(ranked.first()) {
            let subject = if entry.finding.service.is_empty() { "the stack" } else { &entry.finding.service };
            let place = if by_hand.is_none() && is_brief { "that --verbose gives" } else { "above" };
            format!("follow the advice {place} for {} in {subject}", entry.finding.id)
        } else if self.drill.untested.iter().any(|it| it.reason.remedy().is_some()) {
            "supply what was not tested, as the top of this report describes".into()
        } else if self.drill.previous.is_some() {
            "run the drill without --from, to rehearse failures too".into()
        } else if self.experiments.len() < self.drill.experiment_count {
            "run the other experiments too".into()
        } else if self.drill.cluster.is_generated && self.drill.cluster.hosts.len() > 1 {
            "describe your real nodes with --cluster".into()
        } else {
            "rehearse your next change with --from".into()
        };
        format!("Next: {step}.")
    }

    /// The summary of a job in CI.
    pub(crate) fn to_markdown(&self) -> String {
        let grid = self.grid();
        let mut text = format!("\n## Drill of {}\n\n", markdown(self.drill.stack.source.files[0].name()));
        text += &format!("| If | {} |\n| --- |{}\n", grid.columns.join(" | "), " --- |".repeat(grid.columns.len()));
        for (service, cells) in &grid.rows {
            text += &format!(
                "| {} | {} |\n",
                markdown(service),
                Vec::from_iter(cells.iter().map(markdown_cell)).join(" | ")
            );
        }
        text += &format!("\n**{}** {}\n\n", markdown(&self.verdict()), markdown(&self.meaning().unwrap_or_default()));
        for line in self.ranked().into_iter().map(|entry| entry.headline()).chain(self.remarks()) {
            text += &format!("- {}\n", markdown(&line));
        }
        text
    }
}
