//! The TCP connection from a manager to one of its Raft peers, while packets are being dropped.
//!
//! SwarmKit sets no gRPC keepalive, so the client's end outlives a partition. Linux retransmits the first lost segment at
//! doubling intervals, and later messages queue behind it even after the network has recovered. Retransmissions are not
//! events: the path and its loss are constant between two faults, and each draw depends only on its time, so their
//! outcome is computed when it is needed.
//!
//! Source: raft-and-security.md §1.9.

use crate::engine::{Duration, Key, Time};
use crate::net::{HostId, Loss, MAX_RTO, Net, Path, RETRANSMISSION_LIMIT, SEND_TIMEOUT, Transmission, first_timeout};
use crate::swarm::rules::Rules;

/// The kernel's clock tick, with `CONFIG_HZ=250`.
const JIFFY: Duration = Duration::from_millis(4);
/// The slots in each level of the kernel's timer wheel. Those of the next level are eight times as long.
const WHEEL_SLOTS: i64 = 63;
/// When Go's TCP keepalive closes an idle connection: after 15 s and nine probes.
const KEEPALIVE_LIMIT: Duration = Duration::from_secs(150);
/// When the server resets a connection on which nothing arrives: at the first keepalive probe after gRPC's
/// `TCP_USER_TIMEOUT` of 20 s.
const SERVER_RESET: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    /// There is no connection, so the next message dials.
    Closed,
    Established,
    /// Packets have been dropped since this time, but nothing has been sent.
    Idle(Time),
    /// The segment that was lost at `since` is sent again at `next`, one `timeout` after the previous attempt.
    Retransmitting {
        since: Time,
        /// A time at which the slots of the sender's timer wheel begin together.
        epoch: Time,
        next: Time,
        timeout: Duration,
    },
}

impl State {
    /// The state after a segment was lost `now`. `timers` determines those of the sender's host.
    fn retransmitting(now: Time, round_trip: Duration, timers: Key) -> Self {
        let timeout = first_timeout(round_trip.max(JIFFY));
        let epoch = Time::ZERO - JIFFY * timers.below(1, 512) as i64;
        // A tail loss probe comes first, and the timeout that follows it is not doubled.
        Self::Retransmitting { since: now, epoch, next: expiry(now, timeout, epoch), timeout: timeout / 2 }
    }
}

/// When a kernel timer fires: at the end of its slot in the timer wheel, which is 2 s long for a timeout above 16 s.
fn expiry(start: Time, timeout: Duration, epoch: Time) -> Time {
    let mut slot = JIFFY.as_nanos();
    while timeout.as_nanos() >= WHEEL_SLOTS * slot {
        slot *= 8;
    }
    epoch + Duration::from_nanos(((start + timeout - epoch).as_nanos() / slot + 1) * slot)
}

/// A connection to a Raft peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Connection {
    state: State,
    path: Path,
    loss: Option<Loss>,
}

impl Connection {
    /// The result of the dial that a manager makes when it learns of a peer.
    pub(super) fn dial(path: Path) -> Self {
        Self { state: if path == Path::Open { State::Established } else { State::Closed }, path, loss: None }
    }

    /// The connection with the loss that its link has from `now` on.
    pub(crate) fn on_link(self, net: &Net, from: HostId, to: HostId, now: Time) -> Self {
        let loss = net.loss(from, to, "raft");
        if loss == self.loss {
            return self;
        }
        Self { loss, ..self.at(now) }
    }

    /// The outcome of a segment that leaves at this time.
    fn draw(&self, at: Time) -> Transmission {
        if self.path != Path::Open {
            return Transmission::Lost;
        }
        self.loss.map_or(Transmission::Acknowledged, |loss| loss.draw(at))
    }

