//! Raft membership and quorum, as reported by conditions, views and `why`.
//!
//! A quorum is a majority of members, not of hosts. A manager that leaves without being demoted stays a member, and its
//! host becomes another member if it joins again.

use super::cluster::CALL_TIMEOUT;
use crate::engine::Duration;
use crate::net::{HostId, Quality, SEND_TIMEOUT};
use crate::raft::{MemberId, Role};
use crate::swarm::manager::Manager;
use crate::swarm::object::{NodeKey, Role as NodeRole};
use crate::swarm::store::LineageId;
use crate::swarm::world::{Host, World};

/// A voting member of the Raft cluster.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RaftMember<'a> {
    pub(crate) id: MemberId,
    /// The host at the member's address.
    pub(crate) host: &'a Host,
    pub(crate) log: MemberLog,
}

/// Whether a member's host has its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MemberLog {
    Present,
    /// The leader has added the member, but its node has not received the response yet, or failed before it did.
    Awaited,
    /// The member is stale: its host has left the swarm or started a new cluster.
    Gone,
}

impl<'a> RaftMember<'a> {
    pub(crate) fn has_log(self) -> bool {
        self.log == MemberLog::Present
    }

    pub(crate) fn is_stale(self) -> bool {
        self.log == MemberLog::Gone
    }

    /// The manager that runs this member, even if it is paused.
    pub(crate) fn manager(self) -> Option<&'a Manager> {
        if self.has_log() { self.host.manager.as_ref() } else { None }
    }

    pub(crate) fn is_up(self) -> bool {
        self.manager().is_some() && !self.host.is_paused()
    }

    /// Whether this member would respond to a vote request from `other`. SwarmKit ignores requests from unknown
    /// members, and a manager that restarts before it has received the log has no known peers.
    pub(crate) fn knows(self, other: RaftMember<'_>) -> bool {
        self.id == other.id || self.manager().is_some_and(|manager| manager.peers.get(other.id).is_some())
    }
}

/// The numbers of reachable and total Raft members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Quorum {
    /// The largest number of running members that one member can exchange messages with, including itself.
    pub(crate) reachable: usize,
    pub(crate) total: usize,
}

impl Quorum {
    /// The size of a majority of `total` members.
    pub(crate) fn majority_of(total: usize) -> usize {
        total / 2 + 1
    }

    pub(crate) fn needed(self) -> usize {
        Self::majority_of(self.total)
    }

    pub(crate) fn is_available(self) -> bool {
        self.reachable >= self.needed()
    }

    /// Without a swarm, a quorum is neither available nor lost.
    pub(crate) fn is_lost(self) -> bool {
        self.total > 0 && !self.is_available()
    }
}

/// What latency and loss have done to the two connections between a pair of managers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RaftLink {
    Working,
    /// Messages arrive, but too late for a write or a vote.
    Late,
    /// Nothing arrives in at least one direction.
    Stalled,
}

/// A connection between two running managers that carries nothing yet, although the network has recovered.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TcpBackoff<'a> {
    pub(crate) from: &'a Host,
    pub(crate) to: &'a Host,
    /// The whole seconds until TCP retransmits, rounded up.
    pub(crate) seconds: i64,
}

impl TcpBackoff<'_> {
    pub(crate) fn involves(self, host: HostId) -> bool {
        self.from.id == host || self.to.id == host
    }
}

