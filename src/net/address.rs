//! Network interfaces: each host's addresses, and the one that it advertises to peers.

use super::{HostId, Net};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The prefix length of an address that was given without one.
pub(crate) const DEFAULT_PREFIX: u8 = 24;

/// A host's only interface.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Interface {
    /// Addresses with their prefix lengths. The host's name resolves to the first.
    pub addresses: Vec<(Ipv4Addr, u8)>,
    /// The link is down.
    pub unplugged: bool,
    /// The user chose the addresses, so the host never adopts another.
    pub configured: bool,
    /// An address that the host has only because it advertises it.
    pub adopted: Option<Ipv4Addr>,
    /// The address advertised to peers.
    pub advertised: Option<Ipv4Addr>,
    /// `advertised` was given explicitly instead of being detected.
    pub explicit: bool,
    /// The ports that peers reach only through `advertised`.
    pub advertised_ports: Vec<u16>,
    /// Exceptions to `advertised_ports`: peers that know an actual address, and the port that they use.
    pub direct: Vec<(HostId, u16)>,
    /// The tunnel endpoint, if it is not `advertised`.
    pub tunnel_address: Option<Ipv4Addr>,
    /// The tunnel port, if it is not the default.
    pub tunnel_port: Option<u16>,
}

impl Interface {
    pub(crate) fn has(&self, address: Ipv4Addr) -> bool {
        self.addresses.iter().any(|(assigned, _)| *assigned == address)
    }

    /// The advertised address, if the host does not have it.
    pub(crate) fn unreachable_address(&self) -> Option<Ipv4Addr> {
        self.advertised.filter(|address| !self.has(*address))
    }

    /// The tunnel endpoint, if the host does not have it.
    pub(crate) fn unreachable_tunnel(&self) -> Option<Ipv4Addr> {
        self.tunnel_address.or(self.advertised).filter(|address| !self.has(*address))
    }

    /// Whether the link is down or the host has lost all of its addresses.
    pub(crate) fn is_offline(&self) -> bool {
        self.unplugged || (self.configured && self.addresses.is_empty())
    }

    pub(crate) fn is_faulty(&self) -> bool {
        self.is_offline() || self.unreachable_address().is_some()
    }
}

/// The interfaces of all hosts. They rarely change, so copies share them.
#[derive(Clone, Default, Debug)]
pub(super) struct Addresses {
    interfaces: Arc<Vec<Interface>>,
    owners: Arc<BTreeMap<Ipv4Addr, HostId>>,
    /// How many interfaces can drop packets.
    faulty: usize,
}

impl Addresses {
    pub(super) fn add(&mut self) {
        Arc::make_mut(&mut self.interfaces).push(Interface::default());
    }

    pub(super) fn find(&self, address: Ipv4Addr) -> Option<HostId> {
        self.owners.get(&address).copied()
    }

    /// Whether both interfaces let a packet from `a` reach a port of `b`.
    #[inline]
    pub(super) fn pass(&self, a: HostId, b: HostId, port: u16) -> bool {
        self.faulty == 0 || self.interfaces_pass(a, b, port)
    }

    #[cold]
    fn interfaces_pass(&self, a: HostId, b: HostId, port: u16) -> bool {
        let (from, to) = (&self.interfaces[a.index()], &self.interfaces[b.index()]);
        let uses_advertised = to.advertised_ports.contains(&port) && !to.direct.contains(&(a, port));
        !(from.is_offline() || to.is_offline() || uses_advertised && to.unreachable_address().is_some())
    }
}

impl Net {
    pub(crate) fn interface(&self, host: HostId) -> &Interface {
        &self.addresses.interfaces[host.index()]
    }

    pub(crate) fn set_interface(&mut self, host: HostId, new: Interface) {
        let Addresses { interfaces, owners, faulty } = &mut self.addresses;
        let (old, owners) = (&mut Arc::make_mut(interfaces)[host.index()], Arc::make_mut(owners));
        for (address, _) in &old.addresses {
            if owners.get(address) == Some(&host) {
                owners.remove(address);
            }
        }
        owners.extend(new.addresses.iter().map(|(address, _)| (*address, host)));
        *faulty = *faulty + usize::from(new.is_faulty()) - usize::from(old.is_faulty());
        *old = new;
    }

    /// Whether some host is offline or advertises an address that it does not have.
    pub(crate) fn has_faulty_interface(&self) -> bool {
        self.addresses.faulty > 0
    }

    pub(super) fn plug_in(&mut self, host: HostId) {
        if self.interface(host).unplugged {
            self.set_interface(host, Interface { unplugged: false, ..self.interface(host).clone() });
        }
    }
}
