//! A TCP connection attempt: the client kernel's retries, and the final result.
//!
//! An unanswered SYN is retransmitted after 1, 3, 7, 15, 31 and 63 seconds. The path is evaluated again each time, so a
//! healed link is noticed. For an unassigned address on the local network, the kernel sends three ARP requests a second
//! apart and then gives up.
//!
//! Source: networking.md §7.

use super::path::{IpvsEntry, MtuBottleneck, PacketOutcome, RequestSource, Step};
use super::record::Endpoint;
use crate::engine::{Duration, Time};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Number of SYN retransmissions.
const MAX_SYN_RETRIES: u32 = 6;
/// Time after the first SYN at which the kernel gives up.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(127);
/// Time after which ARP resolution fails.
pub const ARP_TIMEOUT: Duration = Duration::from_millis(3_070);
/// Interval for rechecking a connection to a paused server.
const PAUSED_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Traefik's response if it has no router for a request, which includes the case that the service has no running task.
pub(crate) const NO_ROUTER_TEXT: &str = "404 page not found";
/// How the summary of a redirect starts.
const REDIRECT_SUMMARY: &str = "redirect to ";

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The server responded.
    Answered(Arc<HttpPage>),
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

/// An HTTP response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HttpPage {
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

impl HttpPage {
    /// The response body.
    pub fn html(&self) -> String {
        match &self.file {
            Some(content) => String::from_utf8_lossy(content).into_owned(),
            None => Self::of(&self.text),
        }
    }

    /// A response whose summary is the title or the first line of its body.
    pub(crate) fn with_body(status: u16, body: &str, by: Endpoint, seen: Ipv4Addr) -> Self {
        let title =
            body.split_once("<title>").and_then(|(_, rest)| rest.split_once("</title>")).map(|(title, _)| title);
        let text = title.or(body.trim().lines().next()).unwrap_or_default().to_owned();
        Self { status, text, file: Some(body.as_bytes().into()), by, seen }
    }

    pub(crate) fn redirect(status: u16, url: &str, by: Endpoint, seen: Ipv4Addr) -> Self {
        Self { text: format!("{REDIRECT_SUMMARY}{url}"), ..Self::with_body(status, reason_phrase(status), by, seen) }
    }

    /// The target of a redirect.
    pub(crate) fn location(&self) -> Option<&str> {
        self.text.strip_prefix(REDIRECT_SUMMARY).filter(|_| (300..400).contains(&self.status))
    }

    /// Whether this is Traefik's own 404.
    pub(crate) fn lacks_router(&self) -> bool {
        self.status == 404 && self.text == NO_ROUTER_TEXT
    }

    /// Wraps text in a minimal HTML page.
    pub fn of(text: &str) -> String {
        format!("<html><body>{text}</body></html>\n")
    }

    /// The HTTP reason phrase.
    pub fn reason(&self) -> &'static str {
        reason_phrase(self.status)
    }
}

pub(crate) fn reason_phrase(status: u16) -> &'static str {
    match status {
        201 => "Created",
        204 => "No Content",
        301 => "Moved Permanently",
        302 => "Found",
        303 => "See Other",
        307 => "Temporary Redirect",
        308 => "Permanent Redirect",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        410 => "Gone",
        418 => "I'm a teapot",
        429 => "Too Many Requests",
        502 => "Bad Gateway",
        503 => "Service Unavailable",
        504 => "Gateway Timeout",
        _ if status < 400 => "OK",
        _ if status < 500 => "Client Error",
        _ => "Internal Server Error",
    }
}

/// A client's timeouts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RequestTimeouts {
    /// Timeout for connecting.
    pub connect: Option<Duration>,
    /// Timeout for the whole request.
    pub whole: Option<Duration>,
}

impl From<Option<Duration>> for RequestTimeouts {
    fn from(total: Option<Duration>) -> Self {
        Self { connect: None, whole: total }
    }
}

