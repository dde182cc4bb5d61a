//! Failure detection: when an observer suspects an unresponsive peer, declares it failed and gets its records again.
//!
//! Source: networking.md §2.4, §2.5, §8.1.

use super::probing::suspicion_times;
use super::{Connectivity, Node, Observer, Progress, Spread, Step, Timer, Watch};
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::swarm::networkdb::gossip::timing::GOSSIP_TO_THE_DEAD;
use crate::swarm::object::NetworkKey;
use std::ops::Range;

/// When the changes arrive that were missed while a peer was unreachable.
const CATCH_UP: Range<Duration> = Duration::from_secs(1)..Duration::from_secs(4);
/// When a failed peer's records return, if the reconnection brings them.
const PROMPT_RETURN: Range<Duration> = Duration::from_millis(200)..Duration::from_secs(2);
/// When they return otherwise, with a periodic push/pull and then a bulk sync.
const LATE_RETURN: Range<Duration> = Duration::from_secs(12)..Duration::from_secs(41);
/// How many observers got them late, and how many were measured.
const LATE_OBSERVERS: (u64, u64) = (14, 54);
/// An unresponsive node is suspected after this delay plus up to a second.
const PROBE_DELAY: Duration = Duration::from_millis(1_600);
/// Suspicion timeout with zero, one and two confirmations.
const SUSPICION_TIMEOUTS: [Duration; 3] =
    [Duration::from_secs(24), Duration::from_millis(11_400), Duration::from_secs(4)];
/// With fewer nodes than this, memberlist expects no confirmations and uses the shortest timeout.
const MIN_CONFIRMING_SWARM: usize = 4;
/// Time until an isolated node without records is removed from the other nodes' peer lists.
const DETECTION_DELAY: Duration = Duration::from_secs(6);
/// Time until an isolated node removes the peers without records from its peer lists.
const ISOLATED_DELAY: Duration = Duration::from_secs(30);

impl Spread {
    /// Starts suspecting unreachable peers, and reconnects to those that have recovered.
    pub(crate) fn connectivity_changed(&mut self, links: &dyn Connectivity, step: &mut Step) {
        self.find_isolated(links, step);
        if self.is_large() {
            self.split_groups(links, step);
        }
        for host in self.hosts.clone() {
            if !self.node(host).peers.is_empty() && links.is_up(host) {
                self.examine(Observer::Node(host), links, step);
            }
        }
        for group in 0..self.groups.len() {
            self.examine(Observer::Group(group), links, step);
        }
        self.unexamined = false;
        self.request_merge(step);
    }

    /// The live nodes on a network, according to `host`.
    pub(crate) fn peers(&self, host: HostId, network: NetworkKey, now: Time) -> Vec<HostId> {
        if self.hosts.binary_search(&host).is_err() {
            return Vec::new();
        }
        let observer = self.group_of(host).map_or(Observer::Node(host), Observer::Group);
        let isolated_for = |node: &Node, time| node.isolated.is_some_and(|since| now - since >= time);
        let has_lost_all = isolated_for(self.node(host), ISOLATED_DELAY) && !self.node(host).probes_out;
        let is_live = |peer: &HostId| match self.progress(observer, *peer) {
            _ if *peer == host => true,
            Some(progress) => !progress.failed,
            None => !isolated_for(self.node(*peer), DETECTION_DELAY) && !has_lost_all,
        };
        let has_joined = |peer: &HostId| self.same_cluster(host, *peer) && self.node(*peer).networks.contains(&network);
        self.hosts.iter().copied().filter(has_joined).filter(is_live).collect()
    }

    /// Whether two nodes can gossip directly or through a third node.
    pub(super) fn can_reach(&self, a: HostId, b: HostId, links: &dyn Connectivity) -> bool {
        let connects = |a, b| self.same_cluster(a, b) && links.connects(a, b);
        if connects(a, b) {
            return true;
        }
        let mut relays = self.direct.iter().chain(self.groups.iter().map(|group| &group.members[0]));
        links.is_up(a) && links.is_up(b) && relays.any(|relay| connects(a, *relay) && connects(*relay, b))
    }

    pub(super) fn declare_failed(&mut self, peer: HostId, observer: Observer, step: &mut Step) {
        let progress = self.progress_mut(observer, peer);
        (progress.suspected, progress.failed) = (None, true);
        self.emit(observer, vec![Watch::Lost(peer)], step);
    }

    fn find_isolated(&mut self, links: &dyn Connectivity, step: &Step) {
        if self.hosts.len() < 2 {
            return;
        }
        for at in 0..self.hosts.len() {
            let host = self.hosts[at];
            // The next host is usually on the same side of a partition.
            let mut others = self.hosts[at + 1..].iter().chain(&self.hosts[..at]);
            let is_reachable = links.is_up(host) && others.any(|other| links.connects(host, *other));
            if is_reachable == self.node(host).isolated.is_some() {
                self.node_mut(host).isolated = (!is_reachable).then_some(step.now);
            }
            let is_cut_off = !is_reachable && links.is_up(host);
            let probes_out = is_cut_off && self.hosts.iter().any(|peer| self.can_probe(host, *peer, links, step));
            if probes_out != self.node(host).probes_out {
                self.node_mut(host).probes_out = probes_out;
            }
        }
    }

    fn can_probe(&self, host: HostId, peer: HostId, links: &dyn Connectivity, step: &Step) -> bool {
        step.rules.probes_are_one_way && host != peer && self.same_cluster(host, peer) && links.can_probe(host, peer)
    }

