//! Work is never lost or overwritten, and other people's files are safe to open.
#![cfg(target_os = "linux")]
#![allow(clippy::disallowed_methods, reason = "processes are killed after a real delay")]

use crate::support::sample;
use crate::support::sandbox::Sandbox;
use crate::support::terminal::Pty;
use std::os::unix::fs::{PermissionsExt, symlink};
use swarmlab::internals::engine::{Seed, limits};
use swarmlab::internals::session::{Recording, Session};

#[test]
#[ignore = "slow"]
fn a_kill_loses_at_most_the_last_input() {
    let modes = ["learn 2", "learn 2 --plain", "present 2", "shell --hosts 1"];
    for round in sample(0..52_usize, 13) {
        let mut random = Seed(0).stream("kill", &round);
        let sandbox = Sandbox::empty("kill");
        let mode = modes[round % modes.len()];
        let args: Vec<&str> = mode.split(' ').chain(["--record", "r.rec"]).collect();
        let terminal = Pty::spawn(round % 2 == 1, &sandbox.0, &sandbox.0, &args);
        if mode.starts_with("learn") {
            terminal.answer_id("");
        }
        terminal.wait_for_text("s$");
        terminal.send("\r");
        let confirmed = 1 + random.below(4);
        for line in 0..confirmed {
            terminal.send(&format!("echo line$(({line}))\r"));
            terminal.wait_for_text(&format!("line{line}"));
        }
        terminal.send("docker swarm init\r");
        std::thread::sleep(std::time::Duration::from_micros(random.below(40_000)));
        terminal.send_signal(if round % 3 == 0 { "HUP" } else { "KILL" });
        drop(terminal);
        let text = sandbox.read("r.rec");
        assert_eq!(text.matches("echo line").count() as u64, confirmed, "{mode}");
        Session::replay(&Recording::parse(&text).unwrap()).unwrap();
        if mode.starts_with("learn") {
            assert!(sandbox.read("swarmlab/lessons/progress.toml").contains("started"));
        }
    }
}

#[test]
#[ignore = "slow"]
fn earlier_attempts_are_kept() {
    let sandbox = Sandbox::with_fixtures("attempts");
    let stored = "data/swarmlab/lessons/init-join.rec";
    let finished = sandbox.read(stored);
    sandbox.ok("learn 2 --plain --record hand.rec", "");
    assert_eq!(sandbox.read(stored), finished);
    sandbox.ok("learn 2 --student s1", "\nmine=kept\n");
    sandbox.ok("learn 2 --student S1", "\n");
    assert_eq!(sandbox.read(&format!("{stored}~")), finished);
    assert!(sandbox.ok("learn 2 --student s1", "echo is-$mine\n").contains("is-kept"));
}

#[test]
fn a_failed_write_keeps_the_old_recording() {
    let sandbox = Sandbox::empty("full");
    sandbox.ok("shell --record r.rec", "echo a\n");
    let before = sandbox.read("r.rec");
    let script = "trap '' XFSZ; ulimit -f 2; printf 'echo a\necho b\n' | \"$0\" shell --record r.rec";
    let mut shell = std::process::Command::new("sh");
    let result = shell.args(["-c", script, env!("CARGO_BIN_EXE_swarmlab")]).current_dir(&sandbox.0).output().unwrap();
    assert_eq!((result.status.code(), sandbox.read("r.rec")), (Some(2), before));
}

