//! `swarmlab serve` and `ctl` over real sockets. `.ci/engine-api` adds tests with Docker's own clients.
#![cfg(unix)]

mod containers;
mod credentials;
mod specs;

use crate::support::{ProcessOutput, program};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::process::{Child, Stdio};
use swarmlab::internals::session::{Recording, Session};

/// A server with a stopped clock. It exits when its stdin is closed.
struct Server {
    process: Child,
    port: u16,
    /// Not under the target folder, because the path of a socket must be short.
    folder: tempfile::TempDir,
}

fn exchange(mut stream: impl Read + Write, request: &str) -> (u16, String) {
    stream.write_all(request.as_bytes()).unwrap();
    let mut response = Vec::new();
    stream.read_to_end(&mut response).unwrap();
    let response = String::from_utf8_lossy(&response);
    (response[9..12].parse().unwrap(), response.split_once("\r\n\r\n").unwrap().1.to_owned())
}

/// The `filters` parameter of a query string.
fn filters(filters: &Value) -> String {
    filters.to_string().bytes().fold("filters=".into(), |text, byte| format!("{text}%{byte:02X}"))
}

/// A service spec with nothing but a name and a container.
fn service(name: &str, container: Value) -> Value {
    json!({ "Name": name, "TaskTemplate": { "ContainerSpec": container } })
}

impl Server {
    fn start() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let flags = "serve --sockets . --tcp 0 --managers 1 --workers 1 --speed 0 --record lab.rec -- sh -c";
        let mut command = program(&flags.split(' ').collect::<Vec<_>>());
        command.arg("echo $SWARMLAB_PORT; cat; exit 7").current_dir(&folder);
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let port = BufReader::new(process.stdout.as_mut().unwrap()).lines().next().unwrap().unwrap().parse().unwrap();
        Self { process, port, folder }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn connect(&self, host: &str) -> UnixStream {
        UnixStream::connect(self.path(&format!("{host}.sock"))).unwrap()
    }

    fn call(&self, line: &str, body: &str) -> (u16, String) {
        self.call_with(line, "Content-Type: application/json", body)
    }

