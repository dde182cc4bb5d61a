//! Settled chaos, `settle = true`: decides whether the swarm has recovered, and holds back the next fault until it has.

use super::Chaos;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::health::HealthStatus;
use crate::swarm::manager::Manager;
use crate::swarm::object::{Node, NodeState, Task, TaskState};
use crate::swarm::store::State;
use crate::swarm::world::{DaemonState, Host, World};

/// The interval at which a recovering swarm is examined.
pub(in crate::scenario) const POLL: Duration = Duration::from_secs(1);
/// How long nothing may be amiss, so that reports and health checks that are under way arrive.
const CALM: Duration = Duration::from_secs(5);
/// Longer than Swarm takes to recover from a fault of the default length.
const PATIENCE: Duration = Duration::from_minutes(2);

/// The start of an unbroken series of polls that found nothing amiss.
#[derive(Clone, Copy, Default)]
pub(in crate::scenario) struct Calm(Option<Time>);

impl Calm {
    /// Takes the result of a poll, and returns whether the calm has lasted long enough.
    pub(in crate::scenario) fn observe(&mut self, now: Time, is_calm: bool) -> bool {
        if !is_calm {
            self.0 = None;
            return false;
        }
        now - *self.0.get_or_insert(now) >= CALM
    }
}

/// One wait for the swarm to settle.
pub(in crate::scenario) struct Wait {
    since: Time,
    pub(in crate::scenario) next_poll: Time,
    calm: Calm,
    /// What the last poll to find something amiss has found.
    obstacle: Option<String>,
    /// How long the managers have been reconnecting or electing a leader.
    election_time: Duration,
}

/// A wait that kept `[chaos]` from testing what the scenario asks for.
pub(in crate::scenario) struct Stall {
    pub(in crate::scenario) at: Time,
    pub(in crate::scenario) reason: String,
    /// The wait has ended, and was long only because of the managers. No change to the application would shorten it.
    pub(in crate::scenario) is_slow_election: bool,
}

impl Wait {
    pub(in crate::scenario) fn starting_at(since: Time) -> Self {
        Self { since, next_poll: since, calm: Calm::default(), obstacle: None, election_time: Duration::ZERO }
    }

    /// The wait before the first fault. It ends at `from` if nothing is amiss.
    pub(in crate::scenario) fn before(chaos: &Chaos) -> Self {
        Self::starting_at(Time::ZERO + (chaos.from - CALM).max(Duration::ZERO))
    }

    /// Returns whether the swarm has settled. `hit` are the hosts that have to recover.
    pub(in crate::scenario) fn poll(&mut self, world: &World, hit: &[&str], awaits_retry: bool) -> bool {
        self.next_poll = world.now() + POLL;
        let mut result = check_swarm(world, hit, self.since + CALM);
        if result.is_err() && check_managers(world, hit).is_err() {
            self.election_time += POLL;
        }
        if result.is_ok() && awaits_retry {
            result = Err("an interrupted step has yet to end".to_owned());
        }
        let has_settled = self.calm.observe(world.now(), result.is_ok());
        if let Err(obstacle) = result {
            self.obstacle = Some(obstacle);
        }
        has_settled
    }

    /// Whether the wait began in time to delay a fault.
    pub(in crate::scenario) fn delays(&self, chaos: &Chaos) -> bool {
        self.since < Time::ZERO + chaos.until
    }

    /// Judges a wait that ends now. An ordinary recovery can be long, or take most of a short period, or be cut off by the
    /// end of the run, so a stall needs two of the three.
    pub(in crate::scenario) fn stall(&self, chaos: &Chaos, now: Time, has_settled: bool) -> Option<Stall> {
        let obstacle = self.obstacle.as_ref().filter(|_| self.delays(chaos))?;
        let since = self.since.max(Time::ZERO + chaos.from);
        let is_long = now - since >= PATIENCE;
        let is_dominant = now.min(Time::ZERO + chaos.until) - since > (chaos.until - chaos.from) / 2;
        let was_held_back = has_settled && is_long && is_dominant;
        let is_slow_election = was_held_back && now - since - self.election_time < PATIENCE;
        let reason = if is_slow_election {
            format!(
                "no fault could start from {since} to {now}, because the managers took {} to recover",
                self.election_time
            )
        } else if was_held_back {
            format!("no fault could start from {since} until the swarm settled at {now}; the last obstacle: {obstacle}")
        } else if !has_settled && (is_long || is_dominant) {
            format!("no fault could start after {since}: {obstacle}")
        } else {
            return None;
        };
        Some(Stall { at: now, reason, is_slow_election })
    }
}

