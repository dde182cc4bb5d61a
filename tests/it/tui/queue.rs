//! Typed one at a time, pasted or typed ahead, the same lines give the result of `swarmlab shell`.

use super::live::Ui;
use crate::support::random_input::RandomInput;
use crate::support::sandbox::Sandbox;
use crate::support::{cases, full_run, root};
use serde_json::{Value, json};
use std::collections::{BTreeMap, VecDeque};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::net::HostId;
use swarmlab::internals::session::shell::steps;
use swarmlab::internals::session::{Input, Recording, Session};

/// Prints the services, networks, hosts and files, without IDs and times.
const SURVEY: &str = "wait 30s
    docker service ls -q | xargs -r docker service inspect -f '{{.Spec.Name}} {{.Spec.Mode.Replicated.Replicas}}' | sort
    docker network ls -f driver=overlay --format '{{.Name}}' | sort
    docker node ls --format '{{.Hostname}} {{.Status}}'; docker volume ls -q
    grep . f* data p/*; ssh m2 'grep . f*'; docker exec cc ls /tmp";

/// Marks a line of a block that answers a question. A script has it in its place, and a user types it when asked.
const ANSWER: &str = "answer: ";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Way {
    OneAtATime,
    Pasted,
    TypedAhead,
}

/// A lab, and the files that it has saved.
struct User {
    ui: Ui,
    saved: BTreeMap<String, String>,
    has_quit: bool,
    /// What to type at the next questions.
    answers: VecDeque<String>,
}

impl User {
    fn new() -> Self {
        Self::of(json!("sandbox"))
    }

    fn of(source: Value) -> Self {
        Self {
            ui: Ui::open(source, "en", (100, 50)),
            saved: BTreeMap::new(),
            has_quit: false,
            answers: VecDeque::new(),
        }
    }

    fn send(&mut self, input: Value) -> Value {
        let update = self.ui.input(input);
        self.saved.extend(serde_json::from_value::<Vec<(String, String)>>(update["downloads"].clone()).unwrap());
        self.has_quit |= update["quit"] == true;
        update
    }

    fn press(&mut self, key: &str) {
        self.send(json!({ "key": key }));
    }

    fn paste(&mut self, text: &str) {
        self.send(json!({ "paste": text }));
        self.press("enter");
    }

    fn type_lines(&mut self, text: &str) {
        for line in text.lines() {
            self.send(json!({ "text": line }));
            self.press("enter");
        }
    }

    /// Lets time pass until the queue is empty and a shell prompts. Like the page, it ticks only when asked to.
    fn finish(&mut self) {
        for _ in 0..200 {
            let update = self.send(json!({ "graphical": true }));
            let panes = &update["panes"];
            let is_in_container = last_row(panes) == "/ #";
            if is_asking(panes) {
                let answer = self.answers.pop_front().expect("an answer for each question");
                self.send(json!({ "text": answer }));
                self.press("enter");
                // A key is not echoed, so its question is the last row until the command ends.
                self.send(json!({ "tick": 500 }));
                continue;
            }
            if panes["prompt"]["queued"] == json!([]) && (panes["prompt"]["busy"] == false || is_in_container) {
                self.send(json!({ "graphical": false }));
                return;
            }
            assert_eq!(update["running"], true, "{}", self.ui.screen());
            self.send(json!({ "tick": 500 }));
        }
        panic!("the commands do not end\n{}", self.ui.screen());
    }

    fn wait_for_question(&mut self) {
        for _ in 0..200 {
            if is_asking(&self.send(json!({ "graphical": true }))["panes"]) {
                return;
            }
            self.send(json!({ "tick": 500 }));
        }
        panic!("nothing is asked\n{}", self.ui.screen());
    }

    fn run(&mut self, block: &str, way: Way) {
        let (answers, commands): (Vec<&str>, Vec<&str>) = block.split('\n').partition(|line| line.starts_with(ANSWER));
        self.answers.extend(answers.iter().map(|line| line[ANSWER.len()..].to_owned()));
        let block = &commands.join("\n");
        match way {
            Way::Pasted => self.paste(block),
            Way::TypedAhead => self.type_lines(block),
            Way::OneAtATime => {
                for command in steps(block) {
                    self.type_lines(command);
                    self.finish();
                }
            }
        }
        self.finish();
        assert!(self.answers.is_empty(), "a question did not wait\n{}", self.ui.screen());
    }

    fn has_started(&mut self, line: &str) -> bool {
        typed(&self.ui.recording()).iter().any(|typed| typed == line)
    }

    #[track_caller]
    fn sees(&mut self, text: &str) {
        let screen = self.ui.screen();
        assert!(screen.contains(text), "{text}\n{screen}");
    }
}

fn last_row(panes: &Value) -> &str {
    panes["output"].as_array().unwrap().last().map_or("", |line| line[0].as_str().unwrap())
}

fn is_asking(panes: &Value) -> bool {
    let row = last_row(panes).trim_end();
    panes["prompt"]["busy"] == true && (row.ends_with("[y/N]") || row.ends_with("unlock key:"))
}

/// The lines that a host's shell has run.
fn typed(recording: &Recording) -> Vec<String> {
    let lines = recording.inputs.iter().filter_map(|entry| match &entry.input {
        Input::Typed { text, .. } => Some(text.clone()),
        _ => None,
    });
    lines.collect()
}

fn ask(recording: &Recording, commands: &str) -> String {
    let mut session = Session::replay(recording).unwrap().session;
    let terminal = session.open(HostId(0), None);
    session.type_lines(terminal, commands).unwrap();
    session.run_terminal(terminal, session.world().now() + Duration::from_minutes(5));
    assert!(session.is_idle(terminal));
    session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect()
}

/// What a saved file holds: for a recording, its commands and the state that they leave.
fn content(file: &str) -> String {
    let Ok(recording) = Recording::parse(file) else { return file.to_owned() };
    let state = ask(&recording, SURVEY);
    assert!(state.contains("m1 Ready"), "{state}");
    typed(&recording).join("\n") + "\n" + &state
}

fn assert_acts_as_script(name: &str, block: &str) {
    let block = format!("{}\nsave end.rec\n", block.trim_end());
    let sandbox = Sandbox::empty(&format!("queue-{name}"));
    sandbox.write("local.txt", "hello\n");
    // In a pipe, a container's shell reads the following lines too, and so does a question.
    sandbox.ok("shell", &block.replace(ANSWER, ""));
    let files = block.lines().filter_map(|line| line.strip_prefix("save ")?.split(' ').next_back());
    let expected: BTreeMap<&str, String> = files.map(|file| (file, content(&sandbox.read(file)))).collect();
    for way in [Way::OneAtATime, Way::Pasted, Way::TypedAhead] {
        let mut user = User::new();
        user.send(json!({ "upload": { "local.txt": "aGVsbG8K" } }));
        user.run(&block, way);
        let saved: BTreeMap<&str, String> = user.saved.iter().map(|(file, text)| (&**file, content(text))).collect();
        assert_eq!(saved, expected, "{name}, {way:?}\n{block}");
    }
}

fn case(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases/terminal").join(name)).unwrap()
}

/// One command that changes the lab. Its names end in `n`.
fn random_change(random: &mut RandomInput, n: usize) -> String {
    match random.below(6) {
        0 => format!("docker service create -q --name s{n} \\\n  --constraint node.role==manager nginx"),
        1 => format!("docker service scale -d web={}", n + 2),
        2 => format!("docker network create -d overlay n{n}"),
        3 => format!("cat > f{n} <<EOF\nkill w3\n\n$N\nEOF"),
        4 => format!("put local.txt as f{n}"),
        _ => format!("echo {n} >> data"),
    }
}

const LOCK_M3: &str = "docker swarm update --autolock=true > /dev/null; wait 5s; kill m3 daemon; boot m3; wait 30s";

/// Every kind of passage once, in a random order and around random changes.
fn random_block(seed: u64) -> String {
    let mut random = RandomInput::new(seed);
    let mut block =
        "docker run -d --name cc nginx\ndocker service create -d --name web nginx\nN=w2; mkdir p\n".to_owned();
    let mut kinds = Vec::from_iter(0..14);
    for n in 0..kinds.len() {
        let change = random_change(&mut random, n);
        let reply = ["y", "n", ""][random.below(3)];
        block += &match kinds.swap_remove(random.below(kinds.len())) {
            0 => format!("{change}\nundo"),
            1 => format!("{change}\nsave a{n}.rec\nundo\nsave b{n}.rec"),
            2 => format!("{change}\nseek 1s\ndocker node ls\nseek now"),
            3 => format!("mark k{n}\nwait 2s\n{change}\nseek k{n}\nfork"),
            4 => format!("ssh m2\n{change}\nexit"),
            5 => format!("docker exec -it cc sh\ntouch /tmp/c{n}\nrm -f data\nexit"),
            6 => format!("cd p\n{change}\ncd"),
            7 => format!("echo {n} > f{n}\nsave f{n} as out{n}.txt\nrm f{n}"),
            8 => "kill w1\nwait 3s\nboot w1".to_owned(),
            9 => format!("save a{n}.rec\nkill $N"),
            10 => format!("docker volume create v{n}\ndocker volume prune -a\n{ANSWER}{reply}\n{change}"),
            11 => format!("docker network rm ingress\n{ANSWER}{reply}\nsave a{n}.rec"),
            12 => format!("{LOCK_M3}\non m3\ndocker swarm unlock\n{ANSWER}SWMKEY-1-x\non m1\n{change}"),
            _ => change,
        };
        block.push('\n');
    }
    block
}

#[test]
#[ignore = "slow"]
fn random_blocks_act_as_scripts() {
    for seed in 0..cases(if full_run() { 20 } else { 3 }) {
        assert_acts_as_script(&format!("seed-{seed}"), &random_block(seed.into()));
    }
}

#[test]
fn queued_saves_and_undo_keep_their_places() {
    for name in ["lost-saves.lab", "one-block.lab"] {
        assert_acts_as_script(name, &case(name));
    }
}

#[test]
fn a_queued_line_goes_to_the_shell_that_is_open_by_then() {
    assert_acts_as_script("wrong-shell", &(case("wrong-shell.txt") + "exit"));
}

#[test]
fn a_question_takes_no_line_of_a_block() {
    for (name, answer) in [("prune.txt", "y"), ("unlock.txt", "SWMKEY-1-x")] {
        for way in [Way::Pasted, Way::TypedAhead] {
            let mut user = User::new();
            user.answers.push_back(answer.to_owned());
            user.run(&case(name), way);
            assert_eq!(typed(&user.ui.recording()), steps(&case(name)), "{way:?}");
            assert_eq!(user.saved.contains_key("work.rec"), name == "unlock.txt");
        }
    }
}

#[test]
fn a_block_or_a_button_does_not_answer_an_open_question() {
    let mut user = User::new();
    user.paste("docker network rm ingress");
    user.wait_for_question();
    user.paste("touch f\ntouch g");
    user.send(json!({ "run": "touch h" }));
    assert!(!user.has_started("touch f"));
    user.answers.push_back("y".to_owned());
    user.finish();
    assert_eq!(ask(&user.ui.recording(), "ls f g h; docker network ls -qf name=ingress"), "f\ng\nh\n");
}

#[test]
fn ctrl_d_declines_a_question_and_ctrl_c_names_the_rest() {
    for (key, goes_on) in [("ctrl-d", true), ("ctrl-c", false)] {
        let mut user = User::new();
        user.paste("docker network rm ingress\ntouch f");
        user.wait_for_question();
        user.press(key);
        user.finish();
        assert_eq!(user.has_started("touch f"), goes_on, "{key}");
        assert_eq!(user.ui.screen().contains("not run: touch f"), !goes_on, "{key}");
        assert_eq!(ask(&user.ui.recording(), "docker network ls -qf name=ingress | wc -l"), "1\n");
        assert!(!user.has_quit);
    }
}

#[test]
fn a_host_does_not_boot_before_the_wait_has_ended() {
    let block = case("overtaking.lab");
    let (create, rest) = block.split_once('\n').unwrap();
    for way in [Way::Pasted, Way::TypedAhead] {
        let mut user = User::new();
        user.run(create, way);
        user.run(rest, way);
        let nodes = ask(&user.ui.recording(), block.lines().last().unwrap());
        assert!(nodes.split(' ').count() == 6 && !nodes.contains("w1"), "{way:?}: {nodes}");
    }
}

#[test]
#[ignore = "slow"]
fn only_a_lone_fault_interrupts_and_only_docker_or_requests() {
    let create = "docker service create --name web nginx";
    for (running, entered, is_at_once) in [
        (create, "kill w1", true),
        (create, "partition m1 | m2 m3", true),
        ("load http://m1:80 rate=1/s for=1m", "kill w1", true),
        ("while true; do curl -s m1; sleep 1; done", "kill w1", true),
        ("wait 1ms; docker events", "kill w1", true),
        ("wait 1m", "kill w1", false),
        ("sleep 60", "kill w1", false),
        ("docker service create nginx; wait 1m", "kill w1", false),
        ("docker service create nginx; kill w1", "boot w1", false),
        ("docker run -it nginx sh", "kill 1", false),
        (create, "kill w1\nkill w2", false),
        (create, "kill $N", false),
        (create, "save a.rec", false),
        (create, "put a as b", false),
        (create, "image nginx exits=1", false),
    ] {
        let mut user = User::new();
        user.paste(running);
        user.send(json!({ "tick": 20 }));
        user.paste(entered);
        assert_eq!(user.has_started(entered.lines().next().unwrap()), is_at_once, "{entered} during {running}");
    }
}

#[test]
fn a_fault_from_a_menu_acts_at_once() {
    let mut user = User::new();
    user.paste("wait 1m\ntouch f");
    user.ui.press("esc f enter enter");
    assert_eq!(typed(&user.ui.recording()).len(), 2, "{}", user.ui.screen());
    user.send(json!({ "graphical": true }));
    user.send(json!({ "run": "kill w2" }));
    assert!(user.has_started("kill w2") && !user.has_started("touch f"));
}

#[test]
fn the_queue_waits_for_the_present_while_the_past_is_viewed() {
    let mut user = User::new();
    user.run("kill w1; wait 5s", Way::Pasted);
    user.type_lines("wait 1m\ntouch f");
    user.ui.watch(1);
    user.ui.press("esc < i");
    user.paste("echo in-'past'\nhostname");
    user.sees("in-past");
    user.ui.press("esc end space");
    user.finish();
    assert!(user.has_started("touch f"));
}

#[test]
fn a_block_that_returns_from_the_past_keeps_its_output() {
    let mut user = User::new();
    user.run("wait 5s\nseek 2s\necho in-'past'\nseek now", Way::Pasted);
    user.sees("in-past");
}

#[test]
fn a_lesson_takes_its_own_words_from_a_block() {
    let block = "next\ndocker run -d -p 8010:80 nginx\nhint\ndocker ps";
    let [single, pasted] = [Way::OneAtATime, Way::Pasted].map(|way| {
        let mut user = User::of(json!({ "lesson": { "name": "1", "student": "s1", "random": 0 } }));
        user.run(block, way);
        assert!(user.has_started("docker ps") && !user.has_started("hint"));
        typed(&user.ui.recording())
    });
    assert_eq!(single, pasted);
}

#[test]
fn discarded_commands_are_named() {
    for keys in ["ctrl-c", "esc u i"] {
        let mut user = User::new();
        user.paste("kill w1; wait 1m\ntouch f\ntouch g");
        user.ui.press(keys);
        user.finish();
        user.sees("not run: touch f");
        user.sees("not run: touch g");
        assert!(!user.has_started("touch f"));
    }
}

#[test]
fn a_block_waits_for_the_question_about_a_branch() {
    for (answer, last) in [("y", "touch f"), ("n", "wait 5s")] {
        let mut user = User::new();
        user.run("wait 5s", Way::Pasted);
        user.paste("seek 2s\ntouch f\nsave a.rec");
        assert!(user.saved.is_empty());
        user.press(answer);
        user.finish();
        let mut lines = typed(&Recording::parse(&user.saved["a.rec"]).unwrap());
        lines.retain(|line| !line.starts_with("save") && !line.starts_with("note"));
        assert_eq!(lines.last().unwrap(), last);
        user.sees("touch f");
    }
}

#[test]
fn the_question_about_a_branch_takes_no_letter_of_the_next_line() {
    let mut user = User::new();
    user.run("wait 5s", Way::Pasted);
    user.type_lines("seek 2s\ntouch f\necho 'who'le");
    user.sees("not run: touch f");
    user.sees("whole");
}

#[test]
fn ctrl_c_and_ctrl_d_leave_no_more_than_one_shell() {
    let mut user = User::new();
    user.run("ssh w1\ndocker run -it --hostname box nginx sh", Way::Pasted);
    user.send(json!({ "text": "half" }));
    user.sees("/ # half");
    user.press("ctrl-c");
    for host in ["box", "w1", "m1"] {
        assert!(!user.has_quit);
        user.run("echo at-$(hostname)", Way::Pasted);
        user.sees(&format!("at-{host}"));
        user.press("ctrl-d");
        user.finish();
    }
    assert!(user.has_quit);
}

#[test]
fn ctrl_d_waits_for_queued_commands() {
    let mut user = User::new();
    user.type_lines("wait 5s\nsave a.rec");
    user.press("ctrl-d");
    assert!(!user.has_quit);
    user.finish();
    assert!(user.has_quit && user.saved.contains_key("a.rec"));
}

#[test]
fn a_tool_that_would_read_the_keyboard_leaves_its_file_alone() {
    let mut user = User::new();
    user.run("echo kept | cat > e\ncat < e > f", Way::Pasted);
    for line in ["cat > f", "cat - >f", "sudo tee f", "cd && sort -r > f", "cat | tee f"] {
        user.run(&format!("{line}\nrm f"), Way::Pasted);
        user.sees("nano");
        assert_eq!(ask(&user.ui.recording(), "cat f"), "kept\n", "{line}");
    }
}

#[test]
fn an_error_names_the_trace_of_copying() {
    let mut user = User::new();
    user.run("echo '“a”' | grep b # a – b", Way::Pasted);
    assert!(!user.ui.screen().contains("U+"));
    for (line, named) in [
        ("$ kill m2; kill m3", "`kill m2; kill m3`"),
        ("docker service create –name web nginx", "U+2013"),
        ("docker node inspect “m1”", "U+201C"),
        ("docker\u{a0}node ls", "U+00A0"),
        ("wait 5s\u{200b}", "U+200B"),
        ("docker swarm join --token SWMTKN-1-x │", "`docker swarm join`"),
    ] {
        user.run(line, Way::Pasted);
        user.sees(named);
    }
}

#[test]
#[ignore = "slow"]
fn the_printed_join_command_works_at_every_width() {
    for width in [60, 80, 100, 120, 140, 160, 200, 240] {
        let mut user = User::of(json!({ "hosts": "3" }));
        user.send(json!({ "resize": [width, 50] }));
        user.run("docker swarm init", Way::Pasted);
        let screen = user.ui.screen();
        let rest = &screen[screen.find("docker swarm join --token").unwrap()..];
        let selection = &rest[..rest.find(":2377").unwrap() + ":2377".len()];
        for line in ["on h2", selection, "on h3"] {
            user.run(line, Way::Pasted);
        }
        user.send(json!({ "text": "docker swarm join" }));
        user.ui.press("right enter");
        user.finish();
        assert_eq!(ask(&user.ui.recording(), "docker node ls -q | wc -l"), "3\n", "{width}\n{}", user.ui.screen());
    }
}

#[test]
fn a_block_with_an_open_quote_says_so_and_survives_ctrl_c() {
    let mut user = User::new();
    user.paste("echo one\nIt's output\necho two");
    user.sees("Line 2");
    assert!(!user.has_started("echo one"));
    user.ui.press("ctrl-c up");
    user.sees("It's output");
}
