//! Why a request to a registry fails. The error decides both Docker's message and whether the task is rejected.
//!
//! Source: control-plane.md §2.7; recordings real-swarm/registries.

use super::{HUB, NO_CREDENTIALS, PullError, digest, domain};
use crate::swarm::daemon::image::local::full_name;
use crate::swarm::daemon::image::{familiar, repository, tag, without_registry};
use std::fmt;
use std::net::Ipv4Addr;

/// The address of the hosts' DNS resolver.
pub(super) const RESOLVER: &str = "10.90.0.1:53";

/// Why a registry gives no response. A `String` is the address that was dialled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ConnectError {
    /// The DNS resolver cannot be asked for the registry's name.
    Lookup {
        name: String,
        resolver: String,
    },
    NetworkUnreachable(String),
    Refused(String),
    NoRoute(String),
    DialTimeout(String),
    ResponseTimeout,
    /// Another kind of server has the port.
    NotARegistry,
}

impl ConnectError {
    /// The error of a host that has no route out of its network. An IP address needs no DNS lookup.
    pub(crate) fn offline(domain: &str, resolver: &str) -> Self {
        let server = server(domain);
        let name = server.split(':').next().unwrap_or(server);
        if name.parse::<Ipv4Addr>().is_ok() {
            return Self::NetworkUnreachable(server.to_owned());
        }
        Self::Lookup { name: name.to_owned(), resolver: resolver.to_owned() }
    }

    /// Go's `Temporary()`, which SwarmKit's agent asks before it rejects a task (`agent/exec/errors.go`).
    pub(crate) fn is_temporary(&self) -> bool {
        match self {
            Self::Lookup { .. } | Self::DialTimeout(_) | Self::ResponseTimeout => true,
            Self::NetworkUnreachable(_) | Self::Refused(_) | Self::NoRoute(_) | Self::NotARegistry => false,
        }
    }
}

impl fmt::Display for ConnectError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Lookup { name, resolver } => {
                write!(f, "dial tcp: lookup {name} on {resolver}: dial udp {resolver}: connect: network is unreachable")
            }
            Self::NetworkUnreachable(address) => write!(f, "dial tcp {address}: connect: network is unreachable"),
            Self::Refused(address) => write!(f, "dial tcp {address}: connect: connection refused"),
            Self::NoRoute(address) => write!(f, "dial tcp {address}: connect: no route to host"),
            Self::DialTimeout(address) => write!(f, "dial tcp {address}: i/o timeout"),
            Self::ResponseTimeout => f.write_str("net/http: timeout awaiting response headers"),
            Self::NotARegistry => f.write_str("unexpected status: 404 Not Found"),
        }
    }
}

/// Why a pull failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PullFailure {
    /// The first request, which resolves the reference, got no response.
    Resolve(ConnectError),
    /// A later request got none.
    Download(ConnectError),
    Missing,
    /// The repository is private, or its registry does not reveal that it is missing.
    Denied,
    /// The registry has basic authentication, and got no credentials.
    NoCredentials,
}

impl PullFailure {
    /// The failure of a registry outside the cluster.
    pub(crate) fn outside(error: PullError, reference: &str, resolver: &str) -> Self {
        match error {
            PullError::Unreachable => Self::Resolve(ConnectError::offline(domain(reference), resolver)),
            PullError::Broken => Self::Download(ConnectError::offline(domain(reference), resolver)),
            PullError::Missing => Self::Missing,
            PullError::Denied => Self::Denied,
        }
    }

    /// `None` if the registry has responded.
    pub(crate) fn connect_error(&self) -> Option<&ConnectError> {
        match self {
            Self::Resolve(error) | Self::Download(error) => Some(error),
            Self::Missing | Self::Denied | Self::NoCredentials => None,
        }
    }

    /// Docker Engine's message.
    pub(crate) fn text(&self, reference: &str) -> String {
        let name = full_name(reference);
        let url = format!("https://{}/v2/{}", server(domain(&name)), repository(without_registry(&name)));
        let unresolved = format!("failed to resolve reference \"{name}\"");
        match self {
            Self::Missing | Self::Resolve(ConnectError::NotARegistry) => format!("{unresolved}: {name}: not found"),
            Self::Resolve(error) => {
                let manifest = name.split_once('@').map_or_else(|| tag(&name), |(_, digest)| digest);
                format!("{unresolved}: failed to do request: Head \"{url}/manifests/{manifest}\": {error}")
            }
            Self::Download(error) => format!(
                "failed to copy: httpReadSeeker: failed open: failed to do request: Get \"{url}/blobs/sha256:{}\": {error}",
                digest(&name)
            ),
            Self::Denied => format!(
                "pull access denied for {}, repository does not exist or may require 'docker login'",
                repository(familiar(&name))
            ),
            Self::NoCredentials => format!("{unresolved}: pull {NO_CREDENTIALS}"),
        }
    }
}

/// The server that a registry's domain stands for.
fn server(domain: &str) -> &str {
    if domain == HUB { "registry-1.docker.io" } else { domain }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(error: PullError, reference: &str) -> String {
        PullFailure::outside(error, reference, "10.255.255.53:53").text(reference)
    }

    /// The expected messages were recorded from Docker 29.
    #[test]
    fn pull_errors_match_docker() {
        assert_eq!(
            text(PullError::Unreachable, "diamol/nope:1.0"),
            "failed to resolve reference \"docker.io/diamol/nope:1.0\": failed to do request: Head \"https://registry-1.docker.io/v2/diamol/nope/manifests/1.0\": dial tcp: lookup registry-1.docker.io on 10.255.255.53:53: dial udp 10.255.255.53:53: connect: network is unreachable"
        );
        assert_eq!(
            text(PullError::Missing, "docker.io/diamol/ch12-timecheck:9.9"),
            "failed to resolve reference \"docker.io/diamol/ch12-timecheck:9.9\": docker.io/diamol/ch12-timecheck:9.9: not found"
        );
        assert_eq!(
            text(PullError::Denied, "10.90.0.1:5001/nouser/nosuch:1"),
            "pull access denied for 10.90.0.1:5001/nouser/nosuch, repository does not exist or may require 'docker login'"
        );
        assert!(text(PullError::Denied, "docker.io/library/nope:1").starts_with("pull access denied for nope, "));
        assert!(
            text(PullError::Unreachable, "10.90.0.1:5000/a/b:1")
                .ends_with("/v2/a/b/manifests/1\": dial tcp 10.90.0.1:5000: connect: network is unreachable")
        );
        assert_eq!(
            PullFailure::Resolve(ConnectError::Refused("127.0.0.1:5000".into())).text("127.0.0.1:5000/app:1@sha256:1a"),
            "failed to resolve reference \"127.0.0.1:5000/app:1@sha256:1a\": failed to do request: Head \"https://127.0.0.1:5000/v2/app/manifests/sha256:1a\": dial tcp 127.0.0.1:5000: connect: connection refused"
        );
    }
}
