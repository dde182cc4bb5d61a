//! The filters and the order of `docker ps` (cli.md §5.8).
//!
//! Filters follow moby's `daemon/list.go`. The `status` filter includes stopped containers, but `exited` alone does
//! not.

use super::{port_column, summary};
use crate::swarm::api::{Answer, ApiError, Filters, Response};
use crate::swarm::daemon::Daemon;
use crate::swarm::daemon::engine::networking::bound_ports;
use crate::swarm::daemon::engine::{Container, ContainerState};
use crate::swarm::daemon::image::canonical;
use crate::swarm::object::ContainerId;
use std::sync::Arc;

const KEYS: [&str; 16] = [
    "ancestor",
    "annotation",
    "before",
    "exited",
    "expose",
    "health",
    "id",
    "is-task",
    "isolation",
    "label",
    "name",
    "network",
    "publish",
    "since",
    "status",
    "volume",
];
const STATES: [&str; 7] = ["created", "running", "paused", "restarting", "removing", "exited", "dead"];
const HEALTH: [&str; 4] = ["none", "starting", "healthy", "unhealthy"];

fn invalid(text: String) -> ApiError {
    ApiError::new(400, text)
}

/// Rejects invalid filters.
fn check(filters: &Filters) -> Result<(), ApiError> {
    filters.check(&KEYS)?;
    for code in filters.get("exited") {
        if code.parse::<i64>().is_err() {
            let text = format!("invalid filter 'exited={code}': strconv.Atoi: parsing \"{code}\": invalid syntax");
            return Err(invalid(text));
        }
    }
    for (key, what, known) in [("status", "state", &STATES[..]), ("health", "health", &HEALTH[..])] {
        if let Some(value) = filters.get(key).iter().find(|value| !known.contains(&value.as_str())) {
            let known = known.join(", ");
            let text =
                format!("invalid filter '{key}={value}': invalid value for {what} ({value}): must be one of {known}");
            return Err(invalid(text));
        }
    }
    for key in ["publish", "expose"] {
        if let Some(value) = filters.get(key).iter().find(|value| value.contains(':')) {
            return Err(invalid(format!("filter for '{key}' should not contain ':': {value}")));
        }
    }
    Ok(())
}

/// Whether `80`, `80/udp` or `8000-8010/tcp` covers a port.
fn covers(wanted: &str, port: u16, protocol: &str) -> bool {
    let (range, of) = wanted.split_once('/').unwrap_or((wanted, "tcp"));
    let (first, last) = range.split_once('-').unwrap_or((range, range));
    match (first.parse::<u16>(), last.parse::<u16>()) {
        (Ok(first), Ok(last)) => of == protocol && (first..=last).contains(&port),
        _ => false,
    }
}

impl Daemon<'_> {
    pub fn container_list(&self, all: bool, limit: Option<usize>, filters: &Filters) -> Answer {
        check(filters)?;
        let is_task = filters.truth("is-task")?;
        // Newest first, then by name.
        let mut containers: Vec<&Container> = self.engine.containers.values().collect();
        containers.sort_by(|a, b| b.created_stamp.cmp(&a.created_stamp).then_with(|| a.name.cmp(&b.name)));
        let place = |name: &String| -> Result<ContainerId, ApiError> { Ok(self.find_container(name)?.id) };
        if let Some(before) = filters.get("before").last().map(place).transpose()? {
            let at = containers.iter().position(|container| container.id == before).unwrap_or(0);
            containers.drain(..=at);
        }
        if let Some(since) = filters.get("since").last().map(place).transpose()? {
            let at = containers.iter().position(|container| container.id == since).unwrap_or(containers.len());
            containers.truncate(at);
        }
        let any_state = all || limit.is_some() || !filters.get("status").is_empty();
        let now = self.cx.now;
        let shown = self.wall();
        let listed = containers
            .into_iter()
            .filter(|container| any_state || container.runs() || container.is_restarting())
            .filter(|container| is_task.is_none_or(|wanted| wanted == container.task().is_some()))
            .filter(|container| self.is_wanted(container, filters))
            .map(|container| summary(container, now, shown))
            .filter(|row| {
                filters.any("status", |status| row.state == status)
                    && filters.any("health", |health| row.health == health)
                    && filters.labelled("label", &row.labels)
            });
        let rows: Vec<_> = listed.take(limit.unwrap_or(usize::MAX)).collect();
        Ok(Response::Containers(Arc::new(rows)))
    }

    /// Applies the filters that need more than the container's row.
    fn is_wanted(&self, container: &Container, filters: &Filters) -> bool {
        let name = &*container.name;
        let ended = |code: &str| match container.state {
            ContainerState::Exited { code: own, .. } => code.parse() == Ok(i64::from(own)),
            _ => false,
        };
        (filters.finds("name", name) || filters.finds("name", &format!("/{name}")))
            && filters.finds("id", &container.id.text())
            && filters.any("exited", ended)
            && filters.any("ancestor", |image| {
                self.image_named(image).is_some_and(|reference| reference == canonical(&container.image))
            })
            && filters.any("network", |wanted| self.is_on(container, wanted))
            && filters.any("volume", |wanted| {
                container.mounts.iter().any(|mount| mount.source == wanted || mount.target == wanted)
            })
            && self.has_port(container, filters)
    }

    fn is_on(&self, container: &Container, wanted: &str) -> bool {
        let own = self.engine.local_networks(container);
        let mut places = self.engine.places(container);
        own.iter().any(|name| name == wanted)
            || own.contains(&self.engine.bridges.name_of(wanted))
            || places.any(|place| &**place.network.name() == wanted || place.network.id.text().starts_with(wanted))
    }

    /// A container matches if it meets either the `publish` or the `expose` filter.
    fn has_port(&self, container: &Container, filters: &Filters) -> bool {
        let (published, exposed) = (filters.get("publish"), filters.get("expose"));
        if published.is_empty() && exposed.is_empty() {
            return true;
        }
        let mut bound = bound_ports(container);
        let listens = !port_column(container).is_empty();
        bound.any(|port| {
            published.iter().any(|wanted| covers(wanted, port.published, &port.protocol))
                || exposed.iter().any(|wanted| covers(wanted, port.target, &port.protocol))
        }) || listens
            && container.exposed().iter().any(|port| exposed.iter().any(|wanted| covers(wanted, *port, "tcp")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_are_given_alone_or_in_ranges() {
        assert!(covers("80", 80, "tcp") && covers("8000-8010/udp", 8005, "udp"));
        assert!(!covers("80", 80, "udp") && !covers("x", 80, "tcp") && !covers("8000-8010", 8011, "tcp"));
    }
}
