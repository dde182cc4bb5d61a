//! The life of a step in a run: its start, its output, its end, and its retry after a random fault.

use super::Runner;
use crate::engine::{EventId, Time};
use crate::net::HostId;
use crate::scenario::StepRun;
use crate::scenario::run::Printed;
use crate::scenario::run::arrivals::DueCommand;
use crate::scenario::run::audit::StepAudit;
use crate::scenario::run::retry::{Attempt, Decision, Interruption, Retry};
use crate::session::{FailedCommand, PreparedLine, Session};

/// A running step.
pub(in crate::scenario::run) struct ActiveStep {
    attempt: Attempt,
    pub(super) audit: StepAudit,
    /// The step's position in [`crate::scenario::Plan::schedule`].
    number: usize,
    started: Time,
    /// The length of `printed` when this run started.
    first_output: usize,
    output: String,
    /// The first command of a step that started before this one's first output was collected.
    successor: Option<EventId>,
}

impl Runner<'_> {
    pub(super) fn start_arrivals(&mut self, session: &mut Session, now: Time) {
        while let Some(DueCommand { number, origin, definition, prepared }) = self.arrivals.take_due(now) {
            let step = self.arrivals.free_steps.pop_first().unwrap_or(self.steps.len());
            if step == self.steps.len() {
                self.push_step(definition);
            } else {
                self.steps[step] = definition;
            }
            self.audit.set_origin(step, origin);
            self.start_step(session, step, number, prepared);
        }
    }

    pub(super) fn start_step(
        &mut self,
        session: &mut Session,
        step: usize,
        number: usize,
        prepared: Option<PreparedLine>,
    ) {
        self.mark_requests(session);
        let definition = &self.steps[step];
        if self.terminals[step].is_none() {
            self.terminals[step] = session.world().host_named(&definition.on).map(|host| session.open(host, None));
        }
        // Another step has yet to add the host, so this one fails as `on` does.
        let without_host = self.terminals[step].is_none().then(|| format!("on {}", definition.on));
        let terminal = self.terminals[step].unwrap_or_else(|| session.open(HostId(0), None));
        if let Some(name) = &definition.name {
            session.track_loads(terminal, name);
        }
        session.distrust_next_line(terminal);
        let input = session.inputs().len();
        let attempt = Attempt { input, first_input: input, done_before: session.done() };
        match (without_host, prepared) {
            (Some(line), _) => session.submit(terminal, &line),
            (None, Some(prepared)) => session.submit_prepared(terminal, &definition.run, prepared),
            (None, None) => session.submit(terminal, &definition.run),
        }
        self.senders.remove(&terminal);
        let (started, first) = (session.world().now(), self.printed.len());
        if let Some(command) = session.terminal(terminal).pipelines.first() {
            self.follow_output(started, command.event);
        }
        self.active.push(ActiveStep {
            attempt,
            audit: StepAudit::new(step, terminal),
            number,
            started,
            first_output: first,
            output: String::new(),
            successor: None,
        });
    }

    /// Notes that a step's first command comes after the output of this instant, which would otherwise look like its own.
    fn follow_output(&mut self, now: Time, command: EventId) {
        if let Some(previous) = self.active.last_mut()
            && previous.started == now
        {
            previous.successor.get_or_insert(command);
        }
        for (index, printed) in self.printed.iter().enumerate().rev() {
            if printed.at != now || self.commands.next_step.contains_key(&index) {
                return;
            }
            self.commands.next_step.insert(index, command);
        }
    }

    /// Collects output, and handles the steps that have finished.
    pub(super) fn collect(&mut self, session: &mut Session) {
        // A scenario can import real files only through its `[files]` table.
        if session.needs_front_end() {
            session.refuse_file_requests("a scenario puts files on the hosts' disks with [files]");
        }
        let now = session.world().now();
        for failure in session.take_failures() {
            self.command_failed(session, failure);
        }
        self.collect_summaries(session);
        let ended = self.active.extract_if(.., |active| {
            let StepAudit { step, terminal, .. } = active.audit;
            let successor = active.successor.take();
            let outputs = session.take_messages(terminal);
            let first = session.terminal(terminal).printed - outputs.len();
            for (index, output) in (first..).zip(outputs) {
                let chunk = output.chunk;
                if let Some(transcript) = self.checked_output.get_mut(&step) {
                    transcript.current.push_str(&chunk.text);
                }
                active.output.push_str(&chunk.text);
                if !chunk.text.is_empty() {
                    let started = &session.terminal(terminal).pipelines;
                    if let Some(next) = started.get(started.partition_point(|start| start.printed <= index)) {
                        self.commands.after_output.insert(self.printed.len(), next.event);
                    }
                    if let Some(command) = successor {
                        self.commands.next_step.insert(self.printed.len(), command);
                    }
                    self.printed.push(Printed { at: now, step: active.number, chunk, again: false });
                }
            }
            session.is_idle(terminal)
        });
        for active in ended.collect::<Vec<_>>() {
            self.end_attempt(session, active);
        }
    }

    fn command_failed(&mut self, session: &Session, failure: FailedCommand) {
        let Some(active) = self.active.iter_mut().find(|it| it.audit.terminal == failure.terminal) else { return };
        let command = failure.source.as_ref().filter(|command| command.started() >= active.started);
        let fault = command.and_then(|command| match self.retries.culprit(command, session.world(), self.settles) {
            Some(fault) => Some(format!("`{}` at {}", fault.line, Time::ZERO + fault.at)),
            None => self.retries.prerequisite(command, active.attempt)?.audit.fault().map(str::to_owned),
        });
        self.audit.command_failed(&mut active.audit, session.world().now(), failure, fault);
    }

    /// Ends a step whose terminal is idle, or holds it for a retry.
    fn end_attempt(&mut self, session: &Session, mut active: ActiveStep) {
        let StepAudit { step, terminal, .. } = active.audit;
        let now = session.world().now();
        self.audit.review_status(&mut active.audit, &self.steps[step], session, &active.output);
        if self.settles {
            self.retries.ended(terminal, now);
            self.schedule_changed = true;
        }
        if !self.audit.is_interrupted(&active.audit) {
            return self.end_step(session, active);
        }
        let interruption = Interruption::new(active.attempt, self.steps[step].run.clone(), terminal, session);
        if self.next_repetition(session, &active).is_some() && interruption.is_harmless(session) {
            self.audit.excuse(&mut active.audit, "was left to its next repetition");
            return self.end_step(session, active);
        }
        self.retries.hold(interruption, active, now);
    }

    /// Retries or ends the oldest interrupted step, once the managers have recovered.
    pub(super) fn resume_step(&mut self, session: &mut Session) {
        let Some((decision, mut held)) = self.retries.poll(session) else { return };
        let definition = &self.steps[held.audit.step];
        match decision {
            Decision::Retry if definition.repeat.is_some() && definition.run.contains('$') => {
                held.audit.not_retried = "it may depend on the variables of its earlier repetitions";
            }
            Decision::Retry => return self.retry(session, held),
            Decision::Completed if self.audit.reads_output(held.audit.step) => {
                held.audit.not_retried = "its change was applied, but the output that is checked was lost";
            }
            Decision::Completed => self.audit.excuse(&mut held.audit, "counts as done, because its change was applied"),
            Decision::Broken(reason) => held.audit.not_retried = reason,
        }
        self.end_step(session, held);
    }

    /// Starts a step again in a new shell. Checks do not see the output of the interrupted attempt.
    fn retry(&mut self, session: &mut Session, mut held: ActiveStep) {
        let step = held.audit.step;
        self.audit.excuse(&mut held.audit, "ran again after the recovery");
        self.terminals[step] = None;
        if let Some(transcript) = self.checked_output.get_mut(&step) {
            transcript.current.clear();
        }
        self.start_step(session, step, held.number, None);
        let Some(active) = self.active.last_mut() else { return };
        active.attempt.first_input = held.attempt.first_input;
        let retry = Retry { at: active.started, number: held.number, line: self.audit.line_of(step) };
        self.retries.started(retry, active.attempt, active.audit.terminal);
        // A measure of the step includes the time that the fault has cost.
        active.started = held.started;
    }

    /// When a step that ends now starts again.
    fn next_repetition(&self, session: &Session, active: &ActiveStep) -> Option<Time> {
        let repeat = self.steps[active.audit.step].repeat?;
        let next = (active.started + repeat.every).max(session.world().now());
        (next <= Time::ZERO + repeat.until && !session.terminal(active.audit.terminal).exited).then_some(next)
    }

    fn end_step(&mut self, session: &Session, active: ActiveStep) {
        let now = session.world().now();
        let next = self.next_repetition(session, &active);
        let ActiveStep { audit, number, started, first_output: first, output, .. } = active;
        let StepAudit { step, terminal, .. } = audit;
        let status = session.terminal(terminal).status;
        self.audit.step_ended(&audit, &self.steps[step]);
        if let Some(transcript) = self.checked_output.get_mut(&step) {
            transcript.end_repetition(now, status);
        }
        if session.background_loads(terminal).next().is_some() {
            self.senders.insert(terminal, (step, number));
        }
        let run = StepRun { step, begun: started, ended: now, output: &output, status };
        self.gauges.iter_mut().for_each(|tracked| tracked.gauge.ran(&run));
        if self.audit.is_arrival(step) && !session.terminal(terminal).exited {
            self.arrivals.free_steps.insert(step);
        }
        if self.followers.remove(&(step + 1)) {
            self.schedule.insert((now, step + 1));
            self.schedule_changed = true;
        }
        if self.steps[step].repeat.is_none() {
            return;
        }
        if let Some(next) = next {
            self.schedule.insert((next, step));
            self.schedule_changed = true;
        }
        let result = (output, status);
        if self.previous_results[step].as_ref() == Some(&result) {
            self.quiet.push((started, self.steps[step].run.clone()));
            self.commands.repeated.extend(session.terminal(terminal).pipelines.iter().map(|start| start.event));
            let step_output = self.printed[first..].iter_mut().filter(|printed| printed.step == step);
            step_output.for_each(|printed| printed.again = true);
        }
        self.previous_results[step] = Some(result);
    }

    /// Adds the summaries of background loads to the output of the steps that started them.
    fn collect_summaries(&mut self, session: &mut Session) {
        let at = session.world().now();
        for (terminal, (step, number)) in &self.senders {
            for output in session.take_messages(*terminal) {
                if let Some(transcript) = self.checked_output.get_mut(step) {
                    transcript.add_summary(&output.chunk.text);
                }
                self.printed.push(Printed { at, step: *number, chunk: output.chunk, again: false });
            }
        }
        self.senders.retain(|terminal, _| session.background_loads(*terminal).next().is_some());
    }
}
