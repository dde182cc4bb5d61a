//! The readers-writer lock on a swarm node. `swarm leave` and `--force-new-cluster` take it exclusively.
//!
//! Control requests share the lock until they complete, even if their client has disconnected. A writer waits for the
//! last of them, and later requests queue behind it in [`Host::line`].
//!
//! Source: raft-and-security.md §3.6.

use super::call::{CallKind, CallTimer};
use crate::engine::Duration;
use crate::swarm::api::Request;
use crate::swarm::client::RequestId;
use crate::swarm::world::event::Event;
use crate::swarm::world::{Env, Host};

impl Host {
    pub(super) fn must_wait_for_lock(&self, request: &Request) -> bool {
        !self.line.is_empty() || self.is_blocked_writer(request)
    }

    fn is_blocked_writer(&self, request: &Request) -> bool {
        let recovers =
            matches!(request, Request::SwarmInit(init) if init.force_new_cluster) && self.disk.node.is_some();
        let is_control = |call: &super::Call| matches!(call.kind, CallKind::Control { .. });
        (recovers || matches!(request, Request::SwarmLeave { .. }))
            && (self.role.holds_calls() || self.calls.values().any(is_control))
    }

    /// Releases a read lock. The queue advances in a separate event, because this may be called in the middle of a
    /// step.
    pub(super) fn release_lock(&self, env: &mut Env) {
        if !self.line.is_empty() {
            env.kernel.schedule_in(Duration::ZERO, Event::Call(self.id, self.boot, 0, CallTimer::Line));
        }
    }

    /// Serves queued requests in order, up to the first that is still blocked.
    pub(super) fn grant_lock(&mut self, env: &mut Env) {
        while let Some((client, number, request, cause)) = self.line.pop_front() {
            if self.is_blocked_writer(&request) {
                return self.line.push_front((client, number, request, cause));
            }
            // A leave cancels the requests in progress, but not those queued behind it.
            let queued = std::mem::take(&mut self.line);
            // The effects are attributed to this request, and not to the one that held the lock.
            let outer = env.kernel.follow((cause, false));
            self.dispatch(RequestId { client, number }, &request, true, env);
            env.kernel.follow(outer);
            self.line = queued;
        }
    }
}
