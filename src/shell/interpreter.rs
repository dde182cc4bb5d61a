//! The interpreter: processes that each step through an explicit stack of frames.
//!
//! No state lives on the Rust stack between steps, so a shell can be cloned or compared while a command waits.
//! Subshells, pipeline stages and background jobs are processes, which take turns in a fixed order.

mod aliases;
mod arrays;
mod builtins;
mod control;
mod failure;
mod getopts;
mod io;
mod jobs;
mod programs;
mod remote;
mod variables;

pub(crate) use jobs::{signal_number, sleep_duration};
pub(crate) use programs::DEFAULT_PATH;

use super::expand::Error;
use super::syntax::List;
use super::{Effect, Environment, Flavor, Grammar, LocatedError, Pid, Stream, System, limits, text, tools};
use crate::engine::work;
use crate::i18n::{Text, t};
use control::Frame;
use io::{Descriptor, Pipe};
use programs::{Invocation, Search};
use std::collections::VecDeque;
use std::sync::Arc;

const MAIN: usize = 0;
/// The work charged for one step.
const STEP_WORK: usize = 128;

/// The names of all built-ins and tools.
pub(crate) fn commands() -> impl Iterator<Item = &'static str> {
    builtins::NAMES.iter().chain(programs::NAMES).copied().chain(tools::names())
}