/// A connection attempt in progress.
#[derive(Clone, Debug)]
pub struct Connection {
    /// The source.
    pub from: RequestSource,
    /// The destination address and port.
    pub to: (Ipv4Addr, u16),
    /// When the first packet was sent.
    pub begun: Time,
    /// Deadline for the response.
    pub limit: Option<Time>,
    /// Deadline for connecting.
    pub connect_by: Option<Time>,
    /// The load balancer's choice.
    pub entry: Option<IpvsEntry>,
    /// Set if large response packets exceed a link's MTU.
    pub narrow: Option<MtuBottleneck>,
    /// The time and path of each packet sent.
    pub tries: Vec<Time>,
    /// The paths of `tries`, with untranslated messages.
    pub(crate) paths: Vec<Vec<Step>>,
    /// The client sends TCP keepalives, so the connection is never idle.
    pub(crate) keepalive: bool,
    /// A timeout for the response that starts once the connection is established.
    pub(crate) read_timeout: Option<Duration>,
    /// The container's port that accepted it.
    pub(crate) accepted_port: u16,
    /// Whether it is omitted from `why request` and from access logs, as health checks are.
    pub(crate) unlisted: bool,
    /// Number of SYN retransmissions so far.
    syn_retries: u32,
    /// When ARP resolution started.
    arp_since: Option<Time>,
    /// Whether the server's kernel has accepted the connection.
    established: bool,
}

