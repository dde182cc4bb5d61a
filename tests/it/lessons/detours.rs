//! The detours of `swarmlab check` find deliberate flaws, and pass the same lessons once they are fixed.

use super::straying::course_with;
use super::*;
use swarmlab::internals::lesson::revision;
use swarmlab::internals::lesson::trial::{Finding, Flaw, try_detours};

const INDEX: &str = "format = 1\n[[lesson]]\nid = \"demo\"\n";

const KEEP: &str = r#"keep = ["swarm", "service web"]"#;

const LOOK: &str = r#"
[[step]]
id = "look"
do = ["docker service ls"]
check = 'ran("docker service ls")'
"#;

/// A course of one lesson, with `top` above its cluster and `done` as the result of each step in English.
fn demo(top: &str, steps: &str, done: &str) -> Sources {
    let logic = format!(
        r#"format = 1
id = "demo"
revision = 1
minutes = 1
commands = ["docker service ls", "docker service ps", "docker service update", "docker run", "docker ps"]
prelude = ["docker service create --name web --replicas 2 --publish 80:80 --quiet nginx"]
{top}
[cluster]
managers = 1
workers = 1
{steps}"#
    );
    let lesson = parse_lesson("lesson.toml", &logic).unwrap_or_else(|errors| panic!("{}", errors.render()));
    let mut text = String::from("title = 'a'\ngoal = 'b'\nintro = 'c'\nrecap = ['d', 'e']\n");
    for step in &lesson.steps {
        text += &format!("[step.{}]\ntitle = 'f'\ntext = 'g'\nhints = ['h']\nbroken = 'i'\ndone = '{done}'\n", step.id);
        text += &format!("missing = {:?}\n", vec!["j"; step.check.unspoken(step.challenge).len()]);
        text += if step.fault.is_some() { "fault = 'k'\n" } else { "" };
    }
    for prediction in lesson.steps.iter().flat_map(|step| &step.predictions) {
        text += &format!("[predict.{}]\nask = 'l'\n", prediction.id);
        text.extend(prediction.options.iter().map(|option| format!("{} = {{ text = 'm', why = 'n' }}\n", option.id)));
    }
    let files = [
        ("course.toml", INDEX.to_owned()),
        ("misconceptions.toml", "[wrong]\nen = 'o'\n".to_owned()),
        ("01-demo/lesson.toml", logic),
        ("01-demo/en.toml", text),
    ];
    files.into_iter().map(|(path, text)| (path.to_owned(), text)).collect()
}

fn findings(sources: &Sources) -> Vec<Finding> {
    let (course, errors) = Course::read("lessons", sources);
    assert!(errors.is_empty(), "{}", errors[0].render());
    let entry = &course.lessons[0];
    let report = try_detours(entry.lesson.as_ref().unwrap(), &entry.words.values().map(|it| &**it).collect::<Vec<_>>());
    assert!(report.played > 0, "the solutions do not work");
    report.findings
}

#[track_caller]
fn assert_found(findings: &[Finding], step: &str, flaw: Flaw, detour: &str) {
    let matches = |found: &Finding| found.step == step && found.flaw == flaw && found.detour.contains(detour);
    assert!(findings.iter().any(matches), "no {flaw:?} in `{step}` after `{detour}`: {findings:#?}");
}

#[track_caller]
fn assert_passes(sources: &Sources) {
    let findings = findings(sources);
    assert!(findings.is_empty(), "{findings:#?}");
}

#[test]
#[ignore = "slow"]
fn the_released_lesson_9_completes_falsely_after_leave_and_init() {
    let (course, sources) = course_with("09-");
    let released = revision(course.find("lost-quorum").unwrap().1, &sources, 2).unwrap();
    let found = try_detours(&released, &[]).findings;
    assert_found(&found, "for-good", Flaw::FalseCompletion, "docker swarm leave --force; docker swarm init");
    assert_found(&found, "look", Flaw::FalseCompletion, "docker service scale");
    assert_found(&found, "look", Flaw::DeadEnd, "docker service rm web");
}

