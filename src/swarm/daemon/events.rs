//! `docker events`. A daemon keeps its last 256 events in memory. Only managers report changes to swarm objects.
//!
//! Source: cli.md §5.9; moby `daemon/events.go`, `daemon/events/filter.go`.

mod probes;

use super::containers::labels_of;
use super::engine::{EngineEvent, EventNetwork, EventSubject};
use super::{Daemon, Output};
use crate::engine::{Duration, Time};
use crate::swarm::api::{EventMessage, Events, EventsRequest, Filters, Labels, Response};
use crate::swarm::client::{ClientId, RequestId};
use crate::swarm::object::{FileKind, Id};
use crate::swarm::store::{Change, Event as Stored, ProposalKind, State};
use std::collections::VecDeque;
use std::sync::Arc;

const MAX_EVENTS: usize = 256;

/// A daemon's recent events, and the clients that wait for more.
#[derive(Clone, Debug, Default)]
pub struct EventLog {
    entries: VecDeque<(u64, Arc<EngineEvent>)>,
    /// The entries after `entries`, which no client has read yet.
    unread: VecDeque<(u64, Unread)>,
    /// The `prune` events, which have no [`EventSubject`]. They share the numbering of `entries`.
    prunes: VecDeque<(u64, EventMessage)>,
    last: u64,
    /// The time and the event number up to which health probes have been merged in.
    probe_cursor: (Time, u64),
    /// When the next health probe wakes the waiting clients.
    next_probe_wake: Option<Time>,
    /// Future events, earliest first. `timer_at` is the time of the one that a timer is set for.
    scheduled: Vec<EngineEvent>,
    timer_at: Option<Time>,
    waiting: Vec<(RequestId, EventsRequest)>,
}

#[derive(Clone, Debug)]
enum Unread {
    Local(Arc<EngineEvent>),
    /// A store change. Its attributes are built lazily, because most runs never read them.
    Store(Stored, Time),
}

impl EventLog {
    /// Clears the log when the daemon exits. Returns the requests that were waiting.
    pub fn forget(&mut self) -> Vec<(ClientId, u64)> {
        self.entries.clear();
        self.unread.clear();
        self.prunes.clear();
        self.probe_cursor.1 = self.last;
        self.next_probe_wake = None;
        self.scheduled.clear();
        std::mem::take(&mut self.waiting).into_iter().map(|(id, _)| id.into()).collect()
    }

    fn push_local(&mut self, event: EngineEvent) {
        self.push(Unread::Local(Arc::new(event)));
    }

    fn push(&mut self, entry: Unread) {
        if self.entries.len() + self.unread.len() >= MAX_EVENTS && self.entries.pop_front().is_none() {
            self.unread.pop_front();
        }
        self.last += 1;
        self.unread.push_back((self.last, entry));
    }

    fn mark_read(&mut self) {
        self.entries.extend(self.unread.drain(..).filter_map(|(number, entry)| match entry {
            Unread::Local(event) => Some((number, event)),
            Unread::Store(change, at) => Some((number, Arc::new(of_change(&change, at)?))),
        }));
    }

    /// Moves the future events that are due into the log.
    fn flush_due(&mut self, now: Time) {
        let due = self.scheduled.partition_point(|event| event.at <= now);
        if due == 0 {
            return;
        }
        let due: Vec<EngineEvent> = self.scheduled.drain(..due).collect();
        due.into_iter().for_each(|event| self.push_local(event));
    }

    /// Adds a present or future event.
    fn add(&mut self, event: EngineEvent, now: Time) {
        if event.at > now {
            let index = self.scheduled.partition_point(|pending| pending.at <= event.at);
            return self.scheduled.insert(index, event);
        }
        // A container that has exited gets no further signals.
        if let EventSubject::Container { action, id: exited_id, .. } = &event.subject
            && action == "die"
        {
            self.scheduled
                .retain(|pending| !matches!(&pending.subject, EventSubject::Container { id, .. } if id == exited_id));
        }
        self.push_local(event);
    }
}

