//! Plays the commands of a draft with every seed that `swarmlab check` uses, and finds what each step changes in all of them.

use super::facts::Facts;
use crate::engine::Duration;
use crate::lesson::keep::{Inventory, Loss};
use crate::lesson::{Guide, Lesson, trial};
use crate::observe::WorldView;
use crate::predicate::{Condition, Verdict};
use crate::session::{Session, Stop, TerminalId};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Time after which a command counts as endless.
const COMMAND_TIMEOUT: Duration = Duration::from_minutes(10);

/// How often the cluster is sampled after a step. The interval is prime, so that it does not match a restart cycle.
const SAMPLE_INTERVAL: Duration = Duration::from_secs(7);
/// Number of samples that the cluster gets to settle.
const SETTLING_SAMPLES: usize = 10;
/// Number of further samples in which a fact must hold.
const STABLE_SAMPLES: usize = 5;

/// The same lesson in progress with several seeds. The first is the lesson's own.
#[derive(Clone)]
pub(super) struct Rehearsal {
    sessions: Vec<Session>,
    terminal: TerminalId,
    /// The sessions when the current step began.
    starts: Vec<Session>,
    /// What a leader last reported before the current step.
    reported: Arc<Facts>,
    /// What the first session had when the current step began.
    inventory: Arc<Inventory>,
    /// The entries of `changes` that the current step needs so far.
    changes: BTreeSet<String>,
}

/// What a step did.
#[derive(Default)]
pub(super) struct Effects {
    /// The conditions that it made true.
    pub conditions: Vec<String>,
    /// The entries of `changes` that it needs.
    pub changes: Vec<String>,
    /// The longest time that it took.
    pub duration: Duration,
}

impl Rehearsal {
    /// Fails if the prelude does.
    pub fn open(lesson: &Arc<Lesson>) -> Result<Self, String> {
        let (mut sessions, mut terminal) = (Vec::new(), TerminalId::default());
        for seed in trial::seeds(lesson) {
            let (timeline, guide) = Guide::open(lesson, Some(seed), None)?;
            sessions.push(timeline.present().clone());
            terminal = guide.learner;
        }
        let reported = Arc::new(Facts::reported(&WorldView(sessions[0].world())).unwrap_or_default());
        let inventory = Arc::new(Inventory::of(sessions[0].world()));
        Ok(Self { starts: sessions.clone(), sessions, terminal, reported, inventory, changes: BTreeSet::new() })
    }

    /// The state after a command, or the reason why a lesson cannot use it.
    pub fn after(&self, command: &str) -> Result<Self, String> {
        let mut next = self.clone();
        for (index, session) in next.sessions.iter_mut().enumerate() {
            // A change may be reverted before the command ends, as by an automatic rollback.
            let observe = |session: &Session| {
                if index == 0 {
                    next.changes.extend(changes(&self.inventory, session));
                }
            };
            run(session, self.terminal, command, observe).map_err(|reason| match index {
                0 => reason,
                _ => format!("it works only with some seeds ({reason})"),
            })?;
        }
        Ok(next)
    }

    /// Ends a step once the cluster has settled.
    pub fn finish_step(&mut self) -> Effects {
        let samples: Vec<Vec<Session>> = self.sessions.iter().map(sample).collect();
        let end = WorldView(samples[0][SETTLING_SAMPLES].world());
        self.changes.extend(samples[0].iter().flat_map(|session| changes(&self.inventory, session)));
        let mut candidates = Facts::reported(&end).map(|facts| facts.changes_since(&self.reported)).unwrap_or_default();
        candidates.extend(Facts::actual(&end).changes_since(&Facts::actual(&WorldView(self.starts[0].world()))));
        let conditions: Vec<Condition> = candidates
            .iter()
            .filter_map(|candidate| Condition::of_step(candidate).ok())
            .filter(|condition| !self.starts.iter().any(|start| holds(condition, start)))
            .filter(|condition| samples.iter().flat_map(|run| &run[SETTLING_SAMPLES..]).all(|at| holds(condition, at)))
            .collect();

        // A student continues as soon as the check holds.
        let is_settled = |session: &Session| conditions.iter().all(|condition| holds(condition, session));
        self.sessions = samples.into_iter().filter_map(|run| run.into_iter().find(is_settled)).collect();
        let taken = self.sessions.iter().zip(&self.starts).map(|(end, start)| end.world().now() - start.world().now());
        let duration = taken.max().unwrap_or(Duration::ZERO);
        self.starts.clone_from(&self.sessions);
        if let Some(reported) = Facts::reported(&WorldView(self.sessions[0].world())) {
            self.reported = Arc::new(reported);
        }
        self.inventory = Arc::new(Inventory::of(self.sessions[0].world()).or(&self.inventory));
        let conditions = conditions.iter().map(|condition| condition.source().to_owned()).collect();
        Effects { conditions, changes: std::mem::take(&mut self.changes).into_iter().collect(), duration }
    }
}

/// The entries of `changes` that allow for what the session has lost.
fn changes(before: &Inventory, session: &Session) -> Vec<String> {
    before.losses(&Inventory::of(session.world())).iter().filter_map(Loss::item).collect()
}

fn holds(condition: &Condition, session: &Session) -> bool {
    condition.judge(&WorldView(session.world())) == Verdict::True
}

/// The session now, and at each sampling time if nothing else is typed.
fn sample(session: &Session) -> Vec<Session> {
    let advance = |previous: &Session| {
        let mut next = previous.clone();
        next.run(previous.world().now() + SAMPLE_INTERVAL, |_| true);
        Some(next)
    };
    std::iter::successors(Some(session.clone()), advance).take(SETTLING_SAMPLES + STABLE_SAMPLES).collect()
}

/// Runs a command to its end. A command that fails after changing something, such as a paused update, is accepted.
fn run(
    session: &mut Session,
    terminal: TerminalId,
    command: &str,
    observe: impl FnMut(&Session),
) -> Result<(), String> {
    let (input, finished) = (session.inputs().len(), session.done());
    session.distrust_next_line(terminal);
    session.type_lines(terminal, command).map_err(|error| error.to_string())?;
    let stop = session.run_terminal_and(terminal, session.world().now() + COMMAND_TIMEOUT, observe);
    session.discard_output();
    match stop {
        Stop::Idle if session.had_no_effect(input) => {
            let output = session.done_since(finished).iter().flat_map(|command| command.text.lines());
            let error = output.map(str::trim).find(|line| !line.is_empty());
            Err(error.map_or_else(|| "it fails".to_owned(), |error| format!("it fails with \"{error}\"")))
        }
        Stop::Idle if session.terminal(terminal).exited => Err("it closes the terminal".into()),
        Stop::Idle => Ok(()),
        Stop::NeedsFile => Err("it waits for input".into()),
        Stop::Reached => Err(format!("it does not finish within {COMMAND_TIMEOUT}")),
        Stop::Broken(text) => Err(text),
    }
}
