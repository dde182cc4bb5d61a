//! The data behind the web page's diagram, timeline and menus.

mod menus;
mod presenting;
mod subjects;
mod truth;

use serde_json::{Value, json};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Input, Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::{DiagramInput, DiagramSubject, Lab};

/// A swarm whose service `web` has six replicas and publishes port 80. The time is 15 s.
fn swarm(managers: usize, workers: usize) -> Lab {
    let mut config = WorldConfig::swarm(6, managers, workers);
    config.catalogue = built_in_images();
    let mut lab = Lab::new(Timeline::new(Session::new(&config)), Config::default(), Vec::new());
    run(&mut lab, "docker service create -d --name web --replicas 6 -p 80:80 nginx:1.25", 15);
    lab
}

fn run(lab: &mut Lab, line: &str, seconds: i64) {
    lab.enter(line);
    lab.pass(Duration::from_secs(seconds));
}

fn cluster(lab: &mut Lab) -> Value {
    json!(lab.diagram())["cluster"].take()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

fn column(value: &Value, key: &str) -> Vec<Value> {
    list(value).iter().map(|item| item[key].clone()).collect()
}

fn host<'a>(cluster: &'a Value, name: &str) -> &'a Value {
    list(&cluster["hosts"]).iter().find(|host| host["name"] == name).expect("the host is drawn")
}

fn tasks(cluster: &Value) -> impl Iterator<Item = &Value> {
    list(&cluster["hosts"]).iter().flat_map(|host| list(&host["tasks"]))
}

/// Advances in small steps until the cluster meets a condition.
fn until(lab: &mut Lab, condition: impl Fn(&Value) -> bool) -> Value {
    let step = |_| {
        lab.pass(Duration::from_millis(500));
        cluster(lab)
    };
    (0..240).map(step).find(condition).expect("the state is reached within two minutes")
}

#[test]
fn a_dead_host_is_reported_ready_until_its_heartbeats_are_missed() {
    let mut lab = swarm(3, 3);
    assert!(tasks(&cluster(&mut lab)).all(|task| task["status"] == "running"));
    run(&mut lab, "kill w1", 1);
    let before = cluster(&mut lab);
    let dead = host(&before, "w1");
    assert_eq!((&dead["fault"], &dead["notes"][0]["kind"]), (&json!("off"), &json!("differs")));
    assert_eq!(column(&dead["tasks"], "status"), ["reportedOnly"]);
    assert_eq!((&before["services"][0]["replicas"], &before["services"][0]["actual"]), (&json!([6, 6]), &json!(5)));

    let after = until(&mut lab, |cluster| cluster["services"][0]["actual"] == 6);
    let dead = host(&after, "w1");
    assert_eq!((&dead["notes"][0]["kind"], &dead["tasks"]), (&json!("status"), &json!([])));
}

#[test]
fn an_isolated_worker_keeps_a_task_that_the_leader_has_given_up() {
    let mut lab = swarm(3, 3);
    run(&mut lab, "partition w1 | m1 m2 m3 w2 w3", 40);
    let cluster = cluster(&mut lab);
    let isolated = host(&cluster, "w1");
    assert_eq!(column(&isolated["tasks"], "status"), ["actualOnly"]);
    assert_eq!((&isolated["side"], &isolated["notes"][0]["kind"]), (&json!(1), &json!("differs")));
    assert_eq!(column(&cluster["sides"], "majority"), [true, false]);
    assert_eq!(cluster["services"][0]["actual"], 7);
}

