//! The terminal UI: snapshots at several sizes, key bindings, random input and restoring the terminal.

mod classroom;
mod detours;
mod editor;
mod experiments;
mod first_minute;
mod lesson_panel;
mod lesson_screens;
mod line_editor;
pub(crate) mod live;
mod network;
mod panes;
mod policy_lab;
mod queue;
mod raft_lecture;
mod random;
mod reading;
mod slides;
mod steady;
mod typing;
mod undo;
mod views;
mod walkthrough;

use crate::support::random_input::RandomInput;
use crate::support::scratch_folder;
use crate::support::terminal::Pty;
use crate::support::{cases, root, scenario, snapshot_settings};
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};
use std::ops::ControlFlow;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::observe::Service;
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::write;
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::history::{self, EventHistory};
use swarmlab::internals::tui::keymap;
use swarmlab::internals::tui::snapshot::ClusterSnapshot;
use swarmlab::internals::tui::view::VIEWS;
use swarmlab::internals::tui::{Lab, MenuEntries, MenuItem, Welcome, export};

const SIZES: [(u16, u16); 4] = [(80, 24), (120, 40), (60, 18), (40, 12)];

/// A swarm with one service, shortly after its leader was killed.
fn lab(size: (u16, u16)) -> Lab {
    let mut config = WorldConfig::swarm(6, 3, 3);
    config.catalogue = built_in_images();
    let mut lab = Lab::new(Timeline::new(Session::new(&config)), Config::default(), Vec::new());
    lab.resize(size.0, size.1);
    lab.pass(Duration::from_secs(1));
    lab.enter("docker service create --detach --name web --replicas 7 --publish 8080:80 nginx:1.27");
    lab.pass(Duration::from_secs(20));
    lab.enter("kill m1");
    lab.pass(Duration::from_secs(4));
    lab
}

fn render(lab: &mut Lab, (width, height): (u16, u16)) -> Buffer {
    lab.resize(width, height);
    let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
    lab.show(&mut buffer);
    buffer
}

fn snapshot(name: &str, text: &str) {
    snapshot_settings().bind(|| insta::assert_snapshot!(format!("screens_{name}"), text));
}

fn press(lab: &mut Lab, keys: &str) {
    for name in keys.split_whitespace() {
        let key = keymap::key(name).unwrap_or_else(|| panic!("{name} is a key"));
        lab.key(&key);
    }
}

/// A swarm after a leader failure, HTTP requests, link faults and a paused update.
fn lab_with_history() -> Lab {
    let mut lab = lab(SIZES[0]);
    let lines = [
        "docker node update --label-add zone=a w1",
        "open http://w1:8080/ --times 6",
        "docker service create --detach --name api --replicas 2 --network ingress-free nginx:1.27",
        "docker network create --driver overlay backend",
        "docker service create --detach --name db --replicas 2 --network backend nginx:1.27",
        "cut w2 -> w3",
        "link w1 w2 latency=200ms loss=5%",
        "docker service update --detach --image nginx:none --update-monitor 5s web",
        "open http://w3:8080/",
    ];
    lab.pass(Duration::from_secs(15));
    lab.enter("on m2");
    for line in lines {
        lab.enter(line);
        lab.pass(Duration::from_secs(5));
    }
    lab
}

/// Encodes each cell's style as one character: the colour's initial (upper case if bold), `#` if reversed and `,` if
/// dim.
fn styles(buffer: &Buffer) -> String {
    let mut out = String::new();
    for y in buffer.area.top()..buffer.area.bottom() {
        let letter = |x: u16| {
            let cell = &buffer[(x, y)];
            let (bold, letter) = (cell.modifier.contains(Modifier::BOLD), format!("{:?}", cell.fg));
            let letter =
                letter.chars().next().filter(|_| cell.fg != Color::Reset).unwrap_or(if bold { 'o' } else { '.' });
            match cell.modifier {
                modifier if modifier.contains(Modifier::REVERSED) => '#',
                modifier if modifier.contains(Modifier::DIM) => ',',
                _ if cell.symbol() == " " => ' ',
                _ if bold => letter.to_ascii_uppercase(),
                _ => letter.to_ascii_lowercase(),
            }
        };
        let line: String = (buffer.area.left()..buffer.area.right()).map(letter).collect();
        out += line.trim_end();
        out.push('\n');
    }
    out
}

#[test]
fn the_cluster_view_without_a_leader() {
    let mut lab = lab(SIZES[0]);
    snapshot("leaderless", &export::text(&render(&mut lab, SIZES[0])));
}

