//! `[vars]`: named values that replace `$NAME` and `${NAME}` in the strings of a scenario.
//!
//! The replacement happens before anything is checked, so an invalid value is reported like a mistake in the file.

use super::problem::Problem;
use super::read::{File, Range};
use super::text::SpannedText;
use crate::engine::limits::SCENARIO_FILE_BYTES;
use std::collections::BTreeMap;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// The name of the table.
pub(super) const TABLE: &str = "vars";

/// Keys whose strings are left alone: they identify or describe an entry, and do not affect a run.
const VERBATIM: [&str; 2] = ["name", "about"];

struct Variable {
    value: String,
    /// The position of the value, which is in an override if there is one.
    span: Range,
    is_used: bool,
}

struct Expander<'f, 'a> {
    file: &'f File<'a>,
    variables: BTreeMap<String, Variable>,
    /// How many more bytes the values may add to the file.
    budget: usize,
}

/// Removes `[vars]` from the file, and replaces the references to its entries.
/// Returns the values of the variables, by name.
pub(super) fn expand(file: &File, top: &mut DeTable) -> BTreeMap<String, String> {
    let Some(table) = top.remove(TABLE) else { return BTreeMap::new() };
    let DeValue::Table(entries) = table.get_ref() else {
        let problem = Problem::new(range(&table), "`vars` must be a table").label("expected a table");
        file.problem(problem.help("write [vars] on a line of its own, followed by lines such as rate = 100"));
        return BTreeMap::new();
    };
    let variables = entries.iter().filter_map(|(name, value)| {
        let variable = variable(file, name.get_ref(), range(name), value).map_err(|problem| file.problem(problem));
        Some((name.get_ref().to_string(), variable.ok()?))
    });
    let mut expander = Expander { file, variables: variables.collect(), budget: SCENARIO_FILE_BYTES as usize };
    expander.table(top);
    for (name, variable) in expander.variables.iter().filter(|(_, variable)| !variable.is_used) {
        let problem = Problem::new(variable.span, format!("nothing uses the variable `{name}`")).label("has no effect");
        file.problem(problem.help(format!("write ${name} or ${{{name}}} in a step, or remove it")));
    }
    expander.variables.into_iter().map(|(name, variable)| (name, variable.value)).collect()
}

fn range<T>(value: &Spanned<T>) -> Range {
    (value.span().start, value.span().end)
}

fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

fn variable(file: &File, name: &str, name_span: Range, value: &Spanned<DeValue>) -> Result<Variable, Problem> {
    if !name.starts_with(|c: char| !c.is_ascii_digit()) || !name.chars().all(is_name_char) {
        let problem = Problem::new(name_span, format!("invalid variable name {name:?}"));
        return Err(problem.help("use letters, digits and `_`, and do not start with a digit"));
    }
    let text = match value.get_ref() {
        DeValue::String(text) => text.as_ref(),
        DeValue::Array(_) | DeValue::Table(_) => {
            let problem = Problem::new(range(value), format!("the variable `{name}` must be a string or a number"));
            return Err(problem.help(format!("give one value here, and several with `compare --vary {name}=A,B`")));
        }
        _ => file.source.get(value.span()).unwrap_or_default(),
    };
    Ok(Variable { value: text.to_owned(), span: range(value), is_used: false })
}

impl Expander<'_, '_> {
    fn table(&mut self, table: &mut DeTable) {
        for (key, value) in table.iter_mut() {
            if !VERBATIM.contains(&key.get_ref().as_ref()) {
                self.value(value);
            }
        }
    }

    fn value(&mut self, value: &mut Spanned<DeValue>) {
        let span = range(value);
        match value.get_mut() {
            DeValue::Table(table) => self.table(table),
            DeValue::Array(items) => items.iter_mut().for_each(|item| self.value(item)),
            DeValue::String(text) => {
                let original = SpannedText::new(self.file.source, span, text);
                let replacements = self.replacements(&original);
                if !replacements.is_empty() {
                    let expanded = original.replaced(&replacements);
                    *text = expanded.text.clone().into();
                    self.file.expanded.borrow_mut().insert(span, expanded);
                }
            }
            _ => {}
        }
    }

    /// The references in a string, in order, with their values. Comment lines and `\$NAME` are skipped.
    fn replacements(&mut self, original: &SpannedText) -> Vec<(Range, String)> {
        let (mut replacements, mut start) = (Vec::new(), 0);
        for line in original.text.split_inclusive('\n') {
            let offset = start;
            start += line.len();
            if line.trim_start().starts_with('#') {
                continue;
            }
            for (at, name) in words(line) {
                let Some(variable) = self.variables.get_mut(name) else { continue };
                let span = original.range(offset + at, offset + at + name.len());
                match classify(&line[..at], &line[at + name.len()..]) {
                    Use::None => continue,
                    Use::Reference { before, after } => {
                        let Some(budget) = self.budget.checked_sub(variable.value.len()) else {
                            let message = format!("the variables add more than {SCENARIO_FILE_BYTES} bytes");
                            self.file.problem(Problem::new(variable.span, message).label("exceeds the limit"));
                            variable.is_used = true;
                            return Vec::new();
                        };
                        self.budget = budget;
                        let range = (offset + at - before, offset + at + name.len() + after);
                        replacements.push((range, variable.value.clone()));
                    }
                    Use::ShellVariable => {
                        let problem =
                            Problem::new(span, format!("`{name}` is in [vars], so it is not a shell variable"));
                        let help = format!("read it as ${name} or ${{{name}}}, or rename the shell variable");
                        self.file.problem(problem.help(help));
                    }
                }
                variable.is_used = true;
            }
        }
        replacements
    }
}

/// Each maximal run of name characters, with its offset.
fn words(line: &str) -> impl Iterator<Item = (usize, &str)> {
    line.split_inclusive(|c| !is_name_char(c)).scan(0, |at, piece| {
        let start = std::mem::replace(at, *at + piece.len());
        Some((start, piece.trim_end_matches(|c| !is_name_char(c))))
    })
}

/// What an occurrence of a variable's name means.
enum Use {
    None,
    /// With the lengths of the `$` or `${` before the name and of the `}` after it.
    Reference {
        before: usize,
        after: usize,
    },
    /// The shell would assign it, or read a variable of its own that has no value.
    ShellVariable,
}

fn classify(before: &str, after: &str) -> Use {
    let introduced_by = |sign: &str| before.strip_suffix(sign).is_some_and(|rest| !rest.ends_with(['\\', '$']));
    if introduced_by("$") {
        return Use::Reference { before: 1, after: 0 };
    }
    if introduced_by("${") {
        return if after.starts_with('}') { Use::Reference { before: 2, after: 1 } } else { Use::ShellVariable };
    }
    let in_arithmetic =
        before.rfind("((").is_some_and(|at| before[..at].ends_with('$') && !before[at..].contains("))"));
    let previous = before.rsplit([';', '&', '|']).next().unwrap_or_default().trim();
    let is_assigned = match previous {
        "" | "export" | "local" | "do" | "then" | "else" => after.starts_with('=') && !after.starts_with("=="),
        "for" | "read" | "read -r" => before.ends_with(' '),
        _ => false,
    };
    // A query string or an option, as in `?a=1&rate=5`, is not an assignment.
    if in_arithmetic || (is_assigned && !before.ends_with('&')) { Use::ShellVariable } else { Use::None }
}
