//! The leader's control loops and the write turn that serialises their store updates.
//!
//! A loop requests the turn and, once it is granted, runs against the current store. Its changes are proposed in
//! sequential batches, and it holds the turn until they commit or leadership is lost. All of this state is in memory
//! and is dropped when the leader steps down.
//!
//! Source: control-plane.md §0, §11; raft-and-security.md §1.4, §7.

mod call;
mod logs;
#[cfg(feature = "internals")]
mod redraw;

use super::context::{Audit, Context, Output, Trace};
use crate::swarm::invariants::{LeaderChecks, check_steady_state, check_store};
use crate::swarm::rpc::Body;
use call::lost_leadership;
pub use call::{LeaderCall, ReplyTarget};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::members::{MembersView, MembershipChanges};
use super::roles::RoleManager;
use super::{Input, Manager};
use crate::engine::{EventId, Time};
use crate::raft::Term;
use crate::swarm::allocator::Allocator;
use crate::swarm::ca::{CaServer, RenewCall};
use crate::swarm::component::{Ids, LeaderTimer, Writer};
use crate::swarm::controlapi;
use crate::swarm::dispatcher::{Dispatcher, Route, ToAgent, ToDispatcher};
use crate::swarm::logbroker::LogBroker;
use crate::swarm::object::{ServiceKey, TaskKey};
use crate::swarm::orchestrator::{DelayedStartStatus, Orchestrators, Reaper, UpdatePause};
use crate::swarm::rebalancer::Rebalancer;
use crate::swarm::scheduler::{Scheduler, Ties};
use crate::swarm::store::{Change, ChangeReason, Event as StoreEvent, Proposal, ProposalKind, State, Transaction};
use std::sync::Arc;

/// The maximum number of changes per proposal for batching writers.
const MAX_BATCH_CHANGES: usize = 200;

/// The state of a manager while it is the leader.
#[derive(Clone, Debug)]
pub struct Leader {
    /// The Raft term. Timers from other terms are ignored.
    pub term: Term,
    waiting: VecDeque<Writer>,
    queued: BTreeSet<Writer>,
    turn: Option<WriteTurn>,
    /// The dispatcher, which serves the agents' sessions.
    pub dispatcher: Dispatcher,
    broker: LogBroker,
    ca: CaServer,
    /// `None` until the setup write has finished.
    loops: Option<ControlLoops>,
    calls: BTreeMap<u64, LeaderCall>,
    next_call: u64,
    /// Raft membership changes in progress.
    pub(super) members: MembershipChanges,
    checks: LeaderChecks,
    /// When leadership was last transferred because a writer was stuck.
    pub(super) last_wedge_transfer: Option<Time>,
}

#[derive(Clone, Debug)]
struct ControlLoops {
    roles: RoleManager,
    allocator: Allocator,
    scheduler: Scheduler,
    reaper: Reaper,
    orchestrators: Orchestrators,
    rebalancer: Rebalancer,
}

#[derive(Clone, Debug)]
struct WriteTurn {
    holder: Writer,
    /// The ID of the proposal in flight.
    proposal: u64,
    since: Time,
    /// For an API request, the trace event that caused it.
    cause: Option<EventId>,
    /// The batches still to be proposed.
    remaining_batches: VecDeque<Vec<(Change, ChangeReason)>>,
}

impl Leader {
    /// When the current write turn began, if there is one.
    pub(super) fn turn_since(&self) -> Option<Time> {
        self.turn.as_ref().map(|turn| turn.since)
    }

    /// Whether a message or a free write turn waits for the next step, whatever triggers it.
    pub(super) fn has_backlog(&self) -> bool {
        let logs = self.broker.outgoing.is_empty() && self.broker.parts.is_empty();
        let is_drained = logs && self.dispatcher.outgoing.is_empty() && self.ca.outgoing.is_empty();
        !is_drained || (self.turn.is_none() && !self.waiting.is_empty())
    }

    /// The trace event that caused a proposal, if it came from an API request.
    pub(super) fn proposal_cause(&self, proposal: u64) -> Option<EventId> {
        self.turn.as_ref().filter(|turn| turn.proposal == proposal).and_then(|turn| turn.cause)
    }

