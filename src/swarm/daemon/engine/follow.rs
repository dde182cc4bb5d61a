//! Streams container output to attached clients and to subscriptions of the swarm's log broker.
//!
//! The log of a server, or of a script that loops, is computed from the image and the elapsed time. A follower is
//! therefore just a timestamp, and one timer fires when the next line is due.
//!
//! Source: moby/swarmkit `agent/worker.go` (Subscribe); moby `daemon/cluster/executor/container/controller.go` (Logs).

use super::{AttachedClient, Container, ContainerState, Engine, EngineContext, EngineOutbox, EngineTimer};
use crate::engine::{Duration, Time};
use crate::swarm::api::{AttachChunk, LogLine, Response};
use crate::swarm::daemon::containers::{filter_log, log_of, log_since};
use crate::swarm::logbroker::{SubscriptionChange, SubscriptionMessage};
use crate::swarm::object::ContainerId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The consumers of container output on one host.
#[derive(Clone, Debug, Default)]
pub struct LogFollowers {
    /// Attached clients, by container.
    pub(super) attached_clients: BTreeMap<ContainerId, Vec<AttachedClient>>,
    /// Log subscriptions with `follow` set, by subscription ID.
    followers: BTreeMap<u64, Follower>,
    /// The deadline of each container's next-line timer.
    next_line_at: BTreeMap<ContainerId, Time>,
}

#[derive(Clone, Debug)]
struct Follower {
    message: Arc<SubscriptionMessage>,
    /// Per-container cursor: lines before it have been sent.
    cursors: BTreeMap<ContainerId, u64>,
}

impl Follower {
    fn follows(&self, container: &Container) -> bool {
        container.task().is_some_and(|task| self.message.selector.selects(task))
    }
}

/// The cursor just after a line with timestamp `at`.
fn cursor_after(at: i64) -> u64 {
    u64::try_from(at).unwrap_or(0) + 1
}

impl Container {
    /// The lines that `docker logs` would print at `now`.
    pub(crate) fn log(&self, now: Time) -> Vec<LogLine> {
        log_of(self, now)
    }
}

impl Engine {
    /// Opens or closes a log broker subscription for this host's tasks.
    pub fn log_order(&mut self, change: &SubscriptionChange, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let message = match change {
            SubscriptionChange::Subscribe(message) => message,
            SubscriptionChange::Close(id) => {
                self.log_followers.followers.remove(id);
                return;
            }
        };
        let mut follower = Follower { message: message.clone(), cursors: BTreeMap::new() };
        let mut selected: Vec<&Container> = self.containers.values().filter(|c| follower.follows(c)).collect();
        let slot = |container: &Container| container.task().map_or(0, |task| task.slot);
        selected.sort_by_key(|container| (slot(container), container.created_at, container.id));
        let mut lines = Vec::new();
        for container in &selected {
            let log = if container.has_log() { log_of(container, cx.now) } else { Vec::new() };
            if let Some(last) = log.last() {
                follower.cursors.insert(container.id, cursor_after(last.at));
            }
            lines.extend(filter_log(log, &message.options));
        }
        let selected: Vec<ContainerId> = selected.into_iter().map(|container| container.id).collect();
        let follow = message.options.follow;
        if !follow || !lines.is_empty() {
            out.published.push((message.id, lines, !follow));
        }
        if follow {
            self.log_followers.followers.insert(message.id, follower);
            selected.into_iter().for_each(|id| self.schedule_output(id, cx, out));
        }
    }

    /// Drops all subscriptions when the agent's session ends.
    pub fn close_logs(&mut self) {
        self.log_followers.followers.clear();
    }

