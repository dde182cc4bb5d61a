//! Counts the instructions of each scenario in `benches/shapes` at two sizes: `cargo bench --bench scaling -- [--small] [NAME..]`.
//!
//! `SIZE` in a scenario stands for the number of objects. Ten times the size should take about ten times the
//! instructions, beyond those of a run of size 1. A comment `# superlinear:` with a reason exempts a scenario at the full
//! sizes, and `# explained` adds the commands that explain its run. The scripts in `benches/sessions` drive the binary
//! themselves, and an exempt one keeps its small sizes. It needs Valgrind. Set `SWARMLAB_BENCH_BINARY` to measure
//! another build.
//!
//! It also compares the cost of the requests in two variants of each scenario in `benches/requests`.
//!
//! `.ci/scaling` compiles this file without Cargo, so it may use only the standard library.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};

const SIZES: [u64; 3] = [1, 500, 5_000];
const SMALL_SIZES: [u64; 3] = [1, 30, 300];
const MAX_RATIO: f64 = 13.0;

const SESSION_SIZES: [u64; 3] = [0, 10, 100];
const SMALL_SESSION_SIZES: [u64; 3] = [0, 3, 30];
/// A drill has an experiment for each route, and each save writes every input.
const MAX_SESSION_RATIO: f64 = 15.0;

