//! The Compose file schema. Each key has the format version that introduced it, the shape of its value, and its
//! normalised form. Keys are listed in the order that `stack config` prints them.
//!
//! Source: cli.md §10.2; the Compose file reference, versions 3.0 to 3.13. Forbidden keys (`extends`, `mem_limit`, ...)
//! are not listed, because `load` rejects them before validation.

use super::schema::{KeyPattern, Shape, Type};
use Shape::{Dict, Duration, Is, List, Natural, OneOf, Port, Table, TableOr, Word};
use Type::{Boolean, Integer, Mapping, Null, Number, String};

/// The schema of a mapping.
#[derive(Debug)]
pub struct Keys {
    /// The known keys, in Docker's output order.
    pub keys: &'static [Key],
    /// How unknown keys are handled.
    pub extra: UnknownKeys,
    /// Names of the required keys.
    pub required: &'static [&'static str],
}

/// How a mapping handles unknown keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnknownKeys {
    /// Reject them.
    Rejected,
    /// Allow only `x-*` keys: at the top level from version 3.4, and elsewhere from 3.7.
    Extensions,
    /// Ignore them.
    Ignored,
}

/// The schema of one key.
#[derive(Debug)]
pub struct Key {
    /// The name in the file.
    pub name: &'static str,
    /// The minor format version that introduced the key.
    pub since: u32,
    /// The shape of a valid value.
    shape: &'static Shape,
    /// The shape that applies before the given minor version.
    older: Option<(u32, &'static Shape)>,
    /// How the value is normalised.
    pub form: Form,
}

impl Key {
    /// The shape of a valid value in the given minor version.
    pub fn shape(&self, version: u32) -> &'static Shape {
        match self.older {
            Some((before, shape)) if version < before => shape,
            _ => self.shape,
        }
    }

    const fn since(self, since: u32) -> Key {
        Key { since, ..self }
    }

    const fn before(self, version: u32, shape: &'static Shape) -> Key {
        Key { older: Some((version, shape)), ..self }
    }
}

