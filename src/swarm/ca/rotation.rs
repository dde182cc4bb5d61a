//! Root CA rotation: validation of requests, and reconciliation of node certificates (raft-and-security.md §6.5).
//!
//! During a rotation all nodes still trust the old root, and new certificates are signed by the new root, cross-signed
//! by the old. Every few seconds a batch of nodes with old certificates is asked to renew. The new root takes over only
//! when all have done so; a node that is down blocks the rotation.

use super::root::{RootCa, RootId};
use super::server::IssuanceState;
use crate::engine::{Duration, Time};
use crate::swarm::object::NodeKey;
pub use crate::swarm::object::pki::RootRotation;

/// Interval between reconciliation passes.
pub const PERIOD: Duration = Duration::from_secs(3);
/// Maximum number of nodes asked to renew per pass.
pub const BATCH: usize = 30;
/// Minimum remaining validity of a new root.
const MIN_VALIDITY: Duration = Duration::from_hours(365 * 24);

/// The result of a reconciliation pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reconciliation {
    /// All nodes have certificates from the new root. It replaces the old one, and both join tokens change.
    Complete,
    /// Mark these nodes for renewal. Empty if all remaining nodes are already marked.
    Tell(Vec<NodeKey>),
}

/// A node's progress in a root rotation.
#[derive(Clone, Copy, Debug)]
pub struct Progress {
    /// The node.
    pub node: NodeKey,
    /// The issuer that the node last reported, if any.
    pub issuer: Option<RootId>,
    /// The issuance state of its certificate.
    pub state: IssuanceState,
}

/// Runs one reconciliation pass over `nodes` for the new root `next`.
pub fn reconcile(next: RootId, nodes: impl Iterator<Item = Progress>) -> Reconciliation {
    let mut unconverged = nodes.filter(|node| node.issuer != Some(next)).peekable();
    if unconverged.peek().is_none() {
        return Reconciliation::Complete;
    }
    Reconciliation::Tell(
        unconverged.filter(|node| node.state != IssuanceState::Rotate).map(|node| node.node).take(BATCH).collect(),
    )
}

/// A user-supplied root certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProvidedCert {
    /// The input could not be parsed.
    Unreadable,
    /// The input contains several certificates.
    Several,
    /// A single certificate.
    One {
        /// Its key pair.
        id: RootId,
        /// Start of the validity period.
        not_before: Time,
        /// End of the validity period.
        not_after: Time,
    },
}

/// A CA change requested by `docker swarm ca --rotate` or the cluster spec.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RotationRequest {
    /// The certificate from `--ca-cert`.
    pub cert: Option<ProvidedCert>,
    /// The key pair from `--ca-key`.
    pub key: Option<RootId>,
    /// The roots for which a reachable `--external-ca` signs.
    pub external: Vec<RootId>,
    /// The spec's force-rotate counter was incremented.
    pub force: bool,
}

/// The cluster's current CA state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CurrentCa {
    /// The trusted root.
    pub root: RootCa,
    /// Whether the managers hold the root's key, rather than an external CA.
    pub has_key: bool,
    /// The rotation in progress, if any.
    pub rotation: Option<RootRotation>,
}

/// The action for a valid request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Plan {
    /// Change nothing.
    Keep,
    /// Abort the rotation in progress.
    Abort,
    /// Start a rotation, replacing any in progress.
    Begin {
        /// The new root. `None` means that the leader generates one.
        next: Option<RootCa>,
    },
}

/// Why a rotation request is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RotationError {
    /// A key was given without a certificate.
    #[error("if a signing CA key is provided, the signing CA cert must also be provided")]
    KeyWithoutCert,
    /// Both the old and the new root are external.
    #[error("rotating from one external CA to a different external CA is not supported")]
    ExternalToExternal,
    /// No CA is available to cross-sign the new root.
    #[error("must provide an external CA for the current external root CA to generate a cross-signed certificate")]
    NobodyVouches,
    /// A root has neither a key nor an external CA.
    #[error("there must be at least one valid, reachable external CA corresponding to the {0} CA certificate")]
    NoExternal(&'static str),
    /// The input contains several certificates.
    #[error("the desired CA certificate cannot contain multiple certificates")]
    Several,
    /// The certificate could not be parsed.
    #[error("could not parse the desired CA certificate")]
    Unreadable,
    /// The certificate expires within a year.
    #[error("CA certificate expires too soon")]
    TooSoon,
    /// The new certificate has the current root's key.
    #[error("Cannot update to a cert with an identical key")]
    SameKey,
}

