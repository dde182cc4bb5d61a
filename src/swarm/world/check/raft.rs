//! Raft's invariants, checked on each write, message, election and commit.
//!
//! The checks keep little state: the leader of each term, each member's recent votes, the entries written at the last
//! few thousand indexes of each lineage, and each member's progress.
//!
//! State Machine Safety is checked by the stores' shared history (`store::Lineage`).
//!
//! Source: raft-and-security.md §10 (1-4, 6-16).

use super::super::{Env, World};
use crate::net::{Boot, HostId};
use crate::raft::{
    ConfChangeKind, EntryKind, Index, Log, MemberId, Message, MessageKind, ProgressState, Role, Stored, Term,
};
use crate::swarm::manager::Manager;
use crate::swarm::store::{LineageId, Proposal};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Number of log indexes per chunk of the written-entry history. Clones share chunks.
const CHUNK_LEN: Index = 64;
/// Number of votes remembered per member.
const MAX_VOTES: usize = 64;
/// Number of chunks remembered per lineage.
const MAX_CHUNKS: usize = 64;

type Payload = Arc<Proposal>;

/// An entry that some member has written: index, term, previous entry's term and content ID.
type WrittenEntry = (Index, Term, Term, u64);

/// The state of the Raft checks.
#[derive(Clone, Debug, Default)]
pub(in crate::swarm::world) struct RaftChecks {
    leaders: BTreeMap<(LineageId, Term), HostId>,
    voted: BTreeMap<MemberId, BTreeMap<Term, MemberId>>,
    progress: BTreeMap<MemberId, MemberProgress>,
    replaced: BTreeMap<MemberId, HostId>,
    erased: BTreeSet<MemberId>,
    written: BTreeMap<LineageId, BTreeMap<Index, Arc<Vec<WrittenEntry>>>>,
}

impl RaftChecks {
    /// The number of elections won so far.
    pub(super) fn elections(&self) -> usize {
        self.leaders.len()
    }

    /// Whether this member's disk was restored from a backup.
    pub(super) fn was_replaced(&self, member: MemberId) -> bool {
        self.replaced.contains_key(&member)
    }

    /// A host whose disk was restored from a backup, if any.
    pub(super) fn replaced(&self) -> Option<HostId> {
        self.replaced.values().next().copied()
    }
}

/// The last observed state of a member's process.
#[derive(Clone, Copy, Debug, Default)]
struct MemberProgress {
    boot: Boot,
    term: Term,
    commit: Index,
    applied: Index,
    /// The term and last log index, while it is the leader.
    leading: Option<(Term, Index)>,
}

/// A number that identifies an entry's content.
fn content_id(kind: &EntryKind<Payload>) -> u64 {
    match kind {
        EntryKind::Empty => 0,
        EntryKind::Normal(proposal) => proposal.id,
        EntryKind::ConfChange(change) => change.member ^ 1 << 63,
    }
}

impl Env {
    /// Records that a member's disk was replaced with an older copy, which may have lost votes and entries. Raft's
    /// guarantees do not cover such a member, so its earlier votes and the leader's view of its log are no longer
    /// checked. A violation that results elsewhere still stops the run, and names this host.
    pub fn disk_replaced(&mut self, host: HostId, member: MemberId) {
        let checks = &mut Arc::make_mut(&mut self.checks).raft;
        checks.voted.remove(&member);
        checks.progress.remove(&member);
        checks.replaced.insert(member, host);
    }

    /// Records that a manager erased its log on becoming a worker. It may still be a member: SwarmKit's `Join` admits a
    /// demoted node whose manager certificate is still valid, and gives a known node its old Raft ID again. Its earlier
    /// progress and the leader's view of its log are therefore no longer checked.
    pub(in crate::swarm) fn log_erased(&mut self, member: MemberId) {
        let checks = &mut Arc::make_mut(&mut self.checks).raft;
        checks.voted.remove(&member);
        checks.progress.remove(&member);
        checks.erased.insert(member);
    }

