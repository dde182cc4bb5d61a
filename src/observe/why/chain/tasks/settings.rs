//! Traces a failure to the service setting that causes it, and to the command that set it. That command may be older than the
//! one that created the task.

use crate::i18n::{Text, t};
use crate::observe::why::base::explanation::Explanation;
use crate::observe::why::base::history::History;
use crate::swarm::api;
use crate::swarm::api::ErrorCause;
use crate::swarm::object::{TaskError, TaskState, UpdateState};
use crate::swarm::scheduler::Filter;
use crate::swarm::world::record::TraceEvent;

/// A group of settings in a service spec.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SpecSetting {
    /// The image, command and arguments.
    Program,
    /// The health check, and the program that it checks.
    Health,
    /// Resource reservations.
    Reservation,
    /// Placement constraints.
    Constraint,
    /// Published ports.
    Port,
    /// The limit of replicas per node.
    MaxReplicas,
    /// Mounts.
    Mount,
    /// Resource limits and options.
    Resources,
}

impl SpecSetting {
    /// The settings named in a pending task's scheduler error.
    fn from_scheduler_error(error: &TaskError) -> impl Iterator<Item = SpecSetting> {
        let settings = [
            (Filter::Resource, SpecSetting::Reservation),
            (Filter::Constraint, SpecSetting::Constraint),
            (Filter::HostPort, SpecSetting::Port),
            (Filter::MaxReplicas, SpecSetting::MaxReplicas),
        ];
        settings.into_iter().filter(|(filter, _)| error.cause().is_rejection_by(*filter)).map(|(_, setting)| setting)
    }

    /// The setting behind an error in creating or starting a container, or `None` if the spec is not at fault.
    fn from_container_error(state: TaskState, cause: &ErrorCause) -> Option<SpecSetting> {
        match cause {
            ErrorCause::Mount(_) => Some(SpecSetting::Mount),
            ErrorCause::InvalidLimits => Some(SpecSetting::Resources),
            ErrorCause::PortAllocated(_) | ErrorCause::PortInUse(_) => Some(SpecSetting::Port),
            ErrorCause::Exited { .. } | ErrorCause::ContainerRemoved | ErrorCause::File(_) => None,
            // A task is Rejected before its container exists, and Failed if that does not start.
            _ => (state == TaskState::Failed).then_some(SpecSetting::Program),
        }
    }

    fn label(self) -> Text {
        match self {
            SpecSetting::Health => t!(why_setting_health),
            SpecSetting::Program => t!(why_setting_program),
            SpecSetting::Reservation => t!(why_setting_reservation),
            SpecSetting::Constraint => t!(why_setting_constraint),
            SpecSetting::Port => t!(why_setting_port),
            SpecSetting::MaxReplicas => t!(why_setting_max_replicas),
            SpecSetting::Mount => t!(why_setting_mount),
            SpecSetting::Resources => t!(why_setting_resources),
        }
    }

    /// Whether two service records differ in this setting.
    fn differs(self, first_record: &TraceEvent, other_record: &TraceEvent) -> bool {
        let (
            TraceEvent::Service { task: first, ports: first_ports, .. },
            TraceEvent::Service { task: other, ports: other_ports, .. },
        ) = (first_record, other_record)
        else {
            return false;
        };
        fn placement<T: Default>(spec: &api::TaskSpec, get: impl Fn(&api::Placement) -> T) -> T {
            spec.placement.as_ref().map(get).unwrap_or_default()
        }
        let reserved = |spec: &api::TaskSpec| spec.resources.as_ref().and_then(|wanted| wanted.reservations.clone());
        match self {
            SpecSetting::Program => {
                let program = |spec: &api::TaskSpec| {
                    let container = &spec.container_spec;
                    (container.image.clone(), container.command.clone(), container.args.clone())
                };
                program(first) != program(other)
            }
            SpecSetting::Health => {
                first.container_spec.healthcheck != other.container_spec.healthcheck
                    || SpecSetting::Program.differs(first_record, other_record)
            }
            SpecSetting::Reservation => reserved(first) != reserved(other),
            SpecSetting::Constraint => {
                placement(first, |spec| spec.constraints.clone()) != placement(other, |spec| spec.constraints.clone())
            }
            SpecSetting::Port => first_ports != other_ports,
            SpecSetting::Mount => first.container_spec.mounts != other.container_spec.mounts,
            SpecSetting::Resources => first.resources != other.resources,
            SpecSetting::MaxReplicas => {
                placement(first, |spec| spec.max_replicas) != placement(other, |spec| spec.max_replicas)
            }
        }
    }
}

