//! Finds and loads scenarios: files, or the ones built into the program.

use super::catalogue::{WHERE_LISTED, suggestion};
use super::masking;
use super::results::Destinations;
use crate::args::TestArgs;
use crate::confidential::ConfidentialValues;
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::real_files::{ScenarioFolder, read_text};
use crate::scenario::{Override, Scenario};
use crate::session::shell::MAX_SHELL_BYTES;
use crate::session::{MAX_RECORDING_BYTES, RECORDING_HEAD, Recording};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The names of the built-in scenarios.
pub fn names() -> impl Iterator<Item = &'static str> {
    super::embedded().scenarios().map(|(name, _)| name)
}

/// The built-in scenario of this name, unless a file has the name too.
fn built_in(name: &Path) -> Option<&'static str> {
    let (_, text) = super::embedded().scenarios().find(|(known, _)| name.as_os_str() == *known)?;
    (!name.is_file()).then_some(text)
}

/// Whether an argument names a scenario rather than a recording, which may end in `.toml` too.
pub fn is_scenario(path: &Path) -> bool {
    let recorded = || read_text(path, MAX_RECORDING_BYTES as u64).is_ok_and(|text| text.starts_with(RECORDING_HEAD));
    path.extension().map_or_else(
        || !path.exists() || path.is_dir(),
        |extension| (extension == "toml" || has_yaml_name(path)) && !recorded(),
    )
}

/// Whether a text is a recording, even a damaged one.
fn is_recording(text: &str) -> bool {
    text.trim_start().starts_with(RECORDING_HEAD) || Recording::parse(text).is_ok()
}

/// Whether a regular file is a recording. A pipe could be read only once.
pub fn is_recording_file(path: &Path) -> bool {
    path.is_file() && read_text(path, MAX_RECORDING_BYTES as u64).is_ok_and(|text| is_recording(&text))
}

fn has_yaml_name(path: &Path) -> bool {
    path.extension().is_some_and(|it| it.eq_ignore_ascii_case("yml") || it.eq_ignore_ascii_case("yaml"))
}

/// Whether a file is YAML. A scenario may have any name, and may contain a stack file in one of its steps.
fn is_stack_file(path: &Path, text: &str) -> bool {
    let mut lines = text.lines();
    let has_services = lines.clone().any(|line| line.starts_with("services:"));
    let has_format = lines.any(|line| line.split_once('=').is_some_and(|(key, _)| key.trim() == "format"));
    (has_yaml_name(path) || has_services) && !has_format && !is_recording(text)
}

fn not_toml(path: &Path) -> String {
    format!(
        "this is YAML, not a scenario; test a stack file with `swarmlab drill {}`, or see `swarmlab docs ci` for a \
         scenario that deploys it",
        super::output::shell_word(&path.to_string_lossy())
    )
}

fn not_a_scenario(path: &Path) -> String {
    format!(
        "this is a recording, not a scenario; convert it with `swarmlab new NAME --from {}`, or open it with \
         `swarmlab play` or `swarmlab why`",
        super::output::shell_word(&path.to_string_lossy())
    )
}

/// Reads a script for `swarmlab shell`. For a recording, a scenario or a stack file, the error names the right subcommand.
pub fn read_script(path: &Path) -> Result<String, String> {
    let file = super::output::shell_word(&path.to_string_lossy());
    if is_recording_file(path) {
        return Err(format!("this is a recording, not a script; open it with `swarmlab play {file}`"));
    }
    let text = read_text(path, MAX_SHELL_BYTES as u64)?;
    // A script may have any name, and may write either kind of file in a here-document, so its start decides.
    let mut lines = text.lines().map(str::trim);
    let first_line = lines.find(|line| !line.is_empty() && !line.starts_with('#')).unwrap_or_default();
    let starts_as_yaml =
        first_line.split_whitespace().next().is_some_and(|word| word == "---" || (word.ends_with(':') && word != ":"));
    if starts_as_yaml && is_stack_file(path, &text) {
        return Err(format!(
            "this is YAML, not a script; test a stack file with `swarmlab drill {file}`, or copy it into a lab with `put`"
        ));
    }
    let has_format =
        text.parse::<toml::Table>().is_ok_and(|table| table.get("format").is_some_and(toml::Value::is_integer));
    if has_format || first_line.starts_with("format =") {
        return Err(format!("this is a scenario, not a script; run it with `swarmlab run {file}`"));
    }
    Ok(text)
}

