//! Reads a CSV file with named columns, as spreadsheets save it or as a data set is published.

use super::distribution::Unit;
use super::{ReadFile, totals};
use crate::observe::nearest;
use crate::scenario::cluster::bytes;
use crate::scenario::problem::Problem;
use crate::scenario::read::{File, Table};
use crate::scenario::text::SpannedText;
use crate::scenario::{MAX_PROBLEMS_SHOWN, MAX_TRACE_ROWS};
use csv::StringRecord;
use std::collections::BTreeMap;
use std::path::{Component, Path};

/// The keys of a table that describe its file.
pub(super) const KEYS: [&str; 4] = ["columns", "units", "other_columns", "unusable_rows"];
/// Rows that may precede the header.
const MAX_TITLE_ROWS: usize = 10_000;
/// Skipped rows that a report names.
const MAX_ROWS_NAMED: usize = 5;

const TIME_UNITS: [(&str, f64); 7] =
    [("ns", 1e-6), ("us", 1e-3), ("ms", 1.0), ("s", 1e3), ("m", 6e4), ("h", 36e5), ("d", 864e5)];

/// A problem in a cell. Both numbers start at 1, and `column` counts cells.
pub(super) struct CellError {
    pub(super) line: usize,
    pub(super) column: usize,
    pub(super) message: String,
}

impl CellError {
    pub(super) fn of_file(line: usize, message: impl Into<String>) -> Self {
        Self { line, column: 1, message: message.into() }
    }
}

/// What the user is told about a file that could be read.
#[derive(Clone, Debug, Default)]
pub(in crate::scenario) struct Notes {
    /// The columns and rows that were left out.
    pub(in crate::scenario) omissions: Vec<String>,
    /// The scenario's line and the text of a warning about a row of totals.
    pub(in crate::scenario) totals: Option<(usize, String)>,
}

/// How a table says that its file is to be read.
#[derive(Default)]
pub(super) struct Layout {
    /// The columns that can be used.
    known: Vec<&'static str>,
    /// The lowercase header of each column that has another name in the file.
    headers: BTreeMap<&'static str, String>,
    /// What a plain number stands for, in milliseconds, millicores and MiB.
    time_unit: Option<f64>,
    cpu_unit: Option<f64>,
    memory_unit: Option<f64>,
    ignores_other_columns: bool,
    skips_unusable_rows: bool,
}

impl Layout {
    /// `file_key` names the file. Without it, the keys that describe a file are errors.
    pub(super) fn read(file: &File, table: &Table, file_key: &str, known: &[&'static str]) -> Self {
        let mut layout = Self { known: known.to_vec(), ..Self::default() };
        let invalid = |span, message: String, help: String| file.problem(Problem::new(span, message).help(help));
        for key in KEYS.iter().filter(|key| table.has(key) && !table.has(file_key)) {
            let help = format!("add {file_key} = \"FILE.csv\", or remove `{key}`");
            invalid(table.span_of(key), format!("`{key}` describes a CSV file, but there is none"), help);
        }
        for (column, header) in table.texts("columns") {
            match known.iter().find(|known| **known == column) {
                Some(column) => _ = layout.headers.insert(column, header.text.trim().to_lowercase()),
                None => {
                    let help = format!("write COLUMN = \"HEADER\", where COLUMN is one of {}", known.join(", "));
                    invalid(header.span, format!("unknown column `{column}`"), help);
                }
            }
        }
        for (quantity, unit) in table.texts("units") {
            let (target, size, expected) = match quantity.as_str() {
                "time" if known.contains(&"time") => {
                    let size = TIME_UNITS.iter().find(|(name, _)| *name == unit.text).map(|(_, size)| *size);
                    (&mut layout.time_unit, size, "ns, us, ms, s, m, h or d")
                }
                "cpus" => {
                    let sizes = [("cores", 1e3), ("millicores", 1.0)];
                    let size = sizes.iter().find(|(name, _)| *name == unit.text).map(|(_, size)| *size);
                    (&mut layout.cpu_unit, size, "cores or millicores")
                }
                "memory" => {
                    let is_word = unit.text.starts_with(char::is_alphabetic);
                    let size = bytes(&format!("1{}", unit.text)).filter(|_| is_word);
                    (&mut layout.memory_unit, size.map(|it| it as f64 / f64::from(1 << 20)), "B, KiB, MiB, GiB or TiB")
                }
                _ => {
                    let help = if known.contains(&"time") { "time, cpus or memory" } else { "cpus or memory" };
                    invalid(unit.span, format!("`{quantity}` has no unit"), format!("give units for {help}"));
                    continue;
                }
            };
            *target = size;
            if size.is_none() {
                invalid(unit.span, format!("unknown unit {:?} for `{quantity}`", unit.text), format!("use {expected}"));
            }
        }
        let is_set = |key: &'static str, word: &str| {
            let Some(value) = table.text(key) else { return false };
            if value.text != word && value.text != "error" {
                invalid(
                    value.span,
                    format!("invalid `{key}`: {:?}", value.text),
                    format!("use \"{word}\" or \"error\""),
                );
            }
            value.text == word
        };
        layout.ignores_other_columns = is_set("other_columns", "ignore");
        layout.skips_unusable_rows = is_set("unusable_rows", "skip");
        layout
    }

