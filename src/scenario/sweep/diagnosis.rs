//! Explains failed checks: replays a run to the moment that shows the cause, and runs `why` on the objects in the condition.

use super::Finding;
use crate::engine::{Duration, Time};
use crate::i18n::Locale;
use crate::net::HostId;
use crate::observe::why::diagnosis::{Abort, Sandbox};
use crate::observe::why::{Explanation, Fact};
use crate::observe::{View, WorldView};
use crate::predicate::{Condition, Subject};
use crate::scenario::Plan;
use crate::scenario::run::{Execution, Options, faults};
use crate::session::Session;
use std::cmp::Reverse;

/// Maximum number of objects that are explained for one check.
const MAX_SUBJECTS: usize = 3;
/// Maximum number of lines in one explanation.
const MAX_LINES: usize = 24;
/// Maximum number of containers that are listed for a service.
const MAX_CONTAINERS: usize = 8;
/// The time in which the managers learn why a container has exited.
const REPORT_TIME: Duration = Duration::from_secs(2);
/// The interval at which a replay looks for a failed request.
const POLL: Duration = Duration::from_millis(100);
const MAX_REQUEST_EVENTS: u64 = 100_000;
const CONVERGING: &str = "cause_converging";
/// The causes that only restate the failure.
const SYMPTOMS: [&str; 3] = [CONVERGING, "cause_last_hop", "cause_task_not_running_yet"];
/// What `why` says if no rule applies.
const NO_CAUSE: [&str; 3] = ["cause_healthy", "cause_last_change", "cause_nothing_found"];

/// Fills in [`Finding::faults`] and [`Finding::why`] for the expectations and output checks that did not pass in
/// the run with this seed.
pub(crate) fn diagnose(plan: &Plan, seed: u64, mut findings: Vec<&mut Finding>) {
    findings.retain(|finding| finding.check < plan.expectations.len() + plan.outputs.len());
    findings.sort_by_key(|finding| finding.inspect_at);
    let mut replay = Replay::new(plan, Options { seed: Some(seed), ..Options::default() });
    for finding in findings {
        let Some(at) = finding.inspect_at else { continue };
        finding.faults = faults::listing(replay.seek(at), at);
        let mut diagnosis = match plan.expectations.get(finding.check) {
            Some(expectation) => replay.explain(&expectation.condition, at),
            None => Diagnosis::default(),
        };
        if diagnosis.text.is_empty() && !finding.faults.is_empty() {
            diagnosis = Diagnosis::new(replay.seek(at), &[Subject::Swarm], at);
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
    /// The ids of the messages that state the cause in the first answer. The last is the root.
    causes: Vec<&'static str>,
}

impl Diagnosis {
    fn new(session: &Session, subjects: &[Subject], failed_at: Time) -> Self {
        let at = session.world().now();
        let moment = if at == failed_at { String::new() } else { format!(" (at {at})") };
        let mut diagnosis = Self { at, ..Self::default() };
        let names = subjects.iter().filter_map(|subject| name_of(session, subject));
        let answers = names.filter_map(|name| Some((session.diagnose(&name).ok()?, name)));
        for (answer, name) in answers.take(MAX_SUBJECTS) {
            let causes = leading_causes(&answer);
            // A placement or an overlap can fail a check without being a fault for `why`.
            let containers = if is_specific(&causes) { String::new() } else { containers_of(session, &name) };
            if diagnosis.text.is_empty() {
                diagnosis.causes = causes;
            }
            let question = format!("why {name}");
            diagnosis.text += &format!("{containers}{}{moment}:\n{}", question.trim_end(), indented(&answer));
        }
        if diagnosis.causes.iter().all(|id| NO_CAUSE.contains(id))
            && let Some(request) = subjects.iter().find_map(|subject| Self::of_request(session, subject))
        {
            return request;
        }
        diagnosis
    }

    /// Sends a request on a copy. A sound cluster may still not answer at the port that a check names.
    fn of_request(session: &Session, subject: &Subject) -> Option<Self> {
        let Subject::Port(host, port) = subject else { return None };
        let command = format!("open http://{host}:{port}/");
        let mut copy = session.unattended_copy(false);
        let Err(Abort::Failed(_)) = copy.execute(HostId(0), &command, MAX_REQUEST_EVENTS) else { return None };
        let answer = copy.diagnose("request").ok()?;
        let text = format!("{command}; why request:\n{}", indented(&answer));
        Some(Self { at: session.world().now(), text, causes: leading_causes(&answer) })
    }

    /// The id of the cause, if `why` has found one.
    pub(crate) fn cause(&self) -> Option<&'static str> {
        self.causes.last().copied().filter(|_| is_specific(&self.causes))
    }

    fn is_symptom(&self) -> bool {
        self.causes.last().is_some_and(|cause| SYMPTOMS.contains(cause))
    }
}

fn is_specific(causes: &[&str]) -> bool {
    causes.last().is_some_and(|root| !SYMPTOMS.contains(root)) && !causes.iter().any(|id| NO_CAUSE.contains(id))
}

/// The causes before the advice. Those after it are of other findings.
fn leading_causes(answer: &Explanation) -> Vec<&'static str> {
    let facts = answer.facts();
    let opening = facts.iter().take_while(|fact| fact.kind != "next");
    opening.map(cause_ids).find(|ids| !ids.is_empty()).unwrap_or_default()
}

