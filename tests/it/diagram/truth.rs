//! The diagram and the terminal's Cluster view show what is wrong, and state nothing that is false.

use super::{cluster, column, host, list, run, swarm, tasks, until};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use serde_json::{Value, json};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::{DiagramInput, Lab, Sandbox, export};

fn sandbox(kind: Sandbox, line: &str, seconds: i64) -> Lab {
    let mut lab = Lab::new(kind.start(), Config::default(), Vec::new());
    run(&mut lab, line, seconds);
    lab
}

fn screen(lab: &mut Lab, width: u16, height: u16) -> String {
    lab.resize(width, height);
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
    lab.show(&mut buffer);
    export::text(&buffer)
}

/// Checks a normal and a large terminal, and returns the large one's text.
#[track_caller]
fn shows(lab: &mut Lab, expected: &[&str]) -> String {
    let screens = [screen(lab, 80, 24), screen(lab, 120, 40)];
    for (text, part) in screens.iter().flat_map(|text| expected.iter().map(move |part| (text, part))) {
        assert!(text.contains(part), "{part:?} is missing:\n{text}");
    }
    screens[1].clone()
}

fn timeline(lab: &mut Lab) -> Value {
    json!(lab.diagram())["timeline"].take()
}

fn leader_lanes(lab: &mut Lab) -> Value {
    list(&timeline(lab)["leaders"]).iter().map(|span| json!([span["lane"], span["label"]])).collect()
}

fn two_swarms() -> Lab {
    let first = "docker swarm init; docker service create -d --name web -p 80:80 --replicas 2 nginx";
    let mut lab = sandbox(Sandbox::Machines, first, 5);
    run(&mut lab, "on h2; docker swarm init; docker service create -d --name api -p 81:80 nginx; clear", 20);
    lab
}

#[test]
fn a_short_terminal_shows_the_same_verdicts_as_the_page() {
    let mut lab = sandbox(Sandbox::Swarm, "docker service create -d --name web --mode global -p 80:80 nginx", 1);
    for (line, tones) in [
        ("true", ["good", "good"]),
        ("docker service update -d --update-parallelism 0 --image redis:7 web", ["bad", "good"]),
        ("docker service rollback -q web; kill m2; kill m3", ["good", "bad"]),
    ] {
        run(&mut lab, line, 120);
        let text = screen(&mut lab, 80, 24);
        let banner = &json!(lab.diagram())["cluster"]["swarms"][0];
        for (verdict, tone) in [&banner["services"], &banner["controlPlane"]].into_iter().zip(tones) {
            assert_eq!(verdict["tone"], tone, "{text}");
            assert!(text.lines().nth(1).unwrap().contains(verdict["text"].as_str().unwrap()), "{text}");
        }
    }
}

#[test]
fn a_drill_finding_stays_until_the_run_is_changed() {
    let scenario = r#"format = 1
name = "run"
about = "The description"
duration = "60s"
[cluster]
managers = 1
[[step]]
at = "0s"
on = "m1"
run = "docker node ls"
"#;
    let files = json!({ "run.toml": scenario });
    let source = json!({ "scenario": { "name": "run.toml", "files": files } });
    let mut browser = swarmlab::Browser::new(Vec::new(), || 0.0, |_, _, _| {});
    let mut call = |request: Value| -> Value {
        let reply: Value = serde_json::from_str(&browser.handle(request.to_string().as_bytes())).unwrap();
        assert!(reply["Err"].is_null(), "{reply}");
        reply["Ok"].clone()
    };
    call(json!({ "open": { "target": { "source": source, "at": "50s", "finding": "db lost data" } } }));
    assert!(call(json!({ "input": { "resize": [80, 24] } }))["screen"].to_string().contains("db lost data"));
    assert_eq!(call(json!({ "input": { "graphical": true } }))["panes"]["picture"]["finding"], "db lost data");
    call(json!({ "input": { "picture": "present" } }));
    let picture = &call(json!({ "input": { "run": "kill m1" } }))["panes"]["picture"];
    assert!(picture.is_object() && picture["finding"].is_null());
}

