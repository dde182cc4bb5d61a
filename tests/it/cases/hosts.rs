//! Hosts as machines: `ssh`, `DOCKER_HOST`, shared memory, loopback addresses and file servers.

use super::{assert_fails, assert_has, field};
use swarmlab::Lab;

#[track_caller]
fn output(lab: &mut Lab, lines: &str) -> String {
    lab.run(lines).unwrap_or_else(|error| panic!("{}", error.message)).trim_end().to_owned()
}

fn assumes(lab: &Lab, part: &str) -> bool {
    lab.assumptions().iter().any(|text| text.contains(part))
}

#[test]
fn docker_host_selects_the_daemon() {
    let result = field("docker-host-variable");
    assert!(
        result.stdout.starts_with("w1\nNode left the swarm.\n") && result.stdout.contains("Leader"),
        "{}",
        result.stdout
    );
    let lab = &mut Lab::new(1, 1);
    for (prefix, name) in [
        ("docker -H ssh://root@w1:22", "w1"),
        ("docker --host=tcp://10.90.0.101:2376", "w1"),
        ("docker -H w1", "w1"),
        ("DOCKER_HOST=ssh://w1 docker", "w1"),
        ("DOCKER_HOST=ssh://w1 docker -H unix:///var/run/docker.sock", "m1"),
        ("DOCKER_HOST= docker", "m1"),
        ("DOCKER_HOST=ssh://w1; docker", "m1"),
    ] {
        assert_eq!(output(lab, &format!("{prefix} info -f '{{{{.Name}}}}'")), name, "{prefix}");
    }
    assert!(assumes(lab, "2375"));
}

#[test]
fn a_daemon_that_cannot_be_reached_gives_the_error_of_docker() {
    let lab = &mut Lab::new(1, 3);
    output(lab, "kill w2; kill w3 daemon");
    for (address, error) in [
        ("unix:///tmp/none.sock", "failed to connect to the docker API at unix:///tmp/none.sock; check if the path"),
        ("tcp://w1:1234", "Cannot connect to the Docker daemon at tcp://w1:1234."),
        ("tcp://w3", "Cannot connect to the Docker daemon at tcp://w3:2375."),
        ("tcp://w9", "lookup w9: no such host"),
        (
            "ssh://me@w9",
            "[ssh -l me -o ConnectTimeout=30 -T -- w9 docker system dial-stdio] has exited with exit status 255",
        ),
        ("ssh://w2", "No route to host"),
        ("ssh://me:secret@w1", "plain-text password is not supported"),
        ("http://w1", "invalid bind address format: http://w1"),
        ("tcp://w1:x", "invalid port"),
        ("w1 -H w2", "specify only one -H"),
    ] {
        assert_fails(lab, &format!("docker -H {address} ps"), error);
    }
    assert_fails(lab, "block w1 22\ndocker -H ssh://w1 ps", "Connection timed out");
}

#[test]
fn a_remote_client_keeps_its_own_files_and_logins() {
    let lab = &mut Lab::new(1, 1);
    output(lab, "image example/private:1 needs_login; on w1; docker login -u me -p x; echo hello > note");
    output(
        lab,
        "printf 'FROM alpine\\nCOPY note /\\n' > Dockerfile; export DOCKER_HOST=ssh://m1; docker build -t mine .",
    );
    output(
        lab,
        "docker config create note note; docker service create -d --with-registry-auth --name app example/private:1",
    );
    assert_eq!(output(lab, "unset DOCKER_HOST; on m1; docker run --rm mine cat /note"), "hello");
    assert_eq!(output(lab, "wait 20s; docker service ls --format '{{.Replicas}}'"), "1/1");
    assert!(lab.run("docker pull example/private:1").is_err());
}

