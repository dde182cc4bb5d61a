//! Loads the built-in images from `catalogue.toml`, and what they share from `programs.toml`.

use super::facts::version::{is_in_ranges, server_version};
use super::record::Record;
use super::schema::Definition;
use super::{Catalogue, Contents, ImageBehaviour, facts, repository};
use crate::swarm::rules::Rules;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};
use toml::{Table, Value};

/// The keys that say nothing about a derived image.
const NOT_INHERITED: [&str; 4] = ["layers", "product", "standard_layout", "tags"];

static FILE: LazyLock<Table> =
    LazyLock::new(|| include_str!("../catalogue.toml").parse().expect("the catalogue is valid TOML"));

/// The behaviours by reference, and the contents by repository.
static IMAGES: LazyLock<(Catalogue, BTreeMap<String, Arc<Contents>>)> = LazyLock::new(|| {
    let (mut catalogue, mut repositories) = (Catalogue::default(), BTreeMap::new());
    for reference in FILE["images"].as_table().into_iter().flat_map(Table::keys) {
        let (behaviour, contents) = read(repository(reference), keys_of(reference));
        catalogue.add(reference, behaviour);
        if let Some(contents) = contents {
            repositories.entry(contents.name.clone()).or_insert_with(|| Arc::new(contents));
        }
    }
    (catalogue, repositories)
});

/// The keys of an entry, including those that it inherits.
fn keys_of(reference: &str) -> Table {
    let entry = &FILE["images"][reference];
    let mut keys = entry.get("from").and_then(Value::as_str).map(keys_of).unwrap_or_default();
    keys.retain(|key, _| !NOT_INHERITED.contains(&key));
    overlay(&mut keys, entry, &["from"]);
    keys
}

fn overlay(keys: &mut Table, changes: &Value, except: &[&str]) {
    let changes = changes.as_table().into_iter().flatten().filter(|(key, _)| !except.contains(&key.as_str()));
    keys.extend(changes.map(|(key, value)| (key.clone(), value.clone())));
    keys.retain(|_, value| value.as_bool() != Some(false));
}

fn read(name: &str, mut keys: Table) -> (ImageBehaviour, Option<Contents>) {
    static PUBLIC: LazyLock<BTreeSet<&str>> =
        LazyLock::new(|| Definition::default().fields().into_iter().map(|(key, _)| key).collect());
    keys.remove("variant");
    let (public, private): (Table, Table) = keys.into_iter().partition(|(key, _)| PUBLIC.contains(key.as_str()));
    let (behaviour, contents) = Definition::from_toml(&public).expect("the catalogue follows the schema").finish();
    let record = Arc::new(private.try_into().expect("the catalogue follows the schema"));
    (behaviour, contents.map(|contents| Contents { name: name.to_owned(), record, ..contents }))
}

/// The contents of one tag of a repository.
pub(super) fn contents(name: &str, tag: &str, rules: Rules) -> Option<Contents> {
    let general = repositories().get(name)?;
    if FILE["images"].get(name).is_none() {
        return Some(general.for_tag(tag));
    }
    let mut keys = keys_of(name);
    for variant in keys.remove("variant").iter().filter_map(Value::as_array).flatten() {
        let has_word = text(variant, "words").split_whitespace().any(|word| tag.contains(word));
        if has_word || is_in_ranges(server_version(tag, &general.record), text(variant, "versions")) {
            overlay(&mut keys, variant, &["versions", "words"]);
        }
    }
    // A Dockerfile that adds a volume does not move the data.
    if let Some(volume) = keys.get("volumes").and_then(|volumes| volumes.as_array()?.last()).cloned() {
        keys.entry("data_folder").or_insert(volume);
    }
    let models = [("model_1_9", rules.images_match_dockerfiles), ("model_1_8", rules.images_inherit)];
    let replayed = models.into_iter().filter(|(_, is_later)| !is_later);
    for earlier in replayed.filter_map(|(model, _)| FILE[model].as_array()).flatten() {
        if facts::is_listed(name, text(earlier, "images")) {
            keys.retain(|key, _| !facts::is_listed(key, text(earlier, "lacks")));
            keys.extend(earlier.get("has").and_then(Value::as_table).cloned().unwrap_or_default());
        }
    }
    Some(read(name, keys).1?.for_tag(tag))
}

/// The records of the images that keep data or use a database.
pub(super) fn data_records() -> impl Iterator<Item = &'static Record> {
    let images = repositories().values().filter(|image| image.server.stateful || !image.record.database.is_empty());
    images.map(|image| &*image.record)
}

pub(super) static SHARED: LazyLock<Table> =
    LazyLock::new(|| include_str!("programs.toml").parse().expect("programs.toml is valid TOML"));

pub(crate) fn catalogue() -> &'static Catalogue {
    &IMAGES.0
}

/// The contents of each repository, before they are adapted to a tag.
pub(crate) fn repositories() -> &'static BTreeMap<String, Arc<Contents>> {
    &IMAGES.1
}

/// The string at a key, or an empty one.
pub(crate) fn text<'a>(table: &'a Value, key: &str) -> &'a str {
    table.get(key).and_then(Value::as_str).unwrap_or_default()
}

/// The words of one of the `[lists]`.
pub(super) fn list(name: &str) -> std::str::SplitAsciiWhitespace<'static> {
    text(&SHARED["lists"], name).split_ascii_whitespace()
}

pub(crate) fn is_listed(name: &str, word: &str) -> bool {
    static WORDS: LazyLock<BTreeMap<&str, BTreeSet<&str>>> = LazyLock::new(|| {
        let names = SHARED["lists"].as_table().into_iter().flat_map(Table::keys);
        names.map(|name| (name.as_str(), list(name).collect())).collect()
    });
    WORDS.get(name).is_some_and(|words| words.contains(word))
}

/// The tables of one kind, such as `[[probe]]`, for a program.
pub(crate) fn commands(kind: &str, program: &str) -> Vec<&'static Value> {
    let all = SHARED[kind].as_array().into_iter().flatten();
    all.filter(|entry| text(entry, "programs").split(' ').any(|name| name == program)).collect()
}
