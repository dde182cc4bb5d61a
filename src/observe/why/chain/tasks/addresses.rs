//! Tasks that wait for an IP address: which subnet is full, what uses it, and what freed an address.
//!
//! Source: control-plane.md §4 (a task stays new until it has its addresses, and prepares until its node's load balancer has
//! one).

use super::pending::stored_task;
use crate::engine::Duration;
use crate::i18n::{Text, ToText, t};
use crate::observe::why::base::explanation::{Explanation, Line};
use crate::observe::why::base::history::History;
use crate::observe::why::chain::subject::Subject;
use crate::observe::words::docker_name_of;
use crate::observe::{self, WorldView};
use crate::swarm::api::ErrorCause;
use crate::swarm::object::{Network, NetworkKey, Task, TaskState};
use crate::swarm::store::{ChangeReason, State};
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Maximum number of address holders listed per kind.
const MAX_LISTED: usize = 4;

/// Why a task has no IP address.
pub(in crate::observe::why) enum AddressProblem {
    /// Its network was removed.
    NetworkRemoved,
    /// The task, or its node's load balancer, is waiting for an address.
    Waiting {
        /// Describes whether the task or the load balancer is waiting.
        place: Text,
        /// The network whose subnet is exhausted.
        full: Option<Arc<Network>>,
    },
}

/// Why a task of the leader's store is waiting for an address, if it is.
pub(in crate::observe::why) fn address_problem(world: &World, task: &Task) -> Option<AddressProblem> {
    let (_, manager) = WorldView(world).leader()?;
    let state = &manager.state;
    let is_removed = |key: &NetworkKey| state.networks.get(*key).is_none();
    if task.status.state == TaskState::New && task.spec.uses.networks.iter().any(is_removed) {
        return Some(AddressProblem::NetworkRemoved);
    }
    let (waiting_node, place) = match task.status.state {
        TaskState::New => (None, t!(why_task_needs_address)),
        TaskState::Preparing => (Some(state.nodes.get(task.node?)?), t!(why_node_needs_address)),
        _ => return None,
    };
    let is_unattached = |key: &&NetworkKey| match waiting_node {
        Some(node) => !node.attachments.iter().any(|place| place.network.key == **key && place.address.is_some()),
        None => true,
    };
    let mut networks = task.spec.uses.networks.iter().filter(is_unattached).filter_map(|key| state.networks.get(*key));
    let full = networks.find(|network| is_full(state, network)).cloned();
    (full.is_some() || waiting_node.is_none()).then_some(AddressProblem::Waiting { place, full })
}

/// Describes why a task is waiting for an address.
pub(in crate::observe::why::chain) fn describe_address_problem(world: &World, task: &observe::Task) -> Option<Text> {
    let (_, manager) = WorldView(world).leader()?;
    let task = stored_task(&manager.state, task)?;
    Some(match address_problem(world, task)? {
        AddressProblem::NetworkRemoved => t!(why_network_removed, service = task.service_name),
        AddressProblem::Waiting { place, full: None } => place,
        AddressProblem::Waiting { place, full: Some(network) } => {
            let (subnet, usable) = subnet_size(&network)?;
            t!(why_subnet_exhausted, waiting = place, network = network.name(), subnet, count = usable)
        }
    })
}

/// A network's subnet and its number of usable addresses.
pub(in crate::observe::why) fn subnet_size(network: &Network) -> Option<(String, u64)> {
    let pool = network.allocated.as_ref()?.pools.first()?;
    // Exclude the network and broadcast addresses.
    Some((pool.subnet.to_string(), (1u64 << (32 - u32::from(pool.subnet.length))).saturating_sub(2)))
}

pub(in crate::observe::why) fn is_full(state: &State, network: &Network) -> bool {
    let Some(pool) = network.allocated.as_ref().and_then(|allocation| allocation.pools.first()) else { return false };
    let attachments = state.tasks.values().flat_map(|task| task.networks.iter());
    let attachments = attachments.chain(state.services.values().flat_map(|service| service.endpoint.vips.iter()));
    let attachments = attachments.chain(state.nodes.values().flat_map(|node| node.attachments.iter()));
    let attachments = attachments
        .chain(state.nodes.values().flat_map(|node| node.container_attachments.iter().map(|guest| &guest.place)));
    let on_network = attachments.filter(|attachment| attachment.network.key == network.key);
    let taken: BTreeSet<_> = on_network.filter_map(|attachment| attachment.address).chain([pool.gateway]).collect();
    subnet_size(network).is_some_and(|(_, usable)| taken.len() as u64 >= usable)
}

