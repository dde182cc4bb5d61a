//! Settings without effect are reported once, and never as part of a command's output.

use super::assert_has;
use crate::support::sandbox::Sandbox;
use swarmlab::Lab;

const CREATE: &str = "docker service create -d --limit-cpu 1 nginx >/dev/null 2>&1";

fn settings(lab: &Lab) -> Vec<String> {
    lab.assumptions().iter().filter_map(|text| text.split('`').nth(1)).map(str::to_owned).collect()
}

#[test]
fn the_prompt_shows_each_assumption_once() {
    let result = Sandbox::empty("assume-once").run("shell --managers 1 --workers 0", &format!("{CREATE}\n{CREATE}\n"));
    assert_eq!(
        result.stderr,
        "swarmlab: note: `--limit-cpu` has no effect unless an image has the key `cpu` or `cpu_idle`\n"
    );
}

#[test]
fn reports_list_assumptions() {
    let sandbox = Sandbox::empty("assume-reports");
    let cluster = "[cluster]\nmanagers = 1\ndaemon = { snapshot_interval = 5 }";
    sandbox.write(
        "s.toml",
        &format!("format = 1\nname = \"s\"\nduration = \"2s\"\n{cluster}\n[[step]]\nat = \"0s\"\nrun = \"{CREATE}\"\n"),
    );
    for command in ["run s.toml", "sweep s.toml --seeds 1..2"] {
        assert_has(
            &sandbox.ok(&format!("{command} --json r.json --report r.html"), ""),
            "Assumptions:\n  - `--limit-cpu`",
        );
        assert_has(&sandbox.read("r.html"), "<h3>Assumptions</h3>");
        let report: serde_json::Value = serde_json::from_str(&sandbox.read("r.json")).unwrap();
        assert_eq!(report["assumptions"].as_array().map(Vec::len), Some(2), "{report}");
    }
}

#[test]
fn only_the_parts_of_a_flag_without_effect_are_reported() {
    let mut lab = Lab::new(1, 0);
    lab.run("docker service create -d --log-driver local --log-opt tag=a --log-opt max-size=1m --mount type=tmpfs,dst=/a,tmpfs-mode=700,tmpfs-size=1m nginx").unwrap();
    assert_eq!(settings(&lab), ["--mount tmpfs-size"]);
}

#[test]
fn compose_keys_without_effect_are_reported() {
    let mut lab = Lab::new(1, 0);
    lab.put_file("s.yml", "services: {a: {image: nginx, depends_on: [a], sysctls: [net.a=1], volumes: ['v1:/v:nocopy']}}\nvolumes: {v1: }");
    lab.run("docker stack deploy -d -c s.yml s").unwrap();
    assert_eq!(settings(&lab), ["depends_on", "sysctls"]);
}
