//! Latency and packet loss along a packet's path.
//!
//! [`follow`] computes the path. Random values derive from the caller's key, so the same packet has the same outcome
//! for every caller.

use super::follow;
use crate::engine::{Duration, Key};
use crate::i18n::{Text, t};
use crate::net::{HostId, LOOPBACK, LinkSpec, MIN_RTO, Transmission};
use crate::swarm::network::path::{DropCause, IpvsEntry, MtuBottleneck, PacketOutcome, RequestSource, Step};
use crate::swarm::requests::table::LinkEnds;
use crate::swarm::world::{Env, Host};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Link latency from which an explanation mentions it.
const SLOW_LINK_LATENCY: Duration = Duration::from_millis(100);
/// Number of random values reserved for each attempt.
const SAMPLES_PER_ATTEMPT: u64 = 64;
/// Number of those values reserved for each link.
const SAMPLES_PER_LINK: u64 = 16;

/// The outcome of sending a connection's first packet.
pub(in crate::swarm::world) struct SentPacket {
    pub outcome: PacketOutcome,
    /// The load balancer's choice.
    pub entry: Option<IpvsEntry>,
    /// Whether the choice is new and must be committed.
    pub fresh: bool,
    /// Set if large response packets exceed a link's MTU.
    pub bottleneck: Option<MtuBottleneck>,
    /// Round-trip time of the handshake. `request_rtt` is that of the request.
    pub handshake_rtt: Duration,
    pub request_rtt: Duration,
    pub hops: Vec<Step>,
    /// The links that can lose the request or the response.
    pub lossy_links: Vec<LinkEnds>,
    /// The key and the attempt number that decided its losses.
    pub draw: (Key, u64),
}

/// Where a packet was lost: on which leg, and whether it was the reply.
#[derive(Clone, Copy)]
struct PacketLoss {
    leg: usize,
    is_reply: bool,
    link: LinkSpec,
    ends: LinkEnds,
}

impl PacketLoss {
    /// The position of the loss in the round trip, from 0 to 3.
    fn position(self) -> usize {
        if self.is_reply { 3 - self.leg } else { self.leg }
    }

    /// Amends the hops, which were recorded as if nothing had been lost.
    fn annotate(self, hops: &mut Vec<Step>, link_name: Text) {
        let percent = f64::from(self.link.loss_per_million) / 10_000.0;
        let reason = t!(why_packet_loss, percent = percent.to_string());
        let crossing = hops.iter().position(|hop| hop.crosses_link).filter(|_| self.leg == 1);
        let location = crossing.map_or(link_name, |at| hops[at].location.clone());
        let cause = self.ends.map(|(a, b)| DropCause::Poor(a, b));
        if self.is_reply {
            return hops.push(Step { cause, ..Step::new(location, t!(why_hop_reply_dropped, reason)) });
        }
        hops.truncate(crossing.unwrap_or(0));
        hops.push(Step { crosses_link: true, cause, ..Step::new(location, t!(why_hop_dropped, reason)) });
    }
}

/// Adds a link's latency to the hops if it is high.
fn annotate_slow_link(hops: &mut Vec<Step>, leg: usize, link: LinkSpec, (a, b): (HostId, HostId), env: &Env) {
    if link.latency < SLOW_LINK_LATENCY {
        return;
    }
    let latency = t!(why_hop_latency, latency = link.latency);
    let cause = Some(DropCause::Poor(a, b));
    match hops.iter_mut().find(|hop| hop.crosses_link && leg == 1) {
        Some(hop) => (hop.description, hop.cause) = (t!(why_hop_with_latency, hop = hop.description, latency), cause),
        None if leg == 0 => {
            hops.insert(
                0,
                Step { cause, ..Step::new(t!(why_hop_link, from = env.name(a), to = env.name(b)), latency) },
            );
        }
        None => {}
    }
}

/// Samples the round-trip time over one link. `Err` means a loss, and is `true` if the reply was lost.
fn round_trip(link: LinkSpec, rng_key: Key, first: u64) -> Result<Duration, bool> {
    let jitter = link.jitter.as_nanos().unsigned_abs();
    if link.loss_per_million > 0 {
        let lost = |counter| rng_key.below(counter, 1_000_000) < u64::from(link.loss_per_million);
        if lost(first) || lost(first + 1) {
            return Err(!lost(first));
        }
    }
    let extra_delay = rng_key.below(first + 2, jitter) + rng_key.below(first + 3, jitter);
    Ok(link.latency * 2 + Duration::from_nanos(extra_delay as i64))
}

