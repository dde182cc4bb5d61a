//! Decodes the bodies of `POST /containers/create` and `POST /networks/{id}/connect`.
//!
//! Source: moby `daemon/server/router/container` (`postContainersCreate`) and `daemon/internal/runconfig`.

use super::{Decoded, Field, invalid};
use crate::docker::http::version::Version;
use crate::docker::mount::short_form;
use crate::swarm::api::{
    ContainerCreate, ContainerSpec, DnsConfig, EndpointRequest, HostOptions, Labels, Mount, MountRequest, PortRequest,
    Resources,
};

/// Settings that the model lacks.
const UNMODELLED: [&str; 15] = [
    "Domainname",
    "NetworkDisabled",
    "MacAddress",
    "HostConfig.Links",
    "HostConfig.VolumesFrom",
    "HostConfig.Cgroup",
    "HostConfig.DeviceRequests",
    "HostConfig.DeviceCgroupRules",
    "HostConfig.BlkioWeightDevice",
    "HostConfig.BlkioDeviceReadBps",
    "HostConfig.BlkioDeviceWriteBps",
    "HostConfig.BlkioDeviceReadIOps",
    "HostConfig.BlkioDeviceWriteIOps",
    "HostConfig.CpuRealtimePeriod",
    "HostConfig.CpuRealtimeRuntime",
];

pub(in crate::docker::http) fn create(body: Field, name: &str, version: Version) -> Decoded<Box<ContainerCreate>> {
    let spec = spec(body, version)?;
    if spec.image.is_empty() {
        return Err(invalid("config cannot be empty in order to create a container"));
    }
    body.refuse(&UNMODELLED)?;
    if spec.tty {
        // An interactive program would see the end of its input at once.
        body.refuse(&["AttachStdin"])?;
    }
    let host = body.at("HostConfig")?;
    let restart_limit = host.get::<i64>("RestartPolicy.MaximumRetryCount")?.min(u32::MAX.into());
    let restart_limit = u32::try_from(restart_limit)
        .map_err(|_| invalid("invalid restart policy: maximum retry count cannot be negative"))?;
    let extra_host = |text: &String| {
        let (name, address) =
            text.split_once(':').ok_or_else(|| invalid(format!("bad format for add-host: {text:?}")))?;
        Ok((name.to_owned(), address.to_owned()))
    };
    let exposed = body.at("ExposedPorts")?.entries()?;
    let config = ContainerCreate {
        tmpfs_options: Default::default(),
        name: name.into(),
        limits: Resources {
            nano_cpus: host.get("NanoCpus")?,
            memory_bytes: host.get("Memory")?,
            ..Resources::default()
        },
        ports: ports(host)?,
        publish_all: host.get("PublishAllPorts")?,
        expose: exposed.iter().map(|entry| port(entry.key)).collect::<Decoded<_>>()?,
        network: or_default(host.get("NetworkMode")?, "default"),
        endpoints: endpoints(body, version)?,
        restart: or_default(host.get("RestartPolicy.Name")?, "no"),
        restart_limit,
        auto_remove: host.get("AutoRemove")?,
        tty: spec.tty,
        open_stdin: spec.open_stdin,
        attached: body.get("AttachStdout")? || body.get("AttachStderr")?,
        mounts: mounts(body, &spec.mounts, version)?,
        hosts: host.get::<Vec<String>>("ExtraHosts")?.iter().map(extra_host).collect::<Decoded<_>>()?,
        dns: host.get("Dns")?,
        dns_search: host.get("DnsSearch")?,
        privileged: host.get("Privileged")?,
        read_only: host.get("ReadonlyRootfs")?,
        host: host_options(host, version)?,
        spec,
    };
    let tmpfs = host.get::<Labels>("Tmpfs")?;
    Ok(Box::new(config.with_tmpfs(tmpfs.iter().map(|(target, options)| (&**target, &**options)))))
}

