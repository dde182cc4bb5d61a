//! Rules for commands that Docker refuses. Each recognises Docker's error, and states the rule of Swarm behind it.

use super::member_refusal;
use crate::i18n::{Text, t};
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::{Finding, Severity, between, some_of};
use crate::observe::why::rules::advice::effects;
use crate::observe::why::rules::cluster::{membership, node, quorum};
use crate::observe::why::rules::networking::{network, ports};
use crate::observe::why::rules::services::stack::{self, Deploy};
use crate::observe::why::rules::tasks::plain_registry;
use crate::shell::quote;
use crate::swarm::object::{Node, Service};
use crate::swarm::world::Host;

type Rule = fn(&Context<'_>, &Command<'_>) -> Option<Finding>;

/// A phrase of the error, and the rule for it.
const RULES: &[(&str, Rule)] = &[
    ("Worker nodes can't be used", on_worker),
    ("connect this node to swarm", outside_swarm),
    ("This node is not part of a swarm", outside_swarm),
    ("already part of a swarm", member_refusal::already_joined),
    ("join token", wrong_token),
    ("does not match fingerprint", wrong_token),
    ("does not have a leader", host_or_quorum),
    ("context deadline exceeded", host_or_quorum),
    ("Swarm is encrypted", host_or_quorum),
    ("Manager is being prepared", host_or_quorum),
    ("certificate", host_or_quorum),
    ("docker daemon", host_or_quorum),
    ("Docker daemon", host_or_quorum),
    ("docker API", host_or_quorum),
    ("powered off", host_or_quorum),
    ("no space left", no_space),
    ("participating as a manager", member_refusal::manager_leaving),
    ("must be demoted to worker", member_refusal::remove_manager),
    ("is not down and can't be removed", member_refusal::not_down),
    ("demote the last manager", member_refusal::last_manager),
    ("loss of quorum", member_refusal::would_lose_quorum),
    ("is ambiguous", ambiguous_node),
    ("only updates to Labels are allowed", immutable_file),
    ("is in use by the following service", file_in_use),
    ("secret not found", missing_file),
    ("config not found", missing_file),
    ("already exists", already_exists),
    ("is already in use by container", container_name_taken),
    ("not manually attachable", not_attachable),
    ("is in use by service", network_in_use),
    ("is in use by task", network_in_use),
    ("has active endpoints", |cx, command| plain(cx, command, t!(cause_active_endpoints), "docker ps")),
    ("volume is in use", volume_in_use),
    ("not in the right scope", local_network),
    ("cannot be used with services", local_network),
    ("declared as external, but could not be found", missing_network),
    ("plugin \"", unknown_driver),
    ("not found", missing_network),
    ("no ingress network is present", |cx, _| cx.state?.ingress().is_none().then(|| network::no_ingress(cx))),
    ("ingress network cannot be removed", |cx, _| listed(cx, t!(cause_ingress_in_use), "service")),
    ("Pool overlaps", |cx, _| listed(cx, t!(cause_subnet_taken), "network")),
    ("is already in use by service", port_in_use),
    ("can't be used with dnsrr mode", dnsrr_ingress),
    ("service mode change is not allowed", mode_change),
    ("scale can only be used with replicated", scale_global),
    ("replicas can only be used with replicated", scale_global),
    ("does not have a previous spec", |cx, _| listed(cx, t!(cause_no_previous_spec), "service")),
    ("No such container", container_elsewhere),
    ("no such service", short_service_name),
    ("no such task or service", short_service_name),
    ("not found", short_service_name),
    ("invalid image reference", bad_image),
    ("invalid reference format", bad_image),
    ("required variable", required_variable),
    ("depends_on must be a list", |cx, command| in_file(cx, command, t!(cause_depends_on_conditions))),
    ("undefined ", undefined_in_stack),
    ("Jobs may not have an update config", job_with_update_config),
    ("contains unsupported options", compose_only_key),
    ("is not allowed", unknown_key),
    ("HTTP response to HTTPS client", plain_registry::of_command),
    ("push access denied", |cx, command| plain(cx, command, t!(cause_push_denied), "docker image ls")),
];