#[test]
fn an_election_shows_timers_then_votes_then_heartbeats() {
    let mut lab = swarm(3, 0);
    lab.pass(Duration::from_secs(120));
    let messages = |cluster: &Value| column(&cluster["raftLinks"], "message");
    let steady = cluster(&mut lab);
    assert_eq!(messages(&steady), ["heartbeat", "heartbeat", "idle"]);
    assert!(host(&steady, "m2")["raft"]["timer"][0].as_u64().is_some_and(|elapsed| elapsed <= 1));

    run(&mut lab, "kill m1", 5);
    assert!(host(&cluster(&mut lab), "m2")["raft"]["timer"][0].as_u64().is_some_and(|elapsed| elapsed >= 4));
    let elected = until(&mut lab, |cluster| messages(cluster).contains(&json!("voteGranted")));
    let link = list(&elected["raftLinks"]).iter().find(|link| link["message"] == "voteGranted").unwrap();
    assert_eq!(host(&elected, link["from"].as_str().unwrap())["raft"]["role"], "leader");
    lab.pass(Duration::from_secs(4));
    let later = messages(&cluster(&mut lab));
    assert!(later.contains(&json!("heartbeat")) && later.contains(&json!("lost")), "{later:?}");
}

#[test]
fn without_a_quorum_containers_are_drawn_but_nothing_is_reported() {
    let mut lab = swarm(3, 3);
    run(&mut lab, "kill m2; kill m3", 40);
    let cluster = cluster(&mut lab);
    assert_eq!((&cluster["quorum"]["reachable"], &cluster["quorum"]["needed"]), (&json!(1), &json!(2)));
    assert_eq!((&cluster["services"][0]["replicas"], &cluster["services"][0]["actual"]), (&Value::Null, &json!(4)));
    assert_eq!(tasks(&cluster).filter(|task| task["status"] == "running").count(), 4);
}

#[test]
fn a_rolling_update_labels_old_and_new_tasks() {
    let mut lab = swarm(1, 2);
    run(&mut lab, "docker service update -d --image nginx:1.26 web", 0);
    let midway = until(&mut lab, |cluster| cluster["services"][0]["update"]["done"] == 2);
    let running =
        |version| tasks(&midway).filter(|task| task["status"] == "running" && task["version"] == version).count();
    assert_eq!(running(json!({ "tag": "1.26", "current": true })), 2);
    assert!(running(json!({ "tag": "1.25", "current": false })) >= 3);
    let end = until(&mut lab, |cluster| cluster["services"][0]["update"].is_null());
    assert!(tasks(&end).all(|task| task["version"].is_null()));
    assert_eq!(list(&json!(lab.diagram())["timeline"]["updates"]).len(), 1);
}

#[test]
fn requests_end_where_they_are_served_or_dropped() {
    let flows_after = |fault: &str, url: &str| {
        let mut lab = swarm(3, 3);
        run(&mut lab, fault, 0);
        run(&mut lab, &format!("load {url} rate=20/s for=10s"), 2);
        let cluster = cluster(&mut lab);
        for flow in list(&cluster["traffic"]["flows"]).iter().filter(|flow| flow["end"] == "served") {
            let on_host = &host(&cluster, flow["to"]["host"].as_str().unwrap())["tasks"];
            assert!(column(on_host, "id").contains(&flow["to"]["task"]), "{flow}");
        }
        let flows = list(&cluster["traffic"]["flows"]).iter();
        let (served, failed): (Vec<_>, Vec<_>) = flows.partition(|flow| flow["end"] == "served");
        (
            served.len(),
            Value::from_iter(failed.iter().map(|flow| json!([flow["entry"], flow["to"]["host"], flow["end"]]))),
        )
    };
    assert_eq!(flows_after("hosts", "http://w1/"), (6, json!([])));
    assert_eq!(flows_after("partition w3 | m1 m2 m3 w1 w2", "http://w1/"), (5, json!([["w1", "w3", "lost"]])));
    assert_eq!(flows_after("kill w3", "http://w1/"), (5, json!([["w1", "w3", "lost"]])));
    assert_eq!(flows_after("kill w1", "http://w1/"), (0, json!([["w1", null, "failed"]])));
    assert_eq!(flows_after("hosts", "http://w1:81/"), (0, json!([["w1", null, "failed"]])));
}

