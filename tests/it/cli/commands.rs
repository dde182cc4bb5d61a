//! The executable's exit codes, output streams and handling of invalid input.
//!
//! Follows docs/internals/architecture.md §6.

use crate::support::{ProcessOutput, program, run_program, snapshot_settings};
use std::io::Write;
use std::path::PathBuf;
use std::process::Stdio;

/// Writes a scratch file and returns its path.
fn file(name: &str, content: impl AsRef<[u8]>) -> String {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("cli");
    std::fs::create_dir_all(&folder).expect("the folder is created");
    let path = folder.join(name);
    std::fs::write(&path, content).expect("the file is written");
    path.display().to_string()
}

fn scenario(tail: &str) -> String {
    format!(
        "format = 1\nname = \"x\"\nduration = \"40s\"\n[cluster]\nmanagers = 1\nworkers = 1\n\
         [[step]]\nat = \"1s\"\nrun = \"docker service create --name web --replicas 2 --detach nginx\"\n{tail}"
    )
}

/// The program's stderr without the scratch folder's path.
fn stderr_without_paths(result: &ProcessOutput) -> String {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("cli");
    result.stderr.replace(&format!("{}/", folder.display()), "").replace(&folder.display().to_string(), "FOLDER")
}

#[test]
fn a_passing_scenario_exits_with_0_and_prints_its_fingerprint() {
    let path = file("good.toml", scenario("[[expect]]\nat = \"30s\"\ncheck = 'services[\"web\"].running == 2'\n"));
    let run = run_program(&["run", &path]);
    assert_eq!((run.status, run.stderr.as_str()), (Some(0), ""), "{}", run.stdout);
    let last = run.stdout.lines().last().expect("some output");
    let hex = last.strip_prefix("fingerprint ").expect(last);
    assert!(hex.len() == 16 && hex.chars().all(|c| c.is_ascii_hexdigit()), "{last}");
    snapshot_settings().bind(|| insta::assert_snapshot!("run_good", run.stdout));
}

#[test]
fn every_outcome_has_its_status() {
    let passing = file("held.toml", scenario("[[expect]]\nat = \"30s\"\ncheck = 'raft.quorum'\n"));
    let failing = file(
        "failing.toml",
        scenario(
            "[[expect]]\nname = \"three run\"\nfrom = \"20s\"\nuntil = \"30s\"\nalways = 'services[\"web\"].running == 3'\n",
        ),
    );
    let unknown = file("unknown.toml", scenario("[[expect]]\nat = \"0s\"\ncheck = 'services[\"web\"].running == 2'\n"));
    let output_mismatch = file("printed.toml", scenario("[[output]]\nstep = 1\ncontains = [\"converged\"]\n"));
    for (status, path) in [(0, &passing), (1, &failing), (3, &unknown), (1, &output_mismatch)] {
        let run = run_program(&["run", path]);
        assert_eq!((run.status, run.stderr.as_str()), (Some(status), ""), "{path}\n{}", run.stdout);
        assert!(run.stdout.lines().last().is_some_and(|line| line.starts_with("fingerprint ")), "{}", run.stdout);
    }
    // With several files, the worst outcome decides. Failed is worse than unknown.
    assert_eq!(run_program(&["run", &passing, &unknown]).status, Some(3));
    assert_eq!(run_program(&["run", &unknown, &failing, &passing]).status, Some(1));
    let invalid = file("wrong.toml", "format = 2\n");
    let mixed = run_program(&["run", &failing, &invalid]);
    assert_eq!(mixed.status, Some(2));
    assert_eq!(mixed.stdout, "", "nothing runs when a file cannot be used");

    let mut text = run_program(&["run", &failing]).stdout;
    text += &run_program(&["run", &unknown]).stdout;
    text += &run_program(&["run", &output_mismatch]).stdout;
    let text = text.replace(failing.trim_end_matches("failing.toml"), "");
    snapshot_settings().bind(|| insta::assert_snapshot!("run_failing", text));
}

