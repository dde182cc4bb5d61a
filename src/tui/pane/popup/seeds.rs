//! The dialog that runs the two policies on the screen over many seeds, and shows the summary of `compare`.

use super::{Context, Request, centred_pane, draw_keys, scroll};
use crate::i18n::{Text, t};
use crate::report::compare::summary;
use crate::scenario::compare::{Metric, SlicedComparison};
use crate::tui::canvas::Canvas;
use crate::tui::experiment::{SEEDS, SeedsRequest};
use crate::tui::input::KeyEvent;
use crate::tui::keymap::{self, Action};
use crate::tui::messages::Messages;
use crate::tui::table::indented;
use crate::tui::text::wrap_line;
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;
use serde::Serialize;
use std::task::Poll;

const MAX_WIDTH: u16 = 100;
const SAVE_KEY: &str = "s";

enum Progress {
    Running(SlicedComparison),
    /// With the summary.
    Finished(String),
}

pub(in crate::tui) struct SeedsDialog {
    /// The name of each side's policy.
    sides: Vec<Text>,
    /// See [`SeedsRequest::notes`].
    notes: Vec<Text>,
    command: String,
    /// See [`SeedsRequest::file`].
    file: Option<(String, String)>,
    /// See [`SeedsRequest::differing`].
    differing: Vec<Metric>,
    progress: Progress,
    /// The first line that is shown.
    first: usize,
}

/// The dialog, for the web page.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::tui) struct SeedsView {
    sides: Vec<String>,
    progress: SeedsProgress,
    command: String,
    /// The name and text of the recording that the command reads, unless it reads a scenario.
    file: Option<(String, String)>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum SeedsProgress {
    /// With the number of finished seeds.
    Running(u64),
    Finished {
        summary: String,
        legend: String,
    },
}

/// Replaces the symbols of a summary.
fn in_ascii(text: &str) -> String {
    text.replace('→', "->").replace('±', "+-").replace('≥', ">=")
}

impl SeedsDialog {
    pub fn new(SeedsRequest { experiment, policies, labels, notes, command, file, differing }: SeedsRequest) -> Self {
        let progress = Progress::Running(SlicedComparison::new(experiment, policies, SEEDS));
        Self { sides: labels, notes, command, file, differing, progress, first: 0 }
    }

    pub fn is_running(&self) -> bool {
        matches!(self.progress, Progress::Running(_))
    }

    pub fn view(&self, labels: &Messages) -> SeedsView {
        let progress = match &self.progress {
            Progress::Running(runs) => SeedsProgress::Running(runs.finished_seeds()),
            Progress::Finished(summary) => {
                let legend = Text::join(self.notes.iter().chain([&t!(seeds_legend)]), " ");
                SeedsProgress::Finished { summary: summary.clone(), legend: labels.render(&legend) }
            }
        };
        let sides = self.sides.iter().map(|side| labels.render(side)).collect();
        SeedsView { sides, progress, command: self.command.clone(), file: self.file.clone() }
    }

    /// Simulates until `has_time` returns false.
    pub fn advance(&mut self, has_time: &dyn Fn() -> bool) {
        while let Progress::Running(runs) = &mut self.progress
            && has_time()
        {
            if let Poll::Ready(comparison) = runs.advance() {
                self.progress = Progress::Finished(summary(&comparison, &self.differing));
            }
        }
    }

    /// Only a key that is meant to close the dialog does so, because the runs take time.
    pub(super) fn key(&mut self, cx: &Context<'_>, key: &KeyEvent) -> Option<Request> {
        match (keymap::name(key).as_deref(), cx.keymap.action(key)) {
            (Some("esc" | "ctrl-c"), _) | (_, Some(Action::Back | Action::Quit)) => Some(Request::Close),
            (Some(SAVE_KEY), _) => self.file.clone().map(|(name, text)| Request::Save { name, text }),
            (_, Some(Action::Copy)) => Some(Request::Copy(self.command.clone())),
            (_, action @ Some(Action::Move(_))) => {
                let last = self.lines(cx, Theme::default(), text_width(cx.screen)).len() - 1;
                scroll(&mut self.first, last, action);
                None
            }
            _ => None,
        }
    }

    fn paragraphs(&self, theme: Theme) -> Vec<(Text, StyleRole)> {
        let mut paragraphs: Vec<_> = self.sides.iter().map(|side| (side.clone(), StyleRole::Strong)).collect();
        paragraphs.extend(self.notes.iter().map(|note| (note.clone(), StyleRole::Plain)));
        let gap = (Text::default(), StyleRole::Plain);
        paragraphs.push(gap.clone());
        match &self.progress {
            Progress::Running(runs) => {
                let finished = runs.finished_seeds();
                let [full, empty] = theme.glyphs.bar;
                let bar = full.repeat(finished as usize) + &empty.repeat((SEEDS.count() - finished) as usize);
                paragraphs.push((t!(seeds_progress, finished, count = SEEDS.count()), StyleRole::Plain));
                paragraphs.push((bar.into(), StyleRole::Busy));
            }
            Progress::Finished(summary) => {
                paragraphs.extend(summary.lines().map(|line| (line.into(), StyleRole::Plain)));
                if summary.contains('→') {
                    paragraphs.push((t!(seeds_legend), StyleRole::Quiet));
                }
            }
        }
        paragraphs.push(gap);
        paragraphs.push(match &self.file {
            Some((file, _)) => (t!(seeds_repeat_session, key = SAVE_KEY, file), StyleRole::Plain),
            None => (t!(seeds_repeat), StyleRole::Plain),
        });
        paragraphs.push((self.command.as_str().into(), StyleRole::Key));
        paragraphs
    }

    fn lines(&self, cx: &Context<'_>, theme: Theme, width: usize) -> Vec<(String, StyleRole)> {
        let mut lines = Vec::new();
        for (text, role) in self.paragraphs(theme) {
            let text = cx.labels.render(&text);
            let text = if theme.is_ascii() { in_ascii(&text) } else { text };
            lines.extend(wrap_line(&text, width).into_iter().map(|line| (line, role)));
        }
        lines
    }

    pub(super) fn draw(&self, cx: &Context<'_>, canvas: &mut Canvas<'_>, area: Rect) {
        let width = text_width(area);
        let lines = self.lines(cx, canvas.theme, width);
        let title = cx.labels.render(&t!(seeds_title, count = SEEDS.count()));
        // The status row stays visible, because it confirms a save.
        let area = Rect { height: area.height.saturating_sub(1), ..area };
        let inside = centred_pane(canvas, area, &title, width + 2, lines.len() + 2);
        let height = usize::from(inside.height.saturating_sub(1));
        let hidden = lines.len().saturating_sub(height);
        let first = self.first.min(hidden);
        for (row, (line, role)) in (0..).zip(lines.iter().skip(first).take(height)) {
            canvas.row(indented(inside), row, &[(line, *role)]);
        }
        let key = cx.keymap.key_of(Action::Copy);
        let keys = if self.is_running() { t!(seeds_keys_running) } else { t!(seeds_keys, key) };
        draw_keys(canvas, inside, hidden - first, &cx.labels.render(&keys));
    }
}

fn text_width(screen: Rect) -> usize {
    screen.width.saturating_sub(4).min(MAX_WIDTH).into()
}
