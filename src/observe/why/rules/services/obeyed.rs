//! Rules that name a setting which Swarm has only obeyed. None is a fault, so only a focused question reaches them.

use super::replicas::Replicas;
use super::{configuration, service, update};
use crate::i18n::{Text, t};
use crate::observe::release::{Progress, Rollout};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, some_of};
use crate::observe::why::chain::services::rollout::is_outdated;
use crate::observe::why::rules::advice::change;
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::networking::{names, ports};
use crate::observe::words::docker_name_of;
use crate::shell::absolute;
use crate::swarm::object::{FailureAction, Mode, NodeState, Service, Task, TaskState, UpdateConfig, UpdateOrder};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::Host;
use crate::swarm::world::edits::{Edit, Edited};
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeSet;

/// Maximum number of commands that are listed as the source of a spec.
const MAX_EDITS: usize = 3;

fn setting(cx: &Context<'_>, service: &Service, cause: Text) -> Finding {
    let finding = Finding::note(cause).setting(cx.inspect(service));
    if cx.faults().is_empty() { finding.advise(Advice::question(t!(next_obeyed_spec))) } else { finding }
}

/// For a field of the task template that `docker service inspect --pretty` leaves out.
fn unlisted_setting(cx: &Context<'_>, service: &Service, cause: Text, field: &str) -> Finding {
    let format = format!("'{{{{.Spec.TaskTemplate.{field}}}}}'");
    setting(cx, service, cause).run(cx.manager(&format!("docker service inspect -f {format} {}", service.name())))
}

/// The settings of the update or rollback that is under way, and the word with which their flags start.
fn rollout(cx: &Context<'_>, service: &Service) -> Option<(UpdateConfig, &'static str)> {
    let rollout = cx.rollout(service)?;
    rollout.is_running().then(|| (rollout.config, rollout.kind()))
}

/// How many replicas a rollout replaces at a time.
fn batch(config: UpdateConfig, desired: usize) -> usize {
    if config.parallelism == 0 { desired } else { config.parallelism.min(desired as u64) as usize }
}

/// The tasks whose containers run, whether or not they are meant to.
fn alive<'a>(cx: &Context<'a>, service: &Service) -> Vec<&'a Task> {
    cx.tasks(service).filter(|task| cx.container_of(task).is_some_and(|container| container.runs())).collect()
}

fn creation_reason(cx: &Context<'_>, task: &Task) -> Option<ChangeReason> {
    let record = cx.history.creation_record(cx.history.records.len(), task.key)?;
    let TraceEvent::Task { why, .. } = cx.history.event_at(record) else { return None };
    Some(why.clone())
}

/// An update has stopped tasks whose replacements do not run yet.
pub(in crate::observe::why) fn stops_first(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (config, kind) = rollout(cx, service).filter(|(config, _)| config.order == UpdateOrder::StopFirst)?;
    let mut coming =
        cx.tasks(service).filter(|task| task.desired <= TaskState::Running && task.status.state < TaskState::Running);
    coming.find(|task| creation_reason(cx, task) == Some(ChangeReason::Update))?;
    let desired = Replicas::of(cx, service)?.desired;
    let count = batch(config, desired);
    let cause = t!(cause_stops_first, service = service.name(), kind, count, desired, parallelism = config.parallelism);
    Some(setting(cx, service, cause))
}

/// An update runs a new task beside an old one.
pub(in crate::observe::why) fn starts_first(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (config, kind) = rollout(cx, service).filter(|(config, _)| config.order == UpdateOrder::StartFirst)?;
    let running = alive(cx, service).len();
    let cause = t!(cause_starts_first, service = service.name(), kind, running, parallelism = config.parallelism);
    (running > Replicas::of(cx, service)?.desired).then(|| setting(cx, service, cause))
}

pub(in crate::observe::why) fn restart_delay(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let delay = service.spec.task.restart.delay;
    let mut held = cx.tasks(service).filter(|task| task.desired == TaskState::Ready);
    let task = held.find(|task| match creation_reason(cx, task) {
        Some(ChangeReason::Restart(_)) => true,
        // Swarm skips the delay for the tasks of a drained node.
        Some(ChangeReason::NodeInvalid(old)) => is_on_down_node(cx, cx.tasks(service).find(|task| task.key == old)),
        _ => false,
    })?;
    let cause = t!(cause_restart_delay, task = docker_name_of(task), delay);
    Some(unlisted_setting(cx, service, cause, "RestartPolicy.Delay"))
}

fn is_on_down_node(cx: &Context<'_>, task: Option<&Task>) -> bool {
    task.and_then(|task| cx.node_of(cx.host_of(task)?)).is_some_and(|node| node.status.state == NodeState::Down)
}

