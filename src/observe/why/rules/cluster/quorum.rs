//! Rules about the managers' quorum.

use super::{link, membership, node};
use crate::i18n::{Text, ToText, id, t};
use crate::net::HostId;
use crate::observe::faults::{ActiveFault, FaultId, FaultKind};
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::Line;
use crate::observe::why::base::finding::{Alternative, Finding, Level, Severity, some_of};
use crate::observe::why::chain::cluster::election::{several_leaders, taking_over};
use crate::observe::why::chain::cluster::managers::is_demoted;
use crate::observe::why::rules::advice::data;
use crate::observe::why::rules::networking::network;
use crate::swarm::object::TaskState;
use crate::swarm::world::quorum::{MemberLog, Quorum, RaftMember, TcpBackoff};
use crate::swarm::world::{DaemonState, Host, SWARM_PORT};
use std::collections::BTreeSet;

pub(in crate::observe::why) fn findings(cx: &Context<'_>) -> Vec<Finding> {
    match lost(cx).or_else(|| no_managers(cx)) {
        Some(outage) => vec![outage],
        None => electing(cx).into_iter().chain(degraded(cx)).chain(reconnecting(cx, None)).collect(),
    }
}

/// The last manager has left, and only workers remain.
fn no_managers(cx: &Context<'_>) -> Option<Finding> {
    let worker = cx.members().next().filter(|_| cx.quorum.total == 0 && !cx.members().any(Host::manages))?;
    Some(Finding::error(t!(cause_no_managers)).rated(Severity::Outage).run(cx.docker_on(worker, "docker info")))
}

/// The promoted node cannot join Raft beside its old member, so its swarm component stops until the daemon restarts.
fn second_demotion(cx: &Context<'_>, host: &Host) -> Option<String> {
    let promote = cx.manager(&format!("docker node promote {}", host.name))?;
    let demote = cx.manager(&format!("docker node demote {}", host.name))?;
    let restart = cx.on(host, "sudo systemctl restart docker")?;
    Some(format!("{promote}; wait 5s; {demote}; wait 1m; {restart}"))
}

