//! The JSON of a sweep, and merging the JSON of its shards. Keys are only ever added.

use super::SeedSelection;
use crate::engine::{Duration, Time};
use crate::markup::junit::Status;
use crate::report::summary::{Subject, Summary};
use crate::scenario::sweep::{Ending, Finding, Seeds, Shard, Trial, percentile};
use serde::Deserialize;
use serde_json::{Value, json};

const FORMAT: u32 = 1;
const QUANTILES: [(&str, u32); 7] =
    [("min", 0), ("p5", 5), ("p25", 25), ("median", 50), ("p95", 95), ("p99", 99), ("max", 100)];

fn quantiles(at: &dyn Fn(u32) -> Value) -> Value {
    QUANTILES.into_iter().map(|(name, percent)| (name, at(percent))).collect()
}

pub(in crate::report) fn verdict(status: Status) -> &'static str {
    match status {
        Status::Passed => "held",
        Status::Failure => "failed",
        Status::Error => "unknown",
        Status::Skipped => "skipped",
    }
}

impl SeedSelection {
    /// Reads the keys `first_seed`, `last_seed` and `shard` of a report.
    pub fn from_json(json: &Value) -> Option<Self> {
        let seeds = Seeds::parse(&format!("{}..{}", json["first_seed"], json["last_seed"])).ok()?;
        Some(Self { seeds, shard: json["shard"].as_str().map(Shard::parse).transpose().ok()? })
    }
}

impl Summary {
    /// The JSON report of a sweep. A shard also carries the raw results that [`Self::from_shard`] reads.
    pub fn to_json(&self) -> Value {
        let mut json = self.results_json();
        json["digest"] = self.digest().into();
        if let Some(origin) = &self.subject.origin {
            origin.add_to(&mut json);
        }
        json["ties"] = self.subject.shuffled_ties.map(|shuffled| if shuffled { "shuffled" } else { "natural" }).into();
        json["checks"] = self.checks_json();
        if self.selection.shard.is_some() {
            json["merge"] = json!({"subject": self.subject});
            json["merge"]["trials"] = self.trials.iter().map(Trial::encode).collect();
            json["merge"]["shrunk"] = self.shrunk.clone().into();
        }
        json
    }

    pub(in crate::report) fn sweep_checks_json(&self) -> Value {
        let checks = self.sweep_checks().into_iter().map(|check| {
            json!({"name": check.name, "line": check.line, "verdict": verdict(check.status), "detail": check.message})
        });
        checks.collect()
    }

    /// Reads the JSON of a complete shard; `None` if it is anything else.
    pub fn from_shard(json: &Value) -> Option<Self> {
        let (selection, subject) =
            (SeedSelection::from_json(json)?, Subject::deserialize(&json["merge"]["subject"]).ok()?);
        let trials: Vec<Trial> =
            json["merge"]["trials"].as_array()?.iter().map(Trial::decode).collect::<Option<_>>()?;
        let complete = trials.iter().map(|trial| trial.seed).eq(selection.seeds.of_shard(selection.shard));
        let shrunk = json["merge"]["shrunk"].as_str().map(str::to_owned);
        let summary = Self { subject, selection, is_sweep: true, trials, shrunk };
        // The readable keys are derived from the raw results, so an edit to either shows up here.
        let (mut derived, mut json) = (summary.results_json(), json.clone());
        if json["warnings"].is_null() {
            // Release 993ca13 had no warnings, and took quantiles from a histogram.
            for report in [&mut derived, &mut json] {
                report["warnings"].take();
                let measures = report["measures"].as_array_mut()?.iter_mut().filter_map(Value::as_object_mut);
                measures.for_each(|measure| drop(measure.remove("quantiles")));
            }
        }
        for report in [&mut derived, &mut json] {
            // Released shards lack this key, which `not_reached` implies.
            let measures = report["measures"].as_array_mut()?.iter_mut().filter_map(Value::as_object_mut);
            measures.for_each(|measure| drop(measure.remove("lower_bounds")));
        }
        let consistent =
            ["seeds", "verdicts", "measures", "outcome", "warnings"].iter().all(|key| derived[key] == json[key]);
        (complete && consistent).then_some(summary)
    }

