//! Turns the rows of a CSV trace into the arrivals of a `[[workload]]`.

use super::distribution::Unit;
use super::sheet::{CellError, Layout, Notes, Row, Sheet};
use super::{Arrival, Kind, MIN_GAP, ReadFile, check_image, check_name};
use crate::engine::limits::MAX_DURATION;
use crate::scenario::problem::Problem;
use crate::scenario::read::{File, Table};
use crate::swarm::api::time::parse_rfc3339;
use std::collections::BTreeMap;
use toml::de::DeValue;

const COLUMNS: [&str; 12] =
    ["time", "name", "action", "kind", "image", "replicas", "cpus", "memory", "gpus", "lifetime", "end", "note"];
/// The columns that only the row that creates a service can set.
const FIXED: [&str; 7] = ["kind", "image", "cpus", "memory", "gpus", "lifetime", "end"];
/// Times further from zero are refused, so that differences cannot overflow. It is about 30,000 years.
const MAX_MILLISECONDS: f64 = 1e15;

/// The time in the file that corresponds to the start of the workload.
#[derive(Clone, Copy, PartialEq)]
enum Origin {
    /// Times are elapsed times.
    Zero,
    FirstRow,
    At(Instant),
}

/// Milliseconds on the file's own scale.
#[derive(Clone, Copy, PartialEq)]
struct Instant {
    at: i64,
    is_date: bool,
}

