//! A drill reports a stack that serves nobody, and names what it cannot know.

use super::checks::cases;
use crate::drill::{assert_findings, ids, prepare, report, run};
use crate::support::root;
use serde_json::Value;

fn case(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases/serving").join(name)).unwrap()
}

/// The report of the deployment alone.
fn deployed(stack: &str, site: &str) -> Value {
    run(&prepare(&[("stack.yml", stack), (".conf", site)]), "deploy")
}

#[test]
#[ignore = "slow"]
fn a_failing_route_is_an_error_with_its_cause() {
    for (file, cause) in [
        ("loopback.yml", "127.0.0.1:8000"),
        ("nginx-wrong-port.yml", "port 8080 of app_api"),
        ("traefik-container-labels.yml", "container labels"),
        ("traefik-no-network.yml", "share no network"),
        ("traefik-not-enabled.yml", "traefik.enable=true"),
        ("traefik-two-networks.yml", "app_edge"),
    ] {
        let report = deployed(&case(file), &case("nginx-wrong-port.conf"));
        let [finding] = &report["findings"].as_array().unwrap()[..] else { panic!("{file}: {report:#}") };
        assert!(finding["id"] == "not-serving" && finding["impact"] == "outage" && report["passed"] == false);
        assert!(finding["message"].as_str().unwrap().contains(cause), "{finding:#}");
    }
}

#[test]
fn a_network_that_traefik_seldom_picks_is_found() {
    let stack = case("traefik-two-networks.yml").replace("back,", "zone,").replace("back:", "zone:");
    assert_findings(&stack.replace("replicas: 2", "replicas: 1"), "deploy", &["proxy not-serving"]);
}

#[test]
fn a_sound_stack_is_fully_tested() {
    let private = "  db: { image: redis:7, deploy: { labels: [traefik.enable=false] } }\n  site:";
    let report = deployed(&case("sound-traefik.yml").replace("  site:", private), "");
    assert!(ids(&report).is_empty() && report["not_tested"] == serde_json::json!([]), "{report:#}");
}

#[test]
#[ignore = "slow"]
fn what_the_drill_cannot_know_fails_nothing_and_is_named() {
    let traefik = case("sound-traefik.yml");
    let nginx = case("nginx-wrong-port.yml");
    let lazy = "server { location / { resolver 127.0.0.11; set $to billing; proxy_pass http://$to; } }";
    for (stack, site, untested) in [
        (case("sound-traefik-alone.yml"), "", "proxy"),
        (traefik.replace("PathPrefix(`/`)", "Header(`X-Site`, `a`)"), "", "proxy"),
        (traefik.replace("port=80", "port=${PORT}"), "", "proxy"),
        (traefik.replace("nginx:1.27", "shop/site:1").replace("port=80", "port=3000"), "", "site"),
        (nginx.replace("edge: {}", "edge: { external: true }"), lazy, "proxy"),
        (nginx.clone(), "server { location / { proxy_pass https://api:80; } }", "proxy"),
        (nginx.clone(), "server { location / { proxy_pass http://api.example.org; } }", "proxy"),
        ("services: { proxy: { image: haproxy, ports: ['80:80'] } }".into(), "", "proxy"),
    ] {
        let report = deployed(&stack, site);
        assert!(ids(&report).is_empty() && report["not_tested"][0]["service"] == untested, "{stack}\n{report:#}");
    }
    assert_eq!(ids(&deployed(&nginx, lazy)), ["proxy not-serving"]);
    let text = cases("headline").ok("drill sound-traefik-alone.yml --only update --seeds 1..1 --strict", "");
    assert!(!text.lines().next().unwrap().contains("untested"), "{text}");
    assert!(text.lines().any(|line| line.starts_with("Not tested") && line.contains(": proxy")), "{text}");
}

#[test]
fn a_cause_quotes_no_argument() {
    let report =
        deployed("services: { web: { image: alpine, command: sh -c 'sleep infinity' hunter2, ports: ['80:80'] } }", "");
    assert_eq!(ids(&report), ["web not-serving"]);
    assert!(!report.to_string().contains("hunter2"), "{report:#}");
}

