//! The paths that a stack file refers to.

use super::{Need, Reference, short_mount};
use crate::docker::compose::{self, Variables};
use crate::session::folder::{kinds, split};
use serde_json::{Map, Value};

/// `dotenv` is the text of the `.env` beside the file. A file that is not valid YAML refers to little.
pub(in crate::session::folder) fn of_stack(path: &str, content: &[u8], dotenv: &str) -> Vec<Reference> {
    let mut references = Vec::new();
    let text = kinds::decode(content);
    if text.lines().any(uses_variable) {
        references.push(Reference::file(".env", Need::Secret));
    }
    if let Some((stem @ ("compose" | "docker-compose"), _)) = split(path).1.rsplit_once('.') {
        references.push(Reference::file(&format!("{stem}.override.y*ml"), Need::Text));
    }
    let Ok(document) = compose::parse(path, content) else { return references };
    let config = Value::Object(document.config);
    let variables = variables(dotenv);
    for (section, need) in [("secrets", Need::Secret), ("configs", Need::Exact)] {
        let files = members(&config[section]).into_iter().flat_map(|object| strings(&object["file"], &variables));
        references.extend(files.map(|file| Reference::file(&file, need)));
    }
    for service in members(&config["services"]) {
        add_service(service, &variables, &mut references);
    }
    references
}

fn add_service(service: &Value, variables: &Variables, references: &mut Vec<Reference>) {
    references.extend(strings(&service["env_file"], variables).iter().map(|file| Reference::file(file, Need::Secret)));
    // A variable without a value is taken from the client's environment.
    let inherits = match &service["environment"] {
        Value::Array(entries) => entries.iter().filter_map(Value::as_str).any(|entry| !entry.contains('=')),
        other => members(other).contains(&&Value::Null),
    };
    if inherits {
        references.push(Reference::file(".env", Need::Secret));
    }
    let settings = ["command", "entrypoint", "environment", "healthcheck"].map(|key| strings(&service[key], variables));
    let settings = settings.concat().join(" ");
    for volume in members(&service["volumes"]) {
        let Some((mount, target)) = bind_mount(volume, variables) else { continue };
        // Settings name a mounted file by its path in the container.
        let prefix = format!("{}/", target.trim_end_matches('/'));
        let inside = settings.split(|c: char| c.is_whitespace() || "=;\"'()".contains(c));
        for file in inside.filter_map(|word| word.strip_prefix(&prefix)) {
            references.push(Reference::file(&format!("{}/{file}", mount.path), Need::Text));
        }
        references.push(mount);
    }
}

/// The source and the target of an entry of `volumes`.
fn bind_mount(volume: &Value, variables: &Variables) -> Option<(Reference, String)> {
    if volume.is_string() {
        let text = strings(volume, variables).pop()?;
        return short_mount(&text).map(|(mount, target)| (mount, target.to_owned()));
    }
    let source = strings(&volume["source"], variables).pop().filter(|_| volume["type"] == "bind")?;
    Some((Reference::mount(&source, volume["read_only"] == true), strings(&volume["target"], variables).pop()?))
}

fn uses_variable(line: &str) -> bool {
    !line.trim_start().starts_with('#') && line.split("$$").any(|part| part.contains('$'))
}

fn variables(dotenv: &str) -> Variables {
    let mut variables = Variables::from([("PWD".into(), ".".into())]);
    for (name, value) in dotenv.lines().filter_map(|line| line.split_once('=')) {
        variables
            .insert(name.trim_start_matches("export ").trim().into(), value.trim().trim_matches(['"', '\'']).into());
    }
    variables
}

/// The elements of a list, or the values of a mapping.
fn members(value: &Value) -> Vec<&Value> {
    match value {
        Value::Array(elements) => elements.iter().collect(),
        Value::Object(mapping) => mapping.values().collect(),
        _ => Vec::new(),
    }
}

/// The strings in a value. Each is interpolated alone, so that one missing variable does not hide the other paths.
fn strings(value: &Value, variables: &Variables) -> Vec<String> {
    if !value.is_string() {
        return members(value).into_iter().flat_map(|member| strings(member, variables)).collect();
    }
    let alone = Map::from_iter([("value".to_owned(), value.clone())]);
    let interpolated = compose::interpolate(&alone, variables).unwrap_or_default();
    interpolated.values().filter_map(Value::as_str).map(str::to_owned).collect()
}
