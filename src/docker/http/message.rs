//! Engine API calls and responses, as exchanged with the HTTP server.

use super::target::path_of;
use crate::swarm::api::distribution::Credentials;
use serde_json::{Value, json};

/// An HTTP request to the Engine API.
#[derive(Clone, Debug)]
pub struct ApiCall {
    /// The HTTP method.
    pub method: String,
    /// The path and the query string.
    pub target: String,
    /// The JSON body, or an empty string.
    pub body: String,
    pub(crate) credentials: Option<Credentials>,
}

impl ApiCall {
    /// Creates a call. It is validated when it runs. The credentials in the body of `POST /auth` are discarded.
    pub fn new(method: &str, target: &str, body: &str) -> Self {
        let is_login = path_of(target) == ["auth"];
        let credentials = is_login.then(|| Credentials::from_json(body.as_bytes()));
        let body = if is_login { "" } else { body.trim() };
        Self { method: method.into(), target: target.into(), body: body.into(), credentials }
    }

    /// Adds an `X-Registry-Auth` header. The call keeps only whether it holds credentials, and for which registry.
    #[must_use]
    pub fn with_registry_auth(self, header: &str) -> Self {
        let sent = (!header.is_empty()).then(|| Credentials::from_header(header));
        Self { credentials: self.credentials.or(sent), ..self }
    }
}

/// The encoding of a response body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BodyFormat {
    /// One JSON value per line.
    Json,
    /// Plain text.
    Text,
    /// A container's output, with a header before each frame.
    Multiplexed,
    /// The output of a container that has a terminal.
    Raw,
}

/// The status and headers of a response.
#[derive(Clone, Copy, Debug)]
pub struct ResponseHead {
    /// The HTTP status.
    pub status: u16,
    /// The encoding of the body.
    pub format: BodyFormat,
    /// Whether the body is an open-ended stream.
    pub follow: bool,
    /// The `Swarm` header of a ping, such as `active/manager`.
    pub swarm: Option<&'static str>,
}

impl ResponseHead {
    pub(super) fn new(status: u16, format: BodyFormat, follow: bool) -> Self {
        Self { status, format, follow, swarm: None }
    }
}

/// One increment of a response.
#[derive(Clone, Debug, Default)]
pub struct ResponsePart {
    /// Set in the first part.
    pub head: Option<ResponseHead>,
    /// Text with its stream: 1 for stdout, 2 for stderr, 3 for a daemon error, and 0 if it is not a container's output.
    pub frames: Vec<(u8, String)>,
    /// Set in the last part: 0 if the response is complete, or the exit status of an exec command.
    pub exit: Option<i32>,
    /// The rest of the response waits for a running container to exit, so simulated time has to pass.
    pub awaits_exit: bool,
}

impl ResponsePart {
    /// The first part of a response, with an empty body.
    pub fn begin(status: u16, format: BodyFormat) -> Self {
        Self { head: Some(ResponseHead::new(status, format, false)), ..Self::default() }
    }

    /// A complete response with a JSON body.
    pub fn json(status: u16, value: &Value) -> Self {
        Self::begin(status, BodyFormat::Json).with(0, format!("{value}\n")).end(0)
    }

    /// A complete response in Docker's error format.
    pub fn error(status: u16, message: &str) -> Self {
        Self::json(status, &json!({ "message": message })).end(1)
    }

    pub(crate) fn with(mut self, stream: u8, text: String) -> Self {
        self.frames.push((stream, text));
        self
    }

    pub(crate) fn end(self, exit: i32) -> Self {
        Self { exit: Some(exit), ..self }
    }

    pub(crate) fn append(&mut self, mut next: Self) {
        (self.head, self.exit) = (self.head.or(next.head), next.exit);
        self.awaits_exit |= next.awaits_exit;
        self.frames.append(&mut next.frames);
    }

    /// The part as `docker lab-api` prints it: `STATUS FORMAT [follow]`, then the body, with a container's output as
    /// lines of `[STREAM,"text"]`.
    pub(crate) fn printed(&self) -> String {
        let head = self.head.map(|ResponseHead { status, format, follow, .. }| {
            let format = match format {
                BodyFormat::Json => "json",
                BodyFormat::Text => "text",
                BodyFormat::Multiplexed => "multiplexed",
                BodyFormat::Raw => "raw",
            };
            format!("{status} {format}{}\n", if follow { " follow" } else { "" })
        });
        let frames = self.frames.iter().map(|(stream, text)| match stream {
            0 => text.clone(),
            _ => format!("{}\n", json!([stream, text])),
        });
        head.into_iter().chain(frames).collect()
    }
}
