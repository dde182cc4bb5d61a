//! Coverage of random outcomes. For each varying form, reports the recorded values that the seeds reach, the simulated
//! values that were never recorded, and statistically significant differences in frequency.

use super::read::{Recording, entries};
use super::replay::Observations;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt::Write;

/// Number of occurrences of each value.
type Counts = BTreeMap<String, u64>;

/// The simulated values so far, by checkpoint and form.
#[derive(Debug, Default)]
pub struct Coverage {
    seeds: u64,
    forms: BTreeMap<(String, &'static str), Counts>,
}

/// Recorded and simulated values of a form that varies, or that is invariant only in the recording.
struct Form<'a> {
    invariant: bool,
    label: &'a str,
    form: &'a str,
    recorded: Counts,
    simulated: &'a Counts,
}

impl Coverage {
    /// Adds one replay.
    pub fn add_replay(&mut self, observations: &Observations) {
        self.seeds += 1;
        for (label, forms) in &observations.checkpoints {
            for (form, value) in forms {
                let counts = self.forms.entry((label.clone(), form)).or_default();
                *counts.entry(canonical(value)).or_default() += 1;
            }
        }
    }

    fn forms<'a>(&'a self, recording: &Recording) -> Vec<Form<'a>> {
        let varying_counts = |label: &str, form: &str| -> Option<Counts> {
            let list = recording.varying[label].get(form)?.as_array()?;
            let counted = |entry: &Value| (canonical(&entry["value"]), entry["runs"].as_u64().unwrap_or_default());
            Some(list.iter().map(counted).collect())
        };
        let invariant_counts = |label: &str, form: &str, simulated: &Counts| -> Option<Counts> {
            let value = canonical(recording.invariants[label].get(form)?);
            (simulated.len() > 1 || !simulated.contains_key(&value)).then(|| [(value, 10)].into())
        };
        let to_form = |((label, form), simulated): (&'a (String, &'static str), &'a Counts)| {
            let varying = varying_counts(label, form);
            let invariant = varying.is_none();
            let recorded = varying.or_else(|| invariant_counts(label, form, simulated))?;
            Some(Form { invariant, label, form, recorded, simulated })
        };
        self.forms.iter().filter_map(to_form).collect()
    }

    /// Writes one line per varying form, followed by its significant deviations.
    pub fn write_report(&self, recording: &Recording, out: &mut String) {
        let forms = self.forms(recording);
        if forms.is_empty() {
            return;
        }
        writeln!(out, "{}", recording.name).expect("a string takes all");
        for form in forms {
            let reached = form.recorded.keys().filter(|value| form.simulated.contains_key(*value)).count();
            let unrecorded: u64 =
                form.simulated.iter().filter(|(value, _)| !form.recorded.contains_key(*value)).map(|(_, n)| n).sum();
            let once = form.simulated.values().filter(|&&count| count == 1).count() as u64;
            writeln!(
                out,
                "  {}: {}{}: reached {reached} of {} recorded; ours {}, never recorded in {} %, new with every {}",
                form.label,
                form.form,
                if form.invariant { " (the same in all ten runs)" } else { "" },
                form.recorded.len(),
                form.simulated.len(),
                unrecorded * 100 / self.seeds,
                if once == 0 { "- seed".to_owned() } else { format!("{}. seed", self.seeds.div_ceil(once)) },
            )
            .expect("a string takes all");
            self.write_deviations(&form, out);
        }
    }

    /// Reports values whose recorded and simulated frequencies differ with p < 0.002.
    fn write_deviations(&self, form: &Form<'_>, out: &mut String) {
        const SIGNIFICANCE: f64 = 0.002;
        let values: std::collections::BTreeSet<_> = form.recorded.keys().chain(form.simulated.keys()).collect();
        for value in values {
            let runs = form.recorded.get(value).copied().unwrap_or_default();
            let times = form.simulated.get(value).copied().unwrap_or_default();
            let share = (times as f64 + 0.5) / (self.seeds as f64 + 1.0);
            if at_least(runs, share) < SIGNIFICANCE || 1.0 - at_least(runs + 1, share) < SIGNIFICANCE {
                writeln!(out, "    recorded {runs} of 10, ours {times} of {}: {value}", self.seeds)
                    .expect("a string takes all");
            }
        }
    }
}

/// Serialises a value with sorted keys.
fn canonical(value: &Value) -> String {
    let mut value = value.clone();
    value.sort_all_objects();
    value.to_string()
}

/// Probability that an outcome with probability `share` occurs in at least `runs` of ten runs.
fn at_least(runs: u64, share: f64) -> f64 {
    let probability = |k: u64| -> f64 {
        let combinations: f64 = (0..k).map(|i| (10 - i) as f64 / (i + 1) as f64).product();
        combinations * share.powi(k as i32) * (1.0 - share).powi(10 - k as i32)
    };
    (runs..=10).map(probability).sum()
}

/// The numbers of recorded and of reached values over all recordings.
pub fn totals(recordings: &[Recording], coverages: &[Coverage]) -> (usize, usize) {
    let listed = recordings.iter().flat_map(|recording| entries(&recording.varying));
    let listed =
        listed.flat_map(|(_, forms)| entries(forms)).map(|(_, list)| list.as_array().map_or(0, Vec::len)).sum();
    let forms = recordings.iter().zip(coverages).flat_map(|(recording, coverage)| coverage.forms(recording));
    let forms = forms.filter(|form| !form.invariant);
    let reached =
        forms.map(|form| form.recorded.keys().filter(|value| form.simulated.contains_key(*value)).count()).sum();
    (listed, reached)
}

#[test]
fn ten_runs_of_a_fair_coin() {
    let close = |found: f64, expected: f64| assert!((found - expected).abs() < 1e-9, "{found} {expected}");
    close(at_least(0, 0.5), 1.0);
    close(at_least(10, 0.5), 1.0 / 1024.0);
    close(at_least(9, 0.5), 11.0 / 1024.0);
    close(at_least(11, 0.5), 0.0);
}
