//! The tasks of a service that should run but do not. Each distinct cause is reported once.

use super::explanation::Explanation;
use super::{History, counted, is_of, lets_start_nowhere};
use crate::i18n::t;
use crate::observe::Observed;
use crate::swarm::object::{Id, Task, TaskKey, TaskState};
use crate::swarm::world::record::What;
use std::collections::BTreeMap;

/// Maximum number of causes to report.
const MOST: usize = 4;

impl History<'_> {
    /// The exit of a task's container, or the fault that stopped its host. `None` if it is running or never started.
    pub(super) fn container_gone(&self, task: Id) -> Option<usize> {
        let newest = self.newest(|what| match what {
            What::ContainerStarted { name, .. } | What::ContainerEnded { name, .. } => is_of(name, task),
            _ => false,
        })?;
        let What::ContainerStarted { host, .. } = self.what(newest) else { return Some(newest) };
        let mut containers = self.world.host(*host).engine.containers.values();
        if containers.any(|container| container.runs() && container.task().is_some_and(|own| own.id == task)) {
            return None;
        }
        self.taken_with_host(self.records.len(), *host).filter(|fault| *fault > newest)
    }

    /// The latest record of each missing task of a service, newest first.
    pub(super) fn missing(&self, service: &str) -> Vec<usize> {
        let Some((_, manager)) = Observed(self.world).leader() else { return Vec::new() };
        let Some(service) = manager.state.services.values().find(|other| **other.name() == *service) else {
            return Vec::new();
        };
        let lacking = manager.state.tasks_of_service(service.key).filter(|task| counted::is_missing(task));
        let mut newest: BTreeMap<TaskKey, Option<usize>> = lacking.map(|task| (task.key, None)).collect();
        if !service.spec.mode.is_job() {
            newest.extend(counted::emptied(&manager.state, service).iter().map(|task| (task.key, None)));
        }
        newest.extend(counted::unfinished(&manager.state, service).iter().map(|task| (task.key, None)));
        for (place, record) in self.records.iter().enumerate() {
            if let What::Task { task, .. } = &record.what
                && !lets_start_nowhere(&record.what)
                && let Some(own) = newest.get_mut(task)
            {
                *own = Some(place);
            }
        }
        let mut places: Vec<usize> = newest.into_values().flatten().collect();
        let wanted = |task: &Task| task.desired <= TaskState::Complete;
        let has_successor = |task: &Task| {
            let mut others = manager.state.tasks_of_service(service.key);
            others.any(|other| other.slot == task.slot && (task.slot > 0 || other.node == task.node) && wanted(other))
        };
        let believed = manager.state.tasks_of_service(service.key);
        let believed = believed.filter(|task| task.status.state == TaskState::Running);
        let believed = believed.filter(|task| wanted(task) || !has_successor(task));
        places.extend(believed.filter_map(|task| self.container_gone(task.id)));
        places.sort_unstable_by(|one, other| other.cmp(one));
        places
    }

    /// Explains the missing tasks whose causes have not been reported yet.
    pub(super) fn tell_missing(&self, service: &str, told: &mut Vec<usize>, out: &mut Explanation) {
        let mut reasons = 0;
        for place in self.missing(service) {
            let chain = self.chain(place);
            if self.is_told(&chain, told) {
                continue;
            }
            if reasons == MOST {
                out.note(t!(why_more_causes));
                return;
            }
            reasons += 1;
            out.note(t!(why_other_cause_heading));
            self.tell(&chain, out);
            out.extend(self.blame(&chain));
            let mut own = chain;
            self.tell_behind(&mut own, out);
            told.extend(own);
        }
    }
}