    /// Whether a member has had a log, and [erased](Self::log_erased) it.
    pub(in crate::swarm) fn has_erased_log(&self, member: MemberId) -> bool {
        self.checks.raft.erased.contains(&member)
    }

    /// Checks Election Safety (at most one leader per term) and Leader Completeness (a new leader has every entry
    /// committed in an earlier term).
    pub fn check_election(&mut self, lineage: LineageId, term: Term, host: HostId, log: &Log<Payload>) {
        let checks = &mut Arc::make_mut(&mut self.checks).raft;
        let first = *checks.leaders.entry((lineage, term)).or_insert(host);
        if first != host {
            let detail = format!("{} and {} both lead term {term}", self.name(first), self.name(host));
            self.violate("Election Safety", detail);
        }
        // A leader elected late for an older term need not have the entries that a newer leader committed.
        let Some((index, committed)) = self.lineages[lineage.0 as usize].last_before(term) else { return };
        let missing = log.last_index() < index || log.term(index).is_some_and(|logged_term| logged_term != committed);
        if missing {
            let detail = format!(
                "{} leads term {term} without entry {index} of term {committed}, which is committed; its log ends at {} of term {}",
                self.name(host),
                log.last_index(),
                log.last_term()
            );
            self.violate("Leader Completeness", detail);
        }
    }

    /// Checks Log Matching: entries with the same index and term have the same content and the same previous term.
    pub fn check_written(&mut self, host: HostId, lineage: LineageId, first: Index, log: &Log<Payload>) {
        let mut prev_term = log.term(first - 1).unwrap_or(0);
        for entry in log.iter_from(first) {
            let written = (entry.index, entry.term, prev_term, content_id(&entry.kind));
            prev_term = entry.term;
            let chunks = Arc::make_mut(&mut self.checks).raft.written.entry(lineage).or_default();
            let chunk = chunks.entry(entry.index / CHUNK_LEN).or_default();
            let same = chunk.iter().rfind(|existing| (existing.0, existing.1) == (entry.index, entry.term)).copied();
            match same {
                Some(existing) if existing != written => {
                    let detail = format!(
                        "{} writes entry {} of term {} after one of term {}, where another member has {:?}",
                        self.name(host),
                        entry.index,
                        entry.term,
                        written.2,
                        existing
                    );
                    return self.violate("Log Matching", detail);
                }
                Some(_) => {}
                None => {
                    Arc::make_mut(chunk).push(written);
                    if chunks.len() > MAX_CHUNKS {
                        chunks.pop_first();
                    }
                }
            }
        }
    }

    /// Checks that the state a message attests to is on the sender's disk, and that a member votes once per term, even
    /// across restarts.
    #[inline]
    pub fn check_sent(&mut self, host: HostId, member: MemberId, message: &Message<Payload>, disk: &Stored<Payload>) {
        let attests =
            matches!(message.kind, MessageKind::Vote | MessageKind::VoteResponse | MessageKind::AppendResponse);
        if attests || message.term > disk.hard_state.term {
            self.check_persisted(host, member, message, disk);
        }
    }

    #[inline(never)]
    fn check_persisted(&mut self, host: HostId, member: MemberId, message: &Message<Payload>, disk: &Stored<Payload>) {
        let vote = match message.kind {
            MessageKind::VoteResponse if !message.reject => Some(message.to),
            MessageKind::Vote => Some(member),
            _ => None,
        };
        let hard = disk.hard_state;
        let unpersisted = match message.kind {
            _ if message.term > hard.term => Some(format!("term {}", message.term)),
            _ if vote.is_some_and(|vote| hard.term == message.term && hard.vote != vote) => Some("its vote".into()),
            MessageKind::AppendResponse if !message.reject && message.index > disk.log.last_index() => {
                Some(format!("entry {}", message.index))
            }
            _ => None,
        };
        if let Some(state) = unpersisted {
            let detail = format!("{} sends a {:?} before {state} is on its disk", self.name(host), message.kind);
            self.violate("Raft state is persisted before replying", detail);
        }
        let Some(vote) = vote else { return };
        // With a slow disk, an old vote can be sent after a newer one, so votes are compared per term.
        let votes = Arc::make_mut(&mut self.checks).raft.voted.entry(member).or_default();
        let before = *votes.entry(message.term).or_insert(vote);
        if votes.len() > MAX_VOTES {
            votes.pop_first();
        }
        if before != vote {
            let detail = format!(
                "{} votes for member {vote:x} in term {}, after a vote for {before:x} in the same",
                self.name(host),
                message.term
            );
            self.violate("one vote a term", detail);
        }
    }

