//! The queue of complete commands, which gives typed, pasted and typed-ahead lines the same result.
//!
//! A command leaves the queue by running, or with a notice that names it.

use super::{Lab, TerminalAction};
use crate::i18n::t;
use crate::lesson::Phase;
use crate::session::is_known_line;
use crate::session::keyboard::{END_OF_INPUT, EndOfInput, is_fault_line, is_switch_line};
use crate::session::mistakes::not_run;
use crate::session::shell::{parse_script, steps};
use crate::shell::line_and_column;
use crate::tui::keymap::Action;
use crate::tui::pane::popup::Popup;

/// Where a line comes from, which decides whether it may act during a running command.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::tui) enum Origin {
    #[default]
    Typed,
    /// It is one of several that were pasted together.
    Block,
    /// A menu, a button or a key of a view.
    Menu,
}

/// The state of the queue. The commands themselves are the console's `type_ahead`.
#[derive(Clone, Default)]
pub(super) struct QueueState {
    /// The first so many commands wait for the present. Those after them were entered in the past or in a trial.
    held: usize,
    /// The command for which the user is asked whether to start a branch.
    unconfirmed: Option<String>,
}

impl Lab {
    /// Enters one or more commands at the prompt. Those that cannot start yet run as the lab advances.
    pub fn enter(&mut self, text: &str) -> TerminalAction {
        // What is typed in a graphical front end arrives as keys, so only its menus and buttons come this way.
        self.submit(text, if self.is_graphical { Origin::Menu } else { Origin::Typed })
    }

    /// Splits a text into commands, queues them, and runs those whose turn has come.
    pub(super) fn submit(&mut self, text: &str, origin: Origin) -> TerminalAction {
        self.forget_word();
        self.report_finished_line();
        self.changed = true;
        let commands = match steps(text) {
            commands if commands.is_empty() => vec![""],
            // A lesson recognises its own suggestion only as a whole.
            _ if self.is_offered(text) => vec![text.trim_end()],
            commands => commands,
        };
        if let [line] = commands[..]
            && self.is_answer(line, origin)
        {
            return self.answer(Ok(format!("{line}\n")));
        }
        let is_confirmed = !self.timeline.is_past() && self.queue.unconfirmed.take_if(|line| line == text).is_some();
        if let [command] = commands[..]
            && !is_confirmed
            && let Some(action) = self.act_out_of_turn(command, origin)
        {
            return action;
        }
        let commands = commands.into_iter().map(str::to_owned);
        if is_confirmed || self.is_prompt_free() {
            self.console.forget_unrecorded();
            let next = self.next_index();
            self.console.type_ahead.splice(next..next, commands);
            if self.run_next() == TerminalAction::Quit {
                return TerminalAction::Quit;
            }
        } else {
            if self.is_offered(text) {
                self.console.type_ahead.extend(commands);
            } else {
                self.off_script(|lab| lab.console.type_ahead.extend(commands));
            }
            self.say(self.why_queued());
        }
        self.resume_queue()
    }

    fn resume_queue(&mut self) -> TerminalAction {
        self.run_queue();
        if self.has_quit { TerminalAction::Quit } else { TerminalAction::Nothing }
    }

    fn awaits_answer(&self) -> bool {
        self.timeline.awaits_answer(self.terminal)
    }

    /// Whether a lone line answers a command's question, ahead of the queue.
    fn is_answer(&self, line: &str, origin: Origin) -> bool {
        self.awaits_answer() && (origin == Origin::Typed || self.is_offered(line))
    }

    fn answer(&mut self, input: Result<String, String>) -> TerminalAction {
        self.keep_effects_of_word();
        self.answer_command(input);
        self.resume_queue()
    }

    fn why_queued(&self) -> String {
        if self.awaits_answer() {
            self.labels.render(&t!(prompt_answer_first))
        } else {
            self.labels.waits_for_command.to_owned()
        }
    }

    /// Says what a block of several commands is waiting for. A stray apostrophe would otherwise hold up all of them.
    pub(super) fn explain_unfinished(&mut self, text: &str) {
        if let Err(error) = parse_script(text)
            && steps(text).len() > 1
        {
            let (line, _) = line_and_column(text, error.span.start);
            self.say(self.labels.render(&t!(ui_block_unfinished, line, error = error.message)));
        }
    }

    /// Handles a lone line that need not wait: a fault, a word for the lesson, or an empty line.
    fn act_out_of_turn(&mut self, line: &str, origin: Origin) -> Option<TerminalAction> {
        if self.may_overtake(line, origin) {
            self.off_script(|lab| lab.start_beside_command(line));
            return Some(TerminalAction::Nothing);
        }
        if self.is_prompt_free() {
            return None;
        }
        match origin {
            Origin::Block if line.is_empty() => Some(TerminalAction::Nothing),
            _ if line.is_empty() => Some(self.enter_for_lesson(line).unwrap_or(TerminalAction::Nothing)),
            Origin::Menu => self.enter_for_lesson(line),
            Origin::Typed if !self.has_next() => self.enter_for_lesson(line),
            Origin::Typed | Origin::Block => None,
        }
    }

    fn may_overtake(&self, line: &str, origin: Origin) -> bool {
        // A lesson's checks follow only the student's own terminal.
        if self.lesson().is_some() || !self.is_command_running() {
            return false;
        }
        match origin {
            Origin::Menu => is_switch_line(line),
            Origin::Typed => {
                !self.has_next() && is_fault_line(line) && self.timeline.present().admits_fault(self.terminal)
            }
            Origin::Block => false,
        }
    }

