//! `--set KEY=VALUE`: changes to a scenario that are applied after parsing its TOML and before checking it.
//!
//! Each override is appended to the source as a line of its own, and its key and value point there. An error in one
//! therefore quotes the override, and positions in the file stay as they are.

use super::problem::Problem;
use super::read::File;
use super::vars;
use crate::confidential::ConfidentialValues;
use std::fmt;
use std::ops::Range;
use std::str::FromStr;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// Maximum number of parts in a key. The format itself needs four.
const MAX_DEPTH: usize = 16;

/// A new value for one key, such as `cluster.workers=5` or `step.deploy.at=30s`.
///
/// An entry of a list is selected by its `name` or its number from 1. A value that is not valid TOML is a string.
/// The name of an entry of `[vars]` stands for `vars.NAME`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Override {
    key: String,
    path: Vec<String>,
    value: String,
    /// The option that errors quote it with.
    option: &'static str,
}

impl FromStr for Override {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (mut path, mut part, mut quoted) = (Vec::new(), String::new(), false);
        for (at, c) in text.char_indices() {
            match c {
                '"' => quoted = !quoted,
                '.' | '=' if !quoted => {
                    if part.trim().is_empty() || path.len() == MAX_DEPTH {
                        break;
                    }
                    path.push(std::mem::take(&mut part).trim().to_owned());
                    if c == '=' {
                        let (key, value) = (text[..at].into(), text[at + 1..].trim().into());
                        return Ok(Self { key, path, value, option: "--set" });
                    }
                }
                _ => part.push(c),
            }
        }
        Err("expected KEY=VALUE, such as cluster.workers=5 or step.2.at=30s".into())
    }
}

impl Override {
    /// Adds the value if it is confidential, because an error may quote it before there is a scenario.
    pub(crate) fn add_to(&self, confidential: &mut ConfidentialValues) {
        confidential.add_variable(self.path.last().map_or("", String::as_str), self.value.trim_matches(['"', '\'']));
    }
}

impl fmt::Display for Override {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

/// An override that has been appended to the source.
pub(super) struct Appended<'a> {
    setting: &'a Override,
    key: Range<usize>,
    /// A TOML document with the single key `v`, indented so that the value has the same position as in the source.
    document: String,
}

impl Override {
    pub(super) fn key(&self) -> &str {
        &self.key
    }

    /// The parts of the key. There is at least one.
    pub(super) fn path(&self) -> &[String] {
        &self.path
    }

    pub(super) fn value(&self) -> &str {
        &self.value
    }

    /// Marks it as one point of a grid.
    pub(super) fn varied(self) -> Self {
        Self { option: "--vary", ..self }
    }

    /// Its key, if that is varied and has a single part.
    pub(super) fn plain_axis(&self) -> Option<&str> {
        (self.option == "--vary" && self.path.len() == 1).then_some(&self.key)
    }

    /// Whether both set the same key or variable.
    pub(super) fn has_key_of(&self, other: &Self) -> bool {
        let [own, other] = [self, other].map(|setting| match setting.path() {
            [table, name] if table == vars::TABLE => std::slice::from_ref(name),
            path => path,
        });
        own == other
    }

    pub(super) fn append_to(&self, source: &mut String) -> Appended<'_> {
        source.extend(["\n\n", self.option, " "]);
        let key = source.len()..source.len() + self.key.len();
        source.push_str(&self.to_string());
        Appended { setting: self, document: format!("{}v={}", " ".repeat(key.end - 1), self.value), key }
    }
}

impl Appended<'_> {
    /// Sets the key, creating any missing tables on the way to it.
    pub(super) fn apply<'a>(&'a self, file: &File, top: &mut DeTable<'a>) {
        let parsed = DeTable::parse(&self.document).ok().filter(|table| table.get_ref().len() == 1);
        // `true` is also a command and a condition.
        let is_text = self.setting.path.last().is_some_and(|key| key == "run" || key == "check");
        let typed = parsed.and_then(|table| table.get_ref().get("v").cloned());
        let value = typed.filter(|value| !(is_text && value.get_ref().is_bool())).unwrap_or_else(|| {
            Spanned::new(self.key.end + 1..self.document.len(), DeValue::String(self.setting.value.as_str().into()))
        });
        let mut path = self.setting.path.clone();
        if let [name] = &path[..]
            && top.get(vars::TABLE).is_some_and(|table| table.get_ref().get(name.as_str()).is_some())
        {
            path.insert(0, vars::TABLE.into());
        }
        // The entries of `[files]` are strings, so further dots belong to the file's name.
        if path[0] == "files" && path.len() > 2 {
            path = vec![path[0].clone(), path[1..].join(".")];
        }
        let first = self.entry(top, &path[0]);
        match path.windows(2).try_fold(first, |parent, pair| self.child(parent.get_mut(), &pair[0], &pair[1])) {
            Ok(slot) => *slot = value,
            Err(problem) => file.problem(problem),
        }
    }

    fn entry<'t, 'a>(&self, table: &'t mut DeTable<'a>, key: &str) -> &'t mut Spanned<DeValue<'a>> {
        let empty = Spanned::new(self.key.clone(), DeValue::Table(DeTable::new()));
        table.entry(Spanned::new(self.key.clone(), key.to_owned().into())).or_insert(empty)
    }

    fn child<'t, 'a>(
        &self,
        parent: &'t mut DeValue<'a>,
        parent_key: &str,
        key: &str,
    ) -> Result<&'t mut Spanned<DeValue<'a>>, Problem> {
        let problem = |message: String| Problem::new((self.key.start, self.key.end), message).label("in this key");
        match parent {
            DeValue::Table(table) => Ok(self.entry(table, key)),
            DeValue::Array(entries) => {
                let named = entries.iter().position(|entry| {
                    entry.get_ref().get("name").is_some_and(|name| name.get_ref().as_str() == Some(key))
                });
                let help = format!("use an entry's name, or its number from 1 to {}", entries.len());
                named
                    .or_else(|| key.parse::<usize>().ok()?.checked_sub(1))
                    .and_then(|index| entries.get_mut(index))
                    .ok_or_else(|| problem(format!("`{parent_key}` has no entry `{key}`")).help(help))
            }
            _ => Err(problem(format!("`{parent_key}` is not a table")).help(format!("remove `.{key}`"))),
        }
    }
}
