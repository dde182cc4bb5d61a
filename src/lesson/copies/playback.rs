//! Replays a failed trial, and finds the moment at which its harm can be seen.

use super::Failure;
use crate::engine::{Duration, Time};
use crate::i18n::{Text, ToText, t};
use crate::lesson::evaluation::StepView;
use crate::lesson::own_swarm::OwnSwarms;
use crate::observe::assessment::Tone;
use crate::observe::why::focus::{Aspect, Focus, Subject};
use crate::session::{Session, TerminalId, Timeline};

/// The interval at which the replay looks for a failed request.
const POLL: Duration = Duration::from_millis(200);
/// Maximum number of failed requests after which the verdict is computed.
const MAX_VERDICTS: usize = 20;
/// The time in which the leader learns that a task runs.
const REPORT_TIME: Duration = Duration::from_secs(1);

impl Failure {
    /// The copy's history at the moment of its harm, and its terminal.
    pub(in crate::lesson) fn timeline(&self, own: &OwnSwarms) -> Result<(Timeline, TerminalId), Text> {
        let copy = match &self.copy {
            Some(copy) if !self.commands.is_empty() => copy,
            _ => return Err(t!(lesson_trial_no_copy, number = self.number)),
        };
        let before = StepView::new(&self.origin, &self.origin, own);
        let mut focus = self.condition.trial_focus(&self.commands, &before, &StepView::new(copy, &self.origin, own));
        focus.since = Some(self.origin.world().now());
        let name = format!("trial {}", self.number);
        let excerpt = Timeline::excerpt(&self.origin, copy, name, t!(lesson_trial_read_only), focus.clone());
        let (mut timeline, terminal) = excerpt.map_err(|error| error.to_string().to_text())?;
        // Any other harm is in the state that was judged.
        let harm = failed_request(&mut timeline, &focus).or_else(|| data_loss(copy, &focus));
        timeline.seek(harm.unwrap_or(copy.world().now())).map_err(|error| error.to_string().to_text())?;
        Ok((timeline, terminal))
    }
}

/// When a request has just failed, and the verdict shows that others would. Failing that, when the first one failed.
fn failed_request(timeline: &mut Timeline, focus: &Focus) -> Option<Time> {
    focus.subjects.iter().find(|subject| matches!(subject, Subject::Requests(_)))?;
    let last = focus.last_failure(timeline.present().world(), None)?.number;
    timeline.seek(timeline.start_time()).ok()?;
    let mut first = None;
    let mut seen = Vec::new();
    while timeline.is_past() && seen.len() < MAX_VERDICTS && !seen.contains(&last) {
        timeline.run(timeline.now() + POLL);
        let failure = focus.last_failure(timeline.session().world(), None);
        let Some(new) = failure.filter(|trace| !seen.contains(&trace.number)) else { continue };
        if is_failing(timeline.session()) {
            return Some(timeline.now());
        }
        seen.push(new.number);
        first.get_or_insert(timeline.now());
    }
    first
}

fn is_failing(session: &Session) -> bool {
    session.world().swarms().iter().any(|swarm| session.verdicts(swarm)[0].tone >= Tone::Warning)
}

/// When the first task runs with other data than before.
fn data_loss(copy: &Session, focus: &Focus) -> Option<Time> {
    if !focus.asks_about(Aspect::Data) {
        return None;
    }
    let openings = copy.world().env.databases.changes.values().map(|history| history.latest.at);
    Some(openings.filter(|time| focus.covers(*time)).min()? + REPORT_TIME)
}
