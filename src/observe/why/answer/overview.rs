//! The answer without a subject: the verdicts, one cause with its repair, and a list of the other causes.

use super::arrangement::{also_found, list, prefixed, three_parts, with_remarks, with_repair};
use super::group;
use super::layout::WIDTH;
use crate::i18n::{Locale, Text, id, t};
use crate::observe::faults::FaultKind;
use crate::observe::why::assessment::part::Part;
use crate::observe::why::assessment::{Assessment, Entry, Tone, Topic, Verdict};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::{Explanation, Line};
use crate::observe::why::base::finding::{Alternative, CauseSet, Finding, Level, Severity, message_id};
use crate::observe::why::base::partition::prompt_advice;
use crate::observe::why::rules::cluster::forced;
use crate::observe::why::trials::repair::{self, Advised};
use crate::shell::quote;
use crate::swarm::object::NodeState;
use unicode_width::UnicodeWidthStr;

/// The rows in which the answer for one cause should fit: half of a small terminal.
const MAX_ROWS: usize = 12;
/// The rows up to which an answer with a repair refers to its details.
const USUAL_ROWS: usize = 10;
/// Maximum number of other causes that are listed.
const MAX_OTHERS: usize = 8;

/// The assessment of one swarm, and a line for each of the others.
pub(super) fn brief(cx: &Context<'_>, assessment: &Assessment, others: &[Assessment]) -> Explanation {
    let mut out = Explanation::default();
    if has_swarm(assessment) {
        let verdicts = assessment.verdicts().map(Verdict::text);
        out.extend([Line::Verdicts { verdicts, level: assessment.level.label() }]);
    }
    match leading(assessment) {
        first if !cx.world.env.rules.why_has_one_answer => out.append(unabridged(cx, assessment, first)),
        Some(first) => out = with_causes(cx, assessment, out, first),
        None if is_healthy(assessment) => {
            match assessment.doubt() {
                Some(doubt) => out.append(three_parts(cx, doubt.clone())),
                None => out.note(assessment.opening(None)),
            }
            let mut harmless = down_nodes(cx, assessment);
            let poor = cx.faults().iter().filter(|fault| fault.kind == FaultKind::Link);
            let mut given = Vec::new();
            harmless.extend(poor.map(|fault| with_repair(cx, fault, &mut given)));
            list(&mut out, harmless, MAX_OTHERS);
        }
        None => out.append(three_parts(cx, nothing_found())),
    }
    out.extend(forced::remark(cx));
    out.extend(prompt_advice(cx).map(Line::Note));
    for other in others {
        let [services, control_plane] = other.verdicts().map(Verdict::text);
        let verdicts = t!(verdict_other_swarm, swarm = other.name, services, control_plane);
        out.note(Text::join([verdicts].into_iter().chain(other.own_cause()), " "));
    }
    out
}

/// The verdicts, the cause that the trials have chosen, and the others.
fn with_causes(cx: &Context<'_>, assessment: &Assessment, mut out: Explanation, first: &Entry) -> Explanation {
    let first = group::with_other_hosts(cx, &group::node_entries(assessment), first);
    let advised = advised(cx, assessment, &first);
    let mut entries = [&first].into_iter().chain(&assessment.ranked).chain(&assessment.probed);
    let entry = entries.find(|entry| entry.finding.cause == advised.finding.cause).unwrap_or(&first);
    let mut others = other_causes(cx, assessment, &advised);
    let mut finding = advised.finding.without_question("");
    let loss = assessment.entries.iter().find(|entry| entry.finding.is_data_loss);
    if let Some(loss) = loss.filter(|loss| !loss.finding.has_cause_of(&finding)) {
        others.retain(|(other, _)| other.cause != loss.finding.cause);
        out.note(reference(loss));
    }
    let named = others.iter().map(|(other, _)| other).chain([&finding]);
    let explained = named.filter(|cause| cause.faults.is_empty() && cause.severity < Severity::Note).count();
    let listed = Vec::from_iter(others.iter().take(MAX_OTHERS).map(|(other, _)| other));
    finding = with_remarks(cx, (&entry.subject, finding), &listed, &advised.forecast);
    let explained = explained + finding.releases.len();
    if explained < finding.reversed.len() && finding.change.is_none() {
        // Nothing else would explain why the command reverses these.
        finding.observations.append(&mut finding.reversed);
    }
    let mut rest = Explanation::default();
    // Total loss can also split the network, and the pictures then show sides.
    if let Some(partition) = cx.partition().filter(|_| finding.is(id::cause_dead_link)) {
        rest.note(partition.sides.clone());
    }
    also_found(cx, &mut rest, &finding, others, MAX_OTHERS);
    let later_rows = rows(&rest) + usize::from(prompt_advice(cx).is_some());
    out = with_finding(cx, assessment, &out, (entry, finding), later_rows);
    out.append(rest);
    out
}

