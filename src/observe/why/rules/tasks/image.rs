//! Rules about images: pulls that fail, and tasks that run an older image than their tag names.

use super::failure::Failure;
use super::plain_registry;
use crate::i18n::t;
use crate::net::EPHEMERAL;
use crate::observe::faults::{FaultId, FaultKind};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, some_of};
use crate::observe::why::rules::networking::{network, ports};
use crate::shell::quote;
use crate::swarm::api::ErrorCause;
use crate::swarm::daemon::image::{canonical, familiar, repository, tag, without_digest};
use crate::swarm::daemon::official;
use crate::swarm::daemon::registry::{ConnectError, PullFailure, domain};
use crate::swarm::network::DATA_PORT;
use crate::swarm::object::{Service, TaskState};
use crate::swarm::world::Host;

/// A pull that failed, and what the registry would answer now.
struct Pull<'a> {
    failure: &'a Failure<'a>,
    service: &'a Service,
    reference: &'a str,
    /// The reference as the user wrote it.
    image: &'a str,
    error: PullFailure,
    /// Whether the pull would succeed with credentials.
    needs_login: bool,
}

const PULL_RULES: &[fn(&Context<'_>, &Pull<'_>) -> Option<Finding>] = &[
    credentials_not_forwarded,
    registry_unreachable,
    only_local,
    tag_never_built,
    missing_from_own_registry,
    no_such_image,
];

pub(super) fn pull(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let task = failure.task.filter(|task| matches!(task.error_cause(), Some(ErrorCause::Pull(_))))?;
    let (service, host, reference, env) = (failure.service?, failure.host, &*task.spec.image, &cx.world.env);
    let credentials = env.registry.distribution.service_credentials.get(&service.id.text());
    let logged_in = credentials.is_some_and(|registry| registry == domain(reference));
    let result =
        if host.engine.can_use_image(reference) { Ok(()) } else { cx.world.try_pull(host.id, reference, logged_in) };
    let Err(error) = result else {
        if task.status.state != TaskState::Preparing {
            return Some(failure.repaired());
        }
        let finding = Finding::error(t!(cause_pull_not_retried, service = service.name(), node = host.name));
        return Some(finding.advise(Advice::command(t!(next_replace_tasks))).run(cx.update(service, "--force")));
    };
    let image = familiar(without_digest(reference));
    let needs_login = cx.world.try_pull(host.id, reference, true).is_ok();
    let pull = Pull { failure, service, reference, image, error, needs_login };
    PULL_RULES.iter().find_map(|rule| rule(cx, &pull))
}

fn credentials_not_forwarded(cx: &Context<'_>, pull: &Pull<'_>) -> Option<Finding> {
    let Pull { image, service, reference, .. } = *pull;
    let (node, registry) = (&pull.failure.host.name, domain(reference));
    let logged_in = |host: &&Host| cx.world.env.registry.client(host.id, "", reference).logged_in;
    let manager = cx.hosts().filter(logged_in).find(|host| cx.is_working_manager(host));
    pull.needs_login.then(|| match manager {
        Some(manager) => Finding::error(t!(cause_no_registry_auth, image, node))
            .fact(t!(evidence_logged_in, node = manager.name, registry))
            .advise(Advice::command(t!(next_forward_credentials)))
            .run(cx.on(manager, &format!("docker service update -d --with-registry-auth --force {}", service.name()))),
        None => Finding::error(t!(cause_needs_login, image, node))
            .advise(Advice::edit(t!(next_login, registry), [pull.service])),
    })
}

fn registry_unreachable(cx: &Context<'_>, pull: &Pull<'_>) -> Option<Finding> {
    let error = pull.error.connect_error()?;
    let (host, image, registry, env) = (pull.failure.host, pull.image, domain(pull.reference), &cx.world.env);
    if *error == ConnectError::PlainHttp {
        return plain_registry::refused(cx, host, registry);
    }
    let is_hosted = env.registry.is_hosted(pull.reference, &env.catalogue);
    if is_hosted && let Some(finding) = own_registry_obstacle(cx, pull) {
        return Some(finding);
    }
    let node = &host.name;
    let is_slow = !is_hosted && *error == ConnectError::ResponseTimeout;
    let cause = match error {
        ConnectError::Refused(_) => t!(cause_registry_refuses, image, node, registry),
        ConnectError::Status(status) => t!(cause_registry_status, image, node, registry, status = *status),
        _ if is_slow => t!(cause_registry_too_slow, image, node, registry, delay = env.registry.delay()),
        _ => t!(cause_registry_unreachable, image, node, registry),
    };
    let is_stuck = pull.failure.task?.status.state == TaskState::Preparing;
    let advice = if is_stuck {
        Advice::edit(t!(next_restore_registry), [pull.service])
    } else {
        Advice::outside(t!(next_restore_registry_and_wait))
    };
    let has_digest = host.engine.has_content(pull.reference);
    let finding = Finding::error(cause).fact(has_digest.then(|| t!(evidence_digest_only, node, image))).advise(advice);
    Some(if is_slow || (!is_hosted && env.registry.is_down()) {
        finding.naming([FaultId::Registry]).run("registry up".to_owned())
    } else if is_hosted || env.registry.reaches(host.id) {
        finding
    } else {
        finding.naming([FaultId::Host(FaultKind::Registry, host.id)]).run(format!("registry up for {node}"))
    })
}

