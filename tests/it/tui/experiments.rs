//! Any session as an experiment: `S` in the terminal UI and on the page, and `swarmlab compare FILE.rec`.

mod drawn;

use super::live::Ui;
use crate::support::sandbox::Sandbox;
use crate::support::seeds::assert_repeats;
use crate::support::terminal::Pty;
use crate::support::{compiled, root};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::net::HostId;
use swarmlab::internals::observe::{View, WorldView};
use swarmlab::internals::session::{Recording, Session, TerminalId};

const PACKING: &str = "--policy swarm --policy binpack";
const CREATE: &str = "docker service create -d --name web --replicas 4 --reserve-cpu 0.5 nginx";

/// A folder with the files of tests/cases/explorer.
fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    for file in ["join.lab", "narrow.toml", "one-draw.lab", "own-stack.lab", "stack.yml"] {
        sandbox.copy_in(&root().join("tests/cases/explorer").join(file), file);
    }
    sandbox
}

/// The script of a case, which saves a recording instead of a scenario.
fn recorded(sandbox: &Sandbox, script: &str) -> String {
    sandbox.read(script).replace(".toml", ".rec")
}

fn report(sandbox: &Sandbox, arguments: &str) -> Value {
    sandbox.ok(&format!("compare {arguments} --json -"), "").parse().unwrap()
}

/// A metric of A and of B under each seed.
fn values(report: &Value, metric: &str) -> Vec<[Value; 2]> {
    let results = report["results"].as_array().unwrap().iter();
    results.map(|result| [0, 1].map(|side| result["values"][side][metric].clone())).collect()
}

fn warning_kinds(report: &Value) -> Vec<&str> {
    report["warnings"].as_array().unwrap().iter().map(|warning| warning["kind"].as_str().unwrap()).collect()
}

/// What a command would print at the end of a session.
fn output_of(mut session: Session, line: &str) -> String {
    let terminal = session.open(HostId(0), None);
    session.type_lines(terminal, line).unwrap();
    session.run_terminal(terminal, session.world().now() + Duration::from_secs(30));
    session.done_since(session.done() - 1)[0].text.trim().to_owned()
}

fn open_file(sandbox: &Sandbox, file: &str) -> Ui {
    Ui::open(json!({ "recording": sandbox.read(file) }), "en", (120, 50))
}

/// Opens the dialog through the page's requests, and returns it after these ticks. The page's clock stands still in a
/// test, so one tick runs all seeds.
fn seeds_on_page(ui: &mut Ui, ticks: &[u64]) -> Value {
    ui.input(json!({ "graphical": true }));
    let mut reply = ui.input(json!("runSeeds"));
    for tick in ticks {
        reply = ui.input(json!({ "tick": tick }));
    }
    ui.input(json!("closeSeeds"));
    ui.input(json!({ "graphical": false }));
    reply["panes"]["picture"]["comparison"]["seeds"].take()
}

fn run_on_page(ui: &mut Ui) -> Value {
    seeds_on_page(ui, &[1_000])
}

fn summary(dialog: &Value) -> &str {
    dialog["progress"]["finished"]["summary"].as_str().unwrap()
}

/// Sets B with the keys, runs the seeds, and checks the dialog against the page's and against its command.
#[track_caller]
fn run_seeds(sandbox: &Sandbox, file: &str, policy: &str) -> String {
    let mut ui = open_file(sandbox, file);
    ui.press("esc 5 = ctrl-u");
    ui.enter(policy);
    ui.press("S");
    ui.watch(1);
    let screen = ui.screen();
    let saved = ui.press("s")["downloads"][0].take();
    sandbox.write(saved[0].as_str().unwrap(), saved[1].as_str().unwrap());
    assert_repeats(sandbox, ui.press("y")["copied"].as_str().unwrap(), &screen);
    let dialog = run_on_page(&mut ui);
    assert_eq!(dialog["file"], saved);
    assert!(summary(&dialog).lines().all(|line| screen.contains(line)), "{screen}");
    screen
}

