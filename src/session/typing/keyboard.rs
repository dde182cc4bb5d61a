//! What Ctrl-C, Ctrl-D and a line that is typed during a command mean. Every front end asks here.

use crate::docker::{PromptKind, SHELL_VERBS};
use crate::engine::Duration;
use crate::session::shell::{LabCommand, lab_command, parse_script};
use crate::session::terminal::Process;
use crate::session::{Input, Session, Terminal, TerminalId, Timeline};
use crate::shell::syntax::Command;

/// The error that a command reads in place of a line after Ctrl-D.
pub(crate) const END_OF_INPUT: &str = "end of input";

/// Enough to pull an image and start its shell.
const PROMPT_LOOKAHEAD: Duration = Duration::from_secs(30);

/// What Ctrl-D ends on an empty line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EndOfInput {
    /// The input of the command that is reading the terminal. Supply [`END_OF_INPUT`].
    Command,
    /// An `ssh` session, or a container's shell that is still busy. Enter `exit`.
    InnerShell,
    Lab,
}

impl Timeline {
    /// What Ctrl-D ends at a terminal.
    pub(crate) fn end_of_input(&self, id: TerminalId) -> EndOfInput {
        let terminal = self.present().terminal(id);
        if self.is_past() {
            EndOfInput::Lab
        } else if terminal.asks().is_some() {
            EndOfInput::Command
        } else if terminal.is_in_ssh_session() || terminal.may_be_attached() {
            EndOfInput::InnerShell
        } else {
            EndOfInput::Lab
        }
    }

    /// Whether a command has asked a question. Only a single line that is entered from now on answers it. Lines that
    /// were pasted together or typed ahead wait, and run after the command. A container's shell does take them.
    pub(crate) fn awaits_answer(&self, id: TerminalId) -> bool {
        !self.is_past() && matches!(self.present().terminal(id).asks(), Some(PromptKind::Answer | PromptKind::Secret))
    }

    /// Whether Ctrl-C interrupts a command. At a prompt, including a container's, it only clears the line.
    pub(crate) fn is_interruptible(&self, id: TerminalId) -> bool {
        let terminal = self.present().terminal(id);
        !self.is_past() && !terminal.is_idle() && terminal.asks() != Some(PromptKind::Command)
    }
}

impl Terminal {
    /// Whether the running command is one of those that can open a shell in a container.
    fn may_be_attached(&self) -> bool {
        let args: &[String] = match &self.process {
            Some(Process::Starting { args, .. }) => args,
            Some(Process::Docker { args, .. }) => args,
            _ => return false,
        };
        args.iter().any(|word| SHELL_VERBS.contains(&word.as_str()))
    }
}

impl Session {
    /// Whether a typed fault may take effect during a terminal's command. It may during a Docker command or requests,
    /// unless the rest of their line has a wait or a fault, or a container's shell is about to read the line.
    pub(crate) fn admits_fault(&self, id: TerminalId) -> bool {
        let terminal = self.terminal(id);
        let is_watched = match terminal.process {
            Some(Process::Starting { .. } | Process::Docker { .. }) => true,
            Some(Process::Load { .. } | Process::Browser { .. } | Process::NetworkClient { .. }) => true,
            Some(_) => false,
            // `watch`, or a loop of `curl` and `sleep`, is between two rounds.
            None => terminal.follows() || terminal.loops(),
        };
        is_watched && !self.has_ordered_rest(terminal) && !self.is_about_to_prompt(terminal)
    }

    /// Whether the unfinished part of the running line has a command that a fault must not overtake.
    fn has_ordered_rest(&self, terminal: &Terminal) -> bool {
        let Some(running) = terminal.inputs.front() else { return false };
        let Input::Typed { text, .. } = &self.inputs[running.index].input else { return false };
        let start = terminal.pipelines.last().map_or(0, |pipeline| pipeline.offset);
        let list = parse_script(text).unwrap_or_default();
        let mut rest = list.commands().into_iter().filter(|command| command.span.end > start);
        rest.any(|command| match lab_command(command) {
            Some(LabCommand::Wait(_) | LabCommand::WaitUntil { .. } | LabCommand::Save { .. }) => true,
            Some(command) => command.is_fault(),
            None => command.name() == Some("sleep") && !terminal.loops(),
        })
    }

    fn is_about_to_prompt(&self, terminal: &Terminal) -> bool {
        if !terminal.may_be_attached() {
            return terminal.asks().is_some();
        }
        let mut copy = self.clone();
        copy.run_terminal(terminal.id, self.world.now() + PROMPT_LOOKAHEAD);
        copy.terminal(terminal.id).asks().is_some()
    }
}

/// Whether a line has only faults and repairs, and means the same in any terminal.
pub(crate) fn is_fault_line(text: &str) -> bool {
    consists_of(text, LabCommand::is_fault)
}

/// Like [`is_fault_line`], but also accepts the other switches that menus have, such as background traffic.
pub(crate) fn is_switch_line(text: &str) -> bool {
    consists_of(text, LabCommand::is_switch)
}

fn consists_of(text: &str, accepts: fn(&LabCommand) -> bool) -> bool {
    let list = parse_script(text).unwrap_or_default();
    let commands = list.commands();
    !commands.is_empty() && commands.into_iter().all(|command| literal(command).as_ref().is_some_and(accepts))
}

/// The lab command, unless it depends on its terminal's variables.
fn literal(command: &Command) -> Option<LabCommand> {
    if command.text.contains(['$', '`']) { None } else { lab_command(command) }
}
