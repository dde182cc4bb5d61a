//! Traefik's Swarm provider: its static configuration, labels and polling.

use super::{assumes, backend, get, lab, load, prints, run};
use swarmlab::Lab;

const CREATE: &str = "docker service create -d --name traefik --network net -p 80:80 -p 443:443";
const SOCKET: &str = "--mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock";
const FLAGS: &str = "--providers.swarm --entrypoints.web.address=:80";

fn traefik(lab: &mut Lab, flags: &str) {
    run(lab, &format!("{CREATE} {SOCKET} --constraint node.hostname==m1 traefik:v3.6 {FLAGS} {flags}; wait 30s"));
}

/// Creates a backend with a router and a port. `labels` lack the prefix `traefik.`, and `R.` stands for the router.
fn routed(lab: &mut Lab, name: &str, rule: &str, labels: &[&str], flags: &str) {
    let own = [format!("R.rule={rule}"), format!("http.services.{name}.loadbalancer.server.port=80")];
    let labels = own.iter().map(String::as_str).chain(labels.iter().copied());
    let labels: Vec<_> = labels
        .map(|label| format!("-l 'traefik.{}'", label.replacen("R.", &format!("http.routers.{name}."), 1)))
        .collect();
    backend(lab, name, &format!("{} {flags}", labels.join(" ")));
}

fn host(lab: &mut Lab, name: &str) -> String {
    get(lab, &format!("-H 'Host: {name}' m1"))
}

#[test]
fn rules_and_priorities_select_the_service() {
    let lab = &mut lab(1, 0);
    routed(lab, "site", "Host(`a.test`) || Host(`b.localhost`)", &[], "");
    routed(lab, "api", "(Host(`a.test`) || Host(`c.test`)) && PathPrefix(`/api`) && !Method(`DELETE`)", &[], "");
    routed(lab, "top", "Path(`/api/top`)", &["R.priority=1000"], "");
    routed(lab, "wild", r"HostRegexp(`^.+\.wild$`)", &[], "");
    backend(lab, "my_default", "-l traefik.http.services.d.loadbalancer.server.port=80");
    traefik(lab, "");
    for (request, expected) in [
        ("-H 'Host: A.test:80' m1", "site"),
        ("b.localhost", "site"),
        ("-H 'Host: a.test' m1/api/x", "api"),
        ("-X DELETE -H 'Host: a.test' m1/api/x", "site"),
        ("-H 'Host: a.test' m1/api/top", "top"),
        ("-H 'Host: x.wild' m1", "wild"),
        ("-H 'Host: my-default' m1", "my_default"),
        ("-H 'Host: c.test' m1", "404"),
    ] {
        assert_eq!(get(lab, request), expected, "{request}");
    }
    assert_eq!(run(lab, "curl -s m1"), "404 page not found\n");
    assert_eq!(load(lab, "m1/api host=a.test"), (20, 0));
    assert_eq!(load(lab, "m1"), (0, 20), "a request without a route is a failure");
    assert!(
        matches!(&lab.assumptions()[..], [flags, note] if flags.contains("settings") && note.contains("::1")),
        "{:?}",
        lab.assumptions()
    );
}

#[test]
#[ignore = "slow"]
fn mistakes_in_labels_give_404_and_why_names_them() {
    let lab = &mut lab(1, 0);
    let enable = "enable=true";
    routed(lab, "hidden", "Host(`hidden`)", &[], "");
    routed(lab, "entry", "Host(`entry`)", &[enable, "R.entrypoints=http"], "");
    routed(lab, "secure", "Host(`secure`)", &[enable, "R.tls=true"], "");
    routed(lab, "ware", "Host(`ware`)", &[enable, "R.middlewares=auth@docker"], "");
    routed(lab, "typo", "Host(`typo`)", &[enable, "R.entrypoint=web"], "");
    routed(lab, "two", "Host(`two`,`2`)", &[enable], "");
    routed(lab, "lost", "Host(`lost`)", &[enable, "R.service=other"], "");
    backend(lab, "portless", "-l traefik.enable=true -l 'traefik.http.routers.p.rule=Host(`portless`)'");
    backend(lab, "inner", "--container-label 'traefik.http.routers.i.rule=Host(`inner`)'");
    traefik(lab, "--providers.swarm.exposedByDefault=false");
    for (name, reason) in [
        ("hidden", "traefik.enable"),
        ("entry", "entryPoint"),
        ("secure", "HTTPS"),
        ("ware", "auth@docker"),
        ("typo", "field not found, node: entrypoint"),
        ("two", "unexpected number of parameters"),
        ("lost", "\"other\" does not exist"),
        ("portless", "port is missing"),
        ("inner", "deploy.labels"),
    ] {
        assert_eq!(host(lab, name), "404", "{name}");
        prints(lab, "why request", reason);
    }
    prints(lab, "docker service logs traefik", "port is missing");
}

