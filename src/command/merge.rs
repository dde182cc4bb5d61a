//! `swarmlab merge`: combines the shards of a sweep or of a policy comparison.

use super::results::{Destinations, sweep_json};
use super::workers::catch_panic;
use super::{read_text, scenarios};
use crate::args::MergeArgs;
use crate::report::Summary;
use crate::report::sweep::SeedSelection;
use crate::scenario::sweep::{Origin, Seeds, Shard};
use crate::scenario::{Override, Scenario};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// Maximum size of all the files together, because their results are in memory at once.
pub const MAX_MERGED_BYTES: u64 = 512 << 20;
pub const TOO_OLD_FOR_STRICT: &str =
    "--strict: these shards are from a version that did not record warnings; run them again, or omit --strict";

/// One shard's results for one scenario.
pub struct Part {
    pub file: String,
    pub json: Value,
}

impl Part {
    /// Results that were written without `--shard` count as the only shard.
    fn coverage(&self) -> Option<(Seeds, Shard, u64)> {
        let SeedSelection { seeds, shard } = SeedSelection::from_json(&self.json)?;
        Some((seeds, shard.unwrap_or(Shard { index: 1, count: 1 }), self.json["runs"].as_u64()?))
    }

    fn summary(&self) -> Result<Summary, String> {
        Summary::from_shard(&self.json).ok_or_else(|| match self.json["shard"].is_null() {
            true => format!("{}: not a shard; write shards with `swarmlab sweep --shard I/N --json F`", self.file),
            false => format!("{}: the results are damaged; run this shard again", self.file),
        })
    }
}

/// Exits as the unsharded command would, or with 2 if the shards do not fit together.
pub fn merge(args: &MergeArgs) -> u8 {
    let destinations = Destinations { json: &args.json, junit: &args.junit, report: &args.report, quiet: args.quiet };
    let merged = destinations.check(&[&args.csv], &args.files).map(|()| try_merge(args, &destinations));
    merged.and_then(|merged| merged.map_err(|problem| errln!("{problem}")).ok()).unwrap_or(2)
}

fn try_merge(args: &MergeArgs, destinations: &Destinations) -> Result<u8, String> {
    let scenarios = read_parts(&args.files)?;
    if let [parts] = scenarios.as_slice()
        && parts[0].json["policies"].is_array()
    {
        return Ok(super::compare::merge(parts, args));
    }
    if args.csv.is_some() {
        return Err("--csv applies only to shards of `compare`; use --json, --junit or --report".into());
    }
    let mut summaries = Vec::new();
    for parts in scenarios {
        summaries.extend(Summary::merge(parts.iter().map(Part::summary).collect::<Result<_, _>>()?));
    }
    if args.strict && !summaries.iter_mut().all(Summary::make_strict) {
        return Err(TOO_OLD_FOR_STRICT.into());
    }
    for (index, summary) in summaries.iter().enumerate() {
        destinations.print(summary, index == 0, &|| summary.to_text());
    }
    let plans: Vec<Scenario> = summaries.iter().filter(|_| args.report.is_some()).filter_map(find_plan).collect();
    destinations.print_totals(&[], &summaries);
    Ok(destinations.finish(&summaries, &plans, &|| sweep_json(&summaries)).unwrap_or(2))
}

/// The scenario behind a summary, if it is on this machine. Only the HTML timeline needs it.
fn find_plan(summary: &Summary) -> Option<Scenario> {
    let (file, set) = summary.source();
    let overrides: Vec<Override> = set.iter().map(|text| text.parse().ok()).collect::<Option<_>>()?;
    let path = Some(Path::new(file)).filter(|path| !crate::session::path::is_stream(path))?;
    let plan = scenarios::read(path, &overrides).ok()?;
    if summary.describes(&plan) {
        super::masking::add_usage(&catch_panic(|| plan.usage(summary.first_seed())).unwrap_or_default());
    }
    Some(plan)
}

