//! Makes one finding, with one command, of the same fault on several hosts.

use crate::i18n::{Text, id};
use crate::observe::why::assessment::{Assessment, Entry, Topic};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Level, message_id};

/// The entries that can join a group.
pub(super) fn node_entries(assessment: &Assessment) -> Vec<&Entry> {
    assessment.entries.iter().filter(|entry| entry.topic == Topic::Node).collect()
}

/// Extends an entry to the other hosts that have its fault, among the [`node_entries`].
pub(super) fn with_other_hosts(cx: &Context<'_>, nodes: &[&Entry], entry: &Entry) -> Entry {
    let mut group = entry.clone();
    if !cx.world.env.rules.why_answers_in_full {
        return group;
    }
    let finding = &mut group.finding;
    for other in nodes.iter().filter(|other| is_alike(entry, other)) {
        let Some(host) = cx.world.host_named(&other.subject) else { continue };
        let names_hosts = finding.advice.as_ref().is_some_and(|advice| message_id(&advice.text) == id::next_data_first);
        if entry.topic == Topic::Quorum && !cx.votes(cx.world.host(host)) && !names_hosts {
            // It spoke only of managers.
            finding.advice = None;
        }
        finding.faults.extend(other.finding.faults.iter().cloned());
        finding.other_hosts.push((other.subject.clone(), other.finding.cause.clone()));
        if let (Some(line), Some(command)) = (&mut finding.command, &other.finding.command)
            && !cx.lab.is_some_and(|lab| lab.is_query(command))
            && !line.split("; ").any(|own| own == command)
        {
            *line += &format!("; {command}");
        }
    }
    group
}

/// Whether `other` differs from `first` only in its host. A host that is off on purpose is not like one that has failed.
fn is_alike(first: &Entry, other: &Entry) -> bool {
    let (Text::Message(id, arguments), cause) = (&first.finding.cause, &other.finding.cause) else { return false };
    let is_as_harmful = (first.level >= Level::AtRisk) == (other.level >= Level::AtRisk);
    if !is_as_harmful || *cause == first.finding.cause {
        return false;
    }
    if first.finding.is(id::cause_managers_off) {
        return other.finding.is(id::cause_powered_off);
    }
    // A rule may have named several hosts by itself.
    let names_one_host = first.finding.cause.argument("node").is_some_and(|hosts| !hosts.to_string().contains(' '));
    *id == message_id(cause)
        && names_one_host
        && cause.argument("node").is_some_and(|host| host.to_string() == other.subject)
        && arguments.iter().all(|(name, value)| *name == "node" || cause.argument(name) == Some(value))
}

/// Writes `boot w1; boot w2` as `boot w1 w2`. Only an answer does, because the search compares single commands.
pub(super) fn with_boots_merged(line: &str) -> String {
    let commands: Vec<&str> = line.split("; ").collect();
    let runs = commands.chunk_by(|a, b| a.starts_with("boot ") && b.starts_with("boot "));
    runs.map(|run| run.join(";").replace(";boot ", " ")).collect::<Vec<_>>().join("; ")
}
