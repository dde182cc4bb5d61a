//! Decides whether an incident is resolved, by testing a copy of the session as users and reviewers would.
//!
//! The copy runs ahead of the student's time, so that a repair counts as soon as it is made and only if it lasts.

use super::Incident;
use super::catalogue::{Check, Checks, Test};
use super::template::Phrase;
use crate::engine::{Duration, Time};
use crate::i18n::{Locale, t};
use crate::net::HostId;
use crate::observe::{Node, Service, Text, View, WorldView};
use crate::predicate::{Condition, Verdict};
use crate::session::{Session, Stop, TerminalId};
use std::collections::BTreeSet;

/// The time that a repair gets to take effect.
pub(crate) const GRACE: Duration = Duration::from_minutes(3);
/// The time that it gets while an update or a rollback is in progress. Swarm takes a minute to replace a Pending task.
const UPDATE_GRACE: Duration = Duration::from_minutes(30);
/// How often a converging cluster is examined.
pub(super) const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// The wait before a converged cluster that failed a check is tested again.
const RETRY_INTERVAL: Duration = Duration::from_secs(45);
/// How long the restored service must last without losing a container.
const HOLD: Duration = Duration::from_minutes(1);
const COMMAND_TIMEOUT: Duration = Duration::from_minutes(10);

/// A reason why an incident is not resolved.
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
    /// The node list has an entry of this name that is no longer in use.
    StaleNode(String),
    /// This service lacks replicas, or is still being updated.
    Replicas(String),
    Requirement(Phrase),
    /// Containers keep stopping.
    Unstable,
    /// This deployment undoes the repair, with this result.
    Deployment(String, Box<Self>),
    /// New tasks of the services undo the repair, with this result.
    NewTasks(Box<Self>),
    /// A command of a trial fails with this error.
    Error(String),
}

impl Unmet {
    /// Describes several reasons in one paragraph.
    pub(crate) fn describe_all(reasons: &[Self], locale: Locale) -> String {
        reasons.iter().map(|reason| reason.describe(locale)).collect::<Vec<_>>().join(" ")
    }