    /// Checks that a process's term, commit index and applied index never decrease, that `applied <= commit <= last`,
    /// and Leader Append-Only.
    pub fn check_reached(&mut self, host: HostId, boot: Boot, manager: &Manager) {
        let raft = &manager.raft;
        let (term, commit, applied, last) = (raft.term(), raft.commit(), raft.applied(), raft.last_index());
        let leads = raft.role() == Role::Leader;
        let checks = &mut Arc::make_mut(&mut self.checks).raft;
        let before = checks.progress.get(&manager.member).copied().unwrap_or_default();
        let leading = leads.then_some((term, last));
        checks.progress.insert(manager.member, MemberProgress { boot, term, commit, applied, leading });
        let violation = if applied > commit || commit > last {
            Some(("applied, committed and last entry keep their order", format!("{applied}, {commit}, {last}")))
        } else if before.boot == boot && (term < before.term || commit < before.commit || applied < before.applied) {
            let observed = format!("{before:?}, then term {term}, commit {commit}, applied {applied}");
            Some(("terms and indexes never go back", observed))
        } else if before.boot == boot && before.leading.is_some_and(|(led, end)| leads && led == term && last < end) {
            Some(("Leader Append-Only", format!("its log ended at {:?}, now at {last}", before.leading)))
        } else {
            None
        };
        if let Some((invariant, observed)) = violation {
            let detail = format!("{}: {observed}", self.name(host));
            self.violate(invariant, detail);
        }
    }

    /// Checks that member IDs are not reused, that each node is at most one member, and that Raft's voters match the
    /// store.
    pub fn check_members(&mut self, host: HostId, manager: &Manager) {
        let members = &manager.state.members;
        let voters: Vec<_> = manager.raft.voters().collect();
        let listed: Vec<_> = members.iter().map(|member| member.raft).collect();
        let reused = listed.iter().find(|member| manager.state.removed_members.contains(member));
        let mut nodes: Vec<_> = members.iter().map(|member| member.node).collect();
        nodes.sort_unstable();
        let duplicate_node = nodes.windows(2).any(|pair| pair[0] == pair[1]);
        let detail = match (reused, duplicate_node) {
            (Some(member), _) => format!("member {member:x} was removed once and is listed by {}", self.name(host)),
            (None, true) => format!("a node is two members in the store of {}", self.name(host)),
            (None, false) if voters != listed => {
                format!("the store of {} lists {listed:x?}, Raft counts {voters:x?}", self.name(host))
            }
            (None, false) => return,
        };
        self.violate("Raft members are unique and match the store", detail);
    }

    /// Reports a CheckQuorum violation: a leader has not heard from a majority for two election timeouts.
    pub fn check_leads(&mut self, host: HostId, silent_ticks: u64) {
        let detail = format!("{} leads and has not heard from a majority for {silent_ticks} ticks", self.name(host));
        self.violate("a leader hears from a majority", detail);
    }

    /// Reports a lease violation: a member followed a candidate within the minimum election timeout of hearing from its
    /// leader.
    pub fn check_lease(&mut self, host: HostId, elapsed: u32) {
        let detail = format!("{} follows a candidate {elapsed} ticks after it heard from its leader", self.name(host));
        self.violate("the lease holds", detail);
    }

    /// Reports that more than one membership change is pending.
    pub fn check_one_change(&mut self, host: HostId, changes: usize) {
        let detail =
            format!("the leader {} has {changes} changes of the members that are not applied", self.name(host));
        self.violate("at most one membership change is pending", detail);
    }
}

