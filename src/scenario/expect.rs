//! Parses and validates a scenario's `[[expect]]` and `[[output]]` tables.
//!
//! `judge` evaluates the expectations. See docs/internals/architecture.md §7.

use regex::{Regex, RegexBuilder};

use super::problem::Problem;
use super::read::{File, Range, Table};
use super::text::SpannedText;
use super::{MAX_EXPECTATIONS, MAX_OUTPUTS, Step};
use crate::engine::Duration;
use crate::observe::nearest;
use crate::predicate::{Condition, ConditionError};

/// The keys that hold the condition of an `[[expect]]`.
const KINDS: [&str; 4] = ["always", "eventually", "check", "sometimes"];

/// A condition that must hold.
#[derive(Clone, Debug, PartialEq)]
pub struct Expectation {
    /// The name shown in reports.
    pub name: String,
    /// When the condition must hold.
    pub when: When,
    /// The condition.
    pub condition: Condition,
}

/// When a condition must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// At every instant of the closed interval.
    Always(Duration, Duration),
    /// At some instant of the closed interval.
    Eventually(Duration, Duration),
    /// At this instant.
    At(Duration),
}

impl When {
    /// The first and last instants of the evaluation window.
    pub fn span(self) -> (Duration, Duration) {
        match self {
            Self::Always(from, until) | Self::Eventually(from, until) => (from, until),
            Self::At(at) => (at, at),
        }
    }
}

/// What a step must print.
#[derive(Clone, Debug, PartialEq)]
pub struct OutputCheck {
    /// The step to check.
    pub step: StepRef,
    /// The rules that its output must all satisfy.
    pub rules: Vec<OutputRule>,
    /// The expected exit status of its last command.
    pub status: Option<i32>,
    /// If the step repeats, each rule may hold in any repetition, and not only in the last one.
    pub any_repetition: bool,
}

/// A reference to a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepRef {
    /// The step's zero-based index.
    pub index: usize,
    /// The reference as written: a name, or a one-based number.
    pub shown: String,
}

/// A rule for a step's output.
#[derive(Clone, Debug)]
pub enum OutputRule {
    /// The output contains this text.
    Contains(String),
    /// The output contains a match of this regular expression.
    Matches(Regex),
    /// The output equals this text, ignoring trailing newlines.
    Equals(String),
}

impl PartialEq for OutputRule {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Contains(a), Self::Contains(b)) | (Self::Equals(a), Self::Equals(b)) => a == b,
            (Self::Matches(a), Self::Matches(b)) => a.as_str() == b.as_str(),
            _ => false,
        }
    }
}

impl OutputRule {
    /// Whether `output` satisfies the rule.
    pub fn fits(&self, output: &str) -> bool {
        match self {
            Self::Contains(text) => output.contains(text.as_str()),
            Self::Matches(regex) => regex.is_match(output),
            Self::Equals(text) => output.trim_end_matches('\n') == text.trim_end_matches('\n'),
        }
    }

    /// Describes the rule for error messages.
    pub fn expected(&self) -> String {
        match self {
            Self::Contains(text) => format!("contains {text:?}"),
            Self::Matches(regex) => format!("matches {:?}", regex.as_str()),
            Self::Equals(text) => format!("equals {text:?}"),
        }
    }
}

impl OutputCheck {
    /// Describes each mismatch. `results` are the output and the exit status of the step's repetitions, in order.
    pub(super) fn mismatches(&self, results: &[(&str, i32)]) -> Vec<String> {
        let Some(last @ (output, status)) = results.last() else { return Vec::new() };
        let judged = if self.any_repetition { results } else { std::slice::from_ref(last) };
        let mut mismatches: Vec<String> = Vec::new();
        for rule in self.rules.iter().filter(|rule| !judged.iter().any(|(output, _)| rule.fits(output))) {
            let mut mismatch = format!("expected output that {}, got {output:?}", rule.expected());
            if results.iter().any(|(output, _)| rule.fits(output)) {
                mismatch += "\nan earlier repetition printed that; if that is enough, set any_repetition = true";
            }
            mismatches.push(mismatch);
        }
        if let Some(expected) = self.status.filter(|expected| judged.iter().all(|(_, status)| status != expected)) {
            mismatches.push(format!("expected exit status {expected}, got {status}"));
        }
        mismatches
    }
}

