//! Traces a symptom to the update or deploy that it began with, and offers to reverse that.
//!
//! An update is blamed only if the service did not have the symptom before it.

use super::context::Context;
use super::finding::{Finding, Severity, shortened};
use super::update;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::observe::why::cause::service_record_for_task;
use crate::shell::quote;
use crate::swarm::api;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::image::{familiar, repository, without_digest};
use crate::swarm::daemon::volumes::is_anonymous_name;
use crate::swarm::object::{Id, PortConfig, Service, Task, TaskState, UpdateState};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, FaultRole};

/// A first failure this long after an update has ended is not blamed on it.
const ONSET: Duration = Duration::from_minutes(5);
/// A service counts as having worked if none of its tasks failed for this long before the update.
const QUIET: Duration = Duration::from_minutes(1);
/// The links from a failed task back to the fault that ended its container.
const INJECTION_LINKS: usize = 4;
/// How many of a service's latest updates are searched for the one that a problem began with.
const MAX_UPDATES: usize = 4;
/// Maximum length of a quoted command.
const MAX_COMMAND: usize = 70;

/// A change of a service's task template or ports, other than `--force`.
pub(super) struct Update<'a> {
    cx: &'a Context<'a>,
    service: &'a Service,
    /// The index of its trace record.
    index: usize,
    old_task: &'a api::TaskSpec,
    old_ports: &'a [PortConfig],
    new_task: &'a api::TaskSpec,
}

/// A task that failed, or that no node would take.
struct Trouble<'a> {
    task: Id,
    error: Option<&'a str>,
}

impl<'a> Update<'a> {
    /// The last change, unless it was a rollback, which is a repair.
    pub(super) fn of(cx: &'a Context<'a>, service: &'a Service) -> Option<Self> {
        Self::latest(cx, service).next().filter(|update| !update.is_rollback())
    }

    /// The update that a slot's failure began with. Later updates may have tried in vain to repair it.
    fn that_broke(cx: &'a Context<'a>, service: &'a Service, slot: &[&Task]) -> Option<Self> {
        let mut updates = Self::latest(cx, service).take_while(|update| !update.is_rollback());
        updates.find(Self::worked_before).filter(|update| update.broke(slot))
    }

    /// The update since which the requests that go to a container's `port` find no server.
    pub(super) fn that_closed(cx: &'a Context<'a>, service: &'a Service, port: u16) -> Option<Self> {
        Self::latest(cx, service).find(|update| update.listened_before(port)).filter(Self::worked_before)
    }

    /// The latest changes, newest first.
    fn latest(cx: &'a Context<'a>, service: &'a Service) -> impl Iterator<Item = Self> {
        let last = Self::before(cx, service, cx.history.records.len());
        std::iter::successors(last, |later| Self::before(cx, service, later.index)).take(MAX_UPDATES)
    }

    /// The last change before the record at `end`.
    fn before(cx: &'a Context<'a>, service: &'a Service, end: usize) -> Option<Self> {
        let history = &cx.history;
        let mut index = history.last_spec_change(end, service.name())?;
        loop {
            let TraceEvent::Service { task, ports, created: false, .. } = history.event_at(index) else { return None };
            let before = history.last_spec_change(index, service.name())?;
            let TraceEvent::Service { task: old_task, ports: old_ports, .. } = history.event_at(before) else {
                return None;
            };
            if !update::is_same_spec(task, old_task) || ports != old_ports {
                return Some(Self { cx, service, index, old_task, old_ports, new_task: task });
            }
            index = before;
        }
    }

    fn is_rollback(&self) -> bool {
        self.cx.history.is_rollback(self.index)
    }

    /// Whether the task of a record was created from this spec.
    fn has_spec(&self, index: usize, spec: &api::TaskSpec) -> bool {
        let TraceEvent::Task { id, .. } = self.cx.history.event_at(index) else { return false };
        matches!(service_record_for_task(&self.cx.history, index, *id), Some(TraceEvent::Service { task, .. })
            if update::is_same_spec(task, spec))
    }

