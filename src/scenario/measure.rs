//! Parses and validates `[[measure]]` tables: named durations from a time or condition to another condition or a
//! matching run of a step.
//!
//! `gauge` does the timing. A measure affects the result only through a threshold.

use super::expect::{condition, rules, step_of, time_within_run};
use super::problem::Problem;
use super::read::{File, Range, Table};
use super::{Expectation, MAX_MEASURES, OutputRule, Step, StepRef, ValueMeasure, When, value};
use crate::engine::Duration;
use crate::predicate::Condition;

/// A named duration to measure.
#[derive(Clone, Debug, PartialEq)]
pub struct Measure {
    /// The name shown in reports.
    pub name: String,
    /// The earliest start time.
    pub from: Duration,
    /// The start condition; without one, the measure starts at `from`.
    pub from_when: Option<Condition>,
    /// What ends the measure.
    pub until: EndCondition,
    /// The timeout, counted from the start; without one, the measure lasts until the run ends.
    pub within: Option<Duration>,
}

/// What ends a measure.
#[derive(Clone, Debug, PartialEq)]
pub enum EndCondition {
    /// The first time at which this condition holds.
    Holds(Condition),
    /// The first run of a step that matches this rule.
    Ran(RunRule),
    /// The time at which the `eventually` expectation with this index first holds.
    Expectation(usize),
}

/// Selects a run of a step, and the interval to measure.
#[derive(Clone, Debug, PartialEq)]
pub struct RunRule {
    /// The step to watch.
    pub step: StepRef,
    /// The rules that its output must all satisfy.
    pub rules: Vec<OutputRule>,
    /// The required exit status of its last command.
    pub status: Option<i32>,
    /// The run must take less than this.
    pub faster_than: Option<Duration>,
    /// The run must take at least this.
    pub slower_than: Option<Duration>,
    /// The interval to measure.
    pub of: MeasuredInterval,
}

/// The interval that is measured for a step's run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum MeasuredInterval {
    /// From the start of the measure to the end of the run.
    #[default]
    End,
    /// From the start of the measure to the start of the run.
    Begin,
    /// The duration of the run itself.
    Duration,
}

impl RunRule {
    /// Whether a run matches the rule.
    pub fn fits(&self, output: &str, status: i32, took: Duration) -> bool {
        self.rules.iter().all(|rule| rule.fits(output))
            && self.status.is_none_or(|expected| expected == status)
            && self.faster_than.is_none_or(|limit| took < limit)
            && self.slower_than.is_none_or(|limit| took >= limit)
    }
}

/// Reads `[[measure]]`, and adds an implicit measure for each `eventually` with a non-zero `from`.
pub(super) fn measures(
    file: &File,
    top: &Table,
    duration: Duration,
    steps: &[Step],
    expectations: &[Expectation],
) -> (Vec<Measure>, Vec<ValueMeasure>) {
    let mut values: Vec<ValueMeasure> = Vec::new();
    let mut out: Vec<Measure> = Vec::new();
    for table in top.tables("measure") {
        if out.len() + values.len() >= MAX_MEASURES {
            let problem = Problem::new(table.span, format!("more than {MAX_MEASURES} measures"));
            file.problem(problem.label("exceeds the limit"));
            break;
        }
        let name = table.text("name");
        if let Some(name) = &name
            && is_taken(&name.text, &out, &values)
        {
            let problem = Problem::new(name.span, format!("duplicate measure name {:?}", name.text));
            file.problem(problem.label("defined again here"));
        }
        if name.is_none() && !table.has("name") {
            table.missing("name", "name = \"time to a new leader\"");
        }
        if table.value("value").is_some() {
            values.extend(value::read(file, table, name.map(|name| name.text).unwrap_or_default(), duration));
            continue;
        }
        let measure = measure(file, table, duration, steps);
        if let (Some(name), Some(measure)) = (name, measure) {
            out.push(Measure { name: name.text, ..measure });
        }
    }
    for (index, expectation) in expectations.iter().enumerate() {
        let named = is_taken(&expectation.name, &out, &values);
        if let (When::Eventually(from, until), false) = (expectation.when, named || out.len() >= MAX_MEASURES)
            && from > Duration::ZERO
        {
            out.push(Measure {
                name: expectation.name.clone(),
                from,
                from_when: None,
                until: EndCondition::Expectation(index),
                within: Some(until - from),
            });
        }
    }
    (out, values)
}

