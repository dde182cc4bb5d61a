//! UDP datagrams. They take the same path as a TCP SYN, but need no reply and are never sent again.

use crate::net::{Datagram, EPHEMERAL};
use crate::swarm::network::path::{PacketOutcome, RequestSource};
use crate::swarm::network::record::Endpoint;
use crate::swarm::object::Protocol;
use crate::swarm::world::World;
use crate::swarm::world::dataplane::route;
use std::net::Ipv4Addr;

impl World {
    /// Sends the first datagram of a new flow. Returns the container and the port that receive it, unless it is lost.
    pub(crate) fn send_datagram(&mut self, from: RequestSource, to: (Ipv4Addr, u16)) -> Option<(Endpoint, u16)> {
        let (outcome, walk) = route(&self.hosts, &self.env, from, (to.0, to.1, Protocol::Udp), None, false);
        let (entry, legs, now) = (walk.entry, walk.legs, self.now());
        if let Some(entry) = entry {
            entry.take(self.host_mut(entry.host).0);
            self.check_backend_choice(&entry);
        }
        // The route has applied the firewall rules; only packet loss is left.
        let lost =
            legs.into_iter().flatten().any(|(a, b)| self.env.net.datagram(now, a, b, EPHEMERAL) == Datagram::Lost);
        match outcome {
            PacketOutcome::Taken { by: receiver, port, .. } if !lost => Some((receiver, port)),
            _ => None,
        }
    }
}
