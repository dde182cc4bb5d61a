//! Tells a stack file from the other YAML of a repository, such as override files and workflows.

use super::data::last_name;
use crate::docker::compose;
use crate::encoding;
use serde_json::Value;

/// Keys of a service that only Docker Compose accepts or acts on.
const COMPOSE_KEYS: [&str; 5] = ["build", "develop", "extends", "mem_limit", "profiles"];

/// Why a file is not a complete stack. A file that is meant as one but has a mistake is not skipped.
pub(crate) fn reason_to_skip(path: &str, content: &[u8]) -> Option<String> {
    let Ok(document) = compose::parse(path, content) else {
        let text = encoding::decode_lossy(content);
        let is_template = text.contains("{%") || text.contains("{{-");
        let has_services = text.lines().any(|line| line.starts_with("services:"));
        return match (is_template, has_services) {
            (true, _) => Some("it is a template".into()),
            (false, has_services) => (!has_services).then(|| "it has no services".into()),
        };
    };
    let config = &document.config;
    let Some(services) = config.get("services").and_then(Value::as_object).filter(|it| !it.is_empty()) else {
        let is_misspelt =
            config.keys().any(|key| key != "services" && resembles(key, "services") && has_image(&config[key]));
        return (!is_misspelt).then(|| "it has no services".into());
    };
    if last_name(path).contains(".override.") {
        return Some("it is an override file".into());
    }
    let lacks_image =
        |service: &Value| service.as_object().is_none_or(|it| !it.keys().any(|key| resembles(key, "image")));
    if let Some((name, _)) = services.iter().find(|(_, service)| lacks_image(service)) {
        return Some(format!("service {name} has no image"));
    }
    let is_for_compose = ["name", "include"].iter().any(|key| config.contains_key(*key))
        || config.get("version").and_then(Value::as_str).is_some_and(|version| version.starts_with('2'))
        || services
            .values()
            .any(|it| it["depends_on"].is_object() || COMPOSE_KEYS.iter().any(|key| it.get(key).is_some()));
    let is_for_swarm = services.values().any(|service| service.get("deploy").is_some());
    (is_for_compose && !is_for_swarm && !last_name(path).contains("stack"))
        .then(|| "it is written for Docker Compose".into())
}

fn resembles(key: &str, word: &str) -> bool {
    strsim::osa_distance(&key.to_lowercase(), word) <= 1
}

fn has_image(services: &Value) -> bool {
    services.as_object().is_some_and(|services| services.values().any(|service| service.get("image").is_some()))
}
