//! Image registries: their availability, latency and responses to pulls.
//!
//! The `registry` fault applies to all registries outside the cluster at once. A registry container in the cluster is
//! reached over the simulated network instead.
//!
//! Source: control-plane.md §2.7; recordings docker-29/01 and 04.

mod call;
mod distribution;
mod failure;
mod storage;

pub(crate) use crate::swarm::api::{ConnectError, PullFailure};
pub(crate) use call::{CallPurpose, CallStep, DigestLookup, RegistryCall, ResponseTime};
pub(crate) use distribution::{HUB, NO_CREDENTIALS, Requester, domain};
pub(crate) use failure::{RESOLVER, push_error};
pub(crate) use storage::Storage;

use super::image::local::Image;
use super::image::{Catalogue, ImageBehaviour, canonical, familiar, repository, without_digest, without_registry};
use super::official;
use crate::engine::Duration;
use crate::memo::Memo;
use crate::net::HostId;
use crate::swarm::api::{Platform, Reference, Request};
use crate::swarm::client::ClientId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The state of all registries.
#[derive(Clone, Debug, Default)]
pub struct Registry {
    down: Option<Outage>,
    delay: Duration,
    /// The outages of single hosts.
    unreachable_from: BTreeMap<HostId, Outage>,
    /// The kind of the latest outage, which decides the error of a download that it has broken.
    latest: Outage,
    /// The number of outages so far: global, and per host.
    outages: (u64, BTreeMap<HostId, u64>),
    pub(crate) distribution: Arc<distribution::Distribution>,
    /// Each client's latest lookup of a digest, unless the registry has answered it.
    pub(crate) lookups: BTreeMap<ClientId, DigestLookup>,
}

/// A change in the availability of the registries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegistryChange {
    /// Make the registries fail.
    Down(Outage),
    /// Restore access and normal latency.
    Up,
    /// Restore access, but add this delay to every response.
    Slow(Duration),
}

impl RegistryChange {
    /// Whether it leaves the registries up, and without a delay.
    pub(crate) fn is_repair(self) -> bool {
        match self {
            Self::Down(_) => false,
            Self::Up => true,
            Self::Slow(delay) => delay == Duration::ZERO,
        }
    }
}

/// How the registries fail. Of two outages, a request meets the lesser first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outage {
    /// Hosts have no route out of their network.
    #[default]
    Offline,
    /// The registries refuse connections.
    Refused,
    /// They answer 503.
    Unavailable,
    /// They answer 429.
    RateLimited,
}

impl Outage {
    /// The value of `error=` in `registry down`.
    pub(crate) fn name(self) -> Option<&'static str> {
        match self {
            Self::Offline => None,
            Self::Refused => Some("refused"),
            Self::Unavailable => Some("503"),
            Self::RateLimited => Some("429"),
        }
    }

    pub(crate) fn named(name: &str) -> Option<Self> {
        [Self::Refused, Self::Unavailable, Self::RateLimited].into_iter().find(|outage| outage.name() == Some(name))
    }
}

/// Why a pull failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PullError {
    /// The registry is unreachable.
    Unreachable,
    /// The image does not exist.
    Missing,
    /// The image requires a login.
    Denied,
}

impl Registry {
    /// Applies a change to `hosts`, or to all hosts if it is empty.
    pub fn change(&mut self, change: RegistryChange, hosts: &[HostId]) {
        match (change, hosts.is_empty()) {
            (RegistryChange::Down(outage), true) => {
                (self.down, self.latest) = (Some(outage), outage);
                self.outages.0 += 1;
            }
            (RegistryChange::Down(outage), false) => {
                self.latest = outage;
                for host in hosts {
                    self.unreachable_from.insert(*host, outage);
                    *self.outages.1.entry(*host).or_default() += 1;
                }
            }
            (RegistryChange::Up | RegistryChange::Slow(_), false) => {
                self.unreachable_from.retain(|host, _| !hosts.contains(host))
            }
            (RegistryChange::Up, true) => {
                (self.down, self.delay, self.unreachable_from) = (None, Duration::ZERO, BTreeMap::new())
            }
            (RegistryChange::Slow(delay), true) => (self.down, self.delay) = (None, delay),
        }
    }