    /// Checks the quiescent-state invariants if no write is running or queued, and returns the first violation.
    pub fn broken_at_rest(&self, state: &State, ids: &Ids, now: Time) -> Option<(&'static str, String)> {
        let loops = self.loops.as_ref().filter(|_| self.turn.is_none() && self.waiting.is_empty())?;
        check_steady_state(state, &loops.orchestrators, ids, self.checks.last_proposal(), now)
    }

    pub(super) fn roles_mut(&mut self) -> Option<&mut RoleManager> {
        self.loops.as_mut().map(|loops| &mut loops.roles)
    }

    fn request_turn(&mut self, holder: Writer) {
        if self.queued.insert(holder) {
            self.waiting.push_back(holder);
        }
    }

    fn send_to_agents(&mut self, cx: &mut Context<'_>) {
        let mut outgoing = std::mem::take(&mut self.dispatcher.outgoing);
        for (route, message) in outgoing.drain(..) {
            if let ToAgent::Registered { session, .. } = message
                && let Some(node) = self.dispatcher.node_of(session)
            {
                self.broker.connect(node, session, route);
            }
            cx.send_to_agent(route, message);
        }
        self.dispatcher.outgoing = outgoing;
    }

    #[cold]
    fn send_certificates(&mut self, cx: &mut Context<'_>) {
        for (call, renewed) in self.ca.outgoing.drain(..) {
            let body = Body::RenewDone { number: call.number, host: call.host, result: Arc::new(renewed) };
            cx.send(call.via.unwrap_or(call.host), body);
        }
    }
}

impl Leader {
    /// The scheduler, if the control loops have started.
    pub fn scheduler(&self) -> Option<&Scheduler> {
        self.loops.as_ref().map(|loops| &loops.scheduler)
    }

    /// The conditions that a task's delayed start is waiting for.
    pub fn waits(&self, task: TaskKey) -> Option<DelayedStartStatus> {
        self.loops.as_ref()?.orchestrators.waits(task)
    }

    /// The new tasks that a service's rolling update is waiting for.
    pub fn update_awaits(&self, service: ServiceKey) -> Vec<TaskKey> {
        self.loops.as_ref().map_or_else(Vec::new, |loops| loops.orchestrators.update_awaits(service))
    }

    /// The delay that a service's rolling update is currently waiting out.
    pub fn update_pause(&self, service: ServiceKey) -> Option<UpdatePause> {
        self.loops.as_ref()?.orchestrators.update_pause(service)
    }

    /// The task at whose failure a service's running update has lost its race.
    pub(crate) fn update_race(&self, service: ServiceKey) -> Option<TaskKey> {
        self.loops.as_ref()?.orchestrators.update_race(service)
    }

    /// Whether the control loops are running, no write is in flight, and the service has no active updater.
    pub fn updates_nothing(&self, service: ServiceKey) -> bool {
        self.loops.as_ref().is_some_and(|loops| !loops.orchestrators.is_updating(service)) && self.turn.is_none()
    }

    /// Whether the scheduler still holds the write turn that began at `since`.
    pub fn scheduler_writes(&self, since: Time) -> bool {
        self.turn.as_ref().is_some_and(|turn| turn.holder == Writer::Scheduler && turn.since == since)
    }
}

impl Manager {
    /// Starts the leader's components once the newly elected member has applied its log.
    #[inline(never)]
    pub(super) fn leader_start(&mut self, cx: &mut Context<'_>) {
        let now = cx.monotonic();
        let term = self.raft.term();
        cx.trace(Trace::Leads { term, lineage: self.lineage, members: self.state.members.len() });
        // The dispatcher can start before the cluster object exists; it is idle until then.
        let dispatcher = Dispatcher::start(cx.seed, term, &self.state, now, cx.loops);
        let mut leader = Leader {
            term,
            waiting: VecDeque::new(),
            queued: BTreeSet::new(),
            turn: None,
            dispatcher,
            broker: LogBroker::default(),
            ca: CaServer::start(&self.state, now, cx.loops),
            loops: None,
            calls: BTreeMap::new(),
            next_call: 1,
            members: MembershipChanges::default(),
            checks: LeaderChecks::default(),
            last_wedge_transfer: None,
        };
        leader.request_turn(Writer::Setup);
        self.leader = Some(Box::new(leader));
        self.leader_drain(cx);
    }

