//! Everyday properties: a check fails when its property does, and the report names the cause, even after shrinking.

use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root};
use serde_json::Value;

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("properties-{name}"));
    sandbox.copy_in(&root().join("tests/cases/checks"), ".");
    sandbox
}

/// Fails unless a run fails, and `why` names the cause before its advice.
fn check_explained(sandbox: &Sandbox, arguments: &str, cause: &str) -> Result<(), String> {
    let result = sandbox.run(&format!("run --quiet {arguments}"), "");
    let words = result.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    let is_named = compiled(" why.*?Next:").find_iter(&words).any(|answer| answer.as_str().contains(cause));
    if result.status == Some(1) && is_named {
        return Ok(());
    }
    Err(format!("{arguments} does not name {cause:?}:\n{}{}", result.stdout, result.stderr))
}

fn check_row(sandbox: &Sandbox, case: &toml::Value, condition: &str) -> Result<(), String> {
    let [sound, broken, cause, scenario] =
        ["sound", "broken", "cause", "scenario"].map(|key| case[key].as_str().unwrap());
    let head = "format = 1\nname = 'row'\nduration = '3m'\nstrict = true\nties = 'shuffled'";
    sandbox.write("sound.toml", &format!("{head}\nvars.x = '{sound}'\n{scenario}{condition}"));
    sandbox.write("broken.toml", &format!("{head}\nvars.x = '{broken}'\n{scenario}{condition}"));
    let result = sandbox.run("sweep sound.toml --seeds 1..3 --quiet", "");
    if result.status != Some(0) {
        return Err(format!("the sound cluster fails:\n{}{}", result.stdout, result.stderr));
    }
    check_explained(sandbox, "broken.toml --seed 2", cause)?;
    check_explained(sandbox, "broken.toml --seed 1 --shrink --out min", cause)?;
    check_explained(sandbox, "min/row.min.toml", cause)
}

#[test]
#[ignore = "slow"]
fn each_property_of_the_manual_tells_a_sound_cluster_from_a_broken_one() {
    let manual = std::fs::read_to_string(root().join("docs/ci.md")).unwrap();
    let mut clusters: toml::Table = cases("table").read("properties.toml").parse().unwrap();
    let mut failures = Vec::new();
    for row in compiled(r"(?m)^\| (.*) \| `(\w+ = '.*')` \|").captures_iter(&manual) {
        let case = clusters.remove(&row[1]).expect("each row has a cluster");
        let sandbox = Sandbox::empty(&format!("properties-row-{}", clusters.len()));
        failures.extend(check_row(&sandbox, &case, &row[2]).err().map(|problem| format!("== {}\n{problem}", &row[1])));
    }
    assert!(failures.is_empty() && clusters.is_empty(), "{}\n{clusters}", failures.join("\n"));
}

/// The exit status of a run, then the kinds of its warnings and of its notes.
fn remarks(sandbox: &Sandbox, arguments: &str) -> String {
    let result = sandbox.run(&format!("run {arguments} --json -"), "");
    let report: Value = result.stdout.parse().unwrap_or_else(|_| panic!("{}", result.stderr));
    let mut text = result.status.unwrap().to_string();
    for list in ["warnings", "notes"] {
        for remark in report[list].as_array().unwrap() {
            text += &format!(" {list}:{}", remark["kind"].as_str().unwrap());
        }
    }
    text
}

#[test]
fn a_link_that_loses_every_packet_breaks_the_quorum_of_two_managers() {
    let sandbox = Sandbox::empty("properties-total-loss");
    for (loss, status) in [("1%", 0), ("100%", 1)] {
        let head = "format = 1\nname = 'x'\nduration = '1m'\ncluster = { managers = 2 }\n";
        let step = format!("step = [{{ at = '10s', run = 'link m1 m2 loss={loss}' }}]\n");
        sandbox.write("x.toml", &format!("{head}{step}expect = [{{ always = 'raft.quorum' }}]\n"));
        assert_eq!(sandbox.run("run x.toml", "").status, Some(status), "{loss}");
    }
}

