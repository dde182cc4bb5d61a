//! Flag parsing that matches Go's pflag: long and short forms, grouped boolean flags and error messages.
//!
//! cli.md §2 (last paragraph), §3.2, §14. This module defines the value types; `table` lists each command's flags.

pub mod inert;

use super::{format, mount, port, value};
use crate::swarm::api::{Filters, Labels, Mount, PlacementPreference, PortConfig};
use std::collections::BTreeMap;

/// The type of a flag's value. Determines its validation and its placeholder in help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each is the type of the values")]
pub enum Kind {
    Bool,
    Text,
    Uint,
    Uint16,
    Uint32,
    Int,
    Float,
    Duration,
    /// A health check duration, which must not be negative.
    Health,
    Cpus,
    Bytes,
    Swap,
    List,
    Map,
    Gpus,
    EnvList,
    LabelList,
    DnsList,
    DomainList,
    HostList,
    Filter,
    Port,
    Mount,
    Network,
    Secret,
    Config,
    Preference,
    Words,
    /// A list whose values may be comma-separated.
    Strings,
    Ulimit,
    GenericResource,
    CredentialSpec,
    Networks,
    NodeAddress,
    ExternalCa,
    PemFile,
}

impl Kind {
    /// The placeholder that help shows after the flag.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Bool => "",
            Kind::Text => "string",
            Kind::Uint => "uint",
            Kind::Uint16 => "uint16",
            Kind::Uint32 => "uint32",
            Kind::Map => "map",
            Kind::Gpus => "gpu-request",
            Kind::Int => "int",
            Kind::Float => "float",
            Kind::Duration | Kind::Health => "duration",
            Kind::Cpus => "decimal",
            Kind::Bytes | Kind::Swap => "bytes",
            Kind::List
            | Kind::GenericResource
            | Kind::EnvList
            | Kind::LabelList
            | Kind::DnsList
            | Kind::DomainList
            | Kind::HostList => "list",
            Kind::Filter => "filter",
            Kind::Port => "port",
            Kind::Mount => "mount",
            Kind::Network => "network",
            Kind::Secret => "secret",
            Kind::Config => "config",
            Kind::Preference => "pref",
            Kind::Words => "command",
            Kind::Strings => "strings",
            Kind::Ulimit => "ulimit",
            Kind::CredentialSpec => "credential-spec",
            Kind::Networks => "ipNetSlice",
            Kind::NodeAddress => "node-addr",
            Kind::ExternalCa => "external-ca",
            Kind::PemFile => "pem-file",
        }
    }

    /// Whether the flag can be repeated to give more values.
    pub fn is_list(self) -> bool {
        !matches!(
            self,
            Kind::Bool
                | Kind::Text
                | Kind::Uint
                | Kind::Uint16
                | Kind::Uint32
                | Kind::Int
                | Kind::Float
                | Kind::Duration
                | Kind::Health
                | Kind::Cpus
                | Kind::Bytes
                | Kind::Swap
                | Kind::Words
                | Kind::CredentialSpec
                | Kind::NodeAddress
                | Kind::PemFile
        )
    }

    /// Validates a value, with Docker's error message.
    fn check(self, text: &str) -> Result<(), String> {
        match self {
            Kind::Bool => value::boolean(text).map(drop),
            Kind::Text | Kind::List | Kind::Map | Kind::Gpus | Kind::PemFile => Ok(()),
            Kind::Strings if text.is_empty() => Ok(()),
            Kind::Strings => value::csv_record(text).map(drop),
            Kind::NodeAddress => value::node_address(text).map(drop),
            Kind::ExternalCa => value::external_ca(text).map(drop),
            Kind::Uint => value::unsigned(text, 64).map(drop),
            Kind::Uint16 => value::unsigned(text, 16).map(drop),
            Kind::Uint32 => value::unsigned(text, 32).map(drop),
            Kind::Int => value::signed(text).map(drop),
            Kind::Float => value::float(text).map(drop),
            Kind::Duration => value::duration(text).map(drop),
            Kind::Health => match value::duration(text)? {
                nanos if nanos < 0 => Err("duration cannot be negative".into()),
                _ => Ok(()),
            },
            Kind::Cpus => value::cpus(text).map(drop),
            Kind::Bytes => value::bytes(text).map(drop),
            Kind::Swap if text == "-1" => Ok(()),
            Kind::Swap => value::bytes(text).map(drop),
            Kind::EnvList => value::environment(text),
            Kind::LabelList => value::label(text),
            Kind::DnsList => value::ip_address(text),
            Kind::DomainList => value::domain(text).map(drop),
            Kind::HostList => value::extra_host(text),
            Kind::Filter if text.is_empty() => Ok(()),
            Kind::Filter => value::filter(text).map(drop),
            Kind::Port => port::publish(text).map(drop),
            Kind::Mount => mount::parse(text, "").map(drop),
            Kind::Network => value::network(text),
            Kind::Secret => value::file_reference(text, "secret"),
            Kind::Config => value::file_reference(text, "config"),
            Kind::Preference => value::preference(text).map(drop),
            Kind::Words => value::shell_words(text).map(drop),
            Kind::Ulimit => value::ulimit(text).map(drop),
            Kind::GenericResource if text.contains('=') => Ok(()),
            Kind::GenericResource => Err(format!("invalid generic-resource format `{text}` expected `name=value`")),
            Kind::CredentialSpec
                if text.is_empty() || ["config://", "file://", "registry://"].iter().any(|p| text.starts_with(p)) =>
            {
                Ok(())
            }
            Kind::CredentialSpec => {
                Err(r#"invalid credential spec: value must be prefixed with "config://", "file://", or "registry://""#
                    .into())
            }
            Kind::Networks if text.is_empty() => Ok(()),
            Kind::Networks => text.split(',').try_for_each(|net| {
                let ok = net.trim().split_once('/').is_some_and(|(address, length)| {
                    let max_length =
                        address.parse().map(|address: std::net::IpAddr| if address.is_ipv4() { 32 } else { 128 });
                    length.parse::<u8>().is_ok_and(|length| max_length.is_ok_and(|max_length| length <= max_length))
                });
                if ok { Ok(()) } else { Err(format!("invalid string being converted to CIDR: {net}")) }
            }),
        }
    }
}