/// A scenario of `benches/requests`, two values of its `VARIANT`, and how many times as much the second may cost.
const REQUEST_CASES: [(&str, [&str; 2], f64); 2] = [
    ("watched-answer", ["requests.failed == 0", r#"["w1", "w2", "w3"].all(host, answer(host, 80) == "ok")"#], 3.0),
    ("unrelated-services", ["3", "150"], 2.0),
];

/// A name, a subcommand with its flags, and the status with which it must end.
type Action = (&'static str, &'static [&'static str], i32);

const RUN: Action = ("", &["run"], 0);
const EXPLANATIONS: [Action; 4] = [
    ("/why", &["why"], 0),
    ("/failure", &["run", "--set", r#"expect=[{at="2m",check="services.size() == 0"}]"#], 1),
    ("/report", &["run", "--report", "report.html"], 0),
    ("/redraw", &["shot"], 0),
];

/// An empty folder for one measurement.
fn new_folder(name: &str, size: u64) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{}-{size}", name.replace('/', "-")));
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("the folder can be created");
    folder
}

/// The words that start the binary under Valgrind.
fn counted_binary() -> Vec<OsString> {
    let binary = std::env::var_os("SWARMLAB_BENCH_BINARY").unwrap_or_else(|| env!("CARGO_BIN_EXE_swarmlab").into());
    let binary = std::path::absolute(binary).expect("the path is valid");
    // The last two shorten the translation of the binary, which is most of a small run.
    let flags =
        "--tool=cachegrind --cache-sim=no --cachegrind-out-file=counts --vex-iropt-level=0 --vex-guest-chase=no";
    ["valgrind"].into_iter().chain(flags.split(' ')).map(OsString::from).chain([binary.into()]).collect()
}

/// Runs a command that starts the [`counted_binary`] once, and returns its instructions in millions.
fn count(mut command: Command, folder: &Path, status: i32) -> f64 {
    let output = command.current_dir(folder).env("XDG_DATA_HOME", folder).output().expect("the command starts");
    assert_eq!(output.status.code(), Some(status), "{command:?} in {}", folder.display());
    let counts = std::fs::read_to_string(folder.join("counts")).expect("Valgrind writes its counts");
    let summary = counts.lines().find_map(|line| line.strip_prefix("summary: ")?.parse::<f64>().ok());
    summary.expect("they end with a summary") / 1e6
}

fn instructions(name: &str, template: &str, (_, arguments, status): Action, size: u64) -> f64 {
    let folder = new_folder(name, size);
    std::fs::write(folder.join("shape.toml"), template.replace("SIZE", &size.to_string())).expect("it can be written");
    let words = counted_binary();
    let mut command = Command::new(&words[0]);
    command.args(&words[1..]).args(arguments).arg("shape.toml");
    count(command, &folder, status)
}

/// The script gets `SIZE` as a variable, and the binary as its arguments.
fn session_instructions(name: &str, script: &Path, size: u64) -> f64 {
    let mut command = Command::new("sh");
    command.arg(script).args(counted_binary()).env("SIZE", size.to_string());
    count(command, &new_folder(name, size), 0)
}

/// Prints the cost of the two larger sizes beyond that of the first, and returns their ratio.
fn growth(name: &str, sizes: [u64; 3], instructions: impl Fn(u64) -> f64 + Sync) -> f64 {
    let instructions = &instructions;
    let [base, small, large] = std::thread::scope(|scope| {
        let runs = sizes.map(|size| scope.spawn(move || instructions(size)));
        runs.map(|run| run.join().expect("the run succeeds"))
    });
    let ratio = (large - base) / (small - base);
    println!("{name:24} {:12.0} {:12.0} {ratio:6.1}", small - base, large - base);
    ratio
}

/// The files in a folder of `benches`, each with its name.
fn files(folder: &str) -> Vec<(String, PathBuf)> {
    let entries = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("benches").join(folder));
    let paths = entries.expect("the folder exists").map(|entry| entry.expect("the folder can be read").path());
    let mut files: Vec<_> =
        paths.map(|path| (path.file_stem().unwrap_or_default().display().to_string(), path)).collect();
    files.sort();
    files
}

/// Prints the cost of a minute of traffic in both variants, and returns their ratio.
fn request_ratio(name: &str, variants: [&str; 2]) -> f64 {
    let path = format!("{}/benches/requests/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    let template = std::fs::read_to_string(path).expect("the scenario can be read");
    let [plain, varied] = variants.map(|variant| {
        let template = template.replace("VARIANT", variant);
        instructions(name, &template, RUN, 61) - instructions(name, &template, RUN, 1)
    });
    println!("{name:24} {plain:12.0} {varied:12.0} {:6.1}", varied / plain);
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
    let mut status = ExitCode::SUCCESS;
    let mut check = |name: &str, ratio: f64, limit: f64| {
        if ratio > limit {
            eprintln!("error: the ratio of {name} is above {limit}");
            status = ExitCode::FAILURE;
        }
    };
    println!("{:24} {:>12} {:>12} {:>6}", "million instructions", sizes[1], sizes[2], "ratio");
    for (shape, path) in files("shapes") {
        let template = &std::fs::read_to_string(path).expect("the shape can be read");
        let explanations = if template.contains("# explained") { &EXPLANATIONS[..] } else { &[] };
        let is_exempt = !is_small && template.contains("# superlinear:");
        for &action in [RUN].iter().chain(explanations) {
            let name = &format!("{shape}{}", action.0);
            if is_selected(name, &filters) {
                let ratio = growth(name, sizes, |size| instructions(name, template, action, size));
                check(name, ratio, if is_exempt { f64::INFINITY } else { MAX_RATIO });
            }
        }
    }
    println!("\n{:24} {:>12} {:>12} {:>6}", "sessions", "small", "large", "ratio");
    for (name, script) in files("sessions").into_iter().filter(|(name, _)| is_selected(name, &filters)) {
        let is_exempt = std::fs::read_to_string(&script).expect("the script can be read").contains("# superlinear:");
        let sizes = if is_small || is_exempt { SMALL_SESSION_SIZES } else { SESSION_SIZES };
        let label = format!("{name} ({}, {})", sizes[1], sizes[2]);
        check(&name, growth(&label, sizes, |size| session_instructions(&name, &script, size)), MAX_SESSION_RATIO);
    }
    println!("\n{:24} {:>12} {:>12} {:>6}", "a minute of traffic", "plain", "variant", "ratio");
    for (name, variants, limit) in REQUEST_CASES.into_iter().filter(|(name, ..)| is_selected(name, &filters)) {
        check(name, request_ratio(name, variants), limit);
    }
    status
}
