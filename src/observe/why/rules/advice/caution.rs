//! What a suggested command can destroy. Every answer asks this module about its command, so no rule can omit the warning.

use super::data;
use crate::i18n::{Text, id, t};
use crate::observe::storage::{DataMount, Scope};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{message_id, some_of};
use crate::observe::why::rules::cluster::forced::Lacking;
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::services::stack;
use crate::swarm::api::ContainerSpec;
use crate::swarm::object::constraint::Constraint;
use crate::swarm::object::{Service, ServiceSpec};
use crate::swarm::world::Host;

/// Flags of `docker service update` that replace no task.
const IN_PLACE: [&str; 6] = ["-d", "--label-add", "--label-rm", "--replicas", "--update-order", "--rollback-order"];

/// A command that replaces the tasks of a service.
struct Replacement<'a> {
    service: &'a Service,
    /// The spec of the new tasks, as far as their mounts are concerned, and their image.
    spec: &'a ContainerSpec,
    image: String,
    constraints: Vec<Constraint>,
}

impl<'a> Replacement<'a> {
    fn new(service: &'a Service, spec: &'a ServiceSpec) -> Self {
        let task = &spec.task;
        Self {
            service,
            spec: &task.api.container_spec,
            image: task.image.to_string(),
            constraints: task.constraints.to_vec(),
        }
    }

    /// `docker` has the arguments of the client.
    fn of(cx: &Context<'a>, docker: &[&str]) -> Option<Self> {
        let ["service", verb, flags @ .., name] = docker else { return None };
        let service = cx.service(name)?;
        if *verb == "rollback" {
            return Some(Self::new(service, service.previous_spec.as_ref()?));
        }
        if *verb != "update" || flags.iter().all(|word| !word.starts_with('-') || IN_PLACE.contains(word)) {
            return None;
        }
        let mut replacement = Self::new(service, &service.spec);
        for flag in flags.chunk_by(|_, next| !next.starts_with('-')) {
            let value = flag[1..].join(" ");
            match (flag[0], Constraint::parse(&value)) {
                ("--image", _) => replacement.image = value,
                ("--constraint-add", Ok(constraint)) => replacement.constraints.push(constraint),
                ("--constraint-rm", Ok(constraint)) => replacement.constraints.retain(|own| *own != constraint),
                _ => {}
            }
        }
        Some(replacement)
    }

    fn warnings(&self, cx: &Context<'_>) -> Vec<Text> {
        let mut mounts = data::mounts(cx, self.service);
        if data::home(cx, self.service).is_some_and(|(_, home)| home.database.is_some()) {
            // The other anonymous volumes of a database's image, such as MongoDB's `/data/configdb`, stay empty.
            mounts.retain(|mount| mount.scope == Scope::Node || self.declares(mount) || self.has_content(cx, mount));
        }
        let Some(first) = mounts.first() else { return Vec::new() };
        if mounts.iter().all(|mount| self.came_with_wrong_image(cx, mount)) {
            return vec![t!(caution_added_volume, path = first.target)];
        }
        let mut warnings = Vec::new();
        if first.scope == Scope::Task {
            warnings.push(t!(caution_new_volume, service = self.service.name(), path = first.target));
        }
        if let Some(local) = mounts.iter().find(|mount| mount.scope != Scope::Task) {
            warnings.extend(self.separation(cx, local));
        }
        warnings
    }

    fn declares(&self, mount: &DataMount) -> bool {
        self.spec.mounts.iter().any(|own| own.target == mount.target)
    }