#[test]
fn every_view_at_every_size() {
    let mut lab = lab_with_history();
    for (number, name) in (1..).zip(["cluster", "raft", "network", "time"]) {
        press(&mut lab, &format!("esc {number}"));
        for size in SIZES {
            snapshot(&format!("{name}_{}x{}", size.0, size.1), &text_and_styles(&render(&mut lab, size)));
        }
    }
    press(&mut lab, "i");
    snapshot("portrait", &export::text(&render(&mut lab, (80, 60))));
}

#[test]
fn two_branches_are_compared_side_by_side() {
    let mut lab = lab_with_history();
    press(&mut lab, "esc =");
    assert!(export::text(&render(&mut lab, SIZES[1])).contains("No branch to compare"));
    // The last request is still running, and `seek` would wait for it.
    press(&mut lab, "ctrl-c");
    lab.enter("seek 20s");
    press(&mut lab, "F space");
    lab.pass(Duration::from_secs(40));
    press(&mut lab, "esc space =");
    for size in SIZES {
        snapshot(&format!("compared_{}x{}", size.0, size.1), &text_and_styles(&render(&mut lab, size)));
    }
    let text = export::text(&render(&mut lab, SIZES[0]));
    assert!(text.contains("powered off"), "the leader is dead in the first branch: {text}");
    press(&mut lab, "4");
    assert!(export::text(&render(&mut lab, SIZES[1])).contains("leader B"));
    // Switching back to the first branch restores its command history.
    lab.enter("seek branch-1");
    press(&mut lab, "i");
    assert!(export::text(&render(&mut lab, SIZES[1])).contains("open http://w3:8080/"));
}

/// Key sequences and the text that each must display.
const SCRIPTS: [(&str, &str); 16] = [
    ("esc 1 down enter", "Actual: "),
    ("esc 1 / d b . 1 enter enter pagedown", "rank 1, selected"),
    ("esc 2 down enter", "Reported: manager"),
    ("esc 2 G enter", "m2: committed and applied"),
    ("esc 3 down enter", "Request 6 from external client"),
    ("esc 4 up up enter", "Cause: "),
    ("esc 4 left left", "PAST"),
    ("esc 4 { { end", "the present"),
    ("esc 4 up up up t", "PAST"),
    ("esc & f a i l e d enter 4", "& failed"),
    ("esc & t a s k . s t a t x = = 1 enter", "did you mean"),
    ("esc m", "mark-1"),
    ("esc ctrl-c", "Ctrl-C again"),
    ("esc +", "[1 Cluster]"),
    ("esc 1 down y", "Copied: m1"),
    ("esc i d o c k e r space n o d e space tab tab", "promote"),
];

#[test]
#[ignore = "slow"]
fn key_sequences_open_the_expected_views() {
    for (keys, expected) in crate::support::sample(SCRIPTS, 2) {
        let mut lab = lab_with_history();
        press(&mut lab, keys);
        let text = export::text(&render(&mut lab, (120, 40)));
        assert!(text.contains(expected), "{keys}: {expected:?} is not on the screen\n{text}");
    }
}

#[test]
fn the_prompt_suggests_and_searches_history() {
    let mut lab = lab(SIZES[0]);
    press(&mut lab, "e c h o space x y z enter e c");
    let count = |lab: &mut Lab| export::text(&render(lab, SIZES[0])).matches("echo xyz").count();
    assert_eq!(count(&mut lab), 2, "once in the history and once as a suggestion");
    press(&mut lab, "ctrl-u l s enter ctrl-r x y");
    assert!(export::text(&render(&mut lab, SIZES[0])).contains("1-1 of 1"));
    press(&mut lab, "enter right");
    assert!(export::text(&render(&mut lab, SIZES[0])).contains("$ echo xyz"));
}

#[test]
#[ignore = "slow"]
fn the_timeline_agrees_with_the_cluster_snapshot() {
    for name in
        ["kill-node.toml", "lose-quorum.toml", "update-rollback.toml", "demote-leader.toml", "leader-crash.toml"]
    {
        let session = scenario(name).run(&RunOptions::default()).session;
        let (world, snapshot) = (session.world(), ClusterSnapshot::of(&session));
        let mut history = EventHistory::default();
        history.update(world, None);
        let leader = history::at(&history.reigns, world.now()).cloned().flatten();
        assert_eq!(leader.as_deref().unwrap_or_default(), &*snapshot.raft.leader, "{name}");
        if let Some(services) = &snapshot.services {
            let level = history::at(&history.levels, world.now()).copied().unwrap_or_default();
            let sum = |of: fn(&Service) -> u64| services.iter().map(of).sum::<u64>();
            let expected = (sum(|service| service.running), sum(|service| service.desired));
            assert_eq!((u64::from(level.running), u64::from(level.wanted)), expected, "{name}");
        }
    }
}

