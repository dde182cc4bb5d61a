//! Decides whether a service fails because of something that the drill cannot know, and so needs a stand-in.
//!
//! A stand-in hides the failure, so it requires positive evidence from the container. Without any, the failure is an
//! error.
//!
//! For example, nothing stands in for another service's closed port, for a command that exits by itself, or for a
//! health check that fails whatever the application does.

use super::clients::{addresses, probed_port};
use super::data::{is_config, last_name};
use super::stack::{Service, Stack};
use crate::i18n::{MessageId, Text, id};
use crate::swarm::api::Mount;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::engine::{ContainerState, Gap};
use crate::swarm::daemon::exec::{Role, is_standard_utility};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::{Container, program};
use crate::swarm::requests::NOTICE;
use crate::swarm::world::World;
use std::net::Ipv4Addr;

/// Standard utilities that run another program, which the simulator does not start.
const LAUNCHERS: &str =
    "chroot flock gosu ionice nice nohup nsenter runuser setpriv setsid stdbuf su su-exec taskset unshare";
/// Programs with which a health check looks at files and processes.
const INSPECTORS: &str = "cat find grep head ls pgrep pidof ps stat tail test";
/// Errors that do not depend on anything outside the stack, unless they name an unknown file.
const DEFINITE_ERRORS: [&str; 6] =
    ["permission denied", "not permitted", "read-only file system", "not found", "syntax error", "parameter n"];

/// The part of a service that is replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Part {
    /// The image and the command, by a generic server.
    Program,
    /// The test of the health check, by one that passes.
    HealthCheck,
}

#[derive(Clone, Debug)]
pub(super) struct StandIn {
    pub service: String,
    pub part: Part,
    /// Completes "because ...".
    pub reason: String,
}

/// The stand-in that a service needs, given its containers after the deployment.
pub(super) fn diagnose(stack: &Stack, service: &Service, converged: bool, world: &World) -> Option<StandIn> {
    let all = world.hosts().iter().flat_map(|host| host.engine.containers.values());
    let mut containers = all.filter(|it| it.task().is_some_and(|task| *task.service_name == service.spec.name));
    let (part, reason) = containers.find_map(|container| {
        let case = Case { stack, service, container };
        let program = case.program(converged).map(|reason| (Part::Program, reason));
        program.or_else(|| Some((Part::HealthCheck, case.health_check().filter(|_| !converged)?)))
    })?;
    Some(StandIn { service: service.name.clone(), part, reason })
}

fn has_word(text: &str, list: &str) -> bool {
    addresses(text).any(|(word, _)| list.split(' ').any(|listed| listed == word))
}

/// Whether a text has the placeholder of a confidential value, or of an external secret or config.
pub(super) fn is_placeholder(text: &str) -> bool {
    text.contains("placeholder") || crate::confidential::has_placeholder(text)
}

/// Whether a script ends with a statement that fails whatever came before it.
fn ends_in_failure(command: &str) -> bool {
    let script = command.trim_end_matches([' ', '\n', ';', '\'', '"']);
    let last = script.rsplit([';', '\n', '\'', '"']).next().unwrap_or_default();
    let last = last.rsplit("&&").next().filter(|_| !last.contains("||")).unwrap_or_default();
    match last.split_whitespace().collect::<Vec<_>>()[..] {
        [.., "false"] => true,
        ["exit", status] => status.parse::<u8>().is_ok_and(|status| status != 0),
        _ => false,
    }
}

struct Case<'a> {
    stack: &'a Stack,
    service: &'a Service,
    container: &'a Container,
}