impl Daemon<'_> {
    /// Logs events and notifies the waiting clients.
    pub fn events_happened(&mut self, new_events: Vec<EngineEvent>) {
        if new_events.is_empty() || !self.cx.running {
            return;
        }
        let now = self.wall();
        let log = &mut self.events;
        log.flush_due(now);
        for event in new_events {
            log.add(event, now);
        }
        self.notify_event_readers();
    }

    /// Logs the [`store_changes`] of an entry that this host's manager has applied.
    pub fn log_store_changes(&mut self, changes: Vec<Stored>) {
        if changes.is_empty() || !self.cx.running {
            return;
        }
        let now = self.wall();
        self.events.flush_due(now);
        changes.into_iter().for_each(|change| self.events.push(Unread::Store(change, now)));
        self.notify_event_readers();
    }

    /// Logs the end of a prune of one kind of object.
    pub fn log_prune(&mut self, kind: &'static str, reclaimed: i64) {
        self.number_events();
        let (attributes, at) = (Labels::from([("reclaimed".to_owned(), reclaimed.to_string())]), self.wall().nanos());
        let event = EventMessage { kind, action: "prune".into(), id: String::new(), attributes, scope: "local", at };
        let log = &mut self.events;
        log.last += 1;
        log.probe_cursor.1 = log.last;
        log.prunes.retain(|(number, _)| log.last - number < MAX_EVENTS as u64);
        log.prunes.push_back((log.last, event));
        self.notify_event_readers();
    }

    /// Gives every event up to now its final number.
    fn number_events(&mut self) {
        let now = self.wall();
        self.events.flush_due(now);
        self.events.mark_read();
        self.add_probes();
    }

    fn notify_event_readers(&mut self) {
        let waiting = std::mem::take(&mut self.events.waiting);
        for (request_id, request) in waiting {
            self.read_events(request_id, request);
        }
    }

    /// Responds with the matching events, or waits until there are some or `until` has passed.
    pub(super) fn read_events(&mut self, request_id: RequestId, request: EventsRequest) {
        let wall_now = self.wall();
        self.number_events();
        let finished = request.until.is_some_and(|until| wall_now.nanos() >= until);
        let first = match (request.after, request.since.or(request.until)) {
            (Some(after), _) => after,
            (None, Some(_)) => 0,
            (None, None) => self.events.last,
        };
        let since = request.since.unwrap_or(i64::MIN);
        let until = request.until.unwrap_or(i64::MAX);
        let unseen = self.events.entries.iter().filter(|(number, _)| *number > first);
        let mut events: Vec<(u64, EventMessage)> =
            unseen.map(|(number, event)| (*number, self.message(event))).collect();
        events.extend(self.events.prunes.iter().filter(|(number, _)| *number > first).cloned());
        events.sort_by_key(|(number, _)| *number);
        let events: Vec<EventMessage> = events
            .into_iter()
            .map(|(_, event)| event)
            .filter(|event| (since..=until).contains(&event.at) && matches_filters(event, &request.filters))
            .collect();
        if events.is_empty() && !finished {
            let after = request.after.or(Some(self.events.last));
            if let Some(until) = request.until {
                let remaining = Duration::from_nanos(until - wall_now.nanos());
                self.wake_readers_in(remaining);
            }
            if request.filters.get("type").is_empty() || request.filters.get("type").iter().any(|t| t == "container") {
                self.await_probes();
            }
            if let Some(next) =
                self.events.scheduled.first().map(|next| next.at).filter(|at| self.events.timer_at != Some(*at))
            {
                self.events.timer_at = Some(next);
                self.wake_readers_in(next - wall_now);
            }
            self.events.waiting.push((request_id, EventsRequest { after, ..request }));
            return;
        }
        let response = Events { events, last: self.events.last, over: finished };
        self.reply(request_id, Ok(Response::Events(Arc::new(response))));
    }

    /// Sets a timer for `span` on the host's clock.
    fn wake_readers_in(&mut self, span: Duration) {
        self.outputs.push(Output::EventTimer(self.cx.now + self.cx.clock.timer(span).max(Duration::ZERO)));
    }

    /// Handles [`Output::EventTimer`].
    pub fn events_over(&mut self) {
        self.events.next_probe_wake.take_if(|wake_at| *wake_at <= self.cx.now);
        self.notify_event_readers();
    }

    fn message(&self, engine_event: &EngineEvent) -> EventMessage {
        let at = engine_event.at.nanos();
        let event = |kind, action: &str, id: String, attributes, scope| EventMessage {
            kind,
            action: action.to_owned(),
            id,
            attributes,
            scope,
            at,
        };
        let attribute = |key: &str, value: String| Labels::from([(key.to_owned(), value)]);
        match &engine_event.subject {
            EventSubject::Container { action, id, name, image, owner, node_id, more } => {
                let mut attributes = labels_of(owner, name, *node_id);
                attributes.insert("image".into(), image.to_string());
                attributes.insert("name".into(), name.to_string());
                attributes.extend(more.iter().map(|(key, value)| ((*key).to_owned(), value.clone())));
                event("container", action, id.text(), attributes, "local")
            }
            EventSubject::Network { action, network, container } => {
                let (id, name, driver) = match network {
                    EventNetwork::Local { name, id, driver } => {
                        let builtin = || self.engine.bridges.list(self.cx.seed, self.name, false);
                        let id = id.clone().or_else(|| builtin().into_iter().find(|n| n.name == **name).map(|n| n.id));
                        (id.unwrap_or_default(), name.to_string(), (*driver).to_owned())
                    }
                    EventNetwork::Swarm(network) => {
                        (network.id.text(), network.name().to_string(), "overlay".to_owned())
                    }
                };
                let mut attributes = attribute("name", name);
                attributes.insert("type".into(), driver);
                if let Some(container) = container {
                    attributes.insert("container".into(), container.text());
                }
                event("network", action, id, attributes, "local")
            }
            EventSubject::Image { action, id, name } => {
                event("image", action, id.clone(), attribute("name", name.clone()), "local")
            }
            EventSubject::Volume { action, name, container, place } => {
                let mut attributes = attribute("driver", "local".into());
                if let Some(container) = container {
                    attributes.insert("container".into(), container.text());
                }
                if let Some((target, writable)) = place {
                    attributes.insert("destination".into(), target.clone());
                    attributes.insert("propagation".into(), String::new());
                    attributes.insert("read/write".into(), writable.to_string());
                }
                event("volume", action, name.clone(), attributes, "local")
            }
            EventSubject::Swarm { kind, action, id, attributes } => {
                let attributes = attributes.iter().map(|(key, value)| ((*key).to_owned(), value.to_string())).collect();
                event(kind, action, id.text(), attributes, "swarm")
            }
            // `add_probes` has already replaced this placeholder.
            EventSubject::Probed { .. } => event("container", "", String::new(), Labels::new(), "local"),
        }
    }
}

