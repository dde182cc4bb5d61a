//! The lesson panel of a graphical front end.

use super::panes::{graphical, send};
use serde_json::{Value, json};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::lesson::incident::{Catalogue, Exercise, Request};
use swarmlab::internals::lesson::{Attempt, Course, LessonPresenter, Sources};
use swarmlab::internals::session::Session;
use swarmlab::internals::tui::Lab;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::keymap::Action;

const LESSON: &str = r#"
format = 1
id = "panel"
revision = 1
minutes = 1
commands = ["docker service create", "docker service ls"]
seed = 1
on = "m1"

[cluster]
managers = 1
workers = 0

[[step]]
id = "create"
do = ["docker service create --name web --label 'a=two  spaces' nginx", "docker service ls"]
check = 'services["web"].running == 1 && ran("docker service ls")'

[[step.predict]]
id = "count"
options = [
  { id = "one", holds = 'services["web"].running == 1' },
  { id = "two", holds = 'services["web"].running == 2', misconception = "two-by-default" },
]
"#;

const TEXT: &str = r#"
title = "Panel"
goal = "Run `docker node ls` on `m1`, not `<b>`. See javascript:alert(1), http://m1/ and (https://example.com/a)."
intro = "One ` backtick."
recap = ["First.", "Second.", "Third."]

[step.create]
title = "Create"
text = "Create a service."
hints = ["First hint.", "Second hint."]
done = "It runs."

[predict.count]
ask = "How many?"
one = { text = "One", why = "It is the default." }
two = { text = "Two", why = "Nobody asked for two." }
"#;

fn lesson(student: Option<&str>) -> Lab {
    lesson_of(LESSON, TEXT, student)
}

fn lesson_of(lesson: &str, text: &str, student: Option<&str>) -> Lab {
    let course = "format = 1\n[points]\nstep = 10\nassisted = 5\nprediction = 2\n[[lesson]]\nid = \"panel\"\n";
    let files = [("course.toml", course), ("01-panel/lesson.toml", lesson), ("01-panel/en.toml", text)];
    let (course, errors) = Course::read(".", &files.map(|(path, text)| (path.into(), text.into())).into());
    let entry = &course.lessons[0];
    let words = entry.text(Locale::ENGLISH).unwrap_or_else(|| panic!("{errors:?}"));
    let attempt = Attempt::start(entry.lesson.as_ref().unwrap(), None, student, Some(80)).unwrap();
    let mut lab = Lab::new(attempt.timeline, Config::default(), Vec::new());
    lab.teach(LessonPresenter::new(attempt.guide, words.clone(), Locale::ENGLISH, 1));
    graphical(lab)
}

fn answer(lab: &mut Lab, line: &str) -> Value {
    send(lab, json!({ "lesson": line }))["lesson"].take()
}

/// All values under `key`, at any depth.
fn all<'a>(value: &'a Value, key: &str) -> Vec<&'a Value> {
    match value {
        Value::Array(items) => items.iter().flat_map(|item| all(item, key)).collect(),
        Value::Object(fields) => {
            fields.iter().flat_map(|(name, value)| if name == key { vec![value] } else { all(value, key) }).collect()
        }
        _ => Vec::new(),
    }
}

/// Starts the step, and predicts the option with this text.
fn predict(lab: &mut Lab, text: &str) -> Value {
    let question = answer(lab, "");
    let options = all(&question, "options")[0].as_array().unwrap();
    let option = options.iter().find(|option| option["text"][0]["text"] == text).unwrap();
    answer(lab, option["line"].as_str().unwrap());
    answer(lab, "2")
}

#[test]
fn only_https_addresses_are_links_and_only_commands_can_be_inserted() {
    let panel = json!(lesson(None).panes())["lesson"].take();
    assert_eq!(all(&panel, "link"), ["https://example.com/a"]);
    assert_eq!(all(&panel, "command"), ["docker node ls"]);
    assert_eq!(all(&panel, "code"), ["m1", "<b>"]);
    assert_eq!(all(&panel, "text").last().unwrap(), &"One ` backtick.");
}

