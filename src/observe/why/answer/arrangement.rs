//! Arranges findings into an answer: the most serious in three parts, and the others as a list.

use super::release;
use super::step::Step;
use crate::engine::Time;
use crate::i18n::{Text, id, t};
use crate::observe::faults::{ActiveFault, FaultId};
use crate::observe::why::assessment::part::Part;
use crate::observe::why::assessment::{Assessment, Entry};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::{Explanation, Line};
use crate::observe::why::base::finding::{Alternative, Finding, Level, Severity, message_id, shortened, some_of};
use crate::observe::why::base::partition;
use crate::observe::why::chain::cluster::election::several_leaders;
use crate::observe::why::rules::advice::{caution, change};
use crate::observe::why::rules::cluster::{forced, membership};
use crate::observe::why::rules::services::{obstruction, stack};
use crate::observe::why::trials::forecast::Forecast;
use crate::observe::why::trials::plan;
use crate::observe::why::trials::repair::{self, Advised};
use crate::shell::quote;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of further findings that are listed.
const MAX_OTHERS: usize = 3;
/// Maximum number of faults that are listed besides them.
const MAX_FAULTS: usize = 8;
/// Number of links that are shown from the root end of a chain.
const ROOT_LINKS: usize = 3;
/// Maximum length of a command in a cause.
const MAX_COMMAND: usize = 60;

pub(super) struct Answer<'a> {
    pub(super) cx: &'a Context<'a>,
    pub(super) assessment: &'a Assessment,
    pub(super) subject: &'a str,
    pub(super) events: Option<&'a Explanation>,
}

impl Answer<'_> {
    pub(super) fn of(&self, mut findings: Vec<Finding>) -> Explanation {
        findings.sort_by_key(|finding| (finding.severity, !finding.is_data_loss, finding.is_past, finding.is_setting));
        self.in_order(findings)
    }

    /// The answer that leads with the first finding.
    pub(super) fn in_order(&self, mut findings: Vec<Finding>) -> Explanation {
        let mut causes = BTreeSet::new();
        findings.retain(|finding| causes.insert(finding.cause.to_string()));
        let mut findings = with_notes_merged(findings).into_iter();
        let lines = self.events.map_or(&[][..], |events| &events.lines);
        let full = self.events.map(|_| format!("why {} --events", quote(self.subject)));
        let Some(first) = findings.next() else {
            return three_parts(self.cx, from_events(lines).advise(Advice::question(t!(next_events))).run(full));
        };
        let Advised { finding: mut first, mut others, forecast, .. } = self.tried(first);
        if let Some(Line::Note(status)) = lines.first() {
            first.evidence.insert(0, Line::Detail(status.clone()));
        }
        if first.reversed.is_empty() {
            first = first.fact(root(lines).map(|(event, time)| t!(evidence_root, event, time)));
        }
        first = first.without_question(self.subject);
        first.command = first.command.or(full);
        others.extend(findings.filter(|finding| finding.severity != Severity::Status));
        let mut out = self.with_others(first, others, &forecast);
        if matches!(self.subject, "quorum" | "leader" | "last") {
            out.extend(forced::remark(self.cx));
            out.extend(partition::prompt_advice(self.cx).map(Line::Note));
        }
        out
    }

    /// The answer for a request, with its path as the evidence.
    pub(super) fn with_path(&self, findings: Vec<Finding>, path: &Explanation) -> Explanation {
        let mut findings = findings.into_iter();
        let Some(first) = findings.next() else { return path.clone() };
        let Advised { mut finding, mut others, forecast, .. } = self.tried(first);
        others.extend(findings);
        let quoted = path.to_string();
        finding.reversed.retain(|own| own.argument("command").is_none_or(|line| !quoted.contains(&line.to_string())));
        let path = path.lines.iter().filter(|line| **line != Line::Blank).cloned().collect();
        self.with_others(finding.without_question(self.subject).lines([Line::Indented(path)]), others, &forecast)
    }

    /// The first finding and a list of the others. An answer about a problem or a failed check names the faults too.
    fn with_others(&self, first: Finding, mut others: Vec<Finding>, forecast: &Forecast) -> Explanation {
        let mut causes = BTreeSet::from([first.cause.to_string()]);
        others.retain(|other| causes.insert(other.cause.to_string()));
        if !is_problem(&first) && self.cx.focus.subjects.is_empty() {
            let mut out = three_parts(self.cx, first);
            list(&mut out, others.iter().map(Finding::summary).collect(), MAX_OTHERS);
            return out;
        }
        let listed = Vec::from_iter(others.iter().take(MAX_OTHERS));
        let first = with_remarks(self.cx, (self.subject, first), &listed, forecast);
        let mut out = three_parts(self.cx, first.clone());
        let others = others.iter().map(|other| (other.clone(), other.summary())).collect();
        also_found(self.cx, &mut out, &first, others, MAX_OTHERS);
        out
    }

    /// Looks for a repair of the subject, and of whatever else suffers from the finding's cause.
    fn tried(&self, finding: Finding) -> Advised {
        let Self { cx, assessment, subject, .. } = *self;
        let is_problem = is_problem(&finding);
        let is_request = subject.split(' ').next() == Some("request");
        let alike: Vec<&Entry> =
            assessment.entries.iter().filter(|entry| entry.finding.cause == finding.cause).collect();
        repair::advise(cx, assessment, (subject, finding), &|part| {
            let service = part.service().and_then(|name| cx.service(name));
            let is_subject = service.is_some_and(|own| **own.name() == *subject || stack::of(own) == Some(subject))
                || (is_request && matches!(part, Part::Requests(_)));
            is_problem && (is_subject || alike.iter().any(|entry| entry.reports(cx, part)))
        })
    }
}

