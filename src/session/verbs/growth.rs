//! `host add`: creates standalone hosts, and then types the ordinary commands that join them to the swarm.

use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::shell::verb::{NewHosts, variables};
use crate::session::shell::{LabCommand, lab_command, parse_script};
use crate::session::{Session, TerminalId, host};
use crate::shell::quote;
use crate::shell::syntax::{Command, Kind};
use crate::swarm::object::{Availability, Role};
use crate::swarm::world::{DaemonState, Fault, HostSpec};

/// What an operator needs to know in order to join a swarm.
struct Invitation {
    manager: HostId,
    token: String,
}

impl Session {
    pub(super) fn add_hosts(&mut self, id: TerminalId, hosts: &NewHosts, text: &str) -> Result<(), Text> {
        let mut template = hosts.template.clone();
        let invitation = template.role.and_then(|role| self.invitation(self.terminals[id].host, role));
        let lacks_swarm = template.role.is_some() && invitation.is_none();
        if lacks_swarm {
            if hosts.needs_swarm {
                return Err(t!(growth_no_swarm));
            }
            template.role = None;
        }
        let specs = Vec::from_iter(hosts.names().into_iter().map(|name| HostSpec { name, ..template.clone() }));
        if specs.is_empty() {
            return Ok(());
        }
        self.create_hosts(id, &specs, text)?;
        if let Some(invitation) = invitation {
            let script: String = specs.iter().map(|spec| self.join_script(spec, &invitation)).collect();
            self.log_completion(id);
            self.delegate_script(id, &format!("set -e\n{script}"), None);
        } else if lacks_swarm {
            self.terminals[id].announce(t!(growth_stays_standalone));
        }
        Ok(())
    }

    /// Creates standalone hosts. Unlike a fault, this is part of every rerun.
    pub(in crate::session) fn create_hosts(
        &mut self,
        id: TerminalId,
        specs: &[HostSpec],
        text: &str,
    ) -> Result<(), Text> {
        if !self.may_add_hosts() {
            return Err(t!(growth_fixed_hosts));
        }
        let first = self.world.hosts().len();
        self.check_shared_by(first + specs.len())?;
        // A host that was renamed still answers to its first name.
        let mut renamed =
            self.start.hosts.iter().zip(self.world.hosts()).filter(|(spec, host)| *spec.name != *host.name);
        if let Some((taken, _)) = renamed.find(|(old, _)| specs.iter().any(|spec| spec.name == old.name)) {
            return Err(t!(growth_name_taken, name = taken.name));
        }
        self.world.inject(Fault::AddHosts(specs.into()), text)?;
        let (event, here) = (self.world.env.kernel.current(), self.terminals[id].host);
        self.world.env.remark_command(event, here, text.into());
        let added = self.host_ids().split_off(first);
        self.give_common_files(&added);
        self.note_write(id);
        Ok(())
    }

    /// Whether `host add` and `docker-machine create` may run.
    pub(crate) fn may_add_hosts(&self) -> bool {
        self.world.env.rules.hosts_can_be_added && !self.is_restricted() && self.lesson_limits.allows_new_hosts()
    }

    /// It is for the swarm of the host `here`, or else for the oldest. The token is known even without a leader, so that
    /// the join itself finds out.
    fn invitation(&self, here: HostId, role: Role) -> Option<Invitation> {
        let swarms = self.world.swarms();
        let swarm = swarms.iter().find(|swarm| swarm.contains(here)).or(swarms.first())?;
        let world = self.world.only(swarm);
        let token = world.last_committed()?.cluster.as_ref()?.token(role == Role::Manager);
        let leader = world.swarm_leader().map(|(leader, _)| leader);
        let managers = world.manager_hosts().filter(|host| swarm.contains(host.id) && host.disk.raft.is_some());
        let best = managers.min_by_key(|host| (host.daemon != DaemonState::Running, Some(host.id) != leader))?;
        Some(Invitation { manager: best.id, token })
    }

    fn join_script(&self, spec: &HostSpec, Invitation { manager, token }: &Invitation) -> String {
        let (name, address) = (&spec.name, self.world.env.swarm_addr(*manager));
        let availability = match spec.availability {
            Availability::Active => String::new(),
            other => format!(" --availability {}", other.as_str()),
        };
        let mut script = format!("ssh {name} docker swarm join{availability} --token {token} {address}\n");
        if !spec.labels.is_empty() {
            let flags =
                spec.labels.iter().map(|(key, value)| format!("--label-add {}", quote(&format!("{key}={value}"))));
            let update = format!("docker node update {} {name}", Vec::from_iter(flags).join(" "));
            script += &format!("ssh {} {} >/dev/null\n", self.world.env.name(*manager), quote(&update));
        }
        script
    }
}

/// The names of the hosts that some commands add, as far as their text shows.
#[derive(Clone, Debug, Default)]
pub(crate) struct AddedNames {
    whole: Vec<String>,
    /// The starts of the names that are known only at run time.
    prefixes: Vec<String>,
}

impl AddedNames {
    pub(crate) fn learn_from(&mut self, script: &str) {
        if script.contains("host") || script.contains("docker-machine") {
            parse_script(script).unwrap_or_default().commands().into_iter().for_each(|command| self.learn(command));
        }
    }

    fn learn(&mut self, command: &Command) {
        let words = Vec::from_iter(command.text.split_whitespace().map(|word| word.trim_matches(['"', '\''])));
        let name = match words[..] {
            ["host", "add", name, ..] if command.kind == Kind::Raw => name,
            _ if command.name() == Some("docker-machine") && words.get(1) == Some(&"create") => {
                host::machine_to_create(&words[2..]).unwrap_or_default()
            }
            _ => return,
        };
        let has_variable = |word: &&str| variables(word).next().is_some();
        match (name.split_once(['$', '`']), lab_command(command)) {
            (Some((prefix, _)), _) => self.prefixes.push(prefix.trim_end_matches('"').to_owned()),
            _ if words.iter().any(|word| word.starts_with("count=") && has_variable(word)) => {
                self.prefixes.push(name.to_owned());
            }
            (None, Some(LabCommand::AddHosts(hosts))) => self.whole.extend(hosts.names()),
            (None, _) => self.whole.push(name.to_owned()),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.whole.is_empty() && self.prefixes.is_empty()
    }

    pub(crate) fn may_contain(&self, name: &str) -> bool {
        self.whole.iter().any(|own| own == name) || self.prefixes.iter().any(|prefix| name.starts_with(prefix))
    }

    /// Whether a word of the text may be one of them.
    pub(crate) fn occur_in(&self, text: &str) -> bool {
        if self.is_empty() {
            return false;
        }
        let mut words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-').filter(|word| !word.is_empty());
        self.whole.iter().any(|name| name.contains('.') && text.contains(name))
            || words.any(|word| self.may_contain(word))
    }
}
