//! Finds a check that quotes a phrase which swarmlab no longer prints. No attempt could pass it, so none gets a grade.

use super::Outcome;
use crate::engine::work;
use crate::lesson::rehearsal::Player;
use crate::lesson::{Flow, Guide, Phase, Restored};
use crate::session::Session;

/// [`Outcome::Unknown`] if an attempt lacks only such a phrase. A student may just not have made swarmlab print it, so the
/// lesson's own solution decides.
pub(super) fn check(Restored { session, flow, .. }: &Restored) -> Result<(), Outcome> {
    let phrases = missing_phrases(flow, session);
    if phrases.is_empty() {
        return Ok(());
    }
    let Some(step) = flow.step() else { return Ok(()) };
    let lacked = work::uncounted(|| lacked_by_solution(flow)).unwrap_or_else(|| phrases.clone());
    let Some(phrase) = phrases.iter().find(|phrase| lacked.contains(phrase)) else { return Ok(()) };
    Err(Outcome::Unknown(format!(
        "step `{}` checks for {phrase:?}, which this release does not print; replace that phrase in revision {} of the lesson",
        step.id, flow.lesson.revision
    )))
}

fn missing_phrases(flow: &Flow, session: &Session) -> Vec<String> {
    match flow.evaluator() {
        Some(evaluator) if flow.phase() == Phase::Task => evaluator.missing_phrases(session),
        _ => Vec::new(),
    }
}

/// What the solution lacks in the step that `attempt` has reached. `None` if there is no solution that gets there.
fn lacked_by_solution(attempt: &Flow) -> Option<Vec<String>> {
    let (timeline, guide) = Guide::open(&attempt.lesson, None, None).ok()?;
    let mut player = Player { timeline, guide };
    for step in &attempt.lesson.steps[..=attempt.step_index()?] {
        if step.solution.is_empty() || !matches!(player.phase(), Phase::Intro | Phase::Done) {
            return None;
        }
        player.begin_step();
        player.play(&step.solution);
    }
    Some(missing_phrases(&player.guide.flow, player.timeline.present()))
}
