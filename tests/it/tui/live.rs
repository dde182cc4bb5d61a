//! The live demonstration: traffic, speed, presentations and policies side by side.

use crate::support::{compiled, root, sample};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use swarmlab::Browser;
use swarmlab::internals::session::{Recording, Session};

fn files_in(path: &Path) -> Vec<PathBuf> {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|entry| files_in(&entry.unwrap().path())).collect(),
        Err(_) => vec![path.to_owned()],
    }
}

/// The terminal UI and the page's panes, driven through the requests of the web lab.
pub(crate) struct Ui(Browser);

impl Ui {
    pub fn open(source: Value, locale: &str, size: (u16, u16)) -> Self {
        let read = |path: &Path| {
            let name = path.strip_prefix(root()).unwrap().to_string_lossy().replace('\\', "/");
            (name, &*std::fs::read_to_string(path).unwrap().leak())
        };
        let files = ["lessons", "scenarios"]
            .iter()
            .flat_map(|folder| files_in(&root().join(folder)))
            .map(|path| read(&path))
            .collect();
        let mut ui = Self(Browser::new(files, || 0.0, |_, _, _| {}));
        ui.request(json!({ "locale": locale }));
        ui.request(json!({ "open": { "target": { "source": source } } }));
        ui.input(json!({ "resize": [size.0, size.1] }));
        ui
    }

    pub fn request(&mut self, request: Value) -> Value {
        let mut reply: Value = serde_json::from_str(&self.0.handle(request.to_string().as_bytes())).unwrap();
        assert!(reply.get("Err").is_none(), "{request}: {reply}");
        reply["Ok"].take()
    }

    pub fn input(&mut self, input: Value) -> Value {
        self.request(json!({ "input": input }))
    }

    pub fn press(&mut self, keys: &str) -> Value {
        keys.split(' ').map(|key| self.input(json!({ "key": key }))).last().unwrap()
    }

    pub fn enter(&mut self, line: &str) -> Value {
        self.input(json!({ "text": line }));
        self.press("enter")
    }

    /// Lets real time pass.
    pub fn watch(&mut self, seconds: u64) -> Value {
        self.input(json!({ "tick": seconds * 1_000 }))
    }

