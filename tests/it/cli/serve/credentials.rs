//! Registry credentials take effect, but are never recorded.

use super::{Server, service};
use crate::support::program;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE, Engine as _};
use serde_json::{Value, json};
use swarmlab::internals::session::{Recording, Session};

const IMAGE: &str = "registry.example.com/app";

fn login(registry: &str) -> Value {
    json!({ "username": "deploy-user", "password": "hunter2", "serveraddress": registry })
}

fn private_registry() -> Server {
    let server = Server::start();
    server.run(&format!("image {IMAGE} needs_login"));
    server
}

fn assert_replays(text: &str) {
    let recording = Recording::parse(text).unwrap();
    assert_eq!(Some(Session::replay(&recording).unwrap().session.fingerprint()), recording.fingerprint);
}

fn call_as(server: &Server, auth: &Value, line: &str, body: &Value) -> u16 {
    let auth = BASE64_URL_SAFE.encode(auth.to_string());
    server.call_with(line, &format!("Content-Type: application/json\r\nX-Registry-Auth: {auth}"), &body.to_string()).0
}

#[test]
fn a_service_pulls_with_the_credentials_that_were_sent_for_its_registry() {
    let mut server = private_registry();
    // A login is kept by the client, so it does not help a request that lacks the header.
    assert_eq!(server.post("/auth", &login("registry.example.com")), (200, json!({ "Status": "Login Succeeded" })));
    assert_eq!(server.post("/auth", &json!({ "username": "deploy-user" })).0, 401);
    assert_eq!(server.post("/v1.12/auth", &login("")).0, 400);
    let spec = |name| service(name, json!({ "Image": IMAGE }));
    assert_eq!(server.post("/services/create", &spec("forgotten")).0, 201);
    for (name, auth) in [("empty", json!({})), ("elsewhere", login("ghcr.io"))] {
        assert_eq!(call_as(&server, &auth, "POST /services/create", &spec(name)), 201);
    }
    for name in ["forgotten", "empty", "elsewhere"] {
        assert!(server.task_statuses(name).iter().all(|status| status["State"] != "running"), "{name}");
    }
    assert_eq!(call_as(&server, &login(""), "POST /services/create", &spec("sent")), 201);
    assert_eq!(server.task_statuses("sent")[0]["State"], "running");

    server.process.wait().unwrap();
    let text = std::fs::read_to_string(server.path("lab.rec")).unwrap();
    let header = BASE64_URL_SAFE.encode(login("").to_string());
    assert!(["deploy-user", "hunter2", &header[..20]].iter().all(|secret| !text.contains(secret)), "{text}");
    assert_replays(&text);
    // The name of a registry is no credential.
    let shot = program(&["shot", "lab.rec", "-o", "shot.txt"]).current_dir(&server.folder).output().unwrap();
    assert!(shot.status.success() && !String::from_utf8_lossy(&shot.stderr).contains("credentials"), "{shot:?}");
}

#[test]
fn credentials_are_added_by_an_update_and_kept_by_later_ones() {
    let server = private_registry();
    server.run("image registry.example.com/app:2 needs_login");
    let spec = |image| service("a", json!({ "Image": image }));
    let update = || format!("POST /services/a/update?version={}", server.get("/services/a")["Version"]["Index"]);
    server.post("/services/create", &spec(IMAGE));
    server.run("wait 2s");
    assert_eq!(call_as(&server, &login("https://registry.example.com/v2/"), &update(), &spec(IMAGE)), 200);
    assert!(server.task_statuses("a").iter().any(|status| status["State"] == "running"));
    assert_eq!(server.call(&update(), &spec("registry.example.com/app:2").to_string()).0, 200);
    server.run("wait 1m");
    assert_eq!(server.get("/services/a")["UpdateStatus"]["State"], "completed");
}

#[test]
fn lookups_and_pulls_use_the_credentials_of_the_request() {
    let server = private_registry();
    for line in [format!("GET /distribution/{IMAGE}/json"), format!("POST /images/create?fromImage={IMAGE}")] {
        assert_eq!(server.call(&line, "").0, 404, "{line}");
        assert_eq!(call_as(&server, &login("registry.example.com"), &line, &Value::Null), 200, "{line}");
    }
}

#[test]
fn a_committed_image_is_pushed_only_with_credentials() {
    let server = private_registry();
    server.run("docker create --name base nginx");
    assert_eq!(server.call("POST /containers/base/rename?name=source", "").0, 204);
    let (status, committed) = server.post(&format!("/commit?container=source&repo={IMAGE}"), &json!({}));
    assert_eq!(status, 201);
    let push = format!("POST /images/{IMAGE}/push?tag=latest");
    assert!(server.call(&push, "").1.contains("errorDetail"));
    let auth = format!("X-Registry-Auth: {}", BASE64_URL_SAFE.encode(login("").to_string()));
    let progress = server.call_with(&push, &auth, "").1;
    assert!(progress.contains(committed["Id"].as_str().unwrap()) && !progress.contains("errorDetail"), "{progress}");
}