    fn call_with(&self, line: &str, headers: &str, body: &str) -> (u16, String) {
        let request = format!("{line} HTTP/1.0\r\n{headers}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        exchange(self.connect("m1"), &request)
    }

    fn get(&self, target: &str) -> Value {
        self.call(&format!("GET {target}"), "").1.parse().unwrap()
    }

    /// Posts JSON. Returns the status and the response, which is `null` if it is empty.
    fn post(&self, target: &str, body: &Value) -> (u16, Value) {
        let (status, body) = self.call(&format!("POST {target}"), &body.to_string());
        (status, body.parse().unwrap_or_default())
    }

    /// Runs lab commands that must succeed, and returns their output.
    fn run(&self, commands: &str) -> String {
        let output = self.ctl(commands);
        assert_eq!(output.status, Some(0), "{commands}: {}", output.stderr);
        output.stdout
    }

    /// The status of each task of a service, after it has had time to start.
    fn task_statuses(&self, service: &str) -> Vec<Value> {
        self.run("wait 30s");
        let tasks = self.get(&format!("/tasks?{}", filters(&json!({ "service": [service] }))));
        tasks.as_array().unwrap().iter().map(|task| task["Status"].clone()).collect()
    }

    fn ctl(&self, commands: &str) -> ProcessOutput {
        program(&["ctl", "--sockets", ".", "--timeout", "2m", commands])
            .current_dir(&self.folder)
            .output()
            .unwrap()
            .into()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.wait();
    }
}

#[test]
fn api_calls_and_faults_drive_the_swarm_and_replay_exactly() {
    let mut server = Server::start();
    let mut events = server.connect("m1");
    events.write_all(b"GET /events HTTP/1.0\r\n\r\n").unwrap();
    let mut events = BufReader::new(events).lines().map(Result::unwrap);
    assert!(events.next().unwrap().contains("200"));

    let label = "it's \"$(hostname)\"; `x`\n{a,b} é";
    let container = json!({ "Image": "alpine", "Args": ["sh", "-c", "echo hello; sleep 1000"], "Env": null });
    let spec = json!({ "name": "web", "Labels": { "a": label }, "TaskTemplate": { "ContainerSpec": container } });
    assert_eq!(server.call("POST /v1.47/services/create", &format!("{spec:#}")).0, 201);
    assert_eq!(server.get("/services/web")["Spec"]["Labels"]["a"], label);
    assert_eq!(server.ctl("wait 10s").status, Some(0));
    assert_eq!(server.run(r"printf 'a\r\n'"), "a\r\n");
    assert!(events.any(|line| line.contains(r#""Type":"service","Action":"create""#)));
    drop(events);
    assert_eq!(server.call("GET /services/web/logs?stdout=1", "").1, "\x01\0\0\0\0\0\0\x06hello\n");
    assert!(server.get("/distribution/nginx:1.27/json")["Descriptor"]["digest"].is_string());

    assert_eq!(server.ctl("kill w1; wait 30s").status, Some(0));
    assert_eq!(server.get("/nodes/w1")["Status"]["State"], "down");
    assert_eq!(exchange(server.connect("w1"), "GET /_ping HTTP/1.0\r\n\r\n").0, 502);

    assert_eq!(server.process.wait().unwrap().code(), Some(7));
    assert!(!server.path("m1.sock").exists());
    let recording = Recording::parse(&std::fs::read_to_string(server.path("lab.rec")).unwrap()).unwrap();
    assert_eq!(Some(Session::replay(&recording).unwrap().session.fingerprint()), recording.fingerprint);
}

#[test]
fn updates_keep_their_outcomes_in_a_replay_by_time() {
    let mut server = Server::start();
    let version = || server.get("/nodes/w1")["Version"]["Index"].as_u64().unwrap();
    let id = server.get("/nodes/w1")["ID"].as_str().unwrap().to_owned();
    let update = |version: u64, availability: &str| {
        let spec = json!({ "Role": "worker", "Availability": availability });
        server.call(&format!("POST /nodes/{id}/update?version={version}"), &spec.to_string()).0
    };
    let first = version();
    assert_eq!(update(first, "drain"), 200);
    let stale = version();
    assert_eq!(server.ctl("docker node update --label-add a=b w1").status, Some(0));
    let current = version();
    assert_eq!(update(stale, "pause"), 500);
    server.process.wait().unwrap();

    // In this other model, the accepted number is wrong and the rejected one happens to be current.
    let recording = std::fs::read_to_string(server.path("lab.rec"))
        .unwrap()
        .replace("model = \"", "model = \"other ")
        .replace(&format!("version={first}'"), "version=1'")
        .replace(&format!("version={stale}'"), &format!("version={current}'"));
    let sandbox = crate::support::sandbox::Sandbox::empty("serve-versions");
    sandbox.write("lab.rec", &recording);
    assert_eq!(sandbox.ok("play lab.rec --plain", "docker node inspect w1 -f {{.Spec.Availability}}\n"), "drain\n");
}

#[test]
fn a_spec_survives_a_round_trip() {
    let server = Server::start();
    let created = server.ctl(
        "echo x | docker secret create key - && docker service create -d --name web -p 80:80 --secret key -t \
         --mount src=data,dst=/data,volume-nocopy --limit-cpu 0.5 --dns 10.0.0.2 --health-cmd true --ulimit nofile=9 \
         --placement-pref spread=node.labels.a --update-max-failure-ratio 0.1 --generic-resource gpu=1 nginx",
    );
    assert_eq!(created.status, Some(0), "{}", created.stderr);
    server.ctl("wait 1s");
    let service = server.get("/services/web");
    let update = format!("POST /services/web/update?version={}", service["Version"]["Index"]);
    assert_eq!(server.call(&update, &service["Spec"].to_string()).0, 200);
    assert_eq!(server.get("/services/web")["Spec"], service["Spec"]);
}

#[test]
fn bad_requests_get_errors_in_dockers_format_while_another_client_stalls() {
    let server = Server::start();
    let mut stalled = server.connect("m1");
    stalled.write_all(b"POST /services/create HTTP/1.1\r\nContent-Length: 9\r\n\r\n{").unwrap();
    for (line, body, status, message) in [
        ("POST /build", "", 501, "POST /build is not modelled"),
        ("POST /networks/create", r#"{"EnableIPv6":true}"#, 501, "EnableIPv6"),
        ("POST /services/create", "{", 400, "line 1 column 1"),
        ("POST /services/create", r#"{"Name":1}"#, 400, "Name must be a string"),
        ("GET /nodes?filters=%5B", "", 400, "invalid filter"),
        ("GET /v1.12/info", "", 400, "too old"),
        ("GET /services/absent/logs?stdout=1&follow=1", "", 404, "not found"),
    ] {
        let (actual, body) = server.call(line, body);
        let error: Value = body.parse().unwrap();
        assert!(actual == status && error["message"].as_str().unwrap().contains(message), "{line}: {actual} {body}");
    }
    assert_eq!(
        exchange(server.connect("m1"), "POST /configs/create HTTP/1.0\r\nContent-Length: 9999999\r\n\r\n").0,
        413
    );
}

#[test]
fn only_local_programs_have_access() {
    let server = Server::start();
    assert_eq!(server.path("w1.sock").metadata().unwrap().permissions().mode() & 0o777, 0o600);
    for (headers, status) in
        [("Host: localhost:1", 200), ("Host: localhost.example", 403), ("Host: localhost\r\nOrigin: null", 403)]
    {
        let stream = std::net::TcpStream::connect(("127.0.0.1", server.port)).unwrap();
        assert_eq!(exchange(stream, &format!("GET /_ping HTTP/1.0\r\n{headers}\r\n\r\n")).0, status, "{headers}");
    }
}

#[test]
fn ctl_reports_the_status_and_touches_no_real_file() {
    let server = Server::start();
    for (commands, status) in [("exit 3", 3), ("if", 2), ("wait 1h", 124), ("save x.rec", 2), ("put lab.rec as x", 1)] {
        assert_eq!(server.ctl(commands).status, Some(status), "{commands}");
    }
    assert_eq!(server.ctl("echo a > x.rec; cat x.rec").stdout, "a\n");
    assert!(!server.path("x.rec").exists());
}
