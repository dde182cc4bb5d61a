//! Checks what a replay must achieve beyond a matching output: exact text, durations, timing and IDs. The requirements
//! and their format are in `tests/recordings/required.txt`.

use super::RECORDINGS;
use super::player::RecordedSession;
use super::recording::{Row, rows};
use super::tally::{Measurement, Tally, Verdict, label};
use crate::support::root;
use std::ops::RangeInclusive;

/// How far a duration or an output's time may be from the recorded one under [`Check::OnTime`], in milliseconds.
const TOLERANCE: i64 = 750;

/// A condition on a replayed command.
#[derive(Debug)]
enum Check {
    /// The output is identical after masking.
    Exact,
    /// The IDs in the output name the recorded objects.
    SameObjects,
    /// The output appears at the recorded time, and the command takes as long as recorded.
    OnTime,
    /// The recorded and the simulated command both take a number of milliseconds in this range.
    Takes(RangeInclusive<i64>),
}

impl Check {
    fn parse(text: &str) -> Self {
        match text {
            "exact" => Self::Exact,
            "same objects" => Self::SameObjects,
            "on time" => Self::OnTime,
            _ => Self::Takes(parse_range(text.strip_prefix("takes ").expect("a known check"))),
        }
    }

    fn holds(&self, row: &Row, verdict: Option<Verdict>, measured: Measurement) -> bool {
        match self {
            Self::Exact => verdict == Some(Verdict::Exact),
            Self::SameObjects => measured.same_objects,
            Self::OnTime => {
                measured.offset.is_some_and(|offset| offset <= TOLERANCE)
                    && (measured.took - row.took).abs() <= TOLERANCE
            }
            Self::Takes(range) => range.contains(&row.took) && range.contains(&measured.took),
        }
    }
}

/// Parses `A` or `A-B`, in seconds with three decimals, into milliseconds.
fn parse_range(text: &str) -> RangeInclusive<i64> {
    let millis = |seconds: &str| {
        let (whole, fraction) = seconds.split_once('.').expect("a decimal point");
        assert_eq!(fraction.len(), 3, "{seconds} needs three decimals");
        format!("{whole}{fraction}").parse::<i64>().expect("a number")
    };
    let (from, to) = text.split_once('-').unwrap_or((text, text));
    millis(from)..=millis(to)
}

/// Describes each command of a replayed recording that fails a requirement.
pub fn unmet(session: &RecordedSession, tally: &Tally) -> Vec<String> {
    let text = std::fs::read_to_string(root().join("tests/recordings/required.txt")).expect("required.txt exists");
    let rows = rows(session.recording);
    let mut unmet = Vec::new();
    for line in text.lines().filter(|line| !line.starts_with('#') && !line.is_empty()) {
        let (name, rest) = line.split_once(' ').expect("recording check: times");
        assert!(RECORDINGS.iter().any(|known| known.name == name), "no such recording: {line}");
        if name != session.name {
            continue;
        }
        let (wording, times) = rest.split_once(": ").expect("check: times");
        let check = Check::parse(wording);
        for times in times.split(' ').map(parse_range) {
            let is_command = |at: &i64| rows.iter().any(|row| row.at == *at);
            assert!(is_command(times.start()) && is_command(times.end()), "{name} has no command at {times:?} ms");
            for row in rows.iter().filter(|row| times.contains(&row.at)) {
                let verdict = tally.verdict(row);
                let measured = tally.measurement(row);
                if !measured.is_some_and(|measured| check.holds(row, verdict, measured)) {
                    unmet.push(format!("{name} {}\n    {wording}: {verdict:?}, {measured:?}", label(row)));
                }
            }
        }
    }
    unmet
}
