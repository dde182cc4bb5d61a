//! Why requests are slow. A check may be stricter than the verdict, for which these causes are harmless.

use super::{overload, request};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::Finding;
use crate::observe::why::rules::cluster::link;
use crate::swarm::object::Service;

/// A server that answers within this time is not what makes a request slow.
const USUAL_ANSWER: Duration = Duration::from_millis(10);

pub(in crate::observe::why) fn findings(cx: &Context<'_>) -> Vec<Finding> {
    let mut findings = Vec::from_iter(cx.poor_links().iter().map(|poor| link::finding(cx, poor)));
    findings.extend(cx.services().filter_map(|service| service_time(cx, service)));
    findings
}

/// What each request costs in a service that has one in progress or traced.
fn service_time(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    request::recent(cx).find(|trace| request::is_target(cx, trace, service))?;
    let running = cx.running(service);
    let (host, container) = *running.first()?;
    let profile = &container.contents.server.cpu;
    let name = service.name();
    let limit = container.limits().map(|limits| limits.nano_cpus).filter(|limit| *limit > 0);
    let mut causes = Vec::new();
    if let Some(time) = &profile.per_request {
        causes.push(t!(cause_request_cpu, service = name, time = &*time.text));
        causes.extend(limit.map(|limit| t!(cause_cpu_limited, limit = (limit as f64 / 1e9).to_string())));
    }
    causes.extend(profile.concurrency.map(|count| t!(cause_request_concurrency, service = name, count)));
    if container.behaviour.answers_after > USUAL_ANSWER {
        causes.push(t!(cause_request_delay, service = name, time = container.behaviour.answers_after));
    }
    if causes.is_empty() {
        return None;
    }
    let finding = Finding::note(Text::join(causes, " "));
    if profile.per_request.is_none() {
        return Some(finding.advise(Advice::question(t!(next_image_times))).run(cx.list_tasks(service)));
    }
    if let Some(busy) = running.iter().find_map(|(host, container)| overload::busy_neighbours(cx, host, container)) {
        return Some(finding.after(busy.cause).instead(busy.advice, busy.command));
    }
    let advice = if limit.is_some() {
        Advice::edit(t!(next_overload_limit), [service])
    } else {
        Advice::question(t!(next_cpu_use))
    };
    Some(finding.advise(advice).run(cx.docker_on(host, "docker stats --no-stream")))
}
