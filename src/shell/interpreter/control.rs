//! Control flow: the frames of lists, pipelines, conditionals, loops and calls.

use super::failure::Role;
use super::io::{Descriptor, Pipe};
use super::programs::{Invocation, Reading, Search};
use super::{MAIN, Machine, Shell, State, jobs};
use crate::i18n::t;
use crate::shell::environment::{ArrayLiteral, Variable};
use crate::shell::expand::{Error, Expander, Journal};
use crate::shell::limits::CALL_DEPTH;
use crate::shell::socket::Target;
use crate::shell::syntax::{Chain, Command, Kind, List, Pipeline};
use crate::shell::{Effect, Pid, Span, Stream, quote};
use std::sync::Arc;

/// Variables to put back, with their earlier values.
pub(super) type Shadowed = Vec<(String, Option<Variable>)>;

/// What a process does next, once the frames above this one have ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Frame {
    /// `top_level` marks the outermost list of a source text.
    List {
        list: Arc<List>,
        next: usize,
        top_level: bool,
    },
    Chain {
        chain: Arc<Chain>,
        next: usize,
    },
    /// A pipeline of one command has no `stages`. `started` is set for `time`.
    Pipeline {
        pipeline: Arc<Pipeline>,
        stages: Vec<usize>,
        started: Option<i64>,
    },
    Expand(Expansion),
    /// Waits for a command substitution.
    Capture {
        expansion: Expansion,
        child: usize,
        pipe: usize,
    },
    /// The test of this arm is running.
    If {
        command: Arc<Command>,
        arm: usize,
    },
    /// `status` is that of the last iteration.
    Loop {
        command: Arc<Command>,
        stage: Stage,
        status: i32,
    },
    For {
        command: Arc<Command>,
        words: Arc<[String]>,
        next: usize,
    },
    /// Undoes redirections until this many saved descriptors remain.
    Redirected(usize),
    /// Undoes the assignments that preceded a command.
    Assigned(Shadowed),
    /// A function, which has `locals`, or a sourced file. `arguments` are the caller's.
    Call {
        arguments: Option<Arc<[String]>>,
        locals: Option<Shadowed>,
    },
    /// Assigns the arrays of a `declare` or `local` that has succeeded.
    Declared(Vec<ArrayLiteral>),
    Invoke(Invocation),
    /// A command that needs more input.
    Reading(Invocation, Reading),
    Sleeping(Arc<[String]>),
    /// Waits for a child in the foreground.
    Join(usize),
    /// The `wait` built-in.
    Wait {
        jobs: Vec<usize>,
        keeps_status: bool,
    },
    /// `wait -n`, which ends with the first of these jobs.
    WaitAny(Vec<usize>),
    /// `timer` is `None` once it has fired.
    Timeout {
        child: usize,
        timer: Option<usize>,
        signal: i32,
    },
    Xargs {
        commands: Arc<[Vec<String>]>,
        next: usize,
        failed: bool,
    },
    /// A trap is running; this status is restored afterwards.
    Trap(i32),
    /// Exits with the last status.
    Exit,
}

/// The part of a loop that is running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    Test,
    Body,
    Step,
}

/// A command whose words are being expanded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Expansion {
    command: Arc<Command>,
    journal: Journal,
    /// Whether a command substitution has set the status.
    substituted: bool,
    /// Whether the redirections of a compound command are in force. They precede the expansion of its words.
    redirected: bool,
    shadowed: Shadowed,
}

impl Frame {
    pub(super) fn script(list: Arc<List>) -> Self {
        Self::List { list, next: 0, top_level: true }
    }

    fn list(list: &Arc<List>) -> Self {
        Self::List { list: list.clone(), next: 0, top_level: false }
    }

    pub(super) fn command(command: &Arc<Command>) -> Self {
        let (journal, shadowed) = Default::default();
        Self::Expand(Expansion { command: command.clone(), journal, substituted: false, redirected: false, shadowed })
    }

