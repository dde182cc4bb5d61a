//! Per-network allocation: subnets, VXLAN IDs and IP addresses.
//!
//! This state is in memory only. [`super::Allocator`] writes the results to the store, and a new leader restores it
//! from there.
//!
//! Source: networking.md §1.2-§1.4; libnetwork's `cnmallocator`, `drivers/overlay/ovmanager`.

use super::ipam::{AllocatedSubnets, IpamError, Pool, VxlanIds};
use crate::swarm::object::{AllocatedPool, Attachment, Cluster, Network, NetworkKey, NetworkState, Subnet, VXLAN_IDS};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The default address pool.
const DEFAULT_POOL: Subnet = Subnet { base: Ipv4Addr::new(10, 0, 0, 0), length: 8 };

/// The allocation state of all swarm networks.
#[derive(Clone, Debug, Default)]
pub(super) struct Networks {
    blocks: AllocatedSubnets,
    vxlan_ids: VxlanIds,
    by_key: BTreeMap<NetworkKey, AllocatedNetwork>,
}

/// An allocated network.
#[derive(Clone, Debug)]
struct AllocatedNetwork {
    /// The network object as it was allocated, shared by its attachments.
    network: Arc<Network>,
    pools: Vec<Pool>,
}

/// The cluster's address pools and the prefix length of new subnets.
fn cluster_pools(cluster: Option<&Cluster>) -> (Vec<Subnet>, u8) {
    let texts = cluster.map(|cluster| &*cluster.default_addr_pool).unwrap_or_default();
    let mut pools: Vec<Subnet> = texts.iter().filter_map(|text| text.parse().ok()).collect();
    if pools.is_empty() {
        pools.push(DEFAULT_POOL);
    }
    let length = cluster.map_or(24, |cluster| cluster.subnet_size);
    (pools, u8::try_from(length).unwrap_or(24))
}

impl Networks {
    /// Restores an allocated network from the store.
    pub(super) fn restore(&mut self, network: &Arc<Network>) {
        let Some(state) = &network.allocated else { return };
        let mut pools = Vec::new();
        for allocated in &state.pools {
            // Cannot fail: the subnets were disjoint when allocated.
            let _ = self.blocks.take(allocated.subnet);
            let mut pool = Pool::new(allocated.subnet, allocated.range);
            let _ = pool.take(allocated.gateway);
            pools.push(pool);
        }
        for id in &state.vxlan_ids {
            self.vxlan_ids.take(*id);
        }
        self.by_key.insert(network.key, AllocatedNetwork { network: network.clone(), pools });
    }

    /// Restores an allocated address from the store.
    pub(super) fn restore_address(&mut self, attachment: &Attachment) {
        let Some(entry) = self.by_key.get_mut(&attachment.network.key) else { return };
        if let Some(address) = attachment.address {
            let _ = entry.pools.iter_mut().any(|pool| pool.take(address).is_ok());
        }
    }

    /// Allocates a network's subnets, gateways and VXLAN IDs atomically.
    pub(super) fn allocate(&mut self, network: &Network, cluster: Option<&Cluster>) -> Result<NetworkState, IpamError> {
        if network.is_node_local() {
            return Ok(NetworkState { driver: network.spec.driver.clone(), ..NetworkState::default() });
        }
        if self.by_key.contains_key(&network.key) {
            return Err(IpamError::Twice);
        }
        let mut state = NetworkState { driver: "overlay".into(), ..NetworkState::default() };
        let result = self.allocate_pools(network, cluster, &mut state);
        let result = result.and_then(|()| self.allocate_vxlan_ids(network, &mut state));
        if let Err(error) = result {
            self.release(&state);
            return Err(error);
        }
        state.options = network.spec.options.clone();
        let ids: Vec<String> = state.vxlan_ids.iter().map(u32::to_string).collect();
        state.options.insert(VXLAN_IDS.into(), ids.join(","));
        Ok(state)
    }

    fn allocate_pools(
        &mut self,
        network: &Network,
        cluster: Option<&Cluster>,
        state: &mut NetworkState,
    ) -> Result<(), IpamError> {
        if network.spec.ipam.is_empty() {
            let (pools, length) = cluster_pools(cluster);
            let subnet = self.blocks.take_lowest(&pools, length)?;
            // Record the subnet before allocating the gateway, so that a failure releases it.
            state.pools.push(AllocatedPool { subnet, range: None, gateway: subnet.base });
            state.pools[0].gateway = Pool::new(subnet, None).take_any()?;
            return Ok(());
        }
        for config in &network.spec.ipam {
            self.blocks.take(config.subnet)?;
            let index = state.pools.len();
            state.pools.push(AllocatedPool { subnet: config.subnet, range: config.range, gateway: config.subnet.base });
            let mut pool = Pool::new(config.subnet, config.range);
            state.pools[index].gateway = match config.gateway {
                Some(gateway) => pool.take(gateway).map(|()| gateway)?,
                None => pool.take_any()?,
            };
        }
        Ok(())
    }

