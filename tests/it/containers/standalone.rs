//! Standalone containers on one engine: `docker run`, `exec`, images, volumes, networks, events and `info`.
//!
//! The expected output comes from recordings docker-29/01, 03, 05, 07, 12 and 14 and from the CLI reference, with IDs
//! and times masked.

use crate::support::TIMECHECK;
use crate::support::cluster::{LineResult, TestCluster};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::object::Role;
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

/// One host that is not in a swarm.
fn single_host() -> TestCluster {
    TestCluster::of(WorldConfig::of(0, vec![HostSpec::new("solo", None)]))
}

fn swarm() -> TestCluster {
    let host = |name: &str, last: u8, role| HostSpec {
        address: Some([10, 90, 0, last].into()),
        ..HostSpec::new(name, Some(role))
    };
    TestCluster::of(WorldConfig::of(0, vec![host("solo", 31, Role::Manager), host("spare", 32, Role::Worker)]))
}

#[track_caller]
fn stdout_of_success(result: &LineResult) -> &str {
    assert_eq!((result.status, result.stderr.as_str()), (0, ""), "{}", result.stdout);
    &result.stdout
}

#[track_caller]
fn assert_fails(result: &LineResult, status: i32, err: &str) {
    assert_eq!((result.stderr.as_str(), result.status), (err, status), "{}", result.stdout);
}

const HELP: &str = "\nRun 'docker run --help' for more information\n";

#[test]
fn a_container_is_run_in_the_background_and_stopped() {
    let mut lab = single_host();
    let result = lab.run("solo", "docker run -d --name web -p 8080:80 -e A=b nginx");
    assert_eq!(result.status, 0);
    assert!(
        result.stderr.starts_with("Unable to find image 'nginx:latest' locally\nlatest: Pulling from library/nginx\n"),
        "{}",
        result.stderr
    );
    assert!(result.stderr.ends_with("\nStatus: Downloaded newer image for nginx:latest\n"), "{}", result.stderr);
    let id = result.stdout.trim().to_owned();
    assert_eq!((id.len(), result.stdout.lines().count()), (64, 1));
    let ps = lab.run("solo", "docker ps --format '{{.ID}} {{.Image}} {{.State}} {{.Ports}} {{.Names}}'").stdout;
    let ports = "0.0.0.0:8080->80/tcp, [::]:8080->80/tcp";
    assert_eq!(ps, format!("{} nginx running {ports} web\n", &id[..12]));
    assert_eq!(stdout_of_success(&lab.run("solo", "docker port web")), "80/tcp -> 0.0.0.0:8080\n80/tcp -> [::]:8080\n");
    assert_eq!(stdout_of_success(&lab.run("solo", "docker port web 80")), "0.0.0.0:8080\n[::]:8080\n");
    assert_fails(&lab.run("solo", "docker port web 81"), 1, "no public port '81/tcp' published for web\n");
    let address = "docker inspect -f '{{.NetworkSettings.Networks.bridge.IPAddress}} {{.State.Status}} {{.Name}}' web";
    assert_eq!(stdout_of_success(&lab.run("solo", address)), "172.17.0.2 running /web\n");
    assert_eq!(
        lab.run("solo", "docker rm web").stderr,
        "Error response from daemon: cannot remove container \"web\": container is running: stop the container before removing or force remove\n"
    );
    assert_eq!(stdout_of_success(&lab.run("solo", "docker stop web")), "web\n");
    assert!(lab.run("solo", "docker ps -a").stdout.contains("Exited (0)"));
    assert_eq!(stdout_of_success(&lab.run("solo", "docker wait web")), "0\n");
    assert_eq!(stdout_of_success(&lab.run("solo", "docker start web")), "web\n");
    assert_eq!(stdout_of_success(&lab.run("solo", "docker rm -f web")), "web\n");
    assert_fails(
        &lab.run("solo", "docker start web"),
        1,
        "Error response from daemon: No such container: web\nfailed to start containers: web\n",
    );
    assert_eq!(lab.run("solo", "docker ps -aq").stdout, "");
}

