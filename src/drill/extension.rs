//! Reads the `x-swarmlab` keys of a stack file: the facts that it declares, and the findings that it accepts.

use super::clients::{flatten, port};
use super::findings::RULES;
use super::source::{File, Source};
use crate::docker::compose::syntax::ROOT;
use crate::docker::compose::{Variables, absolute, interpolate};
use crate::observe::nearest;
use crate::swarm::daemon::tree::normalize_path;
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

pub(super) const KEY: &str = "x-swarmlab";
pub(super) const PLACEMENT: &str =
    "x-swarmlab belongs directly in a service, from file version 3.7, or at the top level, from 3.4";

const TOP_LEVEL_KEYS: [&str; 5] = ["ignore", "ignore_all", "services", "shared_paths", "shared_volumes"];
const SERVICE_KEYS: [&str; 5] = ["ignore", "clustered", "data", "listen", "may_run_twice"];

const EXPECTED_IGNORES: &str =
    "expected a mapping with a reason for each finding, such as `max-outage: Runs only at night.`";

#[derive(Debug)]
pub(super) struct Ignore {
    /// `None` for the whole stack.
    pub service: Option<String>,
    pub id: &'static str,
    pub reason: String,
    pub file: String,
    pub line: usize,
}

impl Ignore {
    pub fn covers(&self, service: &str, id: &str) -> bool {
        self.id == id && self.service.as_ref().is_none_or(|own| own == service)
    }
}

/// What the user knows about a service, and the drill could only guess.
#[derive(Clone, Debug, Default)]
pub(super) struct Facts {
    /// Its tasks replicate their data to each other.
    pub clustered: bool,
    pub may_run_twice: Option<bool>,
    /// All the paths in its containers that hold data.
    pub data: Option<Vec<String>>,
    /// All the ports on which its server listens.
    pub listen: Option<Vec<u16>>,
}

/// The declarations of all files. A later file replaces a reason or a fact of an earlier one, and adds to the lists.
#[derive(Default)]
pub(super) struct Extension {
    pub ignores: Vec<Ignore>,
    /// Absolute host paths below which every node sees the same files.
    pub shared_paths: Vec<String>,
    /// Keys of the top-level `volumes`.
    pub shared_volumes: BTreeSet<String>,
    pub facts: BTreeMap<String, Facts>,
}

pub(super) fn read(source: &Source, variables: &Variables) -> Result<Extension, String> {
    let mut extension = Extension::default();
    for file in &source.files {
        let mut reader = Reader { source, file, variables, extension: &mut extension };
        if let Some(settings) = reader.section("", &file.config)? {
            reader.top_level(settings)?;
        }
        for (service, definition) in file.config["services"].as_object().into_iter().flatten() {
            let prefix = format!("services.{service}.");
            if let Some(settings) = reader.section(&prefix, definition)? {
                reader.service(&format!("{prefix}{KEY}"), service, settings)?;
            }
        }
        for section in ["networks", "volumes", "secrets", "configs"] {
            let mut objects = file.config[section].as_object().into_iter().flatten();
            if let Some((name, _)) = objects.find(|(_, object)| object.get(KEY).is_some()) {
                return Err(reader.error(&format!("{section}.{name}.{KEY}"), PLACEMENT));
            }
        }
    }
    Ok(extension)
}

fn suggestion<'a>(word: &str, names: impl Iterator<Item = &'a str> + Clone) -> String {
    match nearest(word, names.clone()) {
        Some(name) => format!("did you mean `{name}`?"),
        None => format!("expected one of {}", names.collect::<Vec<_>>().join(", ")),
    }
}

struct Reader<'a> {
    source: &'a Source,
    file: &'a File,
    variables: &'a Variables,
    extension: &'a mut Extension,
}

