//! Chooses the routes that get traffic, so that each backend of a proxy is measured through that proxy.

use super::routes::{Route, RouteCheck};
use super::run::QUIET_PERIOD;
use super::service::Service;
use crate::engine::Duration;
use std::collections::BTreeSet;

/// This many of a proxy's routes to unaffected backends get the usual rate. More of them share as many requests.
const FULL_RATE_ROUTES: usize = 4;

/// The requests on one route of a service.
#[derive(Clone, Debug)]
pub(super) struct Stream {
    /// The step of the scenario that sends them.
    pub step: String,
    pub route: Route,
    /// The error with which the route answers without any fault. The drill only guesses the path, so that is no failure.
    pub expect: Option<u16>,
    pub backends: Vec<String>,
    /// The time between requests, if it gets fewer than the usual rate.
    pub interval: Option<Duration>,
}

impl Service {
    /// Slows down the routes to backends that are not `affected`. Each still gets a request in every [`QUIET_PERIOD`], so
    /// a run cannot end without noticing that one fails.
    pub fn thin_other_routes(&mut self, affected: &BTreeSet<&str>, usual_interval: Duration) {
        let is_other = |stream: &&mut Stream| {
            !stream.backends.is_empty() && stream.backends.iter().all(|backend| !affected.contains(&**backend))
        };
        let others: Vec<&mut Stream> = self.streams.iter_mut().filter(is_other).collect();
        if others.len() > FULL_RATE_ROUTES {
            let interval = (usual_interval * others.len() as i64 / FULL_RATE_ROUTES as i64).min(QUIET_PERIOD);
            others.into_iter().for_each(|stream| stream.interval = Some(interval));
        }
    }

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
            self.streams.push(Stream { step, route, expect, backends, interval: None });
        }
    }
}

/// The routes to measure in an ordinary drill, the best first.
pub(super) fn rank(checks: &[RouteCheck]) -> Vec<&RouteCheck> {
    let mut usable: Vec<_> = checks.iter().filter(|check| check.traffic.is_some()).collect();
    usable.sort_by_key(|check| (check.is_internal(), check.fails(), !check.reaches_backend()));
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
    kept.sort_by_key(|check| (check.is_internal(), !check.fails(), !check.reaches_backend()));
    kept
}
