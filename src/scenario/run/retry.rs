//! Steps that a random fault has interrupted: which fault it was, and whether the step may run again.
//!
//! Every decision depends only on the past, so a run repeats its rehearsal.

use super::ledger::DETECTION_TIME;
use crate::engine::Time;
use crate::observe::release::{Release, ReleaseState};
use crate::scenario::chaos::settle::{Calm, POLL, check_managers};
use crate::scenario::chaos::{Injection, can_interrupt};
use crate::session::changes::{Change, Effect, Object};
use crate::session::shell::parse_script;
use crate::session::{CompletedCommand, Session, TerminalId, Unavailable};
use crate::swarm::object::TaskState;
use crate::swarm::world::World;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A step that ran again.
#[derive(Clone, Debug)]
pub(crate) struct Retry {
    pub(crate) at: Time,
    /// The step's position in [`crate::scenario::Plan::schedule`].
    pub(crate) number: usize,
    pub(crate) line: Option<usize>,
}

/// One attempt at a step.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    /// The index of its input line.
    pub(super) input: usize,
    /// That of the first attempt, which orders the retries.
    pub(super) first_input: usize,
    /// The number of commands that had completed before it.
    pub(super) done_before: usize,
}

/// An attempt that has ended, and whose only failures are due to a random fault.
pub(super) struct Interruption {
    attempt: Attempt,
    script: Arc<str>,
    /// `None` if some have left the command log.
    commands: Option<Vec<Arc<CompletedCommand>>>,
}

/// What becomes of an interrupted step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Decision {
    Retry,
    /// Its change was made, and only the answer was lost.
    Completed,
    /// It cannot run again, for this reason.
    Broken(&'static str),
}

/// The random faults of a run, and the interrupted steps of type `S` that wait for the managers to recover.
pub(super) struct Retries<S> {
    pub(super) faults: Vec<Injection>,
    /// By [`Attempt::first_input`].
    held: BTreeMap<usize, (Interruption, S)>,
    /// The terminal of the retry that the others wait for, so that they keep their order.
    running: Option<TerminalId>,
    /// The input lines of all retries.
    inputs: BTreeSet<usize>,
    calm: Calm,
    pub(super) next_poll: Option<Time>,
    pub(super) log: Vec<Retry>,
}

impl<S> Retries<S> {
    pub(super) fn new(faults: Vec<Injection>) -> Self {
        Self {
            faults,
            held: BTreeMap::new(),
            running: None,
            inputs: BTreeSet::new(),
            calm: Calm::default(),
            next_poll: None,
            log: Vec::new(),
        }
    }

    /// The faults that had begun by `now`, and from which the swarm had not recovered before `since`.
    fn unsettled(&self, since: Time, now: Time) -> impl DoubleEndedIterator<Item = &Injection> {
        let begun = self.faults.iter().filter(move |fault| Time::ZERO + fault.at <= now);
        begun.filter(move |fault| fault.settled_at.is_none_or(|at| since <= at))
    }

    /// The hosts of the faults from which the swarm has yet to recover.
    pub(super) fn hit_hosts(&self, now: Time) -> Vec<&str> {
        self.unsettled(now, now).flat_map(|fault| &fault.hosts).map(String::as_str).collect()
    }

    /// The fault that kept a command from reaching its daemon or the leader.
    ///
    /// A fault elsewhere that costs the quorum is no excuse: the swarm has not survived it.
    pub(super) fn culprit(&self, command: &CompletedCommand, world: &World, settles: bool) -> Option<&Injection> {
        let needs_leader = command.unavailable()? == Unavailable::Leader && !world.quorum().is_lost();
        self.unsettled(command.started(), world.now()).rfind(|fault| {
            let is_recent = settles || command.started() <= fault.undone_at() + DETECTION_TIME;
            let hit_host = fault.hosts.iter().any(|host| **host == *command.host);
            let hit_manager =
                world.manager_hosts().any(|manager| fault.hosts.iter().any(|host| **host == *manager.name));
            is_recent && can_interrupt(fault.kind) && (hit_host || (needs_leader && hit_manager))
        })
    }