/// Whether an event matches all filters. Object filters match a prefix of an ID or a name, and unknown keys are
/// ignored.
fn matches_filters(event: &EventMessage, filters: &Filters) -> bool {
    let name = event.attributes.get("name").map_or("", String::as_str);
    let named = |key: &str| filters.any(key, |value| event.id.starts_with(value) || name.starts_with(value));
    let image = if event.kind == "image" { name } else { event.attributes.get("image").map_or("", String::as_str) };
    let bare = |reference: &str| super::image::repository(super::image::familiar(reference)).to_owned();
    // These actions have a suffix. Filtering by one of them enables prefix matching for all actions.
    const ACTIONS_WITH_SUFFIX: [&str; 3] = ["health_status", "exec_create", "exec_start"];
    let match_prefix = filters.get("event").iter().any(|action| ACTIONS_WITH_SUFFIX.contains(&action.as_str()));
    filters.any("type", |kind| event.kind == kind)
        && filters.any("scope", |scope| event.scope == scope)
        && filters.any("event", |action| event.action == action || (match_prefix && event.action.starts_with(action)))
        && ["daemon", "container", "plugin", "volume", "network", "node", "service", "secret", "config"]
            .into_iter()
            .all(named)
        && filters.any("image", |value| [&event.id, image, &bare(&event.id), &bare(image)].contains(&value))
        && filters.labelled("label", &event.attributes)
}

