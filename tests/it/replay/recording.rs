//! Parses recordings in JSON Lines format.

use serde_json::Value;

/// An entry of a recording.
#[derive(Clone, Debug)]
pub enum Item {
    /// A command.
    Row(Row),
    /// A fault, a repair or the start of polling.
    Event {
        /// Milliseconds since the start of the recording.
        at: i64,
        /// The event's description.
        text: String,
        /// For a restart, the startup time in milliseconds. The event marks its end.
        start: Option<i64>,
        /// The hosts and commands that are polled from now on.
        polled: Vec<(String, String)>,
    },
}

/// A recorded command and its result.
#[derive(Clone, Debug)]
pub struct Row {
    /// Milliseconds since the start of the recording.
    pub at: i64,
    /// Duration in milliseconds.
    pub took: i64,
    /// The host's name.
    pub host: String,
    /// The command line.
    pub line: String,
    /// Exit status, or `None` if the command timed out.
    pub status: Option<i32>,
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
    /// The terminal's width, if the command ran on a TTY.
    pub columns: Option<u16>,
    /// Milliseconds until Ctrl-C was pressed, if it was.
    pub interrupted: Option<i64>,
    /// For a transcript, whose timings are not reliable, the row's number and purpose.
    pub step: Option<(i64, Purpose)>,
}

/// Why a command is in a transcript.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Its output and status are compared.
    Compared,
    /// It prepares later commands, and counts only if its status differs.
    Setup,
    /// It is repeated until it succeeds, and counts only if it never does.
    Poll,
}

fn millis(value: &Value, key: &str) -> i64 {
    value[key].as_i64().unwrap_or_default()
}

fn text(value: &Value, key: &str) -> String {
    value[key].as_str().unwrap_or_default().to_owned()
}

/// The recording's start as Unix time in milliseconds.
pub fn start_time(recording: &str) -> i64 {
    let first = recording.lines().next().and_then(|line| serde_json::from_str::<Value>(line).ok());
    first.and_then(|value| value["wall_start_unix"].as_f64()).map_or(0, |seconds| (seconds * 1000.0) as i64)
}

/// Reads a recording.
pub fn read(recording: &str) -> Vec<Item> {
    let values = recording.lines().map(|line| serde_json::from_str(line).expect("a JSON object a line"));
    values.filter_map(|value| parse_item(&value)).collect()
}

/// The commands of a recording.
pub fn rows(recording: &str) -> Vec<Row> {
    read(recording).into_iter().filter_map(|item| if let Item::Row(row) = item { Some(row) } else { None }).collect()
}

/// Reads a transcript. It has the format of a recording, but also lists polls and restarts of a daemon. The status of an
/// HTTP call is its HTTP status.
pub fn read_transcript(transcript: &str) -> Vec<Item> {
    let values: Vec<Value> =
        transcript.lines().map(|line| serde_json::from_str(line).expect("a JSON object a line")).collect();
    let item = |(index, value): (usize, &Value)| {
        let (at, number) = (millis(value, "t_ms"), millis(value, "i"));
        if let Some(action) = value["what"].as_str() {
            let text = format!("{action} on {}", text(value, "node"));
            return Some(Item::Event { at, text, start: Some(0), polled: Vec::new() });
        }
        let mut row = parse_row(value);
        if let Some(line) = value["until"].as_str() {
            let took = values.get(index + 1).map_or(0, |next| millis(next, "t_ms") - at);
            row = Row { line: line.into(), took, status: Some(0), step: Some((number, Purpose::Poll)), ..row };
        } else {
            row.status = value["http_status"].as_i64().and_then(|status| i32::try_from(status).ok()).or(row.status);
            row.step = Some((number, if value["setup"] == true { Purpose::Setup } else { Purpose::Compared }));
        }
        (!row.line.is_empty()).then_some(Item::Row(row))
    };
    values.iter().enumerate().filter_map(item).collect()
}

fn parse_row(value: &Value) -> Row {
    Row {
        at: millis(value, "t_ms"),
        took: millis(value, "dur_ms"),
        host: text(value, "node"),
        line: text(value, "cmd"),
        status: value["rc"].as_i64().and_then(|status| i32::try_from(status).ok()),
        stdout: text(value, "stdout"),
        stderr: text(value, "stderr"),
        columns: value["cols"].as_u64().and_then(|columns| u16::try_from(columns).ok()),
        interrupted: value["ctrl_c_at_s"].as_f64().map(|seconds| (seconds * 1000.0) as i64),
        step: None,
    }
}

/// Parses one line. Returns `None` for the header and for notes.
pub fn parse_item(value: &Value) -> Option<Item> {
    match value["type"].as_str()? {
        "cmd" => Some(Item::Row(parse_row(value))),
        "event" => Some(Item::Event {
            at: millis(value, "t_ms"),
            text: text(value, "text"),
            start: value["start_ms"].as_i64(),
            polled: value["cmds"]
                .as_array()
                .into_iter()
                .flatten()
                .map(|pair| {
                    let element = |index: usize| pair[index].as_str().unwrap_or_default().to_owned();
                    (element(0), element(1))
                })
                .collect(),
        }),
        _ => None,
    }
}
