//! `docker stats` and `docker update`.

use crate::docker::format::{bytes_size, truncate_id};
use crate::docker::rows::{self, Listing, Row, row};
use crate::docker::script::{Context, Finish, Stop};
use crate::engine::limits::MAX_DURATION;
use crate::swarm::api::distribution::Operation;
use crate::swarm::api::query::{Query, StatsQuery};
use serde_json::Value;

const LISTING: Listing = Listing {
    go_type: "*container.statsContext",
    headers: &[
        ("Container", "CONTAINER"),
        ("Name", "NAME"),
        ("ID", "CONTAINER ID"),
        ("CPUPerc", "CPU %"),
        ("MemUsage", "MEM USAGE / LIMIT"),
        ("MemPerc", "MEM %"),
        ("NetIO", "NET I/O"),
        ("BlockIO", "BLOCK I/O"),
        ("PIDs", "PIDS"),
    ],
    table: "{{.ID}}\t{{.Name}}\t{{.CPUPerc}}\t{{.MemUsage}}\t{{.MemPerc}}\t{{.NetIO}}\t{{.BlockIO}}\t{{.PIDs}}",
    quiet: "{{.ID}}",
    raw: &[],
};

/// One for each second of the longest run.
const FRAMES: [(); MAX_DURATION.as_secs() as usize] = [(); _];

/// `given` is the name by which the user selected the container.
fn stats_row(stats: &Value, given: Option<&String>, truncate: bool) -> Row {
    let number = |path: &str| stats.pointer(path).and_then(Value::as_i64).unwrap_or(0);
    let growth = |path: &str| number(&format!("/cpu_stats/{path}")) - number(&format!("/precpu_stats/{path}"));
    let percent = |part: i64, whole: i64| format!("{:.2}%", 100.0 * part as f64 / whole.max(1) as f64);
    let cpu = growth("cpu_usage/total_usage") * number("/cpu_stats/online_cpus");
    let (memory, limit) = (number("/memory_stats/usage"), number("/memory_stats/limit"));
    let (id, name) = (stats["id"].as_str().unwrap_or_default(), stats["name"].as_str().unwrap_or_default());
    row([
        ("Container", given.map_or(id, String::as_str).into()),
        ("Name", name.trim_start_matches('/').into()),
        ("ID", if truncate { truncate_id(id) } else { id }.into()),
        ("CPUPerc", percent(cpu, growth("system_cpu_usage")).into()),
        ("MemUsage", format!("{} / {}", bytes_size(memory), bytes_size(limit)).into()),
        ("MemPerc", percent(memory, limit).into()),
        ("NetIO", "0B / 0B".into()),
        ("BlockIO", "0B / 0B".into()),
        ("PIDs", number("/pids_stats/current").to_string().into()),
    ])
}

/// Takes a sample after `wait` whole seconds. Returns `None` if there are no containers.
fn frame(context: &mut Context, wait: u8) -> Result<Option<String>, Stop> {
    let (flags, names) = (context.flags, context.arguments());
    let query = StatsQuery { names: names.to_vec(), all: flags.is_set("all"), wait, with_previous: true };
    let samples = context.query(Query::Stats(query))??;
    let samples = samples.as_array().into_iter().flatten().enumerate();
    let rows: Vec<Row> =
        samples.map(|(at, stats)| stats_row(stats, names.get(at), !flags.is_set("no-trunc"))).collect();
    if rows.is_empty() && flags.is_set("no-stream") {
        return Ok(None);
    }
    let text = rows::render(&LISTING, &rows, flags.text("format").unwrap_or(""), false);
    Ok(Some(text.map_err(|error| format!("template parsing error: {error}"))?))
}

/// Prints a sample, or one each second until Ctrl-C. On a terminal, each replaces the one before.
pub fn stats(context: &mut Context) -> Result<Finish, Stop> {
    let count = if context.flags.is_set("no-stream") { 1 } else { FRAMES.len() };
    context.map(&FRAMES[..count], |context, (), heights: &[usize]| {
        let text = frame(context, if heights.is_empty() { 2 } else { 1 })?.unwrap_or_default();
        let width = context.environment.terminal_width.map(|width| usize::from(width).max(1));
        let rows_of = |line: &str| line.chars().count().div_ceil(width.unwrap_or(usize::MAX)).max(1);
        let erased = heights.last().filter(|_| width.is_some()).copied().unwrap_or(0);
        context.out("\x1b[1A\x1b[2K".repeat(erased) + &text);
        Ok(text.lines().map(rows_of).sum::<usize>())
    })?;
    Ok(Finish::default())
}

/// Changes the CPU limit of containers.
pub fn update(context: &mut Context) -> Result<Finish, Stop> {
    let nano_cpus = context.flags.cpus("cpus");
    let nano_cpus = nano_cpus.ok_or_else(|| "you must provide one or more flags when using this command".to_owned())?;
    let (_, errors) = context.each_argument(|context, name| {
        let result = context.distribute(Operation::UpdateCpus(name.to_owned(), nano_cpus))?;
        Ok(result.map(|_| context.out(format!("{name}\n"))).map_err(|error| error.text))
    })?;
    Finish::with(errors)
}
