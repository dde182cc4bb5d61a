//! A session that ignores faults, drains and their like, so that a scenario can show what happens without them.

use crate::engine::{Duration, Time};
use crate::predicate::{Condition, Watcher};
use crate::session::effect::Effect;
use crate::session::terminal::Process;
use crate::session::{CompletedCommand, Session, TerminalId};
use crate::swarm::world::{Fault, FaultRole};
use std::collections::{BTreeMap, VecDeque};

/// Something that can get in the way of an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Disruption {
    /// A fault of a host, a container, a disk or the registry, or a partition.
    Fault,
    /// A firewall rule, the state of a link, or a Docker command such as a drain. It can be part of the set-up.
    Setting,
    /// A change of a node's labels, which an update may just as well need.
    Label,
}

impl Disruption {
    pub(crate) fn of_fault(fault: &Fault, role: FaultRole) -> Option<Self> {
        if role != FaultRole::Failure {
            return None;
        }
        Some(match fault {
            Fault::Block { .. }
            | Fault::BlockOut { .. }
            | Fault::Link { .. }
            | Fault::LinkDown { .. }
            | Fault::LinkFlaps { .. }
            | Fault::Firewall { .. }
            | Fault::Interface { .. } => Self::Setting,
            _ => Self::Fault,
        })
    }

    pub(crate) fn of_command(command: &CompletedCommand) -> Option<Self> {
        match &command.effect {
            effect if effect.acts_like_fault() || effect.withdraws_node() => Some(Self::Setting),
            Effect::UpdateNode { changes_labels: true, .. } => Some(Self::Label),
            _ => None,
        }
    }
}

/// How a `wait until` ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WaitEnd {
    pub(crate) at: Time,
    pub(crate) has_held: bool,
}

/// What a rerun leaves out.
#[derive(Clone, Debug)]
pub(crate) struct Undisturbed {
    /// Settings and labels from before this time stay.
    pub(crate) set_up_until: Time,
    /// Whether the later labels stay too.
    pub(crate) keeps_labels: bool,
    /// The waits of the original run, by the words of their command and in order. Many wait for a fault's effect.
    pub(crate) waits: BTreeMap<Vec<String>, VecDeque<WaitEnd>>,
}

impl Undisturbed {
    fn omits(&self, disruption: Disruption, now: Time) -> bool {
        match disruption {
            Disruption::Fault => true,
            Disruption::Setting => now >= self.set_up_until,
            Disruption::Label => now >= self.set_up_until && !self.keeps_labels,
        }
    }
}

impl Session {
    /// Leaves out disruptions from now on. Only for a session that is never recorded.
    pub(crate) fn leave_undisturbed(&mut self, undisturbed: Undisturbed) {
        self.undisturbed = Some(undisturbed.into());
    }

    /// Whether a fault is left out. So is the repair of one that was, because its error could end a script.
    pub(in crate::session) fn is_spared(&self, fault: &Fault) -> bool {
        let Some(undisturbed) = &self.undisturbed else { return false };
        let disruption = Disruption::of_fault(fault, self.world.impact_of(fault).role);
        disruption.is_some_and(|it| undisturbed.omits(it, self.world.now())) || self.world.check_fault(fault).is_err()
    }

    /// Whether the command that a terminal is starting is left out.
    pub(in crate::session) fn omits_command(&self, id: TerminalId) -> bool {
        let Some(undisturbed) = &self.undisturbed else { return false };
        let disruption = self.terminals[id].running.as_deref().and_then(Disruption::of_command);
        disruption.is_some_and(|it| undisturbed.omits(it, self.world.now()))
    }

    /// Lets the `wait until` that a terminal is starting end as it did in the original run. Returns false if it had none.
    pub(in crate::session) fn repeat_wait(&mut self, id: TerminalId) -> bool {
        let Some(end) = self.take_wait_end(id) else { return false };
        let remaining = (end.at - self.world.now()).max(Duration::ZERO);
        let client = self.terminals.new_client(id);
        self.world.client_timer(client, 0, remaining);
        self.terminals[id].process = Some(if end.has_held {
            Process::Sleep { client }
        } else {
            let never = Condition::parse("false").expect("a literal is a condition");
            Process::Until { watcher: Box::new(Watcher::new(never)), deadline: end.at, client }
        });
        true
    }

    fn take_wait_end(&mut self, id: TerminalId) -> Option<WaitEnd> {
        let waits = &mut self.undisturbed.as_mut()?.waits;
        waits.get_mut(&self.terminals[id].running.as_ref()?.words)?.pop_front()
    }
}