    /// Makes a column one of the others, because the table supplies its values.
    pub(super) fn without(mut self, column: &str) -> Self {
        self.known.retain(|known| *known != column);
        self
    }

    fn header<'a>(&'a self, column: &'a str) -> &'a str {
        self.headers.get(column).map_or(column, String::as_str)
    }
}

/// Whether a cell is what a spreadsheet writes for a failed formula, such as `#N/A`, `#DIV/0!`, `#NAME?` or `#ЗНАЧ!`.
fn is_spreadsheet_error(cell: &str) -> bool {
    let Some(name) = cell.strip_prefix('#') else { return false };
    let is_code = name.chars().all(|c| c.is_uppercase() || c.is_ascii_digit() || "/_!?¡¿.".contains(c));
    is_code
        && name.contains(char::is_uppercase)
        && (name.ends_with(['!', '?']) || name.contains('/') || matches!(name, "NV" | "GETTING_DATA"))
}

/// The rows of a text whose lines end in `\n`, with their line numbers. Blank rows and `#` comments are dropped.
fn records(text: &str, delimiter: u8) -> impl Iterator<Item = (usize, StringRecord)> {
    let reader =
        csv::ReaderBuilder::new().delimiter(delimiter).has_headers(false).flexible(true).from_reader(text.as_bytes());
    // A flexible reader cannot fail on valid UTF-8 in memory.
    reader.into_records().flatten().filter_map(move |record| {
        let position = record.position()?;
        let blank_lines = text.bytes().skip(position.byte() as usize).take_while(|byte| *byte == b'\n').count();
        let line = position.line() as usize + blank_lines;
        let first = record.iter().map(str::trim).find(|cell| !cell.is_empty())?;
        let is_comment = first.starts_with('#') && !is_spreadsheet_error(first);
        (!is_comment).then_some((line, record))
    })
}

