//! List output: renders rows as a table, through a template, or as JSON.
//!
//! cli.md §4.1 to §4.3. A row holds the fields that Docker's list templates can use.

use super::script::{Context, Stop};
use super::template::Template;
use super::{json, tabwriter};
use crate::memo::Memo;
use serde_json::{Map, Value};
use std::sync::Arc;

/// Go type of the header row. Being a map, it prints a missing field as `<no value>`.
const HEADER_GO_TYPE: &str = "map[string]string";

/// The output formats of one list command.
pub struct Listing {
    /// Go type name of a row, used in template errors.
    pub go_type: &'static str,
    /// Fields and their headers.
    pub headers: &'static [(&'static str, &'static str)],
    /// The template of `table`.
    pub table: &'static str,
    /// The template of `-q`.
    pub quiet: &'static str,
    /// Keys and fields of `--format raw`.
    pub raw: &'static [(&'static str, &'static str)],
}

/// The fields of one row, in any order.
pub struct Row(Vec<(&'static str, Value)>);

/// Creates a row.
pub fn row(fields: impl IntoIterator<Item = (&'static str, Value)>) -> Row {
    Row(fields.into_iter().collect())
}

impl Row {
    /// Replaces the value of a field.
    pub fn with(mut self, field: &'static str, value: impl Into<Value>) -> Self {
        self.0.retain(|(name, _)| *name != field);
        self.0.push((field, value.into()));
        self
    }

    /// The row as an object with sorted keys.
    pub fn to_json(&self) -> Value {
        let mut fields: Vec<_> = self.0.iter().collect();
        fields.sort_by_key(|field| field.0);
        Value::Object(fields.into_iter().map(|(key, value)| ((*key).to_owned(), value.clone())).collect::<Map<_, _>>())
    }

    /// Appends one line.
    fn print(&self, template: &Template, kind: &'static str, out: &mut String) -> Result<(), String> {
        if !template.substitute(&self.0, out) {
            out.push_str(&template.execute(&self.to_json(), kind)?);
        }
        out.push('\n');
        Ok(())
    }
}

/// Whether `format` produces a table.
pub fn is_table(format: &str) -> bool {
    let format = format.trim();
    format.is_empty() || format.starts_with("table")
}

/// Prints rows according to `--format` and `-q`.
pub fn print(context: &mut Context, listing: &Listing, rows: &[Row], quiet: bool) -> Result<(), Stop> {
    let format = context.flags.text("format").unwrap_or("").to_owned();
    let text = render(listing, rows, &format, quiet).map_err(|error| format!("template parsing error: {error}"))?;
    context.out(text);
    Ok(())
}

/// The text that [`print`] writes.
pub fn render(listing: &Listing, rows: &[Row], format: &str, quiet: bool) -> Result<String, String> {
    let format = format.trim();
    let mut has_header = is_table(format);
    let template = match format {
        "" | "table" if quiet => {
            has_header = false;
            listing.quiet.to_owned()
        }
        "" | "table" => listing.table.to_owned(),
        "json" => return Ok(rows.iter().map(|row| json::compact(&row.to_json(), true) + "\n").collect()),
        // A list without a raw format treats `raw` as a template.
        "raw" if listing.raw.is_empty() => format.to_owned(),
        "raw" if quiet => {
            let (key, field) = listing.raw.first().ok_or("no raw format")?;
            format!("{key}: {{{{.{field}}}}}")
        }
        "raw" => listing.raw.iter().map(|(key, field)| format!("{key}: {{{{.{field}}}}}\n")).collect(),
        custom => custom.strip_prefix("table").unwrap_or(custom).replace("\\t", "\t").replace("\\n", "\n"),
    };
    thread_local! {
        static TEMPLATES: Memo<String, Result<Arc<Template>, String>> = const { Memo::new() };
    }
    let source = template.trim_start_matches([' ', '\t']).trim_end_matches(' ');
    let template = TEMPLATES.with(|memo| memo.parsed(source, || Template::parse(source).map(Arc::new)))?;
    let mut body = String::with_capacity(128 * rows.len());
    for row in rows {
        row.print(&template, listing.go_type, &mut body)?;
    }
    if !has_header {
        return Ok(body);
    }
    let headers = row(listing.headers.iter().map(|(field, header)| (*field, Value::from(*header))));
    let mut table = String::with_capacity(128 + body.len());
    headers.print(&template, HEADER_GO_TYPE, &mut table)?;
    Ok(tabwriter::layout(&(table + &body)))
}
