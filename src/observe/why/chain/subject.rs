//! Resolves the subject of `why` and builds the headline of its explanation.
//!
//! Docker names a task by its slot, or by its node's id if the slot is 0 (global services and jobs, and the first slot
//! of a replicated job). Node names are accepted too. Output uses the names that `docker service ps` shows
//! (control-plane.md §2.5, cli.md).

use super::is_unassigned_start_request;
use super::services::{replicas, rollout};
use super::tasks::pending;
use super::unknown::unknown_subject_error;
use crate::engine::{Duration, Time};
use crate::i18n::{Text, ToText, t};
use crate::observe::why::base::explanation::{Explanation, Line, error_suffix, on_node, state_name};
use crate::observe::why::base::history::History;
use crate::observe::words::docker_name;
use crate::observe::{Task, View, WorldView};
use crate::swarm::object::{Id, Service, TaskState, UpdateState};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;

/// The subject of a `why` query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::observe::why) enum Subject {
    /// The tasks of one slot or, for a global service, of one node.
    Task {
        service: String,
        slot: u32,
        node: Option<String>,
    },
    Service(String),
    Node(String),
    Leader,
}

impl Subject {
    pub(in crate::observe::why) fn find(history: &History<'_>, name: &str) -> Result<Self, Text> {
        if name == "leader" {
            return Ok(Self::Leader);
        }
        let (world, records) = (history.world, &history.records);
        if world.host_named(name).is_some() {
            return Ok(Self::Node(name.to_owned()));
        }
        let services = history.services();
        if services.iter().any(|service| service == name) {
            return Ok(Self::Service(name.to_owned()));
        }
        if let Some(task) = records.iter().rev().find_map(|record| Self::task_matching(world, &record.what, name)) {
            return Ok(task);
        }
        if let Some(task) = Self::absent_global_task(world, name) {
            return Ok(task);
        }
        let has_id = |id: &str| name.len() >= 4 && id.starts_with(name);
        let by_id = |event: &TraceEvent| matches!(event, TraceEvent::Task { id, .. } if has_id(&id.text()));
        if let Some(task) = records.iter().rev().find(|record| by_id(&record.what)) {
            return Self::of_task(&task.what).ok_or_else(|| unknown_subject_error(history, name));
        }
        if let Some(manager) = WorldView(world).leader().map(|(_, manager)| manager) {
            if let Some(service) = manager.state.services.values().find(|service| has_id(&service.id.text())) {
                return Ok(Self::Service(service.name().to_string()));
            }
            if let Some(node) = manager.state.nodes.values().find(|node| has_id(&node.id.text())) {
                return Ok(Self::Node(world.env.name(node.host).to_string()));
            }
        }
        Err(unknown_subject_error(history, name))
    }

    /// The record's task, if `name` refers to it as `web.1`, `agent.w1` or `agent.NODE-ID`, optionally followed by the
    /// task id.
    fn task_matching(world: &World, event: &TraceEvent, name: &str) -> Option<Self> {
        let TraceEvent::Task { service, slot, id, node, .. } = event else { return None };
        let rest = name.strip_prefix(&**service)?.strip_prefix('.')?;
        let rest = rest.split_once('.').map_or(rest, |(first, suffix)| if suffix == id.text() { first } else { rest });
        let task = Self::of_task(event)?;
        let numbered = matches!(task, Self::Task { node: None, .. });
        let by_node = |node: &str| {
            let id = docker_node_id(world, node);
            rest == node || id.is_some_and(|id| id == rest || (rest.len() >= 4 && id.starts_with(rest)))
        };
        // Docker shows an unassigned task in slot 0 as `SERVICE.`.
        let unplaced = *slot == 0 && node.is_none() && rest.is_empty();
        let matches = unplaced
            || (numbered && rest == slot.to_string())
            || ((*slot == 0 || !numbered) && node.as_deref().is_some_and(by_node));
        matches.then_some(task)
    }

