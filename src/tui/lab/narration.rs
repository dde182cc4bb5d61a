//! The description of a scenario and the caption of its current step, shown above the view during playback.

use super::canvas::Canvas;
use super::lab::Lab;
use super::popup::wrap_line;
use super::table::{below, indented};
use super::theme::StyleRole;
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::scenario::Scenario;
use crate::scenario::presentation::{Slide, step_terminals};
use crate::session::{Entry, Input, TerminalId};
use ratatui::layout::Rect;
use std::sync::Arc;

/// On a short screen, the description is shown only for this long.
const INTRODUCTION: Duration = Duration::from_secs(10);

/// From this height of the view, the description is always shown.
const TALL: u16 = 20;

/// The rows that captions leave to the view.
const MIN_VIEW_ROWS: u16 = 6;

/// The rows that the view asks for on behalf of the captions.
pub(super) const USUAL_ROWS: u16 = 2;

#[derive(Debug)]
pub(super) struct Captions {
    pub(super) about: String,
    /// What a drill has found in this run. Unlike the description, it stays on the screen.
    finding: Option<String>,
    /// The inputs of the scenario's run, to tell them from what the user types later.
    inputs: Arc<Vec<Entry>>,
    /// The caption of each step in the order in which they start, with the step's terminal.
    steps: Vec<(TerminalId, String)>,
    pub(super) slides: Vec<Slide>,
}

impl Lab {
    /// Shows the description and the step names of the scenario whose run the timeline holds.
    pub fn narrate(&mut self, scenario: &Scenario) {
        let inputs = self.timeline.recording().inputs;
        let title = |(terminal, index): (TerminalId, usize)| {
            let step = &scenario.steps[index];
            (terminal, step.name.clone().unwrap_or_else(|| step.run.trim().lines().collect::<Vec<_>>().join("; ")))
        };
        let steps = step_terminals(&scenario.steps, &inputs).into_iter().map(title).collect();
        let about = scenario.about.split_whitespace().collect::<Vec<_>>().join(" ");
        (self.captions, self.changed) =
            (Some(Captions { about, finding: None, inputs, steps, slides: Vec::new() }), true);
    }

    /// Keeps a drill's finding on the screen while the narrated run plays.
    pub(crate) fn show_finding(&mut self, text: &str) {
        if let Some(captions) = &mut self.captions {
            captions.finding = Some(text.split_whitespace().collect::<Vec<_>>().join(" "));
        }
    }

    /// The finding, unless the user has changed the run.
    pub(super) fn finding(&self) -> Option<&str> {
        self.captions().and(self.captions.as_ref()?.finding.as_deref())
    }

    /// Whether the viewed run is the scenario's. It no longer is once the user has typed something.
    pub(super) fn is_scenario_run(&self) -> bool {
        let (Some(captions), inputs) = (&self.captions, self.timeline.session().inputs()) else { return false };
        let last = inputs.iter().rposition(|entry| matches!(entry.input, Input::Typed { .. }));
        let is_whole = self.timeline.present().inputs().len() >= captions.inputs.len();
        is_whole && last.is_none_or(|index| captions.inputs.get(index) == inputs.get(index))
    }

    /// The scenario's description, and the caption of its step at the viewed time. A presentation has only its sentence.
    pub(super) fn captions(&self) -> Option<(&str, Option<String>)> {
        let (captions, session) = (self.captions.as_ref().filter(|_| self.is_scenario_run())?, self.timeline.session());
        if let Some(slide) = self.slide() {
            return Some(("", Some(slide.caption).filter(|caption| !caption.is_empty())));
        }
        let started = captions.steps.partition_point(|(terminal, _)| terminal.0 < session.terminals().len());
        let step = captions.steps[..started].last().map(|(_, name)| {
            self.labels.render(&t!(caption_step, number = started, total = captions.steps.len(), name))
        });
        Some((&captions.about, step))
    }
}

/// Draws the captions, if any, and returns the area left for the view.
pub(super) fn draw(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
    let Some((description, step)) = lab.captions().filter(|_| !lab.shows_slide()) else { return area };
    let width = usize::from(area.width.saturating_sub(2));
    let mut step = step.map_or_else(Vec::new, |step| wrap_line(&step, width));
    step.truncate(2);
    let room = usize::from(area.height.saturating_sub(MIN_VIEW_ROWS)).max(1);
    let has_time = area.height >= TALL || lab.timeline.now() < Time::ZERO + INTRODUCTION;
    let (text, role) = match lab.finding() {
        Some(text) => (lab.labels.render(&t!(picture_finding, text)), StyleRole::Waiting),
        None => (if has_time { description } else { "" }.to_owned(), StyleRole::Plain),
    };
    let mut about = if text.is_empty() { Vec::new() } else { wrap_line(&text, width) };
    if about.len() + step.len() > room {
        about.truncate(room.saturating_sub(step.len()).max(usize::from(lab.finding().is_some())));
        about.last_mut().into_iter().for_each(|line| *line += canvas.theme.glyphs.more);
    }
    let lines = about.iter().map(|line| (line, role)).chain(step.iter().map(|line| (line, StyleRole::Key)));
    let mut rows = 0;
    for (line, role) in lines.take(room) {
        canvas.row(indented(area), rows, &[(line, role)]);
        rows += 1;
    }
    below(area, rows)
}
