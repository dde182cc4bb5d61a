//! Runs shell scripts in a simulated cluster and collects the output of their `why` commands.

use super::pattern::Pattern;
use crate::support::snapshot_settings;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::net::HostId;
use swarmlab::internals::observe::why::{Explanation, Fact};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Recording, Session, TerminalId, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;

/// A cluster with a terminal on its first host.
#[derive(Clone)]
pub struct WhyHarness {
    pub session: Session,
    terminal: TerminalId,
}

impl WhyHarness {
    pub fn swarm(seed: u64, managers: usize, workers: usize) -> Self {
        Self::new(WorldConfig::swarm(seed, managers, workers))
    }

    pub fn machines(hosts: usize) -> Self {
        Self::new(WorldConfig::machines(0, hosts))
    }

    pub fn new(mut config: WorldConfig) -> Self {
        config.catalogue = built_in_images();
        Self::of(Session::new(&config))
    }

    pub fn of(mut session: Session) -> Self {
        let terminal = session.open(HostId(0), None);
        Self { session, terminal }
    }

    /// Runs a script and returns what it printed.
    pub fn run(&mut self, script: &str) -> String {
        for line in script.lines().map(|line| line.trim_matches([' ', ';'])).filter(|line| !line.is_empty()) {
            self.session.type_lines(self.terminal, line).expect("the line parses");
            self.session.run_terminal(self.terminal, self.session.world().now() + Duration::from_hours(1));
            assert!(self.session.is_idle(self.terminal), "did not finish: {line}");
        }
        assert_eq!(self.session.broken(), None);
        self.session.take_output(self.terminal).into_iter().map(|chunk| chunk.text).collect()
    }

    /// Starts a line in another terminal.
    pub fn spawn(&mut self, line: &str) {
        let terminal = self.session.open(HostId(0), None);
        self.session.type_lines(terminal, line).expect("the line parses");
    }

    /// Lets time pass.
    pub fn pass(&mut self, time: Duration) {
        self.session.run(self.session.world().now() + time, |_| true);
    }

    /// A copy whose answers cost less, because it runs no trials.
    pub fn untraced(&self) -> Self {
        let mut copy = self.clone();
        copy.session.keep_trace(false);
        copy
    }

    /// The answer without a subject and without trials.
    pub fn assessment(&self) -> Explanation {
        self.untraced().session.diagnose("").expect("the cluster needs no name")
    }

    /// The exit status of the last command.
    pub fn status(&self) -> i32 {
        self.session.terminal(self.terminal).status
    }

    /// Runs a script and returns the explanations from all its `why` commands.
    pub fn explain(&mut self, mut script: &str) -> WhyOutput {
        let mut combined = WhyOutput::default();
        while let Some((before, rest)) = script.split_once("why ") {
            let (subject, after) = rest.split_once([';', '\n']).unwrap_or((rest, ""));
            self.run(before);
            let output = match self.session.explain(subject) {
                Ok(explanation) => explanation.into(),
                Err(error) => WhyOutput { facts: error.facts(), text: format!("{error}\n") },
            };
            combined.facts.extend(output.facts);
            combined.text += &output.text;
            script = after;
        }
        combined
    }
}

/// The facts of one or more explanations, and their English text.
#[derive(Default)]
pub struct WhyOutput {
    pub facts: Vec<Fact>,
    text: String,
}

impl From<Explanation> for WhyOutput {
    /// Also checks that the explanation fits a terminal in every language. Only commands and container names may
    /// overflow.
    fn from(explanation: Explanation) -> Self {
        for locale in Locale::all() {
            for line in explanation.render(locale).lines().filter(|line| line.chars().count() > 80) {
                assert!(line.contains('`') || !line.trim().contains(' '), "too wide: {line}");
            }
        }
        Self { facts: explanation.facts(), text: explanation.to_string() }
    }
}

impl WhyOutput {
    /// Each pattern matches some line. For `!pattern`, no line matches `pattern`.
    #[track_caller]
    pub fn assert(&self, expected: &[Pattern]) {
        for pattern in expected {
            let holds = match pattern {
                Pattern::Not(absent) => absent.position(&self.facts).is_none(),
                present => present.position(&self.facts).is_some(),
            };
            assert!(holds, "expected {pattern:?} in:\n{}", self.text);
        }
    }

    /// Each pattern matches a later line than the one before it.
    #[track_caller]
    pub fn assert_in_order(&self, expected: &[Pattern]) {
        let mut rest = &self.facts[..];
        for pattern in expected {
            let Some(index) = pattern.position(rest) else {
                panic!("missing or out of order: {pattern:?}\n{}", self.text)
            };
            rest = &rest[index + 1..];
        }
    }
}

/// Checks a script's explanations in a swarm of three managers and three workers.
#[track_caller]
pub fn check(script: &str, expected: &[Pattern]) {
    check_in(3, 3, script, expected);
}

#[track_caller]
pub fn check_in(managers: usize, workers: usize, script: &str, expected: &[Pattern]) {
    WhyHarness::swarm(0, managers, workers).explain(script).assert(expected);
}

/// Explains `SUBJECT` or `SUBJECT --at TIME` from a recording.
pub fn explain_recording(recording: &Recording, query: &str) -> Explanation {
    let (mut timeline, _) = Timeline::replay(recording).expect("the recording replays");
    let mut parts = query.split(" --at ");
    let subject = parts.next().unwrap_or_default();
    if let Some(at) = parts.next() {
        timeline.seek(Time::ZERO + Duration::parse(at).expect("a duration")).expect("the time is in the recording");
    }
    timeline.session().explain(subject).expect("the subject exists")
}

/// Records a script, checks the explanation of each query against the recording, and compares them with a snapshot.
#[track_caller]
pub fn snapshot(name: &str, managers: usize, workers: usize, script: &str, queries: &[(&str, &[Pattern])]) {
    let mut lab = WhyHarness::swarm(0, managers, workers);
    lab.run(script);
    let mut transcript = script.lines().map(str::trim).collect::<Vec<_>>().join("\n") + "\n";
    for (query, expected) in queries {
        let output = WhyOutput::from(explain_recording(&lab.session.recording(), query));
        output.assert(expected);
        transcript += &format!("\n$ swarmlab why RECORDING {query}\n{}", output.text);
    }
    snapshot_settings().bind(|| insta::assert_snapshot!(format!("asked_{name}"), transcript));
}

/// Runs a script, checks the root cause of each subject, and compares what the prompt prints with a snapshot.
#[track_caller]
pub fn snapshot_at_end(name: &str, managers: usize, workers: usize, script: &str, causes: &[(&str, Pattern)]) {
    let mut lab = WhyHarness::swarm(7, managers, workers);
    lab.run(script);
    let mut transcript = format!("$ {}\n", script.trim());
    for (subject, cause) in causes {
        let query = format!("why {subject}");
        lab.explain(&query).assert(std::slice::from_ref(cause));
        transcript += &format!("\n$ {query}\n{}", lab.run(&format!("{query} --events")));
    }
    snapshot_settings().bind(|| insta::assert_snapshot!(format!("why_{name}"), transcript));
}