    /// Resolves a name such as `agent.w3` for a node that has no task of that global service.
    fn absent_global_task(world: &World, name: &str) -> Option<Self> {
        let (_, manager) = WorldView(world).leader()?;
        let by_node = |service: &&std::sync::Arc<Service>| service.spec.mode.is_by_node();
        manager.state.services.values().filter(by_node).find_map(|service| {
            let rest = name.strip_prefix(&**service.name())?.strip_prefix('.')?;
            let node = manager.state.nodes.values().find(|node| {
                let id = node.id.text();
                **world.env.name(node.host) == *rest || (rest.len() >= 4 && id.starts_with(rest))
            })?;
            let node = Some(world.env.name(node.host).to_string());
            Some(Self::Task { service: service.name().to_string(), slot: 0, node })
        })
    }

    pub(super) fn of_task(event: &TraceEvent) -> Option<Self> {
        let TraceEvent::Task { service, slot, by_node, node, .. } = event else { return None };
        let node = node.as_deref().filter(|_| *by_node).map(str::to_owned);
        Some(Self::Task { service: service.to_string(), slot: *slot, node })
    }

    /// The name without any ids.
    pub(super) fn plain_name(&self) -> String {
        match self {
            Self::Task { service, node: Some(node), .. } => format!("{service}.{node}"),
            Self::Task { service, slot, .. } => format!("{service}.{slot}"),
            Self::Service(name) | Self::Node(name) => name.clone(),
            Self::Leader => "leader".into(),
        }
    }

    /// The name as Docker shows it.
    pub(in crate::observe::why) fn name(&self, world: &World) -> String {
        match self {
            Self::Task { service, node: Some(node), .. } => docker_name(world, service, 0, Some(node)),
            _ => self.plain_name(),
        }
    }

    /// The record from which the subject's causal chain starts.
    pub(in crate::observe::why) fn newest(&self, history: &History<'_>) -> Option<usize> {
        if let Some(record) = self.node_record(history).or_else(|| self.service_removal(history)) {
            return Some(record);
        }
        if *self == Self::Leader && WorldView(history.world).leader().is_none() {
            return history.cause_of_no_leader();
        }
        if let Some(ended) = self.unreported_exit(history).or_else(|| self.node_lost(history)) {
            return Some(ended);
        }
        let newest = self.current(history.world).and_then(|current| {
            let of_task = |event: &TraceEvent| matches!(event, TraceEvent::Task { id, .. } if id.text() == *current.id);
            history.newest(|event| of_task(event) && !is_unassigned_start_request(event))
        });
        // The slot's newest record may belong to an older task.
        let last = || {
            let task_id = self.representative_task(history)?;
            let of_task = |event: &TraceEvent| matches!(event, TraceEvent::Task { id, .. } if *id == task_id);
            history.newest(|event| of_task(event) && !is_unassigned_start_request(event))
        };
        newest
            .or_else(last)
            .or_else(|| self.halted_update(history))
            .or_else(|| self.first_missing_task(history))
            .or_else(|| self.latest_service_record(history))
            .or_else(|| history.newest(|event| self.concerns(history.world, event)))
    }

    /// The removal record of a service that has not been recreated.
    fn service_removal(&self, history: &History<'_>) -> Option<usize> {
        let Self::Service(service) = self else { return None };
        let newest = history.newest(|event| match event {
            TraceEvent::ServiceRemoved { name } | TraceEvent::Service { name, .. } => **name == **service,
            _ => false,
        })?;
        matches!(history.event_at(newest), TraceEvent::ServiceRemoved { .. }).then_some(newest)
    }

    /// For a task that is reported as live, a container exit that has not been reported to the managers.
    pub(super) fn unreported_exit(&self, history: &History<'_>) -> Option<usize> {
        let Self::Task { .. } = self else { return None };
        // The slot's newest record may belong to an older task.
        let current = self.current(history.world).map(|task| task.id);
        let is_task = |event: &TraceEvent| match (event, &current) {
            (TraceEvent::Task { id, .. }, Some(current)) => id.text() == **current,
            _ => Self::of_task(event).as_ref() == Some(self),
        };
        let newest = history.newest(is_task)?;
        let TraceEvent::Task { id, state, .. } = history.event_at(newest) else { return None };
        let is_deleted = WorldView(history.world)
            .leader()
            .is_some_and(|(_, manager)| !manager.state.tasks.values().any(|task| task.id == *id));
        if state.is_terminal() || is_deleted { None } else { history.container_end(*id) }
    }

