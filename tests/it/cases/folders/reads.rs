//! A recording holds the ignored files that the lab has read, and no others.

use super::{LAB, WEB, assert_dummies, assert_has, dummies, key, project, share};
use crate::support::sandbox::Sandbox;
use crate::support::{compiled, sample};
use crate::tui::live::Ui;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use swarmlab::internals::engine::Seed;
use swarmlab::internals::session::{JournalItem, Recording, Timeline};

const STACK: &str = "services:
  web:
    image: nginx:1.27
    ports: ['80:80']
    volumes: [./site:/usr/share/nginx/html, ./certs:/etc/nginx/certs, '.:/src']
  cache:
    image: redis:7
    volumes: [./data/redis:/data]
";
const PRODUCTION: &str = "services:
  web: { image: nginx, env_file: .env.production, secrets: [pw] }
secrets:
  pw: { file: '${DIR}/pw.txt' }
";
const DOCKERFILE: &str = "FROM alpine\nARG JAR_FILE=build/libs/*.jar\nCOPY ${JAR_FILE} app.jar\nCOPY . /app\n\
    RUN cp -r /app /copy\nRUN dos2unix /app/bin/*.sh && chmod +x /app/bin/*.sh\nCMD [\"/app/bin/run.sh\"]\n";
const FILES: [(&str, &str); 19] = [
    ("stack.yml", STACK),
    ("stack.prod.yml", PRODUCTION),
    ("Dockerfile", DOCKERFILE),
    (".dockerignore", "backups\n"),
    (".env", "DIR=./private # DUMMY_dotenv\n"),
    (".env.production", "TOKEN=DUMMY_production\n"),
    ("private/pw.txt", "DUMMY_password\n"),
    ("stage.env", "TAG=DUMMY_stage\n"),
    ("up.sh", "[ -f \"$1.env\" ] && . \"./$1.env\"\necho ${TAG:-latest}\n"),
    ("bin/run.sh", "#!/bin/sh\r\necho DUMMY_run\r\n"),
    ("bin/restore.sh", "#!/bin/sh\npsql < backups/prod.sql # DUMMY_restore\n"),
    ("backups/prod.sql", "DUMMY_dump\n"),
    ("build/libs/app.jar", "PK\0\0"),
    ("certs/site.crt", "DUMMY_certificate\n"),
    ("data/redis/appendonly.aof", "DUMMY_data\n"),
    ("site/index.html", "DUMMY_index\n"),
    ("site/docs/a.html", "DUMMY_page\n"),
    ("proxy/site.conf", "server { listen 81; return 200 DUMMY_proxy; }\n"),
    ("proxy/users", "DUMMY_users\n"),
];
const DEPLOY: &str = "docker stack deploy -d -c stack.yml s; sleep 30; docker service ls";
/// Lines that succeed in any order after [`DEPLOY`], each with the dummies that it reads.
const ACTIONS: [(&str, &str); 12] = [
    ("ls -l . site private; test -r .env.production -a -s .env", ""),
    ("why", ""),
    ("cp -r . /tmp/a && scp -r /tmp/a m1:/tmp/b && mv /tmp/b /tmp/c && echo x >> /tmp/c/.env", ""),
    ("cp backups/prod.sql /tmp/d; echo more >> /tmp/d; cat < /tmp/d", "dump"),
    ("bash up.sh stage", "stage"),
    ("curl -fsS m1/docs/a.html", "page"),
    ("(set -a; . ./.env; docker stack deploy -d -c stack.prod.yml p)", "dotenv production password"),
    ("docker build -q -t a . > /dev/null && docker run --rm a ls /app /copy/site", ""),
    ("docker build -q -t b . > /dev/null && docker run --rm b", "run"),
    (
        "docker run -d --name late -v $PWD:/p alpine sh -c 'sleep 20; cat /p/site/index.html'; sleep 40; docker logs late",
        "index",
    ),
    ("docker run -d -p 81:81 -v $PWD/proxy:/etc/nginx/conf.d nginx; sleep 9; curl -fsS m1:81", "proxy"),
    ("docker config create c certs/site.crt && docker config inspect --pretty c", "certificate"),
];

fn marks(text: &str) -> BTreeSet<String> {
    compiled("DUMMY_([a-z_]+)").captures_iter(text).map(|found| found[1].to_owned()).collect()
}

fn replayed_stdout(text: &str) -> String {
    let (timeline, _) = Timeline::replay(&Recording::parse(text).unwrap()).unwrap();
    let printed = timeline.journal().filter_map(|(_, item)| match item {
        JournalItem::Printed(chunk) if !chunk.stderr => Some(chunk.text.as_str()),
        _ => None,
    });
    printed.collect()
}

