//! What a front end controls without keys: the pace of virtual time, and the language.

use super::lab::{Lab, SPEEDS};
use super::messages::Messages;
use crate::engine::Duration;
use crate::i18n::Locale;

/// Virtual time that passes between two checks of the real clock.
const SLICE: Duration = Duration::from_millis(100);

impl Lab {
    /// Simulates the virtual time that corresponds to `real` at the current speed. Stops early once `has_time` returns
    /// false, so that a slow machine still responds to keys.
    pub fn advance(&mut self, real: std::time::Duration, has_time: &dyn Fn() -> bool) {
        let nanos = i64::try_from(real.as_nanos()).unwrap_or(0).saturating_mul(i64::from(self.speed())) / 1_000;
        let mut left = Duration::from_nanos(nanos);
        while left > Duration::ZERO && self.speed() > 0 && has_time() {
            let slice = left.min(SLICE);
            self.pass(slice);
            left -= slice;
        }
    }

    /// The speed that the user chose, in thousandths of real time. Unlike [`Lab::speed`], it ignores pauses and commands.
    pub fn chosen_speed(&self) -> u32 {
        SPEEDS[self.speed]
    }

    /// The index of the displayed view in [`VIEWS`](super::view::VIEWS).
    pub fn view(&self) -> usize {
        self.view
    }

    /// Switches the language of the UI and of the scrollback. A lesson also needs [`Lab::translate_lesson`].
    pub fn set_locale(&mut self, locale: Locale) {
        (self.labels, self.status_message, self.popup) = (Messages::for_locale(locale), None, None);
        self.timeline.set_locale(locale);
        self.refresh();
        self.reprint_journal();
        self.greet();
    }
}
