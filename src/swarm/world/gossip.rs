//! Connects hosts to the gossip model: passes updates in, and applies its timers and table changes.

use super::event::Event;
use super::{DaemonState, Env, Host, World};
use crate::engine::{Duration, Time};
use crate::net::{Datagram, EPHEMERAL, HostId, HostState, Net, Quality, Transit};
use crate::swarm::daemon::publisher::{Publisher, SANDBOX_TEARDOWN_DELAY};
use crate::swarm::network::{GOSSIP_PORT, NetworkTimer, SandboxEvent};
use crate::swarm::networkdb::gossip::plane::{Event as Gossiped, GossipContext};
use crate::swarm::networkdb::gossip::timing::DIAL_TIMEOUT;
use crate::swarm::networkdb::gossip::{Gossip, Peer, Transport};
use crate::swarm::networkdb::keys::{KeyChecks, generation};
use crate::swarm::networkdb::packets::Packets;
use crate::swarm::networkdb::record::Record;
use crate::swarm::networkdb::spread::{Connectivity, Spread, Step, Timer, Update, Watch};
use crate::swarm::object::{ContainerId, NetworkKey};
use crate::swarm::settings::Settings;
use std::sync::Arc;

/// The network control plane of a world.
#[derive(Clone, Debug, Default)]
pub(super) struct NetworkPlane {
    spread: Spread,
    /// Replaces `spread` if the settings select the packet-level model.
    packets: Option<Box<Packets>>,
    key_checks: KeyChecks,
    /// The time of the last update or fault, until the convergence check has run.
    pub(super) last_change: Option<Time>,
    /// Whether that check has already found a mismatch since then.
    pub(super) has_diverged: bool,
}

impl NetworkPlane {
    pub(super) fn new(settings: &Settings) -> Self {
        Self { packets: settings.gossip.map(|fidelity| Box::new(Packets::new(fidelity))), ..Self::default() }
    }

    /// Starts the quiet period of the convergence check.
    fn record_change(&mut self, now: Time) {
        self.last_change = Some(now);
        self.has_diverged = false;
    }

    /// The live nodes on a network, according to `observer`.
    pub(super) fn peers(&self, observer: HostId, network: NetworkKey, now: Time) -> Vec<HostId> {
        match &self.packets {
            Some(packets) => packets.peers(observer, network),
            None => self.spread.peers(observer, network, now),
        }
    }
}

struct Links<'a> {
    hosts: &'a [Arc<Host>],
    net: &'a Net,
}

impl Links<'_> {
    /// Whether both daemons are up, share a gossip key, and hear enough of each other.
    fn are_peers(&self, a: HostId, b: HostId) -> bool {
        self.is_up(a)
            && self.is_up(b)
            && self.net.carries_gossip(a, b)
            && self.hosts[a.index()].understands(&self.hosts[b.index()])
    }
}

impl Connectivity for Links<'_> {
    fn is_up(&self, host: HostId) -> bool {
        let host = &self.hosts[host.index()];
        host.daemon == DaemonState::Running && !host.is_paused()
    }

    fn connects(&self, a: HostId, b: HostId) -> bool {
        let open = self.net.passable(a, b, GOSSIP_PORT) && self.net.passable(b, a, GOSSIP_PORT);
        open && self.are_peers(a, b)
    }

    fn can_probe(&self, from: HostId, to: HostId) -> bool {
        let open = self.net.passable(from, to, GOSSIP_PORT) && self.net.passable(to, from, EPHEMERAL);
        open && self.are_peers(from, to)
    }

    fn classes(&self) -> Vec<(usize, i64)> {
        let sides = self.net.sides_without(Quality::NearlyDead);
        sides.into_iter().zip(self.hosts).map(|(side, host)| (side, host.keys())).collect()
    }
}

impl GossipContext<Record> for Env {
    fn now(&self) -> Time {
        self.kernel.now()
    }

    fn schedule(&mut self, at: Time, event: Gossiped<Record>) {
        self.kernel.schedule(at, Event::Gossip(Some(Arc::new(event))));
    }

