//! Decodes request bodies by the rules of Go's `encoding/json`, which clients rely on and serde's derives do not follow:
//! keys match in any case, and `null` or a missing key is the zero value.
//!
//! Unknown keys are ignored, as in Docker. Keys that Docker supports but the model does not are rejected.

pub(super) mod container;

use super::version::{self, Version};
use super::{invalid, not_modelled};
use crate::swarm::api::*;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::Value;
use std::sync::Arc;

type Decoded<T> = Result<T, ApiError>;

/// A JSON value and the key under which it was found.
#[derive(Clone, Copy)]
pub(super) struct Field<'a> {
    key: &'a str,
    value: &'a Value,
}

fn is_zero(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Bool(flag) => !flag,
        Value::Number(number) => number.as_i64() == Some(0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.values().all(is_zero),
    }
}

impl<'a> Field<'a> {
    pub(super) fn root(value: &'a Value) -> Self {
        Self { key: "the request body", value }
    }

    fn expected(self, description: &str) -> ApiError {
        ApiError::new(400, format!("invalid JSON: {} must be {description}", self.key))
    }

    /// Follows a dotted path. Underscores are ignored, so Rust field names match their JSON keys.
    pub(super) fn at(mut self, path: &str) -> Decoded<Self> {
        for name in path.replace('_', "").split('.') {
            if self.value.is_null() {
                break;
            }
            let fields = self.value.as_object().ok_or_else(|| self.expected("an object"))?;
            self = match fields.iter().rfind(|(key, _)| key.eq_ignore_ascii_case(name)) {
                Some((key, value)) => Self { key, value },
                None => Self { key: "", value: &Value::Null },
            };
        }
        Ok(self)
    }

    pub(super) fn get<T: Decode>(self, path: &str) -> Decoded<T> {
        T::decode(self.at(path)?)
    }

    /// The fields of an object.
    fn entries(self) -> Decoded<Vec<Self>> {
        match self.value {
            Value::Null => Ok(Vec::new()),
            Value::Object(fields) => Ok(fields.iter().map(|(key, value)| Self { key, value }).collect()),
            _ => Err(self.expected("an object")),
        }
    }

    /// The elements of an array.
    fn items(self) -> Decoded<Vec<Self>> {
        match self.value {
            Value::Null => Ok(Vec::new()),
            Value::Array(values) => Ok(values.iter().map(|value| Self { value, ..self }).collect()),
            _ => Err(self.expected("an array")),
        }
    }

    /// A list of IP addresses.
    fn addresses(self, path: &str) -> Decoded<Vec<String>> {
        let addresses: Vec<String> = self.get(path)?;
        match addresses.iter().find(|address| address.parse::<std::net::IpAddr>().is_err()) {
            Some(address) => Err(invalid(format!("invalid JSON: ParseAddr({address:?}): unable to parse IP"))),
            None => Ok(addresses),
        }
    }

    /// Fails if any of these settings is used.
    fn refuse(self, paths: &[&str]) -> Decoded<()> {
        paths.iter().try_for_each(|path| self.require_default(path, &Value::Null))
    }

    /// Fails if a setting differs from the only value that is modelled.
    fn require_default(self, path: &str, default: &Value) -> Decoded<()> {
        let value = self.at(path)?.value;
        if is_zero(value) || value == default { Ok(()) } else { Err(not_modelled(&format!("setting {path}"))) }
    }
}

pub(super) trait Decode: Sized {
    fn decode(field: Field) -> Decoded<Self>;
}

macro_rules! scalars {
    ($($type:ty, $expected:literal, $read:expr;)*) => {$(
        impl Decode for $type {
            fn decode(field: Field) -> Decoded<Self> {
                let read: fn(&Value) -> Option<Self> = $read;
                if field.value.is_null() {
                    return Ok(Self::default());
                }
                read(field.value).ok_or_else(|| field.expected($expected))
            }
        }
    )*};
}

scalars! {
    bool, "a boolean", Value::as_bool;
    i64, "an integer", Value::as_i64;
    u64, "a non-negative integer", Value::as_u64;
    u32, "a non-negative 32-bit integer", |value| value.as_u64()?.try_into().ok();
    f32, "a number", |value| Some(value.as_f64()? as f32);
    String, "a string", |value| value.as_str().map(str::to_owned);
    Vec<u8>, "a base64 string", |value| BASE64_STANDARD.decode(value.as_str()?.replace(['\r', '\n'], "")).ok();
    ClusterOptions, "an object", |value| value.as_object().map(|_| ClusterOptions {});
    Labels, "an object of strings", |value| {
        let mut labels = Labels::new();
        for (key, value) in value.as_object()? {
            labels.insert(key.clone(), String::decode(Field { key, value }).ok()?);
        }
        Some(labels)
    };
}

impl<T: Decode> Decode for Option<T> {
    fn decode(field: Field) -> Decoded<Self> {
        Ok(if field.value.is_null() { None } else { Some(T::decode(field)?) })
    }
}

impl<T: Decode> Decode for Arc<T> {
    fn decode(field: Field) -> Decoded<Self> {
        T::decode(field).map(Arc::new)
    }
}

