//! Connects the leader's log broker to the agents and to the daemons of its subscribers.
//!
//! Source: moby/swarmkit `manager/logbroker`; raft-and-security.md §7.

use super::call::lost_leadership;
use crate::net::{EPHEMERAL, HostId};
use crate::swarm::api::{Failure, LogPart, Request};
use crate::swarm::dispatcher::ToDispatcher;
use crate::swarm::logbroker::{LogBroker, Subscriber};
use crate::swarm::manager::Manager;
use crate::swarm::manager::context::{Context, Output};
use crate::swarm::object::NodeKey;
use crate::swarm::rpc::Body;
use std::sync::Arc;

impl Manager {
    /// Starts a daemon's log subscription, or ends it if `request` is `None`.
    pub(crate) fn leader_logs(&mut self, subscriber: Subscriber, request: Option<&Request>, cx: &mut Context<'_>) {
        let (state, now) = (&*self.state, cx.monotonic());
        for (node, next_hop) in self.leader.as_ref().map(|leader| leader.broker.overdue(now)).unwrap_or_default() {
            if let Some(leader) = self.leader.as_mut().filter(|_| !cx.net.passable(cx.host, next_hop, EPHEMERAL)) {
                leader.broker.given_up(node);
            }
        }
        let Some(leader) = &mut self.leader else {
            return send_to_subscriber(subscriber, Err(lost_leadership()), cx);
        };
        let rejection = match request {
            Some(request) => leader.broker.subscribe(request, subscriber, state, now, cx.loops).err(),
            None => {
                leader.broker.leave(subscriber);
                None
            }
        };
        if let Some(error) = rejection {
            send_to_subscriber(subscriber, Err(error.into()), cx);
        }
        self.leader_drain(cx);
    }

    /// Handles log lines from an agent.
    pub(super) fn leader_log_lines(&mut self, message: &ToDispatcher, cx: &mut Context<'_>) {
        let ToDispatcher::Logs { node, session, subscription, lines, done } = message else { return };
        self.with_broker(cx, |broker| broker.publish(*node, *session, *subscription, lines, *done));
    }

    /// Handles the reset of the connection to `peer`.
    pub(crate) fn leader_log_reset(&mut self, peer: HostId, cx: &mut Context<'_>) {
        self.with_broker(cx, |broker| broker.reset(peer));
    }

    /// Handles a stream's TCP user timeout: breaks the stream if the node is unreachable.
    pub(super) fn leader_log_timeout(&mut self, node: NodeKey, session: u64, cx: &mut Context<'_>) {
        let Some(leader) = &self.leader else { return };
        let next_hop = leader.broker.doubted(node, session);
        if next_hop.is_some_and(|next_hop| !cx.net.passable(cx.host, next_hop, EPHEMERAL)) {
            self.with_broker(cx, |broker| broker.given_up(node));
        }
    }

    fn with_broker(&mut self, cx: &mut Context<'_>, action: impl FnOnce(&mut LogBroker)) {
        let Some(leader) = &mut self.leader else { return };
        action(&mut leader.broker);
        self.leader_log_drain(cx);
    }

    /// Sends the broker's pending messages.
    #[inline]
    pub(super) fn leader_log_drain(&mut self, cx: &mut Context<'_>) {
        let broker = self.leader.as_ref().map(|leader| &leader.broker);
        if broker.is_some_and(|broker| !broker.outgoing.is_empty() || !broker.parts.is_empty()) {
            self.send_logs(cx);
        }
    }

    #[cold]
    fn send_logs(&mut self, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        let (outgoing, parts) = (std::mem::take(&mut leader.broker.outgoing), std::mem::take(&mut leader.broker.parts));
        for (route, message) in outgoing {
            cx.send_to_agent(route, message);
        }
        for (subscriber, part) in parts {
            send_to_subscriber(subscriber, Ok(part), cx);
        }
    }
}

pub(super) fn send_to_subscriber(subscriber: Subscriber, part: Result<LogPart, Failure>, cx: &mut Context<'_>) {
    let (stream, part) = (subscriber.stream, Arc::new(part));
    if subscriber.host == cx.host {
        cx.emit(Output::Log(stream, part));
    } else {
        cx.send(subscriber.host, Body::LogsPart { stream, part });
    }
}
