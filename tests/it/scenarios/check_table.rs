//! The table of checks in a sweep's reports, and the note on fixed ties.

use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::sweep::{Trial, digest};

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("check-table-{name}"));
    sandbox.copy_in(&root().join("tests/cases/verdicts"), ".");
    sandbox
}

fn report(sandbox: &Sandbox, line: &str) -> Value {
    let result = sandbox.run(&format!("{line} --json -"), "");
    result.stdout.parse().unwrap_or_else(|_| panic!("{}", result.stderr))
}

fn named<'a>(list: &'a Value, name: &str) -> &'a Value {
    list.as_array().unwrap().iter().find(|entry| entry["name"] == name).unwrap()
}

/// The seeds and values of a measure, lowest value first.
fn ranked(measure: &Value) -> Vec<(u64, f64)> {
    let mut values: Vec<(u64, f64)> = serde_json::from_value(measure["values"].clone()).unwrap();
    values.sort_by(|a, b| a.1.total_cmp(&b.1));
    values
}

#[test]
#[ignore = "slow"]
fn a_weak_check_is_marked_although_a_sound_one_shields_it() {
    let sandbox = cases("weak");
    let line = "sweep never-replaced.toml --seeds 1..2";
    let text = sandbox.ok(&format!("{line} --json r.json --report r.html"), "");
    let report: Value = sandbox.read("r.json").parse().unwrap();
    let weak = &report["checks"][0];
    let sound = &report["checks"][1];
    assert_eq!([&weak["held_at_once"], &weak["detects_outage"]], [true, false]);
    assert_eq!([&sound["held_at_once"], &sound["detects_outage"]], [false, true]);
    assert_eq!(sound["values"][0]["requests"], 450);
    for shown in [text, sandbox.read("r.html")] {
        assert!(["held at once", "detects outage", "450"].iter().all(|part| shown.contains(part)), "{shown}");
    }
    assert_eq!(sandbox.ok(&format!("{line} --quiet"), ""), "");
}

#[test]
fn comparisons_report_their_worst_operands() {
    let report = report(&cases("operands"), "sweep margins.toml --seeds 1..1");
    for (name, verdict, expected) in [
        ("mirrored", "held", json!([[1.0, ">=", 1.0]])),
        ("computed bound", "held", json!([[3.0, "<=", 10.0]])),
        ("every task", "held", json!([[3.0, "<=", 3.0]])),
        ("no task", "held", json!([[3.0, "<=", 3.0]])),
        ("negated", "held", json!([[3.0, "<=", 7.0]])),
        ("worse after failing", "failed", json!([[1.0, "==", 3.0]])),
        ("before the fault", "held", json!([[3.0, ">", 0.0]])),
        ("short circuit", "failed", json!([[1.0, ">", 5.0], [3.0, "<", 9.0]])),
        ("every service", "held", json!([[1.0, ">=", 0.0]])),
        ("alternatives", "held", json!([[1.0, ">=", 3.0]])),
        ("no number <b>", "held", json!([])),
        ("never", "failed", json!([[null, "<=", 5.0]])),
        ("reached", "held", json!([[1.0, ">=", 1.0]])),
    ] {
        let check = named(&report["checks"], name);
        let values = check["values"].as_array().unwrap().iter();
        let values: Value = values.map(|it| json!([it["worst"], it["operator"], it["bound"]])).collect();
        assert_eq!(values, expected, "{name}");
        assert_eq!(check["verdict"], verdict, "{name}");
        assert_eq!(check["values"][0]["alternative"] == true, name == "alternatives");
    }
    let loads = &named(&report["checks"], "two loads")["values"];
    assert_eq!([&loads[0]["requests"], &loads[0]["requests_after_fault"]], [10, 0]);
    assert_eq!([&loads[1]["requests"], &loads[1]["requests_after_fault"]], [60, 49]);
}

#[test]
fn worst_values_and_seeds_agree_with_the_measures() {
    let report = report(&cases("measures"), "sweep margins.toml --seeds 1..3");
    let worst = |name: &str| {
        let value = &named(&report["checks"], name)["values"][0];
        (value["seed"].as_u64().unwrap(), value["worst"].as_f64().unwrap())
    };
    let rates = ranked(named(&report["values"], "lowest rate"));
    assert_eq!(worst("success rate"), rates[0]);
    assert_eq!(worst("typical rate"), *rates.iter().find(|(_, rate)| rate.total_cmp(&rates[1].1).is_eq()).unwrap());
    let (seed, nanos) = ranked(named(&report["measures"], "node down"))[2];
    assert_eq!(worst("node down"), (seed, nanos / 1e9));
    assert_eq!(named(&report["checks"], "typical rate")["values"][0]["requests"], 70);
}

