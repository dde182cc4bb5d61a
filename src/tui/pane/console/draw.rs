//! Draws the console: the output, what is hidden of it, and the input line.

use super::evidence::Shown;
use super::pager::Window;
use super::scrollback::{Row, wrapped};
use super::{Console, Context, Menu};
use crate::i18n::t;
use crate::swarm::world::{DaemonState, Host};
use crate::tui::canvas::{Canvas, columns, fitting};
use crate::tui::search::matches;
use crate::tui::table::{below, indented, row};
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;
use std::ops::Range;
use unicode_width::UnicodeWidthStr;

impl Row {
    /// The text for a pane of this width. Adds the headings of the columns that it leaves out to `hidden`.
    pub fn fitted<'a>(&'a self, width: u16, kept: &[String], hidden: &mut Vec<&'a str>) -> String {
        let Some(table) = &self.table else { return self.text.clone() };
        let (text, mut headings) = table.fit(&self.text, width.into(), kept);
        headings.retain(|heading| !hidden.contains(heading));
        hidden.extend(headings);
        text
    }
}

impl Console {
    /// Draws the pane.
    pub fn draw(&self, cx: Context, host: &Host, prompt: &str, canvas: &mut Canvas<'_>, area: Rect) {
        let (name, style) = match host.daemon {
            DaemonState::Off => (format!("{} ({})", host.name, cx.labels.no_power), StyleRole::Bad),
            _ => (host.name.to_string(), StyleRole::Strong),
        };
        let title = [(cx.labels.prompt, StyleRole::Plain), (" ", StyleRole::Plain), (&*name, style)];
        // A border would fill the whole pane on a very short screen.
        let inside = if area.height <= 2 { indented(area) } else { canvas.pane(area, &title, cx.is_focused) };
        if inside.is_empty() {
            return;
        }
        let question = if cx.reads_input { self.open_row() } else { None };
        let before = if cx.is_busy { question.as_deref().unwrap_or_default() } else { prompt };
        let input = wrapped(&format!("{before}{}", self.line.text()), inside.width);
        let free_rows = usize::from(inside.height).saturating_sub(input.len());
        let shows_queue = !self.type_ahead.is_empty() && free_rows > 0;
        // A command's question is the last row of the output, and the input line takes its place.
        let shared_rows = usize::from(question.is_some());
        let window = self.window(cx, free_rows - usize::from(shows_queue) + shared_rows);
        let output = Rect { height: window.rows.len().saturating_sub(shared_rows) as u16, ..inside };
        if area.height > 2 {
            if let Some(note) = self.draw_output(cx, &window, canvas, output) {
                canvas.footnote(area, &note);
            }
            let start = area.x + columns(cx.labels.prompt) + columns(&name) + 6;
            let position = position(cx, &window, area.right().saturating_sub(start + 2));
            let style = if window.pager.is_some() { StyleRole::Key } else { StyleRole::Quiet };
            canvas.text_right(area.right() - 2, area.y, start, &position, style);
        }
        if shows_queue {
            canvas.row(inside, output.height, &[(&self.queue_row(cx), StyleRole::Quiet)]);
        }
        self.draw_input(cx, before, &input, canvas, below(inside, output.height + u16::from(shows_queue)));
    }

    /// The queue in one row, so that a long block does not hide the running command.
    fn queue_row(&self, cx: Context) -> String {
        let commands: Vec<&str> = self.type_ahead.iter().filter_map(|command| command.lines().next()).collect();
        cx.labels.render(&t!(ui_queued, count = commands.len(), commands = commands.join("; ")))
    }

    /// Draws the rows of the output. Returns a note if wide tables among them hide something.
    fn draw_output(&self, cx: Context, window: &Window<'_>, canvas: &mut Canvas<'_>, area: Rect) -> Option<String> {
        let rows = &window.output.rows;
        let query = window.pager.map_or("", |pager| pager.query(self.line.text()));
        let marks = self.marks(window.output);
        let mut hidden = Vec::new();
        let mut is_cut = false;
        for (number, shown) in (0..area.height).zip(&window.rows) {
            let index = match *shown {
                Shown::Row(index) => index,
                Shown::Gap(count) => {
                    let note =
                        format!("{} {}", canvas.theme.glyphs.more, cx.labels.render(&t!(screen_lines_left_out, count)));
                    canvas.row(area, number, &[(&note, StyleRole::Quiet)]);
                    continue;
                }
            };
            let text = match self.panned {
                Some(panned) if rows[index].table.is_some() => rows[index].text.chars().skip(panned).collect(),
                _ => rows[index].fitted(area.width, &self.evidence, &mut hidden),
            };
            is_cut |= rows[index].table.is_some() && (self.panned.is_some() || columns(&text) > area.width);
            canvas.row(area, number, &[(&text, StyleRole::Plain)]);
            let cells = |before: &str, part: &str| {
                Rect { x: area.x.saturating_add(columns(before)), width: columns(part), ..row(area, number) }
                    .intersection(area)
            };
            for at in matches(&text, query) {
                let before: String = text.chars().take(at.start).collect();
                canvas.restyle(cells(&before, query), Theme::selected());
            }
            for mark in marks.iter().filter(|mark| mark.line == rows[index].line) {
                for (at, part) in text.match_indices(mark.text) {
                    canvas.restyle(cells(&text[..at], part), canvas.theme.style(StyleRole::Key));
                }
            }
        }
        if is_cut || !hidden.is_empty() {
            let [right, left] = canvas.theme.glyphs.arrows;
            let keys = format!("{left} {right} {}", cx.labels.render(&t!(ui_scroll_table)));
            let Some(first) = hidden.first() else { return Some(keys) };
            let named = |names: String| cx.labels.render(&t!(screen_hidden, names, keys = keys.clone()));
            let notes = [named(hidden.join(", ")), named(format!("{first}{}", canvas.theme.glyphs.more)), keys.clone()];
            return Some(fitting(notes, area.width - 4));
        }
        None
    }