/// A task is using its grace period.
pub(in crate::observe::why) fn slow_stop(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let mut stopping = alive(cx, service).into_iter().filter(|task| task.desired > TaskState::Complete);
    let task = stopping.find(|task| {
        let is_reachable = cx.host_of(task).is_some_and(|host| node::out_of_contact(cx, host).is_none());
        is_reachable && cx.world.now() - task.meta.updated_at > configuration::USUAL_STOP
    })?;
    let cause = t!(cause_in_grace_period, task = docker_name_of(task), grace = task.spec.stop_grace_period);
    Some(unlisted_setting(cx, service, cause, "ContainerSpec.StopGracePeriod"))
}

/// Every replica is on one node, which is out of contact.
pub(in crate::observe::why) fn one_node(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let wanted = cx.tasks(service).filter(|task| task.desired == TaskState::Running);
    let hosts: Vec<&Host> = wanted.filter_map(|task| cx.host_of(task)).collect();
    let first = hosts.first()?;
    let fault = node::out_of_contact(cx, first)?;
    let count = Replicas::of(cx, service)?.desired;
    if hosts.len() != count || hosts.iter().any(|host| host.id != first.id) {
        return None;
    }
    let pin = placement_flags(service).map(|flags| t!(cause_placed_by, service = service.name(), flags));
    Some(fault.after(t!(cause_all_on_one_node, service = service.name(), count, node = first.name)).fact(pin))
}

/// How many containers really run, if the managers count more tasks.
pub(in crate::observe::why) fn lagging_count(cx: &Context<'_>, service: &Service) -> Option<Text> {
    let reported = cx.tasks(service).filter(|task| task.status.state == TaskState::Running).count();
    let count = alive(cx, service).len();
    (count < reported).then(|| t!(evidence_count_lags, count))
}

/// The leader has yet to notice that a task's node is gone.
pub(in crate::observe::why) fn undetected_loss(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let wanted = cx.tasks(service).filter(|task| task.desired == TaskState::Running);
    wanted.filter_map(|task| cx.host_of(task)).find_map(|host| heartbeat(cx, host))
}

/// When a node that is out of contact is marked Down.
pub(in crate::observe::why) fn heartbeat(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    cx.leader?;
    node::out_of_contact(cx, host)?;
    let period = cx.state?.cluster.as_ref()?.heartbeat_period;
    let is_down = cx.node_of(host)?.status.state == NodeState::Down;
    let finding = Finding::note(t!(cause_heartbeat_period, node = host.name, period, is_down));
    Some(finding.setting(cx.manager("docker info")))
}

/// The newest task of the present spec that has failed.
fn failed_task<'a>(cx: &Context<'a>, service: &Service) -> Option<&'a Task> {
    let failed = cx.tasks(service).filter(|task| matches!(task.status.state, TaskState::Failed | TaskState::Rejected));
    failed.filter(|task| !is_outdated(task, service)).max_by_key(|task| task.key)
}

/// What an update did about the failure of its tasks, unless it rolled back.
pub(in crate::observe::why) fn failure_action(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    service.update_status.as_ref()?;
    let Rollout { config, progress, .. } = cx.rollout(service).filter(|rollout| !rollout.is_rollback)?;
    let name = service.name();
    let ratio = f32::from_bits(config.max_failure_ratio_bits).to_string();
    let cause = match progress {
        Progress::Paused if config.failure_action == FailureAction::Pause => t!(cause_action_pause, service = name),
        Progress::Paused => return None,
        _ if failed_task(cx, service).is_none() => return None,
        _ if config.failure_action == FailureAction::Continue => t!(cause_action_continue, service = name),
        _ if config.max_failure_ratio_bits != 0 => {
            t!(cause_failures_tolerated, service = name, ratio, monitor = config.monitor)
        }
        Progress::Ended => t!(cause_monitor_over, service = name, monitor = config.monitor),
        Progress::Running => return None,
    };
    Some(setting(cx, service, cause))
}

/// A rollout is still under way, and no task has failed. A fault that delays one comes first.
pub(in crate::observe::why) fn pace(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (UpdateConfig { parallelism, delay, monitor, .. }, kind) = rollout(cx, service)?;
    if cx.is_stalled(service) || cx.tasks(service).any(|task| !is_outdated(task, service) && task.status.err.is_some())
    {
        return None;
    }
    let desired = Replicas::of(cx, service)?.desired;
    let running = alive(cx, service).into_iter().filter(|task| task.status.state == TaskState::Running);
    let count = running.filter(|task| !is_outdated(task, service)).count();
    let cause = t!(cause_rollout_pace, service = service.name(), kind, count, desired, parallelism, delay, monitor);
    let delayed = service::task_findings(cx, service, &|_| true).into_iter().find(|it| !it.faults.is_empty());
    Some(delayed.map_or_else(|| setting(cx, service, cause.clone()), |fault| fault.fact(cause.clone())))
}

