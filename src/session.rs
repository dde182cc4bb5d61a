//! A simulated world and its terminals. All user input goes through a [`Session`].
//!
//! A session changes only when time advances or an input, such as a typed line or Ctrl-C, is applied at a virtual time.
//! It is plain data, so a clone is a checkpoint, even in the middle of an attached `service create`. The model itself
//! is in `swarm`. See docs/internals/architecture.md §4.
//!
//! A line passes through `typing`, `shell`, `terminal` and `interpreter`, which hands it to the docker client, `verbs`,
//! `host` or `files`. `recording`, `replay`, `timeline` and `rerun` store and repeat the inputs. `command_log` and
//! `restriction` serve lessons and scenarios.

mod command_log;
mod files;
mod host;
mod interpreter;
mod recording;
mod replay;
pub(crate) mod rerun;
mod restriction;
pub mod shell;
mod terminal;
mod timeline;
mod typing;
mod usage;
mod verbs;

use crate::swarm::world::event::{ClientId, RequestId};
pub use command_log::CompletedCommand;
pub(crate) use command_log::command_pattern::CommandPattern;
pub(crate) use command_log::command_trace::StepCommands;
pub(crate) use command_log::failures::{FailedCommand, Unavailable};
pub(crate) use command_log::{changes, effect};
pub(crate) use files::file_error;
pub(crate) use files::folder;
#[cfg(feature = "native")]
pub use files::path;
pub(crate) use files::reverted::HostFiles;
pub(crate) use files::saves::Export;
#[cfg(feature = "native")]
pub(crate) use files::share::VAGRANT_FOLDER;
pub(crate) use host::power::PROGRAMS as POWER_PROGRAMS;
pub(crate) use host::reboot::REBOOT_OUTAGE;
use interpreter::editor::EDITORS;
pub use interpreter::editor::{EditRequest, FileCheck, MAX_EDIT_BYTES};
pub(crate) use interpreter::host_programs;
pub(crate) use recording::directive::{Directive, Handover, Marker};
#[cfg(feature = "native")]
pub(crate) use recording::experiment::MAX_EMBEDDED_BYTES;
pub(crate) use recording::experiment::{ExperimentSetup, ScenarioRun, ScenarioSource, Sides};
pub use recording::{Entry, Input, MAX_RECORDING_BYTES, MODEL, Mark, Moment, RECORDING_HEAD};
pub use recording::{Recording, RecordingError};
pub(crate) use replay::Observed;
pub use replay::ReplayError;
pub(crate) use replay::pacer::Pacer;
pub(crate) use rerun::undisturbed;
pub(crate) use restriction::lesson_limits;
pub use terminal::Chunk;
pub(crate) use terminal::PreparedLine;
pub use terminal::pace::Pace;
pub use terminal::{Terminal, TerminalId};
pub use timeline::{EditorNotice, EnterOutcome, JournalItem, Timeline, TravelError};
pub use typing::complete::Completions;
pub use typing::history;
pub(crate) use typing::keyboard;
pub(crate) use typing::mistakes;
pub use typing::prompt::{Prompt, localized_greeting};
pub use typing::read_only::{is_known_line, is_read_only_line};
pub(crate) use typing::read_only::{is_read_only_program, lets_time_pass, may_read_trace};
pub(crate) use typing::suggestion::command_words;
pub(crate) use usage::Usage;
pub(crate) use verbs::background::TrafficSwitch;
pub(crate) use verbs::diagnosis::AssessmentCache;
pub(crate) use verbs::growth::AddedNames;
pub use verbs::scheduling;

use crate::docker::TERMINAL;
use crate::engine::{Fingerprint, Replay, Time};
use crate::i18n::Locale;
use crate::net::HostId;
use crate::swarm::world::{ClientEvent, World, WorldConfig};
use std::collections::BTreeMap;
use std::sync::Arc;
use terminal::Process;
use terminal::terminals::Terminals;

