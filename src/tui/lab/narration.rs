//! Follows a scenario's run, to tell which of its steps is being played.

use super::Lab;
use crate::i18n::t;
use crate::scenario::Scenario;
use crate::scenario::presentation::{Slide, step_terminals};
use crate::session::{Entry, Input, TerminalId};
use crate::tui::pane::captions::CaptionPane;
use std::sync::Arc;

#[derive(Debug)]
pub(in crate::tui) struct Captions {
    pub(in crate::tui) about: String,
    /// What a drill has found in this run. Unlike the description, it stays on the screen.
    finding: Option<String>,
    /// The inputs of the scenario's run, to tell them from what the user types later.
    inputs: Arc<Vec<Entry>>,
    /// The caption of each step in the order in which they start, with the step's terminal.
    steps: Vec<(TerminalId, String)>,
    pub(in crate::tui) slides: Vec<Slide>,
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
    pub(in crate::tui) fn finding(&self) -> Option<&str> {
        self.captions().and(self.captions.as_ref()?.finding.as_deref())
    }

    /// Whether the viewed run is the scenario's. It no longer is once the user has typed something.
    pub(in crate::tui) fn is_scenario_run(&self) -> bool {
        let (Some(captions), inputs) = (&self.captions, self.timeline.session().inputs()) else { return false };
        let last = inputs.iter().rposition(|entry| matches!(entry.input, Input::Typed { .. }));
        let is_whole = self.timeline.present().inputs().len() >= captions.inputs.len();
        is_whole && last.is_none_or(|index| captions.inputs.get(index) == inputs.get(index))
    }

    /// The scenario's description, and the caption of its step at the viewed time. A presentation has only its sentence.
    pub(in crate::tui) fn captions(&self) -> Option<(&str, Option<String>)> {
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

    /// The captions above the view. A slide has its own.
    pub(super) fn caption_pane(&self) -> Option<CaptionPane<'_>> {
        if self.shows_slide() {
            return None;
        }
        let (description, step) = self.captions()?;
        Some(CaptionPane { description, finding: self.finding(), step, now: self.timeline.now() })
    }
}