/// The text of a scenario and the location of its `[files]`.
pub struct Source {
    pub text: String,
    /// `None` for a built-in scenario.
    folder: Option<ScenarioFolder>,
}

impl Source {
    pub fn find(path: &Path) -> Result<Self, String> {
        if let Some(text) = built_in(path) {
            return Ok(Self { text: text.to_owned(), folder: None });
        }
        if path.is_dir() {
            return Err("this is a folder; name a scenario file in it".into());
        }
        let text = read_text(path, SCENARIO_FILE_BYTES).map_err(|problem| {
            let mut with_extension = ["toml", "rec"].into_iter().map(|extension| path.with_extension(extension));
            if path.extension().is_none()
                && !path.exists()
                && let Some(file) = with_extension.find(|file| file.is_file())
            {
                return format!("{problem}; did you mean `{}`?", file.display());
            }
            match suggestion(&path.file_stem().unwrap_or_default().to_string_lossy()) {
                // A recording may be larger than a scenario.
                _ if is_recording_file(path) => not_a_scenario(path),
                _ if path.exists() => problem,
                Some(question) => format!("{problem}; {question}"),
                None if path.extension().is_none() => {
                    format!("{problem}; {WHERE_LISTED}")
                }
                None => problem,
            }
        })?;
        if is_stack_file(path, &text) {
            return Err(not_toml(path));
        }
        Ok(Self { text, folder: Some(ScenarioFolder::of(path)) })
    }

    /// The description, without the cost of checking the whole scenario.
    pub fn about(&self) -> String {
        let table: toml::Table = self.text.parse().unwrap_or_default();
        table.get("about").and_then(toml::Value::as_str).unwrap_or_default().to_owned()
    }

    /// Reads an entry of `[files]`. Each text comes with the suffix to add to its path: `/NAME` in a folder, else nothing.
    pub fn files(&self, name: &str) -> Result<Vec<(String, String)>, String> {
        match &self.folder {
            Some(folder) => folder.files(name),
            None => Ok(vec![(String::new(), built_in_file(name)?)]),
        }
    }

    /// Whether a file beside the scenario [is hidden from others](super::folder::is_hidden).
    pub fn is_hidden(&self, name: &str) -> bool {
        self.folder.as_ref().is_some_and(|folder| super::folder::is_hidden(folder.path(), name))
    }

    /// Reads a CSV file beside the scenario.
    pub fn trace(&self, name: &str) -> Result<String, String> {
        self.folder.as_ref().map_or_else(|| built_in_file(name), |folder| folder.trace(name))
    }
}

fn built_in_file(name: &str) -> Result<String, String> {
    let found = super::embedded().folder("scenarios").find(|(path, _)| Path::new(path) == Path::new(name));
    found.map(|(_, text)| text.to_owned()).ok_or_else(|| "is not built in".into())
}

/// Reads and checks a scenario. The error is ready to print.
pub fn read(path: &Path, overrides: &[Override]) -> Result<Scenario, String> {
    parse(path, &find(path)?, overrides)
}

/// Reads the text of a scenario. The error is ready to print.
pub fn find(path: &Path) -> Result<Source, String> {
    Source::find(path).map_err(|problem| format!("{}: {problem}\n", path.display()))
}

/// Checks the scenario that was found at `path`, and reads its files. From then on, its confidential values are masked.
/// The error is ready to print.
pub fn parse(path: &Path, source: &Source, overrides: &[Override]) -> Result<Scenario, String> {
    let shown = path.display().to_string();
    let mut values = ConfidentialValues::default();
    overrides.iter().for_each(|setting| setting.add_to(&mut values));
    masking::add(&values);
    let parsed = Scenario::parse_with(&shown, &source.text, overrides, &|name| source.trace(name));
    let mut plan = parsed.map_err(|errors| {
        if is_recording(&source.text) {
            return format!("{shown}: {}\n", not_a_scenario(path));
        }
        let axis = errors.undeclared_axis(overrides);
        let help = axis.map(|key| format!("to vary a value that steps use as ${key}, declare it in [vars]"));
        errors.render() + &help.unwrap_or_default()
    })?;
    let read = plan.read_files(|name| source.files(name), |name| source.is_hidden(name));
    read.map_err(|problem| format!("{shown}: {}\n", problem.message))?;
    masking::add(&plan.confidential);
    Ok(plan)
}

