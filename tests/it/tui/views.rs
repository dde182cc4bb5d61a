//! What the views show about quorum, roles, tasks and events.

use super::{press, render};
use crate::support::root;
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::lesson::{Course, Guide, LessonPresenter, LessonText};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::messages::Messages;
use swarmlab::internals::tui::snapshot::ClusterSnapshot;
use swarmlab::internals::tui::theme::{ASCII, Palette, Theme};
use swarmlab::internals::tui::{Lab, MenuEntries, Welcome, export, keymap};

pub(super) const SMALL: (u16, u16) = (40, 12);
pub(super) const NORMAL: (u16, u16) = (80, 24);
const LARGE: (u16, u16) = (120, 40);
pub(super) const CREATE: &str = "docker service create -d --name web --replicas 6 nginx:1.25";

fn open(mut world_config: WorldConfig, config: Config) -> Lab {
    world_config.catalogue = built_in_images();
    let mut lab = Lab::new(Timeline::new(Session::new(&world_config)), config, Vec::new());
    lab.resize(NORMAL.0, NORMAL.1);
    lab
}

pub(super) fn swarm() -> Lab {
    open(WorldConfig::swarm(6, 3, 3), Config::default())
}

pub(super) fn run(lab: &mut Lab, line: &str, seconds: i64) {
    lab.enter(line);
    lab.pass(Duration::from_secs(seconds));
}

#[track_caller]
pub(super) fn shows(lab: &mut Lab, size: (u16, u16), expected: &[&str]) -> String {
    let text = export::text(&render(lab, size));
    for part in expected {
        assert!(text.contains(part), "{part:?} is missing:\n{text}");
    }
    text
}

/// The column and row at which a text first appears.
fn position(buffer: &Buffer, part: &str) -> (u16, u16) {
    let text = export::text(buffer);
    let found =
        (0..).zip(text.lines()).find_map(|(y, line)| Some((line[..line.find(part)?].chars().count() as u16, y)));
    found.unwrap_or_else(|| panic!("{part:?} is missing:\n{text}"))
}

#[test]
#[ignore = "slow"]
fn every_view_shows_the_quorum_of_one_to_seven_managers_in_plain_ascii() {
    for total in 1..=7 {
        let theme = Theme { palette: Palette::Mono, glyphs: &ASCII };
        let mut lab = open(WorldConfig::swarm(1, total, 1), Config { theme, ..Config::default() });
        let needed = total / 2 + 1;
        for reachable in [needed, needed - 1] {
            let last = if reachable == needed { total } else { needed };
            (reachable + 1..=last).for_each(|number| run(&mut lab, &format!("kill m{number}"), 1));
            let lost = !ClusterSnapshot::of(lab.timeline().session()).raft.quorum;
            assert_eq!(lost, reachable < needed);
            for (view, size) in (1..=4).flat_map(|view| [(view, SMALL), (view, NORMAL)]) {
                press(&mut lab, &format!("esc {view}"));
                let buffer = render(&mut lab, size);
                let text = export::text(&buffer);
                let line = text.lines().nth(1).unwrap().replace(" of ", "/");
                let has_count = line.contains(&format!("{reachable}/{total}"));
                assert!(text.is_ascii() && (has_count || total == 1 || line.contains("off)")), "{text}");
                assert_eq!(line.contains("no quorum"), lost, "{text}");
                assert_eq!((0..size.0).any(|x| buffer[(x, 1)].modifier.contains(Modifier::REVERSED)), lost);
                assert!(buffer.content.iter().all(|cell| cell.fg == Color::Reset));
                assert!(size == SMALL || reachable == total || text.contains(&format!("{needed} needed")), "{text}");
                let has_cards = |line: &str| (1..=total).all(|number| line.contains(&format!("m{number}")));
                assert!(view != 2 || text.lines().filter(|line| line.contains(['+', '#'])).any(has_cards), "{text}");
            }
        }
    }
}

#[test]
fn the_state_of_several_tasks_is_plural_in_russian() {
    let mut lab = swarm();
    lab.set_locale(Locale::find("ru").unwrap());
    run(&mut lab, "docker service create -d --name web --replicas 6 nginx", 15);
    run(&mut lab, "kill w1", 1);
    shows(&mut lab, NORMAL, &[" потеряна"]);
    run(&mut lab, "docker service create -d --name api --replicas 12 --constraint node.hostname==w2 nginx", 15);
    run(&mut lab, "kill w2", 1);
    let screen = shows(&mut lab, NORMAL, &[" потеряны"]);
    assert!(!crate::support::compiled(r"\b12 (api )?потеряна").is_match(&screen), "{screen}");
}

