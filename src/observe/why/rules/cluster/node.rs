//! Rules about a host and its daemon. `membership` has those about its place in the swarm.

use super::{link, membership, quorum};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::observe::faults::{FaultId, FaultKind};
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity};
use crate::observe::why::rules::advice::effects;
use crate::observe::why::rules::networking::{network, ports};
use crate::observe::why::rules::tasks::placement;
use crate::swarm::network::{DATA_PORT, ESP_PROTOCOL, GOSSIP_PORT};
use crate::swarm::object::{Availability, Node, NodeState, Role};
use crate::swarm::world::cluster::NotStarted;
use crate::swarm::world::{DaemonState, Host, SWARM_PORT, StartBlocker};

type Rule = fn(&Context<'_>, &Host) -> Option<Finding>;

/// What keeps a node from taking part in the swarm. The first that applies is the cause: a certificate is only checked
/// once packets arrive.
const CONTACT_RULES: &[Rule] = &[
    stopped,
    offline,
    locked,
    quorum::failed_recovery,
    cut_off,
    wrong_clock,
    expired_certificate,
    not_started,
    behind_bad_link,
    reconnecting,
];

/// The latency from which a disk can delay heartbeats.
pub(in crate::observe::why) const SLOW_DISK: Duration = Duration::from_millis(500);

const RULES: &[Rule] = &[
    disk_full,
    membership::not_in_swarm,
    membership::removed,
    membership::separate_swarm,
    membership::stale_entry,
    wrong_address,
    blocked_port,
    slow_disk,
    reported_down,
    changing_role,
    drained,
];

pub(in crate::observe::why) fn findings(cx: &Context<'_>, host: &Host) -> Vec<Finding> {
    let mut findings = faults(cx, host);
    if stopped(cx, host).is_none() {
        findings.extend(link::faults(cx, Some(host)).into_iter().map(|(_, finding)| finding));
        findings.extend(placement::idle_node(cx, host));
    }
    findings
}

/// The findings that concern this host alone.
pub(in crate::observe::why) fn faults(cx: &Context<'_>, host: &Host) -> Vec<Finding> {
    if let Some(finding) = stopped(cx, host) {
        // A worker is drained in order to be stopped.
        let is_drained = cx.node_of(host).is_some_and(|node| node.spec.availability == Availability::Drain);
        let is_removed = membership::removed(cx, host).is_some();
        if is_removed {
            let advice = Advice::question(t!(next_leave_removed, node = host.name));
            return vec![finding.instead(advice, cx.manager("docker node ls")).harmless()];
        }
        return vec![if is_removed || (is_drained && !host.manages()) { finding.harmless() } else { finding }];
    }
    out_of_contact(cx, host).into_iter().chain(RULES.iter().filter_map(|rule| rule(cx, host))).collect()
}

pub(in crate::observe::why) fn out_of_contact(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    cx.contact.get(host.id, || CONTACT_RULES.iter().find_map(|rule| rule(cx, host)))
}

/// Why a host's node takes no tasks.
pub(in crate::observe::why) fn unavailable(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let is_schedulable = cx.swarm.contains(host.id) && cx.node_of(host).is_some_and(placement::is_available);
    if is_schedulable && !host.disk.full && out_of_contact(cx, host).is_none() {
        return None;
    }
    faults(cx, host).into_iter().min_by_key(|finding| finding.severity)
}

/// A word that selects this node in a command. A host that has rejoined has two nodes with its name.
pub(in crate::observe::why::rules) fn reference(cx: &Context<'_>, node: &Node) -> String {
    match cx.nodes().filter(|other| other.host == node.host).count() {
        1 => cx.name(node.host).to_owned(),
        _ => node.id.text(),
    }
}

/// An error that names a fault of a host.
fn fault(kind: FaultKind, host: &Host, cause: Text) -> Finding {
    Finding::error(cause).naming([FaultId::Host(kind, host.id)])
}

pub(in crate::observe::why::rules) fn powered_off(_: &Context<'_>, host: &Host) -> Option<Finding> {
    let node = (host.daemon == DaemonState::Off).then_some(&host.name)?;
    Some(fault(FaultKind::Power, host, t!(cause_powered_off, node)).run(format!("boot {node}")))
}

pub(in crate::observe::why) fn stopped(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let node = &host.name;
    Some(match host.daemon {
        DaemonState::Off => powered_off(cx, host)?,
        DaemonState::Killed | DaemonState::Stopped if let Some(error) = cx.world.config_error(host.id) => {
            fault(FaultKind::Daemon, host, t!(cause_daemon_stopped, node))
                .fact(t!(evidence_daemon_config, error))
                .advise(Advice::outside(t!(next_correct_daemon_config)))
        }
        DaemonState::Killed | DaemonState::Stopped => fault(FaultKind::Daemon, host, t!(cause_daemon_stopped, node))
            .run(cx.on(host, "sudo systemctl start docker")),
        DaemonState::Starting => Finding::error(t!(cause_daemon_starting, node)).run("wait 10s".to_owned()),
        _ if host.is_paused() => {
            fault(FaultKind::Pause, host, t!(cause_daemon_frozen, node)).run(format!("resume {node}"))
        }
        DaemonState::Running => return None,
    })
}

pub(in crate::observe::why::rules) fn offline(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let interface = Some(cx.world.env.net.interface(host.id)).filter(|interface| interface.is_offline())?;
    let command = if interface.unplugged { "ip link set eth0 up" } else { "ip addr" };
    Some(fault(FaultKind::Interface, host, t!(cause_offline, node = host.name)).run(cx.on(host, command)))
}

pub(in crate::observe::why::rules) fn wrong_address(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let interface = cx.world.env.net.interface(host.id);
    let address = interface.unreachable_address().or(interface.unreachable_tunnel())?;
    let finding = Finding::error(t!(cause_wrong_address, node = host.name, address));
    // The only manager has no swarm to join again.
    let is_only_manager = host.manages() && cx.raft_members.len() == 1;
    let advice = if is_only_manager && cx.services().next().is_none() {
        Advice::change(
            t!(next_init_with_address, node = host.name, address = host.interface),
            effects::leaving(cx, host),
        )
    } else {
        Advice::change(t!(next_rejoin_with_address), effects::rejoining(cx, host))
    };
    host.disk.node.is_some().then(|| finding.advise(advice).run(cx.on(host, "ip addr")))
}

fn locked(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let unlock = cx.on(host, "docker swarm unlock").filter(|_| host.is_locked())?;
    let finding = Finding::error(t!(cause_locked, node = host.name));
    Some(match cx.manager("docker swarm unlock-key -q") {
        Some(key) => finding.advise(Advice::command(t!(next_unlock))).run(format!("{key} | {unlock}")),
        None => finding.advise(Advice::command(t!(next_unlock_saved_key))).run(unlock),
    })
}

/// A clock is so wrong that this host and a manager reject each other's certificates.
fn wrong_clock(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    if matches!(host.not_started, Some(NotStarted::Failed(_, StartBlocker::Root)))
        && let Some(finding) = root_out_of_date(cx, host, host)
    {
        return Some(finding);
    }
    let (now, own) = (cx.world.now(), &host.disk.credentials.as_ref()?.certificate);
    // An established connection is not checked again.
    let has_failed = host.not_started.is_some() || !host.refused_by.is_empty() || is_reported_down(cx, host);
    let managers: Vec<&Host> = cx.managers().filter(|_| has_failed).collect();
    let managers = managers.iter().copied();
    let rejects = |verifier: &Host| {
        let is_rejected = |certificate: &crate::swarm::object::pki::certificate::Certificate| {
            certificate.load(verifier.wall(now), false).is_err() && certificate.load(now, false).is_ok()
        };
        let mut peers = managers.clone().filter_map(|peer| Some(&peer.disk.credentials.as_ref()?.certificate));
        is_rejected(own) || (verifier.id == host.id && peers.any(is_rejected))
    };
    let wrong = std::iter::once(host).chain(managers.clone()).find(|other| has_failed && rejects(other))?;
    Some(skewed_clock(cx, wrong))
}

/// By a host's clock, the root certificate that `holder` has is not valid.
pub(super) fn root_out_of_date(cx: &Context<'_>, host: &Host, holder: &Host) -> Option<Finding> {
    let root = &holder.disk.credentials.as_ref()?.trust;
    let now = cx.world.now();
    let error = host.check_root(root, &cx.world.env).err()?;
    if root.validate(now).is_ok() {
        return Some(skewed_clock(cx, host));
    }
    if error.wall > error.bound {
        return None;
    }
    let remaining = Duration::from_secs((error.bound - error.wall).as_secs() + 1);
    let finding = Finding::error(t!(cause_root_not_yet_valid, node = host.name, remaining));
    Some(finding.advise(Advice::question(t!(next_wait))).run(format!("wait {remaining}")))
}

pub(super) fn skewed_clock(cx: &Context<'_>, host: &Host) -> Finding {
    let ahead = host.clock_ahead(cx.world.now());
    let (offset, node) = (Duration::from_nanos(ahead.as_nanos().abs()), &host.name);
    let (cause, sign) = match ahead > Duration::ZERO {
        true => (t!(cause_clock_ahead, node, offset), '-'),
        false => (t!(cause_clock_behind, node, offset), '+'),
    };
    fault(FaultKind::Clock, host, cause)
        .advise(Advice::command(t!(next_set_clock)))
        .run(format!("clock {node} {sign}{offset}"))
}

fn expired_certificate(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let certificate = &host.disk.credentials.as_ref().filter(|_| host.disk.node.is_some())?.certificate;
    let now = cx.world.now();
    if now <= certificate.not_after || host.wall(now) <= certificate.not_after {
        return None;
    }
    let finding = Finding::error(t!(cause_certificate_expired, node = host.name));
    let finding = finding
        .advise(Advice::change(t!(next_leave_and_join), effects::rejoining(cx, host)))
        .run(membership::leave_and_join(cx, host));
    Some(match cx.node_of(host).filter(|_| cx.leader.is_some()) {
        Some(node) if node.spec.role == Role::Manager && cx.votes(host) => finding.instead(
            Advice::change(t!(next_demote_and_rejoin), effects::rejoining(cx, host)),
            cx.manager(&format!("docker node demote {}", reference(cx, node))),
        ),
        Some(_) => finding,
        // Without a leader it could not join again, and its log may be the only copy of the swarm's state.
        None if host.manages() => finding.instead(
            Advice::change(t!(next_keep_manager_state), [Effect::Restarts(host.id)]),
            cx.docker_on(host, "docker info"),
        ),
        None => finding.instead(Advice::question(t!(next_managers_first)), "why quorum".to_owned()),
    })
}

fn not_started(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let Some(NotStarted::Failed(error, blocker)) = &host.not_started else { return None };
    // A restart helps only once the cause is gone.
    if let Some(cause) =
        log_full(cx, host).or_else(|| membership::removed(cx, host)).or_else(|| promotion_blocked(cx, host))
    {
        return Some(cause.quote(t!(evidence_status), [error]));
    }
    let cause = match *blocker == StartBlocker::Manager {
        true => t!(cause_first_start_failed, node = host.name),
        false => t!(cause_swarm_not_started, node = host.name),
    };
    let finding = Finding::error(cause).quote(t!(evidence_status), [error]);
    Some(finding.advise(Advice::command(t!(next_restart_daemon))).run(cx.on(host, "sudo systemctl restart docker")))
}

/// The leader cannot connect to a node that is to become a manager.
fn promotion_blocked(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let is_promoted = host.manages() || cx.node_of(host).is_some_and(|node| node.spec.role == Role::Manager);
    let leader = cx.world.host(cx.leader.filter(|_| is_promoted && !cx.votes(host))?);
    Some(network::obstacle(cx, leader, host, SWARM_PORT)?.after(t!(cause_cannot_promote, node = host.name)))
}

/// A promotion or a demotion has not taken effect yet.
fn changing_role(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let own = host.disk.node.as_ref().filter(|_| cx.leader.is_some() && out_of_contact(cx, host).is_none())?;
    let node = cx.node_of(host).filter(|node| node.id == own.id)?;
    let is_member = cx.raft_members.iter().any(|member| member.host.id == host.id && member.has_log());
    let is_manager = node.spec.role == Role::Manager;
    let finding = Finding::note(t!(cause_changing_role, node = host.name)).harms(Level::Changing);
    let finding = finding.run(cx.manager("docker node ls"));
    (is_manager != is_member || is_manager != host.manages()).then(|| promotion_blocked(cx, host).unwrap_or(finding))
}

/// The node has no path to the leader, directly or, for a worker, through another manager.
fn cut_off(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    host.disk.node.as_ref().filter(|_| cx.swarm.contains(host.id))?;
    let net = &cx.world.env.net;
    let problem = |to: &Host| {
        let reply = || net.is_severed(to.id, host.id).then(|| network::obstacle(cx, to, host, SWARM_PORT)).flatten();
        let raft = || cx.votes(host).then(|| network::obstacle(cx, to, host, SWARM_PORT)).flatten();
        network::obstacle(cx, host, to, SWARM_PORT).or_else(reply).or_else(raft)
    };
    let peers: Vec<&Host> = match cx.leader {
        Some(leader) if cx.votes(host) => vec![cx.world.host(leader)],
        Some(_) => cx.followers.iter().map(|member| member.host).collect(),
        None => cx.managers().filter(|other| other.id != host.id && other.manager.is_some()).collect(),
    };
    let problems: Option<Vec<Finding>> = peers.into_iter().map(problem).collect();
    let leader = cx.leader.is_some() && cx.votes(host);
    Some(problems?.into_iter().next()?.after(t!(cause_cut_off, node = host.name, leader)))
}

/// A manager's link to the leader does not carry Raft.
fn behind_bad_link(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    if !cx.votes(host) {
        return None;
    }
    link::unusable(cx, host, cx.world.host(cx.leader?))
}

/// A manager waits for TCP before it can hear the leader again, or be heard by it.
fn reconnecting(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let is_cut_off = match cx.leader {
        Some(leader) => leader != host.id,
        None => cx.world.election_waits_for_tcp(),
    };
    quorum::reconnecting(cx, Some(host.id)).filter(|_| is_cut_off)
}

/// Whether a full disk keeps this host from being a manager. A promoted node has no preallocated log yet.
fn lacks_log_space(cx: &Context<'_>, host: &Host) -> bool {
    host.manages() && (host.is_log_full(&cx.world.env.rules) || (host.disk.full && host.disk.raft.is_none()))
}

pub(in crate::observe::why) fn log_full(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    if lacks_log_space(cx, host) { disk_full(cx, host) } else { None }
}

pub(in crate::observe::why::rules) fn disk_full(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let cause = if lacks_log_space(cx, host) {
        t!(cause_disk_full_manager, node = host.name)
    } else {
        t!(cause_disk_full, node = host.name)
    };
    let finding = host.disk.full.then(|| fault(FaultKind::Disk, host, cause))?;
    Some(finding.advise(Advice::command(t!(next_free_disk))).run(format!("disk {} ok", host.name)))
}

fn slow_disk(_: &Context<'_>, host: &Host) -> Option<Finding> {
    let mut finding = slow_creation(host)?;
    if host.manages() {
        finding.cause = t!(cause_slow_disk, node = host.name, latency = host.disk.latency);
    }
    Some(finding)
}

/// A slow disk delays the host's new containers.
pub(in crate::observe::why::rules) fn slow_creation(host: &Host) -> Option<Finding> {
    if host.disk.latency < SLOW_DISK {
        return None;
    }
    let cause = t!(cause_slow_creation, node = host.name, latency = host.disk.latency);
    Some(Finding::warning(cause).naming([FaultId::SlowDisk(host.id)]).run(format!("disk {} ok", host.name)))
}

fn blocked_port(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let net = &cx.world.env.net;
    let matters = |port: u16| match port {
        GOSSIP_PORT | DATA_PORT => true,
        ESP_PROTOCOL => cx.networks().any(|network| network.is_encrypted()),
        SWARM_PORT => host.manages(),
        _ => ports::publisher(cx, port).is_some() && net.blocked().any(|rule| rule == (host.id, port)),
    };
    let (_, port) = net.blocked().chain(net.blocked_out()).find(|(id, port)| *id == host.id && matters(*port))?;
    Some(network::firewall(cx, &[host], port).rated(Severity::Warning))
}

fn is_reported_down(cx: &Context<'_>, host: &Host) -> bool {
    cx.node_of(host).is_some_and(|node| node.status.state != NodeState::Ready)
}

/// The node is not Ready, and no other rule knows why.
pub(in crate::observe::why) fn reported_down(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    cx.node_of(host).filter(|_| cx.swarm.contains(host.id) && out_of_contact(cx, host).is_none())?;
    let finding = if cx.node_of(host).is_some_and(|node| node.status.state == NodeState::Unknown) {
        Finding::note(t!(cause_not_reported, node = host.name)).harms(Level::Changing)
    } else if is_reported_down(cx, host) {
        let cause = t!(cause_not_reconnected, node = host.name);
        if let Some(link) = link::delaying_heartbeats(cx, host) {
            return Some(link.after(cause));
        }
        Finding::warning(cause)
    } else if host.agent.as_ref().is_none_or(|agent| agent.session().is_none()) {
        Finding::note(t!(cause_no_session, node = host.name)).harms(Level::Changing)
    } else {
        return None;
    };
    Some(finding.run(format!("why {} --events", host.name)))
}

fn drained(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let node = cx.node_of(host)?;
    let cause = match node.spec.availability {
        Availability::Active => return None,
        Availability::Drain => t!(cause_drained, node = host.name),
        Availability::Pause => t!(cause_node_paused, node = host.name),
    };
    let activate = cx.manager(&format!("docker node update --availability active {}", reference(cx, node)));
    Some(Finding::note(cause).run(activate).setting(cx.manager("docker node ls")))
}