    /// Whether `set -e` is suspended above this frame.
    pub(super) fn is_condition(&self) -> bool {
        match self {
            Self::Chain { chain, next } => *next < chain.pipelines.len(),
            Self::Pipeline { pipeline, .. } => pipeline.negated,
            Self::Loop { stage, .. } => *stage != Stage::Body,
            frame => matches!(frame, Self::If { .. }),
        }
    }

    /// Whether nothing observable is left to do in this frame.
    pub(super) fn is_finished(&self) -> bool {
        match self {
            Self::List { list, next, .. } => *next == list.items.len(),
            Self::Chain { chain, next } => *next == chain.pipelines.len(),
            Self::Pipeline { pipeline, .. } => !pipeline.negated && !pipeline.timed,
            frame => matches!(frame, Self::Redirected(_) | Self::Assigned(_)),
        }
    }
}

impl Shell {
    pub(super) fn is_blocked(&self, frame: &Frame) -> bool {
        let alive = |child: &usize| self.processes[*child].state != State::Exited;
        match frame {
            Frame::Pipeline { stages: children, .. } | Frame::Wait { jobs: children, .. } => children.iter().any(alive),
            Frame::Capture { child, pipe, .. } => alive(child) || self.is_open(&Descriptor::Writer(*pipe)),
            Frame::WaitAny(jobs) => jobs.iter().all(alive),
            Frame::Join(child) => alive(child),
            Frame::Timeout { child, timer, .. } => alive(child) && timer.iter().all(alive),
            Frame::Reading(_, reading) => !self.has_input_beyond(reading.seen),
            _ => false,
        }
    }

    /// The source offset of the next command that has yet to start.
    ///
    /// The body of a `while` loop does not count, because such a loop is often meant to last.
    pub(crate) fn next_command(&self) -> Option<usize> {
        let frames = self.processes[MAIN].frames.iter().take_while(|frame| !matches!(frame, Frame::Loop { .. }));
        let next = |frame: &Frame| match frame {
            Frame::List { list, next, .. } => list.items.get(*next).map(|chain| chain.span.start),
            Frame::Chain { chain, next } => {
                let next = chain.pipelines.get(*next).filter(|next| next.needs_success == Some(true));
                next.map(|pipeline| pipeline.span.start)
            }
            Frame::For { command, words, next } => (*next < words.len()).then_some(command.span.start),
            _ => None,
        };
        frames.filter_map(next).last()
    }

    /// Whether a process belongs to a job that `wait -n` is waiting for.
    pub(crate) fn is_supervised(&self, pid: Pid) -> bool {
        let is_awaited = |child: usize| {
            let frame = self.processes[child].parent.and_then(|parent| self.processes[parent].frames.last());
            matches!(frame, Some(Frame::WaitAny(jobs)) if jobs.contains(&child))
        };
        std::iter::successors(Some(pid.0 as usize), |child| self.processes[*child].parent).any(is_awaited)
    }

    /// Whether the outermost running loop is an `until` loop.
    pub(crate) fn loops_until(&self) -> bool {
        let until = |frame: &Frame| match frame {
            Frame::Loop { command, .. } => Some(matches!(command.kind, Kind::Loop { until: true, .. })),
            _ => None,
        };
        self.processes[MAIN].frames.iter().find_map(until) == Some(true)
    }

    pub(super) fn in_condition(&self) -> bool {
        let process = &self.processes[self.current];
        process.in_condition || process.frames.iter().any(Frame::is_condition)
    }

    /// The index of the innermost function or sourced file.
    pub(super) fn innermost_call(&self) -> Option<usize> {
        self.processes[self.current].frames.iter().rposition(|frame| matches!(frame, Frame::Call { .. }))
    }

    /// Discards frames until `depth` remain.
    pub(super) fn unwind(&mut self, depth: usize) {
        for frame in self.process().frames.split_off(depth).into_iter().rev() {
            self.leave(frame);
        }
    }