/// A CSV file whose header has been matched with a layout.
pub(super) struct Sheet {
    layout: Layout,
    path: SpannedText,
    text: String,
    pub(super) header_line: usize,
    delimiter: u8,
    /// In lowercase.
    headers: Vec<String>,
    /// The position of each known column that is present.
    positions: Vec<(&'static str, usize)>,
    ignored: Vec<String>,
}

impl Sheet {
    /// The header is the first row with the `required` columns. `extra` are further headers that the caller reads.
    pub(super) fn open(
        file: &File,
        path: SpannedText,
        read: ReadFile,
        layout: Layout,
        required: &[&str],
        extra: &[String],
    ) -> Option<Self> {
        let is_inside =
            Path::new(&path.text).components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir));
        let text = match is_inside {
            true => read(&path.text),
            false => Err("is outside the scenario's directory; use a relative path without `..`".into()),
        };
        let text = text.map_err(|problem| file.problem(Problem::new(path.span, format!("{} {problem}", path.text))));
        let text = text.ok()?.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
        let (headers, positions, ignored) = Default::default();
        let mut sheet = Self { layout, path, text, header_line: 0, delimiter: b',', headers, positions, ignored };
        let checked = sheet.find_header(required).and_then(|()| sheet.match_columns(extra));
        checked.and_then(|()| sheet.check_length()).map_err(|error| sheet.report(file, &error)).ok()?;
        Some(sheet)
    }

    /// The header also shows which delimiter the file uses.
    fn find_header(&mut self, required: &[&str]) -> Result<(), CellError> {
        let wanted: Vec<&str> = required.iter().map(|column| self.layout.header(column)).collect();
        let found = b",;\t|".iter().find_map(|&delimiter| {
            let rows = records(&self.text, delimiter).take(MAX_TITLE_ROWS);
            let lowercase = |cells: StringRecord| cells.iter().map(|cell| cell.trim().to_lowercase()).collect();
            let mut rows = rows.map(|(line, cells)| -> (_, Vec<String>) { (line, lowercase(cells)) });
            let has_all = |cells: &[String]| wanted.iter().all(|name| cells.iter().any(|cell| cell == name));
            rows.find(|(_, cells)| has_all(cells)).map(|(line, cells)| (line, delimiter, cells))
        });
        let message = format!(
            "expected a header row with `{}`; if the file has other headers, map them with `columns`",
            wanted.join("` and `")
        );
        (self.header_line, self.delimiter, self.headers) = found.ok_or(CellError::of_file(1, message))?;
        Ok(())
    }

    fn match_columns(&mut self, extra: &[String]) -> Result<(), CellError> {
        let Self { layout, headers, header_line: line, .. } = &*self;
        let position = |header: &str| headers.iter().position(|name| name == header);
        let mapped = layout.headers.values().chain(extra);
        if let Some(missing) = mapped.clone().find(|header| position(header).is_none()) {
            let near = nearest(missing, headers.iter().map(String::as_str));
            let near = near.map(|near| format!("; did you mean `{near}`?")).unwrap_or_default();
            return Err(CellError::of_file(*line, format!("there is no column `{missing}`{near}")));
        }
        // A header that is mapped to one column does not also stand for the column of its own name.
        let is_free = |column: &&&str| layout.headers.contains_key(**column) || mapped.clone().all(|it| it != **column);
        let columns = layout.known.iter().filter(is_free);
        let positions: Vec<_> = columns.filter_map(|it| Some((*it, position(layout.header(it))?))).collect();
        let (mut seen, mut ignored) = (std::collections::BTreeSet::new(), Vec::new());
        for (index, name) in headers.iter().enumerate().filter(|(_, name)| !name.is_empty()) {
            let is_used = extra.contains(name) || positions.iter().any(|(_, used)| headers[*used] == *name);
            let near = || nearest(name, layout.known.iter().copied()).filter(|near| near != name);
            let message = if !seen.insert(name) && is_used {
                format!("duplicate column `{name}`")
            } else if is_used {
                continue;
            } else if layout.ignores_other_columns {
                ignored.push(name.clone());
                continue;
            } else if let Some(near) = near() {
                format!("unknown column `{name}`; did you mean `{near}`?")
            } else {
                format!(
                    "unknown column `{name}`; expected one of {}. Map it with `columns`, or set other_columns = \"ignore\"",
                    layout.known.join(", ")
                )
            };
            return Err(CellError { line: *line, column: index + 1, message });
        }
        (self.positions, self.ignored) = (positions, ignored);
        Ok(())
    }

    fn check_length(&self) -> Result<(), CellError> {
        // Counting lines is much faster than splitting them, and settles the question for most files.
        if self.text.bytes().filter(|byte| *byte == b'\n').count() <= MAX_TRACE_ROWS {
            return Ok(());
        }
        let message = format!("the file has more than {MAX_TRACE_ROWS} rows; split it, or remove rows");
        self.rows().nth(MAX_TRACE_ROWS).map_or(Ok(()), |row| Err(CellError::of_file(row.line, message)))
    }

    pub(super) fn rows(&self) -> impl Iterator<Item = Row<'_>> {
        let rows = records(&self.text, self.delimiter).filter(|(line, _)| *line > self.header_line);
        rows.map(|(line, cells)| Row { sheet: self, line, cells })
    }

    fn position(&self, column: &str) -> Option<usize> {
        self.positions.iter().find(|(name, _)| *name == column).map(|(_, position)| *position)
    }

    pub(super) fn has(&self, column: &str) -> bool {
        self.position(column).is_some()
    }

    pub(super) fn error(&self, line: usize, column: &str, message: &str) -> CellError {
        let message = format!("column `{}`: {message}", self.layout.header(column));
        CellError { line, column: self.position(column).unwrap_or(0) + 1, message }
    }

    fn problem(&self, CellError { line, column, message }: &CellError) -> Problem {
        Problem::new(self.path.span, format!("{}:{line}:{column}: {message}", self.path.text)).label("in this file")
    }

    pub(super) fn report(&self, file: &File, error: &CellError) {
        file.problem(self.problem(error));
    }

    /// Whether reading can go on after these errors.
    pub(super) fn tolerates(&self, errors: &[CellError]) -> bool {
        errors.is_empty() || self.layout.skips_unusable_rows
    }

    /// Reports the rows that cannot be used as problems or, if they may be skipped, returns what was left out.
    pub(super) fn finish(
        &self,
        file: &File,
        table: &Table,
        mut errors: Vec<CellError>,
        is_empty: bool,
    ) -> Option<Notes> {
        let (path, count) = (&self.path.text, errors.len());
        let rows = if count == 1 { "1 row".to_owned() } else { format!("{count} rows") };
        errors.sort_by_key(|error| error.line);
        if is_empty && errors.is_empty() {
            self.report(file, &CellError::of_file(self.header_line, "there are no rows to use below the header"));
        }
        if is_empty || !self.tolerates(&errors) {
            let help = match self.layout.skips_unusable_rows {
                true => "no row can be used".to_owned(),
                false => format!("{rows} cannot be used; to leave out such rows, set unusable_rows = \"skip\""),
            };
            for error in errors.iter().take(MAX_PROBLEMS_SHOWN) {
                file.problem(self.problem(error).help(&help));
            }
            return None;
        }
        let mut notes = Vec::new();
        if !self.ignored.is_empty() {
            notes.push(format!("{path}: ignored columns: {}", self.ignored.join(", ")));
        }
        if count > 0 {
            let named = errors.iter().take(MAX_ROWS_NAMED).map(|it| format!("line {} ({})", it.line, it.message));
            let more = (count > MAX_ROWS_NAMED).then(|| format!("and {} more", count - MAX_ROWS_NAMED));
            notes.push(format!("{path}: skipped {rows}: {}", named.chain(more).collect::<Vec<_>>().join("; ")));
        }
        let totals = totals::find(self, &|line| errors.binary_search_by_key(&line, |error| error.line).is_ok());
        let warning =
            |line: usize| format!("{path}:{line}: this looks like a row of totals, but is read like any other row");
        Some(Notes { omissions: notes, totals: totals.map(|line| (table.line(), warning(line))) })
    }

    /// Accepts decimal commas, and refuses what may be a thousands separator.
    fn normalise(&self, cell: &str) -> Result<String, String> {
        // Spreadsheets use semicolons where the comma is the decimal mark.
        let grouping = if self.delimiter == b';' { '.' } else { ',' };
        if let Some((whole, rest)) = cell.split_once(grouping)
            && whole.parse().is_ok_and(|whole: u32| (1..1000).contains(&whole))
            && rest.bytes().take_while(u8::is_ascii_digit).count() == 3
        {
            return Err(format!(
                "`{grouping}` in {cell:?} may be a thousands separator; remove it, or add a decimal place"
            ));
        }
        Ok(cell.replace(',', "."))
    }

    /// A number in the file's unit of time, in milliseconds and without an upper limit.
    pub(super) fn milliseconds(&self, number: f64) -> f64 {
        number * self.layout.time_unit.unwrap_or(1e3)
    }

    pub(super) fn number(&self, cell: &str) -> Result<Option<f64>, String> {
        Ok(self.normalise(cell)?.parse().ok())
    }

    /// A plain number has the file's unit. A time can also be `H:MM:SS`.
    pub(super) fn quantity(&self, cell: &str, unit: Unit) -> Result<i64, String> {
        let text = self.normalise(cell)?;
        let size = match unit {
            Unit::Milliseconds => Some(self.milliseconds(1.0)),
            Unit::Millicores => self.layout.cpu_unit,
            Unit::Mebibytes => self.layout.memory_unit,
            Unit::Replicas => None,
        };
        match (size.zip(text.parse::<f64>().ok()), text.split(':').collect::<Vec<_>>().as_slice()) {
            (Some((size, number)), _) => unit.round(number * size, &text),
            (None, [hours, minutes, seconds]) if unit == Unit::Milliseconds => unit
                .parse(&format!("{hours}h{minutes}m{seconds}s"))
                .map_err(|_| format!("expected elapsed time such as 0:01:30, found {cell:?}")),
            (None, _) => unit.parse(&text),
        }
    }
}