#[test]
#[ignore = "slow"]
fn a_change_that_takes_the_site_down_fails() {
    let sound = case("sound-traefik.yml");
    let broken = case("traefik-no-network.yml");
    let change =
        |old: &str, new: &str, site: &str| run(&prepare(&[("old.yml", old), ("stack.yml", new), (".conf", site)]), "");
    let report = change(&sound, &broken, "");
    assert_eq!(ids(&report), ["proxy not-serving"]);
    assert!(report["services"]["proxy"]["change"]["failed_requests"].as_u64() > Some(0));
    assert_eq!(ids(&change(&sound, &sound.replace("- traefik.", "- other."), "")), ["proxy not-serving"]);
    assert!(ids(&change(&broken, &sound, "")).is_empty());
    // Each version serves by itself, but nginx keeps the addresses of the old tasks.
    let old = case("proxy.yml");
    let report = change(&old, &old.replace("httpd:2.4", "httpd:2"), &case("site.conf").replace("api", "tasks.api"));
    assert_eq!(ids(&report), ["proxy not-serving"]);
}

#[test]
fn an_outage_lasts_as_long_as_requests_fail() {
    let row = &report(&case("slow-stop.yml"), "update")["services"]["api"]["update"];
    let outage = row["outage_seconds"].as_f64().unwrap();
    assert!(outage > 12.0 && (outage - row["failed_requests"].as_f64().unwrap() / 5.0).abs() < 0.01, "{row}");
    let report = report(&case("loopback.yml"), "update");
    assert_eq!(ids(&report), ["web not-serving"]);
    assert!(report["services"]["web"]["update"]["outage_seconds"].is_null());
}

#[test]
fn a_run_outlasts_the_grace_period_of_the_last_working_task() {
    let stack = case("slow-stop.yml") + "    deploy: { update_config: { order: start-first } }";
    assert_findings(&stack, "broken-update", &["api no-rollback"]);
    let stack = stack.replace("start-first", "start-first, failure_action: rollback");
    let report = report(&stack, "broken-update");
    assert!(report["services"]["api"]["broken-update"]["outage_seconds"].as_f64() > Some(1.0), "{report:#}");
    assert_eq!(ids(&report), ["api rollback-downtime"]);
}

#[test]
#[ignore = "slow"]
fn each_service_is_broken_alone() {
    let report = run(&prepare(&[("stack.yml", &case("proxy.yml")), (".conf", &case("site.conf"))]), "broken-update");
    assert!(!ids(&report).contains(&"proxy rollback-stuck".into()), "{report:#}");
    let drill = prepare(&[("stack.yml", &case("eight.yml"))]);
    let report = run(&drill, "broken-update-booking");
    let finding = report["findings"].as_array().unwrap().iter().find(|it| it["service"] == "booking").unwrap();
    let files = drill.files();
    let replay = &files[&format!("{}.toml", finding["experiment"].as_str().unwrap())];
    assert_eq!(replay.matches("docker service update").count(), 1);
    assert_eq!(files["broken-update.toml"].matches("docker service update").count(), 8);
}

#[test]
#[ignore = "slow"]
fn a_second_replica_fixes_nginx_in_front_of_an_application() {
    let sandbox = cases("library");
    sandbox.copy_in(&root().join("examples/library"), ".");
    let report: Value =
        sandbox.ok("drill stack.yml --seeds 1..1 --only node-loss,leader-loss --json -", "").parse().unwrap();
    let mut findings = report["findings"].as_array().unwrap().iter();
    let finding = findings.find(|it| it["service"] == "proxy" && it["id"] == "single-point-of-failure").unwrap();
    assert_eq!(finding["verified"], true, "{finding:#}");
}

