//! Loads a project of `docker compose` with the loader of `docker stack`, and prints it for `docker compose config`.
//!
//! Keys that only the Compose Specification has are translated or set aside first.

use super::{Source, list, read};
use crate::docker::compose::convert::scoped;
use crate::docker::compose::{self, Document, LoadContext, LoadError, Project, Section};
use crate::docker::script::{Context, Finish, Stop};
use crate::i18n::t;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// Service keys that `docker stack` rejects and whose effect is not modelled.
const SPECIFICATION_KEYS: &str = "annotations attach blkio_config cgroup cpu_count cpu_percent cpu_period cpu_quota \
    cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset develop device_cgroup_rules dns_opt gpus group_add label_file \
    mem_reservation mem_swappiness memswap_limit models oom_kill_disable pids_limit platform post_start pre_stop \
    provider pull_policy runtime storage_opt use_api_socket uts volumes_from";

/// Splits `ADDRESS:PUBLISHED:TARGET`, whose address `docker stack` drops.
fn split_address(port: &str) -> Option<(&str, &str)> {
    let (head, _) = port.rsplit_once(':')?;
    let (address, _) = head.rsplit_once(':')?;
    Some((address.trim_matches(['[', ']']), port[address.len() + 1..].trim_start_matches(':')))
}

/// The host address of each target port that has one.
type Addresses = BTreeMap<u64, String>;

fn translate(context: &mut Context, service: &mut Map<String, Value>, addresses: &mut Addresses) {
    for key in SPECIFICATION_KEYS.split_whitespace().filter(|key| service.shift_remove(*key).is_some()) {
        context.assume(t!(assume_no_effect, setting = key));
    }
    for key in ["profiles", "depends_on"] {
        service.shift_remove(key);
    }
    // Unlike `docker stack`, Compose accepts a number.
    compose::quote_shm_size(service);
    if let Some(replicas) = service.shift_remove("scale") {
        super::merge(service.entry("deploy").or_insert(json!({})), json!({ "replicas": replicas }));
    }
    if let Some(limit) = service.shift_remove("mem_limit") {
        let limits = json!({ "resources": { "limits": { "memory": super::text(&limit) } } });
        super::merge(service.entry("deploy").or_insert(json!({})), limits);
    }
    for port in service.get_mut("ports").and_then(Value::as_array_mut).into_iter().flatten() {
        if let Some(address) = port.as_object_mut().and_then(|port| port.shift_remove("host_ip")) {
            addresses.extend(port["target"].as_u64().map(|target| (target, super::text(&address))));
        } else if let Some((address, rest)) = port.as_str().and_then(split_address) {
            for config in crate::docker::port::publish(rest).unwrap_or_default() {
                addresses.insert(config.target_port.into(), address.to_owned());
            }
            *port = json!(rest);
        }
    }
}

/// A service's dependencies, each with its condition.
pub(super) fn dependencies(source: &Source, service: &str) -> BTreeMap<String, String> {
    let started = |name: String| (name, "service_started".to_owned());
    match &source.merged["services"][service]["depends_on"] {
        Value::Object(entries) => {
            entries.iter().map(|(name, entry)| (name.clone(), super::text(&entry["condition"]))).collect()
        }
        names => list(names).into_iter().map(started).collect(),
    }
}

/// The selected services and their dependencies, each after those that it depends on.
pub(super) fn start_order(source: &Source) -> Result<Vec<String>, String> {
    let (mut waiting, mut needed) = (BTreeMap::new(), source.selected.clone());
    while let Some(name) = needed.pop() {
        if waiting.contains_key(&name) {
            continue;
        }
        let others: Vec<String> = dependencies(source, &name).into_keys().collect();
        if let Some(other) = others.iter().find(|other| source.merged["services"].get(other).is_none()) {
            return Err(format!("service {name:?} depends on undefined service {other:?}: invalid compose project"));
        }
        needed.extend(others.iter().cloned());
        waiting.insert(name, others);
    }
    let mut order = Vec::new();
    while !waiting.is_empty() {
        let is_ready = |others: &[String]| others.iter().all(|other| !waiting.contains_key(other));
        let ready: Vec<String> =
            waiting.iter().filter(|(_, others)| is_ready(others)).map(|(name, _)| name.clone()).collect();
        if ready.is_empty() {
            return Err(format!("dependency cycle detected: {}", Vec::from_iter(waiting.into_keys()).join(" -> ")));
        }
        waiting.retain(|name, _| !ready.contains(name));
        order.extend(ready);
    }
    Ok(order)
}

