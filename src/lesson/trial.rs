//! Validates a lesson by playing it with several seeds. Each step must start incomplete, be completed by its solution
//! and not by its `wrong` commands, and each prediction must have exactly one true option. [`try_detours`] then plays it
//! as a student who strays.

mod detour;
mod failures;
#[cfg(feature = "native")]
mod respelling;
mod stray;
#[cfg(feature = "native")]
pub(crate) mod variants;

use super::{Guide, Lesson, Line, Phase, Problem, Step};
use crate::engine::{Duration, Time};
use crate::session::{EnterOutcome, Stop, Timeline};
#[cfg(feature = "native")]
pub(crate) use detour::Scope;
use failures::Failures;
use std::sync::Arc;
#[cfg(feature = "internals")]
pub use stray::Flaw;
pub use stray::{DetourReport, Finding, try_detours};

/// Number of additional seeds that a lesson must pass with.
pub const SEEDS: u64 = 5;

/// Timeout for each command.
const COMMAND_TIMEOUT: Duration = Duration::from_minutes(30);

/// Number of output lines quoted when a solution fails.
const QUOTED_LINES: usize = 8;

/// Plays a lesson and returns its problems.
#[cfg(feature = "internals")]
pub fn validate(lesson: &Arc<Lesson>) -> Vec<Problem> {
    validate_and_watch(lesson).0
}

/// Also returns the task failures that the solutions do not intend.
pub(crate) fn validate_and_watch(lesson: &Arc<Lesson>) -> (Vec<Problem>, Vec<Problem>) {
    let mut failures = Failures::default();
    let mut problems = play(lesson, None, true, &mut failures);
    for seed in seeds(lesson).skip(1) {
        // Stop at the first seed that fails.
        if !problems.is_empty() {
            break;
        }
        for mut problem in play(lesson, Some(seed), false, &mut failures) {
            problem.message = format!("with seed {seed}: {}", problem.message);
            problems.push(problem);
        }
    }
    (problems, failures.problems)
}

/// The seeds that a lesson must pass with, starting with its own.
pub(super) fn seeds(lesson: &Lesson) -> impl Iterator<Item = u64> {
    (0..=SEEDS).map(|index| lesson.start.seed.wrapping_add(index * 1_000))
}

fn problem(span: (usize, usize), message: String, help: &str) -> Problem {
    let problem = Problem::new(span, message).label("in this step");
    if help.is_empty() { problem } else { problem.help(help) }
}

fn play(lesson: &Arc<Lesson>, seed: Option<u64>, try_wrong: bool, failures: &mut Failures) -> Vec<Problem> {
    let (mut timeline, mut guide) = match Guide::open(lesson, seed, None) {
        Ok(open) => open,
        Err(error) => return vec![Problem::new((0, 0), error)],
    };
    let mut problems = Vec::new();
    for step in &lesson.steps {
        guide.next(&mut timeline);
        while let Phase::Prediction(_) = guide.flow.phase() {
            guide.answer(&mut timeline, 0, 1);
        }
        if let Some(text) = check_not_already_done(&guide, step, &timeline) {
            problems.push(text);
            return problems;
        }
        guide.release(&mut timeline);
        if try_wrong {
            problems.extend(
                step.wrong.iter().filter_map(|line| check_wrong_command(step, line, timeline.clone(), guide.clone())),
            );
        }
        let printed = match run_commands(&mut timeline, &mut guide, step, &step.solution) {
            Ok(printed) => printed,
            Err(problem) => {
                problems.push(problem);
                return problems;
            }
        };
        match guide.flow.phase() {
            Phase::Done => {
                problems.extend(check_predictions(step, &guide));
                failures.inspect(step, &guide, &timeline);
            }
            Phase::Broken => {
                let broken = guide.flow.evaluator().and_then(|evaluator| evaluator.broken.clone());
                let (at, _, observed) = broken.unwrap_or((timeline.now(), 0, String::new()));
                let message = format!("the solution of `{}` violates a rule at {at}: {observed}", step.id);
                let items = guide.flow.evaluator().map(super::StepEvaluator::lost_items).unwrap_or_default();
                let help = if items.is_empty() {
                    "fix the solution, or relax `always` or `never`".to_owned()
                } else {
                    format!("if this is intended, add changes = {items:?} to the step")
                };
                problems.push(problem(step.span, message, &help));
                return problems;
            }
            _ => {
                let missing =
                    guide.flow.evaluator().map_or_else(String::new, |evaluator| evaluator.missing(timeline.present()));
                let message =
                    format!("the solution of `{}` does not pass the check within {}: {missing}", step.id, step.within);
                let lines: Vec<&str> = printed.trim().lines().collect();
                let last = lines[lines.len().saturating_sub(QUOTED_LINES)..].join("\n");
                let help = if last.is_empty() { String::new() } else { format!("end of the command output:\n{last}") };
                problems.push(problem(step.span, message, &help));
                return problems;
            }
        }
    }
    problems
}

