//! The Docker CLI, version 29.7.2. Turns arguments into Engine API requests to the local daemon, and reproduces
//! Docker's tables, messages and exit codes.
//!
//! A [`Client`] is one `docker` process, written as a resumable state machine: it emits actions and is stepped with
//! [`Input`]s until it exits. It is plain data and can be cloned at any time. It never accesses a store, a file or a
//! clock directly, and sees the cluster only through the API.
//!
//! A command body (`command`) is straight-line code over the responses received so far. Each new response reruns it
//! from the start, up to the first missing response (`script`). The progress display of an attached create, update,
//! scale or rollback polls for minutes, so it has its own state machine (`progress`). One command table (`table`)
//! drives parsing, validation, help and completion.
//!
//! Source: cli.md, which is based on recordings of version 29.7.2.

mod command;
mod command_line;
mod complete;
pub(crate) mod compose;
mod daemon_address;
mod digest;
mod flags;
mod format;
mod help;
mod http;
mod invocation;
mod lookup;
mod mount;
mod port;
mod prepared;
mod progress;
mod rows;
mod script;
mod table;
mod tabwriter;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod value;

pub(crate) use command_line::{CommandLine, GivenFlag};
pub use complete::{Completion, CompletionSet, Objects, complete};
pub(crate) use daemon_address::{DOCKER_HOST, DaemonAddress, DialError, is_daemon_socket};
pub use help::documentation;
pub use http::{ApiCall, BodyFormat, ResponsePart};
pub(crate) use http::{COMMAND as API_COMMAND, Upload};
pub(crate) use prepared::{PreparedCommand, ServiceTemplate, ServiceValues};
pub use script::{DETACH_KEYS, TERMINAL};
pub(crate) use value::shell_words;

use crate::i18n::Text;
use crate::swarm::api::{Answer, ExecResult, Request, Response, ShellState, json, template};
use invocation::{Invocation, Resolved};
use progress::{Event, NextAction, ProgressPoller};
use script::{CommandInput, Context, Finish, OnInterrupt, Output, PendingInput, RecordedInput, Stop, Wait};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The simulated Docker CLI version.
pub const VERSION: &str = "29.7.2";

/// Number of Ctrl-C presses that force the client to exit, even if the attached program ignores them.
const FORCE_EXIT_INTERRUPTS: u32 = 3;

/// The environment of a client process.
#[derive(Clone, Debug, Default)]
pub struct Environment {
    /// Name of the host that the client runs on.
    pub host: String,
    /// Terminal width in columns, or `None` if stdout is not a terminal.
    pub terminal_width: Option<u16>,
    /// Whether stdin is a terminal.
    pub terminal_input: bool,
    /// Working directory.
    pub directory: String,
    /// Environment variables.
    pub variables: Arc<BTreeMap<String, String>>,
    /// Offset of the host's clock from virtual time, in nanoseconds. Affects displayed ages.
    pub clock_offset: i64,
}

/// An event delivered to a client.
#[derive(Clone, Debug)]
pub enum Input {
    /// A request completed or failed.
    Answer {
        /// The request ID.
        request: u64,
        /// The response or error.
        answer: Answer,
    },
    /// The requested timer expired.
    Timer,
    /// Ctrl-C.
    Interrupt,
    /// The result of [`Action::ReadFile`].
    File {
        /// The requested path.
        path: String,
        /// The content, or an error message such as `no such file or directory`.
        content: Result<Arc<[u8]>, String>,
    },
}

/// The kind of line that a client reads from its terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PromptKind {
    /// The answer to a confirmation prompt.
    Answer,
    /// A command for a shell in a container, which also receives Ctrl-C.
    Command,
    /// Input that is not echoed.
    Secret,
}

/// The commands that can open a shell in a container. Any other that reads the terminal has asked a question.
pub(crate) const SHELL_VERBS: [&str; 4] = ["attach", "exec", "run", "start"];

/// What the session must do for a client.
#[derive(Clone, Debug)]
pub enum Action {
    /// Send a call to the daemon. The response repeats the ID in `request`.
    Call {
        request: u64,
        call: Request,
    },
    /// Deliver [`Input::Timer`] after this many nanoseconds.
    Timer {
        after: i64,
    },
    /// Read a file on the client's host. The path is as the user typed it.
    ReadFile {
        path: String,
    },
    Stdout(String),
    Stderr(String),
    /// Always the last action.
    Exit(i32),
}

