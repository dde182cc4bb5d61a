//! Fuzzes the lab's prompt. Every line must finish with an exit status and without a panic, and a failed Docker or lab
//! command must print a message.
//!
//! Lines are generated from the completion tables, mutated from the recordings, or assembled from random words.
//!
//! The default is a few hundred lines. Each case has four, so this runs 100,000:
//! `PROPTEST_CASES=25000 cargo test --release --test it random_lines`.

use crate::support::{cases, root};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use std::sync::LazyLock;
use swarmlab::internals::docker::{complete, usage_error};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::shell::{parse_script, verb};
use swarmlab::internals::session::{EnterOutcome, Session, Stop, TerminalId, Timeline};
use swarmlab::internals::shell::syntax::{Kind, List};
use swarmlab::internals::swarm::world::WorldConfig;

/// The wall-clock limit per line, generous enough for a debug build on a busy machine.
const WALL_CLOCK_LIMIT: std::time::Duration = std::time::Duration::from_secs(60);
/// The virtual time after which Ctrl-C is pressed.
const INTERRUPT_AFTER: Duration = Duration::from_secs(90);
/// The maximum number of Ctrl-C presses. Each command of a line may need several.
const MAX_INTERRUPTS: usize = 200;
/// A line that causes more events than this is assumed to loop.
const MAX_EVENTS: u64 = 3_000_000;

/// Existing names, missing names, and valid and invalid values.
const WORDS: &[&str] = &[
    "web",
    "web",
    "web.1",
    "jobs",
    "own",
    "stored",
    "m1",
    "w1",
    "w2",
    "w9",
    "self",
    "nope",
    "net",
    "bridge",
    "ingress",
    "pass",
    "conf",
    "shop",
    "shop_front",
    "shop.yml",
    "broken.yml",
    "nosuch.yml",
    "-",
    "--",
    "=",
    "",
    "nginx",
    "nginx:1.25",
    "NGINX",
    "redis@sha256:0",
    "0",
    "1",
    "2",
    "-1",
    "-0",
    "3",
    "65536",
    "18446744073709551615",
    "18446744073709551616",
    "-9223372036854775808",
    "9223372036854775807",
    "1e99",
    "0x10",
    "0.5",
    "NaN",
    "5s",
    "0s",
    "-5s",
    "1000000h",
    "292y",
    "1h",
    "10m",
    "9999999999g",
    "a=b",
    "a=",
    "=b",
    "web=3",
    "web=0",
    "web=-1",
    "web=99999999999999999999",
    "80:80",
    "8080-8082:80",
    "1-65535:1-65535",
    "99999:80",
    "target=80,mode=host",
    "type=bind,src=/a,dst=/b",
    "type=,",
    "src=pass,target=x,mode=9999",
    "global",
    "replicated",
    "replicated-job",
    "global-job",
    "worker",
    "manager",
    "drain",
    "active",
    "pause",
    "any",
    "none",
    "on-failure",
    "json",
    "table",
    "pretty",
    "raw",
    "{{.Name}}",
    "{{json .}}",
    "{{",
    "{{.ID}}",
    "{{range .}}x{{end}}",
    "table {{.ID}}\\t{{.Name}}",
    "{{printf \"%9999999999d\" 1}}",
    "{{.Nope.Deep}}",
    "{{slice .ID 1 99}}",
    "{{index . 1}}",
    "spread=node.labels.a",
    "node.role==worker",
    "node.role=~x",
    "node.labels.é!=…",
    "name=web",
    "desired-state=running",
    "desired-state=x",
    "é…\u{202e}\u{0}",
    "👩‍👩‍👧",
    "\u{fffd}",
    "10.0.0.0/8",
    "10.0.0.0/33",
    "256.1.1.1",
    "::1",
    "10.0.0.1:99999",
    "--help",
    "-h",
    "-f",
    "-q",
    "-d",
    "--force",
    "--detach",
    "--detach=false",
    "time > 5",
    "until",
    "for",
    "up",
    "to",
    "|",
    "->",
    "exit",
    "daemon",
    "5%",
    "200%",
    "x/0s",
    "http://m1:80/",
    "http://m1:0/",
    "./relative",
    "/",
    "..",
    "/dev/zero",
];

