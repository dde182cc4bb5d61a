//! Deprecated wrappers that render the library's translatable messages in English.

use crate::engine::{EventId, Time};
use crate::observe::decision::{Placement, Table, of_global_service, of_placement};
use crate::observe::why::RejectedNode;
use crate::observe::why::event::{Cause, causes};
use crate::observe::why::request::{failure_explanation, unresolved_name_explanation};
use crate::swarm::network::path::DropCause;
use crate::swarm::world::World;

/// One event in a chain of causes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The event.
    pub event: EventId,
    /// Its time.
    pub at: Time,
    /// Its description.
    pub text: String,
    /// Its reason, if one is known.
    pub reason: Option<String>,
}

/// The causal chain of an event, starting with the event itself and limited to `max_steps` steps. Empty if the event is no
/// longer in the trace.
#[deprecated(note = "use `Session::explain`, whose result can be rendered in any locale")]
pub fn way_back(world: &World, event: EventId, max_steps: usize) -> Vec<Step> {
    let in_english = |Cause { event, at, text, reason }| Step {
        event,
        at,
        text: text.to_string(),
        reason: reason.map(|reason| reason.to_string()),
    };
    causes(world, event, max_steps).into_iter().map(in_english).collect()
}

/// Explains why a request failed at time `at`. Empty if the cause is unknown.
#[deprecated(note = "use `Session::explain`, whose result can be rendered in any locale")]
pub fn origin(world: &World, cause: DropCause, at: Time) -> String {
    failure_explanation(world, cause, at).to_string()
}

/// Explains why a name did not resolve at time `at`.
#[deprecated(note = "use `Session::explain`, whose result can be rendered in any locale")]
pub fn nameless(world: &World, name: &str, at: Time) -> String {
    unresolved_name_explanation(world, name, at).to_string()
}

/// The explanation of a scheduling decision, in English.
#[derive(Clone, Debug)]
pub struct Told {
    /// The table of nodes and its legend.
    pub text: String,
    /// The nodes that a filter rejected.
    pub stopped: Vec<RejectedNode>,
}

fn in_english(table: Table) -> Told {
    Told { text: table.text.to_string(), stopped: table.rejected }
}

/// Explains a scheduling decision as a table of nodes. `world` is the state just before it, or the current state for a
/// pending task.
#[deprecated(note = "use `Session::explain`, whose result can be rendered in any locale")]
pub fn explain(world: &World, placement: &Placement) -> Option<Told> {
    of_placement(world, placement).map(in_english)
}

/// The current eligibility of each node for a global service, or `None` for another service.
#[deprecated(note = "use `Session::explain`, whose result can be rendered in any locale")]
pub fn everywhere(world: &World, service: &str) -> Option<Told> {
    of_global_service(world, service).map(in_english)
}
