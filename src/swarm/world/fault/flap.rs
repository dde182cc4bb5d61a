//! Flapping links, which alternate between down and up.

use super::Fault;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::swarm::world::World;
use crate::swarm::world::event::Event;
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The flapping links, keyed with the lower host ID first.
#[derive(Clone, Debug, Default)]
pub struct Flaps {
    links: BTreeMap<(HostId, HostId), Flap>,
    last_generation: u64,
}

impl Flaps {
    pub(crate) fn includes(&self, a: HostId, b: HostId) -> bool {
        self.links.contains_key(&pair(a, b))
    }

    /// The ends of each flapping link.
    pub(crate) fn pairs(&self) -> impl Iterator<Item = (HostId, HostId)> {
        self.links.keys().copied()
    }
}

/// The state of one flapping link.
#[derive(Clone, Copy, Debug)]
struct Flap {
    every: Duration,
    /// Generation number, used to ignore the events of an earlier flap.
    generation: u64,
    down: bool,
    toggles_at: Time,
}

fn pair(a: HostId, b: HostId) -> (HostId, HostId) {
    (a.min(b), a.max(b))
}

impl World {
    /// Cuts or heals a link in both directions.
    pub(super) fn set_link_down(&mut self, a: HostId, b: HostId, down: bool) {
        if down {
            self.env.net.cut(a, b);
            self.env.net.cut(b, a);
        } else {
            self.env.net.heal_between(a, b);
        }
    }

    /// Stops a link's flapping, leaving it in its current state.
    pub(super) fn stop_flapping(&mut self, a: HostId, b: HostId) {
        self.env.flaps.links.remove(&pair(a, b));
    }

    /// Starts a link flapping, beginning with down. With `None`, stops it and heals the link.
    pub(super) fn set_flapping(&mut self, a: HostId, b: HostId, every: Option<Duration>) {
        let (a, b) = pair(a, b);
        self.stop_flapping(a, b);
        self.set_link_down(a, b, every.is_some());
        if let Some(every) = every {
            self.start_flapping((a, b), every, true, every);
        }
    }

    /// Makes a link go down and up together with one that flaps.
    pub(in crate::swarm::world) fn flap_in_step(&mut self, (a, b): (HostId, HostId), model: (HostId, HostId)) {
        let Flap { every, down, toggles_at, .. } = self.env.flaps.links[&pair(model.0, model.1)];
        self.set_link_down(a, b, down);
        self.start_flapping(pair(a, b), every, down, toggles_at - self.now());
    }

    fn start_flapping(&mut self, (a, b): (HostId, HostId), every: Duration, down: bool, delay: Duration) {
        self.env.flaps.last_generation += 1;
        let generation = self.env.flaps.last_generation;
        let toggles_at = self.now().saturating_add(delay);
        self.env.flaps.links.insert((a, b), Flap { every, generation, down, toggles_at });
        self.env.kernel.schedule_in(delay, Event::Flap(a, b, generation));
    }

    /// Toggles a flapping link.
    pub(in crate::swarm::world) fn flap(&mut self, a: HostId, b: HostId, generation: u64) {
        let Some(flap) = self.env.flaps.links.get_mut(&(a, b)).filter(|flap| flap.generation == generation) else {
            return;
        };
        flap.down = !flap.down;
        flap.toggles_at = flap.toggles_at.saturating_add(flap.every);
        let Flap { every, down, .. } = *flap;
        self.wake_all();
        let fault = Arc::new(Fault::LinkDown { a, b, down });
        let impact = Arc::new(self.impact_of(&fault));
        self.set_link_down(a, b, down);
        let state = if down { "down" } else { "up" };
        let text = format!("link {} {} {state}", self.env.name(a), self.env.name(b));
        self.env.record(TraceEvent::Fault { text: text.into(), fault, impact });
        self.env.kernel.schedule_in(every, Event::Flap(a, b, generation));
    }
}