    /// The earlier interrupted step that names the service which a command did not find.
    pub(super) fn prerequisite(&self, command: &CompletedCommand, attempt: Attempt) -> Option<&S> {
        let is_missing = command.text.contains("not found") || command.text.contains("no such");
        if !is_missing || command.program() != "docker" {
            return None;
        }
        let name = command.words.last()?.split('=').next()?;
        let mut earlier = self.held.range(..attempt.first_input).map(|(_, held)| held);
        earlier.find(|(interruption, _)| interruption.may_name(name)).map(|(_, step)| step)
    }

    pub(super) fn is_busy(&self) -> bool {
        !self.held.is_empty()
    }

    pub(super) fn hold(&mut self, interruption: Interruption, step: S, now: Time) {
        if interruption.commands.iter().flatten().any(|command| command.unavailable().is_some()) {
            self.calm = Calm::default();
        }
        self.held.insert(interruption.attempt.first_input, (interruption, step));
        self.next_poll.get_or_insert(now + POLL);
    }

    /// Decides about the oldest interrupted step, if a poll is due and the managers have recovered.
    pub(super) fn poll(&mut self, session: &mut Session) -> Option<(Decision, S)> {
        let now = session.world().now();
        self.next_poll.take_if(|at| *at <= now)?;
        self.held.first_key_value()?;
        self.next_poll = Some(now + POLL);
        let is_undone = self.unsettled(now, now).all(|fault| fault.undone_at() <= now);
        if !self.calm.observe(now, is_undone && check_managers(session.world(), &self.hit_hosts(now)).is_ok()) {
            return None;
        }
        // All effects are looked up before a retry can change the store.
        for (interruption, _) in self.held.values() {
            session.resolve_changes(interruption.attempt.input);
        }
        if self.running.is_some_and(|it| session.awaits_result(it) || session.next_command(it).is_some()) {
            return None;
        }
        let oldest = self.held.first_entry()?;
        let decision = oldest.get().0.decide(session, &self.inputs)?;
        Some((decision, oldest.remove().1))
    }

    pub(super) fn started(&mut self, retry: Retry, attempt: Attempt, terminal: TerminalId) {
        self.log.push(retry);
        self.inputs.insert(attempt.input);
        self.running = Some(terminal);
    }

    /// Notes the end of a step. If it was a retry, the next one need not wait for a poll.
    pub(super) fn ended(&mut self, terminal: TerminalId, now: Time) {
        if self.running.take_if(|running| *running == terminal).is_some() {
            self.next_poll = Some(now);
        }
    }

    /// The steps that are still held.
    pub(super) fn abandon(&mut self) -> Vec<S> {
        std::mem::take(&mut self.held).into_values().map(|(_, step)| step).collect()
    }
}

impl Interruption {
    pub(super) fn new(attempt: Attempt, script: Arc<str>, terminal: TerminalId, session: &Session) -> Self {
        let log = session.done_since(attempt.done_before);
        let is_whole = log.len() == session.done() - attempt.done_before;
        let commands = is_whole.then(|| log.iter().filter(|command| command.terminal == terminal).cloned().collect());
        Self { attempt, script, commands }
    }

