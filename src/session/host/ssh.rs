//! `ssh [OPTIONS] [USER@]HOST [COMMAND]` between the lab's hosts.
//!
//! It works like a console: only a host that is powered off cannot be reached, so a script can repair a broken network.
//! Every host has one account, and accepts any key.
//!
//! Source: ssh(1) of OpenSSH 9.

use super::Context;
use super::lookup::Destination;
use crate::docker::DOCKER_HOST;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::interpreter::USER;
use crate::session::shell::verb::LEADER;
use crate::session::terminal::notice;
use crate::shell::Exec;
use crate::swarm::world::DaemonState;

pub(in crate::session) const SSH_PORT: u16 = 22;
/// The exit status of ssh's own errors.
pub(super) const FAILURE: i32 = 255;
const USAGE: &str = "usage: ssh [-46AaCfGgKkMNnqsTtVvXxYy] [-i identity_file] [-l login_name] [-o option] [-p port]\n           \
                     destination [command [argument ...]]\n";
const FLAGS: &str = "46AaCfGgKkMNnqsTtVvXxYy";
const VALUE_OPTIONS: &str = "BbcDEeFIiJLlmOoPpQRSWw";
/// The options that do more than choose how to connect.
const UNMODELLED_OPTIONS: &str = "DfGLNOQRsVWw";

#[derive(Default)]
struct Arguments<'a> {
    user: Option<&'a str>,
    host: Option<&'a str>,
    port: Option<&'a str>,
    /// `-n`: the remote side reads nothing.
    no_input: bool,
    command: Vec<&'a str>,
}

impl<'a> Arguments<'a> {
    /// Options may also follow the destination.
    fn parse(args: &[&'a str]) -> Result<Self, Text> {
        let (mut parsed, mut words, mut options_ended) = (Self::default(), args.iter().copied(), false);
        while let Some(word) = words.next() {
            match word.strip_prefix('-').filter(|letters| !letters.is_empty() && !options_ended) {
                Some("-") => options_ended = true,
                Some(letters) => parsed.options(letters, &mut words)?,
                None if parsed.host.is_none() => parsed.destination(word),
                None => parsed.command = [word].into_iter().chain(words.by_ref()).collect(),
            }
        }
        Ok(parsed)
    }

    fn options(&mut self, letters: &'a str, words: &mut impl Iterator<Item = &'a str>) -> Result<(), Text> {
        for (at, letter) in letters.char_indices() {
            if UNMODELLED_OPTIONS.contains(letter) {
                return Err(notice(t!(shell_not_modelled, feature = format!("ssh -{letter}"))));
            } else if FLAGS.contains(letter) {
                self.no_input |= letter == 'n';
                continue;
            } else if !VALUE_OPTIONS.contains(letter) {
                return Err(format!("unknown option -- {letter}\n{USAGE}").into());
            }
            let value = Some(&letters[at + 1..]).filter(|rest| !rest.is_empty()).or_else(|| words.next());
            let value = value.ok_or_else(|| format!("option requires an argument -- {letter}\n{USAGE}"))?;
            let (name, setting) = value.split_once(['=', ' ']).unwrap_or_default();
            match (letter, name.to_lowercase().as_str()) {
                ('l', _) => self.user = Some(value),
                ('p', _) => self.port = Some(value),
                ('o', "user") => self.user = Some(setting),
                ('o', "port") => self.port = Some(setting),
                _ => {}
            }
            break;
        }
        Ok(())
    }

    fn destination(&mut self, word: &'a str) {
        let url = word.strip_prefix("ssh://").map(|rest| rest.trim_end_matches('/'));
        let word = url.unwrap_or(word);
        let (user, host) = word.rsplit_once('@').map_or((None, word), |(user, host)| (Some(user), host));
        let (host, port) =
            host.split_once(':').filter(|_| url.is_some()).map_or((host, None), |(host, port)| (host, Some(port)));
        (self.user, self.host, self.port) = (self.user.or(user), Some(host), self.port.or(port));
    }
}

/// Runs `ssh` with these arguments. Without a command, piped input is the script.
pub(in crate::session) fn run(context: &mut Context, args: &[&str], exec: Option<&Exec>) {
    let connected = Arguments::parse(args).and_then(|arguments| Ok((connect(context, &arguments)?, arguments)));
    let home = context.path_from_home(".");
    let is_piped = exec.is_some_and(|exec| exec.stdin.is_some());
    let terminal = context.terminal();
    match connected {
        Err(error) => {
            terminal.fail_with(error);
            terminal.status = FAILURE;
        }
        Ok((host, Arguments { command, .. })) if !command.is_empty() => {
            context.delegate_script(&command.join(" "), Some(context.login_on(host)));
        }
        Ok((_, Arguments { no_input: true, .. })) => {}
        Ok((host, _)) if is_piped => context.delegate_script("bash", Some(context.login_on(host))),
        Ok((host, _)) => {
            if let Some(pid) = terminal.foreground {
                terminal.shell.open_session(pid);
                terminal.shell.environment_of(pid).unset(DOCKER_HOST);
            }
            (terminal.host, terminal.dir) = (host, home);
        }
    }
}

/// The host that `ssh` reaches with these arguments.
pub(super) fn target_host(context: &mut Context, args: &[&str]) -> Result<HostId, Text> {
    connect(context, &Arguments::parse(args)?)
}

fn connect(context: &mut Context, arguments: &Arguments<'_>) -> Result<HostId, Text> {
    let name = arguments.host.ok_or(USAGE)?;
    let port = match arguments.port {
        Some(text) => text.parse().ok().filter(|port| *port > 0).ok_or_else(|| format!("Bad port '{text}'\n"))?,
        None => SSH_PORT,
    };
    let failed = |reason: &str| Err(format!("ssh: connect to host {name} port {port}: {reason}\n").into());
    let leader = if name == LEADER { context.resolve_leader().map_err(notice)? } else { None };
    let host = match leader.map_or_else(|| context.destination(name), Destination::Host) {
        Destination::Host(host) if context.world().host(host).daemon != DaemonState::Off => host,
        Destination::Host(_) | Destination::UnknownAddress => return failed("No route to host"),
        Destination::UnknownName => {
            return Err(format!("ssh: Could not resolve hostname {name}: Name or service not known\n").into());
        }
    };
    if port != SSH_PORT {
        return failed("Connection refused");
    }
    if let Some(user) = arguments.user.filter(|user| *user != USER) {
        context.assume(t!(hosts_user_assumed, user, account = USER));
    }
    Ok(host)
}
