//! Output of the `look` verb: the actual state of Raft, the network and the clocks.

use super::{View, WorldView, faults};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, ToText, t};
use crate::net::{HostId, LinkSpec};
use crate::raft::{MemberId, Role};
use crate::swarm::scheduler::Policy;
use crate::swarm::world::quorum::MemberLog;
use crate::swarm::world::{Clock, DaemonState, World};

/// A table row that is the same in every language, like Docker's column headings.
pub(super) fn row<const N: usize>(cells: [&str; N]) -> Vec<Text> {
    cells.map(Text::from).to_vec()
}

fn registry(world: &World) -> Text {
    let registry = &world.env.registry;
    let unreachable: Vec<&str> = registry.lost().map(|host| &**world.env.name(host)).collect();
    let mut parts = vec![if registry.is_down() { t!(look_registry_down) } else { t!(look_registry_up) }];
    if registry.delay() > Duration::ZERO && !registry.is_down() {
        parts.push(t!(look_registry_slow, delay = registry.delay()));
    }
    if !unreachable.is_empty() {
        parts.push(t!(look_registry_unreachable, hosts = unreachable.join(", ")));
    }
    Text::join(parts, ", ")
}

pub(crate) fn summary_text(world: &World) -> Text {
    let (view, net) = (WorldView(world), &world.env.net);
    let raft = view.raft();
    let leader = if raft.leader.is_empty() { t!(look_no_leader) } else { t!(look_leader, host = raft.leader) };
    let up = view.hosts().iter().filter(|host| host.daemon && !host.paused).count();
    let containers = world.running_containers().count();
    let mut lines = vec![
        t!(look_time, now = world.now(), events = world.env.kernel.handled()),
        t!(look_raft, term = raft.leaders_term(), quorum = raft.quorum, commit = raft.commit, leader),
        t!(look_hosts, total = world.hosts().len(), up),
        t!(look_actual, containers),
        match view.tasks().map(|tasks| tasks.iter().filter(|task| &*task.state == "running").count()) {
            Some(tasks) => t!(look_reported, tasks),
            None => t!(look_unreported),
        },
        t!(look_network, cuts = net.cuts().len(), blocked = net.blocked().chain(net.blocked_out()).count()),
    ];
    if world.env.policy != Policy::default() {
        lines.push(t!(look_policy, policy = world.env.policy.description()));
    }
    if world.env.scheduling.queue.is_on() {
        lines.push(world.env.scheduling.queue.description());
    }
    if world.env.scheduling.rebalancing.is_on() {
        lines.push(world.env.scheduling.rebalancing.description());
    }
    lines.extend(world.autoscalers().map(|autoscaler| autoscaler.description()));
    lines.push(registry(world));
    let faults = faults::in_force(world);
    let listing = if faults.is_empty() {
        t!(look_no_faults).line()
    } else {
        Text::lines([t!(look_faults, count = faults.len()), faults::listing(&faults)])
    };
    Text::Joined(vec![Text::lines(lines), listing], "")
}

/// The Raft members, and the leader's replication progress for each follower.
pub(crate) fn raft_text(world: &World) -> Text {
    let world = &*world.awake();
    let view = WorldView(world);
    let raft = view.raft();
    if raft.members.is_empty() {
        return t!(look_no_members).line();
    }
    let leader = if raft.leader.is_empty() { t!(look_leader_none) } else { raft.leader.to_text() };
    let heading = t!(look_raft_heading, term = raft.leaders_term(), quorum = raft.quorum, leader);
    let mut rows = vec![row(["MEMBER", "ROLE", "TERM", "VOTE", "LAST", "COMMIT", "APPLIED"])];
    rows[0].push(t!(look_column_timer));
    for (member, voter) in raft.members.iter().zip(world.raft_members()) {
        let Some(manager) = voter.manager() else {
            let role = match voter.log {
                MemberLog::Gone => "down (stale)",
                MemberLog::Awaited if voter.host.role.is_joining() => "joining",
                MemberLog::Awaited | MemberLog::Present => "down",
            };
            rows.push(row([&member.name, role, "-", "-", "-", "-", "-", "-"]));
            continue;
        };
        let node = &manager.raft;
        rows.push(vec![
            member.name.to_text(),
            if member.up { member.role.to_text() } else { format!("{} (paused)", member.role).into() },
            node.term().to_text(),
            name_of(world, node.vote()).into(),
            node.last_index().to_text(),
            node.commit().to_text(),
            node.applied().to_text(),
            match node.role() {
                Role::Leader => "-".into(),
                _ => t!(look_ticks, elapsed = node.election_elapsed(), timeout = node.randomized_timeout()),
            },
        ]);
    }
    let mut parts = vec![heading.line(), Text::table(rows)];
    if let Some((host, manager)) = view.leader() {
        parts.push(t!(look_progress, host = world.env.name(host)));
        let mut rows = vec![row(["FOLLOWER", "MATCH", "NEXT", "STATE", "IN FLIGHT"])];
        rows[0].push(t!(look_column_active));
        for progress in manager.raft.progress().filter(|progress| progress.id != manager.member) {
            rows.push(vec![
                name_of(world, progress.id).into(),
                progress.matched.to_text(),
                progress.next.to_text(),
                progress.state.name().into(),
                progress.inflight().to_text(),
                if progress.recent_active { "yes" } else { "no" }.into(),
            ]);
        }
        parts.push(Text::table(rows));
    }
    Text::join(parts, "\n")
}