fn is_problem(finding: &Finding) -> bool {
    finding.severity < Severity::Note || finding.level > Some(Level::Healthy)
}

/// Adds the rival leaders and the releases that have not arrived, unless a finding of the answer states them.
pub(super) fn with_remarks(
    cx: &Context<'_>,
    (subject, mut finding): (&str, Finding),
    listed: &[&Finding],
    forecast: &Forecast,
) -> Finding {
    if let Some(leaders) = several_leaders(cx.world)
        && !listed
            .iter()
            .copied()
            .chain([&finding])
            .any(|own| own.cause == leaders || own.lead.as_ref() == Some(&leaders))
    {
        finding.leaders = Some(leaders);
    }
    cx.with_known_state(|known| release::mention(known, (subject, finding), listed, forecast))
}

/// Starts an answer with a sentence.
pub(super) fn prefixed(sentence: &Text, mut out: Explanation) -> Explanation {
    if let Some(Line::Note(cause)) = out.lines.iter_mut().find(|line| !matches!(line, Line::Verdicts { .. })) {
        *cause = Text::join([sentence, &*cause], " ");
    }
    out
}

/// Keeps the first note of each kind, and adds the other services or tasks that have it.
fn with_notes_merged(findings: Vec<Finding>) -> Vec<Finding> {
    let mut kept = Vec::new();
    let mut first_of_kind = BTreeMap::new();
    let mut others: BTreeMap<usize, Vec<Text>> = BTreeMap::new();
    for note in findings {
        if note.severity == Severity::Note
            && let Some(service) = note.cause.argument("service").or(note.cause.argument("task"))
        {
            let (first, owner) = first_of_kind.entry(message_id(&note.cause)).or_insert((kept.len(), service.clone()));
            if owner != service {
                others.entry(*first).or_default().push(service.clone());
                continue;
            }
        }
        kept.push(note);
    }
    for (first, services) in others {
        let cause = &mut kept[first].cause;
        *cause = Text::join([&*cause, &t!(answer_also_applies, services = some_of(services))], " ");
    }
    kept
}

