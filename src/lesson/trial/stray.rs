//! Plays the detours of every step, and reports those after which the lesson misleads or strands the student.
//!
//! The verdicts do not depend on what the lesson declares. Each detour is compared with the reference run, in which the
//! student types only the solutions, because that is the run which the lesson's text describes.

use super::detour::{Detour, Scope, corrections, detours, repetitions};
use crate::i18n::Locale;
use crate::lesson::keep::{Inventory, Kind, Loss};
use crate::lesson::rehearsal::{Player, changes_something};
use crate::lesson::way::{Outlook, Way, spoiled_step};
use crate::lesson::{Guide, Lesson, LessonText, Line, Phase, Problem, Step, StepEvaluator};
use crate::observe::{View, WorldView};
use crate::session::{Session, is_read_only_line};
use std::sync::Arc;

/// How a lesson fails a student who takes a detour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// The step completes, although the cluster lacks something that it has after the solution.
    FalseCompletion,
    /// The step's text describes something other than what happened.
    Contradiction,
    /// The solution no longer works, and the lesson does not say so or restarting the step does not help.
    DeadEnd,
}

/// A detour that a lesson does not survive.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The id of the step in which the flaw shows.
    pub step: String,
    /// The kind of flaw.
    pub flaw: Flaw,
    /// What the student typed, and when.
    pub detour: String,
    /// The step's position, what went wrong and a fix.
    pub problem: Problem,
    pub(crate) scope: Scope,
}

/// The result of [`try_detours`].
#[derive(Clone, Debug, Default)]
pub struct DetourReport {
    /// Number of detours played.
    pub played: usize,
    /// The detours that went wrong, in the order of the steps in which they were taken.
    pub findings: Vec<Finding>,
}

/// Plays the detours of a lesson that passes [`validate`](super::validate). One run serves all the languages in `texts`.
pub fn try_detours(lesson: &Arc<Lesson>, texts: &[&LessonText]) -> DetourReport {
    let mut report = DetourReport::default();
    let Ok((timeline, guide)) = Guide::open(lesson, None, None) else { return report };
    let (mut player, mut references) = (Player { timeline, guide }, Vec::new());
    for step in &lesson.steps {
        let before = player.clone();
        player.begin_step();
        let begun = player.clone();
        player.play(&step.solution);
        let Some(result) = StepResult::of(&player, texts) else { break };
        references.push(Reference { before, begun, result });
    }
    for (index, (step, reference)) in lesson.steps.iter().zip(&references).enumerate() {
        let mut restarts = [false; 2];
        let mut all = detours(step, &reference.before, &reference.begun);
        all.extend(repetitions(&lesson.steps[..index]));
        for detour in all {
            report.played += 1;
            let trial = Trial { lesson, texts, references: &references, index, detour: &detour };
            report.findings.extend(trial.run(&mut restarts[usize::from(detour.is_early)]).err().map(|found| *found));
        }
        for detour in corrections(step) {
            report.played += 1;
            let trial = Trial { lesson, texts, references: &references, index, detour: &detour };
            report.findings.extend(trial.follow_advice().err().map(|found| *found));
        }
        if !step.suggested.is_empty() {
            report.played += 1;
            report.findings.extend(follow_suggestions(step, reference.begun.clone()));
        }
    }
    report
}

/// Plays a step with Tab and Enter alone. That must complete it, unless its `solution` has more than its `do`.
fn follow_suggestions(step: &Step, mut player: Player) -> Option<Finding> {
    let typed = player.follow_suggestions();
    let is_suggested = |line: &Line| step.suggested.iter().any(|suggested| suggested.source() == line.source());
    let is_partial = step.solution.iter().any(|line| changes_something(line) && !is_suggested(line));
    let evaluator = player.guide.flow.evaluator().filter(|_| player.phase() != Phase::Done && !is_partial)?;
    let reason = unmet(evaluator, player.timeline.present());
    let message = format!("step `{}` is a dead end: its suggested commands do not complete it: {reason}", step.id);
    Some(Finding {
        step: step.id.clone(),
        flaw: Flaw::DeadEnd,
        detour: format!("Tab and Enter alone, which type: {} (in step `{}`)", typed.join("; "), step.id),
        problem: Problem::new(step.span, message).label("in this step").help("add the missing commands to `do`"),
        scope: Scope::Strict,
    })
}

