//! Explains failed checks: replays a run to the moment that shows the cause, and runs `why` on the objects in the condition.

use super::Finding;
use crate::engine::{Duration, Time};
use crate::i18n::{Locale, MessageId, id};
use crate::observe::why::focus::Aspect;
use crate::observe::why::{Explanation, Fact};
use crate::observe::{View, WorldView};
use crate::predicate::{Condition, Focus, Subject};
use crate::scenario::run::{Execution, RunOptions, faults};
use crate::scenario::warning::{Warning, WarningKind};
use crate::scenario::{Scenario, When};
use crate::session::Session;
use std::cmp::Reverse;

/// Maximum number of lines in one explanation.
const MAX_LINES: usize = 48;
/// Maximum number of containers that are listed for a service.
const MAX_CONTAINERS: usize = 8;
/// The time in which the managers learn why a container has exited.
const REPORT_TIME: Duration = Duration::from_secs(2);
/// How long before a period an event may have led to what happens in it: the time to stop a task and replace it.
const LEAD_UP: Duration = Duration::from_secs(30);
/// The interval at which a replay looks for a failed request.
const POLL: Duration = Duration::from_millis(100);
/// The causes that only restate the failure.
const SYMPTOMS: [MessageId; 3] = [id::cause_converging, id::cause_last_hop, id::cause_task_not_running_yet];
/// What `why` says if no rule applies.
const NO_CAUSE: [MessageId; 2] = [id::cause_last_change, id::cause_nothing_found];

/// Fills in [`Finding::faults`], [`Finding::why`] and [`Finding::cause`] for the expectations and output checks that did not pass in
/// the run with this seed. `finished` is that run's final session, if the caller still has it, and `warnings` are its warnings.
pub(crate) fn diagnose(
    plan: &Scenario,
    seed: u64,
    finished: Option<&Session>,
    warnings: &[Warning],
    mut findings: Vec<&mut Finding>,
) {
    findings.retain(|finding| finding.check < plan.expectations.len() + plan.outputs.len());
    findings.sort_by_key(|finding| finding.inspect_at);
    let mut replay = Replay::new(plan, RunOptions { seed: Some(seed), ..RunOptions::default() });
    replay.finished = finished.filter(|session| session.world().env.trace.is_on());
    for finding in findings {
        let Some(at) = finding.inspect_at else { continue };
        finding.faults = faults::listing(replay.seek(at), at);
        let diagnosis = match plan.expectations.get(finding.check) {
            Some(expectation) => replay.explain(&expectation.condition, at),
            None => Diagnosis::new(replay.seek(at), &Focus { subjects: vec![Subject::Swarm], ..Focus::default() }, at),
        };
        // What is wrong with the swarm need not be the reason that a step printed something else.
        if finding.check < plan.expectations.len() {
            finding.cause = diagnosis.after_failed_step(warnings, !finding.faults.is_empty());
        }
        finding.why = diagnosis.text;
        finding.why_at = Some(diagnosis.at);
    }
}

/// The answers of `why` at one moment.
#[derive(Default)]
pub(crate) struct Diagnosis {
    at: Time,
    text: String,
    /// The paragraph of the first answer that states the cause. Empty if `why` has found none.
    summary: String,
    /// The ids of the messages that state the cause in the first answer. The last is the root.
    causes: Vec<MessageId>,
}

impl Diagnosis {
    fn new(session: &Session, focus: &Focus, failed_at: Time) -> Self {
        let at = session.world().now();
        let moment = if at == failed_at { String::new() } else { format!(" (at {at})") };
        let answers = session.answer_focus(focus);
        let causes = answers.first().map(|(_, answer)| leading_causes(answer)).unwrap_or_default();
        let mut summary = String::new();
        if let Some(cause) = answers.first().and_then(|(_, answer)| answer.cause())
            && !causes.iter().any(|id| NO_CAUSE.contains(id))
        {
            summary = cause.render(Locale::ENGLISH);
        }
        let mut text = String::new();
        if !is_specific(&causes) || focus.asks_about(Aspect::Placement) {
            text.extend(focus.subjects.iter().map(|subject| containers_of(session, subject)));
        }
        for (name, answer) in answers {
            let question = format!("why {name}");
            text += &format!("{}{moment}:\n{}", question.trim_end(), indented(&answer));
        }
        Self { at, text, summary, causes }
    }