    /// For a task that cannot start because its node is unreachable or ineligible, the record that made the node so.
    fn node_lost(&self, history: &History<'_>) -> Option<usize> {
        let current = self.current(history.world)?;
        if matches!(&*current.state, "assigned" | "accepted" | "preparing" | "ready" | "starting")
            && let Some(host) = history.world.host_named(&current.node)
            && let Some(fault) = history.cut_off(history.records.len(), host, Time::MAX)
        {
            return Some(fault);
        }
        let (_, manager) = WorldView(history.world).leader()?;
        let task = manager.state.tasks.values().find(|task| task.id.text() == *current.id)?;
        let waits = manager.leader.as_ref()?.waits(task.key)?;
        let is_replaced = waits.replaced && !task.status.state.is_terminal();
        is_replaced.then(|| history.node_became_ineligible(history.records.len(), &current.node)).flatten()
    }

    /// The newest record among a service's missing tasks.
    fn first_missing_task(&self, history: &History<'_>) -> Option<usize> {
        let Self::Service(name) = self else { return None };
        history.missing_task_records(name).first().copied()
    }

    /// The newest relevant record of a service that has all its tasks. Past scheduling errors are superseded.
    fn latest_service_record(&self, history: &History<'_>) -> Option<usize> {
        let Self::Service(service) = self else { return None };
        // A global task was created because a node joined or returned.
        let created_for_node = |index: usize| {
            matches!(history.event_at(index), TraceEvent::Task { service: other, from: None, why: ChangeReason::FillNode, .. } if **other == **service)
                && history
                    .cause(index)
                    .is_some_and(|cause| !matches!(history.event_at(cause), TraceEvent::Service { .. }))
        };
        let was_delayed = |index: usize| {
            matches!(history.event_at(index), TraceEvent::Task { service: other, .. } if **other == **service)
                && (history.pending_span(index).is_some() || history.addresses_freed(index).is_some())
        };
        // Date a requested shutdown by the request, however late its completion was reported.
        let since = |index: usize| match history.event_at(index) {
            TraceEvent::Task { task, state, from: Some((_, was_desired)), .. }
                if state.is_terminal() && *was_desired > TaskState::Complete =>
            {
                let is_shutdown = |at: &usize| matches!(history.event_at(*at), TraceEvent::Task { task: other, desired, .. } if other == task && *desired > TaskState::Complete);
                (history.creation_or_start(index, *task)..index).find(is_shutdown).unwrap_or(index)
            }
            _ => index,
        };
        let mut newest: Option<(usize, usize)> = None;
        for index in (0..history.records.len()).rev() {
            if newest.is_some_and(|(since, _)| index < since) {
                break;
            }
            if self.concerns(history.world, history.event_at(index)) || created_for_node(index) || was_delayed(index) {
                newest = newest.max(Some((since(index), index)));
            }
        }
        let newest = newest?.1;
        match history.event_at(newest) {
            TraceEvent::Task { task, state, err, .. }
                if !state.is_terminal()
                    && (err.is_some()
                        || *state == TaskState::Assigned
                        || history.addresses_freed(newest).is_some()) =>
            {
                history.newest(|event| matches!(event, TraceEvent::Task { task: other, .. } if other == task))
            }
            _ => Some(newest),
        }
    }

    /// For a node, the record that marked it as not ready, removed or rejoined, or else a fault that the managers have
    /// not detected yet.
    fn node_record(&self, history: &History<'_>) -> Option<usize> {
        let Self::Node(node) = self else { return None };
        if let Some(lost) = history.down_record(history.records.len(), node) {
            return Some(lost);
        }
        if let Some(removed) = history.removal_record(history.records.len(), node) {
            return Some(removed);
        }
        if let Some(joined) = history.joined_again(node) {
            return Some(joined);
        }
        let newest = history.newest(|event| self.concerns(history.world, event))?;
        let host = history.world.host_named(node)?;
        let nodes = WorldView(history.world).nodes();
        let stored = nodes.as_ref().and_then(|nodes| nodes.iter().rfind(|other| *other.name == **node));
        let is_ready = stored.is_some_and(|node| *node.status == *"ready");
        let Some(fault) = history.cut_off(history.records.len(), host, Time::MAX) else {
            return stored
                .filter(|_| !is_ready)
                .and_then(|_| history.cut_off_under_previous_leader(history.records.len(), host));
        };
        // A fault that has not made the node go down within a minute lets enough heartbeats through.
        let is_new = history.world.now() - history.records[fault].at < Duration::from_minutes(1);
        (fault > newest && (is_new || !is_ready)).then_some(fault)
    }

