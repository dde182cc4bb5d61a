//! Tests of verb parsing and its error messages.

use super::*;
use crate::engine::Duration;
use crate::session::shell::{ShellError, lab_command, parse_script};
use crate::shell::Grammar;
use crate::shell::syntax::Kind;

fn read(line: &str) -> LabCommand {
    parse_with_one_name(line).unwrap_or_else(|error| panic!("{}", ShellError::from(error).render(line)))
}

/// Scheduling commands hold conditions, which cannot be compared.
fn assert_same<T: std::fmt::Debug>(actual: T, expected: T) {
    assert_eq!(format!("{actual:?}"), format!("{expected:?}"));
}

#[test]
fn every_example_of_the_table_parses() {
    for doc in table() {
        let list = parse_script(doc.example).map_err(ShellError::from);
        let list = list.unwrap_or_else(|error| panic!("{}", error.render(doc.example)));
        assert!(lab_command(list.commands()[0]).is_some(), "{}", doc.name);
        assert!(help_text(Some(doc.name)).is_ok_and(|text| text.to_string().contains(doc.example)));
    }
    assert_eq!(
        help_text(Some("partiton")).unwrap_err().to_string(),
        "unknown lab command `partiton`; did you mean `partition`?"
    );
}

#[test]
fn parses_documented_forms() {
    let name = |name: &str| name.to_string();
    assert_same(read("on w1"), LabCommand::On { host: name("w1") });
    for line in ["ssh w1", "docker-machine ssh w1"] {
        let command = parse_with_one_name(line);
        assert!(matches!(command, Ok(LabCommand::Ssh(host) | LabCommand::On { host }) if host == "w1"));
    }
    assert_same(read("wait 1m30s"), LabCommand::Wait(Duration::from_secs(90)));
    let LabCommand::WaitUntil { condition, at, limit } = read("wait until raft.leader != \"\" for up to 2m") else {
        panic!()
    };
    assert_eq!(
        (condition.as_str(), at, limit),
        ("raft.leader != \"\"", Span::new(11, 28), Some(Duration::from_minutes(2)))
    );
    let LabCommand::WaitUntil { condition, limit, .. } = read("wait until 'time > 5'") else { panic!() };
    assert_eq!((condition.as_str(), limit), ("time > 5", None));
    assert_same(read("kill w1"), LabCommand::Kill { target: KillTarget::Named(name("w1")) });
    assert_same(read("kill w1 daemon"), LabCommand::Kill { target: KillTarget::Daemon(name("w1")) });
    assert_same(read("crash web.1 exit 137"), LabCommand::Crash { task: name("web.1"), exit: Some(137) });
    let groups = vec![vec![name("m1"), name("m2")], vec![name("m3")], vec![name("w1")]];
    assert_same(read("partition m1 m2|m3 | w1"), LabCommand::Partition { groups });
    assert_same(read("cut m1->m2"), read("cut m1 -> m2"));
    let link =
        |state| LabCommand::Link { groups: vec![vec![name("m1")], vec![name("m2")]], change: LinkChange::State(state) };
    assert_same(read("link m1 m2 down"), link(LinkState::Down));
    assert_same(read("link m1 m2 flap=off"), link(LinkState::Flaps(None)));
    assert_same(read("link m1 m2 flap=2s"), link(LinkState::Flaps(Some(Duration::from_secs(2)))));
    assert_same(
        read("clock w1 drift=-12.5ppm"),
        LabCommand::Clock { host: name("w1"), change: ClockChange::Drift(-12_500) },
    );
    assert_same(
        read("clock w1 -1h"),
        LabCommand::Clock { host: name("w1"), change: ClockChange::Jump(Duration::from_hours(-1)) },
    );
    assert_same(read("boot w1"), LabCommand::Boot { host: name("w1"), daemon: false });
    assert_same(read("boot w1 daemon"), LabCommand::Boot { host: name("w1"), daemon: true });
    let open = LabCommand::Open { url: Url { host: name("w1"), port: 80, path: name("/") }, times: 1, header: None };
    assert_same((read("open http://w1"), read("open w1")), (open.clone(), open));
    assert_same(read("note it's \"done\""), LabCommand::Note { text: name("it's \"done\"") });
    assert_same(read("note \"a; b\""), LabCommand::Note { text: name("a; b") });
    assert_same(read("seek before-update"), LabCommand::Seek { to: SeekTarget::Mark(name("before-update")) });
    assert_same(read("block w1 2377"), LabCommand::Block { host: name("w1"), port: 2377, out: false });
    assert_same(read("block w1 2377 out"), LabCommand::Block { host: name("w1"), port: 2377, out: true });
    assert_same(read("unblock"), LabCommand::Unblock { host: None, port: None });
}

