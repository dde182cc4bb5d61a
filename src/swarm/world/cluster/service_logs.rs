//! `docker service logs`: the streams that clients read from a manager, and the lines that nodes publish.
//!
//! Source: moby `daemon/cluster/services.go`, `daemon/cluster/executor/container/controller.go`; cli.md §5.3.

use crate::net::HostId;
use crate::swarm::api::{Answer, ApiError, Failure, LogLine, LogPart, NoAnswer, Request, Response};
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
    leader: HostId,
    /// Lines that the client has yet to read.
    lines: Vec<LogLine>,
    ended: Option<Result<(), ApiError>>,
}

impl LogStream {
    /// The request that waits for this stream, if any.
    pub(super) fn into_waiting(self) -> Option<RequestId> {
        self.waiting.map(|number| RequestId { client: self.client, number })
    }
}

impl Host {
    pub(super) fn read_logs(&mut self, request_id: RequestId, stream: u64, env: &mut Env) {
        let Some(log_stream) = self.log_streams.get_mut(&stream) else {
            return env.reply(request_id, Err(Failure::NoAnswer(NoAnswer::Died)));
        };
        log_stream.waiting = Some(request_id.number);
        self.deliver_logs(stream, env);
    }

    pub(super) fn close_logs(&mut self, request_id: RequestId, stream: u64, env: &mut Env) {
        if let Some(log_stream) = self.log_streams.remove(&stream) {
            self.send_log_request(stream, log_stream.leader, None, env);
        }
        env.reply(request_id, Ok(Response::Done));
    }

    pub(super) fn open_logs(&mut self, request_id: RequestId, request: &Arc<Request>, env: &mut Env) {
        let self_id = self.id;
        let Some(manager) = &self.manager else { return };
        let leader = manager
            .leader_host(self_id)
            .filter(|leader| if *leader == self_id { manager.leads() } else { manager.is_active(*leader) });
        let Some(leader_host) = leader else {
            return env.reply(request_id, Err(ApiError::no_leader().into()));
        };
        let stream = env.next_call();
        let opened = LogStream {
            client: request_id.client,
            waiting: Some(request_id.number),
            leader: leader_host,
            lines: Vec::new(),
            ended: None,
        };
        self.log_streams.insert(stream, opened);
        self.send_log_request(stream, leader_host, Some(request.clone()), env);
    }

    fn send_log_request(&mut self, stream: u64, leader_host: HostId, request: Option<Arc<Request>>, env: &mut Env) {
        if leader_host == self.id {
            return self.leader_logs(Subscriber { host: leader_host, stream }, request.as_deref(), env);
        }
        env.send(self.id, self.boot, leader_host, None, Body::Logs { stream, request });
    }

    /// Handles a chunk of a log stream from the leader.
    pub fn log_part(&mut self, stream: u64, part: Result<LogPart, Failure>, env: &mut Env) {
        let Some(log_stream) = self.log_streams.get_mut(&stream) else { return };
        match part {
            Ok(part) => {
                log_stream.lines.extend(part.lines.iter().cloned());
                log_stream.ended = part.ended;
                self.deliver_logs(stream, env);
            }
            Err(error) => {
                let waiting = self.log_streams.remove(&stream).and_then(LogStream::into_waiting);
                if let Some(request_id) = waiting {
                    env.reply(request_id, Err(error));
                }
            }
        }
    }

    fn deliver_logs(&mut self, stream: u64, env: &mut Env) {
        let Some(log_stream) = self.log_streams.get_mut(&stream) else { return };
        let has_output = !log_stream.lines.is_empty() || log_stream.ended.is_some();
        let Some(number) = log_stream.waiting.take_if(|_| has_output) else { return };
        let (lines, ended) = (std::mem::take(&mut log_stream.lines), log_stream.ended.take());
        let request_id = RequestId { client: log_stream.client, number };
        if ended.is_some() {
            self.log_streams.remove(&stream);
        }
        let response: Answer = Ok(Response::LogPart(LogPart { stream, lines: Arc::new(lines), ended }));
        env.reply(request_id, response);
    }

    /// Ends the streams from a leader whose connection was reset.
    pub fn logs_reset(&mut self, peer: HostId, env: &mut Env) {
        let affected: Vec<u64> = self
            .log_streams
            .iter()
            .filter(|(_, log_stream)| log_stream.leader == peer)
            .map(|(stream, _)| *stream)
            .collect();
        for stream in affected {
            let error = self.connection_reset(stream, peer, env);
            let part = LogPart { stream, ended: Some(Err(error)), ..LogPart::default() };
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