#[test]
fn exit_leaves_an_ssh_session() {
    let result = field("ssh-session");
    assert_eq!((result.stdout.as_str(), result.status), ("w1\nw1\nw1\nm1\n", Some(0)));
    let lab = &mut Lab::new(1, 2);
    for (lines, expected) in [
        ("ssh w1; ssh -t lab@w2; hostname; exit; hostname; logout; hostname", "w2\nw1\nm1"),
        ("cd /tmp; A=1; ssh w1; echo $A; A=2; pwd; exit; echo $A; pwd; cd", "1\n/home/lab\n1\n/tmp"),
        ("ssh w1; (exit); false; exit; echo $? $(hostname)", "1 m1"),
        ("for h in w1 lab@w2; do ssh $h; hostname; exit; done; hostname", "w1\nw2\nm1"),
        ("ssh -i key -o StrictHostKeyChecking=no -p22 -l lab w1 -q -- hostname", "w1"),
        ("ssh ssh://lab@w2:22 hostname; ssh localhost hostname", "w2\nm1"),
        ("ssh w1 <<EOF\nhostname\nEOF\nhostname", "w1\nm1"),
        ("echo hostname | ssh w1; hostname", "w1\nm1"),
        ("export DOCKER_HOST=ssh://w2; ssh w1; docker info -f '{{.Name}}'; exit; unset DOCKER_HOST", "w1"),
    ] {
        assert_eq!(output(lab, lines), expected, "{lines}");
    }
    assert!(lab.assumptions().is_empty(), "{:?}", lab.assumptions());
    output(lab, "kill w2");
    for (line, error) in [
        ("ssh w9", "Could not resolve hostname w9"),
        ("ssh w2", "No route to host"),
        ("ssh 10.90.0.200 true", "No route to host"),
        ("ssh -p 2222 w1", "port 2222: Connection refused"),
        ("ssh -L 80:a:80 w1", "-L"),
        ("ssh -z w1", "unknown option -- z"),
    ] {
        assert_fails(lab, line, error);
        assert_eq!(output(lab, "echo $? $(hostname)"), "255 m1", "{line}");
    }
}

/// Scripts from before sessions existed used `ssh HOST` like `on HOST`, and `exit 1` to fail.
#[test]
fn a_failure_in_a_session_still_ends_the_script() {
    for lines in ["ssh w1\nfalse || exit 1\ntrue", "ssh w1\nset -e\nfalse\ntrue", "set -e\nssh w1\nfalse\ntrue"] {
        assert!(Lab::new(1, 1).run(lines).is_err(), "{lines}");
    }
}

#[test]
fn containers_share_the_memory_of_their_host() {
    let result = field("memory-of-host").stdout;
    assert_has(&result, "task: non-zero exit (137)");
    assert!(result.contains("out of") && !result.contains("limit exceeded"), "{result}");
    let lab = &mut Lab::new(1, 0);
    let states = "docker inspect -f '{{.State.OOMKilled}}' big leak";
    output(lab, "image big:1 memory=6GiB; image leak:1 memory=0 memory_growth=100MiB");
    output(lab, "docker run -d --name big big:1; docker run -d --name leak leak:1; docker pause leak; wait 5m");
    assert_eq!(output(lab, states), "false\nfalse");
    output(lab, "docker unpause leak; wait 30s");
    assert_eq!(output(lab, states), "true\nfalse", "the largest process is killed, not the one that grows");
    output(lab, "wait 1m");
    assert_eq!(output(lab, states), "true\ntrue");
    output(lab, "docker start big leak; wait 5s; docker rm -f leak; wait 5m");
    assert_eq!(output(lab, "docker inspect -f '{{.State.Running}}' big"), "true");
}

#[test]
#[ignore = "slow"]
fn the_minimum_of_an_image_counts_only_against_its_own_limit() {
    assert_has(&field("memory-of-image").stdout, "search 0/1");
    let lab = &mut Lab::new(1, 0);
    output(lab, "docker service create -q --name dense --replicas 30 elasticsearch:8.13.0");
    output(lab, "docker service create -q --name limited --limit-memory 1G elasticsearch:8.13.0");
    output(lab, "docker run --rm -m 16M elasticsearch:8.13.0 sleep 1");
    output(lab, "docker service create -d --name small --limit-memory 64M elasticsearch:8.13.0; wait 20s");
    assert_has(&output(lab, "docker service ps --no-trunc small"), "non-zero exit (137)");
}

