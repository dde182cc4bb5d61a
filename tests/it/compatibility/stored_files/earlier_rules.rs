//! Finished attempts about recovery, updates and networks keep their grades, with the rules of their own model. See
//! tests/attempts/README.md.

use crate::support::sandbox::Sandbox;
use crate::support::{root, sample};
use std::collections::BTreeMap;
use swarmlab::internals::session::MODEL;

fn attempts(release: &str, name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("attempts-{release}-{name}"));
    sandbox.copy_in(&root().join("tests/attempts").join(release), ".");
    sandbox
}

/// The state, points and maximum points of an attempt.
fn grade(sandbox: &Sandbox, name: &str) -> String {
    let grade = sandbox.grades(&format!("{name}.rec")).remove(0);
    format!("{},{},{}", grade["state"].as_str().unwrap(), grade["points"], grade["of"])
}

fn assert_grades_are_kept(release: &str) {
    let sandbox = attempts(release, "grades");
    let expected = sandbox.read("grades.csv");
    let recordings = std::fs::read_dir(&sandbox.0).unwrap().count() - 1;
    assert_eq!(expected.lines().count(), recordings);
    for line in sample(expected.lines(), 6) {
        let (name, expected) = line.split_once(',').unwrap();
        assert_eq!(grade(&sandbox, name), expected, "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn attempts_of_dde44de_keep_their_grades() {
    assert_grades_are_kept("dde44de");
}

#[test]
#[ignore = "slow"]
fn attempts_of_f45fd38_keep_their_grades() {
    assert_grades_are_kept("f45fd38");
}

#[test]
#[ignore = "slow"]
fn attempts_at_revisions_whose_phrases_were_replaced_keep_their_grades() {
    assert_grades_are_kept("revisions");
}

#[test]
#[ignore = "slow"]
fn an_attempt_at_recovery_passes_only_with_the_rules_of_its_model() {
    let sandbox = attempts("dde44de", "rules");
    assert!(grade(&sandbox, "incident-forced-cluster").starts_with("passed"));
    // An unknown model is replayed by time too, but with the current rules.
    sandbox.edit("incident-forced-cluster.rec", "model = \"1.4\"", &format!("model = \"{MODEL}.1\""));
    assert!(grade(&sandbox, "incident-forced-cluster").starts_with("open"));
}

#[test]
#[ignore = "slow"]
fn an_attempt_keeps_the_results_of_its_scripts_stack_files_and_builds() {
    let sandbox = attempts("f45fd38", "scripts");
    assert!(grade(&sandbox, "lesson-5-scripts").starts_with("passed"));
    sandbox.edit("lesson-5-scripts.rec", "model = \"1.5\"", &format!("model = \"{MODEL}.1\""));
    assert!(!grade(&sandbox, "lesson-5-scripts").starts_with("passed"));
}

#[test]
#[ignore = "slow"]
fn attempts_of_f999f1b_keep_their_grades_only_with_the_rules_of_their_model() {
    assert_grades_need_rules("f999f1b", "1.6");
}

#[test]
#[ignore = "slow"]
fn attempts_of_2db997a_keep_their_grades_only_with_the_rules_of_their_model() {
    assert_grades_need_rules("2db997a", "1.7");
}

#[test]
#[ignore = "slow"]
fn attempts_of_2a8c478_keep_their_grades_only_with_the_rules_of_their_model() {
    assert_grades_need_rules("2a8c478", "1.8");
}

#[test]
#[ignore = "slow"]
fn attempts_of_71a8730_keep_their_grades_only_with_the_rules_of_their_model() {
    assert_grades_need_rules("71a8730", "1.9");
}

#[test]
#[ignore = "slow"]
fn attempts_of_95e1152_keep_their_grades_only_with_the_rules_of_their_model() {
    assert_grades_need_rules("95e1152", "1.10");
}

#[test]
#[ignore = "slow"]
fn attempts_of_34df059_keep_their_grades_only_with_the_rules_of_their_model() {
    assert_grades_need_rules("34df059", "1.11");
}

#[test]
#[ignore = "slow"]
fn attempts_of_2c2dd41_keep_their_grades_only_with_the_rules_of_their_model() {
    assert_grades_need_rules("2c2dd41", "1.12");
}

#[test]
#[ignore = "slow"]
fn a_lab_keeps_what_model_1_11_let_it_make_and_goes_on_with_the_current_rules() {
    let sandbox = attempts("34df059", "labs");
    let labs = [
        ("pull", "docker image inspect redis", "docker pull nginx"),
        (
            "volume",
            "ssh w1 docker volume inspect data",
            "disk w1 full; disk w1 slow=1s; ssh w1 docker volume create new",
        ),
    ];
    for (name, old, new) in labs {
        let typed = format!("{old} > /dev/null; echo old=$?\n{new}; echo new=$?\nsave {name}.rec\n");
        for file in [format!("lab-{name}.rec"), format!("{name}.rec")] {
            let output = sandbox.run(&format!("play {file} --plain"), &typed).stdout;
            assert!(output.contains("old=0") && output.contains("new=1") && !output.contains("new=0"), "{output}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_lab_keeps_what_it_made_on_a_full_disk_and_goes_on_with_the_current_rules() {
    let sandbox = attempts("95e1152", "labs");
    for kind in ["volume", "container"] {
        let typed = format!(
            "ssh w1 docker {kind} inspect data > /dev/null; echo old=$?\nssh w1 docker volume create new; echo new=$?\nsave {kind}.rec\n"
        );
        for file in [format!("lab-{kind}.rec"), format!("{kind}.rec")] {
            let output = sandbox.run(&format!("play {file} --plain"), &typed).stdout;
            assert!(output.contains("old=0") && output.contains("new=1") && !output.contains("new=0"), "{output}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_setup_that_needs_the_earlier_links_keeps_its_grade_through_a_second_sitting() {
    let sandbox = attempts("71a8730", "setup");
    assert_eq!(grade(&sandbox, "slow-setup"), "passed,10,10");
    sandbox.ok("play slow-setup.rec --plain", "save later.rec\n");
    assert!(sandbox.read("later.rec").contains(&format!("model = \"{MODEL}\"")));
    assert_eq!(grade(&sandbox, "later"), "passed,10,10");
}

fn assert_grades_need_rules(release: &str, model: &str) {
    let sandbox = attempts(release, "checks");
    for line in sandbox.read("grades.csv").lines() {
        let (name, expected) = line.split_once(',').unwrap();
        assert_eq!(grade(&sandbox, name), expected, "{name}");
        sandbox.edit(&format!("{name}.rec"), &format!("model = \"{model}\""), &format!("model = \"{MODEL}.1\""));
        // A check for a phrase that `why` no longer prints gives no grade at all.
        let quotes_why = ["why-has-one-answer", "old-answer", "old-answer-unfinished"].contains(&name);
        let state = grade(&sandbox, name);
        assert!(state.starts_with("open") || (quotes_why && state.starts_with("unknown")), "{name}: {state}");
    }
}

#[test]
fn an_attempt_that_ends_in_an_unmatched_answer_of_why_gets_a_remark() {
    let grade = attempts("f999f1b", "remark").grades("old-answer-unfinished.rec").remove(0);
    assert!(grade["remarks"].to_string().contains("`why`"), "{grade}");
}

/// A copy would pass in place of the attempt that its name promises, and leave that rule without a test.
#[test]
fn no_two_stored_attempts_are_identical() {
    let entries = |folder| std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let releases = entries(root().join("tests/attempts")).filter(|path| path.is_dir());
    let mut seen = BTreeMap::new();
    for file in releases.flat_map(entries).filter(|path| path.extension().is_some_and(|extension| extension == "rec")) {
        let original = seen.insert(std::fs::read(&file).unwrap(), file.clone());
        assert_eq!(original, None, "{} is a copy", file.display());
    }
    assert!(!seen.is_empty());
}
