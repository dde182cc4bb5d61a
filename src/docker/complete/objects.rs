//! Completion of positional arguments. It is derived from the usage lines of the command table, so new commands need no
//! extra code.

use super::{Completion, CompletionSet};
use crate::docker::table::Command;

/// A kind of object whose names must be looked up on the host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "each is Docker's own noun")]
pub enum Objects {
    Configs,
    Containers,
    /// Stopped containers.
    Ended,
    /// Files on the host; listed without the daemon.
    Files,
    Images,
    Networks,
    Nodes,
    /// Paused containers.
    Paused,
    /// Running containers.
    Running,
    Secrets,
    Services,
    Stacks,
    Volumes,
}

impl Objects {
    /// The command that lists these objects, one `NAME<tab>DESCRIPTION` per line. `None` for files.
    pub fn listing(self) -> Option<&'static str> {
        Some(match self {
            Objects::Configs => r#"docker config ls --format "{{.Name}}\tcreated {{.CreatedAt}}""#,
            Objects::Containers => r#"docker ps -a --format "{{.Names}}\t{{.Image}}, {{.Status}}""#,
            Objects::Ended => {
                r#"docker ps -a -f status=exited -f status=created --format "{{.Names}}\t{{.Image}}, {{.Status}}""#
            }
            Objects::Files => return None,
            Objects::Images => r#"docker images --format "{{.Repository}}:{{.Tag}}\t{{.Size}}""#,
            Objects::Networks => r#"docker network ls --format "{{.Name}}\t{{.Driver}}, {{.Scope}}""#,
            Objects::Nodes => {
                r#"docker node ls --format "{{.Hostname}}\t{{.Status}}, {{.Availability}} {{.ManagerStatus}}""#
            }
            Objects::Paused => r#"docker ps -f status=paused --format "{{.Names}}\t{{.Image}}, {{.Status}}""#,
            Objects::Running => r#"docker ps --format "{{.Names}}\t{{.Image}}, {{.Status}}""#,
            Objects::Secrets => r#"docker secret ls --format "{{.Name}}\tcreated {{.CreatedAt}}""#,
            Objects::Services => r#"docker service ls --format "{{.Name}}\t{{.Image}}, {{.Replicas}}""#,
            Objects::Stacks => r#"docker stack ls --format "{{.Name}}\t{{.Services}} services""#,
            Objects::Volumes => r#"docker volume ls --format "{{.Name}}\t{{.Driver}}""#,
        })
    }
}

/// The completions for the positional argument with index `index`.
pub(super) fn argument(command: &Command, index: usize) -> CompletionSet {
    let usage = command.usage.trim_start_matches("[OPTIONS]").trim_start();
    let tokens: Vec<&str> = usage.split(' ').filter(|token| !token.is_empty()).collect();
    let repeated = tokens.last().filter(|token| token.contains("..."));
    let Some(token) = tokens.get(index).or(repeated) else { return CompletionSet::default() };
    let verb = command.path.rsplit(' ').next().unwrap_or_default();
    let mut completions = CompletionSet::default();
    for word in token.trim_matches(['[', ']', '(', ')']).split('|') {
        let word = word.trim_end_matches([']', '.']);
        match word {
            // `create` takes a new name.
            "CONFIG" | "SECRET" | "NETWORK" | "VOLUME" if verb == "create" => {}
            "CONFIG" => completions.objects.push(Objects::Configs),
            "CONTAINER" => completions.objects.push(containers(verb)),
            "IMAGE" | "REPOSITORY[:TAG" | "SOURCE_IMAGE[:TAG" | "NAME[:TAG" => {
                completions.objects.push(Objects::Images)
            }
            "NETWORK" => completions.objects.push(Objects::Networks),
            "NODE" => completions.objects.push(Objects::Nodes),
            "SECRET" => completions.objects.push(Objects::Secrets),
            "SERVICE" if !command.path.starts_with("compose") => completions.objects.push(Objects::Services),
            "SERVICE=REPLICAS" => {
                completions.objects.push(Objects::Services);
                completions.behind = "=";
            }
            "STACK" => completions.objects.push(Objects::Stacks),
            "VOLUME" => completions.objects.push(Objects::Volumes),
            // `docker inspect` accepts any kind of object.
            "ID" => completions.objects.extend([
                Objects::Containers,
                Objects::Networks,
                Objects::Nodes,
                Objects::Services,
                Objects::Volumes,
            ]),
            "COMMAND" if verb == "exec" => completions
                .words
                .extend(PROGRAMS.iter().map(|(word, description)| Completion::new(*word, *description))),
            "file" => completions.objects.push(Objects::Files),
            "-" => completions.words.push(Completion::new("-", "Read from standard input")),
            "self" => completions.words.push(Completion::new("self", "This node")),
            "manager" => completions.words.push(Completion::new("manager", "The token for managers")),
            "worker" => completions.words.push(Completion::new("worker", "The token for workers")),
            _ => {}
        }
    }
    completions
}

/// The containers that a command applies to.
fn containers(verb: &str) -> Objects {
    match verb {
        "attach" | "exec" | "kill" | "pause" | "port" | "stop" | "top" | "wait" => Objects::Running,
        "start" => Objects::Ended,
        "unpause" => Objects::Paused,
        _ => Objects::Containers,
    }
}

/// Suggested programs for `docker exec`.
const PROGRAMS: &[(&str, &str)] = &[
    ("cat", "Print a file, such as /run/secrets/NAME"),
    ("env", "Print environment variables"),
    ("hostname", "Print the hostname"),
    ("ip", "Show IP addresses: ip addr"),
    ("nslookup", "Look up a name in the embedded DNS server"),
    ("ping", "Check whether another container is reachable"),
    ("ps", "List processes"),
    ("sh", "Open a shell (with -it)"),
    ("wget", "Send an HTTP request: wget -O- http://NAME"),
];