fn or_default(text: String, default: &str) -> String {
    if text.is_empty() { default.into() } else { text }
}

fn spec(body: Field, version: Version) -> Decoded<ContainerSpec> {
    let host = body.at("HostConfig")?;
    let words = |key: &str| body.get::<Vec<String>>(key).or_else(|error| Ok(vec![body.get(key).map_err(|_| error)?]));
    let (command, args): (Decoded<Vec<String>>, _) = (words("Entrypoint"), words("Cmd"));
    let mut spec = ContainerSpec {
        image: body.get("Image")?,
        labels: body.get("Labels")?,
        command: Some(command?).filter(|words| *words != [""]).unwrap_or_default(),
        args: args?,
        hostname: body.get("Hostname")?,
        env: body.get("Env")?,
        dir: body.get("WorkingDir")?,
        user: body.get("User")?,
        groups: host.get("GroupAdd")?,
        init: host.get("Init")?,
        stop_signal: body.get("StopSignal")?,
        tty: body.get("Tty")?,
        // An attached client must close stdin without writing to it.
        open_stdin: body.get("OpenStdin")? && !body.get::<bool>("AttachStdin")?,
        mounts: host.get("Mounts")?,
        stop_grace_period: body.get::<Option<i64>>("StopTimeout")?.map(|seconds| seconds.saturating_mul(1_000_000_000)),
        healthcheck: body.get("Healthcheck")?,
        dns_config: Some(DnsConfig {
            nameservers: host.addresses("Dns")?,
            search: host.get("DnsSearch")?,
            options: host.get("DnsOptions")?,
        }),
        sysctls: host.get("Sysctls")?,
        capability_add: host.get("CapAdd")?,
        capability_drop: host.get("CapDrop")?,
        ulimits: host.get("Ulimits")?,
        oom_score_adj: host.get("OomScoreAdj")?,
        ..ContainerSpec::default()
    };
    // A name without a value unsets the variable.
    spec.env.retain(|variable| variable.contains('='));
    if version < 44 {
        spec.healthcheck.iter_mut().for_each(|check| check.start_interval = 0);
    }
    Ok(spec)
}

fn host_options(host: Field, version: Version) -> Decoded<HostOptions> {
    let defaults = HostOptions::default();
    Ok(HostOptions {
        log: host.get("LogConfig")?,
        volume_driver: host.get("VolumeDriver")?,
        annotations: if version < 43 { Labels::new() } else { host.get("Annotations")? },
        cgroupns: or_default(host.get("CgroupnsMode")?, &defaults.cgroupns),
        ipc: or_default(host.get("IpcMode")?, &defaults.ipc),
        pid: host.get("PidMode")?,
        uts: host.get("UTSMode")?,
        userns: host.get("UsernsMode")?,
        security: host.get("SecurityOpt")?,
        storage: host.get("StorageOpt")?,
        shm_size: Some(host.get("ShmSize")?).filter(|size| *size != 0).unwrap_or(defaults.shm_size),
        runtime: or_default(host.get("Runtime")?, &defaults.runtime),
        isolation: host.get("Isolation")?,
        cpu_shares: host.get("CpuShares")?,
        cgroup_parent: host.get("CgroupParent")?,
        blkio_weight: host.get("BlkioWeight")?,
        cpu_period: host.get("CpuPeriod")?,
        cpu_quota: host.get("CpuQuota")?,
        cpuset_cpus: host.get("CpusetCpus")?,
        cpuset_mems: host.get("CpusetMems")?,
        devices: host.get("Devices")?,
        memory_reservation: host.get("MemoryReservation")?,
        memory_swap: host.get("MemorySwap")?,
        memory_swappiness: host.get::<Option<i64>>("MemorySwappiness")?.filter(|value| *value != -1),
        oom_kill_disable: host.get::<Option<bool>>("OomKillDisable")?.filter(|disabled| *disabled),
        pids_limit: host.get::<Option<i64>>("PidsLimit")?.filter(|limit| *limit > 0),
    })
}

