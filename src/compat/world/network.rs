//! Compatibility exports of `swarm::network` for functions that take a host or the whole world.

use crate::swarm::daemon::Container;
use crate::swarm::network::interface::Interface;
use crate::swarm::network::path::{IpvsEntry, PacketOutcome, RequestSource, Step};
use crate::swarm::world::dataplane::{dns, follow};
use crate::swarm::world::{Env, Host};
use std::net::Ipv4Addr;
use std::sync::Arc;

pub use crate::swarm::world::dataplane::PacketWalk;
pub use dns::{lookup, resolve, reverse};

/// Follows the first packet of a TCP connection, or an echo request if the port is 0. `explain` records the hops in English.
pub fn walk<'a>(
    hosts: &'a [Arc<Host>],
    env: &'a Env,
    from: RequestSource,
    to: (Ipv4Addr, u16),
    entry: Option<IpvsEntry>,
    explain: bool,
) -> (PacketOutcome, PacketWalk<'a>) {
    let (outcome, mut walk) = follow(hosts, env, from, to, entry, explain);
    walk.hops = walk.steps.as_ref().map(|steps| steps.iter().map(Step::in_english).collect());
    (outcome, walk)
}

/// Explains a failed lookup in English. Returns the resolver that was queried, and the reason.
pub fn why_unknown(hosts: &[Arc<Host>], env: &Env, from: RequestSource, name: &str) -> (String, String) {
    let (resolver, reason) = dns::lookup_failure(hosts, env, from, name);
    (resolver.to_string(), reason.to_string())
}

/// The network interfaces of a container.
pub fn interfaces(host: &Host, container: &Container) -> Vec<Interface> {
    host.engine.interfaces(container)
}
