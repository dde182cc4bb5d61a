//! The `vagrant` commands that reach, list, stop and start the lab's hosts. No Vagrantfile is read.

use super::machine::boot_script;
use super::{Context, ssh};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::shell::{Exec, quote};
use crate::swarm::world::DaemonState;

/// Runs `vagrant COMMAND ...`.
pub(super) fn run(context: &mut Context, exec: &Exec) {
    let words: Vec<&str> = exec.argv[1..].iter().map(String::as_str).collect();
    let result = match words.as_slice() {
        ["ssh", args @ ..] => run_ssh(context, args, exec),
        ["status", names @ ..] => print_status(context, names),
        [action @ ("up" | "halt" | "reload"), args @ ..] => change_power(context, action, args),
        ["provision", ..] => Err(t!(hosts_vagrantfile_ignored)),
        _ => Err(t!(hosts_vagrant_usage)),
    };
    if let Err(error) = result {
        let terminal = context.terminal();
        terminal.announce(error);
        terminal.status = 1;
    }
}

/// The hosts with these names, or all hosts if there is no name.
fn machines(context: &Context, names: &[&str]) -> Result<Vec<HostId>, Text> {
    if let Some(option) = names.iter().find(|word| word.starts_with('-')) {
        return Err(t!(shell_not_modelled, feature = format!("vagrant {option}")));
    }
    if names.is_empty() {
        return Ok(context.world().hosts().iter().map(|host| host.id).collect());
    }
    names.iter().map(|name| context.find_host(name)).collect()
}

fn run_ssh(context: &mut Context, args: &[&str], exec: &Exec) -> Result<(), Text> {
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
    let [host] = machines(context, &names)?[..] else {
        return Err(t!(hosts_vagrant_needs_name, example = context.world().env.name(HostId(0))));
    };
    let name = context.world().env.name(host).to_string();
    let mut ssh_args: Vec<&str> = words.chain(command).collect();
    ssh_args.insert(0, &name);
    ssh::run(context, &ssh_args, Some(exec));
    Ok(())
}

fn print_status(context: &mut Context, names: &[&str]) -> Result<(), Text> {
    let mut text = String::from("Current machine states:\n\n");
    for host in machines(context, names)? {
        let host = context.world().host(host);
        let state = if host.daemon == DaemonState::Off { "poweroff" } else { "running" };
        text += &format!("{:25} {state} (swarmlab)\n", host.name);
    }
    context.terminal().print(&text);
    Ok(())
}

fn change_power(context: &mut Context, action: &str, args: &[&str]) -> Result<(), Text> {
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
    for host in machines(context, &names)? {
        let name = context.world().env.name(host);
        let say = |text: &str| format!("echo {}\n", quote(&format!("==> {name}: {text}")));
        let is_off = context.world().host(host).daemon == DaemonState::Off;
        if action != "up" && !is_off {
            let (verb, message) = shutdown;
            script += &format!("{}{verb} {name}\n", say(message));
        }
        if action == "reload" || (action == "up" && is_off) {
            script += &boot_script(context, name);
            script += &say("Machine booted and ready!");
        }
    }
    if action == "up" && script.is_empty() {
        context.terminal().announce(t!(hosts_vagrantfile_ignored));
    }
    context.delegate_script(&format!("set -e\n{script}"), None);
    Ok(())
}
