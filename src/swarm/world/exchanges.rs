//! Carries private API calls and replies between clients and daemons.
//!
//! The released [`Event`] can hold only a [`Request`] and a [`Response`]. A private call therefore waits here under its
//! request ID while a ping travels through the queue, and a private reply waits while an empty response does. So they share
//! the latency, order and failures of all other requests.

use super::event::{ClientId, Event};
use super::{ClientEvent, Env, World};
use crate::engine::Duration;
use crate::net::HostId;
use crate::swarm::api::call::{ApiCall, Reply};
use crate::swarm::api::{Request, Response};
use crate::swarm::client::RequestId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The private calls that no daemon has served yet, and the replies that no client has taken.
#[derive(Clone, Debug, Default)]
pub(super) struct Exchanges {
    pub calls: BTreeMap<RequestId, Arc<ApiCall>>,
    replies: BTreeMap<RequestId, Arc<Reply>>,
}

impl Env {
    /// Delivers a call to the daemon on `host` after a delay.
    pub(super) fn send_call(&mut self, id: RequestId, host: HostId, call: ApiCall, after: Duration) {
        let body = match call {
            ApiCall::Engine(request) => request,
            private => {
                self.exchanges.calls.insert(id, Arc::new(private));
                Request::Version
            }
        };
        self.kernel
            .schedule_in(after, Event::Request { client: id.client, number: id.number, host, body: body.into() });
    }

    /// Removes the private call of a request that is about to be served, if it has one.
    pub(super) fn take_call(&mut self, id: RequestId) -> Option<ApiCall> {
        self.exchanges.calls.remove(&id).map(Arc::unwrap_or_clone)
    }

    /// Sends a private reply to a client, after the API latency.
    pub(super) fn send_reply(&mut self, to: RequestId, reply: Reply) {
        self.exchanges.replies.insert(to, Arc::new(reply));
        self.reply(to, Ok(Response::Done));
    }
}

impl World {
    /// Sends a client's call to the daemon on `host`.
    pub fn call(&mut self, client: ClientId, number: u64, host: HostId, call: ApiCall) {
        self.env.send_call(RequestId { client, number }, host, call, self.env.settings.api_latency);
    }

    /// Takes the pending client events. A response may have a private reply, which takes the place of its body.
    pub fn take_client_events(&mut self) -> Vec<(ClientEvent, Option<Arc<Reply>>)> {
        let replies = &mut self.env.exchanges.replies;
        let with_reply = |event: ClientEvent| match event {
            ClientEvent::Answer { client, number, .. } => (event, replies.remove(&RequestId { client, number })),
            _ => (event, None),
        };
        self.env.told.drain(..).map(with_reply).collect()
    }
}
