//! Reads stack files as the user wrote them.

use super::extension::{self, Extension};
use super::redact::{self, Reference, References};
use super::stack::Loader;
use crate::docker::compose::syntax::{ROOT, Tree};
use crate::docker::compose::{self, LoadContext, LoadError, Project};
use crate::encoding;
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// The file name that stands for standard input.
const STDIN: &str = "-";

pub(super) struct File {
    pub path: String,
    pub text: String,
    /// `text` has the very bytes of the file.
    pub is_utf8: bool,
    pub tree: Tree,
    /// With aliases expanded, but not variables.
    pub config: Value,
}

impl File {
    /// The name in reports.
    pub fn name(&self) -> &str {
        if self.path == STDIN { "<stdin>" } else { &self.path }
    }
}

/// A value in which Docker takes a literal `$` for the start of a variable.
pub(super) struct StrayDollar {
    /// Empty if the value belongs to no service.
    pub service: String,
    pub key: String,
    pub file: String,
    pub line: usize,
}

/// The files of one version of a stack. They hold confidential values, which no output may quote.
#[derive(Default)]
pub(super) struct Source {
    pub files: Vec<File>,
    /// The folder against which relative paths are resolved.
    pub directory: String,
    /// Merged and interpolated, but without stand-ins.
    pub project: Project,
    pub extension: Extension,
    /// The variables without a value or a default: their names, or their positions if a name may be confidential.
    pub unset: BTreeSet<String>,
    /// Where those variables shape the deployment, so that Docker may reject the result.
    pub empty_settings: Vec<Reference>,
    pub stray_dollars: Vec<StrayDollar>,
}

impl std::fmt::Debug for Source {
    fn fmt(&self, formatter: &mut std::fmt::Formatter) -> std::fmt::Result {
        formatter.debug_list().entries(self.files.iter().map(File::name)).finish()
    }
}

impl Source {
    /// The file and line of a dotted path, or of its nearest ancestor that is present. Later files win.
    pub fn find(&self, path: &str) -> (String, usize) {
        let found = self.files.iter().filter_map(|file| Some((file, file.tree.nearest(ROOT, path)?)));
        let (file, (_, line)) = found.max_by_key(|(_, (length, _))| *length).unwrap_or((&self.files[0], (0, 1)));
        (file.name().to_owned(), line)
    }

    /// The value that each file gives to a dotted key of a service, before interpolation.
    pub fn settings(&self, service: &str, key: &str) -> Vec<&Value> {
        let services = self.files.iter().map(|file| &file.config["services"][service]);
        services.map(|it| key.split('.').fold(it, |value, key| &value[key])).filter(|it| !it.is_null()).collect()
    }
}

