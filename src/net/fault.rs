//! Network faults: cut links and blocked ports.
//!
//! Latency and loss are modelled in `wire`. A fast path makes checks cheap while no fault is active.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::HostId;

/// Cuts and closed ports.
#[derive(Clone, Default, Debug)]
pub(super) struct Faults {
    cuts: Option<Arc<Cuts>>,
    blocked: Arc<BTreeSet<(HostId, u16)>>,
    /// The inbound ports that the hosts' own firewalls close. They are configuration, which no repair changes.
    firewall: Arc<BTreeSet<(HostId, u16)>>,
    /// Whether those two are one list, as in models before 1.11.
    pub(super) has_one_list: bool,
    /// Blocked outbound ports.
    blocked_out: Arc<BTreeSet<(HostId, u16)>>,
}

/// A bit matrix with a row per sender and a column per receiver.
#[derive(Clone, Debug)]
struct Cuts {
    hosts: usize,
    /// Words in a row.
    stride: usize,
    bits: Vec<u64>,
}

impl Cuts {
    fn new(hosts: usize) -> Cuts {
        let stride = hosts.div_ceil(64);
        Cuts { hosts, stride, bits: vec![0; hosts * stride] }
    }

    /// Returns a copy resized for `hosts` hosts.
    fn widened(&self, hosts: usize) -> Cuts {
        let mut wide = Cuts::new(hosts);
        for row in 0..self.hosts {
            let (from, to) = (row * self.stride, row * wide.stride);
            wide.bits[to..to + self.stride].copy_from_slice(&self.bits[from..from + self.stride]);
        }
        wide
    }

    fn has(&self, a: HostId, b: HostId) -> bool {
        // A host added after the cut has no row yet and is not cut.
        a.index() < self.hosts
            && b.index() < self.hosts
            && self.bits[a.index() * self.stride + b.index() / 64] >> (b.index() % 64) & 1 == 1
    }

    fn clear(&mut self, a: HostId, b: HostId) {
        if self.has(a, b) {
            self.row(a)[b.index() / 64] &= !(1 << (b.index() % 64));
        }
    }

    fn row(&mut self, a: HostId) -> &mut [u64] {
        &mut self.bits[a.index() * self.stride..][..self.stride]
    }
}

fn set(row: &mut [u64], host: HostId) {
    row[host.index() / 64] |= 1 << (host.index() % 64);
}

impl Faults {
    #[inline]
    pub(super) fn pass(&self, a: HostId, b: HostId, port: u16) -> bool {
        let has_no_rules = self.blocked.is_empty() && self.firewall.is_empty() && self.blocked_out.is_empty();
        (self.cuts.is_none() && has_no_rules) || !self.stops(a, b, port)
    }

    #[inline(never)]
    fn stops(&self, a: HostId, b: HostId, port: u16) -> bool {
        self.is_cut(a, b)
            || self.blocked.contains(&(b, port))
            || self.firewall.contains(&(b, port))
            || self.blocked_out.contains(&(a, port))
    }

    fn cuts_mut(&mut self, hosts: usize) -> &mut Cuts {
        let cuts = self.cuts.get_or_insert_with(|| Arc::new(Cuts::new(hosts)));
        if cuts.hosts < hosts {
            *cuts = Arc::new(cuts.widened(hosts));
        }
        Arc::make_mut(cuts)
    }

    pub(super) fn partition(&mut self, hosts: usize, groups: &[Vec<HostId>]) {
        let cuts = self.cuts_mut(hosts);
        let mut named = vec![0; cuts.stride];
        groups.iter().flatten().for_each(|host| set(&mut named, *host));
        let members: BTreeSet<HostId> = groups.iter().flatten().copied().collect();
        for host in members {
            let mut reachable = vec![0; cuts.stride];
            for group in groups.iter().filter(|group| group.contains(&host)) {
                group.iter().for_each(|peer| set(&mut reachable, *peer));
            }
            for ((word, named), reachable) in cuts.row(host).iter_mut().zip(&named).zip(&reachable) {
                *word |= named & !reachable;
            }
        }
        self.drop_matrix_if_empty();
    }

    pub(super) fn cut(&mut self, hosts: usize, a: HostId, b: HostId) {
        if a != b {
            set(self.cuts_mut(hosts).row(a), b);
        }
    }

    pub(super) fn heal(&mut self) {
        self.cuts = None;
    }

    pub(super) fn heal_link(&mut self, a: HostId, b: HostId) {
        if let Some(cuts) = &mut self.cuts {
            Arc::make_mut(cuts).clear(a, b);
            self.drop_matrix_if_empty();
        }
    }

