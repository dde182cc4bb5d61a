//! The closing lines of a drill say what was found, and "Passed" only if that is no surprise.

use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root};

const QUICK: &str = "--managers 1 --workers 2 --seeds 1..1";

/// The last paragraph of a report, on one line and without its next step.
pub(super) fn conclusion(text: &str) -> String {
    let (_, paragraph) = text.rsplit_once("\n\n").unwrap();
    let (sentences, _) = paragraph.split_once("Next: ").unwrap();
    Vec::from_iter(sentences.split_whitespace()).join(" ")
}

fn drill(sandbox: &Sandbox, arguments: &str) -> (Option<i32>, String) {
    let result = sandbox.run(&format!("drill {arguments} {QUICK}"), "");
    assert_eq!(result.stdout.starts_with("Passed with "), result.status == Some(0), "{}", result.stdout);
    (result.status, conclusion(&result.stdout))
}

#[test]
#[ignore = "slow"]
fn lost_data_is_named_with_the_flag_that_then_fails_the_drill() {
    let sandbox = Sandbox::empty("conclusion-data");
    sandbox.copy_in(&root().join("tests/cases/last-screen"), ".");
    let arguments = "lost-data.yml --only node-loss,drain";
    let (status, text) = drill(&sandbox, arguments);
    assert!(status == Some(0) && !text.contains("Passed") && compiled("db .*data").is_match(&text), "{text}");

    let flag = compiled("--fail-on [a-z,]+").find(&text).unwrap().as_str().to_owned();
    let (status, text) = drill(&sandbox, &format!("{arguments} {flag}"));
    assert!(status == Some(1) && text.starts_with("Failed") && compiled("db .*data").is_match(&text), "{text}");

    let (status, text) = drill(&sandbox, &format!("{arguments} --max-outage 10m"));
    assert!(status == Some(0) && compiled("^Passed --max-outage .*db .*data").is_match(&text), "{text}");

    let ignore = "x-swarmlab: { ignore_all: { volume-left-behind: Known } }\n";
    sandbox.write("ignored.yml", &(sandbox.read("lost-data.yml") + ignore));
    let (status, text) = drill(&sandbox, "ignored.yml --only node-loss,drain");
    assert!(status == Some(0) && !text.contains("Passed") && compiled("db .*data").is_match(&text), "{text}");
}

#[test]
#[ignore = "slow"]
fn the_suggested_flag_fails_the_drill_whatever_the_worst_finding_is() {
    let sandbox = Sandbox::empty("conclusion-flags");
    for (deploy, only, gate) in [
        ("", "update", ""),
        ("restart_policy: { condition: none }", "engine-restart", ""),
        ("restart_policy: { condition: none }", "engine-restart", "--fail-on data"),
    ] {
        let stack = format!("services: {{ web: {{ image: nginx, ports: ['80:80'], deploy: {{ {deploy} }} }} }}");
        sandbox.write("a.yml", &stack);
        let (status, text) = drill(&sandbox, &format!("a.yml --only {only} {gate}"));
        assert!(status == Some(0) && text.contains("web"), "{text}");
        assert_eq!(text.contains("Passed"), !gate.is_empty(), "{text}");
        let flag = compiled("--fail-on [a-z,]+").find_iter(&text).last().unwrap().as_str().to_owned();
        assert!(flag.starts_with(gate), "{text}");
        assert_eq!(drill(&sandbox, &format!("a.yml --only {only} {flag}")).0, Some(1), "{text}");
    }
}

#[test]
fn without_a_finding_the_pass_still_admits_a_risk_and_what_went_untested() {
    let sandbox = Sandbox::empty("conclusion-remarks");
    let db = "db: { image: 'mongo:7', volumes: ['rows:/data/db'] }";
    let proxy = "proxy: { image: 'haproxy:3', ports: ['80:80'], deploy: { mode: global } }";
    sandbox.write("a.yml", &format!("services: {{ {db}, {proxy} }}\nvolumes: {{ rows: {{}} }}"));
    let (status, text) = drill(&sandbox, "a.yml --only quorum");
    assert!(status == Some(0) && compiled("db .*data.* untested").is_match(&text), "{text}");
}