/// Runs some actions with and without rules, each of which is the path of a file or a folder.
fn check_project(name: &str, rules: &[&str], actions: &[(&str, &str)]) {
    let lines: Vec<&str> = actions.iter().map(|(line, _)| *line).collect();
    let script = format!("set -e\n{DEPLOY}\n{}\nsave saved.rec\necho finished", lines.join("\n"));
    let plain = share(&project(&format!("{name}-plain"), &FILES), &script);
    assert!(plain.stdout.ends_with("finished\n"), "{}{}", plain.stdout, plain.stderr);

    let sandbox = project(name, &FILES);
    sandbox.write("app/.gitignore", &format!("/{}\n", rules.join("\n/")));
    let result = share(&sandbox, &script);
    assert_eq!(result.stdout, plain.stdout, "{rules:?}\n{}", result.stderr);

    let mut expected: BTreeSet<String> =
        actions.iter().flat_map(|it| it.1.split_whitespace()).map(Into::into).collect();
    for (path, text) in FILES {
        let looks_confidential = path.contains(".env") || path == "private/pw.txt";
        if !looks_confidential && !rules.iter().any(|rule| format!("{path}/").starts_with(&format!("{rule}/"))) {
            expected.extend(marks(text));
        }
    }
    std::fs::remove_dir_all(sandbox.0.join("app")).unwrap();
    assert_eq!(dummies(&sandbox.0), expected, "{rules:?}\n{script}");
    assert!(!sandbox.0.join("lab.rec~").exists(), "a read continues the recording");
    assert_eq!(replayed_stdout(&sandbox.read("lab.rec")), result.stdout);
    sandbox.ok("play lab.rec --plain", "save again.rec\n");
    assert_eq!(dummies(&sandbox.0.join("again.rec")), expected);
}

#[test]
#[ignore = "slow"]
fn a_wholly_ignored_project_records_what_it_reads() {
    check_project("wholly", &FILES.map(|(path, _)| path), &ACTIONS);
}

#[test]
#[ignore = "slow"]
fn random_ignore_rules_change_only_what_is_recorded() {
    for seed in sample(0..60, 6) {
        let mut random = Seed(seed).stream("ignore rules", &0);
        let folders = FILES.iter().flat_map(|(path, _)| path.match_indices('/').map(|(slash, _)| &path[..slash]));
        let mut rules: Vec<&str> = folders.chain(FILES.map(|(path, _)| path)).collect();
        rules.retain(|_| random.chance(1, 2));
        let mut actions = ACTIONS;
        random.shuffle(&mut actions);
        check_project(&format!("random-{seed}"), &rules, &actions[..5]);
    }
}

#[test]
fn each_branch_records_its_own_reads() {
    let files = [(".gitignore", "?"), ("a", "DUMMY_a"), ("b", "DUMMY_b"), ("c", &key("DUMMY_c"))];
    let sandbox = project("branches", &files);
    let script = "wait 10s\ndocker secret create a a\nundo\nsave undone.rec\nseek 5s\ncat /vagrant/b\nsave past.rec\n\
        fork\ncat /vagrant/c\nsave forked.rec\nseek branch-1\nsave first.rec";
    let result = share(&sandbox, script);
    assert_eq!(marks(&result.stdout), marks("DUMMY_b DUMMY_c"));
    assert_eq!(result.stderr.matches("recordings contain them").count(), 2, "{}", result.stderr);
    for (file, expected) in [("undone.rec", ""), ("past.rec", ""), ("forked.rec", "c"), ("first.rec", "a")] {
        assert_dummies(&sandbox, file, expected);
    }
}

#[test]
fn a_recording_does_not_depend_on_unread_content() {
    let recordings = ["one", "two"].map(|password| {
        let files = [(".gitignore", "pw"), ("pw", password), ("Dockerfile", "FROM nginx\nCOPY . /app\n")];
        let sandbox = project(&format!("digest-{password}"), &files);
        share(&sandbox, "docker build -q -t a . && docker run -d a").stdout + &sandbox.read("lab.rec")
    });
    assert_has(&recordings[0], "sha256:");
    assert_eq!(recordings[0], recordings[1]);
}

#[test]
fn a_reopened_lab_serves_an_unread_page_without_its_content() {
    let sandbox = project("reopened", &[&FILES[..], &[(".gitignore", "site")]].concat());
    share(&sandbox, DEPLOY);
    let script = "curl -fs m1 && echo served\nput app/site as /vagrant/site\ncurl -s m1/docs/a.html\n";
    let result = sandbox.run("play lab.rec --plain", script);
    assert_has(&result.stdout, "not in the recording\nserved\n");
    assert_has(&result.stderr, "as /vagrant/site/index.html`");
    assert_eq!(marks(&result.stdout), marks("DUMMY_page"));
}

