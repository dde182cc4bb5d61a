//! `docker service logs`: the streams that clients read from a manager, and the lines that nodes publish.
//!
//! Source: moby `daemon/cluster/services.go`, `daemon/cluster/executor/container/controller.go`; cli.md §5.3.

use super::call::NO_LEADER;
use crate::net::HostId;
use crate::swarm::api::{Answer, ApiError, Code, Failure, LogLine, LogPart, NoAnswer, Request, Response};
use crate::swarm::client::RequestId;
use crate::swarm::dispatcher::{Route, ToDispatcher};
use crate::swarm::logbroker::Subscriber;
use crate::swarm::world::event::{Body, ClientId};
use crate::swarm::world::{Env, Host};
use std::sync::Arc;

/// A log that a client of this daemon reads.
#[derive(Clone, Debug)]
pub struct LogStream {
    client: ClientId,
    /// The number of the request that waits for the next lines.
    waiting: Option<u64>,
    /// The leader that serves the stream.
    at: HostId,
    /// Lines that the client has yet to read.
    lines: Vec<LogLine>,
    ended: Option<Result<(), String>>,
}

impl LogStream {
    /// The request that waits for this stream, if any.
    pub(super) fn into_waiting(self) -> Option<RequestId> {
        self.waiting.map(|number| RequestId { client: self.client, number })
    }
}

impl Host {
    pub(super) fn read_logs(&mut self, request_id: RequestId, stream: u64, env: &mut Env) {
        let Some(known) = self.log_streams.get_mut(&stream) else {
            return env.reply(request_id, Err(Failure::NoAnswer(NoAnswer::Died)));
        };
        known.waiting = Some(request_id.number);
        self.log_deliver(stream, env);
    }

    pub(super) fn close_logs(&mut self, request_id: RequestId, stream: u64, env: &mut Env) {
        if let Some(known) = self.log_streams.remove(&stream) {
            self.log_ask(stream, known.at, None, env);
        }
        env.reply(request_id, Ok(Response::Done));
    }

    pub(super) fn open_logs(&mut self, request_id: RequestId, request: &Arc<Request>, env: &mut Env) {
        let own = self.id;
        let Some(manager) = &self.manager else { return };
        let leader = manager
            .leader_host(own)
            .filter(|leader| if *leader == own { manager.leads() } else { manager.is_active(*leader) });
        let Some(at) = leader else {
            return env.reply(request_id, Err(ApiError::grpc(Code::Unknown, NO_LEADER).into()));
        };
        let stream = env.next_call();
        let opened = LogStream {
            client: request_id.client,
            waiting: Some(request_id.number),
            at,
            lines: Vec::new(),
            ended: None,
        };
        self.log_streams.insert(stream, opened);
        self.log_ask(stream, at, Some(request.clone()), env);
    }

    fn log_ask(&mut self, stream: u64, at: HostId, request: Option<Arc<Request>>, env: &mut Env) {
        if at == self.id {
            return self.leader_logs(Subscriber { host: at, stream }, request.as_deref(), env);
        }
        env.send(self.id, self.boot, at, None, Body::Logs { stream, request });
    }

    /// Handles a chunk of a log stream from the leader.
    pub fn log_part(&mut self, stream: u64, part: Result<LogPart, Failure>, env: &mut Env) {
        let Some(known) = self.log_streams.get_mut(&stream) else { return };
        match part {
            Ok(part) => {
                known.lines.extend(part.lines.iter().cloned());
                known.ended = part.ended;
                self.log_deliver(stream, env);
            }
            Err(error) => {
                let known = self.log_streams.remove(&stream).and_then(LogStream::into_waiting);
                if let Some(request_id) = known {
                    env.reply(request_id, Err(error));
                }
            }
        }
    }

    fn log_deliver(&mut self, stream: u64, env: &mut Env) {
        let Some(known) = self.log_streams.get_mut(&stream) else { return };
        let news = !known.lines.is_empty() || known.ended.is_some();
        let Some(number) = known.waiting.take_if(|_| news) else { return };
        let (lines, ended) = (std::mem::take(&mut known.lines), known.ended.take());
        let request_id = RequestId { client: known.client, number };
        if ended.is_some() {
            self.log_streams.remove(&stream);
        }
        let answer: Answer = Ok(Response::LogPart(LogPart { stream, lines: Arc::new(lines), ended }));
        env.reply(request_id, answer);
    }

    /// Ends the streams from a leader whose connection was reset.
    pub fn logs_reset(&mut self, peer: HostId, env: &mut Env) {
        let broken: Vec<u64> =
            self.log_streams.iter().filter(|(_, known)| known.at == peer).map(|(stream, _)| *stream).collect();
        for stream in broken {
            let error = self.connection_reset(stream, peer, env);
            let part = LogPart { stream, ended: Some(Err(error.message)), ..LogPart::default() };
            self.log_part(stream, Ok(part), env);
        }
    }

    /// Sends the lines of a subscription's tasks to the leader.
    pub fn publish_logs(&mut self, subscription: u64, lines: Vec<LogLine>, done: bool, env: &mut Env) {
        let Some(agent) = &self.agent else { return };
        let Some((manager, session)) = agent.session() else { return };
        let message = ToDispatcher::Logs { node: agent.node, session, subscription, lines: Arc::new(lines), done };
        let route = Route { host: self.id, via: None };
        env.send(self.id, self.boot, manager, None, Body::ToDispatcher { route, message });
    }
}