impl World {
    /// Checks an advance of the leader's commit index: the entry is from the leader's term and persisted on a majority,
    /// and the leader's progress for each follower matches that follower's log.
    pub(in crate::swarm::world) fn check_commit(&mut self, leader: HostId, before: Index) {
        let host = &self.hosts[leader.index()];
        let Some(manager) = host.manager.as_ref().filter(|manager| manager.raft.role() == Role::Leader) else { return };
        let (commit, term) = (manager.raft.commit(), manager.raft.term());
        let log = manager.raft.log();
        let entry_term = log.term(commit);
        // A member that this entry removes still counts towards it, but is no longer listed in the store.
        let disk_of = |member: MemberId| {
            let listed = manager.state.members.iter().find(|peer| peer.raft == member);
            let host = listed.map(|peer| &self.hosts[peer.host.index()]);
            let disk = host.and_then(|host| host.disk.raft.as_ref()).filter(|disk| disk.member == member);
            let mut anywhere = self.hosts.iter().filter_map(|host| host.disk.raft.as_ref());
            disk.or_else(|| anywhere.find(|disk| disk.member == member))
        };
        let has_entry = |member: MemberId| {
            // `swarm leave --force` erases the log without telling Raft (`Cluster.Leave` in moby), so an earlier
            // acknowledgement still counts. `check_sent` has verified that the entry was on the disk then.
            if disk_of(member).is_none() || self.env.checks.raft.erased.contains(&member) {
                return manager.raft.progress_of(member).is_some_and(|progress| progress.matched >= commit);
            }
            disk_of(member).is_some_and(|disk| {
                let stored = &disk.stored;
                let snapshot = stored.snapshot.as_ref().is_some_and(|snapshot| snapshot.index >= commit);
                snapshot || stored.log.term(commit) == entry_term
            })
        };
        // The candidate configurations: the current one, and the one before each membership change that was committed
        // and applied in this event.
        let mut configurations = vec![manager.raft.voters().collect::<Vec<_>>()];
        let committed = log.iter_from((before + 1).max(log.first_index())).take_while(|entry| entry.index <= commit);
        let changes = committed.filter_map(|entry| match &entry.kind {
            EntryKind::ConfChange(change) => Some(*change),
            _ => None,
        });
        for change in changes.collect::<Vec<_>>().into_iter().rev() {
            let mut voters = configurations.last().cloned().unwrap_or_default();
            match change.kind {
                ConfChangeKind::AddMember => voters.retain(|&voter| voter != change.member),
                ConfChangeKind::RemoveMember => voters.push(change.member),
                ConfChangeKind::UpdateMember => {}
            }
            configurations.push(voters);
        }
        let on_majority =
            |voters: &Vec<MemberId>| voters.iter().filter(|&&member| has_entry(member)).count() > voters.len() / 2;
        let mut violation = None;
        if entry_term.is_some_and(|entry_term| entry_term != term) {
            violation = Some((
                "only entries of its own term are committed by a leader",
                format!("entry {commit} is of term {entry_term:?}, the leader's is {term}"),
            ));
        } else if !configurations.iter().any(on_majority) {
            violation = Some((
                "committed entries are persisted on a majority",
                format!(
                    "entry {commit} of term {entry_term:?} is not on a majority of the disks of {configurations:x?}"
                ),
            ));
        }
        let RaftChecks { replaced, erased, .. } = &self.env.checks.raft;
        let intact = |member: &MemberId| !replaced.contains_key(member) && !erased.contains(member);
        for progress in manager.raft.progress().filter(|progress| intact(&progress.id)) {
            let last = disk_of(progress.id).map_or(progress.matched, |disk| disk.stored.log.last_index());
            let pending = progress.state == ProgressState::Snapshot && progress.next != progress.pending_snapshot + 1;
            if progress.matched >= progress.next || progress.matched > last || progress.inflight() > 256 || pending {
                violation = Some((
                    "a leader's view of the others' logs is sound",
                    format!("{progress:?}, whose log ends at {last}"),
                ));
            }
        }
        if let Some((invariant, observed)) = violation {
            let detail = format!("{}: {observed}", self.env.name(leader));
            self.env.violate(invariant, detail);
        }
    }
}
