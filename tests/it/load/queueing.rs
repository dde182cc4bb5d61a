//! Known answers from queueing theory.

use super::{assert_near, load, mean_millis, run, serving, totals};
use crate::support::sample;
use swarmlab::Lab;

/// In an M/G/1 queue with processor sharing, the mean response time is S / (1 - ρ) for any distribution of S.
///
/// The standard error of the measured mean grows like 1 / (1 - ρ), and is largest for exponential S. The sample sizes
/// keep it between 1 % and 3 %.
fn assert_processor_sharing(cpu: &str, samples: &[(u32, u32)]) {
    for &(percent, requests) in sample(samples, 3) {
        let mut lab = serving(&format!("cpu={cpu} answers_after=0s"), "--limit-cpu 1");
        // With S = 1 s, the network's few milliseconds do not matter.
        let (rate, length) = (format!("{percent}/100s"), requests * 100 / percent);
        lab.set_timeout("720h").unwrap();
        let stats = load(&mut lab, &format!("m1 rate={rate} for={length}s arrivals=poisson timeout=10m"));
        assert_eq!(stats.failed, 0);
        assert_near(mean_millis(&stats), 1_000.0 / (1.0 - f64::from(percent) / 100.0), 5.0);
    }
}

#[test]
#[ignore = "slow"]
fn the_mean_response_time_matches_theory_for_constant_service_times() {
    assert_processor_sharing("1s", &[(30, 2_000), (60, 12_000), (80, 70_000)]);
}

#[test]
#[ignore = "slow"]
fn the_mean_response_time_matches_theory_for_exponential_service_times() {
    assert_processor_sharing("exponential(1s)", &[(30, 8_000), (60, 25_000), (80, 500_000)]);
}

/// Pollaczek-Khinchine for M/D/1: S + ρS / 2(1 - ρ).
#[test]
#[ignore = "slow"]
fn one_worker_serves_in_order_of_arrival() {
    let mut lab = serving("cpu=200ms concurrency=1 answers_after=0s", "");
    let stats = load(&mut lab, "m1 rate=5/2s for=30m arrivals=poisson timeout=1m");
    assert_near(mean_millis(&stats), 300.0, 5.0);
}

/// The successful requests per second, under more load than the service can take.
fn throughput(mut lab: Lab, rate: u32) -> f64 {
    lab.spawn(&format!("load m1 rate={rate}/s for=1m timeout=1m")).unwrap();
    run(&mut lab, "wait 2s");
    let before = totals(&lab).total;
    run(&mut lab, "wait 10s");
    assert_eq!(totals(&lab).failed, 0);
    (totals(&lab).total - before) as f64 / 10.0
}

#[test]
#[ignore = "slow"]
fn throughput_saturates_at_the_cores_divided_by_the_service_time() {
    for (flags, expected) in [
        ("", 80.0),
        ("--limit-cpu 2", 40.0),
        ("--limit-cpu 1", 20.0),
        ("--limit-cpu 0.5", 10.0),
        ("--reserve-cpu 0.5", 80.0),
        ("--limit-cpu 1 --replicas 3", 60.0),
        ("--limit-cpu 2 --replicas 3", 80.0),
    ] {
        assert_near(throughput(serving("cpu=50ms concurrency=4 answers_after=0s", flags), 100), expected, 3.0);
    }
}

#[test]
fn a_request_uses_at_most_one_core_and_keeps_its_worker_while_it_waits() {
    assert_near(throughput(serving("cpu=50ms concurrency=1 answers_after=0s", ""), 50), 20.0, 2.0);
    assert_near(throughput(serving("concurrency=2 answers_after=100ms", ""), 50), 20.0, 3.0);
    let mut lab = Lab::new(1, 0);
    run(
        &mut lab,
        "image app concurrency=2 answers_after=0s calls=http://db/\nimage slow answers_after=100ms
         docker network create -d overlay net
         docker service create -q --name db --network net slow
         docker service create -q --name web --network net -p 80:80 app",
    );
    assert_near(throughput(lab, 30), 20.0, 3.0);
}

#[test]
#[ignore = "slow"]
fn a_neighbour_takes_its_fair_share_unless_it_is_limited() {
    for (flags, cores) in [("", 2.0), ("--cpus 0.5", 3.5), ("--cpu-quota 100000", 3.0), ("--cpu-shares 3072", 1.0)] {
        let mut lab = serving("cpu=50ms concurrency=8 answers_after=0s", "");
        run(&mut lab, &format!("image hog cpu_idle=8\ndocker run -d {flags} hog"));
        assert_near(throughput(lab, 100), cores * 20.0, 4.0);
    }
}

#[test]
fn background_use_counts_against_the_limit() {
    let lab = serving("cpu=50ms cpu_idle=0.25 concurrency=1 answers_after=0s", "--limit-cpu 1");
    assert_near(throughput(lab, 50), 15.0, 2.0);
}

#[test]
fn the_keys_apply_to_later_containers_only() {
    let mut lab = serving("answers_after=1ms", "");
    run(&mut lab, "image app cpu=100ms");
    assert!(mean_millis(&load(&mut lab.clone(), "m1 rate=5/s for=1s")) < 10.0);
    run(&mut lab, "docker service update -q --force web");
    assert_near(mean_millis(&load(&mut lab, "m1 rate=5/s for=1s")), 103.0, 3.0);
}
