//! Renders the evidence for each check as text, as an HTML table and as JSON.

use super::{CheckRow, Unit, Worst};
use crate::engine::Duration;
use crate::markup::{self, junit::Status};
use crate::predicate::Operands;
use crate::report::columns;
use crate::report::html::check_verdict;
use crate::report::summary::Summary;
use crate::report::sweep::{json::verdict, number};
use crate::report::text::{hanging_indent, rounded};
use crate::scenario::run::control::{Control, SkipReason};
use serde_json::{Value, json};

/// The columns besides a check's result and name. Those that are empty in every row are left out.
const COLUMNS: [&str; 6] = ["worst", "bound", "seed", "requests", "after fault", "detects outage"];

/// The columns of a result and the gap after it.
const RESULT_WIDTH: usize = 9;

/// A line of the table: a check, or one of its parts.
struct Line<'a> {
    /// `None` for a part.
    check: Option<&'a CheckRow>,
    label: String,
    cells: [String; COLUMNS.len()],
}

fn duration(seconds: f64) -> String {
    if seconds.is_infinite() {
        return "unfinished".into();
    }
    // A damaged shard can hold any number, and rounding it must not overflow.
    let nanos = ((seconds * 1e9).round() as i64).clamp(0, i64::MAX / 2);
    rounded(Duration::from_nanos(nanos))
}

impl Worst {
    fn label(&self) -> String {
        let role = if self.term.is_alternative { ", one alternative" } else { "" };
        format!("{}{role}", self.term.expression)
    }

    fn value_text(&self) -> String {
        let Operands { value, bound } = self.operands;
        match self.unit {
            Unit::Wait if value.is_infinite() => format!("> {}", duration(bound)),
            // Rounding must not hide on which side of the bound the value is.
            Unit::Seconds | Unit::Wait if value.total_cmp(&bound).is_ne() && duration(value) == duration(bound) => {
                format!("{value}s")
            }
            Unit::Seconds | Unit::Wait => duration(value),
            Unit::Seeds if value as u64 == 1 => "1 seed".into(),
            Unit::Seeds => format!("{value} seeds"),
            Unit::Number if number(value) == number(bound) => value.to_string(),
            // Three decimals are enough if they can neither hide a small value nor carry it across its bound.
            Unit::Number
                if value.abs() >= 0.1 && (value - bound).abs() > 0.001 && (value - value.round()).abs() > 0.001 =>
            {
                number((value * 1e3).round() / 1e3)
            }
            Unit::Number => number(value),
        }
    }

    fn bound_text(&self) -> String {
        let bound = match self.unit {
            Unit::Seconds | Unit::Wait => duration(self.operands.bound),
            Unit::Number | Unit::Seeds => self.operands.bound.to_string(),
        };
        format!("{} {bound}", self.term.comparator.symbol())
    }

    fn to_json(&self) -> Value {
        json!({
            "expression": self.term.expression,
            "worst": self.operands.value.is_finite().then_some(self.operands.value),
            "operator": self.term.comparator.symbol(),
            "bound": self.operands.bound,
            "unit": self.unit,
            "alternative": self.term.is_alternative,
            "seed": self.seed,
            "requests": self.requests.map(|count| count.total),
            "requests_after_fault": self.requests.and_then(|count| count.after_fault),
        })
    }
}

fn cells(worst: Option<&Worst>, detects_outage: Option<bool>) -> [String; COLUMNS.len()] {
    let requests = worst.and_then(|worst| worst.requests);
    let cells = [
        worst.map(Worst::value_text),
        worst.map(Worst::bound_text),
        worst.and_then(|worst| worst.seed).map(|seed| seed.to_string()),
        requests.map(|count| count.total.to_string()),
        requests.and_then(|count| count.after_fault).map(|count| count.to_string()),
        detects_outage.map(|detects| if detects { "yes" } else { "no" }.to_owned()),
    ];
    cells.map(Option::unwrap_or_default)
}

impl CheckRow {
    /// A check can pass although an alternative misses its bound, or although a value is rounded onto it. Such a value
    /// would read as a failure.
    fn shown_values(&self) -> Vec<&Worst> {
        let mut values = Vec::from_iter(&self.values);
        if self.result.status == Status::Passed {
            values.retain(|worst| !worst.term.is_alternative && worst.term.comparator.holds(worst.operands));
        }
        values
    }

    fn lines(&self) -> Vec<Line<'_>> {
        let values = self.shown_values();
        let mut label = self.result.name.clone();
        if self.held_at_once {
            label += " (held at once in every seed)";
        }
        // The message of any other result names the gaps, and is printed too.
        if self.result.status == Status::Passed {
            label.extend(self.gaps.iter().map(|gap| format!(" ({gap})")));
        }
        if self.has_parts
            && let [only] = &values[..]
        {
            label += &format!(" ({})", only.label());
        }
        if values.len() <= 1 {
            return vec![Line { check: Some(self), label, cells: cells(values.first().copied(), self.detects_outage) }];
        }
        let mut lines = vec![Line { check: Some(self), label, cells: cells(None, self.detects_outage) }];
        for worst in values {
            lines.push(Line { check: None, label: worst.label(), cells: cells(Some(worst), None) });
        }
        lines
    }
}

