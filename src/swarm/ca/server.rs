//! The CA's decision on a certificate request: renew, admit or reject (raft-and-security.md §6.2).

use super::authorize::{Blacklist, NODES, authorize};
use super::certificate::Certificate;
use super::root::RootCa;
use super::token::token;
use crate::engine::Time;
use crate::swarm::api::{ApiError, Code};
pub use crate::swarm::object::pki::IssuanceState;
use crate::swarm::object::{Id, Role};

/// The state of the leader's CA server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Authority {
    /// The leader has not read the cluster object yet.
    Starting,
    /// The server is issuing certificates.
    Running,
}

/// The cluster state that the CA needs to decide on a request.
#[derive(Clone, Copy, Debug)]
pub struct CaContext<'a> {
    /// The cluster ID.
    pub organization: Id,
    /// The currently trusted root.
    pub root: &'a RootCa,
    /// Secret of the worker token.
    pub worker_secret: Id,
    /// Secret of the manager token.
    pub manager_secret: Id,
    /// Removed nodes.
    pub blacklist: &'a Blacklist,
}

/// A request for a certificate.
#[derive(Clone, Copy, Debug)]
pub struct IssueRequest<'a> {
    /// The request contains a certificate signing request (CSR).
    pub has_csr: bool,
    /// The local node's ID, if the request came over the manager's local socket.
    pub local: Option<Id>,
    /// The certificate presented in the TLS handshake.
    pub presented: Option<&'a Certificate>,
    /// The join token.
    pub token: &'a str,
}

/// The outcome of an accepted request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Renew an existing node's certificate with its current role.
    Renew {
        /// The node's ID.
        node: Id,
        /// The node's current role.
        role: Role,
    },
    /// Admit a new node.
    Admit {
        /// The role that its join token grants.
        role: Role,
    },
}

