//! `swarmlab new`: writes a starter scenario, a copy of an existing one with the files that it needs, or a recorded lab.

use super::input::read_recording;
use super::output;
use super::scenarios::{Source, is_recording_file, names};
use crate::args::NewArgs;
use crate::scenario::{Scenario, write};
use crate::session::Session;
use crate::session::folder::confidential::looks_confidential;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

const STARTER: &str = include_str!("new/starter.toml");

struct NewFile {
    path: PathBuf,
    text: String,
    /// Whether confidential values have been replaced.
    has_placeholders: bool,
    /// What it may still hold that is confidential.
    confidential: Vec<String>,
}

/// Returns 0, or 2 if the scenario cannot be created.
pub fn new(args: &NewArgs) -> u8 {
    let Some(name) = &args.name else {
        for name in names() {
            outln!("{name:<28} {}", Source::find(Path::new(name)).map(|source| source.about()).unwrap_or_default());
        }
        return 0;
    };
    let path = PathBuf::from(format!("{}.toml", name.strip_suffix(".toml").unwrap_or(name)));
    match create(&path, args.from.as_deref()) {
        Ok(()) => {
            outln!("Run it with `swarmlab run {}`.", output::shell_word(&path.to_string_lossy()));
            0
        }
        Err(problem) => {
            errln!("{}", problem.trim_end());
            2
        }
    }
}

fn create(path: &Path, from: Option<&Path>) -> Result<(), String> {
    let name = path.file_stem().unwrap_or_default().to_string_lossy();
    if name.starts_with('.') {
        return Err("the scenario name must not be empty or start with a dot".into());
    }
    let files = match from {
        Some(from) if is_recording_file(from) => {
            let converted = from_recording(from, &name);
            let (text, confidential) = converted.map_err(|problem| format!("{}: {problem}", from.display()))?;
            vec![NewFile { path: path.to_owned(), text, has_placeholders: false, confidential }]
        }
        _ => copies(path, &name, from)?,
    };
    if let Some(taken) = files.iter().map(|file| &file.path).find(|path| path.symlink_metadata().is_ok()) {
        return Err(format!("{}: already exists; choose another name or folder", taken.display()));
    }
    for NewFile { path, text, has_placeholders, confidential } in &files {
        output::create_parent(path)
            .and_then(|()| output::replace_guarded(path, text, !confidential.is_empty()))
            .map_err(|problem| format!("{}: {problem}", path.display()))?;
        let remark = if *has_placeholders { ", with placeholders for its confidential values" } else { "" };
        outln!("Created {}{remark}", path.display());
    }
    output::warn_of_confidential(path, &Vec::from_iter(files.into_iter().flat_map(|file| file.confidential)));
    Ok(())
}

/// The scenario that `save NAME.toml` writes in the recorded lab, and its commands that may be confidential.
fn from_recording(path: &Path, name: &str) -> Result<(String, Vec<String>), String> {
    let replayed = Session::replay(&read_recording(path)?).map_err(|error| error.to_string())?;
    if let Some(warning) = replayed.warning {
        errln!("swarmlab: {warning}");
    }
    let recording = replayed.session.recording();
    let text = write::convert(&recording, name)?;
    super::project::print_notes(&write::seed_notices(&recording));
    Ok((text, recording.confidential_parts()))
}

/// A copy of a scenario or of the starter, and of each file that the copy lacks.
fn copies(path: &Path, name: &str, from: Option<&Path>) -> Result<Vec<NewFile>, String> {
    let shown = path.display().to_string();
    let find = |from: &Path| Source::find(from).map_err(|problem| format!("{}: {problem}", from.display()));
    let source = from.map(find).transpose()?;
    let text = renamed(source.as_ref().map_or(STARTER, |source| &source.text), name);
    let traces = RefCell::new(BTreeSet::new());
    let read_trace = |name: &str| {
        traces.borrow_mut().insert(name.to_owned());
        source.as_ref().ok_or("is not built in")?.trace(name)
    };
    let mut plan = Scenario::parse_with(&shown, &text, &[], &read_trace).map_err(|errors| errors.render())?;
    let mut files = vec![NewFile { path: path.to_owned(), text, has_placeholders: false, confidential: Vec::new() }];
    let Some(source) = &source else { return Ok(files) };
    let mut texts = BTreeMap::new();
    for local in plan.files.values().map(|file| &file.name).chain(&traces.take()) {
        let found = source.files(local).map_err(|problem| format!("{local}: {problem}"))?;
        texts.extend(found.into_iter().map(|(suffix, text)| (format!("{local}{suffix}"), text)));
    }
    plan.read_files(|name| source.files(name), |name| source.is_hidden(name)).map_err(|problem| problem.message)?;
    let confidential = plan.confidential_with(&plan.usage(plan.seed));
    for (name, original) in &texts {
        let target = path.with_file_name(name);
        let text = confidential.with_placeholders(original).into_owned();
        if !std::fs::read_to_string(&target).is_ok_and(|existing| existing == *original || existing == text) {
            let is_confidential =
                source.is_hidden(name) || (text == *original && looks_confidential(name, text.as_bytes()));
            let confidential = Vec::from_iter(is_confidential.then(|| target.display().to_string()));
            files.push(NewFile { path: target, has_placeholders: text != *original, text, confidential });
        }
    }
    Ok(files)
}

/// Replaces the value of the top-level `name`. Keeps comments and layout.
fn renamed(text: &str, name: &str) -> String {
    #[derive(serde::Deserialize)]
    struct Named {
        name: toml::Spanned<String>,
    }
    let mut text = text.to_owned();
    if let Ok(old) = toml::from_str::<Named>(&text) {
        text.replace_range(old.name.span(), &toml::Value::from(name).to_string());
    }
    text
}
