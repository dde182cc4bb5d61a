//! Advice as a value: its sentence, and what following it touches. An answer checks that for data before it prints the
//! sentence, so no other message may give an order.

use crate::i18n::Text;
use crate::net::HostId;
use crate::swarm::object::{Role, Service};
use std::sync::Arc;

/// What the user is told to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::observe::why) struct Advice {
    pub(in crate::observe::why) text: Text,
    kind: Kind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Kind {
    Command,
    Change(Vec<Effect>),
    Question,
    Outside,
}

/// A step that can delete or move a task or its data. Services are named, because a copy of the lab has other objects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::observe::why) enum Effect {
    /// The service gets a spec that only the user knows.
    Edits(Arc<str>),
    /// `docker service update` with these flags and values.
    Updates(Arc<str>, Vec<(String, String)>),
    RollsBack(Arc<str>),
    /// The service is removed, or loses replicas.
    Stops(Arc<str>),
    /// A deploy removes these services.
    Prunes(Vec<Arc<str>>),
    /// The host's tasks end, and it can take new ones afterwards.
    Restarts(HostId),
    /// The host's tasks end, and it takes no new ones.
    Vacates(HostId),
    /// `docker swarm leave`. Whether the host comes back is an effect of its own.
    Leaves(HostId),
    /// `docker swarm init --force-new-cluster`.
    ForcesCluster(HostId),
    SetsRole(HostId, Role),
    /// The host's node gets a label with this key and value, or loses it.
    SetsLabel(HostId, String, Option<String>),
    DeletesVolume(String),
}

impl Effect {
    /// The service that gets another spec.
    pub(in crate::observe::why) fn respecified(&self) -> Option<&str> {
        match self {
            Self::Edits(service) | Self::Updates(service, _) | Self::RollsBack(service) => Some(service),
            _ => None,
        }
    }

    /// Whether this says more about the same tasks. A command shows the new spec, and may keep a service with its data.
    pub(in crate::observe::why) fn covers(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Updates(own, _) | Self::RollsBack(own) | Self::Stops(own), Self::Edits(edited)) => own == edited,
            (Self::Vacates(own), Self::Restarts(host) | Self::SetsLabel(host, _, None)) => own == host,
            _ => false,
        }
    }
}

impl Advice {
    /// A change that the finding's command makes in full. The sentence only introduces that, and is left out without it.
    pub(in crate::observe::why) fn command(text: Text) -> Self {
        Self { text, kind: Kind::Command }
    }

    /// A change that the user may make by hand, with everything that the sentence offers to touch.
    pub(in crate::observe::why) fn change(text: Text, effects: impl IntoIterator<Item = Effect>) -> Self {
        Self { text, kind: Kind::Change(effects.into_iter().collect()) }
    }

    /// A change of the specs or the images of services.
    pub(in crate::observe::why) fn edit<'a>(text: Text, services: impl IntoIterator<Item = &'a Service>) -> Self {
        Self::change(text, services.into_iter().map(|service| Effect::Edits(service.name().clone())))
    }

    /// The user only looks, waits or asks.
    pub(in crate::observe::why) fn question(text: Text) -> Self {
        Self { text, kind: Kind::Question }
    }

    /// Work on a client, a registry, a file or a machine, which changes no object of the swarm and ends no task.
    pub(in crate::observe::why) fn outside(text: Text) -> Self {
        Self { text, kind: Kind::Outside }
    }

    /// Puts a sentence in front that touches nothing.
    pub(in crate::observe::why) fn after(self, sentence: &Text) -> Self {
        Self { text: Text::join([sentence, &self.text], " "), ..self }
    }

    pub(in crate::observe::why) fn needs_command(&self) -> bool {
        self.kind == Kind::Command
    }

    /// What it touches besides the finding's command.
    pub(in crate::observe::why) fn effects(&self) -> &[Effect] {
        match &self.kind {
            Kind::Change(effects) => effects,
            Kind::Command | Kind::Question | Kind::Outside => &[],
        }
    }
}