fn used_columns(lines: &[Line<'_>]) -> Vec<usize> {
    (0..COLUMNS.len()).filter(|column| lines.iter().any(|line| !line.cells[*column].is_empty())).collect()
}

fn text_row(result: &str, label: &str, cells: &[String], used: &[usize]) -> Vec<String> {
    let mut row = vec![format!("{result:<RESULT_WIDTH$}{label}")];
    row.extend(used.iter().map(|column| cells[*column].clone()));
    row
}

impl Summary {
    /// A blank line and the table; nothing if the scenario has no checks.
    pub(in crate::report) fn checks_text(&self) -> String {
        let rows = self.check_rows();
        if rows.is_empty() {
            return String::new();
        }
        let lines: Vec<Line<'_>> = rows.iter().flat_map(CheckRow::lines).collect();
        let used = used_columns(&lines);
        let mut table = vec![text_row("result", "check", &COLUMNS.map(str::to_owned), &used)];
        for line in &lines {
            table.push(match line.check {
                Some(check) => text_row(check.result.label(), &line.label, &line.cells, &used),
                None => text_row("", &format!("  {}", line.label), &line.cells, &used),
            });
        }
        let mut out = columns::table(&table, RESULT_WIDTH + 4);
        out.extend(self.missing_evidence().map(|note| hanging_indent("  ", &note)));
        out
    }

    /// The table, followed by rows for the model's invariants, an incomplete sweep and the warnings.
    pub(in crate::report) fn checks_html(&self) -> Value {
        let mut rows = self.check_rows();
        let invariants = self.subject.checks.len().checked_sub(1).map(|index| self.check(index));
        rows.extend(
            invariants.into_iter().chain(self.remaining_seeds()).chain(self.warnings().checks()).map(CheckRow::new),
        );
        let lines: Vec<Line<'_>> = rows.iter().flat_map(CheckRow::lines).collect();
        let columns = used_columns(&lines);
        let render = |line: &Line<'_>| {
            let mut cells = match line.check.map(|check| &check.result) {
                Some(result) if result.status == Status::Passed => {
                    vec![check_verdict(result), json!({"prose": line.label})]
                }
                Some(result) => {
                    vec![check_verdict(result), json!({"prose": format!("{}: {}", line.label, result.message)})]
                }
                None => vec![json!(""), json!({"class": "part", "text": line.label})],
            };
            cells.extend(columns.iter().map(|column| json!(line.cells[*column])));
            Value::Array(cells)
        };
        let head = ["result", "check"].into_iter().chain(columns.iter().map(|column| COLUMNS[*column]));
        markup::table(head.map(str::to_owned).collect(), lines.iter().map(render).collect())
    }

    pub(in crate::report) fn checks_json(&self) -> Value {
        let has_margins = self.has_margins();
        let render = |row: &CheckRow| {
            let is_recorded = has_margins || !row.values.is_empty();
            json!({
                "name": row.result.name,
                "line": row.result.line,
                "verdict": verdict(row.result.status),
                "values": is_recorded.then(|| row.values.iter().map(Worst::to_json).collect::<Value>()),
                "held_at_once": is_recorded.then_some(row.held_at_once),
                "detects_outage": row.detects_outage,
            })
        };
        self.check_rows().iter().map(render).collect()
    }

    /// Says why the table lacks values, or the result of the negative control in strict mode.
    pub(in crate::report) fn missing_evidence(&self) -> Option<String> {
        if !self.has_margins() {
            return Some(
                "These results do not record the worst values of expectations; run the sweep again to see them.".into(),
            );
        }
        if !self.subject.strict {
            return None;
        }
        let first = self.trials.first()?;
        let reason = match &first.observations.control {
            Some(Control::Ran(_)) => return None,
            Some(Control::Skipped(SkipReason::Accepted)) => "the scenario accepts undetected_outage".into(),
            Some(Control::Skipped(SkipReason::NoHealthCheck)) => "no check claims that the application works".into(),
            Some(Control::Skipped(SkipReason::StoppedEarly)) => "its run stopped early".into(),
            Some(Control::Skipped(SkipReason::SeedDidNotPass)) => {
                format!("seed {} does not pass on its own", first.seed)
            }
            None => format!("it needs a complete run of seed {} in strict mode", self.selection.seeds.first),
        };
        Some(format!("The negative control was skipped: {reason}."))
    }
}
