//! Decides which files look confidential, and collects the values in them.

use super::kinds::{self, Role};
use super::manifest::MANIFEST_FILE;
use super::{descent, split};
use crate::confidential::credentials::{self, Credential};
use crate::confidential::{ConfidentialValues, is_env_file};
use crate::docker::compose::{self, Variables};
use crate::encoding;
use crate::swarm::filesystem::tree::normalize_path;
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// Words in the names of files and folders.
const CONFIDENTIAL_WORDS: &str = "apikey credential credentials creds env envrc htpasswd kdbx kubeconfig netrc npmrc \
    pass passwd password passwords pgpass pw pypirc secret secrets tfstate tfvars token tokens";
const TEMPLATE_EXTENSIONS: &str = "dist example sample";
/// Extensions of documents and source code, whose names say nothing about their content.
const CODE_EXTENSIONS: &str = "c cs css go h html java js jsx kt md php pub py rb rs sh ts tsx vue";
/// Credentials are looked for in this many bytes of a file whose name does not suggest any.
const SEARCHED_BYTES: usize = 32 << 10;

/// Why a file looks confidential, the strongest reason first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Sign {
    /// A stack uses it as a secret or an env file.
    Use,
    /// It looks like a key, an env file or a secret, so any value in it may be confidential.
    Kind,
    /// It is a configuration with a credential.
    Content,
}

/// Whether a file's name or content suggests a key or a password.
pub(crate) fn looks_confidential(path: &str, content: &[u8]) -> bool {
    sign_of(path, content).is_some()
}

fn sign_of(path: &str, content: &[u8]) -> Option<Sign> {
    let is_code = is_code(path, content);
    if kinds::holds_private_key(path, content) || kinds::is_recording(content) {
        return Some(if is_code { Sign::Content } else { Sign::Kind });
    }
    let text = encoding::decode_lossy(&content[..content.len().min(SEARCHED_BYTES)]);
    if is_env_file(&text) && !kinds::has_extension(path, TEMPLATE_EXTENSIONS) {
        return Some(Sign::Kind);
    }
    if is_code {
        return None;
    }
    let (folder, name) = split(path);
    let mut words = name.split(|c: char| !c.is_alphabetic()).chain([split(folder).1]);
    if words.any(|word| kinds::is_among(word, CONFIDENTIAL_WORDS))
        || descent(folder).any(kinds::is_key_folder)
        || path.ends_with(".docker/config.json")
    {
        return Some(Sign::Kind);
    }
    let is_variable =
        |it: &Credential<'_>| !it.name.contains(char::is_lowercase) && text.contains(&format!("{}=", it.name));
    let found = credentials::find(&text);
    found.first().map(|_| if found.iter().any(is_variable) { Sign::Kind } else { Sign::Content })
}

/// Whether a file is a stack file, a script, source code, a template or a document.
fn is_code(path: &str, content: &[u8]) -> bool {
    [CODE_EXTENSIONS, TEMPLATE_EXTENSIONS].iter().any(|list| kinds::has_extension(path, list))
        || Role::of(path, content).is_some()
}

/// Those of some files that look confidential, or that a stack among them uses as a secret or an env file.
pub(crate) struct ConfidentialFiles<'a> {
    signs: BTreeMap<&'a str, Sign>,
}

impl<'a> ConfidentialFiles<'a> {
    pub(crate) fn among(files: &[(&'a str, &[u8])]) -> Self {
        let secrets = secret_files(files);
        let mut signs = BTreeMap::new();
        for (path, content) in files.iter().filter(|(path, _)| !is_exempt(path)) {
            let original = kinds::original_of(path);
            let is_secret = secrets.contains(&normalize_path(original));
            let sign = if is_secret { Some(Sign::Use) } else { sign_of(original, content) };
            signs.extend(sign.map(|sign| (*path, sign)));
        }
        Self { signs }
    }

    /// Adds a file that looks like a secret for another reason.
    pub(crate) fn insert(&mut self, path: &'a str) {
        self.signs.entry(path).and_modify(|sign| *sign = Sign::Kind.min(*sign)).or_insert(Sign::Kind);
    }

    pub(crate) fn contains(&self, path: &str) -> bool {
        self.signs.contains_key(path)
    }

    /// Adds the values in these `files`, and the credentials in the stack files and scripts among them. A file that only
    /// `is_ignored` may hold nothing confidential.
    pub(crate) fn add_values(
        &self,
        files: &[(&str, &[u8])],
        is_ignored: &dyn Fn(&str) -> bool,
        values: &mut ConfidentialValues,
    ) {
        for (path, content) in files.iter().filter(|(path, content)| !is_exempt(path) && !kinds::is_binary(content)) {
            let text = encoding::decode_lossy(content);
            let name = split(path).1;
            match self.signs.get(path) {
                Some(Sign::Use) => values.add_secret(name, &text),
                Some(Sign::Kind) => values.add_file(name, &text),
                None if content.len() <= SEARCHED_BYTES && !is_code(path, content) && is_ignored(path) => {
                    values.add_doubtful_file(name, &text);
                }
                sign => {
                    if sign.is_some() || Role::of(path, content).is_some() {
                        values.add_credentials(&text);
                    }
                    values.add_public(&text);
                }
            }
        }
    }
}

/// The test data of libraries would crowd out the user's own files.
pub(super) fn is_exempt(path: &str) -> bool {
    split(path).1 == MANIFEST_FILE
        || descent(path).any(|step| kinds::is_among(split(step).1, "node_modules site-packages"))
}

/// The normalised paths of the secrets and env files of the stacks among `files`.
fn secret_files(files: &[(&str, &[u8])]) -> BTreeSet<String> {
    let mut paths = BTreeSet::new();
    for (path, content) in files.iter().filter(|(path, it)| kinds::is_yaml(path) && Role::of(path, it).is_some()) {
        let folder = normalize_path(split(path).0);
        let Ok(document) = compose::parse(path, content) else { continue };
        for (section, key) in [("secrets", "file"), ("services", "env_file")] {
            let objects = document.config.get(section).and_then(Value::as_object).into_iter().flat_map(Map::values);
            let named = objects.flat_map(|object| paths_in(&object[key]));
            paths.extend(named.map(|name| crate::shell::absolute(&folder, &name)));
        }
    }
    paths
}

/// The strings in a value. Each is interpolated alone, so that one missing variable does not hide the other paths.
fn paths_in(value: &Value) -> Vec<String> {
    match value {
        Value::Array(elements) => elements.iter().flat_map(paths_in).collect(),
        Value::Object(mapping) => mapping.values().flat_map(paths_in).collect(),
        _ => {
            let alone = Map::from_iter([("value".to_owned(), value.clone())]);
            let variables = Variables::from([("PWD".into(), ".".into())]);
            let interpolated = compose::interpolate(&alone, &variables).unwrap_or_default();
            interpolated.values().filter_map(Value::as_str).map(str::to_owned).collect()
        }
    }
}
