//! `--network`, `--secret` and `--config` of `service create`, and their `-add` and `-rm` forms in `service update`.
//! The client resolves names to IDs before it sends the spec.
//!
//! cli.md §7.4, §8.

use crate::docker::flags::ParsedFlags;
use crate::docker::script::{Context, Stop};
use crate::docker::value;
use crate::swarm::api::{
    ConfigReference, ContainerSpec, FileKind, FileTarget, Filters, NetworkAttachmentConfig, SecretReference, TaskSpec,
};

/// Parses a network flag without resolving names.
fn networks(flags: &ParsedFlags, name: &str) -> Vec<NetworkAttachmentConfig> {
    let parse = |text: &str| {
        let mut network = NetworkAttachmentConfig::default();
        if !text.contains('=') {
            text.clone_into(&mut network.target);
            return network;
        }
        // Docker also lowercases the values.
        for (key, value) in value::key_values(&text.to_lowercase()).unwrap_or_default() {
            match key.as_str() {
                "name" => network.target = value,
                "alias" => network.aliases.push(value),
                "driver-opt" => {
                    let (option, value) = value.split_once('=').unwrap_or((&value, ""));
                    network.driver_opts.insert(option.trim().to_owned(), value.trim().to_owned());
                }
                // Other keys do not apply to services.
                _ => {}
            }
        }
        network
    };
    flags.all(name).map(parse).collect()
}

fn network_id(context: &mut Context, name: &str) -> Result<String, Stop> {
    Ok(context.network(name, "swarm")??.id.clone())
}

/// Parses `--network` and resolves the names to IDs.
pub fn create_networks(context: &mut Context) -> Result<Vec<NetworkAttachmentConfig>, Stop> {
    let mut requested = networks(context.flags, "network");
    for network in &mut requested {
        network.target = network_id(context, &network.target)?;
    }
    requested.sort_by(|a, b| a.target.cmp(&b.target));
    Ok(requested)
}

/// Applies `--network-rm`, then `--network-add`.
pub fn update_networks(context: &mut Context, task: &mut TaskSpec) -> Result<(), Stop> {
    let flags = context.flags;
    if !flags.any_changed(&["network-add", "network-rm"]) {
        return Ok(());
    }
    for name in flags.all("network-rm") {
        let id = network_id(context, name)?;
        task.networks.retain(|network| network.target != id);
    }
    for mut network in networks(flags, "network-add") {
        let id = network_id(context, &network.target)?;
        if task.networks.iter().any(|existing| existing.target == id) {
            return Err(Stop::Failed(format!("service is already attached to network {}", network.target)));
        }
        network.target = id;
        task.networks.push(network);
    }
    task.networks.sort_by(|a, b| a.target.cmp(&b.target));
    Ok(())
}

/// A parsed `--secret` or `--config` value.
struct FileOption {
    name: String,
    target: FileTarget,
}

fn parse_file_options(flags: &ParsedFlags, flag: &str) -> Vec<FileOption> {
    let parse = |text: &str| {
        let mut file_option = FileOption {
            name: String::new(),
            target: FileTarget { name: String::new(), uid: "0".into(), gid: "0".into(), mode: 0o444 },
        };
        if !text.contains('=') && !text.contains(',') {
            text.clone_into(&mut file_option.name);
        } else {
            for (key, value) in value::key_values(text).unwrap_or_default() {
                match key.as_str() {
                    "source" | "src" => file_option.name = value,
                    "target" => file_option.target.name = value,
                    "uid" => file_option.target.uid = value,
                    "gid" => file_option.target.gid = value,
                    "mode" => {
                        let mode = value::unsigned(&value, 32).ok().and_then(|mode| u32::try_from(mode).ok());
                        file_option.target.mode = mode.unwrap_or(0o444);
                    }
                    _ => {}
                }
            }
        }
        if file_option.target.name.is_empty() {
            file_option.name.clone_into(&mut file_option.target.name);
        }
        file_option
    };
    flags.all(flag).map(parse).collect()
}

/// Resolves the secrets or configs in `flag` to IDs.
fn resolve_files(context: &mut Context, kind: FileKind, flag: &str) -> Result<Vec<(String, FileOption)>, Stop> {
    let requested = parse_file_options(context.flags, flag);
    if requested.is_empty() {
        return Ok(Vec::new());
    }
    let noun = kind.noun();
    let mut filters = Filters::default();
    for (index, option) in requested.iter().enumerate() {
        if requested[..index].iter().any(|other| other.target.name == option.target.name) {
            return Err(Stop::Failed(format!("duplicate {noun} target for {} not allowed", option.name)));
        }
        filters.add("name", &option.name);
    }
    let files = context.files(kind, filters)??;
    let mut found = Vec::new();
    for option in requested {
        match files.iter().find(|file| file.spec.name == option.name) {
            Some(file) => found.push((file.id.clone(), option)),
            None => return Err(Stop::Failed(format!("{noun} not found: {}", option.name))),
        }
    }
    Ok(found)
}

/// Appends the secrets and configs named by `flags` to a container spec.
pub fn add_files(context: &mut Context, container: &mut ContainerSpec, flags: [&str; 2]) -> Result<(), Stop> {
    let [secret, config] = flags;
    for (id, option) in resolve_files(context, FileKind::Secret, secret)? {
        container.secrets.push(SecretReference { file: option.target, id, name: option.name });
    }
    for (id, option) in resolve_files(context, FileKind::Config, config)? {
        container.configs.push(ConfigReference { file: option.target, id, name: option.name });
    }
    Ok(())
}

/// Applies the secret and config removals, then the additions.
pub fn update_files(context: &mut Context, container: &mut ContainerSpec) -> Result<(), Stop> {
    let flags = context.flags;
    container.secrets.retain(|secret| !flags.all("secret-rm").any(|name| name == secret.name));
    container.configs.retain(|config| !flags.all("config-rm").any(|name| name == config.name));
    add_files(context, container, ["secret-add", "config-add"])
}