#[test]
fn a_one_way_cut_costs_a_manager_in_both_banners() {
    let mut lab = sandbox(Sandbox::Swarm, "cut m1 -> m3", 40);
    let picture = json!(lab.diagram());
    let banner = &picture["cluster"]["swarms"][0];
    assert_eq!((&banner["quorum"]["reachable"], &banner["quorum"]["needed"]), (&json!(2), &json!(2)));
    assert_ne!(banner["level"], "healthy");
    assert!(picture["election"].as_str().unwrap().contains("m3"));
    shows(&mut lab, &[&banner["sentence"].as_str().unwrap()[..30], "2 needed", "m1→m3"]);
}

#[test]
fn two_swarms_have_their_own_outlines_tasks_ports_and_leader_lanes() {
    let mut lab = two_swarms();
    let cluster = cluster(&mut lab);
    assert_eq!(column(&cluster["groups"], "swarm"), [json!(0), json!(1), Value::Null]);
    assert_eq!(column(&cluster["hosts"], "group"), [0, 1, 2, 2, 2]);
    assert_eq!(column(&host(&cluster, "h1")["tasks"], "name"), ["web.1", "web.2"]);
    assert!(tasks(&cluster).all(|task| task["status"] == "running"));
    let services = list(&cluster["services"]).iter().map(|it| json!([it["swarm"], it["replicas"], it["ports"]]));
    assert_eq!(Value::from_iter(services), json!([[0, [2, 2], [80]], [1, [1, 1], [81]]]));
    assert_eq!(leader_lanes(&mut lab), json!([[0, "h1"], [1, "h2"]]));
    let text = shows(&mut lab, &["─ Swarm of h1", "─ Swarm of h2", "Not in a swarm", "web.1", "web.2", "api.1", "2/2"]);
    assert_eq!(text.lines().filter(|line| line.starts_with(" leader ")).count(), 2, "{text}");
    let narrow = screen(&mut lab, 50, 24);
    assert!(["[★ h1", "[★ h2"].iter().all(|part| narrow.contains(part)), "{narrow}");
}

#[test]
fn a_swarm_that_was_dissolved_keeps_its_lane_and_does_not_lack_a_leader() {
    let mut lab = two_swarms();
    run(&mut lab, "docker swarm leave --force", 20);
    run(&mut lab, "on h1; token=$(docker swarm join-token -q manager); on h2; docker swarm join --token $token h1", 20);
    assert_eq!(column(&cluster(&mut lab)["hosts"], "group"), [0, 0, 1, 1, 1]);
    assert_eq!(leader_lanes(&mut lab), json!([[0, "h1"], [1, "h2"]]));
}

#[test]
fn a_forced_new_cluster_continues_the_lane_of_the_lost_one() {
    let mut lab = swarm(3, 1);
    run(&mut lab, "kill m1; kill m3", 40);
    run(&mut lab, "on m2; docker swarm init --force-new-cluster", 60);
    assert_eq!(leader_lanes(&mut lab), json!([[0, "m1"], [0, null], [0, "m2"]]));
}

#[test]
fn a_restart_loop_shows_its_failures_at_every_moment() {
    let mut lab =
        sandbox(Sandbox::Swarm, "docker service create -d --name web --replicas 3 swarmlab/exits-at-once", 120);
    for _ in 0..12 {
        lab.pass(Duration::from_millis(700));
        let cluster = cluster(&mut lab);
        let failed: Vec<_> = tasks(&cluster).filter(|task| task["status"] == "failed").collect();
        assert!(failed.len() == 3 && failed.iter().all(|task| task["reasons"][1] == "exit 1"), "{cluster}");
        assert!(failed[0]["reasons"][0].as_str().unwrap().contains('+'), "older failures have been deleted");
        assert_ne!(cluster["swarms"][0]["level"], "healthy");
    }
    shows(&mut lab, &["web.1 failed", "exit 1"]);
}

