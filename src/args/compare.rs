//! The command line of `compare`.

use crate::scenario::compare::Axis;
use crate::scenario::sweep::{Seeds, Shard};
use crate::swarm::scheduler::Policy;
use std::num::NonZeroU16;
use std::path::PathBuf;

/// Arguments of `compare`.
#[derive(Debug, clap::Args)]
#[command(after_help = policy_help())]
pub struct CompareArgs {
    /// Scenario file, the name of a built-in scenario, or a recording.
    pub file: PathBuf,
    /// A policy to compare; give at least two, or use --vary. The first is the baseline. The default is the two sides of a recording or of a question of the Policy lab.
    #[arg(long = "policy", value_name = "POLICY")]
    pub policies: Vec<String>,
    /// Run with each value of a key or a [vars] entry; repeat it for a grid. The first key is the horizontal axis.
    #[arg(long, value_name = "KEY=A,B,C")]
    pub vary: Vec<Axis>,
    /// Chart only this metric or measure, such as latency_p99_ms; can be repeated. JSON and CSV have all of them.
    #[arg(long = "metric", value_name = "KEY")]
    pub metrics: Vec<String>,
    /// Inclusive range of seeds.
    #[arg(long, value_name = "A..B", value_parser = Seeds::parse, default_value = "1..30")]
    pub seeds: Seeds,
    #[command(flatten)]
    pub overrides: super::OverrideArgs,
    /// Number of parallel simulations; does not affect the results [default: number of CPU cores].
    #[arg(long, value_name = "N", value_parser = super::parse_jobs)]
    pub jobs: Option<NonZeroU16>,
    /// Split the seeds into N shards and run only shard I; `swarmlab merge` combines their JSON files.
    #[arg(long, value_name = "I/N", value_parser = Shard::parse)]
    pub shard: Option<Shard>,
    /// Write the estimates and every run's metrics as JSON (`-` prints it instead of the charts).
    #[arg(long, value_name = "F|-")]
    pub json: Option<PathBuf>,
    /// Write one CSV row per run (`-` prints it instead of the charts).
    #[arg(long, value_name = "F|-")]
    pub csv: Option<PathBuf>,
    #[command(flatten)]
    pub tables: super::TableArgs,
    /// Write a self-contained HTML report.
    #[arg(long, value_name = "F.html")]
    pub report: Option<PathBuf>,
    /// Fail on a warning or a missing measure even in a recording, or with `strict = false`.
    #[arg(long)]
    pub strict: bool,
    /// Do not print the progress bar or the charts.
    #[arg(long, short)]
    pub quiet: bool,
}

fn policy_help() -> String {
    format!(
        "POLICY is a file with a CEL score, `scenario` for the scenario's own policy, or one of:\n  {}\n\
         Add a queue order with `+`: first-come, shortest-first, priority or queue=FILE.\n\
         Add `+blocking` to an order so that no task passes its first one.\n\
         Add a rebalancer with `+`, as in swarm+on-join or binpack+every=30s+budget=2.\n\
         POLICY can also be lab commands, as in 'policy emptiest = -node.tasks; queue priority'.\n\
         See `swarmlab docs compare`.\n\n\
         Examples:\n  swarmlab compare spread-or-pack\n  swarmlab compare workload-packing --policy swarm --policy binpack\n  \
         swarmlab compare load-packing --policy spread --policy binpack --vary rate=4,8,12",
        Policy::built_in_names().join(", ")
    )
}