/// Validates a request and returns the action to take.
pub fn plan(current: &CurrentCa, request: &RotationRequest, wall: Time) -> Result<Plan, RotationError> {
    if request.key.is_some() && request.cert.is_none() {
        return Err(RotationError::KeyWithoutCert);
    }
    let has_external = |root: RootId| request.external.contains(&root);
    let Some(cert) = request.cert else {
        if request.force {
            if !current.has_key && !has_external(current.root.id) {
                return Err(RotationError::NobodyVouches);
            }
            return Ok(Plan::Begin { next: None });
        }
        if !current.has_key && !has_external(current.root.id) {
            return Err(RotationError::NoExternal("current"));
        }
        return Ok(Plan::Keep);
    };
    let (id, not_before, not_after) = match cert {
        ProvidedCert::Unreadable => return Err(RotationError::Unreadable),
        ProvidedCert::Several => return Err(RotationError::Several),
        ProvidedCert::One { id, not_before, not_after } => (id, not_before, not_after),
    };
    if wall + MIN_VALIDITY > not_after {
        return Err(RotationError::TooSoon);
    }
    let next = RootCa { id, not_before };
    let same = next == current.root;
    let in_progress = current.rotation.is_some_and(|rotation| rotation.next == next);
    if request.key.is_none() && !has_external(id) {
        return Err(RotationError::NoExternal(match () {
            _ if same => "current",
            _ if in_progress => "next",
            _ => "desired",
        }));
    }
    if same {
        return Ok(if current.rotation.is_some() { Plan::Abort } else { Plan::Keep });
    }
    if in_progress {
        return Ok(Plan::Keep);
    }
    if id == current.root.id {
        return Err(RotationError::SameKey);
    }
    if !current.has_key {
        if request.key.is_none() {
            return Err(RotationError::ExternalToExternal);
        }
        if !has_external(current.root.id) {
            return Err(RotationError::NobodyVouches);
        }
    }
    Ok(Plan::Begin { next: Some(next) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const OLD: RootId = RootId(1);
    const NEW: RootId = RootId(2);

    fn progress(number: u32, issuer: Option<RootId>, state: IssuanceState) -> Progress {
        Progress { node: NodeKey(number), issuer, state }
    }

    #[test]
    fn nodes_renew_in_batches_of_thirty() {
        let nodes = (0..60).map(|number| progress(number, Some(OLD), IssuanceState::Issued));
        let Reconciliation::Tell(batch) = reconcile(NEW, nodes) else { panic!("not complete") };
        assert_eq!(batch, (0..30).map(NodeKey).collect::<Vec<_>>());
    }

    proptest! {
        /// From any state, the rotation completes exactly when all nodes have the new issuer. No node is asked twice or
        /// after converging, and the rotation terminates if nodes comply.
        #[test]
        fn rotation_completes_when_all_nodes_converge(states in prop::collection::vec((0u8..3, 0u8..2), 0..100)) {
            let mut nodes: Vec<Progress> = states
                .iter()
                .enumerate()
                .map(|(number, &(issuer, state))| {
                    let issuer = [None, Some(OLD), Some(NEW)][issuer as usize];
                    let state = [IssuanceState::Issued, IssuanceState::Rotate][state as usize];
                    progress(number as u32, issuer, state)
                })
                .collect();
            for _ in 0..nodes.len() + 2 {
                let done = nodes.iter().all(|node| node.issuer == Some(NEW));
                match reconcile(NEW, nodes.iter().copied()) {
                    Reconciliation::Complete => {
                        prop_assert!(done);
                        return Ok(());
                    }
                    Reconciliation::Tell(batch) => {
                        prop_assert!(!done && batch.len() <= BATCH);
                        for key in &batch {
                            let node = &mut nodes[key.0 as usize];
                            prop_assert!(node.issuer != Some(NEW));
                            prop_assert!(node.state != IssuanceState::Rotate);
                            node.state = IssuanceState::Rotate;
                        }
                    }
                }
                for node in &mut nodes {
                    if node.state != IssuanceState::Issued {
                        *node = progress(node.node.0, Some(NEW), IssuanceState::Issued);
                    }
                }
            }
            prop_assert!(nodes.is_empty(), "it must have ended");
        }
    }

    fn year() -> Time {
        Time::ZERO + MIN_VALIDITY
    }

    fn single_cert(id: RootId, not_after: Time) -> Option<ProvidedCert> {
        Some(ProvidedCert::One { id, not_before: Time::ZERO, not_after })
    }

    fn text(current: &CurrentCa, request: RotationRequest) -> String {
        match plan(current, &request, Time::ZERO) {
            Ok(plan) => format!("{plan:?}"),
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn requests_are_validated() {
        let root = RootCa { id: OLD, not_before: Time::ZERO };
        let current = CurrentCa { root, has_key: true, rotation: None };
        let external_root = CurrentCa { has_key: false, ..current };
        let rotating =
            CurrentCa { rotation: Some(RootRotation { next: RootCa { id: NEW, not_before: Time::ZERO } }), ..current };
        let make_request = |cert, key: Option<RootId>, external: &[RootId], force| RotationRequest {
            cert,
            key,
            external: external.to_vec(),
            force,
        };
        let good = single_cert(NEW, year());
        let cases = [
            (&current, make_request(None, None, &[], false), "Keep"),
            (&current, make_request(None, None, &[], true), "Begin { next: None }"),
            (
                &current,
                make_request(None, Some(NEW), &[], true),
                "if a signing CA key is provided, the signing CA cert must also be provided",
            ),
            (
                &current,
                make_request(Some(ProvidedCert::Several), Some(NEW), &[], false),
                "the desired CA certificate cannot contain multiple certificates",
            ),
            (
                &current,
                make_request(Some(ProvidedCert::Unreadable), Some(NEW), &[], false),
                "could not parse the desired CA certificate",
            ),
            (
                &current,
                make_request(single_cert(NEW, year() - Duration::from_nanos(1)), Some(NEW), &[], false),
                "CA certificate expires too soon",
            ),
            (
                &current,
                make_request(good, None, &[], false),
                "there must be at least one valid, reachable external CA corresponding to the desired CA certificate",
            ),
            (
                &rotating,
                make_request(good, None, &[], false),
                "there must be at least one valid, reachable external CA corresponding to the next CA certificate",
            ),
            (&rotating, make_request(good, Some(NEW), &[], false), "Keep"),
            (&rotating, make_request(single_cert(OLD, year()), Some(OLD), &[], false), "Abort"),
            (&current, make_request(single_cert(OLD, year()), Some(OLD), &[], false), "Keep"),
            (
                &current,
                make_request(
                    Some(ProvidedCert::One { id: OLD, not_before: year(), not_after: Time::MAX }),
                    Some(OLD),
                    &[],
                    false,
                ),
                "Cannot update to a cert with an identical key",
            ),
            (
                &external_root,
                make_request(good, None, &[NEW], false),
                "rotating from one external CA to a different external CA is not supported",
            ),
            (
                &external_root,
                make_request(good, Some(NEW), &[], false),
                "must provide an external CA for the current external root CA to generate a cross-signed certificate",
            ),
            (
                &external_root,
                make_request(None, None, &[], false),
                "there must be at least one valid, reachable external CA corresponding to the current CA certificate",
            ),
        ];
        for (current, request, expected) in cases {
            assert_eq!(text(current, request.clone()), expected, "{request:?}");
        }
        assert!(text(&external_root, make_request(good, Some(NEW), &[OLD], false)).starts_with("Begin { next: Some"));
        assert!(
            text(&rotating, make_request(single_cert(RootId(3), year()), Some(RootId(3)), &[], false))
                .starts_with("Begin")
        );
    }
}
