//! Writes a lab command out in full before it runs, so that logs, checks and reruns see the actual hosts.

use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::shell::verb::{LEADER, expand_variables, isolated_hosts, leader_mentions};
use crate::session::{Session, TerminalId};
use crate::shell::{Environment, Span};

/// Fills in the variables of a command, and the `outputs` of its substitutions. No value is expanded again.
pub(in crate::session) fn expand(line: &str, outputs: &[(Span, String)], env: &Environment) -> String {
    let mut expanded = String::new();
    let mut copied = 0;
    for (place, output) in outputs {
        expanded += &with_variables(&line[copied..place.start], env);
        expanded += &output.replace('\n', " ");
        copied = place.end;
    }
    expanded + &with_variables(&line[copied..], env)
}

fn with_variables(text: &str, env: &Environment) -> String {
    expand_variables(text, |name| env.parameter(name).map(str::to_owned)).unwrap_or_else(|| text.to_owned())
}

impl Session {
    /// Replaces `leader` with its host, and gives a partition of one group all other hosts as the second.
    pub(super) fn name_hosts(&mut self, id: TerminalId, command: &str) -> Result<String, Text> {
        let mut command = command.to_owned();
        if !self.world.env.rules.faults_have_plain_names {
            return Ok(command);
        }
        let mentions = leader_mentions(&command);
        if !mentions.is_empty()
            && !self.kills_container_named_leader(&command)
            && let Some(leader) = self.resolve_leader(id)?
        {
            for mention in mentions.iter().rev() {
                command.replace_range(mention.start..mention.end, self.world.env.name(leader));
            }
        }
        let Some(names) = isolated_hosts(&command) else { return Ok(command) };
        let isolated = self.hosts(&names)?;
        let others = self.world.hosts().iter().filter(|host| !isolated.contains(&host.id));
        let others: Vec<&str> = others.map(|host| &*host.name).collect();
        if others.is_empty() {
            return Err(t!(verb_partition_of_all));
        }
        Ok(format!("{command} | {}", others.join(" ")))
    }

    fn kills_container_named_leader(&self, command: &str) -> bool {
        let mut containers = self.world.hosts().iter().flat_map(|host| host.engine.containers.values());
        // A container that has exited counts too, so that repeating the command does not cut a host's power.
        command.starts_with("kill") && !command.ends_with(" daemon") && containers.any(|it| &*it.name == LEADER)
    }

    /// The host that the word `leader` stands for, which the terminal is told. `None` if the word is an ordinary name:
    /// a host has it, or the session hides the actual state.
    pub(in crate::session) fn resolve_leader(&mut self, id: TerminalId) -> Result<Option<HostId>, Text> {
        if !self.world.env.rules.faults_have_plain_names || self.is_restricted() || self.host(LEADER).is_ok() {
            return Ok(None);
        }
        let (leader, _) = self.world.swarm_leader().ok_or_else(|| t!(verb_no_leader))?;
        self.terminals[id].announce(t!(verb_leader_is, host = self.world.env.name(leader)));
        Ok(Some(leader))
    }
}
