//! Keeps one window's work saved. It writes after each input, so a killed process loses at most that input.

use super::decision::Change;
use super::history::{command, has_too_many_events, is_work};
use super::record_file::{Archive, Holds, RecordFile};
use super::report::with_trials;
use super::slot::Slot;
use super::{FORMAT, Files, Group, Position, Store, Summary};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::lesson::grade::{Length, Score};
use crate::lesson::progress::Progress;
use crate::lesson::{LessonPresenter, Owner, Phase, Points};
use crate::session::{Entry, Input, Recording, Session, Sides, TerminalId, Timeline};
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

/// Real milliseconds after which a failed save is tried again, or a running command's progress is saved.
const REPEAT_MILLISECONDS: u64 = 2_000;

/// Virtual time that a command gets to end after each Ctrl-C.
const INTERRUPT_TIMEOUT: Duration = Duration::from_secs(15);

/// Maximum number of times that Ctrl-C is pressed. Nested shells and queued lines need one each.
const MAX_INTERRUPTS: usize = 20;

/// The state of a session at one save.
#[derive(Clone)]
pub(super) struct Version {
    pub recording: Recording,
    pub text: Rc<str>,
    /// Set for an attempt.
    pub score: Option<Score>,
    /// Known only for a window's own work, because a recording does not tell what its commands cost.
    pub length: Length,
}

impl Version {
    pub fn of(entry: super::Entry) -> Option<Self> {
        Some(Self::stored(entry.recording()?, &entry.text, entry.summary.score))
    }

    pub fn stored(recording: Recording, text: &str, score: Option<Score>) -> Self {
        Self { recording, text: text.into(), score, length: Length::default() }
    }

    pub fn is_too_long(&self) -> bool {
        self.length == Length::Excessive || has_too_many_events(&self.recording)
    }

    /// Whether a window's present is an attempt rather than a lab.
    pub fn is_attempt(&self) -> bool {
        self.score.is_some()
    }
}

/// How far a window has got. It never returns to one of the first two stages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Stage {
    /// A new lab or lesson in which nothing has been done.
    #[default]
    New,
    /// Stored work to which nothing has been added.
    Reopened,
    /// The last save failed, or what was opened has yet to be written.
    Pending,
    /// The last save succeeded.
    Saved,
}

/// Changes whenever there may be something to save: an input, a mark, the end of a command, or a completed step.
#[derive(PartialEq)]
struct Activity {
    /// All of them, because a branch may have as many inputs and the same last one.
    inputs: Arc<Vec<Entry>>,
    marks: usize,
    sides: Sides,
    busy: usize,
    phase: Option<Phase>,
}

/// Changes only with the user's work. A window that is only watched or closed displaces nothing.
#[derive(PartialEq)]
struct Work {
    inputs: Vec<Entry>,
    marks: usize,
    sides: Sides,
    score: Option<Score>,
}

/// Something that the user is told once.
#[derive(Debug, PartialEq)]
pub(crate) enum Notice {
    /// Another window has changed the same work, so this one is saved separately.
    OtherWindow,
    Message(Text),
}

impl Notice {
    pub(crate) fn text(self) -> Text {
        match self {
            Self::OtherWindow => t!(store_other_window),
            Self::Message(text) => text,
        }
    }
}

/// Saves a session to the store, to the file of `--record`, to both, or nowhere.
#[derive(Default)]
pub(crate) struct Autosave {
    pub(super) store: Option<Store>,
    pub(super) slot: Option<Slot>,
    pub(super) file: Option<RecordFile>,
    /// Known once the attempt has been [reopened](Self::reopen).
    pub(super) owner: Owner,
    /// The scoring rules of the lesson's course.
    pub points: Points,
    /// The parts of the summary that only the front end knows: a lab's title, the course and the position.
    pub details: Summary,
    activity: Option<Activity>,
    /// The work at the last save, or when the window opened.
    work: Option<Work>,
    pub(super) stage: Stage,
    /// The number of events at the last save.
    events: u64,
    repeat_at: u64,
    /// The length of the attempt when it was last measured.
    length: Length,
    /// The number of completed steps then.
    completed_steps: usize,
    /// The number of inputs and the real second at which the marks of other versions were last read.
    pub(super) marks_read: Option<(usize, u64)>,
    pub(super) store_error: Option<Text>,
    pub(super) file_error: Option<Text>,
    pub(super) progress_error: Option<Text>,
    pub notices: Vec<Notice>,
    /// The student has been told that attempts without an id are practice.
    pub has_announced_practice: bool,
}