    /// The outage that `host` meets.
    pub(crate) fn outage(&self, host: HostId) -> Option<Outage> {
        self.down.into_iter().chain(self.unreachable_from.get(&host).copied()).min()
    }

    /// Whether the registries serve `host`.
    pub fn reaches(&self, host: HostId) -> bool {
        self.outage(host).is_none()
    }

    /// Whether `host` has a route out of its network.
    pub(crate) fn is_online(&self, host: HostId) -> bool {
        self.outage(host) != Some(Outage::Offline)
    }

    /// The error of a request that `host` cannot make. Without an outage, it lacks the route to this one registry.
    pub(crate) fn connect_error(&self, host: HostId, domain: &str) -> ConnectError {
        ConnectError::of(self.outage(host).unwrap_or_default(), domain, RESOLVER)
    }

    /// The failure of a download that an outage has interrupted.
    pub(crate) fn broken_download(&self, host: HostId, reference: &str) -> PullFailure {
        let outage = self.outage(host).unwrap_or(self.latest);
        PullFailure::Download(ConnectError::of(outage, domain(reference), RESOLVER))
    }

    /// Whether the registries are down for all hosts.
    pub fn is_down(&self) -> bool {
        self.down.is_some()
    }

    /// The hosts that are individually cut off from the registries.
    pub fn lost(&self) -> impl Iterator<Item = HostId> {
        self.unreachable_from.keys().copied()
    }

    /// The delay added to every response.
    pub fn delay(&self) -> Duration {
        self.delay
    }

    /// The number of outages that have affected `host`.
    pub fn outages(&self, host: HostId) -> u64 {
        self.outages.0 + self.outages.1.get(&host).copied().unwrap_or(0)
    }

    /// The digest and the platforms of an image, if its registry shows them to `requester` and has answered `client`.
    pub(crate) fn manifest(
        &self,
        image: &str,
        client: Option<ClientId>,
        requester: Requester,
        catalogue: &Catalogue,
    ) -> Option<(String, Vec<Platform>)> {
        if client.is_some_and(|client| self.lookups.get(&client) == Some(&DigestLookup::Failed)) {
            return None;
        }
        let pushed = self.locate(image, requester, catalogue).ok()?;
        Some((pushed.map_or_else(|| digest(image), |pushed| pushed.id().to_owned()), platforms(image)))
    }

    /// Checks whether a host can pull an image.
    ///
    /// # Errors
    ///
    /// Returns the reason why the pull would fail.
    pub fn gives(&self, image: &ImageBehaviour, host: HostId, name: &str) -> Result<(), PullError> {
        match () {
            () if !self.reaches(host) || !image.reachable_from.contain(name) => Err(PullError::Unreachable),
            () if image.missing => Err(PullError::Missing),
            () if image.needs_login => Err(PullError::Denied),
            () => Ok(()),
        }
    }
}

