//! Experiments on copies of a session: with other settings or seeds, with fewer faults or none, or with a trial command.
//!
//! This file runs the inputs of a session again under other scheduling settings, in step with an exact replay of the
//! original.

mod faults;
mod pasted;
mod repetition;
mod sandbox;
mod settings;
mod terminals;
pub(crate) mod undisturbed;
mod user_inputs;

pub(crate) use repetition::{Deviation, DeviationKind, Repetition};
pub(crate) use settings::Settings;
pub(crate) use user_inputs::UserInputs;

use super::replay::Script;
use super::shell::verb::{LabCommand, SchedulingCommand};
use super::shell::{ShellError, Span, lab_command, parse_script};
use super::{Input, Session, TerminalId};
use crate::engine::Time;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{Policy, QueueOrder};
use terminals::TerminalMap;

/// Scheduling settings that are fixed for a whole rerun and override its own commands.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pinned {
    pub(crate) policy: Option<Policy>,
    pub(crate) queue: Option<QueueOrder>,
    pub(crate) rebalancing: Option<Rebalancing>,
    /// If set, faults typed at any other terminal are ignored.
    pub(crate) fault_terminal: Option<TerminalId>,
}

impl Pinned {
    pub(super) fn has_scheduling(&self) -> bool {
        self.policy.is_some() || self.queue.is_some() || self.rebalancing.is_some()
    }

    /// Like [`Self::parse`], but an empty line pins nothing.
    pub(crate) fn of_side(line: &str) -> Result<Self, ShellError> {
        if line.is_empty() { Ok(Self::default()) } else { Self::parse(line) }
    }

    /// Parses `policy`, `queue` and `rebalance` commands, separated by `;`.
    pub(crate) fn parse(line: &str) -> Result<Self, ShellError> {
        let expected = |span| {
            ShellError::new(
                span,
                "expected `policy`, `queue` or `rebalance` with an argument, as in `policy NAME = SCORE`",
            )
        };
        let mut pinned = Self::default();
        for command in parse_script(line)?.commands() {
            match lab_command(command) {
                Some(LabCommand::Scheduling(SchedulingCommand::Policy(chosen @ Some(_)))) => pinned.policy = chosen,
                Some(LabCommand::Scheduling(SchedulingCommand::Rebalance(chosen @ Some(_)))) => {
                    pinned.rebalancing = chosen;
                }
                Some(LabCommand::Scheduling(SchedulingCommand::Queue(chosen @ Some(_)))) => pinned.queue = chosen,
                _ => return Err(expected(command.span)),
            }
        }
        if !pinned.has_scheduling() {
            return Err(expected(Span::default()));
        }
        Ok(pinned)
    }
}

impl Session {
    /// Makes these settings, and keeps commands from changing them.
    pub(crate) fn pin(&mut self, pinned: &Pinned) {
        self.pinned = pinned.clone();
        self.set_policy(self.world.env.policy.clone(), "policy");
        if let Some(order) = &pinned.queue {
            self.set_queue_order(order.clone(), "queue");
        }
        if let Some(rebalancing) = pinned.rebalancing {
            self.set_rebalancer(rebalancing, "rebalance");
        }
    }
}

/// Called after each event and input, with 0 for the original and 1 for the variant.
type Observer<'a> = &'a mut dyn FnMut(usize, &Session);

/// A replay of a session, and a variant that gets each input at the same virtual time.
#[derive(Clone)]
pub(crate) struct Rerun {
    pub(crate) original: Session,
    pub(crate) variant: Session,
    terminals: TerminalMap,
}

impl Rerun {
    pub(crate) fn new(source: &Session, pinned: &Pinned) -> Self {
        let original = Session::new(&source.start);
        let mut variant = original.clone();
        variant.pin(pinned);
        // Pinned settings are not inputs, so the search for a past decision must start from here.
        variant.keep_replay_base(&variant.clone());
        Self { original, variant, terminals: TerminalMap::default() }
    }

    /// Advances towards `target`, a later state of the original, by at most `steps`. Returns whether it has arrived.
    pub(crate) fn advance(&mut self, target: &Session, steps: u64, observe: Observer<'_>) -> bool {
        let script = Script { inputs: target.inputs.clone(), end: target.moment() };
        for _ in 0..steps {
            if let Some(entry) = script.due(&mut self.original) {
                self.run_variant(entry.at.at, observe);
                self.forward(entry.input.clone());
                observe(1, &self.variant);
            }
            if script.step(&mut self.original) != Ok(true) {
                // This only moves the clock. It cannot fail for a target that the same model produced.
                let _ = script.advance_to_end(&mut self.original);
                self.run_variant(target.world.now(), observe);
                return true;
            }
            observe(0, &self.original);
        }
        self.run_variant(self.original.world.now(), observe);
        false
    }

    fn run_variant(&mut self, until: Time, observe: Observer<'_>) {
        self.variant.run(until, |session| {
            observe(1, session);
            true
        });
        self.original.discard_output();
        self.variant.discard_output();
    }

    /// Gives the variant an input that the original is about to get.
    fn forward(&mut self, input: Input) {
        // A command can take longer under another policy, or never end. Later lines must not wait behind it.
        if let Input::Typed { terminal, .. } = input
            && self.original.is_idle(terminal)
            && !self.variant.is_idle(self.terminals.get(terminal))
        {
            self.terminals.replace(&mut self.variant, terminal, self.original.terminal(terminal));
        }
        self.terminals.apply(&mut self.variant, input);
    }
}
