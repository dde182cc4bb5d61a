//! The moves on a timeline: seek, step back and fork.

use super::{ForkOutcome, NOW, SNAPSHOT_SPACING, Timeline, TravelError, checkpoint_if_due};
use crate::engine::{Duration, EventId, Time};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::decision::NodeScores;
use crate::observe::nearest;
use crate::session::replay::Script;
use crate::session::shell::verb::SeekTarget;
use crate::session::shell::{LabCommand, parse_script};
use crate::session::{Input, Mark, Session, TerminalId};
use std::sync::Arc;

/// Maximum number of Ctrl-C presses to return a terminal to its prompt. One is not enough when several commands are
/// queued.
const MAX_INTERRUPTS: usize = 1_000;

impl Timeline {
    /// Runs `undo`, `fork` or `seek`. Terminal `id` exists afterwards, even in a history that had not opened it.
    pub(super) fn travel(&mut self, id: TerminalId, verb: &LabCommand) -> Result<Text, TravelError> {
        let terminals = self.terminal_settings();
        let message = self.run_travel_command(id, verb);
        let source = self.head.user_terminal().map(|terminal| terminal.id);
        self.reopen(&terminals[..=id.0], id, source);
        let message = message?;
        let discarded = match verb {
            LabCommand::Undo | LabCommand::Fork => self.branches.last(),
            LabCommand::Seek { to: SeekTarget::Mark(name) }
                if self.head.marks.iter().all(|mark| mark.name != *name) =>
            {
                self.branches.iter().find(|branch| branch.name == *name)
            }
            _ => None,
        };
        let notice = discarded.and_then(|branch| self.files_left_in(branch, id));
        Ok(Text::join([message].into_iter().chain(notice), "\n"))
    }

    /// The host and width of each terminal of the present.
    fn terminal_settings(&self) -> Vec<(HostId, Option<u16>)> {
        self.head.terminals.iter().map(|terminal| (terminal.host, terminal.width)).collect()
    }

    /// Opens those of `terminals` that the present lacks. If `prompt` is among them, it takes over from `source`.
    fn reopen(&mut self, terminals: &[(HostId, Option<u16>)], prompt: TerminalId, source: Option<TerminalId>) {
        for (host, width) in terminals.iter().skip(self.head.terminals.len()) {
            if self.head.open(*host, *width) == prompt {
                self.head.hand_over(prompt, source);
            }
        }
        // A prompt that has taken over the terminal of a scenario's steps was not a TTY at that time.
        if let Some((_, width @ Some(_))) = terminals.get(prompt.0)
            && self.head.terminal(prompt).width.is_none()
        {
            self.head.resize(prompt, *width);
        }
    }

    fn run_travel_command(&mut self, id: TerminalId, verb: &LabCommand) -> Result<Text, TravelError> {
        match verb {
            LabCommand::Undo => {
                let (undone, branch) = self.undo()?;
                let line = undone.lines().next().unwrap_or_default();
                Ok(t!(travel_undone, at = self.now(), line, branch))
            }
            LabCommand::Fork if self.fork_refusal().is_some() => Err(TravelError::Past(self.now())),
            LabCommand::Fork => {
                let ForkOutcome { kept, given_up } = self.fork_at(id);
                let at = self.now();
                Ok(match given_up {
                    Some(line) => t!(travel_forked_interrupting, at, line, kept),
                    None => t!(travel_forked, at, kept),
                })
            }
            LabCommand::Seek { to: SeekTarget::Time(since) } => {
                let (to, present) = (Time::ZERO + *since, self.head.world().now());
                if to > present && self.excerpt.is_none() {
                    return Err(TravelError::Future { to, present });
                }
                self.seek(to)?;
                Ok(self.position_message())
            }
            LabCommand::Seek { to: SeekTarget::Mark(name) } => {
                self.seek_name(name)?;
                Ok(self.position_message())
            }
            _ => Ok(Text::default()),
        }
    }

    fn position_message(&self) -> Text {
        let (at, present) = (self.now(), self.head.world().now());
        if self.excerpt.is_some() {
            return t!(travel_in_excerpt, at, start = self.start_time(), end = present);
        }
        if self.is_past() { t!(travel_past, at, present) } else { t!(travel_present, at) }
    }

    /// Returns to the present.
    pub fn seek_present(&mut self) {
        (self.view, self.past_shell) = (None, None);
    }