    fn carry(&mut self, from: u16, to: u16, transport: Transport, after: Duration) -> Option<Time> {
        let (now, from, to) = (self.kernel.now(), HostId(from), HostId(to));
        let arrival = match transport {
            Transport::Datagram => match self.net.datagram(now, from, to, GOSSIP_PORT) {
                Datagram::Arrives(at) | Datagram::Twice(at, _) => Some(at),
                Datagram::Lost => None,
            },
            // A TCP connection needs both directions to be open.
            Transport::Stream if !self.net.passable(to, from, EPHEMERAL) => None,
            Transport::Stream => match self.net.lone_segment(now, from, to, GOSSIP_PORT, DIAL_TIMEOUT) {
                Transit::Arrives(at) => Some(at),
                Transit::Vanishes => None,
            },
        }?;
        Some(arrival + after)
    }

    fn reach(&self, a: u16, b: u16) -> bool {
        let (a, b) = (HostId(a), HostId(b));
        let lossless = |a, b| self.net.passable(a, b, GOSSIP_PORT) && !self.net.link(a, b).is_lossy();
        lossless(a, b) && lossless(b, a)
    }

    fn refuses(&self, host: u16) -> bool {
        self.net.blocked_out().any(|rule| rule == (HostId(host), GOSSIP_PORT))
    }

    fn runs(&self, host: u16) -> bool {
        self.net.host(HostId(host)) == HostState::Up
    }
}

impl Env {
    /// Schedules the key checks for a node that has gone Down and will miss key rotations.
    pub(super) fn schedule_key_checks(&mut self) {
        for at in self.gossip.key_checks.node_down(self.kernel.now(), self.settings.heartbeat_period) {
            self.kernel.schedule(at, Event::KeyCheck);
        }
    }

    /// Schedules a key check, if needed, after a node has registered and received the current keys.
    pub(in crate::swarm) fn keys_received(&mut self) {
        if self.gossip.key_checks.node_registered(self.kernel.now()) {
            self.kernel.schedule_in(Duration::ZERO, Event::KeyCheck);
        }
    }

    fn set_gossip_timers(&mut self, timers: Vec<(Time, Timer)>) {
        for (at, timer) in timers {
            let event = match timer {
                Timer::Deliver { from, to } => Event::GossipDelivery { from, to },
                Timer::Suspicion { host, peer, since } => Event::SuspicionTimeout { host, peer, since },
                Timer::Round => Event::Gossip(None),
            };
            self.kernel.schedule(at, event);
        }
    }
}

impl Host {
    /// The generation of the node's gossip keys: the number of rotations before its last contact with a manager.
    pub fn keys(&self) -> i64 {
        let last_contact = self.agent.as_ref().map(|agent| agent.heard);
        generation(last_contact.unwrap_or_default().max(self.engine.provision.keys_of))
    }

    /// Whether two nodes have a gossip key in common.
    pub fn understands(&self, other: &Self) -> bool {
        (self.keys() - other.keys()).abs() <= 1
    }

    pub(super) fn on_sandbox_event(&mut self, container: ContainerId, event: SandboxEvent, env: &mut Env) {
        if event == SandboxEvent::Ended {
            env.kernel.schedule_in(
                SANDBOX_TEARDOWN_DELAY,
                Event::Network(self.id, self.boot, NetworkTimer::Leave(container)),
            );
            self.standalone_exited(container, env);
        } else {
            self.publish(env, &|publisher| publisher.container(container, event));
        }
    }

    pub(super) fn on_network_timer(&mut self, timer: NetworkTimer, env: &mut Env) {
        match timer {
            NetworkTimer::Leave(container) => {
                self.publish(env, &|publisher| publisher.container(container, SandboxEvent::Ended))
            }
            NetworkTimer::CleanUp => {
                self.network = Arc::default();
                env.changes.network += 1;
            }
        }
    }

    pub(super) fn follow_networks(&mut self, env: &mut Env) {
        if self.daemon == DaemonState::Running {
            self.publish(env, &|publisher| publisher.sync_networks());
        }
    }

    /// Empties the node's tables when its daemon starts, stops cleanly or leaves the swarm.
    pub(in crate::swarm) fn reset_networks(&mut self, env: &mut Env) {
        self.network = Arc::default();
        self.announce(Update::Reset, env);
    }

