//! Names the imported files of a recording that look confidential. It needs no replay, and works for every release.

use super::kinds::{self, Role};
use super::manifest::{MANIFEST_FILE, Outcome};
use super::pack::unpack;
use super::{IGNORE_FILE, IgnoreRules, Manifest, descent, name_list, printable, split};
use crate::docker::compose::{self, Variables};
use crate::i18n::{Text, t};
use crate::session::shell::{LabCommand, Verb, lab_command, parse_script};
use crate::session::{Directive, EditRequest, Entry, Input, Marker, Recording, TerminalId};
use crate::swarm::filesystem::tree::{dir_prefix, normalize_path};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The number of files that a warning names.
pub(crate) const NAMED_FILES: usize = 30;
/// An ignored folder with more files than this is named in their place.
const NAMED_IN_FOLDER: usize = 5;

/// Words in the names of files and folders.
const CONFIDENTIAL_WORDS: &str = "apikey credential credentials creds env envrc htpasswd kdbx kubeconfig netrc npmrc \
    pass passwd password passwords pgpass pypirc secret secrets tfstate tfvars token tokens";
/// Extensions of templates, documents and source code, whose names say nothing about their content.
const PUBLIC_EXTENSIONS: &str =
    "c cs css dist example go h html java js jsx kt md php pub py rb rs sample sh ts tsx vue";
/// The endings of the names of confidential settings.
const CONFIDENTIAL_SETTINGS: [&str; 7] = ["_key", "_pass", "apikey", "passwd", "password", "secret", "token"];
/// Settings are looked for in this many lines.
const SETTING_LINES: usize = 500;

/// Whether a file's name or content suggests a key or a password.
pub(crate) fn looks_confidential(path: &str, content: &[u8]) -> bool {
    if kinds::holds_private_key(path, content) || kinds::is_recording(content) {
        return true;
    }
    if kinds::has_extension(path, PUBLIC_EXTENSIONS) || Role::of(path, content).is_some() {
        return false;
    }
    let (folder, name) = split(path);
    let mut words = name.split(|c: char| !c.is_alphabetic()).chain([split(folder).1]);
    words.any(|word| kinds::is_among(word, CONFIDENTIAL_WORDS))
        || descent(folder).any(kinds::is_key_folder)
        || path.ends_with(".docker/config.json")
        || kinds::decode(content).lines().take(SETTING_LINES).any(sets_credential)
}

/// Whether a line is like `DB_PASSWORD=x` or `"token": "x"`, with a value that is neither a variable nor a path.
fn sets_credential(line: &str) -> bool {
    let Some((name, value)) = line.split_once(['=', ':']) else { return false };
    let name = name.trim_matches([' ', '"', '\'']).to_ascii_lowercase();
    let value = value.trim_matches([' ', '"', '\'', ',']);
    CONFIDENTIAL_SETTINGS.iter().any(|ending| name.ends_with(ending))
        && !value.is_empty()
        && !value.starts_with(['$', '/', '{', '<', '^', '~'])
}

/// The line for a written `file` that holds these confidential-looking files. `None` if there are none.
pub(crate) fn warning(file: &str, paths: &[String]) -> Option<Text> {
    let files = name_list(paths, NAMED_FILES)?;
    Some(t!(folder_confidential, file = printable(file), files))
}

/// A file's path and content.
type Imported<'a> = (String, &'a [u8]);
/// Manifests, each with its folder.
type Manifests = Vec<(String, Manifest)>;