#[test]
fn quorum_loss_is_explained_and_disappears_on_rewind() {
    let mut lab = swarm();
    run(&mut lab, "docker service create -d --name log --mode global nginx", 1);
    run(&mut lab, CREATE, 15);
    run(&mut lab, "kill m2; kill m3; docker service scale -d web=7", 2);
    press(&mut lab, "esc 2");
    shows(&mut lab, NORMAL, &["m1 cannot reach a majority", "stored on 1 manager, 2 needed to commit"]);
    lab.pass(Duration::from_secs(30));
    press(&mut lab, "1");
    let banner = "Quorum lost: 1 of 3 managers reachable, 2 needed";
    shows(&mut lab, NORMAL, &[banner, "?/6 no leader  4 ", "nginx:1.25", "m2 manager", "log.w1 running"]);
    lab.enter("seek 10s");
    shows(&mut lab, NORMAL, &["available (3 of 3", "REPLICAS  ACTUAL"]);
}

#[test]
fn the_raft_view_does_not_judge_the_past_by_the_present() {
    let wide = (160, 45);
    let mut lab = swarm();
    run(&mut lab, CREATE, 15);
    run(&mut lab, "partition m1 | m2 m3 w1 w2 w3; docker service scale -d web=7", 60);
    press(&mut lab, "esc 2");
    shows(&mut lab, wide, &["will be overwritten", "received them from"]);
    run(&mut lab, "heal; on m2; wait 3m; docker node promote w1", 200);
    press(&mut lab, "esc 2");
    let screen = shows(&mut lab, wide, &["won the election"]);
    assert!(!screen.contains("received them from") && !screen.contains("will be overwritten"), "{screen}");
}

#[test]
fn the_diagram_follows_a_partition_through_the_election() {
    let mut lab = swarm();
    run(&mut lab, "cut m2 -> m3", 2);
    press(&mut lab, "esc 2");
    assert_eq!(shows(&mut lab, NORMAL, &["Links down: m2→m3"]).matches("♥ heartbeat").count(), 2);
    run(&mut lab, "heal; partition m1 | m2 m3", 4);
    shows(
        &mut lab,
        NORMAL,
        &["╳", "no majority: 1 of 3", "majority: 2 of 3", "no heartbeat", "leader unreachable (2 of 3"],
    );
    let elected = (0..60).any(|_| {
        lab.pass(Duration::from_secs(1));
        matches!(&*ClusterSnapshot::of(lab.timeline().session()).raft.leader, "m2" | "m3")
    });
    assert!(elected);
    shows(&mut lab, NORMAL, &["✓ vote granted", "won the election"]);
    run(&mut lab, "partition m1 | m2 | m3", 45);
    shows(&mut lab, NORMAL, &["Quorum lost: 1 of 3", "candidate", "1/2 votes"]);
}

#[test]
fn tasks_have_their_service_colour_and_show_tags_during_an_update() {
    let mut lab = swarm();
    run(&mut lab, CREATE, 10);
    let colour = |lab: &mut Lab, name: &str| {
        let buffer = render(lab, NORMAL);
        buffer[position(&buffer, name)].fg
    };
    let web = colour(&mut lab, "web.1");
    run(&mut lab, "docker service create -d --name api nginx:1.25", 10);
    assert_eq!(colour(&mut lab, "web.2"), web);
    assert_ne!(colour(&mut lab, "api.1"), web);
    press(&mut lab, "esc");
    shows(&mut lab, NORMAL, &["╔═ m2 manager", "┌─ w1 worker"]);
    assert!(!shows(&mut lab, SMALL, &["m2 manager", "w1 "]).contains("web.1 nginx"));
    run(&mut lab, "docker service update -d --image nginx:1.27 --update-delay 1m web", 20);
    let text = shows(&mut lab, SMALL, &[]);
    let tagged = |tag: &str| (1..=6).filter(|slot| text.contains(&format!("web.{slot} nginx:{tag}"))).count();
    assert_eq!((tagged("1.25"), tagged("1.27")), (5, 1), "{text}");
}

#[test]
fn a_standalone_container_is_marked_as_unmanaged() {
    let mut lab = open(WorldConfig::machines(0, 3), Config::default());
    run(&mut lab, "docker run -d --name web -p 8010:80 nginx:1.25", 15);
    press(&mut lab, "esc");
    for size in [SMALL, LARGE, NORMAL] {
        assert!(!shows(&mut lab, size, &[" web ", " (unmanaged)", "No swarm"]).to_lowercase().contains("no leader"));
    }
    press(&mut lab, "/ w e b enter enter");
    shows(&mut lab, NORMAL, &["web is a standalone container on h1"]);
}

