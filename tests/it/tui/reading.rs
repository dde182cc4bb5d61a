//! Reading the screen: the pager, small terminals, the Cluster view's traffic and faults, captions and the start menu.

use super::views::{CREATE, NORMAL, SMALL, run, shows, swarm};
use super::{press, render};
use crate::support::scenario;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::ops::ControlFlow;
use swarmlab::internals::engine::Time;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::Timeline;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::{Lab, MenuEntries, MenuItem, Welcome, export, keymap};

const NARROW: (u16, u16) = (59, 30);
const WIDE: (u16, u16) = (140, 40);

/// The numbers that follow `mark` on the screen.
fn counts(text: &str, mark: char) -> Vec<u64> {
    text.split(mark).skip(1).filter_map(|rest| rest.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()).collect()
}

#[test]
fn long_output_opens_at_its_first_line_and_can_be_searched() {
    let mut lab = swarm();
    // More lines than the scrollback keeps.
    lab.enter("seq 1001 1600");
    for size in [SMALL, NARROW, WIDE, NORMAL] {
        assert!(!shows(&mut lab, size, &["$ seq", "│1001 ", "of 601"]).contains("│1600"));
    }
    press(&mut lab, "pagedown down up");
    assert!(!shows(&mut lab, NORMAL, &["│1017 "]).contains("│1016 "));
    press(&mut lab, "/ 7 7 enter");
    shows(&mut lab, NORMAL, &["│1077 "]);
    press(&mut lab, "/ enter");
    shows(&mut lab, NORMAL, &["│1177 "]);
    press(&mut lab, "/ z enter end");
    shows(&mut lab, NORMAL, &["│1600 "]);
    press(&mut lab, "enter");
    shows(&mut lab, NORMAL, &["w1 worker", "│1600 "]);
}

#[test]
fn the_pager_leaves_the_next_command_to_the_prompt() {
    let mut lab = swarm();
    for (line, expected) in [("echo $((6 * 7))x", "42x"), ("/usr/bin/docker -v", "Docker version")] {
        lab.enter("seq 100");
        line.chars().for_each(|letter| press(&mut lab, &letter.to_string().replace(' ', "space")));
        press(&mut lab, "enter");
        lab.pass(swarmlab::internals::engine::Duration::from_secs(1));
        shows(&mut lab, NORMAL, &[expected, "w1 worker"]);
    }
    lab.enter("seq 100");
    press(&mut lab, "up");
    shows(&mut lab, NORMAL, &["$ /usr/bin/docker -v"]);
}

#[test]
fn a_table_keeps_its_header_and_a_progress_display_its_end() {
    let mut lab = swarm();
    run(&mut lab, "docker service create --name web --replicas 6 nginx:1.25", 20);
    shows(&mut lab, NORMAL, &["converged", "w1 worker"]);
    run(&mut lab, "docker service ps web", 1);
    assert_eq!(shows(&mut lab, NORMAL, &["│ID ", "w3 worker"]).matches("seconds ago").count(), 6);
}

#[test]
fn small_terminals_show_the_view_and_the_prompt() {
    let mut lab = swarm();
    for keys in ["", "esc"] {
        press(&mut lab, keys);
        for size in [SMALL, NARROW, (85, 17)] {
            shows(&mut lab, size, &["w3", "$"]);
        }
    }
}

#[test]
fn requests_are_counted_at_the_task_that_served_or_failed_them() {
    let mut lab = swarm();
    run(&mut lab, &CREATE.replace("-d", "-d -p 80:80"), 15);
    run(&mut lab, "open http://w1:80/ --times 12", 2);
    press(&mut lab, "esc");
    for size in [NARROW, NORMAL, WIDE] {
        assert_eq!(counts(&shows(&mut lab, size, &["12 succeeded, 0 failed"]), '✓'), [2; 6]);
    }
    lab.pass(swarmlab::internals::engine::Duration::from_secs(40));
    assert!(!shows(&mut lab, NORMAL, &[]).contains("Requests:"));

    run(&mut lab, "kill w3; load http://w1:80/ rate=20/s for=1s", 6);
    let totals = lab.timeline().present().world().requests().clone();
    let text =
        shows(&mut lab, WIDE, &[&format!("{} succeeded, {} failed", totals.total - totals.failed, totals.failed)]);
    assert!(totals.failed > 0 && counts(&text, '✗') == [totals.failed], "{text}");
    assert_eq!(counts(&text, '✓').iter().sum::<u64>(), totals.total - totals.failed);
    lab.enter("seek 16s");
    shows(&mut lab, NORMAL, &["12 succeeded, 0 failed"]);
}

