//! Commands that are common in Swarm courses and the official tutorial: long-running programs, bind mounts, shell
//! constructs and client details. Follows cli.md.

use crate::support::cluster::{LineResult, TestCluster};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::session::Session;
use swarmlab::internals::swarm::world::WorldConfig;

fn ok(lab: &mut TestCluster, line: &str) -> String {
    let result = lab.run("m1", line);
    assert_eq!((result.stderr.as_str(), result.status), ("", 0), "{line}\n{}", result.stdout);
    result.stdout
}

fn fails(lab: &mut TestCluster, line: &str) -> (String, i32) {
    let LineResult { status, stderr: err, stdout: out, .. } = lab.run("m1", line);
    assert_ne!(status, 0, "{line}\n{out}");
    (err, status)
}

fn replicas(lab: &mut TestCluster) -> String {
    ok(lab, "docker service ls --format '{{.Name}} {{.Replicas}}'")
}

#[test]
fn long_running_programs_keep_their_tasks_running() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    ok(&mut lab, "docker service create -q --replicas 1 --name helloworld alpine ping docker.com");
    ok(&mut lab, "docker service create -qt --name shell alpine; docker service create -q --name top busybox top");
    ok(&mut lab, "docker service create -q --name tail alpine tail -f /dev/null");
    ok(&mut lab, "docker service create -q --name sleep alpine sleep infinity; wait 2m");
    assert_eq!(replicas(&mut lab), "helloworld 1/1\nshell 1/1\nsleep 1/1\ntail 1/1\ntop 1/1\n");
    assert_eq!(ok(&mut lab, "docker service ps -q helloworld | wc -l"), "1\n");
    let log = ok(&mut lab, "docker service logs --raw --tail 2 helloworld");
    assert!(log.lines().all(|line| line.starts_with("64 bytes from ") && line.contains(" seq=1")), "{log}");
    let id = ok(&mut lab, "docker run -dt alpine 2> /dev/null");
    ok(&mut lab, "wait 1m");
    assert!(ok(&mut lab, "docker ps -q --no-trunc").contains(id.trim()));
}

#[test]
fn a_loop_writes_to_the_service_log() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    ok(&mut lab, "docker service create -q --name log alpine sh -c 'while true; do date; sleep 2; done'; wait 10s");
    let log = ok(&mut lab, "docker service logs --raw log");
    assert!((5..=9).contains(&log.lines().count()), "{log}");
    assert!(log.starts_with("Mon Jan  5 09:00:0") && log.ends_with(" UTC 2026\n"), "{log}");
    let line = "i=0; while true; do i=$((i+1)); echo \"round $i of $HOSTNAME $WHO\"; sleep 1; done";
    ok(
        &mut lab,
        &format!("docker service create -q -e WHO=me --hostname box --name count alpine sh -c '{line}'; wait 5s"),
    );
    assert_eq!(ok(&mut lab, "docker service logs --raw count | head -2"), "round 1 of box me\nround 2 of box me\n");
    ok(&mut lab, "docker service create -d --restart-condition none --name once alpine hostname; wait 5s");
    assert_eq!(ok(&mut lab, "docker service logs --raw once").trim().len(), 12);
    // `--follow` streams new lines.
    lab.begin("m1", "docker service logs -f --raw log");
    lab.pass(Duration::from_secs(5));
    lab.session.interrupt(lab.terminal("m1"));
    let followed = lab.wait_for_exit("m1", Duration::from_secs(5)).expect("the command finishes").stdout;
    assert!(followed.lines().count() > log.lines().count() + 6, "{followed}");
}

/// Recording docker-29/12 shows this as `non-zero exit (137)`.
#[test]
fn a_signal_that_is_ignored_is_followed_by_sigkill() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    let run = |name: &str, script: &str| format!("docker run -d --name {name} alpine sh -c \"{script}\"");
    lab.run("m1", &run("deaf", "trap '' TERM; sleep 1000"));
    lab.run("m1", &run("busy", "trap 'exit 0' TERM; sleep 1000"));
    lab.run("m1", &run("kind", "trap 'echo bye; exit 3' TERM; while true; do sleep 1; done"));
    lab.run("m1", &run("quick", "trap 'exit 0' TERM; sleep 1000 & wait"));
    for (name, min_seconds, max_seconds, code) in
        [("deaf", 5, 6, "137"), ("busy", 5, 6, "137"), ("kind", 0, 2, "3"), ("quick", 0, 1, "0")]
    {
        let took = lab.run("m1", &format!("docker stop -t 5 {name}")).took.as_secs();
        assert!((min_seconds..=max_seconds).contains(&took), "{name}: {took}");
        assert_eq!(ok(&mut lab, &format!("docker inspect -f '{{{{.State.ExitCode}}}}' {name}")).trim(), code, "{name}");
    }
    assert_eq!(ok(&mut lab, "docker logs kind"), "bye\n");
}

