//! The cause of an error does not depend on the names that its message quotes.

use super::harness::*;
use super::pattern::*;

/// Parts of Docker's messages for other causes.
const PHRASES: [&str; 7] = [
    "permission denied",
    "is a directory",
    "No such container",
    "Pool overlaps",
    "missing network attachments",
    "Bind for 0.0.0.0:80 failed: port is already allocated",
    "unable to find user x: ",
];

fn answer_after(command: &str) -> WhyOutput {
    let mut lab = WhyHarness::swarm(0, 1, 0);
    lab.run(&format!("{command}; wait 10s"));
    lab.session.diagnose("web").unwrap().into()
}

#[test]
fn a_missing_bind_source_is_found_whatever_its_path() {
    for phrase in PHRASES {
        let create =
            format!("docker service create -d --name web --mount 'type=bind,src=/srv/{phrase}/x,dst=/x' nginx");
        answer_after(&create).assert(&[fact!(cause_bind_missing)]);
    }
}

#[test]
fn an_unknown_user_is_found_whatever_its_name() {
    for phrase in PHRASES.into_iter().filter(|phrase| !phrase.contains(':')) {
        let create = format!("docker service create -d --name web --user '{phrase}' nginx");
        answer_after(&create).assert(&[fact!(cause_unknown_user)]);
    }
}

#[test]
fn a_missing_program_is_not_taken_for_one_that_cannot_be_executed() {
    for phrase in PHRASES {
        let create = format!("docker service create -d --name web --entrypoint '\"{phrase}\"' nginx");
        answer_after(&create).assert(&[fact!(cause_command_one_word)]);
    }
}
