//! A manager's interface to its host: the context that it borrows for one step, and the outputs that it returns.

use super::RaftDisk;
use super::steps::{LatestStep, Overwrite, RaftStep, RefusedVote};
use crate::engine::{Duration, EventId, Seed, Time};
use crate::net::{Boot, HostId, Net};
use crate::raft::{Index, Term};
use crate::swarm::api::{Answer, Failure, LogPart, SwarmInitRequest};
use crate::swarm::ca::{Certificate, Credentials};
use crate::swarm::clock::Clock;
use crate::swarm::component::{Ids, LeaderTimer, Outbox};
use crate::swarm::controlapi::Setup;
use crate::swarm::dispatcher::{DispatcherError, Route, ToAgent};
use crate::swarm::object::{Cluster, Id, Role};
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::rpc::{Body, JoinRequest, Packet, PacketPool};
use crate::swarm::rules::Rules;
use crate::swarm::scheduler::{Policy, QueueOrder, ScoreErrors};
use crate::swarm::settings::Settings;
use crate::swarm::store::{Event, Lineage, LineageId, Proposal, State};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The host resources available to a manager during one step.
pub(crate) struct Context<'a> {
    pub(crate) host: HostId,
    pub(crate) boot: Boot,
    pub(crate) now: Time,
    pub(crate) clock: &'a Clock,
    pub(crate) seed: Seed,
    pub(crate) settings: &'a Settings,
    pub(crate) policy: &'a Policy,
    pub(crate) rebalancing: &'a Rebalancing,
    pub(crate) queue_order: &'a QueueOrder,
    /// Read-only, for checking the manager's own connections. Messages are sent as outputs.
    pub(crate) net: &'a Net,
    /// The listen port and advertised port of each host that does not use the default.
    pub(crate) ports: &'a BTreeMap<HostId, (u16, u16)>,
    pub(crate) rules: &'a Rules,
    pub(crate) names: &'a [Arc<str>],
    /// The first objects of a cluster that this host has created.
    pub(crate) setup: Option<&'a Setup>,
    /// The request of a `--force-new-cluster` in progress.
    pub(crate) recovery: Option<&'a SwarmInitRequest>,
    pub(crate) storage: Storage<'a>,
    pub(crate) ids: &'a mut Ids,
    pub(crate) last_proposal: &'a mut u64,
    /// Lets managers with the same history share their stores.
    pub(crate) lineages: &'a mut [Lineage],
    /// Scratch space for the leader's loops, empty between steps.
    pub(crate) loops: &'a mut Outbox,
    pub(crate) packets: &'a mut PacketPool,
    pub(crate) latest_step: &'a mut LatestStep,
    pub(crate) outputs: &'a mut VecDeque<Output>,
}

/// The manager's part of the host's disk.
pub(crate) struct Storage<'a> {
    pub(crate) raft: &'a mut Option<RaftDisk>,
    /// The last flushed commit index, if a later one has been written without a flush.
    pub(crate) unsynced_commit: &'a mut Option<Index>,
    pub(crate) credentials: &'a mut Option<Credentials>,
    pub(crate) latency: Duration,
    pub(crate) full: bool,
}

/// An effect for the host to perform, in order.
#[derive(Clone, Debug)]
pub(crate) enum Output {
    Send(Arc<Packet>),
    /// Set a timer for the leader of a term, on the host's monotonic clock.
    SetTimer(Term, LeaderTimer, Time),
    /// Flush the pending Raft write, and report when that is done.
    Flush,
    /// The disk has accepted a write.
    Flushed,
    /// The response to a call from the local daemon.
    Response(u64, Arc<Answer>),
    /// Part of a log stream of the local daemon.
    Log(u64, Arc<Result<LogPart, Failure>>),
    /// A proposal was applied to this earlier store.
    Applied(Arc<State>, Arc<Proposal>),
    /// The manager is no longer a Raft member and must be stopped.
    Removed,
    /// The manager has hit a fatal error.
    Failed(Arc<str>),
    Trace(Trace),
    Audit(Audit),
}

