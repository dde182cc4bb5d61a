//! What clients see.

use super::{assert_findings, case, ids, prepare, report, run};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;

const ROLLING: &str = "deploy: { replicas: 2, update_config: { order: start-first } }";

#[test]
fn requests_fail_until_a_new_task_listens() {
    let report = report(case!("miss-failed-requests.yml"), "update");
    assert_eq!(ids(&report), ["web failed-requests"]);
    assert!(report["services"]["web"]["update"]["outage_seconds"].as_f64() > Some(1.0), "{report:#}");

    let unknown = |check: &str| format!("services:\n  api: {{ image: a/api, ports: ['80:3000'], {check} {ROLLING} }}");
    assert_findings(&unknown(""), "update", &["api failed-requests"]);
    for interval in ["1s", "5s"] {
        let check = format!("healthcheck: {{ test: 'curl -f localhost:3000', interval: {interval}, retries: 1 }},");
        assert_findings(&unknown(&check), "update", &[]);
    }
}

#[test]
fn a_health_check_waits_for_a_described_time_to_listen() {
    let cluster = "cluster = { managers = 1, workers = 1 }\nimages.'a/api'.listens_after = '12s'";
    for (test, expected) in
        [("curl -f localhost", vec![]), ("/app/check", vec![]), ("exit 0", vec!["api failed-requests"])]
    {
        let stack = format!(
            "services:\n  api: {{ image: a/api, ports: ['80:80'], healthcheck: {{ test: {test}, interval: 5s }}, {ROLLING} }}"
        );
        assert_eq!(
            ids(&run(&prepare(&[("stack.yml", &stack), ("cluster.toml", cluster)]), "update")),
            expected,
            "{test}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_port_is_reported_only_if_it_is_certainly_closed() {
    let stack = case!("miss-closed-port.yml");
    assert_findings(stack, "update", &["web closed-port"]);
    assert_findings(&stack.replace("nginx:1.27", "registry.example.org/nginx:1.27"), "update", &[]);
    assert_findings(
        &stack.replace("    ports", "    volumes: ['./site.conf:/etc/nginx/conf.d/default.conf']\n    ports"),
        "update",
        &[],
    );
    assert_findings(&case!("miss-proxied-traffic.yml").replace("port=80", "port=8080"), "update", &["web closed-port"]);
}

#[test]
#[ignore = "slow"]
fn services_without_a_published_port_get_traffic_on_their_network() {
    let update = |stack: &str, service: &str| report(stack, "update")["services"][service]["update"].clone();
    let proxied = update(case!("miss-proxied-traffic.yml"), "web");
    assert!(proxied["requests"].as_u64() > Some(0) && proxied["failed_requests"] == 0, "{proxied}");

    let stack = format!(
        "services:\n  api: {{ image: a/api, networks: [a], {ROLLING} }}\n  db: {{ image: 'redis:7', networks: [b] }}\n  \
         worker: {{ image: a/worker, environment: [API=http://api:3000/v1], networks: [a, b] }}\nnetworks: {{ a: , b: }}"
    );
    assert_findings(&stack, "update", &["api failed-requests"]);
    assert_findings(
        &stack.replace("replicas: 2", "replicas: 2, endpoint_mode: dnsrr"),
        "update",
        &["api failed-requests"],
    );
    let db = update(&stack, "db");
    assert!(
        db["failed_requests"].as_u64() > Some(0) && db["failed_requests"].as_u64() < db["requests"].as_u64(),
        "{db}"
    );
}

/// A run starts from a copy and ends early, which must not change what it sees.
#[test]
fn an_exported_scenario_has_the_same_failed_requests() {
    let drill = prepare(&[("stack.yml", case!("miss-proxied-traffic.yml"))]);
    let files = drill.files();
    for name in ["node-loss-w1", "host-reboot-w1"] {
        let mut plan = Scenario::parse(name, &files[&format!("{name}.toml")]).unwrap();
        plan.files.values_mut().for_each(|file| file.text = Some(files[&file.name].clone()));
        let outcome = plan.run(&RunOptions::default());
        let measured = &run(&drill, name)["services"]["web"][name.trim_end_matches("-w1")];
        assert_eq!(measured["failed_requests"], outcome.session.world().requests().failed, "{name}");
        assert!(measured["requests"].as_u64() < Some(outcome.session.world().requests().total), "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn a_proxy_gets_traffic_on_one_of_its_routes() {
    let stack = format!(
        "services:\n  proxy: {{ image: nginx, ports: ['80:80'], configs: [{{ source: site, target: /etc/nginx/conf.d/default.conf }}], \
         networks: [edge], {ROLLING} }}\n  api: {{ image: traefik/whoami, networks: [edge], {ROLLING} }}\n\
         configs: {{ site: {{ file: site.conf }} }}\nnetworks: {{ edge: {{ external: true }} }}"
    );
    let drill = |upstream: &str| {
        let site = format!("server {{ listen 80; location /api/ {{ proxy_pass http://{upstream}; }} }}");
        prepare(&[("stack.yml", &stack), ("site.conf", &site)])
    };
    assert!(drill("api").files()["update.toml"].contains(":80/api/"));
    let other_stack = run(&drill("billing:8080"), "update");
    assert!(
        other_stack["status"] == "completed" && other_stack["assumptions"].to_string().contains("stand-in"),
        "{other_stack:#}"
    );
}

#[test]
fn a_load_from_a_container_resolves_the_name_for_each_request() {
    let mut lab = swarmlab::Lab::new(1, 1);
    lab.run("docker network create -d overlay --attachable net; docker run -d --name client --network net nginx")
        .unwrap();
    assert!(lab.run("load http://web/ from=client rate=5/s for=1s").is_err());
    lab.run("docker service create -q --name web --network net --endpoint-mode dnsrr nginx").unwrap();
    lab.spawn("load http://web/ from=client rate=5/s for=1m").unwrap();
    lab.run("docker service update -q --force --update-order start-first web; wait 1m").unwrap();
    let requests = lab.session().world().requests();
    assert_eq!((requests.total, requests.failed), (305, 5));
    assert!(lab.run("load http://web/ from=nobody rate=1/s for=1s").is_err());
}

#[test]
#[ignore = "slow"]
fn a_broken_update_notices_another_route_that_fails_among_many() {
    let mut stack = String::from(
        "services:
  traefik:
    image: traefik:v3.6.2
    command: [--providers.swarm=true, --providers.swarm.exposedbydefault=false, --providers.swarm.refreshseconds=1, --entrypoints.web.address=:80]
    ports: ['80:80']
    volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro']
    deploy: { placement: { constraints: [node.role==manager] } }
",
    );
    for number in 1..=12 {
        // Traefik forgets the middleware while app1 has no task, and with it the router of app7.
        let label = match number {
            1 => "traefik.http.middlewares.zip.compress=true",
            7 => "traefik.http.routers.a7.middlewares=zip",
            _ => "other=label",
        };
        stack += &format!(
            "  app{number}:
    image: nginx
    deploy:
      labels: [traefik.enable=true, 'traefik.http.routers.a{number}.rule=Host(`a{number}.example.com`)', traefik.http.services.a{number}.loadbalancer.server.port=80, {label}]
"
        );
    }
    let drill = prepare(&[("stack.yml", &stack)]);
    let scenario = &drill.files()["broken-update-app1.toml"];
    let rate = |host: &str| scenario.split_once(&format!("host={host}.example.com rate=")).unwrap().1.split(' ').next();
    assert_eq!([rate("a1"), rate("a7")], [Some("5/s"), Some("1/550ms")]);

    let sandbox = crate::support::sandbox::Sandbox::empty("drill-other-route");
    drill.files().iter().for_each(|(name, text)| sandbox.write(name, text));
    let run = sandbox.run("run broken-update-app1.toml --json -", "");
    let report: serde_json::Value = serde_json::from_str(&run.stdout).unwrap();
    let failing = report["values"].as_array().unwrap().iter().filter(|measure| measure["value"].as_f64() > Some(0.0));
    let failing = Vec::from_iter(failing.map(|measure| measure["name"].as_str().unwrap()));
    assert!(failing.iter().any(|name| name.ends_with("-to-app7")), "{failing:?}");
    assert!(!failing.iter().any(|name| name.ends_with("-to-app8")), "{failing:?}");
}
