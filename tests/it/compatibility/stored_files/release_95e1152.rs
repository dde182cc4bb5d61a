//! Tests for each row of tests/compat/95e1152/README.md. The `web/` row is also in `saved_work` and in
//! web/tests/compatibility.spec.ts.

use super::release_71a8730::{assert_grade, fixtures_of, write_labs_by_id};
use super::{assert_answers, assert_flags, result};
use crate::support::sandbox::Sandbox;
use serde_json::json;

fn fixtures(name: &str) -> Sandbox {
    fixtures_of("95e1152", name)
}

#[test]
#[ignore = "slow"]
fn links_open_and_run_again() {
    let sandbox = fixtures("links");
    assert_answers(&sandbox, "play shell/links.rec --plain", "", "links");
    assert_answers(&sandbox, "shell --managers 3 --workers 2", &sandbox.read("shell/links.txt"), "links");
}

#[test]
#[ignore = "slow"]
fn work_that_was_done_on_bad_disks_is_kept() {
    let sandbox = fixtures("disks");
    assert_answers(&sandbox, "play shell/disks.rec --plain", "", "disks");
    sandbox.ok("play shell/disks.rec --plain --record shell/disks.rec", "echo more > more.txt\n");
    assert_answers(&sandbox, "play shell/disks.rec --plain", "cat more.txt\n", "disks");
}

#[test]
#[cfg(unix)]
fn a_project_continues_with_its_own_folder_only() {
    let sandbox = fixtures("project");
    assert_answers(&sandbox, "play shell/project.rec --plain", "", "project");
    super::release_71a8730::make_project(&sandbox, "2");
    let play = "play shell/project.rec --plain --record shell/project.rec";
    let output = sandbox.ok(&format!("{play} --share project"), "echo = $(cat notes.txt) $(cat both.txt)\n");
    assert!(output.contains("= edited disk-2"), "{output}");
    assert!(!sandbox.read("shell/project.rec").contains("UNREAD-DUMMY"));
    sandbox.write("other/unrelated.txt", "text");
    assert_eq!(sandbox.run(&format!("{play} --share other"), "").status, Some(2));
    sandbox.ok(&format!("{play} --share other --replace-share"), "cat unrelated.txt\n");
}

#[test]
#[ignore = "slow"]
fn attempts_at_a_lesson_about_full_disks_keep_their_grades_and_can_be_finished() {
    let sandbox = fixtures("custom");
    sandbox.copy_in(&sandbox.0.join("custom/lessons"), "lessons");
    for file in ["custom/s5.rec", "custom/s6.rec"] {
        assert_grade(&sandbox, file, "--course lessons");
    }
    sandbox.ok("learn full-disk --student s6 --record custom/s6.rec", "heal all\nwait 90s\n\n");
    assert_eq!(result(&sandbox, "custom/s6.rec --course lessons"), json!(["passed", 20, 1]));
}

#[test]
#[ignore = "slow"]
fn attempts_keep_their_grades_and_trials() {
    let sandbox = fixtures("grades");
    for file in ["class/s1-21.rec", "home/s1-21.rec"] {
        assert_grade(&sandbox, file, "");
    }
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn the_version_with_more_passed_trials_stays_in_the_file_and_is_restored() {
    let sandbox = fixtures("versions");
    sandbox.ok("learn 21", "docker node ls\n");
    assert_grade(&sandbox, "home/s1-21.rec", "");
    std::fs::remove_file(sandbox.0.join("home/s1-21.rec")).unwrap();
    sandbox.ok("learn 21", "docker node ls\n");
    assert_grade(&sandbox, "home/s1-21.rec", "");
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn an_attempt_is_finished_from_its_other_version_and_from_its_file_alone() {
    for (name, options) in [("saved", "--attempt 2"), ("file", "--student s1 --record home/s1-21.rec")] {
        let sandbox = fixtures(name);
        if name == "file" {
            std::fs::remove_dir_all(sandbox.0.join("data")).unwrap();
        }
        sandbox.ok(&format!("learn 21 {options}"), &sandbox.read("resume/lesson21.txt"));
        assert_eq!(result(&sandbox, "home/s1-21.rec"), json!(["passed", 54, 2]));
    }
}

#[test]
#[ignore = "slow"]
fn an_assignment_reports_the_better_file_and_takes_a_new_attempt() {
    let sandbox = fixtures("assignment");
    sandbox.copy_in(&sandbox.0.join("assignment/lessons"), "lessons");
    sandbox.ok("check lessons", "");
    assert_grade(&sandbox, "assignment/s4.rec", "--course lessons");
    let typed = "\nput assignment/solution.yml as stack.yml\ndocker stack deploy -c stack.yml notes\nwait 2m\n";
    sandbox.ok("learn notes --student s5 --record s5.rec", typed);
    assert_eq!(result(&sandbox, "s5.rec --course lessons"), json!(["passed", 10, 1]));
}

#[test]
#[ignore = "slow"]
fn the_labs_of_the_page_keep_their_grades_and_state() {
    let sandbox = fixtures("web");
    write_labs_by_id(&sandbox);
    let tried = sandbox.grades("--personal m1eckydklrc1.rec").remove(0);
    assert_eq!(json!([tried["state"], tried["points"], tried["trials"][0]["passed"]]), json!(["open", 34, 4]));
    assert_eq!(result(&sandbox, "m1eckydklrc2.rec"), json!(["open", 34, 0]));
    let output = sandbox.ok("play j1z3g0f3as1.rec --plain", &sandbox.read("web/questions.txt"));
    assert!(sandbox.read("web/state.txt").lines().all(|line| output.contains(line)), "{output}");
}

#[test]
fn every_released_flag_exists() {
    assert_flags(&fixtures("flags"));
}
