//! Swarm networks and network attachments (networking.md §1.1, control-plane.md §1.2).
//!
//! A user creates a network and the leader then *allocates* its subnets, gateways and VXLAN IDs. Service VIPs, tasks
//! and node load balancers each have an [`Attachment`] to it.

use super::{Id, Labels, Meta, NetworkKey};
use std::fmt;
use std::net::Ipv4Addr;
use std::str::FromStr;
use std::sync::Arc;

/// The overlay driver option that lists a network's VXLAN IDs.
pub const VXLAN_IDS: &str = "com.docker.network.driver.overlay.vxlanid_list";
/// The label that marks the predefined node-local networks, `bridge` and `host`.
pub const PREDEFINED: &str = "com.docker.swarm.predefined";

/// The driver option that enables overlay encryption.
const ENCRYPTED_OPTION: &str = "encrypted";
/// The driver option that gives the underlay MTU.
const MTU_OPTION: &str = "com.docker.network.driver.mtu";
/// VXLAN overhead per packet, in bytes.
const VXLAN_OVERHEAD: u16 = 50;
/// IPsec ESP overhead per packet, in bytes.
const ESP_OVERHEAD: u16 = 26;

/// A swarm-scoped network.
#[derive(Clone, Debug)]
pub struct Network {
    /// Key in the store's table.
    pub key: NetworkKey,
    /// The network ID.
    pub id: Id,
    /// Version and timestamps.
    pub meta: Meta,
    /// The user's spec.
    pub spec: Arc<NetworkSpec>,
    /// The allocated state, or `None` before allocation.
    pub allocated: Option<Arc<NetworkState>>,
}

/// The user's spec of a network.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NetworkSpec {
    /// The name. Unique among networks, ignoring case.
    pub name: Arc<str>,
    /// User-defined labels.
    pub labels: Labels,
    /// The driver name. Empty means `overlay`.
    pub driver: Arc<str>,
    /// Driver options.
    pub options: Labels,
    /// The network has no external connectivity.
    pub internal: bool,
    /// Standalone containers may attach to it.
    pub attachable: bool,
    /// The network carries the routing mesh.
    pub ingress: bool,
    /// The requested subnets. If empty, one is allocated from the default pool.
    pub ipam: Vec<IpamConfig>,
}

/// A requested subnet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IpamConfig {
    /// The subnet.
    pub subnet: Subnet,
    /// Restricts dynamic allocation to this range.
    pub range: Option<Subnet>,
    /// The gateway address. Defaults to the first free address.
    pub gateway: Option<Ipv4Addr>,
}

/// The resources allocated to a network.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NetworkState {
    /// The driver name.
    pub driver: Arc<str>,
    /// Driver options, including an overlay's VXLAN IDs.
    pub options: Labels,
    /// The subnets. Empty for node-local networks (`bridge`, `host`).
    pub pools: Vec<AllocatedPool>,
    /// One VXLAN ID per subnet.
    pub vxlan_ids: Vec<u32>,
}

/// An allocated subnet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AllocatedPool {
    /// The subnet.
    pub subnet: Subnet,
    /// Restricts dynamic allocation to this range.
    pub range: Option<Subnet>,
    /// The gateway address.
    pub gateway: Ipv4Addr,
}

impl Network {
    /// The network's name.
    pub fn name(&self) -> &Arc<str> {
        &self.spec.name
    }

    /// Whether `reference` is the network's name or full ID.
    pub fn is_called(&self, reference: &str) -> bool {
        *self.spec.name == *reference || self.id.has_text(reference)
    }

    /// Whether this is a predefined network that represents each host's local network of the same name.
    pub fn is_predefined(&self) -> bool {
        self.spec.labels.get(PREDEFINED).is_some_and(|value| value == "true")
    }

    /// Whether the network is local to each node, so that the swarm allocates no addresses on it.
    pub fn is_node_local(&self) -> bool {
        !matches!(&*self.spec.driver, "" | "overlay")
    }

    /// Whether traffic between nodes is encrypted.
    pub fn is_encrypted(&self) -> bool {
        self.spec.options.contains_key(ENCRYPTED_OPTION)
    }

    /// The MTU inside the overlay, in bytes: the underlay MTU minus the encapsulation overhead.
    pub fn mtu(&self) -> u16 {
        let underlay = self.spec.options.get(MTU_OPTION).and_then(|text| text.parse().ok()).filter(|bytes| *bytes > 0);
        let inner = underlay.unwrap_or(1_500_u16).saturating_sub(VXLAN_OVERHEAD);
        // ESP pads its payload to a multiple of four bytes.
        if self.is_encrypted() { inner.saturating_sub(ESP_OVERHEAD) / 4 * 4 } else { inner }
    }

    /// The size of a container's packet after VXLAN and ESP encapsulation, in bytes.
    pub fn on_the_wire(&self, packet: u16) -> u16 {
        packet.saturating_add(VXLAN_OVERHEAD).saturating_add(if self.is_encrypted() { ESP_OVERHEAD } else { 0 })
    }

