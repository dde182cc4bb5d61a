//! swarmlab's own command line (never docker's).

mod cluster;
mod compare;
mod drill;
mod groups;
mod incident;
mod saved;
mod serve;
mod tables;

pub use cluster::{ClusterArgs, Share};
pub use compare::CompareArgs;
pub use drill::DrillArgs;
pub use groups::{GROUPS, command};
pub use incident::IncidentArgs;
pub use saved::SavedArgs;
pub use serve::{CtlArgs, ServeArgs};
pub use tables::TableArgs;

use crate::engine::Duration;
use crate::i18n::Locale;
use crate::scenario::Override;
use crate::scenario::sweep::{Seeds, Shard};
use crate::session::Pace;
use crate::tui::theme::{PALETTES, Palette};
use clap::{Args, Parser, Subcommand};
use std::num::NonZeroU16;
use std::path::PathBuf;

/// A deterministic cluster simulator and teaching lab for Docker Swarm.
#[derive(Debug, Parser)]
#[command(name = "swarmlab", version, about, disable_help_subcommand = true)]
pub struct Cli {
    /// What to do [default: open the lab].
    #[command(subcommand)]
    pub command: Option<Command>,
    /// Use a line-based interface, for screen readers and pipes.
    #[arg(long)]
    pub plain: bool,
    /// Start a new lab, and keep it saved in this file. `play F --record F` continues it.
    #[arg(long, value_name = "F")]
    pub record: Option<PathBuf>,
    #[command(flatten)]
    pub cluster: ClusterArgs,
}

/// What to do.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Run scenarios and check their expectations.
    Run(RunArgs),
    /// Run scenarios with many seeds and report pass rates and timings.
    Sweep(SweepArgs),
    /// Test a stack file against node failures and updates.
    Drill(Box<DrillArgs>),
    /// Compare scheduling policies or parameter values on the same workload and faults.
    Compare(CompareArgs),
    /// Combine the shards of a sweep or a comparison.
    Merge(MergeArgs),
    /// Create a scenario file.
    New(NewArgs),
    /// Open a scenario or recording in the terminal UI.
    Play(PlayArgs),
    /// Save a screenshot or asciinema recording of the terminal UI.
    Shot(ShotArgs),
    /// Run Docker commands and inject faults in a simulated swarm.
    Shell(ShellArgs),
    /// Serve the Docker Engine API of a simulated swarm to real clients and scripts.
    Serve(ServeArgs),
    /// Inject faults into a running `serve`, or advance its clock.
    Ctl(CtlArgs),
    /// Start or resume an interactive lesson.
    Learn(LearnArgs),
    /// Troubleshoot a generated incident with the tools of a real operator.
    Incident(IncidentArgs),
    /// Present a story or a lesson to a class.
    Present(PresentArgs),
    /// Grade recordings of lessons and incidents by replaying them.
    Grade(GradeArgs),
    /// Create and check your own lessons.
    Lesson {
        /// What to do.
        #[command(subcommand)]
        command: LessonCommand,
    },
    /// Explain the state of the cluster, or of a part of it, in a scenario or recording.
    Why(WhyArgs),
    /// Generate a shell completion script.
    Completions {
        /// Shell to generate completions for.
        shell: clap_complete::Shell,
    },
    /// Print the man page in roff format.
    Man,
    /// Print a page of the manual.
    Docs {
        /// Page name, or a word to look for [default: list all pages].
        page: Option<String>,
    },
    /// Validate scenario files and test lessons.
    Check {
        /// Scenario files, or folders containing scenarios, a course or a lesson.
        #[arg(required = true)]
        paths: Vec<PathBuf>,
    },
}

/// Arguments of `learn`.
#[derive(Clone, Debug, Default, Args)]
pub struct LearnArgs {
    /// Lesson number or id [default: list the lessons].
    pub lesson: Option<String>,
    /// Language code, such as en or ru [default: the system language].
    #[arg(long, value_parser = parse_locale)]
    pub lang: Option<Locale>,
    /// Use a line-based interface, for screen readers and pipes.
    #[arg(long)]
    pub plain: bool,
    /// Start from the beginning instead of resuming.
    #[arg(long)]
    pub anew: bool,
    /// Override the lesson's random seed.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Your student ID, used to derive a personal random seed.
    #[arg(long, value_name = "NAME", conflicts_with = "seed")]
    pub student: Option<String>,
    /// Record the lesson to a file that you can submit for grading.
    #[arg(long, value_name = "F")]
    pub record: Option<PathBuf>,
    #[command(flatten)]
    pub saved: SavedArgs,
}