    #[inline(never)]
    fn start_control_loops(&mut self, cx: &mut Context<'_>) {
        let (state, now) = (self.state.clone(), cx.monotonic());
        cx.report(check_store(&state));
        let Some(leader) = &mut self.leader else { return };
        let ties = if cx.settings.shuffle_ties {
            Ties::Shuffled(cx.seed.stream("scheduler.ties", &(cx.host, leader.term)))
        } else {
            Ties::Natural
        };
        let allocator = Allocator::start(&state, now, cx.loops);
        let mut scheduler = Scheduler::start(ties, &state, now, cx.loops);
        scheduler.set_policy(cx.policy.clone());
        scheduler.set_draws(cx.seed.stream("scheduler.random", &(cx.host, leader.term)));
        let reaper = Reaper::start(&state, now, cx.loops);
        let wall = cx.clock.wall(cx.now);
        let mut orchestrators = Orchestrators::start(&state, now, wall, cx.loops);
        if cx.settings.shuffle_ties {
            orchestrators.shuffle_slots(cx.seed);
        }
        let roles = RoleManager::start(&state, now, cx.loops);
        let mut rebalancer = Rebalancer::default();
        rebalancer.configure(*cx.rebalancing, now, cx.loops);
        #[allow(unused_mut, reason = "only mutants change them")]
        let mut loops = ControlLoops { roles, allocator, scheduler, reaper, orchestrators, rebalancer };
        #[cfg(any(test, feature = "mutants"))]
        {
            loops.scheduler.set_mutant(cx.settings.mutants.scheduler);
            loops.reaper.set_mutant(cx.settings.mutants.reaper);
            loops.orchestrators.set_mutant(cx.settings.mutants.replicated);
        }
        leader.loops = Some(loops);
        let (checks, violation) = LeaderChecks::start(&state, now);
        leader.checks = checks;
        cx.report(violation);
        self.leader_drain(cx);
        self.leader_roles(cx);
    }

    /// Applies a changed rebalancer setting, if this host leads.
    pub(crate) fn configure_rebalancer(&mut self, cx: &mut Context<'_>) {
        let Some(loops) = self.leader.as_mut().and_then(|leader| leader.loops.as_mut()) else {
            return;
        };
        loops.rebalancer.configure(*cx.rebalancing, cx.monotonic(), cx.loops);
        self.leader_drain(cx);
    }

    /// Applies a queue order that replaces a blocking one, if this host leads.
    pub(crate) fn unblock_queue(&mut self, cx: &mut Context<'_>) {
        let Some(loops) = self.leader.as_mut().and_then(|leader| leader.loops.as_mut()) else {
            return;
        };
        loops.scheduler.unblock(cx.queue_order, cx.loops);
        self.leader_drain(cx);
    }

    /// Stops the control loops and fails pending calls after leadership is lost.
    #[inline(never)]
    pub(crate) fn leader_stop(&mut self, cx: &mut Context<'_>) {
        let Some(mut leader) = self.leader.take() else { return };
        self.led_until = Some(cx.now);
        for (route, message) in leader.dispatcher.close() {
            cx.send_to_agent(route, message);
        }
        leader.broker.stop();
        for (subscriber, part) in std::mem::take(&mut leader.broker.parts) {
            logs::send_to_subscriber(subscriber, Ok(part), cx);
        }
        for (_, call) in std::mem::take(&mut leader.calls) {
            self.leader_reply(call.reply, Err(lost_leadership()), None, cx);
        }
        leader.members.stop(cx);
    }

