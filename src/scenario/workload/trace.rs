//! Reads the arrivals of a `[[workload]]` from a CSV file, as spreadsheets save it.

use super::distribution::Unit;
use super::{Arrival, Kind, MIN_GAP, check_image, check_name};
use crate::observe::nearest;
use crate::scenario::MAX_PROBLEMS_SHOWN;
use std::collections::BTreeMap;

const COLUMNS: [&str; 10] =
    ["time", "name", "action", "kind", "image", "replicas", "cpus", "memory", "lifetime", "note"];

/// A problem in a cell. Both numbers start at 1, and `column` counts cells.
pub(super) struct TraceError {
    pub(super) line: usize,
    pub(super) column: usize,
    pub(super) message: String,
}

/// The line on which a record starts, and its trimmed cells.
type Record = (usize, Vec<String>);

/// Splits a text whose lines end in `\n`, and drops blank rows and `#` comments.
fn records(text: &str, delimiter: u8) -> impl Iterator<Item = Record> {
    let reader =
        csv::ReaderBuilder::new().delimiter(delimiter).has_headers(false).flexible(true).from_reader(text.as_bytes());
    // A flexible reader cannot fail on valid UTF-8 in memory.
    reader.into_records().flatten().filter_map(move |record| {
        let position = record.position()?;
        let blank_lines = text.bytes().skip(position.byte() as usize).take_while(|byte| *byte == b'\n').count();
        let cells: Vec<String> = record.iter().map(|cell| cell.trim().to_owned()).collect();
        let first = cells.iter().find(|cell| !cell.is_empty())?;
        (!first.starts_with('#')).then_some((position.line() as usize + blank_lines, cells))
    })
}

struct Header {
    line: usize,
    delimiter: u8,
    names: Vec<String>,
}

impl Header {
    /// The header is the first row with the two required columns. It also shows which delimiter the file uses.
    fn find(text: &str) -> Result<Self, TraceError> {
        let header = b",;\t|".iter().find_map(|&delimiter| {
            let has = |cells: &[String], name| cells.iter().any(|cell| cell.eq_ignore_ascii_case(name));
            let (line, cells) = records(text, delimiter).find(|(_, cells)| has(cells, "time") && has(cells, "name"))?;
            Some(Self { line, delimiter, names: cells.iter().map(|cell| cell.to_lowercase()).collect() })
        });
        let message = "expected a header row with the columns `time` and `name`".into();
        let header = header.ok_or(TraceError { line: 1, column: 1, message })?;
        for (index, name) in header.names.iter().enumerate().filter(|(_, name)| !name.is_empty()) {
            let message = match nearest(name, COLUMNS) {
                _ if header.names[..index].contains(name) => format!("duplicate column `{name}`"),
                _ if COLUMNS.contains(&name.as_str()) => continue,
                Some(near) => format!("unknown column `{name}`; did you mean `{near}`?"),
                None => format!("unknown column `{name}`; expected one of {}", COLUMNS.join(", ")),
            };
            return Err(TraceError { line: header.line, column: index + 1, message });
        }
        Ok(header)
    }

    /// Accepts decimal commas, and times as seconds or `H:MM:SS`.
    fn quantity(&self, cell: &str, unit: Unit) -> Result<i64, String> {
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
        let text = cell.replace(',', ".");
        match (unit, text.parse::<f64>(), text.split(':').collect::<Vec<_>>().as_slice()) {
            (Unit::Milliseconds, Ok(seconds), _) => unit.parse(&format!("{seconds}s")),
            (Unit::Milliseconds, _, [hours, minutes, seconds]) => unit
                .parse(&format!("{hours}h{minutes}m{seconds}s"))
                .map_err(|_| format!("expected elapsed time such as 0:01:30, found {cell:?}")),
            _ => unit.parse(&text),
        }
    }
}

struct Row<'a> {
    header: &'a Header,
    line: usize,
    cells: Vec<String>,
}

