//! `swarmlab shell`: docker commands and faults on a simulated swarm, from a prompt, a script or a pipe.

mod clock;
mod display;
mod lesson;
mod terminal;

use super::autosave::Autosave;
use super::input::read_wanted;
use super::{output, read_text};
use crate::args::ShellArgs;
use clock::Clock;
use std::io::{BufRead, IsTerminal, Read, Write};
use std::path::Path;
use swarmlab::docker::{Asked, DETACH_KEYS, TERMINAL};
use swarmlab::engine::{Duration, Time, limits};
use swarmlab::lesson::Teller;
use swarmlab::net::HostId;
use swarmlab::session::shell::{MAX_SHELL_BYTES, check_syntax, is_whole, steps};
use swarmlab::session::{Entered, Pace, Session, Stop, TerminalId, Timeline, TravelError, greeting};
use terminal::{Terminal, Typed};

pub use lesson::learn;

/// Runs the commands, or a prompt; the exit status is that of the last command.
pub fn shell(args: &ShellArgs) -> u8 {
    let Ok(centre) = args.cluster.data_centre().map_err(|problem| complain_line!("{problem}")) else { return 2 };
    let script = match (&args.commands, &args.script) {
        (Some(commands), _) => Some(commands.clone()),
        (None, Some(path)) => match read_text(path, MAX_SHELL_BYTES as u64) {
            // Some editors start UTF-8 files with a byte order mark.
            Ok(text) => Some(text.trim_start_matches(BYTE_ORDER_MARK).to_owned()),
            Err(problem) => {
                complain_line!("{}: {problem}", path.display());
                return 2;
            }
        },
        (None, None) => None,
    };
    let timeline = Timeline::new(Session::new(&centre));
    let interactive = script.is_none() && std::io::stdin().is_terminal();
    let mut front = Front::new(timeline, HostId(0), interactive);
    // A script's output must not depend on the system locale.
    if interactive || std::env::var_os("SWARMLAB_LANG").is_some_and(|name| !name.is_empty()) {
        front.timeline.set_locale(super::learn::locale(None));
    }
    front.pace = args.pace;
    let Some(autosave) = Autosave::recording_to(args.record.as_deref()) else { return 2 };
    front.autosave = if interactive { autosave.with_last_lab() } else { autosave };
    front.echo = args.echo;
    front.hints |= args.hints;
    front.from_stdin = script.is_none();
    let status = match script {
        Some(text) => front.lines(&text.replace("\r\n", "\n")),
        None => front.converse(),
    };
    front.finish(status)
}

/// Runs the line-based shell on an existing lab, as the alternative to the terminal UI for screen readers and pipes.
pub fn plain(timeline: Timeline) -> u8 {
    let replayed = !timeline.present().inputs().is_empty();
    let mut front = Front::new(timeline, HostId(0), std::io::stdin().is_terminal());
    front.filters_output |= replayed;
    if std::io::stdin().is_terminal() {
        front.timeline.set_locale(super::learn::locale(None));
    }
    front.autosave = Autosave::default().with_last_lab();
    let status = front.converse();
    front.finish(status)
}

/// Virtual time after which an unwatched command that never finishes is interrupted with Ctrl-C.
const COMMAND_LIMIT: Duration = Duration::from_minutes(30);

/// Beyond this many inputs a script is saved only when it has grown by a tenth, which keeps the total cost linear.
const LONG_SCRIPT: usize = 500;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// The shell's front end: connects a user or a script to a lab.
struct Front {
    timeline: Timeline,
    terminal: TerminalId,
    /// Whether a user is typing.
    interactive: bool,
    /// The line-editing terminal, if there is one.
    person: Option<Terminal>,
    /// How fast virtual time passes while the user watches a command.
    pace: Pace,
    autosave: Autosave,
    /// Escape control sequences in command output. Scripts get their own bytes unchanged.
    filters_output: bool,
    echo: bool,
    /// Print suggestions after Docker's errors.
    hints: bool,
    /// Commands come from stdin, and so does the input that they read.
    from_stdin: bool,
    /// Number of lines read from stdin.
    read: usize,
    /// The last line's exit status, if it did not run on the present timeline's terminal.
    status: Option<i32>,
    /// Ctrl-C was pressed, which also discards the rest of a multi-line input.
    given_up: bool,
    /// The lesson in progress, if any.
    lesson: Option<Teller>,
}