#[test]
#[ignore = "slow"]
fn run_supports_seeds_json_and_traces() {
    let path = file("seeds.toml", scenario("[[expect]]\nat = \"30s\"\ncheck = 'raft.quorum'\n"));
    let fingerprint = |args: &[&str]| run_program(args).stdout.lines().last().unwrap_or_default().to_owned();
    assert_eq!(fingerprint(&["run", &path]), fingerprint(&["run", &path, "--seed", "0"]));
    assert_ne!(fingerprint(&["run", &path]), fingerprint(&["run", &path, "--seed", "1"]));

    let json = run_program(&["run", &path, "--json", "-"]);
    assert_eq!(json.status, Some(0));
    let report: serde_json::Value = serde_json::from_str(&json.stdout).expect("one JSON value");
    assert_eq!(format!("fingerprint {}", report["fingerprint"].as_str().unwrap_or("")), fingerprint(&["run", &path]));
    let both = run_program(&["run", &path, &path, "--json", "-"]);
    let reports: serde_json::Value = serde_json::from_str(&both.stdout).expect("one JSON value");
    assert_eq!(reports.as_array().map(Vec::len), Some(2));

    let trace = file("trace.jsonl", "");
    assert_eq!(run_program(&["run", &path, "--trace", &trace]).status, Some(0));
    let lines = std::fs::read_to_string(&trace).expect("the file exists");
    let mut last = i64::MIN;
    for (number, line) in lines.lines().enumerate() {
        let record: serde_json::Value = serde_json::from_str(line).expect("one JSON value a line");
        if number == 0 {
            assert_eq!(record["format"], 1);
            continue;
        }
        let (event, cause) = (record["event"].as_u64().expect("a number"), record["cause"].as_u64().expect("a number"));
        assert!(cause < event || event == 0, "a cause comes before: {line}");
        // Events are numbered when they are scheduled, so only their times are ordered.
        let at = record["at"].as_i64().expect("a number");
        assert!(at >= last, "in order: {line}");
        last = at;
    }
    let below_a_file = format!("{path}/report.json");
    let unwritable = run_program(&["run", &path, "--json", &below_a_file]);
    assert_eq!(unwritable.status, Some(2));
    assert!(unwritable.stderr.contains(&below_a_file), "{}", unwritable.stderr);
}

/// Invalid scenarios: a name, the file's contents, and text that the error must contain.
fn invalid_scenarios() -> Vec<(&'static str, String, Vec<&'static str>)> {
    let step = |line: &str| scenario(&format!("[[step]]\nat = \"2s\"\nrun = '''{line}'''\n"));
    vec![
        ("a syntax error", scenario("seed = = 1\n"), vec!["10:8", "seed = = 1"]),
        ("an unknown key", scenario("[[step]]\nat = \"2s\"\nrnu = \"hosts\"\n"), vec!["12:1", "rnu", "run"]),
        ("an unknown host", step("kill w2"), vec!["12:15", "w2", "w1"]),
        (
            "an unknown host of a step",
            scenario("[[step]]\nat = \"2s\"\non = \"m7\"\nrun = \"hosts\"\n"),
            vec!["12:6", "m7", "m1"],
        ),
        ("a malformed command", step("docker ps | | grep web"), vec!["12:", "|"]),
        ("an unterminated quote", step("docker ps --filter \"name=web"), vec!["12:", "\""]),
        ("a malformed verb", step("link m1 w1 latency=fast"), vec!["12:", "fast"]),
        (
            "an unknown name in a condition",
            scenario("[[expect]]\nat = \"3s\"\ncheck = 'service[\"web\"].running == 2'\n"),
            vec!["12:", "service", "services"],
        ),
        (
            "an unknown field in a condition",
            scenario("[[expect]]\nat = \"3s\"\ncheck = 'services[\"web\"].runing == 2'\n"),
            vec!["12:", "runing", "running"],
        ),
        ("a step in the past", scenario("[[step]]\nat = \"-1s\"\nrun = \"hosts\"\n"), vec!["11:", "-1s"]),
        ("a step after the end", scenario("[[step]]\nat = \"2m\"\nrun = \"hosts\"\n"), vec!["11:", "2m", "40s"]),
        ("a thousand years", scenario("").replace("40s", "8766000h"), vec!["3:12", "8766000h", "9600h"]),
        ("more time than a number holds", scenario("").replace("40s", "99999999999999999999h"), vec!["3:12"]),
        (
            "a million replicas",
            step("docker service create --replicas 1000000 nginx"),
            vec!["12:", "1000000", "100000"],
        ),
        ("a million replicas by scale", step("docker service scale web=1000000"), vec!["12:", "1000000", "100000"]),
        (
            "a million replicas by update",
            step("docker service update --replicas=1000000 web"),
            vec!["12:", "1000000", "100000"],
        ),
        (
            "a million workers",
            scenario("").replace("workers = 1", "workers = 1000000"),
            vec!["6:11", "1000000", "5000"],
        ),
        ("an empty file", String::new(), vec!["1:1", "format"]),
    ]
}

