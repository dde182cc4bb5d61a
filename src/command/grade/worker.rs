//! Grades each recording in a child process, so that one that hangs, crashes or exhausts memory affects no other.
#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "the time limit is in real time")]

use crate::args::GradeArgs;
use crate::command::{lesson, read_text};
use crate::engine::limits::MAX_GRADED_WORK;
use crate::engine::work;
use crate::lesson::grade::{Attempt, Grader, Outcome};
use crate::session::MAX_RECORDING_BYTES;
use std::io::Write;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Once;
use std::time::{Duration, Instant};

/// Maximum resident memory of a worker. Only Linux reports it.
const MAX_MEMORY_MIB: u64 = 1024;
/// A larger file is parsed only by a worker, whose memory is limited.
const MAX_UNSUPERVISED_BYTES: usize = 4 << 20;
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// Without `--timeout`, this ends a replay that hangs. An unoptimised build reaches the work limit sooner.
const BACKSTOP: Duration = Duration::from_secs(60 * 60);
/// A longer gap between two polls means that the grader was suspended. The rest does not count towards the backstop.
const MAX_POLL_GAP: Duration = Duration::from_secs(1);

/// Grades one file within the limits on work or time, and on memory. `name` is its name without the extension.
pub fn grade(args: &GradeArgs, file: &Path, name: &str) -> Attempt {
    let text = match read_text(file, MAX_RECORDING_BYTES as u64) {
        Ok(text) => text,
        Err(reason) => return Attempt::unknown(name, reason),
    };
    let child = spawn(args, name).map_err(|error| format!("cannot start the replay: {error}"));
    let graded = child.and_then(|child| supervise(child, &text, args.timeout.map(Duration::from_secs)));
    let mut attempt = graded.unwrap_or_else(|reason| Attempt::unknown(name, reason));
    if matches!(attempt.grade.outcome, Outcome::Unknown(_)) && text.len() <= MAX_UNSUPERVISED_BYTES {
        attempt.find_owner(&text);
    }
    attempt
}

fn spawn(args: &GradeArgs, name: &str) -> std::io::Result<Child> {
    let mut command = Command::new(std::env::current_exe()?);
    command.args(["grade", "--worker", "--lang", super::locale(args).code()]);
    command.arg(format!("--pass-mark={}", args.pass_mark)).args(args.personal.then_some("--personal"));
    command.args(args.timeout.map(|seconds| format!("--timeout={seconds}")));
    if let Some(course) = &args.course {
        command.arg("--course").arg(Path::new(".").join(course));
    }
    command.args(["--", name]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()
}

fn supervise(mut child: Child, recording: &str, timeout: Option<Duration>) -> Result<Attempt, String> {
    let (mut stdin, stdout) = child.stdin.take().zip(child.stdout.take()).expect("both are piped");
    let started = Instant::now();
    std::thread::scope(|scope| {
        let exchange = scope.spawn(move || {
            stdin.write_all(recording.as_bytes()).ok()?;
            drop(stdin);
            serde_json::from_str(&std::io::read_to_string(stdout).ok()?).ok()
        });
        let mut running_time = Duration::ZERO;
        let reason = loop {
            if exchange.is_finished() {
                break "the replay crashed or ran out of memory".to_owned();
            } else if let Some(timeout) = timeout
                && started.elapsed() > timeout
            {
                break format!("the replay exceeds the time limit of {} s (see --timeout)", timeout.as_secs());
            } else if timeout.is_none() && running_time > BACKSTOP {
                break format!("the replay has not ended after {} minutes (see --timeout)", BACKSTOP.as_secs() / 60);
            } else if resident_mib(&child) > Some(MAX_MEMORY_MIB) {
                break format!("the replay exceeds the memory limit of {MAX_MEMORY_MIB} MiB");
            }
            let polled = Instant::now();
            std::thread::sleep(POLL_INTERVAL);
            running_time += polled.elapsed().min(MAX_POLL_GAP);
        };
        // Both calls fail only if the worker has already exited.
        let _ = (child.kill(), child.wait());
        exchange.join().ok().flatten().ok_or(reason)
    })
}

fn resident_mib(child: &Child) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{}/status", child.id())).ok()?;
    let kib: u64 = status.split_once("VmRSS:")?.1.split_whitespace().next()?.parse().ok()?;
    Some(kib / 1024)
}

/// The worker's side: reads a recording from stdin and prints its attempt as JSON.
pub fn serve(args: &GradeArgs) -> u8 {
    let Ok(text) = std::io::read_to_string(std::io::stdin()) else { return 2 };
    let name = args.recordings[0].to_string_lossy().into_owned();
    if args.timeout.is_none() {
        let name = name.clone();
        std::thread::spawn(move || stop_at_work_limit(&name));
    }
    let find = |lesson: &str| super::course_files(args, lesson);
    let (course, sources) = lesson::for_grading(&text, find, args.course.as_deref());
    let mut grader = Grader::new(&course, &sources);
    (grader.personal, grader.pass_mark, grader.locale) = (args.personal, args.pass_mark, super::locale(args));
    let attempt = grader.grade(&name, &text);
    // The other thread only saves time. This comparison decides, whether or not that thread has had its turn.
    if args.timeout.is_none() && work::spent() > MAX_GRADED_WORK {
        report(&over_work_limit(&name));
    } else {
        report(&attempt);
    }
    0
}

/// Ends the process once the replay is past the work limit, even in the middle of a command.
fn stop_at_work_limit(name: &str) {
    while work::highest() <= MAX_GRADED_WORK {
        std::thread::sleep(POLL_INTERVAL);
    }
    report(&over_work_limit(name));
    std::process::exit(0);
}

fn over_work_limit(name: &str) -> Attempt {
    Attempt::unknown(name, "the replay exceeds the work limit; use --timeout to limit its time instead".into())
}

/// Prints the result, unless the other thread has.
fn report(attempt: &Attempt) {
    static REPORTED: Once = Once::new();
    REPORTED.call_once(|| {
        out_styled!("{}", serde_json::to_string(attempt).expect("plain data"));
        let _ = std::io::stdout().flush();
    });
}