#[test]
fn a_bind_mount_source_must_exist() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    let service = |name: &str, source: &str| {
        format!("docker service create -d --name {name} --mount type=bind,source={source},target=/x nginx")
    };
    for (name, source) in [("a", "/home/lab/html"), ("b", "/etc/nosuch"), ("c", "/srv/data"), ("d", "/tmp/x")] {
        ok(&mut lab, &service(name, source));
    }
    ok(&mut lab, "mkdir -p /srv/there; echo hi > site.html");
    for (name, source) in [("e", "/srv/there"), ("f", "/home/lab/site.html"), ("g", "/var/run/docker.sock")] {
        ok(&mut lab, &service(name, source));
    }
    ok(&mut lab, "wait 10s");
    assert_eq!(replicas(&mut lab), "a 0/1\nb 0/1\nc 0/1\nd 0/1\ne 1/1\nf 1/1\ng 1/1\n");
    let error = ok(&mut lab, "docker service ps --no-trunc --format '{{.CurrentState}}: {{.Error}}' a | tail -1");
    let text = "\"invalid mount config for type \"bind\": bind source path does not exist: /home/lab/html\"\n";
    assert!(error.starts_with("Rejected ") && error.ends_with(text), "{error}");
    // `-v` creates a missing folder, but `--mount` does not.
    let (err, status) = fails(&mut lab, "docker run -d --mount type=bind,src=/opt/new,dst=/x nginx");
    assert!(err.contains("bind source path does not exist: /opt/new") && status == 125, "{err}");
    assert_eq!(lab.run("m1", "docker run -d -v /opt/new:/x nginx").status, 0);
    ok(&mut lab, "ls /opt/new");
}

#[test]
fn a_stack_requires_swarm_networks_and_fills_in_port_defaults() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    let file = |extra: &str| {
        format!(
            "cat > s.yml <<E\nservices:\n  web:\n    image: nginx\n    ports:\n      - target: 80\n        published: 8088\n{extra}\nE"
        )
    };
    ok(&mut lab, &file("    networks: [a]\nnetworks: {a: {driver: bridge}}"));
    let (err, status) = fails(&mut lab, "docker stack deploy -d -c s.yml s");
    let text = "failed to create service s_web: Error response from daemon: The network s_a cannot be used with services. Only networks scoped to the swarm can be used, such as those created with the overlay driver.\n";
    assert_eq!((err.as_str(), status), (text, 1));
    ok(&mut lab, &file(""));
    ok(&mut lab, "docker stack deploy -d -c s.yml t");
    assert_eq!(
        ok(&mut lab, "docker service inspect t_web -f '{{json .Spec.EndpointSpec.Ports}}'"),
        "[{\"Protocol\":\"tcp\",\"TargetPort\":80,\"PublishedPort\":8088,\"PublishMode\":\"ingress\"}]\n"
    );
}

#[test]
fn a_variable_without_a_value_comes_from_the_client_environment() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    ok(&mut lab, "export A=7; B=8; printf 'A\\nNONE\\nC=1\\n' > f");
    ok(&mut lab, "docker service create -q --name web --env A --env B nginx");
    let env = "docker service inspect web -f '{{.Spec.TaskTemplate.ContainerSpec.Env}}'";
    assert_eq!(ok(&mut lab, env), "[A=7 B]\n");
    ok(&mut lab, "docker service update -q --env-rm A --env-rm B web; docker service update -q --env-add A web");
    assert_eq!(ok(&mut lab, env), "[A=7]\n");
    ok(&mut lab, "docker service create -q --name file --env-file f nginx");
    assert_eq!(ok(&mut lab, &env.replace("web", "file")), "[A=7 C=1]\n");
    assert!(lab.run("m1", "docker run --rm -e A -e B alpine env").stdout.contains("\nA=7\n"));
}

