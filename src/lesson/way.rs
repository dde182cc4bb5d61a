//! Answers "how do I go on?" by trying each way on a copy of the lesson: waiting, the step's commands, `again` and `back`.
//!
//! The first way that completes the step is the advice, so an author need not foresee a student's mistakes.

use super::rehearsal::{Player, Route, changes_something};
use super::spoiler::Spoiler;
use super::{Guide, Line, Phase, Step, seat};
use crate::session::{Input, Marker, Timeline, is_read_only_line};

/// The cheapest way that has completed the step on a copy.
#[derive(Clone, Debug)]
pub(super) enum Way {
    Wait,
    /// The solution, or the part of it that is left to do.
    Commands(Vec<Line>),
    /// `again`, and then these commands.
    Again(Vec<Line>),
    /// `back`, this many times, and then the solutions from the step with this index.
    Back {
        times: usize,
        step: usize,
    },
    /// Waiting is not enough, and the step has no solution to try.
    Withheld,
    /// None of the ways works. The student may still know another.
    Unknown,
}

/// How a student can complete the step that is in progress or has failed.
#[derive(Clone, Debug)]
pub(super) struct Outlook {
    pub way: Way,
    /// Waiting meets at least one more goal, or must precede the commands.
    pub waiting_helps: bool,
    /// The line that makes a way back necessary. [`Self::of`] does not look for it.
    pub spoiler: Option<Spoiler>,
}

impl Outlook {
    fn new(way: Way, waiting_helps: bool) -> Self {
        Self { way, waiting_helps, spoiler: None }
    }

    pub(super) fn of(guide: &Guide, timeline: &Timeline) -> Self {
        let Some(step) = guide.flow.step() else { return Self::new(Way::Unknown, false) };
        let now = Player::branch(guide, timeline);
        let waited = now.after_waiting();
        if waited.phase() == Phase::Done {
            return Self::new(Way::Wait, true);
        }
        let waiting_helps = waited.has_progressed_since(&now);
        if step.withholds_solution() {
            return Self::new(Way::Withheld, waiting_helps);
        }
        if now.phase() == Phase::Task
            && let Some(route) = now.find_route_beyond(&waited)
        {
            let waiting_helps = waiting_helps || begins_with_wait(&route.lines) || now.can_continue_with_wait();
            return Self::new(Way::Commands(route.lines), waiting_helps);
        }
        match now.find_route_after_pause(&waited) {
            Some(route) => Self::new(Way::Commands(route.lines), true),
            None => Self::new(way_back(guide, timeline).unwrap_or(Way::Unknown), false),
        }
    }
}

/// Tries `again`, and then `back` to one earlier step after another.
fn way_back(guide: &Guide, timeline: &Timeline) -> Option<Way> {
    let current = guide.flow.step_index()?;
    if let Ok(lines) = Player::restarted(guide, timeline)?.solve_through(current) {
        return Some(Way::Again(lines));
    }
    let mut player = Player::with_history(guide, timeline);
    // From the first step, `back` also reverts what was typed during the introduction.
    for times in 1..=current + 1 {
        player.guide.back(&mut player.timeline).ok()?;
        if player.solve_through(current).is_ok() {
            return Some(Way::Back { times, step: player.guide.flow.step_index()? });
        }
    }
    None
}

/// The index of a later step whose solution fails because of how the student has completed this one, and works after `again`.
///
/// It looks as far as the next step that changes the cluster. The steps after that would delay the answer, and
/// [`Outlook`] still finds their way back.
pub(super) fn spoiled_step(guide: &Guide, timeline: &Timeline) -> Option<usize> {
    if guide.flow.phase() != Phase::Done || guide.flow.has_early_losses() || !has_made_own_changes(guide, timeline) {
        return None;
    }
    let later = guide.flow.lesson.steps.iter().enumerate().skip(guide.flow.step_index()? + 1);
    let mut later = later.take_while(|(_, step)| !step.withholds_solution());
    let (last, _) = later.find(|(_, step)| changes_cluster(step))?;
    let spoiled = Player::branch(guide, timeline).solve_through(last).err()?;
    Player::restarted(guide, timeline)?.solve_through(last).is_ok().then_some(spoiled)
}

/// Whether the lines wait before their first command, apart from a switch of host.
fn begins_with_wait(lines: &[Line]) -> bool {
    let mut lines = lines.iter().filter(|line| !seat::only_switches_host(line));
    lines.next().is_some_and(Line::only_waits) && !lines.all(Line::only_waits)
}

fn changes_cluster(step: &Step) -> bool {
    step.fault.is_some() || step.solution.iter().any(changes_something)
}

