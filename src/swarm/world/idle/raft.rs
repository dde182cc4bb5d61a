//! A sleeping Raft group.
//!
//! A steady group returns to the same state after a fixed number of ticks. It therefore catches up by moving its ticks
//! forward by whole cycles, and running the rest through the ordinary handlers on a private event queue. That needs the
//! members and their links to be unchanged, so the group wakes before anything touches them.

use super::rank;
use crate::engine::{Duration, Kernel, Origin, QueueKind, Time};
use crate::net::{Boot, HostId, MAX_STEADY_DELAY};
use crate::swarm::manager::Manager;
use crate::swarm::world::event::Event;
use crate::swarm::world::{Host, World};

/// The longest cycle, in ticks, that is worth running on every wake.
const MAX_CYCLE: u64 = 1_000;

#[derive(Clone, Debug)]
pub(super) struct Group {
    hosts: Vec<HostId>,
    cycle: Duration,
    /// The first skipped tick of each member, in order.
    ticks: Vec<(Origin, Event)>,
}

impl Group {
    #[inline]
    pub(super) fn includes(&self, host: HostId) -> bool {
        self.hosts.contains(&host)
    }
}

impl World {
    /// Keeps a tick for later if its group is asleep, or if it is the leader's and the group is steady.
    pub(super) fn skips_tick(&mut self, host: HostId, boot: Boot) -> bool {
        if self.host(host).boot != boot {
            return false;
        }
        if !self.env.idle.groups.iter().any(|group| group.includes(host)) {
            let Some(group) = self.steady_group(self.host(host)) else { return false };
            self.env.idle.groups.push(group);
        }
        let origin = self.env.kernel.origin();
        if let Some(group) = self.env.idle.groups.iter_mut().find(|group| group.includes(host)) {
            group.ticks.push((origin, Event::Tick(host, boot)));
        }
        true
    }

    fn steady_group(&self, host: &Host) -> Option<Group> {
        fn resting(host: &Host) -> Option<&Manager> {
            let manager = host.manager.as_ref()?;
            (host.runs_steadily() && manager.is_at_rest(host.disk.credentials.as_ref())).then_some(manager)
        }
        let tick = self.env.settings.tick;
        let ticks = host.manager.as_ref()?.raft.steady_cycle().filter(|ticks| *ticks <= MAX_CYCLE)?;
        let leader = resting(host).filter(|leader| leader.leads() && tick > MAX_STEADY_DELAY * 2)?;
        let mut hosts = vec![host.id];
        for member in leader.raft.voters().filter(|member| *member != leader.member) {
            let peer = leader.active_peer(member)?;
            let follower = resting(self.host(peer))?;
            let follows = follower.member == member && follower.raft.follows_steadily(&leader.raft);
            if !follows || follower.active_peer(leader.member) != Some(host.id) {
                return None;
            }
            if host.needs_send_queue(peer, &self.env) || self.host(peer).needs_send_queue(host.id, &self.env) {
                return None;
            }
            self.steady_hop(host.id, peer, true)?;
            self.steady_hop(peer, host.id, true)?;
            hosts.push(peer);
        }
        Some(Group { hosts, cycle: tick * ticks as i64, ticks: Vec::new() })
    }

    #[inline(never)]
    pub(super) fn wake_groups(&mut self, is_needed: impl Fn(&Group) -> bool) {
        while let Some(index) = self.env.idle.groups.iter().position(&is_needed) {
            let group = self.env.idle.groups.remove(index);
            // Nothing else may wake while the private queue is in place.
            let idle = std::mem::take(&mut self.env.idle);
            self.catch_up(group);
            self.env.idle = idle;
        }
    }

    fn catch_up(&mut self, Group { cycle, ticks, .. }: Group) {
        let Some(&(first, _)) = ticks.first() else { return };
        let (now, records) = (self.now(), self.env.trace.pushed());
        // One whole cycle is always run, which replaces whatever the members had heard before the sleep.
        let skipped = cycle * ((now - first.at).as_nanos() / cycle.as_nanos() - 1).max(0);
        let private = Kernel::new(first.at, QueueKind::Heap, self.env.kernel.limits());
        let shared = std::mem::replace(&mut self.env.kernel, private);
        for (origin, tick) in ticks {
            self.env.schedule_after(origin, origin.at + skipped, tick);
        }
        while self.next_time().is_some_and(|next| next <= now)
            && let Some(fired) = self.env.kernel.pop()
        {
            self.handle(fired.event);
        }
        let mut private = std::mem::replace(&mut self.env.kernel, shared);
        let mut had_effect = self.env.trace.pushed() != records;
        while let Some(fired) = private.pop() {
            had_effect |= rank(&fired.event).is_none();
            self.env.schedule_after(Origin { landmark: private.origin().landmark, ..first }, fired.at, fired.event);
        }
        if had_effect {
            self.env.violate("skipped Raft heartbeats have no effect", format!("they were skipped from {}", first.at));
        }
    }

    /// The time of the next tick or heartbeat of a sleeping Raft group, for stepping through them. It is later than
    /// now: a member's first tick of a sleep is an ordinary event, and stays pending when the clock reaches it.
    pub(crate) fn next_skipped_time(&self) -> Option<Time> {
        self.env.idle.groups.first()?;
        let sleeps = |host: HostId| self.env.idle.groups.iter().any(|group| group.includes(host)).then_some(());
        let pending = self.awake().env.kernel.waiting(|event| match event {
            Event::Tick(host, _) => sleeps(*host),
            Event::Packet(packet) if packet.body.is_heartbeat() => sleeps(packet.from),
            _ => None,
        });
        pending.into_iter().map(|(at, ())| at).find(|at| *at > self.now())
    }

    /// The last few such times up to `until`, in order. No event may be due before `until`.
    pub(crate) fn last_skipped_times(&self, until: Time) -> Vec<Time> {
        let (mut world, mut times) = (self.clone(), Vec::new());
        world.env.kernel.advance_to(self.now().max(until - self.env.settings.tick * 2));
        while let Some(next) = world.next_skipped_time().filter(|next| *next <= until) {
            world.env.kernel.advance_to(next);
            times.push(next);
        }
        times
    }
}
