//! `hostnamectl`: renames a host that is not in a swarm.

use super::{Session, TerminalId};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::swarm::world::is_host_name;

impl Session {
    /// Runs `hostnamectl` with the words after its name.
    pub(super) fn hostnamectl(&mut self, id: TerminalId, args: &[String]) {
        let words: Vec<&str> = args.iter().map(String::as_str).filter(|word| *word != "--static").collect();
        let terminal = &mut self.terminals[id.0];
        let result = match words[..] {
            ["hostname"] => return terminal.print(&format!("{}\n", self.world.env.name(terminal.host))),
            ["hostname" | "set-hostname", name] => self.set_hostname(id, name),
            _ => Err(t!(hosts_hostnamectl_usage)),
        };
        if let Err(error) = result {
            let terminal = &mut self.terminals[id.0];
            terminal.announce(error);
            terminal.status = 1;
        }
    }

    fn set_hostname(&mut self, id: TerminalId, name: &str) -> Result<(), Text> {
        let host = self.terminals[id.0].host;
        if **self.world.env.name(host) == *name {
            return Ok(());
        }
        if !is_host_name(name) || self.find_host(name).is_some_and(|other| other != host) {
            return Err(t!(hosts_rename_invalid, name));
        }
        if self.world.host(host).disk.node.is_some() || self.is_restricted() {
            return Err(t!(hosts_rename_in_swarm));
        }
        self.world.rename_host(host, name);
        self.note_write(id);
        Ok(())
    }

    /// Finds a host by its name, or by the one that it started with: a machine keeps that in Vagrant and in DNS.
    pub(super) fn find_host(&self, name: &str) -> Option<HostId> {
        self.world.host_named(name).or_else(|| {
            let index = self.start.hosts.iter().position(|host| host.name == name)?;
            Some(self.world.hosts()[index].id)
        })
    }
}
