//! Tests of recordings: round trips, exact replays and damaged files.

use super::*;
use proptest::prelude::*;

fn lab() -> TestShell {
    let mut config = WorldConfig::swarm(u64::MAX, 1, 2);
    config.catalogue.add("bad", crate::swarm::daemon::image::ImageBehaviour { missing: true, ..Default::default() });
    let mut lab = TestShell::of(&config);
    lab.session.put_file("stack.yml", b"services: {}\n");
    lab.session.put_file("binary", &[0, 255, 7]);
    lab.run("docker service create -d --name web --replicas 2 nginx; wait 5s; kill w1");
    lab.session.type_lines(lab.terminal, "docker service create --name two 'nginx:\"1\"'").unwrap();
    lab.advance_secs(1);
    lab.session.interrupt(lab.terminal);
    lab.run("mark here; note 'a remark'\nput local.txt as there");
    lab.session.supply_input(lab.terminal, Ok(b"from outside".as_slice().into()));
    lab.run("cat there; put other as x");
    lab.session.supply_input(lab.terminal, Err("cannot be read".into()));
    lab.advance_secs(7);
    lab.session.discard_output();
    lab
}

fn assert_same_state(a: &Session, b: &Session) {
    assert_eq!(a.moment(), b.moment());
    assert_eq!(a.fingerprint(), b.fingerprint());
    assert_eq!(a.inputs(), b.inputs());
    assert_eq!(a.marks(), b.marks());
    assert_eq!(a.recording().to_text(), b.recording().to_text());
    for (a, b) in a.terminals.iter().zip(b.terminals()) {
        assert_eq!((a.host, a.status, &a.variables, a.is_idle()), (b.host, b.status, &b.variables, b.is_idle()));
    }
    for (a, b) in a.world.hosts().iter().zip(b.world.hosts()) {
        assert_eq!(a.engine.paths, b.engine.paths);
    }
}

#[test]
fn a_file_rebuilds_the_session() {
    let lab = lab();
    let text = lab.session.recording().to_text();
    assert!(text.len() < 6_000, "a small lab has a small file\n{text}");
    let read = Recording::parse(&text).expect("it reads what it wrote");
    assert_eq!(read.to_text(), text);
    let replayed = Session::replay(&read).expect("it leads to its end");
    assert_eq!(replayed.warning, None);
    assert_same_state(&replayed.session, &lab.session);
}

#[test]
fn replayed_session_continues_identically() {
    let mut lab = lab();
    let mut replayed =
        TestShell { session: Session::replay(&lab.session.recording()).unwrap().session, terminal: lab.terminal };
    for line in ["boot w1; wait 30s", "docker service ps web", "docker node ls"] {
        assert_eq!(lab.run(line), replayed.run(line));
    }
    assert_same_state(&replayed.session, &lab.session);
}

#[test]
fn custom_hosts_and_settings_round_trip() {
    let mut config = WorldConfig::swarm(3, 1, 1);
    config.hosts[1].labels.insert("disk".into(), "ssd".into());
    config.hosts[1].address = Some(std::net::Ipv4Addr::new(10, 9, 8, 7));
    config.hosts[0].nano_cpus = 500_000_000;
    config.settings.heartbeat_period = Duration::from_millis(2_500);
    config.settings.task_history_limit = -1;
    config.link.loss_per_million = 1_000;
    let mut lab = TestShell::of(&config);
    lab.run("docker service create -d --constraint node.labels.disk==ssd nginx; wait 20s");
    let read = Recording::parse(&lab.session.recording().to_text()).unwrap();
    assert_same_state(&Session::replay(&read).unwrap().session, &lab.session);
}

