//! `docker compose`: finds and reads a project's files, and builds and pushes its images.
//!
//! `build` and `push` read only `image`, `build` and `profiles`, so files that the loader would reject can still be built.

mod containers;
mod project;

pub use containers::{down, ps, up};
pub use project::config;

use super::distribution::{build_context, build_image, push_image};
use crate::docker::compose::{self, Variables, absolute, interpolate};
use crate::docker::invocation::unmodelled;
use crate::docker::script::{Context, Finish, Stop};
use crate::i18n::t;
use crate::swarm::api::distribution::Build;
use serde_json::{Map, Value, json};

/// In order of preference.
const DEFAULT_FILES: [&str; 4] = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

/// Maximum size of the values in `.env`, which can refer to each other.
const MAX_ENV_BYTES: usize = 1 << 20;

/// The files of a project, after interpolation.
struct Source {
    name: String,
    directory: String,
    variables: Variables,
    files: Vec<Map<String, Value>>,
    /// The files overlaid, without validation.
    merged: Value,
    /// The services that the arguments name, or else all that need no profile.
    selected: Vec<String>,
}

/// A service with a `build` section.
struct Target {
    build: Build,
    dockerfile: String,
    /// Only services with an `image` are pushed.
    has_image: bool,
}

fn merge(base: &mut Value, overlay: Value) {
    match (base, overlay) {
        (Value::Object(base), Value::Object(overlay)) => {
            for (key, value) in overlay {
                let value = if key == "build" && value.is_string() { json!({ "context": value }) } else { value };
                merge(base.entry(key).or_insert(json!({})), value);
            }
        }
        (base, overlay) => *base = overlay,
    }
}

fn paths(context: &mut Context) -> Result<Vec<String>, Stop> {
    if context.flags.changed("file") {
        return Ok(context.flags.all("file").map(str::to_owned).collect());
    }
    if let Some(list) = context.environment.variables.get("COMPOSE_FILE") {
        return Ok(list.split(':').map(str::to_owned).collect());
    }
    for name in DEFAULT_FILES {
        if context.file(name)?.is_ok() {
            let override_file = name.replace(".y", ".override.y");
            return Ok(if context.file(&override_file)?.is_ok() {
                vec![name.into(), override_file]
            } else {
                vec![name.into()]
            });
        }
    }
    Err(Stop::Failed("no configuration file provided: not found".into()))
}

/// The environment, completed from `.env`. `docker stack deploy` does not read that file.
fn variables(context: &mut Context, directory: &str) -> Result<Variables, Stop> {
    let content = context.file(&absolute(directory, ".env"))?.unwrap_or_default();
    let environment = &context.environment.variables;
    let (mut variables, mut size) = (Variables::clone(environment), 0);
    for line in String::from_utf8_lossy(&content).trim_start_matches('\u{feff}').lines().map(str::trim) {
        let Some((name, value)) = line.trim_start_matches("export ").split_once('=') else { continue };
        let (name, value) = (name.trim(), value.trim());
        if name.starts_with('#') || environment.contains_key(name) {
            continue;
        }
        let quoted = |quote| value.strip_prefix(quote).and_then(|rest| rest.split(quote).next());
        let value = match quoted('\'') {
            Some(literal) => literal.to_owned(),
            None => {
                let raw = quoted('"').or(value.split(" #").next().map(str::trim_end));
                text(&interpolate(&[(name.to_owned(), json!(raw))].into_iter().collect(), &variables)?[name])
            }
        };
        size += value.len();
        if size > MAX_ENV_BYTES {
            return Err(format!("swarmlab: .env expands to more than {MAX_ENV_BYTES} bytes").into());
        }
        variables.insert(name.to_owned(), value);
    }
    Ok(variables)
}

fn text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

/// A list, or a mapping as `NAME=VALUE` pairs.
fn list(value: &Value) -> Vec<String> {
    let pair = |(name, value): (&String, &Value)| {
        if value.is_null() { name.clone() } else { format!("{name}={}", text(value)) }
    };
    value.as_array().into_iter().flatten().map(text).chain(value.as_object().into_iter().flatten().map(pair)).collect()
}

