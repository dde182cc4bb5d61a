//! The Docker commands in the menus of nodes, services and tasks. They need a leader.

use super::EntryKind::{self, Explain, Manage};
use super::{Builder, DiagramSubject};
use crate::i18n::{Text, t};
use crate::observe::diagram::Inventory;
use crate::swarm::object::{Availability, Mode, NodeState, Service};
use crate::swarm::store::State;
use crate::swarm::world::{DaemonState, World};

/// An entry, with the words after `docker`.
type Command = (EntryKind, Text, String);

impl Builder<'_> {
    /// Adds the commands for a subject. They first go to the leader, unless the prompt is on a manager that reaches it.
    pub(super) fn docker_commands(&mut self, subject: &DiagramSubject) {
        let world = self.world;
        let assessments = self.cx.assessments();
        let inventory = Inventory::of(world, self.cx.diagram_options(&assessments));
        for swarm in &inventory.swarms {
            let Some((leader, state)) = swarm.leader.zip(swarm.reported) else { continue };
            let own = world.host(self.prompt);
            let is_manager = own.manager.is_some() && own.daemon == DaemonState::Running && !own.is_paused();
            let is_cut = world.env.net.is_severed(own.id, leader) || world.env.net.is_severed(leader, own.id);
            let stays = is_manager && !is_cut && swarm.assessment.swarm.contains(own.id);
            let prefix = if stays { String::new() } else { format!("on {}; ", world.env.name(leader)) };
            let commands = match subject {
                DiagramSubject::Host(name) => of_node(world, state, name),
                DiagramSubject::Service(name) => {
                    state.services.values().find(|service| **service.name() == **name).map(|it| of_service(it))
                }
                DiagramSubject::Task(id) => of_task(state, id),
                _ => None,
            };
            for (kind, text, words) in commands.unwrap_or_default() {
                self.add(kind, &text, format!("{prefix}docker {words}"));
            }
        }
    }
}

fn of_node(world: &World, state: &State, name: &str) -> Option<Vec<Command>> {
    let host = world.host_named(name)?;
    let node = state.nodes.values().filter(|node| node.host == host).max_by_key(|node| node.key)?;
    // A host that has joined twice has two nodes of one name.
    let hostname = &node.description.hostname;
    let is_unique = state.nodes.values().filter(|other| other.description.hostname == *hostname).count() == 1;
    let reference = if is_unique && **hostname == *name { name.to_owned() } else { node.id.text() };
    let (text, availability) = match node.spec.availability {
        Availability::Active => (t!(menu_drain), "drain"),
        _ => (t!(menu_activate), "active"),
    };
    Some(vec![(Manage, text, format!("node update --availability {availability} {reference}"))])
}

fn of_service(service: &Service) -> Vec<Command> {
    let name = service.name();
    let mut commands = vec![
        (Explain, t!(menu_tasks), format!("service ps {name}")),
        (Explain, t!(menu_logs), format!("service logs --tail 10 {name}")),
    ];
    if let Mode::Replicated { replicas } = service.spec.mode {
        commands.push((Manage, t!(menu_scale_up), format!("service scale -d {name}={}", replicas.saturating_add(1))));
        if replicas > 0 {
            commands.push((Manage, t!(menu_scale_down), format!("service scale -d {name}={}", replicas - 1)));
        }
    }
    commands.push((Manage, t!(menu_restart), format!("service update -d --force {name}")));
    if service.previous_spec.is_some() {
        commands.push((Manage, t!(menu_rollback), format!("service rollback -d {name}")));
    }
    commands
}

/// Logs come from the task's node, so that has to be up.
fn of_task(state: &State, id: &str) -> Option<Vec<Command>> {
    let task = state.tasks.values().find(|task| task.id.text() == id)?;
    let is_up = state.nodes.get(task.node?)?.status.state == NodeState::Ready;
    is_up.then(|| vec![(Explain, t!(menu_logs), format!("service logs --tail 10 {id}"))])
}