    /// Handles a proposal that Raft dropped.
    pub(super) fn leader_proposal_lost(&mut self, proposal: u64, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        let Some(turn) = leader.turn.take_if(|turn| turn.proposal == proposal) else { return };
        if let Some(call) = turn.holder.call()
            && let Some(call) = leader.calls.remove(&call)
        {
            self.leader_reply(call.reply, Err(lost_leadership()), None, cx);
        }
    }

    /// Queues the loops' turn requests, and emits their timers and messages.
    pub(super) fn leader_drain(&mut self, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        if !cx.loops.turns.is_empty() {
            cx.loops.turns.drain(..).for_each(|writer| leader.request_turn(writer));
        }
        for &(at, timer) in &cx.loops.timers {
            cx.outputs.push_back(Output::SetTimer(leader.term, timer, at));
        }
        cx.loops.timers.clear();
        if !leader.dispatcher.outgoing.is_empty() {
            leader.send_to_agents(cx);
        }
        if !leader.ca.outgoing.is_empty() {
            leader.send_certificates(cx);
        }
        self.leader_log_drain(cx);
    }

    /// Handles a control loop's timer.
    pub(crate) fn on_leader_timer(&mut self, term: Term, timer: LeaderTimer, at: Time, cx: &mut Context<'_>) {
        if cx.monotonic() < at {
            // The host's clock was slowed after the timer was set.
            return cx.emit(Output::SetTimer(term, timer, at));
        }
        let (state, now) = (&*self.state, cx.monotonic());
        let Some(leader) = self.leader.as_mut().filter(|leader| leader.term == term) else { return };
        match timer {
            LeaderTimer::MemberCheck(number) => return self.on_member_check_timeout(number, cx),
            LeaderTimer::LogStream(node, session) => return self.leader_log_timeout(node, session, cx),
            LeaderTimer::Roles => {
                if let Some(roles) = leader.roles_mut() {
                    roles.on_timer();
                    self.leader_roles(cx);
                    self.leader_grant(cx);
                }
                return;
            }
            _ => {}
        }
        match (timer, &mut leader.loops) {
            (
                LeaderTimer::DispatcherFlush
                | LeaderTimer::Heartbeat(_)
                | LeaderTimer::Assignments(_)
                | LeaderTimer::Orphan(_),
                _,
            ) => {
                leader.dispatcher.on_timer(timer, state, now, cx.loops);
                // The session close is sent to a node that may be unreachable.
                if let LeaderTimer::Heartbeat(node) = timer
                    && !leader.dispatcher.hears_from(node)
                {
                    leader.broker.doubt(node, now);
                }
            }
            (LeaderTimer::RootRotation, _) => leader.ca.on_timer(state, now, cx.loops),
            (LeaderTimer::Scheduler, Some(loops)) => {
                loops.scheduler.on_timer(state, now, cx.loops);
                if loops.rebalancer.is_due(now) {
                    // The scheduler goes first, so that Pending tasks are placed before running ones move.
                    cx.loops.turns.drain(..).for_each(|writer| leader.request_turn(writer));
                    leader.request_turn(Writer::Rebalancer);
                }
            }
            (LeaderTimer::Reaper, Some(loops)) => loops.reaper.on_timer(state, now, cx.loops),
            (LeaderTimer::RestartDelay(_) | LeaderTimer::RestartGiveUp(_) | LeaderTimer::Update(..), Some(loops)) => {
                loops.orchestrators.on_timer(timer, now, cx.loops);
            }
            (LeaderTimer::Roles | LeaderTimer::MemberCheck(_) | LeaderTimer::LogStream(..), _) | (_, None) => {}
        }
        self.leader_drain(cx);
        self.leader_grant(cx);
    }

    /// Handles a message from an agent.
    pub(crate) fn leader_from_agent(&mut self, route: Route, message: &ToDispatcher, cx: &mut Context<'_>) {
        if !self.authorize_agent(route, message, cx) {
            return;
        }
        if let ToDispatcher::Logs { .. } = message {
            return self.leader_log_lines(message, cx);
        }
        let (state, now) = (&*self.state, cx.monotonic());
        let Some(leader) = &mut self.leader else { return };
        leader.dispatcher.receive(message, route, state, now, cx.loops);
        self.leader_drain(cx);
        self.leader_grant(cx);
    }