    /// The changes that it has made, or may have.
    fn changes<'s>(&self, session: &'s Session) -> Vec<&'s Change> {
        let own = session.changes().iter().filter(|change| change.input == self.attempt.input);
        own.filter(|change| change.effect != Effect::NotApplied).collect()
    }

    /// Whether it has certainly changed nothing.
    pub(super) fn is_harmless(&self, session: &Session) -> bool {
        self.changes(session).is_empty()
    }

    /// A step that is one command whose change was applied counts as done. Any other step runs again only if it has
    /// changed nothing, has sent no requests, and cannot undo the change of a later step.
    ///
    /// Returns `None` while the service that its client was watching is still changing.
    fn decide(&self, session: &Session, retries: &BTreeSet<usize>) -> Option<Decision> {
        let Some(commands) = &self.commands else { return Some(Decision::Broken("its effects are not known")) };
        let mut changes = self.changes(session);
        // A node's specification is set as a whole and starts no update, so a command that sets it twice does no harm.
        changes.retain(|change| !matches!(change.object, Object::Node(_)) || commands.len() > 1);
        if changes.iter().any(|change| change.effect == Effect::Unknown) {
            return Some(Decision::Broken("its change may have been applied"));
        }
        if let ([change], [command]) = (&changes[..], &commands[..])
            && self.is_one_change(command)
        {
            return completion(command, &change.object, session.world());
        }
        if !changes.is_empty() {
            return Some(Decision::Broken("it had already changed something"));
        }
        if !commands.iter().all(|command| is_repeatable(command)) {
            return Some(Decision::Broken("it had already sent requests or run a program"));
        }
        let mut later = session.changes().iter().filter(|change| change.input > self.attempt.input);
        if later.any(|change| !retries.contains(&change.input) && self.conflicts_with(change)) {
            return Some(Decision::Broken("it could undo the change of a later step"));
        }
        Some(Decision::Retry)
    }

    /// Whether the step is only this command, which makes a single change.
    fn is_one_change(&self, command: &CompletedCommand) -> bool {
        let Some((name, length)) = docker_command(command) else { return false };
        let operands = command.words[1 + length..].iter().filter(|word| !word.starts_with('-'));
        let is_single = match name {
            "service create" | "service update" | "service rollback" => true,
            "network create" | "secret create" | "config create" => true,
            "service scale" | "service rm" => operands.count() == 1,
            _ => false,
        };
        is_single && parse_script(&self.script).is_ok_and(|list| list.commands().len() == 1)
    }

    fn conflicts_with(&self, change: &Change) -> bool {
        match &change.object {
            _ if change.effect == Effect::NotApplied => false,
            Object::Service(name) | Object::Node(name) => self.may_name(name),
            Object::Other => true,
            Object::Resource(_) | Object::Lab => false,
        }
    }

    /// Whether the step names an object or its stack, or computes a name.
    fn may_name(&self, name: &str) -> bool {
        let commands = self.commands.iter().flatten().flat_map(|command| &command.words);
        let texts = commands.map(String::as_str).chain([&*self.script]);
        let mut words = texts.flat_map(|text| text.split(|c: char| !c.is_alphanumeric() && !"_-.".contains(c)));
        self.script.contains(['$', '`', '|'])
            || words.any(|word| name.strip_prefix(word).is_some_and(|rest| rest.is_empty() || rest.starts_with('_')))
    }
}

fn docker_command(command: &CompletedCommand) -> Option<(&'static str, usize)> {
    crate::docker::command_named(command.words.get(1..)?).filter(|_| command.program() == "docker")
}

/// Whether a command that has changed nothing has also learnt nothing about the application, which a retry would hide.
fn is_repeatable(command: &CompletedCommand) -> bool {
    match command.program() {
        "docker" if command.is("docker exec") => command.never_connected(),
        "docker" | "wait" | "on" | "ssh" => true,
        program => crate::shell::provides(program) || command.never_connected(),
    }
}

/// What the client would have reported after its change. `None` while it would still be waiting.
fn completion(command: &CompletedCommand, object: &Object, world: &World) -> Option<Decision> {
    let is_detached = command.words.iter().any(|word| matches!(&**word, "-d" | "--detach" | "--detach=true"));
    if is_detached || command.is("docker service rm") || matches!(object, Object::Resource(_)) {
        return Some(Decision::Completed);
    }
    let state = &world.swarm_leader()?.1.state;
    let watched = state.services.values().find(|service| *object == Object::Service(service.name().clone()));
    let Some(service) = watched.filter(|service| !service.spec.mode.is_job()) else {
        return Some(Decision::Broken("its change was applied, but its result is not known"));
    };
    let release = Release::of(state, service);
    match release.state() {
        _ if release.rollout().is_running() => return None,
        ReleaseState::Arrived => {}
        ReleaseState::UnderWay => return None,
        ReleaseState::Paused | ReleaseState::RolledBack => {
            return Some(Decision::Broken("its change was applied, but the update did not complete"));
        }
    }
    let mut wanted = state.tasks_of_service(service.key).filter(|task| task.desired <= TaskState::Running);
    wanted.all(|task| task.status.state == TaskState::Running).then_some(Decision::Completed)
}
