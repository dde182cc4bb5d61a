//! Performs one Engine API call given in its HTTP form.
//!
//! In recordings and at the prompt, a call is the command `docker lab-api METHOD TARGET [BODY]`.

mod decode;
mod encode;
mod message;
mod route;

pub use message::{ApiCall, BodyFormat, ResponseHead, ResponsePart};

use super::{Effect, Environment, Input};
use crate::swarm::api::time::rfc3339_fixed;
use crate::swarm::api::{ApiError, EventsRequest, Failure, LogLine, Request, Response};
use route::Query;
use serde_json::Value;

/// The word after `docker`.
pub(super) const COMMAND: &str = "lab-api";

/// Seconds by which the caller's calendar is ahead of the simulated one. Timestamps are converted in both directions.
const SHIFT_VARIABLE: &str = "SWARMLAB_CALENDAR_SHIFT";

const SECOND: i64 = 1_000_000_000;

fn not_modelled(feature: &str) -> ApiError {
    ApiError::new(501, format!("swarmlab: {feature} is not modelled; see `swarmlab docs serve`"))
}

/// The next part of the response, and the next request to the daemon.
pub(super) type Step = (ResponsePart, Option<Effect>);

fn error_response(error: &ApiError) -> Step {
    (ResponsePart::error(error.status, &error.message), None)
}

/// A call in progress.
#[derive(Clone, Debug)]
pub(super) struct Exchange {
    request: Request,
    query: Query,
    host: String,
    clock_offset: i64,
    /// ID of the latest request to the daemon.
    last_request: u64,
    /// Whether the response head has been produced and the body is being streamed.
    streaming: bool,
    tty: bool,
    /// The service log subscription to cancel if the caller disconnects.
    subscription: Option<u64>,
}

impl Exchange {
    /// Starts a call. Returns no exchange if the request is invalid.
    pub(super) fn start(words: &[String], environment: &Environment) -> (Option<Self>, Step) {
        let shift = environment.variables.get(SHIFT_VARIABLE).and_then(|text| text.parse::<i32>().ok());
        let shift = i64::from(shift.unwrap_or(0)) * SECOND;
        let routed = match words {
            [method, target] => route::route(method, target, "", shift),
            [method, target, body] => route::route(method, target, body, shift),
            _ => Err(ApiError::new(400, "usage: docker lab-api METHOD TARGET [BODY]")),
        };
        let (request, query) = match routed {
            Ok(routed) => routed,
            Err(error) => return (None, error_response(&error)),
        };
        // A stream may stay silent, so first send a request that returns immediately to determine the status.
        let first = match request.clone() {
            Request::ServiceLogs { id, task: true, .. } => Request::TaskInspect(id),
            Request::ServiceLogs { id, .. } => Request::ServiceInspect { id, insert_defaults: false },
            Request::ContainerLogs { id, .. } => Request::ContainerInspect(id),
            Request::Events(events) => Request::Events(EventsRequest { since: None, until: Some(i64::MIN), ..events }),
            other => other,
        };
        let (host, clock_offset) = (environment.host.clone(), environment.clock_offset);
        let mut exchange = Self {
            request,
            query,
            host,
            clock_offset,
            last_request: 0,
            streaming: false,
            tty: false,
            subscription: None,
        };
        let request = exchange.send(first);
        (Some(exchange), (ResponsePart::default(), Some(request)))
    }

    fn send(&mut self, body: Request) -> Effect {
        self.last_request += 1;
        Effect::Request { request: self.last_request, body }
    }

    pub(super) fn step(&mut self, input: Input, now: i64) -> Step {
        let clock = now.saturating_add(self.clock_offset);
        match input {
            Input::Interrupt => {
                let unsubscribe = self.subscription.map(|stream| self.send(Request::ServiceLogsLeave(stream)));
                (ResponsePart::default().end(130), unsubscribe)
            }
            Input::Answer { request, answer } if request == self.last_request => match answer {
                Ok(response) if self.streaming => self.continue_stream(&response, clock),
                Ok(response) => self.respond(&response, clock),
                Err(failure) => self.fail(failure),
            },
            _ => Step::default(),
        }
    }

    fn fail(&self, failure: Failure) -> Step {
        let part = ResponsePart::default();
        match failure {
            Failure::NoAnswer(_) if self.streaming => (part.end(1), None),
            Failure::NoAnswer(_) => {
                let message = format!("swarmlab: the Docker daemon on {} is not running", self.host);
                error_response(&ApiError::new(502, message))
            }
            // The container whose log was being followed has been removed.
            Failure::Api(error) if self.streaming && error.status == 404 => (part.end(0), None),
            Failure::Api(error) if self.streaming => (part.with(3, error.message).end(0), None),
            Failure::Api(error) => error_response(&error),
        }
    }