impl Row<'_> {
    fn index(&self, column: &str) -> Option<usize> {
        self.header.names.iter().position(|name| name == column)
    }

    fn cell(&self, column: &str) -> Option<&str> {
        self.cells.get(self.index(column)?).map(String::as_str).filter(|cell| !cell.is_empty())
    }

    fn error(&self, column: &str, message: &str) -> TraceError {
        let message = format!("column `{column}`: {message}");
        TraceError { line: self.line, column: self.index(column).unwrap_or(0) + 1, message }
    }

    fn parse<T>(&self, column: &str, parse: &dyn Fn(&str) -> Result<T, String>) -> Result<Option<T>, TraceError> {
        self.cell(column).map(parse).transpose().map_err(|message| self.error(column, &message))
    }

    fn quantity(&self, column: &str, unit: Unit) -> Result<Option<i64>, TraceError> {
        self.parse(column, &|cell| self.header.quantity(cell, unit))
    }

    fn missing(&self, column: &str) -> TraceError {
        self.error(column, "this row needs a value")
    }

    /// Reads every cell as if the row created a service.
    fn arrival(&self) -> Result<Arrival, TraceError> {
        let width = self.header.names.iter().rposition(|name| !name.is_empty()).map_or(0, |last| last + 1);
        if let Some(index) = (width..self.cells.len()).find(|index| !self.cells[*index].is_empty()) {
            let message = "this cell has no column name; quote values that contain the delimiter".into();
            return Err(TraceError { line: self.line, column: index + 1, message });
        }
        Ok(Arrival {
            at: self.quantity("time", Unit::Milliseconds)?.ok_or_else(|| self.missing("time"))?,
            name: self.parse("name", &check_name)?.ok_or_else(|| self.missing("name"))?,
            kind: self.parse("kind", &Kind::parse)?.unwrap_or_default(),
            image: self.parse("image", &check_image)?,
            replicas: self.quantity("replicas", Unit::Replicas)?.unwrap_or(1),
            millicores: self.quantity("cpus", Unit::Millicores)?.unwrap_or(0),
            mebibytes: self.quantity("memory", Unit::Mebibytes)?.unwrap_or(0),
            lifetime: self.quantity("lifetime", Unit::Milliseconds)?.map(|lifetime| lifetime.max(MIN_GAP)),
            scalings: Vec::new(),
        })
    }

    /// Applies a `scale` or `remove` row to the service that it names.
    fn change(&self, service: &mut Arrival, values: &Arrival, remove: bool) -> Result<(), TraceError> {
        let fixed = [
            ("kind", values.kind != service.kind),
            ("image", values.image != service.image),
            ("cpus", values.millicores != service.millicores),
            ("memory", values.mebibytes != service.mebibytes),
            ("lifetime", values.lifetime != service.lifetime),
        ];
        if let Some((column, _)) = fixed.iter().find(|(column, differs)| *differs && self.cell(column).is_some()) {
            return Err(self.error(column, "this cannot change after the service is created; leave it empty"));
        }
        if service.kind == Kind::Job {
            return Err(self.error("action", "a job cannot be scaled or removed"));
        }
        if values.at < service.scalings.last().map_or(service.at, |(at, _)| *at) + MIN_GAP {
            return Err(self.error("time", "the rows of one service must be at least 1s apart"));
        }
        if remove {
            service.lifetime = Some(values.at - service.at);
        } else {
            self.cell("replicas").ok_or_else(|| self.missing("replicas"))?;
            service.scalings.push((values.at, values.replicas));
        }
        Ok(())
    }
}

/// The services of a trace, built from its rows in order of time.
#[derive(Default)]
struct Services {
    arrivals: Vec<Arrival>,
    /// The latest arrival with each name.
    by_name: BTreeMap<String, usize>,
}

impl Services {
    fn apply(&mut self, row: &Row, values: Arrival) -> Result<(), TraceError> {
        let name = &values.name;
        let existing = self.by_name.get(name).map(|index| &mut self.arrivals[*index]);
        let exists_at = |service: &Arrival, at| service.removal().is_none_or(|removal| at < removal);
        match row.cell("action").unwrap_or("create").to_lowercase().as_str() {
            "create" if existing.as_ref().is_some_and(|service| exists_at(service, values.at - MIN_GAP)) => {
                Err(row.error("name", &format!("`{name}` already exists; use another name, or set `action` to scale")))
            }
            "create" if values.kind == Kind::Job && values.lifetime.is_none() => Err(row.missing("lifetime")),
            "create" => {
                self.by_name.insert(name.clone(), self.arrivals.len());
                self.arrivals.push(values);
                Ok(())
            }
            action @ ("scale" | "remove") => match existing.filter(|service| exists_at(service, values.at)) {
                Some(service) => row.change(service, &values, action == "remove"),
                None => Err(row.error("name", &format!("`{name}` does not exist at this time; create it first"))),
            },
            other => Err(row.error("action", &format!("expected create, scale or remove, found {other:?}"))),
        }
    }
}

/// Reads the first `window` milliseconds of a trace. Later rows are skipped if `truncate` is set, and errors otherwise.
pub(super) fn parse(text: &str, window: i64, truncate: bool) -> Result<Vec<Arrival>, Vec<TraceError>> {
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    let header = Header::find(&text).map_err(|error| vec![error])?;
    let (mut rows, mut errors) = (Vec::new(), Vec::new());
    for (line, cells) in records(&text, header.delimiter).filter(|(line, _)| *line > header.line) {
        let row = Row { header: &header, line, cells };
        match row.arrival() {
            Ok(values) if values.at <= window => rows.push((row, values)),
            Ok(_) if truncate => {}
            Ok(_) => {
                errors.push(row.error("time", "after the end; increase `duration`, or set `until` to skip later rows"))
            }
            Err(error) => errors.push(error),
        }
    }
    if rows.is_empty() && errors.is_empty() {
        errors.push(TraceError {
            line: header.line,
            column: 1,
            message: "there are no rows to run below the header".into(),
        });
    }
    rows.sort_by_key(|(_, values)| values.at);
    let mut services = Services::default();
    // An unreadable row would make the later rows of its service look wrong too.
    if errors.is_empty() {
        errors.extend(rows.into_iter().filter_map(|(row, values)| services.apply(&row, values).err()));
    }
    errors.truncate(MAX_PROBLEMS_SHOWN);
    if errors.is_empty() { Ok(services.arrivals) } else { Err(errors) }
}
