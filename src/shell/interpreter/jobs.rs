//! The life of processes: forking, exiting, background jobs, signals, traps, `sleep` and `timeout`.

use super::io::{self, Descriptor};
use super::{Frame, Invocation, MAIN, Machine, Process, Search, Shell, State};
use crate::engine::Duration;
use crate::i18n::t;
use crate::shell::limits::PROCESSES;
use crate::shell::tools::{Failure, Options, Outcome, fail, not_modelled};
use crate::shell::{Disposition, Effect, Flavor, Pid};
use std::sync::Arc;

/// The conditions of `trap` that are not signals.
const EXIT: i32 = 0;
pub(super) const ERR: i32 = -1;
const KILL: i32 = 9;
pub(super) const PIPE: i32 = 13;
const TERM: i32 = 15;

/// Linux's signals, from 1.
const SIGNALS: &str = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP \
    TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS";

/// The process ID that scripts see is this plus the index in the process table.
pub(super) const FIRST_ID: usize = 1000;

/// Parses `SIGTERM`, `term` or `15`.
pub(crate) fn signal_number(text: &str) -> Option<i32> {
    let name = text.to_ascii_uppercase();
    let named = SIGNALS.split(' ').position(|known| known == name.strip_prefix("SIG").unwrap_or(&name));
    named.map(|index| index as i32 + 1).or_else(|| text.parse().ok().filter(|number| (1..=64).contains(number)))
}

/// Parses an argument of `sleep`: `5`, `0.5`, `2m` or `infinity`.
pub(crate) fn sleep_duration(text: &str) -> Option<Duration> {
    let units = [('s', 1.0), ('m', 60.0), ('h', 3_600.0), ('d', 86_400.0)];
    let (number, factor) =
        units.iter().find_map(|(unit, factor)| Some((text.strip_suffix(*unit)?, *factor))).unwrap_or((text, 1.0));
    let seconds = number.parse::<f64>().ok().filter(|number| *number >= 0.0)? * factor;
    Some(Duration::from_nanos((seconds * 1e9).round() as i64))
}

impl Process {
    fn trap(&self, signal: i32) -> Option<Arc<str>> {
        self.traps.iter().find(|(number, _)| *number == signal && signal != KILL).map(|(_, action)| action.clone())
    }

    fn disposition(&self, signal: i32) -> Disposition {
        match self.trap(signal).as_deref() {
            None => Disposition::Default,
            Some("") => Disposition::Ignored,
            Some(_) => Disposition::Trapped,
        }
    }

    pub(super) fn is_alive(&self) -> bool {
        matches!(self.state, State::Ready | State::Pending)
    }
}

impl Shell {
    /// How the main process would treat a signal. Signal 0 stands for its exit.
    pub(crate) fn disposition(&self, signal: i32) -> Disposition {
        self.processes[MAIN].disposition(signal)
    }

    /// Sends a signal to the main process. Only a trapped signal has an effect.
    pub(crate) fn signal(&mut self, signal: i32) -> Disposition {
        let disposition = self.disposition(signal);
        if disposition == Disposition::Trapped && !self.processes[MAIN].signals.contains(&signal) {
            self.processes[MAIN].signals.push(signal);
        }
        disposition
    }

    /// Whether `count` more processes fit. If not, reports that and abandons the commands of the current process.
    pub(super) fn may_fork(&mut self, count: usize) -> bool {
        let fits = self.processes.iter().filter(|process| process.is_alive()).count() + count <= PROCESSES;
        if !fits {
            // A fork bomb would otherwise print the notice thousands of times.
            self.spent.work += crate::shell::limits::WORK / 8;
            self.unwind(0);
            self.refuse(1, t!(shell_process_limit, limit = PROCESSES));
        }
        fits
    }