    /// Combines all the shards of one sweep; `None` if there are none.
    pub fn merge(mut shards: Vec<Self>) -> Option<Self> {
        // An unsharded sweep shrinks its main failure.
        let rank = |shard: &Self| shard.main_failure().map(|trial| (trial.fails_only_by_warnings(), trial.seed));
        let failing = shards.iter().filter_map(|shard| Some((rank(shard)?, &shard.shrunk)));
        let shrunk = failing.min().and_then(|(_, shrunk)| shrunk.clone());
        let mut trials: Vec<Trial> = shards.iter_mut().flat_map(|shard| std::mem::take(&mut shard.trials)).collect();
        trials.sort_by_key(|trial| trial.seed);
        let first = shards.into_iter().min_by_key(|summary| summary.selection.shard.map(|shard| shard.index))?;
        Some(Self { trials, shrunk, selection: SeedSelection { shard: None, ..first.selection }, ..first })
    }

    pub(super) fn results_json(&self) -> Value {
        let verdicts = Ending::ALL.into_iter().map(|ending| (ending.words(), self.ending_in(ending).count()));
        let in_detail = |trial: &Trial| {
            json!({
                "seed": trial.seed,
                "verdict": trial.ending.words(),
                "faults": trial.decisive().map(|finding| self.finding_json(trial.seed, finding)).collect::<Value>(),
                "replay": self.replay_command(trial.seed),
            })
        };
        let failures = self.failure_counts().into_iter();
        let failures = failures.map(|(name, (count, first))| json!({"name": name, "seeds": count, "first": first}));
        let injected =
            self.injected().into_iter().map(|(kind, (fired, seeds))| (kind, json!({"fired": fired, "seeds": seeds})));
        let mut json = json!({
            "format": FORMAT,
            "scenario": self.subject.name,
            "file": self.subject.file,
            "first_seed": self.selection.seeds.first,
            "last_seed": self.selection.seeds.last,
            "shard": self.selection.shard.map(|shard| format!("{}/{}", shard.index, shard.count)),
            "runs": self.trials.len(),
            "verdicts": verdicts.collect::<Value>(),
            "first_failing": self.failing().next().map(in_detail),
            "failing": self.failing().map(|trial| trial.seed).collect::<Vec<_>>(),
            "first_unknown": self.ending_in(Ending::Unknown).next().map(in_detail),
            "unknown": self.ending_in(Ending::Unknown).map(|trial| trial.seed).collect::<Vec<_>>(),
            "failures": failures.collect::<Value>(),
        });
        json["measures"] = (0..self.subject.measures.len()).map(|index| self.duration_json(index)).collect();
        json["seeds"] =
            self.trials.iter().map(|trial| json!([trial.seed, trial.ending.words(), trial.fingerprint])).collect();
        json["values"] = (0..self.subject.values.len()).map(|index| self.value_json(index)).collect();
        json["random_faults"] = injected.collect();
        for (kind, (fired, seeds)) in self.moments() {
            json["fault_moments"][kind] = json!({"fired": fired, "seeds": seeds});
        }
        json["sweep_checks"] = self.sweep_checks_json();
        json["notes"] = self.notes_json();
        json["assumptions"] = self.assumptions().into();
        json["set"] = self.subject.set.clone().into();
        json["outcome"] = verdict(self.status()).into();
        json["strict"] = self.subject.strict.into();
        json["warnings"] = self.warnings().to_json();
        json
    }

    pub(in crate::report) fn finding_json(&self, seed: u64, finding: &Finding) -> Value {
        let detail = &finding.detail;
        json!({
            "name": detail.name, "at": detail.at.map(Time::nanos), "explanation": detail.explanation,
            "line": self.line_of(finding), "open": self.ui_command(seed, finding), "why": finding.why,
        })
    }

    fn duration_json(&self, index: usize) -> Value {
        let distribution = self.distribution(index);
        let value =
            |trial: &Trial| Some(json!([trial.seed, trial.measured.get(index)?.took().map(Duration::as_nanos)]));
        json!({
            "name": self.subject.measures[index],
            "n": distribution.count(),
            "not_reached": distribution.not_reached,
            "not_begun": distribution.not_begun,
            "lower_bounds": distribution.not_reached > 0,
            "quantiles": quantiles(&|percent| distribution.percentile(percent).map(Duration::as_nanos).into()),
            "values": self.trials.iter().filter_map(value).collect::<Value>(),
        })
    }

    fn value_json(&self, index: usize) -> Value {
        let sorted = self.values(index);
        let value = |trial: &Trial| Some(json!([trial.seed, trial.observations.values.get(index)?]));
        json!({
            "name": self.subject.values[index],
            "n": sorted.len(),
            "quantiles": quantiles(&|percent| percentile(&sorted, percent).into()),
            "values": self.trials.iter().filter_map(value).collect::<Value>(),
        })
    }
}