pub(super) struct Row<'a> {
    pub(super) sheet: &'a Sheet,
    pub(super) line: usize,
    cells: StringRecord,
}

impl Row<'_> {
    fn at(&self, position: usize) -> Option<&str> {
        self.cells.get(position).map(str::trim).filter(|cell| !cell.is_empty())
    }

    pub(super) fn cells(&self) -> impl Iterator<Item = &str> {
        self.cells.iter()
    }

    pub(super) fn cell(&self, column: &str) -> Option<&str> {
        self.at(self.sheet.position(column)?)
    }

    /// The cell below one of the sheet's extra headers.
    pub(super) fn extra(&self, header: &str) -> Option<&str> {
        self.at(self.sheet.headers.iter().position(|name| name == header)?)
    }

    pub(super) fn error(&self, column: &str, message: &str) -> CellError {
        self.sheet.error(self.line, column, message)
    }

    pub(super) fn missing(&self, column: &str) -> CellError {
        self.error(column, "this row needs a value")
    }

    pub(super) fn parse<T>(
        &self,
        column: &str,
        parse: &dyn Fn(&str) -> Result<T, String>,
    ) -> Result<Option<T>, CellError> {
        self.cell(column).map(parse).transpose().map_err(|message| self.error(column, &message))
    }

    pub(super) fn quantity(&self, column: &str, unit: Unit) -> Result<Option<i64>, CellError> {
        self.parse(column, &|cell| self.sheet.quantity(cell, unit))
    }

    /// Swarm counts generic resources in whole units, so a share of a GPU is an error.
    pub(super) fn gpus(&self) -> Result<i64, CellError> {
        Ok(self.quantity("gpus", Unit::Replicas)?.unwrap_or(0))
    }

    /// Fails if a cell lies beyond the last header, which usually means that the cells are shifted.
    pub(super) fn check_width(&self) -> Result<(), CellError> {
        let width = self.sheet.headers.iter().rposition(|name| !name.is_empty()).map_or(0, |last| last + 1);
        let Some(index) = (width..self.cells.len()).find(|index| self.at(*index).is_some()) else { return Ok(()) };
        let message = "this cell has no column name; quote values that contain the delimiter".into();
        Err(CellError { line: self.line, column: index + 1, message })
    }
}
