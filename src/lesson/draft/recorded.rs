//! Derives a `lesson.toml` from a recording: groups its commands into steps, and checks each step by the state it leads to.

use super::rehearsal::{Effects, Rehearsal};
use super::script::{Script, only_lab_command};
use crate::engine::Duration;
use crate::i18n::t;
use crate::lesson::course::docker_command;
use crate::lesson::{MAX_STEPS, parse_lesson, saved_file};
use crate::scenario::built_in_images;
use crate::session::shell::parse_script;
use crate::session::{Recording, is_read_only_line};
use crate::shell::syntax::{Kind, List};
use crate::swarm::object::Role;
use std::collections::BTreeSet;
use std::fmt::Write;
use std::sync::Arc;

/// Stands in for the time that passed while the author was typing.
const WAIT: &str = "wait 30s";

/// Maximum length of a derived check, in bytes.
const MAX_CHECK_BYTES: usize = 1_000;

/// A lesson derived from a recording.
#[derive(Clone, Debug)]
pub struct Draft {
    /// Its `lesson.toml`.
    pub text: String,
    /// A sentence for each recorded command that the lesson leaves out.
    pub omitted: Vec<String>,
}

#[derive(Default)]
struct Step {
    faults: Vec<String>,
    commands: Vec<String>,
    effects: Effects,
}

/// What a command does, which decides whether it starts a step.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    /// A lab command that changes something.
    Fault,
    /// A Docker command that changes something.
    Change,
    /// Switches host, sets a variable or writes a file for a later command.
    Preparation,
    Query,
}

impl Draft {
    /// Replays the recorded commands as a lesson. Those that fail or that a lesson cannot run are left out.
    ///
    /// # Errors
    ///
    /// Fails if the recording is damaged, is of an incident or has no usable command, or if the id is invalid.
    pub fn of_recording(recording: &Recording, id: &str) -> Result<Self, String> {
        if recording.is_restricted() {
            return Err(t!(restricted_recording).to_string());
        }
        let script = Script::of(recording)?;
        let mut omitted = Vec::new();
        let setup = setup(recording, &script);
        let head = |commands: &[String]| {
            format!(
                "format = 1\nid = {}\nrevision = 1\nminutes = 10\ncommands = {}\nmatching = \"parsed\"\n{setup}",
                quoted(id),
                list(commands)
            )
        };
        let parse = |command: &str| {
            let step = format!("\n[[step]]\nid = \"step\"\ncheck = 'true'\ndo = [{}]\n", quoted(command));
            parse_lesson("lesson.toml", &(head(&[]) + &step))
        };
        let mut rehearsal = Rehearsal::open(&Arc::new(parse(WAIT).map_err(|errors| errors.render())?))?;

        let (mut steps, mut step) = (Vec::new(), Step::default());
        let mut preparation = Vec::new();
        for command in &script.commands {
            let (mut state, action) = (rehearsal.clone(), action(command));
            let ends_step = matches!(action, Action::Fault | Action::Change) && !step.commands.is_empty();
            let finished = ends_step.then(|| state.finish_step());
            let played = match parse(command) {
                Err(errors) => Err(errors.problems.first().map(|problem| problem.message.clone()).unwrap_or_default()),
                Ok(_) if ends_step && steps.len() + 1 >= MAX_STEPS => {
                    Err(format!("a lesson has at most {MAX_STEPS} steps"))
                }
                Ok(_) => play(&state, command, action),
            };
            let waited = match played {
                Ok((state, waited)) => {
                    rehearsal = state;
                    waited
                }
                Err(reason) => {
                    omitted.push(format!("left out `{}`: {reason}", command.lines().next().unwrap_or_default()));
                    continue;
                }
            };
            if let Some(effects) = finished {
                steps.push(Step { effects, ..std::mem::take(&mut step) });
            }
            match action {
                Action::Fault => step.faults.push(command.clone()),
                Action::Preparation => preparation.push(command.clone()),
                Action::Change | Action::Query => {
                    step.commands.append(&mut preparation);
                    step.commands.extend(waited.then(|| WAIT.to_owned()));
                    step.commands.push(command.clone());
                }
            }
        }
        step.commands.append(&mut preparation);
        if step.faults.is_empty() && step.commands.is_empty() {
            return Err(["the recording contains no usable commands".to_owned(), omitted.join("\n")]
                .join("\n")
                .trim()
                .into());
        }
        steps.push(Step { effects: rehearsal.finish_step(), ..step });

        let used = steps.iter().flat_map(|step| &step.commands).flat_map(|command| docker_commands(command));
        let mut text = head(&used.collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>());
        steps.iter().enumerate().for_each(|(index, step)| step.write(index + 1, &mut text));
        Ok(Self { text, omitted })
    }
}

