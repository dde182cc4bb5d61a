//! A command that a report suggests works where the report is read.

use super::examples::sh;
use crate::support::sandbox::Sandbox;
use crate::support::terminal::Pty;

const SCENARIO: &str = r#"format = 1
name = "hints"
duration = "1m"
[cluster]
managers = 1
[[step]]
at = "0s"
run = """
docker service create -d --name web -p 80:80 nginx; wait 10s
open http://w1:81
wait 1s; load http://w1:82 rate=2/s for=2s
wait 1s; why web
"""
"#;

#[test]
fn the_hints_of_a_run_explain_the_same_moment_from_a_real_shell() {
    let sandbox = Sandbox::empty("hints-run");
    sandbox.write("my lab.toml", SCENARIO);
    let report = sh(&sandbox, "swarmlab run 'my lab.toml' --seed 4 --set cluster.workers=1 --report r.html").stdout;
    assert!(!report.contains("`why ") && !sandbox.read("r.html").contains("`why "), "{report}");
    let hints: Vec<&str> = report.split(['`', '\n']).filter(|part| part.trim().starts_with("swarmlab why")).collect();
    assert!(hints.len() >= 2, "{report}");
    for (hint, subject) in hints.into_iter().zip([":81", ":82", "web"]) {
        let answer = sh(&sandbox, hint);
        assert!(answer.stdout.contains(subject), "{hint}\n{}{}", answer.stdout, answer.stderr);
    }
}

#[test]
fn why_says_how_to_open_the_prompt_that_its_advice_is_for() {
    let sandbox = Sandbox::empty("hints-why");
    let terminal = Pty::start_in(&sandbox.0, &sandbox.0, &["why", "kill-node", "--seed", "2", "--at", "40s"]);
    terminal.wait_for_text("swarmlab play kill-node --seed 2 --at 40s");
}

#[test]
fn a_command_that_found_no_leader_is_not_taken_for_a_usage_error() {
    let mut lab = swarmlab::Lab::new(3, 0);
    lab.run("docker service create -d --name web nginx; kill m2; kill m3; wait 1m").unwrap();
    assert!(lab.run("docker service scale web=3").is_err());
    let answer = lab.run("boot m2; boot m3; wait 2m; why last").unwrap();
    assert!(!answer.contains("--help") && answer.contains("docker node ls"), "{answer}");
}
