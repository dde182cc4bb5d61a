//! A typed TOML reader that collects all errors with their spans, and suggests corrections for unknown keys.
//!
//! It is independent of the scenario schema.

use crate::encoding;
use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeMap;

use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::problem::Problem;
use super::text::SpannedText;
use crate::engine::limits::MAX_DURATION;
use crate::engine::{Duration, ParseDurationError};
use crate::observe::nearest;

/// A source file and the problems found in it so far.
pub(crate) struct File<'a> {
    pub(crate) source: &'a str,
    problems: RefCell<Vec<Problem>>,
    /// False if the TOML syntax is invalid, which suppresses all further problems.
    is_valid_toml: Cell<bool>,
    /// The strings in which variables were replaced, by their spans.
    pub(super) expanded: RefCell<BTreeMap<Range, SpannedText>>,
    /// The position of each newline, computed on first use.
    newlines: OnceCell<Vec<usize>>,
    /// The keys that each table accepts, which tests compare with the reference page and the schema.
    #[cfg(test)]
    pub(super) accepted_keys: RefCell<Vec<Vec<String>>>,
}

/// A byte range in a file.
pub(crate) type Range = (usize, usize);

impl<'a> File<'a> {
    pub(crate) fn new(source: &'a str) -> Self {
        Self {
            source,
            problems: RefCell::default(),
            is_valid_toml: Cell::new(true),
            expanded: RefCell::default(),
            newlines: OnceCell::new(),
            #[cfg(test)]
            accepted_keys: RefCell::default(),
        }
    }

    /// Records a problem, unless the file has TOML syntax errors, which would make it a follow-up error.
    pub(crate) fn problem(&self, problem: Problem) {
        if !self.is_valid_toml.get() {
            return;
        }
        self.problems.borrow_mut().push(problem);
    }

    /// A decoded string with the positions of its characters.
    fn text(&self, span: Range, text: &str) -> SpannedText {
        let expanded = self.expanded.borrow().get(&span).cloned();
        expanded.unwrap_or_else(|| SpannedText::new(self.source, span, text))
    }

    /// The one-based line number of a byte offset.
    pub(super) fn line_at(&self, position: usize) -> usize {
        let find = || self.source.match_indices('\n').map(|(at, _)| at).collect();
        1 + self.newlines.get_or_init(find).partition_point(|at| *at < position)
    }

    pub(crate) fn into_problems(self) -> Vec<Problem> {
        self.problems.into_inner()
    }

    /// Parses the whole file, recovering from syntax errors where possible.
    pub(crate) fn table(&self) -> Spanned<DeTable<'a>> {
        self.table_up_to(self.source.len())
    }

    /// Like [`Self::table`], for the first `end` bytes of the source.
    pub(super) fn table_up_to(&self, end: usize) -> Spanned<DeTable<'a>> {
        let (table, errors) = DeTable::parse_recoverable(&self.source[..end]);
        for error in errors {
            let span = error.span().unwrap_or(0..0);
            let message = error.message().trim().replace('\n', "; ");
            let invalid = |what: &str| Problem::new((span.start, span.end), format!("invalid TOML: {what}"));
            let culprit = self.source.get(span.start..self.source.ceil_char_boundary(span.end + 1)).unwrap_or_default();
            let problem = if let Some(space) = encoding::false_space(culprit) {
                invalid(&space).help("replace it with an ordinary space")
            } else if let Some((problem, expected)) = message.split_once(", expected ") {
                invalid(problem).help(format!("expected {expected}"))
            } else {
                invalid(&message)
            };
            self.problem(problem);
        }
        self.is_valid_toml.set(self.problems.borrow().is_empty());
        table
    }
}

/// The type of a value, with its article, for error messages.
fn type_name(value: &DeValue) -> &'static str {
    match value {
        DeValue::String(_) => "a string",
        DeValue::Integer(_) => "an integer",
        DeValue::Float(_) => "a floating-point number",
        DeValue::Boolean(_) => "true or false",
        DeValue::Datetime(_) => "a date",
        DeValue::Array(_) => "a list",
        DeValue::Table(_) => "a table",
    }
}

