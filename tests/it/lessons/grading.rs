//! `swarmlab grade` on edited, hostile, repeated and oddly named recordings.

use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};

const GOOD: &str = "class/student-1.rec";
const CUSTOM: &str = "custom/student-3.rec";

fn column(grades: &[Value], key: &str) -> Value {
    grades.iter().map(|grade| grade[key].clone()).collect()
}

#[test]
#[ignore = "slow"]
fn differences_from_an_old_release_are_graded_with_a_remark() {
    let sandbox = Sandbox::with_fixtures("grade-old");
    let edits = [
        ("model = \"0.1.0\"", "model = \"0.0.9\""),
        ("fingerprint = \"9", "fingerprint = \"8"),
        ("Ready to accept connections", "Ready"),
        ("fingerprint = ", "# fingerprint = "),
    ];
    for (index, (from, to)) in edits.iter().enumerate() {
        sandbox.write(&format!("old/{index}.rec"), &sandbox.read(GOOD).replace(from, to));
    }
    let grades = sandbox.grades("old");
    assert_eq!(column(&grades, "points"), json!([79, 79, 79, 79]));
    // The model and the image catalogue have changed since 0.1.0, and the four histories are identical. The last file
    // also lacks its fingerprint. Only the first, whose model is unknown, does not run under earlier rules.
    assert_eq!(grades.iter().map(|grade| grade["remarks"].as_array().unwrap().len()).collect::<Vec<_>>(), [3, 4, 4, 5]);
}

#[test]
#[ignore = "slow"]
fn a_recording_is_graded_against_its_own_revision() {
    let sandbox = Sandbox::with_fixtures("grade-revision");
    let points = || sandbox.grades(&format!("{CUSTOM} --course custom/lessons"))[0]["points"].clone();
    let lesson = "custom/lessons/01-own-scale/lesson.toml";
    let first = sandbox.read(lesson);
    sandbox.edit(lesson, "revision = 1", "revision = 2");
    assert_eq!(points(), 12);
    sandbox.edit(lesson, "ran(\"docker service scale\")", "ran(\"docker service ls\")");
    assert_eq!(points(), 2);
    sandbox.write("custom/lessons/01-own-scale/revisions/1.toml", &first);
    assert_eq!(points(), 12);
}

#[test]
#[ignore = "slow"]
fn claiming_an_old_model_earns_no_points() {
    let sandbox = Sandbox::with_fixtures("grade-forged");
    let honest = sandbox.read(CUSTOM);
    let forgeries = [
        honest.replace("docker service scale web=3", "true"),
        honest.replace("--replicas 2", "--replicas 1").replace("web=3", "web=2"),
        honest.replace("terminal = 1", "terminal = 0"),
    ];
    for (index, text) in forgeries.iter().enumerate() {
        sandbox.write(&format!("forged/{index}.rec"), text);
    }
    let grades = sandbox.grades("forged --course custom/lessons");
    assert_eq!(column(&grades, "state"), json!(["open", "open", "refused"]));
    assert_eq!(column(&grades, "points"), json!([2, 2, 0]), "only the prediction was really answered");
    sandbox.edit("class/student-2.rec", "unhealthy web.1", "note web.1");
    assert_eq!(sandbox.grades("class/student-2.rec")[0]["state"], "refused");
}

#[test]
#[ignore = "slow"]
fn attempts_are_grouped_by_student_and_copies_are_refused() {
    let sandbox = Sandbox::with_fixtures("grade-attempts");
    sandbox.copy_in(&sandbox.0.join("custom/lessons"), "lessons");
    let learn = "learn own-scale --student s1 --record c/s1.rec --lang en";
    let output = sandbox.ok(learn, "\na\n2\n");
    assert!(output.replace('\n', " ").contains("--student s1 --record c/s1.rec --lang en"), "{output}");
    sandbox.ok(learn, "solution\ndocker service scale web=3\n\n");
    let first = sandbox.read("c/s1.rec");
    sandbox.ok(learn, "\na\n2\ndocker service scale wbe=3\ndocker service scale web=3\n\n");
    sandbox.write("c/s1-2.rec", &sandbox.read("c/s1.rec"));
    sandbox.write("c/s1.rec", &first);
    sandbox.write("c/s2.rec", &sandbox.read("c/s1.rec"));
    sandbox.write("c/x_Student-3_lab.rec", &sandbox.read(CUSTOM));
    let grades = sandbox.grades("c --personal --pass-mark 80 --report pages");
    assert_eq!(column(&grades, "student"), json!(["s1", "s1", "s2", "student-3"]));
    assert_eq!(column(&grades, "points"), json!([7, 12, 0, 12]));
    assert_eq!(column(&grades, "state"), json!(["open", "passed", "refused", "passed"]));
    assert_eq!(column(&grades[..2], "best"), json!([false, true]));
    assert_eq!(grades[1]["steps"][0]["failed_attempts"], 1);
    assert!(sandbox.read("pages/student-s1-own-scale-2.html").contains("scale wbe=3"));
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn names_stay_text_and_every_recording_gets_a_page() {
    let sandbox = Sandbox::with_fixtures("grade-names");
    let good = sandbox.read(CUSTOM);
    for name in ["a 1.rec", "a_1.rec", "sub/a_1.rec", "b.REC", "c\x1b\u{ffff}.rec"] {
        sandbox.write(&format!("c/{name}"), &good);
    }
    sandbox.write("c/notes\x1b.txt", "not a recording");
    sandbox.write("c/markup.rec", &good.replace("own-scale rev", r#"x\"><b>BOLD rev"#));
    sandbox.write("c/path.rec", &good.replace("own-scale rev", "x/../../../q rev"));
    let result = sandbox.run("grade c --course custom/lessons --report pages --junit j.xml", "");
    assert!(result.stderr.contains("notes"), "{}", result.stderr);
    assert!(!(result.stdout + &result.stderr).contains('\x1b'));
    assert_eq!(std::fs::read_dir(sandbox.0.join("pages")).unwrap().count(), 8);
    assert!(!sandbox.read("pages/class.html").contains("<b>"));
    let junit = sandbox.read("j.xml");
    assert!(!junit.contains(['\x1b', '\u{ffff}']));
    assert_eq!(junit.matches("<testcase").count(), junit.matches("classname=").count());
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn a_recording_over_its_budget_does_not_stop_the_class() {
    let sandbox = Sandbox::with_fixtures("grade-budget");
    let good = sandbox.read(CUSTOM);
    let endless = good.replace("[end]\nat = \"21.691s\"", "[end]\nat = \"700h\"");
    sandbox.write("c/a.rec", &endless.replace("event = 847", "event = 9000000000"));
    // Each container stays within the shell's limits, but together they need 3 GB.
    let script =
        "a=x; for i in $(seq 20); do a=$a$a; done; b=$a; c=$a; d=$a; e=$a; f=$a; g=$a; h=$a; j=$a; k=$a; sleep 1d";
    let greedy = format!("docker service create --replicas 300 alpine sh -c '{script}'");
    sandbox.write("c/b.rec", &good.replace("docker service scale web=3", &greedy));
    sandbox.write("c/c.rec", &good);
    assert_eq!(column(&sandbox.grades("c --course custom/lessons"), "state"), json!(["unknown", "unknown", "passed"]));
    sandbox.write("slow.rec", &endless.replace("web=3", "web=3; while true; do docker node ls; sleep 1; done"));
    let result = sandbox.run("grade slow.rec --course custom/lessons --timeout 1", "");
    assert!(result.status == Some(2) && result.stdout.contains("slow,,unknown,0"), "{}", result.stdout);
}