#[test]
fn a_filter_may_match_no_node() {
    let mut lab = swarm();
    press(&mut lab, "esc & n o d e . n a m e = = \" x \" enter");
    assert!(!shows(&mut lab, NORMAL, &["Control plane"]).contains("w1 worker"));
}

#[test]
fn wide_tables_scroll_sideways_and_keep_errors_visible() {
    let mut lab = swarm();
    run(&mut lab, "docker service create -d --name web --constraint node.labels.a==b nginx:1.25", 15);
    run(&mut lab, "docker service ps web", 1);
    assert!(!shows(&mut lab, NORMAL, &["│ID ", "ERROR: \"no suitable node"]).contains("  PORTS│"));
    press(&mut lab, "right right");
    assert!(!shows(&mut lab, NORMAL, &["  PORTS│"]).contains("│ID "));
    press(&mut lab, "left left");
    shows(&mut lab, NORMAL, &["│ID "]);
    run(&mut lab, "docker run -d --name solo nginx", 15);
    run(&mut lab, "clear; docker ps", 1);
    shows(&mut lab, NORMAL, &["NAMES", " solo ", "Hidden: COMMAND", "scroll table"]);
}

#[test]
fn the_timeline_counts_containers_that_actually_run() {
    let mut lab = swarm();
    let counts = |lab: &mut Lab| -> Vec<u64> {
        // A long output would take the rows of the timeline.
        run(lab, "clear", 0);
        let text = shows(lab, LARGE, &[]);
        let lane = text.lines().find(|line| line.starts_with(" running")).unwrap();
        lane.split(|letter: char| !letter.is_ascii_digit()).flat_map(str::parse).collect()
    };
    run(&mut lab, CREATE, 20);
    run(&mut lab, "kill w1", 40);
    assert_eq!(counts(&mut lab), [6, 5, 6]);
    for line in
        ["kill w2 daemon", "boot w2", "stop w3", "boot w1", "docker run -d nginx", "docker service scale -d web=2"]
    {
        run(&mut lab, line, 45);
        assert_eq!(counts(&mut lab).last(), ClusterSnapshot::of(lab.timeline().session()).truly.get("web"), "{line}");
    }
}

#[test]
fn clicks_switch_tabs_and_select_a_whole_box() {
    let mut lab = swarm();
    let click = |lab: &mut Lab, part: &str, down: u16| {
        let (column, row) = position(&render(lab, NORMAL), part);
        let kind = MouseEventKind::Down(MouseButton::Left);
        lab.mouse(&MouseEvent { kind, column, row: row + down, modifiers: KeyModifiers::NONE });
    };
    for tab in ["2 Raft", "3 Net", "4 Time", "1 Cluster"] {
        click(&mut lab, tab, 0);
        shows(&mut lab, NORMAL, &[&format!("[{tab}]")]);
    }
    for (view, node, down) in [("1", "w1", 1), ("1", "w2", 2), ("2", "m3", 2)] {
        press(&mut lab, &format!("esc {view}"));
        click(&mut lab, node, down);
        press(&mut lab, "f");
        shows(&mut lab, NORMAL, &[&format!("kill {node}")]);
    }
}

#[test]
fn the_fault_menu_and_key_help_fit_a_normal_terminal() {
    let mut lab = swarm();
    press(&mut lab, "esc f");
    shows(&mut lab, NORMAL, &["Freeze dockerd; containers keep running", "Restore all cut links", "heal all"]);
    press(&mut lab, "esc ?");
    shows(&mut lab, NORMAL, &["switch view", "save as a scenario"]);
    for words in Locale::all().map(Messages::for_locale) {
        let mut lab = open(WorldConfig::swarm(0, 1, 1), Config { words, ..Config::default() });
        press(&mut lab, "esc f");
        shows(&mut lab, NORMAL, &words.fault_about);
        press(&mut lab, "esc ?");
        // The row of `=` is shared with `S`.
        let about = |binding: &keymap::Binding| match binding.actions {
            [(_, keymap::Action::Compare, _)] => "30 seed",
            _ => (binding.about)(words),
        };
        shows(&mut lab, NORMAL, &keymap::KEYS.iter().map(about).collect::<Vec<_>>());
    }
}

