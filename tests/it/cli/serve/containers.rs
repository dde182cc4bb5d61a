//! Containers, images and events through the API.

use super::{Server, filters};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::os::unix::net::UnixStream;

/// Sends a request and reads the head of its response, which leaves the body to be read.
fn open(server: &Server, request: &str) -> (String, BufReader<UnixStream>) {
    let mut stream = server.connect("m1");
    write!(stream, "{request}\r\n\r\n").unwrap();
    read_head(stream)
}

fn read_head(stream: UnixStream) -> (String, BufReader<UnixStream>) {
    let (mut head, mut stream) = (String::new(), BufReader::new(stream));
    while !head.ends_with("\r\n\r\n") {
        assert_ne!(stream.read_line(&mut head).unwrap(), 0, "{head}");
    }
    (head, stream)
}

fn rest(mut stream: impl Read) -> String {
    let mut text = String::new();
    stream.read_to_string(&mut text).unwrap();
    text
}

fn events(server: &Server, version: &str, filter: Value) -> Vec<Value> {
    let now = server.run("wait 1s; date +%s");
    let line = format!("GET /v{version}/events?since=1767600000&until={}&{}", now.trim(), filters(&filter));
    server.call(&line, "").1.lines().map(|line| line.parse().unwrap()).collect()
}

#[test]
fn a_client_attaches_and_waits_before_it_starts_a_container() {
    let server = Server::start();
    let script = json!({ "Image": "alpine", "Cmd": ["sh", "-c", "echo out; sleep 90; printf err >&2; exit 3"] });
    assert_eq!(server.post("/containers/create?name=job", &script).0, 404);
    assert_eq!(server.call("POST /images/create?fromImage=alpine&tag=latest", "").0, 200);
    assert_eq!(server.post("/containers/create?name=job", &script).0, 201);
    // The second run shows only its own output.
    for _ in 0..2 {
        let attach =
            "POST /containers/job/attach?stream=1&stdout=1&stderr=1 HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: tcp";
        let (head, output) = open(&server, attach);
        assert!(head.starts_with("HTTP/1.1 101"), "{head}");
        let (_, status) = open(&server, "POST /containers/job/wait?condition=next-exit HTTP/1.0");
        assert_eq!(server.call("POST /containers/job/start", "").0, 204);
        assert_eq!(rest(status), "{\"StatusCode\":3}\n");
        assert_eq!(rest(output), "\x01\0\0\0\0\0\0\x04out\n\x02\0\0\0\0\0\0\x03err");
    }
    assert_eq!(server.call("POST /containers/job/wait", "").1, "{\"StatusCode\":3}\n");
    assert_eq!(server.call("POST /containers/job/stop", "").0, 304);
    assert_eq!(server.call("POST /containers/job/wait?condition=soon", "").0, 400);
    assert_eq!(server.call("POST /containers/absent/wait", "").0, 404);
}

#[test]
#[ignore = "slow"]
fn an_attached_stdin_may_be_empty_but_its_input_is_never_dropped_silently() {
    let server = Server::start();
    server.run("docker pull alpine; docker run -d --name idle alpine sleep 1d");
    let hijack = |target: &str, input: &str| {
        let head =
            "HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Type: application/json\r\nContent-Length: 2";
        let mut stream = server.connect("m1");
        write!(stream, "POST {target} {head}\r\n\r\n{{}}").unwrap();
        let (head, stream) = read_head(stream);
        assert!(head.starts_with("HTTP/1.1 101"), "{head}");
        stream.get_ref().write_all(input.as_bytes()).unwrap();
        stream.get_ref().shutdown(std::net::Shutdown::Write).unwrap();
        stream
    };
    let mut config = json!({ "Image": "alpine", "Cmd": ["sh", "-c", "cat; echo done"], "AttachStdin": true, "OpenStdin": true, "AttachStdout": true });
    for (name, input, started, exit) in [("empty", "", 204, 0), ("fed", "text", 501, 125)] {
        assert_eq!(server.post(&format!("/containers/create?name={name}"), &config).0, 201);
        let output = hijack(&format!("/containers/{name}/attach?stream=1&stdin=1&stdout=1"), input);
        assert_eq!(server.call(&format!("POST /containers/{name}/start"), "").0, started);
        server.run("wait 5s");
        assert_eq!(rest(output).ends_with("done\n"), exit == 0);

        let id = server.post("/containers/idle/exec", &config).1["Id"].as_str().unwrap().to_owned();
        assert_eq!(rest(hijack(&format!("/exec/{id}/start"), input)).ends_with("done\n"), exit == 0);
        assert_eq!(server.get(&format!("/exec/{id}/json"))["ExitCode"], exit);
    }
    config["Tty"] = true.into();
    assert_eq!(["/containers/create", "/containers/idle/exec"].map(|target| server.post(target, &config).0), [501; 2]);
}

