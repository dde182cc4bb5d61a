//! The last screen of a report: the grid, the conclusion, and the next step.

use super::conclusion::MAX_STATED;
use super::grid::{ASSUMED, Grid, GridCell, GridTone, INDUCED};
use super::{Report, counted};
use crate::drill::findings::Impact;
use crate::report::ci::markdown;
use std::collections::BTreeSet;
use unicode_width::UnicodeWidthStr;

/// The lines of a terminal of 24 that remain beside the next prompt and two lines about a patch.
const SCREEN_LINES: usize = 21;
const GAP: usize = 2;
/// A name is not abbreviated below this length, even if its row is then too long.
const MIN_NAME_CHARS: usize = 10;

fn widest(texts: &[String]) -> usize {
    texts.iter().map(|text| text.width()).max().unwrap_or(0)
}

/// A name without its middle, since the names of one stack often share a start or an end.
fn abbreviated(name: &str, width: usize) -> String {
    let letters = Vec::from_iter(name.chars());
    if letters.len() <= width {
        return name.to_owned();
    }
    let end = (width - 2) / 2;
    format!(
        "{}..{}",
        String::from_iter(&letters[..width - 2 - end]),
        String::from_iter(&letters[letters.len() - end..])
    )
}

impl Grid {
    /// The title and the cells of a column.
    fn column(&self, index: usize, text: fn(&GridCell) -> String) -> Vec<String> {
        let cells = self.rows.iter().map(|(_, cells)| text(&cells[index]).replace('\u{a0}', " "));
        [self.columns[index].to_uppercase()].into_iter().chain(cells).collect()
    }

    /// Whether some of its `lines`, which start with the header, lack the length of an outage.
    fn omits_outage(&self, lines: &[String]) -> bool {
        self.rows.iter().zip(&lines[1..]).any(|((_, cells), line)| {
            let times = cells.iter().filter(|cell| cell.timed.contains('\u{a0}')).count();
            line.split(' ').filter(|word| word.trim_end_matches([',', INDUCED, ASSUMED]) == "s").count() < times
        })
    }

    /// One line for each service. A column has the fullest form of its cells that fits.
    fn to_lines(&self, width: usize) -> Vec<String> {
        let mut names = vec!["WORST CASE".to_owned()];
        names.extend(self.rows.iter().map(|(name, _)| name.clone()));
        let mut columns = Vec::from_iter((0..self.columns.len()).map(|it| self.column(it, |cell| cell.short.clone())));
        let room = width.saturating_sub(columns.iter().map(|column| widest(column) + GAP).sum());
        let shorter = Vec::from_iter(names.iter().map(|name| abbreviated(name, room.max(MIN_NAME_CHARS))));
        if BTreeSet::from_iter(&shorter).len() == names.len() {
            names = shorter;
        }
        let mut spare = room.saturating_sub(widest(&names));
        let forms: [fn(&GridCell) -> String; 2] = [|cell| cell.timed.clone(), |cell| cell.lines.join(", ")];
        for form in forms {
            for (index, column) in columns.iter_mut().enumerate() {
                let fuller = self.column(index, form);
                if let Some(rest) = (spare + widest(column)).checked_sub(widest(&fuller)) {
                    spare = rest;
                    *column = fuller;
                }
            }
        }
        let mut lines = vec![String::new(); names.len()];
        for column in [&names].into_iter().chain(&columns) {
            let width = widest(column) + GAP;
            lines.iter_mut().zip(column).for_each(|(line, text)| *line += &format!("{text:width$}"));
        }
        lines.iter().map(|line| line.trim_end().to_owned()).collect()
    }
}

fn markdown_cell(cell: &GridCell) -> String {
    let mark = match cell.tone {
        GridTone::Good => '🟢',
        GridTone::Brief => '🔵',
        GridTone::Warn => '🟡',
        GridTone::Bad => '🔴',
        GridTone::Muted => '⚪',
    };
    format!("{mark} {}", markdown(&cell.lines.join("; ")))
}

impl Report<'_> {
    /// The grid and the conclusion. Those of 12 services fit a screen of 24 lines.
    pub(super) fn summary_lines(&self, is_brief: bool) -> Vec<String> {
        let mut closing = self.wrapped([self.conclusion(MAX_STATED), self.next_step(is_brief)]);
        let mut grid = self.grid();
        if grid.columns.is_empty() {
            return closing;
        }
        let rows = grid.to_lines(self.columns());
        // A narrow cell may have left out the outage that has the mark.
        for mark in [INDUCED, ASSUMED] {
            if !rows.iter().any(|row| row.contains(mark)) {
                grid.notes.retain(|note| !note.starts_with(mark));
            }
        }
        if grid.omits_outage(&rows) {
            grid.notes.push("--verbose has the outages for which a cell has no room.".into());
        }
        let mut notes = self.wrapped(grid.notes.clone());
        if !notes.is_empty() && rows.len() + notes.len() + closing.len() >= SCREEN_LINES {
            notes = self.wrapped([grid.notes.join(" ")]);
        }
        if rows.len() + notes.len() + closing.len() >= SCREEN_LINES {
            closing = self.wrapped([self.conclusion(1), self.next_step(is_brief)]);
        }
        [rows, notes, vec![String::new()], closing].concat()
    }

    fn next_step(&self, is_brief: bool) -> String {
        let ranked = self.ranked();
        let failing = ranked.iter().find(|it| self.fails(it));
        let urgent = failing.or(ranked.iter().find(|it| it.impact() != Impact::Hardening));
        let by_hand = urgent.filter(|entry| entry.patched_fix().is_none());
        let step = if by_hand.is_none() && !self.patched().is_empty() {
            if self.is_patch_requested {
                "review the patch, apply it, and run the drill again".into()
            } else if self.keeps_selection {
                "add --patch FILE to verify the fixes in every experiment, and to get them".into()
            } else {
                format!("add --patch FILE to get the verified fixes for {}", counted(self.patched().len(), "finding"))
            }
        } else if let Some(entry) = by_hand.or(ranked.first()) {
            let subject = if entry.finding.service.is_empty() { "the stack" } else { &entry.finding.service };
            let place = if by_hand.is_none() && is_brief { "that --verbose gives" } else { "above" };
            let has_patch = !self.is_patch_requested && !self.patched().is_empty();
            let others = if has_patch { ", and add --patch FILE for other fixes" } else { "" };
            format!("follow the advice {place} for {subject}{others}")
        } else if self.untested().any(|it| it.reason.remedy().is_some()) {
            "supply what was not tested, as described above".into()
        } else if self.drill.previous.is_some() {
            "run the drill without --from, to rehearse failures too".into()
        } else if self.experiments.len() < self.drill.planned.len() {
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
        text += &format!("**{}** {}\n\n", markdown(&self.verdict()), markdown(&self.meaning().unwrap_or_default()));
        text +=
            &format!("| Worst case | {} |\n| --- |{}\n", grid.columns.join(" | "), " --- |".repeat(grid.columns.len()));
        for (service, cells) in &grid.rows {
            text += &format!(
                "| {} | {} |\n",
                markdown(service),
                Vec::from_iter(cells.iter().map(markdown_cell)).join(" | ")
            );
        }
        text += &format!("\n{}\n\n", markdown(&grid.notes.join(" ")));
        for line in self.ranked().into_iter().map(|entry| self.headline(entry)).chain(self.remarks()) {
            text += &format!("- {}\n", markdown(&line));
        }
        text
    }
}