/// An update has completed, because Swarm saw no task fail.
pub(in crate::observe::why) fn completed(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let status = service.update_status.as_ref()?;
    if !update::has_completed(cx, service) || cx.is_stalled(service) {
        return None;
    }
    let time = status.completed_at.filter(|time| cx.focus.covers(*time))?;
    let has_check = cx.running(service).first()?.1.health.is_some();
    let cause = t!(cause_update_completed, service = service.name(), time, has_check);
    failed_task(cx, service).is_none().then(|| setting(cx, service, cause))
}

/// The last change of the spec was of a kind that replaces tasks.
pub(in crate::observe::why) fn replaced_tasks(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let time = service.update_status.as_ref()?.started_at;
    let applies = cx.focus.covers(time) && change::replaces_tasks(change::earlier(cx, service).next()?, service);
    applies.then(|| setting(cx, service, t!(cause_update_replaces, service = service.name(), time)))
}

/// A job that has yet to finish.
pub(in crate::observe::why) fn concurrency(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let Mode::ReplicatedJob { total, max_concurrent } = service.spec.mode else { return None };
    let running = alive(cx, service).len();
    cx.tasks(service).find(|task| !task.status.state.is_terminal())?;
    Some(setting(cx, service, t!(cause_job_concurrency, service = service.name(), total, max_concurrent, running)))
}

/// A service runs exactly the tasks that its spec asks for.
pub(in crate::observe::why) fn replica_count(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let Replicas { running, desired } = Replicas::of(cx, service)?;
    let cause =
        t!(cause_replica_count, service = service.name(), desired, is_global = service.spec.mode == Mode::Global);
    (running == desired && alive(cx, service).len() == desired).then(|| setting(cx, service, cause))
}

/// A service's placement settings as flags, if it has any.
fn placement_flags(service: &Service) -> Option<String> {
    let placement = service.spec.task.api.placement.as_ref()?;
    let mut flags = Vec::from_iter(placement.constraints.iter().map(|text| format!("--constraint {text}")));
    let spreads = placement.preferences.iter().map(|preference| &preference.spread);
    flags.extend(spreads.map(|spread| format!("--placement-pref spread={}", spread.spread_descriptor)));
    if placement.max_replicas > 0 {
        flags.push(format!("--replicas-max-per-node {}", placement.max_replicas));
    }
    (!flags.is_empty()).then(|| flags.join(" "))
}

/// A placement preference names a label that no node has.
pub(in crate::observe::why) fn idle_preference(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let mut labels = service.spec.task.preferences.iter().filter_map(|spread| spread.strip_prefix("node.labels."));
    let label = labels.find(|label| cx.nodes().all(|node| !node.spec.labels.contains_key(*label)))?;
    let finding = Finding::note(t!(cause_preference_without_label, service = service.name(), label));
    Some(finding.run(cx.manager("docker node inspect --format '{{.Spec.Labels}}' $(docker node ls -q)")))
}

pub(in crate::observe::why) fn placement(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let hosts: BTreeSet<_> = alive(cx, service).into_iter().filter_map(|task| Some(&cx.host_of(task)?.name)).collect();
    let cause = match placement_flags(service) {
        Some(flags) => t!(cause_placed_by, service = service.name(), flags),
        None => t!(cause_placed_freely, service = service.name()),
    };
    let nodes = (!hosts.is_empty()).then(|| t!(evidence_runs_on, service = service.name(), nodes = some_of(hosts)));
    let mut changes = edits(cx, service).filter(|(_, [old, new])| placement_flags(old) != placement_flags(new));
    Some(setting(cx, service, cause).fact(nodes).fact(changes.next().and_then(|(edit, _)| change::evidence(cx, edit))))
}

/// What a spec puts into a container, besides the files of its image.
pub(in crate::observe::why) fn mounted_files(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let spec = &service.spec.task.api.container_spec;
    let mut flags = Vec::new();
    for secret in &spec.secrets {
        flags.push(format!("--secret source={},target={}", secret.name, absolute("/run/secrets", &secret.file.name)));
    }
    for config in &spec.configs {
        flags.push(format!("--config source={},target={}", config.name, absolute("/", &config.file.name)));
    }
    for mount in &spec.mounts {
        flags.push(format!("--mount type={},source={},target={}", mount.kind, mount.source, mount.target));
    }
    let cause = t!(cause_files_from_spec, service = service.name(), flags = flags.join(" "), count = flags.len());
    Some(setting(cx, service, cause))
}