#[test]
fn a_binary_secret_has_its_real_content_and_only_withholding_needs_format_3() {
    let stack = format!("{WEB}    secrets: [s]\nsecrets:\n  s: {{ file: store.bin }}\n");
    let sandbox = project("binary", &[("stack.yml", &stack)]);
    share(&sandbox, "");
    assert_has(&sandbox.read("lab.rec"), "\nformat = 2\n");
    sandbox.write("app/store.bin", "\0DUMMY_store");
    sandbox.write("app/photo.png", "\0DUMMY_photo");
    let result = share(&sandbox, &format!("{DEPLOY}\ndocker exec $(docker ps -q) cat /run/secrets/s"));
    assert_has(&result.stdout, "DUMMY_store");
    assert_dummies(&sandbox, "lab.rec", "store");
    assert_has(&sandbox.read("lab.rec"), "\nformat = 3\n");
    assert!(Recording::parse(&sandbox.read("lab.rec").replace("DUMMY_store", "")).is_err());
}

#[test]
fn a_program_that_cargo_built_can_be_copied() {
    let files = [("target/CACHEDIR.TAG", ""), ("target/release/app", "\x7fELF\0"), ("target/release/deps/a.d", "a")];
    let sandbox = project("cargo", &files);
    let listed = sandbox.ok(&format!("shell {LAB} --share app"), "cd /vagrant/target/release; ls app; ls deps\n");
    assert_eq!(listed, "app\n");
}

/// Drops the folder `app` as the page does, and returns the reply to the upload.
fn drop_project(ui: &mut Ui, sandbox: &Sandbox) -> Value {
    let mut known = json!({ "folders": { "": [["app/", 0]] }, "files": {} });
    loop {
        let reply = ui.request(json!({ "examine": known }));
        let Some(wanted) = reply["wanted"].as_array() else {
            let mut files = reply["selected"]["files"].as_object().unwrap().clone();
            files.extend(reply["selected"]["extras"].as_object().unwrap().clone());
            return ui.input(json!({ "upload": files }));
        };
        for path in wanted.iter().map(|item| item[0].as_str().unwrap()) {
            match sandbox.0.join(path).read_dir() {
                Ok(entries) => known["folders"][path] = entries.map(|entry| listed(&entry.unwrap())).collect(),
                Err(_) => known["files"][path] = BASE64_STANDARD.encode(sandbox.read(path)).into(),
            }
        }
    }
}

fn listed(entry: &std::fs::DirEntry) -> Value {
    let slash = if entry.path().is_dir() { "/" } else { "" };
    json!([format!("{}{slash}", entry.file_name().display()), entry.metadata().unwrap().len()])
}

#[test]
#[ignore = "slow"]
fn the_page_stores_and_downloads_only_what_was_read() {
    let sandbox = project("page", &[&FILES[..], &[(".gitignore", "*")]].concat());
    let mut ui = Ui::open(json!("sandbox"), "en", (160, 50));
    let mut replies = drop_project(&mut ui, &sandbox).to_string();
    let mut expected = BTreeSet::new();
    for (line, read) in [("put app as copy; cd app", ""), (DEPLOY, "")].into_iter().chain(ACTIONS) {
        replies += &ui.enter(line).to_string();
        replies += &ui.watch(60).to_string();
        expected.extend(read.split_whitespace().map(str::to_owned));
        assert_eq!(marks(&ui.recording().to_text()), expected, "{line}\n{}", ui.screen());
    }
    assert!(compiled("s_cache +replicated +1/1").is_match(&replayed_stdout(&ui.recording().to_text())));
    assert_eq!(marks(&ui.enter("save ~/lab.rec")["downloads"].to_string()), expected);
    assert!(marks(&replies).is_disjoint(&marks("DUMMY_data DUMMY_restore DUMMY_users")));
}

#[test]
fn on_the_page_a_recorded_script_cannot_read_dropped_files_and_the_past_takes_no_note() {
    let sandbox = project("page-foreign", &[(".gitignore", "mine"), ("mine", "DUMMY_mine")]);
    sandbox.ok(&format!("shell {LAB} --record theirs.rec"), "echo 'put app/mine as copy' > up.sh; sleep 9\n");
    let mut ui = Ui::open(json!({ "recording": sandbox.read("theirs.rec") }), "en", (160, 50));
    ui.picture();
    ui.enter("seek 5s");
    ui.enter("note remember; echo status $?");
    assert_has(&ui.screen(), "status 1");
    ui.enter("seek now");
    drop_project(&mut ui, &sandbox);
    ui.enter("bash up.sh");
    assert_eq!(marks(&ui.recording().to_text()), marks(""));
    ui.enter("put app/mine as copy");
    assert_eq!(marks(&ui.recording().to_text()), marks("DUMMY_mine"));
}

#[test]
fn a_server_reads_the_configuration_that_its_command_names_but_not_its_key() {
    let files = [(".gitignore", "*"), ("cache.local", "port 6390\n# DUMMY_settings\n"), ("tls", "DUMMY_key")];
    let sandbox = project("named-settings", &files);
    let script = "docker run -d --name db -v $PWD:/p redis redis-server /p/cache.local --tls-key-file /p/tls\n\
        sleep 5; docker exec db redis-cli -p 6390 ping";
    assert_has(&share(&sandbox, script).stdout, "PONG");
    assert_dummies(&sandbox, "lab.rec", "settings");
}