/// A world and its terminals.
#[derive(Clone, Debug)]
pub struct Session {
    world: World,
    terminals: Terminals,
    user_terminals: terminal::user_terminal::UserTerminals,
    start: Arc<WorldConfig>,
    inputs: Arc<Vec<Entry>>,
    marks: Arc<Vec<Mark>>,
    /// Up to date only in the present of a timeline, since a replay does not rebuild it.
    experiment_setup: Arc<ExperimentSetup>,
    saves: Vec<files::saves::Save>,
    /// See [`Self::set_headless`].
    is_headless: bool,
    /// A recent checkpoint, from which `why` replays instead of from the start.
    nearby_checkpoint: Option<Arc<Session>>,
    /// The log of finished commands.
    command_log: command_log::CommandLog,
    /// `None` unless [enabled](Self::keep_failures).
    failures: Option<Vec<FailedCommand>>,
    /// The language of displayed output.
    locale: Locale,
    /// Scheduling settings that commands cannot change. Set only in a rerun.
    pinned: rerun::Pinned,
    /// Set only when a scenario runs again without its faults.
    undisturbed: Option<Box<undisturbed::Undisturbed>>,
    /// The earlier scheduling settings under which there were tasks, each with the time at which it ended.
    earlier_policies: Vec<(String, Time)>,
    /// The hosts on which `ufw` has been used.
    firewalls: BTreeMap<HostId, host::firewall::Firewall>,
    /// The hosts that are off for a reboot, each with the timer that ends it.
    reboots: BTreeMap<HostId, ClientId>,
    /// What `why` is about in an excerpt. That continues a scratch copy, so its inputs do not lead to it from the start.
    excerpt_focus: Option<Arc<crate::predicate::Focus>>,
    editing: interpreter::editor::Editing,
    restriction: Option<restriction::Restriction>,
    lesson_limits: lesson_limits::LessonLimits,
    /// The loads in the background, oldest first.
    jobs: Vec<verbs::background::Job>,
    writes: timeline::writes::Writes,
    shared: files::share::SharedFolders,
    imports: files::imports::Imports,
    uploads: Arc<recording::uploads::Uploads>,
    usage: Arc<Usage>,
    /// Whether a recording or a lesson has supplied an input, and may thus have defined scripts, functions or aliases.
    has_foreign_inputs: bool,
    kept: replay::earlier_model::Kept,
    /// Whether this is a copy of the past, which is discarded after one line.
    is_aside: bool,
}

/// Why a run of a session stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stop {
    /// The target time was reached.
    Reached,
    /// Every terminal is at its prompt.
    Idle,
    /// A terminal needs input from the front end: see [`Session::file_requests`].
    NeedsFile,
    /// An invariant was violated or a limit was reached, as the message describes.
    Broken(String),
}

/// A terminal's request for a real file, from `put LOCALFILE as PATH`.
///
/// A session never accesses real files: the front end reads the file and passes it to [`Session::supply_input`]. The path
/// [`TERMINAL`] requests the next line of terminal input instead, for a prompt such as that of `docker swarm unlock`,
/// which is not echoed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileRequest {
    /// The waiting terminal.
    pub terminal: TerminalId,
    /// The real file, as typed.
    pub local: String,
}

impl Session {
    /// Creates a session with a new world.
    pub fn new(config: &WorldConfig) -> Self {
        Self::with_trace(config, true)
    }

    /// Like [`Self::new`], but keeps a trace only if `trace` is set.
    pub(crate) fn with_trace(config: &WorldConfig, trace: bool) -> Self {
        let mut world = World::with_trace(config, trace);
        world.skip_idle_rounds(true);
        Self {
            world,
            terminals: Terminals::default(),
            user_terminals: Default::default(),
            start: Arc::new(config.clone()),
            inputs: Arc::default(),
            marks: Arc::default(),
            experiment_setup: Arc::default(),
            saves: Vec::new(),
            is_headless: false,
            nearby_checkpoint: None,
            command_log: command_log::CommandLog::default(),
            failures: None,
            locale: Locale::ENGLISH,
            pinned: rerun::Pinned::default(),
            undisturbed: None,
            earlier_policies: Vec::new(),
            firewalls: BTreeMap::new(),
            reboots: BTreeMap::new(),
            excerpt_focus: None,
            editing: Default::default(),
            restriction: None,
            lesson_limits: lesson_limits::LessonLimits::default(),
            jobs: Vec::new(),
            writes: timeline::writes::Writes::default(),
            shared: files::share::SharedFolders::default(),
            imports: files::imports::Imports::default(),
            uploads: Arc::default(),
            usage: Arc::default(),
            has_foreign_inputs: false,
            kept: Default::default(),
            is_aside: false,
        }
    }