/// The event for a change to the store. Tasks and the cluster object have none.
pub fn of_change(event: &Stored, at: Time) -> Option<EngineEvent> {
    let mut attributes: Vec<(&'static str, Arc<str>)> = Vec::new();
    let mut pair = |old: &'static str, new: &'static str, before: Option<&str>, after: Option<&str>| {
        if before != after {
            attributes.push((new, after.unwrap_or_default().into()));
            if let Some(before) = before {
                attributes.push((old, before.into()));
            }
        }
    };
    let (kind, id, name, existed, exists): (&'static str, Id, Arc<str>, bool, bool) = match event {
        Stored::Service { old, new } => {
            let object = new.as_ref().or(old.as_ref())?;
            if let (Some(old), Some(new)) = (old, new) {
                let image = |service: &crate::swarm::object::Service| service.spec.task.image.to_string();
                let replicas = |service: &crate::swarm::object::Service| match service.spec.api.mode {
                    crate::swarm::api::ServiceMode::Replicated { replicas } => Some(replicas.unwrap_or(1).to_string()),
                    _ => None,
                };
                let state = |service: &crate::swarm::object::Service| {
                    service.update_status.as_ref().map(|status| status.state.as_str().to_owned())
                };
                // Clearing an update's status is not reported.
                let (before, after) = (state(old), state(new));
                pair("image.old", "image.new", Some(&image(old)), Some(&image(new)));
                pair("replicas.old", "replicas.new", replicas(old).as_deref(), replicas(new).as_deref());
                if after.is_some() {
                    pair("updatestate.old", "updatestate.new", before.as_deref(), after.as_deref());
                }
            }
            ("service", object.id, object.name().clone(), old.is_some(), new.is_some())
        }
        Stored::Network { old, new } => {
            let object = new.as_ref().or(old.as_ref())?;
            ("network", object.id, object.name().clone(), old.is_some(), new.is_some())
        }
        Stored::File { old, new } => {
            let object = new.as_ref().or(old.as_ref())?;
            let kind = if object.kind == FileKind::Secret { "secret" } else { "config" };
            (kind, object.id, object.spec.name.clone(), old.is_some(), new.is_some())
        }
        Stored::Node { old, new } => {
            let object = new.as_ref().or(old.as_ref())?;
            if let (Some(old), Some(new)) = (old, new) {
                let fields = |node: &crate::swarm::object::Node| {
                    (
                        node.spec.availability.as_str().to_owned(),
                        // The observed role, not the desired one.
                        node.role.as_str().to_owned(),
                        node.status.state.as_str().to_owned(),
                    )
                };
                let (before, after) = (fields(old), fields(new));
                pair("availability.old", "availability.new", Some(&before.0), Some(&after.0));
                pair("role.old", "role.new", Some(&before.1), Some(&after.1));
                pair("state.old", "state.new", Some(&before.2), Some(&after.2));
            }
            let name = object.display_name().into();
            ("node", object.id, name, old.is_some(), new.is_some())
        }
        _ => return None,
    };
    let action = match (existed, exists) {
        (false, _) => "create",
        (true, true) => "update",
        (true, false) => "remove",
    };
    attributes.push(("name", name));
    Some(EngineEvent { at, subject: EventSubject::Swarm { kind, action, id, attributes } })
}

/// The changes of a proposal that `docker events` reports; `old` is the store before it.
pub(in crate::swarm) fn store_changes(old: &State, proposal: &ProposalKind) -> Vec<Stored> {
    let ProposalKind::Changes(changes) = proposal;
    let stored = changes.iter().filter_map(|(change, _)| {
        Some(match change {
            Change::Service(new) => Stored::Service { old: old.services.get(new.key).cloned(), new: Some(new.clone()) },
            Change::RemoveService(key) => Stored::Service { old: old.services.get(*key)?.clone().into(), new: None },
            Change::Node(new) => Stored::Node { old: old.nodes.get(new.key).cloned(), new: Some(new.clone()) },
            Change::RemoveNode(key) => Stored::Node { old: old.nodes.get(*key)?.clone().into(), new: None },
            Change::Network(new) => Stored::Network { old: old.networks.get(new.key).cloned(), new: Some(new.clone()) },
            Change::RemoveNetwork(key) => Stored::Network { old: old.networks.get(*key)?.clone().into(), new: None },
            Change::File(new) => Stored::File { old: old.files.get(new.key).cloned(), new: Some(new.clone()) },
            Change::RemoveFile(key) => Stored::File { old: old.files.get(*key)?.clone().into(), new: None },
            _ => return None,
        })
    });
    stored.collect()
}