/// Reads and checks a scenario, or prints what is wrong with it.
pub fn load(path: &Path) -> Option<Scenario> {
    load_with(path, &[])
}

/// Like [`load`], with `--set` arguments.
pub fn load_with(path: &Path, overrides: &[Override]) -> Option<Scenario> {
    read(path, overrides).map_err(|problem| err!("{problem}")).ok()
}

/// A built-in scenario takes precedence over a folder with its name.
pub fn is_folder(path: &Path) -> bool {
    path.is_dir() && built_in(path).is_none()
}

/// The `*.toml` files in a folder and its subfolders, sorted. Hidden entries and the subfolder `skip` are left out.
pub fn find_in(folder: &Path, skip: Option<&Path>) -> Result<Vec<PathBuf>, String> {
    let (mut files, mut pending) = (Vec::new(), vec![folder.to_owned()]);
    // Symbolic links can form cycles.
    let mut visited: BTreeSet<_> = skip.into_iter().chain([folder]).map(|path| path.canonicalize().ok()).collect();
    while let Some(folder) = pending.pop() {
        let entries =
            std::fs::read_dir(&folder).map_err(|error| format!("{}: read failed: {error}", folder.display()))?;
        let visible = entries.flatten().filter(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."));
        for path in visible.map(|entry| entry.path()).collect::<BTreeSet<_>>() {
            if !path.is_dir() {
                files.extend(super::output::is_toml(&path).then_some(path));
            } else if visited.insert(path.canonicalize().ok()) {
                pending.push(path);
            }
        }
    }
    files.sort();
    Ok(files)
}

/// The scenario, its traces and its `[files]`, which no output may overwrite.
pub fn input_files(scenario: &Path, plan: &Scenario) -> Vec<PathBuf> {
    let workloads = plan.document().get("workload").and_then(toml::Value::as_array).into_iter().flatten();
    let traces = workloads.filter_map(|workload| workload.get("trace")?.as_str());
    let hosts = plan.document().get("cluster").and_then(|it| it.get("host")?.as_array()).into_iter().flatten();
    let traces = traces.chain(hosts.filter_map(|host| host.get("file")?.as_str()));
    let mut inputs: Vec<PathBuf> = traces.map(|trace| scenario.with_file_name(trace)).collect();
    inputs.push(scenario.to_owned());
    for (on_host, local) in plan.document().get("files").and_then(toml::Value::as_table).into_iter().flatten() {
        let local = scenario.with_file_name(local.as_str().unwrap_or_default());
        let prefix = format!("{on_host}/");
        // A folder such as `.` also holds the reports of an earlier run.
        let members = plan.files.iter().filter(|(_, file)| !super::output::is_report(file.content()));
        inputs.extend(members.filter_map(|(path, _)| Some(local.join(path.strip_prefix(&prefix)?))));
        inputs.push(local);
    }
    inputs
}

/// Loads the scenarios of `run` or `sweep` and checks its output paths, or prints what is wrong.
pub fn load_tests(args: &TestArgs, outputs: &[&Option<PathBuf>]) -> Option<Vec<Scenario>> {
    let mut files = Vec::new();
    for path in &args.files {
        let found = if is_folder(path) { find_in(path, args.out.as_deref()) } else { Ok(vec![path.clone()]) };
        let found = found.map_err(|problem| errln!("{problem}")).ok()?;
        if found.is_empty() {
            errln!("{}: this folder contains no scenario files (*.toml)", path.display());
            return None;
        }
        files.extend(found);
    }
    let plans: Vec<Scenario> = files.iter().map(|file| load_with(file, &args.settings())).collect::<Option<_>>()?;
    let inputs: Vec<_> = files.iter().zip(&plans).flat_map(|(file, plan)| input_files(file, plan)).collect();
    Destinations::from(args).check(outputs, &inputs)?;
    super::artifacts::prepare(args.out.as_deref(), &plans)?;
    Some(plans)
}
