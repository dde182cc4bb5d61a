//! Lists: rows through a format into a table, lines or JSON.
//!
//! cli.md §4.1 to §4.3. A row holds the fields of Docker's list formats.

use super::script::{Context, Stop};
use super::template::Template;
use super::{json, tabwriter};
use crate::memo::Memo;
use serde_json::{Map, Value};
use std::sync::Arc;

/// Go's type of a table's header: what it lacks prints as `<no value>`.
const HEADER: &str = "map[string]string";

/// One kind of list.
pub struct Listing {
    /// Go's name of a row, for errors.
    pub kind: &'static str,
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

/// A row of these fields.
pub fn row(fields: impl IntoIterator<Item = (&'static str, Value)>) -> Row {
    Row(fields.into_iter().collect())
}

impl Row {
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

/// Whether a format is a table (rows of history are indented only there).
pub fn is_table(format: &str) -> bool {
    let format = format.trim();
    format.is_empty() || format.starts_with("table")
}

/// Prints rows as `--format` and `-q` want them.
pub fn print(context: &mut Context, listing: &Listing, rows: &[Row], quiet: bool) -> Result<(), Stop> {
    let format = context.flags.text("format").unwrap_or("").to_owned();
    let text = render(listing, rows, &format, quiet).map_err(|error| format!("template parsing error: {error}"))?;
    context.out(text);
    Ok(())
}

fn render(listing: &Listing, rows: &[Row], format: &str, quiet: bool) -> Result<String, String> {
    let format = format.trim();
    let mut headed = is_table(format);
    let template = match format {
        "" | "table" if quiet => {
            headed = false;
            listing.quiet.to_owned()
        }
        "" | "table" => listing.table.to_owned(),
        "json" => return Ok(rows.iter().map(|row| json::compact(&row.to_json(), true) + "\n").collect()),
        // Some lists know no such format, and take the word for a template.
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
        row.print(&template, listing.kind, &mut body)?;
    }
    if !headed {
        return Ok(body);
    }
    let headers = row(listing.headers.iter().map(|(field, header)| (*field, Value::from(*header))));
    let mut table = String::with_capacity(128 + body.len());
    headers.print(&template, HEADER, &mut table)?;
    Ok(tabwriter::layout(&(table + &body)))
}
