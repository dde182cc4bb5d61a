//! Certificates, roots, tokens and keys, as stored in cluster and node objects. `ca` issues, renews and rotates them.

pub mod certificate;
mod der;
pub mod key;
pub mod root;
pub mod token;

use super::{Id, Role};
use crate::engine::{Duration, Time};
use certificate::{BACKDATE, Certificate, DEFAULT_EXPIRY, MIN_EXPIRY};
use root::{RootCa, RootId};
use std::collections::BTreeMap;

/// How long a removed node stays blacklisted after its certificate's latest possible expiry.
pub(crate) const RETENTION: Duration = Duration::from_hours(7 * 24);

/// The blacklisted certificates of removed nodes, each with the time at which its entry expires.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Blacklist(BTreeMap<Id, Time>);

impl Blacklist {
    /// Blacklists a removed node and drops expired entries.
    pub fn add(&mut self, node: Id, expiry: Duration, wall: Time) {
        self.0.retain(|_, until| *until >= wall);
        self.0.insert(node, wall + expiry + RETENTION);
    }

    /// Whether the node is blacklisted.
    pub fn holds(&self, node: Id) -> bool {
        self.0.contains_key(&node)
    }

    /// The blacklisted nodes.
    pub fn nodes(&self) -> impl Iterator<Item = Id> + '_ {
        self.0.keys().copied()
    }
}

/// The issuance state of a node's certificate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum IssuanceState {
    /// The certificate has been issued.
    #[default]
    Issued,
    /// The node must renew its certificate because the root CA is being rotated.
    Rotate,
}

/// Signs node certificates with the root's key or, during a rotation, with the new root's key cross-signed by the old.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Signer {
    /// The cluster ID.
    pub organization: Id,
    /// The root whose key signs.
    pub issuer: RootId,
    /// The old root that cross-signed the issuer, during a rotation.
    pub cross_signed_by: Option<RootId>,
    /// How long certificates are valid.
    pub expiry: Duration,
}

impl Signer {
    /// Issues a certificate at the leader's wall-clock time `wall`.
    pub fn sign(&self, node: Id, role: Role, wall: Time, serial: u64) -> Certificate {
        let expiry = if self.expiry < MIN_EXPIRY { DEFAULT_EXPIRY } else { self.expiry };
        Certificate {
            node,
            role,
            organization: self.organization,
            issuer: self.issuer,
            cross_signed_by: self.cross_signed_by,
            not_before: wall - BACKDATE,
            not_after: wall + expiry,
            serial,
        }
    }
}

/// A root CA rotation in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RootRotation {
    /// The new root.
    pub next: RootCa,
}
