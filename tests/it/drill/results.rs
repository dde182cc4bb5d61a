//! A drill shows what happened, names the cause, knows what `why` knows, and accepts its own patch.

use super::{assert_findings, ids, prepare, report, run};
use crate::drill_advice::git_apply;
use crate::support::sandbox::Sandbox;
use crate::support::{program, root};
use serde_json::{Value, json};

const ONE_HOST: &str = "--managers 1 --workers 0 --only quorum";

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("drill-results-{name}"));
    sandbox.copy_in(&root().join("tests/cases/drill-results"), ".");
    sandbox
}

fn case(file: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases/drill-results").join(file)).unwrap()
}

fn drill(sandbox: &Sandbox, arguments: &str) -> Value {
    let output = sandbox.run(&format!("drill {arguments} --seeds 1..1 --json -"), "");
    output.stdout.parse().expect(&output.stderr)
}

/// Each service with this effect, followed by any other that caused it.
fn with_effect(report: &Value, kind: &str, effect: &str) -> Vec<String> {
    let outcomes = report["results"][kind].as_array().unwrap().iter().filter(|it| it["effect"] == effect);
    outcomes
        .map(|it| Vec::from_iter(["service", "cause"].iter().filter_map(|key| it[key].as_str())).join(" "))
        .collect()
}

#[track_caller]
fn assert_results_fit_last_screen(text: &str) {
    let screen = Vec::from_iter(text.lines().skip_while(|line| !line.starts_with("WORST CASE")));
    assert!(screen.len() < 24 && screen.iter().all(|line| line.chars().count() <= 80), "{text}");
    let (_, counts) = text.split('.').next().unwrap().split_once(" with ").unwrap();
    assert!(screen.iter().any(|line| line.contains(counts)), "{text}");
}

#[test]
#[ignore = "slow"]
fn the_example_of_the_readme_is_tested_in_full() {
    let sandbox = Sandbox::empty("drill-results-readme");
    sandbox.copy_in(&root().join("examples/library"), ".");
    assert_results_fit_last_screen(&sandbox.ok("drill stack.yml --seeds 1..1 --json out.json", ""));
    let report: Value = sandbox.read("out.json").parse().unwrap();
    assert_eq!(report["not_tested"], json!([]));
    assert_eq!(with_effect(&report, "node-loss", "stays-down"), ["db"]);
    assert_eq!(with_effect(&report, "broken-update", "stays-down"), ["api", "db", "proxy"]);
    sandbox.edit("nginx.conf", "8087", "8078");
    let report =
        run(&prepare(&[("stack.yml", &sandbox.read("stack.yml")), (".conf", &sandbox.read("nginx.conf"))]), "none");
    assert!(ids(&report) == ["proxy not-serving"] && report["passed"] == false, "{report:#}");
}

#[test]
#[ignore = "slow"]
fn the_results_of_twelve_services_fit_the_last_screen() {
    let kinds = ["image: a/a", "image: mongo", "image: a/b, deploy: { restart_policy: { condition: none } }"];
    let services: String = (0..12).map(|it| format!("  long-service-name-{it}: {{ {} }}\n", kinds[it % 3])).collect();
    let drill = prepare(&[("stack.yml", &format!("services:\n{services}"))]);
    let mut report = swarmlab::internals::drill::Report::new(&drill);
    for alike in drill.experiments.chunk_by(|a, b| a.name[..5] == b.name[..5]) {
        report.add(&alike[0], &alike[0].run(1), "");
    }
    assert_results_fit_last_screen(&report.to_brief_text());
    assert_eq!(with_effect(&report.to_json(), "update", "data-lost").len(), 4);
}

#[test]
fn every_report_has_the_results() {
    let sandbox = cases("formats");
    let mut command = program(&[]);
    command.current_dir(&sandbox.0).env("GITHUB_ACTIONS", "true").env("GITHUB_STEP_SUMMARY", "summary.md");
    command.args("drill pinned.yml --managers 1 --workers 0 --seeds 1..1 --only broken --report a.html".split(' '));
    assert!(command.output().unwrap().status.success());
    for text in [sandbox.read("summary.md"), sandbox.read("a.html")] {
        assert!(text.find("until rolled back").unwrap() > text.find("Passed").unwrap(), "{text}");
    }
}

#[test]
fn a_diagnosis_of_why_is_a_finding_without_confidential_values() {
    let apart = case("no-shared-network.yml").replace(":example@", ":hunter2@");
    let together = apart.replace("networks: [back]", "networks: { default: { aliases: [store] } }");
    for stack in [apart, together.replace("@db", "@hunter2")] {
        let drill = prepare(&[("stack.yml", &stack)]);
        let report = run(&drill, "none");
        assert_eq!(ids(&report), ["api misconfigured"]);
        assert!(!format!("{report}{:?}", drill.files()).contains("hunter2"));
    }
    for host in ["@db", "@app_db", "@store", "@db.example.org"] {
        assert_findings(&together.replace("@db", host), "none", &[]);
    }
}