/// Plays a command, after a wait if it fails without one. Returns the new state and whether it waited.
fn play(state: &Rehearsal, command: &str, action: Action) -> Result<(Rehearsal, bool), String> {
    match state.after(command) {
        Ok(next) => Ok((next, false)),
        Err(reason) if matches!(action, Action::Fault | Action::Preparation) => Err(reason),
        Err(reason) => state.after(WAIT)?.after(command).map(|next| (next, true)).map_err(|_| reason),
    }
}

/// The seed, what the steps must preserve, the prelude, the cluster, and the images that a lesson would not know.
fn setup(recording: &Recording, script: &Script) -> String {
    let mut out = format!("seed = {}\n", i64::try_from(recording.start.seed.0).unwrap_or(0));
    out += "keep = [\"swarm\", \"service\", \"network\", \"container\"]\n";
    if !script.prelude.is_empty() {
        let _ = writeln!(out, "prelude = {}", list(&script.prelude));
    }
    out += "\n[cluster]\n";
    for (key, role) in [("managers", Some(Role::Manager)), ("workers", Some(Role::Worker)), ("hosts", None)] {
        let count = recording.start.hosts.iter().filter(|host| host.role == role).count();
        if count > 0 {
            let _ = writeln!(out, "{key} = {count}");
        }
    }
    let mut known = built_in_images();
    known.close();
    for repository in script.repositories.iter().filter(|repository| !known.has(repository)) {
        let _ = writeln!(out, "\n[images.{}]", quoted(repository));
    }
    out
}

fn action(command: &str) -> Action {
    let is_lab_command =
        parse_script(command).is_ok_and(|list| list.top_level().all(|command| command.kind == Kind::Raw));
    let only_assigns = parse_script(command).is_ok_and(|list| list.top_level().all(|command| command.words.is_empty()));
    match is_read_only_line(command) {
        _ if only_lab_command(command).is_some_and(|it| it.destination().is_some())
            || saved_file::parse(command).is_some() =>
        {
            Action::Preparation
        }
        true if only_assigns && !is_lab_command => Action::Preparation,
        true => Action::Query,
        false if is_lab_command => Action::Fault,
        false if docker_commands(command).is_empty() => Action::Preparation,
        false => Action::Change,
    }
}

impl Step {
    fn write(&self, number: usize, out: &mut String) {
        let _ = write!(out, "\n[[step]]\nid = \"step-{number}\"\n");
        if !self.faults.is_empty() {
            let _ = writeln!(out, "fault = {}", quoted(&self.faults.join("\n")));
        }
        let commands = if self.commands.is_empty() { vec![WAIT.to_owned()] } else { self.commands.clone() };
        let _ = writeln!(out, "do = {}", list(&commands));
        let mut check = String::new();
        for effect in &self.effects.conditions {
            if check.len() + effect.len() < MAX_CHECK_BYTES {
                check += if check.is_empty() { "" } else { "\n  && " };
                check += effect;
            }
        }
        if check.is_empty() {
            *out += "# Conditions show no change in this step, so its check does not read the cluster state.\n";
            check = self.main_command().map_or("time - before(time) >= 10.0".into(), |name| format!("ran({name:?})"));
        }
        let is_literal = check.contains('\n') && !check.contains('\'');
        let _ = writeln!(out, "check = {}", if is_literal { format!("'''{check}'''") } else { quoted(&check) });
        if !self.effects.changes.is_empty() {
            let _ = writeln!(out, "changes = {}", list(&self.effects.changes));
        }
        if self.effects.duration > Duration::from_minutes(1) {
            let _ = writeln!(out, "within = \"{}m\"", self.effects.duration.as_secs() / 60 + 2);
        }
    }

    /// The name of the command that changes the cluster, or else of the last query.
    fn main_command(&self) -> Option<String> {
        let with_action = |wanted| self.commands.iter().rev().filter(move |command| action(command) == wanted);
        with_action(Action::Change).chain(with_action(Action::Query)).find_map(|command| {
            let program =
                || command.split_whitespace().next().filter(|word| ["open", "load", "curl", "why"].contains(word));
            docker_commands(command).pop().or_else(|| program().map(str::to_owned))
        })
    }
}

/// The Docker commands in a line, such as `docker service ls`. Those in substitutions come first.
fn docker_commands(line: &str) -> Vec<String> {
    fn collect(list: &List, names: &mut Vec<String>) {
        for command in list.commands() {
            command.substitutions().into_iter().for_each(|list| collect(list, names));
            names.extend(docker_command(command).map(|name| format!("docker {name}")));
        }
    }
    let mut names = Vec::new();
    parse_script(line).iter().for_each(|list| collect(list, &mut names));
    names
}

fn quoted(text: &str) -> String {
    toml::Value::from(text).to_string()
}

fn list(texts: &[String]) -> String {
    format!("[{}]", texts.iter().map(|text| quoted(text)).collect::<Vec<_>>().join(", "))
}