    fn trouble_at(&self, index: usize, spec: &api::TaskSpec) -> Option<Trouble<'a>> {
        let TraceEvent::Task { id, service, state, desired, err, .. } = self.cx.history.event_at(index) else {
            return None;
        };
        let is_trouble = match state {
            TaskState::Failed | TaskState::Rejected => true,
            TaskState::Complete => !self.service.spec.mode.is_job(),
            TaskState::Pending => err.is_some(),
            _ => false,
        };
        (is_trouble && service == self.service.name() && *desired <= TaskState::Complete && self.has_spec(index, spec))
            .then_some(Trouble { task: *id, error: err.as_deref() })
    }

    /// Whether the earlier spec had a running task, and none had failed by itself since or shortly before the update.
    fn worked_before(&self) -> bool {
        let history = &self.cx.history;
        let name = self.service.name();
        let is_start = |index: &usize| {
            matches!(history.event_at(*index), TraceEvent::Task { service, state, desired, .. }
                if service == name && *state == TaskState::Running && *desired == TaskState::Running)
                && self.has_spec(*index, self.old_task)
        };
        let Some(started) = (0..self.index).rfind(is_start) else { return false };
        let is_recent = |index: &usize| history.records[self.index].at - history.records[*index].at < QUIET;
        let is_crash = |link: usize| matches!(history.fault(link), Some(Fault::Crash { .. } | Fault::Unhealthy { .. }));
        let is_injected = |index: usize| history.chain(index).into_iter().take(INJECTION_LINKS).any(is_crash);
        let mut suspects = (0..self.index).filter(|index| *index > started || is_recent(index));
        !suspects.any(|index| self.trouble_at(index, self.old_task).is_some() && !is_injected(index))
    }

    /// Whether a record is a fault or a change of a node, which is another possible cause.
    fn is_disturbance(&self, index: usize) -> bool {
        let history = &self.cx.history;
        history.fault_role(index).is_some_and(|role| role != FaultRole::Repair)
            || matches!(
                history.event_at(index),
                TraceEvent::Node { availability: Some("drain" | "pause"), .. } | TraceEvent::NodeWanted { .. }
            )
    }

    /// Whether a slot still has the trouble that first followed the update, with no other event in between.
    fn broke(&self, slot: &[&Task]) -> bool {
        let history = &self.cx.history;
        let mut later = self.index..history.records.len();
        let Some((first, trouble)) = later.find_map(|index| Some((index, self.trouble_at(index, self.new_task)?)))
        else {
            return false;
        };
        let is_completion = |index: &usize| {
            matches!(history.event_at(*index), TraceEvent::Service { name, update: Some((UpdateState::Completed, _)), .. }
                if name == self.service.name())
        };
        let ended = (self.index..first).rfind(is_completion).map(|index| history.records[index].at);
        let is_same = |task: &&Task| {
            let is_alike = task.id == trouble.task || task.status.err.as_deref() == trouble.error;
            is_alike && update::is_same_spec(&task.spec.api, &self.service.spec.task.api)
        };
        ended.is_none_or(|ended| history.records[first].at - ended < ONSET)
            && !(self.index..first).any(|index| self.is_disturbance(index))
            && slot.iter().rev().take(2).any(is_same)
    }

    /// Whether the requests that now go to a container's `port` found a server before the update.
    fn listened_before(&self, port: u16) -> bool {
        let published = self.service.spec.task.ports.iter().find(|config| config.target == port);
        let old_port = match published {
            Some(new) => self.old_ports.iter().find(|old| old.published == new.published).map(|old| old.target),
            None => Some(port),
        };
        let Some(old_port) = old_port else { return false };
        let old = &self.old_task.container_spec;
        let new = &self.service.spec.task.api.container_spec;
        let is_same_server = (&old.image, &old.command, &old.args, &old.configs, &old.mounts)
            == (&new.image, &new.command, &new.args, &new.configs, &new.mounts);
        if is_same_server && old_port == port {
            return false;
        }
        let old_tasks = self.cx.tasks(self.service).filter(|task| update::is_same_spec(&task.spec.api, self.old_task));
        match old_tasks.filter_map(|task| self.cx.container_of(task)).find(|it| it.started_at.is_some()) {
            Some(old) => super::ports::declared(old).contains(&old_port) && !old.is_loopback_only(old_port),
            None => self.cx.world.env.catalogue.behaviour(&old.image).listen.contains(&old_port),
        }
    }

    /// Whether the update took the service off a network of its peer.
    pub(super) fn disconnected_from(&self, peer: &Service) -> bool {
        let has = |spec: &api::TaskSpec, network: &str| spec.networks.iter().any(|each| each.target == network);
        self.old_task
            .networks
            .iter()
            .any(|old| has(&peer.spec.task.api, &old.target) && !has(&self.service.spec.task.api, &old.target))
    }

    /// Whether the service published a port before the update.
    pub(super) fn had_published(&self, port: u16) -> bool {
        self.old_ports.iter().any(|old| old.published == port)
    }

    pub(super) fn changed_image(&self) -> bool {
        image_name(self.old_task) != image_name(self.new_task)
    }

    fn is_deploy(&self) -> bool {
        typed_line(self.cx, self.index).is_some_and(|line| line.contains("stack deploy"))
    }

    /// Names the update before a finding's cause.
    pub(super) fn name_in(&self, finding: Finding) -> Finding {
        let service = self.service.name();
        let deploy = self.is_deploy();
        let change = if self.changed_image() {
            let old = image_name(self.old_task);
            t!(change_image, service, old, new = image_name(self.new_task), deploy)
        } else {
            t!(change_spec, service, deploy)
        };
        began_with(self.cx, finding, self.index, change)
    }

    /// Names the update, and advises reversing it. The rule's own repair becomes the alternative.
    pub(super) fn blame(&self, finding: Finding) -> Finding {
        let finding = self.name_in(finding);
        if self.may_have_migrated_data() {
            return finding.fact(t!(evidence_downgrade, service = self.service.name()));
        }
        let Some((advice, command)) = self.reversal() else { return finding.fact(t!(evidence_no_rollback)) };
        if finding.command.as_ref() == Some(&command) {
            return finding;
        }
        let file = self.is_deploy().then(|| t!(next_correct_stack_file));
        finding.reversed_by(Text::join(file.into_iter().chain([advice]), " "), command)
    }

    /// Whether another version of a data store has started on data that it keeps.
    fn may_have_migrated_data(&self) -> bool {
        let has_opened = |container: &Container| {
            let is_kept = |mount: &api::MountRequest| !mount.read_only && !is_anonymous_name(&mount.source);
            container.keeps_data()
                && container.started_at.is_some()
                && container.spec().image != self.old_task.container_spec.image
                && container.mounts.iter().any(is_kept)
        };
        let old_image = &self.old_task.container_spec.image;
        let is_same_server = repository(old_image) == repository(&self.service.spec.task.image);
        self.changed_image()
            && (is_same_server || self.cx.world.env.catalogue.contents(old_image).server.stateful)
            && self.cx.tasks(self.service).filter_map(|task| self.cx.container_of(task)).any(has_opened)
    }

    /// Swarm keeps one earlier spec, so any later change, even of the scale, rules a rollback out.
    fn reversal(&self) -> Option<(Text, String)> {
        let Self { cx, service, .. } = *self;
        let state = cx.state?;
        let previous = &service.previous_spec.as_ref()?.task;
        let is_complete = previous.uses.networks.iter().all(|key| state.networks.get(*key).is_some())
            && previous.uses.files.iter().all(|key| state.files.get(*key).is_some());
        if is_complete && *previous.api == *self.old_task && *previous.ports == *self.old_ports {
            return Some((t!(next_rollback), cx.manager(&format!("docker service rollback -d {}", service.name()))?));
        }
        let mut restored = self.new_task.clone();
        restored.container_spec.image.clone_from(&self.old_task.container_spec.image);
        if restored.container_spec != self.old_task.container_spec || !self.changed_image() {
            return None;
        }
        Some((t!(next_restore_image), cx.update(service, &format!("--image {}", quote(&image_name(self.old_task))))?))
    }
}

