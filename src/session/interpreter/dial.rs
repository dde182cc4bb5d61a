//! Sends a docker client's requests to the daemon that `-H` or `DOCKER_HOST` selects.

use crate::docker::{DaemonAddress, DialError, is_daemon_socket};
use crate::engine::Duration;
use crate::i18n::t;
use crate::net::{EPHEMERAL, HostId};
use crate::session::host::lookup::Destination;
use crate::session::host::ssh::SSH_PORT;
use crate::session::terminal::Process;
use crate::session::{Session, TerminalId};
use crate::swarm::api::{Failure, NoAnswer, Request};
use crate::swarm::network::connection::ARP_TIMEOUT;
use crate::swarm::world::DaemonState;
use crate::swarm::world::event::{ClientId, Event};
use std::sync::Arc;

/// The ports on which daemons are assumed to listen, without and with TLS.
const DAEMON_PORTS: [u16; 2] = [2375, 2376];
const TCP_TIMEOUT: Duration = Duration::from_secs(10);
const SSH_TIMEOUT: Duration = Duration::from_secs(30);

impl Session {
    /// Sends a request of a terminal's docker client, or fails it if the daemon cannot be reached.
    pub(super) fn send_api_request(&mut self, id: TerminalId, client: ClientId, number: u64, call: Request) {
        let local = self.terminals[id].host;
        let address = match &self.terminals[id].process {
            Some(Process::Docker { machine, .. }) => machine.address.clone(),
            _ => None,
        };
        let Some(address) = address else { return self.call_daemon(id, client, number, local, call) };
        match self.dial(local, &address) {
            Ok(host) => {
                if matches!(address, DaemonAddress::Tcp { .. }) {
                    self.world.env.assume(t!(hosts_tcp_assumed));
                }
                self.world.env.registry.client_connected(client, local, host);
                self.call_daemon(id, client, number, host, call);
            }
            Err(error) => {
                if let Some(Process::Docker { machine, .. }) = &mut self.terminals[id].process {
                    machine.dial_error = Some(address.error(error));
                }
                let after = match (error, &address) {
                    (DialError::Timeout, DaemonAddress::Ssh { .. }) => SSH_TIMEOUT,
                    (DialError::Timeout, _) => TCP_TIMEOUT,
                    (DialError::NoRoute, _) => ARP_TIMEOUT,
                    _ => self.world.env.settings.api_latency,
                };
                let answer = Arc::new(Err(Failure::NoAnswer(NoAnswer::Refused)));
                self.world.env.kernel.schedule_in(after, Event::Answer { client, number, answer });
            }
        }
    }

    fn dial(&self, from: HostId, address: &DaemonAddress) -> Result<HostId, DialError> {
        let (name, port, is_open, has_socket) = match address {
            DaemonAddress::Unix(path) => return is_daemon_socket(path).then_some(from).ok_or(DialError::NoDaemon),
            DaemonAddress::Tcp { host, port } => (host, *port, DAEMON_PORTS.contains(port), true),
            DaemonAddress::Ssh { host, port, socket, .. } => {
                (host, port.unwrap_or(SSH_PORT), port.is_none_or(|port| port == SSH_PORT), is_daemon_socket(socket))
            }
        };
        let to = match self.destination(from, name) {
            Destination::Host(host) => host,
            Destination::UnknownName => return Err(DialError::NoSuchHost),
            Destination::UnknownAddress => return Err(DialError::NoRoute),
        };
        let net = &self.world.env.net;
        match self.world.host(to).daemon {
            DaemonState::Off => Err(DialError::NoRoute),
            _ if from != to && !(net.passable(from, to, port) && net.passable(to, from, EPHEMERAL)) => {
                Err(DialError::Timeout)
            }
            _ if !is_open => Err(DialError::Refused),
            DaemonState::Running | DaemonState::Starting if has_socket => Ok(to),
            _ => Err(DialError::NoDaemon),
        }
    }
}
