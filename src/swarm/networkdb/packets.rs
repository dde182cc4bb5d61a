//! Adapts the packet-level model in [`gossip`](super::gossip) to the updates and watch events of [`spread`](super::spread).
//!
//! Source: networking.md §2.

use super::gossip::plane::{GossipContext, Plane};
use super::gossip::{GossipEvent, Key, NetworkId, Peer};
use super::record::{Endpoint, Record, RecordKey, Table};
use super::spread::{Update, Watch};
use crate::net::HostId;
use crate::swarm::object::{ContainerId, NetworkKey};
use std::sync::Arc;

/// The gossip machines of all nodes.
pub type Packets = Plane<Record>;

fn id(network: NetworkKey) -> NetworkId {
    NetworkId(u128::from(network.0))
}

fn gossip_key(key: RecordKey) -> Key {
    Key(u8::from(key.table == Table::Endpoint), key.endpoint.container.0)
}

/// Converts a gossip key to a table key.
fn record_key(network: NetworkId, owner: Peer, key: Key) -> RecordKey {
    let table = if key.0 == 0 { Table::Peer } else { Table::Endpoint };
    let endpoint = Endpoint { host: HostId(owner.host), container: ContainerId(key.1) };
    RecordKey { network: NetworkKey(u32::try_from(network.0).unwrap_or(u32::MAX)), table, endpoint }
}

impl Packets {
    /// The live nodes on a network, according to `observer`.
    pub(crate) fn peers(&self, observer: HostId, network: NetworkKey) -> Vec<HostId> {
        let Some(gossip) = self.gossip(observer.0) else { return Vec::new() };
        let members = gossip
            .members()
            .iter()
            .filter(|member| member.is_alive_or_suspect() && gossip.has(id(network), member.peer));
        members.map(|member| HostId(member.peer.host)).collect()
    }

    /// Announces a node's update.
    pub(crate) fn update(&mut self, cx: &mut impl GossipContext<Record>, host: HostId, update: Update) {
        self.act(cx, host.0, |gossip, now, out| match update {
            Update::Join(network) => gossip.join_network(now, id(network), out),
            Update::Leave(network) => gossip.leave_network(now, id(network)),
            Update::Put(key, record) => gossip.put(now, id(key.network), gossip_key(key), Arc::new(record)),
            Update::Delete(key) => gossip.delete(now, id(key.network), gossip_key(key)),
            Update::Reset => gossip.leave(now),
        });
    }

    /// Takes the changes that have reached nodes since the last call.
    pub(crate) fn watches(&mut self) -> Vec<(HostId, Watch)> {
        let watch = |event| match event {
            GossipEvent::Appeared(network, owner, key, record) | GossipEvent::Changed(network, owner, key, record) => {
                Some(Watch::Put(record_key(network, owner, key), Arc::unwrap_or_clone(record)))
            }
            GossipEvent::Vanished(network, owner, key) => Some(Watch::Removed(record_key(network, owner, key))),
            // The records of these nodes are reported one by one.
            GossipEvent::Joined(_) | GossipEvent::Failed(_) | GossipEvent::Returned(_) | GossipEvent::Left(_) => None,
        };
        self.heard().into_iter().filter_map(|(host, event)| Some((HostId(host), watch(event)?))).collect()
    }
}