/// The next step of a connection attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConnectStep {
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
    /// Records the path of one packet. It becomes text only if its trace is read.
    pub(crate) fn record_attempt(&mut self, at: Time, path: Vec<Step>) {
        self.tries.push(at);
        self.paths.push(path);
    }

    /// Adds a hop to the path of the last packet.
    pub(crate) fn record_step(&mut self, step: Step) {
        if let Some(path) = self.paths.last_mut() {
            path.push(step);
        }
    }

    /// Whether this path evaluation sent no packet, because ARP resolution is pending or the connection is already
    /// established.
    pub fn only_waits(&self, packet_outcome: PacketOutcome) -> bool {
        packet_outcome == PacketOutcome::NoRoute && self.arp_since.is_some()
            || packet_outcome == PacketOutcome::Held && self.established
    }

    /// Starts an attempt whose first packet is sent at `now`.
    pub fn new(from: RequestSource, to: (Ipv4Addr, u16), now: Time, timeouts: impl Into<RequestTimeouts>) -> Self {
        let RequestTimeouts { connect, whole: total } = timeouts.into();
        let limit = total.map(|limit| now + limit);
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
            read_timeout: None,
            accepted_port: 0,
            unlisted: false,
            syn_retries: 0,
            arp_since: None,
            established: false,
        }
    }

    /// Whether ARP resolution is in progress.
    pub fn has_asked(&self) -> bool {
        self.arp_since.is_some()
    }

    /// Joins the ARP resolution that an earlier connection from the same source started at `since`, so that both fail
    /// together.
    pub fn joins_question(&mut self, since: Time) {
        self.arp_since = Some(since);
    }

    /// Advances the attempt, given the outcome of the packet sent at `now`.
    pub fn looked(&mut self, packet_outcome: PacketOutcome, now: Time) -> ConnectStep {
        if matches!(packet_outcome, PacketOutcome::Taken { .. } | PacketOutcome::Held)
            && let Some(timeout) = self.read_timeout.take()
        {
            self.limit = Some(now + timeout);
        }
        let next = match packet_outcome {
            PacketOutcome::Taken { by: server, seen: source, port } => {
                self.accepted_port = port;
                return ConnectStep::Taken { by: server, seen: source };
            }
            PacketOutcome::Held => {
                self.established = true;
                ConnectStep::Look(now + PAUSED_POLL_INTERVAL)
            }
            // Nothing listens on the port.
            PacketOutcome::Refused | PacketOutcome::Echo => ConnectStep::Over(now, Outcome::Refused),
            PacketOutcome::Reset => ConnectStep::Over(now, Outcome::Reset),
            PacketOutcome::Unreachable => ConnectStep::Over(now, Outcome::Unreachable),
            PacketOutcome::NoRoute => {
                let since = *self.arp_since.get_or_insert(now);
                match now - since {
                    elapsed if elapsed >= ARP_TIMEOUT => ConnectStep::Over(now, Outcome::NoRoute),
                    elapsed => ConnectStep::Look((now + Duration::from_secs(1)).min(now + (ARP_TIMEOUT - elapsed))),
                }
            }
            PacketOutcome::Silence => {
                self.arp_since = None;
                // Exponential backoff, starting at one second.
                let mut retry_at = self.begun;
                while retry_at <= now && self.syn_retries < MAX_SYN_RETRIES {
                    self.syn_retries += 1;
                    retry_at = self.begun + Duration::from_secs((1 << self.syn_retries) - 1);
                }
                if retry_at > now {
                    ConnectStep::Look(retry_at)
                } else {
                    ConnectStep::Over(self.begun + CONNECT_TIMEOUT, Outcome::GaveUp)
                }
            }
        };
        let at = match &next {
            ConnectStep::Look(at) | ConnectStep::Over(at, _) => *at,
            ConnectStep::Taken { .. } => now,
        };
        match if self.established { self.limit } else { self.connect_by } {
            Some(limit) if limit <= at => {
                ConnectStep::Over(limit, if self.established { Outcome::NoAnswer } else { Outcome::TimedOut })
            }
            _ => next,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::HostId;

    /// Runs an attempt to its end. `packet_outcome` gives the outcome of a packet sent at a time in milliseconds.
    fn simulate(limit: Option<i64>, packet_outcome: impl Fn(i64) -> PacketOutcome) -> (Vec<i64>, ConnectStep) {
        let mut now = Time::ZERO;
        let limit = limit.map(Duration::from_millis);
        let mut connection = Connection::new(RequestSource::Outside, (Ipv4Addr::LOCALHOST, 80), now, limit);
        let mut send_times = Vec::new();
        loop {
            let millis = (now - Time::ZERO).as_millis();
            send_times.push(millis);
            match connection.looked(packet_outcome(millis), now) {
                ConnectStep::Look(at) => now = at,
                end => return (send_times, end),
            }
        }
    }

    fn ends_at(millis: i64, outcome: Outcome) -> ConnectStep {
        ConnectStep::Over(Time::ZERO + Duration::from_millis(millis), outcome)
    }

    #[test]
    fn lost_syn_is_retried_for_two_minutes() {
        let (send_times, end) = simulate(None, |_| PacketOutcome::Silence);
        assert_eq!(send_times, [0, 1_000, 3_000, 7_000, 15_000, 31_000, 63_000]);
        assert_eq!(end, ends_at(127_000, Outcome::GaveUp));
        assert_eq!(
            simulate(Some(2_400), |_| PacketOutcome::Silence),
            (vec![0, 1_000], ends_at(2_400, Outcome::TimedOut))
        );
    }

    #[test]
    fn retry_succeeds_after_the_path_heals() {
        let server = Endpoint { host: HostId(1), container: crate::swarm::object::ContainerId(1) };
        let taken = PacketOutcome::Taken { by: server, port: 80, seen: Ipv4Addr::LOCALHOST };
        let (send_times, end) = simulate(None, |at| if at < 2_000 { PacketOutcome::Silence } else { taken });
        assert_eq!(
            (send_times.as_slice(), end),
            (&[0, 1_000, 3_000][..], ConnectStep::Taken { by: server, seen: Ipv4Addr::LOCALHOST })
        );
    }

    #[test]
    fn unassigned_address_fails_after_three_seconds() {
        let (send_times, end) = simulate(None, |_| PacketOutcome::NoRoute);
        assert_eq!(
            (send_times.as_slice(), end),
            (&[0, 1_000, 2_000, 3_000, 3_070][..], ends_at(3_070, Outcome::NoRoute))
        );
        assert_eq!(simulate(None, |_| PacketOutcome::Refused).1, ends_at(0, Outcome::Refused));
    }

    #[test]
    fn paused_server_causes_a_response_timeout() {
        assert_eq!(simulate(Some(2_500), |_| PacketOutcome::Held).1, ends_at(2_500, Outcome::NoAnswer));
    }
}
