//! Rules for a task that was rejected or whose container did not start. `image` and `exit` have the other failures.

use super::{exit, image};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::observe::log_errors::abridged;
use crate::observe::storage::{is_config, last_name};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::{Finding, Severity, between, shortened, some_of};
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::networking::network;
use crate::observe::why::rules::services::{obstruction, storage};
use crate::observe::words::docker_name_of;
use crate::shell::quote;
use crate::swarm::api::{ErrorCause, ExecProblem, MountFailure};
use crate::swarm::daemon::engine::networking::bound_ports;
use crate::swarm::daemon::engine::{Container, ContainerState};
use crate::swarm::daemon::health::HealthStatus;
use crate::swarm::object::{Service, Task, TaskState};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, Host};

/// The time in which a restarted daemon reports the tasks that it has lost.
const RESTART_TAKES: Duration = Duration::from_secs(30);
/// How long a restart or a kill explains a replaced task.
const RESTART_REMEMBERED: Duration = Duration::from_minutes(15);

/// A task or a standalone container that has failed.
pub(in crate::observe::why::rules) struct Failure<'a> {
    /// The name of the service or the container.
    pub(in crate::observe::why::rules) name: &'a str,
    pub(in crate::observe::why::rules) service: Option<&'a Service>,
    pub(in crate::observe::why::rules) task: Option<&'a Task>,
    pub(in crate::observe::why::rules) host: &'a Host,
    pub(super) container: Option<&'a Container>,
    /// Docker's error. Empty if the program exited with code 0.
    pub(in crate::observe::why::rules) error: &'a str,
    pub(in crate::observe::why::rules) cause: Option<&'a ErrorCause>,
}

impl Failure<'_> {
    pub(in crate::observe::why::rules) fn mount(&self) -> Option<&MountFailure> {
        if let ErrorCause::Mount(failure) = self.cause? { Some(failure) } else { None }
    }

    /// The finding of a rule that recognises the error, but whose cause is gone.
    pub(in crate::observe::why::rules) fn repaired(&self) -> Finding {
        let finding = Finding::note(t!(cause_repaired, name = self.name, node = self.host.name));
        finding.advise(Advice::question(t!(next_wait))).run("wait 15s".to_owned())
    }
}

pub(super) type Rule = fn(&Context<'_>, &Failure<'_>) -> Option<Finding>;

/// The rules whose cause lies on one node. Each checks that it is still there.
const NODE_RULES: &[Rule] = &[image::pull, missing_bind_source, port_taken, disk_full, pool_overlaps];

const START_RULES: &[Rule] = &[
    relative_path,
    executable,
    unknown_user,
    host_sysctl,
    file_onto_directory,
    obstruction::own_port,
    storage::mount_failed,
    storage::file_removed,
    network::no_address_for_node,
    other_error,
];

/// Explains how a task failed. `None` if it did not, or if it was stopped from outside.
pub(in crate::observe::why) fn diagnose(cx: &Context<'_>, service: &Service, task: &Task) -> Option<Finding> {
    let failure = failure_of(cx, service, task)?;
    let finding = apply(cx, &failure)?;
    let is_alike = |other: &&Task| other.spec.api == task.spec.api && other.status.state == task.status.state;
    let count = cx.tasks(service).filter(is_alike).count();
    Some(finding.fact((count > 1 && task.status.state.is_terminal()).then(|| t!(evidence_repeated, count))))
}

/// Applies the first rule that recognises a failure.
pub(super) fn apply(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    if failure.container.is_some_and(|container| container.error.is_none() && lifetime(container).is_some()) {
        return exit::explain(cx, failure);
    }
    let finding = NODE_RULES.iter().chain(START_RULES).find_map(|rule| rule(cx, failure))?;
    Some(with_error(cx, failure, finding))
}

fn with_error(cx: &Context<'_>, failure: &Failure<'_>, mut finding: Finding) -> Finding {
    let name = failure.task.map_or_else(|| failure.name.to_owned(), docker_name_of);
    finding.command = finding.command.or_else(|| cx.list_tasks(failure.service?));
    finding.quote(t!(evidence_error, name, node = failure.host.name), [failure.error])
}