/// Whether the shell has a built-in or a tool of this name.
pub(crate) fn provides(name: &str) -> bool {
    commands().any(|command| command == name)
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    /// An unused entry of the process table.
    #[default]
    Free,
    Ready,
    /// Waits for the owner to call `finish`.
    Pending,
    /// Has ended; its parent has not collected the status yet.
    Exited,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Process {
    state: State,
    parent: Option<usize>,
    env: Environment,
    frames: Vec<Frame>,
    descriptors: [Descriptor; 10],
    /// Descriptors that the redirections in force have replaced.
    saved: Vec<(usize, Descriptor)>,
    traps: Vec<(i32, Arc<str>)>,
    /// Signals whose traps have not run yet.
    signals: Vec<i32>,
    /// Background children, oldest first.
    jobs: Vec<usize>,
    /// Forked inside a condition, where `set -e` does not apply.
    in_condition: bool,
    /// Forked by a command whose failure the script handles.
    failure_is_handled: bool,
    /// Forked inside a function, so `return` ends it.
    in_function: bool,
    /// The environments that `exit` returns to, outermost first. A child starts with none.
    outer_sessions: Vec<Arc<Environment>>,
    /// Its last command replaces it instead of being forked.
    execs_last: bool,
    /// Its pending command handles SIGINT and SIGTERM itself.
    catches_termination: bool,
}

/// Work done since virtual time last passed. It is not part of a shell's identity.
#[derive(Clone, Copy, Debug, Default)]
struct Fuel {
    work: usize,
    iterations: u32,
}

impl PartialEq for Fuel {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Fuel {}

/// A shell and the processes that it has started. The default value is only a placeholder for `mem::take`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Shell {
    flavor: Flavor,
    grammar: Grammar,
    processes: Vec<Process>,
    pipes: Vec<Option<Pipe>>,
    /// The process whose turn it is.
    current: usize,
    effects: VecDeque<Effect>,
    /// Output from the owner that is not yet in its file.
    unwritten: Vec<(usize, Descriptor, String)>,
    /// The main process waits for another line when its commands end.
    at_prompt: bool,
    /// The main process survives an unset parameter.
    interactive: bool,
    had_syntax_error: bool,
    spent: Fuel,
    iteration_limit: u32,
}

impl Shell {
    pub(crate) fn new(flavor: Flavor, mut env: Environment) -> Self {
        env.name = flavor.pick("bash", "sh").into();
        Self {
            flavor,
            processes: vec![Process { state: State::Ready, env, descriptors: io::standard(), ..Process::default() }],
            at_prompt: true,
            iteration_limit: limits::ITERATIONS,
            ..Self::default()
        }
    }

    /// Sets the grammar of the scripts that the shell reads itself.
    pub(crate) fn set_grammar(&mut self, grammar: Grammar) {
        self.grammar = grammar;
    }

    pub(crate) fn set_stdin(&mut self, input: &[u8]) {
        self.processes[MAIN].descriptors[0] = Descriptor::Reader(self.add_pipe(Pipe::holding(text::decode(input))));
    }

    /// Sets `$$`.
    pub(crate) fn set_process_id(&mut self, id: u32) {
        self.processes[MAIN].env.process_id = id;
    }

    pub(crate) fn set_iteration_limit(&mut self, limit: u32) {
        self.iteration_limit = limit;
    }

    /// Runs a program as the main process, like `execve`.
    pub(crate) fn start_command(&mut self, argv: &[String]) {
        self.at_prompt = false;
        self.processes[MAIN].frames = vec![Invocation::frame(argv, Search::Programs)];
    }

    /// Runs one line of an interactive shell.
    pub(crate) fn start_line(&mut self, line: &str) {
        self.current = MAIN;
        let list = self.parse(line).unwrap_or_default();
        self.start(list, true);
    }

    /// Runs commands in the main process, whose state persists afterwards.
    pub(crate) fn start(&mut self, list: Arc<List>, interactive: bool) {
        (self.current, self.at_prompt, self.interactive) = (MAIN, true, interactive);
        self.refuel();
        let main = self.process();
        (main.state, main.execs_last) = (State::Ready, false);
        main.env.change_dir(&main.env.dir.clone());
        self.push(Frame::script(list));
    }

    /// Runs until the owner has something to do.
    pub(crate) fn run(&mut self, system: &mut dyn System) -> Effect {
        let mut machine = Machine { shell: self, system };
        machine.flush();
        let mut blocked = 0;
        loop {
            if let Some(effect) = machine.effects.pop_front() {
                return effect;
            }
            if machine.spent.work > limits::WORK || machine.too_many_iterations() {
                return Effect::OutOfFuel;
            }
            let fuel_before = machine.spent.work;
            let has_stepped = machine.step();
            // A command that is refused for its size pays with fuel that it never uses.
            let fuel = machine.spent.work.saturating_sub(fuel_before).min(limits::WORK / 4);
            work::charge((fuel as u64).div_ceil(work::SHELL_FUEL_PER_UNIT));
            if has_stepped {
                blocked = 0;
                continue;
            }
            blocked += 1;
            if blocked > machine.processes.len() {
                break;
            }
            machine.next_turn();
        }
        self.current = MAIN;
        while self.processes.pop_if(|process| process.state == State::Free).is_some() {}
        let main = &self.processes[MAIN];
        if main.frames.is_empty() && main.state != State::Pending {
            let status = main.env.status;
            // An owner that refuses `&` cannot run anything between two lines.
            if self.grammar.no_background.is_some() && self.processes[1..].iter().any(Process::is_alive) {
                self.abort(status);
                return Effect::Unmodelled(t!(shell_jobs_killed));
            }
            Effect::Done(status)
        } else {
            Effect::Blocked
        }
    }

    /// Ends a pending `Sleep`, `Exec` or `RawLine`.
    pub(crate) fn finish(&mut self, pid: Pid, status: i32) {
        if let Some(process) = self.processes.get_mut(pid.0 as usize).filter(|process| process.state == State::Pending)
        {
            (process.state, process.env.status, process.catches_termination) = (State::Ready, status, false);
        }
    }

    /// Lets a pending command write its last output on SIGINT or SIGTERM, instead of being cancelled.
    pub(crate) fn catch_termination(&mut self, pid: Pid) {
        self.processes[pid.0 as usize].catches_termination = true;
    }

    /// Ends a pending `Exec` by running another command in its place, optionally in another environment.
    pub(crate) fn delegate(&mut self, pid: Pid, argv: &[String], text: Arc<str>, env: Option<Environment>) {
        self.finish(pid, 0);
        self.current = pid.0 as usize;
        let invocation = Invocation { argv: argv.into(), text, search: Search::Programs };
        if let Some(child) = self.spawn(Frame::Invoke(invocation))
            && let Some(env) = env
        {
            self.processes[child].env = env;
        }
    }

    /// Resets the step limits. Call it when virtual time has passed.
    pub(crate) fn refuel(&mut self) {
        self.spent = Fuel::default();
    }

    /// Whether it was the iteration limit that caused [`Effect::OutOfFuel`].
    pub(crate) fn too_many_iterations(&self) -> bool {
        self.spent.iterations > self.iteration_limit
    }

    /// Kills all processes and abandons the commands of the main one.
    pub(crate) fn abort(&mut self, status: i32) {
        self.refuel();
        for index in 1..self.processes.len() {
            self.cancel(index);
        }
        self.cancel(MAIN);
        self.current = MAIN;
        self.processes.truncate(1);
        self.unwritten.retain(|(index, ..)| *index == MAIN);
        self.process().jobs.clear();
        if !self.at_prompt {
            self.process().traps.clear();
        }
        self.unwind(0);
        self.close_unused_pipes();
        self.set_status(status);
    }

    /// A shell at its prompt, with this one's environment and remote sessions. What a running command has set temporarily
    /// is dropped, and so are traps and `set -e`, which belong to the script that has been left.
    pub(crate) fn successor(&self) -> Self {
        let mut stopped = self.clone();
        stopped.abort(self.environment().status);
        let Process { mut env, outer_sessions, .. } = stopped.processes.swap_remove(MAIN);
        env.options.errexit = false;
        let mut shell = Self::new(self.flavor, env);
        shell.grammar = self.grammar;
        shell.processes[MAIN].outer_sessions = outer_sessions;
        shell
    }

    /// Whether `set -e` is in force.
    pub(crate) fn exits_on_error(&self) -> bool {
        self.environment().options.errexit
    }

    /// Whether both have the same environment, apart from `$?` and `$SECONDS`.
    pub(crate) fn is_set_up_like(&self, other: &Self) -> bool {
        let mut own = self.environment().clone();
        own.status = other.environment().status;
        own.started = other.environment().started;
        own == *other.environment() && self.session_depth() == other.session_depth()
    }

    pub(crate) fn has_exited(&self) -> bool {
        self.processes[MAIN].state == State::Exited
    }

    /// Whether a `while` or `until` loop is running.
    pub(crate) fn is_looping(&self) -> bool {
        self.processes.iter().flat_map(|process| &process.frames).any(|frame| matches!(frame, Frame::Loop { .. }))
    }

    /// Whether the condition of a `while` or `until` loop is being evaluated.
    pub(crate) fn is_in_loop_test(&self) -> bool {
        let mut frames = self.processes.iter().flat_map(|process| &process.frames);
        frames.any(|frame| matches!(frame, Frame::Loop { stage: control::Stage::Test, .. }))
    }

    /// Whether a script has been rejected for its syntax.
    pub(crate) fn had_syntax_error(&self) -> bool {
        self.had_syntax_error
    }

    /// The environment of the main process.
    pub(crate) fn environment(&self) -> &Environment {
        &self.processes[MAIN].env
    }

    pub(crate) fn environment_of(&mut self, pid: Pid) -> &mut Environment {
        &mut self.processes[pid.0 as usize].env
    }

    fn process(&mut self) -> &mut Process {
        &mut self.processes[self.current]
    }

    fn env(&mut self) -> &mut Environment {
        &mut self.process().env
    }

    fn status(&self) -> i32 {
        self.processes[self.current].env.status
    }

    fn set_status(&mut self, status: i32) {
        self.env().status = status;
    }

    fn push(&mut self, frame: Frame) {
        self.process().frames.push(frame);
    }

    fn next_turn(&mut self) {
        self.current = (self.current + 1) % self.processes.len();
    }

    /// Suspends the current process until the owner calls `finish`.
    fn suspend(&mut self) -> Pid {
        self.process().state = State::Pending;
        Pid(self.current as u32)
    }

    /// Reports something that the simulator cannot do, and fails the command.
    fn refuse(&mut self, status: i32, notice: Text) {
        self.effects.push_back(Effect::Notice(notice));
        self.set_status(status);
    }

    /// Like [`Self::refuse`], for something that works in a real shell.
    fn refuse_unmodelled(&mut self, status: i32, notice: Text) {
        self.effects.push_back(Effect::Unmodelled(notice));
        self.set_status(status);
    }

    fn not_modelled(&mut self, feature: &str) {
        self.refuse_unmodelled(2, t!(shell_not_modelled, feature));
    }

    /// Parses a script, or reports why it cannot.
    fn parse(&mut self, source: &str) -> Option<Arc<List>> {
        self.spent.work += source.len().min(limits::SCRIPT_BYTES) * super::environment::TREE_BYTES;
        let mut parsed = super::parse(source, self.grammar);
        // A script that waits for its own jobs needs bash's `&`, `wait` and `kill`, instead of the owner's commands.
        let waits_for_jobs = || source.starts_with("#!") && source.contains("$!") && source.contains("wait ");
        if parsed.is_err() && !self.grammar.is_basic && self.grammar.no_background.is_some() && waits_for_jobs() {
            parsed = super::parse(source, Grammar::default());
        }
        self.had_syntax_error |= parsed.is_err();
        let refuse = |error: LocatedError| match error.is_unmodelled() {
            true => self.refuse_unmodelled(2, error.report(source)),
            false => self.refuse(2, error.report(source)),
        };
        parsed.map_err(refuse).ok()
    }
}

/// A shell together with its system, for the duration of [`Shell::run`].
struct Machine<'a> {
    shell: &'a mut Shell,
    system: &'a mut dyn System,
}

