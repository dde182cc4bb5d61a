//! Keeps confidential values out of the output. They become placeholders before the simulation sees them.

use super::extension;
use super::source::File;
use crate::confidential::credentials::{ARGUMENT_SEPARATOR, may_be_sensitive};
use crate::confidential::{ConfidentialValues, is_common};
use crate::observe::needs::{host_variable, is_service_name};
use crate::swarm::daemon::image::record::{is_database_choice, is_database_variable, scheme_and_address};
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// Further uses of variables are interpolated, but not reported.
const MAX_REFERENCES: usize = 10_000;

/// Takes the place of a host name that only a service could have, although none has it.
pub(super) const UNKNOWN_HOST: &str = "placeholder-host";

const SWITCHES: &[&str] = &["true", "false", "yes", "no", "on", "off", "trust", "root"];
const LOCAL_HOSTS: &[&str] = &["", "+", "*", "localhost", "0.0.0.0", "127.0.0.1"];

/// Keys whose content goes to the application or to a driver. Swarm needs the real value of all others.
const OPAQUE_KEYS: &[&str] = &[
    "build",
    "command",
    "credential_spec",
    "domainname",
    "driver_opts",
    "entrypoint",
    "environment",
    "extra_hosts",
    "hostname",
    "labels",
    "logging",
    "test",
];

/// Where a service has commands and labels, as JSON pointers.
const COMMANDS: [&str; 3] = ["/command", "/entrypoint", "/healthcheck/test"];
const LABELS: [&str; 2] = ["/labels", "/deploy/labels"];

#[derive(Default)]
pub(super) struct Redactor {
    pub service_names: BTreeSet<String>,
    pub values: ConfidentialValues,
}

impl Redactor {
    pub fn placeholder(&mut self, name: &str, value: &str) -> String {
        self.values.placeholder(name, value)
    }

    /// Learns the credentials that a service's environment, labels, command and health check spell out.
    pub fn add_credentials(&mut self, service: &Map<String, Value>) {
        let service = Value::Object(service.clone());
        for place in ["/environment"].iter().chain(&LABELS) {
            for (name, value) in service.pointer(place).and_then(Value::as_object).into_iter().flatten() {
                self.values.add_variable(name, value.as_str().unwrap_or_default());
            }
        }
        for place in COMMANDS {
            self.values.add_credentials(&service.pointer(place).map(arguments).unwrap_or_default());
        }
    }

    /// Replaces the known values in a service's labels, command and health check.
    pub fn replace_credentials(&self, service: &mut Map<String, Value>) {
        let mut definition = Value::Object(std::mem::take(service));
        for place in LABELS {
            for value in
                definition.pointer_mut(place).and_then(Value::as_object_mut).into_iter().flat_map(Map::values_mut)
            {
                if let Some(text) = value.as_str().filter(|text| !is_common(text)) {
                    *value = self.values.with_placeholders(text).into();
                }
            }
        }
        for place in COMMANDS {
            if let Some(command) = definition.pointer_mut(place).filter(|command| command.is_array()) {
                let replaced = self.values.with_placeholders(&arguments(command)).into_owned();
                *command = replaced.split_terminator(ARGUMENT_SEPARATOR).skip(1).collect();
            }
        }
        if let Value::Object(definition) = definition {
            *service = definition;
        }
    }

    /// Like [`Self::variable`], but `why` can still tell which service an address names. With `marks_unknown`, it can also
    /// tell that it names none.
    pub fn environment(&mut self, name: &str, value: &str, marks_unknown: bool) -> String {
        let redacted = self.variable(name, value);
        if redacted == value || is_database_variable(name) || may_be_sensitive(name) {
            return redacted;
        }
        let (scheme, address) = scheme_and_address(value).unwrap_or(("", value));
        let (host, port) = address.split_at(address.find(':').unwrap_or(address.len()));
        let is_address = host_variable(&format!("{name}={value}")).is_some_and(|(_, found)| found == host)
            && scheme.chars().all(|c| c.is_ascii_alphanumeric() || "+:".contains(c))
            && (port.is_empty() || port[1..].parse::<u16>().is_ok());
        if !is_address {
            return redacted;
        }
        let prefix = if scheme.is_empty() { String::new() } else { format!("{scheme}://") };
        let is_internal = is_service_name(host) && !LOCAL_HOSTS.contains(&host) && !host.contains("value-");
        if self.service_names.contains(host) {
            format!("{prefix}{address}/{redacted}")
        } else if marks_unknown && is_internal && self.service_names.iter().all(|own| !own.eq_ignore_ascii_case(host)) {
            format!("{prefix}{UNKNOWN_HOST}/{redacted}")
        } else {
            redacted
        }
    }

