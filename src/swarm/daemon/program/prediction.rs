//! Predicts what a command does by running it in an empty container with a private clock.
//!
//! A command that only sleeps and exits is described completely by its prediction, and needs no process.

use super::{NaturalExit, TERM};
use crate::engine::{Duration, Time};
use crate::shell::{
    self, Disposition, Effect, Environment, Flavor, Grammar, Lookup, Metadata, Pid, Shell, Stream, System,
};
use crate::swarm::daemon::exec::programs::{basename, follows_file};
use crate::swarm::daemon::official::ROOT_DIRECTORIES;
use crate::swarm::daemon::tree::{Change, Tree};
use crate::swarm::rules::Rules;
use std::cell::Cell;
use std::sync::Arc;

/// Placeholder for the container's hostname in a predicted line.
pub const HOSTNAME: char = '\u{f8f0}';
/// Placeholder for the date in a predicted line. A `date +FORMAT` format follows, up to [`DATE_END`].
pub const DATE: char = '\u{f8f1}';
/// See [`DATE`].
pub const DATE_END: char = '\u{f8f2}';

/// Limit on sleeps, and on loop iterations between two sleeps, when predicting at container start.
pub(super) const STARTUP_LIMIT: u32 = 8;
/// The limit for a caller that wants a full prediction.
#[cfg(test)]
pub(super) const FULL_LIMIT: u32 = 2_000;

/// A sleep of this length never ends.
const ENDLESS_SLEEP: Duration = Duration::from_hours(24 * 365 * 30);

/// A line that a program writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutputLine {
    /// The time since its start.
    pub after: Duration,
    /// Whether it goes to stderr.
    pub errors: bool,
    /// The line, without its newline.
    pub text: Arc<str>,
}

/// The predicted behaviour of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PredictedRun {
    /// The shell before its first step, if it has output or changes files.
    start: Option<Arc<Shell>>,
    /// Set if it exits without a signal.
    pub ends: Option<NaturalExit>,
    /// The signals that end it, as a bit set.
    pub handled: u64,
    /// The signals that it ignores.
    pub ignored: u64,
    /// The longest time from a handled signal to its exit, and the exit code.
    pub stops: (Duration, i32),
    exit_output: Vec<Arc<str>>,
    /// Whether `ends` is the same in every container.
    pub(super) certain: bool,
}

impl PredictedRun {
    /// What [`Self::predict`] finds for a finite `sleep N`, the command of a workload's jobs, without starting a shell.
    pub(super) fn of_sleep(words: &[String], is_tool: &dyn Fn(&str) -> bool) -> Option<Self> {
        let [program, time] = words else { return None };
        if program != "sleep" || time.starts_with('-') || !is_tool(program) {
            return None;
        }
        let after = shell::sleep_duration(time).filter(|after| *after < ENDLESS_SLEEP)?;
        Some(Self { ends: Some(NaturalExit { after, code: 0 }), certain: true, ..Self::default() })
    }

    /// `is_tool` tells whether a name refers to the shell's own tool in the container.
    pub(super) fn predict(
        words: &[String],
        environment: Environment,
        limit: u32,
        rules: Rules,
        is_tool: &dyn Fn(&str) -> bool,
    ) -> Option<Self> {
        let mut start = Shell::new(Flavor::Busybox, environment);
        start.set_grammar(Grammar {
            is_basic: !rules.start_up_scripts_run,
            keeps_cr: rules.containers_keep_cr,
            ..Grammar::default()
        });
        start.start_command(words);
        let mut run = DryRun::new(is_tool);
        let settled = run.run(start.clone(), Vec::new(), Duration::MAX, limit)?;
        let certain = settled && !run.container_dependent.get() && run.trapped.is_none();
        let start = (!certain || !run.output.is_empty()).then(|| Arc::new(start));
        let mut prediction = Self { start, ends: run.ends, certain, ..Self::default() };
        let Some((waiting, sleeps)) = run.trapped else { return Some(prediction) };
        for signal in (1..32).filter(|signal| waiting.disposition(*signal) != Disposition::Default) {
            let (mut shell, mut handler) = (waiting.clone(), DryRun::new(is_tool));
            let trapped = shell.signal(signal) == Disposition::Trapped;
            handler.run(shell, sleeps.clone(), Duration::MAX, STARTUP_LIMIT);
            match handler.ends.filter(|_| trapped) {
                Some(exit) if prediction.handled == 0 || signal == TERM => {
                    prediction.handled |= bit(signal);
                    prediction.stops = (exit.after, exit.code);
                    prediction.exit_output = handler.output.into_iter().map(|line| line.text).collect();
                }
                Some(_) => prediction.handled |= bit(signal),
                None => prediction.ignored |= bit(signal),
            }
        }
        Some(prediction)
    }

    /// Whether the command does nothing but wait and exit.
    pub(super) fn only_waits(&self) -> bool {
        self.start.is_none()
    }
}

/// Whether a script starts no other program, and does not sleep, once the program `pid` has succeeded.
pub(crate) fn is_last_command(shell: &Shell, pid: Pid) -> bool {
    let (mut shell, mut run) = (shell.clone(), DryRun::new(&|_| true));
    shell.finish(pid, 0);
    run.run(shell, Vec::new(), Duration::ZERO, STARTUP_LIMIT).is_some()
        && !run.slept
        && !run.container_dependent.get()
        && run.output.is_empty()
}

/// A signal's bit in a set.
pub(super) fn bit(signal: i32) -> u64 {
    1 << (signal - 1).clamp(0, 63)
}