    /// Seeks to a virtual time, after all events due by then. Times beyond the present are clamped to it.
    ///
    /// # Errors
    ///
    /// Fails if replay diverges, which indicates a bug in the model.
    pub fn seek(&mut self, time: Time) -> Result<(), TravelError> {
        if time >= self.head.world().now() || self.is_restricted() {
            self.view = None;
            return Ok(());
        }
        let script = self.script();
        let nearest = self.checkpoints.nearest_time(time).cloned();
        let mut session = nearest.unwrap_or_else(|| self.earliest());
        self.replay_until(&script, &mut session, time)?;
        session.marks = self.head.marks.clone();
        self.view = Some(Box::new(session));
        Ok(())
    }

    /// Advances the viewed past state to `until` by replaying the recorded history.
    pub(super) fn play(&mut self, until: Time) -> Result<(), TravelError> {
        let Some(mut session) = self.view.take() else { return Ok(()) };
        if until < self.head.world().now() {
            let script = self.script();
            self.replay_until(&script, &mut session, until)?;
            self.view = Some(session);
        }
        Ok(())
    }

    /// Replays all events and inputs due up to `time`.
    fn replay_until(&mut self, script: &Script, session: &mut Session, time: Time) -> Result<(), TravelError> {
        while script.next_at(session).is_some_and(|at| at <= time) && script.step(session)? {
            checkpoint_if_due(&mut self.checkpoints, session);
        }
        if session.world.now() < time {
            session.world.env.kernel.advance_to(time);
        }
        session.discard_output();
        Ok(())
    }

    /// Seeks to the end of the first step at which at least `number` events have been handled.
    ///
    /// # Errors
    ///
    /// Fails if replay diverges, which indicates a bug in the model.
    #[cfg(test)]
    pub fn seek_event(&mut self, number: u64) -> Result<(), TravelError> {
        self.seek_until(number, |session| session.moment().event >= number)
    }

    /// Steps back by one event, input, or skipped Raft tick or heartbeat.
    ///
    /// # Errors
    ///
    /// Fails if replay diverges, which indicates a bug in the model.
    pub fn step_back(&mut self) -> Result<(), TravelError> {
        let current = self.session().position();
        let script = self.script();
        let mut probe = self.nearest(current.saturating_sub(1));
        let mut before = probe.position();
        while probe.position() < current {
            before = probe.position();
            if !script.step(&mut probe)? {
                break;
            }
            if probe.position() < current {
                self.snapshot_near_target(&probe, current);
            }
        }
        let now = self.now();
        let skipped = if probe.position() == current { probe.world.last_skipped_times(now) } else { Vec::new() };
        if !skipped.is_empty() {
            let previous = skipped.into_iter().rfind(|at| *at < now).unwrap_or(probe.world.now());
            probe.world.env.kernel.advance_to(previous);
            probe.discard_output();
            probe.marks = self.head.marks.clone();
            self.view = Some(Box::new(probe));
            return Ok(());
        }
        self.seek_position(before)?;
        let stepped_over = probe.world.now();
        if let Some(view) = &mut self.view
            && let Some(at) = view.world.last_skipped_times(stepped_over).into_iter().rfind(|at| *at < stepped_over)
        {
            view.world.env.kernel.advance_to(at);
        }
        Ok(())
    }

    /// Steps forward by one event, input, or skipped Raft tick or heartbeat: replays it in the past, or simulates a new
    /// one in the present.
    ///
    /// # Errors
    ///
    /// Fails if replay diverges, which indicates a bug in the model.
    pub fn step_on(&mut self) -> Result<(), TravelError> {
        let Some(mut session) = self.view.take() else {
            if self.excerpt.is_some() {
                return Ok(());
            }
            let next = self.head.world.next_time().unwrap_or(Time::MAX);
            if !step_to_skipped(&mut self.head, next) {
                self.head.step();
                checkpoint_if_due(&mut self.checkpoints, &self.head);
            }
            return Ok(());
        };
        let (script, present) = (self.script(), self.head.world.now());
        let next = script.next_at(&mut session).unwrap_or(present);
        let is_past = |session: &Session| {
            session.position() < self.head.position()
                || session.world.next_skipped_time().is_some_and(|at| at <= present)
        };
        if step_to_skipped(&mut session, next) || (script.step(&mut session)? && is_past(&session)) {
            session.discard_output();
            self.view = Some(session);
        }
        Ok(())
    }

    /// The time of the first event after the viewed moment at which `has_happened` returns true. It is found on a copy,
    /// which replays the past up to the present, or runs on from the present for at most `limit`.
    pub(crate) fn look_ahead(&self, limit: Duration, mut has_happened: impl FnMut(&Session) -> bool) -> Option<Time> {
        let mut copy = self.session().clone();
        let mut found = None;
        let mut goes_on = |session: &Session| {
            found = has_happened(session).then(|| session.world.now());
            found.is_none()
        };
        if self.is_past() {
            let script = self.script();
            while script.step(&mut copy).ok()? && goes_on(&copy) {}
        } else {
            copy.run(self.now() + limit, |session| goes_on(session));
        }
        found
    }

