//! What the student is told about a repair that is incomplete, and what it costs.

use super::{Outcome, Sources, Student, only, result};
use crate::support::sandbox::Sandbox;

/// The items of a response, each on one line.
fn items(response: &str) -> Vec<String> {
    response.split("\n- ").skip(1).map(|item| item.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

#[test]
#[ignore = "slow"]
fn a_check_names_every_offender_and_no_other_service() {
    let mut student = Student::with_cause("scaled-to-zero");
    student.repair();
    let mut offenders = Vec::new();
    for role in ["WORKER", "PROXY"] {
        student.run(&format!("docker service update -d --constraint-rm node.role==worker {role}"));
        offenders.push(student.run(&format!("echo {role}")).trim().to_owned());
        let names = student.run("docker service ls --format {{.Name}}");
        let response = student.say("check");
        let named: Vec<&str> = names.lines().filter(|name| response.contains(&format!("`{name}`"))).collect();
        offenders.sort();
        assert_eq!(named, offenders, "{response}");
    }
}

#[test]
#[ignore = "slow"]
fn a_check_lists_every_complaint_that_is_still_true() {
    let mut student = Student::with_cause("scaled-to-zero");
    student.repair();
    student.run("docker service scale -d WORKER=0 PROXY=0; wait 30s");
    assert_eq!(items(&student.say("check")).len(), 2);
    student.run("for h in $(docker node ls -f role=manager --format {{.Hostname}} | grep -v m1); do stop $h; done");
    assert_eq!(items(&student.say("check")).len(), 3);
}

#[test]
#[ignore = "slow"]
fn old_entries_in_the_node_list_must_be_removed() {
    let mut student = Student::with_cause("managers-left");
    let (_, solution) = student.answer_key();
    solution.iter().filter(|line| !line.starts_with("docker node rm")).for_each(|line| drop(student.say(line)));
    let stale = student.run("docker node ls | awk '/Down|Unknown/ { print $2 }'");
    let reasons = items(&student.say("check"));
    assert!(reasons.len() >= 2 && reasons.len() == stale.lines().count(), "{reasons:?}");
    assert!(stale.lines().all(|host| reasons.concat().contains(host)), "{reasons:?}");
    student.run("docker node rm $(docker node ls | awk '/Down|Unknown/ { print $1 }')");
    student.name_causes();
    assert_eq!(result(&student.submit()), (Outcome::Passed, 100));
}

#[test]
#[ignore = "slow"]
fn refused_submissions_and_needless_changes_cost_points() {
    let mut student = Student::with_cause("label-removed");
    student.name_causes();
    // Two updates more than the solution's are free, and so are checks and commands that change nothing.
    for line in ["submit", "check", "docker service update --nosuch DB", "docker service update --help"] {
        student.say(line);
    }
    student.run("for n in 1 2 3; do docker service update -d --label-add try=$n DB; done");
    student.repair();
    assert_eq!(student.end(), 100 - 5 - 2);
    assert_eq!(result(&student.grade()), (Outcome::Passed, 93));
}

#[test]
#[ignore = "slow"]
fn the_solution_works_as_a_narrow_pane_shows_it() {
    for width in [24, 78] {
        let mut student = Student::with_cause("container-labels");
        let mut presenter = student.presenter.clone();
        presenter.live();
        presenter.resize(width);
        let notes = presenter.note();
        let (_, solution) = notes.split_once("Solution:\n").unwrap();
        student.say(solution.split("\n\n").next().unwrap());
        student.name_causes();
        student.say("submit");
        assert_eq!(result(&student.grade()).0, Outcome::Passed, "{notes}");
    }
}

#[test]
#[ignore = "slow"]
fn hosts_are_listed_as_prose_except_in_commands() {
    let edit = |(path, text): (String, String)| {
        (path, text.replacen("explanation = \"", "explanation = \"%managers% `%managers%` ", 1))
    };
    let sources: Sources = only("scaled-to-zero").into_iter().map(edit).collect();
    let notes = Student::start(sources, 1, Some(super::CHOSEN), 1).presenter.note();
    assert!(notes.contains("m1, m2") && notes.contains(" and m") && notes.contains("m1 m2 m3"), "{notes}");
}

#[test]
#[ignore = "slow"]
fn switching_seeds_reports_no_backup_and_loses_no_attempt() {
    let sandbox = Sandbox::empty("incident-seeds");
    let play = |options: &str, input: &str| sandbox.run(&format!("incident --plain {options}"), input);
    play("--seed 1", "echo first-attempt > mine\n");
    assert!(!play("--seed 2", "echo second\n").stderr.contains(".rec~"));
    let resumed = play("--seed 1", "cat mine\n");
    assert!(resumed.stdout.contains("first-attempt") && !resumed.stderr.contains(".rec~"), "{}", resumed.stderr);
    // Starting again puts an attempt out of reach, so its file is named.
    assert!(play("--seed 1 --anew", "echo third\n").stderr.contains(".rec~"));
}
