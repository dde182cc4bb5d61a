//! `swarm init --force-new-cluster`: a manager starts a single-manager cluster from its own Raft log.
//!
//! All entries that this manager knows to be committed are kept (nodes, services, tasks, tokens, the CA). Uncommitted
//! entries are discarded, and the other managers are removed from Raft; one that contacts this manager again is
//! rejected as removed and wipes its Raft state. A surviving majority of the old managers is not consulted and
//! continues as the old cluster, which results in two clusters.
//!
//! The new node is started without the unlock key, so the command fails on a manager whose keys are encrypted.
//!
//! Source: raft-and-security.md §4.4, §4.5.

use super::StartBlocker;
use super::addresses::AddressFlags;
use super::call::CallKind;
use super::credentials::{LOCKED, NotStarted};
use super::role::{RoleTimer, STARTUP_TIMEOUT};
use super::runner::NodeRun;
use crate::engine::Duration;
use crate::i18n::t;
use crate::swarm::api::{ApiError, SwarmInitRequest};
use crate::swarm::client::RequestId;
use crate::swarm::daemon::checks;
use crate::swarm::manager::member_context;
use crate::swarm::object::Role;
use crate::swarm::store::LineageId;
use crate::swarm::world::event::Event;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Env, Host};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The least time to stop the old node and start the new one. The most is twice this.
const RESTART_DURATION: Duration = Duration::from_millis(700);
/// The additional time that models before 1.5 took if containers were running.
const LEGACY_STOP_DURATION: Duration = Duration::from_secs(10);

/// A `--force-new-cluster` in progress.
#[derive(Clone, Debug)]
pub(super) struct RecoverCall {
    init: Arc<SwarmInitRequest>,
    /// Whether the new node is starting.
    started: bool,
}

impl RecoverCall {
    pub(super) fn is_started(&self) -> bool {
        self.started
    }
}

impl Host {
    /// First phase: stops the swarm node, whose agent stops and removes the containers of all its tasks.
    pub(super) fn recover(&mut self, request_id: RequestId, init: &SwarmInitRequest, env: &mut Env) {
        if self.manager.is_none() {
            let text = if self.role.is_joining() { super::MANAGER_NOT_READY } else { super::NOT_A_MANAGER };
            return env.reply(request_id, Err(ApiError::not_a_manager(503, text).into()));
        }
        let (old_addr, flags) = (
            self.addr,
            AddressFlags {
                listen: &init.listen_addr,
                advertise: &init.advertise_addr,
                data_path: &init.data_path_addr,
            },
        );
        if let Err(error) = checks::init(init, self.interface).and_then(|address| self.advertise(address, &flags, env))
        {
            return env.reply(request_id, Err(error.into()));
        }
        if self.addr != old_addr {
            env.assume(t!(assume_workers_follow, host = self.name, address = old_addr));
        }
        let delay = self.frozen_peer_delay(env);
        self.leader_stop(env);
        self.close_relayed(None, env);
        self.stop_swarm_node(&ApiError::canceled("context canceled"), env);
        (self.run, self.broken) = (NodeRun::default(), None);
        let stop_duration = if !env.rules.forced_cluster_restarts_node {
            let has_containers = self.engine.containers.values().any(|container| container.runs());
            if has_containers { LEGACY_STOP_DURATION } else { Duration::ZERO }
        } else {
            self.release_tasks(env);
            let jitter =
                env.seed.key("swarm.restart", &(&*self.name, self.boot)).below(0, RESTART_DURATION.as_nanos() as u64);
            Duration::from_nanos(jitter as i64) + delay
        };
        let call = RecoverCall { init: Arc::new(init.clone()), started: false };
        let call = self.open_call(request_id, CallKind::Recover(call), env);
        let duration = RESTART_DURATION + stop_duration;
        env.kernel.schedule_in(self.clock.timer(duration), Event::Role(self.id, self.boot, RoleTimer::Recover(call)));
    }

    /// Drops the tasks of the stopped agent. The new node does not wait for their containers to stop.
    fn release_tasks(&mut self, env: &mut Env) {
        let tasks = std::mem::take(&mut self.disk.tasks);
        let cause = env.kernel.origin().landmark;
        self.engine_do(env, |engine, cx, out| {
            cx.asked = Some(cause);
            engine.release_tasks(tasks.values().map(|task| task.task()), cx, out);
        });
    }

