//! Connection reuse (HTTP keep-alive). All requests on a connection go to one container, and the connection is silently
//! dropped after being idle for too long.
//!
//! Source: networking.md §4.3, §7 (established flows).

use super::packet_sent;
use super::{Asker, Open, RESENT, Stage};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::net::LOOPBACK;
use crate::swarm::network::connection::{Connection, Outcome, Patience};
use crate::swarm::network::path::{Fate, Step};
use crate::swarm::world::World;
use crate::swarm::world::event::Event;
use std::sync::Arc;

/// IPVS idle timeout for established connections.
const IDLE: Duration = Duration::from_secs(900);

impl World {
    /// Whether IPVS expires a request's connection before the response is sent at `at`. If so, the client is left waiting.
    pub(super) fn expires_before(&mut self, number: u64, at: Time) -> bool {
        let Some(Open { connection, asker, .. }) = self.env.asking.open.get_mut(&number) else { return false };
        let idle = connection.limit.map_or(at, |limit| limit.min(at)) - connection.begun;
        let keepalive = connection.keepalive || matches!(asker, Asker::Load(_));
        let Some(entry) = connection.entry.filter(|_| idle > IDLE && !keepalive) else { return false };
        let idle = Duration::from_secs(idle.as_millis() / 1_000);
        let what = t!(why_hop_idle_timeout, idle, timeout = IDLE, effect = t!(why_idle_dropped));
        connection.record_step(Step::new(t!(why_hop_node_balancer, node = self.env.names[entry.host.index()]), what));
        let until = connection.limit.unwrap_or(at + RESENT);
        self.waits(number, until, Stage::Done(Outcome::NoAnswer));
        true
    }

    /// Sends another request on the connection of an earlier, answered request. Returns `None` if there is no such
    /// connection.
    pub fn ask_again(&mut self, earlier: u64, patience: impl Into<Patience>, asker: Asker) -> Option<u64> {
        let now = self.now();
        let story = self.env.asking.story(Some(earlier), now)?;
        let (Some(Outcome::Answered(page)), super::Target::Address(address, port)) = (&story.outcome, &story.to) else {
            return None;
        };
        let (from, to, by) = (story.from, (*address, *port), page.by);
        let idle = now - (story.begun + story.took);
        let mut connection = Connection::new(from, to, now, patience);
        connection.entry = story.entry;
        let draws = self.draws(&connection);
        let mut way = packet_sent(&self.hosts, &self.env, (from, to), story.entry, (draws, 0), true);
        let forgotten = story.entry.filter(|_| idle > IDLE);
        let same = !way.fresh && matches!(way.fate, Fate::Taken { by: now, .. } if now == by);
        if forgotten.is_none() && same {
            // No handshake is needed.
            way.travel = Duration::ZERO;
            self.ask_on(connection, way, asker);
            return Some(self.env.asking.next);
        }
        let (what, reset) = match forgotten {
            Some(entry) => {
                let near = entry.host == by.host;
                let told = if near { t!(why_idle_reset) } else { t!(why_idle_dropped) };
                (t!(why_hop_idle_timeout, idle, timeout = IDLE, effect = told), near)
            }
            None if way.fate == Fate::Refused => (t!(why_hop_server_exited), true),
            None => (t!(why_hop_server_unreachable), false),
        };
        let place = story
            .entry
            .map_or_else(|| t!(why_hop_connection), |e| t!(why_hop_node_balancer, node = self.env.name(e.host)));
        connection.record_attempt(now, vec![Step::new(place, what)]);
        let (at, outcome) = match (reset, connection.limit) {
            (true, _) => (now + LOOPBACK * 2, Outcome::Reset),
            (false, limit) => (limit.unwrap_or(now + RESENT), Outcome::NoAnswer),
        };
        let number = self.env.asking.number();
        let open = Open { connection, asker, stage: Stage::Done(outcome), parts: Vec::new(), what: Arc::default() };
        self.env.asking.open.insert(number, open);
        self.env.kernel.schedule(at, Event::Asking(number));
        Some(number)
    }
}