/// Whether `text` has the syntax of a duration, even if it overflows.
fn has_duration_syntax(text: &str) -> bool {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    digits > 0 && Duration::parse(&format!("1{}", &text[digits..])).is_ok()
}

fn range<T>(value: &Spanned<T>) -> Range {
    (value.span().start, value.span().end)
}

/// A table that tracks which keys have been read.
pub(crate) struct Table<'t, 'a> {
    file: &'t File<'a>,
    table: &'t DeTable<'a>,
    /// The table's position in the file.
    pub(crate) span: Range,
    /// The name used in messages, such as `[cluster]`.
    name: String,
    read_keys: RefCell<Vec<String>>,
}

impl<'t, 'a> Table<'t, 'a> {
    pub(crate) fn new(file: &'t File<'a>, table: &'t DeTable<'a>, span: Range, name: impl Into<String>) -> Self {
        Self { file, table, span, name: name.into(), read_keys: RefCell::default() }
    }

    /// Reports every key that was not read as unknown.
    pub(crate) fn done(self) {
        let read_keys = self.read_keys.into_inner();
        #[cfg(test)]
        self.file.accepted_keys.borrow_mut().push(read_keys.clone());
        for key in self.table.keys() {
            let name: &str = key.get_ref();
            if read_keys.iter().any(|read_keys| read_keys == name) {
                continue;
            }
            let problem = Problem::new(range(key), format!("unknown key `{name}` in {}", self.name));
            let help = match nearest(name, read_keys.iter().map(String::as_str)) {
                Some(suggestion) => format!("did you mean `{suggestion}`?"),
                None => format!("expected one of: {}", read_keys.join(", ")),
            };
            self.file.problem(Problem { is_unknown_key: true, ..problem.label("not recognised").help(help) });
        }
    }

    pub(crate) fn value(&self, key: &str) -> Option<&'t Spanned<DeValue<'a>>> {
        let mut read_keys = self.read_keys.borrow_mut();
        if !read_keys.iter().any(|other| other == key) {
            read_keys.push(key.to_owned());
        }
        self.table.get(key)
    }

    /// The keys that are present, in file order.
    pub(crate) fn names(&self) -> Vec<String> {
        let mut names: Vec<_> = self.table.keys().map(|key| (range(key), key.get_ref().to_string())).collect();
        names.sort();
        names.into_iter().map(|(_, name)| name).collect()
    }

    /// Whether a key is present. This does not mark it as read.
    pub(crate) fn has(&self, key: &str) -> bool {
        self.table.contains_key(key)
    }

    /// The line on which the table starts, from 1.
    pub(super) fn line(&self) -> usize {
        self.file.line_at(self.span.0)
    }

    /// Whether a key's value is an integer.
    pub(crate) fn is_number(&self, key: &str) -> bool {
        self.table.get(key).is_some_and(|value| matches!(value.get_ref(), DeValue::Integer(_)))
    }

    /// The span of a key's value, or of the table if the key is absent.
    pub(crate) fn span_of(&self, key: &str) -> Range {
        self.table.get(key).map_or(self.span, range)
    }

    fn report_wrong_type(&self, key: &str, value: &Spanned<DeValue<'a>>, expected: &str) {
        let message = format!("`{key}` must be {}, not {}", expected, type_name(value.get_ref()));
        self.file.problem(Problem::new(range(value), message).label(format!("expected {expected}")));
    }

    /// Reports a missing required key.
    pub(crate) fn missing(&self, key: &str, example: &str) {
        let problem = Problem::new(self.span, format!("{} is missing the required key `{key}`", self.name));
        self.file.problem(problem.label("in this table").help(format!("add {example}")));
    }

