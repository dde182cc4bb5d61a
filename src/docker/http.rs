//! Performs one Engine API call given in its HTTP form.
//!
//! In recordings and at the prompt, a call is the command `docker lab-api METHOD TARGET [BODY] [CREDENTIALS]`.

mod credentials;
mod decode;
mod encode;
mod message;
mod route;
mod target;
mod upload;
mod version;
mod watch;

pub use message::{ApiCall, BodyFormat, ResponseHead, ResponsePart};
pub(crate) use upload::Upload;

use super::{Action, Environment, Input};
use crate::swarm::api::distribution::{Credentials, Operation};
use crate::swarm::api::query::{Query, StatsQuery};
use crate::swarm::api::time::rfc3339_fixed;
use crate::swarm::api::{ApiError, EventsRequest, Failure, LogLine, Request, Response};
use route::Endpoint;
use serde_json::{Value, json};
use target::Target;
use watch::Watch;

/// The word after `docker`.
pub(crate) const COMMAND: &str = "lab-api";

/// Seconds by which the caller's calendar is ahead of the simulated one. Timestamps are converted in both directions.
const SHIFT_VARIABLE: &str = "SWARMLAB_CALENDAR_SHIFT";

const SECOND: i64 = 1_000_000_000;

fn invalid(message: impl Into<String>) -> ApiError {
    ApiError::new(400, message)
}

fn not_modelled(feature: &str) -> ApiError {
    ApiError::new(501, format!("swarmlab: {feature} is not modelled; see `swarmlab docs serve`"))
}

/// The next part of the response, and the next request to the daemon.
pub(super) type Step = (ResponsePart, Option<Action>);

fn unexpected_response() -> ApiError {
    ApiError::new(500, "swarmlab: unexpected response type from the daemon")
}

fn log_format(tty: bool) -> BodyFormat {
    if tty { BodyFormat::Raw } else { BodyFormat::Multiplexed }
}

fn sample(query: StatsQuery) -> Request {
    Request::Query(Query::Stats(query))
}

fn error_response(error: &ApiError) -> Step {
    (ResponsePart::error(error.status, &error.message), None)
}

/// What the pending request of a call is for.
#[derive(Clone, Debug)]
enum Phase {
    /// Presents the caller's credentials to the daemon.
    Credentials,
    /// Returns at once and determines the status, because a stream may stay silent and a start may be redundant.
    Probe,
    Main,
    /// The response head has been produced, and the body is being streamed.
    Streaming,
    Watching(Watch),
}

/// A call in progress.
#[derive(Clone, Debug)]
pub(super) struct Exchange {
    endpoint: Endpoint,
    target: Target,
    phase: Phase,
    host: String,
    clock_offset: i64,
    started: i64,
    /// ID of the latest request to the daemon.
    last_request: u64,
    tty: bool,
    /// The service log subscription to cancel if the caller disconnects.
    subscription: Option<u64>,
}

impl Exchange {
    /// Starts a call. Returns no exchange if the request is invalid.
    pub(super) fn start(words: &[String], environment: &Environment, now: i64) -> (Option<Self>, Step) {
        let shift = environment.variables.get(SHIFT_VARIABLE).and_then(|text| text.parse::<i32>().ok());
        let shift = i64::from(shift.unwrap_or(0)) * SECOND;
        let credentials = words.last().and_then(|word| Credentials::from_word(word));
        let route = |method: &str, target: &str, body: &str| {
            let target = Target::parse(target, shift)?;
            Ok((route::route(method, &target, body, credentials.as_ref())?, target))
        };
        let routed = match &words[..words.len() - usize::from(credentials.is_some())] {
            [method, target] => route(method, target, ""),
            [method, target, body] => route(method, target, body),
            _ => Err(invalid("usage: docker lab-api METHOD TARGET [BODY] [--credentials[=REGISTRY] | --anonymous]")),
        };
        let (endpoint, target) = match routed {
            Ok(routed) => routed,
            Err(error) => return (None, error_response(&error)),
        };
        let mut exchange = Self {
            endpoint,
            target,
            phase: Phase::Credentials,
            host: environment.host.clone(),
            clock_offset: environment.clock_offset,
            started: now,
            last_request: 0,
            tty: false,
            subscription: None,
        };
        let step = match credentials {
            Some(credentials) => {
                exchange.proceed(Phase::Credentials, Request::Distribution(Operation::Present(credentials)))
            }
            None => exchange.begin(),
        };
        (Some(exchange), step)
    }

