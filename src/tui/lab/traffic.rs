//! The traffic switch of a service, and the swarm that is already under traffic when it opens.

use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::scenario::first_minute::{self, Suggestion};
use crate::session::TrafficSwitch;
use crate::tui::canvas::Subject;
use crate::tui::lab::{Lab, TerminalAction};
use crate::tui::pane::console::Menu;

impl Lab {
    /// The switch of the selected service or task, or else of the first service that has one.
    pub(in crate::tui) fn traffic_switch(&self) -> Option<TrafficSwitch> {
        let session = Some(self.timeline.session()).filter(|_| !self.is_restricted())?;
        match self.views.selected() {
            Some(Subject::Service(name)) => session.traffic_switch(name),
            Some(Subject::Task(_, name)) => session.traffic_switch(name.rsplit_once('.')?.0),
            _ => {
                let reported = self.snapshot.services.iter().flat_map(|services| services.iter().map(|it| &it.name));
                reported.chain(self.snapshot.truly.keys()).find_map(|name| session.traffic_switch(name))
            }
        }
    }

    pub(in crate::tui) fn switch_traffic(&mut self) -> TerminalAction {
        let Some(switch) = self.traffic_switch() else {
            let message = if self.is_restricted() { t!(restricted_views) } else { t!(live_no_port) };
            self.say(self.labels.render(&message));
            return TerminalAction::Nothing;
        };
        self.enter(&switch.command)
    }

    /// Creates a service in an empty swarm, starts its traffic, and suggests what to break.
    pub(crate) fn start_first_minute(&mut self) {
        self.enter(first_minute::CREATE);
        self.pass(Duration::from_secs(10));
        if let Some(switch) = self.timeline.session().traffic_switch(first_minute::SERVICE) {
            self.enter(&switch.command);
        }
        self.pass(Duration::from_secs(3));
        (self.suggests_faults, self.console.pager) = (true, None);
        self.reprint_journal();
        let commands = first_minute::suggestions().map(|suggestion| format!("  {}", suggestion.command));
        self.console
            .print(&self.labels.render(&t!(first_minute_greeting, commands = Text::join(commands, "\n")).line()));
    }

    /// What to break, if the lab began with [`Self::start_first_minute`].
    pub(in crate::tui) fn suggestions(&self) -> impl Iterator<Item = Suggestion> {
        first_minute::suggestions().into_iter().filter(|_| self.suggests_faults)
    }

    /// Offers the suggestions and their repairs at an empty prompt. Returns whether it did.
    pub(in crate::tui) fn offer_suggestions(&mut self) -> bool {
        let entries = |Suggestion { title, command, repair }| {
            [(command, title), (repair, t!(first_minute_repair))]
                .map(|(line, text)| (line.to_owned(), self.labels.render(&text)))
        };
        let found: Vec<_> = self.suggestions().flat_map(entries).collect();
        let is_offered = self.console.line.is_empty() && !found.is_empty();
        if is_offered {
            self.console.menu = Some(Menu::new(0, found));
        }
        is_offered
    }
}