/// What keeps a host from a registry in the cluster.
fn own_registry_obstacle(cx: &Context<'_>, pull: &Pull<'_>) -> Option<Finding> {
    let host = pull.failure.host;
    let image = pull.image;
    let registry = domain(pull.reference);
    let (address, port) = cx.world.registry_address(registry)?;
    let entry = if address.is_loopback() { host } else { cx.hosts().find(|other| other.interface == address)? };
    let lead = t!(cause_registry_unreachable, image, node = host.name, registry);
    if let Some(finding) =
        network::obstacle(cx, host, entry, port).or_else(|| network::obstacle(cx, entry, host, EPHEMERAL))
    {
        return Some(finding.after(lead));
    }
    if let Some((service, config)) = ports::publisher(cx, port) {
        let servers = cx.running(service);
        if servers.is_empty() {
            return Some(cx.nested(|| ports::unserved(cx, entry, port))?.after(lead));
        }
        if config.ingress {
            let finding = servers.iter().find_map(|(server, _)| mesh_obstacle(cx, entry, server))?;
            return Some(finding.after(t!(cause_registry_behind_mesh, node = host.name, registry)));
        }
    }
    if !address.is_loopback() {
        return None;
    }
    let cause = t!(cause_registry_on_localhost, image, node = host.name, registry);
    Some(
        Finding::error(cause)
            .advise(Advice::change(t!(next_registry_service), []))
            .run(cx.manager("docker service ls")),
    )
}

/// Why the routing mesh does not lead from one host to a task on another.
fn mesh_obstacle(cx: &Context<'_>, entry: &Host, server: &Host) -> Option<Finding> {
    network::gossip_between(cx, entry, server).or_else(|| network::obstacle(cx, entry, server, DATA_PORT))
}

fn only_local(cx: &Context<'_>, pull: &Pull<'_>) -> Option<Finding> {
    let (env, image) = (&cx.world.env, pull.image);
    let holders: Vec<&Host> = cx.hosts().filter(|host| host.engine.can_use_image(pull.reference)).collect();
    let first = holders.first().filter(|_| env.registry.expected(pull.reference).is_none())?;
    if first.engine.custom_image(pull.reference).is_some_and(|own| was_pushed(cx, own.id())) {
        let pushes = cx.commands.iter().filter(|command| command.docker.ends_with("push") && !command.failed);
        let failed_at = pull.failure.task?.status.applied_at;
        if pushes.clone().any(|push| push.started > failed_at) {
            return Some(pull.failure.repaired());
        }
        // The registry has lost it, unless it was pushed under another name.
        if pushes.clone().any(|push| canonical(push.last_word()) == canonical(image)) {
            return None;
        }
    }
    let nodes = some_of(holders.iter().map(|host| &host.name));
    let finding = Finding::error(t!(cause_image_only_local, image, nodes, node = pull.failure.host.name));
    let requester = env.registry.client(first.id, &first.name, pull.reference);
    let is_outside = image.contains('/') && !env.registry.is_hosted(pull.reference, &env.catalogue);
    if is_outside {
        return Some(if requester.logged_in {
            finding
                .advise(Advice::command(t!(next_push)))
                .run(cx.docker_on(first, &format!("docker push {}", quote(image))))
        } else {
            let advice = Advice::outside(t!(next_login_and_push, node = first.name, image));
            finding.advise(advice).run(cx.docker_on(first, "docker image ls"))
        });
    }
    let answers = cx.world.try_pull(first.id, pull.reference, requester.logged_in) == Err(PullFailure::Missing);
    Some(match env.registry.is_hosted(pull.reference, &env.catalogue) && answers {
        true => finding
            .advise(Advice::command(t!(next_push)))
            .run(cx.docker_on(first, &format!("docker push {}", quote(image)))),
        false => finding
            .advise(Advice::edit(t!(next_tag_and_push), [pull.service]))
            .run(cx.docker_on(first, "docker image ls")),
    })
}