    fn publish(&mut self, env: &mut Env, f: &dyn Fn(&mut Publisher<'_>)) {
        let (host, now) = (self.id, env.kernel.now());
        let mut publisher = Publisher { host, engine: &self.engine, view: &mut self.network, now, updates: Vec::new() };
        f(&mut publisher);
        for update in publisher.updates {
            self.announce(update, env);
        }
    }

    fn announce(&mut self, update: Update, env: &mut Env) {
        let (host, now) = (self.id, env.kernel.now());
        env.changes.network += 1;
        env.gossip.record_change(now);
        if let Some(mut packets) = env.gossip.packets.take() {
            // NetworkDB belongs to the daemon: it keeps its identity and its tables when the swarm node restarts.
            if matches!(update, Update::Join(_)) && packets.gossip(host.0).is_none_or(Gossip::is_leaving) {
                let me = Peer { host: host.0, start: env.boots[host.index()] };
                let managers = self.disk.node.iter().flat_map(|node| &node.managers).map(|(_, host)| host.0).collect();
                let rng = env.seed.stream("gossip", &(host, me.start));
                packets.start(env, me, managers, rng);
            }
            packets.update(env, host, update);
            env.gossip.packets = Some(packets);
            // Other hosts cannot be changed during this host's step.
            env.kernel.schedule_in(Duration::ZERO, Event::Gossip(None));
            return;
        }
        if let (Update::Join(_), Some(cluster)) = (&update, self.cluster_id()) {
            env.gossip.spread.set_cluster(host, cluster);
        }
        if let Update::Join(network) = update
            && let Some(shared) = env.gossip.spread.shared_tables(host)
        {
            Arc::make_mut(&mut self.network).bulk_sync(network, shared, host, env.seed, now);
        }
        let mut step = Step::new(now, env.seed, env.rules);
        env.gossip.spread.update(host, update, &mut step);
        env.set_gossip_timers(step.timers);
    }
}

impl World {
    pub(super) fn gossip_timer(&mut self, timer: Timer) {
        self.step_spread(&|spread, links, step| spread.expire(timer, links, step));
    }

    /// Handles [`Event::Gossip`].
    pub(super) fn handle_gossip_event(&mut self, event: Option<Arc<Gossiped<Record>>>) {
        let Some(mut packets) = self.env.gossip.packets.take() else { return self.gossip_timer(Timer::Round) };
        if let Some(event) = event {
            packets.handle(&mut self.env, Arc::unwrap_or_clone(event));
        }
        for (host, watch) in packets.watches() {
            if self.host(host).daemon == DaemonState::Running {
                self.apply_watches(host, &[watch]);
            }
        }
        self.env.gossip.packets = Some(packets);
    }

    /// Notifies the invariants, the managers and the gossip model that hosts, links or keys may have changed.
    pub(super) fn gossip_connectivity_changed(&mut self) {
        self.quorum_disturbed();
        self.raft_paths_changed();
        self.env.gossip.record_change(self.now());
        let Some(mut packets) = self.env.gossip.packets.take() else {
            return self.step_spread(&Spread::connectivity_changed);
        };
        for host in self.hosts.iter().filter(|host| host.daemon != DaemonState::Running) {
            packets.stop(&mut self.env, host.id.0);
        }
        packets.disturbed(&mut self.env);
        self.env.gossip.packets = Some(packets);
    }

    fn step_spread(&mut self, f: &dyn Fn(&mut Spread, &dyn Connectivity, &mut Step)) {
        let mut step = Step::new(self.now(), self.env.seed, self.env.rules);
        f(&mut self.env.gossip.spread, &Links { hosts: &self.hosts, net: &self.env.net }, &mut step);
        self.env.set_gossip_timers(step.timers);
        for (host, watches) in step.watches {
            self.apply_watches(host, &watches);
        }
        for (members, tables) in step.shared {
            self.env.changes.network += 1;
            for &member in members.iter() {
                let host = Arc::make_mut(&mut self.hosts[member.index()]);
                Arc::make_mut(&mut host.network).adopt(&tables, member, self.env.seed);
            }
        }
    }

    fn apply_watches(&mut self, host: HostId, watches: &[Watch]) {
        self.env.changes.network += 1;
        let view = Arc::make_mut(&mut Arc::make_mut(&mut self.hosts[host.index()]).network);
        for watch in watches {
            view.apply(watch, self.env.kernel.now());
        }
    }
}