#[test]
fn a_name_or_port_in_use_is_rejected() {
    let mut lab = single_host();
    let first = lab.run("solo", "docker run -d --name web -p 8080:80 nginx").stdout;
    let text = format!(
        "docker: Error response from daemon: Conflict. The container name \"/web\" is already in use by container \"{}\". You have to remove (or rename) that container to be able to reuse that name.\n{HELP}",
        first.trim()
    );
    assert_fails(&lab.run("solo", "docker run -d --name web nginx"), 125, &text);
    let taken = lab.run("solo", "docker run -d --name web2 -p 8080:80 nginx");
    assert_eq!((taken.status, taken.stdout.trim().len()), (125, 64));
    let head = "docker: Error response from daemon: failed to set up container networking: driver failed programming external connectivity on endpoint web2 (";
    assert!(taken.stderr.starts_with(head), "{}", taken.stderr);
    assert!(
        taken.stderr.ends_with(&format!("): Bind for 0.0.0.0:8080 failed: port is already allocated\n{HELP}")),
        "{}",
        taken.stderr
    );
    // The container is created even though it cannot start.
    assert!(lab.run("solo", "docker ps -a --filter name=web2").stdout.contains("Created"));
    assert_eq!(lab.run("solo", "docker run -d -p 80 nginx").status, 0);
    assert!(lab.run("solo", "docker ps --latest").stdout.contains("0.0.0.0:32768->80/tcp"));
    assert_fails(
        &lab.run("solo", "docker create --name web nginx"),
        1,
        &text.trim_start_matches("docker: ").replace(HELP, ""),
    );
}

#[test]
fn run_exits_with_the_container_status() {
    let mut lab = single_host();
    assert_eq!(stdout_of_success(&lab.run("solo", "docker pull -q diamol/base")), "docker.io/diamol/base:latest\n");
    // Recording docker-29/03.
    assert_eq!(stdout_of_success(&lab.run("solo", "docker run --rm diamol/base:latest echo hello")), "hello\n");
    assert_eq!(lab.run("solo", "docker ps -aq").stdout, "");
    assert_eq!(lab.run("solo", "docker run --rm diamol/base sh -c 'exit 3'").status, 3);
    assert_eq!(lab.run("solo", "docker run --rm diamol/base false").status, 1);
    let missing = lab.run("solo", "docker run --rm diamol/base /no/such");
    assert_fails(
        &missing,
        127,
        &format!(
            "docker: Error response from daemon: failed to create task for container: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: exec: \"/no/such\": stat /no/such: no such file or directory\n{HELP}"
        ),
    );
    assert_fails(
        &lab.run("solo", "docker run --bogus nginx"),
        125,
        "unknown flag: --bogus\n\nUsage:  docker run [OPTIONS] IMAGE [COMMAND] [ARG...]\n\nRun 'docker run --help' for more information\n",
    );
    assert_fails(
        &lab.run("solo", "docker run"),
        1,
        "docker: 'docker run' requires at least 1 argument\n\nUsage:  docker run [OPTIONS] IMAGE [COMMAND] [ARG...]\n\nSee 'docker run --help' for more information\n",
    );
    assert_fails(
        &lab.run("solo", "docker run UPPER"),
        125,
        &format!("docker: invalid reference format: repository name (library/UPPER) must be lowercase\n{HELP}"),
    );
}

#[test]
fn a_missing_image_is_reported() {
    let mut lab = single_host();
    lab.control("image ghost missing");
    assert_fails(
        &lab.run("solo", "docker run ghost"),
        125,
        &format!(
            "Unable to find image 'ghost:latest' locally\ndocker: Error response from daemon: failed to resolve reference \"docker.io/library/ghost:latest\": docker.io/library/ghost:latest: not found\n{HELP}"
        ),
    );
    assert_fails(
        &lab.run("solo", "docker run --pull never ghost"),
        125,
        &format!("docker: Error response from daemon: No such image: ghost:latest\n{HELP}"),
    );
}

/// A program that the real image has is reported as not modelled, rather than as missing.
#[test]
fn unsupported_features_are_reported_as_not_modelled() {
    let mut lab = single_host();
    stdout_of_success(&lab.run("solo", "docker pull -q alpine"));
    let daemon = |text: &str| format!("docker: Error response from daemon: {text}\n{HELP}");
    assert_fails(
        &lab.run("solo", "docker run alpine tar xf /x"),
        125,
        &daemon("swarmlab: 'tar' inside a container is not modelled yet"),
    );
    assert_fails(
        &lab.run("solo", "docker run --network container:box alpine true"),
        125,
        &daemon("joining network namespace of container: No such container: box"),
    );
    let box_ = lab.run("solo", "docker run -d --name box alpine sleep 1d");
    assert_eq!(box_.status, 0, "{}", box_.stderr);
    assert_fails(
        &lab.run("solo", "docker run --network container:box alpine true"),
        125,
        &daemon(
            "swarmlab: the network of another container is not modelled yet as a network mode (--network container:NAME)",
        ),
    );
    assert_fails(
        &lab.run("solo", "docker exec box tar xf /x"),
        126,
        "swarmlab: 'tar' inside a container is not modelled yet\n",
    );
    let nope = lab.run("solo", "docker exec box nope");
    assert_eq!(nope.status, 127, "{}{}", nope.stdout, nope.stderr);
}

