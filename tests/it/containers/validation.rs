//! The checks at the creation and start of a container. The messages are moby's and runc's.

use crate::support::cluster::TestCluster;
use swarmlab::Lab;

/// The state and error of the only task of a service.
fn task(lab: &mut Lab, service: &str) -> String {
    lab.run(&format!("docker service ps --no-trunc --format '{{{{.CurrentState}}}} {{{{.Error}}}}' {service}")).unwrap()
}

#[test]
fn invalid_services_are_rejected_or_fail() {
    let mut lab = Lab::new(1, 0);
    lab.run("echo x | docker secret create key -; echo x | docker config create conf -").unwrap();
    let long_name = format!("--hostname {}", "h".repeat(65));
    let volume = "--mount src=vol,dst=/x,volume-opt=";
    let (bad_option, no_type) = (format!("{volume}nosuch=1"), format!("{volume}device=/srv"));
    let no_device = "--mount src=bound,dst=/x,volume-opt=type=none,volume-opt=o=bind,volume-opt=device=/absent";
    let cases = [
        (
            "--workdir relative",
            "Rejected",
            "the working directory 'relative' is invalid, it needs to be an absolute path",
        ),
        ("--workdir /etc/passwd", "Rejected", "Cannot mkdir: /etc/passwd is not a directory"),
        ("--stop-signal SIGSOON", "Rejected", "invalid signal: SIGSOON"),
        (&long_name, "Rejected", "is too long (maximum 64 bytes)"),
        ("--cap-drop FOO", "Rejected", "invalid CapDrop: unknown capability: \"CAP_FOO\""),
        ("--limit-memory 5m", "Rejected", "Minimum memory limit allowed is 6MB"),
        ("--limit-cpu 500", "Rejected", "range of CPUs is from 0.01 to"),
        ("--oom-score-adj 2000", "Rejected", "Invalid value 2000, range for oom score adj is [-1000, 1000]"),
        ("--credential-spec file://a.json", "Rejected", "invalid --security-opt 2: \"credentialspec=file://a.json\""),
        ("--isolation hyperv", "Rejected", "invalid isolation 'hyperv' on linux"),
        ("--log-driver json-file --log-opt bogus=1", "Rejected", "unknown log opt 'bogus' for json-file log driver"),
        (
            "--log-driver journald --log-opt max-size=1m",
            "Rejected",
            "unknown log opt 'max-size' for journald log driver",
        ),
        ("--log-driver gelf", "Rejected", "gelf-address is a required parameter"),
        ("--mount src=data,dst=/", "Rejected", "invalid specification: destination can't be '/'"),
        (&bad_option, "Rejected", "create vol: invalid option: \"nosuch\""),
        (&no_type, "Rejected", "create vol: missing required option: \"type\""),
        ("--user nosuchuser", "Failed", "unable to find user nosuchuser: no matching entries in passwd file"),
        ("--user 1:nosuch", "Failed", "unable to find group nosuch: no matching entries in group file"),
        ("--group docker", "Failed", "unable to find group docker: no matching entries in group file"),
        ("--secret src=key,uid=nobody", "Failed", "strconv.Atoi: parsing \"nobody\": invalid syntax"),
        ("--config src=conf,target=/etc", "Failed", "not a directory: Are you trying to mount a directory onto a file"),
        ("--sysctl vm.swappiness=1", "Failed", "sysctl \"vm.swappiness\" is not in a separate kernel namespace"),
        ("--network host --sysctl net.core.somaxconn=9", "Failed", "not allowed in host network namespace"),
        (
            "--log-driver json-file --log-opt max-file=0",
            "Failed",
            "failed to initialize logging driver: max-file cannot be less than 1",
        ),
        (no_device, "Failed", "mount /absent:/var/lib/docker/volumes/bound/_data, flags: 0x1000: no such file"),
        ("--entrypoint /etc/passwd", "Failed", "exec: \"/etc/passwd\": permission denied"),
        // The engine checks the working directory before it looks for the user.
        ("--user nosuchuser --workdir x", "Rejected", "the working directory 'x' is invalid"),
        ("--user nobody:users --group 999 --sysctl net.core.somaxconn=9 --log-opt max-size=10m", "Running", ""),
        ("--secret src=key,uid=33 --config src=conf,target=/etc/conf --workdir /new", "Running", ""),
    ];
    for (index, (options, ..)) in cases.iter().enumerate() {
        lab.run(&format!(
            "docker service create -d --name s{index} --restart-condition none {options} busybox sleep 1d"
        ))
        .unwrap();
    }
    lab.run("wait 15s").unwrap();
    for (index, (options, state, error)) in cases.iter().enumerate() {
        let task = task(&mut lab, &format!("s{index}"));
        assert!(task.starts_with(state) && task.contains(error), "{options}: {task}");
    }
}