#[test]
#[ignore = "slow"]
fn an_unused_label_leaves_each_seed_its_own_workload_and_faults() {
    let sandbox = cases("experiment-label");
    sandbox.ok("play --plain workload-packing --seed 3", &recorded(&sandbox, "one-draw.lab"));
    let scenario = report(&sandbox, &format!("workload-packing {PACKING} --seeds 4..12"));
    let session = report(&sandbox, &format!("one-draw.rec {PACKING} --seeds 4..12"));
    for metric in ["failed_requests", "tasks_lost", "failed_expectations"] {
        assert_eq!(values(&session, metric), values(&scenario, metric), "{metric}");
    }
    let screen = run_seeds(&sandbox, "one-draw.rec", "policy binpack");
    assert!(screen.contains("workload-packing from the start"), "{screen}");
    assert!(!compiled("Failed requests .*→.*lower").is_match(&screen), "{screen}");
}

#[test]
#[ignore = "slow"]
fn every_seed_stops_the_scenario_at_the_fork() {
    let sandbox = Sandbox::empty("experiment-fork");
    sandbox
        .ok("play --plain workload-packing --seed 2", "seek 30s\nfork\ndocker service ps build-2\nwait 1m\nsave f.rec");
    let report = report(&sandbox, &format!("f.rec {PACKING} --seeds 1..4"));
    // The load and the fault come after the fork. Seed 1 has no build-2, but that line only looks.
    for metric in ["failed_requests", "tasks_lost", "failed_expectations"] {
        assert_eq!(values(&report, metric), vec![[Value::Null, Value::Null]; 4], "{metric}");
    }
    assert_eq!(warning_kinds(&report), [""; 0]);
    assert!(report["notes"][0].as_str().unwrap().contains("stops it at 30s"), "{}", report["notes"]);
    let mut ui = open_file(&sandbox, "f.rec");
    ui.input(json!({ "compare": [1, "policy binpack"] }));
    ui.press("esc 5 S");
    assert!(ui.screen().contains("stops it at 30s"), "{}", ui.screen());
}

#[test]
#[ignore = "slow"]
fn a_branch_has_its_own_end_of_the_scenario() {
    let sandbox = Sandbox::empty("experiment-branches");
    let script = "seek now\nundo\nwait 20s\nsave undone.rec\nseek branch-1\nsave whole.rec";
    sandbox.ok("play --plain spread-or-pack", script);
    assert_eq!(values(&report(&sandbox, "undone.rec --seeds 2..2"), "tasks_lost"), [[Value::Null, Value::Null]]);
    let [whole, scenario] =
        ["whole.rec", "spread-or-pack"].map(|file| report(&sandbox, &format!("{file} --seeds 1..3")));
    assert_eq!(whole["metrics"]["failed_requests"], scenario["metrics"]["failed_requests"]);
}

#[test]
#[ignore = "slow"]
fn a_pasted_token_joins_the_swarm_of_every_seed() {
    let sandbox = cases("experiment-token");
    sandbox.write("rec.lab", &recorded(&sandbox, "join.lab"));
    sandbox.ok("shell --hosts 2 rec.lab", "");
    let report = report(&sandbox, "join.rec --policy swarm --policy swarm+on-join --seeds 0..9");
    assert_eq!(values(&report, "migrations"), vec![[json!(0.0), json!(3.0)]; 10]);
    assert_eq!(warning_kinds(&report), [""; 0]);
    assert!(run_seeds(&sandbox, "join.rec", "rebalance on-join").contains("Migrations"));
}

