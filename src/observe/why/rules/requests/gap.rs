//! Rules for a request that arrived while its service was between tasks.

use super::request::{diagnose, is_lost, is_target};
use crate::engine::Time;
use crate::i18n::{id, t};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::Finding;
use crate::observe::why::rules::services::replicas;
use crate::swarm::object::{Mode, Service};
use crate::swarm::world::RequestTrace;

/// The service at which a request failed, behind any proxies and callers.
pub(in crate::observe::why) fn failed_service<'a>(cx: &Context<'a>, trace: &RequestTrace) -> Option<&'a Service> {
    let table = cx.world.env.requests();
    let mut parts = trace.parts.iter().filter_map(|(_, number)| table.request_trace(Some(*number), cx.world.now()));
    let inner = parts.find(|part| is_lost(cx, part)).and_then(|part| failed_service(cx, &part));
    inner.or_else(|| cx.services().find(|service| is_target(cx, trace, service)))
}

/// Explains a request that may be old. If the present state has no cause, an update or a drain at its time may be one.
pub(in crate::observe::why) fn diagnose_past(cx: &Context<'_>, trace: &RequestTrace) -> Finding {
    let finding = diagnose(cx, trace);
    if !finding.is(id::cause_last_hop) {
        return finding;
    }
    let Some(service) = failed_service(cx, trace) else { return finding };
    let gap =
        stop_first(cx, service, trace.begun).or_else(|| replicas::drained_at_once(cx, service, Some(trace.begun)));
    gap.unwrap_or(finding)
}

pub(super) fn stop_first(cx: &Context<'_>, service: &Service, at: Time) -> Option<Finding> {
    let (status, Mode::Replicated { replicas }) = (service.update_status.as_ref()?, service.spec.mode) else {
        return None;
    };
    let rollout = cx.release(service)?.rollout_at(at);
    let stops_all = rollout.config.parallelism == 0 || rollout.config.parallelism >= u64::from(replicas);
    let is_during = status.started_at <= at && status.completed_at.is_none_or(|end| at <= end);
    if !is_during || !stops_all || rollout.starts_first() {
        return None;
    }
    let kind = rollout.kind();
    let finding = Finding::note(t!(cause_stop_first_gap, service = service.name(), kind))
        .advise(Advice::command(t!(next_start_first)));
    Some(Finding { is_past: true, ..finding }.run(cx.update(service, &format!("--{kind}-order start-first"))))
}
