//! The swarm section of `docker info` (cli.md §5.7).

use super::NotStarted;
use crate::swarm::api::{Answer, Failure, Peer, Response, SwarmInfo};
use crate::swarm::object::NodeKey;
use crate::swarm::world::{Env, Host};
use std::sync::Arc;

const TWO_MANAGERS: &str = "WARNING: Running Swarm in a two-manager configuration. This configuration provides
         no fault tolerance, and poses a high risk to lose control over the cluster.
         Refer to https://docs.docker.com/engine/swarm/admin_guide/ to configure the
         Swarm for fault-tolerance.";

impl Host {
    /// The response to `GET /info`. On a manager, `cluster` is the leader's part of it.
    pub(super) fn info(&mut self, cluster: Option<Answer>, env: &mut Env) -> Answer {
        let swarm = self.swarm_info(cluster, env);
        Ok(Response::Info(Arc::new(self.with_daemon(env, |daemon| daemon.info(swarm)))))
    }

    /// The `Swarm` header of a ping.
    pub(crate) fn swarm_status(&self, env: &Env) -> &'static str {
        let info = self.swarm_info(None, env);
        match info.local_node_state.as_str() {
            "active" if info.control_available => "active/manager",
            "active" => "active/worker",
            "pending" => "pending",
            "locked" => "locked",
            "error" => "error",
            _ => "inactive",
        }
    }

    fn swarm_info(&self, cluster: Option<Answer>, env: &Env) -> SwarmInfo {
        let Some(node) = self.disk.node.as_ref().filter(|_| !self.run.discarded) else {
            if let Some(remote) = self.pending_join() {
                return SwarmInfo {
                    node_addr: self.addr.to_string(),
                    local_node_state: "pending".into(),
                    remote_managers: Some(vec![Peer { node_id: String::new(), addr: remote }]),
                    ..SwarmInfo::default()
                };
            }
            return SwarmInfo { local_node_state: "inactive".into(), ..SwarmInfo::default() };
        };
        match &self.not_started {
            Some(NotStarted::Locked) => {
                return SwarmInfo {
                    local_node_state: "locked".into(),
                    error: super::credentials::LOCKED.into(),
                    ..SwarmInfo::default()
                };
            }
            Some(NotStarted::Failed(text, _)) => {
                return SwarmInfo {
                    node_addr: self.addr.to_string(),
                    local_node_state: "error".into(),
                    error: text.to_string(),
                    ..SwarmInfo::default()
                };
            }
            None => {}
        }
        let mut remotes: Vec<_> = node
            .managers
            .iter()
            .map(|(key, host)| Peer { node_id: self.manager_id(*key), addr: env.swarm_addr(*host) })
            .collect();
        remotes.sort_by(|a, b| a.addr.cmp(&b.addr));
        let mut info = SwarmInfo {
            node_id: node.id.text(),
            node_addr: self.addr.to_string(),
            local_node_state: match () {
                // The daemon never forgets that it has scheduled a restart.
                () if self.run.restarted && env.rules.failures_persist => "error".into(),
                () if self.run.ready || (self.manager.is_some() && !env.rules.waits_for_readiness) => "active".into(),
                () => "pending".into(),
            },
            control_available: self.manager.is_some(),
            error: String::new(),
            remote_managers: Some(remotes),
            nodes: 0,
            managers: 0,
            cluster: None,
            warnings: Vec::new(),
        };
        if let Some(failure) = self.broken.as_ref().filter(|_| !self.run.ready) {
            info.error = failure.error.to_string();
        }
        if self.has_ended() {
            (info.local_node_state, info.node_id, info.remote_managers) = ("error".into(), String::new(), None);
        }
        match cluster {
            Some(Ok(Response::Swarm(swarm))) => {
                let state = self.manager.as_ref().map(|manager| &manager.state);
                info.nodes = state.map_or(0, |state| state.nodes.len() as u64);
                info.managers = state.map_or(0, |state| state.members.len() as u64);
                info.cluster = Some(swarm.cluster.clone());
                if info.managers == 2 {
                    info.warnings.push(TWO_MANAGERS.into());
                }
            }
            Some(Err(Failure::Api(error))) => info.error = error.message,
            Some(_) => info.error.clear(),
            None => {}
        }
        info
    }

    /// The ID of a manager's node, if it is this node or in this host's store.
    fn manager_id(&self, key: NodeKey) -> String {
        let local_id = self.disk.node.as_ref().filter(|node| node.node == key).map(|node| node.id);
        let stored_id = self.manager.as_ref().and_then(|manager| manager.state.node_id(key));
        local_id.or(stored_id).map(|id| id.text()).unwrap_or_default()
    }
}
