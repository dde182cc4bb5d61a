//! Draws sessions on the questions of the Policy lab, and checks what their experiments must have in common.

use super::{Engine, Sandbox, Ui, output_of, report, seeds_on_page, warning_kinds};
use crate::support::full_run;
use base64::prelude::BASE64_STANDARD;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

const QUESTIONS: [&str; 4] = ["spread-or-pack", "unequal-hosts", "keep-apart", "who-goes-next"];
const STACK: &str = "services: { app: { image: nginx, deploy: { replicas: 2 } } }";
const QUERIES: [&str; 4] = ["docker service ls", "docker service ps own | grep -c Running", "why", "look"];

/// The label on the screen and the JSON key of each metric that `=` shows for every question.
const METRICS: [(&str, &str); 7] = [
    ("Nodes used", "nodes_used"),
    ("Pending time, s", "pending_seconds"),
    ("Failed tasks", "failed_tasks"),
    ("Failed requests", "failed_requests"),
    ("Latency p95, ms", "latency_p95_ms"),
    ("Migrations", "migrations"),
    ("Imbalance, %", "imbalance"),
];

#[derive(Clone, Copy, Debug)]
enum Action {
    Label,
    Scale,
    Fault,
    Join,
    PastedId,
    Put,
    Editor,
    Interrupt,
}

/// A question that has played to its end, with the focus on the prompt.
fn open(question: &str) -> Ui {
    let mut ui = Ui::open(json!({ "scenario": { "name": question } }), "en", (120, 40));
    ui.press("end i");
    ui
}

fn run(ui: &mut Ui, line: &str) {
    ui.enter(line);
    ui.watch(2);
}

fn workers(ui: &mut Ui) -> Vec<String> {
    let names = output_of(ui.replay(), "docker node ls -f role=worker --format '{{.Hostname}}'");
    names.lines().map(str::to_owned).collect()
}

fn perform(ui: &mut Ui, action: Action, random: &mut ChaCha8Rng) {
    let workers = workers(ui);
    let worker = workers.choose(random).map_or("m1", String::as_str);
    match action {
        Action::Label => run(ui, &format!("docker node update --label-add disk=ssd {worker}")),
        Action::Scale => run(ui, &format!("docker service scale -d own={}", random.random_range(1..6))),
        Action::Fault => {
            // Under another seed or policy, the scenario may have killed this worker.
            run(ui, "heal all");
            run(ui, &format!("kill {worker}"));
            run(ui, "heal all");
        }
        Action::Join => {
            let advice = output_of(ui.replay(), "docker swarm join-token worker");
            run(ui, &format!("ssh {worker} docker swarm leave"));
            run(ui, &format!("ssh {worker} {}", advice.lines().last().unwrap().trim()));
        }
        Action::PastedId => {
            let id = output_of(ui.replay(), "docker service ls -q -f name=own");
            run(ui, &format!("docker service update -d --label-add by=id {id}"));
        }
        Action::Put => {
            ui.input(json!({ "upload": { "stack.yml": BASE64_STANDARD.encode(STACK) } }));
            run(ui, "put stack.yml as copy.yml");
            run(ui, "docker stack deploy -d -c copy.yml site");
        }
        Action::Editor => {
            run(ui, "nano grow.sh");
            ui.enter("docker service scale -d own=3");
            ui.press("ctrl-s ctrl-x");
            run(ui, "sh grow.sh");
        }
        Action::Interrupt => {
            run(ui, "docker service create --name huge --reserve-cpu 500 nginx");
            ui.press("ctrl-c");
            ui.watch(1);
        }
    }
}

/// The report of the recording that `S` offers.
fn report_of(ui: &mut Ui, sandbox: &Sandbox, seeds: &str) -> Value {
    let file = seeds_on_page(ui, &[])["file"].take();
    sandbox.write("lab.rec", file[1].as_str().unwrap());
    report(sandbox, &format!("lab.rec --seeds {seeds}"))
}

