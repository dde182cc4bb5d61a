//! Pushes, pulls and logins.

use super::*;

const ON_WORKER: &str = "docker service create -d --constraint node.role==worker";

fn field_case(name: &str) -> (Lab, String) {
    let mut lab = Lab::new(1, 1);
    let output = run(&mut lab, &case(&format!("field/{name}.lab")));
    (lab, output)
}

/// Builds a site that serves `page`.
fn build(lab: &mut Lab, name: &str, page: &str) {
    lab.put_file("Dockerfile", "FROM nginx\nCOPY index.html /usr/share/nginx/html");
    run(lab, &format!("echo {page} > index.html; docker build -t {name} ."));
}

#[test]
fn a_registry_service_has_only_what_was_pushed() {
    let (mut lab, output) = field_case("registry-tag-push");
    assert!(output.contains("{\"repositories\":[\"site\"]}\n"), "{output}");
    assert!(output.ends_with("pushed 1/1\nstore 1/1\nunpushed 0/1\n"), "{output}");
    prints(&mut lab, "registry down; ssh w1 docker pull localhost:5000/site", "Downloaded newer image");
}

#[test]
fn compose_builds_and_pushes() {
    let (mut lab, _) = field_case("compose-build-push");
    prints(&mut lab, "curl -s 127.0.0.1:5000/v2/site/tags/list", r#"{"name":"site","tags":["latest"]}"#);
}

#[test]
fn a_login_reaches_nodes_only_with_registry_auth() {
    let (mut lab, output) = field_case("registry-login");
    assert!(output.ends_with("withauth 1/1\nwithout 0/1\n"), "{output}");
    prints(&mut lab, "why without", "--with-registry-auth");
    run(&mut lab, "docker service update -d --with-registry-auth without; docker logout registry.example.com");
    assert_eq!(replicas(&mut lab), "withauth 1/1\nwithout 1/1\n");
    fails(&mut lab, "docker pull registry.example.com/shop/api:1", "pull access denied");
}

#[test]
fn an_image_runs_only_where_it_was_built_until_it_is_pushed() {
    let lab = &mut Lab::new(1, 1);
    build(lab, "student/site", "one");
    run(lab, "docker service create -d --name site --mode global student/site");
    assert!(replicas(lab).starts_with("site 1/"));
    prints(lab, "docker service ps --no-trunc site", "pull access denied for student/site");
    prints(lab, "why site", "exists only on m1");
    fails(lab, "docker push student/site", "push access denied");
    run(lab, "docker login -u student -p example; docker push student/site");
    assert_eq!(replicas(lab), "site 2/2\n");
}

#[test]
fn a_service_keeps_its_digest_when_the_tag_is_pushed_again() {
    for name in ["127.0.0.1:5000/site", "registry.example.com/site"] {
        let lab = &mut Lab::new(1, 1);
        run(lab, "docker service create -q -p 5000:5000 registry:2");
        let steps = [
            ("one", format!("{ON_WORKER} --name site -p 80:80 {name}"), "one\n"),
            ("two", "docker service update -d --force site".into(), "one\n"),
            // This client does not resolve the tag in an update, so from now on each task pulls it.
            ("three", format!("docker service update -d --image {name} site"), "three\n"),
            ("four", "docker service update -d --force site".into(), "four\n"),
        ];
        for (page, deploy, served) in steps {
            build(lab, name, page);
            run(lab, &format!("docker push {name}; {deploy}; wait 12s"));
            assert_eq!(run(lab, "curl -s 127.0.0.1"), served, "{name}: {page}");
        }
    }
}

#[test]
fn a_registry_keeps_images_only_in_a_named_volume() {
    for (mount, kept) in [("", false), ("--mount src=images,dst=/var/lib/registry", true)] {
        let lab = &mut Lab::new(1, 1);
        build(lab, "127.0.0.1:5000/site", "one");
        fails(lab, "docker push 127.0.0.1:5000/site", "connection refused");
        run(lab, &format!("{ON_WORKER} --name store -p 5000:5000 {mount} registry:2; wait 6s"));
        run(lab, "docker push 127.0.0.1:5000/site; docker service update -d --force store; wait 10s");
        assert_eq!(lab.run("ssh w1 docker pull 127.0.0.1:5000/site").is_ok(), kept);
    }
}

#[test]
fn a_plain_registry_container_is_not_on_the_loopback_of_other_nodes() {
    let lab = &mut Lab::new(1, 1);
    build(lab, "localhost:5000/site", "one");
    run(lab, "docker run -d -p 5000:5000 -e REGISTRY_AUTH=htpasswd registry:2");
    fails(lab, "docker push localhost:5000/site", "no basic auth credentials");
    run(lab, "docker login -u a -p b localhost:5000; docker push localhost:5000/site");
    fails(lab, "ssh w1 docker pull localhost:5000/site", "connection refused");
    allow(lab, "m1:5000");
    fails(lab, "ssh w1 docker pull m1:5000/site", "pull access denied");
    run(lab, "ssh w1 docker login -u a -p b m1:5000; ssh w1 docker pull m1:5000/site");
}

#[test]
fn the_manual_example_works() {
    let example = include_str!("../../../../docs/reference/images.md").split("```").nth(1).unwrap();
    let commands: Vec<&str> = example.lines().filter_map(|line| line.strip_prefix("$ ")).collect();
    assert!(run(&mut Lab::new(1, 1), &commands.join("\n")).ends_with("\nhello\n"));
}

/// The commands of <https://docs.docker.com/engine/swarm/stack-deploy/>. Python is not run, so the page differs.
#[test]
fn deploy_a_stack_to_a_swarm() {
    let lab = &mut Lab::new(1, 2);
    run(lab, "docker service create --name registry --publish published=5000,target=5000 registry:2");
    prints(lab, "docker service ls", "1/1");
    assert_eq!(run(lab, "curl http://localhost:5000/v2/"), "{}");
    run(lab, "mkdir stackdemo; cd stackdemo; touch app.py requirements.txt");
    let dockerfile = "# syntax=docker/dockerfile:1\nFROM python:3.4-alpine\nADD . /code\nWORKDIR /code\n\
                      RUN pip install -r requirements.txt\nCMD [\"python\", \"app.py\"]\n";
    lab.put_file("stackdemo/Dockerfile", dockerfile);
    let web = "{image: '127.0.0.1:5000/stackdemo', build: ., ports: ['8000:8000']}";
    lab.put_file("stackdemo/compose.yml", &format!("services:\n  web: {web}\n  redis:\n    image: redis:alpine\n"));
    run(lab, "docker compose up -d");
    assert_eq!(run(lab, "wait 5s; docker compose ps").matches(" Up ").count(), 2);
    prints(lab, "curl http://localhost:8000", "stackdemo from");
    run(lab, "docker compose down --volumes");
    assert_eq!(run(lab, "docker ps -aqf name=stackdemo; docker network ls -qf name=stackdemo"), "");
    prints(lab, "docker compose push", "latest: digest: sha256:");
    prints(lab, "docker stack deploy --compose-file compose.yml stackdemo 2>&1", "Ignoring unsupported options: build");
    assert_eq!(run(lab, "wait 10s; docker stack services stackdemo").matches("1/1").count(), 2);
    lab.check("tasks.exists(t, t.service == 'stackdemo_web' && t.node != 'm1')").unwrap();
    for node in ["localhost", "w1", "w2"] {
        prints(lab, &format!("curl http://{node}:8000"), "stackdemo from");
    }
    assert!(lab.assumptions().iter().any(|text| text.contains("RUN")));
    prints(lab, "docker stack rm stackdemo", "Removing network stackdemo_default");
    prints(lab, "docker service rm registry; docker swarm leave --force", "Node left the swarm.");
}
