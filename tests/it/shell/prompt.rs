//! Runs `swarmlab shell` in a pseudo-terminal: completion, history, Ctrl-C and container shells.
//!
//! `session` has unit tests for completion and pacing. Each step here waits for text on the screen, so no test depends
//! on the machine's speed.
#![allow(clippy::disallowed_methods, reason = "driving a real terminal needs sleeps")]

use crate::support::scratch_folder;
use crate::support::terminal::Pty;
use portable_pty::PtySize;
use std::thread::sleep;
use std::time::Duration;
use swarmlab::internals::session::{Recording, Session};

#[test]
#[cfg(unix)]
fn an_interrupted_create_continues_and_the_recording_replays() {
    let home = scratch_folder("interrupt");
    let file = home.join("lab.rec");
    let path = file.to_str().expect("a path in UTF-8");
    let terminal = Pty::shell(&home, &["--managers", "1", "--workers", "1", "--record", path]);
    terminal.wait_for_text("m1 0s$");
    // Tab completes a unique prefix.
    terminal.send("docker serv\tcrea\t--name never --constraint node.labels.a==b nginx\r");
    terminal.wait_for_text("overall progress: 0 out of 1 tasks");
    terminal.wait_for_text("no suitable node");
    let size = PtySize { rows: 20, cols: 70, pixel_width: 0, pixel_height: 0 };
    terminal.terminal.resize(size).expect("a terminal can be made smaller");
    terminal.send("\x03");
    terminal.wait_for_text("Operation continuing in background.");
    terminal.send("docker service ps --format 'still {{.Name}}' nev\t\r");
    terminal.wait_for_text("still never.1");
    terminal.wait_for_prompt("s$");
    // At an empty prompt, the first Ctrl-C only prints how to exit.
    terminal.send("\x03");
    terminal.wait_for_text("leave the lab");
    terminal.wait_for_prompt("s$");
    assert_eq!(terminal.exit_with("\x03"), 0);
    let recording = Recording::parse(&std::fs::read_to_string(&file).expect("the file exists")).expect("valid input");
    let replayed = Session::replay(&recording).expect("the recording replays");
    assert_eq!(Some(replayed.session.fingerprint()), recording.fingerprint);
}

#[test]
#[cfg(unix)]
fn history_persists_except_for_lines_that_start_with_a_space() {
    let home = scratch_folder("history");
    let terminal = Pty::shell(&home, &["--hosts", "1"]);
    terminal.wait_for_text("h1 0s$");
    terminal.send("echo first-'line'\r");
    terminal.wait_for_text("\nfirst-line");
    terminal.send(" echo 'secret'-line\r");
    terminal.wait_for_text("\nsecret-line");
    assert_eq!(terminal.exit_with("exit 3\r"), 3);
    let terminal = Pty::shell(&home, &["--hosts", "1"]);
    terminal.wait_for_text("h1 0s$");
    // Two presses of Up skip `exit 3` and the line that began with a space.
    terminal.send("\x1b[A\x1b[A");
    terminal.wait_for_text("h1 0s$ echo first-'line'");
    terminal.send("\x15cat <<EOF\rone\rtwo\rEOF\r");
    terminal.wait_for_text("\none\ntwo\n");
    assert_eq!(terminal.exit_with("\x04"), 0);
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn a_shell_in_a_container_has_a_prompt_of_its_own() {
    let home = scratch_folder("exec");
    let terminal = Pty::shell(&home, &["--hosts", "1"]);
    terminal.wait_for_text("h1 0s$");
    terminal.send("docker run -d --name box nginx\r");
    terminal.wait_for_text("s$ ");
    terminal.send("docker exec -it box sh\r");
    terminal.wait_for_text("/ #");
    terminal.send("hostname -i; echo in-'side'\r");
    terminal.wait_for_text("\nin-side");
    // Ctrl-C goes to the process in the container.
    terminal.send("sleep 1000000\r");
    terminal.interrupt();
    terminal.send("echo still-'there'\r");
    terminal.wait_for_text("\nstill-there");
    terminal.wait_for_prompt("/ #");
    // Input typed ahead of `exit` goes to the host's shell.
    terminal.send("exit\recho out-'side'\recho far-'out'\r");
    terminal.wait_for_text("\nout-side");
    terminal.wait_for_text("\nfar-out");
    assert_eq!(terminal.exit_with("\x04"), 0);
}

#[test]
#[cfg(unix)]
fn every_line_typed_during_a_command_runs() {
    let terminal = Pty::shell(&scratch_folder("type-ahead"), &["--hosts", "1", "--pace", "1x"]);
    terminal.wait_for_text("h1 0s$");
    terminal.send("echo has-'begun'; sleep 2\r");
    terminal.wait_for_text("\nhas-begun");
    terminal.send("echo 'a'1\recho 'a'2\recho 'a'3\rfor n in 4 5; do\recho a$n\rdone\recho 'a'6\r");
    for number in 1..=6 {
        terminal.wait_for_text(&format!("\na{number}"));
    }
    terminal.wait_for_prompt("s$");
    assert_eq!(terminal.exit_with("\x04"), 0);
}

#[test]
#[cfg(unix)]
fn ctrl_p_ctrl_q_detaches_from_a_container() {
    let home = scratch_folder("detach");
    let terminal = Pty::shell(&home, &["--hosts", "1"]);
    terminal.wait_for_text("h1 0s$");
    terminal.send("docker run -it --name box nginx sh\r");
    terminal.wait_for_text("/ #");
    // Ctrl-Z goes to the container and does not suspend swarmlab.
    terminal.send("\x1a");
    terminal.send("echo in-'side'\r");
    terminal.wait_for_text("\nin-side");
    // Until the line editor is back, the terminal takes Ctrl-Q for flow control.
    terminal.wait_for_prompt("/ #");
    terminal.send("\x10\x11");
    terminal.wait_for_prompt("s$");
    terminal.send("docker ps --format '{{.Names}} {{.State}}'\r");
    terminal.wait_for_text("\nbox running");
    assert_eq!(terminal.exit_with("\x04"), 0);
}

#[test]
#[cfg(unix)]
fn virtual_time_runs_while_the_user_types_and_is_recorded() {
    let home = scratch_folder("clock");
    let terminal = Pty::spawn(true, &home, &home, &["shell", "--record", "r.rec"]);
    terminal.wait_for_text("m1 0s$");
    sleep(Duration::from_millis(300));
    assert_eq!(terminal.exit_with("exit\r"), 0);
    let recording = Recording::parse(&std::fs::read_to_string(home.join("r.rec")).unwrap()).unwrap();
    assert!(recording.inputs.last().unwrap().at.at.nanos() >= 300_000_000);
    Session::replay(&recording).unwrap();
}