pub(in crate::observe::why) fn published_port(cx: &Context<'_>, port: u16) -> Option<Finding> {
    let (service, config) = ports::publisher(cx, port)?;
    Some(setting(cx, service, t!(cause_port_published, service = service.name(), port, ingress = config.ingress)))
}

/// The edits of a service with its old and new versions, newest first.
fn edits<'a>(cx: &Context<'a>, service: &Service) -> impl Iterator<Item = (&'a Edit, [&'a Service; 2])> + use<'a> {
    let id = service.id;
    cx.world.env.edits().filter_map(move |edit| match &edit.what {
        Edited::Service { old, new } if old.id == id => Some((edit, [&**old, &**new])),
        _ => None,
    })
}

/// Where a service's spec comes from. Any of its edits may have made the setting in question, so the earlier ones follow.
pub(in crate::observe::why) fn last_edit(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let Some((edit, versions)) = edits(cx, service).next() else {
        // Only the latest edits are kept, so their absence does not show that there were none.
        let is_as_created = service.previous_spec.is_none() && service.update_status.is_none();
        return is_as_created.then(|| setting(cx, service, t!(cause_spec_as_created, service = service.name())));
    };
    let settings = change::settings(cx, edit, versions);
    let cause = t!(cause_spec_changed, service = service.name(), time = edit.at, settings);
    let commands = edits(cx, service).take(MAX_EDITS).map(|(edit, _)| change::evidence(cx, edit));
    Some(commands.fold(setting(cx, service, cause), Finding::fact))
}

/// When, and by which command, a service's networks last changed.
pub(in crate::observe::why) fn last_network_edit(cx: &Context<'_>, service: &Service) -> Option<Text> {
    let (edit, _) =
        edits(cx, service).find(|(_, [old, new])| old.spec.task.api.networks != new.spec.task.api.networks)?;
    change::evidence(cx, edit)
}

/// Adds to a finding about an unknown name that an update has taken it from a service.
pub(in crate::observe::why) fn with_removed_alias(cx: &Context<'_>, finding: Finding, name: &str) -> Finding {
    let mut all = cx.services().flat_map(|service| edits(cx, service));
    match all.find(|(_, [old, new])| names::has_name(cx, old, name) && !names::has_name(cx, new, name)) {
        Some((edit, [_, new])) => {
            finding.after(t!(cause_alias_removed, name, service = new.name())).fact(change::evidence(cx, edit))
        }
        None => finding,
    }
}

pub(in crate::observe::why) fn last_node_edit(cx: &Context<'_>) -> Option<Finding> {
    cx.world.env.edits().filter(|edit| cx.focus.covers(edit.at)).find_map(|edit| {
        let Edited::Node { new, .. } = &edit.what else { return None };
        let cause =
            t!(cause_node_changed, node = cx.name(new.host), time = edit.at, command = change::typed_line(cx, edit)?);
        Some(Finding::note(cause).setting(cx.manager("docker node ls")))
    })
}

/// When, and by which command, a node was last promoted or demoted. That decides the size of the quorum ever after.
pub(in crate::observe::why) fn last_role_change(cx: &Context<'_>) -> Option<Text> {
    let mut edits = cx.world.env.edits();
    let edit = edits.find(|edit| matches!(&edit.what, Edited::Node { old, new } if old.spec.role != new.spec.role))?;
    Some(t!(evidence_role_changed, time = edit.at, command = change::typed_line(cx, edit)?))
}

/// The service that reserves the most CPU or memory.
pub(in crate::observe::why) fn largest_reservation(cx: &Context<'_>, resource: &str) -> Option<Finding> {
    let mut shares = Vec::new();
    for service in cx.services() {
        let reserved = service.spec.task.reserved;
        let (each, flag) = match resource {
            "cpu" => (reserved.nano_cpus, format!("--reserve-cpu {}", reserved.nano_cpus as f64 / 1e9)),
            "memory" => (reserved.memory_bytes, format!("--reserve-memory {}M", reserved.memory_bytes >> 20)),
            _ => return None,
        };
        let count = cx.tasks(service).filter(|task| task.node.is_some() && !task.status.state.is_terminal()).count();
        shares.push((i128::from(each) * count as i128, service, count, flag));
    }
    let (_, service, count, flag) = shares.into_iter().filter(|share| share.0 > 0).max_by_key(|share| share.0)?;
    Some(setting(cx, service, t!(cause_reserves_most, service = service.name(), count, flag)))
}
