//! Shows a failed trial in place of the student's lab.
//!
//! The lesson is set aside with its timeline, so nothing that happens in the trial can reach them. The public accessors of
//! [`Lab`] still return those two, because front ends save them.

use super::controls::Clock;
use super::{Focus, Lab};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::lesson::{OpenTrial, TrialInput};
use crate::session::{TerminalId, Timeline};
use crate::tui::pane::lesson::LessonPane;
use crate::tui::pane::views::ViewPane;
use std::mem::replace;

/// The longest that a trial plays, in real time.
const PLAYING_TIME: Duration = Duration::from_secs(8);

/// The student's lab while a trial is open.
pub(super) struct SuspendedLab {
    /// The number of that trial.
    pub trial: usize,
    /// When its harm can be seen.
    harm: Time,
    pub timeline: Timeline,
    pub lesson: LessonPane,
    terminal: TerminalId,
    views: ViewPane,
    clock: Clock,
}

impl Lab {
    /// Handles a line that opens or leaves a trial. Returns whether it was consumed.
    pub(super) fn handle_trial_input(&mut self, text: &str) -> bool {
        if let Some(opened) = self.lesson().and_then(|presenter| presenter.open_trial(text)) {
            match opened {
                Ok(trial) => self.show_trial(trial),
                Err(reason) => self.print_notice(&reason),
            }
            return true;
        }
        if self.suspended.is_none() {
            return false;
        }
        let input = TrialInput::of(text);
        if input != TrialInput::Lab {
            self.leave_trial();
        } else if self.clock.running {
            // A question that is typed during the playback is about the harm.
            self.stop_at_harm(self.timeline.present().world().now());
        }
        input == TrialInput::Leave || text.trim().is_empty()
    }

    fn show_trial(&mut self, OpenTrial { number, mut timeline, terminal }: OpenTrial) {
        // The page can ask for a trial while the editor is open.
        if !self.close_saved_editor() {
            return;
        }
        self.leave_trial();
        let Some(lesson) = self.lesson.take() else { return };
        timeline.resize(terminal, self.timeline.present().terminal(self.terminal).width);
        let harm = timeline.now();
        let rewound = timeline.seek(timeline.start_time());
        self.suspended = Some(Box::new(SuspendedLab {
            harm,
            trial: number,
            lesson,
            views: replace(&mut self.views, ViewPane::new(&timeline)),
            timeline: replace(&mut self.timeline, timeline),
            terminal: replace(&mut self.terminal, terminal),
            clock: self.clock,
        }));
        self.footer.message = None;
        self.console.close_pager();
        self.console.set_evidence(Vec::new());
        self.reload_timeline();
        if rewound.is_ok() && self.timeline.now() < harm {
            self.clock.play_within(harm - self.timeline.now(), PLAYING_TIME);
        }
    }

    /// Pauses an open trial at its harm, if that comes by `until`. Returns whether it did.
    pub(super) fn stop_at_harm(&mut self, until: Time) -> bool {
        let Some(harm) = self.suspended.as_ref().map(|own| own.harm) else { return false };
        if harm <= self.timeline.now() || until < harm {
            return false;
        }
        let result = self.timeline.seek(harm);
        self.after_seek(result);
        true
    }

    /// Returns to the student's lab, if a trial is open.
    pub(crate) fn leave_trial(&mut self) {
        let Some(own) = self.suspended.take() else { return };
        let width = self.timeline.present().terminal(self.terminal).width;
        self.timeline = own.timeline;
        self.terminal = own.terminal;
        self.timeline.resize(self.terminal, width);
        self.lesson = Some(own.lesson);
        self.views = own.views;
        self.clock = own.clock;
        self.focus = Focus::Prompt;
        self.zoomed = false;
        self.console.close_pager();
        self.refresh();
        self.reprint_journal();
        self.say(self.labels.render(&t!(lesson_trial_left)));
    }

    /// Ends the transcript of a trial with its result. A graphical front end has that in the lesson's panel.
    pub(super) fn print_trial_result(&mut self) {
        let Some(own) = &self.suspended else { return };
        if self.is_graphical || (self.timeline.is_past() && self.timeline.now() != own.harm) {
            return;
        }
        let text = own.lesson.presenter.trial_text(own.trial, &self.timeline, Some(self.console.width().into()));
        self.console.open_pager("trial");
        self.console.print(&text);
    }
}