/// Reports a step whose check already passes when it starts.
fn check_not_already_done(guide: &Guide, step: &Step, timeline: &Timeline) -> Option<Problem> {
    let view = super::evaluation::StepView::new(timeline.present(), timeline.present(), guide.flow.own_swarms());
    let done = step.check.judge(&view) == crate::predicate::Verdict::True;
    (done && guide.flow.step_index().is_some()).then(|| {
        let message = format!("the check of `{}` already passes when the step starts", step.id);
        problem(step.span, message, "require a change: use ran(\"..\"), or compare with before(..)")
    })
}

/// Types commands as a student would, then waits up to the step's time limit. Returns their output.
fn run_commands(timeline: &mut Timeline, guide: &mut Guide, step: &Step, lines: &[Line]) -> Result<String, Problem> {
    let started_at = guide.flow.evaluator().map_or(timeline.now(), super::StepEvaluator::began);
    let mut printed = String::new();
    for line in lines {
        let text = guide.text(timeline, line);
        match guide.enter(timeline, guide.learner, &text) {
            Ok(EnterOutcome::Begun) => {}
            Ok(_) => return Err(problem(step.span, format!("`{text}`: a solution cannot use time travel"), "")),
            Err(error) => return Err(problem(step.span, format!("`{text}`: {error}"), "")),
        }
        let until = timeline.now() + COMMAND_TIMEOUT;
        let stop = guide.run_terminal(timeline, guide.learner, until);
        printed.extend(timeline.take_output(guide.learner).into_iter().map(|chunk| chunk.text));
        match stop {
            Stop::Idle => {}
            Stop::Broken(text) => return Err(problem(step.span, text, "")),
            Stop::Reached | Stop::NeedsFile => {
                return Err(problem(step.span, format!("`{text}` does not finish within {COMMAND_TIMEOUT}"), ""));
            }
        }
    }
    let end: Time = (started_at + step.within).max(timeline.now() + step.stable);
    if let Stop::Broken(text) = guide.work(timeline, end) {
        return Err(problem(step.span, text, ""));
    }
    let late = guide.flow.record().and_then(|record| record.done).filter(|done| *done > started_at + step.within);
    match late {
        Some(done) => {
            let message = format!("the solution of `{}` takes {}, longer than `within`", step.id, done - started_at);
            Err(problem(step.span, message, ""))
        }
        None => Ok(printed),
    }
}

/// Reports a `wrong` command that completes the step.
fn check_wrong_command(step: &Step, line: &Line, mut timeline: Timeline, mut guide: Guide) -> Option<Problem> {
    match run_commands(&mut timeline, &mut guide, step, std::slice::from_ref(line)) {
        Ok(_) if guide.flow.phase() == Phase::Done => {
            let message = format!("`{}` is listed in `wrong` but completes step `{}`", line.source(), step.id);
            Some(problem(step.span, message, "make `check` stricter, or remove the line from `wrong`"))
        }
        _ => None,
    }
}

/// Reports predictions for which the expected option is not the only true one.
fn check_predictions(step: &Step, guide: &Guide) -> Vec<Problem> {
    let evaluator = guide.flow.evaluator();
    let mut problems = Vec::new();
    for (index, prediction) in step.predictions.iter().enumerate() {
        let Some(resolved) = evaluator.and_then(|evaluator| evaluator.resolved[index].as_ref()) else { continue };
        let names: Vec<&str> = resolved.right.iter().map(|right| prediction.options[*right].id.as_str()).collect();
        let message = match resolved.right.as_slice() {
            [only] if prediction.options[*only].misconception.is_none() => continue,
            [_] => format!("prediction `{}`: option `{}` is true but has a `misconception`", prediction.id, names[0]),
            [] => format!("prediction `{}`: no option is true", prediction.id),
            _ => format!("prediction `{}`: more than one option is true: {}", prediction.id, names.join(", ")),
        };
        let seen: Vec<String> = prediction
            .options
            .iter()
            .zip(&resolved.seen)
            .map(|(option, seen)| format!("{}: {seen}", option.id))
            .collect();
        let help = format!("values at {}:\n{}", resolved.at, seen.join("\n"));
        problems.push(Problem::new(prediction.span, message).label("in this prediction").help(help));
    }
    problems
}
