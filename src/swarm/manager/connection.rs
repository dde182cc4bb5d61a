//! The TCP connection from a manager to one of its Raft peers, while packets are being dropped.
//!
//! SwarmKit sets no gRPC keepalive, so the connection outlives a partition. Linux retransmits the first lost segment at
//! doubling intervals, and later messages queue behind it even after the network has recovered. Retransmissions are not
//! events: the path is constant between two faults, so their outcome is computed when it is needed.
//!
//! Source: raft-and-security.md §1.9.

use crate::engine::{Duration, Key, Time};
use crate::net::Path;

/// The first retransmission timeout on a local network.
const MIN_RTO: Duration = Duration::from_millis(204);
/// The kernel's timers fire slightly late. This is the most that it adds to [`MIN_RTO`].
const RTO_SLACK: Duration = Duration::from_millis(10);
/// Linux's `TCP_RTO_MAX`.
const MAX_RTO: Duration = Duration::from_secs(120);
/// When Linux gives up retransmitting, with the default `tcp_retries2`.
const RETRANSMISSION_LIMIT: Duration = Duration::from_secs(924);
/// When Go's TCP keepalive closes an idle connection: after 15 s and nine probes.
const KEEPALIVE_LIMIT: Duration = Duration::from_secs(150);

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
        next: Time,
        timeout: Duration,
    },
}

/// A connection to a Raft peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Connection {
    state: State,
    path: Path,
}

impl Connection {
    /// The result of the dial that a manager makes when it learns of a peer.
    pub(super) fn dial(path: Path) -> Self {
        Self { state: if path == Path::Open { State::Established } else { State::Closed }, path }
    }

    /// The connection after the retransmissions that are due by `now`.
    fn at(mut self, now: Time) -> Self {
        while let State::Retransmitting { since, next, timeout } = self.state
            && next <= now
        {
            self.state = if self.path == Path::Open {
                State::Established
            } else if next - since >= RETRANSMISSION_LIMIT {
                State::Closed
            } else {
                // "No route to host" undoes one step of the backoff (RFC 6069).
                let timeout = if self.path.is_unroutable(next) { timeout } else { (timeout * 2).min(MAX_RTO) };
                State::Retransmitting { since, next: next + timeout, timeout }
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
        Self { state, path }
    }

    /// Accounts for a message. Returns false if only the wait for a retransmission keeps it from the peer.
    #[inline]
    pub(super) fn send(&mut self, now: Time, key: impl FnOnce() -> Key) -> bool {
        if self.state == State::Established {
            return true;
        }
        self.state = match self.at(now).state {
            State::Closed if self.path == Path::Open => State::Established,
            State::Idle(since) if now - since >= KEEPALIVE_LIMIT => State::Closed,
            State::Idle(_) => {
                let timeout = MIN_RTO + Duration::from_nanos(key().below(0, RTO_SLACK.as_nanos() as u64) as i64);
                State::Retransmitting { since: now, next: now + timeout, timeout }
            }
            state => state,
        };
        self.resumes_at(now).is_none()
    }

    /// Handles a refused dial.
    pub(super) fn refused(&mut self) {
        if self.state == State::Established {
            self.state = State::Closed;
        }
    }

    /// The time of the retransmission that will succeed, if the network has recovered before it.
    pub(crate) fn resumes_at(self, now: Time) -> Option<Time> {
        match self.state {
            State::Retransmitting { next, .. } if self.path == Path::Open && next > now => Some(next),
            _ => None,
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
        assert!(connection.send(at(first_message), || Seed(1).key("test", &0)), "the network drops this one");
        let connection = connection.on_path(Path::Open, true, at(recovery));
        connection.resumes_at(at(recovery)).map_or(0, |next| (next - at(recovery)).as_secs())
    }

    #[test]
    fn the_wait_depends_on_where_the_recovery_falls_between_two_retransmissions() {
        for (recovery, retransmission) in [(8, 13), (20, 26), (30, 52), (70, 105), (130, 209), (230, 329)] {
            let resumed = recovery + wait(Path::Drops, 0, recovery);
            assert!((retransmission - 1..=retransmission * 21 / 20).contains(&resumed), "{recovery}: {resumed}");
        }
    }

    #[test]
    fn no_route_to_the_host_stops_the_doubling() {
        assert!((100..900).all(|recovery| wait(Path::NoRoute(at(40)), 0, recovery) <= 27));
    }

    #[test]
    fn a_connection_that_has_timed_out_is_dialled_again_at_once() {
        assert_eq!(wait(Path::Drops, 0, 1100), 0);
        assert_eq!(wait(Path::Drops, 160, 290), 0);
    }

    #[test]
    fn a_manager_that_starts_during_a_partition_has_no_connection_to_wait_for() {
        let mut connection = Connection::dial(Path::Drops);
        connection.send(at(1), || Seed(1).key("test", &0));
        assert_eq!(connection.on_path(Path::Open, true, at(130)).resumes_at(at(130)), None);
    }
}
