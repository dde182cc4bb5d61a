//! Terminals: their state, their output, which one is the user's, and how fast time passes while the user watches one.
//!
//! This file holds the state of one terminal: its host, running command and output. `interpreter` drives its shell.

pub(super) mod output;
pub(super) mod pace;
pub(super) mod terminals;
pub(super) mod user_terminal;

use super::Session;
use super::interpreter::login;
use super::shell::LocatedError;
use crate::docker::{Client, PreparedCommand, PromptKind};
use crate::engine::{EventId, Time};
use crate::i18n::{Text, t};
use crate::memo::Memo;
use crate::net::HostId;
use crate::predicate::Watcher;
use crate::session::CompletedCommand;
use crate::shell::syntax::List;
use crate::shell::{Disposition, Effect, Environment, Flavor, Pid, Shell, Stream};
use crate::swarm::requests;
use crate::swarm::requests::NOTICE;
use crate::swarm::requests::client::JournalEntry;
use crate::swarm::rules::Rules;
use crate::swarm::world::ClientEvent;
use crate::swarm::world::event::ClientId;
use output::Output;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The index of a terminal in its session.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct TerminalId(pub usize);

/// A piece of terminal output.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chunk {
    /// Whether it was written to stderr.
    pub stderr: bool,
    /// The text.
    pub text: String,
}

impl Chunk {
    /// Returns each line, and whether it comes from swarmlab rather than Docker, so that the two can be shown
    /// differently.
    pub fn lines(&self) -> impl Iterator<Item = (&str, bool)> {
        self.text.split_inclusive('\n').map(|line| (line, self.stderr && line.starts_with(NOTICE)))
    }

    /// Whether it begins with a line from swarmlab.
    pub(crate) fn is_notice(&self) -> bool {
        self.lines().next().is_some_and(|(_, is_notice)| is_notice)
    }

    /// Masks the confidential values of a session in swarmlab's own notes. What a command prints stays as on a real host.
    pub(crate) fn mask_notes(chunks: &mut [Self], session: &Session) {
        let values = LazyCell::new(|| session.confidential_values());
        for chunk in chunks {
            let lines = chunk.lines().map(|(line, is_note)| if is_note { values.mask(line) } else { line.into() });
            chunk.text = lines.collect();
        }
    }
}

/// A terminal with a shell on one host.
#[derive(Clone, Debug)]
pub struct Terminal {
    /// The terminal's ID.
    pub id: TerminalId,
    /// The host on which commands run.
    pub host: HostId,
    /// The working directory.
    pub dir: String,
    /// The width in columns, or `None` if the output is piped.
    pub width: Option<u16>,
    /// The shell variables, as of the last prompt.
    pub variables: BTreeMap<String, String>,
    /// The names of the exported variables.
    pub exported: BTreeSet<String>,
    /// Exit status of the last command.
    pub status: i32,
    /// Whether the shell has exited.
    pub exited: bool,
    /// The docker command that ran last, if it failed.
    pub(super) failed: Option<Arc<FailedCommand>>,
    /// The record of the running command, so far.
    pub(super) running: Option<Box<CompletedCommand>>,
    pub(super) output: Vec<Output>,
    /// The number of pieces of output so far, including those that were taken.
    pub(crate) printed: usize,
    /// The top-level pipelines of the latest input that have started.
    pub(crate) pipelines: Vec<PipelineStart>,
    /// The summaries of background loads that wait for a docker command to end.
    pub(super) summaries: Vec<Text>,
    pub(super) shell: Shell,
    /// The running input, followed by any that was typed ahead.
    pub(super) inputs: VecDeque<QueuedInput>,
    /// The shell has nothing to do until a command writes or ends.
    pub(super) blocked: bool,
    /// The shell process whose program or lab command is running. Only one runs at a time.
    pub(super) foreground: Option<Pid>,
    /// The state of the foreground command, if it spans virtual time.
    pub(super) process: Option<Process>,
    /// The foreground command has written to a pipe with no reader.
    pub(super) broken_pipe: bool,
    /// Commands waiting to become the foreground command.
    pub(super) queued: VecDeque<(Pid, Effect)>,
    pub(super) sleepers: Vec<(ClientId, Pid)>,
    /// The client ID of a running `watch`, which is stable across its iterations.
    pub(super) watch: Option<ClientId>,
    pub(super) client_events: VecDeque<ClientEvent>,
    /// When the shell's step limits were last reset.
    pub(super) limits_reset_at: Time,
    pub(super) rng_counter: u64,
    /// The number of `ssh` sessions that were open at the last prompt.
    pub(super) ssh_depth: usize,
    pub(super) call: Option<super::interpreter::calls::OpenCall>,
    /// A running or queued line came from a recording or a lesson.
    untrusted: bool,
    /// The next line comes from a recording or a lesson.
    pub(super) next_untrusted: bool,
    /// The running lab command is not in the typed line, but in a script or function that someone else may have written.
    pub(super) runs_foreign_command: bool,
}

