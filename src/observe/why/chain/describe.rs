//! Describes a trace record as a clause that can follow "because", with its reason.
//!
//! The event log prints the same records as headlines ([`events`](crate::observe::events)); the two share their reasons.
//! Tasks are named as in `docker service ps`.

use super::subject::Subject;
use crate::engine::{Duration, Time};
use crate::i18n::{Text, ToText, t};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::observe::events::{TaskEvent, describe, service_spec, task_reason};
use crate::observe::why::base::explanation::state_name;
use crate::observe::why::base::history::History;
use crate::observe::words::{docker_name, docker_name_of};
use crate::swarm::object::{NodeState, StatusReason, Task, TaskKey, TaskState, UpdateFailures, UpdateState};
use crate::swarm::store::{ChangeReason, Decision};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, FaultRole, LabelOwner, NodeChange, NodeChanges};

impl History<'_> {
    /// Describes the record at `at`, with its reason.
    pub(super) fn describe_record(&self, at: usize) -> (Text, Option<Text>) {
        let record = self.records[at];
        let host = |host: &HostId| self.world.env.name(*host).to_string();
        let because = |text: Text, reason: Text| (text, Some(reason));
        let logged_reason = || describe(self.world, record)?.reason;
        match &record.what {
            TraceEvent::Task { .. } => self.describe_task_record(at),
            TraceEvent::Command { host: host_id, line } | TraceEvent::Typed { host: host_id, line } => {
                (t!(why_command, node = host(host_id), command = line), None)
            }
            TraceEvent::Fault { text, .. } => (self.describe_fault(at, text), None),
            TraceEvent::Node { name, joined: true, .. } => (t!(why_node_joined, node = name), None),
            TraceEvent::Node { name, availability: Some(availability), .. } => {
                (t!(why_availability_set, node = name, availability = state_name(availability)), None)
            }
            TraceEvent::Node { name, state: NodeState::Ready, .. }
                if self.cause(at).and_then(|cause| self.fault_role(cause)) == Some(FaultRole::Failure) =>
            {
                let host_id = self.world.host_named(name);
                if host_id.and_then(|host_id| self.heartbeat_fault(self.records.len(), host_id, Time::MAX))
                    == self.cause(at)
                {
                    because(t!(why_node_ready_briefly, node = name), t!(why_node_flaps))
                } else {
                    because(t!(why_node_ready, node = name), t!(why_node_flapped))
                }
            }
            TraceEvent::Node { name, state: NodeState::Down, reason: StatusReason::MissedHeartbeats, .. } => {
                because(t!(why_node_down, node = name), t!(why_heartbeat_timeout))
            }
            TraceEvent::Node { name, state: NodeState::Down, reason: StatusReason::NotRegistered, .. } => {
                because(t!(why_node_down, node = name), t!(why_registration_timeout))
            }
            TraceEvent::Node { name, state: NodeState::Unknown, reason: StatusReason::LeaderChanged, .. } => {
                because(t!(why_node_unknown, node = name), t!(why_not_registered))
            }
            TraceEvent::Node { name, state: NodeState::Ready, .. } => {
                (t!(why_node_ready, node = name), logged_reason())
            }
            TraceEvent::Node { name, state: NodeState::Down, .. } => (t!(why_node_down, node = name), logged_reason()),
            TraceEvent::NodeRemoved { name, .. } => (t!(why_node_removed, node = name), None),
            TraceEvent::Candidate { host: member, term, .. } => {
                let reason = self.candidacy_reason(at);
                let text = t!(why_election_started, node = host(member), term);
                because(text, t!(why_election_reason, reason, term))
            }
            TraceEvent::Elected { host: member, term } => (t!(why_elected, node = host(member), term), None),
            TraceEvent::Leads { host: member, .. } => {
                because(t!(why_became_leader, node = host(member)), t!(why_log_applied))
            }
            TraceEvent::SteppedDown { host: member, no_quorum, .. } => because(
                t!(why_stepped_down, node = host(member)),
                match self.cause(at).filter(|cause| self.is_fault(*cause)) {
                    _ if *no_quorum => t!(why_no_quorum_contact),
                    Some(_) => t!(why_rejoined_with_higher_term),
                    None => t!(why_higher_term),
                },
            ),
            TraceEvent::MemberAdded { peer, members, .. } => {
                let size = t!(why_quorum_size, members, quorum = members / 2 + 1);
                let was_member = self.cause(at).is_some() && self.cause(at) == self.readmission_cause(at);
                because(
                    t!(why_member_added, node = host(peer)),
                    if was_member { t!(why_former_member, size) } else { size },
                )
            }
            TraceEvent::MemberRemoved { peer, members, .. } => because(
                t!(why_member_removed, node = host(peer)),
                match members {
                    1 => t!(why_one_manager_left),
                    _ => t!(why_quorum_size, members, quorum = members / 2 + 1),
                },
            ),
            TraceEvent::LeftRaft { host: member } => {
                because(t!(why_manager_stopped, node = host(member)), t!(why_not_a_raft_member))
            }
            TraceEvent::Certified { host: member, role } => {
                (t!(why_certified, node = host(member), role = role.as_str()), None)
            }
            TraceEvent::NewCluster { host: member } => {
                because(t!(why_new_cluster, node = host(member)), t!(why_others_dropped))
            }
            TraceEvent::Left { host: member } => (t!(why_node_left, node = host(member)), None),
            TraceEvent::NodeWanted { name, change } => {
                (t!(why_node_updated, node = name, change = node_change(change)), None)
            }
            TraceEvent::Service {
                name,
                created: false,
                spec_changed: true,
                update: None,
                mode,
                image,
                tasks_changed,
                ..
            } => {
                let before = self.last_spec_change(at, name).and_then(|before| match self.event_at(before) {
                    TraceEvent::Service { mode, image, .. } => Some((*mode, image)),
                    _ => None,
                });
                match before {
                    Some((old_mode, old_image)) if old_mode == *mode && old_image == image && *tasks_changed => {
                        let settings = self.describe_change(at).unwrap_or_else(|| t!(why_changed_template));
                        (t!(why_service_settings_updated, service = name, settings), None)
                    }
                    Some((old_mode, old_image)) if old_mode == *mode && old_image == image => {
                        (t!(why_service_metadata_updated, service = name), None)
                    }
                    _ => (t!(why_service_updated, service = name, spec = service_spec(*mode, image)), None),
                }
            }
            TraceEvent::Service { name, created: false, spec_changed: false, update: None, .. } => {
                (t!(why_service_rewritten, service = name), None)
            }
            TraceEvent::Service { name, created: true, mode, image, .. } => {
                (t!(why_service_created, service = name, spec = service_spec(*mode, image)), None)
            }
            TraceEvent::Service { name: service, mode, image, update: Some((state, message)), failures, .. } => {
                // Docker's status message is a reason only for a pause or a rollback.
                let text = match self.update_state(at).unwrap_or(*state) {
                    UpdateState::Updating => return (t!(why_update_started, service, message), None),
                    UpdateState::Paused => t!(why_update_paused, service),
                    UpdateState::Completed => return (t!(why_update_completed, service, message), None),
                    UpdateState::RollbackStarted => {
                        t!(why_rollback_started, service, spec = service_spec(*mode, image))
                    }
                    UpdateState::RollbackPaused => t!(why_rollback_paused, service),
                    UpdateState::RollbackCompleted => return (t!(why_rollback_completed, service, message), None),
                };
                let reason = match failures {
                    Some(UpdateFailures { failed, slots, tolerated, .. }) => {
                        t!(why_failure_ratio, message, failed, slots, tolerated)
                    }
                    None => message.to_text(),
                };
                because(text, reason)
            }
            TraceEvent::ServiceRemoved { name } => (t!(why_service_removed, service = name), None),
            TraceEvent::ContainerStarted { host: host_id, name, .. } => {
                let took = match (self.slow_preparation(at), self.slow_start(at)) {
                    (Some(prepare_time), Some(other)) => {
                        Some(t!(why_slow_prepare_and_start, prepare = prepare_time, start = other))
                    }
                    (Some(took), None) => Some(t!(why_slow_prepare, duration = took)),
                    (None, took) => took.map(|took| t!(why_slow_start, duration = took)),
                };
                (t!(why_container_started, node = host(host_id), container = name), took)
            }
            TraceEvent::ContainerEnded { host: host_id, name, code: 0, .. } => {
                (t!(why_container_succeeded, node = host(host_id), container = name), None)
            }
            TraceEvent::ContainerEnded { host: host_id, name, code, .. } => {
                (t!(why_container_exited, node = host(host_id), task = without_id(name), code), logged_reason())
            }
            TraceEvent::ContainerHealth { host: host_id, name, healthy } => {
                let health = if *healthy { "healthy" } else { "unhealthy" };
                (t!(why_container_health, node = host(host_id), task = without_id(name), health), None)
            }
            TraceEvent::Reachable { host: member, peer, active } => {
                let (node, peer) = (host(member), host(peer));
                (if *active { t!(why_peer_reachable, node, peer) } else { t!(why_peer_unreachable, node, peer) }, None)
            }
            TraceEvent::DaemonUp { host: host_id } => (t!(why_daemon_started, node = host(host_id)), None),
            TraceEvent::SwarmStopped { host: host_id, .. } => {
                (t!(why_swarm_stopped, node = host(host_id)), logged_reason())
            }
            TraceEvent::NotStarted { host: host_id, .. } => {
                (t!(why_swarm_not_started, node = host(host_id)), logged_reason())
            }
            TraceEvent::Object { kind: "network", name, change: "created", .. } => {
                (t!(why_network_created, network = name), None)
            }
            TraceEvent::Dropped { from, to } => (t!(why_packet_dropped, from = host(from), to = host(to)), None),
            TraceEvent::TaskRemoved { service, slot, why } => {
                let reason = match why {
                    ChangeReason::History => t!(why_history_limit),
                    ChangeReason::ServiceRemoved => t!(why_deleted_with_service),
                    _ => t!(why_deleted_after_stop),
                };
                because(t!(why_task_deleted, task = docker_name(self.world, service, *slot, None)), reason)
            }
            other => match describe(self.world, record) {
                Some(event) => (event.text, event.reason),
                None => (other.kind().replace('_', " ").into(), None),
            },
        }
    }

    /// Describes a task record, with its reason.
    fn describe_task_record(&self, at: usize) -> (Text, Option<Text>) {
        let trace_event = self.event_at(at);
        let TraceEvent::Task { task, id, service, slot, by_node, node, from, state, desired, err, why, .. } =
            trace_event
        else {
            return (Text::default(), None);
        };
        let node = node.as_deref();
        // A global task is named after its node, which it may be assigned only later.
        let later = || self.later_node(at);
        let name = match self.stored_task(*task).filter(|stored| stored.id == *id) {
            Some(stored) if stored.node_id.is_some() => docker_name_of(stored),
            _ => docker_name(self.world, service, *slot, node.or_else(later)),
        };
        let task = node.map_or_else(|| name.to_text(), |node| t!(why_task_on, name, node));
        let waits_for = match (by_node, state) {
            (true, TaskState::Pending) => Some(t!(why_awaits_node_check)),
            (false, TaskState::Pending) => Some(t!(why_awaits_scheduler)),
            (_, TaskState::Preparing) => Some(t!(why_preparing)),
            (_, TaskState::Ready) => Some(t!(why_prepared)),
            _ => None,
        };
        let state_text = state_name(state.as_str());
        let became = t!(why_task_became, task, state = state_text);
        let Some(event) = TaskEvent::of(trace_event) else {
            let reason = err.as_ref().map(ToText::to_text).or(waits_for);
            if from.is_some_and(|(before, _)| before == *state) {
                return (
                    t!(why_task_remained, task, state = state_text, desired = state_name(desired.as_str())),
                    reason,
                );
            }
            return (became, reason);
        };
        let reason = task_reason(self.world, self.records[at]);
        match (event, why) {
            (TaskEvent::New, ChangeReason::FillSlot) => {
                (t!(why_task_created, task = name), Some(t!(why_empty_slot, slot)))
            }
            (TaskEvent::New, _) => (t!(why_task_created, task = name), reason),
            (TaskEvent::Update, _) => (t!(why_task_created_by, task = name, by = self.update_or_rollback(at)), reason),
            (TaskEvent::Replacement, ChangeReason::NodeInvalid(old)) => {
                // If the next link is a fault, the trace has no record of the node's state.
                let by_fault = self.cause(at).is_some_and(|cause| self.is_fault(cause));
                let desired = initial_state_note(*desired);
                let reason = match self.node_of(at, *old).filter(|_| by_fault) {
                    Some(node) => t!(why_reschedule_from, node, desired),
                    None => t!(why_reschedule_reason, problem = reason.unwrap_or_default(), desired),
                };
                (t!(why_task_rescheduled, task = name), Some(reason))
            }
            (TaskEvent::Replacement, ChangeReason::Rebalanced) => (t!(why_task_rescheduled, task = name), reason),
            (TaskEvent::Replacement, _) => (t!(why_task_restarted, task = name), Some(initial_state_note(*desired))),
            (TaskEvent::Assigned, _) => {
                let reason = match why {
                    // A global task is created for its node, so no nodes are ranked.
                    _ if *by_node => Some(t!(why_passed_filters)),
                    ChangeReason::Placed(Decision { policy: None, .. }) => Some(t!(why_best_node)),
                    _ => reason,
                };
                (t!(why_task_assigned, task = name, node = node.unwrap_or_default()), reason)
            }
            (TaskEvent::Orphaned, _) => {
                let removed = self.cause(at).is_some_and(|cause| {
                    !matches!(
                        self.event_at(cause),
                        TraceEvent::Node { .. } | TraceEvent::NodeWanted { .. } | TraceEvent::Task { .. }
                    )
                });
                (became, Some(t!(why_orphaned_reason, removed)))
            }
            (TaskEvent::Pending, ChangeReason::Unplaceable) if *by_node => (t!(why_task_node_ineligible, task), reason),
            (TaskEvent::Pending, _) => (t!(why_task_unschedulable, task), reason),
            (TaskEvent::StartRequested(_), _) => {
                (t!(why_task_start_allowed, task, label = event.label()), self.start_reason(at))
            }
            (TaskEvent::ShutdownRequested, _) => (t!(why_task_shutdown_requested, task), reason),
            (TaskEvent::RemovalRequested, _) => (t!(why_task_removal_requested, task), reason),
            _ => (became, reason),
        }
    }

    /// Describes an injected fault or repair.
    pub(super) fn describe_fault(&self, at: usize, command: &str) -> Text {
        let env = &self.world.env;
        let is_flap = matches!(self.cause(at).and_then(|cause| self.fault(cause)), Some(Fault::LinkFlaps { .. }));
        match self.fault(at) {
            Some(&Fault::Firewall { host, port, is_closed }) => {
                t!(why_firewall_rule, node = env.name(host), port, is_closed)
            }
            Some(&Fault::LinkDown { a, b, down }) if is_flap => {
                t!(why_flap, a = env.name(a), b = env.name(b), down)
            }
            _ if self.fault_role(at) == Some(FaultRole::Repair) => t!(why_repair, command),
            _ => t!(why_fault, command),
        }
    }

    /// The reason for a start request, based on why the task was held back at its creation.
    fn start_reason(&self, at: usize) -> Option<Text> {
        let TraceEvent::Task { task: key, .. } = self.event_at(at) else { return None };
        let creation =
            self.before(at, |event| matches!(event, TraceEvent::Task { task, from: None, .. } if task == key))?;
        let TraceEvent::Task { why, .. } = self.event_at(creation) else { return None };
        let reason = match why {
            ChangeReason::Restart(_) => t!(why_delay_elapsed),
            ChangeReason::NodeInvalid(old) => {
                let ended = |event: &TraceEvent| matches!(event, TraceEvent::Task { task, state, .. } if task == old && state.is_terminal());
                t!(why_old_task_released, stopped = self.before(at, ended).is_some())
            }
            ChangeReason::Update if self.predecessor_timed_out(at, creation) => {
                t!(why_old_task_timeout, by = self.update_or_rollback(creation))
            }
            ChangeReason::Update => self.update_or_rollback(creation),
            _ => return None,
        };
        Some(reason)
    }

    /// Describes whether a task was created by an update or by a rollback.
    fn update_or_rollback(&self, creation: usize) -> Text {
        let is_rollback = self.cause(creation).is_some_and(|request| self.is_rollback(request));
        if is_rollback { t!(why_by_rollback) } else { t!(why_by_update) }
    }

    /// Whether a task was started after the one-minute timeout for its predecessor to stop.
    fn predecessor_timed_out(&self, at: usize, creation: usize) -> bool {
        let subject = Subject::of_task(self.event_at(creation));
        let is_same_slot =
            |event: &TraceEvent| matches!(event, TraceEvent::Task { .. }) && Subject::of_task(event) == subject;
        let Some(TraceEvent::Task { task: old, .. }) =
            self.before(creation, is_same_slot).map(|older| self.event_at(older))
        else {
            return false;
        };
        let last = self.before(at, |event| matches!(event, TraceEvent::Task { task, .. } if task == old));
        let is_running = last
            .is_some_and(|last| matches!(self.event_at(last), TraceEvent::Task { state, .. } if !state.is_terminal()));
        is_running && self.records[at].at - self.records[creation].at >= Duration::from_minutes(1)
    }

    /// The task in the leader's store.
    fn stored_task(&self, task: TaskKey) -> Option<&Task> {
        let (_, manager) = WorldView(self.world).leader()?;
        manager.state.tasks.get(task).map(|task| &**task)
    }

    /// The node to which a record's task was later assigned.
    fn later_node(&self, at: usize) -> Option<&str> {
        let TraceEvent::Task { task: key, .. } = self.event_at(at) else { return None };
        self.records[at..].iter().find_map(|record| match &record.what {
            TraceEvent::Task { task, node: Some(node), .. } if task == key => Some(&**node),
            _ => None,
        })
    }
}

