//! The Scheduler view and its rerun under another policy.

use crate::support::snapshot_settings;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::keymap::{self, Action, Keymap};
use swarmlab::internals::tui::messages::Messages;
use swarmlab::internals::tui::{Lab, export};

fn policy_lab(locale: Locale) -> Lab {
    let config = Config { words: Messages::for_locale(locale), ..Config::default() };
    let mut lab = Lab::new(Timeline::new(Session::new(&WorldConfig::swarm(0, 1, 5))), config, Vec::new());
    lab.resize(80, 24);
    lab.start_policy_lab();
    lab
}

pub(super) fn press(lab: &mut Lab, keys: &str) {
    for key in keys.split(' ') {
        lab.key(&keymap::key(key).unwrap());
    }
}

pub(super) fn rerun(lab: &mut Lab, line: &str) {
    press(lab, "= ctrl-u");
    lab.paste(line);
    press(lab, "enter");
}

pub(super) fn run(lab: &mut Lab, line: &str, seconds: i64) {
    lab.enter(line);
    lab.pass(Duration::from_secs(seconds));
}

fn screen(lab: &mut Lab) -> String {
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    lab.show(&mut buffer);
    export::text(&buffer)
}

#[test]
#[ignore = "slow"]
fn scores_pending_tasks_the_picker_and_a_rerun_fit_80x24() {
    for locale in Locale::all() {
        let mut lab = policy_lab(locale);
        let mut screens = screen(&mut lab);
        run(&mut lab, "docker service create -d --name big --reserve-cpu 4 nginx", 5);
        press(&mut lab, "down up");
        screens += &screen(&mut lab);
        rerun(&mut lab, "policy mine = node.cpus");
        screens += &screen(&mut lab);
        press(&mut lab, "esc = enter");
        run(&mut lab, "kill w1", 35);
        screens += &screen(&mut lab);
        snapshot_settings().bind(|| insta::assert_snapshot!(format!("scheduler_view_{}", locale.code()), screens));
        for (width, height) in [(40, 12), (60, 18), (200, 60)] {
            for key in ["i", "esc", "=", "esc"] {
                press(&mut lab, key);
                lab.show(&mut Buffer::empty(Rect::new(0, 0, width, height)));
            }
        }
    }
}

#[test]
fn a_rerun_with_the_same_policy_has_the_same_metrics() {
    let mut lab = policy_lab(Locale::ENGLISH);
    rerun(&mut lab, "policy swarm");
    run(&mut lab, "kill w1; load http://m1:8080/ rate=2/s for=10s", 35);
    let screen = screen(&mut lab);
    let rows = screen.lines().skip_while(|line| !line.contains("Metrics")).skip(1);
    let rows: Vec<_> = rows.take_while(|line| line.starts_with('│')).collect();
    assert!(rows.len() >= 8, "{screen}");
    for row in rows {
        let cells: Vec<_> = row.split_whitespace().rev().collect();
        assert_eq!(cells[1], cells[2], "{screen}");
    }
}

#[test]
#[ignore = "slow"]
fn faults_seeks_and_undo_apply_to_both_runs() {
    let mut lab = policy_lab(Locale::ENGLISH);
    rerun(&mut lab, "policy binpack");
    // Binpack has filled m1, so in the rerun this command never ends.
    run(&mut lab, "policy spread; docker service create -q --reserve-cpu 1 --constraint node.role==manager nginx", 15);
    run(&mut lab, "kill w1", 20);
    assert!(screen(&mut lab).contains("A swarm, then spread") && screen(&mut lab).contains("B binpack"));
    for (keys, down) in [("5", 2), ("{ {", 0), ("end", 2), ("u", 0)] {
        press(&mut lab, keys);
        let screen = screen(&mut lab);
        assert_eq!(screen.matches("✗ Down").count(), down, "{keys}\n{screen}");
    }
}

#[test]
fn a_configuration_that_already_uses_the_key_keeps_it() {
    let keys = Keymap::with(&[("pause".to_owned(), vec!["5".to_owned()])].into()).unwrap();
    assert_eq!(keys.action(&keymap::key("5").unwrap()), Some(Action::Pause));
}

#[test]
fn a_generic_resource_has_a_bar_on_the_nodes_that_offer_it() {
    let mut config = WorldConfig::swarm(0, 1, 2);
    config.hosts[1].generic = swarmlab::internals::swarm::object::Generic::parse(["gpu=4"]).unwrap();
    let mut lab = Lab::new(Timeline::new(Session::new(&config)), Config::default(), Vec::new());
    lab.resize(80, 24);
    run(&mut lab, "docker service create -d --name train --generic-resource gpu=3 nginx", 5);
    lab.act(Action::View(4));
    let screen = screen(&mut lab);
    let row = |start: &str| screen.lines().find(|line| line.contains(start)).unwrap_or_else(|| panic!("{screen}"));
    assert!(row("│ NODE").contains("GPU") && row("│ w1").contains(" 75%"), "{screen}");
    assert_eq!([row("│ w1"), row("│ w2")].map(|row| row.matches('%').count()), [3, 2], "{screen}");
}