    /// The id of the cause, if `why` has found one.
    pub(crate) fn cause(&self) -> Option<MessageId> {
        self.causes.last().copied().filter(|_| is_specific(&self.causes))
    }

    /// The summary, after the first step that had failed by then. That step replaces a mere symptom. It does not precede
    /// a cause in a run with faults, which may be the reason that it failed.
    fn after_failed_step(&self, warnings: &[Warning], has_faults: bool) -> String {
        let failed =
            warnings.iter().filter(|warning| warning.kind == WarningKind::FailedStep && warning.at <= self.at.nanos());
        let Some(step) = failed.min_by_key(|warning| warning.at) else { return self.summary.clone() };
        let error = Vec::from_iter(step.error.lines().map(str::trim)).join(": ");
        let failure = format!("A step failed first. {}.", error.trim_end_matches('.'));
        match self.cause() {
            None => failure,
            Some(_) if has_faults => self.summary.clone(),
            Some(_) => format!("{failure} {}", self.summary),
        }
    }

    fn is_symptom(&self) -> bool {
        self.causes.last().is_none_or(|cause| SYMPTOMS.contains(cause))
    }
}

fn is_specific(causes: &[MessageId]) -> bool {
    causes.last().is_some_and(|root| !SYMPTOMS.contains(root)) && !causes.iter().any(|id| NO_CAUSE.contains(id))
}

/// The causes before the advice. Those after it are of other findings.
fn leading_causes(answer: &Explanation) -> Vec<MessageId> {
    let facts = answer.facts();
    let opening = facts.iter().take_while(|fact| fact.kind != "next");
    opening.map(Fact::cause_ids).find(|ids| !ids.is_empty()).unwrap_or_default()
}

/// A run that starts again if it has to go back in time.
pub(crate) struct Replay<'a> {
    plan: &'a Scenario,
    options: RunOptions,
    execution: Option<Execution<'a>>,
    now: Time,
    /// The end of the same run, with its trace. A check that fails there needs no replay.
    finished: Option<&'a Session>,
}

impl<'a> Replay<'a> {
    pub(crate) fn new(plan: &'a Scenario, options: RunOptions) -> Self {
        Self { plan, options: RunOptions { trace: true, ..options }, execution: None, now: Time::ZERO, finished: None }
    }

    fn seek(&mut self, at: Time) -> &Session {
        if let Some(finished) = self.finished.filter(|session| session.world().now() == at) {
            return finished;
        }
        if std::mem::replace(&mut self.now, at) > at {
            self.execution = None;
        }
        let execution = self.execution.get_or_insert_with(|| Execution::new(self.plan, &self.options));
        execution.run_until(at, &mut |_| {})
    }

    /// Explains why a condition did not hold at `failed_at`. Statistics of requests fail long after their cause.
    pub(crate) fn explain(&mut self, condition: &Condition, failed_at: Time) -> Diagnosis {
        let since = self.held_since(condition, failed_at);
        let view = WorldView(self.seek(failed_at).world());
        let mut focus = condition.focus(&view);
        if focus.subjects.is_empty() {
            focus.subjects.push(Subject::Swarm);
        }
        let subjects = &focus.subjects;
        if let Some(Subject::Requests(step) | Subject::Latency(step)) = subjects.first()
            && let Some(stats) = view.requests(step.as_deref())
        {
            if let (Subject::Latency(_), Some((latency, sent))) = (&subjects[0], stats.slowest) {
                let before = Diagnosis::new(self.seek(sent), &focus, failed_at);
                if !before.text.is_empty() {
                    return before;
                }
                // A successful request of a load leaves no trace, so ask while it is under way.
                return Diagnosis::new(self.seek((sent + latency / 2).min(failed_at)), &focus, failed_at);
            }
            if let Some(&outage) = stats.outages.iter().min_by_key(|(start, end)| Reverse(*end - *start)) {
                let focus = Focus { since: Some(outage.0 - LEAD_UP), ..focus.clone() };
                return self.explain_outage(&focus, step.as_deref(), outage, failed_at);
            }
        }
        self.explain_state(&Focus { since, ..focus }, failed_at)
    }