    fn begin(&mut self) -> Step {
        let probe = match self.endpoint.clone() {
            Endpoint::Engine(Request::ServiceLogs { id, task: true, .. }) => Request::TaskInspect(id),
            Endpoint::Engine(Request::ServiceLogs { id, .. }) => Request::ServiceInspect { id, insert_defaults: false },
            Endpoint::Engine(
                Request::ContainerLogs { id, .. } | Request::ContainerStart(id) | Request::ContainerStop { id, .. },
            )
            | Endpoint::Watch(id, _) => Request::ContainerInspect(id),
            Endpoint::Engine(Request::Events(events)) => {
                if let Err(error) = super::command::events::check_range(&events, self.target.shift) {
                    return error_response(&error);
                }
                Request::Events(EventsRequest { since: None, until: Some(i64::MIN), ..events })
            }
            Endpoint::Engine(request) => return self.proceed(Phase::Main, request),
            Endpoint::Operation(requested) => return self.proceed(Phase::Main, Request::Distribution(requested)),
            Endpoint::Stats(query, _) => return self.proceed(Phase::Main, sample(query)),
            Endpoint::Query(query) => return self.proceed(Phase::Main, Request::Query(query)),
        };
        self.proceed(Phase::Probe, probe)
    }

    fn proceed(&mut self, phase: Phase, request: Request) -> Step {
        self.phase = phase;
        (ResponsePart::default(), Some(self.send(request)))
    }

    /// Sends the next request of a stream, or ends the response if there is none.
    fn stream(&mut self, (part, next): watch::Progress) -> Step {
        (ResponsePart { exit: next.is_none().then_some(0), ..part }, next.map(|next| self.send(next)))
    }

    fn send(&mut self, call: Request) -> Action {
        self.last_request += 1;
        Action::Call { request: self.last_request, call }
    }

    pub(super) fn step(&mut self, input: Input, now: i64) -> Step {
        let clock = now.saturating_add(self.clock_offset);
        match input {
            Input::Interrupt => {
                let unsubscribe = self.subscription.map(|stream| self.send(Request::ServiceLogsLeave(stream)));
                (ResponsePart::default().end(130), unsubscribe)
            }
            Input::Answer { request, answer } if request == self.last_request => match (answer, &mut self.phase) {
                (Err(failure), _) => self.fail(failure),
                (Ok(_), Phase::Credentials) => self.begin(),
                (Ok(Response::Document(samples)), _) if matches!(self.endpoint, Endpoint::Stats(..)) => {
                    self.send_stats(samples.as_array().map_or(&[], Vec::as_slice))
                }
                (Ok(response), Phase::Probe) => self.after_probe(&response),
                (Ok(response), Phase::Main) => (self.respond(&response, clock), None),
                (Ok(response), Phase::Streaming) => self.continue_stream(&response, clock),
                (Ok(response), Phase::Watching(watch)) => {
                    let progress = watch.step(&response, &self.target);
                    self.stream(progress)
                }
            },
            _ => Step::default(),
        }
    }

    fn fail(&self, failure: Failure) -> Step {
        let part = ResponsePart::default();
        let streaming = matches!(self.phase, Phase::Streaming | Phase::Watching(_));
        match failure {
            Failure::NoAnswer(_) if streaming => (part.end(1), None),
            Failure::NoAnswer(_) => {
                let message = format!("swarmlab: the Docker daemon on {} is not running", self.host);
                error_response(&ApiError::new(502, message))
            }
            // The start request reports the error, so the attach stream just ends.
            Failure::Api(_) if matches!(&self.phase, Phase::Watching(watch) if watch.is_attach()) => {
                (part.end(0), None)
            }
            // The container whose log was being followed has been removed.
            Failure::Api(error) if streaming && error.status == 404 => (part.end(0), None),
            Failure::Api(error) if streaming => (part.with(3, error.message).end(0), None),
            Failure::Api(error) => error_response(&error),
        }
    }

    fn after_probe(&mut self, response: &Response) -> Step {
        let (format, follow, request) = match (&mut self.endpoint, response) {
            (Endpoint::Watch(name, goal), Response::Container(container)) => {
                if let Some(conflict) = goal.conflict(name, container) {
                    return error_response(&conflict);
                }
                let began = (self.started, self.started.saturating_add(self.clock_offset));
                let (watch, progress) = Watch::start(*goal, container, &self.target, began);
                self.phase = Phase::Watching(watch);
                return self.stream(progress);
            }
            (Endpoint::Engine(Request::Events(events)), Response::Events(part)) => {
                events.after = events.since.or(events.until).is_none().then_some(part.last);
                (BodyFormat::Json, events.until.is_none(), Request::Events(events.clone()))
            }
            (
                Endpoint::Engine(request @ (Request::ContainerStart(_) | Request::ContainerStop { .. })),
                Response::Container(container),
            ) => {
                let starts = matches!(request, Request::ContainerStart(_));
                if starts == container.state.running && !container.state.paused {
                    return (ResponsePart::begin(304, BodyFormat::Json).end(0), None);
                }
                let request = request.clone();
                return self.proceed(Phase::Main, request);
            }
            (Endpoint::Engine(request), _) => {
                let (Request::ServiceLogs { id, options, .. } | Request::ContainerLogs { id, options }) = request
                else {
                    return error_response(&unexpected_response());
                };
                (*id, self.tty) = match response {
                    Response::Service(object) => (object.id.clone(), object.spec.task_template.container_spec.tty),
                    Response::Task(object) => (object.id.clone(), object.spec.container_spec.tty),
                    Response::Container(object) => (object.id.clone(), object.config.tty),
                    _ => (id.clone(), false),
                };
                (log_format(self.tty), options.follow, request.clone())
            }
            _ => return error_response(&unexpected_response()),
        };
        self.phase = Phase::Streaming;
        let head = Some(ResponseHead::new(200, format, follow));
        self.stream((ResponsePart { head, ..ResponsePart::default() }, Some(request)))
    }

