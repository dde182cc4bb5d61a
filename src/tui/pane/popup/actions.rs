//! The fault menu. Each entry is shown as a shell command, so that students learn the syntax.

use super::{Context, Request, centred_pane, draw_keys};
use crate::observe::Container;
use crate::tui::canvas::{Canvas, Direction, Subject};
use crate::tui::input::KeyEvent;
use crate::tui::keymap::Action;
use crate::tui::text::wrap_line;
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;

/// Command templates, in the same order as their descriptions in `Messages::fault_about`.
const FAULTS: [&str; 16] = [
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
];

/// Fills in the templates for the selection, or else for the leader. An entry is `None` if it needs a task or another
/// host and there is none.
fn lines(cx: &Context<'_>) -> Vec<Option<String>> {
    let snapshot = cx.snapshot;
    let hosts = &snapshot.hosts;
    let selected = cx.selected;
    let tasks = snapshot.tasks.as_deref();
    let task_named = |id: &str| tasks.and_then(|tasks| tasks.iter().find(|task| &*task.id == id));
    let host = match selected {
        Some(Subject::Node(name) | Subject::Member(name)) => Some(name.clone()),
        Some(Subject::Task(id, _)) => {
            let container = || snapshot.containers.iter().find(|container| container.id == *id);
            task_named(id).map(|task| &task.node).or_else(|| Some(&container()?.node)).cloned()
        }
        _ => None,
    };
    let leader = Some(&snapshot.raft.leader).filter(|leader| !leader.is_empty());
    let host =
        host.or_else(|| leader.cloned()).or_else(|| hosts.first().map(|host| host.name.clone())).unwrap_or_default();
    let others: Vec<&str> = hosts.iter().map(|host| &*host.name).filter(|name| *name != &*host).collect();
    let task = match selected {
        Some(Subject::Task(_, name)) => Some(name.to_string()),
        _ => tasks.and_then(|tasks| {
            tasks.iter().find(|task| task.node == host && &*task.state == "running").map(|task| task.name.to_string())
        }),
    };
    // Without a leader there is no task list, so fall back to running containers.
    let is_running_task = |item: &&Container| item.running && !item.task.is_empty();
    let local = snapshot.containers.iter().filter(is_running_task).find(|item| item.node == host);
    let task = task.or_else(|| {
        local.or_else(|| snapshot.containers.iter().find(is_running_task)).map(|item| item.task.to_string())
    });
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

pub(super) fn key(cx: &Context<'_>, chosen: &mut usize, key: &KeyEvent) -> Option<Request> {
    let last = FAULTS.len() - 1;
    *chosen = match cx.keymap.action(key) {
        Some(Action::Move(Direction::Up | Direction::Left)) => chosen.saturating_sub(1),
        Some(Action::Move(Direction::First)) => 0,
        Some(Action::Move(Direction::Last)) => last,
        Some(Action::Move(_)) => (*chosen + 1).min(last),
        Some(Action::Open) => {
            let about = cx.labels.fault_about[*chosen];
            let line = lines(cx).swap_remove(*chosen);
            return Some(line.map_or(Request::Close, |line| Request::Suggest { line, about }));
        }
        _ => return Some(Request::Close),
    };
    None
}

/// Minimum width for showing descriptions beside the commands. Otherwise only the selected one is shown, below the
/// list.
const MIN_DESCRIPTION_WIDTH: u16 = 44;

pub(super) fn draw(cx: &Context<'_>, canvas: &mut Canvas<'_>, area: Rect, chosen: usize) {
    let lines = lines(cx);
    let widest = lines.iter().flatten().map(|line| line.chars().count()).max().unwrap_or(0).min(34);
    let widest = u16::try_from(widest).unwrap_or(0);
    let beside = area.width >= widest + MIN_DESCRIPTION_WIDTH;
    let below = if beside { 0 } else { 2 };
    let inside = centred_pane(canvas, area, cx.labels.faults, 86, lines.len() + 2 + usize::from(below));
    let height = usize::from(inside.height.saturating_sub(2 + below));
    let first = (chosen + 1).saturating_sub(height);
    for (row, number) in (0..).zip(first..lines.len().min(first + height)) {
        let line = lines[number].as_deref().unwrap_or(canvas.theme.glyphs.none);
        let rect = Rect { y: inside.y + row, height: 1, ..inside };
        let end = if beside { rect.x + 1 + widest } else { rect.right() };
        canvas.text(rect.x + 1, rect.y, end, line, StyleRole::Strong);
        canvas.text(end + 2, rect.y, rect.right(), cx.labels.fault_about[number], StyleRole::Plain);
        if number == chosen {
            canvas.restyle(rect, Theme::selected());
            canvas.set_cursor(rect.x, rect.y);
        }
    }
    let last = inside.height.saturating_sub(1);
    let description = wrap_line(cx.labels.fault_about[chosen], usize::from(inside.width.saturating_sub(2)));
    for (row, line) in (last.saturating_sub(below)..last).zip(&description) {
        canvas.row(inside, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
    }
    draw_keys(canvas, inside, lines.len().saturating_sub(height), cx.labels.faults_keys);
}
