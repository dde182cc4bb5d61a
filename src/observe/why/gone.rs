//! Removed services and slots, and containers that outlive them.

use super::History;
use super::explanation::Explanation;
use super::explanation::state_name;
use super::subject::Subject;
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::net::HostId;
use crate::swarm::object::{Id, TaskState};
use crate::swarm::store::Why;
use crate::swarm::world::record::What;

impl Subject {
    /// Explains when and why a task or service was removed from the store.
    pub(super) fn gone(&self, history: &History<'_>, service: &str, name: &str) -> Explanation {
        let removed = history.newest(|what| matches!(what, What::ServiceRemoved { name } if **name == *service));
        let created =
            history.newest(|what| matches!(what, What::Service { name, created: true, .. } if **name == *service));
        // A slot that was scaled down was not removed with its service.
        let removed = removed.filter(|removed| service == name || !self.was_scaled_away(history, *removed));
        if let Some(runs) = removed.and_then(|removed| self.still_runs(history, removed, name)) {
            return runs;
        }
        let headline = match removed.filter(|removed| created.is_none_or(|created| created < *removed)) {
            Some(removed) if service == name => {
                t!(why_service_gone, service = name, time = history.records[removed].at)
            }
            Some(removed) => {
                let at = history.records[removed].at;
                let node = history.records[..removed].iter().rev().find_map(|record| match &record.what {
                    What::Task { state, node: Some(node), .. }
                        if Self::of_task(&record.what).is_some_and(|task| task.name(history.world) == name) =>
                    {
                        Some(t!(
                            why_task_gone_from_node,
                            task = name,
                            state = state_name(state.as_str()),
                            node,
                            time = at
                        ))
                    }
                    _ => None,
                });
                node.unwrap_or_else(|| t!(why_task_gone_with_service, task = name, time = at))
            }
            None => {
                let told = history.newest(|what| {
                    let told = matches!(what, What::Task { desired: TaskState::Remove, why: Why::ScaleDown, .. });
                    told && Self::of_task(what).as_ref() == Some(self)
                });
                let removed = told.map(|told| history.records[told].at);
                match (self, removed) {
                    (Self::Task { node: Some(node), .. }, None)
                        if history.newest(|what| self.concerns(history.world, what)).is_none() =>
                    {
                        t!(why_no_task_on_node, service, node)
                    }
                    (_, Some(time)) => t!(why_task_scaled_away, task = name, time),
                    (_, None) => t!(why_gone, name),
                }
            }
        };
        headline.into()
    }

    /// Whether the slot's last task before `at` was removed by scaling down.
    pub(super) fn was_scaled_away(&self, history: &History<'_>, at: usize) -> bool {
        let own = |what: &What| Self::of_task(what).as_ref() == Some(self);
        let made = history.before(at, |what| own(what) && matches!(what, What::Task { from: None, .. }));
        let told = history.before(at, |what| {
            own(what) && matches!(what, What::Task { desired: TaskState::Remove, why: Why::ScaleDown, .. })
        });
        told.is_some_and(|told| made.is_none_or(|made| made < told))
    }

    /// For a task of a removed service, the id and host of a container that is still running.
    pub(super) fn runs_on(&self, history: &History<'_>) -> Option<(Id, HostId)> {
        let Self::Task { service, slot, node } = self else { return None };
        let gone = history.newest(|what| match what {
            What::ServiceRemoved { name } | What::Service { name, created: true, .. } => **name == **service,
            _ => false,
        });
        if !matches!(history.what(gone?), What::ServiceRemoved { .. }) {
            return None;
        }
        let on = |host: &str| node.as_deref().is_none_or(|node| node == host);
        let hosts = history.world.hosts().iter().filter(|host| on(&host.name));
        let mut running = hosts.flat_map(|host| {
            let tasks = host.engine.containers.values().filter(|container| container.runs());
            tasks.filter_map(|container| container.task()).map(|task| (task, host.id))
        });
        let own = running.find(|(task, _)| *task.service_name == **service && task.slot == *slot);
        own.map(|(task, host)| (task.id, host))
    }

    /// Explains why a removed service's container is still running.
    fn still_runs(&self, history: &History<'_>, removed: usize, name: &str) -> Option<Explanation> {
        let (id, host) = self.runs_on(history)?;
        let (on, at) = (history.world.env.name(host), history.records[removed].at);
        let mut out = Explanation::from(t!(why_outlives_service, task = name, node = on, time = at));
        let cut = history.cut_off(history.records.len(), host, Time::MAX);
        if let Some(What::Fault { text, .. }) = cut.map(|cut| history.what(cut)) {
            out.detail(t!(why_removal_not_received, node = on, command = text));
            return Some(out);
        }
        let containers = &history.world.host(host).engine.containers;
        let own = containers.values().find_map(|container| container.task().filter(|task| task.id == id))?;
        let grace = own.spec.api.container_spec.stop_grace_period.map_or(Duration::from_secs(10), Duration::from_nanos);
        out.detail(t!(why_grace_period, grace));
        Some(out)
    }
}