    /// Handles a certificate renewal request.
    pub(crate) fn leader_renew(&mut self, call: RenewCall, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        leader.ca.receive(call, cx.loops);
        self.leader_drain(cx);
        self.leader_grant(cx);
    }

    /// Grants the write turn to queued writers in order, until one of them proposes changes.
    #[inline]
    pub(super) fn leader_grant(&mut self, cx: &mut Context<'_>) {
        while self.leader.as_ref().is_some_and(|leader| leader.turn.is_none() && !leader.waiting.is_empty()) {
            self.grant_next(cx);
        }
    }

    #[inline(never)]
    fn grant_next(&mut self, cx: &mut Context<'_>) {
        let Some(leader) = &self.leader else { return };
        // Only API requests need the membership view.
        let is_api_request = matches!(leader.waiting.front(), Some(Writer::Api(_)));
        let view = if is_api_request { self.members_view() } else { MembersView::default() };
        let Some(leader) = &mut self.leader else { return };
        let Some(holder) = leader.waiting.pop_front() else { return };
        leader.queued.remove(&holder);
        let now = cx.now;
        let mut tx = Transaction::new(&self.state, cx.clock.monotonic(now)).shown(cx.clock.wall(now));
        match (holder, &mut leader.loops) {
            (Writer::Setup, _) => controlapi::setup(&mut tx, cx.setup, cx.recovery, cx.ids),
            (Writer::Dispatcher, _) => {
                if cx.rules.attachments_are_tasks {
                    leader.dispatcher.drop_unschedulable_attachments(&self.state);
                }
                leader.dispatcher.write(&mut tx);
            }
            (Writer::Authority, _) => {
                leader.ca.write(&mut tx, cx.ids);
                for (host, certificate) in leader.ca.signed.drain(..) {
                    let node = tx.state().nodes.values().find(|node| node.id == certificate.node);
                    let role = node.map(|node| node.role);
                    cx.audit(Audit::Signed { certificate: Box::new(certificate), role, to: host });
                }
            }
            (Writer::Api(number) | Writer::Join(number), _) => {
                if let Some(call) = leader.calls.get_mut(&number) {
                    call.execute(&mut tx, &view, cx);
                }
            }
            (Writer::Roles, Some(loops)) => loops.roles.write(&mut tx),
            (Writer::Allocator, Some(loops)) => loops.allocator.write(&mut tx),
            (Writer::Scheduler, Some(loops)) => {
                loops.scheduler.set_policy(cx.policy.clone());
                loops.scheduler.set_queue_order(cx.queue_order);
                loops.scheduler.set_rules(cx.rules);
                loops.scheduler.write(&mut tx);
                if let Some(errors) = loops.scheduler.take_score_errors() {
                    cx.trace(Trace::ScoreErrors(errors));
                }
            }
            (Writer::Reaper, Some(loops)) => loops.reaper.write(&mut tx),
            (Writer::Rebalancer, Some(ControlLoops { scheduler, orchestrators, rebalancer, .. })) => {
                scheduler.set_policy(cx.policy.clone());
                rebalancer.write(scheduler, orchestrators, &mut tx, cx.ids, cx.loops);
                scheduler.take_score_errors().into_iter().for_each(|errors| cx.trace(Trace::ScoreErrors(errors)));
            }
            (writer, Some(loops)) => loops.orchestrators.write(writer, &mut tx, cx.ids, cx.loops),
            (_, None) => {}
        }
        if let Some(loops) = &leader.loops {
            let violation = leader.checks.check_proposal(&self.state, &tx, Some(holder), &loops.orchestrators);
            cx.report(violation);
        }
        let (mut first_batch, staged) = tx.finish();
        self.staged = staged;
        let mut rest: VecDeque<Vec<(Change, ChangeReason)>> = VecDeque::new();
        if first_batch.len() > MAX_BATCH_CHANGES && holder.call().is_none() && holder != Writer::Setup {
            let mut changes = first_batch.split_off(MAX_BATCH_CHANGES).into_iter().peekable();
            first_batch.shrink_to_fit();
            while changes.peek().is_some() {
                rest.push_back(changes.by_ref().take(MAX_BATCH_CHANGES).collect());
            }
        }
        self.leader_drain(cx);
        if first_batch.is_empty() {
            return self.finish_turn(holder, cx);
        }
        let turn = WriteTurn {
            holder,
            proposal: 0,
            since: cx.now,
            cause: holder.call().and_then(|call| self.request_cause(call)),
            remaining_batches: rest,
        };
        self.leader_propose(turn, first_batch, cx);
    }

