//! The parts of a swarm that can be harmed. A question selects some of them, and a repair must restore those.

use std::collections::BTreeSet;
use std::sync::Arc;

/// Something that can be harmed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::observe::why) enum Part {
    ControlPlane,
    /// A link keeps going down, so a survey that finds no other harm proves nothing.
    FlappingLink,
    /// What the clients of a service get.
    Clients(Arc<str>),
    /// Whether a service has its tasks, and keeps them.
    Tasks(Arc<str>),
    /// The user's requests to a port.
    Requests(u16),
    /// The files that a service has written to volumes.
    Data(Arc<str>),
}

pub(in crate::observe::why) type Parts = BTreeSet<Part>;

impl Part {
    pub(in crate::observe::why) fn of_service(name: &str) -> [Self; 2] {
        [Self::Clients(name.into()), Self::Tasks(name.into())]
    }

    pub(in crate::observe::why) fn service(&self) -> Option<&Arc<str>> {
        match self {
            Self::Clients(name) | Self::Tasks(name) | Self::Data(name) => Some(name),
            Self::ControlPlane | Self::FlappingLink | Self::Requests(_) => None,
        }
    }

    pub(in crate::observe::why) fn is_data(&self) -> bool {
        matches!(self, Self::Data(_))
    }

    pub(in crate::observe::why) fn affects_clients(&self) -> bool {
        matches!(self, Self::Clients(_) | Self::Requests(_))
    }
}