    /// Seeks to just after the trace record `event`, which occurred at `at`.
    ///
    /// # Errors
    ///
    /// Fails if replay diverges, which indicates a bug in the model.
    pub fn seek_after(&mut self, event: EventId, at: Time) -> Result<(), TravelError> {
        if self.is_restricted() {
            return Ok(());
        }
        let script = self.script();
        let viewed = self.view.as_deref().filter(|view| view.world.now() < at);
        let candidates = self.checkpoints.nearest_time(at - Duration::from_nanos(1)).into_iter().chain(viewed);
        let nearest = candidates.max_by_key(|session| session.position()).cloned();
        let mut session = nearest.unwrap_or_else(|| self.earliest());
        let mut pushed = session.world.env.trace.pushed();
        while script.next_at(&mut session).is_some_and(|next| next <= at) && script.step(&mut session)? {
            checkpoint_if_due(&mut self.checkpoints, &session);
            let trace = &session.world.env.trace;
            if trace.pushed() != pushed && trace.get(event).is_some() {
                break;
            }
            pushed = trace.pushed();
        }
        session.discard_output();
        session.marks = self.head.marks.clone();
        self.view = (session.position() < self.head.position()).then(|| Box::new(session));
        Ok(())
    }

    /// Names the moment being viewed.
    pub fn mark(&mut self, name: &str) {
        let session = self.session();
        let mark = Mark { name: name.to_owned(), at: session.moment(), position: session.position() };
        Arc::make_mut(&mut self.head.marks).push(mark);
        let marks = self.head.marks.clone();
        if let Some(view) = &mut self.view {
            view.marks = marks;
        }
    }

    /// Returns the output of `why SUBJECT` at the moment being viewed.
    ///
    /// # Errors
    ///
    /// Fails if the subject is unknown.
    #[cfg(feature = "internals")]
    pub fn why(&mut self, subject: &str) -> Result<String, String> {
        self.why_for(subject, None)
    }

    /// Like [`Self::why`], for a terminal of this width.
    pub(crate) fn why_for(&mut self, subject: &str, width: Option<u16>) -> Result<String, String> {
        if self.is_restricted() {
            return Err(t!(restricted_recording).render(self.locale));
        }
        if let Ok(list) = parse_script(&format!("why {subject}")) {
            self.prepare_why(&list);
        }
        let explanation = self.session().diagnose(subject).map_err(|error| error.render(self.locale))?;
        Ok(explanation.render_for(self.locale, width))
    }

    /// Like [`Session::node_scores`] at the displayed moment, replaying from the nearest checkpoint.
    pub(crate) fn node_scores(&mut self, task: &str, cached: Option<NodeScores>) -> Option<NodeScores> {
        if let Ok(list) = parse_script(&format!("why {task}")) {
            self.prepare_why(&list);
        }
        self.session().node_scores(task, cached)
    }

    /// Seeks to a [position](Session::position).
    ///
    /// # Errors
    ///
    /// Fails if replay diverges, which indicates a bug in the model.
    pub fn seek_position(&mut self, position: u64) -> Result<(), TravelError> {
        self.seek_until(position, |session| session.position() >= position)
    }

    pub(super) fn nearest(&self, position: u64) -> Session {
        let checkpoint = self.checkpoints.nearest(position);
        let near = self.nearby_snapshot.as_deref().filter(|near| near.position() <= position);
        let nearest = checkpoint.into_iter().chain(near).max_by_key(|session| session.position());
        nearest.cloned().unwrap_or_else(|| self.earliest())
    }

    /// Takes checkpoints and snapshots while replaying to `target`, so that later seeks nearby are fast.
    fn snapshot_near_target(&mut self, session: &Session, target: u64) {
        checkpoint_if_due(&mut self.checkpoints, session);
        let position = session.position();
        let close = target.saturating_sub(position) < 2 * SNAPSHOT_SPACING;
        if close
            && self.nearby_snapshot.as_ref().is_none_or(|near| near.position().abs_diff(position) >= SNAPSHOT_SPACING)
        {
            self.nearby_snapshot = Some(Box::new(session.clone()));
        }
    }

    /// Replays from the nearest checkpoint at or before `position` until `is_target` returns true.
    fn seek_until(&mut self, position: u64, is_target: impl Fn(&Session) -> bool) -> Result<(), TravelError> {
        if self.is_restricted() {
            return Ok(());
        }
        let script = self.script();
        let mut session = self.nearest(position);
        while !is_target(&session) && script.step(&mut session)? {
            self.snapshot_near_target(&session, position);
        }
        session.discard_output();
        session.marks = self.head.marks.clone();
        self.view = (session.position() < self.head.position()).then(|| Box::new(session));
        Ok(())
    }

