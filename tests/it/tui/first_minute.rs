//! The captions of the lab that opens under traffic.

mod oracle;

use super::live::Ui;
use super::{press, render};
use crate::support::{root, sample};
use oracle::{Oracle, Totals};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::LazyLock;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::session::{Recording, Timeline};
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::{DiagramInput, Lab, export};

/// The lab as it opens, and the Break and the Repair of each story in turn.
static OPENING: LazyLock<(String, Vec<String>)> = LazyLock::new(|| {
    let mut ui = Ui::open(json!("traffic"), "en", (80, 24));
    let picture = ui.picture();
    let pairs = picture["suggestions"].as_array().unwrap().iter().flat_map(|it| [&it["command"], &it["repair"]]);
    (ui.recording().to_text(), pairs.map(|line| line.as_str().unwrap().to_owned()).collect())
});

fn button(index: usize) -> &'static str {
    &OPENING.1[index]
}

fn reopen(recording: &Recording) -> Lab {
    let mut lab = Lab::new(Timeline::replay(recording).unwrap().0, Config::default(), Vec::new());
    lab.use_panes(true);
    lab
}

fn opening() -> Lab {
    reopen(&Recording::parse(&OPENING.0).unwrap())
}

fn caption(lab: &mut Lab) -> String {
    json!(lab.diagram())["caption"]["text"].as_str().unwrap_or_default().to_owned()
}

/// A lab whose captions the oracle checks.
struct Watched {
    lab: Lab,
    /// For each second so far.
    totals: Vec<Totals>,
    /// The lines and waits so far.
    log: Vec<String>,
}

impl Watched {
    fn new() -> Self {
        let mut watched = Self { lab: opening(), totals: Vec::new(), log: Vec::new() };
        watched.wait(4);
        watched
    }

    fn enter(&mut self, line: &str) {
        self.lab.enter(line);
        self.log.push(line.to_owned());
    }

    fn wait(&mut self, seconds: usize) {
        for _ in 0..seconds {
            self.lab.pass(Duration::from_secs(1));
            self.totals.push(Totals::of(self.lab.timeline().session()));
        }
        self.log.push(format!("({seconds} s)"));
    }

    fn check(&mut self) -> String {
        let picture: Value = json!(self.lab.diagram());
        let caption = picture["caption"]["text"].as_str().unwrap();
        let earlier = self.totals[self.totals.len() - 4];
        let oracle = Oracle { session: self.lab.timeline().session(), earlier, cluster: &picture["cluster"] };
        if let Err(error) = oracle.check(caption) {
            panic!("{error}\n{caption}\n{:#?}", self.log);
        }
        caption.to_owned()
    }
}

/// The order of the six buttons that has this number, from 0 to 719.
fn order(mut number: usize) -> Vec<usize> {
    let mut left = Vec::from_iter(0..6);
    let mut order = Vec::new();
    while !left.is_empty() {
        let count = left.len();
        order.push(left.remove(number % count));
        number /= count;
    }
    order
}

/// The seconds after a press: before anything is noticed, during each reaction, and after it.
const WAITS: [usize; 7] = [1, 17, 4, 40, 2, 26, 9];

