//! Restores a student's work from a recording, even if the model or the lesson has changed since.
//!
//! The cluster, images, prelude and faults in the file are never trusted. If they equal the lesson's and the events still
//! match, the file replays exactly. Otherwise only the student's inputs are replayed, on the lesson's own setup. Points
//! come only from checks that pass. A file that claims an earlier model gets that model's rules, so the grader names them.

use super::grade::Outcome;
use super::incident::{Request, damage_depends_on_flags};
use super::{Claim, Entry, Flow, Follower, Guide, Lesson, Phase, Sources, parse_lesson};
use crate::engine::Duration;
use crate::engine::limits::MAX_GRADED_EVENTS;
use crate::i18n::{Locale, Text, t};
use crate::session::Directive;
use crate::session::{
    self, Input, MODEL, Observed, Pacer, Recording, Session, TerminalId, Timeline, is_read_only_line,
};
use crate::swarm::rules::Rules;
use crate::swarm::store::State;
use std::sync::Arc;

/// How often a query is repeated while a step waits for a slower model.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// Returns a revision of a lesson: the current one, or one archived as `revisions/N.toml` in the lesson's folder.
pub fn revision(entry: &Entry, sources: &Sources, number: u32) -> Option<Arc<Lesson>> {
    if let Some(current) = entry.lesson.as_ref().filter(|lesson| lesson.revision == number) {
        return Some(current.clone());
    }
    let folder = &entry.folder;
    let path = format!("{folder}/revisions/{number}.toml");
    let mut lesson = parse_lesson(&path, sources.get(&path)?).ok()?;
    for (on_host, file) in std::mem::take(&mut lesson.start.files) {
        let local = file.name;
        let paths = [format!("{folder}/revisions/{number}/{local}"), format!("{folder}/{local}")];
        let mut found = paths.iter().map(|path| super::course::imported(sources, path, &on_host));
        lesson.start.files.extend(found.find(|files| !files.is_empty())?);
    }
    (lesson.id == entry.id && lesson.revision == number).then(|| Arc::new(lesson))
}

/// A lesson recording after replay on the current model.
#[derive(Debug)]
pub struct Restored {
    /// The session at the end. Its own recording replays exactly.
    pub session: Session,
    /// The student's progress at the end.
    pub flow: Flow,
    pub(super) remarks: Vec<Text>,
    /// Its inputs and events are those of the recording.
    pub(super) is_exact: bool,
}

/// The state of an exact replay that has got through some or all of a recording.
pub(super) type Progress = (Session, Follower);

/// Whether a recording ends in a step that its own model may have completed with another answer of `why`.
fn may_need_other_why(recording: &Recording, flow: &Flow) -> bool {
    !Rules::of_model(&recording.model).why_has_one_answer
        && flow.phase() == Phase::Task
        && flow.evaluator().is_some_and(|evaluator| evaluator.missed_why)
}

/// Whether the recording's own model has read `release` differently, which no event shows.
fn needs_earlier_releases(recording: &Recording, session: &Session) -> bool {
    !Rules::of_model(&recording.model).scaling_keeps_failed_release
        && session.world().last_committed().is_some_and(State::has_scaled_failed_release)
}

/// Whether the recording's own model may have found other damage in an incident, which no event shows either.
fn needs_earlier_damage(recording: &Recording, start: &Session, session: &Session) -> bool {
    !Rules::of_model(&recording.model).damage_follows_flags
        && Request::of(recording).is_some()
        && damage_depends_on_flags(start, session)
}

impl Restored {
    /// Replays a recording of `lesson`.
    ///
    /// # Errors
    /// [`Outcome::Refused`] if the file was edited, [`Outcome::Unknown`] if it cannot be replayed.
    pub fn replay(recording: &Recording, lesson: &Arc<Lesson>) -> Result<Self, Outcome> {
        Self::replay_within(recording, lesson, MAX_GRADED_EVENTS, None)
    }

    /// Like [`Self::replay`], however long the recording is. A student must be able to reopen it in order to shorten it.
    pub(super) fn replay_whole(
        recording: &Recording,
        lesson: &Arc<Lesson>,
        from: Option<Progress>,
    ) -> Result<Self, Outcome> {
        Self::replay_within(recording, lesson, recording.end.event.saturating_add(MAX_GRADED_EVENTS), from)
    }

