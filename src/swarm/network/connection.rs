//! A TCP connection attempt: the client kernel's retries, and the final result.
//!
//! An unanswered SYN is retransmitted after 1, 3, 7, 15, 31 and 63 seconds. The path is evaluated again each time, so a
//! healed link is noticed. For an unassigned address on the local network, the kernel sends three ARP requests a second
//! apart and then gives up.
//!
//! Source: networking.md §7.

use super::path::{Entry, Fate, Hop, Narrow, Place, Step};
use super::record::Endpoint;
use crate::engine::{Duration, Time};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Number of SYN retransmissions.
const REPEATS: u32 = 6;
/// Time after the first SYN at which the kernel gives up.
const GIVE_UP: Duration = Duration::from_secs(127);
/// Time after which ARP resolution fails.
pub const NO_ROUTE: Duration = Duration::from_millis(3_070);
/// Interval for rechecking a connection to a paused server.
const HELD: Duration = Duration::from_secs(1);

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The server responded.
    Answered(Arc<Page>),
    /// Connection refused.
    Refused,
    /// No route to host.
    NoRoute,
    /// Network is unreachable.
    Unreachable,
    /// The kernel gave up connecting.
    GaveUp,
    /// The client's own timeout expired while connecting.
    TimedOut,
    /// The connection was established, but no response arrived in time.
    NoAnswer,
    /// The connection was reset before the response.
    Reset,
    /// The server closed the connection without a response.
    Empty,
    /// The name did not resolve.
    NoName,
}

impl Outcome {
    /// The name of the outcome in conditions.
    pub fn word(&self) -> &'static str {
        match self {
            Outcome::Answered(page) if page.status < 500 => "ok",
            Outcome::Answered(_) => "error",
            Outcome::Refused => "refused",
            Outcome::NoRoute => "no route",
            Outcome::Unreachable => "unreachable",
            Outcome::GaveUp | Outcome::TimedOut => "timeout",
            Outcome::NoAnswer => "hangs",
            Outcome::Reset => "reset",
            Outcome::Empty => "empty",
            Outcome::NoName => "no name",
        }
    }
}

/// An HTTP response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Page {
    /// The status code.
    pub status: u16,
    /// A summary: the image and container, or the first line of the file.
    pub text: String,
    /// The content, if a file was served.
    pub file: Option<Arc<[u8]>>,
    /// The responding container.
    pub by: Endpoint,
    /// The client address that the server saw.
    pub seen: Ipv4Addr,
}

impl Page {
    /// The response body.
    pub fn html(&self) -> String {
        match &self.file {
            Some(content) => String::from_utf8_lossy(content).into_owned(),
            None => Self::of(&self.text),
        }
    }

    /// Wraps text in a minimal HTML page.
    pub fn of(text: &str) -> String {
        format!("<html><body>{text}</body></html>\n")
    }

    /// The HTTP reason phrase.
    pub fn reason(&self) -> &'static str {
        match self.status {
            403 => "Forbidden",
            404 => "Not Found",
            0..500 => "OK",
            _ => "Internal Server Error",
        }
    }
}

/// A client's timeouts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Patience {
    /// Timeout for connecting.
    pub connect: Option<Duration>,
    /// Timeout for the whole request.
    pub whole: Option<Duration>,
}

impl From<Option<Duration>> for Patience {
    fn from(whole: Option<Duration>) -> Self {
        Self { connect: None, whole }
    }
}

/// A connection attempt in progress.
#[derive(Clone, Debug)]
pub struct Connection {
    /// The source.
    pub from: Place,
    /// The destination address and port.
    pub to: (Ipv4Addr, u16),
    /// When the first packet was sent.
    pub begun: Time,
    /// Deadline for the response.
    pub limit: Option<Time>,
    /// Deadline for connecting.
    pub connect_by: Option<Time>,
    /// The load balancer's choice.
    pub entry: Option<Entry>,
    /// Set if large response packets exceed a link's MTU.
    pub narrow: Option<Narrow>,
    /// The time and path of each packet sent.
    pub tries: Vec<(Time, Vec<Hop>)>,
    /// The paths of `tries`, with untranslated messages.
    pub(crate) paths: Vec<Vec<Step>>,
    /// The client sends TCP keepalives, so the connection is never idle.
    pub(crate) keepalive: bool,
    /// The container's port that accepted it.
    pub(crate) accepted_port: u16,
    /// It is left out of `why request` and of access logs, as the requests of health checks are.
    pub(crate) unlisted: bool,
    /// Number of SYN retransmissions so far.
    repeats: u32,
    /// When ARP resolution started.
    asked: Option<Time>,
    /// Whether the server's kernel has accepted the connection.
    held: bool,
}

/// The next step of a connection attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Evaluate the path again at this time.
    Look(Time),
    /// A server accepted the connection.
    Taken {
        /// The accepting container.
        by: Endpoint,
        /// The client address that the server sees.
        seen: Ipv4Addr,
    },
    /// The attempt ends at this time with this outcome.
    Over(Time, Outcome),
}

impl Connection {
    /// Records the path of one packet.
    pub(crate) fn record_attempt(&mut self, at: Time, path: Vec<Step>) {
        self.tries.push((at, path.iter().map(Step::in_english).collect()));
        self.paths.push(path);
    }

    /// Adds a hop to the path of the last packet.
    pub(crate) fn record_step(&mut self, step: Step) {
        if let (Some((_, hops)), Some(path)) = (self.tries.last_mut(), self.paths.last_mut()) {
            hops.push(step.in_english());
            path.push(step);
        }
    }

