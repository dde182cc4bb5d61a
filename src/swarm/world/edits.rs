//! The latest changes of specs, each with the spec that it replaced. Swarm keeps only one earlier spec of a service,
//! and the trace only a part of each. They are never part of the fingerprint.

use super::Env;
use crate::engine::{EventId, Time};
use crate::swarm::object::{Node, Service};
use crate::swarm::store::Event as StoreEvent;
use std::sync::Arc;

/// Number of edits that are kept.
const MAX_EDITS: usize = 64;

#[derive(Clone, Debug)]
pub(crate) enum Edited {
    Service { old: Arc<Service>, new: Arc<Service> },
    Removed(Arc<Service>),
    Node { old: Arc<Node>, new: Arc<Node> },
}

#[derive(Clone, Debug)]
pub(crate) struct Edit {
    pub(crate) at: Time,
    /// The event that sent the request. `None` if Swarm made the change itself.
    pub(crate) request: Option<EventId>,
    pub(crate) what: Edited,
}

impl Env {
    /// Keeps a committed change if it is an edit and the trace is on.
    pub(super) fn record_edit(&mut self, event: &StoreEvent) {
        let what = match event {
            _ if !self.trace.is_on() => return,
            StoreEvent::Service { old: Some(old), new: Some(new) } if !Arc::ptr_eq(&old.spec, &new.spec) => {
                Edited::Service { old: old.clone(), new: new.clone() }
            }
            StoreEvent::Service { old: Some(old), new: None } if !old.spec.mode.is_job() => {
                Edited::Removed(old.clone())
            }
            StoreEvent::Node { old: Some(old), new: Some(new) } if old.spec != new.spec => {
                Edited::Node { old: old.clone(), new: new.clone() }
            }
            _ => return,
        };
        let edits = Arc::make_mut(&mut self.edits);
        edits.truncate(MAX_EDITS - 1);
        edits.push_front(Edit { at: self.kernel.now(), request: self.request_cause, what });
    }

    /// The latest edits, newest first.
    pub(crate) fn edits(&self) -> impl Iterator<Item = &Edit> {
        self.edits.iter()
    }
}
