//! Engine events for `docker events`. They are stored compactly and formatted only when a client reads them.
//!
//! Source: cli.md §5.9; recording docker-29/03.

use super::{Container, EngineContext, EngineOutbox, Owner};
use crate::engine::{Duration, Time};
use crate::swarm::daemon::health::Health;
use crate::swarm::object::{ContainerId, Id, Network};
use std::borrow::Cow;
use std::sync::Arc;

/// An engine event.
#[derive(Clone, Debug)]
pub struct EngineEvent {
    /// The time on the host's clock.
    pub at: Time,
    /// The action and the object that it applies to.
    pub subject: EventSubject,
}

/// The action of an event and the object that it applies to.
#[derive(Clone, Debug)]
pub enum EventSubject {
    /// A container event.
    Container {
        /// `create`, `start`, `die`.
        action: Cow<'static, str>,
        /// The container's ID.
        id: ContainerId,
        /// The container's name at the time of the event.
        name: Arc<str>,
        /// The container's image.
        image: Arc<str>,
        /// The task or create request from which the container's labels are derived.
        owner: Owner,
        /// The node ID, for the `com.docker.swarm.node.id` label.
        node_id: Id,
        /// Additional attributes.
        more: Vec<(&'static str, String)>,
    },
    /// A local or swarm network was created or removed, or a container connected to or disconnected from it.
    Network {
        /// `connect`, `disconnect`, `create`, `destroy`.
        action: &'static str,
        /// The network.
        network: EventNetwork,
        /// The container that connected or disconnected.
        container: Option<ContainerId>,
    },
    /// An image event.
    Image {
        /// `pull`, `tag`, `untag`, `delete`.
        action: &'static str,
        /// The image's reference or ID.
        id: String,
        /// The image's name.
        name: String,
    },
    /// A volume event.
    Volume {
        /// `create`, `mount`, `unmount`, `destroy`.
        action: &'static str,
        /// The volume's name.
        name: String,
        /// The container that mounted or unmounted it.
        container: Option<ContainerId>,
        /// The mount destination, and whether it is writable.
        place: Option<(String, bool)>,
    },
    /// Health checking of a container has stopped. The events of its probes are generated lazily from this record.
    Probed {
        /// The container, as an event without an action.
        of: Box<EventSubject>,
        /// The final state of the health check.
        health: Box<Health>,
        /// When health checking stopped.
        until: Time,
    },
    /// A swarm object event. Only managers report these.
    Swarm {
        /// `service`, `node`, `secret`, `config`, `network`.
        kind: &'static str,
        /// `create`, `update`, `remove`.
        action: &'static str,
        /// The object's ID.
        id: Id,
        /// The event's attributes.
        attributes: Vec<(&'static str, Arc<str>)>,
    },
}

/// The network of an event.
#[derive(Clone, Debug)]
pub enum EventNetwork {
    /// A local network.
    Local {
        /// The network's name.
        name: Arc<str>,
        /// The network's ID, unless it is derived from the name.
        id: Option<String>,
        /// `bridge`, `host`, `null`.
        driver: &'static str,
    },
    /// A swarm-scoped network.
    Swarm(Arc<Network>),
}

/// Emits a container event. `clock_offset` is the offset of the host's clock.
pub fn container(
    container: &Container,
    action: impl Into<Cow<'static, str>>,
    attributes: &[(&'static str, &str)],
    clock_offset: Duration,
    cx: &EngineContext<'_>,
    out: &mut EngineOutbox,
) {
    out.events
        .push(EngineEvent { at: cx.now + clock_offset, subject: container_subject(container, action, attributes) });
}

/// Builds the subject of a container event.
pub fn container_subject(
    container: &Container,
    action: impl Into<Cow<'static, str>>,
    attributes: &[(&'static str, &str)],
) -> EventSubject {
    EventSubject::Container {
        action: action.into(),
        id: container.id,
        name: container.name.clone(),
        image: container.image.clone(),
        owner: container.owner.clone(),
        node_id: container.node_id,
        more: attributes.iter().map(|(key, value)| (*key, (*value).to_owned())).collect(),
    }
}

/// Formats a command as exec events do: the program, a space, and the space-separated arguments.
pub fn exec_line(words: &[String]) -> String {
    match words.split_first() {
        Some((program, args)) => format!("{program} {}", args.join(" ")),
        None => String::new(),
    }
}