/// The normalised form of a value. Zero values are omitted unless noted otherwise.
#[derive(Clone, Copy, Debug)]
pub enum Form {
    /// A string.
    Text,
    /// A string. The schema also allows a number, but Docker cannot decode one.
    StrictText,
    /// A value that Docker validates and then drops.
    Dropped,
    /// A boolean.
    Flag,
    /// A boolean, kept even if false.
    OptionalFlag,
    /// An integer.
    Number,
    /// An unsigned integer of the given bit width.
    Unsigned(u32),
    /// An unsigned integer of the given bit width, kept even if zero.
    Count(u32),
    /// A floating-point ratio.
    Ratio,
    /// A Go duration string.
    Duration,
    /// A Go duration string, kept even if zero.
    OptionalDuration,
    /// A byte count, as a decimal string.
    Size,
    /// A command line, split into words.
    Words,
    /// The test of a health check.
    Test,
    /// A list of strings, to which later files append.
    Texts,
    /// Like `Texts`, but also accepts a single string.
    OneOrMore,
    /// A string mapping.
    Pairs,
    /// A string mapping that preserves names without a value.
    Variables,
    /// A list of `NAME:ADDRESS` entries.
    Hosts,
    /// A nested mapping.
    Table(&'static Keys),
    /// A nested mapping, kept even if empty.
    OptionalTable(&'static Keys),
    /// A list of mappings.
    Rows(&'static Keys),
    /// A build context path or a `build` mapping.
    Build,
    /// Published ports.
    Ports,
    /// Mounts.
    Volumes,
    /// Secrets or configs of a service.
    Files,
    /// Networks of a service, by name.
    Networks,
    /// Ulimits, by name.
    Ulimits,
    /// The `external` marker of an object that is created outside the stack.
    External,
}

const fn key(name: &'static str, shape: &'static Shape, form: Form) -> Key {
    Key { name, since: 0, shape, older: None, form }
}

const fn text(name: &'static str) -> Key {
    key(name, &TEXT, Form::Text)
}

const TEXT: Shape = Is(&[String]);
const FLAG: Shape = Is(&[Boolean]);
const INTEGER: Shape = Is(&[Integer]);
const NUMBER: Shape = Is(&[Number]);
const PLAIN_LIST: Shape = List { of: &TEXT, unique: false };
const TEXTS: Shape = List { of: &TEXT, unique: true };
const TEXT_OR_TEXTS: Shape = OneOf(&[Is(&[String]), List { of: &TEXT, unique: true }]);
const COMMAND: Shape = OneOf(&[Is(&[String]), List { of: &TEXT, unique: false }]);
const PAIRS: Shape = OneOf(&[
    Dict { names: KeyPattern::Any, of: &Is(&[String, Number, Null]), closed: true },
    List { of: &TEXT, unique: true },
]);
const OPTIONS: Shape = Dict { names: KeyPattern::Any, of: &Is(&[String, Number]), closed: false };
const EXTERNAL: Shape =
    TableOr(&[Boolean, Mapping], &Keys { keys: &[text("name")], extra: UnknownKeys::Rejected, required: &[] });
const OPEN_EXTERNAL: Shape =
    TableOr(&[Boolean, Mapping], &Keys { keys: &[text("name")], extra: UnknownKeys::Ignored, required: &[] });

const fn closed(keys: &'static [Key]) -> Keys {
    Keys { keys, extra: UnknownKeys::Rejected, required: &[] }
}

const fn open(keys: &'static [Key]) -> Keys {
    Keys { keys, extra: UnknownKeys::Ignored, required: &[] }
}

const fn extensible(keys: &'static [Key]) -> Keys {
    Keys { keys, extra: UnknownKeys::Extensions, required: &[] }
}

/// The top level of the file.
pub static ROOT: Keys = extensible(&[
    text("version"),
    key("services", &Dict { names: KeyPattern::ObjectName, of: &Table(&SERVICE), closed: true }, Form::Text),
    key(
        "networks",
        &Dict { names: KeyPattern::ObjectName, of: &TableOr(&[Mapping, Null], &NETWORK), closed: false },
        Form::Text,
    ),
    key(
        "volumes",
        &Dict { names: KeyPattern::ObjectName, of: &TableOr(&[Mapping, Null], &VOLUME), closed: true },
        Form::Text,
    ),
    key("secrets", &Dict { names: KeyPattern::ObjectName, of: &Table(&SECRET), closed: true }, Form::Text).since(1),
    key("configs", &Dict { names: KeyPattern::ObjectName, of: &Table(&CONFIG), closed: true }, Form::Text).since(3),
]);

/// A service.
pub static SERVICE: Keys = extensible(&[
    key("build", &OneOf(&[Is(&[String]), Table(&BUILD)]), Form::Build)
        .before(11, &OneOf(&[Is(&[String]), Table(&CLOSED_BUILD)])),
    key("cap_add", &TEXTS, Form::Texts),
    key("cap_drop", &TEXTS, Form::Texts),
    text("cgroupns_mode").since(9),
    text("cgroup_parent"),
    key("command", &COMMAND, Form::Words),
    key("configs", &FILES, Form::Files).since(3),
    text("container_name"),
    key("credential_spec", &Table(&CREDENTIALS), Form::Table(&CREDENTIALS)).since(3),
    key("depends_on", &TEXTS, Form::Texts),
    key("deploy", &TableOr(&[Mapping, Null], &DEPLOY), Form::Table(&DEPLOY)),
    key("devices", &TEXTS, Form::Texts),
    key("dns", &TEXT_OR_TEXTS, Form::OneOrMore),
    key("dns_search", &TEXT_OR_TEXTS, Form::OneOrMore),
    text("domainname"),
    key("entrypoint", &COMMAND, Form::Words),
    key("environment", &PAIRS, Form::Variables),
    key("env_file", &TEXT_OR_TEXTS, Form::OneOrMore),
    key("expose", &List { of: &Is(&[String, Number]), unique: true }, Form::Texts),
    key("external_links", &TEXTS, Form::Texts),
    key("extra_hosts", &PAIRS, Form::Hosts),
    text("hostname"),
    key("healthcheck", &Table(&HEALTHCHECK), Form::OptionalTable(&HEALTHCHECK)),
    text("image"),
    key("init", &FLAG, Form::OptionalFlag).since(7),
    text("ipc"),
    text("isolation").since(5),
    key("labels", &PAIRS, Form::Pairs),
    key("links", &TEXTS, Form::Texts),
    key("logging", &Table(&LOGGING), Form::OptionalTable(&LOGGING)),
    text("mac_address"),
    text("network_mode"),
    key("networks", &NETWORKS, Form::Networks),
    key("oom_score_adj", &INTEGER, Form::Number).since(13),
    key("pid", &Is(&[String, Null]), Form::Text),
    key("ports", &PORTS, Form::Ports).before(2, &List { of: &Port(&[String, Number]), unique: true }),
    key("privileged", &FLAG, Form::Flag),
    key("read_only", &FLAG, Form::Flag),
    text("restart"),
    key("secrets", &FILES, Form::Files).since(1),
    key("security_opt", &TEXTS, Form::Texts),
    key("shm_size", &Is(&[Number, String]), Form::StrictText),
    key("stdin_open", &FLAG, Form::Flag),
    key("stop_grace_period", &Duration, Form::OptionalDuration),
    text("stop_signal"),
    key("sysctls", &PAIRS, Form::Pairs),
    key("tmpfs", &TEXT_OR_TEXTS, Form::OneOrMore),
    key("tty", &FLAG, Form::Flag),
    key("ulimits", &ULIMITS, Form::Ulimits),
    text("user"),
    text("userns_mode"),
    key("volumes", &VOLUMES, Form::Volumes).before(2, &List { of: &TEXT, unique: true }),
    text("working_dir"),
]);

/// The `build` section, which `docker stack` ignores.
pub static BUILD: Keys = open(&[
    text("context"),
    text("dockerfile"),
    key("args", &PAIRS, Form::Variables),
    key("labels", &PAIRS, Form::Pairs).since(3),
    key("cache_from", &TEXTS, Form::OneOrMore).since(2),
    key("extra_hosts", &PAIRS, Form::Hosts).since(9),
    text("network").since(4),
    text("target").since(4),
    key("shm_size", &Is(&[Integer, String]), Form::Dropped).since(5),
]);

/// The `build` section before version 3.11.
static CLOSED_BUILD: Keys = closed(BUILD.keys);

/// The `credential_spec` section.
pub static CREDENTIALS: Keys = closed(&[text("config").since(8), text("file"), text("registry")]);

/// A service's secret or config reference, in the long syntax.
pub static FILE: Keys =
    open(&[text("source"), text("target"), text("uid"), text("gid"), key("mode", &NUMBER, Form::Count(32))]);
const FILES: Shape = List { of: &OneOf(&[Is(&[String]), Table(&FILE)]), unique: false };

/// The `deploy` section.
pub static DEPLOY: Keys = closed(&[
    text("mode"),
    key("replicas", &INTEGER, Form::Count(64)),
    key("labels", &PAIRS, Form::Pairs),
    key("update_config", &Table(&UPDATE), Form::OptionalTable(&UPDATE)),
    key("rollback_config", &Table(&UPDATE), Form::OptionalTable(&UPDATE)).since(7),
    key("resources", &Table(&RESOURCES), Form::Table(&RESOURCES)),
    key("restart_policy", &Table(&RESTART), Form::OptionalTable(&RESTART)),
    key("placement", &Table(&PLACEMENT), Form::Table(&PLACEMENT)),
    text("endpoint_mode").since(2),
]);

/// `update_config` and `rollback_config`.
pub static UPDATE: Keys = closed(&[
    key("parallelism", &INTEGER, Form::Count(64)),
    key("delay", &Duration, Form::Duration),
    text("failure_action"),
    key("monitor", &Duration, Form::Duration),
    key("max_failure_ratio", &NUMBER, Form::Ratio),
    key("order", &Word(&["start-first", "stop-first"]), Form::Text).since(4),
]);

/// Limits and reservations.
pub static RESOURCES: Keys = closed(&[
    key("limits", &Table(&LIMITS), Form::OptionalTable(&LIMITS)),
    key("reservations", &Table(&RESERVATIONS), Form::OptionalTable(&RESERVATIONS)),
]);
/// Resource limits.
pub static LIMITS: Keys =
    closed(&[text("cpus"), key("memory", &TEXT, Form::Size), key("pids", &INTEGER, Form::Number).since(9)]);
/// Resource reservations.
pub static RESERVATIONS: Keys = closed(&[
    text("cpus"),
    key("memory", &TEXT, Form::Size),
    key("generic_resources", &List { of: &Table(&GENERIC), unique: false }, Form::Rows(&GENERIC)).since(5),
]);
/// A generic resource.
pub static GENERIC: Keys = closed(&[key("discrete_resource_spec", &Table(&DISCRETE), Form::OptionalTable(&DISCRETE))]);
/// A discrete generic resource: a kind and a count.
pub static DISCRETE: Keys = closed(&[text("kind"), key("value", &NUMBER, Form::Number)]);

/// The restart policy.
pub static RESTART: Keys = closed(&[
    text("condition"),
    key("delay", &Duration, Form::OptionalDuration),
    key("max_attempts", &INTEGER, Form::Count(64)),
    key("window", &Duration, Form::OptionalDuration),
]);

/// Placement constraints and preferences.
pub static PLACEMENT: Keys = closed(&[
    key("constraints", &PLAIN_LIST, Form::Texts),
    key("preferences", &List { of: &Table(&PREFERENCE), unique: false }, Form::Rows(&PREFERENCE)).since(3),
    key("max_replicas_per_node", &INTEGER, Form::Unsigned(64)).since(8),
]);
/// A spread preference.
pub static PREFERENCE: Keys = closed(&[text("spread")]);

/// The health check.
pub static HEALTHCHECK: Keys = closed(&[
    key("test", &COMMAND, Form::Test),
    key("timeout", &Duration, Form::OptionalDuration).before(4, &TEXT),
    key("interval", &Duration, Form::OptionalDuration).before(4, &TEXT),
    key("retries", &NUMBER, Form::Count(64)),
    key("start_period", &Duration, Form::OptionalDuration).since(4),
    key("start_interval", &Duration, Form::OptionalDuration).since(12),
    key("disable", &FLAG, Form::Flag),
]);

/// The logging driver and its options.
pub static LOGGING: Keys = closed(&[
    text("driver"),
    key("options", &Dict { names: KeyPattern::Any, of: &Is(&[String, Number, Null]), closed: false }, Form::Pairs),
]);

/// A service's network attachment.
pub static SERVICE_NETWORK: Keys = closed(&[
    key("aliases", &TEXTS, Form::Texts),
    key("driver_opts", &OPTIONS, Form::Pairs).since(13),
    text("ipv4_address"),
    text("ipv6_address"),
]);
const NETWORKS: Shape = OneOf(&[
    List { of: &TEXT, unique: true },
    Dict { names: KeyPattern::ObjectName, of: &OneOf(&[Table(&SERVICE_NETWORK), Is(&[Null])]), closed: true },
]);

/// A published port, in the long syntax.
pub static PORT: Keys = closed(&[
    text("mode"),
    key("target", &INTEGER, Form::Unsigned(32)),
    key("published", &INTEGER, Form::Unsigned(32)),
    text("protocol"),
]);
const PORTS: Shape = List { of: &OneOf(&[Port(&[Number]), Port(&[String]), Table(&PORT)]), unique: true };

/// A ulimit, in the long syntax.
pub static ULIMIT: Keys = Keys {
    keys: &[key("soft", &INTEGER, Form::Number), key("hard", &INTEGER, Form::Number)],
    extra: UnknownKeys::Rejected,
    required: &["soft", "hard"],
};
const ULIMITS: Shape =
    Dict { names: KeyPattern::Lowercase, of: &OneOf(&[Is(&[Integer]), Table(&ULIMIT)]), closed: false };

/// A mount, in the long syntax.
pub static MOUNT: Keys = Keys {
    keys: &[
        text("type"),
        text("source"),
        text("target"),
        key("read_only", &FLAG, Form::Flag),
        text("consistency"),
        key("bind", &Table(&BIND), Form::OptionalTable(&BIND)),
        key("volume", &Table(&VOLUME_OPTIONS), Form::OptionalTable(&VOLUME_OPTIONS)),
        key("tmpfs", &Table(&TMPFS), Form::OptionalTable(&TMPFS)).since(6),
    ],
    extra: UnknownKeys::Rejected,
    required: &["type"],
};
/// Bind mount options.
pub static BIND: Keys = open(&[text("propagation")]);
/// Volume mount options.
pub static VOLUME_OPTIONS: Keys = open(&[key("nocopy", &FLAG, Form::Flag)]);
/// tmpfs mount options.
pub static TMPFS: Keys = open(&[key("size", &Natural, Form::Number)]);
const VOLUMES: Shape = List { of: &OneOf(&[Is(&[String]), Table(&MOUNT)]), unique: false };

/// A network.
pub static NETWORK: Keys = extensible(&[
    text("name").since(5),
    text("driver"),
    key("driver_opts", &OPTIONS, Form::Pairs),
    key("ipam", &Table(&IPAM), Form::Table(&IPAM)),
    key("external", &EXTERNAL, Form::External),
    key("internal", &FLAG, Form::Flag),
    key("attachable", &FLAG, Form::Flag).since(2),
    key("labels", &PAIRS, Form::Pairs),
]);
/// A network's IPAM configuration.
pub static IPAM: Keys =
    closed(&[text("driver"), key("config", &List { of: &Table(&POOL), unique: false }, Form::Rows(&POOL))]);
/// A subnet.
pub static POOL: Keys = closed(&[text("subnet")]);

/// A volume.
pub static VOLUME: Keys = extensible(&[
    text("name").since(4),
    text("driver"),
    key("driver_opts", &OPTIONS, Form::Pairs),
    key("external", &EXTERNAL, Form::External),
    key("labels", &PAIRS, Form::Pairs),
]);

/// A secret.
pub static SECRET: Keys = extensible(&[
    text("name").since(5),
    text("file"),
    key("external", &OPEN_EXTERNAL, Form::External),
    key("labels", &PAIRS, Form::Pairs),
    text("driver").since(8),
    key("driver_opts", &OPTIONS, Form::Pairs).since(8),
    text("template_driver").since(8),
]);

/// A config.
pub static CONFIG: Keys = extensible(&[
    text("name").since(5),
    text("file"),
    key("external", &OPEN_EXTERNAL, Form::External),
    key("labels", &PAIRS, Form::Pairs),
    text("template_driver").since(8),
]);
