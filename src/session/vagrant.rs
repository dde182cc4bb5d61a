//! The `vagrant` commands that reach, list, stop and start the lab's hosts. No Vagrantfile is read.

use super::{Session, TerminalId};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::shell::{Exec, quote};
use crate::swarm::world::DaemonState;

impl Session {
    /// Runs `vagrant COMMAND ...`.
    pub(super) fn vagrant(&mut self, id: TerminalId, exec: &Exec) {
        let words: Vec<&str> = exec.argv[1..].iter().map(String::as_str).collect();
        let result = match words.as_slice() {
            ["ssh", args @ ..] => self.vagrant_ssh(id, args, exec),
            ["status", names @ ..] => self.vagrant_status(id, names),
            [action @ ("up" | "halt" | "reload"), args @ ..] => self.vagrant_power(id, action, args),
            ["provision", ..] => Err(t!(hosts_vagrantfile_ignored)),
            _ => Err(t!(hosts_vagrant_usage)),
        };
        if let Err(error) = result {
            let terminal = &mut self.terminals[id.0];
            terminal.announce(error);
            terminal.status = 1;
        }
    }

    /// The hosts with these names, or all hosts if there is no name.
    fn vagrant_machines(&self, names: &[&str]) -> Result<Vec<HostId>, Text> {
        if let Some(option) = names.iter().find(|word| word.starts_with('-')) {
            return Err(t!(shell_not_modelled, feature = format!("vagrant {option}")));
        }
        if names.is_empty() {
            return Ok(self.host_ids());
        }
        names.iter().map(|name| self.host(name)).collect()
    }

    fn vagrant_ssh(&mut self, id: TerminalId, args: &[&str], exec: &Exec) -> Result<(), Text> {
        let mut names = Vec::new();
        let mut command = None;
        let mut words = args.iter().copied();
        while let Some(word) = words.next() {
            match word {
                "--" => break,
                "-c" | "--command" => command = Some(words.next().ok_or_else(|| t!(hosts_vagrant_usage))?),
                "-t" | "--tty" | "--no-tty" => {}
                _ if word.starts_with("--command=") => command = word.strip_prefix("--command="),
                _ => names.push(word),
            }
        }
        let [host] = self.vagrant_machines(&names)?[..] else {
            return Err(t!(hosts_vagrant_needs_name, example = self.world.env.name(HostId(0))));
        };
        let name = self.world.env.name(host).to_string();
        let mut ssh_args: Vec<&str> = words.chain(command).collect();
        ssh_args.insert(0, &name);
        self.ssh(id, &ssh_args, Some(exec));
        Ok(())
    }

    fn vagrant_status(&mut self, id: TerminalId, names: &[&str]) -> Result<(), Text> {
        let mut text = String::from("Current machine states:\n\n");
        for host in self.vagrant_machines(names)? {
            let host = self.world.host(host);
            let state = if host.daemon == DaemonState::Off { "poweroff" } else { "running" };
            text += &format!("{:25} {state} (swarmlab)\n", host.name);
        }
        self.terminals[id.0].print(&text);
        Ok(())
    }

    fn vagrant_power(&mut self, id: TerminalId, action: &str, args: &[&str]) -> Result<(), Text> {
        let mut names = Vec::new();
        let mut shutdown = ("stop", "Attempting graceful shutdown of VM...");
        for word in args {
            match *word {
                "-f" | "--force" if action != "up" => shutdown = ("kill", "Forcing shutdown of VM..."),
                "--no-provision" => {}
                "--provision" => return Err(t!(hosts_vagrantfile_ignored)),
                name if names.contains(&name) => {}
                name => names.push(name),
            }
        }
        let mut script = String::new();
        for host in self.vagrant_machines(&names)? {
            let name = self.world.env.name(host);
            let say = |text: &str| format!("echo {}\n", quote(&format!("==> {name}: {text}")));
            let is_off = self.world.host(host).daemon == DaemonState::Off;
            if action != "up" && !is_off {
                let (verb, message) = shutdown;
                script += &format!("{}{verb} {name}\n", say(message));
            }
            if action == "reload" || (action == "up" && is_off) {
                script += &self.boot_script(name);
                script += &say("Machine booted and ready!");
            }
        }
        if action == "up" && script.is_empty() {
            self.terminals[id.0].announce(t!(hosts_vagrantfile_ignored));
        }
        self.delegate_script(id, &format!("set -e\n{script}"), None);
        Ok(())
    }
}