/// The host of a Raft member.
fn name_of(world: &World, member: MemberId) -> String {
    let listed = world.raft_members().into_iter().find(|listed| listed.id == member).map(|listed| listed.host);
    listed.map_or_else(|| "-".into(), |host| host.name.to_string())
}

pub(crate) fn percent(per_million: u32) -> String {
    (f64::from(per_million) / 10_000.0).to_string()
}

pub(crate) fn quality_text(spec: &LinkSpec) -> Text {
    let mut parts = vec![t!(look_latency, latency = spec.latency, jitter = spec.jitter)];
    if spec.loss_per_million > 0 {
        parts.push(t!(look_loss, percent = percent(spec.loss_per_million)));
    }
    if spec.duplicate_per_million > 0 {
        parts.push(t!(look_duplicate, percent = percent(spec.duplicate_per_million)));
    }
    if spec.mtu > 0 {
        parts.push(t!(look_mtu, mtu = spec.mtu));
    }
    Text::join(parts, ", ")
}

/// Link settings, partitions, firewall rules and hosts that are out of service.
pub(crate) fn net_text(world: &World) -> Text {
    let net = &world.env.net;
    let name = |host: HostId| &**world.env.name(host);
    let mut lines = vec![t!(look_default_link, quality = quality_text(&net.default_link()))];
    for (a, b, spec) in net.own_links().filter(|(a, b, _)| a < b) {
        lines.push(t!(look_link, a = name(a), b = name(b), quality = quality_text(&spec)));
    }
    let cuts = net.cuts();
    lines.push(Text::default());
    lines.push(if cuts.is_empty() { t!(look_no_cuts) } else { t!(look_cuts) });
    for &(a, b) in &cuts {
        if !cuts.contains(&(b, a)) {
            lines.push(t!(look_cut_one_way, a = name(a), b = name(b)));
        } else if a < b {
            lines.push(t!(look_cut_both_ways, a = name(a), b = name(b)));
        }
    }
    let rules = net.blocked().map(|rule| (rule, "")).chain(net.blocked_out().map(|rule| (rule, " out")));
    let blocked: Vec<_> = rules.collect();
    lines.push(if blocked.is_empty() { t!(look_no_blocked) } else { t!(look_blocked) });
    for ((host, port), direction) in blocked {
        let rule = format!("  {} {port}{direction}", name(host));
        lines.push(match port {
            2377 => t!(look_port_management, rule),
            7946 => format!("{rule} (gossip)").into(),
            4789 => t!(look_port_overlay, rule),
            50 => t!(look_port_esp, rule),
            _ => rule.into(),
        });
    }
    lines.extend(world.hosts().iter().filter_map(|host| match host.daemon {
        DaemonState::Off => Some(t!(look_host_off, host = host.name)),
        _ if host.is_paused() => Some(t!(look_daemon_paused, host = host.name)),
        DaemonState::Killed | DaemonState::Stopped => Some(t!(look_daemon_stopped, host = host.name)),
        DaemonState::Starting => Some(t!(look_daemon_starting, host = host.name)),
        DaemonState::Running => None,
    }));
    Text::lines(lines)
}

/// A clock's offset and drift: `+30s`, `-1.8ms, 50ppm slow`.
pub(super) fn format_clock(clock: Clock, now: Time) -> Text {
    if clock.is_in_sync() {
        return t!(look_clock_in_sync);
    }
    let ahead = clock.wall(now) - now;
    let offset = if ahead < Duration::ZERO { ahead.to_string() } else { format!("+{ahead}") };
    let drift_ppb = clock.drift().unsigned_abs();
    let ppm = match (drift_ppb / 1000, drift_ppb % 1000) {
        (0, 0) => return offset.into(),
        (ppm, 0) => ppm.to_string(),
        (ppm, rest) => format!("{ppm}.{rest:03}").trim_end_matches('0').to_owned(),
    };
    t!(look_clock_drift, slow = clock.drift() < 0, offset, ppm)
}

/// Clocks, heartbeat periods and election timers.
pub(crate) fn time_text(world: &World) -> Text {
    let (settings, kernel, now) = (&world.env.settings, &world.env.kernel, world.now());
    let world = &*world.awake();
    let skewed = world.hosts().iter().filter(|host| !host.clock.is_in_sync()).count();
    let heading = Text::lines([
        t!(look_now, elapsed = now.since(Time::ZERO), handled = kernel.handled(), pending = kernel.pending(), now),
        t!(
            look_raft_timing,
            tick = settings.tick,
            heartbeat = settings.heartbeat_tick,
            min = settings.election_tick,
            max = settings.election_tick * 2 - 1
        ),
        t!(look_agent_timing, period = settings.heartbeat_period, skewed),
    ]);
    let mut rows = vec![row(["HOST", "BOOT", "CLOCK", "DISK WRITE", "ELECTION TIMER", "AGENT'S MANAGER"])];
    for host in world.hosts() {
        let timer = match host.manager.as_ref().map(|manager| &manager.raft) {
            None => "-".into(),
            Some(node) if node.role() == Role::Leader => t!(look_timer_leader),
            Some(node) => t!(look_ticks, elapsed = node.election_elapsed(), timeout = node.randomized_timeout()),
        };
        let manager = host.agent.as_ref().and_then(|agent| agent.manager());
        rows.push(vec![
            host.name.to_text(),
            host.boot.to_text(),
            format_clock(host.clock, now),
            if host.disk.full { "full".into() } else { host.disk.latency.to_text() },
            timer,
            manager.map_or_else(|| "-".into(), |manager| world.env.name(manager).to_text()),
        ]);
    }
    Text::Joined(vec![heading, Text::table(rows)], "\n")
}
