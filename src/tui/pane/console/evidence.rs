//! Finds the lines that a lesson's step points at, and chooses the rows that show them all.

use super::scrollback::{PrintedLine, Scrollback};
use super::{Console, words};
use std::collections::BTreeSet;
use std::ops::Range;

/// A text of the evidence, and the index of the printed line in which it is highlighted.
pub(in crate::tui) struct Mark<'a> {
    pub text: &'a str,
    pub line: usize,
}

/// What a row of the pane shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shown {
    /// The row of the output with this index.
    Row(usize),
    /// A note that this many rows are left out.
    Gap(usize),
}

impl Console {
    /// The texts that a lesson points at.
    pub fn evidence(&self) -> &[String] {
        &self.evidence
    }

    /// Whether the evidence still holds the view, which it does until the next command starts.
    pub(crate) fn follows_evidence(&self) -> bool {
        self.follows_evidence
    }

    /// Highlights texts. New ones are kept in view until the user scrolls or runs a command.
    pub fn set_evidence(&mut self, texts: Vec<String>) {
        if texts != self.evidence {
            self.follows_evidence = true;
            self.evidence = texts;
        }
    }

    /// The lines of each command's output, without the command.
    fn outputs(&self, lines: &[PrintedLine]) -> Vec<Range<usize>> {
        let mut outputs = Vec::new();
        let mut start = 0;
        for (index, line) in lines.iter().enumerate() {
            if let Some(echo) = self.echo_of(&line.text) {
                outputs.push(start..index);
                let following = lines[index + 1..].iter().zip(&echo.other_lines);
                start = index + 1 + following.take_while(|(line, typed)| words(&line.text) == **typed).count();
            } else if index > start && self.unprompted.contains(&words(&line.text)) {
                outputs.push(start..index);
                start = index;
            }
        }
        outputs.push(start..lines.len());
        outputs
    }

    /// Finds the first match of each text in the last output that has one. The first is meant because
    /// `docker service ps` prints a slot's current task above its history.
    pub fn marks(&self, output: &Scrollback) -> Vec<Mark<'_>> {
        if self.evidence.is_empty() {
            return Vec::new();
        }
        let outputs = self.outputs(&output.lines);
        let mut marks = Vec::new();
        for text in &self.evidence {
            if let Some(line) = outputs.iter().rev().find_map(|lines| first_match(output, lines.clone(), text)) {
                marks.push(Mark { text, line });
            }
        }
        marks
    }
}

/// The first of `lines` that has the text. A match inside a word, such as `w1` in an ID, counts only if there is no other.
fn first_match(output: &Scrollback, mut lines: Range<usize>, text: &str) -> Option<usize> {
    let whole = lines.clone().find(|line| has_words(&output.lines[*line].text, text));
    whole.or_else(|| lines.find(|line| output.lines[*line].text.contains(text)))
}

fn has_words(line: &str, text: &str) -> bool {
    line.match_indices(text).any(|(at, _)| is_boundary(line, at) && is_boundary(line, at + text.len()))
}

fn is_boundary(line: &str, at: usize) -> bool {
    !line[..at].ends_with(char::is_alphanumeric) || !line[at..].starts_with(char::is_alphanumeric)
}

