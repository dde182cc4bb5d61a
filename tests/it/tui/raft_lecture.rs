//! Stepping through Raft, and what its view keeps on the screen during a lecture.

use super::live::Ui;
use super::{press, render};
use crate::support::sandbox::Sandbox;
use crate::support::{cases, root};
use serde_json::json;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::manager::steps::RaftStep;
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::{Lab, export};

const SIZE: (u16, u16) = (100, 30);

fn five_managers(seed: u64) -> Lab {
    let timeline = Timeline::new(Session::new(&WorldConfig::swarm(seed, 5, 0)));
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.resize(SIZE.0, SIZE.1);
    lab.pass(Duration::from_secs(18));
    lab
}

fn step(lab: &Lab) -> Option<RaftStep> {
    let world = lab.timeline().session().world();
    world.env.latest_raft_step.at(world.now()).map(|(_, step)| step.clone())
}

/// The screen without the rows that show the time.
fn view(lab: &mut Lab) -> String {
    Vec::from_iter(export::text(&render(lab, SIZE)).lines().take(12)).join("\n")
}

#[test]
#[ignore = "slow"]
fn a_few_presses_reach_the_new_leader_and_each_shows_something_new() {
    for seed in 0..u64::from(cases(8)) {
        let mut lab = five_managers(seed);
        lab.enter("kill m1");
        press(&mut lab, "esc 2");
        let (mut seen, mut candidacies) = (vec![(lab.timeline().now(), view(&mut lab))], 0);
        while !matches!(step(&lab), Some(RaftStep::Won { .. })) {
            press(&mut lab, ".");
            candidacies += usize::from(matches!(step(&lab).unwrap(), RaftStep::Campaigned { .. }));
            let screen = view(&mut lab);
            assert_ne!(screen, seen.last().unwrap().1);
            assert!(!screen.contains("heartbeats arrive") && !screen.contains('…'), "{screen}");
            seen.push((lab.timeline().now(), screen));
        }
        assert!(candidacies > 1 || seen.len() - 1 <= 15, "seed {seed}: {} presses", seen.len() - 1);
        let steps = &seen[1..];
        for (key, expected) in
            steps.iter().rev().skip(1).map(|it| (",", it)).chain(steps[1..].iter().map(|it| (".", it)))
        {
            press(&mut lab, key);
            assert_eq!((lab.timeline().now(), view(&mut lab)), *expected, "seed {seed}");
        }
    }
}

#[test]
fn stepping_changes_no_fingerprint() {
    let [mut stepped, mut played] = [0, 0].map(five_managers);
    let end = Time::ZERO + Duration::from_secs(90);
    for lab in [&mut stepped, &mut played] {
        lab.enter("kill m1");
    }
    press(&mut stepped, "esc 2 > . . . . , , . . . . . . > < end . .");
    for lab in [&mut stepped, &mut played] {
        lab.pass(end - lab.timeline().now());
    }
    assert_eq!(stepped.timeline().recording().to_text(), played.timeline().recording().to_text());
}

#[test]
fn a_steady_cluster_runs_on_for_two_minutes() {
    for key in [".", ">"] {
        let mut lab = five_managers(0);
        press(&mut lab, &format!("esc 2 {key}"));
        assert_eq!(lab.timeline().now(), Time::ZERO + Duration::from_secs(138));
        assert_eq!(lab.speed(), 0);
    }
}

#[test]
#[ignore = "slow"]
fn a_key_event_is_the_overwriting_of_a_write_which_stays_in_view() {
    let mut lab = five_managers(0);
    lab.enter("partition m1 m2 | m3 m4 m5; timeout 1 docker network create -d overlay lost; wait 30s");
    lab.pass(Duration::from_secs(35));
    lab.enter("for n in $(seq 20); do ssh m3 docker network create -d overlay n$n; done; heal");
    press(&mut lab, "esc 2");
    let has_stopped = (0..200).any(|_| {
        press(&mut lab, ">");
        matches!(step(&lab), Some(RaftStep::Overwrote(it)) if it.command.is_some())
    });
    let Some(RaftStep::Overwrote(overwrite)) = step(&lab).filter(|_| has_stopped) else { panic!("no stop") };
    let screen = export::text(&render(&mut lab, (120, 40)));
    let indexes = screen.lines().skip_while(|line| !line.contains("Raft log")).nth(1).unwrap();
    assert!(screen.contains("docker network create -d overlay lost"), "{screen}");
    assert!(indexes.contains(&format!(" {} ", overwrite.entry.index)), "{screen}");
}