impl Autosave {
    /// Also records a lab in a file.
    pub(crate) fn record_to(&mut self, files: Files, path: &Path, archive: Archive) {
        let path = files.absolute(path);
        let when_idle = if files.is_free(&path) { Change::Creation } else { Change::Nothing };
        let mut file = RecordFile::new(files, path, when_idle);
        file.archive = self.store.is_none().then_some(archive);
        self.file = Some(file);
    }

    /// The file of `--record`.
    pub(crate) fn file(&self) -> Option<&Path> {
        self.file.as_ref().map(|file| file.path.as_path())
    }

    /// The name of the entry that holds this window's work, once it has been saved or reopened.
    pub(crate) fn entry_name(&self) -> Option<&str> {
        if self.is_empty() { None } else { self.slot.as_ref().map(|slot| slot.name.as_str()) }
    }

    /// Whether the window holds a new lab or lesson in which nothing has been done.
    pub(crate) fn is_empty(&self) -> bool {
        self.stage == Stage::New
    }

    /// The number of inputs at the last update.
    pub(crate) fn saved_inputs(&self) -> usize {
        self.activity.as_ref().map_or(0, |activity| activity.inputs.len())
    }

    pub(crate) fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.notices)
    }

    /// Makes the next update save, even if nothing has changed.
    pub(crate) fn request_save(&mut self) {
        self.stage = Stage::Pending;
        self.activity = None;
    }

    /// Notes what the front end shows. A lab that is stored already then gets that too, whereas an attempt always
    /// reopens at its end.
    pub(crate) fn move_to(&mut self, position: Position) {
        let has_moved = self.activity.is_some() && position != self.details.position;
        if has_moved && self.stage == Stage::Reopened && !self.is_attempt() {
            self.stage = Stage::Saved;
        }
        self.details.position = position;
    }

    /// Makes the next checkpoint write the file, even if the user has done nothing.
    pub(crate) fn create_file(&mut self) {
        if let Some(file) = &mut self.file {
            file.when_idle = Change::Work;
        }
    }

    /// Prepares a replayed session for input. A command that was running when it was saved would hold the prompt, so it is
    /// interrupted. An attempt gets the marks of its other versions, and a new one says if it is practice.
    pub(crate) fn reopen(&mut self, timeline: &mut Timeline, mut presenter: Option<&mut LessonPresenter>) {
        if let Some((presenter, slot)) = presenter.as_deref_mut().zip(self.slot.as_ref()) {
            presenter.mark_retake(timeline, || slot.backend.entries(None).into_iter().map(|it| it.text).collect());
        }
        if let Some(presenter) = presenter.as_deref_mut() {
            self.owner = presenter.owner();
            self.inherit_marks(timeline, presenter);
            if self.is_attempt() && self.is_empty() && self.owner.graded_id().is_none() && !self.has_announced_practice
            {
                self.has_announced_practice = true;
                let has_id = self.owner != Owner::Anonymous;
                self.notices.push(Notice::Message(if has_id { t!(store_practice) } else { t!(lesson_practice) }));
            }
        }
        self.work = Some(self.work(timeline.present(), presenter.as_deref()));
        let interactive = timeline.present().user_terminal().filter(|terminal| terminal.width.is_some());
        let terminal = presenter.as_ref().map(|presenter| presenter.guide.learner).or(interactive.map(|it| it.id));
        let is_busy = |timeline: &Timeline, id: TerminalId| {
            !timeline.present().is_idle(id) && !timeline.present().terminal(id).exited
        };
        let Some(terminal) = terminal.filter(|id| is_busy(timeline, *id)) else { return };
        let mut typed = timeline.present().inputs().iter().rev().map(|entry| &entry.input);
        let line = typed.find(|input| matches!(input, Input::Typed { terminal: at, .. } if *at == terminal));
        let line = line.and_then(command).unwrap_or_default();
        let was_editing = timeline.present().edited_file(terminal).is_some();
        for round in 0..MAX_INTERRUPTS {
            if !is_busy(timeline, terminal) {
                break;
            }
            // A shell in a container answers Ctrl-C with another prompt.
            if round > 0 && timeline.present().file_requests().iter().any(|want| want.terminal == terminal) {
                timeline.supply_input(terminal, Err("end of input".into()));
            } else {
                timeline.interrupt(terminal);
            }
            let until = timeline.now() + INTERRUPT_TIMEOUT;
            match &mut presenter {
                Some(presenter) => presenter.guide.run_terminal(timeline, terminal, until),
                None => timeline.run_terminal(terminal, until),
            };
        }
        timeline.take_output(terminal);
        self.notices.push(Notice::Message(match was_editing {
            _ if is_busy(timeline, terminal) => t!(store_still_running, line),
            true => t!(store_editor_closed, line),
            false => t!(store_interrupted, line),
        }));
    }

    /// Saves if anything has changed. Call it once before the first input. Returns whether there was new work.
    pub(crate) fn update(&mut self, session: &Session, presenter: Option<&LessonPresenter>) -> bool {
        self.measure_length(session, presenter);
        let busy = session.terminals().iter().filter(|terminal| !terminal.is_idle()).count();
        let activity = Some(Activity {
            inputs: session.shared_inputs(),
            marks: session.marks().len(),
            sides: session.experiment_setup().sides.clone(),
            busy,
            phase: presenter.map(|presenter| presenter.guide.flow.phase()),
        });
        let has_run_on = self.stage == Stage::Saved && busy > 0 && session.moment().event != self.events;
        let is_due = (self.stage == Stage::Pending || has_run_on)
            && self.slot.as_ref().is_some_and(|slot| slot.backend.now() >= self.repeat_at);
        let has_changed = std::mem::replace(&mut self.activity, activity) != self.activity;
        (has_changed || is_due) && self.checkpoint(session, presenter)
    }

    /// Warns when an attempt approaches the grader's limits, when it passes them, and after each step that it
    /// completes beyond them. A restart may not have gone back far enough.
    fn measure_length(&mut self, session: &Session, presenter: Option<&LessonPresenter>) {
        let Some(presenter) = presenter else { return };
        let length = Length::of(session, presenter);
        let completed_steps = presenter.guide.flow.records.iter().filter(|step| step.done.is_some()).count();
        let is_in_vain = length == Length::Excessive && completed_steps > self.completed_steps;
        if (length > self.length || is_in_vain) && self.is_attempt() {
            self.notices.extend(length.warning(presenter).map(Notice::Message));
        }
        self.length = length;
        self.completed_steps = completed_steps;
    }

    fn work(&self, session: &Session, presenter: Option<&LessonPresenter>) -> Work {
        Work {
            inputs: session.inputs().iter().filter(|entry| is_work(&entry.input)).cloned().collect(),
            marks: session.marks().len(),
            sides: session.experiment_setup().sides.clone(),
            score: presenter.map(|presenter| presenter.score(self.points)),
        }
    }

    /// Saves the present, even if only time has passed. Nothing is stored before the user has done any work. Returns
    /// whether there was new work.
    pub(crate) fn checkpoint(&mut self, session: &Session, presenter: Option<&LessonPresenter>) -> bool {
        if self.slot.is_none() && self.file.is_none() && self.store_error.is_none() {
            return false;
        }
        self.measure_length(session, presenter);
        let work = self.work(session, presenter);
        let score = if self.is_attempt() { work.score } else { None };
        let change = match self.stage {
            _ if self.work.as_ref().is_some_and(|saved| *saved != work) => Change::Work,
            Stage::Pending => Change::Work,
            Stage::Saved => Change::Time,
            Stage::New | Stage::Reopened => Change::Nothing,
        };
        self.work = Some(work);
        // A file to hand in may have been deleted or damaged, so it is checked even if nothing has been done.
        let checks_file = self.file.as_ref().is_some_and(|file| score.is_some() || file.when_idle != Change::Nothing);
        if change == Change::Nothing && !checks_file {
            return false;
        }
        let recording = session.recording();
        self.events = recording.end.event;
        let version = Version { text: recording.to_text().into(), recording, score, length: self.length };
        let _lock = self.slot.as_ref().map(|slot| slot.backend.lock());
        // The file comes first: after a kill between the two writes, it is the one that gets graded.
        self.save_file(&version, change);
        if change != Change::Nothing {
            self.save_entry(&version, presenter, change);
            let has_failed = self.file_error.is_some() || (self.slot.is_some() && self.store_error.is_some());
            self.stage = if has_failed { Stage::Pending } else { Stage::Saved };
        }
        change == Change::Work
    }

    pub(crate) fn is_attempt(&self) -> bool {
        self.details.lesson.is_some()
    }

    fn save_file(&mut self, version: &Version, change: Change) {
        let Some(file) = &mut self.file else { return };
        let held = file.holds;
        let old = file.shown();
        let warned = file.warning.clone();
        self.file_error = file.save(version, change, self.store.as_ref()).err();
        if file.shown() != old {
            self.notices.push(Notice::Message(t!(store_other_file, old, new = file.shown())));
        }
        if file.warning != warned {
            self.notices.extend(file.warning.clone().map(Notice::Message));
        }
        if file.holds == Holds::Better
            && held != Holds::Better
            && let Some(Score { points, most, .. }) = file.score()
        {
            let result = with_trials(t!(store_points, points, most), file.score());
            self.notices.push(Notice::Message(match version.length {
                Length::Excessive => t!(grade_file_kept, file = file.shown(), points, most),
                _ => t!(store_keeps_better, file = file.shown(), result),
            }));
        }
    }

    fn save_entry(&mut self, version: &Version, presenter: Option<&LessonPresenter>, change: Change) {
        let score = if version.is_too_long() { None } else { version.score };
        let mut summary = Summary { format: FORMAT, score, ..Summary::of(&version.recording) };
        let is_storable = |path: &&Path| path.to_str().is_some();
        summary.file = self.file().filter(|_| self.is_attempt()).filter(is_storable).map(Path::to_owned);
        summary.course = self.details.course.as_deref().filter(is_storable).map(Path::to_owned);
        summary.forked_at = self.details.forked_at.clone();
        summary.position = self.details.position.clone();
        summary.title = presenter.map_or(&self.details.title, |presenter| &presenter.words().title).clone();
        let flow = presenter.map(|presenter| &presenter.guide.flow);
        if let Some(flow) = flow {
            let mut progress = Progress::default();
            progress.note(flow);
            summary.progress = Some(progress.of(&flow.lesson).0);
        }
        let Some(slot) = &mut self.slot else { return };
        self.store_error = slot.save(version, &summary, change, &mut self.notices).err();
        self.repeat_at = slot.backend.now() + REPEAT_MILLISECONDS;
        let flow = flow.filter(|_| self.owner.practising_id().is_none());
        if let (Some(flow), Group::Attempts(_), None, false) =
            (flow, &slot.group, &self.store_error, slot.is_superseded())
        {
            self.progress_error = slot.backend.save_progress(flow, &summary).err();
        }
    }
}