#[test]
#[ignore = "slow"]
fn a_second_container_breaks_an_upper_bound_on_live() {
    let sandbox = cases("live");
    sandbox.edit("one-writer.toml", "always", "from = '30s'\nalways");
    let original = sandbox.read("one-writer.toml");
    for (condition, expected) in [
        (r#"services["cron"].live <= 1"#, "1 warnings:uncounted_containers"),
        ("!services.exists(s, 1 < s.live)", "1 warnings:uncounted_containers"),
        (r#"services["cron"].live <= 2"#, "0"),
        (r#"services["cron"].live >= 1"#, "0"),
        (r#"services["cron"].live == 1"#, "0 notes:uncounted_containers"),
    ] {
        sandbox.write("x.toml", &original.replace(r#"services["cron"].live <= 1"#, condition));
        assert_eq!(remarks(&sandbox, "x.toml"), expected, "{condition}");
    }
    sandbox.edit("one-writer.toml", "start-first", "stop-first");
    assert_eq!(remarks(&sandbox, "one-writer.toml"), "0");
    sandbox.edit("one-writer.toml", "cron:1", "--constraint node.role==worker cron:1");
    sandbox.edit("one-writer.toml", "docker service update", "block w1 2377 out; wait 40s; docker service update");
    assert_eq!(
        remarks(&sandbox, "one-writer.toml --set ties=natural"),
        "1 warnings:uncounted_containers notes:uncounted_containers"
    );
}

#[test]
#[ignore = "slow"]
fn answer_does_not_pass_while_one_backend_is_dead() {
    let sandbox = cases("answer");
    let results: Vec<_> =
        (1..=6).map(|seed| remarks(&sandbox, &format!("one-unreachable.toml --seed {seed}"))).collect();
    assert!(results.iter().all(|result| result.starts_with('1')), "{results:?}");
    let lucky = 1 + results.iter().position(|result| result == "1 warnings:failing_backend").unwrap();
    let awaited = format!("one-unreachable.toml --seed {lucky} --set expect.1.from=70s");
    sandbox.edit("one-unreachable.toml", "always", "eventually");
    assert_eq!(remarks(&sandbox, &awaited), "1 warnings:failing_backend");
    sandbox.edit("one-unreachable.toml", "4789", "4789; wait 1m; unblock w2");
    // With this seed, `answer` never meets the dead backend.
    assert_eq!(remarks(&sandbox, &awaited), "0 notes:untested_check");
}

#[test]
#[ignore = "slow"]
fn one_failing_backend_is_found_among_many() {
    let sandbox = cases("many");
    let original = sandbox.read("one-unreachable.toml").replace("--replicas 3", "--replicas 20");
    for fault in ["block w2 4789", "on w2; docker pause $(docker ps -q | head -1)"] {
        sandbox.write("x.toml", &original.replace("block w2 4789", fault));
        for seed in 1..=2 {
            assert!(
                ["1", "1 warnings:failing_backend"].contains(&&*remarks(&sandbox, &format!("x.toml --seed {seed}")))
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_load_that_is_only_redirected_shows_no_service() {
    let sandbox = cases("redirect");
    assert_eq!(remarks(&sandbox, "redirect.toml"), "1 warnings:unforwarded_load");
    assert!(sandbox.ok("why redirect.toml --at 2m", "").contains("not serving"));
}

#[test]
#[ignore = "slow"]
fn a_slow_election_does_not_fail_the_starter() {
    let sandbox = Sandbox::empty("properties-starter");
    sandbox.ok("new demo", "");
    assert_eq!(remarks(&sandbox, "demo.toml --seed 5100"), "0 notes:slow_election");
}

#[test]
#[ignore = "slow"]
fn the_longest_outage_is_the_one_explained() {
    check_explained(&cases("longest"), "any-node.toml --seed 4", "w2 is powered off").unwrap();
}

#[test]
#[ignore = "slow"]
fn the_repair_of_a_scenario_also_repairs_its_shrunk_form() {
    let sandbox = cases("shrunk");
    for (name, mistake, repair) in [
        ("two-zones", "--replicas 2", "--replicas 2 --placement-pref spread=node.labels.zone"),
        ("hung", "--health-interval 60s", "--health-interval 5s"),
        ("registry", "--update-parallelism 0", "--update-parallelism 1"),
    ] {
        sandbox.run(&format!("sweep {name}.toml --seeds 1..1 --shrink --out {name}"), "");
        let shrunk = format!("{name}/{name}.min.toml");
        assert_eq!(sandbox.read(&shrunk).contains("registry down"), name == "registry");
        sandbox.edit(&shrunk, mistake, repair);
        sandbox.ok(&format!("run {shrunk}"), "");
    }
}

#[test]
fn a_port_that_a_sound_cluster_does_not_open_is_explained() {
    let sandbox = cases("host-mode");
    for condition in ["answer('w1', 80) == 'ok'", "['m1', 'w1'].all(h, answer(h, 80) == 'ok')"] {
        let scenario = format!(
            "format = 1
name = 'port'
duration = '30s'
cluster = {{ managers = 1, workers = 1 }}
step = [{{ at = '0s', run = 'docker service create -d -p mode=host,published=80,target=80 nginx' }}]
expect = [{{ at = '20s', check = {condition:?} }}]"
        );
        sandbox.write("port.toml", &scenario);
        let report = sandbox.run("run --quiet port.toml", "").stdout;
        assert!(report.contains("mode=host"), "{report}");
    }
}

#[test]
fn a_power_cut_during_a_reboot_keeps_the_host_off() {
    let script = "ssh w1 sudo reboot; wait 10s; kill w1; wait 2m; docker node inspect -f '{{.Status.State}}' w1";
    assert_eq!(cases("cut-reboot").ok("shell", script).trim(), "down");
}
