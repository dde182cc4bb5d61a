//! Classifies lines as read-only or mutating, which decides what may run in the past and what `undo` reverts.
//!
//! The check is syntactic and conservative: an unrecognised command is mutating. Waiting is read-only.

use super::shell::expand::substitutions;
use super::shell::filter::FILTERS;
use super::shell::{ASKERS, Command, Dialect, List, RedirectKind, SimpleCommand, Verb, parse};

/// Shell built-ins that do not modify the world.
const BUILTINS: &[&str] = &[
    "true", "false", ":", "clear", "hostname", "date", "pwd", "ls", "sleep", "exit", "test", "[", "[[", "read",
    "break", "continue", "cd", "env", "printenv", "whoami",
];

/// Top-level docker commands that count as read-only with any arguments.
const TOP: &[&str] = &[
    "ps", "logs", "info", "version", "inspect", "images", "search", "top", "port", "stats", "events", "history",
    "diff", "exec", "wait",
];

/// Docker's management commands. Their read-only subcommands are in `READERS`.
const GROUPS: &[&str] =
    &["service", "node", "stack", "container", "network", "volume", "config", "secret", "image", "context", "system"];
const READERS: &[&str] = &[
    "ls", "list", "ps", "inspect", "logs", "services", "config", "top", "stats", "port", "history", "df", "info",
    "events", "exec", "wait",
];

/// Whether these lines leave the world unchanged, apart from advancing time.
pub fn is_reading(list: &List) -> bool {
    list.commands().into_iter().all(|command| match command {
        Command::Simple(command) => simple(command),
        // `commands` also yields the nested commands, so only the head is checked here.
        Command::Compound(compound) => simple(&SimpleCommand { words: Vec::new(), ..compound.head.clone() }),
        Command::Verb(command) => verb(&command.verb),
    })
}

/// Like [`is_reading`], for source text. A line with a syntax error does not run, so it is read-only.
pub fn is_reading_line(text: &str) -> bool {
    parse(text, Dialect::Lab).map_or(true, |list| is_reading(&list))
}

/// Whether a line parses and starts with a known command: a lab command, docker or a read-only program.
pub fn is_known_line(text: &str) -> bool {
    let known = |command: &Command| match command {
        Command::Simple(command) => match command.words.first().and_then(|word| word.literal()) {
            Some("docker" | "sudo" | "why" | "watch") => true,
            Some(name) => [FILTERS, BUILTINS, ASKERS].iter().any(|known| known.contains(&name)),
            None => false,
        },
        _ => true,
    };
    let list = parse(text, Dialect::Lab).ok();
    list.is_some_and(|list| list.commands().first().is_some_and(|first| known(first)))
}

/// Whether these lines contain only faults and timeline commands. Those complete at once, so they need not wait for a
/// running command.
pub fn is_sudden(text: &str) -> bool {
    let sudden = |command: &Command| match command {
        Command::Verb(command) => {
            let own = matches!(
                command.verb,
                Verb::Mark { .. } | Verb::Note { .. } | Verb::Save { .. } | Verb::Undo | Verb::Fork | Verb::Seek { .. }
            );
            own || !verb(&command.verb)
        }
        _ => false,
    };
    parse(text, Dialect::Lab).is_ok_and(|list| list.commands().into_iter().all(sudden))
}

fn verb(verb: &Verb) -> bool {
    matches!(
        verb,
        Verb::On { .. }
            | Verb::Wait(_)
            | Verb::WaitUntil { .. }
            | Verb::Open { .. }
            | Verb::Load { .. }
            | Verb::Hosts
            | Verb::Look { .. }
            | Verb::Why { .. }
            | Verb::Mark { .. }
            | Verb::Note { .. }
            | Verb::Save { .. }
            | Verb::Help { .. }
            | Verb::Undo
            | Verb::Fork
            | Verb::Seek { .. }
    )
}

fn simple(command: &SimpleCommand) -> bool {
    let writes = command.redirects.iter().any(|redirect| match &redirect.kind {
        RedirectKind::Out(file)
        | RedirectKind::Append(file)
        | RedirectKind::Err(file)
        | RedirectKind::ErrAppend(file)
        | RedirectKind::Both(file) => file.literal() != Some("/dev/null"),
        _ => false,
    });
    if writes || !substitutions(command).iter().all(|list| is_reading(list)) {
        return false;
    }
    if command.words.is_empty() {
        return true;
    }
    let words: Vec<Option<&str>> = command.words.iter().map(|word| word.literal()).collect();
    let words = &words[words.iter().take_while(|word| **word == Some("sudo")).count().min(words.len() - 1)..];
    match words[0] {
        Some("docker") => docker(&words[1..]),
        Some("watch") => {
            let rest = words[1..].iter().position(|word| *word == Some("docker"));
            rest.is_some_and(|at| docker(&words[at + 2..]))
        }
        Some("tee") => false,
        Some("sed") if words.iter().any(|word| word.is_some_and(|word| word.starts_with("-i"))) => false,
        Some("docker-machine") => {
            matches!(words.get(1), Some(Some("ls" | "ip" | "url" | "status" | "active" | "env")))
        }
        Some("why") => true,
        Some(name) => [FILTERS, BUILTINS, ASKERS].iter().any(|known| known.contains(&name)),
        None => false,
    }
}

fn docker(words: &[Option<&str>]) -> bool {
    if words.iter().any(|word| matches!(word, Some("--help"))) {
        return true;
    }
    match words {
        [] | [Some("--version" | "-v" | "help"), ..] => true,
        [Some("swarm"), Some("join-token" | "unlock-key"), rest @ ..] => {
            rest.iter().all(|word| matches!(word, Some("manager" | "worker" | "-q" | "--quiet")))
        }
        [Some("swarm"), Some("ca"), rest @ ..] => rest.is_empty(),
        [Some(group), Some(command), ..] if GROUPS.contains(group) => READERS.contains(command),
        [Some(top), ..] => TOP.contains(top) || (words.len() == 1 && GROUPS.contains(top)),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::super::shell::{Dialect, parse};
    use super::*;

    fn reading(line: &str) -> bool {
        is_reading(&parse(line, Dialect::Lab).expect("the line parses"))
    }

    #[test]
    fn looking_and_waiting_read() {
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
            assert!(reading(line), "{line}");
        }
    }

    #[test]
    fn faults_orders_and_files_change() {
        for line in [
            "docker service create nginx",
            "docker rm -f $(docker ps -q)",
            "docker ps > f",
            "echo $(docker service rm web)",
            "kill m1",
            "docker swarm join-token --rotate worker",
            "docker $X ls",
            "while true; do kill w1; done",
            "docker ps | tee f",
            "sed -i s/a/b/ f",
            "docker service ls; put a as b",
            "nonsense",
        ] {
            assert!(!reading(line), "{line}");
        }
    }
}
