//! A command that runs in a container: a shell, and the programs that it waits for.
//!
//! [`Process::step`] only reads its context and returns a [`Progress`], which the engine and the world then apply.

use super::cycle::Detector;
use super::files::{FileChanges, Files};
use super::jobs::{Job, Work};
use super::machine::Machine;
use super::programs::is_shell;
use super::stand_in::{Fidelity, StartUp};
use super::{ExecContext, NOTICE, start};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::shell::limits::ITERATIONS;
use crate::shell::{Disposition, Effect, Environment, Flavor, Grammar, Pid, Shell, Stream};
use crate::swarm::api::{ExecRequest, ExecResult, ShellState};
use crate::swarm::daemon::engine::RunningExec;
use crate::swarm::daemon::engine::output::Repeat;
use crate::swarm::requests::client::{JournalEntry, PendingOperation};
use crate::swarm::rules::Rules;
use std::cell::Cell;

/// The PID of every command except the container's main process.
pub(super) const EXEC_PID: u32 = 42;
/// Loop iterations between the two states that are compared to recognise a busy loop.
const SLICE: u32 = 60;
/// Sleeps and programs that a process may start per second, once it has used up [`BURST`].
const RATE: i64 = 20;
const BURST: i64 = 1_000;
const SIGINT: i32 = 2;

/// The purpose of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// The container's main command.
    Main,
    Exec,
    HealthCheck,
    /// One step of a reverse proxy, which the world runs without the shell.
    Proxy,
}

/// The effects of one step.
#[derive(Default)]
pub(crate) struct Progress {
    /// Output, and whether it went to stderr.
    pub output: Vec<(bool, String)>,
    pub written: Option<FileChanges>,
    pub assumptions: Vec<Text>,
    pub heard: Vec<JournalEntry>,
    pub requests: Vec<(Pid, PendingOperation)>,
    /// The arguments with which the image's server was started, and whether it replaced the shell.
    pub server: Option<(Vec<String>, bool)>,
    /// The image's server was killed.
    pub server_stopped: bool,
    /// An additional port on which the server of an unknown image is assumed to listen.
    pub assumed_port: Option<u16>,
    pub installed: bool,
    /// The OOM killer has ended one of its programs.
    pub oom_killed: bool,
    /// nginx was told to reload its configuration.
    pub reload: bool,
    /// A signal for PID 1.
    pub signal: Option<i32>,
    /// Set if the script has entered a cycle and needs no more steps.
    pub repeat: Option<Repeat>,
    /// The exit status, once the command has finished.
    pub status: Option<i32>,
}

impl Progress {
    fn print(&mut self, stderr: bool, text: String) {
        match self.output.last_mut() {
            Some((stream, last)) if *stream == stderr => *last += &text,
            _ => self.output.push((stderr, text)),
        }
    }

    pub fn append_to(&self, result: &mut ExecResult) {
        for (stderr, text) in &self.output {
            *(if *stderr { &mut result.stderr } else { &mut result.stdout }) += text;
        }
        result.signal = self.signal.or(result.signal);
    }
}

/// A command in a container.
#[derive(Clone, Debug)]
pub(crate) struct Process {
    pub(super) shell: Shell,
    pub(super) jobs: Vec<Job>,
    /// Whether the command has yet to be passed to the shell.
    pub fresh: bool,
    /// Pending signals, with their delivery times.
    pub signals: Vec<(Time, i32)>,
    pub reads_files: bool,
    /// Whether a rerun may give a different result even if the container is unchanged.
    pub volatile: bool,
    /// Whether it used a feature that is not modelled.
    pub unmodelled: bool,
    /// Whether it read placeholder output, such as the default page of an image's server.
    pub read_placeholder: bool,
    /// Whether it is suspended in a busy loop until an external event occurs.
    spinning: bool,
    pub(super) start_up: StartUp,
    cycle: Detector,
    /// When the rate limit will have recovered completely.
    limit_recovers_at: Time,
}

impl Process {
    pub fn new(environment: Environment, role: Role, rules: Rules) -> Self {
        let mut shell = Shell::new(Flavor::Busybox, environment);
        let is_basic = !rules.start_up_scripts_run;
        shell.set_grammar(Grammar {
            defers_unsupported: role == Role::Main && !is_basic,
            is_basic,
            keeps_cr: rules.containers_keep_cr,
            ..Grammar::default()
        });
        if role != Role::Main {
            shell.set_process_id(EXEC_PID);
        }
        Self {
            shell,
            jobs: Vec::new(),
            fresh: true,
            signals: Vec::new(),
            reads_files: false,
            volatile: false,
            unmodelled: false,
            read_placeholder: false,
            spinning: false,
            start_up: StartUp::default(),
            cycle: Detector::default(),
            limit_recovers_at: Time::ZERO,
        }
    }

