//! `swarmlab drill`: planted weaknesses and their fixes, clusters, confidentiality and reports.

use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};
use swarmlab::internals::drill::{Drill, Options, Report};

const ROBUST_STACK: &str = "\
services:
  web:
    image: shop/web:1
    volumes: []
    deploy:
      replicas: 2
      update_config:
        parallelism: 1
        order: stop-first
        failure_action: rollback
        delay: 100ms
      placement: {}
      resources: {}
      restart_policy: {}
    healthcheck: { test: exit 0, interval: 5s }
volumes:
  data:
";

/// One manager that runs no tasks, and two workers.
const CLUSTER: &str = r#"cluster.host = [
  { name = "m1", role = "manager", availability = "drain" }, { name = "w1" }, { name = "w2" },
]"#;

fn options() -> Options {
    let mut options = Options::default();
    (options.name, options.files) = ("app".into(), vec!["stack.yml".into()]);
    options
}

fn prepare(options: &Options, files: &[(&str, &str)]) -> Result<Drill, String> {
    Drill::prepare(options, &|path| {
        let file = files.iter().find(|(name, _)| path.ends_with(name));
        file.map(|(_, text)| text.as_bytes().to_vec()).ok_or("does not exist".into())
    })
}

fn report(drill: &Drill, only: &str) -> Value {
    let mut report = Report::new(drill);
    for experiment in drill.experiments.iter().filter(|it| it.name.starts_with(only) || it.fixed_seed().is_some()) {
        report.add(experiment, &experiment.run(1), "");
    }
    report.to_json()
}

fn findings(stack: &str, only: &str) -> Vec<Value> {
    let mut options = options();
    options.cluster = Some("cluster.toml".into());
    let drill = prepare(&options, &[("stack.yml", stack), ("cluster.toml", CLUSTER)]).unwrap();
    report(&drill, only)["findings"].as_array().unwrap().clone()
}

/// Replaces the lines that have the same keys as `settings`.
fn with_settings(stack: &str, settings: &[&str]) -> String {
    settings.iter().fold(stack.to_owned(), |stack, setting| {
        let old = stack.lines().map(str::trim).find(|line| line.split(':').next() == setting.split(':').next());
        stack.replacen(old.unwrap(), setting, 1)
    })
}

#[test]
fn a_robust_stack_has_no_findings() {
    assert_eq!(json!(findings(ROBUST_STACK, "")), json!([]));
}

#[test]
#[ignore = "slow"]
fn each_weakness_is_found_and_its_suggested_fix_removes_it() {
    let check = |id: &str, experiment: &str, planted: &[&str], line: u64, suggestion: &str, fix: &str| {
        let weak = with_settings(ROBUST_STACK, planted);
        let found = findings(&weak, experiment);
        let [finding] = &found[..] else { panic!("{id}: {found:#?}") };
        assert_eq!((&finding["id"], &finding["line"]), (&json!(id), &json!(line)), "{finding}");
        assert!(finding["fix"].as_str().unwrap().contains(suggestion), "{finding}");
        assert_eq!(json!(findings(&with_settings(&weak, &[fix]), experiment)), json!([]), "{id}");
    };
    check("update-downtime", "update", &["replicas: 1"], 9, "order to start-first", "order: start-first");
    check("update-downtime", "update", &["parallelism: 0"], 8, "parallelism to 1", "parallelism: 1");
    let crowded = ["order: start-first", "placement: { max_replicas_per_node: 1 }"];
    check("update-stuck", "update", &crowded, 9, "order to stop-first", "order: stop-first");
    check("no-rollback", "broken", &["failure_action: pause"], 10, "to rollback", "failure_action: rollback");
    check(
        "rollback-downtime",
        "broken",
        &["healthcheck: { disable: true }"],
        15,
        "add a health",
        "healthcheck: { test: exit 0 }",
    );
    let reserve = |size| format!("resources: {{ reservations: {{ memory: {size} }} }}");
    check("no-spare-capacity", "node-loss", &[&reserve("5G")], 13, "lower", &reserve("3G"));
    let pinned = "placement: { constraints: [node.hostname == w1] }";
    check("volume-left-behind", "drain", &["replicas: 1", "volumes: ['data:/data']"], 4, "node.hostname", pinned);
    check("single-point-of-failure", "node-loss", &["replicas: 1"], 6, "replicas to 2", "replicas: 2");
    let restart = |condition| format!("restart_policy: {{ condition: {condition} }}");
    check("not-restarted", "drain", &[&restart("none")], 14, "to any", &restart("any"));
}

#[test]
fn an_unhealthy_server_is_not_mistaken_for_a_one_shot_service() {
    let settings = ["healthcheck: { test: exit 1, interval: 5s }", "restart_policy: { condition: on-failure }"];
    let found = json!(findings(&with_settings(ROBUST_STACK, &settings), "none"));
    assert_eq!((&found[0]["id"], &found[0]["key"]), (&json!("not-converged"), &json!("healthcheck")), "{found}");
}

