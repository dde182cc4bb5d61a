//! The control API: the leader's handlers for user requests. Reads are served from its store immediately, without a
//! quorum check; writes wait for a write turn.
//!
//! Source: control-plane.md §1.3-§1.5, §8; SwarmKit's `manager/controlapi`, the engine's `daemon/cluster`.

mod cluster;
pub(crate) mod files;
pub mod ipam;
mod join;
mod list;
pub mod networks;
pub(crate) mod nodes;
mod normalize;
mod polled;
pub(crate) mod present;
mod references;
pub(crate) mod services;
mod spec;

#[cfg(test)]
mod tests;

pub use cluster::{at_init, check_at_init};
pub use join::{Setup, join, new_cluster, new_node, setup};
pub use list::{counts, find_task};
pub use services::find as find_service;
#[cfg(test)]
pub(crate) use spec::service as service_spec;

use crate::engine::Seed;
use crate::net::HostId;
use crate::raft::MemberId;
use crate::swarm::api::{Answer, ApiError, Request, Response};
use crate::swarm::component::Ids;
use crate::swarm::object::NodeKey;
use crate::swarm::rpc::ControlRequest;
use crate::swarm::rules::Rules;
use crate::swarm::settings::Settings;
use crate::swarm::store::{State, Transaction};
use services::UpdateKind;
use std::sync::Arc;

/// The leader's view of the Raft members and their reachability.
#[derive(Clone, Debug, Default)]
pub struct MembersView {
    /// Each member's node, Raft ID and reachability. The leader counts as reachable.
    pub members: Vec<(NodeKey, MemberId, bool)>,
}

impl MembersView {
    /// The Raft ID of a node, if it is a member.
    pub fn of_node(&self, node: NodeKey) -> Option<MemberId> {
        self.members.iter().find(|(key, ..)| *key == node).map(|(_, member, _)| *member)
    }

    /// Whether the reachable members would still form a quorum without `member` (`CanRemoveMember`).
    pub fn can_remove(&self, member: MemberId) -> bool {
        let reachable = self.members.iter().filter(|(_, id, active)| *id != member && *active).count();
        reachable > (self.members.len().max(1) - 1) / 2
    }
}

/// The inputs of a read: the leader's store and its view of the other managers.
pub(crate) struct ReadContext<'a> {
    pub(crate) state: &'a State,
    pub(crate) leader: MemberId,
    pub(crate) is_reachable: &'a dyn Fn(MemberId) -> bool,
    /// A manager's advertised `ADDRESS:PORT`.
    pub(crate) address: &'a dyn Fn(HostId) -> String,
    pub(crate) settings: &'a Settings,
    /// Whether an unallocated network makes `network inspect` fail.
    pub(crate) needs_allocation: bool,
}