fn lecture(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("lecture-{name}"));
    sandbox.copy_in(&root().join("tests/cases/lecture"), ".");
    sandbox
}

#[test]
#[ignore = "slow"]
fn the_event_log_has_the_overwritten_write_and_with_verbose_the_refused_votes() {
    let sandbox = lecture("log");
    sandbox.run("run lecture.toml --trace t.jsonl", "");
    let trace = sandbox.read("t.jsonl");
    let overwrite = trace.lines().find(|line| line.contains("\"overwritten\"")).unwrap();
    assert!(overwrite.contains("docker service scale -d web=7"));
    let [brief, verbose] = ["", "--verbose"].map(|flag| sandbox.run(&format!("run demo-raft {flag}"), "").stdout);
    assert!(brief.contains("overwrites") && verbose.contains("overwrites"));
    assert!(!brief.contains("denies") && verbose.contains("denies"));
}

#[test]
#[ignore = "slow"]
fn a_talkative_step_hides_the_log_at_no_other_stop_and_a_question_keeps_the_view() {
    let sandbox = lecture("rows");
    for (size, at) in [("100x30", "1m40s"), ("100x30", "2m10s"), ("120x35", "2m10s"), ("80x24", "2m10s")] {
        let screen = sandbox.ok(&format!("shot lecture.toml --size {size} --at {at}"), "");
        assert!(!screen.contains("Hidden: Raft log") && screen.contains("[3]"), "{screen}");
    }
    let keys = "i k i l l space m 2 enter";
    let screen = sandbox.run_with(&["shot", "lecture.toml", "--at", "92s", "--keys", keys], "").stdout;
    assert!(screen.contains("[2 Raft]"), "{screen}");
}

#[test]
#[ignore = "slow"]
fn a_comparison_gives_the_leader_its_own_term() {
    let sandbox = Sandbox::empty("lecture-term");
    let script = "partition m1 | m2 m3; wait 2m; look raft; save two.rec";
    let look = sandbox.run_with(&["shell", "--workers", "0", "-c", script], "").stdout;
    let keys = "i f o r k enter k i l l space m 3 enter esc =";
    let screen = sandbox.run_with(&["shot", "two.rec", "--keys", keys], "").stdout;
    assert!(screen.contains("m3, term 3") && !screen.contains("m3, term 8"), "{look}{screen}");
}

#[test]
fn the_lab_starts_with_five_managers() {
    let sandbox = Sandbox::empty("lecture-managers");
    let output = sandbox.ok("--managers 5 --workers 1 --plain", "docker node ls -q -f role=manager | wc -l\n");
    assert!(output.lines().any(|line| line.trim_end().ends_with('5')), "{output}");
    assert_eq!(sandbox.run("--managers 5 run kill-node", "").status, Some(2));
}

#[test]
#[ignore = "slow"]
fn the_lecture_shows_the_log_at_every_stop_and_explains_its_votes_and_its_overwrite() {
    let mut ui = Ui::open(json!({ "scenario": { "name": "demo-raft" } }), "en", SIZE);
    let total = ui.picture()["slide"]["total"].as_u64().unwrap();
    let mut commentaries = String::new();
    for _ in 0..total {
        ui.press("esc pagedown pagedown");
        let screen = ui.screen();
        assert!(screen.contains("Raft log") && !screen.contains("Hidden"), "{screen}");
        commentaries += ui.picture()["logs"]["commentary"].as_str().unwrap();
    }
    assert!(total <= 14);
    for scene in ["votes for m3", "m3 won the election", "overlay lost`", "m4 denies m2"] {
        assert!(commentaries.contains(scene), "{scene}: {commentaries}");
    }
}