    pub(crate) fn text(&self, key: &'static str) -> Option<SpannedText> {
        let value = self.value(key)?;
        match value.get_ref() {
            DeValue::String(text) => Some(self.file.text(range(value), text)),
            _ => {
                self.report_wrong_type(key, value, "a string");
                None
            }
        }
    }

    pub(crate) fn bool(&self, key: &'static str) -> Option<bool> {
        let value = self.value(key)?;
        match value.get_ref() {
            DeValue::Boolean(b) => Some(*b),
            _ => {
                self.report_wrong_type(key, value, "true or false");
                None
            }
        }
    }

    /// Reads an integer in `min..=max`.
    pub(crate) fn number(&self, key: &'static str, min: i64, max: i64) -> Option<i64> {
        let value = self.value(key)?;
        self.number_of(key, value, min, max)
    }

    fn number_of(&self, key: &str, value: &Spanned<DeValue<'a>>, min: i64, max: i64) -> Option<i64> {
        let DeValue::Integer(written) = value.get_ref() else {
            self.report_wrong_type(key, value, "an integer");
            return None;
        };
        let number = i64::from_str_radix(&written.as_str().replace('_', ""), written.radix()).ok();
        match number {
            Some(number) if (min..=max).contains(&number) => Some(number),
            _ => {
                let message = format!("`{key}` is {}; it must be between {min} and {max}", written.as_str());
                self.file.problem(Problem::new(range(value), message).label("out of range"));
                None
            }
        }
    }

    /// Reads a decimal such as `cpus = 1.5` as a fixed-point integer with `places` decimal places.
    pub(crate) fn decimal(&self, key: &'static str, places: usize) -> Option<i64> {
        let value = self.value(key)?;
        let written = match value.get_ref() {
            DeValue::Integer(number) if number.radix() == 10 => number.as_str().to_string(),
            DeValue::Float(number) => number.as_str().to_string(),
            DeValue::String(text) => text.to_string(),
            _ => {
                self.report_wrong_type(key, value, "a number");
                return None;
            }
        };
        let text = written.replace('_', "");
        let (integer, fraction) = text.split_once('.').unwrap_or((text.as_str(), ""));
        let digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        let is_valid = !integer.is_empty() && digits(integer) && digits(fraction) && fraction.len() <= places;
        let number = if is_valid { format!("{integer}{fraction:0<places$}").parse().ok() } else { None };
        if number.is_none() {
            let message = format!("`{key}` is {written}, not a number such as 2 or 1.5");
            self.file.problem(Problem::new(range(value), message).label("expected a number"));
        }
        number
    }

    /// Reads a non-negative duration.
    pub(crate) fn duration(&self, key: &'static str) -> Option<(Duration, Range)> {
        let value = self.value(key)?;
        let at = range(value);
        let text = match value.get_ref() {
            DeValue::String(text) => text,
            DeValue::Integer(number) => {
                let message = format!("`{key}` is a duration and needs a unit");
                let help = format!("use {key} = \"{}s\"", number.as_str());
                self.file.problem(Problem::new(at, message).label("expected a duration").help(help));
                return None;
            }
            _ => {
                self.report_wrong_type(key, value, "a duration such as \"1m30s\"");
                return None;
            }
        };
        match Duration::parse(text) {
            Ok(duration) if !duration.is_negative() => Some((duration, at)),
            Ok(_) => {
                let message = format!("`{key}` is {text}, but it cannot be negative");
                self.file.problem(
                    Problem::new(at, message)
                        .label("negative")
                        .help("times are measured from the start of the scenario"),
                );
                None
            }
            Err(error) => {
                let problem = match (error, has_duration_syntax(text)) {
                    (ParseDurationError::Invalid(_), true) => {
                        let message = format!("`{key}` is {text}; a scenario lasts at most {MAX_DURATION}");
                        Problem::new(at, message).label("out of range")
                    }
                    (error, _) => {
                        let problem = Problem::new(at, format!("invalid duration {text:?} for `{key}`"))
                            .label("expected a duration");
                        problem.help(match error {
                            ParseDurationError::MissingUnit(_) => format!("use {key} = \"{text}s\""),
                            _ => "use a number and a unit: 300ms, 30s, 1m30s, 2h".to_string(),
                        })
                    }
                };
                self.file.problem(problem);
                None
            }
        }
    }

