//! The second result of a lesson, beside its points: the challenges that were solved unaided.

use crate::lesson::Flow;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Challenges {
    /// Those that were completed before their answer was shown.
    pub unaided: u32,
    pub total: u32,
}

impl Challenges {
    pub(crate) fn of(flow: &Flow) -> Self {
        let mut challenges = Self::default();
        for (index, _) in flow.lesson.steps.iter().enumerate().filter(|(_, step)| step.challenge) {
            challenges.total += 1;
            challenges.unaided += u32::from(flow.records[index].done.is_some() && !flow.was_answer_shown(index));
        }
        challenges
    }
}