/// A step of the reference run.
struct Reference {
    /// The state in which the previous step ended.
    before: Player,
    /// The state after the predictions and the fault.
    begun: Player,
    result: StepResult,
}

/// What happened in a completed step, and what the lesson says about it.
struct StepResult {
    inventory: Inventory,
    /// The host of each running container, and the leader. Later steps may depend on these.
    layout: Vec<String>,
    /// How many of the requests of `load` failed, if any were sent.
    failures: Option<&'static str>,
    /// The long names of the docker flags that the student used.
    flags: Vec<String>,
    /// The options that held, for each prediction.
    outcomes: Vec<Vec<usize>>,
    /// The `done` text in each language, or the reason why one of its values is unknown.
    texts: Vec<Result<String, String>>,
}

impl StepResult {
    fn of(player: &Player, texts: &[&LessonText]) -> Option<Self> {
        let flow = &player.guide.flow;
        let (step, evaluator) = (flow.step()?, flow.evaluator().filter(|_| flow.phase() == Phase::Done)?);
        let (start, end) = (evaluator.start(), evaluator.end()?);
        let view = evaluator.final_view()?;
        let done = texts.iter().filter_map(|text| text.steps.get(&step.id));
        let commands = end.done_since(start.done()).iter().map(|command| &**command).chain(end.running_commands());
        let commands = commands.filter(|command| command.terminal == player.guide.learner);
        let arguments = commands.filter_map(|command| crate::docker::canonical_arguments(&command.words)).flatten();
        Some(Self {
            inventory: flow.baseline().clone(),
            layout: layout(end),
            failures: failures(evaluator, end),
            flags: arguments.filter_map(|argument| argument.split(' ').next().map(str::to_owned)).collect(),
            outcomes: evaluator.resolved.iter().flatten().map(|outcome| outcome.right.clone()).collect(),
            texts: done.map(|text| text.done.try_filled(&view)).collect(),
        })
    }

    /// Whether the following steps start from the same cluster.
    fn has_state_of(&self, other: &Self) -> bool {
        self.layout == other.layout && self.inventory == other.inventory
    }
}

fn layout(session: &Session) -> Vec<String> {
    let view = WorldView(session.world());
    let containers = view.containers();
    let running = containers.iter().filter(|container| container.running);
    let mut layout: Vec<String> = running.map(|container| format!("{} {}", container.node, container.task)).collect();
    layout.sort();
    layout.push(view.raft().leader.to_string());
    layout
}

fn failures(evaluator: &StepEvaluator, end: &Session) -> Option<&'static str> {
    let (before, after) = (evaluator.start().world().requests(), end.world().requests());
    match (after.total - before.total, after.failed - before.failed) {
        (0, _) => None,
        (_, 0) => Some("none"),
        (total, failed) if total == failed => Some("all"),
        _ => Some("some"),
    }
}

/// One detour, taken in the step with this index.
struct Trial<'a> {
    lesson: &'a Lesson,
    texts: &'a [&'a LessonText],
    references: &'a [Reference],
    index: usize,
    detour: &'a Detour,
}

type Verdict<T = ()> = Result<T, Box<Finding>>;

