//! Presents a scenario that has captions: playback stops after each captioned step, and one key goes on.

use super::{Focus, Lab};
use crate::engine::Time;
use crate::scenario::Plan;
use crate::scenario::presentation::{Slide, Tab};
use crate::tui::input::{KeyCode, KeyEvent};
use crate::tui::pane::slide::SlideView;

/// Index of the speed at which a presentation plays until the user chooses one.
const SPEED: usize = 3;

impl Lab {
    /// Like [`Self::narrate`], and presents the plan if it has captions.
    pub(crate) fn narrate_plan(&mut self, plan: &Plan) {
        self.narrate(plan);
        let slides = plan.slides(&self.timeline.recording());
        let Some(first) = slides.first() else { return };
        self.clock.speed = SPEED;
        // The start of a run comes after all the commands of its first instant.
        if self.timeline.now() == Time::ZERO && first.position < self.timeline.session().position() {
            self.seek_position(first.position);
        }
        self.captions.iter_mut().for_each(|captions| captions.slides.clone_from(&slides));
    }

    /// The stops of the presentation. There are none once the user has changed the run.
    fn slides(&self) -> &[Slide] {
        self.captions.as_ref().filter(|_| self.is_scenario_run()).map_or(&[], |captions| &captions.slides)
    }

    pub(super) fn next_stop(&self) -> Option<&Slide> {
        self.slides().iter().find(|slide| slide.position > self.timeline.session().position())
    }

    fn seek_position(&mut self, position: u64) {
        let result = self.timeline.seek_position(position);
        self.after_seek(result);
    }

    /// Pauses at the next stop if playback up to `until` would reach it. Returns whether it did.
    pub(in crate::tui) fn stop_at_slide(&mut self, until: Time) -> bool {
        let position = self.next_stop().filter(|slide| slide.at <= until).map(|slide| slide.position);
        position.inspect(|position| self.seek_position(*position)).is_some()
    }

    /// The key of a presentation remote. Plays to the next stop, or jumps to it if playback is under way. In a lesson, it
    /// runs the next suggested command or continues. Returns whether there is anything to present.
    pub(crate) fn go_forward(&mut self) -> bool {
        self.changed = true;
        if self.lesson.is_some() {
            return self.continue_lesson();
        }
        match self.next_stop().map(|slide| slide.position) {
            Some(position) if self.clock.running => self.seek_position(position),
            Some(_) => self.clock.running = true,
            None => {}
        }
        !self.slides().is_empty()
    }

    /// Returns to the previous stop. Returns whether there is anything to present.
    pub(crate) fn go_back(&mut self) -> bool {
        let now = self.timeline.session().position();
        match self.slides().iter().rfind(|slide| slide.position < now).map(|slide| slide.position) {
            Some(position) => self.seek_position(position),
            None if self.slides().is_empty() => return false,
            None => self.seek(Time::ZERO),
        }
        true
    }

    /// Handles PageDown and PageUp, which remotes send, while the slide is shown. Returns whether it used the key.
    pub(in crate::tui) fn handle_slide_key(&mut self, key: &KeyEvent) -> bool {
        match key.code {
            _ if !self.shows_slide() => false,
            KeyCode::PageDown => self.go_forward(),
            KeyCode::PageUp => self.go_back(),
            _ => false,
        }
    }

    /// Whether the slide takes the place of the prompt.
    pub(in crate::tui) fn shows_slide(&self) -> bool {
        self.focus == Focus::View && !self.slides().is_empty()
    }

    /// The index of the stop that playback is at or is heading for.
    fn slide_index(&self) -> Option<usize> {
        let slides = self.slides();
        let position = self.timeline.session().position();
        Some(slides.partition_point(|slide| slide.position < position).min(slides.len().checked_sub(1)?))
    }

    /// The number of the current step of a lesson or a presentation, and the view that it names.
    pub(in crate::tui) fn step_view(&self) -> (Option<usize>, Option<Tab>) {
        if let Some(presenter) = self.lesson() {
            return (presenter.position().0, presenter.tab());
        }
        let index = self.slide_index();
        (index, index.and_then(|index| self.slides()[index].view))
    }

    pub(in crate::tui) fn slide(&self) -> Option<SlideView> {
        let index = self.slide_index()?;
        let about = &self.captions.as_ref()?.about;
        Some(SlideView::new(self.slides(), index, about, self.timeline.session(), self.labels.locale()))
    }
}