#[test]
fn invalid_cpu_and_memory_limits_are_rejected() {
    let mut lab = single_host();
    stdout_of_success(&lab.run("solo", "docker pull -q alpine"));
    let daemon = |text: &str| format!("docker: Error response from daemon: {text}\n{HELP}");
    assert_fails(
        &lab.run("solo", "docker run --cpus 99 alpine true"),
        125,
        &daemon("range of CPUs is from 0.01 to 4.00, as there are only 4 CPUs available"),
    );
    assert_fails(&lab.run("solo", "docker run -m 5m alpine true"), 125, &daemon("Minimum memory limit allowed is 6MB"));
}

#[test]
fn hello_world_prints_its_greeting() {
    let mut lab = single_host();
    let result = lab.run("solo", "docker run hello-world");
    assert_eq!(result.status, 0, "{}", result.stderr);
    assert!(result.stdout.contains("Hello from Docker!\n"), "{}", result.stdout);
}

#[test]
fn restart_policies_apply_after_exits_and_reboots() {
    let mut lab = single_host();
    lab.run("solo", "docker run -d --name again --restart on-failure:2 diamol/base sh -c 'sleep 1; exit 4'");
    lab.pass(Duration::from_secs(30));
    let count = "docker inspect -f '{{.RestartCount}} {{.State.Status}} {{.State.ExitCode}}' again";
    assert_eq!(stdout_of_success(&lab.run("solo", count)), "2 exited 4\n");
    lab.run("solo", "docker run -d --name always --restart always nginx");
    lab.run("solo", "docker run -d --name once nginx");
    lab.run("solo", "docker run -d --name stopped --restart unless-stopped nginx");
    lab.run("solo", "docker stop stopped");
    let list_names = "docker ps --format '{{.Names}}'";
    assert_eq!(lab.run("solo", list_names).stdout, "once\nalways\n");
    // A restarted daemon stops the old containers, then starts those whose policy requires it.
    lab.control("kill solo daemon");
    lab.control("boot solo daemon");
    lab.pass(Duration::from_secs(30));
    assert_eq!(lab.run("solo", list_names).stdout, "always\n");
    lab.control("kill solo");
    lab.control("boot solo");
    lab.pass(Duration::from_secs(60));
    assert_eq!(lab.run("solo", list_names).stdout, "always\n");
    lab.run("solo", "docker stop always");
    lab.pass(Duration::from_secs(90));
    assert_eq!(lab.run("solo", list_names).stdout, "");
}

#[test]
fn the_swarm_does_not_touch_standalone_containers() {
    let mut lab = swarm();
    lab.run("solo", "docker run -d --name mine nginx");
    lab.run("solo", "docker service create -q --name web --mode global nginx");
    assert_eq!(lab.run("solo", "docker ps -q").stdout.lines().count(), 2);
    assert_eq!(lab.run("solo", "docker ps --filter is-task=false --format '{{.Names}}'").stdout, "mine\n");
    lab.run("solo", "docker service rm web");
    lab.pass(Duration::from_secs(30));
    assert_eq!(lab.run("solo", "docker ps --format '{{.Names}}'").stdout, "mine\n");
    lab.run("solo", "docker swarm leave --force");
    assert_eq!(lab.run("solo", "docker ps --format '{{.Names}}'").stdout, "mine\n");
}

/// Services on one overlay network with a VIP, an alias and DNS round robin, and one service outside it.
fn swarm_with_services() -> TestCluster {
    let mut lab = swarm();
    lab.run("solo", "docker network create --driver overlay iotd-net");
    let solo = "--constraint node.hostname==solo --network iotd-net";
    lab.run("solo", &format!("docker service create -q --replicas 2 --name accesslog {solo} nginx:alpine"));
    lab.run("solo", "docker service create -q --name iotd --network name=iotd-net,alias=day --constraint node.hostname==spare nginx:alpine");
    lab.run(
        "solo",
        &format!("docker service create -q --name rr --endpoint-mode dnsrr --replicas 2 {solo} nginx:alpine"),
    );
    lab.run("solo", "docker service create -q --name alone nginx:alpine");
    lab
}

const EXEC_IN_TASK: &str = "docker exec $(docker ps -qf name=accesslog.1)";

