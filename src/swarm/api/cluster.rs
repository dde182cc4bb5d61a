//! The Engine API's cluster object, and the requests that create, join and update a swarm (moby
//! `api/types/swarm/swarm.go`).

use super::{Labels, ObjectVersion, TlsInfo, is_zero};
use serde::{Serialize, Serializer};

/// The cluster object.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ClusterInfo {
    /// Cluster ID (25 characters).
    #[serde(rename = "ID")]
    pub id: String,
    /// Object version, for optimistic concurrency control.
    #[serde(rename = "Version")]
    pub version: ObjectVersion,
    /// Creation time (RFC 3339 with nanoseconds).
    #[serde(rename = "CreatedAt")]
    pub created_at: String,
    /// Time of the last update (RFC 3339 with nanoseconds).
    #[serde(rename = "UpdatedAt")]
    pub updated_at: String,
    /// The cluster's settings.
    #[serde(rename = "Spec")]
    pub spec: ClusterSpec,
    /// The desired trust root and certificate issuer. During a root rotation, these are the new ones.
    #[serde(rename = "TLSInfo")]
    pub tls_info: TlsInfo,
    /// Whether a root CA rotation is in progress.
    #[serde(rename = "RootRotationInProgress")]
    pub root_rotation_in_progress: bool,
    /// Address pools for overlay subnets. As in Docker, empty until leadership has changed once.
    #[serde(rename = "DefaultAddrPool")]
    pub default_addr_pool: Option<Vec<String>>,
    /// Prefix length of subnets allocated from the pool.
    #[serde(rename = "SubnetSize")]
    pub subnet_size: u32,
    /// UDP port for VXLAN traffic.
    #[serde(rename = "DataPathPort")]
    pub data_path_port: u32,
}

/// The cluster's settings. The struct is flat, but serialises to moby's nested JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ClusterSpec {
    /// Always `default`.
    pub name: String,
    /// Labels.
    pub labels: Labels,
    /// Number of tasks kept per slot, including the current one. Negative keeps all.
    pub task_history_retention_limit: i64,
    /// Number of Raft log entries between snapshots.
    pub snapshot_interval: u64,
    /// Number of old Raft snapshots to keep.
    pub keep_old_snapshots: u64,
    /// Raft heartbeat interval, in ticks.
    pub heartbeat_tick: u32,
    /// Raft election timeout, in ticks.
    pub election_tick: u32,
    /// Agent heartbeat period, in nanoseconds.
    pub heartbeat_period: i64,
    /// Validity of node certificates, in nanoseconds.
    pub node_cert_expiry: i64,
    /// External CAs that sign node certificates.
    pub external_cas: Vec<ExternalCa>,
    /// A user-supplied root certificate (PEM). If empty, the cluster generates one.
    pub signing_ca_cert: String,
    /// The key of that certificate (PEM). The daemon never returns it.
    pub signing_ca_key: String,
    /// Incremented to request a root CA rotation.
    pub force_rotate: u64,
    /// Whether managers need the unlock key after a restart.
    pub auto_lock_managers: bool,
}

/// An external certificate authority.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ExternalCa {
    /// Always `cfssl`.
    #[serde(rename = "Protocol", skip_serializing_if = "String::is_empty")]
    pub protocol: String,
    /// The signing endpoint.
    #[serde(rename = "URL", skip_serializing_if = "String::is_empty")]
    pub url: String,
    /// Protocol-specific options.
    #[serde(rename = "Options", skip_serializing_if = "Labels::is_empty")]
    pub options: Labels,
    /// The root certificate that it signs for (PEM). If empty, the cluster's root.
    #[serde(rename = "CACert", skip_serializing_if = "String::is_empty")]
    pub ca_cert: String,
}