/// An event for the trace.
#[derive(Clone, Debug)]
pub(crate) enum Trace {
    Candidate { term: Term, is_transfer: bool },
    Elected { term: Term },
    Leads { term: Term, lineage: LineageId, members: usize },
    SteppedDown { term: Term, no_quorum: bool },
    VoteRefused(Arc<RefusedVote>),
    Overwritten(Box<Overwrite>),
    Proposed { call: u64, lineage: LineageId, term: Term, index: Index },
    MemberAdded { peer: HostId, members: usize },
    MemberRemoved { peer: HostId, members: usize },
    Reachable { peer: HostId, active: bool },
    Refused { peer: HostId, text: Arc<str> },
    SnapshotTaken { index: Index },
    SnapshotSent { peer: HostId, index: Index },
    SnapshotRestored { index: Index },
    ScoreErrors(ScoreErrors),
    Migrations(u64),
}

/// Evidence for the invariant checks.
#[derive(Clone, Debug)]
pub(crate) enum Audit {
    /// A violation that the manager has found itself.
    Violation(&'static str, String),
    Entry {
        lineage: LineageId,
        index: Index,
        term: Term,
        proposal: u64,
    },
    /// A proposal's events, one for each change, and the resulting store. The leader's also go to the trace.
    Changes {
        proposal: Arc<Proposal>,
        events: Arc<Vec<Event>>,
        state: Arc<State>,
        leads: bool,
        cause: Option<EventId>,
    },
    /// Log entries were written from this index on.
    Written(Index),
    MembersChanged,
    /// A leader has not heard from a majority for this many ticks.
    SilentMajority(u64),
    /// A follower changed its term this many ticks into its leader's lease.
    LeaseBroken(u32),
    /// Several membership changes are pending at once.
    PendingChanges(usize),
    Registered(Box<Registration>),
    Signed {
        certificate: Box<Certificate>,
        role: Option<Role>,
        to: HostId,
    },
    Joined {
        request: Arc<JoinRequest>,
        role: Role,
        cluster: Arc<Cluster>,
    },
}

/// An agent that was admitted. It is boxed to keep every [`Output`] small.
#[derive(Clone, Debug)]
pub(crate) struct Registration {
    pub(crate) certificate: Certificate,
    /// The node that the certificate names.
    pub(crate) id: Id,
    /// The node that the agent claims to be, and its host.
    pub(crate) node: Option<(Id, HostId)>,
    pub(crate) from: HostId,
    pub(crate) cluster: Arc<Cluster>,
}

impl Context<'_> {
    #[inline]
    pub(super) fn monotonic(&self) -> Time {
        self.clock.monotonic(self.now)
    }

    #[inline]
    pub(super) fn emit(&mut self, output: Output) {
        self.outputs.push_back(output);
    }

    #[inline]
    pub(super) fn send(&mut self, to: HostId, body: Body) {
        let packet = self.packets.allocate(Packet { from: self.host, from_boot: self.boot, to, to_boot: None, body });
        self.emit(Output::Send(packet));
    }

    pub(super) fn send_to_agent(&mut self, route: Route, message: ToAgent) {
        self.send(route.via.unwrap_or(route.host), Body::ToAgent { route, message });
    }

    pub(super) fn trace(&mut self, event: Trace) {
        self.emit(Output::Trace(event));
    }

    pub(super) fn step(&mut self, step: RaftStep) {
        self.latest_step.note(self.now, self.host, step);
    }

    pub(super) fn audit(&mut self, evidence: Audit) {
        self.emit(Output::Audit(evidence));
    }

    pub(super) fn report(&mut self, violation: Option<(&'static str, String)>) {
        if let Some((invariant, detail)) = violation {
            self.audit(Audit::Violation(invariant, detail));
        }
    }
}

/// The error for an agent whose session cannot be relayed because there is no leader.
pub(crate) fn no_leader(agent: HostId) -> Body {
    let message = ToAgent::Refused { session: 0, refusal: DispatcherError::NoLeader };
    Body::ToAgent { route: Route { host: agent, via: None }, message }
}