/// Validates `args` without contacting a daemon. Returns the first line of the error for an unknown command or flag, an
/// invalid value, a wrong argument count or an unmodelled feature.
pub fn usage_error(args: &[String]) -> Option<String> {
    if args.first().is_some_and(|word| word == http::COMMAND) {
        return None;
    }
    match invocation::resolve(args) {
        Resolved::Print { stderr, status, .. } if status != 0 => stderr.lines().next().map(str::to_owned),
        _ => None,
    }
}

/// Returns the shortest alias of the command that `args` starts with (`ps` for `container ls`) and the number of
/// arguments that name it, or `None` for an unknown command.
pub fn command_named(args: &[String]) -> Option<(&'static str, usize)> {
    let path = |count: usize| Some((args.get(..count)?.join(" "), count));
    let (command, count) =
        [2, 1].into_iter().filter_map(path).find_map(|(path, count)| Some((invocation::find(&path)?, count)))?;
    let names = command.elsewhere.iter().filter_map(|name| name.strip_prefix("docker "));
    let shortest = names.chain([command.path]).min_by_key(|name| name.len());
    shortest.map(|name| (name, count))
}

/// The flags and arguments of a valid command line that starts with `docker`, in a form that ignores how they were spelled:
/// `-dp 80:80` becomes `--detach` and `--publish 80:80`.
pub(crate) fn canonical_arguments(words: &[String]) -> Option<Vec<String>> {
    let (_, args) = words.split_first().filter(|(program, _)| *program == "docker")?;
    let Resolved::Run(invocation) = invocation::resolve(args) else { return None };
    let mut names: Vec<&str> = invocation.flags.given().collect();
    names.sort_unstable();
    names.dedup();
    let flags = names.into_iter().flat_map(|name| {
        invocation.flags.all(name).map(move |value| match value {
            "true" => format!("--{name}"),
            "false" => format!("--{name}=false"),
            _ => format!("--{name} {value}"),
        })
    });
    Some(flags.chain(invocation.flags.arguments.iter().cloned()).collect())
}

/// One `docker ...` process.
#[derive(Clone, Debug)]
pub struct Client {
    environment: Environment,
    invocation: Option<Arc<Invocation>>,
    started: i64,
    history: Vec<RecordedInput>,
    checkpoints: VecDeque<script::Checkpoint>,
    printed: usize,
    requests: u64,
    /// ID of the pending request.
    pending_request: u64,
    /// The request to send on Ctrl-C.
    interrupt: Option<OnInterrupt>,
    /// Number of Ctrl-C presses so far.
    interrupts: u32,
    state: State,
    /// The daemon that `-H` or `DOCKER_HOST` selects.
    pub(crate) address: Option<DaemonAddress>,
    /// Why the session could not connect to that daemon. It is reported for a request that got no answer.
    pub(crate) dial_error: Option<String>,
    /// Whether stack files are [relaxed](compose::relax) before they are checked.
    pub(crate) relaxes_stack_files: bool,
    /// Modelling assumptions that the session has not collected yet.
    pub(crate) assumptions: Vec<Text>,
    /// The `expose` keys of a deployed stack that the session has not collected yet.
    pub(crate) exposed: Vec<compose::expose::ExposedPorts>,
    /// What the latest step of an API call has added to its response.
    pub(crate) response: Option<ResponsePart>,
}

#[derive(Clone, Debug)]
enum State {
    Script { wanted: Option<PendingInput> },
    Progress(Box<ProgressState>),
    Http(Box<http::Exchange>),
    Ended,
}

/// What an attached command waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Awaited {
    /// The service with this name or ID has to converge.
    Service(String),
    /// The nodes have to stop a stack's tasks, or renew their certificates.
    Nodes,
}

/// Progress tracking that follows the body of an attached command.
#[derive(Clone, Debug)]
struct ProgressState {
    poller: ProgressPoller,
    wait: Wait,
    rest: VecDeque<Wait>,
    errors: Vec<String>,
}

