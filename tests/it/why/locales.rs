//! Translations.

use super::harness::WhyHarness;
use crate::support::{ProcessOutput, parse_scenario, program, snapshot_settings};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::Timeline;

const SCRIPT: &str = "docker service create -d --name web --replicas 2 -p 80:80 nginx; wait 10s; kill w1; wait 30s; \
                      open http://m1:80";

fn cluster_after_script() -> WhyHarness {
    let mut lab = WhyHarness::swarm(0, 1, 2);
    lab.run(SCRIPT);
    lab
}

fn russian() -> Locale {
    Locale::find("ru").expect("Russian is built in")
}

#[test]
fn prompt_answers_in_the_session_locale() {
    let mut lab = cluster_after_script();
    for locale in [Locale::ENGLISH, russian()] {
        lab.session.set_locale(locale);
        let subjects = ["web.2", "w1", "leader", "request", "request 9", "wbe"];
        let transcript =
            subjects.map(|subject| format!("$ why {subject}\n{}", lab.run(&format!("why {subject}")))).join("\n");
        snapshot_settings().bind(|| insta::assert_snapshot!(format!("why_prompt_{}", locale.code()), transcript));
    }
}

#[test]
#[ignore = "slow"]
fn timeline_and_subcommand_answer_in_the_chosen_locale() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join("why.rec").display().to_string();
    let swarmlab =
        |args: &[&str]| ProcessOutput::from(program(args).env("SWARMLAB_LANG", "ru").output().expect("it starts"));
    let script = format!("{SCRIPT}; why w1");
    let shell = swarmlab(&["shell", "--managers", "1", "--workers", "2", "--record", &file, "-c", &script]);
    let session = cluster_after_script().session;
    let expected = session.diagnose("w1").expect("the node exists").render(russian());
    assert_eq!(swarmlab(&["why", &file, "w1"]).stdout, expected);
    assert!(shell.stdout.ends_with(&expected), "{}", shell.stdout);
    let error = session.diagnose("wbe").expect_err("no such subject").render(russian());
    assert_eq!(swarmlab(&["why", &file, "wbe"]).stderr, format!("swarmlab: {error}\n"));

    let (mut timeline, _) = Timeline::replay(&session.recording()).expect("the recording replays");
    timeline.set_locale(russian());
    assert_eq!(timeline.why("w1"), Ok(expected));
}

#[test]
fn the_chain_of_events_matches_only_if_it_was_printed() {
    let scenario = parse_scenario(
        r#"
        format = 1
        name = "previous"
        duration = "1m"
        cluster = { managers = 1, workers = 0 }
        step = [
            { name = "create", at = "0s", run = "docker service create -d --name db postgres:16" },
            { name = "cause", at = "30s", run = "why db" },
            { name = "chain", at = "30s", run = "why db --events" },
        ]
        output = [
            { step = "cause", contains = "because task db.1 was created" },
            { step = "chain", contains = "because task db.1 was created" },
        ]
        "#,
    );
    let passed: Vec<bool> = scenario.run(&RunOptions::default()).outputs.iter().map(Vec::is_empty).collect();
    assert_eq!(passed, [false, true]);
}