impl<T: Decode> Decode for Vec<T> {
    fn decode(field: Field) -> Decoded<Self> {
        field.items()?.into_iter().map(T::decode).collect()
    }
}

/// Implements `Decode` for structs. Syntax: `Type { field, other = "Json.Path"; fixed: value } ["Unmodelled.Path"];`
macro_rules! objects {
    (@path $name:ident) => { stringify!($name) };
    (@path $name:ident $path:literal) => { $path };
    ($($type:ident { $($name:ident $(= $path:literal)?),* $(; $($fixed:ident: $value:expr),*)? }
        $([$($refused:literal),*])?;)*) => {$(
        impl Decode for $type {
            fn decode(field: Field) -> Decoded<Self> {
                $(field.refuse(&[$($refused),*])?;)?
                Ok(Self { $($name: field.get(objects!(@path $name $($path)?))?,)* $($($fixed: $value),*)? })
            }
        }
    )*};
}

objects! {
    ServiceSpec { name, labels, task_template, mode, update_config, rollback_config, endpoint_spec };
    TaskSpec { container_spec, resources, restart_policy, placement, networks, log_driver, force_update, runtime }
        ["PluginSpec", "NetworkAttachmentSpec"];
    ContainerSpec {
        image, labels, command, args, hostname, env, dir, user, groups, privileges, init, stop_signal, tty, open_stdin,
        read_only, mounts, stop_grace_period, healthcheck, hosts, dns_config, secrets, configs, isolation, sysctls,
        capability_add, capability_drop, ulimits, oom_score_adj
    };
    Privileges { credential_spec, no_new_privileges; selinux_context: None } ["SELinuxContext", "Seccomp", "AppArmor"];
    CredentialSpec { config, file, registry };
    DnsConfig { nameservers, search, options };
    Ulimit { name, hard, soft };
    HealthConfig { test, interval, timeout, start_period, start_interval, retries };
    Mount {
        kind = "Type", source, target, read_only, consistency, bind_options, volume_options, image_options,
        tmpfs_options, cluster_options
    };
    BindOptions { propagation, non_recursive, create_mountpoint, read_only_non_recursive, read_only_force_recursive };
    VolumeOptions { no_copy, labels, subpath, driver_config };
    ImageOptions { subpath };
    TmpfsOptions { size_bytes, mode } ["Options"];
    Driver { name, options };
    FileSpec { name, labels, data, templating } ["Driver"];
    FileTarget { name, uid, gid, mode };
    SecretReference { file, id = "SecretID", name = "SecretName" };
    ConfigReference { file, id = "ConfigID", name = "ConfigName" };
    LogConfig { driver = "Type", config };
    Device { path_on_host, path_in_container, cgroup_permissions };
    ResourceRequirements { limits, reservations, swap_bytes, memory_swappiness };
    Resources { nano_cpus, memory_bytes, pids, generic_resources };
    GenericResource { named_resource_spec, discrete_resource_spec };
    NamedResource { kind, value };
    DiscreteResource { kind, value };
    RestartPolicy { condition, delay, max_attempts, window };
    Placement { constraints, preferences, max_replicas, platforms };
    PlacementPreference { spread };
    SpreadOver { spread_descriptor };
    Platform { architecture, os };
    NetworkAttachmentConfig { target, aliases, driver_opts };
    UpdateConfig { parallelism, delay, failure_action, monitor, max_failure_ratio, order };
    EndpointSpec { mode, ports };
    PortConfig { name, protocol, target_port, published_port, publish_mode };
    NodeSpec { name, labels, role, availability };
    IpamConfig { subnet, ip_range, gateway } ["AuxiliaryAddresses"];
    NetworkCreateRequest {
        name, driver, ipam = "IPAM.Config", internal, attachable, ingress, enable_ipv4, options, labels
    } ["EnableIPv6", "ConfigOnly", "ConfigFrom", "IPAM.Options"];
    VolumeCreate { name, driver, labels, options = "DriverOpts" } ["ClusterVolumeSpec"];
    ExecRequest {
        command = "Cmd", env, user, dir = "WorkingDir", tty, detach;
        id: String::new(), stdin: String::new(), shell: None, main: false
    };
    ExternalCa { protocol, url, options, ca_cert };
    ClusterSpec {
        name, labels,
        task_history_retention_limit = "Orchestration.TaskHistoryRetentionLimit",
        snapshot_interval = "Raft.SnapshotInterval",
        keep_old_snapshots = "Raft.KeepOldSnapshots",
        heartbeat_tick = "Raft.HeartbeatTick",
        election_tick = "Raft.ElectionTick",
        heartbeat_period = "Dispatcher.HeartbeatPeriod",
        node_cert_expiry = "CAConfig.NodeCertExpiry",
        external_cas = "CAConfig.ExternalCAs",
        signing_ca_cert = "CAConfig.SigningCACert",
        signing_ca_key = "CAConfig.SigningCAKey",
        force_rotate = "CAConfig.ForceRotate",
        auto_lock_managers = "EncryptionConfig.AutoLockManagers"
    } ["Labels", "TaskDefaults"];
    SwarmInitRequest {
        listen_addr, advertise_addr, data_path_addr, data_path_port, default_addr_pool, subnet_size, force_new_cluster,
        availability,
        autolock = "AutoLockManagers",
        cert_expiry = "Spec.CAConfig.NodeCertExpiry",
        task_history_limit = "Spec.Orchestration.TaskHistoryRetentionLimit",
        heartbeat_period = "Spec.Dispatcher.HeartbeatPeriod",
        snapshot_interval = "Spec.Raft.SnapshotInterval",
        max_snapshots = "Spec.Raft.KeepOldSnapshots",
        external_cas = "Spec.CAConfig.ExternalCAs"
    } ["Spec.CAConfig.ForceRotate", "Spec.CAConfig.SigningCACert", "Spec.CAConfig.SigningCAKey"];
    SwarmJoinRequest {
        listen_addr, advertise_addr, data_path_addr, token = "JoinToken", availability; remote_addr: String::new()
    };
}

