//! Time travel: a session with its history, for seeking, undo and forking.
//!
//! Past states are rebuilt from checkpoints by deterministic replay, and are read-only. An abandoned future is kept as
//! a branch. A timeline does no I/O; [`EnterOutcome`] tells the front end what to do. See
//! docs/internals/architecture.md §3.

mod aside;
mod branch;
mod branch_limit;
mod editing;
mod excerpt;
mod journal;
mod resume;
mod travel;
mod undo;
pub(super) mod writes;

pub use branch::Branch;
pub use editing::EditorNotice;
pub use journal::JournalItem;

use super::replay::{Observed, Script};
use super::shell::{LabCommand, ShellError, lab_command, parse_script};
use super::typing::read_only::may_run_in_past;
use super::{Export, HostFiles, Marker, Recording, ReplayError, Session, Sides, Stop, Terminal, TerminalId};
use crate::engine::{Checkpoints, Duration, Time};
use crate::i18n::{Locale, Text, t};
use crate::net::HostId;
use crate::shell::syntax::List;
use std::sync::Arc;

/// The base number of events between checkpoints. [`CHECKPOINT_SPACING_PER_HOST`] is added for each host.
///
/// A checkpoint was measured to cost as much as 400 events plus 20 to 30 per host, mostly in copy-on-write afterwards.
/// This spacing keeps the overhead below 5 %.
pub const CHECKPOINT_SPACING: u64 = 8_000;
/// Additional events between checkpoints for each host. See [`CHECKPOINT_SPACING`].
pub const CHECKPOINT_SPACING_PER_HOST: u64 = 600;

/// The name of the present in `seek`.
pub(super) const NOW: &str = "now";

/// Spacing of the extra snapshots taken close to a seek target, which make the next step back fast.
const SNAPSHOT_SPACING: u64 = 512;

/// The memory budget for the checkpoints and the trace, in bytes. That for [branches](branch) comes on top.
const CHECKPOINT_BUDGET: usize = 160 << 20;

/// A session with its history and branches.
///
/// The optional sessions are boxed, because an unoptimised build reserves stack space for every move of a timeline.
#[derive(Clone, Debug)]
pub struct Timeline {
    /// The present.
    head: Session,
    /// The past state being viewed, if any.
    view: Option<Box<Session>>,
    /// See [`Self::past_shell`].
    past_shell: Option<Terminal>,
    checkpoints: Checkpoints<Session>,
    spacing: u64,
    /// The position at which the next checkpoint is due.
    next_checkpoint: u64,
    /// The latest snapshot taken close to a seek target.
    nearby_snapshot: Option<Box<Session>>,
    /// When the present left an earlier history, if it did.
    forked_at: Option<Time>,
    branches: Vec<Branch>,
    /// The language of displayed output.
    locale: Locale,
    /// Whether `help` lists the lesson commands first.
    in_lesson: bool,
    /// It is played for viewers who cannot travel in time, so nothing marks the past.
    pub(crate) looks_live: bool,
    /// See [`Self::enable_editor`].
    has_editor: bool,
    /// See [`Self::suggest_put`].
    is_real_file: fn(&str) -> bool,
    /// Branches share its entries.
    journal: Vec<Arc<journal::Entry>>,
    excerpt: Option<Arc<excerpt::Excerpt>>,
}

/// The result of a fork.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForkOutcome {
    /// The name of the branch that holds the previous future.
    pub kept: String,
    /// The first line of the command that the fork interrupted, if any.
    pub given_up: Option<String>,
}

/// The result of entering a line at the prompt.
#[derive(Debug)]
pub enum EnterOutcome {
    /// The line has started running. Run until the terminal is back at its prompt.
    Begun,
    /// The line was a timeline command and has completed with this message.
    Output(String),
    /// The line is read-only and the past is being viewed, so it runs in a temporary copy of the session. Run the copy
    /// until its terminal is back at its prompt, show the output, and call [`Timeline::finish_aside`].
    Aside {
        /// The temporary copy.
        session: Box<Session>,
        /// The terminal in the copy.
        terminal: TerminalId,
    },
    /// Confirmation is needed, because the line would change the past. If the user agrees to fork, call
    /// [`Timeline::fork_at`] and enter the line again.
    NeedsFork,
}