#[test]
fn the_queue_is_listed_in_order_and_beside_that_of_a_rerun() {
    let mut lab = policy_lab(Locale::ENGLISH);
    for name in ["job-10", "job-5"] {
        run(&mut lab, &format!("docker service create -d --name {name} --reserve-cpu 4 nginx"), 10);
    }
    let mut screens = screen(&mut lab);
    assert!(screens.find("│ job-5.1 ").unwrap() < screens.find("│ job-10.1 ").unwrap(), "{screens}");
    rerun(&mut lab, "queue first-come");
    screens += &screen(&mut lab);
    snapshot_settings().bind(|| insta::assert_snapshot!("scheduler_queue", screens));
}

/// The row that starts with this text, after any border and mark.
#[track_caller]
fn row<'s>(screen: &'s str, start: &str) -> &'s str {
    let starts = |line: &&str| line.trim_start_matches(['│', '▶', ' ']).starts_with(start);
    screen.lines().find(starts).unwrap_or_else(|| panic!("no row {start}\n{screen}"))
}

fn small_lab(shuffles_ties: bool) -> Lab {
    let mut config = WorldConfig::swarm(0, 1, 2);
    config.settings.shuffle_ties = shuffles_ties;
    let mut lab = Lab::new(Timeline::new(Session::new(&config)), Config::default(), Vec::new());
    lab.resize(80, 24);
    lab.act(Action::View(4));
    lab
}

#[test]
fn a_tie_is_reported_only_if_there_was_one() {
    for (shuffles_ties, policy, expected) in [
        (false, "swarm", Some("3 nodes, broken by name")),
        (true, "swarm", Some("3 nodes, broken at random")),
        (false, "mine = [node.name == 'm1' ? 0 : 1, -node.tasks]", Some("2 nodes, broken by name")),
        (true, "mine = node.name == 'w2' ? 1 : 0", None),
        (false, "random", None),
    ] {
        let mut lab = small_lab(shuffles_ties);
        run(&mut lab, &format!("policy {policy}"), 1);
        run(&mut lab, "docker service create -d --name web nginx", 5);
        press(&mut lab, "down");
        let screen = screen(&mut lab);
        assert_eq!(screen.contains("Tie of"), expected.is_some(), "{screen}");
        assert!(screen.contains(expected.unwrap_or_default()), "{screen}");
    }
}

#[test]
fn the_parts_of_a_score_are_named_after_its_expressions() {
    let mut lab = small_lab(false);
    run(&mut lab, "policy mine = [(node.cpu + 1) / 2, -min(node.tasks, 3)]", 1);
    run(&mut lab, "docker service create -d --name web nginx", 5);
    let screen = screen(&mut lab);
    assert!(screen.contains("highest (node.cpu + 1) / 2 / highest -min(node.tasks, 3)"), "{screen}");
    assert!(row(&screen, "w1").contains("2000.5/0"), "{screen}");
}

#[test]
fn used_memory_is_shown_beside_reserved_memory() {
    let mut lab = small_lab(false);
    run(&mut lab, "image hog memory=2g", 1);
    run(&mut lab, "docker service create -d --name hog --reserve-memory 1g --constraint node.hostname==w1 hog", 10);
    let screen = screen(&mut lab);
    let percentages = |node| Vec::from_iter(row(&screen, node).split(' ').filter(|cell| cell.ends_with('%')));
    assert_eq!([percentages("w1"), percentages("w2")], [["0%", "12%", "25%"], ["0%"; 3]], "{screen}");
}

#[test]
fn a_waiting_job_has_its_size_and_sort_key_and_a_running_one_its_scores() {
    let mut lab = small_lab(false);
    run(&mut lab, "queue shortest-first", 1);
    for (name, seconds) in [("first", 500), ("long", 90), ("short", 40)] {
        let flags = "--mode replicated-job --reserve-cpu 2.5 --reserve-memory 1g --constraint node.role==manager";
        run(&mut lab, &format!("docker service create -d --name {name} {flags} alpine sleep {seconds}"), 3);
    }
    press(&mut lab, "+ down");
    let screen = screen(&mut lab);
    assert!(
        row(&screen, "short.0").contains("2.5 CPU, 1 GiB  40 ") && row(&screen, "long.0").contains(" 90 "),
        "{screen}"
    );
    assert!(screen.find("short.0 ") < screen.find("long.0 ") && screen.contains("first.0: swarm at"), "{screen}");
}

#[test]
fn each_side_has_its_own_verdict() {
    let mut lab = small_lab(false);
    run(&mut lab, "docker service create -d --name web --replicas 3 --reserve-cpu 1 nginx", 5);
    rerun(&mut lab, "policy binpack");
    // Only packing leaves a node empty.
    run(&mut lab, "docker service create -d --name big --reserve-cpu 4 nginx", 10);
    let screen = screen(&mut lab);
    let (a, b) = screen.lines().nth(1).unwrap().split_once(" B ").unwrap();
    assert!(a.starts_with(" A ") && a.contains("partly") && b == "Services: running", "{screen}");
}
