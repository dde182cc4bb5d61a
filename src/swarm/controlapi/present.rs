//! Conversion of store objects to Engine API types.

use super::{ReadContext, cluster, networks};
use crate::engine::{Time, work};
use crate::memo::Memo;
use crate::swarm::api::{self, time::rfc3339};
use crate::swarm::ca::{RootCa, RootId};
use crate::swarm::object::{
    Cluster, Generic, Member, Meta, Node, PortConfig, Service, ServiceSpec, Task, UpdateConfig, UpdateState,
};
use crate::swarm::settings::Settings;
use crate::swarm::store::State;

/// The object version, which an update request must specify.
pub(super) fn version(meta: &Meta) -> api::ObjectVersion {
    api::ObjectVersion { index: meta.version }
}

/// Formats a time as RFC 3339.
pub fn timestamp(time: Time) -> String {
    rfc3339(time.nanos())
}

/// Converts a node, including its manager status.
pub fn node(node: &Node, view: &ReadContext<'_>) -> api::Node {
    work::charge(work::API_OBJECT);
    let description = &node.description;
    let reported = !description.hostname.is_empty();
    let plugins = description.plugins.iter().flat_map(|plugins| plugins.iter());
    let plugins = plugins
        .map(|plugin| api::Plugin { kind: plugin.kind.as_str().into(), name: plugin.name.to_string() })
        .collect();
    let state = view.state;
    let manager_status = state.member_of_node(node.key).map(|member| manager_status(member, view));
    api::Node {
        id: node.id.text(),
        version: version(&node.meta),
        created_at: timestamp(node.meta.created_at),
        updated_at: timestamp(node.meta.updated_at),
        spec: api::NodeSpec {
            name: node.spec.name.to_string(),
            labels: (*node.spec.labels).clone(),
            role: node.spec.role.as_str().into(),
            availability: node.spec.availability.as_str().into(),
        },
        description: api::NodeDescription {
            hostname: description.hostname.to_string(),
            platform: api::Platform {
                architecture: description.architecture.to_string(),
                os: description.os.to_string(),
            },
            resources: api::NodeResources {
                nano_cpus: description.nano_cpus,
                memory_bytes: description.memory_bytes,
                generic_resources: Generic::shown(&description.generic),
            },
            engine: api::EngineDescription {
                engine_version: description.engine_version.to_string(),
                labels: description.engine_labels.clone(),
                plugins,
            },
            tls_info: match node.certificate.issuer {
                Some(issuer) if reported => tls_info(state.cluster.as_deref(), Some(issuer)),
                _ => api::TlsInfo::default(),
            },
        },
        status: api::NodeStatus {
            state: node.status.state.as_str().into(),
            message: node.status.reason.message().into(),
            addr: node.status.addr.to_string(),
        },
        manager_status,
    }
}

/// How the leader sees a Raft member.
pub(super) fn manager_status(member: &Member, view: &ReadContext<'_>) -> api::ManagerStatus {
    let leader = member.raft == view.leader;
    let active = leader || (view.is_reachable)(member.raft);
    api::ManagerStatus {
        leader,
        reachability: if active { "reachable" } else { "unreachable" }.into(),
        addr: (view.address)(member.host),
    }
}

/// The cluster's trust root and a certificate issuer. `issuer` defaults to the cluster's current signer.
fn tls_info(cluster: Option<&Cluster>, issuer: Option<RootId>) -> api::TlsInfo {
    let Some(cluster) = cluster else { return api::TlsInfo::default() };
    thread_local! {
        // Cached, because it is the same for almost all nodes in a list.
        static CACHE: Memo<(RootCa, RootId), api::TlsInfo> = const { Memo::new() };
    }
    let issuer = issuer.unwrap_or(cluster.signer().issuer);
    let info = || api::TlsInfo {
        trust_root: cluster.root.pem(),
        cert_issuer_subject: RootId::subject(),
        cert_issuer_public_key: issuer.public_key(),
    };
    CACHE.with(|memo| memo.get(&(cluster.root, issuer), info))
}

/// Converts a service. `insert_defaults` fills omitted fields with SwarmKit's defaults.
pub fn service(service: &Service, insert_defaults: bool) -> api::Service {
    work::charge(work::API_OBJECT);
    let allocated = service.endpoint.ports.as_deref().unwrap_or_default();
    let requested = service.spec.api.endpoint_spec.as_ref().map_or(&[][..], |endpoint| &endpoint.ports);
    let named = |config: &PortConfig| {
        let port = port(config);
        let same = |other: &&api::PortConfig| {
            (other.target_port, &other.protocol, &other.publish_mode)
                == (port.target_port, &port.protocol, &port.publish_mode)
                && [0, port.published_port].contains(&other.published_port)
        };
        api::PortConfig {
            name: requested.iter().find(same).map(|other| other.name.clone()).unwrap_or_default(),
            ..port
        }
    };
    api::Service {
        id: service.id.text(),
        version: version(&service.meta),
        created_at: timestamp(service.meta.created_at),
        updated_at: timestamp(service.meta.updated_at),
        spec: if insert_defaults { with_defaults(&service.spec) } else { (*service.spec.api).clone() },
        previous_spec: service.previous_spec.as_deref().map(|spec| (*spec.api).clone()),
        endpoint: api::Endpoint {
            spec: if allocated.is_empty() && service.endpoint.vips.is_empty() && !service.endpoint.freed {
                api::EndpointSpec::default()
            } else {
                let mode = if service.is_dnsrr() { "dnsrr" } else { "vip" };
                api::EndpointSpec { mode: mode.into(), ports: requested.to_vec() }
            },
            ports: allocated.iter().map(named).collect(),
            virtual_ips: service
                .endpoint
                .vips
                .iter()
                .map(|vip| api::VirtualIp { network_id: vip.network.id.text(), addr: vip.cidr().unwrap_or_default() })
                .collect(),
        },
        update_status: service.update_status.as_ref().map(|status| api::UpdateStatus {
            state: status.state.as_str().into(),
            started_at: Some(timestamp(status.started_at)),
            completed_at: status
                .completed_at
                .filter(|_| matches!(status.state, UpdateState::Completed | UpdateState::RollbackCompleted))
                .map(timestamp),
            message: status.message.to_string(),
        }),
        service_status: None,
        job_status: service.job_status.map(|status| api::JobStatus {
            job_iteration: api::ObjectVersion { index: status.iteration },
            last_execution: timestamp(status.last_execution),
        }),
    }
}

