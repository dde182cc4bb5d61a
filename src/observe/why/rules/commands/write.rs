//! What has become of a write whose command failed. An error of the client does not tell: the entry may commit later.
//!
//! The fate of a write is known only while `world::client_writes` still keeps it among the latest ones.

use crate::i18n::{Text, t};
use crate::observe::entries;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::{Finding, Severity, some_of};
use crate::observe::why::rules::advice::effects;
use crate::swarm::store::LineageId;
use crate::swarm::world::Host;
use crate::swarm::world::client_writes::EntryId;
use crate::swarm::world::record::TraceEvent;

/// Docker's errors for a request that no leader has answered.
const UNANSWERED: [&str; 4] =
    ["does not have a leader", "context deadline exceeded", "lost leader status", "error reading from server"];
/// The statuses of a client that a signal has ended.
const INTERRUPTED: [i32; 3] = [130, 137, 143];
const SWARM_OBJECTS: [&str; 7] = ["config", "network", "node", "secret", "service", "stack", "swarm"];
const WRITING_VERBS: [&str; 8] = ["create", "demote", "deploy", "promote", "rm", "rollback", "scale", "update"];

enum Fate<'a> {
    NeverProposed,
    /// A daemon or a leader still has the request.
    Waiting,
    Proposed(EntryId, Outcome<'a>),
}

enum Outcome<'a> {
    /// These managers store the entry, and it can still be committed.
    Uncommitted(Vec<&'a Host>),
    /// These managers store the entry, but the committed log has gone on without it.
    Superseded(Vec<&'a Host>),
    Overwritten,
    /// No manager stores it, although none has overwritten it.
    Lost,
    /// The cluster was forced or restored from a log in which it was not committed.
    Discarded,
    Committed,
}

/// Adds the fate of a command's write to the explanation of its error. Without one, the fate is the explanation.
pub(super) fn with_fate(cx: &Context<'_>, command: &Command<'_>, explanation: Option<Finding>) -> Option<Finding> {
    let Some(fate) = fate(cx, command) else { return explanation };
    let own = finding(cx, command, &fate);
    Some(match (fate, explanation) {
        (Fate::NeverProposed, Some(explanation)) => explanation.fact(own.cause),
        // The fault that keeps the write from a majority needs its repair more than the user needs a listing.
        (_, Some(explanation)) if explanation.restores() => explanation.after(own.cause).lines(own.evidence),
        _ => own,
    })
}

fn fate<'a>(cx: &Context<'a>, command: &Command<'_>) -> Option<Fate<'a>> {
    let mut writes = cx.world.env.client_writes_since(command.started)?;
    let write = command.unconfirmed_write.and_then(|request| writes.find(|write| write.request == request));
    if let Some(entry) = write.and_then(|write| write.entry) {
        return Some(Fate::Proposed(entry, outcome(cx, entry)));
    }
    let is_unanswered =
        INTERRUPTED.contains(&command.status) || UNANSWERED.iter().any(|error| command.output.contains(error));
    let is_swarm_write = command
        .docker
        .split_once(' ')
        .is_some_and(|(object, verb)| SWARM_OBJECTS.contains(&object) && WRITING_VERBS.contains(&verb));
    match write {
        _ if !is_unanswered => None,
        Some(write) if write.call.is_none() && !is_swarm_write => None,
        Some(write) if cx.world.is_waiting(write) => Some(Fate::Waiting),
        Some(_) => Some(Fate::NeverProposed),
        // Most commands read an object first, and may have failed there.
        None => {
            let has_sent_nothing = !command.changed && command.unconfirmed_write.is_none();
            (has_sent_nothing && is_swarm_write).then_some(Fate::NeverProposed)
        }
    }
}

/// The last index of a lineage that the swarm has kept, if it has since been forced or restored from that lineage.
fn last_kept_index(cx: &Context<'_>, original: LineageId) -> Option<u64> {
    let disks = cx.raft_members.iter().filter(|member| member.has_log()).flat_map(|member| &member.host.disk.raft);
    let mut ancestors = disks.flat_map(|disk| cx.world.ancestors(disk.lineage));
    ancestors.find(|(ancestor, _)| *ancestor == original).map(|(_, kept)| kept)
}

fn outcome<'a>(cx: &Context<'a>, entry: EntryId) -> Outcome<'a> {
    let applied = &cx.world.env.lineages[entry.lineage.0 as usize];
    let is_applied = applied.term_at(entry.index) == Some(entry.term);
    let is_overwritten = !is_applied && last_overwrite(cx, entry).is_some();
    match last_kept_index(cx, entry.lineage) {
        Some(kept) if is_applied && entry.index <= kept => return Outcome::Committed,
        Some(_) if is_overwritten => return Outcome::Overwritten,
        Some(_) => return Outcome::Discarded,
        None => {}
    }
    let stores = |host: &&Host| {
        host.disk.raft.as_ref().is_some_and(|disk| disk.lineage == entry.lineage)
            && entries::log(host).is_some_and(|log| log.matches(entry.index, entry.term))
    };
    let holders = Vec::from_iter(cx.hosts().filter(stores));
    let knows_commit = |host: &&Host| host.manager.as_ref().is_some_and(|own| own.raft.commit() >= entry.index);
    if is_applied || holders.iter().any(knows_commit) {
        Outcome::Committed
    } else if holders.is_empty() {
        if is_overwritten { Outcome::Overwritten } else { Outcome::Lost }
    } else if applied.last_term() > entry.term {
        // No entry can be committed after one of a later term.
        Outcome::Superseded(holders)
    } else {
        Outcome::Uncommitted(holders)
    }
}

