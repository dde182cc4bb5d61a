//! Rules about joining and leaving the swarm.

use super::{node, quorum};
use crate::engine::Duration;
use crate::i18n::{id, t};
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::{Finding, Level};
use crate::observe::why::rules::advice::effects;
use crate::observe::why::rules::networking::network;
use crate::shell::quote;
use crate::swarm::object::{Node, NodeState, Role};
use crate::swarm::world::{Host, SWARM_PORT};

/// The clock offset from which a new certificate is not valid for the other side.
const CLOCK_TOLERANCE: Duration = Duration::from_hours(1);

/// The line that makes a host a worker.
pub(in crate::observe::why::rules) fn join_command(cx: &Context<'_>, host: &Host) -> Option<String> {
    // A join that timed out continues in the background, and blocks a new one.
    let is_free = host.disk.node.is_none() && host.calls.is_empty();
    join_once_free(cx, host).filter(|_| is_free)
}

fn join_once_free(cx: &Context<'_>, host: &Host) -> Option<String> {
    let is_reachable =
        |manager: &&Host| cx.is_working_manager(manager) && network::obstacle(cx, host, manager, SWARM_PORT).is_none();
    let (manager, token) = (cx.hosts().find(is_reachable)?, cx.state?.cluster.as_ref()?.token(false));
    let port = cx.world.env.ports.get(&manager.id).map_or(SWARM_PORT, |(listen, _)| *listen);
    cx.docker_on(host, &format!("docker swarm join --token {token} {}:{port}", manager.interface))
}

/// Extends the removal of a worker that has left, so that it joins again with its labels.
pub(in crate::observe::why::rules) fn with_rejoin(cx: &Context<'_>, host: &Host, finding: Finding) -> Finding {
    if !finding.is(id::cause_left) {
        return finding;
    }
    match join_command(cx, host) {
        Some(join) => finding.instead(Advice::command(t!(next_join_again)), replacing_node(cx, host, join)),
        None => finding,
    }
}

/// The line that gives a host a new membership in place of one that the managers reject.
pub(super) fn leave_and_join(cx: &Context<'_>, host: &Host) -> Option<String> {
    let leave = cx.docker_on(host, "docker swarm leave --force")?;
    Some(match join_once_free(cx, host).filter(|_| cx.world.env.rules.why_answers_in_full) {
        Some(join) => format!("{leave}; {}", replacing_node(cx, host, join)),
        None => leave,
    })
}

/// The line that brings back a host which has left the swarm or was removed from it, and the node that it will be.
pub(in crate::observe::why) fn readmission(cx: &Context<'_>, host: &Host) -> Option<(String, Node)> {
    let line = match removed(cx, host) {
        Some(_) => join_once_free(cx, host).and(leave_and_join(cx, host))?,
        // Its old entry must be demoted first.
        None if cx.votes(host) => return None,
        None => replacing_node(cx, host, join_command(cx, host)?),
    };
    // The ID is another node's, so no constraint that selects this host by its ID holds.
    let mut node = cx.present_nodes().find(|other| other.host != host.id)?.clone();
    node.spec.labels = cx.node_of(host).map(|old| old.spec.labels.clone()).unwrap_or_default();
    Some((line, Node { role: Role::Worker, description: host.description.clone(), host: host.id, ..node }))
}

/// Extends a join, so that the new node takes the place and the labels of the host's old one.
fn replacing_node(cx: &Context<'_>, host: &Host, join: String) -> String {
    let Some(old) = cx.node_of(host) else { return join };
    let mut commands = Vec::from_iter(cx.manager(&format!("docker node rm --force {}", node::reference(cx, old))));
    commands.push(join);
    for (key, value) in old.spec.labels.iter() {
        let label = quote(&format!("{key}={value}"));
        commands.extend(cx.manager(&format!("docker node update --label-add {label} {}", host.name)));
    }
    commands.join("; ")
}