#[test]
fn a_recording_lacks_an_unread_secret_and_replays_without_it() {
    let mut server = Server::start();
    let data = BASE64_URL_SAFE.encode("example-secret");
    let create =
        |name: &str, data: &str| server.post("/v1.44/secrets/create", &json!({ "Name": name, "data": data })).0;
    assert_eq!([create("pw", &data), create("empty", ""), create("invalid", "example-secret!")], [201, 400, 400]);
    assert_eq!(create("large", &BASE64_URL_SAFE.encode("a".repeat(600_000))), 400);
    assert_eq!(server.call("POST /secrets/create", &format!(r#"{{"Name":"cut","Data":"{data}""#)).0, 400);
    let update = |data: &str| {
        let version = &server.get("/secrets/pw")["Version"]["Index"];
        server.post(&format!("/secrets/pw/update?version={version}"), &json!({ "Name": "pw", "Data": data })).0
    };
    assert_eq!([update(&data), update("b3RoZXI=")], [200, 400]);
    let spec = service("a", json!({ "Image": "nginx", "Env": ["DB_PASSWORD=example-variable"] }));
    assert_eq!(server.post("/services/create", &spec).0, 201);

    server.process.wait().unwrap();
    let recording = std::fs::read_to_string(server.path("lab.rec")).unwrap();
    assert!(!recording.contains(data.trim_end_matches('=')) && !recording.contains("example-secret"));
    assert!(recording.contains("example-variable"));
    assert_replays(&recording);
    let mode = std::os::unix::fs::PermissionsExt::mode(&server.path("lab.rec").metadata().unwrap().permissions());
    assert_eq!(mode & 0o777, 0o600);
}

#[test]
fn a_recording_changes_no_run_and_keeps_only_the_secrets_and_configs_that_were_read() {
    let mut server = Server::start();
    let files = [
        ("secret", "site", "server { listen 80; location / { return 200 \"hello\"; } }\n", true),
        ("secret", "mounted", "example-mounted\n", false),
        ("secret", "printed", "example-printed", true),
        ("secret", "checked", "example-checked", true),
        ("secret", "templated", "example-templated", true),
        ("config", "template", "{{ secret \"templated\" }}", true),
        ("config", "redis", "requirepass example-password\n", false),
        ("config", "inspected", "example-inspected", true),
    ];
    let mut container = json!({ "Image": "nginx:1.27", "Secrets": [], "Configs": [] });
    for (kind, name, data, _) in files {
        let templating = (name == "template").then(|| json!({ "Name": "golang" }));
        let spec = json!({ "Name": name, "Data": BASE64_STANDARD.encode(data), "Templating": templating });
        let id = server.post(&format!("/{kind}s/create"), &spec).1["ID"].clone();
        let target = if name == "site" { "/etc/nginx/conf.d/default.conf" } else { name };
        let key = if kind == "secret" { "Secret" } else { "Config" };
        let file = json!({ "Name": target, "UID": "0", "GID": "0", "Mode": 0o444 });
        let reference = json!({ "File": file, format!("{key}ID"): id, format!("{key}Name"): name });
        container[format!("{key}s")].as_array_mut().unwrap().push(reference);
    }
    let mut spec = service("web", container);
    spec["Mode"] = json!({ "Global": {} });
    spec["EndpointSpec"] = json!({ "Ports": [{ "TargetPort": 80, "PublishedPort": 80 }] });
    assert_eq!(server.post("/services/create", &spec).0, 201);
    assert_eq!(server.run("wait 30s; curl -s m1:80").trim(), "hello");
    assert_eq!(server.get("/configs/redis")["Spec"]["Data"], BASE64_STANDARD.encode(files[6].2));
    // The file is saved once a second, so that it has held placeholders for what is read next.
    while !std::fs::read_to_string(server.path("lab.rec")).unwrap().contains("wait 30s") {
        server.get("/nodes");
    }
    assert_eq!(server.run("docker exec $(docker ps -q) cat /run/secrets/printed"), "example-printed");
    server.run(r#"wait until truth.containers.exists(c, c.files["/run/secrets/checked"].contains("-checked"))"#);
    assert!(server.run("docker config inspect --pretty inspected").contains("example-inspected"));

    server.process.wait().unwrap();
    let text = std::fs::read_to_string(server.path("lab.rec")).unwrap();
    for (_, name, data, is_kept) in files {
        assert_eq!(text.contains(&BASE64_STANDARD.encode(data)), is_kept, "{name}");
    }
    assert_replays(&text);
    assert!(!server.path("lab.rec~").exists());
    let copy = program(&["shot", "lab.rec", "-o", "shot.txt"]).current_dir(&server.folder).output().unwrap();
    let named = String::from_utf8_lossy(&copy.stderr);
    assert!(named.contains("config inspected") && !named.contains("redis") && !named.contains("mounted"), "{named}");
}

#[test]
fn the_recording_of_a_server_is_private_whatever_it_holds() {
    let mut server = Server::start();
    server.run("wait 1s");
    server.process.wait().unwrap();
    let mode = std::os::unix::fs::PermissionsExt::mode(&server.path("lab.rec").metadata().unwrap().permissions());
    assert_eq!(mode & 0o777, 0o600);
}

#[test]
fn a_picture_of_a_server_hides_the_variables_of_its_clients() {
    let mut server = Server::start();
    let spec = service("web", json!({ "Image": "nginx", "Env": ["STRIPE_LIVE=q8Zr4kLm0Xw2Tt9v"] }));
    assert_eq!(server.post("/services/create", &spec).0, 201);
    server.run("docker service inspect --pretty web");
    server.process.wait().unwrap();
    let shot = program(&["shot", "lab.rec", "--size", "120x150"]).current_dir(&server.folder).output().unwrap();
    let screen = String::from_utf8_lossy(&shot.stdout);
    assert!(screen.contains("STRIPE_LIVE=*") && !screen.contains("q8Zr4"), "{screen}");
}
