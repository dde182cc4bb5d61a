//! Connects a host to its manager: passes events in and executes the manager's outputs.

use super::client_writes::EntryId;
use super::cluster::{dial_error, pending_recovery};
use super::event::{Body, ControlRequest, Event, JoinRequest, Packet};
use super::record::TraceEvent;
use super::{Disk, Env, Host, World};
use crate::engine::Time;
use crate::net::HostId;
use crate::raft::Term;
use crate::swarm::api::{ApiError, Request};
use crate::swarm::ca::{Certificate, RenewCall};
use crate::swarm::component::LeaderTimer;
use crate::swarm::daemon::events;
use crate::swarm::logbroker::Subscriber;
use crate::swarm::manager::context::{Audit, Context, Output, Storage, Trace};
use crate::swarm::manager::steps::{Overwrite, RaftStep};
use crate::swarm::manager::{Input, Manager, Peer, ReplyTarget};
use crate::swarm::object::{Id, NodeKey};
use crate::swarm::store::ProposalKind;
use std::sync::Arc;

impl Host {
    /// Runs one step of the manager, if there is one, and carries out its outputs.
    pub(super) fn with_manager(&mut self, env: &mut Env, step: impl FnOnce(&mut Manager, &mut Context<'_>)) {
        if let Some((manager, context)) = &mut self.manager_context(env) {
            step(manager, context);
        }
        if !env.manager_outputs.is_empty() {
            self.manager_outputs(env);
        }
    }

    #[inline]
    fn manager_context<'a>(&'a mut self, env: &'a mut Env) -> Option<(&'a mut Manager, Context<'a>)> {
        let recovery = if self.calls.is_empty() { None } else { pending_recovery(&self.calls).map(Arc::as_ref) };
        let full = self.is_log_full(&env.rules);
        let manager = self.manager.as_mut()?;
        let Disk { raft, unsynced_commit, credentials, latency, .. } = &mut self.disk;
        let context = Context {
            host: self.id,
            boot: self.boot,
            now: env.kernel.now(),
            clock: &self.clock,
            seed: env.seed,
            settings: &env.settings,
            policy: &env.policy,
            rebalancing: &env.scheduling.rebalancing,
            queue_order: &env.scheduling.queue,
            net: &env.net,
            ports: &env.ports,
            rules: &env.rules,
            names: &env.names,
            setup: self.setup.as_deref(),
            recovery,
            storage: Storage { raft, unsynced_commit, credentials, latency: *latency, full },
            ids: &mut env.ids,
            last_proposal: &mut env.proposals,
            lineages: &mut env.lineages,
            loops: &mut env.outbox,
            packets: &mut env.packets,
            latest_step: &mut env.latest_raft_step,
            outputs: &mut env.manager_outputs,
        };
        Some((manager, context))
    }

    /// Executes the manager's outputs in order. An output may step the manager again; the nested step appends to the
    /// same queue.
    fn manager_outputs(&mut self, env: &mut Env) {
        while let Some(output) = env.manager_outputs.pop_front() {
            match output {
                Output::Send(packet) => {
                    if let (Body::Raft(message), Some(disk)) = (&packet.body, &self.disk.raft) {
                        env.check_sent(self.id, disk.member, message, &disk.stored);
                    }
                    if matches!(packet.body, Body::Raft(_)) && self.needs_send_queue(packet.to, env) {
                        self.enqueue_raft_message(packet, env);
                        continue;
                    }
                    match self.queued_until(&packet, env) {
                        Some(at) => env.send_queued(packet, at),
                        None => env.send_packet(packet),
                    }
                }
                Output::SetTimer(term, timer, at) => {
                    env.kernel.schedule(self.clock.real(at, env.kernel.now()), Event::Leader(self.id, term, timer, at));
                }
                Output::Flush => _ = env.kernel.schedule_in(self.disk.latency, Event::DiskDone(self.id, self.boot)),
                Output::Flushed => self.broken = None,
                Output::Response(call, response) => self.call_done(call, Arc::unwrap_or_clone(response), env),
                Output::Log(stream, part) => self.log_part(stream, Arc::unwrap_or_clone(part), env),
                Output::Applied(before, proposal) => {
                    self.log_store_changes(events::store_changes(&before, &proposal.kind), env)
                }
                Output::Removed => self.manager_removed(env),
                Output::Failed(error) => self.on_swarm_failure(error, env),
                Output::Trace(event) => trace(self, event, env),
                Output::Audit(evidence) => audit(self, evidence, env),
            }
        }
    }

