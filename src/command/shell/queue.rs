//! Gives each command of a pasted block to whatever reads commands then: the lesson, the shell or a container.

use super::{PromptInput, ShellFrontend, Terminal};
use crate::docker::{DETACH_KEYS, PromptKind};
use crate::engine::limits;
use crate::i18n::t;
use crate::session::keyboard::END_OF_INPUT;
use crate::session::mistakes::not_run;
use crate::session::shell::steps;

impl ShellFrontend<'_> {
    /// Runs typed or pasted commands in order. Returns false if the session has ended.
    pub(super) fn run_typed(&mut self, text: &str) -> bool {
        let width = self.tty.as_ref().and_then(Terminal::width);
        self.timeline.resize(self.terminal, width);
        self.cancelled = false;
        if text.lines().any(|line| line.len() > limits::LINE_BYTES) {
            self.notify(&t!(prompt_long_line, limit = limits::LINE_BYTES));
            return true;
        }
        let mut continues = self.queue_block(text) || self.run_command(text.trim_matches('\n'));
        while continues && !self.cancelled {
            let Some(command) = self.queue.pop_front() else { return true };
            // Echo each of several commands, so that its output can be identified.
            self.notice_stdout(&format!("$ {command}\n"));
            continues = self.run_command(&command);
        }
        self.discard_queue();
        continues
    }

    /// Queues the commands of a text if it has several, and returns whether it has.
    fn queue_block(&mut self, text: &str) -> bool {
        let commands = steps(text);
        let is_block = commands.len() > 1;
        if is_block {
            self.queue.extend(commands.into_iter().map(str::to_owned));
        }
        is_block
    }

    /// Returns false if the session has ended.
    fn run_command(&mut self, command: &str) -> bool {
        if self.handle_lesson_input(command) {
            return !self.next_lesson_requested();
        }
        if command.trim().is_empty() || self.refuse(command) {
            return true;
        }
        self.enter(command)
    }

    /// Returns true, after saying why, if a prompt does not run this line.
    pub(super) fn refuse(&mut self, line: &str) -> bool {
        if !self.interactive {
            return false;
        }
        let Some(refusal) = self.timeline.refusal_of(self.terminal, line) else { return false };
        self.notify(&refusal.text());
        if refusal.covers_next_lines() {
            self.discard_queue();
        }
        true
    }

    /// Drops and names the rest of a block, and the lines that were typed ahead.
    fn discard_queue(&mut self) {
        let queue = std::mem::take(&mut self.queue);
        let typed = self.tty.as_ref().map(Terminal::take_type_ahead).unwrap_or_default();
        for command in queue.iter().map(String::as_str).chain(steps(&typed)) {
            self.notify(&not_run(command));
        }
    }

    /// Reads a line of input for a command, from the queue, the terminal or the pipe. Returns `None` after Ctrl-C.
    pub(super) fn read_command_input(
        &mut self,
        prompt_kind: Option<PromptKind>,
        question: &str,
    ) -> Option<Result<Vec<u8>, String>> {
        if !self.from_stdin {
            return Some(Err("no input is available in a script".into()));
        }
        if self.tty.is_none() {
            let line = self.read_line();
            return Some(line.and_then(|line| line.map(String::into_bytes).ok_or(END_OF_INPUT.into())));
        }
        // A container's shell has survived Ctrl-C.
        if std::mem::take(&mut self.cancelled) {
            self.discard_queue();
        }
        loop {
            return match self.next_input(prompt_kind == Some(PromptKind::Secret), question) {
                PromptInput::Line(text) if self.queue_block(&text) => {
                    if self.timeline.awaits_answer(self.terminal) {
                        self.tell(t!(prompt_answer_first));
                    }
                    continue;
                }
                PromptInput::Line(text) if self.refuse(&text) => continue,
                PromptInput::Line(line) => Some(Ok((line + "\n").into_bytes())),
                PromptInput::Interrupt { .. } if self.timeline.is_interruptible(self.terminal) => None,
                PromptInput::Interrupt { .. } => continue,
                PromptInput::Detach => Some(Ok(DETACH_KEYS.into())),
                PromptInput::End => Some(Err(END_OF_INPUT.into())),
            };
        }
    }

    fn next_input(&mut self, is_secret: bool, prompt: &str) -> PromptInput {
        let is_question = self.timeline.awaits_answer(self.terminal);
        if !is_question && let Some(line) = self.queue.pop_front() {
            self.notice_stdout(&format!("{prompt}{line}\n"));
            return PromptInput::Line(line);
        }
        match &mut self.tty {
            Some(tty) if is_secret => tty.ask_secret(prompt),
            Some(tty) if is_question => tty.ask(prompt),
            Some(tty) => tty.read_input(prompt),
            None => PromptInput::End,
        }
    }
}
