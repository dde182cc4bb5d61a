//! What services lose when their tasks must leave a host. It reads the host's containers and volumes, because those
//! outlast its entry in `docker node ls`. Each warning names every service, however many there are.

use super::data;
use crate::i18n::{Text, t};
use crate::observe::storage::{DataMount, Scope};
use crate::observe::why::base::context::Context;
use crate::swarm::object::constraint::Constraint;
use crate::swarm::object::{Node, Role, Service};
use crate::swarm::world::Host;
use crate::swarm::world::quorum::Quorum;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The warnings for a host whose tasks end, and which can take their successors. `is_leaving` if another warning speaks
/// of its anonymous volumes.
pub(super) fn restart(cx: &Context<'_>, host: &Host, is_leaving: bool) -> Vec<Text> {
    let mut warnings = Vec::from_iter(lost_volumes(cx, host, |_| true));
    if warnings.is_empty() && !is_leaving && !host.engine.anonymous_task_volumes().is_empty() {
        warnings.push(t!(caution_daemon_restarts, node = host.name));
    }
    let is_free = |own: &Service| !own.spec.mode.is_by_node() && data::may_move(cx, &own.spec.task.constraints);
    let services = names(cx.services().filter(|own| is_free(own) && uses_local_data(cx, own, host)));
    warnings.extend(services.map(|services| t!(caution_may_move, services, node = host.name)));
    warnings
}

/// The warnings for a host that takes no more tasks.
pub(super) fn departure(cx: &Context<'_>, host: &Host) -> Vec<Text> {
    let is_home = |service: &Service| data::home(cx, service).is_some_and(|(_, home)| home.host.id == host.id);
    let stranded = names(cx.services().filter(|own| uses_local_data(cx, own, host) || is_home(own)));
    let stranded = stranded.map(|services| t!(caution_strands_data, services, node = host.name));
    lost_volumes(cx, host, |_| true).into_iter().chain(stranded).collect()
}

pub(super) fn new_role(cx: &Context<'_>, host: &Host, role: Role) -> Vec<Text> {
    let mut warnings = eviction(cx, host, |node| node.role = role);
    let Quorum { reachable, total } = cx.quorum;
    if role == Role::Worker && cx.is_working_manager(host) && total > 1 {
        let after = Quorum { reachable: reachable - 1, total: total - 1 };
        let spare = |quorum: Quorum| quorum.reachable.saturating_sub(quorum.needed());
        if spare(after) < spare(cx.quorum) {
            warnings.push(t!(caution_fewer_managers, node = host.name, spare = spare(after)));
        }
    }
    warnings
}

/// `value` is `None` if the label is removed.
pub(super) fn new_label(cx: &Context<'_>, host: &Host, key: &str, value: Option<&str>) -> Vec<Text> {
    let mut warnings = eviction(cx, host, |node| {
        let labels = Arc::make_mut(&mut node.spec.labels);
        labels.remove(key);
        labels.extend(value.map(|value| (key.to_owned(), value.to_owned())));
    });
    if let Some(wanted) = value.and_then(|value| Constraint::parse(&format!("node.labels.{key}=={value}")).ok()) {
        let invited = cx.services().filter(|service| service.spec.task.constraints.contains(&wanted));
        warnings.extend(invited.filter_map(|service| start_away_from_data(cx, service, host)));
    }
    warnings
}

fn start_away_from_data(cx: &Context<'_>, service: &Service, host: &Host) -> Option<Text> {
    let (mount, home) = data::home(cx, service).filter(|(_, home)| home.host.id != host.id)?;
    Some(t!(caution_starts_empty, service = service.name(), source = mount.source, node = home.host.name))
}

/// The warnings for the services whose constraints a host's node no longer satisfies after a change.
fn eviction(cx: &Context<'_>, host: &Host, change: impl FnOnce(&mut Node)) -> Vec<Text> {
    let Some(mut node) = cx.node_of(host).cloned() else { return Vec::new() };
    change(&mut node);
    let is_evicted = |service: &Service| !service.spec.task.constraints.iter().all(|own| own.matches(&node));
    let stranded = names(cx.services().filter(|own| is_evicted(own) && uses_local_data(cx, own, host)));
    let stranded = stranded.map(|services| t!(caution_strands_data, services, node = host.name));
    let lost = lost_volumes(cx, host, |name| cx.service(name).is_some_and(is_evicted));
    lost.into_iter().chain(stranded).collect()
}

/// The warning for the selected services whose tasks on a host keep data in volumes of their own. The host may be in
/// another swarm, or in none.
fn lost_volumes(cx: &Context<'_>, host: &Host, selects: impl Fn(&str) -> bool) -> Option<Text> {
    let mut services = BTreeSet::new();
    for container in host.engine.containers.values().filter(|container| container.runs()) {
        let Some(task) = container.task().filter(|task| selects(&task.service_name)) else { continue };
        let is_kept = cx.owner(container).is_some_and(|service| data::has_database_in_named_volume(cx, service));
        let is_lost = |mount: &DataMount| mount.scope == Scope::Task && (!is_kept || data::has_content(mount, host));
        if DataMount::of_container(host, container).iter().any(is_lost) {
            services.insert(&task.service_name);
        }
    }
    let services = Vec::from_iter(services);
    (!services.is_empty()).then(|| t!(caution_ends_tasks, services = Text::list(&services), node = host.name))
}

fn uses_local_data(cx: &Context<'_>, service: &Service, host: &Host) -> bool {
    let here = cx.running(service).into_iter().filter(|(own, _)| own.id == host.id);
    here.flat_map(|(_, container)| DataMount::of_container(host, container)).any(|mount| mount.scope == Scope::Node)
}

fn names<'a>(services: impl Iterator<Item = &'a Service>) -> Option<Text> {
    let names = Vec::from_iter(services.map(Service::name));
    (!names.is_empty()).then(|| Text::list(&names))
}
