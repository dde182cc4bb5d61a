//! `docker inspect` of a container (cli.md §5.8).

mod document;

use super::labels;
use crate::engine::Time;
use crate::swarm::api::{
    Answer, ContainerConfig, ContainerHealth, ContainerHostConfig, ContainerInspect, EndpointSettings,
    HealthcheckResult, HostOptions, HostPort, HostRestartPolicy, Labels, LogConfig, MountPoint, MountRequest,
    NetworkSettings, PortRequest, Response, time::rfc3339,
};
use crate::swarm::daemon::Daemon;
use crate::swarm::daemon::bridge::{BRIDGE, GATEWAY_BRIDGE};
use crate::swarm::daemon::engine::networking::bound_ports;
use crate::swarm::daemon::engine::{Container, ContainerState};
use crate::swarm::daemon::exec::RUNTIME_ERROR;
use crate::swarm::daemon::health::{Health, ProbeResult};
use crate::swarm::daemon::networks::{bridge_mac, endpoint_id, mac, sandbox_id};
use crate::swarm::daemon::validate::start_exit_code;
use std::collections::BTreeMap;
use std::sync::Arc;

const DEFAULT_LOG_DRIVER: &str = "json-file";

/// The `HostConfig` section.
fn host_config(container: &Container) -> ContainerHostConfig {
    let (spec, limits, standalone) = (container.spec(), container.limits(), container.own());
    let logs = container.task().and_then(|task| task.log_driver.as_ref());
    let list = |items: &[String]| (!items.is_empty()).then(|| items.to_vec());
    let dns = container.dns();
    let extra_hosts: Vec<String> =
        container.extra_hosts().iter().map(|(name, address)| format!("{name}:{address}")).collect();
    let requested = standalone.map(|standalone| &standalone.order.host.log);
    let driver = logs.map(|driver| (&driver.name, &driver.options)).or(requested.map(|log| (&log.driver, &log.config)));
    let network_mode = match standalone {
        Some(standalone) => standalone.endpoints.first().map_or("bridge", |endpoint| &endpoint.network).to_owned(),
        None => container
            .task()
            .and_then(|task| task.networks.first())
            .map(|attachment| &**attachment.network.name())
            .filter(|name| *name == "host")
            .unwrap_or(BRIDGE)
            .to_owned(),
    };
    let options = options(container);
    let memory = limits.map_or(0, |limits| limits.memory_bytes);
    ContainerHostConfig {
        log_config: LogConfig {
            driver: match driver {
                Some((name, _)) if !name.is_empty() => name.clone(),
                _ => DEFAULT_LOG_DRIVER.into(),
            },
            config: driver.map(|(_, options)| options.clone()).unwrap_or_default(),
        },
        network_mode,
        port_bindings: bindings(&requested_ports(container)),
        restart_policy: HostRestartPolicy {
            name: standalone.map_or("no", |standalone| &standalone.order.restart).to_owned(),
            maximum_retry_count: standalone.map_or(0, |standalone| standalone.order.restart_limit),
        },
        auto_remove: standalone.is_some_and(|standalone| standalone.order.auto_remove),
        volume_driver: options.volume_driver,
        annotations: options.annotations,
        cap_add: list(&spec.capability_add),
        cap_drop: list(&spec.capability_drop),
        cgroupns_mode: options.cgroupns,
        dns: list(&dns.nameservers),
        dns_options: list(&dns.options),
        dns_search: list(&dns.search),
        extra_hosts: list(&extra_hosts),
        group_add: list(&spec.groups),
        ipc_mode: options.ipc,
        oom_score_adj: spec.oom_score_adj,
        pid_mode: options.pid,
        privileged: standalone.is_some_and(|standalone| standalone.order.privileged),
        publish_all_ports: standalone.is_some_and(|standalone| standalone.order.publish_all),
        readonly_rootfs: spec.read_only || standalone.is_some_and(|standalone| standalone.order.read_only),
        security_opt: list(&options.security),
        storage_opt: options.storage,
        uts_mode: options.uts,
        userns_mode: options.userns,
        shm_size: options.shm_size,
        sysctls: spec.sysctls.clone(),
        runtime: options.runtime,
        isolation: options.isolation,
        cpu_shares: options.cpu_shares,
        memory,
        nano_cpus: limits.map_or(0, |limits| limits.nano_cpus),
        cgroup_parent: options.cgroup_parent,
        blkio_weight: options.blkio_weight,
        cpu_period: options.cpu_period,
        cpu_quota: options.cpu_quota,
        cpuset_cpus: options.cpuset_cpus,
        cpuset_mems: options.cpuset_mems,
        devices: options.devices,
        memory_reservation: options.memory_reservation,
        // By default a container may use as much swap as memory.
        memory_swap: if options.memory_swap == 0 { memory.saturating_mul(2) } else { options.memory_swap },
        memory_swappiness: options.memory_swappiness,
        oom_kill_disable: options.oom_kill_disable,
        pids_limit: options.pids_limit,
        ulimits: Some(spec.ulimits.clone()).filter(|limits| !limits.is_empty()),
        init: spec.init,
    }
}

