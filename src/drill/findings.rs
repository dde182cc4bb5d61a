//! Derives findings from what happened in a run. What to do about them is in `advice`.

mod data;
pub(super) mod migration;
mod rules;

pub(super) use data::{has_unknown_folder, is_taken_for_cache};
pub(crate) use rules::Impact;
pub(super) use rules::{RULES, Rule};

use super::Drill;
use super::experiment::{Experiment, Kind};
use super::measure::{Measurement, ServiceResult};
use super::routes;
use super::stack::Service;
use crate::engine::Duration;
use crate::observe::release::{Progress, ReleaseState};
use crate::swarm::scheduler::Filter;
use std::collections::BTreeSet;

/// The most unset variables that the advice for a failed deployment lists.
const MAX_VARIABLES_NAMED: usize = 4;

/// Qualifies the result of a broken update, which is rehearsed with the worse outcome of the updater's race.
const RACE: &str = " if Swarm stops one more task before it sees the failure, as in about 1 of 7 such updates";

/// The thresholds that the user sets.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Limits {
    pub max_outage: Option<Duration>,
    /// For one service in one run.
    pub max_failed_requests: Option<u64>,
}

/// A weakness of one service.
#[derive(Clone, Debug)]
pub(super) struct Finding {
    pub id: &'static str,
    /// The key of the service in the stack file. It is empty if the finding is about the whole stack.
    pub service: String,
    /// Follows the name of the service.
    pub message: String,
    /// A dotted path below the service and what to do about it, for when `advice` has nothing better.
    pub hint: Option<(&'static str, String)>,
    /// The fact that would make it false, and how to declare that. It starts with "if".
    pub declaration: Option<String>,
    /// Replaces [`Rule::always_fails`] where the evidence is stronger or weaker than usual.
    pub always_fails: Option<bool>,
    /// The labels of the volumes and folders that its message names.
    pub volumes: Vec<String>,
}

pub(super) fn seconds(duration: Duration) -> String {
    if duration == Duration::ZERO {
        "0s".into()
    } else {
        format!("{:.1}s", (duration.as_millis() as f64 / 1e3).max(0.1))
    }
}

impl Finding {
    pub fn new(id: &'static str, service: &Service, message: String) -> Self {
        Self {
            id,
            service: service.name.clone(),
            message,
            hint: None,
            declaration: None,
            always_fails: None,
            volumes: Vec::new(),
        }
    }

    pub fn with_hint(self, key: &'static str, fix: String) -> Self {
        Self { hint: Some((key, fix)), ..self }
    }

    /// Its index in [`RULES`].
    pub fn rank(&self) -> usize {
        RULES.iter().position(|rule| rule.id == self.id).expect("every finding has a rule")
    }

    pub fn rule(&self) -> &'static Rule {
        &RULES[self.rank()]
    }

    /// Whether it fails the drill whichever impacts the user has chosen.
    pub fn always_fails(&self) -> bool {
        self.always_fails.unwrap_or(self.rule().always_fails)
    }

    /// Also names those of these volumes that it lacks.
    pub fn add_volumes(&mut self, volumes: &[String]) {
        for volume in volumes {
            if !self.volumes.contains(volume) {
                self.message += if self.volumes.len() > 1 { ", " } else { "; this also affects " };
                self.message += volume;
                self.volumes.push(volume.clone());
            }
        }
    }

    /// Whether `other` is only its consequence. One volume never explains another.
    pub fn explains(&self, other: &Self) -> bool {
        self.service == other.service
            && Some(self.id) == other.root_cause()
            && other.volumes.iter().all(|volume| self.volumes.contains(volume))
    }

    /// The finding that would explain this one, if the same service has it too.
    pub fn root_cause(&self) -> Option<&'static str> {
        match self.id {
            "rollback-downtime" | "failed-requests" => Some("update-downtime"),
            "volume-left-behind" => Some("data-split"),
            "no-spare-capacity" => Some("no-capacity"),
            // Nothing hides that a change does not arrive, unless the new file does not even start on its own.
            "update-stuck" if self.always_fails() => Some("not-converged"),
            "update-stuck" => Some("concurrent-writers"),
            "volume-ownership" => Some("not-converged"),
            _ => None,
        }
    }
}