#[test]
fn a_check_of_the_command_alone_completes_falsely() {
    let found = findings(&demo("", LOOK, "Two replicas."));
    for detour in ["service rm web (in", "service rm web (before", "web=5", "swarm leave"] {
        assert_found(&found, "look", Flaw::FalseCompletion, detour);
    }
    assert_passes(&demo(KEEP, LOOK, "Two replicas."));
}

#[test]
fn changes_does_not_exempt_a_step() {
    let found = findings(&demo(KEEP, &format!("{LOOK}changes = ['service web']"), "Two replicas."));
    assert_found(&found, "look", Flaw::FalseCompletion, "service rm web");
}

#[test]
#[ignore = "slow"]
fn a_typo_or_another_host_that_completes_a_step_is_found() {
    let update =
        "[[step]]\nid = 'update'\ndo = ['docker service update -d web --image nginx:1.26']\nchanges = ['image']\n";
    let found = findings(&demo(KEEP, &format!("{update}check = 'ran(\"docker service update\")'"), "Updated."));
    assert_found(&found, "update", Flaw::FalseCompletion, "nginx:1.62");

    let steps = r#"
[[step]]
id = "run"
do = ["docker run -d --name tool nginx"]
check = 'ran("docker run")'
[[step]]
id = "list"
do = ["docker ps"]
check = 'printed("docker ps", "tool")'
"#;
    assert_found(&findings(&demo(KEEP, steps, "Done.")), "list", Flaw::DeadEnd, "on w1; docker run");
}

#[test]
#[ignore = "slow"]
fn fixed_feedback_contradicts_a_late_or_attached_experiment() {
    let step = r#"
[[step]]
id = "measure"
fault = "kill w1"
do = ["load http://m1:80/ rate=5/s for=10s"]
check = 'printed("load", "requests")'
"#;
    assert_found(&findings(&demo(KEEP, step, "Some failed.")), "measure", Flaw::Contradiction, "wait 2m");
    let mut sources = demo(KEEP, step, "@{requests.failed} failed.");
    assert_passes(&sources);
    // Every language must follow the run.
    let russian = sources["01-demo/en.toml"].replace("@{requests.failed} failed.", "Были ошибки.");
    sources.insert("01-demo/ru.toml".into(), russian);
    assert_found(&findings(&sources), "measure", Flaw::Contradiction, "wait 2m");

    let step = r#"
[[step]]
id = "gap"
do = ["docker service update --detach --force --update-parallelism 0 web", "load http://m1:80/ rate=5/s for=10s"]
check = 'printed("load", "requests")'
"#;
    assert_found(&findings(&demo(KEEP, step, "Some failed.")), "gap", Flaw::Contradiction, "update --force");
}

