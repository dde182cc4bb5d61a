//! Decides when to check the invariants that read the whole cluster or the whole store.
//!
//! Each interval grows with the size of what the check reads, so that the checks take a bounded share of a run.

use crate::engine::{Duration, Time};
use crate::swarm::invariants::QUIET_PERIOD;
use crate::swarm::rules::Rules;
use crate::swarm::world::World;

/// Base number of events between two checks.
const EVENTS: u64 = 2_000;
/// Additional events between two checks for each host.
const EVENTS_PER_HOST: u64 = 200;
/// An idle cluster has few events, so a check is also due after this much time for each host.
const TIME_PER_HOST: Duration = Duration::from_secs(40);
/// The least time between two such checks of the store, for each of its tasks. Finished jobs stay in the store.
const TIME_PER_TASK: Duration = Duration::from_secs(4);
/// Such a check reads at most this many tasks for each event since the last. An idle swarm still rotates its keys.
const TASKS_PER_EVENT: u64 = 20;

/// The timers of the periodic checks.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::swarm::world) struct Schedule {
    next_cluster_check: Time,
    /// Its time, and the number of events until then.
    last_store_check: Option<(Time, u64)>,
}

impl World {
    #[inline]
    pub(in crate::swarm::world) fn run_due_checks(&mut self, now: Time) {
        if now >= self.env.check_schedule.next_cluster_check {
            self.check_by_time();
        }
        if self.env.kernel.handled().is_multiple_of(EVENTS_PER_HOST) {
            self.check_by_events();
        }
    }

    #[cold]
    fn check_by_time(&mut self) {
        self.check_cluster();
        let tasks = self.stored_tasks();
        let is_due = |(time, events): (Time, u64)| {
            self.now() >= time + TIME_PER_TASK * tasks as i64
                && self.env.kernel.handled() >= events + tasks as u64 / TASKS_PER_EVENT
        };
        if self.env.check_schedule.last_store_check.is_none_or(is_due) {
            self.check_newest_store();
        }
    }

    #[cold]
    fn check_by_events(&mut self) {
        const { assert!(EVENTS.is_multiple_of(EVENTS_PER_HOST)) };
        let spacing = EVENTS + EVENTS_PER_HOST * self.hosts.len() as u64;
        let handled = self.env.kernel.handled();
        if !handled.is_multiple_of(spacing) {
            return;
        }
        if (handled / spacing).is_multiple_of(1 + 2 * self.stored_tasks() as u64 / spacing) {
            self.check_cluster();
            self.check_newest_store();
        }
    }

    fn stored_tasks(&self) -> usize {
        let managers = self.manager_hosts().filter_map(|host| host.manager.as_ref());
        managers.map(|manager| manager.state.tasks.len()).max().unwrap_or(0)
    }

    fn check_cluster(&mut self) {
        self.env.check_schedule.next_cluster_check = self.now() + TIME_PER_HOST * self.hosts.len() as i64;
        // Stored work must replay to its end, although the links of its model could hold up progress.
        if self.env.rules != Rules::CURRENT && self.env.net.depends_on_model() {
            return;
        }
        self.check_views();
        self.check_quorum(self.quorum());
        self.check_liveness();
    }

    /// Checks the most recent store, and its leader's loops if they are idle.
    fn check_newest_store(&mut self) {
        self.env.check_schedule.last_store_check = Some((self.now(), self.env.kernel.handled()));
        let managers = self.hosts.iter().filter_map(|host| Some((host, host.manager.as_ref()?)));
        let Some((host, manager)) = managers.max_by_key(|(_, manager)| manager.state.index) else { return };
        let state = manager.state.clone();
        let now = host.clock.monotonic(self.env.kernel.now());
        // A host that was paused recently has not caught up yet.
        let caught_up = !host.is_paused() && self.env.kernel.now() - host.resumed_at >= QUIET_PERIOD;
        let leader = if caught_up { manager.leader.as_ref() } else { None };
        let idle_violation = leader.and_then(|leader| leader.broken_at_rest(&state, &self.env.ids, now));
        self.env.check_whole(&state);
        self.env.check_found(idle_violation);
    }
}