/// Decides on a request, with checks in SwarmKit's order. An expired, foreign or blacklisted certificate is ignored,
/// and the token decides. `role_of` looks up a node's current role.
pub fn decide(
    authority: Authority,
    request: &IssueRequest<'_>,
    context: &CaContext<'_>,
    wall: Time,
    role_of: impl Fn(Id) -> Option<Role>,
) -> Result<Decision, ApiError> {
    if !request.has_csr {
        return Err(ApiError::grpc(Code::InvalidArgument, "InvalidArgument"));
    }
    match authority {
        Authority::Starting => return Err(ApiError::grpc(Code::Aborted, "CA signer is still starting")),
        Authority::Running => {}
    }
    let existing_node = request.local.or_else(|| {
        let presented = request.presented.filter(|presented| presented.verify(context.root.id, wall).is_ok())?;
        authorize(Some(presented), NODES, context.organization, context.blacklist).ok()
    });
    if let Some(node) = existing_node {
        let role = role_of(node).ok_or_else(|| {
            ApiError::grpc(Code::NotFound, format!("node {node} not found when attempting to renew certificate"))
        })?;
        return Ok(Decision::Renew { node, role });
    }
    if request.token == token(context.root, context.manager_secret) {
        Ok(Decision::Admit { role: Role::Manager })
    } else if request.token == token(context.root, context.worker_secret) {
        Ok(Decision::Admit { role: Role::Worker })
    } else {
        Err(ApiError::grpc(Code::InvalidArgument, "A valid join token is necessary to join this cluster"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Duration;
    use crate::swarm::ca::RootId;
    use crate::swarm::ca::certificate::{BACKDATE, DEFAULT_EXPIRY};
    use crate::swarm::object::pki::Signer;
    use proptest::prelude::*;

    const NODE: Id = Id(5);

    struct CaFixture {
        root: RootCa,
        blacklist: Blacklist,
        signer: Signer,
    }

    fn fixture() -> CaFixture {
        let root = RootCa::new(RootId(1), Time::ZERO);
        let signer =
            Signer { organization: Id(9), issuer: root.id, cross_signed_by: None, expiry: Duration::from_hours(10) };
        CaFixture { root, blacklist: Blacklist::default(), signer }
    }

    impl CaFixture {
        fn context(&self) -> CaContext<'_> {
            CaContext {
                organization: Id(9),
                root: &self.root,
                worker_secret: Id(1),
                manager_secret: Id(2),
                blacklist: &self.blacklist,
            }
        }

        fn request(&self, presented: Option<&Certificate>, token: &str, hours: i64) -> Result<Decision, String> {
            let request = IssueRequest { has_csr: true, local: None, presented, token };
            let wall = Time::ZERO + Duration::from_hours(hours);
            decide(Authority::Running, &request, &self.context(), wall, |id| (id == NODE).then_some(Role::Manager))
                .map_err(|error| error.message)
        }

        fn token(&self, secret: u128) -> String {
            token(&self.root, Id(secret))
        }
    }

    const REFUSED: &str =
        "rpc error: code = InvalidArgument desc = A valid join token is necessary to join this cluster";

    #[test]
    fn a_valid_certificate_renews_with_the_current_role() {
        let ca = fixture();
        // The certificate has the worker role, but the node object has the manager role.
        let presented = ca.signer.sign(NODE, Role::Worker, Time::ZERO, 1);
        let renewed = Ok(Decision::Renew { node: NODE, role: Role::Manager });
        assert_eq!(ca.request(Some(&presented), "", 1), renewed);
        assert_eq!(ca.request(Some(&presented), "nonsense", 1), renewed);
        let removed = ca.signer.sign(Id(6), Role::Worker, Time::ZERO, 1);
        assert_eq!(
            ca.request(Some(&removed), &ca.token(1), 1),
            Err(format!(
                "rpc error: code = NotFound desc = node {} not found when attempting to renew certificate",
                Id(6)
            ))
        );
    }

    #[test]
    fn without_a_good_certificate_the_token_decides() {
        let mut ca = fixture();
        let presented = ca.signer.sign(NODE, Role::Worker, Time::ZERO, 1);
        let foreign = Certificate { organization: Id(8), ..presented };
        let (worker, manager) = (ca.token(1), ca.token(2));
        let admitted = |role| Ok(Decision::Admit { role });
        assert_eq!(ca.request(None, &worker, 0), admitted(Role::Worker));
        assert_eq!(ca.request(None, &manager, 0), admitted(Role::Manager));
        assert_eq!(ca.request(Some(&foreign), &worker, 0), admitted(Role::Worker));
        // The certificate is expired or not yet valid.
        assert_eq!(ca.request(Some(&presented), &worker, 11), admitted(Role::Worker));
        for (presented, hours) in [(None, 0), (Some(&foreign), 0), (Some(&presented), 11), (Some(&presented), -2)] {
            for token in ["", "foobaz", &ca.token(3)] {
                assert_eq!(ca.request(presented, token, hours), Err(REFUSED.to_owned()), "{token}");
            }
        }
        ca.blacklist.add(NODE, Duration::from_hours(10), Time::ZERO);
        assert_eq!(ca.request(Some(&presented), "", 1), Err(REFUSED.to_owned()));
    }

    #[test]
    fn a_stopped_or_starting_ca_rejects_requests() {
        let ca = fixture();
        let text = |authority, has_csr| {
            let request = IssueRequest { has_csr, local: Some(NODE), presented: None, token: "" };
            decide(authority, &request, &ca.context(), Time::ZERO, |_| Some(Role::Worker))
                .map_err(|error| error.message)
        };
        assert_eq!(
            text(Authority::Starting, true),
            Err("rpc error: code = Aborted desc = CA signer is still starting".into())
        );
        assert!(text(Authority::Starting, false).unwrap_err().starts_with("rpc error: code = InvalidArgument"));
        assert_eq!(text(Authority::Running, true), Ok(Decision::Renew { node: NODE, role: Role::Worker }));
    }

    #[test]
    fn a_too_short_expiry_falls_back_to_the_default() {
        let short = Signer { expiry: Duration::from_minutes(5), ..fixture().signer };
        assert_eq!(short.sign(NODE, Role::Worker, Time::ZERO, 1).validity(), DEFAULT_EXPIRY + BACKDATE);
        assert_eq!(fixture().signer.sign(NODE, Role::Worker, Time::ZERO, 1).validity(), Duration::from_hours(11));
    }

    proptest! {
        /// For any certificate and token, admission requires a valid token and renewal requires a valid certificate.
        #[test]
        fn access_requires_a_valid_token_or_certificate(
            organization in 8u128..10, issuer in 0u128..3, node in 4u128..7, hours in -3i64..15, secret in 0u128..4,
        ) {
            let ca = fixture();
            let presented = Certificate {
                organization: Id(organization),
                issuer: RootId(issuer),
                ..ca.signer.sign(Id(node), Role::Worker, Time::ZERO, 1)
            };
            let good = organization == 9 && issuer == 1 && (-1..=10).contains(&hours);
            match ca.request(Some(&presented), &ca.token(secret), hours) {
                Ok(Decision::Renew { node, .. }) => prop_assert!(good && node == NODE),
                Ok(Decision::Admit { role }) => {
                    prop_assert!(!good);
                    prop_assert_eq!(role, if secret == 1 { Role::Worker } else { Role::Manager });
                    prop_assert!(secret == 1 || secret == 2);
                }
                Err(text) if good => prop_assert!(text.contains("not found when attempting"), "{}", text),
                Err(text) => {
                    prop_assert_eq!(text, REFUSED);
                    prop_assert!(secret != 1 && secret != 2);
                }
            }
        }
    }
}
