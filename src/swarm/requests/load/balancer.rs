//! An external round-robin load balancer with TCP health checks, used when `load` names several nodes.
//!
//! It is not part of Swarm. It never retries a request, and it uses all targets while none is healthy.

use crate::engine::{Duration, Time};
use std::net::Ipv4Addr;

/// The time between health checks, which is also their timeout.
pub(crate) const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// Consecutive failed checks that take a target out of rotation.
const FALL: u8 = 3;
/// Consecutive passed checks that put it back.
const RISE: u8 = 2;

/// The result of one connection attempt.
#[derive(Clone, Copy)]
pub(crate) enum Probe {
    Accepted,
    Rejected,
    NoResponse,
}

/// A target left or rejoined the rotation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct HealthChange {
    pub(crate) at: Time,
    pub(crate) address: Ipv4Addr,
    pub(crate) healthy: bool,
}

#[derive(Clone, Debug)]
struct Target {
    address: Ipv4Addr,
    healthy: bool,
    /// Consecutive checks that contradict `healthy`.
    streak: u8,
    /// Whether the last check is still pending. It fails when the next one starts.
    waiting: bool,
}

impl Target {
    fn record_check(&mut self, at: Time, passed: bool) -> Option<HealthChange> {
        self.streak = if passed == self.healthy { 0 } else { self.streak + 1 };
        if self.streak < if self.healthy { FALL } else { RISE } {
            return None;
        }
        (self.healthy, self.streak) = (passed, 0);
        Some(HealthChange { at, address: self.address, healthy: passed })
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Balancer {
    targets: Vec<Target>,
    next_index: usize,
    pub(crate) next_check: Time,
    pub(crate) changes: Vec<HealthChange>,
}

impl Balancer {
    pub(super) fn addresses(&self) -> impl Iterator<Item = Ipv4Addr> {
        self.targets.iter().map(|target| target.address)
    }

    /// All targets start healthy. There must be at least one.
    pub(crate) fn new(addresses: &[Ipv4Addr], now: Time) -> Self {
        let targets = addresses.iter().map(|&address| Target { address, healthy: true, streak: 0, waiting: false });
        Self { targets: targets.collect(), next_index: 0, next_check: now, changes: Vec::new() }
    }

    /// Chooses the target of the next request.
    pub(crate) fn pick(&mut self) -> Ipv4Addr {
        let count = self.targets.len();
        let mut rotation = (self.next_index..count).chain(0..self.next_index);
        let index = rotation.find(|index| self.targets[*index].healthy).unwrap_or(self.next_index);
        self.next_index = (index + 1) % count;
        self.targets[index].address
    }

    /// Checks every target once.
    pub(crate) fn check(&mut self, now: Time, mut probe: impl FnMut(Ipv4Addr) -> Probe) {
        self.next_check = now + CHECK_INTERVAL;
        for target in &mut self.targets {
            if std::mem::take(&mut target.waiting) {
                self.changes.extend(target.record_check(now, false));
            }
            match probe(target.address) {
                Probe::Accepted => self.changes.extend(target.record_check(now, true)),
                Probe::Rejected => self.changes.extend(target.record_check(now, false)),
                Probe::NoResponse => target.waiting = true,
            }
        }
    }
}
