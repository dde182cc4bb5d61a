//! Exports an interactive session as a scenario, with each command as a timed step.
//!
//! The scenario is run before it is returned, and must reproduce the session's fingerprint. Sessions that a scenario
//! cannot express need a recording instead.

use super::run::Options;
use super::{Plan, built_in_images};
use crate::engine::Time;
use crate::session::{Input, JournalItem, Recording, Timeline};
use crate::swarm::daemon::image::Catalogue;
use crate::swarm::object::{Generic, Labels, Role};
use crate::swarm::scheduler::Policy;
use crate::swarm::world::{HostSpec, WorldConfig};
use std::fmt::Write;
use toml::{Table, Value};

/// The line that identifies a scenario exported from a session.
pub const ABOUT: &str = "about = \"Saved from an interactive session\"";

/// Converts the recording of a session to a scenario.
///
/// # Errors
///
/// Fails if a scenario cannot express the session.
pub fn scenario(recording: &Recording, name: &str) -> Result<String, String> {
    let advice = if recording.is_restricted() { "" } else { "; save a recording instead (`save NAME.rec`)" };
    convert(recording, name).map_err(|reason| reason + advice)
}

/// Like [`scenario`], for a caller that does not save the session. The error has only the reason.
pub(crate) fn convert(recording: &Recording, name: &str) -> Result<String, String> {
    if recording.is_restricted() {
        return Err(crate::i18n::t!(restricted_recording).to_string());
    }
    let head = head(recording, name)?;
    let plan = Plan::parse(name, &head).map_err(|errors| {
        let problems: Vec<&str> = errors.problems.iter().map(|problem| problem.message.as_str()).collect();
        format!("a scenario cannot express this lab: {}", problems.join("; "))
    })?;
    if !starts_like(&plan, &recording.start) {
        return Err("the lab has network or daemon settings of its own, which cannot be exported".into());
    }
    // Only a replay reveals the host on which each command was typed.
    let (timeline, _) = Timeline::replay(recording).map_err(|error| error.to_string())?;
    let complete = steps(recording, &timeline, &head, false)?;
    match reproduces_fingerprint(recording, &complete, name) {
        Ok(true) => Ok(complete),
        Ok(false) => Err("replaying these commands as scenario steps gives a different result".into()),
        Err(_) => {
            // Even an invalid command is an event, so omitting it changes the fingerprint but not the final state.
            let cleaned = steps(recording, &timeline, &head, true)?;
            Plan::parse(name, &cleaned).map_err(|errors| errors.render())?;
            Ok(format!(
                "# Invalid commands were omitted, so the fingerprint differs from the original session's.\n{cleaned}"
            ))
        }
    }
}