#[test]
fn the_generated_cluster_and_stand_ins_satisfy_the_stack() {
    let stack = "
services:
  a: { image: a/a, networks: [edge], deploy: { placement: { constraints: [node.labels.zone == a] } } }
  b: { image: a/b, secrets: [key], deploy: { placement: { constraints: [node.labels.zone == b] } } }
  c: { image: a/c, volumes: ['./c:/c'], deploy: { placement: { constraints: [node.hostname == Db.example] } } }
  d: { image: a/d, deploy: { resources: { reservations: { memory: 20G } } } }
  e: { image: a/e, deploy: { placement: { constraints: [node.id == abc, node.platform.arch == aarch64] } } }
networks: { edge: { external: true } }
secrets: { key: { external: true } }
";
    let report = report(&prepare(&options(), &[("stack.yml", stack)]).unwrap(), "none");
    assert_eq!(report["findings"], json!([]));
    for assumed in ["network edge", "secret key", "zone=a", "zone=b", "80 GiB", "bind mount", "aarch64"] {
        assert!(report["assumptions"].to_string().contains(assumed), "{assumed}: {report:#}");
    }
}

#[test]
fn a_real_cluster_is_read_from_node_inspect() {
    let mut lab = swarmlab::Lab::new(1, 1);
    lab.run("docker node update --label-add disk=ssd w1").unwrap();
    let nodes = lab.run("docker node inspect m1 w1").unwrap();
    let mut options = options();
    options.cluster = Some("nodes.json".into());
    let drill = |disk: &str, nodes: &str| {
        let stack =
            with_settings(ROBUST_STACK, &[&format!("placement: {{ constraints: [node.labels.disk == {disk}] }}")]);
        prepare(&options, &[("stack.yml", &stack), ("nodes.json", nodes)]).map(|drill| report(&drill, "none"))
    };
    assert_eq!(drill("ssd", &nodes).unwrap()["passed"], true);
    assert_eq!(drill("hdd", &nodes).unwrap()["findings"][0]["id"], "not-converged");
    assert!(drill("ssd", "[{}]").unwrap_err().contains("node 1 has no valid Description.Hostname"));
}

#[test]
fn a_change_lists_restarts_and_reveals_no_confidential_value() {
    let old = "
services:
  same: { image: a/a, env_file: app.env, secrets: [key], labels: { auth: $TOKEN }, environment: [INHERITED] }
  edited: { image: a/b, environment: { URL: hunter2-old } }
  grown: { image: a/c, deploy: { replicas: 1 } }
  dropped: { image: a/d }
secrets: { key: { file: key.txt } }
x-unused: |
  hunter2";
    let new = old.replace("-old", "-new").replace("replicas: 1", "replicas: 2").replace("dropped", "added");
    let mut options = options();
    (options.from, options.managers, options.workers) = (vec!["old.yml".into()], Some(1), Some(0));
    options.variables.extend(["TOKEN", "INHERITED"].map(|name| (name.into(), "hunter2".into())));
    let files = [("stack.yml", new.as_str()), ("old.yml", old), ("app.env", "A=hunter2"), ("key.txt", "hunter2")];
    let drill = prepare(&options, &files).unwrap();
    let report = report(&drill, "");
    assert_eq!(
        report["changes"],
        json!({ "same": "not restarted", "edited": "restarted", "grown": "scaled", "dropped": "removed", "added": "created" })
    );
    assert!(!format!("{report} {:?}", drill.files()).contains("hunter2"));
}

#[test]
fn the_command_writes_reports_and_runnable_scenarios() {
    let sandbox = Sandbox::empty("drill");
    sandbox.write("stack.yml", "services:\n  web:\n    image: shop/web:1\n    ports: ['80:80']\n");
    let drill = "drill stack.yml --managers 1 --workers 0 --only update --seeds 1..1";
    let report: Value = sandbox.ok(&format!("{drill} --json - --out out --report r.html"), "").parse().unwrap();
    assert!(report["services"]["web"]["update"]["failed_requests"].as_u64() > Some(0), "{report:#}");
    assert!(sandbox.read("r.html").contains("start-first"));
    sandbox.ok("run out/update.toml", "");
    assert_eq!(sandbox.run(&format!("{drill} --max-outage 0s --junit r.xml"), "").status, Some(1));
    assert!(sandbox.read("r.xml").contains("<failure"));
    assert_eq!(sandbox.run(&format!("{drill} --json stack.yml"), "").status, Some(2));

    sandbox.edit("stack.yml", "['80:80']", "80");
    let invalid = sandbox.run(drill, "");
    assert!(invalid.status == Some(2) && invalid.stderr.starts_with("stack.yml:4: "), "{}", invalid.stderr);
}
