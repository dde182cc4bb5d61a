//! Exports an interactive session as a scenario, with each command as a timed step.
//!
//! The scenario is run before it is returned, and must do what the session did. Sessions that a scenario
//! cannot express need a recording instead.

mod saves;
mod verify;

use super::run::RunOptions;
use super::{Scenario, Ties, built_in_images};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::session::rerun::UserInputs;
use crate::session::{Input, Marker, Recording};
use crate::swarm::daemon::image::Catalogue;
use crate::swarm::object::{Generic, Labels, Role};
use crate::swarm::scheduler::Policy;
use crate::swarm::world::{HostSpec, WorldConfig};
use std::collections::BTreeMap;
use std::fmt::Write;
use toml::{Table, Value};
use verify::{Difference, Line, Original};

/// The line that identifies a scenario exported from a session.
pub const ABOUT: &str = "about = \"Saved from an interactive session\"";

const WITHOUT_SAVE: &str = "# `save` was omitted, so the fingerprint differs from the original session's.";

const NEEDS_SHELL: &str =
    "it gives a different result as a step, which starts without the variables, folder and jobs of earlier lines";

/// Converts the recording of a session to a scenario.
///
/// # Errors
///
/// Fails if a scenario cannot express the session.
pub fn scenario(recording: &Recording, name: &str) -> Result<String, String> {
    let advice = if recording.is_restricted() { "" } else { "; save a recording instead (`save NAME.rec`)" };
    convert(recording, name).map_err(|reason| reason + advice)
}

/// Like [`scenario`], for a caller that has the recording in a file already. The error has only the reason.
pub(crate) fn convert(recording: &Recording, name: &str) -> Result<String, String> {
    if recording.is_restricted() {
        return Err(t!(restricted_recording).to_string());
    }
    let head = head(recording, name)?;
    let plan = Scenario::parse(name, &head).map_err(|errors| {
        let problems: Vec<&str> = errors.problems.iter().map(|problem| problem.message.as_str()).collect();
        format!("a scenario cannot express this lab: {}", problems.join("; "))
    })?;
    if !starts_like(&plan, &recording.start) {
        return Err("the lab has network or daemon settings of its own, which cannot be exported".into());
    }
    check_inputs(recording)?;
    let original = Original::replay(recording)?;
    let complete = with_steps(&head, &original.lines);
    let (lines, saving_lines) = saves::omit(&original.lines);
    if Scenario::parse(name, &complete).is_ok_and(|plan| original.is_reproduced_by(&plan)) {
        if saving_lines.is_empty() {
            return Ok(complete);
        }
        let text = with_steps(&format!("{WITHOUT_SAVE}\n{head}"), &lines);
        if Scenario::parse(name, &text).is_ok_and(|plan| original.check(&plan, &lines, &saving_lines).is_ok()) {
            return Ok(text);
        }
    }
    let mut kept = Vec::new();
    let mut omitted = Vec::new();
    for line in &lines {
        match Scenario::parse(name, &with_steps(&head, std::slice::from_ref(line))) {
            Ok(_) => kept.push(line.clone()),
            Err(errors) if original.had_effect(line) => {
                let problem = errors.problems.first().map_or("", |problem| problem.message.as_str());
                return Err(refusal(recording, line.input, problem));
            }
            Err(_) => {
                kept.extend(original.pause_for(line));
                omitted.push(line.clone());
            }
        }
    }
    let comment = if omitted.is_empty() {
        "# The same commands run at the same times, but the fingerprint differs from the original session's."
    } else {
        "# Invalid commands were omitted, so the fingerprint differs from the original session's."
    };
    let head = format!("{comment}\n{head}");
    omitted.extend(saving_lines);
    let mut problem = String::new();
    for steps in [join_tied_lines(kept.clone()), kept] {
        let text = with_steps(&head, &steps);
        problem = match Scenario::parse(name, &text).map(|plan| original.check(&plan, &steps, &omitted)) {
            Ok(Ok(())) => return Ok(text),
            Ok(Err(Difference::Shell(input))) => refusal(recording, input, NEEDS_SHELL),
            Ok(Err(Difference::Result(input))) => refusal(recording, input, "it gives a different result as a step"),
            Err(errors) => errors.render(),
        };
    }
    Err(problem)
}

