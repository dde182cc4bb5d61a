//! What the commands and faults of a run did: the names that they used, and when they disturbed the cluster.

use super::releases::ReleaseCommands;
use crate::docker::command_named;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::observe::{WorldView, nearest};
use crate::predicate::{NameKind, TextTest};
use crate::session::effect::Effect;
use crate::session::{CompletedCommand, Session};
use crate::swarm::daemon::image::{catalogue_name, familiar, repository, tagged};
use crate::swarm::object::Availability;
use crate::swarm::world::{Fault, FaultRole, Injection, Victims, World};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A fault, a repair, or a docker command that changes the cluster.
#[derive(Clone, Debug)]
pub(crate) struct Disturbance {
    pub(crate) at: Time,
    pub(crate) command: String,
    pub(crate) kind: DisturbanceKind,
    /// `None` unless it is a fault or a drain.
    pub(crate) victims: Option<Arc<Victims>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DisturbanceKind {
    Fault,
    Repair,
    /// An update, a rollback or a drain.
    Replacement,
    /// Any other change, such as creating, scaling or removing a service.
    Change,
}

/// Follows a session's command log, which keeps only the latest commands.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ledger {
    /// The number of completed commands that have been read.
    read: usize,
    /// Some commands left the log before they were read, so any name may have been used.
    has_gap: bool,
    /// The services that existed or that a command tried to create.
    services: BTreeSet<String>,
    /// The stacks whose deploy failed, and whose services are therefore unknown.
    failed_stacks: BTreeSet<String>,
    networks: BTreeSet<String>,
    /// When a command last tried to create a service or to deploy a stack.
    last_deploy: Option<Time>,
    /// A command tried to change or remove a service.
    has_changed_service: bool,
    /// The images of services, and the arguments of docker commands that may be images.
    images: BTreeSet<String>,
    /// The images of services and containers.
    deployed: BTreeSet<String>,
    /// The images with which services were created. Their tasks may be gone before the end.
    created_images: BTreeSet<Arc<str>>,
    /// An image was built, so any other may have been its base.
    has_built: bool,
    changes: Vec<Disturbance>,
    /// The time and the command of the first drain of a node with running tasks.
    pub(super) first_eviction: Option<(Time, String)>,
    /// The time, image and text of each `image` command.
    pub(super) image_commands: Vec<(Time, String, String)>,
    pub(super) release_commands: ReleaseCommands,
}

impl Ledger {
    /// Reads the commands that have completed since the last call.
    #[inline]
    pub(crate) fn follow(&mut self, session: &Session) {
        if self.read != session.done() {
            let commands = session.done_since(self.read);
            self.has_gap |= commands.len() < session.done() - self.read;
            self.read = session.done();
            commands.iter().for_each(|command| self.add(command, session));
        }
    }

    /// A copy that also has the commands that are still running, and the objects that exist now.
    pub(crate) fn closed(&self, session: &Session) -> Self {
        let mut ledger = self.clone();
        ledger.follow(session);
        session.running_commands().for_each(|command| ledger.add(command, session));
        ledger.add_objects(session);
        ledger
    }