    /// Undoes what a frame had changed temporarily.
    fn leave(&mut self, frame: Frame) {
        let shadowed = match frame {
            Frame::Redirected(count) => return self.restore_descriptors(count),
            Frame::Assigned(shadowed) => shadowed,
            Frame::Expand(expansion) | Frame::Capture { expansion, .. } => expansion.shadowed,
            Frame::Call { arguments, locals } => {
                if let Some(arguments) = arguments {
                    self.env().arguments = arguments;
                }
                locals.unwrap_or_default()
            }
            _ => return,
        };
        for (name, variable) in shadowed.into_iter().rev() {
            self.env().replace(&name, variable);
        }
    }

    /// Skips to the next line of the innermost source text. A subshell ends.
    pub(super) fn abandon_line(&mut self) {
        let script =
            self.process().frames.iter().rposition(|frame| matches!(frame, Frame::List { top_level: true, .. }));
        self.unwind(script.map_or(0, |index| index + 1));
        if let Some(Frame::List { list, next, .. }) = self.process().frames.last_mut() {
            *next += list.items[*next..].iter().take_while(|chain| !chain.starts_line).count();
        }
    }

    /// Counts a call. If calls are nested too deeply, reports that, abandons them all and returns false.
    pub(super) fn may_call(&mut self) -> bool {
        self.spent.iterations += 1;
        let is_call =
            |frame: &&Frame| matches!(frame, Frame::Call { locals: Some(_), .. } | Frame::List { top_level: true, .. });
        let allowed = self.process().frames.iter().filter(is_call).count() <= CALL_DEPTH;
        if !allowed {
            self.unwind(0);
            self.refuse(1, t!(shell_nesting_limit, limit = CALL_DEPTH));
        }
        allowed
    }
}

