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
#[ignore = "slow"]
fn generated_scripts_match_bash() {
    let fresh = Prompt::new(0);
    for seed in 0..cases(60) {
        let (script, mut prompt) = (generate::script(seed.into()), fresh.clone());
        assert_eq!(prompt.run(&script), bash(&script), "seed {seed}:\n{script}\n{}", prompt.stderr);
    }
}

#[test]
#[ignore = "slow"]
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

#[test]
fn dev_tcp_matches_bash_on_an_open_and_a_closed_port() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    // The port of a client is taken, but nothing listens on it.
    let client = std::net::TcpStream::connect(address).unwrap();
    let mut prompt = Prompt::new(0);
    assert_eq!(prompt.run(&format!("docker run -d -p {}:80 nginx; sleep 5", address.port())).1, 0);
    for port in [address.port(), client.local_addr().unwrap().port()] {
        for probe in ["echo >", "echo -n >", ": <", "<", "exec 3<>", "cat < /dev/null >", "{ true; } >"] {
            // Versions of bash differ in whether they name the line.
            let script = format!("bash -c '{probe}/dev/tcp/127.0.0.1/{port}; echo $?' 2>&1 | sed 's/line 1: //'");
            assert_eq!(prompt.run(&script), bash(&script), "{script}");
        }
    }
}
