//! The peer and endpoint tables of one network, in a form that many nodes can share.
//!
//! Records are stored by owner in a persistent table, so a modified copy shares everything but that owner's rows. Backend
//! lists and the indexes are derived on the first read after a change: tables that carry no traffic never build them.
//!
//! Source: networking.md §1.6, §2.7.

use super::balancer::{Backend, Balancer};
use super::record::{Endpoint, EndpointRecord, Record, RecordKey, Table};
use crate::engine::Time;
use crate::net::HostId;
use crate::swarm::object::{ContainerId, PortConfig, Protocol, ServiceKey};
use crate::swarm::store;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::{Arc, OnceLock};

/// The firewall mark of a daemon's first balancer.
const FIRST_MARK: u32 = 256;

#[derive(Clone, Debug, Default)]
pub(crate) struct Tables {
    owners: store::Table<Owner, Arc<Rows>>,
    /// Balancers without their backend lists, by ascending mark, each with its number of backends.
    services: Vec<(Arc<Balancer>, u32)>,
    /// The service and mark of each of those balancers.
    marks: BTreeSet<(ServiceKey, u32)>,
    /// The published ports that most recently lost their last backend, and when.
    pub(super) closing: Vec<(Arc<[PortConfig]>, Time)>,
    /// The addresses whose records were removed, and when.
    departed: store::Table<AddressSlot, (Ipv4Addr, Time)>,
    /// The names that still stand for the virtual IP of a removed balancer, because its last backend had no such address.
    pub(super) stale_names: Vec<(Arc<str>, Ipv4Addr)>,
    /// Numbers the records in the order of their arrival.
    sequence: u64,
    lists: OnceLock<Arc<[BackendList]>>,
    addresses: OnceLock<Arc<BTreeMap<Ipv4Addr, (u64, Endpoint)>>>,
    frontends: OnceLock<Arc<Frontends>>,
}

/// The index of the newest balancer for each virtual IP and each published port.
#[derive(Debug, Default)]
pub(super) struct Frontends {
    pub(super) vips: BTreeMap<Ipv4Addr, usize>,
    pub(super) ports: BTreeMap<(u16, Protocol), usize>,
}

/// FNV-1a of a DNS name, ignoring case.
fn name_hash(name: &str) -> u32 {
    name.bytes().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte.to_ascii_lowercase())).wrapping_mul(0x0100_0193))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Owner(HostId);

impl store::Key for Owner {
    fn index(self) -> usize {
        self.0.index()
    }

    fn from_index(index: usize) -> Self {
        Self(HostId(u16::try_from(index).expect("a host's index fits 16 bits")))
    }
}

/// The last bits of an address. Like Linux's neighbour table, a table with this key has at most 1,024 entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct AddressSlot(usize);

impl AddressSlot {
    fn of(address: Ipv4Addr) -> Self {
        Self(address.to_bits() as usize % 1024)
    }
}

impl store::Key for AddressSlot {
    fn index(self) -> usize {
        self.0
    }

    fn from_index(index: usize) -> Self {
        Self(index)
    }
}

/// One owner's records, sorted by container.
#[derive(Clone, Debug, Default)]
struct Rows {
    peers: Vec<PeerRow>,
    endpoints: Vec<EndpointRow>,
    /// The hash of each name with the index of its row, sorted. Each owner has its own, so that a change rebuilds little.
    names: OnceLock<Arc<[(u32, usize)]>>,
}

#[derive(Clone, Copy, Debug)]
struct PeerRow {
    container: ContainerId,
    address: Ipv4Addr,
    sequence: u64,
}

#[derive(Clone, Debug)]
struct EndpointRow {
    container: ContainerId,
    record: Arc<EndpointRecord>,
    sequence: u64,
    /// The mark of its balancer. Standalone containers have none.
    mark: Option<u32>,
}

