//! What the UI hides while the session is restricted to an operator's tools: everything but the prompt and the lesson.

use crate::i18n::t;
use crate::tui::keymap::Action;
use crate::tui::lab::Lab;

impl Lab {
    /// Whether the views, the timeline and the indicators of the actual state are hidden.
    pub(in crate::tui) fn is_restricted(&self) -> bool {
        self.timeline.is_restricted()
    }

    /// Whether an action would show hidden state or rewind.
    pub(in crate::tui) fn refuses(&self, action: Action) -> bool {
        self.is_restricted() && !action.is_allowed_in_incident()
    }

    /// Explains why an action is refused. Returns whether it is.
    pub(in crate::tui) fn refuse(&mut self, action: Action) -> bool {
        let is_refused = self.refuses(action);
        if is_refused {
            self.say(self.labels.render(&t!(restricted_views)));
        }
        is_refused
    }
}