#[test]
fn service_names_resolve_inside_containers() {
    let mut lab = swarm_with_services();
    let vip = lab.run("solo", "docker service inspect -f '{{(index .Endpoint.VirtualIPs 0).Addr}}' iotd").stdout;
    let vip = vip.trim().trim_end_matches("/24").to_owned();
    // Recording docker-29/01. The A and AAAA answers may arrive in either order.
    let found = lab.run("solo", &format!("{EXEC_IN_TASK} nslookup iotd"));
    let head = "Server:\t\t127.0.0.11\nAddress:\t127.0.0.11:53\n\n";
    let answer = format!("Non-authoritative answer:\nName:\tiotd\nAddress: {vip}\n\n");
    let empty_answer = "Non-authoritative answer:\n\n";
    let both = [format!("{head}{answer}{empty_answer}"), format!("{head}{empty_answer}{answer}")];
    assert!(both.contains(&stdout_of_success(&found).to_owned()), "{}", found.stdout);
    let count = |lab: &mut TestCluster, name: &str| {
        let result = lab.run("solo", &format!("{EXEC_IN_TASK} nslookup {name}"));
        result.stdout.lines().filter(|line| line.starts_with("Address: ")).count()
    };
    for (name, addresses) in [
        ("tasks.accesslog", 2),
        ("day", 1),
        ("tasks.day", 1),
        ("rr", 2),
        ("IOTD", 1),
        ("iotd.iotd-net", 1),
        ("accesslog.1", 0),
        ("alone", 0),
    ] {
        assert_eq!(count(&mut lab, name), addresses, "{name}");
    }
    let unknown = lab.run("solo", &format!("{EXEC_IN_TASK} nslookup nosuch"));
    assert_eq!(unknown.stdout, format!("{head}{}", "** server can't find nosuch: NXDOMAIN\n\n".repeat(2)));
    assert_eq!(unknown.status, 1);
    lab.control("registry down");
    let unknown = lab.run("solo", &format!("{EXEC_IN_TASK} nslookup nosuch"));
    assert_eq!(unknown.stdout, format!("{head}{}", "** server can't find nosuch: SERVFAIL\n\n".repeat(2)));
    // A service without tasks has no DNS record.
    lab.run("solo", "docker service scale -d iotd=0");
    lab.pass(Duration::from_secs(20));
    assert_eq!(count(&mut lab, "iotd"), 0);
    let resolver = lab.run("solo", &format!("{EXEC_IN_TASK} cat /etc/resolv.conf")).stdout;
    assert_eq!(
        resolver,
        "# Generated by Docker Engine.\n# This file can be edited; Docker Engine will not make further changes once it\n# has been modified.\n\nnameserver 127.0.0.11\noptions ndots:0\n\n# Based on host file: '/etc/resolv.conf' (internal resolver)\n# ExtServers: [host(10.90.0.1)]\n# Overrides: []\n# Option ndots from: internal\n"
    );
}

#[test]
fn network_tools_report_success_and_failure() {
    let mut lab = swarm_with_services();
    let response = lab.run("solo", &format!("{EXEC_IN_TASK} wget -qO- http://iotd"));
    assert!(stdout_of_success(&response).starts_with("<html><body>nginx from "), "{}", response.stdout);
    let verbose = lab.run("solo", &format!("{EXEC_IN_TASK} wget -O- iotd"));
    assert!(verbose.stderr.starts_with("Connecting to iotd (10.0."), "{}", verbose.stderr);
    assert!(
        verbose.stderr.contains("\nwriting to stdout\n") && verbose.stderr.ends_with("written to stdout\n"),
        "{}",
        verbose.stderr
    );
    assert_fails(
        &lab.run("solo", &format!("{EXEC_IN_TASK} wget -qO- http://nosuch")),
        1,
        "wget: bad address 'nosuch'\n",
    );
    let closed = lab.run("solo", &format!("{EXEC_IN_TASK} wget -qO- http://iotd:81"));
    assert!(closed.stderr.starts_with("wget: can't connect to remote host (10.0."), "{}", closed.stderr);
    assert!(closed.stderr.ends_with("): Connection refused\n") && closed.status == 1, "{}", closed.stderr);
    assert_fails(&lab.run("solo", &format!("{EXEC_IN_TASK} curl -s nosuch")), 6, "");
    assert_fails(
        &lab.run("solo", &format!("{EXEC_IN_TASK} curl nosuch")),
        6,
        "curl: (6) Could not resolve host: nosuch\n",
    );
    let ping = lab.run("solo", &format!("{EXEC_IN_TASK} ping -c 3 iotd"));
    assert!(
        stdout_of_success(&ping).contains("3 packets transmitted, 3 packets received, 0% packet loss\n"),
        "{}",
        ping.stdout
    );
    assert!(ping.took >= Duration::from_secs(2) && ping.took < Duration::from_secs(3), "{:?}", ping.took);
    assert_fails(&lab.run("solo", &format!("{EXEC_IN_TASK} ping -c 1 nosuch")), 1, "ping: bad address 'nosuch'\n");
    // A partition drops packets silently, so the request times out.
    lab.control("partition solo | spare");
    let timed_out = lab.run("solo", &format!("{EXEC_IN_TASK} wget -T 3 -qO- http://iotd"));
    assert_fails(&timed_out, 1, "wget: download timed out\n");
    assert!(
        timed_out.took >= Duration::from_secs(3) && timed_out.took < Duration::from_secs(4),
        "{:?}",
        timed_out.took
    );
}