/// Parses `80` or `80/udp`.
fn port(text: &str) -> Decoded<(u16, String)> {
    let (number, protocol) = text.split_once('/').unwrap_or((text, "tcp"));
    let number = number.parse().map_err(|_| invalid(format!("invalid JSON: invalid port '{number}'")))?;
    Ok((number, protocol.to_ascii_lowercase()))
}

fn ports(host: Field) -> Decoded<Vec<PortRequest>> {
    let mut ports = Vec::new();
    for entry in host.at("PortBindings")?.entries()? {
        let (target, protocol) = port(entry.key)?;
        let bindings = entry.items()?;
        if bindings.is_empty() {
            ports.push(PortRequest { target, protocol: protocol.clone(), ..PortRequest::default() });
        }
        for binding in bindings {
            let text = or_default(binding.get("HostPort")?, "0");
            // A range lets the engine choose. The model takes its first port.
            let published = text.split('-').next().and_then(|first| first.parse().ok());
            let published = published.ok_or_else(|| invalid(format!("invalid port specification: {text:?}")))?;
            ports.push(PortRequest { target, protocol: protocol.clone(), published, address: binding.get("HostIp")? });
        }
    }
    Ok(ports)
}

/// The mounts other than `long_form`, which are those of `HostConfig.Mounts`.
fn mounts(body: Field, long_form: &[Mount], version: Version) -> Decoded<Vec<MountRequest>> {
    let host = body.at("HostConfig")?;
    let mut mounts = Vec::new();
    for text in host.get::<Vec<String>>("Binds")? {
        mounts.push(short_form(&text).map_err(invalid)?);
    }
    for mount in long_form {
        let options = [
            ("VolumeOptions", "volume", mount.volume_options.is_some()),
            ("BindOptions", "bind", mount.bind_options.is_some()),
            ("TmpfsOptions", "tmpfs", mount.tmpfs_options.is_some()),
        ];
        if let Some((name, ..)) = options.iter().find(|(_, kind, set)| version >= 42 && *set && mount.kind != *kind) {
            return Err(invalid(format!("{name} must not be specified on mount type {:?}", mount.kind)));
        }
    }
    let tmpfs = host.get::<Labels>("Tmpfs")?;
    for entry in body.at("Volumes")?.entries()? {
        // The SDKs also list the target of each bind as a volume.
        let mounted = tmpfs.contains_key(entry.key)
            || mounts.iter().any(|mount| mount.target == entry.key)
            || long_form.iter().any(|mount| mount.target == entry.key);
        if !mounted {
            mounts.push(MountRequest { kind: "volume".into(), target: entry.key.into(), ..MountRequest::default() });
        }
    }
    Ok(mounts)
}

fn endpoints(body: Field, version: Version) -> Decoded<Vec<EndpointRequest>> {
    let entries = body.at("NetworkingConfig.EndpointsConfig")?.entries()?;
    if version < 44 && entries.len() > 1 {
        let names: Vec<&str> = entries.iter().map(|entry| entry.key).collect();
        return Err(invalid(format!(
            "Container cannot be created with multiple network endpoints: {}",
            names.join(", ")
        )));
    }
    entries.iter().map(|entry| endpoint(*entry, if entry.key == "default" { "bridge" } else { entry.key })).collect()
}

/// Decodes an `EndpointSettings`.
pub(in crate::docker::http) fn endpoint(settings: Field, network: &str) -> Decoded<EndpointRequest> {
    settings.refuse(&[
        "Links",
        "MacAddress",
        "DriverOpts",
        "GwPriority",
        "IPAMConfig.IPv6Address",
        "IPAMConfig.LinkLocalIPs",
    ])?;
    Ok(EndpointRequest {
        network: network.into(),
        aliases: settings.get("Aliases")?,
        address: settings.get("IPAMConfig.IPv4Address")?,
    })
}