impl std::ops::Deref for Machine<'_> {
    type Target = Shell;

    fn deref(&self) -> &Shell {
        self.shell
    }
}

impl std::ops::DerefMut for Machine<'_> {
    fn deref_mut(&mut self) -> &mut Shell {
        self.shell
    }
}

impl Machine<'_> {
    /// Advances the current process by one frame. Returns false if it is blocked.
    fn step(&mut self) -> bool {
        self.spent.work += 8;
        if self.process().state != State::Ready || self.output_is_full() {
            return false;
        }
        self.system.select_machine(self.shell.env().machine);
        self.system.select_user(self.shell.env().is_root);
        if self.run_pending_trap() {
            return true;
        }
        if self.processes[self.current].frames.last().is_some_and(|frame| self.is_blocked(frame)) {
            return false;
        }
        self.spent.work += STEP_WORK;
        match self.process().frames.pop() {
            Some(frame) => self.resume(frame),
            None if self.current == MAIN && self.at_prompt => return false,
            None => self.exit(self.status()),
        }
        if self.should_yield() {
            self.next_turn();
        }
        true
    }

    /// Prints a diagnostic of the shell itself and sets the status.
    fn fail(&mut self, status: i32, message: &str) {
        // BusyBox names itself as it was called, and Docker runs shell-form commands as `/bin/sh`.
        let busybox = if &*self.env().name == "/bin/sh" { "/bin/sh" } else { "sh" };
        self.print(Stream::Err, &format!("{}: {message}\n", self.flavor.pick("bash", busybox)));
        self.set_status(status);
    }

    /// Reports an error and sets the status.
    fn report(&mut self, error: &Error) {
        match error {
            Error::Invalid(subject, why) | Error::Unset(subject, why) => self.fail(1, &format!("{subject}: {why}")),
            Error::AmbiguousRedirect(word) => self.fail(1, &format!("{word}: ambiguous redirect")),
            Error::NotModelled(feature) => self.not_modelled(feature),
            Error::TooLong => self.refuse(1, t!(shell_expansion_limit, limit = limits::EXPANDED_BYTES)),
            Error::OutOfMemory => self.refuse(1, t!(shell_variable_limit, limit = limits::VARIABLE_BYTES)),
            Error::OutOfFuel | Error::Suspended(_) => self.set_status(1),
        }
    }

    /// Reports an error, then abandons the line or exits, as bash does.
    fn raise(&mut self, error: &Error) {
        self.report(error);
        self.abandon_after(error);
    }

    fn abandon_after(&mut self, error: &Error) {
        let fatal = matches!(error, Error::Unset(..)) || self.env().options.errexit;
        if fatal && !(self.interactive && self.current == MAIN) {
            self.exit(self.status());
        } else {
            self.abandon_line();
        }
    }
}
