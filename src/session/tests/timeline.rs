//! Timeline tests: every moment matches a fresh run, the past is immutable, and abandoned branches are kept.

use super::*;

struct Fixture {
    timeline: Timeline,
    terminal: TerminalId,
}

impl Fixture {
    fn new() -> Self {
        let mut timeline = Timeline::new(Session::new(&WorldConfig::swarm(5, 1, 2)));
        let terminal = timeline.open(HostId(0), None);
        Self { timeline, terminal }
    }

    fn run(&mut self, line: &str) -> String {
        match self.timeline.enter(self.terminal, line) {
            Ok(EnterOutcome::Begun) => {
                let until = self.timeline.now() + Duration::from_hours(9);
                assert_eq!(self.timeline.run_terminal(self.terminal, until), Stop::Idle);
                self.timeline.take_output(self.terminal).into_iter().map(|chunk| chunk.text).collect()
            }
            Ok(EnterOutcome::Output(text)) => text,
            Ok(EnterOutcome::Aside { mut session, terminal }) => {
                let until = session.world().now() + Duration::from_hours(1);
                assert_eq!(session.run_terminal(terminal, until), Stop::Idle);
                self.timeline.finish_aside(self.terminal, &session, terminal);
                session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect()
            }
            Ok(EnterOutcome::NeedsFork) => "asks".into(),
            Err(error) => error.to_string(),
        }
    }

    fn run_sample_session(&mut self) {
        self.run("docker service create -d --name web --replicas 3 nginx");
        self.run("wait 20s");
        self.run("mark before");
        self.run("kill w1");
        self.run("wait 1m");
        self.run("docker service ls");
    }
}

/// The comparable state of a session.
fn snapshot(session: &Session) -> (Moment, Fingerprint, usize, String) {
    let terminals =
        format!("{:?}", session.terminals.iter().map(|t| (t.host, t.status, t.is_idle())).collect::<Vec<_>>());
    (session.moment(), session.fingerprint(), session.inputs().len(), terminals)
}

#[test]
fn every_event_equals_a_fresh_run() {
    let mut fixture = Fixture::new();
    fixture.run_sample_session();
    let recording = fixture.timeline.recording();
    // A fresh run without any checkpoint.
    let script = replay::Script { inputs: recording.inputs.clone(), end: recording.end };
    let mut fresh = Session::new(&recording.start);
    let mut moments = vec![fresh.clone()];
    while script.step(&mut fresh).unwrap() {
        moments.push(fresh.clone());
    }
    let end = fixture.timeline.present().moment().event;
    for number in (0..=end).step_by(37).chain([end, 1]) {
        fixture.timeline.seek_event(number).unwrap();
        let expected = moments.iter().find(|s| s.moment().event >= number).unwrap();
        if fixture.timeline.is_past() {
            assert_eq!(snapshot(fixture.timeline.session()), snapshot(expected), "event {number}");
        }
    }
    // Seeking to a time includes every event up to that time.
    for millis in (0..60_000).step_by(7_131) {
        let time = Time::ZERO + Duration::from_millis(millis);
        fixture.timeline.seek(time).unwrap();
        let expected = moments.iter().rfind(|s| s.world().now() <= time).unwrap();
        let viewed = fixture.timeline.session();
        assert_eq!(viewed.world().now(), time);
        assert_eq!((viewed.moment().event, viewed.fingerprint()), (expected.moment().event, expected.fingerprint()));
    }
}

#[test]
fn step_back_visits_every_moment() {
    let mut fixture = Fixture::new();
    fixture.run("docker service create -d nginx");
    fixture.run("wait 5s");
    let mut before = (fixture.timeline.present().position(), fixture.timeline.now());
    for _ in 0..40 {
        fixture.timeline.step_back().unwrap();
        // A skipped tick has a time but no position of its own.
        let viewed = (fixture.timeline.session().position(), fixture.timeline.now());
        assert!(viewed < before, "{viewed:?} {before:?}");
        assert!(before.0 - viewed.0 < 4, "no moment is left out: {viewed:?} {before:?}");
        before = viewed;
    }
}