#[test]
fn damaged_files_are_refused_with_a_reason() {
    let text = lab().session.recording().to_text();
    let error_after_edit = |from: &str, to: &str| {
        assert!(text.contains(from), "{from}");
        let damaged = text.replacen(from, to, 1);
        match Recording::parse(&damaged) {
            Err(error) => error.to_string(),
            Ok(recording) => Session::replay(&recording).expect_err("it leads elsewhere").to_string(),
        }
    };
    for (from, to, expected) in [
        ("format = 2", "format = 7", "format 7; this swarmlab reads formats 1 to 6"),
        ("format = 2", "formats = 2", "expected `format = 2`"),
        ("model = ", "model == ", "line 3"),
        ("event = ", "evnt = ", "evnt"),
        ("open = \"m1\"", "open = \"m7\"", "input 1: there is no host m7"),
        ("terminal = 0", "terminal = 4", "terminal 4 is not open: 1 are"),
        ("workers = 2", "workers = 3", "the recording is damaged"),
        ("workers = 2", "workers = 200000", "hosts must be between 1 and"),
        ("hex = \"00ff07\"", "hex = \"00ff0\"", "pairs of hexadecimal digits"),
        ("kill w1", "kill w2", "damaged"),
        ("wait 5s", "wait 6s", "damaged"),
        ("kill w1", "kill", "syntax error"),
        ("heartbeat_period = \"5s\"", "heartbeat_period = \"0s\"", "expected a duration from 1ms"),
    ] {
        let error = error_after_edit(from, to);
        assert!(error.contains(expected), "{from} -> {to}: {error}");
    }
    assert!(Recording::parse("").is_err());
}

#[test]
fn another_model_replays_by_time_and_warns() {
    let lab = lab();
    let text = lab.session.recording().to_text().replacen(MODEL, "0.0.1", 1);
    let replayed = Session::replay(&Recording::parse(&text).unwrap()).unwrap();
    let warning = replayed.warning.expect("the model has changed");
    assert!(warning.contains("0.0.1"), "{warning}");
    assert_eq!(replayed.session.fingerprint(), lab.session.fingerprint(), "here it has not changed in truth");
}

/// Plays a short session of commands at two terminals, interrupts and waits.
fn play(steps: &[(u8, u8, u32)]) -> Session {
    let mut lab = TestShell::of(&WorldConfig::swarm(11, 3, 2));
    let other = lab.session.open(HostId(3), Some(80));
    let lines = [
        "docker service create --name web --replicas 3 nginx",
        "docker service scale -d web=5; docker service ls > f",
        "kill w1; wait 3s; boot w1",
        "docker service update --image nginx:2 web",
        "partition m1 | m2 m3 w1 w2; wait 20s; heal",
        "wait until services[\"web\"].running == 3 for up to 40s || docker node ls 2>&1 | grep -c Ready",
        "put a as b; docker service rm web",
        "on m2; mark x; docker service ps $(docker service ls -q)",
    ];
    for &(action, line, millis) in steps {
        let terminal = if line & 1 == 0 { lab.terminal } else { other };
        match action % 6 {
            0 => lab.session.interrupt(terminal),
            1 => lab.session.refuse_file_requests("nobody is here"),
            _ => lab.session.type_lines(terminal, lines[usize::from(line >> 1) % lines.len()]).unwrap(),
        }
        let until = lab.session.world().now() + Duration::from_millis(i64::from(millis));
        let stop = lab.session.run(until, |_| true);
        assert_eq!(stop, Stop::Reached);
    }
    lab.session
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]
    #[test]
    #[ignore = "slow"]
    fn a_replay_equals_the_original(steps in prop::collection::vec((any::<u8>(), any::<u8>(), 0u32..20_000), 0..9)) {
        let session = play(&steps);
        let read = Recording::parse(&session.recording().to_text()).unwrap();
        assert_same_state(&Session::replay(&read).unwrap().session, &session);
    }
}

#[test]
fn interrupts_and_resizes_are_replayed() {
    let mut timeline = Timeline::new(Session::new(&WorldConfig::swarm(3, 1, 2)));
    let id = timeline.open(HostId(0), Some(120));
    // Use instants at which no event occurs, as a real user would.
    for (name, nanos, width) in
        [("a", 1_234_567_891, Some(80)), ("b", 13_000_001, None), ("c", 6_999_999_999, Some(60))]
    {
        let entered = timeline.enter(id, &format!("docker service create --name {name} nginx; docker service ls"));
        assert!(matches!(entered, Ok(EnterOutcome::Begun)));
        timeline.run_terminal(id, timeline.now() + Duration::from_nanos(nanos));
        timeline.interrupt(id);
        timeline.run_terminal(id, timeline.now() + Duration::from_secs(60));
        timeline.resize(id, width);
    }
    let recording = Recording::parse(&timeline.recording().to_text()).expect("it reads what it wrote");
    let replayed = Session::replay(&recording).expect("it leads to its end").session;
    assert_same_state(&replayed, timeline.present());
    assert_eq!(replayed.terminal(id).width, Some(60));
}
