//! The state that a subshell inherits: variables, functions, options, arguments and the working directory.

mod array;

pub(super) use array::{ArrayLiteral, split_subscript};

use super::expand::Error;
use super::limits::VARIABLE_BYTES;
use super::syntax::Command;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub(super) const DEFAULT_IFS: &str = " \t\n";
/// What a variable costs besides its name and value.
const ENTRY_BYTES: usize = 64;
/// What a byte of source costs once it is parsed.
pub(super) const TREE_BYTES: usize = 64;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Variable {
    /// `None` if it is declared but not set. For an array, this is element 0.
    pub value: Option<Arc<str>>,
    /// The other elements, if it is an array.
    pub array: Option<Arc<array::Array>>,
    pub exported: bool,
    pub readonly: bool,
}

/// The options of `set`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Options {
    pub allexport: bool,
    pub errexit: bool,
    pub errtrace: bool,
    pub noglob: bool,
    pub nounset: bool,
    pub pipefail: bool,
    pub xtrace: bool,
}

impl Options {
    /// Finds an option by its letter or its name.
    pub(super) fn named(&mut self, name: &str) -> Option<&mut bool> {
        Some(match name {
            "a" | "allexport" => &mut self.allexport,
            "e" | "errexit" => &mut self.errexit,
            "E" | "errtrace" => &mut self.errtrace,
            "f" | "noglob" => &mut self.noglob,
            "u" | "nounset" => &mut self.nounset,
            "x" | "xtrace" => &mut self.xtrace,
            "pipefail" => &mut self.pipefail,
            _ => return None,
        })
    }
}

/// The execution environment of one process.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Environment {
    pub dir: String,
    /// `$?`
    pub status: i32,
    /// The owner's number for the machine that the process runs on.
    pub machine: u16,
    /// Whether the process runs under `sudo`.
    pub is_root: bool,
    /// When `$SECONDS` was zero. Recorded only for scripts that mention it, so that others never read the clock.
    pub started: Option<i64>,
    pub(super) options: Options,
    /// Whether the shell was started as `sh`, `ash` or `dash`.
    pub(super) is_sh: bool,
    /// `$0`
    pub(super) name: Arc<str>,
    /// `$@`
    pub(super) arguments: Arc<[String]>,
    /// `$$`
    pub(super) process_id: u32,
    /// `$!`
    pub(super) last_job: Option<u32>,
    /// How many letters `getopts` has read of the word that `OPTIND` points to.
    pub(super) option_offset: usize,
    pub(super) aliases: Arc<BTreeMap<String, Arc<str>>>,
    variables: Arc<BTreeMap<String, Variable>>,
    functions: Arc<Vec<(String, Arc<Command>)>>,
    bytes: usize,
}

impl Environment {
    pub(crate) fn new(dir: &str, exported: impl IntoIterator<Item = (String, String)>) -> Self {
        let mut env = Self { dir: dir.to_owned(), process_id: 1, ..Self::default() };
        for (name, value) in exported {
            env.export(&name, &value);
        }
        env.replace("IFS", Some(Variable { value: Some(DEFAULT_IFS.into()), ..Variable::default() }));
        env
    }

    /// The environment of a program that this process starts.
    pub(super) fn for_program(&self, exported: BTreeMap<String, String>) -> Self {
        Self {
            machine: self.machine,
            is_root: self.is_root,
            process_id: self.process_id,
            ..Self::new(&self.dir, exported)
        }
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.variables.get(name)?.value.as_deref()
    }

    /// The value of a variable or a positional parameter.
    pub(crate) fn parameter(&self, name: &str) -> Option<&str> {
        self.get(name).or_else(|| Some(self.arguments.get(name.parse::<usize>().ok()?.checked_sub(1)?)?.as_str()))
    }

    /// All variables that are set.
    pub(crate) fn variables(&self) -> BTreeMap<String, String> {
        self.values(true)
    }

    pub(crate) fn exported(&self) -> BTreeMap<String, String> {
        self.values(false)
    }

    /// The keys of [`Self::exported`].
    pub(crate) fn exported_names(&self) -> BTreeSet<String> {
        let exported =
            self.variables.iter().filter(|(_, variable)| variable.is_in_environment() && variable.value.is_some());
        exported.map(|(name, _)| name.clone()).collect()
    }