/// The findings that need no run.
pub(super) fn of_stack(drill: &Drill) -> Vec<Finding> {
    let about_data = drill.stack.services.iter().flat_map(|service| data::of_service(drill, service));
    drill.baseline_findings.iter().cloned().chain(about_data).collect()
}

/// A limit on the restarts of a long-running service, which no experiment reaches because each needs only one.
pub(super) fn restart_limit(service: &Service) -> Option<Finding> {
    if !service.runs_out_of_restarts() || service.may_be_one_shot() {
        return None;
    }
    let attempts = service.restart_policy().max_attempts?;
    let message = format!(
        "loses a task for good once Swarm has restarted it {}: without a window, max_attempts counts every crash and \
         reboot since the service was last changed",
        if attempts == 1 { "once".to_owned() } else { format!("{attempts} times") }
    );
    Some(Finding::new("not-restarted", service, message))
}

/// The findings of one run.
pub(super) fn of_run(
    drill: &Drill,
    experiment: &Experiment,
    measurement: &Measurement,
    limits: Limits,
) -> Vec<Finding> {
    if let Some(error) = &measurement.error {
        return vec![deploy_failed(drill, error)];
    }
    let mut findings = Vec::new();
    for (service, result) in experiment.results(measurement) {
        let id = if experiment.kind == Kind::Change { "not-serving" } else { "stops-serving" };
        let failing = Vec::from_iter(&result.failing_routes);
        findings.extend(routes::finding(id, service, &failing, &format!(" after {}", event(drill, experiment))));
        let found = of_service(drill, experiment, service, result);
        // A service that has to stay within a limit cannot wait for the operator.
        let has_limits = limits.max_outage.is_some() || limits.max_failed_requests.is_some();
        findings.extend(found.filter(|it| it.id != "no-rollback" || has_limits || !rolls_back_by_hand(service)));
        if !experiment.loses_quorum {
            findings.extend(exceeded(experiment, service, result, limits));
        }
    }
    if experiment.kind != Kind::Deploy {
        findings.extend(data::of_run(drill, experiment, measurement));
    }
    if let Some(other) = &measurement.with_handlers {
        let confirmed = of_run(drill, experiment, &other.measurement, limits);
        // Where a task lands is a matter of chance in both runs.
        findings.retain(|it| {
            it.rule().impact == Impact::Data || confirmed.iter().any(|own| own.id == it.id && own.service == it.service)
        });
    }
    findings
}

/// An old version may not understand data that the new one has migrated, so a rollback is the operator's decision.
pub(super) fn rolls_back_by_hand(service: &Service) -> bool {
    service.keeps_state() && !is_taken_for_cache(service)
}

fn exceeded(experiment: &Experiment, service: &Service, result: &ServiceResult, limits: Limits) -> Vec<Finding> {
    let mut findings = Vec::new();
    let name = experiment.name.clone() + &because(service, result);
    if let Some(limit) = limits.max_outage.filter(|limit| result.down || result.outage > *limit) {
        let length = if result.down { "stays down".into() } else { format!("is down for {}", seconds(result.outage)) };
        findings.push(Finding::new("max-outage", service, format!("{length} in {name}; the limit is {limit}")));
    }
    if let Some(limit) = limits.max_failed_requests.filter(|limit| result.failed_requests > *limit) {
        let message = format!("{} in {name}; the limit is {limit}", failures(result));
        let fix = "fix its other findings, or raise --max-failed-requests".into();
        findings.push(Finding::new("max-failed-requests", service, message).with_hint("deploy", fix));
    }
    findings
}

/// A clause that names the service behind this one which made its requests fail, or nothing.
fn because(service: &Service, result: &ServiceResult) -> String {
    result.culprit(service).map(|name| format!(", because of {name}")).unwrap_or_default()
}

