//! Scenarios, and the sets of files that stand in for folders.

use super::protocol::Problem;
use super::replies::ListedScenario;
use crate::embedded::Embedded;
use crate::lesson::Sources;
use crate::scenario::Scenario;
use std::collections::BTreeMap;

/// The file at `path` with an empty name, or the files in that folder with their relative paths.
pub fn lookup<T: Clone>(files: &BTreeMap<String, T>, path: &str) -> Vec<(String, T)> {
    let prefix: String =
        path.split('/').filter(|part| !["", "."].contains(part)).flat_map(|part| [part, "/"]).collect();
    if let Some(content) = files.get(prefix.trim_end_matches('/')) {
        return vec![(String::new(), content.clone())];
    }
    files.iter().filter_map(|(name, content)| Some((name.strip_prefix(&prefix)?.to_owned(), content.clone()))).collect()
}

/// The scenarios that the start page lists.
pub fn list_scenarios(embedded: &Embedded) -> Vec<ListedScenario> {
    let describe = |(name, text): (_, &str)| {
        let table: toml::Table = text.parse().ok()?;
        let mut steps = table.get("step").and_then(toml::Value::as_array).into_iter().flatten();
        Some(ListedScenario {
            name: String::from(name),
            about: table.get("about").and_then(toml::Value::as_str).unwrap_or_default().to_owned(),
            has_captions: steps.any(|step| step.get("caption").is_some()),
        })
    };
    embedded.scenarios().filter_map(describe).collect()
}

/// Reads a built-in scenario, or one of `files`.
pub fn scenario(name: &str, files: Option<Sources>, embedded: &Embedded) -> Result<Scenario, Problem> {
    let path = if files.is_some() { name.to_owned() } else { format!("{name}.toml") };
    let files = files.unwrap_or_else(|| embedded.sources("scenarios"));
    let text = files.get(&path).ok_or_else(|| Problem::new("unknown_scenario", name))?;
    let missing = "is missing or is not UTF-8 text; open it together with the scenario";
    let read = |name: &str| files.get(name.trim_start_matches("./")).cloned().ok_or_else(|| missing.to_owned());
    let mut plan = Scenario::parse_with(&path, text, &[], &read)
        .map_err(|errors| Problem::new("bad_scenario", errors.render()))?;
    let read_entry = |local: &str| {
        let suffixed = |(name, text): (String, String)| (if name.is_empty() { name } else { format!("/{name}") }, text);
        let found = Vec::from_iter(lookup(&files, local).into_iter().map(suffixed));
        if found.is_empty() { Err(missing.to_owned()) } else { Ok(found) }
    };
    let read = plan.read_files(read_entry, |_| false);
    read.map_err(|problem| Problem::new("bad_scenario", format!("{path}: {}", problem.message)))?;
    Ok(plan)
}
