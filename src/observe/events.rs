//! Translatable descriptions of trace records, shared by the event log, the terminal UI and `why`.

pub(crate) mod task;

pub(crate) use task::{TaskEvent, task_reason};

use super::raft_steps;
use crate::engine::Record;
use crate::i18n::{Text, ToText, t};
use crate::net::HostId;
use crate::swarm::object::{Mode, NodeState, UpdateState};
use crate::swarm::world::World;
use crate::swarm::world::databases::History;
use crate::swarm::world::record::TraceEvent;

/// One line of the event log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Description {
    pub text: Text,
    /// A lower-case phrase, suitable for parentheses after the text.
    pub reason: Option<Text>,
}

/// Whether a record is about Raft leadership or membership.
pub(crate) fn is_raft_event(event: &TraceEvent) -> bool {
    matches!(
        event,
        TraceEvent::Candidate { .. }
            | TraceEvent::Elected { .. }
            | TraceEvent::Leads { .. }
            | TraceEvent::SteppedDown { .. }
            | TraceEvent::MemberAdded { .. }
            | TraceEvent::MemberRemoved { .. }
            | TraceEvent::NewCluster { .. }
    )
}

/// Describes the records of one event. Tasks of a service that share a transition and a reason get one line, after the
/// other records. Consecutive nodes with the same new status also get one line.
pub(crate) fn describe_all<'a>(
    world: &World,
    records: impl IntoIterator<Item = &'a Record<TraceEvent>>,
) -> Vec<Description> {
    let mut lines = Vec::new();
    let mut groups: Vec<(_, Vec<&TraceEvent>)> = Vec::new();
    let mut records = records.into_iter().peekable();
    while let Some(record) = records.next() {
        if let (TraceEvent::Task { id, service, .. }, Some(event)) = (&record.what, TaskEvent::of(&record.what)) {
            if event == TaskEvent::Running
                && let Some(change) = world.env.databases.changes.get(id)
            {
                lines.push(Description { text: data_change(world, change), reason: None });
            }
            let key = (event, service, task_reason(world, record));
            match groups.iter_mut().find(|(group_key, _)| *group_key == key) {
                Some((_, tasks)) => tasks.push(&record.what),
                None => groups.push((key, vec![&record.what])),
            }
        } else if let Some(mut line) = describe(world, record).filter(|line| lines.last() != Some(line)) {
            if let Some((first, status)) = node_status(&record.what) {
                let mut names = vec![first];
                while let Some((name, _)) =
                    records.peek().and_then(|next| node_status(&next.what)).filter(|(_, next)| *next == status)
                {
                    names.push(name);
                    records.next();
                }
                if names.len() > 1 {
                    let names = task::abridged(names.into_iter().map(|name| (name.to_owned(), 1)));
                    let (initial, rest) = status.0.as_str().split_at(1);
                    line.text = t!(event_nodes, state = initial.to_uppercase() + rest, names);
                }
            }
            // For these states Docker's status message only repeats the text.
            if let TraceEvent::Service {
                update: Some((UpdateState::Updating | UpdateState::Completed | UpdateState::RollbackCompleted, _)),
                ..
            } = record.what
            {
                line.reason = None;
            }
            if let TraceEvent::Refused { text, .. } | TraceEvent::NotStarted { text, .. } = &record.what {
                line.reason = Some(root_cause(text).to_text());
            }
            lines.push(line);
        }
    }
    for ((event, service, reason), tasks) in groups {
        lines.push(Description { text: task::headline(event, service, &tasks), reason });
    }
    lines
}

/// Says that a task has lost its data, or has got it back.
pub(crate) fn data_change(world: &World, History { expected, latest, losses }: &History) -> Text {
    let task = super::words::docker_name_of(&latest.task);
    let node = world.env.name(latest.host);
    match &expected.database.source {
        _ if *losses == 0 => t!(event_data_back, task, node),
        Some(source) => t!(event_data_left, task, node, source, origin = world.env.name(expected.host)),
        None => t!(event_data_lost, task, node),
    }
}

/// A daemon error without the gRPC and TLS errors that wrap it. `why` and the trace keep the full text.
fn root_cause(error: &str) -> &str {
    match error.find("x509: ") {
        Some(start) => error[start..].trim_end_matches(['"', ':', ' ']),
        None => error.rsplit("desc = ").next().unwrap_or(error),
    }
}