    /// Second phase: rewrites the log and starts the node as the only member.
    pub(super) fn recover_restart(&mut self, number: u64, env: &mut Env) {
        let Some(call) = self.calls.get_mut(&number) else { return };
        let CallKind::Recover(recover) = &mut call.kind else { return };
        recover.started = true;
        let request_id = call.request_id;
        if self.autolock_prevents_recovery(env) {
            self.calls.remove(&number);
            self.discard_node(env);
            return env.reply(request_id, Err(ApiError::new(503, LOCKED).into()));
        }
        let Some(node) = &mut self.disk.node else { return };
        let Some(disk) = &mut self.disk.raft else { return };
        let lineage = LineageId(u32::try_from(env.lineages.len()).expect("clusters are few"));
        let fork = env.lineages[disk.lineage.0 as usize].fork(disk.lineage, disk.stored.hard_state.commit);
        env.lineages.push(fork);
        disk.stored.force_new_cluster(disk.member, member_context(node.node, self.id));
        disk.lineage = lineage;
        node.lineage = lineage;
        node.managers = vec![(node.node, self.id)];
        debug_assert_eq!(node.role, Role::Manager, "only a manager comes here");
        env.record(TraceEvent::NewCluster { host: self.id });
        // An expired certificate is accepted and renewed immediately.
        if self.may_start(true, true, env) {
            self.start_swarm_unlocked(env);
        }
    }

    /// Whether `--force-new-cluster` would fail here because the keys on disk are encrypted.
    pub(crate) fn autolock_prevents_recovery(&self, env: &Env) -> bool {
        env.rules.forced_cluster_restarts_node
            && self.disk.credentials.is_some_and(|credentials| credentials.keys.is_locked())
    }

    /// Leaves the daemon without a swarm node until it restarts. The swarm directory is not changed.
    fn discard_node(&mut self, env: &mut Env) {
        self.run.discarded = true;
        self.not_started = Some(NotStarted::Failed(LOCKED.into(), StartBlocker::Lock));
        self.reset_networks(env);
        env.record(TraceEvent::NotStarted { host: self.id, text: LOCKED.into(), blocker: StartBlocker::Lock });
        env.changes.all();
    }

    /// Fails an `init` or `join` on the encrypted state of a discarded node. Unless a new cluster is being forced, the
    /// daemon takes that state for the remains of its own attempt, and erases it.
    pub(super) fn fail_on_encrypted_state(&mut self, request_id: RequestId, is_forced: bool, env: &mut Env) {
        if !is_forced {
            env.remark(TraceEvent::Left { host: self.id });
            self.forget_swarm(env);
            env.changes.all();
        }
        env.reply(request_id, Err(ApiError::new(503, LOCKED).into()));
    }

    /// Starts serving the API once the swarm node is ready, or after a timeout.
    pub fn serve_when_in(&mut self, env: &mut Env) {
        if self.disk.node.is_none() {
            return self.serve(env);
        }
        env.kernel.schedule_in(self.clock.timer(STARTUP_TIMEOUT), Event::Role(self.id, self.boot, RoleTimer::Serve));
    }

    /// Starts serving the API, beginning with the requests queued during startup.
    pub(in crate::swarm) fn serve(&mut self, env: &mut Env) {
        if std::mem::replace(&mut self.serves, true) {
            return;
        }
        env.changes.hosts += 1;
        for (client, number, request, cause) in std::mem::take(&mut self.early) {
            // Attribute the effects to the queued request, not to the daemon's start.
            let outer = env.kernel.follow((cause, false));
            self.api_request(client, number, &request, env);
            env.kernel.follow(outer);
        }
    }
}

/// The request of a `--force-new-cluster` in progress among a daemon's calls.
pub(in crate::swarm) fn pending_recovery(calls: &BTreeMap<u64, super::Call>) -> Option<&Arc<SwarmInitRequest>> {
    calls.values().find_map(|call| match &call.kind {
        CallKind::Recover(recover) if recover.started => Some(&recover.init),
        _ => None,
    })
}
