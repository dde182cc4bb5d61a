//! The paths that a shell script reads. Merely mentioning one, as `echo`, `rm` and `ssh -i` do, does not count.

use super::{FolderUse, Need, Reference, short_mount};
use crate::session::folder::kinds::is_among;
use crate::session::folder::split;
use crate::shell::syntax::{Command, Kind, List, Mode, PieceKind, Word};
use crate::shell::{self, Grammar};
use std::collections::BTreeMap;

const GRAMMAR: Grammar =
    Grammar { raw_line: None, no_background: None, defers_unsupported: true, is_basic: false, keeps_cr: false };

/// Programs that read all of their operands.
const READERS: &str = "base64 cat cmp cut diff head md5sum sha256sum sort tail uniq wc";
/// Programs whose first operand is an expression.
const FILTERS: &str = "awk egrep grep jq sed";
/// Programs whose last operand is the destination.
const COPIERS: &str = "cp install ln mv scp";
/// Programs that look only at metadata.
const INSPECTORS: &str = "[ chmod chown ls stat test";
const SHELLS: &str = ". ash bash dash sh source";
const DECLARATIONS: &str = "declare export local readonly";
/// Programs whose arguments end in another command.
const WRAPPERS: &str = "command env eval exec nohup ssh su sudo time timeout vagrant xargs";
/// The options of `docker` whose value is a file.
const DOCKER_FILE_OPTIONS: &str = "-c --compose-file --env-file -f --file --label-file";

/// Stands for text that is known only when the script runs.
const UNKNOWN: &str = "\0";
/// Limits on the values of a word, on the length of each, and on scripts within scripts.
const MAX_VALUES: usize = 32;
const MAX_VALUE_BYTES: usize = 4_096;
const MAX_NESTED_SCRIPTS: usize = 200;

pub(crate) fn of_script(text: &str) -> Vec<Reference> {
    let mut scanner = Scanner::default();
    scanner.variables.insert("HOME".into(), vec!["~".into()]);
    let text = text.replace("\r\n", "\n");
    if !scanner.scan_text(&text) {
        // The user may correct the syntax error in the lab.
        for line in text.lines() {
            scanner.scan_text(line);
        }
    }
    scanner.references
}

#[derive(Default)]
struct Scanner {
    /// The values that each variable may have.
    variables: BTreeMap<String, Vec<String>>,
    directory: Option<String>,
    nested_scripts: usize,
    references: Vec<Reference>,
}

impl Scanner {
    /// Returns whether the syntax is valid.
    fn scan_text(&mut self, text: &str) -> bool {
        let Ok(list) = shell::parse(text, GRAMMAR) else { return false };
        self.scan_list(&list);
        true
    }

    fn scan_nested(&mut self, text: &str) {
        if self.nested_scripts < MAX_NESTED_SCRIPTS {
            self.nested_scripts += 1;
            self.scan_text(&text.replace(UNKNOWN, "${1}"));
        }
    }

    fn scan_list(&mut self, list: &List) {
        for command in list.commands() {
            let in_redirects = command.redirects.iter().flat_map(|redirect| redirect.target.substitutions());
            for substitution in command.substitutions().into_iter().chain(in_redirects) {
                self.scan_list(substitution);
            }
            self.scan_command(command);
        }
    }

    fn scan_command(&mut self, command: &Command) {
        for assignment in command.assignments.iter().chain(&command.declared_arrays) {
            let values = assignment.words().flat_map(|word| self.values(word)).collect();
            self.variables.insert(assignment.name.clone(), values);
        }
        let runs_input = command.literal_words().into_iter().flatten().any(|word| is_among(word, "bash sh ssh"));
        for redirect in &command.redirects {
            for target in self.values(&redirect.target) {
                match redirect.mode {
                    Mode::Read => self.add(Reference::file(&target, Need::Text)),
                    Mode::Write { append: false, .. } => self.add(Reference::file(&target, Need::Output)),
                    Mode::Here if runs_input => self.scan_nested(&target),
                    _ => {}
                }
            }
        }
        let words: Vec<Vec<String>> = command.words.iter().map(|word| self.values(word)).collect();
        match &command.kind {
            Kind::For { name, .. } => drop(self.variables.insert(name.clone(), words.concat())),
            Kind::Conditional(_) => self.add_files(words.iter().flatten().map(String::as_str), Need::Presence),
            Kind::Simple => {
                for round in 0..words.iter().map(Vec::len).max().unwrap_or(0) {
                    let values = words.iter().filter_map(|values| values.get(round).or(values.last()));
                    self.scan_words(&values.map(String::as_str).collect::<Vec<_>>());
                }
            }
            _ => {}
        }
    }

