//! A task or a container on a host, and the remarks that follow its name.

use super::overlay::{Spans, count_spans};
use super::{Panel, Shown};
use crate::i18n::{Locale, Text, t};
use crate::observe::diagram::{TaskChip, TaskStatus};
use crate::swarm::object::TaskState;
use crate::swarm::requests::activity::Counts;
use crate::tui::canvas::{Canvas, Subject, columns};
use crate::tui::theme::{StyleRole, Theme};
use crate::tui::view::ViewContext;
use ratatui::layout::Rect;
use ratatui::style::Style;

pub(super) struct Cell {
    pub chip: TaskChip,
    pub subject: Subject,
    pub name: String,
    pub state: StateWord,
    pub style: StyleRole,
}

pub(super) fn service_style(cx: &ViewContext<'_>, theme: Theme, service: &str) -> Style {
    cx.chronicle.service_numbers.get(service).map_or_else(Style::new, |number| theme.service_style(*number))
}

/// A state in a word or two. Some languages inflect it by the number of tasks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StateWord {
    singular: &'static str,
    plural: &'static str,
}

impl StateWord {
    fn new(locale: Locale, message: fn(usize) -> Text) -> Self {
        Self { singular: message(1).interned(locale), plural: message(2).interned(locale) }
    }

    pub fn of(self, tasks: usize) -> &'static str {
        if tasks == 1 { self.singular } else { self.plural }
    }
}

/// The names of the states, translated once for a frame.
pub(super) struct StateWords {
    pending: StateWord,
    starting: StateWord,
    running: StateWord,
    unhealthy: StateWord,
    paused: StateWord,
    stopping: StateWord,
    rejected: StateWord,
    failed: StateWord,
    lost: StateWord,
    still_running: StateWord,
}

impl StateWords {
    pub fn new(locale: Locale) -> Self {
        Self {
            pending: StateWord::new(locale, |count| t!(screen_task_pending, count)),
            starting: StateWord::new(locale, |count| t!(screen_task_starting, count)),
            running: StateWord::new(locale, |count| t!(screen_task_running, count)),
            unhealthy: StateWord::new(locale, |count| t!(screen_task_unhealthy, count)),
            paused: StateWord::new(locale, |count| t!(screen_task_paused, count)),
            stopping: StateWord::new(locale, |count| t!(screen_task_stopping, count)),
            rejected: StateWord::new(locale, |count| t!(screen_task_rejected, count)),
            failed: StateWord::new(locale, |count| t!(screen_task_failed, count)),
            lost: StateWord::new(locale, |count| t!(screen_task_lost, count)),
            still_running: StateWord::new(locale, |count| t!(screen_task_still_running, count)),
        }
    }
}

/// The word and the style of a task's state.
fn state(cx: &Panel<'_>, chip: &TaskChip) -> (StateWord, StyleRole) {
    let words = cx.state_words;
    match chip.status {
        TaskStatus::Pending => (words.pending, StyleRole::Waiting),
        TaskStatus::Starting => (words.starting, StyleRole::Busy),
        TaskStatus::Running => (words.running, StyleRole::Good),
        TaskStatus::Unhealthy => (words.unhealthy, StyleRole::Bad),
        TaskStatus::Paused => (words.paused, StyleRole::Waiting),
        TaskStatus::Stopping => (words.stopping, StyleRole::Ended),
        TaskStatus::Failed if chip.state == TaskState::Rejected => (words.rejected, StyleRole::Bad),
        TaskStatus::Failed => (words.failed, StyleRole::Bad),
        TaskStatus::ReportedOnly => (words.lost, StyleRole::Differs),
        TaskStatus::ActualOnly => (words.still_running, StyleRole::Differs),
    }
}

/// The tasks and containers of a host that pass the filter.
pub(super) fn cells(cx: &Panel<'_>, host: &Shown<'_>) -> Vec<Cell> {
    let cells = cx.inventory.tasks(host.actual).into_iter().map(|chip| Cell::new(cx, host, chip));
    cells.filter(|cell| cx.filter.is_none() || cell.is_in_snapshot(cx, host)).collect()
}

impl Cell {
    fn new(cx: &Panel<'_>, host: &Shown<'_>, chip: TaskChip) -> Self {
        let (state, style) = state(cx, &chip);
        let (name, full_name) = match &chip.task {
            // A global task is named after its host, because Docker's node ID would leave no space for the image.
            Some(task) if task.slot == 0 => (format!("{}.{}", chip.service, host.actual.name), task.name()),
            _ => (chip.name.clone(), chip.name.clone()),
        };
        let subject = Subject::Task(chip.id.as_str().into(), full_name.into());
        Self { chip, subject, name, state, style }
    }

    pub fn is_healthy(&self) -> bool {
        self.style == StyleRole::Good
    }

    fn is_in_snapshot(&self, cx: &Panel<'_>, host: &Shown<'_>) -> bool {
        let (snapshot, name) = (cx.picture, self.subject.name());
        let tasks = snapshot.tasks.as_deref().map_or(&[][..], Vec::as_slice);
        let first = snapshot.containers.partition_point(|container| container.node < host.actual.name);
        let mut containers = snapshot.containers[first..].iter().take_while(|each| each.node == host.actual.name);
        snapshot.placed[host.number].iter().any(|task| *tasks[*task].id == *self.chip.id)
            || (self.chip.state == TaskState::Running && containers.any(|each| each.running && *each.task == *name))
    }

    /// Draws the name, and returns the next column.
    pub fn draw_name(&self, cx: &Panel<'_>, canvas: &mut Canvas<'_>, line: Rect) -> u16 {
        // A long name gives way to a state other than "running".
        let state = if self.is_healthy() { 0 } else { (columns(self.state.of(1)) + 1).min(line.width / 2) };
        canvas.styled(
            line.x,
            line.y,
            line.right() - state,
            &self.name,
            service_style(cx, canvas.theme, &self.chip.service),
        )
    }

    /// During an update, the image's tag if that is what changes, or else "new" or "old". The wanted one is bold.
    pub fn version(&self, cx: &Panel<'_>) -> Option<(String, StyleRole)> {
        let version = self.chip.version.as_ref()?;
        let (word, style) = match version.current {
            true => (t!(picture_new), StyleRole::Strong),
            false => (t!(picture_old), StyleRole::Ghost),
        };
        let text = match &version.tag {
            Some(tag) if self.chip.image.contains(&format!(":{tag}")) || tag == "latest" => format!(":{tag}"),
            Some(image) => format!(" {image}"),
            None => format!(" {}", cx.words.render(&word)),
        };
        Some((text, style))
    }

    /// The requests that it has served and failed, and those in its queue.
    pub fn counts(&self, cx: &Panel<'_>, theme: Theme) -> Spans {
        let TaskChip { served, failed, queued, .. } = self.chip;
        let mut spans = count_spans(theme, Counts { served, failed, ..Counts::default() });
        let queue = || format!(" {}", cx.words.render(&t!(picture_queued, count = queued)));
        spans.extend((queued > 0).then(|| (queue(), StyleRole::Waiting)));
        spans
    }
}
