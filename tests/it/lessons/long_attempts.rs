//! Without flags, a grade depends only on the file: the limit counts simulated work.

use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use serde_json::{Value, json};

const LOAD: &str = "load http://w1:8080/ rate=200/s for=1m\n";

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("long-{name}"));
    sandbox.copy_in(&root().join("tests/cases/long-attempts"), ".");
    sandbox
}

/// The state and the points.
fn grade(sandbox: &Sandbox, arguments: &str) -> Value {
    let report: Value = sandbox.run(&format!("grade {arguments} --json -"), "").stdout.parse().unwrap();
    json!([report["grades"][0]["state"], report["grades"][0]["points"]])
}

#[test]
#[ignore = "slow"]
fn loads_and_failed_deployments_cost_no_points() {
    let sandbox = cases("lesson-21");
    let deploy = "docker stack deploy -c shop.yml shop\nwait 1m\n";
    let detours = match full_run() {
        true => vec![LOAD.to_owned(), deploy.repeat(40)],
        false => vec![LOAD.replace("1m", "3s") + deploy],
    };
    for (number, detour) in detours.iter().enumerate() {
        let script = sandbox.read("lesson-21-load.txt").replace(LOAD, detour);
        sandbox.ok(&format!("learn 21 --student s{number} --record s{number}.rec"), &script);
        assert_eq!(grade(&sandbox, &format!("s{number}.rec")), json!(["passed", 54]));
    }
    if full_run() {
        assert_eq!(grade(&sandbox, "long-attempt.rec"), json!(["passed", 54]));
    }
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn an_attempt_past_the_work_limit_is_warned_and_displaces_nothing() {
    let sandbox = cases("limit");
    let first_step = "\na\n2\ndocker service create --name web --replicas 4 nginx:1.25\ndocker service ps web\n";
    // `cut` pays for each pair of a byte and a field, so this counts as much work but takes little time.
    let setup = "printf %100000s > line; fields=$(seq -s, 700)\n";
    let loops = "for i in $(seq 120); do cut -s -f $fields line; sleep 0.01; done\n".repeat(4);
    let second_step = "\na\n2\nagain\ndocker service scale web=8\ndocker service ps web\n";
    let script = format!("{first_step}{setup}{loops}{second_step}");
    let output = sandbox.run("learn 5 --student s1 --record s1.rec", &script);
    let printed = output.stdout + &output.stderr;
    let warnings = ["half of the simulation", "too long to be graded"];
    assert_eq!(warnings.map(|warning| printed.matches(warning).count()), [1, 2]);

    sandbox.write("whole.rec", &sandbox.read("data/swarmlab/lessons/spread-scale.rec"));
    assert_eq!(grade(&sandbox, "s1.rec"), json!(["open", 12]));
    assert_eq!(grade(&sandbox, "whole.rec"), json!(["unknown", 0]));
    assert_eq!(grade(&sandbox, "whole.rec --timeout 600"), json!(["open", 24]));

    std::fs::remove_file(sandbox.0.join("s1.rec")).unwrap();
    sandbox.ok("learn 5 --export exported.rec", "");
    assert_eq!(grade(&sandbox, "exported.rec"), json!(["open", 12]));

    sandbox.ok("learn 5 --student s2 --record s2.rec", first_step);
    sandbox.write("roster.csv", "Username,Grade\ns1,\ns2,\n");
    let book = sandbox.run("grade whole.rec s2.rec --roster roster.csv --gradebook out.csv", "").stderr;
    assert!(book.lines().any(|line| line.contains("s1:") && line.contains("work limit")), "{book}");
}

#[test]
#[ignore = "slow"]
fn an_attempt_past_the_event_limit_can_be_resumed() {
    let sandbox = Sandbox::empty("long-resumed");
    sandbox.copy_in(&root().join("tests/compat/2db997a/home/s1-9.rec"), "long.rec");
    // That of an earlier model is replayed by time, so it can claim any number of events.
    let text = sandbox.read("long.rec");
    let events = crate::support::compiled(r"(\[end\]\nat = .*\nevent = )\d+");
    sandbox.write("long.rec", &events.replace(&text, "${1}6000000"));
    assert_eq!(grade(&sandbox, "long.rec"), json!(["unknown", 0]));
    sandbox.copy_in(&root().join("tests/compat/2db997a/resume/lesson9.txt"), "rest.txt");
    sandbox.ok("learn 9 --student s1 --record long.rec", &sandbox.read("rest.txt"));
    assert_eq!(grade(&sandbox, "long.rec"), json!(["passed", 76]));
}
