//! The shell against bash: stored snippets, generated scripts, notices, limits and script files.
//!
//! `bash/snippets.jsonl` holds the stdout and status that bash 5.2 with GNU coreutils gives for each script.

#[cfg(target_os = "linux")]
mod generate;
#[cfg(target_os = "linux")]
mod real;

use crate::support::sandbox::Sandbox;
use crate::support::{parse_scenario, root};
use serde_json::Value;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::net::HostId;
use swarmlab::internals::session::{Session, Stop, TerminalId};
use swarmlab::internals::swarm::world::WorldConfig;

/// Each script with its stdout and status.
fn snippets() -> impl Iterator<Item = (String, (String, i32))> {
    include_str!("bash/snippets.jsonl").lines().map(|line| {
        let row: Value = serde_json::from_str(line).unwrap();
        let text = |key: &str| row[key].as_str().unwrap().to_owned();
        (text("script"), (text("stdout"), row["status"].as_i64().unwrap() as i32))
    })
}

/// A prompt on the first of two hosts.
#[derive(Clone)]
struct Prompt {
    session: Session,
    terminal: TerminalId,
    stderr: String,
}

impl Prompt {
    fn new(seed: u64) -> Self {
        let mut session = Session::new(&WorldConfig::machines(seed, 2));
        Self { terminal: session.open(HostId(0), None), session, stderr: String::new() }
    }

    /// Returns stdout and the status.
    fn run(&mut self, script: &str) -> (String, i32) {
        self.session.type_lines(self.terminal, script).unwrap_or_else(|error| panic!("{}", error.render(script)));
        let deadline = self.session.world().now() + Duration::from_minutes(5);
        assert_eq!(self.session.run_terminal(self.terminal, deadline), Stop::Idle, "{script}");
        let chunks = self.session.take_output(self.terminal);
        let stream = |stderr| chunks.iter().filter(|chunk| chunk.stderr == stderr).map(|chunk| &*chunk.text).collect();
        self.stderr = stream(true);
        (stream(false), self.session.terminal(self.terminal).status)
    }

    /// Runs every snippet in a copy of this prompt. `wrap` turns a snippet into the command to run.
    fn check_snippets(&self, wrap: &dyn Fn(&str) -> String) {
        let mut differences = String::new();
        for (script, expected) in snippets() {
            let mut prompt = self.clone();
            let actual = prompt.run(&wrap(&script));
            if actual != expected {
                differences += &format!("{script}\n  bash: {expected:?}\n  ours: {actual:?} {}\n", prompt.stderr);
            }
        }
        assert!(differences.is_empty(), "{differences}");
    }
}

#[test]
fn snippets_match_bash_on_a_host() {
    Prompt::new(0).check_snippets(&str::to_owned);
}

#[test]
#[ignore = "slow"]
fn snippets_match_bash_under_exec_and_as_a_container_command() {
    let mut prompt = Prompt::new(0);
    assert_eq!(prompt.run("docker run -d --name box alpine sleep 1d").1, 0);
    for command in ["exec -w /tmp box", "run -w /tmp alpine"] {
        prompt.check_snippets(&|script| format!("docker {command} sh -c '{}'", script.replace('\'', r"'\''")));
    }
}

#[test]
fn unsupported_features_are_reported_despite_redirection() {
    for script in [
        "tail -f f",
        "grep -P 'a(?!b)'",
        "grep -z a",
        r"grep '\(a\)\1'",
        "echo ab | grep -oE 'a|ab'",
        "sort -M",
        "sort --version-sort",
        "date -d yesterday",
        "date +%V",
        "sed y/a/b/",
        "awk '{n += $1}'",
        "seq 0.5 2",
        "printf %q a",
        "ls -t",
        "openssl req",
        "set -C",
        "set -o posix",
        "shopt -s nullglob",
        "read -t 1",
        "declare -i n",
        "echo $LINENO",
        "[ a -nt b ]",
        "declare -A m=([a.b]=1)",
        "declare -A m; m[a]=1",
        "echo ${PIPESTATUS[0]}",
        "eval 'cat <(true)'",
        ": > /dev/udp/h2/80",
    ] {
        let mut prompt = Prompt::new(0);
        assert_eq!(prompt.run(&format!("{{ {script}; }} 2>/dev/null")), (String::new(), 2), "{script}");
        assert!(prompt.stderr.contains("not modelled"), "{script}: {}", prompt.stderr);
    }
}