/// Reads `[[expect]]`: the expectations of each run, and those with `sometimes`.
pub(super) fn expectations(file: &File, top: &Table, duration: Duration) -> (Vec<Expectation>, Vec<Expectation>) {
    let (mut each_run, mut sometimes) = (Vec::new(), Vec::new());
    for table in top.tables("expect") {
        if each_run.len() + sometimes.len() >= MAX_EXPECTATIONS {
            let problem = Problem::new(table.span, format!("more than {MAX_EXPECTATIONS} expectations"));
            file.problem(problem.label("exceeds the limit"));
            break;
        }
        let list = if table.has("sometimes") { &mut sometimes } else { &mut each_run };
        list.extend(expectation(file, table, duration));
    }
    (each_run, sometimes)
}

/// Reads a time and rejects it if it is after the end of the scenario.
pub(super) fn time_within_run(
    file: &File,
    table: &Table,
    key: &'static str,
    duration: Duration,
) -> Option<(Duration, Range)> {
    let (at, span) = table.duration(key)?;
    if at > duration {
        let problem = Problem::new(span, format!("`{key}` is {at}, but the scenario lasts {duration}"));
        file.problem(problem.label("after the end").help("use an earlier time, or increase `duration`"));
        return None;
    }
    Some((at, span))
}

fn expectation(file: &File, table: Table, duration: Duration) -> Option<Expectation> {
    let from = time_within_run(file, &table, "from", duration);
    let until = time_within_run(file, &table, "until", duration);
    let within = table.duration("within");
    let at = time_within_run(file, &table, "at", duration);
    let kinds = KINDS.map(|kind| (kind, table.text(kind)));
    let name = table.text("name");
    let reject = |span: Range, message: &str, help: &str| {
        file.problem(Problem::new(span, message).label("not allowed here").help(help));
    };
    let present: Vec<_> = kinds.into_iter().filter_map(|(kind, text)| text.map(|text| (kind, text))).collect();
    let has_kind = KINDS.iter().any(|kind| table.has(kind));
    let (kind, text) = match present.as_slice() {
        [(kind, text)] => (*kind, text.clone()),
        [] => {
            if !has_kind {
                let problem = Problem::new(table.span, "[[expect]] has no condition").label("in this table");
                file.problem(problem.help("add always = '...', eventually = '...', or at = \"1m\" with check = '...'"));
            }
            table.done();
            return None;
        }
        [_, (kind, text), ..] => {
            let message = format!("[[expect]] has a second condition, `{kind}`");
            reject(text.span, &message, "use a separate [[expect]] for each condition");
            table.done();
            return None;
        }
    };
    if let (Some((_, span)), true) = (at, kind != "check") {
        reject(
            span,
            "`at` can only be used with `check`",
            "use `from` and `until`, or change the condition to check = '...'",
        );
    }
    if let (Some((_, span)), true) = (within, matches!(kind, "always" | "check")) {
        reject(span, "`within` can only be used with `eventually` or `sometimes`", "use until = \"...\"");
    }
    if let (Some(_), Some((_, span))) = (within, until) {
        reject(span, "`within` and `until` cannot be used together", "remove one of them");
    }
    if let (Some((_, span)), true) = (from.or(until), kind == "check") {
        reject(span, "a `check` is evaluated at a single point in time", "use at = \"...\"");
    }
    let start = from.map_or(Duration::ZERO, |(from, _)| from);
    let end = match (within, until) {
        (Some((within, span)), _) => {
            let end = start + within;
            if end > duration {
                let message = format!("`within` ends at {end}, but the scenario lasts {duration}");
                let problem = Problem::new(span, message).label("after the end");
                file.problem(problem.help("shorten `within`, or increase `duration`"));
            }
            end
        }
        (None, Some((until, span))) => {
            if until < start {
                let message = format!("`until` ({until}) is earlier than `from` ({start})");
                file.problem(Problem::new(span, message).label("too early"));
            }
            until
        }
        (None, None) => duration,
    };
    let when = match kind {
        "always" => When::Always(start, end),
        "eventually" | "sometimes" => When::Eventually(start, end),
        _ => {
            if at.is_none() && !table.has("at") {
                table.missing("at", "at = \"1m\"");
            }
            When::At(at.map_or(Duration::ZERO, |(at, _)| at))
        }
    };
    table.done();
    let condition = match when {
        When::At(_) => condition(file, &text)?,
        _ => report_parse_error(file, &text, Condition::of_period(&text.text))?,
    };
    let name = name.map_or_else(|| text.text.trim().to_string(), |name| name.text);
    Some(Expectation { name, when, condition })
}

