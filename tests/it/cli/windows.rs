//! The input that Windows gives: AltGr as Ctrl-Alt, pastes as keys, CRLF checkouts and UTF-16 files.

use crate::support::sandbox::Sandbox;
use crate::support::terminal::Pty;
use crate::support::{root, sample, scratch_folder};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::keymap::Action;
use swarmlab::internals::tui::{Lab, export};

#[test]
fn characters_typed_with_altgr_reach_every_text_field() {
    const TEXT: &str = r"|{[@\~]}";
    let fields: [fn(&mut Lab); 3] = [
        |lab| _ = lab.act(Action::Prompt),
        |lab| _ = lab.enter("nano a.txt"),
        |lab| [Action::View(4), Action::Compare].into_iter().for_each(|action| _ = lab.act(action)),
    ];
    for open in fields {
        let mut lab =
            Lab::new(Timeline::new(Session::new(&WorldConfig::swarm(0, 1, 1))), Config::default(), Vec::new());
        lab.resize(80, 24);
        open(&mut lab);
        lab.pass(Duration::from_millis(100));
        for letter in TEXT.chars() {
            lab.key(&KeyEvent::new(KeyCode::Char(letter), KeyModifiers::CONTROL | KeyModifiers::ALT));
        }
        let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
        lab.show(&mut buffer);
        assert!(export::text(&buffer).contains(TEXT), "{}", export::text(&buffer));
    }
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn a_paste_that_arrives_as_keys_is_saved_whole() {
    let home = scratch_folder("paste-as-keys");
    let terminal = Pty::start_in(&home, &home, &["learn", "3"]);
    terminal.answer_id("");
    terminal.wait_for_text("Press Enter");
    terminal.send("\r");
    terminal.send("nano long.txt\r");
    terminal.wait_for_text("long.txt");
    let text: String = (0..100).map(|line| format!("line {line}\r")).collect();
    terminal.send(&format!("{text}\x13\x18echo lines-$(grep -c line long.txt)\r"));
    terminal.wait_for_text("lines-100");
}

#[test]
#[ignore = "slow"]
fn line_endings_of_a_course_do_not_change_a_grade() {
    let application = std::fs::read_to_string(root().join("incidents/applications/three-tier.toml")).unwrap();
    let application = application.replace("since = 2", "since = 1\nexclusive = true");
    let sandbox = Sandbox::empty("crlf-course");
    sandbox.write("lf/incidents/applications/own.toml", &application);
    sandbox.write("crlf/incidents/applications/own.toml", &application.replace('\n', "\r\n"));
    for (recorded, graded) in sample([("crlf", "lf"), ("lf", "crlf")], 2) {
        let file = format!("{recorded}.rec");
        sandbox.run(&format!("incident --plain --seed 1 --course {recorded} --record {file}"), "submit\nsubmit\n");
        let [own, other] = [recorded, graded].map(|course| sandbox.grades(&format!("{file} --course {course}")));
        assert_ne!(own[0]["state"], "unknown");
        assert_eq!(own, other);
    }
}

#[test]
#[ignore = "slow"]
fn a_cluster_file_may_be_utf16() {
    let sandbox = Sandbox::empty("utf16-cluster");
    let nodes = std::fs::read_to_string(root().join("tests/cases/drill-advice/nodes.json")).unwrap();
    sandbox.write("stack.yml", "services:\n  web:\n    image: nginx:1.27\n");
    let line = "drill stack.yml --cluster nodes.json --only update --seeds 1..1 --json -";
    sandbox.write("nodes.json", &nodes);
    let expected = sandbox.ok(line, "");
    let bytes: Vec<u8> = format!("\u{feff}{nodes}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    std::fs::write(sandbox.0.join("nodes.json"), bytes).unwrap();
    assert_eq!(sandbox.ok(line, ""), expected);
}

#[test]
fn what_powershell_writes_reads_as_the_clean_file() {
    let sandbox = Sandbox::empty("utf16-inputs");
    let scenario = "format = 1\nname = \"s\"\nduration = \"2s\"\n[cluster]\nmanagers = 1\nworkers = 0\n[[step]]\nat = \"1s\"\nrun = \"echo узел\"\n";
    for (command, name, text) in [("run", "s.toml", scenario), ("shell", "s.sh", "echo узел\n")] {
        sandbox.write(name, text);
        let clean = sandbox.ok(&format!("{command} {name}"), "");
        let bytes: Vec<u8> = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        std::fs::write(sandbox.0.join(name), bytes).unwrap();
        assert_eq!(sandbox.ok(&format!("{command} {name}"), ""), clean, "{name}");
    }
}