/// Appends the reason in parentheses, if there is one.
pub(super) fn with_reason(text: Text, reason: Option<Text>) -> Text {
    match reason {
        Some(reason) => t!(why_with_reason, text, reason),
        None => text,
    }
}

/// `web.1` for the container `web.1.ID`.
fn without_id(container: &str) -> &str {
    container.rsplit_once('.').map_or(container, |(task, _)| task)
}

fn node_change(changes: &NodeChanges) -> Text {
    let parts = changes.iter().map(|change| match change {
        NodeChange::Role(role) => t!(why_role_set, role = role.as_str()),
        NodeChange::Label { owner, key, value } => match (owner, value) {
            (LabelOwner::Node, Some(value)) => t!(why_label_set, label = format!("{key}={value}")),
            (LabelOwner::Node, None) => t!(why_label_removed, label = key),
            (LabelOwner::Engine, Some(value)) => t!(why_engine_label_set, label = format!("{key}={value}")),
            (LabelOwner::Engine, None) => t!(why_engine_label_removed, label = key),
        },
    });
    Text::join(parts, ", ")
}

/// Describes whether a replacement task waits in Ready or starts immediately.
fn initial_state_note(desired: TaskState) -> Text {
    match desired {
        TaskState::Ready => t!(why_desired_ready),
        _ => t!(why_starts_immediately),
    }
}