#[test]
fn undo_skips_rejected_commands() {
    let mut fixture = Fixture::new();
    fixture.run("docker service create -d --name web nginx");
    fixture.run("wait 20s; kill w1");
    fixture.run("wait 1m");
    assert!(fixture.run("docker service create -d --name web nginx").contains("AlreadyExists"));
    assert!(fixture.run("docker service scael web=2; kill w9").contains("no running task named w9"));
    assert!(fixture.run("undo").contains("undid `wait 20s; kill w1`"));
    // One of the two services is removed, so the command is a change although it fails.
    assert!(fixture.run("docker service rm web api").contains("api not found"));
    assert!(fixture.run("undo").contains("undid `docker service rm web api`"));
}

#[test]
fn undo_reverts_the_last_change_and_keeps_a_branch() {
    let mut fixture = Fixture::new();
    fixture.run("docker service create -d --name api --replicas 3 nginx");
    fixture.run("wait 20s");
    let before = snapshot(fixture.timeline.present());
    fixture.run_sample_session();
    let future = snapshot(fixture.timeline.present());
    let killed = fixture
        .timeline
        .present()
        .inputs()
        .iter()
        .rfind(|entry| matches!(&entry.input, Input::Typed { text, .. } if text == "kill w1"));
    let killed = killed.unwrap().at;
    let output = fixture.run("undo");
    assert!(output.contains("undid `kill w1`") && output.contains("branch-1"), "{output}");
    assert_eq!(fixture.timeline.present().moment(), killed);
    assert!(fixture.run("docker node ls").contains("w1"));
    fixture.run("undo");
    assert_eq!(snapshot(fixture.timeline.present()), before);
    assert!(fixture.run("undo").contains("`docker service create"));
    assert!(fixture.run("undo").contains("nothing to undo"));
    // The abandoned branch can be restored and continued.
    assert!(fixture.run("seek branch-1").contains("the present"));
    assert_eq!(snapshot(fixture.timeline.present()), future);
    fixture.run("wait 10s");
    let recording = fixture.timeline.recording();
    assert_eq!(Session::replay(&recording).unwrap().session.fingerprint(), fixture.timeline.present().fingerprint());
}

#[test]
fn the_past_is_read_only() {
    let mut fixture = Fixture::new();
    fixture.run_sample_session();
    let present = snapshot(fixture.timeline.present());
    assert!(fixture.run("seek 15s").starts_with("15.000s: viewing the past"));
    let past = snapshot(fixture.timeline.session());
    let output = fixture.run("docker service ls");
    assert!(output.contains("3/3"), "{output}");
    assert!(fixture.run("wait 5s; date").contains(":20"), "a copy of the past goes on aside");
    assert_eq!(fixture.run("kill w2"), "asks");
    assert!(fixture.run("undo").contains("you are viewing the past"));
    assert_eq!(snapshot(fixture.timeline.session()), past);
    assert_eq!(snapshot(fixture.timeline.present()), present);
    assert!(fixture.run("seek before").starts_with("2"));
    assert!(fixture.run("seek nowhere").contains("no mark or branch named nowhere"));
    fixture.run("seek 15s");
    assert!(fixture.run("fork").contains("branch-1"));
    fixture.run("kill w2");
    fixture.run("wait 1m");
    assert_eq!(fixture.timeline.branches()[0].end(), present.0);
    let (recording, fingerprint) = (fixture.timeline.recording(), fixture.timeline.present().fingerprint());
    assert_eq!(Session::replay(&recording).unwrap().session.fingerprint(), fingerprint);
    fixture.timeline.seek(Time::ZERO + Duration::from_secs(40)).unwrap();
    assert!(fixture.timeline.is_past());
    assert!(fixture.run("seek now").contains("the present"));
}

