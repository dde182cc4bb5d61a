//! Certificate-based authorisation of a manager's protected RPCs (raft-and-security.md §6.6).

use super::certificate::{Certificate, unit};
use crate::swarm::api::{ApiError, Code};
pub use crate::swarm::object::pki::Blacklist;
use crate::swarm::object::{Id, Role};
use std::fmt;

/// Why an RPC is denied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Denied {
    /// The peer presented no certificate.
    NoCertificate,
    /// The certificate has the wrong role.
    Role {
        /// The roles that may make the call.
        allowed: Vec<Role>,
    },
    /// The certificate belongs to another cluster.
    Organization {
        /// This cluster's ID.
        ours: Id,
    },
    /// The node was removed from the swarm.
    Removed {
        /// The removed node's ID.
        node: Id,
    },
}

impl fmt::Display for Denied {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let wrapped = |f: &mut fmt::Formatter<'_>, text: &dyn fmt::Display| {
            write!(
                f,
                "Permission denied: unauthorized peer role: rpc error: code = PermissionDenied desc = Permission denied: {text}"
            )
        };
        match self {
            Denied::NoCertificate => f.write_str("no client certificates in request"),
            Denied::Role { allowed } => {
                let units: Vec<_> = allowed.iter().map(|role| unit(*role)).collect();
                wrapped(f, &format_args!("remote certificate not part of OUs: [{}]", units.join(" ")))
            }
            Denied::Organization { ours } => {
                wrapped(f, &format_args!("remote certificate not part of organization: {ours}"))
            }
            Denied::Removed { node } => wrapped(f, &format_args!("node {node} was removed from swarm")),
        }
    }
}

impl Denied {
    /// The gRPC error returned to the caller.
    pub fn error(&self) -> ApiError {
        ApiError::grpc(Code::PermissionDenied, self.to_string())
    }
}

/// The roles allowed for manager-only RPCs.
pub const MANAGERS: &[Role] = &[Role::Manager];
/// The roles allowed for RPCs open to all nodes, in SwarmKit's order.
pub const NODES: &[Role] = &[Role::Worker, Role::Manager];

/// Authorises a call and returns the caller's node ID. Checks the role, then the cluster, then the blacklist.
pub fn authorize(
    certificate: Option<&Certificate>,
    allowed: &[Role],
    organization: Id,
    blacklist: &Blacklist,
) -> Result<Id, Denied> {
    let certificate = certificate.ok_or(Denied::NoCertificate)?;
    if !allowed.contains(&certificate.role) {
        return Err(Denied::Role { allowed: allowed.to_vec() });
    }
    if certificate.organization != organization {
        return Err(Denied::Organization { ours: organization });
    }
    if blacklist.holds(certificate.node) {
        return Err(Denied::Removed { node: certificate.node });
    }
    Ok(certificate.node)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Duration, Time};
    use crate::swarm::ca::RootId;
    use crate::swarm::object::pki::RETENTION;

    fn certificate(role: Role) -> Certificate {
        Certificate {
            node: Id(5),
            role,
            organization: Id(9),
            issuer: RootId(1),
            cross_signed_by: None,
            not_before: Time::MIN,
            not_after: Time::MAX,
            serial: 1,
        }
    }

    fn text(certificate: Option<Certificate>, allowed: &[Role], organization: u128, blacklist: &Blacklist) -> String {
        match authorize(certificate.as_ref(), allowed, Id(organization), blacklist) {
            Ok(node) => format!("ok {}", node.0),
            Err(denied) => denied.to_string(),
        }
    }

    #[test]
    fn errors_match_swarmkit() {
        let none = Blacklist::default();
        let mut removed = Blacklist::default();
        removed.add(Id(5), Duration::from_hours(2160), Time::ZERO);
        let (worker, manager) = (Some(certificate(Role::Worker)), Some(certificate(Role::Manager)));
        let wrap =
            "Permission denied: unauthorized peer role: rpc error: code = PermissionDenied desc = Permission denied: ";
        assert_eq!(text(worker, NODES, 9, &none), "ok 5");
        assert_eq!(text(manager, MANAGERS, 9, &none), "ok 5");
        assert_eq!(text(None, NODES, 9, &none), "no client certificates in request");
        assert_eq!(
            text(worker, MANAGERS, 9, &none),
            format!("{wrap}remote certificate not part of OUs: [swarm-manager]")
        );
        assert_eq!(
            text(worker, NODES, 8, &none),
            format!("{wrap}remote certificate not part of organization: {}", Id(8))
        );
        assert_eq!(text(manager, NODES, 9, &removed), format!("{wrap}node {} was removed from swarm", Id(5)));
        let error = Denied::NoCertificate.error();
        assert_eq!(error.message, "rpc error: code = PermissionDenied desc = no client certificates in request");
    }

    #[test]
    fn blacklist_entries_expire_after_the_certificate() {
        let mut list = Blacklist::default();
        let hour = Duration::from_hours(1);
        list.add(Id(1), hour, Time::ZERO);
        list.add(Id(2), hour, Time::ZERO + hour + RETENTION);
        assert!(list.holds(Id(1)) && list.holds(Id(2)));
        list.add(Id(3), hour, Time::ZERO + hour + RETENTION + hour);
        assert_eq!(list.nodes().collect::<Vec<_>>(), [Id(2), Id(3)]);
    }
}
