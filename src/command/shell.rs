//! `swarmlab shell`: docker commands and faults on a simulated swarm, from a prompt, a script or a pipe.

mod clock;
mod display;
mod editor;
mod end_of_input;
mod lesson;
mod past;
mod queue;
mod save;
mod terminal;

use super::input::read_wanted;
use super::saving::Saver;
use super::scenarios::read_script;
use super::{locale, project, stdout};
use crate::args::ShellArgs;
use crate::docker::{PromptKind, TERMINAL};
use crate::encoding;
use crate::engine::{Duration, Time, limits};
use crate::i18n::t;
use crate::lesson::{LessonPresenter, OpenTrial};
use crate::session::mistakes::copying_hint;
use crate::session::shell::{is_complete, parse_script, steps, syntax_report};
use crate::session::{EnterOutcome, Pace, Stop, TerminalId, Timeline, TravelError, localized_greeting};
use clock::Clock;
use std::collections::VecDeque;
use std::io::{BufRead, IsTerminal, Read};
use std::path::Path;
use terminal::{PromptInput, Terminal};

pub use lesson::learn;

/// Runs the commands, or a prompt; the exit status is that of the last command.
pub fn shell(args: &ShellArgs) -> u8 {
    let Ok(mut config) = args.cluster.world_config().map_err(|problem| errln!("{problem}")) else { return 2 };
    config.settings.shuffle_ties = args.ties == "shuffled";
    let script = match (&args.commands, &args.script) {
        (Some(commands), _) => Some(commands.clone()),
        (None, Some(path)) => match read_script(path) {
            Ok(text) => Some(text),
            Err(problem) => {
                errln!("{}: {problem}", path.display());
                return 2;
            }
        },
        (None, None) => None,
    };
    let started = project::start(&config, &args.cluster.share);
    let Ok((session, notes)) = started.map_err(|problem| errln!("{problem}")) else { return 2 };
    project::print_notes(&notes);
    let timeline = Timeline::new(session);
    let interactive = script.is_none() && std::io::stdin().is_terminal();
    let saver = if interactive { Saver::new_lab() } else { Saver::default() };
    let Some(mut saver) = saver.with_shares(&args.cluster.share).recording_to(args.record.as_deref()) else {
        return 2;
    };
    let mut frontend = ShellFrontend::new(timeline, interactive, &mut saver);
    // A script's output must not depend on the system locale.
    if interactive || std::env::var_os("SWARMLAB_LANG").is_some_and(|name| !name.is_empty()) {
        frontend.timeline.set_locale(locale(None));
    }
    frontend.pace = args.pace;
    frontend.echo = args.echo;
    frontend.hints |= args.hints;
    frontend.from_stdin = script.is_none();
    let status = match script {
        Some(text) => frontend.run_script(&text.replace("\r\n", "\n")),
        None => frontend.run_input(),
    };
    frontend.finish(status)
}

/// Runs the line-based shell on an existing lab, as the alternative to the terminal UI for screen readers and pipes.
pub fn plain(timeline: Timeline, saver: &mut Saver) -> u8 {
    let replayed = !timeline.present().inputs().is_empty();
    let mut frontend = ShellFrontend::new(timeline, std::io::stdin().is_terminal(), saver);
    frontend.filters_output |= replayed;
    if std::io::stdin().is_terminal() {
        frontend.timeline.set_locale(locale(None));
    }
    let status = frontend.run_input();
    frontend.finish(status)
}

/// Virtual time after which an unwatched command that never finishes is interrupted with Ctrl-C.
const COMMAND_LIMIT: Duration = Duration::from_minutes(30);

/// The shell's front end: connects a user or a script to a lab.
struct ShellFrontend<'a> {
    timeline: Timeline,
    terminal: TerminalId,
    /// Whether a user is typing.
    interactive: bool,
    /// The line-editing terminal, if there is one.
    tty: Option<Terminal>,
    /// How fast virtual time passes while the user watches a command.
    pace: Pace,
    saver: &'a mut Saver,
    /// Escape control sequences in command output. Scripts get their own bytes unchanged.
    filters_output: bool,
    echo: bool,
    /// Print suggestions after Docker's errors.
    hints: bool,
    /// Commands come from stdin, and so does the input that they read.
    from_stdin: bool,
    /// Number of lines read from stdin.
    lines_read: usize,
    /// Number of inputs that the lab had when it was opened.
    earlier_inputs: usize,
    /// The last line's exit status, if it did not run on the present timeline's terminal.
    status: Option<i32>,
    /// Ctrl-C was pressed, which also discards the rest of a multi-line input.
    cancelled: bool,
    /// The commands of a pasted block that have not started.
    queue: VecDeque<String>,
    /// The lesson in progress, if any.
    lesson: Option<LessonPresenter>,
    /// While it is open, it gets the typed lines.
    trial: Option<OpenTrial>,
}

