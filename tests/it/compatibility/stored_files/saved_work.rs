//! The data folders, browser storage and `--record` files of every release open with their progress.

use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};
use swarmlab::Browser;
use swarmlab::internals::lesson::progress::{Progress, State};

fn with_data(release: &str, name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.copy_in(&root().join("tests/compat").join(release).join("data"), "data");
    sandbox
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn the_data_folder_of_dde44de_keeps_its_progress_attempts_and_lab() {
    let sandbox = with_data("dde44de", "saved-dde44de");
    let stored = |name: &str| sandbox.read(&format!("data/swarmlab/{name}"));
    let (finished, begun) = (stored("lessons/incident-2.rec"), stored("lessons/incident-1-networks.rec"));
    assert!(sandbox.ok("learn --list", "").contains("load-autoscaling"));
    sandbox.ok("incident --student student-7 --export student-7.rec", "");
    assert_eq!(sandbox.read("student-7.rec"), finished);

    // Without options, the unfinished incident continues.
    sandbox.ok("incident", "echo resumed\n");
    let resumed = stored("lessons/incident-1-networks.rec");
    let seed = |text: &str| text.lines().find(|line| line.starts_with("seed")).map(str::to_owned);
    assert!(resumed.contains("lesson: hint 0") && resumed.contains("echo resumed") && seed(&resumed) == seed(&begun));
    let progress = Progress::parse(&stored("lessons/progress.toml")).unwrap().lessons;
    let states = ["incident-1-networks", "incident-2", "load-autoscaling"].map(|id| progress[id].state);
    assert_eq!(states, [State::Started, State::Done, State::Assisted]);
    assert_eq!(progress["incident-1-networks"].hints, 1);

    let lab = sandbox.run("play data/swarmlab/last.rec --plain", "cat stack.yml draft.txt\n");
    assert!(lab.stdout.contains("# привет") && lab.stdout.ends_with("saved before the crash"), "{}", lab.stdout);
    assert!(lab.stderr.contains("vi draft.txt"), "{}", lab.stderr);
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn an_attempt_of_d94f01a_is_listed_and_exported_with_its_grade() {
    let sandbox = with_data("d94f01a", "saved-d94f01a");
    let list = sandbox.ok("learn --list", "");
    assert!(["drain", "init-join", "desired-state"].iter().all(|id| list.contains(id)), "{list}");
    sandbox.ok("learn 2 --export exported.rec", "");
    assert_eq!(sandbox.read("exported.rec"), sandbox.read("data/swarmlab/lessons/init-join.rec"));
    assert_eq!(sandbox.grades("exported.rec")[0]["state"], "passed");
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn a_record_file_of_an_earlier_release_resumes_and_is_remembered() {
    let sandbox = Sandbox::empty("saved-record");
    sandbox.copy_in(&root().join("tests/compat/d94f01a/data/swarmlab/lessons/drain.rec"), "mine.rec");
    assert!(sandbox.ok("learn 7 --record mine.rec", "").contains("Step 2 of"));
    sandbox.ok("learn 7", "a\n2\n");
    assert_eq!(sandbox.grades("mine.rec")[0]["points"], 12);
}

/// What an earlier release left after an attempt was resumed without `--record` and finished.
#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn a_file_that_an_earlier_release_left_behind_catches_up() {
    let sandbox = with_data("dde44de", "saved-behind");
    let finished = sandbox.read("data/swarmlab/lessons/incident-2.rec");
    let mut behind = swarmlab::internals::session::Recording::parse(&finished).unwrap();
    let kept = behind.inputs.len() - 6;
    (behind.end, behind.fingerprint) = (behind.inputs[kept].at, None);
    std::sync::Arc::make_mut(&mut behind.inputs).truncate(kept);
    sandbox.write("student-7.rec", &behind.to_text());
    sandbox.write("finished.rec", &finished);
    sandbox.ok("incident --level 2 --student student-7 --record student-7.rec", "");
    let [expected, actual] = ["finished.rec", "student-7.rec"].map(|file| sandbox.grades(file).remove(0));
    assert_eq!((&actual["state"], &actual["points"]), (&"passed".into(), &expected["points"]));
}

#[test]
#[ignore = "slow"]
fn the_browser_labs_of_every_release_open_and_continue() {
    let sources = crate::lessons::sources().into_iter();
    let files = sources.map(|(path, text)| (format!("lessons/{path}"), &*text.leak())).collect();
    let mut browser = Browser::new(files, || 0.0, |_, _, _| {});
    let mut call = |request: Value| {
        let reply: Value = serde_json::from_str(&browser.handle(request.to_string().as_bytes())).unwrap();
        reply.get("Ok").unwrap_or_else(|| panic!("{reply}")).clone()
    };
    for (release, count) in [
        ("993ca13", 2),
        ("dde44de", 3),
        ("f45fd38", 3),
        ("f999f1b", 4),
        ("2db997a", 4),
        ("2a8c478", 5),
        ("71a8730", 4),
        ("95e1152", 3),
        ("34df059", 3),
    ] {
        let stored = std::fs::read_to_string(root().join(format!("tests/compat/{release}/web/storage.json"))).unwrap();
        let stored: Value = serde_json::from_str(&stored).unwrap();
        let unprefixed = |(key, value): (&String, &Value)| (key.replace("swarmlab:/swarmlab/:", ""), value.clone());
        let items: serde_json::Map<_, _> = stored["localStorage"].as_object().unwrap().iter().map(unprefixed).collect();
        let labs: Vec<_> = items.iter().filter(|(key, _)| key.starts_with("lab:")).collect();
        assert_eq!(labs.len(), count);
        if release == "71a8730" {
            call(json!({ "course": items["course"].as_str().unwrap().parse::<Value>().unwrap() }));
        }
        for (_, lab) in labs {
            let old: Value = serde_json::from_str(lab.as_str().unwrap()).unwrap();
            // A lesson is opened as its tile on the start page does.
            let source = match (&old["lesson"], old["student"].as_str().filter(|id| !id.is_empty())) {
                (Value::Null, _) => json!({ "saved": old["id"] }),
                // Later releases stored finished lessons or two versions of one, which a tile does not open.
                _ if !["993ca13", "dde44de"].contains(&release) => json!({ "saved": old["id"] }),
                (name, student) => {
                    json!({ "lesson": { "name": name, "student": student, "random": 1, "resume": true } })
                }
            };
            let storage = json!({ "items": items, "random": "new", "title": "" });
            let opened = call(json!({ "open": { "target": { "source": source }, "storage": storage } }));
            assert_eq!(opened["saved"], old["id"]);
            let writes = call(json!({ "input": { "run": "docker node ls" } }))["saved"]["writes"].clone();
            let new: Value = serde_json::from_str(writes[0][2].as_str().unwrap()).unwrap();
            for key in ["lesson", "student", "progress"] {
                assert_eq!(new[key], old[key], "{release}: {key}");
            }
            if let Some(score) = old.get("score") {
                super::assert_compatible(score, &new["score"], "", &|_| true);
            }
            let typed = |lab: &Value| lab["recording"].as_str().unwrap().matches("\ntyped = ").count();
            // A conversion to the current model may add a note.
            assert!(typed(&new) > typed(&old), "{release}");
        }
    }
}
