//! Arranges findings into an answer: the most serious in three parts, and the others as a list.

use super::assessment::{Assessment, Entry, Level, Tone, Verdict};
use super::context::Context;
use super::finding::{Alternative, Finding, Severity, argument, message_id, shortened, some_of};
use super::harm::Part;
use super::{caution, repair, stack};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::observe::why::Explanation;
use crate::observe::why::explanation::Line;
use crate::shell::quote;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of further findings that are listed for a subject, and for the cluster.
const MAX_OTHERS: (usize, usize) = (3, 8);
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
        findings.sort_by_key(|finding| (finding.severity, finding.is_past, finding.is_setting));
        let mut causes = BTreeSet::new();
        findings.retain(|finding| causes.insert(finding.cause.to_string()));
        let mut findings = with_notes_merged(findings, |finding| finding).into_iter();
        let lines = self.events.map_or(&[][..], |events| &events.lines);
        let full = self.events.map(|_| format!("why {} --events", quote(self.subject)));
        let Some(first) = findings.next() else {
            return three_parts(self.cx, from_events(lines).advise(t!(next_events)).run(full));
        };
        let mut first = self.tried(first);
        if let Some(Line::Note(status)) = lines.first() {
            first.evidence.insert(0, Line::Detail(status.clone()));
        }
        if first.reversed.is_empty() {
            first = first.fact(root(lines).map(|(event, time)| t!(evidence_root, event, time)));
        }
        first.command = first.command.or(full);
        let others = findings.filter(|finding| finding.severity != Severity::Status);
        let others: Vec<Text> = others.map(|finding| finding.summary()).collect();
        let mut out = three_parts(self.cx, first);
        list(&mut out, others, MAX_OTHERS.0);
        out
    }

    /// The answer for a request, with its path as the evidence.
    pub(super) fn with_path(&self, finding: Finding, path: &Explanation) -> Explanation {
        let mut finding = self.tried(finding);
        let quoted = path.to_string();
        finding.reversed.retain(|own| argument(own, "command").is_none_or(|line| !quoted.contains(&line.to_string())));
        let path = path.lines.iter().filter(|line| **line != Line::Blank).cloned().collect();
        three_parts(self.cx, finding.lines([Line::Indented(path)]))
    }

    /// Looks for a repair of the subject, and of whatever else suffers from the finding's cause.
    fn tried(&self, finding: Finding) -> Finding {
        let Self { cx, assessment, subject, .. } = *self;
        let Some(lab) = cx.lab else { return finding };
        let is_problem = finding.severity < Severity::Note || finding.level > Some(Level::Healthy);
        let is_request = subject.split(' ').next() == Some("request");
        let alike: Vec<&Entry> =
            assessment.entries.iter().filter(|entry| entry.finding.cause == finding.cause).collect();
        repair::advise(cx, lab, assessment, finding, &|part| {
            let service = part.service().and_then(|name| cx.service(name));
            let is_subject = service.is_some_and(|own| **own.name() == *subject || stack::of(own) == Some(subject))
                || (is_request && matches!(part, Part::Requests(_)));
            is_problem && (is_subject || alike.iter().any(|entry| entry.reports(cx, part)))
        })
    }
}

/// The first finding of the answer without a subject, with its next step.
fn leading(cx: &Context<'_>, assessment: &Assessment, entry: &Entry, is_healthy: bool) -> Finding {
    let finding = entry.finding.clone();
    let Some(lab) = cx.lab else { return finding };
    if !is_healthy || entry.is_attempt() {
        // A request that its user has given up on is no reason to change the swarm.
        return repair::advise(cx, lab, assessment, finding, &|part| {
            !matches!(part, Part::Requests(_)) || assessment.entries.iter().any(|entry| entry.reports(cx, part))
        });
    }
    if finding.command.as_ref().is_none_or(|command| lab.is_query(command)) {
        return finding;
    }
    finding.instead(t!(next_no_repair_needed), format!("why {}", quote(&entry.subject)))
}

/// The answer without a subject: the assessment of one swarm, and a line for each of the others.
pub(super) fn overview(cx: &Context<'_>, assessment: &Assessment, others: &[Assessment]) -> Explanation {
    let entries = with_notes_merged(assessment.ranked().into_iter().cloned().collect(), |entry| &mut entry.finding);
    let (first, has_swarm) = (entries.first(), assessment.quorum.total > 0 || !assessment.swarm.hosts.is_empty());
    let nothing = Finding::note(t!(cause_nothing_found)).advise(t!(next_name_subject));
    let is_healthy = has_swarm && assessment.level == Level::Healthy && assessment.services.tone <= Tone::Good;
    let finding = &first.map_or(nothing, |entry| leading(cx, assessment, entry, is_healthy));
    let mut out = three_parts(cx, finding.clone());
    if is_healthy && finding.reversed.is_empty() {
        let opening = assessment.opening(first);
        match first {
            Some(_) => out = prefixed(&opening, out),
            None => out.lines[0] = Line::Note(opening),
        }
    }
    let further = entries.iter().skip(1);
    let further = further.filter(|entry| !is_repetition(entry, finding));
    list(&mut out, further.map(reference).collect(), MAX_OTHERS.1);
    if has_swarm {
        let verdicts = assessment.verdicts().map(Verdict::text);
        out.lines.insert(0, Line::Verdicts { verdicts, level: assessment.level.label() });
    }
    for other in others {
        let [services, control_plane] = other.verdicts().map(Verdict::text);
        let verdicts = t!(verdict_other_swarm, swarm = other.name, services, control_plane);
        out.note(Text::join([verdicts].into_iter().chain(other.own_cause()), " "));
    }
    out
}