    /// The simulated world.
    pub fn world(&self) -> &World {
        &self.world
    }

    /// Returns a recording that reproduces this session: its initial configuration, its inputs and its current moment.
    pub fn recording(&self) -> Recording {
        Recording {
            model: MODEL.into(),
            start: self.start.clone(),
            inputs: self.without_unread_uploads(self.imports.redact(&self.inputs)),
            marks: self.marks.clone(),
            end: self.moment(),
            fingerprint: Some(self.world.env.kernel.fingerprint()),
            setup: self.storable_setup(),
        }
    }

    /// The inputs so far. Unlike those of [`Self::recording`], they hold the unread files of imported folders.
    pub fn inputs(&self) -> &[Entry] {
        &self.inputs
    }

    /// The inputs so far, without a copy. Comparing two results costs nothing while the inputs are unchanged.
    pub(crate) fn shared_inputs(&self) -> Arc<Vec<Entry>> {
        self.inputs.clone()
    }

    /// The named moments, in order of creation.
    pub fn marks(&self) -> &[Mark] {
        &self.marks
    }

    /// The current time and event count.
    pub fn moment(&self) -> Moment {
        Moment { at: self.world.now(), event: self.world.env.kernel.handled() }
    }

    /// The number of events handled plus inputs applied. It increases with every step.
    pub fn position(&self) -> u64 {
        self.world.env.kernel.handled() + self.inputs.len() as u64
    }

    /// The fingerprint of everything up to now.
    pub fn fingerprint(&self) -> Fingerprint {
        self.world.env.kernel.fingerprint()
    }

    /// Reseeds all further random draws. For tests only: recordings do not capture it.
    #[cfg(feature = "internals")]
    pub fn redraw(&mut self, seed: u64) {
        self.world.redraw(crate::engine::Seed(seed));
    }

    /// Injects a bug for mutation testing: see [`World::sleep_through_faults`].
    #[cfg(any(test, feature = "mutants"))]
    pub fn sleep_through_faults(&mut self) {
        self.world.sleep_through_faults();
    }

    /// Recordings capture this only if an input caused it.
    pub(crate) fn skip_idle_rounds(&mut self, on: bool) {
        self.world.skip_idle_rounds(on);
    }

    fn record_input(&mut self, input: Input) {
        self.imports.begin_step();
        self.user_terminals.observe(&input, &self.terminals);
        let at = self.moment();
        Arc::make_mut(&mut self.inputs).push(Entry { at, input });
    }

    /// Turns tracing on or off. This does not affect the run.
    pub fn keep_trace(&mut self, on: bool) {
        self.world.env.trace.switch(on);
    }

    /// Puts a file on the disk of every host.
    pub fn put_file(&mut self, path: &str, content: &[u8]) {
        self.record_input(Input::Put { path: path.into(), content: content.into() });
        self.keep_file(None, &self.resolve_path(self.home(), path), content);
    }

    fn host_ids(&self) -> Vec<HostId> {
        self.world.hosts().iter().map(|host| host.id).collect()
    }

    /// A host that was added in another history, or later in this one, gives way to the first.
    fn host_or_first(&self, host: HostId) -> HostId {
        if self.has_host(host) { host } else { HostId(0) }
    }

    fn has_host(&self, host: HostId) -> bool {
        host.index() < self.world.hosts().len()
    }

