//! A node's TLS credentials on disk: its certificate, trusted root and key encryption state.

use super::certificate::Certificate;
use super::key::DiskKeys;
use super::root::RootCa;
use crate::engine::Time;
use crate::swarm::object::{Cluster, Id, Role};

/// A node's credentials.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Credentials {
    /// The node's certificate.
    pub certificate: Certificate,
    /// The root CA that the node trusts.
    pub trust: RootCa,
    /// The encryption state of the node's keys.
    pub keys: DiskKeys,
}

impl Credentials {
    /// Issues a new node's credentials at the leader's wall-clock time `wall`.
    pub fn issue(cluster: &Cluster, node: Id, role: Role, wall: Time, serial: u64) -> Self {
        Self {
            certificate: cluster.signer().sign(node, role, wall, serial),
            trust: cluster.root,
            keys: DiskKeys::new(role == Role::Manager, cluster.kek()),
        }
    }

    /// Installs a renewed certificate. Promotion encrypts the keys with the cluster's KEK; demotion decrypts them.
    pub fn install(&mut self, certificate: Certificate, kek: super::Kek) {
        match (self.certificate.role, certificate.role) {
            (Role::Worker, Role::Manager) => self.keys = DiskKeys::new(true, kek),
            (Role::Manager, Role::Worker) => self.keys.demoted(),
            _ => {}
        }
        self.certificate = certificate;
    }
}