#[test]
fn it_needs_the_socket_of_a_manager() {
    for (flags, error) in [
        (
            "--constraint node.role==manager".to_owned(),
            "Cannot connect to the Docker daemon at unix:///var/run/docker.sock",
        ),
        (format!("{SOCKET} --constraint node.role==worker"), "This node is not a swarm manager"),
    ] {
        let lab = &mut lab(1, 1);
        routed(lab, "app", "Host(`app`)", &[], "");
        run(lab, &format!("{CREATE} {flags} traefik {FLAGS}; wait 30s"));
        assert_eq!(host(lab, "app"), "404");
        prints(lab, "docker service logs traefik", error);
    }
}

#[test]
fn the_static_configuration_has_one_source_and_depends_on_the_version() {
    let mount = |name: &str| format!("--mount type=bind,src=/home/lab/{name},dst=/etc/traefik/{name}");
    for (arguments, expected) in [
        ("traefik:v2.11 --providers.docker.swarmMode=true".to_owned(), "app"),
        ("-e TRAEFIK_PROVIDERS_SWARM=true traefik".to_owned(), "app"),
        (format!("{} traefik", mount("traefik.yml")), "app"),
        (format!("{} traefik:2.11", mount("traefik.toml")), "app"),
        ("traefik --providers.docker".to_owned(), "404"),
        ("-e TRAEFIK_PROVIDERS_SWARM=true traefik --log.level=INFO".to_owned(), "404"),
        (format!("{} traefik {FLAGS}", mount("traefik.yaml")), "404"),
        ("traefik:v3.1 --providers.docker.swarmMode=true".to_owned(), "has been removed in v3"),
        ("traefik:v2.11 --providers.swarm".to_owned(), "field not found, node: swarm"),
    ] {
        let lab = &mut lab(1, 0);
        lab.put_file("traefik.yml", "entryPoints:\n  web:\n    address: ':80'\nproviders:\n  swarm: {}\n");
        lab.put_file("traefik.yaml", "log:\n  level: INFO\n");
        lab.put_file("traefik.toml", "[entryPoints.web]\naddress = ':80'\n[providers.docker]\nswarmMode = true\n");
        routed(lab, "app", "Host(`app`)", &[], "");
        run(lab, &format!("{CREATE} {SOCKET} {arguments}; wait 30s"));
        match expected {
            "app" | "404" => assert_eq!(host(lab, "app"), expected, "{arguments}"),
            error => prints(lab, "docker service logs traefik", error),
        }
    }
}

#[test]
fn backends_are_as_old_as_the_last_poll() {
    let lab = &mut lab(1, 0);
    routed(lab, "app", "Host(`app`)", &[], "--replicas 2");
    routed(lab, "vip", "Host(`vip`)", &["swarm.lbswarm=true"], "--replicas 2");
    traefik(lab, "--providers.swarm.refreshSeconds=120s");
    run(lab, "wait 2m");
    prints(lab, "load m1 host=app rate=10/s for=1s", "app.2");
    run(lab, "docker service scale -d app=1 vip=1; wait 10s");
    assert_eq!(load(lab, "m1 host=app"), (10, 10));
    assert_eq!(load(lab, "m1 host=vip"), (20, 0));
    run(lab, "wait 2m");
    assert_eq!(load(lab, "m1 host=app"), (20, 0));
    run(lab, "docker service scale -d app=0; wait 130s");
    assert_eq!(host(lab, "app"), "404");
    assert_eq!(load(lab, "m1 host=app"), (0, 20));
}

