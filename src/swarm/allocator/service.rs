//! Allocation of virtual IPs (VIPs) for services.
//!
//! Source: networking.md §1.4; SwarmKit's `allocator/network.go` and libnetwork's `cnmallocator` (`AllocateService`,
//! `IsServiceAllocated`).

use super::network::Networks;
use super::port;
use crate::swarm::object::{Attachment, NetworkKey, Service};
use std::sync::Arc;

/// Whether the service has the ports in its spec and, in VIP mode, a VIP on each of its networks.
pub(super) fn is_allocated(service: &Service, ingress: Option<NetworkKey>) -> bool {
    let networks = &service.spec.task.uses.networks;
    let vips = &service.endpoint.vips;
    if service.is_dnsrr() {
        if !vips.is_empty() {
            return false;
        }
    } else {
        let has = |key: &NetworkKey| vips.iter().any(|vip| vip.network.key == *key);
        let is_needed = |vip: &Attachment| {
            networks.contains(&vip.network.key) || (Some(vip.network.key) == ingress && service.needs_ingress())
        };
        if !networks.iter().all(has) || !vips.iter().all(is_needed) {
            return false;
        }
    }
    port::is_allocated(service)
}

/// Reconciles a service's VIPs. Returns the new list, with retained VIPs first, and the VIPs to release.
///
/// # Errors
///
/// A network is unallocated or full, or an ingress port is published without an ingress network. Nothing is allocated
/// in that case.
pub(super) fn allocate_vips(
    service: &Service,
    ingress: Option<NetworkKey>,
    networks: &mut Networks,
) -> Result<(Arc<[Attachment]>, Vec<Attachment>), ()> {
    let current = &service.endpoint.vips;
    let mut wanted: Vec<NetworkKey> = Vec::new();
    if service.needs_ingress() {
        wanted.push(ingress.ok_or(())?);
    }
    wanted.extend(&service.spec.task.uses.networks);
    if service.is_dnsrr() {
        wanted.clear();
    }
    let (kept, released): (Vec<_>, Vec<_>) = current.iter().cloned().partition(|vip| wanted.contains(&vip.network.key));
    let missing: Vec<NetworkKey> =
        wanted.into_iter().filter(|key| !kept.iter().any(|vip| vip.network.key == *key)).collect();
    let new = networks.attach_all(&missing).map_err(|_| ())?;
    Ok((kept.into_iter().chain(new).collect(), released))
}
