//! The program works outside the checkout.

use crate::support::sandbox::Sandbox;

#[test]
#[ignore = "slow"]
fn built_in_scenarios_work_by_name() {
    let sandbox = Sandbox::empty("built-in");
    let from_file = crate::support::run_program(&["run", "scenarios/lose-quorum.toml"]).stdout;
    assert_eq!(sandbox.ok("run lose-quorum", "").lines().last(), from_file.lines().last());
    sandbox.ok("why lose-quorum leader", "");
    assert!(sandbox.run_with(&["shot", "--keys", "end enter"], "").stdout.contains("lose-quorum"));
    let typo = sandbox.run("run lose-qourum", "");
    assert!(typo.status == Some(2) && typo.stderr.contains("lose-quorum"));
}

#[test]
fn new_writes_passing_scenarios_and_never_overwrites() {
    let sandbox = Sandbox::empty("new");
    let (_, with_files) =
        crate::support::bundled_scenarios().into_iter().find(|(_, scenario)| !scenario.files.is_empty()).unwrap();
    sandbox.ok("new first", "");
    sandbox.ok(&format!("new tests/second --from {}", with_files.name), "");
    let json: serde_json::Value = sandbox.ok("run first.toml tests/second.toml --json -", "").parse().unwrap();
    assert_eq!([&json[0]["scenario"], &json[1]["scenario"]], ["first", "second"]);
    sandbox.write("first.toml", "mine");
    for line in ["new first", "new a*b", "new third --from nothing"] {
        assert_eq!(sandbox.run(line, "").status, Some(2), "{line}");
    }
    assert_eq!(sandbox.read("first.toml"), "mine");
}

#[test]
fn the_man_page_covers_subcommands_and_flags() {
    let page = Sandbox::empty("man").ok("man", "");
    assert!([".TH swarmlab 1", "swarmlab lesson new", r"\-\-seeds"].iter().all(|part| page.contains(part)), "{page}");
}

#[test]
fn a_new_lesson_is_checked_and_an_incident_opens() {
    let sandbox = Sandbox::empty("install-teaching");
    let screen = sandbox.ok("incident --plain --seed 1", "docker version\n");
    assert!(screen.contains("29.7.2"), "{screen}");
    sandbox.ok("lesson new own", "");
    sandbox.ok("lesson check lessons", "");
    sandbox.edit("lessons/01-own/lesson.toml", "do = [\"docker node ls\"]", "do = [\"hosts\"]");
    assert_ne!(sandbox.run("lesson check lessons", "").status, Some(0));
}