/// One flag of a command.
#[derive(Clone, Copy, Debug)]
pub struct Flag {
    /// The long name, without `--`.
    pub long: &'static str,
    /// The short name, without `-`.
    pub short: Option<char>,
    /// The type of the value.
    pub kind: Kind,
    /// The default as help shows it.
    pub default: &'static str,
    /// Help text, written for swarmlab.
    pub help: &'static str,
    /// Whether the model supports the flag. Using an unmodelled flag is an error.
    pub modelled: bool,
}

impl Flag {
    /// Creates a flag with no short name or default.
    pub const fn new(long: &'static str, kind: Kind, help: &'static str) -> Flag {
        Flag { long, short: None, kind, default: "", help, modelled: true }
    }

    /// Sets the short name.
    pub const fn short(self, short: char) -> Flag {
        Flag { short: Some(short), ..self }
    }

    /// Sets the default that help shows.
    pub const fn default(self, default: &'static str) -> Flag {
        Flag { default, ..self }
    }

    /// Marks the flag as recognised but unmodelled, so using it is an error.
    pub const fn unmodelled(self) -> Flag {
        Flag { modelled: false, ..self }
    }

    /// The flag's names as error messages show them: `-p, --publish`.
    fn names(&self) -> String {
        match self.short {
            Some(short) => format!("-{short}, --{}", self.long),
            None => format!("--{}", self.long),
        }
    }
}