fn tag_never_built(cx: &Context<'_>, pull: &Pull<'_>) -> Option<Finding> {
    let env = &cx.world.env;
    if !env.registry.was_never_built(pull.reference, &env.catalogue) {
        return None;
    }
    let image = pull.image;
    let tags = some_of(env.registry.built_tags(image));
    let name = pull.service.name();
    let cause = t!(cause_tag_never_built, name, repository = repository(image), tag = tag(image), tags);
    Some(Finding::error(cause).advise(Advice::edit(t!(next_build_or_correct_tag, image), [pull.service])))
}

fn missing_from_own_registry(cx: &Context<'_>, pull: &Pull<'_>) -> Option<Finding> {
    let cause = t!(cause_not_in_registry, image = pull.image, registry = domain(pull.reference));
    let is_hosted = cx.world.env.registry.is_hosted(pull.reference, &cx.world.env.catalogue);
    is_hosted.then(|| Finding::error(cause).advise(Advice::edit(t!(next_registry_volume), [pull.service])))
}

fn no_such_image(cx: &Context<'_>, pull: &Pull<'_>) -> Option<Finding> {
    let (image, name) = (pull.image, pull.service.name());
    let cause = match pull.error {
        PullFailure::Denied | PullFailure::NoCredentials => t!(cause_no_such_repository, name, image),
        _ if official::exists(image) => t!(cause_no_such_tag, name, repository = repository(image), tag = tag(image)),
        _ => t!(cause_no_such_image, name, image),
    };
    let intended = cx.world.env.registry.misspelt(image, &cx.world.env.catalogue);
    let hint = intended.map(|intended| t!(evidence_similar_image, intended));
    Some(Finding::error(cause).fact(hint).advise(Advice::edit(t!(next_correct_image), [pull.service])))
}

/// The tag now names another image than the one that tasks run.
pub(in crate::observe::why) fn stale_tag(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let reference = without_digest(&service.spec.task.image);
    let (image, name) = (familiar(reference), service.name());
    let mut running = cx.running(service);
    running.retain(|(_, container)| container.task().is_some_and(|task| task.spec.image == service.spec.task.image));
    let runs_other = |id: &str| running.iter().find(|(_, container)| container.contents.id != id);
    let built = cx.hosts().filter_map(|host| Some((host, host.engine.custom_image(reference)?)));
    let built = built.max_by_key(|(_, image)| image.created);
    // What the lab knows of a registry in the cluster dates from the last pull.
    let expected = cx.world.env.registry.expected(reference);
    let newer = built.map(|(_, image)| image).filter(|image| was_pushed(cx, image.id()));
    let pushed = expected.into_iter().chain(newer.filter(|_| expected.is_some())).max_by_key(|image| image.created);
    if let Some((host, _)) = pushed.and_then(|pushed| runs_other(pushed.id())) {
        let cause = t!(cause_stale_digest, service = name, image);
        let command = cx.update(service, &format!("--with-registry-auth --force --image {}", quote(image)));
        let finding = Finding::warning(cause).harmless().fact(t!(evidence_old_image, node = host.name));
        return Some(finding.advise(Advice::command(t!(next_resolve_tag))).run(command));
    }
    let (builder, newest) = built?;
    let (host, _) = runs_other(newest.id()).filter(|_| pushed.is_none_or(|pushed| pushed.created <= newest.created))?;
    let finding = |cause| Finding::warning(cause).harmless().fact(t!(evidence_old_image, node = host.name));
    Some(if host.id == builder.id && pushed.is_none() {
        let cause = t!(cause_rebuilt, service = name, image);
        finding(cause).advise(Advice::command(t!(next_replace_tasks))).run(cx.update(service, "--force"))
    } else {
        let cause = t!(cause_rebuilt_not_pushed, service = name, image, node = builder.name);
        finding(cause)
            .advise(Advice::edit(t!(next_tag_and_push), [service]))
            .run(cx.docker_on(builder, "docker image ls"))
    })
}

fn was_pushed(cx: &Context<'_>, id: &str) -> bool {
    cx.world.env.registry.distribution.images.contains_key(id)
}