impl Serialize for ClusterSpec {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        #[serde(rename_all = "PascalCase")]
        struct Orchestration {
            task_history_retention_limit: i64,
        }
        #[derive(Serialize)]
        #[serde(rename_all = "PascalCase")]
        struct Raft {
            #[serde(skip_serializing_if = "is_zero")]
            snapshot_interval: u64,
            keep_old_snapshots: u64,
            log_entries_for_slow_followers: u64,
            election_tick: u32,
            heartbeat_tick: u32,
        }
        #[derive(Serialize)]
        #[serde(rename_all = "PascalCase")]
        struct Dispatcher {
            #[serde(skip_serializing_if = "is_zero")]
            heartbeat_period: i64,
        }
        #[derive(Serialize)]
        struct CaConfig<'a> {
            #[serde(rename = "NodeCertExpiry", skip_serializing_if = "is_zero")]
            node_cert_expiry: i64,
            #[serde(rename = "ExternalCAs", skip_serializing_if = "<[_]>::is_empty")]
            external_cas: &'a [ExternalCa],
            #[serde(rename = "SigningCACert", skip_serializing_if = "str::is_empty")]
            signing_ca_cert: &'a str,
            #[serde(rename = "SigningCAKey", skip_serializing_if = "str::is_empty")]
            signing_ca_key: &'a str,
            #[serde(rename = "ForceRotate", skip_serializing_if = "is_zero")]
            force_rotate: u64,
        }
        #[derive(Serialize)]
        struct TaskDefaults {}
        #[derive(Serialize)]
        #[serde(rename_all = "PascalCase")]
        struct EncryptionConfig {
            auto_lock_managers: bool,
        }
        #[derive(Serialize)]
        struct Nested<'a> {
            #[serde(rename = "Name")]
            name: &'a str,
            #[serde(rename = "Labels")]
            labels: &'a Labels,
            #[serde(rename = "Orchestration")]
            orchestration: Orchestration,
            #[serde(rename = "Raft")]
            raft: Raft,
            #[serde(rename = "Dispatcher")]
            dispatcher: Dispatcher,
            #[serde(rename = "CAConfig")]
            ca_config: CaConfig<'a>,
            #[serde(rename = "TaskDefaults")]
            task_defaults: TaskDefaults,
            #[serde(rename = "EncryptionConfig")]
            encryption_config: EncryptionConfig,
        }
        Nested {
            name: &self.name,
            labels: &self.labels,
            orchestration: Orchestration { task_history_retention_limit: self.task_history_retention_limit },
            raft: Raft {
                snapshot_interval: self.snapshot_interval,
                keep_old_snapshots: self.keep_old_snapshots,
                log_entries_for_slow_followers: 500,
                election_tick: self.election_tick,
                heartbeat_tick: self.heartbeat_tick,
            },
            dispatcher: Dispatcher { heartbeat_period: self.heartbeat_period },
            ca_config: CaConfig {
                node_cert_expiry: self.node_cert_expiry,
                external_cas: &self.external_cas,
                signing_ca_cert: &self.signing_ca_cert,
                signing_ca_key: &self.signing_ca_key,
                force_rotate: self.force_rotate,
            },
            task_defaults: TaskDefaults {},
            encryption_config: EncryptionConfig { auto_lock_managers: self.auto_lock_managers },
        }
        .serialize(serializer)
    }
}

/// `GET /swarm`: the cluster and its tokens.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Swarm {
    /// The cluster object.
    #[serde(flatten)]
    pub cluster: ClusterInfo,
    /// The worker and manager join tokens.
    #[serde(rename = "JoinTokens")]
    pub join_tokens: JoinTokens,
}

/// The two join tokens.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct JoinTokens {
    /// The worker token, `SWMTKN-1-...`.
    pub worker: String,
    /// The manager token, `SWMTKN-1-...`.
    pub manager: String,
}

/// `POST /swarm/init`. Absent and zero fields take the daemon's defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SwarmInitRequest {
    /// Listen address, `<ip|interface>[:port]`. The client's default is `0.0.0.0:2377`.
    pub listen_addr: String,
    /// Address to advertise. If empty, the host's address.
    pub advertise_addr: String,
    /// Address for overlay traffic. If empty, the advertised address.
    pub data_path_addr: String,
    /// VXLAN port; 0 means 4789.
    pub data_path_port: u32,
    /// Address pools in CIDR notation.
    pub default_addr_pool: Vec<String>,
    /// Prefix length of subnets allocated from the pool. The client's default is 24.
    pub subnet_size: u32,
    /// Whether to create a single-manager cluster from this manager's state.
    pub force_new_cluster: bool,
    /// Whether to enable manager autolock.
    pub autolock: bool,
    /// This node's availability: `active`, `pause` or `drain`.
    pub availability: String,
    /// Certificate validity in nanoseconds (default: 90 days).
    pub cert_expiry: Option<i64>,
    /// Task history retention limit (default: 5).
    pub task_history_limit: Option<i64>,
    /// Agent heartbeat period in nanoseconds (default: 5 s).
    pub heartbeat_period: Option<i64>,
    /// Raft log entries between snapshots (default: 10,000).
    pub snapshot_interval: Option<u64>,
    /// Old Raft snapshots to keep (default: 0).
    pub max_snapshots: Option<u64>,
    /// External CAs that sign node certificates.
    pub external_cas: Vec<ExternalCa>,
}

/// `POST /swarm/join`
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SwarmJoinRequest {
    /// `HOST[:PORT]` of a manager.
    pub remote_addr: String,
    /// Listen address, `<ip|interface>[:port]`. The client's default is `0.0.0.0:2377`.
    pub listen_addr: String,
    /// Address to advertise. If empty, the source address that the manager sees.
    pub advertise_addr: String,
    /// Address for overlay traffic. If empty, the advertised address.
    pub data_path_addr: String,
    /// The join token.
    pub token: String,
    /// This node's availability: `active`, `pause` or `drain`.
    pub availability: String,
}

/// The credentials that a cluster update rotates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct RotateFlags {
    /// The workers' join token.
    pub worker_token: bool,
    /// The managers' join token.
    pub manager_token: bool,
    /// The managers' unlock key.
    pub unlock_key: bool,
}