    /// Whether a text is the command that the lesson suggests next.
    fn is_offered(&self, text: &str) -> bool {
        let offer = self.lesson.as_ref().and_then(|lesson| lesson.presenter.offer(&self.timeline));
        offer.is_some_and(|line| line.split_whitespace().eq(text.split_whitespace()))
    }

    fn shows_present(&self) -> bool {
        !self.timeline.is_past() && self.suspended.is_none()
    }

    fn next_index(&self) -> usize {
        if self.shows_present() { 0 } else { self.queue.held }
    }

    fn has_next(&self) -> bool {
        self.next_index() < self.console.type_ahead.len()
    }

    fn asks_to_fork(&self) -> bool {
        matches!(self.popup, Some(Popup::Fork(_)))
    }

    /// Whether the shell of the host or of a container would take a command now.
    fn accepts_line(&self) -> bool {
        !self.asks_to_fork() && !self.awaits_answer() && (!self.is_command_running() || self.wants_line())
    }

    fn is_prompt_free(&self) -> bool {
        self.accepts_line() && !self.has_next()
    }

    fn is_next_due(&self) -> bool {
        // The front end must write a file before the next command changes or discards what is to be saved.
        let is_saving = self.timeline().present().has_saves();
        let is_lesson_waiting = self.lesson.as_ref().is_some_and(|lesson| lesson.is_waiting(&self.timeline));
        self.has_next() && self.accepts_line() && !is_saving && !is_lesson_waiting && !self.is_over()
    }

    /// Whether [`Self::run_queue`] has something to do.
    pub(super) fn is_queue_due(&self) -> bool {
        self.is_next_due() || (self.queue.unconfirmed.is_some() && !self.asks_to_fork())
    }

    /// Runs the commands whose turn has come.
    pub(super) fn run_queue(&mut self) {
        self.report_finished_line();
        self.report_declined_line();
        if self.is_next_due() {
            // The lesson judges each command before the next one starts.
            self.update_lesson();
        }
        while self.is_next_due() {
            self.footer.message.take_if(|message| message == self.labels.waits_for_command);
            self.has_quit |= self.run_next() == TerminalAction::Quit;
        }
        if self.shows_present() {
            self.queue.held = self.console.type_ahead.len();
        }
    }

    fn run_next(&mut self) -> TerminalAction {
        self.report_declined_line();
        // If this command moves through time, those after it follow it there.
        self.queue.held = self.next_index();
        let line = self.console.type_ahead.remove(self.queue.held);
        self.changed = true;
        self.enter_line(&line, self.has_script() && self.is_offered(&line))
    }

    /// Holds the queue until the user has decided whether a line may start a branch.
    pub(super) fn ask_to_fork(&mut self, line: &str) {
        self.popup = Some(Popup::Fork(line.to_owned()));
        self.queue.unconfirmed = Some(line.to_owned());
    }

    fn report_declined_line(&mut self) {
        if !self.asks_to_fork()
            && let Some(line) = self.queue.unconfirmed.take()
        {
            self.print_notice(&not_run(&line));
        }
    }

    /// Names a line that the lesson has taken, if it is a command that was refused because a question is open.
    pub(super) fn report_early_command(&mut self, line: &str) {
        let is_asking = self.lesson().is_some_and(|presenter| matches!(presenter.position().1, Phase::Prediction(_)));
        // The lesson's own commands and the answers are single words.
        if is_asking && (line.trim().contains(' ') || is_known_line(line)) {
            self.print_notice(&not_run(line));
        }
    }

    /// Drops the commands that were waiting for a present which has been replaced. They may have been meant for a shell
    /// that no longer exists.
    pub(super) fn discard_held(&mut self) {
        let held = std::mem::take(&mut self.queue.held);
        for line in Vec::from_iter(self.console.type_ahead.drain(..held)) {
            self.print_notice(&not_run(&line));
        }
    }

    pub(super) fn discard_queue(&mut self) {
        for line in self.take_queue() {
            self.print_notice(&not_run(&line));
        }
    }

    /// Takes the commands that have not run. The caller must name them.
    pub(crate) fn take_queue(&mut self) -> Vec<String> {
        let mut lines = Vec::from_iter(std::mem::take(&mut self.queue).unconfirmed);
        lines.append(&mut self.console.type_ahead);
        lines
    }

    /// Handles Ctrl-C: interrupts the running command, and drops the queue.
    pub(in crate::tui) fn interrupt(&mut self) {
        self.console.close_pager();
        if self.timeline.is_interruptible(self.terminal) {
            self.timeline.interrupt(self.terminal);
            self.running_line = None;
            self.update_lesson();
        }
        self.print_journal();
        self.discard_queue();
    }

    /// Handles Ctrl-D on an empty line.
    pub(super) fn end_input(&mut self) -> TerminalAction {
        match self.timeline.end_of_input(self.terminal) {
            EndOfInput::Command if self.awaits_answer() || !self.has_next() => {
                self.answer(Err(END_OF_INPUT.to_owned()))
            }
            EndOfInput::Lab if !self.has_next() => self.act(Action::Quit),
            // After queued commands, it ends whichever shell they leave open.
            _ => self.submit("exit", Origin::Block),
        }
    }
}
