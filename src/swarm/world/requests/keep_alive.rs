//! Connection reuse (HTTP keep-alive). All requests on a connection go to one container, and the connection is silently
//! dropped after being idle for too long.
//!
//! Source: networking.md §4.3, §7 (established flows).

use super::send_first_packet;
use super::{OpenRequest, RETRANSMISSION_LIMIT, RequestOrigin, Stage};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::net::LOOPBACK;
use crate::swarm::network::connection::{Connection, Outcome, RequestTimeouts};
use crate::swarm::network::path::{PacketOutcome, Step};
use crate::swarm::world::World;
use crate::swarm::world::event::Event;

/// IPVS idle timeout for established connections.
const IPVS_IDLE_TIMEOUT: Duration = Duration::from_secs(900);

impl World {
    /// Whether IPVS expires a request's connection before the response is sent at `at`. If so, the client is left waiting.
    pub(super) fn expires_before(&mut self, number: u64, at: Time) -> bool {
        let Some(OpenRequest { connection, origin: reply_to, .. }) = self.env.requests.open.get_mut(&number) else {
            return false;
        };
        let idle = connection.limit.map_or(at, |limit| limit.min(at)) - connection.begun;
        let keepalive = connection.keepalive || matches!(reply_to, RequestOrigin::Load(_));
        let Some(entry) = connection.entry.filter(|_| idle > IPVS_IDLE_TIMEOUT && !keepalive) else { return false };
        let idle = Duration::from_secs(idle.as_millis() / 1_000);
        let description = t!(why_hop_idle_timeout, idle, timeout = IPVS_IDLE_TIMEOUT, effect = t!(why_idle_dropped));
        connection
            .record_step(Step::new(t!(why_hop_node_balancer, node = self.env.names[entry.host.index()]), description));
        let until = connection.limit.unwrap_or(at + RETRANSMISSION_LIMIT);
        self.env.wait_in_stage(number, until, Stage::Done(Outcome::NoAnswer));
        true
    }

    /// Sends another request on the connection of an earlier request that got a response. Returns `None` if there is no
    /// such connection.
    pub fn ask_again(
        &mut self,
        earlier: u64,
        timeouts: impl Into<RequestTimeouts>,
        reply_to: RequestOrigin,
    ) -> Option<u64> {
        let now = self.now();
        let previous = self.env.requests.request_trace(Some(earlier), now)?;
        let (Some(Outcome::Answered(page)), super::Target::Address(address, port)) = (&previous.outcome, &previous.to)
        else {
            return None;
        };
        let (from, to, server) = (previous.from, (*address, *port), page.by);
        let idle = now - (previous.begun + previous.took);
        let mut connection = Connection::new(from, to, now, timeouts);
        connection.entry = previous.entry;
        let rng_key = self.request_rng(&connection);
        let mut packet = send_first_packet(&self.hosts, &self.env, (from, to), previous.entry, (rng_key, 0), true);
        let expired_entry = previous.entry.filter(|_| idle > IPVS_IDLE_TIMEOUT);
        // A proxy's response names its backend.
        let is_proxy = |at| {
            self.running_container(at).is_some_and(|c| c.proxy().is_some() && c.started_at <= Some(previous.begun))
        };
        let same_backend =
            !packet.fresh && matches!(packet.outcome, PacketOutcome::Taken { by, .. } if by == server || is_proxy(by));
        if expired_entry.is_none() && same_backend {
            // No handshake is needed.
            packet.handshake_rtt = Duration::ZERO;
            self.track_sent_request(OpenRequest::new(connection, reply_to), packet);
            return Some(self.env.requests.last_id);
        }
        let (description, reset) = match expired_entry {
            Some(entry) => {
                let same_host = entry.host == server.host;
                let effect = if same_host { t!(why_idle_reset) } else { t!(why_idle_dropped) };
                (t!(why_hop_idle_timeout, idle, timeout = IPVS_IDLE_TIMEOUT, effect), same_host)
            }
            None if packet.outcome == PacketOutcome::Refused => (t!(why_hop_server_exited), true),
            None => (t!(why_hop_server_unreachable), false),
        };
        let location = previous
            .entry
            .map_or_else(|| t!(why_hop_connection), |e| t!(why_hop_node_balancer, node = self.env.name(e.host)));
        connection.record_attempt(now, vec![Step::new(location, description)]);
        let (at, outcome) = match (reset, connection.limit) {
            (true, _) => (now + LOOPBACK * 2, Outcome::Reset),
            (false, limit) => (limit.unwrap_or(now + RETRANSMISSION_LIMIT), Outcome::NoAnswer),
        };
        let number = self.env.requests.next_id();
        let open = OpenRequest { stage: Stage::Done(outcome), ..OpenRequest::new(connection, reply_to) };
        self.env.requests.open.insert(number, open);
        self.env.kernel.schedule(at, Event::RequestTimer(number));
        Some(number)
    }
}
