//! Causes that instructors add: invalid files are located, and unsound causes fail the verification.

use super::{CHOSEN, Catalogue, Request, Sources, catalogue, only, verify};
use crate::support::sandbox::Sandbox;
use crate::support::{root, sample};

fn edited(from: &str, to: &str) -> Sources {
    let edit = |(path, text): (String, String)| {
        assert!(text.contains(from), "{from}");
        (path, text.replacen(from, to, 1))
    };
    only("label-removed").into_iter().map(edit).collect()
}

#[test]
fn mistakes_are_reported_with_their_position() {
    for (from, to, expected) in [
        ("%db_node%", "%db_nod%", "%db_node%"),
        ("since = 1\n", "", "since"),
        ("solution =", "soluton =", "`solution`"),
        ("since = 1", "since = 2\nuntil = 2", "until"),
        ("topic = \"chosen\"", "topic = \"My Topic\"", "topic"),
        ("[en]", "[[require]]\nholds = 'service.size() > 1'\nen = 'x'\n[en]", "service"),
        ("uses =", "choose = { x = [] }\nuses =", "`x`"),
    ] {
        let errors = Catalogue::read(&edited(from, to)).expect_err(to);
        let text = errors[0].render();
        assert!(text.contains("label-removed.toml:") && text.contains(expected), "{text}");
    }
}

#[test]
fn verification_finds_unsound_causes() {
    let edits = [
        ("--label-rm storage", "--label-add other=1", "symptom"),
        ("--label-add storage=ssd %db_node%", "--label-add storage=hdd %db_node%", "solution"),
        ("wrong = [", "wrong = ['docker node update --label-add storage=ssd %db_node%', ", "`wrong`"),
    ];
    for (from, to, expected) in sample(edits, 3) {
        let trial = verify(&catalogue(&edited(from, to)), &Request::new(1, Some(CHOSEN)).expect("valid"), 1);
        let problems = trial.expect("generated").problems;
        assert!(problems.concat().contains(expected), "{to}: {problems:?}");
    }
}

#[test]
fn the_documented_cause_is_sound() {
    let page = std::fs::read_to_string(root().join("docs/incidents.md")).expect("readable");
    let example = page.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next()).expect("an example");
    let sandbox = Sandbox::empty("incident-example");
    sandbox.write("lessons/incidents/causes/paused-workers.toml", example);
    sandbox.ok("incident --verify 1 --level 1 --topic maintenance", "");
    for line in
        ["incident --topic nosuch", "incident --level 4", "incident --record x.toml", "incident --course nosuch"]
    {
        assert_eq!(sandbox.run(line, "").status, Some(2), "{line}");
    }
}
