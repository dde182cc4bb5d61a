//! The state behind the Scheduler view: the scores for the selected task, and the rerun under another policy.

use super::canvas::Subject;
use super::comparison::Comparison;
use super::keymap::Action;
use super::lab::Lab;
use super::view::{SCHEDULER, scheduler};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::decision::NodeScores;
use crate::observe::queue;
use std::sync::Arc;

/// Services of different shapes, on which the policies disagree.
const SAMPLE_SERVICES: [&str; 3] = [
    "--name web --replicas 6 --reserve-cpu 0.5 --reserve-memory 512M -p 8080:80 nginx",
    "--name api --replicas 3 --reserve-cpu 1.5 --reserve-memory 1G nginx",
    "--name cache --replicas 2 --reserve-cpu 0.5 --reserve-memory 4G redis",
];

#[derive(Default)]
pub(super) struct Scheduling {
    /// The task whose scores are shown. It is kept when the selection moves to a node.
    pub(super) task: Option<Arc<str>>,
    /// Its scores in the sides A and B.
    pub(super) scores: [Option<NodeScores>; 2],
    /// The store versions at which the scores were computed.
    scored_at: [Option<u64>; 2],
    pub(super) comparison: Option<Comparison>,
}

impl Scheduling {
    /// Discards what was computed, because the history of the session or the rerun has changed.
    pub(super) fn invalidate(&mut self) {
        (self.scores, self.scored_at) = Default::default();
        if let Some(comparison) = &mut self.comparison {
            comparison.restart();
        }
    }
}

impl Lab {
    /// Creates sample services and opens the Scheduler view.
    pub fn start_policy_lab(&mut self) {
        for service in SAMPLE_SERVICES {
            self.enter(&format!("docker service create -d {service}"));
            self.pass(Duration::from_secs(10));
        }
        self.act(Action::View(SCHEDULER));
        self.say(self.labels.render(&t!(scheduler_welcome, key = self.keymap.key_of(Action::Compare))));
    }

    /// Updates the rerun and the scores to the viewed time. This is expensive, so it runs only while the Scheduler view
    /// is open.
    pub(super) fn update_scheduling(&mut self) {
        if self.views.current != SCHEDULER {
            return;
        }
        let tasks = scheduler::live_tasks(self.view_context().picture, &queue::waiting(self.view_context().world));
        let selected = self.views.selected().filter(|subject| matches!(subject, Subject::Task(..))).map(Subject::name);
        let candidates = [selected.as_deref(), self.scheduling.task.as_deref(), self.view_context().task];
        let task = candidates.into_iter().flatten().find_map(|name| tasks.iter().find(|task| *task.name == *name));
        let task = task.or(tasks.first()).map(|task| task.name.clone());

        let state = &mut self.scheduling;
        if state.task != task {
            (state.task, state.scored_at) = (task, [None; 2]);
        }
        if let Some(comparison) = &mut state.comparison {
            comparison.go_to(self.timeline.session());
        }
        for side in 0..1 + usize::from(state.comparison.is_some()) {
            let rerun = state.comparison.as_ref().filter(|it| it.line(side).is_some()).map(|it| it.session(side));
            let version = rerun.unwrap_or(self.timeline.session()).world().env.changes.belief;
            if state.scored_at[side].replace(version) != Some(version) {
                let previous = state.scores[side].take();
                state.scores[side] = state.task.as_ref().and_then(|task| match rerun {
                    Some(session) => session.node_scores(task, previous),
                    None => self.timeline.node_scores(task, previous),
                });
            }
        }
    }
}
