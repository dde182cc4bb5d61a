//! How the container runtime starts a command: its environment, and the errors that prevent the start.

use super::machine::Machine;
use super::programs::ProgramLookup;
use crate::shell::{self, Environment};
use crate::swarm::api::{ExecProblem, ExecRequest};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::official::{PATH, ROOT_DIRECTORIES};

/// How the message begins when the runtime cannot start a command.
pub(crate) const RUNTIME_ERROR: &str = "OCI runtime exec failed";

/// The variables and the working directory that a command starts with.
pub(crate) fn environment(container: &Container, request: &ExecRequest) -> Environment {
    if let Some(state) = &request.shell {
        let mut environment = Environment::new(&state.dir, state.variables.clone());
        environment.status = state.status;
        return environment;
    }
    let dirs = [&request.dir, &container.spec().dir, &container.contents.workdir];
    let dir = dirs.into_iter().find(|dir| !dir.is_empty()).map_or("/", |dir| dir);
    let other_user =
        (!request.user.is_empty()).then(|| container.exec_user(&request.user, &HostFileSystem::default()).ok());
    let home = format!("HOME={}", other_user.flatten().as_ref().unwrap_or(container.user()).home);
    let mut defaults = vec![format!("PATH={PATH}"), format!("HOSTNAME={}", container.hostname()), home];
    if request.tty || container.own().is_some_and(|container_env| container_env.order.tty) {
        defaults.push("TERM=xterm".into());
    }
    let container_env = container.env();
    let pairs = defaults.iter().chain(&container.contents.env).chain(&container_env).chain(&request.env);
    let pairs = pairs.filter_map(|pair| pair.split_once('=')).map(|(key, value)| (key.to_owned(), value.to_owned()));
    Environment::new(&shell::absolute("/", dir), pairs)
}

/// The `PATH` in the [`environment`] of a container's main process.
pub(crate) fn search_path(container: &Container) -> &str {
    let variables = container.contents.env.iter().chain(&container.spec().env);
    variables.rev().find_map(|pair| pair.strip_prefix("PATH=")).unwrap_or(PATH)
}

/// The error if the runtime cannot start a command: the exit status, whether the message goes to stderr, and the
/// message.
pub(super) fn start_error(machine: &mut Machine<'_>, request: &ExecRequest) -> Option<(i32, bool, String)> {
    let cx = &machine.files.cx;
    if let Err(error) = cx.container.exec_user(&request.user, &cx.engine.paths) {
        return Some((126, true, format!("{error}\n")));
    }
    let (name, dir) = (request.command.first().map_or("", String::as_str), &request.dir);
    let top = dir.split('/').nth(1).unwrap_or_default();
    let refuse = |problem: ExecProblem| (problem.status(), problem.of(name).to_string());
    let (status, reason) = if !top.is_empty()
        && !ROOT_DIRECTORIES.contains(&top)
        && !machine.files.is_folder(&shell::absolute("/", dir))
    {
        (127, format!("chdir to cwd (\"{dir}\") set in config.json failed: no such file or directory"))
    } else if name.starts_with('/') && machine.files.is_folder(&shell::absolute("/", name)) {
        refuse(ExecProblem::Directory)
    } else if machine.find(name) == ProgramLookup::Missing {
        refuse(ExecProblem::NotFound)
    } else if name.starts_with('/')
        && machine
            .files
            .file(&shell::absolute("/", name))
            .is_some_and(|file| !machine.user.can_execute(&file) || machine.refuses_to_execute(name))
    {
        refuse(ExecProblem::NotExecutable)
    } else {
        return None;
    };
    Some((status, false, format!("{RUNTIME_ERROR}: exec failed: unable to start container process: {reason}\n")))
}
