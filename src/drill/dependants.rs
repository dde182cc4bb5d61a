//! The services that are assumed to fail with a database. An application's code does not run, so no request shows that.
//!
//! A service is assumed to fail if its settings name the database and the two share a network. The proxies in front
//! of that service are assumed to fail too. Caches are left out. The assumption only fills cells of the grid, and
//! changes no finding or exit status.

use super::findings::is_taken_for_cache;
use super::service::Service;
use crate::observe::needs;
use std::collections::{BTreeMap, BTreeSet};

/// The dependants of each database that has any. A service that declares its calls to it is measured instead.
pub(super) fn of_databases(services: &[Service]) -> BTreeMap<&str, BTreeSet<&str>> {
    let mut all = BTreeMap::new();
    for database in services.iter().filter(|it| it.role.exclusive && !is_taken_for_cache(it)) {
        let dependants = of(database, services);
        if !dependants.is_empty() {
            all.insert(database.name.as_str(), dependants);
        }
    }
    all
}

fn of<'a>(database: &Service, services: &'a [Service]) -> BTreeSet<&'a str> {
    let candidates = services.iter().filter(|it| it.name != database.name && !it.needs.contains(&database.name));
    let callers = candidates.clone().filter(|it| is_application(it) && can_reach_by_name(it, database));
    let mut dependants = BTreeSet::from_iter(callers.map(|it| it.name.as_str()));
    // Each pass adds a service, so this ends even if proxies forward in a circle.
    while let Some(front) = candidates.clone().find(|it| is_next_in_front(it, &dependants)) {
        dependants.insert(&front.name);
    }
    dependants
}

fn is_application(service: &Service) -> bool {
    service.runs_server && !service.role.exclusive && service.backends.is_empty()
}

fn can_reach_by_name(caller: &Service, database: &Service) -> bool {
    let (client, server) = (&caller.spec.task_template, &database.spec.task_template);
    let shares_network = client.networks.iter().any(|own| server.networks.iter().any(|it| it.target == own.target));
    needs::names(client, &database.spec.name, server)
        || (shares_network && database.clients.dependants.contains(&caller.name))
}

/// Whether a service is not among those that are `down`, but has a route or a declared call that fails with them.
fn is_next_in_front(service: &Service, down: &BTreeSet<&str>) -> bool {
    if down.contains(service.name.as_str()) {
        return false;
    }
    let mut lost_backends = service.backends.iter().filter(|name| down.contains(name.as_str()));
    service.needs.iter().any(|name| down.contains(name.as_str()))
        || lost_backends.any(|backend| !has_spare(service, backend, down))
}

/// Whether a proxy shares the requests for `backend` with another that is not `down`.
fn has_spare(proxy: &Service, backend: &String, down: &BTreeSet<&str>) -> bool {
    let routes = proxy.streams.iter().filter(|stream| stream.backends.contains(backend));
    routes.flat_map(|stream| &stream.backends).any(|name| !down.contains(name.as_str()))
}