/// Fragments that are inserted between and inside words.
const FRAGMENTS: &[&str] = &[
    "'",
    "\"",
    "`",
    "\\",
    "$",
    "$(",
    ")",
    "$()",
    "${",
    "${X}",
    "$X",
    "$?",
    "|",
    "||",
    "&",
    "&&",
    ";",
    ";;",
    "<",
    ">",
    ">>",
    "2>",
    "2>&1",
    "<<E",
    "#",
    "\n",
    "\t",
    "\r\n",
    " ",
    "\u{0}",
    "é",
    "\u{202e}",
    "😀",
    "{}",
    "{{",
    "}}",
    "*",
    "?",
    "!",
    "~",
    "=",
    "-",
    "--",
    ",",
    ":",
    "99999999999999999999",
    "-1",
    "$(docker ps -q)",
    "$(docker service ls -q | head -1)",
    "| grep -c .",
    "| head -1",
    "| wc -l",
    "> f",
    ">> f",
    "< f",
    "2> e",
    "&& echo yes",
    "|| echo no",
    "; sleep 1",
    "X=1 ",
    "export X=2;",
];

/// Lab commands that appear in no recording.
const LAB_COMMANDS: &[&str] = &[
    "echo a b | tr a-z A-Z | sort -r | uniq -c | cut -d' ' -f1 | awk '{print $1, NR}' | sed -n '1,2p'",
    "printf '%5s|%-3d\\n' a 1 b 2",
    "head -c 100 /dev/zero | wc -c",
    "tail -n +2 shop.yml",
    "grep -nE 'im(a|x)+ge' shop.yml",
    "docker stack deploy -c shop.yml shop",
    "docker stack config -c shop.yml",
    "docker stack rm shop",
    "cat <<E | docker stack deploy -c - other\nservices:\n  a: {image: nginx}\nE",
    "for i in 1 2; do echo $i; done",
    "date; pwd; ls; hostname",
    "docker run --rm nginx:1.25 true",
    "docker exec own ls",
    "docker logs own",
    "docker events --since 1m --until 0s",
    "docker stats --no-stream",
    "docker service logs web",
    "docker swarm unlock",
    "docker service create --name more --replicas 3 --limit-memory 99g nginx",
    "docker service create --mode global-job --name gone crash:1",
    "docker service scale web=5 jobs=2",
    "docker swarm ca --rotate",
    "docker network create -d overlay --subnet 10.9.0.0/30 tiny",
    "docker node update --availability drain w1",
    "docker swarm leave --force",
    "docker secret create more - < shop.yml",
    "docker service rollback web",
    "docker service ps web --no-trunc",
    "sleep 1000000h",
    "sleep 5d",
    "wait 1000000h",
    "wait 5s",
    "wait 30s",
    "wait until false",
    "wait until time > 1h",
    "seek 0s",
    "seek 10s",
    "seek now",
    "undo",
    "fork",
    "why web",
    "mark here",
    "seek here",
];

/// Every Docker command with its flags, according to completion.
static COMMANDS: LazyLock<Vec<(String, Vec<String>)>> = LazyLock::new(|| {
    let next = |words: &[&str]| -> Vec<String> {
        let words: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
        complete(&words).words.into_iter().map(|completion| completion.word).filter(|word| word != "--help").collect()
    };
    let mut all = Vec::new();
    for first in next(&[""]) {
        let flags = next(&[&first, "-"]);
        let second = if flags.is_empty() { next(&[&first, ""]) } else { Vec::new() };
        all.extend(second.iter().map(|word| (format!("{first} {word}"), next(&[&first, word, "-"]))));
        all.push((first, flags));
    }
    all
});

/// The distinct commands of the recordings, plus the lab's own.
static CORPUS: LazyLock<Vec<String>> = LazyLock::new(|| {
    let folder = root().join("tests/recordings/docker-29");
    let mut files: Vec<_> =
        std::fs::read_dir(folder).expect("there are recordings").map(|entry| entry.expect("readable").path()).collect();
    files.retain(|file| file.extension().is_some_and(|ending| ending == "jsonl"));
    files.sort();
    let mut lines: Vec<String> = LAB_COMMANDS.iter().map(|line| (*line).to_owned()).collect();
    for file in files {
        for line in std::fs::read_to_string(file).expect("readable").lines() {
            let entry: serde_json::Value = serde_json::from_str(line).expect("a recording has JSON on each line");
            lines.extend(entry["cmd"].as_str().map(adapt_names));
        }
    }
    lines.extend(verb::table().iter().map(|doc| doc.example.to_owned()));
    lines.sort();
    lines.dedup();
    lines
});