pub(super) fn diagnose(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let rules = RULES.iter().filter(|(phrase, _)| command.program() == "docker" && command.output.contains(phrase));
    rules.into_iter().find_map(|(_, rule)| rule(cx, command))
}

fn host<'a>(cx: &Context<'a>, command: &Command<'_>) -> &'a Host {
    cx.world.host(command.host)
}

/// A cause, with a command for the same host.
fn plain(cx: &Context<'_>, command: &Command<'_>, cause: Text, next: &str) -> Option<Finding> {
    Some(Finding::error(cause).run(cx.docker_on(host(cx, command), next)))
}

/// A cause, with the command that lists the objects of a kind.
fn listed(cx: &Context<'_>, cause: Text, kind: &str) -> Option<Finding> {
    Some(Finding::error(cause).run(cx.manager(&format!("docker {kind} ls"))))
}

fn container_name_taken(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let name = between(command.output, "The container name \"/", "\"")?;
    let list = cx.docker_on(cx.world.host(command.host), "docker ps --all");
    Some(Finding::error(t!(cause_container_name_taken, name)).run(list))
}

/// A cause in a stack file, with the command that shows the file.
fn in_file(cx: &Context<'_>, command: &Command<'_>, cause: Text) -> Option<Finding> {
    Some(Finding::error(cause).run(Deploy::new(cx, command)?.show()))
}

fn unknown_driver(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let cause = t!(cause_unknown_driver, driver = between(command.output, "plugin \"", "\"")?);
    in_file(cx, command, cause.clone()).or_else(|| plain(cx, command, cause, "docker info --format '{{.Plugins}}'"))
}

fn undefined_in_stack(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    ["config", "network", "secret", "volume"].into_iter().find_map(|kind| {
        let name = between(command.output, &format!("undefined {kind} \""), "\"")?;
        let advice = Advice::outside(t!(next_define_in_stack, key = format!("{kind}s")));
        Some(in_file(cx, command, t!(cause_undefined_in_stack, name))?.advise(advice))
    })
}

fn job_with_update_config(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let cause = t!(cause_job_update_config);
    let finding = in_file(cx, command, cause.clone()).or_else(|| listed(cx, cause, "service"))?;
    Some(finding.advise(Advice::edit(t!(next_remove_update_config), refused_services(cx, command))))
}

fn on_worker(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let host = Some(host(cx, command)).filter(|host| !host.manages())?;
    let manager = cx.hosts().find(|host| cx.is_working_manager(host));
    let finding = Finding::error(t!(cause_worker, node = host.name, command = command.docker));
    // The command may need files or input that only this host has.
    let is_query = ["ls", "ps", "inspect", "services"].iter().any(|verb| command.docker.ends_with(verb));
    let next =
        if is_query { cx.manager(&command.line()) } else { manager.map(|manager| format!("on {}", manager.name)) };
    Some(finding.advise(Advice::change(t!(next_on_manager), effects::of_typed(cx, command))).run(next))
}

fn outside_swarm(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let host = host(cx, command);
    let join = cx.commands.iter().rev().find(|other| other.host == host.id && other.docker == "swarm join");
    let pending = join
        .filter(|join| join.failed && host.disk.node.is_none())
        .and_then(|join| membership::join_obstacle(cx, join));
    let finding = || Some(membership::not_in_swarm(cx, host)?.rated(Severity::Error));
    quorum::failed_recovery(cx, host).or(pending).or_else(finding)
}

fn wrong_token(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let next = membership::join_command(cx, host(cx, command)).or_else(|| cx.manager("docker swarm join-token worker"));
    (command.docker == "swarm join").then(|| Finding::error(t!(cause_wrong_token)).run(next))
}

fn no_space(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    node::disk_full(cx, host(cx, command)).or_else(|| host_or_quorum(cx, command))
}