impl Reader<'_> {
    fn line(&self, path: &str) -> usize {
        self.file.tree.nearest(ROOT, path).map_or(1, |(_, line)| line)
    }

    fn error(&self, path: &str, problem: &str) -> String {
        format!("{}:{}: {path}: {problem}", self.file.name(), self.line(path))
    }

    /// The value of `x-swarmlab` in the mapping at `prefix`.
    fn section<'v>(&self, prefix: &str, parent: &'v Value) -> Result<Option<&'v Value>, String> {
        let is_misspelt = |key: &&String| {
            // At the top level, a longer name may hold an anchor for the services.
            let is_longer = key.starts_with(KEY) && !prefix.is_empty();
            *key != KEY && (is_longer || (key.len() < 16 && strsim::osa_distance(&key.to_lowercase(), KEY) <= 2))
        };
        match parent.as_object().into_iter().flat_map(Map::keys).find(is_misspelt) {
            Some(key) => Err(self.error(&format!("{prefix}{key}"), &format!("unknown key; did you mean `{KEY}`?"))),
            None => Ok(parent.get(KEY)),
        }
    }

    /// A mapping that has only `known` keys.
    fn settings<'v>(&self, path: &str, value: &'v Value, known: &[&str]) -> Result<&'v Map<String, Value>, String> {
        let expected = "expected a mapping, such as `ignore: { FINDING: REASON }` with a reason for each finding";
        let settings = value.as_object().ok_or_else(|| self.error(path, expected))?;
        let Some(key) = settings.keys().find(|key| !known.contains(&key.as_str())) else { return Ok(settings) };
        let help = match key.as_str() {
            key if TOP_LEVEL_KEYS.contains(&key) => "it belongs in the x-swarmlab at the top level".into(),
            key if SERVICE_KEYS.contains(&key) => "it belongs in the x-swarmlab of a service".into(),
            key => suggestion(key, known.iter().copied()),
        };
        Err(self.error(&format!("{path}.{key}"), &format!("unknown key; {help}")))
    }

    fn top_level(&mut self, value: &Value) -> Result<(), String> {
        for (key, value) in self.settings(KEY, value, &TOP_LEVEL_KEYS)? {
            let path = format!("{KEY}.{key}");
            match key.as_str() {
                "ignore_all" => self.ignores(&path, None, value)?,
                "shared_paths" => {
                    let paths = self.strings(&path, value)?;
                    let resolve = |path: &String| normalize_path(&absolute(&self.source.directory, path));
                    self.extension.shared_paths.extend(paths.iter().map(resolve));
                }
                "shared_volumes" => self.shared_volumes(&path, value)?,
                _ => {
                    let services =
                        value.as_object().ok_or_else(|| self.error(&path, "expected a mapping of services"))?;
                    for (service, value) in services {
                        let path = format!("{path}.{service}");
                        self.check_service(&path, service)?;
                        match key.as_str() {
                            "ignore" => self.ignores(&path, Some(service), value)?,
                            _ => self.service(&path, service, value)?,
                        }
                    }
                }
            }
        }
        Ok(())
    }

    fn check_service(&self, path: &str, name: &str) -> Result<(), String> {
        let services = &self.source.project.services;
        let help = match name {
            _ if services.contains_key(name) => return Ok(()),
            _ if RULES.iter().any(|rule| rule.id == name) => "use `ignore_all` for the whole stack".into(),
            _ => suggestion(name, services.keys().map(String::as_str)),
        };
        Err(self.error(path, &format!("the stack has no service `{name}`; {help}")))
    }

    fn shared_volumes(&mut self, path: &str, value: &Value) -> Result<(), String> {
        let volumes = &self.source.project.volumes;
        for name in self.strings(path, value)? {
            if !volumes.contains_key(&name) {
                let help = match volumes.is_empty() {
                    true => "use `shared_paths` for a bind mount".into(),
                    false => suggestion(&name, volumes.keys().map(String::as_str)),
                };
                return Err(self.error(path, &format!("the stack has no volume `{name}`; {help}")));
            }
            self.extension.shared_volumes.insert(name);
        }
        Ok(())
    }

    fn ports(&self, path: &str, value: &Value) -> Result<Vec<u16>, String> {
        let items = value.as_array().map(|items| items.iter().map(|item| port(&flatten(item))));
        items
            .and_then(Iterator::collect)
            .ok_or_else(|| self.error(path, "expected a list of ports from 1 to 65535, such as [8080]"))
    }

    /// A list of names or paths, with its variables substituted.
    fn strings(&self, path: &str, value: &Value) -> Result<Vec<String>, String> {
        let substituted = interpolate(&Map::from_iter([(String::new(), value.clone())]), self.variables)
            .map_err(|_| self.error(path, "invalid interpolation; write a literal $ as $$"))?;
        let text = |item: &Value| item.as_str().map(str::to_owned);
        let items: Option<Vec<String>> = substituted[""].as_array().and_then(|items| items.iter().map(text).collect());
        match items {
            Some(items) if items.iter().any(String::is_empty) => {
                Err(self.error(path, "an item is empty; if it is a variable, export it"))
            }
            items => items.ok_or_else(|| self.error(path, "expected a list of strings, such as `[a, b]`")),
        }
    }

    fn service(&mut self, path: &str, service: &str, value: &Value) -> Result<(), String> {
        let mut facts = self.extension.facts.remove(service).unwrap_or_default();
        for (key, value) in self.settings(path, value, &SERVICE_KEYS)? {
            let path = format!("{path}.{key}");
            let switch = value.as_bool().ok_or_else(|| self.error(&path, "expected `true` or `false`"));
            match key.as_str() {
                "clustered" => facts.clustered = switch?,
                "may_run_twice" => facts.may_run_twice = Some(switch?),
                "listen" => facts.listen = Some(self.ports(&path, value)?),
                "data" => {
                    let paths = self.strings(&path, value)?;
                    if paths.iter().any(|path| !path.starts_with('/')) {
                        return Err(self.error(&path, "expected absolute paths in the container, such as `[/data]`"));
                    }
                    facts.data = Some(paths.iter().map(|path| normalize_path(path)).collect());
                }
                _ => self.ignores(&path, Some(service), value)?,
            }
        }
        self.extension.facts.insert(service.to_owned(), facts);
        Ok(())
    }

    fn ignores(&mut self, path: &str, service: Option<&str>, value: &Value) -> Result<(), String> {
        for (id, reason) in value.as_object().ok_or_else(|| self.error(path, EXPECTED_IGNORES))? {
            let (path, mut ids) = (format!("{path}.{id}"), RULES.iter().map(|rule| rule.id));
            let help = suggestion(id, ids.clone());
            let id = match ids.find(|known| known == id) {
                Some("deploy-failed") => {
                    Err("this finding cannot be ignored, because the stack would go untested".into())
                }
                Some("not-converged") if service.is_none() => {
                    Err("ignore this finding in each service that has it, because those go untested".into())
                }
                id => id.ok_or_else(|| format!("unknown finding; {help}")),
            };
            let id = id.map_err(|problem: String| self.error(&path, &problem))?;
            let Some(reason) = reason.as_str().map(str::trim).filter(|text| text.contains(char::is_alphanumeric))
            else {
                return Err(self.error(&path, &format!("an ignore needs a reason; write `{id}: REASON`")));
            };
            let (file, line, service) = (self.file.name().to_owned(), self.line(&path), service.map(str::to_owned));
            let ignores = &mut self.extension.ignores;
            ignores.retain(|earlier| earlier.service != service || earlier.id != id);
            ignores.push(Ignore { service, id, reason: reason.to_owned(), file, line });
        }
        Ok(())
    }
}
