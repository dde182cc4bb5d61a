//! Names what a recording holds that may be confidential. It needs no replay, and works for every release.

use super::confidential::{ConfidentialFiles, is_exempt};
use super::kinds;
use super::manifest::{MANIFEST_FILE, Outcome};
use super::pack::unpack;
use super::{IGNORE_FILE, IgnoreRules, Manifest, NAMED_FILES, descent, name_list, printable, split};
use crate::confidential::{ConfidentialValues, credentials, is_common, is_placeholder};
use crate::docker::{ApiCall, Upload};
use crate::encoding;
use crate::i18n::{Text, t};
use crate::session::shell::{LabCommand, lab_command, parse_script};
use crate::session::{Directive, EditRequest, Entry, Input, Marker, Recording, TerminalId};
use crate::swarm::filesystem::tree::dir_prefix;
use std::collections::{BTreeMap, BTreeSet};

/// An ignored folder with more files than this is named in their place.
const NAMED_IN_FOLDER: usize = 5;

/// The line for a written `file` with these [confidential parts](Recording::confidential_parts). `None` if there are none.
pub(crate) fn warning(file: &str, parts: &[String]) -> Option<Text> {
    let files = name_list(parts, NAMED_FILES)?;
    let file = printable(file);
    let has_commands = parts.iter().any(|part| part.starts_with('`'));
    Some(if has_commands { t!(folder_confidential_input, file, files) } else { t!(folder_confidential, file, files) })
}

/// A file's path and content.
type Imported<'a> = (String, &'a [u8]);
/// Manifests, each with its folder.
type Manifests = Vec<(String, Manifest)>;

impl Recording {
    /// The number of inputs that set a lesson up, if this is an attempt.
    fn lesson_start(&self) -> Option<usize> {
        self.inputs.iter().position(|it| matches!(Directive::of(&it.input), Some(Directive::Begin { .. })))
    }