/// A balancer with its backends, and their sequence numbers in the same descending order.
#[derive(Debug)]
pub(super) struct BackendList {
    pub(super) balancer: Balancer,
    pub(super) sequences: Vec<u64>,
}

impl Rows {
    /// The records that have a name with this hash.
    fn named(&self, hash: u32) -> impl Iterator<Item = &EndpointRow> {
        let names = self.names.get_or_init(|| self.index_names());
        let first = names.partition_point(|(own, _)| *own < hash);
        names[first..].iter().take_while(move |(own, _)| *own == hash).map(|(_, at)| &self.endpoints[*at])
    }

    fn index_names(&self) -> Arc<[(u32, usize)]> {
        let mut index = Vec::new();
        for (at, EndpointRow { record, .. }) in self.endpoints.iter().enumerate() {
            let service = record.service.as_ref().map(|(_, name)| name);
            let names = record.names.iter().chain(&record.aliases).chain(service);
            index.extend(names.map(|name| (name_hash(name), at)));
        }
        index.sort_unstable();
        index.into()
    }

    fn find(&self, container: ContainerId) -> Result<usize, usize> {
        self.endpoints.binary_search_by_key(&container, |row| row.container)
    }

    /// A container has several rows if it restarted with another address before its sandbox was removed.
    fn peer_range(&self, container: ContainerId) -> std::ops::Range<usize> {
        let first = self.peers.partition_point(|row| row.container < container);
        first..first + self.peers[first..].iter().take_while(|row| row.container == container).count()
    }
}

impl Tables {
    /// Inserts or updates a record, and returns whether that changed anything. `marks` counts the balancers created.
    pub(super) fn put(&mut self, endpoint: Endpoint, record: &Record, marks: &mut u32) -> bool {
        let Endpoint { host, container } = endpoint;
        self.sequence += 1;
        let sequence = self.sequence;
        let endpoint_record = match record {
            Record::Served(endpoint_record) => endpoint_record,
            &Record::Peer(address) => {
                self.addresses.take();
                return self.edit(host, |rows| {
                    let range = rows.peer_range(container);
                    let is_new = rows.peers[range.clone()].iter().all(|row| row.address != address);
                    if is_new {
                        rows.peers.insert(range.end, PeerRow { container, address, sequence });
                    }
                    is_new
                });
            }
        };
        if self.get(endpoint).is_some_and(|old| old == endpoint_record) {
            return false;
        }
        self.lists.take();
        let mark = self.count_backend(endpoint_record, marks);
        let new = EndpointRow { container, record: endpoint_record.clone(), sequence, mark };
        let old_mark = self.edit(host, |rows| match rows.find(container) {
            Ok(at) => {
                let row = &mut rows.endpoints[at];
                row.record = new.record;
                std::mem::replace(&mut row.mark, mark)
            }
            Err(at) => {
                rows.endpoints.insert(at, new);
                None
            }
        });
        self.discount_backend(old_mark);
        true
    }

    pub(super) fn remove(&mut self, key: RecordKey, now: Time) {
        let Endpoint { host, container } = key.endpoint;
        if key.table == Table::Peer {
            self.addresses.take();
            let peers: Vec<PeerRow> = self.edit(host, |rows| rows.peers.drain(rows.peer_range(container)).collect());
            self.record_departures(&peers, now);
        } else if let Some(row) = self.edit(host, |rows| rows.find(container).ok().map(|at| rows.endpoints.remove(at)))
        {
            self.removed(&row, now);
        }
    }

    /// Removes all records of a host. Shared tables are copied only if they have any.
    pub(super) fn remove_owner(self: &mut Arc<Self>, host: HostId, now: Time) {
        let Some(rows) = self.owners.get(Owner(host)).cloned() else { return };
        let tables = Arc::make_mut(self);
        tables.owners.remove(Owner(host));
        tables.addresses.take();
        tables.record_departures(&rows.peers, now);
        for row in &rows.endpoints {
            tables.removed(row, now);
        }
    }