#[test]
#[ignore = "slow"]
fn merged_shards_give_the_same_table() {
    let sandbox = cases("merge");
    for file in ["margins.toml", "never-replaced.toml"] {
        let line = format!("sweep {file} --seeds 1..2");
        let whole = sandbox.run(&format!("{line} --json whole.json --report whole.html"), "");
        for shard in 1..=2 {
            sandbox.run(&format!("{line} --shard {shard}/2 --json {shard}.json"), "");
        }
        assert_eq!(sandbox.run("merge 2.json 1.json --json all.json --report all.html", "").stdout, whole.stdout);
        assert_eq!(sandbox.read("all.json"), sandbox.read("whole.json"));
        assert_eq!(sandbox.read("all.html"), sandbox.read("whole.html"));
        assert!(!sandbox.read("all.html").contains("number <b>"));
    }
    sandbox.edit("2.json", "\"margins\"", "\"ignored\"");
    assert_eq!(report(&sandbox, "merge 1.json 2.json")["checks"][1]["values"], Value::Null);
}

#[test]
fn shards_of_an_earlier_release_claim_no_evidence() {
    let sandbox = Sandbox::empty("check-table-released");
    sandbox.copy_in(&root().join("tests/compat/993ca13/shards"), ".");
    let line = "merge sweep-1.json sweep-2.json";
    let report = report(&sandbox, line);
    let check = &report["checks"][0];
    assert_eq!(check["verdict"], "held");
    assert_eq!(
        [&report["ties"], &check["values"], &check["held_at_once"], &check["detects_outage"]],
        [&Value::Null; 4]
    );
    let text = sandbox.ok(line, "");
    assert!(text.contains("do not record") && !text.contains("ties=shuffled"), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_journal_is_resumed_only_with_the_evidence_of_a_new_run() {
    let sandbox = cases("resume");
    let line = "sweep never-replaced.toml --seeds 1..2";
    let fresh = sandbox.ok(line, "");
    let shard = report(&sandbox, &format!("{line} --shard 1/2"));
    let complete = shard["merge"]["trials"][0].clone();
    let mut without_margins = complete.clone();
    without_margins[5]["margins"].take();
    let plan = Scenario::parse("never-replaced.toml", &sandbox.read("never-replaced.toml")).unwrap();
    let without_control = Trial::run(&plan, 1).encode();
    for (trial, is_resumed) in [(complete, true), (without_margins, false), (without_control, false)] {
        let entry = format!("{} {trial}", shard["digest"].as_str().unwrap());
        let checksum = digest(&[env!("CARGO_PKG_VERSION"), &entry]);
        sandbox.write("r.json.partial", &format!("swarmlab sweep journal 1\n{checksum} {entry}\n"));
        let result = sandbox.run(&format!("{line} --json r.json"), "");
        assert_eq!(result.stderr.contains("resuming"), is_resumed);
        assert_eq!(result.stdout, fresh);
    }
}

#[test]
#[ignore = "slow"]
fn a_sweep_finds_a_hung_update_that_fixed_ties_hide() {
    let sandbox = cases("ties");
    let line = "sweep pending-slot.toml --seeds 1..20";
    assert_eq!(sandbox.run(line, "").status, Some(1));
    sandbox.ok(&format!("{line} --set ties=natural"), "");
}

#[test]
#[ignore = "slow"]
fn the_manuals_recovery_check_needs_a_running_replacement() {
    let sandbox = cases("manual");
    let page = std::fs::read_to_string(root().join("docs/ci.md")).unwrap();
    let (_, example) = page.split_once("# file: failover.toml").unwrap();
    for fault in ["kill w1", "partition w1 | m1 m2 m3 w2"] {
        for (flags, verdict) in [("--detach", "held"), ("--detach --replicas-max-per-node 1", "failed")] {
            sandbox.write("failover.toml", example.split_once("```").unwrap().0);
            sandbox.edit("failover.toml", "kill w1", fault);
            sandbox.edit("failover.toml", "--detach", flags);
            let report = report(&sandbox, "sweep failover.toml --seeds 1..1");
            let check = named(&report["checks"], "web recovers");
            assert_eq!(check["verdict"], verdict, "{fault} {flags}");
            assert_eq!(check["held_at_once"], false);
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_starter_shuffles_ties_aims_its_faults_and_detects_an_outage() {
    let sandbox = Sandbox::empty("check-table-starter");
    sandbox.ok("new first", "");
    let report = report(&sandbox, "sweep first.toml --seeds 1..3");
    assert_eq!([&report["outcome"], &report["ties"]], ["held", "shuffled"]);
    assert!(report["fault_moments"].is_object());
    assert_eq!([&report["checks"][0]["detects_outage"], &report["checks"][1]["detects_outage"]], [true; 2]);
}

#[test]
fn the_tables_fit_80_columns_with_the_names_first() {
    let text = Sandbox::empty("check-table-width").ok("sweep lose-quorum --seeds 1..1", "");
    assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
    assert!(text.contains("\n  passed   containers keep running"), "{text}");
}
