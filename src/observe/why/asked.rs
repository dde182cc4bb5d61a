//! Traces a failure to the service setting that causes it, and to the command that set it. That command may be older than the
//! one that created the task.

use super::History;
use super::explanation::Explanation;
use crate::i18n::{Text, t};
use crate::swarm::api;
use crate::swarm::object::{TaskState, UpdateState};
use crate::swarm::scheduler::Filter;
use crate::swarm::world::record::What;

/// A group of settings in a service spec.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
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

impl Part {
    /// The settings named in a pending task's scheduler error.
    fn in_the_way(reasons: &str) -> impl Iterator<Item = Part> {
        let told = [
            ("insufficient resources", Part::Reservation),
            ("scheduling constraints", Part::Constraint),
            ("host-mode port", Part::Port),
            ("max replicas", Part::MaxReplicas),
        ];
        told.into_iter().filter(|(words, _)| reasons.contains(words)).map(|(_, part)| part)
    }

    /// The setting behind an error in creating or starting a container, or `None` if the spec is not at fault.
    fn refused(err: &str) -> Option<Part> {
        if err.starts_with("starting container failed") {
            return (!err.contains(" store")).then_some(Part::Program);
        }
        let told = [("mount", Part::Mount), ("volume", Part::Mount), ("swappiness", Part::Resources)];
        told.into_iter().find(|(word, _)| err.contains(word)).map(|(_, part)| part)
    }

    fn in_words(self) -> Text {
        match self {
            Part::Health => t!(why_setting_health),
            Part::Program => t!(why_setting_program),
            Part::Reservation => t!(why_setting_reservation),
            Part::Constraint => t!(why_setting_constraint),
            Part::Port => t!(why_setting_port),
            Part::MaxReplicas => t!(why_setting_max_replicas),
            Part::Mount => t!(why_setting_mount),
            Part::Resources => t!(why_setting_resources),
        }
    }

    /// Whether two service records differ in this setting.
    fn differs(self, one_service: &What, other_service: &What) -> bool {
        let (What::Service { task: one, ports: one_ports, .. }, What::Service { task: other, ports: other_ports, .. }) =
            (one_service, other_service)
        else {
            return false;
        };
        fn placement<T: Default>(spec: &api::TaskSpec, get: impl Fn(&api::Placement) -> T) -> T {
            spec.placement.as_ref().map(get).unwrap_or_default()
        }
        let reserved = |spec: &api::TaskSpec| spec.resources.as_ref().and_then(|wanted| wanted.reservations.clone());
        match self {
            Part::Program => {
                let program = |spec: &api::TaskSpec| {
                    let container = &spec.container_spec;
                    (container.image.clone(), container.command.clone(), container.args.clone())
                };
                program(one) != program(other)
            }
            Part::Health => {
                one.container_spec.healthcheck != other.container_spec.healthcheck
                    || Part::Program.differs(one_service, other_service)
            }
            Part::Reservation => reserved(one) != reserved(other),
            Part::Constraint => {
                placement(one, |place| place.constraints.clone()) != placement(other, |place| place.constraints.clone())
            }
            Part::Port => one_ports != other_ports,
            Part::Mount => one.container_spec.mounts != other.container_spec.mounts,
            Part::Resources => one.resources != other.resources,
            Part::MaxReplicas => {
                placement(one, |place| place.max_replicas) != placement(other, |place| place.max_replicas)
            }
        }
    }
}

