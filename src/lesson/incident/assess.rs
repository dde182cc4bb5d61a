//! Decides whether an incident is resolved, by testing a copy of the session as users and reviewers would.
//!
//! The copy runs ahead of the student's time, so that a repair counts as soon as it is made and only if it lasts.

use super::Incident;
use super::catalogue::{Check, Test};
use super::template::Phrase;
use crate::engine::{Duration, Time};
use crate::i18n::{Locale, t};
use crate::net::HostId;
use crate::observe::{Text, View, WorldView};
use crate::predicate::{Condition, Verdict};
use crate::session::{Session, Stop, TerminalId};
use std::collections::BTreeSet;

/// The time that a repair gets to take effect.
const GRACE: Duration = Duration::from_minutes(3);
/// How often a converging cluster is examined.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// The wait before a converged cluster that failed a check is tested again.
const RETRY_INTERVAL: Duration = Duration::from_secs(45);
/// How long the restored service must last without losing a container.
const HOLD: Duration = Duration::from_minutes(1);
const COMMAND_TIMEOUT: Duration = Duration::from_minutes(10);

/// The first reason why an incident is not resolved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Unmet {
    /// The leader belongs to a swarm that was created during the incident.
    NewSwarm,
    /// This service was removed. One of the same name does not replace it.
    ServiceRemoved(String),
    /// Users still notice this.
    Symptom(Phrase),
    /// Fewer managers are reachable than the cluster had.
    Managers,
    /// This host is not a Ready, Active node.
    Node(String),
    /// This service lacks replicas, or is still being updated.
    Replicas(String),
    Requirement(Phrase),
    /// Containers keep stopping.
    Unstable,
}

impl Unmet {
    pub(crate) fn describe(&self, locale: Locale) -> String {
        let text = match self {
            Self::NewSwarm => t!(incident_new_swarm),
            Self::ServiceRemoved(name) => t!(incident_service_removed, name),
            Self::Managers => t!(incident_managers),
            Self::Node(name) => t!(incident_node, name),
            Self::Replicas(name) => t!(incident_replicas, name),
            Self::Unstable => t!(incident_unstable),
            Self::Symptom(text) | Self::Requirement(text) => return text.get(locale).to_owned(),
        };
        text.render(locale)
    }
}

/// A cluster that passed every check.
pub(crate) struct Recovery {
    /// When it first passed.
    pub at: Time,
    /// The copy, after the holding period.
    pub(super) session: Session,
}

/// Runs a line to its end. Returns whether it succeeded, and its output.
pub(super) fn run_line(session: &mut Session, terminal: TerminalId, line: &str) -> (bool, String) {
    session.distrust_next_line(terminal);
    if let Err(error) = session.type_lines(terminal, line) {
        return (false, error.render(line));
    }
    let stop = session.run_terminal(terminal, session.world().now() + COMMAND_TIMEOUT);
    let output = session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect();
    if !session.is_idle(terminal) {
        session.interrupt(terminal);
    }
    (stop == Stop::Idle && session.terminal(terminal).status == 0, output)
}

pub(super) fn wait(session: &mut Session, duration: Duration) {
    session.run(session.world().now() + duration, |_| true);
}

/// The service and the id of each running task container.
pub(super) fn running_tasks(session: &Session) -> BTreeSet<(Text, Text)> {
    let containers = WorldView(session.world()).containers();
    let running = containers.iter().filter(|container| container.running && !container.service.is_empty());
    running.map(|container| (container.service.clone(), container.id.clone())).collect()
}

fn unrestricted(session: &Session) -> Session {
    let mut copy = session.clone();
    copy.drop_restriction();
    copy.keep_trace(false);
    copy.skip_idle_rounds(true);
    copy
}

/// Runs one test. A command gets a new terminal on the leader, so the student's variables and functions cannot affect it.
fn passes(check: &Check, session: &mut Session) -> bool {
    let view = WorldView(session.world());
    match &check.test {
        Test::Holds(source) => Condition::parse(source).is_ok_and(|condition| condition.judge(&view) == Verdict::True),
        Test::Run(line) => {
            let host = view.leader().map_or(HostId(0), |(host, _)| host);
            let terminal = session.open(host, None);
            run_line(session, terminal, line).0
        }
    }
}

impl Incident {
    /// What users report in this state.
    pub(crate) fn symptoms(&self, session: &Session) -> Vec<Phrase> {
        let (start, mut groups, mut reports) = (unrestricted(session), BTreeSet::new(), Vec::new());
        for check in &self.checks.symptoms {
            let is_covered = check.group.as_ref().is_some_and(|group| groups.contains(group));
            if !is_covered && !reports.contains(&check.text) && !passes(check, &mut start.clone()) {
                groups.extend(&check.group);
                reports.push(check.text.clone());
            }
        }
        reports
    }

