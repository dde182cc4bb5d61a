//! The traffic switch of a service, and the swarm that is already under traffic when it opens.

use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::scenario::first_minute::{self, Suggestion};
use crate::session::JournalItem;
use crate::tui::lab::queue::Origin;
use crate::tui::lab::{Lab, TerminalAction};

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
        self.console.suggests_faults = true;
        self.reprint_journal();
        let commands = first_minute::suggestions().map(|suggestion| format!("  {}", suggestion.command));
        self.console
            .print(&self.labels.render(&t!(first_minute_greeting, commands = Text::join(commands, "\n")).line()));
    }

    /// Suggests what to break again, if a reopened lab began with [`Self::start_first_minute`].
    pub(crate) fn resume_first_minute(&mut self) {
        let first = self.timeline.journal().find_map(|(_, item)| match item {
            JournalItem::Typed(_, line) => Some(line.as_str()),
            JournalItem::Printed(_) => None,
        });
        self.console.suggests_faults = first == Some(first_minute::CREATE);
    }

    /// What to break, if the lab began with [`Self::start_first_minute`].
    pub(in crate::tui) fn suggestions(&self) -> impl Iterator<Item = Suggestion> {
        first_minute::suggestions().into_iter().filter(|_| self.console.suggests_faults)
    }
}