/// A parsed command line: flags in order of appearance, and positional arguments.
#[derive(Clone, Debug, Default)]
pub struct ParsedFlags {
    given: Vec<(&'static str, String)>,
    /// The positional arguments.
    pub arguments: Vec<String>,
    /// Whether `-h` was used rather than `--help`.
    pub short_help: bool,
}

/// Hidden legacy flag names that Docker still accepts, and their current names.
const LEGACY_ALIASES: [(&str, &str); 3] =
    [("net", "network"), ("net-alias", "network-alias"), ("dns-opt", "dns-option")];

/// Parses the arguments after the command name. Unless `interspersed`, the first positional argument ends the flags.
pub fn parse(flags: &[Flag], interspersed: bool, words: &[String]) -> Result<ParsedFlags, String> {
    let mut parsed = ParsedFlags::default();
    let mut words = words.iter();
    while let Some(word) = words.next() {
        if word == "--" {
            parsed.arguments.extend(words.cloned());
            break;
        }
        if let Some(body) = word.strip_prefix("--") {
            let (name, value) = body.split_once('=').map_or((body, None), |(name, value)| (name, Some(value)));
            if name.is_empty() || name.starts_with('-') {
                return Err(format!("bad flag syntax: {word}"));
            }
            let find_flag = |name: &str| flags.iter().find(|flag| flag.long == name);
            let find_legacy =
                || LEGACY_ALIASES.iter().find(|(old, _)| *old == name).and_then(|(_, new)| find_flag(new));
            let flag = find_flag(name).or_else(find_legacy).ok_or_else(|| format!("unknown flag: --{name}"))?;
            let value = match value {
                Some(value) => value.to_owned(),
                None if flag.kind == Kind::Bool => "true".into(),
                None => words.next().cloned().ok_or_else(|| format!("flag needs an argument: --{name}"))?,
            };
            parsed.set(flag, value)?;
        } else if word.len() > 1 && word.starts_with('-') {
            let mut group = &word[1..];
            while let Some(letter) = group.chars().next() {
                let rest = &group[letter.len_utf8()..];
                let flag = match flags.iter().find(|flag| flag.short == Some(letter)) {
                    Some(flag) => flag,
                    None if letter == 'h' => {
                        parsed.short_help = true;
                        flags
                            .iter()
                            .find(|flag| flag.long == "help")
                            .ok_or(format!("unknown shorthand flag: 'h' in -{group}"))?
                    }
                    None => return Err(format!("unknown shorthand flag: '{letter}' in -{group}")),
                };
                let (value, next) = match rest.strip_prefix('=') {
                    Some(value) => (value.to_owned(), ""),
                    None if flag.kind == Kind::Bool => ("true".into(), rest),
                    None if !rest.is_empty() => (rest.to_owned(), ""),
                    None => {
                        let value = words.next().cloned();
                        (value.ok_or(format!("flag needs an argument: '{letter}' in -{group}"))?, "")
                    }
                };
                parsed.set(flag, value)?;
                group = next;
            }
        } else {
            parsed.arguments.push(word.clone());
            if !interspersed {
                parsed.arguments.extend(words.cloned());
                break;
            }
        }
    }
    Ok(parsed)
}

impl ParsedFlags {
    fn set(&mut self, flag: &Flag, value: String) -> Result<(), String> {
        // Only `run` and `create` check the names of sysctls in the client.
        let is_sysctl = (flag.long, flag.kind) == ("sysctl", Kind::Map);
        if is_sysctl { value::sysctl(&value) } else { flag.kind.check(&value) }.map_err(|error| {
            format!("invalid argument {} for {} flag: {error}", format::quote(&value), format::quote(&flag.names()))
        })?;
        self.given.push((flag.long, value));
        if flag.kind == Kind::Port && self.all(flag.long).map(port::count).sum::<usize>() > port::MAX_PORTS {
            return Err(format!(
                "swarmlab: {} asks for more than {} ports",
                format::quote(&flag.names()),
                port::MAX_PORTS
            ));
        }
        Ok(())
    }

    /// The names of the flags that were given, in order.
    pub fn given(&self) -> impl Iterator<Item = &'static str> {
        self.given.iter().map(|(name, _)| *name)
    }