/// Fails with the first thing that keeps the swarm from being settled.
///
/// Jobs and the services created after `created_by` are left out, since a workload would otherwise never let it settle.
fn check_swarm(world: &World, hit: &[&str], created_by: Time) -> Result<(), String> {
    let (leader, manager) = check_managers(world, hit)?;
    let state = &*manager.state;
    let mut present = Vec::new();
    for node in state.nodes.values() {
        let host = world.host(node.host);
        let has_left = host.disk.node.is_none() || host.agent.as_ref().is_some_and(|agent| agent.node != node.key);
        if !has_left && !is_taken_out(world, host, leader, hit) {
            check_node(host, node)?;
            present.push(host);
        } else if node.status.state != NodeState::Down {
            return Err(format!("{} is out of service, but is not marked Down", host.name));
        }
    }
    let is_counted = |task: &Task| {
        let service = state.services.get(task.service);
        service.is_some_and(|service| !service.spec.mode.is_job() && service.meta.created_at <= created_by)
    };
    for task in state.tasks.values().filter(|task| is_counted(task)) {
        check_task(world, state, task)?;
    }
    for network in state.networks.values() {
        let mut views = present.iter().filter_map(|host| host.network.network(network.key));
        if views.next().is_some_and(|first| views.any(|other| !other.agrees_with(first))) {
            return Err(format!("the nodes disagree on the endpoints of the network {}", network.name()));
        }
    }
    Ok(())
}

/// Returns the leader, if the hosts in `hit` are back, the managers follow it, and no old request can still reach it.
pub(in crate::scenario) fn check_managers<'w>(world: &'w World, hit: &[&str]) -> Result<(HostId, &'w Manager), String> {
    for host in world.hosts().iter().filter(|host| hit.contains(&&*host.name)) {
        if !is_up(host) || !host.serves {
            return Err(format!("the Docker daemon on {} does not answer", host.name));
        }
    }
    let (leader, manager) = world.swarm_leader().filter(|_| !world.quorum().is_lost()).ok_or("there is no leader")?;
    let mut members = world.raft_members();
    members.retain(|member| member.has_log() && !is_taken_out(world, member.host, leader, hit));
    for member in &members {
        let host = member.host;
        let is_in_term = member.manager().is_some_and(|own| own.raft.term() == manager.raft.term());
        if !is_in_term || (host.id != leader && manager.active_peer(member.id).is_none()) {
            return Err(format!("the manager {} does not follow the leader", host.name));
        }
        if members.iter().any(|other| world.env.has_stalled_request(host.id, other.host.id)) {
            return Err(format!("the manager {} waits for a TCP retransmission", host.name));
        }
    }
    Ok((leader, manager))
}

pub(super) fn is_up(host: &Host) -> bool {
    host.daemon == DaemonState::Running && !host.is_paused()
}

/// Whether the scenario's own steps keep a host out of service. The swarm then settles without it.
fn is_taken_out(world: &World, host: &Host, leader: HostId, hit: &[&str]) -> bool {
    let is_stopped = !is_up(host) && host.daemon != DaemonState::Starting;
    (is_stopped && !hit.contains(&&*host.name)) || !world.raft_connected(host.id, leader)
}

fn check_node(host: &Host, node: &Node) -> Result<(), String> {
    if node.status.state != NodeState::Ready {
        return Err(format!("the node {} is not Ready", host.name));
    }
    if host.agent.as_ref().and_then(|agent| agent.session()).is_none() {
        return Err(format!("the node {} has no session with a manager", host.name));
    }
    Ok(())
}

/// A container whose probes have begun to fail is not healthy, although Docker has yet to say so.
fn is_healthy(container: &Container, now: Time) -> bool {
    let passes = container.health.as_ref().is_none_or(|health| {
        health.status() == HealthStatus::Healthy && health.answers.bad_from.is_none_or(|from| now < from)
    });
    container.runs() && passes
}

/// A task that is meant to run must really do so, and any other must have stopped unless its node is Down.
fn check_task(world: &World, state: &State, task: &Task) -> Result<(), String> {
    let node = task.node.and_then(|node| state.nodes.get(node));
    let is_reported = task.status.state == TaskState::Running;
    if task.desired > TaskState::Running {
        if is_reported && node.is_some_and(|node| node.status.state == NodeState::Ready) {
            return Err(format!("an old task of {} has not stopped", task.name()));
        }
        return Ok(());
    }
    if !is_reported {
        let error = task.status.err.as_ref().map(|error| format!(" ({error})")).unwrap_or_default();
        return Err(format!("the task {} is in the state {}{error}", task.name(), task.status.state.as_str()));
    }
    let container = node.and_then(|node| world.host(node.host).engine.containers.get(&task.status.container?));
    if !container.is_some_and(|container| is_healthy(container, world.now())) {
        return Err(format!("the task {} has no healthy container", task.name()));
    }
    Ok(())
}