/// The project with only these services, and with the name of each network, volume, secret and config filled in.
pub(super) fn load(context: &mut Context, source: &Source, services: &[String]) -> Result<Project, Stop> {
    let (mut documents, mut addresses) = (Vec::new(), BTreeMap::<String, Addresses>::new());
    for mut config in source.files.iter().cloned() {
        config.retain(|key, _| key != "version" && key != "name");
        for (name, service) in config.get_mut("services").and_then(Value::as_object_mut).into_iter().flatten() {
            if let Some(service) = service.as_object_mut() {
                translate(context, service, addresses.entry(name.clone()).or_default());
            }
        }
        documents.push(Document { config, has_non_string_key: false });
    }
    let (directory, variables) = (source.directory.as_str(), &source.variables);
    let mut load_context =
        LoadContext { directory, variables, skip_interpolation: true, read: &mut |path| context.file(path) };
    let loaded = compose::load(&documents, &mut load_context).map_err(|error| match error {
        LoadError::Stop(stop) => stop,
        LoadError::Forbidden(keys) => {
            Stop::Failed(format!("unsupported options: {}", Vec::from_iter(keys.into_keys()).join(", ")))
        }
        LoadError::Text(text) => Stop::Failed(text),
    })?;
    let mut project = loaded.project;
    project.services.retain(|name, _| services.contains(name));
    for (name, service) in &mut project.services {
        if !service.contains_key("image") && !service.contains_key("build") {
            let problem = "has neither an image nor a build context specified: invalid compose project";
            return Err(format!("service {name:?} {problem}").into());
        }
        if !service.contains_key("network_mode") {
            let networks = service.entry("networks").or_insert(json!({ "default": null }));
            for key in networks.as_object().into_iter().flat_map(Map::keys) {
                if key != "default" && !project.networks.contains_key(key) {
                    return Err(
                        format!("service {name:?} refers to undefined network {key}: invalid compose project").into()
                    );
                }
                project.networks.entry(key.clone()).or_default();
            }
        } else if service.contains_key("networks") {
            return Err(format!(
                "service {name} declares mutually exclusive `network_mode` and `networks`: invalid compose project"
            )
            .into());
        }
        for mount in service.get("volumes").and_then(Value::as_array).into_iter().flatten() {
            let volume = mount["source"].as_str().filter(|source| mount["type"] == "volume" && !source.is_empty());
            if let Some(volume) = volume.filter(|volume| !project.volumes.contains_key(*volume)) {
                return Err(
                    format!("service {name:?} refers to undefined volume {volume}: invalid compose project").into()
                );
            }
        }
        for port in service.get_mut("ports").and_then(Value::as_array_mut).into_iter().flatten() {
            if let Some(address) = port["target"].as_u64().and_then(|target| addresses.get(name)?.get(&target)) {
                port["host_ip"] = json!(address);
            }
        }
    }
    let is_used = |key: &str| {
        project.services.values().any(|service| service.get("networks").is_some_and(|used| used.get(key).is_some()))
    };
    project.networks.retain(|key, _| is_used(key));
    for section in [&mut project.networks, &mut project.volumes, &mut project.secrets, &mut project.configs] {
        for (key, object) in section {
            object.entry("name").or_insert_with(|| scoped(&source.name, key).into());
        }
    }
    Ok(project)
}

pub fn config(context: &mut Context) -> Result<Finish, Stop> {
    let source = read(context)?;
    let order = start_order(&source)?;
    let mut project = load(context, &source, &order)?;
    for (name, service) in &mut project.services {
        for (other, condition) in dependencies(&source, name) {
            service.entry("depends_on").or_insert(json!({}))[other] =
                json!({ "condition": condition, "required": true });
        }
        service.extend(
            source.merged["services"][name].get("profiles").map(|profiles| ("profiles".into(), profiles.clone())),
        );
        if let Some(Value::Object(build)) = service.get_mut("build") {
            let folder =
                compose::absolute(&source.directory, build.get("context").and_then(Value::as_str).unwrap_or("."));
            build.insert("context".into(), folder.into());
            build.entry("dockerfile").or_insert("Dockerfile".into());
        }
        for port in service.get_mut("ports").and_then(Value::as_array_mut).into_iter().flatten() {
            if let Some(published) = port.get_mut("published") {
                *published = super::text(published).into();
            }
        }
        service.sort_keys();
    }
    let lines = |section: &Section| section.keys().map(|name| format!("{name}\n")).collect::<String>();
    // The output can be read again, so a literal dollar sign is escaped.
    let text = match context.flags.text("format").unwrap_or("yaml") {
        _ if context.flags.is_set("quiet") => String::new(),
        _ if context.flags.is_set("services") => lines(&project.services),
        _ if context.flags.is_set("volumes") => lines(&project.volumes),
        "yaml" => project.print_named(&source.name).replace('$', "$$"),
        "json" => format!("{:#}\n", Value::Object(project.named_document(&source.name))).replace('$', "$$"),
        other => return Err(format!("unsupported format {other:?}").into()),
    };
    context.out(text);
    Ok(Finish::default())
}
