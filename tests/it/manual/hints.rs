//! A suggested command works where it is read, and helps.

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
#[ignore = "slow"]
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
#[ignore = "slow"]
fn why_says_how_to_open_the_prompt_that_its_advice_is_for() {
    let sandbox = Sandbox::empty("hints-why");
    let terminal = Pty::start_in(&sandbox.0, &sandbox.0, &["why", "kill-node", "--seed", "2", "--at", "40s"]);
    terminal.wait_for_text("swarmlab play kill-node --seed 2 --at 40s");
}

#[test]
fn the_advice_during_a_recovery_does_not_undo_it() {
    let mut lab = swarmlab::Lab::new(3, 0);
    let answer = lab.run("kill m2; kill m3; wait 1m; why").unwrap();
    assert!(answer.find("boot m2").unwrap() < answer.find("--force-new-cluster").unwrap(), "{answer}");
    assert!(lab.run("docker swarm init").is_err());
    let answer = lab.run("why last").unwrap();
    assert!(answer.contains("--force-new-cluster") && !answer.contains("docker node promote"), "{answer}");
    lab.run("docker swarm init --force-new-cluster; wait 1m; docker node rm m2 m3").unwrap();
    for question in ["why", "why m2"] {
        let answer = lab.run(question).unwrap();
        assert!(!answer.contains("boot m"), "{answer}");
    }
}

#[test]
fn a_file_that_is_named_without_its_extension_is_suggested() {
    let sandbox = Sandbox::empty("hints-extension");
    sandbox.write("mine.toml", SCENARIO);
    let result = sandbox.run("run mine", "");
    assert_eq!(result.status, Some(2));
    assert!(result.stderr.contains("mine.toml"), "{}", result.stderr);
}
