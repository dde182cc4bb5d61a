//! Whether an attempt in progress is still short enough to be graded.

use crate::engine::limits::{MAX_GRADED_EVENTS, MAX_GRADED_WORK};
use crate::i18n::{Text, t};
use crate::lesson::LessonPresenter;
use crate::session::Session;

/// The part of the grader's work, in percent, that is left for its own set-up and for differences from the live count.
const RESERVE: u64 = 10;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Length {
    #[default]
    Ordinary,
    /// It has used half of a limit.
    Long,
    /// The grader refuses it, or is about to.
    Excessive,
}

impl Length {
    pub(crate) fn of(session: &Session, presenter: &LessonPresenter) -> Self {
        // An incident is replayed again for its score.
        let replays = if presenter.is_incident() { 2 } else { 1 };
        let work = replays * session.world().work() + presenter.guide.flow.work;
        let events = session.moment().event;
        if events > MAX_GRADED_EVENTS || work > MAX_GRADED_WORK / 100 * (100 - RESERVE) {
            Self::Excessive
        } else if events > MAX_GRADED_EVENTS / 2 || work > MAX_GRADED_WORK / 2 {
            Self::Long
        } else {
            Self::Ordinary
        }
    }

    pub(crate) fn warning(self, presenter: &LessonPresenter) -> Option<Text> {
        let warning = match self {
            Self::Ordinary => return None,
            Self::Long => t!(grade_attempt_long),
            Self::Excessive => t!(grade_attempt_excessive),
        };
        // An incident has no way back.
        let can_rewind = self == Self::Excessive && !presenter.is_incident();
        Some(if can_rewind { Text::join([warning, t!(grade_attempt_shorten)], " ") } else { warning })
    }
}
