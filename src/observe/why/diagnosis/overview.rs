//! The answer without a subject: the verdicts, one cause with its repair, and a list of the other causes.

use super::answer::{list, prefixed, three_parts};
use super::assessment::{self, Assessment, Entry, Level, Tone, Topic, Verdict};
use super::context::Context;
use super::finding::{Alternative, Finding, Severity, message_id};
use super::harm::Part;
use super::partition::prompt_advice;
use super::{group, repair};
use crate::i18n::{Locale, Text, t};
use crate::observe::faults::{self, FaultKind};
use crate::observe::why::Explanation;
use crate::observe::why::explanation::Line;
use crate::observe::why::layout::WIDTH;
use crate::shell::quote;
use crate::swarm::object::NodeState;
use unicode_width::UnicodeWidthStr;

/// The rows in which the answer for one cause should fit: half of a small terminal.
const MAX_ROWS: usize = 12;
/// Maximum number of other causes that are listed.
const MAX_OTHERS: usize = 8;
/// The causes that only say where a request ended, as it may between two crashes.
const SYMPTOMS: [&str; 3] = ["cause_last_hop", "cause_no_listener", "cause_no_listener_unchecked"];

/// The assessment of one swarm, and a line for each of the others.
pub(super) fn brief(cx: &Context<'_>, assessment: &Assessment, others: &[Assessment]) -> Explanation {
    let mut out = Explanation::default();
    if has_swarm(assessment) {
        let verdicts = assessment.verdicts().map(Verdict::text);
        out.extend([Line::Verdicts { verdicts, level: assessment.level.label() }]);
    }
    match leading(cx, assessment) {
        first if !cx.world.env.rules.why_has_one_answer => out.append(unabridged(cx, assessment, first)),
        Some(entry) => {
            let mut entry = group::with_other_hosts(cx, assessment, &entry);
            let mut finding = advised(cx, assessment, &entry);
            if let Some(repaired) = repaired_instead(cx, assessment, &entry, &finding) {
                entry = repaired;
                let Finding { observations, remaining, .. } = finding;
                finding = Finding { observations, remaining, ..entry.finding.clone() };
            }
            let loss = data_loss(assessment).filter(|loss| !loss.finding.has_cause_of(&entry.finding)).map(reference);
            let mut causes = other_causes(cx, assessment, &entry, &finding);
            if let Some(loss) = loss {
                causes.retain(|cause| *cause != loss);
                out.note(loss);
            }
            if causes.is_empty() && finding.change.is_none() && finding.remaining.is_none() {
                // Nothing else would explain why a sequence of repairs reverses these.
                finding.observations.append(&mut finding.reversed);
            }
            out = with_finding(cx, assessment, &out, &entry, finding);
            // Total loss can also split the network, and the pictures then show sides.
            if let Some(partition) = cx.partition()
                && entry.finding.is("cause_dead_link")
            {
                out.note(partition.sides.clone());
            }
            causes.extend(other_cuts(cx, &entry.finding));
            list(&mut out, causes, MAX_OTHERS);
        }
        None if is_healthy(assessment) => {
            out.note(assessment.opening(None));
            let mut harmless = down_nodes(cx, assessment);
            for poor in cx.poor_links() {
                harmless.push(t!(
                    answer_harmless_link,
                    fault = poor.description(cx.world),
                    command = poor.repair(cx.world)
                ));
            }
            list(&mut out, harmless, MAX_OTHERS);
        }
        None => out.append(three_parts(cx, nothing_found())),
    }
    out.extend(prompt_advice(cx).map(Line::Note));
    for other in others {
        let [services, control_plane] = other.verdicts().map(Verdict::text);
        let verdicts = t!(verdict_other_swarm, swarm = other.name, services, control_plane);
        out.note(Text::join([verdicts].into_iter().chain(other.own_cause()), " "));
    }
    out
}

/// The answer with its evidence and every note. A check in an attempt of an earlier model may have matched those.
fn unabridged(cx: &Context<'_>, assessment: &Assessment, first: Option<Entry>) -> Explanation {
    let ranked = assessment.ranked();
    let finding = match &first {
        Some(entry) => advised(cx, assessment, entry),
        None => ranked.first().map_or_else(nothing_found, |note| note.finding.clone()),
    };
    let others = ranked.into_iter().filter(|entry| entry.finding.cause != finding.cause).map(reference).collect();
    let is_harmless = is_healthy(assessment) && finding.reversed.is_empty();
    let mut out = three_parts(cx, finding);
    list(&mut out, others, MAX_OTHERS);
    if is_harmless { prefixed(&assessment.opening(first.as_ref()), out) } else { out }
}

/// The leading finding with its evidence, and without trials.
pub(super) fn in_full(cx: &Context<'_>, assessment: &Assessment) -> Explanation {
    three_parts(cx, leading(cx, assessment).map_or_else(nothing_found, |entry| entry.finding))
}

fn nothing_found() -> Finding {
    Finding::note(t!(cause_nothing_found)).advise(t!(next_name_subject))
}

fn has_swarm(assessment: &Assessment) -> bool {
    assessment.quorum.total > 0 || !assessment.swarm.hosts.is_empty()
}

