//! Decides whether a release that did not arrive is a warning. It is a note if the scenario shows that this was meant, or
//! if a rerun shows that a fault has stopped it.

use super::MissedRelease;
use super::commands::Request;
use super::log::{Delivery, Update};
use super::rerun::{Rerun, Reruns};
use super::settings::differences;
use crate::engine::{Duration, Time};
use crate::observe::release::ReleaseState;
use crate::predicate::{Arrival, Condition, ReleaseFailure};
use crate::scenario::run::evidence::Review;
use crate::scenario::warning::WarningKind;
use crate::scenario::{EndCondition, OutputRule, Scenario};
use crate::session::TerminalId;
use crate::swarm::daemon::image::tagged;
use crate::swarm::object::{ServiceSpec, UpdateState};

/// What Docker says of a rollback, or of an update that it has given up on.
const FAILED_STATUSES: [&str; 9] = [
    "rollback_completed",
    "rollback_started",
    "rollback_paused",
    "rollback completed",
    "rollback paused",
    "rollback: ",
    "service update paused",
    "update paused",
    "paused",
];

/// A warning or a note.
pub(in crate::scenario::run) struct Judgement {
    pub(in crate::scenario::run) release: MissedRelease,
    /// Follows the name of the service.
    pub(in crate::scenario::run) message: String,
    pub(in crate::scenario::run) is_excused: bool,
}

/// What a finished run says about its releases.
pub(in crate::scenario::run) struct Intent<'a> {
    pub(in crate::scenario::run) plan: &'a Scenario,
    pub(in crate::scenario::run) review: &'a Review<'a>,
    pub(in crate::scenario::run) updates: &'a [Update],
    /// When each expectation with `eventually` first held.
    pub(in crate::scenario::run) held_at: &'a [Option<Time>],
    /// The last terminal of each step.
    pub(in crate::scenario::run) terminals: &'a [Option<TerminalId>],
}