    /// Keeps switches, small numbers and addresses within the stack, on which ports and health checks depend.
    pub fn variable(&mut self, name: &str, value: &str) -> String {
        if is_database_variable(name)
            && let Some((scheme @ "mongodb", address)) = scheme_and_address(value)
        {
            // The placeholder stands for the credentials and options.
            return format!("{scheme}://{}@{}", self.placeholder(name, value), self.variable(name, address));
        }
        let is_number = |text: &str| text.len() <= 5 && text.parse::<u16>().is_ok();
        let address = value.trim_start_matches("http://").trim_end_matches('/');
        let (host, port) = address.split_once(':').unwrap_or((address, "80"));
        if is_database_variable(name) && !LOCAL_HOSTS.contains(&host) {
            // The simulation must still tell a name in the swarm from one outside it, which has a dot.
            let is_plain = host.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c));
            let is_internal = is_plain && is_number(port) && !host.starts_with("value-");
            return if is_internal { value.to_owned() } else { self.placeholder(name, value) + ".invalid" };
        }
        let is_harmless = SWITCHES.contains(&value.to_lowercase().as_str())
            || is_number(value.strip_suffix(['s', 'm', 'h', 'd']).unwrap_or(value))
            || (is_number(port) && (LOCAL_HOSTS.contains(&host) || self.service_names.contains(host)))
            || is_database_choice(name, value)
            || value.starts_with("/run/secrets/")
            || (name.ends_with("_FILE") && value.starts_with('/'));
        if value.is_empty() || (is_harmless && !may_be_sensitive(name)) {
            value.to_owned()
        } else {
            self.placeholder(name, value)
        }
    }
}

/// The words of a command, with a separator before and after each.
fn arguments(command: &Value) -> String {
    let words = command.as_array().into_iter().flatten().filter_map(Value::as_str);
    words.fold(ARGUMENT_SEPARATOR.to_string(), |text, word| format!("{text}{word}{ARGUMENT_SEPARATOR}"))
}

/// Whether the value below these keys goes to the application or to a driver.
pub(super) fn is_opaque(path: &[&str]) -> bool {
    // The second key is a name, and a service may well be called `test`.
    path.iter().skip(2).any(|key| OPAQUE_KEYS.contains(key) || key.starts_with("x-"))
}

/// Removes the arguments of commands from a message of the simulation, because they may include a password.
pub(super) fn conceal(message: &str) -> String {
    if let Some((before, rest)) = message.split_once("health check `") {
        return format!("{before}health check{}", rest.rsplit_once('`').map_or("", |(_, after)| after));
    }
    let Some((before, rest)) = message.split_once("exec: \"") else { return message.to_owned() };
    let (command, after) = rest.split_once("\": ").unwrap_or((rest, ""));
    let Some(end) = command.find([' ', '=']) else { return message.to_owned() };
    let shown = format!("{}...", &command[..=end]);
    // The cause may repeat the command, as in `stat COMMAND: no such file or directory`.
    let cause = if after.starts_with("stat ") { after.rsplit(": ").next().unwrap_or_default() } else { after };
    format!("{before}exec: \"{shown}\": {}", cause.replace(command, &shown))
}

