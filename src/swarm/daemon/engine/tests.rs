//! Tests of one engine in isolation: agent actions and manual operations, and the resulting outcomes and timings.

mod bench;
mod property;

use super::*;
use crate::swarm::agent::Outcome;
use crate::swarm::api::{ContainerSpec, HealthConfig, ResourceRequirements, Resources, TaskSpec};
use crate::swarm::daemon::image::{Hosts, ImageBehaviour, ImageExit};
use crate::swarm::daemon::registry::{Outage, RegistryChange};
use bench::Bench;

fn default_image() -> ImageBehaviour {
    ImageBehaviour { pull: Duration::from_secs(2), start: Duration::from_millis(100), ..ImageBehaviour::default() }
}

fn ignores_sigterm() -> ImageBehaviour {
    ImageBehaviour { stop: None, ..default_image() }
}

fn task_spec(container_spec: ContainerSpec) -> TaskSpec {
    TaskSpec { container_spec, ..TaskSpec::default() }
}

fn args(words: &[&str]) -> TaskSpec {
    let args = words.iter().map(|word| (*word).to_owned()).collect();
    task_spec(ContainerSpec { args, ..ContainerSpec::default() })
}

fn with_health_check(command: &str) -> TaskSpec {
    task_spec(ContainerSpec {
        healthcheck: Some(HealthConfig {
            test: vec!["CMD-SHELL".into(), command.into()],
            interval: 1_000_000_000,
            timeout: 1_000_000_000,
            retries: 2,
            ..HealthConfig::default()
        }),
        stop_grace_period: Some(1_000_000_000),
        ..ContainerSpec::default()
    })
}

fn exited(code: i32) -> Outcome {
    Outcome::Exited { code, is_unhealthy: false }
}

#[test]
fn container_is_pulled_created_started_and_stopped() {
    let mut bench = Bench::new(default_image());
    bench.prepare(TaskSpec::default());
    let (at, outcome) = bench.next_outcome();
    assert!(matches!(outcome, Outcome::Prepared(_)));
    assert!((2060..=2120).contains(&at), "pull and creation took {at} ms");
    assert_eq!(bench.start().1, Outcome::Started);
    bench.wait();
    let (took, outcome) = bench.stop();
    assert_eq!((took, outcome), (200, Outcome::Stopped { code: 0 }));
    // A second task of the image needs no pull.
    bench.another_task();
    bench.prepare(TaskSpec::default());
    assert!((60..=120).contains(&bench.next_outcome().0));
}

#[test]
fn ignored_stop_signal_leads_to_sigkill() {
    let mut bench = Bench::running(ignores_sigterm(), TaskSpec::default());
    let (took, outcome) = bench.stop();
    assert_eq!((took, outcome), (10_150, Outcome::Stopped { code: 137 }));
    let spec = task_spec(ContainerSpec { stop_grace_period: Some(1_000_000_000), ..ContainerSpec::default() });
    assert_eq!(Bench::running(ignores_sigterm(), spec).stop().0, 1150);
}

#[test]
fn service_stop_signal_is_used() {
    let signal = |name: &str| task_spec(ContainerSpec { stop_signal: name.into(), ..ContainerSpec::default() });
    assert_eq!(Bench::running(default_image(), signal("SIGQUIT")).stop(), (200, Outcome::Stopped { code: 0 }));
    assert_eq!(Bench::running(default_image(), signal("SIGUSR1")).stop(), (10_150, Outcome::Stopped { code: 137 }));
    assert_eq!(Bench::running(default_image(), signal("KILL")).stop(), (0, Outcome::Stopped { code: 137 }));
    let coded = ImageBehaviour { stop_code: 143, ..default_image() };
    assert_eq!(Bench::running(coded, TaskSpec::default()).stop().1, Outcome::Stopped { code: 143 });
}

