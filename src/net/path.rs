//! What a TCP client experiences on its way to a server.
//!
//! All hosts share one link layer. A host that has disappeared stops answering ARP, so once the others' cached entries
//! expire, their kernels report "no route to host". A partition or a firewall drops packets without any error.
//!
//! Source: raft-and-security.md §1.9.

use super::{EPHEMERAL, HostId, HostState, Net};
use crate::engine::{Duration, Time};
use std::net::Ipv4Addr;
use std::ops::Range;

/// The range of times until a dial finds that a neighbour entry has failed. Recorded entries lasted from 17 to 62 s.
const NEIGHBOUR_LIFETIME: Range<Duration> = Duration::from_secs(15)..Duration::from_secs(62);
/// The same for an established connection. Of 55 real ones, 16 had no route at their retransmission after 54 s, which
/// gives the start of this range. The last of nine watched entries failed after 92 s.
const CONFIRMED_NEIGHBOUR_LIFETIME: Range<Duration> = Duration::from_secs(38)..Duration::from_secs(92);
/// How long a connection attempt waits for ARP before it fails with "no route to host".
pub(crate) const ARP_TIMEOUT: Duration = Duration::from_secs(3);

/// The state of the network between a client and a server, in both directions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Path {
    Open,
    /// The server's packets are dropped, and perhaps also the client's.
    Drops,
    /// Only the client's packets are dropped.
    DropsRequests,
    /// The server's host has disappeared. Packets are dropped until this time, and unroutable afterwards.
    NoRoute(Time),
}

impl Path {
    pub(crate) fn is_unroutable(self, now: Time) -> bool {
        matches!(self, Self::NoRoute(from) if from <= now)
    }
}

impl Net {
    /// Notes which hosts have disappeared or returned. Must be called after every such change.
    pub(crate) fn update_neighbours(&mut self, now: Time) {
        let gone = |host: &HostId| self.host(*host) == HostState::Off || self.interface(*host).is_offline();
        let since = |host| (host, self.vanished.get(&host).copied().unwrap_or(now));
        self.vanished = (0..self.len()).map(|index| HostId(index as u16)).filter(gone).map(since).collect();
    }

    /// The path from `client` to `port` on `server`.
    pub(crate) fn path(&self, client: HostId, server: HostId, port: u16) -> Path {
        self.path_with(client, server, port, NEIGHBOUR_LIFETIME)
    }

    /// The path of a connection that was established before the fault.
    pub(crate) fn established_path(&self, client: HostId, server: HostId, port: u16) -> Path {
        self.path_with(client, server, port, CONFIRMED_NEIGHBOUR_LIFETIME)
    }

    /// When a container's neighbour entry fails for an address that has not answered `since`.
    pub(crate) fn neighbour_fails_at(&self, client: Ipv4Addr, server: Ipv4Addr, since: Time) -> Time {
        let mut rng = self.seed.stream("neighbour.overlay", &(client.to_bits(), server.to_bits(), since.nanos()));
        since + rng.between(NEIGHBOUR_LIFETIME.start, NEIGHBOUR_LIFETIME.end)
    }

    fn path_with(&self, client: HostId, server: HostId, port: u16, lifetime: Range<Duration>) -> Path {
        if let Some(since) = self.vanished.get(&server) {
            let key = self.seed.key("neighbour", &(client, server, since.nanos()));
            let spread = Duration::from_nanos(key.below(0, (lifetime.end - lifetime.start).as_nanos() as u64) as i64);
            return Path::NoRoute(*since + lifetime.start + spread);
        }
        // The links of earlier models are passable under total loss.
        let returns = self.passable(server, client, EPHEMERAL) && !self.link(client, server).loses_everything();
        match (self.passable(client, server, port), returns) {
            (true, true) => Path::Open,
            (false, true) => Path::DropsRequests,
            (_, false) => Path::Drops,
        }
    }
}
