//! Differential tests against the bash of this machine. Other systems have other versions of bash and the tools.

use super::{Prompt, generate, snippets};
use crate::support::{cases, sample};
use std::process::Command;

/// Runs a script in an empty temporary directory.
fn bash(script: &str) -> (String, i32) {
    let dir = tempfile::tempdir().unwrap();
    let work = dir.path().join("work");
    std::fs::create_dir(&work).unwrap();
    std::fs::write(dir.path().join("script"), script).unwrap();
    let mut command = Command::new("bash");
    command.arg("../script").current_dir(work).env_clear().env("PATH", "/usr/bin:/bin").env("LC_ALL", "C.UTF-8");
    let output = command.output().expect("bash is installed");
    (String::from_utf8(output.stdout).unwrap(), output.status.code().unwrap())
}

#[test]
fn stored_results_come_from_bash() {
    for (script, stored) in sample(snippets(), 5) {
        assert_eq!(bash(&script), stored, "{script}");
    }
}

#[test]
fn generated_scripts_match_bash() {
    let fresh = Prompt::new(0);
    for seed in 0..cases(60) {
        let (script, mut prompt) = (generate::script(seed.into()), fresh.clone());
        assert_eq!(prompt.run(&script), bash(&script), "seed {seed}:\n{script}\n{}", prompt.stderr);
    }
}

#[test]
fn arrays_match_bash_on_a_host_and_in_a_container() {
    let mut fresh = Prompt::new(0);
    assert_eq!(fresh.run("docker run -d --name box debian sleep 1d").1, 0);
    for line in include_str!("arrays.txt").lines() {
        let script = format!("p() {{ printf '<%s>' $# \"$@\"; echo; }}\n{}", line.replace('⏎', "\n"));
        let expected = bash(&script);
        let in_container = format!("docker exec -w /tmp box bash -c '{}'", script.replace('\'', r"'\''"));
        for command in [script, in_container] {
            let mut prompt = fresh.clone();
            assert_eq!(prompt.run(&command), expected, "{command}\n{}", prompt.stderr);
        }
    }
}