/// Arguments of `present`.
#[derive(Debug, Args)]
pub struct PresentArgs {
    /// Lesson number or id, incident[-LEVEL[-TOPIC]], or a scenario with captions.
    #[arg(required_unless_present = "notes")]
    pub lesson: Option<String>,
    /// Show the presenter notes (run this in a second terminal).
    #[arg(long)]
    pub notes: bool,
    /// Language code, such as en or ru [default: the system language].
    #[arg(long, value_parser = parse_locale)]
    pub lang: Option<Locale>,
    /// Override the lesson's random seed.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Record the presentation to a file.
    #[arg(long, value_name = "F")]
    pub record: Option<PathBuf>,
}

/// Arguments of `grade`.
#[derive(Debug, Args)]
pub struct GradeArgs {
    /// Recording files (*.rec) or folders, such as an unpacked download from Moodle, Canvas or Blackboard.
    #[arg(required = true)]
    pub recordings: Vec<PathBuf>,
    /// Write the grades as CSV, with LF line endings [default: stdout].
    #[arg(long, value_name = "F.csv")]
    pub out: Option<PathBuf>,
    /// Write a CSV table with one row per student and columns for each lesson (`-` for stdout).
    #[arg(long, value_name = "F.csv")]
    pub students: Option<PathBuf>,
    /// Write the detailed results as JSON (`-` for stdout, instead of the CSV).
    #[arg(long, value_name = "F|-")]
    pub json: Option<PathBuf>,
    /// Write a JUnit XML report.
    #[arg(long, value_name = "F.xml")]
    pub junit: Option<PathBuf>,
    /// Write an HTML class report and one page per recording to this folder.
    #[arg(long, value_name = "DIR")]
    pub report: Option<PathBuf>,
    /// Language of the HTML report and the remarks, such as en or ru.
    #[arg(long, value_parser = parse_locale)]
    pub lang: Option<Locale>,
    /// Course folder [default: ./lessons, or the built-in course].
    #[arg(long, value_name = "DIR")]
    pub course: Option<PathBuf>,
    /// Accept only recordings made with `learn --student`, and group them by student ID.
    #[arg(long)]
    pub personal: bool,
    /// Class list: one student ID per line, or a CSV export. Students without a recording get a row too.
    #[arg(long, value_name = "F")]
    pub roster: Option<PathBuf>,
    /// The roster's column of student IDs, if its header is not recognised.
    #[arg(long, value_name = "HEADER", requires = "roster")]
    pub id_column: Option<String>,
    /// Write a copy of the roster with the grades filled in, for import into Moodle or Canvas.
    #[arg(long, value_name = "F.csv", requires = "roster")]
    pub gradebook: Option<PathBuf>,
    /// The column that --gradebook fills [default: the roster's only assignment].
    #[arg(long, value_name = "HEADER", requires = "gradebook")]
    pub column: Option<String>,
    /// The lesson that counts for --gradebook, by number or ID [default: the only one handed in].
    #[arg(long, requires = "gradebook")]
    pub lesson: Option<String>,
    /// The result that --gradebook writes [default: points].
    #[arg(long, value_enum, value_name = "RESULT", requires = "gradebook")]
    pub(crate) score: Option<crate::lesson::grade::Measure>,
    /// Minimum passing score, as a percentage.
    #[arg(long, value_name = "PERCENT", default_value_t = 0, value_parser = clap::value_parser!(u8).range(0..=100))]
    pub pass_mark: u8,
    /// Limit the real time of each replay, instead of its simulated work.
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    pub timeout: Option<u64>,
    /// Internal: grade the recording on stdin for a parent process.
    #[arg(long, hide = true)]
    pub worker: bool,
}