    pub(super) fn fork(&mut self, frame: Frame) -> usize {
        let parent = &self.processes[self.current];
        let inherited =
            |(signal, action): &&(i32, Arc<str>)| action.is_empty() || (*signal == ERR && parent.env.options.errtrace);
        let child = Process {
            state: State::Ready,
            parent: Some(self.current),
            env: parent.env.clone(),
            frames: vec![frame],
            descriptors: parent.descriptors.clone(),
            traps: parent.traps.iter().filter(inherited).cloned().collect(),
            in_condition: self.in_condition(),
            failure_is_handled: self.failure_is_handled(),
            in_function: parent.in_function || self.innermost_call().is_some(),
            execs_last: true,
            ..Process::default()
        };
        self.spent.work += 512 + child.env.bytes() / 16;
        let index =
            self.processes.iter().position(|process| process.state == State::Free).unwrap_or(self.processes.len());
        self.processes.resize_with(self.processes.len().max(index + 1), Process::default);
        self.processes[index] = child;
        index
    }

    /// Forks a child in the foreground.
    pub(super) fn spawn(&mut self, frame: Frame) -> Option<usize> {
        let child = self.may_fork(1).then(|| self.fork(frame))?;
        self.push(Frame::Join(child));
        self.current = child;
        Some(child)
    }

    pub(super) fn start_job(&mut self, frame: Frame) {
        // Forget the oldest status that no `wait` has asked for.
        let jobs = &self.processes[self.current].jobs;
        if jobs.len() >= PROCESSES
            && let Some(&job) = jobs.iter().find(|job| !self.processes[**job].is_alive())
        {
            self.reap(job);
        }
        if self.may_fork(1) {
            let job = self.fork(frame);
            self.processes[job].descriptors[0] = Descriptor::Null;
            self.process().jobs.push(job);
            self.env().last_job = Some((FIRST_ID + job) as u32);
            self.set_status(0);
            self.current = job;
        }
    }

    /// Takes the status of a child that has exited.
    pub(super) fn reap(&mut self, child: usize) {
        self.process().jobs.retain(|job| *job != child);
        let status = std::mem::take(&mut self.processes[child]).env.status;
        self.set_status(status);
    }

    /// Withdraws what a process has asked the owner to do.
    pub(super) fn cancel(&mut self, index: usize) {
        if self.processes[index].state == State::Pending {
            self.processes[index].state = State::Ready;
            self.processes[index].catches_termination = false;
            self.effects.push_back(Effect::Cancel(Pid(index as u32)));
        }
    }

    /// Detaches the children of a process, so that nobody waits for them.
    fn orphan(&mut self, parent: usize) {
        self.processes[parent].jobs.clear();
        for process in self.processes.iter_mut().filter(|process| process.parent == Some(parent)) {
            process.parent = None;
            if !process.is_alive() {
                *process = Process::default();
            }
        }
    }

    /// Discards the script of the current process, which a program is about to replace.
    pub(super) fn replace_process(&mut self) {
        let process = self.process();
        process.frames.clear();
        process.saved.clear();
        process.traps.retain(|(_, action)| action.is_empty());
        (process.in_condition, process.in_function) = (false, false);
        self.at_prompt &= self.current != MAIN;
        self.orphan(self.current);
        self.close_unused_pipes();
    }

    fn sleep_for(&mut self, index: usize, duration: Duration) {
        self.processes[index].state = State::Pending;
        self.effects.push_back(Effect::Sleep { pid: Pid(index as u32), duration });
    }
}