/// Replaces the names in a recorded command with those of the test cluster.
fn adapt_names(line: &str) -> String {
    let names = [
        ("timecheck", "web"),
        ("manager1", "m1"),
        ("solo", "m1"),
        ("spare", "w1"),
        ("worker", "w"),
        ("db-pass", "pass"),
        ("overlay1", "net"),
        ("ch12-web", "ch12-timecheck"),
        ("/usr/local/bin/docker", "docker"),
        ("/usr/bin/docker", "docker"),
    ];
    names.iter().fold(line.to_owned(), |line, (old, new)| line.replace(old, new))
}

const SHOP: &str = "services:\n  front:\n    image: nginx:1.25\n    deploy: {replicas: 2}\n    ports: [\"8088:80\"]\n  \
                    back: {image: redis}\n";

/// A small swarm with one object of each kind, after 40 s.
static LAB: LazyLock<(Session, TerminalId)> = LazyLock::new(|| {
    let mut centre = WorldConfig::swarm(5, 1, 2);
    centre.catalogue = built_in_images();
    let mut session = Session::new(&centre);
    session.put_file("shop.yml", SHOP.as_bytes());
    session.put_file("broken.yml", b"services: [\xff");
    let terminal = session.open(session.world().hosts()[0].id, None);
    let lines = "docker network create -d overlay --attachable net\n\
                 echo secret | docker secret create pass -\n\
                 echo config | docker config create conf -\n\
                 docker service create -d --name web --replicas 3 --network net --secret pass --config conf -p 8080:80 nginx:1.25\n\
                 docker service create -d --name jobs --mode replicated-job --replicas 2 crash:1\n\
                 docker volume create stored\n\
                 docker run -d --name own -v stored:/v nginx:1.25\n\
                 docker stack deploy -d -c shop.yml shop\n\
                 wait 40s\n";
    session.type_lines(terminal, lines).expect("the lines parse");
    let until = session.world().now() + Duration::from_minutes(5);
    assert_eq!(session.run_terminal(terminal, until), Stop::Idle);
    session.take_output(terminal);
    (session, terminal)
});

/// Quotes a word for the shell if necessary.
fn quote(word: &str) -> String {
    let plain = |c: char| c.is_alphanumeric() || "-_./:=,@%+".contains(c);
    if !word.is_empty() && word.chars().all(plain) { word.to_owned() } else { format!("'{}'", word.replace('\'', "")) }
}

/// The client's usage error for these arguments, if any.
fn usage_error_for(words: &[&str]) -> Option<String> {
    let words: Vec<String> = words.iter().flat_map(|word| word.split(' ')).map(str::to_owned).collect();
    usage_error(&words)
}

/// The first value in [`WORDS`], starting at `from`, that the flag accepts.
fn accepted_value(path: &str, flag: &str, from: &Index) -> &'static str {
    let from = from.index(WORDS.len());
    let mut words = WORDS.iter().cycle().skip(from).take(40).filter(|word| !word.contains(' '));
    let takes = |word: &&&str| {
        usage_error_for(&[path, &format!("{flag}={word}")]).is_none_or(|error| !error.starts_with("invalid argument"))
    };
    words.find(takes).unwrap_or(&WORDS[from])
}