    /// When a packet on a Raft connection leaves, if it has to wait for a retransmission.
    #[inline]
    fn queued_until(&self, packet: &Packet, env: &Env) -> Option<Time> {
        if !env.rules.connections_wait_for_tcp {
            return None;
        }
        let manager = self.manager.as_ref()?;
        let uses_raft_connection = matches!(packet.body, Body::Raft(_) | Body::HealthCheck { .. });
        uses_raft_connection
            .then(|| manager.peers.on(packet.to).find_map(|peer| peer.queued_until(env.kernel.now())))?
    }

    /// Passes an input to the manager's Raft loop. The input is queued while a disk write is in progress.
    pub fn manager_input(&mut self, input: Input, env: &mut Env) {
        self.with_manager(env, |manager, cx| manager.input(input, cx));
    }

    /// Handles the completion of a Raft disk write.
    pub fn manager_disk_done(&mut self, env: &mut Env) {
        self.with_manager(env, Manager::on_disk_flushed);
    }

    /// Runs the Raft loop until it is idle or waits for the disk.
    pub fn manager_pass(&mut self, env: &mut Env) {
        self.with_manager(env, Manager::process_ready);
    }

    /// Handles a peer's report that `member` has been removed from the cluster.
    pub fn manager_told_removed(&mut self, member: u64, env: &mut Env) {
        self.with_manager(env, |manager, cx| manager.on_removed(member, cx));
    }

    /// Handles a send to a peer that was refused, was reset or timed out.
    pub fn manager_peer_failed(&mut self, host: HostId, refused: bool, env: &mut Env) {
        // A connection that is merely silent stays open, so that its other users notice when the peer dies.
        let is_broken = refused || env.net.connection(self.id, host).is_some_and(|ends| ends.server.is_none());
        if is_broken && self.manager.is_some() {
            env.net.close(self.id, host);
        }
        self.with_manager(env, |manager, cx| manager.peer_failed(host, refused, cx));
        self.end_raft_call(host, env);
    }

    /// Handles a peer's acknowledgement of a message.
    pub fn manager_peer_reached(&mut self, host: HostId, snapshot: bool, env: &mut Env) {
        self.with_manager(env, |manager, cx| manager.peer_reached(host, snapshot, cx));
    }

    /// Whether this host's manager considers a peer unreachable.
    pub fn manager_misses(&self, host: HostId) -> bool {
        self.manager.as_ref().is_some_and(|manager| manager.is_unreachable(host))
    }

    /// Responds to another manager's health check.
    pub fn health_checked(&mut self, from: HostId, number: u64, env: &mut Env) {
        if self.serves_raft() {
            env.send(self.id, self.boot, from, None, Body::Healthy { number });
        }
    }

    /// Handles the response to a health check.
    pub fn healthy(&mut self, number: u64, env: &mut Env) {
        self.with_manager(env, |manager, cx| manager.on_health_check_ok(number, cx));
    }

    /// Ends the agent sessions that this manager relays to one leader, or to any.
    pub fn close_relayed(&mut self, leader: Option<HostId>, env: &mut Env) {
        self.with_manager(env, |manager, cx| manager.close_relayed(leader, cx));
    }

    /// Handles a request to join Raft from a node with a manager certificate.
    pub fn member_asked(&mut self, number: u64, host: HostId, node: (NodeKey, Id), via: Option<HostId>, env: &mut Env) {
        if self.manager.is_none() {
            let body = Body::MemberJoined { number, host, result: Arc::new(Err(ApiError::not_in_raft())), via };
            return env.send(self.id, self.boot, via.unwrap_or(host), None, body);
        }
        self.with_manager(env, |manager, cx| manager.on_member_join_request(number, host, node, via, cx));
    }