#[test]
fn a_task_has_one_interface_per_network() {
    let mut lab = swarm();
    lab.run("solo", "docker network create -d overlay net1");
    lab.run(
        "solo",
        "docker service create -q --name web -p 8010:80 --network net1 --constraint node.hostname==solo nginx:alpine",
    );
    let result = lab.run("solo", "docker exec $(docker ps -q) ip -o -4 a");
    let short: Vec<&str> =
        stdout_of_success(&result).lines().map(|line| line.split("    ").nth(1).unwrap_or_default()).collect();
    let expected = [
        "inet 127.0.0.1/8 scope host lo\\   ",
        "inet 10.0.1.3/24 brd 10.0.1.255 scope global eth0\\   ",
        "inet 172.18.0.3/16 brd 172.18.255.255 scope global eth1\\   ",
        "inet 10.0.0.5/24 brd 10.0.0.255 scope global eth2\\   ",
    ];
    for (line, expected) in short.iter().zip(expected) {
        assert!(line.starts_with(expected.trim_end()), "{line} is not {expected}");
    }
    assert_eq!(short.len(), 4);
    let usage = lab.run("solo", "docker exec $(docker ps -q) ip -br a");
    assert!(usage.status == 1 && usage.stderr.starts_with("BusyBox v1.35.0"), "{}", usage.stderr);
    assert!(
        lab.run("solo", "docker exec $(docker ps -q) ip route")
            .stdout
            .starts_with("default via 172.18.0.1 dev eth1 \n")
    );
}

#[test]
fn exec_sees_secrets_configs_and_the_environment() {
    let mut lab = swarm();
    lab.run("solo", "printf s3cret > pw; printf '{\"k\":1}\\n' > app.json");
    lab.run("solo", "docker secret create db-pass pw; docker config create app-config app.json");
    lab.run("solo", "docker service create -q --name sec --constraint node.hostname==solo --secret db-pass --config source=app-config,target=/etc/app.json -e A=1 alpine sleep 1d");
    let result = lab.run("solo", "docker exec $(docker ps -q) sh -c \"ls -l /run/secrets; cat /run/secrets/db-pass; echo; cat /etc/app.json; ls -l /etc/app.json; grep secrets /proc/mounts\"");
    // Recording docker-29/07, except for the time and the group's name.
    let masked = regex::Regex::new(r"[A-Z][a-z]{2} [ \d]\d \d\d:\d\d")
        .expect("a pattern")
        .replace_all(stdout_of_success(&result), "WHEN")
        .into_owned();
    assert_eq!(
        masked,
        "total 4\n-r--r--r--    1 root     root             6 WHEN db-pass\ns3cret\n{\"k\":1}\n-r--r--r--    1 root     root             8 WHEN /etc/app.json\ntmpfs /run/secrets/db-pass tmpfs ro,relatime 0 0\n"
    );
    let exec =
        |lab: &mut TestCluster, command: &str| lab.run("solo", &format!("docker exec $(docker ps -q) {command}"));
    assert_eq!(exec(&mut lab, "whoami").stdout, "root\n");
    assert_eq!(exec(&mut lab, "sh -c 'echo $A; exit 7'").status, 7);
    assert!(exec(&mut lab, "env").stdout.contains("\nA=1\n"));
    assert_eq!(exec(&mut lab, "hostname").stdout.trim().len(), 12);
    assert_fails(&exec(&mut lab, "sh -c foo"), 127, "sh: foo: not found\n");
    let missing = exec(&mut lab, "foo");
    assert_eq!(
        (missing.stdout.as_str(), missing.status),
        (
            "OCI runtime exec failed: exec failed: unable to start container process: exec: \"foo\": executable file not found in $PATH\n",
            127
        )
    );
    assert_fails(
        &lab.run("solo", "docker exec nosuch ls"),
        1,
        "Error response from daemon: No such container: nosuch\n",
    );
    assert_fails(&exec(&mut lab, "cat /nosuch"), 1, "cat: can't open '/nosuch': No such file or directory\n");
}