/// Sleeping processes, each with its remaining time.
type Sleeps = Vec<(Duration, Pid)>;

/// An empty container, and what a shell has done in it.
struct DryRun<'a> {
    is_tool: &'a dyn Fn(&str) -> bool,
    now: Duration,
    files: Tree,
    output: Vec<OutputLine>,
    changes: Vec<(Duration, Change)>,
    ends: Option<NaturalExit>,
    slept: bool,
    /// The last state in which the shell was blocked with a trap set.
    trapped: Option<(Shell, Sleeps)>,
    /// Whether the run depended on state that differs between containers.
    container_dependent: Cell<bool>,
}

impl<'a> DryRun<'a> {
    fn new(is_tool: &'a dyn Fn(&str) -> bool) -> Self {
        let (now, files, output, changes, touched) = Default::default();
        Self {
            is_tool,
            now,
            files,
            output,
            changes,
            ends: None,
            slept: false,
            trapped: None,
            container_dependent: touched,
        }
    }

    /// Returns whether the shell has exited or blocks forever, or `None` if it needs a real container.
    fn run(&mut self, mut shell: Shell, mut sleeps: Sleeps, until: Duration, mut limit: u32) -> Option<bool> {
        shell.set_iteration_limit(limit);
        shell.refuel();
        loop {
            match shell.run(self) {
                Effect::Output { stream, text, .. } => {
                    let (after, stderr) = (self.now, stream == Stream::Err);
                    self.output.extend(text.lines().map(|line| OutputLine {
                        after,
                        errors: stderr,
                        text: line.into(),
                    }));
                }
                Effect::Sleep { pid, duration } => {
                    self.slept = true;
                    if duration < ENDLESS_SLEEP {
                        sleeps.push((duration, pid));
                    }
                }
                Effect::Cancel(pid) | Effect::Terminate(pid, _) => sleeps.retain(|(_, sleeper)| *sleeper != pid),
                Effect::Blocked => {
                    if (1..32).any(|signal| shell.disposition(signal) != Disposition::Default) {
                        self.trapped = Some((shell.clone(), sleeps.clone()));
                    }
                    let Some((wait, pid)) = sleeps.iter().copied().min() else { return Some(true) };
                    if limit == 0 || wait > until - self.now {
                        return Some(false);
                    }
                    sleeps.retain(|(_, sleeper)| *sleeper != pid);
                    sleeps.iter_mut().for_each(|(rest, _)| *rest -= wait);
                    (self.now, limit) = (self.now + wait, limit - 1);
                    shell.finish(pid, 0);
                    shell.refuel();
                }
                Effect::Done(code) => {
                    self.ends = Some(NaturalExit { after: self.now, code });
                    return Some(true);
                }
                Effect::OutOfFuel => return Some(false),
                _ => return None,
            }
        }
    }

    fn mark_dependent<T>(&self, value: T) -> T {
        self.container_dependent.set(true);
        value
    }

    fn change(&mut self, change: Change) -> Result<(), String> {
        self.files.apply(&change, Time::ZERO);
        self.changes.push((self.now, change));
        self.mark_dependent(Ok(()))
    }
}

impl System for DryRun<'_> {
    fn metadata(&self, path: &str) -> Option<Metadata> {
        let is_dir = path == "/" || ROOT_DIRECTORIES.contains(&&path[1..]) || self.files.has_folder(path);
        let size = self.files.file(path).map(|file| file.content.len()).or(is_dir.then_some(0));
        self.mark_dependent(size.map(|size| Metadata { is_dir, size, mode: 0o755, ..Metadata::default() }))
    }

    fn read(&self, path: &str) -> Result<Arc<[u8]>, String> {
        self.mark_dependent(
            self.files.file(path).map(|file| file.content.clone()).ok_or_else(|| shell::NOT_FOUND.into()),
        )
    }

    fn list(&self, path: &str) -> Vec<String> {
        self.mark_dependent(self.files.names(path).into_keys().collect())
    }

    fn write(&mut self, path: &str, content: &[u8], append: bool) -> Result<(), String> {
        self.change(Change::Write { path: path.to_owned(), content: content.into(), append })
    }

    fn create_dir(&mut self, path: &str) -> Result<(), String> {
        self.change(Change::Folder(path.to_owned()))
    }

    fn remove(&mut self, path: &str) -> Result<(), String> {
        self.change(Change::Remove(path.to_owned()))
    }

    fn set_mode(&mut self, _path: &str, _mode: u32) -> Result<(), String> {
        self.mark_dependent(Ok(()))
    }

    fn has_plain_sh(&self) -> bool {
        self.mark_dependent(false)
    }

    fn hostname(&self) -> String {
        self.mark_dependent(HOSTNAME.into())
    }

    fn addresses(&self) -> String {
        self.mark_dependent(String::new())
    }

    fn user(&self) -> (String, u32) {
        self.mark_dependent(("root".into(), 0))
    }

    fn now(&self) -> i64 {
        self.mark_dependent(self.now.as_nanos())
    }

    fn format_time(&self, _nanos: i64, format: &str) -> String {
        // No-break spaces survive word splitting.
        self.mark_dependent(format!("{DATE}{}{DATE_END}", format.replace(' ', "\u{a0}")))
    }

    fn random(&mut self) -> u64 {
        self.mark_dependent(0)
    }

    fn lookup(&self, argv: &[String]) -> Lookup {
        let name = basename(&argv[0]);
        match shell::provides(name) && !follows_file(name, argv) && (self.is_tool)(&argv[0]) {
            true => Lookup::Default,
            false => Lookup::External { reads_stdin: false },
        }
    }
}
