//! Session tests, driven through a terminal.

mod course;
mod faults;
mod images;
mod limits;
mod logs;
mod recording;
mod recovery;
mod shell;
mod swarm;
mod timeline;
mod verbs;
mod why;
mod written;

use super::*;
use crate::engine::Duration;

/// A small swarm and a terminal on its first manager.
#[derive(Clone)]
pub(super) struct TestShell {
    pub session: Session,
    pub terminal: TerminalId,
}

impl TestShell {
    pub fn new() -> Self {
        Self::of(&WorldConfig::swarm(7, 1, 2))
    }

    pub fn of(config: &WorldConfig) -> Self {
        let mut session = Session::new(config);
        let terminal = session.open(HostId(0), None);
        Self { session, terminal }
    }

    /// Runs lines to completion and returns (stdout, stderr, status).
    pub fn run(&mut self, text: &str) -> (String, String, i32) {
        self.session.type_lines(self.terminal, text).expect("the lines parse");
        self.finish(self.terminal)
    }

    pub fn finish(&mut self, terminal: TerminalId) -> (String, String, i32) {
        let until = self.session.world().now() + Duration::from_hours(1);
        let stop = self.session.run_terminal(terminal, until);
        assert!(matches!(stop, Stop::Idle | Stop::NeedsFile), "{stop:?}");
        let (mut out, mut err) = (String::new(), String::new());
        for chunk in self.session.take_output(terminal) {
            if chunk.stderr { err += &chunk.text } else { out += &chunk.text }
        }
        (out, err, self.session.terminal(terminal).status)
    }

    /// Runs lines that must succeed without errors, and returns their stdout.
    pub fn out(&mut self, text: &str) -> String {
        let (out, err, status) = self.run(text);
        assert_eq!((err.as_str(), status), ("", 0), "{text}\n{out}");
        out
    }

    /// Advances virtual time.
    pub fn advance_secs(&mut self, seconds: i64) {
        let until = self.session.world().now() + Duration::from_secs(seconds);
        assert_eq!(self.session.run(until, |_| true), Stop::Reached);
    }
}
