//! [`Lab`], a small interface for testing against a simulated swarm from Rust.

mod audit;
mod scenarios;

use crate::engine::limits::{HOSTS, MAX_DURATION};
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::predicate::{Condition, Verdict};
use crate::scenario::{MAX_MANAGERS, built_in_images};
use crate::session::{Recording, Session, Stop, TerminalId};
use crate::swarm::world::WorldConfig;
use audit::Audit;
use std::fmt;

/// The virtual time that a command may take by default.
const TIMEOUT: Duration = Duration::from_hours(1);

/// A simulated swarm with a shell on its first manager. See the [crate documentation](crate) for an example.
///
/// Virtual time passes only while a command runs. The same seed and calls always give the same results, and a clone
/// continues independently, so one setup can serve several experiments.
#[derive(Clone, Debug)]
pub struct Lab {
    session: LabSession,
    terminal: TerminalId,
    timeout: Duration,
    audit: Audit,
}

/// Everything that has happened in a [`Lab`].
#[derive(Clone, Debug)]
pub struct LabSession(pub(crate) Session);

impl LabSession {
    /// The seed and the inputs, from which the session can be replayed.
    pub fn recording(&self) -> SessionRecording {
        SessionRecording(self.0.recording())
    }
}

/// The recording of a [`LabSession`].
#[derive(Clone, Debug)]
pub struct SessionRecording(pub(crate) Recording);

impl SessionRecording {
    /// The content of a `.rec` file, which `swarmlab play` opens.
    pub fn to_text(&self) -> String {
        self.0.to_text()
    }
}

/// Why a command or an assertion failed. `Debug` prints the message too, so a failing test is readable.
#[derive(Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message} (seed {seed}, at {at})")]
#[non_exhaustive]
pub struct LabError {
    /// What failed, with the command's output or the values that the condition read.
    pub message: String,
    /// The exit status, if a command ran to its end.
    pub status: Option<i32>,
    /// The seed that reproduces the failure.
    pub seed: u64,
    /// The virtual time of the failure.
    pub at: Time,
}

impl fmt::Debug for LabError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Lab {
    /// A swarm of managers `m1`, `m2`, ... and workers `w1`, `w2`, ..., with seed 0.
    ///
    /// # Panics
    /// If there is no manager, or more than 99 managers or 5,000 hosts.
    pub fn new(managers: usize, workers: usize) -> Self {
        Self::with_seed(managers, workers, 0)
    }

    /// Like [`Self::new`], with the seed that determines timing, elections and IDs.
    pub fn with_seed(managers: usize, workers: usize, seed: u64) -> Self {
        assert!((1..=MAX_MANAGERS).contains(&managers), "a lab needs 1 to {MAX_MANAGERS} managers");
        assert!(workers <= HOSTS - managers, "a lab has at most {HOSTS} hosts");
        let mut config = WorldConfig::swarm(seed, managers, workers);
        config.catalogue = built_in_images();
        let mut session = Session::new(&config);
        let terminal = session.open(HostId(0), None);
        session.keep_failures();
        session.set_headless();
        Self { session: LabSession(session), terminal, timeout: TIMEOUT, audit: Audit::default() }
    }

    /// Runs shell lines and returns what they printed to stdout and stderr.
    ///
    /// Besides `docker`, the shell has the commands of `swarmlab docs lab`. They inject faults (`kill w1`,
    /// `partition m1 | m2 m3`), pass time (`wait 30s`) and move the shell to another host (`on m2`).
    ///
    /// # Errors
    /// A syntax error, a non-zero status of the last command, a [timeout](Self::set_timeout) or a broken invariant.
    pub fn run(&mut self, lines: &str) -> Result<String, LabError> {
        let result = self.run_for(lines, self.timeout);
        self.audit.follow(&mut self.session.0, result.is_err().then_some(self.terminal));
        result
    }

    /// Starts lines in the background, such as a `load`. They make progress while later commands run.
    ///
    /// # Errors
    /// A syntax error or an immediate failure. Later output and the final status are not checked.
    pub fn spawn(&mut self, lines: &str) -> Result<(), LabError> {
        let terminal = self.open_terminal();
        self.start(terminal, lines)?;
        let result = if self.session.0.is_idle(terminal) { self.finish(terminal, lines).map(drop) } else { Ok(()) };
        self.audit.follow(&mut self.session.0, result.is_err().then_some(terminal));
        result
    }

    /// Checks that a condition (`swarmlab docs conditions`) holds now.
    ///
    /// # Errors
    /// The condition is invalid, false or unknown, or it holds only over no data or by a comparison that cannot work.
    pub fn check(&self, condition: &str) -> Result<(), LabError> {
        let (condition, view) = (self.condition(condition)?, WorldView(self.session.0.world()));
        self.check_request_limits(&condition)?;
        if condition.judge(&view) != Verdict::True {
            return Err(self.error(condition.explain(&view)));
        }
        self.audit.held(condition, &self.session.0, None).map_err(|reason| self.error(reason))
    }

