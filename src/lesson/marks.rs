//! Carries the mark of a challenge and the first answer to a graded prediction from one version of an attempt to
//! another: a retake, or a second window.

use super::flow::FirstAnswer;
use super::{Guide, Phase};
use crate::session::{Directive, Recording, Session, Timeline};

/// How much of a challenge a student has been shown, least first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Mark {
    Unaided,
    /// By a hint, which costs no points.
    AnswerShown,
    Assisted,
}

/// The mark of a step, from the notes alone. A replay of every version would take seconds.
fn mark_in(recording: &Recording, step: &str) -> Mark {
    let mut mark = Mark::Unaided;
    let mut is_in_step = false;
    // Releases without this note also recorded a `solution` that was read after the step, and was free.
    let mut notes_challenges = false;
    for directive in recording.inputs.iter().filter_map(|entry| Directive::of(&entry.input)) {
        match directive {
            Directive::Next(id) => is_in_step = id == step,
            Directive::ChallengeBegins => notes_challenges = true,
            Directive::Solution if is_in_step && notes_challenges => return Mark::Assisted,
            Directive::Help { step: id, assisted: true, .. } if id == step => return Mark::Assisted,
            Directive::AnswerShown(id) if id == step => mark = Mark::AnswerShown,
            _ => {}
        }
    }
    mark
}

/// The first answer to a prediction, from the notes alone.
fn first_answer_in(recording: &Recording, id: &str) -> Option<FirstAnswer> {
    recording.inputs.iter().find_map(|entry| match Directive::of(&entry.input)? {
        Directive::Answer { prediction, option, confidence }
        | Directive::FirstAnswer { prediction, option, confidence } => {
            (prediction == id).then_some(FirstAnswer { option, confidence })
        }
        _ => None,
    })
}

impl Guide {
    /// Gives an open, graded prediction the first answer that it has in the student's other `attempts`, and returns
    /// whether there is one. Their order is unknown, so a wrong one counts if they differ.
    pub(crate) fn inherit_first_answer(
        &mut self,
        timeline: &mut Timeline,
        attempts: impl FnOnce(&Session) -> Vec<Recording>,
    ) -> bool {
        let Some(prediction) = self.flow.open_prediction().filter(|it| it.is_graded) else { return false };
        if self.flow.first_answers.contains_key(&prediction.id) {
            return false;
        }
        let attempts = attempts(timeline.present());
        let answers = attempts.iter().filter_map(|attempt| first_answer_in(attempt, &prediction.id));
        let Some(first) = answers.min_by_key(|answer| prediction.is_key(&answer.option)) else { return false };
        self.record_note(timeline, &first.into_note(&prediction.id));
        true
    }

    /// Gives the open challenge the mark that it has in the `versions`. Returns whether that changed its mark. A completed
    /// step is never marked, so a result that has been earned stays.
    pub(crate) fn inherit_mark(
        &mut self,
        timeline: &mut Timeline,
        versions: impl FnOnce(&Session) -> Vec<Recording>,
    ) -> bool {
        let flow = &self.flow;
        let Some((step, record)) = flow.step().zip(flow.record()) else { return false };
        let is_open = !matches!(flow.phase(), Phase::Intro | Phase::Done) && !flow.has_pending_fault();
        if !step.challenge || record.assisted || !is_open {
            return false;
        }
        let note = match versions(timeline.present()).iter().map(|version| mark_in(version, &step.id)).max() {
            Some(Mark::Assisted) => Directive::Help { step: step.id.clone(), hints: 0, assisted: true },
            Some(Mark::AnswerShown) if flow.is_in_challenge() => Directive::AnswerShown(step.id.clone()),
            _ => return false,
        };
        self.record_note(timeline, &note);
        self.record_note(timeline, &Directive::Retake);
        true
    }
}