/// Sends a connection's first packet. `attempt` is the attempt number and `rng_key` the connection's random key.
pub(in crate::swarm::world) fn send_first_packet(
    hosts: &[Arc<Host>],
    env: &Env,
    (from, to): (RequestSource, (Ipv4Addr, u16)),
    entry: Option<IpvsEntry>,
    (rng_key, attempt): (Key, u64),
    explain: bool,
) -> SentPacket {
    let (mut outcome, walk) = follow(hosts, env, from, to, entry, explain);
    let net = &env.net;
    // Sum the round trips over every link, for the handshake and for the request.
    let (mut handshake_rtt, mut request_rtt) = (LOOPBACK * 2, LOOPBACK * 2);
    let between = |(leg, ends): (usize, &Option<(HostId, HostId)>)| {
        let (a, b) = (*ends)?;
        (a != b).then(|| (leg, Some((a, b)), net.link(a, b)))
    };
    let links = walk.legs.iter().enumerate().filter_map(between);
    let links = links.chain((from == RequestSource::Outside).then(|| (0, None, net.default_link())));
    let mut lost: Option<PacketLoss> = None;
    let mut slow = Vec::new();
    let mut lossy_links = Vec::new();
    for (number, (leg, ends, mut link)) in links.enumerate() {
        if explain {
            slow.extend(ends.map(|ends| (leg, ends, link)));
        }
        let first = attempt * SAMPLES_PER_ATTEMPT + number as u64 * SAMPLES_PER_LINK;
        match round_trip(link, rng_key, first) {
            Ok(latency) => handshake_rtt += latency,
            Err(is_reply) => {
                let loss = PacketLoss { leg, is_reply, link, ends };
                if lost.is_none_or(|earliest| loss.position() < earliest.position()) {
                    lost = Some(loss);
                }
            }
        }
        if net.loss_on(link, ()).is_some() {
            // `lost_segment` draws each transmission when it is due.
            lossy_links.push(ends);
            link.loss_per_million = 0;
        }
        request_rtt += round_trip(link, rng_key, first + SAMPLES_PER_LINK / 2).unwrap_or(link.latency * 2 + MIN_RTO);
    }
    let (mut chosen, mut fresh, bottleneck, legs) = (walk.entry, walk.fresh, walk.narrow, walk.legs);
    let mut hops = walk.steps.unwrap_or_default();
    for (leg, ends, link) in slow {
        annotate_slow_link(&mut hops, leg, link, ends, env);
    }
    if let Some(lost) = lost {
        outcome = PacketOutcome::Silence;
        if lost.position() == 0 {
            // The packet never reached a load balancer.
            (chosen, fresh) = (entry, false);
        }
        if explain {
            let link_name = match (from, legs[0]) {
                (RequestSource::Outside, _) | (_, None) => t!(why_hop_external_link),
                (_, Some((a, b))) => t!(why_hop_link, from = env.name(a), to = env.name(b)),
            };
            lost.annotate(&mut hops, link_name);
        }
    }
    SentPacket {
        outcome,
        entry: chosen,
        fresh,
        bottleneck,
        handshake_rtt,
        request_rtt,
        hops,
        lossy_links,
        draw: (rng_key, attempt),
    }
}

impl Env {
    /// The hop at which a lossy link drops the request or the response that is sent now, if one does.
    pub(in crate::swarm::world) fn lost_segment(&self, request: u64, is_response: bool) -> Option<Step> {
        let open = self.requests.open.get(&request)?;
        open.lossy_links.iter().find_map(|&ends| {
            let link = ends.map_or(self.net.default_link(), |(a, b)| self.net.link(a, b));
            let loss = self.net.loss_on(link, (ends, open.connection.from, open.connection.to, is_response));
            let is_severed = ends.is_some_and(|(a, b)| self.net.is_severed(a, b));
            if !is_severed && loss?.draw(self.kernel.now()) != Transmission::Lost {
                return None;
            }
            let name = match ends {
                Some((a, b)) => t!(why_hop_link, from = self.name(a), to = self.name(b)),
                None => t!(why_hop_external_link),
            };
            let mut hops = Vec::new();
            PacketLoss { leg: 0, is_reply: is_response, link, ends }.annotate(&mut hops, name);
            hops.pop()
        })
    }
}
