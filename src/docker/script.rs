//! The execution context of a `docker` command: the responses received so far, and the output produced.
//!
//! A command is straight-line code that is replayed from the start whenever a response arrives. A request returns its
//! recorded response, or propagates [`Stop::Pending`] if there is none yet. Commands are deterministic in their
//! arguments and responses, so output from earlier runs is skipped rather than printed twice. The clock shows the time
//! of the last response consumed, so it is also the same in every run.

mod errors;
mod loops;

pub use errors::request_error;
pub use loops::Checkpoint;

use super::Environment;
use super::flags::ParsedFlags;
use super::invocation::Invocation;
use super::table::Command;
use crate::i18n::Text;
use crate::swarm::api::distribution::Operation;
use crate::swarm::api::query::Query;
use crate::swarm::api::{
    Answer, AttachChunk, ContainerInspect, ContainerSummary, Events, EventsRequest, ExecRequest, ExecResult, Failure,
    File, FileKind, Filters, ImageInspect, ImageSummary, Info, LogLine, LogPart, Network, Node, Pruned, Request,
    Response, Service, ServiceSpec, Swarm, Task, Top, Version, Volume, VolumeCreate,
};
use std::collections::VecDeque;
use std::sync::Arc;

/// A piece of output.
#[derive(Clone, Debug)]
pub enum Output {
    /// To stdout.
    Out(String),
    /// To stderr.
    Err(String),
}

/// An input that a command received, with its arrival time.
#[derive(Clone, Debug)]
pub struct RecordedInput {
    /// Virtual time.
    pub at: i64,
    /// The input.
    pub input: CommandInput,
}

/// An input to a command.
#[derive(Clone, Debug)]
pub enum CommandInput {
    /// The daemon's response.
    Answer(Answer),
    /// The contents of a file, or the read error.
    File(Result<Arc<[u8]>, String>),
}

/// The input that a command is waiting for.
#[derive(Clone, Debug)]
pub enum PendingInput {
    /// The response to this request.
    Request(Request),
    /// The contents of the file at this path.
    File(String),
}

/// Why a command returned early.
#[derive(Clone, Debug)]
pub enum Stop {
    /// The command is waiting for the input recorded in its [`Context`].
    Pending,
    /// The command failed: print this error to stderr and exit with status 1.
    Failed(String),
    /// Exit with this status. All output has already been printed.
    Status(i32),
}

/// The result of a command that ran to completion.
#[derive(Clone, Debug, Default)]
pub struct Finish {
    /// Errors for stderr, one per line. If there are any, the exit status is 1.
    pub errors: Vec<String>,
    /// Conditions to wait for before exiting, in order.
    pub waits: VecDeque<Wait>,
}

impl Finish {
    /// Finishes with `errors`, without waiting.
    pub fn with(errors: Vec<String>) -> Result<Finish, Stop> {
        Ok(Finish { errors, waits: VecDeque::new() })
    }
}

/// A condition that the client waits for before it exits.
#[derive(Clone, Debug)]
pub enum Wait {
    /// A service has converged.
    Service {
        /// The service's name or ID, as the command gave it.
        service: String,
        /// Suppress progress output.
        quiet: bool,
        /// Prefix errors with the service's name, as `service scale` does.
        named: bool,
    },
    /// All tasks of a removed stack have terminated.
    Stack {
        /// The stack's name.
        name: String,
    },
    /// A root CA rotation has reached all nodes.
    Rotation {
        /// Suppress progress output.
        quiet: bool,
    },
}

/// The path from which a command reads a line of terminal input.
pub const TERMINAL: &str = "/dev/tty";

/// The input read from [`TERMINAL`] when the user presses Ctrl-P Ctrl-Q.
pub const DETACH_KEYS: &[u8] = b"\x10\x11";

/// An API error or a connection failure.
#[derive(Clone, Debug)]
pub struct RequestError {
    /// The error message that the Docker CLI prints.
    pub text: String,
    /// The HTTP status, or 0 if there was no response.
    pub status: u16,
}

impl RequestError {
    /// Whether the status is 404 Not Found.
    pub fn is_not_found(&self) -> bool {
        self.status == 404
    }
}

impl From<RequestError> for Stop {
    fn from(request_error: RequestError) -> Self {
        Stop::Failed(request_error.text)
    }
}

impl From<String> for Stop {
    fn from(error: String) -> Self {
        Stop::Failed(error)
    }
}