/// The node's name, new state and status message, if the record is a plain status change.
fn node_status(event: &TraceEvent) -> Option<(&str, (NodeState, &str))> {
    let TraceEvent::Node { name, state, reason, availability: None, joined: false, .. } = event else {
        return None;
    };
    Some((name, (*state, reason.message())))
}

/// Describes one record, unless it is too minor for the event log.
pub(crate) fn describe(world: &World, record: &Record<TraceEvent>) -> Option<Description> {
    let name = |host: &HostId| world.env.name(*host);
    let quorum = |members: &usize| Some(t!(event_quorum_size, quorum = members / 2 + 1, members));
    let (text, reason) = match &record.what {
        event @ TraceEvent::Task { service, .. } => {
            (task::headline(TaskEvent::of(event)?, service, &[event]), task_reason(world, record))
        }
        TraceEvent::Typed { host, line } => (format!("{}$ {line}", name(host)).into(), None),
        TraceEvent::Note { text } => (format!("# {text}").into(), None),
        TraceEvent::DaemonUp { host } => (t!(event_daemon_up, host = name(host)), None),
        TraceEvent::SwarmStopped { host, error } => (t!(event_swarm_stopped, host = name(host)), Some(error.to_text())),
        TraceEvent::NotStarted { host, text, .. } => {
            (t!(event_swarm_not_started, host = name(host)), Some(text.to_text()))
        }
        TraceEvent::Left { host } => (t!(event_left, host = name(host)), None),
        TraceEvent::Candidate { host, term, is_transfer } => {
            (t!(event_candidate, host = name(host), term), Some(election_reason(*is_transfer)))
        }
        TraceEvent::Elected { host, term } => (t!(event_elected, host = name(host), term), None),
        TraceEvent::Leads { host, term, .. } => (t!(event_leads, host = name(host)), Some(t!(event_log_applied, term))),
        TraceEvent::SteppedDown { host, no_quorum, .. } => (
            t!(event_stepped_down, host = name(host)),
            Some(if *no_quorum { t!(event_no_quorum) } else { t!(event_higher_term) }),
        ),
        TraceEvent::VoteRefused(refused) => return Some(raft_steps::refusal(world, refused)),
        TraceEvent::Overwritten(overwrite) => return Some(raft_steps::overwrite(world, overwrite)),
        TraceEvent::Refused { host, peer, text } => {
            (t!(event_refused, host = name(host), peer = name(peer)), Some(text.to_text()))
        }
        TraceEvent::Certificate { host, role, .. } => {
            (t!(event_certificate, host = name(host), role = role.as_str()), None)
        }
        TraceEvent::Certified { host, role } => (t!(event_certified, host = name(host), role = role.as_str()), None),
        TraceEvent::RootRotation { done: false } => (t!(event_rotation_started), None),
        TraceEvent::RootRotation { done: true } => (t!(event_rotation_completed), None),
        TraceEvent::Reachable { host, .. }
            if record.at == world.now()
                && world.host(*host).manager.as_ref().is_none_or(|manager| !manager.leads()) =>
        {
            return None;
        }
        TraceEvent::Reachable { host, peer, active: true } => {
            (t!(event_reachable, host = name(host), peer = name(peer)), None)
        }
        TraceEvent::Reachable { host, peer, active: false } => {
            (t!(event_unreachable, host = name(host), peer = name(peer)), None)
        }
        TraceEvent::MemberAdded { peer, members, .. } => (t!(event_member_added, peer = name(peer)), quorum(members)),
        TraceEvent::MemberRemoved { peer, members, .. } => {
            (t!(event_member_removed, peer = name(peer)), quorum(members))
        }
        TraceEvent::LeftRaft { host } => {
            (t!(event_manager_stopped, host = name(host)), Some(t!(event_raft_state_deleted)))
        }
        TraceEvent::NewCluster { host } => {
            (t!(event_new_cluster, host = name(host)), Some(t!(event_new_cluster_state)))
        }
        TraceEvent::SnapshotTaken { host, index } => (t!(event_snapshot_taken, host = name(host), index), None),
        TraceEvent::SnapshotSent { host, peer, index } => {
            (t!(event_snapshot_sent, host = name(host), peer = name(peer), index), Some(t!(event_log_compacted)))
        }
        TraceEvent::SnapshotRestored { host, index } => (t!(event_snapshot_restored, host = name(host), index), None),
        TraceEvent::Node { name, joined: true, .. } => (t!(event_node_joined, name), None),
        TraceEvent::Node { name, availability: Some(availability), .. } => {
            (t!(event_node_availability, name, availability), None)
        }
        TraceEvent::Node { name, state, reason, .. } => {
            let message = reason.message();
            let text = match state {
                NodeState::Down => t!(event_node_down, name),
                NodeState::Unknown => t!(event_node_unknown, name),
                NodeState::Ready => t!(event_node_ready, name),
            };
            (text, (!message.is_empty()).then(|| message.to_text()))
        }
        TraceEvent::NodeRemoved { name, .. } => (t!(event_node_removed, name), None),
        TraceEvent::Service { name, created: true, mode, image, .. } => {
            (t!(event_service_created, spec = service_spec(*mode, image), name), None)
        }
        TraceEvent::Service { name, update: Some((_, message)), .. } => {
            (update(name, super::release::traced_state(world, record)?), Some(message.to_text()))
        }
        TraceEvent::Service { name, spec_changed: true, mode, image, .. } => {
            (t!(event_service_updated, spec = service_spec(*mode, image), name), None)
        }
        TraceEvent::ServiceRemoved { name } => (t!(event_service_removed, name), None),
        TraceEvent::Object { name, change: "allocated", detail, .. } if !detail.is_empty() => {
            (t!(event_subnet, detail, name), None)
        }
        TraceEvent::Object { kind: "network", name, change, .. } => (t!(event_network, name, change), None),
        TraceEvent::Object { kind: "secret", name, change, .. } => (t!(event_secret, name, change), None),
        TraceEvent::Object { name, change, .. } => (t!(event_config, name, change), None),
        TraceEvent::ContainerEnded { host, name: container, code, oom, .. } if *code != 0 => (
            t!(event_container_exited, host = name(host), name = without_id(container), code),
            oom.then(|| match world.host(*host).engine.host_oom_killed(container) {
                true => t!(hosts_out_of_memory, host = name(host)),
                false => t!(event_oom),
            }),
        ),
        TraceEvent::ContainerHealth { host, name: container, healthy } => {
            let health = if *healthy { "healthy" } else { "unhealthy" };
            (t!(event_container_health, host = name(host), name = without_id(container), health), None)
        }
        // Faults and commands already appear as the line that was typed.
        TraceEvent::Fault { .. }
        | TraceEvent::Command { .. }
        | TraceEvent::Service { .. }
        | TraceEvent::TaskRemoved { .. }
        | TraceEvent::ContainerStarted { .. }
        | TraceEvent::ContainerEnded { .. }
        | TraceEvent::NodeWanted { .. }
        | TraceEvent::Dropped { .. } => return None,
    };
    Some(Description { text, reason })
}

