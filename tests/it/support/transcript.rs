//! Runs shell lines and records them in the format of tests/recordings/docker-29.
//!
//! Each entry is `[start +duration rc=status] host$ command`, followed by the output. Lines of stderr start with `2> `.

use super::snapshot_settings;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Session, Stop, TerminalId};
use swarmlab::internals::swarm::world::WorldConfig;

/// A session with one terminal, and the record of its commands.
pub struct Transcript {
    pub session: Session,
    terminal: TerminalId,
    pub text: String,
}

impl Transcript {
    pub fn new(mut config: WorldConfig, host: &str) -> Self {
        config.catalogue = built_in_images();
        let mut session = Session::new(&config);
        let host = session.world().host_named(host).expect("the host exists");
        let terminal = session.open(host, None);
        Self { session, terminal, text: String::new() }
    }

    pub fn swarm(managers: usize, workers: usize) -> Self {
        Self::seeded(0, managers, workers)
    }

    pub fn seeded(seed: u64, managers: usize, workers: usize) -> Self {
        Self::new(WorldConfig::swarm(seed, managers, workers), "m1")
    }

    fn seconds(time: Time) -> String {
        format!("{:.3}s", time.nanos() as f64 / 1e9)
    }

    /// Runs and records each non-empty line.
    pub fn lines(&mut self, lines: &str) -> &mut Self {
        for line in lines.lines().map(str::trim).filter(|line| !line.is_empty()) {
            self.line(line);
        }
        self
    }

    pub fn line(&mut self, line: &str) -> (i32, Duration, String) {
        let start = self.session.world().now();
        let host = self.session.world().env.name(self.session.terminal(self.terminal).host).to_string();
        self.session.type_lines(self.terminal, line).unwrap_or_else(|error| panic!("{}", error.render(line)));
        let stop = self.session.run_terminal(self.terminal, start + Duration::from_minutes(30));
        assert_eq!(stop, Stop::Idle, "{line}\n{}", self.text);
        let took = self.session.world().now() - start;
        let status = self.session.terminal(self.terminal).status;
        let mut printed = String::new();
        let mut at_line_start = true;
        for chunk in self.session.take_output(self.terminal) {
            for piece in chunk.text.split_inclusive('\n') {
                if at_line_start && chunk.stderr {
                    printed += "2> ";
                }
                printed += piece;
                at_line_start = piece.ends_with('\n');
            }
        }
        if !printed.is_empty() && !at_line_start {
            printed.push('\n');
        }
        let millis = took.as_millis();
        self.text += &format!("[{} +{millis}ms rc={status}] {host}$ {line}\n{printed}\n", Self::seconds(start));
        (status, took, printed)
    }

    pub fn assert_snapshot(&self, name: &str) {
        // Trailing spaces in the snapshot are part of Docker's output.
        snapshot_settings().bind(|| insta::assert_snapshot!(name, self.text));
    }
}