/// The cause, its evidence, and the next step with what a copy showed.
pub(super) fn three_parts(cx: &Context<'_>, mut finding: Finding) -> Explanation {
    let changed = plan::changed_services(cx, finding.command.as_deref().unwrap_or_default());
    if changed.into_iter().any(|service| stack::of(service).is_some())
        && !finding.observations.iter().any(change::is_stack_file_reminder)
    {
        let settings = obstruction::stack_settings(finding.command.as_deref().unwrap_or_default());
        finding.observations.push(match settings.is_empty() {
            true => t!(next_match_stack_file),
            false => t!(next_set_in_stack_file, settings = Text::list(&settings)),
        });
    }
    let alternative = finding.alternative.take();
    let mut out = Explanation::default();
    out.extend(finding.change.clone().map(Line::Note));
    out.note(finding.summary());
    out.extend(finding.leaders.into_iter().chain(finding.releases).map(Line::Note));
    if !finding.evidence.is_empty() || !finding.reversed.is_empty() {
        out.note(t!(answer_evidence));
        out.extend(finding.evidence);
        out.extend(finding.reversed.into_iter().map(Line::Detail));
    }
    out.note(t!(answer_next));
    let mut step = Step::new(cx, finding.advice, finding.command.or_else(|| Some("look".to_owned())));
    step.warnings.extend(finding.warnings);
    step.example = finding.example;
    let given = step.warnings.clone();
    out.extend(step.lines(cx));
    if !finding.observations.is_empty() {
        out.note(Text::join(finding.observations, " "));
    }
    if let Some(Alternative { heading, advice, command }) = alternative {
        let mut step = Step::new(cx, Some(advice), command);
        step.warnings.retain(|warning| !given.contains(warning));
        out.note(heading);
        out.extend(step.lines(cx));
    }
    out
}

/// An answer without its cause and its repair. A chain of events has neither, and stays whole.
pub(crate) fn evidence_only(answer: Explanation, assessments: &[Assessment]) -> Explanation {
    let next = Line::Note(t!(answer_next));
    let Some(end) = answer.lines.iter().position(|line| *line == next) else { return answer };
    let heading = Line::Note(t!(answer_evidence));
    let mut out = Explanation::default();
    out.extend(assessments.iter().flat_map(|swarm| swarm.verdicts()).map(|verdict| Line::Note(verdict.text())));
    out.extend(answer.lines.into_iter().take(end).skip_while(|line| *line != heading));
    out.note(t!(lesson_why_withheld));
    out
}

/// An answer that ends before its next step.
pub(crate) fn without_repair(mut answer: Explanation) -> Explanation {
    let next = Line::Note(t!(answer_next));
    if let Some(end) = answer.lines.iter().position(|line| *line == next) {
        answer.lines.truncate(end);
        answer.note(t!(lesson_why_withheld));
    }
    answer
}

/// Lists up to `limit` other causes by their texts, and then each fault in force that the answer has not named.
pub(super) fn also_found(
    cx: &Context<'_>,
    out: &mut Explanation,
    first: &Finding,
    others: Vec<(Finding, Text)>,
    limit: usize,
) {
    let (others, mut items): (Vec<Finding>, Vec<Text>) = others.into_iter().unzip();
    let shown = others.len().min(limit);
    let named = Vec::from_iter(others[..shown].iter().chain([first]).flat_map(|finding| &finding.faults));
    let unnamed = cx.faults().iter().filter(|fault| !named.contains(&&fault.id));
    let mut given = caution::of(cx, first.advice.as_ref(), first.command.as_deref());
    let faults = Vec::from_iter(unnamed.map(|fault| with_repair(cx, fault, &mut given)));
    let most = shown + faults.len().min(MAX_FAULTS);
    items.splice(shown..shown, faults);
    list(out, items, most);
}

/// A fault, the command that ends it, and those warnings about that command which the answer has not `given` yet.
pub(super) fn with_repair(cx: &Context<'_>, fault: &ActiveFault, given: &mut Vec<Text>) -> Text {
    let cause = Finding::of_fault(cx, fault).cause;
    // Bringing back a host that was removed would undo a recovery.
    if matches!(fault.id, FaultId::Host(_, host) if membership::removed(cx, cx.world.host(host)).is_some()) {
        return cause;
    }
    let mut parts = vec![t!(answer_fault, fault = cause, command = fault.repair)];
    for warning in caution::of(cx, None, Some(&fault.repair)) {
        if !given.contains(&warning) {
            parts.push(t!(answer_warning, warning));
            given.push(warning);
        }
    }
    Text::join(parts, " ")
}

pub(super) fn list(out: &mut Explanation, others: Vec<Text>, limit: usize) {
    if !others.is_empty() {
        out.note(t!(answer_also));
    }
    let omitted = others.len().saturating_sub(limit);
    out.extend(others.into_iter().take(limit).map(|item| Line::Detail(t!(answer_item, item))));
    if omitted > 0 {
        out.detail(t!(answer_more, count = omitted));
    }
}

/// The lines of the first chain of causes, with the events that contributed to it.
fn first_chain(lines: &[Line]) -> impl Iterator<Item = &Line> + Clone {
    let is_event = |line: &&Line| matches!(line, Line::Link { .. } | Line::Aside { .. });
    lines.iter().skip_while(move |line| !is_event(line)).take_while(is_event)
}

