//! Arguments of `drill`.

use super::{parse_jobs, parse_time};
use crate::drill::Impact;
use crate::engine::Duration;
use crate::scenario::sweep::Seeds;
use clap::Args;
use std::num::NonZeroU16;
use std::path::PathBuf;

type ImpactOrNone = Option<Impact>;

/// Arguments of `drill`.
#[derive(Clone, Debug, Args)]
#[command(after_help = "Example: swarmlab drill stack.yml --patch fixes.patch\nManual: swarmlab docs drill")]
pub struct DrillArgs {
    /// Stack files, merged as by `docker stack deploy -c A -c B`; `-` is standard input.
    #[arg(required = true)]
    pub files: Vec<String>,
    /// Treat each file as a stack of its own, instead of merging them.
    #[arg(long, conflicts_with_all = ["from", "out", "play"])]
    pub each: bool,
    /// With --each, skip YAML that is not a complete stack, such as override files.
    #[arg(long, requires = "each")]
    pub skip_incomplete: bool,
    /// Rehearse only the change from this deployed version; can be repeated.
    #[arg(long, value_name = "OLD.yml")]
    pub from: Vec<String>,
    /// Stack name [default: app].
    #[arg(long, value_parser = stack_name)]
    pub name: Option<String>,
    /// Number of managers [default: 3].
    #[arg(long, value_name = "N")]
    pub managers: Option<usize>,
    /// Number of workers [default: 3, or more if the stack needs them].
    #[arg(long, value_name = "N")]
    pub workers: Option<usize>,
    /// Read the cluster from the JSON of `docker node inspect`, or from the cluster table of a TOML file.
    #[arg(long, value_name = "F", conflicts_with_all = ["managers", "workers"])]
    pub cluster: Option<String>,
    /// Replace a service's program with a generic healthy server; can be repeated.
    #[arg(long, value_name = "SERVICE")]
    pub stand_in: Vec<String>,
    /// Run only the experiments whose names start with one of these, such as update,node-loss. Fixes are verified in
    /// those alone, unless --patch is given.
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    pub only: Vec<String>,
    /// Inclusive range of seeds for each experiment.
    #[arg(long, value_name = "A..B", default_value = "1..10", value_parser = Seeds::parse)]
    pub seeds: Seeds,
    /// Number of parallel simulations; does not affect the results [default: number of CPU cores].
    #[arg(long, value_name = "N", value_parser = parse_jobs)]
    pub jobs: Option<NonZeroU16>,
    /// Fail if a service is down for longer than this in any experiment but the quorum loss.
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub max_outage: Option<Duration>,
    /// Fail if more requests than this to one service fail in any experiment but the quorum loss.
    #[arg(long, value_name = "N")]
    pub max_failed_requests: Option<u64>,
    /// The impacts that fail the drill: data, outage, hardening, or none [default: data,outage].
    #[arg(long, value_name = "IMPACTS", value_delimiter = ',', value_parser = impact)]
    pub fail_on: Vec<ImpactOrNone>,
    /// Fail if there is any finding.
    #[arg(long)]
    pub strict: bool,
    /// Write the results as JSON (`-` prints it instead of the text report).
    #[arg(long, value_name = "F|-")]
    pub json: Option<PathBuf>,
    /// Write a JUnit XML report.
    #[arg(long, value_name = "F.xml")]
    pub junit: Option<PathBuf>,
    /// Write a self-contained HTML report.
    #[arg(long, value_name = "F.html")]
    pub report: Option<PathBuf>,
    /// Write the findings as SARIF 2.1.0, for code scanning.
    #[arg(long, value_name = "F|-")]
    pub sarif: Option<PathBuf>,
    /// Write the verified fixes as a unified diff, for `git apply`. The stack files are not changed.
    #[arg(long, value_name = "F|-")]
    pub patch: Option<PathBuf>,
    /// The folder in which the patch will be applied [default: the working directory].
    #[arg(long, value_name = "DIR", requires = "patch")]
    pub patch_root: Option<PathBuf>,
    /// Write the generated scenarios to this folder.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Print only the findings.
    #[arg(long, short)]
    pub quiet: bool,
    /// Print every finding, the measurements of each service and the assumptions.
    #[arg(long, short, conflicts_with = "quiet")]
    pub verbose: bool,
    /// Open one experiment in the terminal UI instead of running the drill.
    #[arg(long, value_name = "EXPERIMENT", conflicts_with_all = ["json", "junit", "report", "sarif", "patch", "out", "only"])]
    pub play: Option<String>,
    /// The seed for --play.
    #[arg(long, requires = "play")]
    pub seed: Option<u64>,
}

fn stack_name(text: &str) -> Result<String, String> {
    let valid =
        text.starts_with(char::is_alphanumeric) && text.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c));
    if valid { Ok(text.into()) } else { Err("expected letters, digits, `-` and `_`".into()) }
}

fn impact(text: &str) -> Result<ImpactOrNone, String> {
    match Impact::ALL.into_iter().find(|impact| impact.name() == text.trim()) {
        None if text.trim() != "none" => Err(format!("expected {} or none", Impact::ALL.map(Impact::name).join(", "))),
        impact => Ok(impact),
    }
}