/// The remaining host options. A task has only those that a service can set.
fn options(container: &Container) -> HostOptions {
    if let Some(standalone) = container.own() {
        return standalone.order.host.clone();
    }
    let resources = container.task().and_then(|task| task.spec.api.resources.as_ref());
    let memory = container.limits().map_or(0, |limits| limits.memory_bytes);
    let confined = container.spec().privileges.as_ref().is_some_and(|privileges| privileges.no_new_privileges);
    HostOptions {
        pids_limit: container.limits().map(|limits| limits.pids).filter(|pids| *pids > 0),
        isolation: container.spec().isolation.clone(),
        security: confined.then(|| "no-new-privileges=true".to_owned()).into_iter().collect(),
        // A service limits swap alone, and a container limits memory and swap together.
        memory_swap: match resources.and_then(|resources| resources.swap_bytes) {
            Some(swap @ 0..) => memory.saturating_add(swap),
            Some(-1) => -1,
            _ => 0,
        },
        memory_swappiness: resources.and_then(|resources| resources.memory_swappiness),
        ..HostOptions::default()
    }
}

/// The ports to bind on the host. Those of a task are its host-mode ports.
fn requested_ports(container: &Container) -> Vec<PortRequest> {
    if let Some(standalone) = container.own() {
        return standalone.order.ports.clone();
    }
    let ports = container.task().into_iter().flat_map(|task| task.ports.iter()).filter(|port| !port.ingress);
    ports
        .map(|port| PortRequest {
            target: port.target,
            protocol: port.protocol.as_str().into(),
            published: port.published,
            address: String::new(),
        })
        .collect()
}

/// The ports that the image exposes, and those that are exposed or bound for this container.
fn exposed_ports(container: &Container) -> BTreeMap<String, Labels> {
    let image = container.exposed().into_iter().map(|port| (port, "tcp".to_owned()));
    let own = container.own().into_iter().flat_map(|standalone| standalone.order.expose.clone());
    let bound = requested_ports(container).into_iter().map(|port| (port.target, port.protocol));
    image.chain(own).chain(bound).map(|(port, protocol)| (format!("{port}/{protocol}"), Labels::new())).collect()
}

/// The requested port bindings. The host port is empty if it is assigned dynamically.
fn bindings(ports: &[PortRequest]) -> BTreeMap<String, Vec<HostPort>> {
    let mut bindings: BTreeMap<String, Vec<HostPort>> = BTreeMap::new();
    for port in ports {
        let published = if port.published == 0 { String::new() } else { port.published.to_string() };
        let binding = HostPort { host_ip: port.address.clone(), host_port: published };
        bindings.entry(format!("{}/{}", port.target, port.protocol)).or_default().push(binding);
    }
    bindings
}

