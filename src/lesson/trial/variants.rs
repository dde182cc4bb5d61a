//! Tests the checks of a lesson: an attempt with the effect of the solution must pass, and one that only has its words must not.

use super::respelling::Respelling;
use crate::lesson::rehearsal::{Player, changes_something};
use crate::lesson::{Guide, Lesson, Line, Phase, Problem, Step};
use crate::swarm::world::World;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The wrong verdicts of a lesson's checks.
#[derive(Default)]
pub(crate) struct VariantReport {
    /// Those on the author's `valid` attempts and, with `matching = "parsed"`, on rewritten solutions.
    pub errors: Vec<Problem>,
    /// Those on rewritten solutions in a lesson that matches words, as all did before that key existed.
    pub warnings: Vec<Problem>,
}

/// Plays the variants of each solution of a lesson that passes [`validate`](super::validate). `source` is its `lesson.toml`.
pub(crate) fn try_variants(lesson: &Arc<Lesson>) -> VariantReport {
    let mut report = VariantReport::default();
    let Ok((timeline, guide)) = Guide::open(lesson, None, None) else { return report };
    let is_parsed = timeline.present().matches_parsed_commands();
    let mut player = Player { timeline, guide };
    for step in &lesson.steps {
        player.begin_step();
        let solution = Solution::of(step, &player);
        report.errors.extend(step.valid.iter().filter_map(|attempt| solution.try_valid(attempt)));
        for message in solution.refused_equivalent().into_iter().chain(solution.accepted_imitation()) {
            let problem = Problem::new(step.span, message);
            if is_parsed {
                report
                    .errors
                    .push(problem.help("make `check` read the state of the cluster, or the fact that is printed"));
            } else {
                report.warnings.push(problem.help("add matching = \"parsed\" in a new revision of the lesson"));
            }
        }
        player.play(&step.solution);
        if player.phase() != Phase::Done {
            break;
        }
    }
    report
}

/// The solution of a step that has begun.
struct Solution<'a> {
    step: &'a Step,
    begun: &'a Player,
    /// Each line as it is typed, with the cluster at that moment.
    lines: Vec<(String, World)>,
}

impl<'a> Solution<'a> {
    fn of(step: &'a Step, begun: &'a Player) -> Self {
        let mut player = Player::branch(&begun.guide, &begun.timeline);
        let mut lines = Vec::new();
        for line in &step.solution {
            let text = player.guide.text(&player.timeline, line);
            lines.push((text.clone(), player.timeline.present().world().clone()));
            player.type_line(&text);
        }
        Self { step, begun, lines }
    }

    fn play(&self, lines: &[Line]) -> Player {
        let mut player = Player::branch(&self.begun.guide, &self.begun.timeline);
        player.play(lines);
        player
    }

    fn try_valid(&self, attempt: &Line) -> Option<Problem> {
        let player = self.play(std::slice::from_ref(attempt));
        if player.phase() == Phase::Done {
            return None;
        }
        let reason = super::stray::unmet(player.guide.flow.evaluator()?, player.timeline.present());
        let message =
            format!("`{}` is listed in `valid` but does not complete step `{}`", attempt.source(), self.step.id);
        Some(Problem::new(self.step.span, format!("{message}: {reason}")).help("relax `check`, or add to `changes`"))
    }

    /// The solution with the line at index `only`, or with every line, rewritten. `None` if that changes nothing.
    fn rewritten(&self, respelling: Respelling, only: Option<usize>) -> Option<Variant> {
        let mut variant = Variant { lines: self.step.solution.clone(), changed: Vec::new() };
        for (index, (text, world)) in self.lines.iter().enumerate() {
            let rewritten = respelling.apply(text, world);
            if only.is_none_or(|only| only == index) && rewritten != *text {
                variant.lines[index] = Line::parse(&rewritten).ok()?;
                variant.changed.push(rewritten);
            }
        }
        (!variant.changed.is_empty()).then_some(variant)
    }

    fn passes(&self, variant: &Variant) -> bool {
        self.play(&variant.lines).phase() == Phase::Done
    }

    fn describe(&self, verdict: &str, respelling: Respelling, variant: &Variant) -> String {
        let commands = variant.changed.join("; ");
        format!("step `{}` {verdict} its solution with {}: {commands}", self.step.id, respelling.description())
    }

    /// Describes the rewritings with the same effect that do not complete the step.
    fn refused_equivalent(&self) -> Vec<String> {
        let mut tried = BTreeSet::new();
        let mut refused = Vec::new();
        for respelling in Respelling::EQUIVALENT {
            let Some(variant) = self.rewritten(respelling, None) else { continue };
            if tried.insert(variant.changed.clone()) && !self.passes(&variant) {
                refused.push(self.describe("refuses", respelling, &variant));
            }
        }
        refused
    }

    /// Describes the first rewriting without an effect that completes the step.
    fn accepted_imitation(&self) -> Option<String> {
        let makes_change = self.step.solution.iter().any(changes_something);
        let single_lines = if self.lines.len() > 1 { 0..self.lines.len() } else { 0..0 };
        for only in [None].into_iter().chain(single_lines.map(Some)) {
            for respelling in [Respelling::Help, Respelling::Echo] {
                let Some(variant) = self.rewritten(respelling, only).filter(|variant| self.passes(variant)) else {
                    continue;
                };
                // A solution may have more commands than the step needs, but one that makes changes must need some.
                let does_nothing = only.is_none() && respelling == Respelling::Echo;
                if (does_nothing && makes_change) || !self.passes(&self.without_changed_lines(&variant)) {
                    return Some(self.describe("accepts", respelling, &variant));
                }
            }
        }
        None
    }

    /// The control of a variant: the solution without the commands of the lines that the variant changes.
    fn without_changed_lines(&self, variant: &Variant) -> Variant {
        let mut lines = self.step.solution.clone();
        for ((line, changed), (text, world)) in lines.iter_mut().zip(&variant.lines).zip(&self.lines) {
            if line.source() != changed.source()
                && let Ok(omitted) = Line::parse(&Respelling::Omitted.apply(text, world))
            {
                *line = omitted;
            }
        }
        Variant { lines, changed: Vec::new() }
    }
}

/// A rewritten solution.
struct Variant {
    lines: Vec<Line>,
    /// The lines that differ from the solution.
    changed: Vec<String>,
}
