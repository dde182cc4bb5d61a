//! Command table entries for the resource use and the limits of containers.

use super::Arguments::AtLeast;
use super::{Command, MANY_CONTAINERS, aliased, command, other};
use crate::docker::command::stats;
use crate::docker::flags::{Flag, Kind};

const STATS_FLAGS: &[Flag] = &[
    Flag::new("all", Kind::Bool, "Include containers that are not running").short('a'),
    other::TEMPLATE,
    Flag::new("no-stream", Kind::Bool, "Print one sample and exit"),
];

const UPDATE_FLAGS: &[Flag] = &[
    Flag::new("blkio-weight", Kind::Uint16, "Relative block I/O weight").unmodelled(),
    Flag::new("cpu-period", Kind::Int, "Length of the CFS scheduling period, in microseconds").unmodelled(),
    Flag::new("cpu-quota", Kind::Int, "CPU time allowed per CFS period, in microseconds").unmodelled(),
    Flag::new("cpu-rt-period", Kind::Int, "Length of the real-time scheduling period, in microseconds").unmodelled(),
    Flag::new("cpu-rt-runtime", Kind::Int, "CPU time allowed per real-time period, in microseconds").unmodelled(),
    Flag::new("cpu-shares", Kind::Int, "Relative CPU weight").short('c').unmodelled(),
    Flag::new("cpus", Kind::Cpus, "CPU limit, in cores"),
    Flag::new("cpuset-cpus", Kind::Text, "CPUs the container may run on").unmodelled(),
    Flag::new("cpuset-mems", Kind::Text, "NUMA memory nodes the container may use").unmodelled(),
    Flag::new("memory", Kind::Bytes, "Memory limit").short('m').unmodelled(),
    Flag::new("memory-reservation", Kind::Bytes, "Soft memory limit").unmodelled(),
    Flag::new("memory-swap", Kind::Bytes, "Limit on memory plus swap").unmodelled(),
    Flag::new("pids-limit", Kind::Int, "Limit on the number of processes").unmodelled(),
    Flag::new("restart", Kind::Text, "Restart policy").unmodelled(),
];

const fn stats_command(path: &'static str, elsewhere: &'static [&'static str]) -> Command {
    let (usage, summary) = ("[OPTIONS] [CONTAINER...]", "Show the CPU and memory use of containers");
    aliased(command(path, usage, AtLeast(0), &[STATS_FLAGS, other::NO_TRUNC], stats::stats, summary), &[], elsewhere)
}

const fn update_command(path: &'static str, elsewhere: &'static [&'static str]) -> Command {
    let summary = "Change the CPU limit of containers";
    aliased(command(path, MANY_CONTAINERS, AtLeast(1), &[UPDATE_FLAGS], stats::update, summary), &[], elsewhere)
}

pub const CONTAINER_STATS: Command = stats_command("container stats", &["docker stats"]);
pub const STATS: Command = stats_command("stats", &["docker container stats"]);
pub const CONTAINER_UPDATE: Command = update_command("container update", &["docker update"]);
pub const UPDATE: Command = update_command("update", &["docker container update"]);
