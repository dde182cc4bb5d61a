//! The cases of docs/internals/testing.md, run through the binary as a user would: `cargo bench --bench cases`.
//!
//! Set `SWARMLAB_BENCH_BINARY` to measure another build.

use divan::counter::ItemsCount;
use std::process::{Command, Stdio};

const SEEDS: u64 = 1_000;

fn main() {
    divan::main();
}

fn swarmlab(arguments: &str) {
    let binary = std::env::var_os("SWARMLAB_BENCH_BINARY").unwrap_or_else(|| env!("CARGO_BIN_EXE_swarmlab").into());
    let mut command = Command::new(binary);
    command.args(arguments.split(' ')).current_dir(env!("CARGO_MANIFEST_DIR")).stdout(Stdio::null());
    let output = command.output().expect("the binary starts");
    assert!(output.status.success(), "{arguments}: {}\n{}", output.status, String::from_utf8_lossy(&output.stderr));
}

#[divan::bench(consts = [100, 1000], args = ["plain", "condition", "overlay", "published"], sample_count = 3, sample_size = 1)]
fn run<const WORKERS: usize>(variant: &str) {
    swarmlab(&format!("run benches/cases/{WORKERS}-{variant}.toml"));
}

/// Throughput is in seeds per second.
#[divan::bench(
    args = ["scenarios/lose-quorum.toml", "benches/cases/quorum-60s.toml"],
    counter = ItemsCount::new(SEEDS),
    sample_count = 3,
    sample_size = 1
)]
fn sweep(file: &str) {
    swarmlab(&format!("sweep {file} --seeds 1..{SEEDS} --jobs 1"));
}

#[divan::bench(args = ["steady", "overload"], sample_count = 3, sample_size = 1)]
fn million_requests(variant: &str) {
    swarmlab(&format!("run benches/cases/load-{variant}.toml"));
}

/// The shell also keeps checkpoints for time travel.
#[divan::bench(sample_count = 1, sample_size = 1)]
fn replicas_100000() {
    swarmlab("shell benches/cases/100000-replicas.sh");
}

/// Jobs with random arrivals on 1,000 nodes. Each argument is their number and the hours over which they arrive.
#[divan::bench(args = ["8000 1", "8000 24", "80000 10"], sample_count = 1, sample_size = 1)]
fn jobs(case: &str) {
    let numbers: Vec<u64> = case.split(' ').map(|number| number.parse().expect("a number")).collect();
    let (count, seconds) = (numbers[0], numbers[1] * 3600);
    let (every, duration) = (seconds * 1000 / count, seconds + 700);
    let settings = format!("--set workload.1.count={count} --set workload.1.every=exponential({every}ms)");
    swarmlab(&format!("run -q benches/cases/jobs.toml {settings} --set duration={duration}s"));
}

/// 2,000 jobs that arrive twice as fast as they can run, and the same jobs when none has to wait.
#[divan::bench(args = ["500ms", "1250ms"], sample_count = 3, sample_size = 1)]
fn backlog(every: &str) {
    swarmlab(&format!("run -q benches/cases/backlog.toml --set workload.1.count=2000 --set workload.1.every={every}"));
}

/// Four runs of the example of docs/reference/experiments.md. It needs the two CSV files in `examples/gpu-fill`.
#[divan::bench(sample_count = 1, sample_size = 1, ignore = !has_trace())]
fn gpu_fill() {
    let scores =
        ["dotprod", "packing", "bestfit"].map(|name| format!("--policy examples/gpu-fill/{name}.cel")).join(" ");
    swarmlab(&format!("compare examples/gpu-fill/fill.toml --seeds 1..1 --jobs 1 --policy random {scores}"));
}

fn has_trace() -> bool {
    std::path::Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/examples/gpu-fill/openb_pod_list_default.csv")).exists()
}

/// Steady heartbeats are skipped, so these take time only for what happens in them.
#[divan::bench(args = ["shell benches/cases/idle-90-days.sh", "run -q benches/cases/idle-1523-nodes.toml"], sample_count = 1, sample_size = 1)]
fn idle(arguments: &str) {
    swarmlab(arguments);
}

#[divan::bench(sample_count = 1, sample_size = 1)]
fn compare_policies() {
    let policies = ["swarm", "binpack", "least-allocated", "power-of-two", "zone-aware"].join(" --policy ");
    swarmlab(&format!("compare benches/policies.toml --seeds 1..100 --jobs 2 --policy {policies}"));
}

#[divan::bench(sample_count = 3, sample_size = 1)]
fn drill_ten_services() {
    swarmlab("drill examples/stacks/shop.yml");
}

/// Stacks with weaknesses, so the time includes the verification of fixes.
#[divan::bench(args = [10, 40], sample_count = 3, sample_size = 1)]
fn drill_with_fixes(services: usize) {
    swarmlab(&format!("drill benches/cases/drill-{services}.yml --jobs 2 --fail-on none"));
}