    /// Passes on a sample, and asks for the next one of a stream.
    fn send_stats(&mut self, samples: &[Value]) -> Step {
        let Endpoint::Stats(query, stream) = &self.endpoint else {
            return error_response(&unexpected_response());
        };
        let next = stream.then(|| sample(StatsQuery { wait: 1, with_previous: true, ..query.clone() }));
        let is_first = matches!(std::mem::replace(&mut self.phase, Phase::Streaming), Phase::Main);
        let head = is_first.then(|| ResponseHead::new(200, BodyFormat::Json, *stream));
        let part = ResponsePart { head, ..ResponsePart::default() }.with(0, self.json_lines(samples.to_vec()));
        match next {
            Some(next) => (part, Some(self.send(next))),
            None => (part.end(0), None),
        }
    }

    /// The complete response of a call that is not a stream.
    fn respond(&self, response: &Response, clock: i64) -> ResponsePart {
        let (status, values) = match (&self.endpoint, response) {
            (Endpoint::Engine(Request::ContainerExec(exec)), Response::Executed(result)) => {
                let part = ResponsePart::begin(200, log_format(exec.tty));
                return part.with(1, result.stdout.clone()).with(2, result.stderr.clone()).end(result.status);
            }
            _ if self.target.path == "/_ping" => {
                return ResponsePart::begin(200, BodyFormat::Text).with(0, "OK".into()).end(0);
            }
            _ if self.target.path == "/build/prune" => {
                (200, vec![json!({ "CachesDeleted": null, "SpaceReclaimed": 0 })])
            }
            (Endpoint::Engine(_), _) if self.target.path.ends_with("/resize") => (200, Vec::new()),
            (Endpoint::Engine(request), _) => encode::response(request, response, clock),
            (Endpoint::Operation(operation), Response::Executed(output)) => encode::operation(operation, output),
            (Endpoint::Operation(_), Response::ImagesPruned(report)) => (200, vec![json!(**report)]),
            (Endpoint::Query(query), Response::Document(document)) => {
                let mut document = Value::clone(document);
                version::adjust_document(query, &mut document, &self.target);
                (200, vec![document])
            }
            _ => return error_response(&unexpected_response()).0,
        };
        ResponsePart::begin(status, BodyFormat::Json).with(0, self.json_lines(values)).end(0)
    }

    fn continue_stream(&mut self, response: &Response, clock: i64) -> Step {
        let expired = self.target.until.is_some_and(|until| until <= clock);
        let attach = |id: &String, cursor| Request::ContainerAttach { id: id.clone(), seen: cursor, start: false };
        let Endpoint::Engine(request) = &self.endpoint else { return Step::default() };
        let event = |event| {
            let mut value = super::command::events::value(event);
            version::adjust_event(&mut value, self.target.api_version);
            value
        };
        let (frames, next) = match (request, response) {
            (Request::Events(events_request), Response::Events(part)) => (
                vec![(0, self.json_lines(part.events.iter().map(event).collect()))],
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
        self.stream((ResponsePart { frames, ..ResponsePart::default() }, next))
    }

    fn json_lines(&self, values: Vec<Value>) -> String {
        let mut text = String::new();
        for mut value in values {
            encode::shift_timestamps(&mut value, self.target.shift);
            text += &super::json::compact(&value, false);
            text.push('\n');
        }
        text
    }

    fn log_frames(&self, lines: &[LogLine]) -> Vec<(u8, String)> {
        let mut frames = Vec::new();
        for line in lines.iter().filter(|line| self.target.until.is_none_or(|until| line.at <= until)) {
            let stderr = line.stderr && !self.tty;
            if !self.target.flag(if stderr { "stderr" } else { "stdout" }) {
                continue;
            }
            let mut parts = Vec::new();
            if self.target.flag("timestamps") {
                parts.push(rfc3339_fixed(line.at.saturating_add(self.target.shift)));
            }
            if self.target.flag("details") {
                parts.push(if self.subscription.is_some() { line.attributes_in_swarm() } else { line.attributes() });
            }
            parts.push(line.text.clone() + if self.tty { "\r\n" } else { "\n" });
            frames.push((1 + u8::from(stderr), parts.join(" ")));
        }
        frames
    }
}
