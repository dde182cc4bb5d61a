//! What a beginner sees in a lesson, and the check that a step's evidence is visible.

use super::live::Ui;
use super::press;
use super::views::{NORMAL, run, shows, swarm};
use crate::support::{program, scratch_folder};
use serde_json::json;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::lesson::{Guide, LessonPresenter, Phase, draft, parse_lesson};
use swarmlab::internals::tui::Lab;
use swarmlab::internals::tui::config::Config;

/// A built-in lesson at its first step.
fn lesson(name: &str, size: (u16, u16)) -> Ui {
    let mut ui = Ui::open(json!({ "lesson": { "name": name, "random": 0 } }), "en", size);
    ui.enter("next");
    ui
}

#[test]
fn the_first_command_can_be_typed_as_shown_and_its_last_line_is_visible() {
    let mut ui = lesson("orchestration", NORMAL);
    let screen = ui.screen();
    assert!(screen.lines().last().unwrap().contains("Tab"), "{screen}");
    assert!(["seed", "event", "`", ".000s"].iter().all(|text| !screen.contains(text)), "{screen}");
    for row in screen.lines().skip_while(|row| !row.contains("docker run")).take(2) {
        ui.enter(row.rsplit('│').nth(1).unwrap().trim_end());
    }
    ui.watch(10);
    let session = ui.replay();
    let mut containers = session.world().hosts().iter().flat_map(|host| host.engine.containers.values());
    let screen = ui.screen();
    assert!(screen.contains(&containers.next().unwrap().id.text()) && screen.contains("Done."), "{screen}");
}

#[test]
fn a_command_typed_after_esc_reaches_the_prompt() {
    let mut ui = lesson("orchestration", NORMAL);
    for command in ["docker service update", "kill w1", "curl m1", "load m1", "hint", "wait 1s", "nano a"] {
        ui.press("ctrl-u esc");
        assert_eq!(ui.input(json!({ "text": command }))["running"], false);
        assert!(ui.screen().contains(&format!("$ {command}")), "{}", ui.screen());
    }
    ui.press("ctrl-u ?");
    let help = ui.screen();
    assert!(help.find("solution").unwrap() < help.find("switch view").unwrap(), "{help}");
}

#[test]
fn time_runs_on_only_if_waiting_completes_the_step() {
    let head = draft::skeleton("short").replace("keep = [\"swarm\"]", "");
    let step =
        "[[step]]\nid = 'a'\nchallenge = true\nsolution = ['kill w1']\ncheck = 'nodes[\"w1\"].status == \"down\"'";
    let text = format!("{}{step}", head.split("[[step]]").next().unwrap());
    let (timeline, guide) = Guide::open(&parse_lesson("lesson.toml", &text).unwrap().into(), None, None).unwrap();
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.teach(LessonPresenter::new(guide, Default::default(), Locale::ENGLISH, 1));
    lab.enter("next");
    lab.enter("hosts");
    assert_eq!(lab.speed(), 0);
    lab.enter("kill w1");
    lab.advance(std::time::Duration::from_secs(60), &|| true);
    assert_eq!((lab.lesson().unwrap().guide.flow.phase(), lab.speed()), (Phase::Done, 0));
}

#[test]
#[ignore = "slow"]
fn six_hosts_are_boxes_with_their_states_in_words() {
    let boxes =
        |screen: &str| ["═ m1", "═ m2", "═ m3", "─ w1", "─ w2", "─ w3"].iter().all(|title| screen.contains(title));
    for size in [(100, 30), (110, 32), (120, 30), (160, 45)] {
        let mut ui = Ui::open(json!("traffic"), "en", size);
        ui.enter("kill w1");
        ui.watch(5);
        for line in ["", "seq 100"] {
            ui.enter(line);
            // Long output has the whole screen until it is closed.
            ui.press("enter");
            let screen = ui.screen();
            assert!(boxes(&screen) && screen.contains("powered off") && screen.contains(" lost"), "{screen}");
        }
        let screen = lesson("bad-day", size).screen();
        assert!(boxes(&screen) && screen.matches(" 1/1 ").count() == 3, "{screen}");
    }
}

#[test]
fn the_table_of_services_counts_the_rows_that_it_hides() {
    let mut lab = swarm();
    run(&mut lab, "for n in $(seq 12); do docker service create -d --replicas 0 --name s$n nginx; done >/dev/null", 60);
    let shown = shows(&mut lab, NORMAL, &[]).matches(" 0/0 ").count();
    shows(&mut lab, NORMAL, &[&format!("Hidden: {} (Esc, then +)", 12 - shown)]);
    press(&mut lab, "esc +");
    assert_eq!(shows(&mut lab, NORMAL, &[]).matches(" 0/0 ").count(), 12);
}