    fn replay_within(
        recording: &Recording,
        lesson: &Arc<Lesson>,
        max_events: u64,
        from: Option<Progress>,
    ) -> Result<Self, Outcome> {
        let found = Claim::find(recording.inputs.iter().map(|entry| &entry.input));
        let (start_index, claim) = found
            .filter(|(_, claim)| claim.id == lesson.id)
            .ok_or_else(|| Outcome::Unknown(format!("not a recording of lesson `{}`", lesson.id)))?;
        if recording.end.event > max_events {
            return Err(Outcome::Unknown(format!("the recording exceeds the limit of {max_events} events")));
        }
        let (timeline, guide) = open_setup(recording, start_index, lesson).map_err(Outcome::Unknown)?;
        let setup = timeline.recording();
        // Another model may reach the same setup at other times, or after another number of events.
        let same_commands = has_setup(recording, start_index, &setup);
        let same_setup = same_commands && recording.inputs.starts_with(&setup.inputs);
        let same_model = recording.model == MODEL;

        let mut remarks = Vec::new();
        if !same_model {
            remarks.push(t!(replay_other_model, recorded = recording.model, current = MODEL));
        }
        if recording.fingerprint.is_none() {
            remarks.push(t!(replay_no_fingerprint));
        }
        if claim.revision != lesson.revision {
            remarks.push(t!(replay_other_revision, recorded = claim.revision, current = lesson.revision));
        }
        if same_setup || same_model {
            let start = || (Session::new(&recording.start), Follower::new(lesson.clone(), start_index));
            match replay_exactly(recording, from.unwrap_or_else(start)) {
                // The events are the same, but that model may have judged them by other rules.
                Ok((_, Some(flow))) if !same_model && (flow.missed_step || flow.phase() == Phase::Broken) => {}
                Ok((_, Some(flow))) if may_need_other_why(recording, &flow) => {}
                Ok((session, Some(_))) if needs_earlier_releases(recording, &session) => {}
                Ok((session, Some(_))) if needs_earlier_damage(recording, timeline.present(), &session) => {}
                Ok((session, Some(flow))) if same_setup && flow.foul.is_none() => {
                    return Ok(Self { session, flow, remarks, is_exact: true });
                }
                Err(error) if same_model => return Err(Outcome::Refused(error.to_string())),
                _ => {}
            }
        }
        remarks.push(if same_commands { t!(replay_not_exact) } else { t!(replay_other_setup) });
        let mut restored = Self { session: timeline.present().clone(), flow: guide.flow, remarks, is_exact: false };
        restored.replay_student(recording, start_index, claim.revision == lesson.revision, max_events)?;
        Ok(restored.with_remark_on_why(recording))
    }

    /// Says so if the last step may have lost its points to a change of `why`.
    fn with_remark_on_why(mut self, recording: &Recording) -> Self {
        if may_need_other_why(recording, &self.flow) {
            self.remarks.extend(self.flow.step().map(|step| t!(replay_why_not_matched, step = step.id)));
        }
        self
    }

    /// Warnings about this replay, one sentence each.
    pub fn remarks(&self, locale: Locale) -> Vec<String> {
        self.remarks.iter().map(|remark| remark.render(locale)).collect()
    }

    /// Replays the inputs after `start_index` by time, with the lesson's faults in place of the recorded ones.
    fn replay_student(
        &mut self,
        recording: &Recording,
        start_index: usize,
        same_revision: bool,
        max_events: u64,
    ) -> Result<(), Outcome> {
        let mut pacer = Pacer::new(max_events);
        pacer.align(&self.session, recording.inputs[start_index].at.at);
        // A note in the recording overrides this one, if the attempt was begun with a still earlier model.
        if Rules::of_model(&recording.model) != Rules::CURRENT {
            let text = Directive::Rules(recording.model.clone()).to_string();
            self.session
                .apply_recorded(&Input::Typed { terminal: self.flow.teacher(), text })
                .map_err(Outcome::Unknown)?;
            self.flow.follow(&self.session);
        }
        let mut last_query = None;
        for entry in &recording.inputs[start_index + 1..] {
            self.check_target(&entry.input)?;
            let mut entry = entry.clone();
            match &mut entry.input {
                Input::Typed { terminal, text } if *terminal == self.flow.teacher() => {
                    let directive = Directive::parse(text);
                    if matches!(directive, Some(Directive::Next(_))) {
                        if !self.finish_step(&mut pacer, &entry, last_query.take()).map_err(Outcome::Unknown)? {
                            return Ok(());
                        }
                    } else if let Some(fault) = self.flow.due_fault() {
                        // The arguments may depend on the run, as in `kill @{raft.leader}`. The verb may not.
                        if !same_revision || fault.split_whitespace().next() == text.split_whitespace().next() {
                            fault.clone_into(text);
                        }
                    } else if !same_revision && directive.is_none() {
                        continue;
                    }
                }
                Input::Typed { text, .. } if !is_read_only_line(text) => last_query = None,
                Input::Typed { text, .. } if !is_navigation(text) => last_query = Some(entry.input.clone()),
                _ => {}
            }
            pacer
                .apply(&mut self.session, &entry, &mut |session| self.flow.follow(session))
                .map_err(Outcome::Unknown)?;
            if let Some(line) = &self.flow.foul {
                return Err(Outcome::Refused(format!("`{}` is not what the lesson runs at this step", line.trim())));
            }
        }
        self.run_to_end(&pacer, recording).map_err(Outcome::Unknown)
    }

    /// Rejects inputs for hosts and terminals that the lesson's setup lacks.
    fn check_target(&self, input: &Input) -> Result<(), Outcome> {
        let is_open = |terminal: &TerminalId| terminal.0 < self.session.terminals().len();
        let exists = match input {
            Input::Open { host, .. } => host.index() < self.session.world().hosts().len(),
            Input::Resize { terminal, .. }
            | Input::Typed { terminal, .. }
            | Input::Interrupt { terminal }
            | Input::LocalFile { terminal, .. } => is_open(terminal),
            Input::Put { .. } => true,
        };
        exists
            .then_some(())
            .ok_or_else(|| Outcome::Refused("an input names a host or terminal that the lesson does not have".into()))
    }