pub(in crate::observe::why::rules) fn not_in_swarm(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    if host.disk.node.is_some() {
        return None;
    }
    let node = &host.name;
    if cx.hosts().all(|other| other.disk.node.is_none()) {
        return Some(Finding::note(t!(cause_no_swarm)).run(cx.docker_on(host, "docker swarm init")));
    }
    // A join that fails after the certificate was issued leaves an entry for a node that never registered.
    let Some(entry) = cx.node_of(host).filter(|entry| !entry.description.hostname.is_empty()) else {
        if cx.votes(host) {
            return Some(Finding::error(t!(cause_left_as_manager, node)).run("why quorum".to_owned()));
        }
        return Some(Finding::note(t!(cause_not_joined, node)).run(join_command(cx, host)));
    };
    let reference = node::reference(cx, entry);
    Some(match entry.role {
        // Docker refuses to demote a manager that is not a Raft member.
        Role::Manager if !cx.votes(host) => Finding::warning(t!(cause_left_raft, node))
            .harmless()
            .run(cx.manager(&format!("docker node rm --force {reference}"))),
        Role::Manager => Finding::error(t!(cause_left_as_manager, node))
            .advise(Advice::change(t!(next_demote_and_remove), [Effect::Vacates(host.id)]))
            .run(cx.manager(&format!("docker node demote {reference}"))),
        Role::Worker => Finding::warning(t!(cause_left, node))
            .harmless()
            .run(cx.manager(&format!("docker node rm --force {reference}"))),
    })
}

/// Whether a host belongs to the swarm that the leader manages.
fn is_in_this_swarm(cx: &Context<'_>, host: &Host) -> Option<bool> {
    let certificate = &host.disk.credentials.as_ref().filter(|_| host.disk.node.is_some())?.certificate;
    Some(certificate.organization == cx.state?.cluster.as_ref()?.id)
}

pub(in crate::observe::why) fn removed(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let id = host.disk.node.as_ref()?.id;
    let applies = is_in_this_swarm(cx, host)? && cx.state?.gone_nodes.iter().any(|(_, gone)| *gone == id);
    let finding = Finding::warning(t!(cause_node_removed, node = host.name))
        .advise(Advice::change(t!(next_leave_and_join), effects::rejoining(cx, host)));
    applies.then(|| finding.run(leave_and_join(cx, host)))
}

pub(in crate::observe::why::rules) fn separate_swarm(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let is_fork = is_in_this_swarm(cx, host).filter(|_| !cx.swarm.contains(host.id))?;
    let (node, leader) = (&host.name, cx.name(cx.world.swarm_leader()?.0));
    let finding = match is_fork {
        true => Finding::error(t!(cause_split_swarm, node, leader)).harms(Level::Degraded).advise(Advice::change(
            t!(next_choose_swarm),
            cx.world.manager_hosts().map(|host| Effect::Restarts(host.id)),
        )),
        false => {
            let finding = Finding::warning(t!(cause_separate_swarm, node, leader))
                .advise(Advice::change(t!(next_leave_and_join), effects::rejoining(cx, host)));
            finding.fact(host.manages().then(|| t!(evidence_leaving_deletes, node)))
        }
    };
    Some(finding.run(cx.docker_on(host, "docker info")))
}

/// A finding for one host of each other swarm.
pub(in crate::observe::why) fn other_swarms<'a>(cx: &Context<'a>) -> Vec<(&'a Host, Finding)> {
    let others = cx.world.swarms().into_iter().filter(|other| other != cx.swarm);
    let hosts =
        others.filter_map(|other| other.hosts.iter().map(|id| cx.world.host(*id)).min_by_key(|host| !host.manages()));
    hosts.filter_map(|host| Some((host, separate_swarm(cx, host)?))).collect()
}

/// A host has left and rejoined, and its old nodes are still listed.
pub(in crate::observe::why::rules) fn stale_entry(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let own = host.disk.node.as_ref()?.id;
    cx.node_of(host).filter(|_| cx.has_old_nodes())?;
    let is_old = |node: &&Node| node.host == host.id && node.id != own && !node.description.hostname.is_empty();
    let old: Vec<&Node> = cx.nodes().filter(is_old).collect();
    cx.nodes().find(|node| node.id == own && !old.is_empty())?;
    let finding = Finding::warning(t!(cause_stale_entry, node = host.name, count = old.len() + 1));
    let ids = |nodes: &[&Node]| nodes.iter().map(|node| node.id.text()).collect::<Vec<_>>().join(" ");
    let managers: Vec<&Node> = old.iter().copied().filter(|node| node.role == Role::Manager).collect();
    if !managers.is_empty() && cx.raft_members.iter().any(|member| member.host.id == host.id && member.is_stale()) {
        let finding =
            finding.fact(t!(why_stale_member, node = host.name)).advise(Advice::change(t!(next_demote_and_remove), []));
        return Some(finding.run(cx.manager(&format!("docker node demote {}", ids(&managers)))));
    }
    let force = if old.iter().all(|node| node.status.state == NodeState::Down) { "" } else { " --force" };
    Some(finding.harmless().run(cx.manager(&format!("docker node rm{force} {}", ids(&old)))))
}