    /// The warning that the new tasks may run on another node than their data.
    fn separation(&self, cx: &Context<'_>, local: &DataMount) -> Option<Text> {
        let service = self.service.name();
        let may_move = !self.service.spec.mode.is_by_node() && data::may_move(cx, &self.constraints);
        if let Some((mount, home)) = data::home(cx, self.service) {
            let mut others = cx.members().filter(|host| !mount.copy_on(host).has_data_of(&home));
            if !data::can_run_on(cx, home.host, &self.constraints)
                && others.any(|host| data::can_run_on(cx, host, &self.constraints))
            {
                return Some(t!(caution_starts_empty, service, source = mount.source, node = home.host.name));
            }
            let away = cx.running(self.service).into_iter().find(|(host, container)| {
                container.is_in_service(cx.world.now()) && !mount.copy_on(host).has_data_of(&home)
            });
            if let Some((host, _)) = away
                && !may_move
            {
                return Some(t!(caution_later_data_stays, service, node = host.name));
            }
        }
        (may_move || self.evicts_task(cx)).then(|| t!(caution_data_stays, service, source = local.source))
    }

    /// Whether the new constraints exclude a node on which a task runs. That task moves even if they allow only one node.
    fn evicts_task(&self, cx: &Context<'_>) -> bool {
        let mut nodes = cx.running(self.service).into_iter().filter_map(|(host, _)| cx.node_of(host));
        nodes.any(|node| !self.constraints.iter().all(|constraint| constraint.matches(node)))
    }

    fn has_content(&self, cx: &Context<'_>, mount: &DataMount) -> bool {
        let mut copies = cx.running(self.service).into_iter().map(|(host, _)| mount.copy_on(host));
        copies.any(|copy| copy.has_files || copy.database.is_some())
    }

    /// Whether a task's volume has none of the user's files, and the new tasks have no volume there. It is then not worth
    /// copying.
    fn came_with_wrong_image(&self, cx: &Context<'_>, mount: &DataMount) -> bool {
        let contents = cx.world.env.catalogue.contents(&self.image);
        let mut targets = self.spec.mounts.iter().map(|own| &own.target).chain(&contents.volumes);
        mount.scope == Scope::Task
            && targets.all(|target| *target != mount.target)
            && !cx.running(self.service).iter().any(|(host, _)| mount.copy_on(host).has_files)
    }
}

/// The warnings for a command line.
pub(in crate::observe::why) fn of(cx: &Context<'_>, line: &str) -> Vec<Text> {
    let line = line.replace(['\'', '(', ')'], "");
    // A line that restores the quorum may go on to replace tasks.
    let mut warnings: Vec<Text> =
        cx.with_known_state(|known| line.split([';', '&']).flat_map(|command| of_command(known, command)).collect());
    warnings.dedup();
    warnings.extend(erased_logs(cx, &line));
    warnings
}

/// The warning for a line that may let the former managers of a forced cluster reach it. Any repair of a host or of
/// the network may do that.
fn erased_logs(cx: &Context<'_>, line: &str) -> Option<Text> {
    let lacking = Lacking::of_forced_cluster(cx)?;
    let may_reconnect = |command: &str| {
        let words: Vec<&str> = command.split_whitespace().collect();
        let is_about_objects = words.windows(2).any(|pair| pair[0] == "docker" && pair[1] != "swarm");
        !is_about_objects && !matches!(words[..], [] | ["cat" | "help" | "look" | "wait" | "why", ..])
    };
    let is_rescue = line.starts_with("partition ");
    (!is_rescue && line.split([';', '&']).any(may_reconnect))
        .then(|| t!(caution_erases_logs, nodes = lacking.holders(), objects = lacking.objects()))
}

/// Whether a command line removes a service or a member.
pub(in crate::observe::why) fn is_irreversible(line: &str) -> bool {
    ["--force-new-cluster", "swarm leave", "--prune", "node rm", "node demote"].iter().any(|part| line.contains(part))
}