fn host_or_quorum(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let host = host(cx, command);
    let own = node::stopped(cx, host).or_else(|| node::log_full(cx, host));
    let is_swarm_command = !matches!(command.docker, "exec" | "pull" | "push" | "login" | "build");
    let locked = || node::out_of_contact(cx, host).filter(|_| host.not_started.is_some());
    let swarm = || {
        locked().or_else(|| quorum::lost(cx)).or_else(|| node::out_of_contact(cx, host)).or_else(|| {
            let electing = quorum::findings(cx).into_iter().next().filter(|_| cx.state.is_none());
            electing.or_else(|| {
                cx.networks()
                    .filter(|each| command.mentions(each.name()))
                    .find_map(|each| network::findings(cx, each).into_iter().next())
            })
        })
    };
    own.or_else(|| is_swarm_command.then(swarm)?)
}

/// The services that a command names, or that a deploy has failed to update.
fn refused_services<'a>(cx: &Context<'a>, command: &Command<'_>) -> Vec<&'a Service> {
    match between(command.output, "failed to update service ", ":") {
        Some(name) => Vec::from_iter(cx.service(name)),
        None if matches!(command.docker, "service create" | "stack deploy") => Vec::new(),
        None => command.names().filter_map(|name| cx.service(name)).collect(),
    }
}

/// Advice that offers to remove the services of a refused command.
fn removal(cx: &Context<'_>, command: &Command<'_>, text: Text) -> Advice {
    Advice::change(text, refused_services(cx, command).iter().map(|service| Effect::Stops(service.name().clone())))
}

fn dnsrr_ingress(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let advice = removal(cx, command, t!(next_host_mode_or_vip));
    Some(listed(cx, t!(cause_dnsrr_ingress), "service")?.advise(advice))
}

fn mode_change(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let advice = removal(cx, command, t!(next_remove_and_create));
    Some(listed(cx, t!(cause_mode_change), "service")?.advise(advice))
}

fn scale_global(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let services = refused_services(cx, command).into_iter().filter(|service| service.spec.mode.is_by_node());
    // A constraint ends the tasks on the nodes that it excludes, and replaces the others.
    let advice = Advice::change(t!(next_choose_nodes), services.map(|own| Effect::Stops(own.name().clone())));
    Some(listed(cx, t!(cause_scale_global), "node")?.advise(advice))
}

fn ambiguous_node(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let name = between(command.output, "node ", " is ambiguous")?;
    membership::stale_entry(cx, cx.world.host(cx.world.host_named(name)?))
}

/// `secret` or `config`, whichever the error is about.
fn file_kind(command: &Command<'_>) -> &'static str {
    if command.output.lines().last().is_some_and(|line| line.contains("secret")) { "secret" } else { "config" }
}

fn users_of_file<'a>(cx: &Context<'a>, name: &str) -> Vec<&'a Service> {
    let files = cx.state.into_iter().flat_map(|state| state.files.values()).filter(|file| **file.name() == *name);
    let keys = Vec::from_iter(files.map(|file| file.key));
    cx.services().filter(|service| service.spec.task.uses.files.iter().any(|key| keys.contains(key))).collect()
}

fn immutable_file(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let (kind, name) = between(command.output, "failed to update ", ":")?.split_once(' ')?;
    listed(cx, t!(cause_immutable, kind, name), kind)
        .map(|finding| finding.advise(Advice::edit(t!(next_rotate), users_of_file(cx, name))))
}

fn file_in_use(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let (kind, name) = between(command.output, "desc = ", "' is in use")?.split_once(" '")?;
    let services = command.output.lines().find(|line| line.contains("is in use"))?.rsplit(": ").next()?;
    let finding = Finding::error(t!(cause_file_in_use, kind, name, services))
        .advise(Advice::edit(t!(next_rotate), users_of_file(cx, name)));
    Some(finding.run(cx.service(services.split(',').next()?).and_then(|service| cx.inspect(service))))
}

