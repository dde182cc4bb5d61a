//! The released way to run a [`Client`] by hand: a program passes its [`Effect`]s to [`World::request`], and the events of
//! [`World::take_told`] back. swarmlab itself uses the private types that these functions convert.
//!
//! The released types cannot express every call and reply. So that `docker build` and `docker inspect` still work in such a
//! program, the rest crosses this boundary as JSON, behind a prefix that no image reference or ID can have. Neither the model
//! nor the client sees that form.

use crate::docker::{Action, Client, Environment, Input};
use crate::net::HostId;
use crate::swarm::api::call::{ApiCall, Reply};
use crate::swarm::api::create::CreateCall;
use crate::swarm::api::distribution::Operation;
use crate::swarm::api::query::Query;
use crate::swarm::api::{Labels, Request, Response};
use crate::swarm::world::event::ClientId;
use crate::swarm::world::{ClientEvent, World};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

const PREFIX: char = '\0';

/// An action that the caller must perform for the client.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Send a request to the local daemon.
    Request {
        /// Request ID, repeated in [`Input::Answer`].
        request: u64,
        /// The request.
        body: Request,
    },
    /// Deliver [`Input::Timer`] after a delay.
    Timer {
        /// Delay in nanoseconds.
        after: i64,
    },
    /// Read a file on the client's host.
    ReadFile {
        /// The path as the user typed it.
        path: String,
    },
    /// Write to stdout.
    Stdout(String),
    /// Write to stderr.
    Stderr(String),
    /// Exit with this status. Always the last effect.
    Exit(i32),
}

impl From<Action> for Effect {
    fn from(action: Action) -> Self {
        match action {
            Action::Call { request, call } => Self::Request { request, body: call.into_released() },
            Action::Timer { after } => Self::Timer { after },
            Action::ReadFile { path } => Self::ReadFile { path },
            Action::Stdout(text) => Self::Stdout(text),
            Action::Stderr(text) => Self::Stderr(text),
            Action::Exit(status) => Self::Exit(status),
        }
    }
}

impl Client {
    /// Starts a process. `args` excludes `docker`; `now` is virtual time in nanoseconds.
    pub fn start(args: &[String], environment: Environment, now: i64) -> (Client, Vec<Effect>) {
        let (client, actions) = Self::spawn(args, None, environment, now);
        (client, actions.into_iter().map(Effect::from).collect())
    }

    /// Handles an input. Unexpected inputs, and all inputs after exit, are ignored.
    pub fn step(&mut self, input: Input, now: i64) -> Vec<Effect> {
        let actions = if let Input::Answer { request, answer: Ok(Response::Created(text)) } = &input
            && let Some(reply) = decode(text)
        {
            self.handle_reply(*request, Arc::new(reply), now)
        } else {
            self.handle(input, now)
        };
        actions.into_iter().map(Effect::from).collect()
    }
}

impl World {
    /// Sends a client's request to the daemon on `host`.
    pub fn request(&mut self, client: ClientId, number: u64, host: HostId, body: Request) {
        self.call(client, number, host, ApiCall::from_released(body));
    }

    /// Takes the pending client events.
    pub fn take_told(&mut self) -> Vec<ClientEvent> {
        let convert = |pair: (ClientEvent, Option<Arc<Reply>>)| match pair {
            (ClientEvent::Answer { client, number, .. }, Some(reply)) => {
                ClientEvent::Answer { client, number, answer: Arc::new(Ok(reply.to_released())) }
            }
            (event, _) => event,
        };
        self.take_client_events().into_iter().map(convert).collect()
    }
}

/// What a [`Request`] cannot express.
#[derive(Serialize, Deserialize)]
enum Extension {
    Distribution(Operation),
    Query(Query),
    CancelInfo,
}

fn encode(value: &impl Serialize) -> String {
    format!("{PREFIX}{}", serde_json::to_string(value).expect("plain data is always JSON"))
}

fn decode<T: DeserializeOwned>(text: &str) -> Option<T> {
    serde_json::from_str(text.strip_prefix(PREFIX)?).ok()
}

impl ApiCall {
    fn into_released(self) -> Request {
        let extension = match self {
            Self::Engine(request) => return request,
            Self::Create(call) => {
                let CreateCall { mut config, tmpfs } = *call;
                config.spec.labels.insert(PREFIX.into(), encode(&tmpfs));
                return Request::ContainerCreate(Box::new(config));
            }
            Self::Distribution(operation) => Extension::Distribution(operation),
            Self::Query(query) => Extension::Query(query),
            Self::CancelInfo => Extension::CancelInfo,
        };
        Request::ImagePull(encode(&extension))
    }

    pub(crate) fn from_released(request: Request) -> Self {
        match request {
            Request::ContainerCreate(mut config) => {
                let tmpfs: Option<Labels> = config.spec.labels.remove(&*PREFIX.to_string()).as_deref().and_then(decode);
                CreateCall { config: *config, tmpfs: tmpfs.unwrap_or_default() }.into()
            }
            Request::ImagePull(text) => match decode(&text) {
                Some(Extension::Distribution(operation)) => Self::Distribution(operation),
                Some(Extension::Query(query)) => Self::Query(query),
                Some(Extension::CancelInfo) => Self::CancelInfo,
                None => Self::Engine(Request::ImagePull(text)),
            },
            request => Self::Engine(request),
        }
    }
}

impl Reply {
    pub(crate) fn to_released(&self) -> Response {
        Response::Created(encode(self))
    }
}