    /// Sends new output lines to attached clients and subscriptions.
    pub(super) fn flush_output(&mut self, id: ContainerId, now: Time, out: &mut EngineOutbox) {
        let clients = self.log_followers.attached_clients.remove(&id);
        let Some(container) = self.containers.get(&id) else { return };
        let mut followers: Vec<_> =
            self.log_followers.followers.values_mut().filter(|follower| follower.follows(container)).collect();
        if clients.is_none() && followers.is_empty() {
            return;
        }
        let exit_code = match container.state {
            ContainerState::Exited { code, .. } => Some(code),
            _ => None,
        };
        let positions = followers.iter().map(|follower| follower.cursors.get(&id).copied().unwrap_or(0));
        let oldest = positions.chain(clients.iter().flatten().map(|client| client.seen)).min().unwrap_or(0);
        let lines = log_since(container, Time::from_nanos(i64::try_from(oldest).unwrap_or(i64::MAX)), now);
        let unseen =
            |seen: u64| lines.iter().filter(|line| cursor_after(line.at) > seen).cloned().collect::<Vec<LogLine>>();
        for follower in followers.iter_mut().filter(|_| container.has_log()) {
            let seen = follower.cursors.entry(id).or_default();
            let new_lines = unseen(*seen);
            if let Some(last) = new_lines.last() {
                *seen = cursor_after(last.at);
                let since = follower.message.options.since.unwrap_or(i64::MIN);
                let new_lines = new_lines.into_iter().filter(|line| line.at >= since).collect();
                out.published.push((follower.message.id, new_lines, false));
            }
        }
        let mut still_waiting = Vec::new();
        for client in clients.unwrap_or_default() {
            let mut new_lines = unseen(client.seen);
            let unterminated = container.runtime.output.as_ref().map_or([false; 2], |output| output.unterminated);
            for stderr in [false, true].into_iter().filter(|stderr| unterminated[usize::from(*stderr)]) {
                if let Some(last) = new_lines.iter_mut().rfind(|line| line.stderr == stderr) {
                    last.details.insert(AttachChunk::PARTIAL.into(), "true".into());
                }
            }
            if new_lines.is_empty() && exit_code.is_none() {
                still_waiting.push(client);
                continue;
            }
            let seen = new_lines.iter().map(|line| cursor_after(line.at)).max().unwrap_or(client.seen);
            let chunk = AttachChunk { lines: Arc::new(new_lines), seen, ended: exit_code };
            out.answers.push((client.client, client.number, Ok(Response::Attached(chunk))));
        }
        if !still_waiting.is_empty() {
            self.log_followers.attached_clients.insert(id, still_waiting);
        }
    }

    /// Whether any client or subscription follows the container's output.
    pub(super) fn is_watched(&self, id: ContainerId) -> bool {
        let following = &self.log_followers;
        following.attached_clients.contains_key(&id)
            || self.containers.get(&id).is_some_and(|container| {
                container.has_log() && following.followers.values().any(|follower| follower.follows(container))
            })
    }

    /// Sets the timer for a container's next line, if its output is being followed.
    pub(super) fn schedule_output(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let watched = self.is_watched(id);
        let Some(container) = self.containers.get(&id) else { return };
        let following = &mut self.log_followers;
        let (ContainerState::Running { since }, true) = (container.state, watched) else { return };
        let since = container.runtime.serving_since.unwrap_or(since);
        let server_line = container.behaviour.log_every.as_ref().filter(|_| container.program.own).map(|(every, _)| {
            let step = every.as_nanos().max(1_000_000);
            since + Duration::from_nanos(((cx.now - since).as_nanos() / step + 1) * step)
        });
        let script_line = container.runtime.output.as_ref().and_then(|output| output.next_line(cx.now));
        let Some(next) = server_line.into_iter().chain(script_line).min() else { return };
        if following.next_line_at.insert(id, next) != Some(next) {
            out.timers.push((next, EngineTimer::Writes(id)));
        }
    }

    pub(super) fn on_output_timer(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.log_followers.next_line_at.remove(&id);
        self.flush_output(id, cx.now, out);
        self.schedule_output(id, cx, out);
    }
}