/// The result of an API call. The outer error suspends or aborts the command; the inner one is a failed request.
pub type ApiResult<T> = Result<Result<T, RequestError>, Stop>;

/// The arguments, recorded inputs and output of one run of a command.
pub struct Context<'a> {
    /// The environment of the client process.
    pub environment: &'a Environment,
    /// The command's definition, for usage messages.
    pub command: &'static Command,
    /// Flags and arguments.
    pub flags: &'a ParsedFlags,
    /// See [`Invocation::service`].
    pub service: Option<&'a ServiceSpec>,
    history: &'a [RecordedInput],
    next: usize,
    now: i64,
    output: Vec<Output>,
    /// The number of outputs before those in `output`. An earlier run has printed them.
    pub(super) skipped_outputs: usize,
    /// The previous run's checkpoints for the loops that this run has not reached.
    resumable: VecDeque<Checkpoint>,
    /// This run's checkpoints, in the order of its loops.
    pub(super) checkpoints: VecDeque<Checkpoint>,
    pending: Option<PendingInput>,
    interrupt: Option<OnInterrupt>,
    pub(super) assumptions: Vec<Text>,
    pub(super) exposed: Vec<super::compose::expose::ExposedPorts>,
    /// Why the daemon that `-H` or `DOCKER_HOST` selects cannot be reached.
    pub(super) dial_error: Option<&'a str>,
    pub(super) relaxes_stack_files: bool,
}

/// What Ctrl-C does while the client waits for a response.
#[derive(Clone, Debug)]
pub enum OnInterrupt {
    /// Send the request and keep waiting for the response.
    KeepWaiting(Request),
    /// Send the request and exit.
    Exit(Request),
    /// Send the request, print the text and exit.
    Print(Request, String),
}

impl<'a> Context<'a> {
    /// Creates the context for a run that replays `history`.
    pub fn new(
        environment: &'a Environment,
        invocation: &'a Invocation,
        history: &'a [RecordedInput],
        started: i64,
        resumable: VecDeque<Checkpoint>,
    ) -> Context<'a> {
        let Invocation { command, flags, service } = invocation;
        Context {
            environment,
            command,
            flags,
            service: service.as_deref(),
            history,
            next: 0,
            now: started,
            output: vec![],
            skipped_outputs: 0,
            resumable,
            checkpoints: VecDeque::new(),
            pending: None,
            interrupt: None,
            dial_error: None,
            relaxes_stack_files: false,
            exposed: Vec::new(),
            assumptions: if history.is_empty() {
                super::flags::inert::assumptions(command.path, flags)
            } else {
                Vec::new()
            },
        }
    }

    /// Ends the run. Returns its output, the pending input and the Ctrl-C action.
    pub fn close(self) -> (Vec<Output>, Option<PendingInput>, Option<OnInterrupt>) {
        (self.output, self.pending, self.interrupt)
    }

    /// Makes Ctrl-C send `request` to the daemon instead of terminating the client.
    pub fn on_interrupt(&mut self, request: Request) {
        self.interrupt = Some(OnInterrupt::KeepWaiting(request));
    }

    /// Makes Ctrl-C send `request` to the daemon before terminating the client.
    pub fn on_interrupt_exit(&mut self, request: Request) {
        self.interrupt = Some(OnInterrupt::Exit(request));
    }

    /// Makes Ctrl-C send `call` and print `text` before terminating the client.
    pub fn on_interrupt_print(&mut self, call: Request, text: String) {
        self.interrupt = Some(OnInterrupt::Print(call, text));
    }

    /// The positional arguments.
    pub fn arguments(&self) -> &'a [String] {
        &self.flags.arguments
    }

    /// Virtual time.
    pub fn now(&self) -> i64 {
        self.now
    }

    /// The host's wall-clock time in nanoseconds: virtual time plus the host's clock offset.
    pub fn clock(&self) -> i64 {
        self.now.saturating_add(self.environment.clock_offset)
    }

    /// Prints to stdout.
    pub fn out(&mut self, text: impl Into<String>) {
        self.output.push(Output::Out(text.into()));
    }

    /// Prints to stderr.
    pub fn err(&mut self, text: impl Into<String>) {
        self.output.push(Output::Err(text.into()));
    }

    /// Records a modelling assumption, such as a setting that has no effect. It is not part of the command's output.
    pub fn assume(&mut self, message: Text) {
        self.assumptions.push(message);
    }

    fn next_input(&mut self, pending: impl FnOnce() -> PendingInput) -> Result<&'a CommandInput, Stop> {
        match self.history.get(self.next) {
            Some(recorded) => {
                self.next += 1;
                self.now = recorded.at;
                Ok(&recorded.input)
            }
            None => {
                self.pending = Some(pending());
                Err(Stop::Pending)
            }
        }
    }

    /// Reads a file on the host.
    pub fn file(&mut self, path: &str) -> Result<Result<Arc<[u8]>, String>, Stop> {
        match self.next_input(|| PendingInput::File(path.to_owned()))? {
            CommandInput::File(content) => Ok(content.clone()),
            CommandInput::Answer(_) => {
                Err(Stop::Failed("swarmlab: internal error: expected a file, got an API response".into()))
            }
        }
    }

    /// Sends a request to the daemon.
    pub fn request(&mut self, request: &Request) -> ApiResult<Response> {
        self.request_with(|| request.clone())
    }

    /// Like [`Self::request`], but the request is not built again when its success is replayed.
    pub(super) fn request_with(&mut self, request: impl Fn() -> Request) -> ApiResult<Response> {
        let dial_error = self.dial_error;
        match self.next_input(|| PendingInput::Request(request()))? {
            CommandInput::Answer(Ok(response)) => Ok(Ok(response.clone())),
            CommandInput::Answer(Err(Failure::NoAnswer(_))) if dial_error.is_some() => {
                Ok(Err(RequestError { text: dial_error.unwrap_or_default().to_owned(), status: 0 }))
            }
            CommandInput::Answer(Err(failure)) => Ok(Err(request_error(failure, &request()))),
            CommandInput::File(_) => {
                Err(Stop::Failed("swarmlab: internal error: expected an API response, got a file".into()))
            }
        }
    }

    /// Sends a build or distribution request for an image or a plugin.
    pub fn distribute(&mut self, operation: Operation) -> ApiResult<Response> {
        self.request(&Request::Distribution(operation))
    }

    /// Asks the daemon for a JSON document.
    pub fn query(&mut self, query: Query) -> ApiResult<serde_json::Value> {
        self.expect(&Request::Query(query), |response| match response {
            Response::Document(document) => Some(Arc::unwrap_or_clone(document)),
            _ => None,
        })
    }

    pub(super) fn expect<T>(&mut self, request: &Request, extract: impl FnOnce(Response) -> Option<T>) -> ApiResult<T> {
        match self.request(request)? {
            Err(request_error) => Ok(Err(request_error)),
            Ok(response) => extract(response).map(Ok).ok_or_else(unexpected_response),
        }
    }

    /// Sends a request and discards the response body.
    pub fn order(&mut self, request: &Request) -> ApiResult<()> {
        self.expect(request, |_| Some(()))
    }
}