impl Client {
    /// Starts a process. `args` excludes `docker`; `now` is virtual time in nanoseconds. `prepared` saves parsing `args`.
    pub fn spawn(
        args: &[String],
        prepared: Option<PreparedCommand>,
        environment: Environment,
        now: i64,
    ) -> (Client, Vec<Action>) {
        let mut client = Client {
            environment,
            invocation: None,
            started: now,
            history: Vec::new(),
            checkpoints: VecDeque::new(),
            printed: 0,
            requests: 0,
            pending_request: 0,
            interrupt: None,
            interrupts: 0,
            state: State::Ended,
            address: None,
            dial_error: None,
            relaxes_stack_files: false,
            assumptions: Vec::new(),
            exposed: Vec::new(),
            response: None,
        };
        if args.first().is_some_and(|word| word == http::COMMAND) {
            let (exchange, step) = http::Exchange::start(&args[1..], &client.environment, now);
            client.state = exchange.map_or(State::Ended, |exchange| State::Http(Box::new(exchange)));
            let actions = client.respond(step);
            return (client, actions);
        }
        let mut resolved = prepared.map_or_else(|| invocation::resolve(args), |command| Resolved::Run(command.0));
        match DaemonAddress::of(args, &client.environment.variables) {
            Ok(address) => client.address = address,
            Err(error) if matches!(resolved, Resolved::Run(_)) => {
                resolved = Resolved::Print { stdout: String::new(), stderr: error + "\n", status: 1 };
            }
            Err(_) => {}
        }
        let actions = match resolved {
            Resolved::Run(invocation) => {
                client.assumptions.extend(invocation::inert_global_flags(args));
                client.invocation = Some(invocation);
                client.run()
            }
            Resolved::Print { stdout, stderr, status } => {
                let mut actions = Vec::new();
                write(&mut actions, Output::Out(stdout));
                write(&mut actions, Output::Err(stderr));
                actions.push(Action::Exit(status));
                actions
            }
        };
        (client, actions)
    }

    /// Handles an input. Unexpected inputs, and all inputs after exit, are ignored.
    pub fn handle(&mut self, input: Input, now: i64) -> Vec<Action> {
        match (&mut self.state, input) {
            (State::Ended, _) => Vec::new(),
            (State::Http(exchange), input) => {
                let step = exchange.step(input, now);
                self.respond(step)
            }
            // Ctrl-C interrupts the command in a container's shell; the shell then prompts again.
            (
                State::Script { wanted: Some(PendingInput::Request(Request::ContainerExec(request))) },
                Input::Interrupt,
            ) if request.shell.is_some() => {
                let shell = request.shell.clone().map(ShellState::interrupted);
                let interrupted = ExecResult { stdout: "\n".into(), status: 130, shell, ..ExecResult::default() };
                self.history.push(RecordedInput {
                    at: now,
                    input: CommandInput::Answer(Ok(Response::Executed(interrupted.into()))),
                });
                self.run()
            }
            (State::Script { wanted: Some(PendingInput::Request(_)) }, Input::Interrupt)
                if self.interrupt.is_some() =>
            {
                self.interrupts += 1;
                if self.interrupts == FORCE_EXIT_INTERRUPTS {
                    self.state = State::Ended;
                    let text = format!("\ngot {FORCE_EXIT_INTERRUPTS} SIGTERM/SIGINTs, forcefully exiting\n");
                    return vec![Action::Stderr(text), Action::Exit(1)];
                }
                // This response is ignored: the pending request reports the outcome.
                self.requests += 1;
                let request = self.requests;
                match self.interrupt.clone() {
                    Some(OnInterrupt::KeepWaiting(call)) => vec![Action::Call { request, call }],
                    Some(OnInterrupt::Exit(call)) => {
                        self.state = State::Ended;
                        vec![Action::Call { request, call }, Action::Exit(130)]
                    }
                    Some(OnInterrupt::Print(call, text)) => {
                        self.state = State::Ended;
                        vec![Action::Call { request, call }, Action::Stdout(text), Action::Exit(130)]
                    }
                    None => Vec::new(),
                }
            }
            (State::Script { .. }, Input::Interrupt) => {
                self.state = State::Ended;
                vec![Action::Exit(130)]
            }
            (State::Progress(progress), Input::Interrupt) => {
                let mut actions = Vec::new();
                write(&mut actions, Output::Out(progress.poller.interrupt()));
                actions.push(Action::Exit(0));
                self.state = State::Ended;
                actions
            }
            (State::Script { wanted: Some(PendingInput::Request(_)) }, Input::Answer { request, answer })
                if request == self.pending_request =>
            {
                self.drop_previous_chunk(&answer);
                self.history.push(RecordedInput { at: now, input: CommandInput::Answer(answer) });
                self.run()
            }
            (State::Script { wanted: Some(PendingInput::File(wanted)) }, Input::File { path, content })
                if *wanted == path =>
            {
                self.history.push(RecordedInput { at: now, input: CommandInput::File(content) });
                self.run()
            }
            (State::Progress(progress), Input::Answer { request, answer })
                if request == self.pending_request && progress.poller.awaits_response() =>
            {
                self.progress(Event::Answer(answer), now)
            }
            (State::Progress(progress), Input::Timer) if !progress.poller.awaits_response() => {
                self.progress(Event::Timer, now)
            }
            _ => Vec::new(),
        }
    }