/// Why a member became a candidate.
pub(crate) fn election_reason(is_transfer: bool) -> Text {
    if is_transfer { t!(event_leadership_transfer) } else { t!(event_election_timeout) }
}

/// Strips the task id from a container name.
fn without_id(container: &str) -> &str {
    container.rsplit_once('.').map_or(container, |(name, _)| name)
}

/// A service's desired state in brief: `3 replicas of nginx`.
pub(crate) fn service_spec(mode: Mode, image: &str) -> Text {
    let image = image.split_once('@').map_or(image, |(name, _)| name);
    match mode {
        Mode::Replicated { replicas } => t!(event_spec_replicated, replicas, image),
        Mode::Global => t!(event_spec_global, image),
        Mode::ReplicatedJob { max_concurrent, total } => t!(event_spec_job, total, image, max_concurrent),
        Mode::GlobalJob => t!(event_spec_global_job, image),
    }
}

fn update(name: &str, state: UpdateState) -> Text {
    match state {
        UpdateState::Updating => t!(event_update_started, name),
        UpdateState::Paused => t!(event_update_paused, name),
        UpdateState::Completed => t!(event_update_completed, name),
        UpdateState::RollbackStarted => t!(event_rollback_started, name),
        UpdateState::RollbackPaused => t!(event_rollback_paused, name),
        UpdateState::RollbackCompleted => t!(event_rollback_completed, name),
    }
}
