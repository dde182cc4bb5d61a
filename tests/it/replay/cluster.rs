//! The simulated hosts of a recording, and the terminals that run its commands.

use super::output::CapturedOutput;
use super::player::RecordedSession;
use std::collections::BTreeMap;
use swarmlab::internals::docker::ApiCall;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Session, Stop, TerminalId};
use swarmlab::internals::swarm::daemon::image::{Catalogue, Hosts, ImageBehaviour, ImageExit};
use swarmlab::internals::swarm::object::Role;
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

/// The memory of the recording machine, in bytes.
const MEMORY: i64 = 25_276_502_016;

/// The images of the recordings, preloaded on every host. They held small stand-in programs, not the book's
/// applications.
fn images() -> Catalogue {
    let mut catalogue = built_in_images();
    let mut add = |name: &str, command: &str, change: fn(&mut ImageBehaviour)| {
        let reference = format!("diamol/{name}");
        let mut behaviour = ImageBehaviour::clone(&catalogue.behaviour(&reference));
        behaviour.preloaded = Hosts::All;
        behaviour.command = command.into();
        change(&mut behaviour);
        catalogue.add(&reference, behaviour);
    };
    add("ch12-timecheck:1.0", "/tick", |_| {});
    add("ch12-timecheck:2.0", "/tick", |_| {});
    add("ch12-timecheck:3.0-bad", "/bad", |image| {
        image.exit = Some(ImageExit { after: Duration::from_secs(1), code: 1 });
        image.log = vec!["starting 3.0".into()];
        image.log_errors = vec!["Unhandled exception. fatal: bad config".into()];
        image.listen.clear();
    });
    for name in ["ch09-image-of-the-day", "ch09-access-log", "ch09-image-gallery"] {
        // As PID 1, the program ignores SIGTERM.
        add(name, "/httpd", |image| image.stop = None);
    }
    add("base", "/bin/sh", |image| image.listen.clear());
    catalogue
}

/// The hosts that a recording was made on.
pub fn hosts(recording: &RecordedSession) -> Vec<HostSpec> {
    let host = |&(name, last, role): &(&str, u8, Option<Role>)| HostSpec {
        address: Some([10, 90, 0, last].into()),
        nano_cpus: 2_000_000_000,
        memory_bytes: MEMORY,
        ..HostSpec::new(name, role)
    };
    recording.hosts.iter().map(host).collect()
}

/// A session with one terminal per host and terminal width.
#[derive(Clone, Debug)]
pub struct ReplayCluster {
    session: Session,
    terminals: BTreeMap<(String, Option<u16>), TerminalId>,
}

impl ReplayCluster {
    /// Builds the cluster in its state at the start of the recording.
    pub fn new(recording: &RecordedSession, seed: u64) -> Self {
        let mut config = WorldConfig::of(seed, hosts(recording));
        config.catalogue = images();
        // The recorded kernels lacked IPVS, so the routing mesh bound no ports.
        config.settings.ipvs = false;
        // Randomise the ties that SwarmKit breaks by map order, so that reseeding can reproduce them.
        config.settings.shuffle_ties = true;
        let mut cluster = ReplayCluster { session: Session::new(&config), terminals: BTreeMap::new() };
        cluster.session.keep_trace(false);
        // This folder existed on the recorded hosts.
        cluster.session.put_file("/var/lib/lab/log", b"");
        let first = recording.hosts[0].0;
        cluster.control("registry down");
        if !recording.setup.is_empty() {
            cluster.run(first, None, recording.setup, 600_000);
        }
        cluster
    }

    /// The simulated time in milliseconds.
    pub fn now(&self) -> i64 {
        (self.session.world().now() - Time::ZERO).as_millis()
    }

    pub fn advance_to(&mut self, millis: i64) {
        if millis > self.now() {
            self.session.run(Time::ZERO + Duration::from_millis(millis), |_| true);
        }
    }

    fn terminal(&mut self, host: &str, columns: Option<u16>) -> Option<TerminalId> {
        if let Some(&terminal) = self.terminals.get(&(host.to_owned(), columns)) {
            return Some(terminal);
        }
        let id = self.session.world().host_named(host)?;
        let terminal = self.session.open(id, columns);
        self.terminals.insert((host.to_owned(), columns), terminal);
        Some(terminal)
    }