#[test]
fn past_events_static_addresses_and_refusals_are_as_on_docker() {
    let server = Server::start();
    server.run(
        "docker network create --subnet 10.9.0.0/24 back; docker run -d --name web --network back --ip 10.9.0.7 nginx",
    );
    let endpoint = &server.get("/containers/web/json")["NetworkSettings"]["Networks"]["back"];
    assert_eq!(endpoint["IPAMConfig"], json!({ "IPv4Address": "10.9.0.7" }));
    assert!(server.run("docker exec web curl -s 0.0.0.0").contains("nginx"));
    let now = server.run("docker pause web >/dev/null; wait 1s; date +%s");
    assert!(server.call(&format!("GET /events?until={}", now.trim()), "").1.contains(r#""Action":"pause""#));
    assert!(server.run("docker events --until 0s").contains("container pause"));
    assert_eq!(server.call("POST /containers/web/attach?stream=1&stdout=1", "").0, 409);
    assert_eq!(["{", "[]", "{}"].map(|body| server.call("POST /auth", body).0), [400, 400, 401]);
}

#[test]
fn a_created_container_has_its_settings_and_is_listed_with_its_addresses() {
    let server = Server::start();
    server.run("docker pull nginx; docker network create back");
    let host = json!({ "Binds": ["data:/data:ro"], "PortBindings": { "80/tcp": [{ "HostPort": "8080" }] }, "Memory": 1 << 26 });
    let (status, created) =
        server.post("/containers/create?name=web", &json!({ "Image": "nginx", "HostConfig": host }));
    assert_eq!((status, &created["Warnings"]), (201, &json!([])));
    assert_eq!([(); 2].map(|()| server.call("POST /containers/web/start", "").0), [204, 304]);
    assert!(server.run("wait 5s; curl -s m1:8080").contains("nginx"));
    let endpoint = json!({ "Container": "web", "EndpointConfig": { "Aliases": ["www"] } });
    assert_eq!(server.post("/networks/back/connect", &endpoint).0, 200);

    let row = &server.get("/containers/json")[0];
    assert_eq!((&row["Id"], &row["ImageID"]), (&created["Id"], &server.get("/images/nginx/json")["Id"]));
    assert_eq!(row["HostConfig"], json!({ "NetworkMode": "bridge" }));
    assert_eq!(row["NetworkSettings"]["Networks"]["bridge"]["IPAddress"], "172.17.0.2");
    assert_eq!(row["NetworkSettings"]["Networks"]["back"]["Aliases"], json!(["www"]));
    assert_eq!((&row["Mounts"][0]["Destination"], &row["Mounts"][0]["RW"]), (&json!("/data"), &json!(false)));
    let details = server.get("/containers/web/json");
    assert_eq!(
        (&details["HostConfig"]["Binds"], &details["HostConfig"]["MemorySwap"]),
        (&host["Binds"], &json!(1 << 27))
    );
    assert_eq!(details["NetworkSettings"].get("IPAddress"), None);
    assert_eq!(server.get("/v1.51/containers/web/json")["NetworkSettings"]["IPAddress"], "172.17.0.2");
    assert_eq!(server.get("/containers/web/top")["Titles"][0], "UID");

    assert_eq!(server.post("/networks/back/disconnect", &json!({ "Container": "web" })).0, 200);
    assert_eq!(server.get("/containers/json")[0]["NetworkSettings"]["Networks"].get("back"), None);
    let linked = json!({ "Image": "nginx", "HostConfig": { "Links": ["web:web"] } });
    assert_eq!(server.post("/containers/create", &linked).0, 501);
}

#[test]
fn the_container_of_a_task_shows_its_mounts_and_host_ports() {
    let server = Server::start();
    server.run(
        "docker service create -q --name web --constraint node.role==manager --mount src=data,dst=/v \
         -p mode=host,target=81,published=8303 -p 8302:80 nginx",
    );
    let id = server.run("docker ps -q");
    let details = server.get(&format!("/containers/{}/json", id.trim()));
    let host = &details["HostConfig"];
    assert_eq!((&host["NetworkMode"], &host["RestartPolicy"]["Name"]), (&json!("bridge"), &json!("no")));
    assert_eq!(host["Mounts"], json!([{ "Type": "volume", "Source": "data", "Target": "/v" }]));
    assert_eq!(host["PortBindings"], json!({ "81/tcp": [{ "HostIp": "", "HostPort": "8303" }] }));
    let printed: Value = server.run(&format!("docker inspect {id}")).parse().unwrap();
    assert_eq!(printed[0], details);
}

#[test]
fn images_are_tagged_and_filtered() {
    let server = Server::start();
    server.run("docker pull nginx; docker pull redis:7");
    assert_eq!(server.call("POST /images/nginx/tag?repo=example.com/web&tag=1", "").0, 201);
    assert_eq!(server.call("POST /images/absent/tag?repo=web", "").0, 404);
    assert_eq!(server.call("POST /images/nginx/tag?repo=Web", "").0, 400);
    server.run("docker create --name base redis:7; docker commit -c 'USER nobody' -c 'LABEL tier=web' base app");
    let tags = |filter: Value| -> Vec<Value> {
        let rows = server.get(&format!("/images/json?{}", filters(&filter)));
        rows.as_array().unwrap().iter().map(|row| row["RepoTags"].clone()).collect()
    };
    assert_eq!(tags(json!({}))[..2], [json!(["app:latest"]), json!(["nginx:latest", "example.com/web:1"])]);
    assert_eq!(tags(json!({ "reference": ["ngin*"] })), [json!(["nginx:latest"])]);
    assert_eq!(tags(json!({ "since": ["nginx"] })), [json!(["app:latest"])]);
    assert_eq!(tags(json!({ "label": ["tier=web"] })), [json!(["app:latest"])]);
    assert_eq!(tags(json!({ "before": ["app"] })).len(), 2);
    assert_eq!(server.run("docker images -f since=nginx --format {{.Repository}}"), "app\n");

    let row = &server.get("/v1.41/images/json")[0];
    assert_eq!(row["VirtualSize"], row["Size"]);
    assert_eq!(row["RepoDigests"], json!([format!("app@{}", row["Id"].as_str().unwrap())]));
    assert_eq!(server.get("/v1.44/images/json")[0].get("VirtualSize"), None);
    assert_eq!(server.run("docker image inspect -f '{{.Config.User}} {{.RootFS.Type}}' app"), "nobody layers\n");
}

#[test]
fn disk_usage_lists_what_a_prune_removes() {
    let server = Server::start();
    server.run("docker pull redis:7; docker run -d -v data:/data nginx");
    let usage = server.get("/system/df");
    assert_eq!((&usage["ImageUsage"]["TotalCount"], &usage["ImageUsage"]["ActiveCount"]), (&json!(2), &json!(1)));
    assert_eq!(usage["Volumes"][0]["UsageData"]["RefCount"], 1);
    let old = server.get("/v1.47/system/df?type=container");
    assert_eq!(old.as_object().unwrap().keys().collect::<Vec<_>>(), ["LayersSize", "Containers"]);
    assert_eq!(server.call("GET /system/df?type=network", "").0, 400);

    let prune = |filter| server.post(&format!("/images/prune?{}", filters(&filter)), &Value::Null).1;
    assert_eq!(prune(json!({}))["SpaceReclaimed"], 0);
    let report = prune(json!({ "dangling": ["false"] }));
    assert_eq!(report["ImagesDeleted"][0], json!({ "Untagged": "redis:7" }));
    assert_eq!(report["SpaceReclaimed"], usage["ImageUsage"]["Reclaimable"]);
}

#[test]
fn ping_and_version_describe_the_host() {
    let server = Server::start();
    assert!(open(&server, "HEAD /_ping HTTP/1.0").0.contains("Swarm: active/manager\r\n"));
    server.run("docker swarm leave --force");
    assert!(open(&server, "GET /v1.47/_ping HTTP/1.0").0.contains("Swarm: inactive\r\n"));
    assert_eq!(server.get("/version")["KernelVersion"], server.get("/info")["KernelVersion"]);
}

#[test]
fn events_cover_local_objects_in_the_format_of_their_version() {
    let server = Server::start();
    server.run(
        "docker create alpine; docker network create a; docker network rm a; docker tag alpine b; docker rmi b; \
         docker network create c; docker network prune -f; docker volume prune -f",
    );
    let actions =
        |filter| events(&server, "1.55", filter).iter().map(|event| event["Action"].clone()).collect::<Value>();
    let local_networks = json!({ "type": ["network"], "scope": ["local"], "network": ["a", "c"] });
    assert_eq!(actions(local_networks), json!(["create", "destroy", "create", "destroy"]));
    assert_eq!(actions(json!({ "type": ["image"], "unknown": ["ignored"] })), json!(["pull", "tag", "untag"]));
    let prunes = events(&server, "1.55", json!({ "event": ["prune"] }));
    assert_eq!(prunes.iter().map(|event| event["Type"].clone()).collect::<Value>(), json!(["network", "volume"]));

    let created = |version| events(&server, version, json!({ "type": ["container"] })).remove(0);
    assert!(["status", "id", "from"].iter().all(|key| created("1.52").get(key).is_none()));
    assert_eq!((&created("1.51")["status"], &created("1.51")["from"]), (&json!("create"), &json!("alpine")));
    let (status, body) = server.call("GET /events?since=1767603700&until=1767603600", "");
    assert!(status == 400 && body.contains("`since` time (1767603700) cannot be after `until` time (1767603600)"));
}

#[test]
fn the_options_of_a_tmpfs_reach_the_container() {
    let server = Server::start();
    server.run("docker pull -q busybox");
    let script = ["sh", "-c", "echo 'exit 7' > /t/x; chmod +x /t/x; /t/x"];
    for (name, options, status) in [("plain", "", 126), ("exec", "rw,exec", 7)] {
        let config = json!({ "Image": "busybox", "Cmd": script, "HostConfig": { "Tmpfs": { "/t": options } } });
        assert_eq!(server.post(&format!("/containers/create?name={name}"), &config).0, 201);
        assert_eq!(server.call(&format!("POST /containers/{name}/start"), "").0, 204);
        let exit = server.call(&format!("POST /containers/{name}/wait"), "").1;
        assert_eq!(exit, format!("{{\"StatusCode\":{status}}}\n"));
    }
}