    fn record_departures(&mut self, peers: &[PeerRow], now: Time) {
        for peer in peers {
            self.departed.put(AddressSlot::of(peer.address), (peer.address, now));
        }
    }

    pub(super) fn peer_removed_at(&self, address: Ipv4Addr) -> Option<Time> {
        let (departed, at) = self.departed.get(AddressSlot::of(address))?;
        (*departed == address).then_some(*at)
    }

    fn edit<R>(&mut self, host: HostId, edit: impl FnOnce(&mut Rows) -> R) -> R {
        if self.owners.get(Owner(host)).is_none() {
            self.owners.put(Owner(host), Arc::default());
        }
        let result = self.owners.update(Owner(host), |rows| {
            let rows = Arc::make_mut(rows);
            rows.names.take();
            edit(rows)
        });
        result.expect("the owner was just inserted")
    }

    fn removed(&mut self, row: &EndpointRow, now: Time) {
        self.lists.take();
        let Some(balancer) = self.discount_backend(row.mark) else { return };
        if let Some(vip) = balancer.vip.filter(|_| balancer.vip != row.record.vip) {
            let names = row.record.aliases.iter().chain([&balancer.name]);
            self.stale_names.extend(names.map(|name| (name.clone(), vip)));
        }
        if !balancer.ports.is_empty() {
            self.closing = vec![(balancer.ports.clone(), now)];
        }
    }

    /// Returns the mark of a new backend's balancer, which is created with its first backend.
    fn count_backend(&mut self, record: &EndpointRecord, marks: &mut u32) -> Option<u32> {
        let service = record.service.as_ref()?;
        let known = self.positions_of(service.0).find(|at| self.services[*at].0.is_for(record));
        if let Some(at) = known {
            self.services[at].1 += 1;
            return Some(self.services[at].0.mark);
        }
        let mark = FIRST_MARK + *marks;
        *marks += 1;
        self.frontends.take();
        self.marks.insert((service.0, mark));
        self.services.push((Arc::new(Balancer::new(service, record, mark)), 1));
        Some(mark)
    }

    /// Removes and returns the balancer if this was its last backend.
    fn discount_backend(&mut self, mark: Option<u32>) -> Option<Arc<Balancer>> {
        let at = self.position(mark?)?;
        self.services[at].1 -= 1;
        let balancer = (self.services[at].1 == 0).then(|| self.services.remove(at).0)?;
        self.frontends.take();
        self.marks.remove(&(balancer.service, balancer.mark));
        Some(balancer)
    }

    /// The index of the balancer with a mark.
    pub(super) fn position(&self, mark: u32) -> Option<usize> {
        self.services.binary_search_by_key(&mark, |(balancer, _)| balancer.mark).ok()
    }

    /// The indices of a service's balancers.
    pub(super) fn positions_of(&self, service: ServiceKey) -> impl Iterator<Item = usize> {
        self.marks.range((service, 0)..=(service, u32::MAX)).filter_map(|(_, mark)| self.position(*mark))
    }

    pub(super) fn ports_at(&self, position: usize) -> &[PortConfig] {
        &self.services[position].0.ports
    }

    pub(super) fn frontends(&self) -> &Frontends {
        self.frontends.get_or_init(|| {
            let mut frontends = Frontends::default();
            for (at, balancer) in self.services().enumerate() {
                frontends.vips.extend(balancer.vip.map(|vip| (vip, at)));
                frontends.ports.extend(balancer.ports.iter().map(|port| ((port.published, port.protocol), at)));
            }
            Arc::new(frontends)
        })
    }

    /// The records whose container, service or alias has this name, and rarely others, each with its balancer's virtual IP.
    pub(super) fn candidates(&self, name: &str) -> impl Iterator<Item = (&EndpointRecord, Option<Ipv4Addr>)> {
        let hash = name_hash(name);
        // The count saves a search through the empty rest of the table.
        let rows = self.owners.values().take(self.owners.len()).flat_map(move |rows| rows.named(hash));
        rows.map(|row| (&*row.record, row.mark.and_then(|mark| self.vip_at(self.position(mark)?))))
    }

