//! What to type instead of an unknown command: the nearest name, or the lab's word for the same thing.
//!
//! A suggestion is not part of a command's output, so scripts, checks and recordings never see it.

use super::complete;
use super::hint::{NOT_SIMULATED, candidates, not_simulated_hint};
use super::mistakes::copying_hint;
use crate::i18n::{Text, t};
use crate::observe::nearest;
use crate::session::shell::{may_define, parse_script, verb};
use crate::session::{EDITORS, Input, Session, TerminalId, host_programs};
use std::sync::LazyLock;

/// The exit status of a command that was not found.
const NOT_FOUND: i32 = 127;

const EXIT_WORDS: [&str; 4] = ["quit", "q", ":q", "bye"];
const REWIND_WORDS: [&str; 3] = ["rewind", "back", "reset"];
const DOCKER_GROUPS: [&str; 8] = ["service", "node", "stack", "swarm", "network", "volume", "secret", "config"];

/// A likely guess, the command for it, and the placeholder that the guess's arguments replace.
const SYNONYMS: [(&str, &str, &str); 20] = [
    ("start", "boot HOST", "HOST"),
    ("revive", "boot HOST", "HOST"),
    ("restart", "stop HOST; wait 30s; boot HOST", "HOST"),
    ("isolate", "partition HOST | OTHERS", "HOST"),
    ("disconnect", "partition HOST | OTHERS", "HOST"),
    ("status", "why", ""),
    ("redo", "seek BRANCH", "BRANCH"),
    ("man", "help COMMAND", "COMMAND"),
    ("drain", "docker node update --availability drain NODE", "NODE"),
    ("promote", "docker node promote NODE", "NODE"),
    ("demote", "docker node demote NODE", "NODE"),
    ("nodes", "docker node ls", ""),
    ("services", "docker service ls", ""),
    ("tasks", "docker service ps SERVICE", "SERVICE"),
    ("logs", "docker service logs SERVICE", "SERVICE"),
    ("scale", "docker service scale SERVICE=N", "SERVICE=N"),
    ("rollback", "docker service rollback SERVICE", "SERVICE"),
    ("inspect", "docker inspect NAME", "NAME"),
    ("events", "docker events", ""),
    ("ps", "docker ps", ""),
];

/// The commands that run. The lab's come first, so that they win a tie in spelling.
fn commands() -> impl Iterator<Item = &'static str> {
    static PROGRAMS: LazyLock<Vec<String>> =
        LazyLock::new(|| [false, true].into_iter().flat_map(complete::programs).map(|found| found.word).collect());
    let lab = verb::table().iter().map(|doc| doc.name);
    lab.chain(host_programs()).chain(EDITORS.iter().copied()).chain(PROGRAMS.iter().map(String::as_str))
}

/// The words with which a typed line is likely to start: the commands, and the guesses that get an answer.
pub(crate) fn command_words() -> impl Iterator<Item = &'static str> {
    let guesses = SYNONYMS.map(|(guess, ..)| guess).into_iter().chain(REWIND_WORDS).chain(DOCKER_GROUPS);
    let lesson = verb::lesson_commands().map(|(name, _)| name);
    commands().chain(lesson).chain(guesses).chain(["quit", "if"]).chain(NOT_SIMULATED.split_whitespace())
}

fn is_command(name: &str) -> bool {
    crate::shell::provides(name) || commands().any(|known| known == name)
}

impl Session {
    /// What to say after a line has ended at a terminal, if it has an unknown word or was damaged by copying.
    pub(crate) fn suggestion_after(&self, id: TerminalId, line: &str) -> Option<Text> {
        if !self.is_idle(id) {
            return None;
        }
        self.shell_hint(id, line).or_else(|| self.docker_hint(id))
    }

    fn shell_hint(&self, id: TerminalId, line: &str) -> Option<Text> {
        let status = self.terminal(id).status;
        if status == 0 {
            return None;
        }
        if let Some(text) = copying_hint(line).or_else(|| self.suggestion(line)) {
            return Some(text);
        }
        let name = line.split_whitespace().next()?;
        let is_explained = is_command(name) || name.contains('/') || not_simulated_hint(name, false).is_some();
        (status == NOT_FOUND && !is_explained).then(|| t!(suggest_help))
    }

    /// What to type instead of the first unknown command of a line.
    pub(crate) fn suggestion(&self, line: &str) -> Option<Text> {
        parse_script(line).ok()?.commands().into_iter().find_map(|command| {
            let name = command.name()?;
            let text = self.replacement(name, command.text.strip_prefix(name)?.trim())?;
            (!may_define(line, name) && !self.may_have_defined(name)).then_some(text)
        })
    }

    fn may_have_defined(&self, name: &str) -> bool {
        self.inputs.iter().any(|entry| match &entry.input {
            Input::Typed { text, .. } => text.contains(name) && (text.contains("alias ") || may_define(text, name)),
            _ => false,
        })
    }

    fn replacement(&self, name: &str, arguments: &str) -> Option<Text> {
        let first = arguments.split_whitespace().next().unwrap_or_default();
        if DOCKER_GROUPS.contains(&name) && candidates(&[name], "").iter().any(|word| word == first) {
            return Some(t!(suggest_command, command = format!("docker {name} {arguments}")));
        }
        if is_command(name) {
            return None;
        }
        if EXIT_WORDS.contains(&name) {
            return Some(t!(suggest_exit));
        }
        if REWIND_WORDS.contains(&name) {
            return self.offers("seek").then(|| t!(suggest_seek));
        }
        let command = match SYNONYMS.iter().find(|(guess, ..)| *guess == name) {
            // Finding the command is the challenge.
            Some(_) if self.is_in_challenge() => return None,
            Some((_, command, placeholder)) if placeholder.is_empty() || arguments.is_empty() => (*command).to_owned(),
            Some((_, command, placeholder)) => {
                let others = self.world.hosts().iter().map(|host| &*host.name);
                let others: Vec<&str> = others.filter(|host| arguments.split(' ').all(|word| word != *host)).collect();
                command.replace(placeholder, arguments).replace("OTHERS", &others.join(" "))
            }
            None if not_simulated_hint(name, false).is_some() => return None,
            None => format!("{} {arguments}", nearest(name, commands())?),
        };
        let program = command.split(' ').next()?;
        let is_refused = !self.offers(program) && verb::table().iter().any(|doc| doc.name == program);
        (!is_refused).then(|| t!(suggest_command, command = command.trim_end()))
    }
}
