//! Compares a drill's results with `curl` on stacks with two sites, a bind-mounted configuration or a database.

use super::super::stacks::{OTHER_SITE, SITE, Stack};
use super::{Case, INTERVAL, Period, TOLERANCE, Tally, check_seeds, pick_experiment, prepare, total_outages, truth};
use crate::drill::ids;
use crate::support::full_run;
use serde_json::Value;
use std::collections::BTreeSet;
use swarmlab::internals::drill::{Drill, Experiment, Report};
use swarmlab::internals::engine::{Duration, Seed, Time};

fn report(drill: &Drill, experiment: &Experiment, seed: u64, max_failed_requests: Option<u64>) -> Value {
    let mut report = Report::new(drill);
    report.max_failed_requests = max_failed_requests;
    report.add(experiment, &experiment.run(seed), "");
    report.to_json()
}

/// The findings of an update under a limit, with the second site by its first name.
fn verdict(drill: &Drill, seed: u64) -> BTreeSet<String> {
    let experiment = drill.experiments.iter().find(|it| it.fixed_seed().is_some() || it.name == "update").unwrap();
    let found = ids(&report(drill, experiment, seed, Some(0)));
    found.iter().map(|id| id.replace("wiki", "admin")).collect()
}

/// Infinite if it lasts until `end`.
fn seconds_down(failures: &[Period], end: Time) -> f64 {
    let outages = total_outages(failures);
    if outages.last().is_some_and(|(_, to)| *to == end) {
        return f64::INFINITY;
    }
    outages.iter().map(|(from, to)| (*to - *from).as_millis() as f64 / 1e3).sum()
}

fn stated_seconds(outcome: &Value) -> f64 {
    if outcome["effect"] == "stays-down" { f64::INFINITY } else { outcome["seconds"].as_f64().unwrap_or(0.0) }
}

/// `sites` has the outage of each site, with the services behind it.
fn check_table(outcomes: &[&Value], sites: &[(f64, &[&str])], tally: &mut Tally) {
    let tolerance = TOLERANCE.as_millis() as f64 / 1e3;
    let is_about = |outcome: &Value, behind: &[&str]| outcome["cause"].as_str().is_none_or(|it| behind.contains(&it));
    let detail = format!("{}, but {sites:?}", serde_json::json!(outcomes));
    for (actual, behind) in sites {
        let stated: f64 = outcomes.iter().filter(|it| is_about(it, behind)).map(|it| stated_seconds(it)).sum();
        tally.add("no outage is hidden", stated + tolerance >= *actual, detail.clone());
    }
    for outcome in outcomes {
        let mut own = sites.iter().filter(|(_, behind)| is_about(outcome, behind));
        tally.add("no outage is invented", own.any(|it| it.0 + tolerance >= stated_seconds(outcome)), detail.clone());
    }
}

fn check(seed: u64, tally: &mut Tally) -> String {
    let random = &mut Seed(seed).stream("layouts", &0u8);
    let mut stack = Stack::draw(random);
    stack.extend(random);
    let stack = &stack;
    let drill = prepare(stack, 1);
    let experiment = pick_experiment(&drill, random);
    let description = format!("== seed {seed}, {}\n{}{}", experiment.name, stack.yaml, stack.site);
    let mut sites = vec![(SITE, &["app", "db"][..])];
    if stack.yaml.contains("admin") {
        sites.push((OTHER_SITE, &["admin"]));
        let [yaml, site] = [&stack.yaml, &stack.site].map(|text| text.replace("admin", "wiki"));
        let [first, renamed] = [&drill, &prepare(&Stack { yaml, site, ..*stack }, 1)].map(|drill| verdict(drill, seed));
        tally.add("renaming", first == renamed, format!("{first:?}, but {renamed:?}"));
    }
    let scenario = drill.files()[&format!("{}.toml", experiment.name)].parse().unwrap();
    let case = Case { seed, stack, experiment, scenario };
    let report = report(&drill, experiment, seed, None);
    let settled = if experiment.fixed_seed().is_some() { Duration::from_minutes(1) } else { experiment.start };
    let session = case.run(&[], settled);
    let (_, some_fail) = truth(&session, Duration::from_secs(30));
    tally.add("deployment", report["results"]["deploy"].is_array() == some_fail, report["findings"].to_string());
    if some_fail || experiment.fixed_seed().is_some() {
        return description;
    }
    let (kind, row) = report["services"][stack.front].as_object().unwrap().iter().next().unwrap();
    let count = row["requests"].as_u64().unwrap() / sites.len() as u64 + 100;
    let end = Time::ZERO + settled + INTERVAL * count as i64;
    let mut outages = Vec::new();
    for (site, behind) in sites {
        outages.push((seconds_down(&case.failures(session.clone(), site, count, &[], tally), end), behind));
    }
    let all = report["results"][kind].as_array().unwrap();
    check_table(&Vec::from_iter(all.iter().filter(|it| it["service"] == stack.front)), &outages, tally);
    if experiment.name == "broken-update-db" {
        let names_database = all.iter().all(|it| it["service"] == "db" || it["cause"] == "db");
        tally.add("blame", names_database, report["results"].to_string());
    }
    description
}

#[test]
#[ignore = "slow"]
fn the_table_agrees_with_plain_requests() {
    check_seeds(if full_run() { "1..60" } else { "1..8" }, check);
}
