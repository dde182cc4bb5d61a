//! The state behind the Scheduler view: the scores for the selected task, and the rerun under another policy.

use super::canvas::Subject;
use super::keymap::Action;
use super::lab::Lab;
use super::view::{SCHEDULER, scheduler};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::decision::NodeScores;
use crate::scenario::compare::Meter;
use crate::session::Session;
use crate::session::rerun::{Pinned, Rerun};
use std::sync::Arc;

/// Steps between checkpoints of a rerun, until there are too many and the spacing doubles.
const CHECKPOINT_SPACING: u64 = 10_000;
const MAX_CHECKPOINTS: usize = 16;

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
    /// Its scores in this run and in the rerun.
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
            comparison.checkpoints.truncate(1);
            comparison.current = comparison.checkpoints[0].clone();
        }
    }
}

/// Both runs at the same virtual time, with their metrics so far.
#[derive(Clone)]
pub(super) struct Metered {
    pub(super) runs: Rerun,
    pub(super) meters: [Meter; 2],
}

/// A rerun that is kept in sync with the viewed time.
pub(super) struct Comparison {
    /// The commands that define it.
    pub(super) line: String,
    pub(super) current: Metered,
    /// Earlier states, for seeking backwards. The first is the start of the run.
    checkpoints: Vec<Metered>,
    spacing: u64,
}

impl Comparison {
    pub(super) fn new(session: &Session, line: &str, pinned: &Pinned) -> Self {
        let current = Metered { runs: Rerun::new(session, pinned), meters: Default::default() };
        Self { line: line.to_owned(), checkpoints: vec![current.clone()], current, spacing: CHECKPOINT_SPACING }
    }

    fn go_to(&mut self, target: &Session) {
        let is_reached = |state: &Metered| {
            state.runs.original.position() <= target.position()
                && state.runs.original.world().now() <= target.world().now()
        };
        if !is_reached(&self.current) {
            self.current = self.checkpoints[self.checkpoints.iter().rposition(is_reached).unwrap_or(0)].clone();
        }
        loop {
            let Metered { runs, meters } = &mut self.current;
            let arrived =
                runs.advance(target, self.spacing, &mut |side, session| meters[side].observe(session.world()));
            let saved = self.checkpoints.last().map_or(0, |last| last.runs.original.position());
            if runs.original.position() >= saved + self.spacing {
                self.checkpoints.push(self.current.clone());
            }
            if self.checkpoints.len() > MAX_CHECKPOINTS {
                self.checkpoints = self.checkpoints.drain(..).step_by(2).collect();
                self.spacing *= 2;
            }
            if arrived {
                return;
            }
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
        if self.view != SCHEDULER {
            return;
        }
        let tasks = scheduler::live_tasks(self.view_context().picture);
        let selected =
            self.selected[SCHEDULER].as_ref().filter(|subject| matches!(subject, Subject::Task(..))).map(Subject::name);
        let candidates = [selected.as_deref(), self.scheduling.task.as_deref(), self.view_context().task];
        let task = candidates.into_iter().flatten().find_map(|name| tasks.iter().find(|task| *task.name == *name));
        let task = task.or(tasks.first()).map(|task| task.name.clone());

        let state = &mut self.scheduling;
        if state.task != task {
            (state.task, state.scored_at) = (task, [None; 2]);
        }
        let mut is_stale = |side: usize, session: &Session| {
            let version = session.world().env.changes.belief;
            state.scored_at[side].replace(version) != Some(version)
        };
        if is_stale(0, self.timeline.session()) {
            let previous = state.scores[0].take();
            state.scores[0] = state.task.as_ref().and_then(|task| self.timeline.node_scores(task, previous));
        }
        if let Some(comparison) = &mut state.comparison {
            comparison.go_to(self.timeline.session());
            let variant = &comparison.current.runs.variant;
            if is_stale(1, variant) {
                let previous = state.scores[1].take();
                state.scores[1] = state.task.as_ref().and_then(|task| variant.node_scores(task, previous));
            }
        }
    }
}
