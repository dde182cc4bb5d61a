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

/// A removed node's certificate is remembered for as long as it could be valid, and a week.
pub(crate) const RETENTION: Duration = Duration::from_hours(7 * 24);

/// Certificates of removed nodes, each with the time until which it must be remembered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Blacklist(BTreeMap<Id, Time>);

impl Blacklist {
    /// A node was removed; those that nobody needs to remember any more are forgotten on the way.
    pub fn add(&mut self, node: Id, expiry: Duration, wall: Time) {
        self.0.retain(|_, until| *until >= wall);
        self.0.insert(node, wall + expiry + RETENTION);
    }

    /// Whether the node was removed.
    pub fn holds(&self, node: Id) -> bool {
        self.0.contains_key(&node)
    }

    /// The removed nodes.
    pub fn nodes(&self) -> impl Iterator<Item = Id> + '_ {
        self.0.keys().copied()
    }
}

/// How far a node's certificate is, as its node object says.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum IssuanceState {
    /// A new node waits for its first.
    Pending,
    /// It has what it should have.
    #[default]
    Issued,
    /// A node waits for another.
    Renew,
    /// The node must renew its certificate because the root CA is being rotated.
    Rotate,
    /// It could not be signed, for good.
    Failed,
}

impl IssuanceState {
    /// The signer has something to do.
    pub fn is_waiting(self) -> bool {
        matches!(self, IssuanceState::Pending | IssuanceState::Renew)
    }

    /// The signer is done with it.
    pub fn is_final(self) -> bool {
        !self.is_waiting()
    }
}

/// Signs certificates: with the root's key, or, while the root is being replaced, with the next one's, for which the old
/// one vouches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Signer {
    /// Id of the cluster.
    pub organization: Id,
    /// Whose key signs.
    pub issuer: RootId,
    /// Who vouches for it.
    pub cross_signed_by: Option<RootId>,
    /// How long certificates are valid.
    pub expiry: Duration,
}

impl Signer {
    /// A certificate, signed at this time of the leader's clock.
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

/// A replacement under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RootRotation {
    /// The root to come.
    pub next: RootCa,
}
