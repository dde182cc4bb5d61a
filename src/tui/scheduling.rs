//! The state behind the Scheduler view: the scores for the selected task, the rerun under another policy, and the
//! scenario that is being played.

use super::comparison::Comparison;
use super::keymap::Action;
use super::lab::Lab;
use super::questions::Question;
use super::snapshot::ClusterSnapshot;
use super::view::{SCHEDULER, scheduler};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::decision::NodeScores;
use crate::observe::queue;
use crate::scenario::Scenario;
use crate::session::{Entry, Input, Sides, Timeline, is_read_only_line};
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
    /// The scenario that the lab was opened with, and the inputs of its run.
    scenario: Option<(Box<Scenario>, Arc<Vec<Entry>>)>,
    pub(super) question: Option<Question>,
    pub(super) sides: Sides,
}

/// Whether an input leaves the cluster as it is.
fn only_observes(entry: &Entry) -> bool {
    match &entry.input {
        Input::Open { .. } | Input::Resize { .. } => true,
        Input::Typed { text, .. } => is_read_only_line(text),
        Input::Interrupt { .. } | Input::Put { .. } | Input::LocalFile { .. } => false,
    }
}

impl Scheduling {
    /// Notes the scenario whose run the timeline holds.
    pub(super) fn set_scenario(&mut self, timeline: &Timeline, plan: &Scenario) {
        self.scenario = Some((Box::new(plan.clone()), timeline.present().shared_inputs()));
        self.question = Question::of(plan);
    }

    /// The scenario that the lab was opened with.
    pub(super) fn opened_plan(&self) -> Option<&Scenario> {
        self.scenario.as_ref().map(|(plan, _)| &**plan)
    }

    /// The question that the lab was opened with, unless the user has changed its run.
    pub(super) fn open_question(&self, timeline: &Timeline) -> Option<&Question> {
        let (_, inputs) = self.scenario.as_ref()?;
        let later = timeline.present().inputs().strip_prefix(&inputs[..])?;
        if later.iter().all(only_observes) { self.question.as_ref() } else { None }
    }

    /// Discards what was computed, because the history of the session or the rerun has changed.
    pub(super) fn invalidate(&mut self) {
        (self.scores, self.scored_at) = Default::default();
        if let Some(comparison) = &mut self.comparison {
            comparison.restart();
        }
    }

    /// Updates the rerun and the scores to the viewed time. The scores are those of the task that is `selected` in the
    /// Scheduler view, or else of the last such task, or else of the one that is selected `elsewhere`.
    pub(super) fn update(
        &mut self,
        timeline: &mut Timeline,
        snapshot: &ClusterSnapshot,
        selected: Option<&str>,
        elsewhere: Option<&str>,
    ) {
        let world = timeline.session().world();
        let tasks = scheduler::live_tasks(snapshot, &queue::waiting(world));
        let candidates = [selected, self.task.as_deref(), elsewhere];
        let task =
            candidates.into_iter().flatten().find_map(|name| tasks.iter().find(|task| scheduler::is_named(task, name)));
        let task = task.or(tasks.first()).map(|task| scheduler::short_name(world, task));
        if self.task != task {
            self.task = task;
            self.scored_at = [None; 2];
        }
        if let Some(comparison) = &mut self.comparison {
            comparison.go_to(timeline.session());
        }
        for side in 0..1 + usize::from(self.comparison.is_some()) {
            let rerun = self.comparison.as_ref().filter(|it| it.line(side).is_some()).map(|it| it.session(side));
            let version = rerun.unwrap_or(timeline.session()).world().env.changes.reported;
            if self.scored_at[side].replace(version) != Some(version) {
                let previous = self.scores[side].take();
                self.scores[side] = self.task.as_ref().and_then(|task| match rerun {
                    Some(session) => session.node_scores(task, previous),
                    None => timeline.node_scores(task, previous),
                });
            }
        }
    }
}

impl Lab {
    /// Creates sample services and opens the Scheduler view. The web page starts its comparison with them.
    pub fn start_policy_lab(&mut self) {
        for service in SAMPLE_SERVICES {
            self.enter(&format!("docker service create -d {service}"));
            self.pass(Duration::from_secs(10));
        }
        self.act(Action::View(SCHEDULER));
        self.say(self.labels.render(&t!(scheduler_welcome, key = self.keymap.key_of(Action::Compare))));
    }
}