/// Whether a line of the student has changed something in this step, beyond one run of each line of the solution.
fn has_made_own_changes(guide: &Guide, timeline: &Timeline) -> bool {
    let (Some(step), Some(evaluator)) = (guide.flow.step(), guide.flow.evaluator()) else { return false };
    let session = timeline.present();
    let mut unused = Vec::from_iter(&step.solution);
    for (index, entry) in session.inputs().iter().enumerate().skip(evaluator.start().inputs().len()) {
        let Input::Typed { terminal, text } = &entry.input else { continue };
        let text = Marker::strip_all(text);
        if *terminal == guide.teacher || is_read_only_line(text) || session.had_no_effect(index) {
            continue;
        }
        let Some(at) = unused.iter().position(|line| line.matches(text)) else { return true };
        unused.remove(at);
    }
    false
}

impl Player {
    /// A copy on which the step's time limit has passed, unless the step has ended sooner.
    pub(super) fn after_waiting(&self) -> Self {
        let mut copy = Self::branch(&self.guide, &self.timeline);
        copy.wait();
        copy
    }

    fn has_progressed_since(&self, earlier: &Self) -> bool {
        let (Some(now), Some(then)) = (self.guide.flow.evaluator(), earlier.guide.flow.evaluator()) else {
            return false;
        };
        let present = self.timeline.present();
        let past = earlier.timeline.present();
        self.phase() == Phase::Task
            && (now.lacks(present).len() < then.lacks(past).len()
                || (now.lacks_only_queries(present) && !then.lacks_only_queries(past))
                || now.failed_trials_at() > then.failed_trials_at())
    }

    /// Whether the solution can be continued from one of its waits. The first route that works may instead repeat a
    /// command that the student has typed.
    fn can_continue_with_wait(&self) -> bool {
        let mut rests = self.rests_of_solution().into_iter().filter(|lines| begins_with_wait(lines));
        rests.any(|lines| self.try_route(lines).is_some())
    }

    /// Like [`Self::find_route`]. Lines that only wait continue from `waited`, so that its time need not pass again.
    fn find_route_beyond(&self, waited: &Self) -> Option<Route> {
        for lines in self.rests_of_solution() {
            if lines.iter().all(Line::only_waits) {
                let mut end = Self::branch(&waited.guide, &waited.timeline);
                end.type_lines(&lines);
                if end.phase() == Phase::Done {
                    return Some(Route { lines, end });
                }
            } else if let Some(route) = self.try_route(lines) {
                return Some(route);
            }
        }
        self.find_route_without_strays()
    }

    /// A route from `waited`, the result of [`Self::after_waiting`], preceded by that wait.
    ///
    /// A route that fails costs the step's whole time limit. So only those are tried whose commands came too early.
    fn find_route_after_pause(&self, waited: &Self) -> Option<Route> {
        if waited.phase() != Phase::Task {
            return None;
        }
        let step = waited.guide.flow.step()?;
        let mut early = self.rests_of_solution().into_iter().filter(|lines| {
            let failures = self.failed_commands(lines);
            failures > 0 && waited.failed_commands(lines) < failures
        });
        let mut route = early.find_map(|lines| waited.try_route(lines))?;
        route.lines.insert(0, Line::parse(&format!("wait {}", step.within)).ok()?);
        Some(route)
    }

    /// The number of commands that fail when the lines are typed on a copy.
    fn failed_commands(&self, lines: &[Line]) -> usize {
        let mut copy = Self::branch(&self.guide, &self.timeline);
        // The waits after the last command cannot change its status.
        let end = lines.iter().rposition(|line| !line.only_waits()).map_or(0, |last| last + 1);
        copy.guide.return_to_prompt(&mut copy.timeline);
        copy.type_lines(&lines[..end]);
        let commands = copy.timeline.present().done_since(self.timeline.present().done());
        commands.iter().filter(|command| !command.succeeded()).count()
    }

    /// Plays the solutions on a copy, up to that of the step with the index `last`. Returns the lines that completed
    /// the first of those steps, or the index of the step that failed.
    pub(super) fn solve_through(&self, last: usize) -> Result<Vec<Line>, usize> {
        let mut player = Self::branch(&self.guide, &self.timeline);
        let mut first = None;
        loop {
            player.begin_step();
            let index = player.guide.flow.step_index().ok_or(last)?;
            let route = player.find_route().or_else(|| player.find_route_after_pause(&player.after_waiting()));
            let Route { lines, end } = route.ok_or(index)?;
            let lines = first.take().unwrap_or(lines);
            if index >= last {
                return Ok(lines);
            }
            player = end;
            first = Some(lines);
        }
    }
}