/// A container's effective configuration: its own values, with the image's as defaults.
struct EffectiveConfig {
    entrypoint: Vec<String>,
    command: Vec<String>,
    env: Vec<String>,
    dir: String,
    stop_signal: String,
}

impl EffectiveConfig {
    fn of(container: &Container) -> Self {
        let spec = container.spec();
        let image = &container.contents;
        let (entrypoint, command) = image.entrypoint_and_cmd(&container.behaviour);
        // Overriding the entrypoint also clears the image's command.
        let (entrypoint, command) = match (spec.command.is_empty(), spec.args.is_empty()) {
            (true, true) => (entrypoint, command),
            (true, false) => (entrypoint, spec.args.clone()),
            (false, _) => (spec.command.clone(), spec.args.clone()),
        };
        let mut env = container.env();
        let set = |name: &str| env.iter().any(|set| set.split('=').next() == Some(name));
        let inherited: Vec<String> =
            image.env.iter().filter(|variable| !set(variable.split('=').next().unwrap_or_default())).cloned().collect();
        env.extend(inherited);
        let or = |requested: &str, image: &str| if requested.is_empty() { image } else { requested }.to_owned();
        Self {
            entrypoint,
            command,
            env,
            dir: or(&spec.dir, &image.workdir),
            stop_signal: or(&spec.stop_signal, &image.stop_signal),
        }
    }
}