#[test]
fn an_interactive_shell_keeps_its_directory_and_variables() {
    let mut lab = single_host();
    lab.run("solo", "docker run -d --name web nginx");
    lab.begin("solo", "docker exec -it web sh");
    for line in ["cd /etc", "export A=5", "echo $A $PWD", "false", "echo $?", "exit 3"] {
        lab.answer("solo", line);
    }
    let result = lab.wait_for_exit("solo", Duration::from_secs(9)).expect("the command finishes");
    assert_eq!(result.stdout, "/ # /etc # /etc # 5 /etc\n/etc # /etc # 1\n/etc # ");
    assert_eq!(result.status, 3);
    // Without input, the shell exits as if on Ctrl-D.
    let result = lab.run("solo", "docker run --rm -it diamol/base");
    assert_eq!((result.stdout.as_str(), result.status), ("/ # \n", 0));
    assert_eq!(lab.run("solo", "docker ps -q").stdout.lines().count(), 1);
    assert_fails(&lab.run("solo", "echo ls | docker exec -it web sh"), 1, "the input device is not a TTY\n");
    assert_eq!(lab.run("solo", "echo hostname | docker exec -i web sh").status, 0);
}

#[test]
fn a_user_defined_bridge_assigns_addresses_and_resolves_names() {
    let mut lab = single_host();
    assert_eq!(stdout_of_success(&lab.run("solo", "docker network create net1")).trim().len(), 64);
    lab.run("solo", "docker run -d --name front1 --network net1 --network-alias front nginx:alpine");
    lab.run("solo", "docker run -d --name back1 nginx:alpine");
    assert_eq!(stdout_of_success(&lab.run("solo", "docker network connect --alias back net1 back1")), "");
    let inspect = "docker network inspect -f '{{range .Containers}}{{.Name}} {{.IPv4Address}} {{end}}' net1";
    let endpoints = lab.run("solo", inspect).stdout;
    assert!(endpoints.contains("front1 172.18.0.2/16 ") && endpoints.contains("back1 172.18.0.3/16 "), "{endpoints}");
    assert!(lab.run("solo", "docker exec front1 nslookup back").stdout.contains("Address: 172.18.0.3\n"));
    assert!(lab.run("solo", "docker exec back1 nslookup front").stdout.contains("Address: 172.18.0.2\n"));
    assert!(stdout_of_success(&lab.run("solo", "docker exec front1 wget -qO- back1")).starts_with("<html>"));
    let busy = lab.run("solo", "docker network rm net1");
    assert!(
        busy.stderr.starts_with(
            "Error response from daemon: error while removing network: network net1 has active endpoints (name:\""
        ),
        "{}",
        busy.stderr
    );
    assert_eq!(stdout_of_success(&lab.run("solo", "docker network disconnect net1 back1")), "");
    assert_eq!(lab.run("solo", "docker exec front1 nslookup back").status, 1);
    lab.run("solo", "docker rm -f front1 back1");
    assert_eq!(stdout_of_success(&lab.run("solo", "docker network prune -f")), "Deleted Networks:\nnet1\n\n");
    let mut result = lab.run("solo", "docker run --rm --network nosuch diamol/base echo hi");
    let is_layer_progress =
        |line: &&str| line.as_bytes().get(12) == Some(&b':') && line[..12].bytes().all(|b| b.is_ascii_hexdigit());
    result.stderr = result.stderr.split_inclusive('\n').filter(|line| !is_layer_progress(line)).collect();
    assert_fails(
        &result,
        125,
        &format!(
            "Unable to find image 'diamol/base:latest' locally\nlatest: Pulling from diamol/base\nDigest: sha256:{}\nStatus: Downloaded newer image for diamol/base:latest\ndocker: Error response from daemon: failed to set up container networking: network nosuch not found\n{HELP}",
            digest(&mut lab)
        ),
    );
}

fn digest(lab: &mut TestCluster) -> String {
    let id = lab.run("solo", "docker image inspect -f '{{.Id}}' diamol/base").stdout;
    id.trim().trim_start_matches("sha256:").to_owned()
}

