//! The OOM killer. It ends a container that exceeds its own limit, or the largest one when the host runs out of memory.
//!
//! Only the `memory` and `memory_growth` of an image count against the host, which has no swap. The minimum of a catalogue
//! image counts only against the container's own limit.

use super::{Container, Engine, EngineContext, EngineOutbox};
use crate::engine::{Duration, Time};
use crate::swarm::object::ContainerId;
use std::collections::VecDeque;
use std::sync::Arc;

/// Delay between running out of memory and the process's exit.
const OOM_KILL_DELAY: Duration = Duration::from_millis(100);
/// Number of kills that are remembered for explanations.
const MAX_KILLS: usize = 1_000;
const NANOS: i128 = 1_000_000_000;

/// The OOM killer's state for the host as a whole.
#[derive(Clone, Debug, Default)]
pub(super) struct HostMemory {
    /// The container that it kills next if nothing changes, and when.
    victim: Option<(ContainerId, Time)>,
    /// The names of the containers that it has killed, oldest first.
    killed: Arc<VecDeque<Arc<str>>>,
}

/// How long it takes to use up `free` bytes at `growth` bytes per second, until the kill.
fn time_to_kill(free: i128, growth: i128) -> Option<Duration> {
    if free < 0 {
        return Some(OOM_KILL_DELAY);
    }
    let nanos = i64::try_from((free * NANOS).checked_div(growth)?).ok()?;
    Some(Duration::from_nanos(nanos.checked_add(OOM_KILL_DELAY.as_nanos())?))
}

impl Container {
    pub(crate) fn memory_limit(&self) -> Option<i64> {
        self.limits().map(|limits| limits.memory_bytes).filter(|limit| *limit > 0)
    }

    /// Time from the start of its server until it is killed for exceeding its own limit.
    pub(super) fn time_to_limit(&self) -> Option<Duration> {
        let limit = self.memory_limit().filter(|_| self.program.own)?;
        if limit < self.contents.server.min_memory && !self.runtime.assumed_server {
            return Some(OOM_KILL_DELAY);
        }
        time_to_kill(i128::from(limit) - i128::from(self.behaviour.memory), self.behaviour.memory_growth.max(0).into())
    }

    pub(crate) fn declares_memory(&self) -> bool {
        self.behaviour.memory > 0 || self.behaviour.memory_growth > 0
    }

    /// The bytes that it uses now: what its image declares, and at least the image's minimum.
    pub(crate) fn memory_in_use(&self, now: Time) -> i64 {
        let declared = i64::try_from(self.memory_use(now).0).unwrap_or(i64::MAX);
        if self.runs() && self.program.own { declared.max(self.contents.server.min_memory) } else { 0 }
    }

    /// The bytes that its server uses at a time, and their growth per second.
    fn memory_use(&self, at: Time) -> (i128, i128) {
        let started = self.runtime.serving_since.or(self.started_at).unwrap_or(at);
        let running = (self.paused.unwrap_or(at) - started - self.runtime.paused_for).as_nanos().max(0);
        let growth = i128::from(self.behaviour.memory_growth.max(0));
        let used = i128::from(self.behaviour.memory) + growth * i128::from(running) / NANOS;
        (used.min(self.memory_limit().map_or(i128::MAX, i128::from)), if self.paused.is_some() { 0 } else { growth })
    }
}

impl Engine {
    /// Decides again which container the host's OOM killer ends next, after `changed` has started, stopped or paused. The
    /// caller sets the exit timer of `changed`.
    pub(super) fn plan_host_oom(&mut self, changed: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        if !self.containers.get(&changed).is_some_and(Container::declares_memory) {
            return;
        }
        let users =
            || self.containers.values().filter(|user| user.runs() && user.program.own && user.declares_memory());
        let (used, growth) = users().map(|user| user.memory_use(cx.now)).fold((0, 0), |a, b| (a.0 + b.0, a.1 + b.1));
        let victim = time_to_kill(i128::from(cx.description.memory_bytes) - used, growth).and_then(|after| {
            let at = cx.now.saturating_add(after);
            let largest = users()
                .filter(|user| user.paused.is_none())
                .max_by_key(|user| (user.memory_use(at).0, user.started_at))?;
            Some((largest.id, at))
        });
        let old = std::mem::replace(&mut self.memory.victim, victim);
        if old != victim {
            let mut affected: Vec<ContainerId> = old.into_iter().chain(victim).map(|(id, _)| id).collect();
            affected.dedup();
            affected.retain(|id| *id != changed && self.containers.get(id).is_some_and(Container::runs));
            affected.into_iter().for_each(|id| self.arm_exit_timer(id, out));
        }
    }

    /// When the host's OOM killer ends a container.
    pub(super) fn host_oom_at(&self, id: ContainerId) -> Option<Time> {
        self.memory.victim.filter(|(victim, _)| *victim == id).map(|(_, at)| at)
    }

    pub(super) fn record_host_oom(&mut self, name: Arc<str>) {
        let killed = Arc::make_mut(&mut self.memory.killed);
        killed.drain(..killed.len().saturating_sub(MAX_KILLS - 1));
        killed.push_back(name);
    }

    /// Whether a container was killed because the host ran out of memory, rather than for exceeding its own limit.
    pub(crate) fn host_oom_killed(&self, name: &str) -> bool {
        self.memory.killed.iter().any(|killed| &**killed == name)
    }
}
