//! `swarmlab lesson record`: drafts from sessions with mistakes, and the checks derived for them.

use super::*;
use crate::support::sandbox::Sandbox;
use swarmlab::internals::lesson::draft::Draft;

/// Records a script, and returns the notes and the lesson that `lesson record` makes of it. The lesson must be valid.
fn record(sandbox: &Sandbox, script: &str) -> (String, Arc<Lesson>) {
    sandbox.run("shell --managers 1 --workers 2 --record demo.rec", script);
    let result = sandbox.run("lesson record demo.rec demo", "");
    assert_eq!(result.status, Some(0), "{}", result.stderr);
    let file = |name: &str| (name.to_owned(), sandbox.read(&format!("lessons/{name}")));
    let (course, errors) =
        Course::read("lessons", &["course.toml", "01-demo/lesson.toml", "01-demo/en.toml"].map(file).into());
    assert!(errors.is_empty(), "{}", errors[0].render());
    let lesson = course.lessons[0].lesson.clone().unwrap();
    let problems = validate(&lesson);
    assert!(problems.is_empty(), "{problems:?}\n{}", file("01-demo/lesson.toml").1);
    (result.stderr, lesson)
}

/// Whether these commands complete the first step that the solutions of the `solved` earlier steps leave.
fn completes(lesson: &Arc<Lesson>, solved: usize, commands: &str) -> bool {
    let (mut timeline, mut guide) = Guide::open(lesson, None, None).unwrap();
    let solutions =
        lesson.steps[..solved].iter().map(|step| step.solution.iter().map(Line::source).collect::<Vec<_>>().join("\n"));
    for text in solutions.chain([commands.to_owned()]) {
        guide.next(&mut timeline);
        let (learner, until) = (guide.learner, timeline.now() + Duration::from_minutes(1));
        guide.enter(&mut timeline, learner, &text).unwrap();
        guide.run_terminal(&mut timeline, learner, until);
        guide.work(&mut timeline, until);
    }
    guide.flow.phase() == Phase::Done
}

#[test]
#[ignore = "slow"]
fn mistakes_are_left_out_and_checks_read_the_state() {
    let script = "docker service create -d --name web -p 80:80 my/app:1\n\
                  docker service sacle web=5; docker service scale wbe=5; docker service scale -d web=5\n\
                  htop\nkill w9\ndocker buildx ls\nkill w1\ndocker node ls\ndocker service rm web\n";
    let (notes, lesson) = record(&Sandbox::empty("record-mistakes"), script);
    for mistake in ["sacle", "wbe=5", "htop", "kill w9", "docker buildx ls"] {
        assert!(notes.contains(mistake), "{mistake}: {notes}");
    }
    let faults: Vec<_> = lesson.steps.iter().map(|step| step.fault.as_ref().map(Line::source)).collect();
    assert_eq!(faults, [None, None, Some("kill w1"), None]);
    assert!(lesson.steps.iter().all(|step| !step.check.source().contains("ran(")));
    assert!(completes(&lesson, 1, "docker service update -d --replicas 5 web"));
    assert!(!completes(&lesson, 1, "docker service scale -d web=4"));
    assert!(!completes(&lesson, 0, "docker service create -d --name web my/app:1"), "the port is missing");
}

#[test]
#[ignore = "slow"]
fn an_uploaded_file_becomes_part_of_the_solution() {
    let sandbox = Sandbox::empty("record-upload");
    sandbox.write("app.yml", "services:\n  web:\n    image: nginx\n");
    let (notes, lesson) = record(&sandbox, "put app.yml as stack.yml\ndocker stack deploy -c stack.yml app\n");
    assert_eq!((notes.as_str(), lesson.steps.len()), ("", 1));
    assert!(lesson.steps[0].check.source().contains("app_web"));
}

#[test]
#[ignore = "slow"]
fn only_the_last_save_of_an_edited_file_is_kept() {
    let mut timeline = Timeline::new(Session::new(&WorldConfig::swarm(3, 1, 0)));
    timeline.enable_editor();
    let terminal = timeline.open(HostId(0), Some(80));
    let run = |timeline: &mut Timeline, line: &str| {
        timeline.enter(terminal, line).unwrap();
        timeline.run_terminal(terminal, timeline.now() + Duration::from_secs(10));
    };
    run(&mut timeline, "nano stack.yml");
    timeline.save_edit(terminal, b"services: [").unwrap();
    timeline
        .save_edit(terminal, b"services:\n  web:\n    image: nginx\n    command: echo $$HOME\nx-end: |\n  EOF\n")
        .unwrap();
    timeline.close_editor(terminal);
    run(&mut timeline, "docker stack deploy -c stack.yml app");
    let draft = Draft::of_recording(&timeline.recording(), "demo").unwrap();
    let lesson = parse_lesson("lesson.toml", &draft.text).unwrap();
    assert_eq!((draft.omitted.len(), lesson.steps[0].solution.len()), (0, 2), "{draft:?}");
    assert!(lesson.steps[0].solution[0].source().contains("    command: echo $$HOME\n"));
}

#[test]
#[ignore = "slow"]
fn a_recording_of_nothing_but_mistakes_creates_no_files() {
    let sandbox = Sandbox::empty("record-nothing");
    sandbox.run("shell --record demo.rec", "dokcer ps\n");
    let result = sandbox.run("lesson record demo.rec demo", "");
    assert!(result.status == Some(2) && result.stderr.contains("dokcer"), "{}", result.stderr);
    assert!(!sandbox.0.join("lessons").exists());
}
