//! Moves through the timeline: stepping, seeking, undo, fork and marks.

use crate::engine::{Duration, EventId, Record, Time};
use crate::i18n::t;
use crate::session::TravelError;
use crate::swarm::world::record::TraceEvent;
use crate::tui::events::{describe_record, is_turning_point};
use crate::tui::lab::Lab;
use crate::tui::view::RAFT;

/// How far a key runs on from the present. A steady cluster has no next event.
const RUN_ON: Duration = Duration::from_minutes(2);

impl Lab {
    /// Like [`Self::after_seek`], after the present has been replaced.
    pub(super) fn after_rewrite(&mut self) {
        self.reload_timeline();
        self.discard_held();
    }

    /// Shows a timeline whose past may have changed. The current terminal may not exist in it.
    pub(super) fn reload_timeline(&mut self) {
        self.running_line = None;
        if self.terminal.0 >= self.timeline.present().terminals().len() {
            self.terminal = self.timeline.resume_prompt(Some(self.console.width()));
        }
        if let Some(editor) = self.editor.as_mut().filter(|editor| editor.detached_file().is_some()) {
            // What it has saved since it lost its command may have been reverted too.
            editor.detach();
        }
        self.views.reset_history(&self.timeline);
        self.after_seek(Ok(()));
    }

    /// Pauses and refreshes the views after a seek, and shows its error if it failed.
    pub(in crate::tui) fn after_seek(&mut self, result: Result<(), TravelError>) {
        (self.clock.running, self.clock.run_for_command) = (false, false);
        if let Err(error) = result {
            self.footer.message = Some(error.render(self.labels.locale()));
        }
        self.refresh();
        self.reprint_journal();
    }

    /// Shows the latest event in the status line, if it happened at the current time.
    pub(super) fn show_last_event(&mut self) {
        let world = self.timeline.session().world();
        if let Some(record) = world.env.trace.iter().next_back().filter(|record| record.at == world.now()) {
            self.footer.message = Some(describe_record(world, record, self.labels).0);
        }
    }

    /// Whether the lab has a future. A trial and an excerpt end where they were recorded.
    fn can_run_on(&self) -> bool {
        !self.timeline.is_read_only() && self.suspended.is_none()
    }

    /// Runs the present up to `time`, or for [`RUN_ON`], and pauses.
    fn run_on(&mut self, time: Option<Time>) {
        self.footer.message = None;
        self.pass(time.map_or(RUN_ON, |time| time - self.timeline.now()));
        self.after_seek(Ok(()));
    }

    /// Seeks to the next or the previous vote, append, commit or change of role. The Raft view says what it was.
    pub(in crate::tui) fn step_raft(&mut self, back: bool) {
        let (steps, now) = (&self.timeline.session().world().env.latest_raft_step, self.timeline.now());
        if back {
            return match steps.before(now).filter(|at| *at >= self.timeline.start_time()) {
                Some(at) => self.seek(at),
                None => self.say(self.labels.nothing_before.to_owned()),
            };
        }
        let latest = steps.time();
        let next = self.timeline.look_ahead(RUN_ON, |session| session.world().env.latest_raft_step.time() != latest);
        if !self.can_run_on() {
            return self.seek(next.unwrap_or(Time::MAX));
        }
        self.run_on(next);
        if next.is_none() {
            self.say(self.labels.render(&t!(raft_no_step, time = self.timeline.now() - now)));
        }
    }

    /// Runs the present to its next key event.
    fn run_to_key_event(&mut self) {
        let (start, now) = (self.timeline.session().world().env.trace.mark(), self.timeline.now());
        let mut seen = start;
        let next = self.timeline.look_ahead(RUN_ON, |session| {
            let trace = &session.world().env.trace;
            trace.since(std::mem::replace(&mut seen, trace.mark())).any(|record| is_turning_point(&record.what))
        });
        self.run_on(next);
        let found = self.timeline.present().world().env.trace.since(start).find(|it| is_turning_point(&it.what));
        let (followed, message) = match found.map(|record| self.target_of(record)) {
            Some((event, _, text)) => (Some(event), text),
            None => (None, self.labels.render(&t!(raft_no_key_event, time = self.timeline.now() - now))),
        };
        self.views.followed = followed;
        self.footer.message.get_or_insert(message);
    }