/// Arguments of `new`.
#[derive(Debug, Args)]
pub struct NewArgs {
    /// Name of the new scenario, which is written to NAME.toml.
    #[arg(required_unless_present = "list")]
    pub name: Option<String>,
    /// Start from a built-in scenario, a scenario file or a recording.
    #[arg(long, value_name = "SCENARIO")]
    pub from: Option<PathBuf>,
    /// List the built-in scenarios.
    #[arg(long, conflicts_with_all = ["name", "from"])]
    pub list: bool,
}

/// What to do with lessons.
#[derive(Debug, Subcommand)]
pub enum LessonCommand {
    /// Create a lesson in ./lessons, creating the course too if needed.
    New {
        /// Lesson id, such as scale-up.
        id: String,
        /// Language of the lesson text [default: the course's languages, or the system language].
        #[arg(long, value_parser = parse_locale)]
        lang: Option<Locale>,
    },
    /// Create a lesson from the commands in a recording.
    Record {
        /// Recording file.
        recording: PathBuf,
        /// Lesson ID.
        id: String,
        /// Language of the lesson text [default: the course's languages, or the system language].
        #[arg(long, value_parser = parse_locale)]
        lang: Option<Locale>,
    },
    /// Validate lessons and test their solutions.
    Check {
        /// Course or lesson folder [default: lessons].
        path: Option<PathBuf>,
    },
}

/// Parses a language code.
fn parse_locale(text: &str) -> Result<Locale, String> {
    let codes: Vec<&str> = Locale::all().map(Locale::code).collect();
    Locale::find(text).ok_or_else(|| format!("expected one of: {}", codes.join(", ")))
}

/// Changes to a scenario for one command.
#[derive(Debug, Default, Args)]
pub struct OverrideArgs {
    /// Override a key of the scenario, such as cluster.workers=5; can be repeated.
    #[arg(long, value_name = "KEY=VALUE")]
    pub set: Vec<Override>,
}

/// Arguments that `run` and `sweep` share.
#[derive(Debug, Args)]
pub struct TestArgs {
    /// Scenario files, folders, or names of built-in scenarios.
    #[arg(required = true)]
    pub files: Vec<PathBuf>,
    #[command(flatten)]
    pub overrides: OverrideArgs,
    /// Write the results as JSON (`-` prints it instead of the text report).
    #[arg(long, value_name = "F|-")]
    pub json: Option<PathBuf>,
    /// Write a JUnit XML report.
    #[arg(long, value_name = "F.xml")]
    pub junit: Option<PathBuf>,
    /// Write a self-contained HTML report.
    #[arg(long, value_name = "F.html")]
    pub report: Option<PathBuf>,
    /// Write the report and trace of each failing seed to this folder.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Reduce the first failure to a small scenario, written to DIR/NAME.min.toml.
    #[arg(long, requires = "out")]
    pub shrink: bool,
    /// Fail on warnings even if the scenario has `strict = false`.
    #[arg(long)]
    pub strict: bool,
    /// Print only failures, warnings and notes.
    #[arg(long, short)]
    pub quiet: bool,
}

impl TestArgs {
    /// The `--set` arguments, with the one that `--strict` stands for.
    pub fn settings(&self) -> Vec<Override> {
        self.overrides.with_strict(self.strict)
    }
}

impl OverrideArgs {
    pub fn with_strict(&self, strict: bool) -> Vec<Override> {
        self.set.iter().cloned().chain("strict=true".parse().ok().filter(|_| strict)).collect()
    }
}

/// Arguments of `run`.
#[derive(Debug, Args)]
pub struct RunArgs {
    /// Override the scenario's random seed.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Print everything: each round of a restart loop, progress bars, repeated output and the whole summary.
    #[arg(long, short, conflicts_with = "quiet")]
    pub verbose: bool,
    /// Write the event trace as JSON Lines.
    #[arg(long, value_name = "F.jsonl")]
    pub trace: Option<PathBuf>,
    #[command(flatten)]
    pub tables: TableArgs,
    #[command(flatten)]
    pub test: TestArgs,
}

