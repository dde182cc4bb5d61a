//! The sentence that an answer about a problem has for each release that has not arrived: that it is under way or
//! stalled, or its error.
//!
//! The error of a release that has not failed yet comes from the trials. It then replaces a finding that only describes
//! the present step of the update.

use crate::i18n::{MessageId, Text, id, t};
use crate::observe::release::{Release, ReleaseState};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::Line;
use crate::observe::why::base::finding::{Finding, Level, message_id, some_of};
use crate::observe::why::rules::advice::change;
use crate::observe::why::rules::services::unarrived::{error, is_update, unarrived};
use crate::observe::why::rules::services::update;
use crate::observe::why::trials::forecast::Forecast;
use crate::swarm::object::Service;
use crate::swarm::world::edits::Edited;

/// Maximum number of releases whose errors an answer adds.
const MAX_ERRORS: usize = 3;

/// The leads and causes which say that a release has not arrived.
const STATUSES: [MessageId; 7] = [
    id::cause_rollback_paused_by,
    id::cause_rollback_to_failed,
    id::cause_rolled_back,
    id::cause_under_way,
    id::cause_update_paused,
    id::cause_update_paused_by,
    id::cause_update_paused_by_exit,
];

/// "The update of web", with its new image or else the settings that it changes.
fn title(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Text {
    let rollback = release.record().is_some_and(|record| record.is_rollback);
    let title = t!(change_release, service = service.name(), rollback);
    let Some(record) = release.record() else { return title };
    let image = change::image_name(&record.spec);
    if record.replaced.as_ref().is_some_and(|old| change::image_name(old) != image) {
        return t!(change_release_to, release = title, image);
    }
    let settings = cx.world.env.edits().find_map(|edit| match &edit.what {
        Edited::Service { old, new } if new.id == service.id && new.spec.api == record.spec.api => {
            Some(change::settings(cx, edit, [old, new]))
        }
        _ => None,
    });
    Text::join([title, settings.unwrap_or_default().into()], "")
}

/// Whether a message has a service, or one of its tasks, as an argument.
fn names(text: &Text, service: &str) -> bool {
    let values = ["name", "service", "task"].into_iter().filter_map(|key| text.argument(key));
    values.map(Text::to_string).any(|value| value == service || value.starts_with(&format!("{service}.")))
}

/// Whether a finding has an error of a service. It may name another of its tasks or nodes.
fn has_error(finding: &Finding, service: &str, error: &Text) -> bool {
    finding.lead.iter().chain([&finding.cause]).any(|text| is_error(text, service, error))
}

fn is_error(text: &Text, service: &str, error: &Text) -> bool {
    match text {
        Text::Joined(parts, _) => parts.iter().any(|part| is_error(part, service, error)),
        _ if message_id(error) == id::answer_sentence => text == error,
        _ => message_id(text) == message_id(error) && names(text, service) == names(error, service),
    }
}

/// Whether a finding says that a service's release has not arrived, or that its problem began with it.
fn has_status(finding: &Finding, service: &str) -> bool {
    let mut statuses = finding.lead.iter().chain([&finding.cause]).filter(|text| STATUSES.contains(&message_id(text)));
    statuses.any(|status| names(status, service) || names(&finding.cause, service))
}

/// Adds what neither a finding about `subject` nor the `listed` ones say about the releases that have not arrived.
pub(super) fn mention(
    cx: &Context<'_>,
    (subject, mut finding): (&str, Finding),
    listed: &[&Finding],
    forecast: &Forecast,
) -> Finding {
    let mut failed = Vec::new();
    let mut under_way = Vec::new();
    for (service, release) in unarrived(cx) {
        // With a leader, the rules report a service that has never started.
        if !is_update(release) && cx.leader.is_some() {
            continue;
        }
        let name = service.name();
        let release_title = title(cx, service, release);
        let shown = || listed.iter().copied().chain([&finding]);
        let is_named = shown().any(|own| has_status(own, name));
        let error = error(cx, service, release);
        if let Some(stalled) = release.stall_sentence(cx.world) {
            let status = (!shown().any(|own| update::is_stall_of(own, name))).then_some(stalled);
            let error = error.or_else(|| forecast.errors.get(name).cloned());
            let error = error.filter(|error| !shown().any(|own| has_error(own, name, error)));
            if status.is_some() || error.is_some() {
                failed.push((name, Text::join(status.into_iter().chain(error), " ")));
            }
            continue;
        }
        if shown().any(|own| own.is(id::cause_update_paused_by_exit) && names(&own.cause, name)) {
            continue;
        }
        if error.is_some() || release.state().has_failed() {
            let is_blamed = finding.change.as_ref().is_some_and(|change| names(change, name));
            let status =
                (is_update(release) && !is_named && !is_blamed).then(|| failure_status(release, release_title));
            let is_cause = error.as_ref().is_some_and(|error| has_error(&finding, name, error));
            let error = error.filter(|error| !shown().any(|own| has_error(own, name, error)));
            if is_cause && finding.change.is_none() {
                finding.change = status;
            } else if status.is_some() || error.is_some() {
                failed.push((name, Text::join(status.into_iter().chain(error), " ")));
            }
            continue;
        }
        if !is_update(release) {
            continue;
        }
        if let (Some(reason), None) = (forecast.stalls.get(name), forecast.errors.get(name)) {
            failed.push((name, t!(change_stalls_on_copy, release = release_title, reason)));
            continue;
        }
        let leads = is_step_of(cx, (subject, &finding), name);
        match forecast.errors.get(name) {
            Some(error) if leads => {
                finding.evidence.insert(0, Line::Detail(finding.summary()));
                finding.change = Some(t!(change_fails_on_copy, release = release_title));
                (finding.lead, finding.cause) = (None, error.clone());
            }
            Some(error) => {
                failed.push((name, Text::join([&t!(change_fails_on_copy, release = release_title), error], " ")));
            }
            None if is_named => {}
            None if leads && finding.change.is_none() => {
                finding.change = Some(t!(change_under_way, release = release_title));
            }
            None => under_way.push((name, release_title)),
        }
    }
    let further = failed.split_off(failed.len().min(MAX_ERRORS));
    finding.releases.extend(failed.into_iter().map(|(_, sentence)| sentence));
    if !further.is_empty() {
        finding.releases.push(t!(change_more_failed, services = some_of(further.iter().map(|(name, _)| name))));
    }
    finding.releases.extend(match &under_way[..] {
        [] => None,
        [(_, release)] => Some(t!(change_under_way, release)),
        several => Some(t!(change_several_under_way, services = some_of(several.iter().map(|(name, _)| name)))),
    });
    finding
}

/// Whether a finding only describes the present step of a service's update, which then says more. Under a failed check,
/// that step is the answer.
fn is_step_of(cx: &Context<'_>, (subject, finding): (&str, &Finding), service: &str) -> bool {
    let is_about_service = subject == service || subject.starts_with(&format!("{service}."));
    is_about_service
        && finding.level == Some(Level::Changing)
        && finding.faults.is_empty()
        && cx.focus.subjects.is_empty()
}

fn failure_status(release: Release<'_>, title: Text) -> Text {
    match release.state() {
        ReleaseState::Paused => t!(change_paused, release = title),
        ReleaseState::RolledBack => t!(change_rolled_back, release = title),
        ReleaseState::UnderWay | ReleaseState::Arrived => t!(change_failing, release = title),
    }
}
