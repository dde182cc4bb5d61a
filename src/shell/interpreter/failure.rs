//! Reports command failures that the script does not handle to the shell's host.
//!
//! This is stricter than `set -e`, which misses a failure to the left of `&&` or `|`.

use super::control::Frame;
use super::{Machine, Shell, jobs};
use crate::shell::syntax::{Command, Kind};
use crate::shell::{Effect, Failure, Stream};

/// Commands whose status 1 is an answer and not an error.
const PREDICATES: [&str; 8] = ["[", "test", "false", "grep", "egrep", "cmp", "diff", "read"];

/// What a command's status means to its script.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// Another command depends on its status or its output, so a predicate may be false.
    Input,
    /// It is meant to succeed.
    Assertion,
    /// It follows `!`, and is meant to fail.
    Negated,
}

impl Shell {
    /// Whether the script tests the status of the current command, or of one that contains it.
    pub(super) fn failure_is_handled(&self) -> bool {
        let handles = |frame: &Frame| match frame {
            Frame::Chain { chain, next } => {
                chain.pipelines[*next..].iter().any(|next| next.needs_success == Some(false))
            }
            frame => frame.is_condition(),
        };
        let process = &self.processes[self.current];
        process.failure_is_handled || process.frames.iter().any(handles)
    }
}

impl Machine<'_> {
    /// Reports the current status as the failure of `command`.
    pub(super) fn report_failure(&mut self, command: &Command, role: Role) {
        let status = self.status();
        let is_predicate = match command.kind {
            Kind::Simple => {
                command.words.first().and_then(|word| word.literal()).is_some_and(|name| PREDICATES.contains(&name))
            }
            Kind::Arithmetic | Kind::Conditional(_) => true,
            Kind::Raw => false,
            // The commands inside it have been reported.
            _ => return,
        };
        if (is_predicate && status == 1 && role == Role::Input)
            || status == 128 + jobs::PIPE
            || self.failure_is_handled()
        {
            return;
        }
        let diagnostic = match self.shell.effects.back() {
            _ if role == Role::Negated => Some("it succeeded, and `!` inverts its status"),
            Some(Effect::Output { stream: Stream::Err, text, .. }) => Some(text.as_str()),
            _ => None,
        };
        self.system.command_failed(Failure { text: &command.text, offset: command.span.start, status, diagnostic });
    }
}