fn is_healthy(assessment: &Assessment) -> bool {
    has_swarm(assessment) && assessment.level == Level::Healthy && assessment.services.tone <= Tone::Good
}

fn data_loss(assessment: &Assessment) -> Option<&Entry> {
    assessment.entries.iter().find(|entry| entry.finding.is_data_loss)
}

/// The entry to lead with: what fails requests, and otherwise the most harmful.
fn leading(cx: &Context<'_>, assessment: &Assessment) -> Option<Entry> {
    let ranked = assessment.ranked();
    let mut first = *ranked.first()?;
    // Data that is gone stays gone. It is stated first anyway, and must not take the place of a fault that has a repair.
    if first.finding.is("cause_data_lost") {
        let mut others = ranked.iter().filter(|entry| entry.subject != first.subject && !entry.finding.is_data_loss);
        first = others.find(|entry| entry.level >= Level::AtRisk || entry.is_attempt()).unwrap_or(&first);
    }
    if is_healthy(assessment) {
        return first.is_attempt().then(|| first.clone());
    }
    let chosen = harm_to_clients(cx, assessment, first).unwrap_or_else(|| first.clone());
    if let Some(stranded) = ranked.iter().find(|entry| strands_data(&chosen.finding, &entry.finding)) {
        return Some(Entry::clone(stranded));
    }
    if chosen.finding.lead.is_some() {
        return Some(chosen);
    }
    // The rules about nodes also say what the fault means for the swarm.
    let mut of_nodes = assessment.entries.iter().filter(|entry| matches!(entry.topic, Topic::Quorum | Topic::Node));
    let fuller = of_nodes.find(|entry| entry.finding.lead.is_some() && entry.finding.has_cause_of(&chosen.finding));
    Some(fuller.cloned().unwrap_or(chosen))
}

/// Whether a fault has left a database without its data. Clients suffer from that, and its repair ends the fault too.
fn strands_data(fault: &Finding, effect: &Finding) -> bool {
    let Some((start, _)) = effect.command.as_ref().and_then(|line| line.split_once("; ")) else { return false };
    let is_about_data = effect.is("cause_volume_left_behind") || effect.is("cause_folder_left_behind");
    is_about_data && fault.command.as_deref() == Some(start)
}

/// Why requests fail, if `first` is not the reason.
fn harm_to_clients(cx: &Context<'_>, assessment: &Assessment, first: &Entry) -> Option<Entry> {
    if first.topic == Topic::Request && !first.is_attempt() {
        return None;
    }
    let mut probed = assessment::probe_failures(cx, &assessment.statuses);
    probed.retain(|probe| !SYMPTOMS.contains(&message_id(&probe.finding.cause)));
    if probed.iter().any(|probe| first.finding.has_cause_of(&probe.finding)) {
        return None;
    }
    // Without a leader, a node that returns gets no tasks. Only a firewall can be repaired before the quorum.
    if cx.leader.is_none() {
        return probed.into_iter().find(|probe| message_id(&probe.finding.cause).starts_with("cause_blocked"));
    }
    // A probe that no other rule confirms may only have met an effect of `first`.
    probed.into_iter().find_map(|probe| {
        let known = assessment.ranked().into_iter().find(|entry| entry.finding.has_cause_of(&probe.finding))?;
        match known.level {
            Level::Changing => None,
            Level::Healthy => known.finding.is_setting.then_some(probe),
            _ => Some(known.clone()),
        }
    })
}

fn advised(cx: &Context<'_>, assessment: &Assessment, entry: &Entry) -> Finding {
    let Some(lab) = cx.lab else { return entry.finding.clone() };
    // A request that its user has given up on is no reason to change the swarm.
    repair::advise(cx, lab, assessment, entry.finding.clone(), &|part| {
        !matches!(part, Part::Requests(_)) || assessment.entries.iter().any(|entry| entry.reports(cx, part))
    })
}

/// The entry whose own command the trials have chosen, if that left the cause of `first` in place.
fn repaired_instead(cx: &Context<'_>, assessment: &Assessment, first: &Entry, advised: &Finding) -> Option<Entry> {
    if !advised.outlasts_command() || advised.command == first.finding.command || !advised.reversed.is_empty() {
        return None;
    }
    let probed = assessment::probe_failures(cx, &assessment.statuses);
    assessment.ranked().into_iter().chain(&probed).find(|other| other.finding.command == advised.command).cloned()
}

