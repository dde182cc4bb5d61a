//! From a session to many seeds: the key that runs two policies, and `new --from` with a recording.

use super::view::{press, rerun, run};
use crate::support::sandbox::Sandbox;
use crate::support::seeds::assert_repeats;
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::cell::Cell;
use std::time::Duration;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::keymap::Action;
use swarmlab::internals::tui::{self, Lab, export};

const CREATE: &str = "docker service create -d --name web --replicas 3 --reserve-cpu 1 nginx";

/// The Scheduler view after these lines, one second apart.
fn lab(lines: &[&str]) -> Lab {
    let mut config = WorldConfig::swarm(0, 1, 2);
    config.catalogue = built_in_images();
    let mut lab = Lab::new(Timeline::new(Session::new(&config)), Config::default(), Vec::new());
    lab.resize(120, 40);
    lines.iter().for_each(|line| run(&mut lab, line, 1));
    lab.act(Action::View(4));
    lab
}

fn screen(lab: &mut Lab) -> String {
    let mut buffer = Buffer::empty(Rect::new(0, 0, 120, 40));
    lab.show(&mut buffer);
    export::text(&buffer)
}

fn run_slices(lab: &mut Lab, count: u32) {
    let left = Cell::new(count);
    lab.advance(Duration::from_millis(50), &|| left.replace(left.get().saturating_sub(1)) > 0);
}

/// Runs the seeds, and checks the dialog against its command. Returns the command's report.
#[track_caller]
fn run_seeds(lab: &mut Lab, folder: &str) -> String {
    press(lab, "S");
    run_slices(lab, u32::MAX);
    let (screen, sandbox) = (screen(lab), Sandbox::empty(folder));
    press(lab, "s y esc");
    lab.take_files().iter().for_each(|(name, text)| sandbox.write(name, text));
    let command = lab.take_copied().unwrap_or_else(|| panic!("{screen}"));
    assert_repeats(&sandbox, &command, &screen)
}

#[test]
#[ignore = "slow"]
fn the_command_has_the_policies_on_the_screen_and_gives_the_same_figures() {
    let mut lab = lab(&["policy spread; queue priority", CREATE]);
    rerun(&mut lab, "policy fullest = node.tasks + 1; queue mine blocking = task.cpu; rebalance on-join budget=2");
    let report = run_seeds(&mut lab, "seeds-custom");
    assert!(report.contains("spread+priority") && report.contains("fullest+mine+blocking+on-join"), "{report}");
    rerun(&mut lab, "policy binpack; queue first-come blocking; rebalance every=1m30s");
    let report = run_seeds(&mut lab, "seeds-built-in");
    assert!(report.contains("binpack+first-come+blocking+every=1m30s"), "{report}");
}

#[test]
fn the_runs_show_their_progress_and_can_be_cancelled() {
    let mut lab = lab(&[CREATE]);
    rerun(&mut lab, "policy binpack");
    let before = lab.timeline().present().fingerprint();
    press(&mut lab, "S");
    assert!(screen(&mut lab).contains(" 0 of 30"));
    run_slices(&mut lab, 12);
    // A stray key or click does not discard the runs.
    press(&mut lab, "x space down");
    let kind = MouseEventKind::Down(MouseButton::Left);
    lab.mouse(&MouseEvent { kind, column: 60, row: 20, modifiers: KeyModifiers::NONE });
    let text = screen(&mut lab);
    assert!(text.contains(" of 30") && !text.contains(" 0 of 30") && !text.contains('→'), "{text}");
    press(&mut lab, "esc");
    let text = screen(&mut lab);
    assert!(!text.contains(" of 30") && text.contains("B binpack"), "{text}");
    assert_eq!(lab.timeline().present().fingerprint(), before);
    assert_eq!(lab.take_files(), []);
}

#[test]
#[ignore = "slow"]
fn a_side_whose_policy_changes_is_not_reported_as_one_policy() {
    let script = "echo 'policy spread' > change.sh; . ./change.sh";
    let changed = "swarm, then spread";
    for (lines, name) in
        [([CREATE, "policy spread"], changed), ([CREATE, script], changed), ([script, CREATE], "spread")]
    {
        let mut lab = lab(&lines);
        rerun(&mut lab, "policy binpack");
        let report = run_seeds(&mut lab, "seeds-changing");
        assert!(report.contains(&format!("Differences are from {name}, paired")), "{report}");
    }
    let mut lab = lab(&[CREATE, "policy spread"]);
    rerun(&mut lab, "policy binpack");
    press(&mut lab, "= tab");
    lab.paste("policy swarm");
    press(&mut lab, "enter S");
    assert!(screen(&mut lab).contains("A: swarm  "), "{}", screen(&mut lab));
}

#[test]
#[ignore = "slow"]
fn a_recording_becomes_the_scenario_that_save_writes() {
    let mut lab = Lab::new(tui::Sandbox::Zones.start(), Config::default(), Vec::new());
    run(&mut lab, CREATE, 2);
    let recording = lab.timeline().recording();
    let sandbox = Sandbox::empty("new-from-recording");
    sandbox.write("lab.rec", &recording.to_text());
    let result = sandbox.run("sweep lab.rec --seeds 1..2", "");
    assert!(result.status == Some(2) && result.stderr.contains("new NAME --from lab.rec"), "{}", result.stderr);
    sandbox.ok("new x --from lab.rec", "");
    assert_eq!(Ok(sandbox.read("x.toml")), swarmlab::internals::scenario::write::scenario(&recording, "x"));
    assert!(sandbox.ok("run x.toml", "").contains(&recording.fingerprint.unwrap().to_string()));
    assert_eq!(sandbox.run("new x --from lab.rec", "").status, Some(2));

    sandbox.write("cut.rec", &recording.to_text()[..200]);
    let result = sandbox.run("new y --from cut.rec", "");
    assert!(result.status == Some(2) && result.stderr.starts_with("cut.rec: "), "{}", result.stderr);
    assert!(!sandbox.0.join("y.toml").exists());
}

#[test]
fn hosts_images_and_ties_survive_the_export() {
    let text = r#"
        format = 1
        name = "own"
        duration = "8s"
        ties = "shuffled"
        policy.placement = "binpack"
        cluster.host = [
          { name = "boss", role = "manager", availability = "drain", labels = { "a.b" = "c d" } },
          { name = "n", count = 2, cpus = 1.25, memory = "1500m", gpus = 2, arch = "aarch64", zones = ["a", "b"] },
        ]
        images."shop/app:1" = { memory = "1g", cpu = "20ms", preloaded = ["all"], healthcheck = { interval = "1s" } }
        images.nginx = { pull = "3s" }
        workload = [{ name = "app", image = "shop/app:1", count = 2, every = "1s" }, { name = "web" }]
    "#;
    let run = |text: &str| Scenario::parse("own", text).unwrap().run(&RunOptions::default()).session.recording();
    let recording = run(text);
    let exported = run(&swarmlab::internals::scenario::write::scenario(&recording, "own").unwrap());
    assert_eq!(exported.fingerprint, recording.fingerprint);
    assert_eq!(exported.to_text().split("[[input]]").next(), recording.to_text().split("[[input]]").next());
    let slow = run(&format!("{text}cluster.network.latency = '50ms'"));
    assert!(swarmlab::internals::scenario::write::scenario(&slow, "own").is_err());
}