    /// The files that were imported or saved in the editor, even if they were removed later. A lesson's own do not count.
    /// Also returns the withheld files of each imported folder.
    fn imports(&self) -> (Vec<Imported<'_>>, Manifests) {
        let mut private = Vec::new();
        let mut files = Vec::new();
        // Each typed line with the answers that it got, and the index of each terminal's last one.
        let mut lines: Vec<(&str, Vec<Option<&[u8]>>)> = Vec::new();
        let mut last_line: BTreeMap<TerminalId, usize> = BTreeMap::new();
        for entry in self.inputs.iter().skip(self.lesson_start().unwrap_or(0)) {
            match &entry.input {
                Input::Put { path, content } => add_unpacked(path, content, &mut files, &mut private),
                Input::Typed { terminal, text } => {
                    last_line.insert(*terminal, lines.len());
                    lines.push((text, Vec::new()));
                }
                Input::LocalFile { terminal, content } => {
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
        warning(file, &self.confidential_parts())
    }

    /// The paths of the imported files whose content the recording holds, except those known only by a command line.
    pub(crate) fn imported_files(&self) -> Vec<String> {
        let paths: BTreeSet<String> =
            self.imports().0.into_iter().map(|(path, _)| path.trim_start_matches("./").to_owned()).collect();
        let named = paths.into_iter().filter(|path| split(path).1 != MANIFEST_FILE && !path.starts_with('`'));
        named.chain(self.embedded_traces()).collect()
    }

    /// The files that look confidential or that Git ignores, the scenario's traces, which describe a real cluster, and
    /// the commands with a credential.
    pub(crate) fn confidential_parts(&self) -> Vec<String> {
        Scanner::default().confidential_parts(self)
    }

    /// The values in its confidential files, the passwords that it was asked for, and the distinctive credentials in its
    /// commands.
    pub(crate) fn confidential_values(&self) -> ConfidentialValues {
        let (files, private) = self.imports();
        let exclusions = Exclusions::of(&files, private);
        let mut values = ConfidentialValues::default();
        for (path, answer) in files.iter().filter(|(path, _)| is_login(path)) {
            values.add_file(path, &encoding::decode_lossy(answer));
        }
        for line in self.typed_lines(0).map(|(_, line)| line).chain(self.overrides()) {
            for credential in credentials::find(line).into_iter().filter(|it| !is_common(&line[it.value.clone()])) {
                values.add_credential(credential.name, &line[credential.value]);
            }
        }
        let files = borrowed(&files);
        let is_ignored = |path: &str| exclusions.excluded_part(path).is_some();
        ConfidentialFiles::among(&files).add_values(&files, &is_ignored, &mut values);
        // The line of an API call was not typed, and has whatever its client has read from an env file.
        let typed = self.typed_lines(0).map(|(_, line)| line).filter(|line| !ApiCall::is_line(line));
        typed.for_each(|line| values.add_public(line));
        values
    }

    /// The lines from this input on, with their positions. Those of a lesson's set-up do not count.
    fn typed_lines(&self, first: usize) -> impl Iterator<Item = (usize, &str)> {
        let inputs = self.inputs.iter().enumerate().skip(first.max(self.lesson_start().unwrap_or(0)));
        inputs.filter_map(|(index, entry)| match &entry.input {
            Input::Typed { text, .. } => Some((index, ApiCall::without_login_word(text))),
            _ => None,
        })
    }

    /// The `--set` arguments of its scenario.
    fn overrides(&self) -> impl Iterator<Item = &str> {
        self.setup.scenario.iter().flat_map(|run| &run.source.overrides).map(String::as_str)
    }

    /// Each credential in the lines from this input on, as `` `docker login` (password)``.
    fn typed_credentials(&self, first: usize) -> Vec<String> {
        // Lessons and scenarios supply dummy passwords, such as `example`.
        let scripted = self.setup.scenario.as_ref().map_or(0, |run| run.inputs);
        let scripted = if self.lesson_start().is_some() { usize::MAX } else { scripted };
        let mut found = Vec::new();
        for (index, text) in self.typed_lines(first) {
            for credential in credentials::find(text) {
                if index < scripted && is_common(&text[credential.value.clone()]) {
                    continue;
                }
                let line = text[..credential.value.start].rsplit(['\n', ';', '&']).next().unwrap_or_default();
                let is_word = |word: &&str| word.chars().all(|c| c.is_ascii_lowercase() || c == '-');
                let command = Vec::from_iter(line.split_whitespace().take(2).take_while(is_word)).join(" ");
                let name = credential.name;
                found.push(if command.is_empty() { format!("`{name}`") } else { format!("`{command}` ({name})") });
            }
        }
        found
    }
}

/// Scans the successive recordings of a session. It reads a line once, and the files only after an import, an edit or the
/// first read of a withheld file.
#[derive(Default)]
pub(crate) struct Scanner {
    /// The inputs with content in the last scanned recording.
    imports: Vec<Entry>,
    files: Vec<String>,
    /// The position and the text of its last typed line.
    last_line: Option<(usize, String)>,
    credentials: BTreeSet<String>,
}

impl Scanner {
    /// See [`Recording::confidential_parts`].
    pub(crate) fn confidential_parts(&mut self, recording: &Recording) -> Vec<String> {
        let imports = recording.inputs.iter().filter(|entry| has_content(entry));
        if imports.clone().ne(&self.imports) {
            self.imports = imports.cloned().collect();
            let (files, private) = recording.imports();
            self.files = confidential_among(&files, private);
            self.files.extend(BTreeSet::from_iter(self.imports.iter().filter_map(uploaded_name)));
        }
        let first = match &self.last_line {
            Some((index, line)) if recording.typed_lines(*index).next() == Some((*index, line)) => index + 1,
            _ => 0,
        };
        if first == 0 {
            self.credentials.clear();
        }
        self.credentials.extend(recording.typed_credentials(first));
        let set = recording.overrides().flat_map(credentials::find);
        self.credentials.extend(set.map(|credential| format!("`--set` ({})", credential.name)));
        self.last_line = recording.typed_lines(0).last().map(|(index, line)| (index, line.to_owned()));
        [self.files.clone(), recording.embedded_traces(), self.credentials.iter().cloned().collect()].concat()
    }
}

/// Whether an input may carry a file, a secret or a config.
fn has_content(entry: &Entry) -> bool {
    match &entry.input {
        Input::Put { .. } | Input::LocalFile { .. } => true,
        Input::Typed { text, .. } => ApiCall::may_upload(text),
        Input::Open { .. } | Input::Resize { .. } | Input::Interrupt { .. } => false,
    }
}

/// Names the secret or the config whose data an API call has, as in `secret db`.
fn uploaded_name(entry: &Entry) -> Option<String> {
    let Upload::Valid(kind, spec) = entry.api_call().filter(|_| !entry.has_placeholder())?.upload()? else {
        return None;
    };
    // Model 1.13 replaced every secret, and marked no line.
    let has_data = !spec.data.is_empty() && !str::from_utf8(&spec.data).is_ok_and(is_placeholder);
    has_data.then(|| format!("{} {}", kind.noun(), spec.name))
}

fn borrowed<'a>(files: &'a [Imported<'a>]) -> Vec<(&'a str, &'a [u8])> {
    files.iter().map(|(path, content)| (path.as_str(), *content)).collect()
}

/// The files that look confidential, and then those that Git ignores.
fn confidential_among(files: &[Imported<'_>], private: Manifests) -> Vec<String> {
    let confidential = ConfidentialFiles::among(&borrowed(files));
    let exclusions = Exclusions::of(files, private);
    let mut named = BTreeSet::new();
    let mut excluded: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    let is_replaced = |content: &[u8]| str::from_utf8(content).is_ok_and(|text| is_placeholder(text.trim()));
    for (path, _) in files.iter().filter(|(path, content)| !is_exempt(path) && !is_replaced(content)) {
        if confidential.contains(path) || is_login(path) {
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

/// Whether an answer is named after a line that asks for a password.
fn is_login(name: &str) -> bool {
    name.starts_with('`') && name.contains("docker login")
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
        if let Some(LabCommand::Put { local, .. }) = lab_command(command) {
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

/// What the ignore files and the manifests among the imported files exclude.
struct Exclusions {
    rules: IgnoreRules,
    manifests: Manifests,
}

impl Exclusions {
    fn of(files: &[Imported<'_>], manifests: Manifests) -> Self {
        let mut exclusions = Self { rules: IgnoreRules::default(), manifests };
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