#[test]
#[ignore = "slow"]
fn unreachable_backends_give_502_503_or_504() {
    let lab = &mut lab(1, 0);
    run(lab, "docker network create -d overlay back");
    routed(lab, "named", "Host(`named`)", &["swarm.network=net"], "--network back");
    routed(lab, "apart", "Host(`apart`)", &["docker.network=back"], "--network back");
    routed(lab, "empty", "Host(`empty`)", &[], "--replicas 0");
    routed(lab, "either", "Host(`either`)", &[], "--network back --replicas 3");
    backend(lab, "port", "-l traefik.http.services.port.loadbalancer.server.port=81");
    traefik(lab, "--providers.swarm.allowEmptyServices");
    assert_eq!(["named", "apart", "empty", "port"].map(|name| host(lab, name)), ["named", "504", "503", "502"]);
    let mut results: Vec<String> = (0..30).map(|_| (run(lab, "wait 15s"), host(lab, "either")).1).collect();
    results.sort();
    results.dedup();
    assert_eq!(results, ["504", "either"], "without a label, each poll picks a network at random");
    prints(lab, "why request", "traefik.swarm.network");
}

#[test]
fn routes_survive_the_loss_of_quorum() {
    let lab = &mut lab(3, 0);
    routed(lab, "app", "Host(`app`)", &[], "--constraint node.hostname==m1");
    traefik(lab, "");
    run(lab, "kill m2; kill m3; wait 2m");
    assert_eq!(host(lab, "app"), "app");
    prints(lab, "docker logs $(docker ps -q -f name=traefik)", "The swarm does not have a leader");
}

#[test]
fn redirects_tls_and_middlewares() {
    let lab = &mut lab(1, 0);
    let labels = [
        "R.middlewares=cut,auth",
        "http.middlewares.cut.stripprefix.prefixes=/app",
        "http.middlewares.auth.basicauth.users=x",
    ];
    let labels = labels.map(|label| format!("-l traefik.{}", label.replace("R.", "http.routers.web."))).join(" ");
    let rule = "-l 'traefik.http.routers.web.rule=PathPrefix(`/app`)' -l traefik.http.services.web.loadbalancer.server.port=80";
    run(lab, &format!("docker service create -d --name web --network net {rule} {labels} nginx"));
    let secure = "--entrypoints.secure.address=:443 --entrypoints.secure.http.tls=true";
    traefik(lab, &format!("{secure} --entrypoints.web.http.redirections.entrypoint.to=secure --ping"));
    prints(lab, "curl -sI m1/app/", "Location: https://m1/app/");
    assert_eq!(["m1/app/", "-kL m1/app/", "m1:443/app/"].map(|request| get(lab, request)), ["301", "200", "404"]);
    prints(lab, "docker service logs web", "\"GET / HTTP/1.1\" 200");
    assert!(assumes(lab, "basicauth"));
    prints(lab, "load m1:443/app rate=5/s for=1s", "web.1");
    run(lab, "docker exec $(docker ps -q -f name=traefik) wget -q --spider localhost:8080/ping");
    assert!(!assumes(lab, "301"));
    load(lab, "m1/app");
    assert!(assumes(lab, "301"), "a load that reaches no backend is reported");
}

#[test]
fn the_docker_provider_follows_the_tasks_of_its_own_node() {
    let lab = &mut lab(1, 1);
    let flags = FLAGS.replace("swarm", "docker");
    run(lab, &format!("{CREATE} {SOCKET} --constraint node.hostname==w1 traefik:v3.6 {flags}; wait 30s"));
    let labels = "--container-label 'traefik.http.routers.a.rule=Host(`a.test`)' \
                  --container-label traefik.http.services.a.loadbalancer.server.port=80";
    backend(lab, "app", &format!("{labels} --constraint node.role==worker"));
    for (change, expected) in
        [("--force", "app"), ("--constraint-rm node.role==worker --constraint-add node.role==manager", "404")]
    {
        run(lab, &format!("docker service update -q {change} app"));
        assert_eq!(host(lab, "a.test"), expected);
    }
    prints(lab, "why", "Docker provider");
}