/// The start of a top-level pipeline.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PipelineStart {
    /// Its offset in the input.
    pub offset: usize,
    /// The id of its record in the trace.
    pub event: EventId,
    pub host: HostId,
    pub at: Time,
    /// The number of pieces of output that the terminal had printed.
    pub printed: usize,
}

/// A failed docker command.
#[derive(Clone, Debug)]
pub(super) struct FailedCommand {
    pub args: Vec<String>,
    /// The end of its stderr output.
    pub stderr: String,
}

/// A line of one `docker` command, as the shell and the client would parse it.
pub(crate) struct PreparedLine {
    pub words: Vec<String>,
    pub command: PreparedCommand,
}

/// Lines that were entered together.
#[derive(Clone, Debug)]
pub(super) struct QueuedInput {
    /// Its index among the session's inputs.
    pub index: usize,
    /// The parsed commands, taken when they start running.
    pub list: Option<Arc<List>>,
    /// Where each line ends in the text, and its event in the trace.
    pub lines: Arc<[(usize, EventId)]>,
    /// The command of a [`PreparedLine`], taken when its client starts.
    pub prepared: Option<PreparedCommand>,
    /// It was such a line, which only the arrival of a workload is.
    is_arrival: bool,
}

/// The state of a foreground command that spans virtual time.
#[derive(Clone, Debug)]
pub(super) enum Process {
    /// A docker client that is still starting up.
    Starting {
        client: ClientId,
        args: Vec<String>,
        stdin: Arc<[u8]>,
        piped: bool,
        environment: Arc<BTreeMap<String, String>>,
    },
    Docker {
        client: ClientId,
        machine: Box<Client>,
        stdin: Arc<[u8]>,
        args: Arc<[String]>,
    },
    /// `wait 30s`.
    Sleep {
        client: ClientId,
    },
    /// `wait until CONDITION`.
    Until {
        watcher: Box<Watcher>,
        deadline: Time,
        client: ClientId,
    },
    /// `open URL --times N`. `times` is the number of remaining requests.
    Browser {
        client: ClientId,
        to: (Ipv4Addr, u16),
        http_request: Arc<requests::HttpRequest>,
        times: u32,
        failed: bool,
    },
    /// `load URL rate=N/s for=DURATION`
    Load {
        client: ClientId,
        load: u32,
    },
    /// `load stop`, waiting for the last responses to these loads.
    StopLoads {
        loads: Vec<u32>,
    },
    /// A network client such as curl, with the journal of results that it has received.
    NetworkClient {
        client: ClientId,
        words: Vec<String>,
        input: String,
        started: Time,
        journal: Vec<JournalEntry>,
    },
    /// `put LOCALFILE as PATH`, waiting for the front end to read the real file.
    Put {
        local: String,
        path: String,
    },
    /// `nano FILE`, waiting for the front end to save the file or close the editor.
    Edit(Arc<super::EditRequest>),
}

/// Maximum number of buffered output bytes that the front end has not read yet.
const MAX_OUTPUT: usize = 32 << 20;

/// `$$` at the prompt.
const SHELL_PID: u32 = 900;

/// A line from the lab itself, prefixed so that it cannot be mistaken for Docker's output.
pub(crate) fn notice(message: Text) -> Text {
    Text::Joined(vec![NOTICE.into(), message.line()], "")
}

impl Terminal {
    pub(super) fn new(id: TerminalId, env: Environment, width: Option<u16>) -> Self {
        let host = HostId(env.machine);
        let dir = env.dir.clone();
        let mut shell = Shell::new(Flavor::Bash, env);
        shell.set_grammar(super::shell::LAB);
        shell.set_process_id(SHELL_PID);
        Self {
            id,
            host,
            dir,
            width,
            variables: BTreeMap::new(),
            exported: BTreeSet::new(),
            status: 0,
            exited: false,
            failed: None,
            running: None,
            output: Vec::new(),
            printed: 0,
            pipelines: Vec::new(),
            summaries: Vec::new(),
            shell,
            inputs: VecDeque::new(),
            blocked: false,
            foreground: None,
            process: None,
            broken_pipe: false,
            queued: VecDeque::new(),
            sleepers: Vec::new(),
            watch: None,
            client_events: VecDeque::new(),
            limits_reset_at: Time::ZERO,
            rng_counter: 0,
            ssh_depth: 0,
            call: None,
            untrusted: false,
            next_untrusted: false,
            runs_foreign_command: false,
        }
    }

