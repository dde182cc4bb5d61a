//! Estimates how long an experiment must run, so that the slowest service has time to recover.

use super::baseline::{Baseline, Profile};
use super::clients::addresses;
use super::experiment::Kind;
use super::stack::{Service, Stack};
use crate::engine::Duration;
use crate::session::REBOOT_OUTAGE;
use crate::swarm::api::UpdateConfig;

/// Enough for an election, followed by the new leader's longer heartbeat timeout.
const DETECTION: Duration = Duration::from_secs(75);
pub(super) const QUORUM_OUTAGE: Duration = Duration::from_secs(60);
/// How long Swarm waits for an old task to stop before it starts the new one anyway (swarmkit's `TaskTimeout`).
const OLD_TASK_TIMEOUT: Duration = Duration::from_secs(60);
const MARGIN: Duration = Duration::from_secs(20);
pub(super) const MAX_WINDOW: Duration = Duration::from_hours(6);

pub(super) fn whole_seconds(duration: Duration) -> Duration {
    Duration::from_secs(duration.as_secs())
}

/// An upper estimate of the time to replace one task.
fn replacement_time(profile: &Profile) -> Duration {
    let grace = profile.service.spec.task_template.container_spec.stop_grace_period;
    profile.time_to_answer() + grace.map_or(Duration::from_secs(10), Duration::from_nanos)
}

fn restart_time(profile: &Profile) -> Duration {
    let delay = profile.service.restart_policy().delay;
    replacement_time(profile) + delay.map_or(Duration::from_secs(5), Duration::from_nanos)
}

fn rollout_time(profile: &Profile, config: Option<&UpdateConfig>) -> Duration {
    let (parallelism, delay, monitor) = config.map_or((1, 0, 0), |it| (it.parallelism, it.delay, it.monitor));
    let batches = if parallelism == 0 { 1 } else { (profile.tasks as u64).div_ceil(parallelism) };
    // Swarm monitors the last task for at least the update delay.
    (replacement_time(profile) + Duration::from_nanos(delay)) * batches as i64
        + Duration::from_nanos(monitor.max(delay))
}

/// The services in the order of the `update` experiment: proxies, applications, and what those call.
///
/// nginx does not start while a backend has no task, and a proxy that restarts last would forget stale addresses. A
/// database's downtime would hide the requests that its callers fail by themselves.
pub(super) fn update_stages(baseline: &Baseline) -> Vec<Vec<&Profile>> {
    let all = baseline.profiles.iter();
    let (others, proxies): (Vec<_>, Vec<_>) = all.clone().partition(|it| it.service.backends.is_empty());
    let (called, callers): (Vec<_>, Vec<_>) =
        others.into_iter().partition(|it| all.clone().any(|caller| caller.service.needs.contains(&it.service.name)));
    [proxies, callers, called].into_iter().filter(|stage| !stage.is_empty()).collect()
}

/// An upper estimate of the time that one of those stages takes.
pub(super) fn stage_time(stage: &[&Profile]) -> Duration {
    let longest = stage.iter().map(|profile| rollout_time(profile, profile.service.update_config())).max();
    whole_seconds(longest.unwrap_or(Duration::ZERO)).min(MAX_WINDOW / 3)
}

/// The time that the slowest service gets to recover.
pub(super) fn window(baseline: &Baseline, kind: Kind) -> Duration {
    let needed = |profile: &Profile| {
        let update = rollout_time(profile, profile.service.update_config());
        match kind {
            Kind::Deploy | Kind::Drain => restart_time(profile),
            Kind::NodeLoss | Kind::LeaderLoss => DETECTION + restart_time(profile),
            Kind::EngineRestart | Kind::HostReboot => REBOOT_OUTAGE + DETECTION + restart_time(profile),
            Kind::QuorumLoss | Kind::ClusterReboot => QUORUM_OUTAGE + DETECTION + restart_time(profile),
            Kind::Update => update,
            Kind::BrokenUpdate | Kind::Change => {
                let rollback = rollout_time(profile, profile.service.spec.rollback_config.as_ref());
                let blocked = if profile.service.has_host_port() { OLD_TASK_TIMEOUT } else { Duration::ZERO };
                update + rollback + restart_time(profile) + blocked
            }
        }
    };
    let stages = if kind == Kind::Update { update_stages(baseline) } else { Vec::new() };
    let delay = stages.iter().rev().skip(1).fold(Duration::ZERO, |sum, stage| sum + stage_time(stage));
    whole_seconds(delay + baseline.profiles.iter().map(needed).max().unwrap_or(Duration::ZERO) + MARGIN).min(MAX_WINDOW)
}

pub(super) fn reaction_time(stack: &Stack) -> Duration {
    let time = |service: &Service| {
        let check = service.health_check()?;
        let is_other = |name: &str| stack.services.iter().any(|it| it.name != service.name && it.is_called(name));
        let probes = check.retries.min(1_000) as i64 + 1;
        addresses(&check.test.join(" "))
            .any(|(name, _)| is_other(name))
            .then(|| (check.interval.min(MAX_WINDOW) + check.timeout.min(MAX_WINDOW)) * probes)
    };
    stack.services.iter().filter_map(time).max().unwrap_or(Duration::ZERO)
}