#[test]
fn aliases_expand_unless_quoted() {
    let mut prompt = Prompt::new(0);
    prompt.run("alias say='echo a' echo='echo b' loop=again again=loop");
    assert_eq!(prompt.run(r"say 'c  d'; \echo e; alias say"), ("b a c  d\ne\nalias say='echo a'\n".into(), 0));
    assert_ne!(prompt.run("loop").1, 0);
    assert_eq!(prompt.run("unalias -a; echo f; say"), ("f\n".into(), 127));
}

#[test]
#[ignore = "slow"]
fn runaway_scripts_stop_at_a_named_limit() {
    for (script, limit) in [
        ("a=x; while true; do a=$a$a; done", "2097152 bytes"),
        ("a=x; for i in $(seq 19); do a=$a$a; done; for i in $(seq 20000); do export v$i=$a; done", "16777216 bytes"),
        ("a=x; for i in $(seq 19); do a=$a$a; done; while :; do b+=(\"$a\"); done", "16777216 bytes"),
        ("while ((1)); do a=; done", "20000 iterations"),
        ("f() { f; f; }; f", "100 levels"),
        ("f() { f | f; }; f", "100 processes"),
        ("yes > /dev/null", "limit on work"),
        ("sort < /dev/zero", "16777216 bytes"),
        ("seq 999999999999", "16777216 bytes"),
    ] {
        let mut prompt = Prompt::new(0);
        assert_eq!(prompt.run(script).1, 1, "{script}");
        assert!(prompt.stderr.contains(limit), "{script}: {}", prompt.stderr);
        assert_eq!(prompt.run("echo usable"), ("usable\n".into(), 0));
    }
}

#[test]
fn random_data_depends_only_on_the_seed() {
    let generate =
        |prompt: &mut Prompt| prompt.run("openssl rand -hex 8; head -c 9 /dev/urandom | base64; echo $RANDOM").0;
    let mut prompt = Prompt::new(1);
    let first = generate(&mut prompt);
    assert_eq!(first, generate(&mut Prompt::new(1)));
    assert_ne!(first, generate(&mut Prompt::new(2)));
    assert_ne!(first, generate(&mut prompt));
}

#[test]
fn host_programs_and_lab_commands_work_inside_shell_constructs() {
    for (script, stdout) in [
        ("(on h2; hostname); hostname", "h2\nh1\n"),
        ("pause_for() { wait $1; }; SECONDS=0; pause_for 7s; sleep 2 | sleep 2; echo $SECONDS", "9\n"),
        ("echo a | ssh h2 'cat > f; hostname' > g; ls; cat g; ssh h2 cat f", "g\nh2\na\n"),
        ("eval \"$(docker-machine env h2)\"; hostname", "h2\n"),
        ("printf 'v1\\nv2\\n' | while read v; do sudo docker volume create $v; done", "v1\nv2\n"),
        ("timeout 3 docker events; echo $? $SECONDS", "124 3\n"),
        ("wait ${unset}s; echo $? $SECONDS", "1 0\n"),
    ] {
        let mut prompt = Prompt::new(0);
        assert_eq!(prompt.run(script), (stdout.into(), 0), "{script}: {}", prompt.stderr);
    }
}

#[test]
fn a_scenario_step_can_call_its_own_functions() {
    parse_scenario(
        "format = 1\nname = 'f'\nduration = '1s'\n[cluster]\nmanagers = 1\n[[step]]\nat = '0s'\nrun = 'f() { local a; }; f'\n",
    );
}

#[test]
#[ignore = "slow"]
fn script_files_run_as_in_bash() {
    let sandbox = Sandbox::empty("bash-scripts");
    for (file, flags, status, ending) in [
        ("inputs/crlf.sh", "", 0, "nginx:latest"),
        ("inputs/cr.sh", "", 2, "use LF or CRLF line endings"),
        ("inputs/set-a.sh", "", 0, "image: nginx:1.26"),
        ("inputs/env-command.sh", "", 0, "image: nginx:1.26"),
        ("inputs/set-e.sh", "", 1, "no such service: absent"),
        ("field/shell-random-secret.lab", "", 0, "first\nsecond"),
        ("field/shell-host-identity.lab", "--hosts 1", 0, "follow the instructions."),
    ] {
        sandbox.copy_in(&root().join("tests/cases").join(file), "script");
        for result in [
            sandbox.run(&format!("shell {flags} script"), ""),
            sandbox.run(&format!("shell {flags}"), &sandbox.read("script")),
        ] {
            let output = result.stderr + &result.stdout;
            assert!(result.status == Some(status) && output.trim_end().ends_with(ending), "{file}: {output}");
        }
    }
    assert_eq!(
        sandbox.ok("shell --hosts 1", "trap 'echo $HOSTNAME' EXIT\r\ncat <<E\r\n$(hostname -i)\r\nE\r\n"),
        "10.90.0.31\nh1\n"
    );
}
