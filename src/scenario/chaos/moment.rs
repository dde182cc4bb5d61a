//! The notable events of a run, at which aimed chaos places its faults.

use crate::swarm::object::TaskState;
use crate::swarm::store::ChangeReason;
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;

/// A class of notable events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::scenario) enum MomentKind {
    SpecChange,
    UpdateProgress,
    TaskAssignment,
    ContainerStart,
    ContainerExit,
    HealthChange,
    Election,
    NodeChange,
    MembershipChange,
    CertificateChange,
    Snapshot,
    DaemonStart,
    Fault,
    /// None of the awaited events happened in time.
    RandomDelay,
}

impl MomentKind {
    pub(in crate::scenario) const ALL: [Self; 14] = [
        Self::SpecChange,
        Self::UpdateProgress,
        Self::TaskAssignment,
        Self::ContainerStart,
        Self::ContainerExit,
        Self::HealthChange,
        Self::Election,
        Self::NodeChange,
        Self::MembershipChange,
        Self::CertificateChange,
        Self::Snapshot,
        Self::DaemonStart,
        Self::Fault,
        Self::RandomDelay,
    ];

    /// The name in reports and stored results.
    pub(in crate::scenario) fn name(self) -> &'static str {
        match self {
            Self::SpecChange => "spec change",
            Self::UpdateProgress => "update progress",
            Self::TaskAssignment => "task assignment",
            Self::ContainerStart => "container start",
            Self::ContainerExit => "container exit",
            Self::HealthChange => "health change",
            Self::Election => "election",
            Self::NodeChange => "node change",
            Self::MembershipChange => "membership change",
            Self::CertificateChange => "certificate change",
            Self::Snapshot => "snapshot",
            Self::DaemonStart => "daemon start",
            Self::Fault => "fault or recovery",
            Self::RandomDelay => "random delay",
        }
    }
}

/// A notable event, with the host and the service that it involves.
#[derive(Clone, Copy)]
pub(super) struct Moment<'a> {
    pub(super) kind: MomentKind,
    pub(super) host: Option<&'a str>,
    pub(super) service: Option<&'a str>,
}

impl<'a> Moment<'a> {
    /// A moment that involves no particular host or service.
    pub(super) fn new(kind: MomentKind) -> Self {
        Self { kind, host: None, service: None }
    }

    /// `None` if the event is not notable.
    pub(super) fn of(event: &'a TraceEvent, world: &'a World) -> Option<Self> {
        let on_node = |kind, name: &'a str| Self { kind, host: Some(name), service: None };
        let on_host = |kind, host| on_node(kind, world.env.name(host));
        let of_service = |kind, name: &'a str| Self { kind, host: None, service: Some(name) };
        // A task's container is named SERVICE.SLOT.ID.
        let of_container = |kind, host, name: &'a str| Self { service: name.split('.').next(), ..on_host(kind, host) };
        Some(match event {
            TraceEvent::Service { name, update: Some(_), .. } => of_service(MomentKind::UpdateProgress, name),
            TraceEvent::Service { name, created: true, .. }
            | TraceEvent::Service { name, spec_changed: true, .. }
            | TraceEvent::ServiceRemoved { name } => of_service(MomentKind::SpecChange, name),
            TraceEvent::Object { .. } => Self::new(MomentKind::SpecChange),
            TraceEvent::Task { service, node, why: ChangeReason::Update, .. } => {
                Self { host: node.as_deref(), ..of_service(MomentKind::UpdateProgress, service) }
            }
            TraceEvent::Task { service, node, state: TaskState::Assigned, from, .. }
                if !matches!(from, Some((TaskState::Assigned, _))) =>
            {
                Self { host: node.as_deref(), ..of_service(MomentKind::TaskAssignment, service) }
            }
            TraceEvent::ContainerStarted { host, name, .. } => of_container(MomentKind::ContainerStart, *host, name),
            TraceEvent::ContainerEnded { host, name, .. } => of_container(MomentKind::ContainerExit, *host, name),
            TraceEvent::ContainerHealth { host, name, .. } => of_container(MomentKind::HealthChange, *host, name),
            TraceEvent::Candidate { host, .. }
            | TraceEvent::Elected { host, .. }
            | TraceEvent::SteppedDown { host, .. } => on_host(MomentKind::Election, *host),
            TraceEvent::Node { name, joined: true, .. } | TraceEvent::NodeRemoved { name, .. } => {
                on_node(MomentKind::MembershipChange, name)
            }
            TraceEvent::Node { name, .. } | TraceEvent::NodeWanted { name, .. } => {
                on_node(MomentKind::NodeChange, name)
            }
            TraceEvent::MemberAdded { peer: host, .. }
            | TraceEvent::MemberRemoved { peer: host, .. }
            | TraceEvent::Certified { host, .. }
            | TraceEvent::NewCluster { host }
            | TraceEvent::Left { host } => on_host(MomentKind::MembershipChange, *host),
            TraceEvent::Certificate { host, .. } => on_host(MomentKind::CertificateChange, *host),
            TraceEvent::RootRotation { .. } => Self::new(MomentKind::CertificateChange),
            TraceEvent::SnapshotTaken { host, .. }
            | TraceEvent::SnapshotSent { peer: host, .. }
            | TraceEvent::SnapshotRestored { host, .. } => on_host(MomentKind::Snapshot, *host),
            TraceEvent::DaemonUp { host } => on_host(MomentKind::DaemonStart, *host),
            TraceEvent::Fault { .. } => Self::new(MomentKind::Fault),
            _ => return None,
        })
    }
}
