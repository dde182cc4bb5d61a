//! Causes that instructors add: invalid files are located, and unsound causes fail the verification.

use super::{CHOSEN, Catalogue, Request, Sources, catalogue, only, verify};
use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root, sample};

fn edited(from: &str, to: &str) -> Sources {
    let edit = |(path, text): (String, String)| {
        assert!(text.contains(from), "{from}");
        (path, text.replacen(from, to, 1))
    };
    only("label-removed").into_iter().map(edit).collect()
}

#[test]
#[ignore = "slow"]
fn mistakes_are_reported_with_their_position() {
    for (from, to, expected) in [
        ("%db_node%", "%db_nod%", "%db_node%"),
        ("since = 1\n", "", "since"),
        ("solution =", "soluton =", "`solution`"),
        ("since = 1", "since = 2\nuntil = 2", "until"),
        ("topic = \"chosen\"", "topic = \"My Topic\"", "topic"),
        ("[en]", "[[require]]\nholds = 'service.size() > 1'\nen = 'x'\n[en]", "service"),
        ("uses =", "applications = ['queu']\nuses =", "`queue`"),
        ("uses =", "choose = { x = [] }\nuses =", "`x`"),
    ] {
        let errors = Catalogue::read(&edited(from, to)).expect_err(to);
        let text = errors[0].render();
        assert!(text.contains("label-removed.toml:") && text.contains(expected), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn verification_finds_unsound_causes() {
    let edits = [
        ("--label-rm storage", "--label-add other=1", "symptom"),
        ("--label-add storage=ssd %db_node%", "--label-add storage=hdd %db_node%", "solution"),
        ("wrong = [", "wrong = ['docker node update --label-add storage=ssd %db_node%', ", "`wrong`"),
    ];
    for (from, to, expected) in sample(edits, 3) {
        let trial = verify(&catalogue(&edited(from, to)), &Request::new(1, Some(CHOSEN)).expect("valid"), 1);
        let problems = trial.expect("generated").problems;
        assert!(problems.concat().contains(expected), "{to}: {problems:?}");
    }
}

#[test]
#[ignore = "slow"]
fn the_documented_cause_is_sound() {
    let page = std::fs::read_to_string(root().join("docs/authoring.md")).expect("readable");
    let example = page.split("```").find(|block| block.contains("# file: lessons/incidents/causes/"));
    let example = example.and_then(|block| block.strip_prefix("toml\n")).expect("an example");
    let sandbox = Sandbox::empty("incident-example");
    sandbox.write("lessons/incidents/causes/paused-workers.toml", example);
    let seeds = if full_run() { "1..8" } else { "1 --level 1" };
    sandbox.ok(&format!("incident --verify {seeds} --topic maintenance"), "");
    for line in
        ["incident --topic nosuch", "incident --level 4", "incident --record x.toml", "incident --course nosuch"]
    {
        assert_eq!(sandbox.run(line, "").status, Some(2), "{line}");
    }
}

const STACK: &str = r#"
services:
  web:
    image: nginx:1.27
    ports: ["8080:80"]
    configs: [{ source: site, target: /etc/nginx/conf.d/default.conf }]
    deploy: { replicas: 2, update_config: { failure_action: rollback } }
  api:
    image: ghcr.io/acme/api:2.1
    environment: { API_TOKEN: hunter2-secret }
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: hunter2-secret }
    volumes: ["data:/var/lib/postgresql/data", "/srv/backup:/backup"]
    deploy: { placement: { constraints: [node.labels.db == true] } }
volumes: { data: {} }
configs: { site: { file: site.conf } }
"#;

#[test]
#[ignore = "slow"]
fn a_stack_file_becomes_the_application_of_a_course() {
    let sandbox = Sandbox::empty("incident-stack");
    sandbox.write("shop.yml", STACK);
    let site = "# 100%sure%\nserver { resolver 127.0.0.11; set $b api; location / { proxy_pass http://$b; } }";
    sandbox.write("site.conf", site);
    let add = "incident --from-stack shop.yml --course course";
    sandbox.ok(add, "");
    let application = sandbox.read("course/incidents/applications/shop.toml");
    assert!(application.contains("8080") && !application.contains("hunter2"), "{application}");
    let seeds = if full_run() { "1..6" } else { "1 --level 2" };
    sandbox.ok(&format!("incident --verify {seeds} --course course"), "");
    let screen = sandbox.ok("incident --plain --seed 1 --course course", "cat files/stack-config-1\n");
    assert!(screen.contains("`shop_db`") && screen.contains(site), "{screen}");

    // The instructor's edits are never replaced.
    sandbox.edit("course/incidents/applications/shop.toml", "exclusive = true", "exclusive = false");
    sandbox.write(
        "pinned.yml",
        "services: { a: { image: nginx, deploy: { placement: { constraints: [node.hostname==big] } } } }",
    );
    for line in [add, "incident --from-stack nosuch.yml", "incident --from-stack pinned.yml"] {
        assert_eq!(sandbox.run(line, "").status, Some(2), "{line}");
    }
    assert!(sandbox.read("course/incidents/applications/shop.toml").contains("exclusive = false"));
}