impl Recording {
    /// The files that were imported or saved in the editor, even if they were removed later. A lesson's own do not count.
    /// Also returns the withheld files of each imported folder.
    fn imports(&self) -> (Vec<Imported<'_>>, Manifests) {
        let mut private = Vec::new();
        let mut files = Vec::new();
        let begins =
            self.inputs.iter().position(|it| matches!(Directive::of(&it.input), Some(Directive::Begin { .. })));
        // Each typed line with the answers that it got, and the index of each terminal's last one.
        let mut lines: Vec<(&str, Vec<Option<&[u8]>>)> = Vec::new();
        let mut last_line: BTreeMap<TerminalId, usize> = BTreeMap::new();
        for entry in self.inputs.iter().skip(begins.unwrap_or(0)) {
            match &entry.input {
                Input::Put { path, content } => add_unpacked(path, content, &mut files, &mut private),
                Input::Typed { terminal, text } => {
                    last_line.insert(*terminal, lines.len());
                    lines.push((text, Vec::new()));
                }
                Input::HandIn { terminal, content } => {
                    if let Some(index) = last_line.get(terminal) {
                        lines[*index].1.push(content.as_deref().ok());
                    }
                }
                Input::Open { .. } | Input::Resize { .. } | Input::Interrupt { .. } => {}
            }
        }
        for (line, answers) in lines.into_iter().filter(|(_, answers)| !answers.is_empty()) {
            for (name, answer) in answer_names(line, answers.len()).iter().zip(answers) {
                add_unpacked(name, answer.unwrap_or_default(), &mut files, &mut private);
            }
        }
        files.retain(|(_, content)| !content.is_empty() && !kinds::is_stand_in(content));
        (files, private)
    }

    /// The [`warning`] for a `file` that holds this recording.
    pub(crate) fn warning(&self, file: &str) -> Option<Text> {
        warning(file, &self.confidential_files())
    }

    /// The paths of the imported files whose content the recording holds, except those known only by a command line.
    pub(crate) fn imported_files(&self) -> Vec<String> {
        let paths: BTreeSet<String> =
            self.imports().0.into_iter().map(|(path, _)| path.trim_start_matches("./").to_owned()).collect();
        let named = paths.into_iter().filter(|path| split(path).1 != MANIFEST_FILE && !path.starts_with('`'));
        named.chain(self.embedded_traces()).collect()
    }

    /// The imported files that look confidential or that a stack uses as secrets, and then those that Git ignores.
    /// The scenario's traces come last, because they describe a real cluster.
    pub(crate) fn confidential_files(&self) -> Vec<String> {
        let (files, private) = self.imports();
        [confidential_among(files, private), self.embedded_traces()].concat()
    }
}

/// Scans the successive recordings of a session, but only after an import, an edit or the first read of a private file.
#[derive(Default)]
pub(crate) struct Scanner {
    /// The inputs with content in the last scanned recording.
    imports: Vec<Entry>,
    /// The names of its scenario's traces.
    traces: Vec<String>,
    found: Vec<String>,
}

impl Scanner {
    /// See [`Recording::confidential_files`].
    pub(crate) fn confidential_files(&mut self, recording: &Recording) -> &[String] {
        let imports = recording.inputs.iter().filter(|it| matches!(it.input, Input::Put { .. } | Input::HandIn { .. }));
        let traces = recording.embedded_traces();
        if imports.clone().ne(&self.imports) || traces != self.traces {
            self.traces = traces;
            self.imports = imports.cloned().collect();
            self.found = recording.confidential_files();
        }
        &self.found
    }
}

/// Those of some text files, given by path, that a recording would name as confidential.
#[cfg(feature = "native")]
pub(crate) fn confidential_texts(texts: &BTreeMap<String, String>) -> BTreeSet<&str> {
    let files = texts.iter().map(|(path, text)| (path.clone(), text.as_bytes()));
    let named = confidential_among(files.collect(), Vec::new());
    let paths = texts.keys().map(String::as_str);
    paths.filter(|path| descent(path).any(|step| named.iter().any(|name| name == step))).collect()
}

