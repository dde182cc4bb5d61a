//! What the picture adds for the subject of a step: the Raft log, the overlay networks and the votes.

use super::{column, list};
use crate::tui::live::Ui;
use serde_json::{Value, json};

/// The picture at each of the first stops of a presentation.
fn stops(source: Value, count: usize) -> Vec<Value> {
    let mut ui = Ui::open(json!({ "scenario": source }), "en", (100, 30));
    let stop = |_| {
        ui.press("esc pagedown pagedown");
        ui.picture()
    };
    (0..count).map(stop).collect()
}

/// The overlays after each script, in a swarm whose `web` is on `app` and publishes port 80.
fn overlays_after(scripts: &[&str]) -> Vec<Value> {
    let setup = "docker network create -d overlay app\n\
        docker service create -q --name web --network app --replicas 2 --constraint node.role==worker -p 80:80 nginx:1.25\n\
        docker service create -q --name box --network app --constraint node.role==manager alpine sleep 1d\nwait 5s";
    let mut text = "format = 1\nname = 'own'\nduration = '10m'\n[cluster]\nmanagers = 1\nworkers = 2\n".to_owned();
    for script in [setup].iter().chain(scripts) {
        text += &format!("[[step]]\ncaption = 'A'\nview = 'network'\nrun = {:?}\n", format!("wait 1s\n{script}"));
    }
    let pictures = stops(json!({ "name": "own.toml", "files": { "own.toml": text } }), scripts.len() + 1);
    pictures.into_iter().skip(1).map(|mut picture| picture["overlays"].take()).collect()
}

fn member<'a>(overlays: &'a Value, network: &str, service: &str) -> &'a Value {
    let network = list(&overlays["networks"]).iter().find(|it| it["name"] == network).expect("the network is drawn");
    list(&network["members"]).iter().find(|it| it["service"] == service).expect("the service is drawn")
}

fn kinds(overlays: &Value) -> Vec<Value> {
    column(&overlays["request"]["stops"], "kind")
}

const IN_BOX: &str = "docker exec $(docker ps -qf name=box)";

#[test]
#[ignore = "slow"]
fn the_uncommitted_entry_is_named_by_its_own_content() {
    let [partition, quorum_loss] = ["demo-partition", "demo-quorum-loss"]
        .map(|name| stops(json!({ "name": name }), 3)[2]["logs"]["named"].clone());
    for entry in [&partition, &quorum_loss] {
        assert_eq!(json!([entry["committed"], entry["holders"], entry["needed"]]), json!([false, 1, 2]));
    }
    let content = |entry: &Value| entry["content"].as_str().unwrap().to_owned();
    assert!(content(&partition).contains("web") && content(&partition).contains('9'), "{partition}");
    assert!(content(&quorum_loss).starts_with("node") && !content(&quorum_loss).contains("web"), "{quorum_loss}");
}

#[test]
fn a_request_is_drawn_through_the_mesh_or_the_vip_to_the_task_that_answered() {
    let stops = overlays_after(&["open http://m1:80", &format!("{IN_BOX} wget -qO- http://web")]);
    assert_eq!(kinds(&stops[0]), ["client", "node", "mesh", "backend"]);
    assert_eq!(stops[0]["request"]["stops"][1]["name"], "m1:80");
    assert_eq!(member(&stops[0], "ingress", "web")["ports"], json!([80]));

    assert_eq!(kinds(&stops[1]), ["client", "virtualIp", "backend"]);
    let (web, path) = (member(&stops[1], "app", "web"), &stops[1]["request"]["stops"]);
    assert_eq!(path[0]["name"], "box.1");
    assert_eq!(path[1]["name"], format!("{}:80", web["discovery"]["vip"].as_str().unwrap()));
    assert!(column(&web["containers"], "id").contains(&path[2]["task"]));
    assert_eq!(json!([stops[1]["request"]["succeeded"], stops[1]["request"]["reason"]]), json!([true, null]));
}

#[test]
#[ignore = "slow"]
fn a_failed_request_ends_where_it_failed() {
    let stops = overlays_after(&[
        &format!("{IN_BOX} wget -qO- http://wbe"),
        "open http://w1:81",
        &format!("kill w1; kill w2; {IN_BOX} wget -T 1 -qO- http://web"),
    ]);
    assert_eq!(kinds(&stops[0]), ["client", "name"]);
    assert_eq!(kinds(&stops[1]), ["client", "node"]);
    assert_eq!(kinds(&stops[2]), ["client", "virtualIp", "backend"]);
    assert!(stops.iter().all(|stop| stop["request"]["succeeded"] == false && stop["request"]["reason"].is_string()));
    assert_eq!(member(&stops[2], "app", "web")["containers"], json!([]), "the leader still reports both tasks");
}

#[test]
#[ignore = "slow"]
fn the_members_follow_the_containers_with_or_without_a_leader() {
    let stops = overlays_after(&[
        "docker service create -q --name db --network app --endpoint-mode dnsrr --replicas 3 redis:7\n\
         docker service create -q --name own -p mode=host,published=90,target=80 nginx:1.25",
        "kill m1",
    ]);
    assert_eq!(member(&stops[0], "app", "db")["discovery"], "dnsrr");
    assert_eq!(column(&member(&stops[0], "app", "db")["containers"], "name"), ["db.1", "db.2", "db.3"]);
    assert_eq!(json!([stops[0]["detached"][0]["service"], stops[0]["detached"][0]["ports"]]), json!(["own", [90]]));
    assert_eq!(member(&stops[1], "app", "web"), member(&stops[0], "app", "web"));
}

/// Presents a lesson up to its first open question.
fn at_first_question(lesson: &str) -> Ui {
    let mut ui = Ui::open(json!({ "lesson": { "name": lesson, "random": 0 } }), "en", (100, 30));
    ui.input(json!({ "graphical": true }));
    ui.input(json!({ "picture": { "presenting": true } }));
    for _ in 0..40 {
        let panes = advance(&mut ui);
        assert!(!panes["picture"]["overlays"].to_string().contains("vip"), "it would give the prediction away");
        if !panes["picture"]["poll"].is_null() {
            return ui;
        }
    }
    panic!("the lesson asks no question");
}

/// Presses the presenter's key, and lets its command finish.
fn advance(ui: &mut Ui) -> Value {
    ui.input(json!("forward"));
    ui.watch(10);
    ui.input(json!({ "graphical": true }))["panes"].take()
}

#[test]
#[ignore = "slow"]
fn neither_the_correct_option_nor_the_vip_is_shown_early() {
    let mut ui = at_first_question("12");
    ui.input(json!({ "picture": { "votes": [0, 2] } }));
    let open = ui.input(json!({ "picture": { "votes": [1, 7] } }))["panes"]["picture"].take();
    assert_eq!(json!([open["poll"]["correct"], open["closedPolls"]]), json!([null, []]));

    let mut panes = ui.input(json!({ "picture": "closePoll" }))["panes"].take();
    assert_eq!(column(&panes["picture"]["closedPolls"][0]["options"], "votes"), [2, 7]);
    for _ in 0..5 {
        if panes["lesson"]["phase"] == "done" {
            break;
        }
        assert!(panes["picture"]["closedPolls"][0]["correct"].is_null());
        panes = advance(&mut ui);
    }
    assert_eq!(panes["picture"]["closedPolls"][0]["correct"], 0);
    assert!(member(&panes["picture"]["overlays"], "app-net", "web")["discovery"]["vip"].is_string());
    assert_eq!(advance(&mut ui)["picture"]["closedPolls"], json!([]), "the next step has no vote");
}