    fn add(&mut self, command: &CompletedCommand, session: &Session) {
        self.release_commands.add(command, session.world().now());
        let words = &command.words[..];
        let (name, arguments) = match words.split_first() {
            Some((program, rest)) if program == "docker" => match command_named(rest) {
                Some((name, length)) => (name, &rest[length..]),
                None => return,
            },
            Some((program, [image, _, ..])) if program == "image" && command.status == 0 => {
                return self.image_commands.push((command.started(), image.clone(), words.join(" ")));
            }
            _ => return,
        };
        let arguments = || arguments.iter().flat_map(|word| word.splitn(2, '='));
        let values = || arguments().filter(|word| !word.starts_with('-')).map(str::to_owned);
        let mut has_known_image = false;
        match name {
            "service create" => match arguments().skip_while(|word| *word != "--name").nth(1) {
                Some(service) => {
                    self.services.insert(service.to_owned());
                    let store = session.world().last_committed();
                    if let Some(created) = store.and_then(|store| store.service_named(service)) {
                        let image = &created.spec.task.image;
                        has_known_image = command.changed;
                        if self.created_images.insert(image.clone()) {
                            self.images.insert(image.to_string());
                        }
                    }
                }
                None => self.add_objects(session),
            },
            "stack deploy" if command.status != 0 => self.failed_stacks.extend(values()),
            "build" => self.has_built = true,
            "network create" => self.networks.extend(values()),
            _ => {}
        }
        match name {
            "service create" | "stack deploy" => self.last_deploy = Some(command.started()),
            "service scale" | "service update" | "service rollback" | "service rm" | "stack rm" | "lab-api" => {
                self.has_changed_service = true;
            }
            _ => {}
        }
        if matches!(name, "stack deploy" | "lab-api" | "compose up") {
            self.add_objects(session);
        }
        if !has_known_image
            && matches!(name, "service create" | "service update" | "run" | "create" | "pull" | "push" | "tag")
        {
            self.images.extend(values());
        }
        let kind = match command.effect {
            Effect::UpdateService { .. }
            | Effect::RollBack(_)
            | Effect::UpdateNode { availability: Some(Availability::Drain), .. } => DisturbanceKind::Replacement,
            _ => DisturbanceKind::Change,
        };
        if command.changed {
            // A workload makes a change for each arrival, and no warning quotes one.
            let text = if kind == DisturbanceKind::Change { String::new() } else { words.join(" ") };
            let victims = drained(&command.effect, session.world());
            if victims.as_ref().is_some_and(|victims| !victims.services.is_empty()) {
                self.first_eviction.get_or_insert_with(|| (command.started(), text.clone()));
            }
            self.changes.push(Disturbance { at: command.started(), command: text, kind, victims });
        }
    }

    fn add_objects(&mut self, session: &Session) {
        let world = session.world();
        for manager in world.manager_hosts().filter_map(|host| host.manager.as_ref()) {
            for service in manager.state.services.values() {
                self.services.insert(service.name().to_string());
                self.deployed.insert(service.spec.task.image.to_string());
            }
            self.networks.extend(manager.state.networks.values().map(|network| network.name().to_string()));
        }
        let containers = world.hosts().iter().flat_map(|host| host.engine.containers.values());
        self.deployed.extend(containers.map(|container| container.image.to_string()));
        self.images.extend(self.deployed.iter().cloned());
    }

    /// The faults, repairs and changes so far, in order.
    pub(crate) fn disturbances(&self, session: &Session) -> Vec<Disturbance> {
        let world = session.world();
        let faults = world.env.injections().filter_map(|injection| {
            let kind = match injection.role {
                FaultRole::Failure => DisturbanceKind::Fault,
                FaultRole::Repair => DisturbanceKind::Repair,
                FaultRole::Preparation | FaultRole::Setting => return None,
            };
            let victims = (kind == DisturbanceKind::Fault).then(|| injection.victims.clone());
            Some(Disturbance { at: injection.at, command: injection.command.to_string(), kind, victims })
        });
        let mut all: Vec<_> = self.changes.iter().cloned().chain(faults).collect();
        all.sort_by_key(|disturbance| disturbance.at);
        all
    }