fn failures(result: &ServiceResult) -> String {
    format!("fails {} of {} requests", result.failed_requests, result.requests)
}

/// Completes "after ...".
fn event(drill: &Drill, experiment: &Experiment) -> String {
    let node = drill.cluster.real_name(experiment.node.as_deref().unwrap_or_default());
    match experiment.kind {
        Kind::Deploy => "the deployment".into(),
        Kind::NodeLoss | Kind::LeaderLoss => format!("{node} fails"),
        Kind::Drain => format!("{node} is drained"),
        Kind::EngineRestart => format!("the Docker Engine of {node} restarts"),
        Kind::HostReboot => format!("{node} reboots"),
        Kind::ClusterReboot => "all nodes reboot".into(),
        Kind::QuorumLoss => "quorum is lost and restored".into(),
        Kind::Update => "an update".into(),
        Kind::BrokenUpdate => "a rollback".into(),
        Kind::Change => "the change".into(),
    }
}

fn deploy_failed(drill: &Drill, error: &str) -> Finding {
    let named = drill.stack.services.iter().find(|it| error.contains(&format!("service {}:", it.spec.name)));
    let service = named.map(|service| service.name.clone()).unwrap_or_default();
    let empty = drill.stack.source.empty_settings.iter().filter(|it| it.service == service);
    let mut empty: Vec<String> = empty.map(|it| format!("{} ({}:{})", it.name, it.file, it.line)).collect();
    if empty.len() > MAX_VARIABLES_NAMED {
        let others = empty.split_off(MAX_VARIABLES_NAMED).len();
        empty.push(format!("and {others} more"));
    }
    let fix = if error.contains("only updates to Labels are allowed") {
        "give the secret or config a new name, because its content cannot change".into()
    } else if empty.is_empty() {
        "correct the setting that the error names".into()
    } else {
        format!(
            "export {}; `docker stack deploy` leaves an unset variable empty and does not read .env",
            empty.join(", ")
        )
    };
    let subject = if named.is_some() { "" } else { "the stack " };
    Finding {
        id: "deploy-failed",
        service,
        message: format!("{subject}cannot be deployed: {error}"),
        hint: Some(("", fix)),
        declaration: None,
        always_fails: None,
        volumes: Vec::new(),
    }
}

fn of_service(drill: &Drill, experiment: &Experiment, service: &Service, result: &ServiceResult) -> Option<Finding> {
    if let Some(rejection) = &service.rejection
        && !result.converged
    {
        return Some(Finding::new("not-converged", service, format!("does not converge: {}", rejection.reason)));
    }
    if experiment.kind == Kind::Change && !result.hosts_before.is_empty() && result.misses_release() {
        return Some(missed_change(service, result));
    }
    let change_failed = experiment.kind == Kind::Change && result.recovery.is_none();
    if !result.converged || change_failed {
        let cause = drill.failed.get(&service.name).and_then(Option::as_ref).map(|cause| format!("; {cause}"));
        let message = format!("does not converge: {}{}", reason(result), cause.unwrap_or_default());
        return Some(Finding::new("not-converged", service, message));
    }
    if let Some(fix) = result.lost_name_advice.clone() {
        let message = "loses its name in DNS, because the change gives it a virtual IP while it runs".into();
        return Some(Finding::new("stops-serving", service, message).with_hint("deploy.endpoint_mode", fix));
    }
    match experiment.kind {
        Kind::Deploy => None,
        Kind::Update | Kind::Change => update(service, result),
        Kind::BrokenUpdate if experiment.broken.as_ref() != Some(&service.name) => None,
        Kind::BrokenUpdate => broken_update(service, result),
        _ => node_failure(drill, experiment, service, result),
    }
}

