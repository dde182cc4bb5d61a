//! The addresses that a node advertises (docs/internals/model/networking.md §6.1).

use crate::i18n::t;
use crate::net::{DEFAULT_PREFIX, HostId, Interface};
use crate::swarm::api::ApiError;
use crate::swarm::daemon::checks;
use crate::swarm::network::GOSSIP_PORT;
use crate::swarm::world::{Env, Host};
use std::net::Ipv4Addr;

/// The address flags of `swarm init` and `swarm join`, as typed.
pub(super) struct AddressFlags<'a> {
    pub listen: &'a str,
    pub advertise: &'a str,
    pub data_path: &'a str,
}

impl Host {
    /// The names that Vagrant's boxes give the interface of a private network.
    pub(crate) const VAGRANT_INTERFACES: [&'static str; 2] = ["eth1", "enp0s8"];

    /// Whether it stands for a Vagrant machine on a private network, whose first interface would be for NAT.
    pub(crate) fn is_vagrant_machine(&self, env: &Env) -> bool {
        env.rules.project_commands_run && env.net.interface(self.id).configured && self.engine.paths.has("/vagrant")
    }

    /// Replaces the name of Vagrant's private interface in address flags with that of the host's only interface.
    pub(super) fn map_vagrant_interfaces(&self, flags: [&mut String; 3], env: &mut Env) {
        if !self.is_vagrant_machine(env) {
            return;
        }
        for flag in flags {
            let length = flag.find(':').unwrap_or(flag.len());
            if &flag[..length] == "eth0" {
                env.assume(t!(assume_vagrant_interface));
            } else if Self::VAGRANT_INTERFACES.contains(&&flag[..length]) {
                flag.replace_range(..length, "eth0");
            }
        }
    }

    /// Replaces the configuration of `eth0`.
    pub(in crate::swarm) fn set_interface(&mut self, mut interface: Interface, env: &mut Env) {
        self.interface = interface.addresses.first().map_or(self.interface, |(address, _)| *address);
        self.addr = interface.advertised.unwrap_or(self.interface);
        interface.advertised_ports = vec![env.swarm_port(self.id), GOSSIP_PORT];
        env.net.set_interface(self.id, interface);
    }

    /// Makes `address` the one that other nodes use.
    ///
    /// A host whose address the user never chose adopts it, so that tutorials work with their sample addresses.
    pub(super) fn advertise(&mut self, address: Ipv4Addr, flags: &AddressFlags, env: &mut Env) -> Result<(), ApiError> {
        if let Some(other) = env.net.host_at(address).filter(|other| *other != self.id) {
            return Err(checks::address_in_use(address, env.name(other)));
        }
        env.ports.insert(self.id, checks::ports(flags.listen, flags.advertise));
        let mut interface = env.net.interface(self.id).clone();
        let is_local = address.is_loopback() || flags.advertise.starts_with("docker0");
        if !interface.has(address) && !interface.configured && !is_local {
            interface.addresses.insert(0, (address, DEFAULT_PREFIX));
            interface.adopted = Some(address);
            env.assume(t!(assume_address_adopted, host = self.name, address));
        }
        (interface.advertised, interface.explicit) = (Some(address), !flags.advertise.is_empty());
        interface.tunnel_address = match checks::resolve(flags.data_path, self.interface) {
            Some(std::net::IpAddr::V4(address)) => Some(address),
            _ => None,
        };
        if let Some(address) = interface.tunnel_address.filter(|address| !interface.has(*address)) {
            env.assume(t!(assume_address_unreachable, host = self.name, address));
        }
        if let Some(address) = interface.unreachable_address() {
            env.assume(t!(assume_address_unreachable, host = self.name, address));
        }
        self.set_interface(interface, env);
        Ok(())
    }

    /// Undoes [`Self::advertise`].
    pub(super) fn stop_advertising(&mut self, env: &mut Env) {
        let Interface { mut addresses, adopted, unplugged, configured, .. } = env.net.interface(self.id).clone();
        addresses.retain(|(address, _)| Some(*address) != adopted);
        let advertised = addresses.first().map(|(address, _)| *address);
        self.set_interface(Interface { addresses, advertised, unplugged, configured, ..Interface::default() }, env);
    }

    pub(super) fn set_data_path_port(&mut self, tunnel_port: Option<u16>, env: &mut Env) {
        self.set_interface(Interface { tunnel_port, ..env.net.interface(self.id).clone() }, env);
    }

    /// Prepares a join through an actual address of `manager`, which need not be the one that it advertises.
    pub(super) fn join_through(&mut self, manager: HostId, env: &mut Env) {
        let mut remote = env.net.interface(manager).clone();
        self.set_data_path_port(remote.tunnel_port, env);
        if let Some(address) = remote.unreachable_address() {
            env.assume(t!(assume_join_address_kept, host = env.name(manager), address));
            remote.direct.push((self.id, env.swarm_port(manager)));
            env.net.set_interface(manager, remote);
        }
    }

    /// A worker that joined without `--advertise-addr` detects its address again whenever its daemon starts.
    pub(in crate::swarm) fn detect_address(&mut self, env: &mut Env) {
        let interface = env.net.interface(self.id);
        if self.disk.raft.is_none() && !interface.explicit && interface.unreachable_address().is_some() {
            self.set_interface(Interface { advertised: Some(self.interface), ..interface.clone() }, env);
        }
    }
}
