//! The editor: its keys and Compose errors, and how saves are recorded, replayed and undone.

use super::views::{NORMAL, SMALL, run, shows, swarm};
use super::{press, render};
use crate::support::random_input::RandomInput;
use crate::support::terminal::Pty;
use crate::support::{parse_scenario, scratch_folder};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::net::HostId;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::{FileCheck, Input, MAX_EDIT_BYTES, Recording, Session, TerminalId, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::snapshot::ClusterSnapshot;
use swarmlab::internals::tui::{Lab, export};

const STACK: &str = "services:\n  web:\n    image: nginx:1.25\n    deploy:\n      replicas: 2\n";

#[test]
fn enter_keeps_the_indentation_and_a_paste_brings_its_own() {
    let mut lab = swarm();
    lab.enter("nano a.yml");
    type_text(&mut lab, "a:\n  b:\n  c: 1\n\x08\x08d:");
    lab.paste("\n    e: 2\nf: 3\n");
    press(&mut lab, "ctrl-s ctrl-x");
    let saved = lab.timeline().present().inputs().iter().find_map(|entry| match &entry.input {
        Input::LocalFile { content: Ok(content), .. } => Some(String::from_utf8_lossy(content).into_owned()),
        _ => None,
    });
    assert!(saved.unwrap().ends_with("a:\n  b:\n    c: 1\n  d:\n    e: 2\nf: 3\n"));
}

fn type_text(lab: &mut Lab, text: &str) {
    for letter in text.chars() {
        let code = match letter {
            '\n' => KeyCode::Enter,
            '\x08' => KeyCode::Backspace,
            _ => KeyCode::Char(letter),
        };
        lab.key(&KeyEvent::new(code, KeyModifiers::NONE));
    }
}

fn lab_with(name: &str, content: &[u8]) -> Lab {
    let mut lab = swarm();
    lab.timeline_mut().put_file(name, content);
    lab
}

/// The bytes of a file in the home folder of a host.
fn file_on(session: &Session, host: u16, name: &str) -> Option<Vec<u8>> {
    let files = session.world().host(HostId(host)).engine.paths.written();
    files.file(&format!("/home/lab/{name}")).map(|file| file.content.to_vec())
}

fn file(lab: &Lab, name: &str) -> Option<Vec<u8>> {
    file_on(lab.timeline().present(), 0, name)
}

fn is_editing(lab: &mut Lab) -> bool {
    !export::text(&render(lab, NORMAL)).contains("Prompt")
}

fn replayed(lab: &Lab) -> Timeline {
    let recording = Recording::parse(&lab.timeline().recording().to_text()).unwrap();
    Timeline::replay(&recording).expect("the recording replays").0
}

#[test]
fn a_broken_stack_file_is_repaired_deployed_and_replayed() {
    let mut lab = lab_with("stack.yml", STACK.as_bytes());
    let error = "Additional property replica is not allowed";
    type_text(&mut lab, "nano stack.yml\n");
    press(&mut lab, "ctrl-f r e p l enter end left left left");
    type_text(&mut lab, "\x08");
    shows(&mut lab, NORMAL, &["✗5       replica: 2", "Line 5", "Additional property replica"]);
    press(&mut lab, "ctrl-x y enter");
    run(&mut lab, "docker stack deploy -d -c stack.yml app", 2);
    shows(&mut lab, NORMAL, &[error]);

    type_text(&mut lab, "vi stack.yml && docker stack deploy -d -c stack.yml app\n");
    press(&mut lab, "ctrl-t end left left left s ctrl-o enter");
    lab.pass(Duration::from_secs(2));
    assert!(!shows(&mut lab, NORMAL, &["replicas: 2"]).contains('✗'));
    let running = |session: &Session| ClusterSnapshot::of(session).truly.get("app_web").copied();
    assert_eq!(running(lab.timeline().present()), None, "the rest of the line waits for the editor");
    press(&mut lab, "ctrl-x");
    lab.pass(Duration::from_secs(15));
    assert_eq!(running(lab.timeline().present()), Some(2));

    let timeline = replayed(&lab);
    assert_eq!(running(timeline.present()), Some(2));
    let saves =
        |entry: &&swarmlab::internals::session::Entry| matches!(entry.input, Input::LocalFile { content: Ok(_), .. });
    assert_eq!(timeline.present().inputs().iter().filter(saves).count(), 2);
    // A replay by time, as after a change of the model, applies the saves too.
    let mut older = lab.timeline().recording();
    older.model = "0.1.0".into();
    older.end.event += 1;
    assert_eq!(running(&Session::replay(&older).unwrap().session), Some(2));

    let mut playback = Lab::new(timeline, Config::default(), Vec::new());
    playback.enter("seek 0s");
    while playback.timeline().is_past() {
        assert!(!is_editing(&mut playback));
        playback.pass(Duration::from_secs(1));
    }
}

#[test]
fn any_content_survives_a_save() {
    let every_byte: Vec<u8> = (0..=255).collect();
    let contents: [&[u8]; 11] = [
        b"",
        b"no final line break",
        b"\n\n",
        b"windows\r\nlines\r\n",
        b"mixed\r\nline\nends\r",
        b"\xef\xbb\xbfmark\ttab  \n",
        b"\xff\xfeu\0t\0f\x001\x006\0",
        b"\0swarmlab folder\n1 a\nx",
        b"\x1b[2J'''\"\"\"$(kill m1)\\\nEOF\n",
        "\0␀\u{e000}\u{85}\x7f и\u{306} 日本\u{2028}".as_bytes(),
        &every_byte,
    ];
    let mut lab = swarm();
    for content in contents {
        // Stored without the editor, and not with `put_file`, which would unpack a folder.
        lab.enter("nano f");
        lab.timeline_mut().save_edit(TerminalId(0), content).unwrap();
        press(&mut lab, "ctrl-x");
        lab.enter("nano f");
        assert!(!export::text(&render(&mut lab, SMALL)).contains('\x1b'));
        press(&mut lab, "ctrl-s");
        assert_eq!(file(&lab, "f").unwrap(), content);
        press(&mut lab, "ctrl-k ctrl-u pagedown pagedown end Z ctrl-s ctrl-x");
        assert_eq!(file(&lab, "f").unwrap(), [content, b"Z"].concat());
    }
    assert_eq!(file_on(replayed(&lab).present(), 0, "f"), file(&lab, "f"));
}

#[test]
fn undoing_random_edits_restores_the_file() {
    let original = format!("{STACK}\u{301}\t日本 {}\r\n\u{200b}", "long ".repeat(30));
    let keys =
        "ctrl-k ctrl-u ctrl-d ctrl-h ctrl-t ctrl-z enter tab up down left right home end pageup pagedown a 日 \u{301}";
    let keys: Vec<&str> = keys.split(' ').collect();
    let (mut lab, mut random) = (lab_with("stack.yml", original.as_bytes()), RandomInput::new(1));
    lab.enter("nano stack.yml");
    for number in 0..400 {
        press(&mut lab, keys[random.below(keys.len())]);
        if number % 5 == 0 {
            render(&mut lab, [SMALL, NORMAL, (1, 1)][random.below(3)]);
        }
    }
    press(&mut lab, &("ctrl-z ".repeat(400) + "ctrl-s"));
    assert_eq!(file(&lab, "stack.yml").unwrap(), original.as_bytes());
}

#[test]
fn new_lines_follow_the_file_and_stay_on_its_host() {
    let mut lab = lab_with("a.yml", b"a:\r\n");
    lab.enter("on w1; edit +2 a.yml");
    press(&mut lab, "tab");
    lab.paste("b: 1\r\nc: \x1b2\r");
    press(&mut lab, "x ctrl-z ctrl-x y enter");
    assert_eq!(file_on(lab.timeline().present(), 3, "a.yml").unwrap(), b"a:\r\n  b: 1\r\nc: 2\r\n");
    assert_eq!(file(&lab, "a.yml").unwrap(), b"a:\r\n");
}

#[test]
fn undo_reverts_one_save_at_a_time() {
    let mut lab = swarm();
    run(&mut lab, "kill w1", 1);
    lab.enter("nano f");
    press(&mut lab, "a ctrl-s b ctrl-s c ctrl-x n");
    lab.enter("nano f");
    press(&mut lab, "ctrl-x");
    for expected in [Some("ab"), Some("a"), None] {
        assert_eq!(file(&lab, "f"), expected.map(Vec::from));
        assert!(shows(&mut lab, NORMAL, &["Prompt"]).contains("powered off"));
        replayed(&lab);
        lab.enter("undo");
    }
    assert!(!shows(&mut lab, NORMAL, &[]).contains("powered off"), "opening an editor is not a change");
}

#[test]
fn a_recording_that_ends_in_the_editor_resumes_at_the_prompt() {
    let mut lab = swarm();
    lab.enter("nano f; touch later");
    press(&mut lab, "a ctrl-s");
    let mut resumed = Lab::new(replayed(&lab), Config::default(), Vec::new());
    assert!(!is_editing(&mut resumed));
    assert!(resumed.timeline().present().terminals().iter().all(|terminal| terminal.is_idle()));
    assert_eq!((file(&resumed, "f"), file(&resumed, "later")), (Some(b"a".to_vec()), None));
}

#[test]
fn only_a_typed_line_at_a_front_end_with_an_editor_opens_one() {
    // Earlier releases recorded the failed command and went on.
    let mut timeline = Timeline::new(Session::new(&WorldConfig::swarm(0, 1, 0)));
    let terminal = timeline.open(HostId(0), Some(80));
    timeline.enter(terminal, "nano f || touch failed").unwrap();
    let (mut again, _) = Timeline::replay(&timeline.recording()).unwrap();
    again.enable_editor();
    assert!(again.edit_request(terminal).is_none() && file_on(again.present(), 0, "failed").is_some());

    let step = "[[step]]\nat = \"0s\"\nrun = \"sh -c 'nano f'\\n# swarmlab: editor\"\n";
    let scenario =
        parse_scenario(&format!("format = 1\nname = \"a\"\nduration = \"1s\"\n[cluster]\nmanagers = 1\n{step}"));
    let session = scenario.run(&RunOptions::default()).session;
    assert_eq!(session.terminals()[0].status, 127);
}

#[test]
fn what_cannot_be_saved_is_refused_before_editing() {
    let mut lab = lab_with("large", &vec![b'x'; MAX_EDIT_BYTES + 1]);
    lab.timeline_mut().put_file("tall", &[b'\n'; 70_000]);
    let cases = [
        ("", 2),
        ("a b", 2),
        ("/tmp", 1),
        ("missing/f", 1),
        ("/etc/passwd", 1),
        ("large", 1),
        ("tall", 1),
        ("f >g", 127),
    ];
    for (arguments, status) in cases {
        lab.enter(&format!("nano {arguments}"));
        assert!(!is_editing(&mut lab), "{arguments}");
        assert_eq!(lab.timeline().present().terminal(TerminalId(0)).status, status, "{arguments}");
    }
    lab.enter("nano f");
    lab.paste(&"x".repeat(MAX_EDIT_BYTES + 1));
    press(&mut lab, "ctrl-x");
    assert!(!is_editing(&mut lab) && file(&lab, "f").is_none());
}

#[test]
fn the_check_reports_what_deploy_would_with_its_line() {
    let cases = [
        ("    ports:\n\t- 80:80\n", 7),
        ("    image: again\n", 6),
        ("    prots: []\n", 6),
        ("    ports: 80\n", 6),
        ("    networks: [back]\n", 6),
        ("    secrets: [token]\n", 6),
        ("    volumes: [\"data:/data\"]\n", 6),
        ("    hostname: ${NAME:?missing}\n", 6),
        ("  db:\n    hostname: db\n", 6),
        ("  db:\n    image: Postgres\n", 7),
        ("netwroks: {}\n", 6),
    ];
    let mut lab = swarm();
    for (extra, expected) in cases {
        let content = format!("{STACK}{extra}");
        lab.enter("nano app.yml");
        let timeline = lab.timeline_mut();
        let request = timeline.edit_request(TerminalId(0)).unwrap();
        assert_eq!(request.check(timeline.present(), STACK.as_bytes()), FileCheck::Passed);
        assert_eq!(
            request.check(timeline.present(), b"scrape_configs: []\n").eq(&FileCheck::Skipped),
            request.content.is_none()
        );
        let FileCheck::Failed { line, message, .. } = request.check(timeline.present(), content.as_bytes()) else {
            panic!("{extra} passed");
        };
        assert_eq!(line, Some(expected), "{message}");
        timeline.save_edit(TerminalId(0), content.as_bytes()).unwrap();
        timeline.close_editor(TerminalId(0));
        run(&mut lab, "docker stack deploy -d -c app.yml app", 1);
        let session = lab.timeline().present();
        let printed = session.done_since(session.done() - 1)[0].text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(printed.ends_with(&message), "{printed}\n{message}");
    }
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn time_in_the_users_editor_is_not_reported_as_a_slow_simulation() {
    let home = scratch_folder("slow-editor");
    std::fs::write(home.join("editor.sh"), "sleep 3\necho edited > \"$1\"\n").unwrap();
    let terminal = Pty::spawn_with(true, &home, &home, &["shell"], &[("VISUAL", "sh editor.sh")]);
    terminal.wait_for_text("m1");
    terminal.send("nano notes; cat notes\r");
    terminal.wait_for_text("edited");
    assert!(!terminal.text().contains("Still simulating"), "{}", terminal.text());
}

#[test]
#[cfg(unix)]
fn the_line_based_shell_runs_the_users_editor_on_a_private_copy() {
    let home = scratch_folder("editor");
    // It fails on a file that it has already edited.
    let script = "grep -q edited \"$1\" && exit 3\nprintf 'edited %.10s\\n' \"$(ls -ld \"${1%/*}\")\" > \"$1\"\necho \"$1\" > copy\n";
    std::fs::write(home.join("editor.sh"), script).unwrap();
    let terminal =
        Pty::spawn_with(true, &home, &home, &["shell", "--record", "lab.rec"], &[("VISUAL", "sh editor.sh")]);
    terminal.wait_for_text("m1");
    terminal.send("EDITOR=false VISUAL=false nano '$(touch x) y' && cat *y\r");
    terminal.wait_for_text("edited drwx------");
    terminal.send("nano *y; echo status=$?\r");
    terminal.wait_for_text("status=1");
    assert_eq!(terminal.exit_with("exit 0\r"), 0);
    let copy = std::fs::read_to_string(home.join("copy")).unwrap();
    assert!(!std::path::Path::new(copy.trim()).parent().unwrap().exists() && !home.join("x").exists());
    let recording = Recording::parse(&std::fs::read_to_string(home.join("lab.rec")).unwrap()).unwrap();
    let session = Session::replay(&recording).unwrap().session;
    assert_eq!(file_on(&session, 0, "$(touch x) y").unwrap(), b"edited drwx------\n");
}

#[test]
fn a_syntax_error_is_marked_on_the_line_to_correct() {
    for (rest, parts) in [
        ("   ports: []\n", ["✗4", "yaml: line 1: did not find expected key"]),
        ("    ports: [80\n    user: a\n", ["✗4", "did not find expected ','"]),
        ("    user: 'a\n    init: true\n", ["✗4", "unexpected end of stream"]),
    ] {
        let mut lab = lab_with("stack.yml", format!("services:\n  web:\n    image: nginx\n{rest}").as_bytes());
        type_text(&mut lab, "nano stack.yml\n");
        shows(&mut lab, NORMAL, &parts);
    }
}

#[test]
fn a_relative_path_is_edited_in_the_prompts_folder_after_a_fork_and_after_reopening() {
    let mut lab = swarm();
    run(&mut lab, "on m2; mkdir app; cd app; NAME=notes", 1);
    run(&mut lab, "wait 1m; cd /; NAME=other", 61);
    lab.enter("seek 40s");
    lab.enter("fork");
    run(&mut lab, "echo forked > $NAME", 60);
    lab.enter("exit");
    let mut lab = Lab::new(replayed(&lab), Config::default(), Vec::new());
    type_text(&mut lab, "nano $NAME\nreopened ");
    press(&mut lab, "ctrl-s");
    assert_eq!(file_on(replayed(&lab).present(), 1, "app/notes").unwrap(), b"reopened forked\n");
}

#[test]
fn typing_another_name_does_not_overwrite_the_file() {
    let mut lab = lab_with("notes", b"old\n");
    type_text(&mut lab, "nano notes\nnew ");
    press(&mut lab, "ctrl-o");
    type_text(&mut lab, ".bak\n");
    assert_eq!(file_on(replayed(&lab).present(), 0, "notes").unwrap(), b"old\n");
    press(&mut lab, "ctrl-s");
    assert_eq!(file_on(replayed(&lab).present(), 0, "notes").unwrap(), b"new old\n");
}