/// A change that does not arrive is `not-converged` if it also costs replicas, and otherwise `update-stuck`.
fn missed_change(service: &Service, result: &ServiceResult) -> Finding {
    let outcome = match result.release {
        ReleaseState::RolledBack => "Swarm rolls it back",
        ReleaseState::Paused => "Swarm pauses its update",
        ReleaseState::Arrived | ReleaseState::UnderWay => "its update is stuck",
    };
    let cause = result.release_error.as_deref().unwrap_or_else(|| reason(result));
    let message = format!("does not get the change: {outcome}, because {cause}");
    let stays_short = result.recovery.is_none() && result.hosts.len() < result.hosts_before.len();
    if stays_short {
        return Finding::new("not-converged", service, message);
    }
    Finding { always_fails: Some(true), ..Finding::new("update-stuck", service, message) }
}

fn reason(result: &ServiceResult) -> &str {
    if result.problem.is_empty() { "its tasks do not become healthy in time" } else { &result.problem }
}

/// Whether a short outage matters, can be prevented, and can be told from the failures that it has anyway.
fn should_stay_up(service: &Service) -> bool {
    !service.fails_from_start && !service.is_single_writer() && !service.role.auxiliary
}

/// Docker's state of an update, unless that would hide what became of it.
fn update_state(result: &ServiceResult) -> String {
    match (result.release, result.progress) {
        (ReleaseState::RolledBack, Progress::Ended) => "state rollback_completed".into(),
        (ReleaseState::UnderWay, Progress::Ended) => "its old tasks keep running".into(),
        _ => format!("state {}", result.update_state),
    }
}

fn update(service: &Service, result: &ServiceResult) -> Option<Finding> {
    if result.misses_release() {
        let message = format!("does not finish its update ({}): {}", update_state(result), reason(result));
        return Some(Finding::new("update-stuck", service, message));
    }
    if result.interrupted {
        let message = format!("is down for {} during an update", seconds(result.own_outage));
        return should_stay_up(service).then(|| Finding::new("update-downtime", service, message));
    }
    // A host-mode port closes with its task, and only the balancer in front of the nodes can hide that.
    if result.failed_requests == 0 || service.fails_from_start || service.role.auxiliary || service.has_host_port() {
        return None;
    }
    if !result.harms.contains_key(&service.name) {
        return None;
    }
    let mut during = format!("{} during an update", failures(result));
    if let Some(other) = result.harms.keys().find(|name| **name != service.name) {
        during += &format!(" (some of them because of {other})");
    }
    let (message, key, fix) = match (result.ready_too_early, service.has_health_check()) {
        (true, false) => (
            format!(
                "{during}: unless its image has a health check, Swarm sends them to new tasks that do not listen yet"
            ),
            "healthcheck",
            "add a health check that connects to its port, unless the image has one",
        ),
        (true, true) => (
            format!("{during}: its health check passes before its server listens"),
            "healthcheck",
            "make the health check connect to its port",
        ),
        (false, _) if service.is_single_writer() || service.forwards => return None,
        (false, _) => (during, "deploy.update_config", "update one task at a time, with order: start-first"),
    };
    Some(Finding::new("failed-requests", service, message).with_hint(key, fix.into()))
}

fn broken_update(service: &Service, result: &ServiceResult) -> Option<Finding> {
    let (before, after) = (result.hosts_before.len(), result.hosts.len());
    let risk = if service.races_in_update() && before > 1 { RACE } else { "" };
    let left = format!("{after} of {before} tasks keep working{risk}");
    match (result.release, result.progress) {
        // The broken image never started. The ordinary update reports why.
        (ReleaseState::UnderWay, Progress::Running) if result.pending => None,
        (ReleaseState::RolledBack, Progress::Ended) if result.recovery.is_some() => {
            let message = format!("is down for {} until a broken image is rolled back{risk}", seconds(result.outage));
            (result.interrupted && should_stay_up(service)).then(|| Finding::new("rollback-downtime", service, message))
        }
        (ReleaseState::RolledBack, _) => {
            let message = format!("does not recover in a rollback ({}); {left}", update_state(result));
            Some(Finding::new("rollback-stuck", service, message))
        }
        // Pausing the update has protected it.
        _ if after >= before || (service.is_global() && after * 2 > before) => None,
        // Nobody waits for it, so fewer tasks will do.
        _ if service.role.auxiliary && !result.down => None,
        _ => Some(Finding::new("no-rollback", service, format!("does not roll back from a broken image; {left}"))),
    }
}

