//! Node certificates: identity, role, cluster, issuer and validity period (raft-and-security.md §6.1, §6.4, §6.6).

use super::root::RootId;
use crate::engine::{Duration, Time};
use crate::swarm::api::time::{rfc1123, rfc3339};
use crate::swarm::object::{Id, Role};
use std::fmt;

/// A new certificate is valid from this long before it was signed.
pub const BACKDATE: Duration = Duration::from_hours(1);
/// Default validity of a node certificate: 90 days.
pub const DEFAULT_EXPIRY: Duration = Duration::from_hours(2160);
/// Minimum validity that a cluster can configure.
pub const MIN_EXPIRY: Duration = Duration::from_hours(1);
/// Path of the certificate on every node.
pub const PATH: &str = "/var/lib/docker/swarm/certificates/swarm-node.crt";

/// The organizational unit of a role.
pub fn unit(role: Role) -> &'static str {
    match role {
        Role::Manager => "swarm-manager",
        Role::Worker => "swarm-worker",
    }
}

/// A node's certificate and key, modelled as plain data without cryptography.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Certificate {
    /// Common name: the node.
    pub node: Id,
    /// Organizational unit: the role.
    pub role: Role,
    /// Organization: the cluster.
    pub organization: Id,
    /// The root whose key signed it.
    pub issuer: RootId,
    /// During a root rotation, the old root that cross-signed the issuer in an intermediate certificate. Peers that
    /// trust either root accept the certificate.
    pub cross_signed_by: Option<RootId>,
    /// Start of the validity period.
    pub not_before: Time,
    /// End of the validity period.
    pub not_after: Time,
    /// Distinguishes the certificates of one node.
    pub serial: u64,
}

/// A certificate's validity at a given time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CertStatus {
    /// The validity period has not started.
    NotYetValid,
    /// The time is within the validity period.
    Valid,
    /// The validity period has ended.
    Expired,
}

/// Why a handshake fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TlsError {
    /// The peer's certificate is expired or not yet valid by the verifier's clock.
    OutOfTime {
        /// The verifier's wall-clock time.
        wall: Time,
        /// The violated bound of the validity period.
        bound: Time,
        /// Whether the certificate is expired rather than not yet valid.
        after: bool,
    },
    /// The certificate was not signed by a trusted root.
    UnknownAuthority,
}

/// Why a daemon cannot load its stored certificate at startup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoadError {
    node: Id,
    wall: Time,
    bound: Time,
    after: bool,
}

impl Certificate {
    /// Returns the validity at time `wall`. Both bounds are inclusive, as in Go.
    pub fn status(&self, wall: Time) -> CertStatus {
        if wall < self.not_before {
            CertStatus::NotYetValid
        } else if wall > self.not_after {
            CertStatus::Expired
        } else {
            CertStatus::Valid
        }
    }

    /// Whether the certificate chains to the root `trust`.
    pub fn is_signed_for(&self, trust: RootId) -> bool {
        self.issuer == trust || self.cross_signed_by == Some(trust)
    }

    /// Verifies the certificate as a peer does that trusts `trust` and whose clock reads `wall`. Like Go, it checks the
    /// leaf's validity period before the chain.
    pub fn verify(&self, trust: RootId, wall: Time) -> Result<(), TlsError> {
        match self.status(wall) {
            CertStatus::NotYetValid => Err(TlsError::OutOfTime { wall, bound: self.not_before, after: false }),
            CertStatus::Expired => Err(TlsError::OutOfTime { wall, bound: self.not_after, after: true }),
            CertStatus::Valid if !self.is_signed_for(trust) => Err(TlsError::UnknownAuthority),
            CertStatus::Valid => Ok(()),
        }
    }

    /// Checks the certificate at daemon startup. `--force-new-cluster` accepts an expired certificate, which is renewed
    /// immediately, but never one that is not yet valid.
    pub fn load(&self, wall: Time, force_new_cluster: bool) -> Result<(), LoadError> {
        match self.status(wall) {
            CertStatus::NotYetValid => Err(LoadError { node: self.node, wall, bound: self.not_before, after: false }),
            CertStatus::Expired if !force_new_cluster => {
                Err(LoadError { node: self.node, wall, bound: self.not_after, after: true })
            }
            _ => Ok(()),
        }
    }

    /// The length of the validity period.
    pub fn validity(&self) -> Duration {
        self.not_after - self.not_before
    }
}