/// The newest record that a member has overwritten the entry.
fn last_overwrite(cx: &Context<'_>, id: EntryId) -> Option<usize> {
    cx.history.newest(
        |event| matches!(event, TraceEvent::Overwritten(it) if (it.entry.term, it.entry.index) == (id.term, id.index)),
    )
}

fn finding(cx: &Context<'_>, command: &Command<'_>, fate: &Fate<'_>) -> Finding {
    let program = command.title();
    let finding = match fate {
        Fate::NeverProposed => Finding::error(t!(cause_write_never_proposed, program))
            .advise(Advice::change(t!(next_repeat_write), effects::of_typed(cx, command))),
        Fate::Waiting => {
            Finding::error(t!(cause_write_waiting, program)).advise(Advice::question(t!(next_check_write)))
        }
        Fate::Proposed(entry, outcome) => of_entry(cx, command, *entry, outcome),
    };
    let earlier = command.changed && finding.severity < Severity::Note;
    finding.fact(earlier.then(|| t!(evidence_earlier_writes))).run(listing(cx, command))
}

fn of_entry(cx: &Context<'_>, command: &Command<'_>, entry: EntryId, outcome: &Outcome<'_>) -> Finding {
    let program = command.title();
    let EntryId { term, index, .. } = entry;
    let names = |hosts: &[&Host]| some_of(hosts.iter().map(|host| &host.name));
    let failed = |cause: Text| {
        Finding::error(cause).advise(Advice::change(t!(next_repeat_write), effects::of_typed(cx, command)))
    };
    match outcome {
        Outcome::Uncommitted(holders) => {
            let (nodes, needed) = (names(holders), cx.quorum.needed());
            let cause = t!(cause_write_uncommitted, program, index, term, nodes, needed);
            Finding::error(cause).advise(Advice::question(t!(next_check_write)))
        }
        Outcome::Superseded(holders) => {
            failed(t!(cause_write_superseded, program, index, term, nodes = names(holders)))
        }
        Outcome::Overwritten => {
            let evidence = last_overwrite(cx, entry).and_then(|at| match cx.history.event_at(at) {
                TraceEvent::Overwritten(overwrite) => {
                    let (node, leader) = (cx.name(overwrite.member), cx.name(overwrite.leader));
                    Some(t!(evidence_overwritten, node, leader, time = cx.history.records[at].at))
                }
                _ => None,
            });
            failed(t!(cause_write_overwritten, program, index, term)).fact(evidence)
        }
        Outcome::Lost => failed(t!(cause_write_lost, program, index, term)),
        Outcome::Discarded => failed(t!(cause_write_discarded, program, index, term)),
        Outcome::Committed => {
            Finding::note(t!(cause_write_committed, program, index, term)).advise(Advice::question(t!(next_keep_write)))
        }
    }
}

/// The command that shows whether the write has had an effect. Without a leader, only the logs show that.
fn listing(cx: &Context<'_>, command: &Command<'_>) -> String {
    let query = match command.docker.split(' ').next() {
        Some("stack") => "docker service ls".to_owned(),
        Some("swarm") | None => "docker info".to_owned(),
        Some(object) => format!("docker {object} ls"),
    };
    cx.manager(&query).unwrap_or_else(|| "look raft".to_owned())
}
