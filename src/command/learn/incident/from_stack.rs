//! `swarmlab incident --from-stack`: adds a stack file to a course as an application of its incidents.
//!
//! A drill supplies the self-contained copy of the stack, without confidential values, and the commands that deploy it.

use crate::command::lesson::{course_folder, incident_sources};
use crate::command::output;
use crate::docker::compose;
use crate::drill::{Drill, Options};
use crate::lesson::incident::Catalogue;
use crate::lesson::incident::from_stack::{Stack, definitions};
use crate::shell::quote;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use std::collections::BTreeMap;
use std::path::Path;

const MAX_FILE_BYTES: u64 = 1 << 20;
/// The hosts that every incident has.
const HOSTS: [&str; 6] = ["m1", "m2", "m3", "w1", "w2", "w3"];
/// Where a drill puts its copy of the stack file.
const STACK_FILE: &str = "files/stack.yml";
const END_OF_FILE: &str = "END_OF_FILE";
/// Leaves room for the names of the services in a DNS label.
const MAX_NAME_LENGTH: usize = 20;

/// The name of the application and of its stack: the file's, if that is usable.
fn name_of(file: &Path) -> String {
    let stem = file.file_stem().unwrap_or_default().to_string_lossy().to_lowercase();
    let words: Vec<&str> = stem.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let name = words.join("-");
    if name.is_empty() || name.len() > MAX_NAME_LENGTH { "app".into() } else { name }
}

fn prepare(file: &Path, name: &str) -> Result<Drill, String> {
    let portable = |path: &Path| path.display().to_string().replace(std::path::MAIN_SEPARATOR, "/");
    let directory = std::env::current_dir().map_err(|error| format!("cannot find the working directory: {error}"))?;
    let variables = std::env::vars_os().map(|(name, value)| (name.display().to_string(), value.display().to_string()));
    let options = Options {
        name: name.to_owned(),
        files: vec![portable(file)],
        directory: portable(&directory),
        variables: variables.collect(),
        managers: Some(3),
        workers: Some(3),
        ..Options::default()
    };
    let drill = Drill::prepare(&options, &|path| crate::real_files::read(Path::new(path), MAX_FILE_BYTES))?;
    if drill.experiments.first().is_none_or(|experiment| experiment.fixed_seed().is_some()) {
        let file = output::shell_word(&file.display().to_string());
        return Err(format!(
            "{file}: the stack does not start on 3 managers and 3 workers\nhelp: `swarmlab drill {file} --managers 3 --workers 3` shows why"
        ));
    }
    Ok(drill)
}

/// A command that writes a file. Text that would be read as a placeholder or end the here-document is encoded.
fn write_command(path: &str, text: &str) -> String {
    if ["%", "@{", "\r", END_OF_FILE].iter().any(|special| text.contains(special)) {
        format!("echo {} | base64 -d > {path}", STANDARD.encode(text))
    } else {
        format!("cat > {path} <<'{END_OF_FILE}'\n{}\n{END_OF_FILE}", text.trim_end_matches('\n'))
    }
}

/// The commands that give the nodes the labels that the drill has chosen for the stack's constraints.
fn label_commands(scenario: &toml::Value) -> Result<Vec<String>, String> {
    let hosts = scenario.get("cluster").and_then(|cluster| cluster.get("host")?.as_array());
    let mut commands = Vec::new();
    for host in hosts.into_iter().flatten() {
        let name = host.get("name").and_then(toml::Value::as_str).unwrap_or_default();
        if !HOSTS.contains(&name) {
            return Err(format!("a constraint names the host `{name}`; use a label, or one of {}", HOSTS.join(", ")));
        }
        for (key, value) in host.get("labels").and_then(toml::Value::as_table).into_iter().flatten() {
            let label = format!("{key}={}", value.as_str().unwrap_or_default());
            commands.push(format!("docker node update --label-add {} {name}", quote(&label)));
        }
    }
    Ok(commands)
}

/// Converts the deployment of one of a drill's scenarios.
fn stack(name: &str, files: &BTreeMap<String, String>, scenario: &str) -> Result<Stack, String> {
    let scenario = toml::Value::Table(scenario.parse().map_err(|error: toml::de::Error| error.to_string())?);
    let step = |wanted: &str| {
        let mut steps = scenario.get("step")?.as_array()?.iter();
        steps.find(|step| step.get("name").and_then(toml::Value::as_str) == Some(wanted))?.get("run")?.as_str()
    };
    let text = files.get(STACK_FILE).ok_or("the drill has no copy of the stack")?;
    let mut config = compose::parse(STACK_FILE, text.as_bytes())?.config;
    let services = config.shift_remove("services").and_then(|it| it.as_object().cloned()).unwrap_or_default();

    let mut setup = label_commands(&scenario)?;
    let folders = step("bind-mounts").and_then(|run| run.lines().next()?.split_once("; "));
    setup.extend(folders.map(|(_, create)| format!("for h in %hosts%; do ssh $h {}; done", quote(create))));
    setup.push("mkdir -p files".into());
    for (path, text) in files.iter().filter(|(path, _)| path.starts_with("files/")) {
        let comment = text.split_once('\n').filter(|_| path == STACK_FILE);
        setup.push(write_command(path, comment.map_or(text.as_str(), |(_, rest)| rest)));
    }
    setup.push(step("deploy").ok_or("the drill does not deploy the stack")?.to_owned());
    Ok(Stack { name: name.to_owned(), setup, services })
}

/// Writes the application and its causes. Existing files are never replaced.
pub(super) fn add(file: &Path, course: Option<&Path>) -> Result<u8, String> {
    let (name, folder) = (name_of(file), course_folder(course));
    let since = if folder.join("incidents").is_dir() { super::catalogue(course)?.revision().local + 1 } else { 1 };
    let drill = prepare(file, &name)?;
    let files = drill.files();
    let stack = stack(&name, &files, &files[&format!("{}.toml", drill.experiments[0].name)]);
    let added = stack.and_then(|stack| definitions(&stack, since)).map_err(|it| format!("{}: {it}", file.display()))?;
    if let Some(path) = added.keys().map(|path| folder.join(path)).find(|path| path.exists()) {
        return Err(format!("{}: already exists; remove it, or rename the stack file", path.display()));
    }
    let mut sources = incident_sources(course);
    sources.extend(added.clone());
    Catalogue::read(&sources).map_err(|errors| errors[0].render())?;
    let confidential = Vec::from_iter(crate::command::drill::hidden_configs(&drill).into_values());
    for (path, text) in &added {
        let path = folder.join(path);
        let written =
            output::create_parent(&path).and_then(|()| output::replace_guarded(&path, text, !confidential.is_empty()));
        written.map_err(|problem| format!("{}: {problem}", path.display()))?;
        outln!("Wrote {}", path.display());
    }
    output::warn_of_confidential(&folder.join("incidents"), &confidential);
    let course = super::options([("course", course.map(|path| path.display().to_string()))]);
    outln!("The incidents of this course now use `{name}`. Read its description and its symptoms, then test it:");
    outln!("  swarmlab incident --verify 1..20{course}");
    Ok(0)
}
