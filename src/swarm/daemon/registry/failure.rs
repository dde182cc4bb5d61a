//! Why a request to a registry fails. The error decides both Docker's message and whether the task is rejected.
//!
//! Source: control-plane.md §2.7; recordings real-swarm/registries.

use super::{HUB, NO_CREDENTIALS, Outage, digest, domain};
use crate::swarm::api::{ConnectError, PullFailure};
use crate::swarm::daemon::image::local::full_name;
use crate::swarm::daemon::image::{familiar, repository, tag, without_registry};
use std::fmt;
use std::net::Ipv4Addr;

/// The address of the hosts' DNS resolver.
pub(crate) const RESOLVER: &str = "10.90.0.1";

/// Stands for the address of a registry that has a name. It is reserved for documentation.
const OUTSIDE_ADDRESS: &str = "203.0.113.10";

impl ConnectError {
    /// The error of a registry outside the cluster.
    pub(super) fn of(outage: Outage, domain: &str, resolver: &str) -> Self {
        let server = server(domain);
        let (name, port) = server.split_once(':').unwrap_or((server, "443"));
        let needs_lookup = name.parse::<Ipv4Addr>().is_err();
        match outage {
            Outage::Offline if needs_lookup => {
                Self::Lookup { name: name.to_owned(), resolver: format!("{resolver}:53") }
            }
            Outage::Offline => Self::NetworkUnreachable(server.to_owned()),
            Outage::Refused => Self::Refused(format!("{}:{port}", if needs_lookup { OUTSIDE_ADDRESS } else { name })),
            Outage::Unavailable => Self::Status("503 Service Unavailable"),
            Outage::RateLimited => Self::Status("429 Too Many Requests"),
        }
    }

    /// containerd's message for a request that has failed. `method` is written as Go's client prints it, such as `Head`.
    fn of_request(&self, method: &str, url: &str) -> String {
        match self {
            Self::Status(status) => {
                format!("unexpected status from {} request to {url}: {status}", method.to_uppercase())
            }
            _ => format!("failed to do request: {method} \"{url}\": {self}"),
        }
    }

    /// Go's `Temporary()`, which SwarmKit's agent asks before it rejects a task (`agent/exec/errors.go`).
    pub(crate) fn is_temporary(&self) -> bool {
        match self {
            Self::Lookup { .. } | Self::DialTimeout(_) | Self::ResponseTimeout => true,
            Self::NetworkUnreachable(_)
            | Self::Refused(_)
            | Self::NoRoute(_)
            | Self::NotARegistry
            | Self::PlainHttp
            | Self::Status(_) => false,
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
            Self::PlainHttp => f.write_str("http: server gave HTTP response to HTTPS client"),
            Self::Status(status) => write!(f, "unexpected status: {status}"),
        }
    }
}

impl PullFailure {
    /// `None` if the registry has looked for the image.
    pub(crate) fn connect_error(&self) -> Option<&ConnectError> {
        match self {
            Self::Resolve(error) | Self::Download(error) => Some(error),
            Self::Missing | Self::Denied | Self::NoCredentials => None,
        }
    }

    /// Whether Docker reports that the image was not found.
    pub(crate) fn is_not_found(&self) -> bool {
        matches!(self, Self::Missing | Self::Resolve(ConnectError::NotARegistry))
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
                // The daemon adds this class to a status that has no body.
                let class = if matches!(error, ConnectError::Status(_)) { "unknown: " } else { "" };
                format!("{class}{unresolved}: {}", error.of_request("Head", &format!("{url}/manifests/{manifest}")))
            }
            Self::Download(error) => format!(
                "failed to copy: httpReadSeeker: failed open: {}",
                error.of_request("Get", &format!("{url}/blobs/sha256:{}", digest(&name)))
            ),
            Self::Denied => format!(
                "pull access denied for {}, repository does not exist or may require 'docker login'",
                repository(familiar(&name))
            ),
            Self::NoCredentials => format!("{unresolved}: pull {NO_CREDENTIALS}"),
        }
    }
}

/// The error of a push whose first request has failed.
pub(crate) fn push_error(error: &ConnectError, name: &str) -> String {
    let url = format!("https://{}/v2/{}", server(domain(name)), repository(without_registry(name)));
    error.of_request("Head", &format!("{url}/blobs/sha256:{}", digest(name)))
}

/// The server that a registry's domain stands for.
fn server(domain: &str) -> &str {
    if domain == HUB { "registry-1.docker.io" } else { domain }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(outage: Outage, reference: &str) -> String {
        PullFailure::Resolve(ConnectError::of(outage, domain(reference), "10.255.255.53")).text(reference)
    }

    /// The expected messages were recorded from Docker 29.
    #[test]
    fn pull_errors_match_docker() {
        assert_eq!(
            text(Outage::Offline, "diamol/nope:1.0"),
            "failed to resolve reference \"docker.io/diamol/nope:1.0\": failed to do request: Head \"https://registry-1.docker.io/v2/diamol/nope/manifests/1.0\": dial tcp: lookup registry-1.docker.io on 10.255.255.53:53: dial udp 10.255.255.53:53: connect: network is unreachable"
        );
        assert_eq!(
            PullFailure::Missing.text("docker.io/diamol/ch12-timecheck:9.9"),
            "failed to resolve reference \"docker.io/diamol/ch12-timecheck:9.9\": docker.io/diamol/ch12-timecheck:9.9: not found"
        );
        assert_eq!(
            PullFailure::Denied.text("10.90.0.1:5001/nouser/nosuch:1"),
            "pull access denied for 10.90.0.1:5001/nouser/nosuch, repository does not exist or may require 'docker login'"
        );
        assert!(PullFailure::Denied.text("docker.io/library/nope:1").starts_with("pull access denied for nope, "));
        assert_eq!(
            text(Outage::Unavailable, "registry.example/app:2"),
            "unknown: failed to resolve reference \"registry.example/app:2\": unexpected status from HEAD request to https://registry.example/v2/app/manifests/2: 503 Service Unavailable"
        );
        assert!(
            text(Outage::Offline, "10.90.0.1:5000/a/b:1")
                .ends_with("/v2/a/b/manifests/1\": dial tcp 10.90.0.1:5000: connect: network is unreachable")
        );
        assert_eq!(
            PullFailure::Resolve(ConnectError::Refused("127.0.0.1:5000".into())).text("127.0.0.1:5000/app:1@sha256:1a"),
            "failed to resolve reference \"127.0.0.1:5000/app:1@sha256:1a\": failed to do request: Head \"https://127.0.0.1:5000/v2/app/manifests/sha256:1a\": dial tcp 127.0.0.1:5000: connect: connection refused"
        );
    }
}