#[test]
fn tail_on_dev_zero_is_oom_killed() {
    let lab = &mut Lab::new(1, 0);
    let state = "docker inspect -f '{{.State.Running}} {{.State.OOMKilled}}'";
    let main = format!("docker run --name main -m 32M alpine tail /dev/zero; echo $?; {state} main");
    assert!(output(lab, &main).ends_with("137\nfalse true"));
    output(lab, "docker run -d --name idle -m 32M alpine sleep 1d");
    assert_eq!(output(lab, &format!("docker exec idle tail /dev/zero; echo $?; {state} idle")), "137\ntrue true");
}

#[test]
fn a_listener_on_loopback_is_private() {
    let result = field("loopback-listener").stdout;
    assert_has(&result, "connection refused");
    assert_has(&result, "127.0.0.1:80");
    let lab = &mut Lab::new(1, 0);
    output(lab, "docker network create net; printf 'bind 127.0.0.1 -::1\\nport 6379\\n' > redis.conf");
    for (server, port, private) in [
        ("redis --bind 127.0.0.1", 6379, true),
        ("redis --bind 127.0.0.1 0.0.0.0", 6379, false),
        ("-v /home/lab/redis.conf:/redis.conf redis redis-server /redis.conf", 6379, true),
        ("-e POSTGRES_PASSWORD=x postgres -c listen_addresses=localhost", 5432, true),
        ("-e POSTGRES_PASSWORD=x postgres -c 'listen_addresses=*'", 5432, false),
        ("prom/prometheus --web.listen-address=127.0.0.1:9090", 9090, true),
        ("python python -m http.server 8000 --bind 127.0.0.1", 8000, true),
        ("-e KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092 apache/kafka", 9092, false),
    ] {
        output(lab, &format!("docker run -d --name server --network net -p 7000:{port} {server}; wait 1m"));
        assert_eq!(
            lab.run(&format!("docker run --rm --network net alpine nc -z server {port}")).is_err(),
            private,
            "{server}"
        );
        assert_eq!(lab.run("nc -z 127.0.0.1 7000").is_err(), private, "{server}");
        output(lab, "docker rm -f server");
    }
    output(
        lab,
        "docker run -d --name own redis --bind 127.0.0.1; docker run -d --network host redis --bind 127.0.0.1; wait 1m",
    );
    output(lab, "docker exec own redis-cli ping && nc -z 127.0.0.1 6379");
    assert!(lab.run("nc -z m1 6379").is_err());
}

#[test]
#[ignore = "slow"]
fn an_nfs_volume_needs_a_reachable_server() {
    assert_has(&field("nfs-unreachable").stdout, "app 0/1");
    let lab = &mut Lab::new(1, 1);
    let mount = |name: &str, server: &str| {
        format!(
            "docker volume create -o type=nfs -o device=:/x -o o=addr={server},rw {name} && docker run --rm -v {name}:/data alpine true"
        )
    };
    for (name, server) in [("outside", "192.168.1.10"), ("named", "nas.example.com"), ("inside", "10.90.0.101")] {
        output(lab, &mount(name, server));
        assert!(assumes(lab, server), "{server}");
    }
    assert_fails(lab, &mount("absent", "10.90.0.200"), "data: addr=10.90.0.200: no route to host");
    assert_fails(lab, &mount("unset", ""), "invalid argument");
    let again = "docker run --rm -v inside:/data alpine true";
    assert_fails(lab, &format!("block w1 2049\n{again}"), "connection timed out");
    output(lab, &format!("unblock w1 2049\n{again}"));
    assert_fails(lab, &format!("kill w1\n{again}"), "no route to host");
}

#[test]
fn nginx_needs_its_upstream() {
    let result = field("proxy-upstream");
    assert_has(&result.stdout, "proxy 0/1");
    assert_ne!(result.status, Some(0));
}

#[test]
fn a_stale_manager_counts_against_the_quorum() {
    let result = field("stale-manager-quorum");
    assert_has(&result.stdout, "2 of 4");
    assert_eq!(result.status, Some(0), "{}", result.stderr);
}