    pub fn screen(&mut self) -> String {
        let reply = self.input(json!({ "graphical": false }));
        let rows: Vec<&str> = reply["screen"]["rows"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
        compiled("\x1b\\[[0-9;]*m").replace_all(&rows.join("\n"), "").into_owned()
    }

    /// This moves the focus to the prompt.
    pub fn picture(&mut self) -> Value {
        let picture = self.input(json!({ "graphical": true }))["panes"]["picture"].take();
        self.input(json!({ "graphical": false }));
        picture
    }

    /// The share of failures among the latest requests.
    fn failure_percent(&mut self) -> u64 {
        let picture = self.picture();
        picture["timeline"]["charts"]
            .as_array()
            .unwrap()
            .iter()
            .rev()
            .find_map(|it| it["failurePercent"].as_u64())
            .unwrap()
    }

    pub fn recording(&mut self) -> Recording {
        Recording::parse(&self.saved_text()).unwrap()
    }

    /// The file of the lab, which also holds its scenario and its sides.
    pub fn saved_text(&mut self) -> String {
        self.request(json!("snapshot"))["recording"].as_str().unwrap().to_owned()
    }

    pub fn replay(&mut self) -> Session {
        let recording = self.recording();
        let replayed = Session::replay(&recording).unwrap();
        assert_eq!((Some(replayed.session.fingerprint()), replayed.warning), (recording.fingerprint, None));
        replayed.session
    }
}

#[test]
#[ignore = "slow"]
fn requests_fail_during_a_broken_update_and_recover_with_the_rollback() {
    let mut ui = Ui::open(json!("sandbox"), "en", (80, 24));
    ui.press("esc T i");
    assert!(
        ui.recording()
            .inputs
            .iter()
            .all(|entry| !matches!(entry.input, swarmlab::internals::session::Input::Typed { .. }))
    );
    ui.enter("docker service create -d --name web --replicas 3 -p 8080:80 nginx");
    ui.watch(10);
    ui.press("esc T i");
    ui.watch(5);
    assert_eq!(ui.failure_percent(), 0);
    ui.enter("docker service update -d --image redis:7 web");
    ui.watch(20);
    assert_eq!(ui.failure_percent(), 100);
    assert!(ui.screen().contains("fail 100%"), "{}", ui.screen());
    ui.enter("docker service rollback -d web");
    ui.watch(20);
    assert_eq!(ui.failure_percent(), 0);
    assert!(!ui.screen().contains("fail 100%"), "{}", ui.screen());
    ui.press("esc T i");
    ui.watch(5);
    let session = ui.replay();
    let (requests, running) = (session.world().requests(), session.world().env.requests.loads.len());
    assert!(requests.failed > 100 && requests.total > requests.failed + 100 && running == 0, "{requests:?}");
}

#[test]
fn each_suggestion_of_the_first_minute_breaks_something_that_its_repair_restores() {
    for index in sample(0..3, 3) {
        let mut ui = Ui::open(json!("traffic"), "en", (80, 24));
        let (screen, suggestion) = (ui.screen(), ui.picture()["suggestions"][index].take());
        let [command, repair] = ["command", "repair"].map(|key| suggestion[key].as_str().unwrap());
        assert!(screen.contains(command), "{screen}");
        assert_eq!(ui.failure_percent(), 0);
        ui.enter(command);
        ui.watch(25);
        let session = ui.replay();
        assert!(session.world().requests().failed > 0 || ui.screen().contains("no quorum"), "{command}");
        ui.enter(repair);
        ui.watch(60);
        assert_eq!(ui.failure_percent(), 0, "{repair}");
        assert!(!ui.screen().contains("no quorum"), "{repair}");
    }
}

#[test]
fn the_speed_that_is_shown_is_the_speed_in_use() {
    let mut ui = Ui::open(json!("sandbox"), "en", (80, 24));
    ui.enter("wait 10m");
    for (button, expected) in [(None, 10.0), (Some("slower"), 3.0), (Some("slower"), 1.0), (Some("slower"), 0.3)] {
        button.into_iter().for_each(|button| _ = ui.input(json!(button)));
        let before = ui.recording().end.at;
        assert_eq!(ui.watch(1)["speed"], expected);
        assert_eq!((ui.recording().end.at - before).as_millis(), (expected * 1_000.0) as i64);
        assert!(ui.screen().contains(&format!(" {expected}x ")) && ui.screen().contains("Ctrl-C"), "{}", ui.screen());
    }
    ui.press("esc ctrl-c i");
    assert!(!ui.screen().contains("Ctrl-C interrupts"));
    assert_eq!(ui.enter("wait 1m")["speed"], 0.3);
}

#[test]
#[ignore = "slow"]
fn each_presentation_runs_on_one_key_and_every_stop_fits() {
    let words = |text: &str| text.replace(|c: char| c.is_whitespace() || c == '│', "");
    let names = ["demo-node-failure", "demo-quorum-loss", "demo-partition", "demo-rollback", "demo-raft"];
    for (index, name) in names.into_iter().enumerate() {
        // A sampled run has every presentation, in alternating languages.
        for locale in sample(["en", "ru"].into_iter().cycle().skip(index).take(2), 2) {
            let mut ui = Ui::open(json!({ "scenario": { "name": name } }), locale, (100, 30));
            let total = ui.picture()["slide"]["total"].as_u64().unwrap();
            assert!(total >= 6);
            for number in 1..=total {
                assert_eq!(ui.press("esc pagedown")["running"], true);
                // A second press skips the playback, which is slow in a debug build.
                let is_watched = (name, locale) == ("demo-node-failure", "en");
                assert_eq!(if is_watched { ui.watch(60) } else { ui.press("pagedown") }["running"], false);
                let (screen, slide) = (ui.screen(), ui.picture()["slide"].take());
                assert_eq!((&slide["number"], &slide["isStop"]), (&json!(number), &json!(true)));
                let caption = slide["caption"].as_str().unwrap();
                assert_eq!(caption.contains(|c| ('а'..='я').contains(&c)), locale == "ru", "{caption}");
                let mut expected = caption.to_owned();
                for command in slide["transcript"].as_array().unwrap() {
                    let output = command["output"].as_array().unwrap().iter().map(|line| &line[0]);
                    expected.extend(
                        [&command["prompt"], &command["command"]].into_iter().chain(output).filter_map(Value::as_str),
                    );
                }
                assert!(words(&screen).contains(&words(&expected)), "{expected}\n{screen}");
                let hosts = if screen.contains("[2 Raft]") { ["m1", "m2", "m3"] } else { ["m1", "w1", "w2"] };
                let has_box =
                    |host: &&str| screen.contains(&format!("─ {host} ")) || screen.contains(&format!("═ {host} "));
                assert!(!screen.contains('…') && hosts.iter().all(has_box), "{screen}");
            }
            ui.press("esc pageup");
            assert_eq!(ui.picture()["slide"]["number"], total - 1);
            ui.enter("fork");
            assert_eq!(ui.picture()["slide"], Value::Null, "the captions describe another run");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_remote_runs_the_suggested_commands_of_a_lesson() {
    let mut ui = Ui::open(json!({ "lesson": { "name": "lost-quorum", "random": 0 } }), "en", (100, 30));
    ui.input(json!({ "picture": { "presenting": true } }));
    for _ in 0..40 {
        ui.input(json!({ "picture": { "votes": [0, 1] } }));
        ui.press("pagedown");
        ui.watch(10);
    }
    let text = ui.recording().to_text();
    assert!(text.matches("note lesson: next").count() >= 4, "{text}");
}

#[test]
#[ignore = "slow"]
fn either_side_takes_any_policy_and_is_named_after_it() {
    let mut ui = Ui::open(json!("policies"), "en", (120, 40));
    let labels = |ui: &mut Ui| {
        let comparison = ui.picture()["comparison"].take();
        [0, 1].map(|side| comparison["sides"][side]["label"].as_str().unwrap().to_owned())
    };
    ui.press("= enter i");
    ui.enter("policy spread");
    let [a, b] = labels(&mut ui);
    assert!(a.starts_with("swarm, then spread") && b == "binpack", "{a} {b}");
    ui.press("esc 5 = tab");
    ui.input(json!({ "text": "policy spread" }));
    ui.press("enter");
    assert!(ui.screen().contains("A spread") && ui.screen().contains("B binpack"), "{}", ui.screen());
    assert_eq!(labels(&mut ui), ["spread", "binpack"]);
    let sides = ui.picture()["comparison"]["sides"].take();
    // The managers are drained.
    let cpu = |side: usize| {
        let nodes = sides[side]["reservations"].as_array().unwrap().iter();
        nodes.filter(|it| it["node"].as_str().unwrap().starts_with('w')).map(|it| it["cpu"].as_u64().unwrap())
    };
    assert!(cpu(0).all(|percent| percent > 0) && cpu(1).any(|percent| percent == 0));
    let hosts = sides[1]["cluster"]["hosts"].as_array().unwrap();
    let fullest = hosts.iter().max_by_key(|it| it["taskCount"].as_u64()).unwrap();
    ui.enter(&format!("kill {}", fullest["name"].as_str().unwrap()));
    ui.watch(60);
    let metrics = ui.picture()["comparison"]["metrics"].take();
    let lost = metrics.as_array().unwrap().iter().find(|row| row[0].as_str().unwrap().contains("lost")).unwrap();
    assert_ne!(lost[1][0], lost[1][1], "{lost}");
    for side in [0, 1] {
        ui.input(json!({ "compare": [side, ""] }));
    }
    assert_eq!(ui.picture()["comparison"], Value::Null);
}

#[test]
fn the_diagram_of_a_comparison_labels_the_policy_that_swarm_lacks() {
    let mut ui = Ui::open(json!("policies"), "en", (120, 35));
    ui.input(json!({ "compare": [1, "policy binpack"] }));
    let sides = ui.picture()["comparison"]["sides"].take();
    assert_eq!([&sides[0]["isSwarm"], &sides[1]["isSwarm"]], [true, false]);
}
