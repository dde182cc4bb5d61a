//! A lab continues in its file, with its folder and its prompt.
#![cfg(target_os = "linux")]

mod attempts;
mod splitting;
mod surprises;

use crate::support::root;
use crate::support::sandbox::Sandbox;

const START: &str = "shell --managers 1 --workers 1 --share app --record app/week.rec";
const CONTINUE: &str = "play app/week.rec --plain --share app --record app/week.rec";
const LOOK: &str = "play app/week.rec --plain";
const SERVICES: &str = "docker service ls --format '{{.Name}} {{.Replicas}}'\n";
const BAD_PROXY: &str = "docker service create -d --name web \
    --mount type=bind,src=/vagrant/local.conf,dst=/etc/nginx/conf.d/default.conf nginx > /dev/null\nwait 1m\n";

fn project(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("second-day-{name}"));
    for (file, text) in [
        (".gitignore", "dist\nlocal.conf\nredis.conf\n.env*\n"),
        (".env", "TAG=1.25\n"),
        (".env.production", "PASSWORD=DUMMY_unread\n"),
        ("Dockerfile", "FROM nginx\nCOPY dist /usr/share/nginx/html\n"),
        ("dist/index.html", "home page\n"),
        ("local.conf", "server { listen 80; location / { proxy_pass http://missing; } }\n"),
        ("redis.conf", "port 7000\n"),
        ("notes/old.txt", "old\n"),
        ("stack.yml", "services:\n  web:\n    image: nginx:${TAG:-latest}\n"),
    ] {
        sandbox.write(&format!("app/{file}"), text);
    }
    sandbox
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "{part:?} is not in:\n{text}");
}

/// Runs the `swarmlab play` command that a message suggests.
#[track_caller]
fn follow_advice(sandbox: &Sandbox, message: &str) {
    let command = message.lines().find_map(|line| line.trim().strip_prefix("swarmlab play ")).expect(message);
    sandbox.ok(&format!("play {} --plain", command.replace('\'', "")), "");
}

#[test]
#[ignore = "slow"]
fn work_that_missed_its_file_can_be_added_as_advised() {
    let sandbox = project("advice");
    sandbox.ok(START, "docker service create -q --name monday nginx\n");
    let first_day = sandbox.read("app/week.rec");
    assert_eq!(sandbox.run(LOOK, SERVICES).stderr, "");
    let result = sandbox.run(LOOK, "docker service create -q --name tuesday nginx\n");
    assert_eq!(sandbox.read("app/week.rec"), first_day);
    follow_advice(&sandbox, &result.stderr);
    assert_eq!(sandbox.ok(LOOK, SERVICES), "monday 1/1\ntuesday 1/1\n");

    follow_advice(&sandbox, &sandbox.run(START, SERVICES).stderr);
    assert_eq!(sandbox.ok(LOOK, SERVICES), "monday 1/1\ntuesday 1/1\n");
    assert_eq!(sandbox.run(LOOK, "touch a\nsave app/week.rec\n").stderr, "");
}

#[test]
#[ignore = "slow"]
fn changes_on_the_disk_are_named_and_leave_the_past_and_the_labs_edits_alone() {
    let sandbox = project("refresh");
    sandbox.ok(START, "cd /vagrant\necho lab > Dockerfile\necho lab > stack.yml\nwait 10s\n");
    std::fs::rename(sandbox.0.join("app/notes"), sandbox.0.join("app/texts")).unwrap();
    sandbox.write("app/stack.yml", "disk\n");
    sandbox.write("app/.env.production", "PASSWORD=DUMMY_changed_and_unread\n");
    let questions = "cat Dockerfile stack.yml stack.yml~\nssh w1 cat /vagrant/texts/old.txt\ntest -e notes || echo gone\n\
                     seek 5s\ncat stack.yml notes/old.txt\n";
    let second = sandbox.run(CONTINUE, questions);
    let third = sandbox.run(CONTINUE, questions);
    assert_eq!(second.stdout, third.stdout);
    assert!(second.stdout.starts_with("lab\ndisk\nlab\nold\ngone\n"), "{}", second.stdout);
    assert!(second.stdout.ends_with("\nlab\nold\n"), "{}", second.stdout);
    for name in ["stack.yml~", "notes/old.txt", "texts/old.txt", ".env.production, stack.yml"] {
        assert_has(&second.stderr, name);
        assert!(!third.stderr.contains(name), "{}", third.stderr);
    }
    assert!(!sandbox.read("app/week.rec").contains("DUMMY"));
    assert_has(&sandbox.read("app/week.rec"), "\nformat = 4\n");
}

#[test]
#[ignore = "slow"]
fn yesterdays_image_gets_an_unread_page_only_with_the_folder() {
    let sandbox = project("page");
    let build = "docker build -q -t site /vagrant\n";
    let digest = sandbox.ok(START, &format!("{build}docker run -d -p 80:80 site > /dev/null\nwait 5s\n"));
    assert!(!sandbox.ok(LOOK, "curl -s m1\n").contains("home page"));
    assert_eq!(sandbox.ok(CONTINUE, &format!("{build}curl -s m1\n")), digest + "home page\n");
    assert_eq!(sandbox.ok(LOOK, "curl -s m1\n"), "home page\n");
}