    fn respond(&mut self, response: &Response, clock: i64) -> Step {
        let log_format = |tty| if tty { BodyFormat::Raw } else { BodyFormat::Multiplexed };
        let (format, follow) = match (&mut self.request, response) {
            (Request::Events(events_request), Response::Events(part)) => {
                events_request.after = events_request.since.is_none().then_some(part.last);
                (BodyFormat::Json, events_request.until.is_none())
            }
            (Request::ServiceLogs { id, options, .. } | Request::ContainerLogs { id, options }, _) => {
                (*id, self.tty) = match response {
                    Response::Service(object) => (object.id.clone(), object.spec.task_template.container_spec.tty),
                    Response::Task(object) => (object.id.clone(), object.spec.container_spec.tty),
                    Response::Container(object) => (object.id.clone(), object.config.tty),
                    _ => (id.clone(), false),
                };
                (log_format(self.tty), options.follow)
            }
            (Request::ContainerExec(exec), Response::Executed(result)) => {
                let part = ResponsePart::begin(200, log_format(exec.tty));
                return (part.with(1, result.stdout.clone()).with(2, result.stderr.clone()).end(result.status), None);
            }
            _ if self.query.path == "/_ping" => {
                return (ResponsePart::begin(200, BodyFormat::Text).with(0, "OK".into()).end(0), None);
            }
            _ => {
                let (status, values) = encode::response(&self.request, response, clock);
                return (ResponsePart::begin(status, BodyFormat::Json).with(0, self.json_lines(values)).end(0), None);
            }
        };
        self.streaming = true;
        let head = Some(ResponseHead { status: 200, format, follow });
        (ResponsePart { head, ..ResponsePart::default() }, Some(self.send(self.request.clone())))
    }

    fn continue_stream(&mut self, response: &Response, clock: i64) -> Step {
        let expired = self.query.until.is_some_and(|until| until <= clock);
        let attach = |id: &String, cursor| Request::ContainerAttach { id: id.clone(), seen: cursor, start: false };
        let (frames, next) = match (&self.request, response) {
            (Request::Events(events_request), Response::Events(part)) => (
                vec![(0, self.json_lines(part.events.iter().map(super::command::events::value).collect()))],
                (!part.over)
                    .then(|| Request::Events(EventsRequest { after: Some(part.last), ..events_request.clone() })),
            ),
            (_, Response::LogPart(part)) => {
                self.subscription = Some(part.stream);
                let mut frames = self.log_frames(&part.lines);
                if let Some(Err(error)) = &part.ended {
                    frames.push((3, format!("Error grabbing logs: {error}\n")));
                }
                (frames, part.ended.is_none().then_some(Request::ServiceLogsNext(part.stream)))
            }
            (Request::ContainerLogs { id, options }, Response::Logs(lines)) => {
                let cursor = u64::try_from(lines.last().map_or(clock, |line| line.at + 1)).unwrap_or(0);
                (self.log_frames(lines), (options.follow && !expired).then(|| attach(id, cursor)))
            }
            (Request::ContainerLogs { id, .. }, Response::Attached(part)) => {
                (self.log_frames(&part.lines), (part.ended.is_none() && !expired).then(|| attach(id, part.seen)))
            }
            _ => (Vec::new(), None),
        };
        (ResponsePart { head: None, frames, exit: next.is_none().then_some(0) }, next.map(|next| self.send(next)))
    }

    fn json_lines(&self, values: Vec<Value>) -> String {
        let mut text = String::new();
        for mut value in values {
            encode::shift_timestamps(&mut value, self.query.shift);
            text += &super::json::compact(&value, false);
            text.push('\n');
        }
        text
    }

    fn log_frames(&self, lines: &[LogLine]) -> Vec<(u8, String)> {
        let mut frames = Vec::new();
        for line in lines.iter().filter(|line| self.query.until.is_none_or(|until| line.at <= until)) {
            let stderr = line.stderr && !self.tty;
            if !self.query.flag(if stderr { "stderr" } else { "stdout" }) {
                continue;
            }
            let mut parts = Vec::new();
            if self.query.flag("timestamps") {
                parts.push(rfc3339_fixed(line.at.saturating_add(self.query.shift)));
            }
            if self.query.flag("details") {
                parts.push(if self.subscription.is_some() { line.attributes_in_swarm() } else { line.attributes() });
            }
            parts.push(line.text.clone() + if self.tty { "\r\n" } else { "\n" });
            frames.push((1 + u8::from(stderr), parts.join(" ")));
        }
        frames
    }
}
