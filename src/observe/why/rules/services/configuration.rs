//! Rules for a service whose tasks may all be running, but which does not do what its author probably expects.

use super::{replicas, stack, storage, update};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::Finding;
use crate::observe::why::rules::networking::{names, ports, proxy};
use crate::observe::why::rules::requests::request;
use crate::observe::why::rules::tasks::{dependency, eviction, image, placement};
use crate::swarm::daemon::engine::ContainerState;
use crate::swarm::object::{Mode, Node, Service, Task, TaskState};

/// The time in which a task that exits on its stop signal is gone, with the wait for gossip.
pub(super) const USUAL_STOP: Duration = Duration::from_secs(4);

pub(in crate::observe::why) const RULES: &[fn(&Context<'_>, &Service) -> Option<Finding>] = &[
    without_tasks,
    storage::lost_data,
    ports::wrong_target,
    proxy::api_client_on_worker,
    proxy::traefik,
    names::two_owners,
    names::unreachable_peer,
    dependency::removed_peer,
    dependency::unknown_database,
    stack::empty_variable,
    storage::secret_variable,
    storage::stale_options,
    storage::second_server,
    storage::separate_volumes,
    storage::ignored_database,
    storage::overlapping_update,
    storage::first_start,
    image::stale_tag,
    update::skipped,
    replicas::not_stopped,
    replicas::stray_container,
    request::lost_during_update,
    |cx, service| replicas::drained_at_once(cx, service, None),
    eviction::recent,
    stack::overridden,
    storage::anonymous_volume,
    storage::unmounted_folder,
    storage::separate_binds,
    placement::uneven,
    request::masked_source,
    stack::not_pruned,
    stack::edited_since_deploy,
    stack::ignored_options,
    killed_at_stop,
    ports::host_mode,
    placement::nodes_without_plugin,
    placement::excluded_nodes,
];

/// A service that is not meant to have any task: it is scaled to zero, or global without an eligible node.
pub(super) fn without_tasks(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let constraints = &service.spec.task.constraints;
    match service.spec.mode {
        Mode::Replicated { replicas: 0 } => {
            let command = cx.manager(&format!("docker service scale -d {}=1", service.name()));
            let cause = t!(cause_scaled_to_zero, service = service.name());
            if cx.has_client(service) {
                return Some(Finding::warning(cause).run(command));
            }
            Some(Finding::note(cause).run(command).setting(cx.inspect(service)))
        }
        Mode::Global => placement::unsatisfiable(cx, service, constraints).or_else(|| {
            let satisfies = |node: &&Node| constraints.iter().all(|constraint| constraint.matches(node));
            let nodes: Vec<&Node> = cx.nodes().filter(satisfies).collect();
            placement::none_available(cx, service, &nodes).filter(|_| cx.running(service).is_empty())
        }),
        _ => None,
    }
}

/// The last container that Swarm stopped ignored its stop signal, and the present spec has the same command.
fn killed_at_stop(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let task = cx.tasks(service).filter(|task| task.status.state == TaskState::Shutdown).max_by_key(|task| task.key)?;
    let (old, new) = (&task.spec.api.container_spec, &service.spec.task.api.container_spec);
    let is_same = (&old.image, &old.command, &old.args, old.init, &old.stop_signal, old.stop_grace_period)
        == (&new.image, &new.command, &new.args, new.init, &new.stop_signal, new.stop_grace_period);
    if is_same { kill_after_grace(cx, service, task) } else { None }
}

/// The newest task that was killed after its grace period, whatever its spec. The leader need not know yet.
pub(in crate::observe::why) fn last_stop_killed(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let stopped =
        cx.tasks(service).filter(|task| task.desired > TaskState::Complete && task.status.state != TaskState::Failed);
    Vec::from_iter(stopped).into_iter().rev().find_map(|task| kill_after_grace(cx, service, task))
}

fn kill_after_grace(cx: &Context<'_>, service: &Service, task: &Task) -> Option<Finding> {
    let container = cx.container_of(task)?;
    let host = cx.host_of(task)?;
    let ContainerState::Exited { code: 137, at } = container.state else { return None };
    let was_lost = cx.history.host_stop_fault(cx.history.records.partition_point(|record| record.at <= at), host.id);
    if container.oom_killed || was_lost.is_some() || !cx.focus.covers(at) {
        return None;
    }
    let grace = task.spec.stop_grace_period;
    if let Some(needed) = container.behaviour.stop.filter(|needed| *needed >= grace) {
        let finding = Finding::note(t!(cause_stop_too_slow, service = service.name(), needed, grace));
        return Some(finding.advise(Advice::edit(t!(next_longer_grace), [service])).run(cx.inspect(service)));
    }
    let program = container.program.words.iter().find(|word| !word.ends_with("entrypoint.sh"));
    let shell = program
        .is_some_and(|word| word.ends_with(".sh") || matches!(word.rsplit('/').next(), Some("sh" | "ash" | "bash")));
    let cause = t!(cause_killed_at_stop, service = service.name(), grace, shell);
    let guess = container.has_assumed_stop().then(|| t!(evidence_handler_assumed));
    Some(
        Finding::note(cause)
            .fact(guess)
            .advise(Advice::edit(t!(next_handle_signal), [service]))
            .run(cx.list_tasks(service)),
    )
}
