//! Decides whether a scenario shows that a release was meant not to arrive. Only then is that no warning.

use super::evidence::Review;
use super::faults;
use super::ledger::{DETECTION_TIME, Disturbance, DisturbanceKind};
use super::releases::MissedRelease;
use crate::engine::{Duration, Time};
use crate::observe::release::ReleaseState;
use crate::predicate::{Arrival, Condition};
use crate::scenario::warning::WarningKind;
use crate::scenario::{EndCondition, OutputRule, Plan};
use crate::session::shell::verb::{LabCommand, Verb, parse_command};
use crate::session::{CompletedCommand, TerminalId};
use crate::swarm::daemon::image::tagged;

/// The commands that bear on releases.
#[derive(Clone, Debug, Default)]
pub(super) struct ReleaseCommands {
    requests: Vec<Request>,
    /// The conditions of successful waits, and when they held.
    waits: Vec<(Time, Condition)>,
    /// When a shell's test found a word that only a failed release has.
    tests: Vec<Time>,
}

/// A command that has given services a new spec.
#[derive(Clone, Debug)]
pub(super) struct Request {
    at: Time,
    pub(super) terminal: TerminalId,
    /// Such as `service update`.
    pub(super) name: &'static str,
    arguments: Vec<String>,
    has_failed: bool,
}

impl ReleaseCommands {
    pub(super) fn add_docker(&mut self, name: &'static str, command: &CompletedCommand) {
        if command.changed && matches!(name, "service update" | "service rollback" | "stack deploy" | "lab-api") {
            self.requests.push(Request {
                at: command.started(),
                terminal: command.terminal,
                name,
                arguments: command.words.clone(),
                has_failed: command.status != 0,
            });
        }
    }

    /// `now` is when the command ended.
    pub(super) fn add_other(&mut self, command: &CompletedCommand, now: Time) {
        let words = || command.words.iter().map(String::as_str);
        match command.program() {
            _ if command.status != 0 => {}
            "wait" if words().nth(1) == Some("until") => {
                if let Ok(LabCommand::Verb(Verb::WaitUntil { condition, .. })) = parse_command(&command.words.join(" "))
                {
                    self.waits.extend(Condition::parse(&condition).map(|condition| (now, condition)));
                }
            }
            "grep" | "test" | "[" | "[[" if tests_for_failure(&command.words) => self.tests.push(now),
            _ => {}
        }
    }

    /// The command that made a release: the last that names its service or its stack, or else the last of all.
    pub(super) fn request_of(&self, release: &MissedRelease) -> Option<&Request> {
        let service = &release.service;
        let stack = service.spec.api.labels.get("com.docker.stack.namespace");
        let mut earlier = self.requests.iter().filter(|request| request.at <= release.at);
        let named = earlier
            .clone()
            .filter(|request| request.arguments.iter().any(|word| *word == **service.name() || Some(word) == stack));
        named.max_by_key(|request| request.at).or_else(|| earlier.next_back())
    }
}

/// Whether the arguments of a shell's test ask for a status that only a failed release has.
fn tests_for_failure(words: &[String]) -> bool {
    let is_negated = words.iter().any(|word| ["!", "!=", "-v"].contains(&word.as_str()));
    // A pattern with alternatives may match a success too.
    let mut patterns = words.iter().filter(|word| !word.contains('|'));
    !is_negated && patterns.any(|word| word.contains("paused") || word.contains("rollback"))
}

/// What a finished run says about its releases.
pub(super) struct Intent<'a> {
    pub(super) plan: &'a Plan,
    pub(super) review: &'a Review<'a>,
    /// When each expectation with `eventually` first held.
    pub(super) held_at: &'a [Option<Time>],
    /// The last terminal of each step.
    pub(super) terminals: &'a [Option<TerminalId>],
}