    /// Describes a name that nothing had, unless a command tried to create it.
    pub(crate) fn unknown_name(&self, kind: NameKind, test: &TextTest, session: &Session) -> Option<String> {
        let (name, hosts) = (&*test.literal, session.world().hosts());
        let (noun, name, known): (_, _, Vec<String>) = match kind {
            NameKind::Host => ("host", name, hosts.iter().map(|host| host.name.to_string()).collect()),
            _ if self.has_gap => return None,
            NameKind::Service => ("service", name, self.services.iter().cloned().collect()),
            NameKind::Task if test.is_exact() => (
                "service",
                name.rsplit_once('.').map_or(name, |(service, _)| service),
                self.services.iter().cloned().collect(),
            ),
            NameKind::Task => return None,
            NameKind::Dns => return misspelt_service(name.trim_start_matches("tasks."), &self.services),
            NameKind::Network => ("network", name, self.networks.iter().cloned().collect()),
            NameKind::ImageName => ("image", name, self.images.iter().map(|image| tagged(image)).collect()),
            NameKind::Image => {
                ("image", name, self.images.iter().flat_map(|image| [image.clone(), tagged(image)]).collect())
            }
        };
        let exists = known.iter().any(|known| if test.is_exact() { known == name } else { test.accepts(known) });
        let in_failed_stack = name.split_once('_').is_some_and(|(stack, _)| self.failed_stacks.contains(stack));
        if kind == NameKind::Image && test.is_exact() && self.lacks_tag(name, session) {
            return Some(format!("no image is written {name:?}; did you mean {:?}?", tagged(name)));
        }
        if exists || in_failed_stack {
            return None;
        }
        let in_stack = known.iter().map(String::as_str).find(|known| known.ends_with(&format!("_{name}")));
        let near = in_stack.or_else(|| nearest(name, known.iter().map(String::as_str)));
        let fix = near.map(|near| format!("; did you mean {near:?}?")).unwrap_or_default();
        Some(format!("no {noun} in this run matches {name:?}{fix}"))
    }

    /// Describes a test of the field `image` that a digest keeps from matching the image that it names.
    pub(super) fn hidden_by_digest(&self, test: &TextTest, session: &Session) -> Option<String> {
        let mut images =
            self.deployed.iter().map(String::as_str).chain(self.created_images.iter().map(|image| &**image));
        let missed = if images.clone().any(|image| test.accepts(image)) {
            // The image also ran without a digest, so only one that still runs with it makes the test misleading.
            let containers = session.world().hosts().iter().flat_map(|host| host.engine.containers.values());
            containers.filter(|it| it.runs()).map(|it| &*it.image).find(|image| misses_pinned(test, image))?
        } else {
            images.find(|image| misses_pinned(test, image))?
        };
        let name = tagged(missed);
        Some(format!(
            "{:?} can never match `image`, which is \"{name}@sha256:...\"; compare `image_name` with {name:?}",
            test.literal
        ))
    }

    /// Whether every service was defined before `fault`, and no command, autoscaler or fault of a manager could have
    /// changed it.
    pub(super) fn services_stayed_defined(&self, fault: Time, session: &Session) -> bool {
        let world = session.world();
        let is_worker = |host: &HostId| world.host(*host).disk.raft.is_none();
        let spares_managers = |injection: &Injection| match &*injection.fault {
            Fault::Crash { .. } | Fault::Unhealthy { .. } | Fault::Registry { .. } => true,
            Fault::PowerCut(host)
            | Fault::KillDaemon(host)
            | Fault::StopHost(host)
            | Fault::StopDaemon(host)
            | Fault::Pause(host) => is_worker(host),
            // A backup can hold other services.
            Fault::Restore { .. } => false,
            _ => injection.role != FaultRole::Failure,
        };
        !self.has_gap
            && !self.has_changed_service
            && self.last_deploy.is_none_or(|at| at < fault)
            && world.autoscalers().next().is_none()
            && world.env.injections().all(spares_managers)
    }

    /// Whether only services use an image, and the name omits the tag that Docker adds for them.
    fn lacks_tag(&self, name: &str, session: &Session) -> bool {
        let Some((_, leader)) = WorldView(session.world()).leader() else { return false };
        let has = |image: &str| leader.state.services.values().any(|service| &*service.spec.task.image == image);
        let mut containers = session.world().hosts().iter().flat_map(|host| host.engine.containers.values());
        has(&tagged(name)) && !has(name) && !containers.any(|container| &*container.image == name)
    }