/// The answer with its evidence and every note. A check in an attempt of an earlier model may have matched those.
fn unabridged(cx: &Context<'_>, assessment: &Assessment, first: Option<&Entry>) -> Explanation {
    let finding = match first {
        Some(entry) => advised(cx, assessment, entry).finding.without_question(""),
        None => assessment.ranked.first().map_or_else(nothing_found, |note| note.finding.clone()),
    };
    let others = assessment.ranked.iter().filter(|entry| entry.finding.cause != finding.cause).map(reference).collect();
    let is_harmless = is_healthy(assessment) && finding.reversed.is_empty();
    let mut out = three_parts(cx, finding);
    list(&mut out, others, MAX_OTHERS);
    if is_harmless { prefixed(&assessment.opening(first), out) } else { out }
}

/// The leading finding with its evidence, and without trials.
pub(super) fn in_full(cx: &Context<'_>, assessment: &Assessment) -> Explanation {
    three_parts(cx, leading(assessment).map_or_else(nothing_found, |entry| entry.finding.clone()))
}

fn nothing_found() -> Finding {
    Finding::note(t!(cause_nothing_found)).advise(Advice::question(t!(next_name_subject)))
}

fn has_swarm(assessment: &Assessment) -> bool {
    assessment.quorum.total > 0 || !assessment.swarm.hosts.is_empty()
}

fn is_healthy(assessment: &Assessment) -> bool {
    has_swarm(assessment) && assessment.level == Level::Healthy && assessment.services.tone <= Tone::Good
}

/// The entry to lead with. In a healthy swarm, that can only be a failed attempt.
fn leading(assessment: &Assessment) -> Option<&Entry> {
    assessment.ranked.first().filter(|first| !is_healthy(assessment) || first.is_attempt())
}

fn advised(cx: &Context<'_>, assessment: &Assessment, entry: &Entry) -> Advised {
    // A request that its user has given up on is no reason to change the swarm.
    repair::advise(cx, assessment, (&entry.subject, entry.finding.clone()), &|part| {
        !matches!(part, Part::Requests(_)) || assessment.entries.iter().any(|entry| entry.reports(cx, part))
    })
}

/// The verdicts and a finding without its evidence. Its alternative, and a reference to the rest, follow if they fit
/// beside the `later_rows` of the answer.
fn with_finding(
    cx: &Context<'_>,
    assessment: &Assessment,
    verdicts: &Explanation,
    (entry, mut finding): (&Entry, Finding),
    later_rows: usize,
) -> Explanation {
    let is_harmless = is_healthy(assessment) && finding.reversed.is_empty();
    let mut has_more = !finding.evidence.is_empty() || !finding.reversed.is_empty();
    finding.evidence.clear();
    finding.reversed.clear();
    // The sides say who is unreachable, and the verdict counts the managers.
    let only_names_host = finding.lead.as_ref().is_some_and(|lead| message_id(lead) == id::cause_task_on_node);
    let is_about_hosts = only_names_host || matches!(entry.topic, Topic::Quorum | Topic::Node);
    if finding.is(id::cause_partition) && is_about_hosts && cx.leader.is_some() {
        finding.lead = None;
    }
    has_more |= finding.alternative.take_if(|alternative| only_looks(cx, alternative)).is_some();
    // Without a repair, the details are the user's next step.
    let is_query = cx.lab.zip(finding.command.as_ref()).is_some_and(|(lab, command)| lab.is_query(command));
    let most = if is_query && finding.wait().is_none() { MAX_ROWS } else { USUAL_ROWS };
    let mut out = verdicts.clone();
    out.append(three_parts(cx, finding.clone()));
    if finding.alternative.take().is_some() && rows(&out) + later_rows > MAX_ROWS {
        has_more = true;
        out = verdicts.clone();
        out.append(three_parts(cx, finding));
    }
    if is_harmless {
        out = prefixed(&assessment.opening(Some(entry)), out);
    }
    if has_more && !entry.subject.is_empty() && rows(&out) + later_rows < most {
        out.note(t!(answer_details, command = format!("why {}", quote(&entry.subject))));
    }
    out
}

