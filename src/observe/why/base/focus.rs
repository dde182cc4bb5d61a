//! The subject and the period of a question.

use crate::engine::Time;
use crate::observe::Text;
use crate::swarm::world::{RequestTrace, World};
use std::sync::Arc;

/// Something that `why` can explain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// A service, a task or a node.
    Named(String),
    Leader,
    /// The roles and states of the nodes as a whole.
    Nodes,
    /// How much of a resource is reserved.
    Reservations(Text),
    /// The failed requests of one step, or of all.
    Requests(Option<Text>),
    /// The slow requests of one step, or of all.
    Latency(Option<Text>),
    /// The cause may lie anywhere.
    Swarm,
    /// A host, a port and perhaps a path at which a request fails.
    FailingPort(Text, u16, Option<Text>),
    /// A port that answers, although it should not.
    OpenPort(u16),
    /// A task, and a name that it looks up.
    Lookup(Text, Text),
}

/// What a question asks about its named subjects, the most specific first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Aspect {
    Data,
    /// How a container has ended.
    Exit,
    /// The files in a container.
    Files,
    /// The state of an update, or what it has brought.
    Release,
    /// Which tasks there have been.
    History,
    Placement,
    /// How many replicas run.
    Count,
    /// Any other setting of a service.
    Spec,
    NodeState,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Focus {
    pub(crate) subjects: Vec<Subject>,
    /// Sorted.
    pub(crate) aspects: Vec<Aspect>,
    /// The start of the period, which ends now. An earlier event counts only through a fault that it has left.
    pub(crate) since: Option<Time>,
}

/// The focus of a question about the whole run.
pub(crate) static EVERYTHING: Focus = Focus { subjects: Vec::new(), aspects: Vec::new(), since: None };

impl Focus {
    pub(crate) fn covers(&self, time: Time) -> bool {
        self.since.is_none_or(|since| since <= time)
    }

    pub(crate) fn asks_about(&self, aspect: Aspect) -> bool {
        self.aspects.contains(&aspect)
    }

    /// The last request of the period that failed for a step's loads, or for any.
    pub(crate) fn last_failure(&self, world: &World, step: Option<&str>) -> Option<Arc<RequestTrace>> {
        let table = world.env.requests();
        let loads = table.loads().filter(|load| step.is_none() || table.traffic.step_of(load.terminal) == step);
        let number = loads.filter_map(|load| load.last_failed()).max()?;
        table.request_trace(Some(number), world.now()).filter(|trace| self.covers(trace.begun))
    }
}
