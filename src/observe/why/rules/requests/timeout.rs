//! Requests that have timed out on a slow or lossy link.

use super::request;
use crate::net::{HostId, Quality};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Severity};
use crate::observe::why::rules::cluster::link;
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::path::DropCause;
use crate::swarm::object::Service;
use crate::swarm::world::RequestTrace;

/// The link on which a request timed out, if it is still bad enough for that to happen again.
pub(super) fn link_of(cx: &Context<'_>, trace: &RequestTrace) -> Option<(HostId, HostId)> {
    if !matches!(trace.outcome, None | Some(Outcome::TimedOut | Outcome::GaveUp | Outcome::NoAnswer)) {
        return None;
    }
    let attempts = cx.world.env.requests().paths(trace.number);
    let DropCause::Poor(a, b) = attempts.iter().flatten().rev().find_map(|step| step.cause)? else { return None };
    let link = cx.world.env.net.link(a, b);
    // The handshake and the request each take a round trip. If those fit in the timeout, the server was too slow.
    let is_to_blame = link.is_lossy() || link.longest_delay() * 4 >= trace.took;
    (is_to_blame && link::as_bad_as(cx, a, b, Quality::Unstable).is_some()).then_some((a, b))
}

/// The link on which a recent request to a service timed out.
pub(in crate::observe::why) fn of_service(cx: &Context<'_>, service: &Service) -> Option<(HostId, HostId)> {
    let trace =
        request::newest_failure(cx, &|trace| link_of(cx, trace).is_some() && request::involves(cx, trace, service))?;
    link_of(cx, &trace)
}

pub(super) fn finding(cx: &Context<'_>, trace: &RequestTrace) -> Option<Finding> {
    let (a, b) = link_of(cx, trace)?;
    Some(link::as_bad_as(cx, a, b, Quality::Unstable)?.rated(Severity::Error))
}