    /// Drops the previous chunk of a stream when the next arrives. Otherwise each rerun of the body would format every
    /// earlier chunk again.
    fn drop_previous_chunk(&mut self, next: &Answer) {
        let Some(RecordedInput { input: CommandInput::Answer(Ok(last)), .. }) = self.history.last() else { return };
        let outputs = match (last, next) {
            (Response::Attached(part), Ok(Response::Attached(_))) if part.ended.is_none() => part.lines.len(),
            (Response::Executed(part), Ok(_)) if part.shell.as_ref().is_some_and(ShellState::is_running) => 2,
            _ => return,
        };
        self.history.pop();
        self.printed -= outputs;
    }

    /// Whether the client is waiting for a line from its terminal ([`TERMINAL`]).
    pub(crate) fn awaits_terminal_input(&self) -> bool {
        matches!(&self.state, State::Script { wanted: Some(PendingInput::File(path)) } if path == TERMINAL)
    }

    /// The last word of the command path, such as `create`.
    fn verb(&self) -> &'static str {
        self.invocation.as_ref().and_then(|invocation| invocation.command.path.rsplit(' ').next()).unwrap_or_default()
    }

    /// The kind of terminal input that the client is waiting for, if any.
    pub fn asks(&self) -> Option<PromptKind> {
        self.awaits_terminal_input().then(|| match self.verb() {
            "unlock" => PromptKind::Secret,
            verb if SHELL_VERBS.contains(&verb) => PromptKind::Command,
            _ => PromptKind::Answer,
        })
    }

    /// Whether the command streams output until it is interrupted.
    pub fn follows(&self) -> bool {
        match self.verb() {
            "events" | "attach" | "run" => true,
            "logs" => self.invocation.as_ref().is_some_and(|invocation| invocation.flags.is_set("follow")),
            "stats" => self.invocation.as_ref().is_some_and(|invocation| !invocation.flags.is_set("no-stream")),
            _ => false,
        }
    }

    /// What the command has yet to see, in order. A service that has converged is only being monitored.
    pub(crate) fn awaited(&self) -> Vec<Awaited> {
        let State::Progress(progress) = &self.state else { return Vec::new() };
        let waits = [&progress.wait].into_iter().chain(&progress.rest);
        let open = waits.skip(usize::from(progress.poller.has_converged()));
        open.map(|wait| match wait {
            Wait::Service { service, .. } => Awaited::Service(service.clone()),
            Wait::Stack { .. } | Wait::Rotation { .. } => Awaited::Nodes,
        })
        .collect()
    }

    /// Whether the process has ended.
    #[cfg(test)]
    pub fn is_done(&self) -> bool {
        matches!(self.state, State::Ended)
    }

    fn respond(&mut self, (part, request): http::Step) -> Vec<Action> {
        let mut actions = Vec::new();
        write(&mut actions, Output::Out(part.printed()));
        actions.extend(request);
        if let Some(status) = part.exit {
            self.exit(&mut actions, &[], status);
        }
        self.response = Some(part);
        actions
    }

    fn run(&mut self) -> Vec<Action> {
        let Some(invocation) = self.invocation.clone() else { return Vec::new() };
        let checkpoints = std::mem::take(&mut self.checkpoints);
        let mut context = Context::new(&self.environment, &invocation, &self.history, self.started, checkpoints);
        context.dial_error = self.dial_error.as_deref();
        context.relaxes_stack_files = self.relaxes_stack_files;
        let result = (invocation.command.body)(&mut context);
        let now = context.now();
        self.assumptions.append(&mut context.assumptions);
        self.exposed.append(&mut context.exposed);
        self.checkpoints = std::mem::take(&mut context.checkpoints);
        let skipped = context.skipped_outputs;
        let (output, wanted, interrupt) = context.close();
        self.interrupt = interrupt;
        let mut actions = Vec::new();
        let already_printed = self.printed.saturating_sub(skipped);
        self.printed = skipped + output.len();
        output.into_iter().skip(already_printed).for_each(|text| write(&mut actions, text));
        match (result, wanted) {
            (Err(Stop::Pending), Some(wanted)) => {
                actions.push(match &wanted {
                    PendingInput::Request(call) => self.request(call.clone()),
                    PendingInput::File(path) => Action::ReadFile { path: path.clone() },
                });
                self.state = State::Script { wanted: Some(wanted) };
            }
            (Err(Stop::Pending), None) => {
                self.exit(&mut actions, &["swarmlab: internal error: no request is pending".into()], 1)
            }
            (Err(Stop::Failed(error)), _) => self.exit(&mut actions, &[error], 1),
            (Err(Stop::Status(status)), _) => self.exit(&mut actions, &[], status),
            (Ok(Finish { errors, waits }), _) => self.wait(&mut actions, waits, errors, now),
        }
        actions
    }

    /// Starts the next progress wait, or exits if none is left.
    fn wait(&mut self, actions: &mut Vec<Action>, mut waits: VecDeque<Wait>, errors: Vec<String>, now: i64) {
        let Some(wait) = waits.pop_front() else {
            let status = i32::from(!errors.is_empty());
            return self.exit(actions, &errors, status);
        };
        let poller = ProgressPoller::new(&wait, self.environment.terminal_width);
        self.state = State::Progress(Box::new(ProgressState { poller, wait, rest: waits, errors }));
        actions.extend(self.progress(Event::Begin, now));
    }

    fn progress(&mut self, event: Event, now: i64) -> Vec<Action> {
        let State::Progress(progress) = &mut self.state else { return Vec::new() };
        let mut actions = Vec::new();
        let (output, next) = progress.poller.step(event, now);
        write(&mut actions, Output::Out(output));
        match next {
            NextAction::Request(body) => {
                let request = self.request(body);
                actions.push(request);
            }
            NextAction::Sleep(after) => actions.push(Action::Timer { after }),
            NextAction::Done(result) => {
                let mut errors = std::mem::take(&mut progress.errors);
                let rest = std::mem::take(&mut progress.rest);
                if let Err(error) = result {
                    let error = self.dial_error.clone().unwrap_or(error);
                    errors.push(match &progress.wait {
                        Wait::Service { service, named: true, .. } => format!("{service}: {error}"),
                        Wait::Stack { name } => {
                            format!("failed to wait on tasks of stack: {name}: failed to get tasks: {error}")
                        }
                        _ => error,
                    });
                }
                self.wait(&mut actions, rest, errors, now);
            }
        }
        actions
    }

    fn request(&mut self, call: Request) -> Action {
        self.requests += 1;
        self.pending_request = self.requests;
        Action::Call { request: self.requests, call }
    }

    fn exit(&mut self, actions: &mut Vec<Action>, errors: &[String], status: i32) {
        for error in errors {
            write(actions, Output::Err(format!("{error}\n")));
        }
        actions.push(Action::Exit(status));
        self.state = State::Ended;
    }
}

/// Appends output, merging consecutive writes to the same stream.
fn write(actions: &mut Vec<Action>, output: Output) {
    match (actions.last_mut(), output) {
        (_, Output::Out(text) | Output::Err(text)) if text.is_empty() => {}
        (Some(Action::Stdout(last)), Output::Out(text)) | (Some(Action::Stderr(last)), Output::Err(text)) => {
            last.push_str(&text);
        }
        (_, Output::Out(text)) => actions.push(Action::Stdout(text)),
        (_, Output::Err(text)) => actions.push(Action::Stderr(text)),
    }
}