/// Why a member does not vote.
fn absence(cx: &Context<'_>, member: RaftMember<'_>, members: &[RaftMember<'_>]) -> Option<Finding> {
    let host = member.host;
    if member.is_stale() && is_demoted(cx.world, host) {
        let finding = Finding::error(t!(why_demoted_member, node = host.name));
        let Some(command) = second_demotion(cx, host) else { return Some(finding) };
        return Some(finding.advise(Advice::command(t!(next_demote_again))).run(command));
    }
    if member.is_stale() {
        let entry = membership::stale_entry(cx, host).or_else(|| membership::not_in_swarm(cx, host));
        let finding = Finding::error(t!(why_stale_member, node = host.name));
        // Only a leader can remove the member.
        return Some(match entry.filter(|_| cx.leader.is_some()) {
            Some(entry) => finding.instead(entry.advice, entry.command),
            None => finding,
        });
    }
    if cx.world.is_about_to_join(member) {
        return None;
    }
    // Restarting the node would not help, because it has to ask a leader again.
    if member.log == MemberLog::Awaited && cx.quorum.is_lost() && cx.world.swarm_leader().is_none() {
        return Some(Finding::error(t!(why_unfinished_join, node = host.name)));
    }
    if member.is_up() && members.len() > 1 && !members.iter().any(|other| other.id != member.id && member.knows(*other))
    {
        return Some(Finding::error(t!(why_member_without_peers, node = host.name)));
    }
    let peers = || members.iter().filter(|other| other.is_up());
    let link = || {
        peers().find_map(|other| {
            network::either_way(cx, host, other.host, SWARM_PORT).or_else(|| link::unusable(cx, host, other.host))
        })
    };
    // `reconnecting` reports the members that only wait for TCP.
    let own = node::out_of_contact(cx, host).filter(|finding| !finding.is(id::cause_tcp_backoff));
    let own = own.or_else(|| node::log_full(cx, host).filter(|_| !member.is_up()));
    own.map(|finding| Finding { lead: None, ..finding }).or_else(|| link().filter(|_| cx.quorum.is_lost()))
}

/// The reasons of the absent members, those that no command repairs first: they are the least obvious.
fn absences(cx: &Context<'_>) -> Vec<Finding> {
    let members = &cx.raft_members;
    let mut found: Vec<Finding> = members.iter().filter_map(|member| absence(cx, *member, members)).collect();
    found.sort_by_key(|finding| finding.command.is_some());
    found.dedup_by(|one, other| one.cause == other.cause);
    found
}

/// One finding for several managers that are off.
fn powered_off_together(cx: &Context<'_>) -> Option<Finding> {
    let off = cx.raft_members.iter().filter(|member| member.has_log() && member.host.daemon == DaemonState::Off);
    let names: Vec<_> = off.clone().map(|member| &member.host.name).collect();
    let boots: Vec<String> = names.iter().map(|name| format!("boot {name}")).collect();
    let finding = Finding::error(t!(cause_managers_off, nodes = some_of(&names))).run(boots.join("; "));
    (names.len() > 1).then(|| finding.naming(off.map(|member| FaultId::Host(FaultKind::Power, member.host.id))))
}

pub(in crate::observe::why) fn lost(cx: &Context<'_>) -> Option<Finding> {
    let quorum = Some(cx.quorum).filter(|quorum| quorum.is_lost())?;
    let mut lead = t!(cause_quorum_lost, reachable = quorum.reachable, total = quorum.total, needed = quorum.needed());
    if let Some(leader) = cx.raft_members.iter().find_map(|member| cx.world.distant_leader(member.host)) {
        lead = t!(cause_leader_too_slow, lead, node = leader.name);
    }
    let mut reasons = absences(cx);
    if let Some(together) = powered_off_together(cx) {
        let first = reasons.iter().take_while(|reason| !reason.is(id::cause_powered_off)).count();
        reasons.retain(|reason| !reason.is(id::cause_powered_off));
        reasons.insert(first, together);
    }
    let repair = reasons.iter().find(|reason| reason.command.is_some()).cloned();
    let mut reasons = reasons.into_iter();
    let mut finding = reasons.next().map_or_else(|| Finding::error(lead.clone()), |first| first.after(lead.clone()));
    let survivor = survivor(cx);
    let (restore, last_resort) = match survivor {
        Some(host) if host.autolock_prevents_recovery(&cx.world.env) => {
            (Advice::outside(t!(next_restore_autolocked, node = host.name)), Some("look raft".to_owned()))
        }
        Some(host) => (
            Advice::change(t!(next_restore_quorum, node = host.name), [Effect::Restarts(host.id)]),
            cx.docker_on(host, "docker swarm init --force-new-cluster"),
        ),
        None => (Advice::outside(t!(next_restore_managers)), None),
    };
    let mut repaired = None;
    if let Some(Finding { cause, faults, advice, command, .. }) = repair {
        if cause != finding.cause {
            repaired = Some(cause);
            finding = finding.naming(faults).instead(advice, command);
        }
        // Above the command, the warning about a forced cluster would seem to be about that command.
        if let Some(host) = survivor
            && finding.advice.is_none()
            && !host.autolock_prevents_recovery(&cx.world.env)
        {
            finding.advice = Some(Advice::command(t!(next_return_managers)));
            let advice = Advice::change(t!(next_force_new_cluster, node = host.name), [Effect::Restarts(host.id)]);
            finding.alternative = Some(Alternative { heading: t!(answer_if_gone), advice, command: None });
        }
        finding = cx.with_known_state(|known| with_data_first(known, finding));
    } else if survivor.is_some() {
        finding = finding.advise(restore.clone()).run(last_resort);
    }
    let mut advice = finding.advice.clone().unwrap_or(restore);
    if let Some(cause) = repaired {
        advice = advice.after(&cause);
    }
    let unlocking = cx.hosts().find(|host| host.is_unlocking());
    let finding = finding.fact(unlocking.map(|host| t!(evidence_unlock_waits, node = host.name)));
    let mut containers = cx.members().flat_map(|host| host.engine.containers.values());
    let effect = match containers.any(|each| each.runs() && each.task().is_some()) {
        true => t!(evidence_without_quorum),
        false => t!(evidence_nothing_changes),
    };
    let finding = finding.lines(reasons.map(|reason| Line::Detail(reason.cause))).fact(effect);
    Some(finding.advise(advice).rated(Severity::Outage))
}

/// Starts the repair of the quorum with that of each absent host on which a service has its data. A new leader would
/// otherwise mark the host Down, and start the service elsewhere.
fn with_data_first(cx: &Context<'_>, finding: Finding) -> Finding {
    let Some(line) = finding.command.clone() else { return finding };
    let mut services = Vec::new();
    let mut nodes = BTreeSet::new();
    let mut repairs = Vec::new();
    for service in cx.services().filter(|service| data::may_move(cx, &service.spec.task.constraints)) {
        let Some((_, home)) = data::home(cx, service) else { continue };
        let wanted = cx.tasks(service).filter(|task| task.desired == TaskState::Running);
        let is_at_home = wanted.filter_map(|task| cx.host_of(task)).any(|host| host.id == home.host.id);
        if !is_at_home || node::out_of_contact(cx, home.host).is_none() {
            continue;
        }
        let own = cx.faults().iter().filter(|fault| fault.hosts.contains(&home.host.id));
        let mut others = own.filter(|fault| !finding.faults.contains(&fault.id)).peekable();
        if others.peek().is_some() {
            services.push(service.name());
            nodes.insert(&home.host.name);
            repairs.extend(others.map(|fault| fault.repair.as_str()));
        }
    }
    let mut seen = BTreeSet::from_iter(line.split("; "));
    repairs.retain(|repair| seen.insert(repair));
    if repairs.is_empty() {
        return finding;
    }
    let advice = Advice::command(t!(next_data_first, nodes = some_of(nodes), services = some_of(services)));
    finding.instead(advice, format!("{}; {line}", repairs.join("; ")))
}

/// The running manager from which a new cluster loses the least: it keeps the entries that this one knows are committed.
fn survivor<'a>(cx: &Context<'a>) -> Option<&'a Host> {
    let running = cx.raft_members.iter().filter(|member| member.is_up() && !member.host.is_unlocking());
    let logs = running.filter_map(|member| Some((member.host, &member.manager()?.raft)));
    let newest = logs.rev().max_by_key(|(host, raft)| (raft.commit(), raft.last_index(), host.id == cx.here));
    newest.map(|(host, _)| host)
}

