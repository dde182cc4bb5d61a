//! Finds every accepted setting: flags from the help, filters by trying them, and Compose keys and `--mount` fields in
//! the source of their parsers.

use super::experiments::Experiment;
use crate::support::cluster::TestCluster;
use crate::support::{compiled, root};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The filters of `docker events`, which ignores other keys instead of rejecting them (moby `daemon/events/filter.go`).
const EVENT_FILTERS: &str =
    "config container daemon event image label network node plugin scope secret service type volume";

/// The accepted settings and commands.
pub struct Inventory {
    /// Each setting's name, and for a flag an experiment with a sample value.
    pub settings: BTreeMap<String, Option<Experiment>>,
    /// The first name that the help gives for each command, by all of its names.
    commands: BTreeMap<String, String>,
}

fn source(path: &str) -> String {
    std::fs::read_to_string(root().join(path)).expect("the source file exists")
}

fn quoted_words(text: &str) -> Vec<String> {
    compiled(r#""([a-z_.!-]+)""#).captures_iter(text).map(|found| found[1].to_owned()).collect()
}

/// Adds the keys of every list in a folder's source that could be a list of accepted filters.
fn find_filter_keys(folder: &Path, keys: &mut BTreeSet<String>) {
    for path in std::fs::read_dir(folder).expect("the folder exists").map(|entry| entry.expect("readable").path()) {
        if path.is_dir() {
            find_filter_keys(&path, keys);
        } else {
            let text = std::fs::read_to_string(path).expect("readable");
            for (at, _) in text.match_indices("\"label\"") {
                let list = text[..at].rfind('[').zip(text[at..].find(']')).map(|(start, end)| &text[start..at + end]);
                keys.extend(list.filter(|list| !list.contains([';', '('])).into_iter().flat_map(quoted_words));
            }
        }
    }
}

/// A valid value of the type that the help shows.
fn sample(kind: &str) -> &'static str {
    match kind {
        "" => "true",
        "duration" => "1s",
        "list" | "map" | "ulimit" => "nofile=1",
        "external-ca" => "protocol=cfssl,url=https://ca",
        "filter" => "label=a",
        _ => "1",
    }
}

impl Inventory {
    pub fn take(cluster: &TestCluster) -> Self {
        let mut inventory = Self { settings: BTreeMap::new(), commands: BTreeMap::new() };
        let mut keys = BTreeSet::new();
        find_filter_keys(&root().join("src/swarm"), &mut keys);
        let (mut cluster, mut filtering) = (cluster.clone(), BTreeMap::new());
        inventory.add_flags("docker", "docker", " version", &cluster.run("m1", "docker --help").stdout);
        let reference = swarmlab::internals::docker::documentation();
        let first_column: String =
            reference.lines().filter_map(|row| row.strip_prefix('|')?.split('|').next()).collect();
        for found in compiled(r"`docker ([a-z -]+)`").captures_iter(&first_column) {
            let help = cluster.run("m1", &format!("docker {} --help", &found[1])).stdout;
            let alias = compiled(r"Aliases:\n  docker ([a-z -]+)").captures(&help).map(|alias| alias[1].to_owned());
            let name = alias.unwrap_or_else(|| found[1].to_owned());
            inventory.commands.insert(found[1].to_owned(), name.clone());
            let usage = compiled(r"\[[^\]]*\]+").replace_all(help.lines().next().unwrap_or_default(), "").into_owned();
            let usage = usage.split(" | ").next().unwrap_or_default();
            let arguments = " web".repeat(usage.split_whitespace().count() - found[1].split(' ').count() - 2);
            let line = format!("docker {}", &found[1]);
            inventory.add_flags(&name, &line, &arguments, &help);
            if inventory.settings.contains_key(&format!("{name} --filter")) {
                filtering.insert(name, arguments);
            }
        }
        for (name, arguments) in filtering {
            inventory.add_filters(&name, &arguments, &keys, cluster.clone());
        }
        inventory.add_parser_keys();
        inventory
    }

    fn add_flags(&mut self, name: &str, line: &str, arguments: &str, help: &str) {
        for flag in compiled(r"(?m)^  (?:-\w,|   ) (--[a-z0-9-]+)(?: ([a-zA-Z0-9-]+))?  ").captures_iter(help) {
            let text = format!("{}={}", &flag[1], sample(flag.get(2).map_or("", |kind| kind.as_str())));
            let setting = format!("{name} {}", &flag[1]);
            let (with, without) = (format!("timeout 2 {line} {text}{arguments}"), "true".into());
            let experiment = Experiment { setting: setting.clone(), text, with, without, fails: false };
            self.settings.entry(setting).or_insert(Some(experiment));
        }
        self.settings.remove(&format!("{name} --help"));
    }

    /// Replaces a command's `--filter` flag with the keys that it does not reject.
    fn add_filters(&mut self, name: &str, arguments: &str, keys: &BTreeSet<String>, mut cluster: TestCluster) {
        let force = if name.ends_with("prune") { "--force" } else { "" };
        let arguments = arguments.replace("web", if name.starts_with("stack") { "shop" } else { "web" });
        let line = |key: &str| format!("docker {name} {force} --filter '{key}=1'{arguments}");
        let accepted: Vec<&str> = if name == "system events" {
            EVENT_FILTERS.split(' ').collect()
        } else if cluster.run("m1", &line("label")).stderr.contains("--filter is not modelled") {
            return;
        } else {
            let is_accepted = |key: &&str| !cluster.run("m1", &line(key)).stderr.contains(&format!("filter '{key}'"));
            keys.iter().map(String::as_str).filter(is_accepted).collect()
        };
        self.settings.remove(&format!("{name} --filter"));
        self.settings.extend(accepted.iter().map(|key| (format!("{name} --filter {key}"), None)));
    }

    /// Adds the `--mount` fields, and the Compose keys that are not just a mapping of other keys.
    fn add_parser_keys(&mut self) {
        let mount = source("src/docker/mount.rs");
        let fields = compiled(r#"(?m)^ {8}"([a-z-]+)"(?: \| "[a-z-]+")* =>"#);
        self.settings.extend(fields.captures_iter(&mount).map(|field| (format!("--mount {}", &field[1]), None)));
        let schema = source("src/docker/compose/keys.rs");
        for table in compiled(r"(?s)pub static (\w+): Keys =(.*?);\n").captures_iter(&schema) {
            // Both keys of a ulimit are required, and `ulimits` is tested as a whole.
            if &table[1] == "ULIMIT" {
                continue;
            }
            for entry in compiled(r"\b(?:key|text)\(\s*").split(&table[2]).skip(1) {
                let is_mapping = compiled(r"Form::(Table|OptionalTable|Rows)\(").is_match(entry) || &table[1] == "ROOT";
                let name = entry.split('"').nth(1).expect("the key's name");
                self.settings
                    .extend((!is_mapping || name == "version").then(|| (format!("{}.{name}", &table[1]), None)));
            }
        }
    }

    /// The name of the last `docker` command that starts in a text.
    pub fn last_command(&self, text: &str) -> &str {
        let words: Vec<&str> = text.rsplit("docker ").next().unwrap_or_default().split_whitespace().take(2).collect();
        let name = |count: usize| self.commands.get(&words.get(..count)?.join(" "));
        name(2).or_else(|| name(1)).map_or("", String::as_str)
    }
}
