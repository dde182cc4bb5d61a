//! `[[workload]]`: services and jobs that arrive, scale and leave.
//!
//! A workload becomes `docker` commands as the run reaches them. They depend only on the file and the seed, so every
//! scheduling policy gets the same ones. Times in this module are whole milliseconds.

mod commands;
mod distribution;
mod feed;
mod generator;
pub(super) mod hosts;
mod membership;
mod resample;
mod sheet;
pub(crate) mod totals;
mod trace;

pub(super) use feed::Feed;
pub(super) use sheet::Notes;

use super::check::ReadFile;
use super::problem::Problem;
use super::read::{File, Table};
use super::{HostRole, MAX_WORKLOAD_COMMANDS, Scenario, expect};
use crate::docker;
use crate::engine::limits::LINE_BYTES;
use crate::engine::{Duration, Seed};
use generator::Generator;
use resample::Resampling;
use std::collections::BTreeSet;
use std::sync::Arc;
use trace::TraceKeys;

/// Commands run in separate terminals, so two for the same service could overtake each other if they were closer.
const MIN_GAP: i64 = 1_000;
/// Docker allows 63 characters, and generated services get a number appended.
const MAX_NAME_BYTES: usize = 56;
const MAX_IMAGE_BYTES: usize = 512;
/// The kind of generic resource that a `gpus` column stands for.
pub(super) const GPU: &str = "gpu";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Kind {
    #[default]
    Service,
    Job,
}

impl Kind {
    fn parse(text: &str) -> Result<Self, String> {
        match text.to_lowercase().as_str() {
            "service" => Ok(Self::Service),
            "job" => Ok(Self::Job),
            _ => Err(format!("expected service or job, found {text:?}")),
        }
    }
}

/// The life of one service or job. Times count from the start of its section.
#[derive(Clone, Debug)]
struct Arrival {
    at: i64,
    name: String,
    kind: Kind,
    image: Option<String>,
    replicas: i64,
    millicores: i64,
    mebibytes: i64,
    gpus: i64,
    /// How long a service exists, or how long each task of a job runs.
    lifetime: Option<i64>,
    /// Times and new replica counts.
    scalings: Vec<(i64, i64)>,
    /// The time of a row that removes it.
    removal: Option<i64>,
}

impl Arrival {
    fn removal(&self) -> Option<i64> {
        self.removal.or(self.lifetime.filter(|_| self.kind == Kind::Service).map(|lifetime| self.at + lifetime))
    }
}

#[derive(Clone, Debug)]
enum Source {
    Generated(Box<Generator>),
    /// In order of time.
    Trace(Arc<[Arrival]>, Resampling),
}

impl Source {
    fn expected_commands(&self, window: i64) -> i64 {
        let commands = |arrival: &Arrival| 1 + arrival.scalings.len() as i64 + i64::from(arrival.removal().is_some());
        match self {
            Self::Generated(generator) => generator.expected_commands(window),
            Self::Trace(arrivals, resampling) => {
                let all: i64 = arrivals.iter().map(commands).sum();
                all * resampling.count(arrivals.len()) as i64 / arrivals.len().max(1) as i64
            }
        }
    }

    /// A name under which both sources may create a service.
    fn shared_name<'a>(&'a self, other: &'a Self) -> Option<&'a String> {
        let names = |arrivals: &'a [Arrival]| arrivals.iter().map(|arrival| &arrival.name);
        match (self, other) {
            (Self::Generated(a), Self::Generated(b)) => (a.name == b.name).then_some(&a.name),
            (Self::Trace(a, _), Self::Trace(b, _)) => {
                let taken: BTreeSet<&String> = names(b).collect();
                names(a).find(|name| taken.contains(name))
            }
            (Self::Trace(trace, _), Self::Generated(generator))
            | (Self::Generated(generator), Self::Trace(trace, _)) => {
                let generated =
                    |(prefix, number): (&str, &str)| prefix == generator.name && number.parse::<u32>().is_ok();
                names(trace).find(|name| name.rsplit_once('-').is_some_and(generated))
            }
        }
    }
}

/// Extra arguments of `docker service create`.
#[derive(Clone, Debug)]
struct Flags {
    words: Vec<String>,
    /// The words, each quoted and preceded by a space.
    quoted: String,
    template: Option<docker::ServiceTemplate>,
}

/// One `[[workload]]` table.
#[derive(Clone, Debug)]
struct Section {
    line: usize,
    from: Duration,
    /// The length of the period in which services arrive and scale.
    window: i64,
    image: Option<String>,
    flags: Flags,
    source: Source,
    notes: Notes,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Workload {
    sections: Vec<Section>,
    /// What reports call each section.
    names: Vec<String>,
}

impl Workload {
    /// The commands for one seed, in order of time.
    pub(super) fn feed(&self, seed: Seed, end: Duration) -> Feed<'_> {
        Feed::new(&self.sections, seed, end)
    }