    /// Whether a terminal of another history is only on hosts that exist in this one.
    fn has_hosts_of(&self, terminal: &Terminal) -> bool {
        self.has_host(terminal.host) && terminal.shell.machines().all(|machine| self.has_host(HostId(machine)))
    }

    /// Opens a terminal on a host. `width` is in columns; with `None`, output is formatted as for a pipe.
    pub fn open(&mut self, host: HostId, width: Option<u16>) -> TerminalId {
        let host = self.host_or_first(host);
        let id = TerminalId(self.terminals.len());
        self.record_input(Input::Open { host, width });
        self.terminals.add(Terminal::new(id, self.login_on(host), width), self.world.env.assumptions.len());
        id
    }

    /// Changes a terminal's width. Running commands keep the old width.
    pub fn resize(&mut self, id: TerminalId, width: Option<u16>) {
        if self.terminals[id].width != width {
            self.record_input(Input::Resize { terminal: id, width });
            self.terminals[id].width = width;
        }
    }

    /// Returns the terminal with this ID.
    pub fn terminal(&self, id: TerminalId) -> &Terminal {
        &self.terminals[id]
    }

    /// All terminals, in the order in which they were opened.
    pub fn terminals(&self) -> &[Terminal] {
        &self.terminals
    }

    /// The pending requests for real files or terminal input.
    pub fn file_requests(&self) -> Vec<FileRequest> {
        let request = |id: &TerminalId| match self.terminals[*id].process.as_ref()? {
            Process::Put { local, .. } => Some(FileRequest { terminal: *id, local: local.clone() }),
            Process::Docker { machine, .. } if machine.awaits_terminal_input() => {
                Some(FileRequest { terminal: *id, local: TERMINAL.to_owned() })
            }
            _ => None,
        };
        self.terminals.busy().iter().filter_map(request).collect()
    }

    /// Whether the front end needs to supply input or save a recording.
    #[inline]
    pub(crate) fn needs_front_end(&self) -> bool {
        let needs_input = |id: &TerminalId| match self.terminals[*id].process.as_ref() {
            Some(Process::Put { .. } | Process::Edit(_)) => true,
            Some(Process::Docker { machine, .. }) => machine.awaits_terminal_input(),
            _ => false,
        };
        !self.saves.is_empty() || (!self.terminals.busy().is_empty() && self.terminals.busy().iter().any(needs_input))
    }

    /// Supplies the contents of the real file that a terminal is waiting for, or the read error.
    pub fn supply_input(&mut self, id: TerminalId, content: Result<Arc<[u8]>, String>) {
        if self.edited_file(id).is_some() {
            return self.on_editor_input(id, content);
        }
        self.record_input(Input::LocalFile { terminal: id, content: content.clone() });
        self.on_input_supplied(id, content);
        self.run_terminals();
    }

    /// Fails all pending file requests and editors with `reason` and drops pending saves. For front ends without file access.
    pub fn refuse_file_requests(&mut self, reason: &str) {
        self.saves.clear();
        for id in self.file_requests().into_iter().map(|request| request.terminal).chain(self.editing_terminals()) {
            self.supply_input(id, Err(reason.to_owned()));
        }
    }

    /// Discards unread terminal output, assumption notices and pending saves.
    pub(crate) fn discard_output(&mut self) {
        self.terminals.discard_output(self.world.env.assumptions.len());
        self.imports.unreported.clear();
        self.saves.clear();
    }

    /// Sends Ctrl-C to a terminal.
    pub fn interrupt(&mut self, id: TerminalId) {
        self.record_input(Input::Interrupt { terminal: id });
        self.interrupt_terminal(id);
        self.run_terminals();
    }

    /// Whether a terminal is at its prompt.
    pub fn is_idle(&self, id: TerminalId) -> bool {
        self.terminals[id].is_idle()
    }

    /// Whether a terminal has unread output.
    #[inline]
    pub(crate) fn has_output(&self, id: TerminalId) -> bool {
        !self.terminals[id].output.is_empty()
    }

    /// Whether a terminal has unread output or is back at its prompt.
    #[inline]
    pub(crate) fn has_output_or_is_idle(&self, id: TerminalId) -> bool {
        self.is_idle(id) || self.has_output(id)
    }