/// Reads a number, an elapsed time or a date with a time of day, which is UTC unless it has an offset.
fn instant(sheet: &Sheet, text: &str) -> Result<Instant, String> {
    if let Some(number) = sheet.number(text)? {
        let at = Some(sheet.milliseconds(number)).filter(|at| at.abs() <= MAX_MILLISECONDS);
        let at = at.ok_or_else(|| format!("{text} is out of range; check the unit of time"))?;
        return Ok(Instant { at: at.round() as i64, is_date: false });
    }
    let date = text.replacen(' ', "T", 1);
    match parse_rfc3339(&date).or_else(|| parse_rfc3339(&format!("{date}Z"))) {
        Some(nanos) => Ok(Instant { at: nanos.div_euclid(1_000_000), is_date: true }),
        None => Ok(Instant { at: sheet.quantity(text, Unit::Milliseconds)?, is_date: false }),
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Action {
    Create,
    Scale,
    Remove,
}

/// A row, read as if it created a service.
struct Entry {
    line: usize,
    action: Action,
    values: Arrival,
    is_date: bool,
    /// Which of [`FIXED`] have a value.
    given: [bool; FIXED.len()],
}

/// What the table gives to rows that lack it.
struct Defaults {
    /// The rows are called PREFIX-1, PREFIX-2 and so on.
    prefix: Option<String>,
    kind: Kind,
}

impl Entry {
    fn read(row: &Row, number: usize, defaults: &Defaults) -> Result<Self, CellError> {
        row.check_width()?;
        let time = |column| row.parse(column, &|cell| instant(row.sheet, cell));
        let start = time("time")?.ok_or_else(|| row.missing("time"))?;
        let name = match &defaults.prefix {
            Some(prefix) => format!("{prefix}-{number}"),
            None => row.parse("name", &check_name)?.ok_or_else(|| row.missing("name"))?,
        };
        let lifetime = match (row.quantity("lifetime", Unit::Milliseconds)?, time("end")?) {
            (Some(_), Some(_)) => return Err(row.error("end", "give either an end or a lifetime")),
            (_, Some(end)) if end.is_date != start.is_date => return Err(row.error("end", "written unlike the time")),
            (_, Some(end)) if end.at < start.at => return Err(row.error("end", "before the time of arrival")),
            (_, Some(end)) => Some((end.at - start.at).min(MAX_DURATION.as_millis())),
            (lifetime, None) => lifetime,
        };
        let values = Arrival {
            at: start.at,
            name,
            kind: row.parse("kind", &Kind::parse)?.unwrap_or(defaults.kind),
            image: row.parse("image", &check_image)?,
            replicas: row.quantity("replicas", Unit::Replicas)?.unwrap_or(1),
            millicores: row.quantity("cpus", Unit::Millicores)?.unwrap_or(0),
            mebibytes: row.quantity("memory", Unit::Mebibytes)?.unwrap_or(0),
            gpus: row.gpus()?,
            lifetime: lifetime.map(|lifetime| lifetime.max(MIN_GAP)),
            scalings: Vec::new(),
            removal: None,
        };
        let action = match row.cell("action").unwrap_or("create").to_lowercase().as_str() {
            "create" if values.kind == Kind::Job && values.lifetime.is_none() => {
                return Err(row.missing(if row.sheet.has("end") { "end" } else { "lifetime" }));
            }
            "create" => Action::Create,
            "scale" => row.cell("replicas").map(|_| Action::Scale).ok_or_else(|| row.missing("replicas"))?,
            "remove" => Action::Remove,
            other => return Err(row.error("action", &format!("expected create, scale or remove, found {other:?}"))),
        };
        let given = FIXED.map(|column| row.cell(column).is_some());
        Ok(Self { line: row.line, action, values, is_date: start.is_date, given })
    }

    /// Applies a `scale` or `remove` row to the service that it names.
    fn change(&self, service: &mut Arrival) -> Result<(), (&'static str, &'static str)> {
        let values = &self.values;
        let differs = [
            values.kind != service.kind,
            values.image != service.image,
            values.millicores != service.millicores,
            values.mebibytes != service.mebibytes,
            values.gpus != service.gpus,
            values.lifetime != service.lifetime,
            values.lifetime.map(|it| values.at + it) != service.lifetime.map(|it| service.at + it),
        ];
        if let Some(index) = (0..FIXED.len()).find(|index| differs[*index] && self.given[*index]) {
            return Err((FIXED[index], "this cannot change after the service is created; leave it empty"));
        }
        if service.kind == Kind::Job && self.action == Action::Scale {
            return Err(("action", "a job cannot be scaled"));
        }
        if values.at < service.scalings.last().map_or(service.at, |(at, _)| *at) + MIN_GAP {
            return Err(("time", "the rows of one service must be at least 1s apart"));
        }
        match self.action {
            Action::Remove => service.removal = Some(values.at),
            _ => service.scalings.push((values.at, values.replicas)),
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
    fn apply(&mut self, sheet: &Sheet, entry: Entry) -> Result<(), CellError> {
        let (name, at) = (&entry.values.name, entry.values.at);
        let error = |column, message: &str| sheet.error(entry.line, column, message);
        let existing = self.by_name.get(name).map(|index| &mut self.arrivals[*index]);
        let exists_at = |service: &Arrival, at| service.removal().is_none_or(|removal| at < removal);
        if entry.action != Action::Create {
            return match existing.filter(|service| exists_at(service, at)) {
                Some(service) => entry.change(service).map_err(|(column, message)| error(column, message)),
                None => Err(error("name", &format!("`{name}` does not exist at this time; create it first"))),
            };
        }
        if existing.is_some_and(|service| exists_at(service, at - MIN_GAP)) {
            return Err(error("name", &format!("`{name}` already exists; use another name, or set `action` to scale")));
        }
        self.by_name.insert(name.clone(), self.arrivals.len());
        self.arrivals.push(entry.values);
        Ok(())
    }
}

/// The keys of a `[[workload]]` that describe its trace.
pub(super) struct TraceKeys {
    layout: Layout,
    origin: Option<String>,
}

impl TraceKeys {
    pub(super) fn read(file: &File, table: &Table) -> Self {
        let origin = table.value("origin").map(|value| match value.get_ref() {
            DeValue::String(text) => text.to_string(),
            DeValue::Integer(number) => number.to_string(),
            DeValue::Float(number) => number.to_string(),
            DeValue::Datetime(date) => date.to_string(),
            other => other.type_str().to_owned(),
        });
        if origin.is_some() && !table.has("trace") {
            let problem = Problem::new(table.span_of("origin"), "`origin` describes a trace, but there is none");
            file.problem(problem.help("use `from` to set the time of the first arrival"));
        }
        Self { layout: Layout::read(file, table, "trace", &COLUMNS), origin }
    }

    /// The arrivals of the first `window` milliseconds, or else all, and notes on what was left out.
    pub(super) fn load(
        self,
        file: &File,
        table: &Table,
        read: ReadFile,
        window: Option<i64>,
    ) -> Option<(Vec<Arrival>, Notes)> {
        let invalid = |key: &str, message: String| {
            file.problem(Problem::new(table.span_of(key), format!("invalid `{key}`: {message}")));
        };
        let defaults = Defaults {
            prefix: table.text("name").and_then(|it| check_name(&it.text).map_err(|error| invalid("name", error)).ok()),
            kind: (table
                .text("kind")
                .and_then(|it| Kind::parse(&it.text).map_err(|error| invalid("kind", error)).ok()))
            .unwrap_or_default(),
        };
        let (layout, required) = match table.has("name") {
            true => (self.layout.without("name"), &["time"][..]),
            false => (self.layout, &["time", "name"][..]),
        };
        let sheet = Sheet::open(file, table.text("trace")?, read, layout, required, &[])?;
        let origin = match self.origin.as_deref() {
            None if window.is_none() => Origin::FirstRow,
            None => Origin::Zero,
            Some("first") => Origin::FirstRow,
            Some(text) => {
                let expected = "expected \"first\", or a time as the trace writes it";
                Origin::At(instant(&sheet, text).map_err(|_| invalid("origin", expected.into())).ok()?)
            }
        };
        let (mut entries, mut errors) = (Vec::new(), Vec::new());
        for (row, number) in sheet.rows().zip(1..) {
            match Entry::read(&row, number, &defaults) {
                Ok(entry) => entries.push(entry),
                Err(error) => errors.push(error),
            }
        }
        entries.sort_by_key(|entry| entry.values.at);
        let start = match (origin, entries.first()) {
            (Origin::At(start), _) => start,
            (Origin::FirstRow, Some(first)) => Instant { at: first.values.at, is_date: first.is_date },
            _ => Instant { at: 0, is_date: false },
        };
        let truncates = table.has("until");
        entries.retain_mut(|entry| {
            entry.values.at -= start.at;
            let message = match entry.values.at {
                _ if entry.is_date != start.is_date => "dates need an origin, such as origin = \"first\", in every row",
                ..0 => "before the start; set `origin` to an earlier time, or to \"first\"",
                at if window.is_none_or(|window| at <= window) => return true,
                _ if truncates => return false,
                _ if origin == Origin::Zero => {
                    "after the end; increase `duration`, set `until` to skip later rows, or set origin = \"first\""
                }
                _ => "after the end; increase `duration`, or set `until` to skip later rows",
            };
            errors.push(sheet.error(entry.line, "time", message));
            false
        });
        let is_empty = entries.is_empty();
        let mut services = Services::default();
        // An unreadable row would make the later rows of its service look wrong too.
        if sheet.tolerates(&errors) {
            errors.extend(entries.into_iter().filter_map(|entry| services.apply(&sheet, entry).err()));
        }
        let is_empty = is_empty || (sheet.tolerates(&errors) && services.arrivals.is_empty());
        Some((services.arrivals, sheet.finish(file, table, errors, is_empty)?))
    }
}
