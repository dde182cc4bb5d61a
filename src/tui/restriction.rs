//! What the UI hides while the session is restricted to an operator's tools: everything but the prompt and the lesson.

use super::keymap::Action;
use super::lab::Lab;
use crate::i18n::t;

impl Lab {
    /// Whether the views, the timeline and the indicators of the actual state are hidden.
    pub(super) fn is_restricted(&self) -> bool {
        self.timeline.is_restricted()
    }

    /// Refuses an action that would show hidden state or rewind. Returns whether it did.
    pub(super) fn refuse(&mut self, action: Action) -> bool {
        use Action::{
            Back, Faster, Help, Mouse, NextPane, Pause, Picture, Prompt, Quit, Redraw, Slower, Suspend, Zoom,
        };
        let is_harmless = matches!(
            action,
            NextPane
                | Zoom(_)
                | Back
                | Prompt
                | Help
                | Pause
                | Slower
                | Faster
                | Mouse
                | Picture
                | Redraw
                | Suspend
                | Quit
        );
        let is_refused = self.is_restricted() && !is_harmless;
        if is_refused {
            self.say(self.labels.render(&t!(restricted_views)));
        }
        is_refused
    }
}