    /// Runs until every job is blocked.
    pub fn step(&mut self, cx: ExecContext<'_>, exec: &RunningExec) -> Progress {
        let ExecContext { container, now, .. } = cx;
        let machine = Machine {
            files: Files::of(cx),
            // An unknown user ends the command before its first step.
            user: container
                .exec_user(&exec.request.user, &cx.engine.paths)
                .unwrap_or_else(|_| container.user().clone()),
            assumptions: Vec::new(),
            random: cx.seed.stream("container.random", &(container.id.0, exec.started.nanos(), now.nanos())),
            installed: container.runtime.installed,
            read_files: Cell::new(false),
            volatile: Cell::new(false),
            unknown_path: Cell::new(None),
        };
        let mut step = Step { process: self, exec, machine, now, slept: None, progress: Progress::default() };
        if !std::mem::take(&mut step.process.fresh) || step.start(&exec.request) {
            step.run();
        }
        let Step { machine, mut progress, slept, .. } = step;
        progress.assumptions.extend(machine.assumptions);
        (progress.written, progress.installed) = (machine.files.written(), machine.installed);
        let volatile = machine.volatile.get() || progress.written.is_some();
        self.volatile |= volatile;
        self.reads_files |= machine.read_files.get();
        let can_repeat = exec.role == Role::Main && !volatile && !self.spinning && self.signals.is_empty();
        let is_only_active_job = |pid: Pid| self.jobs.iter().all(|job| job.pid == pid || job.is_idle());
        let complete_lines = progress.output.iter().all(|(_, text)| text.ends_with('\n'));
        match slept.filter(|(pid, _)| can_repeat && complete_lines && is_only_active_job(*pid)) {
            Some(sleep) => progress.repeat = self.cycle.observe(&self.shell, sleep, &progress.output, now),
            None => self.resume(now),
        }
        if progress.repeat.is_some() {
            self.jobs.retain(Job::is_idle);
        }
        progress
    }

    /// The time of the next step, or [`Time::MAX`] if only an event can wake the process.
    pub fn next_wake(&self) -> Time {
        self.jobs.iter().map(|job| job.wake).chain(self.signals.iter().map(|(at, _)| *at)).min().unwrap_or(Time::MAX)
    }

    pub fn is_repeating(&self) -> bool {
        self.cycle.is_repeating()
    }

    /// Whether it is suspended in a busy loop.
    pub fn is_spinning(&self) -> bool {
        self.spinning
    }

    /// Whether a file change must wake the process promptly.
    pub fn watches_files(&self) -> bool {
        self.spinning || self.jobs.iter().any(|job| matches!(job.work, Work::Follow { .. }))
    }

    pub fn traps(&self, signal: i32) -> bool {
        self.shell.clone().signal(signal) != Disposition::Default
    }

    pub fn has_jobs(&self) -> bool {
        !self.jobs.is_empty()
    }

    /// Advances a looping script to `now` and resumes stepping it, because its next iteration may differ.
    pub fn resume(&mut self, now: Time) {
        if let Some((state, wake)) = self.cycle.reset(now) {
            self.shell = state.shell;
            self.jobs.push(Job::sleep(state.pid, state.duration, wake));
        }
    }

    /// The state of an interactive shell, or `None` after `exit`.
    pub fn shell_state(&self) -> Option<ShellState> {
        let environment = self.shell.environment();
        let state = || ShellState {
            dir: environment.dir.clone(),
            variables: environment.variables(),
            status: environment.status,
        };
        (!self.shell.has_exited()).then(state)
    }
}

/// A process during one step.
pub(super) struct Step<'a, 'p> {
    pub process: &'p mut Process,
    pub exec: &'a RunningExec,
    pub machine: Machine<'a>,
    pub now: Time,
    pub progress: Progress,
    /// The last sleep that began in this step.
    slept: Option<(Pid, Duration)>,
}

impl Step<'_, '_> {
    /// Hands the command to the shell. Returns whether there is anything to run.
    fn start(&mut self, request: &ExecRequest) -> bool {
        if request.shell.is_some() {
            self.process.shell.start_line(request.command.get(2).map_or("", String::as_str));
            return true;
        }
        if let Some((status, stderr, text)) = start::start_error(&mut self.machine, request) {
            self.progress.print(stderr, text);
            self.progress.status = Some(status);
            return false;
        }
        if request.tty && matches!(&request.command[..], [name] if is_shell(name)) {
            self.progress.status = Some(0);
            return false;
        }
        self.process.shell.set_stdin(request.stdin.as_bytes());
        self.process.shell.start_command(&request.command);
        true
    }