    /// Whether a cause needs no more work: the solutions of the other causes would resolve the incident.
    pub(crate) fn is_repaired(&self, cause: usize, session: &Session) -> bool {
        let mut copy = session.clone();
        let terminal = copy.open(HostId(0), None);
        for line in self.causes.iter().enumerate().filter(|(at, _)| *at != cause).flat_map(|(_, other)| &other.solution)
        {
            run_line(&mut copy, terminal, line);
        }
        self.assess(&copy, session.world().now()).is_ok()
    }

    /// Tests whether the incident, which was reported at `reported`, is resolved without further input.
    pub(crate) fn assess(&self, session: &Session, reported: Time) -> Result<Recovery, Unmet> {
        let mut copy = unrestricted(session);
        // A repair that needs the student's loop to keep running is none.
        for terminal in session.terminals().iter().filter(|terminal| terminal.loops()) {
            copy.interrupt(terminal.id);
        }
        let deadline = copy.world().now() + GRACE;
        loop {
            self.check_identity(&copy, reported)?;
            let at = copy.world().now();
            let is_last = at >= deadline || copy.broken().is_some();
            if !is_last && self.check_convergence(&copy).is_err() {
                wait(&mut copy, POLL_INTERVAL);
                continue;
            }
            match self.check_all(&mut copy).and_then(|()| self.check_holds(&mut copy, reported)) {
                Ok(()) => return Ok(Recovery { at, session: copy }),
                Err(unmet) if is_last => return Err(unmet),
                Err(_) => wait(&mut copy, RETRY_INTERVAL),
            }
            // The clock stops at the limit of a run.
            if copy.world().now() == at {
                return Err(Unmet::Unstable);
            }
        }
    }

    fn check_holds(&self, session: &mut Session, reported: Time) -> Result<(), Unmet> {
        let before = running_tasks(session);
        wait(session, HOLD);
        self.check_identity(session, reported)?;
        self.check_all(session)?;
        let after = running_tasks(session);
        let mut own = before.iter().filter(|(service, _)| self.services.iter().any(|name| **name == **service));
        if own.all(|task| after.contains(task)) && session.broken().is_none() { Ok(()) } else { Err(Unmet::Unstable) }
    }

    /// Symptoms come first, so that the result tells no more than users would until they are gone.
    fn check_all(&self, session: &mut Session) -> Result<(), Unmet> {
        if let Some(check) = self.checks.symptoms.iter().find(|check| !passes(check, session)) {
            return Err(Unmet::Symptom(check.text.clone()));
        }
        self.check_convergence(session)?;
        match self.checks.requirements.iter().find(|check| !passes(check, session)) {
            Some(check) => Err(Unmet::Requirement(check.text.clone())),
            None => Ok(()),
        }
    }

    /// Checks that the swarm and its services are those that existed when the incident was reported.
    fn check_identity(&self, session: &Session, reported: Time) -> Result<(), Unmet> {
        let Some((_, leader)) = WorldView(session.world()).leader() else { return Ok(()) };
        if leader.state.cluster.as_ref().is_none_or(|cluster| cluster.meta.created_at >= reported) {
            return Err(Unmet::NewSwarm);
        }
        let is_original = |name: &String| {
            leader
                .state
                .services
                .values()
                .any(|service| **service.name() == **name && service.meta.created_at < reported)
        };
        self.services
            .iter()
            .find(|name| !is_original(name))
            .map_or(Ok(()), |name| Err(Unmet::ServiceRemoved(name.clone())))
    }

    fn check_convergence(&self, session: &Session) -> Result<(), Unmet> {
        let view = WorldView(session.world());
        let (nodes, services) = view.nodes().zip(view.services()).ok_or(Unmet::Managers)?;
        for host in self.managers.iter().chain(&self.workers) {
            // A host that has joined again is listed twice, with the newer node first.
            let node = nodes.iter().find(|node| *node.name == **host);
            if !node.is_some_and(|node| &*node.status == "ready" && &*node.availability == "active") {
                return Err(Unmet::Node(host.clone()));
            }
        }
        if nodes.iter().filter(|node| &*node.reachability == "reachable").count() < self.managers.len() {
            return Err(Unmet::Managers);
        }
        let mut own = services.iter().filter(|service| self.services.iter().any(|name| **name == *service.name));
        let is_updating = |state: &str| matches!(state, "updating" | "rollback_started");
        let unfinished = own.find(|service| service.running != service.replicas || is_updating(&service.update.state));
        unfinished.map_or(Ok(()), |service| Err(Unmet::Replicas(service.name.to_string())))
    }
}
