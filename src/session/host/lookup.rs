//! Finds a host by its name or address.

use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::nearest;
use crate::session::Session;
use std::net::Ipv4Addr;

/// The most hosts that an error lists.
const MAX_LISTED: usize = 12;

/// The result of looking for a host by name or address.
pub(in crate::session) enum Destination {
    Host(HostId),
    UnknownName,
    UnknownAddress,
}

impl Session {
    /// Finds a host by its name, or by the one that it started with: a machine keeps that in Vagrant and in DNS.
    fn find_host(&self, name: &str) -> Option<HostId> {
        self.world.host_named(name).or_else(|| {
            let index = self.start.hosts.iter().position(|host| host.name == name)?;
            Some(self.world.hosts()[index].id)
        })
    }

    /// Like [`Self::find_host`], with an error that suggests a similar name.
    pub(in crate::session) fn host(&self, name: &str) -> Result<HostId, Text> {
        self.find_host(name).ok_or_else(|| {
            let names = self.world.hosts().iter().map(|host| &*host.name);
            let error = t!(verb_no_host, name);
            Text::join([error].into_iter().chain(nearest(name, names).map(|near| t!(session_did_you_mean, near))), "; ")
        })
    }

    /// Lists the hosts in parentheses, for the end of an error.
    pub(in crate::session) fn known_hosts(&self) -> Text {
        let hosts = self.world.hosts();
        let list = Text::join(hosts.iter().take(MAX_LISTED).map(|host| host.name.to_string()), ", ");
        match hosts.len().saturating_sub(MAX_LISTED) {
            0 => t!(verb_known_hosts, list),
            count => t!(verb_known_hosts, list = t!(event_and_more, list, count)),
        }
    }

    /// Resolves a name or an address as a program on the host `from` would.
    pub(in crate::session) fn destination(&self, from: HostId, name: &str) -> Destination {
        let host = match name.parse::<Ipv4Addr>() {
            Ok(address) if address.is_loopback() => Some(from),
            Ok(address) => {
                return self.world.env.net.host_at(address).map_or(Destination::UnknownAddress, Destination::Host);
            }
            Err(_) if name == "localhost" => Some(from),
            Err(_) => self.find_host(name),
        };
        host.map_or(Destination::UnknownName, Destination::Host)
    }
}
