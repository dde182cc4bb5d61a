//! The default model of gossip: records reach other nodes after the delays measured on real swarms.
//!
//! Instead of exchanging packets, it computes which nodes can reach each other, directly or through a third node. A
//! change arrives within 200 ms. An unresponsive node is declared failed after about six seconds (much later by an
//! observer that gets no confirmations), and its records are deleted. They return within seconds of its recovery, or with
//! a later synchronisation. An idle swarm causes no events.
//!
//! [`Spread`] is a state machine. It takes nodes' updates, timers and connectivity changes, and returns timers and the
//! events that NetworkDB's watchers would get. In a large swarm, nodes with the same connectivity form groups that share
//! one copy of the tables.
//!
//! A node whose inbound port 7946 is blocked gets no changes, but keeps its view, because its own probes succeed.
//!
//! Source: networking.md §2, §8.1.

mod detection;
mod group;
mod probing;

use super::record::{Record, RecordKey};
use super::view::SharedTables;
use crate::engine::{Duration, Seed, Time};
use crate::net::HostId;
use crate::swarm::object::{Id, NetworkKey};
use crate::swarm::rules::Rules;
use group::{Class, Group};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// Maximum delay of a change.
const TICK: Duration = Duration::from_millis(200);
/// The bulk sync after joining a network takes one to two times this.
const BULK_SYNC: Duration = Duration::from_millis(2);
/// Length of a node's change log. An observer that is further behind gets all records again.
const LOG_LENGTH: usize = 1_000;

/// A watch event: a change to another node's records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Watch {
    /// A record was created or updated.
    Put(RecordKey, Record),
    /// A record was deleted.
    Removed(RecordKey),
    /// Invalidates all records of a node that has failed or is about to resend them.
    Lost(HostId),
}

/// A local change that a node gossips to its peers.
#[derive(Clone, Debug)]
pub(crate) enum Update {
    Join(NetworkKey),
    Leave(NetworkKey),
    Put(RecordKey, Record),
    Delete(RecordKey),
    /// The daemon stops cleanly or restarts, without networks or records.
    Reset,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Timer {
    /// The changes of one node reach another.
    Deliver { from: HostId, to: HostId },
    /// The suspicion timeout of `host` for `peer` expires.
    Suspicion { host: HostId, peer: HostId, since: Time },
    /// A round, in which groups process their due deliveries and timeouts.
    Round,
}

/// The context and outputs of one step.
pub(crate) struct Step {
    now: Time,
    seed: Seed,
    rules: Rules,
    pub(crate) timers: Vec<(Time, Timer)>,
    /// Changes for single nodes to apply.
    pub(crate) watches: Vec<(HostId, Vec<Watch>)>,
    /// Tables for the members of a group to adopt.
    pub(crate) shared: Vec<(Arc<Vec<HostId>>, Arc<SharedTables>)>,
}

impl Step {
    pub(crate) fn new(now: Time, seed: Seed, rules: Rules) -> Self {
        Self { now, seed, rules, timers: Vec::new(), watches: Vec::new(), shared: Vec::new() }
    }
}

/// Which nodes can gossip with each other right now.
pub(crate) trait Connectivity {
    /// Whether the host's daemon runs and is not paused.
    fn is_up(&self, host: HostId) -> bool;
    /// Whether two daemons are up, can reach each other and share a gossip key.
    fn connects(&self, a: HostId, b: HostId) -> bool;
    /// Whether `from` can probe `to` over TCP, which needs only the gossip port of `to`.
    fn can_probe(&self, from: HostId, to: HostId) -> bool;
    /// A class for each host. Two hosts of one class connect to the same hosts, unless one of them connects to none.
    fn classes(&self) -> Vec<Class>;
}

/// The gossip state of all nodes.
#[derive(Clone, Debug, Default)]
pub struct Spread {
    /// Indexed by host.
    nodes: Vec<Arc<Node>>,
    /// The hosts that have ever joined a network, sorted.
    hosts: Vec<HostId>,
    /// The nodes in [`Mode::Direct`].
    direct: BTreeSet<HostId>,
    groups: Vec<Group>,
    /// The class of each host at the last connectivity change. Empty in a small swarm.
    classes: Vec<Class>,
    /// Times of the pending [`Timer::Round`]s.
    rounds: BTreeSet<Time>,
    /// Some node is in [`Mode::Joining`].
    has_joiners: bool,
    /// Some observer tracks a peer that failure detection has not examined yet.
    unexamined: bool,
}

#[derive(Clone, Debug, Default)]
struct Node {
    /// The swarm whose networks it joined last. Each swarm has its own gossip keys and network keys.
    cluster: Option<Id>,
    networks: BTreeSet<NetworkKey>,
    records: BTreeMap<RecordKey, Record>,
    /// The keys of the latest changes, oldest first.
    log: VecDeque<RecordKey>,
    /// Number of changes dropped from the log.
    compacted: u64,
    mode: Mode,
    /// Empty in [`Mode::Grouped`].
    peers: Peers,
    /// The node has left gracefully. Its last changes are still delivered.
    left: bool,
    /// The time since which no other node can reach it.
    isolated: Option<Time>,
    /// It is isolated, but its own probes succeed, so it keeps its peers.
    probes_out: bool,
}

/// How a node receives changes. In a small swarm all nodes are `Direct`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Mode {
    /// By a timer for each peer.
    Direct,
    /// Through its group.
    Grouped,
    /// Not at all, because it is down or isolated. It catches up when it returns.
    #[default]
    Suspended,
    /// Undecided until the next round.
    Joining,
}