impl Intent<'_> {
    /// The step that made a release, and its command.
    pub(super) fn origin(&self, release: &MissedRelease) -> Option<(usize, &Request)> {
        let request = self.review.ledger.release_commands.request_of(release)?;
        Some((self.terminals.iter().position(|own| *own == Some(request.terminal))?, request))
    }

    /// The reason why a release that did not arrive is only a note, as a clause.
    pub(super) fn excuse(&self, release: &MissedRelease) -> Option<&'static str> {
        let origin = self.origin(release);
        let repeats = origin.and_then(|(step, _)| self.plan.steps.get(step)).is_some_and(|step| step.repeat.is_some());
        Some(if release.has_faulty_image {
            "the scenario made that image faulty"
        } else if self.is_expected(release) {
            "a check expects that"
        } else if self.is_handled(release) {
            "a step deals with that"
        } else if self.is_interrupted(release) {
            "a fault may have interrupted it"
        } else if release.state == ReleaseState::UnderWay
            && (release.is_progressing || (repeats && release.error.is_none()))
        {
            "no task had failed"
        } else if self.plan.accepted.contains(&WarningKind::FailedRelease) {
            "the scenario accepts that"
        } else {
            return None;
        })
    }

    fn is_interrupted(&self, release: &MissedRelease) -> bool {
        let commands = &self.review.ledger.release_commands;
        let start = commands.request_of(release).map_or(release.record.requested_at, |request| request.at);
        // Swarm may still assign tasks to a node that has just failed.
        let period = start - DETECTION_TIME..=release.at;
        let is_fault = |it: &Disturbance| it.kind == DisturbanceKind::Fault || it.command.contains("node update");
        release.met_fault
            || self.review.disturbances.iter().any(|it| is_fault(it) && period.contains(&it.at))
            || faults::disruptions(self.review.session).iter().any(|it| (start..=release.at).contains(&it.started()))
    }

    /// Whether a step has seen the failure or moved on from it. A client's error is the business of `failed_step`.
    fn is_handled(&self, release: &MissedRelease) -> bool {
        let ledger = &self.review.ledger;
        let commands = &ledger.release_commands;
        let since = failure_time(release);
        let store = self.review.session.world().last_committed();
        commands.request_of(release).is_some_and(|request| request.has_failed && release.state == ReleaseState::Paused)
            || store.is_some_and(|store| release.is_superseded(store))
            || commands
                .waits
                .iter()
                .any(|(at, condition)| *at >= since && condition.expects_failure_of(arrival(release)))
            || commands.tests.iter().any(|at| *at >= since)
            || ledger.redefines_image(release.image(), since)
    }

    fn is_expected(&self, release: &MissedRelease) -> bool {
        let plan = self.plan;
        let since = failure_time(release);
        let mut conditions = Vec::new();
        for (index, expectation) in plan.expectations.iter().chain(&plan.sometimes).enumerate() {
            let decided = self.held_at.get(index).copied().flatten().unwrap_or(Time::ZERO + expectation.when.span().1);
            // Before the failure, the old image runs anyway.
            if decided >= since {
                conditions.push(&expectation.condition);
            }
        }
        let mut rules = Vec::new();
        for check in &plan.outputs {
            rules.extend(check.rules.iter().map(|rule| (check.step.index, rule)));
        }
        for measure in &plan.measures {
            match &measure.until {
                EndCondition::Holds(condition) if is_about_status(condition) => conditions.push(condition),
                EndCondition::Ran(ran) => rules.extend(ran.rules.iter().map(|rule| (ran.step.index, rule))),
                _ => {}
            }
        }
        conditions.iter().any(|condition| condition.expects_failure_of(arrival(release)))
            || rules.iter().any(|(step, rule)| self.has_output_since(*step, since) && expects_failure(rule, release))
    }

    fn has_output_since(&self, step: usize, since: Time) -> bool {
        let terminal = self.terminals.get(step).copied().flatten();
        terminal.is_some_and(|terminal| self.review.ledger.last_docker_end(terminal) >= Some(since))
    }
}

/// Whether a condition would tell a failed release even before any other has been made, when the old image still runs.
fn is_about_status(condition: &Condition) -> bool {
    !condition.source().contains(".image")
}

fn arrival(release: &MissedRelease) -> Arrival<'_> {
    Arrival { service: release.service.name(), image: release.image() }
}

/// The first moment at which a check could see the failure. A task fails a little before the updater acts.
fn failure_time(release: &MissedRelease) -> Time {
    let Some(failure) = &release.record.failure else { return release.record.requested_at.min(release.at) };
    let task = failure.task.as_ref();
    release.at - task.map_or(Duration::ZERO, |task| failure.at - task.status.applied_at)
}

/// Whether a rule matches what Docker prints about this failure, and not what it prints about a success.
fn expects_failure(rule: &OutputRule, release: &MissedRelease) -> bool {
    let success = [
        "completed",
        "update completed",
        "Running",
        "Shutdown",
        "converged",
        release.image(),
        &tagged(release.image()),
    ];
    let mut failure = Vec::from(["Failed", "Rejected", "Pending"].map(str::to_owned));
    if let Some(status) = &release.service.update_status {
        failure.push(status.state.as_str().to_owned());
        failure.push(format!("rollback: service update paused: {}", status.message));
    }
    if release.state == ReleaseState::RolledBack {
        let restored = &*release.service.spec.task.image;
        failure.extend(["rollback_completed", "rollback completed", restored, &tagged(restored)].map(str::to_owned));
    }
    failure.extend(release.error.clone());
    let named = format!("{} {}", release.service.name(), success.join(" "));
    failure.iter().any(|text| rule.fits(text)) && !success.iter().chain([&&*named]).any(|text| rule.fits(text))
}
