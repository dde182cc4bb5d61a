//! What the client and the engine of one host say of volumes, containers and images: lines as people type them, each with
//! the output that docker/cli and moby of version 29 give it (cli.md §5.8, §13; sources are named where the texts are made).

use crate::support::lab::Lab;
use swarmlab::engine::Duration;
use swarmlab::swarm::object::Role;
use swarmlab::swarm::world::{DataCentre, HostSpec};

fn one_manager() -> Lab {
    Lab::of(DataCentre::of(1, vec![HostSpec::new("m1", Some(Role::Manager))]))
}

fn ok(lab: &mut Lab, line: &str) -> String {
    let ran = lab.run("m1", line);
    assert_eq!((ran.err.as_str(), ran.status), ("", 0), "{line}\n{}", ran.out);
    ran.out
}

fn refused(lab: &mut Lab, line: &str) -> String {
    let ran = lab.run("m1", line);
    assert_ne!(ran.status, 0, "{line}\n{}", ran.out);
    ran.err.lines().next().unwrap_or_default().to_owned()
}

/// A service's volume is made on each node by its first container there, and stays when the service is gone; one without a
/// name goes with its container.
#[test]
fn volumes_of_services_are_made_on_their_nodes() {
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
    let seen = ok(&mut lab, "docker inspect $(docker ps -q) -f '{{range .Mounts}}{{.Type}} {{.Destination}} {{end}}'");
    assert_eq!(seen, "volume /d volume /t \n");
    let text = refused(&mut lab, "docker volume rm data");
    assert!(text.starts_with("Error response from daemon: remove data: volume is in use - ["), "{text}");
    ok(&mut lab, "docker service rm web");
    lab.pass(Duration::from_secs(20));
    assert_eq!(ok(&mut lab, "docker volume ls -q"), "data\n");
    let told = ok(&mut lab, "docker events --since 5m --until 0s --filter type=volume --format '{{.Action}}'");
    assert_eq!(told, "create\ncreate\nmount\nmount\nunmount\nunmount\ndestroy\n");
}

/// In a pipe each layer has its lines; docker/cli `internal/jsonstream`, moby `daemon/containerd/progress.go`.
#[test]
fn a_pull_tells_of_each_layer() {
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

/// What stands behind the image is the program's.
#[test]
fn flags_behind_the_image_are_not_dockers() {
    let mut lab = one_manager();
    for (line, text, status) in [
        ("docker run nginx:1.25 -d -p 8010:80", "/docker-entrypoint.sh: 47: exec: -d: not found", 127),
        ("docker run httpd -d", "exec: \"-d\": executable file not found in $PATH", 127),
        ("docker run --rm my/netshoot dig +short web", "'dig' inside a container is not modelled yet", 125),
    ] {
        let ran = lab.run("m1", line);
        assert!(ran.err.contains(text) && ran.status == status, "{line}: {} {}", ran.status, ran.err);
    }
}

#[test]
fn a_command_inside_has_the_images_variables() {
    let mut lab = one_manager();
    lab.run("m1", "docker run -d --name c1 -e A=1 nginx:1.25");
    assert_eq!(ok(&mut lab, "docker exec c1 env | grep -E '^(A|NGINX)'"), "A=1\nNGINX_VERSION=1.25.5\n");
}

#[test]
fn rm_takes_unnamed_volumes_away_when_it_is_told_to() {
    let mut lab = one_manager();
    for (flags, left) in [("-f", 1), ("-fv", 1)] {
        lab.run("m1", "docker run -d --name own -v /data nginx:1.25");
        ok(&mut lab, &format!("docker rm {flags} own"));
        assert_eq!(ok(&mut lab, "docker volume ls -q").lines().count(), left, "{flags}");
    }
}

/// A stop by the swarm is a stop: signal, end, and that it was one.
#[test]
fn the_end_of_a_task_is_told_like_any_stop() {
    let mut lab = one_manager();
    ok(&mut lab, "docker service create -d --name web nginx:1.25");
    lab.pass(Duration::from_secs(10));
    ok(&mut lab, "docker service scale -d web=0");
    lab.pass(Duration::from_secs(20));
    let told = ok(&mut lab, "docker events --since 5m --until 0s --filter type=container --format '{{.Action}}'");
    assert_eq!(told, "create\nstart\nkill\ndie\nstop\ndestroy\n");
}

#[test]
fn filters_refuse_what_says_nothing() {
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
        assert_eq!(refused(&mut lab, line), format!("Error response from daemon: {text}"), "{line}");
    }
    lab.run("m1", "docker run -d --name own nginx:1.25");
    assert_eq!(ok(&mut lab, "docker ps -f name=^/own$ --format '{{.Names}}'"), "own\n");
    assert_eq!(ok(&mut lab, "docker ps -f name=^wn --format '{{.Names}}'"), "");
    assert_eq!(ok(&mut lab, "docker network ls -f name=^in --format '{{.Name}}'"), "ingress\n");
    ok(&mut lab, "docker stop own");
    // Without `-a` nobody looks at what has ended, whatever its status.
    assert_eq!(ok(&mut lab, "docker ps -q -f exited=0"), "");
    assert_eq!(ok(&mut lab, "docker ps -a -f exited=0 --format '{{.Names}}'"), "own\n");
}

