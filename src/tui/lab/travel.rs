//! Key actions on the timeline: stepping, seeking, undo, fork, marks and jumping to an event's cause.

use crate::engine::{Duration, EventId, Record, Time};
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::why::event::causes;
use crate::session::TravelError;
use crate::swarm::world::record::TraceEvent;
use crate::tui::canvas::Subject;
use crate::tui::events::{concerns, describe_record, is_turning_point};
use crate::tui::lab::Lab;

impl Lab {
    /// Selects or opens another terminal if the current one does not exist on this branch.
    pub(in crate::tui) fn ensure_terminal(&mut self) {
        let terminals = self.timeline.present().terminals();
        if terminals.get(self.terminal.0).is_none() {
            let open_terminal = terminals.iter().rev().find(|terminal| terminal.width.is_some() && !terminal.exited);
            let (open_terminal, host) =
                (open_terminal.map(|terminal| terminal.id), terminals.last().map_or(HostId(0), |last| last.host));
            self.terminal = open_terminal.unwrap_or_else(|| self.timeline.open(host, Some(self.console.width())));
        }
    }

    /// Pauses and refreshes the views after a seek, and shows its error if it failed.
    pub(in crate::tui) fn after_seek(&mut self, result: Result<(), TravelError>) {
        (self.clock.running, self.clock.run_for_command) = (false, false);
        self.console.type_ahead.clear();
        if let Err(error) = result {
            self.status_message = Some(error.render(self.labels.locale()));
        }
        self.refresh();
        self.reprint_journal();
    }

    /// Shows the latest event in the status line, if it happened at the current time.
    fn show_last_event(&mut self) {
        let world = self.timeline.session().world();
        if let Some(record) = world.env.trace.iter().next_back().filter(|record| record.at == world.now()) {
            self.status_message = Some(describe_record(world, record, self.labels).0);
        }
    }

    pub(in crate::tui) fn step(&mut self, back: bool) {
        let before = self.timeline.session().world().env.trace.pushed();
        let result = if back { self.timeline.step_back() } else { self.timeline.step_on() };
        self.after_seek(result);
        if self.timeline.session().world().env.trace.pushed() != before || back {
            self.show_last_event();
        }
    }

    /// Seeks to `to`, or to the present if `to` is later.
    pub(in crate::tui) fn seek(&mut self, to: Time) {
        if to >= self.timeline.present().world().now() {
            return self.seek_present();
        }
        let result = self.timeline.seek(to.max(Time::ZERO));
        self.after_seek(result);
    }

    /// Seeks by `seconds`; a negative value goes back.
    pub(in crate::tui) fn shift(&mut self, seconds: i64) {
        self.seek(self.timeline.now() + Duration::from_secs(seconds));
    }

    /// Seeks to the selected event, or to the latest event about the selected object.
    pub(in crate::tui) fn go_to_selected(&mut self) {
        let found = self.event_of_selected().and_then(|event| {
            let record = self.timeline.present().world().env.trace.get(event)?;
            Some((event, record.at))
        });
        match found {
            Some((event, at)) => {
                let result = self.timeline.seek_after(event, at);
                self.after_seek(result);
                self.show_last_event();
            }
            None => self.status_message = Some(self.labels.no_moment.to_owned()),
        }
    }

    /// The selected event, or the latest event about the selected object as of the viewed time.
    fn event_of_selected(&self) -> Option<EventId> {
        let world = self.timeline.session().world();
        match self.views.selected()? {
            Subject::Event(event) => Some(*event),
            subject => {
                let mut records = world.env.trace.iter().rev();
                records.find(|record| concerns(world, &record.what, subject)).map(|record| record.event)
            }
        }
    }

    /// Seeks to the next or the previous key event.
    pub(in crate::tui) fn seek_key_event(&mut self, back: bool) {
        let (viewed, present) = (self.timeline.session().world(), self.timeline.present().world());
        let trace = &present.env.trace;
        let after = trace.since(viewed.env.trace.mark());
        let is_key_event = |record: &&Record<TraceEvent>| is_turning_point(&record.what);
        let describe =
            |record: &Record<TraceEvent>| (record.event, record.at, describe_record(present, record, self.labels).0);
        if !back {
            let found = { after }.find(is_key_event).map(describe);
            match found {
                Some(target) => self.seek_event(target),
                None => self.seek_present(),
            }
            return;
        }
        let before = trace.iter().rev().skip(after.count()).filter(is_key_event);
        // Events of one instant, such as a command and its fault, can share a position. Try each until one moves back.
        let now = viewed.now();
        let mut candidates = Vec::new();
        for record in before {
            candidates.push(describe(record));
            if record.at < now {
                break;
            }
        }
        let start_position = self.timeline.session().position();
        for target in candidates {
            self.seek_event(target);
            if self.timeline.session().position() < start_position {
                return;
            }
        }
        self.status_message = Some(self.labels.nothing_before.to_owned());
    }

