//! Cases from public bug reports (`tests/cases/field`) and users' own files (`tests/cases/inputs`), with variations.

mod addresses;
mod assumptions;
mod attachments;
mod builds;
mod example_project;
mod exports;
mod files;
mod folders;
mod host_ports;
mod hosts;
mod image_facts;
mod lost_data;
mod mesh;
mod project;
mod releases;
mod secrets;
mod servers;
mod startup;
mod traffic;

use crate::support::{ProcessOutput, root, run_program};
use swarmlab::Lab;

/// Runs a script of `tests/cases/field` with the flags in its first line.
fn field(name: &str) -> ProcessOutput {
    let path = format!("tests/cases/field/{name}.lab");
    let script = std::fs::read_to_string(root().join(&path)).unwrap();
    let flags = script.lines().next().and_then(|line| line.strip_prefix("# flags: ")).unwrap();
    run_program(&["shell", &path].into_iter().chain(flags.split(' ')).collect::<Vec<_>>())
}

/// The text of a file in `tests/cases`.
fn case_text(path: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases").join(path)).unwrap()
}

/// A lab with one manager that has run `script`, whatever the status of its last command.
fn lab_after(script: &str, workers: usize, seed: u64) -> Lab {
    let mut lab = Lab::with_seed(1, workers, seed);
    lab.set_timeout("1h").unwrap();
    lab.run(&format!("{script}\ntrue")).unwrap();
    lab
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "expected {part:?} in:\n{text}");
}

#[track_caller]
fn assert_fails(lab: &mut Lab, line: &str, error: &str) {
    assert_has(&lab.run(line).unwrap_err().message.replacen(line, "", 1), error);
}

#[test]
fn commands_of_tutorials_work() {
    let result = field("tutorial-commands");
    assert_eq!(result.status, Some(0), "{}", result.stderr);
    assert!(!result.stderr.contains("not modelled") && !result.stderr.contains("not simulated"), "{}", result.stderr);
    for part in ["t=60\n", "Machine \"h2\" was stopped.", "became leader"] {
        assert_has(&result.stdout, part);
    }
    assert_has(&(result.stdout + &result.stderr), "-web-1");
}
