//! `save FILE.toml` writes a scenario that does what the session did, or names the line that prevents it.

use super::assert_has;
use crate::support::sample;
use crate::support::sandbox::Sandbox;
use crate::tui::live::Ui;
use serde_json::json;
use swarmlab::internals::engine::Seed;

const CREATE: &str = "docker service create -d --name web -p 80:80 nginx:${TAG:-latest}";

#[test]
#[ignore = "slow"]
fn a_line_that_cannot_be_a_step_is_named() {
    let sandbox = Sandbox::empty("exports-refused");
    for (first, second) in [
        ("export TAG=1.26", CREATE),
        ("cd /tmp", "echo a > file"),
        ("A=1", "docker config create c - <<EOF\nvalue $A\nEOF"),
        ("true", "kill w1; dcoker ps"),
        ("true", "put absent as file"),
    ] {
        for typo in ["", "dcoker ps\n"] {
            let result = sandbox.run("shell", &format!("{first}\n{second}\n{typo}wait 5s\nsave a.toml\n"));
            assert_has(&result.stderr, &format!("line 2, `{}`", second.lines().next().unwrap()));
            assert!(!sandbox.0.join("a.toml").exists());
        }
    }
}

#[test]
fn a_session_in_which_no_time_has_passed_exports() {
    let sandbox = Sandbox::empty("exports-instant");
    sandbox.ok("shell", "echo $((6 * 7000)) > a\ncat a\nsave a.toml\n");
    assert_has(&sandbox.ok("run a.toml", ""), "42000");
}

#[test]
fn the_page_downloads_no_scenario_that_differs() {
    let mut ui = Ui::open(json!("sandbox"), "en", (160, 50));
    for line in ["export TAG=1.26", CREATE, "dcoker ps"] {
        ui.enter(line);
        ui.watch(1);
    }
    assert_eq!(ui.enter("save a.toml")["downloads"], json!([]));
    assert_has(&ui.screen(), "line 2");
}

#[test]
#[ignore = "slow"]
fn sessions_with_one_manager_traffic_and_typos_export() {
    let mut lines = [
        "wait 10s",
        "wait 1s",
        "dcoker ps",
        "docker service creat x",
        "docker service scale -d web=3",
        "kill w1",
        "load http://m1 rate=10/s &",
        "load http://m1 rate=5/s for=2s",
        "docker run --rm alpine echo hi",
    ];
    for seed in sample(0..40, 5) {
        Seed(seed).stream("lines", &0).shuffle(&mut lines);
        let sandbox = Sandbox::empty(&format!("exports-{seed}"));
        let script = format!("{CREATE}\n{}\necho tasks: $(docker service ps web -q)\nsave a.toml\n", lines.join("\n"));
        let session =
            sandbox.ok(&format!("shell --managers {} --seed {seed} --record a.rec", 1 + seed % 2 * 2), &script);
        let tasks = session.lines().find(|line| line.starts_with("tasks: ")).expect(&session);
        assert_has(&sandbox.run("run a.toml", "").stdout, tasks);
        sandbox.ok("new b --from a.rec", "");
    }
}

#[test]
fn the_line_that_wrote_another_file_is_named_instead_of_its_reader() {
    let script = "N=3\necho \"services: {w: {image: nginx, deploy: {replicas: $N}}}\" > s.yml\n\
        docker stack deploy -d -c s.yml s\nwait 5s\nsave a.toml\n";
    assert_has(&Sandbox::empty("exports-writer").run("shell", script).stderr, "line 2, `echo");
}

#[test]
fn the_log_of_an_export_has_each_output_before_the_next_command() {
    let sandbox = Sandbox::empty("exports-order");
    sandbox.ok("shell", "docker volume create one\necho two\ndocker volume create three\nsave a.toml\n");
    let log = sandbox.ok("run a.toml", "");
    let last_words = log.lines().filter_map(|line| line.split_whitespace().last());
    let names: Vec<&str> = last_words.filter(|word| ["one", "two", "three"].contains(word)).collect();
    assert_eq!(names, ["one", "one", "two", "two", "three", "three"], "{log}");
}