    pub(super) fn vip_at(&self, position: usize) -> Option<Ipv4Addr> {
        self.services[position].0.vip
    }

    /// The name of a service that has a balancer without a virtual IP.
    pub(super) fn name_without_vip(&self, service: ServiceKey) -> Option<&str> {
        let mut balancers = self.positions_of(service).map(|at| &self.services[at].0);
        Some(&balancers.find(|balancer| balancer.vip.is_none())?.name)
    }

    /// The balancers without their backends, the newest last.
    pub(super) fn services(&self) -> impl DoubleEndedIterator<Item = &Balancer> + ExactSizeIterator {
        self.services.iter().map(|(balancer, _)| &**balancer)
    }

    /// Whether it has never held a record.
    pub(super) fn is_unused(&self) -> bool {
        self.sequence == 0
    }

    pub(super) fn get(&self, endpoint: Endpoint) -> Option<&Arc<EndpointRecord>> {
        let rows = self.owners.get(Owner(endpoint.host))?;
        Some(&rows.endpoints[rows.find(endpoint.container).ok()?].record)
    }

    pub(super) fn address_of(&self, endpoint: Endpoint) -> Option<Ipv4Addr> {
        let rows = self.owners.get(Owner(endpoint.host))?;
        rows.peers[rows.peer_range(endpoint.container)].iter().map(|row| row.address).min()
    }

    fn rows(&self) -> impl Iterator<Item = (Endpoint, &EndpointRow)> {
        self.owners.iter().flat_map(|(Owner(host), rows)| {
            rows.endpoints.iter().map(move |row| (Endpoint { host, container: row.container }, row))
        })
    }

    pub(super) fn endpoint_records(&self) -> impl Iterator<Item = (Endpoint, &Arc<EndpointRecord>)> {
        self.rows().map(|(endpoint, row)| (endpoint, &row.record))
    }

    /// Whether a balancer has a backend that arrived no earlier than `sequence`.
    pub(super) fn has_backend_since(&self, mark: u32, sequence: u64) -> bool {
        self.rows().any(|(_, row)| row.mark == Some(mark) && row.sequence >= sequence)
    }

    /// The holder of an address. If several claim it, the first to arrive wins.
    pub(super) fn peer(&self, address: Ipv4Addr) -> Option<Endpoint> {
        let index = self.addresses.get_or_init(|| {
            let mut index = BTreeMap::new();
            for (Owner(host), rows) in self.owners.iter() {
                for row in &rows.peers {
                    let claim = (row.sequence, Endpoint { host, container: row.container });
                    let first = index.entry(row.address).or_insert(claim);
                    *first = claim.min(*first);
                }
            }
            Arc::new(index)
        });
        index.get(&address).map(|(_, endpoint)| *endpoint)
    }

    /// The balancers with their backends, in the order of [`Tables::services`].
    pub(super) fn lists(&self) -> &[BackendList] {
        self.lists.get_or_init(|| {
            let mut rows: Vec<_> = self.rows().collect();
            rows.sort_unstable_by_key(|(_, row)| row.sequence);
            let mut lists = vec![(Vec::new(), Vec::new()); self.services.len()];
            for (endpoint, row) in rows.into_iter().rev() {
                let Some(at) = row.mark.and_then(|mark| self.position(mark)) else { continue };
                let (backends, sequences) = &mut lists[at];
                backends.push(Backend {
                    endpoint,
                    address: row.record.address,
                    weight: u8::from(!row.record.disabled),
                });
                sequences.push(row.sequence);
            }
            let lists = self.services().zip(lists);
            lists
                .map(|(service, (backends, sequences))| BackendList {
                    balancer: service.with_backends(backends),
                    sequences,
                })
                .collect()
        })
    }
}
