//! Classifies lines as read-only or mutating, which decides what may run in the past and what a lesson counts as a query.
//!
//! The check is syntactic and conservative: an unrecognised command is mutating. Waiting is read-only.

use crate::session::shell::{FILTERS, LabCommand, NETWORK_CLIENTS, lab_command, parse_script};
use crate::shell::syntax::{Command, Kind, List, Mode, Redirect};

/// Shell built-ins that do not modify the world.
const BUILTINS: &[&str] = &[
    "true", "false", ":", "clear", "hostname", "date", "pwd", "ls", "sleep", "exit", "test", "[", "[[", "read",
    "break", "continue", "cd", "env", "printenv", "whoami",
];

/// Top-level docker commands that count as read-only with any arguments.
const READ_ONLY_COMMANDS: &[&str] = &[
    "ps", "logs", "info", "version", "inspect", "images", "search", "top", "port", "stats", "events", "history",
    "diff", "exec", "wait",
];

/// Docker's management commands. Their read-only subcommands are in `READ_ONLY_SUBCOMMANDS`.
const MANAGEMENT_COMMANDS: &[&str] =
    &["service", "node", "stack", "container", "network", "volume", "config", "secret", "image", "context", "system"];
const READ_ONLY_SUBCOMMANDS: &[&str] = &[
    "ls", "list", "ps", "inspect", "logs", "services", "config", "top", "stats", "port", "history", "df", "info",
    "events", "exec", "wait",
];

/// Whether a script leaves the world unchanged, apart from letting time pass.
pub(super) fn is_read_only_script(list: &List) -> bool {
    only_reads(list, is_read_only_program)
}

/// Also accepts a query over `ssh`. Lessons count that as a change, and stored grades depend on their count.
pub(in crate::session) fn may_run_in_past(list: &List) -> bool {
    only_reads(list, |words| is_read_only_program(words) || is_remote_query(words))
}

fn is_remote_query(words: &[Option<&str>]) -> bool {
    let [Some("ssh"), host, command @ ..] = words else { return false };
    let Some(command) = command.iter().copied().collect::<Option<Vec<_>>>() else { return false };
    let has_option = host.is_some_and(|word| word.starts_with('-'));
    !has_option && !command.is_empty() && parse_script(&command.join(" ")).is_ok_and(|list| is_read_only_script(&list))
}

fn only_reads(list: &List, is_query: fn(&[Option<&str>]) -> bool) -> bool {
    list.commands().into_iter().all(|command| {
        let in_redirects = command.redirects.iter().flat_map(|redirect| redirect.target.substitutions());
        let is_read_only = match command.kind {
            Kind::Raw => lab_command(command).is_some_and(|command| command.is_read_only()),
            Kind::Arithmetic => false,
            _ => is_query(&command.literal_words()),
        };
        is_read_only
            && !command.redirects.iter().any(writes_file)
            && command.substitutions().into_iter().chain(in_redirects).all(|inner| only_reads(inner, is_query))
    })
}

/// Whether a line leaves the world unchanged, apart from letting time pass. A line with a syntax error counts as
/// read-only.
pub fn is_read_only_line(text: &str) -> bool {
    parse_script(text).map_or(true, |list| is_read_only_script(&list))
}

/// Whether a line only looks or waits. Unlike [`is_read_only_line`], it sends no request and leaves its shell as it is.
pub(in crate::session) fn is_query_line(text: &str) -> bool {
    parse_script(text).is_ok_and(|list| !list.items.is_empty() && may_run_in_past(&list) && only_looks(&list))
}

fn only_looks(list: &List) -> bool {
    list.commands().into_iter().all(|command| {
        let looks = match (lab_command(command), &command.literal_words()[..]) {
            (
                Some(
                    LabCommand::On { .. }
                    | LabCommand::Ssh(_)
                    | LabCommand::Open { .. }
                    | LabCommand::Load(_)
                    | LabCommand::Note { .. },
                ),
                _,
            ) => false,
            (Some(_), _) => true,
            (None, [] | [Some("cd" | "exit" | "read"), ..]) => false,
            (None, words) => !words.iter().flatten().any(|word| *word == "exec" || NETWORK_CLIENTS.contains(word)),
        };
        looks && command.substitutions().into_iter().all(only_looks)
    })
}

/// Whether a line is valid and starts with a lab command, docker, or a read-only program.
pub fn is_known_line(text: &str) -> bool {
    let known = |command: &Command| match command.name() {
        Some("docker" | "sudo" | "why" | "watch" | "autoscale" | "queue") => true,
        Some(name) => [FILTERS, BUILTINS, NETWORK_CLIENTS].iter().any(|known| known.contains(&name)),
        None => !matches!(command.kind, Kind::Simple | Kind::Arithmetic),
    };
    parse_script(text).is_ok_and(|list| list.top_level().next().is_some_and(known))
}