#[test]
fn exit_during_grace_period_keeps_its_code() {
    let mut bench = Bench::running(ignores_sigterm(), args(&["sh", "-c", "sleep 3; exit 4"]));
    assert_eq!(bench.stop(), (3000, Outcome::Stopped { code: 4 }));
}

#[test]
fn container_exits_on_its_own() {
    let mut bench = Bench::running(
        ImageBehaviour { exit: Some(ImageExit { after: Duration::from_secs(7), code: 3 }), ..default_image() },
        TaskSpec::default(),
    );
    assert_eq!(bench.next_outcome(), (7000, exited(3)));
}

/// Recording docker-29/04.
#[test]
fn missing_program_fails_to_start() {
    let mut bench = Bench::new(ImageBehaviour { lacks: vec!["/no/such".into()], ..default_image() });
    bench.prepare(args(&["/no/such"]));
    bench.next_outcome();
    let expected = "starting container failed: failed to create task for container: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: exec: \"/no/such\": stat /no/such: no such file or directory";
    assert_eq!(bench.start().1, Outcome::StartFailed(expected.into()));
    assert_eq!(bench.container().state, ContainerState::Created);
}

#[test]
fn registry_errors_are_fatal_but_outages_are_temporary() {
    let prepare_outcome = |image: ImageBehaviour| {
        let mut bench = Bench::new(image);
        bench.prepare(TaskSpec::default());
        bench.next_outcome()
    };
    let (at, outcome) = prepare_outcome(ImageBehaviour { missing: true, ..default_image() });
    let text = "failed to resolve reference \"docker.io/library/app:1\": docker.io/library/app:1: not found";
    assert_eq!((at, outcome), (0, Outcome::Refused(text.into())));
    let (_, outcome) = prepare_outcome(ImageBehaviour { needs_login: true, ..default_image() });
    let text = "pull access denied for app, repository does not exist or may require 'docker login'";
    assert_eq!(outcome, Outcome::Refused(text.into()));
    let (_, outcome) =
        prepare_outcome(ImageBehaviour { reachable_from: Hosts::Named(vec!["other".into()]), ..default_image() });
    assert!(matches!(outcome, Outcome::Temporary(_)), "{outcome:?}");
}

/// As in Docker 29.7.2 (control-plane.md §2.1), a task pulls once and then repeats the cached error, even after the
/// registry recovers.
#[test]
fn pull_error_is_cached_per_task() {
    let mut bench = Bench::new(default_image());
    bench.registry(RegistryChange::Down(Outage::Offline));
    bench.prepare(TaskSpec::default());
    let (_, first) = bench.next_outcome();
    bench.registry(RegistryChange::Up);
    bench.prepare(TaskSpec::default());
    assert_eq!(bench.next_outcome().1, first);
    bench.another_task();
    bench.prepare(TaskSpec::default());
    assert!(matches!(bench.next_outcome().1, Outcome::Prepared(_)));
    // Once the image is present, the first task uses it too.
    bench.first_task();
    bench.prepare(TaskSpec::default());
    assert!(matches!(bench.next_outcome().1, Outcome::Prepared(_)));
}

#[test]
fn pull_in_progress_is_shared_and_fails_on_outage() {
    let mut bench = Bench::new(default_image());
    bench.prepare(TaskSpec::default());
    bench.advance(1000);
    bench.registry(RegistryChange::Down(Outage::Offline));
    bench.registry(RegistryChange::Up);
    let (at, outcome) = bench.next_outcome();
    assert!(matches!(&outcome, Outcome::Temporary(err) if err.starts_with("failed to copy: ")), "{outcome:?}");
    assert_eq!(at, 1000);
    let mut bench = Bench::new(default_image());
    bench.prepare(TaskSpec::default());
    bench.advance(1500);
    bench.another_task();
    bench.prepare(TaskSpec::default());
    for _ in 0..2 {
        let (at, outcome) = bench.next_outcome();
        assert!(matches!(outcome, Outcome::Prepared(_)) && at <= 620, "{outcome:?} after {at} ms");
    }
}

