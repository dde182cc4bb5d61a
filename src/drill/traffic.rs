//! Chooses the routes that get traffic, so that each backend of a proxy is measured through that proxy.

use super::routes::{Route, RouteCheck};
use super::service::Service;
use std::collections::BTreeSet;

/// The requests on one route of a service.
#[derive(Clone, Debug)]
pub(super) struct Stream {
    /// The step of the scenario that sends them.
    pub step: String,
    pub route: Route,
    /// The error with which the route answers without any fault. The drill only guesses the path, so that is no failure.
    pub expect: Option<u16>,
    pub backends: Vec<String>,
}

impl Service {
    /// Gives traffic to the first of `ranked`, and to each later route that reaches a further backend.
    pub fn send_traffic(&mut self, ranked: &[&RouteCheck]) {
        self.port = ranked.first().map(|check| check.port);
        self.streams.clear();
        let mut reached = BTreeSet::new();
        for check in ranked.iter().filter(|check| !check.has_mixed_statuses()) {
            let Some(route) = check.traffic.clone() else { continue };
            let backends = if check.is_bypassed { Vec::new() } else { check.backends.clone() };
            let mut step = format!("traffic-{}", self.name);
            if !self.streams.is_empty() {
                let Some(backend) = backends.iter().find(|backend| !reached.contains(*backend)) else { continue };
                step += &format!("-to-{backend}");
            }
            reached.extend(backends.iter().cloned());
            let expect = check.expectations.first().copied().flatten();
            self.streams.push(Stream { step, route, expect, backends });
        }
    }
}

/// The routes to measure in an ordinary drill, the best first.
pub(super) fn rank(checks: &[RouteCheck]) -> Vec<&RouteCheck> {
    let mut usable: Vec<_> = checks.iter().filter(|check| check.traffic.is_some()).collect();
    usable.sort_by_key(|check| (check.is_internal, check.fails(), !check.reaches_backend()));
    // One broken route does not make a proxy unavailable.
    if usable.first().is_some_and(|best| !best.fails()) {
        usable.retain(|check| !check.fails());
    }
    usable
}

/// Like [`rank`], for a change. Only the clients of the `old` version are there, and a route that breaks matters most.
pub(super) fn rank_for_change<'a>(checks: &'a [RouteCheck], old: &[&RouteCheck]) -> Vec<&'a RouteCheck> {
    let used = old.iter().filter(|old| old.traffic.is_some() && !old.fails());
    let mut kept: Vec<_> = checks.iter().filter(|new| used.clone().any(|old| old.has_clients_of(new))).collect();
    kept.sort_by_key(|check| (check.is_internal, !check.fails(), !check.reaches_backend()));
    kept
}