/// Whether its constraints keep it with files that exist on one node: its own, or those of a service with the same label.
fn is_bound_to_node(drill: &Drill, service: &Service) -> bool {
    let constraints = service.placement().constraints;
    let shares_label = |other: &Service| {
        other.placement().constraints.iter().any(|it| it.contains(".labels.") && constraints.contains(it))
    };
    service.stateful
        || !service.read_mounts.is_empty()
        || service.spec.task_template.container_spec.mounts.iter().any(super::data::is_custom_bind)
        || (drill.cluster.is_generated && drill.stack.services.iter().any(|it| it.has_local_data() && shares_label(it)))
}

/// Whether every request to a service goes on to the one with this name.
fn always_needs(service: &Service, name: &str, all: &[Service]) -> bool {
    let mut dependent = BTreeSet::from([name.to_owned()]);
    while let Some(next) = all
        .iter()
        .filter(|it| !dependent.contains(&it.name))
        .find(|it| !it.needs.is_disjoint(&dependent) || (!it.backends.is_empty() && it.backends.is_subset(&dependent)))
    {
        dependent.insert(next.name.clone());
    }
    dependent.contains(&service.name)
}

fn node_failure(drill: &Drill, experiment: &Experiment, service: &Service, result: &ServiceResult) -> Option<Finding> {
    let event = event(drill, experiment);
    let found = |id, message| Some(Finding::new(id, service, message));
    let running = format!("runs {} of {} tasks after {event}", result.hosts.len(), result.hosts_before.len());
    let is_node_gone = experiment.node.is_some() && !experiment.kind.is_restart();
    // The scheduler tests resources first, so its message also blames nodes that the constraints exclude.
    let has_other_nodes = drill.cluster.hosts.iter().filter(|host| super::fix::is_eligible(host, service)).count() > 1;
    let has_no_node = result.pending || (service.is_global() && result.down && is_node_gone && !has_other_nodes);
    let lacks_room = (has_other_nodes || !is_node_gone)
        && [Filter::Resource, Filter::MaxReplicas, Filter::HostPort].into_iter().any(|it| result.is_rejected_by(it));
    let policy = service.restart_policy();
    let gives_up = !matches!(policy.condition.as_str(), "" | "any") || policy.max_attempts > Some(0);
    match result.recovery {
        // None of its requests could succeed without that service, which is judged in its own right.
        None if result.awaited.as_ref().is_some_and(|name| always_needs(service, name, &experiment.services)) => None,
        // It rightly waits for its node.
        None if has_no_node && !lacks_room && (service.role.auxiliary || is_bound_to_node(drill, service)) => None,
        // The members of a cluster are kept apart on purpose.
        None if has_no_node && service.keeps_state() && !result.down && result.is_rejected_by(Filter::MaxReplicas) => {
            None
        }
        None if has_no_node => {
            let why = if result.pending { &result.problem } else { "no other node satisfies its constraints" };
            found(
                if result.hosts.is_empty() || result.down { "no-capacity" } else { "no-spare-capacity" },
                format!("{running}: {why}"),
            )
        }
        None if policy.condition == "on-failure" && experiment.kind.is_restart() => {
            let why = "most servers exit with status 0 when they are stopped, which on-failure does not restart (on Docker, a race may spare them)";
            found("not-restarted", format!("{running}: {why}"))
        }
        None if gives_up => found("not-restarted", format!("{running}, and Swarm starts no more")),
        None => {
            let cause = result.awaited.as_ref().map(|name| format!(", while {name} is down")).unwrap_or_default();
            found("not-recovered", format!("{running}{cause}: {}", reason(result)))
        }
        Some(_) if result.interrupted && is_node_gone && should_stay_up(service) => found(
            "single-point-of-failure",
            format!("is down for {} after {event}{}", seconds(result.outage), because(service, result)),
        ),
        Some(_) => None,
    }
}
