//! Task requirements other than CPU and memory: generic resources, engine plugins and image platforms.
//!
//! Source: control-plane.md §3.4 (filters 2, 3 and 5), §4.4; SwarmKit's `api/genericresource`.

use crate::swarm::api;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A generic resource that a node offers or that is assigned to a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Generic {
    /// A number of interchangeable units.
    Discrete {
        /// The user-defined kind, such as `SSD`.
        kind: Arc<str>,
        /// The number of units.
        amount: i64,
    },
    /// A single named unit.
    Named {
        /// The user-defined kind, such as `GPU`.
        kind: Arc<str>,
        /// The unit's name.
        name: Arc<str>,
    },
}

/// A task's reservation of a generic resource.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct GenericRequest {
    /// The user-defined kind.
    pub kind: Arc<str>,
    /// The number of units.
    pub amount: i64,
}

impl Generic {
    /// Parses a daemon's generic resources, in the syntax of [`api::GenericResource::parse`].
    ///
    /// # Errors
    ///
    /// SwarmKit's error message.
    pub fn parse<'a>(terms: impl IntoIterator<Item = &'a str>) -> Result<Vec<Generic>, String> {
        let read =
            |resource: api::GenericResource| match (resource.discrete_resource_spec, resource.named_resource_spec) {
                (Some(spec), _) => Some(Generic::Discrete { kind: spec.kind.into(), amount: spec.value }),
                (None, Some(spec)) => Some(Generic::Named { kind: spec.kind.into(), name: spec.value.into() }),
                (None, None) => None,
            };
        Ok(api::GenericResource::parse(terms)?.into_iter().filter_map(read).collect())
    }

    /// Formats the resource in the syntax of [`Self::parse`].
    pub fn term(&self) -> String {
        match self {
            Generic::Discrete { kind, amount } => format!("{kind}={amount}"),
            Generic::Named { kind, name } => format!("{kind}={name}"),
        }
    }

    /// The container's environment variables for its assigned resources, such as `DOCKER_RESOURCE_GPU=a,b`.
    pub fn environment(assigned: &[Generic]) -> Vec<String> {
        let mut kinds: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for generic in assigned {
            let (kind, value) = match generic {
                Generic::Discrete { kind, amount } => (kind, amount.to_string()),
                Generic::Named { kind, name } => (kind, name.to_string()),
            };
            kinds.entry(format!("DOCKER_RESOURCE_{}", kind.to_uppercase())).or_default().push(value);
        }
        kinds.into_iter().map(|(name, values)| format!("{name}={}", values.join(","))).collect()
    }

    /// Converts resources to the Engine API type.
    pub fn shown(all: &[Generic]) -> Vec<api::GenericResource> {
        let convert = |generic: &Generic| match generic {
            Generic::Discrete { kind, amount } => api::GenericResource::discrete(kind, *amount),
            Generic::Named { kind, name } => api::GenericResource::named(kind, name),
        };
        all.iter().map(convert).collect()
    }

    /// The user-defined kind.
    pub fn kind(&self) -> &Arc<str> {
        match self {
            Generic::Discrete { kind, .. } | Generic::Named { kind, .. } => kind,
        }
    }

    /// The number of units.
    pub(crate) fn units(&self) -> i64 {
        if let Generic::Discrete { amount, .. } = self { *amount } else { 1 }
    }

    /// The units of one kind in a list.
    pub(crate) fn total(all: &[Generic], kind: &str) -> i64 {
        all.iter().filter(|generic| **generic.kind() == *kind).fold(0, |sum, it| sum.saturating_add(it.units()))
    }

    /// Whether the list has this named resource, or at least this discrete amount.
    pub fn is_in(&self, available: &[Generic]) -> bool {
        available.iter().any(|other| match (self, other) {
            (Generic::Discrete { kind, amount }, Generic::Discrete { kind: other_kind, amount: other_amount }) => {
                kind == other_kind && other_amount >= amount
            }
            _ => self == other,
        })
    }

    /// Subtracts this resource from the list. A missing resource is ignored.
    pub fn take_from(&self, available: &mut Vec<Generic>) {
        available.retain_mut(|other| match (self, other) {
            (Generic::Discrete { kind, amount }, Generic::Discrete { kind: other_kind, amount: other_amount })
                if kind == other_kind =>
            {
                *other_amount -= amount;
                *other_amount > 0
            }
            (_, other) => *self != *other,
        });
    }
}

impl GenericRequest {
    /// Selects resources from `free` for this request, named ones in order. Returns `None` if there are too few.
    pub fn claim(&self, free: &[Generic]) -> Option<Vec<Generic>> {
        let mut of_kind = free.iter().filter(|generic| *generic.kind() == self.kind).peekable();
        match of_kind.peek()? {
            Generic::Discrete { amount, .. } => (self.amount <= *amount)
                .then(|| vec![Generic::Discrete { kind: self.kind.clone(), amount: self.amount }]),
            Generic::Named { .. } => {
                let count = usize::try_from(self.amount).ok()?;
                let claimed: Vec<_> = of_kind.take(count).cloned().collect();
                (claimed.len() == count).then_some(claimed)
            }
        }
    }
}

/// An engine plugin, installed on a node or required by a task.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Plugin {
    /// The plugin type.
    pub kind: PluginKind,
    /// The plugin name, such as `overlay` or `rexray/ebs:latest`.
    pub name: Arc<str>,
}

/// The type of a plugin.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PluginKind {
    /// A log driver.
    Log = 0,
    /// A network driver.
    Network = 1,
    /// A volume driver.
    Volume = 2,
}

