//! Pass-through flags of `service create`, `service update` and `run`. They are stored in the spec and shown by
//! `inspect`, but do not affect the simulation.
//!
//! cli.md §7.5, §8.

use crate::docker::flags::ParsedFlags;
use crate::docker::invocation::unmodelled;
use crate::docker::script::Stop;
use crate::docker::value;
use crate::swarm::api::{ContainerSpec, CredentialSpec, DnsConfig, Driver, Ulimit};
use std::collections::{BTreeMap, BTreeSet};

/// Applies the flags of `service create`.
///
/// # Errors
///
/// Fails for `--credential-spec config://`, which is not modelled.
pub fn create(flags: &ParsedFlags, container: &mut ContainerSpec) -> Result<(), Stop> {
    let all = |flag: &str| flags.all(flag).map(str::to_owned).collect::<Vec<_>>();
    container.groups = all("group");
    container.tty = flags.is_set("tty");
    container.read_only = flags.is_set("read-only");
    container.hosts = flags.all("host").map(value::host_line).collect();
    container.dns_config = Some(DnsConfig {
        nameservers: addresses(flags, "dns"),
        search: domains(flags, "dns-search"),
        options: all("dns-option"),
    });
    set_kernel_options(flags, container);
    credentials(flags, container)
}

/// Applies the flags of `docker run`, some of which have different names.
pub fn run(flags: &ParsedFlags, container: &mut ContainerSpec) {
    container.groups = flags.all("group-add").map(str::to_owned).collect();
    container.dns_config = Some(DnsConfig {
        nameservers: addresses(flags, "dns"),
        search: domains(flags, "dns-search"),
        options: flags.all("dns-option").map(str::to_owned).collect(),
    });
    set_kernel_options(flags, container);
}

fn set_kernel_options(flags: &ParsedFlags, container: &mut ContainerSpec) {
    container.sysctls = flags.labels("sysctl");
    container.ulimits = ulimits(flags, "ulimit", &[], "");
    // `RESET` applies only to updates.
    let from_flag = |flag: &str| {
        let mut names = capabilities(flags.all(flag));
        names.remove(RESET);
        capability_list(names)
    };
    (container.capability_add, container.capability_drop) = (from_flag("cap-add"), from_flag("cap-drop"));
    // `--cap-add` takes precedence over `--cap-drop`.
    container.capability_drop.retain(|capability| !container.capability_add.contains(capability));
}

/// Applies the flags of `service update`.
///
/// # Errors
///
/// Fails for `--credential-spec config://`, which is not modelled.
pub fn update(flags: &ParsedFlags, container: &mut ContainerSpec) -> Result<(), Stop> {
    let all = |flag: &str| flags.all(flag).map(str::to_owned).collect::<Vec<_>>();
    if flags.any_changed(&["group-add", "group-rm"]) {
        container.groups.extend(all("group-add"));
        container.groups.retain(|group| !flags.all("group-rm").any(|removed| removed == group));
        container.groups.sort();
    }
    container.tty = flags.boolean("tty").unwrap_or(container.tty);
    container.read_only = flags.boolean("read-only").unwrap_or(container.read_only);
    if flags.any_changed(&["host-add", "host-rm"]) {
        container.hosts = hosts(flags, &container.hosts);
    }
    let dns = ["dns-add", "dns-rm", "dns-search-add", "dns-search-rm", "dns-option-add", "dns-option-rm"];
    if flags.any_changed(&dns) {
        let config = container.dns_config.get_or_insert_default();
        merge(&mut config.nameservers, addresses(flags, "dns-add"), all("dns-rm"));
        merge(&mut config.search, domains(flags, "dns-search-add"), all("dns-search-rm"));
        merge(&mut config.options, all("dns-option-add"), all("dns-option-rm"));
    }
    for key in flags.labels("sysctl-rm").keys() {
        container.sysctls.remove(key);
    }
    container.sysctls.extend(flags.labels("sysctl-add"));
    container.ulimits = ulimits(flags, "ulimit-add", &container.ulimits, "ulimit-rm");
    if flags.any_changed(&["cap-add", "cap-drop"]) {
        update_capabilities(flags, container);
    }
    credentials(flags, container)
}

/// The logging driver and its options. `--log-opt` is ignored without `--log-driver`.
pub fn log_driver(flags: &ParsedFlags) -> Option<Driver> {
    let name = flags.text("log-driver").filter(|name| !name.is_empty())?;
    Some(Driver { name: name.to_owned(), options: flags.labels("log-opt") })
}

fn addresses(flags: &ParsedFlags, flag: &str) -> Vec<String> {
    let address = |text: &str| text.trim().parse::<std::net::IpAddr>().map(|address| address.to_string());
    flags.all(flag).filter_map(|text| address(text).ok()).collect()
}