#[test]
#[ignore = "slow"]
fn other_files_are_refused_or_backed_up() {
    let sandbox = Sandbox::with_fixtures("overwrite");
    sandbox.write("notes.txt", "mine");
    for (line, file) in [
        ("shell --record notes.txt", "notes.txt"),
        ("grade --out class/student-1.rec class/student-2.rec", "class/student-1.rec"),
        ("run scenarios/saved.toml --json ./scenarios/saved.toml", "scenarios/saved.toml"),
        ("sweep kill-node --seeds 1..1 --json scenarios/saved.toml", "scenarios/saved.toml"),
    ] {
        let before = sandbox.read(file);
        let result = sandbox.run(line, "echo ran\n");
        assert_eq!((result.status, result.stdout.as_str(), sandbox.read(file)), (Some(2), "", before), "{line}");
    }
    sandbox.ok("run kill-node --json notes.txt", "");
    sandbox.ok("run scenarios/saved.toml --json notes.txt", "");
    assert_eq!(sandbox.read("notes.txt~"), "mine");
    assert!(!sandbox.0.join("notes.txt~2").exists(), "an earlier report is simply replaced");

    sandbox.ok("shell", "wait 1s\nsave s.toml\nwait 1s\nsave s.toml\n");
    let edited = sandbox.read("s.toml") + "[[expect]]\nat = \"1s\"\ncheck = \"raft.quorum\"\n";
    sandbox.write("s.toml", &edited);
    sandbox.ok("shell", "wait 1s\nsave s.toml\n");
    assert_eq!(sandbox.read("s.toml~"), edited);
}

#[test]
fn replayed_lines_cannot_touch_real_files() {
    let sandbox = Sandbox::empty("replayed");
    sandbox.write("private.txt", "confidential\n");
    let mut session = Session::new(&swarmlab::internals::swarm::world::WorldConfig::swarm(0, 1, 0));
    let terminal = session.open(swarmlab::internals::net::HostId(0), None);
    session.type_lines(terminal, "sleep 1; put private.txt as a; save stolen.rec").unwrap();
    sandbox.write("received.rec", &session.recording().to_text());
    sandbox.ok("play received.rec --plain", "wait 5s\nsave mine.rec\n");
    assert!(!sandbox.0.join("stolen.rec").exists());
    assert!(!sandbox.read("mine.rec").contains("confidential"));
    assert_eq!(sandbox.ok("play mine.rec --plain", "put private.txt as a\ncat a\n"), "confidential\n");
}

#[test]
fn scenario_files_cannot_link_outside_their_folder() {
    let sandbox = Sandbox::empty("links");
    sandbox.ok("new in/s", "");
    sandbox.write("in/s.toml", &(sandbox.read("in/s.toml") + "[files]\na = \"link/p.txt\"\n"));
    for (target, status) in [("../outside", 2), ("inside", 0)] {
        sandbox.write(&format!("in/{target}/p.txt"), "text");
        symlink(target, sandbox.0.join("in/link")).unwrap();
        assert_eq!(sandbox.run("check in/s.toml", "").status, Some(status));
        std::fs::remove_file(sandbox.0.join("in/link")).unwrap();
    }
}

#[test]
fn control_characters_from_a_file_do_not_reach_the_terminal() {
    let sandbox = Sandbox::empty("controls");
    sandbox.ok("shell --record r.rec", "docker service create -q --name w --label 'a=\x1b]0;TITLE\x07' nginx\n");
    let inspect = "docker service inspect w -f '{{.Spec.Labels.a}}'\n";
    for output in [sandbox.ok("why r.rec w.1", ""), sandbox.ok("play r.rec --plain", inspect)] {
        assert!(output.contains("TITLE") && !output.contains(['\x1b', '\x07']), "{output:?}");
    }
}

#[test]
fn autosaved_data_is_private() {
    let sandbox = Sandbox::empty("private");
    sandbox.ok("--plain", "echo a\n");
    let mode = |path: &str| sandbox.0.join(path).metadata().unwrap().permissions().mode() & 0o777;
    assert_eq!((mode("data/swarmlab"), mode("data/swarmlab/last.rec")), (0o700, 0o600));
}