#[test]
fn docker_run_exits_like_docker() {
    let mut cluster = TestCluster::swarm(1, 1, 0);
    cluster.run("m1", "docker pull -q busybox; docker volume create data");
    for (options, status, error) in [
        ("-w relative", 125, "it needs to be an absolute path"),
        ("-u nosuchuser", 125, "unable to find user nosuchuser"),
        ("-u 99999999999", 125, "uids and gids must be in range 0-2147483647"),
        ("-v aa:/x -v bb:/x/", 125, "Duplicate mount point: /x/"),
        ("-v /srv:ro", 125, "invalid volume specification: '/srv:ro'"),
        ("--tmpfs x", 125, "invalid mount path: 'x' mount path must be absolute"),
        ("--mount type=tmpfs,src=a,dst=/x", 125, "field Source must not be specified"),
        ("--mount src=data,dst=/x,volume-subpath=../a", 125, "subpath must be a relative path within the volume"),
        ("--mount src=data,dst=/x,volume-subpath=../root", 125, "subpath must be a relative path within the volume"),
        ("--mount src=data,dst=/x,volume-subpath=a", 127, "cannot access path /var/lib/docker/volumes/data/_data/a"),
        ("-v /srv/missing:/etc/passwd", 125, "Are you trying to mount a directory onto a file"),
        ("--cpus 1 --cpu-quota 5000", 125, "Nano CPUs and CPU Quota cannot both be set"),
        ("--cpuset-cpus 999", 125, "Requested CPUs are not available - requested 999"),
        ("--memory-reservation 1m", 125, "Minimum memory reservation allowed is 6MB"),
        ("--sysctl vm.swappiness=1", 125, "sysctl 'vm.swappiness=1' is not allowed"),
        ("-e PATH=/opt/app", 127, "exec: \"true\": executable file not found in $PATH"),
        ("-v /srv/outer:/a:ro -v inner:/a/b", 125, "read-only file system"),
        ("--ipc mine", 125, "invalid IPC mode: mine"),
        ("--security-opt a=b", 125, "invalid --security-opt 2: \"a=b\""),
        ("--health-cmd true --health-interval 1us", 125, "Interval in Healthcheck cannot be less than 1ms"),
        ("--log-opt max-size=big", 125, "failed to initialize logging driver: invalid size: 'big'"),
        ("--init --entrypoint nosuch", 127, "[FATAL tini (7)] exec nosuch failed: No such file or directory"),
    ] {
        let result = cluster.run("m1", &format!("docker run --rm {options} busybox true"));
        assert!(result.status == status && result.stderr.contains(error), "{options}: {result:?}");
    }
    cluster.fails("m1", "docker volume create -o nosuch=1 other", "create other: invalid option: \"nosuch\"");
}

#[test]
fn an_update_to_an_unknown_user_pauses_or_rolls_back() {
    for (action, state) in [("pause", "paused"), ("rollback", "rollback_completed")] {
        let mut lab = Lab::new(1, 0);
        lab.run(&format!("docker service create --name web --replicas 2 --update-failure-action {action} nginx"))
            .unwrap();
        lab.run("docker service update -d --user nosuchuser web; wait 1m").unwrap();
        assert_eq!(lab.run("docker service inspect -f '{{.UpdateStatus.State}}' web").unwrap().trim(), state);
    }
}