fn unexpected_response() -> Stop {
    Stop::Failed("swarmlab: unexpected response type from the daemon".into())
}

macro_rules! requests {
    ($($(#[$doc:meta])* $name:ident($($argument:ident: $type:ty),*) -> $answer:ty { $request:expr => $pattern:pat => $value:expr })*) => {
        impl Context<'_> {
            $($(#[$doc])* pub fn $name(&mut self, $($argument: $type),*) -> ApiResult<$answer> {
                self.expect(&$request, |response| match response { $pattern => Some($value), _ => None })
            })*
        }
    };
}

requests! {
    /// Gets information about the daemon and its swarm.
    info() -> Arc<Info> { Request::Info => Response::Info(info) => info }
    /// Gets the engine's version.
    version() -> Arc<Version> { Request::Version => Response::Version(version) => version }
    /// Inspects the swarm, including its join tokens.
    swarm() -> Arc<Swarm> { Request::SwarmInspect => Response::Swarm(swarm) => swarm }
    /// Gets the managers' unlock key.
    unlock_key() -> String { Request::SwarmUnlockKey => Response::UnlockKey(key) => key }
    /// Lists nodes.
    nodes(filters: Filters) -> Arc<Vec<Node>> { Request::NodeList(filters) => Response::Nodes(nodes) => nodes }
    /// Inspects a node.
    node(id: &str) -> Arc<Node> { Request::NodeInspect(id.to_owned()) => Response::Node(node) => node }
    /// Lists services.
    services(filters: Filters, status: bool) -> Arc<Vec<Service>> {
        Request::ServiceList { filters, status } => Response::Services(services) => services
    }
    /// Inspects a service.
    service(id: &str, insert_defaults: bool) -> Arc<Service> {
        Request::ServiceInspect { id: id.to_owned(), insert_defaults } => Response::Service(service) => service
    }
    /// Lists tasks.
    tasks(filters: Filters) -> Arc<Vec<Task>> { Request::TaskList(filters) => Response::Tasks(tasks) => tasks }
    /// Inspects a task.
    task(id: &str) -> Arc<Task> { Request::TaskInspect(id.to_owned()) => Response::Task(task) => task }
    /// Lists the host's containers.
    containers(all: bool, limit: Option<usize>, filters: Filters) -> Arc<Vec<ContainerSummary>> {
        Request::ContainerList { all, limit, filters } => Response::Containers(containers) => containers
    }
    /// Inspects a container.
    container(id: &str) -> Arc<ContainerInspect> {
        Request::ContainerInspect(id.to_owned()) => Response::Container(container) => container
    }
    /// Reads the next chunk of a container's output, starting the container first if `start` is set.
    read_output(id: &str, seen: u64, start: bool) -> AttachChunk {
        Request::ContainerAttach { id: id.to_owned(), seen, start } => Response::Attached(part) => part
    }
    /// Waits for a container to exit or be removed, and returns its exit status.
    wait_container(id: &str, removed: bool) -> i32 {
        Request::ContainerWait { id: id.to_owned(), removed } => Response::ContainerEnded(status) => status
    }
    /// Runs a command in a container, and returns its output and exit status.
    exec(request: ExecRequest) -> Arc<ExecResult> {
        Request::ContainerExec(Box::new(request)) => Response::Executed(result) => result
    }
    /// Lists a container's processes.
    top(id: &str, options: Vec<String>) -> Arc<Top> {
        Request::ContainerTop { id: id.to_owned(), options } => Response::Top(top) => top
    }
    /// Inspects a local image.
    image(name: &str) -> Arc<ImageInspect> {
        Request::ImageInspect(name.to_owned()) => Response::Image(image) => image
    }
    /// Lists the host's volumes.
    volumes(filters: Filters) -> Arc<Vec<Volume>> { Request::VolumeList(filters) => Response::Volumes(volumes) => volumes }
    /// Inspects a volume.
    volume(name: &str) -> Arc<Volume> {
        Request::VolumeInspect(name.to_owned()) => Response::Volume(volume) => volume
    }
    /// Creates a volume.
    create_volume(wanted: VolumeCreate) -> Arc<Volume> {
        Request::VolumeCreate(wanted) => Response::Volume(volume) => volume
    }
    /// Sends a prune request, and returns the removed objects and the reclaimed bytes.
    prune(request: Request) -> Pruned { request => Response::Pruned(pruned) => pruned }
    /// Reads the next batch of daemon events.
    events(wanted: EventsRequest) -> Arc<Events> { Request::Events(wanted) => Response::Events(events) => events }
    /// Lists local images.
    images() -> Arc<Vec<ImageSummary>> { Request::ImageList => Response::Images(images) => images }
    /// Lists networks.
    networks(filters: Filters) -> Arc<Vec<Network>> {
        Request::NetworkList(filters) => Response::Networks(networks) => networks
    }
    /// Inspects a network. A non-empty `scope` restricts the lookup to that scope.
    network(id: &str, scope: &str) -> Arc<Network> {
        Request::NetworkInspect { id: id.to_owned(), scope: scope.to_owned(), verbose: false } =>
            Response::Network(network) => network
    }
    /// Inspects a network verbosely, including its services.
    network_with_services(id: &str) -> Arc<Network> {
        Request::NetworkInspect { id: id.to_owned(), scope: String::new(), verbose: true } =>
            Response::Network(network) => network
    }
    /// Lists secrets or configs.
    files(kind: FileKind, filters: Filters) -> Arc<Vec<File>> {
        Request::FileList { kind, filters } => Response::Files(files) => files
    }
    /// Inspects a secret or a config.
    file_object(kind: FileKind, id: &str) -> Arc<File> {
        Request::FileInspect { kind, id: id.to_owned() } => Response::File(file) => file
    }
    /// Sends a create request, and returns the new object's ID.
    create(request: Request) -> String { request => Response::Created(id) => id }
    /// Sends a delete or prune request, and returns the names of the removed objects.
    delete(request: Request) -> Vec<String> { request => Response::Deleted(names) => names }
    /// Sends a logs request, and returns the lines.
    lines(request: Request) -> Arc<Vec<LogLine>> { request => Response::Logs(lines) => lines }
    /// Reads the next chunk of a service's log stream.
    log_part(request: Request) -> LogPart { request => Response::LogPart(part) => part }
}