#[test]
fn local_image_needs_no_registry() {
    let mut bench =
        Bench::new(ImageBehaviour { preloaded: Hosts::Named(vec!["h1".into()]), missing: true, ..default_image() });
    bench.registry(RegistryChange::Down(Outage::Offline));
    bench.prepare(TaskSpec::default());
    assert!(matches!(bench.next_outcome().1, Outcome::Prepared(_)));
    // A tag is still checked at the registry, even a slow one.
    let mut bench = Bench::new(ImageBehaviour { preloaded: Hosts::All, ..default_image() });
    bench.registry(RegistryChange::Slow(Duration::from_secs(5)));
    bench.prepare(TaskSpec::default());
    assert!(bench.next_outcome().0 >= 5060);
}

/// Recording docker-29/04: the task stays `starting`, becomes unhealthy, and is killed after its grace period.
#[test]
fn an_unhealthy_container_is_stopped_and_its_task_never_ran() {
    let mut bench = Bench::new(ignores_sigterm());
    bench.prepare(with_health_check("false"));
    bench.next_outcome();
    let (at, outcome) = bench.start();
    assert_eq!(outcome, Outcome::Exited { code: 137, is_unhealthy: true });
    let uptime = bench.run_time_millis();
    assert_eq!(uptime, 1060 + 1060 + 1150, "two probes, then the grace period");
    assert!(at >= uptime);
}

/// [quirk] If an unhealthy container exits with 0 on its stop signal, the agent treats the start as successful and the
/// task as complete.
#[test]
fn unhealthy_container_that_exits_zero_completes() {
    let mut bench = Bench::new(ImageBehaviour { healthy_after: Duration::from_secs(5), ..default_image() });
    bench.prepare(with_health_check("curl -f http://localhost/"));
    bench.next_outcome();
    assert_eq!(bench.start().1, Outcome::Started);
    assert_eq!(bench.run_time_millis(), 1060 + 1060 + 200);
    bench.wait();
    assert_eq!(bench.next_outcome(), (0, exited(0)));
}

#[test]
fn start_period_allows_slow_startup() {
    let mut spec = with_health_check("curl -f http://localhost/");
    let check = spec.container_spec.healthcheck.as_mut().expect("it has one");
    (check.start_period, check.start_interval) = (30_000_000_000, 500_000_000);
    let image = ImageBehaviour {
        healthy_after: Duration::from_secs(5),
        unhealthy_after: Some(Duration::from_secs(20)),
        stop_code: 143,
        ..default_image()
    };
    let mut bench = Bench::new(image);
    bench.prepare(spec);
    bench.next_outcome();
    let (_, outcome) = bench.start();
    assert_eq!(outcome, Outcome::Started);
    assert!((5000..=5700).contains(&bench.uptime_millis()), "healthy after {} ms", bench.uptime_millis());
    bench.wait();
    let (_, outcome) = bench.next_outcome();
    assert_eq!(outcome, Outcome::Exited { code: 143, is_unhealthy: true });
    assert!((21_000..=23_500).contains(&bench.run_time_millis()), "ended after {} ms", bench.run_time_millis());
}

#[test]
fn unmanaged_unhealthy_container_keeps_running() {
    let mut bench = Bench::running(default_image(), with_health_check("true"));
    bench.cancel();
    bench.make_unhealthy();
    bench.advance(60_000);
    assert!(bench.container().runs());
    assert_eq!(
        bench.container().health_now(bench.now()).map(|health| health.status()),
        Some(crate::swarm::daemon::health::HealthStatus::Unhealthy)
    );
}