fn cause_ids(fact: &Fact) -> Vec<&'static str> {
    if fact.kind.starts_with("cause_") { vec![fact.kind] } else { fact.parts.iter().flat_map(cause_ids).collect() }
}

/// A run that starts again if it has to go back in time.
pub(crate) struct Replay<'a> {
    plan: &'a Plan,
    options: Options,
    execution: Option<Execution<'a>>,
    now: Time,
}

impl<'a> Replay<'a> {
    pub(crate) fn new(plan: &'a Plan, options: Options) -> Self {
        Self { plan, options: Options { trace: true, ..options }, execution: None, now: Time::ZERO }
    }

    fn seek(&mut self, at: Time) -> &Session {
        if std::mem::replace(&mut self.now, at) > at {
            self.execution = None;
        }
        let execution = self.execution.get_or_insert_with(|| Execution::new(self.plan, &self.options));
        execution.run_until(at, &mut |_| {})
    }

    /// Explains why a condition did not hold at `failed_at`. Statistics of requests fail long after their cause.
    pub(crate) fn explain(&mut self, condition: &Condition, failed_at: Time) -> Diagnosis {
        let view = WorldView(self.seek(failed_at).world());
        let subjects = condition.subjects(&view);
        if let Some(Subject::Requests(step) | Subject::Latency(step)) = subjects.first()
            && let Some(stats) = view.requests(step.as_deref())
        {
            if let (Subject::Latency(_), Some((_, sent))) = (&subjects[0], stats.slowest) {
                return Diagnosis::new(self.seek(sent), &subjects, failed_at);
            }
            if let Some(&outage) = stats.outages.iter().min_by_key(|(start, end)| Reverse(*end - *start)) {
                return self.explain_outage(&subjects, step.as_deref(), outage, failed_at);
            }
        }
        self.explain_state(&subjects, failed_at)
    }

    /// Asks in the middle of an outage, when a lasting cause has shown itself, or else at its start.
    fn explain_outage(
        &mut self,
        subjects: &[Subject],
        step: Option<&str>,
        (start, end): (Time, Time),
        failed_at: Time,
    ) -> Diagnosis {
        let mut diagnosis = Diagnosis::default();
        for mut at in [start + (end - start) / 2, start] {
            // A request that times out is known to have failed only later.
            while at < failed_at && last_failure(self.seek(at), step).is_none_or(|(_, sent)| sent < start) {
                at += POLL;
            }
            diagnosis = Diagnosis::new(self.seek(at.min(failed_at)), subjects, failed_at);
            if diagnosis.cause().is_some() {
                break;
            }
        }
        diagnosis
    }

    /// Asks at the failure, and again once an exit has been reported, unless another fault could then be blamed.
    fn explain_state(&mut self, subjects: &[Subject], failed_at: Time) -> Diagnosis {
        let at_once = Diagnosis::new(self.seek(failed_at), subjects, failed_at);
        if !at_once.is_symptom() {
            return at_once;
        }
        let session = self.seek((failed_at + REPORT_TIME).min(Time::ZERO + self.plan.duration));
        let has_new_fault = faults::of(session).last().is_some_and(|(at, _)| *at > failed_at);
        let later = Diagnosis::new(session, subjects, failed_at);
        // Even a wait for a restart says more than that tasks are changing.
        let says_more = later.cause().is_some() || (at_once.causes == [CONVERGING] && later.is_symptom());
        if says_more && !has_new_fault { later } else { at_once }
    }
}

/// The number of the last failed request of a step's loads, or of any, and when it was sent.
fn last_failure(session: &Session, step: Option<&str>) -> Option<(u64, Time)> {
    let table = session.world().env.requests();
    let loads = table.loads().filter(|load| step.is_none() || table.traffic.step_of(load.terminal) == step);
    let number = loads.filter_map(|load| load.last_failed()).max()?;
    Some((number, table.request_trace(Some(number), session.world().now())?.begun))
}

/// The argument of `why`, which is empty for the whole cluster.
fn name_of(session: &Session, subject: &Subject) -> Option<String> {
    Some(match subject {
        Subject::Named(name) => name.clone(),
        Subject::Swarm | Subject::Latency(_) => String::new(),
        Subject::Port(..) => return None,
        Subject::Leader => "leader".to_owned(),
        Subject::Requests(step) => format!("request {}", last_failure(session, step.as_deref())?.0),
    })
}

/// Lists the running containers of a service under a heading. Empty if there are none.
fn containers_of(session: &Session, service: &str) -> String {
    let containers = WorldView(session.world()).containers();
    let running = containers.iter().filter(|it| it.running && !service.is_empty() && *it.service == *service);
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