#[test]
fn a_copied_script_must_be_executable() {
    let mut cluster = TestCluster::swarm(1, 1, 0);
    for (script, steps, status, output) in [
        (r"#!/bin/sh\necho ran\n", "COPY x.sh /", 126, "exec: \"/x.sh\": permission denied"),
        (r"#!/bin/sh\necho ran\n", "COPY --chmod=u+x x.sh /", 0, "ran"),
        (r"#!/bin/sh\necho ran\n", r"COPY --chmod=700 x.sh /\nUSER nobody", 126, "permission denied"),
        (r"#!/bin/sh\necho ran\n", r"COPY x.sh /\nRUN chmod +x /x.sh", 0, "ran"),
        (r"#!/bin/sh\r\necho ran\r\n", "COPY --chmod=755 x.sh /", 255, "exec /x.sh: no such file or directory"),
        (r"#!/bin/sh\r\necho ran\r\n", r"COPY --chmod=755 x.sh /\nRUN dos2unix /x.sh", 0, "ran"),
        (r"#!/bin/bash\necho ran\n", "COPY --chmod=755 x.sh /", 255, "exec /x.sh: no such file or directory"),
        (r"echo ran\n", "COPY --chmod=755 x.sh /", 255, "exec /x.sh: exec format error"),
    ] {
        cluster.ok(
            "m1",
            &format!(r#"printf '{script}' > x.sh; printf 'FROM busybox\n{steps}\nCMD ["/x.sh"]\n' > Dockerfile"#),
        );
        let result = cluster.run("m1", "docker build -q -t app . >/dev/null && docker run --rm app");
        assert!(
            result.status == status && (result.stdout.clone() + &result.stderr).contains(output),
            "{steps}: {result:?}"
        );
    }
}

#[test]
fn malformed_health_tests_never_make_a_task_running() {
    let mut lab = Lab::new(1, 0);
    let service = |name: &str, test: &str| {
        format!(
            "  {name}:\n    image: nginx\n    healthcheck: {{test: {test}, interval: 1s, retries: 1}}\n    deploy: {{restart_policy: {{condition: none}}}}\n"
        )
    };
    let services =
        [service("untyped", "[curl, localhost]"), service("empty", "[CMD-SHELL]"), service("none", "[NONE]")];
    lab.put_file("stack.yml", &format!("services:\n{}", services.concat()));
    lab.run("docker stack deploy -d -c stack.yml s; wait 1m").unwrap();
    assert!(task(&mut lab, "s_untyped").starts_with("Starting"));
    assert!(!task(&mut lab, "s_empty").starts_with("Running"));
    assert!(task(&mut lab, "s_none").starts_with("Running"));
}

#[test]
fn a_container_keeps_its_log_and_state_across_starts() {
    let mut cluster = TestCluster::swarm(1, 1, 0);
    cluster.run("m1", "mkdir /srv/d; docker volume create -o type=none -o o=bind -o device=/srv/d bound");
    cluster.run("m1", "docker run --name once -v bound:/d busybox echo once");
    assert_eq!(cluster.ok("m1", "docker start -a once"), "once\n");
    cluster.fails("m1", "rmdir /srv/d; docker start once", "failed to mount local volume");
    assert_eq!(cluster.ok("m1", "docker logs once"), "once\nonce\n");
    assert_eq!(cluster.ok("m1", "docker inspect -f '{{.State.Status}} {{.State.ExitCode}}' once"), "exited 128\n");
}

#[test]
fn a_stopped_container_with_restart_always_rejoins_its_overlay_after_a_reboot() {
    let mut lab = Lab::new(1, 1);
    lab.run("docker network create -d overlay --attachable net").unwrap();
    lab.run("on w1; docker run -d --name web --restart always --network net nginx; docker stop web").unwrap();
    lab.run("stop w1; wait 30s; boot w1; wait 2m").unwrap();
    assert_eq!(lab.run("docker inspect -f '{{.State.Status}}' web").unwrap().trim(), "running");
}

#[test]
fn run_options_take_effect() {
    let mut cluster = TestCluster::swarm(1, 1, 0);
    cluster.run("m1", "docker pull -q busybox");
    assert_eq!(cluster.ok("m1", "docker run --rm --network host busybox hostname"), "m1\n");
    assert_eq!(cluster.run("m1", "docker run --rm --init busybox sh -c 'kill -SEGV $$'").status, 139);
    assert_eq!(cluster.run("m1", "docker run --rm busybox sh -c 'kill -SEGV $$'").status, 0);
    cluster.ok("m1", "docker run -d --name range --expose 80-82 -P busybox sleep 1d");
    assert_eq!(cluster.run("m1", "docker exec range /etc/passwd").status, 126);
    cluster.fails("m1", "docker run --rm --cap-drop ALL busybox chown 5 /tmp", "Operation not permitted");
    assert_eq!(cluster.run("m1", "docker run --rm --cap-drop ALL --cap-add CHOWN busybox chown 5 /tmp").status, 0);
    cluster.fails("m1", "docker run --rm busybox /bin/sh -c nosuch", "/bin/sh: nosuch: not found");
    cluster.fails("m1", "docker run --name denied busybox /etc/passwd", "permission denied");
    assert_eq!(cluster.ok("m1", "docker inspect -f '{{.State.Status}} {{.State.ExitCode}}' denied"), "created 126\n");
    assert_eq!(cluster.ok("m1", "docker port range | cut -d/ -f1 | uniq"), "80\n81\n82\n");
}

/// As in the recording real-swarm/written/80.
#[test]
fn a_health_test_runs_no_shell_after_cmd() {
    let cases = [
        ("nginx", r#"[CMD, "curl -f http://localhost/"]"#, false),
        ("busybox", r#"[CMD, "/bin/ls /etc"]"#, false),
        ("example/unknown", r#"[CMD, "/app/check --quick"]"#, false),
        ("example/unknown", "[CMD, /app/check, --quick]", true),
        ("nginx", r#"[CMD, curl, -f, "http://localhost/"]"#, true),
        ("nginx", r#"[CMD-SHELL, "curl -f http://localhost/"]"#, true),
    ];
    for (image, test, is_healthy) in cases {
        let mut lab = Lab::new(1, 0);
        let keys =
            format!("healthcheck: {{test: {test}, interval: 1s}}, deploy: {{restart_policy: {{condition: none}}}}");
        let command = if image == "busybox" { ", command: sleep 1d" } else { "" };
        lab.put_file("stack.yml", &format!("services:\n  web: {{image: {image}, {keys}{command}}}\n"));
        lab.run("docker stack deploy -d -c stack.yml s; wait 1m").unwrap();
        assert_eq!(task(&mut lab, "s_web").starts_with("Running"), is_healthy, "{test}");
        let code = lab.run("docker inspect -f '{{(index .State.Health.Log 0).ExitCode}}' $(docker ps -aq)").unwrap();
        assert_eq!(code.trim(), if is_healthy { "0" } else { "-1" }, "{test}");
    }
}