impl Intent<'_> {
    /// The step that made a release, and its command.
    pub(in crate::scenario::run) fn origin(&self, release: &MissedRelease) -> Option<(usize, &Request)> {
        let request = self.review.ledger.release_commands.request_of(release)?;
        Some((self.terminals.iter().position(|own| *own == Some(request.terminal))?, request))
    }

    /// `None` if there is nothing to say about an update.
    pub(in crate::scenario::run) fn judge(&self, update: &Update, reruns: &mut Reruns<'_>) -> Option<Judgement> {
        let Some(release) = &update.missed else { return self.hidden_failure(update, reruns) };
        let (clause, is_excused) = match self.excuse(update, release) {
            Some(excuse) => (Some(excuse.to_owned()), true),
            None => self.weigh(release, reruns.of(update, release.at)),
        };
        let message = match clause {
            Some(clause) => format!("{}; {clause}", release.message()),
            None => release.message(),
        };
        Some(Judgement { release: release.clone(), message, is_excused })
    }

    /// What a rerun adds to the message, and whether that excuses the release.
    fn weigh(&self, release: &MissedRelease, rerun: Rerun) -> (Option<String>, bool) {
        match rerun {
            Rerun::Arrived => (Some("it arrives in a rerun without the faults".into()), true),
            Rerun::Missed(other) if other.state == release.state && release.error.is_some() => {
                (Some("it also fails in a rerun without the faults".into()), false)
            }
            Rerun::Missed(other) => (Some(in_rerun(&other)), false),
            _ if self.is_healthy(release) => (Some("no task had failed".into()), true),
            Rerun::Undecided => (Some("a rerun without the faults did not complete it either".into()), false),
            Rerun::Needless => (None, false),
        }
    }

    /// A lost leader stops monitoring an update, which then seems to succeed.
    fn hidden_failure(&self, update: &Update, reruns: &mut Reruns<'_>) -> Option<Judgement> {
        if update.delivery != Delivery::Doubtful {
            return None;
        }
        let Rerun::Missed(release) = reruns.of(update, update.ended_at) else { return None };
        if self.excuse(update, &release).is_some() {
            return None;
        }
        Some(Judgement { message: in_rerun(&release), release: *release, is_excused: false })
    }

    /// How the scenario shows that a release was meant not to arrive, as a clause.
    fn excuse(&self, update: &Update, release: &MissedRelease) -> Option<&'static str> {
        Some(if release.has_faulty_image {
            "the scenario made that image faulty"
        } else if self.is_expected(update, release) {
            "a check expects that"
        } else if self.is_noticed(update, release) || self.is_corrected(update, release) {
            "a step deals with that"
        } else if self.plan.accepted.contains(&WarningKind::FailedRelease) {
            "the scenario accepts that"
        } else {
            return None;
        })
    }

    /// Whether an update had merely not ended yet.
    fn is_healthy(&self, release: &MissedRelease) -> bool {
        let step = self.origin(release).and_then(|(step, _)| self.plan.steps.get(step));
        let repeats = step.is_some_and(|step| step.repeat.is_some());
        !release.has_trouble() && (release.is_progressing || repeats)
    }

    /// Whether a step has seen the failure. A client's error is the business of `failed_step`.
    fn is_noticed(&self, update: &Update, release: &MissedRelease) -> bool {
        let commands = &self.review.ledger.release_commands;
        let since = failure_time(release);
        if release.state == ReleaseState::Paused && commands.has_client_failed(release) {
            return true;
        }
        if commands.awaited_since(since).any(|(at, condition)| self.expects_failure(&condition, at, update, release)) {
            return true;
        }
        commands.tests.iter().filter(|test| test.at >= since).any(|test| {
            let rule = OutputRule::Matches(test.pattern.clone());
            let outputs = commands.outputs_about(&release.service, test.terminal, since);
            outputs.iter().any(|output| rule.fits(output) && !rule.fits(&without_status(output, release)))
        })
    }

    /// Whether the scenario has gone on to repair the image, or to correct, resume or withdraw the release.
    ///
    /// After a rollback, a later update counts only if it changes a setting that the release had changed, or restores
    /// the old spec. An update of another setting leaves the old version running.
    fn is_corrected(&self, update: &Update, release: &MissedRelease) -> bool {
        if update.delivery == Delivery::Complete && update.missed.is_some() {
            return true;
        }
        if self.review.ledger.redefines_image(release.image(), failure_time(release)) {
            return true;
        }
        let changed = differences(&update.replaced, &update.record.spec);
        for later in self.later_updates(update) {
            let revised = differences(&later.replaced, &later.record.spec);
            let is_correction = !changed.is_disjoint(&revised) || later.record.spec.api == update.replaced.api;
            // What follows a pause is built on the release's spec.
            let is_resumption = release.state == ReleaseState::Paused && has_completed(later);
            match &later.missed {
                None if later.delivery == Delivery::Complete && (is_correction || is_resumption) => return true,
                Some(missed) if missed.is_progressing && !missed.has_trouble() => return is_correction,
                // What follows another bad release is about that one.
                Some(_) if !differences(&update.record.spec, &later.record.spec).is_empty() => return false,
                _ => {}
            }
        }
        false
    }

    fn later_updates(&self, update: &Update) -> impl Iterator<Item = &Update> {
        let later = self.updates.iter().skip_while(|other| !std::ptr::eq(*other, update)).skip(1);
        later.filter(|other| other.service.id == update.service.id)
    }

    fn is_expected(&self, update: &Update, release: &MissedRelease) -> bool {
        let plan = self.plan;
        let since = failure_time(release);
        let mut conditions = Vec::new();
        for (index, expectation) in plan.expectations.iter().chain(&plan.sometimes).enumerate() {
            let held_at = self.held_at.get(index).copied().flatten();
            let (from, until) = expectation.when.span();
            // Before the failure, the old image runs anyway.
            if held_at.unwrap_or(Time::ZERO + until) >= since {
                conditions.push((held_at.unwrap_or(Time::ZERO + from), &expectation.condition));
            }
        }
        let mut rules = Vec::new();
        for check in &plan.outputs {
            rules.extend(check.rules.iter().map(|rule| (check.step.index, rule)));
        }
        for measure in &plan.measures {
            match &measure.until {
                EndCondition::Holds(condition) if is_about_status(condition) => conditions.push((since, condition)),
                EndCondition::Ran(ran) => rules.extend(ran.rules.iter().map(|rule| (ran.step.index, rule))),
                _ => {}
            }
        }
        conditions.iter().any(|(at, condition)| self.expects_failure(condition, *at, update, release))
            || rules.iter().any(|(step, rule)| self.matches_failure(*step, rule, release))
    }

    /// `at` is the first time at which the condition is read.
    fn expects_failure(&self, condition: &Condition, at: Time, update: &Update, release: &MissedRelease) -> bool {
        let last = self.later_updates(update).last().unwrap_or(update);
        // Once the service is gone, no replica runs the new image in either case.
        if last.is_removed && at > last.ended_at {
            return false;
        }
        let others = release.services.values().filter(|other| other.id != release.service.id);
        condition.expects_failure_of(&ReleaseFailure {
            release: arrival(&release.record.spec),
            state: release.state,
            earlier_image: &update.replaced.task.image,
            tasks: &release.troubled_tasks,
            is_latest: at <= update.ended_at,
            other_services: others.map(|other| arrival(&other.spec)).collect(),
        })
    }

    /// Whether a rule matches what Docker prints about this failure, and not what it prints about a success.
    fn matches_failure(&self, step: usize, rule: &OutputRule, release: &MissedRelease) -> bool {
        let Some(terminal) = self.terminals.get(step).copied().flatten() else { return false };
        let outputs =
            self.review.ledger.release_commands.outputs_about(&release.service, terminal, failure_time(release));
        if outputs.is_empty() || matches_success(rule, release) {
            return false;
        }
        if symptoms(release).iter().any(|symptom| rule.fits(symptom)) {
            return true;
        }
        // `inspect` also prints the settings of a rollback, whether or not there was one.
        let matches_status = statuses(release).iter().any(|status| rule.fits(status));
        outputs
            .iter()
            .any(|output| (matches_status || rule.fits(output)) && !rule.fits(&without_status(output, release)))
    }
}

