//! The tasks of a service that should run but do not. Each distinct cause is reported once.

use super::replicas;
use crate::i18n::t;
use crate::observe::WorldView;
use crate::observe::why::base::explanation::Explanation;
use crate::observe::why::base::history::History;
use crate::observe::why::chain::{is_container_of, is_unassigned_start_request};
use crate::swarm::object::{Id, Task, TaskKey, TaskState};
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeMap;

/// Maximum number of causes to report.
const MAX_CAUSES: usize = 4;

impl History<'_> {
    /// The exit of a task's container, or the fault that stopped its host. `None` if it is running or never started.
    pub(in crate::observe::why::chain) fn container_end(&self, task: Id) -> Option<usize> {
        let newest = self.newest(|event| match event {
            TraceEvent::ContainerStarted { name, .. } | TraceEvent::ContainerEnded { name, .. } => {
                is_container_of(name, task)
            }
            _ => false,
        })?;
        let TraceEvent::ContainerStarted { host, .. } = self.event_at(newest) else { return Some(newest) };
        let mut containers = self.world.host(*host).engine.containers.values();
        if containers.any(|container| container.runs() && container.task().is_some_and(|other| other.id == task)) {
            return None;
        }
        self.host_stop_fault(self.records.len(), *host).filter(|fault| *fault > newest)
    }

    /// The latest record of each missing task of a service, newest first.
    pub(in crate::observe::why::chain) fn missing_task_records(&self, service: &str) -> Vec<usize> {
        let Some((_, manager)) = WorldView(self.world).leader() else { return Vec::new() };
        let Some(service) = manager.state.service_named(service) else {
            return Vec::new();
        };
        let missing_tasks = manager.state.tasks_of_service(service.key).filter(|task| replicas::is_missing(task));
        let mut newest: BTreeMap<TaskKey, Option<usize>> = missing_tasks.map(|task| (task.key, None)).collect();
        if !service.spec.mode.is_job() {
            newest.extend(replicas::abandoned_tasks(&manager.state, service).iter().map(|task| (task.key, None)));
        }
        newest.extend(replicas::unfinished_job_tasks(&manager.state, service).iter().map(|task| (task.key, None)));
        for (index, record) in self.records.iter().enumerate() {
            if let TraceEvent::Task { task, .. } = &record.what
                && !is_unassigned_start_request(&record.what)
                && let Some(latest) = newest.get_mut(task)
            {
                *latest = Some(index);
            }
        }
        let mut indices: Vec<usize> = newest.into_values().flatten().collect();
        let is_desired = |task: &Task| task.desired <= TaskState::Complete;
        let has_successor = |task: &Task| {
            let mut others = manager.state.tasks_of_service(service.key);
            others
                .any(|other| other.slot == task.slot && (task.slot > 0 || other.node == task.node) && is_desired(other))
        };
        let reported_running = manager.state.tasks_of_service(service.key);
        let reported_running = reported_running.filter(|task| task.status.state == TaskState::Running);
        let reported_running = reported_running.filter(|task| is_desired(task) || !has_successor(task));
        indices.extend(reported_running.filter_map(|task| self.container_end(task.id)));
        indices.sort_unstable_by(|first, other| other.cmp(first));
        indices
    }

    /// Explains the missing tasks whose causes have not been reported yet.
    pub(in crate::observe::why::chain) fn explain_missing_tasks(
        &self,
        service: &str,
        reported: &mut Vec<usize>,
        out: &mut Explanation,
    ) {
        let mut count = 0;
        for index in self.missing_task_records(service) {
            let chain = self.chain(index);
            if self.is_reported(&chain, reported) {
                continue;
            }
            if count == MAX_CAUSES {
                out.note(t!(why_more_causes));
                return;
            }
            count += 1;
            out.note(t!(why_other_cause_heading));
            self.render_chain(&chain, out);
            out.extend(self.blame(&chain));
            let mut explained = chain;
            self.explain_settings(&mut explained, out);
            reported.extend(explained);
        }
    }
}
