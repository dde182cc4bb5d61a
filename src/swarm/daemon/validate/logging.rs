//! Checks a container's logging configuration. The engine checks the driver and the names of its options at creation,
//! but most values only when the container starts.
//!
//! Source: moby `daemon/logger` (`ValidateLogOpts`, and each driver's `ValidateLogOpt` and `New`).

use super::{Check, parse_int, reject_if};
use crate::swarm::api::go;
use crate::swarm::api::go::quote;
use crate::swarm::api::{Labels, LogConfig};
use crate::swarm::object::{NodeDescription, Plugin, PluginKind};

/// Options of every driver.
const BUILT_IN: &str = "mode max-buffer-size cache-disabled cache-max-size cache-max-file cache-compress";
/// Options that add attributes to each line.
const ATTRIBUTES: &str = "env env-regex labels labels-regex tag";
const ROTATION: &str = "max-file max-size compress";

/// The options of each built-in driver: those without a prefix, the prefix, and those that follow it.
fn options_of(driver: &str) -> Option<([&'static str; 2], &'static str, &'static str)> {
    Some(match driver {
        "json-file" | "local" => ([ATTRIBUTES, ROTATION], "", ""),
        "journald" => ([ATTRIBUTES, ""], "", ""),
        "syslog" => {
            ([ATTRIBUTES, ""], "syslog-", "address facility format tls-ca-cert tls-cert tls-key tls-skip-verify")
        }
        "gelf" => (
            [ATTRIBUTES, ""],
            "gelf-",
            "address compression-level compression-type tcp-max-reconnect tcp-reconnect-delay",
        ),
        "fluentd" => (
            [ATTRIBUTES, ""],
            "fluentd-",
            "address async async-reconnect-interval buffer-limit max-retries read-timeout request-ack retry-wait \
             sub-second-precision write-timeout",
        ),
        "awslogs" => (
            ["tag", ""],
            "awslogs-",
            "create-group create-stream credentials-endpoint datetime-format endpoint force-flush-interval-seconds \
             format group max-buffered-events multiline-pattern region stream",
        ),
        "splunk" => (
            [ATTRIBUTES, ""],
            "splunk-",
            "caname capath format gzip gzip-level index index-acknowledgment insecureskipverify source sourcetype token \
             url verify-connection",
        ),
        "gcplogs" => (["env env-regex labels labels-regex", ""], "gcp-", "log-cmd meta-id meta-name meta-zone project"),
        _ => return None,
    })
}

fn driver_of(log: &LogConfig) -> &str {
    if log.driver.is_empty() { "json-file" } else { &log.driver }
}

fn value<'a>(options: &'a Labels, key: &str) -> &'a str {
    options.get(key).map_or("", String::as_str)
}

/// The checks at creation.
pub(super) fn verify(log: &LogConfig, node: &NodeDescription) -> Check {
    verify_with(log, node.plugins.as_deref().unwrap_or_default())
}

/// The checks at creation and at the start, on an engine that has whichever plugin `log` names.
pub(crate) fn verify_log_options(log: &LogConfig) -> Check {
    verify_with(log, &[Plugin { kind: PluginKind::Log, name: driver_of(log).into() }])?;
    initialize(log)
}

fn verify_with(log: &LogConfig, plugins: &[Plugin]) -> Check {
    let (driver, options) = (driver_of(log), &log.config);
    if driver == "none" {
        return Ok(());
    }
    let mode = value(options, "mode");
    reject_if(!matches!(mode, "" | "blocking" | "non-blocking"), || {
        format!("logger: logging mode not supported: {mode}")
    })?;
    if let Some(size) = options.get("max-buffer-size") {
        reject_if(mode != "non-blocking", || {
            "logger: max-buffer-size option is only supported with 'mode=non-blocking'".into()
        })?;
        go::bytes(size).map_err(|error| format!("error parsing option max-buffer-size: {error}"))?;
    }
    let cache = value(options, "cache-disabled");
    reject_if(!cache.is_empty() && go::boolean(cache).is_err(), || {
        format!("invalid value for option cache-disabled: {cache}")
    })?;
    let Some((plain, prefix, prefixed)) = options_of(driver) else {
        let plugin = Plugin { kind: PluginKind::Log, name: driver.into() };
        return reject_if(!plugin.is_met_by(plugins), || {
            format!("error looking up logging plugin {driver}: plugin {} not found", quote(driver))
        });
    };
    if driver == "gelf" {
        verify_gelf_address(value(options, "gelf-address"))?;
    }
    let lists = |list: &str, key: &str| list.split_whitespace().any(|listed| listed == key);
    let is_known = |key: &str| {
        [BUILT_IN, plain[0], plain[1]].iter().any(|list| lists(list, key))
            || key.strip_prefix(prefix).is_some_and(|rest| lists(prefixed, rest))
    };
    if let Some(key) = options.keys().find(|key| !is_known(key)) {
        return Err(match driver {
            "local" => format!("unknown log opt '{key}' for log driver local"),
            "gelf" => format!("unknown log opt {} for gelf log driver", quote(key)),
            "gcplogs" => format!("{} is not a valid option for the gcplogs driver", quote(key)),
            _ => format!("unknown log opt '{key}' for {driver} log driver"),
        });
    }
    match driver {
        "syslog" => verify_syslog(options),
        "fluentd" => match value(options, "fluentd-address").split_once("://") {
            None | Some(("tcp" | "tls" | "unix", _)) => Ok(()),
            Some((scheme, rest)) => {
                Err(format!("invalid fluentd-address ({scheme}://{rest}): unsupported scheme: '{scheme}'"))
            }
        },
        "awslogs" => reject_if(value(options, "awslogs-group").is_empty(), || {
            "must specify a value for log opt 'awslogs-group'".into()
        }),
        _ => Ok(()),
    }
}