fn failure_of<'a>(cx: &Context<'a>, service: &'a Service, task: &'a Task) -> Option<Failure<'a>> {
    let has_failed = match task.status.state {
        TaskState::Failed => true,
        // The constraint enforcer also rejects tasks that run.
        TaskState::Rejected => cx.container_of(task).is_none_or(|container| container.started_at.is_none()),
        TaskState::Complete => !service.spec.mode.is_job(),
        state => state == TaskState::Preparing && task.status.err.is_some(),
    };
    let (host, container) = (cx.host_of(task)?, cx.container_of(task));
    if !has_failed || has_ended_from_outside(cx, task) {
        return None;
    }
    let (error, cause) = (task.status.err.as_deref().unwrap_or_default(), task.error_cause());
    Some(Failure { name: service.name(), service: Some(service), task: Some(task), host, container, error, cause })
}

/// Like [`was_stopped_from_outside`], and also for a container that a user or a restart of its daemon has removed.
pub(in crate::observe::why::rules) fn has_ended_from_outside(cx: &Context<'_>, task: &Task) -> bool {
    match cx.container_of(task) {
        _ if task.error_cause() == Some(&ErrorCause::ContainerRemoved) => true,
        Some(container) => was_stopped_from_outside(cx, container),
        None => matches!(task.error_cause(), Some(ErrorCause::Exited { .. })),
    }
}

/// The last task of a service that ended, if that was recent and a command or a fault did it.
pub(in crate::observe::why) fn killed(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let task = last_ended(cx, service).filter(|task| !cx.ends_of(task).is_empty())?;
    let is_recent = cx.world.now() - task.status.applied_at < RESTART_REMEMBERED;
    let applies =
        is_recent && !service.spec.mode.is_job() && interrupted(cx, task).is_none() && has_ended_from_outside(cx, task);
    let (name, host) = (docker_name_of(task), cx.host_of(task).filter(|_| applies)?);
    let is_recovery = |command: &Command<'_>| {
        command.host == host.id
            && command.words.iter().any(|word| word == "--force-new-cluster")
            && (command.started..command.started + RESTART_TAKES).contains(&task.status.applied_at)
    };
    let finding = if cx.commands.iter().any(is_recovery) {
        Finding::note(t!(cause_replaced_by_recovery, task = name, node = host.name))
    } else {
        Finding::note(t!(cause_killed, task = name, node = host.name))
    };
    Some(finding.advise(Advice::question(t!(next_events))).run(format!("why {} --events", task.id.text())))
}

/// The task that has last failed or completed.
pub(in crate::observe::why) fn last_ended<'a>(cx: &Context<'a>, service: &Service) -> Option<&'a Task> {
    let ended = cx.tasks(service).filter(|task| matches!(task.status.state, TaskState::Failed | TaskState::Complete));
    ended.max_by_key(|task| task.status.applied_at)
}

/// Whether a task's container has run, and ended by itself.
pub(in crate::observe::why) fn has_exited(cx: &Context<'_>, task: &Task) -> bool {
    matches!(task.status.state, TaskState::Failed | TaskState::Complete)
        && cx.container_of(task).and_then(lifetime).is_some()
        && !has_ended_from_outside(cx, task)
}

/// Whether a task's command succeeded by itself.
pub(in crate::observe::why::rules) fn has_finished(cx: &Context<'_>, task: &Task) -> bool {
    has_succeeded(cx, task) && !has_ended_from_outside(cx, task)
}

/// Whether a task is Complete, and its status 0 hides no failure.
pub(in crate::observe::why) fn has_succeeded(cx: &Context<'_>, task: &Task) -> bool {
    task.status.state == TaskState::Complete
        && !was_unhealthy(cx, task)
        && cx.container_of(task).is_none_or(|container| container.runtime.refusal.is_none())
}