impl Decode for ServiceMode {
    fn decode(field: Field) -> Decoded<Self> {
        let job = Self::ReplicatedJob {
            max_concurrent: field.get("ReplicatedJob.MaxConcurrent")?,
            total_completions: field.get("ReplicatedJob.TotalCompletions")?,
        };
        let replicated = Self::Replicated { replicas: field.get::<Option<u64>>("Replicated.Replicas")?.or(Some(1)) };
        let mut chosen = None;
        for (key, mode) in [
            ("Replicated", replicated.clone()),
            ("Global", Self::Global {}),
            ("ReplicatedJob", job),
            ("GlobalJob", Self::GlobalJob {}),
        ] {
            if !field.at(key)?.value.is_null() && chosen.replace(mode).is_some() {
                return Err(ApiError::new(400, "must specify only one service mode"));
            }
        }
        Ok(chosen.unwrap_or(replicated))
    }
}

pub(super) fn service(body: Field, version: Version) -> Decoded<Box<ServiceSpec>> {
    let mut spec = ServiceSpec::decode(body)?;
    let template = spec.task_template_mut();
    let container = body.at("TaskTemplate.ContainerSpec")?;
    container.addresses("DNSConfig.Nameservers")?;
    // The API types cannot express these omissions, so the engine's checks for them are made here.
    if template.runtime == "plugin"
        || (container.value.is_null() && ["", "container"].contains(&template.runtime.as_str()))
    {
        return Err(invalid("mismatched Runtime and *Spec fields"));
    }
    for config in container.at("Configs")?.items()? {
        match (config.at("File")?.value.is_null(), config.at("Runtime")?.value.is_null()) {
            (false, false) => return Err(invalid("invalid Config: cannot specify both File and Runtime")),
            (true, false) => return Err(not_modelled("a config with a Runtime target")),
            _ => {}
        }
    }
    if let Some(placement) = &mut template.placement {
        placement.preferences.retain(|preference| !preference.spread.spread_descriptor.is_empty());
    }
    // Since 1.44, networks outside the task template are ignored.
    if version < 44 && template.networks.is_empty() {
        template.networks = body.get("Networks")?;
    }
    version::adjust_service(&mut spec, version);
    Ok(Box::new(spec))
}

pub(super) fn network(body: Field) -> Decoded<Box<NetworkCreateRequest>> {
    let mut network = NetworkCreateRequest::decode(body)?;
    if network.driver.is_empty() {
        network.driver = "bridge".into();
    }
    body.require_default("IPAM.Driver", &"default".into())?;
    body.require_default("Scope", &if network.driver == "overlay" { "swarm" } else { "local" }.into())?;
    Ok(Box::new(network))
}

pub(super) fn cluster(spec: Field) -> Decoded<Box<ClusterSpec>> {
    spec.require_default("Raft.LogEntriesForSlowFollowers", &500.into())?;
    spec.require_default("Raft.ElectionTick", &10.into())?;
    spec.require_default("Raft.HeartbeatTick", &1.into())?;
    ClusterSpec::decode(spec).map(Box::new)
}

pub(super) fn init(body: Field) -> Decoded<Box<SwarmInitRequest>> {
    let mut init = SwarmInitRequest::decode(body)?;
    init.autolock |= cluster(body.at("Spec")?)?.auto_lock_managers;
    // Docker fills in a missing pool, but keeps the empty list that its own client sends.
    if body.at("DefaultAddrPool")?.value.is_null() && !init.force_new_cluster {
        init.default_addr_pool = vec!["10.0.0.0/8".into()];
    }
    Ok(Box::new(init))
}

pub(super) fn join(body: Field) -> Decoded<SwarmJoinRequest> {
    let remote_addr = body.get::<Vec<String>>("RemoteAddrs")?.into_iter().next();
    let remote_addr = remote_addr.ok_or_else(|| ApiError::new(400, "at least 1 RemoteAddr is required to join"))?;
    Ok(SwarmJoinRequest { remote_addr, ..Decode::decode(body)? })
}
