//! What copies of the lab show about an update that is under way: whether it will fail or stall, and why.

use crate::i18n::{Text, id};
use crate::observe::release::ReleaseState;
use crate::observe::why::assessment::Assessment;
use crate::observe::why::assessment::part::{Part, Parts};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity};
use crate::observe::why::rules::services::service;
use crate::observe::why::rules::services::unarrived::{diagnosed, error, is_update, unarrived};
use crate::swarm::object::ServiceSpec;
use std::collections::BTreeMap;
use std::sync::Arc;

/// What copies have shown of the updates that are under way and have no error yet.
#[derive(Clone, Default)]
pub(in crate::observe::why) struct Forecast {
    /// The specs that no copy has seen fail, by service.
    open: BTreeMap<Arc<str>, Arc<ServiceSpec>>,
    pub(in crate::observe::why) errors: BTreeMap<Arc<str>, Text>,
    /// What each one waits for that has stalled on the copy that was left alone.
    pub(in crate::observe::why) stalls: BTreeMap<Arc<str>, Text>,
}

impl Forecast {
    pub(super) fn new(cx: &Context<'_>) -> Self {
        let updates = unarrived(cx).filter(|(service, release)| {
            is_update(*release) && release.state() == ReleaseState::UnderWay && error(cx, service, *release).is_none()
        });
        let open = updates.map(|(service, _)| (service.name().clone(), service.spec.clone())).collect();
        Self { open, ..Self::default() }
    }

    pub(super) fn is_open(&self) -> bool {
        !self.open.is_empty()
    }

    /// Whether the update of one of these parts' services has failed or stalled on a copy.
    pub(super) fn has_error(&self, parts: &Parts) -> bool {
        parts
            .iter()
            .filter_map(Part::service)
            .any(|name| self.errors.contains_key(name) || self.stalls.contains_key(name))
    }

    /// Notes why the tasks of these specs fail on a copy. A fault is not the release's error.
    pub(super) fn observe(&mut self, copy: &Context<'_>) {
        for (name, spec) in self.open.clone() {
            let Some(service) = copy.service(&name) else { continue };
            let Some(release) = copy.release(service) else { continue };
            if release.record().is_none_or(|record| record.spec.task.api != spec.task.api) {
                continue;
            }
            // A task may also fail after its update has completed.
            let late = || service::task_findings(copy, service, &|task| task.spec.api == spec.task.api).into_iter();
            if let Some(finding) =
                diagnosed(copy, service, release).filter(is_own_error).or_else(|| late().find(is_own_error))
            {
                self.note(&name, finding.cause);
            }
        }
    }

    pub(super) fn note_stalls(&mut self, alone: &Context<'_>) {
        for (service, release) in unarrived(alone) {
            self.stalls.extend(release.stall(alone.world).map(|stall| (service.name().clone(), stall.reason())));
        }
    }

    /// Notes the errors that are new on a copy that was left alone, such as requests that the new tasks refuse.
    pub(super) fn compare(&mut self, now: &Assessment, later: &Assessment) {
        for entry in later.ranked.iter().chain(&later.probed) {
            if is_own_error(&entry.finding) && !now.has(&entry.subject, &entry.finding) {
                self.note(&entry.subject, entry.finding.cause.clone());
            }
        }
    }

    fn note(&mut self, service: &str, error: Text) {
        if let Some((name, _)) = self.open.remove_entry(service) {
            self.errors.insert(name, error);
        }
    }
}

fn is_own_error(finding: &Finding) -> bool {
    finding.severity == Severity::Error
        && finding.level != Some(Level::Changing)
        && finding.faults.is_empty()
        && !finding.is(id::cause_last_hop)
        && !finding.is(id::cause_stalled)
}
