//! Lesson drafts: a playable skeleton, or steps derived from a recorded session.
//!
//! A derived step only checks that the same command was run. The author adds checks of the cluster state.

#[doc(hidden)]
pub use self::from_recording as of_recording;
use super::course::docker_command;
use super::{Language, Lesson};
use crate::i18n::{Locale, Text, t};
use crate::session::shell::parse_script;
use crate::session::{Input, Recording, is_read_only_line};
use crate::shell::syntax::List;
use crate::swarm::object::Role;
use std::fmt::Write;

const SKELETON: &str = r#"minutes = 10
commands = ["docker node ls"]

[cluster]
managers = 1
workers = 2

[[step]]
id = "look"
do = ["docker node ls"]
check = 'ran("docker node ls")'
"#;

/// The `lesson.toml` of a new lesson.
pub fn skeleton(id: &str) -> String {
    format!("format = 1\nid = \"{id}\"\nrevision = 1\n{SKELETON}")
}

/// Like [`placeholders`], for a [`Language`].
pub fn words(lesson: &Lesson, language: Language) -> String {
    placeholders(lesson, language.into())
}

/// The text file of a draft, with a placeholder for every required text.
pub fn placeholders(lesson: &Lesson, locale: Locale) -> String {
    let quoted = |text: Text| toml::Value::from(text.render(locale));
    let mut out = format!(
        "title = {}\ngoal = {}\nintro = {}\nrecap = [{}, {}]\n",
        quoted(t!(lesson_draft_title)),
        quoted(t!(lesson_draft_goal)),
        quoted(t!(lesson_draft_intro)),
        quoted(t!(lesson_draft_recap, number = 1)),
        quoted(t!(lesson_draft_recap, number = 2)),
    );
    for step in &lesson.steps {
        let _ = writeln!(out, "\n[step.{}]\ntitle = {}", step.id, quoted(t!(lesson_draft_step)));
        let _ = writeln!(out, "text = {}", quoted(t!(lesson_draft_text)));
        if step.fault.is_some() {
            let _ = writeln!(out, "fault = {}", quoted(t!(lesson_draft_fault)));
        }
        let _ = writeln!(out, "hints = [{}]\ndone = {}", quoted(t!(lesson_draft_hint)), quoted(t!(lesson_draft_done)));
    }
    out
}

/// Derives a `lesson.toml` from a recording.
///
/// # Errors
///
/// Fails if the recording contains no commands.
pub fn from_recording(recording: &Recording, id: &str) -> Result<String, String> {
    if recording.is_restricted() {
        return Err(t!(restricted_recording).to_string());
    }
    let hosts = |role: Option<Role>| recording.start.hosts.iter().filter(|host| host.role == role).count();
    let mut cluster = String::new();
    for (key, role) in [("managers", Some(Role::Manager)), ("workers", Some(Role::Worker)), ("hosts", None)] {
        if hosts(role) > 0 {
            let _ = writeln!(cluster, "{key} = {}", hosts(role));
        }
    }
    // A mutating command starts a new step. Read-only commands join the previous step.
    let mut steps: Vec<(Option<&str>, Vec<&str>)> = Vec::new();
    let mut commands: Vec<String> = Vec::new();
    for entry in recording.inputs.iter() {
        let Input::Typed { text, .. } = &entry.input else { continue };
        let Ok(list) = parse_script(text) else { continue };
        let used = docker_commands(&list);
        let fault = used.is_empty() && !is_read_only_line(text);
        commands.extend(used.into_iter().filter(|name| !commands.contains(name)).collect::<Vec<_>>());
        match steps.last_mut() {
            _ if fault => steps.push((Some(text.trim()), Vec::new())),
            Some((_, lines)) if is_read_only_line(text) || lines.is_empty() => lines.push(text.trim()),
            _ => steps.push((None, vec![text.trim()])),
        }
    }
    if steps.is_empty() {
        return Err("the recording contains no commands".into());
    }
    let quoted = |text: &str| toml::Value::from(text).to_string();
    let list = |lines: &[String]| lines.iter().map(|line| quoted(line)).collect::<Vec<_>>().join(", ");
    let taught: Vec<String> = commands.iter().map(|name| format!("docker {name}")).collect();
    let mut out = format!(
        "format = 1\nid = \"{id}\"\nrevision = 1\nminutes = 10\ncommands = [{}]\nseed = {}\n\n[cluster]\n{cluster}",
        list(&taught),
        i64::try_from(recording.start.seed.0).unwrap_or(0)
    );
    for (number, (fault, lines)) in steps.iter().enumerate() {
        let _ = write!(out, "\n[[step]]\nid = \"step-{}\"\n", number + 1);
        if let Some(fault) = fault {
            let _ = writeln!(out, "fault = {}", quoted(fault));
        }
        let checked_command = lines.iter().rev().find_map(|line| {
            let list = parse_script(line).ok()?;
            docker_commands(&list).pop().map(|name| format!("docker {name}"))
        });
        let lines: Vec<String> = lines.iter().map(|line| (*line).to_owned()).collect();
        let lines = if lines.is_empty() { vec!["wait 30s".to_owned()] } else { lines };
        let checked_command =
            checked_command.or_else(|| Some(lines.last()?.split(';').next()?.trim().to_owned())).unwrap_or_default();
        let _ = writeln!(out, "do = [{}]", list(&lines));
        let _ = writeln!(out, "# This only checks that the command ran. Replace it with a check of the cluster state.");
        let _ = writeln!(out, "check = 'ran({checked_command:?})'");
    }
    Ok(out)
}

/// The names of the Docker commands in `list`.
fn docker_commands(list: &List) -> Vec<String> {
    list.top_level().filter_map(docker_command).map(str::to_owned).collect()
}
