//! The text report of a run.
//!
//! Control characters and bidirectional overrides are escaped. See docs/internals/architecture.md §6.

use super::story::Tone;
use super::summary::{CheckResult, Summary};
use super::sweep::number;
use super::{LogEntry, Outcome, Report};
use crate::engine::Duration;
use crate::markup::junit::Status;
use crate::scenario::{ExpectationOutcome, Measured};
use crate::wrap;
use nu_ansi_term::{Color, Style};

/// Escapes control characters other than newlines, so that the text cannot inject terminal sequences.
///
/// ```
/// assert_eq!(swarmlab::internals::report::escaped("a\u{1b}[31mb\r\n"), "a\\x1b[31mb\\r\n");
/// ```
pub fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\n' => out.push('\n'),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            c if c.is_ascii_control() => out += &format!("\\x{:02x}", u32::from(c)),
            '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}' => {
                out += &format!("\\u{{{:x}}}", u32::from(c));
            }
            c if c.is_control() => out += &format!("\\u{{{:x}}}", u32::from(c)),
            c => out.push(c),
        }
    }
    out
}

/// Escapes `text` and formats it with a hanging indent: the first line follows `head`, and the others align with it.
pub(super) fn hanging_indent(head: &str, text: &str) -> String {
    let indent = " ".repeat(head.chars().count());
    let mut out = String::new();
    for (index, line) in escaped(text.trim_end_matches('\n')).split('\n').enumerate() {
        let lead = if index == 0 { head } else { &indent };
        out += format!("{lead}{line}").trim_end();
        out.push('\n');
    }
    out
}

/// Formats a duration as Docker does, rounded to milliseconds from one second up and to microseconds below that.
pub(super) fn rounded(duration: Duration) -> String {
    let unit = if duration.as_nanos() >= 1_000_000_000 { 1_000_000 } else { 1_000 };
    Duration::from_nanos((duration.as_nanos() + unit / 2) / unit * unit).to_string()
}

/// Applies colours, if they are enabled.
#[derive(Clone, Copy)]
struct Painter(bool);

impl Painter {
    /// `text` must already be escaped. Trailing whitespace stays outside the styled part.
    fn paint(self, tone: Tone, text: &str) -> String {
        let style = match if self.0 { tone } else { Tone::Plain } {
            Tone::Plain => Style::new(),
            Tone::Command => Style::new().bold(),
            Tone::Raft => Color::Cyan.normal(),
            Tone::Good => Color::Green.normal(),
            Tone::Warning => Color::Yellow.normal(),
            Tone::Bad => Color::Red.bold(),
            Tone::Detail => Style::new().dimmed(),
        };
        let (text, rest) = text.split_at(text.trim_end().len());
        format!("{}{rest}", style.paint(text))
    }
}

fn time_width(lines: &[LogEntry]) -> usize {
    lines.iter().map(|line| line.at.to_string().len()).max().unwrap_or(0).max(8)
}

/// Breaks the description, the log and the names of expectations and measures between words, where a terminal would split them.
pub(super) fn wrap_prose(report: &mut Report, width: usize) {
    report.about = wrapped(&report.about, width, 0);
    let room = width.saturating_sub(time_width(&report.story) + 2);
    for entry in &mut report.story {
        let cause = entry.cause.as_ref().map(|cause| format!(" ({cause})")).unwrap_or_default();
        let whole = format!("{}{cause}", entry.text);
        if whole.chars().count() > room {
            entry.text = wrapped(&whole, room, 2);
            entry.cause = None;
        }
    }
    for expectation in &mut report.expectations {
        expectation.name = wrapped(&expectation.name, width.saturating_sub("  passed   ".len()), 2);
    }
    for measure in &mut report.measures {
        measure.name = wrapped(&measure.name, width.saturating_sub("  1m10.000s  ".len()), 2);
    }
}

