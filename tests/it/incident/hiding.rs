//! Until the submission, no command, completion, view or file gives the cause away.

use super::{Sources, Student, catalogue};
use crate::support::compiled;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use swarmlab::internals::engine::Time;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::lesson::incident::Exercise;
use swarmlab::internals::session::shell::verb::table;
use swarmlab::internals::session::{Recording, Timeline};
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::{Lab, export, keymap};

const ALLOWED: [&str; 10] = ["on", "wait", "open", "load", "boot", "stop", "put", "save", "mark", "help"];

#[test]
#[ignore = "slow"]
fn lab_commands_are_refused_however_they_are_reached() {
    let mut student = Student::with_cause("managers-powered-off");
    let examples = table().iter().filter(|doc| !ALLOWED.contains(&doc.name)).map(|doc| doc.example);
    let indirect = [
        "wait until raft.quorum for up to 1s",
        "wait until truth.hosts.exists(h, h.name == 'm2' && h.daemon) for up to 1s",
        "w=why; $w quorum",
        "echo quorum | xargs why",
        "sudo why",
        "partition m1",
        "kill $(hostname)",
        "bash -c 'look raft'",
        "f() { heal; }; f",
        "eval 'unblock'",
        "ssh w1 hosts",
        "seek healthy",
    ];
    for line in examples.chain(indirect) {
        let output = student.say(line);
        assert!(student.status() != 0 && output.contains("not available"), "{line}: {output}");
    }
    let now = student.timeline.now();
    assert!(student.timeline.why("quorum").is_err() && student.timeline.undo().is_err());
    student.timeline.seek(Time::ZERO).and_then(|()| student.timeline.step_back()).expect("no effect");
    student.timeline.fork();
    assert!(student.timeline.now() == now && !student.timeline.is_past() && student.timeline.branches().is_empty());
    student.run("ssh w1 systemctl restart docker");

    student.end();
    assert!(student.say("why quorum").contains("boot"));
    student.say("seek healthy");
    assert!(student.timeline.is_past() && student.say("hosts").contains("POWER"));
}

#[test]
fn completion_shows_no_actual_state() {
    let student = Student::with_cause("worker-powered-off");
    let complete = |text| student.timeline.complete(student.presenter.guide.learner, text).found;
    assert!(complete("boot ").len() >= 6 && complete("boot ").iter().all(|host| host.description.is_empty()));
    assert!(["crash ", "why ", "loo"].into_iter().all(|text| complete(text).is_empty()));
}

#[test]
#[ignore = "slow"]
fn files_do_not_spell_out_the_setup() {
    let mut student = Student::with_cause("label-removed");
    student.run("docker node ls");
    let text = student.recording();
    assert!(!text.contains("label-r") && !text.contains("storage"), "{text}");
    let recording = Recording::parse(&text).expect("a recording");
    assert_eq!(recording.inputs, student.timeline.recording().inputs);
    assert!(
        swarmlab::internals::scenario::write::scenario(&recording, "x").is_err_and(|error| error.contains("incident"))
    );
    assert!(
        swarmlab::internals::lesson::draft::Draft::of_recording(&recording, "x")
            .is_err_and(|error| error.contains("incident"))
    );
    let (replayed, _) = Timeline::replay(&recording).expect("it replays");
    let journal = format!("{:?}", replayed.journal().collect::<Vec<_>>());
    assert!(replayed.is_restricted() && journal.contains("node ls") && !journal.contains("storage"), "{journal}");
    assert!(!student.grade().remarks.concat().contains("label"));
}

#[test]
fn the_word_leader_names_no_host() {
    let mut student = Student::with_cause("scaled-to-zero");
    assert!(student.say("on leader").contains("no such host"));
    assert!(student.say("ssh leader hostname").contains("Could not resolve"));
}

#[test]
#[ignore = "slow"]
fn no_advice_names_a_refused_command() {
    let mut student = Student::with_cause("scaled-to-zero");
    let refused = table().iter().map(|doc| doc.name).filter(|name| !ALLOWED.contains(name) && *name != "image");
    let advice = compiled(&format!("`({})[ `]|wait until", refused.collect::<Vec<_>>().join("|")));
    let programs = ["iptables", "nft", "firewall-cmd", "shutdown", "reboot", "tar", "top", "wait", "help | cat"];
    let failures = ["open http://m1:9", "load http://m1:9 rate=1/s for=2s", "cat /var/lib/docker/swarm/state.json"];
    let help = ALLOWED.map(|name| format!("help {name}"));
    for line in programs.into_iter().chain(failures).chain(help.iter().map(String::as_str)) {
        let output = student.say(line);
        assert!(!output.is_empty() && !advice.is_match(&output), "{line}: {output}");
    }
    assert!(student.say("help why").contains("not available"));
}

#[test]
#[ignore = "slow"]
fn the_terminal_has_most_of_the_screen_and_the_first_page_says_what_to_do() {
    let student = Student::start(Sources::new(), 3, None, 1);
    for (width, height) in [(80, 24), (140, 40)] {
        let mut lab = Lab::new(student.timeline.clone(), Config::default(), Vec::new());
        lab.watch(student.presenter.clone());
        let text = screen_of(&mut lab, width, height);
        let (report, terminal) = text.split_once('└').or(text.split_once('╰')).expect("a frame");
        assert!(terminal.lines().count() - 2 > usize::from(height) / 2, "{text}");
        assert!(["diagnose", "submit", "- "].iter().all(|word| report.contains(word)), "{text}");
    }
}

fn screen(lab: &mut Lab) -> String {
    screen_of(lab, 120, 40)
}

fn screen_of(lab: &mut Lab, width: u16, height: u16) -> String {
    let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
    lab.resize(width, height);
    lab.show(&mut buffer);
    export::text(&buffer)
}

#[test]
#[ignore = "slow"]
fn no_key_reveals_a_view_until_the_submission() {
    let student = Student::with_cause("managers-powered-off");
    let reopened = Exercise::reopen(&catalogue(&student.sources), &student.timeline.recording(), Locale::ENGLISH);
    let Exercise { timeline, presenter, .. } = reopened.expect("it reopens");
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.watch(presenter);
    let keys = ('!'..='~').filter(|key| !"q?:".contains(*key)).map(String::from);
    for name in keys.chain(["enter", "down", "left", "home", "end", "tab"].map(String::from)) {
        lab.act(keymap::Action::View(0));
        lab.act(keymap::Action::Back);
        keymap::key(&name).inspect(|key| _ = lab.key(key));
        let text = screen(&mut lab).to_lowercase();
        assert!(
            !["quorum", "leader", "kill", "raft", "services:", "control plane:"].iter().any(|word| text.contains(word)),
            "{name}:\n{text}"
        );
        assert!(!lab.timeline().is_past() && serde_json::json!(lab.diagram()).is_null());
    }
    lab.enter("submit");
    lab.enter("submit");
    assert!(screen(&mut lab).contains("no quorum") && !serde_json::json!(lab.diagram()).is_null());
}
