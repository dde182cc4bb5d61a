//! `swarmlab docs`: prints the manual in `docs/`, and reference pages that are generated from the code.

use super::pager;
use crate::args::GROUPS;
use crate::engine::limits;
use crate::observe::nearest;
use crate::tui::{keymap, messages};
use crate::{docker, observe, predicate, scenario, session, wrap};
use std::fmt::Write as _;

/// The name, description and generator of a reference page.
type Reference = (&'static str, &'static str, fn() -> String);

const REFERENCES: &[Reference] = &[
    ("docker", "Supported docker commands and flags", docker::documentation),
    ("lab", "Lab commands: faults, time, requests", session::shell::verb::documentation),
    ("scenario", "A runnable scenario that uses every key", || scenario::REFERENCE.to_owned()),
    ("schema", "JSON Schema of scenario files, for editors", || scenario::SCHEMA.to_owned()),
    ("conditions", "Fields and functions of CEL conditions", conditions),
    ("keys", "Key bindings of the terminal UI", || keymap::documentation(&messages::ENGLISH)),
    ("limits", "Size and time limits", limits),
];

/// Pages with the subcommands and topics that they describe.
const ALIASES: &[(&str, &[&str])] = &[
    ("terminal-ui", &["play", "shot"]),
    ("troubleshooting", &["why"]),
    ("learning", &["learn"]),
    ("incidents", &["incident"]),
    ("teaching", &["grading", "present", "grade"]),
    ("authoring", &["lesson"]),
    ("scenarios", &["new", "run", "check"]),
    ("ci", &["sweep", "merge"]),
    ("serve", &["ctl"]),
];

const DETAILS: &str = "reference/";
const INTERNALS: &str = "internals/";

/// The name and text of each page in `docs/`.
fn manual() -> impl Iterator<Item = (&'static str, &'static str)> {
    super::embedded().folder("docs").filter_map(|(path, text)| Some((path.strip_suffix(".md")?, text)))
}

fn page_named(name: &str) -> Option<&'static str> {
    manual().find(|(page, _)| *page == name).map(|(_, text)| text)
}

fn title(page: &str) -> &'static str {
    page_named(page).and_then(|text| text.lines().next()).unwrap_or_default().trim_start_matches("# ")
}

/// A row of the list of pages. A description that does not fit in 80 columns continues in its own column.
fn row(name: &str, name_width: usize, description: &str) -> String {
    let command = format!("  swarmlab docs {name:<name_width$} ");
    let lines = wrap::fill(&format!("{command}{description}"), 80, command.len());
    lines.join("\n") + "\n"
}

fn list_of_pages() -> String {
    let mut out = format!("swarmlab simulates Docker {}. New users: swarmlab docs getting-started\n", docker::VERSION);
    for group in &GROUPS {
        out += &format!("\n{}:\n", group.title);
        out.extend(group.pages.iter().map(|name| row(name, 16, title(name))));
    }
    out += "\nFormats and corner cases:\n";
    for (page, _) in manual() {
        if let Some(name) = page.strip_prefix(DETAILS)
            && !REFERENCES.iter().any(|(generated, ..)| *generated == name)
        {
            out += &row(page, 27, title(page));
        }
    }
    out += "\nGenerated references:\n";
    out.extend(REFERENCES.iter().map(|(name, description, _)| row(name, 16, description)));
    out += "\nFor contributors:\n";
    for (name, _) in manual().filter(|(name, _)| name.starts_with(INTERNALS)) {
        out += &row(name, 33, title(name));
    }
    out
}

/// Prints a page, or the list of pages.
pub fn docs(page: Option<&str>) -> u8 {
    // Pages link to each other by file name, so those names work too.
    let Some(name) = page.map(|name| name.trim_start_matches("docs/").trim_end_matches(".md")) else {
        pager::show(&list_of_pages());
        return 0;
    };
    let name = ALIASES.iter().find(|(_, aliases)| aliases.contains(&name)).map_or(name, |(page, _)| page);
    let reference = name.trim_start_matches(DETAILS).trim_end_matches(".toml");
    if let Some((.., generate)) = REFERENCES.iter().find(|(page, ..)| *page == reference) {
        pager::show(&generate());
    } else if let Some(text) = ["", INTERNALS, DETAILS].iter().find_map(|folder| page_named(&format!("{folder}{name}")))
    {
        pager::show_markdown(text);
    } else {
        let names = REFERENCES.iter().map(|(name, ..)| *name).chain(manual().map(|(name, _)| name));
        let help = match nearest(name, names.chain(ALIASES.iter().flat_map(|(_, aliases)| aliases.iter().copied()))) {
            Some(suggestion) => format!("did you mean `{suggestion}`?"),
            None => "run `swarmlab docs` to list the pages".into(),
        };
        errln!("swarmlab docs: there is no page {name:?}; {help}");
        return 2;
    }
    0
}