#[test]
#[ignore = "slow"]
fn shell_loops_and_conditionals_work() {
    let mut lab = TestCluster::swarm(1, 1, 2);
    for (line, out) in [
        ("for i in 1 2 3; do echo $i; done", "1\n2\n3\n"),
        ("for i in {1..3} x; do if [ $i = 2 ]; then continue; fi; echo -n $i; done", "13x"),
        ("i=0; while [ $i -lt 3 ]; do i=$((i+1)); done; echo $i", "3\n"),
        ("i=5; until ((0)); do break; done 2> /dev/null; echo $i", "5\n"),
        ("if false; then echo a; elif true; then echo b; else echo c; fi", "b\n"),
        ("docker node ls --format '{{.Hostname}}' | while read name; do echo \"<$name>\"; done", "<m1>\n<w1>\n<w2>\n"),
        ("for n in b a; do echo $n; done | sort > f; cat f", "a\nb\n"),
        ("! false && echo yes; { echo a; echo b; } | wc -l", "yes\n2\n"),
        ("while true; do echo once; break; done; for i in; do echo never; done; echo $?", "once\n0\n"),
        ("cat <<< \"$((2+3)) words\"; [[ -f f ]] && [[ -d /tmp ]] && echo there", "5 words\nthere\n"),
        ("for i in $(seq 2); do for j in a b; do [ $j = b ] && continue 2; echo $i$j; done; done", "1a\n2a\n"),
        (
            "printf 'echo from $1\\n' | tail -0; echo 'X=1; echo in $X' > s.sh; sh s.sh; echo \"[$X]\"; . s.sh; echo $X",
            "in 1\n[]\nin 1\n1\n",
        ),
        ("mkdir a && cd a && touch b && pwd && ls && cd .. && ls a && rm -r a && ls | wc -l", "/home/lab/a\nb\nb\n2\n"),
        (
            "echo 'image: nginx:1.25' > y; sed -i 's/1.25/1.26/' y; cat y | tee z; cmp=$(cat z); echo $cmp | base64 | base64 -d",
            "image: nginx:1.26\nimage: nginx:1.26\n",
        ),
        (
            "docker service create -qd --name a nginx > /dev/null; docker service ls -q | xargs docker service rm | wc -l",
            "1\n",
        ),
    ] {
        assert_eq!(ok(&mut lab, line), out, "{line}");
    }
    ok(&mut lab, "for h in w1 w2; do stop $h; done; wait 30s");
    assert_eq!(ok(&mut lab, "docker node ls --filter role=worker --format '{{.Status}}'"), "Down\nDown\n");
    let (err, _) = fails(&mut lab, "while true; do :; done; echo never");
    assert!(err.starts_with("swarmlab: loop aborted after"), "{err}");
    let timed = lab.run("m1", "time sleep 2");
    assert_eq!(timed.stderr, "\nreal\t0m2.000s\nuser\t0m0.000s\nsys\t0m0.000s\n");
}

#[test]
fn watch_repeats_until_ctrl_c() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    let once = lab.run("m1", "watch docker node ls");
    assert!(once.stdout.contains("HOSTNAME") && once.stderr.starts_with("swarmlab: ") && once.status == 0, "{once:?}");
    let mut session: Session = lab.session.clone();
    let terminal = session.open(session.world().hosts()[0].id, Some(100));
    session.type_lines(terminal, "watch -n 1 docker node ls; echo after").expect("the line parses");
    let until = session.world().now() + Duration::from_secs(5);
    session.run(until, |_| true);
    assert!(!session.is_idle(terminal) && session.terminal(terminal).follows());
    let output: String = session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect();
    assert!((4..=6).contains(&output.matches("Every 1.0s: docker node ls ").count()), "{output}");
    assert!(output.contains(" m1: Mon Jan  5 09:00:0") && output.contains("HOSTNAME"), "{output}");
    session.interrupt(terminal);
    assert!(session.is_idle(terminal));
}

#[test]
fn a_manager_listens_on_a_custom_port() {
    let mut lab = TestCluster::of(WorldConfig::machines(1, 3));
    let address = lab.session.world().hosts()[0].interface;
    let init = lab.run("h1", &format!("docker swarm init --advertise-addr {address}:7000 --listen-addr 0.0.0.0:7000"));
    let join =
        init.stdout.lines().find(|line| line.contains("swarm join --token")).expect("how to join").trim().to_owned();
    assert!(join.ends_with(&format!(" {address}:7000")), "{join}");
    assert_eq!(lab.run("h2", &join).stdout, "This node joined a swarm as a worker.\n");
    let refused = lab.run("h3", &join.replace(":7000", ":2377"));
    assert!(refused.stderr.contains(&format!("dial tcp {address}:2377: connect: connection refused")), "{refused:?}");
    assert_eq!(lab.run("h1", "docker node ls -q | wc -l").stdout, "2\n");
}

#[test]
fn templates_format_bytes_and_times() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    ok(&mut lab, "echo -n hi | docker config create c -; docker service create -qd --name web nginx");
    assert_eq!(
        ok(&mut lab, "docker config inspect c -f '{{printf \"%s\" .Spec.Data}} {{.Spec.Data}}'"),
        "hi [104 105]\n"
    );
    assert_eq!(ok(&mut lab, "docker service inspect web -f '{{.CreatedAt.Year}}'"), "2026\n");
    assert_eq!(
        ok(&mut lab, "docker node ls --format 'table {{.Hostname}}\\t{{.Self}}'"),
        "HOSTNAME   \nm1         true\nw1         false\n"
    );
    // `info` prints partial output before a template error, unlike lists and `inspect`.
    let info = lab.run("m1", "docker info -f '{{.Swarm.LocalNodeState}} {{.Foo}}'");
    assert_eq!((info.stdout.as_str(), info.status), ("active \n", 1));
}

