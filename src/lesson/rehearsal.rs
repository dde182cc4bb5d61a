//! Plays a copy of a lesson as a student would, to find out whether a step's solution still works.

use super::suggestions::Suggestions;
use super::{Guide, IDLE_ADVANCE, Line, Phase, seat};
use crate::docker::TERMINAL;
use crate::engine::Duration;
use crate::session::{EnterOutcome, Stop, Timeline, is_read_only_line};

/// Timeout for a line that does not run docker, such as `wait` or `load`.
const LINE_TIMEOUT: Duration = Duration::from_minutes(30);

/// Maximum number of times that a simulated student presses Enter in one step.
const MAX_ENTERS: usize = 200;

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

    /// A copy of the lesson that can go back.
    pub(super) fn with_history(guide: &Guide, timeline: &Timeline) -> Self {
        Self { timeline: timeline.clone(), guide: guide.for_rehearsal() }
    }

    /// A copy of the lesson after `again`.
    pub(super) fn restarted(guide: &Guide, timeline: &Timeline) -> Option<Self> {
        let mut player = Self::with_history(guide, timeline);
        player.restart()?;
        Some(player)
    }

    pub(super) fn phase(&self) -> Phase {
        self.guide.flow.phase()
    }

    /// Enters the next step if the last is done, answers its predictions and triggers its fault.
    pub(super) fn begin_step(&mut self) {
        self.guide.next(&mut self.timeline);
        while let Phase::Prediction(_) = self.phase() {
            self.guide.answer(&mut self.timeline, 0, 1);
        }
        self.guide.release(&mut self.timeline);
    }

    /// Types a line and waits for the prompt. A docker command is interrupted after the step's time limit.
    pub(super) fn type_line(&mut self, text: &str) {
        if self.start_line(text) {
            self.finish_line();
        }
    }

    /// Types a line, at the prompt or for a command that reads the terminal, and lets it run. Returns whether it was accepted.
    fn start_line(&mut self, text: &str) -> bool {
        let wants_line = self.wants_line();
        let Self { timeline, guide } = self;
        let (learner, started) = (guide.learner, timeline.now());
        if wants_line {
            timeline.supply_input(learner, Ok(format!("{text}\n").into_bytes().into()));
        } else if !matches!(guide.enter(timeline, learner, text), Ok(EnterOutcome::Begun)) {
            return false;
        }
        let timeout = guide.flow.step().map_or(LINE_TIMEOUT, |step| step.within);
        let stop = guide.run_terminal(timeline, learner, started + timeout);
        if stop == Stop::Reached && timeline.present().terminal(learner).docker_client().is_none() {
            guide.run_terminal(timeline, learner, started + LINE_TIMEOUT);
        }
        true
    }

    fn finish_line(&mut self) {
        self.guide.return_to_prompt(&mut self.timeline);
        self.timeline.take_output(self.guide.learner);
        self.guide.settle(&mut self.timeline);
    }

    /// Whether the running command waits for a line, as a shell in a container does.
    fn wants_line(&self) -> bool {
        let requests = self.timeline.present().file_requests();
        requests.iter().any(|request| request.terminal == self.guide.learner && request.local == TERMINAL)
    }

    /// Types lines of the lesson, on the host that they expect, for as long as the step is in progress.
    pub(super) fn type_lines(&mut self, lines: &[Line]) {
        if let Some(switch) = seat::switch_host(&self.guide, &self.timeline, lines) {
            self.type_line(&switch);
        }
        for line in lines {
            if self.phase() == Phase::Task {
                self.type_line(&self.guide.text(&self.timeline, line));
            }
        }
    }

    /// Waits for the step to end, for at most its time limit.
    pub(super) fn wait(&mut self) {
        if let Some(step) = self.guide.flow.step().filter(|_| self.phase() == Phase::Task) {
            let until = self.timeline.now() + step.within;
            self.guide.work(&mut self.timeline, until);
        }
    }

    /// Types lines and waits for the step to end. The queries at the end are repeated once, as `goal` would ask.
    pub(super) fn play(&mut self, lines: &[Line]) {
        self.guide.return_to_prompt(&mut self.timeline);
        self.type_lines(lines);
        self.wait();
        let queries = lines.iter().rposition(changes_something).map_or(0, |last| last + 1);
        for line in &lines[queries..] {
            if self.phase() == Phase::Task && !line.only_waits() {
                self.type_line(&self.guide.text(&self.timeline, line));
            }
        }
    }

    /// Presses Tab and Enter until the step ends or its time limit has passed. Returns the different lines that were typed.
    pub(super) fn follow_suggestions(&mut self) -> Vec<String> {
        let (mut typed, mut timeout) = (Vec::new(), self.guide.flow.step().map_or(Duration::ZERO, |step| step.within));
        for _ in 0..MAX_ENTERS {
            match Suggestions::of(&self.guide, &self.timeline).offer() {
                Some(line) => {
                    if self.start_line(&line) && !self.wants_line() {
                        self.finish_line();
                    }
                    if !typed.contains(&line) {
                        typed.push(line);
                    }
                }
                None if self.phase() == Phase::Task && timeout > Duration::ZERO => {
                    timeout -= IDLE_ADVANCE;
                    let until = self.timeline.now() + IDLE_ADVANCE;
                    self.guide.work(&mut self.timeline, until);
                }
                None => break,
            }
        }
        typed
    }

    /// Tries the step's solution, and then its remainder after each command that the student may already have run.
    /// If a second swarm is in the way, the route begins by dissolving it.
    pub(super) fn find_route(&self) -> Option<Route> {
        self.find_direct_route().or_else(|| self.find_route_without_strays())
    }

    pub(super) fn find_route_without_strays(&self) -> Option<Route> {
        let world = self.timeline.present().world();
        let strays = self.guide.flow.own_swarms().strays(world);
        if strays.is_empty() {
            return None;
        }
        let leave = |host| [format!("on {}", world.host(host).name), "docker swarm leave --force".to_owned()];
        let mut way_back: Vec<String> = strays.into_iter().flat_map(leave).collect();
        let mut player = Self::branch(&self.guide, &self.timeline);
        way_back.iter().for_each(|line| player.type_line(line));
        let Route { lines, end } = player.find_direct_route()?;
        way_back.extend(seat::switch_host(&player.guide, &player.timeline, &lines));
        Some(Route { lines: way_back.iter().filter_map(|line| Line::parse(line).ok()).chain(lines).collect(), end })
    }

    fn find_direct_route(&self) -> Option<Route> {
        self.rests_of_solution().into_iter().find_map(|lines| self.try_route(lines))
    }

    /// The solution, and what is left of it after each line that changes something.
    pub(super) fn rests_of_solution(&self) -> Vec<Vec<Line>> {
        let Some(solution) = self.guide.flow.step().map(|step| &step.solution) else { return Vec::new() };
        let starts = (0..=solution.len()).filter(|start| *start == 0 || changes_something(&solution[start - 1]));
        starts.map(|start| rest_from(solution, start)).collect()
    }

    /// Plays the lines on a copy. `None` unless they complete the step.
    pub(super) fn try_route(&self, lines: Vec<Line>) -> Option<Route> {
        let mut end = Self::branch(&self.guide, &self.timeline);
        end.play(&lines);
        (end.phase() == Phase::Done).then_some(Route { lines, end })
    }

    /// Types `again`, and tries the solution from there.
    pub(super) fn restart_and_find_route(&mut self) -> Option<Route> {
        self.restart()?;
        self.find_route()
    }

    /// Types `again`. Fails only if the earlier state cannot be rebuilt.
    pub(super) fn restart(&mut self) -> Option<()> {
        self.guide.reset(&mut self.timeline).ok()?;
        self.guide.release(&mut self.timeline);
        Some(())
    }
}

/// The lines from `start`, preceded by the last switch of host before them.
fn rest_from(solution: &[Line], start: usize) -> Vec<Line> {
    let (done, rest) = solution.split_at(start);
    if rest.is_empty() {
        return Vec::new();
    }
    let host = done.iter().rfind(|line| seat::only_switches_host(line));
    host.into_iter().chain(rest).cloned().collect()
}

/// Whether a line of a lesson is not read-only.
pub(super) fn changes_something(line: &Line) -> bool {
    !is_read_only_line(&line.filled_with("x"))
}
