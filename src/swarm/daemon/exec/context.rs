//! The read-only context of one step of a command in a container.

use crate::engine::{Seed, Time};
use crate::swarm::daemon::engine::{Container, Engine};
use crate::swarm::network::interface::Interface;
use crate::swarm::requests::client::Network;

#[derive(Clone, Copy)]
pub(crate) struct ExecContext<'a> {
    pub container: &'a Container,
    pub engine: &'a Engine,
    pub network: &'a dyn Network,
    pub now: Time,
    /// The time on the host's clock.
    pub wall: Time,
    pub seed: Seed,
    pub disk_full: bool,
    /// The address of the host's DNS server.
    pub host_resolver: &'static str,
}

impl ExecContext<'_> {
    pub fn interfaces(&self) -> Vec<Interface> {
        self.engine.interfaces(self.container)
    }
}