/// Lists the services, tasks, containers and load balancers that hold a network's addresses.
pub(in crate::observe::why) fn holders(world: &World, state: &State, network: &Network) -> Text {
    let holds = |attachments: &[crate::swarm::object::Attachment]| {
        attachments.iter().any(|attachment| attachment.network.key == network.key && attachment.address.is_some())
    };
    let tasks = state.tasks.values().filter(|task| !task.status.state.is_terminal() && holds(&task.networks));
    let tasks: BTreeSet<String> = tasks.map(|task| docker_name_of(task)).collect();
    let tasks: Vec<Text> = tasks.into_iter().map(Text::from).collect();
    let services = state.services.values().filter(|service| holds(&service.endpoint.vips));
    let services: Vec<Text> = services.map(|service| service.name().to_text()).collect();
    let nodes = state.nodes.values().filter(|node| holds(&node.attachments));
    let nodes: Vec<Text> = nodes.map(|node| world.env.name(node.host).to_text()).collect();
    let containers = state
        .nodes
        .values()
        .flat_map(|node| node.container_attachments.iter().map(move |attached| (node.host, attached)));
    let containers = containers.filter(|(_, attached)| holds(std::slice::from_ref(&attached.place)));
    let containers: Vec<Text> = containers
        .map(|(host, attached)| {
            let container = world.host(host).engine.containers.get(&attached.container);
            let name =
                container.map_or_else(|| t!(why_address_removed_container), |container| container.name.to_text());
            t!(why_located, name, node = world.env.name(host))
        })
        .collect();
    let kinds = [
        (t!(why_address_services), services),
        (t!(why_address_tasks), tasks),
        (t!(why_address_containers), containers),
        (t!(why_address_balancers), nodes),
    ];
    let kinds = kinds.iter().filter(|(_, names)| !names.is_empty()).map(|(kind, names)| {
        let more = names.len().saturating_sub(MAX_LISTED);
        let names = Text::join(names.iter().take(MAX_LISTED), ", ");
        let names = if more > 0 { t!(why_and_more, names, count = more) } else { names };
        t!(why_address_group, kind, names)
    });
    Text::join(kinds, ", ")
}

impl History<'_> {
    /// If the subject's tasks are waiting on an exhausted subnet, reports the address holders and the command that
    /// created the network.
    pub(in crate::observe::why::chain) fn explain_full_network(
        &self,
        subject: &Subject,
        reported: &mut Vec<usize>,
        out: &mut Explanation,
    ) {
        let Some((_, manager)) = WorldView(self.world).leader() else { return };
        let state = &manager.state;
        let tasks = state.tasks.values().filter(|task| match subject {
            Subject::Task { service, slot, node } => {
                *task.service_name == **service && task.slot == *slot && node.is_none()
            }
            Subject::Service(service) => *task.service_name == **service,
            _ => false,
        });
        let waiting = tasks.filter(|task| task.desired <= TaskState::Complete);
        let mut full = waiting.filter_map(|task| match address_problem(self.world, task) {
            Some(AddressProblem::Waiting { full, .. }) => full,
            _ => None,
        });
        let Some(network) = full.next() else { return };
        out.note(t!(why_address_users, network = network.name(), users = holders(self.world, state, &network)));
        let created = self.newest(|event| {
            matches!(event, TraceEvent::Object { kind: "network", name, change: "created", .. } if **name == **network.name())
        });
        if let Some(created) = created.filter(|created| !reported.contains(created)) {
            out.note(t!(why_subnet_heading, network = network.name()));
            let chain = self.chain(created);
            self.render_chain(&chain, out);
            reported.extend(chain);
        }
    }

    /// For a task that waited for an address, the record that made one available.
    pub(in crate::observe::why::chain) fn addresses_freed(&self, at: usize) -> Option<usize> {
        let TraceEvent::Task { task, state: TaskState::Pending, from: Some((TaskState::New, _)), .. } =
            self.event_at(at)
        else {
            return None;
        };
        let created = self.creation_record(at, *task)?;
        if self.records[at].at - self.records[created].at < Duration::from_secs(1) {
            return None;
        }
        // Only a leader allocates addresses, so an election may also be the cause.
        let election = self.before(at, |event| matches!(event, TraceEvent::Leads { .. }));
        election.max(self.last_address_release(at)).filter(|freed| *freed > created)
    }

    /// The last service removal or scale-down before `at`.
    fn last_address_release(&self, at: usize) -> Option<usize> {
        self.before(at, |event| {
            matches!(
                event,
                TraceEvent::ServiceRemoved { .. }
                    | TraceEvent::Task { desired: TaskState::Remove, why: ChangeReason::ScaleDown, .. }
            )
        })
    }

    /// For a running task whose predecessors were rejected for lack of an address, the event that freed one.
    pub(super) fn address_recovery_line(&self, chain: &[usize]) -> Option<Line> {
        let newest = self.running_since(chain)?;
        let created = chain.iter().find_map(|index| match self.event_at(*index) {
            TraceEvent::Task { task, err: Some(err), .. } if *err.cause() == ErrorCause::NoNodeAddress => {
                self.creation_record(*index, *task)
            }
            _ => None,
        })?;
        let freed = self.last_address_release(newest).filter(|freed| *freed > created)?;
        let command = self
            .cause(freed)
            .and_then(|request| self.originating_command(request))
            .or_else(|| self.originating_command(freed))
            .unwrap_or(freed);
        let (text, _) = self.describe_record(command);
        Some(Line::event(self.records[command].at, t!(why_until, event = text)))
    }
}
