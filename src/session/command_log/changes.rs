//! What each input line has changed, so that a scenario can tell whether an interrupted step is safe to run again.

use crate::engine::Time;
use crate::session::Session;
use crate::swarm::api::{Answer, ApiError, ErrorCause, Failure, NoAnswer, Request};
use crate::swarm::object::Service;
use crate::swarm::store::State;
use crate::swarm::world::World;
use crate::swarm::world::event::ClientId;
use std::sync::Arc;

/// What a change is made to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Object {
    Service(Arc<str>),
    Node(Arc<str>),
    /// A new network, secret or config.
    Resource(Arc<str>),
    /// Anything else that a daemon manages.
    Other,
    /// A host's files, or the lab.
    Lab,
}

/// Tells the specifications of an object apart. A rollback restores the version, but not the start of the last update.
type Revision = (u64, Option<Time>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Applied,
    NotApplied,
    /// The request has no answer, or an error after which it may still commit.
    Unknown,
}

/// An attempt to change something.
#[derive(Clone, Debug)]
pub(crate) struct Change {
    /// The index of the input line.
    pub(crate) input: usize,
    pub(crate) object: Object,
    pub(crate) effect: Effect,
    request: Option<(ClientId, u64)>,
    /// `None` if the object did not exist.
    before: Option<Revision>,
}

/// The changes of a session, oldest first.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Changes(Vec<Change>);

impl Changes {
    pub(in crate::session) fn add_local(&mut self, input: usize) {
        if self.0.last().is_none_or(|last| last.input != input || last.object != Object::Lab) {
            self.0.push(Change { input, object: Object::Lab, effect: Effect::Applied, request: None, before: None });
        }
    }

    pub(in crate::session) fn add_request(
        &mut self,
        input: usize,
        request: (ClientId, u64),
        call: &Request,
        world: &World,
    ) {
        let state = committed_state(world);
        let object = state.and_then(|state| object_of(call, state, world)).unwrap_or(Object::Other);
        let before = state.and_then(|state| revision(&object, state));
        self.0.push(Change { input, object, effect: Effect::Unknown, request: Some(request), before });
    }

    pub(in crate::session) fn answered(&mut self, request: (ClientId, u64), answer: &Answer) {
        let Some(change) = self.0.iter_mut().rfind(|change| change.request == Some(request)) else { return };
        change.effect = match answer {
            Ok(_) => Effect::Applied,
            Err(Failure::NoAnswer(NoAnswer::Died)) => Effect::Unknown,
            Err(Failure::Api(ApiError { cause: ErrorCause::Undecided | ErrorCause::Disconnected, .. })) => {
                Effect::Unknown
            }
            Err(_) => Effect::NotApplied,
        };
    }

    /// The effect of a request that can no longer commit, as far as the store shows it.
    fn actual_effect(&self, index: usize, world: &World) -> Effect {
        let change = &self.0[index];
        let (Object::Service(_) | Object::Resource(_), Some(state)) = (&change.object, committed_state(world)) else {
            return Effect::Unknown;
        };
        let after = revision(&change.object, state);
        let mut others = self.0.iter().enumerate().filter(|(at, other)| *at != index && other.object == change.object);
        if others.clone().any(|(at, other)| at > index && other.effect == Effect::Applied) {
            return Effect::Unknown;
        }
        if after == change.before {
            return Effect::NotApplied;
        }
        let has_rival = others.any(|(_, other)| other.effect != Effect::NotApplied && other.before == change.before);
        let has_same_version = after.map(|(version, _)| version) == change.before.map(|(version, _)| version);
        if has_rival || has_same_version || world.autoscalers().next().is_some() {
            return Effect::Unknown;
        }
        Effect::Applied
    }
}

/// The newest committed store, whether or not a manager that has it is running. `None` if there are several swarms.
fn committed_state(world: &World) -> Option<&State> {
    let mut lineages = world.manager_hosts().filter_map(|host| Some(host.disk.raft.as_ref()?.lineage));
    let first = lineages.next()?;
    if lineages.any(|other| other != first) {
        return None;
    }
    world.env.lineages.get(first.0 as usize)?.latest()
}

fn service<'a>(state: &'a State, name_or_id: &str) -> Option<&'a Arc<Service>> {
    state.services.values().find(|service| **service.name() == *name_or_id || service.id.text() == name_or_id)
}

fn object_of(request: &Request, state: &State, world: &World) -> Option<Object> {
    Some(match request {
        Request::ServiceCreate { spec, .. } if !spec.name.is_empty() => Object::Service(spec.name.as_str().into()),
        Request::ServiceUpdate { id, .. } | Request::ServiceRemove(id) => {
            Object::Service(service(state, id)?.name().clone())
        }
        Request::NodeUpdate { id, .. } => {
            let node = state.nodes.values().find(|node| node.id.text() == *id)?;
            Object::Node(world.env.name(node.host).clone())
        }
        Request::NetworkCreate(network) if network.driver == "overlay" => {
            Object::Resource(network.name.as_str().into())
        }
        Request::FileCreate { spec, .. } => Object::Resource(spec.name.as_str().into()),
        _ => return None,
    })
}

fn revision(object: &Object, state: &State) -> Option<Revision> {
    match object {
        Object::Service(name) => {
            let service = service(state, name)?;
            Some((service.spec_version, service.update_status.as_ref().map(|status| status.started_at)))
        }
        Object::Resource(name) => {
            let networks = state.networks.values().filter(|network| network.name() == name).count();
            let files = state.files.values().filter(|file| *file.spec.name == **name).count();
            Some(((networks + files) as u64, None))
        }
        Object::Node(_) | Object::Other | Object::Lab => None,
    }
}

impl Session {
    /// Starts to keep [`Self::changes`].
    pub(crate) fn keep_changes(&mut self) {
        self.writes.changes.get_or_insert_default();
    }

    /// The attempts to change something, oldest first.
    pub(crate) fn changes(&self) -> &[Change] {
        self.writes.changes.as_ref().map_or(&[], |changes| &changes.0)
    }

    /// Looks up the unknown effects of an input line in the store. None of its requests may still be under way.
    pub(crate) fn resolve_changes(&mut self, input: usize) {
        let Some(changes) = &mut self.writes.changes else { return };
        for index in 0..changes.0.len() {
            if changes.0[index].input == input && changes.0[index].effect == Effect::Unknown {
                changes.0[index].effect = changes.actual_effect(index, &self.world);
            }
        }
    }
}