    pub(crate) fn describe(&self, locale: Locale) -> String {
        let text = match self {
            Self::NewSwarm => t!(incident_new_swarm),
            Self::ServiceRemoved(name) => t!(incident_service_removed, name),
            Self::Managers => t!(incident_managers),
            Self::Node(name) => t!(incident_node, name),
            Self::StaleNode(name) => t!(incident_stale_node, name),
            Self::Replicas(name) => t!(incident_replicas, name),
            Self::Unstable => t!(incident_unstable),
            Self::Deployment(command, result) => {
                t!(incident_undone_by_deployment, command, result = result.describe(locale))
            }
            Self::NewTasks(result) => t!(incident_undone_by_new_tasks, result = result.describe(locale)),
            Self::Error(error) => t!(incident_trial_error, error),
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

/// Runs a line of a solution. Like an operator, it repeats an update that lost a race with the managers' own writes.
pub(super) fn run_repair(session: &mut Session, terminal: TerminalId, line: &str) -> (bool, String) {
    match run_line(session, terminal, line) {
        (false, output) if output.contains("update out of sequence") => run_line(session, terminal, line),
        result => result,
    }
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
    let mut copy = session.scratch_copy();
    copy.keep_trace(false);
    copy
}

/// Runs one test. A command gets a new terminal on the leader, so the student's variables and functions cannot affect it.
pub(super) fn passes(check: &Check, session: &mut Session) -> bool {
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

/// The texts of the first `limit` checks that fail, with one for each group.
fn failures(checks: &[Check], limit: usize, mut passes: impl FnMut(&Check) -> bool) -> Vec<Phrase> {
    let (mut groups, mut texts) = (BTreeSet::new(), Vec::new());
    for check in checks {
        let is_covered = check.group.as_ref().is_some_and(|group| groups.contains(group));
        if texts.len() < limit && !is_covered && !texts.contains(&check.text) && !passes(check) {
            groups.extend(&check.group);
            texts.push(check.text.clone());
        }
    }
    texts
}

fn is_updating(service: &Service) -> bool {
    matches!(&*service.update.state, "updating" | "rollback_started")
}

pub(super) fn none_of(unmet: impl IntoIterator<Item = Unmet>) -> Result<(), Vec<Unmet>> {
    let unmet: Vec<Unmet> = unmet.into_iter().collect();
    if unmet.is_empty() { Ok(()) } else { Err(unmet) }
}

impl Incident {
    /// What users report in this state.
    pub(crate) fn symptoms(&self, session: &Session) -> Vec<Phrase> {
        let start = unrestricted(session);
        failures(&self.checks.symptoms, usize::MAX, |check| passes(check, &mut start.clone()))
    }

    /// Whether a cause needs no more work: the solutions of the other causes would resolve the incident.
    pub(crate) fn is_repaired(&self, cause: usize, session: &Session) -> bool {
        let mut copy = session.clone();
        let terminal = copy.open(HostId(0), None);
        for line in self.causes.iter().enumerate().filter(|(at, _)| *at != cause).flat_map(|(_, other)| &other.solution)
        {
            run_line(&mut copy, terminal, line);
        }
        self.assess_patiently(&copy, session.world().now()).is_ok()
    }

    /// Tests whether the service, whose incident was reported at `reported`, is restored within [`GRACE`] without further input.
    pub(crate) fn assess(&self, session: &Session, reported: Time) -> Result<Recovery, Vec<Unmet>> {
        self.assess_within(session, reported, GRACE)
    }

    /// Like [`Self::assess`], but also waits for the end of an update that is in progress.
    pub(crate) fn assess_patiently(&self, session: &Session, reported: Time) -> Result<Recovery, Vec<Unmet>> {
        self.assess_within(session, reported, UPDATE_GRACE)
    }

    fn has_update_in_progress(&self, session: &Session) -> bool {
        let is_own = |service: &&Service| self.services.iter().any(|name| **name == *service.name);
        WorldView(session.world()).services().is_some_and(|services| services.iter().filter(is_own).any(is_updating))
    }

    /// An update in progress extends the deadline, up to `longest` from now.
    fn assess_within(&self, session: &Session, reported: Time, longest: Duration) -> Result<Recovery, Vec<Unmet>> {
        let mut copy = unrestricted(session);
        // A repair that needs the student's loop to keep running is none.
        for terminal in session.terminals().iter().filter(|terminal| terminal.loops()) {
            copy.interrupt(terminal.id);
        }
        let (mut deadline, latest) = (copy.world().now() + GRACE, copy.world().now() + longest);
        loop {
            self.check_identity(&copy, reported)?;
            let at = copy.world().now();
            if deadline < latest && self.has_update_in_progress(&copy) {
                deadline = deadline.max(at + HOLD).min(latest);
            }
            let is_last = at >= deadline || copy.broken().is_some();
            if !is_last && self.check_convergence(&copy).is_err() {
                wait(&mut copy, POLL_INTERVAL);
                continue;
            }
            // Only the last attempt is reported, so the others stop at their first failure.
            let limit = if is_last { usize::MAX } else { 1 };
            match self.check_all(&mut copy, limit).and_then(|()| self.check_holds(&mut copy, reported, limit)) {
                Ok(()) => return Ok(Recovery { at, session: copy }),
                Err(unmet) if is_last => return Err(unmet),
                Err(_) => wait(&mut copy, RETRY_INTERVAL),
            }
            // The clock stops at the limit of a run.
            if copy.world().now() == at {
                return Err(vec![Unmet::Unstable]);
            }
        }
    }

    fn check_holds(&self, session: &mut Session, reported: Time, limit: usize) -> Result<(), Vec<Unmet>> {
        let before = running_tasks(session);
        wait(session, HOLD);
        self.check_identity(session, reported)?;
        self.check_all(session, limit)?;
        let after = running_tasks(session);
        let mut own = before.iter().filter(|(service, _)| self.services.iter().any(|name| **name == **service));
        let is_stable = own.all(|task| after.contains(task)) && session.broken().is_none();
        none_of((!is_stable).then_some(Unmet::Unstable))
    }

    /// Symptoms come first, so that the result tells no more than users would until they are gone.
    fn check_all(&self, session: &mut Session, limit: usize) -> Result<(), Vec<Unmet>> {
        let Checks { symptoms, requirements } = &self.checks;
        none_of(failures(symptoms, limit, |check| passes(check, session)).into_iter().map(Unmet::Symptom))?;
        self.check_convergence(session)?;
        none_of(failures(requirements, limit, |check| passes(check, session)).into_iter().map(Unmet::Requirement))
    }

    /// Checks that the swarm and its services are those that existed when the incident was reported.
    fn check_identity(&self, session: &Session, reported: Time) -> Result<(), Vec<Unmet>> {
        let Some((_, leader)) = WorldView(session.world()).leader() else { return Ok(()) };
        if leader.state.cluster.as_ref().is_none_or(|cluster| cluster.meta.created_at >= reported) {
            return Err(vec![Unmet::NewSwarm]);
        }
        let is_original = |name: &String| {
            leader
                .state
                .services
                .values()
                .any(|service| **service.name() == **name && service.meta.created_at < reported)
        };
        none_of(self.services.iter().filter(|name| !is_original(name)).cloned().map(Unmet::ServiceRemoved))
    }

    fn check_convergence(&self, session: &Session) -> Result<(), Vec<Unmet>> {
        let view = WorldView(session.world());
        let (nodes, services) = view.nodes().zip(view.services()).ok_or_else(|| vec![Unmet::Managers])?;
        let is_working = |node: &Node| &*node.status == "ready" && &*node.availability == "active";
        let mut unmet = Vec::new();
        for host in self.managers.iter().chain(&self.workers) {
            // A host that has joined again is listed twice.
            let entries = || nodes.iter().filter(|node| *node.name == **host);
            if !entries().any(is_working) {
                unmet.push(Unmet::Node(host.clone()));
            } else if !entries().all(is_working) {
                unmet.push(Unmet::StaleNode(host.clone()));
            }
        }
        let is_known = |node: &Node| self.managers.iter().chain(&self.workers).any(|host| *node.name == **host);
        let others = nodes.iter().filter(|node| !is_known(node) && !is_working(node));
        unmet.extend(others.map(|node| Unmet::Node(node.name.to_string())));
        if nodes.iter().filter(|node| &*node.reachability == "reachable").count() < self.managers.len() {
            unmet.push(Unmet::Managers);
        }
        let own = services.iter().filter(|service| self.services.iter().any(|name| **name == *service.name));
        let unfinished = own.filter(|service| service.running != service.replicas || is_updating(service));
        unmet.extend(unfinished.map(|service| Unmet::Replicas(service.name.to_string())));
        none_of(unmet)
    }
}