impl History<'_> {
    /// The settings responsible for a chain's failure, each with the record that introduced it.
    fn responsible_settings(&self, chain: &[usize]) -> Vec<(SpecSetting, usize)> {
        let mut found: Vec<(SpecSetting, usize)> = Vec::new();
        for (link, index) in chain.iter().enumerate() {
            let TraceEvent::Task { service, state, desired, err, .. } = self.event_at(*index) else { continue };
            let settings: Vec<SpecSetting> = match (state, err) {
                // A task that is being shut down no longer needs a node.
                (TaskState::Pending, Some(err)) if link == 0 && *desired <= TaskState::Complete => {
                    SpecSetting::from_scheduler_error(err).collect()
                }
                (TaskState::Failed | TaskState::Rejected, Some(err))
                    if let Some(setting) = SpecSetting::from_container_error(*state, err.cause())
                        && (setting == SpecSetting::Port || !self.failed_on_its_own(chain, link)) =>
                {
                    vec![setting]
                }
                (TaskState::Complete | TaskState::Failed | TaskState::Rejected, _)
                | (TaskState::Preparing, Some(_))
                    if self.failed_on_its_own(chain, link) =>
                {
                    let unhealthy = |index: &usize| {
                        matches!(self.event_at(*index), TraceEvent::ContainerHealth { healthy: false, .. })
                    };
                    let near = &chain[link..chain.len().min(link + 3)];
                    let cause = err.as_ref().map(TaskError::cause);
                    let is_unhealthy =
                        cause == Some(&ErrorCause::Exited { is_unhealthy: true }) || near.iter().any(unhealthy);
                    vec![if is_unhealthy { SpecSetting::Health } else { SpecSetting::Program }]
                }
                _ => continue,
            };
            found.extend(
                settings
                    .into_iter()
                    .filter_map(|setting| Some((setting, self.setting_origin(*index, service, setting)?))),
            );
            break;
        }
        found
    }

    /// The record that gave a service's setting the value that it has at `at`.
    fn setting_origin(&self, at: usize, service: &str, setting: SpecSetting) -> Option<usize> {
        let mut newer: Option<usize> = None;
        // A value restored by a rollback is attributed to the change that first introduced it.
        let mut rollback: Option<usize> = None;
        for index in (0..at).rev() {
            let TraceEvent::Service { name, created, spec_changed, .. } = self.event_at(index) else { continue };
            if **name != *service || !(*created || *spec_changed) {
                continue;
            }
            if let Some(since) = rollback {
                if setting.differs(self.event_at(since), self.event_at(index)) && !*created {
                    continue;
                }
                (newer, rollback) = (None, None);
            }
            if let Some(since) = newer.filter(|newer| setting.differs(self.event_at(*newer), self.event_at(index))) {
                if !self.is_rollback(since) {
                    return Some(since);
                }
                rollback = Some(since);
                continue;
            }
            if *created {
                return Some(index);
            }
            newer = Some(index);
        }
        newer
    }

    /// Describes a service update that changed only the placement or only the ports.
    pub(in crate::observe::why::chain) fn describe_change(&self, at: usize) -> Option<Text> {
        let TraceEvent::Service { name, task, ports, .. } = self.event_at(at) else { return None };
        let TraceEvent::Service { task: before, ports: before_ports, .. } =
            self.event_at(self.last_spec_change(at, name)?)
        else {
            return None;
        };
        let with_new_placement = api::TaskSpec { placement: task.placement.clone(), ..(**before).clone() };
        match (task.placement != before.placement, ports != before_ports) {
            (true, false) if **task == with_new_placement => Some(t!(why_changed_placement)),
            (false, true) if task == before => Some(t!(why_changed_ports)),
            _ => None,
        }
    }

    /// The record since which a service's tasks hold the resources or ports that make this filter reject other tasks.
    pub(in crate::observe::why::chain) fn holds_since(
        &self,
        at: usize,
        service: &str,
        filter: Filter,
    ) -> Option<usize> {
        let setting = match filter {
            Filter::Resource => SpecSetting::Reservation,
            Filter::HostPort => SpecSetting::Port,
            _ => return None,
        };
        self.setting_origin(at, service, setting)
    }

    /// Whether a record starts a rollback.
    pub(in crate::observe::why::chain) fn is_rollback(&self, index: usize) -> bool {
        matches!(self.event_at(index), TraceEvent::Service { update: Some((UpdateState::RollbackStarted, _)), .. })
    }

    /// Whether a chain's root cause and its responsible settings have all been reported.
    pub(in crate::observe::why::chain) fn is_reported(&self, chain: &[usize], reported: &[usize]) -> bool {
        let seen = |index: &usize| reported.contains(index);
        let settings = self.responsible_settings(chain);
        chain.last().is_none_or(seen) && settings.iter().all(|(_, origin)| seen(origin))
    }

    /// Reports the commands that introduced the responsible settings, unless the chain includes them, and adds them to
    /// `reported`.
    pub(in crate::observe::why::chain) fn explain_settings(&self, reported: &mut Vec<usize>, out: &mut Explanation) {
        // One command may have introduced several settings.
        let mut by_command: Vec<(usize, Vec<Text>)> = Vec::new();
        let responsible = self.responsible_settings(reported);
        for (setting, origin) in &responsible {
            let command = self
                .originating_command(*origin)
                .filter(|command| !reported.contains(origin) && !reported.contains(command));
            match (command, by_command.iter_mut().find(|(existing, _)| Some(*existing) == command)) {
                (_, Some((_, labels))) => labels.push(setting.label()),
                (Some(command), None) => by_command.push((command, vec![setting.label()])),
                (None, None) => {}
            }
        }
        for (command, labels) in by_command {
            let settings =
                labels.into_iter().reduce(|first, second| t!(why_setting_pair, first, second)).unwrap_or_default();
            let (line, _) = self.describe_record(command);
            let at = self.records[command].at;
            out.event(at, t!(why_setting_origin, settings, event = line));
            reported.push(command);
        }
        reported.extend(responsible.into_iter().map(|(_, origin)| origin));
    }
}
