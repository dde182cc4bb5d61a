//! Helps to copy the printed `docker swarm join` command, which is wider than most panes.

use super::Console;
use crate::session::mistakes::{JOIN, is_border};

/// A shorter text is more likely to begin another command.
const CLEAR_START: &str = "docker swarm j";

impl Console {
    /// The join commands in the output with the index of their line, newest first.
    fn join_commands(&self) -> impl Iterator<Item = (usize, &str)> {
        let lines = self.scrollback().lines.iter().map(|line| line.text.trim());
        lines.enumerate().rev().filter(|(_, line)| line.starts_with(JOIN))
    }

    /// The rest of the last printed join command that starts with `typed`.
    pub(super) fn rest_of_join(&self, typed: &str) -> Option<&str> {
        let typed = typed.strip_prefix("sudo ").unwrap_or(typed);
        if !typed.starts_with(CLEAR_START) {
            return None;
        }
        self.join_commands().find_map(|(_, command)| command.strip_prefix(typed))
    }

    /// The join command whose rows were selected on the screen, with any borders and panes beside them.
    pub(super) fn selected_join(&self, selection: &str) -> Option<&str> {
        let output = self.scrollback();
        let selected: Vec<&str> = selection.trim().lines().collect();
        let (_, command) = self.join_commands().find(|(line, _)| {
            let rows = &output.rows[output.rows_of(*line)];
            rows.len() == selected.len() && rows.iter().zip(&selected).all(|(row, text)| has_row(text, &row.text))
        })?;
        // A single line with `|` is a pipeline rather than a row with ASCII borders.
        (selected.len() > 1 || selection.contains(is_border)).then_some(command)
    }
}

fn has_row(selected: &str, row: &str) -> bool {
    selected.split(|letter| is_border(letter) || letter == '|').any(|part| part.trim() == row.trim())
}