/// The verdicts and a finding without its evidence. Its alternative, and a reference to the rest, follow if they fit.
fn with_finding(
    cx: &Context<'_>,
    assessment: &Assessment,
    verdicts: &Explanation,
    entry: &Entry,
    mut finding: Finding,
) -> Explanation {
    let is_harmless = is_healthy(assessment) && finding.reversed.is_empty();
    let most = MAX_ROWS - usize::from(prompt_advice(cx).is_some());
    let mut has_more = !finding.evidence.is_empty() || !finding.reversed.is_empty();
    finding.evidence.clear();
    finding.reversed.clear();
    // The sides say who is unreachable, and the verdict counts the managers.
    let only_names_host = finding.lead.as_ref().is_some_and(|lead| message_id(lead) == "cause_task_on_node");
    let is_about_hosts = only_names_host || matches!(entry.topic, Topic::Quorum | Topic::Node);
    if finding.is("cause_partition") && is_about_hosts && cx.leader.is_some() {
        finding.cause = t!(reworded, shown = finding.cause, earlier = finding.summary());
        finding.lead = None;
    }
    has_more |= finding.alternative.take_if(|alternative| only_looks(cx, alternative)).is_some();
    let mut out = verdicts.clone();
    out.append(three_parts(cx, finding.clone()));
    if finding.alternative.take().is_some() && rows(&out) > most {
        has_more = true;
        out = verdicts.clone();
        out.append(three_parts(cx, finding));
    }
    if is_harmless {
        out = prefixed(&assessment.opening(Some(entry)), out);
    }
    if has_more && !entry.subject.is_empty() && rows(&out) < most {
        out.note(t!(answer_details, command = format!("why {}", quote(&entry.subject))));
    }
    out
}

/// Whether an alternative leaves the repair to the user. The remark that none may be needed is worth its rows.
fn only_looks(cx: &Context<'_>, alternative: &Alternative) -> bool {
    let is_query = cx.lab.zip(alternative.command.as_ref()).is_some_and(|(lab, command)| lab.is_query(command));
    is_query && alternative.advice != t!(next_may_be_private)
}

/// The rows of an answer apart from its warnings. The longest language counts, so that all state the same facts.
fn rows(answer: &Explanation) -> usize {
    let mut answer = answer.clone();
    answer.lines.retain(|line| !matches!(line, Line::Detail(text) if message_id(text) == "answer_warning"));
    let texts = Locale::all().map(|locale| answer.render(locale));
    texts.map(|text| text.lines().map(|line| line.width().div_ceil(WIDTH)).sum()).max().unwrap_or(0)
}

/// The faults that are neither the leading one nor its effects, each with the command that shows it in full.
fn other_causes(cx: &Context<'_>, assessment: &Assessment, first: &Entry, advised: &Finding) -> Vec<Text> {
    let mut listed = vec![first.clone()];
    for entry in assessment.ranked().into_iter().filter(|entry| entry.level >= Level::AtRisk) {
        let is_listed = listed.iter().any(|other| other.finding.has_cause_of(&entry.finding));
        if !is_listed && !entry.finding.is("cause_last_hop") && !is_effect(&entry.finding, advised) {
            listed.push(group::with_other_hosts(cx, assessment, entry));
        }
    }
    listed[1..].iter().map(reference).collect()
}

/// The cut links, unless the leading finding names them all. `heal` repairs them together, so they have no findings.
fn other_cuts(cx: &Context<'_>, first: &Finding) -> Vec<Text> {
    if !first.is_cut() {
        return Vec::new();
    }
    let mut cuts = faults::in_force(cx.world);
    cuts.retain(|fault| {
        fault.kind == FaultKind::Cut || (fault.kind == FaultKind::Partition && !first.is("cause_partition"))
    });
    if first.is("cause_link_down") && matches!(&cuts[..], [only] if only.hosts.len() == 2) {
        return Vec::new();
    }
    cuts.into_iter().map(|fault| t!(answer_sentence, text = fault.description)).collect()
}

/// Why `docker node ls` shows nodes as Down, although that does no harm.
fn down_nodes(cx: &Context<'_>, assessment: &Assessment) -> Vec<Text> {
    if !cx.world.env.rules.why_answers_in_full {
        return Vec::new();
    }
    let mut listed: Vec<Entry> = Vec::new();
    for node in cx.nodes().filter(|node| node.status.state == NodeState::Down) {
        let mut own =
            assessment.entries.iter().filter(|it| it.topic == Topic::Node && it.subject == cx.name(node.host));
        if let Some(entry) = own.find(|entry| entry.finding.severity < Severity::Note)
            && !listed.iter().any(|other| other.finding.has_cause_of(&entry.finding))
        {
            listed.push(group::with_other_hosts(cx, assessment, entry));
        }
    }
    listed.iter().map(reference).collect()
}

/// Whether a finding ended on the copy, although the advised line has no separate command for it.
fn is_effect(finding: &Finding, advised: &Finding) -> bool {
    let Some(remaining) = &advised.remaining else { return false };
    let commands: Vec<&str> = advised.command.iter().flat_map(|line| line.split("; ")).collect();
    if commands.contains(&super::candidate::HEAL_ALL) {
        return false;
    }
    let own = if finding.is_cut() { Some("heal") } else { finding.command.as_deref() };
    let own: Vec<&str> = own.iter().flat_map(|line| line.split("; ")).collect();
    let has_own_repair = own.len() < commands.len() && own.iter().any(|command| commands.contains(command));
    !has_own_repair && !remaining.contains(&message_id(&finding.cause))
}

fn reference(entry: &Entry) -> Text {
    match &*entry.subject {
        "" => entry.finding.summary(),
        subject => t!(answer_see, cause = entry.finding.summary(), command = format!("why {}", quote(subject))),
    }
}