impl World {
    /// The connections on which managers wait for a retransmission, longest wait first.
    pub(crate) fn tcp_backoffs(&self) -> Vec<TcpBackoff<'_>> {
        let now = self.now();
        let mut found = Vec::new();
        for from in self.manager_hosts().filter(|_| self.env.rules.connections_wait_for_tcp) {
            for (_, peer) in from.manager.iter().flat_map(|manager| manager.peers.iter()) {
                let to = self.host(peer.host);
                if let Some(at) = peer.resumes_at(now).filter(|_| to.manager.is_some()) {
                    let seconds = (at - now + Duration::from_nanos(999_999_999)).as_secs();
                    found.push(TcpBackoff { from, to, seconds });
                }
            }
        }
        found.sort_by_key(|backoff| -backoff.seconds);
        found
    }

    /// The backoffs that matter: with a leader, its followers need no connection to each other.
    pub(crate) fn blocking_backoffs(&self) -> Vec<TcpBackoff<'_>> {
        let leader = self.swarm_leader().map(|(leader, _)| leader);
        let mut backoffs = self.tcp_backoffs();
        backoffs.retain(|backoff| leader.is_none_or(|leader| backoff.involves(leader)));
        backoffs
    }

    /// The running managers. If there are several swarms, only those of the one with the most nodes.
    pub(crate) fn swarm_managers(&self) -> impl Iterator<Item = (HostId, &Manager)> {
        let all = || self.manager_hosts().filter_map(|host| Some((host.id, host.manager.as_ref()?)));
        let swarm = |manager: &Manager| manager.state.cluster.as_ref().map(|cluster| cluster.id);
        let size = |manager: &Manager| (manager.state.nodes.len(), manager.raft.term());
        let first = all().next().map(|(_, manager)| swarm(manager));
        let largest = match all().all(|(_, manager)| Some(swarm(manager)) == first) {
            true => None,
            false => all().max_by_key(|(_, manager)| size(manager)).map(|(_, manager)| swarm(manager)),
        };
        all().filter(move |(_, manager)| largest.is_none_or(|largest| swarm(manager) == largest))
    }

    /// The leader of the highest term among [`Self::swarm_managers`].
    pub(crate) fn swarm_leader(&self) -> Option<(HostId, &Manager)> {
        self.swarm_managers().filter(|(_, manager)| manager.leads()).max_by_key(|(_, manager)| manager.raft.term())
    }

    /// The members in the newest store, sorted by host name, with a host's stale members last.
    pub(crate) fn raft_members(&self) -> Vec<RaftMember<'_>> {
        let disks = || self.manager_hosts().filter_map(|host| Some((host, host.disk.raft.as_ref()?)));
        // After `--force-new-cluster`, the old cluster may have the longer log.
        let leader_lineage = self.swarm_leader().map(|(_, leader)| leader.lineage);
        let running = self.swarm_managers().map(|(_, manager)| manager);
        let running =
            running.filter(|manager| leader_lineage.is_none_or(|leader_lineage| manager.lineage == leader_lineage));
        let newest =
            running.max_by_key(|manager| manager.state.index).map(|manager| (manager.lineage, &*manager.state));
        let committed = || {
            let lineage: LineageId = disks().map(|(_, disk)| disk.lineage).max()?;
            Some((lineage, self.env.lineages[lineage.0 as usize].latest()?))
        };
        let mut members: Vec<_> = match newest.filter(|(_, state)| !state.members.is_empty()).or_else(committed) {
            Some((lineage, state)) if !state.members.is_empty() => {
                let member = |id: MemberId, node: NodeKey, host: HostId| {
                    let host = self.host(host);
                    RaftMember { id, host, log: self.member_log(host, (id, lineage), node) }
                };
                state.members.iter().map(|listed| member(listed.raft, listed.node, listed.host)).collect()
            }
            _ => disks().map(|(host, disk)| RaftMember { id: disk.member, host, log: MemberLog::Present }).collect(),
        };
        members.sort_by_key(|member| (&member.host.name, member.log));
        members
    }

    fn member_log(&self, host: &Host, member: (MemberId, LineageId), node: NodeKey) -> MemberLog {
        if let Some(disk) = &host.disk.raft {
            return if (disk.member, disk.lineage) == member { MemberLog::Present } else { MemberLog::Gone };
        }
        // A host that has left and joins again is another node, and cannot take over its old member.
        let is_same_node = host.disk.node.as_ref().is_some_and(|own| own.node == node && own.role == NodeRole::Manager);
        if is_same_node && !self.env.has_erased_log(member.0) { MemberLog::Awaited } else { MemberLog::Gone }
    }

    /// Whether a member only waits for the leader's response to its request to join, and that can still arrive. It then
    /// votes before a write would time out (raft-and-security.md §4.1).
    pub(crate) fn is_about_to_join(&self, member: RaftMember<'_>) -> bool {
        let host = member.host;
        if member.log != MemberLog::Awaited || host.is_paused() || host.disk.full {
            return false;
        }
        let Some((request, target)) = host.role.join_request() else { return false };
        let Some((leader, manager)) = self.swarm_leader() else { return false };
        let runs = |id: HostId| self.host(id).manager.is_some() && !self.host(id).is_paused();
        self.env.rules.joining_managers_count
            && manager.grants_join(member.id, request)
            && runs(leader)
            && runs(target)
            && self.raft_connected(leader, target)
            && self.raft_connected(target, host.id)
    }

    /// The leader and the members that work with it. Empty if there is no leader, or it has lost its majority and not
    /// noticed yet.
    pub(crate) fn followers<'a>(&self, members: &[RaftMember<'a>]) -> Vec<RaftMember<'a>> {
        let Some((leader, manager)) = self.swarm_leader().filter(|(host, _)| !self.host(*host).is_paused()) else {
            return Vec::new();
        };
        let backoffs = self.blocking_backoffs();
        let mut connected = members.to_vec();
        connected.retain(|member| {
            let host = member.host;
            if self.is_about_to_join(*member) {
                return self.raft_connected(host.id, leader);
            }
            let waits = backoffs.iter().any(|backoff| backoff.involves(host.id));
            let knows = member.manager().is_some_and(|own| own.peers.get(manager.member).is_some());
            // It restarts again and again, and seems to be up until its first write.
            let lacks_space = host.broken.is_some() && host.is_log_full(&self.env.rules);
            let is_in_contact = host.id == leader || (knows && !waits && self.raft_connected(host.id, leader));
            member.is_up() && !lacks_space && is_in_contact
        });
        let needed = Quorum::majority_of(members.len());
        let mut heard = connected.clone();
        heard.retain(|member| member.host.id == leader || manager.peers.get(member.id).is_some_and(|peer| peer.active));
        // `docker node ls` lags behind the connections. That lowers the count, but the next write restores a majority.
        [heard, connected].into_iter().find(|group| group.len() >= needed).unwrap_or_default()
    }

    /// Whether Raft messages pass in both directions, in time for a write that begins now.
    pub(crate) fn raft_connected(&self, a: HostId, b: HostId) -> bool {
        a == b || (self.raft_ports_are_open(a, b) && self.link_carries_raft(a, b))
    }

    /// Like [`Self::raft_connected`], apart from cuts and closed ports (raft-and-security.md §1.10).
    pub(crate) fn link_carries_raft(&self, a: HostId, b: HostId) -> bool {
        self.raft_link(a, b) == RaftLink::Working
    }

    fn raft_link(&self, a: HostId, b: HostId) -> RaftLink {
        let net = &self.env.net;
        if !self.env.rules.quorum_follows_connections || !net.delays_replies(a, b) {
            return match net.quality(a, b) {
                Quality::Sound | Quality::Lossy | Quality::Unstable => RaftLink::Working,
                Quality::TooSlow => RaftLink::Late,
                Quality::TooLossy | Quality::NearlyDead | Quality::Dead => RaftLink::Stalled,
            };
        }
        if self.is_stalled(a, b) || self.is_stalled(b, a) {
            RaftLink::Stalled
        } else if self.replies_are_late(a, b) {
            RaftLink::Late
        } else {
            RaftLink::Working
        }
    }

    /// Whether a connection stays in backoff until a write has timed out and a leader has missed the peer.
    fn is_stalled(&self, from: HostId, to: HostId) -> bool {
        let Some(manager) = &self.host(from).manager else { return false };
        let settings = &self.env.settings;
        let step_down = settings.tick * (2 * i64::from(settings.election_tick));
        let deadline = self.now() + step_down.max(CALL_TIMEOUT);
        let mut connections = manager.peers.on(to).filter_map(|peer| peer.connection).peekable();
        connections.peek().is_some() && connections.all(|connection| connection.is_stalled(self.now(), deadline))
    }

    /// Whether the calls between two managers time out, and nothing can be committed with what still arrives.
    fn replies_are_late(&self, a: HostId, b: HostId) -> bool {
        let round_trip = self.env.net.link(a, b).round_trip();
        if round_trip < SEND_TIMEOUT {
            return false;
        }
        // A vote needs a health check within the timeout, so only a leader that is in office can use the link.
        [(a, b), (b, a)].into_iter().all(|(from, to)| match &self.host(from).manager {
            Some(manager) if manager.raft.role() == Role::Leader => {
                SEND_TIMEOUT * manager.send_queues.length(to) as i64 + round_trip >= CALL_TIMEOUT
            }
            _ => true,
        })
    }

    fn raft_ports_are_open(&self, a: HostId, b: HostId) -> bool {
        self.env.net.passable(a, b, self.env.swarm_port(b)) && self.env.net.passable(b, a, self.env.swarm_port(a))
    }

    /// Whether Raft messages between two hosts wait in a long queue, in either direction.
    pub(crate) fn has_raft_backlog(&self, a: HostId, b: HostId) -> bool {
        [(a, b), (b, a)].into_iter().any(|(from, to)| {
            self.host(from).manager.as_ref().is_some_and(|manager| manager.send_queues.has_backlog(to, self.now()))
        })
    }

    /// The leader that a member follows over a link that is too slow for writes. Its late heartbeats still keep the
    /// member from voting for another.
    pub(crate) fn distant_leader(&self, member: &Host) -> Option<&Host> {
        let leader = self.host(member.manager.as_ref()?.leader_host(member.id)?);
        if self.raft_link(member.id, leader.id) != RaftLink::Late {
            return None;
        }
        let leads = leader.manager.as_ref()?.raft.role() == Role::Leader && !leader.is_paused();
        (leads && self.raft_ports_are_open(member.id, leader.id)).then_some(leader)
    }

    pub(crate) fn quorum(&self) -> Quorum {
        self.quorum_of(&self.raft_members())
    }

    /// Whether too few managers have working connections for an election, until TCP retransmits.
    pub(crate) fn election_waits_for_tcp(&self) -> bool {
        let (members, backoffs) = (self.raft_members(), self.tcp_backoffs());
        let up = || members.iter().filter(|member| member.is_up()).map(|member| member.host.id);
        let works = |a, b| {
            a == b || self.raft_connected(a, b) && !backoffs.iter().any(|wait| wait.involves(a) && wait.involves(b))
        };
        let needed = Quorum::majority_of(members.len());
        !backoffs.is_empty() && up().all(|from| up().filter(|to| works(from, *to)).count() < needed)
    }

    /// [`Self::quorum`] for a caller that already has the [`Self::raft_members`].
    pub(crate) fn quorum_of(&self, members: &[RaftMember<'_>]) -> Quorum {
        let mut up = members.to_vec();
        up.retain(|member| {
            (member.is_up() && self.distant_leader(member.host).is_none()) || self.is_about_to_join(*member)
        });
        // The response that a joining member awaits lists its peers.
        let knows = |a: RaftMember<'_>, b: RaftMember<'_>| a.log == MemberLog::Awaited || a.knows(b);
        let cooperate = |a: RaftMember<'_>, b: RaftMember<'_>| {
            knows(a, b) && knows(b, a) && self.raft_connected(a.host.id, b.host.id)
        };
        let reachable = up.iter().map(|from| up.iter().filter(|to| cooperate(*from, **to)).count()).max();
        Quorum { reachable: reachable.unwrap_or(0), total: members.len() }
    }
}