/// Whether the first finding of an answer quotes an entry's cause as evidence.
fn is_repetition(entry: &Entry, first: &Finding) -> bool {
    first.evidence.iter().any(|line| matches!(line, Line::Detail(text) if *text == entry.finding.cause))
}

/// A finding's cause, with the command that shows it in full.
fn reference(entry: &Entry) -> Text {
    match &*entry.subject {
        "" => entry.finding.summary(),
        subject => t!(answer_see, cause = entry.finding.summary(), command = format!("why {}", quote(subject))),
    }
}

/// Starts an answer with a sentence.
pub(super) fn prefixed(sentence: &Text, mut out: Explanation) -> Explanation {
    if let Some(Line::Note(cause)) = out.lines.iter_mut().find(|line| !matches!(line, Line::Verdicts { .. })) {
        *cause = Text::join([sentence, &*cause], " ");
    }
    out
}

/// Keeps the first note of each kind, and adds the other services or tasks that have it.
fn with_notes_merged<T>(items: Vec<T>, finding: impl Fn(&mut T) -> &mut Finding) -> Vec<T> {
    let mut kept = Vec::new();
    let mut first_of_kind = BTreeMap::new();
    let mut others: BTreeMap<usize, Vec<Text>> = BTreeMap::new();
    for mut item in items {
        let note = &*finding(&mut item);
        if note.severity == Severity::Note
            && let Some(service) = argument(&note.cause, "service").or(argument(&note.cause, "task"))
        {
            let (first, owner) = first_of_kind.entry(message_id(&note.cause)).or_insert((kept.len(), service.clone()));
            if owner != service {
                others.entry(*first).or_default().push(service.clone());
                continue;
            }
        }
        kept.push(item);
    }
    for (first, services) in others {
        let cause = &mut finding(&mut kept[first]).cause;
        *cause = Text::join([&*cause, &t!(answer_also_applies, services = some_of(services))], " ");
    }
    kept
}

fn three_parts(cx: &Context<'_>, mut finding: Finding) -> Explanation {
    let warnings_for = |command: &Option<String>| command.as_deref().map_or(Vec::new(), |line| caution::of(cx, line));
    let warnings = warnings_for(&finding.command);
    let alternative = finding.alternative.take();
    let mut out = arranged(finding, warnings.clone());
    if let Some(Alternative { heading, advice, command }) = alternative {
        out.note(heading);
        let further = warnings_for(&command).into_iter().filter(|warning| !warnings.contains(warning));
        out.extend(further.map(|warning| Line::Detail(t!(answer_warning, warning))));
        out.detail(advice);
        out.extend(command.map(Line::Command));
    }
    out
}

fn arranged(finding: Finding, warnings: Vec<Text>) -> Explanation {
    let mut out = Explanation::default();
    out.extend(finding.change.clone().map(Line::Note));
    out.note(finding.summary());
    if !finding.evidence.is_empty() || !finding.reversed.is_empty() {
        out.note(t!(answer_evidence));
        out.extend(finding.evidence);
        out.extend(finding.reversed.into_iter().map(Line::Detail));
    }
    out.note(t!(answer_next));
    out.extend(warnings.into_iter().map(|warning| Line::Detail(t!(answer_warning, warning))));
    if !finding.observations.is_empty() {
        out.detail(Text::join(finding.observations, " "));
    }
    out.extend(finding.advice.map(Line::Detail));
    out.extend([Line::Command(finding.command.unwrap_or_else(|| "look".into()))]);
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

fn list(out: &mut Explanation, others: Vec<Text>, limit: usize) {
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

/// The command or fault at which the first chain ends. A repair does no harm, so the fault that it ended stands for it.
fn root(lines: &[Line]) -> Option<(Text, Time)> {
    let root = first_chain(lines).filter(|line| matches!(line, Line::Link { .. })).last();
    let Some(Line::Link { at, text }) = root else { return None };
    let event = argument(text, "event").filter(|_| message_id(text) == "why_because").unwrap_or(text);
    if mentions(event, "why_repair") {
        let cleared = first_chain(lines).filter_map(|line| match line {
            Line::Aside { at, text } if message_id(text) == "why_cleared_fault" => argument(text, "command").zip(*at),
            _ => None,
        });
        return cleared.last().map(|(command, at)| (with_short_command(&t!(why_fault, command)), at));
    }
    (*at >= Time::ZERO).then(|| (with_short_command(event), *at))
}

/// Whether a text has a message at any depth.
fn mentions(text: &Text, id: &str) -> bool {
    match text {
        Text::Message(own, arguments) => *own == id || arguments.iter().any(|(_, value)| mentions(value, id)),
        Text::Joined(parts, _) => parts.iter().any(|part| mentions(part, id)),
        _ => false,
    }
}

/// Shortens the command in a message, because a command is never wrapped.
fn with_short_command(text: &Text) -> Text {
    let Text::Message(id, arguments) = text else { return text.clone() };
    let shorten = |(name, value): &(&'static str, Text)| match *name {
        "command" => (*name, shortened(&value.to_string(), MAX_COMMAND).into()),
        _ => (*name, with_short_command(value)),
    };
    Text::Message(id, arguments.iter().map(shorten).collect())
}

fn is_wait(line: &Line) -> bool {
    let Line::Aside { text, .. } = line else { return false };
    matches!(message_id(text), "why_pending_first" | "why_pending_since")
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
        Line::Note(text) => matches!(message_id(text), "why_unsure" | "why_contributing_heading"),
        other => matches!(other, Line::Heading(_)),
    };
    let tail = lines.iter().skip_while(|line| !starts_tail(line)).map(|line| match line {
        Line::Note(text) | Line::Heading(text) => Line::Detail(text.clone()),
        other => other.clone(),
    });
    Finding::note(cause).after(t!(answer_sentence, text = status)).lines(notes).lines(ends.cloned()).lines(tail)
}