#[test]
fn the_start_menu_counts_the_items_out_of_view() {
    let lessons = (1..=30).map(|number| (number, "Title".to_owned())).collect();
    let mut menu = Welcome::new(&Config::default(), MenuEntries { lessons, ..MenuEntries::default() });
    let area = Rect::new(0, 0, NORMAL.0, NORMAL.1);
    let _ = menu.press(&keymap::key("tab").unwrap(), area);
    for (key, indicator, absent) in [("enter", "↓ 12 more", '↑'), ("G", "↑ 11 more", '↓')] {
        let _ = menu.press(&keymap::key(key).unwrap(), area);
        let mut buffer = Buffer::empty(area);
        menu.draw(&mut buffer);
        let text = export::text(&buffer);
        assert!(text.contains(indicator) && !text.contains(absent), "{text}");
    }
}

#[test]
fn labels_and_messages_follow_the_locale() {
    assert!(Locale::all().all(|locale| Messages::for_locale(locale).locale() == locale));
    let mut lab =
        open(WorldConfig::swarm(6, 3, 3), Config { words: Messages::for_locale(Locale::RUSSIAN), ..Config::default() });
    press(&mut lab, "esc 2");
    shows(&mut lab, NORMAL, &["Управление", "m1 остаётся лидером (term 2): heartbeat-сообщения приходят вовремя"]);
    assert_eq!(lab.timeline().locale().code(), "ru");
}

#[test]
fn events_put_the_state_first_and_name_their_subject() {
    let mut lab = swarm();
    run(&mut lab, CREATE, 10);
    run(&mut lab, "on w1; docker swarm leave", 5);
    shows(&mut lab, LARGE, &["Assigned: web.1 on m1", "w1 leaves the swarm"]);
}

#[test]
fn a_lesson_pages_a_long_table_without_moving_the_prompt() {
    let files = [
        "course.toml",
        "glossary.toml",
        "misconceptions.toml",
        "06-node-failure/en.toml",
        "06-node-failure/lesson.toml",
        "06-node-failure/ru.toml",
    ];
    let read = |name: &str| (name.to_owned(), std::fs::read_to_string(root().join("lessons").join(name)).unwrap());
    let (course, _) = Course::read("lessons", &files.into_iter().map(read).collect());
    let (number, entry) = course.find("node-failure").unwrap();
    let (timeline, guide) = Guide::open(entry.lesson.as_ref().unwrap(), None, Some(80)).unwrap();
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.resize(NORMAL.0, NORMAL.1);
    let text = LessonText { intro: "Count the tasks.".into(), ..LessonText::default() };
    lab.teach(LessonPresenter::new(guide, text.into(), Locale::ENGLISH, number));
    let prompt_row = |lab: &mut Lab| position(&render(lab, NORMAL), "Prompt").1;
    let before = prompt_row(&mut lab);
    run(&mut lab, "docker service scale -d web=8", 15);
    run(&mut lab, "docker service ps web", 1);
    assert_eq!(shows(&mut lab, NORMAL, &["CURRENT STATE"]).matches("seconds ago").count(), 4);
    assert_eq!(prompt_row(&mut lab), before);
    press(&mut lab, "pagedown");
    let screen = shows(&mut lab, NORMAL, &[]);
    assert!(screen.lines().any(|row| row.contains("web.8") && row.contains("seconds ago")), "{screen}");
    // The lesson shows its text again once the early scaling is taken back.
    lab.enter("undo");
    // On a narrow screen, the view, the lesson and the prompt are stacked.
    lab.enter("clear");
    let buffer = render(&mut lab, (59, 30));
    assert!(["w2 ", "Count the tasks.", "Prompt"].map(|part| position(&buffer, part).1).is_sorted());
    shows(&mut lab, SMALL, &["Lesson 5.", "Prompt"]);
}

#[test]
fn cpu_use_and_latency_appear_under_load() {
    let mut lab = open(WorldConfig::swarm(6, 1, 1), Config::default());
    run(
        &mut lab,
        "image app cpu=50ms; docker service create -d --name web -p 80:80 --reserve-cpu 1 --limit-cpu 2 app",
        9,
    );
    run(&mut lab, "load m1 rate=10..70/s for=40s timeout=1s", 35);
    press(&mut lab, "esc 5");
    let text = shows(&mut lab, NORMAL, &["CPU reserved", "CPU used"]);
    assert!(text.lines().any(|line| line.split_once("25%").is_some_and(|(_, rest)| rest.contains("50%"))), "{text}");
    press(&mut lab, "3");
    let text = shows(&mut lab, NORMAL, &["p99 latency"]);
    super::snapshot(
        "latency-chart",
        &text.lines().skip_while(|line| !line.contains("p99")).take(5).collect::<Vec<_>>().join("\n"),
    );
}