#[test]
#[ignore = "slow"]
fn a_relative_bind_mount_is_read_like_a_config() {
    let sandbox = cases("bind");
    assert!(ids(&drill(&sandbox, &format!("bound-nginx.yml {ONE_HOST}"))).contains(&"proxy not-converged".into()));
    sandbox.edit("bound-nginx.yml", "./site.conf:/etc/nginx/conf.d/default.conf", "./sites:/etc/nginx/conf.d");
    sandbox.write("sites/users.htpasswd", "hunter2");
    for (backend, passed) in [("api", true), ("api:81", false), ("api }", false)] {
        sandbox.write("sites/a.conf", &case("site.conf").replace("backend", backend));
        let report = drill(&sandbox, &format!("bound-nginx.yml {ONE_HOST} --out out"));
        assert!(report["passed"] == passed && report["not_tested"] == json!([]), "{report:#}");
    }
    assert!(!sandbox.read("out/files/stack.yml").contains("htpasswd"));
    for secret in ["proxy_set_header Authorization \"Bearer hunter2\";", "# http://user:hunter2@api"] {
        sandbox.write("sites/a.conf", &(case("site.conf").replace("backend", "api") + secret));
        sandbox.run(&format!("drill bound-nginx.yml {ONE_HOST} --seeds 1..1 --out out"), "");
        let config = sandbox.read("out/files/stack-config-1");
        assert!(config.contains("value-1-of-") && !config.contains("hunter2"), "{config}");
    }
}

#[test]
fn a_proxy_whose_routes_are_unknown_is_not_tested() {
    let nginx = case("bound-nginx.yml");
    let mount = "./site.conf:/etc/nginx/conf.d/default.conf";
    let plain = nginx.replace(mount, "./site:/usr/share/nginx/html");
    for stack in [
        case("caddy-untested.yml"),
        nginx.replace("./site.conf", "/project/site.conf"),
        nginx.replace(mount, "sites:/etc/nginx/conf.d") + "volumes: { sites: {} }",
        plain.replace("nginx:1.27", "shop/nginx:1"),
        plain.replace("nginx:1.27", "shop/all:nginx"),
    ] {
        let report = run(&prepare(&[("stack.yml", &stack), (".conf", &case("site.conf"))]), "none");
        let untested = &report["not_tested"][0];
        assert!(
            untested["service"] == "proxy" && untested["remedy"].to_string().contains("bind mount"),
            "{stack}{report:#}"
        );
    }
    assert_eq!(report(&plain, "none")["not_tested"], json!([]));
}

#[test]
fn a_port_or_a_certificate_that_nginx_lacks_is_found() {
    for (settings, id) in
        [("listen 8080;", "proxy closed-port"), ("ssl_certificate /run/secrets/a;", "proxy not-serving")]
    {
        let site = format!("server {{ {settings} location / {{ proxy_pass http://api:80; }} }}");
        assert_eq!(ids(&run(&prepare(&[("stack.yml", &case("bound-nginx.yml")), (".conf", &site)]), "none")), [id]);
    }
}

#[test]
#[ignore = "slow"]
fn the_name_of_another_site_decides_nothing() {
    for name in ["admin", "wiki"] {
        let new = case("sites.yml").replace("admin", name);
        let old = new.replace("shop:\n    image: nginx:1.27", "shop:\n    image: nginx:1.26");
        let report = run(&prepare(&[("stack.yml", &new), ("old.yml", &old)]), "");
        let outcomes = report["results"]["change"].as_array().unwrap();
        assert!(!outcomes.is_empty() && outcomes.iter().all(|it| it["cause"] == "shop"), "{outcomes:?}");
    }
}

#[test]
#[ignore = "slow"]
fn the_database_is_blamed_for_its_downtime() {
    let [cluster, site] = ["cluster.toml", "proxy.conf"].map(case);
    let [sound, unchecked] = ["sound.yml", "no-check.yml"]
        .map(|it| prepare(&[("stack.yml", &case(it)), ("cluster.toml", &cluster), (".conf", &site)]));
    assert_eq!(ids(&run(&sound, "update")), [""; 0]);
    assert_eq!(ids(&run(&unchecked, "update")), ["app failed-requests"]);
    let loss = run(&sound, "node-loss-w1");
    assert_eq!(ids(&loss), [""; 0]);
    assert_eq!(with_effect(&loss, "node-loss", "stays-down"), ["db", "app db", "proxy db"]);
    let global = report(&case("global.yml"), "node-loss");
    assert_eq!(ids(&global), ["web data-not-persisted"]);
    assert_eq!(with_effect(&global, "node-loss", "stays-down"), ["db", "web db"]);
}