fn read(context: &mut Context) -> Result<Source, Stop> {
    let paths = paths(context)?;
    let directory = absolute(&absolute(&context.environment.directory, &paths[0]), "..");
    let variables = variables(context, &directory)?;
    let (mut project, mut files) = (json!({}), Vec::new());
    for path in &paths {
        let content = context.file(path)?.map_err(|error| format!("open {path}: {error}"))?;
        let config = interpolate(&compose::parse(path, &content)?.config, &variables)?;
        merge(&mut project, Value::Object(config.clone()));
        files.push(config);
    }
    let services = project["services"].as_object().ok_or_else(|| "services must be a mapping".to_owned())?;
    if project.get("include").is_some() || services.values().any(|service| service.get("extends").is_some()) {
        return Err(unmodelled("`include` or `extends` in docker compose").into());
    }
    let requested = context.arguments();
    if let Some(name) = requested.iter().find(|name| !services.contains_key(*name)) {
        return Err(format!("no such service: {name}").into());
    }
    let project_name = context.flags.text("project-name").or(variables.get("COMPOSE_PROJECT_NAME").map(String::as_str));
    let mut prefix =
        project_name.or(project["name"].as_str()).or(directory.rsplit('/').next()).unwrap_or_default().to_lowercase();
    prefix.retain(|c| c.is_ascii_alphanumeric() || c == '-' || c == '_');
    let is_selected = |name: &&String| match requested {
        [] => services[*name].get("profiles").is_none(),
        _ => requested.contains(name),
    };
    let selected = services.keys().filter(is_selected).cloned().collect();
    Ok(Source { name: prefix, directory, variables, files, merged: project, selected })
}

/// Those of the services that have a `build` section.
fn targets(context: &mut Context, source: &Source, services: &[String]) -> Result<Vec<Target>, Stop> {
    let Source { name: prefix, directory, variables, merged, .. } = source;
    let mut targets = Vec::new();
    for name in services {
        let service = &merged["services"][name];
        let Some(section) = service.get("build") else { continue };
        let keys = section.as_object().ok_or_else(|| format!("services.{name}.build must be a string or a mapping"))?;
        let supported = ["context", "dockerfile", "dockerfile_inline", "args", "target", "tags"];
        for key in keys.keys().filter(|key| !supported.contains(&key.as_str())) {
            context.assume(t!(images_instruction_ignored, keyword = format!("build.{key}")));
        }
        let folder = build_context(directory, section["context"].as_str().unwrap_or("."))?;
        let dockerfile = absolute(&folder, section["dockerfile"].as_str().unwrap_or("Dockerfile"));
        let image = service["image"].as_str();
        let mut tags = vec![image.map_or_else(|| format!("{prefix}-{name}"), str::to_owned)];
        tags.extend(list(&section["tags"]));
        let complete = |name: String| variables.get(&name).map_or(name.clone(), |value| format!("{name}={value}"));
        let arguments = list(&section["args"]).into_iter().map(complete).collect();
        let (inline, target) = (text(&section["dockerfile_inline"]), text(&section["target"]));
        let build = Build { context: folder, dockerfile: inline, tags, arguments, target, ..Build::default() };
        targets.push(Target { build, dockerfile, has_image: image.is_some() });
    }
    Ok(targets)
}

impl Target {
    fn build(&self, context: &mut Context) -> Result<(), Stop> {
        build_image(context, self.build.clone(), &self.dockerfile).map(drop)
    }

    fn push(&self, context: &mut Context) -> Result<(), Stop> {
        if !self.has_image {
            context.err(format!(" {} Skipped\n", self.build.tags[0]));
            return Ok(());
        }
        self.build.tags.iter().try_for_each(|tag| push_image(context, tag))
    }
}

pub fn build(context: &mut Context) -> Result<Finish, Stop> {
    let source = read(context)?;
    let targets = targets(context, &source, &source.selected)?;
    if targets.is_empty() {
        context.err("No services to build\n");
    }
    if context.flags.is_set("pull") {
        context.assume(t!(images_instruction_ignored, keyword = "--pull"));
    }
    for target in targets {
        target.build(context)?;
        if context.flags.is_set("push") {
            target.push(context)?;
        }
    }
    Ok(Finish::default())
}

pub fn push(context: &mut Context) -> Result<Finish, Stop> {
    let source = read(context)?;
    targets(context, &source, &source.selected)?.iter().try_for_each(|target| target.push(context))?;
    Ok(Finish::default())
}