impl fmt::Display for TlsError {
    /// Formats the error as the client reports it after `rpc error: code = Unavailable desc = `.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("transport: authentication handshake failed: x509: ")?;
        match self {
            TlsError::OutOfTime { wall, bound, after } => write!(
                f,
                "certificate has expired or is not yet valid: current time {} is {} {}",
                rfc3339_seconds(*wall),
                if *after { "after" } else { "before" },
                rfc3339_seconds(*bound)
            ),
            TlsError::UnknownAuthority => f.write_str("certificate signed by unknown authority"),
        }
    }
}

impl LoadError {
    /// The error of SwarmKit's `ValidateCertChain`, which does not name a file.
    pub(crate) fn reason(&self) -> String {
        format!(
            "certificate (1 - {}) not valid {} {}, and it is currently {}: x509: certificate has expired or is not yet valid: ",
            self.node,
            if self.after { "after" } else { "before" },
            rfc1123(self.bound.nanos()),
            rfc1123(self.wall.nanos())
        )
    }
}

impl fmt::Display for LoadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "error while loading TLS certificate in {PATH}: {}", self.reason())
    }
}

/// Formats a time as RFC 3339 without fractional seconds.
pub(super) fn rfc3339_seconds(time: Time) -> String {
    let nanos_per_second = Duration::from_secs(1).as_nanos();
    rfc3339(time.nanos().div_euclid(nanos_per_second) * nanos_per_second)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn at(hours: i64) -> Time {
        Time::ZERO + Duration::from_hours(hours)
    }

    fn certificate() -> Certificate {
        Certificate {
            node: Id(5),
            role: Role::Worker,
            organization: Id(9),
            issuer: RootId(1),
            cross_signed_by: None,
            not_before: at(-1),
            not_after: at(24),
            serial: 1,
        }
    }

    #[test]
    fn validity_error_includes_both_times() {
        let late = certificate().verify(RootId(1), at(25) + Duration::from_millis(1)).unwrap_err();
        assert_eq!(
            late.to_string(),
            "transport: authentication handshake failed: x509: certificate has expired or is not yet valid: current time 2026-01-06T10:00:00Z is after 2026-01-06T09:00:00Z"
        );
        let early = certificate().verify(RootId(1), at(-2)).unwrap_err();
        assert!(early.to_string().ends_with("current time 2026-01-05T07:00:00Z is before 2026-01-05T08:00:00Z"));
    }

    #[test]
    fn load_error_matches_docker() {
        let text = certificate().load(at(25), false).unwrap_err().to_string();
        assert_eq!(
            text,
            format!(
                "error while loading TLS certificate in /var/lib/docker/swarm/certificates/swarm-node.crt: certificate (1 - {}) not valid after Tue, 06 Jan 2026 09:00:00 UTC, and it is currently Tue, 06 Jan 2026 10:00:00 UTC: x509: certificate has expired or is not yet valid: ",
                Id(5)
            )
        );
        assert_eq!(certificate().load(at(25), true), Ok(()));
        let early = certificate().load(at(-2), true).unwrap_err().to_string();
        assert!(early.contains("not valid before Mon, 05 Jan 2026 08:00:00 UTC, and it is currently Mon, 05 Jan"));
    }

    #[test]
    fn cross_signed_certificate_is_accepted_by_both_roots() {
        let cross_signed = Certificate { issuer: RootId(2), cross_signed_by: Some(RootId(1)), ..certificate() };
        for trust in [RootId(1), RootId(2)] {
            assert_eq!(cross_signed.verify(trust, at(0)), Ok(()));
        }
        let foreign = cross_signed.verify(RootId(3), at(0)).unwrap_err();
        assert_eq!(
            foreign.to_string(),
            "transport: authentication handshake failed: x509: certificate signed by unknown authority"
        );
        assert_eq!(certificate().verify(RootId(2), at(0)), Err(TlsError::UnknownAuthority));
    }

    proptest! {
        /// Loading and verification agree on the validity period, and force-new-cluster only ignores expiry.
        #[test]
        fn load_and_verify_agree_on_validity(hours in -50i64..100) {
            let certificate = certificate();
            let (verified, loaded) = (certificate.verify(RootId(1), at(hours)), certificate.load(at(hours), false));
            prop_assert_eq!(verified.is_ok(), loaded.is_ok());
            prop_assert_eq!(verified.is_ok(), (-1..=24).contains(&hours));
            prop_assert_eq!(certificate.load(at(hours), true).is_ok(), hours >= -1);
        }
    }
}
