//! Replays inputs by their times, for recordings whose event numbers no longer match the model.
//!
//! A command may take longer than it did. The next input then waits for it, as the user would have, and all later inputs
//! shift by the same delay. Ids and tokens stay valid because they derive from the seed and from names, not from timing.

use super::ReplayError;
use super::earlier_model::EarlierModel;
use super::versions::Versions;
use crate::engine::{Duration, Time};
use crate::session::{Entry, Input, Recording, Session, Stop};
use crate::swarm::rules::{Model, Rules};
use crate::swarm::world::World;

/// Maximum time that an input waits for the previous command to finish.
pub(super) const MAX_WAIT: Duration = Duration::from_minutes(2);

/// Maps recorded times to the times of a replay.
pub(crate) struct Pacer {
    delay: Duration,
    max_events: u64,
}

impl Pacer {
    pub(crate) fn new(max_events: u64) -> Self {
        Self { delay: Duration::ZERO, max_events }
    }

    /// Maps the time `recorded` to the session's current time.
    pub(crate) fn align(&mut self, session: &Session, recorded: Time) {
        self.delay = session.world().now() - recorded;
    }

    /// Runs for `span`, or until `proceed` returns false. `proceed` is called before the run, after every event, and
    /// after the run.
    pub(crate) fn run_while(
        &self,
        session: &mut Session,
        span: Duration,
        proceed: &mut dyn FnMut(&Session) -> bool,
    ) -> Result<(), String> {
        if !proceed(session) {
            return Ok(());
        }
        let until = session.world().now() + span.max(Duration::ZERO);
        let stop = session.run(until, |session| {
            let proceeds = session.moment().event <= self.max_events && proceed(session);
            session.discard_output();
            proceeds
        });
        proceed(session);
        match stop {
            Stop::Broken(problem) => Err(problem),
            _ if session.moment().event > self.max_events => {
                Err(format!("the replay exceeds the limit of {} events", self.max_events))
            }
            _ => Ok(()),
        }
    }

    /// Runs until the replay time that corresponds to `recorded`.
    pub(crate) fn run_to(
        &self,
        session: &mut Session,
        recorded: Time,
        each: &mut dyn FnMut(&Session),
    ) -> Result<(), String> {
        let span = recorded + self.delay - session.world().now();
        self.run_while(session, span, &mut |session| {
            each(session);
            true
        })
    }

    /// Applies an input once it is due and its terminal is ready.
    pub(crate) fn apply(
        &mut self,
        session: &mut Session,
        entry: &Entry,
        each: &mut dyn FnMut(&Session),
    ) -> Result<(), String> {
        self.wait_for(session, entry, each)?;
        session.apply_recorded(&entry.input)?;
        each(session);
        Ok(())
    }

    fn wait_for(&mut self, session: &mut Session, entry: &Entry, each: &mut dyn FnMut(&Session)) -> Result<(), String> {
        self.run_to(session, entry.at.at, each)?;
        if let Input::Typed { terminal, .. } | Input::LocalFile { terminal, .. } = entry.input {
            self.run_while(session, MAX_WAIT, &mut |session| {
                each(session);
                let needs_input = session.file_requests().iter().any(|request| request.terminal == terminal)
                    || session.edited_file(terminal).is_some();
                // A lesson's `load` runs in the background while the lesson records its notes.
                !(session.is_idle(terminal) || needs_input || session.is_loading(terminal))
            })?;
        }
        self.align(session, entry.at.at);
        Ok(())
    }
}

/// Replays a whole recording by its times.
///
/// A command that succeeded with a bad link, disk, registry or clock of an earlier model may fail with today's, and
/// its work would be lost. Such a recording therefore keeps the earlier ones until the user types again.
pub(super) fn replay(recording: &Recording) -> Result<Session, ReplayError> {
    let replayed = replay_inputs(recording);
    let rules = Rules::of_model(&recording.model);
    let world = replayed.as_ref().ok().map(Session::world);
    let needs_earlier_faults = !rules.raft_log_is_preallocated && world.is_none_or(World::differs_from_model_1_10);
    let needs_earlier_pulls = !rules.pulls_follow_docker && world.is_none_or(World::differs_from_model_1_11);
    if !needs_earlier_faults && !needs_earlier_pulls {
        return replayed;
    }
    let kept = if needs_earlier_faults { EarlierModel::Faults } else { EarlierModel::Without(Model::V1_12) };
    let needs_earlier_links = !rules.links_follow_tcp && world.is_none_or(|world| world.env.net.depends_on_model());
    replay_inputs(&kept.mark(recording, needs_earlier_links))
}

fn replay_inputs(recording: &Recording) -> Result<Session, ReplayError> {
    let (mut session, mut pacer) = (Session::new(&recording.start), Pacer::new(u64::MAX));
    let mut versions = Versions::default();
    for (index, entry) in recording.inputs.iter().enumerate() {
        let failed = |problem| ReplayError::Input { number: index + 1, at: entry.at.at, problem };
        pacer.wait_for(&mut session, entry, &mut |session| versions.observe(session)).map_err(failed)?;
        let translated = versions.translate(&session, entry, &recording.inputs[index + 1..]);
        session.apply_recorded(translated.as_ref().unwrap_or(&entry.input)).map_err(failed)?;
    }
    pacer.run_to(&mut session, recording.end.at, &mut |_| {}).map_err(ReplayError::End)?;
    Ok(session)
}
