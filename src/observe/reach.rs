//! Reachability queries: each node's load balancers, request outcomes, and what a port or a name would return now.
//!
//! The queries have no side effects: they send no packets, draw no random numbers and do not advance any load balancer.
//! See networking.md §7.

pub(crate) use super::load_summary::load_text;
use super::look::row;
use crate::engine::Duration;
use crate::i18n::{Text, ToText, t};
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::RequestSource;
use crate::swarm::network::record::Endpoint;
use crate::swarm::network::view::NetworkView;
use crate::swarm::world::dataplane::dns;
use crate::swarm::world::{DaemonState, Host, World};

use std::net::Ipv4Addr;
use std::sync::Arc;

/// Maximum number of rows in the load balancer table.
const MAX_ROWS: usize = 60;

/// An endpoint's task name, such as `web.2`.
fn endpoint_name(view: &NetworkView, endpoint: Endpoint) -> String {
    let record = view.served().find(|(other, _)| *other == endpoint);
    let name = record.and_then(|(_, record)| record.names.first());
    // Strip the task id.
    name.map_or_else(|| "?".into(), |name| name.rsplit_once('.').map_or(&**name, |(name, _)| name).to_owned())
}

/// Each node's load balancers, with the backends that the node knows of.
pub(crate) fn networks_text(world: &World) -> Text {
    let mut rows = vec![row(["NODE", "NETWORK", "SERVICE"])];
    rows[0].extend([t!(look_column_vip), "PORTS".into(), t!(look_column_backends)]);
    let mut more = 0;
    for host in world.hosts() {
        for view in host.network.networks() {
            for balancer in view.balancers() {
                if rows.len() > MAX_ROWS {
                    more += 1;
                    continue;
                }
                let ports = balancer.ports.iter().map(|port| format!("{}->{}", port.published, port.target));
                let ports: Vec<String> = ports.collect();
                let backends = balancer.backends();
                let next = balancer.next().unwrap_or(0);
                // While a task is being replaced, two backends have the same name.
                let is_ambiguous =
                    |name: &String| backends.iter().filter(|b| endpoint_name(view, b.endpoint) == *name).count() > 1;
                let rotation = (next..next + backends.len()).map(|at| &backends[at % backends.len()]).map(|backend| {
                    let (name, endpoint) = (endpoint_name(view, backend.endpoint), backend.endpoint);
                    let name = if is_ambiguous(&name) {
                        t!(
                            request_backend,
                            name = format!("{name} {}", short_id(endpoint)),
                            host = world.env.name(endpoint.host)
                        )
                    } else {
                        name.into()
                    };
                    if backend.weight == 0 { t!(look_backend_stopping, name) } else { name }
                });
                rows.push(vec![
                    host.name.to_text(),
                    view.network.name().to_text(),
                    balancer.name.to_text(),
                    balancer.vip.map_or_else(|| "-".into(), |vip| vip.to_text()),
                    if ports.is_empty() { "-".into() } else { ports.join(" ").into() },
                    Text::join(rotation, ", "),
                ]);
            }
        }
    }
    if rows.len() == 1 {
        return t!(look_no_balancers).line();
    }
    let more = if more == 0 { Text::default() } else { t!(look_more, more).line() };
    Text::Joined(vec![t!(look_balancers).line(), Text::table(rows), more], "")
}

pub fn place_text(world: &World, source: RequestSource) -> Text {
    match source {
        RequestSource::Outside => t!(request_outside),
        RequestSource::Host(host) => world.env.name(host).to_text(),
        RequestSource::Container(endpoint) => {
            container_name(world, endpoint).unwrap_or_else(|| t!(request_removed_container))
        }
    }
}

pub(super) fn container_name(world: &World, endpoint: Endpoint) -> Option<Text> {
    Some(name_of(world.host(endpoint.host).engine.containers.get(&endpoint.container)?).into())
}

fn name_of(container: &Container) -> String {
    container.task().map_or_else(|| container.name.to_string(), |task| task.name())
}

/// Truncates a duration to 10 µs, for display.
pub fn readable(span: Duration) -> Duration {
    Duration::from_micros(span.as_nanos() / 10_000 * 10)
}

pub(crate) fn outcome_text(outcome: &Outcome) -> Text {
    match outcome {
        Outcome::Answered(response) if response.status < 400 => t!(request_succeeded),
        Outcome::Answered(response) if response.status < 500 => t!(request_client_error, status = response.status),
        Outcome::Answered(_) => t!(request_server_error),
        Outcome::Refused => "connection refused".into(),
        Outcome::NoRoute => "no route to host".into(),
        Outcome::Unreachable => "network is unreachable".into(),
        Outcome::GaveUp | Outcome::TimedOut => "timed out".into(),
        Outcome::NoAnswer => t!(request_no_response),
        Outcome::Reset => "connection reset".into(),
        Outcome::Empty => t!(request_empty_reply),
        Outcome::NoName => t!(request_no_name),
    }
}

/// A short container id, for telling apart containers with the same name.
pub(super) fn short_id(endpoint: Endpoint) -> String {
    endpoint.container.text()[..6].to_owned()
}

/// The result of a request to a host's port from outside the cluster.
///
/// # Errors
/// There is no such host.
pub fn answer(world: &World, host: &str, port: u16, path: Option<&str>) -> Result<Arc<str>, String> {
    let host = world.host_named(host).ok_or_else(|| format!("there is no host {host:?}"))?;
    let request = super::serving::Request { host, port, path: path.map(Arc::from) };
    Ok(super::serving::answer(world, &request).into())
}

/// Resolves a name inside a task's container. Returns the sorted addresses, `NXDOMAIN` or `SERVFAIL`.
///
/// # Errors
///
/// The task is not running.
pub fn resolve(world: &World, client: &str, name: &str) -> Result<Arc<str>, String> {
    let running = |host: &Host| {
        let found = host.engine.containers.values().find(|container| container.runs() && name_of(container) == client);
        found.map(|container| container.id)
    };
    let mut powered_on = world.hosts().iter().filter(|host| host.daemon != DaemonState::Off);
    let found = powered_on.find_map(|host| Some((host, running(host)?)));
    let (host, container) = found.ok_or_else(|| format!("no running container for {client:?}"))?;
    Ok(resolve_in(world, host, &host.engine.containers[&container], name))
}

/// Like [`resolve`], for several names and a task on a given host. Returns `None` if the task is not running there.
pub fn resolve_on(world: &World, host: &str, client: &str, names: &[String]) -> Option<Vec<Arc<str>>> {
    let host = world.host(world.host_named(host)?);
    let running = |container: &&Container| container.runs() && name_of(container) == client;
    let container = host.engine.containers.values().find(running)?;
    Some(names.iter().map(|name| resolve_in(world, host, container, name)).collect())
}

fn resolve_in(world: &World, host: &Host, container: &Container, name: &str) -> Arc<str> {
    let key = world.env.seed.key("look", &());
    match dns::resolve(host, container, name, key, &world.env) {
        Answer::Addresses(mut found) => {
            found.sort_unstable();
            found.iter().map(Ipv4Addr::to_string).collect::<Vec<_>>().join(" ").into()
        }
        Answer::NoSuchName => "NXDOMAIN".into(),
        Answer::Failed => "SERVFAIL".into(),
    }
}
