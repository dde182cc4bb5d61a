//! Describes Raft log entries, their replication status on each manager, and Raft messages.
//!
//! The log of a stopped manager is read from its disk.

use crate::i18n::{Text, t};
use crate::raft::{ConfChangeKind, Entry, EntryKind, Index, Log, Message, MessageKind, Term};
use crate::swarm::object::{Mode, Service};
use crate::swarm::store::{Change, ChangeReason, Proposal, ProposalKind};
use crate::swarm::world::{Host, World};
use std::sync::Arc;

/// Maximum number of changes in an entry's summary.
const MAX_SUMMARY_CHANGES: usize = 4;

/// Maximum number of changes in an entry's details.
const MAX_DETAIL_CHANGES: usize = 200;

/// The replication state of a log entry on one manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryState {
    /// Applied to the store.
    Applied,
    /// Known to be committed.
    Committed,
    /// Appended to the log.
    Written,
    /// Compacted into a snapshot.
    Compacted,
}

/// A host's Raft log, read from disk if its manager is not running.
pub fn log(host: &Host) -> Option<&Log<Arc<Proposal>>> {
    let disk = || host.disk.raft.as_ref().map(|disk| &disk.stored.log);
    host.manager.as_ref().map(|manager| manager.raft.log()).or_else(disk)
}

/// An entry's term and state on a host, or `None` if the host lacks it.
pub fn entry_state(host: &Host, index: Index) -> Option<(Term, EntryState)> {
    let log = log(host)?;
    let (commit, applied) = match &host.manager {
        Some(manager) => (manager.raft.commit(), manager.raft.applied()),
        None => (host.disk.raft.as_ref()?.stored.commit(), 0),
    };
    if index < log.first_index() {
        return Some((0, EntryState::Compacted));
    }
    let state = match index {
        _ if index <= applied => EntryState::Applied,
        _ if index <= commit => EntryState::Committed,
        _ => EntryState::Written,
    };
    log.term(index).map(|term| (term, state))
}

/// The number of replicas that the last update of a service set, if it changed that number and not the tasks.
fn scaled_to(service: &Service) -> Option<u32> {
    let (spec, previous) = (&service.spec, service.previous_spec.as_ref()?);
    let Mode::Replicated { replicas } = spec.mode else { return None };
    (previous.mode != spec.mode && previous.api.task_template == spec.api.task_template).then_some(replicas)
}

fn change(world: &World, change: &Change, reason: &ChangeReason) -> Text {
    match change {
        Change::Cluster(_) => t!(entry_cluster),
        Change::Node(node) => t!(entry_node, name = world.env.name(node.host), state = node.status.state.as_str()),
        Change::RemoveNode(_) => t!(entry_remove_node),
        Change::Service(service) => match (reason, scaled_to(service)) {
            (ChangeReason::Request, Some(replicas)) => t!(entry_service_scaled, name = service.name(), replicas),
            _ => t!(entry_service, name = service.name()),
        },
        Change::RemoveService(_) => t!(entry_remove_service),
        Change::Task(task) => t!(entry_task, name = task.name(), state = task.status.state.as_str()),
        Change::RemoveTask(_) => t!(entry_remove_task),
        Change::Network(network) => t!(entry_network, name = network.name()),
        Change::RemoveNetwork(_) => t!(entry_remove_network),
        Change::File(file) => t!(entry_file, kind = file.kind.noun(), name = file.name()),
        Change::RemoveFile(_) => t!(entry_remove_file),
    }
}

/// The first `limit` changes of an entry, followed by a count of the rest.
fn changes(world: &World, entry: &Entry<Arc<Proposal>>, limit: usize) -> Vec<Text> {
    match &entry.kind {
        EntryKind::Empty => vec![t!(entry_empty)],
        EntryKind::ConfChange(change) => vec![match change.kind {
            ConfChangeKind::AddMember => t!(entry_add_member),
            ConfChangeKind::RemoveMember => t!(entry_remove_member),
            ConfChangeKind::UpdateMember => t!(entry_update_member),
        }],
        EntryKind::Normal(proposal) => {
            let ProposalKind::Changes(changes) = &proposal.kind;
            let rest = (changes.len() > limit).then(|| t!(entry_more, count = changes.len() - limit));
            changes.iter().take(limit).map(|(item, reason)| change(world, item, reason)).chain(rest).collect()
        }
    }
}

/// An entry's content on one line.
pub(crate) fn summary(world: &World, entry: &Entry<Arc<Proposal>>) -> Text {
    Text::join(changes(world, entry, MAX_SUMMARY_CHANGES), ", ")
}

/// An entry's first change, and a count of the others.
pub(crate) fn headline(world: &World, entry: &Entry<Arc<Proposal>>) -> Text {
    Text::join(changes(world, entry, 1), " ")
}

/// An entry's content and its replication status on each manager.
pub(crate) fn details(world: &World, index: Index) -> Text {
    let mut lines = Vec::new();
    if let Some(entry) = world.hosts().iter().filter_map(|host| log(host)).find_map(|log| log.entry(index)) {
        lines.push(t!(entry_heading, term = entry.term, index));
        lines.extend(
            changes(world, entry, MAX_DETAIL_CHANGES).into_iter().map(|part| Text::join(["  ".into(), part], "")),
        );
        lines.push(Text::default());
    }
    for host in world.hosts().iter().filter(|host| log(host).is_some()) {
        let status = match entry_state(host, index) {
            Some((_, EntryState::Applied)) => t!(entry_applied),
            Some((_, EntryState::Committed)) => t!(entry_committed),
            Some((_, EntryState::Written)) => t!(entry_written),
            Some((_, EntryState::Compacted)) => t!(entry_compacted),
            None => t!(entry_missing),
        };
        let status = if host.manager.is_some() { status } else { t!(entry_on_disk, status) };
        lines.push(Text::join([Text::from(&*host.name), status], ": "));
    }
    Text::lines(lines)
}

/// Describes a Raft message, using the RPC names of the Raft paper.
pub(crate) fn message_text(message: &Message<Arc<Proposal>>) -> Text {
    let Message { term, index, commit, .. } = message;
    match message.kind {
        MessageKind::Append if message.entries.is_empty() => format!("AppendEntries t{term}: commit {commit}").into(),
        MessageKind::Append => t!(rpc_append, count = message.entries.len(), term, index, commit),
        MessageKind::AppendResponse if message.reject => t!(rpc_append_rejected, index),
        MessageKind::AppendResponse => t!(rpc_append_accepted, index),
        MessageKind::Vote => t!(rpc_vote, term, index),
        MessageKind::VoteResponse if message.reject => t!(rpc_vote_denied, term),
        MessageKind::VoteResponse => t!(rpc_vote_granted, term),
        MessageKind::Heartbeat => format!("heartbeat t{term}: commit {commit}").into(),
        MessageKind::HeartbeatResponse => t!(rpc_heartbeat_response),
        MessageKind::Snapshot => format!("InstallSnapshot t{term}").into(),
        MessageKind::TimeoutNow => t!(rpc_timeout_now),
        MessageKind::TransferLeader => t!(rpc_transfer),
    }
}
