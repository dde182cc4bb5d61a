//! Seeded mutation fuzzing of the template, Compose and recording readers. Any input may be rejected; none may panic.
//!
//! For a long run: `PROPTEST_CASES=100000 cargo test --test it fuzz_readers -- --include-ignored --nocapture`.

use crate::support::{cases, root};
use std::panic::{AssertUnwindSafe, catch_unwind};
use swarmlab::Lab;
use swarmlab::internals::docker::{Action, Client, Environment, Input};
use swarmlab::internals::engine::{Duration, Seed, Stream};
use swarmlab::internals::net::HostId;
use swarmlab::internals::session::{Input as Recorded, Recording, Session};
use swarmlab::internals::swarm::world::{ClientEvent, event::ClientId};

/// Values at the edges of common types, separated by spaces.
const VALUES: &str = "0 -1 1 2 255 65535 65536 2147483648 4294967295 4294967296 9223372036854775807 -9223372036854775808 \
    18446744073709551615 1e308 0.5 -0.0 .inf .nan 0x7f 0777 0s 1ns -1s 2562047h 99999999999g true null é 🙂 \u{feff} \"\" [] {}";

/// Events simulated after each input.
const EVENTS: usize = 400;

fn pick<'a, T>(random: &mut Stream, items: &'a [T]) -> &'a T {
    &items[random.below(items.len() as u64) as usize]
}

/// The run of bytes around a random position that all satisfy `inside`.
fn span(random: &mut Stream, bytes: &[u8], inside: fn(u8) -> bool) -> std::ops::Range<usize> {
    let at = random.below(bytes.len() as u64 + 1) as usize;
    let before = bytes[..at].iter().rev().take_while(|byte| inside(**byte)).count();
    at - before..at + bytes[at..].iter().take_while(|byte| inside(**byte)).count()
}

fn mutate(random: &mut Stream, bytes: &mut Vec<u8>, donor: &[u8], tokens: &[&str]) {
    let word: fn(u8) -> bool = |byte| byte.is_ascii_alphanumeric() || byte == b'_' || !byte.is_ascii();
    let line: fn(u8) -> bool = |byte| byte != b'\n';
    let token = pick(random, tokens).as_bytes().to_vec();
    let unit = *pick(random, &[word, line]);
    let range = span(random, bytes, unit);
    let (range, new) = match random.below(11) {
        0 => (range, Vec::new()),
        1 | 2 => (range, donor[span(random, donor, unit)].to_vec()),
        3 => (span(random, bytes, |_| false), token),
        4 => (span(random, bytes, |_| false), vec![random.below(256) as u8]),
        5 => (range.clone(), bytes[range].repeat(*pick(random, &[2, 3, 40]))),
        6 => (span(random, bytes, word), token),
        7 => (span(random, bytes, |_| false).start..bytes.len(), Vec::new()),
        // Changing a number usually keeps the syntax valid, so the input reaches the code behind the parser.
        _ => {
            let mut words = (0..30).map(|_| span(random, bytes, word));
            let number = words.find(|word| bytes.get(word.start).is_some_and(u8::is_ascii_digit));
            (number.unwrap_or(range), token)
        }
    };
    bytes.splice(range, new);
}

/// Feeds mutants of the corpus to `read`, which returns whether it accepted the input.
fn fuzz(name: &'static str, default_cases: u32, corpus: &[Vec<u8>], syntax: &str, read: &dyn Fn(&[u8]) -> bool) {
    let tokens: Vec<&str> = VALUES.split(' ').chain(syntax.split(' ')).collect();
    let (mut accepted, mut panics) = (0, Vec::new());
    for case in 1..=cases(default_cases) {
        let mut random = Seed(case.into()).stream(name, &());
        let mut input = pick(&mut random, corpus).clone();
        for _ in 0..*pick(&mut random, &[1, 1, 1, 2, 4]) {
            let donor = pick(&mut random, corpus);
            mutate(&mut random, &mut input, donor, &tokens);
        }
        match catch_unwind(AssertUnwindSafe(|| read(&input))) {
            Ok(valid) => accepted += u32::from(valid),
            Err(_) => {
                println!("{name} case {case} panicked: {}", input.escape_ascii());
                panics.push(case);
            }
        }
        if case % 200 == 0 {
            println!("{name}: {case} inputs, {accepted} accepted, {} panics", panics.len());
        }
    }
    assert!(panics.is_empty(), "{name} panicked in cases {panics:?}");
    assert!(accepted > 0, "no mutant got past the parser");
}