/// A receiver of changes.
#[derive(Clone, Copy, Debug)]
enum Observer {
    Node(HostId),
    Group(usize),
}

/// An observer's replication progress for each tracked peer, indexed by host.
type Peers = Vec<Option<Progress>>;

#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    /// Number of the peer's changes that have arrived.
    version: u64,
    /// When the pending delivery arrives.
    due: Option<Time>,
    /// The next delivery includes all records.
    bulk: bool,
    /// A delivery was lost.
    missed: bool,
    /// Start and deadline of the current suspicion.
    suspected: Option<(Time, Time)>,
    failed: bool,
    /// A failed peer that returns before this time must refute its failure, which races with its records.
    refutes_until: Option<Time>,
}

impl Node {
    fn version(&self) -> u64 {
        self.compacted + self.log.len() as u64
    }

    fn has_records_on(&self, networks: &BTreeSet<NetworkKey>) -> bool {
        let has_records = |&network: &NetworkKey| {
            let first = RecordKey::first_of(network);
            self.records.range(first..).next().is_some_and(|(key, _)| key.network == network)
        };
        !self.records.is_empty() && networks.iter().any(has_records)
    }

    /// The changes that bring an observer of this node, `host`, up to date.
    fn changes_since(&self, host: HostId, progress: Progress) -> Vec<Watch> {
        let mut changes = Vec::new();
        let seen = progress.version.checked_sub(self.compacted);
        if seen.is_none() && !progress.failed {
            changes.push(Watch::Lost(host));
        }
        if seen.is_none() || progress.bulk || progress.failed {
            changes.extend(self.records.iter().map(|(key, record)| Watch::Put(*key, record.clone())));
        }
        if let Some(seen) = seen {
            changes.extend(self.log.range(seen as usize..).map(|key| match self.records.get(key) {
                Some(record) => Watch::Put(*key, record.clone()),
                None => Watch::Removed(*key),
            }));
        }
        changes
    }
}

impl Spread {
    /// Records which swarm a node is in, before it joins a network.
    pub(crate) fn set_cluster(&mut self, host: HostId, cluster: Id) {
        self.nodes.resize_with(self.nodes.len().max(host.index() + 1), Arc::default);
        self.node_mut(host).cluster = Some(cluster);
    }

    fn same_cluster(&self, a: HostId, b: HostId) -> bool {
        self.node(a).cluster == self.node(b).cluster
    }

