//! Reports what `why` finds in the deployed stack, unless the drill has a rule of its own or has caused it.

use super::baseline::Baseline;
use super::cause::redacted;
use super::findings::Finding;
use super::redact::UNKNOWN_HOST;
use super::routes::{Verdict, routes_by_unknown_value};
use super::stack::{Service, Stack};
use super::stand_in::is_placeholder;
use super::untested::Reason;
use crate::i18n::{Family, MessageId, id};
use crate::observe::assessment::{Assessment, Cause};
use crate::swarm::world::World;

/// The causes about data. The drill makes every volume local, so only its own rules can judge those.
const ABOUT_DATA: [Family; 6] = [
    Family::new("cause_anonymous_volume"),
    Family::new("cause_bind_"),
    Family::new("cause_data"),
    Family::new("cause_folder_"),
    Family::new("cause_two_servers"),
    Family::new("cause_volume_"),
];
const ABOUT_TRAEFIK: Family = Family::new("cause_traefik");
/// The causes that a container's log shows only as a name that does not resolve.
const ABOUT_NETWORKS: [MessageId; 2] = [id::cause_no_shared_network, id::cause_alias_elsewhere];

pub(super) fn add(baseline: &mut Baseline, stack: &Stack, world: &World) {
    let swarm = world.swarms().pop().unwrap_or_default();
    for (name, cause) in Assessment::faults_of_services(world, &swarm) {
        let Some(service) = stack.services.iter().find(|service| service.spec.name == name) else { continue };
        let sentence = redacted(cause.summary.clone(), &stack.services).replace(UNKNOWN_HOST, "***");
        let sentence = sentence.trim_end_matches('.');
        if let Some(known) = baseline.failed.get_mut(&service.name) {
            if ABOUT_NETWORKS.contains(&cause.id) {
                *known = Some(sentence.to_owned());
            }
            if cause.id == id::cause_no_shared_network {
                baseline.isolated.insert(service.name.clone());
            }
        } else if counts(baseline, service, &cause) && baseline.findings.iter().all(|it| !it.message.contains(sentence))
        {
            let mut advice = cause.advice.map(|advice| redacted(advice, &stack.services));
            if cause.name.as_deref() == Some(UNKNOWN_HOST)
                && let Some(advice) = &mut advice
            {
                advice.push_str(" If it starts with the name under which you deploy the stack, give that with --name.");
            }
            record(baseline, service, sentence, cause.id, advice);
        }
    }
}

fn record(baseline: &mut Baseline, service: &Service, sentence: &str, id: MessageId, advice: Option<String>) {
    if let Some(first) = baseline.findings.iter_mut().find(|it| it.id == "misconfigured" && it.service == service.name)
    {
        first.message += &format!(". {sentence}");
        return;
    }
    let finding = Finding::new("misconfigured", service, format!("is misconfigured: {sentence}"));
    baseline.findings.push(if ABOUT_NETWORKS.contains(&id) {
        finding.with_hint("networks", "give both services a network on which that name resolves".into())
    } else {
        finding
            .with_hint("", advice.unwrap_or_else(|| "correct that setting; in a lab, `why` shows the evidence".into()))
    });
}

fn counts(baseline: &Baseline, service: &Service, cause: &Cause) -> bool {
    let Some(profile) = baseline.profiles.iter().find(|it| it.service.name == service.name) else { return false };
    if cause.is_guess || cause.is_indirect || ABOUT_DATA.iter().any(|family| cause.id.is_in(*family)) {
        return false;
    }
    // Requests have already shown what is wrong with its ports.
    if profile.checks.iter().any(|check| check.fails() || check.is_refused) {
        return false;
    }
    if cause.id.is_in(ABOUT_TRAEFIK) {
        return !service.is_traefik() && !routes_by_unknown_value(service) && !is_routing_judged(baseline, service);
    }
    // Another stack may have that name on the external network.
    if cause.id == id::cause_unknown_database && service.joins_external_network {
        return false;
    }
    cause.name.as_deref() == Some(UNKNOWN_HOST) || !is_placeholder(&cause.summary.to_string())
}

/// Whether requests have tested Traefik's route to a service, or the drill lacks what decides that route.
fn is_routing_judged(baseline: &Baseline, backend: &Service) -> bool {
    let proxies = baseline.profiles.iter().filter(|profile| profile.service.is_traefik());
    proxies.flat_map(|profile| &profile.checks).any(|check| {
        let is_unknown = matches!(check.verdict, Verdict::Untested(Reason::Configuration | Reason::UnknownValue));
        is_unknown || check.fails() || check.backends.contains(&backend.name)
    })
}
