//! Follows a scenario's run, to tell which of its steps is being played. If the scenario has captions, it is a
//! presentation: playback stops after each captioned step, and one key goes on.

use super::Response;
use super::captions::CaptionPane;
use super::footer::Hint;
use super::slide::SlideView;
use crate::engine::Time;
use crate::i18n::{Locale, t};
use crate::scenario::Scenario;
use crate::scenario::presentation::{Slide, Tab, step_terminals};
use crate::session::{Entry, Input, TerminalId, Timeline};
use crate::tui::input::{KeyCode, KeyEvent};
use crate::tui::keymap::{Action, Keymap};
use std::sync::Arc;

/// What a key asks of the lab.
pub(in crate::tui) enum Request {
    Play,
    /// Seek to the stop at this position.
    Seek(u64),
    /// Seek to the start of the run.
    Rewind,
}

/// The default narrates nothing.
#[derive(Default)]
pub(in crate::tui) struct Narration {
    about: String,
    /// What a drill has found in this run. Unlike the description, it stays on the screen.
    finding: Option<String>,
    /// The inputs of the scenario's run, to tell them from what the user types later.
    inputs: Option<Arc<Vec<Entry>>>,
    /// The caption of each step in the order in which they start, with the step's terminal.
    steps: Vec<(TerminalId, String)>,
    slides: Vec<Slide>,
}

fn on_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

impl Narration {
    /// Narrates the scenario whose run the timeline holds.
    pub fn new(scenario: &Scenario, timeline: &Timeline, slides: Vec<Slide>) -> Self {
        let inputs = timeline.recording().inputs;
        let title = |(terminal, index): (TerminalId, usize)| {
            let step = &scenario.steps[index];
            (terminal, step.name.clone().unwrap_or_else(|| step.run.trim().lines().collect::<Vec<_>>().join("; ")))
        };
        let steps = step_terminals(&scenario.steps, &inputs).into_iter().map(title).collect();
        Self { about: on_one_line(&scenario.about), finding: None, inputs: Some(inputs), steps, slides }
    }

    pub fn is_on(&self) -> bool {
        self.inputs.is_some()
    }

    /// Whether the scenario has stops, even if the user has changed its run since.
    pub fn is_presentation(&self) -> bool {
        !self.slides.is_empty()
    }

    /// Whether the user has changed the run of a presentation.
    pub fn is_left(&self, timeline: &Timeline) -> bool {
        self.is_presentation() && !self.is_scenario_run(timeline)
    }

    pub fn set_finding(&mut self, text: &str) {
        self.finding = Some(on_one_line(text));
    }

    /// Whether the viewed run is the scenario's. It no longer is once the user has typed something.
    fn is_scenario_run(&self, timeline: &Timeline) -> bool {
        let Some(expected) = &self.inputs else { return false };
        let inputs = timeline.session().inputs();
        let last = inputs.iter().rposition(|entry| matches!(entry.input, Input::Typed { .. }));
        let is_whole = timeline.present().inputs().len() >= expected.len();
        is_whole && last.is_none_or(|index| expected.get(index) == inputs.get(index))
    }

    /// The captions at the viewed time, unless the user has changed the run. A presentation has only its sentence.
    pub fn captions(&self, timeline: &Timeline, locale: Locale) -> Option<CaptionPane<'_>> {
        if !self.is_scenario_run(timeline) {
            return None;
        }
        let pane = CaptionPane { description: "", finding: self.finding.as_deref(), step: None, now: timeline.now() };
        if let Some(slide) = self.slide(timeline, locale) {
            return Some(CaptionPane { step: Some(slide.caption).filter(|caption| !caption.is_empty()), ..pane });
        }
        let started = self.steps.partition_point(|(terminal, _)| terminal.0 < timeline.session().terminals().len());
        let step = self.steps[..started].last();
        let step = step.map(|(_, name)| t!(caption_step, number = started, total = self.steps.len(), name));
        Some(CaptionPane { description: &self.about, step: step.map(|text| text.render(locale)), ..pane })
    }

    /// The stops of the presentation. There are none once the user has changed the run.
    pub fn slides(&self, timeline: &Timeline) -> &[Slide] {
        if self.is_scenario_run(timeline) { &self.slides } else { &[] }
    }

    /// The position before the scenario's first command, while the title is shown. That command has begun by then.
    pub fn position_before_script(&self, timeline: &Timeline) -> Option<u64> {
        let session = timeline.session();
        if timeline.now() != Time::ZERO || self.slides(timeline).first()?.position <= session.position() {
            return None;
        }
        let index = session.inputs().iter().position(|entry| matches!(entry.input, Input::Typed { .. }))?;
        Some(session.inputs()[index].at.event + index as u64)
    }

    fn next_stop(&self, timeline: &Timeline) -> Option<&Slide> {
        self.slides(timeline).iter().find(|slide| slide.position > timeline.session().position())
    }

    /// The position of the next stop, if playback up to `until` would reach it.
    pub fn stop_before(&self, timeline: &Timeline, until: Time) -> Option<u64> {
        self.next_stop(timeline).filter(|slide| slide.at <= until).map(|slide| slide.position)
    }

    /// The index of the stop that playback is at or is heading for.
    fn slide_index(&self, timeline: &Timeline) -> Option<usize> {
        let slides = self.slides(timeline);
        let position = timeline.session().position();
        Some(slides.partition_point(|slide| slide.position < position).min(slides.len().checked_sub(1)?))
    }

    /// The index of the current stop, and the view that it names.
    pub fn step_view(&self, timeline: &Timeline) -> (Option<usize>, Option<Tab>) {
        let index = self.slide_index(timeline);
        (index, index.and_then(|index| self.slides[index].view))
    }

    pub fn slide(&self, timeline: &Timeline, locale: Locale) -> Option<SlideView> {
        Some(SlideView::new(&self.slides, self.slide_index(timeline)?, &self.about, timeline.session(), locale))
    }

    /// Handles PageDown and PageUp, which remotes send. PageDown plays to the next stop, or jumps to it if playback is
    /// under way.
    pub fn key(&self, key: &KeyEvent, timeline: &Timeline, is_playing: bool) -> Response<Request> {
        let slides = self.slides(timeline);
        match key.code {
            _ if slides.is_empty() => Response::Ignored,
            KeyCode::PageDown => match self.next_stop(timeline) {
                Some(slide) if is_playing => Response::Request(Request::Seek(slide.position)),
                Some(_) => Response::Request(Request::Play),
                None => Response::Handled,
            },
            KeyCode::PageUp => {
                let previous = slides.iter().rfind(|slide| slide.position < timeline.session().position());
                Response::Request(previous.map_or(Request::Rewind, |slide| Request::Seek(slide.position)))
            }
            _ => Response::Ignored,
        }
    }

    /// What to press while the slide is shown.
    pub fn hints(&self, keymap: &Keymap, timeline: &Timeline, is_playing: bool) -> Vec<Hint> {
        let next = match self.next_stop(timeline) {
            Some(_) if is_playing => Hint::new("PgDn", t!(footer_skip)),
            Some(_) => Hint::new("PgDn", t!(footer_next)),
            None => Hint::new(&keymap.key_of(Action::Quit), t!(ui_key_quit)),
        };
        vec![next, Hint::new("PgUp", t!(footer_back)), Hint::new(&keymap.key_of(Action::Prompt), t!(footer_prompt))]
    }
}