    /// The connection after the retransmissions that are due by `now`.
    fn at(mut self, now: Time) -> Self {
        if let State::Idle(since) | State::Retransmitting { since, .. } = self.state
            && self.path == Path::DropsRequests
            && now - since >= SERVER_RESET
        {
            self.state = State::Closed;
        }
        while let State::Retransmitting { since, epoch, next, timeout } = self.state
            && next <= now
        {
            self.state = if self.draw(next) == Transmission::Acknowledged {
                State::Established
            } else if next - since >= RETRANSMISSION_LIMIT {
                State::Closed
            } else {
                // "No route to host" undoes one step of the backoff (RFC 6069).
                let timeout = if self.path.is_unroutable(next) { timeout } else { (timeout * 2).min(MAX_RTO) };
                State::Retransmitting { since, epoch, next: expiry(next, timeout, epoch), timeout }
            };
        }
        self
    }

    /// The connection after a change of the network. `listens` is whether the peer's process accepts connections.
    pub(crate) fn on_path(self, path: Path, listens: bool, now: Time) -> Self {
        if path == self.path && (listens || self.state != State::Established) {
            return self;
        }
        let state = match (self.at(now).state, path) {
            (state @ (State::Closed | State::Retransmitting { .. }), _) => state,
            (_, Path::Open) if !listens => State::Closed,
            (State::Idle(since), _) if now - since >= KEEPALIVE_LIMIT => State::Closed,
            (_, Path::Open) => State::Established,
            (State::Established, _) => State::Idle(now),
            (state, _) => state,
        };
        Self { state, path, ..self }
    }

    /// Accounts for a message. Returns false if only the wait for a retransmission keeps it from the peer.
    /// `key` determines the timers of the sender's host.
    #[inline]
    pub(super) fn send(&mut self, now: Time, rules: &Rules, key: impl FnOnce() -> Key) -> bool {
        if self.state == State::Established {
            return true;
        }
        self.state = match self.at(now).state {
            State::Closed if self.draw(now) == Transmission::Acknowledged => State::Established,
            State::Idle(since) if now - since >= KEEPALIVE_LIMIT => State::Closed,
            State::Idle(_) => {
                let key = key();
                // The round trip was one jiffy on all 62 measured connections.
                let jiffies = if rules.measured_retransmissions { 1 } else { 1 + key.below(2, 2) as i64 };
                self.state = State::retransmitting(now, JIFFY * jiffies, key);
                self.after_lost_probe()
            }
            state => state,
        };
        self.retries_at(now).is_none()
    }

    /// The state once the tail loss probe has been lost too, as it is in all but the briefest cuts.
    fn after_lost_probe(self) -> State {
        let cut = Self { path: Path::Drops, ..self };
        self.next_retransmission().map_or(self.state, |probe| cut.at(probe).state)
    }

    /// Sends the message of a call that began at `started`. It leaves only if no earlier segment holds it up.
    pub(crate) fn transmit(&mut self, now: Time, started: Time, round_trip: Duration, timers: Key) -> Transmission {
        let is_own_retry =
            matches!(self.state, State::Retransmitting { since, next, .. } if (since, next) == (started, now));
        *self = self.at(now);
        let transmission = self.draw(now);
        match self.state {
            State::Retransmitting { .. } if is_own_retry => return transmission,
            State::Retransmitting { .. } => return Transmission::Lost,
            _ if transmission == Transmission::Acknowledged => self.state = State::Established,
            State::Closed => return Transmission::Lost,
            State::Idle(since) if now - since >= KEEPALIVE_LIMIT => self.state = State::Closed,
            State::Idle(_) | State::Established => self.state = State::retransmitting(now, round_trip, timers),
        }
        transmission
    }

    pub(crate) fn next_retransmission(self) -> Option<Time> {
        match self.state {
            State::Retransmitting { next, .. } => Some(next),
            _ => None,
        }
    }

    pub(crate) fn is_closed(self) -> bool {
        self.state == State::Closed
    }

    /// Handles a refused dial.
    pub(super) fn refused(&mut self) {
        if self.state == State::Established {
            self.state = State::Closed;
        }
    }