#[test]
#[ignore = "slow"]
fn the_ids_of_nodes_services_and_networks_are_translated_and_others_get_a_warning() {
    let sandbox = Sandbox::empty("experiment-ids");
    let start = format!("docker network create -d overlay back\n{CREATE}\nwait 10s\n");
    sandbox.ok("shell", &format!("{start}save start.rec"));
    let id = |line: &str| output_of(open_file(&sandbox, "start.rec").replay(), line);
    let (service, node) = (id("docker service ls -q"), id("docker node inspect w1 --format '{{.ID}}'"));
    let network = id("docker network ls -q -f name=back");
    let task = id("docker service ps -q -f name=web.1 web");
    let lines = format!(
        "docker node update --availability drain {}\ndocker network rm {network}\n\
         echo 'docker service scale -d {service}=6' > grow.sh\nsh grow.sh\ndocker inspect {task}\nwait 20s\n",
        &node[..5]
    );
    sandbox.ok("shell", &format!("{start}{lines}save ids.rec\nT={task}\nsave task.rec"));
    assert_eq!(warning_kinds(&report(&sandbox, &format!("ids.rec {PACKING} --seeds 1..4"))), [""; 0]);
    let report = report(&sandbox, &format!("task.rec {PACKING} --seeds 1..4"));
    assert_eq!(warning_kinds(&report), ["unknown_id"]);
    assert!(report["warnings"][0]["error"].as_str().unwrap().contains(&task));
}

#[test]
#[ignore = "slow"]
fn a_stack_file_and_a_score_of_ones_own_get_many_seeds_and_open_again() {
    let sandbox = cases("experiment-stack");
    sandbox.write("rec.lab", &recorded(&sandbox, "own-stack.lab"));
    sandbox.ok("shell rec.lab", "");
    run_seeds(&sandbox, "own-stack.rec", "policy fullest = node.tasks");

    sandbox.write("mine.cel", "// The fullest node.\nnode.tasks\n");
    let program = Pty::start_in(&sandbox.0, &sandbox.0, &["play", "own-stack.rec", "--record", "kept.rec"]);
    program.wait_for_text("Scheduler");
    program.send("\x1b");
    program.wait_for_text("i prompt");
    program.send("5=\x15mine.cel\r");
    program.wait_for_text("B mine");
    assert_eq!(program.exit_with("q"), 0);
    for file in ["mine.cel", "stack.yml"] {
        std::fs::remove_file(sandbox.0.join(file)).unwrap();
    }
    let mut ui = open_file(&sandbox, "kept.rec");
    let saved = ui.recording().end;
    ui.watch(1);
    assert!(ui.screen().contains("B mine"), "{}", ui.screen());
    assert_eq!(ui.recording().end, saved);
    assert_eq!(ui.picture()["comparison"]["sides"][1]["line"], "policy mine = node.tasks");
    assert_eq!(report(&sandbox, "kept.rec --seeds 1..2")["policies"][1]["name"], "mine");
}

#[test]
fn the_policy_dialog_takes_a_file_that_was_dropped_on_the_page() {
    let mut ui = Ui::open(json!("sandbox"), "en", (120, 40));
    for (name, score) in [("roomy.cel", "-node.tasks"), ("bad.cel", "1 +\nnode.taks")] {
        ui.input(json!({ "upload": { name: BASE64_STANDARD.encode(score) } }));
    }
    for (line, expected) in [("bad.cel", "bad.cel:2: "), ("none.cel", "none.cel: no such file")] {
        ui.press("esc 5 = ctrl-u");
        ui.enter(line);
        assert!(ui.screen().contains(expected), "{}", ui.screen());
    }
    ui.input(json!({ "compare": [1, "roomy.cel; queue priority"] }));
    assert_eq!(ui.picture()["comparison"]["sides"][1]["line"], "policy roomy = -node.tasks; queue priority");
}

#[test]
#[ignore = "slow"]
fn a_change_that_fails_under_other_seeds_is_named_and_leaves_no_verdict() {
    let sandbox = Sandbox::empty("experiment-failure");
    let script = "seek 30s\nfork\ndocker service scale -d wbe=2\ndocker service rm build-2 | cat\nwait 5s\nsave f.rec";
    sandbox.run("play --plain workload-packing --seed 2", script);
    let report = report(&sandbox, &format!("f.rec {PACKING} --seeds 1..8"));
    assert_eq!(warning_kinds(&report), ["failed_input"]);
    assert_eq!(report["metrics"]["nodes_used"][1]["verdict"], "incomplete");
    assert_eq!(sandbox.run(&format!("compare f.rec {PACKING} --seeds 1..1 --strict"), "").status, Some(1));
    let mut ui = open_file(&sandbox, "f.rec");
    ui.input(json!({ "compare": [1, "policy binpack"] }));
    let dialog = run_on_page(&mut ui);
    ui.press("esc 5 S");
    ui.watch(1);
    let text = summary(&dialog);
    assert!(text.contains("docker service rm build-2") && !text.contains("wbe") && !text.contains('→'), "{text}");
    let screen = ui.screen();
    assert!(text.lines().all(|line| screen.contains(line)), "{screen}");
}

