//! The trace's records, and the searches in them that the chain of events and the rules share.

use super::scheduling::UnblockingEvent;
use crate::engine::{Duration, Record, Time};
use crate::swarm::object::TaskKey;
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How long a drain explains a gap in a service. No rule about a service's recent past looks further back.
const RECENT: Duration = Duration::from_minutes(30);

/// The trace's records, oldest first. Methods refer to records by index.
pub(in crate::observe::why) struct History<'a> {
    pub(in crate::observe::why) world: &'a World,
    pub(in crate::observe::why) records: Vec<&'a Record<TraceEvent>>,
    faults: OnceCell<Vec<usize>>,
    memberships: OnceCell<Vec<usize>>,
    recent_by_service: OnceCell<BTreeMap<Arc<str>, Vec<usize>>>,
    recent_drain: OnceCell<Option<(usize, Arc<str>)>>,
    pub(in crate::observe::why) unblocking: Option<UnblockingEvent>,
}

impl<'a> History<'a> {
    pub(in crate::observe::why) fn of(world: &'a World) -> Self {
        let records = world.env.trace.to_vec();
        Self {
            world,
            records,
            faults: OnceCell::new(),
            memberships: OnceCell::new(),
            recent_by_service: OnceCell::new(),
            recent_drain: OnceCell::new(),
            unblocking: None,
        }
    }

    fn indices(&self, is_wanted: impl Fn(&Record<TraceEvent>) -> bool) -> Vec<usize> {
        (0..self.records.len()).filter(|index| is_wanted(self.records[*index])).collect()
    }

    /// The indices of the fault records. They are found on demand, because most verdicts do not need them.
    pub(in crate::observe::why) fn faults(&self) -> &[usize] {
        self.faults.get_or_init(|| self.indices(|record| matches!(record.what, TraceEvent::Fault { .. })))
    }

    /// The indices of the leadership and membership records.
    pub(in crate::observe::why) fn memberships(&self) -> &[usize] {
        self.memberships.get_or_init(|| {
            self.indices(|record| match record.what {
                TraceEvent::Leads { .. }
                | TraceEvent::NewCluster { .. }
                | TraceEvent::MemberAdded { .. }
                | TraceEvent::MemberRemoved { .. }
                | TraceEvent::Left { .. } => true,
                // The initial managers have no `MemberAdded` records.
                TraceEvent::Reachable { .. } => record.at < Time::ZERO,
                _ => false,
            })
        })
    }

    fn first_recent(&self) -> usize {
        self.records.partition_point(|record| self.world.now() - record.at > RECENT)
    }

    /// The indices of the [recent](RECENT) records about a service or its tasks, for rules that run for every service.
    pub(in crate::observe::why) fn recent_of_service(&self, name: &str) -> &[usize] {
        let by_service = self.recent_by_service.get_or_init(|| {
            let mut by_service: BTreeMap<Arc<str>, Vec<usize>> = BTreeMap::new();
            for index in self.first_recent()..self.records.len() {
                if let TraceEvent::Task { service, .. } | TraceEvent::Service { name: service, .. } =
                    self.event_at(index)
                {
                    by_service.entry(service.clone()).or_default().push(index);
                }
            }
            by_service
        });
        by_service.get(name).map_or(&[], Vec::as_slice)
    }

    /// The index of the last [recent](RECENT) record of a drained node, and the node's name.
    pub(in crate::observe::why) fn recent_drain(&self) -> Option<(usize, &Arc<str>)> {
        let drain = self.recent_drain.get_or_init(|| {
            (self.first_recent()..self.records.len()).rev().find_map(|index| match self.event_at(index) {
                TraceEvent::Node { name, availability: Some("drain"), .. } => Some((index, name.clone())),
                _ => None,
            })
        });
        drain.as_ref().map(|(index, node)| (*index, node))
    }

    /// The names of all services in the trace, including removed ones.
    pub(in crate::observe::why) fn services(&self) -> Vec<String> {
        let names = self.records.iter().filter_map(|record| match &record.what {
            TraceEvent::Service { name, .. } | TraceEvent::ServiceRemoved { name } => Some(&**name),
            _ => None,
        });
        names.collect::<BTreeSet<&str>>().into_iter().map(str::to_owned).collect()
    }

    /// The newest matching record.
    pub(in crate::observe::why) fn newest(&self, predicate: impl Fn(&TraceEvent) -> bool) -> Option<usize> {
        self.before(self.records.len(), predicate)
    }

    /// The newest matching record before an index.
    pub(in crate::observe::why) fn before(
        &self,
        index: usize,
        predicate: impl Fn(&TraceEvent) -> bool,
    ) -> Option<usize> {
        self.records[..index].iter().rposition(|record| predicate(&record.what))
    }

    /// Like [`Self::creation_record`], but 0 if the creation record has expired.
    pub(in crate::observe::why) fn creation_or_start(&self, index: usize, key: TaskKey) -> usize {
        self.creation_record(index, key).unwrap_or(0)
    }

    /// The record of a task's creation, searching backwards from an index.
    pub(in crate::observe::why) fn creation_record(&self, index: usize, key: TaskKey) -> Option<usize> {
        self.before(index, |event| matches!(event, TraceEvent::Task { task, from: None, .. } if *task == key))
    }

    pub(in crate::observe::why) fn event_at(&self, index: usize) -> &'a TraceEvent {
        &self.records[index].what
    }
}
