//! The first rule for a pass: harm that lasts must have been checked.

use super::checks::Check;
use super::notes::Note;
use crate::engine::{Duration, Time};
use crate::observe::assessment::casualty::{Casualty, Harm, casualties};
use crate::scenario::Scenario;
use crate::scenario::warning::{Warning, WarningKind};
use crate::session::Session;

/// Maximum number of harmed services that a warning describes.
const MAX_DESCRIBED: usize = 5;
/// How long a service gets to recover from a random fault that the end of the run has cut short.
const RECOVERY_TIME: Duration = Duration::from_minutes(2);

/// What a run in which every check has passed has shown about its services.
pub(super) struct Witnesses<'a> {
    pub(super) checks: &'a [Check<'a>],
    /// The script and the rules of each output check, with the time at which its step last ended.
    pub(super) outputs: Vec<(String, Time)>,
    /// The services whose release did not arrive.
    pub(super) failed_releases: Vec<&'a str>,
}

/// The warning about the services that end the run down, crashing or without their data, and that no check has seen so.
/// A loss of data that only a check of the service's tasks excuses is added to `notes`.
pub(super) fn unchecked(
    plan: &Scenario,
    session: &Session,
    witnesses: &Witnesses<'_>,
    notes: &mut Vec<Note>,
) -> Option<Warning> {
    let check = witnesses.checks.iter().find(|check| check.topics.reads_services)?;
    let mut found = casualties(session.world());
    if !witnesses.checks.iter().any(|check| check.topics.reads_data) {
        let unread = found.iter().filter(|it| it.harm == Harm::DataLost && witnesses.have_seen(it));
        notes.extend(unread.map(|it| Note::unchecked_data(it.service.name(), it.since)));
    }
    // The backlog of a workload is a result, which its measures report.
    found.retain(|it| !(it.harm == Harm::Unplaced && plan.has_workload()) && !witnesses.have_seen(it));
    if plan.chaos.is_some() && !found.is_empty() {
        let mut later = session.clone();
        later.run(session.world().now() + RECOVERY_TIME, |_| true);
        let lasting = casualties(later.world());
        found.retain(|it| lasting.iter().any(|other| other.service.id == it.service.id));
    }
    let error = Vec::from_iter(found.iter().take(MAX_DESCRIBED).map(describe)).join("\n");
    let warning = Warning::new(WarningKind::LastingHarm, check.line, session.world().now(), error);
    (!found.is_empty()).then_some(Warning { count: found.len() as u64, ..warning })
}

impl Witnesses<'_> {
    fn have_seen(&self, casualty: &Casualty) -> bool {
        let name = &**casualty.service.name();
        let ports = casualty.service.endpoint.ports.iter().flat_map(|ports| ports.iter());
        let ports = Vec::from_iter(ports.map(|port| port.published));
        let is_outage = casualty.harm != Harm::DataLost;
        let sees = |check: &Check<'_>| {
            let topics = &check.topics;
            // That a release has arrived says nothing about its tasks, whereas a failed one is expected to do harm.
            let names_release = topics.releases.as_ref().is_some_and(|names| names.contains(name));
            let expects_outage = topics.expects_failed_requests
                || topics.expects_any_trouble
                || ports.iter().any(|port| topics.ports.contains(port));
            topics.names_service(name)
                || (names_release && self.failed_releases.contains(&name))
                || (is_outage && expects_outage)
        };
        let is_separator = |c: char| !c.is_alphanumeric() && !"-_".contains(c);
        let names = |text: &str| text.split(is_separator).any(|word| word == name);
        self.checks.iter().any(|check| check.holds_since(casualty.since) && sees(check))
            || self.outputs.iter().any(|(text, at)| *at >= casualty.since && names(text))
    }
}

fn describe(Casualty { service, harm, since }: &Casualty) -> String {
    let state = match harm {
        Harm::Down | Harm::Unplaced => "is down",
        Harm::Crashing => "keeps crashing",
        Harm::DataLost => "has lost its data",
    };
    let name = service.name();
    format!("{name} {state} at the end, and no check has looked at it since {since}")
}
