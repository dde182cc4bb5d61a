//! Exports an interactive session as a scenario, with each command as a timed step.
//!
//! The scenario is run before it is returned, and must reproduce the session's fingerprint. Sessions that a scenario
//! cannot express need a recording instead.

use super::run::{Options, run};
use super::{Scenario, built_in_images};
use crate::engine::Time;
use crate::session::{Input, JournalItem, Recording, Timeline};
use crate::swarm::object::Role;
use crate::swarm::world::{HostSpec, WorldConfig};
use std::fmt::Write;

/// The line that identifies a scenario exported from a session.
pub const ABOUT: &str = "about = \"Saved from an interactive session\"";

/// Converts the recording of a sandbox session to a scenario.
///
/// # Errors
///
/// Fails if a scenario cannot express the session.
pub fn scenario(recording: &Recording, name: &str) -> Result<String, String> {
    if recording.is_restricted() {
        return Err(crate::i18n::t!(restricted_recording).to_string());
    }
    let start = &recording.start;
    let seed =
        i64::try_from(start.seed.0).map_err(|_| format!("the seed {} is too large for a scenario", start.seed))?;
    if !is_default_config(start) {
        return Err("the lab did not begin as a sandbox; save it as a recording instead".into());
    }
    let hosts = |role: Option<Role>| start.hosts.iter().filter(|host| host.role == role).count();
    let mut out = format!(
        "format = 1\nname = {name:?}\n{ABOUT}\nseed = {seed}\nduration = \"{}\"\n\n[cluster]\n",
        format_offset(recording.end.at)
    );
    for (key, role) in [("managers", Some(Role::Manager)), ("workers", Some(Role::Worker)), ("hosts", None)] {
        if hosts(role) > 0 {
            let _ = writeln!(out, "{key} = {}", hosts(role));
        }
    }
    // Only a replay reveals the host on which each command was typed.
    let (timeline, _) = Timeline::replay(recording).map_err(|error| error.to_string())?;
    let head = out;
    let complete = steps(recording, &timeline, &head, false)?;
    match reproduces_fingerprint(recording, &complete, name) {
        Ok(true) => Ok(complete),
        Ok(false) => {
            Err("replaying these commands as scenario steps gives a different result; save a recording instead (`save \
         lab.rec`)"
                .into())
        }
        Err(_) => {
            // Even an invalid command is an event, so omitting it changes the fingerprint but not the final state.
            let cleaned = steps(recording, &timeline, &head, true)?;
            Scenario::parse(name, &cleaned).map_err(|errors| errors.render())?;
            Ok(format!(
                "# Invalid commands were omitted, so the fingerprint differs from the original session's.\n{cleaned}"
            ))
        }
    }
}

/// Whether running the scenario reproduces the recording's fingerprint.
fn reproduces_fingerprint(recording: &Recording, text: &str, name: &str) -> Result<bool, String> {
    let scenario = Scenario::parse(name, text).map_err(|errors| errors.render())?;
    let fingerprint = run(&scenario, &Options::default()).session.fingerprint();
    Ok(recording.fingerprint.is_none_or(|recorded| recorded == fingerprint))
}

/// Appends the steps to the scenario's header. With `omit_invalid`, omits commands that are invalid in a scenario, such as
/// typos and empty lines.
fn steps(recording: &Recording, timeline: &Timeline, head: &str, omit_invalid: bool) -> Result<String, String> {
    let mut hosts = timeline.journal().filter_map(|(_, item)| match item {
        JournalItem::Typed(prompt, _) => Some(&prompt.host),
        JournalItem::Printed(_) => None,
    });
    let mut out = head.to_owned();
    for entry in recording.inputs.iter() {
        match &entry.input {
            Input::Typed { text, .. } => {
                let host = hosts.next().ok_or("a command refers to an unknown terminal")?;
                let at = format_offset(entry.at.at);
                let run = toml::Value::from(text.as_str());
                let step = format!("\n[[step]]\nat = \"{at}\"\non = {host:?}\nrun = {run}\n");
                let is_invalid = || Scenario::parse("step", &(head.to_owned() + &step)).is_err();
                if !(omit_invalid && is_invalid()) {
                    out += &step;
                }
            }
            Input::Open { .. } | Input::Resize { .. } => {}
            Input::Interrupt { .. } => {
                return Err("Ctrl-C was pressed, which a scenario cannot express; save a recording instead (`save \
                     NAME.rec`)"
                    .into());
            }
            Input::Put { .. } | Input::HandIn { .. } => {
                return Err("the session used imported files or interactive answers; use `save NAME.rec`".into());
            }
        }
    }
    Ok(out)
}

/// Formats a time as a duration in seconds, with nanosecond precision.
fn format_offset(at: Time) -> String {
    const SECOND: i64 = 1_000_000_000;
    let nanos = (at - Time::ZERO).as_nanos();
    match (nanos / SECOND, nanos % SECOND) {
        (seconds, 0) => format!("{seconds}s"),
        (seconds, rest) => format!("{}s", format!("{seconds}.{rest:09}").trim_end_matches('0')),
    }
}

/// Whether the `managers`, `workers` and `hosts` counts fully describe the configuration.
fn is_default_config(start: &WorldConfig) -> bool {
    let is_default_host =
        |host: &HostSpec| format!("{host:?}") == format!("{:?}", HostSpec::new(host.name.clone(), host.role));
    let defaults = WorldConfig::of(start.seed.0, start.hosts.clone());
    let mut images = built_in_images();
    if start.catalogue.is_closed() {
        // A closed catalogue only matters if an image is missing from it.
        images.close();
    }
    start.hosts.iter().all(is_default_host)
        && format!("{:?}", (&defaults.link, &defaults.settings)) == format!("{:?}", (&start.link, &start.settings))
        && format!("{:?}", start.catalogue) == format!("{images:?}")
}