/// Parses a condition, or reports its error.
pub(super) fn condition(file: &File, text: &SpannedText) -> Option<Condition> {
    report_parse_error(file, text, Condition::of_scenario(&text.text))
}

/// Returns a parsed expression, or reports its error at the right position in the file.
pub(super) fn report_parse_error<T>(file: &File, text: &SpannedText, parsed: Result<T, ConditionError>) -> Option<T> {
    match parsed {
        Ok(expression) => Some(expression),
        Err(error) => {
            let problem =
                Problem::new(text.range(error.span.0, error.span.1), error.message).label("in this condition");
            file.problem(match error.help {
                Some(help) => problem.help(help),
                None => problem,
            });
            None
        }
    }
}

/// Reads `[[output]]`.
pub(super) fn outputs(file: &File, top: &Table, steps: &[Step]) -> Vec<OutputCheck> {
    let mut out = Vec::new();
    for table in top.tables("output") {
        if out.len() >= MAX_OUTPUTS {
            let problem =
                Problem::new(table.span, format!("more than {MAX_OUTPUTS} outputs")).label("exceeds the limit");
            file.problem(problem);
            break;
        }
        out.extend(output(file, table, steps));
    }
    out
}

/// Reads the output rules and `status`, which `[[output]]` and `[[measure]]` share.
pub(super) fn rules(file: &File, table: &Table) -> (Vec<OutputRule>, Option<i32>) {
    let mut rules = Vec::new();
    rules.extend(table.list_of_texts("contains").into_iter().map(|text| OutputRule::Contains(text.text)));
    for pattern in table.list_of_texts("matches") {
        let built =
            RegexBuilder::new(&pattern.text).multi_line(true).size_limit(1 << 20).dfa_size_limit(1 << 20).build();
        match built {
            Ok(regex) => rules.push(OutputRule::Matches(regex)),
            Err(_) => {
                let problem = Problem::new(pattern.span, "invalid regular expression").label("in this pattern");
                file.problem(problem.help("use `contains` to match literal text"));
            }
        }
    }
    rules.extend(table.text("equals").map(|text| OutputRule::Equals(text.text)));
    let status = table.number("status", 0, 255).and_then(|status| i32::try_from(status).ok());
    (rules, status)
}

fn output(file: &File, table: Table, steps: &[Step]) -> Option<OutputCheck> {
    let (rules, status) = rules(file, &table);
    let step = step_of(file, &table, steps);
    if !["contains", "matches", "equals", "status"].iter().any(|key| table.has(key)) {
        let problem = Problem::new(table.span, "[[output]] has nothing to check").label("in this table");
        file.problem(problem.help("add `contains`, `matches`, `equals` or `status`"));
    }
    let any_repetition = table.bool("any_repetition").unwrap_or(false);
    table.done();
    Some(OutputCheck { step: step?, rules, status, any_repetition })
}

/// Resolves the table's `step` key.
pub(super) fn step_of(file: &File, table: &Table, steps: &[Step]) -> Option<StepRef> {
    if table.is_number("step") {
        let number = table.number("step", 1, i64::try_from(steps.len()).unwrap_or(i64::MAX).max(1))?;
        let index = usize::try_from(number - 1).ok().filter(|index| *index < steps.len())?;
        return Some(StepRef { index, shown: number.to_string() });
    }
    let Some(name) = table.text("step") else {
        if !table.has("step") {
            table.missing("step", "step = 1 for the first step, or a step's name");
        }
        return None;
    };
    let index = steps.iter().position(|step| step.name.as_deref() == Some(name.text.as_str()));
    if index.is_none() {
        let problem = Problem::new(name.span, format!("no step named {:?}", name.text)).label("unknown step");
        file.problem(match nearest(&name.text, steps.iter().filter_map(|step| step.name.as_deref())) {
            Some(suggestion) => problem.help(format!("did you mean {suggestion:?}?")),
            None => problem.help("add a `name` to the step, or refer to it by number, starting at 1"),
        });
    }
    Some(StepRef { index: index?, shown: name.text })
}