    /// The flags that were given with their values, in order.
    pub(super) fn pairs(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.given.iter().map(|(name, value)| (*name, value.as_str()))
    }

    /// Whether a flag was given (pflag's `Changed`).
    pub fn changed(&self, name: &str) -> bool {
        self.given.iter().any(|(given, _)| *given == name)
    }

    /// Whether any flag with one of these names was given.
    pub fn any_changed(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.changed(name))
    }

    /// All values of a flag, in order.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.given.iter().filter(move |(given, _)| *given == name).map(|(_, value)| value.as_str())
    }

    /// The last value of a flag.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.all(name).last()
    }

    /// A boolean; false when it was not given.
    pub fn is_set(&self, name: &str) -> bool {
        self.text(name).is_some_and(|text| value::boolean(text).unwrap_or(false))
    }

    /// A boolean, if given.
    pub fn boolean(&self, name: &str) -> Option<bool> {
        self.text(name).and_then(|text| value::boolean(text).ok())
    }

    /// An unsigned integer, if given.
    pub fn unsigned(&self, name: &str) -> Option<u64> {
        self.text(name).and_then(|text| value::unsigned(text, 64).ok())
    }

    /// An integer, if given.
    pub fn signed(&self, name: &str) -> Option<i64> {
        self.text(name).and_then(|text| value::signed(text).ok())
    }

    /// A ratio, if given.
    pub fn float(&self, name: &str) -> Option<f32> {
        self.text(name).and_then(|text| value::float(text).ok())
    }

    /// Nanoseconds, if given.
    pub fn duration(&self, name: &str) -> Option<i64> {
        self.text(name).and_then(|text| value::duration(text).ok())
    }

    /// NanoCPUs, if given.
    pub fn cpus(&self, name: &str) -> Option<i64> {
        self.text(name).and_then(|text| value::cpus(text).ok())
    }

    /// Bytes, if given.
    pub fn bytes(&self, name: &str) -> Option<i64> {
        self.text(name).and_then(|text| value::bytes(text).ok())
    }

    /// Bytes or -1, if given.
    pub fn swap(&self, name: &str) -> Option<i64> {
        self.text(name).and_then(|text| if text == "-1" { Some(-1) } else { value::bytes(text).ok() })
    }

    /// The value split into shell words, if given.
    pub fn words(&self, name: &str) -> Option<Vec<String>> {
        self.text(name).and_then(|text| value::shell_words(text).ok())
    }

    /// All ports of a `--publish`.
    pub fn ports(&self, name: &str) -> Vec<PortConfig> {
        self.all(name).filter_map(|text| port::publish(text).ok()).flatten().collect()
    }

    /// All placement preferences.
    pub fn preferences(&self, name: &str) -> Vec<PlacementPreference> {
        self.all(name).filter_map(|text| value::preference(text).ok()).collect()
    }

    /// `KEY=VALUE` and `KEY` as a map; later ones win.
    pub fn labels(&self, name: &str) -> Labels {
        self.all(name)
            .map(|text| text.split_once('=').unwrap_or((text, "")))
            .map(|(key, value)| (key.to_owned(), value.to_owned()))
            .collect()
    }

    /// All mounts. Relative paths are resolved against `directory`.
    pub fn mounts(&self, name: &str, directory: &str) -> Vec<Mount> {
        self.all(name).filter_map(|text| mount::parse(text, directory).ok()).collect()
    }

    /// All values of a list flag, split at commas.
    pub fn strings(&self, name: &str) -> Vec<String> {
        self.all(name).filter(|text| !text.is_empty()).flat_map(value::csv).collect()
    }

    /// All filters.
    pub fn filters(&self) -> Filters {
        let mut filters: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (key, value) in self.all("filter").filter_map(|text| value::filter(text).ok()) {
            let values = filters.entry(key).or_default();
            if !values.contains(&value) {
                values.push(value);
            }
        }
        Filters(filters)
    }
}
