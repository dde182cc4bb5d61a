//! Ramps, Poisson arrivals, timeouts and retries, and invalid values.

use super::{assert_near, load, run, serving, totals};
use swarmlab::Lab;
use swarmlab::internals::scenario::Scenario;

/// The number of requests in each second of a load.
fn counts(lab: &mut Lab, arguments: &str, seconds: usize) -> Vec<f64> {
    lab.spawn(&format!("load m1 {arguments} for={seconds}s")).unwrap();
    let count = |_| {
        let before = totals(lab).total;
        run(lab, "wait 1s");
        (totals(lab).total - before) as f64
    };
    (0..seconds).map(count).collect()
}

#[test]
fn a_ramp_changes_the_rate_linearly() {
    let lab = serving("ok", "");
    for (rate, expected) in [("0..400/s", [50.0, 150.0, 250.0, 350.0]), ("900..100/s", [800.0, 600.0, 400.0, 200.0])] {
        for (count, expected) in counts(&mut lab.clone(), &format!("rate={rate}"), 4).into_iter().zip(expected) {
            assert_near(count, expected, 3.0);
        }
    }
}

#[test]
#[ignore = "slow"]
fn poisson_counts_have_a_variance_equal_to_their_mean() {
    let counts = counts(&mut serving("ok", ""), "rate=20/s arrivals=poisson", 400);
    let mean = counts.iter().sum::<f64>() / 400.0;
    assert_near(mean, 20.0, 4.0);
    assert_near(counts.iter().map(|count| (count - mean).powi(2)).sum::<f64>() / 399.0, 20.0, 25.0);
}

#[test]
fn a_retry_hides_a_failure_and_adds_to_the_latency() {
    let mut lab = serving("ok", "--replicas 2");
    run(&mut lab, "docker pause $(docker ps -q | head -1)");
    let plain = load(&mut lab.clone(), "m1 rate=1/s for=10s timeout=200ms");
    assert_eq!((plain.total, plain.failed, plain.retries), (10, 5, 0));
    let retried = load(&mut lab, "m1 rate=1/s for=10s timeout=200ms retries=1");
    assert_eq!((retried.total, retried.failed), (10, 0));
    assert!(retried.retries >= 9 && retried.latency(900).unwrap().as_millis() >= 200, "{retried:?}");
}

#[test]
fn backoff_spreads_the_retries() {
    let mut lab = Lab::new(1, 0);
    let start = lab.now();
    let stats = load(&mut lab, "m1 rate=100/s for=1s retries=3 backoff=1s");
    assert_eq!((stats.total, stats.failed, stats.retries), (100, 100, 300));
    // The waits are at most 1 s, 2 s and 4 s.
    assert!((5..8).contains(&lab.now().since(start).as_secs()), "{}", lab.now().since(start));
}

#[test]
fn retries_keep_a_server_overloaded_after_a_spike() {
    let failures_at_the_end = |retries: u32| {
        let mut lab = serving("cpu=100ms concurrency=1", "");
        lab.spawn(&format!("load m1 rate=6/s for=2m timeout=1s retries={retries}")).unwrap();
        run(&mut lab, "wait 5s\nload m1 rate=20/s for=3s\nwait 40s");
        let before = totals(&lab).failed;
        run(&mut lab, "wait 10s");
        totals(&lab).failed - before
    };
    assert_eq!((failures_at_the_end(0), failures_at_the_end(2)), (0, 60));
}

#[test]
fn invalid_values_are_reported_before_the_run() {
    let step = |line: &str| format!("[[step]]\nat = '0s'\nrun = '{line}'");
    let loads = "rate=0..0/s rate=5../s rate=-1..5/s arrivals=often timeout=0s timeout=1h retries=11 backoff=-1s";
    let loads = loads.split(' ').map(|option| step(&format!("load m1 rate=1/s for=1s {option}")));
    let keys = "cpu=10 cpu='-1s' cpu='2h' cpu='normal(1s)' cpu='uniform(2s,1s)' cpu_idle=-1 cpu_idle=nan cpu_idle=true \
                concurrency=0 concurrency=1.5 concurrency=10001 backlog=-1";
    let tables = keys.split_whitespace().map(|key| format!("[images.app]\n\n{key}"));
    let commands = keys.split_whitespace().map(|key| step(&format!("image app {}", key.replace('\'', ""))));
    for part in loads.chain(tables).chain(commands) {
        let text = format!("duration = '1m'\ncluster.managers = 1\n{part}\n");
        let error = Scenario::parse("bad.toml", &text).map(drop).expect_err(&part).to_string();
        assert!(error.contains("bad.toml:5:"), "{part}: {error}");
    }
    let error = Lab::new(1, 0).run("load m1 rate=0..4000000000/s for=1h arrivals=poisson").unwrap_err();
    assert_eq!(error.status, Some(1));
}
