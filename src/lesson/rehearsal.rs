//! Plays a copy of a lesson as a student would, to find out whether a step's solution still works.

use super::{Guide, Line, Phase, seat};
use crate::engine::Duration;
use crate::session::{EnterOutcome, Stop, Timeline, is_read_only_line};

/// Timeout for a line that does not run docker, such as `wait` or `load`.
const LINE_TIMEOUT: Duration = Duration::from_minutes(30);

/// A simulated student.
#[derive(Clone)]
pub(super) struct Player {
    pub timeline: Timeline,
    pub guide: Guide,
}

/// Commands that complete the current step.
pub(super) struct Route {
    /// The solution, or the part of it that is left to do.
    pub lines: Vec<Line>,
    /// The state after them.
    pub end: Player,
}

impl Player {
    /// Continues from the present of `timeline`. The copy has no history, which makes it cheap, and cannot go back.
    pub(super) fn branch(guide: &Guide, timeline: &Timeline) -> Self {
        Self { timeline: Timeline::new(timeline.present().clone()), guide: guide.without_history() }
    }

    pub(super) fn phase(&self) -> Phase {
        self.guide.flow.phase()
    }

    /// Enters the next step if the last is done, answers its predictions and triggers its fault.
    pub(super) fn begin_step(&mut self) {
        self.guide.next(&mut self.timeline);
        while let Phase::Asks(_) = self.phase() {
            self.guide.answer(&mut self.timeline, 0, 1);
        }
        self.guide.release(&mut self.timeline);
    }

    /// Types a line and waits for the prompt. A docker command is interrupted after the step's time limit.
    pub(super) fn type_line(&mut self, text: &str) {
        let Self { timeline, guide } = self;
        let (learner, started) = (guide.learner, timeline.now());
        if !matches!(guide.enter(timeline, learner, text), Ok(EnterOutcome::Begun)) {
            return;
        }
        let patience = guide.flow.step().map_or(LINE_TIMEOUT, |step| step.within);
        let stop = guide.run_terminal(timeline, learner, started + patience);
        if stop == Stop::Reached && timeline.present().terminal(learner).docker_client().is_none() {
            guide.run_terminal(timeline, learner, started + LINE_TIMEOUT);
        }
        guide.return_to_prompt(timeline);
        timeline.take_output(learner);
        guide.settle(timeline);
    }

    /// Types lines of the lesson, on the host that they expect, for as long as the step is in progress.
    pub(super) fn type_lines(&mut self, lines: &[Line]) {
        if let Some(switch) = seat::switch_host(&self.guide, &self.timeline, lines) {
            self.type_line(&switch);
        }
        for line in lines {
            if self.phase() == Phase::Works {
                self.type_line(&self.guide.text(&self.timeline, line));
            }
        }
    }

    /// Types lines and waits for the step to end. The queries at the end are repeated once, as `goal` would ask.
    pub(super) fn play(&mut self, lines: &[Line]) {
        self.guide.return_to_prompt(&mut self.timeline);
        self.type_lines(lines);
        let Some(within) = self.guide.flow.step().map(|step| step.within) else { return };
        if self.phase() == Phase::Works {
            let until = self.timeline.now() + within;
            self.guide.work(&mut self.timeline, until);
        }
        let queries = lines.iter().rposition(changes_something).map_or(0, |last| last + 1);
        for line in &lines[queries..] {
            if self.phase() == Phase::Works && !line.source().starts_with("wait ") {
                self.type_line(&self.guide.text(&self.timeline, line));
            }
        }
    }

    /// Tries the step's solution, and then its remainder after each command that the student may already have run.
    pub(super) fn find_route(&self) -> Option<Route> {
        let solution = &self.guide.flow.step()?.solution;
        let starts = (0..=solution.len()).filter(|start| *start == 0 || changes_something(&solution[start - 1]));
        let mut routes = starts.map(|start| {
            let host = solution[..start].iter().rfind(|line| seat::only_switches_host(line));
            let lines: Vec<Line> = host.filter(|_| start < solution.len()).into_iter().cloned().collect();
            let lines = [&lines, &solution[start..]].concat();
            let mut end = Self::branch(&self.guide, &self.timeline);
            end.play(&lines);
            Route { lines, end }
        });
        routes.find(|route| route.end.phase() == Phase::Done)
    }

    /// Types `again`, and tries the solution from there.
    pub(super) fn restart_and_find_route(&mut self) -> Option<Route> {
        self.guide.reset(&mut self.timeline).ok()?;
        self.guide.release(&mut self.timeline);
        self.find_route()
    }
}

/// Whether a line of a lesson is not read-only.
pub(super) fn changes_something(line: &Line) -> bool {
    !is_read_only_line(&line.filled_with("x"))
}