#[test]
fn goals_are_ticked_only_while_they_hold_and_help_stays_in_view() {
    let mut lab = lesson(None);
    let task = predict(&mut lab, "One");
    assert_eq!(all(&task, "met"), [false, false]);
    let create = all(&task, "commands")[0][0]["line"].clone();
    assert!(create.as_str().unwrap().contains("two  spaces"));
    answer(&mut lab, "hint");
    answer(&mut lab, "solution");
    let panel = send(&mut lab, json!({ "run": create }))["lesson"].take();
    assert_eq!(all(&panel, "met"), [false, true]);
    assert_eq!(all(&panel, "tone"), ["hint", "hint"], "the hint and the solution, and no repetition of either");
    let panel = send(&mut lab, json!({ "run": "docker service scale web=0" }))["lesson"].take();
    assert_eq!(all(&panel, "met"), [false, false]);
}

#[test]
fn the_button_of_a_hint_says_if_it_shows_the_answer_to_a_challenge() {
    let challenge = LESSON.replace("do = [", "challenge = true\npar = 2\nsolution = [");
    let challenge = challenge.replace(r#" && ran("docker service ls")"#, "");
    let text = TEXT.replace("Second hint.", "Run `docker service create --name web --label 'a=two  spaces' nginx`.");
    let mut lab = lesson_of(&challenge, &text, None);
    assert_eq!(all(&predict(&mut lab, "One"), "kind"), ["wait", "hint", "again"]);
    assert_eq!(all(&answer(&mut lab, "hint"), "kind"), ["wait", "answer", "again"]);
    assert_eq!(all(&answer(&mut lab, "hint"), "kind"), ["wait", "solution", "again"]);
}

#[test]
fn each_students_buttons_choose_the_option_that_they_show() {
    for student in ["s1", "s2", "s3", "s4"] {
        for (option, tones) in [("One", &["success", "success"][..]), ("Two", &["success", "info", "failure"])] {
            let mut lab = lesson(Some(student));
            let task = predict(&mut lab, option);
            for line in all(all(&task, "commands")[0], "line") {
                send(&mut lab, json!({ "run": line }));
            }
            assert_eq!(all(&json!(lab.panes())["lesson"], "tone"), tones, "{student} {option}");
        }
    }
}

#[test]
fn the_past_has_no_actions_and_the_terminal_ui_gets_its_text_back() {
    let mut lab = lesson(None);
    predict(&mut lab, "One");
    send(&mut lab, json!({ "run": "mark before; wait 5s" }));
    let past = send(&mut lab, json!({ "run": "seek before" }))["lesson"].take();
    assert_eq!((&past["past"], &past["actions"]), (&json!(true), &json!([])));
    assert_ne!(send(&mut lab, json!("now"))["lesson"]["actions"], json!([]));
    lab.use_panes(false);
    assert!(lab.lesson_text().unwrap().contains("Create a service."));
}

#[test]
#[ignore = "slow"]
fn an_incident_shows_neither_its_cause_nor_whether_a_diagnosis_is_right() {
    let (catalogue, request) = (Catalogue::read(&Sources::new()).unwrap(), Request::new(1, None).unwrap());
    let exercise = Exercise::start(&catalogue, &request, 1, None, Some(80), Locale::ENGLISH).unwrap();
    let mut lab = Lab::new(exercise.timeline, Config::default(), Vec::new());
    lab.watch(exercise.presenter);
    let mut lab = graphical(lab);
    let panes = json!(lab.panes());
    assert_eq!(panes["output"], json!([]));
    assert!(!panes.to_string().contains(&format!("\"{}\"", request.causes(&catalogue, 1).unwrap()[0])));

    let lines = all(all(&panes, "groups")[0], "line");
    let unmarked = |panel: Value| panel.to_string().replace("\"chosen\":true", "\"chosen\":false");
    let first = unmarked(answer(&mut lab, lines[0].as_str().unwrap()));
    for line in lines {
        assert_eq!(unmarked(answer(&mut lab, line.as_str().unwrap())), first);
    }
}

#[test]
fn no_rewrite_of_the_history_closes_a_modified_editor() {
    let rewrites: [fn(&mut Lab); 4] = [
        |lab| _ = answer(lab, "again"),
        |lab| _ = answer(lab, "back"),
        |lab| _ = lab.act(Action::Undo),
        |lab| _ = lab.enter("fork"),
    ];
    for rewrite in rewrites {
        let mut lab = lesson(None);
        for line in ["", "a", "2", "echo saved > notes", "nano notes"] {
            answer(&mut lab, line);
        }
        send(&mut lab, json!({ "edit": "typed\n" }));
        rewrite(&mut lab);
        let editor = json!(lab.panes())["editor"].take();
        assert_eq!((&editor["text"], &editor["modified"]), (&json!("typed\n"), &json!(true)));
        assert!(send(&mut lab, json!({ "save": { "text": "typed\n", "close": true } }))["editor"].is_null());
        let replayed = Session::replay(&lab.timeline().recording()).unwrap().session;
        let file = replayed.world().hosts()[0].engine.paths.written().file("/home/lab/notes").unwrap();
        assert_eq!(&*file.content, b"typed\n");
    }
}

/// A lesson whose only trial has failed.
fn with_failed_trial() -> Lab {
    let check = r#"after("docker service update -d --image nothing:1 web; wait 20s", services["web"].live == 1)"#;
    let lesson = LESSON.replace(r#"ran("docker service ls")"#, check);
    let mut lab = lesson_of(&lesson, &TEXT.replace("done =", "missing = [\"It went down.\"]\ndone ="), None);
    for line in ["", "a", "2", "docker service create -d --name web nginx; wait 30s"] {
        answer(&mut lab, line);
    }
    lab.pass(swarmlab::internals::engine::Duration::from_secs(40));
    lab
}

#[test]
#[ignore = "slow"]
fn a_trial_opens_in_the_views_and_no_input_there_reaches_the_students_lab() {
    use rand::{SeedableRng, seq::IndexedRandom};
    let mut lab = with_failed_trial();
    super::render(&mut lab, (80, 24));
    let panel = answer(&mut lab, "goal").to_string();
    assert!(panel.contains("web.1 (rejected)"), "{panel}");
    let recording = lab.timeline().recording().to_text();
    assert_eq!(answer(&mut lab, "trial 1")["phase"], "trial");
    for (time, replicas) in [("0s", "1/1"), ("now", "0/1")] {
        answer(&mut lab, &format!("seek {time}"));
        let output = send(&mut lab, json!({ "run": "docker service ls" }))["output"].to_string();
        assert!(output.contains(replicas), "{output}");
    }
    let lines = ["fork", "undo", "again", "", "kill m1", "nano a", "wait 1m", "why", "why web.1", "trial", "mark a"];
    let actions = [
        Action::Undo,
        Action::Fork,
        Action::StepOn,
        Action::StepBack,
        Action::TurnBack,
        Action::TurnOn,
        Action::Earlier,
        Action::Later,
        Action::Pause,
        Action::Mark,
        Action::View(2),
        Action::View(4),
    ];
    let mut random = rand_chacha::ChaCha8Rng::seed_from_u64(1);
    for _ in 0..100 {
        lab.act(*actions.choose(&mut random).unwrap());
        lab.pass(swarmlab::internals::engine::Duration::from_secs(1));
        super::render(&mut lab, (80, 24));
        assert_eq!(answer(&mut lab, lines.choose(&mut random).unwrap())["phase"], "trial");
        assert_eq!(lab.timeline().recording().to_text(), recording);
    }
    assert_eq!(answer(&mut lab, "back")["phase"], "task");
    assert_eq!(lab.timeline().recording().to_text(), recording);
}

#[test]
#[ignore = "slow"]
fn a_trial_plays_from_its_disruption_and_pauses_at_its_harm() {
    let mut lab = with_failed_trial();
    lab.enter("trial 1");
    assert!(lab.speed() > 0);
    lab.advance(std::time::Duration::from_secs(1), &|| true);
    assert!(lab.speed() > 0);
    lab.advance(std::time::Duration::from_secs(8), &|| true);
    assert_eq!(lab.speed(), 0);
    assert!(send(&mut lab, json!({ "run": "docker service ls" }))["output"].to_string().contains("0/1"));
}