/// Whether an alternative leaves the repair to the user. The remark that none may be needed is worth its rows.
fn only_looks(cx: &Context<'_>, alternative: &Alternative) -> bool {
    let is_query = cx.lab.zip(alternative.command.as_ref()).is_some_and(|(lab, command)| lab.is_query(command));
    is_query && alternative.advice.text != t!(next_may_be_private)
}

/// The rows of an answer apart from its warnings. The longest language counts, so that all state the same facts.
fn rows(answer: &Explanation) -> usize {
    let mut answer = answer.clone();
    let is_warning = |text: &Text| message_id(text) == id::answer_warning;
    answer.lines.retain(|line| !matches!(line, Line::Detail(text) | Line::Note(text) if is_warning(text)));
    let texts = Locale::all().map(|locale| answer.render(locale));
    texts.map(|text| text.lines().map(|line| line.width().div_ceil(WIDTH)).sum()).max().unwrap_or(0)
}

/// The causes that are neither the advised one nor its effects, each with the command that shows it in full.
fn other_causes(cx: &Context<'_>, assessment: &Assessment, advised: &Advised) -> Vec<(Finding, Text)> {
    let mut listed: Vec<(Finding, Text)> = Vec::new();
    let entries = assessment.ranked.iter().filter(|entry| {
        let has_command = advised.others.iter().any(|other| other.has_cause_of(&entry.finding));
        let is_cause = entry.level >= Level::AtRisk
            && !entry.finding.is(id::cause_last_hop)
            && (has_command || !advised.has_effect(entry));
        // Nothing else would mention that service, because it does no harm.
        is_cause || entry.finding.is(id::cause_awaits_replica)
    });
    let nodes = group::node_entries(assessment);
    let groups = entries.map(|entry| group::with_other_hosts(cx, &nodes, entry));
    let unranked = advised.others.iter().map(|other| (other.clone(), other.summary()));
    let mut named = CauseSet::default();
    named.insert(&advised.finding);
    for (finding, text) in groups.map(|entry| (entry.finding.clone(), reference(&entry))).chain(unranked) {
        if !named.has_cause_of(&finding) {
            named.insert(&finding);
            listed.push((finding, text));
        }
    }
    listed
}

/// Why `docker node ls` shows nodes as Down, although that does no harm.
fn down_nodes(cx: &Context<'_>, assessment: &Assessment) -> Vec<Text> {
    if !cx.world.env.rules.why_answers_in_full {
        return Vec::new();
    }
    let mut listed: Vec<Entry> = Vec::new();
    let nodes = group::node_entries(assessment);
    for node in cx.nodes().filter(|node| node.status.state == NodeState::Down) {
        let mut own = nodes.iter().filter(|it| it.subject == cx.name(node.host));
        if let Some(entry) = own.find(|entry| entry.finding.severity < Severity::Note)
            && !listed.iter().any(|other| other.finding.has_cause_of(&entry.finding))
        {
            listed.push(group::with_other_hosts(cx, &nodes, entry));
        }
    }
    listed.iter().map(reference).collect()
}

fn reference(entry: &Entry) -> Text {
    match &*entry.subject {
        "" => entry.finding.summary(),
        subject => t!(answer_see, cause = entry.finding.summary(), command = format!("why {}", quote(subject))),
    }
}