#[test]
fn containers_inherit_the_image_command_and_tools() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    ok(&mut lab, "docker service create -q --name web nginx:1.25; docker service create -q --name db redis:7");
    assert_eq!(
        ok(&mut lab, "docker ps -f name=web --format '{{.Command}}'; docker ps -f name=db --format '{{.Command}}'"),
        "\"/docker-entrypoint.…\"\n\"docker-entrypoint.s…\"\n"
    );
    let config = "docker inspect -f '{{.Path}} {{json .Args}} {{json .Config.Cmd}} {{json .Config.Entrypoint}} {{.Config.Env}}' $(docker ps -qf name=web)";
    assert_eq!(
        ok(&mut lab, config),
        "/docker-entrypoint.sh [\"nginx\",\"-g\",\"daemon off;\"] [\"nginx\",\"-g\",\"daemon off;\"] [\"/docker-entrypoint.sh\"] [PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin NGINX_VERSION=1.25.5]\n"
    );
    let result = lab.run("m1", "docker exec $(docker ps -qf name=web) nginx -v");
    assert_eq!((result.stderr.as_str(), result.status), ("nginx version: nginx/1.25.5\n", 0));
    assert_eq!(ok(&mut lab, "docker exec $(docker ps -qf name=db) redis-cli ping"), "PONG\n");
    let (err, _) = fails(&mut lab, "docker exec $(docker ps -qf name=db) redis-cli get x");
    assert!(err.starts_with("swarmlab: "), "{err}");
}

#[test]
fn missing_images_commands_and_users_give_docker_errors() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    ok(&mut lab, "docker service create -d --no-resolve-image --name tag nginx:nosuch");
    ok(&mut lab, "docker service create -d --name file alpine /nosuchcommand");
    ok(&mut lab, "docker service create -d --name script --restart-condition none nginx nosuchcommand; wait 10s");
    let error = |lab: &mut TestCluster, name: &str| {
        ok(lab, &format!("docker service ps --no-trunc --format '{{{{.Error}}}}' {name} | tail -1"))
    };
    assert!(error(&mut lab, "tag").contains("docker.io/library/nginx:nosuch: not found"));
    assert!(
        error(&mut lab, "file").contains("exec: \"/nosuchcommand\": stat /nosuchcommand: no such file or directory")
    );
    // The image's entrypoint starts, and then fails to run the command.
    assert_eq!(error(&mut lab, "script"), "\"task: non-zero exit (127)\"\n");
    let log = lab.run("m1", "docker service logs --raw script").stderr;
    assert_eq!(log, "/docker-entrypoint.sh: 47: exec: nosuchcommand: not found\n");
    let (err, status) = fails(&mut lab, "docker run --rm alpine /etc");
    assert!(err.contains("exec: \"/etc\": is a directory: permission denied") && status == 126, "{err}");
    let id = ok(&mut lab, "docker run -d --name own nginx 2> /dev/null");
    assert!(!id.is_empty());
    assert_eq!(
        fails(&mut lab, "docker exec -u nosuch own ls"),
        ("unable to find user nosuch: no matching entries in passwd file\n".into(), 126)
    );
    assert_eq!(lab.run("m1", "docker exec -w /nosuch own ls").status, 127);
    assert!(ok(&mut lab, "docker inspect -s own").contains("\"SizeRootFs\": "));
    ok(&mut lab, "docker exec own kill 1; wait 2s");
    assert_eq!(ok(&mut lab, "docker inspect -f '{{.State.Status}}' own"), "exited\n");
    for (program, prefix) in
        [("tcpdump", "swarmlab: `tcpdump` is not simulated"), ("nosuch", "bash: nosuch: command not found")]
    {
        assert!(fails(&mut lab, program).0.starts_with(prefix), "{program}");
    }
}

#[test]
fn images_have_a_legend_on_a_terminal() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    assert!(ok(&mut lab, "docker images").starts_with("IMAGE "));
    let terminal = lab.session.open(lab.session.world().hosts()[0].id, Some(80));
    lab.session.type_lines(terminal, "docker images").expect("the line parses");
    let until = lab.session.world().now() + Duration::from_secs(5);
    lab.session.run_terminal(terminal, until);
    let output: String = lab.session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect();
    let first = output.lines().next().unwrap_or_default();
    assert!(first.ends_with("  i Info →   U  In Use ") && first.chars().count() == 80, "{output}");
}
