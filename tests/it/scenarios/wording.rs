//! Checks see only what swarmlab prints today. A lesson that quotes an earlier phrase gives no grade rather than a false one.

use crate::support::root;
use crate::support::sandbox::Sandbox;

#[test]
#[ignore = "slow"]
fn a_release_that_does_not_serve_is_not_healthy() {
    let sandbox = Sandbox::empty("wording-healthy");
    sandbox.copy_in(&root().join("tests/cases/outages"), ".");
    assert_eq!(sandbox.run("run healthy.toml", "").status, Some(1));
    sandbox.edit("healthy.toml", "image nginx:1.27 calls=http://db/\n", "");
    sandbox.ok("run healthy.toml", "");
}

#[test]
fn an_earlier_phrase_does_not_match_whatever_the_key_says() {
    let sandbox = Sandbox::empty("wording-key");
    for key in ["", "wording = 'any'", "wording = 'current'"] {
        for (phrase, status) in [(" 2 failed", 0), (" 2 not", 1)] {
            let head = format!("format = 1\nname = 's'\nduration = '5s'\nstrict = false\ncluster.managers = 1\n{key}");
            let step = "[[step]]\nat = '0s'\nrun = 'load http://m1:80/ rate=2/s for=1s'";
            sandbox.write("s.toml", &format!("{head}\n{step}\n[[output]]\nstep = 1\ncontains = '{phrase}'\n"));
            assert_eq!(sandbox.run("run s.toml", "").status, Some(status), "{key} {phrase}");
        }
    }
}

#[test]
fn an_attempt_that_lacks_only_a_reworded_phrase_gets_its_grade_once_that_is_replaced() {
    let sandbox = Sandbox::empty("wording-lesson");
    sandbox.copy_in(&root().join("tests/cases/students/lessons"), "lessons");
    let (file, load) = ("lessons/01-one/lesson.toml", "load http://m1:80/ rate=2/s for=1s");
    sandbox.edit(file, "do = [\"docker node ls\"]", &format!("do = [\"{load}\"]"));
    sandbox.edit(file, "ran(\"docker node ls\")", "printed(\"load\", \" 2 failed\")");
    sandbox.write("roster.csv", "Username,Grade,Maximum grade\ns1,77,100\ns2,77,100\ns3,77,100\ns4,77,100\n");
    // s2 leaves without Enter, s3 sends other requests, and s4 none.
    let typed = [format!("{load}\n"), load.into(), load.replace("2/s", "3/s"), "hosts".into()];
    for (student, lines) in (1..).zip(typed) {
        sandbox.run(&format!("learn one --student s{student} --record class/s{student}.rec"), &format!("\n{lines}\n"));
    }
    let states = || {
        let grades = sandbox.grades("class --roster roster.csv --gradebook upload.csv");
        Vec::from_iter(grades.iter().map(|grade| grade["state"].as_str().unwrap().to_owned()))
    };
    assert_eq!(states(), ["passed", "passed", "open", "open"]);

    sandbox.edit(file, " 2 failed", " 2 not");
    assert_eq!(states(), ["unknown", "unknown", "unknown", "open"]);
    assert!(sandbox.read("upload.csv").contains("s1,77,100\ns2,77,100\n"));
    assert!(sandbox.run("grade class/s1.rec", "").stdout.contains(" 2 not"));

    sandbox.edit(file, " 2 not", " 2 failed");
    assert_eq!(states(), ["passed", "passed", "open", "open"]);
}