#[test]
fn an_asciinema_export_ends_on_the_last_frame() {
    let mut lab = lab_with_history();
    lab.enter("seek 1m");
    let cast = export::asciicast(&mut lab, Rect { x: 0, y: 0, width: 80, height: 24 }, None, 10);
    let lines: Vec<serde_json::Value> =
        cast.lines().map(|line| serde_json::from_str(line).expect("each line is JSON")).collect();
    assert_eq!(lines[0]["version"], 2);
    let mut screen = vt100::Parser::new(24.try_into().expect("rows"), 80.try_into().expect("columns"), 0);
    for frame in &lines[1..] {
        screen.process(frame[2].as_str().expect("text").as_bytes());
    }
    let last = export::text(&render(&mut lab, SIZES[0]));
    let exported: String = screen.screen().rows(0, 80).map(|row| row.trim_end().to_owned() + "\n").collect();
    assert_eq!(exported, last, "the export ends on the last frame");
}

#[test]
#[ignore = "slow"]
fn the_mouse_selects_nodes_and_seeks() {
    let mut lab = lab_with_history();
    press(&mut lab, "esc");
    let text = export::text(&render(&mut lab, SIZES[1]));
    let (row, line) = text.lines().enumerate().find(|(_, line)| line.contains("─ w1 ")).expect("the item exists");
    let column =
        line.chars().collect::<Vec<_>>().windows(2).position(|pair| pair == ['w', '1']).expect("the item exists");
    let mut click = |column: usize, row: usize| {
        let (column, row) = (u16::try_from(column).expect("small"), u16::try_from(row).expect("small"));
        let kind = MouseEventKind::Down(MouseButton::Left);
        lab.mouse(&MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE });
        export::text(&render(&mut lab, SIZES[1]))
    };
    click(column, row);
    assert!(click(column, row).contains("Actual: up"));
    let ruler = text.lines().position(|line| line.contains('▼')).expect("a time cursor");
    assert!(click(30, ruler).contains("PAST"));
}

/// A frame's text, followed by its styles.
fn text_and_styles(buffer: &Buffer) -> String {
    format!("{}\n{}", export::text(buffer), styles(buffer))
}

#[test]
#[ignore = "slow"]
fn every_popup_at_every_size() {
    let mut lab = lab_with_history();
    for (name, keys) in [("help", "esc ?"), ("faults", "esc f down down"), ("detail", "esc 1 / d b . 1 enter enter")] {
        for size in SIZES {
            lab.resize(size.0, size.1);
            press(&mut lab, "esc esc esc");
            press(&mut lab, keys);
            snapshot(&format!("{name}_{}x{}", size.0, size.1), &text_and_styles(&render(&mut lab, size)));
        }
    }
    lab.resize(SIZES[1].0, SIZES[1].1);
    press(&mut lab, "esc esc esc g right f down down enter");
    let text = export::text(&render(&mut lab, SIZES[1]));
    assert!(text.contains("│kill m2 daemon"), "the command is entered but not run: {text}");
}

#[test]
fn the_start_menu_at_every_size() {
    let entries = MenuEntries {
        last: Some("last.rec".into()),
        lessons: vec![(1, "First".into()), (12, "Twelfth".into())],
        recordings: vec!["class/ann.rec".into()],
        scenarios: vec![("scenarios/kill-node.toml".into(), "What a dead worker leaves behind, told at length".into())],
    };
    let mut menu = Welcome::new(&Config::default(), entries);
    let area = |(width, height): (u16, u16)| Rect { x: 0, y: 0, width, height };
    let down = keymap::key("down").expect("valid input");
    assert_eq!(menu.press(&down, area(SIZES[0])), ControlFlow::Continue(()));
    for size in SIZES {
        let mut buffer = Buffer::empty(area(size));
        menu.draw(&mut buffer);
        snapshot(&format!("welcome_{}x{}", size.0, size.1), &text_and_styles(&buffer));
    }
    for _ in 0..2 {
        let _ = menu.press(&down, area(SIZES[3]));
    }
    let enter = keymap::key("enter").expect("valid input");
    assert_eq!(menu.press(&enter, area(SIZES[3])), ControlFlow::Continue(()));
    assert_eq!(menu.press(&enter, area(SIZES[3])), ControlFlow::Break(Some(MenuItem::Lesson(1))));
}

