//! Cluster creation and node joins (control-plane.md §0, §8.5; raft-and-security.md §5, §7).

use super::{networks, nodes};
use crate::engine::Time;
use crate::net::HostId;
use crate::swarm::api::{ApiError, Code, SwarmInitRequest};
use crate::swarm::ca::{Credentials, RootCa, RootId};
use crate::swarm::component::Ids;
use crate::swarm::object::{
    Availability, Cluster, Id, Labels, Node, NodeDescription, NodeKey, NodeSpec, NodeState, NodeStatus, Role,
    StatusReason, token_digest,
};
use crate::swarm::rpc::{JoinGrant, JoinRequest};
use crate::swarm::store::{ChangeReason, LineageId, Transaction};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The initial objects of a new cluster. The host keeps them until the first leader has committed them.
#[derive(Clone, Debug)]
pub struct Setup {
    /// The cluster object.
    pub cluster: Cluster,
    /// The initial nodes, in key order.
    pub nodes: Vec<Node>,
}

/// Creates a cluster object with a new ID, root CA and join secrets, at the host's wall-clock time `wall`.
pub fn new_cluster(ids: &mut Ids, host: &str, settings: &crate::swarm::settings::Settings, wall: Time) -> Cluster {
    Cluster {
        id: ids.secret("id.cluster", host),
        task_history_limit: settings.task_history_limit,
        task_log_driver: settings.task_log_driver.clone().map(Arc::new),
        heartbeat_period: settings.heartbeat_period,
        node_cert_expiry: settings.node_cert_expiry,
        root: RootCa::new(RootId(ids.secret("secret.root", host).0), wall),
        worker_secret: ids.secret("secret.worker", host),
        manager_secret: ids.secret("secret.manager", host),
        ..Cluster::default()
    }
}

/// Creates the object of a node that has not registered yet.
#[allow(clippy::too_many_arguments, reason = "all of them are facts of the node")]
pub fn new_node(
    key: NodeKey,
    id: Id,
    host: HostId,
    role: Role,
    availability: Availability,
    labels: Labels,
    addr: Ipv4Addr,
    description: Arc<NodeDescription>,
) -> Node {
    Node {
        key,
        id,
        meta: Default::default(),
        spec: NodeSpec { name: "".into(), labels: Arc::new(labels), role, availability },
        role,
        description,
        status: NodeStatus { state: NodeState::Unknown, reason: StatusReason::None, addr },
        certificate: Default::default(),
        attachments: Arc::default(),
        container_attachments: Arc::default(),
        host,
    }
}

/// A new leader's first transaction. Creates the initial objects if they are missing; after force-new-cluster, merges
/// that request's settings into the existing cluster.
pub fn setup(tx: &mut Transaction, setup: Option<&Setup>, recovery: Option<&SwarmInitRequest>, ids: &mut Ids) {
    match (tx.state().cluster.clone(), setup) {
        (None, Some(setup)) => {
            tx.put_cluster(setup.cluster.clone(), ChangeReason::Setup);
            for node in &setup.nodes {
                tx.put_node(node.clone(), ChangeReason::Setup);
            }
            networks::first_networks(tx, ids);
        }
        (Some(cluster), _) if !cluster.leadership_changed || recovery.is_some() => {
            // The first leader change makes the default address pool visible.
            let mut cluster = Cluster { leadership_changed: true, ..(*cluster).clone() };
            if let Some(init) = recovery {
                super::cluster::at_init(&mut cluster, init, ids);
            }
            tx.put_cluster(cluster, ChangeReason::Setup);
        }
        _ => {}
    }
}

/// Admits a host as a node, with the role that its join token grants.
pub fn join(request: &JoinRequest, host: HostId, tx: &mut Transaction, ids: &mut Ids) -> Result<JoinGrant, ApiError> {
    let Some(cluster) = tx.state().cluster.clone() else {
        return Err(ApiError::grpc(Code::Unavailable, "the cluster is not ready"));
    };
    let refused = || ApiError::grpc(Code::InvalidArgument, "A valid join token is necessary to join this cluster");
    if let Some(expected) = token_digest(&request.token)
        && expected != cluster.root.digest_hex()
    {
        // In Docker the joining node detects this, by comparing the manager's root with the token's digest.
        return Err(ApiError::new(500, format!("remote CA does not match fingerprint. Expected: {expected}")));
    }
    let role = if request.token == cluster.token(true) {
        Role::Manager
    } else if request.token == cluster.token(false) {
        Role::Worker
    } else {
        return Err(refused());
    };
    let key = tx.state().nodes.next_key();
    let id = ids.node(&request.hostname);
    let availability = nodes::availability(&request.availability)?;
    let node =
        new_node(key, id, host, role, availability, Labels::new(), request.addr, Arc::new(NodeDescription::default()));
    let credentials = Credentials::issue(&cluster, id, role, tx.wall(), tx.version());
    tx.put_node(node, ChangeReason::Joined);
    let managers = tx.state().members.iter().map(|member| (member.node, member.host)).collect();
    Ok(JoinGrant { node: key, id, role, managers, lineage: LineageId(0), credentials })
}