#[test]
#[ignore = "slow"]
fn a_prediction_must_declare_the_experiment_that_it_depends_on() {
    let step = |experiment: &str| {
        format!(
            r#"
[[step]]
id = "early"
fault = "kill w1"
do = ["docker service ls"]
check = 'ran("docker service ls")'
[[step.predict]]
id = "status"
{experiment}
options = [
  {{ id = "ready", holds = 'nodes["w1"].status == "ready"' }},
  {{ id = "down", holds = 'nodes["w1"].status == "down"', misconception = "wrong" }},
]
"#
        )
    };
    let (experiment, done) = ("experiment = 'time - before(time) < 12.0'", r#"w1 is @{nodes["w1"].status}."#);
    for sources in [demo(KEEP, &step(""), done), demo(KEEP, &step(experiment), "w1 is ready.")] {
        assert_found(&findings(&sources), "early", Flaw::Contradiction, "wait 2m");
    }
    assert_passes(&demo(KEEP, &step(experiment), done));
}

#[test]
#[ignore = "slow"]
fn feedback_on_an_unused_flag_or_with_an_unknown_value_is_found() {
    let step = r#"
[[step]]
id = "renew"
do = ["docker service update --force --quiet web"]
check = '''services["web"].replicas == 2
  && (ran("docker service update --force") || ran("docker service scale web=2"))'''
changes = ["replicas web"]
"#;
    assert_found(&findings(&demo(KEEP, step, "`--force` did it.")), "renew", Flaw::Contradiction, "web=5; wait");
    assert_passes(&demo(KEEP, step, r#"@{ran("docker service update --force") ? "`--force`" : "Scaling"} did it."#));
    let done = r#"@{tasks.filter(t, t.state == "running" && t.node == "w1")[0].name} ran."#;
    let found = findings(&demo(KEEP, &format!("{LOOK}fault = 'kill w1'"), &done.replace("t.state", "t.desired")));
    assert_found(&found, "look", Flaw::Contradiction, "wait 2m");
}

#[test]
fn a_moment_that_passes_silently_is_a_dead_end() {
    let step = r#"
[[step]]
id = "stale"
fault = "kill w1"
do = ["docker service ls"]
check = 'printed("docker service ls", "2/2")'
"#;
    assert_found(&findings(&demo(KEEP, step, "Stale.")), "stale", Flaw::DeadEnd, "wait 2m");
    assert_passes(&demo(KEEP, &format!("{step}never = 'nodes[\"w1\"].status == \"down\"'"), "Stale."));
}

#[test]
#[ignore = "slow"]
fn findings_are_warnings_unless_the_course_asks_for_errors() {
    let home = scratch_folder("detour-levels");
    std::fs::create_dir_all(home.join("01-demo")).unwrap();
    for (path, text) in demo("", LOOK, "Two replicas.") {
        std::fs::write(home.join(path), text).unwrap();
    }
    for (key, status, start) in [("", 0, "warning: "), ("detours = 'error'", 1, "error: "), ("detours = 'off'", 2, "")]
    {
        std::fs::write(home.join("course.toml"), format!("{key}\n{INDEX}")).unwrap();
        let output = program(&["check", &home.display().to_string()]).output().unwrap();
        let errors = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(status), "{errors}");
        assert!(errors.starts_with(start) && errors.contains(".toml:"), "{errors}");
        assert_eq!(String::from_utf8(output.stdout).unwrap().contains(": ok"), status == 0);
    }
    let strict = sources()["course.toml"].lines().any(|line| line.starts_with("detours = \"strict\""));
    assert!(strict, "the bundled course must fail on a detour");
}

#[test]
#[ignore = "slow"]
fn what_beginners_do_is_checked_and_fails_only_a_strict_course() {
    let incomplete = r#"
[[step]]
id = "list"
do = ["docker service ps web"]
solution = ["docker service ls"]
check = 'ran("docker service ls")'
"#;
    let hasty = r#"
[[step]]
id = "update"
do = ["docker service update -d --image nginx:1.26 web", "wait 1m"]
check = 'ran("docker service update")'
changes = ["image"]
"#;
    let failing = r#"
[[step]]
id = "pull"
do = ["docker service update -d --image nowhere:1 web", "wait 10s"]
check = 'services["web"].image.startsWith("nowhere:1")'
stable = "10s"
changes = ["image"]
"#;
    assert_found(&findings(&demo(KEEP, hasty, "Done.")), "update", Flaw::FalseCompletion, "ngixn");
    let declared = format!("{failing}failures = ['web']");
    for (steps, complaint) in [(incomplete, "Tab and Enter"), (failing, "is rejected"), (&declared, "")] {
        let sandbox = crate::support::sandbox::Sandbox::empty("detour-beginners");
        demo(KEEP, steps, "Done.").iter().for_each(|(path, text)| sandbox.write(path, text));
        let levels = [("error", false), ("strict", !complaint.is_empty())];
        // A sampled run tries both levels only on the first lesson.
        let skipped = usize::from(steps != incomplete && !crate::support::full_run());
        for (level, fails) in levels.into_iter().skip(skipped) {
            sandbox.write("course.toml", &format!("detours = '{level}'\n{INDEX}"));
            let output = sandbox.run("check .", "");
            assert_eq!(output.status, Some(fails.into()), "{}", output.stderr);
            assert!(output.stderr.contains(complaint) && output.stderr.is_empty() == complaint.is_empty());
        }
    }
}

#[test]
fn invalid_keep_entries_are_rejected_with_their_position() {
    for entry in ["servce web", "swarm m1", "node m9", "service a b", "service a\\\"b", ""] {
        let text = draft::skeleton("demo") + &format!("changes = [\"{entry}\"]\n");
        let errors = parse_lesson("lesson.toml", &text).expect_err(entry);
        assert_eq!(errors.problems[0].line_and_column(&text).0, text.lines().count(), "{entry}");
    }
}
