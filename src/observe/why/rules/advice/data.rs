//! Where the data of a service is, and how a command can keep the service with it.

use crate::observe::storage::{DataMount, NodeCopy, Scope};
use crate::observe::why::base::context::Context;
use crate::observe::why::rules::cluster::node;
use crate::swarm::object::constraint::Constraint;
use crate::swarm::object::{Mode, Service};
use crate::swarm::world::Host;
use std::collections::BTreeSet;

/// The mounts whose data a task on another node, or any new task, would not see. Those of single tasks come first.
pub(in crate::observe::why) fn mounts(cx: &Context<'_>, service: &Service) -> BTreeSet<DataMount> {
    let specs = [&service.spec].into_iter().chain(&service.previous_spec);
    let mut found: BTreeSet<_> =
        specs.flat_map(|spec| DataMount::of_spec(cx.world, &spec.task.api.container_spec)).collect();
    let containers = cx.tasks(service).filter_map(|task| cx.host_of(task).zip(cx.container_of(task)));
    for (host, container) in containers.filter(|(_, container)| container.started_at.is_some()) {
        // The own volume of a task that has ended is already left behind.
        let mounts = DataMount::of_container(host, container).into_iter();
        found.extend(
            mounts.filter(|mount| mount.scope == Scope::Node || (mount.scope == Scope::Task && container.runs())),
        );
    }
    found
}

/// The hosts that may have data of this swarm: its members, and those that have left it.
pub(in crate::observe::why) fn hosts<'a>(cx: &Context<'a>) -> impl Iterator<Item = &'a Host> {
    cx.hosts().filter(|host| host.disk.node.is_none() || cx.swarm.contains(host.id))
}

/// The data that the only replica of a service needs.
pub(in crate::observe::why::rules) fn home<'a>(
    cx: &Context<'a>,
    service: &Service,
) -> Option<(DataMount, NodeCopy<'a>)> {
    if !matches!(service.spec.mode, Mode::Replicated { replicas: 0 | 1 }) {
        return None;
    }
    let local = mounts(cx, service).into_iter().filter(|mount| mount.scope == Scope::Node);
    let homes = local.filter_map(|mount| mount.home(hosts(cx)).map(|home| (mount, home)));
    let declared = &service.spec.task.api.container_spec.mounts;
    homes
        .filter(|(mount, home)| mount.is_valuable(home))
        .min_by_key(|(mount, home)| (declared.iter().all(|own| own.source != mount.source), home.database.is_none()))
}

/// The other anonymous volumes of such a service's image, such as MongoDB's `/data/configdb`, may stay empty.
pub(super) fn has_database_in_named_volume(cx: &Context<'_>, service: &Service) -> bool {
    home(cx, service).is_some_and(|(_, home)| home.database.is_some())
}

pub(super) fn has_content(mount: &DataMount, host: &Host) -> bool {
    let copy = mount.copy_on(host);
    copy.has_files || copy.database.is_some()
}

/// Whether a task with these constraints could start on a host now.
pub(in crate::observe::why::rules) fn can_run_on(cx: &Context<'_>, host: &Host, constraints: &[Constraint]) -> bool {
    let satisfies = cx.node_of(host).is_some_and(|node| constraints.iter().all(|constraint| constraint.matches(node)));
    satisfies && cx.swarm.contains(host.id) && node::unavailable(cx, host).is_none()
}

/// Whether more than one host satisfies the constraints.
pub(in crate::observe::why::rules) fn may_move(cx: &Context<'_>, constraints: &[Constraint]) -> bool {
    cx.present_nodes().filter(|node| constraints.iter().all(|constraint| constraint.matches(node))).count() > 1
}

pub(in crate::observe::why) fn pin_flag(cx: &Context<'_>, host: &Host) -> String {
    let name = cx.node_of(host).map_or(&*host.name, |node| &node.description.hostname);
    format!("--constraint-add node.hostname=={name}")
}