/// Runs a docker command whose files all hold `file`. Returns whether it succeeded.
fn docker(lab: &Lab, args: &[&str], file: &[u8]) -> bool {
    let args: Vec<String> = args.iter().map(|word| (*word).to_owned()).collect();
    let mut world = lab.session().world().clone();
    let (mut client, mut actions) = Client::spawn(&args, None, Environment::default(), 0);
    loop {
        actions = match actions.pop() {
            Some(Action::ReadFile { path }) => {
                let content = Ok(if path == "-" { file } else { b"A=1\n" }.into());
                client.handle(Input::File { path, content }, world.now().nanos())
            }
            Some(Action::Call { request, call }) => {
                world.request(ClientId(0), request, HostId(0), call);
                world.run_until(world.now() + Duration::from_secs(30));
                let now = world.now().nanos();
                match world.take_client_events().pop() {
                    Some(ClientEvent::Answer { answer, .. }) => {
                        client.handle(Input::Answer { request, answer: (*answer).clone() }, now)
                    }
                    _ => return false,
                }
            }
            Some(Action::Exit(0)) => break,
            _ => return false,
        };
    }
    if args[1] == "deploy" {
        let end = world.now() + Duration::from_secs(8);
        let _ = (0..EVENTS).all(|_| world.now() < end && world.step());
    }
    true
}

#[test]
fn templates() {
    let mut lab = Lab::new(1, 0);
    lab.run("docker service create -d --name web -l a=b -e A=1 -p 80:80 nginx").unwrap();
    let corpus = [
        r#"{{range $i, $p := .Endpoint.Ports}}{{$i}} {{printf "%-5d|%+v|%[1]x" $p.TargetPort $p}}{{else}}-{{end}}"#,
        r#"{{if and .ID (gt .Version.Index 1)}}{{slice .ID 1 4 | upper}}{{else if not 0}}{{json .Spec}}{{end}}"#,
        r#"{{with $x := .Spec.Labels}}{{index $x "a"}} {{len .}}{{end}} {{- /* c */ -}} {{.CreatedAt.Format "Jan 2 15:04"}}"#,
        r#"{{pad (truncate .ID 3) 1 2}} {{join (split "a,b" ",") `+`}} {{title "a\u00e9\x41\101" | js | html}} {{'a'}}"#,
        r#"{{printf "%*d %.3f %08.2e %q %U %c %5.2s %g" 4 2 1.5 2.5 "x" 65 66 .ID 0.1}}"#,
        r#"{{$x := "a"}}{{range 3}}{{$x = print $x $x}}{{end}}{{index (split $x "") 1}} {{.Spec.UpdateConfig}}"#,
        r#"table {{.ID}}\t{{.Name | lower}}\t{{eq .Replicas "1" "2"}}"#,
    ];
    let syntax = r#"{{ }} ( ) | $ . := % \ ' ` " {{end}} {{else}} nil [9] *"#;
    fuzz("templates", 200, &corpus.map(Vec::from), syntax, &|input| {
        let template = String::from_utf8_lossy(input);
        match template.starts_with("table") {
            true => docker(&lab, &["service", "ls", "--format", &template], &[]),
            false => docker(&lab, &["service", "inspect", "--format", &template, "web"], &[]),
        }
    });
}

#[test]
fn compose_files() {
    let folders = ["tests/recordings/docker-29/stack-files", "tests/cases/inputs", "tests/cases/fuzz"];
    let entries = folders.iter().flat_map(|folder| std::fs::read_dir(root().join(folder)).unwrap());
    let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "yml"));
    paths.sort();
    // Longer files have more to mutate, so they are picked more often.
    let files = paths.iter().map(|path| std::fs::read(path).unwrap());
    let corpus: Vec<Vec<u8>> = files.flat_map(|file| vec![file.clone(); 1 + file.len() / 100]).collect();
    let lab = Lab::new(1, 0);
    let syntax = "${ ${A:-x} ${A:?} $ &a *a <<: !!int ! ? : - | >2 ' \" \\ \t \r % , / 1-9 {{.Task.Slot}}";
    fuzz("compose", 30, &corpus, syntax, &|input| {
        docker(&lab, &["stack", "config", "-c", "-"], input)
            && docker(&lab, &["stack", "deploy", "-d", "-c", "-", "s"], input)
    });
}

#[test]
fn recordings() {
    let corpus = [std::fs::read(root().join("tests/cases/fuzz/session.rec")).unwrap()];
    fuzz("recordings", 40, &corpus, "\" ''' \\ \r = [ ]] #", &|input| {
        let Ok(recording) = Recording::parse(&String::from_utf8_lossy(input)) else { return false };
        Recording::parse(&recording.to_text()).expect("an accepted recording can be saved and read again");
        // A replay would stop at the first wrong event number, so the inputs are applied by time.
        let mut session = Session::new(&recording.start);
        let advance = |session: &mut Session, until| {
            let mut budget = 0..EVENTS;
            session.run(until, |_| budget.next().is_some());
        };
        for entry in recording.inputs.iter() {
            advance(&mut session, entry.at.at);
            match &entry.input {
                Recorded::Open { host, width } => _ = session.open(*host, *width),
                Recorded::Resize { terminal, width } => session.resize(*terminal, *width),
                Recorded::Typed { terminal, text } => _ = session.type_lines(*terminal, text),
                Recorded::Interrupt { terminal } => session.interrupt(*terminal),
                Recorded::Put { path, content } => session.put_file(path, content),
                Recorded::LocalFile { terminal, content } => session.supply_input(*terminal, content.clone()),
            }
        }
        advance(&mut session, recording.end.at);
        true
    });
}