    /// Records a node's update and schedules its delivery. Outputs only timers.
    pub(crate) fn update(&mut self, host: HostId, update: Update, step: &mut Step) {
        if let Err(at) = self.hosts.binary_search(&host) {
            if !matches!(update, Update::Join(_)) {
                return;
            }
            self.hosts.insert(at, host);
            self.nodes.resize_with(self.nodes.len().max(host.index() + 1), Arc::default);
            // Treat a new node like a restarted one, so that `join` assigns its mode.
            self.node_mut(host).left = true;
        }
        let node = self.node_mut(host);
        match update {
            Update::Join(network) => self.join(host, network, step),
            Update::Leave(network) => {
                node.networks.remove(&network);
                let keys: Vec<_> = node.records.keys().copied().filter(|key| key.network == network).collect();
                for key in keys {
                    self.update(host, Update::Delete(key), step);
                }
            }
            Update::Put(key, record) => {
                node.records.insert(key, record);
                self.announce(key, step);
            }
            Update::Delete(key) => {
                if node.records.remove(&key).is_some() {
                    self.announce(key, step);
                }
            }
            Update::Reset => {
                (node.networks, node.peers, node.left) = (BTreeSet::new(), Peers::new(), true);
                let records = std::mem::take(&mut node.records);
                if self.is_large() {
                    self.leave_group(host);
                }
                for key in records.into_keys() {
                    self.announce(key, step);
                }
            }
        }
    }

    /// Handles a timer that has expired.
    pub(crate) fn expire(&mut self, timer: Timer, links: &dyn Connectivity, step: &mut Step) {
        match timer {
            Timer::Round => return self.round(links, step),
            Timer::Deliver { from, to } => {
                if !self.deliver(from, Observer::Node(to), links, step) && self.unexamined {
                    self.connectivity_changed(links, step);
                }
            }
            Timer::Suspicion { host, peer, since } => {
                let suspected = self.progress(Observer::Node(host), peer).and_then(|progress| progress.suspected);
                if links.is_up(host) && suspected.is_some_and(|(start, _)| start == since) {
                    self.declare_failed(peer, Observer::Node(host), step);
                }
            }
        }
        self.request_merge(step);
    }

    fn join(&mut self, host: HostId, network: NetworkKey, step: &mut Step) {
        let node = self.node_mut(host);
        node.networks.insert(network);
        if std::mem::take(&mut node.left) {
            self.set_mode(host, if self.is_large() { Mode::Joining } else { Mode::Direct });
        }
        let networks = BTreeSet::from([network]);
        match self.node(host).mode {
            Mode::Direct | Mode::Suspended => self.bulk_sync(host, &networks, step),
            Mode::Grouped => {}
            Mode::Joining => {
                self.has_joiners = true;
                let is_urgent = self.nodes.iter().any(|node| node.has_records_on(&networks));
                self.request_round(step.now, if is_urgent { BULK_SYNC * 2 } else { TICK }, step);
            }
        }
    }

    /// Requests all records of some networks from their owners.
    fn bulk_sync(&mut self, host: HostId, networks: &BTreeSet<NetworkKey>, step: &mut Step) {
        for peer in self.hosts.clone() {
            if peer != host && self.same_cluster(host, peer) && self.node(peer).has_records_on(networks) {
                self.progress_mut(Observer::Node(host), peer).bulk = true;
                self.schedule(peer, Observer::Node(host), BULK_SYNC, BULK_SYNC, step);
            }
        }
    }

    /// Logs a change and schedules its delivery.
    fn announce(&mut self, key: RecordKey, step: &mut Step) {
        let owner = key.endpoint.host;
        let node = self.node_mut(owner);
        node.log.push_back(key);
        if node.log.len() > LOG_LENGTH {
            node.log.pop_front();
            node.compacted += 1;
        }
        let skips_unreachable = !node.left && self.is_large();
        let is_subscriber = |host: &HostId| *host != owner && self.node(*host).networks.contains(&key.network);
        let nodes: Vec<_> = self.direct.iter().copied().filter(is_subscriber).map(Observer::Node).collect();
        for observer in nodes.into_iter().chain((0..self.groups.len()).map(Observer::Group)) {
            if !self.same_cluster(self.representative(observer), owner) {
                continue;
            }
            let progress = self.progress_mut(observer, owner);
            if skips_unreachable && (progress.failed || progress.suspected.is_some()) {
                progress.missed = true;
            } else if let Observer::Node(_) = observer {
                self.schedule(owner, observer, Duration::ZERO, TICK, step);
            } else if progress.due.is_none() {
                // The next round must include this change, or its owner would adopt tables without it.
                progress.due = Some(step.now);
                self.request_round(step.now, TICK, step);
            }
        }
    }

