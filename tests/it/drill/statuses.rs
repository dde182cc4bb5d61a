//! An error status that a sound stack gives without any fault is expected, visibly in each experiment.

use super::ids;
use super::verdicts::{ONE_HOST, drill};
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;

const ONLY_API: &str = "server { listen 80; location /api/ { return 200; } location / { return 404; } }";
const SEAMLESS: &str = "deploy: { replicas: 2, update_config: { order: start-first, delay: 5s } }";

fn site(name: &str, config: &str, extra: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("drill-statuses-{name}"));
    sandbox.write("site.conf", config);
    let mount = "configs: [{ source: site, target: /etc/nginx/conf.d/default.conf }]";
    let web = format!("web: {{ image: nginx, {mount}, {extra} }}");
    sandbox.write("a.yml", &format!("services:\n  {web}\nconfigs: {{ site: {{ file: site.conf }} }}\n"));
    sandbox
}

/// The requests of an experiment, and how many failed.
fn requests(report: &Value, service: &str, experiment: &str) -> [u64; 2] {
    ["requests", "failed_requests"].map(|key| report["services"][service][experiment][key].as_u64().unwrap())
}

#[test]
#[ignore = "slow"]
fn a_site_without_a_front_page_passes_and_its_scenario_counts_the_same_failures() {
    let host_port = "ports: [{ target: 80, published: 80, mode: host }], deploy: { mode: global }";
    for (extra, may_fail) in [(&*format!("ports: ['80:80'], {SEAMLESS}"), false), (host_port, true)] {
        let sandbox = site("front-page", ONLY_API, extra);
        let (status, report) = drill(&sandbox, "a.yml --managers 1 --workers 1 --seeds 1..1 --only update --out out");
        let [total, failed] = requests(&report, "web", "update");
        assert!(status == 0 && report["passed"] == true && failed < total, "{report:#}");
        assert!(may_fail || failed == 0, "{report:#}");
        let scenario = sandbox.read("out/update.toml");
        assert!(scenario.contains("expect=404"), "{scenario}");
        let check = format!("[[expect]]\ncheck = \"load('traffic-web').failed == {failed}\"\nat = \"DURATION\"\n");
        let table: toml::Table = scenario.parse().unwrap();
        assert!(table.contains_key("ties") && table.contains_key("strict"));
        let check = check.replace("DURATION", table["duration"].as_str().unwrap());
        sandbox.write("out/checked.toml", &format!("{scenario}\n{check}"));
        sandbox.ok("run out/checked.toml", "");
    }
}

#[test]
#[ignore = "slow"]
fn a_path_that_a_backend_lacks_is_expected_and_a_missing_router_is_an_outage() {
    let sandbox = Sandbox::empty("drill-statuses-traefik");
    sandbox.copy_in(&root().join("tests/cases/serving/sound-traefik.yml"), "a.yml");
    sandbox.edit("a.yml", "PathPrefix(`/`)", "PathPrefix(`/shop`)");
    let (status, report) = drill(&sandbox, &format!("a.yml {ONE_HOST} --only update --out out"));
    let [total, failed] = requests(&report, "proxy", "update");
    assert!(status == 0 && report["passed"] == true && failed < total / 2, "{report:#}");
    let scenario = sandbox.read("out/update.toml");
    assert!(scenario.lines().any(|line| line.contains("/shop") && line.contains("expect=404")), "{scenario}");

    sandbox.write("b.yml", &sandbox.read("a.yml").replace("traefik.enable=true", "traefik.enable=false"));
    let (status, report) = drill(&sandbox, &format!("b.yml --from a.yml {ONE_HOST}"));
    assert_eq!((status, ids(&report)), (1, vec!["proxy not-serving".to_owned()]));
}

#[test]
#[ignore = "slow"]
fn a_change_of_status_is_named_and_is_no_outage() {
    let sandbox = site("change", ONLY_API, &format!("ports: ['80:80'], {SEAMLESS}"));
    sandbox.write("b.yml", &format!("services:\n  web: {{ image: nginx, ports: ['80:80'], {SEAMLESS} }}\n"));
    for files in ["a.yml --from b.yml", "b.yml --from a.yml"] {
        let (status, report) = drill(&sandbox, &format!("{files} {ONE_HOST}"));
        assert!(status == 0 && report["passed"] == true, "{report:#}");
        assert_eq!(report["not_tested"][0]["route"], "port 80", "{report:#}");
    }
}
