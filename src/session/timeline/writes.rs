//! Finds the last input that wrote something, which is the one that `undo` reverts.
//!
//! A write is noted where it happens: on a disk, in a fault, or in a request that a daemon has accepted. A request with
//! an unknown outcome counts as a write, so that `undo` never reverts more than one change.

use crate::engine::Fingerprint;
use crate::net::HostId;
use crate::session::command_log::changes::Changes;
use crate::session::{Session, TerminalId};
use crate::swarm::api::{Answer, ErrorCause, Failure, NoAnswer, Request, Response};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::world::World;
use crate::swarm::world::event::{ClientId, RequestId};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The inputs that have written something, or may yet do so.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Writes {
    last: Option<usize>,
    /// The input of each mutating request without an answer, by client and request number.
    unanswered: BTreeMap<(ClientId, u64), usize>,
    execs: BTreeMap<ClientId, Arc<Exec>>,
    /// Every write, if a scenario has asked for them.
    pub(in crate::session) changes: Option<Changes>,
    request_digest: Fingerprint,
}

/// A running `docker exec`, with the state that it started from.
#[derive(Debug)]
struct Exec {
    input: usize,
    host: HostId,
    container: Container,
    disk: HostFileSystem,
}

impl Exec {
    /// Whether the container's files, volumes, packages or proxy configuration have changed since the start.
    fn has_written(&self, world: &World) -> bool {
        let engine = &world.host(self.host).engine;
        let before = &self.container;
        let Some(after) = engine.containers.get(&before.id) else { return true };
        let proxy = |container: &Container| container.runtime.proxy.as_ref().map(Arc::as_ptr);
        engine.paths != self.disk
            || after.layer != before.layer
            || after.runs() != before.runs()
            || after.runtime.installed != before.runtime.installed
            || proxy(after) != proxy(before)
    }
}

impl Writes {
    fn note(&mut self, input: usize) {
        self.last = self.last.max(Some(input));
    }

    /// Settles a request.
    pub(in crate::session) fn answered(&mut self, client: ClientId, number: u64, answer: &Answer) {
        if let Some(input) = self.unanswered.remove(&(client, number)) {
            if let Some(changes) = &mut self.changes {
                changes.answered((client, number), answer);
            }
            if may_have_written(answer) {
                self.note(input);
            }
        }
        if matches!(answer, Ok(Response::Executed(result)) if result.signal.is_some())
            && let Some(exec) = self.execs.get(&client)
        {
            self.note(exec.input);
        }
    }

    /// Settles the `docker exec` of a client that has ended, if it ran one.
    pub(in crate::session) fn client_ended(&mut self, client: ClientId, world: &World) {
        if let Some(exec) = self.execs.remove(&client)
            && exec.has_written(world)
        {
            self.note(exec.input);
        }
    }
}

impl Session {
    /// The index of the last typed line that has written something.
    pub(in crate::session) fn last_write(&self) -> Option<usize> {
        let Writes { last, unanswered, execs, .. } = &self.writes;
        let execs = execs.values().filter(|exec| exec.has_written(&self.world)).map(|exec| exec.input);
        execs.chain(unanswered.values().copied()).chain(*last).max()
    }

    /// A hash of the requests of all Docker clients, of which the fingerprint covers only the kinds. It depends on the
    /// layout of the API's types, so it must never be stored.
    pub(crate) fn request_digest(&self) -> Fingerprint {
        self.writes.request_digest
    }

    /// Like [`Self::last_write`], without the commands whose outcome is still open.
    pub(crate) fn last_completed_write(&self) -> Option<usize> {
        self.writes.last
    }

    /// Notes that the line which a terminal is running has written something.
    pub(in crate::session) fn note_write(&mut self, id: TerminalId) {
        if let Some(input) = self.terminals[id].inputs.front() {
            self.writes.note(input.index);
            if let Some(changes) = &mut self.writes.changes {
                changes.add_local(input.index);
            }
        }
    }

    /// Notes that a request has succeeded, so that nobody need ask what became of its write.
    pub(in crate::session) fn confirm_write(&mut self, request: RequestId) {
        let Some(terminal) = self.terminals.owner_of(request.client) else { return };
        if let Some(command) = &mut self.terminals[terminal].running {
            command.unconfirmed_write.take_if(|write| *write == request);
        }
    }

    /// Sends a request of a terminal's docker client to a daemon, and follows what it writes.
    pub(in crate::session) fn call_daemon(
        &mut self,
        id: TerminalId,
        client: ClientId,
        number: u64,
        host: HostId,
        call: Request,
    ) {
        let input = self.terminals[id].inputs.front().map_or(0, |input| input.index);
        self.writes.request_digest.fold_hash(&call);
        if call.is_mutating() {
            if let Some(command) = &mut self.terminals[id].running {
                command.unconfirmed_write = Some(RequestId { client, number });
            }
            self.writes.unanswered.insert((client, number), input);
            if let Some(changes) = &mut self.writes.changes {
                changes.add_request(input, (client, number), &call, &self.world);
            }
        } else if let Request::ContainerExec(request) = &call {
            let engine = &self.world.host(host).engine;
            let by_name = engine.containers.values().find(|container| *container.name == *request.id);
            let by_id = || engine.containers.values().find(|container| container.id.text().starts_with(&request.id));
            if let Some(container) = by_name.or_else(by_id) {
                let exec = || Arc::new(Exec { input, host, container: container.clone(), disk: engine.paths.clone() });
                self.writes.execs.entry(client).or_insert_with(exec);
            }
        }
        self.world.request(client, number, host, call);
    }
}

/// Whether a mutating request with this answer may have had an effect.
fn may_have_written(answer: &Answer) -> bool {
    match answer {
        Ok(Response::ImagesPruned(report)) => !report.images_deleted.is_empty(),
        Ok(Response::Pruned(pruned)) => !pruned.names.is_empty(),
        Ok(Response::Deleted(names)) => !names.is_empty(),
        Ok(Response::ImagePulled { newer, .. }) => *newer,
        Ok(Response::Executed(result)) => result.status == 0,
        Ok(_) => true,
        Err(Failure::Api(error)) => error.cause == ErrorCause::Undecided,
        Err(Failure::NoAnswer(reason)) => *reason == NoAnswer::Died,
    }
}
