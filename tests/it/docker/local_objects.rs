//! Commands for the volumes, containers and images of one host. The expected output is that of docker/cli and moby 29
//! (cli.md §5.8, §13).

use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::object::Role;
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

fn one_manager() -> TestCluster {
    TestCluster::of(WorldConfig::of(1, vec![HostSpec::new("m1", Some(Role::Manager))]))
}

fn ok(lab: &mut TestCluster, line: &str) -> String {
    let result = lab.run("m1", line);
    assert_eq!((result.stderr.as_str(), result.status), ("", 0), "{line}\n{}", result.stdout);
    result.stdout
}

fn first_error_line(lab: &mut TestCluster, line: &str) -> String {
    let result = lab.run("m1", line);
    assert_ne!(result.status, 0, "{line}\n{}", result.stdout);
    result.stderr.lines().next().unwrap_or_default().to_owned()
}

/// A node creates a service's volumes for its first task. A named volume outlives the service, and an anonymous one is
/// removed with its container.
#[test]
fn service_volumes_are_created_on_the_node() {
    let mut lab = one_manager();
    let mounts = "--mount type=volume,source=data,target=/d,volume-label=a=b --mount type=volume,target=/t";
    ok(&mut lab, &format!("docker service create -d --name web {mounts} nginx:1.25"));
    lab.pass(Duration::from_secs(10));
    let names = ok(&mut lab, "docker volume ls -q");
    let names: Vec<&str> = names.lines().collect();
    assert!(names.len() == 2 && names.contains(&"data"), "{names:?}");
    assert_eq!(
        ok(&mut lab, "docker volume inspect data -f '{{.Labels.a}} {{.Mountpoint}}'"),
        "b /var/lib/docker/volumes/data/_data\n"
    );
    let container = ok(&mut lab, "docker ps -q --filter volume=data");
    assert_eq!(container.len(), 13, "{container}");
    let inspected =
        ok(&mut lab, "docker inspect $(docker ps -q) -f '{{range .Mounts}}{{.Type}} {{.Destination}} {{end}}'");
    assert_eq!(inspected, "volume /d volume /t \n");
    let text = first_error_line(&mut lab, "docker volume rm data");
    assert!(text.starts_with("Error response from daemon: remove data: volume is in use - ["), "{text}");
    ok(&mut lab, "docker service rm web");
    lab.pass(Duration::from_secs(20));
    assert_eq!(ok(&mut lab, "docker volume ls -q"), "data\n");
    let output = ok(&mut lab, "docker events --since 5m --until 0s --filter type=volume --format '{{.Action}}'");
    assert_eq!(output, "create\ncreate\nmount\nmount\nunmount\nunmount\ndestroy\n");
}

/// Without a TTY, each layer gets its own lines (docker/cli `internal/jsonstream`, moby
/// `daemon/containerd/progress.go`).
#[test]
fn a_pull_reports_each_layer() {
    let mut lab = one_manager();
    let id = regex::Regex::new("[0-9a-f]{64}|[0-9a-f]{12}").expect("a pattern");
    let text = ok(&mut lab, "docker pull alpine");
    let lines = "Using default tag: latest\nlatest: Pulling from library/alpine\nID: Pulling fs layer\nID: Download complete\n\
                 ID: Pull complete\nDigest: sha256:ID\nStatus: Downloaded newer image for alpine:latest\n\
                 docker.io/library/alpine:latest\n";
    assert_eq!(id.replace_all(&text, "ID"), lines);
    assert!(!ok(&mut lab, "docker pull alpine").contains("layer"));
    assert_eq!(ok(&mut lab, "docker pull nginx | grep -c complete"), "14\n");
}

#[test]
fn arguments_after_the_image_go_to_the_container() {
    let mut lab = one_manager();
    for (line, text, status) in [
        ("docker run nginx:1.25 -d -p 8010:80", "/docker-entrypoint.sh: 47: exec: -d: not found", 127),
        ("docker run httpd -d", "exec: \"-d\": executable file not found in $PATH", 127),
        ("docker run --rm my/netshoot dig +short web", "'dig' inside a container is not modelled yet", 125),
    ] {
        let result = lab.run("m1", line);
        assert!(result.stderr.contains(text) && result.status == status, "{line}: {} {}", result.status, result.stderr);
    }
}

#[test]
fn exec_inherits_the_image_environment() {
    let mut lab = one_manager();
    lab.run("m1", "docker run -d --name c1 -e A=1 nginx:1.25");
    assert_eq!(ok(&mut lab, "docker exec c1 env | grep -E '^(A|NGINX)'"), "A=1\nNGINX_VERSION=1.25.5\n");
}

#[test]
fn rm_removes_anonymous_volumes_only_with_v() {
    let mut lab = one_manager();
    for (flags, remaining) in [("-f", 1), ("-fv", 1)] {
        lab.run("m1", "docker run -d --name own -v /data nginx:1.25");
        ok(&mut lab, &format!("docker rm {flags} own"));
        assert_eq!(ok(&mut lab, "docker volume ls -q").lines().count(), remaining, "{flags}");
    }
}