impl<'a> ShellFrontend<'a> {
    /// Continues at the prompt where the user left off.
    fn new(mut timeline: Timeline, interactive: bool, saver: &'a mut Saver) -> Self {
        let tty = if interactive { Terminal::open(&saver.autosave.history_name("")) } else { None };
        let terminal = timeline.resume_prompt(tty.as_ref().and_then(Terminal::width));
        Self { interactive, hints: interactive, status: Some(0), ..Self::with_terminal(timeline, terminal, tty, saver) }
    }

    /// Uses a terminal that is already open.
    fn with_terminal(
        mut timeline: Timeline,
        terminal: TerminalId,
        tty: Option<Terminal>,
        saver: &'a mut Saver,
    ) -> Self {
        if tty.is_some() {
            timeline.enable_editor();
        }
        Self {
            earlier_inputs: timeline.present().inputs().len(),
            timeline,
            terminal,
            interactive: false,
            tty,
            pace: Pace::Auto,
            saver,
            filters_output: std::io::stdout().is_terminal(),
            echo: false,
            hints: false,
            from_stdin: true,
            lines_read: 0,
            status: None,
            cancelled: false,
            queue: VecDeque::new(),
            lesson: None,
            trial: None,
        }
    }

    /// Runs typed or piped commands until the input ends.
    fn run_input(&mut self) -> u8 {
        self.autosave();
        if self.tty.is_some() { self.run_interactive() } else { self.run_plain() }
    }

    /// Runs a script. Its syntax is checked first, and then its commands run one at a time.
    fn run_script(&mut self, text: &str) -> u8 {
        if let Some(report) = syntax_report(text) {
            errln!("swarmlab: {}", report.render(self.timeline.locale()));
            return 2;
        }
        self.autosave();
        for step in steps(text) {
            if !self.enter(step) {
                break;
            }
        }
        self.end_of_input()
    }

    /// Runs the interactive prompt until the user exits.
    fn run_interactive(&mut self) -> u8 {
        match self.lesson {
            Some(_) => self.show_current_step(),
            None => {
                let locale = self.timeline.locale();
                out!("{}", localized_greeting(self.timeline.present().world(), locale));
                outln!("{}", t!(prompt_time_runs).render(locale));
            }
        }
        let mut leaving = false;
        loop {
            self.repeat_save_warning();
            let (timeline, terminal) = lesson::viewed(self.trial.as_ref(), &self.timeline, self.terminal);
            let prompt = timeline.prompt(terminal);
            let typing = Clock::new();
            let Some(tty) = &mut self.tty else { break };
            let (session, host) = timeline.looked_at(terminal);
            match tty.read_line(&prompt, session, host) {
                PromptInput::Line(text) => {
                    leaving = false;
                    self.pass_typing_time(&typing);
                    if !self.run_typed(&text) {
                        break;
                    }
                }
                PromptInput::Detach => {}
                PromptInput::Interrupt { empty: true } if leaving => break,
                PromptInput::Interrupt { empty } => {
                    leaving = empty;
                    if empty {
                        self.tell(t!(prompt_how_to_leave));
                    }
                }
                PromptInput::End => {
                    if tty.exit_signal().is_some() || !self.leave_ssh_session() {
                        break;
                    }
                }
            }
        }
        let ended = self.tty.as_ref().and_then(Terminal::exit_signal);
        ended.map_or_else(|| self.status(), |signal| 128 + signal)
    }

    /// Advances virtual time by as long as the user took to type. Scripts and lessons control the clock themselves.
    fn pass_typing_time(&mut self, typing: &Clock) {
        if !self.interactive || self.lesson.is_some() || self.timeline.is_past() {
            return;
        }
        let until = (self.timeline.now() + typing.typing_time()).min(Time::ZERO + limits::MAX_DURATION);
        // A cluster that simulates slowly falls behind instead of blocking the prompt.
        let catching_up = Clock::new();
        self.timeline.run_and(until, |_| !catching_up.is_slow());
    }