    /// The start of the period in which to look for a cause, if the condition held until it failed.
    fn held_since(&self, condition: &Condition, failed_at: Time) -> Option<Time> {
        let mut own = self.plan.expectations.iter().filter(|it| it.condition.source() == condition.source());
        let has_held = own.all(|it| matches!(it.when, When::Always(from, _) if Time::ZERO + from < failed_at));
        has_held.then(|| failed_at - LEAD_UP)
    }

    /// Asks in the middle of an outage, when a lasting cause has shown itself, or else at its start.
    fn explain_outage(
        &mut self,
        focus: &Focus,
        step: Option<&str>,
        (start, end): (Time, Time),
        failed_at: Time,
    ) -> Diagnosis {
        let mut diagnosis = Diagnosis::default();
        for mut at in [start + (end - start) / 2, start] {
            // A request that times out is known to have failed only later.
            while at < failed_at && focus.last_failure(self.seek(at).world(), step).is_none_or(|it| it.begun < start) {
                at += POLL;
            }
            diagnosis = Diagnosis::new(self.seek(at.min(failed_at)), focus, failed_at);
            if diagnosis.cause().is_some() {
                break;
            }
        }
        diagnosis
    }

    /// Asks at the failure, and again once an exit has been reported, unless another fault could then be blamed.
    fn explain_state(&mut self, focus: &Focus, failed_at: Time) -> Diagnosis {
        let at_once = Diagnosis::new(self.seek(failed_at), focus, failed_at);
        if !at_once.is_symptom() {
            return at_once;
        }
        let session = self.seek((failed_at + REPORT_TIME).min(Time::ZERO + self.plan.duration));
        let has_new_fault = faults::of(session).last().is_some_and(|(at, _)| *at > failed_at);
        let later = Diagnosis::new(session, focus, failed_at);
        // Even a wait for a restart says more than nothing.
        let says_more = later.cause().is_some() || (at_once.causes.is_empty() && !later.causes.is_empty());
        if says_more && !has_new_fault { later } else { at_once }
    }
}

/// Lists the running containers of a service under a heading. Empty if there are none.
fn containers_of(session: &Session, subject: &Subject) -> String {
    let Subject::Named(service) = subject else { return String::new() };
    let containers = WorldView(session.world()).containers();
    let running = containers.iter().filter(|it| it.running && !service.is_empty() && *it.service == **service);
    let lines: Vec<String> = running.map(|it| format!("{} on {}", it.task, it.node)).collect();
    if lines.is_empty() {
        return String::new();
    }
    format!("containers of {service}:\n{}", block(lines.iter().map(String::as_str), MAX_CONTAINERS))
}

fn indented(answer: &Explanation) -> String {
    block(answer.render(Locale::ENGLISH).lines().filter(|line| !line.trim().is_empty()), MAX_LINES)
}

/// Indents up to `limit` lines, and counts the others.
fn block<'t>(mut lines: impl Iterator<Item = &'t str>, limit: usize) -> String {
    let mut out: String = lines.by_ref().take(limit).flat_map(|line| ["  ", line, "\n"]).collect();
    if let omitted @ 1.. = lines.count() {
        out += &format!("  ... and {omitted} more lines\n");
    }
    out
}
