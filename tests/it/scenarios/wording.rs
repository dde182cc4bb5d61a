//! An old phrase matches only as another wording of what was printed, and never in a new file.

use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;

const HEAD: &str = "format = 1\nname = 's'\nduration = '3m'\ncluster = { managers = 3, workers = 1 }\n";
const WEB: &str = "docker service create -q --name web -p 80:80 --constraint node.role==worker nginx";
const NO_QUORUM: &str = "kill m2; kill m3";

/// A scenario that injects a fault, and later checks the output of a question.
fn scenario(fault: &str, question: &str, rule: &str) -> String {
    format!(
        "{HEAD}[[step]]\nat = '0s'\nrun = '{WEB}; {fault}'\n[[step]]\nat = '2m'\nrun = '''{question}'''\n\
         [[output]]\nstep = 2\n{rule}\n"
    )
}

/// The exit status, and the number of notes on wording.
fn verdict(sandbox: &Sandbox, arguments: &str) -> (i32, usize) {
    let result = sandbox.run(&format!("run {arguments} --json -"), "");
    let report: Value = result.stdout.parse().unwrap_or_else(|_| panic!("{}", result.stderr));
    let notes = report["notes"].as_array().unwrap().iter().filter(|note| note["kind"] == "earlier_wording");
    (result.status.unwrap(), notes.count())
}

#[test]
#[ignore = "slow"]
fn a_release_that_does_not_serve_is_not_healthy() {
    let sandbox = Sandbox::empty("wording-healthy");
    sandbox.copy_in(&root().join("tests/cases/outages"), ".");
    assert_eq!(verdict(&sandbox, "healthy.toml"), (1, 0));
    sandbox.edit("healthy.toml", "image nginx:1.27 calls=http://db/\n", "");
    assert_eq!(verdict(&sandbox, "healthy.toml"), (0, 0));
}

#[test]
#[ignore = "slow"]
fn a_fact_that_was_not_printed_does_not_match() {
    let sandbox = Sandbox::empty("wording-false");
    for (fault, question, rule) in [
        (NO_QUORUM, "why", "contains = 'Down'"),
        (NO_QUORUM, "{ why; } | grep Down", "status = 0"),
        ("kill m3 daemon", "why quorum", "contains = 'boot m3'"),
        // The absence of a phrase from another wording is no fact.
        ("kill w1", "{ why; } | grep 'not serving' | cat", "equals = ''"),
        ("kill w1", "{ why; } | grep -c 'not serving' | cat", "equals = '0'"),
        ("kill w1", "{ why; } | awk '/not serving/' | wc -l", "equals = '0'"),
        ("kill w1", "{ why; } | head -1 | grep -qv 'not serving' && echo fine", "contains = 'fine'"),
    ] {
        sandbox.write("s.toml", &scenario(fault, question, rule));
        assert_eq!(verdict(&sandbox, "s.toml"), (1, 0), "{question}: {rule}");
    }
}

#[test]
#[ignore = "slow"]
fn a_reworded_fact_matches_with_a_note_unless_the_file_is_new() {
    for (fault, question, rule) in [
        ("kill w1", "why", "matches = '^Down'"),
        (NO_QUORUM, "look", "contains = 'nobody leads'"),
        (NO_QUORUM, "{ look; } | grep -q nobody && echo found", "contains = 'found'"),
    ] {
        let sandbox = Sandbox::empty("wording-old");
        sandbox.write("s.toml", &scenario(fault, question, rule));
        assert_eq!(verdict(&sandbox, "s.toml --strict"), (0, 1), "{question}");
        sandbox.ok("new copy --from s.toml", "");
        assert_eq!(verdict(&sandbox, "copy.toml"), (1, 0), "{question}");
        sandbox.write("s.toml", &scenario(fault, &format!("{question}\n# swarmlab: current wording"), rule));
        assert_eq!(verdict(&sandbox, "s.toml"), (1, 0), "{question}");
    }
}

#[test]
#[ignore = "slow"]
fn the_starter_has_no_fallback() {
    let sandbox = Sandbox::empty("wording-starter");
    sandbox.ok("new s", "");
    let check = "\n[[step]]\nname = 'look'\nat = '1s'\nrun = 'look'\n[[output]]\nstep = 'look'\ncontains = 'belief'\n";
    sandbox.write("s.toml", &(sandbox.read("s.toml") + check));
    assert_eq!(verdict(&sandbox, "s.toml"), (1, 0));
    assert_eq!(verdict(&sandbox, "s.toml --set wording=any"), (0, 1));
    assert_eq!(sandbox.run("run s.toml --set wording=old", "").status, Some(2));
}

#[test]
#[ignore = "slow"]
fn a_new_lesson_has_no_fallback() {
    let sandbox = Sandbox::empty("wording-lesson");
    sandbox.ok("lesson new own", "");
    let file = "lessons/01-own/lesson.toml";
    sandbox.edit(file, "ran(\"docker node ls\")", "printed(\"look\", \"belief\") || ran(\"docker node ls\")");
    sandbox.ok("learn own --record new.rec", "\nlook\n");
    assert_eq!(sandbox.grades("new.rec")[0]["state"], "open");
    sandbox.edit(file, "wording = \"current\"", "");
    sandbox.ok("learn own --anew --record old.rec", "\nlook\n");
    assert_eq!(sandbox.grades("old.rec")[0]["state"], "passed");
}