    /// The notes on each trace.
    pub(super) fn notes(&self) -> impl Iterator<Item = &Notes> {
        self.sections.iter().map(|section| &section.notes)
    }
}

/// The host on which workload commands run: the first manager.
pub(super) fn client_host(scenario: &Scenario) -> &str {
    let hosts = &scenario.cluster.hosts;
    hosts.iter().find(|host| host.role == HostRole::Manager).or(hosts.first()).map_or("", |host| &host.name)
}

/// Reads every `[[workload]]`.
pub(super) fn read(file: &File, top: &Table, duration: Duration, read: ReadFile) -> Workload {
    let (mut sections, mut commands) = (Vec::<Section>::new(), 0_i64);
    let mut names = Vec::new();
    for table in top.tables("workload") {
        let span = table.span;
        let section = section(file, &table, duration, read);
        if section.is_some() {
            names.push(membership::name(&table));
        }
        table.done();
        let Some(section) = section else { continue };
        commands = commands.saturating_add(section.source.expected_commands(section.window));
        if commands > MAX_WORKLOAD_COMMANDS as i64 {
            let problem =
                Problem::new(span, format!("the workloads would run more than {MAX_WORKLOAD_COMMANDS} commands"));
            let help = "increase `every` or `scale_every`, or limit the arrivals with `count` or `until`";
            file.problem(problem.label("exceeds the limit").help(help));
            break;
        }
        if let Some(name) = sections.iter().find_map(|other| other.source.shared_name(&section.source)) {
            file.problem(Problem::new(span, format!("two workloads use the name `{name}`")).label("used again here"));
        }
        sections.push(section);
    }
    Workload { sections, names }
}

fn section(file: &File, table: &Table, duration: Duration, read: ReadFile) -> Option<Section> {
    let offset = |key| expect::time_within_run(file, table, key, duration).map(|(at, _)| at);
    let (from, until) = (offset("from").unwrap_or(Duration::ZERO), offset("until").unwrap_or(duration));
    if until < from {
        file.problem(Problem::new(table.span_of("until"), format!("`until` is {until}, before `from` ({from})")));
    }
    let window = (until - from).as_millis().max(0);
    let image = table.text("image").and_then(|image| {
        check_image(&image.text).map_err(|message| file.problem(Problem::new(image.span, message))).ok()
    });
    let flags = flags(file, table);
    let (trace, resampling) = (TraceKeys::read(file, table), Resampling::read(file, table));
    let (source, notes) = match table.text("trace") {
        Some(_) => {
            let (arrivals, notes) = trace.load(file, table, read, resampling.keeps_times().then_some(window))?;
            (Source::Trace(resampling.prepare(file, table, arrivals, window)?.into(), resampling), notes)
        }
        None => (Source::Generated(Box::new(Generator::read(file, table)?)), Notes::default()),
    };
    Some(Section { line: table.line(), from, window, image, flags, source, notes })
}

fn flags(file: &File, table: &Table) -> Flags {
    let mut words = Vec::new();
    let mut quoted = String::new();
    for flag in table.list_of_texts("flags") {
        words.push(flag.text.clone());
        quoted += &format!(" '{}'", flag.text.replace('\'', r"'\''"));
        let error = if !flag.text.starts_with("--") || flag.text.contains(char::is_control) {
            Some(format!("expected a flag, found {:?}", flag.text))
        } else if quoted.len() > LINE_BYTES / 2 {
            Some(format!("the flags are longer than {} bytes", LINE_BYTES / 2))
        } else {
            docker::usage_error(&["service", "create", &flag.text, "nginx"].map(str::to_owned))
        };
        if let Some(message) = error {
            let help = "use each flag of `docker service create` as one string: \"--constraint=node.role==worker\"";
            file.problem(Problem::new(flag.span, message).label("invalid flag").help(help));
        }
    }
    Flags { template: docker::ServiceTemplate::new(&words), words, quoted }
}

/// Whether a word starts and ends with a letter or digit, and otherwise contains only `punctuation`.
fn is_plain(word: &str, punctuation: &str) -> bool {
    let alphanumeric = |c: char| c.is_ascii_alphanumeric();
    word.starts_with(alphanumeric)
        && word.ends_with(alphanumeric)
        && word.chars().all(|c| alphanumeric(c) || punctuation.contains(c))
}

fn check_name(name: &str) -> Result<String, String> {
    match name.len() <= MAX_NAME_BYTES && is_plain(name, "-_") {
        true => Ok(name.to_owned()),
        false => Err(format!(
            "expected up to {MAX_NAME_BYTES} letters and digits, with `-` or `_` between them; found {name:?}"
        )),
    }
}

fn check_image(image: &str) -> Result<String, String> {
    match image.len() <= MAX_IMAGE_BYTES && is_plain(image, "-_./:@") {
        true => Ok(image.to_owned()),
        false => Err(format!("expected an image such as nginx:1.25, found {image:?}")),
    }
}