/// Converts a port.
pub fn port(port: &PortConfig) -> api::PortConfig {
    api::PortConfig {
        name: String::new(),
        protocol: port.protocol.as_str().into(),
        target_port: u32::from(port.target),
        published_port: u32::from(port.published),
        publish_mode: if port.ingress { "ingress" } else { "host" }.into(),
    }
}

/// The spec as `service inspect` shows it (cli.md, example 12.50).
fn with_defaults(spec: &ServiceSpec) -> api::ServiceSpec {
    let mut result = (*spec.api).clone();
    let template = result.task_template_mut();
    template.container_spec.stop_grace_period.get_or_insert(spec.task.stop_grace_period.as_nanos());
    template.container_spec.dns_config.get_or_insert_default();
    template.resources.get_or_insert_default();
    template.placement.get_or_insert_default();
    let restart = template.restart_policy.get_or_insert_default();
    if restart.condition.is_empty() {
        restart.condition = "any".into();
    }
    restart.delay.get_or_insert(5_000_000_000);
    restart.max_attempts.get_or_insert(0);
    // SwarmKit fills these in for every service mode.
    for config in [&mut result.update_config, &mut result.rollback_config] {
        let config = config.get_or_insert_with(|| update_config(&UpdateConfig::default()));
        if config.monitor == 0 {
            config.monitor = UpdateConfig::default().monitor.as_nanos();
        }
    }
    result
}

fn update_config(config: &UpdateConfig) -> api::UpdateConfig {
    use crate::swarm::object::{FailureAction, UpdateOrder};
    api::UpdateConfig {
        parallelism: config.parallelism,
        delay: config.delay.as_nanos(),
        failure_action: match config.failure_action {
            FailureAction::Pause => "pause",
            FailureAction::Continue => "continue",
            FailureAction::Rollback => "rollback",
        }
        .into(),
        monitor: config.monitor.as_nanos(),
        max_failure_ratio: f32::from_bits(config.max_failure_ratio_bits),
        order: match config.order {
            UpdateOrder::StopFirst => "stop-first",
            UpdateOrder::StartFirst => "start-first",
        }
        .into(),
    }
}

/// Converts a task.
pub fn task(task: &Task, state: &State) -> api::Task {
    work::charge(work::API_OBJECT);
    let status = &task.status;
    let is_running = status.state == crate::swarm::object::TaskState::Running;
    let mut spec = (*task.spec.api).clone();
    // Only a service's spec names its runtime.
    spec.runtime.clear();
    api::Task {
        id: task.id.text(),
        version: version(&task.meta),
        created_at: timestamp(task.meta.created_at),
        updated_at: timestamp(task.meta.updated_at),
        labels: api::Labels::new(),
        spec,
        service_id: task.service_id.text(),
        slot: u64::from(task.slot),
        node_id: task.node.and_then(|node| state.node_id(node)).map(|id| id.text()).unwrap_or_default(),
        status: api::TaskStatus {
            timestamp: timestamp(status.timestamp),
            timestamp_nanos: status.timestamp.nanos(),
            state: status.state.as_str().into(),
            message: status.message.into(),
            err: status.err.as_deref().unwrap_or_default().into(),
            container_status: status.container.map(|container| api::ContainerStatus {
                container_id: container.text(),
                pid: if is_running { i64::from(1000 + task.key.0) } else { 0 },
                exit_code: i64::from(status.exit_code),
            }),
            port_status: api::PortStatus {
                // The engine reports each port twice, for IPv4 and for IPv6 (recording docker-29/05).
                ports: if is_running {
                    PortConfig::on_node(&task.ports, status.chosen_ports.as_deref())
                        .flat_map(|config| [port(&config), port(&config)])
                        .collect()
                } else {
                    Vec::new()
                },
            },
        },
        desired_state: task.desired.as_str().into(),
        networks_attachments: task.networks.iter().map(networks::attachment).collect(),
        generic_resources: Generic::shown(&task.assigned_generic),
        job_iteration: task.job_iteration.map(|index| api::ObjectVersion { index }),
    }
}

/// Converts the cluster object and its join tokens. `None` until the first leader has created it.
pub fn swarm(state: &State, settings: &Settings) -> Option<api::Swarm> {
    let cluster = state.cluster.as_deref()?;
    Some(api::Swarm {
        cluster: api::ClusterInfo {
            id: cluster.id.text(),
            version: version(&cluster.meta),
            created_at: timestamp(cluster.meta.created_at),
            updated_at: timestamp(cluster.meta.updated_at),
            spec: cluster::spec(cluster, settings),
            tls_info: tls_info(Some(cluster), None),
            root_rotation_in_progress: cluster.root_rotation.is_some(),
            default_addr_pool: cluster::pool(cluster),
            subnet_size: cluster.subnet_size,
            data_path_port: cluster.data_path_port,
        },
        join_tokens: api::JoinTokens { worker: cluster.token(false), manager: cluster.token(true) },
    })
}
