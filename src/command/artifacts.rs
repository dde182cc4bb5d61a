//! The `--out` folder: the report and trace of each failing seed, and shrunk scenarios.

use super::output;
use super::workers::catch_panic;
use crate::report::{RunReport, Summary, shell_word, trace_lines};
use crate::scenario::run::RunOptions;
use crate::scenario::shrink::{CopiedFile, shrink};
use crate::scenario::{Override, Scenario};
use crate::session::path::retry_rename;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Creates the folder, or prints why it cannot be used.
pub fn prepare(folder: Option<&Path>, plans: &[Scenario]) -> Option<()> {
    let Some(folder) = folder else { return Some(()) };
    let mut names = BTreeSet::new();
    if let Some(plan) = plans.iter().find(|plan| !names.insert(&plan.name)) {
        errln!("two scenarios are named {}, so their files in --out would overwrite each other", plan.name);
        return None;
    }
    let created = std::fs::create_dir_all(folder);
    created.map_err(|error| errln!("{}: cannot create the directory: {error}", folder.display())).ok()
}

fn seed_file(folder: &Path, plan: &Scenario, seed: u64, extension: &str) -> PathBuf {
    folder.join(format!("{}-seed-{seed}.{extension}", plan.name))
}

pub fn has_seed(folder: &Path, plan: &Scenario, seed: u64) -> bool {
    ["trace.jsonl", "panic.txt"].iter().any(|extension| seed_file(folder, plan, seed, extension).exists())
}

/// Moves the files of an earlier failure to `earlier/` if its seed is `covered` by this command and does not fail now.
pub fn set_aside(folder: &Path, plan: &Scenario, summary: &Summary, covered: &dyn Fn(u64) -> bool) -> Option<()> {
    let failing: BTreeSet<u64> = summary.failing().map(|trial| trial.seed).collect();
    let is_stale = |name: &String| {
        let parts = name.strip_prefix(&format!("{}-seed-", plan.name)).and_then(|rest| rest.split_once('.'));
        parts.is_some_and(|(seed, extension)| {
            ["json", "trace.jsonl", "panic.txt"].contains(&extension)
                && seed.parse().is_ok_and(|seed| covered(seed) && !failing.contains(&seed))
        })
    };
    let names =
        std::fs::read_dir(folder).into_iter().flatten().flatten().flat_map(|entry| entry.file_name().into_string());
    move_to_earlier(folder, &names.filter(is_stale).collect::<Vec<_>>())
}

/// Moves the shrunk scenario of an earlier sweep to `earlier/`, unless it is the scenario that is being swept.
pub fn set_aside_shrunk(folder: &Path, plan: &Scenario) -> Option<()> {
    let names = ["toml", "files"].map(|extension| format!("{}.min.{extension}", plan.name));
    let shrunk = folder.join(&names[0]).canonicalize().ok();
    if shrunk.is_none() || shrunk == Path::new(&plan.path).canonicalize().ok() {
        return Some(());
    }
    move_to_earlier(folder, &names.into_iter().filter(|name| folder.join(name).exists()).collect::<Vec<_>>())
}

fn move_to_earlier(folder: &Path, names: &[String]) -> Option<()> {
    let earlier = folder.join("earlier");
    for name in names {
        let target = earlier.join(name);
        let free = output::backups(&target).find(|backup| !backup.exists()).filter(|_| target.exists());
        let moved = std::fs::create_dir_all(&earlier)
            .and_then(|()| free.map_or(Ok(()), |free| retry_rename(|| std::fs::rename(&target, &free))))
            .and_then(|()| retry_rename(|| std::fs::rename(folder.join(name), &target)));
        // Another shard may have moved it first.
        if let Some(error) = moved.err().filter(|error| error.kind() != std::io::ErrorKind::NotFound) {
            errln!("{}: cannot move an earlier result here: {error}", target.display());
            return None;
        }
    }
    if !names.is_empty() {
        errln!("swarmlab: moved the results of earlier failures to {}", earlier.display());
    }
    Some(())
}