fn is_taken(name: &str, durations: &[Measure], values: &[ValueMeasure]) -> bool {
    durations.iter().any(|measure| measure.name == name) || values.iter().any(|measure| measure.name == name)
}

/// Reads `from` and `within`.
pub(super) fn period(file: &File, table: &Table, duration: Duration) -> (Duration, Option<Duration>) {
    let from = time_within_run(file, table, "from", duration).map_or(Duration::ZERO, |(from, _)| from);
    let within = table.duration("within");
    if let Some((within, span)) = within
        && from + within > duration
    {
        let message = format!("`within` extends to {}, but the scenario ends at {duration}", from + within);
        let problem = Problem::new(span, message).label("after the end");
        file.problem(problem.help("reduce it, or omit it to measure until the end of the run"));
    }
    (from, within.map(|(within, _)| within))
}

/// Reads one `[[measure]]`, except for its name.
fn measure(file: &File, table: Table, duration: Duration, steps: &[Step]) -> Option<Measure> {
    let reject = |span: Range, message: &str, help: &str| {
        file.problem(Problem::new(span, message).label("not allowed here").help(help));
    };
    let (from, within) = period(file, &table, duration);
    let from_when = table.text("from_when");
    let until = table.text("until");
    let step_keys = ["contains", "matches", "equals", "status", "faster_than", "slower_than", "of"];
    let (rules, status) = rules(file, &table);
    let faster_than = table.duration("faster_than").map(|(limit, _)| limit);
    let slower_than = table.duration("slower_than").map(|(limit, _)| limit);
    let of = table.text("of").map_or(MeasuredInterval::End, |of| match of.text.as_str() {
        "end" => MeasuredInterval::End,
        "begin" => MeasuredInterval::Begin,
        "duration" => MeasuredInterval::Duration,
        other => {
            let problem = Problem::new(of.span, format!("unknown value {other:?} for `of`")).label("not recognised");
            file.problem(problem.help("use \"end\", \"begin\" or \"duration\""));
            MeasuredInterval::End
        }
    });
    let step = if table.has("step") { Some(step_of(file, &table, steps)) } else { None };
    // Mark the key as known, so that it is not also reported as unknown.
    let _ = table.value("step");
    if step.is_none()
        && let Some(key) = step_keys.into_iter().find(|key| table.has(key))
    {
        let message = format!("`{key}` requires `step`");
        reject(table.span_of(key), &message, "add `step` with a step's name or number, such as step = 1");
    }
    let from_when = from_when.and_then(|text| condition(file, &text));
    let end_condition = match (step, until) {
        (Some(_), Some(until)) => {
            let help = "use one [[measure]] with `step` and one with `until`";
            reject(until.span, "a measure cannot have both `step` and `until`", help);
            None
        }
        (Some(step), None) => {
            step.map(|step| EndCondition::Ran(RunRule { step, rules, status, faster_than, slower_than, of }))
        }
        (None, Some(until)) if Duration::parse(&until.text).is_ok() => {
            let problem = Problem::new(until.span, "in a measure, `until` must be a condition, not a time");
            let help = "add until = 'raft.quorum', and set a time limit with within = \"2m\"";
            file.problem(problem.label("expected a condition").help(help));
            None
        }
        (None, Some(until)) => condition(file, &until).map(EndCondition::Holds),
        (None, None) => {
            if !table.has("until") {
                let problem =
                    Problem::new(table.span, "[[measure]] needs `until`, `step` or `value`").label("in this table");
                file.problem(problem.help("add until = 'CONDITION', step = \"NAME\" or value = 'EXPRESSION'"));
            }
            None
        }
    };
    table.done();
    Some(Measure { name: String::new(), from, from_when, until: end_condition?, within })
}
