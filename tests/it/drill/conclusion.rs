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
    assert_eq!(result.stdout.starts_with("Failed with "), result.status == Some(1), "{}", result.stdout);
    (result.status, conclusion(&result.stdout))
}

#[test]
#[ignore = "slow"]
fn lost_data_is_named_whether_or_not_it_fails_the_drill() {
    let sandbox = Sandbox::empty("conclusion-data");
    sandbox.copy_in(&root().join("tests/cases/last-screen"), ".");
    let ignore = "x-swarmlab: { ignore_all: { volume-left-behind: Known } }\n";
    sandbox.write("ignored.yml", &(sandbox.read("lost-data.yml") + ignore));
    for (arguments, expected) in [
        ("lost-data.yml", 1),
        ("lost-data.yml --max-outage 10m", 1),
        ("lost-data.yml --fail-on none", 0),
        ("ignored.yml", 0),
    ] {
        let (status, text) = drill(&sandbox, &format!("{arguments} --only node-loss,drain"));
        assert!(
            status == Some(expected) && !text.contains("Passed") && compiled("db .*data").is_match(&text),
            "{text}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_lasting_outage_is_named_even_if_its_finding_is_ignored() {
    let sandbox = Sandbox::empty("conclusion-outage");
    let web = "web: { image: nginx, ports: ['80:80'], deploy: { restart_policy: { condition: none } } }";
    sandbox.write("a.yml", &format!("services: {{ {web} }}\nx-swarmlab: {{ ignore_all: {{ not-restarted: Known }} }}"));
    let (status, text) = drill(&sandbox, "a.yml --only engine-restart");
    assert!(status == Some(0) && !text.contains("Passed") && compiled("web .*outage").is_match(&text), "{text}");
}

#[test]
fn without_a_finding_the_pass_still_admits_a_risk() {
    let sandbox = Sandbox::empty("conclusion-remarks");
    let db = "db: { image: 'mongo:7', volumes: ['rows:/data/db'] }";
    let proxy = "proxy: { image: 'haproxy:3', ports: ['80:80'], deploy: { mode: global } }";
    sandbox.write("a.yml", &format!("services: {{ {db}, {proxy} }}\nvolumes: {{ rows: {{}} }}"));
    let (status, text) = drill(&sandbox, "a.yml --only quorum");
    assert!(status == Some(0) && compiled("db .*data").is_match(&text) && !text.contains("untested"), "{text}");
}