impl Machine<'_> {
    /// Ends the current process, after its EXIT trap.
    pub(super) fn exit(&mut self, status: i32) {
        self.set_status(status);
        if self.process().disposition(EXIT) == Disposition::Trapped {
            // The trap still sees local variables and redirections.
            self.process()
                .frames
                .retain(|frame| matches!(frame, Frame::Call { .. } | Frame::Assigned(_) | Frame::Redirected(_)));
            self.push(Frame::Exit);
            self.run_trap(EXIT);
            return self.process().traps.retain(|(signal, _)| *signal != EXIT);
        }
        self.unwind(0);
        self.shell.orphan(self.current);
        let is_main = self.current == MAIN;
        let process = self.process();
        process.signals.clear();
        (process.state, process.descriptors) = (State::Exited, io::standard());
        if !is_main {
            let old = std::mem::take(process);
            if old.parent.is_some() {
                (process.state, process.parent, process.env.status) = (State::Exited, old.parent, status);
            }
        }
        self.close_unused_pipes();
    }

    pub(super) fn run_trap(&mut self, signal: i32) {
        if let Some(action) = self.process().trap(signal)
            && self.may_call()
        {
            self.shell.push(Frame::Trap(self.status()));
            self.load(&action);
        }
    }

    /// Handles a signal unless a foreground command is still running. Returns whether it did.
    pub(super) fn run_pending_trap(&mut self) -> bool {
        let process = &self.processes[self.current];
        let Some(&signal) = process.signals.first() else { return false };
        if process.disposition(signal) == Disposition::Default {
            self.process().signals.clear();
            self.send(self.current, signal, false);
            return true;
        }
        match process.frames.last() {
            Some(Frame::Wait { .. } | Frame::WaitAny(_)) => {
                self.process().frames.pop();
                self.set_status(128 + signal);
            }
            Some(Frame::Pipeline { stages, .. }) if stages.is_empty() => {}
            None | Some(Frame::List { .. } | Frame::Chain { .. }) => {}
            Some(_) => return false,
        }
        self.process().signals.remove(0);
        self.run_trap(signal);
        true
    }

    /// Sends a signal to a process, and with `group` to its descendants too.
    fn send(&mut self, target: usize, signal: i32, group: bool) {
        for child in 0..self.processes.len() {
            if group && self.processes[child].parent == Some(target) {
                self.send(child, signal, true);
            }
        }
        let process = &mut self.shell.processes[target];
        match process.disposition(signal) {
            _ if !process.is_alive() => {}
            Disposition::Trapped if !process.signals.contains(&signal) => process.signals.push(signal),
            Disposition::Default if process.catches_termination && [2, TERM].contains(&signal) => {
                self.effects.push_back(Effect::Terminate(Pid(target as u32), signal));
            }
            // SIGCHLD, SIGCONT, SIGURG and SIGWINCH are ignored by default.
            Disposition::Default if ![17, 18, 23, 28].contains(&signal) => {
                if signal == KILL || self.shell.flavor == Flavor::Busybox {
                    process.traps.clear();
                }
                self.cancel(target);
                let sender = std::mem::replace(&mut self.current, target);
                self.exit(128 + signal);
                self.current = sender;
            }
            _ => {}
        }
    }

    pub(super) fn trap(&mut self, args: &[&str]) -> Outcome {
        let (action, names) = match args.strip_prefix(&["--"]).unwrap_or(args) {
            [] | ["-p" | "-l", ..] => return not_modelled("trap -p"),
            names @ [_] => ("-", names),
            [action, names @ ..] => (*action, names),
        };
        for name in names {
            let signal = match name.to_ascii_uppercase().as_str() {
                "0" | "EXIT" => EXIT,
                "ERR" => ERR,
                "DEBUG" | "RETURN" | "CHLD" | "SIGCHLD" => return not_modelled(format!("trap {name}")),
                _ => signal_number(name)
                    .ok_or_else(|| Failure::Error(1, format!("{name}: invalid signal specification")))?,
            };
            self.process().traps.retain(|(other, _)| *other != signal);
            self.process().traps.extend((action != "-").then(|| (signal, action.into())));
        }
        Ok(())
    }

    /// Finds a process by its ID or as `%N`.
    fn find_process(&self, name: &str) -> Option<usize> {
        if let Some(job) = name.strip_prefix('%') {
            let jobs = &self.processes[self.current].jobs;
            return jobs.get(job.parse().unwrap_or(jobs.len()).checked_sub(1)?).copied();
        }
        let id: u32 = name.parse().ok()?;
        let index = if id == self.environment().process_id { MAIN } else { (id as usize).checked_sub(FIRST_ID)? };
        (index < self.processes.len()).then_some(index)
    }

    pub(super) fn kill(&mut self, args: &[&str]) -> Outcome {
        let (name, targets) = match args {
            ["-l" | "-L" | "--", ..] => return not_modelled(format!("kill {}", args[0])),
            ["-s" | "-n", name, rest @ ..] => (*name, rest),
            [name, rest @ ..] if name.starts_with('-') => (&name[1..], rest),
            _ => ("TERM", args),
        };
        let signal = match signal_number(name) {
            None if name != "0" => return fail(1, format!("{name}: invalid signal specification")),
            Some(19..=22) => return not_modelled(format!("kill -{name}")),
            _ if targets.is_empty() => return fail(2, "usage: kill [-s SIGNAL] PID..."),
            signal => signal,
        };
        for target in targets {
            match (self.find_process(target).filter(|index| self.processes[*index].is_alive()), signal) {
                _ if *target == "0" || target.starts_with('-') => return not_modelled(format!("kill {target}")),
                _ if *target == "1" => self.effects.extend(signal.map(Effect::SignalInit)),
                (Some(index), Some(signal)) if index == self.current => self.process().signals.push(signal),
                (Some(index), Some(signal)) => self.send(index, signal, false),
                (Some(_), None) => {}
                (None, _) => {
                    let bash = format!("kill: ({target}) - No such process");
                    self.fail(1, &self.flavor.pick(bash, format!("can't kill pid {target}: No such process")));
                }
            }
        }
        Ok(())
    }

    pub(super) fn wait(&mut self, args: &[&str]) -> Outcome {
        let options = Options::leading("wait", args, if self.shell.grammar.is_basic { "" } else { "n" })?;
        let mut jobs = if options.operands.is_empty() { self.process().jobs.clone() } else { Vec::new() };
        for name in &options.operands {
            let job = self.find_process(name).filter(|job| self.processes[self.current].jobs.contains(job));
            jobs.push(job.ok_or_else(|| Failure::Error(127, format!("pid {name} is not a child of this shell")))?);
        }
        if !options.has('n') {
            self.push(Frame::Wait { jobs, keeps_status: !options.operands.is_empty() });
        } else if jobs.is_empty() {
            self.set_status(127);
        } else {
            self.push(Frame::WaitAny(jobs));
        }
        Ok(())
    }

    pub(super) fn sleep(&mut self, argv: &Arc<[String]>, times: &[&str]) -> Outcome {
        let mut nanos = 0_i64;
        for time in times {
            let Some(duration) = sleep_duration(time) else {
                return fail(1, format!("invalid {} '{time}'", self.flavor.pick("time interval", "number")));
            };
            nanos = nanos.saturating_add(duration.as_nanos());
        }
        if times.is_empty() {
            return fail(1, "missing operand");
        }
        self.push(Frame::Sleeping(argv.clone()));
        self.shell.sleep_for(self.current, Duration::from_nanos(nanos));
        Ok(())
    }

    pub(super) fn timeout(&mut self, args: &[&str]) -> Outcome {
        let options = Options::leading("timeout", args, "s:signal")?;
        let [time, command @ ..] = &options.operands[..] else { return fail(125, "missing operand") };
        let Some(duration) = sleep_duration(time) else { return fail(125, format!("invalid time interval '{time}'")) };
        let Some(signal) = options.value('s').map_or(Some(TERM), signal_number) else {
            return fail(125, "invalid signal");
        };
        let frame = Invocation::frame(command, Search::Programs);
        if command.is_empty() {
            return fail(125, "missing operand");
        } else if duration == Duration::ZERO {
            self.push(frame);
        } else if self.may_fork(2) {
            let (child, timer) = (self.fork(frame), self.fork(Frame::Exit));
            self.sleep_for(timer, duration);
            self.push(Frame::Timeout { child, timer: Some(timer), signal });
        }
        Ok(())
    }

    pub(super) fn resume_timeout(&mut self, child: usize, timer: Option<usize>, signal: i32) {
        if let Some(timer) = timer {
            self.cancel(timer);
            self.reap(timer);
        }
        if self.processes[child].is_alive() {
            self.send(child, signal, true);
            return self.push(Frame::Timeout { child, timer: None, signal });
        }
        self.reap(child);
        // BusyBox reports the status of the command that it killed.
        if timer.is_none() && signal != KILL && self.flavor == Flavor::Bash {
            self.set_status(124);
        }
    }
}
