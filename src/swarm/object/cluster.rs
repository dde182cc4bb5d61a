//! The cluster object and Raft members (control-plane.md §1.2, raft-and-security.md §3.1).

use super::pki::key::{Kek, UnlockKey};
use super::pki::root::RootCa;
use super::pki::{Blacklist, RootRotation, Signer};
use super::{Id, Meta, NodeKey};
use crate::engine::Duration;
use crate::net::HostId;
use crate::raft::MemberId;
use crate::swarm::api::{Driver, ExternalCa};
use std::sync::Arc;

/// The cluster object, named `default`.
#[derive(Clone, Debug)]
pub struct Cluster {
    /// The cluster ID.
    pub id: Id,
    /// Version and timestamps.
    pub meta: Meta,
    /// Number of tasks kept per slot, including the live one. Negative means unlimited.
    pub task_history_limit: i64,
    /// The default log driver for tasks (`task_defaults.log_driver`). The Engine API neither accepts nor returns it.
    pub task_log_driver: Option<Arc<Driver>>,
    /// The agents' heartbeat period, before a jitter of ±500 ms.
    pub heartbeat_period: Duration,
    /// Raft entries between snapshots.
    pub snapshot_interval: u64,
    /// Number of old Raft snapshots to keep.
    pub keep_old_snapshots: u64,
    /// How long a node certificate is valid.
    pub node_cert_expiry: Duration,
    /// External CAs that sign node certificates.
    pub external_cas: Arc<[ExternalCa]>,
    /// A user-supplied root certificate and key in PEM. The key may be empty if an external CA holds it.
    pub signing_ca: Option<Arc<(String, String)>>,
    /// A counter whose increment forces a root rotation.
    pub force_rotate: u64,
    /// The root CA that all nodes trust.
    pub root: RootCa,
    /// The root rotation in progress, if any.
    pub root_rotation: Option<RootRotation>,
    /// Certificates of removed nodes.
    pub blacklist: Arc<Blacklist>,
    /// Whether managers must be unlocked after a restart.
    pub autolock: bool,
    /// The unlock key. Set only while `autolock` is enabled.
    pub unlock_keys: Option<UnlockKey>,
    /// The pools from `--default-addr-pool`. Empty means `10.0.0.0/8`.
    pub default_addr_pool: Arc<[String]>,
    /// Prefix length of subnets allocated from the pools.
    pub subnet_size: u32,
    /// The UDP port for VXLAN traffic.
    pub data_path_port: u32,
    /// Secret part of the worker token.
    pub worker_secret: Id,
    /// Secret part of the manager token.
    pub manager_secret: Id,
    /// Whether the leader has changed since the cluster was created. `docker info` shows the address pool only then.
    pub leadership_changed: bool,
}

impl Default for Cluster {
    /// Docker's defaults, with zeroed join secrets.
    fn default() -> Self {
        Self {
            id: Id::default(),
            meta: Meta::default(),
            task_history_limit: 5,
            task_log_driver: None,
            heartbeat_period: Duration::from_secs(5),
            snapshot_interval: 10_000,
            keep_old_snapshots: 0,
            node_cert_expiry: Duration::from_secs(90 * 24 * 3600),
            external_cas: Arc::default(),
            signing_ca: None,
            force_rotate: 0,
            root: RootCa::default(),
            root_rotation: None,
            blacklist: Arc::default(),
            autolock: false,
            unlock_keys: None,
            default_addr_pool: Arc::default(),
            subnet_size: 24,
            data_path_port: 4789,
            worker_secret: Id::default(),
            manager_secret: Id::default(),
            leadership_changed: false,
        }
    }
}

impl Cluster {
    /// The manager or worker join token: `SWMTKN-1-<50 characters>-<25 characters>`.
    pub fn token(&self, manager: bool) -> String {
        let secret = if manager { self.manager_secret } else { self.worker_secret };
        super::pki::token::token(&self.root, secret)
    }

    /// The key encryption key (KEK) as of this version of the object.
    pub fn kek(&self) -> Kek {
        Kek { version: self.meta.version, key: self.unlock_keys }
    }

    /// The current certificate signer. During a root rotation, that is the new root.
    pub fn signer(&self) -> Signer {
        let (issuer, cross_signed_by) = match self.root_rotation {
            Some(rotation) => (rotation.next.id, Some(self.root.id)),
            None => (self.root.id, None),
        };
        Signer { organization: self.id, issuer, cross_signed_by, expiry: self.node_cert_expiry }
    }
}

/// A Raft member and its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Member {
    /// The Raft member ID.
    pub raft: MemberId,
    /// The member's node.
    pub node: NodeKey,
    /// The host on which it listens on port 2377.
    pub host: HostId,
}