#[test]
#[ignore = "slow"]
fn rewind_reaches_the_fault_and_undo_removes_it() {
    let mut lab = lab(SIZES[0]);
    lab.pass(Duration::from_secs(60));
    let text = |lab: &mut Lab| export::text(&render(lab, SIZES[0]));
    let end = lab.timeline().now();
    assert!(text(&mut lab).contains("powered off"));
    // Rewind through the key events to just before the fault.
    press(&mut lab, "esc <");
    while lab.timeline().now() > Time::ZERO + Duration::from_secs(21) {
        press(&mut lab, "<");
    }
    assert!(text(&mut lab).contains("PAST"), "{}", text(&mut lab));
    press(&mut lab, ", ,");
    assert!(!text(&mut lab).contains("powered off"), "{}", text(&mut lab));
    press(&mut lab, "end");
    assert_eq!(lab.timeline().now(), end);
    // Undo keeps the discarded history as a branch.
    press(&mut lab, "u");
    assert!(text(&mut lab).contains("Undid `kill m1`"), "{}", text(&mut lab));
    assert!(!text(&mut lab).contains("powered off"));
    assert_eq!(lab.timeline().branches().len(), 1);
}

#[test]
fn rewind_describes_the_event_that_it_arrives_at() {
    let mut lab = lab(SIZES[0]);
    lab.pass(Duration::from_secs(60));
    press(&mut lab, "esc <");
    while lab.timeline().now() > Time::ZERO + Duration::from_secs(21) {
        press(&mut lab, "<");
    }
    let screen = export::text(&render(&mut lab, SIZES[0]));
    assert!(screen.lines().last().unwrap().contains("kill m1"), "{screen}");
}

/// A command and the fault that it injects share one instant, which must not trap rewinding.
#[test]
#[ignore = "slow"]
fn rewind_moves_past_typed_commands() {
    let mut lab = lab(SIZES[0]);
    for line in ["kill w1", "wait 5s", "kill w2"] {
        lab.enter(line);
        lab.pass(Duration::from_secs(6));
    }
    press(&mut lab, "esc");
    let mut position = lab.timeline().session().position();
    while lab.timeline().now() > Time::ZERO {
        press(&mut lab, "<");
        let current = lab.timeline().session().position();
        assert!(
            current < position || export::text(&render(&mut lab, SIZES[0])).contains("No earlier key event"),
            "stuck at {current}"
        );
        if current == position {
            break;
        }
        position = current;
    }
    assert!(lab.timeline().now() < Time::ZERO + Duration::from_secs(1), "{}", lab.timeline().now());
}

#[test]
fn on_changes_the_host_in_the_past_and_a_fork_stays_there() {
    let mut lab = lab(SIZES[0]);
    lab.enter("wait 5s");
    lab.pass(Duration::from_secs(6));
    for line in ["seek 2s", "on w1", "echo past-$(hostname)"] {
        lab.enter(line);
    }
    assert!(export::text(&render(&mut lab, SIZES[0])).contains("past-w1"));
    for line in ["fork", "echo fork-$(hostname)"] {
        lab.enter(line);
    }
    assert!(export::text(&render(&mut lab, SIZES[0])).contains("fork-w1"));
}

#[test]
#[ignore = "slow"]
fn a_save_in_the_past_is_requested_once() {
    let mut lab = lab(SIZES[0]);
    // The requests cause enough events for a checkpoint within the line.
    lab.enter("on w1; load http://w1:8080/ rate=1000/s for=20s; save earlier.rec");
    lab.pass(Duration::from_secs(60));
    assert!(lab.timeline().checkpoints() > 1);
    assert_eq!(lab.timeline_mut().take_saves(), ["earlier.rec"]);
    lab.enter("seek 44s");
    // The recorded line reaches its own `save` during this `sleep`.
    lab.enter("save a.rec; sleep 1m; save b.toml");
    assert!(lab.timeline().is_past());
    assert_eq!(lab.timeline_mut().take_saves(), ["a.rec", "b.toml"]);
}

#[test]
#[ignore = "slow"]
fn a_frame_depends_only_on_state_and_size() {
    let (mut first, mut second) = (lab(SIZES[0]), lab(SIZES[1]));
    for view in 0..VIEWS.len() {
        let key = (view + 1).to_string();
        press(&mut first, &format!("esc {key}"));
        press(&mut second, &format!("esc {key}"));
        for size in [(200, 60), SIZES[2], (84, 50), (61, 19), (1, 1), (0, 0)] {
            assert_eq!(render(&mut first, size), render(&mut second, size), "view {key} at {size:?}");
            assert_eq!(render(&mut first, size), render(&mut first, size));
        }
    }
}

