//! A simulated cluster with a terminal on each host and a separate one for fault injection.

use std::collections::BTreeMap;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Session, Stop, TerminalId};
use swarmlab::internals::swarm::world::WorldConfig;

/// The result of a shell line.
#[derive(Clone, Debug)]
pub struct LineResult {
    /// Elapsed virtual time.
    pub took: Duration,
    /// Exit status.
    pub status: i32,
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
}

/// A session with a terminal on every host.
#[derive(Clone)]
pub struct TestCluster {
    /// The underlying session, for inspecting the world.
    pub session: Session,
    terminals: BTreeMap<String, TerminalId>,
    control_terminal: TerminalId,
}

impl TestCluster {
    /// Creates the cluster with the built-in image catalogue.
    pub fn of(mut config: WorldConfig) -> Self {
        config.catalogue = built_in_images();
        let mut session = Session::new(&config);
        let hosts: Vec<_> = session.world().hosts().iter().map(|host| (host.name.to_string(), host.id)).collect();
        let control_terminal = session.open(hosts[0].1, None);
        let terminals = hosts.into_iter().map(|(name, id)| (name, session.open(id, None))).collect();
        Self { session, terminals, control_terminal }
    }

    /// A swarm of managers m1, m2, ... and workers w1, w2, ...
    pub fn swarm(seed: u64, managers: usize, workers: usize) -> Self {
        Self::of(WorldConfig::swarm(seed, managers, workers))
    }

    /// A host's terminal.
    pub fn terminal(&self, host: &str) -> TerminalId {
        *self.terminals.get(host).unwrap_or_else(|| panic!("there is no host {host}"))
    }

    /// Enters a line on a host without advancing time.
    pub fn begin(&mut self, host: &str, line: &str) {
        let terminal = self.terminal(host);
        self.session.type_lines(terminal, line).unwrap_or_else(|error| panic!("{}", error.render(line)));
    }

    /// Advances virtual time.
    pub fn pass(&mut self, span: Duration) {
        let until = self.session.world().now() + span;
        assert_eq!(self.session.run(until, |_| true), Stop::Reached);
    }

    /// Waits for a host's current line to finish. Returns `None` if it is still running after `limit`.
    pub fn wait_for_exit(&mut self, host: &str, limit: Duration) -> Option<LineResult> {
        let terminal = self.terminal(host);
        self.finish(terminal, limit)
    }

    fn finish(&mut self, terminal: TerminalId, limit: Duration) -> Option<LineResult> {
        let start = self.session.world().now();
        loop {
            match self.session.run_terminal(terminal, start + limit) {
                Stop::Idle => break,
                Stop::Reached => return None,
                // A command that reads from the terminal gets no input.
                Stop::NeedsFile => self.session.refuse_file_requests("no input"),
                stop => panic!("{stop:?}"),
            }
        }
        let took = self.session.world().now() - start;
        let mut result = LineResult {
            took,
            status: self.session.terminal(terminal).status,
            stdout: String::new(),
            stderr: String::new(),
        };
        for chunk in self.session.take_output(terminal) {
            let text = if chunk.stderr { &mut result.stderr } else { &mut result.stdout };
            *text += &chunk.text;
        }
        Some(result)
    }

    /// Waits until a command on `host` prompts for input, and enters `line`.
    pub fn answer(&mut self, host: &str, line: &str) {
        let terminal = self.terminal(host);
        let until = self.session.world().now() + Duration::from_secs(60);
        assert_eq!(self.session.run_terminal(terminal, until), Stop::NeedsFile, "expected a prompt for input");
        self.session.supply_input(terminal, Ok(format!("{line}\n").into_bytes().into()));
    }

    /// Presses Ctrl-C on a host and discards the pending output.
    pub fn interrupt(&mut self, host: &str) {
        let terminal = self.terminal(host);
        self.session.interrupt(terminal);
        self.session.take_output(terminal);
    }

    /// Runs a line on a host and waits for it to finish.
    pub fn run(&mut self, host: &str, line: &str) -> LineResult {
        self.begin(host, line);
        self.wait_for_exit(host, Duration::from_minutes(30)).unwrap_or_else(|| panic!("on {host}: {line}: timed out"))
    }

    /// Runs a line that must succeed with empty stderr, and returns its stdout.
    pub fn ok(&mut self, host: &str, line: &str) -> String {
        let result = self.run(host, line);
        assert_eq!((result.stderr.as_str(), result.status), ("", 0), "on {host}: {line}\n{}", result.stdout);
        result.stdout
    }

    /// Runs a line that must fail with `error` in its stderr.
    pub fn fails(&mut self, host: &str, line: &str, error: &str) {
        let result = self.run(host, line);
        assert!(result.status != 0 && result.stderr.contains(error), "on {host}: {line}\n{result:?}");
    }

    /// Runs a line that must fail, and returns its stderr.
    pub fn stderr_of_failure(&mut self, host: &str, line: &str) -> String {
        let result = self.run(host, line);
        assert_ne!(result.status, 0, "on {host}: {line}\n{}", result.stdout);
        result.stderr
    }

    /// Advances time until a condition holds, and fails after `seconds`.
    pub fn wait_until(&mut self, condition: &str, seconds: u32) {
        let result = self.control(&format!("wait until {condition} for up to {seconds}s"));
        assert_eq!(result.status, 0, "{}", result.stderr);
    }

    /// Runs a line in the fault injection terminal and waits for it to finish.
    pub fn control(&mut self, line: &str) -> LineResult {
        self.session.type_lines(self.control_terminal, line).unwrap_or_else(|error| panic!("{}", error.render(line)));
        self.finish(self.control_terminal, Duration::from_hours(24)).unwrap_or_else(|| panic!("{line}: timed out"))
    }
}

/// Splits a table into cells. Columns start at the header's titles, which are at least two spaces apart.
pub fn cells<Line: AsRef<str>>(lines: &[Line]) -> Vec<Vec<String>> {
    let header = lines[0].as_ref();
    let mut starts = vec![0];
    let bytes = header.as_bytes();
    for column in 2..bytes.len() {
        if bytes[column] != b' ' && bytes[column - 1] == b' ' && bytes[column - 2] == b' ' {
            starts.push(column);
        }
    }
    lines
        .iter()
        .map(|line| {
            let chars: Vec<char> = line.as_ref().chars().collect();
            starts
                .iter()
                .enumerate()
                .map(|(column, &from)| {
                    let until = starts.get(column + 1).copied().unwrap_or(usize::MAX).min(chars.len());
                    chars.get(from.min(until)..until).unwrap_or_default().iter().collect::<String>().trim().to_owned()
                })
                .collect()
        })
        .collect()
}