/// Recordings docker-29/05 and 14.
#[test]
fn a_non_attachable_overlay_rejects_standalone_containers() {
    let mut lab = swarm();
    lab.run("solo", "docker pull diamol/base");
    lab.run("solo", "docker network create -d overlay net1");
    assert_fails(
        &lab.run("solo", "docker run --rm --network net1 diamol/base:latest echo hi"),
        125,
        &format!(
            "docker: Error response from daemon: failed to set up container networking: Could not attach to network net1: rpc error: code = PermissionDenied desc = network net1 not manually attachable\n{HELP}"
        ),
    );
    assert_eq!(lab.run("solo", "docker ps -aq").stdout, "");
}

/// Recording docker-29/03: the events of `docker run --rm`.
#[test]
fn run_causes_the_recorded_events() {
    let mut lab = single_host();
    lab.run("solo", "docker pull diamol/base");
    lab.pass(Duration::from_secs(20));
    lab.run("solo", "docker run --rm --name xx diamol/base:latest echo hello");
    lab.pass(Duration::from_secs(2));
    let result = lab.run("solo", "docker events --since 10s --until 0s");
    let masked = regex::Regex::new(r"[0-9a-f]{64}")
        .expect("a pattern")
        .replace_all(stdout_of_success(&result), "ID")
        .into_owned();
    let lines: Vec<&str> = masked.lines().map(|line| &line[31..]).collect();
    let attributes = "(image=diamol/base:latest, name=xx)";
    let bridge = "ID (container=ID, name=bridge, type=bridge)";
    assert_eq!(
        lines,
        [
            format!("container create ID {attributes}"),
            format!("container attach ID {attributes}"),
            format!("network connect {bridge}"),
            format!("container start ID {attributes}"),
            format!("network disconnect {bridge}"),
            "container die ID (execDuration=0, exitCode=0, image=diamol/base:latest, name=xx)".to_owned(),
            format!("container destroy ID {attributes}"),
        ]
    );
    assert_eq!(&masked[10..11], "T");
    let filtered = "docker events --since 30s --until 0s --filter event=die --filter type=container --format '{{.Type}} {{.Action}} {{.Actor.Attributes.exitCode}}'";
    assert_eq!(stdout_of_success(&lab.run("solo", filtered)), "container die 0\n");
    // Without `--until`, the command streams until Ctrl-C.
    lab.begin("solo", "docker events");
    assert!(lab.wait_for_exit("solo", Duration::from_secs(5)).is_none());
    lab.interrupt("solo");
    // Docker ignores an unknown filter.
    assert_eq!(stdout_of_success(&lab.run("solo", &format!("{filtered} --filter bogus=1"))), "container die 0\n");
}

#[test]
fn only_managers_report_swarm_events() {
    let mut lab = swarm();
    lab.run("solo", "docker service create -q --name web nginx");
    lab.run("solo", "docker service scale -d web=3");
    lab.run("solo", "docker node update --availability drain spare");
    lab.run("solo", "docker service rm web");
    lab.pass(Duration::from_secs(2));
    let events = |lab: &mut TestCluster, host: &str| {
        lab.run(host, "docker events --since 1h --until 0s --filter scope=swarm --format '{{.Type}} {{.Action}} {{.Actor.Attributes}}'").stdout
    };
    let all = events(&mut lab, "solo");
    for line in [
        "service create map[name:web]",
        "service update map[name:web replicas.new:3 replicas.old:1]",
        "node update map[availability.new:drain availability.old:active name:spare]",
        "service remove map[name:web]",
    ] {
        assert!(all.lines().any(|events| events == line), "{line} is not in\n{all}");
    }
    assert_eq!(events(&mut lab, "spare"), "");
}

#[test]
fn volumes_are_made_used_and_removed() {
    let mut lab = single_host();
    assert_eq!(stdout_of_success(&lab.run("solo", "docker volume create data")), "data\n");
    lab.run("solo", "docker run -d --name db -v data:/var/lib/db -v other:/x nginx");
    assert_eq!(
        stdout_of_success(&lab.run("solo", "docker volume ls")),
        "DRIVER    VOLUME NAME\nlocal     data\nlocal     other\n"
    );
    let id = lab.run("solo", "docker ps -q --no-trunc").stdout;
    assert_fails(
        &lab.run("solo", "docker volume rm data"),
        1,
        &format!("Error response from daemon: remove data: volume is in use - [{}]\n", id.trim()),
    );
    assert_eq!(
        stdout_of_success(
            &lab.run("solo", "docker inspect -f '{{range .Mounts}}{{.Type}} {{.Name}} {{.Destination}};{{end}}' db")
        ),
        "volume data /var/lib/db;volume other /x;\n"
    );
    lab.run("solo", "docker rm -f db");
    assert_eq!(stdout_of_success(&lab.run("solo", "docker volume rm data")), "data\n");
    assert_fails(
        &lab.run("solo", "docker volume rm data"),
        1,
        "Error response from daemon: get data: no such volume\n",
    );
    assert_eq!(
        stdout_of_success(&lab.run("solo", "docker volume prune -af")),
        "Deleted Volumes:\nother\n\nTotal reclaimed space: 0B\n"
    );
}