    /// Handles a node's certificate renewal request.
    pub fn renew_asked(
        &mut self,
        number: u32,
        host: HostId,
        presented: Certificate,
        via: Option<HostId>,
        from: HostId,
        env: &mut Env,
    ) {
        if self.manager.is_none() {
            let text = dial_error(&env.swarm_addr(self.id), "connection refused").message;
            return env.send(
                self.id,
                self.boot,
                from,
                None,
                Body::RenewDone { number, host, result: Arc::new(Err(text)) },
            );
        }
        let call = RenewCall { host, number, presented, via, local: host == self.id && via.is_none() };
        self.with_manager(env, |manager, cx| manager.on_renew_request(call, from, cx));
    }

    /// Stops the leader's loops and fails their pending calls.
    pub fn leader_stop(&mut self, env: &mut Env) {
        self.with_manager(env, Manager::leader_stop);
    }

    /// Handles a timer of the leader's control loops.
    pub fn leader_alarm(&mut self, term: Term, timer: LeaderTimer, at: Time, env: &mut Env) {
        self.with_manager(env, |manager, cx| manager.on_leader_timer(term, timer, at, cx));
    }

    /// Handles a control API request on the leader.
    pub fn leader_call(&mut self, request: Arc<ControlRequest>, reply: ReplyTarget, env: &mut Env) {
        let leader = self.manager.as_ref().filter(|manager| manager.leads());
        let read =
            leader.and_then(|leader| leader.read(&request, &env.settings, &env.rules, &|host| env.swarm_addr(host)));
        let cause = env.kernel.origin().landmark;
        self.with_manager(env, |manager, cx| match read {
            Some(response) => manager.leader_reply(reply, response, None, cx),
            None => manager.leader_call(request, reply, cause, cx),
        });
    }

    /// Handles a join request on the leader.
    pub fn leader_join(&mut self, request: Arc<JoinRequest>, host: HostId, reply: ReplyTarget, env: &mut Env) {
        let cause = env.kernel.origin().landmark;
        self.with_manager(env, |manager, cx| manager.leader_join(request, host, reply, cause, cx));
    }

    /// Subscribes a daemon to a service's logs or, without a request, unsubscribes it.
    pub fn leader_logs(&mut self, subscriber: Subscriber, request: Option<&Request>, env: &mut Env) {
        self.with_manager(env, |manager, cx| manager.leader_logs(subscriber, request, cx));
    }

    /// Notifies the log broker that a connection was reset.
    pub fn leader_log_reset(&mut self, peer: HostId, env: &mut Env) {
        self.with_manager(env, |manager, cx| manager.leader_log_reset(peer, cx));
    }
}

impl World {
    /// Tells the managers' connections that hosts or links may have changed.
    pub(super) fn raft_paths_changed(&mut self) {
        let now = self.now();
        self.env.net.update_neighbours(now);
        let ids: Vec<HostId> = self.manager_hosts().map(|host| host.id).collect();
        for id in ids {
            let updated = |(member, peer): (_, &Peer)| {
                let port = self.env.swarm_port(peer.host);
                let path = if self.env.rules.measured_retransmissions {
                    self.env.net.established_path(id, peer.host, port)
                } else {
                    self.env.net.path(id, peer.host, port)
                };
                let connection = peer.connection?.on_path(path, self.host(peer.host).serves_raft(), now);
                let connection = connection.on_link(&self.env.net, id, peer.host, now);
                (Some(connection) != peer.connection).then_some((member, connection))
            };
            let peers = self.host(id).manager.iter().flat_map(|manager| manager.peers.iter());
            for (member, connection) in peers.filter_map(updated).collect::<Vec<_>>() {
                let manager = self.host_mut(id).0.manager.as_mut();
                if let Some(peer) = manager.and_then(|manager| manager.peers.get_mut(member)) {
                    peer.connection = Some(connection);
                }
            }
        }
    }
}