    /// Seeks to a mark, to the end of a branch, or to `now`.
    ///
    /// # Errors
    ///
    /// Fails if no mark or branch has this name.
    pub fn seek_name(&mut self, name: &str) -> Result<(), TravelError> {
        if let Some(mark) = self.head.marks.iter().rev().find(|mark| mark.name == name) {
            let (position, at) = (mark.position, mark.at.at);
            self.seek_position(position)?;
            // The mark may have been set long after the last event.
            let Some(view) = &mut self.view else { return self.seek(at) };
            if view.world.now() < at && view.world.next_time().is_none_or(|next| at <= next) {
                view.world.env.kernel.advance_to(at);
            }
            return Ok(());
        }
        if name == NOW {
            self.seek_present();
            return Ok(());
        }
        if self.switch(name)? {
            return Ok(());
        }
        let marks = self.head.marks.iter().map(|mark| mark.name.as_str());
        let names: Vec<&str> = marks.chain(self.branches.iter().map(|branch| branch.name.as_str())).collect();
        let hint = match nearest(name, names.iter().copied()) {
            _ if name.starts_with("branch-") && self.branches.is_empty() => t!(travel_branches_closed),
            Some(near) => t!(session_did_you_mean, near),
            None if names.is_empty() => t!(travel_create_mark),
            None => t!(travel_known_marks, names = names.join(", ")),
        };
        Err(TravelError::NoMark { name: name.into(), hint: format!("; {}", hint.render(self.locale)) })
    }

    /// Makes the viewed moment the present. Returns the name of the branch that holds the previous future.
    ///
    /// A restricted session has no branches, so the name is then empty. A moment within a past restriction cannot become
    /// the present, so the fork is then made at the present. From a lesson's setup, it is made at the lesson's start.
    pub fn fork(&mut self) -> String {
        if self.is_restricted() {
            return String::new();
        }
        self.view.take_if(|past| !self.head.may_rewrite(past.position()));
        if let Some(start) = self.lesson_start_after(self.session().position())
            && self.seek_position(start.position).is_err()
        {
            self.seek_present();
        }
        let head = match self.view.take() {
            Some(past) => std::mem::replace(&mut self.head, *past),
            None => self.head.clone(),
        };
        // Replaying its own inputs has not made them someone else's.
        self.head.has_foreign_inputs = head.has_foreign_inputs;
        self.head.inherit_experiment_setup(&head);
        let position = self.head.position();
        let is_before_fork = |mark: &Mark| mark.position <= position;
        if !self.head.marks.iter().all(is_before_fork) {
            Arc::make_mut(&mut self.head.marks).retain(is_before_fork);
        }
        let journal = self.journal.clone();
        self.journal.retain(|entry| entry.position <= position);
        self.keep_checkpoints_until(position);
        let forked_at = self.forked_at.replace(self.head.world.now());
        self.add_branch(head, journal, forked_at)
    }

    /// Forks as the `fork` command does. Interrupts any command that was running on terminal `id` at the viewed moment,
    /// so that the next line does not have to wait for it.
    pub fn fork_at(&mut self, id: TerminalId) -> ForkOutcome {
        let past_shell = self.past_shell(id).cloned();
        let terminals = self.terminal_settings();
        let source = self.prompt_source(id).map(|terminal| terminal.id);
        let kept = self.fork();
        self.reopen(&terminals, id, source);
        let running = (!self.head.is_idle(id)).then(|| {
            let typed = self.head.inputs.iter().rev().find_map(|entry| match &entry.input {
                Input::Typed { terminal, text } if *terminal == id => text.trim().lines().next(),
                _ => None,
            });
            typed.unwrap_or_default().to_owned()
        });
        for _ in 0..MAX_INTERRUPTS {
            if self.head.is_idle(id) {
                break;
            }
            self.head.interrupt(id);
        }
        self.restore_shell(id, past_shell);
        ForkOutcome { kept, given_up: running }
    }

    /// Drops the checkpoints of a history that the present has left at this position.
    pub(super) fn keep_checkpoints_until(&mut self, position: u64) {
        self.checkpoints.truncate_after(position);
        self.nearby_snapshot.take_if(|near| near.position() > position);
        self.next_checkpoint = 0;
    }
}

/// Advances the clock to the next skipped Raft tick or heartbeat, if there is one before `limit`.
fn step_to_skipped(session: &mut Session, limit: Time) -> bool {
    let next = session.world.next_skipped_time().filter(|at| *at < limit);
    next.map(|at| session.world.env.kernel.advance_to(at)).is_some()
}