/// Recording docker-29/14.
#[test]
fn images_are_listed_as_a_tree() {
    let mut lab = single_host();
    lab.run("solo", "docker pull diamol/base");
    let id = &digest(&mut lab)[..12];
    let tree = lab.run("solo", "docker image ls --tree");
    let mut lines = stdout_of_success(&tree).lines();
    assert!(
        lines.next().is_some_and(
            |line| line.starts_with("IMAGE                ID             DISK USAGE   CONTENT SIZE   EXTRA")
        )
    );
    assert!(lines.next().is_some_and(|line| line.starts_with(&format!("diamol/base:latest   {id}   "))));
    assert!(lines.next().is_some_and(|line| line.starts_with(&format!("└─ linux/amd64       {id}   "))));
    assert_eq!(lines.next(), Some(""));
    assert_eq!(
        lab.run("solo", "docker rmi nosuch").stderr,
        "Error response from daemon: No such image: nosuch:latest\n"
    );
    lab.run("solo", "docker run -d --name xx diamol/base sleep 100");
    assert!(
        lab.run("solo", "docker rmi diamol/base")
            .stderr
            .contains("conflict: unable to delete diamol/base (must be forced) - container ")
    );
}

/// Recording docker-29/14: the same fields in the same order. Host-specific values are not compared.
#[test]
fn info_has_the_recorded_fields() {
    let recorded = include_str!("../../recordings/docker-29-14-info.json");
    let recorded: serde_json::Value = serde_json::from_str(recorded).expect("JSON");
    let mut lab = swarm();
    let actual = lab.run("solo", "docker system info --format '{{json .}}'").stdout;
    let actual: serde_json::Value = serde_json::from_str(&actual).expect("JSON");
    let keys = |value: &serde_json::Value| value.as_object().expect("an object").keys().cloned().collect::<Vec<_>>();
    assert_eq!(keys(&actual), keys(&recorded));
    for part in ["Swarm", "Plugins", "RegistryConfig", "Runtimes", "FirewallBackend", "Containerd", "ClientInfo"] {
        assert_eq!(keys(&actual[part]), keys(&recorded[part]), "{part}");
    }
    for part in [
        "Driver",
        "DriverStatus",
        "Plugins",
        "RegistryConfig",
        "Runtimes",
        "RuncCommit",
        "ServerVersion",
        "OSVersion",
        "ClientInfo",
    ] {
        assert_eq!(actual[part], recorded[part], "{part}");
    }
    assert_eq!(
        stdout_of_success(&lab.run("solo", "docker version --format '{{.Client.Version}} {{.Client.APIVersion}} {{.Server.Version}} {{.Server.APIVersion}}'")),
        "29.7.2 1.55 29.7.2 1.55\n"
    );
}

#[test]
fn logs_follow_ends_with_the_container() {
    let mut lab = single_host();
    lab.run("solo", "docker run -d --name tt diamol/ch12-timecheck:1.0");
    lab.begin("solo", "docker logs -f tt");
    assert!(lab.wait_for_exit("solo", Duration::from_secs(12)).is_none());
    lab.control("kill tt");
    let result = lab.wait_for_exit("solo", Duration::from_secs(5)).expect("the command ends with the container");
    assert_eq!((result.status, result.stdout.lines().count()), (0, 3), "{}", result.stdout);
    let top = lab.run("solo", "docker top tt");
    assert_eq!((top.status, top.stderr.starts_with("Error response from daemon: container ")), (1, true));
    assert_eq!(
        stdout_of_success(&lab.run("solo", "docker container prune -f")).lines().next(),
        Some("Deleted Containers:")
    );
}

#[test]
fn a_renamed_task_container_survives_the_removal_of_its_service() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", &format!("docker service create -q --name web {TIMECHECK}"));
    lab.ok("m1", "docker rename $(docker ps -q) foo; docker service rm web; wait 30s");
    assert_eq!(lab.ok("m1", "docker ps --format '{{.Names}}'"), "foo\n");
}