    /// Whether a different network has a subnet that overlaps one of this network's.
    pub fn overlaps(&self, other: &Self) -> bool {
        fn subnets(network: &Network) -> impl Iterator<Item = Subnet> {
            network.allocated.iter().flat_map(|state| &state.pools).map(|pool| pool.subnet)
        }
        self.id != other.id
            && subnets(self).any(|subnet| subnets(other).any(|other_subnet| subnet.overlaps(other_subnet)))
    }

    /// The subnet that contains `address`.
    pub fn subnet_of(&self, address: Ipv4Addr) -> Option<Subnet> {
        let pools = self.allocated.as_ref()?.pools.iter();
        pools.map(|pool| pool.subnet).find(|subnet| subnet.contains(address))
    }
}

/// An attachment to a network.
#[derive(Clone, Debug)]
pub struct Attachment {
    /// The network as it was when the attachment was allocated.
    pub network: Arc<Network>,
    /// The IP address. `None` on a node-local network.
    pub address: Option<Ipv4Addr>,
}

impl Attachment {
    /// The address with its subnet's prefix length: `10.0.1.3/24`.
    pub fn cidr(&self) -> Option<String> {
        let address = self.address?;
        let length = self.network.subnet_of(address)?.length;
        Some(format!("{address}/{length}"))
    }
}

/// An IPv4 subnet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Subnet {
    /// The network address.
    pub base: Ipv4Addr,
    /// Prefix length, 0 to 32.
    pub length: u8,
}

impl Subnet {
    /// The subnet with prefix `length` that contains `address`.
    pub fn around(address: Ipv4Addr, length: u8) -> Self {
        let length = length.min(32);
        let mask = u32::try_from(u64::from(u32::MAX) << (32 - length) & u64::from(u32::MAX)).unwrap_or(u32::MAX);
        Self { base: Ipv4Addr::from(u32::from(address) & mask), length }
    }

    /// The first address, as an integer.
    pub fn first(self) -> u32 {
        u32::from(self.base)
    }

    /// The last address, as an integer.
    pub fn last(self) -> u32 {
        let rest = self.size() - 1;
        self.first() + u32::try_from(rest).unwrap_or(u32::MAX)
    }

    /// The number of addresses.
    pub fn size(self) -> u64 {
        1 << (32 - self.length)
    }

    /// Whether the subnet contains `address`.
    pub fn contains(self, address: Ipv4Addr) -> bool {
        (self.first()..=self.last()).contains(&u32::from(address))
    }

    /// Whether the subnets share any address.
    pub fn overlaps(self, other: Self) -> bool {
        self.first() <= other.last() && other.first() <= self.last()
    }
}

impl fmt::Display for Subnet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.base, self.length)
    }
}

/// The error for a string that is not an IPv4 subnet in CIDR notation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected ADDRESS/LENGTH of IP version 4, such as 10.0.1.0/24")]
pub struct NotASubnet;

impl FromStr for Subnet {
    type Err = NotASubnet;

    /// Parses CIDR notation, such as `10.0.1.0/24`. Host bits are cleared.
    fn from_str(text: &str) -> Result<Self, NotASubnet> {
        let (address, length) = text.split_once('/').ok_or(NotASubnet)?;
        let address: Ipv4Addr = address.parse().map_err(|_| NotASubnet)?;
        let length: u8 = length.parse().map_err(|_| NotASubnet)?;
        if length > 32 { Err(NotASubnet) } else { Ok(Self::around(address, length)) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn subnet(text: &str) -> Subnet {
        text.parse().expect("a subnet")
    }

    /// The expected values were recorded on a real cluster.
    #[test]
    fn overlay_mtu_accounts_for_encapsulation() {
        let mtu = |options: &[(&str, &str)]| {
            let options = options.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
            let spec = Arc::new(NetworkSpec { options, ..NetworkSpec::default() });
            let network = Network { key: NetworkKey(1), id: Id(1), meta: Meta::default(), spec, allocated: None };
            (network.mtu(), network.on_the_wire(network.mtu()))
        };
        assert_eq!(mtu(&[]), (1450, 1500));
        assert_eq!(mtu(&[(ENCRYPTED_OPTION, "")]), (1424, 1500));
        assert_eq!(mtu(&[(MTU_OPTION, "1300")]), (1250, 1300));
    }

    #[test]
    fn a_subnet_is_a_block_of_addresses() {
        let block = subnet("10.0.1.77/24");
        assert_eq!(block.to_string(), "10.0.1.0/24");
        assert_eq!((block.size(), block.last() - block.first()), (256, 255));
        assert!(block.contains(Ipv4Addr::new(10, 0, 1, 255)) && !block.contains(Ipv4Addr::new(10, 0, 2, 0)));
        assert!(block.overlaps(subnet("10.0.0.0/16")) && block.overlaps(subnet("10.0.1.128/25")));
        assert!(!block.overlaps(subnet("10.0.2.0/24")));
        assert_eq!((subnet("0.0.0.0/0").last(), subnet("1.2.3.4/32").size()), (u32::MAX, 1));
        for invalid in ["", "10.0.0.0", "10.0.0.0/33", "10.0.0/8", "fd00::/64", "a/b"] {
            assert_eq!(invalid.parse::<Subnet>(), Err(NotASubnet), "{invalid}");
        }
    }
}