#[test]
fn the_host_folder_and_variables_set_in_the_past_last_until_the_return_to_the_present() {
    const STATE: &str = "echo $(hostname) $(pwd) $A $B";
    let mut fixture = Fixture::new();
    fixture.run("A=recorded; wait 10s");
    fixture.run("mark idle");
    fixture.run("wait 10s");
    let present = snapshot(fixture.timeline.present());
    fixture.run("seek idle");
    fixture.run("docker ps; on w1; cd /tmp");
    fixture.run("B=$(docker ps -q | wc -l)");
    assert_eq!(fixture.run(STATE), "w1 /tmp recorded 0\n");
    fixture.run("seek 5s");
    assert_eq!(fixture.timeline.prompt(fixture.terminal).host, "w1");
    fixture.run("mark early");
    let early = fixture.timeline.session().position();
    fixture.run("seek now");
    assert_eq!(snapshot(fixture.timeline.present()), present);
    assert_eq!(fixture.run(STATE), "m1 /home/lab recorded\n");
    fixture.run("seek early");
    assert_eq!(fixture.timeline.session().position(), early);
    assert_eq!(fixture.run("hostname"), "m1\n");
}

#[test]
fn a_fork_continues_with_the_shell_state_of_the_past() {
    let mut fixture = Fixture::new();
    fixture.run("wait 10s");
    fixture.run("seek 5s");
    fixture.run("on w2; cd /tmp; A='two words'");
    fixture.run("fork");
    assert!(fixture.run("echo $(hostname) $(pwd) $A").ends_with("w2 /tmp two words\n"));
    let replayed = Session::replay(&fixture.timeline.recording()).unwrap().session;
    assert_eq!(snapshot(&replayed), snapshot(fixture.timeline.present()));
}

#[test]
fn running_from_the_past_reaches_the_present() {
    let mut fixture = Fixture::new();
    fixture.run_sample_session();
    let present = snapshot(fixture.timeline.present());
    fixture.timeline.seek(Time::ZERO).unwrap();
    for second in 1..200 {
        fixture.timeline.run(Time::ZERO + Duration::from_secs(second));
        if !fixture.timeline.is_past() {
            break;
        }
        assert_eq!(fixture.timeline.now(), Time::ZERO + Duration::from_secs(second));
    }
    assert_eq!(snapshot(fixture.timeline.session()), present);
    let then = Time::ZERO + Duration::from_secs(1);
    fixture.timeline.seek(then).unwrap();
    assert_eq!(fixture.timeline.scrollback(fixture.terminal).count(), 1, "what had been printed by then");
}

#[test]
fn seeking_in_a_replay_matches_the_original() {
    let mut fixture = Fixture::new();
    fixture.run("heartbeats all");
    fixture.run_sample_session();
    fixture.run("wait 2h");
    assert!(fixture.timeline.checkpoints() > 2, "{}", fixture.timeline.checkpoints());
    let recording = fixture.timeline.recording();
    let (mut replayed, warning) = Timeline::replay(&recording).unwrap();
    assert_eq!((warning, snapshot(replayed.present())), (None, snapshot(fixture.timeline.present())));
    let half = Time::ZERO + Duration::from_hours(1);
    fixture.timeline.seek(half).unwrap();
    replayed.seek(half).unwrap();
    assert_eq!(snapshot(replayed.session()), snapshot(fixture.timeline.session()));
    replayed.undo().unwrap_err();
    replayed.seek_present();
    assert_eq!(replayed.undo().unwrap().0, "kill w1");
}