fn image_name(spec: &api::TaskSpec) -> String {
    familiar(without_digest(&spec.container_spec.image)).to_string()
}

/// The command that led to a record.
fn typed_line<'a>(cx: &Context<'a>, index: usize) -> Option<&'a str> {
    match cx.history.event_at(cx.history.originating_command(index)?) {
        TraceEvent::Command { line, .. } | TraceEvent::Typed { line, .. } => Some(line),
        _ => None,
    }
}

/// Names a change before a finding's cause, with the command of its record as evidence.
pub(super) fn began_with(cx: &Context<'_>, finding: Finding, index: usize, change: Text) -> Finding {
    let time = cx.history.records[index].at;
    let typed = typed_line(cx, index).map(|line| t!(evidence_change, time, command = shortened(line, MAX_COMMAND)));
    Finding { change: Some(change), ..finding }.fact(typed)
}

/// Adds the change that a slot's failure began with, if there is one.
pub(super) fn of_slot(cx: &Context<'_>, service: &Service, slot: &[&Task], finding: Finding) -> Finding {
    let host = slot.last().and_then(|task| cx.host_of(task));
    let is_cut_off = host.is_some_and(|host| super::node::out_of_contact(cx, host).is_some());
    if finding.severity != Severity::Error || finding.change.is_some() || is_cut_off {
        return finding;
    }
    match (Update::that_broke(cx, service, slot), slot) {
        // The new spec is sound, and only the order of the update blocks it.
        (Some(update), _) if finding.is("cause_pending_start_first") => update.name_in(finding),
        (Some(update), _) => update.blame(finding),
        (None, [.., old, new]) if new.node.is_none() => super::eviction::blame(cx, old, finding),
        (None, _) => finding,
    }
}

/// Adds the update that took one of two services off the network that they shared.
pub(super) fn of_networks(cx: &Context<'_>, client: Option<&Service>, peer: &Service, finding: Finding) -> Finding {
    let Some(client) = client else { return finding };
    let left = |service, other| Update::of(cx, service).filter(|update| update.disconnected_from(other));
    match left(client, peer).or_else(|| left(peer, client)) {
        Some(update) => update.blame(finding),
        None => finding,
    }
}
