//! The picture stays where it is, and the console fits what it shows.

use super::live::Ui;
use super::views::{CREATE, NORMAL, run, shows, swarm};
use serde_json::json;

/// The row and the column of each host's box.
fn boxes(screen: &str) -> Vec<(usize, usize)> {
    let title = crate::support::compiled("[╔┌][═─] [mw][0-9] ");
    let mut places = Vec::new();
    for (row, line) in screen.lines().enumerate() {
        places.extend(title.find_iter(line).map(|found| (row, line[..found.start()].chars().count())));
    }
    places
}

#[test]
#[ignore = "slow"]
fn no_host_moves_during_the_three_stories() {
    for name in
        ["demo-node-failure", "demo-quorum-loss", "demo-rollback", "kill-node", "lose-quorum", "update-rollback"]
    {
        for size in [NORMAL, (120, 35)] {
            let mut ui = Ui::open(json!({ "scenario": { "name": name } }), "en", size);
            let first = boxes(&ui.screen());
            assert!(first.len() >= 3, "{}", ui.screen());
            for millis in (0..ui.recording().end.at.nanos() / 1_000_000).step_by(7_000) {
                ui.input(json!({ "picture": { "seek": millis } }));
                ui.press("1");
                let screen = ui.screen();
                assert_eq!(boxes(&screen), first, "{name}:\n{screen}");
            }
        }
    }
}

#[test]
fn no_host_moves_for_a_command_or_a_fault() {
    for size in [NORMAL, (120, 35)] {
        let mut lab = swarm();
        let first = boxes(&shows(&mut lab, size, &["w3 worker"]));
        for line in [CREATE, "docker node ls", "ssh w3 docker swarm leave", "cut w1 -> w2", "kill m1 m2"] {
            run(&mut lab, line, 10);
            let screen = shows(&mut lab, size, &[]);
            assert_eq!(boxes(&screen), first, "{screen}");
        }
        shows(&mut lab, size, &["m1 (off) ", "?/6", "nginx:1.25"]);
    }
}

#[test]
fn two_tables_are_fitted_separately() {
    let mut lab = swarm();
    // The second heading lines up with the first, but its row does not.
    let wide = "x".repeat(70);
    lab.enter(&format!("printf 'ID    NAME  IMAGE\\nabc   web   {wide}\\nID    MODE\\ndef   replicated\\n' > t"));
    lab.enter("cat t");
    shows(&mut lab, NORMAL, &["│ID    MODE", "│def   replicated"]);
}

#[test]
#[ignore = "slow"]
fn help_gets_the_whole_screen_even_in_a_lesson() {
    for source in [json!("sandbox"), json!({ "lesson": { "name": "node-failure", "random": 0 } })] {
        let mut ui = Ui::open(source, "en", (120, 35));
        let first = boxes(&ui.screen());
        ui.enter("docker service update --help");
        ui.watch(1);
        assert!(ui.screen().lines().nth(3).unwrap().contains("Prompt"), "{}", ui.screen());
        // In a lesson, Enter turns the pages first.
        ui.press("end enter");
        assert_eq!(boxes(&ui.screen()), first);
    }
}

#[test]
fn the_scheduler_view_says_why_a_task_failed_and_why_a_node_is_not_eligible() {
    let mut lab = swarm();
    run(&mut lab, "docker service create -d --name web --constraint node.role==worker nginx", 10);
    run(&mut lab, "crash web.1 exit 3", 8);
    super::press(&mut lab, "esc 5");
    for size in [NORMAL, (120, 35)] {
        shows(&mut lab, size, &["web.1 failed (last on w", "exit 3", "node.role"]);
    }
}
