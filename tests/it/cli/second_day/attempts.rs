//! Restarted steps keep their files within reach, and the newest whole attempt is handed in.

use super::assert_has;
use crate::support::root;
use crate::support::sandbox::Sandbox;

pub(super) const LEARN: &str = "learn own-scale --student s1 --record s1.rec";

pub(super) fn classroom(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("second-day-{name}"));
    sandbox.copy_in(&root().join("tests/compat/d94f01a/custom/lessons"), "lessons");
    sandbox
}

#[test]
#[ignore = "slow"]
fn a_restart_names_its_files_and_recover_brings_them_back() {
    for restart in ["again", "back", "again\nagain"] {
        let sandbox = classroom("recover");
        sandbox.write("app/.gitignore", "pw");
        sandbox.write("app/pw", "DUMMY_unread");
        let work = "put app as app\necho 'echo one' > run.sh; chmod +x run.sh\nssh w1 'echo two > /tmp/b'\n";
        let show = "echo \"=$(./run.sh)$(ssh w1 cat /tmp/b)\"\n";
        let output = sandbox.ok(LEARN, &format!("\na\n2\n{work}{restart}\n{show}recover\n{show}"));
        let before_recovery = output.split("\n=").next().unwrap();
        for part in ["run.sh", "w1:/tmp/b", "`recover`"] {
            assert_has(before_recovery, part);
        }
        let output = output + &sandbox.ok(LEARN, &format!("{show}docker service scale web=3\n\n"));
        let shown: Vec<&str> = output.lines().filter_map(|line| line.strip_prefix('=')).collect();
        assert_eq!(shown, ["", "onetwo", "onetwo"], "{output}");
        assert_eq!(sandbox.grades("s1.rec")[0]["points"], 12);
        assert!(!sandbox.read("s1.rec").contains("DUMMY"));
    }
}

#[test]
#[ignore = "slow"]
fn undo_takes_back_recover() {
    let script = "\na\n2\necho =old > a\nagain\necho =new > a\nrecover\ncat a\nundo\ncat a\n";
    let output = classroom("undo-recover").ok(LEARN, script);
    assert_eq!(Vec::from_iter(output.lines().filter_map(|line| line.strip_prefix('='))), ["old", "new"]);
}

#[test]
#[ignore = "slow"]
fn export_prefers_new_work_to_an_equal_attempt_of_an_earlier_release() {
    let sandbox = Sandbox::empty("second-day-tie");
    sandbox.copy_in(&root().join("tests/compat/f45fd38/data"), "data");
    sandbox.ok("incident --plain", "echo resumed-here\n");
    sandbox.ok("incident --level 2 --export resumed.rec", "");
    assert_has(&sandbox.read("resumed.rec"), "resumed-here");
}

#[test]
#[ignore = "slow"]
fn a_shortened_replay_is_not_handed_in() {
    let sandbox = classroom("shortened");
    sandbox.ok(LEARN, "\na\n2\ndocker service scale web=3\n\n");
    let original = sandbox.read("s1.rec");
    sandbox.edit("lessons/01-own-scale/lesson.toml", "--replicas 2", "--replicas 4");
    sandbox.ok("learn own-scale --attempt 1", "docker service ls\nsave saved.rec\n");
    sandbox.ok("learn own-scale --export exported.rec", "");
    assert_eq!(sandbox.run("play s1.rec --plain --record s1.rec", "ls\n").status, Some(2));
    for file in ["s1.rec", "saved.rec", "exported.rec"] {
        assert!(sandbox.read(file) == original, "{file}");
    }
}

#[test]
#[ignore = "slow"]
fn recover_keeps_the_newer_text_that_it_replaces() {
    let script = "\na\n2\necho =old > a\nagain\necho =new > a\nrecover\necho =newest > a\nrecover\nrecover\ncat a*\n";
    let output = classroom("recover-backup").ok(LEARN, script);
    assert_eq!(Vec::from_iter(output.lines().filter_map(|line| line.strip_prefix('='))), ["old", "new", "newest"]);
}

#[test]
#[ignore = "slow"]
fn two_restarts_keep_both_drafts() {
    let script = "\na\n2\necho =first > a\nagain\necho =second > a\nagain\nrecover\ncat a a~\n";
    assert_has(&classroom("two-drafts").ok(LEARN, script), "=second\n=first\n");
}

#[test]
fn back_restarts_a_first_step_that_is_done() {
    let script = "\ndocker run -qd --name web -p 8010:80 nginx:1.25\ndocker ps\nback\necho =$(docker ps -q)=\n";
    assert_has(&Sandbox::empty("second-day-back").ok("learn 1 --plain", script), "\n==\n");
}