impl Trial<'_> {
    /// `restart_works` remembers that `again` has been tried from the same point.
    fn run(&self, restart_works: &mut bool) -> Verdict {
        let reference = &self.references[self.index];
        let mut player = if self.detour.is_early { reference.before.clone() } else { reference.begun.clone() };
        let mut has_changed = false;
        for line in &self.detour.lines {
            let is_open = self.detour.is_early && !player.guide.flow.has_early_losses();
            if is_open || player.phase() == Phase::Task {
                let text = player.guide.text(&player.timeline, line);
                has_changed |= text.contains("docker ") && !is_read_only_line(&text);
                player.type_line(&text);
            }
        }
        if self.detour.is_early {
            player.begin_step();
        }
        if player.phase() == Phase::Task {
            match player.find_route() {
                Some(route) => player = route.end,
                // After such a command the presenter rehearses the solution too, and tells the student to restart.
                None if has_changed && !self.detour.is_early => {}
                None => self.expect_failure(self.index, &mut player)?,
            }
        }
        if player.phase() == Phase::Done {
            return self.check_rest(player);
        }
        // Every detour in the step restarts from the same state, and so does every early one that fails the step at once.
        let is_usual =
            !self.detour.is_early || player.guide.flow.evaluator().is_some_and(StepEvaluator::has_failed_at_start);
        if !(is_usual && *restart_works) && player.restart_and_find_route().is_none() {
            let message = "the solution does not work even after `again`".to_owned();
            return Err(self.finding(self.index, Flaw::DeadEnd, message, KEEP));
        }
        *restart_works |= is_usual;
        Ok(())
    }

    /// Takes the detour, and then does what the lesson advises until it is over.
    fn follow_advice(&self) -> Verdict {
        let mut player = self.references[self.index].begun.clone();
        player.type_lines(&self.detour.lines);
        // Each step is entered and solved at most twice: before and after one way back.
        for _ in 0..=4 * self.references.len() {
            let Player { timeline, guide } = &mut player;
            match guide.flow.phase() {
                Phase::Over => return Ok(()),
                Phase::Done if spoiled_step(guide, timeline).is_some() => drop(player.restart()),
                Phase::Intro | Phase::Prediction(_) | Phase::Ready | Phase::Done => player.begin_step(),
                Phase::Task | Phase::Broken => match Outlook::of(guide, timeline).way {
                    Way::Wait => player.wait(),
                    Way::Commands(lines) => player.play(&lines),
                    Way::Again(_) => drop(player.restart()),
                    Way::Back { times, .. } => (0..times).for_each(|_| drop(guide.back(timeline))),
                    Way::Withheld => return Ok(()),
                    Way::Unknown => break,
                },
            }
        }
        let index = player.guide.flow.step_index().unwrap_or(self.index);
        let message = "the lesson's advice does not lead to its end".to_owned();
        Err(self.finding(
            index,
            Flaw::DeadEnd,
            message,
            "relax `check`, or make the attempt fail with `keep` or `never`",
        ))
    }

    /// Plays a solution that no longer works. The attempt must fail, so that the student knows to restart.
    fn expect_failure(&self, index: usize, player: &mut Player) -> Verdict {
        player.play(&self.lesson.steps[index].solution);
        match player.guide.flow.evaluator().filter(|_| player.phase() == Phase::Task) {
            Some(evaluator) => {
                let message = format!("the solution no longer works: {}", unmet(evaluator, player.timeline.present()));
                let help = if self.detour.scope == Scope::Fading {
                    "make the step independent of this, or add keep = [\"outcome\"] to it"
                } else {
                    "relax `check`, or make the attempt fail with `keep` or `never`"
                };
                Err(self.finding(index, Flaw::DeadEnd, message, help))
            }
            None => Ok(()),
        }
    }

    /// Checks the completed step, and the following ones for as long as the cluster differs from the reference.
    fn check_rest(&self, mut player: Player) -> Verdict {
        for index in self.index..self.references.len() {
            if index > self.index {
                player.begin_step();
                let route = player.find_route().ok_or_else(|| {
                    player.play(&self.lesson.steps[index].solution);
                    let evaluator = player.guide.flow.evaluator();
                    let reason = evaluator.map(|evaluator| unmet(evaluator, player.timeline.present()));
                    let message = format!("the solution does not work: {}", reason.unwrap_or_default());
                    let help = "make the earlier step's `check` stricter, or this step independent of it";
                    self.finding(index, Flaw::DeadEnd, message, help)
                })?;
                player = route.end;
            }
            let Some(result) = StepResult::of(&player, self.texts) else { break };
            self.check_state(index, &result)?;
            self.check_text(index, &result)?;
            if result.has_state_of(&self.references[index].result) {
                break;
            }
        }
        Ok(())
    }

    /// The step must preserve what its solution preserves, and end with the services that its solution ends with.
    fn check_state(&self, index: usize, result: &StepResult) -> Verdict {
        let Reference { before, result: expected, .. } = &self.references[index];
        let before = before.guide.flow.baseline();
        let intended = before.losses(&expected.inventory);
        let is_intended = |loss: &Loss| intended.iter().any(|it| (it.kind, &it.name) == (loss.kind, &loss.name));
        // Objects that were created after the detour may have other ids than in the reference.
        let is_certain = |loss: &Loss| index == self.index || loss.kind.is_setting() || loss.is.is_none();
        let mut losses = before.losses(&result.inventory);
        losses.retain(|loss| !is_intended(loss) && is_certain(loss));
        if losses.is_empty() {
            losses = expected.inventory.losses(&result.inventory);
            losses.retain(|loss| match loss.kind {
                Kind::Service | Kind::Network | Kind::Container => loss.is.is_none(),
                kind => matches!(kind, Kind::Replicas | Kind::Image),
            });
        }
        if losses.is_empty() {
            return Ok(());
        }
        let sentences: Vec<String> = before.describe(&losses).iter().map(|text| text.render(Locale::ENGLISH)).collect();
        Err(self.finding(index, Flaw::FalseCompletion, sentences.join(" "), KEEP))
    }

    /// Where the run differs from the reference in something that the text is about, the text must differ too.
    fn check_text(&self, index: usize, result: &StepResult) -> Verdict {
        let (step, expected) = (&self.lesson.steps[index], &self.references[index].result);
        let contradiction = |message: String, help: &str| Err(self.finding(index, Flaw::Contradiction, message, help));
        let pairs = || result.texts.iter().zip(&expected.texts);
        let unchanged: Vec<&String> =
            pairs().filter(|(text, expected)| text == expected).filter_map(|(text, _)| text.as_ref().ok()).collect();
        if let Some((Err(reason), _)) = pairs().find(|(text, _)| text.is_err()) {
            return contradiction(format!("a value in `done` is unknown: {reason}"), "require it in `check`");
        }
        for ((prediction, right), intended) in step.predictions.iter().zip(&result.outcomes).zip(&expected.outcomes) {
            let outcome = match right.iter().find(|option| !intended.contains(option)) {
                Some(other) => format!("comes out as `{}`", prediction.options[*other].id),
                None if right.is_empty() && !unchanged.is_empty() => "has no outcome, but `done` is unchanged".into(),
                None => continue,
            };
            return contradiction(format!("prediction `{}` {outcome}", prediction.id), DESCRIBE);
        }
        if let (Some(actual), Some(usual)) = (result.failures, expected.failures)
            && actual != usual
            && !unchanged.is_empty()
        {
            let message = format!("{actual} of the requests fail instead of {usual}, but `done` is unchanged");
            return contradiction(message, DESCRIBE);
        }
        let is_named = |flag: &String| unchanged.iter().any(|text| text.contains(&format!("`{flag}`")));
        let unused = expected.flags.iter().filter(|flag| flag.starts_with("--") && !result.flags.contains(flag));
        match unused.into_iter().find(|flag| is_named(flag)) {
            Some(flag) => contradiction(format!("`done` explains `{flag}`, which was not used"), DESCRIBE),
            None => Ok(()),
        }
    }

    fn finding(&self, index: usize, flaw: Flaw, reason: String, help: &str) -> Box<Finding> {
        let (step, origin): (&Step, &Step) = (&self.lesson.steps[index], &self.lesson.steps[self.index]);
        let verdict = match flaw {
            Flaw::FalseCompletion => "completes falsely",
            Flaw::Contradiction => "contradicts the run",
            Flaw::DeadEnd => "is a dead end",
        };
        let lines: Vec<&str> = self.detour.lines.iter().map(Line::source).collect();
        let when = if self.detour.is_early { "before" } else { "in" };
        let message = format!("step `{}` {verdict}: {}", step.id, reason.trim_end_matches('.'));
        Box::new(Finding {
            step: step.id.clone(),
            flaw,
            detour: format!("{} ({when} step `{}`)", lines.join("; "), origin.id),
            problem: Problem::new(step.span, message).label("in this step").help(help),
            scope: self.detour.scope,
        })
    }
}

const KEEP: &str = "list what the step needs in `keep`, such as keep = [\"swarm\", \"service web\"], or in `check`";
const DESCRIBE: &str = "rule this run out with `check` or `never`, or make `done` depend on it with @{..}";

/// The violated rule, or the clauses of the check with their values.
pub(super) fn unmet(evaluator: &StepEvaluator, session: &Session) -> String {
    evaluator.broken.as_ref().map_or_else(|| evaluator.missing(session), |(_, _, observed)| observed.clone())
}
