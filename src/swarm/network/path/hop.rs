//! The hops that describe a packet's path.

use crate::engine::EventId;
use crate::i18n::Text;
use crate::net::HostId;
use crate::swarm::object::Id;

/// One hop of a packet's path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    pub(crate) location: Text,
    pub description: Text,
    pub(crate) crosses_link: bool,
    pub(crate) cause: Option<DropCause>,
}

impl Step {
    /// A hop within one node.
    pub(crate) fn new(location: Text, description: Text) -> Self {
        Self { location, description, crosses_link: false, cause: None }
    }
}

/// Why a packet was dropped or delayed, which `why` traces back to a fault or command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DropCause {
    /// Nothing listens on this port of the host.
    Nobody(HostId, u16),
    /// The host is off.
    Off(HostId),
    /// Traffic from the first host to this port of the second is dropped. For an external client, both hosts are the
    /// destination.
    Lost(HostId, HostId, u16),
    /// The container is paused, because of this event.
    Still(Option<EventId>),
    /// All backends are stopping, including this task.
    Stops(Id),
    /// This task's container has exited.
    Ended(Id),
    /// The link between these hosts is lossy or slow.
    Poor(HostId, HostId),
}