fn confidential_among(mut files: Vec<Imported<'_>>, private: Manifests) -> Vec<String> {
    files.sort();
    let secrets = secret_files(&files);
    let mut exclusions = Exclusions::of(&files);
    exclusions.manifests.extend(private);
    let mut named = BTreeSet::new();
    let mut excluded: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (path, content) in files.iter().filter(|(path, _)| split(path).1 != MANIFEST_FILE) {
        // The test data of libraries would crowd out the user's own files.
        if descent(path).any(|step| kinds::is_among(split(step).1, "node_modules site-packages")) {
            continue;
        }
        let original = kinds::original_of(path);
        if looks_confidential(original, content) || secrets.contains(&normalize_path(original)) {
            named.insert(path.as_str());
        } else if let Some(part) = exclusions.excluded_part(path) {
            excluded.entry(part).or_default().insert(path);
        }
    }
    let mut others = BTreeSet::new();
    for (part, paths) in excluded {
        others.extend(if paths.len() > NAMED_IN_FOLDER { BTreeSet::from([part]) } else { paths });
    }
    named.iter().chain(others.difference(&named)).map(|path| (*path).to_owned()).collect()
}

fn add_unpacked<'a>(path: &str, content: &'a [u8], files: &mut Vec<Imported<'a>>, private: &mut Manifests) {
    let Some(members) = unpack(content) else { return files.push((path.to_owned(), content)) };
    let folder = if path == "." { String::new() } else { dir_prefix(path) };
    let mut manifest = Manifest::default();
    for member in members {
        files.extend(member.content.map(|content| (format!("{folder}{}", member.path), content)));
        manifest.0.extend(member.withheld.map(|withheld| (member.path.to_owned(), withheld.reason)));
    }
    private.push((folder, manifest));
}

/// A name for each answer that a line got: the file of its `put` or editor if that is certain, and otherwise the line.
fn answer_names(line: &str, answers: usize) -> Vec<String> {
    let mut names = Vec::new();
    for command in parse_script(line).unwrap_or_default().commands() {
        let words: Vec<&str> = command.literal_words().into_iter().flatten().collect();
        if let Some(LabCommand::Verb(Verb::Put { local, .. })) = lab_command(command) {
            names.push((!command.text.contains('$')).then_some(local));
        } else if words.iter().take(2).any(|word| EditRequest::is_editor(word)) {
            names.push(words.last().map(|file| (*file).to_owned()));
        }
    }
    match names.into_iter().collect::<Option<Vec<String>>>() {
        Some(names) if names.len() == answers => names,
        Some(names) if names.len() == 1 => vec![names.concat(); answers],
        _ => vec![format!("`{}`", Marker::strip_all(line).trim().lines().next().unwrap_or_default()); answers],
    }
}

/// The normalised paths of the secrets and env files of the stacks among `files`.
fn secret_files(files: &[Imported<'_>]) -> BTreeSet<String> {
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

/// What the ignore files and the manifests among the imported files exclude.
#[derive(Default)]
struct Exclusions {
    rules: IgnoreRules,
    manifests: Manifests,
}

impl Exclusions {
    fn of(files: &[Imported<'_>]) -> Self {
        let mut exclusions = Self::default();
        let mut ignore_files: Vec<_> = files.iter().filter(|(path, _)| split(path).1 == IGNORE_FILE).collect();
        ignore_files.sort_by_key(|(path, _)| path.len());
        for (path, content) in ignore_files {
            exclusions.rules.add(split(path).0, content);
        }
        for (path, content) in files {
            exclusions.manifests.extend(Manifest::parse(path, content).map(|it| (split(path).0.to_owned(), it)));
        }
        exclusions
    }

    /// The ignored folder that holds a file, or the file if it is excluded itself.
    fn excluded_part<'a>(&self, path: &'a str) -> Option<&'a str> {
        let mut outcomes = self.manifests.iter().filter_map(|(folder, manifest)| match path.strip_prefix(folder) {
            Some(relative) => manifest.outcome(relative),
            // A later `put` names a file by its path outside the lab, which ends in the listed one.
            None => {
                [""].into_iter().chain(descent(split(path).0)).find_map(|start| manifest.outcome(&path[start.len()..]))
            }
        });
        let is_listed = outcomes.any(|it| it.is_private() || matches!(it, Outcome::Needed | Outcome::Withheld));
        self.rules.ignored_part(path).or(is_listed.then_some(path))
    }
}
