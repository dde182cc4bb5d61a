//! Allocation of published ports. Source: control-plane.md §9; `manager/allocator/portallocator.go`.

use crate::swarm::object::{PortConfig, Protocol, Service};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The range of automatically assigned ports.
const DYNAMIC: RangeInclusive<u16> = 30000..=32767;

/// A port allocation failure. SwarmKit only logs these.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum PortError {
    /// Another service uses the port.
    #[error("requested bit is already allocated")]
    Taken,
    /// The dynamic range is exhausted.
    #[error("no bit available")]
    Exhausted,
}

/// The allocated ingress ports, per protocol. Host-mode ports are never reserved.
#[derive(Clone, Debug, Default)]
pub(super) struct Ports {
    taken: BTreeMap<Protocol, BTreeSet<u16>>,
    /// Where the search for a dynamic port starts. Reset by a leader change.
    next: BTreeMap<Protocol, u16>,
}

impl Ports {
    /// Marks an ingress port as allocated.
    pub(super) fn take(&mut self, port: &PortConfig) {
        if port.ingress && port.published != 0 {
            self.taken.entry(port.protocol).or_default().insert(port.published);
        }
    }

    /// Releases a port. Returns whether it was allocated.
    pub(super) fn free(&mut self, port: &PortConfig) -> bool {
        port.ingress && self.taken.get_mut(&port.protocol).is_some_and(|taken| taken.remove(&port.published))
    }

    /// Allocates the ports atomically, assigning dynamic numbers where needed.
    pub(super) fn take_all(&mut self, wanted: Vec<PortConfig>) -> Result<Arc<[PortConfig]>, PortError> {
        let mut allocated: Vec<PortConfig> = Vec::new();
        for mut port in wanted {
            if port.ingress {
                match self.choose(&port) {
                    Ok(published) => port.published = published,
                    Err(error) => {
                        for port in &allocated {
                            self.free(port);
                        }
                        return Err(error);
                    }
                }
                self.take(&port);
            }
            allocated.push(port);
        }
        Ok(allocated.into())
    }

    fn choose(&mut self, port: &PortConfig) -> Result<u16, PortError> {
        let taken = self.taken.entry(port.protocol).or_default();
        if port.published != 0 {
            return if taken.contains(&port.published) { Err(PortError::Taken) } else { Ok(port.published) };
        }
        let from = self.next.get(&port.protocol).copied().unwrap_or(*DYNAMIC.start());
        let found = (from..=*DYNAMIC.end()).chain(*DYNAMIC.start()..from).find(|number| !taken.contains(number));
        let found = found.ok_or(PortError::Exhausted)?;
        self.next.insert(port.protocol, if found == *DYNAMIC.end() { *DYNAMIC.start() } else { found + 1 });
        Ok(found)
    }
}

/// Removes and returns the allocated port that satisfies `wanted`: same protocol and target, and the same number unless
/// that is dynamic.
fn take_match(allocated: &mut Vec<PortConfig>, wanted: &PortConfig) -> Option<PortConfig> {
    let index = allocated.iter().position(|port| {
        port.ingress
            && (port.protocol, port.target) == (wanted.protocol, wanted.target)
            && (wanted.published == 0 || wanted.published == port.published)
    })?;
    Some(allocated.remove(index))
}

/// Whether the service's allocated ports match its spec.
pub(super) fn is_allocated(service: &Service) -> bool {
    let wanted = &service.spec.task.ports;
    let Some(allocated) = &service.endpoint.ports else { return wanted.is_empty() };
    if wanted.len() != allocated.len() {
        return false;
    }
    let mut unmatched = allocated.to_vec();
    let host = |port: &&PortConfig| !port.ingress;
    // Match explicit numbers first, so that a dynamic port does not consume their entry.
    let ingress = |dynamic: bool| wanted.iter().filter(move |port| port.ingress && (port.published == 0) == dynamic);
    wanted.iter().filter(host).all(|port| allocated.contains(port))
        && ingress(false).chain(ingress(true)).all(|port| take_match(&mut unmatched, port).is_some())
}

/// The ports to allocate for a service's spec. Dynamic ports keep their previous numbers if the number of ports is
/// unchanged.
pub(super) fn reconcile(service: &Service) -> Vec<PortConfig> {
    let wanted = &service.spec.task.ports;
    let mut allocated = match &service.endpoint.ports {
        Some(allocated) if allocated.len() == wanted.len() => allocated.to_vec(),
        _ => return wanted.to_vec(),
    };
    let mut ports = Vec::new();
    for port in wanted.iter().filter(|port| !port.ingress || port.published != 0) {
        if port.ingress {
            take_match(&mut allocated, port);
        }
        ports.push(port.clone());
    }
    for port in wanted.iter().filter(|port| port.ingress && port.published == 0) {
        ports.push(take_match(&mut allocated, port).unwrap_or_else(|| port.clone()));
    }
    ports
}