/// `--force-new-cluster` has failed on an autolocked manager. Docker's errors then suggest commands that erase its state.
pub(in crate::observe::why::rules) fn failed_recovery(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let node = host.run.discarded.then_some(&host.name)?;
    let finding =
        Finding::error(t!(cause_failed_recovery, node)).advise(Advice::command(t!(next_restart_and_unlock, node)));
    Some(finding.run(cx.on(host, "sudo systemctl restart docker")))
}

/// How far a majority has come in replacing its leader.
fn state_of_election(cx: &Context<'_>) -> Text {
    if let Some(sentence) = several_leaders(cx.world).or_else(|| taking_over(cx.world)) {
        return sentence;
    }
    match cx.world.swarm_leader() {
        Some((leader, _)) => t!(cause_leader_cut_off, node = cx.name(leader)),
        _ => t!(cause_electing),
    }
}

/// What keeps the leader from other managers. While it has a follower on its side, no member counts as absent.
fn around_leader(cx: &Context<'_>) -> Option<Finding> {
    let leader = cx.world.host(cx.world.swarm_leader()?.0);
    let mut others = cx.raft_members.iter().filter(|member| member.is_up() && member.host.id != leader.id);
    others.find_map(|other| network::either_way(cx, leader, other.host, SWARM_PORT))
}

fn electing(cx: &Context<'_>) -> Option<Finding> {
    if !cx.quorum.is_available() || cx.leader.is_some() {
        return None;
    }
    let waits = reconnecting(cx, None).filter(|_| cx.world.election_waits_for_tcp());
    let finding = waits.map(|waits| waits.after(t!(cause_election_waits)));
    let cause = state_of_election(cx);
    let reason = absences(cx).into_iter().next().or_else(|| link::delaying_election(cx));
    let reason = reason.or_else(|| around_leader(cx));
    let wait = |finding| Finding { advice: None, ..finding }.run("wait 20s".to_owned());
    let finding = finding.unwrap_or_else(|| match reason.map(|reason| reason.after(cause.clone())) {
        // The election ends by itself, but the fault behind it does not.
        Some(fault) if fault.command.is_some() => fault,
        reason => wait(reason.unwrap_or_else(|| Finding::error(cause.clone()))),
    });
    Some(finding.rated(Severity::Outage).harms(Level::Degraded))
}