/// Requires the figures on the screen, to their last digit.
#[track_caller]
fn assert_same_figures(shown: &Value, own_seed: &Value, context: &str) {
    for (label, key) in METRICS {
        let row = shown.as_array().unwrap().iter().find(|row| row[0] == label).expect(label);
        for side in 0..2 {
            let text = row[1][side].as_str().unwrap().trim_start_matches('≥');
            let value = own_seed["values"][side].get(key).expect(key).as_f64();
            let decimals = text.split_once('.').map_or(0, |(_, fraction)| fraction.len());
            let margin = 0.500_01 / 10_f64.powi(decimals as i32);
            let is_same = match (text.parse::<f64>().ok(), value) {
                (Some(shown), Some(value)) => (shown - value).abs() <= margin,
                (shown, value) => shown == value,
            };
            assert!(is_same, "{context}: {label} of side {side} is {text} on the screen, and {value:?} in the report");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_drawn_session_is_repeated_with_the_figures_of_its_rerun() {
    use Action::*;
    let sandbox = Sandbox::empty("experiment-drawn");
    for seed in 0..if full_run() { 24 } else { 4 } {
        let mut random = ChaCha8Rng::seed_from_u64(seed as u64);
        let mut ui = open(QUESTIONS[seed % QUESTIONS.len()]);
        if random.random_bool(0.5) {
            run(&mut ui, &format!("seek {}s", random.random_range(3..20)));
            run(&mut ui, "fork");
        }
        run(&mut ui, "docker service create -d --name own --replicas 2 nginx");
        let mut actions = vec![Label, Scale, PastedId, Put, Editor, Interrupt];
        // One question has only its manager.
        let has_workers = !workers(&mut ui).is_empty();
        if has_workers {
            actions.extend([Fault, Join]);
        }
        actions.shuffle(&mut random);
        // A host that has joined again has two nodes, so its name is ambiguous.
        actions.sort_by_key(|action| matches!(action, Join));
        for &action in &actions {
            perform(&mut ui, action, &mut random);
        }
        let context = format!("session {seed}: {actions:?}");
        let shown = ui.picture()["comparison"]["metrics"].take();
        let before = report_of(&mut ui, &sandbox, "1..3");
        assert!(!warning_kinds(&before).contains(&"failed_input"), "{context}: {}", before["warnings"]);
        assert_same_figures(&shown, &before["results"][0], &context);
        let recording = sandbox.read("lab.rec");
        assert!(recording.contains("interrupt = true") && recording.contains("swarmlab: editor"), "{context}");
        assert_eq!(recording.contains("SWMTKN"), has_workers, "{context}");

        run(&mut ui, QUERIES.choose(&mut random).unwrap());
        assert_eq!(report_of(&mut ui, &sandbox, "1..3")["results"], before["results"], "{context}");
    }
}

#[test]
#[ignore = "slow"]
fn an_unused_label_at_the_end_reverses_no_verdict() {
    let sandbox = Sandbox::empty("experiment-verdicts");
    for question in &QUESTIONS[..if full_run() { QUESTIONS.len() } else { 1 }] {
        let mut ui = open(question);
        run(&mut ui, "docker node update --label-add disk=ssd m1");
        let labelled = report_of(&mut ui, &sandbox, "1..10");
        let plain = report(&sandbox, &format!("{question} --seeds 1..10"));
        let mut decided = 0;
        for (metric, rows) in plain["metrics"].as_object().unwrap() {
            let opposite = match rows[1]["verdict"].as_str() {
                Some("lower") => "higher",
                Some("higher") => "lower",
                _ => continue,
            };
            assert_ne!(labelled["metrics"][metric][1]["verdict"], opposite, "{question}: {metric}");
            decided += usize::from(labelled["metrics"][metric][1]["verdict"] == rows[1]["verdict"]);
        }
        assert!(decided > 0, "{question}");
    }
}
