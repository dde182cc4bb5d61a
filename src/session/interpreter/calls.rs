//! Engine API calls from outside the simulation, for `swarmlab serve`.
//!
//! A call occupies a terminal. It is recorded, and therefore runs, as a `docker lab-api` line, because
//! [`Input`](crate::session::Input) cannot gain a variant and a replay must produce the same events. The response does
//! not pass through that text form.

use crate::docker::{ApiCall, ResponsePart};
use crate::session::replay::versions;
use crate::session::shell::ShellError;
use crate::session::terminal::Process;
use crate::session::{Session, TerminalId};
use crate::shell::quote;
use std::fmt;

/// Writes the call as it appears in a recording.
impl fmt::Display for ApiCall {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        let credentials = self.credentials.as_ref().map(|credentials| credentials.word()).unwrap_or_default();
        let mut words =
            [&self.method, &self.target, &self.body, &credentials].into_iter().filter(|word| !word.is_empty());
        formatter.write_str("docker lab-api")?;
        words.try_for_each(|word| write!(formatter, " {}", quote(word)))
    }
}

/// A call whose response has not been taken completely.
#[derive(Clone, Debug)]
pub(in crate::session) struct OpenCall {
    unread: ResponsePart,
    is_update: bool,
    is_ping: bool,
}

impl Session {
    /// Starts an API call to the host of an idle terminal.
    ///
    /// # Errors
    /// If the call exceeds the size limit of an input.
    pub fn call(&mut self, id: TerminalId, call: &ApiCall) -> Result<(), ShellError> {
        let line = call.to_string();
        // The client takes time to start, so no part of the response exists yet.
        self.type_lines(id, &line)?;
        self.note_upload(call);
        self.terminals[id].call = Some(OpenCall {
            unread: ResponsePart::default(),
            is_update: versions::is_update(&line),
            is_ping: call.target.ends_with("/_ping"),
        });
        Ok(())
    }

    /// Takes the unread part of the response to the terminal's call. The part with an exit status is the last.
    pub fn take_response(&mut self, id: TerminalId) -> ResponsePart {
        let printed = self.take_output(id);
        let terminal = &mut self.terminals[id];
        let mut part = terminal.call.as_mut().map(|call| std::mem::take(&mut call.unread)).unwrap_or_default();
        let idle = terminal.is_idle();
        let Some(ended) = terminal.call.take_if(|_| idle) else { return part };
        if part.exit.is_none() {
            // The call could not start, for example because its host is powered off.
            let errors: String = printed.into_iter().filter(|chunk| chunk.stderr).map(|chunk| chunk.text).collect();
            return ResponsePart::error(502, errors.trim_end());
        }
        if let Some(head) = part.head.as_mut().filter(|head| ended.is_ping && head.status == 200) {
            head.swarm = Some(self.world().host(self.terminal(id).host).swarm_status(&self.world().env));
        }
        if let Some(comment) = versions::outcome(&part).filter(|_| ended.is_update) {
            self.type_lines(id, comment).expect("a comment is a valid line");
        }
        part
    }

    /// Cancels the terminal's call, if it is still running, and discards its response.
    pub fn cancel_call(&mut self, id: TerminalId) {
        if self.terminals[id].call.take().is_some() && !self.is_idle(id) {
            self.interrupt(id);
        }
        self.take_output(id);
    }

    /// Moves the result of the client's latest step to the terminal's open call.
    pub(super) fn collect_response(&mut self, id: TerminalId) {
        let terminal = &mut self.terminals[id];
        if let (Some(Process::Docker { machine, .. }), Some(call)) = (&mut terminal.process, &mut terminal.call)
            && let Some(part) = machine.response.take()
        {
            call.unread.append(part);
        }
    }
}
