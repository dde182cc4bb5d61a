//! Recognises the routes whose requests get a response, although their clients never reach the backend.

use super::{Replies, Survey, Target, published};
use crate::i18n::Text;
use crate::swarm::network::path::RequestSource;
use crate::swarm::object::Service;
use crate::swarm::world::{Obstacle, Probe};
use std::sync::Arc;

const HTTPS_PORT: u16 = 443;

#[derive(Clone, Debug)]
pub(crate) enum Misdirection {
    /// The response redirects to HTTPS on this port, which no service publishes.
    ClosedRedirect(u16),
    /// Another route answers, because the proxy rejects this one for the given reason.
    Shadowed(Text),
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
        Arc::make_mut(&mut probe.details).add_header("X-Forwarded-Proto: https");
        let own = target.host.clone().unwrap_or_else(|| probe.to.0.to_string());
        let obstacle = self.prober.send(&probe).obstacle?;
        (obstacle == Obstacle::Redirected(own, port)).then_some(Misdirection::ClosedRedirect(port))
    }

    /// Whether a redirect to a port may lead into the swarm. A router in front of it may translate the port.
    pub(super) fn publishes_https(&self, port: u16) -> bool {
        let mut all = self.state.services.values().flat_map(|service| published(service));
        all.any(|each| [each.published, each.target].iter().any(|own| *own == port || *own == HTTPS_PORT))
    }
}