    /// The task that is currently desired in this slot or on this node.
    pub(super) fn current(&self, world: &World) -> Option<Task> {
        let Self::Task { service, slot, node } = self else { return None };
        let tasks = WorldView(world).tasks()?;
        let is_current = |task: &&Task| {
            *task.service == **service
                && task.slot == u64::from(*slot)
                && node.as_deref().is_none_or(|node| *task.node == *node)
                && matches!(&*task.desired, "running" | "ready" | "complete")
        };
        tasks.iter().rfind(is_current).cloned()
    }

    /// The task that represents this slot or node: the desired one, else one that outlives its service, else the
    /// newest.
    pub(super) fn representative_task(&self, history: &History<'_>) -> Option<Id> {
        let Self::Task { .. } = self else { return None };
        let index = match (self.current(history.world), self.surviving_container(history)) {
            (Some(current), _) => {
                history.newest(|event| matches!(event, TraceEvent::Task { id, .. } if id.text() == *current.id))
            }
            (None, Some((id, _))) => return Some(id),
            (None, None) => history.newest(|event| {
                matches!(event, TraceEvent::Task { from: None, .. }) && Self::of_task(event).as_ref() == Some(self)
            }),
        };
        match history.event_at(index?) {
            TraceEvent::Task { id, .. } => Some(*id),
            _ => None,
        }
    }

    /// The record of a service's paused or rolled-back update, which takes precedence over other activity.
    fn halted_update(&self, history: &History<'_>) -> Option<usize> {
        let Self::Service(service) = self else { return None };
        let newest = history.newest(|event| match event {
            TraceEvent::Service { name, update, spec_changed, .. } => {
                **name == **service && (update.is_some() || *spec_changed)
            }
            TraceEvent::ServiceRemoved { name } => **name == **service,
            _ => false,
        })?;
        let state = history.update_state(newest)?;
        let later_failure = || {
            history.records[newest..].iter().any(|record| match &record.what {
                TraceEvent::Task { service: other, err, from, why, .. } => {
                    **other == **service && (err.is_some() || is_replacement(from.as_ref(), why))
                }
                _ => false,
            })
        };
        match state {
            UpdateState::Paused | UpdateState::RollbackPaused | UpdateState::RollbackStarted => Some(newest),
            UpdateState::RollbackCompleted => (!later_failure()).then_some(newest),
            UpdateState::Updating | UpdateState::Completed => None,
        }
    }

    /// Whether the subject is a host that is in no swarm.
    pub(super) fn is_outside_swarm(&self, world: &World) -> bool {
        let Self::Node(node) = self else { return false };
        world.host_named(node).is_some_and(|host| world.host(host).disk.node.is_none())
    }