    /// A terminal at its prompt, with the host, folder and variables of this one, which may be busy or have exited.
    pub(super) fn successor(&self, id: TerminalId, width: Option<u16>) -> Self {
        let shell = self.shell.successor();
        let mut terminal = Self::new(id, shell.environment().clone(), width);
        terminal.ssh_depth = shell.session_depth();
        terminal.shell = shell;
        terminal.update_variables();
        terminal
    }

    /// The host of the shell itself. A running command, such as `ssh w1 sleep 5`, may be on another.
    pub(super) fn prompt_host(&self) -> HostId {
        HostId(self.shell.environment().machine)
    }

    /// Whether the user typed the running line. Replayed lines must not read or write real files.
    pub fn may_access_real_files(&self) -> bool {
        !(self.untrusted || (self.runs_foreign_command && self.foreground.is_some()))
    }

    /// Whether the running line came from a recording, a scenario or a lesson.
    pub(super) fn runs_stored_line(&self) -> bool {
        self.untrusted
    }

    /// Denies the running line access to real files. A line that is entered once it has ended is not affected.
    pub(super) fn distrust_running_line(&mut self) {
        self.untrusted = true;
    }

    /// Whether the terminal is at its prompt.
    pub fn is_idle(&self) -> bool {
        self.inputs.is_empty()
    }

    /// Whether `exit` would only leave an `ssh` session.
    pub fn is_in_ssh_session(&self) -> bool {
        self.shell.session_depth() > 0
    }

    /// Whether `exit` would run a trap.
    pub fn has_exit_trap(&self) -> bool {
        self.shell.disposition(0) == Disposition::Trapped
    }

    /// The ID of the running docker client, if any. It stays the same for as long as that command runs.
    pub fn docker_client(&self) -> Option<u32> {
        if let Some(client) = self.watch {
            return Some(client.0);
        }
        match self.process.as_ref() {
            Some(Process::Docker { client, .. } | Process::Starting { client, .. }) => Some(client.0),
            _ => None,
        }
    }

    /// Whether the shell is running a loop, other than in `watch`.
    pub fn loops(&self) -> bool {
        self.watch.is_none() && self.shell.is_looping()
    }

    /// Whether the running command streams output until it is interrupted ([`Client::follows`]).
    pub fn follows(&self) -> bool {
        self.watch.is_some()
            || matches!(self.process.as_ref(), Some(Process::Docker { machine, .. }) if machine.follows())
    }

    /// When the running command began, if it is a `wait`.
    pub(crate) fn waits_since(&self) -> Option<Time> {
        self.running.as_deref().filter(|command| command.program() == "wait").map(CompletedCommand::started)
    }

    /// The kind of input that the running command is prompting for, if any.
    pub fn asks(&self) -> Option<PromptKind> {
        match self.process.as_ref() {
            Some(Process::Docker { machine, .. }) => machine.asks(),
            _ => None,
        }
    }

    /// Parses and queues input. `lines` holds the end offset and the trace event of each line.
    pub(super) fn start(
        &mut self,
        index: usize,
        source: &str,
        lines: Arc<[(usize, EventId)]>,
        prepared: Option<PreparedLine>,
        rules: &Rules,
    ) {
        self.failed = None;
        self.untrusted = std::mem::take(&mut self.next_untrusted) || (self.untrusted && !self.is_idle());
        if let Some(PreparedLine { words, command }) = prepared {
            let list = Some(List::of_words(words, source));
            return self.inputs.push_back(QueuedInput {
                index,
                list,
                lines,
                prepared: Some(command),
                is_arrival: true,
            });
        }
        thread_local! {
            // Every run of a sweep types the same lines.
            static PARSED: Memo<String, Result<Arc<List>, LocatedError>> = const { Memo::new() };
        }
        let parsed = if rules.hosts_can_be_added {
            PARSED.with(|memo| memo.parsed(source, || super::shell::parse_script(source)))
        } else {
            super::shell::parse_under(rules, source)
        };
        let list = parsed.unwrap_or_else(|error| {
            self.announce(error.report(source));
            Arc::default()
        });
        self.inputs.push_back(QueuedInput { index, list: Some(list), lines, prepared: None, is_arrival: false });
    }