    /// Runs the current step for up to its `within` limit before the input `next` is applied. Returns whether the step
    /// completed.
    fn finish_step(
        &mut self,
        pacer: &mut Pacer,
        next: &session::Entry,
        last_query: Option<Input>,
    ) -> Result<bool, String> {
        let Self { session, flow, remarks, .. } = self;
        pacer.run_to(session, next.at.at, &mut |session| flow.follow(session))?;
        let Some(step) = flow.step().cloned() else { return Ok(true) };
        let deadline = session.world().now() + step.within;
        while flow.phase() == Phase::Task && session.world().now() < deadline {
            pacer.run_while(session, RETRY_INTERVAL, &mut |session| {
                flow.follow(session);
                flow.phase() == Phase::Task
            })?;
            // A query counts only if the rest of the check already holds, so repeat it as the student would have.
            if let Some(query @ Input::Typed { terminal, .. }) = &last_query
                && flow.phase() == Phase::Task
                && session.is_idle(*terminal)
            {
                session.apply_recorded(query)?;
                flow.follow(session);
            }
        }
        pacer.align(session, next.at.at);
        let finished = flow.accepts_next();
        if !finished {
            remarks.push(t!(replay_step_not_reproduced, step = step.id));
        }
        Ok(finished)
    }

    /// Runs to the end of the recording, and on while the last command or its check is still completing.
    fn run_to_end(&mut self, pacer: &Pacer, recording: &Recording) -> Result<(), String> {
        let Self { session, flow, .. } = self;
        pacer.run_to(session, recording.end.at, &mut |session| flow.follow(session))?;
        pacer.run_while(session, flow.step().map_or(Duration::ZERO, |step| step.within), &mut |session| {
            flow.follow(session);
            let busy = session.terminals().iter().any(|terminal| terminal.id != flow.teacher() && !terminal.is_idle());
            let settling = flow.evaluator().is_some_and(|evaluator| evaluator.lasts_until().is_some());
            flow.phase() == Phase::Task && (busy || settling)
        })
    }
}

/// Sets up a lesson for the replay of a recording. Bad links, registries, clocks and disks in its setup behave as they
/// did when the attempt began.
fn open_setup(recording: &Recording, start_index: usize, lesson: &Arc<Lesson>) -> Result<(Timeline, Guide), String> {
    let inputs = &recording.inputs[..start_index];
    // The student's terminal is the last one opened before the lesson begins.
    let width = inputs.iter().rev().find_map(|entry| match entry.input {
        Input::Open { width, .. } => Some(width),
        _ => None,
    });
    let seed = Some(recording.start.seed.0);
    let opened = Guide::open(lesson, seed, width.flatten());
    let model = inputs.iter().find_map(|entry| selected_model(&entry.input)).unwrap_or_else(|| recording.model.clone());
    let rules = Rules::of_model(&model);
    let world = opened.as_ref().ok().map(|(lab, _)| lab.present().world());
    let needs_earlier_links = !rules.links_follow_tcp && world.is_none_or(|world| world.env.net.depends_on_model());
    let needs_earlier_pulls = !rules.pulls_follow_docker && world.is_none_or(|world| world.differs_from_model_1_11());
    if !needs_earlier_links && !needs_earlier_pulls {
        return opened;
    }
    Guide::open_in_model(lesson, seed, width.flatten(), Some(&model))
}

/// The model whose rules an input selects.
fn selected_model(input: &Input) -> Option<String> {
    let Directive::Rules(model) = Directive::of(input)? else { return None };
    Some(model)
}

/// Whether a line only waits or changes the host.
fn is_navigation(line: &str) -> bool {
    line.split([';', '\n'])
        .all(|command| matches!(command.split_whitespace().next(), None | Some("wait" | "sleep" | "on")))
}

/// Whether the recording starts with the cluster and the inputs of `setup`, whatever their times.
fn has_setup(recording: &Recording, start_index: usize, setup: &Recording) -> bool {
    let [recorded, expected] = [&recording.inputs[..=start_index], &setup.inputs[..]]
        .map(|entries| entries.iter().map(|entry| &entry.input).filter(|input| selected_model(input).is_none()));
    recorded.eq(expected) && Recording { start: recording.start.clone(), ..setup.clone() }.to_text() == setup.to_text()
}

fn replay_exactly(
    recording: &Recording,
    (session, mut follower): Progress,
) -> Result<(Session, Option<Flow>), session::ReplayError> {
    // A replay that has stopped before an input has not shown the follower the end of that pause.
    follower.follow(&session);
    let session = session.replay_rest(recording, Observed::StepsAndPauses, &mut |session| {
        session.discard_output();
        follower.follow(session);
    })?;
    // Time may have passed since the last event.
    follower.follow(&session);
    Ok((session, follower.flow))
}