#[test]
#[ignore = "slow"]
fn the_dialog_shows_the_error_of_a_score() {
    let sandbox = Sandbox::empty("experiment-score");
    sandbox.ok("shell --managers 1 --workers 1", &format!("{CREATE}\nwait 2s\nsave lab.rec"));
    let mut ui = open_file(&sandbox, "lab.rec");
    ui.input(json!({ "compare": [1, "policy share = node.cpu_reserved / node.tasks"] }));
    let dialog = run_on_page(&mut ui);
    sandbox.write("b.rec", dialog["file"][1].as_str().unwrap());
    let report = report(&sandbox, "b.rec --seeds 1..1");
    assert_eq!(warning_kinds(&report), ["failed_score"]);
    assert!(summary(&dialog).contains(report["warnings"][0]["error"].as_str().unwrap()), "{dialog}");
}

#[test]
#[ignore = "slow"]
fn queries_in_a_script_change_no_other_seed() {
    let sandbox = Sandbox::empty("experiment-queries");
    // After the first, these take the same time whatever comes before them.
    let create = CREATE.replace("nginx", "-p 80:80 nginx");
    let lines = [&create, "wait 8s", "load w1 rate=5/s for=4s arrivals=poisson &", "wait 1s", "kill w1", "wait 20s"];
    let results = ["", "docker service ls\ndocker node ps | wc -l\nwhy web\n"].map(|queries| {
        sandbox.ok("shell", &(lines.map(|line| format!("{line}\n{queries}")).concat() + "save lab.rec"));
        report(&sandbox, &format!("lab.rec {PACKING} --seeds 1..4"))["results"].take()
    });
    assert_eq!(results[0], results[1]);
}

#[test]
#[ignore = "slow"]
fn a_recording_holds_the_traces_and_files_of_its_scenario() {
    let sandbox = cases("experiment-trace");
    sandbox.write("jobs.csv", "time,name,kind,cpus,lifetime\n1,job-a,job,1,5\n2,job-b,job,2,5\n");
    let scenario = r#"
        format = 1
        name = "own"
        duration = "10s"
        cluster = { managers = 1, workers = 1 }
        files = { "stack.yml" = "stack.yml" }
        workload = [{ trace = "jobs.csv" }]
        step = [{ at = "1s", run = "docker stack deploy -d -c stack.yml site" }]
    "#;
    sandbox.write("own.toml", scenario);
    let script = "seek now\ndocker service scale -d site_web=6\nwait 5s\nsave own.rec";
    let saved = sandbox.run("play --plain own.toml --set cluster.workers=2", script);
    assert!(compiled("confidential: .*jobs.csv").is_match(&saved.stderr), "{}", saved.stderr);

    let elsewhere = Sandbox::empty("experiment-elsewhere");
    elsewhere.write("own.rec", &sandbox.read("own.rec"));
    let compare = format!("compare own.rec {PACKING} --seeds 1..4");
    let whole = elsewhere.ok(&format!("{compare} --strict --csv a.csv --tasks t.csv --report r.html"), "");
    assert!(["job", "site_web", "w2"].iter().all(|name| elsewhere.read("t.csv").contains(name)));
    for shard in 1..=2 {
        elsewhere.ok(&format!("{compare} --strict --shard {shard}/2 --json {shard}.json"), "");
    }
    assert_eq!(elsewhere.ok("merge 1.json 2.json", ""), whole);
    for flag in ["--set seed=1", "--vary a=1,2", "--csv own.rec"] {
        assert_eq!(elsewhere.run(&format!("{compare} {flag}"), "").status, Some(2), "{flag}");
    }
    // A recording that lacks a trace does not get it from a file of that name.
    sandbox.edit("own.rec", "\"jobs.csv\" = ", "\"other.csv\" = ");
    let result = sandbox.run(&compare, "");
    assert!(result.status == Some(2) && result.stderr.contains("not in the recording"), "{}", result.stderr);
}

