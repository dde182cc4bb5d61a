//! Workloads, the metrics of a scheduling policy, and `swarmlab compare`.

mod answer;
mod command;
mod experiments;
mod full;
mod metrics;
mod traces;
mod workloads;

use swarmlab::internals::scenario::Scenario;

/// A one-minute scenario. `body` starts on line 4.
fn source(body: &str) -> String {
    format!("format = 1\nname = \"test\"\nduration = \"1m\"\n{body}")
}

fn parse(body: &str, trace: &str) -> Result<Scenario, String> {
    Scenario::parse_with("test.toml", &source(body), &[], &|_| Ok(trace.to_owned()))
        .map_err(|errors| errors.to_string())
}