    /// The trace event that caused an API or join request.
    fn request_cause(&self, call: u64) -> Option<EventId> {
        let leader = self.leader.as_ref()?;
        leader.calls.get(&call).map(|call| call.cause)
    }

    fn leader_propose(&mut self, mut turn: WriteTurn, changes: Vec<(Change, ChangeReason)>, cx: &mut Context<'_>) {
        *cx.last_proposal += 1;
        let id = *cx.last_proposal;
        turn.proposal = id;
        let Some(leader) = &mut self.leader else { return };
        leader.turn = Some(turn);
        let proposal = Arc::new(Proposal { id, kind: ProposalKind::Changes(changes) });
        self.input(Input::Propose(proposal), cx);
    }

    /// Publishes a committed proposal's events to the loops, then proposes the writer's next batch or ends its turn.
    pub(super) fn leader_committed(&mut self, proposal: u64, events: &[StoreEvent], cx: &mut Context<'_>) {
        let (state, now) = (&*self.state, cx.monotonic());
        let Some(leader) = &mut self.leader else { return };
        if let Some(loops) = &mut leader.loops {
            loops.orchestrators.set_race_seeds(crate::swarm::orchestrator::RaceSeeds {
                rollback: cx.rules.rollback_races_restart.then_some(cx.seed),
                worker: cx.rules.worker_races_failure.then_some(cx.seed),
            });
        }
        let mut roles_due = false;
        for event in events.iter().chain([&StoreEvent::Commit]) {
            leader.dispatcher.watch(event, now, cx.loops);
            leader.broker.watch(event, state);
            leader.ca.watch(event, now, cx.loops);
            if let Some(loops) = &mut leader.loops {
                roles_due |= loops.roles.watch(event, now, cx.loops);
                loops.allocator.watch(event, state, now, cx.loops);
                loops.scheduler.watch(event, state, now, cx.loops);
                loops.reaper.watch(event, state, now, cx.loops);
                loops.orchestrators.watch(event, state, now, cx.loops);
                loops.rebalancer.watch(event, state, now, cx.loops);
            }
        }
        let turn = leader.turn.take_if(|turn| turn.proposal == proposal);
        self.leader_drain(cx);
        if roles_due {
            self.leader_roles(cx);
        }
        let Some(mut turn) = turn else { return };
        match turn.remaining_batches.pop_front() {
            Some(changes) => self.leader_propose(turn, changes, cx),
            None => self.finish_turn(turn.holder, cx),
        }
    }

    fn finish_turn(&mut self, holder: Writer, cx: &mut Context<'_>) {
        let (state, now) = (&*self.state, cx.monotonic());
        let Some(leader) = &mut self.leader else { return };
        match (holder, &mut leader.loops) {
            (Writer::Setup, None) => return self.start_control_loops(cx),
            (Writer::Dispatcher, _) => leader.dispatcher.written(state, now, cx.loops),
            (Writer::Authority, _) => leader.ca.written(),
            (Writer::Api(number) | Writer::Join(number), _) => {
                if let Some(call) = leader.calls.remove(&number) {
                    let response = call.response.map_or_else(|| Err(lost_leadership()), |response| (*response).clone());
                    self.leader_reply(call.reply, response, call.grant, cx);
                }
                return;
            }
            (Writer::Rebalancer, Some(loops)) => cx.trace(Trace::Migrations(loops.rebalancer.written())),
            (writer, Some(loops)) => loops.orchestrators.written(writer, now, cx.loops),
            (_, None) => {}
        }
        self.leader_drain(cx);
    }
}