    /// Whether this path evaluation sent no packet, because ARP resolution is pending or the connection is already
    /// established.
    pub fn only_waits(&self, fate: Fate) -> bool {
        fate == Fate::NoRoute && self.asked.is_some() || fate == Fate::Held && self.held
    }

    /// Starts an attempt whose first packet is sent at `now`.
    pub fn new(from: Place, to: (Ipv4Addr, u16), now: Time, patience: impl Into<Patience>) -> Self {
        let Patience { connect, whole } = patience.into();
        let limit = whole.map(|limit| now + limit);
        let connect_by = connect.map(|limit| now + limit).into_iter().chain(limit).min();
        Self {
            from,
            to,
            begun: now,
            limit,
            connect_by,
            entry: None,
            narrow: None,
            tries: Vec::new(),
            paths: Vec::new(),
            keepalive: false,
            accepted_port: 0,
            unlisted: false,
            repeats: 0,
            asked: None,
            held: false,
        }
    }

    /// Whether ARP resolution is in progress.
    pub fn has_asked(&self) -> bool {
        self.asked.is_some()
    }

    /// Joins the ARP resolution that an earlier connection from the same source started at `since`, so that both fail
    /// together.
    pub fn joins_question(&mut self, since: Time) {
        self.asked = Some(since);
    }

    /// Handles the outcome of the packet sent at `now`.
    pub fn looked(&mut self, fate: Fate, now: Time) -> Next {
        let next = match fate {
            Fate::Taken { by, seen, port } => {
                self.accepted_port = port;
                return Next::Taken { by, seen };
            }
            Fate::Held => {
                self.held = true;
                Next::Look(now + HELD)
            }
            // Nothing listens on the port.
            Fate::Refused | Fate::Echo => Next::Over(now, Outcome::Refused),
            Fate::Reset => Next::Over(now, Outcome::Reset),
            Fate::Unreachable => Next::Over(now, Outcome::Unreachable),
            Fate::NoRoute => {
                let since = *self.asked.get_or_insert(now);
                match now - since {
                    gone if gone >= NO_ROUTE => Next::Over(now, Outcome::NoRoute),
                    gone => Next::Look((now + Duration::from_secs(1)).min(now + (NO_ROUTE - gone))),
                }
            }
            Fate::Silence => {
                self.asked = None;
                // Exponential backoff, starting at one second.
                let mut again = self.begun;
                while again <= now && self.repeats < REPEATS {
                    self.repeats += 1;
                    again = self.begun + Duration::from_secs((1 << self.repeats) - 1);
                }
                if again > now { Next::Look(again) } else { Next::Over(self.begun + GIVE_UP, Outcome::GaveUp) }
            }
        };
        let at = match &next {
            Next::Look(at) | Next::Over(at, _) => *at,
            Next::Taken { .. } => now,
        };
        match if self.held { self.limit } else { self.connect_by } {
            Some(limit) if limit <= at => {
                Next::Over(limit, if self.held { Outcome::NoAnswer } else { Outcome::TimedOut })
            }
            _ => next,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::HostId;

    /// Runs an attempt to its end. `fate` gives the outcome of a packet sent at a time in milliseconds.
    fn played(limit: Option<i64>, fate: impl Fn(i64) -> Fate) -> (Vec<i64>, Next) {
        let mut now = Time::ZERO;
        let limit = limit.map(Duration::from_millis);
        let mut connection = Connection::new(Place::Outside, (Ipv4Addr::LOCALHOST, 80), now, limit);
        let mut looks = Vec::new();
        loop {
            let millis = (now - Time::ZERO).as_millis();
            looks.push(millis);
            match connection.looked(fate(millis), now) {
                Next::Look(at) => now = at,
                over => return (looks, over),
            }
        }
    }

    fn over(millis: i64, outcome: Outcome) -> Next {
        Next::Over(Time::ZERO + Duration::from_millis(millis), outcome)
    }

    #[test]
    fn silence_is_asked_again_for_two_minutes() {
        let (looks, end) = played(None, |_| Fate::Silence);
        assert_eq!(looks, [0, 1_000, 3_000, 7_000, 15_000, 31_000, 63_000]);
        assert_eq!(end, over(127_000, Outcome::GaveUp));
        assert_eq!(played(Some(2_400), |_| Fate::Silence), (vec![0, 1_000], over(2_400, Outcome::TimedOut)));
    }

    #[test]
    fn what_is_mended_meanwhile_is_found() {
        let by = Endpoint { host: HostId(1), container: crate::swarm::object::ContainerId(1) };
        let taken = Fate::Taken { by, port: 80, seen: Ipv4Addr::LOCALHOST };
        let (looks, end) = played(None, |at| if at < 2_000 { Fate::Silence } else { taken });
        assert_eq!((looks.as_slice(), end), (&[0, 1_000, 3_000][..], Next::Taken { by, seen: Ipv4Addr::LOCALHOST }));
    }

    #[test]
    fn an_address_that_nobody_has_is_given_up_after_three_seconds() {
        let (looks, end) = played(None, |_| Fate::NoRoute);
        assert_eq!((looks.as_slice(), end), (&[0, 1_000, 2_000, 3_000, 3_070][..], over(3_070, Outcome::NoRoute)));
        assert_eq!(played(None, |_| Fate::Refused).1, over(0, Outcome::Refused));
    }

    #[test]
    fn a_program_that_stands_still_is_waited_for() {
        assert_eq!(played(Some(2_500), |_| Fate::Held).1, over(2_500, Outcome::NoAnswer));
    }
}