/// Pins the image of a service request to its digest, or returns a warning. Only the credentials that `client`
/// sent are used.
pub(crate) fn pin_image(
    request: &Request,
    (host, name): (HostId, &str),
    client: Option<ClientId>,
    registry: &Registry,
    catalogue: &Catalogue,
) -> (Request, Vec<String>) {
    let mut request = request.clone();
    let (spec, query) = match &mut request {
        Request::ServiceCreate { spec, query_registry } | Request::ServiceUpdate { spec, query_registry, .. } => {
            (spec, *query_registry)
        }
        _ => return (request, Vec::new()),
    };
    let image = &mut spec.task_template_mut().container_spec.image;
    // An invalid reference is passed on for the manager to reject.
    if !query || image.contains('@') || Reference::parse(image).is_err() {
        return (request, Vec::new());
    }
    let requester = match client {
        Some(client) => registry.forwarded(client, host, name, image),
        None => Requester { host, hostname: name, logged_in: false },
    };
    let Some((digest, platforms)) = registry.manifest(image, client, requester, catalogue) else {
        let warning = format!(
            "image {image} could not be accessed on a registry to record\nits digest. Each node will access {image} independently,\npossibly leading to different nodes running different\nversions of the image.\n"
        );
        return (request, vec![warning]);
    };
    *image = format!("{image}@sha256:{digest}");
    spec.task_template_mut().placement.get_or_insert_default().platforms = platforms;
    (request, Vec::new())
}

/// Returns an image's platforms. Manifest lists are not modelled: official images support amd64 and arm64, which
/// represent their many platforms, and all others only amd64.
fn platforms(image: &str) -> Vec<Platform> {
    let official = !repository(familiar(image)).contains('/');
    let architecture: &[&str] = if official { &["amd64", "arm64"] } else { &["amd64"] };
    architecture
        .iter()
        .map(|architecture| Platform { architecture: (*architecture).into(), os: "linux".into() })
        .collect()
}

/// Returns the digest of a reference. It does not depend on the seed or the registry.
pub fn digest(image: &str) -> String {
    thread_local! {
        static DIGESTS: Memo<String, String> = const { Memo::new() };
    }
    DIGESTS.with(|memo| memo.parsed(image, || hash(&canonical(without_registry(without_digest(image))))))
}

/// 64 hexadecimal digits that stand in for a SHA-256 sum.
pub(super) fn hash(text: &str) -> String {
    let key = crate::engine::Seed(0).key("registry.digest", &text);
    format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
}

/// The short IDs of an image's layers.
pub fn layers(image: &str) -> Vec<String> {
    let key = crate::engine::Seed(0).key("registry.layer", &canonical(without_registry(without_digest(image))));
    (0..official::layers(image)).map(|number| format!("{:032x}", key.at_u128(number))[..12].to_owned()).collect()
}

/// The short layer IDs of an image that was built in the lab.
pub(crate) fn layers_of(image: &Image) -> Vec<String> {
    (0..image.contents.layer_count()).map(|number| hash(&format!("{} {number}", image.id()))[..12].to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::daemon::image::Hosts;

    #[test]
    fn outages_apply_globally_or_per_host() {
        let (one, two) = (HostId(0), HostId(1));
        let mut registry = Registry::default();
        registry.change(RegistryChange::Down(Outage::Offline), &[one]);
        assert_eq!((registry.reaches(one), registry.reaches(two)), (false, true));
        assert_eq!((registry.outages(one), registry.outages(two)), (1, 0));
        registry.change(RegistryChange::Up, &[one]);
        assert!(registry.reaches(one));
        registry.change(RegistryChange::Down(Outage::Offline), &[]);
        assert_eq!((registry.reaches(two), registry.outages(one), registry.outages(two)), (false, 2, 1));
        registry.change(RegistryChange::Slow(Duration::from_secs(5)), &[]);
        assert_eq!((registry.reaches(two), registry.delay()), (true, Duration::from_secs(5)));
        registry.change(RegistryChange::Up, &[]);
        assert_eq!(registry.delay(), Duration::ZERO);
    }

    #[test]
    fn unreachable_takes_precedence_over_missing() {
        let image = ImageBehaviour {
            missing: true,
            reachable_from: Hosts::Named(vec!["w1".into()]),
            ..ImageBehaviour::default()
        };
        let registry = Registry::default();
        assert_eq!(registry.gives(&image, HostId(0), "w1"), Err(PullError::Missing));
        assert_eq!(registry.gives(&image, HostId(1), "w2"), Err(PullError::Unreachable));
    }
}