    pub(super) fn runs_arrival(&self) -> bool {
        self.inputs.front().is_some_and(|input| input.is_arrival)
    }

    /// Copies the shell's variables. Returns whether one that the user has exported has changed.
    pub(super) fn update_variables(&mut self) -> bool {
        let env = self.shell.environment();
        if env.has_exactly(&self.variables, &self.exported) {
            return false;
        }
        let variables = std::mem::replace(&mut self.variables, env.variables());
        let exported = std::mem::replace(&mut self.exported, env.exported_names());
        let defaults = login(self.host);
        let is_users = |name: &&String| *name != "OLDPWD" && *name != "PWD" && defaults.get(name).is_none();
        let has_changed = |name: &String| !exported.contains(name) || variables.get(name) != self.variables.get(name);
        exported.union(&self.exported).filter(is_users).any(has_changed)
    }

    /// Prints to stdout.
    pub(super) fn print(&mut self, text: &str) {
        self.write(Stream::Out, text, None);
    }

    /// Prints to stderr.
    pub(super) fn print_err(&mut self, text: &str) {
        self.write(Stream::Err, text, None);
    }

    /// Prints a message to stdout.
    pub(super) fn print_message(&mut self, message: Text) {
        self.write(Stream::Out, &message.to_string(), Some(message.into()));
    }

    /// Prints a [`notice`] to stderr.
    pub(super) fn warn(&mut self, message: Text) {
        let message = notice(message);
        self.write(Stream::Err, &message.to_string(), Some(message.into()));
    }

    /// Prints an error from the lab and sets the exit status.
    pub(super) fn reject(&mut self, status: i32, message: Text) {
        self.warn(message);
        self.status = status;
        if let Some(running) = &mut self.running {
            running.was_rejected = true;
        }
    }

    /// Fails a program whose host is powered off.
    pub(super) fn reject_for_host_off(&mut self, name: &str) {
        self.reject(255, t!(session_host_off, name));
        if let Some(running) = &mut self.running {
            running.note_host_off();
        }
    }

    /// Prints complete lines to stderr and sets the exit status to 1.
    pub(super) fn fail_with(&mut self, message: Text) {
        self.write(Stream::Err, &message.to_string(), Some(message.into()));
        self.status = 1;
    }

    /// Prints `text` to stderr and sets the exit status to 1.
    pub(super) fn fail(&mut self, text: &str) {
        self.print_err(text);
        self.status = 1;
    }

    /// Prints a [`notice`] directly to the terminal, bypassing redirections.
    pub(super) fn announce(&mut self, message: Text) {
        let message = notice(message);
        self.display(Stream::Err, message.to_string(), Some(message.into()));
    }

    /// Writes the output of the running command through its pipes and redirections.
    pub(super) fn write(&mut self, stream: Stream, text: &str, message: Option<Arc<Text>>) {
        if let Some(running) = &mut self.running {
            running.print(text, message.is_some());
        }
        let Some(pid) = self.foreground else { return self.display(stream, text.to_owned(), message) };
        self.broken_pipe |= !self.shell.write(pid, stream, text, message);
        self.blocked = false;
    }

    /// Buffers output for the front end.
    pub(super) fn display(&mut self, stream: Stream, text: String, message: Option<Arc<Text>>) {
        // The step limit bounds the number of small pieces, but large files can be printed repeatedly in no time.
        let buffered = || self.output.iter().map(|output| output.chunk.text.len()).sum::<usize>();
        if text.len() >= MAX_OUTPUT / 1_000 && buffered() + text.len() > MAX_OUTPUT {
            let lost = t!(session_output_dropped, bytes = text.len(), limit = MAX_OUTPUT);
            if self.output.last().is_none_or(|last| !last.chunk.text.trim_end().ends_with(&lost.to_string())) {
                self.announce(lost);
            }
        } else if !text.is_empty() || message.is_some() {
            self.printed += 1;
            self.output.push(Output { chunk: Chunk { stderr: stream == Stream::Err, text }, message });
        }
    }

    /// The width of the terminal, if it is the stdout of the running command.
    pub(super) fn stdout_width(&self) -> Option<u16> {
        self.width.filter(|_| self.foreground.is_none_or(|pid| self.shell.writes_to_terminal(pid)))
    }
}