/// A task has recently failed because its daemon or its host was restarted.
pub(in crate::observe::why::rules) fn interrupted(cx: &Context<'_>, task: &Task) -> Option<Finding> {
    let has_ended = matches!(task.status.state, TaskState::Failed | TaskState::Complete);
    let (history, host, ended) = (&cx.history, cx.host_of(task).filter(|_| has_ended)?, task.status.applied_at);
    let at = |index: &usize| history.records[*index].at;
    let recent = history.faults().iter().rev().take_while(|index| cx.world.now() - at(index) < RESTART_REMEMBERED);
    let boots = recent.filter(|index| matches!(history.fault(**index), Some(Fault::Boot(id)) if *id == host.id));
    // A task that was replaced while its node was Down is not among these ends.
    let is_recorded = |boot: Time| cx.ends_of(task).iter().any(|end| *end >= boot);
    boots.map(at).find(|boot| (*boot..*boot + RESTART_TAKES).contains(&ended) && is_recorded(*boot))?;
    let finding = Finding::note(t!(cause_daemon_restarted, task = docker_name_of(task), node = host.name));
    Some(finding.run(cx.service(&task.service_name).and_then(|service| cx.list_tasks(service))))
}

/// Whether a fault, a command or the loss of its host ended a container. The chain of events explains those.
pub(super) fn was_stopped_from_outside(cx: &Context<'_>, container: &Container) -> bool {
    let history = &cx.history;
    let is_target = |index: &usize| matches!(history.fault(*index), Some(Fault::Crash { container: id, .. } | Fault::Unhealthy { container: id, .. }) if *id == container.id);
    if history.faults().iter().any(is_target) {
        return true;
    }
    if lifetime(container).is_none() || is_unhealthy(container) || container.oom_killed {
        return false;
    }
    let (Some(started), ContainerState::Exited { code, at }) = (container.started_at, container.state) else {
        return false;
    };
    let stops_host = |index: &usize| {
        let (
            Some(Fault::PowerCut(host) | Fault::KillDaemon(host) | Fault::StopDaemon(host) | Fault::StopHost(host)),
            time,
        ) = (history.fault(*index), history.records[*index].at)
        else {
            return false;
        };
        (started..=at).contains(&time) && cx.world.host(*host).engine.containers.contains_key(&container.id)
    };
    // A server has no end of its own, so these codes mean that it was signalled.
    let is_signalled =
        container.program.own && !container.script && container.program.ends.is_none() && matches!(code, 0 | 137 | 143);
    let ended =
        history.newest(|event| matches!(event, TraceEvent::ContainerEnded { name, .. } if *name == container.name));
    let was_asked =
        matches!(ended.map(|index| history.event_at(index)), Some(TraceEvent::ContainerEnded { asked: Some(_), .. }));
    is_signalled || was_asked || history.faults().iter().any(stops_host)
}

pub(in crate::observe::why) fn is_unhealthy(container: &Container) -> bool {
    container
        .health
        .as_ref()
        .is_some_and(|health| health.status() == HealthStatus::Unhealthy && health.has_used_up_retries())
}

fn was_unhealthy(cx: &Context<'_>, task: &Task) -> bool {
    cx.container_of(task).is_some_and(is_unhealthy)
}

/// How long a container ran before it exited.
pub(in crate::observe::why) fn lifetime(container: &Container) -> Option<Duration> {
    let ContainerState::Exited { at, .. } = container.state else { return None };
    Some(at - container.started_at?)
}

/// A task runs, but only after its slot failed on another node, where it would fail again.
pub(super) fn on_other_node(cx: &Context<'_>, service: &Service, task: &Task, older: &[&Task]) -> Option<Finding> {
    let mut candidates = older.iter().rev().filter(|old| old.node != task.node && old.spec.api == task.spec.api);
    candidates.find_map(|old| {
        let failure = failure_of(cx, service, old)?;
        // A new constraint keeps the tasks that satisfy it, with their earlier spec.
        let node = cx.node_of(failure.host)?;
        if !service.spec.task.constraints.iter().all(|constraint| constraint.matches(node)) {
            return None;
        }
        let finding = NODE_RULES.iter().find_map(|rule| rule(cx, &failure))?;
        let lead = t!(cause_avoids_node, service = service.name(), node = failure.host.name);
        (finding.severity == Severity::Error)
            .then(|| with_error(cx, &failure, finding).after(lead).rated(Severity::Warning))
    })
}

