//! Health check, OOM score and swap flags of `service create` and `service update`. cli.md §7.1, §8.

use crate::docker::flags::ParsedFlags;
use crate::swarm::api::{ContainerSpec, HealthConfig, ResourceRequirements};

const HEALTH_FLAGS: [&str; 5] =
    ["health-cmd", "health-interval", "health-timeout", "health-retries", "health-start-period"];

/// Applies the health check flags and `--oom-score-adj`.
pub fn set_container(flags: &ParsedFlags, container: &mut ContainerSpec) {
    set(flags, flags.duration("health-start-interval"), container);
}

/// Like [`set_container`], but ignores `--health-start-interval`, as Docker's `service update` does.
pub fn update_container(flags: &ParsedFlags, container: &mut ContainerSpec) {
    set(flags, None, container);
}

fn set(flags: &ParsedFlags, start_interval: Option<i64>, container: &mut ContainerSpec) {
    if let Some(score) = flags.signed("oom-score-adj") {
        container.oom_score_adj = score;
    }
    if flags.is_set("no-healthcheck") {
        container.healthcheck = Some(HealthConfig { test: vec!["NONE".into()], ..HealthConfig::default() });
        return;
    }
    if !flags.any_changed(&HEALTH_FLAGS) && start_interval.is_none() {
        return;
    }
    let check = container.healthcheck.get_or_insert_default();
    if check.test.first().is_some_and(|first| first == "NONE") {
        check.test.clear();
    }
    if let Some(command) = flags.text("health-cmd") {
        check.test = if command.is_empty() { Vec::new() } else { vec!["CMD-SHELL".into(), command.into()] };
    }
    let set = |field: &mut i64, value: Option<i64>| *field = value.unwrap_or(*field);
    set(&mut check.interval, flags.duration("health-interval"));
    set(&mut check.timeout, flags.duration("health-timeout"));
    set(&mut check.start_period, flags.duration("health-start-period"));
    set(&mut check.start_interval, start_interval);
    set(&mut check.retries, flags.signed("health-retries"));
}

/// Applies `--memory-swap` and `--memory-swappiness`.
pub fn set_swap(flags: &ParsedFlags, resources: &mut ResourceRequirements) {
    if flags.changed("memory-swap") {
        resources.swap_bytes = flags.swap("memory-swap");
    }
    if flags.changed("memory-swappiness") {
        resources.memory_swappiness = flags.signed("memory-swappiness");
    }
}