    /// The time of the retransmission that messages wait for, although the path is open.
    #[inline]
    pub(super) fn retries_at(&self, now: Time) -> Option<Time> {
        if !matches!(self.state, State::Retransmitting { .. }) || self.path != Path::Open {
            return None;
        }
        self.at(now).next_retransmission()
    }

    /// The time of the retransmission that will succeed, if the network has recovered before it.
    pub(crate) fn resumes_at(self, now: Time) -> Option<Time> {
        if self.loss.is_some() {
            return None;
        }
        self.retries_at(now)
    }

    /// Whether random loss lets nothing through from `now` until `deadline`, if the link stays as it is.
    pub(crate) fn is_stalled(self, now: Time, deadline: Time) -> bool {
        if self.loss.is_none() {
            return false;
        }
        match self.at(deadline).state {
            State::Retransmitting { .. } => true,
            State::Established | State::Idle(_) => false,
            // No segment waits, so what counts is whether a dial would succeed. Each takes up to one timeout.
            State::Closed => {
                let period = SEND_TIMEOUT.as_nanos();
                let mut dials = (now.nanos() / period..deadline.nanos() / period).map(|n| Time::from_nanos(n * period));
                dials.all(|at| self.draw(at) != Transmission::Acknowledged)
            }
        }
    }

    /// Whether a message leaves the connection as it is.
    pub(super) fn is_established(self) -> bool {
        self.state == State::Established
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Seed;

    fn at(seconds: i64) -> Time {
        Time::ZERO + Duration::from_secs(seconds)
    }

    /// The seconds from the recovery to the first delivery, if the path fails at time zero.
    fn wait(path: Path, first_message: i64, recovery: i64) -> i64 {
        let mut connection = Connection::dial(Path::Open).on_path(path, true, at(0));
        assert!(
            connection.send(at(first_message), &Rules::CURRENT, || Seed(1).key("test", &0)),
            "the network drops this one"
        );
        let connection = connection.on_path(Path::Open, true, at(recovery));
        connection.resumes_at(at(recovery)).map_or(0, |next| (next - at(recovery)).as_secs())
    }

    #[test]
    fn the_wait_depends_on_where_the_recovery_falls_between_two_retransmissions() {
        for (recovery, retransmission) in [(8, 13), (20, 27), (30, 54), (70, 107), (130, 213), (230, 334)] {
            let resumed = recovery + wait(Path::Drops, 0, recovery);
            assert!((retransmission - 1..=retransmission * 21 / 20).contains(&resumed), "{recovery}: {resumed}");
        }
    }

    #[test]
    fn long_timers_fire_at_the_end_of_a_longer_slot() {
        for (timeout, fires) in [(204, 208), (408, 416), (13_056, 13_312), (52_224, 53_248)] {
            let fired = expiry(Time::ZERO, Duration::from_millis(timeout), Time::ZERO);
            assert_eq!(fired, Time::ZERO + Duration::from_millis(fires));
        }
    }

    #[test]
    fn the_server_resets_a_connection_whose_requests_alone_are_dropped() {
        assert!(wait(Path::DropsRequests, 0, 20) >= 5);
        assert_eq!(wait(Path::DropsRequests, 0, 61), 0);
    }

    #[test]
    fn no_route_to_the_host_stops_the_doubling() {
        assert!((100..900).all(|recovery| wait(Path::NoRoute(at(40)), 0, recovery) <= 31));
    }

    #[test]
    fn a_connection_that_has_timed_out_is_dialled_again_at_once() {
        assert_eq!(wait(Path::Drops, 0, 1100), 0);
        assert_eq!(wait(Path::Drops, 160, 290), 0);
    }

    #[test]
    fn a_manager_that_starts_during_a_partition_has_no_connection_to_wait_for() {
        let mut connection = Connection::dial(Path::Drops);
        connection.send(at(1), &Rules::CURRENT, || Seed(1).key("test", &0));
        assert_eq!(connection.on_path(Path::Open, true, at(130)).resumes_at(at(130)), None);
    }
}