fn missing_file(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let (kind, name) = (file_kind(command), between(command.output, " not found: ", "\n")?);
    let mut files = cx.state?.files.values().map(|file| file.name());
    let cause = match files.find(|other| other.strip_suffix(name).is_some_and(|prefix| prefix.ends_with('_'))) {
        Some(full) => t!(cause_stack_prefix, name, full),
        None => t!(cause_missing_file, kind, name),
    };
    listed(cx, cause, kind)
}

fn already_exists(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let kind = command.docker.strip_suffix(" create")?;
    match kind {
        "secret" | "config" => {
            let name = between(command.output, &format!("desc = {kind} "), " already")?;
            listed(cx, t!(cause_immutable, kind, name), kind)
                .map(|finding| finding.advise(Advice::edit(t!(next_rotate), users_of_file(cx, name))))
        }
        _ => None,
    }
}

fn not_attachable(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let network = between(command.output, "desc = network ", " not manually")?;
    let users = cx.networks().filter(|own| **own.name() == *network).flat_map(|own| network::users(cx, own));
    Some(listed(cx, t!(cause_not_attachable, network), "network")?.advise(Advice::edit(t!(next_attachable), users)))
}

fn network_in_use(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let id = between(command.output, "desc = network ", " is in use")?;
    let network = cx.networks().find(|network| network.id.text() == id || **network.name() == *id);
    let uses =
        |service: &&Service| network.is_some_and(|network| service.spec.task.uses.networks.contains(&network.key));
    let (users, name) = (cx.services().filter(uses).collect::<Vec<_>>(), network.map_or(id, |network| network.name()));
    let is_attached = |node: &&Node| {
        node.container_attachments
            .iter()
            .any(|guest| network.is_some_and(|network| guest.place.network.key == network.key))
    };
    if let Some(node) = cx.nodes().find(is_attached).filter(|_| users.is_empty()) {
        return Some(
            Finding::error(t!(cause_active_endpoints)).run(cx.docker_on(cx.world.host(node.host), "docker ps")),
        );
    }
    if users.is_empty() {
        return Some(
            Finding::error(t!(cause_network_still_held, network = name))
                .advise(Advice::question(t!(next_wait)))
                .run("wait 15s".to_owned()),
        );
    }
    listed(
        cx,
        t!(cause_network_in_use, network = name, services = some_of(users.iter().map(|each| each.name()))),
        "service",
    )
}

fn volume_in_use(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let volume = between(command.output, "remove ", ":")?;
    plain(cx, command, t!(cause_volume_in_use, volume), &format!("docker ps -a --filter volume={}", quote(volume)))
}

fn local_network(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let network = between(command.output, "network \"", "\"").or(between(command.output, "The network ", " "))?;
    let cause = t!(cause_local_scope, network, node = host(cx, command).name);
    plain(cx, command, cause, "docker network ls")
        .map(|finding| finding.advise(Advice::change(t!(next_create_overlay), [])))
}

fn missing_network(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let line = command.output.lines().rfind(|line| line.contains("not found") || line.contains("not be found"))?;
    let network = between(line, "network \"", "\" is declared")
        .or_else(|| line.rsplit_once("network ")?.1.strip_suffix(" not found"))?;
    let here = host(cx, command);
    if let Some(found) = cx.networks().find(|each| **each.name() == *network) {
        let cause = if found.spec.attachable {
            t!(cause_overlay_not_here, network, node = here.name)
        } else {
            t!(cause_not_attachable, network)
        };
        return listed(cx, cause, "network").filter(|_| !here.manages());
    }
    if let Some(holder) = std::iter::once(here).chain(cx.hosts()).find(|host| host.engine.bridges.knows(network)) {
        let finding = Finding::error(t!(cause_local_scope, network, node = holder.name))
            .advise(Advice::change(t!(next_create_overlay), []));
        return Some(finding.run(cx.docker_on(holder, "docker network ls")));
    }
    if let Some(full) =
        cx.networks().find(|each| each.name().strip_suffix(network).is_some_and(|prefix| prefix.ends_with('_')))
    {
        return listed(cx, t!(cause_stack_prefix, name = network, full = full.name()), "network");
    }
    let was_removed =
        cx.commands.iter().any(|other| other.docker == "stack rm" && other.mentions(stack::prefix(network)));
    if was_removed && command.docker == "stack deploy" && !line.contains("external") {
        return Some(
            Finding::error(t!(cause_removal_in_progress, network))
                .advise(Advice::question(t!(next_wait)))
                .run("wait 15s".to_owned()),
        );
    }
    let create = cx.manager(&format!("docker network create -d overlay --attachable {}", quote(network)));
    let adds = matches!(command.docker, "stack deploy" | "service create" | "run");
    adds.then(|| Finding::error(t!(cause_missing_network, network)).run(create))
}