impl Loader<'_> {
    /// A further line for an error. Docker's message does not name such a character, and an editor does not show it.
    pub fn false_space_note(&self, paths: &[String]) -> Option<String> {
        paths.iter().find_map(|path| {
            let bytes = (self.read)(path).ok()?;
            encoding::decode_lossy(&bytes).lines().zip(1..).find_map(|(line, number)| {
                let space = encoding::false_space(line.split('#').next()?)?;
                Some(format!("\n{path}:{number}: this line has {space}; replace it with an ordinary space"))
            })
        })
    }

    /// Merges and interpolates the files, with placeholders for confidential variables.
    pub fn project(&mut self, paths: &[String], directory: &str, source: &mut Source) -> Result<Project, String> {
        let (mut documents, mut references) = (Vec::new(), References::default());
        for path in paths {
            let bytes = (self.read)(path).map_err(|problem| format!("{path}: {problem}"))?;
            let document = compose::parse(path, &bytes)
                .map_err(|problem| format!("{path}: {}", redact::conceal_in_error(&problem, &bytes)))?;
            // A patch must match the file's bytes, so a file in UTF-8 keeps its byte order mark.
            let (text, is_utf8) = match str::from_utf8(&bytes) {
                Ok(text) => (text.to_owned(), true),
                Err(_) => (encoding::decode_lossy(&bytes).into_owned(), false),
            };
            let (tree, config) = (Tree::parse(&text), document.config.clone().into());
            let file = File { path: path.clone(), text, is_utf8, tree, config };
            references.add(&file);
            source.files.push(file);
            // Only the first version decides which addresses are kept, so both treat an unchanged value alike.
            if self.options.from.is_empty() || self.options.from == paths {
                let services = document.config.get("services").and_then(Value::as_object);
                self.redactor.service_names.extend(services.into_iter().flat_map(Map::keys).cloned());
            }
            documents.push(document);
        }
        let mut variables = self.options.variables.clone();
        for (name, value) in variables.iter_mut().filter(|(name, _)| !references.is_structural(name)) {
            *value = if name == "HOME" { "/home/lab".into() } else { self.redactor.variable(name, value) };
        }
        for unset in references.all.iter().filter(|it| !variables.contains_key(&it.name)) {
            let (file, line) = (unset.file.clone(), unset.line);
            if unset.is_stray {
                let (service, key) = (unset.service.clone(), unset.key.clone());
                source.stray_dollars.push(StrayDollar { service, key, file, line });
            } else if !unset.has_default && references.may_show(&unset.name) {
                self.assume(format!("variable {} is not set, so it is empty", unset.name));
                source.unset.insert(unset.name.clone());
                source.empty_settings.extend(unset.is_structural.then(|| unset.clone()));
            } else if !unset.has_default {
                source.unset.insert(format!("one in {file}:{line}"));
                self.assume(format!("a variable in {file}:{line} is not set, so it is empty"));
            }
        }
        for key in compose::unsupported(&documents) {
            if key == "restart" {
                self.assume(
                    "Docker calls `restart` unsupported, but applies it unless there is a `restart_policy`".to_owned(),
                );
            } else {
                self.assume(format!("`{key}` is ignored, as it is by `docker stack deploy`"));
            }
        }
        let (read, mut env_file) = (self.read, String::new());
        let mut read = |path: &str| {
            env_file = path.to_owned();
            Ok(read(path).map(Into::into))
        };
        let mut place = LoadContext { directory, variables: &variables, skip_interpolation: false, read: &mut read };
        let problem = match compose::load(&documents, &mut place) {
            Ok(loaded) => {
                (source.directory, source.project) = (directory.to_owned(), loaded.project.clone());
                source.extension = match extension::read(source, &variables) {
                    // A mistake in the deployed version can no longer be corrected.
                    Err(_) if paths != self.options.files => Extension::default(),
                    result => result?,
                };
                return Ok(loaded.project);
            }
            Err(LoadError::Forbidden(keys)) => {
                let reasons: Vec<_> = keys.iter().map(|(key, reason)| format!("{key}: {reason}")).collect();
                format!("compose file contains unsupported options:\n{}", reasons.join("\n"))
            }
            // Docker's messages for this and for env files quote the offending text, which may be a secret.
            Err(LoadError::Text(text)) if text.starts_with("invalid interpolation") => {
                let required = text.split_once(": \"required variable ").and_then(|(_, rest)| rest.split(' ').next());
                match required.is_some_and(|name| references.may_show(name)) {
                    true => text,
                    false => {
                        let start = text.split(": ").next().unwrap_or_default();
                        format!("{start}; you may need to escape any $ with another $")
                    }
                }
            }
            Err(LoadError::Text(text)) if text.contains("Additional property x-swarmlab") => {
                format!("{text}; {}", extension::PLACEMENT)
            }
            Err(LoadError::Text(text)) => text,
            Err(LoadError::Stop(_)) => format!("invalid env file ({env_file}): expected NAME=VALUE lines in UTF-8"),
        };
        let key = problem.split([' ', ':', ';']).find(|word| word.starts_with("services."));
        Err(match key.map(|key| source.find(key)) {
            Some((file, line)) => format!("{file}:{line}: {problem}"),
            None => format!("{}: {problem}", paths.join(", ")),
        })
    }
}

/// The line and the message of a drill's error, if it is about the file at `path`. Such an error reads
/// `PATH:LINE: MESSAGE`, or `PATH: MESSAGE` for invalid YAML.
pub(crate) fn locate_error<'a>(error: &'a str, path: &str, content: &[u8]) -> Option<(usize, &'a str)> {
    let (line, message) = error.strip_prefix(path)?.strip_prefix(':')?.split_once(' ')?;
    let line = match compose::parse(path, content) {
        Ok(_) => line.strip_suffix(':')?.parse().ok()?,
        Err(_) => compose::check(path, content, "/", &Default::default(), &|_| Err(String::new())).err()?.line?,
    };
    Some((line, message))
}
