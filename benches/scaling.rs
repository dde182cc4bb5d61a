//! Counts the instructions of each scenario in `benches/shapes` at two sizes: `cargo bench --bench scaling -- [--small] [NAME..]`.
//!
//! `SIZE` in a scenario stands for the number of objects. Ten times the size should take about ten times the
//! instructions, beyond those of a run of size 1. A comment `# superlinear:` with a reason exempts a scenario at the full
//! sizes. It needs Valgrind. Set `SWARMLAB_BENCH_BINARY` to measure another build.
//!
//! It also compares the cost of the requests in two variants of each scenario in `benches/requests`.
//!
//! `.ci/scaling` compiles this file without Cargo, so it may use only the standard library.

use std::path::Path;
use std::process::{Command, ExitCode, Stdio};

const SIZES: [u64; 3] = [1, 500, 5_000];
const SMALL_SIZES: [u64; 3] = [1, 30, 300];
const MAX_RATIO: f64 = 13.0;

/// A scenario of `benches/requests`, two values of its `VARIANT`, and how many times as much the second may cost.
const REQUEST_CASES: [(&str, [&str; 2], f64); 2] = [
    ("watched-answer", ["requests.failed == 0", r#"["w1", "w2", "w3"].all(host, answer(host, 80) == "ok")"#], 3.0),
    ("unrelated-services", ["3", "150"], 2.0),
];

/// The instructions of one run, in millions.
fn instructions(name: &str, template: &str, size: u64) -> f64 {
    let binary = std::env::var_os("SWARMLAB_BENCH_BINARY").unwrap_or_else(|| env!("CARGO_BIN_EXE_swarmlab").into());
    let scenario = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}-{size}.toml"));
    let counts = scenario.with_extension("cachegrind");
    std::fs::write(&scenario, template.replace("SIZE", &size.to_string())).expect("the folder can be written");
    let mut command = Command::new("valgrind");
    command.args(["--tool=cachegrind", "--cache-sim=no", &format!("--cachegrind-out-file={}", counts.display())]);
    // These shorten the translation of the binary, which is most of a small run.
    command.args(["--vex-iropt-level=0", "--vex-guest-chase=no"]);
    let output = command.arg(binary).arg("run").arg(&scenario).output().expect("Valgrind starts");
    assert!(output.status.success(), "`swarmlab run {}` failed: {}", scenario.display(), output.status);
    let counts = std::fs::read_to_string(counts).expect("Valgrind writes its counts");
    let summary = counts.lines().find_map(|line| line.strip_prefix("summary: ")?.parse::<f64>().ok());
    summary.expect("they end with a summary") / 1e6
}

/// Prints the cost of a minute of traffic in both variants, and returns their ratio.
fn request_ratio(name: &str, variants: [&str; 2]) -> f64 {
    let path = format!("{}/benches/requests/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    let template = std::fs::read_to_string(path).expect("the scenario can be read");
    let [plain, varied] = variants.map(|variant| {
        let template = template.replace("VARIANT", variant);
        instructions(name, &template, 61) - instructions(name, &template, 1)
    });
    println!("{name:20} {plain:12.0} {varied:12.0} {:6.1}", varied / plain);
    varied / plain
}

fn is_selected(name: &str, filters: &[String]) -> bool {
    filters.is_empty() || filters.iter().any(|filter| name.contains(filter))
}

fn main() -> ExitCode {
    if Command::new("valgrind").arg("--version").stdout(Stdio::null()).status().is_err() {
        eprintln!("skipped: this benchmark needs Valgrind");
        return ExitCode::SUCCESS;
    }
    let is_small = std::env::args().any(|argument| argument == "--small");
    let sizes = if is_small { SMALL_SIZES } else { SIZES };
    let filters: Vec<String> = std::env::args().skip(1).filter(|argument| !argument.starts_with('-')).collect();
    let entries = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/benches/shapes")).expect("the folder exists");
    let mut shapes: Vec<_> = entries.map(|entry| entry.expect("the folder can be read").path()).collect();
    shapes.sort();
    println!("{:20} {:>12} {:>12} {:>6}", "million instructions", sizes[1], sizes[2], "ratio");
    let mut status = ExitCode::SUCCESS;
    for shape in shapes {
        let name = &shape.file_stem().unwrap_or_default().to_string_lossy();
        if !is_selected(name, &filters) {
            continue;
        }
        let template = &std::fs::read_to_string(&shape).expect("the shape can be read");
        let [base, small, large] = std::thread::scope(|scope| {
            let runs = sizes.map(|size| scope.spawn(move || instructions(name, template, size)));
            runs.map(|run| run.join().expect("the run succeeds"))
        });
        let ratio = (large - base) / (small - base);
        println!("{name:20} {:12.0} {:12.0} {ratio:6.1}", small - base, large - base);
        let is_exempt = !is_small && template.contains("# superlinear:");
        if ratio > MAX_RATIO && !is_exempt {
            eprintln!("error: the ratio of {name} is above {MAX_RATIO}");
            status = ExitCode::FAILURE;
        }
    }
    println!("\n{:20} {:>12} {:>12} {:>6}", "a minute of traffic", "plain", "variant", "ratio");
    for (name, variants, limit) in REQUEST_CASES {
        if is_selected(name, &filters) && request_ratio(name, variants) > limit {
            eprintln!("error: the ratio of {name} is above {limit}");
            status = ExitCode::FAILURE;
        }
    }
    status
}
