//! Ports, tags and the schema of catalogue images.

use super::*;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::{Scenario, built_in_images};

/// curl's exit status: 0 for a page, 52 if the server speaks another protocol, 7 if the port is closed.
fn curl(lab: &mut Lab, port: u16) -> i32 {
    lab.run(&format!("curl -s http://127.0.0.1:{port}")).err().and_then(|error| error.status).unwrap_or(0)
}

#[test]
fn a_database_listens_on_its_usual_port_only() {
    let lab = &mut Lab::new(1, 0);
    assert_eq!(deploy(lab, "usual-port.yml"), "s_app 1/1\ns_client 1/1\n");
    let wget = "docker exec $(docker ps -q -f name=s_client) wget -qO- app";
    fails(lab, &format!("{wget}:80"), "Connection refused");
    fails(lab, &format!("{wget}:5432"), "error getting response");
}

#[test]
fn every_tag_and_mirror_has_the_port() {
    for (image, port) in [
        ("redis", 6379),
        ("redis:6.2-alpine3.18", 6379),
        ("docker.io/library/mysql:5.7-debian", 3306),
        ("mirror.example.com/library/mongo:7", 27017),
        ("docker.elastic.co/elasticsearch/elasticsearch:8.11.0", 9200),
        ("rabbitmq:3-management-alpine", 5672),
        ("wordpress:6-php8.2-fpm-alpine", 9000),
    ] {
        let behaviour = built_in_images().behaviour(image);
        assert_eq!((behaviour.listen[0], behaviour.missing), (port, false), "{image}");
    }
}

#[test]
fn a_command_or_config_chooses_the_port() {
    for (file, status) in [("own-port.yml", 52), ("own-port-config.yml", 0)] {
        let lab = &mut Lab::new(1, 0);
        lab.put_file("site.conf", &case("inputs/site.conf"));
        deploy(lab, file);
        assert_eq!(curl(lab, 8080), status, "{file}");
    }
}

#[test]
fn a_chosen_port_replaces_the_default() {
    let lab = &mut Lab::new(1, 0);
    run(lab, "echo 'server { listen [::]:7000 default_server; } # listen 80;' | docker config create site -");
    let servers = [
        ("-e POSTGRES_PASSWORD=x -e PGPORT=7000 postgres", 5432, 52),
        ("redis sh -c 'redis-server --port 7000'", 6379, 52),
        ("traefik --entryPoints.web.address=:7000", 80, 0),
        ("--config src=site,target=/etc/nginx/conf.d/default.conf nginx", 80, 0),
    ];
    for (port, (server, default, status)) in (8000..).step_by(2).zip(servers) {
        run(lab, &format!("docker service create -d -p {port}:7000 -p {}:{default} {server}; wait 6s", port + 1));
        assert_eq!((curl(lab, port), curl(lab, port + 1)), (status, 7), "{server}");
    }
}

#[test]
fn a_code_name_is_a_tag_but_a_typo_is_not() {
    let lab = &mut Lab::new(1, 0);
    assert_eq!(deploy(lab, "tag.yml"), "s_app 1/1\n");
    for typo in ["node:iorn-alpine", "nginx:iron", "postgres:latets"] {
        fails(lab, &format!("docker pull {typo}"), "not found");
    }
}

#[test]
fn only_an_unknown_image_is_an_assumption() {
    let lab = &mut Lab::new(1, 0);
    run(lab, "image shop/api listen=81; for i in redis shop/api shop/web:1 shop/web:2; do docker run -d $i; done");
    assert!(
        matches!(&lab.assumptions()[..], [assumption] if assumption.contains("shop/web")),
        "{:?}",
        lab.assumptions()
    );
}

#[test]
fn a_recording_keeps_every_key_of_a_scenario() {
    let reference = swarmlab::internals::scenario::REFERENCE;
    let images = &reference[reference.find("[images.").unwrap()..reference.find("\n[files]").unwrap()];
    let text = format!("format = 1\nname = 'keys'\nduration = '1s'\n[cluster]\nmanagers = 1\n{images}");
    let recording = Scenario::parse("keys.toml", &text).unwrap().run(&RunOptions::default()).session.recording();
    let written = recording.to_text();
    assert!(written.contains("DB_PASSWORD"));
    let read = swarmlab::internals::session::Recording::parse(&written).unwrap();
    assert!(read.start.catalogue == recording.start.catalogue);
}

#[test]
fn a_database_needs_its_password_and_its_probe_follows_the_port() {
    let lab = &mut Lab::new(1, 0);
    let create = "docker service create -d --health-interval 2s --name";
    let moved = "-e POSTGRES_PASSWORD=example -e PGPORT=7000 postgres:16-alpine";
    run(lab, &format!("{create} good --health-cmd pg_isready {moved}"));
    run(lab, &format!("{create} wrong --health-cmd 'pg_isready -p 5432' {moved}"));
    assert_eq!(replicas(lab), "good 1/1\nwrong 0/1\n");
    for image in ["postgres:16", "mysql:8.4", "mariadb"] {
        fails(lab, &format!("docker run {image}"), "Database is uninitialized");
    }
}

#[test]
fn a_queue_answers_calls_and_serves_its_web_interface() {
    let lab = &mut Lab::new(1, 0);
    run(
        lab,
        "image web calls=http://queue:5672/ breaks; docker network create net; docker run -d --network net -p 80:80 web",
    );
    run(lab, "docker run -d --network net --name queue -p 5672:5672 -p 15672:15672 rabbitmq:3-management");
    assert_eq!([80, 5672, 15672].map(|port| curl(lab, port)), [0, 52, 0]);
}
