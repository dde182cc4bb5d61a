//! Turns the output of a job into an HTTP response.

use http_body_util::{Either, Full};
use hyper::body::{Body, Bytes, Frame};
use serde_json::{Value, json};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use tokio::sync::mpsc::Receiver;

pub type Response = hyper::Response<Either<Full<Bytes>, Reply>>;

const JSON: &str = "application/json";
const MULTIPLEXED: &str = "application/vnd.docker.multiplexed-stream";
const RAW: &str = "application/vnd.docker.raw-stream";

fn response(status: u16, content_type: &'static str, body: Either<Full<Bytes>, Reply>) -> Response {
    hyper::Response::builder()
        .status(hyper::StatusCode::from_u16(status).unwrap_or(hyper::StatusCode::INTERNAL_SERVER_ERROR))
        .header("Api-Version", "1.55")
        .header("Docker-Experimental", "false")
        .header("Ostype", "linux")
        .header("Server", concat!("swarmlab/", env!("CARGO_PKG_VERSION")))
        .header("Content-Type", content_type)
        .body(body)
        .expect("the headers are constants")
}

pub fn complete(status: u16, content_type: &'static str, body: Bytes) -> Response {
    response(status, content_type, Either::Left(Full::new(body)))
}

pub fn json_response(status: u16, value: &Value) -> Response {
    complete(status, JSON, format!("{value}\n").into())
}

/// An HTTP status and a message, sent in Docker's error format.
pub struct Refusal(pub u16, pub String);

impl Refusal {
    pub fn response(self) -> Response {
        json_response(self.0, &json!({ "message": self.1 }))
    }
}

/// Output of a job, in the format of `docker lab-api`. The last part carries the exit status.
pub struct Part {
    pub text: String,
    pub exit: Option<i32>,
}

impl Part {
    pub fn json(status: u16, value: &Value) -> Self {
        Self { text: format!("{status} json\n{value}\n"), exit: Some(0) }
    }

    pub fn error(status: u16, message: &str) -> Self {
        Self::json(status, &json!({ "message": message }))
    }
}

/// A response whose status is known. Dropping it cancels the job.
pub struct Reply {
    pub status: u16,
    pub content_type: &'static str,
    /// Output that has been received but not yet sent.
    pub pending: Part,
    rest: Receiver<Part>,
}

impl Reply {
    pub async fn receive(mut rest: Receiver<Part>) -> Self {
        let first = rest.recv().await.unwrap_or_else(|| Part::error(503, "swarmlab: the server is shutting down"));
        let (head, body) = first.text.split_once('\n').unwrap_or_default();
        let mut words = head.split(' ');
        let status = words.next().and_then(|word| word.parse().ok()).unwrap_or(500);
        let content_type = match words.next() {
            Some("json") => JSON,
            Some("multiplexed") => MULTIPLEXED,
            Some("raw") => RAW,
            _ => "text/plain; charset=utf-8",
        };
        Self { status, content_type, pending: Part { text: body.to_owned(), exit: first.exit }, rest }
    }

    /// Takes the pending output in its wire format.
    pub fn take_bytes(&mut self) -> Bytes {
        let text = std::mem::take(&mut self.pending.text);
        if ![MULTIPLEXED, RAW].contains(&self.content_type) {
            return text.into();
        }
        let mut bytes = Vec::new();
        for record in text.lines().filter_map(|line| line.parse::<Value>().ok()) {
            let payload = record[1].as_str().unwrap_or_default();
            if self.content_type == MULTIPLEXED && !payload.is_empty() {
                bytes.extend([record[0].as_u64().unwrap_or(1) as u8, 0, 0, 0]);
                bytes.extend((payload.len() as u32).to_be_bytes());
            }
            bytes.extend(payload.as_bytes());
        }
        bytes.into()
    }

    pub fn into_response(mut self) -> Response {
        match self.pending.exit {
            Some(_) => complete(self.status, self.content_type, self.take_bytes()),
            None => self.into_stream(),
        }
    }

    /// A chunked response, which clients expect of a stream even if it has already ended.
    pub fn into_stream(self) -> Response {
        response(self.status, self.content_type, Either::Right(self))
    }
}

impl Body for Reply {
    type Data = Bytes;
    type Error = &'static str;

    fn poll_frame(mut self: Pin<&mut Self>, context: &mut Context) -> Poll<Option<Result<Frame<Bytes>, Self::Error>>> {
        while self.pending.text.is_empty() {
            let next = match self.pending.exit {
                Some(0) => return Poll::Ready(None),
                Some(_) => None,
                None => ready!(self.rest.poll_recv(context)),
            };
            // An error aborts the connection, so the client cannot mistake a broken stream for a complete one.
            let Some(next) = next else { return Poll::Ready(Some(Err("the stream was interrupted"))) };
            self.pending = next;
        }
        Poll::Ready(Some(Ok(Frame::data(self.take_bytes()))))
    }
}