/// Wraps each line, and indents its continuations by `hang` more columns.
fn wrapped(text: &str, width: usize, hang: usize) -> String {
    let mut lines = Vec::new();
    for line in text.lines().map(str::trim_end) {
        let indent = line.len() - line.trim_start().len();
        // A command that repeats the run is meant to be copied.
        let width = if line.contains(" --seed ") { usize::MAX } else { width };
        lines.extend(wrap::fill(line, width, indent + hang));
    }
    lines.join("\n")
}

fn event_log(lines: &[LogEntry], tones: &[Tone], painter: Painter) -> String {
    let width = time_width(lines);
    let indent = " ".repeat(width + 2);
    let mut out = String::new();
    for (index, line) in lines.iter().enumerate() {
        out += &painter.paint(Tone::Detail, &format!("{:>width$}", line.at.to_string()));
        let text = hanging_indent(&indent, &line.text);
        let text = text.strip_prefix(&indent[..width]).unwrap_or(&text).trim_end();
        out += &painter.paint(tones.get(index).copied().unwrap_or(Tone::Plain), text);
        if let Some(cause) = &line.cause {
            out += &painter.paint(Tone::Detail, &format!(" ({})", hanging_indent(&indent, cause).trim()));
        }
        out.push('\n');
    }
    out
}

/// The outcome of the run on one line.
fn verdict(report: &Report, plan_summary: Option<&Summary>, painter: Painter) -> String {
    let judgements = || report.expectations.iter().map(|expectation| &expectation.judgement);
    let rules = plan_summary.map(Summary::sweep_checks).unwrap_or_default();
    let rules_with = |status: Status| rules.iter().filter(|rule| rule.status == status).count();
    let total = report.expectations.len() + report.outputs.len() + rules.len() - rules_with(Status::Skipped);
    let passed = judgements().filter(|judgement| **judgement == ExpectationOutcome::Held).count()
        + report.outputs.iter().filter(|output| output.faults.is_empty()).count()
        + rules_with(Status::Passed);
    let unknown = judgements().filter(|judgement| matches!(judgement, ExpectationOutcome::Unknown { .. })).count();
    let mut summary = match total {
        0 if !rules.is_empty() => "nothing was checked, because only `swarmlab sweep` judges these checks".to_owned(),
        0 => "no checks defined".to_owned(),
        1 => format!("{passed} of 1 check passed"),
        _ => format!("{passed} of {total} checks passed"),
    };
    for (count, label) in [(total - passed - unknown, "failed"), (unknown, "unknown")] {
        if count > 0 {
            summary += &format!(", {count} {label}");
        }
    }
    if !report.violations.is_empty() {
        summary.insert_str(0, "run stopped early; ");
    }
    summary += &match plan_summary.map_or(0, |summary| summary.warnings().len()) {
        0 => String::new(),
        1 => ", 1 warning".to_owned(),
        count => format!(", {count} warnings"),
    };
    let (tone, label) = match report.outcome() {
        _ if plan_summary.is_some_and(|summary| summary.exit_status() == 1) => (Tone::Bad, "FAILED"),
        _ if plan_summary.is_some_and(|summary| summary.exit_status() == 3) => (Tone::Warning, "INCONCLUSIVE"),
        Outcome::Held => (Tone::Good, "PASSED"),
        Outcome::Unknown => (Tone::Warning, "INCONCLUSIVE"),
        Outcome::Failed => (Tone::Bad, "FAILED"),
    };
    format!("{}: {summary} ({} events, ended at {})", painter.paint(tone, label), report.events, report.ended_at)
}