    /// Allocates one VXLAN ID per subnet: the user's IDs first, then free ones.
    fn allocate_vxlan_ids(&mut self, network: &Network, state: &mut NetworkState) -> Result<(), IpamError> {
        let requested = network.spec.options.get(VXLAN_IDS).map(String::as_str).unwrap_or_default();
        let mut requested = requested.split(',').filter_map(|id| id.trim().parse::<u32>().ok());
        for _ in 0..state.pools.len() {
            let id = match requested.next() {
                Some(id) => self.vxlan_ids.take(id).then_some(id),
                None => self.vxlan_ids.take_any(),
            };
            state.vxlan_ids.push(id.ok_or(IpamError::InUse)?);
        }
        Ok(())
    }

    /// Enables address allocation on a network once its subnets are committed to the store.
    pub(super) fn on_allocated(&mut self, network: &Arc<Network>) {
        let Some(state) = &network.allocated else { return };
        if self.by_key.contains_key(&network.key) {
            return;
        }
        let pools = state.pools.iter().enumerate().map(|(index, allocated)| {
            let mut pool = Pool::new(allocated.subnet, allocated.range);
            // A default gateway takes the first address and advances the cursor. An explicit one does not move it.
            if network.spec.ipam.get(index).is_some_and(|config| config.gateway.is_some()) {
                let _ = pool.take(allocated.gateway);
            } else {
                let _ = pool.take_any();
            }
            pool
        });
        let pools = pools.collect();
        self.by_key.insert(network.key, AllocatedNetwork { network: network.clone(), pools });
    }

    fn release(&mut self, state: &NetworkState) {
        for pool in &state.pools {
            self.blocks.free(pool.subnet);
        }
        for id in &state.vxlan_ids {
            self.vxlan_ids.free(*id);
        }
    }

    /// Releases a removed network's subnets, VXLAN IDs and addresses.
    pub(super) fn remove(&mut self, network: &Network) {
        self.by_key.remove(&network.key);
        if let Some(state) = &network.allocated {
            self.release(state);
        }
    }

    /// Allocates an address from the network's first subnet that has one. Attachments to node-local networks have no
    /// address.
    ///
    /// # Errors
    ///
    /// The network is unallocated or has no free address.
    pub(super) fn attach(&mut self, key: NetworkKey) -> Result<Attachment, IpamError> {
        let entry = self.by_key.get_mut(&key).ok_or(IpamError::NoPool)?;
        let network = entry.network.clone();
        if entry.pools.is_empty() {
            return Ok(Attachment { network, address: None });
        }
        let address = entry.pools.iter_mut().find_map(|pool| pool.take_any().ok()).ok_or(IpamError::NoAddress)?;
        Ok(Attachment { network, address: Some(address) })
    }

    /// Allocates a specific address.
    ///
    /// # Errors
    ///
    /// The network is unallocated, or the address is out of range or in use.
    pub(super) fn attach_at(&mut self, key: NetworkKey, address: Ipv4Addr) -> Result<Attachment, IpamError> {
        let entry = self.by_key.get_mut(&key).ok_or(IpamError::NoPool)?;
        let pool = entry.pools.iter_mut().find(|pool| pool.subnet.contains(address)).ok_or(IpamError::OutOfRange)?;
        pool.take(address)?;
        Ok(Attachment { network: entry.network.clone(), address: Some(address) })
    }

    /// Releases an attachment. Returns whether an address was freed.
    pub(super) fn detach(&mut self, attachment: &Attachment) -> bool {
        let Some(entry) = self.by_key.get_mut(&attachment.network.key) else { return false };
        let Some(address) = attachment.address else { return false };
        entry.pools.iter_mut().any(|pool| pool.subnet.contains(address) && pool.free(address))
    }

    /// The number of allocated addresses on all networks.
    #[cfg(test)]
    pub(super) fn in_use(&self) -> u64 {
        self.by_key.values().flat_map(|entry| entry.pools.iter()).map(Pool::in_use).sum()
    }

    /// Allocates an attachment on each network atomically.
    ///
    /// # Errors
    ///
    /// Returns the first network that is unallocated or has no free address.
    pub(super) fn attach_all(&mut self, keys: &[NetworkKey]) -> Result<Vec<Attachment>, NetworkKey> {
        let mut attachments: Vec<Attachment> = Vec::with_capacity(keys.len());
        for &key in keys {
            match self.attach(key) {
                Ok(attachment) => attachments.push(attachment),
                Err(_) => {
                    for attachment in &attachments {
                        self.detach(attachment);
                    }
                    return Err(key);
                }
            }
        }
        Ok(attachments)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::object::{Id, Meta, NetworkSpec};

    #[test]
    fn a_network_is_allocated_once() {
        let spec = Arc::new(NetworkSpec { name: "app".into(), ..NetworkSpec::default() });
        let network = Network { key: NetworkKey(1), id: Id(1), meta: Meta::default(), spec, allocated: None };
        let mut networks = Networks::default();
        let state = networks.allocate(&network, None).expect("there is room");
        networks.on_allocated(&Arc::new(Network { allocated: Some(Arc::new(state)), ..network.clone() }));
        let again = networks.allocate(&network, None).expect_err("it has all that it needs");
        assert_eq!(again.to_string(), "network ID already allocated");
    }
}