    pub(super) fn heal_host(&mut self, host: HostId) {
        if let Some(cuts) = &mut self.cuts {
            let cuts = Arc::make_mut(cuts);
            for other in (0..cuts.hosts as u16).map(HostId) {
                cuts.clear(host, other);
                cuts.clear(other, host);
            }
            self.drop_matrix_if_empty();
        }
    }

    /// Drops the matrix if no cut is left, which re-enables the fast path.
    fn drop_matrix_if_empty(&mut self) {
        if self.cuts.as_ref().is_some_and(|cuts| cuts.bits.iter().all(|word| *word == 0)) {
            self.cuts = None;
        }
    }

    pub(super) fn block(&mut self, host: HostId, port: u16) {
        Arc::make_mut(&mut self.blocked).insert((host, port));
    }

    pub(super) fn block_out(&mut self, host: HostId, port: u16) {
        Arc::make_mut(&mut self.blocked_out).insert((host, port));
    }

    pub(super) fn unblock(&mut self, host: HostId, port: u16) {
        Arc::make_mut(&mut self.blocked).remove(&(host, port));
        Arc::make_mut(&mut self.blocked_out).remove(&(host, port));
        if self.has_one_list {
            Arc::make_mut(&mut self.firewall).remove(&(host, port));
        }
    }

    pub(super) fn unblock_all(&mut self, host: HostId) {
        Arc::make_mut(&mut self.blocked).retain(|(other, _)| *other != host);
        Arc::make_mut(&mut self.blocked_out).retain(|(other, _)| *other != host);
        if self.has_one_list {
            Arc::make_mut(&mut self.firewall).retain(|(other, _)| *other != host);
        }
    }

    pub(super) fn set_firewall(&mut self, host: HostId, port: u16, is_closed: bool) {
        if is_closed {
            Arc::make_mut(&mut self.firewall).insert((host, port));
        } else if self.has_one_list {
            self.unblock(host, port);
        } else {
            Arc::make_mut(&mut self.firewall).remove(&(host, port));
        }
    }

    pub(super) fn firewall_closes(&self, host: HostId, port: u16) -> bool {
        self.firewall.contains(&(host, port)) || (self.has_one_list && self.blocked.contains(&(host, port)))
    }

    pub(super) fn sides(&self, hosts: usize) -> Vec<usize> {
        let Some(cuts) = &self.cuts else { return vec![0; hosts] };
        let cuts = cuts.widened(hosts);
        let mut distinct: Vec<&[u64]> = Vec::new();
        let mut sides = Vec::with_capacity(hosts);
        for row in cuts.bits.chunks(cuts.stride) {
            sides.push(distinct.iter().position(|other| *other == row).unwrap_or_else(|| {
                distinct.push(row);
                distinct.len() - 1
            }));
        }
        // Cuts can be one-way, so each distinct row also separates the hosts that it reaches from the others.
        let mut count = distinct.len();
        for row in distinct {
            let mut parts = vec![None; 2 * count];
            count = 0;
            for (host, side) in sides.iter_mut().enumerate() {
                let is_cut = row[host / 64] >> (host % 64) & 1 == 1;
                *side = *parts[2 * *side + usize::from(is_cut)].get_or_insert_with(|| {
                    count += 1;
                    count - 1
                });
            }
        }
        sides
    }

    pub(super) fn is_cut(&self, a: HostId, b: HostId) -> bool {
        self.cuts.as_ref().is_some_and(|cuts| cuts.has(a, b))
    }

    pub(super) fn cuts(&self) -> Vec<(HostId, HostId)> {
        let Some(cuts) = &self.cuts else { return Vec::new() };
        let all = (0..cuts.hosts as u16).map(HostId);
        all.clone().flat_map(|a| all.clone().map(move |b| (a, b))).filter(|(a, b)| cuts.has(*a, *b)).collect()
    }

    pub(super) fn blocked(&self) -> impl Iterator<Item = (HostId, u16)> {
        self.blocked.union(&self.firewall).copied()
    }

    pub(super) fn blocked_by_faults(&self) -> impl Iterator<Item = (HostId, u16)> {
        self.blocked().filter(|rule| self.has_one_list || self.blocked.contains(rule))
    }

    pub(super) fn blocked_out(&self) -> impl Iterator<Item = (HostId, u16)> {
        self.blocked_out.iter().copied()
    }

    pub(super) fn weight(&self) -> usize {
        let rules = self.blocked.len() + self.firewall.len() + self.blocked_out.len();
        self.cuts.as_ref().map_or(0, |cuts| cuts.bits.len() * 8) + rules * 8
    }
}
