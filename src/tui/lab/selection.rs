//! Selecting items by arrow keys, search and mouse, and actions on the selection.

use crate::i18n::t;
use crate::tui::canvas::{Direction, DrawResult, Subject, nearest_item};
use crate::tui::export;
use crate::tui::input::{MouseButton, MouseEvent, MouseEventKind};
use crate::tui::keymap::Action;
use crate::tui::lab::{Focus, Lab};
use crate::tui::pane::popup::{Popup, TextDialog};
use ratatui::buffer::Buffer;
use ratatui::layout::Position;

impl Lab {
    /// Draws off-screen to find the positions of the items.
    fn drawn(&self) -> DrawResult {
        self.draw(&mut Buffer::empty(self.size))
    }

    pub(in crate::tui) fn move_selection(&mut self, direction: Direction) {
        let drawn = self.drawn();
        // Without a selection, start from the view's default item.
        let selected = self.views.selected().filter(|subject| drawn.hits.iter().any(|hit| hit.subject == **subject));
        let subject = match (selected, drawn.here) {
            (None, Some(default)) if !matches!(direction, Direction::First | Direction::Last) => Some(default),
            (selected, _) => nearest_item(&drawn.hits, selected, direction),
        };
        if let Some(subject) = subject {
            self.views.select(subject);
        }
    }

    /// Selects the next item whose name contains the search query.
    pub(in crate::tui) fn find(&mut self, back: bool) {
        let mut hits = self.drawn().hits;
        if back {
            hits.reverse();
        }
        let selected = self.views.selected();
        let start = hits.iter().position(|hit| Some(&hit.subject) == selected).map_or(0, |at| at + 1);
        let rest = hits.split_off(start);
        hits.splice(0..0, rest);
        let query = self.views.search_query.to_lowercase();
        match hits.into_iter().find(|hit| hit.subject.name().to_lowercase().contains(&query)) {
            Some(hit) => self.views.select(hit.subject),
            None => self.status_message = Some(self.labels.render(&t!(ui_not_found, query = self.views.search_query))),
        }
    }

    /// Opens the details of the selected item.
    pub(in crate::tui) fn open(&mut self) {
        let subject = self.views.selected().cloned().or_else(|| self.drawn().here);
        let Some(subject) = subject else {
            self.status_message = Some(self.labels.nothing_selected.to_owned());
            return;
        };
        let text = self.detail(&subject, false);
        let explained =
            matches!(subject, Subject::Node(_) | Subject::Service(_) | Subject::Task(..) | Subject::Member(_));
        let explained = explained.then(|| (subject.clone(), false));
        let title = match subject {
            Subject::Event(event) => self.labels.render(&t!(ui_event_title, number = event.0)),
            Subject::Entry(number) => self.labels.render(&t!(ui_entry_title, number)),
            Subject::Request(number) => self.labels.render(&t!(ui_request_title, number)),
            named => named.name(),
        };
        self.popup = Some(Popup::Text(TextDialog::new(title, text, explained)));
    }

    /// Copies the selected task's id, or any other item's name.
    pub(in crate::tui) fn copy(&mut self) {
        let text = match self.views.selected() {
            None => {
                self.status_message = Some(self.labels.nothing_selected.to_owned());
                return;
            }
            Some(Subject::Task(id, _)) => id.to_string(),
            Some(subject) => subject.name(),
        };
        self.copy_text(text);
    }

    /// Queues text for the clipboard.
    pub(in crate::tui) fn copy_text(&mut self, text: String) {
        let first = text.lines().next().unwrap_or_default().to_owned();
        self.status_message = Some(self.labels.render(&t!(ui_copied, text = first)));
        self.copied = Some(text);
    }

    /// Saves the screen as an SVG file.
    pub(in crate::tui) fn save_screenshot(&mut self) {
        let mut buffer = Buffer::empty(self.size);
        self.draw(&mut buffer);
        let name = format!("swarmlab-{}.svg", self.snapshot.at);
        self.status_message = Some(self.labels.render(&t!(ui_saved, file = name)));
        self.files.push((name, export::svg(&buffer, false)));
    }

    /// Handles a mouse event. A click selects an item, or seeks on the time axis; a second click opens the item; the
    /// wheel moves the selection.
    pub fn mouse(&mut self, event: &MouseEvent) {
        if self.editor.is_some()
            || matches!(event.kind, MouseEventKind::Moved | MouseEventKind::Drag(_) | MouseEventKind::Up(_))
        {
            return;
        }
        self.catch_up();
        self.changed = true;
        let at = Position { x: event.column, y: event.row };
        match event.kind {
            MouseEventKind::ScrollUp => self.move_selection(Direction::Up),
            MouseEventKind::ScrollDown => self.move_selection(Direction::Down),
            MouseEventKind::Down(MouseButton::Left) => {
                (self.status_message, self.popup) = (None, None);
                let drawn = self.drawn();
                if let Some(ruler) = drawn.ruler.filter(|ruler| ruler.area.contains(at)) {
                    self.seek(ruler.moment(at.x - ruler.area.x));
                    return;
                }
                let Some(areas) = self.layout(self.size) else { return };
                if let Some(view) = self.header().tabs(areas.header).iter().position(|(_, tab)| tab.contains(at)) {
                    self.act(Action::View(view));
                    return;
                }
                if areas.console.contains(at) {
                    self.focus = Focus::Prompt;
                    return;
                }
                self.focus = Focus::View;
                let covers = |hit: &&crate::tui::canvas::Hit| {
                    let (dx, dy) = (i32::from(at.x) - hit.at.0, i32::from(at.y) - hit.at.1);
                    (0..i32::from(hit.size.0)).contains(&dx) && (0..i32::from(hit.size.1)).contains(&dy)
                };
                let Some(hit) = drawn.hits.iter().rev().find(covers) else { return };
                if self.views.selected() == Some(&hit.subject) {
                    self.open();
                } else {
                    self.views.select(hit.subject.clone());
                }
            }
            _ => {}
        }
    }
}