/// A misspelt command or flag is rejected before the run starts.
#[test]
fn a_misspelt_command_is_refused() {
    for (line, typo) in [
        ("dokcer ps", "dokcer"),
        ("docker servcie ls", "servcie"),
        ("docker service create --replica 3 nginx", "--replica"),
    ] {
        let path = file("misspelt.toml", scenario(&format!("[[step]]\nat = \"2s\"\nrun = '''{line}'''\n")));
        let run = run_program(&["run", &path]);
        assert_eq!(run.status, Some(2), "{line}\n{}", run.stdout);
        assert!(run.stderr.contains("misspelt.toml:12:") && run.stderr.contains(typo), "{}", run.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn every_invalid_scenario_is_rejected_with_its_position() {
    let mut text = String::new();
    for (number, (name, content, parts)) in invalid_scenarios().into_iter().enumerate() {
        let base = format!("bad-{number}.toml");
        let path = file(&base, content);
        let run = run_program(&["run", &path]);
        assert_eq!((run.status, run.stdout.as_str()), (Some(2), ""), "{name}\n{}", run.stderr);
        let message = stderr_without_paths(&run);
        assert!(!message.contains("panicked"), "{name}\n{message}");
        assert!(message.contains(&format!("{base}:")), "{name}: where?\n{message}");
        for part in parts {
            assert!(message.contains(part), "{name}: {part:?} is not in\n{message}");
        }
        let check = run_program(&["check", &path]);
        assert_eq!(
            (check.status, stderr_without_paths(&check)),
            (Some(2), message.clone()),
            "check and run say the same: {name}"
        );
        text += &format!("## {name}\n\n{message}\n");
    }
    snapshot_settings().bind(|| insta::assert_snapshot!("bad_scenarios", text));
}

#[test]
fn unreadable_binary_and_oversized_files_are_rejected() {
    let binary: Vec<u8> = (0..4096u32).map(|i| (i.wrapping_mul(2_654_435_761) >> 13) as u8).collect();
    let noise = file("noise.toml", &binary);
    let nul = file("nul.toml", "format = 1\0\0\0\n");
    let big = file("big.toml", format!("# {}\n", "x".repeat(2 << 20)));
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("cli/empty").display().to_string();
    std::fs::create_dir_all(&folder).expect("the folder is created");
    let mut text = String::new();
    for (path, parts) in [
        (noise.as_str(), vec!["noise.toml", "UTF-8"]),
        (&nul, vec!["nul.toml:1:10"]),
        (&big, vec!["big.toml", "1048576", "2097155"]),
        (&folder, vec!["folder"]),
        #[cfg(unix)]
        ("/dev/zero", vec!["/dev/zero", "1048576"]),
        ("no/such/file.toml", vec!["no/such/file.toml", "No such file"]),
        ("", vec![]),
    ] {
        let run = run_program(&["run", path]);
        assert_eq!((run.status, run.stdout.as_str()), (Some(2), ""), "{path}\n{}", run.stderr);
        let message = stderr_without_paths(&run);
        for part in parts {
            assert!(message.contains(part), "{part:?} is not in\n{message}");
        }
        assert!(!message.contains("panicked") && message.len() < 4000, "{message}");
        text += &format!("{message}\n");
    }
    snapshot_settings().bind(|| insta::assert_snapshot!("no_scenario_files", text));
}

#[test]
#[ignore = "slow"]
fn check_reads_folders() {
    let all = run_program(&["check", "scenarios"]);
    assert_eq!(all.status, Some(0), "{}{}", all.stdout, all.stderr);
    assert!(
        all.stdout.lines().count() >= 3 && all.stdout.lines().all(|line| line.contains(": ok (")),
        "{}",
        all.stdout
    );
    let invalid = file("check-wrong.toml", "format = 1\n");
    let mixed = run_program(&["check", "scenarios/kill-node.toml", &invalid, "scenarios/lose-quorum.toml"]);
    assert_eq!(mixed.status, Some(2));
    assert_eq!(mixed.stdout.lines().count(), 2, "valid files are still reported: {}", mixed.stdout);
    assert_eq!(run_program(&["check", "no/such/folder"]).status, Some(2));
    assert_eq!(run_program(&["check", "snapshots"]).status, Some(2), "a folder without scenarios");
}

#[test]
fn invalid_arguments_exit_with_2() {
    assert_eq!(run_program(&["run"]).status, Some(2));
    assert_eq!(run_program(&["rnu", "x"]).status, Some(2));
    assert_eq!(run_program(&["run", "scenarios/kill-node.toml", "--seed", "minus"]).status, Some(2));
    assert_eq!(run_program(&["--version"]).status, Some(0));
    let help = run_program(&["--help"]);
    assert_eq!(help.status, Some(0));
    assert!(["run", "shell", "check"].iter().all(|word| help.stdout.contains(word)), "{}", help.stdout);
    assert_eq!(run_program(&["shell", "--hosts", "0"]).status, Some(2));
    assert_eq!(run_program(&["shell", "--hosts", "99999999", "-c", "hosts"]).status, Some(2));
    assert_eq!(run_program(&["shell", "--hosts", "2", "--managers", "1"]).status, Some(2));
    assert_eq!(run_program(&["shell", "no/such/script"]).status, Some(2));
    let overflow = run_program(&["shell", "--managers", "18446744073709551615", "--workers", "1", "-c", "hosts"]);
    assert_eq!(overflow.status, Some(2), "{}", overflow.stderr);
    let no_managers = run_program(&["shell", "--managers", "0", "--workers", "2", "-c", "hosts"]);
    assert_eq!(no_managers.status, Some(2));
    assert!(no_managers.stderr.starts_with("--managers must be between 1 and "), "{}", no_managers.stderr);
    // A value out of range gives one error, without follow-up errors.
    let many = run_program(&["check", &file("many.toml", scenario("").replace("managers = 1", "managers = 100000"))]);
    assert_eq!(many.status, Some(2));
    assert_eq!(many.stderr.matches('×').count(), 1, "{}", many.stderr);
    assert!(many.stderr.contains("`managers` is 100000; it must be between 0 and "), "{}", many.stderr);
}

/// `why` works on scenarios and recordings, at the end or at an earlier time.
#[test]
fn why_explains_a_scenario_or_recording() {
    let path = file("why.toml", scenario("[[step]]\nat = \"20s\"\nrun = \"docker service scale -d web=3\"\n"));
    let output = run_program(&["why", &path, "web.3"]);
    assert_eq!((output.status, output.stderr.as_str()), (Some(0), ""));
    assert!(output.stdout.contains("because m1 ran `docker service scale -d web=3"), "{}", output.stdout);
    assert!(output.stdout.contains("Scheduling decision for web.3"), "{}", output.stdout);
    let before = run_program(&["why", &path, "web.3", "--at", "15s"]);
    assert_eq!(before.status, Some(1));
    assert!(before.stderr.contains("no such task: web.3"), "{}", before.stderr);
    let recording = file("why.rec", "");
    let lines = "docker service create -d --name web --replicas 2 nginx; wait 20s; docker node ls";
    assert_eq!(run_program(&["shell", "--record", &recording, "-c", lines]).status, Some(0));
    let output = run_program(&["why", &recording, "web.2", "--at", "10s"]);
    assert_eq!((output.status, output.stderr.as_str()), (Some(0), ""));
    assert!(output.stdout.starts_with("Task web.2 is Running on "), "{}", output.stdout);
    for (arguments, expected) in [
        (vec!["why", &recording, "web.2", "--at", "10h"], "past the end of the run"),
        (vec!["why", &recording, "web.2", "--at", "soon"], "expected a time, such as 45s"),
        (vec!["why", &recording, "web.2", "--seed", "3"], "--seed applies only to scenarios"),
        (vec!["why", "no/such/file", "web.2"], "read failed"),
        (vec!["why", "README.md", "web.2"], "or a recording"),
    ] {
        let result = run_program(&arguments);
        assert_eq!(result.status, Some(2), "{arguments:?}");
        assert!(result.stderr.contains(expected), "{arguments:?}: {}", result.stderr);
    }
}

fn shell(lines: &str) -> ProcessOutput {
    run_program(&["shell", "-c", lines])
}

#[test]
#[ignore = "slow"]
fn shell_exits_with_the_last_status() {
    assert_eq!(shell("docker node ls").status, Some(0));
    assert_eq!(shell("docker node inspect nosuch").status, Some(1));
    assert_eq!(shell("docker node inspect nosuch; docker node ls").status, Some(0));
    assert_eq!(shell("docker node ls --nosuch").status, Some(125));
    assert_eq!(shell("docker node ls | grep nosuch").status, Some(1));
    assert_eq!(shell("true && exit 7; docker node ls").status, Some(7));
    assert_eq!(shell("nosuch").status, Some(127));
    assert_eq!(shell("").status, Some(0));
    let broken = shell("docker ps 'x");
    assert_eq!((broken.status, broken.stdout.as_str()), (Some(2), ""));
    assert!(!broken.stderr.is_empty());
    // Docker's stdout and stderr stay separate.
    let split = shell("docker node ls -q | wc -l; docker service ps nosuch");
    assert_eq!((split.status, split.stdout.as_str()), (Some(1), "6\n"));
    assert_eq!(split.stderr, "no such service: nosuch\n");
}

#[test]
fn shell_reads_a_pipe_a_script_and_echoes() {
    let mut child = program(&["shell", "--managers", "1", "--workers", "1"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let lines = "docker node ls -q | wc -l\n\n# nothing\nkill w1; wait 20s\ndocker node ls --format '{{.Hostname}} {{.Status}}'\n";
    child.stdin.take().expect("a pipe").write_all(lines.as_bytes()).expect("stdin is open");
    let piped: ProcessOutput = child.wait_with_output().expect("the command finishes").into();
    assert_eq!((piped.status, piped.stdout.as_str()), (Some(0), "2\nm1 Ready\nw1 Down\n"), "{}", piped.stderr);

    let script = file("script.lab", lines);
    let from_file = run_program(&["shell", "--managers", "1", "--workers", "1", &script]);
    assert_eq!((from_file.status, from_file.stdout), (Some(0), piped.stdout.clone()));
    let echoed = run_program(&["shell", "--managers", "1", "--workers", "1", "--echo", &script]);
    assert!(echoed.stdout.starts_with("$ docker node ls -q | wc -l\n2\n"), "{}", echoed.stdout);

    let invalid_script = file("bad.lab", "docker node ls -q | wc -l\ndocker ps | |\n");
    assert_eq!(run_program(&["shell", &invalid_script]).status, Some(2));
}

/// Runs `swarmlab shell` with `text` on stdin.
fn piped(text: &[u8]) -> ProcessOutput {
    let mut child = program(&["shell", "--managers", "1", "--workers", "1"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    child.stdin.take().expect("a pipe").write_all(text).expect("stdin is open");
    child.wait_with_output().expect("the command finishes").into()
}

#[test]
fn errors_in_piped_input_name_their_line() {
    for (text, out, message) in [
        (b"hostname\n\nhostname\xff\nhostname\n".as_slice(), "m1\n", "line 3 is not valid UTF-8 (at byte 9)\n"),
        (b"hostname\ndocker ps |", "m1\n", "line 2, column 11: expected a command after `|`\n"),
        (b"hostname\necho \"a\nb", "m1\n", "line 2, column 6: unterminated double quote\n"),
        (b"hostname\n# nothing\ndocker ps | |\nhostname\n", "m1\n", "line 3, column 11: "),
    ] {
        let run = piped(text);
        assert_eq!((run.status, run.stdout.as_str()), (Some(2), out), "{}", run.stderr);
        assert!(run.stderr.starts_with(&format!("swarmlab: {message}")), "{}", run.stderr);
    }
    // A missing final newline and a multi-line quote are valid.
    let run = piped(b"echo 'a\nb'\nhostname");
    assert_eq!((run.status, run.stdout.as_str(), run.stderr.as_str()), (Some(0), "a\nb\nm1\n", ""));
}

#[test]
fn a_recording_that_cannot_be_saved_is_a_failure() {
    let run = shell("save no/such/folder/lab.rec");
    assert_eq!((run.status, run.stdout.as_str()), (Some(1), ""));
    assert!(run.stderr.starts_with("swarmlab: no/such/folder/lab.rec: write failed: "), "{}", run.stderr);
    assert_eq!(shell("save no/such/folder/lab.rec\nhostname").status, Some(0));
    let run = run_program(&["shell", "--record", "no/such/folder/lab.rec", "-c", "hostname"]);
    assert_eq!(run.status, Some(2));
    assert!(run.stderr.starts_with("swarmlab: no/such/folder/lab.rec: "), "{}", run.stderr);
}

#[test]
fn a_fork_continues_from_the_seek_position() {
    let run = shell("wait 2m\nseek 30s\nfork\ndate");
    assert_eq!(run.status, Some(0), "{}", run.stderr);
    assert!(
        run.stdout.ends_with("; the previous timeline is saved as branch-1\n2026-01-05T09:00:30Z\n"),
        "{}",
        run.stdout
    );
    assert_eq!(shell("wait 10s\nseek 99h").status, Some(1));
    assert_eq!(shell("wait 10s\nseek 5s\nwait 2s").status, Some(1));
}

#[test]
fn hosts_form_a_swarm_with_init_and_join() {
    let lines = "docker node ls; docker swarm init; docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'; \
                 docker swarm join-token worker";
    let one_host = run_program(&["shell", "--hosts", "1", "-c", lines]);
    assert_eq!(one_host.status, Some(0), "{}", one_host.stderr);
    let join = one_host
        .stdout
        .lines()
        .find(|line| line.contains("docker swarm join --token SWMTKN-1-"))
        .expect(&one_host.stdout);
    let parts: Vec<&str> = join.split_whitespace().collect();
    assert_eq!(parts[5].split(':').nth(1), Some("2377"), "{join}");
    // The token depends only on the seed, so a second run can use it to join another host.
    let lines = "docker swarm init; on h2; $(on h1)".replace("; $(on h1)", &format!("; {}; docker node ls; on h1; wait 1s; docker node ls --format '{{{{.Hostname}}}} {{{{.Status}}}} {{{{.ManagerStatus}}}}'", join.trim()));
    let two_hosts = run_program(&["shell", "--hosts", "2", "-c", &lines]);
    assert_eq!(two_hosts.status, Some(0), "{}{}", two_hosts.stdout, two_hosts.stderr);
    assert!(two_hosts.stdout.contains("This node joined a swarm as a worker.\n"), "{}", two_hosts.stdout);
    assert!(two_hosts.stdout.ends_with("h1 Ready Leader\nh2 Ready \n"), "{}", two_hosts.stdout);
    assert!(
        two_hosts.stderr.contains("This node is not a swarm manager. Worker nodes can't be used"),
        "{}",
        two_hosts.stderr
    );
    snapshot_settings().bind(|| {
        insta::assert_snapshot!("from_machines_to_a_swarm", format!("{}---\n{}", one_host.stdout, two_hosts.stdout))
    });
}

#[test]
#[ignore = "slow"]
fn reaching_the_time_limit_is_reported() {
    let run = run_program(&["shell", "--hosts", "1", "-c", "wait 999999h"]);
    let text = "swarmlab: cannot wait that long: a simulation is limited to 9600h0m0s\n";
    assert_eq!((run.stderr.as_str(), run.status), (text, Some(1)));
    let run = run_program(&["shell", "--hosts", "1", "-c", "wait 9599h; wait until false; hosts"]);
    assert_eq!(run.stderr, "swarmlab: the virtual time limit of 9600h0m0s has been reached\n");
    assert_eq!(run.stdout, "");
}

/// Huge numbers, malformed commands and meaningless faults.
#[test]
#[ignore = "slow"]
fn extreme_input_does_not_panic() {
    for lines in [
        "docker service create --replicas 1000000 nginx",
        "docker service create --replicas 18446744073709551616 nginx",
        "docker service create --name web --detach nginx; docker service scale web=99999999999",
        if crate::support::full_run() { "wait 48h" } else { "wait 1h" },
        "wait until raft.leader == 'nobody' for up to 1h",
        "docker service create --limit-memory 99999999999999999999g nginx",
        "docker service create --name web --detach --restart-delay 0s swarmlab/exits-at-once; wait 2m; docker service ls",
        "kill m1; docker node ls; boot m1; docker node ls",
        "kill w9; boot w1; kill; on; crash; partition; link m1; wait",
        "docker service create --name 'é\u{1F600}' nginx; docker service create \u{7f} nginx",
        "docker node ls --format '{{.Nope}}{{'; docker ps --filter x=y=z; docker service ls --filter =",
        "docker; docker service; docker swarm; docker node; docker help; docker service create --help",
        "pause m1; docker node ls",
        "exit 300",
    ] {
        let run = shell(lines);
        let message = format!("{}{}", run.stdout, run.stderr);
        assert!(run.status.is_some_and(|status| status != 101) && !message.contains("panicked"), "{lines}\n{message}");
    }
}

#[test]
fn completions_are_generated_for_bash_zsh_and_fish() {
    for (shell, marker) in
        [("bash", "complete -F _swarmlab"), ("zsh", "#compdef swarmlab"), ("fish", "complete -c swarmlab")]
    {
        let result = run_program(&["completions", shell]);
        assert_eq!(result.status, Some(0));
        assert!(result.stdout.contains(marker) && result.stdout.contains("pace"), "{shell}");
    }
}

#[test]
#[ignore = "slow"]
fn docs_lists_its_pages_and_the_reference_scenario_runs() {
    let list = run_program(&["docs"]);
    assert_eq!(list.status, Some(0));
    assert!(list.stdout.contains("Docker 29.7.2"), "{}", list.stdout);
    assert!(list.stdout.lines().all(|line| line.chars().count() <= 80), "{}", list.stdout);
    let expected: [(&str, &[&str]); 8] = [
        ("docker", &["| `docker service create` |", "`docker stats`"]),
        ("lab", &["| `partition ", "clock HOST"]),
        ("scenario", &["[[expect]]"]),
        ("conditions", &["`services[NAME].running`", "`answer("]),
        ("ci", &["[[expect]]"]),
        ("recovery", &["--force-new-cluster"]),
        ("keys", &["`Space`"]),
        ("limits", &["| Hosts | 5000 |"]),
    ];
    for (page, expected) in expected {
        let listed = page.replace("recovery", "getting-started");
        assert!(list.stdout.contains(&format!("swarmlab docs {listed} ")), "{page}");
        let printed = run_program(&["docs", page]).stdout;
        assert!(expected.iter().all(|word| printed.contains(word)), "{page}: {printed}");
    }
    let misspelt = run_program(&["docs", "key"]);
    assert_eq!(
        (misspelt.status, misspelt.stderr.contains("did you mean `keys`?")),
        (Some(2), true),
        "{}",
        misspelt.stderr
    );

    let file = std::env::temp_dir().join(format!("swarmlab-every-key-{}.toml", std::process::id()));
    std::fs::write(&file, run_program(&["docs", "scenario"]).stdout).unwrap();
    let result = run_program(&["run", &file.display().to_string()]);
    let _ = std::fs::remove_file(&file);
    assert_eq!(result.status, Some(0), "{}{}", result.stdout, result.stderr);
}

#[test]
#[ignore = "slow"]
fn on_changes_the_host_in_the_past() {
    let sandbox = crate::support::sandbox::Sandbox::empty("on-in-the-past");
    assert_eq!(sandbox.ok("play --plain lose-quorum --at 5s", "on m3\nhostname\n"), "m3\n");
}