    /// The subject's state, as reported by the leader.
    pub(in crate::observe::why) fn headline(&self, history: &History<'_>) -> Explanation {
        let world = history.world;
        let view = WorldView(world);
        let name = self.name(world);
        let unknown = || Explanation::from(t!(why_state_unavailable, name));
        match self {
            Self::Task { service, .. } => {
                let mut text = match view.tasks() {
                    None => unknown(),
                    Some(_) => self
                        .slot_status(history, &name)
                        .unwrap_or_else(|| self.explain_removal(history, service, &name)),
                };
                // The note on a lost node already gives the container's actual state.
                let is_lost = self
                    .listed_task(history)
                    .is_some_and(|task| pending::unreachable_node_notes(world, &task).is_some());
                if self.unreported_exit(history).is_some() && !is_lost {
                    text.detail(t!(why_exit_unreported));
                }
                text
            }
            Self::Service(service) => {
                let Some(services) = view.services() else { return unknown() };
                match services.iter().any(|other| *other.name == **service) {
                    true => replicas::service_summary(history, service),
                    false => self.explain_removal(history, service, &name),
                }
            }
            Self::Node(_) => {
                let Some(nodes) = view.nodes() else {
                    return if self.is_outside_swarm(world) {
                        t!(why_not_in_swarm, node = name).into()
                    } else {
                        unknown()
                    };
                };
                // A host that left and rejoined has several nodes, newest first.
                let older = nodes.iter().filter(|node| *node.name == *name).skip(1);
                let Some(node) = nodes.iter().find(|node| *node.name == *name) else {
                    return t!(why_not_a_member, node = name).into();
                };
                let role = t!(why_role, role = node.role);
                let role = match (&*node.reachability, &*node.role, &*node.status) {
                    // Promoted, but not a Raft member yet.
                    ("", "manager", "ready") => t!(why_role_promoting),
                    ("", "manager", _) => t!(why_role_promotion_pending),
                    ("", ..) => role,
                    (reachability, ..) => t!(why_with_reason, text = role, reason = state_name(reachability)),
                };
                let (state, mode) = (state_name(&node.status), &node.availability);
                let status = t!(why_node_status, node = name, state, mode, availability = state_name(mode), role);
                let mut out = Explanation::from(status);
                for node in older {
                    let (id, state) = (&node.id, state_name(&node.status));
                    out.detail(match &*node.role {
                        "manager" => t!(why_duplicate_manager, id, state),
                        _ => t!(why_duplicate_node, id, state),
                    });
                    if &*node.status == "ready" {
                        out.detail(t!(why_remove_when_down));
                    }
                }
                out
            }
            Self::Leader => {
                let raft = view.raft();
                Explanation::from(if raft.leader.is_empty() {
                    t!(why_no_leader)
                } else if world.followers(&world.raft_members()).is_empty() {
                    t!(why_stale_leader, node = raft.leader)
                } else {
                    t!(why_leader, node = raft.leader)
                })
            }
        }
    }

    /// The slot's desired task, or else its newest one.
    fn listed_task(&self, history: &History<'_>) -> Option<Task> {
        let Self::Task { service, slot, node } = self else { return None };
        let (world, view) = (history.world, WorldView(history.world));
        let services = view.services()?;
        let service_exists = services.iter().any(|other| *other.name == **service);
        let tasks = view.tasks()?;
        let is_match = |task: &&Task| {
            *task.service == **service
                && task.slot == u64::from(*slot)
                && node.as_deref().is_none_or(|node| *task.node == *node)
        };
        let task = self.current(world).or_else(|| tasks.iter().rfind(is_match).cloned())?;
        // A later task of the slot may already have been deleted by a scale-down.
        let is_newest = self.representative_task(history).is_none_or(|id| id.text() == *task.id);
        if !service_exists || (!is_newest && self.was_scaled_away(history, history.records.len())) {
            return None;
        }
        Some(task)
    }

    /// The state of the slot's task, and what it is waiting for.
    fn slot_status(&self, history: &History<'_>, name: &str) -> Option<Explanation> {
        let task = self.listed_task(history)?;
        let label = match (task.slot, task.node.is_empty()) {
            (0, false) => t!(why_task_named_by_node, task = task.name, node = task.node),
            (0, true) => t!(why_unnamed_task, service = task.service),
            _ => name.to_text(),
        };
        let (on, error) = (on_node(Some(&task.node).filter(|node| !node.is_empty())), error_suffix(&task.error));
        let desired = match &*task.desired {
            "shutdown" => t!(why_desired_shutdown),
            "remove" => t!(why_desired_remove),
            other => state_name(other),
        };
        let mut out =
            Explanation::from(t!(why_task_status, task = label, state = state_name(&task.state), on, desired, error));
        out.extend(pending::task_notes(history, &task).into_iter().map(Line::Note));
        Some(out)
    }

    /// Whether this is a task of a global service that an update skipped because its node is paused.
    pub(super) fn is_skipped_by_update(&self, world: &World) -> bool {
        let skipped = || {
            let (current, state) = (self.current(world)?, &WorldView(world).leader()?.1.state);
            let task = state.tasks.values().find(|task| task.id.text() == *current.id)?;
            rollout::skipped_task_note(world, task, state.services.get(task.service)?)
        };
        skipped().is_some()
    }