fn port_in_use(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let port: u16 = between(command.output, "port '", "'")?.parse().ok()?;
    let service = between(command.output, "in use by service '", "'")?;
    ports::publisher(cx, port)
        .or_else(|| cx.service(service).and_then(|service| Some((service, ports::published(service).first()?))))?;
    if let Some((deploy, old)) = Deploy::new(cx, command).zip(cx.service(service))
        && deploy.omits(old)
    {
        return Some(deploy.prune(old).after(t!(cause_port_held, port, service)).rated(Severity::Error));
    }
    listed(cx, t!(cause_port_in_use, port, service), "service")
        .map(|finding| finding.advise(Advice::change(t!(next_other_port), effects::of_typed(cx, command))))
}

fn container_elsewhere(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let name = between(command.output, "No such container: ", "\n")?;
    let mut containers = cx.hosts().flat_map(|host| host.engine.containers.values().map(move |each| (host, each)));
    let (holder, container) = containers.find(|(_, container)| {
        let is_task = |task: &std::sync::Arc<crate::swarm::object::Task>| {
            *task.service_name == *name || task.name() == name || (name.len() >= 4 && task.id.text().starts_with(name))
        };
        let is_named = *container.name == *name || (name.len() >= 4 && container.id.text().starts_with(name));
        container.runs() && (is_named || container.task().is_some_and(is_task))
    })?;
    let cause = match holder.id == command.host {
        true => t!(cause_not_a_container_name, name, container = container.name),
        false => t!(cause_container_elsewhere, name, node = holder.name),
    };
    Some(Finding::error(cause).run(cx.docker_on(holder, &format!("docker ps --filter name={}", container.name))))
}

fn short_service_name(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let operands = command.words.iter().skip(3).filter(|_| command.docker.starts_with("service "));
    let mut names = operands.filter_map(|word| word.split('=').next()).filter(|name| cx.service(name).is_none());
    let (name, full) = names.find_map(|name| Some((name, stack::full_name(cx, name)?)))?;
    listed(cx, t!(cause_stack_prefix, name, full), "service")
}

fn bad_image(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let deploy = Deploy::new(cx, command)?;
    if let Some(finding) = deploy.line_with_variable("image:").and_then(|line| deploy.unset_in(&line)) {
        return Some(finding.after(t!(cause_image_incomplete)).rated(Severity::Error));
    }
    let builds = command.output.contains("no image specified") && command.output.contains("build");
    in_file(cx, command, t!(cause_no_build)).filter(|_| builds)
}

fn required_variable(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let variable = between(command.output, "required variable ", " ")?;
    Deploy::new(cx, command)?.unset_in(&format!("${{{variable}}}"))
}

fn compose_only_key(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let lines = command.output.split_once("contains unsupported options:")?.1.lines();
    let keys = some_of(lines.filter_map(|line| Some(line.split_once(": ")?.0)));
    in_file(cx, command, t!(cause_compose_only, keys))
}

fn unknown_key(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let key = between(command.output, "dditional property ", " is not allowed")?;
    in_file(cx, command, t!(cause_unknown_key, key))
}
