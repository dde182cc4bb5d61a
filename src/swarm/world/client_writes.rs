//! The latest writes that clients have requested of the leader, each with the log entry that it became. A log entry does
//! not say who asked for it. They are never part of the fingerprint.

use super::event::{Body, Packet};
use super::record::TraceEvent;
use super::{Env, Host, World};
use crate::engine::{EventId, Time};
use crate::raft::{Index, Term};
use crate::swarm::api::Request;
use crate::swarm::client::RequestId;
use crate::swarm::store::LineageId;
use std::sync::Arc;

/// Number of writes that are kept.
const MAX_WRITES: usize = 256;

/// Identifies an entry in all logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EntryId {
    pub(crate) lineage: LineageId,
    pub(crate) term: Term,
    pub(crate) index: Index,
}

#[derive(Clone, Debug)]
pub(crate) struct ClientWrite {
    pub(crate) request: RequestId,
    /// `None` until a leader has proposed it.
    pub(crate) entry: Option<EntryId>,
    /// `None` if the daemon has queued the request, and has not served it since.
    pub(crate) call: Option<u64>,
    at: Time,
    /// The nearest notable cause of the request.
    cause: EventId,
}

impl Env {
    /// Notes that a daemon cannot serve a request yet, because it is starting, paused or locked.
    pub(super) fn request_queued(&mut self, id: RequestId, request: &Request) {
        if request.is_mutating() {
            self.request_served(id, request);
            self.write_requested(id, None);
        }
    }

    /// Forgets that a request was queued. If it goes to the leader, it is noted again.
    pub(super) fn request_served(&mut self, id: RequestId, request: &Request) {
        let is_queued = |write: &ClientWrite| write.request == id && write.call.is_none();
        if request.is_mutating() && self.client_writes.iter().any(is_queued) {
            Arc::make_mut(&mut self.client_writes).retain(|write| !is_queued(write));
        }
    }

    pub(super) fn write_requested(&mut self, request: RequestId, call: Option<u64>) {
        let origin = self.kernel.origin();
        let writes = Arc::make_mut(&mut self.client_writes);
        writes.truncate(MAX_WRITES - 1);
        writes.push_front(ClientWrite { request, entry: None, call, at: origin.at, cause: origin.landmark });
    }

    pub(super) fn write_proposed(&mut self, call: u64, entry: EntryId) {
        if let Some(write) = Arc::make_mut(&mut self.client_writes).iter_mut().find(|write| write.call == Some(call)) {
            write.entry = Some(entry);
        }
    }

    /// The writes since a time, newest first. `None` if some of them are no longer kept.
    pub(crate) fn client_writes_since(&self, start: Time) -> Option<impl Iterator<Item = &ClientWrite>> {
        let writes = &self.client_writes;
        let is_complete = writes.len() < MAX_WRITES || writes.back().is_some_and(|oldest| oldest.at < start);
        is_complete.then(|| writes.iter().take_while(move |write| write.at >= start))
    }

    /// The command that wrote an entry, as far as the trace shows it.
    pub(super) fn command_behind(&self, entry: EntryId) -> Option<Arc<str>> {
        let mut event = self.client_writes.iter().find(|write| write.entry == Some(entry))?.cause;
        for record in self.trace.iter().rev() {
            match &record.what {
                _ if record.event != event => {}
                TraceEvent::Command { line, .. } | TraceEvent::Typed { line, .. } => return Some(line.clone()),
                _ => event = record.landmark,
            }
        }
        None
    }
}

impl World {
    /// Whether a write can still reach a log. A forwarded call outlives its deadline, as long as TCP retransmits it.
    pub(crate) fn is_waiting(&self, write: &ClientWrite) -> bool {
        let Some(call) = write.call else { return self.hosts().iter().any(|host| host.has_queued(write.request)) };
        let carries = |packet: &Packet| matches!(packet.body, Body::Call { call: own, .. } if own == call);
        let holds = |host: &Arc<Host>| {
            let leader = host.manager.as_ref().and_then(|manager| manager.leader.as_ref());
            host.calls.contains_key(&call)
                || leader.is_some_and(|leader| leader.holds_call(call))
                || host.has_deferred(carries)
        };
        self.hosts().iter().any(holds) || self.env.is_under_way(carries)
    }
}