#[test]
fn stopping_a_task_causes_the_usual_container_events() {
    let mut lab = one_manager();
    ok(&mut lab, "docker service create -d --name web nginx:1.25");
    lab.pass(Duration::from_secs(10));
    ok(&mut lab, "docker service scale -d web=0");
    lab.pass(Duration::from_secs(20));
    let output = ok(&mut lab, "docker events --since 5m --until 0s --filter type=container --format '{{.Action}}'");
    assert_eq!(output, "create\nstart\nkill\ndie\nstop\ndestroy\n");
}

#[test]
fn filters_are_validated_and_applied() {
    let mut lab = one_manager();
    for (line, text) in [
        ("docker ps -f exited=x", "invalid filter 'exited=x': strconv.Atoi: parsing \"x\": invalid syntax"),
        (
            "docker ps -f status=up",
            "invalid filter 'status=up': invalid value for state (up): must be one of created, running, paused, restarting, removing, exited, dead",
        ),
        (
            "docker ps -f health=ill",
            "invalid filter 'health=ill': invalid value for health (ill): must be one of none, starting, healthy, unhealthy",
        ),
        ("docker ps -f is-task=x", "invalid filter 'is-task=[x]'"),
        ("docker ps -f before=nope", "No such container: nope"),
        ("docker volume ls -f dangling=x", "invalid filter 'dangling=[x]'"),
        ("docker volume prune -f --filter foo=x", "invalid filter 'foo'"),
        ("docker network ls -f dangling=x", "invalid filter 'dangling=[x]'"),
    ] {
        assert_eq!(first_error_line(&mut lab, line), format!("Error response from daemon: {text}"), "{line}");
    }
    lab.run("m1", "docker run -d --name own nginx:1.25");
    assert_eq!(ok(&mut lab, "docker ps -f name=^/own$ --format '{{.Names}}'"), "own\n");
    assert_eq!(ok(&mut lab, "docker ps -f name=^wn --format '{{.Names}}'"), "");
    assert_eq!(ok(&mut lab, "docker network ls -f name=^in --format '{{.Name}}'"), "ingress\n");
    ok(&mut lab, "docker stop own");
    // Without `-a`, the `exited` filter matches nothing.
    assert_eq!(ok(&mut lab, "docker ps -q -f exited=0"), "");
    assert_eq!(ok(&mut lab, "docker ps -a -f exited=0 --format '{{.Names}}'"), "own\n");
}

#[test]
fn host_config_flags_are_stored_or_rejected() {
    let mut lab = one_manager();
    let flags =
        "--log-opt max-size=1m --pids-limit 10 --shm-size 1g -m 100m --memory-swap 200m --pid host --device /dev/fuse";
    lab.run("m1", &format!("docker run -d --name own {flags} nginx:1.25"));
    let output = ok(
        &mut lab,
        "docker inspect own -f '{{json .HostConfig.LogConfig}} {{.HostConfig.PidsLimit}} {{.HostConfig.ShmSize}} \
         {{.HostConfig.MemorySwap}} {{.HostConfig.PidMode}} {{json .HostConfig.Devices}} {{.HostConfig.Runtime}}'",
    );
    assert_eq!(
        output,
        "{\"Type\":\"json-file\",\"Config\":{\"max-size\":\"1m\"}} 10 1073741824 209715200 host \
         [{\"PathOnHost\":\"/dev/fuse\",\"PathInContainer\":\"/dev/fuse\",\"CgroupPermissions\":\"rwm\"}] runc\n"
    );
    for (flags, text) in [
        (
            "--log-driver nope",
            "Error response from daemon: error looking up logging plugin nope: plugin \"nope\" not found",
        ),
        ("--log-opt x=y", "Error response from daemon: unknown log opt 'x' for json-file log driver"),
        ("--runtime kata", "Error response from daemon: unknown or invalid runtime name: kata"),
        ("--pid x", "--pid: invalid PID mode"),
        (
            "--memory-swap 200m",
            "Error response from daemon: You should always set the Memory limit when using Memoryswap limit, see usage",
        ),
        ("--cap-add foo", "Error response from daemon: invalid CapAdd: unknown capability: \"CAP_FOO\""),
    ] {
        assert_eq!(
            first_error_line(&mut lab, &format!("docker run -d {flags} nginx:1.25")),
            format!("docker: {text}"),
            "{flags}"
        );
    }
}

/// `--digests` and `--format` select the classic image table.
#[test]
fn listings_show_digests_and_sizes_on_request() {
    let mut lab = one_manager();
    lab.run("m1", "docker run -d --name own nginx:1.25");
    let digest = ok(&mut lab, "docker images --format '{{.Digest}}'");
    let table = ok(&mut lab, "docker images --digests");
    let id = &digest.trim()["sha256:".len()..][..12];
    assert_eq!(
        table.split_whitespace().collect::<Vec<_>>().join(" "),
        format!("REPOSITORY TAG DIGEST IMAGE ID CREATED SIZE nginx 1.25 {} {id} 24 hours ago 75MB", digest.trim())
    );
    let result = lab.run("m1", "docker images ls");
    assert_eq!(result.stderr, "No images found matching \"ls\": did you mean \"docker image ls\"?\n");
    assert_eq!(ok(&mut lab, "docker ps --format '{{.Size}}'"), "4.1kB (virtual 50MB)\n");
    assert!(ok(&mut lab, "docker ps -s").ends_with("own       4.1kB (virtual 50MB)\n"));
}
