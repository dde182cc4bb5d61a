//! `hostnamectl`: renames a host that is not in a swarm.

use super::Context;
use crate::i18n::{Text, t};
use crate::swarm::world::is_host_name;

/// Runs `hostnamectl` with the words after its name.
pub(super) fn run(context: &mut Context, args: &[String]) {
    let words: Vec<&str> = args.iter().map(String::as_str).filter(|word| *word != "--static").collect();
    let result = match words[..] {
        ["hostname"] => {
            let line = format!("{}\n", context.world().env.name(context.host()));
            return context.terminal().print(&line);
        }
        ["hostname" | "set-hostname", name] => set_hostname(context, name),
        _ => Err(t!(hosts_hostnamectl_usage)),
    };
    if let Err(error) = result {
        let terminal = context.terminal();
        terminal.announce(error);
        terminal.status = 1;
    }
}

fn set_hostname(context: &mut Context, name: &str) -> Result<(), Text> {
    let host = context.host();
    if **context.world().env.name(host) == *name {
        return Ok(());
    }
    if !is_host_name(name) || context.find_host(name).is_ok_and(|other| other != host) {
        return Err(t!(hosts_rename_invalid, name));
    }
    if context.world().host(host).disk.node.is_some() || context.is_restricted() {
        return Err(t!(hosts_rename_in_swarm));
    }
    context.world_mut().rename_host(host, name);
    context.note_write();
    Ok(())
}