impl Daemon<'_> {
    pub fn container_inspect(&self, name: &str) -> Answer {
        Ok(Response::Container(Arc::new(self.describe_container(self.find_container(name)?))))
    }

    fn describe_container(&self, container: &Container) -> ContainerInspect {
        let spec = container.spec();
        let standalone = container.own();
        let health = container.health_now(self.cx.now);
        let id = container.id.text();
        let argv = &container.program.words;
        let config = EffectiveConfig::of(container);
        let folder = format!("/var/lib/docker/containers/{id}");
        ContainerInspect {
            created: rfc3339(container.created_stamp.nanos()),
            path: argv.first().cloned().unwrap_or_default(),
            args: argv.get(1..).unwrap_or_default().to_vec(),
            state: self.state(container, health.as_ref()),
            image: format!("sha256:{}", container.contents.digest(&container.image)),
            resolv_conf_path: format!("{folder}/resolv.conf"),
            hostname_path: format!("{folder}/hostname"),
            hosts_path: format!("{folder}/hosts"),
            log_path: format!("{folder}/{id}-json.log"),
            name: format!("/{}", container.name),
            restart_count: standalone.map_or(0, |standalone| standalone.restarts),
            driver: "overlayfs".into(),
            platform: "linux".into(),
            mount_label: String::new(),
            process_label: String::new(),
            app_armor_profile: String::new(),
            exec_ids: None,
            host_config: host_config(container),
            mounts: container
                .mounts
                .iter()
                .map(|mount| mount_point(mount, self.engine.volumes.driver(&mount.source)))
                .collect(),
            config: ContainerConfig {
                hostname: container.hostname(),
                domainname: String::new(),
                user: if spec.user.is_empty() { &container.contents.user } else { &spec.user }.clone(),
                attach_stdin: standalone
                    .is_some_and(|standalone| standalone.order.attached && standalone.order.open_stdin),
                attach_stdout: standalone.is_some_and(|standalone| standalone.order.attached),
                attach_stderr: standalone.is_some_and(|standalone| standalone.order.attached),
                exposed_ports: exposed_ports(container),
                tty: standalone.map_or(spec.tty, |standalone| standalone.order.tty),
                open_stdin: standalone.map_or(spec.open_stdin, |standalone| standalone.order.open_stdin),
                stdin_once: standalone
                    .is_some_and(|standalone| standalone.order.attached && standalone.order.open_stdin),
                env: config.env,
                cmd: Some(config.command).filter(|argv| !argv.is_empty()),
                image: container.image.to_string(),
                working_dir: config.dir,
                entrypoint: Some(config.entrypoint).filter(|argv| !argv.is_empty()),
                healthcheck: spec.healthcheck.clone().or_else(|| container.behaviour.healthcheck.clone()),
                labels: labels(container),
                stop_signal: config.stop_signal,
            },
            network_settings: self.network_settings(container),
            id,
        }
    }

    /// The `NetworkSettings` section.
    fn network_settings(&self, container: &Container) -> NetworkSettings {
        let running = container.runs();
        let sandbox_id = if running { sandbox_id(self.cx.seed, container.id) } else { String::new() };
        let mut ports: BTreeMap<String, Option<Vec<HostPort>>> = BTreeMap::new();
        if running {
            ports.extend(exposed_ports(container).into_keys().map(|port| (port, None)));
            for bound in bound_ports(container) {
                let addresses =
                    if bound.address.is_empty() { vec!["0.0.0.0", "::"] } else { vec![bound.address.as_str()] };
                let host_port =
                    |address: &str| HostPort { host_ip: address.into(), host_port: bound.published.to_string() };
                let bindings = ports.entry(format!("{}/{}", bound.target, bound.protocol)).or_default();
                bindings.get_or_insert_default().extend(addresses.into_iter().map(host_port));
            }
        }
        let mut networks = BTreeMap::new();
        let local_networks = self.local_networks();
        // `docker_gwbridge` is attached implicitly and is not listed.
        for name in self.engine.local_networks(container).into_iter().filter(|name| name != GATEWAY_BRIDGE) {
            let Some(network) = local_networks.iter().find(|network| network.name == name) else { continue };
            let requested =
                container.own().and_then(|own| own.endpoints.iter().find(|endpoint| endpoint.network == name));
            let lease = self.engine.bridges.leased(&name, container.id);
            let user_defined = !matches!(name.as_str(), BRIDGE | GATEWAY_BRIDGE | "host" | "none");
            let aliases = requested.map(|requested| requested.aliases.clone()).filter(|aliases| !aliases.is_empty());
            networks.insert(
                name,
                EndpointSettings {
                    network_id: network.id.clone(),
                    endpoint_id: if running {
                        endpoint_id(self.cx.seed, &network.id, container.id)
                    } else {
                        String::new()
                    },
                    gateway: lease.map(|lease| lease.gateway.to_string()).unwrap_or_default(),
                    ip_address: lease.map(|lease| lease.address.to_string()).unwrap_or_default(),
                    mac_address: lease.map(|lease| bridge_mac(container.id, lease.address)).unwrap_or_default(),
                    ip_prefix_len: lease.map_or(0, |lease| lease.subnet.length),
                    dns_names: user_defined.then(|| {
                        let own = [container.name.to_string(), container.id.text()[..12].to_owned()];
                        own.into_iter().chain(aliases.clone().unwrap_or_default()).collect()
                    }),
                    aliases,
                    ipam_config: requested
                        .filter(|requested| !requested.address.is_empty())
                        .map(|requested| Labels::from([("IPv4Address".to_owned(), requested.address.clone())])),
                    ..EndpointSettings::default()
                },
            );
        }
        for attachment in self.engine.places(container).filter(|attachment| !attachment.network.is_node_local()) {
            let network = &attachment.network;
            let subnet = attachment.address.and_then(|address| network.subnet_of(address));
            let endpoints = container.own().map(|own| &own.endpoints[..]).unwrap_or_default();
            let requested = endpoints.iter().find(|endpoint| network.is_called(&endpoint.network));
            let aliases = requested.map(|requested| requested.aliases.clone()).filter(|aliases| !aliases.is_empty());
            let names = [container.name.to_string(), container.id.text()[..12].to_owned()];
            networks.insert(
                network.name().to_string(),
                EndpointSettings {
                    network_id: network.id.text(),
                    endpoint_id: if running {
                        endpoint_id(self.cx.seed, &network.id.text(), container.id)
                    } else {
                        String::new()
                    },
                    ip_address: attachment.address.map(|address| address.to_string()).unwrap_or_default(),
                    mac_address: attachment.address.map(mac).unwrap_or_default(),
                    ip_prefix_len: subnet.map_or(0, |subnet| subnet.length),
                    ipam_config: attachment.address.map(|a| Labels::from([("IPv4Address".to_owned(), a.to_string())])),
                    dns_names: Some(names.into_iter().chain(aliases.clone().unwrap_or_default()).collect()),
                    aliases,
                    ..EndpointSettings::default()
                },
            );
        }
        let sandbox_key = if running { format!("/var/run/docker/netns/{}", &sandbox_id[..12]) } else { String::new() };
        NetworkSettings { sandbox_id, sandbox_key, ports, networks }
    }

    fn state(&self, container: &Container, health: Option<&Health>) -> crate::swarm::api::ContainerState {
        let (status, code) = match container.state {
            ContainerState::Created | ContainerState::Starting => {
                ("created", container.error.as_ref().map_or(0, |error| start_exit_code(&error.message)))
            }
            ContainerState::Running { .. } if container.paused.is_some() => ("paused", 0),
            ContainerState::Running { .. } => ("running", 0),
            ContainerState::Exited { code, .. } if container.is_restarting() => ("restarting", code),
            ContainerState::Exited { code, .. } => ("exited", code),
        };
        // Timestamps use the host's clock.
        let format_time = |stamp: Option<Time>| {
            stamp.map_or_else(|| "0001-01-01T00:00:00Z".to_owned(), |stamp| rfc3339(stamp.nanos()))
        };
        let finished = matches!(container.state, ContainerState::Exited { .. }).then_some(container.state_stamp);
        crate::swarm::api::ContainerState {
            status: status.into(),
            running: container.runs() || container.is_restarting(),
            paused: container.paused.is_some(),
            restarting: container.is_restarting(),
            oom_killed: container.oom_killed,
            dead: false,
            pid: if container.runs() { container.pid() } else { 0 },
            exit_code: i64::from(code),
            error: container.error.as_ref().map(|error| error.message.clone()).unwrap_or_default(),
            started_at: format_time(container.started_stamp),
            finished_at: format_time(finished),
            health: health.map(|health| ContainerHealth {
                status: health.status().as_str().into(),
                failing_streak: health.failing_streak(),
                log: health.log().map(|result| self.healthcheck_result(result, health)).collect(),
            }),
        }
    }

    fn healthcheck_result(&self, result: &ProbeResult, health: &Health) -> HealthcheckResult {
        HealthcheckResult {
            start: rfc3339(self.cx.clock.wall(result.start).nanos()),
            end: rfc3339(self.cx.clock.wall(result.end).nanos()),
            exit_code: match result {
                ProbeResult { timed_out: true, .. } => -1,
                // A probe that never started has no status of its own.
                _ if health.output_of(result).1.starts_with(RUNTIME_ERROR) => -1,
                _ => health.output_of(result).0.into(),
            },
            output: match result.timed_out {
                true => format!("Health check exceeded timeout ({})", health.check().timeout),
                false => health.output_of(result).1.to_owned(),
            },
        }
    }
}

fn mount_point(mount: &MountRequest, driver: &str) -> MountPoint {
    let volume = mount.kind == "volume";
    MountPoint {
        kind: mount.kind.clone(),
        name: if volume { mount.source.clone() } else { String::new() },
        source: match mount.kind.as_str() {
            "volume" => format!("/var/lib/docker/volumes/{}/_data", mount.source),
            "bind" => mount.source.clone(),
            _ => String::new(),
        },
        destination: mount.target.clone(),
        driver: if volume { driver.into() } else { String::new() },
        mode: if volume && !mount.read_only { "z".into() } else { String::new() },
        rw: !mount.read_only,
        propagation: if mount.kind == "bind" { "rprivate".into() } else { String::new() },
    }
}
