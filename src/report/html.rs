//! The HTML report of `run`, `sweep` and `merge`: one page with inline SVG and no scripts.

mod assessment;
mod chart;
mod sequence;
mod timeline;

use super::story::{self, Tone, Verbosity};
use super::summary::{CheckResult, Summary, label};
use super::sweep::{FAULT_COLUMNS, MEASURE_COLUMNS, MOMENT_COLUMNS, number};
use super::synopsis::Synopsis;
use super::text::{hanging_indent, rounded};
use crate::engine::{Duration, Time};
use crate::i18n::Locale;
use crate::markup::{self, junit::Status};
use crate::observe::Root;
use crate::scenario::Scenario;
use crate::scenario::run::Run;
use crate::scenario::sweep::{Ending, Trial};
use serde_json::{Value, json};

/// Entries of the event log that are shown.
const LOG_ENTRIES: usize = 300;

/// Renders the report. One seed of each scenario is run again for its timeline, if the scenario is among `plans`.
pub fn html(summaries: &[Summary], plans: &[Scenario]) -> String {
    let overview = summaries.iter().enumerate().map(|(index, summary)| {
        json!([verdict(summary.status()), {"href": format!("#s{index}"), "text": summary.name()}, summary.totals()])
    });
    let sections = summaries.iter().map(|summary| {
        section(summary, plans.iter().find(|plan| plan.name == summary.name() && summary.describes(plan)))
    });
    let context = json!({
        "overview": table(&["result", "scenario", "runs"], overview.collect()),
        "scenarios": sections.collect::<Value>(),
    });
    let templates = [("body", include_str!("html/report.html")), ("chart", include_str!("html/chart.html"))];
    markup::page_of("swarmlab test report", Locale::ENGLISH, &templates, &context)
}

fn verdict(status: Status) -> Value {
    let class = match status {
        Status::Passed => "good",
        Status::Failure => "bad",
        Status::Error => "warn",
        Status::Skipped => "muted",
    };
    json!({"class": class, "text": label(status)})
}

pub(super) fn check_verdict(check: &CheckResult) -> Value {
    match check.status {
        Status::Skipped if check.is_warning => json!({"class": "warn", "text": check.label()}),
        status => verdict(status),
    }
}

pub(super) fn problem(check: &CheckResult) -> Value {
    json!({"name": check.name, "class": check_verdict(check)["class"], "message": check.message, "details": check.details})
}

fn table(head: &[&str], rows: Vec<Value>) -> Value {
    markup::table(head.iter().map(|cell| (*cell).to_owned()).collect(), rows)
}

fn section(summary: &Summary, plan: Option<&Scenario>) -> Value {
    let checks = summary.checks();
    let problems = checks.iter().filter(|check| check.is_problem()).map(problem);
    let measures = summary.measure_rows().into_iter();
    let measures = match summary.is_sweep {
        true => table(&MEASURE_COLUMNS, measures.map(Value::from).collect()),
        false => table(&["measure", "value"], measures.map(|row| json!([row.first(), row.last()])).collect()),
    };
    let mut candidates =
        summary.main_failure().into_iter().chain(summary.ending_in(Ending::Unknown)).chain(&summary.trials);
    let example = candidates.find(|trial| trial.ending != Ending::Panicked);
    json!({
        "name": summary.name(), "about": summary.subject.about, "file": summary.subject.file,
        "set": summary.subject.set, "scope": summary.scope(), "verdict": verdict(summary.status()),
        "totals": summary.is_sweep.then(|| summary.totals()),
        "checks": summary.checks_html(),
        "missing_evidence": summary.missing_evidence(),
        "problems": problems.collect::<Value>(),
        "check_notes": summary.notes(),
        "assumptions": summary.assumptions(),
        "shrunk": summary.shrunk,
        "measures": measures,
        "histograms": histograms(summary),
        "faults": table(&FAULT_COLUMNS, summary.fault_rows().into_iter().map(Value::from).collect()),
        "unfired": summary.unfired_kinds(),
        "moments": table(&MOMENT_COLUMNS, summary.moment_rows().into_iter().map(Value::from).collect()),
        "unavailable": plan.is_none(),
        "run": plan.zip(example).map(|(plan, trial)| replay(summary, plan, trial)),
    })
}

fn histograms(summary: &Summary) -> Value {
    let durations = summary.subject.measures.iter().enumerate().filter_map(|(index, name)| {
        let took = summary.trials.iter().filter_map(|trial| trial.measured.get(index)?.took());
        let nanos: Vec<f64> = took.map(|took| took.as_nanos() as f64).collect();
        chart::histogram(name, &nanos, &|nanos| rounded(Duration::from_nanos(nanos as i64)))
    });
    let numbers = summary.subject.values.iter().enumerate();
    durations
        .chain(numbers.filter_map(|(index, name)| chart::histogram(name, &summary.values(index), &number)))
        .collect()
}

fn replay(summary: &Summary, plan: &Scenario, trial: &Trial) -> Value {
    let failure = trial.main_failure().and_then(|finding| finding.inspect_at);
    // Raft's messages help only with a broken invariant or a condition on Raft.
    let concerns_raft = trial.main_failure().is_some_and(|finding| match plan.expectations.get(finding.check) {
        Some(expectation) => expectation.condition.roots().contains(&Root::Raft),
        None => trial.ending == Ending::Broken,
    });
    let (outcome, timeline, assessments) = timeline::record(plan, trial.seed, failure);
    let replay = json!({
        "seed": trial.seed,
        "failure": failure.map(|at| at.to_string()),
        "concerns_raft": concerns_raft,
        "synopsis": Synopsis::of(&outcome, trial, Verbosity::Folded).map(|synopsis| synopsis.to_html()),
        "timeline": timeline,
        "assessments": assessments,
        "sequence": sequence::diagram(plan, &outcome, failure),
        "log": event_log(summary, &outcome, failure),
    });
    // A merged or resumed sweep has not run this seed before, and does not know the credentials that only it uses.
    let masked = plan.confidential_in(&outcome.session).mask_output(&replay.to_string()).parse();
    masked.expect("masking keeps JSON valid")
}

/// The entries that lead up to the failure, or the first ones.
fn event_log(summary: &Summary, run: &Run, failure: Option<Time>) -> Value {
    let (mut entries, tones) = story::event_log(run, Verbosity::Folded);
    summary.adapt_log(run.seed, &mut entries);
    let before = failure.map_or(0, |at| entries.partition_point(|entry| entry.at <= at));
    let end = (before + LOG_ENTRIES / 10).max(LOG_ENTRIES).min(entries.len());
    let shown = end.saturating_sub(LOG_ENTRIES)..end;
    let lines = entries[shown.clone()].iter().zip(&tones[shown.clone()]).map(|(entry, tone)| {
        let cause = entry.cause.as_ref().map(|cause| format!(" ({cause})")).unwrap_or_default();
        let text = hanging_indent(&format!("{:>10}  ", entry.at.to_string()), &format!("{}{cause}", entry.text));
        // The backticks of a command are shell syntax.
        json!({"text": text, "is_command": *tone == Tone::Command})
    });
    json!({"lines": lines.collect::<Value>(), "shown": shown.len(), "total": entries.len()})
}
