//! How the container runtime starts a command: its environment, and the errors that prevent the start.

use super::machine::Machine;
use super::programs::ProgramLookup;
use crate::shell::{self, Environment};
use crate::swarm::api::ExecRequest;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::official::{PATH, ROOT_DIRECTORIES};
use crate::swarm::daemon::program::not_found;

/// Users that every base image has.
const USERS: &str =
    "adm backup bin daemon ftp games guest lp mail man news nobody ntp operator root sync sys uucp www-data";

/// The user that a command runs as; empty for root.
pub(super) fn user<'a>(container: &'a Container, request: &'a ExecRequest) -> &'a str {
    let candidates = [&request.user, &container.spec().user, &container.contents.user];
    candidates.into_iter().find(|user| !user.is_empty()).map_or("", |user| user)
}

/// The variables and the working directory that a command starts with.
pub(crate) fn environment(container: &Container, request: &ExecRequest) -> Environment {
    if let Some(state) = &request.shell {
        let mut environment = Environment::new(&state.dir, state.variables.clone());
        environment.status = state.status;
        return environment;
    }
    let dirs = [&request.dir, &container.spec().dir, &container.contents.workdir];
    let dir = dirs.into_iter().find(|dir| !dir.is_empty()).map_or("/", |dir| dir);
    let mut defaults = vec![format!("PATH={PATH}"), format!("HOSTNAME={}", container.hostname()), "HOME=/root".into()];
    if request.tty || container.own().is_some_and(|container_env| container_env.order.tty) {
        defaults.push("TERM=xterm".into());
    }
    let container_env = container.env();
    let pairs = defaults.iter().chain(&container.contents.env).chain(&container_env).chain(&request.env);
    let pairs = pairs.filter_map(|pair| pair.split_once('=')).map(|(key, value)| (key.to_owned(), value.to_owned()));
    Environment::new(&shell::absolute("/", dir), pairs)
}

/// The error if the runtime cannot start a command: the exit status, whether the message goes to stderr, and the
/// message.
pub(super) fn start_error(machine: &Machine<'_>, request: &ExecRequest) -> Option<(i32, bool, String)> {
    let contents = &machine.files.cx.container.contents;
    let user = request.user.split(':').next().unwrap_or_default();
    let is_standard_user =
        user.is_empty() || user.parse::<u32>().is_ok() || USERS.split(' ').any(|standard| standard == user);
    if !(is_standard_user
        || contents.built
        || contents.name.is_empty()
        || contents.name.contains(user)
        || contents.user == user)
    {
        return Some((126, true, format!("unable to find user {user}: no matching entries in passwd file\n")));
    }
    let (name, dir) = (request.command.first().map_or("", String::as_str), &request.dir);
    let top = dir.split('/').nth(1).unwrap_or_default();
    let reason = if !top.is_empty()
        && !ROOT_DIRECTORIES.contains(&top)
        && !machine.files.is_folder(&shell::absolute("/", dir))
    {
        format!("chdir to cwd (\"{dir}\") set in config.json failed: no such file or directory")
    } else if machine.find(name) == ProgramLookup::Missing {
        not_found(name)
    } else {
        return None;
    };
    Some((127, false, format!("OCI runtime exec failed: exec failed: unable to start container process: {reason}\n")))
}