#[inline(never)]
fn trace(source: &Host, event: Trace, env: &mut Env) {
    let host = source.id;
    let trace_event = match event {
        Trace::Candidate { term, is_transfer } => TraceEvent::Candidate { host, term, is_transfer },
        Trace::Elected { term } => {
            if let Some(manager) = &source.manager {
                env.check_election(manager.lineage, term, host, manager.raft.log());
            }
            TraceEvent::Elected { host, term }
        }
        Trace::Leads { term, lineage, members } => TraceEvent::Leads { host, term, lineage, members },
        Trace::SteppedDown { term, no_quorum } => TraceEvent::SteppedDown { host, term, no_quorum },
        Trace::VoteRefused(refused) => return env.remark(TraceEvent::VoteRefused(refused)),
        Trace::Overwritten(overwrite) => {
            let Some(lineage) = source.manager.as_ref().map(|manager| manager.lineage) else { return };
            let entry = EntryId { lineage, term: overwrite.entry.term, index: overwrite.entry.index };
            let overwrite = Arc::new(Overwrite { command: env.command_behind(entry), ..*overwrite });
            env.latest_raft_step.note(env.kernel.now(), host, RaftStep::Overwrote(overwrite.clone()));
            return env.remark(TraceEvent::Overwritten(overwrite));
        }
        Trace::Proposed { call, lineage, term, index } => {
            return env.write_proposed(call, EntryId { lineage, term, index });
        }
        Trace::MemberAdded { peer, members } => TraceEvent::MemberAdded { host, peer, members },
        Trace::MemberRemoved { peer, members } => TraceEvent::MemberRemoved { host, peer, members },
        Trace::Reachable { peer, active } => {
            env.changes.reported += 1;
            TraceEvent::Reachable { host, peer, active }
        }
        Trace::Refused { peer, text } => TraceEvent::Refused { host, peer, text },
        Trace::SnapshotTaken { index } => TraceEvent::SnapshotTaken { host, index },
        Trace::SnapshotSent { peer, index } => TraceEvent::SnapshotSent { host, peer, index },
        Trace::SnapshotRestored { index } => TraceEvent::SnapshotRestored { host, index },
        Trace::ScoreErrors(errors) => return env.scheduling.add_score_errors(errors),
        Trace::Migrations(count) => {
            env.scheduling.migrations += count;
            return;
        }
    };
    env.record(trace_event);
}

#[inline(never)]
fn audit(source: &Host, evidence: Audit, env: &mut Env) {
    let host = source.id;
    match evidence {
        Audit::Violation(invariant, detail) => env.violate(invariant, detail),
        Audit::Entry { lineage, index, term, proposal } => env.check_applied(host, lineage, index, term, proposal),
        Audit::Changes { proposal, events, state, leads, cause } => {
            let ProposalKind::Changes(changes) = &proposal.kind;
            if leads {
                env.check_size(changes);
            }
            env.request_cause = cause;
            for (event, (_, reason)) in events.iter().zip(changes) {
                env.check_change(host, event, reason);
                if leads {
                    env.trace_change(event, reason, &state, &events);
                }
            }
            env.request_cause = None;
        }
        Audit::Written(first) => {
            if let Some(disk) = &source.disk.raft {
                // The same step may have compacted the log.
                env.check_written(host, disk.lineage, first.max(disk.stored.log.first_index()), &disk.stored.log);
            }
        }
        Audit::MembersChanged => {
            if let Some(manager) = &source.manager {
                env.check_members(host, manager);
            }
        }
        Audit::SilentMajority(ticks) => env.check_leads(host, ticks),
        Audit::LeaseBroken(elapsed) => env.check_lease(host, elapsed),
        Audit::PendingChanges(count) => env.check_one_change(host, count),
        Audit::Registered(agent) => {
            env.check_registration(&agent.certificate, agent.id, agent.node, agent.from, &agent.cluster)
        }
        Audit::Signed { certificate, role, to } => env.check_signed(&certificate, role, to),
        Audit::Joined { request, role, cluster } => env.check_token(&request.token, role, &cluster),
    }
}

impl World {
    /// Reseeds all randomness from `seed`. Conformance tests use it to follow a recording of a real swarm.
    #[cfg(feature = "internals")]
    pub fn redraw(&mut self, seed: crate::engine::Seed) {
        self.env.seed = seed;
        self.each_host(|host, env| {
            if let Some(agent) = &mut host.agent {
                agent.reseed(seed.stream("agent", &(&host.name, host.boot)));
            }
            host.with_manager(env, Manager::reseed);
        });
    }
}