/// Says why the scenario of a session describes its own seed only, if it does.
pub(crate) fn seed_notices(recording: &Recording) -> Vec<Text> {
    let run = recording.setup.scenario.as_ref();
    let mut notices = Vec::new();
    if let Some(plan) = run.and_then(|run| Scenario::from_source(&run.source).ok())
        && plan.has_random_steps()
    {
        notices.push(t!(export_frozen_draw, scenario = plan.name, seed = recording.start.seed.0));
    }
    let user = UserInputs::of(recording, run.map_or(0, |run| run.inputs));
    for line in user.with_pasted_ids() {
        notices.push(t!(export_pasted_id, line, seed = recording.start.seed.0));
    }
    if !notices.is_empty() {
        notices.push(t!(export_use_recording));
    }
    notices
}

/// Refuses the inputs for which a scenario has no step.
fn check_inputs(recording: &Recording) -> Result<(), String> {
    const IMPORTS: &str =
        "the session used imported files or interactive answers; `swarmlab docs ci` shows a scenario that reads files";
    let mut last_lines = BTreeMap::new();
    for (index, entry) in recording.inputs.iter().enumerate() {
        let (terminal, reason) = match &entry.input {
            Input::Typed { terminal, .. } => {
                last_lines.insert(terminal, index);
                continue;
            }
            Input::Open { .. } | Input::Resize { .. } => continue,
            Input::Put { path, .. } => {
                return Err(format!("{path:?}, from `--share`, a drop or `[files]`, cannot be exported: {IMPORTS}"));
            }
            Input::LocalFile { terminal, .. } => (terminal, IMPORTS),
            Input::Interrupt { terminal } => (terminal, "Ctrl-C was pressed, which a scenario cannot express"),
        };
        return Err(refusal(recording, last_lines.get(terminal).copied().unwrap_or(index), reason));
    }
    Ok(())
}

/// Names the input that cannot be exported, if it is a typed line.
fn refusal(recording: &Recording, input: usize, reason: &str) -> String {
    let Some(Input::Typed { text, .. }) = recording.inputs.get(input).map(|entry| &entry.input) else {
        return reason.to_owned();
    };
    let number = recording.inputs[..=input].iter().filter(|entry| matches!(entry.input, Input::Typed { .. })).count();
    let line = Marker::strip_all(text).trim().lines().next().unwrap_or_default().replace(char::is_control, " ");
    format!("line {number}, `{line}`, cannot be exported: {reason}")
}

/// Appends each line that [precedes events](Line::precedes_events) to the step at whose end it was typed, since only
/// there does it start in the same order.
fn join_tied_lines(lines: Vec<Line>) -> Vec<Line> {
    let mut steps: Vec<Line> = Vec::new();
    for line in lines {
        match steps.last_mut() {
            Some(step) if line.precedes_events && step.terminal == line.terminal => {
                step.text = format!("{}\n{}", step.text.trim_end_matches('\n'), line.text);
            }
            _ => steps.push(line),
        }
    }
    steps
}

fn with_steps(head: &str, steps: &[Line]) -> String {
    let mut out = head.to_owned();
    for Line { at, host, text, .. } in steps {
        let run = Value::from(text.as_str());
        let _ = write!(out, "\n[[step]]\nat = \"{}\"\non = {host:?}\nrun = {run}\n", format_offset(*at));
    }
    out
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
    // A scenario cannot have a duration of zero.
    let duration = format_offset(recording.end.at.max(Time::ZERO + Duration::from_nanos(1)));
    let mut out = format!("format = 1\nname = {name:?}\n{ABOUT}\nseed = {seed}\nduration = \"{duration}\"\n");
    let _ = writeln!(out, "ties = {:?}", Ties::of(start).name());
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
fn starts_like(plan: &Scenario, start: &WorldConfig) -> bool {
    let config = plan.config_with(&RunOptions::default());
    format!("{:?}", (&config.hosts, &config.link, &config.settings))
        == format!("{:?}", (&start.hosts, &start.link, &start.settings))
}