/// Chooses at most `page` rows that show every mark. They start at the row `wanted` if that shows them, and else
/// at the first mark. Rows between the marks are left out if there are too many.
pub(super) fn rows_with(marks: &[Mark<'_>], output: &Scrollback, page: usize, wanted: usize) -> Option<Vec<Shown>> {
    let start = marks.iter().map(|mark| output.rows_of(mark.line).start).min()?;
    let end = marks.iter().map(|mark| output.rows_of(mark.line).end).max()?;
    if end - start <= page {
        let shows_all = wanted <= start && end <= wanted + page;
        let first = if shows_all { wanted } else { start.min(output.rows.len().saturating_sub(page)) };
        return Some((first..output.rows.len()).take(page).map(Shown::Row).collect());
    }
    let mut needed = BTreeSet::new();
    for mark in marks {
        // A task's error is repeated below its row if the table is too wide.
        let mut rows = output.rows_of(mark.line);
        let error = rows.clone().skip(1).find(|row| output.rows[*row].text.contains(mark.text));
        match error.or_else(|| rows.clone().find(|row| output.rows[*row].text.contains(mark.text))) {
            Some(row) => _ = needed.insert(row),
            None => needed.extend(&mut rows),
        }
    }
    Some(fold(needed, start..end, page))
}

/// Fills a page with the `needed` rows and the first of the other rows of `span`.
fn fold(mut needed: BTreeSet<usize>, span: Range<usize>, page: usize) -> Vec<Shown> {
    let has_notes = lay_out(&needed, true).len() <= page;
    let mut shown = lay_out(&needed, has_notes);
    for row in span {
        needed.insert(row);
        let longer = lay_out(&needed, has_notes);
        if longer.len() > page {
            break;
        }
        shown = longer;
    }
    shown.truncate(page);
    shown
}

fn lay_out(rows: &BTreeSet<usize>, has_notes: bool) -> Vec<Shown> {
    let mut shown = Vec::new();
    let mut next = rows.first().copied().unwrap_or(0);
    for &row in rows {
        match row - next {
            1 if has_notes => shown.push(Shown::Row(next)),
            count @ 2.. if has_notes => shown.push(Shown::Gap(count)),
            _ => {}
        }
        shown.push(Shown::Row(row));
        next = row + 1;
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    fn console(commands: &[(&str, &str)], evidence: &[&str]) -> Console {
        let mut console = Console::new(80, Vec::new());
        for (command, output) in commands {
            let echo = console.echo("m1 0s$ ".to_owned(), command);
            console.print(&(echo + output));
        }
        console.set_evidence(evidence.iter().map(|text| (*text).to_owned()).collect());
        console
    }

    fn marked(console: &Console) -> Vec<&str> {
        let output = console.scrollback();
        console.marks(output).iter().map(|mark| output.lines[mark.line].text.as_str()).collect()
    }

    #[test]
    fn the_first_match_in_the_last_output_that_has_one_is_marked() {
        let commands = [("ps", "web.1 first\n"), ("ps", "web.1 new\n \\_ web.1 old\n"), ("ls", "web 1/1\n")];
        assert_eq!(marked(&console(&commands, &["web.1", "1/1", "db"])), ["web.1 new", "web 1/1"]);
    }

    #[test]
    fn a_match_inside_a_word_is_the_last_resort() {
        let commands = [("ps", "4fw18 web.10 m1\n7abc2 web.1 w1\n")];
        assert_eq!(
            marked(&console(&commands, &["w1", "web.1", "4fw"])),
            ["7abc2 web.1 w1", "7abc2 web.1 w1", "4fw18 web.10 m1"]
        );
    }

    #[test]
    fn a_typed_command_is_not_evidence() {
        let commands = [("ps", "web.1 new\n"), ("logs web.1", "started\n"), ("logs \\\n  web.1", "started\n")];
        assert_eq!(marked(&console(&commands, &["web.1"])), ["web.1 new"]);
    }

    #[test]
    fn distant_marks_share_a_page() {
        use Shown::{Gap, Row};
        let numbers: String = (1..=30).map(|number| format!("<{number}>\n")).collect();
        let rows = |evidence: &[&str], page| {
            let console = console(&[("seq", &numbers)], evidence);
            rows_with(&console.marks(console.scrollback()), console.scrollback(), page, 0).unwrap()
        };
        assert_eq!(rows(&["<9>", "<10>"], 3), [Row(9), Row(10), Row(11)]);
        assert_eq!(rows(&["<1>", "<20>"], 4), [Row(1), Row(2), Gap(17), Row(20)]);
        assert_eq!(rows(&["<1>", "<10>", "<20>"], 3), [Row(1), Row(10), Row(20)]);
    }
}