#[test]
#[ignore = "slow"]
fn random_input_never_panics() {
    // `PROPTEST_CASES=1000` sends 100,000 inputs.
    let count = 100 * cases(if crate::support::full_run() { 15 } else { 5 });
    let (mut lab, mut input) = (lab(SIZES[0]), RandomInput::new(7));
    for number in 0..count {
        input.send_to(&mut lab);
        if number % 16 == 0 {
            let size = SIZES[input.below(4)];
            let first = render(&mut lab, size);
            assert_eq!(first, render(&mut lab, size), "drawing twice gives the same frame");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_scenario_plays_from_start_to_end() {
    let recording = scenario("kill-node.toml").run(&RunOptions::default()).session.recording();
    let (mut timeline, _) = Timeline::replay(&recording).expect("the recording replays");
    timeline.seek(Time::ZERO).expect("time zero exists");
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.resize(80, 24);
    let end = lab.timeline().present().world().now();
    press(&mut lab, "esc space");
    while lab.timeline().is_past() {
        lab.pass(Duration::from_secs(5));
    }
    assert_eq!((lab.timeline().now(), lab.speed()), (end, 0), "playback pauses at the end");
    assert!(export::text(&render(&mut lab, (80, 24))).contains("$ "), "the commands are shown");
}

#[test]
fn an_interactive_session_exports_as_a_scenario() {
    let mut lab = lab(SIZES[0]);
    lab.enter("on w2; docker ps");
    lab.pass(Duration::from_secs(30));
    let recording = lab.timeline().recording();
    let text = write::scenario(&recording, "by-hand").expect("the session exports");
    snapshot("scenario", &text);
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn the_ui_runs_and_resizes_in_a_real_terminal() {
    let home = scratch_folder("screens");
    let terminal = Pty::start_in(&home, root(), &[]);
    terminal.wait_for_text("Swarm with 3 managers and 3 workers");
    terminal.send("\tj\r");
    terminal.wait_for_text("m3");
    terminal.send("docker service create --name web --replicas 2 nginx\r");
    terminal.wait_for_text("converged");
    terminal.resize(20, 64);
    terminal.wait_for_text("REPLICAS");
    terminal.resize(10, 30);
    terminal.wait_for_text("Terminal too small");
    terminal.resize(30, 100);
    terminal.send("\x1b");
    // Wait for the view to take focus, or Esc and the next key would be read as one sequence.
    terminal.wait_for_text("i prompt");
    terminal.send("?");
    terminal.wait_for_text("key event");
    assert_eq!(terminal.exit_with(" q"), 0);
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn a_panic_leaves_the_terminal_as_it_was() {
    let home = scratch_folder("screens-panic");
    let terminal = Pty::start_in(&home, root(), &["play", "scenarios/kill-node.toml", "--panic"]);
    terminal.wait_for_text("requested by --panic");
    terminal.wait_for_clean_exit();
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn ctrl_z_suspends_and_restores_the_ui() {
    let home = scratch_folder("screens-stop");
    let terminal = Pty::start_in(&home, root(), &["play", "scenarios/kill-node.toml"]);
    terminal.wait_for_text("Cluster");
    terminal.send("\x1a");
    terminal.wait_for_main_screen();
    terminal.send_signal("CONT");
    terminal.wait_for_text("Cluster");
    assert!(terminal.on_alternate_screen());
    assert_eq!(terminal.exit_with("q"), 0);
}

#[test]
#[cfg(target_os = "linux")]
fn conflicting_key_bindings_are_reported() {
    let home = scratch_folder("screens-settings");
    std::fs::create_dir_all(home.join("swarmlab")).expect("a writable folder");
    std::fs::write(home.join("swarmlab/config.toml"), "[keys]\npause = \"q\"\n").expect("a writable folder");
    let terminal = Pty::start_in(&home, root(), &[]);
    terminal.wait_for_text("q is bound to both quit and pause");
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn a_signal_leaves_the_terminal_as_it_was() {
    let home = scratch_folder("screens-signal");
    let terminal = Pty::start_in(&home, root(), &["play", "scenarios/kill-node.toml"]);
    terminal.wait_for_text("Cluster");
    assert!(terminal.on_alternate_screen());
    terminal.send_signal("TERM");
    terminal.wait_for_clean_exit();
}
