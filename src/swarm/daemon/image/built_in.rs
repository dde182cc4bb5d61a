//! Loads the built-in images from `catalogue.toml`, and what they share from `programs.toml`.

use super::schema::Definition;
use super::{Catalogue, Contents, repository};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};
use toml::{Table, Value};

/// The behaviours by reference, and the contents by repository.
static IMAGES: LazyLock<(Catalogue, BTreeMap<String, Arc<Contents>>)> = LazyLock::new(|| {
    let file: Table = include_str!("../catalogue.toml").parse().expect("the catalogue is valid TOML");
    let (mut catalogue, mut repositories) = (Catalogue::default(), BTreeMap::new());
    for (reference, entry) in file["images"].as_table().into_iter().flatten() {
        let entry = entry.as_table().expect("every image is a table");
        let (behaviour, contents) = Definition::from_toml(entry).expect("the catalogue follows the schema").finish();
        catalogue.add(reference, behaviour);
        if let Some(contents) = contents {
            let name = repository(reference).to_owned();
            repositories.insert(name.clone(), Arc::new(Contents { name, ..contents }));
        }
    }
    (catalogue, repositories)
});

static SHARED: LazyLock<Table> =
    LazyLock::new(|| include_str!("programs.toml").parse().expect("programs.toml is valid TOML"));

pub(crate) fn catalogue() -> &'static Catalogue {
    &IMAGES.0
}

/// The contents of each repository, before they are adapted to a tag.
pub(crate) fn repositories() -> &'static BTreeMap<String, Arc<Contents>> {
    &IMAGES.1
}

/// The string at a key, or an empty one.
pub(crate) fn text(table: &'static Value, key: &str) -> &'static str {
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