/// An error from entering a line or seeking.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TravelError {
    /// The line has a syntax error.
    #[error(transparent)]
    Shell(#[from] ShellError),
    /// There is no input to undo.
    #[error("{}", self.text())]
    NothingToUndo,
    /// The operation is not allowed while viewing the past.
    #[error("{}", self.text())]
    Past(Time),
    /// `wait` was used while viewing the past.
    #[error("{}", self.text())]
    Waits {
        /// The time being viewed.
        at: Time,
        /// The `seek` command to use instead.
        hint: String,
    },
    /// The target time is in the future.
    #[error("{}", self.text())]
    Future {
        /// The requested time.
        to: Time,
        /// The time of the present.
        present: Time,
    },
    /// No mark or branch has this name.
    #[error("{}", self.text())]
    NoMark {
        /// The requested name.
        name: String,
        /// A suggestion, such as a similar name.
        hint: String,
    },
    /// Replay diverged, which indicates a bug in the model.
    #[error(transparent)]
    Replay(#[from] ReplayError),
}

impl TravelError {
    /// The error message in the given language.
    pub fn render(&self, locale: Locale) -> String {
        self.text().render(locale)
    }

    fn text(&self) -> Text {
        match self {
            Self::Shell(error) => error.to_string().into(),
            Self::Replay(error) => error.to_string().into(),
            Self::NothingToUndo => t!(travel_nothing_to_undo),
            Self::Past(at) => t!(travel_read_only, at),
            Self::Waits { at, hint } => t!(travel_wait_in_past, at, hint),
            Self::Future { to, present } => t!(travel_future, to, present),
            Self::NoMark { name, hint } => t!(travel_no_mark, name, hint),
        }
    }
}

impl Timeline {
    /// Creates a timeline whose history starts at the current state of `session`.
    pub fn new(session: Session) -> Self {
        let hosts = session.world().hosts().len() as u64;
        let spacing = CHECKPOINT_SPACING + CHECKPOINT_SPACING_PER_HOST * hosts;
        let mut checkpoints = Checkpoints::<Session>::new(CHECKPOINT_BUDGET, spacing)
            .charging(|earlier, later| earlier.world.bytes_dropped_by(&later.world));
        checkpoints.offer(&session);
        let due = session.position() + spacing;
        Self {
            locale: session.locale,
            in_lesson: false,
            looks_live: false,
            has_editor: false,
            is_real_file: |_| false,
            head: session,
            view: None,
            past_shell: None,
            checkpoints,
            spacing,
            next_checkpoint: due,
            nearby_snapshot: None,
            branches: Vec::new(),
            forked_at: None,
            journal: Vec::new(),
            excerpt: None,
        }
    }

    /// Builds a timeline by replaying a recording. Also returns a warning if the model has changed since it was
    /// recorded.
    ///
    /// # Errors
    ///
    /// Fails if the replay diverges from the recording.
    pub fn replay(recording: &Recording) -> Result<(Self, Option<String>), ReplayError> {
        Self::replay_and(recording, |_| {})
    }

    /// Like [`Self::replay`], and calls `each` after every event and input.
    ///
    /// # Errors
    ///
    /// Fails if the replay diverges from the recording.
    pub fn replay_and(
        recording: &Recording,
        each: impl FnMut(&Session),
    ) -> Result<(Self, Option<String>), ReplayError> {
        Self::replay_observing(recording, Observed::Steps, each)
    }

    pub(crate) fn replay_observing(
        recording: &Recording,
        observed: Observed,
        mut each: impl FnMut(&Session),
    ) -> Result<(Self, Option<String>), ReplayError> {
        let mut timeline = Self::new(Session::new(&recording.start));
        let (mut inputs, mut terminal_states) = (0, Vec::new());
        let replayed = Session::replay_observing(recording, observed, |session| {
            each(session);
            timeline.record_replay_step(session, &mut inputs, &mut terminal_states);
            if session.position() >= timeline.next_checkpoint {
                timeline.checkpoints.offer(session);
                timeline.next_checkpoint = session.position() + timeline.spacing;
            }
        })?;
        timeline.head = replayed.session;
        Ok((timeline, replayed.warning))
    }

    /// The session being viewed: the present or a past state.
    pub fn session(&self) -> &Session {
        self.view.as_deref().unwrap_or(&self.head)
    }

    /// The session at the present.
    pub fn present(&self) -> &Session {
        &self.head
    }

    /// Returns the session being viewed, and the host that terminal `id` is on in it.
    pub fn looked_at(&self, id: TerminalId) -> (&Session, HostId) {
        let session = self.session();
        // A new login is on the terminal's current host.
        let terminal = self.past_shell(id).or(self.prompt_source(id)).unwrap_or_else(|| self.head.terminal(id));
        (session, session.host_or_first(if self.is_past() { terminal.prompt_host() } else { terminal.host }))
    }

    /// Whether a past state is being viewed.
    pub fn is_past(&self) -> bool {
        self.view.is_some()
    }

    /// The virtual time being viewed.
    pub fn now(&self) -> Time {
        self.session().world().now()
    }

    /// Returns a recording that reproduces the present.
    pub fn recording(&self) -> Recording {
        self.head.recording()
    }

    /// The sides of the comparison of policies, which all branches share.
    pub(crate) fn sides(&self) -> &Sides {
        &self.head.experiment_setup().sides
    }

    pub(crate) fn set_sides(&mut self, sides: Sides) {
        self.head.set_sides(sides);
    }

    /// When the present left an earlier history. `None` for the one that was started or opened.
    pub(crate) fn forked_at(&self) -> Option<Time> {
        self.forked_at
    }

    /// The branches, oldest first.
    pub fn branches(&self) -> &[Branch] {
        &self.branches
    }

    /// Opens a terminal, in the present.
    pub fn open(&mut self, host: HostId, width: Option<u16>) -> TerminalId {
        self.head.open(host, width)
    }

    /// Puts a file on the disk of every host, in the present.
    pub fn put_file(&mut self, path: &str, content: &[u8]) {
        self.head.put_file(path, content);
    }

    /// Supplies the real file or input line that a terminal is waiting for.
    pub fn supply_input(&mut self, id: TerminalId, content: Result<Arc<[u8]>, String>) {
        if let (true, Ok(line)) = (journal::echoes(&self.head, id), &content) {
            self.record_echo(id, line, self.head.position());
        }
        self.head.supply_input(id, content);
    }

    /// Takes the paths to which the recording should be saved.
    pub fn take_saves(&mut self) -> Vec<String> {
        self.head.take_saves()
    }

    /// See [`Session::take_exports`].
    pub(crate) fn take_exports(&mut self) -> Vec<Export> {
        self.head.take_exports()
    }

    /// Writes files to their hosts, in the present.
    pub(crate) fn write_files(&mut self, files: &HostFiles) {
        self.head.write_files(files);
    }

    /// See [`Session::share_folder`].
    #[cfg(feature = "native")]
    pub(crate) fn share_folder(&mut self, local: &str, path: &str, packed: &[u8]) -> Result<Vec<Text>, Text> {
        self.head.share_folder(local, path, packed)
    }

    /// The number of forks so far, including those of `undo` and of restarted steps.
    pub(crate) fn fork_count(&self) -> usize {
        self.branches.len()
    }

    /// Changes a terminal's width, in the present.
    pub fn resize(&mut self, id: TerminalId, width: Option<u16>) {
        self.head.resize(id, width);
    }

    /// Denies the next line entered at this terminal access to real files.
    pub(crate) fn distrust_next_line(&mut self, id: TerminalId) {
        self.head.distrust_next_line(id);
    }

    /// Sends Ctrl-C to a terminal, in the present.
    pub fn interrupt(&mut self, id: TerminalId) {
        self.head.interrupt(id);
    }

    /// Enters lines at a terminal's prompt.
    ///
    /// # Errors
    ///
    /// Fails on a syntax error or an invalid timeline command, leaving the timeline unchanged.
    pub fn enter(&mut self, id: TerminalId, text: &str) -> Result<EnterOutcome, TravelError> {
        let list = parse_script(text).map_err(ShellError::from)?;
        if !self.is_read_only() {
            self.past_shell = None;
        }
        // A restricted session refuses these commands like any other.
        if let Some(verb) = travel_verb(&list).filter(|_| !self.is_restricted()) {
            return self.travel(id, &verb).map(|text| EnterOutcome::Output(text.line().render(self.locale)));
        }
        self.prepare_why(&list);
        if !self.is_read_only() {
            let prompt = self.prompt(id);
            self.head.editing.available = self.has_editor;
            if self.head.should_require_settings(id, text) {
                self.head.submit(id, &Marker::SettingsRequired.append_to(text));
            } else {
                self.head.submit(id, text);
            }
            self.record_input(id, prompt, text);
            return Ok(EnterOutcome::Begun);
        }
        let view = self.session();
        if !may_run_in_past(&list) {
            let may_fork = self.fork_refusal().is_none();
            return if may_fork { Ok(EnterOutcome::NeedsFork) } else { Err(TravelError::Past(view.world().now())) };
        }
        match only_verb(&list) {
            Some(LabCommand::Wait(duration)) => {
                let hint = format!("`seek {}`", view.world().now() + duration - Time::ZERO);
                return Err(TravelError::Waits { at: view.world().now(), hint });
            }
            Some(LabCommand::WaitUntil { .. }) => {
                return Err(TravelError::Waits { at: view.world().now(), hint: "`seek TIME`".into() });
            }
            _ => {}
        }
        let (mut session, terminal) = self.start_aside(id);
        session.submit(terminal, text);
        Ok(EnterOutcome::Aside { session, terminal })
    }

    /// Starts a `cat` in a temporary copy, so that its terminal need not be free. `None` for any other line.
    pub(crate) fn read_aside(&self, id: TerminalId, text: &str) -> Option<(Box<Session>, TerminalId)> {
        let list = parse_script(text).ok()?;
        let only_prints = list.commands().iter().all(|command| command.name() == Some("cat"));
        if self.is_restricted() || !only_prints || !may_run_in_past(&list) {
            return None;
        }
        let (mut session, terminal) = self.start_aside(id);
        session.submit(terminal, text);
        Some((session, terminal))
    }

    /// Gives the viewed session a checkpoint from just before the event that a `why` command explains, to shorten its
    /// replay.
    fn prepare_why(&mut self, list: &List) {
        let Some(subject_time) = self.session().replay_start_for(list) else { return };
        let before = subject_time - Duration::from_nanos(1);
        let Some(past) = self.checkpoints.nearest_time(before) else { return };
        self.view.as_deref_mut().unwrap_or(&mut self.head).keep_replay_base(past);
    }

    /// Runs until `until`. While the past is being viewed, replays the recorded history instead.
    pub fn run(&mut self, until: Time) -> Stop {
        self.run_and(until, |_| true)
    }

    /// Like [`Self::run`]. Calls `each` after every event in the present, and stops early if it returns false.
    pub fn run_and(&mut self, until: Time, mut each: impl FnMut(&Session) -> bool) -> Stop {
        if self.view.is_some() {
            return match self.play(until.max(self.now())) {
                Ok(()) => Stop::Reached,
                Err(error) => Stop::Broken(error.to_string()),
            };
        }
        if self.excerpt.is_some() {
            return Stop::Reached;
        }
        let (checkpoints, due, spacing) = (&mut self.checkpoints, &mut self.next_checkpoint, self.spacing);
        self.head.run(until, |session| {
            if session.position() >= *due {
                checkpoints.offer(session);
                *due = session.position() + spacing;
            }
            each(session)
        })
    }

    /// Runs the present until a terminal is back at its prompt or the front end must act, but no later than `until`.
    pub fn run_terminal(&mut self, id: TerminalId, until: Time) -> Stop {
        self.run_terminal_and(id, until, |_| {})
    }

    /// Like [`Self::run_terminal`], and calls `each` after every event.
    pub fn run_terminal_and(&mut self, id: TerminalId, until: Time, mut each: impl FnMut(&Session)) -> Stop {
        let (checkpoints, due, spacing) = (&mut self.checkpoints, &mut self.next_checkpoint, self.spacing);
        self.head.run_terminal_and(id, until, |session| {
            each(session);
            if session.position() >= *due {
                checkpoints.offer(session);
                *due = session.position() + spacing;
            }
        })
    }

    /// The number of checkpoints.
    #[cfg(feature = "internals")]
    pub fn checkpoints(&self) -> usize {
        self.checkpoints.len()
    }

    /// The inputs that lead from the start to the present.
    fn script(&self) -> Script {
        Script { inputs: self.head.inputs.clone(), end: self.head.moment() }
    }
}

fn checkpoint_if_due(checkpoints: &mut Checkpoints<Session>, session: &Session) {
    if checkpoints.due(session.position()) {
        checkpoints.offer(session);
    }
}

/// Returns the command if the line is a single `undo`, `fork` or `seek`.
fn travel_verb(list: &List) -> Option<LabCommand> {
    only_verb(list).filter(|verb| matches!(verb, LabCommand::Undo | LabCommand::Fork | LabCommand::Seek { .. }))
}

/// Returns the lab command that makes up the line, if any.
fn only_verb(list: &List) -> Option<LabCommand> {
    let [chain] = list.items.as_slice() else { return None };
    let [pipeline] = chain.pipelines.as_slice() else { return None };
    lab_command(pipeline.commands.first()?)
}
