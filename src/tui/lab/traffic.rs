//! The traffic switch of a service, and the swarm that is already under traffic when it opens.

use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::scenario::first_minute::{self, Caption, Suggestion};
use crate::tui::lab::queue::Origin;
use crate::tui::lab::{Lab, TerminalAction};

/// The speed at which the three stories and their repairs fit in a minute, in thousandths of real time.
const FIRST_MINUTE_SPEED: u32 = 2_000;

impl Lab {
    pub(in crate::tui) fn switch_traffic(&mut self) -> TerminalAction {
        let Some(switch) = self.views.traffic_switch(&self.timeline) else {
            let message = if self.is_restricted() { t!(restricted_views) } else { t!(live_no_port) };
            self.say(self.labels.render(&message));
            return TerminalAction::Nothing;
        };
        self.submit(&switch.command, Origin::Menu)
    }

    /// Creates a service in an empty swarm, starts its traffic, and suggests what to break.
    pub(crate) fn start_first_minute(&mut self) {
        self.enter(first_minute::CREATE);
        self.pass(Duration::from_secs(10));
        if let Some(switch) = self.timeline.session().traffic_switch(first_minute::SERVICE) {
            self.enter(&switch.command);
        }
        self.pass(Duration::from_secs(3));
        self.resume_first_minute();
        self.reprint_journal();
        let commands = first_minute::suggestions().map(|suggestion| format!("  {}", suggestion.command));
        self.console
            .print(&self.labels.render(&t!(first_minute_greeting, commands = Text::join(commands, "\n")).line()));
    }

    /// Suggests what to break and captions it, if the lab began with [`Self::start_first_minute`].
    pub(super) fn resume_first_minute(&mut self) {
        if first_minute::has_begun(self.timeline.present()) {
            self.console.suggests_faults = true;
            self.clock.speed = FIRST_MINUTE_SPEED;
        }
    }

    /// Whether the lab has a place for [`Self::story_caption`]. A comparison shows two runs, and a scenario has its own
    /// captions.
    pub(in crate::tui) fn tells_stories(&self) -> bool {
        self.console.suggests_faults && !self.views.shows_rerun() && !self.narration.is_on() && !self.is_restricted()
    }

    /// What the latest Break or Repair has led to at the viewed time.
    pub(in crate::tui) fn story_caption(&self) -> Option<Caption> {
        if self.tells_stories() { Caption::of(self.timeline.session()) } else { None }
    }

    /// What to break, if the lab began with [`Self::start_first_minute`].
    pub(in crate::tui) fn suggestions(&self) -> impl Iterator<Item = Suggestion> {
        first_minute::suggestions().into_iter().filter(|_| self.console.suggests_faults)
    }
}
