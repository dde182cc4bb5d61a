//! Runs `swarmlab shell` in a pseudo-terminal: completion, history, Ctrl-C and container shells.
//!
//! `session` has unit tests for completion and pacing. Each step here waits for text on the screen, so no test depends
//! on the machine's speed.
#![allow(clippy::disallowed_methods, reason = "driving a real terminal needs sleeps")]

use crate::support::folder;
use crate::support::terminal::Person;
use portable_pty::PtySize;
use std::thread::sleep;
use std::time::Duration;
use swarmlab::session::{Recording, Session};

#[test]
#[cfg_attr(not(unix), ignore = "needs a Unix pseudo-terminal")]
fn an_interrupted_create_continues_and_the_recording_replays() {
    let home = folder("interrupt");
    let file = home.join("lab.rec");
    let path = file.to_str().expect("a path in UTF-8");
    let person = Person::new(&home, &["--managers", "1", "--workers", "1", "--record", path]);
    person.sees("m1 0s$");
    // Tab completes a unique prefix.
    person.types("docker serv\tcrea\t--name never --constraint node.labels.a==b nginx\r");
    person.sees("overall progress: 0 out of 1 tasks");
    person.sees("no suitable node");
    let size = PtySize { rows: 20, cols: 70, pixel_width: 0, pixel_height: 0 };
    person.terminal.resize(size).expect("a terminal can be made smaller");
    person.types("\x03");
    person.sees("Operation continuing in background.");
    person.types("docker service ps --format 'still {{.Name}}' nev\t\r");
    person.sees("still never.1");
    person.is_asked_by("s$");
    // At an empty prompt, the first Ctrl-C only prints how to exit.
    person.types("\x03");
    person.sees("leave the lab");
    person.is_asked_by("s$");
    assert_eq!(person.leaves("\x03"), 0);
    let recording = Recording::parse(&std::fs::read_to_string(&file).expect("the file exists")).expect("valid input");
    let replayed = Session::replay(&recording).expect("the recording replays");
    assert_eq!(Some(replayed.session.fingerprint()), recording.fingerprint);
}

#[test]
#[cfg_attr(not(unix), ignore = "needs a Unix pseudo-terminal")]
fn history_persists_except_for_lines_that_start_with_a_space() {
    let home = folder("history");
    let person = Person::new(&home, &["--hosts", "1"]);
    person.sees("h1 0s$");
    person.types("echo first-'line'\r");
    person.sees("\nfirst-line");
    person.types(" echo 'secret'-line\r");
    person.sees("\nsecret-line");
    assert_eq!(person.leaves("exit 3\r"), 3);
    let person = Person::new(&home, &["--hosts", "1"]);
    person.sees("h1 0s$");
    // Two presses of Up skip `exit 3` and the line that began with a space.
    person.types("\x1b[A\x1b[A");
    person.sees("h1 0s$ echo first-'line'");
    person.types("\x15cat <<EOF\rone\rtwo\rEOF\r");
    person.sees("\none\ntwo\n");
    assert_eq!(person.leaves("\x04"), 0);
}

#[test]
#[cfg_attr(not(unix), ignore = "needs a Unix pseudo-terminal")]
fn a_shell_in_a_container_has_a_prompt_of_its_own() {
    let home = folder("exec");
    let person = Person::new(&home, &["--hosts", "1"]);
    person.sees("h1 0s$");
    person.types("docker run -d --name box nginx\r");
    person.sees("s$ ");
    person.types("docker exec -it box sh\r");
    person.sees("/ #");
    person.types("hostname -i; echo in-'side'\r");
    person.sees("\nin-side");
    // Ctrl-C goes to the process in the container.
    person.types("sleep 1000000\r");
    person.interrupts();
    person.types("echo still-'there'\r");
    person.sees("\nstill-there");
    person.is_asked_by("/ #");
    // Input typed ahead of `exit` goes to the host's shell.
    person.types("exit\recho out-'side'\recho far-'out'\r");
    person.sees("\nout-side");
    person.sees("\nfar-out");
    assert_eq!(person.leaves("\x04"), 0);
}

#[test]
#[cfg_attr(not(unix), ignore = "needs a Unix pseudo-terminal")]
fn ctrl_p_ctrl_q_detaches_from_a_container() {
    let home = folder("detach");
    let person = Person::new(&home, &["--hosts", "1"]);
    person.sees("h1 0s$");
    person.types("docker run -it --name box nginx sh\r");
    person.sees("/ #");
    // Ctrl-Z goes to the container and does not suspend swarmlab.
    person.types("\x1a");
    person.types("echo in-'side'\r");
    person.sees("\nin-side");
    // Until the line editor is back, the terminal takes Ctrl-Q for flow control.
    person.is_asked_by("/ #");
    person.types("\x10\x11");
    person.is_asked_by("s$");
    person.types("docker ps --format '{{.Names}} {{.State}}'\r");
    person.sees("\nbox running");
    assert_eq!(person.leaves("\x04"), 0);
}

#[test]
#[cfg_attr(not(unix), ignore = "needs a Unix pseudo-terminal")]
fn virtual_time_runs_while_the_user_types_and_is_recorded() {
    let home = folder("clock");
    let person = Person::before(true, &home, &home, &["shell", "--record", "r.rec"]);
    person.sees("m1 0s$");
    sleep(Duration::from_millis(300));
    assert_eq!(person.leaves("exit\r"), 0);
    let recording = Recording::parse(&std::fs::read_to_string(home.join("r.rec")).unwrap()).unwrap();
    assert!(recording.inputs.last().unwrap().at.at.nanos() >= 300_000_000);
    Session::replay(&recording).unwrap();
}
