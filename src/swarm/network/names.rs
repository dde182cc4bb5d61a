//! DNS answers, and the records that a node has for a network.
//!
//! Source: networking.md §3.

use super::view::Known;
use std::net::Ipv4Addr;

pub use crate::compat::world::network::{lookup, resolve, reverse, why_unknown};

/// The result of a DNS lookup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The addresses, in random order.
    Addresses(Vec<Ipv4Addr>),
    /// `NXDOMAIN`.
    NoSuchName,
    /// `SERVFAIL`: no server that could know the name is reachable.
    Failed,
}

impl Known {
    /// The addresses of a lowercase name on this network.
    pub fn find(&self, name: &str) -> Vec<Ipv4Addr> {
        let is = |own: &str, wanted: &str| own.eq_ignore_ascii_case(wanted);
        let tasks = name.strip_prefix("tasks.");
        let mut found = Vec::new();
        for (_, served) in self.served() {
            let named = |wanted| served.service.as_ref().is_some_and(|(_, name)| is(name, wanted));
            let of_service = |wanted| named(wanted) || served.aliases.iter().any(|own| is(own, wanted));
            match served.vip {
                // The virtual IP resolves until the last container has exited, even if all are being stopped.
                Some(vip) if of_service(name) => found.push(vip),
                None if of_service(name) && !served.disabled => found.push(served.address),
                _ => {}
            }
            let own = served.names.iter().any(|own| is(own, name)) || tasks.is_some_and(of_service);
            if own && !served.disabled {
                found.push(served.address);
            }
        }
        // Two containers may briefly have the same address.
        found.sort_unstable();
        found.dedup();
        found
    }

    /// The name of the container that has an address.
    pub fn name_of(&self, address: Ipv4Addr) -> Option<String> {
        let (_, served) = self.served().find(|(_, served)| served.address == address && !served.disabled)?;
        Some(format!("{}.{}", served.names.first()?, self.network.name()))
    }
}