/// Whether a line has a `wait` or a `sleep`.
pub(crate) fn lets_time_pass(text: &str) -> bool {
    parse_script(text).unwrap_or_default().commands().into_iter().any(|command| {
        matches!(lab_command(command), Some(LabCommand::Wait(_) | LabCommand::WaitUntil { .. }))
            || command.name() == Some("sleep")
    })
}

/// Whether a script or a file may run `why` or `journalctl`. It then needs the trace, to give the same result in every run.
pub(crate) fn may_read_trace(text: &str) -> bool {
    text.split(|c: char| !c.is_alphanumeric()).any(|word| matches!(word, "why" | "journalctl"))
}

fn writes_file(redirect: &Redirect) -> bool {
    match (redirect.mode, redirect.target.literal()) {
        (Mode::Read | Mode::Here, _) | (_, Some("/dev/null")) => false,
        (Mode::Duplicate, Some(target)) => target != "-" && target.parse::<u8>().is_err(),
        _ => true,
    }
}

/// Whether a simple command is read-only. `words` has `None` for each word that needs expansion.
pub(crate) fn is_read_only_program(words: &[Option<&str>]) -> bool {
    if words.is_empty() {
        return true;
    }
    let words = &words[words.iter().take_while(|word| **word == Some("sudo")).count().min(words.len() - 1)..];
    match words[0] {
        Some("docker") => docker_is_read_only(&words[1..]),
        Some("watch") => {
            let rest = words[1..].iter().position(|word| *word == Some("docker"));
            rest.is_some_and(|at| docker_is_read_only(&words[at + 2..]))
        }
        Some("vagrant") => words.get(1) == Some(&Some("status")),
        Some("tee") => false,
        Some("sed") if words.iter().any(|word| word.is_some_and(|word| word.starts_with("-i"))) => false,
        Some("docker-machine") => {
            matches!(words.get(1), Some(Some("ls" | "ip" | "url" | "status" | "active" | "env")))
        }
        Some("why" | "jq" | "journalctl") => true,
        Some("docker-compose") => docker_is_read_only(&[&[Some("compose")], &words[1..]].concat()),
        Some("queue") => words.len() == 1,
        Some("autoscale") => words.len() <= 2 && !words.contains(&None),
        Some(name) => [FILTERS, BUILTINS, NETWORK_CLIENTS].iter().any(|names| names.contains(&name)),
        None => false,
    }
}

fn docker_is_read_only(words: &[Option<&str>]) -> bool {
    if words.iter().any(|word| matches!(word, Some("--help"))) {
        return true;
    }
    match words {
        [] | [Some("--version" | "-v" | "help"), ..] => true,
        [Some("swarm"), Some("join-token" | "unlock-key"), rest @ ..] => {
            rest.iter().all(|word| matches!(word, Some("manager" | "worker" | "-q" | "--quiet")))
        }
        [Some("compose"), Some("config" | "ps"), ..] => true,
        [Some("swarm"), Some("ca"), rest @ ..] => rest.is_empty(),
        [Some(group), Some(command), ..] if MANAGEMENT_COMMANDS.contains(group) => {
            READ_ONLY_SUBCOMMANDS.contains(command)
        }
        [Some(top), ..] => READ_ONLY_COMMANDS.contains(top) || (words.len() == 1 && MANAGEMENT_COMMANDS.contains(top)),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_only(line: &str) -> bool {
        is_read_only_script(&parse_script(line).expect("the line parses"))
    }

    #[test]
    fn queries_and_waits_are_read_only() {
        for line in [
            "docker service ls",
            "docker service ps web | grep -c Running",
            "docker ps -q && docker node inspect $(docker node ls -q)",
            "wait 30s; docker node ls; why web.1",
            "on w1; look raft",
            "docker swarm join-token worker",
            "docker service create --help",
            "sudo docker ps; docker-machine ls",
            "X=$(docker service ps -q web); echo $X",
            "for i in 1 2; do docker service ls 2>/dev/null; done",
            "watch -n 1 docker service ls",
        ] {
            assert!(read_only(line), "{line}");
        }
    }

    #[test]
    fn faults_updates_and_file_writes_are_mutating() {
        for line in [
            "docker service create nginx",
            "docker rm -f $(docker ps -q)",
            "docker ps > f",
            "echo $(docker service rm web)",
            "kill m1",
            "disk m1 $state",
            "for s in $(docker service rm web); do echo $s; done",
            "docker swarm join-token --rotate worker",
            "docker $X ls",
            "while true; do kill w1; done",
            "docker ps | tee f",
            "sed -i s/a/b/ f",
            "docker service ls; put a as b",
            "nonsense",
        ] {
            assert!(!read_only(line), "{line}");
        }
    }
}