#[test]
fn one_failure_disappears_once_its_replacement_has_run_for_a_while() {
    let mut lab = swarm(1, 1);
    let failures = |lab: &mut Lab| -> Value {
        tasks(&cluster(lab)).filter(|task| task["status"] == "failed").map(|task| task["reasons"].clone()).collect()
    };
    run(&mut lab, "crash web.1 exit 3", 15);
    assert_eq!(failures(&mut lab), json!([["exit 3"]]));
    lab.pass(Duration::from_secs(20));
    assert_eq!(failures(&mut lab), json!([]));
    run(&mut lab, "image gone missing; docker service create -d --name once --restart-condition none gone", 120);
    assert_eq!(failures(&mut lab), json!([["image not found"]]));
}

#[test]
fn a_rejected_pull_is_named_however_the_registry_fails() {
    for error in ["refused", "429", "503"] {
        let script = format!("registry down error={error}; docker service create -d --restart-condition none redis");
        let mut lab = sandbox(Sandbox::Swarm, &script, 30);
        let cluster = cluster(&mut lab);
        let reasons: Value = tasks(&cluster).map(|task| task["reasons"].clone()).collect();
        assert_eq!(reasons, json!([["pull failed"]]), "{error}");
    }
}

#[test]
fn pending_tasks_show_the_schedulers_reason() {
    let mut lab = sandbox(Sandbox::Swarm, "docker service create -d --name db --constraint node.labels.a==b nginx", 10);
    let reason = "scheduling constraints not satisfied";
    let problem = &cluster(&mut lab)["services"][0]["problems"][0];
    assert!(problem["kind"] == "pending" && problem["text"].as_str().unwrap().contains(reason), "{problem}");
    shows(&mut lab, &[reason]);
    run(&mut lab, "docker service create -d --name all --mode global --reserve-memory 900G nginx", 10);
    let cluster = cluster(&mut lab);
    let task = &host(&cluster, "w1")["tasks"][0];
    assert!(task["status"] == "pending" && task["reasons"][0].as_str().unwrap().contains("insufficient"), "{task}");
}

#[test]
fn cpu_is_measured_against_the_limit_that_binds() {
    for (keys, flags, of_limit) in [("", "--limit-cpu 1", true), ("concurrency=1", "", true), ("", "", false)] {
        let create = format!("image shop cpu=200ms {keys}; docker service create -d --name web {flags} -p 80:80 shop");
        let mut lab = sandbox(Sandbox::Swarm, &create, 15);
        run(&mut lab, "load http://m1/ rate=30/s for=20s", 6);
        let cluster = cluster(&mut lab);
        let card = list(&cluster["hosts"]).iter().find(|host| host["taskCount"] == 1).unwrap();
        assert!(matches!(card["meter"]["percent"].as_u64(), Some(99..=100)) && card["meter"]["saturated"] == true);
        assert_eq!(card["cpu"], if of_limit { 25 } else { 100 });
        shows(&mut lab, &[if of_limit { "% of limit" } else { "% of host" }]);
        assert_eq!(timeline(&mut lab)["markers"], json!([]), "defining an image is not a fault");
    }
}

#[test]
fn an_update_is_named_by_what_it_changes() {
    for (flags, changes, tag) in [
        ("--env-add A=secret", json!(["Env (A)"]), Value::Null),
        ("--force", json!(["ForceUpdate"]), Value::Null),
        ("--image nginx:1.26 --limit-memory 1G", json!(["Image", "Resources"]), json!("1.26")),
        ("--image httpd:1.25", json!(["Image"]), json!("httpd:1.25")),
    ] {
        let mut lab = swarm(1, 2);
        run(&mut lab, &format!("docker service update -d --update-delay 1m {flags} web"), 20);
        let cluster = cluster(&mut lab);
        let update = &cluster["services"][0]["update"];
        assert_eq!((&update["changes"], &update["tag"]), (&changes, &tag), "{flags}");
        assert_eq!(tasks(&cluster).filter(|task| task["version"] == json!({ "current": true, "tag": tag })).count(), 1);
        assert!(screen(&mut lab, 160, 40).contains(&format!("updating: {}", changes[0].as_str().unwrap())));
    }
}

