//! The leader's control API, for callers that have a whole [`Env`].
//!
//! These are the public entry points. The model itself uses `controlapi`, which does not depend on a world.

use super::api::{Answer, ApiError};
use super::controlapi::{self, MembersView};
pub use super::controlapi::{
    Setup, at_init, check_at_init, counts, find_service, find_task, ipam, new_cluster, new_node, setup,
};
use super::manager::Manager;
use super::rpc::{ControlRequest, JoinGrant, JoinRequest};
use super::store::Transaction;
use super::world::Env;
use crate::net::HostId;

/// The context of a read: the leader's store and its view of the other managers.
pub struct View<'a> {
    /// The leader.
    pub manager: &'a Manager,
    /// The leader's host.
    pub own: HostId,
    /// The environment, for settings and addresses.
    pub env: &'a Env,
}

/// Serves a read; `None` for a request that writes.
pub fn read(request: &ControlRequest, view: &View<'_>) -> Option<Answer> {
    view.manager.read(request, &view.env.settings, &view.env.rules, &|host| view.env.swarm_addr(host))
}

/// Applies a write to a transaction. The response is returned to the client once that commits.
pub fn write(request: &ControlRequest, tx: &mut Transaction, members: &MembersView, env: &mut Env) -> Answer {
    controlapi::write(request, tx, members, &mut env.ids, env.seed, &env.rules)
}

/// Admits a host as a node, if its token is valid.
pub fn join(request: &JoinRequest, host: HostId, tx: &mut Transaction, env: &mut Env) -> Result<JoinGrant, ApiError> {
    let grant = controlapi::join(request, host, tx, &mut env.ids)?;
    if let Some(cluster) = &tx.state().cluster {
        env.check_token(&request.token, grant.role, cluster);
    }
    Ok(grant)
}

/// Swarm-scoped networks.
pub mod networks {
    use super::{ApiError, Env, Transaction, controlapi};
    use crate::swarm::api::{NetworkCreateRequest, Response};
    pub use crate::swarm::controlapi::networks::{
        attachment, find, first_networks, inspect, list, name_taken, present, prune, remove, reserved_name, status,
    };

    /// Creates a network.
    pub fn create(request: &NetworkCreateRequest, tx: &mut Transaction, env: &mut Env) -> Result<Response, ApiError> {
        controlapi::networks::create(request, tx, &mut env.ids)
    }
}