    /// Advances time until a condition holds, and returns how long that took. `within` is a duration such as `"90s"`.
    ///
    /// # Errors
    /// An argument is invalid, or the condition does not hold in time as [`Self::check`] requires.
    pub fn eventually(&mut self, condition: &str, within: &str) -> Result<Duration, LabError> {
        let parsed = self.condition(condition)?;
        let (start, within) = (self.now(), self.duration(within)?);
        let result =
            self.run_for(&format!("wait until {} for up to {within}", condition.replace('\n', " ")), MAX_DURATION);
        self.audit.follow(&mut self.session.0, result.is_err().then_some(self.terminal));
        self.check_request_limits(&parsed)?;
        result?;
        let awaited = (self.now() == start).then_some(within);
        self.audit.held(parsed, &self.session.0, awaited).map_err(|reason| self.error(reason))?;
        Ok(self.now().since(start))
    }

    /// Writes a file, such as a Compose file, to every host.
    pub fn put_file(&mut self, path: &str, content: &str) {
        self.session.0.put_file(path, content.as_bytes());
    }

    /// Sets the virtual time after which [`Self::run`] interrupts a command. The default is one hour.
    ///
    /// # Errors
    /// `timeout` is not a duration such as `"5m"`.
    pub fn set_timeout(&mut self, timeout: &str) -> Result<(), LabError> {
        self.timeout = self.duration(timeout)?;
        Ok(())
    }

    /// Where the run has relied on a guess, such as the behaviour of an unknown image, or ignored a setting.
    pub fn assumptions(&self) -> Vec<String> {
        self.session.0.world().assumptions()
    }

    /// The reasons why the checks so far may have passed without testing anything. Each starts with its kind, such
    /// as `unknown_name`, and `swarmlab docs scenario-format` lists the kinds. End a test with
    /// `assert_eq!(lab.warnings(), [""; 0])`.
    pub fn warnings(&self) -> Vec<String> {
        self.audit.warnings(&self.session.0)
    }

    /// The virtual time.
    pub fn now(&self) -> Time {
        self.session.0.world().now()
    }

    /// The session so far. Save `session().recording().to_text()` to a file to open it with `swarmlab play`.
    pub fn session(&self) -> &LabSession {
        &self.session
    }

    fn run_for(&mut self, lines: &str, timeout: Duration) -> Result<String, LabError> {
        // After `exit`, or a command that ignored its interrupt, the old shell takes no more input.
        if self.session.0.terminal(self.terminal).exited || !self.session.0.is_idle(self.terminal) {
            self.terminal = self.open_terminal();
        }
        let (terminal, deadline) = (self.terminal, self.now().saturating_add(timeout));
        self.start(terminal, lines)?;
        loop {
            match self.session.0.run_terminal(terminal, deadline) {
                Stop::Idle => return self.finish(terminal, lines),
                Stop::NeedsFile => {
                    self.session.0.refuse_file_requests("a Lab has no real files or terminal; use `put_file`")
                }
                Stop::Broken(reason) => return Err(self.error(reason)),
                Stop::Reached => {
                    self.session.0.interrupt(terminal);
                    self.session.0.take_output(terminal);
                    return Err(self.error(format!("`{lines}` did not finish within {timeout}")));
                }
            }
        }
    }

    fn open_terminal(&mut self) -> TerminalId {
        self.session.0.open(self.session.0.terminal(self.terminal).host, None)
    }

    fn start(&mut self, terminal: TerminalId, lines: &str) -> Result<(), LabError> {
        self.session.0.type_lines(terminal, lines).map_err(|error| self.error(format!("`{lines}`: {error}")))
    }

    fn finish(&mut self, terminal: TerminalId, lines: &str) -> Result<String, LabError> {
        let output: String = self.session.0.take_output(terminal).into_iter().map(|chunk| chunk.text).collect();
        match (self.session.0.broken(), self.session.0.terminal(terminal).status) {
            (Some(reason), _) => Err(self.error(reason)),
            (None, 0) => Ok(output),
            (None, status) => {
                let message = format!("`{lines}` exited with status {status}: {}", output.trim_end());
                Err(LabError { status: Some(status), ..self.error(message) })
            }
        }
    }

    /// Fails if the condition reads request statistics that a limit of the simulator has left incomplete.
    fn check_request_limits(&self, condition: &Condition) -> Result<(), LabError> {
        let traffic = &self.session.0.world().env.requests().traffic;
        let limit = traffic.exceeded_limit.as_ref().filter(|_| traffic.is_incomplete);
        limit.filter(|_| condition.reads_requests()).map_or(Ok(()), |limit| Err(self.error(limit.to_string())))
    }

    fn condition(&self, source: &str) -> Result<Condition, LabError> {
        Condition::parse(source).map_err(|error| self.error(format!("`{source}`: {error}")))
    }

    fn duration(&self, text: &str) -> Result<Duration, LabError> {
        let duration = Duration::parse(text).ok().filter(|duration| *duration > Duration::ZERO);
        duration.ok_or_else(|| self.error(format!("`{text}` is not a positive duration such as 30s")))
    }

    fn error(&self, message: String) -> LabError {
        LabError { message, status: None, seed: self.session.0.world().env.seed.0, at: self.now() }
    }
}