#[test]
#[ignore = "slow"]
fn an_older_recording_is_compared_with_a_note_and_an_open_incident_is_refused() {
    let sandbox = Sandbox::empty("experiment-older");
    sandbox.copy_in(&root().join("tests/cases/explorer/lab-0.9.0.rec"), "old.rec");
    assert!(open_file(&sandbox, "old.rec").picture()["comparison"].is_null());
    assert_eq!(sandbox.run("compare old.rec", "").status, Some(2));
    assert!(sandbox.ok(&format!("compare old.rec {PACKING} --seeds 1..2"), "").contains("holds no scenario"));
    sandbox.run("incident --plain --seed 1 --record open.rec", "docker node ls");
    let result = sandbox.run(&format!("compare open.rec {PACKING}"), "");
    assert!(result.status == Some(2) && result.stderr.contains("not been submitted"), "{}", result.stderr);
}

#[test]
#[ignore = "slow"]
fn saving_another_comparison_keeps_a_copy_of_ones_own_score() {
    let sandbox = Sandbox::empty("experiment-overwritten");
    let mut ui = Ui::open(json!({ "scenario": { "name": "spread-or-pack" } }), "en", (120, 40));
    ui.input(json!({ "compare": [1, "policy own = -node.tasks"] }));
    sandbox.write("kept.rec", &ui.saved_text());
    let result = sandbox.run("play --plain spread-or-pack", "save kept.rec");
    assert!(result.stderr.contains("previous content"), "{}", result.stderr);
}

#[test]
#[ignore = "slow"]
fn a_saved_scenario_says_what_it_has_frozen() {
    let sandbox = cases("experiment-export");
    let frozen = sandbox.run("play --plain workload-packing --seed 3", &sandbox.read("one-draw.lab")).stderr;
    assert!(frozen.contains("one draw of workload-packing") && !frozen.contains("token"), "{frozen}");
    let pasted = sandbox.run("shell --hosts 2 join.lab", "").stderr;
    assert!(pasted.contains("only seed 0 knows") && !pasted.contains("one draw"), "{pasted}");
    sandbox.ok("run join.toml", "");
    let plain = sandbox.run("play --plain spread-or-pack", "save plain.toml").stderr;
    assert!(!plain.contains("seed"), "{plain}");
}

#[test]
#[ignore = "slow"]
fn the_scenario_and_the_sides_are_no_marks_and_survive_opening_and_saving() {
    let sandbox = Sandbox::empty("experiment-format");
    sandbox.ok("play --plain spread-or-pack", "seek now\nmark mine\nsave first.rec");
    let text = sandbox.read("first.rec");
    let marks = Recording::parse(&text).unwrap().marks;
    assert_eq!(Vec::from_iter(marks.iter().map(|mark| mark.name.as_str())), ["mine"]);
    let first: toml::Table = text.parse().unwrap();
    assert_eq!(first["format"].as_integer(), Some(5));

    sandbox.ok("play --plain first.rec --record second.rec", "wait 1s\nsave third.rec");
    let on_page = open_file(&sandbox, "first.rec").saved_text();
    for later in [sandbox.read("second.rec"), sandbox.read("third.rec"), on_page] {
        let later: toml::Table = later.parse().unwrap();
        assert_eq!((&later["scenario"], &later["sides"]), (&first["scenario"], &first["sides"]));
    }

    for (key, value) in [("inputs", toml::Value::from(1_000_000)), ("end", "100h".into()), ("end", "soon".into())] {
        let mut damaged = first.clone();
        damaged["scenario"][key] = value;
        sandbox.write("damaged.rec", &damaged.to_string());
        let result = sandbox.run("play --plain damaged.rec", "");
        assert!(result.status == Some(2) && result.stderr.contains("scenario"), "{}", result.stderr);
    }
    // Earlier releases can open a lab that has neither.
    sandbox.ok("shell", "save plain.rec");
    assert_eq!(sandbox.read("plain.rec").parse::<toml::Table>().unwrap()["format"].as_integer(), Some(2));
}