    /// Seeks to just after an event and shows its description.
    fn seek_event(&mut self, (event, at, text): (EventId, Time, String)) {
        let result = self.timeline.seek_after(event, at);
        self.status_message = Some(text);
        self.after_seek(result);
        self.views.followed = Some(event);
    }

    /// Returns to the present.
    pub(in crate::tui) fn seek_present(&mut self) {
        self.timeline.seek_present();
        self.after_seek(Ok(()));
        self.status_message = Some(self.labels.the_present.to_owned());
    }

    /// Seeks to the cause of the last visited event, or else of the selection.
    pub(in crate::tui) fn seek_cause(&mut self) {
        let from: Option<EventId> = self.views.followed.or_else(|| self.event_of_selected());
        // The selected event may be later than the viewed time.
        let world = self.timeline.present().world();
        let trace = &world.env.trace;
        let cause = from.and_then(|from| {
            let landmark = || trace.get(from).map(|record| record.landmark);
            let direct = causes(world, from, 2).get(1).map(|step| step.event);
            let cause = direct.or_else(|| self.history.cause_of(from)).or_else(landmark)?;
            trace.get(cause).filter(|cause| cause.event != from)
        });
        let Some(cause) = cause else {
            self.status_message = Some(self.labels.no_cause.to_owned());
            return;
        };
        let (event, at, (text, _)) = (cause.event, cause.at, describe_record(world, cause, self.labels));
        let result = self.timeline.seek_after(event, at);
        self.after_seek(result);
        self.views.followed = Some(event);
        if let Some(Subject::Event(_)) = self.views.selected() {
            self.views.select(Subject::Event(event));
        }
        self.status_message.get_or_insert(self.labels.render(&t!(ui_caused_by, cause = text)));
    }

    pub(in crate::tui) fn undo(&mut self) {
        match self.timeline.undo() {
            Ok((line, branch)) => {
                self.rebuild_history();
                self.after_seek(Ok(()));
                let line = line.lines().next().unwrap_or_default().to_owned();
                let message = self.labels.render(&t!(ui_undone, line, branch));
                // The next key clears the status line, and it comes at once if `u` began the word `undo`.
                self.console.print(&format!("{message}\n"));
                self.status_message = Some(message);
            }
            Err(error) => self.status_message = Some(self.timeline.error_message(&error, self.labels.locale())),
        }
    }

    pub(in crate::tui) fn fork(&mut self) {
        if let Some(refusal) = self.timeline.fork_refusal() {
            self.status_message = Some(self.labels.render(&refusal));
            return;
        }
        let host = self.timeline.session().world().host_named(&self.timeline.prompt(self.terminal).host);
        let session = self.timeline.session();
        let is_idle = session.terminals().get(self.terminal.0).is_some_and(|terminal| terminal.is_idle());
        let branch = match host.filter(|_| !is_idle && self.lesson.is_none()) {
            None => self.timeline.fork_at(self.terminal).kept,
            Some(host) => {
                // Leave the running command alone and open a new terminal: an exported scenario can express that, but
                // not Ctrl-C.
                let past_shell = self.timeline.past_shell(self.terminal).cloned();
                let branch = self.timeline.fork();
                self.terminal = self.timeline.open(host, Some(self.console.width()));
                self.timeline.restore_shell(self.terminal, past_shell);
                branch
            }
        };
        self.rebuild_history();
        self.after_seek(Ok(()));
        self.status_message = Some(self.labels.render(&t!(ui_forked, branch)));
    }

    pub(in crate::tui) fn mark(&mut self) {
        let name = format!("mark-{}", self.timeline.present().marks().len() + 1);
        self.timeline.mark(&name);
        self.status_message = Some(self.labels.render(&t!(ui_marked, name)));
    }
}