    /// Handles the next event and advances the terminals. Returns false if no events are left.
    #[inline]
    pub fn step(&mut self) -> bool {
        self.imports.begin_step();
        if !self.world.step() {
            return false;
        }
        self.sync_shared_folders();
        if !self.world.env.client_events.is_empty() {
            self.route_client_events();
        }
        if !self.terminals.busy().is_empty() {
            self.run_terminals();
        }
        self.imports.end_step();
        true
    }

    /// Runs until `until`. Calls `each` after every event, and stops early if it returns false.
    pub fn run(&mut self, until: Time, mut each: impl FnMut(&mut Self) -> bool) -> Stop {
        loop {
            if self.world.is_broken()
                && let Some(message) = self.broken()
            {
                return Stop::Broken(message);
            }
            match self.world.next_time() {
                Some(next) if next <= until => {
                    self.step();
                }
                _ => {
                    self.world.run_until(until);
                    return Stop::Reached;
                }
            }
            if !each(self) {
                return Stop::Reached;
            }
        }
    }

    /// The time of the next event, if there is one.
    pub(crate) fn next_event_time(&mut self) -> Option<Time> {
        self.world.next_time()
    }

    /// Runs until a terminal is back at its prompt or the front end must act, but no later than `until`.
    pub fn run_terminal(&mut self, id: TerminalId, until: Time) -> Stop {
        self.run_terminal_and(id, until, |_| {})
    }

    /// Like [`Self::run_terminal`], and calls `each` after every event.
    pub fn run_terminal_and(&mut self, id: TerminalId, until: Time, mut each: impl FnMut(&Self)) -> Stop {
        let mut stop = Stop::Reached;
        if !self.is_idle(id) && !self.needs_front_end() {
            stop = self.run(until, |session| {
                each(session);
                !session.is_idle(id) && !session.needs_front_end()
            });
        }
        match stop {
            Stop::Reached if self.needs_front_end() => Stop::NeedsFile,
            Stop::Reached if self.is_idle(id) => Stop::Idle,
            stop => stop,
        }
    }

    /// Describes the invariant violation or exceeded limit, if any.
    #[inline(never)]
    pub fn broken(&self) -> Option<String> {
        let violation = self.world.violation().map(ToString::to_string);
        violation.or_else(|| self.world.limit_reached().map(|limit| limit.to_string()))
    }

    #[inline(never)]
    fn route_client_events(&mut self) {
        for event in self.world.take_client_events() {
            self.route_client_event(event);
        }
    }

    fn route_client_event(&mut self, event: ClientEvent) {
        let client = match &event {
            ClientEvent::Answer { client, .. }
            | ClientEvent::Timer { client, .. }
            | ClientEvent::RequestEnded { client, .. } => *client,
        };
        if let ClientEvent::Answer { number, answer, .. } = &event {
            self.writes.answered(client, *number, answer);
            if answer.is_ok() {
                self.confirm_write(RequestId { client, number: *number });
            }
        }
        match self.terminals.owner_of(client) {
            Some(terminal) => self.deliver(terminal, client, event),
            None => {
                if !self.end_job(client.0) && !self.end_reboot(client) {
                    self.world.on_autoscaler_event(client, &event);
                }
            }
        }
    }
}

impl Replay for Session {
    #[cfg(feature = "internals")]
    fn step(&mut self) -> bool {
        Session::step(self)
    }

    /// The [position](Session::position). It counts inputs as well as events, so that every step has a unique number.
    fn number(&self) -> u64 {
        self.position()
    }

    fn now(&self) -> Time {
        self.world.now()
    }

    fn weight(&self) -> usize {
        self.world.clone_bytes() + self.terminals.len() * 1024
    }

    fn history_weight(&self) -> usize {
        self.world.env.trace.old_bytes()
    }
}

/// The usual [home directory](Session::home) on every host.
const HOME: &str = "/home/lab/";

#[cfg(test)]
mod tests;