#[test]
fn partitions_cut_links_and_blocked_ports_are_drawn() {
    let mut lab = swarm();
    press(&mut lab, "esc");
    run(&mut lab, "partition m1 w1 | m2 m3 w2 w3", 1);
    let text = shows(&mut lab, NORMAL, &["A: m1 w1 | B: m2 m3 w2 w3"]);
    assert_eq!((text.matches("╳A").count(), text.matches("╳B").count()), (2, 4));
    shows(&mut lab, SMALL, &["m1 leader ╳A"]);
    run(&mut lab, "heal; cut w1 -> w2; block w3 4789", 1);
    assert!(!shows(&mut lab, NORMAL, &["w1→w2", "w3:4789", "╳→w2", "╳:4789"]).contains("╳A"));
    run(&mut lab, "heal; unblock w3 4789", 1);
    assert!(!shows(&mut lab, NORMAL, &[]).contains('╳'));
}

#[test]
fn crowded_hosts_keep_their_task_names() {
    let mut lab = swarm();
    run(&mut lab, "for s in web api db; do docker service create -d --name shop_$s --replicas 6 nginx:1.25; done", 20);
    press(&mut lab, "esc");
    for size in [NORMAL, NARROW, SMALL] {
        let text = shows(&mut lab, size, &[]);
        let mut tasks = ["web", "api", "db"].iter().flat_map(|name| (1..=6).map(move |slot| format!("{name}.{slot}")));
        assert!(tasks.all(|task| text.contains(&task)), "{text}");
    }
}

#[test]
fn a_removed_manager_is_not_labelled_as_one() {
    let mut lab = swarm();
    run(&mut lab, "kill m3; wait 40s; docker node demote m3; wait 5s; docker node rm m3", 50);
    press(&mut lab, "esc");
    assert_eq!(shows(&mut lab, NORMAL, &["┌─ m3 removed"]).matches("╔").count(), 2);
}

#[test]
#[ignore = "slow"]
fn a_scenario_shows_its_description_steps_and_traffic() {
    let scenario = scenario("lose-quorum.toml");
    let recording = scenario.run(&RunOptions::default()).session.recording();
    let (mut timeline, _) = Timeline::replay(&recording).unwrap();
    timeline.seek(Time::ZERO).unwrap();
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.narrate(&scenario);
    shows(&mut lab, NORMAL, &[&scenario.about[..50]]);
    for step in &scenario.steps {
        lab.enter(&format!("seek {}", step.at));
        shows(&mut lab, NORMAL, &[&format!(": {}\n", step.name.as_ref().unwrap())]);
    }
    let mut served_at = |time: &str| {
        lab.enter(&format!("seek {time}"));
        counts(&shows(&mut lab, NORMAL, &["Quorum lost"]), '✓').iter().sum::<u64>()
    };
    assert_eq!(served_at("70s") + 60, served_at("100s"), "two requests a second succeed without a quorum");
    let failed = lab.timeline().session().world().requests().failed;
    assert_eq!(counts(&shows(&mut lab, NORMAL, &[]), '✗').iter().sum::<u64>(), failed, "on the hosts that are off");
    lab.enter("fork");
    lab.enter("boot m3");
    assert!(!export::text(&render(&mut lab, NORMAL)).contains("Step "));
}

#[test]
fn the_start_menu_is_searched_and_skipped_by_group() {
    let entries = MenuEntries {
        lessons: vec![(1, "First".into()), (9, "Quorum loss".into())],
        scenarios: vec![("a.toml".into(), "A worker fails".into()), ("b.toml".into(), "The quorum is lost".into())],
        ..MenuEntries::default()
    };
    let area = Rect::new(0, 0, NORMAL.0, NORMAL.1);
    let file = |name: &str| Some(MenuItem::File(name.into()));
    for (keys, expected) in [
        ("/ q u o enter", Some(MenuItem::Lesson(9))),
        ("/ q u o down enter", file("b.toml")),
        ("/ l o s t space Q enter", file("b.toml")),
        ("/ z z enter down enter", None),
        ("/ z z esc enter", Some(MenuItem::Sandbox)),
        ("tab enter enter", Some(MenuItem::Lesson(1))),
        ("tab tab enter enter", file("a.toml")),
        ("end enter end enter", file("b.toml")),
        ("tab enter esc down enter enter", file("a.toml")),
        ("end enter / q u o enter", file("b.toml")),
    ] {
        let mut menu = Welcome::new(&Config::default(), entries.clone());
        let chosen = keys.split(' ').try_for_each(|name| {
            menu.draw(&mut Buffer::empty(area));
            menu.press(&keymap::key(name).unwrap(), area)
        });
        let expected = expected.map_or(ControlFlow::Continue(()), |choice| ControlFlow::Break(Some(choice)));
        assert_eq!(chosen, expected, "{keys}");
    }
}
