//! `docker build`, `commit`, `tag` and `compose build`.

use super::*;

fn build(lab: &mut Lab, dockerfile: &str, flags: &str) -> String {
    lab.put_file("app/Dockerfile", dockerfile);
    run(lab, &format!("docker build -q -t app {flags} app"))
}

#[test]
fn metadata_and_files_reach_the_container() {
    let lab = &mut Lab::new(1, 0);
    lab.put_file("app/src/start.sh", "echo $GREETING $(pwd) $1; cat note; ls");
    lab.put_file("app/src/secret.key", "");
    lab.put_file("app/.dockerignore", "**/*.key\n");
    let dockerfile = "ARG BASE=alpine\r\nFROM $BASE AS first\nCOPY <<END /note\nfrom first\nEND\n\
                      from ${BASE}:3.20\nARG WHO\nENV A=1 \\\n# comment\n  GREETING=\"hello ${WHO:-world}\"\nWORKDIR /work\n\
                      COPY src .\nCOPY --from=first /note ./\nENTRYPOINT [\"sh\", \"start.sh\"]\nCMD [\"default\"]\n";
    let id = build(lab, dockerfile, "");
    assert_eq!(run(lab, "docker run --rm app"), "hello world /work default\nfrom first\nnote\nstart.sh\n");
    assert_eq!(build(lab, dockerfile, ""), id);
    assert_ne!(build(lab, dockerfile, "--build-arg WHO=you"), id);
    prints(lab, "docker run --rm app given", "hello you /work given\n");
    build(lab, dockerfile, "--target first");
    prints(lab, "docker run --rm app cat /note", "from first");
    assert_eq!(lab.assumptions(), [""; 0]);
}

#[test]
fn a_built_health_check_runs_and_expose_does_not_move_nginx() {
    for (port, expected) in [(80, "app 1/1\n"), (8080, "app 0/1\n")] {
        let lab = &mut Lab::new(1, 0);
        let check = format!("HEALTHCHECK --interval=2s CMD curl -f localhost:{port}");
        build(lab, &format!("FROM nginx\nEXPOSE 8080\n{check}\nCMD [\"nginx\", \"-g\", \"daemon off;\"]"), "");
        run(lab, "docker service create -d --name app app");
        assert_eq!(replicas(lab), expected);
    }
}

#[test]
fn an_invalid_dockerfile_is_reported() {
    let lab = &mut Lab::new(1, 0);
    fails(lab, "docker build .", "open Dockerfile: no such file");
    let doubling = format!("FROM alpine\nENV A=aaaa\n{}", "ENV A=$A$A\n".repeat(40));
    for (dockerfile, error) in [
        ("", "cannot be empty"),
        ("FROM alpine\nCOPPY a b", "line 2: unknown instruction: COPPY"),
        ("CMD x", "no build stage"),
        ("FROM nginx:latst", "not found"),
        ("FROM alpine\nCOPY missing /", ":2: failed to compute cache key"),
        ("FROM alpine\nCOPY ../../etc/hostname /", "not found"),
        ("FROM alpine\nENV A=\"b", "matching double-quote"),
        ("FROM alpine\nEXPOSE 70000", "invalid containerPort"),
        ("FROM alpine\nHEALTHCHECK --interval=5 CMD true", "--interval"),
        ("FROM alpine\nRUN <<END\n", "unterminated heredoc"),
        (&doubling, "expands to more than"),
    ] {
        lab.put_file("Dockerfile", dockerfile);
        fails(lab, "docker build -t app .", error);
    }
    assert_eq!(run(lab, "docker images -q"), "");
}

#[test]
fn commit_keeps_the_layer_but_not_volumes() {
    let lab = &mut Lab::new(1, 0);
    run(
        lab,
        "docker run -d --name old -e A=1 -v data:/data nginx; docker exec old sh -c 'echo x > /tmp/f; echo y > /data/f'",
    );
    run(
        lab,
        "docker commit -c 'ENV B=2' old saved; docker tag saved copy; docker rmi saved; docker run -d --name new copy",
    );
    assert_eq!(run(lab, "docker exec new sh -c 'cat /tmp/f; echo $A $B'"), "x\n1 2\n");
    fails(lab, "docker exec new cat /data/f", "No such file");
    fails(lab, "docker rmi copy", "must be forced");
    fails(lab, "docker run saved", "pull access denied");
}

#[test]
fn compose_merges_files_and_reads_dot_env() {
    let lab = &mut Lab::new(1, 0);
    lab.put_file("p/web/Dockerfile", "FROM nginx\nARG V\nENV V=$V");
    lab.put_file("p/.env", "TAG=7 # release\n");
    lab.put_file(
        "p/a.yml",
        "services: {web: {build: web, image: 'web:${TAG}'}, job: {build: web}, db: {image: redis}}",
    );
    lab.put_file("p/b.yml", "services: {web: {build: {args: {V: 2}}, depends_on: {db: {condition: service_started}}}}");
    run(lab, "docker compose -f p/a.yml -f p/b.yml build");
    assert_eq!(run(lab, "docker images --format '{{.Repository}}:{{.Tag}}'"), "p-job:latest\nweb:7\n");
    prints(lab, "docker image inspect web:7", "\"V=2\"");
    fails(lab, "docker compose -f p/a.yml build nosuch", "no such service");
    fails(lab, "docker compose -f p/a.yml logs", "not modelled");
}

#[test]
fn a_program_from_a_skipped_compilation_is_assumed_to_serve() {
    let lab = &mut Lab::new(1, 0);
    build(lab, "FROM golang\nRUN go build\nFROM scratch\nCOPY --from=0 /go/app /app\nENTRYPOINT [\"/app\"]", "");
    prints(lab, "docker run -d -p 80:8080 app; wait 2s; curl -s 127.0.0.1", "app from");
    assert!(lab.assumptions().iter().any(|text| text.contains("/go/app")));
}
