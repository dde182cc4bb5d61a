//! What the user has built, exposed or declared takes precedence over guesses about an image.

use super::{assert_fails, assert_has, field, lab_after};
use swarmlab::Lab;

const BUILD: &str = r#"printf 'FROM openjdk:8\nEXPOSE 8087\nCMD ["java", "-jar", "a.jar"]\n' > Dockerfile"#;

fn why(lab: &mut Lab) -> String {
    lab.run("why").unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn field_cases_end_as_on_docker() {
    for (case, line) in [("tag-never-built", "paused"), ("proxy-wrong-port", "502"), ("own-image-port", "reached")] {
        let output = field(case).stdout;
        assert!(output.lines().any(|printed| printed == line), "{case}: {output}");
    }
}

#[test]
#[ignore = "slow"]
fn why_names_a_missing_push_and_a_wrong_tag() {
    let registry = "docker service create -q --name registry -p 5000:5000 registry:2";
    for (name, setup) in [("me/app", "docker login -u me -p x"), ("127.0.0.1:5000/app", registry)] {
        let compose = format!("echo 'services: {{ app: {{ image: \"{name}:v1\", build: . }} }}' > compose.yaml");
        let create = format!("docker service create -d --name app --constraint node.role==worker {name}:v1");
        let mut lab =
            lab_after(&format!("{setup}\n{BUILD}\n{compose}\ndocker compose build\n{create}\nwait 20s"), 1, 1);
        assert_has(&why(&mut lab), &format!("docker push {name}:v1"));
        lab.run("docker compose push; wait 30s").unwrap();
        assert_has(&lab.run("docker service ls -f name=app").unwrap(), "1/1");
        lab.run(&format!("docker service update -d --image {name}:v2 app; wait 30s")).unwrap();
        assert_has(&lab.run("docker service ps --no-trunc app").unwrap(), "app:v2: not found");
        let answer = why(&mut lab);
        assert_has(&answer, "no tag v2");
        assert_has(&answer, "tags: v1");
    }
}

#[test]
fn a_build_leaves_declared_pulled_and_foreign_tags_alone() {
    let mut lab = lab_after(&format!("{BUILD}\ndocker pull me/app:1\ndocker build -t me/app:2 -t nginx:mine ."), 0, 1);
    lab.run("docker pull me/app:1 && docker pull nginx:1.27").unwrap();
    lab.run("docker pull vendor/db:1 && docker tag vendor/db:1 vendor/db:old && docker pull vendor/db:2").unwrap();
    assert_fails(&mut lab, "docker pull me/app:3", "denied");
    lab.run("image me/app:3 ok; docker pull me/app:3").unwrap();
}

/// A lab in which nginx forwards to a port of an image that exposes 8087.
fn proxied(port: u16, setup: &str, flags: &str) -> Lab {
    let script = format!(
        "{BUILD}\ndocker build -t app:1 .\n{setup}\ndocker network create -d overlay net
docker service create -q --name app --network net {flags} app:1
echo 'server {{ location / {{ proxy_pass http://app:{port}; }} }}' | docker config create site -
docker service create -q --name proxy --network net -p 80:80 --config src=site,target=/etc/nginx/conf.d/default.conf nginx"
    );
    lab_after(&script, 0, 1)
}

fn status(lab: &mut Lab) -> String {
    lab.run("curl -s -o /dev/null -w '%{http_code}' http://m1/").unwrap().trim().to_owned()
}

#[test]
fn the_strongest_source_decides_the_port() {
    for (port, setup, flags, expected) in [
        (8087, "", "", "200"),
        (8087, "", "-p 9000:9000", "200"),
        (9000, "", "-p 9000:9000", "502"),
        (9000, "", "-e PORT=9000", "200"),
        (9000, "", "-e BILLING_PORT=9000", "502"),
        (9000, "image app:1 listen=9000", "", "200"),
        (8087, "image app:1 listen=9000", "", "502"),
    ] {
        assert_eq!(status(&mut proxied(port, setup, flags)), expected, "{port} {setup} {flags}");
    }
}

#[test]
fn why_names_a_wrong_proxy_port_and_its_source() {
    let mut lab = proxied(8078, "", "");
    assert_eq!(status(&mut lab), "502");
    let answer = why(&mut lab);
    for part in ["8078", "listens on 8087", "EXPOSE"] {
        assert_has(&answer, part);
    }
    let details = answer.rsplit('`').nth(1).unwrap();
    assert_has(&lab.run(details).unwrap(), "proxy forwards");
}

#[test]
fn only_the_entrypoint_requires_a_database_password() {
    for (arguments, state) in [
        ("postgres:16", "exited"),
        ("postgres:16 -c fsync=off", "exited"),
        ("postgres:16 sh -c 'exec docker-entrypoint.sh postgres'", "exited"),
        ("-u postgres --entrypoint postgres postgres:16", "running"),
        ("-u postgres postgres:16 sh -c 'exec postgres'", "running"),
    ] {
        let mut lab = lab_after(&format!("docker run -d --name db {arguments}\nwait 5s"), 0, 1);
        assert_eq!(lab.run("docker inspect -f '{{.State.Status}}' db").unwrap().trim(), state, "{arguments}");
    }
}

#[test]
fn a_health_check_opens_a_port_only_if_none_is_stated() {
    for (image, live) in [
        ("busybox:1.36 httpd -f -p 80", 0),
        ("python:3.13 python -m http.server 80", 0),
        ("a/stated", 0),
        ("a/slow", 1),
        ("a/unknown", 1),
    ] {
        let script = format!(
            "image a/stated listen=80; image a/slow pull=3s
            docker service create -d --name s -p 81:81 --health-cmd 'wget -qO /dev/null http://127.0.0.1:81/' --health-interval 5s {image}
            wait 1m"
        );
        for script in [script.replace("-p 81:81", ""), script] {
            let result = lab_after(&script, 0, 1).check(&format!("services['s'].running == {live}"));
            assert!(result.is_ok(), "{script}");
        }
    }
}

#[test]
fn a_health_check_may_use_a_script_of_a_skipped_run() {
    let script = super::case_text("data/run-writes-script.lab");
    for (script, status) in [(script.replace("RUN", "# RUN"), "(unhealthy)"), (script, "(healthy)")] {
        assert_has(&lab_after(&script, 0, 1).run("docker ps").unwrap(), status);
    }
}

#[test]
fn derived_images_inherit_their_stop_signal() {
    let mut lab = lab_after("", 0, 1);
    for (image, signal) in [
        ("php:8-apache", "SIGWINCH"),
        ("wordpress", "SIGWINCH"),
        ("nextcloud:fpm", "SIGQUIT"),
        ("postgis/postgis", "SIGINT"),
    ] {
        let script = format!("c=$(docker run -d -e POSTGRES_PASSWORD=x {image}); docker stop $c");
        lab.run(&script).unwrap();
        let found = lab.run("docker inspect -f '{{.Config.StopSignal}} {{.State.ExitCode}}' $c").unwrap();
        assert_eq!(found.trim(), format!("{signal} 0"));
    }
}