#[test]
#[ignore = "slow"]
fn each_caption_is_true_in_every_order_of_the_breaks_and_repairs() {
    assert_eq!(BTreeSet::from_iter((0..720).map(order)).len(), 720);
    for number in sample(0..720, 5) {
        let mut watched = Watched::new();
        for (step, index) in order(number).into_iter().enumerate() {
            watched.enter(button(index));
            watched.wait(1);
            watched.check();
            watched.wait(WAITS[(number + step * (1 + number / 7 % 6)) % 7]);
            watched.check();
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_caption_names_a_stalled_release_whatever_the_gap_between_the_presses() {
    let [kill, update, roll_back] = [0, 4, 5].map(button);
    let stories: [&[&str]; 4] =
        [&[update, kill, roll_back], &[update, roll_back, kill], &[kill, update], &[update, kill]];
    let gaps = [0, 1, 2, 3, 5, 8, 13, 21, 34, 60];
    let mut stalls = 0;
    for (lines, gap) in sample(stories.into_iter().flat_map(|lines| gaps.map(|gap| (lines, gap))), 4) {
        let mut watched = Watched::new();
        for (index, line) in lines.iter().enumerate() {
            watched.enter(line);
            watched.wait(if index + 2 < lines.len() { 15 } else { gap });
        }
        for seconds in [1, 7, 10, 120] {
            watched.wait(seconds);
            watched.check();
        }
        // No rollout of this service takes two minutes.
        let picture = json!(watched.lab.diagram());
        let update = &picture["cluster"]["services"][0]["update"];
        let is_running = ["updating", "rollback_started"].iter().any(|state| update["state"] == *state);
        let banner = picture["cluster"]["swarms"][0]["cause"].as_str().unwrap_or_default();
        let told = [watched.check().contains("stalled"), banner.contains("stalled"), update["isStalled"] == true];
        assert_eq!(told, [is_running; 3], "{banner}\n{:#?}", watched.log);
        if is_running {
            assert_shown_whole(&mut watched.lab);
            stalls += 1;
        }
    }
    assert!(stalls > 0);
}

#[test]
fn any_fault_ends_the_invitation_to_break_something() {
    let invitation = caption(&mut opening());
    for line in ["kill w2", "kill m1", "stop w3", "partition w1"] {
        let mut lab = opening();
        lab.enter(line);
        lab.pass(Duration::from_secs(2));
        assert_ne!(caption(&mut lab), invitation, "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn each_caption_is_true_after_repeated_presses_and_other_commands() {
    let [kill, boot, lose, regain, update, roll_back] = [0, 1, 2, 3, 4, 5].map(button);
    let fix = "docker service update -d --image nginx:1.25 web";
    let runs: [&[&str]; 7] = [
        &[kill, kill, boot, boot, kill, boot],
        &[update, update, roll_back, fix],
        &[update, roll_back, roll_back, "load stop", roll_back],
        &["kill w2; kill w3", kill, boot, "docker service scale -d web=3", roll_back],
        &["kill m2", "kill m3", lose, regain, regain],
        &["kill m2; kill m3", update, regain, "wait 1s", regain],
        &["docker service update -d --image nginx:none web", kill, update, boot],
    ];
    for (lines, seconds) in runs.into_iter().flat_map(|lines| [13, 7, 3].map(|seconds| (lines, seconds))) {
        let mut watched = Watched::new();
        for line in lines {
            watched.enter(line);
            for seconds in [1, seconds, seconds] {
                watched.wait(seconds);
                watched.check();
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_three_stories_are_told_within_a_minute_and_fit_the_terminal() {
    let endings = [
        "Swarm replaced its replicas on other nodes: 6 of 6 run. Requests failed for a while",
        "\"exit 255\" tasks",
        "\"docker service ls\" failed, and nothing in the swarm can be changed. Clients' requests still succeed.",
        "the swarm accepts changes",
        "does not roll back. All requests are failing.",
        "6 of 6 replicas of web run nginx:1.25. Requests failed for a while",
    ];
    let tick = std::time::Duration::from_millis(100);
    let mut lab = opening();
    let mut real = std::time::Duration::ZERO;
    for (index, ending) in endings.into_iter().enumerate() {
        lab.enter(button(index));
        let mut told: Vec<String> = Vec::new();
        while !told.last().is_some_and(|last| last.contains(ending)) {
            lab.advance(tick, &|| true);
            real += tick;
            assert!(real.as_secs() < 60, "{told:#?}");
            let text = caption(&mut lab);
            if told.last() != Some(&text) {
                assert_shown_whole(&mut lab);
                told.push(text);
            }
        }
        // A worker rejoins within a second.
        assert!(index == 1 || told[0].contains("Watch"), "{told:#?}");
    }
}

/// The terminal UI shows the page's caption in both languages, above the six hosts.
fn assert_shown_whole(lab: &mut Lab) {
    lab.use_panes(false);
    for locale in ["ru", "en"] {
        lab.set_locale(Locale::find(locale).unwrap());
        let text = caption(lab);
        assert_eq!(text.is_ascii(), locale == "en", "{text}");
        for size in [(80, 24), (120, 30)] {
            let screen = export::text(&render(lab, size));
            assert!(Vec::from_iter(screen.split_whitespace()).join(" ").contains(&text), "{text}\n{screen}");
            assert!(["═ m1", "─ w3"].iter().all(|title| screen.contains(title)), "{screen}");
        }
    }
    lab.use_panes(true);
}

#[test]
#[ignore = "slow"]
fn the_longest_captions_fit_the_terminal() {
    let runs: [&[usize]; 4] = [&[2, 2], &[0, 2, 0, 1, 1], &[5, 4, 4, 5], &[4, 2, 5, 3]];
    for presses in runs {
        let mut lab = opening();
        for index in presses {
            lab.enter(button(*index));
            for seconds in [1, 39] {
                lab.pass(Duration::from_secs(seconds));
                assert_shown_whole(&mut lab);
            }
        }
    }
}

#[test]
fn a_caption_follows_seeking_undo_and_reopening() {
    let mut lab = opening();
    let mut seen = Vec::new();
    for index in [0, 1, 4] {
        lab.pass(Duration::from_secs(1));
        seen.push((lab.timeline().now(), caption(&mut lab)));
        lab.pass(Duration::from_secs(1));
        lab.enter(button(index));
        lab.pass(Duration::from_secs(6));
    }
    let present = caption(&mut lab);
    assert_eq!(BTreeSet::from_iter(seen.iter().map(|(_, text)| text).chain([&present])).len(), 4);
    assert_eq!(caption(&mut reopen(&lab.timeline().recording())), present);
    for (at, text) in &seen {
        lab.diagram_input(DiagramInput::Seek((*at - Time::ZERO).as_millis() as u64));
        assert_eq!(caption(&mut lab), *text);
    }
    lab.diagram_input(DiagramInput::Present);
    lab.enter("undo");
    assert!(caption(&mut lab).contains("w1 is back"), "{}", caption(&mut lab));
    lab.enter("docker service rm web");
    lab.pass(Duration::from_secs(1));
    assert_eq!(json!(lab.diagram())["caption"], Value::Null);
}

#[test]
fn a_lab_that_an_earlier_release_saved_has_captions() {
    let storage = std::fs::read_to_string(root().join("tests/compat/f45fd38/web/storage.json")).unwrap();
    let storage: Value = serde_json::from_str(&storage).unwrap();
    let mut items = storage["localStorage"].as_object().unwrap().values().filter_map(Value::as_str);
    let saved = items.find(|item| item.contains("node.role==worker nginx:1.25")).unwrap();
    let saved: Value = serde_json::from_str(saved).unwrap();
    let mut ui = Ui::open(json!({ "recording": saved["recording"] }), "en", (80, 24));
    assert!(ui.picture()["caption"]["text"].is_string());
}

#[test]
fn a_long_wait_accelerates_unless_the_user_has_chosen_a_speed() {
    let passed_in_15_seconds = |keys: &str| {
        let mut lab = super::lab((80, 24));
        press(&mut lab, keys);
        let start = lab.timeline().now();
        for _ in 0..150 {
            lab.advance(std::time::Duration::from_millis(100), &|| true);
        }
        lab.timeline().now() - start
    };
    assert!(passed_in_15_seconds("w a i t space 1 h enter") >= Duration::from_hours(1));
    assert!(passed_in_15_seconds("esc ] i w a i t space 1 h enter") <= Duration::from_minutes(1));
}

#[test]
fn only_this_lab_has_captions_and_opens_at_double_speed() {
    assert_eq!(Ui::open(json!("sandbox"), "en", (80, 24)).picture()["caption"], Value::Null);
    for (key, speed) in [("[", 1_000), ("]", 3_000)] {
        let mut lab = opening();
        assert_eq!(lab.speed(), 2_000);
        lab.use_panes(false);
        press(&mut lab, &format!("esc {key}"));
        assert_eq!(lab.speed(), speed);
    }
}