    pub(crate) fn table(&self, key: &str) -> Option<Table<'t, 'a>> {
        let value = self.value(key)?;
        match value.get_ref() {
            DeValue::Table(table) => {
                Some(Table::new(self.file, table, range(value), format!("[{}{key}]", self.prefix())))
            }
            _ => {
                self.report_wrong_type(key, value, "a table");
                None
            }
        }
    }

    fn prefix(&self) -> String {
        match self.name.strip_prefix('[').and_then(|name| name.strip_suffix(']')) {
            Some(name) => format!("{name}."),
            None => String::new(),
        }
    }

    /// The tables of `[[key]]`.
    pub(crate) fn tables(&self, key: &'static str) -> Vec<Table<'t, 'a>> {
        let Some(value) = self.value(key) else { return Vec::new() };
        let name = format!("[[{}{key}]]", self.prefix());
        let DeValue::Array(array) = value.get_ref() else {
            let message = format!("`{key}` must be an array of tables: start each entry with [[{key}]]");
            self.file.problem(Problem::new(range(value), message).label(format!("expected {name}")));
            return Vec::new();
        };
        let mut tables = Vec::new();
        for element in array.iter() {
            match element.get_ref() {
                DeValue::Table(table) => tables.push(Table::new(self.file, table, range(element), name.clone())),
                _ => self.report_wrong_type(key, element, "a table"),
            }
        }
        tables
    }

    /// The entries of a table with arbitrary keys.
    pub(crate) fn entries(&self, key: &'static str) -> Vec<(String, Range, &'t Spanned<DeValue<'a>>)> {
        let Some(value) = self.value(key) else { return Vec::new() };
        let DeValue::Table(table) = value.get_ref() else {
            self.report_wrong_type(key, value, "a table");
            return Vec::new();
        };
        // Use file order rather than alphabetical order.
        let mut entries: Vec<_> = table.iter().map(|(name, value)| (name.to_string(), range(name), value)).collect();
        entries.sort_by_key(|(_, at, _)| *at);
        entries
    }

    /// Reads a table of strings, such as labels.
    pub(crate) fn texts(&self, key: &'static str) -> Vec<(String, SpannedText)> {
        let mut texts = Vec::new();
        for (name, _, value) in self.entries(key) {
            match value.get_ref() {
                DeValue::String(text) => texts.push((name, self.file.text(range(value), text))),
                _ => self.report_wrong_type(&name, value, "a string"),
            }
        }
        texts
    }

    /// Reads a list of strings. A single string counts as a list of one.
    pub(crate) fn list_of_texts(&self, key: &'static str) -> Vec<SpannedText> {
        let Some(value) = self.value(key) else { return Vec::new() };
        let read_string = |value: &Spanned<DeValue<'a>>| match value.get_ref() {
            DeValue::String(text) => Some(self.file.text(range(value), text)),
            _ => {
                self.report_wrong_type(key, value, "a string");
                None
            }
        };
        match value.get_ref() {
            DeValue::Array(array) => array.iter().filter_map(read_string).collect(),
            _ => read_string(value).into_iter().collect(),
        }
    }

    /// Reads a list of integers in `min..=max`.
    pub(crate) fn list_of_numbers(&self, key: &'static str, min: i64, max: i64) -> Option<Vec<i64>> {
        let value = self.value(key)?;
        match value.get_ref() {
            DeValue::Array(array) => {
                Some(array.iter().filter_map(|element| self.number_of(key, element, min, max)).collect())
            }
            _ => {
                self.report_wrong_type(key, value, "a list of integers");
                None
            }
        }
    }
}
