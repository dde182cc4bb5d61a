//! Rules for the refusals of commands that take a node out of the swarm or change its role. Docker's errors suggest
//! `--force` or leaving, which ends the node's tasks.

use crate::i18n::t;
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::Finding;
use crate::observe::why::rules::advice::{caution, effects};
use crate::observe::why::rules::cluster::{membership, node, quorum};
use crate::observe::why::rules::tasks::placement;
use crate::swarm::object::{Node, Role};
use crate::swarm::world::Host;

/// The time that a drain or a change of role gets before the next command.
const SETTLE: &str = "wait 30s";

pub(super) fn not_down(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    Some(removal(cx, command, Finding::error(t!(cause_node_not_down))))
}

pub(super) fn remove_manager(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    Some(removal(cx, command, Finding::error(t!(cause_remove_manager))))
}

fn removal(cx: &Context<'_>, command: &Command<'_>, finding: Finding) -> Finding {
    match cx.nodes().find(|node| command.output.contains(&node.id.text())) {
        Some(node) => with_retirement(cx, node, finding),
        None => finding.run(cx.manager("docker node ls")),
    }
}

pub(super) fn manager_leaving(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let host = cx.world.host(command.host);
    let finding = Finding::error(t!(cause_manager_leaving));
    Some(match (cx.node_of(host).filter(|_| cx.leader.is_some()), quorum::lost(cx)) {
        (Some(node), _) => with_retirement(cx, node, finding),
        (None, Some(lost)) => lost.after(t!(cause_joined_without_quorum, node = host.name)),
        (None, None) => finding.run("why quorum".to_owned()),
    })
}

/// Advises how to take a node out of the swarm. Only the user can decide what becomes of its data, so a node with data
/// gets no command that would do it.
fn with_retirement(cx: &Context<'_>, node: &Node, finding: Finding) -> Finding {
    let host = cx.world.host(node.host);
    let reference = node::reference(cx, node);
    let is_manager = node.spec.role == Role::Manager;
    let is_present = cx.node_of(host).is_some_and(|newest| newest.id == node.id);
    if is_manager && is_present && cx.votes(host) && cx.raft_members.len() == 1 {
        let advice = Advice::change(t!(next_promote_or_dissolve, node = host.name), effects::leaving(cx, host));
        return finding.instead(advice, cx.manager("docker node ls"));
    }
    if is_present && caution::has_data_on(cx, host) {
        let demotion = is_manager.then_some(Effect::SetsRole(host.id, Role::Worker));
        let text = t!(next_move_data_and_remove, node = host.name, is_manager);
        let advice = Advice::change(text, [Effect::Vacates(host.id)].into_iter().chain(demotion));
        return finding.instead(advice, cx.manager(&format!("docker node ps {reference}")));
    }
    let can_leave = is_present && host.disk.node.is_some() && node::out_of_contact(cx, host).is_none();
    let line = retirement(cx, host, &reference, is_manager, can_leave);
    let advice = Advice::command(t!(next_remove_node, node = host.name, is_manager, can_leave));
    finding.instead(advice, line.or_else(|| cx.manager("docker node ls")))
}

fn retirement(cx: &Context<'_>, host: &Host, reference: &str, is_manager: bool, can_leave: bool) -> Option<String> {
    let mut managers = std::iter::once(cx.world.host(cx.here)).chain(cx.hosts());
    let manager = managers.find(|other| cx.is_working_manager(other) && !(can_leave && other.id == host.id))?;
    let on_node = |verb: &str| cx.on(manager, &format!("docker node {verb} {reference}"));
    let mut commands = Vec::new();
    if can_leave {
        commands.push(on_node("update --availability drain")?);
    }
    if is_manager {
        commands.push(on_node("demote")?);
    }
    commands.push(SETTLE.to_owned());
    if can_leave {
        commands.push(cx.docker_on(host, "docker swarm leave")?);
    }
    // The node is not Down until its heartbeat has timed out.
    commands.push(on_node("rm --force")?);
    Some(commands.join("; "))
}

pub(super) fn last_manager(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let finding = Finding::error(t!(cause_last_manager));
    let is_ready = |host: &&Host| {
        !host.manages()
            && cx.node_of(host).is_some_and(placement::is_available)
            && node::unavailable(cx, host).is_none()
    };
    let cost = |host: &&Host| caution::of_effects(cx, &[Effect::SetsRole(host.id, Role::Manager)]).len();
    let successor = cx.members().filter(is_ready).min_by_key(cost).and_then(|host| cx.node_of(host));
    let promotion =
        successor.and_then(|node| cx.manager(&format!("docker node promote {}", node::reference(cx, node))));
    let demotion = cx.docker_on(cx.world.host(command.host), &command.line());
    Some(match promotion.zip(demotion) {
        Some((promotion, demotion)) => {
            finding.instead(Advice::command(t!(next_promote_first)), format!("{promotion}; {SETTLE}; {demotion}"))
        }
        None => {
            let advice = Advice::change(t!(next_add_manager_first), effects::of_typed(cx, command));
            finding.instead(advice, cx.manager("docker node ls"))
        }
    })
}

pub(super) fn would_lose_quorum(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let advice = Advice::change(t!(next_unreachable_first), effects::of_typed(cx, command));
    Some(Finding::error(t!(cause_would_lose_quorum)).instead(advice, "why quorum".to_owned()))
}

pub(super) fn already_joined(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let host = cx.world.host(command.host);
    let info = cx.docker_on(host, "docker info");
    if host.disk.node.is_none() {
        let obstacle = membership::join_obstacle(cx, command).map(|finding| finding.cause);
        return Some(Finding::error(t!(cause_join_pending, node = host.name)).fact(obstacle).run(info));
    }
    if let Some(stale) = membership::removed(cx, host).or_else(|| membership::separate_swarm(cx, host)) {
        return Some(stale);
    }
    // Leaving would erase a Raft log that recovery needs, and a role cannot change without a quorum.
    if let Some(lost) = quorum::lost(cx) {
        return Some(lost.after(t!(cause_joined_without_quorum, node = host.name)));
    }
    // Leaving costs at least as much data as another role would.
    let advice = Advice::change(t!(next_change_role_or_leave), effects::leaving(cx, host));
    Some(Finding::error(t!(cause_already_joined, node = host.name)).instead(advice, info))
}