    /// Draws the rows of the input line, which starts with `before`, and the cursor and the menu.
    fn draw_input(&self, cx: Context, before: &str, lines: &[String], canvas: &mut Canvas<'_>, area: Rect) {
        let until_cursor = wrapped(&format!("{before}{}", &self.line.text()[..self.line.cursor()]), area.width);
        let first = lines.len().saturating_sub(area.height.into()).min(until_cursor.len() - 1);
        let style = if cx.is_focused { StyleRole::Plain } else { StyleRole::Quiet };
        let mut end = (area.x, area.y);
        for (number, line) in (0..area.height).zip(&lines[first..]) {
            end = (canvas.row(area, number, &[(line, style)]), area.y + number);
        }
        if !cx.is_focused {
            return;
        }
        canvas.text(end.0, end.1, area.right(), self.suggestion().unwrap_or_default(), StyleRole::Ghost);
        let x = area.x + until_cursor.last().map_or(0, |line| columns(line)).min(area.width - 1);
        let y = area.y + (until_cursor.len() - 1).saturating_sub(first) as u16;
        canvas.set_cursor(x, y);
        if let Some(menu) = &self.menu {
            draw_menu(cx, canvas, menu, self.line.text(), Rect { y, height: 1, ..area });
        }
    }
}

/// Says which rows are out of view and how to reach them, in at most `room` columns.
fn position(cx: Context, window: &Window<'_>, room: u16) -> String {
    if window.rows.is_empty() {
        return String::new();
    }
    let total = window.output.rows.len();
    let Range { start: first, end: last } = window.span();
    if let count @ 1.. = window.folded() {
        let left_out = cx.labels.render(&t!(screen_lines_left_out, count));
        return fitting([format!(" {left_out}: PgUp "), format!(" {left_out} ")], room);
    }
    let keys = match window.pager {
        Some(pager) if last < total => vec![pager.keys(cx), t!(pager_keys_short)],
        None if last < total => vec!["PgUp PgDn".into()],
        _ if first == 0 => return String::new(),
        _ => {
            let key = if cx.is_focused { ": PgUp" } else { "" };
            let above = cx.labels.render(&t!(screen_lines_above, count = first));
            return fitting([format!(" {above}{key} "), format!(" {above} ")], room);
        }
    };
    let position = cx.labels.render(&t!(pager_position, first = first + 1, last, total));
    let variants = keys.iter().map(|keys| format!(" {position}  {} ", cx.labels.render(keys)));
    fitting(variants.chain([format!(" {position} ")]), room)
}

/// Maximum number of visible menu items.
const MENU_ROWS: usize = 8;

/// Draws the completion menu above the input line.
fn draw_menu(cx: Context, canvas: &mut Canvas<'_>, menu: &Menu, typed: &str, line: Rect) {
    let chosen = menu.chosen.unwrap_or(0);
    let max_rows = usize::from(line.y.saturating_sub(2)).clamp(1, MENU_ROWS);
    let first = (chosen + 1).saturating_sub(max_rows);
    let visible = &menu.found[first.min(menu.found.len())..(first + max_rows).min(menu.found.len())];
    let widest = visible.iter().map(|(word, _)| word.width()).max().unwrap_or(0).min(usize::from(line.width) / 2);
    let indent = u16::try_from(widest + 3).unwrap_or(u16::MAX);
    let height = u16::try_from(visible.len() + 2).unwrap_or(u16::MAX).min(line.y);
    let rect = Rect { y: line.y - height, height, ..line };
    canvas.clear(rect);
    let title = match menu.found.len() {
        0 => t!(search_no_match, query = typed),
        total => t!(ui_completions, first = first + 1, last = first + visible.len(), total),
    };
    let inside = canvas.pane(rect, &[(&cx.labels.render(&title), StyleRole::Quiet)], true);
    for (row, (number, (word, description))) in (0..inside.height).zip((first..).zip(visible)) {
        let end = if description.is_empty() { inside.right() } else { inside.x + indent };
        canvas.text(inside.x + 1, inside.y + row, end, word, StyleRole::Strong);
        canvas.text(end, inside.y + row, inside.right(), description, StyleRole::Plain);
        if menu.chosen == Some(number) {
            canvas.restyle(Rect { y: inside.y + row, height: 1, ..inside }, Theme::selected());
        }
    }
}