#[test]
#[ignore = "slow"]
fn a_patch_leaves_separate_copies_alone() {
    let sandbox = cases("split");
    for file in ["patch-merges-split.yml", "patch-restarts-split.yml"] {
        let patch =
            sandbox.ok(&format!("drill {file} --managers 1 --workers 2 --seeds 1..1 --fail-on none --patch -"), "");
        assert!(!patch.contains("node.labels") && !patch.contains("condition: any"), "{patch}");
    }
}

#[test]
#[ignore = "slow"]
fn a_patch_passes_as_a_change_and_names_what_it_restarts() {
    let sandbox = cases("pin");
    let web = "services:\n  web:\n    image: nginx\n    ports: ['80:80']\n    deploy: { restart_policy: { condition: on-failure } }";
    sandbox.edit("unpinned.yml", "services:", web);
    sandbox.write("old.yml", &sandbox.read("unpinned.yml"));
    assert_eq!(sandbox.run("drill unpinned.yml --workers 1 --seeds 1..1 --patch fixes.patch", "").status, Some(1));
    git_apply(&sandbox, "fixes.patch");
    assert!(
        sandbox.read("fixes.patch").contains("restarts web.") && sandbox.read("unpinned.yml").contains("node.labels")
    );
    let report: Value = sandbox.ok("drill unpinned.yml --from old.yml --json -", "").parse().unwrap();
    assert_eq!(report["changes"], json!({ "db": "not restarted", "web": "restarted" }));
    sandbox.edit("unpinned.yml", "node.labels.app-db-data == true", "node.hostname == w1");
    assert_eq!(sandbox.run("drill unpinned.yml --from old.yml", "").status, Some(1));
}

#[test]
#[ignore = "slow"]
fn a_proxy_that_mounts_the_project_does_not_export_the_stack_file() {
    let sandbox = cases("project-mount");
    let proxy = "{ image: 'traefik:v3.6.2', command: --providers.swarm, volumes: ['.:/etc/traefik'] }";
    let db = "{ image: 'postgres:17', environment: [POSTGRES_PASSWORD=hunter2] }";
    sandbox.write("site/stack.yml", &format!("services:\n  proxy: {proxy}\n  db: {db}\n"));
    sandbox.run("drill site/stack.yml --managers 1 --workers 1 --seeds 1..1 --out out", "");
    let mut paths = vec![sandbox.0.join("out")];
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(std::fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
        } else {
            assert!(!String::from_utf8_lossy(&std::fs::read(&path).unwrap()).contains("hunter2"), "{path:?}");
        }
    }
}

#[test]
fn an_export_has_only_the_mounted_files_that_the_proxy_reads() {
    for (index, mount) in [".:/etc/traefik", "./conf:/etc/traefik"].into_iter().enumerate() {
        let sandbox = Sandbox::empty(&format!("drill-results-export-{index}"));
        let stack = format!(
            "services:
  proxy: {{ image: 'traefik:v3.6.2', ports: ['80:80'], volumes: ['{mount}'] }}
  db: {{ image: 'postgres:17', environment: [POSTGRES_PASSWORD=hunter2] }}"
        );
        sandbox.write("traefik.yml", &stack);
        sandbox.write("conf/traefik.yml", "entryPoints: { marker: { address: ':80' } }");
        sandbox.write("conf/other.yml", &stack);
        sandbox.write("conf/app.toml", "login = 'hunter2'");
        sandbox.run(&format!("drill traefik.yml {ONE_HOST} --seeds 1..1 --out out"), "");
        let exported = text_below(&sandbox.0.join("out"));
        assert!(exported.contains("postgres") && !exported.contains("hunter2"), "{exported}");
        assert_eq!(exported.contains("marker"), index == 1);
    }
}

fn text_below(path: &std::path::Path) -> String {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.map(|entry| text_below(&entry.unwrap().path())).collect(),
        Err(_) => std::fs::read_to_string(path).unwrap(),
    }
}

#[test]
fn a_route_that_gets_no_traffic_is_not_tested() {
    let stack = "services:
  proxy: { image: nginx, ports: ['80:80'], configs: [{ source: site, target: /etc/nginx/conf.d/default.conf }] }
  app: { image: httpd }
configs: { site: { file: site.conf } }";
    let site = "server { listen 80; location /a+b/ { proxy_pass http://app/; } }";
    let report = run(&prepare(&[("stack.yml", stack), ("site.conf", site)]), "none");
    assert_eq!(report["not_tested"][0]["route"], "port 80 for /a+b/", "{report:#}");
}
