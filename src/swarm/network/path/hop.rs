//! The hops that describe a packet's path.

use crate::engine::EventId;
use crate::i18n::Text;
use crate::net::HostId;
use crate::swarm::object::Id;

/// A [`Hop`] with untranslated messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Step {
    pub(crate) location: Text,
    pub(crate) description: Text,
    pub(crate) crosses_link: bool,
    pub(crate) cause: Option<DropCause>,
}

impl Step {
    /// A hop within one node.
    pub(crate) fn new(location: Text, description: Text) -> Self {
        Self { location, description, crosses_link: false, cause: None }
    }

    pub(crate) fn in_english(&self) -> Hop {
        Hop {
            place: self.location.to_string(),
            what: self.description.to_string(),
            crosses: self.crosses_link,
            trouble: self.cause,
        }
    }
}

/// One point on a packet's path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hop {
    /// The location.
    pub place: String,
    /// What happens to the packet there.
    pub what: String,
    /// Whether the packet crosses a link between two nodes here.
    pub crosses: bool,
    /// The cause, if the packet is dropped or delayed here.
    pub trouble: Option<DropCause>,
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

impl Hop {
    /// Creates a hop within one node.
    pub fn new(location: impl Into<String>, description: impl Into<String>) -> Self {
        Self { place: location.into(), what: description.into(), crosses: false, trouble: None }
    }
}
