//! `swarmlab docs`: prints the manual in `docs/`, and reference pages that are generated from the code.

mod search;

use super::pager;
use crate::args::GROUPS;
use crate::engine::limits;
use crate::observe::nearest;
use crate::tui::{keymap, messages};
use crate::{docker, observe, predicate, scenario, session, wrap};
use search::{Match, Query};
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

/// Pages with the subcommands that they describe.
const ALIASES: &[(&str, &[&str])] = &[
    ("terminal-ui", &["play", "shot"]),
    ("troubleshooting", &["why"]),
    ("course", &["learn", "incident"]),
    ("lecturing", &["present"]),
    ("grading", &["grade"]),
    ("authoring", &["lesson"]),
    ("ci", &["new", "run", "check", "sweep", "merge"]),
    ("serve", &["ctl"]),
];

const DETAILS: &str = "reference/";
const INTERNALS: &str = "internals/";

/// The width of the names of users' pages in a list.
const NAME_WIDTH: usize = 16;

/// How many pages are suggested for an unknown name. With wrapped rows, they still fit on one screen.
const MAX_SUGGESTIONS: usize = 8;

/// A Markdown file in `docs/`, or the reference scenario there.
#[derive(Clone, Copy)]
struct Page {
    /// The path below `docs/`.
    path: &'static str,
    text: &'static str,
}

impl Page {
    fn all() -> impl Iterator<Item = Self> {
        let files = super::embedded().folder("docs");
        files
            .filter(|(path, _)| path.ends_with(".md") || path.ends_with(".toml"))
            .map(|(path, text)| Self { path, text })
    }

    fn named(name: &str) -> Option<Self> {
        Self::all().find(|page| page.name() == name)
    }

    fn name(self) -> &'static str {
        page_name(self.path)
    }

    fn title(self) -> &'static str {
        match reference_named(self.name()) {
            Some((_, description, _)) => description,
            None => self.text.lines().next().unwrap_or_default().trim_start_matches("# "),
        }
    }

    /// The subcommands whose names also open this page.
    fn aliases(self) -> &'static [&'static str] {
        ALIASES.iter().find(|(page, _)| *page == self.name()).map_or(&[], |(_, aliases)| aliases)
    }

    fn is_for_users(self) -> bool {
        !self.path.starts_with(INTERNALS)
    }
}

/// The name of the page at a path. Pages link to each other by their paths, so the target of a link is accepted too.
fn page_name(path: &str) -> &str {
    let file = path.split_once('#').map_or(path, |(file, _)| file);
    let name = ["../", "docs/", DETAILS, INTERNALS].into_iter().fold(file, str::trim_start_matches);
    name.trim_end_matches(".md").trim_end_matches(".toml")
}

fn reference_named(name: &str) -> Option<&'static Reference> {
    REFERENCES.iter().find(|(reference, ..)| *reference == name)
}

/// A row of a list of pages. A description that does not fit in 80 columns continues in its own column.
fn row(name: &str, name_width: usize, description: &str) -> String {
    let command = format!("  swarmlab docs {name:<name_width$} ");
    let lines = wrap::fill(&format!("{command}{description}"), 80, command.len());
    lines.join("\n") + "\n"
}

/// The width at which the names of these pages line up.
fn name_width(pages: impl Iterator<Item = Page>) -> usize {
    pages.map(|page| page.name().len()).fold(NAME_WIDTH, usize::max)
}

fn section(title: &str, pages: impl Iterator<Item = Page>) -> String {
    let pages: Vec<Page> = pages.collect();
    let width = name_width(pages.iter().copied());
    let rows: String = pages.iter().map(|page| row(page.name(), width, page.title())).collect();
    format!("\n{title}:\n{rows}")
}

fn list_of_pages() -> String {
    let mut out = format!("swarmlab simulates Docker {}. New users: swarmlab docs getting-started\n", docker::VERSION);
    out += "If you name a word instead of a page, swarmlab lists the pages that mention it.\n";
    for group in &GROUPS {
        out += &section(group.title, group.pages.iter().filter_map(|name| Page::named(name)));
    }
    let details = Page::all().filter(|page| page.path.starts_with(DETAILS) && reference_named(page.name()).is_none());
    out += &section("Formats and details", details);
    out += "\nGenerated references:\n";
    out.extend(REFERENCES.iter().map(|(name, description, _)| row(name, NAME_WIDTH, description)));
    out + &section("For contributors", Page::all().filter(|page| !page.is_for_users()))
}

/// Prints a page, or the list of pages.
pub fn docs(page: Option<&str>) -> u8 {
    let Some(name) = page.map(page_name) else {
        pager::show(&list_of_pages());
        return 0;
    };
    if let Some((.., generate)) = reference_named(name) {
        pager::show(&generate());
    } else if let Some(page) = Page::all().find(|page| page.name() == name || page.aliases().contains(&name)) {
        pager::show_markdown(page.text);
    } else {
        errln!("swarmlab docs: there is no page {name:?}{}", advice(name));
        return 2;
    }
    0
}

/// The end of the error for an unknown name: a name that may have been meant, and the pages that mention it.
fn advice(name: &str) -> String {
    let query = Query::new(name);
    let (mentions, titles) = (query.mentions(), query.similar_titles());
    let names = REFERENCES.iter().map(|(name, ..)| *name).chain(Page::all().map(Page::name));
    let aliases = Page::all().flat_map(Page::aliases).copied();
    // A word that the manual uses is no misspelling of another page's name.
    let meant = nearest(name, names.chain(aliases));
    let meant = meant.filter(|meant| mentions.first().is_none_or(|best| best.page.name() == *meant));
    let mut out = match meant {
        Some(suggestion) => format!("; did you mean `{suggestion}`?\n"),
        None => "\n".to_owned(),
    };
    if !mentions.is_empty() {
        out += &suggestions("These pages mention it, best match first", &mentions);
    } else if !titles.is_empty() {
        out += &suggestions("These pages have a part of it in their title", &titles);
    }
    out + "Run `swarmlab docs` to list all pages."
}

fn suggestions(lead: &str, matches: &[Match]) -> String {
    let shown = &matches[..matches.len().min(MAX_SUGGESTIONS)];
    let width = name_width(shown.iter().map(|found| found.page));
    let mut out = format!("\n{lead}:\n");
    for Match { page, heading, .. } in shown {
        let place = match heading {
            Some(heading) => format!("{} > {heading}", page.title()),
            None => page.title().to_owned(),
        };
        out += &row(page.name(), width, &place);
    }
    if matches.len() > shown.len() {
        let _ = writeln!(out, "  and {} more", matches.len() - shown.len());
    }
    out + "\n"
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