#[test]
fn what_run_asks_of_its_host_is_carried_or_refused() {
    let mut lab = one_manager();
    let flags =
        "--log-opt max-size=1m --pids-limit 10 --shm-size 1g -m 100m --memory-swap 200m --pid host --device /dev/fuse";
    lab.run("m1", &format!("docker run -d --name own {flags} nginx:1.25"));
    let told = ok(
        &mut lab,
        "docker inspect own -f '{{json .HostConfig.LogConfig}} {{.HostConfig.PidsLimit}} {{.HostConfig.ShmSize}} \
         {{.HostConfig.MemorySwap}} {{.HostConfig.PidMode}} {{json .HostConfig.Devices}} {{.HostConfig.Runtime}}'",
    );
    assert_eq!(
        told,
        "{\"Type\":\"json-file\",\"Config\":{\"max-size\":\"1m\"}} 10 1073741824 209715200 host \
         [{\"PathOnHost\":\"/dev/fuse\",\"PathInContainer\":\"/dev/fuse\",\"CgroupPermissions\":\"rwm\"}] runc\n"
    );
    for (flags, text) in [
        ("--log-driver nope", "Error response from daemon: logger: no log driver named 'nope' is registered"),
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
            refused(&mut lab, &format!("docker run -d {flags} nginx:1.25")),
            format!("docker: {text}"),
            "{flags}"
        );
    }
}

/// The list of older clients comes back with the flags that the new one does not know.
#[test]
fn images_and_sizes_are_listed_as_asked_for() {
    let mut lab = one_manager();
    lab.run("m1", "docker run -d --name own nginx:1.25");
    let digest = ok(&mut lab, "docker images --format '{{.Digest}}'");
    let table = ok(&mut lab, "docker images --digests");
    let id = &digest.trim()["sha256:".len()..][..12];
    assert_eq!(
        table.split_whitespace().collect::<Vec<_>>().join(" "),
        format!("REPOSITORY TAG DIGEST IMAGE ID CREATED SIZE nginx 1.25 {} {id} 24 hours ago 75MB", digest.trim())
    );
    let ran = lab.run("m1", "docker images ls");
    assert_eq!(ran.err, "No images found matching \"ls\": did you mean \"docker image ls\"?\n");
    assert_eq!(ok(&mut lab, "docker ps --format '{{.Size}}'"), "4.1kB (virtual 50MB)\n");
    assert!(ok(&mut lab, "docker ps -s").ends_with("own       4.1kB (virtual 50MB)\n"));
}