    fn run(&mut self) {
        let (mut slices, mut previous_state) = (0, None);
        self.process.spinning = false;
        self.refuel(SLICE);
        self.receive_responses();
        loop {
            self.recover_from_endless_wait();
            match self.process.shell.run(&mut self.machine) {
                Effect::Output { stream, text, .. } => self.progress.print(stream == Stream::Err, text),
                Effect::Notice(text) => self.notice(text),
                Effect::Unmodelled(text) => {
                    self.note_unmodelled();
                    self.notice(text);
                }
                Effect::Sleep { pid, duration } => {
                    let duration = duration.max(Duration::from_millis(1));
                    let wake = self.now.saturating_add(duration).max(self.throttle());
                    self.slept = (wake < Time::MAX).then_some((pid, duration));
                    self.process.jobs.push(Job::sleep(pid, duration, wake));
                }
                Effect::Exec(exec) => {
                    let (pid, command, wake) = (exec.pid, exec.argv.join(" "), self.throttle());
                    self.process.jobs.push(Job { pid, command, wake, work: Work::Start(exec) });
                }
                Effect::RawLine { pid, .. } => self.process.shell.finish(pid, 127),
                Effect::Cancel(pid) | Effect::Terminate(pid, _) => self.cancel(pid),
                Effect::SignalInit(signal) => {
                    self.machine.volatile.set(true);
                    match self.exec.role {
                        Role::Main if self.process.shell.signal(signal) != Disposition::Default => {}
                        Role::Main if self.is_fatal(signal) => self.process.shell.abort(128 + signal),
                        _ => self.progress.signal = Some(signal),
                    }
                }
                Effect::OutOfFuel => {
                    self.deliver_signal();
                    slices += 1;
                    let pure = !self.machine.volatile.get() && !self.machine.files.is_changed();
                    let endless = pure && previous_state.as_ref() == Some(&self.process.shell);
                    if slices < 3 && !(endless && self.progress.output.is_empty()) {
                        previous_state = Some(self.process.shell.clone());
                        self.refuel(if slices == 1 { SLICE } else { ITERATIONS });
                    } else if !self.stop_busy_loop(slices < 3) {
                        return;
                    }
                }
                Effect::Blocked => {
                    if !self.run_due_job() && !self.deliver_signal() {
                        return;
                    }
                }
                Effect::Done(status) => {
                    if self.recover_from_exit(status) {
                        continue;
                    }
                    // Background jobs outlive a command under `docker exec`.
                    if self.exec.role != Role::Exec || !self.run_due_job() {
                        self.progress.status = Some(status);
                        return;
                    }
                }
            }
        }
    }

    fn refuel(&mut self, iterations: u32) {
        self.process.shell.set_iteration_limit(iterations);
        self.process.shell.refuel();
    }

    /// Stops running a busy loop. `exact` means that the loop has no effects. Returns whether the shell continues.
    fn stop_busy_loop(&mut self, exact: bool) -> bool {
        if self.exec.role == Role::Exec && !self.exec.request.detach {
            self.notice(t!(container_loop_aborted, limit = ITERATIONS));
            self.process.shell.abort(1);
            self.refuel(SLICE);
            return true;
        }
        if !exact {
            self.notice(t!(container_loop_suspended, limit = ITERATIONS));
            self.process.reads_files = false;
            self.machine.read_files.set(false);
            self.process.jobs.retain(Job::is_idle);
        }
        while self.run_due_job() {}
        self.process.spinning = true;
        false
    }

    /// Applies the rate limit. Returns the earliest time for one more sleep or program.
    pub fn throttle(&mut self) -> Time {
        let cost = Duration::from_millis(1_000 / RATE);
        self.process.limit_recovers_at = self.process.limit_recovers_at.max(self.now) + cost;
        let earliest = self.process.limit_recovers_at.saturating_sub(cost * BURST);
        if earliest > self.now {
            self.progress.assumptions.push(t!(container_loop_slowed, image = self.image(), rate = RATE));
        }
        earliest.max(self.now)
    }

    /// Delivers one signal that is due. PID 1 ignores signals for which it has no handler.
    fn deliver_signal(&mut self) -> bool {
        let Some(index) = self.process.signals.iter().position(|(at, _)| *at <= self.now) else { return false };
        let (_, signal) = self.process.signals.remove(index);
        self.process.start_up.was_signalled = true;
        self.machine.volatile.set(true);
        if signal == SIGINT && self.interrupt_ping() {
            return true;
        }
        if self.process.shell.signal(signal) == Disposition::Default && self.is_fatal(signal) {
            self.process.shell.abort(128 + signal);
        }
        true
    }

    /// Whether a signal without a handler ends the script, which it does only if an init process is PID 1.
    fn is_fatal(&self, signal: i32) -> bool {
        let has_init = match self.machine.files.cx.engine.rules.programs_have_own_signals {
            true => self.container().has_init(),
            false => self.container().spec().init == Some(true),
        };
        // SIGCHLD to SIGURG and SIGWINCH do not terminate a process.
        has_init && !matches!(signal, 17..=23 | 28)
    }

    /// Notes that a command was skipped, so that the script may go on differently than on a real node.
    pub(super) fn note_unmodelled(&mut self) {
        self.process.unmodelled = true;
        self.record_unsupported(Fidelity::SkippedCommand);
    }

    /// Prints a line from the simulator, on a stream that redirections cannot hide.
    pub fn notice(&mut self, text: Text) {
        let line = text.to_string();
        let line = line.trim_end().trim_start_matches(NOTICE);
        self.progress.print(true, format!("{NOTICE}{line}\n"));
        if self.exec.role == Role::Main || self.exec.request.detach {
            self.progress.assumptions.push(t!(
                container_notice,
                image = self.image(),
                notice = line.lines().next().unwrap_or_default()
            ));
        }
    }
}