/// Whether running the scenario reproduces the recording's fingerprint.
fn reproduces_fingerprint(recording: &Recording, text: &str, name: &str) -> Result<bool, String> {
    let plan = Plan::parse(name, text).map_err(|errors| errors.render())?;
    let fingerprint = plan.run(&Options::default()).session.fingerprint();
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
                let run = Value::from(text.as_str());
                let step = format!("\n[[step]]\nat = \"{at}\"\non = {host:?}\nrun = {run}\n");
                let is_invalid = || Plan::parse("step", &(head.to_owned() + &step)).is_err();
                if !(omit_invalid && is_invalid()) {
                    out += &step;
                }
            }
            Input::Open { .. } | Input::Resize { .. } => {}
            Input::Interrupt { .. } => {
                return Err("Ctrl-C was pressed, which a scenario cannot express".into());
            }
            Input::Put { .. } | Input::HandIn { .. } => {
                return Err("the session used imported files or interactive answers; `swarmlab docs ci` shows a scenario that reads files".into());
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

/// The scenario without its steps.
fn head(recording: &Recording, name: &str) -> Result<String, String> {
    let start = &recording.start;
    let seed =
        i64::try_from(start.seed.0).map_err(|_| format!("the seed {} is too large for a scenario", start.seed))?;
    let duration = format_offset(recording.end.at);
    let mut out = format!("format = 1\nname = {name:?}\n{ABOUT}\nseed = {seed}\nduration = \"{duration}\"\n");
    if start.settings.shuffle_ties {
        out += "ties = \"shuffled\"\n";
    }
    if start.settings.policy != Policy::default() {
        let _ = write!(out, "\n[policy]\nplacement = {:?}\n", start.settings.policy.name());
    }
    Ok(out + &cluster(&start.hosts) + &images(&start.catalogue))
}

/// The counts of `[cluster]` if they describe the hosts, and otherwise a table for each host.
fn cluster(hosts: &[HostSpec]) -> String {
    let mut counts = "\n[cluster]\n".to_owned();
    let mut counted = Vec::new();
    for (key, prefix, role) in
        [("managers", 'm', Some(Role::Manager)), ("workers", 'w', Some(Role::Worker)), ("hosts", 'h', None)]
    {
        let count = hosts.iter().filter(|host| host.role == role).count();
        if count > 0 {
            let _ = writeln!(counts, "{key} = {count}");
        }
        counted.extend((1..=count).map(|number| HostSpec::new(format!("{prefix}{number}"), role)));
    }
    if format!("{counted:?}") == format!("{hosts:?}") {
        return counts;
    }
    hosts.iter().map(|host| format!("\n[[cluster.host]]\n{}", host_keys(host))).collect()
}

/// The name of a host, and the keys that differ from their defaults.
fn host_keys(host: &HostSpec) -> String {
    let defaults = host_values(&HostSpec::new("", Some(Role::Worker)));
    let changed = host_values(host).into_iter().zip(defaults).filter(|(own, default)| own != default);
    changed.map(|((key, value), _)| format!("{key} = {value}\n")).collect()
}

fn host_values(host: &HostSpec) -> [(&'static str, Value); 11] {
    [
        ("name", host.name.as_str().into()),
        ("role", host.role.map_or("none", Role::as_str).into()),
        ("availability", host.availability.as_str().into()),
        ("cpus", (host.nano_cpus as f64 / 1e9).into()),
        ("memory", format_size(host.memory_bytes).into()),
        ("os", host.os.as_str().into()),
        ("arch", host.arch.as_str().into()),
        ("address", host.address.map(|address| address.to_string()).unwrap_or_default().into()),
        ("labels", label_table(&host.labels)),
        ("engine_labels", label_table(&host.engine_labels)),
        ("generic_resources", Value::Array(host.generic.iter().map(Generic::term).map(Value::from).collect())),
    ]
}

fn label_table(labels: &Labels) -> Value {
    Value::Table(labels.iter().map(|(key, value)| (key.clone(), Value::from(value.as_str()))).collect())
}

/// Formats a size exactly, in the largest unit that allows it.
fn format_size(bytes: i64) -> String {
    let unit = [(30, "GiB"), (20, "MiB")].into_iter().find(|(bits, _)| bytes % (1 << bits) == 0);
    unit.map_or_else(|| bytes.to_string(), |(bits, name)| format!("{}{name}", bytes >> bits))
}

fn image_keys(catalogue: &Catalogue, name: &str) -> Option<Table> {
    Some(catalogue.definition(name)?.into_toml())
}

/// A table for each image that is not as in the built-in catalogue.
fn images(catalogue: &Catalogue) -> String {
    let mut built_in = built_in_images();
    // The entry that closes a catalogue has no name, and only matters if an image is missing.
    built_in.close();
    let mut out = String::new();
    for (name, _) in catalogue.entries() {
        let keys = image_keys(catalogue, name);
        if keys != image_keys(&built_in, name) {
            let _ = writeln!(out, "\n[images.{}]", Value::from(name));
            out.extend(keys.iter().flatten().map(|(key, value)| format!("{key} = {value}\n")));
        }
    }
    out
}

/// Whether a plan has the hosts, the network and the settings of `start`.
fn starts_like(plan: &Plan, start: &WorldConfig) -> bool {
    let config = plan.config_with(&Options::default());
    format!("{:?}", (&config.hosts, &config.link, &config.settings))
        == format!("{:?}", (&start.hosts, &start.link, &start.settings))
}