/// Removes the quoted text from a YAML error. An unquoted password causes these if it starts with `*` or `{`.
pub(super) fn conceal_in_error(error: &str, file: &[u8]) -> String {
    if error.starts_with("yaml: invalid map key") {
        return "yaml: invalid map key; put quotes around a value that starts with {".into();
    }
    let anchor = error.strip_prefix("yaml: unknown anchor '").and_then(|rest| rest.strip_suffix("' referenced"));
    let Some(alias) = anchor.map(|name| format!("*{name}")) else { return error.to_owned() };
    let line = String::from_utf8_lossy(file).lines().position(|line| line.contains(&alias));
    let line = line.map(|index| format!("line {}: ", index + 1)).unwrap_or_default();
    format!("yaml: {line}unknown anchor referenced; define it first, or put quotes around a value that starts with *")
}

/// One use of a variable.
#[derive(Clone)]
pub(super) struct Reference {
    pub name: String,
    pub file: String,
    pub line: usize,
    /// Empty outside `services`.
    pub service: String,
    /// The setting of that service.
    pub key: String,
    pub has_default: bool,
    /// It looks like the rest of a password, a hash or a script, and not like a variable for Docker.
    pub is_stray: bool,
    /// It shapes the deployment, as an image tag or a replica count does.
    pub is_structural: bool,
    /// It is certainly meant as a variable.
    is_deliberate: bool,
}

/// The variables that stack files interpolate.
#[derive(Default)]
pub(super) struct References {
    pub all: Vec<Reference>,
    structural: BTreeSet<String>,
    deliberate: BTreeSet<String>,
}

impl References {
    pub fn add(&mut self, file: &File) {
        let mut seen = BTreeSet::new();
        file.tree.for_each_value(&mut |path, id| {
            // Whatever is used of an extension is also visited through its alias.
            if path.first().is_none_or(|key| key.starts_with("x-")) || path.contains(&extension::KEY) {
                return;
            }
            if !seen.insert((path.get(..2).map(<[_]>::to_vec), is_opaque(path), id)) {
                return;
            }
            let node = &file.tree.nodes[id];
            for reference in references(file, path, node.line, node.text().unwrap_or_default()) {
                self.structural.extend(reference.is_structural.then(|| reference.name.clone()));
                self.deliberate.extend(reference.is_deliberate.then(|| reference.name.clone()));
                self.all.extend((self.all.len() < MAX_REFERENCES).then_some(reference));
            }
        });
    }

    pub fn is_structural(&self, name: &str) -> bool {
        self.structural.contains(name)
    }

    /// Whether a report may show a name. What follows a `$` in a password is a name too.
    pub fn may_show(&self, name: &str) -> bool {
        self.deliberate.contains(name)
    }
}

fn references(file: &File, path: &[&str], line: usize, text: &str) -> Vec<Reference> {
    let (service, key) = match path {
        ["services", service, "deploy", key, ..] => (*service, format!("deploy.{key}")),
        ["services", service, key, ..] => (*service, (*key).to_owned()),
        _ => ("", String::new()),
    };
    let (text, is_structural) = (text.replace("$$", "__"), !is_opaque(path));
    let reference = |(at, _): (usize, &str)| {
        let (before, rest) = (&text[..at], &text[at + 1..]);
        let (is_braced, rest) = rest.strip_prefix('{').map_or((false, rest), |rest| (true, rest));
        let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len());
        let (name, rest) = rest.split_at(end);
        let (has_lower, has_upper) = (name.contains(char::is_lowercase), name.contains(char::is_uppercase));
        // `-p$PASSWORD` and `v$VERSION` are common, so a conventional name may follow one letter.
        let in_word = before.chars().rev().take_while(|c| c.is_alphanumeric()).take(2).count() == 2;
        let is_whole = (before.is_empty() || before.ends_with('=')) && rest.is_empty();
        let is_unusual = if has_lower { has_upper || !is_whole } else { in_word && !name.contains('_') };
        (!name.is_empty()).then(|| Reference {
            name: name.to_owned(),
            file: file.name().to_owned(),
            line,
            service: service.to_owned(),
            key: key.clone(),
            has_default: rest.trim_start_matches(':').starts_with('-'),
            is_stray: !is_structural && !is_braced && is_unusual,
            is_structural,
            is_deliberate: is_structural || (is_braced && !(has_lower && in_word)),
        })
    };
    text.match_indices('$').take(MAX_REFERENCES).filter_map(reference).collect()
}