#[test]
fn the_page_stores_a_lab_whose_only_change_is_a_score_of_ones_own() {
    let mut ui = Ui::open(json!("sandbox"), "en", (120, 40));
    let reply = ui.input(json!({ "compare": [1, "policy own = -node.tasks"] }));
    assert!(reply["saved"]["writes"].to_string().contains("policy own = -node.tasks"), "{}", reply["saved"]);
}

#[test]
#[ignore = "slow"]
fn the_file_of_an_experiment_lacks_the_private_files_that_it_has_not_read() {
    let sandbox = cases("experiment-private");
    std::fs::create_dir(sandbox.0.join("project")).unwrap();
    sandbox.write("project/stack.yml", &sandbox.read("stack.yml"));
    sandbox.write("project/.gitignore", ".env.*\n");
    sandbox.write("project/.env.production", "PASSWORD=hunter2\n");
    sandbox.ok("shell --share project", "docker stack deploy -d -c /vagrant/stack.yml site\nwait 5s\nsave lab.rec");
    let mut ui = open_file(&sandbox, "lab.rec");
    ui.input(json!({ "compare": [1, "policy binpack"] }));
    let dialog = run_on_page(&mut ui);
    let file = dialog["file"][1].as_str().unwrap();
    assert!(file.contains("replicas: 4") && !file.contains("hunter2"), "{file}");
    sandbox.write("b.rec", file);
    assert_eq!(warning_kinds(&report(&sandbox, "b.rec --seeds 1..2")), [""; 0]);
}

#[test]
fn the_table_of_groups_keeps_its_rows_in_80_columns() {
    let sandbox = cases("experiment-narrow");
    let screen =
        sandbox.run_with(&["shot", "narrow.toml", "--size", "80x50", "--keys", "5 = enter down enter"], "").stdout;
    for row in [r"GROUP +BEFORE +ADDED", r"\(none\) +0 +1", "a +0 +1", "b +0 +1"] {
        assert!(compiled(&format!("│ +{row}")).is_match(&screen), "{row}\n{screen}");
    }
}

/// A session with a web service, and its terminal.
fn serving_session() -> (Session, TerminalId) {
    let mut lab = swarmlab::Lab::with_seed(1, 1, 1);
    lab.run("docker service create -q --name web -p 80:80 --constraint node.role==worker nginx").unwrap();
    let mut session = Session::clone(lab.session());
    let terminal = session.open(HostId(0), None);
    (session, terminal)
}

fn failed_requests_of_own_seed(mut session: Session, name: &str) -> Value {
    session.run(session.world().now() + Duration::from_secs(20), |_| true);
    let sandbox = Sandbox::empty(name);
    sandbox.write("lab.rec", &session.recording().to_text());
    let report = report(&sandbox, "lab.rec --policy scenario --policy binpack --seeds 1..1");
    values(&report, "failed_requests")[0][0].clone()
}

#[test]
fn an_interrupted_load_sends_no_more_requests() {
    let (mut session, terminal) = serving_session();
    session.type_lines(terminal, "load http://m1/ rate=2/s for=10m").unwrap();
    session.run(session.world().now() + Duration::from_millis(1_200), |_| true);
    session.interrupt(terminal);
    session.type_lines(terminal, "kill w1").unwrap();
    assert_eq!(failed_requests_of_own_seed(session, "experiment-interrupted"), 0.0);
}

#[test]
fn lines_that_were_typed_at_one_instant_keep_their_place_among_its_events() {
    let (mut session, terminal) = serving_session();
    for line in ["load http://w1/ rate=1/s for=3s &", "kill w1"] {
        session.type_lines(terminal, line).unwrap();
    }
    let mut watched = session.clone();
    watched.run(session.world().now() + Duration::from_secs(20), |_| true);
    let failed = WorldView(watched.world()).requests(None).unwrap().failed;
    assert_eq!(failed_requests_of_own_seed(session, "experiment-instant"), failed as f64);
}