/// A Docker command with random flags and arguments, valid in most cases.
fn generated() -> impl Strategy<Value = String> {
    let flag = (any::<Index>(), any::<Index>(), 0..8_u8);
    let flags = prop::collection::vec(flag, 0..5);
    (
        any::<Index>(),
        flags,
        prop::collection::vec(prop_oneof![2 => select(&WORDS[..24]), 1 => select(WORDS)], 4),
        0..4_usize,
        0..24_u8,
    )
        .prop_map(|(command, flags, arguments, count, form)| {
            let (path, known_flags) = command.get(&COMMANDS);
            let mut words = vec![path.clone()];
            // Most commands detach, so that valid ones do not wait for convergence.
            if form < 18 && known_flags.iter().any(|flag| flag == "--detach") {
                words.push("-d".into());
            }
            for (flag_index, value, form) in flags.iter().filter(|_| !known_flags.is_empty()) {
                let flag = flag_index.get(known_flags);
                let takes_value =
                    usage_error_for(&[path, flag]).is_some_and(|error| error.starts_with("flag needs an argument"));
                match (form, takes_value) {
                    (0, _) => words.push(flag.clone()),
                    (1, _) => words.push(format!("{flag}={}", quote(WORDS[value.index(WORDS.len())]))),
                    (_, true) => words.push(format!("{flag}={}", quote(accepted_value(path, flag, value)))),
                    (_, false) => words.push(flag.clone()),
                }
            }
            let start: Vec<&str> = words.iter().map(String::as_str).collect();
            // Find the number of arguments that the command requires.
            let required = (0..4).find(|count| {
                let error = usage_error_for(&[start.as_slice(), &["x"; 4][..*count]].concat());
                error.is_none_or(|error| !error.contains(" argument"))
            });
            let count = if form % 6 == 0 { count } else { required.unwrap_or(count) };
            let mut line = format!("docker {}", words.join(" "));
            arguments[..count].iter().for_each(|word| line += &format!(" {}", quote(word)));
            if form == 0 { format!("{line} {}", FRAGMENTS[line.len() % FRAGMENTS.len()]) } else { line }
        })
}

/// Applies one mutation to a line.
fn mutate(line: &str, (kind, at, other, fragment): &(u8, Index, Index, &str)) -> String {
    let words: Vec<&str> = line.split(' ').collect();
    let chars: Vec<char> = line.chars().collect();
    let word = at.index(words.len());
    let second = other.index(words.len());
    let position = at.index(chars.len() + 1);
    let text = |chars: &[char]| chars.iter().collect::<String>();
    let with = |new: &str| {
        let changed = words.iter().enumerate().map(|(index, old)| if index == word { new } else { old });
        changed.collect::<Vec<_>>().join(" ")
    };
    match kind {
        0 => words
            .iter()
            .enumerate()
            .filter(|(index, _)| *index != word)
            .map(|(_, word)| *word)
            .collect::<Vec<_>>()
            .join(" "),
        1 => with(&format!("{0} {0}", words[word])),
        2 => {
            let mut words = words.clone();
            words.swap(word, second);
            words.join(" ")
        }
        3 => with(&quote(WORDS[other.index(WORDS.len())])),
        4 => with(WORDS[other.index(WORDS.len())]),
        5 => with(""),
        6 => text(&chars[..position]) + &text(chars.get(position + 1..).unwrap_or_default()),
        7 => text(&chars[..position]) + fragment + &text(&chars[position..]),
        8 => text(&chars[..position]),
        9 => format!("{line} {fragment}"),
        10 => format!("{line}; {}", other.get(&CORPUS)),
        11 => format!("{line} | {}", other.get(&CORPUS)),
        12 => with(&format!("$({})", other.get(&CORPUS))),
        13 => with(&words[word].repeat(40)),
        _ => {
            let mut chars = chars.clone();
            let last = chars.len().saturating_sub(1);
            if last > 0 {
                chars.swap(position.min(last), other.index(last + 1));
            }
            text(&chars)
        }
    }
}

fn mutated() -> impl Strategy<Value = String> {
    let change = (0..16_u8, any::<Index>(), any::<Index>(), select(FRAGMENTS));
    (any::<Index>(), prop::collection::vec(change, 0..4)).prop_map(|(line, changes)| {
        changes.iter().fold(line.get(&CORPUS).clone(), |line, change| mutate(&line, change))
    })
}

fn random_words() -> impl Strategy<Value = String> {
    let word = prop_oneof![3 => select(WORDS).prop_map(str::to_owned), 1 => select(FRAGMENTS).prop_map(str::to_owned), 1 => ".{0,10}"];
    let first = (any::<Index>(), any::<bool>()).prop_map(|(verb, docker)| match docker {
        true => "docker".to_owned(),
        false => verb.get(verb::table()).name.to_owned(),
    });
    (first, prop::collection::vec(word, 0..7)).prop_map(|(first, words)| format!("{first} {}", words.join(" ")))
}

fn line() -> impl Strategy<Value = String> {
    prop_oneof![4 => generated(), 5 => mutated(), 2 => random_words()]
}

/// The result of a line.
struct LineResult {
    status: i32,
    printed: String,
    interrupted: bool,
    /// The shell has exited.
    exited: bool,
}