fn conditions() -> String {
    format!(
        "{}\n## Fields\n\n{}\n## Functions\n\n{}",
        include_str!("docs/conditions.md"),
        observe::documentation(),
        predicate::documentation()
    )
}

fn limits() -> String {
    let mut out =
        String::from("# Limits\n\nExceeding a limit is reported as an error.\n\n| Limit | Maximum |\n| --- | --- |\n");
    let rows: &[(&str, String)] = &[
        ("Hosts", limits::HOSTS.to_string()),
        ("Managers (Docker recommends at most seven)", scenario::MAX_MANAGERS.to_string()),
        ("Services, other than jobs", limits::MAX_SERVICES.to_string()),
        ("Jobs that have not been removed, and their completed tasks", limits::MAX_STORED_JOBS.to_string()),
        ("Replicas per service", limits::MAX_REPLICAS.to_string()),
        ("Desired tasks across all services", limits::MAX_TASKS.to_string()),
        ("Calls between services per request", limits::MAX_CALLS_PER_REQUEST.to_string()),
        ("Requests in flight to images with CPU keys", limits::MAX_REQUESTS_IN_FLIGHT.to_string()),
        ("Virtual time per run", limits::MAX_DURATION.to_string()),
        ("Events per run", limits::Limits::default().events.to_string()),
        ("Pending events", limits::Limits::default().pending.to_string()),
        ("Scenario file size (bytes)", limits::SCENARIO_FILE_BYTES.to_string()),
        ("Steps per scenario", limits::STEPS.to_string()),
        ("Rows of a CSV file, or arrivals of a workload", scenario::MAX_TRACE_ROWS.to_string()),
        ("CSV file size (bytes)", scenario::MAX_TRACE_BYTES.to_string()),
        ("Commands of all workloads", scenario::MAX_WORKLOAD_COMMANDS.to_string()),
        ("Repetitions of a step", scenario::MAX_REPEATS.to_string()),
        ("Expectations per scenario", scenario::MAX_EXPECTATIONS.to_string()),
        ("Measures per scenario", scenario::MAX_MEASURES.to_string()),
        ("Faults injected by [chaos]", scenario::MAX_FAULTS.to_string()),
        ("Image definitions per scenario", scenario::MAX_IMAGES.to_string()),
        ("Seeds per sweep", scenario::MAX_SEEDS.to_string()),
        ("Size of the shards of one `merge` (bytes)", super::merge::MAX_MERGED_BYTES.to_string()),
        ("Parallel simulations (--jobs)", crate::args::MAX_JOBS.to_string()),
        ("Links in one `link` command", observe::faults::MAX_LINKS.to_string()),
        ("Keys of compare --vary", scenario::MAX_GRID_KEYS.to_string()),
        ("Combinations of their values", scenario::MAX_GRID_POINTS.to_string()),
        ("Runs in a comparison with --vary", scenario::MAX_GRID_RUNS.to_string()),
        ("Rows of --series per run", scenario::MAX_SERIES_ROWS.to_string()),
        ("Size of --tasks or --series (bytes)", scenario::MAX_TABLE_BYTES.to_string()),
        ("Simulations per --shrink (it then keeps its best result)", scenario::shrink::MAX_RUNS.to_string()),
        ("Length of a line typed or piped into `shell` (bytes)", limits::LINE_BYTES.to_string()),
        ("Script size (bytes)", session::shell::MAX_SHELL_BYTES.to_string()),
        ("Words from one brace expansion", limits::MAX_BRACE_WORDS.to_string()),
        ("Events per graded recording", limits::MAX_GRADED_EVENTS.to_string()),
        ("Units of work per graded recording, without --timeout", limits::MAX_GRADED_WORK.to_string()),
        ("CSV files embedded in a recording (bytes)", session::MAX_EMBEDDED_BYTES.to_string()),
        ("Length of an asciinema recording", limits::MAX_CAST_DURATION.to_string()),
        ("Recording size (bytes)", session::MAX_RECORDING_BYTES.to_string()),
        ("File in the editor (bytes)", session::MAX_EDIT_BYTES.to_string()),
        ("Condition length (bytes)", predicate::MAX_CONDITION_BYTES.to_string()),
        ("Operators, dots and brackets per condition", predicate::MAX_CONDITION_OPERATORS.to_string()),
        ("Steps per evaluation of a condition", predicate::MAX_CONDITION_STEPS.to_string()),
    ];
    for (limit, maximum) in rows {
        let _ = writeln!(out, "| {limit} | {maximum} |");
    }
    out
}
