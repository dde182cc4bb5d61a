//! DNS answers, and the records that a node has for a network.
//!
//! Source: networking.md §3.

use super::view::Known;
use std::net::Ipv4Addr;

pub use crate::swarm::compat::world::network::{lookup, resolve, reverse, why_unknown};

/// What a name stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// These addresses, in an order that is drawn.
    Addresses(Vec<Ipv4Addr>),
    /// Whoever knows all names does not know this one.
    NoSuchName,
    /// Nobody who could know it can be asked.
    Failed,
}

impl Known {
    /// What a name in small letters stands for on this network.
    pub fn find(&self, name: &str) -> Vec<Ipv4Addr> {
        let is = |own: &str, wanted: &str| own.eq_ignore_ascii_case(wanted);
        let tasks = name.strip_prefix("tasks.");
        let mut found = Vec::new();
        for (_, served) in self.served() {
            let named = |wanted| served.service.as_ref().is_some_and(|(_, name)| is(name, wanted));
            let of_service = |wanted| named(wanted) || served.aliases.iter().any(|own| is(own, wanted));
            match served.vip {
                // It outlives the order to stop, to the end of the last container.
                Some(vip) if of_service(name) => found.push(vip),
                None if of_service(name) && !served.disabled => found.push(served.address),
                _ => {}
            }
            let own = served.names.iter().any(|own| is(own, name)) || tasks.is_some_and(of_service);
            if own && !served.disabled {
                found.push(served.address);
            }
        }
        // Two may claim one address for a moment.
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