#[test]
fn traefik_that_may_run_on_a_worker_fails_and_a_guessed_cluster_says_how_to_do_without_workers() {
    let sandbox = cases("traefik-on-worker");
    sandbox.edit("sound-traefik.yml", "node.role == manager", "node.platform.os == linux");
    let drill = |flags: &str| sandbox.run(&format!("drill sound-traefik.yml --only quorum --seeds 1..1 {flags}"), "");
    let report: Value = drill("--managers 1 --json -").stdout.parse().unwrap();
    assert!(ids(&report) == ["proxy not-serving"] && report["status"] == "failed", "{report:#}");
    assert!(report["findings"][0]["fix"].to_string().contains("no workers"), "{report:#}");
    assert_eq!(drill("--workers 0").status, Some(0));
}

#[test]
#[ignore = "slow"]
fn clients_follow_a_redirect_to_https() {
    let flags = "\"--entrypoints.secure.address=:443\", \"--entrypoints.web.http.redirections.entrypoint.to=secure\",";
    let labels = "enable=true\n        - traefik.http.routers.site.entrypoints=secure\n        - traefik.http.routers.site.tls=true";
    let sound = case("sound-traefik.yml")
        .replace("command: [", &format!("command: [{flags}"))
        .replace("ports: [", "ports: ['443:443', ")
        .replace("enable=true", labels);
    assert_findings(&sound, "deploy", &[]);
    for (right, wrong) in [("tls=true", "priority=1"), ("entrypoints=secure", "entrypoints=web"), ("'443:443', ", "")] {
        assert_findings(&sound.replace(right, wrong), "deploy", &["proxy not-serving"]);
    }
    let redirect = "return 301 https://$host$request_uri;";
    assert_eq!(ids(&deployed(&case("proxy.yml"), &format!("server {{ {redirect} }}"))), ["proxy not-serving"]);
    let behind_balancer = format!("server {{ if ($http_x_forwarded_proto != https) {{ {redirect} }} }}");
    assert!(ids(&deployed(&case("proxy.yml"), &behind_balancer)).is_empty());
}

#[test]
fn another_router_does_not_hide_a_rejected_one() {
    let labels = "enable=true\n        - traefik.http.routers.api.rule=PathPrefix(`/api`)\n        - traefik.http.routers.api.middlewares=strip";
    assert_findings(&case("sound-traefik.yml").replace("enable=true", labels), "deploy", &["proxy not-serving"]);
}

#[test]
fn a_proxy_is_updated_before_its_backend_and_shares_its_outage() {
    let stack = case("proxy.yml").replace("httpd:2.4\n    deploy:\n      replicas: 2", "shop/api:1\n    deploy:");
    let report =
        run(&prepare(&[("stack.yml", &stack), (".conf", &case("site.conf").replace(":80", ":3000"))]), "update");
    assert_eq!(ids(&report), ["api update-downtime"]);
    let [api, proxy] =
        ["api", "proxy"].map(|name| report["services"][name]["update"]["outage_seconds"].as_f64().unwrap());
    assert!((api - proxy).abs() < 1.0, "{report:#}");
}

#[test]
fn a_site_needs_a_published_port_that_speaks_http() {
    assert_findings("services: { php: { image: 'php:8-fpm', ports: ['80:9000'] } }", "deploy", &["php not-serving"]);
    assert_findings("services: { php: { image: 'php:8-fpm', ports: ['9000:9000'] } }", "deploy", &[]);
    let site = case("site.conf").replace("listen 80", "listen 443") + "server { listen 80; }";
    assert_eq!(ids(&deployed(&case("proxy.yml"), &site)), ["proxy not-serving"]);
    assert!(ids(&deployed(&case("proxy.yml"), &site.replace("443", "8081"))).is_empty());
}

#[test]
#[ignore = "slow"]
fn quiet_output_names_what_was_not_tested() {
    let sandbox = cases("quiet-drill");
    assert_eq!(sandbox.ok("drill sound-traefik.yml --only quorum-loss --quiet", ""), "");
    assert!(sandbox.ok("drill sound-traefik-alone.yml --only quorum-loss --quiet", "").contains("proxy"));
}
