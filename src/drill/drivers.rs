//! Runs the daemon's checks on the drivers of a stack, whose options the simulation must not see.
//!
//! Settings that pass are removed. Those that fail stay in the simulated stack with invented values, so that its daemons
//! reject them too. A plugin cannot be checked, and is assumed to work.

use super::clients::flatten;
use super::source::Source;
use crate::swarm::api::{Labels, LogConfig};
use crate::swarm::daemon::{verify_local_volume_options, verify_log_options};
use crate::swarm::object::{Plugin, PluginKind};
use serde_json::{Value, json};

/// No option whose value Docker checks can have this one.
const INVALID_VALUE: &str = "invalid://placeholder";

/// Why no task of a service can start. It names options, and quotes none of their values.
#[derive(Clone, Debug)]
pub(super) struct Rejection {
    /// The setting to correct, as a dotted path from the top of the file.
    pub path: String,
    pub reason: String,
    pub advice: String,
    /// The driver and the options with which the simulated daemon refuses the task too.
    pub driver: String,
    pub options: Labels,
}

impl Rejection {
    /// The `logging` section of the simulated service.
    pub fn to_logging(&self) -> Value {
        json!({ "driver": self.driver, "options": self.options })
    }
}

/// The built-in driver of which `name` is probably a misspelling. Any other unknown name is taken for a plugin.
pub(super) fn intended(kind: PluginKind, name: &str) -> Option<String> {
    let plugins = Plugin::of_every_engine();
    let built_in = Vec::from_iter(plugins.iter().filter(|it| it.kind == kind).map(|it| &*it.name));
    if name.is_empty() || built_in.contains(&name) {
        return None;
    }
    // A wider tolerance would refuse real drivers, such as l2bridge.
    let is_near =
        |known: &&str| strsim::osa_distance(&name.to_lowercase(), known) <= 1 || known.split('-').next() == Some(name);
    built_in.into_iter().find(is_near).map(str::to_owned)
}

/// A valid value for an option.
fn example(option: &str) -> &'static str {
    match option {
        "mode" => "non-blocking",
        "max-file" => "2",
        "size" => "0",
        "compress" | "cache-disabled" => "false",
        "syslog-facility" => "daemon",
        "syslog-format" => "rfc5424",
        _ if option.ends_with("-size") => "1m",
        _ if option.ends_with("-address") => "tcp://placeholder:1",
        _ => "placeholder",
    }
}

fn with_examples(options: &Value) -> Labels {
    let names = options.as_object().into_iter().flatten().map(|(name, _)| name);
    names.map(|name| (name.clone(), example(name).to_owned())).collect()
}

/// Whether a setting uses a variable. The drill then has a placeholder, or lacks the value of the real deployment.
fn has_variable(source: &Source, path: &[&str]) -> bool {
    let mut values = source.files.iter().map(|file| path.iter().fold(&file.config, |value, key| &value[key]));
    values.any(|value| flatten(value).contains('$'))
}

fn misspelling(kind: PluginKind, noun: &str, path: String, driver: &str) -> Option<Rejection> {
    let intended = intended(kind, driver)?;
    Some(Rejection {
        path,
        reason: format!("Docker has no {noun} driver {driver}"),
        advice: format!("change the driver to {intended}"),
        driver: driver.to_owned(),
        options: Labels::new(),
    })
}

/// Checks the `logging` section of a service.
pub(super) fn check_logging(source: &Source, service: &str) -> Option<Rejection> {
    let logging = source.project.services.get(service)?.get("logging")?;
    let driver = flatten(&logging["driver"]);
    if driver == "none" || has_variable(source, &["services", service, "logging", "driver"]) {
        return None;
    }
    let path = format!("services.{service}.logging");
    if let Some(rejection) = misspelling(PluginKind::Log, "logging", format!("{path}.driver"), &driver) {
        return Some(rejection);
    }
    let check = |options: &Labels| verify_log_options(&LogConfig { driver: driver.clone(), config: options.clone() });
    let examples = with_examples(&logging["options"]);
    let mut options = examples.clone();
    for (name, value) in &mut options {
        if !has_variable(source, &["services", service, "logging", "options", name]) {
            *value = flatten(&logging["options"][name]);
        }
    }
    let error = check(&options).err()?;
    let path = format!("{path}.options");
    // An error that remains with valid values is about the names, so it can quote no real value.
    if let Err(error) = check(&examples) {
        let reason = format!("Docker rejects its logging options: {error}");
        let advice = match driver.as_str() {
            "" => "correct the options, or name the driver that they are meant for",
            _ => "correct the options of that driver",
        };
        return Some(Rejection { path, reason, advice: advice.into(), driver, options: examples });
    }
    let is_culprit = |name: &&String| {
        let mut repaired = options.clone();
        repaired.insert((*name).clone(), example(name).to_owned());
        check(&repaired).err().as_ref() != Some(&error)
    };
    let culprit = options.keys().find(is_culprit)?.clone();
    // The daemon quotes a value only in a message with a colon.
    let explanation = if error.contains(':') { String::new() } else { format!(": {error}") };
    let mut options = examples;
    options.insert(culprit.clone(), INVALID_VALUE.into());
    Some(Rejection {
        path: format!("{path}.{culprit}"),
        reason: format!("Docker rejects the value of its logging option {culprit}{explanation}"),
        advice: format!("correct the value of {culprit}"),
        driver,
        options,
    })
}

/// Checks the names of a volume's options. Whether their values work depends on the real hosts.
pub(super) fn check_volume(source: &Source, key: &str) -> Option<Rejection> {
    let volume = source.project.volumes.get(key).filter(|volume| !volume.contains_key("external"))?;
    let driver = volume.get("driver").map(flatten).unwrap_or_default();
    if driver.is_empty() && has_variable(source, &["volumes", key, "driver"]) {
        return None;
    }
    if !matches!(driver.as_str(), "" | "local") {
        return misspelling(PluginKind::Volume, "volume", format!("volumes.{key}.driver"), &driver);
    }
    let options = with_examples(volume.get("driver_opts")?);
    let error = verify_local_volume_options(&options).err()?;
    Some(Rejection {
        path: format!("volumes.{key}.driver_opts"),
        reason: format!("Docker rejects the options of volume {key}: {error}"),
        advice: "correct driver_opts; the local driver mounts a `device` of a `type`, with the options in `o`".into(),
        driver: "local".into(),
        options,
    })
}