    /// Whether a record concerns this node's Raft membership or role.
    pub(super) fn concerns_role(&self, world: &World, event: &TraceEvent) -> bool {
        let Self::Node(node) = self else { return false };
        match event {
            TraceEvent::Certified { host, .. } | TraceEvent::LeftRaft { host } | TraceEvent::NewCluster { host } => {
                **world.env.name(*host) == **node
            }
            TraceEvent::MemberAdded { peer, .. } | TraceEvent::MemberRemoved { peer, .. } => {
                **world.env.name(*peer) == **node
            }
            _ => false,
        }
    }

    /// For a manager that the leader cannot reach, the record that explains why.
    pub(super) fn unreachable_record(&self, history: &History<'_>) -> Option<usize> {
        let Self::Node(node) = self else { return None };
        let (leader, _) = WorldView(history.world).leader()?;
        let manager = history.world.host_named(node)?;
        if !history.managers_at(history.records.len()).contains(&manager) {
            return None;
        }
        let newest = history.newest(|event| match event {
            TraceEvent::Reachable { host, peer, .. } => *host == leader && **history.world.env.name(*peer) == **node,
            _ => false,
        })?;
        let lost = matches!(history.event_at(newest), TraceEvent::Reachable { active: false, .. }).then_some(newest)?;
        // The original fault may be repaired while its swarm is still stopped.
        Some(history.swarm_ended(history.records.len(), manager).filter(|ended| *ended > lost).unwrap_or(lost))
    }

    /// Whether the subject is one of the swarm's initial managers.
    pub(super) fn is_initial_manager(&self, history: &History<'_>) -> bool {
        let Self::Node(node) = self else { return false };
        let Some(host) = history.world.host_named(node) else { return false };
        let reachable_record = history.newest(|event| matches!(event, TraceEvent::Reachable { .. }));
        reachable_record.is_some() && history.managers_at(history.records.len()).contains(&host)
    }

    pub(super) fn concerns(&self, world: &World, event: &TraceEvent) -> bool {
        match (self, event) {
            (Self::Task { .. }, TraceEvent::Task { .. }) => Self::of_task(event).as_ref() == Some(self),
            (Self::Service(service), TraceEvent::Service { name, .. } | TraceEvent::ServiceRemoved { name }) => {
                **name == **service
            }
            (Self::Service(service), TraceEvent::Task { service: other, state, err, from, why, .. }) => {
                let lost =
                    matches!(why, ChangeReason::NodeInvalid(_) | ChangeReason::NodeUnfit | ChangeReason::NonCompliant);
                let is_notable = state.is_terminal() || err.is_some() || lost || is_replacement(from.as_ref(), why);
                **other == **service && is_notable
            }
            (Self::Node(node), TraceEvent::Node { name, .. }) => **name == **node,
            (Self::Node(node), TraceEvent::NodeRemoved { name, .. }) => **name == **node,
            (
                Self::Node(node),
                TraceEvent::DaemonUp { host } | TraceEvent::SwarmStopped { host, .. } | TraceEvent::Left { host },
            ) => **world.env.name(*host) == **node,
            // The old leader may step down after the new one is elected.
            (Self::Leader, TraceEvent::Leads { host, .. }) => {
                WorldView(world).leader().is_none_or(|(leader, _)| leader == *host)
            }
            (Self::Leader, TraceEvent::SteppedDown { .. }) => WorldView(world).leader().is_none(),
            _ => false,
        }
    }
}

/// Whether a record creates a replacement for a task that ended or lost its node.
fn is_replacement(from: Option<&(TaskState, TaskState)>, why: &ChangeReason) -> bool {
    from.is_none() && matches!(why, ChangeReason::Restart(_) | ChangeReason::NodeInvalid(_))
}

/// The id by which Docker names this node in task names, if known.
fn docker_node_id(world: &World, node: &str) -> Option<String> {
    docker_name(world, "", 0, Some(node)).strip_prefix('.').map(str::to_owned)
}