/// The command, fault or repair at which the first chain ends.
fn root(lines: &[Line]) -> Option<(Text, Time)> {
    let root = first_chain(lines).filter(|line| matches!(line, Line::Link { .. })).last();
    let Some(Line::Link { at, text }) = root else { return None };
    let event = text.argument("event").filter(|_| message_id(text) == id::why_because).unwrap_or(text);
    (*at >= Time::ZERO).then(|| (with_ended_fault(with_short_command(event), lines), *at))
}

/// Adds to a repair the fault that it ended, unless the repair is the direct cause. A task that starts after `heal`
/// had to be replaced because of the partition.
fn with_ended_fault(event: Text, lines: &[Line]) -> Text {
    if first_chain(lines).filter(|line| matches!(line, Line::Link { .. })).count() <= 2 {
        return event;
    }
    let cleared = first_chain(lines).filter_map(|line| match line {
        Line::Aside { text, .. } if message_id(text) == id::why_cleared_fault => text.argument("command"),
        _ => None,
    });
    match repair_command(&event).zip(cleared.last()) {
        Some((repair, fault)) => t!(evidence_ended_fault, repair, fault = shortened(&fault.to_string(), MAX_COMMAND)),
        None => event,
    }
}

/// The command of the repair that a text reports, at any depth.
fn repair_command(text: &Text) -> Option<&Text> {
    match text {
        Text::Message(id::why_repair, _) => text.argument("command"),
        Text::Message(_, arguments) => arguments.iter().find_map(|(_, value)| repair_command(value)),
        Text::Joined(parts, _) => parts.iter().find_map(repair_command),
        _ => None,
    }
}

/// Shortens the command in a message, because a command is never wrapped.
fn with_short_command(text: &Text) -> Text {
    let Text::Message(id, arguments) = text else { return text.clone() };
    let shorten = |(name, value): &(&'static str, Text)| match *name {
        "command" => (*name, shortened(&value.to_string(), MAX_COMMAND).into()),
        _ => (*name, with_short_command(value)),
    };
    Text::Message(*id, arguments.iter().map(shorten).collect())
}

fn is_wait(line: &Line) -> bool {
    let Line::Aside { text, .. } = line else { return false };
    matches!(message_id(text), id::why_pending_first | id::why_pending_since)
}

/// The answer if no rule applies: the subject's state, the ends of its chain of events, and the scheduler's table.
fn from_events(lines: &[Line]) -> Finding {
    let Some((Line::Note(status), rest)) = lines.split_first() else { return Finding::note(t!(cause_nothing_found)) };
    let cause = root(lines).map_or_else(|| t!(cause_nothing_found), |(event, time)| t!(cause_last_change, event, time));
    let notes = rest.iter().map_while(|line| match line {
        Line::Note(text) | Line::Detail(text) => Some(Line::Detail(text.clone())),
        _ => None,
    });
    let chain = first_chain(lines).filter(|line| !matches!(line, Line::Link { at, .. } if at.nanos() < 0));
    let links = chain.clone().filter(|line| matches!(line, Line::Link { .. })).count();
    let mut number = 0;
    // The event that ended a wait is kept too. Without it, the chain would jump to another service unexplained.
    let mut end_of_wait = None;
    let ends = chain.filter(|line| {
        let is_link = matches!(line, Line::Link { .. });
        number += usize::from(is_link);
        if is_wait(line) && end_of_wait.is_none() {
            end_of_wait = Some(number + 1);
            return true;
        }
        (is_link && (number == 1 || end_of_wait == Some(number))) || number + ROOT_LINKS > links
    });
    // What the replays found qualifies the root cause, so it is never left out.
    let starts_tail = |line: &Line| match line {
        Line::Note(text) => matches!(message_id(text), id::why_unsure | id::why_contributing_heading),
        other => matches!(other, Line::Heading(_)),
    };
    let tail = lines.iter().skip_while(|line| !starts_tail(line)).map(|line| match line {
        Line::Note(text) | Line::Heading(text) => Line::Detail(text.clone()),
        other => other.clone(),
    });
    Finding::note(cause).after(t!(answer_sentence, text = status)).lines(notes).lines(ends.cloned()).lines(tail)
}