fn of_command(cx: &Context<'_>, command: &str) -> Vec<Text> {
    let words: Vec<&str> = command.split_whitespace().collect();
    let host = match words[..] {
        ["ssh", name, ..] => cx.world.host_named(name).unwrap_or(cx.here),
        _ => cx.here,
    };
    let host = cx.world.host(host);
    if words.ends_with(&["systemctl", "restart", "docker"]) && !host.engine.anonymous_task_volumes().is_empty() {
        return vec![t!(caution_daemon_restarts, node = host.name)];
    }
    let docker = words.iter().position(|word| *word == "docker").map_or(&[][..], |at| &words[at + 1..]);
    match docker {
        ["swarm", "init", "--force-new-cluster"] => vec![t!(caution_force_new_cluster, node = host.name)],
        ["swarm", "leave", ..] if host.disk.raft.is_some() => vec![t!(caution_manager_leaves, node = host.name)],
        ["swarm", "leave", ..] => vec![t!(caution_worker_leaves, node = host.name)],
        ["service", ..] => Replacement::of(cx, docker).map(|replacement| replacement.warnings(cx)).unwrap_or_default(),
        ["node", "update", "--label-add", label, node] => {
            cx.services().filter_map(|service| labelling(cx, service, label, node)).collect()
        }
        ["stack", "deploy", rest @ ..] => {
            let services = cx.services().filter(|service| stack::of(service).is_some_and(|own| rest.contains(&own)));
            let (dropped, kept): (Vec<&Service>, _) = services.partition(|service| stack::is_dropped(cx, service));
            let removes = t!(caution_prune, services = some_of(dropped.iter().map(|service| service.name())));
            let replaced = kept.iter().flat_map(|service| Replacement::new(service, &service.spec).warnings(cx));
            rest.contains(&"--prune").then_some(removes).into_iter().chain(replaced).collect()
        }
        _ => Vec::new(),
    }
}

/// The warning for a label that lets a waiting service start away from its data.
fn labelling(cx: &Context<'_>, service: &Service, label: &str, node: &str) -> Option<Text> {
    let wanted = Constraint::parse(&format!("node.labels.{}", label.replacen('=', "==", 1))).ok()?;
    if !service.spec.task.constraints.contains(&wanted) {
        return None;
    }
    let (mount, home) = data::home(cx, service)?;
    let is_home = cx.node_of(home.host).is_some_and(|own| node::reference(cx, own) == node);
    (!is_home).then(|| t!(caution_starts_empty, service = service.name(), source = mount.source, node = home.host.name))
}

/// The number of warnings that a command line certainly makes a service start without some of its data.
pub(in crate::observe::why) fn data_losses(cx: &Context<'_>, line: &str) -> usize {
    of(cx, line).iter().filter(|warning| is_data_loss(warning)).count()
}

/// Whether one of those is about this service.
pub(in crate::observe::why) fn empties(cx: &Context<'_>, line: &str, service: &Service) -> bool {
    let is_about_it = |warning: &Text| warning.argument("service").is_some_and(|it| it.to_string() == **service.name());
    of(cx, line).iter().any(|warning| is_data_loss(warning) && is_about_it(warning))
}

fn is_data_loss(warning: &Text) -> bool {
    matches!(message_id(warning), id::caution_starts_empty | id::caution_new_volume)
}

/// The service that a single command may move away from its data, and the host to which it can be pinned.
pub(in crate::observe::why) fn needed_pin<'a>(cx: &Context<'a>, command: &str) -> Option<(&'a Service, &'a Host)> {
    let command = command.replace('\'', "");
    let words: Vec<&str> = command.split_whitespace().skip_while(|word| *word != "docker").skip(1).collect();
    let Replacement { service, constraints, .. } = Replacement::of(cx, &words)?;
    let (_, home) = data::home(cx, service)?;
    (data::may_move(cx, &constraints) && data::can_run_on(cx, home.host, &constraints)).then_some((service, home.host))
}

/// Whether a service has data that a task on another node, or any new task, would not see.
pub(in crate::observe::why) fn keeps_data(cx: &Context<'_>, service: &Service) -> bool {
    !data::mounts(cx, service).is_empty()
}