/// A manager prints a join command with an address that it does not have.
fn misadvertised(cx: &Context<'_>, manager: &Host) -> Option<Finding> {
    cx.world.env.net.interface(manager.id).unreachable_address()?;
    node::wrong_address(cx, manager)
}

/// A selected host is outside the swarm because it tried to join at a manager's wrong advertise address.
pub(in crate::observe::why::rules) fn kept_out(cx: &Context<'_>, selects: impl Fn(&Host) -> bool) -> Option<Finding> {
    let mut joins = cx.commands.iter().filter(|command| command.failed && command.docker == "swarm join");
    joins.find_map(|command| {
        let host = cx.world.host(command.host);
        if host.disk.node.is_some() || !selects(host) {
            return None;
        }
        let manager = cx.managers().find(|manager| command.words.contains(&cx.world.env.swarm_addr(manager.id)))?;
        Some(misadvertised(cx, manager)?.after(t!(cause_cannot_join, node = host.name)))
    })
}

/// Why a `docker swarm join` did not get through to a manager.
pub(in crate::observe::why::rules) fn join_obstacle(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let host = cx.world.host(command.host);
    let is_value = |index: usize| command.words[index - 1].starts_with("--") && !command.words[index - 1].contains('=');
    let mut operands = (3..command.words.len()).filter(|index| !is_value(*index)).map(|index| &command.words[index]);
    let address = operands.find(|word| !word.starts_with('-')).filter(|_| command.docker == "swarm join")?;
    let (name, port) =
        address.split_once(':').map_or((&**address, Some(SWARM_PORT)), |(name, port)| (name, port.parse().ok()));
    let target = cx.world.host_named(name).or_else(|| cx.world.env.net.host_at(name.parse().ok()?));
    let retry = |cause| Finding::error(cause).run(join_command(cx, host).or_else(|| cx.docker_on(host, "docker info")));
    let Some(target) = target.map(|target| cx.world.host(target)) else {
        let cause = t!(cause_join_no_host, address = name);
        let advertiser = cx.managers().find(|manager| manager.addr.to_string() == name);
        return Some(match advertiser.and_then(|manager| misadvertised(cx, manager)) {
            Some(finding) => finding.after(cause),
            None => retry(cause),
        });
    };
    let listens = cx.world.env.ports.get(&target.id).map_or(SWARM_PORT, |(listen, _)| *listen);
    if !target.manages() {
        return Some(retry(t!(cause_join_not_manager, node = target.name)));
    }
    if port != Some(listens) {
        return Some(retry(t!(cause_join_wrong_port, node = target.name, port = listens)));
    }
    let is_skewed = |host: &&Host| host.clock_ahead(cx.world.now()).as_nanos().abs() >= CLOCK_TOLERANCE.as_nanos();
    let skewed = [host, target].into_iter().find(is_skewed).filter(|_| command.output.contains("certificate"));
    let root = if command.output.contains("Root CA") { node::root_out_of_date(cx, host, target) } else { None };
    let finding = root
        .or_else(|| skewed.map(|host| node::skewed_clock(cx, host)))
        .or_else(|| network::obstacle(cx, host, target, SWARM_PORT))
        .or_else(|| node::out_of_contact(cx, target))
        .or_else(|| quorum::lost(cx))
        .or_else(|| node::wrong_address(cx, target))
        .or_else(|| {
            network::obstacle(cx, target, host, SWARM_PORT).filter(|_| command.output.contains("manager stopped"))
        })?;
    Some(finding.after(t!(cause_cannot_join, node = host.name)))
}
