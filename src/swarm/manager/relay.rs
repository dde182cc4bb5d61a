//! Agent sessions that a follower relays to the leader's dispatcher.

use super::Manager;
use super::context::{Context, no_leader};
use crate::net::HostId;
use crate::swarm::dispatcher::{Route, ToDispatcher};
use crate::swarm::rpc::Body;

impl Manager {
    /// The leader's host, if it is another one and reachable.
    pub(super) fn remote_leader(&self, local_host: HostId) -> Option<HostId> {
        self.leader_host(local_host).filter(|leader| *leader != local_host && self.is_active(*leader))
    }

    /// Handles an agent's message, or relays it to the leader.
    pub(crate) fn agent_message(&mut self, from: HostId, route: Route, message: &ToDispatcher, cx: &mut Context<'_>) {
        if self.leads() {
            return self.leader_from_agent(route, message, cx);
        }
        // A real manager's own first session goes straight to the manager through which it joined. It therefore outlasts
        // a link on which only Raft's shorter timeout expires.
        let registers = matches!(message, ToDispatcher::Register { .. });
        let is_direct = from == cx.host && self.closed_relays == 0 && !registers;
        let leader = match self.leader_host(cx.host) {
            Some(leader) if is_direct && cx.net.delays_replies(cx.host, leader) => Some(leader),
            _ => self.remote_leader(cx.host),
        };
        match leader {
            Some(leader) if route.via.is_none() => {
                if self.relayed.get(&from) != Some(&leader) {
                    self.relayed.insert(from, leader);
                }
                // The session shares the Raft connection, so its message may be the first that is lost.
                if let Some(peer) = self.peers.get_mut(self.raft.leader()).filter(|_| !is_direct) {
                    peer.transmit(cx);
                }
                let route = Route { host: from, via: Some(cx.host) };
                cx.send(leader, Body::ToDispatcher { route, message: message.clone() });
            }
            _ => {
                let sender = route.via.unwrap_or(route.host);
                cx.send(sender, no_leader(sender));
            }
        }
    }

    /// Ends the sessions that are relayed to one leader, or to any.
    pub(crate) fn close_relayed(&mut self, leader: Option<HostId>, cx: &mut Context<'_>) {
        self.relayed.retain(|agent, to| {
            let stays = leader.is_some_and(|leader| leader != *to);
            if !stays {
                self.closed_relays += 1;
                cx.send(*agent, no_leader(*agent));
            }
            stays
        });
    }
}