/// A healthy container needs one timer for the first success, and none for later probes.
#[test]
fn healthy_container_needs_one_timer() {
    let mut bench = Bench::running(default_image(), with_health_check("true"));
    bench.advance(24 * 3600 * 1000);
    assert_eq!(bench.health_timers(), 1);
    let health = bench.container().health_now(bench.now()).expect("it is checked");
    assert_eq!(health.log().count(), 5);
    let last = health.log().last().expect("probes were run").end;
    assert!(bench.now() - last < Duration::from_millis(1061), "the last probe was a moment ago");
}

#[test]
fn exceeding_the_memory_limit_triggers_oom_kill() {
    let limited = TaskSpec {
        resources: Some(ResourceRequirements {
            limits: Some(Resources { memory_bytes: 64 << 20, ..Resources::default() }),
            ..ResourceRequirements::default()
        }),
        ..TaskSpec::default()
    };
    let image = ImageBehaviour { memory: 32 << 20, memory_growth: 4 << 20, ..default_image() };
    let mut bench = Bench::running(image.clone(), limited.clone());
    assert_eq!(bench.next_outcome(), (8100, exited(137)));
    assert!(bench.container().oom_killed);
    // Without a limit, it can use all of the host's memory.
    let mut bench = Bench::running(image, TaskSpec::default());
    bench.advance(60_000);
    assert!(bench.container().runs());
    // A container that starts above its limit is killed almost immediately, and reported after its teardown.
    let mut bench = Bench::running(ImageBehaviour { memory: 65 << 20, ..default_image() }, limited);
    let (millis, outcome) = bench.next_outcome();
    assert!((120..=200).contains(&millis), "{millis}");
    assert_eq!(outcome, exited(137));
}

#[test]
fn engine_rejects_invalid_swappiness() {
    let mut bench = Bench::new(default_image());
    bench.prepare(TaskSpec {
        resources: Some(ResourceRequirements { memory_swappiness: Some(200), ..ResourceRequirements::default() }),
        ..TaskSpec::default()
    });
    let (_, outcome) = bench.next_outcome();
    assert_eq!(outcome, Outcome::Refused("Invalid value: 200, valid memory swappiness range is 0-100".into()));
}

/// Recording docker-29/12.
#[test]
fn manual_operations_on_a_task_container_match_recording() {
    let mut bench = Bench::running(ignores_sigterm(), TaskSpec::default());
    bench.freeze();
    bench.advance(2000);
    assert!(bench.no_outcome(), "a pause is not noticed");
    bench.unfreeze();
    bench.kill(9);
    assert_eq!(bench.next_outcome(), (0, exited(137)));
    let mut bench = Bench::running(ignores_sigterm(), TaskSpec::default());
    bench.restart(1000);
    assert_eq!(bench.next_outcome(), (1150, exited(137)));
    bench.advance(1000);
    assert!(bench.container().runs(), "the container goes on beside its task's successor");
    assert_eq!(bench.reply_count(), 1);
    let mut bench = Bench::running(ignores_sigterm(), TaskSpec::default());
    bench.rename("foo");
    bench.remove_task();
    bench.advance(60_000);
    assert!(bench.only_container().runs(), "it survives the service");
}

#[test]
fn pause_delays_the_exit() {
    let exit = Some(ImageExit { after: Duration::from_secs(7), code: 3 });
    let mut bench = Bench::running(ImageBehaviour { exit, ..default_image() }, TaskSpec::default());
    bench.freeze();
    bench.advance(10_000);
    bench.unfreeze();
    assert_eq!(bench.next_outcome(), (7000, exited(3)));
    // A stop unpauses the container first.
    let mut bench = Bench::running(default_image(), TaskSpec::default());
    bench.freeze();
    bench.advance(1000);
    assert_eq!(bench.stop(), (200, Outcome::Stopped { code: 0 }));
}

#[test]
fn daemon_death_cancels_pending_sigkill() {
    let mut bench = Bench::running(ignores_sigterm(), TaskSpec::default());
    bench.begin_stop();
    bench.advance(3000);
    bench.kill_daemon();
    bench.advance(60_000);
    assert!(bench.container().runs());
}