/// The verb accepts all keys in docs/reference/images.md except those for the command and the logs.
#[test]
fn the_verb_image_takes_the_keys_of_a_scenario() {
    let page = include_str!("../../../../docs/reference/images.md");
    let part = page.split("## Behaviour keys").nth(1).and_then(|part| part.split("\n#").next()).unwrap();
    let keys = part.lines().filter_map(|line| line.strip_prefix("| `")?.split(" |").next());
    let keys: Vec<&str> = keys.flat_map(|cell| cell.split(", ")).map(|key| key.trim_matches('`')).collect();
    let missing: Vec<&str> = keys.iter().copied().filter(|key| !IMAGE_KEYS.contains(key)).collect();
    assert_eq!((keys.len(), missing), (29, vec!["command", "log", "log_errors", "log_every"]));
    let LabCommand::Image { changes, .. } =
        read("image a:1 calls=http://db/,http://c:81/x breaks listen=80,443 probe=2s")
    else {
        panic!("it is the verb image")
    };
    let mut image = crate::swarm::daemon::image::ImageBehaviour::default();
    changes.iter().for_each(|change| change.apply(&mut image));
    assert_eq!((image.calls.len(), image.breaks, &image.listen[..]), (2, true, &[80, 443][..]));
    assert_eq!((image.guesses_ports, image.probe), (false, Duration::from_secs(2)));
}

#[test]
fn errors_show_the_expected_form() {
    let mut rendered = String::new();
    for line in [
        "kill",
        "kill w1 daemon w2",
        "on w1 w2",
        "on -w",
        "wait",
        "wait 30",
        "wait 1 m",
        "wait soon",
        "wait -5s",
        "wait until",
        "wait until raft.quorum for up to",
        "wait until raft.quorum for up to soon",
        "crash web.1 exit 300",
        "crash web.1 137",
        "partition",
        "partition m1 | m1",
        "partition m1 | | m2",
        "partition m1 |",
        "cut m1 m2",
        "cut m1 ->",
        "block w1",
        "block w1 70000",
        "block w1 2377 in",
        "link m1 m2",
        "link m1 m2 latncy=2s",
        "link m1 m2 flap=0s",
        "link m1 m2 down latency=2s",
        "link m1 m2 loss=5",
        "clock w1 30s",
        "clock w1 drift=fast",
        "clock w1 +99999999h",
        "clock w1 -876001h",
        "clock w1 +5x",
        "boot w1 daemon containers",
        "link m1 m1 down",
        "cut m1 -> m1",
        "disk m1 empty",
        "registry maybe",
        "registry down for",
        "registry down w1",
        "registry slow=3s for w1",
        "image nginx",
        "image nginx healthy=3s",
        "image nginx memory=lots",
        "image nginx missing=1",
        "image nginx preloaded=-x",
        "image nginx exits=256",
        "image nginx after=2s",
        "image nginx calls=db",
        "image nginx listen=0",
        "put a.yml b.yml",
        "backup m1 monday",
        "restore m1 as monday",
        "open https://w1:8080",
        "open http://w1:0/",
        "open http://w1/ --times 0",
        "load http://w1/ rate=200",
        "load http://w1/ rate=200/s",
        "look up",
        "seek 5",
        "hosts now",
        "look raft | grep m1",
        "kill w1 && docker node ls",
        "hosts > file",
        "docker-machine ssh",
    ] {
        let error = ShellError::from(parse_script(line).expect_err(line));
        rendered += &error.render(line);
    }
    crate::observe::tests::settings().bind(|| insta::assert_snapshot!("shell_wrong_verbs", rendered));
}

#[test]
fn verbs_take_the_line_raw_up_to_a_semicolon() {
    let list = parse_script("wait until a && b || c; kill w1 # now\nnote don't; hosts").unwrap();
    assert_eq!(list.items.len(), 4);
    let list = parse_script("docker ps && cut m1 -> m2").unwrap();
    assert_eq!(list.items[0].pipelines.len(), 2);
    let list = parse_script("cut -d: -f1 x | cut -c1").unwrap();
    assert_eq!(list.items[0].pipelines[0].commands.len(), 2);
    let list = crate::shell::parse("kill 1", Grammar::default()).unwrap();
    assert_eq!(list.commands()[0].kind, Kind::Simple);
    let line = "docker ps; wait until raft.quorum";
    let list = parse_script(line).unwrap();
    let command = list.commands()[1];
    let Some(LabCommand::WaitUntil { at, .. }) = lab_command(command) else { panic!() };
    assert_eq!(&line[command.span.start..][at.start..at.end], "raft.quorum");
}

proptest::proptest! {
    #[test]
    fn no_line_panics(line in "(?s).{0,60}") {
        let _ = parse_command(&line);
    }

    #[test]
    fn no_arguments_panic(which in 0..table().len(), rest in "[ a-z0-9|=>'\"%/:+.-]{0,30}") {
        let _ = parse_script(&format!("{} {rest}", table()[which].name));
    }
}