impl PluginKind {
    /// The name used in the Engine API.
    pub fn as_str(self) -> &'static str {
        match self {
            PluginKind::Log => "Log",
            PluginKind::Network => "Network",
            PluginKind::Volume => "Volume",
        }
    }
}

/// The built-in log drivers.
pub const LOG_PLUGINS: [&str; 9] =
    ["awslogs", "fluentd", "gcplogs", "gelf", "journald", "json-file", "local", "splunk", "syslog"];
/// The built-in network drivers.
const NETWORK_PLUGINS: [&str; 6] = ["bridge", "host", "ipvlan", "macvlan", "null", "overlay"];

impl Plugin {
    /// The built-in plugins, in the order that an engine reports them.
    pub fn of_every_engine() -> Arc<[Plugin]> {
        static PLUGINS: std::sync::OnceLock<Arc<[Plugin]>> = std::sync::OnceLock::new();
        let plugin = |kind, name: &&str| Plugin { kind, name: (*name).into() };
        let logs = LOG_PLUGINS.iter().map(|name| plugin(PluginKind::Log, name));
        let networks = NETWORK_PLUGINS.iter().map(|name| plugin(PluginKind::Network, name));
        PLUGINS.get_or_init(|| logs.chain(networks).chain([plugin(PluginKind::Volume, &"local")]).collect()).clone()
    }

    /// Whether the installed plugins include this one, by name or as `name:latest`. An engine that reports no log
    /// drivers accepts any.
    pub fn is_met_by(&self, installed: &[Plugin]) -> bool {
        let mut of_kind = installed.iter().filter(|plugin| plugin.kind == self.kind).peekable();
        if self.kind == PluginKind::Log && of_kind.peek().is_none() {
            return true;
        }
        of_kind.any(|plugin| {
            plugin.name == self.name || plugin.name.strip_suffix(":latest").is_some_and(|bare| *bare == *self.name)
        })
    }
}

/// An operating system and architecture. An empty field matches anything.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Platform {
    /// The operating system, such as `linux`.
    pub os: Arc<str>,
    /// The architecture, such as `amd64` or its kernel name `x86_64`.
    pub architecture: Arc<str>,
}

impl Platform {
    /// Whether an image for this platform runs on the given OS and architecture.
    pub fn runs_on(&self, os: &str, architecture: &str) -> bool {
        (self.os.is_empty() || *self.os == *os)
            && (self.architecture.is_empty()
                || normalize_architecture(&self.architecture) == normalize_architecture(architecture))
    }
}

/// Maps kernel architecture names to Go's.
fn normalize_architecture(architecture: &str) -> &str {
    match architecture {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(name: &str) -> Generic {
        Generic::Named { kind: "GPU".into(), name: name.into() }
    }

    fn discrete(amount: i64) -> Generic {
        Generic::Discrete { kind: "SSD".into(), amount }
    }

    #[test]
    fn generic_resources_are_claimed_and_taken() {
        let mut free = vec![discrete(3), named("a"), named("b")];
        let want = |kind: &str, amount| GenericRequest { kind: kind.into(), amount };
        assert_eq!(want("GPU", 2).claim(&free), Some(vec![named("a"), named("b")]));
        assert_eq!(want("GPU", 3).claim(&free), None);
        assert_eq!(want("SSD", 4).claim(&free), None);
        assert_eq!(want("TPU", 1).claim(&free), None);
        for claimed in want("SSD", 3).claim(&free).expect("there are three") {
            assert!(claimed.is_in(&free));
            claimed.take_from(&mut free);
        }
        named("a").take_from(&mut free);
        assert_eq!(free, [named("b")]);
        assert!(!named("a").is_in(&free) && !discrete(1).is_in(&free));
    }

    #[test]
    fn resources_round_trip_through_text() {
        let all = Generic::parse(["SSD=3", "GPU=b", "GPU=a"]).expect("they are right");
        assert_eq!(all, [named("b"), named("a"), discrete(3)]);
        let terms: Vec<String> = all.iter().map(Generic::term).collect();
        assert_eq!(Generic::parse(terms.iter().map(String::as_str)), Ok(all));
    }

    #[test]
    fn assigned_resources_become_environment_variables() {
        assert_eq!(
            Generic::environment(&[discrete(2), named("a"), named("b")]),
            ["DOCKER_RESOURCE_GPU=a,b", "DOCKER_RESOURCE_SSD=2"]
        );
    }

    #[test]
    fn plugins_match_by_name_or_latest_tag() {
        let need = |kind, name: &str| Plugin { kind, name: name.into() };
        let engine = [need(PluginKind::Volume, "local"), need(PluginKind::Volume, "ebs:latest")];
        assert!(need(PluginKind::Volume, "ebs").is_met_by(&engine));
        assert!(need(PluginKind::Volume, "ebs:latest").is_met_by(&engine));
        assert!(!need(PluginKind::Volume, "nfs").is_met_by(&engine));
        assert!(!need(PluginKind::Network, "overlay").is_met_by(&engine));
        assert!(need(PluginKind::Log, "any").is_met_by(&engine), "an engine that tells of no log drivers");
        assert!(!need(PluginKind::Log, "any").is_met_by(&Plugin::of_every_engine()));
    }

    #[test]
    fn platforms_support_wildcards_and_aliases() {
        let platform = |os: &str, architecture: &str| Platform { os: os.into(), architecture: architecture.into() };
        assert!(platform("linux", "amd64").runs_on("linux", "x86_64"));
        assert!(platform("", "arm64").runs_on("linux", "aarch64"));
        assert!(platform("linux", "").runs_on("linux", "riscv64"));
        assert!(!platform("windows", "amd64").runs_on("linux", "x86_64"));
        assert!(!platform("linux", "arm64").runs_on("linux", "x86_64"));
    }
}
