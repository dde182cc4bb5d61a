//! Availability tests: conditions on requests and the external load balancer, driven by plans and by `Lab`.

mod chaos;
mod lab;
mod plans;

use crate::support::run_failures;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::{ExpectationOutcome, Scenario};
use swarmlab::{Lab, LabError};

/// A file with one manager and two workers, and `rest` from line 5.
fn file(rest: &str) -> String {
    format!("format = 1\nname = 'test'\nduration = '1m'\ncluster = {{ managers = 1, workers = 2 }}\n{rest}")
}

fn plan(rest: &str) -> Scenario {
    Scenario::parse("test.toml", &file(rest)).unwrap_or_else(|errors| panic!("{}", errors.render()))
}

#[test]
fn requests_are_counted_overall_and_per_step() {
    let plan = plan(
        r#"images.web.answers_after = "100ms"
step = [
    { at = "0s", run = "docker service create -d -p 80:80 web" },
    { at = "10s", name = "good", run = "load w1 rate=10/s for=1s", every = "2s", until = "54s" },
    { at = "20s", name = "bad", run = "load w1:81 rate=5/s for=4s" },
]
expect = [
    { at = "1m", check = 'requests.total == 250 && requests.failed == 20 && requests.success_rate == 0.92' },
    { at = "1m", check = 'requests.longest_outage == 4 && [requests].all(r, r.latency_p90 <= r.latency_p95)' },
    { at = "1m", check = 'load("good").total == 230 && load("good").failed == 0 && load("bad").success_rate == 0' },
    { at = "1m", check = 'requests.latency_p50 > 0.09 && requests.latency_p50 < 0.11 && requests.latency_p99 > 0.11' },
    { at = "1m", check = 'load("typo").failed == 0' },
    { at = "1m", check = 'load("bad").latency_max < 1' },
    { always = 'requests.failed < 6' },
]"#,
    );
    let run = plan.run(&RunOptions::default());
    let (passed, rest) = run.judgements.split_at(4);
    assert!(passed.iter().all(|outcome| *outcome == ExpectationOutcome::Held), "{:#?}", run_failures(&plan, &run));
    let [ExpectationOutcome::Unknown { .. }, ExpectationOutcome::Unknown { .. }, ExpectationOutcome::Failed { at, .. }] =
        rest
    else {
        panic!("{rest:?}")
    };
    assert_eq!(at.nanos() / 100_000_000, 210, "the sixth failure is seen at once");
}

#[test]
fn the_load_balancer_removes_a_dead_node_and_restores_it() -> Result<(), LabError> {
    let mut lab = Lab::new(1, 2);
    lab.run("docker service create -p 80:80 --constraint node.role==manager nginx; kill w1")?;
    lab.spawn("wait 15s; boot w1")?;
    let mut slow = lab.clone();

    // The third check times out after 6 s. Until then, every second request goes to w1.
    let summary = lab.run("load w1,w2 rate=10/s for=1m").unwrap_err().message;
    lab.check("requests.total == 600 && requests.failed == 30 && requests.longest_outage == 5.9")?;
    assert!(summary.contains("removed w1") && summary.contains("restored w1") && !summary.contains("removed w2"));

    // Checks also run between requests: w1 is out of rotation before its turn comes.
    slow.run("load w2,w1 rate=6/m for=20s")?;
    // With no healthy target, requests are still sent, and fail.
    slow.run("load w1,w2:81 rate=1/s for=10s").unwrap_err();
    slow.check("requests.total == 12 && requests.failed == 10")?;

    for line in ["open w1,w2", "load w2, rate=1/s for=1s", "load w2,w9 rate=1/s for=1s"] {
        assert!(lab.run(line).is_err(), "{line}");
    }
    Ok(())
}
