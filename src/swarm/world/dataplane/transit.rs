//! What a packet's way costs: the time that it takes there and back over each wire, or that it is lost there.
//!
//! The way itself is [`follow`]'s; chance is drawn here, from the key that the caller gives, so that the same packet has the same
//! luck whoever asks.

use super::follow;
use crate::engine::{Duration, Key};
use crate::i18n::{Text, t};
use crate::net::{HostId, LOOPBACK, LinkSpec};
use crate::swarm::network::path::{Entry, Fate, Narrow, Place, Step, Trouble};
use crate::swarm::world::{Env, Host};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// A segment that is lost on an open connection is sent again after so long.
const AGAIN: Duration = Duration::from_millis(200);
/// A wire that is slower is worth a word.
const SLOW: Duration = Duration::from_millis(100);
/// Draws for one packet's try.
const DRAWS: u64 = 64;
/// ... and for one wire of it.
const DRAWS_A_WIRE: u64 = 16;

/// What has become of a first packet.
pub(in crate::swarm::world) struct Sent {
    pub fate: Fate,
    /// What load balancers have decided.
    pub entry: Option<Entry>,
    /// They have decided it now: the turn is to be taken.
    pub fresh: bool,
    /// Packets of the answer that are too large do not arrive.
    pub narrow: Option<Narrow>,
    /// The handshake's way there and back, and the request's.
    pub travel: Duration,
    pub data: Duration,
    pub hops: Vec<Step>,
}

/// Where a packet is lost: on which leg of the way, and whether it is the answer.
#[derive(Clone, Copy)]
struct Lost {
    leg: usize,
    back: bool,
    link: LinkSpec,
    /// Between these; none where one of them is outside.
    ends: Option<(HostId, HostId)>,
}

impl Lost {
    /// How far the packet and its answer have come until then.
    fn place(self) -> usize {
        if self.back { 3 - self.leg } else { self.leg }
    }

    /// Writes it into what was noted of the way as if all had gone well.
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

/// Notes of a wire on the way that it takes long.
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

/// What it costs to travel over one link there and back, with the chance of one packet's try; or whether it was the answer that
/// was lost.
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

/// What becomes of a first packet that is sent now, the `tries`-th of a connection whose chance is `draws`.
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
    // There and back over every link, for the handshake and for the request itself.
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
            // It has not come to any load balancer.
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
