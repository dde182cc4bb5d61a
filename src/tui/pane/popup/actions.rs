//! The menu of actions on the selection, or of faults. Each entry is shown as a command, so that students learn the syntax.

use super::{Context, Request, centred_pane, draw_keys};
use crate::tui::canvas::{Canvas, Direction, columns};
use crate::tui::diagram::{DiagramSubject, Entry, EntryKind, Menu};
use crate::tui::input::KeyEvent;
use crate::tui::keymap::Action;
use crate::tui::messages::Messages;
use crate::tui::snapshot::ClusterSnapshot;
use crate::tui::text::wrap_line;
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;

/// Command templates, in the same order as their descriptions in `Messages::fault_about`.
const FAULTS: [&str; 19] = [
    "kill HOST",
    "boot HOST",
    "kill HOST daemon",
    "stop HOST",
    "pause HOST",
    "resume HOST",
    "partition HOST | OTHERS",
    "cut HOST -> OTHER",
    "heal",
    "link HOST OTHER latency=200ms",
    "link HOST OTHER loss=20%",
    "block HOST 2377",
    "clock HOST +30s",
    "disk HOST full",
    "disk HOST slow=200ms",
    "crash TASK exit 1",
    "link HOST loss=30%",
    "link HOST ok",
    "heal all",
];

/// Fills in the templates for the leader. An entry is `None` if it needs a task or another host and there is none.
fn fault_lines(snapshot: &ClusterSnapshot) -> Vec<Option<String>> {
    let hosts = &snapshot.hosts;
    let leader = hosts.iter().find(|host| host.name == snapshot.raft.leader);
    let host = leader.or(hosts.first()).map(|host| host.name.clone()).unwrap_or_default();
    let others: Vec<&str> = hosts.iter().map(|host| &*host.name).filter(|name| *name != &*host).collect();
    let running = snapshot.containers.iter().filter(|item| item.running && !item.task.is_empty());
    let task = running.min_by_key(|item| item.node != host).map(|item| item.task.to_string());
    // `boot` and `resume` target a host that is off or paused.
    let inactive_host = |template: &str| match template.split(' ').next() {
        Some("boot") => hosts.iter().find(|item| !item.up),
        Some("resume") => hosts.iter().find(|item| item.paused),
        _ => None,
    };
    let line = |template: &&str| {
        let host = inactive_host(template).map_or(&*host, |item| &*item.name);
        let needs_other = template.contains("OTHER") && others.is_empty();
        if needs_other || (template.contains("TASK") && task.is_none()) {
            return None;
        }
        let line = template.replace("OTHERS", &others.join(" ")).replace("OTHER", others.first().unwrap_or(&""));
        Some(line.replace("HOST", host).replace("TASK", task.as_deref().unwrap_or_default()))
    };
    FAULTS.iter().map(line).collect()
}

/// The least width of the column of descriptions. With less, only the chosen entry is described, below the list.
const MIN_DESCRIPTION_WIDTH: u16 = 20;

/// A longer command is cut in the list.
const MAX_COMMAND_WIDTH: u16 = 56;

pub(in crate::tui) struct ActionMenu {
    title: String,
    /// Never empty.
    entries: Vec<Entry>,
    chosen: usize,
}

impl ActionMenu {
    /// The page's menu of a subject, unless it is empty. That of a host opens at its repair, or else at `kill`.
    pub fn of(menu: Menu, subject: &DiagramSubject) -> Option<Self> {
        let chosen = match subject {
            DiagramSubject::Host(_) => menu.entries.iter().position(|entry| entry.kind >= EntryKind::Repair)?,
            _ => 0,
        };
        (!menu.entries.is_empty()).then_some(Self { title: menu.title, entries: menu.entries, chosen })
    }

    /// An example of each kind of fault.
    pub fn of_faults(labels: &Messages, snapshot: &ClusterSnapshot) -> Self {
        let lines = fault_lines(snapshot).into_iter().zip(labels.fault_about.map(str::to_owned));
        let entries =
            lines.map(|(line, text)| Entry { kind: EntryKind::Fault, text, command: line.unwrap_or_default() });
        Self { title: labels.faults.to_owned(), entries: entries.collect(), chosen: 0 }
    }

    pub(super) fn key(&mut self, cx: &Context<'_>, key: &KeyEvent) -> Option<Request> {
        let last = self.entries.len() - 1;
        let entry = &self.entries[self.chosen];
        self.chosen = match cx.keymap.action(key) {
            Some(Action::Move(Direction::Up | Direction::Left)) => self.chosen.saturating_sub(1),
            Some(Action::Move(Direction::First)) => 0,
            Some(Action::Move(Direction::Last)) => last,
            Some(Action::Move(_)) => (self.chosen + 1).min(last),
            Some(Action::Open) if !entry.command.is_empty() => {
                return Some(Request::Suggest { line: entry.command.clone(), about: entry.text.clone() });
            }
            _ => return Some(Request::Close),
        };
        None
    }

    pub(super) fn draw(&self, cx: &Context<'_>, canvas: &mut Canvas<'_>, area: Rect) {
        let count = self.entries.len();
        let widest = self.entries.iter().map(|entry| columns(&entry.command)).max().unwrap_or(0).min(MAX_COMMAND_WIDTH);
        let longest = self.entries.iter().map(|entry| columns(&entry.text)).max().unwrap_or(0);
        let room = area.width.saturating_sub(widest + 5);
        let below = if room >= longest { 0 } else { 2 };
        let inside =
            centred_pane(canvas, area, &self.title, (widest + longest + 4).into(), count + 2 + usize::from(below));
        let height = usize::from(inside.height.saturating_sub(2 + below));
        let first = (self.chosen + 1).saturating_sub(height);
        for (y, (number, entry)) in (inside.y..).zip(self.entries.iter().enumerate().skip(first).take(height)) {
            let command = if entry.command.is_empty() { canvas.theme.glyphs.none } else { &entry.command };
            let rect = Rect { y, height: 1, ..inside };
            let end = if room >= MIN_DESCRIPTION_WIDTH { rect.x + 1 + widest } else { rect.right() };
            canvas.text(rect.x + 1, y, end, command, StyleRole::Strong);
            canvas.text(end + 2, y, rect.right(), &entry.text, StyleRole::Plain);
            if number == self.chosen {
                canvas.restyle(rect, Theme::selected());
                canvas.set_cursor(rect.x, y);
            }
        }
        let last = inside.height.saturating_sub(1);
        let description = wrap_line(&self.entries[self.chosen].text, usize::from(inside.width.saturating_sub(2)));
        for (row, line) in (last.saturating_sub(below)..last).zip(&description) {
            canvas.row(inside, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
        }
        draw_keys(canvas, inside, count.saturating_sub(height), cx.labels.faults_keys);
    }
}