/// Runs a failing seed again with tracing, and writes its report and its trace.
pub fn write_seed(folder: &Path, plan: &Scenario, overrides: &[Override], seed: u64) -> Result<(), String> {
    let files = catch_panic(|| {
        let outcome = plan.run(&RunOptions { seed: Some(seed), ..RunOptions::default() });
        // This seed may use a credential that the others have not revealed yet.
        let confidential = plan.confidential_in(&outcome.session);
        let files =
            [("json", RunReport::new(plan, overrides, &outcome).to_json()), ("trace.jsonl", trace_lines(&outcome))];
        files.map(|(extension, text)| (extension, confidential.mask_output(&text).into_owned())).to_vec()
    });
    let replay = crate::report::sweep::replay(plan, seed);
    for (extension, text) in files.unwrap_or_else(|panic| vec![("panic.txt", format!("{panic}\n{replay}\n"))]) {
        let path = seed_file(folder, plan, seed, extension);
        output::write_report(&path, &text).map_err(|problem| format!("{}: {problem}", path.display()))?;
    }
    Ok(())
}

/// Shrinks the [main failure](Summary::main_failure) to `NAME.min.toml`. `None` if a file cannot be written.
pub fn write_shrunk(folder: &Path, plan: &Scenario, summary: &mut Summary, cancelled: &dyn Fn() -> bool) -> Option<()> {
    let Some(seed) = summary.main_failure().map(|trial| trial.seed) else {
        if summary.exit_status() != 0 {
            errln!("{}: nothing to shrink, because no single run failed", plan.name);
        }
        return Some(());
    };
    errln!("\nShrinking {}, seed {seed}", plan.name);
    let shrunk = catch_panic(|| shrink(plan, &RunOptions { seed: Some(seed), ..RunOptions::default() }, cancelled));
    let shrunk = match shrunk.unwrap_or_else(|panic| Err(format!("the model panicked: {panic}"))) {
        Ok(shrunk) => shrunk,
        Err(reason) => {
            errln!("  cannot shrink: {reason}");
            return Some(());
        }
    };
    let path = folder.join(format!("{}.min.toml", plan.name));
    let scenario_folder = Path::new(&plan.path).parent().unwrap_or(Path::new("."));
    let mut hidden = Vec::new();
    for file in &shrunk.files {
        let Some(content) = &file.content else { continue };
        // It may hold more than the values that were recognised.
        let is_hidden = super::folder::is_hidden(scenario_folder, &file.original);
        write_keeping_old(&folder.join(&file.path), content, is_hidden)?;
        hidden.extend(is_hidden.then(|| file.path.clone()));
    }
    output::warn_of_confidential(folder, &hidden);
    write_keeping_old(&path, &shrunk.text, false)?;
    let early = if shrunk.complete { "" } else { ", stopped early" };
    errln!("  check:   {}\n  result:  {shrunk} ({} runs{early})", shrunk.check, shrunk.runs);
    for CopiedFile { path, original, .. } in shrunk.files.iter().filter(|file| file.content.is_none()) {
        let copy = shell_word(&folder.join(path).to_string_lossy());
        errln!("  omitted: {original}, because the failure depends on a confidential value in it; copy it to {copy}");
    }
    errln!("  replay:  swarmlab run {} --seed {seed}", shell_word(&path.to_string_lossy()));
    summary.shrunk = Some(shrunk.text);
    Some(())
}

/// An earlier shrunk scenario may have been edited, so it is backed up.
fn write_keeping_old(path: &Path, text: &str, is_confidential: bool) -> Option<()> {
    let written = output::create_parent(path).and_then(|()| {
        let differs = path.is_file() && !std::fs::read(path).is_ok_and(|old| old == text.as_bytes());
        let backup = differs.then(|| output::back_up(path)).transpose()?;
        output::replace_guarded(path, text, is_confidential).map(|()| backup)
    });
    output::announce(path, written).then_some(())
}
