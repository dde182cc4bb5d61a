//! Latency and packet loss along a packet's path.
//!
//! [`follow`] computes the path. Random draws use the caller's key, so the same packet has the same outcome for every
//! caller.

use super::follow;
use crate::engine::{Duration, Key};
use crate::i18n::{Text, t};
use crate::net::{HostId, LOOPBACK, LinkSpec};
use crate::swarm::network::path::{Entry, Fate, Narrow, Place, Step, Trouble};
use crate::swarm::world::{Env, Host};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Retransmission timeout for a segment lost on an established connection.
const AGAIN: Duration = Duration::from_millis(200);
/// Link latency from which an explanation mentions it.
const SLOW: Duration = Duration::from_millis(100);
/// Number of random draws reserved for each attempt.
const DRAWS: u64 = 64;
/// Number of those draws reserved for each link.
const DRAWS_A_WIRE: u64 = 16;

/// The outcome of sending a connection's first packet.
pub(in crate::swarm::world) struct Sent {
    pub fate: Fate,
    /// The load balancer's choice.
    pub entry: Option<Entry>,
    /// Whether the choice is new and must be committed.
    pub fresh: bool,
    /// Set if large response packets exceed a link's MTU.
    pub narrow: Option<Narrow>,
    /// Round-trip time of the handshake. `data` is that of the request.
    pub travel: Duration,
    pub data: Duration,
    pub hops: Vec<Step>,
}

/// Where a packet was lost: on which leg, and whether it was the reply.
#[derive(Clone, Copy)]
struct Lost {
    leg: usize,
    back: bool,
    link: LinkSpec,
    /// The link's endpoints, or `None` for an external client's link.
    ends: Option<(HostId, HostId)>,
}

impl Lost {
    /// The position of the loss in the round trip, from 0 to 3.
    fn place(self) -> usize {
        if self.back { 3 - self.leg } else { self.leg }
    }

    /// Amends the hops, which were recorded as if nothing had been lost.
    fn tell(self, hops: &mut Vec<Step>, wire: Text) {
        let share = f64::from(self.link.loss_per_million) / 10_000.0;
        let why = t!(why_packet_loss, percent = share.to_string());
        let crossing = hops.iter().position(|hop| hop.crosses).filter(|_| self.leg == 1);
        let place = crossing.map_or(wire, |at| hops[at].place.clone());
        let trouble = self.ends.map(|(a, b)| Trouble::Poor(a, b));
        if self.back {
            return hops.push(Step { trouble, ..Step::new(place, t!(why_hop_reply_dropped, reason = why)) });
        }
        hops.truncate(crossing.unwrap_or(0));
        hops.push(Step { crosses: true, trouble, ..Step::new(place, t!(why_hop_dropped, reason = why)) });
    }
}

/// Adds a link's latency to the hops if it is high.
fn tell_slow(hops: &mut Vec<Step>, leg: usize, link: LinkSpec, (a, b): (HostId, HostId), env: &Env) {
    if link.latency < SLOW {
        return;
    }
    let takes = t!(why_hop_latency, latency = link.latency);
    let trouble = Some(Trouble::Poor(a, b));
    match hops.iter_mut().find(|hop| hop.crosses && leg == 1) {
        Some(hop) => (hop.what, hop.trouble) = (t!(why_hop_with_latency, hop = hop.what, latency = takes), trouble),
        None if leg == 0 => {
            hops.insert(
                0,
                Step { trouble, ..Step::new(t!(why_hop_link, from = env.name(a), to = env.name(b)), takes) },
            );
        }
        None => {}
    }
}

/// Draws the round-trip time over one link. `Err` means a loss, and is `true` if the reply was lost.
fn there_and_back(link: LinkSpec, draws: Key, first: u64) -> Result<Duration, bool> {
    let jitter = link.jitter.as_nanos().unsigned_abs();
    if link.loss_per_million > 0 {
        let lost = |counter| draws.below(counter, 1_000_000) < u64::from(link.loss_per_million);
        if lost(first) || lost(first + 1) {
            return Err(!lost(first));
        }
    }
    let more = draws.below(first + 2, jitter) + draws.below(first + 3, jitter);
    Ok(link.latency * 2 + Duration::from_nanos(more as i64))
}

/// Sends a connection's first packet. `tries` is the attempt number and `draws` the connection's random key.
pub(in crate::swarm::world) fn packet_sent(
    hosts: &[Arc<Host>],
    env: &Env,
    (from, to): (Place, (Ipv4Addr, u16)),
    entry: Option<Entry>,
    (draws, tries): (Key, u64),
    explain: bool,
) -> Sent {
    let (mut fate, walk) = follow(hosts, env, from, to, entry, explain);
    let net = &env.net;
    // Sum the round trips over every link, for the handshake and for the request.
    let (mut travel, mut data) = (LOOPBACK * 2, LOOPBACK * 2);
    let between = |(leg, ends): (usize, &Option<(HostId, HostId)>)| {
        let (a, b) = (*ends)?;
        (a != b).then(|| (leg, Some((a, b)), net.link(a, b)))
    };
    let links = walk.legs.iter().enumerate().filter_map(between);
    let links = links.chain((from == Place::Outside).then(|| (0, None, net.default_link())));
    let mut lost: Option<Lost> = None;
    let mut slow = Vec::new();
    for (number, (leg, ends, link)) in links.enumerate() {
        slow.extend(ends.map(|ends| (leg, ends, link)));
        let first = tries * DRAWS + number as u64 * DRAWS_A_WIRE;
        match there_and_back(link, draws, first) {
            Ok(takes) => travel += takes,
            Err(back) => {
                let here = Lost { leg, back, link, ends };
                if lost.is_none_or(|known| here.place() < known.place()) {
                    lost = Some(here);
                }
            }
        }
        data += there_and_back(link, draws, first + DRAWS_A_WIRE / 2).unwrap_or(link.latency * 2 + AGAIN);
    }
    let (mut decided, mut fresh, narrow, legs) = (walk.entry, walk.fresh, walk.narrow, walk.legs);
    let mut hops = walk.steps.unwrap_or_default();
    for (leg, ends, link) in slow.into_iter().filter(|_| explain) {
        tell_slow(&mut hops, leg, link, ends, env);
    }
    if let Some(lost) = lost {
        fate = Fate::Silence;
        if lost.place() == 0 {
            // The packet never reached a load balancer.
            (decided, fresh) = (entry, false);
        }
        if explain {
            let wire = match (from, legs[0]) {
                (Place::Outside, _) | (_, None) => t!(why_hop_external_link),
                (_, Some((a, b))) => t!(why_hop_link, from = env.name(a), to = env.name(b)),
            };
            lost.tell(&mut hops, wire);
        }
    }
    Sent { fate, entry: decided, fresh, narrow, travel, data, hops }
}
