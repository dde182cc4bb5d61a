//! Incidents differ in their applications and reports, and can be limited to some topics.

use super::{Catalogue, Outcome, Request, Sources, Student, catalogue, only, result, verify};
use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root, sample};
use std::collections::BTreeMap;

#[test]
#[ignore = "slow"]
fn no_report_occurs_in_more_than_a_fifth_of_a_class() {
    let mut counts = BTreeMap::<String, usize>::new();
    for number in sample(1..=60, 12) {
        let task = Student::of_class(number).say("task");
        *counts.entry(task.split("\n\n").nth(1).expect("a report").to_owned()).or_default() += 1;
    }
    let students: usize = counts.values().sum();
    assert!(counts.iter().all(|(report, count)| report.starts_with("- ") && count * 5 <= students), "{counts:?}");
}

/// The first seed whose incident of level 1 has this cause.
fn seed_of(catalogue: &Catalogue, cause: &str) -> u64 {
    let request = Request::new(1, None).expect("valid");
    (1..2_000).find(|seed| request.causes(catalogue, *seed).expect("generated") == [cause]).expect("it is drawn")
}

#[test]
#[ignore = "slow"]
fn the_causes_of_each_application_and_of_the_recovery_rules_are_sound_and_earn_every_point() {
    let catalogue = catalogue(&Sources::new());
    let causes = [
        ["queue-address", "bound-to-localhost", "consumer-detached", "force-new-cluster-locked", "old-unlock-key"],
        ["router-port", "container-labels", "router-on-worker", "removed-manager", "stale-manager"],
    ];
    for cause in sample(causes.concat(), 10) {
        let seed = seed_of(&catalogue, cause);
        let trial = verify(&catalogue, &Request::new(1, None).expect("valid"), seed).expect("generated");
        assert_eq!(trial.problems, Vec::<String>::new(), "{cause}");
        let mut student = Student::start(Sources::new(), 1, None, seed);
        student.repair();
        student.name_causes();
        assert_eq!(result(&student.submit()), (Outcome::Passed, 100), "{cause}");
    }
}

#[test]
fn applications_are_written_in_both_languages() {
    for id in ["three-tier", "queue", "two-stacks"] {
        let text = std::fs::read_to_string(root().join(format!("incidents/applications/{id}.toml"))).expect("readable");
        let count = |pattern| compiled(pattern).find_iter(&text).count();
        assert_eq!(count(r"(?m)^(en =|\[en\])"), count(r"(?m)^(ru =|\[ru\])"), "{id}");
    }
}

#[test]
#[ignore = "slow"]
fn a_courses_cause_stays_with_the_application_that_it_was_written_for() {
    let (catalogue, request) = (catalogue(&only("memory-limit")), Request::new(2, Some(super::CHOSEN)).expect("valid"));
    let others = ["queue-address", "bound-to-localhost", "router-port", "router-network", "router-on-worker"];
    let drawn: Vec<String> = (1..200).flat_map(|seed| request.causes(&catalogue, seed).expect("generated")).collect();
    assert!(!drawn.iter().any(|cause| others.contains(&cause.as_str())));
}

#[test]
#[ignore = "slow"]
fn every_cause_has_one_of_the_taught_topics_at_every_level() {
    let catalogue = catalogue(&Sources::new());
    let topics: BTreeMap<&str, &str> = catalogue.causes().into_iter().collect();
    for taught in ["placement", "nodes_updates", "images_quorum_volumes"] {
        for (level, seed) in (1..=3).flat_map(|level| (1..=40).map(move |seed| (level, seed))) {
            let request = Request::parse(&format!("incident-{level}_{taught}")).expect("an id");
            let causes = request.causes(&catalogue, seed).expect("generated");
            assert!(
                causes.len() == level && causes.iter().all(|id| taught.contains(topics[id.as_str()])),
                "{causes:?}"
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_limited_incident_resumes_and_is_graded_under_its_topics() {
    let sandbox = Sandbox::empty("incident-only");
    let first =
        sandbox.ok("incident --plain --level 2 --only updates,nodes --student s1 --record s1.rec", "hint\ndiagnose\n");
    assert!(first.contains("--only nodes,updates") && !first.contains("Volumes"), "{first}");
    sandbox.run("incident --plain", "submit\nsubmit\n");
    assert!(sandbox.read("s1.rec").contains("lesson: submit"));
    assert_eq!(sandbox.grades("s1.rec --personal")[0]["lesson"], "incident-2_nodes_updates");
    for options in ["--only nodes,nosuch", "--only nodes,quorum --level 2", "--only nodes --topic quorum"] {
        assert_eq!(sandbox.run(&format!("incident --plain {options}"), "").status, Some(2), "{options}");
    }
}