#[test]
fn a_rollback_marks_only_the_tasks_that_the_update_reached() {
    let mut lab = swarm(1, 2);
    run(&mut lab, "docker service update -d --rollback-delay 1m web", 5);
    run(&mut lab, "docker service update -d --update-parallelism 2 --update-delay 5m --image nginx:1.26 web", 20);
    run(&mut lab, "docker service rollback -d web", 0);
    let midway = until(&mut lab, |cluster| cluster["services"][0]["update"]["done"] == 5);
    let count = |version: Value| tasks(&midway).filter(|task| task["version"] == version).count();
    let (restored, outdated) = (json!({ "tag": "1.25", "current": true }), json!({ "tag": "1.26", "current": false }));
    assert_eq!([restored, outdated, Value::Null].map(count), [1, 1, 4]);
}

/// The state of each volume, in the order of the hosts.
fn volumes(lab: &mut Lab) -> Vec<Value> {
    list(&cluster(lab)["hosts"]).iter().flat_map(|host| column(&host["volumes"], "state")).collect()
}

#[test]
fn a_volume_stays_on_its_host_when_the_task_moves() {
    let create =
        "docker service create -d --name db --constraint node.role==worker --mount source=data,target=/d nginx";
    let mut lab = sandbox(Sandbox::Swarm, create, 15);
    assert_eq!(volumes(&mut lab), ["inUse"]);
    run(&mut lab, "kill w1", 60);
    assert_eq!(volumes(&mut lab), ["leftBehind", "replacement"]);
    assert_eq!(cluster(&mut lab)["services"][0]["problems"][0]["kind"], "volume");
    shows(&mut lab, &["data: left behind", "data: started empty"]);
    run(&mut lab, "docker service rm db", 20);
    assert_eq!(volumes(&mut lab), ["unused", "unused"]);
    lab.diagram_input(DiagramInput::Seek(10_000));
    assert_eq!(volumes(&mut lab), ["inUse"]);
}

#[test]
fn the_volumes_of_a_global_service_are_not_left_behind() {
    let mut lab = swarm(1, 1);
    run(&mut lab, "docker service create -d --name log --mode global --mount source=logs,target=/l nginx", 15);
    run(&mut lab, "docker node update --availability drain w1", 30);
    assert_eq!(volumes(&mut lab), ["inUse", "unused"]);
}

#[test]
fn counters_state_their_period_and_the_lane_shows_the_share_of_failures() {
    let mut lab = swarm(1, 5);
    run(&mut lab, "block w5 4789; load http://m1/ rate=12/s for=20s timeout=500ms", 25);
    let traffic = &cluster(&mut lab)["traffic"];
    assert_eq!(traffic["since"].as_i64().map(|millis| millis / 1_000), Some(15));
    let lane = timeline(&mut lab)["requests"].take();
    let sum = |key| column(&lane, key).iter().filter_map(Value::as_u64).sum::<u64>();
    assert_eq!((sum("served"), sum("failed")), (200, 40));
    assert!(list(&lane).iter().all(|span| span["served"].as_u64() > span["failed"].as_u64()), "{lane}");
    // Closes the summary of the load, which covers the counters.
    lab.act(swarmlab::internals::tui::keymap::Action::Back);
    shows(&mut lab, &["since 15s: 200 succeeded, 40 failed"]);
    lab.act(swarmlab::internals::tui::keymap::Action::View(3));
    let text = screen(&mut lab, 80, 24);
    let lane = text.lines().find(|line| line.starts_with(" requests")).unwrap();
    assert!(lane.contains('▂') && !lane.contains('✗'), "{text}");
}

#[test]
fn outlines_fit_every_size_in_both_languages() {
    let mut lab = two_swarms();
    run(&mut lab, "docker service create -d --name loop --mount source=data,target=/d swarmlab/exits-at-once", 20);
    for locale in Locale::all() {
        lab.set_locale(locale);
        for (width, height) in [(40, 12), (54, 14), (79, 17), (80, 24), (110, 30), (200, 60)] {
            let text = screen(&mut lab, width, height);
            assert!(["h1", "h2"].iter().all(|name| text.contains(name)), "{text}");
        }
    }
}