fn verify_gelf_address(address: &str) -> Check {
    reject_if(address.is_empty(), || "gelf-address is a required parameter".into())?;
    let endpoint = address.strip_prefix("udp://").or_else(|| address.strip_prefix("tcp://"));
    let endpoint = endpoint.ok_or("gelf: endpoint needs to be TCP or UDP")?;
    reject_if(!endpoint.contains(':'), || "gelf: please provide gelf-address as proto://host:port".into())
}

fn verify_syslog(options: &Labels) -> Check {
    const FACILITIES: &str = "kern user mail daemon auth syslog lpr news uucp cron authpriv ftp local0 local1 local2 local3 \
        local4 local5 local6 local7";
    let address = value(options, "syslog-address");
    let scheme = address.split_once(':').map_or("", |(scheme, _)| scheme);
    reject_if(!address.is_empty() && !matches!(scheme, "udp" | "tcp" | "tcp+tls" | "unix" | "unixgram"), || {
        format!("unsupported scheme: '{scheme}'")
    })?;
    let facility = value(options, "syslog-facility");
    let is_facility =
        FACILITIES.split(' ').any(|name| name == facility) || facility.parse::<u8>().is_ok_and(|number| number <= 23);
    reject_if(!facility.is_empty() && !is_facility, || "invalid syslog facility".into())?;
    reject_if(!matches!(value(options, "syslog-format"), "" | "rfc3164" | "rfc5424" | "rfc5424micro"), || {
        "Invalid syslog format".into()
    })
}

/// The checks that a driver makes when the container starts. Connections to log servers are not modelled.
pub(super) fn initialize(log: &LogConfig) -> Check {
    let options = &log.config;
    let (size, files, compress) = (options.get("max-size"), options.get("max-file"), options.get("compress"));
    match driver_of(log) {
        "json-file" => {
            if let Some(size) = size {
                reject_if(go::bytes(size)? <= 0, || "max-size must be a positive number".into())?;
            }
            let files = files.map_or(Ok(1), |files| parse_int(files))?;
            reject_if(files < 1, || "max-file cannot be less than 1".into())?;
            let compress = compress.map_or(Ok(false), |compress| go::boolean(compress))?;
            reject_if(compress && (files == 1 || size.is_none()), || {
                "compress cannot be true when max-file is less than 2 or max-size is not set".into()
            })
        }
        "local" => {
            if let Some(size) = size {
                go::bytes(size).map_err(|error| format!("invalid value for max-size: {size}: {error}"))?;
            }
            let count = |files: &String| {
                parse_int(files).map_err(|error| format!("invalid value for max-file: {files}: {error}"))
            };
            let files = files.map_or(Ok(5), count)?;
            let compress = compress.map_or(Ok(true), |compress| go::boolean(compress));
            let compress = compress.map_err(|error| format!("invalid boolean value for compress: {error}"))?;
            reject_if(files < 0, || "max-file must not be negative".into())?;
            reject_if(compress && files <= 1, || "compression cannot be enabled when max file count is 1".into())
        }
        "splunk" => ["splunk-url", "splunk-token"]
            .iter()
            .try_for_each(|key| reject_if(!options.contains_key(*key), || format!("splunk: {key} is expected"))),
        _ => Ok(()),
    }
}
