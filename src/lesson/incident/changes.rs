//! Finds the services and hosts that a student has tried to repair, and compares them with those of the solution.

use super::Incident;
use crate::observe::{View, WorldView};
use crate::session::effect::{ContainerChange, Effect, Membership, Power};
use crate::session::{CompletedCommand, Session};
use crate::swarm::object::Availability;
use std::collections::BTreeSet;
use std::slice::from_ref;

/// Shorter prefixes of an id are not resolved.
const MIN_ID_PREFIX: usize = 4;

/// What a command acts on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Target {
    Service(String),
    Stack(String),
    Host(String),
}

impl Target {
    pub(crate) fn name(&self) -> &str {
        let (Self::Service(name) | Self::Stack(name) | Self::Host(name)) = self;
        name
    }

    fn includes_service(&self, service: &str) -> bool {
        match self {
            Self::Service(name) => name == service,
            Self::Stack(name) => service.strip_prefix(name.as_str()).is_some_and(|rest| rest.starts_with('_')),
            Self::Host(_) => false,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Change {
    target: Target,
    /// It can stop containers.
    is_disruptive: bool,
}

/// The words by which commands can refer to the hosts and to the application's services.
struct Names {
    hosts: Vec<String>,
    /// Each service, then each of its containers, as (id, service).
    services: Vec<(String, String)>,
    containers: Vec<(String, String)>,
    /// Each node as (id, host).
    nodes: Vec<(String, String)>,
    /// See [`Rules::damage_follows_flags`](crate::swarm::rules::Rules::damage_follows_flags).
    follows_flags: bool,
}

/// The name for a word that is a name or the start of an id.
fn resolve(objects: &[(String, String)], word: &str) -> Option<String> {
    let is_meant =
        |(id, name): &&(String, String)| name == word || (word.len() >= MIN_ID_PREFIX && id.starts_with(word));
    objects.iter().find(is_meant).map(|(_, name)| name.clone())
}

impl Names {
    /// `restored` has a leader, which `start` may lack.
    fn new(incident: &Incident, start: &Session, restored: &Session) -> Self {
        let view = WorldView(restored.world());
        let (services, nodes) = (view.services().unwrap_or_default(), view.nodes().unwrap_or_default());
        let containers = WorldView(start.world()).containers();
        let is_own = |(_, service): &(String, String)| incident.services.contains(service);
        Self {
            hosts: [&incident.managers[..], &incident.workers[..]].concat(),
            services: services.iter().map(|it| (it.id.to_string(), it.name.to_string())).filter(is_own).collect(),
            containers: containers
                .iter()
                .map(|it| (it.id.to_string(), it.service.to_string()))
                .filter(is_own)
                .collect(),
            nodes: nodes.iter().map(|it| (it.id.to_string(), it.name.to_string())).collect(),
            // The rules of an earlier attempt are selected only after its start.
            follows_flags: follows_flags(restored),
        }
    }

    /// A command that administers a host counts even if it finds nothing to do, as `boot` does on a running host.
    fn targets(&self, command: &CompletedCommand) -> Vec<Target> {
        let services = |objects: &[(String, String)], words: &[String]| {
            // The name of a task's container starts with that of its service.
            let names = words.iter().filter_map(|word| word.split('.').next());
            names.filter_map(|name| resolve(objects, name)).map(Target::Service).collect()
        };
        let nodes =
            |words: &[String]| words.iter().filter_map(|it| resolve(&self.nodes, it)).map(Target::Host).collect();
        match &command.effect {
            Effect::Power(power, hosts) | Effect::Daemon(power, hosts) if *power != Power::Kill => {
                self.hosts.iter().filter(|host| hosts.contains(host)).cloned().map(Target::Host).collect()
            }
            Effect::Administer { .. } => vec![Target::Host(command.host.to_string())],
            _ if !command.changed => Vec::new(),
            Effect::UpdateService { .. } if !self.follows_flags => {
                let last_name = command.words.iter().rev().find_map(|word| resolve(&self.services, word));
                Vec::from_iter(last_name.map(Target::Service))
            }
            Effect::UpdateService { service, .. } | Effect::RollBack(service) => {
                services(&self.services, from_ref(service))
            }
            Effect::Scale(names) => services(&self.services, names),
            Effect::DeployStack(name) => {
                let has_services = |stack: &Target| self.services.iter().any(|(_, name)| stack.includes_service(name));
                Vec::from_iter(Some(Target::Stack(name.clone())).filter(has_services))
            }
            Effect::Containers(change, names) if *change != ContainerChange::Freeze => {
                services(&self.containers, names)
            }
            Effect::UpdateNode { node, .. } => nodes(from_ref(node)),
            Effect::ChangeRoles(names) | Effect::RemoveNodes(names) => nodes(names),
            Effect::Membership(_) => vec![Target::Host(command.host.to_string())],
            _ => Vec::new(),
        }
    }

    fn changes(&self, command: &CompletedCommand) -> Vec<Change> {
        let disrupts_host = match &command.effect {
            Effect::Power(power, _) | Effect::Daemon(power, _) => *power != Power::Start,
            Effect::Administer { is_stop } => *is_stop,
            Effect::UpdateNode { availability, .. } => *availability == Some(Availability::Drain),
            Effect::Membership(change) => !matches!(change, Membership::Join | Membership::Unlock),
            _ => false,
        };
        let change = |target| Change { is_disruptive: disrupts_host || !matches!(target, Target::Host(_)), target };
        self.targets(command).into_iter().map(change).collect()
    }
}

fn follows_flags(session: &Session) -> bool {
    session.world().env.rules.damage_follows_flags
}

fn has_global_flag(command: &CompletedCommand) -> bool {
    command.program() == "docker" && command.words.get(1).is_some_and(|word| word.starts_with('-'))
}

/// Whether the damage of the commands since `start` may depend on whether it follows their flags.
pub(in crate::lesson) fn damage_depends_on_flags(start: &Session, session: &Session) -> bool {
    session.done_since(start.done()).iter().any(|command| match &command.effect {
        Effect::UpdateService { service, .. } if command.words.last() != Some(service) => true,
        _ => has_global_flag(command),
    })
}

/// The commands since `start` that count for the damage.
pub(super) fn counted_commands<'a>(
    start: &Session,
    session: &'a Session,
) -> impl Iterator<Item = &'a CompletedCommand> {
    let counts_all = follows_flags(session);
    session
        .done_since(start.done())
        .iter()
        .map(|command| &**command)
        .filter(move |it| counts_all || !has_global_flag(it))
}

/// The changes of a student that the solution does not make.
pub(super) struct Changes {
    extra: BTreeSet<Change>,
    /// What the causes break or the solution changes.
    at_fault: BTreeSet<Target>,
    /// The command log has dropped some of the student's commands.
    is_incomplete: bool,
}

impl Changes {
    /// `student` and `solution` both continue `start`, and `restored` continues `student`.
    pub(super) fn beyond(
        incident: &Incident,
        start: &Session,
        student: &Session,
        solution: &Session,
        restored: &Session,
    ) -> Self {
        let names = Names::new(incident, start, restored);
        let changes = |session: &Session| -> BTreeSet<Change> {
            counted_commands(start, session).flat_map(|command| names.changes(command)).collect()
        };
        let needed = changes(solution);
        let broken = incident.causes.iter().flat_map(|cause| &cause.uses).cloned().map(Target::Service);
        Self {
            extra: changes(student).difference(&needed).cloned().collect(),
            at_fault: needed.into_iter().map(|change| change.target).chain(broken).collect(),
            is_incomplete: start.done() + student.done_since(start.done()).len() < student.done(),
        }
    }

    /// What was changed although it was not at fault. A stack is at fault if one of its services is.
    pub(super) fn needless(&self) -> Vec<Target> {
        let is_at_fault = |target: &Target| {
            self.at_fault
                .iter()
                .any(|it| it == target || matches!(it, Target::Service(name) if target.includes_service(name)))
        };
        let targets: BTreeSet<&Target> = self.extra.iter().map(|change| &change.target).collect();
        targets.into_iter().filter(|target| !is_at_fault(target)).cloned().collect()
    }

    /// Whether one of these changes can have stopped tasks of a service.
    pub(super) fn may_have_stopped(&self, service: &str) -> bool {
        let reaches = |target: &Target| matches!(target, Target::Host(_)) || target.includes_service(service);
        self.is_incomplete || self.extra.iter().any(|change| change.is_disruptive && reaches(&change.target))
    }
}