#[test]
fn exceeding_a_limit_names_the_limit() {
    let sandbox = Sandbox::empty("limits");
    let jobs = "docker service create -d --mode replicated-job --replicas 100000 --max-concurrent 1 nginx\n".repeat(2);
    for (line, stdin, status, limit) in [
        ("shot kill-node --at 0s --until 2h -o a.cast", String::new(), 2, "2000".to_owned()),
        ("shell", format!("echo {}\n", "a".repeat(70_000)), 2, limits::LINE_BYTES.to_string()),
        ("shell", jobs, 1, limits::MAX_TASKS.to_string()),
    ] {
        let result = sandbox.run(line, &stdin);
        assert!(result.status == Some(status) && result.stderr.contains(&limit), "{line}: {}", result.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn a_data_folder_that_cannot_be_created_is_reported_at_the_start_and_on_exit() {
    let sandbox = Sandbox::empty("no-data-folder");
    sandbox.write("data/swarmlab", "a file");
    for mode in ["--plain", "learn 2 --plain"] {
        let result = sandbox.run(mode, "echo a\necho b\n");
        assert_eq!(result.stderr.matches("data/swarmlab").count(), 2, "{mode}: {}", result.stderr);
    }
    assert_eq!(sandbox.run("shell", "echo a\n").stderr, "", "a script has no autosave");
    sandbox.write("swarmlab", "a file");
    let terminal = Pty::spawn(true, &sandbox.0, &sandbox.0, &["learn", "2"]);
    terminal.answer_id("");
    terminal.wait_for_text("not saved");
}

#[test]
fn a_failed_save_fails_its_line_in_a_script() {
    let sandbox = Sandbox::empty("failed-save");
    let result = sandbox.run("shell", "set -e\nsave no/such/x\necho rc $?\n");
    assert_eq!((result.status, result.stdout.as_str()), (Some(1), ""));
    assert_eq!(sandbox.ok("shell", "save no/such/x\necho rc $?\nsave x.rec\necho rc $?\n"), "rc 1\nrc 0\n");
}

#[test]
fn a_failed_save_in_the_past_fails_too() {
    let sandbox = Sandbox::empty("failed-save-past");
    assert_eq!(sandbox.run("shell", "wait 10s\nseek 5s\nsave no/such/x\n").status, Some(1));
    assert_eq!(sandbox.run("shell", "wait 10s\nseek 5s\nsave x.rec\n").status, Some(0));
}

#[test]
fn an_undo_in_a_script_keeps_the_earlier_timeline_in_the_data_folder() {
    let sandbox = Sandbox::empty("undo-in-script");
    sandbox.ok("shell --record lab.rec", "echo first > a\nundo\necho second > a\nundo\necho third > a\n");
    assert!(sandbox.read("lab.rec").contains("third") && !sandbox.0.join("lab.rec~").exists());
    let listed = sandbox.ok("play --list", "");
    assert!(listed.contains("echo first") && listed.contains("echo second"), "{listed}");
}

#[test]
fn an_undo_keeps_the_earlier_timeline_beside_the_file_if_the_data_folder_is_unusable() {
    let sandbox = Sandbox::empty("undo-without-data-folder");
    sandbox.write("data", "a file");
    sandbox.ok("shell --record lab.rec", "echo first > a\nundo\necho second > a\n");
    assert!(sandbox.read("lab.rec").contains("second") && sandbox.read("lab.rec~").contains("first"));
}

#[test]
fn too_many_jobs_and_too_large_shards_are_refused() {
    let sandbox = Sandbox::empty("limits-of-sweeps");
    let jobs = sandbox.run("sweep kill-node --seeds 1..2 --jobs 2000", "");
    assert!(jobs.status == Some(2) && jobs.stderr.contains("1024"), "{}", jobs.stderr);
    for name in ["1.json", "2.json"] {
        std::fs::File::create(sandbox.0.join(name)).unwrap().set_len(300 << 20).unwrap();
    }
    let merged = sandbox.run("merge 1.json 2.json", "");
    assert!(merged.status == Some(2) && merged.stderr.contains(&(512 << 20).to_string()), "{}", merged.stderr);
}