/// Renders the report, in colour if `tones` gives the category of each line of the event log.
/// `summary` adds what only a plan has: source lines, numeric measures and sweep checks.
pub(super) fn text(report: &Report, tones: Option<&[Tone]>, summary: Option<&Summary>, synopsis: &str) -> String {
    let directions = |check: usize| {
        let summary = summary?;
        let finding = summary.trials.first()?.decisive().find(|finding| finding.check == check)?;
        Some(hanging_indent("           ", &summary.directions(report.seed, finding)))
    };
    let painter = Painter(tones.is_some());
    let check = |tone: Tone, label: &str, name: &str| painter.paint(tone, &hanging_indent(label, name));
    let mut out = format!("{}, seed {}\n", escaped(&report.scenario), report.seed);
    if !report.about.is_empty() {
        out += &hanging_indent("", &report.about);
    }
    if !report.story.is_empty() {
        out.push('\n');
        out += &event_log(&report.story, tones.unwrap_or_default(), painter);
    }
    if !report.expectations.is_empty() {
        out += "\nExpectations:\n";
    }
    for (index, expectation) in report.expectations.iter().enumerate() {
        match &expectation.judgement {
            ExpectationOutcome::Held => out += &check(Tone::Good, "  passed   ", &expectation.name),
            ExpectationOutcome::Failed { at, explanation } => {
                out += &check(Tone::Bad, "  FAILED   ", &format!("{} (at {at})", expectation.name));
                out += &hanging_indent("           ", explanation);
            }
            ExpectationOutcome::Unknown { reason } => {
                out += &check(Tone::Warning, "  unknown  ", &expectation.name);
                out += &hanging_indent("           ", reason);
            }
        }
        out.extend(directions(index));
    }
    if !report.outputs.is_empty() {
        out += "\nOutput checks:\n";
    }
    for (index, output) in report.outputs.iter().enumerate() {
        let head = if output.faults.is_empty() { "  passed   step " } else { "  FAILED   step " };
        out += &check(if output.faults.is_empty() { Tone::Good } else { Tone::Bad }, head, &output.step);
        for fault in &output.faults {
            out += &hanging_indent("           ", fault);
        }
        out.extend(directions(report.expectations.len() + index));
    }
    if !report.measures.is_empty() || summary.is_some_and(|summary| !summary.subject.values.is_empty()) {
        out += "\nMeasurements:\n";
    }
    for measure in &report.measures {
        let (took, note) = match measure.measured {
            Measured::Took { took, .. } => (rounded(took), ""),
            Measured::NotReached { .. } => ("-".into(), " (not reached)"),
            Measured::NotBegun => ("-".into(), " (never started)"),
        };
        out += &hanging_indent(&format!("  {took:>9}  "), &format!("{}{note}", measure.name));
    }
    out.extend(summary.map(observations));
    if !report.violations.is_empty() {
        out += &format!("\n{}\n", report.blame.heading());
        out += &event_log(&report.violations, &[Tone::Bad], painter);
        out.extend(directions(report.expectations.len() + report.outputs.len()));
    }
    out += synopsis;
    out.push('\n');
    out.extend(summary.map(Summary::cause_and_replay));
    out += &format!("{}\n", verdict(report, summary, painter));
    out += &format!("fingerprint {}\n", report.fingerprint);
    out
}

/// The numeric measures, random faults, sweep checks and warnings of a single run.
fn observations(summary: &Summary) -> String {
    let mut out = String::new();
    for (index, name) in summary.subject.values.iter().enumerate() {
        let value = summary.values(index).pop().map_or_else(|| "-".into(), number);
        out += &hanging_indent(&format!("  {value:>9}  "), name);
    }
    let faults: Vec<String> = summary.injected().iter().map(|(kind, (fired, _))| format!("{kind} {fired}")).collect();
    if !faults.is_empty() {
        out += &format!("\nRandom faults: {}\n", faults.join(", "));
    }
    let hit = summary.moments().into_iter().filter(|(_, (fired, _))| *fired > 0);
    let moments: Vec<String> = hit.map(|(kind, (fired, _))| format!("{kind} {fired}")).collect();
    if !moments.is_empty() {
        out += &format!("Injected after: {}\n", moments.join(", "));
    }
    if !summary.subject.rules.is_empty() {
        out += "\nSweep checks:\n";
        out.extend(summary.sweep_checks().iter().map(CheckResult::to_text));
    }
    out + &summary.notes_text() + &summary.warnings().to_text() + &assumptions(&summary.assumptions())
}

/// The section that lists assumptions; empty if there are none.
pub(super) fn assumptions(assumptions: &[&str]) -> String {
    let items: String = assumptions.iter().map(|assumption| hanging_indent("  - ", assumption)).collect();
    if items.is_empty() { items } else { format!("\nAssumptions:\n{items}") }
}