    /// Schedules a delivery after `min_delay` plus up to `jitter`, unless one is pending.
    fn schedule(&mut self, from: HostId, observer: Observer, min_delay: Duration, jitter: Duration, step: &mut Step) {
        let to = self.representative(observer);
        let progress = self.progress_mut(observer, from);
        if progress.due.is_none() {
            let key = step.seed.key("gossip.news", &(from, to, step.now.nanos()));
            let at = step.now + min_delay + Duration::from_nanos(key.below(0, jitter.as_nanos().unsigned_abs()) as i64);
            progress.due = Some(at);
            self.set_timer(observer, at, Timer::Deliver { from, to }, step);
        }
    }

    fn set_timer(&mut self, observer: Observer, at: Time, timer: Timer, step: &mut Step) {
        match observer {
            Observer::Node(_) => step.timers.push((at, timer)),
            Observer::Group(_) => self.request_round(at, TICK, step),
        }
    }

    /// Delivers a peer's changes. Returns false if they were lost.
    fn deliver(&mut self, from: HostId, observer: Observer, links: &dyn Connectivity, step: &mut Step) -> bool {
        let Some(progress) = self.progress(observer, from) else { return true };
        let (source, to) = (self.node(from), self.representative(observer));
        let arrives = if source.left { links.is_up(to) } else { self.can_reach(to, from, links) };
        if !arrives {
            *self.progress_mut(observer, from) = Progress { due: None, missed: true, ..progress };
            return false;
        }
        let (changes, version, left) = (source.changes_since(from, progress), source.version(), source.left);
        self.unexamined |= left;
        *self.progress_mut(observer, from) = Progress { version, ..Progress::default() };
        self.emit(observer, changes, step);
        true
    }

    fn emit(&mut self, observer: Observer, changes: Vec<Watch>, step: &mut Step) {
        match observer {
            _ if changes.is_empty() => {}
            Observer::Node(host) => step.watches.push((host, changes)),
            Observer::Group(group) => self.groups[group].apply(&changes, step.now),
        }
    }

    fn node(&self, host: HostId) -> &Node {
        &self.nodes[host.index()]
    }

    fn node_mut(&mut self, host: HostId) -> &mut Node {
        Arc::make_mut(&mut self.nodes[host.index()])
    }

    fn set_mode(&mut self, host: HostId, mode: Mode) {
        self.node_mut(host).mode = mode;
        if mode == Mode::Direct {
            self.direct.insert(host);
        } else {
            self.direct.remove(&host);
        }
    }

    /// The host whose connectivity and randomness an observer uses.
    fn representative(&self, observer: Observer) -> HostId {
        match observer {
            Observer::Node(host) => host,
            Observer::Group(group) => self.groups[group].members[0],
        }
    }

    fn peers_of(&self, observer: Observer) -> &[Option<Progress>] {
        match observer {
            Observer::Node(host) => self.nodes.get(host.index()).map_or(&[], |node| &node.peers),
            Observer::Group(group) => &self.groups[group].peers,
        }
    }

    fn progress(&self, observer: Observer, peer: HostId) -> Option<Progress> {
        *self.peers_of(observer).get(peer.index())?
    }

    /// An observer's progress for a peer, created on first use.
    fn progress_mut(&mut self, observer: Observer, peer: HostId) -> &mut Progress {
        let peers = match observer {
            Observer::Node(host) => &mut Arc::make_mut(&mut self.nodes[host.index()]).peers,
            Observer::Group(group) => Arc::make_mut(&mut self.groups[group].peers),
        };
        if peers.len() <= peer.index() {
            peers.resize(peer.index() + 1, None);
        }
        self.unexamined |= peers[peer.index()].is_none();
        peers[peer.index()].get_or_insert_default()
    }
}
