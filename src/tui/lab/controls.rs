//! What a front end controls without keys: the pace of virtual time, and the language.

use crate::engine::Duration;
use crate::i18n::Locale;
use crate::session::Pace;
use crate::tui::lab::Lab;
use crate::tui::messages::Messages;
use crate::tui::pane::popup::Popup;
use crate::tui::theme::StyleRole;

/// The playback speeds that the user steps through, in thousandths of real time.
const SPEEDS: [u32; 9] = [100, 300, 1_000, 3_000, 10_000, 30_000, 100_000, 300_000, 1_000_000];

/// Real time.
const NORMAL_SPEED: u32 = 1_000;

/// The speed at which commands run until the user chooses one.
pub(in crate::tui) const COMMAND_SPEED: u32 = 10_000;

/// Virtual time that passes between two checks of the real clock.
const SLICE: Duration = Duration::from_millis(100);

/// Whether virtual time runs, and how fast.
#[derive(Clone, Copy)]
pub(in crate::tui) struct Clock {
    /// Time is running.
    pub running: bool,
    /// Time runs until the typed command finishes, even while paused.
    pub run_for_command: bool,
    /// In thousandths of real time. A lab may open at a speed between two of [`SPEEDS`].
    pub speed: u32,
    /// The user has set the speed, so commands run at it too.
    is_speed_chosen: bool,
}

impl Clock {
    pub(super) fn new(running: bool) -> Self {
        Self { running, run_for_command: false, speed: NORMAL_SPEED, is_speed_chosen: false }
    }

    /// The speed that is shown, given the [one for what the lab waits for](Lab::waiting_speed).
    fn shown_speed(&self, waiting_speed: Option<u32>) -> u32 {
        match waiting_speed {
            Some(speed) if !self.is_speed_chosen => self.speed.max(speed),
            _ => self.speed,
        }
    }

    /// Chooses the next speed above the one that is shown.
    pub(super) fn speed_up(&mut self, waiting_speed: Option<u32>) {
        let shown = self.shown_speed(waiting_speed);
        self.speed = SPEEDS.into_iter().find(|speed| *speed > shown).unwrap_or(shown);
        self.is_speed_chosen = true;
    }

    /// Chooses the next speed below the one that is shown.
    pub(super) fn slow_down(&mut self, waiting_speed: Option<u32>) {
        let shown = self.shown_speed(waiting_speed);
        self.speed = SPEEDS.into_iter().rfind(|speed| *speed < shown).unwrap_or(shown);
        self.is_speed_chosen = true;
    }

    /// Starts time at the lowest speed, from real time upwards, at which a virtual span passes within `real`.
    pub(super) fn play_within(&mut self, span: Duration, real: Duration) {
        let speed = SPEEDS.into_iter().find(|speed| *speed >= NORMAL_SPEED && real * i64::from(speed / 1_000) >= span);
        self.speed = speed.unwrap_or(SPEEDS[SPEEDS.len() - 1]);
        self.running = true;
    }

    /// Stops time if it runs for any reason, and otherwise starts it.
    pub(super) fn toggle(&mut self, is_waiting: bool) {
        self.running = !self.running && !is_waiting;
        self.run_for_command = false;
    }

    /// Whether time runs, and how fast.
    pub(super) fn label(
        &self,
        labels: &Messages,
        is_past: bool,
        waiting_speed: Option<u32>,
        is_busy: bool,
    ) -> (String, StyleRole) {
        let is_paused = !self.running && waiting_speed.is_none();
        let (state, style) = if is_past {
            (labels.past, StyleRole::Past)
        } else if is_paused {
            (labels.paused, StyleRole::Waiting)
        } else if is_busy && !self.running {
            (labels.command_runs, StyleRole::Busy)
        } else {
            (labels.runs, StyleRole::Good)
        };
        if is_paused && !self.is_speed_chosen {
            return (state.to_owned(), style);
        }
        let speed = Pace::Steady(self.shown_speed(waiting_speed)).to_string();
        let speed = if speed.contains('.') { speed.replace("00x", "x") } else { speed };
        (format!("{state} {speed}"), style)
    }
}

impl Lab {
    /// Simulates the virtual time that corresponds to `real` at the current speed. Stops early once `has_time` returns
    /// false, so that a slow machine still responds to keys. While a comparison over many seeds is open, that runs instead.
    pub fn advance(&mut self, real: std::time::Duration, has_time: &dyn Fn() -> bool) {
        self.wait_for_letter(real);
        self.run_queue();
        if let Some(Popup::Seeds(dialog)) = &mut self.popup {
            self.changed |= dialog.is_running();
            return dialog.advance(has_time);
        }
        let nanos = i64::try_from(real.as_nanos()).unwrap_or(0).saturating_mul(i64::from(self.speed())) / 1_000;
        let mut left = Duration::from_nanos(nanos);
        while left > Duration::ZERO && self.speed() > 0 && has_time() {
            let slice = left.min(SLICE);
            self.pass(slice);
            left -= slice;
        }
    }

    /// Whether [`Self::advance`] has work to do, however little real time has passed.
    pub(crate) fn is_computing(&self) -> bool {
        self.is_queue_due() || matches!(&self.popup, Some(Popup::Seeds(dialog)) if dialog.is_running())
    }

    /// The effective speed in thousandths of real time; 0 while paused.
    pub fn speed(&self) -> u32 {
        if self.clock.running || self.is_waiting() { self.shown_speed() } else { 0 }
    }

    /// The speed in use, or while paused the one at which time will run.
    pub(crate) fn shown_speed(&self) -> u32 {
        self.clock.shown_speed(self.waiting_speed())
    }

    /// The default speed while a command or the lesson needs time to pass. A long `wait` accelerates, unlike a command
    /// during which the user may type a fault.
    pub(super) fn waiting_speed(&self) -> Option<u32> {
        if !self.is_waiting() {
            return None;
        }
        let session = self.timeline.present();
        let Some(since) = session.terminals()[self.terminal.0].waits_since() else { return Some(COMMAND_SPEED) };
        Some(Pace::auto_speed(session.world().now() - since).min(SPEEDS[SPEEDS.len() - 1]))
    }

    /// Whether a command or the lesson needs time to pass, even while paused.
    pub(super) fn is_waiting(&self) -> bool {
        let waits_for_user = || self.editor.is_some() || self.wants_line();
        self.lesson.as_ref().is_some_and(|lesson| lesson.is_waiting(&self.timeline))
            || (self.clock.run_for_command && self.is_command_running() && !waits_for_user())
    }

    /// The index of the displayed view in [`VIEWS`](crate::tui::view::VIEWS).
    pub fn view(&self) -> usize {
        self.views.current
    }

    /// Switches the language of the UI and of the scrollback. A lesson also needs [`Lab::translate_lesson`].
    pub fn set_locale(&mut self, locale: Locale) {
        self.leave_trial();
        self.forget_word();
        self.labels = Messages::for_locale(locale);
        self.footer.message = None;
        self.popup = None;
        self.timeline.set_locale(locale);
        self.refresh();
        self.reprint_journal();
        self.greet();
    }
}