impl Machine<'_> {
    /// Continues with a frame that is not blocked and has been popped.
    pub(super) fn resume(&mut self, frame: Frame) {
        let status = self.status();
        match frame {
            Frame::List { list, next, top_level } => {
                let Some(chain) = list.items.get(next).cloned() else { return };
                self.push(Frame::List { list, next: next + 1, top_level });
                if chain.background {
                    self.start_job(Frame::Chain { chain, next: 0 });
                } else {
                    self.resume(Frame::Chain { chain, next: 0 });
                }
            }
            Frame::Chain { chain, next } => {
                let Some(pipeline) = chain.pipelines.get(next).cloned() else { return };
                let runs = pipeline.needs_success.is_none_or(|needed| needed == (status == 0));
                if runs && self.current == MAIN && self.at_prompt && self.process().frames.len() == 1 {
                    let following = chain.pipelines.get(next + 1).map(|it| it.span.start).or(self.next_command());
                    self.system.pipeline_started(&pipeline, following);
                }
                self.push(Frame::Chain { chain, next: next + 1 });
                if runs {
                    self.start_pipeline(pipeline);
                }
            }
            Frame::Pipeline { pipeline, stages, started } => self.end_pipeline(&pipeline, &stages, started),
            Frame::Expand(expansion) => self.expand(expansion),
            Frame::Capture { mut expansion, child, pipe } => {
                self.reap(child);
                let output = self.pipes[pipe].take().unwrap_or_default().unread().replace('\0', "");
                self.close_unused_pipes();
                expansion.journal.push(Some(output.into()));
                self.expand(Expansion { substituted: true, ..expansion });
            }
            Frame::If { command, arm } => {
                let Kind::If { arms, otherwise } = &command.kind else { return };
                match (arms.get(arm + 1), otherwise) {
                    _ if status == 0 => self.push(Frame::list(&arms[arm].1)),
                    (Some((test, _)), _) => {
                        self.push(Frame::If { command: command.clone(), arm: arm + 1 });
                        self.push(Frame::list(test));
                    }
                    (None, Some(otherwise)) => self.push(Frame::list(otherwise)),
                    (None, None) => self.set_status(0),
                }
            }
            Frame::Loop { command, stage, status: last } => {
                let Kind::Loop { until, test, body, step } = &command.kind else { return };
                let (list, stage, status) = match (stage, step) {
                    (Stage::Test, _) if (status == 0) == *until => return self.set_status(last),
                    (Stage::Test, _) => (body, Stage::Body, 0),
                    (Stage::Body, Some(step)) => (step, Stage::Step, status),
                    (Stage::Body, None) => (test, Stage::Test, status),
                    (Stage::Step, _) => (test, Stage::Test, last),
                };
                self.spent.iterations += u32::from(stage == Stage::Body);
                self.push(Frame::Loop { command: command.clone(), stage, status });
                self.push(Frame::list(list));
            }
            Frame::For { command, words, next } => {
                let (Kind::For { name, body }, Some(word)) = (&command.kind, words.get(next)) else { return };
                if let Err(error) = self.env().set(name, word) {
                    return self.report(&error);
                }
                self.spent.iterations += 1;
                self.push(Frame::For { command: command.clone(), words, next: next + 1 });
                self.push(Frame::list(body));
            }
            Frame::Redirected(_) | Frame::Assigned(_) | Frame::Call { .. } => self.leave(frame),
            Frame::Declared(arrays) => self.initialize_arrays(&arrays),
            Frame::Invoke(invocation) => self.invoke(&invocation, Reading::default()),
            Frame::Reading(invocation, reading) => self.invoke(&invocation, reading),
            Frame::Sleeping(argv) => self.system.command_finished(&argv, status, ""),
            Frame::Join(child) => self.reap(child),
            Frame::Wait { jobs, keeps_status } => {
                jobs.into_iter().for_each(|job| self.reap(job));
                if !keeps_status {
                    self.set_status(0);
                }
            }
            Frame::WaitAny(jobs) => {
                if let Some(job) = jobs.into_iter().find(|job| self.processes[*job].state == State::Exited) {
                    self.reap(job);
                }
            }
            Frame::Timeout { child, timer, signal } => self.resume_timeout(child, timer, signal),
            Frame::Xargs { commands, next, failed } => self.resume_xargs(commands, next, failed),
            Frame::Trap(status) => self.set_status(status),
            Frame::Exit if self.abort_session(status) => {}
            Frame::Exit => self.exit(status),
        }
    }

    fn start_pipeline(&mut self, pipeline: Arc<Pipeline>) {
        let started = pipeline.timed.then(|| self.system.now());
        self.push(Frame::Pipeline { pipeline: pipeline.clone(), stages: Vec::new(), started });
        if let [command] = &pipeline.commands[..] {
            return self.resume(Frame::command(command));
        }
        if !self.may_fork(pipeline.commands.len()) {
            return;
        }
        let children: Vec<usize> = pipeline.commands.iter().map(|command| self.fork(Frame::command(command))).collect();
        for pair in children.windows(2) {
            let pipe = self.add_pipe(Pipe::default());
            self.processes[pair[0]].descriptors[1] = Descriptor::Writer(pipe);
            self.processes[pair[1]].descriptors[0] = Descriptor::Reader(pipe);
        }
        let first = children[0];
        if let Some(Frame::Pipeline { stages, .. }) = self.process().frames.last_mut() {
            *stages = children;
        }
        self.current = first;
    }

    fn end_pipeline(&mut self, pipeline: &Pipeline, stages: &[usize], started: Option<i64>) {
        let mut failure = 0;
        for (index, (stage, command)) in stages.iter().zip(&pipeline.commands).enumerate() {
            self.reap(*stage);
            if self.status() != 0 && !pipeline.negated && index + 1 < stages.len() {
                self.report_failure(command, Role::Input);
            }
            if self.status() != 0 || !self.env().options.pipefail {
                failure = self.status();
            }
            self.set_status(failure);
        }
        if let Some(started) = started {
            let millis = (self.system.now() - started).max(0) / 1_000_000;
            let real = format!("{}m{}.{:03}s", millis / 60_000, millis / 1000 % 60, millis % 1000);
            self.print(Stream::Err, &format!("\nreal\t{real}\nuser\t0m0.000s\nsys\t0m0.000s\n"));
        }
        if pipeline.negated {
            self.shell.set_status((self.status() == 0).into());
        }
        if let Some(last) = pipeline.commands.last().filter(|_| self.status() != 0) {
            let role = match pipeline.negated {
                _ if self.in_condition() => Role::Input,
                true => Role::Negated,
                false => Role::Assertion,
            };
            self.report_failure(last, role);
        }
        if !pipeline.negated && (!stages.is_empty() || !is_transparent(&pipeline.commands[0])) {
            self.check_status();
        }
    }

    /// Applies `set -e` and the ERR trap.
    fn check_status(&mut self) {
        if self.status() == 0 || self.in_condition() {
            return;
        }
        let options = self.env().options;
        if options.errexit {
            self.push(Frame::Exit);
        }
        let hides_trap = |frame: &Frame| match frame {
            Frame::Call { locals: Some(_), .. } => !options.errtrace,
            frame => matches!(frame, Frame::Trap(_)),
        };
        if !self.process().frames.iter().any(hides_trap) {
            self.run_trap(jobs::ERR);
        }
    }

    fn expand(&mut self, mut expansion: Expansion) {
        let command = expansion.command.clone();
        match self.execute(&command, &mut expansion) {
            Ok(()) => {}
            Err(Error::Suspended(list)) => {
                if !self.may_fork(1) {
                    return self.leave(Frame::Expand(expansion));
                }
                let (child, pipe) = (self.fork(Frame::list(&list)), self.add_pipe(Pipe::capture()));
                self.processes[child].descriptors[1] = Descriptor::Writer(pipe);
                self.processes[child].env.options.errexit = false;
                self.push(Frame::Capture { expansion, child, pipe });
                self.current = child;
            }
            Err(error) => {
                self.leave(Frame::Expand(expansion));
                match (&error, &command.kind) {
                    (Error::AmbiguousRedirect(_), _)
                    | (Error::Invalid(..), Kind::Arithmetic | Kind::Conditional(_)) => self.report(&error),
                    _ => {
                        self.report(&error);
                        self.report_failure(&command, Role::Assertion);
                        self.abandon_after(&error);
                    }
                }
            }
        }
    }

    pub(super) fn expander<'a>(&'a mut self, journal: &'a mut Journal) -> Expander<'a> {
        let Shell { processes, current, spent, .. } = &mut *self.shell;
        Expander::new(&mut processes[*current].env, self.system, journal, &mut spent.work)
    }

    /// Expands a command and starts it.
    fn execute(&mut self, command: &Arc<Command>, expansion: &mut Expansion) -> Result<(), Error> {
        if let Some(syntax) = &command.unsupported {
            return Err(Error::NotModelled(syntax.to_string()));
        }
        if self.rejects_arrays(command) {
            return Ok(());
        }
        if !matches!(command.kind, Kind::Simple) && !expansion.redirected {
            let targets = targets(&mut self.expander(&mut expansion.journal), command)?;
            if !self.redirect(&command.redirects, &targets) {
                if is_transparent(command) {
                    self.check_status();
                }
                return Ok(());
            }
            expansion.redirected = true;
            expansion.journal.clear();
        }
        let mut expander = self.expander(&mut expansion.journal);
        match &command.kind {
            Kind::Simple => return self.execute_simple(command, expansion),
            Kind::Raw => {
                let mut outputs = Vec::new();
                for word in &command.words {
                    let place = Span::new(word.span.start - command.span.start, word.span.end - command.span.start);
                    outputs.push((place, expander.string(word)?));
                }
                let pid = self.suspend();
                self.effects.push_back(Effect::RawLine { pid, text: command.text.clone(), outputs });
            }
            Kind::Group(list) => self.push(Frame::list(list)),
            Kind::Subshell(list) => {
                self.spawn(Frame::list(list));
            }
            Kind::If { arms, .. } => {
                self.push(Frame::If { command: command.clone(), arm: 0 });
                self.push(Frame::list(&arms[0].0));
            }
            Kind::Loop { .. } => self.push(Frame::Loop { command: command.clone(), stage: Stage::Step, status: 0 }),
            Kind::For { .. } => match expander.arguments(&command.words)? {
                words if words.is_empty() => self.set_status(0),
                words => self.push(Frame::For { command: command.clone(), words: words.into(), next: 0 }),
            },
            Kind::Case(arms) => {
                let (subject, mut chosen) = (expander.string(&command.words[0])?, None);
                for (patterns, body) in arms {
                    for pattern in patterns {
                        if chosen.is_none() && expander.matches(&subject, pattern)? {
                            chosen = Some(body);
                        }
                    }
                }
                match chosen.filter(|body| !body.items.is_empty()) {
                    Some(body) => self.push(Frame::list(body)),
                    None => self.set_status(0),
                }
            }
            Kind::Function { name, body } => {
                self.env().define(name, Some(body.clone()))?;
                self.set_status(0);
            }
            Kind::Arithmetic => expander.env.status = (expander.arithmetic(&command.words[0])? == 0).into(),
            Kind::Conditional(condition) => {
                expander.env.status = (!expander.condition(condition, &command.words)?).into()
            }
        }
        Ok(())
    }

    fn execute_simple(&mut self, command: &Command, expansion: &mut Expansion) -> Result<(), Error> {
        let mut expander = self.expander(&mut expansion.journal);
        let argv = expander.arguments(&command.words)?;
        let arrays = super::arrays::declared(&mut expander, command, &argv)?;
        let targets = targets(&mut expander, command)?;
        let mut values = Vec::new();
        for (index, assignment) in command.assignments.iter().enumerate() {
            if !argv.is_empty() && index == expansion.shadowed.len() {
                expansion.shadowed.push((assignment.name.clone(), expander.env.variable(&assignment.name)));
            }
            values.push((&assignment.name, expander.assign(assignment)?));
        }
        if self.env().options.xtrace {
            let assignments = values.iter().map(|(name, value)| format!("{name}={}", quote(value)));
            let words: Vec<String> = argv.iter().map(|word| quote(word)).collect();
            for line in assignments.chain((!argv.is_empty()).then(|| words.join(" "))) {
                self.print(Stream::Err, &format!("+ {line}\n"));
            }
        }
        if !expansion.shadowed.is_empty() {
            values.iter().for_each(|(name, value)| self.env().export(name, value));
            self.push(Frame::Assigned(std::mem::take(&mut expansion.shadowed)));
        }
        let saved = self.process().saved.len();
        if !self.redirect(&command.redirects, &targets) {
            return Ok(());
        }
        if argv == ["exec"] {
            self.process().saved.truncate(saved);
        }
        if !arrays.is_empty() {
            self.push(Frame::Declared(arrays));
        }
        if !argv.is_empty() {
            self.resume(Frame::Invoke(Invocation {
                argv: argv.into(),
                text: command.text.clone(),
                search: Search::All,
            }));
        } else if !expansion.substituted {
            self.set_status(0);
        }
        Ok(())
    }
}

fn targets(expander: &mut Expander<'_>, command: &Command) -> Result<Vec<Target>, Error> {
    command.redirects.iter().map(|redirect| Target::of(redirect, expander)).collect()
}

/// Whether a command only passes on the status of commands inside it, which `set -e` has already seen.
fn is_transparent(command: &Command) -> bool {
    matches!(command.kind, Kind::Group(_) | Kind::If { .. } | Kind::Loop { .. } | Kind::For { .. } | Kind::Case(_))
}