    /// Reads commands from a plain prompt or a pipe until the input ends.
    fn run_plain(&mut self) -> u8 {
        let mut pending = String::new();
        self.show_current_step();
        loop {
            if self.interactive {
                self.repeat_save_warning();
                let (timeline, terminal) = lesson::viewed(self.trial.as_ref(), &self.timeline, self.terminal);
                let prompt_text = if pending.is_empty() { timeline.prompt_text(terminal) } else { "> ".to_owned() };
                out!("{prompt_text}");
                stdout::flush();
            }
            let typing = Clock::new();
            let ended = match self.read_line() {
                Ok(None) => true,
                Ok(Some(line)) => {
                    self.pass_typing_time(&typing);
                    pending.push_str(&line.replace("\r\n", "\n"));
                    false
                }
                Err(problem) => {
                    errln!("swarmlab: {problem}");
                    pending.clear();
                    if !self.interactive {
                        return 2;
                    }
                    continue;
                }
            };
            if ended && pending.is_empty() {
                if self.interactive && self.leave_ssh_session() {
                    continue;
                }
                break;
            }
            if self.handle_lesson_input(pending.trim_end_matches('\n')) {
                if self.next_lesson_requested() {
                    break;
                }
                pending.clear();
                continue;
            }
            if !ended && !is_complete(pending.trim_end_matches('\n')) {
                continue;
            }
            if self.refuse(&pending) {
                pending.clear();
                continue;
            }
            if let Err(error) = parse_script(&pending) {
                let first = self.lines_read + 1 - pending.split_inclusive('\n').count().min(self.lines_read);
                errln!("swarmlab: {}", error.report_from(&pending, first).render(self.timeline.locale()));
                self.show_copying_hint(&pending);
                pending.clear();
                if !self.interactive || ended {
                    return 2;
                }
                continue;
            }
            if !self.enter(&std::mem::take(&mut pending)) {
                break;
            }
        }
        self.end_of_input()
    }

    /// Reads a line from stdin. Returns `None` at the end of input.
    fn read_line(&mut self) -> Result<Option<String>, String> {
        let mut line = Vec::new();
        let number = self.lines_read + 1;
        match std::io::stdin().lock().take(limits::LINE_BYTES as u64 + 1).read_until(b'\n', &mut line) {
            Ok(0) => return Ok(None),
            Ok(_) => self.lines_read = number,
            Err(error) => return Err(format!("line {number} cannot be read: {error}")),
        }
        if line.len() > limits::LINE_BYTES && !line.ends_with(b"\n") {
            return Err(format!(
                "line {number} exceeds the limit of {} bytes; load long content with `put`",
                limits::LINE_BYTES
            ));
        }
        let line = String::from_utf8(line).map_err(|error| {
            format!("line {number} is not valid UTF-8 (at byte {})", error.utf8_error().valid_up_to() + 1)
        })?;
        // Only the first line can start with a byte order mark.
        Ok(Some(if number == 1 { encoding::decode_lossy(line.as_bytes()).into_owned() } else { line }))
    }

    fn status(&self) -> u8 {
        let terminal_status = || self.timeline.present().terminal(self.terminal).status;
        self.status.unwrap_or_else(terminal_status).rem_euclid(256) as u8
    }

    /// Runs one command line to completion. Returns false if the session has ended.
    fn enter(&mut self, text: &str) -> bool {
        self.timeline.suggest_put(|path| Path::new(path).exists());
        if self.echo && !text.trim().is_empty() {
            outln!("$ {}", text.trim_end_matches('\n'));
        }
        self.status = None;
        let entered = self.type_line(text.trim_end_matches('\n'));
        self.autosave();
        match entered {
            Ok(EnterOutcome::Begun) => {
                let continues = self.wait_for_command() && self.propagate_failed_save();
                self.show_hint(text);
                self.show_feedback();
                self.autosave();
                return continues;
            }
            Ok(EnterOutcome::Output(text)) => {
                // Show the remaining output of any command that this line interrupted.
                self.show_output();
                out!("{text}");
                self.status = Some(0);
            }
            Ok(EnterOutcome::Aside { session, terminal }) => self.run_in_past(*session, terminal),
            Ok(EnterOutcome::NeedsFork) => {
                if self.confirm_fork() {
                    let kept = self.timeline.fork_at(self.terminal).kept;
                    outln!("{}", t!(prompt_forked, kept).render(self.timeline.locale()));
                    if let Some(notice) = self.timeline.reverted_files(self.terminal) {
                        outln!("{}", notice.render(self.timeline.locale()));
                    }
                    self.show_output();
                    return self.enter(text);
                }
                self.notify(&t!(travel_read_only, at = self.timeline.now()));
                self.status = Some(1);
            }
            Err(TravelError::Shell(_)) => {
                self.notify(&syntax_report(text.trim_end_matches('\n')).unwrap_or_default());
                self.show_copying_hint(text);
                self.status = Some(2);
            }
            Err(error) => {
                let (timeline, _) = lesson::viewed(self.trial.as_ref(), &self.timeline, self.terminal);
                let message = timeline.error_message(&error, timeline.locale());
                self.notice_stderr(&format!("swarmlab: {message}\n"));
                self.status = Some(1);
            }
        }
        true
    }

    /// Prints a suggestion for an unknown command or a failed docker command, if hints are enabled.
    fn show_hint(&self, line: &str) {
        if !self.hints {
            return;
        }
        if let Some(text) = self.timeline.present().suggestion_after(self.terminal, line) {
            self.notify(&text);
        }
    }