fn missing_bind_source(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (MountFailure::NoSource(path), host) = (failure.mount()?, failure.host) else { return None };
    if host.engine.paths.has(path) {
        return Some(failure.repaired());
    }
    let mut holders: Vec<&Host> = cx.hosts().filter(|other| other.engine.paths.has(path)).collect();
    if holders.is_empty() {
        let finding = Finding::error(t!(cause_bind_missing, name = failure.name, path, node = host.name));
        if may_be_file(cx, failure, path) && cx.world.env.rules.lost_data_is_reported {
            return Some(
                finding
                    .advise(Advice::edit(t!(next_copy_file), failure.service))
                    .run(failure.service.and_then(|service| cx.inspect(service))),
            );
        }
        return Some(
            finding
                .advise(Advice::command(t!(next_create_path)))
                .run(cx.on(host, &format!("mkdir -p {}", quote(path)))),
        );
    }
    // An empty directory in place of the existing one would only hide the problem.
    let nodes = some_of(holders.iter().map(|host| &host.name));
    let finding = Finding::error(t!(cause_bind_elsewhere, name = failure.name, path, node = host.name, nodes));
    let is_empty =
        |host: &Host| host.engine.paths.has_folder(path) && host.engine.paths.written().names(path).is_empty();
    holders.sort_by_key(|holder| is_empty(holder));
    let pin = failure.service.and_then(|service| {
        let mut best = holders.iter().filter(|holder| is_empty(holder) == is_empty(holders[0]));
        let holder = best.find(|holder| can_be_pinned(cx, service, holder))?;
        cx.update(service, &format!("--constraint-add node.hostname=={}", holder.name))
    });
    Some(
        finding
            .advise(Advice::edit(t!(next_copy_or_pin), failure.service))
            .run(pin.or_else(|| cx.on(holders[0], &format!("ls -l {}", quote(path))))),
    )
}

/// Whether either name of a bind mount suggests a file, or settings that an empty directory would hide.
fn may_be_file(cx: &Context<'_>, failure: &Failure<'_>, source: &str) -> bool {
    let spec = failure.task.map(|task| &task.spec.api.container_spec).or(failure.container.map(Container::spec));
    let contents = cx.world.env.catalogue.contents(spec.map_or("", |spec| &spec.image));
    let mounts = spec.iter().flat_map(|spec| &spec.mounts).filter(|mount| mount.source == source);
    let mut paths = mounts.map(|mount| mount.target.as_str()).chain([source]);
    paths.any(|path| {
        last_name(path).contains('.')
            || is_config(path, &contents)
            || ["/secrets/", "/.ssh/"].iter().any(|it| path.contains(it))
    })
}

/// Whether all of a service's tasks could run on one host, with all of their bind mounts.
fn can_be_pinned(cx: &Context<'_>, service: &Service, host: &Host) -> bool {
    let task = &service.spec.task;
    let mut binds = task.api.container_spec.mounts.iter().filter(|mount| mount.kind == "bind");
    !service.spec.mode.is_by_node()
        && binds.all(|mount| host.engine.paths.has(&mount.source))
        && node::unavailable(cx, host).is_none()
        && cx.node_of(host).is_some_and(|node| task.constraints.iter().all(|constraint| constraint.matches(node)))
}

fn relative_path(_: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let MountFailure::RelativePath(path) = failure.mount()? else { return None };
    Some(
        Finding::error(t!(cause_relative_path, name = failure.name, path))
            .advise(Advice::edit(t!(next_absolute_path), failure.service)),
    )
}

fn port_taken(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (&ErrorCause::PortAllocated(port), host) = (failure.cause?, failure.host) else { return None };
    let holds =
        |container: &&Container| container.runs() && bound_ports(container).any(|bound| bound.published == port);
    let Some(holder) = host.engine.containers.values().find(holds) else { return Some(failure.repaired()) };
    let cause = t!(cause_port_taken, name = failure.name, port, node = host.name, container = holder.name);
    let command = cx.docker_on(host, &format!("docker ps --filter name={}", holder.name));
    Some(Finding::error(cause).advise(Advice::outside(t!(next_free_port))).run(command))
}

fn disk_full(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let is_recognised = failure.cause == Some(&ErrorCause::DiskFull);
    is_recognised.then(|| node::disk_full(cx, failure.host).unwrap_or_else(|| failure.repaired()))
}