    /// Runs a lab command, such as a fault, which must succeed.
    pub fn control(&mut self, line: &str) {
        let host = self.session.world().hosts()[0].name.to_string();
        let terminal = self.terminal(&host, Some(1)).expect("the first host");
        let output = self.type_line(terminal, line, 600_000);
        let output = output
            .map_or_else(|output| output, |command| self.resume(&command, i64::MAX).expect("the command finishes"));
        assert_eq!((output.stderr.as_str(), output.status), ("", Some(0)), "{line}");
    }

    /// The number of events and inputs processed.
    pub fn position(&self) -> u64 {
        self.session.position()
    }

    /// Reseeds the model.
    pub fn reseed(&mut self, seed: u64) {
        self.session.redraw(seed);
    }

    /// Runs a command to completion, interrupting it after `limit` milliseconds.
    pub fn run(&mut self, host: &str, columns: Option<u16>, line: &str, limit: i64) -> CapturedOutput {
        let command = self.start(host, columns, line, limit);
        command.map_or_else(|output| output, |command| self.resume(&command, i64::MAX).expect("the command finishes"))
    }

    /// Sends a GET request to a host's Engine API. Returns the body and the HTTP status.
    pub fn get(&mut self, host: &str, target: &str) -> CapturedOutput {
        let terminal = self.terminal(host, None).expect("the host exists");
        self.session.call(terminal, &ApiCall::new("GET", target, "")).expect("the request is short");
        self.session.run_terminal(terminal, self.session.world().now() + Duration::from_secs(30));
        let response = self.session.take_response(terminal);
        self.session.cancel_call(terminal);
        CapturedOutput {
            status: response.head.map(|head| head.status.into()),
            stdout: response.frames.into_iter().map(|(_, text)| text).collect(),
            ..CapturedOutput::default()
        }
    }

    /// What the model has assumed so far.
    pub fn assumptions(&self) -> Vec<String> {
        self.session.world().assumptions()
    }

    /// Starts a command. Returns the error output if the host is unknown or the line does not parse.
    pub fn start(
        &mut self,
        host: &str,
        columns: Option<u16>,
        line: &str,
        limit: i64,
    ) -> Result<RunningCommand, CapturedOutput> {
        match self.terminal(host, columns) {
            Some(terminal) => self.type_line(terminal, line, limit),
            None => Err(CapturedOutput { stderr: format!("there is no host {host}"), ..CapturedOutput::default() }),
        }
    }

    fn type_line(&mut self, terminal: TerminalId, line: &str, limit: i64) -> Result<RunningCommand, CapturedOutput> {
        let is_tty =
            self.terminals.iter().any(|((_, columns), id)| *id == terminal && columns.is_some_and(|width| width > 1));
        match self.session.type_lines(terminal, line) {
            Ok(()) => Ok(RunningCommand { terminal, is_tty, started: self.now(), deadline: self.now() + limit }),
            Err(error) => {
                Err(CapturedOutput { status: Some(2), stderr: error.render(line), ..CapturedOutput::default() })
            }
        }
    }

    /// Runs a command for at most `slice` milliseconds. Returns its output if it finished.
    pub fn resume(&mut self, command: &RunningCommand, slice: i64) -> Option<CapturedOutput> {
        let end = self.now().saturating_add(slice);
        loop {
            let until = Time::ZERO + Duration::from_millis(command.deadline.max(self.now()).min(end));
            match self.session.run_terminal(command.terminal, until) {
                Stop::NeedsFile => self.session.refuse_file_requests("no input"),
                Stop::Reached if self.now() >= command.deadline => self.session.interrupt(command.terminal),
                Stop::Reached => return None,
                _ => break,
            }
        }
        let mut output = CapturedOutput {
            status: Some(self.session.terminal(command.terminal).status),
            took: self.now() - command.started,
            ..CapturedOutput::default()
        };
        for chunk in self.session.take_output(command.terminal) {
            // A TTY merges stdout and stderr.
            *if chunk.stderr && !command.is_tty { &mut output.stderr } else { &mut output.stdout } += &chunk.text;
        }
        Some(output)
    }
}

/// A running command.
#[derive(Clone, Copy, Debug)]
pub struct RunningCommand {
    terminal: TerminalId,
    /// Whether the command writes to a TTY rather than a pipe.
    is_tty: bool,
    /// The simulated time at which it started, in milliseconds.
    started: i64,
    /// The simulated time at which to interrupt it, in milliseconds.
    deadline: i64,
}