    /// Explains a syntax error that comes from copying, if hints are enabled.
    fn show_copying_hint(&self, line: &str) {
        if self.hints
            && let Some(hint) = copying_hint(line)
        {
            self.notify(&hint);
        }
    }

    /// Advances the simulation until the command finishes. Returns false if the session has ended.
    fn wait_for_command(&mut self) -> bool {
        let limit = Time::ZERO + limits::MAX_DURATION;
        let (mut running, mut clock) = ((None, self.timeline.now()), Clock::new());
        let mut may_report_slowness = self.tty.is_some();
        let started = self.timeline.now();
        loop {
            let (now, terminal_state) = (self.timeline.now(), self.timeline.present().terminal(self.terminal));
            if terminal_state.loops() && self.tty.is_none() && now - started >= COMMAND_LIMIT {
                self.notify(&t!(prompt_endless_loop, limit = COMMAND_LIMIT));
                self.timeline.interrupt(self.terminal);
                continue;
            }
            let (client, follows) = (terminal_state.docker_client(), terminal_state.follows());
            if client != running.0 {
                (running, clock) = ((client, now), Clock::new());
            }
            // Pace a docker command that a user is watching. Otherwise run at full speed.
            let watched = client.is_some() && self.tty.is_some();
            let passed = if watched { self.pace.passed(clock.elapsed(), !follows) } else { None };
            if client.is_some() && passed.is_none() && now - running.1 >= COMMAND_LIMIT {
                self.notify(&t!(prompt_endless_command, limit = COMMAND_LIMIT));
                self.timeline.interrupt(self.terminal);
                running = (None, now);
            }
            if may_report_slowness && client.is_none() && clock.is_slow() {
                may_report_slowness = false;
                self.tell(t!(prompt_still_simulating, now));
            }
            // Use larger steps when no docker command is running.
            let step = Duration::from_secs(if client.is_some() { 1 } else { 60 });
            let until = passed.map_or(now + step, |passed| running.1 + passed);
            let stop = self.run(until.max(now).min(limit));
            let prompt_kind = self.timeline.present().terminal(self.terminal).asks().filter(|_| self.tty.is_some());
            let mut output = self.timeline.take_output(self.terminal);
            let question = if prompt_kind.is_some() { display::last_line(&mut output) } else { String::new() };
            self.show(&output);
            if self.serve_io_requests(prompt_kind, &question) {
                // Time spent typing does not count as watching.
                (running, clock) = ((client, self.timeline.now()), Clock::new());
            }
            if self.tty.as_ref().is_some_and(|tty| tty.exit_signal().is_some()) {
                return false;
            }
            match stop {
                Stop::Idle => return !self.timeline.present().terminal(self.terminal).exited,
                Stop::Broken(text) => {
                    errln!("{text}");
                    self.status = Some(1);
                    return false;
                }
                Stop::Reached if self.timeline.now() >= limit => {
                    self.notify(&t!(prompt_time_limit, limit = limits::MAX_DURATION));
                    self.status = Some(1);
                    return false;
                }
                Stop::Reached | Stop::NeedsFile => {}
            }
            if watched {
                self.autosave();
            }
            if self.interrupted() {
                self.timeline.interrupt(self.terminal);
            } else if passed.is_some() && stop == Stop::Reached {
                clock.next_frame();
            }
        }
    }

    /// Whether the user has pressed Ctrl-C.
    fn interrupted(&mut self) -> bool {
        let pressed = self.tty.as_ref().is_some_and(Terminal::interrupted);
        self.cancelled |= pressed;
        pressed
    }

    /// Serves the session's requests to read or write real files and to read input, prompting with `question`. Returns
    /// true if the user has typed input or used the editor.
    fn serve_io_requests(&mut self, prompt_kind: Option<PromptKind>, question: &str) -> bool {
        let exports = self.timeline.take_exports();
        let recordings = self.timeline.take_saves();
        if !self.save(&exports, &recordings) {
            self.status = Some(1);
        }
        let mut typed = self.serve_editor();
        for want in self.timeline.present().file_requests() {
            let content = match want.local.as_str() {
                TERMINAL => {
                    typed = true;
                    if prompt_kind.is_some() {
                        self.repeat_save_warning();
                    }
                    let typing = Clock::new();
                    let line = self.read_command_input(prompt_kind, question);
                    self.pass_typing_time(&typing);
                    match line {
                        Some(line) => line,
                        None => {
                            self.cancelled = true;
                            self.timeline.interrupt(want.terminal);
                            continue;
                        }
                    }
                }
                _ => read_wanted(self.timeline.present(), &want, |note| {
                    self.notice_stderr(&format!("swarmlab: {}\n", note.render(self.timeline.locale())))
                }),
            };
            self.timeline.supply_input(want.terminal, content.map(Into::into));
            self.autosave();
        }
        typed
    }
}