    pub(in crate::tui) fn step(&mut self, back: bool) {
        if self.views.current == RAFT {
            return self.step_raft(back);
        }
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

    pub(super) fn seek_position(&mut self, position: u64) {
        let result = self.timeline.seek_position(position);
        self.after_seek(result);
    }

    /// Seeks to the next or the previous key event.
    pub(in crate::tui) fn seek_key_event(&mut self, back: bool) {
        if !back && self.can_run_on() {
            return self.run_to_key_event();
        }
        let present = self.timeline.present().world();
        let mut later = present.env.trace.since(self.timeline.session().world().env.trace.mark());
        if !back {
            let found = later.find(|record| is_turning_point(&record.what));
            drop(later);
            match found {
                Some(record) => self.seek_event(self.target_of(record)),
                None => self.seek_present(),
            }
            return;
        }
        let mut skipped = later.count();
        let start_position = self.timeline.session().position();
        // An event has the viewed position if nothing has happened since, however long ago it was.
        while let Some((age, target)) = self.last_key_event(skipped) {
            skipped = age + 1;
            self.seek_event(target);
            if self.timeline.session().position() < start_position {
                return;
            }
        }
        self.footer.message = Some(self.labels.nothing_before.to_owned());
    }

    /// The last key event before the `skipped` newest records, and the number of records after it.
    fn last_key_event(&self, skipped: usize) -> Option<(usize, (EventId, Time, String))> {
        let mut earlier = self.timeline.present().world().env.trace.iter().rev().enumerate().skip(skipped);
        let (age, record) = earlier.find(|(_, record)| is_turning_point(&record.what))?;
        Some((age, self.target_of(record)))
    }

    fn target_of(&self, record: &Record<TraceEvent>) -> (EventId, Time, String) {
        (record.event, record.at, describe_record(self.timeline.present().world(), record, self.labels).0)
    }

    /// Seeks to just after an event and shows its description.
    pub(super) fn seek_event(&mut self, (event, at, text): (EventId, Time, String)) {
        let result = self.timeline.seek_after(event, at);
        self.footer.message = Some(text);
        self.after_seek(result);
        self.views.followed = Some(event);
    }

    /// Returns to the present.
    pub(in crate::tui) fn seek_present(&mut self) {
        self.timeline.seek_present();
        self.after_seek(Ok(()));
        self.footer.message = self.suspended.is_none().then(|| self.labels.the_present.to_owned());
    }

    pub(in crate::tui) fn undo(&mut self) {
        if self.narration.is_presentation() && !self.has_own_change() {
            return self.return_to_script();
        }
        match self.timeline.undo() {
            Ok((line, branch)) => {
                self.after_rewrite();
                let line = line.lines().next().unwrap_or_default().to_owned();
                let message = self.labels.render(&t!(ui_undone, line, branch));
                // The next key clears the status line, and it comes at once if `u` began the word `undo`.
                self.console.print(&format!("{message}\n"));
                self.print_reverted_files();
                self.footer.message = Some(message);
            }
            Err(error) => self.footer.message = Some(self.timeline.error_message(&error, self.labels.locale())),
        }
    }

    pub(super) fn print_reverted_files(&mut self) {
        if let Some(notice) = self.timeline.reverted_files(self.terminal) {
            self.console.print(&self.labels.render(&notice.line()));
        }
    }

    pub(in crate::tui) fn fork(&mut self) {
        self.off_script(Self::start_branch);
    }

    fn start_branch(&mut self) {
        if let Some(refusal) = self.timeline.fork_refusal() {
            self.footer.message = Some(self.labels.render(&refusal));
            return;
        }
        if let Some(position) = self.narration.position_before_script(&self.timeline) {
            self.seek_position(position);
        }
        let session = self.timeline.session();
        let is_idle = session.terminals().get(self.terminal.0).is_some_and(|terminal| terminal.is_idle());
        let branch = if is_idle || self.lesson.is_some() {
            self.timeline.fork_at(self.terminal).kept
        } else {
            // An exported scenario can express a new terminal beside the running command, but not Ctrl-C.
            let (branch, terminal) = self.timeline.fork_with_new_prompt(self.terminal, Some(self.console.width()));
            self.terminal = terminal;
            branch
        };
        self.after_rewrite();
        // A presenter needs the row for the key that returns.
        if !self.has_script() {
            self.print_reverted_files();
            self.footer.message = Some(self.labels.render(&t!(ui_forked, branch)));
        }
    }

    pub(in crate::tui) fn mark(&mut self) {
        let name = format!("mark-{}", self.timeline.present().marks().len() + 1);
        self.timeline.mark(&name);
        self.footer.message = Some(self.labels.render(&t!(ui_marked, name)));
    }
}