#[test]
fn a_host_counts_the_volumes_that_it_does_not_name() {
    let mut lab = swarm();
    run(&mut lab, "for n in $(seq 10 29); do docker volume create data$n; done >/dev/null; clear", 5);
    let screen = shows(&mut lab, NORMAL, &[]);
    let named = (10..30).filter(|number| screen.contains(&format!("data{number}"))).count();
    assert!(screen.contains(&format!(" +{}", 20 - named)), "{screen}");
}

#[test]
fn the_dns_pane_counts_the_services_that_it_does_not_resolve() {
    let mut lab = swarm();
    let services = "for n in $(seq 8); do docker service create -d --network net --name s$n nginx; done";
    run(&mut lab, &format!("docker network create -d overlay net; {services}; wait 20s"), 60);
    press(&mut lab, "esc 3 +");
    let listed = shows(&mut lab, (160, 60), &[]).matches("tasks.s").count();
    shows(&mut lab, (160, 60), &[&format!("services: {} ", 8 - listed)]);
}

#[test]
#[ignore = "slow"]
fn the_banner_points_to_why_if_the_cause_does_not_fit() {
    let mut ui = Ui::open(json!("traffic"), "ru", NORMAL);
    ui.enter("docker service update -d --publish-rm 80 --publish-add 8080:81 web");
    ui.watch(60);
    let screen = ui.screen();
    assert!(screen.lines().nth(2).unwrap().contains("`why`"), "{screen}");
}

#[test]
#[ignore = "slow"]
fn an_undo_by_key_is_still_reported_after_the_next_keys() {
    let mut ui = lesson("orchestration", NORMAL);
    ui.enter("docker volume create data");
    ui.watch(5);
    ui.press("esc u i l s");
    assert!(ui.screen().contains("docker volume create data"), "{}", ui.screen());
    assert!(ui.replay().world().hosts().iter().all(|host| !host.engine.volumes.has("data")));
}

#[test]
#[ignore = "slow"]
fn check_fails_unless_the_evidence_is_visible() {
    let folder = scratch_folder("evidence");
    assert!(program(&["lesson", "new", "own"]).current_dir(&folder).output().unwrap().status.success());
    let path = folder.join("lessons/01-own/lesson.toml");
    let skeleton = std::fs::read_to_string(&path).unwrap();
    let long = skeleton.replace("do = [\"docker node ls\"]", "do = [\"docker node ls; seq 1001 1100\"]");
    assert_ne!(long, skeleton);
    // Seven lines do not fit at 80x24. The last two are in the lesson's own text and on no screen.
    let seven = "'1010', '1020', '1030', '1040', '1050', '1060', '1070'";
    for (evidence, status) in [("'1030', '1050'", 0), (seven, 1), ("'Explain the result'", 1), ("'tiger'", 1)] {
        std::fs::write(&path, format!("{long}evidence = [{evidence}]\n")).unwrap();
        let output = program(&["check", "lessons"]).current_dir(&folder).output().unwrap();
        assert_eq!(output.status.code(), Some(status), "{evidence}: {}", String::from_utf8_lossy(&output.stderr));
    }
}

#[test]
fn a_short_screen_reaches_the_end_of_the_help_and_counts_hidden_entries() {
    let mut ui = lesson("orchestration", (40, 12));
    ui.press("?");
    assert!(ui.screen().contains(" more"), "{}", ui.screen());
    ui.press(&["pagedown"; 20].join(" "));
    let end = ui.screen();
    assert!(end.contains("save") && !end.contains(" more"), "{end}");
    ui.press("up");
    assert!(ui.screen().contains("1 more"), "{}", ui.screen());

    let mut lab = swarm();
    lab.act(swarmlab::internals::tui::keymap::Action::Faults);
    shows(&mut lab, (40, 12), &["13 more"]);
}

#[test]
fn a_lost_quorum_is_not_blamed_for_a_broken_release() {
    let mut lab = swarm();
    run(&mut lab, "docker service create -d --name web -p 8080:80 --constraint node.role==worker nginx", 10);
    run(&mut lab, "docker service update -d --image redis:7 web", 30);
    run(&mut lab, "kill m2; kill m3", 40);
    shows(&mut lab, (120, 35), &["not serving", "no quorum", "6379"]);
}
