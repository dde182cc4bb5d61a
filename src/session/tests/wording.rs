//! Tests that only stored lines can match the output wording of release 0.1.0.

use super::*;

/// Only the old wording of `look` says "nobody leads".
const SCRIPT: &str = "(look) | grep nobody && kill w1";

fn without_quorum() -> TestShell {
    let mut lab = TestShell::of(&WorldConfig::swarm(1, 3, 1));
    lab.out("kill m2; kill m3; wait 30s");
    lab
}

#[test]
fn a_live_filter_sees_only_its_input() {
    let mut lab = without_quorum();
    assert_eq!(lab.run(SCRIPT), (String::new(), String::new(), 1));
    assert_eq!(lab.run("(look) | cat | grep -c nobody"), ("0\n".to_owned(), String::new(), 1));
}

#[test]
fn a_live_line_takes_the_same_branch_in_a_replay() {
    let mut lab = without_quorum();
    lab.run(SCRIPT);
    let recording = Recording::parse(&lab.session.recording().to_text()).unwrap();
    let replayed = Session::replay(&recording).unwrap().session;
    assert_eq!(replayed.terminal(lab.terminal).status, 1);
    assert_eq!(replayed.inputs(), lab.session.inputs());
}

#[test]
fn a_line_from_an_old_recording_matches_the_old_wording() {
    let mut lab = without_quorum();
    lab.session.apply_recorded(&Input::Typed { terminal: lab.terminal, text: SCRIPT.into() }).unwrap();
    let (output, _, status) = lab.finish(lab.terminal);
    assert!(output.contains("nobody leads") && status == 0, "{output}");
    assert_eq!(Session::replay(&lab.session.recording()).unwrap().session.terminal(lab.terminal).status, 0);
    assert_eq!(lab.run("(look) | grep nobody").2, 1, "the next line is live");
}