/// Arguments of `sweep`.
#[derive(Debug, Args)]
#[command(after_help = "To resume a killed sweep that writes a report file or --out, run the same command again.")]
pub struct SweepArgs {
    /// Inclusive range of seeds (`A..=B` is also accepted).
    #[arg(long, value_name = "A..B", value_parser = Seeds::parse)]
    pub seeds: Seeds,
    /// Number of parallel simulations; does not affect the results [default: number of CPU cores].
    #[arg(long, value_name = "N", value_parser = parse_jobs)]
    pub jobs: Option<NonZeroU16>,
    /// Split the seeds into N shards and run only shard I.
    #[arg(long, value_name = "I/N", value_parser = Shard::parse)]
    pub shard: Option<Shard>,
    /// Stop at the first failing seed.
    #[arg(long)]
    pub fail_fast: bool,
    #[command(flatten)]
    pub test: TestArgs,
}

/// Arguments of `merge`.
#[derive(Debug, Args)]
pub struct MergeArgs {
    /// The JSON file of every shard, in any order.
    #[arg(required = true)]
    pub files: Vec<PathBuf>,
    /// Write the merged results as JSON (`-` prints it instead of the text report).
    #[arg(long, value_name = "F|-")]
    pub json: Option<PathBuf>,
    /// Write a JUnit XML report (shards of `sweep` only).
    #[arg(long, value_name = "F.xml")]
    pub junit: Option<PathBuf>,
    /// Write a self-contained HTML report.
    #[arg(long, value_name = "F.html")]
    pub report: Option<PathBuf>,
    /// Write the results as CSV (shards of `compare` only).
    #[arg(long, value_name = "F.csv")]
    pub csv: Option<PathBuf>,
    /// Fail on warnings even if the shards ran without strict mode.
    #[arg(long)]
    pub strict: bool,
    /// Print only failures, warnings and notes.
    #[arg(long, short)]
    pub quiet: bool,
}

/// Arguments of `play`.
#[derive(Debug, Default, Args)]
pub struct PlayArgs {
    /// What a drill has found in this run.
    #[arg(skip)]
    pub finding: Option<String>,
    /// Scenario (.toml) or recording.
    #[arg(required_unless_present = "list")]
    pub file: Option<PathBuf>,
    /// List the recordings of your saved labs, newest first.
    #[arg(long, conflicts_with = "file")]
    pub list: bool,
    /// Override the scenario's random seed.
    #[arg(long)]
    pub seed: Option<u64>,
    #[command(flatten)]
    pub overrides: OverrideArgs,
    /// Open at this simulated time, such as 45s [default: the start of a scenario, or the end of a recording].
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub at: Option<Duration>,
    /// Keep the lab saved in this file. Name the opened recording to continue in it.
    #[arg(long, value_name = "F", conflicts_with = "list")]
    pub record: Option<PathBuf>,
    /// Give the lab its folder at PATH (default: /vagrant), with the files that have changed since; can be repeated.
    #[arg(long, value_name = "DIR[:PATH]", value_parser = Share::parse, conflicts_with = "list")]
    pub share: Vec<Share>,
    /// Accept a --share folder that has no file in common with the lab's earlier one.
    #[arg(long, requires = "share")]
    pub replace_share: bool,
    /// Use a line-based interface, for screen readers and pipes.
    #[arg(long)]
    pub plain: bool,
    /// Colour theme: ansi (the terminal's palette), okabe-ito, high-contrast or mono.
    #[arg(long, value_name = "NAME", value_parser = parse_palette)]
    pub theme: Option<Palette>,
    /// Panic after opening the UI, to test that the terminal is restored.
    #[arg(long, hide = true)]
    pub panic: bool,
}

/// Arguments of `shot`.
#[derive(Debug, Args)]
pub struct ShotArgs {
    /// Scenario (.toml) or recording [default: capture the start menu].
    pub file: Option<PathBuf>,
    /// Simulated time to capture, such as 45s [default: the end].
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub at: Option<Duration>,
    /// Override the scenario's random seed.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Terminal size in columns and rows.
    #[arg(long, value_name = "WxH", default_value = "120x40", value_parser = parse_size)]
    pub size: (u16, u16),
    /// Keys to press before capturing, such as `2 down enter`.
    #[arg(long, value_name = "KEYS", default_value = "", hide_default_value = true)]
    pub keys: String,
    /// Output file: .svg (image), .ans (ANSI text), .cast (asciinema recording starting at --at), or .txt (plain text)
    /// [default: text to stdout].
    #[arg(short = 'o', value_name = "F")]
    pub out: Option<PathBuf>,
    /// Simulated time at which a .cast recording stops [default: the end].
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub until: Option<Duration>,
    /// Playback speed of a .cast recording, in simulated seconds per second.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=1_000))]
    pub speed: u16,
    /// Colour theme: ansi, okabe-ito, high-contrast or mono.
    #[arg(long, value_name = "NAME", value_parser = parse_palette)]
    pub theme: Option<Palette>,
    /// Use a light background for an .svg image.
    #[arg(long)]
    pub light: bool,
    /// Language code, such as en or ru [default: en].
    #[arg(long, value_parser = parse_locale)]
    pub lang: Option<Locale>,
}