impl Case<'_> {
    fn gaps(&self, role: Role) -> impl Iterator<Item = &Gap> {
        self.container.runtime.gaps.iter().filter(move |(met_by, _)| *met_by == role).map(|(_, gap)| gap)
    }

    /// The values of one argument in the assumptions of one kind.
    fn assumed(&self, role: Role, message: MessageId, argument: &str) -> Vec<String> {
        let value = |gap: &Gap| match gap {
            Gap::Assumed(Text::Message(id, arguments)) if *id == message => {
                arguments.iter().find(|(name, _)| *name == argument).map(|(_, value)| value.to_string())
            }
            _ => None,
        };
        self.gaps(role).filter_map(value).collect()
    }

    /// The programs that the main command called, and that were assumed to succeed at once.
    fn skipped(&self) -> Vec<String> {
        self.assumed(Role::Main, id::container_success_assumed, "program")
    }

    fn skipped_application(&self) -> Option<String> {
        self.skipped().into_iter().find(|it| !is_standard_utility(it) && !self.container.contents.programs.contains(it))
    }

    /// Whether a command or an error refers to a mount whose content is unknown.
    fn names_unknown_file(&self, text: &str) -> bool {
        let workdir =
            [&self.container.spec().dir, &self.container.contents.workdir].into_iter().find(|it| !it.is_empty());
        // Standard folders of the host, such as /proc, are empty here.
        let is_host_folder = |it: &&Mount| it.kind == "bind" && HostFileSystem::default().has_folder(&it.source);
        let host_folders = self.container.spec().mounts.iter().filter(is_host_folder).map(|mount| &mount.target);
        self.service.unknown_paths.iter().chain(host_folders).any(|path| {
            text.contains(path.as_str())
                || (is_config(path, &self.container.contents) && has_word(text, last_name(path)))
                || (workdir.is_some_and(|dir| is_within(dir, path)) && (text.contains("./") || text.contains(".sh")))
        })
    }

    fn is_in_stack(&self, name: &str) -> bool {
        self.stack.services.iter().any(|service| service.is_called(name))
    }

    /// Why a name that is not of this stack may resolve on a real swarm.
    fn unknown_name(&self, name: &str) -> Option<String> {
        if is_placeholder(name) {
            return Some("it connects to an address from a confidential value".into());
        }
        (name.trim_start_matches("tasks.").contains('.') || self.service.joins_external_network)
            .then(|| format!("it needs {name}, which is outside the stack"))
    }

    /// Why a command cannot reach a host here, although it may on a real swarm.
    fn unknown_host(&self, role: Role, command: &str) -> Option<String> {
        // A name of this stack is unresolved for a while at every start.
        let unresolved = self.gaps(role).find_map(|gap| match gap {
            Gap::Unresolved(name) if !self.is_in_stack(name) => Some(name),
            _ => None,
        });
        if let Some(name) = unresolved {
            return self.unknown_name(name);
        }
        let is_remote = |word: &str| word.parse::<Ipv4Addr>().is_ok_and(|it| !it.is_loopback() && !it.is_unspecified());
        let has_extra_hosts = !self.container.spec().hosts.is_empty() && has_word(command, "curl nc ping wget");
        (has_extra_hosts || addresses(command).any(|(word, _)| is_remote(word)))
            .then(|| "it needs a host outside the stack".into())
    }

    /// A launcher that was skipped, unless the program that it should start is known to be missing.
    fn skipped_launcher(&self, command: &str) -> Option<String> {
        let launcher = self.skipped().into_iter().find(|program| has_word(program, LAUNCHERS))?;
        let arguments = command.rsplit_once(&format!("{launcher} ")).map_or("", |(_, rest)| rest);
        let path = arguments.split([' ', '\'', '"']).find(|word| word.starts_with('/'));
        let is_missing = path.is_some_and(|path| {
            self.container.contents.has_program(path) == Some(false) && self.container.mount_at(path).is_none()
        });
        // These take another path first.
        (!is_missing || matches!(launcher.as_str(), "chroot" | "flock")).then_some(launcher)
    }

    /// Whether nginx rejects a line of a mounted file that the drill has read, and not for lack of another file.
    fn is_in_read_file(&self, error: &str) -> bool {
        let Some((problem, position)) = error.rsplit_once(" in ") else { return false };
        !self.names_unknown_file(problem) && self.service.read_mounts.iter().any(|mount| is_within(position, mount))
    }

    /// Why nginx rejects its configuration here, but may accept it on a real swarm.
    fn rejected_configuration(&self, error: &str) -> Option<String> {
        match error.split_once("host not found in ").and_then(|(_, rest)| rest.split('"').nth(1)) {
            Some(address) => {
                let name = address.split(':').next().filter(|name| !self.is_in_stack(name))?;
                self.unknown_name(name)
            }
            None => ((self.names_unknown_file(error) && !self.is_in_read_file(error)) || is_placeholder(error))
                .then(|| "it runs with files whose content is unknown".into()),
        }
    }

    fn program(&self, converged: bool) -> Option<String> {
        let Self { service, container, .. } = self;
        let command = container.program.words.join(" ");
        let unknown_file = || "it runs with files whose content is unknown".to_owned();
        if let Some(error) = &container.error {
            return self.names_unknown_file(&error.message).then(unknown_file);
        }
        if let Some((_, error)) = container.last_output.iter().find(|(_, line)| line.starts_with("nginx: [emerg]")) {
            return self.rejected_configuration(error);
        }
        if container.runtime.refusal.is_some() && container.last_output.iter().any(|(_, line)| is_placeholder(line)) {
            return Some("it reads a file whose name the drill has replaced with a placeholder".into());
        }
        if container.program.own || container.oom_killed || !container.script || ends_in_failure(&command) {
            return None;
        }
        let code = match container.state {
            ContainerState::Exited { code, .. } => code,
            // A script that is still running may be waiting to start its server.
            _ if !converged || service.has_clients() => {
                return self.unknown_host(Role::Main, &command).filter(|_| container.runs());
            }
            _ => return None,
        };
        if code == 0 {
            let launcher = self.skipped_launcher(&command);
            let program = launcher.or_else(|| self.skipped_application().filter(|_| !converged || service.has_port()));
            let reason = program.map(|program| format!("`{program}` is not simulated"));
            return reason.filter(|_| !converged || !(service.is_job() || service.role.setup));
        }
        let error = container.last_output.iter().rfind(|(stderr, text)| *stderr && !text.starts_with(NOTICE));
        let error = error.map_or("", |(_, text)| text);
        let lowercase = error.to_lowercase();
        if lowercase.contains("permission denied") || lowercase.contains("not permitted") {
            let is_preexisting = |path: &&String| service.data.iter().all(|it| it.target != **path || it.preexisting);
            let mut paths = service.unknown_paths.iter().filter(is_preexisting);
            return paths.any(|path| error.contains(path.as_str())).then(|| "the owner of its mount is unknown".into());
        }
        if is_placeholder(error) {
            return Some("it uses a value that the drill has replaced with a placeholder".into());
        }
        if !lowercase.contains("read-only") && self.names_unknown_file(error) {
            return Some(unknown_file());
        }
        let lacks_variable = container.contents.requires_error.contains(error.trim()) && !error.trim().is_empty();
        if lacks_variable || DEFINITE_ERRORS.iter().any(|definite| lowercase.contains(definite)) {
            return None;
        }
        let is_unsupported =
            container.last_output.iter().any(|(_, text)| text.starts_with(NOTICE) && text.contains("not modelled"));
        // Every mounted file whose content is unknown is a folder here.
        let is_pathless = error.is_empty() || lowercase.ends_with("is a directory");
        let misses_output = lowercase.contains("no such file").then(|| self.skipped_application()).flatten();
        self.unknown_host(Role::Main, &command)
            .or_else(|| (is_pathless && self.names_unknown_file(&command)).then(unknown_file))
            .or_else(|| misses_output.map(|program| format!("`{program}` is not simulated")))
            .or_else(|| is_unsupported.then(|| "its script uses a feature that is not simulated".into()))
    }

    fn health_check(&self) -> Option<String> {
        let Self { service, container, .. } = self;
        let (health, image, contents) = (container.health.as_ref()?, &container.behaviour, &container.contents);
        let (code, output) = health.output_of(health.log().last().filter(|probe| !probe.good)?);
        let test = &health.check().test;
        let (command, output) = (test.join(" "), output.to_lowercase());
        let is_described = image.never_healthy || image.never_ready || image.unhealthy_after.is_some();
        if is_described || program::test(test).is_some() || ends_in_failure(&command) {
            return None;
        }
        if output.contains("wrongpass") {
            return Some("it uses a password that the drill may have replaced with a placeholder".into());
        }
        let lacks_file = output.contains("404") || (output.contains("no such file") && !output.contains("exec"));
        let is_definite = matches!(code, 126 | 127)
            || (DEFINITE_ERRORS.iter().any(|definite| output.contains(definite)) && !lacks_file);
        if self.names_unknown_file(if is_definite { &output } else { &command }) {
            return Some("it uses files whose content is unknown".into());
        }
        if is_definite {
            return None;
        }
        if let Some(reason) = self.unknown_host(Role::HealthCheck, &command) {
            return Some(reason);
        }
        if let Some(port) = probed_port(test) {
            let is_open = container.server_ports().contains(&port);
            let matters = |path: &String| is_config(path, contents) || (is_open && !contents.site.is_empty());
            return (container.program.own && service.unknown_paths.iter().any(matters))
                .then(|| "it depends on mounted files whose content is unknown".into());
        }
        // A client such as pg_isready may use a port from the server's configuration.
        let is_own_client = addresses(&command).any(|(word, _)| contents.programs.iter().any(|it| it == word))
            && !addresses(&command).any(|(word, _)| self.is_in_stack(word) && !service.is_called(word));
        if is_own_client && container.program.own && service.unknown_paths.iter().any(|it| is_config(it, contents)) {
            return Some("it depends on mounted files whose content is unknown".into());
        }
        let runs_application = (container.program.own
            && (contents.name.is_empty() || container.runtime.assumed_server))
            || self.skipped_application().is_some();
        let is_written_by_server = container.program.own
            && ([".pid", ".sock"].iter().any(|extension| command.contains(extension))
                || contents.volumes.iter().any(|folder| command.contains(folder.as_str()))
                || !self.assumed(Role::HealthCheck, id::container_file_assumed_missing, "path").is_empty());
        let inspects = has_word(&command, INSPECTORS) || command.contains("[ ");
        (inspects && !has_word(&command, "curl nc wget") && (runs_application || is_written_by_server))
            .then(|| "it tests something that the application would create".into())
    }
}