#[test]
fn fork_continues_from_the_viewed_moment() {
    let mut fixture = Fixture::new();
    fixture.run_sample_session();
    let seconds = |seconds| Time::ZERO + Duration::from_secs(seconds);
    // Forking during `wait 20s` interrupts it, and the next line starts at once.
    assert!(fixture.run("seek 12s").starts_with("12.000s: viewing the past"));
    let output = fixture.run("fork");
    assert!(output.contains("interrupted `wait 20s`") && output.contains("branch-1"), "{output}");
    assert_eq!(fixture.timeline.now(), seconds(12));
    fixture.run("kill w2");
    fixture.run("wait 3s");
    assert_eq!(fixture.timeline.now(), seconds(15));
    let recording = fixture.timeline.recording();
    assert_eq!(Session::replay(&recording).unwrap().session.fingerprint(), fixture.timeline.present().fingerprint());
    // No command is running at the present, so nothing is interrupted.
    assert!(fixture.run("fork").contains("started a new branch; the previous timeline is saved as branch-2"));
    // Fork during an attached command that has more commands after it.
    fixture.run("docker service create --name two redis; wait 1h; docker node ls");
    let begun = fixture.timeline.present().inputs().last().unwrap().at.at;
    fixture.timeline.seek(begun + Duration::from_secs(1)).unwrap();
    let expected = fixture.timeline.now();
    assert_eq!(
        fixture.timeline.fork_at(fixture.terminal).given_up.as_deref(),
        Some("docker service create --name two redis; wait 1h; docker node ls")
    );
    let output: String = fixture.timeline.take_output(fixture.terminal).into_iter().map(|chunk| chunk.text).collect();
    assert!(output.contains("Operation continuing in background.") && !output.contains("HOSTNAME"), "{output}");
    assert_eq!(fixture.timeline.now(), expected);
    fixture.run("wait 1s");
    assert_eq!(fixture.timeline.now(), expected + Duration::from_secs(1));
    // Fork at a terminal that was opened after the viewed moment.
    let later = fixture.timeline.open(HostId(1), None);
    fixture.timeline.seek(seconds(5)).unwrap();
    assert_eq!(fixture.timeline.fork_at(later).given_up, None);
    assert_eq!(fixture.timeline.present().terminal(later).host, HostId(1));
}

#[test]
fn invalid_seeks_and_waits_are_reported() {
    let mut fixture = Fixture::new();
    fixture.run("wait 30s");
    let beyond = fixture.run("seek 99h");
    assert!(beyond.starts_with("cannot seek to 99h00m00.000s: the simulation has only reached 30.000s"), "{beyond}");
    assert!(!fixture.timeline.is_past());
    assert!(fixture.run("seek 30s").contains("the present"));
    fixture.run("seek 10s");
    let waited = fixture.run("wait 5s");
    assert!(
        waited.starts_with("cannot wait while viewing the past (10.000s)") && waited.contains("`seek 15s`"),
        "{waited}"
    );
    assert!(fixture.run("wait until raft.quorum").contains("cannot wait while viewing the past"));
    assert_eq!(fixture.timeline.now(), Time::ZERO + Duration::from_secs(10));
    // Seeking beyond the present also fails from the past.
    assert!(fixture.run("seek 31s").contains("has only reached 30.000s"));
}

#[test]
fn a_branch_is_rebuilt_from_its_inputs_once_its_session_is_dropped() {
    let lines = [
        "kill w1; wait 30s",
        "kill m1; wait 20s",
        "docker service update -d --image nginx:1.26 --update-order start-first web; wait 4s",
        "echo kept > note; docker service update -d --force web; wait 3s; docker service rollback -d web",
    ];
    let mut fixture = Fixture::new();
    fixture.run("docker service create -d --name web --replicas 3 nginx; wait 10s");
    let mut left = Vec::new();
    for line in lines {
        fixture.run("docker node update --label-add round=$RANDOM w2");
        fixture.run(line);
        fixture.run("mark here");
        let timeline = &fixture.timeline;
        let journal = Vec::from_iter(timeline.journal().map(|(_, item)| item.clone()));
        left.push((snapshot(timeline.present()), timeline.recording().to_text(), journal));
        fixture.run("undo");
    }
    // Each return changes the history whose checkpoints the next replay starts from.
    for index in [0, 3, 1, 2] {
        fixture.timeline.unload_branches(usize::MAX, 0);
        assert_eq!(fixture.timeline.switch(&format!("branch-{}", index + 1)), Ok(true));
        let timeline = &fixture.timeline;
        let journal = Vec::from_iter(timeline.journal().map(|(_, item)| item.clone()));
        assert_eq!((snapshot(timeline.present()), timeline.recording().to_text(), journal), left[index]);
    }
    fixture.run("wait 1m");
    let replayed = Session::replay(&fixture.timeline.recording()).unwrap();
    assert_eq!(replayed.session.fingerprint(), fixture.timeline.present().fingerprint());
}

#[test]
fn no_number_of_undos_drops_a_branch() {
    let mut fixture = Fixture::new();
    for number in 1..=70 {
        fixture.run(&format!("echo {number} > note"));
        fixture.run("undo");
    }
    fixture.run("seek branch-1");
    assert_eq!(fixture.run("cat note"), "1\n");
}