#[test]
fn a_read_that_failed_stays_failed_in_the_past() {
    let sandbox = project("failed-read");
    sandbox.ok(START, "cd /vagrant\n");
    sandbox.ok(&format!("{LOOK} --record app/week.rec"), "cat .env || echo failed > result\n");
    assert_eq!(sandbox.ok(CONTINUE, "cat result .env\n"), "failed\nTAG=1.25\n");
}

#[test]
#[ignore = "slow"]
fn a_server_does_not_run_without_its_settings() {
    let sandbox = project("settings");
    sandbox.ok(START, "wait 1s\n");
    let redis = "docker service create -d --name db --mount type=bind,src=/vagrant/redis.conf,dst=/redis.conf \
                 redis redis-server /redis.conf > /dev/null\n";
    let script = format!("{redis}{BAD_PROXY}{SERVICES}docker service logs web 2>&1\n");
    let without_folder = sandbox.ok(&format!("{LOOK} --record other.rec"), &script);
    assert_has(&without_folder, "db 0/1\nweb 0/1\n");
    assert_has(&without_folder, "default.conf: its content is not in the recording");
    assert_has(&sandbox.ok("play other.rec --plain --share app", &format!("wait 1m\n{SERVICES}")), "db 1/1\n");
    let with_folder = sandbox.ok(CONTINUE, &script);
    assert_has(&with_folder, "db 1/1\nweb 0/1\n");
    assert_has(&with_folder, "host not found in upstream");
}

#[test]
fn a_server_that_an_earlier_release_started_without_its_settings_replays_as_it_was() {
    let sandbox = Sandbox::empty("second-day-stored");
    sandbox.copy_in(&root().join("tests/it/cli/second_day/unread-2a8c478.rec"), "app/week.rec");
    assert_eq!(sandbox.ok(LOOK, SERVICES), "web 1/1\n");
}

#[test]
fn put_names_the_files_that_it_leaves() {
    let sandbox = project("merge");
    sandbox.ok(START, "");
    std::fs::remove_file(sandbox.0.join("app/notes/old.txt")).unwrap();
    assert_has(&sandbox.run(LOOK, "put app as /vagrant\n").stderr, "notes/old.txt");
}

#[test]
#[ignore = "slow"]
fn the_prompt_is_kept_in_the_past_and_in_a_fork_of_an_earlier_day() {
    let sandbox = project("prompt");
    sandbox.ok(START, "ssh w1\ncd /etc; export TAG=1\nTAG=temporary ssh m1 sleep 60\non m1; TAG=2\nexit\n");
    let show = "echo \"=$(hostname) $PWD $(printenv TAG)\"\n";
    let output = sandbox.ok(CONTINUE, &format!("{show}seek 30s\n{show}fork\n{show}")) + &sandbox.ok(LOOK, show);
    let prompts: Vec<&str> = output.lines().filter_map(|line| line.strip_prefix('=')).collect();
    assert_eq!(prompts, ["m1 /home/vagrant 2", "w1 /etc 1", "w1 /etc 1", "w1 /etc 1"]);
}

#[test]
fn a_scripts_failure_and_errexit_do_not_end_the_next_day() {
    let sandbox = project("errexit");
    assert_eq!(sandbox.run(START, "set -e; A=1\nfalse\n").status, Some(1));
    sandbox.ok(LOOK, "");
    assert_eq!(sandbox.ok(LOOK, "false\necho $A\n"), "1\n");
}

#[test]
#[ignore = "slow"]
fn only_a_typed_save_copies_a_file_out_and_it_keeps_what_was_there() {
    let sandbox = project("export");
    let original = sandbox.read("app/stack.yml");
    sandbox.ok(START, "echo new > stack.yml\nsave stack.yml as app/\nplanted() { save stack.yml as planted; }\n");
    assert_eq!([sandbox.read("app/stack.yml"), sandbox.read("app/stack.yml~")], ["new\n".to_owned(), original]);
    sandbox.write("app/stack.yml", "newer\n");
    sandbox.ok(LOOK, "planted\n");
    assert_eq!(sandbox.read("app/stack.yml"), "newer\n");
    for arguments in ["missing as out", "/etc as out", "/vagrant/.env as out", "stack.yml as app/week.rec"] {
        assert_eq!(sandbox.run(LOOK, &format!("save {arguments}\n")).status, Some(1), "{arguments}");
    }
    assert!(!sandbox.0.join("planted").exists() && !sandbox.0.join("out").exists());
}

#[test]
fn text_typed_in_the_lab_survives_when_its_file_or_folder_is_replaced() {
    let sandbox = project("replaced");
    sandbox.ok(START, "cd /vagrant/notes; echo MINE=2 >> ../.env; echo mine > new.txt\n");
    sandbox.write("app/.env", "TAG=1.26\nOTHER=3\n");
    std::fs::remove_dir_all(sandbox.0.join("app/notes")).unwrap();
    sandbox.write("app/notes", "a file\n");
    assert_eq!(sandbox.ok(CONTINUE, "cat /vagrant/.env~ /vagrant/notes~/*\n"), "MINE=2\nmine\n");
}

#[test]
fn a_copy_that_has_lost_its_unread_original_is_named() {
    let sandbox = project("lost-copy");
    sandbox.ok(START, "cp /vagrant/.env /tmp/my-copy\n");
    sandbox.write("app/.env", "TAG=1.26\nOTHER=3\n");
    let result = sandbox.run(CONTINUE, "");
    assert_has(&(result.stdout + &result.stderr), "/tmp/my-copy");
}
