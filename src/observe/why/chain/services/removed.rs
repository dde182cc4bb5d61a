//! Removed services and slots, and containers that outlive them.

use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::why::base::explanation::{Explanation, state_name};
use crate::observe::why::base::history::History;
use crate::observe::why::chain::subject::Subject;
use crate::swarm::object::{Id, TaskState};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::record::TraceEvent;

impl Subject {
    /// Explains when and why a task or service was removed from the store.
    pub(in crate::observe::why::chain) fn explain_removal(
        &self,
        history: &History<'_>,
        service: &str,
        name: &str,
    ) -> Explanation {
        let removed =
            history.newest(|event| matches!(event, TraceEvent::ServiceRemoved { name } if **name == *service));
        let created = history
            .newest(|event| matches!(event, TraceEvent::Service { name, created: true, .. } if **name == *service));
        // A slot that was scaled down was not removed with its service.
        let removed = removed.filter(|removed| service == name || !self.was_scaled_away(history, *removed));
        if let Some(runs) = removed.and_then(|removed| self.explain_survivor(history, removed, name)) {
            return runs;
        }
        let headline = match removed.filter(|removed| created.is_none_or(|created| created < *removed)) {
            Some(removed) if service == name => {
                t!(why_service_gone, service = name, time = history.records[removed].at)
            }
            Some(removed) => {
                let at = history.records[removed].at;
                let node = history.records[..removed].iter().rev().find_map(|record| match &record.what {
                    TraceEvent::Task { state, node: Some(node), .. }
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
                let scale_down = history.newest(|event| {
                    let scale_down = matches!(
                        event,
                        TraceEvent::Task { desired: TaskState::Remove, why: ChangeReason::ScaleDown, .. }
                    );
                    scale_down && Self::of_task(event).as_ref() == Some(self)
                });
                let removed = scale_down.map(|scale_down| history.records[scale_down].at);
                match (self, removed) {
                    (Self::Task { node: Some(node), .. }, None)
                        if history.newest(|event| self.concerns(history.world, event)).is_none() =>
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
    pub(in crate::observe::why::chain) fn was_scaled_away(&self, history: &History<'_>, at: usize) -> bool {
        let is_subject = |event: &TraceEvent| Self::of_task(event).as_ref() == Some(self);
        let created =
            history.before(at, |event| is_subject(event) && matches!(event, TraceEvent::Task { from: None, .. }));
        let scale_down = history.before(at, |event| {
            is_subject(event)
                && matches!(event, TraceEvent::Task { desired: TaskState::Remove, why: ChangeReason::ScaleDown, .. })
        });
        scale_down.is_some_and(|scale_down| created.is_none_or(|created| created < scale_down))
    }

    /// For a task of a removed service, the id and host of a container that is still running.
    pub(in crate::observe::why::chain) fn surviving_container(&self, history: &History<'_>) -> Option<(Id, HostId)> {
        let Self::Task { service, slot, node } = self else { return None };
        let gone = history.newest(|event| match event {
            TraceEvent::ServiceRemoved { name } | TraceEvent::Service { name, created: true, .. } => {
                **name == **service
            }
            _ => false,
        });
        if !matches!(history.event_at(gone?), TraceEvent::ServiceRemoved { .. }) {
            return None;
        }
        let on = |host: &str| node.as_deref().is_none_or(|node| node == host);
        let hosts = history.world.hosts().iter().filter(|host| on(&host.name));
        let mut running = hosts.flat_map(|host| {
            let tasks = host.engine.containers.values().filter(|container| container.runs());
            tasks.filter_map(|container| container.task()).map(|task| (task, host.id))
        });
        let survivor = running.find(|(task, _)| *task.service_name == **service && task.slot == *slot);
        survivor.map(|(task, host)| (task.id, host))
    }

    /// Explains why a removed service's container is still running.
    fn explain_survivor(&self, history: &History<'_>, removed: usize, name: &str) -> Option<Explanation> {
        let (id, host) = self.surviving_container(history)?;
        let (on, at) = (history.world.env.name(host), history.records[removed].at);
        let mut out = Explanation::from(t!(why_outlives_service, task = name, node = on, time = at));
        let cut = history.cut_off(history.records.len(), host, Time::MAX);
        if let Some(text) = cut.and_then(|cut| history.fault_command(cut)) {
            out.detail(t!(why_removal_not_received, node = on, command = text));
            return Some(out);
        }
        let containers = &history.world.host(host).engine.containers;
        let survivor = containers.values().find_map(|container| container.task().filter(|task| task.id == id))?;
        let grace =
            survivor.spec.api.container_spec.stop_grace_period.map_or(Duration::from_secs(10), Duration::from_nanos);
        out.detail(t!(why_grace_period, grace));
        Some(out)
    }
}
