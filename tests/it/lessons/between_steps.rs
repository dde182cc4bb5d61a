//! What a student does outside the script is reported at once, and the offered way back works.

use crate::support::root;
use crate::support::sandbox::Sandbox;

fn case(file: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases/classroom").join(file)).unwrap()
}

/// Returns the screen and the number of completed steps.
fn attempt(name: &str, lesson: u32, lines: &str) -> (String, usize) {
    let sandbox = Sandbox::empty(&format!("between-{name}"));
    let screen = sandbox.run(&format!("learn {lesson} --student s1 --record s1.rec"), lines).stdout;
    let grade = sandbox.grades("s1.rec").remove(0);
    (screen, grade["steps"].as_array().unwrap().iter().filter(|step| step["done"] == true).count())
}

#[test]
#[ignore = "slow"]
fn a_reboot_before_the_lessons_own_is_reported_at_once_and_can_be_taken_back() {
    for way_back in ["undo", "again"] {
        let lines = case("7-reboot.txt").replace("wait 1m", "echo LATER; wait 1m").replace("undo", way_back);
        let (screen, done) = attempt(way_back, 7, &format!("{lines}wait 1m\ndocker node ls\n"));
        assert!(screen.split_once("LATER").unwrap().0.contains("was shut down"), "{screen}");
        assert!(done == 3 && !screen.contains("attempt failed"), "{screen}");
    }
}

#[test]
#[ignore = "slow"]
fn again_after_a_completed_step_reverts_only_the_detour() {
    let first_step = "\ndocker node update --availability drain w1\nwait 20s\ndocker service ps web\n";
    let (screen, done) =
        attempt("done", 7, &format!("{first_step}kill w2\nboot w2\n\nagain\na\n2\nssh w1 docker ps\n"));
    assert_eq!(done, 2, "{screen}");
}

#[test]
#[ignore = "slow"]
fn two_lookups_with_docker_exec_complete_their_step() {
    let (screen, done) = attempt("exec", 12, &case("12-exec.txt"));
    assert_eq!(done, 4, "{screen}");
    let addresses = screen.lines().filter(|line| line.starts_with("10.") && line.ends_with(" tasks.web"));
    assert_eq!(addresses.count(), 5, "{screen}");
}

#[test]
#[ignore = "slow"]
fn a_step_that_time_alone_has_completed_survives_the_next_command_and_a_second_sitting() {
    let first_step = "\na\n2\ndocker service create --name web --replicas 4 nginx:1.25\ndocker service ps web\n";
    for (index, detour) in ["kill w1", "docker service rm web"].into_iter().enumerate() {
        let sandbox = Sandbox::empty(&format!("between-sittings-{index}"));
        sandbox.run("learn 5 --student g --record g.rec", &format!("{first_step}{detour}\n"));
        assert_eq!(sandbox.grades("g.rec")[0]["points"], 12, "{detour}");
        let screen = sandbox.run("learn 5 --student g", "again\ndocker service ls\n").stdout;
        assert!(screen.contains("4/4"), "{screen}");
    }
}
