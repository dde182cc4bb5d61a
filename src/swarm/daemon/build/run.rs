//! `RUN`: applies simple file commands with the lab's shell, and records what any other command may have changed.

use super::Stage;
use super::dockerfile::{Instruction, first_word};
use super::reach::Reach;
use super::system::StageSystem;
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::shell::syntax::{Command, List};
use crate::shell::{self, Effect, Environment, Flavor, Grammar, NOT_FOUND, Shell, Stream};
use crate::swarm::daemon::exec::is_shell;
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::tree::Entry;
use crate::swarm::rules::Rules;
use std::sync::Arc;

/// Commands whose effect on the known files does not depend on the unknown ones.
const BLIND_COMMANDS: &str = ": cd echo mkdir printf rm set true";
/// Commands that are applied only if the lab knows every path that they look at.
const FILE_COMMANDS: &str = "[ cat chgrp chmod chown cp ls mv pwd rmdir sed test touch";

enum Attempt {
    Applied(Box<Stage>),
    /// It certainly fails, with this status and error.
    Failed(i32, String),
    Undecided,
}

/// Whether a command is one of `names`, and starts no other.
fn is_one_of(command: &Command, names: &str) -> bool {
    command.name().is_some_and(|name| is_listed(name, names)) && command.substitutions().is_empty()
}

impl Stage {
    pub(super) fn run(
        &mut self,
        instruction: &Instruction,
        now: Time,
        rules: Rules,
        assumptions: &mut Vec<Text>,
    ) -> Result<(), String> {
        self.record(&instruction.cache_key());
        let script = if self.contents.certainty.is_some() { self.script(instruction) } else { None };
        // A flag such as `--mount` adds files that the stage does not have.
        if instruction.flags.is_empty()
            && let Some(script) = &script
        {
            match self.attempt(script, now) {
                Attempt::Applied(stage) => {
                    *self = *stage;
                    return Ok(());
                }
                Attempt::Failed(status, error) => {
                    let process = format!("{} {}", self.shell.join(" "), instruction.arguments);
                    return Err(format!(
                        "process {process:?} did not complete successfully: exit code: {status}\n{}",
                        error.trim_end()
                    ));
                }
                Attempt::Undecided => {}
            }
        }
        let mut reach = Reach::of(script.as_deref(), self);
        if rules.copy_checks_stages {
            reach.folders.append(&mut reach.homes);
        }
        for folder in &reach.folders {
            if self.contents.files.file(folder).is_none() {
                self.put(folder.clone(), Entry::Folder(now));
            }
        }
        for path in &reach.paths {
            self.doubt(path);
        }
        self.contents.skipped_run = true;
        self.assume_run_changes(&format!("{} {}", instruction.arguments, instruction.heredocs.concat()), &reach.paths);
        self.behaviour.lacks.clear();
        assumptions.push(t!(images_run_skipped));
        Ok(())
    }

    /// The commands of an instruction. `None` if the lab's shell cannot read them.
    fn script(&self, instruction: &Instruction) -> Option<Arc<List>> {
        let text = &instruction.arguments;
        if let Some(words) = super::json_array(text) {
            return Some(List::of_words(words, text));
        }
        if !is_shell(self.shell.first()?) {
            return None;
        }
        let source = match &instruction.heredocs[..] {
            [] => text,
            [body] if first_word(text).1.is_empty() && !body.starts_with("#!") => body,
            _ => return None,
        };
        shell::parse(source, Grammar::default()).ok()
    }

    /// Runs a script on a copy of the stage.
    fn attempt(&self, script: &Arc<List>, now: Time) -> Attempt {
        let commands = script.commands();
        let is_simple = commands.iter().all(|it| is_one_of(it, BLIND_COMMANDS) || is_one_of(it, FILE_COMMANDS));
        // The `echo` of dash interprets escapes, and that of BusyBox does not. Only bash expands braces.
        let depends_on_shell =
            commands.iter().any(|it| it.text.contains(if it.name() == Some("echo") { '\\' } else { ',' }));
        if !is_simple || depends_on_shell {
            return Attempt::Undecided;
        }
        let variables = self.variables();
        let pairs = variables.iter().filter_map(|pair| pair.split_once('='));
        let environment = Environment::new(&self.path("."), pairs.map(|(name, value)| (name.into(), value.into())));
        let mut shell = Shell::new(Flavor::Busybox, environment);
        let mut system = StageSystem::new(self.clone(), now);
        shell.set_stdin(&[]);
        // The real base image may set a variable that the catalogue lacks.
        shell.start_line("set -u");
        shell.run(&mut system);
        shell.start(script.clone(), false);
        let mut errors = String::new();
        let status = loop {
            match shell.run(&mut system) {
                Effect::Output { stream: Stream::Err, text, .. } if !text.starts_with('+') => errors += &text,
                Effect::Output { .. } => {}
                Effect::Done(status) => break status,
                _ => return Attempt::Undecided,
            }
        };
        let names_home = commands.iter().any(|command| command.text.contains('~'));
        let is_exact = !system.met_unknown_path() && !names_home;
        let is_blind = !names_home && commands.iter().all(|command| is_one_of(command, BLIND_COMMANDS));
        if status == 0 && errors.is_empty() && (is_exact || is_blind) {
            Attempt::Applied(Box::new(system.into_stage()))
        } else if status != 0 && is_exact && errors.contains(NOT_FOUND) {
            Attempt::Failed(status, errors)
        } else {
            Attempt::Undecided
        }
    }
}
