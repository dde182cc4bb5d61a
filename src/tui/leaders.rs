//! The leaders over time, with a lane for each swarm that exists beside another.

use super::history::push_change;
use crate::engine::{Record, Time};
use crate::net::HostId;
use crate::swarm::store::LineageId;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, World};
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Reign {
    Of(Arc<str>),
    Leaderless,
    /// The last manager has left.
    NoSwarm,
}

#[derive(Clone, Debug)]
pub(super) struct LeaderLane {
    pub reigns: Vec<(Time, Reign)>,
    /// The Raft group that the lane shows now, unless it has been dissolved.
    lineage: Option<LineageId>,
    members: usize,
    leader: Option<HostId>,
    last_leader: HostId,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Leaders {
    pub lanes: Vec<LeaderLane>,
    /// The host that last forced a new cluster or restored a backup. Its Raft group continues an earlier one.
    recovering: Option<HostId>,
}

impl Leaders {
    pub fn index(&mut self, world: &World, record: &Record<TraceEvent>) {
        match &record.what {
            TraceEvent::Leads { host, lineage, members, .. } => self.begin(world, record, *host, *lineage, *members),
            TraceEvent::NewCluster { host } => self.recovering = Some(*host),
            TraceEvent::MemberAdded { host, members, .. } | TraceEvent::MemberRemoved { host, members, .. } => {
                self.lanes
                    .iter_mut()
                    .filter(|lane| lane.leader == Some(*host))
                    .for_each(|lane| lane.members = *members);
            }
            TraceEvent::Left { host } => {
                self.end(record.at, *host);
                for lane in self.lanes.iter_mut().filter(|lane| lane.last_leader == *host && lane.members <= 1) {
                    lane.lineage = None;
                    push_change(&mut lane.reigns, record.at, Reign::NoSwarm);
                }
            }
            TraceEvent::SteppedDown { host, .. }
            | TraceEvent::LeftRaft { host }
            | TraceEvent::SwarmStopped { host, .. } => self.end(record.at, *host),
            TraceEvent::Fault { fault, .. } => match &**fault {
                Fault::PowerCut(host) | Fault::KillDaemon(host) | Fault::StopHost(host) | Fault::StopDaemon(host) => {
                    self.end(record.at, *host)
                }
                Fault::Restore { host, .. } => self.recovering = Some(*host),
                _ => {}
            },
            _ => {}
        }
    }

    fn begin(&mut self, world: &World, record: &Record<TraceEvent>, host: HostId, lineage: LineageId, members: usize) {
        let is_recovery = self.recovering.take_if(|recovering| *recovering == host).is_some();
        let own = self.lanes.iter().position(|lane| lane.lineage == Some(lineage));
        let is_free =
            |lane: &LeaderLane| lane.lineage.is_none() || (is_recovery && lane.leader.is_none_or(|it| it == host));
        let index = own.or_else(|| self.lanes.iter().position(is_free));
        let mut reigns = index.map(|index| std::mem::take(&mut self.lanes[index].reigns)).unwrap_or_default();
        push_change(&mut reigns, record.at, Reign::Of(world.env.name(host).clone()));
        let lane = LeaderLane { reigns, lineage: Some(lineage), members, leader: Some(host), last_leader: host };
        match index {
            Some(index) => self.lanes[index] = lane,
            None => self.lanes.push(lane),
        }
    }

    fn end(&mut self, at: Time, host: HostId) {
        for lane in self.lanes.iter_mut().filter(|lane| lane.leader == Some(host)) {
            lane.leader = None;
            push_change(&mut lane.reigns, at, Reign::Leaderless);
        }
    }

    /// The current leader of the first lane.
    pub fn first(&self) -> Option<HostId> {
        self.lanes.first()?.leader
    }
}
