//! A manager's CA endpoints: forwarding renewal requests to the leader, and authorising agents
//! (raft-and-security.md §6.2, §6.6).

use super::Manager;
use super::context::{Audit, Context, Registration, Trace};
use crate::net::HostId;
use crate::swarm::api::ApiError;
use crate::swarm::ca::RenewCall;
use crate::swarm::ca::authorize::{NODES, authorize};
use crate::swarm::dispatcher::{DispatcherError, Route, ToAgent, ToDispatcher};
use crate::swarm::rpc::Body;
use std::sync::Arc;

impl Manager {
    /// Handles a certificate request, or relays it to the leader.
    pub(crate) fn on_renew_request(&mut self, call: RenewCall, from: HostId, cx: &mut Context<'_>) {
        if self.leads() {
            return self.leader_renew(call, cx);
        }
        let RenewCall { number, host, presented, via, .. } = call;
        match self.remote_leader(cx.host) {
            Some(leader) if via.is_none() => {
                cx.send(leader, Body::Renew { number, host, presented, via: Some(cx.host) })
            }
            _ => cx.send(from, Body::RenewDone { number, host, result: Arc::new(Err(ApiError::no_leader().message)) }),
        }
    }

    /// Authorises an agent's registration. Returns false after rejecting and tracing an unauthorised one.
    pub(super) fn authorize_agent(&mut self, route: Route, message: &ToDispatcher, cx: &mut Context<'_>) -> bool {
        let ToDispatcher::Register { node, presented: Some(presented), .. } = message else { return true };
        let Some(cluster) = &self.state.cluster else { return true };
        match authorize(Some(presented), NODES, cluster.id, &cluster.blacklist) {
            Ok(id) => {
                let node = self.state.nodes.get(*node).map(|node| (node.id, node.host));
                let registration =
                    Registration { certificate: *presented, id, node, from: route.host, cluster: cluster.clone() };
                cx.audit(Audit::Registered(Box::new(registration)));
                true
            }
            Err(denied) => {
                let text = denied.error().message.as_str().into();
                if self.denied.insert(route.host, presented.serial) != Some(presented.serial) {
                    cx.trace(Trace::Refused { peer: route.host, text });
                }
                let message = ToAgent::Refused { session: 0, refusal: DispatcherError::Denied };
                cx.send_to_agent(route, message);
                false
            }
        }
    }
}
