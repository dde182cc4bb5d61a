//! The empty clusters that the start menu offers.

use crate::scenario::built_in_images;
use crate::session::{Session, Timeline};
use crate::swarm::world::WorldConfig;

/// A cluster without services.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sandbox {
    /// Three managers and three workers.
    Swarm,
    /// The same swarm, spread over three zones.
    Zones,
    /// Five hosts that are not in a swarm.
    Machines,
}

impl Sandbox {
    /// Starts a session on this cluster.
    pub fn start(self) -> Timeline {
        let mut config = if self == Self::Machines { WorldConfig::machines(0, 5) } else { WorldConfig::swarm(0, 3, 3) };
        if self == Self::Zones {
            for (host, zone) in config.hosts.iter_mut().zip(["a", "a", "b", "b", "c", "c"]) {
                host.engine_labels.insert("zone".into(), zone.into());
            }
        }
        config.catalogue = built_in_images();
        Timeline::new(Session::new(&config))
    }
}
