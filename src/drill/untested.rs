//! What a drill could not test about a stack's clients and data. It fails nothing, but every report names it.

use super::baseline::Profile;
use super::findings::has_unknown_folder;
use super::routes::{RouteCheck, Verdict};
use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reason {
    NoRoutes,
    ExternalBackend,
    Configuration,
    DockerProvider,
    Rule,
    Tls,
    Spelling,
    MixedStatuses,
    UnknownValue,
    Unpublished,
    Removed,
    NoProxy,
    ProxyDown,
    NoReplicas,
    UnknownPorts,
    UnknownFolder,
}

impl Reason {
    pub fn is_about_routes(self) -> bool {
        self < Self::NoProxy
    }

    /// How to supply what is missing, or to test it otherwise.
    pub fn remedy(self) -> Option<&'static str> {
        Some(match self {
            Self::NoRoutes | Self::ExternalBackend => "Give the drill the backends' stack file too.",
            Self::Configuration => {
                "Use the official nginx or Traefik image, with its settings in a config or in a relative bind mount whose source exists. For \
                 another proxy or Traefik's file provider, list the backends in the image key `calls` of `swarmlab drill --cluster`."
            }
            Self::Rule | Self::Tls | Self::Spelling | Self::MixedStatuses | Self::Unpublished => {
                "Deploy the stack in a lab, and try the route with `curl`."
            }
            Self::DockerProvider => {
                "Add the label `loadbalancer.server.port`, or use the Swarm provider and `deploy.labels`, which also find tasks on other nodes."
            }
            Self::UnknownValue => "Export the variable, or write its value into the file.",
            Self::NoProxy => "If the proxy is in another stack, give the drill that file too.",
            Self::UnknownPorts => "Declare `x-swarmlab: { listen: [PORT] }` in the service.",
            Self::Removed | Self::ProxyDown | Self::NoReplicas | Self::UnknownFolder => return None,
        })
    }

    /// Completes "Not tested, because ...".
    pub fn explanation(self) -> &'static str {
        match self {
            Self::NoRoutes => "no service of this stack has a route in the proxy",
            Self::ExternalBackend => "requests go on to something outside the stack",
            Self::Configuration => "the proxy or its configuration is not simulated",
            Self::DockerProvider => {
                "the Docker provider of Traefik is simulated only with a local socket and port labels"
            }
            Self::Tls => "the proxy uses HTTPS to its backend, which is only assumed to support that",
            Self::Spelling => "a host or a path with special characters gets no requests during disruptions",
            Self::MixedStatuses => "the status of its answers differs between tasks or versions",
            Self::Rule => "the rule needs more than a host and a path",
            Self::UnknownValue => "the route depends on a variable that is unset or confidential",
            Self::Unpublished => "the proxy publishes no port",
            Self::Removed => "the change removes the port or the route",
            Self::NoProxy => "no route of a published port leads to the service, despite its proxy labels",
            Self::ProxyDown => "its proxy does not start",
            Self::NoReplicas => "the service has no replicas",
            Self::UnknownPorts => "the drill cannot know where the server listens",
            Self::UnknownFolder => "the data folder is unknown (declare `x-swarmlab: { data: [PATH] }` in the service)",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Untested {
    pub reason: Reason,
    pub service: String,
    /// The [label](RouteCheck::label) of a route, unless it is about the whole service.
    pub route: Option<String>,
}

impl Untested {
    pub fn route(reason: Reason, check: &RouteCheck) -> Self {
        Self { reason, service: check.service.clone(), route: Some(check.label.clone()) }
    }

    pub fn label(&self) -> String {
        match &self.route {
            Some(route) => format!("{} ({route})", self.service),
            None => self.service.clone(),
        }
    }
}

/// `guessed` are the services whose ports are only assumed to be open.
pub(super) fn of_deployment(
    profiles: &[Profile],
    checks: &[RouteCheck],
    guessed: &BTreeSet<String>,
    is_proxy_down: bool,
) -> BTreeSet<Untested> {
    let mut untested = BTreeSet::new();
    for check in checks {
        if let Verdict::Untested(reason) = check.verdict {
            untested.insert(Untested::route(reason, check));
        }
        if matches!(check.verdict, Verdict::Served) && !check.is_internal() && check.traffic.is_none() {
            untested.insert(Untested::route(Reason::Spelling, check));
        }
        if check.has_mixed_statuses() {
            untested.insert(Untested::route(Reason::MixedStatuses, check));
        }
    }
    for service in profiles.iter().map(|profile| &profile.service) {
        let is_backend = checks.iter().any(|check| check.backends.contains(&service.name));
        if guessed.contains(&service.name) && (is_backend || service.has_port()) {
            untested.insert(Untested { reason: Reason::UnknownPorts, service: service.name.clone(), route: None });
        }
        if has_unknown_folder(service) {
            untested.insert(Untested { reason: Reason::UnknownFolder, service: service.name.clone(), route: None });
        }
        if !is_backend && !service.is_traefik() && service.clients.has_proxy_labels {
            let reason = if is_proxy_down { Reason::ProxyDown } else { Reason::NoProxy };
            untested.insert(Untested { reason, service: service.name.clone(), route: None });
        }
    }
    untested
}

/// The published ports on which no route could be tested, each with its service. A proxy whose configuration is unknown
/// may answer, but that is not what its clients get.
pub(super) fn ports(profiles: &[Profile], all: &BTreeSet<Untested>) -> BTreeSet<(String, u16)> {
    let (mut untested, mut tested) = (BTreeSet::new(), BTreeSet::new());
    for check in profiles.iter().flat_map(|profile| &profile.checks) {
        let whole = Untested { reason: Reason::Configuration, service: check.service.clone(), route: None };
        let is_untested = match check.verdict {
            Verdict::Served => !check.reaches_backend() && all.contains(&whole),
            // A service without replicas is closed on purpose.
            Verdict::Untested(reason) => reason != Reason::NoReplicas,
            Verdict::Failed { .. } => false,
        };
        let ports = if is_untested { &mut untested } else { &mut tested };
        ports.extend(check.published.map(|port| (check.service.clone(), port)));
    }
    &untested - &tested
}