    /// Whether an `image` command has changed this image since a time.
    pub(super) fn redefines_image(&self, image: &str, since: Time) -> bool {
        self.image_commands.iter().any(|(at, reference, _)| *at >= since && tagged(reference) == tagged(image))
    }

    /// Whether any command or service used an image that the definition for `reference` describes.
    pub(super) fn uses_image(&self, reference: &str) -> bool {
        let is_unknown = self.has_gap || self.has_built || !self.failed_stacks.is_empty();
        is_unknown || self.images.iter().any(|image| describes(reference, image))
    }

    /// Whether images were used, and each has a definition of exactly its name. No other definition was then meant for one.
    pub(super) fn defines_all(&self, definitions: &[&String]) -> bool {
        let is_defined = |image: &String| definitions.iter().any(|definition| tagged(definition) == tagged(image));
        !self.deployed.is_empty() && self.deployed.iter().all(is_defined)
    }

    /// The used image that is closest to `reference`.
    pub(super) fn similar_image(&self, reference: &str) -> Option<&str> {
        let images = self.images.iter().map(String::as_str);
        images.clone().find(|image| repository(image) == repository(reference)).or_else(|| nearest(reference, images))
    }
}

/// What a drain evicts. The containers still run when its command returns.
fn drained(effect: &Effect, world: &World) -> Option<Arc<Victims>> {
    let Effect::UpdateNode { node: name, availability: Some(Availability::Drain), .. } = effect else { return None };
    let mut nodes = world.last_committed()?.nodes.values();
    let host = world.host_named(name).or_else(|| Some(nodes.find(|node| node.id.text().starts_with(name))?.host))?;
    Some(world.victims_on([host]).into())
}

/// Describes a name that is not among `known` but is close to one. Names that differ only in a number, such as `web2`
/// and `web1`, are taken to be different on purpose.
fn misspelt_service(name: &str, known: &BTreeSet<String>) -> Option<String> {
    let stem = |name: &str| name.trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
    if known.iter().any(|known| stem(known) == stem(name) || known.ends_with(&format!("_{name}"))) {
        return None;
    }
    let near = nearest(name, known.iter().map(String::as_str))?;
    Some(format!("no service in this run is named {name:?}; did you mean {near:?}?"))
}

/// Whether a test names an image, but fails on its reference because that has a digest.
fn misses_pinned(test: &TextTest, image: &str) -> bool {
    let name = tagged(image);
    let is_named =
        test.accepts(&name) || (test.is_exact() && !test.literal.contains('@') && tagged(&test.literal) == name);
    image.contains('@') && is_named && !test.accepts(image)
}

/// Whether a definition can apply to an image, as in `Catalogue::behaviour`.
pub(super) fn describes(definition: &str, image: &str) -> bool {
    let (definition, image) = (familiar(definition), tagged(image));
    [&image, catalogue_name(&image)].into_iter().any(|image| {
        let tag = |reference: &'_ str| reference[repository(reference).len()..].trim_start_matches(':').to_owned();
        let is_variant = matches!(&*tag(definition), "fpm" | "alpine") && tag(image).contains(&tag(definition));
        repository(image) == repository(definition) && (tag(definition).is_empty() || image == definition || is_variant)
    })
}

/// The first fault, or else the first update, rollback or drain.
pub(crate) fn first_fault(disturbances: &[Disturbance]) -> Option<&Disturbance> {
    let first = |kind| disturbances.iter().find(|disturbance| disturbance.kind == kind);
    first(DisturbanceKind::Fault).or_else(|| first(DisturbanceKind::Replacement))
}

/// The longest that Swarm takes to notice a fault, with a margin. A later symptom is not attributed to it.
pub(crate) const DETECTION_TIME: Duration = Duration::from_secs(30);
