//! Recognises the routes whose clients never reach the backend, although no probe fails.

use super::{Replies, RouteStatus, Survey, Target, probes, published};
use crate::i18n::{Text, t};
use crate::swarm::network::path::RequestSource;
use crate::swarm::object::Service;
use crate::swarm::world::{Obstacle, Probe};
use std::sync::Arc;

const HTTP_PORT: u16 = 80;
const HTTPS_PORT: u16 = 443;

#[derive(Clone, Debug)]
pub(crate) enum Misdirection {
    /// The response redirects to HTTPS on this port, which no service publishes.
    ClosedRedirect(u16),
    /// Another route answers, because the proxy rejects this one for the given reason.
    Shadowed(Text),
    /// A route is only on this port. See [`Survey::unpublished_routes`].
    Unpublished(u16),
}

impl Misdirection {
    pub(crate) fn cause(&self, proxy: &str) -> Text {
        match self {
            Self::ClosedRedirect(port) => t!(cause_closed_redirect, proxy, port),
            Self::Shadowed(reason) => t!(cause_shadowed_route, proxy, reason),
            Self::Unpublished(port) => t!(cause_unpublished_route, proxy, port),
        }
    }

    pub(crate) fn advice(&self) -> Text {
        match self {
            Self::ClosedRedirect(port) => t!(next_publish_redirect, port),
            Self::Shadowed(_) => t!(next_correct_router),
            Self::Unpublished(port) => t!(next_publish_route, port),
        }
    }

    /// The [name](crate::swarm::requests::criterion::Criterion::word) of what a browser ends up with.
    pub(super) fn outcome(&self) -> &'static str {
        match self {
            Self::ClosedRedirect(_) | Self::Unpublished(_) => "refused",
            Self::Shadowed(_) => "error",
        }
    }
}

impl Survey<'_> {
    /// `probe` is one of those that got the replies.
    pub(super) fn misdirection(
        &mut self,
        service: &Service,
        target: &Target,
        replies: &Replies,
        mut probe: Probe,
    ) -> Option<Misdirection> {
        if !replies.failed.is_empty() {
            return None;
        }
        let Some(Obstacle::Redirected(_, port)) = replies.bypassed else {
            return target.problem.clone().map(Misdirection::Shadowed);
        };
        let mut flags = service.spec.task.api.container_spec.args.iter();
        let trusts_headers = flags.any(|flag| flag.to_lowercase().contains(".forwardedheaders."));
        if trusts_headers || probe.from != RequestSource::Outside || self.publishes_https(port) {
            return None;
        }
        // A load balancer outside the swarm may end TLS, and say so in this header.
        Arc::make_mut(&mut probe.request).add_header("X-Forwarded-Proto: https");
        let own = target.host.clone().unwrap_or_else(|| probe.to.0.to_string());
        let obstacle = self.prober.send(&probe).obstacle?;
        (obstacle == Obstacle::Redirected(own, port)).then_some(Misdirection::ClosedRedirect(port))
    }

    /// The routes of a public proxy that are only on a web port which it does not publish. Other ports may be internal.
    pub(super) fn unpublished_routes(&self, service: &Service) -> Vec<RouteStatus> {
        let containers = self.containers(service);
        let open: Vec<u16> = published(service).iter().map(|port| port.target).collect();
        let unpublished = match (open.contains(&HTTP_PORT), open.contains(&HTTPS_PORT)) {
            (true, false) if !self.publishes_https(HTTPS_PORT) => HTTPS_PORT,
            (false, true) => HTTP_PORT,
            _ => return Vec::new(),
        };
        let targets = open.iter().flat_map(|port| probes::targets(*port, containers));
        let reachable: Vec<String> = targets.flat_map(|target| target.backends).collect();
        let mut routes = Vec::new();
        for target in probes::targets(unpublished, containers) {
            if target.backends.iter().any(|backend| !reachable.contains(backend)) {
                let misdirection = Some(Misdirection::Unpublished(unpublished));
                routes.push(RouteStatus {
                    probes: Vec::new(),
                    published: Some(unpublished),
                    target,
                    replies: Replies::default(),
                    external: None,
                    misdirection,
                });
            }
        }
        routes
    }

    /// Whether a redirect to a port may lead into the swarm. A router in front of it may translate the port.
    pub(super) fn publishes_https(&self, port: u16) -> bool {
        let mut all = self.state.services.values().flat_map(|service| published(service));
        all.any(|each| [each.published, each.target].iter().any(|own| *own == port || *own == HTTPS_PORT))
    }
}