    fn scan_words(&mut self, words: &[&str]) {
        let [path, arguments @ ..] = words else { return };
        let operands = arguments.iter().copied().filter(|word| !word.starts_with('-'));
        match split(path).1 {
            "cd" | "pushd" => self.directory = arguments.last().and_then(|folder| known_path(folder)),
            "docker" | "docker-compose" => self.scan_docker(arguments),
            name if is_among(name, READERS) => self.add_files(operands, Need::Text),
            name if is_among(name, FILTERS) => self.add_files(operands.skip(1), Need::Text),
            name if is_among(name, INSPECTORS) => self.add_files(operands, Need::Presence),
            name if is_among(name, COPIERS) => {
                operands.rev().skip(1).for_each(|source| self.add(Reference::file_or_folder(source, FolderUse::Input)));
            }
            name if is_among(name, DECLARATIONS) => {
                for (name, value) in operands.filter_map(|word| word.split_once('=')) {
                    self.variables.insert(name.to_owned(), vec![value.to_owned()]);
                }
            }
            name if is_among(name, SHELLS) => {
                if arguments.first().is_some_and(|option| option.starts_with('-') && option.ends_with('c')) {
                    operands.take(1).for_each(|script| self.scan_nested(script));
                } else {
                    self.add_files(operands.take(1), Need::Text);
                }
            }
            name if is_among(name, WRAPPERS) => self.scan_wrapped(arguments),
            _ if path.contains('/') => self.add(Reference::file(path, Need::Text)),
            _ => {}
        }
    }

    /// Scans the first argument that starts a known command, or is a whole command line.
    fn scan_wrapped(&mut self, arguments: &[&str]) {
        let programs = [READERS, FILTERS, COPIERS, INSPECTORS, SHELLS, "docker docker-compose echo printf rm"];
        for (index, word) in arguments.iter().enumerate() {
            if word.contains(char::is_whitespace) {
                self.scan_nested(word);
            } else if word.ends_with(".sh") || programs.iter().any(|list| is_among(word, list)) {
                return self.scan_words(&arguments[index..]);
            }
        }
    }

    fn scan_docker(&mut self, arguments: &[&str]) {
        if let [.., file] = arguments
            && arguments.windows(2).any(|pair| matches!(pair, ["config" | "secret", "create"]))
        {
            self.add(Reference::file(file, Need::Exact));
        }
        if let ["cp", .., source, _] = arguments {
            self.add(Reference::file_or_folder(source, FolderUse::Input));
        }
        let separate = arguments.windows(2).map(|pair| (pair[0], pair[1]));
        for (option, value) in separate.chain(arguments.iter().filter_map(|word| word.split_once('='))) {
            let reference = match option {
                "-v" | "--volume" => known_path(value).and_then(|mount| Some(short_mount(&mount)?.0)),
                "--mount" | "--mount-add" => long_mount(value),
                _ => is_among(option, DOCKER_FILE_OPTIONS).then(|| Reference::file(value, Need::Text)),
            };
            if let Some(reference) = reference {
                self.add(reference);
            }
        }
    }

    fn add_files<'a>(&mut self, paths: impl Iterator<Item = &'a str>, need: Need) {
        paths.for_each(|path| self.add(Reference::file(path, need)));
    }

    fn add(&mut self, reference: Reference) {
        if let Some(path) = known_path(&reference.path) {
            self.references.push(Reference { path, directory: self.directory.clone(), ..reference });
        }
    }

    /// The texts that a word may expand to.
    fn values(&self, word: &Word) -> Vec<String> {
        let mut values = vec![String::new()];
        for piece in &word.pieces {
            let endings = self.piece_values(&piece.kind).unwrap_or_else(|| vec![UNKNOWN.into()]);
            let joined = values.iter().flat_map(|start| endings.iter().map(move |end| format!("{start}{end}")));
            values = joined.take(MAX_VALUES).filter(|value| value.len() <= MAX_VALUE_BYTES).collect();
        }
        values
    }

    fn piece_values(&self, piece: &PieceKind) -> Option<Vec<String>> {
        match piece {
            PieceKind::Text(text) => Some(vec![text.clone()]),
            PieceKind::Parameter(name, modifier) => self.variables.get(name).cloned().or_else(|| {
                let default = modifier.as_ref().filter(|modifier| modifier.operator.ends_with(['-', '=']))?;
                Some(self.values(default.operands.first()?))
            }),
            PieceKind::Substitution(_) | PieceKind::Arithmetic(_) => None,
        }
    }
}

/// `None` if the path cannot be known. An unknown start, as in `$(dirname "$0")/.env`, is taken for a folder of the project.
fn known_path(word: &str) -> Option<String> {
    let path = match word.strip_prefix(UNKNOWN) {
        Some(rest) if rest.starts_with('/') => format!(".{rest}"),
        _ => word.to_owned(),
    };
    (!path.is_empty() && !path.contains(UNKNOWN)).then_some(path)
}

/// The source in a value of `--mount`, if that is a bind mount.
fn long_mount(value: &str) -> Option<Reference> {
    let fields: Vec<&str> = value.split(',').collect();
    let source = fields.iter().find_map(|field| field.strip_prefix("src=").or(field.strip_prefix("source=")))?;
    let is_read_only = fields.iter().any(|field| is_among(field, "readonly readonly=true ro ro=true"));
    fields.contains(&"type=bind").then(|| Reference::mount(source, is_read_only))
}