#[test]
fn seeking_to_a_marker_shows_its_fault_and_changes_no_recording() {
    let mut lab = swarm(3, 3);
    run(&mut lab, "kill m1", 30);
    run(&mut lab, "boot m1", 10);
    let (present, recording) = (json!(lab.diagram()), lab.timeline().recording().to_text());
    let timeline = &present["timeline"];
    assert_eq!(column(&timeline["markers"], "kind"), ["fault", "repair"]);
    let leaders = column(&timeline["leaders"], "label");
    assert!(matches!(&leaders[..], [first, Value::Null, Value::String(_)] if first == "m1"), "{leaders:?}");

    let at = timeline["markers"][0]["at"].as_u64().unwrap();
    for (time, fault) in [(at, json!("off")), (at - 1_000, Value::Null)] {
        lab.diagram_input(DiagramInput::Seek(time));
        let past = json!(lab.diagram());
        assert_eq!((&past["timeline"]["past"], &host(&past["cluster"], "m1")["fault"]), (&json!(true), &fault));
    }
    lab.diagram_input(DiagramInput::Seek(u64::MAX));
    assert_eq!((json!(lab.diagram()), lab.timeline().recording().to_text()), (present, recording));
}

#[test]
fn an_overloaded_task_shows_its_cpu_use_and_its_queue() {
    let mut lab = swarm(1, 0);
    assert_eq!(host(&cluster(&mut lab), "m1")["cpu"], Value::Null);
    run(&mut lab, "image shop cpu=50ms concurrency=4", 0);
    run(&mut lab, "docker service create -d --name shop --limit-cpu 1 -p 81:80 shop", 15);
    run(&mut lab, "load m1:81 rate=40/s for=10s", 3);
    let cluster = cluster(&mut lab);
    let task = tasks(&cluster).find(|task| task["service"] == "shop").unwrap();
    assert!(matches!((task["cpu"].as_u64(), task["queued"].as_u64()), (Some(99..=100), Some(50..=60))), "{task}");
    assert_eq!(host(&cluster, "m1")["cpu"], 25);
}

#[test]
fn a_large_cluster_counts_its_tasks_instead_of_listing_them() {
    let cluster = cluster(&mut swarm(1, 70));
    assert_eq!(tasks(&cluster).count(), 0);
    assert_eq!(column(&cluster["hosts"], "taskCount").iter().filter_map(Value::as_u64).sum::<u64>(), 6);
}

#[test]
fn an_incident_has_no_diagram_menus_or_seeking_until_it_is_submitted() {
    let mut lab = swarm(3, 1);
    run(&mut lab, "kill w1", 5);
    run(&mut lab, "note lesson: restrict", 5);
    assert!(!lab.timeline().is_restricted(), "only a lesson or a replay starts a restriction");
    let mut recording = lab.timeline().recording();
    assert!(!Timeline::replay(&recording).unwrap().0.is_restricted());
    let Input::Typed { text, .. } = &mut std::sync::Arc::make_mut(&mut recording.inputs).last_mut().unwrap().input
    else {
        panic!("a typed line")
    };
    *text = "note lesson: restrict".into();
    let mut lab = Lab::new(Timeline::replay(&recording).unwrap().0, Config::default(), Vec::new());
    assert!(lab.timeline().is_restricted());
    assert_eq!(json!(lab.diagram()), Value::Null);
    for subject in [DiagramSubject::Host("w1".into()), DiagramSubject::Quorum, DiagramSubject::Network] {
        assert_eq!(json!(lab.diagram_menu(&subject)), Value::Null);
    }
    for input in [DiagramInput::Seek(1_000), DiagramInput::PreviousEvent] {
        lab.diagram_input(input);
        assert!(!lab.timeline().is_past());
    }
    run(&mut lab, "note lesson: submit", 1);
    assert_eq!(host(&cluster(&mut lab), "w1")["fault"], "off");
}

#[test]
fn text_follows_the_locale() {
    let mut lab = swarm(1, 1);
    lab.set_locale(Locale::find("ru").unwrap());
    assert!(!cluster(&mut lab)["quorum"]["text"].as_str().unwrap().is_ascii());
}
