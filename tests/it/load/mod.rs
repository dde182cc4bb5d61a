//! CPU contention, queueing and the traffic of `load`.

mod background;
mod failures;
mod observing;
mod queueing;
mod traces;
mod traffic;

use swarmlab::Lab;
use swarmlab::internals::swarm::world::load::RequestStats;

/// One manager with four cores, and a service `web` on port 80 whose image listens at once and has these keys.
fn serving(keys: &str, flags: &str) -> Lab {
    let mut lab = Lab::new(1, 0);
    run(
        &mut lab,
        &format!(
            "image app listens_after=0s {keys}\ndocker service create -q --name web -p 80:80 {flags} app\nwait 2s"
        ),
    );
    lab
}

fn run(lab: &mut Lab, lines: &str) -> String {
    lab.run(lines).unwrap_or_else(|error| panic!("{error}"))
}

/// Runs a load, whether or not its requests succeed, and returns the totals of all loads so far.
fn load(lab: &mut Lab, arguments: &str) -> RequestStats {
    run(lab, &format!("load {arguments}\ntrue"));
    totals(lab)
}

fn totals(lab: &Lab) -> RequestStats {
    lab.session().world().requests().clone()
}

fn mean_millis(stats: &RequestStats) -> f64 {
    stats.mean_latency().expect("a request has succeeded").as_nanos() as f64 / 1e6
}

#[track_caller]
fn assert_near(actual: f64, expected: f64, percent: f64) {
    assert!(
        (actual - expected).abs() <= expected * percent / 100.0,
        "{actual} is not within {percent} % of {expected}"
    );
}