    fn examine(&mut self, observer: Observer, links: &dyn Connectivity, step: &mut Step) {
        let host = self.representative(observer);
        let is_isolated = self.node(host).isolated.is_some();
        let mut silent = Vec::new();
        for at in 0..self.hosts.len() {
            let peer = self.hosts[at];
            let Some(progress) = self.progress(observer, peer) else { continue };
            let is_reachable = !is_isolated && self.can_reach(host, peer, links);
            if is_reachable || self.can_probe(host, peer, links, step) {
                let was_suspected = progress.suspected.is_some();
                if was_suspected {
                    self.progress_mut(observer, peer).suspected = None;
                }
                if progress.failed || progress.missed || was_suspected && progress.version < self.node(peer).version() {
                    self.progress_mut(observer, peer).missed = true;
                    if is_reachable {
                        let delay = return_delay(host, progress, step);
                        self.schedule(peer, observer, delay.start, delay.end - delay.start, step);
                    }
                }
                continue;
            }
            // Restart the suspicion if a node was paused at its deadline. A group's overdue suspicion expires in the
            // next round.
            let is_running = |(_, deadline)| deadline >= step.now || matches!(observer, Observer::Group(_));
            if !progress.failed && !progress.suspected.is_some_and(is_running) {
                silent.push(peer);
            }
        }
        if !silent.is_empty() {
            self.suspect(observer, &silent, links, step);
        }
    }

    /// Starts the suspicions of peers that have fallen silent.
    fn suspect(&mut self, observer: Observer, peers: &[HostId], links: &dyn Connectivity, step: &mut Step) {
        let host = self.representative(observer);
        let now = step.now;
        let confirmations = self.confirmations(host, links);
        let backlogs = match confirmations {
            0 => self.probe_backlogs(observer, peers, links, step),
            _ => vec![Duration::ZERO; peers.len()],
        };
        for (&peer, backlog) in peers.iter().zip(backlogs) {
            let key = step.seed.key("gossip.silence", &(host, peer, now.nanos()));
            let probe = PROBE_DELAY + Duration::from_nanos(key.below(0, 1_000_000_000) as i64);
            let deadline = now + probe + SUSPICION_TIMEOUTS[confirmations] + backlog;
            let refutes_until = self.refutes_until(host, peer, deadline, links, step);
            let progress = self.progress_mut(observer, peer);
            progress.suspected = Some((now, deadline));
            progress.refutes_until = refutes_until;
            self.set_timer(observer, deadline, Timer::Suspicion { host, peer, since: now }, step);
        }
    }

    /// How long each of `peers` waits for its probe by an isolated observer, which also probes the peers without records.
    fn probe_backlogs(
        &self,
        observer: Observer,
        peers: &[HostId],
        links: &dyn Connectivity,
        step: &Step,
    ) -> Vec<Duration> {
        if !step.rules.suspicions_overlap {
            return (0..peers.len() as i64).map(|earlier| ISOLATED_DELAY * earlier).collect();
        }
        let host = self.representative(observer);
        let is_member = |peer: &HostId| {
            let has_failed = self.progress(observer, *peer).is_some_and(|progress| progress.failed);
            *peer != host && self.same_cluster(host, *peer) && !self.node(*peer).left && !has_failed
        };
        let members = self.hosts.iter().copied().filter(is_member);
        let silent = members.filter(|peer| !self.can_probe(host, *peer, links, step)).collect();
        let rng = step.seed.stream("gossip.probes", &(host, step.now.nanos()));
        let times = suspicion_times(silent, SUSPICION_TIMEOUTS[0], rng);
        peers.iter().map(|peer| times.get(peer).copied().unwrap_or_default()).collect()
    }

    /// Until when a peer that `host` declares failed at `deadline` would have to refute that: until memberlist has
    /// forgotten the failure on both sides. `None` for a peer that is off or paused, whose records return promptly.
    fn refutes_until(
        &self,
        host: HostId,
        peer: HostId,
        deadline: Time,
        links: &dyn Connectivity,
        step: &Step,
    ) -> Option<Time> {
        if !links.is_up(peer) {
            return None;
        }
        if self.can_probe(peer, host, links, step) {
            return Some(Time::MAX);
        }
        let mut last_failure = deadline;
        if self.node(peer).isolated.is_some() && self.hosts.len() >= MIN_CONFIRMING_SWARM {
            last_failure = deadline.max(step.now + PROBE_DELAY + SUSPICION_TIMEOUTS[0]);
        }
        Some(last_failure + GOSSIP_TO_THE_DEAD)
    }

    /// Number of nodes that confirm a host's suspicions, up to two.
    fn confirmations(&self, host: HostId, links: &dyn Connectivity) -> usize {
        if self.hosts.len() < MIN_CONFIRMING_SWARM {
            return 2;
        }
        self.hosts.iter().filter(|other| **other != host && self.can_reach(host, **other, links)).take(2).count()
    }
}

/// The range of times after which `host` gets the records of a peer that is reachable again.
///
/// NetworkDB deletes a failed peer's network memberships, and drops its records until it has them again. An observer that
/// learns of the return from the peer's refutation stops reconnecting, and may be left without them.
fn return_delay(host: HostId, progress: Progress, step: &Step) -> Range<Duration> {
    if !progress.failed || !step.rules.records_return_by_sync {
        return CATCH_UP;
    }
    let must_refute = progress.refutes_until.is_some_and(|until| step.now < until);
    let (late, observers) = LATE_OBSERVERS;
    let loses_race = step.seed.key("gossip.return", &(host, step.now.nanos())).below(0, observers) < late;
    if must_refute && loses_race { LATE_RETURN } else { PROMPT_RETURN }
}