    /// Whether [`Self::variables`] and [`Self::exported_names`] would return these.
    pub(crate) fn has_exactly(&self, variables: &BTreeMap<String, String>, exported: &BTreeSet<String>) -> bool {
        let mut variables = variables.iter();
        let mut exported = exported.iter();
        for (name, variable) in self.variables.iter() {
            let Some(value) = variable.value.as_deref() else { continue };
            let is_listed = variables.next().is_some_and(|(key, listed)| key == name && listed == value);
            if !is_listed || (variable.is_in_environment() && exported.next() != Some(name)) {
                return false;
            }
        }
        variables.next().is_none() && exported.next().is_none()
    }

    fn values(&self, all: bool) -> BTreeMap<String, String> {
        let mut values = BTreeMap::new();
        for (name, variable) in self.variables.iter().filter(|(_, variable)| all || variable.is_in_environment()) {
            values.extend(variable.value.as_deref().map(|value| (name.clone(), value.to_owned())));
        }
        values
    }

    /// Changes the working directory and `$PWD`.
    pub(crate) fn change_dir(&mut self, dir: &str) {
        self.dir = dir.to_owned();
        self.export("PWD", dir);
    }

    pub(crate) fn unset(&mut self, name: &str) {
        self.replace(name, None);
    }

    pub(crate) fn export(&mut self, name: &str, value: &str) {
        self.replace(name, Some(Variable { value: Some(value.into()), exported: true, ..Variable::default() }));
    }

    /// Sets `$BASH_SOURCE`.
    pub(super) fn set_source(&mut self, path: &str) {
        self.replace("BASH_SOURCE", Some(Variable { value: Some(path.into()), ..Variable::default() }));
    }

    pub(super) fn variable(&self, name: &str) -> Option<Variable> {
        self.variables.get(name).cloned()
    }

    pub(super) fn ifs(&self) -> &str {
        self.get("IFS").unwrap_or(DEFAULT_IFS)
    }

    /// The memory that variables and functions take.
    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    pub(super) fn reserve(&self, bytes: usize) -> Result<(), Error> {
        if self.bytes + bytes > VARIABLE_BYTES { Err(Error::OutOfMemory) } else { Ok(()) }
    }

    pub(super) fn check_writable(&self, name: &str) -> Result<(), Error> {
        if self.variables.get(name).is_some_and(|variable| variable.readonly) {
            return Err(Error::Invalid(name.to_owned(), "readonly variable".into()));
        }
        Ok(())
    }

    /// Assigns a value, as `NAME=VALUE` and `NAME[NUMBER]=VALUE` do.
    pub(super) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        if let Some((name, subscript)) = split_subscript(name) {
            self.check_writable(name)?;
            return self.set_element(name, self.index(name, subscript)?, Some(value));
        }
        self.check_writable(name)?;
        let old = self.variable(name).unwrap_or_default();
        if matches!(name, "RANDOM" | "CDPATH" | "GLOBIGNORE") && !value.is_empty() {
            return Err(Error::NotModelled(format!("{name}=")));
        }
        self.reserve(old.value.map_or(name.len() + value.len(), |old| value.len().saturating_sub(old.len())))?;
        let exported = old.exported || self.options.allexport;
        self.replace(name, Some(Variable { value: Some(value.into()), array: old.array, exported, readonly: false }));
        Ok(())
    }

    /// Replaces or removes a variable without any checks.
    pub(super) fn replace(&mut self, name: &str, new: Option<Variable>) {
        let size = |variable: &Variable| ENTRY_BYTES + name.len() + variable.bytes();
        if name == "OPTIND" {
            self.option_offset = 0;
        }
        self.bytes += new.as_ref().map_or(0, size);
        let variables = Arc::make_mut(&mut self.variables);
        let old = match new {
            Some(new) => variables.insert(name.to_owned(), new),
            None => variables.remove(name),
        };
        self.bytes -= old.as_ref().map_or(0, size);
    }

    pub(super) fn function(&self, name: &str) -> Option<Arc<Command>> {
        self.function_index(name).ok().map(|index| self.functions[index].1.clone())
    }

    fn function_index(&self, name: &str) -> Result<usize, usize> {
        self.functions.binary_search_by(|(other, _)| other.as_str().cmp(name))
    }

    /// Defines or removes a function.
    pub(super) fn define(&mut self, name: &str, body: Option<Arc<Command>>) -> Result<(), Error> {
        let size = |body: &Command| name.len() + (body.span.end - body.span.start) * TREE_BYTES;
        let found @ (Ok(index) | Err(index)) = self.function_index(name);
        if found.is_ok() {
            self.bytes -= size(&Arc::make_mut(&mut self.functions).remove(index).1);
        }
        if let Some(body) = body {
            self.reserve(size(&body))?;
            self.bytes += size(&body);
            Arc::make_mut(&mut self.functions).insert(index, (name.to_owned(), body));
        }
        Ok(())
    }
}