/// Whether Swarm has run an update to its end. A request without anything to replace gets no status.
fn has_completed(update: &Update) -> bool {
    update.service.update_status.as_ref().is_some_and(|status| status.state == UpdateState::Completed)
}

fn in_rerun(release: &MissedRelease) -> String {
    format!("in a rerun without the faults, {}", release.message())
}

/// Whether a condition would tell a failed release even before any other has been made, when the old image still runs.
fn is_about_status(condition: &Condition) -> bool {
    !condition.source().contains(".image")
}

fn arrival(spec: &ServiceSpec) -> Arrival<'_> {
    Arrival { service: &spec.name, image: &spec.task.image }
}

/// The first moment at which a check could see the failure. A task fails a little before the updater acts.
fn failure_time(release: &MissedRelease) -> Time {
    let Some(failure) = &release.record.failure else { return release.record.requested_at.min(release.at) };
    let task = failure.task.as_ref();
    release.at - task.map_or(Duration::ZERO, |task| failure.at - task.status.applied_at)
}

fn matches_success(rule: &OutputRule, release: &MissedRelease) -> bool {
    let image = release.image();
    let success = ["completed", "update completed", "Running", "Shutdown", "converged", image, &tagged(image)];
    let named = format!("{} {}", release.service.name(), success.join(" "));
    success.iter().chain([&&*named]).any(|text| rule.fits(text))
}

/// What lists of tasks and of services show after this failure.
fn symptoms(release: &MissedRelease) -> Vec<String> {
    let mut symptoms = Vec::from_iter(release.error.clone());
    for state in ["Complete", "Failed", "Rejected", "Pending"] {
        if release.troubled_tasks.iter().any(|task| task.status.state.as_str().eq_ignore_ascii_case(state)) {
            symptoms.push(state.to_owned());
        }
    }
    if release.state == ReleaseState::RolledBack {
        let restored = &release.service.spec.task.image;
        symptoms.extend([restored.to_string(), tagged(restored)]);
    }
    symptoms
}

/// The update statuses that this failure leads to, as Docker prints them.
fn statuses(release: &MissedRelease) -> Vec<String> {
    let mut statuses = Vec::new();
    if let Some(status) = &release.service.update_status {
        statuses.push(format!("rollback: service update paused: {}", status.message));
        statuses.push(status.message.to_string());
        statuses.push(status.state.as_str().to_owned());
    }
    if release.state == ReleaseState::RolledBack {
        statuses.extend(["rollback_completed", "rollback completed"].map(str::to_owned));
    }
    statuses
}

/// An output without what it says about the status of a failed update.
fn without_status(output: &str, release: &MissedRelease) -> String {
    let own = statuses(release);
    let all = own.iter().map(String::as_str).chain(FAILED_STATUSES);
    all.fold(output.to_owned(), |text, status| text.replace(status, ""))
}