/// The network has recovered, but a connection between managers (any, or one of `host`) waits for TCP to retransmit.
pub(super) fn reconnecting(cx: &Context<'_>, host: Option<HostId>) -> Option<Finding> {
    let mut backoffs = cx.world.blocking_backoffs();
    backoffs.retain(|backoff| host.is_none_or(|host| backoff.involves(host)));
    let (longest, others) = backoffs.split_first()?;
    let describe = |wait: &TcpBackoff<'_>| {
        t!(evidence_tcp_backoff, from = wait.from.name, to = wait.to.name, seconds = wait.seconds)
    };
    let cause = t!(cause_tcp_backoff, from = longest.from.name, to = longest.to.name, seconds = longest.seconds);
    let finding = Finding::warning(cause).lines(others.iter().take(3).map(describe).map(Line::Detail));
    Some(
        finding
            .fact(t!(evidence_tcp_doubles))
            .advise(Advice::question(t!(next_wait_for_tcp)))
            .run(format!("wait {}s", longest.seconds)),
    )
}

fn degraded(cx: &Context<'_>) -> Option<Finding> {
    let quorum = Some(cx.quorum).filter(|quorum| quorum.reachable < quorum.total)?;
    let is_missing = |member: &&RaftMember<'_>| match cx.leader {
        Some(_) => cx.followers.iter().all(|other| other.id != member.id),
        None => absence(cx, **member, &cx.raft_members).is_some(),
    };
    let missing: Vec<_> = cx.raft_members.iter().filter(is_missing).map(|member| &member.host.name).collect();
    let (reachable, total, needed, count) = (quorum.reachable, quorum.total, quorum.needed(), missing.len());
    let (nodes, spare) = (some_of(missing), reachable.checked_sub(needed)?);
    let lead = t!(cause_quorum_degraded, nodes, count, reachable, total, needed, spare);
    let reason =
        absences(cx).into_iter().next().or_else(|| reconnecting(cx, None)).or_else(|| link::delaying_election(cx));
    // Without a reason, the leader has only yet to hear from them.
    let finding = reason
        .map_or_else(|| Finding::warning(lead.clone()).run("wait 10s".to_owned()), |first| first.after(lead.clone()));
    (count > 0).then(|| finding.rated(Severity::Warning))
}

fn manager_fault<'c>(cx: &'c Context<'_>) -> Option<&'c ActiveFault> {
    cx.faults().iter().find(|fault| cx.raft_members.iter().any(|member| fault.hosts.contains(&member.host.id)))
}

/// How many more managers may fail, as a message's argument. It is `none` if the survivors might not elect a leader.
pub(in crate::observe::why) fn margin(cx: &Context<'_>) -> Text {
    let spare = cx.quorum.reachable.saturating_sub(cx.quorum.needed());
    let hosts = cx.raft_members.iter().map(|member| member.host.id);
    let are_connected = hosts.clone().all(|a| hosts.clone().all(|b| cx.world.raft_connected(a, b)));
    if spare == 0 || (are_connected && cx.world.tcp_backoffs().is_empty() && manager_fault(cx).is_none()) {
        return spare.to_text();
    }
    "none".into()
}

/// The size of the quorum, and how many failures it survives or which fault puts that in doubt.
pub(in crate::observe::why) fn status(cx: &Context<'_>) -> Option<Finding> {
    let Quorum { reachable, total } = cx.quorum;
    if total == 0 {
        return Some(Finding::note(t!(cause_no_swarm)));
    }
    cx.leader?;
    let cause = t!(cause_quorum_holds, reachable, total, needed = cx.quorum.needed(), spare = margin(cx));
    let fault = link::delaying_election(cx).or_else(|| manager_fault(cx).map(|fault| Finding::of_fault(cx, fault)));
    if reachable == total
        && let Some(fault) = fault
    {
        return Some(fault.after(cause).rated(Severity::Warning));
    }
    let finding = Finding::status(cause).fact(total.is_multiple_of(2).then(|| t!(evidence_even_managers)));
    Some(finding.run("look raft".to_owned()))
}