impl Front {
    /// Opens a new terminal on `host`.
    fn new(mut timeline: Timeline, host: HostId, interactive: bool) -> Self {
        let person = if interactive { Terminal::open() } else { None };
        let terminal = timeline.open(host, person.as_ref().and_then(Terminal::width));
        Self { interactive, hints: interactive, ..Self::at(timeline, terminal, person) }
    }

    /// Uses a terminal that is already open.
    fn at(timeline: Timeline, terminal: TerminalId, person: Option<Terminal>) -> Self {
        Self {
            timeline,
            terminal,
            interactive: false,
            person,
            pace: Pace::Auto,
            autosave: Autosave::default(),
            filters_output: std::io::stdout().is_terminal(),
            echo: false,
            hints: false,
            from_stdin: true,
            read: 0,
            status: None,
            given_up: false,
            lesson: None,
        }
    }

    /// Runs typed or piped commands until the input ends.
    fn converse(&mut self) -> u8 {
        self.autosave();
        if self.person.is_some() { self.at_terminal() } else { self.prompt() }
    }

    /// Runs a script. Its syntax is checked first, and then its commands run one at a time.
    fn lines(&mut self, text: &str) -> u8 {
        if let Err(error) = check_syntax(text) {
            complain!("swarmlab: {}", error.render(text));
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
    fn at_terminal(&mut self) -> u8 {
        match self.lesson {
            Some(_) => self.greet(),
            None => say_line!(
                "{}Virtual time runs while you type; `wait 30s` skips ahead.",
                greeting(self.timeline.present().world())
            ),
        }
        let mut leaving = false;
        loop {
            let prompt = self.timeline.prompt(self.terminal);
            let typing = Clock::new();
            let Some(person) = &mut self.person else { break };
            let (session, host) = self.timeline.looked_at(self.terminal);
            match person.line(&prompt, session, host) {
                Typed::Line(text) => {
                    leaving = false;
                    self.pass_typing_time(&typing);
                    if !self.typed(&text) {
                        break;
                    }
                }
                Typed::Detach => {}
                Typed::Interrupt { empty: true } if leaving => break,
                Typed::Interrupt { empty } => {
                    leaving = empty;
                    if empty {
                        self.remark("(To leave the lab, press Ctrl-C again or Ctrl-D, or type `exit`.)\n");
                    }
                }
                Typed::End => break,
            }
        }
        let ended = self.person.as_ref().and_then(Terminal::ended);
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
        self.timeline.run_and(until, |_| !catching_up.is_long());
    }

    fn autosave(&mut self) {
        let (inputs, saved) = (self.timeline.present().inputs().len(), self.autosave.saved_inputs());
        if !self.interactive && saved > LONG_SCRIPT && inputs < saved + saved / 10 {
            return;
        }
        let flow = self.lesson.as_ref().map(|teller| &teller.guide.flow);
        if let Some(warning) = self.autosave.update(self.timeline.present(), flow) {
            self.complain(&format!("swarmlab: {warning}\n"));
        }
    }

    /// Saves for the last time and returns the exit status.
    fn finish(&mut self, status: u8) -> u8 {
        let flow = self.lesson.as_ref().map(|teller| &teller.guide.flow);
        if self.autosave.finish(self.timeline.present(), flow) { status } else { 2 }
    }

    /// Runs typed or pasted commands in order. Returns false if the session has ended.
    fn typed(&mut self, text: &str) -> bool {
        let width = self.person.as_ref().and_then(Terminal::width);
        self.timeline.resize(self.terminal, width);
        self.given_up = false;
        if text.lines().any(|line| line.len() > limits::LINE_BYTES) {
            self.complain(&format!("swarmlab: the line exceeds the limit of {} bytes\n", limits::LINE_BYTES));
            return true;
        }
        if self.is_heard(text) {
            return !self.next_lesson_requested();
        }
        let steps = steps(text);
        for step in &steps {
            // Echo each of several commands, so that its output can be identified.
            if steps.len() > 1 {
                self.remark(&format!("$ {step}\n"));
            }
            if !self.enter(step) {
                return false;
            }
            if self.given_up {
                break;
            }
        }
        true
    }

    /// Reads commands from a plain prompt or a pipe until the input ends.
    fn prompt(&mut self) -> u8 {
        let mut pending = String::new();
        self.greet();
        loop {
            if self.interactive {
                let ready =
                    if pending.is_empty() { self.timeline.prompt(self.terminal).to_string() } else { "> ".to_owned() };
                say!("{ready}");
                let _ = std::io::stdout().flush();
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
                    complain_line!("swarmlab: {problem}");
                    pending.clear();
                    if !self.interactive {
                        return 2;
                    }
                    continue;
                }
            };
            if ended && pending.is_empty() {
                break;
            }
            if self.is_heard(pending.trim_end_matches('\n')) {
                if self.next_lesson_requested() {
                    break;
                }
                pending.clear();
                continue;
            }
            if !ended && !is_whole(pending.trim_end_matches('\n')) {
                continue;
            }
            if let Err(error) = check_syntax(&pending) {
                let first = self.read + 1 - pending.split_inclusive('\n').count().min(self.read);
                complain!("swarmlab: {}", error.render_from(&pending, first));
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
        let number = self.read + 1;
        match std::io::stdin().lock().take(limits::LINE_BYTES as u64 + 1).read_until(b'\n', &mut line) {
            Ok(0) => return Ok(None),
            Ok(_) => self.read = number,
            Err(error) => return Err(format!("line {number} cannot be read: {error}")),
        }
        if line.len() > limits::LINE_BYTES && !line.ends_with(b"\n") {
            return Err(format!(
                "line {number} exceeds the limit of {} bytes; load long content with `put`",
                limits::LINE_BYTES
            ));
        }
        if number == 1 && line.starts_with(BYTE_ORDER_MARK.to_string().as_bytes()) {
            line.drain(..BYTE_ORDER_MARK.len_utf8());
        }
        let text = String::from_utf8(line);
        let at = |error: &std::string::FromUtf8Error| error.utf8_error().valid_up_to() + 1;
        text.map(Some).map_err(|error| format!("line {number} is not valid UTF-8 (at byte {})", at(&error)))
    }

    /// Runs the EXIT trap, if there is one, and returns the exit status.
    fn end_of_input(&mut self) -> u8 {
        let terminal = self.timeline.present().terminal(self.terminal);
        if terminal.is_idle() && terminal.has_exit_trap() {
            self.enter("exit");
        }
        self.status()
    }

    fn status(&self) -> u8 {
        let own = || self.timeline.present().terminal(self.terminal).status;
        self.status.unwrap_or_else(own).rem_euclid(256) as u8
    }

    /// Runs one command line to completion. Returns false if the session has ended.
    fn enter(&mut self, text: &str) -> bool {
        self.timeline.suggest_put(|path| Path::new(path).exists());
        if self.echo && !text.trim().is_empty() {
            say_line!("$ {}", text.trim_end_matches('\n'));
        }
        self.status = None;
        let entered = self.type_line(text.trim_end_matches('\n'));
        self.autosave();
        match entered {
            Ok(Entered::Begun) => {
                let goes_on = self.wait();
                self.hint();
                self.comment();
                self.autosave();
                return goes_on;
            }
            Ok(Entered::Told(text)) => {
                // Show the remaining output of any command that this line interrupted.
                self.show_output();
                say!("{text}");
                self.status = Some(0);
            }
            Ok(Entered::Aside { session, terminal }) => self.aside(*session, terminal),
            Ok(Entered::Asks) => {
                if self.agrees() {
                    say_line!("The previous timeline is saved as {}", self.timeline.fork_at(self.terminal).kept);
                    self.show_output();
                    return self.enter(text);
                }
                let past = TravelError::Past(self.timeline.now());
                self.complain(&format!("swarmlab: {past}\n"));
                self.status = Some(1);
            }
            Err(TravelError::Shell(error)) => {
                self.complain(&format!("swarmlab: {}", error.render(text)));
                self.status = Some(2);
            }
            Err(error) => {
                self.complain(&format!("swarmlab: {error}\n"));
                self.status = Some(1);
            }
        }
        true
    }

    /// Prints a suggestion for a failed docker command, if hints are enabled.
    fn hint(&self) {
        if !self.hints {
            return;
        }
        if let Some(text) = self.timeline.present().hint(self.terminal) {
            self.complain(&format!("swarmlab: {text}\n"));
        }
    }

    /// Asks the user whether to branch from the past. A script must use `fork` explicitly.
    fn agrees(&mut self) -> bool {
        if !self.interactive {
            return false;
        }
        let now = self.timeline.now();
        let question = format!("You are viewing the past ({now}). Start a new branch from here? [y/N] ");
        let answer = match &mut self.person {
            Some(person) => match person.answer(&question) {
                Typed::Line(answer) => answer,
                Typed::Interrupt { .. } | Typed::Detach | Typed::End => String::new(),
            },
            None => {
                say!("{question}");
                let _ = std::io::stdout().flush();
                self.read_line().ok().flatten().unwrap_or_default()
            }
        };
        matches!(answer.trim(), "y" | "Y" | "yes")
    }

    /// Advances the simulation until the command finishes. Returns false if the session has ended.
    fn wait(&mut self) -> bool {
        let limit = Time::ZERO + limits::MAX_DURATION;
        let (mut running, mut clock) = ((None, self.timeline.now()), Clock::new());
        let mut wonders = self.person.is_some();
        let begun = self.timeline.now();
        loop {
            let (now, at) = (self.timeline.now(), self.timeline.present().terminal(self.terminal));
            if at.loops() && self.person.is_none() && now - begun >= COMMAND_LIMIT {
                complain_line!(
                    "swarmlab: Ctrl-C after {COMMAND_LIMIT} of virtual time: the loop does not end by itself"
                );
                self.timeline.interrupt(self.terminal);
                continue;
            }
            let (client, follows) = (at.docker_client(), at.follows());
            if client != running.0 {
                (running, clock) = ((client, now), Clock::new());
            }
            // Pace a docker command that a user is watching. Otherwise run at full speed.
            let watched = client.is_some() && self.person.is_some();
            let passed = if watched { self.pace.passed(clock.watched(), !follows) } else { None };
            if client.is_some() && passed.is_none() && now - running.1 >= COMMAND_LIMIT {
                complain_line!(
                    "swarmlab: Ctrl-C after {COMMAND_LIMIT} of virtual time: the command does not end by itself"
                );
                self.timeline.interrupt(self.terminal);
                running = (None, now);
            }
            if wonders && client.is_none() && clock.is_long() {
                wonders = false;
                self.remark(&format!("(Still simulating, now at {now}. Press Ctrl-C to stop waiting.)\n"));
            }
            // Use larger steps when no docker command is running.
            let step = Duration::from_secs(if client.is_some() { 1 } else { 60 });
            let until = passed.map_or(now + step, |passed| running.1 + passed);
            let stop = self.run(until.max(now).min(limit));
            let asked = self.timeline.present().terminal(self.terminal).asks().filter(|_| self.person.is_some());
            let mut output = self.timeline.take_output(self.terminal);
            let question = if asked.is_some() { display::last_line(&mut output) } else { String::new() };
            self.show(&output);
            if self.serve(asked, &question) {
                // Time spent typing does not count as watching.
                (running, clock) = ((client, self.timeline.now()), Clock::new());
            }
            if self.person.as_ref().is_some_and(|person| person.ended().is_some()) {
                return false;
            }
            match stop {
                Stop::Idle => return !self.timeline.present().terminal(self.terminal).exited,
                Stop::Broken(text) => {
                    complain_line!("{text}");
                    self.status = Some(1);
                    return false;
                }
                Stop::Reached if self.timeline.now() >= limit => {
                    complain_line!("swarmlab: the virtual time limit of {} has been reached", limits::MAX_DURATION);
                    self.status = Some(1);
                    return false;
                }
                Stop::Reached | Stop::Wants => {}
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
        let pressed = self.person.as_ref().is_some_and(Terminal::interrupted);
        self.given_up |= pressed;
        pressed
    }

    /// Serves the session's requests to read or write real files and to read input, prompting with `question`. Returns
    /// true if input was read.
    fn serve(&mut self, asked: Option<Asked>, question: &str) -> bool {
        for file in self.timeline.take_saves() {
            if !self.save(Path::new(&file)) {
                self.status = Some(1);
            }
        }
        let mut typed = false;
        for want in self.timeline.present().wants() {
            let content = match want.local.as_str() {
                TERMINAL => {
                    typed = true;
                    let typing = Clock::new();
                    let line = self.line(asked, question);
                    self.pass_typing_time(&typing);
                    match line {
                        Some(line) => line,
                        None => {
                            self.given_up = true;
                            self.timeline.interrupt(want.terminal);
                            continue;
                        }
                    }
                }
                _ => read_wanted(self.timeline.present(), &want),
            };
            self.timeline.hand_in(want.terminal, content.map(Into::into));
            self.autosave();
        }
        typed
    }

    /// Reads a line of input for a command, from the terminal or the pipe. Returns `None` after Ctrl-C.
    fn line(&mut self, asked: Option<Asked>, question: &str) -> Option<Result<Vec<u8>, String>> {
        if !self.from_stdin {
            return Some(Err("no input is available in a script".into()));
        }
        let Some(person) = &mut self.person else {
            let line = self.read_line();
            return Some(line.and_then(|line| line.map(String::into_bytes).ok_or("end of input".into())));
        };
        loop {
            let typed = if asked == Some(Asked::Secret) { person.secret(question) } else { person.answer(question) };
            return match typed {
                Typed::Line(line) => Some(Ok((line + "\n").into_bytes())),
                // A container's shell handles Ctrl-C by prompting again.
                Typed::Interrupt { .. } if asked == Some(Asked::Command) => continue,
                Typed::Interrupt { .. } => None,
                Typed::Detach => Some(Ok(DETACH_KEYS.into())),
                Typed::End => Some(Err("end of input".into())),
            };
        }
    }

    /// Saves the session as a recording or a scenario. Prints the error and returns false on failure.
    fn save(&self, path: &Path) -> bool {
        output::announce(path, output::save(path, &self.timeline.recording()))
    }

    /// Runs a read-only command in a copy of the past session.
    fn aside(&mut self, mut session: Session, terminal: TerminalId) {
        let mut patience = session.world().now() + COMMAND_LIMIT;
        loop {
            let now = session.world().now();
            let stop = session.run_terminal(terminal, now + Duration::from_secs(1));
            self.show(&session.take_output(terminal));
            for file in session.take_saves() {
                self.save(Path::new(&file));
            }
            match stop {
                Stop::Idle => break,
                Stop::Wants => session.refuse_wants("commands cannot read input while you view the past"),
                Stop::Broken(text) => {
                    complain_line!("{text}");
                    break;
                }
                Stop::Reached if self.interrupted() || now >= patience => {
                    session.interrupt(terminal);
                    patience = now + COMMAND_LIMIT;
                }
                Stop::Reached => {}
            }
        }
        self.timeline.finish_aside(self.terminal, &session, terminal);
        self.status = Some(session.terminal(terminal).status);
    }
}