/// Reads and checks the files, and groups their parts by scenario.
fn read_parts(files: &[PathBuf]) -> Result<Vec<Vec<Part>>, String> {
    let mut scenarios: Vec<Vec<Part>> = Vec::new();
    let size: u64 = files.iter().filter_map(|path| Some(path.metadata().ok()?.len())).sum();
    if size > MAX_MERGED_BYTES {
        return Err(format!(
            "the shards have {size} bytes together; the limit is {MAX_MERGED_BYTES}, so sweep fewer seeds"
        ));
    }
    // A pipe has no size until it is read.
    let mut remaining = MAX_MERGED_BYTES;
    for path in files {
        let file = path.display().to_string();
        let text = read_text(path, remaining).map_err(|problem| format!("{file}: {problem}"))?;
        remaining = remaining.saturating_sub(text.len() as u64);
        let reports = match serde_json::from_str(&text) {
            Ok(Value::Array(several)) if !several.is_empty() => several,
            Ok(single) => vec![single],
            Err(error) => return Err(format!("{file}: invalid JSON: {error}; pass the files that --json wrote")),
        };
        if scenarios.is_empty() {
            scenarios.resize_with(reports.len(), Vec::new);
        } else if scenarios.len() != reports.len() {
            let first = files[0].display();
            return Err(format!(
                "{first} and {file} have different scenarios; run every shard to the end with the same command"
            ));
        }
        for (parts, json) in scenarios.iter_mut().zip(reports) {
            parts.push(Part { file: file.clone(), json });
        }
    }
    scenarios.iter().try_for_each(|parts| check_shards(parts))?;
    Ok(scenarios)
}

/// Checks that the parts come from the same inputs and cover every seed exactly once.
fn check_shards(parts: &[Part]) -> Result<(), String> {
    let mut files: BTreeMap<u64, &str> = BTreeMap::new();
    let mut total = None;
    for part @ Part { file, json } in parts {
        let first = &parts[0];
        let (seeds, shard, runs) =
            part.coverage().ok_or_else(|| format!("{file}: expected the JSON output of `sweep` or `compare`"))?;
        if json["format"] != 1 || !json["digest"].is_string() {
            return Err(format!("{file}: written by another version of swarmlab; run this shard again"));
        }
        let origins = [first, part].map(|each| Origin::from_json(&each.json));
        if origins[0] != origins[1] {
            let [one, other] = origins.map(|it| it.map_or("a release before 0.9.0".into(), |it| it.to_string()));
            return Err(format!(
                "{} is from {one}, but {file} is from {other}; run every shard with one version",
                first.file
            ));
        }
        let differs = |key: &str| json[key] != first.json[key];
        let differences = [
            (differs("scenario"), "scenarios"),
            (differs("first_seed") || differs("last_seed"), "seed ranges"),
            (*total.get_or_insert(shard.count) != shard.count, "shard counts"),
            (differs("digest"), "scenario contents, options or model versions"),
        ];
        if let Some((_, setting)) = differences.iter().find(|(differs, _)| *differs) {
            return Err(format!(
                "{} and {file} have different {setting}; run every shard with the same command",
                first.file
            ));
        }
        if let Some(other) = files.insert(shard.index, file) {
            return Err(format!(
                "shard {}/{} is repeated in {other} and {file}; list it once",
                shard.index, shard.count
            ));
        }
        let expected = shard.seeds(seeds).len() as u64;
        if runs != expected {
            return Err(format!("{file}: incomplete shard with {runs} of {expected} seeds; run it to the end"));
        }
    }
    let total = total.unwrap_or(1);
    let missing = (1..=total).filter(|index| !files.contains_key(index));
    let missing: Vec<String> = missing.take(10).map(|index| format!("{index}/{total}")).collect();
    match missing.is_empty() {
        true => Ok(()),
        false => Err(format!("found {} of {total} shards; missing: {}", files.len(), missing.join(", "))),
    }
}
