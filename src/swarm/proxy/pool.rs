//! A proxy's group of backends: weighted round-robin with nginx's passive health checks.
//!
//! Source: nginx's documentation of `ngx_http_upstream_module`.

use crate::engine::{Duration, Time};
use std::net::Ipv4Addr;

/// An nginx `upstream` or a Traefik service.
#[derive(Clone, Debug, Default)]
pub(super) struct Pool {
    pub servers: Vec<Server>,
}

/// One configured backend. Its name may resolve to several addresses.
#[derive(Clone, Debug)]
pub(super) struct Server {
    pub name: String,
    pub port: u16,
    pub weight: i64,
    /// Used only if no other server is available.
    pub backup: bool,
    /// Failures that take an address out of rotation for `fail_timeout`. Zero disables this.
    pub max_fails: u32,
    pub fail_timeout: Duration,
    /// When the name is resolved again. `None` means only when the configuration is loaded.
    pub expires: Option<Time>,
    /// The server is outside the lab.
    pub external: bool,
    peers: Vec<Peer>,
}

#[derive(Clone, Debug)]
struct Peer {
    address: Ipv4Addr,
    /// The running total of smooth weighted round-robin.
    credit: i64,
    fails: u32,
    /// When it last failed or was retried.
    checked: Time,
}

impl Server {
    pub fn new(name: &str, port: u16) -> Self {
        Self {
            name: name.to_owned(),
            port,
            weight: 1,
            backup: false,
            max_fails: 0,
            fail_timeout: Duration::from_secs(10),
            expires: None,
            external: false,
            peers: Vec::new(),
        }
    }

    pub fn addresses(&self) -> impl Iterator<Item = Ipv4Addr> {
        self.peers.iter().map(|peer| peer.address)
    }

    /// Replaces the addresses. Those that remain keep their state.
    pub fn set_addresses(&mut self, addresses: &[Ipv4Addr]) {
        self.peers.retain(|peer| addresses.contains(&peer.address));
        for &address in addresses {
            if self.addresses().all(|known| known != address) {
                self.peers.push(Peer { address, credit: 0, fails: 0, checked: Time::ZERO });
            }
        }
    }
}

impl Pool {
    /// The number of addresses.
    pub fn size(&self) -> usize {
        self.servers.iter().map(|server| server.peers.len()).sum()
    }

    /// The name of a server outside the lab, if the pool has no other kind.
    pub fn external_server(&self) -> Option<&str> {
        let external = self.servers.iter().find(|server| server.external && self.size() == 0)?;
        Some(&external.name)
    }

    pub fn backends(&self) -> impl Iterator<Item = (Ipv4Addr, u16)> {
        self.servers.iter().flat_map(|server| server.addresses().map(|address| (address, server.port)))
    }

    /// Whether an address has failures that count, so that the time decides whether it is in the rotation.
    pub fn has_failures(&self) -> bool {
        self.servers.iter().any(|server| server.max_fails > 0 && server.peers.iter().any(|peer| peer.fails > 0))
    }

    /// Each address with its place in the rotation.
    pub fn rotation(&self) -> impl Iterator<Item = (Ipv4Addr, i64)> {
        self.servers.iter().flat_map(|server| &server.peers).map(|peer| (peer.address, peer.credit))
    }

    /// Chooses the next available backend that is not in `tried`.
    pub fn pick(&mut self, tried: &[(Ipv4Addr, u16)], now: Time) -> Option<(Ipv4Addr, u16)> {
        [false, true].into_iter().find_map(|backup| self.pick_among(backup, tried, now))
    }

    fn pick_among(&mut self, backup: bool, tried: &[(Ipv4Addr, u16)], now: Time) -> Option<(Ipv4Addr, u16)> {
        let (mut total, mut best) = (0, None::<(&mut Peer, u16, Duration)>);
        for server in self.servers.iter_mut().filter(|server| server.backup == backup) {
            for peer in &mut server.peers {
                let failing = server.max_fails > 0 && peer.fails >= server.max_fails;
                if (failing && now - peer.checked <= server.fail_timeout)
                    || tried.contains(&(peer.address, server.port))
                {
                    continue;
                }
                peer.credit += server.weight;
                total += server.weight;
                if best.as_ref().is_none_or(|(best, ..)| peer.credit > best.credit) {
                    best = Some((peer, server.port, server.fail_timeout));
                }
            }
        }
        let (peer, port, fail_timeout) = best?;
        peer.credit -= total;
        if now - peer.checked > fail_timeout {
            peer.checked = now;
        }
        Some((peer.address, port))
    }

    /// Records the result of a request. The only address of a pool is never taken out of rotation.
    pub fn record(&mut self, (address, port): (Ipv4Addr, u16), failed: bool, now: Time) {
        let counts = failed && self.size() > 1;
        let peers = self.servers.iter_mut().filter(|server| server.port == port).flat_map(|server| &mut server.peers);
        for peer in peers.filter(|peer| peer.address == address) {
            (peer.fails, peer.checked) = if counts { (peer.fails.saturating_add(1), now) } else { (0, peer.checked) };
        }
    }
}