/// Parses a theme name.
fn parse_palette(text: &str) -> Result<Palette, String> {
    let found = PALETTES.iter().find(|(name, _)| *name == text).map(|(_, parse_palette)| *parse_palette);
    found.ok_or_else(|| format!("expected one of: {}", PALETTES.map(|(name, _)| name).join(", ")))
}

/// Parses a terminal size, such as `120x40`.
fn parse_size(text: &str) -> Result<(u16, u16), String> {
    let parts = text.split_once('x').and_then(|(w, h)| Some((w.parse().ok()?, h.parse().ok()?)));
    let fits = |(w, h): &(u16, u16)| (1..=1_000).contains(w) && (1..=1_000).contains(h);
    parts.filter(fits).ok_or_else(|| "expected COLUMNSxROWS, each from 1 to 1000, such as 120x40".to_owned())
}

/// Arguments of `why`.
#[derive(Debug, Args)]
pub struct WhyArgs {
    /// Scenario (.toml) or recording.
    pub file: PathBuf,
    /// What to explain: a task (web.1 or an id), service, stack, node, network, volume, secret or config, `quorum`,
    /// `leader`, `last` (the last failed command), `request` (the latest) or `'request 3'` [default: the whole cluster].
    #[arg(default_value = "", hide_default_value = true)]
    pub subject: String,
    /// Show the chain of events instead of the diagnosis.
    #[arg(long)]
    pub events: bool,
    #[command(flatten)]
    pub overrides: OverrideArgs,
    /// Explain the state at this simulated time, such as 45s [default: the end].
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub at: Option<Duration>,
    /// Override the scenario's random seed.
    #[arg(long)]
    pub seed: Option<u64>,
}

/// Parses a simulated time, such as `45s`.
fn parse_time(text: &str) -> Result<Duration, String> {
    Duration::parse(text).map_err(|_| "expected a time, such as 45s or 2m10s".to_owned())
}

/// Maximum value of `--jobs`.
pub const MAX_JOBS: u16 = 1024;

/// Parses the number of parallel jobs.
fn parse_jobs(text: &str) -> Result<NonZeroU16, String> {
    let jobs = text.parse().ok().filter(|jobs: &NonZeroU16| jobs.get() <= MAX_JOBS);
    jobs.ok_or_else(|| format!("expected a whole number from 1 to {MAX_JOBS}"))
}

/// Arguments of `shell`.
#[derive(Debug, Args)]
pub struct ShellArgs {
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// Order of equally good nodes, and of the tasks in an update: natural (fixed), or shuffled (random, as in Swarm).
    #[arg(long, value_name = "ORDER", default_value = "natural", value_parser = ["natural", "shuffled"])]
    pub ties: String,
    /// Record the session to a file for replay.
    #[arg(long, value_name = "F")]
    pub record: Option<PathBuf>,
    /// Simulation speed while a command runs: a factor such as 10x, `instant`, or `auto` (speeds up gradually).
    #[arg(long, value_name = "SPEED", default_value_t = Pace::Auto, value_parser = Pace::parse)]
    pub pace: Pace,
    /// Print each command, prefixed with `$ `, before its output.
    #[arg(long)]
    pub echo: bool,
    /// Suggest fixes after Docker errors (always enabled in an interactive shell).
    #[arg(long)]
    pub hints: bool,
    /// Commands to run, then exit.
    #[arg(short = 'c', value_name = "LINES")]
    pub commands: Option<String>,
    /// A file of commands to run, then exit.
    #[arg(value_name = "SCRIPT", conflicts_with = "commands")]
    pub script: Option<PathBuf>,
}