/// Enters a line as the prompt does, and presses Ctrl-C if it takes too long.
fn enter(lab: &mut Timeline, terminal: TerminalId, line: &str) -> LineResult {
    let ended = |status: i32, printed: String| LineResult { status, printed, interrupted: false, exited: false };
    match lab.enter(terminal, line) {
        Ok(EnterOutcome::Begun) => {}
        Ok(EnterOutcome::Output(text)) => {
            lab.take_output(terminal);
            return ended(0, text);
        }
        Ok(EnterOutcome::NeedsFork) => return ended(1, "this is the past".into()),
        Ok(EnterOutcome::Aside { mut session, terminal }) => {
            let until = session.world().now() + Duration::from_minutes(1);
            session.run_terminal(terminal, until);
            let printed = session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect();
            return ended(session.terminal(terminal).status, printed);
        }
        Err(error) => return ended(2, error.to_string()),
    }
    let start = lab.present().position();
    let (mut printed, mut interrupts) = (String::new(), 0);
    loop {
        let until = lab.present().world().now() + INTERRUPT_AFTER;
        let stop = lab.run_terminal(terminal, until);
        printed.extend(lab.take_output(terminal).into_iter().map(|chunk| chunk.text));
        lab.take_saves();
        for want in lab.present().file_requests() {
            lab.supply_input(want.terminal, Err("nobody has it".into()));
        }
        let events = lab.present().position() - start;
        assert!(events < MAX_EVENTS, "{line:?} caused {events} events");
        match stop {
            Stop::Idle => break,
            Stop::Broken(text) => panic!("{line:?} broke the world: {text}"),
            Stop::NeedsFile => continue,
            Stop::Reached => {}
        }
        interrupts += 1;
        assert!(interrupts <= MAX_INTERRUPTS, "{line:?} ignores Ctrl-C:\n{printed}");
        lab.interrupt(terminal);
    }
    let state = lab.present().terminal(terminal);
    LineResult { status: state.status, printed, interrupted: interrupts > 0, exited: state.exited }
}

/// Whether a failure of this line must print a message: it is one lab command, or one unredirected Docker command whose
/// status does not come from a container.
fn must_print_on_failure(list: &List) -> bool {
    let [chain] = list.items.as_slice() else { return false };
    let [pipeline] = chain.pipelines.as_slice() else { return false };
    let [command] = pipeline.commands.as_slice() else { return false };
    if command.kind == Kind::Raw || command.is_compound() {
        return true;
    }
    let words: Vec<&str> = command.literal_words().into_iter().map(Option::unwrap_or_default).collect();
    let runs_container = words.iter().any(|word| matches!(*word, "run" | "exec" | "start" | "attach"));
    words.first() == Some(&"docker") && command.redirects.is_empty() && !runs_container
}

#[allow(clippy::disallowed_methods, clippy::disallowed_types, reason = "detecting a hang needs the real clock")]
fn check(lab: &mut Timeline, terminal: TerminalId, line: &str) -> bool {
    let must_print = parse_script(line).is_ok_and(|list| must_print_on_failure(&list));
    let start = std::time::Instant::now();
    let result = enter(lab, terminal, line);
    let took = start.elapsed();
    assert!(took < WALL_CLOCK_LIMIT, "{line:?} took {took:?}");
    assert!((0..256).contains(&result.status), "{line:?} ended with {}", result.status);
    if must_print && result.status != 0 && !result.interrupted {
        assert!(!result.printed.trim().is_empty(), "{line:?} ended with {} and no message", result.status);
    }
    !result.exited
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 400, ..ProptestConfig::with_cases(cases(80)) })]
    #[test]
    fn every_line_ends_with_a_status_and_a_text(lines in prop::collection::vec(line(), 4)) {
        let (session, terminal) = LAB.clone();
        let mut lab = Timeline::new(session);
        for line in &lines {
            if !check(&mut lab, terminal, line) {
                break;
            }
        }
    }
}

#[test]
fn the_corpus_covers_the_commands_and_recordings() {
    assert!(COMMANDS.len() > 80, "{}", COMMANDS.len());
    assert!(COMMANDS.iter().any(|(path, flags)| path == "service create" && flags.len() > 50));
    assert!(CORPUS.len() > 600, "{}", CORPUS.len());
}