impl History<'_> {
    /// The settings responsible for a chain's failure, each with the record that introduced it.
    fn behind(&self, chain: &[usize]) -> Vec<(Part, usize)> {
        let mut behind: Vec<(Part, usize)> = Vec::new();
        for (link, place) in chain.iter().enumerate() {
            let What::Task { service, state, desired, err, .. } = self.what(*place) else { continue };
            let parts: Vec<Part> = match (state, err) {
                // A task that is being shut down no longer needs a node.
                (TaskState::Pending, Some(err)) if link == 0 && *desired <= TaskState::Complete => {
                    Part::in_the_way(err).collect()
                }
                (TaskState::Failed, Some(err)) if err.ends_with("port is already allocated") => vec![Part::Port],
                (TaskState::Failed | TaskState::Rejected, Some(err))
                    if !self.ends_by_itself(chain, link) && Part::refused(err).is_some() =>
                {
                    Part::refused(err).into_iter().collect()
                }
                (TaskState::Complete | TaskState::Failed | TaskState::Rejected, _)
                | (TaskState::Preparing, Some(_))
                    if self.ends_by_itself(chain, link) =>
                {
                    let unhealthy =
                        |place: &usize| matches!(self.what(*place), What::ContainerHealth { healthy: false, .. });
                    let near = &chain[link..chain.len().min(link + 3)];
                    let sick = err.as_ref().is_some_and(|err| err.contains("unhealthy")) || near.iter().any(unhealthy);
                    vec![if sick { Part::Health } else { Part::Program }]
                }
                _ => continue,
            };
            behind.extend(parts.into_iter().filter_map(|part| Some((part, self.put_in(*place, service, part)?))));
            break;
        }
        behind
    }

    /// The record that gave a service's setting the value that it has at `at`.
    fn put_in(&self, at: usize, service: &str, part: Part) -> Option<usize> {
        let mut newer: Option<usize> = None;
        // A value restored by a rollback is attributed to the change that first introduced it.
        let mut back: Option<usize> = None;
        for place in (0..at).rev() {
            let What::Service { name, created, spec_changed, .. } = self.what(place) else { continue };
            if **name != *service || !(*created || *spec_changed) {
                continue;
            }
            if let Some(since) = back {
                if part.differs(self.what(since), self.what(place)) && !*created {
                    continue;
                }
                (newer, back) = (None, None);
            }
            if let Some(since) = newer.filter(|newer| part.differs(self.what(*newer), self.what(place))) {
                if !self.is_rollback(since) {
                    return Some(since);
                }
                back = Some(since);
                continue;
            }
            if *created {
                return Some(place);
            }
            newer = Some(place);
        }
        newer
    }

    /// Describes a service update that changed only the placement or only the ports.
    pub(super) fn changed_in(&self, at: usize) -> Option<Text> {
        let What::Service { name, task, ports, .. } = self.what(at) else { return None };
        let What::Service { task: before, ports: before_ports, .. } = self.what(self.wanted(at, name)?) else {
            return None;
        };
        let placed_so = api::TaskSpec { placement: task.placement.clone(), ..(**before).clone() };
        match (task.placement != before.placement, ports != before_ports) {
            (true, false) if **task == placed_so => Some(t!(why_changed_placement)),
            (false, true) if task == before => Some(t!(why_changed_ports)),
            _ => None,
        }
    }

    /// The record since which a service's tasks hold the resources or ports that make this filter reject other tasks.
    pub(super) fn holds_since(&self, at: usize, service: &str, lacks: Filter) -> Option<usize> {
        let part = match lacks {
            Filter::Resource => Part::Reservation,
            Filter::HostPort => Part::Port,
            _ => return None,
        };
        self.put_in(at, service, part)
    }

    /// Whether a record starts a rollback.
    pub(super) fn is_rollback(&self, place: usize) -> bool {
        matches!(self.what(place), What::Service { update: Some((UpdateState::RollbackStarted, _)), .. })
    }

    /// Whether a chain's root cause and its responsible settings have all been reported.
    pub(super) fn is_told(&self, chain: &[usize], told: &[usize]) -> bool {
        let is_told = |place: &usize| told.contains(place);
        let behind = self.behind(chain);
        chain.last().is_none_or(is_told) && behind.iter().all(|(_, wish)| is_told(wish))
    }

    /// Reports the commands that introduced the responsible settings, unless the chain includes them, and adds them to
    /// `told`.
    pub(super) fn tell_behind(&self, told: &mut Vec<usize>, out: &mut Explanation) {
        // One command may have introduced several settings.
        let mut by: Vec<(usize, Vec<Text>)> = Vec::new();
        let behind = self.behind(told);
        for (part, wish) in &behind {
            let command = self.asked(*wish).filter(|command| !told.contains(wish) && !told.contains(command));
            match (command, by.iter_mut().find(|(known, _)| Some(*known) == command)) {
                (_, Some((_, parts))) => parts.push(part.in_words()),
                (Some(command), None) => by.push((command, vec![part.in_words()])),
                (None, None) => {}
            }
        }
        for (command, parts) in by {
            let settings =
                parts.into_iter().reduce(|first, second| t!(why_setting_pair, first, second)).unwrap_or_default();
            let (line, _) = self.sentence(command);
            let at = self.records[command].at;
            out.event(at, t!(why_setting_origin, settings, event = line));
            told.push(command);
        }
        told.extend(behind.into_iter().map(|(_, wish)| wish));
    }
}