fn pool_overlaps(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (task, host) = (failure.task.filter(|_| failure.cause == Some(&ErrorCause::PoolOverlaps))?, failure.host);
    let overlap = task.networks.iter().find_map(|attachment| {
        let own = &attachment.network;
        let subnet = own.allocated.as_ref()?.pools.first()?.subnet;
        let overlay = cx.networks().find(|other| other.key != own.key && other.overlaps(own));
        let overlaps = |text: &str| text.parse().is_ok_and(|other| subnet.overlaps(other));
        let mut local = host.engine.bridges.list(cx.world.env.seed, &host.name, false).into_iter();
        let local = local.find(|other| other.ipam.config.iter().flatten().any(|config| overlaps(&config.subnet)));
        Some((own.name(), subnet, local.map(|other| other.name).or(overlay.map(|other| other.name().to_string()))?))
    });
    let Some((network, subnet, other)) = overlap else {
        return Some(leftover_network(cx, task, host).unwrap_or_else(|| failure.repaired()));
    };
    let cause = t!(cause_pool_overlaps, network, subnet = subnet.to_string(), other, node = host.name);
    Some(
        Finding::error(cause)
            .advise(Advice::edit(t!(next_other_subnet), failure.service))
            .run(cx.docker_on(host, "docker network ls")),
    )
}

/// A network that the swarm has removed is still on the host, and has the subnet of one of the task's networks.
fn leftover_network(cx: &Context<'_>, task: &Task, host: &Host) -> Option<Finding> {
    let (own, old) = task.networks.iter().find_map(|attachment| {
        let mut local = host.engine.provision.instances().map(|instance| &instance.network);
        Some((&attachment.network, local.find(|other| other.overlaps(&attachment.network))?))
    })?;
    let finding =
        Finding::error(t!(cause_leftover_network, network = own.name(), other = old.name(), node = host.name));
    let list = format!("docker ps -a --filter network={}", old.name());
    Some(finding.advise(Advice::outside(t!(next_remove_leftover))).run(cx.docker_on(host, &list)))
}

fn executable(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let ErrorCause::Exec(exec) = failure.cause? else { return None };
    let (program, name) = (shortened(&exec.program, 60), failure.name);
    let finding = match exec.problem {
        ExecProblem::Directory => Finding::error(t!(cause_program_is_directory, name, program)),
        ExecProblem::NotExecutable => Finding::error(t!(cause_not_executable, name, program))
            .advise(Advice::edit(t!(next_chmod), failure.service)),
        ExecProblem::NotFound if program.contains(' ') => Finding::error(t!(cause_command_one_word, name, program))
            .advise(Advice::edit(t!(next_split_command), failure.service)),
        ExecProblem::NotFound if program.starts_with('-') => Finding::error(t!(cause_option_as_command, name, program))
            .advise(Advice::edit(t!(next_options_first), failure.service)),
        ExecProblem::NotFound => Finding::error(t!(cause_no_program, name, program))
            .advise(Advice::edit(t!(next_check_command), failure.service)),
    };
    Some(finding.run(failure.service.and_then(|service| cx.inspect(service))))
}

fn unknown_user(_: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let ErrorCause::UnknownAccount(user) = failure.cause? else { return None };
    let finding = Finding::error(t!(cause_unknown_user, name = failure.name, user))
        .advise(Advice::edit(t!(next_numeric_user), failure.service));
    Some(finding.for_example(failure.service, "--user UID"))
}

fn host_sysctl(_: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let ErrorCause::HostSysctl(key) = failure.cause? else { return None };
    Some(
        Finding::error(t!(cause_host_sysctl, name = failure.name, key))
            .advise(Advice::edit(t!(next_sysctl_on_nodes), failure.service)),
    )
}

fn file_onto_directory(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let MountFailure::WrongType { source: path, target } = failure.mount()? else { return None };
    let finding = Finding::error(t!(cause_mount_kind, name = failure.name, path, target, node = failure.host.name));
    let exists = failure.host.engine.paths.has(path);
    Some(finding.run(cx.on(failure.host, &format!("ls -l {}", quote(path))).filter(|_| exists)))
}

/// Any other error. Docker puts the specific part last.
fn other_error(_: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let wrappers =
        ["error during container init: ", "failed to create shim task: ", "starting container failed: ", "desc = "];
    let error = wrappers.iter().find_map(|wrapper| between(failure.error, wrapper, "\n")).unwrap_or(failure.error);
    let cause = t!(cause_start_error, name = failure.name, node = failure.host.name, error = abridged(error, 170));
    (!error.is_empty()).then(|| Finding::error(cause))
}
