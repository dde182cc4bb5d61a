//! Ignores in `x-swarmlab`.

use super::{drill, findings, options, reader};
use serde_json::{Value, json};
use swarmlab::internals::drill::Drill;

#[test]
#[ignore = "slow"]
fn an_ignore_covers_one_finding_of_one_service() {
    let stack = "x-swarmlab: { ignore: { two: { no-rollback: Watched by hand } } }
services:
  one:
    image: a/a
    healthcheck: { test: exit 0, interval: 5s }
    x-swarmlab:
      ignore: { no-rollback: Watched by hand, update-downtime: Updated at night, no-capacity: Obsolete }
  two: { image: a/b, healthcheck: { test: exit 0, interval: 5s } }";
    let run = |stack: &str| {
        drill(&options(&["stack.yml"]), &[("stack.yml", stack)], "", false, |report| {
            report.strict = true;
            (
                report.to_json(),
                report.to_sarif(&swarmlab::internals::report::ci::Checkout { directory: "/".into(), root: "/".into() }),
            )
        })
    };
    let (report, sarif) = run(stack);
    let left: Vec<_> = findings(&report).iter().map(|it| json!([it["service"], it["id"]])).collect();
    assert_eq!((json!(left), &report["passed"]), (json!([["two", "update-downtime"]]), &json!(false)));
    assert_eq!(report["ignored"][1]["reason"], "Updated at night");
    assert_eq!(
        (&report["unused_ignores"][0]["id"], &report["unused_ignores"][0]["line"]),
        (&json!("no-capacity"), &json!(7))
    );
    assert_eq!(sarif["runs"][0]["results"].as_array().unwrap().len(), 1);
    assert_eq!(run(&stack.replacen("{ no-rollback", "{ update-downtime: Fine, no-rollback", 1)).0["passed"], true);
    let (report, _) = run(&stack.replacen("{ ignore:", "{ ignore_all: { update-downtime: Internal }, ignore:", 1));
    let reasons = report["ignored"].as_array().unwrap().iter().filter(|it| it["id"] == "update-downtime");
    let reasons: Value = reasons.map(|it| json!([it["service"], it["reason"]])).collect();
    assert_eq!((reasons, &report["passed"]), (json!([["one", "Updated at night"], ["two", "Internal"]]), &json!(true)));
}

#[test]
fn a_mistake_in_an_ignore_is_an_error_at_its_line() {
    for (text, expected) in [
        ("    x-swarmlab: { ignore: { no-rolback: Fine } }", "`no-rollback`"),
        ("    x-swarmlab: { ignore: { no-rollback: } }", "reason"),
        ("    x-swarmlab: { ignore: { no-rollback: ' ' } }", "reason"),
        ("    x-swarmlab: { ignore: { no-rollback: true } }", "reason"),
        ("    x-swarmlab: { ignore: [no-rollback] }", "reason"),
        ("    x-swarmlab: no-rollback", "reason"),
        ("    x-swarmlab: { ignores: { no-rollback: Fine } }", "`ignore`"),
        ("    x-swarmlab: { ignore: { deploy-failed: Fine } }", "untested"),
        ("x-swarmlab: { ignore_all: { not-converged: Fine } }", "each service"),
        ("x-swarmlab: { ignore_all: { no-rollback: } }", "reason"),
        ("    x-swarmlab: { clusterd: true }", "`clustered`"),
        ("    x-swarmlab: { may_run_twice: 'no' }", "`false`"),
        ("    x-swarmlab: { data: /data }", "list"),
        ("    x-swarmlab: { data: [data] }", "absolute"),
        ("    x-swarmlab: { shared_paths: [/mnt] }", "top level"),
        ("x-swarmlab: { shared_paths: ['${UNSET}'] }", "empty"),
        ("x-swarmlab: { shared_volumes: [data] }", "no volume"),
        ("x-swarmlab: { services: { wbe: { clustered: true } } }", "`web`"),
        ("    x-swarm-lab: { ignore: { no-rollback: Fine } }", "`x-swarmlab`"),
        ("    x-swarmlab-ignore: { no-rollback: Fine }", "`x-swarmlab`"),
        ("    deploy: { x-swarmlab: { ignore: { no-rollback: Fine } } }", "directly in a service"),
        ("x-swarmlab: { ignore: { wbe: { no-rollback: Fine } } }", "`web`"),
        ("x-swarmlab: { ignore: { no-rollback: Fine } }", "`ignore_all`"),
        ("volumes: { data: { x-swarmlab: {} } }", "directly in a service"),
    ] {
        let stack = format!("services:\n  web:\n    image: a/a\n{text}\n");
        let error = Drill::prepare(&options(&["stack.yml"]), &reader(&[("stack.yml", &stack)])).unwrap_err();
        assert!(error.starts_with("stack.yml:4: ") && error.contains(expected), "{text}: {error}");
    }
    let old = "version: '3.6'\nservices: { web: { image: a/a, x-swarmlab: { ignore: { no-rollback: Fine } } } }";
    assert!(Drill::prepare(&options(&["stack.yml"]), &reader(&[("stack.yml", old)])).unwrap_err().contains("3.7"));
}