/// Serves a read request. Returns `None` for a write.
pub(crate) fn read(request: &ControlRequest, view: &ReadContext<'_>) -> Option<Answer> {
    let request = match request {
        ControlRequest::Api(request) => request,
        ControlRequest::Info => return Some(Ok(Response::Swarm(Arc::new(present::swarm(view.state, view.settings)?)))),
        ControlRequest::ManagerStats => {
            return Some(Ok(Response::Nodes(Arc::new(list::nodes(&Default::default(), view)))));
        }
    };
    let state = view.state;
    Some(match request {
        Request::SwarmInspect => match present::swarm(state, view.settings) {
            Some(swarm) => Ok(Response::Swarm(Arc::new(swarm))),
            None => Err(ApiError::new(500, "the cluster object is not there yet").into()),
        },
        Request::SwarmUnlockKey => Ok(Response::UnlockKey(cluster::unlock_key(state))),
        Request::NodeList(filters) if filters.0.is_empty() => {
            Ok(Response::Nodes(polled::nodes(view, || list::nodes(filters, view))))
        }
        Request::NodeList(filters) => match list::check_node_filters(filters) {
            Ok(()) => Ok(Response::Nodes(Arc::new(list::nodes(filters, view)))),
            Err(error) => Err(error.into()),
        },
        Request::NodeInspect(name) => match nodes::find(state, name) {
            Ok(node) => Ok(Response::Node(Arc::new(present::node(&node, view)))),
            Err(error) => Err(error.into()),
        },
        Request::ServiceList { filters, status } => match list::check_service_filters(filters) {
            Ok(()) => Ok(Response::Services(Arc::new(list::services(filters, *status, state)))),
            Err(error) => Err(error.into()),
        },
        Request::ServiceInspect { id, insert_defaults } => match services::find(state, id) {
            Ok(service) => Ok(Response::Service(polled::service(service, *insert_defaults))),
            Err(error) => Err(error.into()),
        },
        Request::TaskList(filters) => match list::tasks(filters, state) {
            Ok(tasks) => Ok(Response::Tasks(tasks)),
            Err(error) => Err(error.into()),
        },
        Request::TaskInspect(id) => match find_task(state, id) {
            Ok(task) => Ok(Response::Task(Arc::new(present::task(&task, state)))),
            Err(error) => Err(error.into()),
        },
        Request::NetworkList(_) => Ok(Response::Networks(Arc::new(networks::list(state)))),
        Request::NetworkInspect { id, scope, .. }
            if view.needs_allocation && networks::lacks_status(id, scope, state) =>
        {
            Err(ApiError::new(404, format!("network {id} not found")).into())
        }
        Request::NetworkInspect { id, .. } => match networks::inspect(id, state) {
            Ok(network) => Ok(Response::Network(Arc::new(network))),
            Err(error) => Err(error.into()),
        },
        Request::FileList { kind, filters } => match files::list(*kind, filters, state) {
            Ok(files) => Ok(Response::Files(Arc::new(files))),
            Err(error) => Err(error.into()),
        },
        Request::FileInspect { kind, id } => match files::find(*kind, state, id) {
            Ok(file) => Ok(Response::File(Arc::new(files::present(&file)))),
            Err(error) => Err(error.into()),
        },
        _ => return None,
    })
}

/// Applies a write request to `tx`. The response is sent once the transaction commits.
pub(crate) fn write(
    request: &ControlRequest,
    tx: &mut Transaction,
    members: &MembersView,
    ids: &mut Ids,
    seed: Seed,
    rules: &Rules,
) -> Answer {
    let ControlRequest::Api(request) = request else {
        return Err(ApiError::new(500, "not a request that writes").into());
    };
    let result = match request {
        Request::ServiceCreate { spec, .. } => services::create(spec, tx, ids, seed),
        Request::ServiceUpdate { id, version, spec, rollback, query_registry } => {
            // A scaling never resolves the image again, whereas `stack deploy` does by default.
            let kind = if *rollback {
                UpdateKind::Rollback
            } else if *query_registry || !rules.scaling_keeps_failed_release {
                UpdateKind::Deployment
            } else {
                UpdateKind::Edit
            };
            services::update(id, *version, spec, kind, tx)
        }
        Request::NetworkCreate(request) => networks::create(request, tx, ids),
        Request::NetworkRemove(id) => networks::remove(id, tx),
        Request::NetworkPrune(filters) => networks::prune(filters, tx),
        Request::FileCreate { kind, spec } => files::create(*kind, spec, tx, ids),
        Request::FileUpdate { kind, id, version, spec } => files::update(*kind, id, *version, spec, tx),
        Request::FileRemove { kind, id } => files::remove(*kind, id, tx),
        Request::ServiceRemove(id) => services::remove(id, tx),
        Request::NodeUpdate { id, version, spec } => nodes::update(id, *version, spec, members, tx),
        Request::NodeRemove { id, force } => nodes::remove(id, *force, tx),
        Request::SwarmUpdate { version, spec, rotate } => cluster::update(*version, spec, *rotate, tx, ids),
        _ => Err(ApiError::new(501, "swarmlab: this request is not modelled yet")),
    };
    result.map_err(Into::into)
}