fn domains(flags: &ParsedFlags, flag: &str) -> Vec<String> {
    flags.all(flag).filter_map(|text| value::domain(text).ok()).map(str::to_owned).collect()
}

/// Applies additions, then removals, then sorts and deduplicates.
fn merge(items: &mut Vec<String>, added: Vec<String>, removed: Vec<String>) {
    items.extend(added);
    items.retain(|item| !removed.contains(item));
    items.sort();
    items.dedup();
}

/// Applies `--host-rm`, then `--host-add`. `NAME` is removed from every line, `NAME:ADDRESS` only from lines with that
/// address.
fn hosts(flags: &ParsedFlags, lines: &[String]) -> Vec<String> {
    let removed: Vec<(&str, &str)> =
        flags.all("host-rm").map(|entry| entry.split_once(':').unwrap_or((entry, ""))).collect();
    let kept = lines.iter().filter_map(|line| {
        let (address, names) = line.split_once(char::is_whitespace)?;
        let is_removed = |name: &&str| {
            removed.iter().any(|(removed_name, removed_address)| {
                removed_name == name && (removed_address.is_empty() || *removed_address == address)
            })
        };
        let names: Vec<&str> = names.split_whitespace().filter(|name| !is_removed(name)).collect();
        (!names.is_empty()).then(|| format!("{address} {}", names.join(" ")))
    });
    let mut result: Vec<String> = Vec::new();
    for line in kept.chain(flags.all("host-add").map(value::host_line)) {
        if !result.contains(&line) {
            result.push(line);
        }
    }
    result
}

/// Applies ulimit removals, then additions. The last value for a name wins.
fn ulimits(flags: &ParsedFlags, add: &str, existing: &[Ulimit], remove: &str) -> Vec<Ulimit> {
    let mut limits: BTreeMap<String, Ulimit> =
        existing.iter().map(|limit| (limit.name.clone(), limit.clone())).collect();
    for name in flags.labels(remove).keys() {
        limits.remove(name);
    }
    let added = flags.all(add).filter_map(|text| value::ulimit(text).ok());
    limits.extend(added.map(|limit| (limit.name.clone(), limit)));
    limits.into_values().collect()
}

/// Matches every capability.
const ALL: &str = "ALL";
/// In an update, clears the spec's existing list.
const RESET: &str = "RESET";

/// Normalises capability names to upper case with a `CAP_` prefix.
fn capabilities<'a>(names: impl Iterator<Item = &'a str>) -> BTreeSet<String> {
    names
        .map(|name| match name.trim().to_uppercase() {
            name if name == ALL || name == RESET || name.starts_with("CAP_") => name,
            name => format!("CAP_{name}"),
        })
        .collect()
}

/// Converts to a list, which is just `ALL` if that is present.
fn capability_list(capabilities: BTreeSet<String>) -> Vec<String> {
    if capabilities.contains(ALL) { vec![ALL.into()] } else { capabilities.into_iter().collect() }
}

/// Applies `--cap-add` and `--cap-drop`. A capability in the opposite list is only removed from it; otherwise it is
/// inserted. Adding takes precedence over dropping.
fn update_capabilities(flags: &ParsedFlags, container: &mut ContainerSpec) {
    let normalise = |names: &[String]| capabilities(names.iter().map(String::as_str));
    let (mut add, mut drop) = (normalise(&container.capability_add), normalise(&container.capability_drop));
    let (mut to_add, mut to_drop) = (capabilities(flags.all("cap-add")), capabilities(flags.all("cap-drop")));
    if to_add.remove(RESET) {
        add.clear();
    }
    if to_drop.remove(RESET) {
        drop.clear();
    }
    for capability in to_drop.difference(&to_add) {
        if !add.remove(capability) {
            drop.insert(capability.clone());
        }
    }
    for capability in to_add {
        if !drop.remove(&capability) {
            add.insert(capability);
        }
    }
    (container.capability_add, container.capability_drop) = (capability_list(add), capability_list(drop));
}

/// Applies `--credential-spec` (Windows managed service accounts). An empty value removes it.
fn credentials(flags: &ParsedFlags, container: &mut ContainerSpec) -> Result<(), Stop> {
    let Some(text) = flags.text("credential-spec") else { return Ok(()) };
    let after = |prefix: &str| text.strip_prefix(prefix).map(str::to_owned);
    if after("config://").is_some() {
        return Err(Stop::Failed(unmodelled("--credential-spec config://")));
    }
    let spec = CredentialSpec {
        file: after("file://").unwrap_or_default(),
        registry: after("registry://").unwrap_or_default(),
        ..CredentialSpec::default()
    };
    if text.is_empty() {
        if let Some(privileges) = &mut container.privileges {
            privileges.credential_spec = None;
        }
    } else {
        container.privileges.get_or_insert_default().credential_spec = Some(spec);
    }
    Ok(())
}
